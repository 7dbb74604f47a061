/* search_path.c: see search_path.h. SPDX-License-Identifier: Apache-2.0 */
#include "sql/catalog/cache/search_path.h"
#include "sql/catalog/access/access.h"
#include "sql/catalog/rows/change.h"
#include "sql/catalog/rows/temporary.h"
#include "sql/types/name_list.h"

#include <stdio.h>
#include <string.h>

#define LOOKUP_STEPS 256 /* of waiter_work(): a path may name millions of schemas */

#define STORED_TEXTS_PATH "public" /* of sql_context_of_stored_text() */

static const char *
path_of(const struct sql_context *cx)
{
    return name_list_start(cx->search_path != NULL ? *cx->search_path : STORED_TEXTS_PATH);
}

static bool
names(const char *path, const char *schema)
{
    char name[NAME_TEXT_MAX];
    while (*path != 0 && name_list_next(&path, name)) {
        if (strcmp(name, schema) == 0) {
            return true;
        }
    }
    return false;
}

static enum status
put_user_name(struct sql_context *cx, struct search_path_walk *walk)
{
    struct role role = {.name = BOOTSTRAP_ROLE_NAME};
    struct arena_mark mark = arena_mark(cx->arena);
    TRY(sql_role(cx) == BOOTSTRAP_ROLE ? STATUS_OK
                                       : catalog_role_by_id(cx, sql_role(cx), &role));
    const bool may_name_schema = role.name != NULL && strlen(role.name) < sizeof(walk->name);
    snprintf(walk->name, sizeof(walk->name), "%s", may_name_schema ? role.name : "");
    arena_rewind(cx->arena, mark);
    return STATUS_OK;
}

/* A schema without USAGE is skipped like one that does not exist. */
static enum status
find_usable(struct sql_context *cx, struct search_path_walk *walk)
{
    uint32_t rights = RIGHT_USAGE;
    TRY(strcmp(walk->name, "$user") == 0 ? put_user_name(cx, walk) : STATUS_OK);
    TRY(catalog_schema_id(cx, walk->name, &walk->schema));
    if (walk->schema != 0 && walk->schema != SCHEMA_PG_CATALOG) {
        TRY(access_rights(cx, sql_role(cx), (struct object_ref){ACL_SCHEMA, walk->schema, 0},
                          &rights));
    }
    walk->schema = walk->schema == 0 && walk->has_missing ? SCHEMA_MISSING : walk->schema;
    walk->schema = (rights & RIGHT_USAGE) != 0 ? walk->schema : 0;
    return STATUS_OK;
}

enum status
search_path_next(struct sql_context *cx, struct search_path_walk *walk)
{
    bool catalog_is_next = walk->catalog_due && !walk->catalog_is_last;
    walk->schema = 0;
    while (!catalog_is_next && walk->schema == 0 && *walk->rest != 0 &&
           name_list_next(&walk->rest, walk->name)) {
        TRY(find_usable(cx, walk));
        TRY(waiter_progress(LOOKUP_STEPS, cx->diag));
    }
    walk->is_implicit = walk->catalog_due && walk->schema == 0;
    if (walk->is_implicit) {
        walk->catalog_due = false;
        walk->schema = SCHEMA_PG_CATALOG;
        memcpy(walk->name, "pg_catalog", sizeof("pg_catalog"));
    }
    return STATUS_OK;
}

bool
search_path_is_alias(const char *name)
{
    return strncmp(name, "v_", 2) == 0;
}

/* Texts that definitions keep name no temporary objects. */
static enum status
begin_walk(struct sql_context *cx, const char *name, bool has_missing,
           struct search_path_walk *walk)
{
    const char *path = path_of(cx);
    *walk = (struct search_path_walk){.rest = path,
                                      .catalog_due = !names(path, "pg_catalog"),
                                      .catalog_is_last = search_path_is_alias(name),
                                      .has_missing = has_missing};
    if (cx->search_path == NULL || !temporary_used(cx) || names(path, "pg_temp")) {
        return search_path_next(cx, walk);
    }
    walk->is_implicit = true;
    walk->schema = temporary_schema(cx);
    snprintf(walk->name, sizeof(walk->name), "%s", cx->temporary->schema_name);
    return STATUS_OK;
}

enum status
search_path_first(struct sql_context *cx, struct search_path_walk *walk)
{
    return begin_walk(cx, "", false, walk);
}

enum status
search_path_first_for(struct sql_context *cx, const char *name, struct search_path_walk *walk)
{
    return begin_walk(cx, name, false, walk);
}

enum status
search_path_first_named(struct sql_context *cx, const char *name, struct search_path_walk *walk)
{
    return begin_walk(cx, name, true, walk);
}

enum status
search_path_creation(struct sql_context *cx, uint32_t *schema_out)
{
    struct search_path_walk walk;
    TRY(search_path_first(cx, &walk));
    while (walk.is_implicit) {
        TRY(search_path_next(cx, &walk));
    }
    *schema_out = walk.schema;
    return STATUS_OK;
}
