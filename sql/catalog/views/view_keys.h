/* view_keys.h: the computed catalogs that give the rows of a key without making the others.
 *
 * Promises: a key gives the rows of the whole view that have it.
 * Thread:   the session's. Rows lie in cx->arena.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "sql/catalog/rows/change.h"

/* Adds at least the rows that have the key, each once. `rows` is empty. */
typedef enum status view_key_fn(struct sql_context *cx, const struct value *key,
                                struct view_rows *rows);
view_key_fn view_types_by_oid, view_types_by_name, view_triggers_by_table,
    view_triggers_of_users, view_descriptions_by_object, view_functions_by_oid,
    view_functions_by_name, view_derived_by_object, view_derived_by_needed,
    view_derived_by_class, view_derived_by_needed_class;

struct view_key {
    uint32_t view;
    unsigned column_no; /* an oid, a name, or a boolean whose only key is false */
    /* NULL: the view is the host's, and the key is the oid or the name of a relation. The host
     * gets all values at once (view_writer.wanted), because it may ask other nodes. */
    view_key_fn *add_rows;
    bool is_coarse; /* one value may give a large share of the rows */
};
const struct view_key *view_keys(unsigned *count_out);
/* A guess of the rows that users have added to such a view: one for each relation. */
double view_keys_row_count(struct store *store);
const struct table_def *view_keys_view(const struct sql_context *cx,
                                       const struct view_key *key);

/* The key's value in each row of the whole view. */
struct sorted_view {
    const struct value **keys;
    unsigned count;
};
/* `rows` are all that the view has. They are borrowed, and the rest lies in `arena`. */
struct sorted_view view_keys_sort(const struct sql_context *cx, const struct view_key *key,
                                  const struct value *rows, unsigned count,
                                  struct arena *arena);
/* `values` are not NULL, and may repeat. They are sorted in place. The rows are taken from
 * `whole`, unless that is NULL. */
MUST_CHECK enum status view_keys_look_up(struct sql_context *cx, const struct view_key *key,
                                         const struct sorted_view *whole, struct value *values,
                                         size_t count, struct view_rows *rows_out);
