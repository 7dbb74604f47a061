/* outlines.h: the names and indexes of all tables that store rows, for views with a row for
 * each. They take one pass over pg_class and one over pg_index, while a whole definition takes
 * a dozen look-ups.
 *
 * Promises: tables and their indexes come oldest first. An outline lives as long as cx->arena.
 * Thread:   the session's.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "sql/catalog/rows/change.h"

struct index_outline {
    struct object_id id;
    const char *name;
    bool is_unique; /* at once or deferred */
};

struct table_outline {
    struct object_id id;
    const char *schema_name, *name;
    double row_count; /* as in struct table_def */
    unsigned index_count;
    const struct index_outline *indexes;
};

struct outlines {
    struct table_outline *tables;
    unsigned count;
};
struct outlines catalog_outline_builtins(struct sql_context *cx);

struct wanted_relations {
    const struct value *keys; /* oids or names, which may repeat */
    size_t count;
    bool are_oids;
};
/* The tables that are wanted or have a wanted index, by look-ups. `wanted` NULL: all. */
MUST_CHECK enum status catalog_outline_tables(struct sql_context *cx,
                                              const struct wanted_relations *wanted,
                                              struct outlines *all_out);
