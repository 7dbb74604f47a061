/* dictionary.h: the text search dictionaries that extensions bring, for the type regdictionary.
 *
 * A dictionary has no row. It has the name and the schema of its extension, and the oid of the
 * function that applies it. So it comes, moves and goes with the extension, and a definition
 * that names it depends on that function.
 *
 * Thread:   the session's.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "sql/catalog/catalog.h"

/* `schema` NULL: by the search path. 42704 if there is none; 0A000 for one of PostgreSQL. */
MUST_CHECK enum status catalog_get_dictionary(struct sql_context *cx, const char *schema,
                                              uint32_t schema_id, const char *name,
                                              uint32_t *oid_out);
/* Appends the name, quoted, and with its schema unless the search path has that. */
MUST_CHECK enum status catalog_dictionary_name(struct sql_context *cx, uint32_t oid,
                                               struct buf *out, bool *found_out);
