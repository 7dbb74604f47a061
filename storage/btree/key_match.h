/* key_match.h: compares a stored row with a key, without making the row's key.
 *
 * Promises: if it says yes, key_of_version() gives this key.
 * Does not: recognize keys with NULLs, descending or computed columns, or other kinds than
 *           integers, dates, timestamps, uuids and text.
 * Thread:   pure functions.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "storage/heap/table.h"

/* Returns false if the row has another key, and also if that takes key_of_version() to tell. */
bool key_surely_matches(const struct index_definition *index,
                        const struct table_definition *table, struct slice tuple,
                        struct slice key);
