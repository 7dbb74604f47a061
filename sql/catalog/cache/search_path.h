/* search_path.h: the schemas in which names without a schema are looked up.
 *
 * Promises: the order is PostgreSQL's: pg_catalog comes first unless the setting names it, and
 *           before it the session's temporary schema unless the setting names that;
 *           "$user" is the schema named like the user; names of schemas that do not exist are
 *           skipped.
 * Borrows:  the text of the setting, through sql_context.search_path, while a walk lasts.
 * Thread:   the session's.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "sql/catalog/catalog.h"
#include "sql/types/name_list.h"

#define SCHEMA_MISSING UINT32_MAX /* see search_path_first_named() */

struct search_path_walk {
    const char *rest;     /* of the setting */
    bool is_implicit;     /* the setting does not name the schema at hand */
    bool catalog_due;     /* pg_catalog is still to come */
    bool catalog_is_last; /* of search_path_first_for() */
    bool has_missing;     /* of search_path_first_named() */
    uint32_t schema;      /* the schema at hand; 0: the walk is over */
    char name[NAME_TEXT_MAX];
};

/* To the first schema, and to the next one. */
MUST_CHECK enum status search_path_first(struct sql_context *cx, struct search_path_walk *walk);
MUST_CHECK enum status search_path_next(struct sql_context *cx, struct search_path_walk *walk);
/* Has the name the form v_NAME, which pg_catalog uses for the alias of v$NAME? */
bool search_path_is_alias(const char *name);
/* Begins the walk for a relation or a type of this name. For v_NAME an implicit pg_catalog
 * comes last: the alias of v$users must not hide an application's view v_users. */
MUST_CHECK enum status search_path_first_for(struct sql_context *cx, const char *name,
                                             struct search_path_walk *walk);
/* The same walk, which also stops at names of schemas that do not exist, as SCHEMA_MISSING. */
MUST_CHECK enum status search_path_first_named(struct sql_context *cx, const char *name,
                                               struct search_path_walk *walk);
/* Where CREATE without a schema puts an object: the first schema that the setting names and
 * that exists. *schema_out 0: there is none. */
MUST_CHECK enum status search_path_creation(struct sql_context *cx, uint32_t *schema_out);
