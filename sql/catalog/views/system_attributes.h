/* system_attributes.h: the rows of pg_attribute about system columns, such as ctid.
 *
 * Promises: no such row is stored. A query makes them from the relation's row of pg_class
 *           (sql/exec/attribute_scan.h), and the catalog's own scans never meet them.
 * Thread:   the session's.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "sql/catalog/catalog.h"

#define SYSTEM_ATTRIBUTE_COUNT 6 /* their numbers go down from -1 */

/* NULL: a relation of that kind has no system column with the number. */
const char *system_attribute_name(enum relation_kind kind, int32_t number);
/* 0: it has none with the name. */
int32_t system_attribute_number(enum relation_kind kind, struct slice name);
/* 0A000 if `name` is a system column of the table: cannot `verb` system column "name". */
MUST_CHECK enum status system_attribute_refuse(const struct table_def *table, const char *name,
                                               const char *verb, struct diag *diag);

bool relation_is_pg_attribute(const struct table_def *table);
/* True for a row that system_attributes_make() has given. Storage does not know its id. */
bool system_attribute_is_row(const struct table_def *table, struct row_id row);
/* Does the session have rows of pg_class of its own (rows/temporary.h)? */
bool system_attributes_have_copy(const struct sql_context *cx);

struct system_attributes {
    const struct table_def *pg_class;
    struct slice models[SYSTEM_ATTRIBUTE_COUNT]; /* tuples without a relation */
};
void system_attributes_init(struct system_attributes *attributes, const struct sql_context *cx,
                            struct arena *arena);
/* Makes the rows for one of pg_class, by rising number. Returns how many: all or none. */
unsigned system_attributes_make(const struct system_attributes *attributes,
                                const struct row_view *relation, struct arena *arena,
                                struct row_view *rows_out);
