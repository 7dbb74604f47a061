/* check_mentions.h: the tables whose CHECKs, indexes or partition keys name an object.
 *
 * Promises: the definitions of other tables are not loaded, so every DROP can afford to ask.
 * Thread:   the session's.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "sql/catalog/rows/change.h"

/* Visits each table once that has `text` in the stored condition of a CHECK. */
MUST_CHECK enum status check_mentions_each(struct sql_context *cx, const char *text,
                                           catalog_each_fn each, void *arg);
/* The same for the expressions and conditions of indexes. */
MUST_CHECK enum status index_mentions_each(struct sql_context *cx, const char *text,
                                           catalog_each_fn each, void *arg);
MUST_CHECK enum status partition_key_mentions_each(struct sql_context *cx, const char *text,
                                                   catalog_each_fn each, void *arg);
