/* fake_catalog.c: see fake_catalog.h. SPDX-License-Identifier: Apache-2.0 */
#include "tests/unit/sql/bind/fake_catalog.h"
#include "sql/bind/bind.h"
#include "sql/catalog/access/securable.h"
#include "sql/catalog/cache/as_of.h"
#include "sql/catalog/cache/former_names.h"
#include "sql/catalog/cache/search_path.h"
#include "sql/catalog/objects/extension.h"
#include "sql/catalog/objects/foreign.h"
#include "sql/catalog/objects/inheritance.h"
#include "sql/catalog/rows/change.h"
#include "sql/catalog/views/shown_columns.h"

#include "base/errors.h"
#include "sql/func/func_catalog.h"
#include "sql/func/user_function.h"
#include <assert.h>
#include <stdio.h>
#include <stdlib.h>

static const struct fake_relation {
    uint32_t id, schema;
    const char *name;
    char kind;
    const char *columns; /* name type[?], ... */
} relations[] = {
#define BUILTIN(id, schema, name, kind, rows, columns)                                         \
    {id, SCHEMA_##schema, name, kind, columns},
#include "sql/catalog/builtin.def"
#undef BUILTIN
#define SYSTEM_VIEW(id, schema, name, columns, query) {id, SCHEMA_##schema, name, 'v', columns},
#include "sql/catalog/views/system_views.def"
#undef SYSTEM_VIEW
    {20001, SCHEMA_PUBLIC, "t1", 'r', "id int4, name varchar, v numeric?, ts timestamptz?"},
    {20002, SCHEMA_PUBLIC, "t2", 'r', "a int4?, b text?"},
    {20003, SCHEMA_PUBLIC, "t3", 'r', "id int8?, name text?, w float8?"},
    {20004, SCHEMA_PUBLIC, "pgbench_accounts", 'r',
     "aid int4, bid int4?, abalance int4?, filler bpchar?"},
    {20005, SCHEMA_PUBLIC, "pgbench_branches", 'r', "bid int4, bbalance int4?, filler bpchar?"},
    {20006, SCHEMA_PUBLIC, "pgbench_tellers", 'r',
     "tid int4, bid int4?, tbalance int4?, filler bpchar?"},
    {20007, SCHEMA_PUBLIC, "pgbench_history", 'r',
     "tid int4?, bid int4?, aid int4?, delta int4?, mtime timestamp?, filler bpchar?"},
};

static void
add_column(struct fake_catalog *fake, struct table_def *table, char *spec)
{
    char *type = strchr(spec, ' ');
    assert(type != NULL);
    *type++ = '\0';
    size_t size = strlen(type);
    struct column_def *column = &table->columns[table->column_count++];
    column->not_null = type[size - 1] != '?';
    if (!column->not_null) {
        type[size - 1] = '\0';
    }
    column->name = spec;
    bool is_char = strcmp(type, "char") == 0;
    const struct type *info = is_char ? TYPE_CHAR : type_by_name(type);
    if (info == NULL && fake != NULL) {
        (void)fprintf(stderr, "no type %s of %s.%s\n", type, table->name, spec);
    }
    column->type = info == NULL ? TYPE_TEXT : info;
    column->typmod = -1;
    column->attribute_no = (uint16_t)table->column_count;
}

static struct table_def *
build(struct fake_catalog *fake, const struct fake_relation *relation)
{
    struct table_def *table = arena_new(&fake->arena, struct table_def);
    table->id.v = relation->id;
    table->name = relation->name;
    table->schema = relation->schema;
    table->schema_name = relation->schema == SCHEMA_PUBLIC       ? "public"
                         : relation->schema == SCHEMA_PG_CATALOG ? "pg_catalog"
                                                                 : "information_schema";
    table->kind = relation->kind == 'r' ? RELATION_TABLE : RELATION_VIEW;
    size_t room = 2; /* the last column, and the dropped one of finish_tables() */
    for (const char *c = relation->columns; *c != '\0'; c++) {
        room += *c == ',';
    }
    table->columns = arena_array(&fake->arena, struct column_def, room);
    char *at = arena_strdup(&fake->arena, relation->columns);
    for (char *comma; at != NULL; at = comma) {
        comma = strchr(at, ',');
        if (comma != NULL) {
            *comma++ = '\0';
            comma += strspn(comma, " ");
        }
        add_column(fake, table, at);
    }
    return table;
}

/* What the specs above cannot say of t1: lengths, defaults, its primary key; a dropped column.
 */
static void
finish_tables(struct fake_catalog *fake)
{
    struct table_def *t1 = fake_catalog_find(fake, NULL, "t1");
    ASSERT(t1 != NULL);
    t1->columns[1].typmod = 20 + 4;
    t1->columns[1].default_sql = "'x'";
    t1->columns[2].typmod = (10 << 16 | 2) + 4;
    t1->columns[3].default_sql = "now()";
    t1->index_count = 1;
    t1->indexes = arena_new(&fake->arena, struct index_def);
    t1->indexes[0].name = "t1_pkey";
    t1->indexes[0].constraint = CONSTRAINT_PRIMARY;
    t1->indexes[0].storage.unique = true;
    t1->indexes[0].storage.column_count = 1;
    struct table_def *t3 = fake_catalog_find(fake, NULL, "t3");
    ASSERT(t3 != NULL);
    memmove(t3->columns + 2, t3->columns + 1, 2 * sizeof(*t3->columns));
    t3->columns[1] = (struct column_def){
        .name = "gone", .type = TYPE_INT4, .typmod = -1, .attribute_no = 2, .dropped = true};
    t3->columns[2].attribute_no = 3;
    t3->columns[3].attribute_no = 4;
    t3->column_count = 4;
}

void
fake_catalog_init(struct fake_catalog *fake)
{
    memset(fake, 0, sizeof(*fake));
    arena_init(&fake->arena);
    fake->count = ARRAY_SIZE(relations);
    fake->tables = arena_array(&fake->arena, struct table_def *, fake->count);
    for (unsigned i = 0; i < fake->count; i++) {
        fake->tables[i] = build(fake, &relations[i]);
    }
    finish_tables(fake);
}

void
fake_catalog_deinit(struct fake_catalog *fake)
{
    arena_deinit(&fake->arena);
}

struct table_def *
fake_catalog_find(struct fake_catalog *fake, const char *schema, const char *name)
{
    for (unsigned i = 0; i < fake->count; i++) {
        struct table_def *table = fake->tables[i];
        bool same = schema == NULL ? table->schema != SCHEMA_INFORMATION
                                   : strcmp(schema, table->schema_name) == 0;
        if (same && strcmp(table->name, name) == 0) {
            return table;
        }
    }
    return NULL;
}

/* In place of sql/catalog's. */
enum status
catalog_get_table(struct sql_context *cx, const char *schema, const char *name,
                  const struct table_def **table_out)
{
    struct fake_catalog *fake = (struct fake_catalog *)cx->host_arg;
    *table_out = fake_catalog_find(fake, schema, name);
    if (*table_out != NULL) {
        return STATUS_OK;
    }
    return diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_UNDEFINED_TABLE,
                     "relation \"%s%s%s\" does not exist", schema == NULL ? "" : schema,
                     schema == NULL ? "" : ".", name);
}

enum status
catalog_table_by_id(struct sql_context *cx, struct object_id id,
                    const struct table_def **table_out)
{
    struct fake_catalog *fake = (struct fake_catalog *)cx->host_arg;
    *table_out = NULL;
    for (unsigned i = 0; i < fake->count; i++) {
        *table_out = fake->tables[i]->id.v == id.v ? fake->tables[i] : *table_out;
    }
    return *table_out != NULL ? STATUS_OK
                              : diag_fail(cx->diag, STATUS_NOT_FOUND, SQLSTATE_UNDEFINED_TABLE,
                                          "relation with OID %u does not exist", id.v);
}

static enum status
relation_by_name(struct sql_context *cx, struct slice name, bool missing_ok, uint32_t *oid_out)
{
    const char *text = arena_strndup(cx->arena, name.data, name.size);
    const char *dot = strchr(text, '.');
    const char *schema =
        dot == NULL ? NULL
                    : arena_strndup(cx->arena, (const uint8_t *)text, (size_t)(dot - text));
    const struct table_def *table = fake_catalog_find((struct fake_catalog *)cx->host_arg,
                                                      schema, dot == NULL ? text : dot + 1);
    *oid_out = table == NULL ? 0 : table->id.v;
    return table != NULL || missing_ok
               ? STATUS_OK
               : catalog_get_table(cx, schema, dot == NULL ? text : dot + 1, &table);
}

static enum status
fixed_oid(struct sql_context *cx, struct slice name, uint32_t *oid_out)
{
    UNUSED(cx);
    UNUSED(name);
    *oid_out = 10;
    return STATUS_OK;
}

const struct func_catalog_hooks *
fake_catalog_hooks(void)
{
    static const struct func_catalog_hooks hooks = {.relation_by_name = relation_by_name,
                                                    .schema_by_name = fixed_oid,
                                                    .role_by_name = fixed_oid};
    return &hooks;
}

enum status
catalog_find_type(struct sql_context *cx, const char *schema, const char *name,
                  const struct type **type_out)
{
    UNUSED(cx);
    bool is_built_in = schema == NULL || strcmp(schema, "pg_catalog") == 0;
    *type_out = is_built_in ? type_by_name(name) : NULL;
    return STATUS_OK;
}

enum status
catalog_find_permanent_type(struct sql_context *cx, const char *schema, const char *name,
                            const struct type **type_out)
{
    return catalog_find_type(cx, schema, name, type_out);
}

enum status
catalog_find_defining_type(struct sql_context *cx, const char *schema, const char *name,
                           const struct type **type_out)
{
    return catalog_find_type(cx, schema, name, type_out);
}

enum status
catalog_type_by_oid(struct sql_context *cx, uint32_t oid, const struct type **type_out)
{
    UNUSED(cx);
    *type_out = type_by_oid(oid);
    return STATUS_OK;
}

enum status
catalog_domain(struct sql_context *cx, const struct type *domain,
               const struct table_def **def_out)
{
    UNUSED(cx);
    UNUSED(domain);
    *def_out = NULL; /* there are none */
    return STATUS_OK;
}

enum status
as_of_get_table(struct sql_context *cx, const struct as_of_name *name,
                const struct table_def **table_out)
{
    *table_out = NULL; /* there are no snapshots */
    return diag_fail(cx->diag, STATUS_NOT_FOUND, SQLSTATE_UNDEFINED_OBJECT,
                     "snapshot \"%s\" does not exist", name->snapshot);
}

enum status
catalog_schema_id(struct sql_context *cx, const char *name, uint32_t *id_out)
{
    (void)cx;
    *id_out = strcmp(name, "public") == 0               ? SCHEMA_PUBLIC
              : strcmp(name, "pg_catalog") == 0         ? SCHEMA_PG_CATALOG
              : strcmp(name, "information_schema") == 0 ? SCHEMA_INFORMATION
                                                        : 0;
    return STATUS_OK;
}

enum status
catalog_inherits_from(struct sql_context *cx, const struct table_def *table,
                      struct object_id ancestor, bool *inherits_out)
{
    UNUSED(cx);
    UNUSED(table);
    UNUSED(ancestor);
    *inherits_out = false;
    return STATUS_OK;
}

enum status
catalog_with_listed_children(struct sql_context *cx, const struct table_def **table_io)
{
    UNUSED(cx);
    UNUSED(table_io);
    return STATUS_OK;
}

enum status
catalog_require_release(struct sql_context *cx, uint32_t release, const char *what)
{
    UNUSED(cx);
    UNUSED(release);
    UNUSED(what);
    return STATUS_OK;
}

enum status
catalog_refuse_foreign_change(struct sql_context *cx, const struct table_def *table,
                              const char *action)
{
    return diag_fail(cx->diag, STATUS_UNSUPPORTED, SQLSTATE_FEATURE_NOT_SUPPORTED,
                     "cannot %s foreign table \"%s\"", action, table->name);
}

enum status
catalog_shows_built_in(struct sql_context *cx, uint32_t schema, const char *name,
                       bool *shows_out)
{
    UNUSED(cx);
    UNUSED(schema);
    UNUSED(name);
    *shows_out = false;
    return STATUS_OK;
}

bool
shown_acls_are_typed(const struct sql_context *cx)
{
    UNUSED(cx);
    return false;
}

bool
shown_column_is_acl(const struct table_def *table, unsigned column_no)
{
    UNUSED(table);
    UNUSED(column_no);
    return false;
}

unsigned
shown_acl_rule(const struct type *type)
{
    UNUSED(type);
    return 0;
}

const unsigned *
shown_column_find(const struct sql_context *cx, uint32_t relation, unsigned column_no,
                  unsigned *rule_no_out)
{
    (void)cx;
    UNUSED(relation);
    UNUSED(column_no);
    *rule_no_out = 0;
    return NULL;
}

const unsigned *
shown_xmin_find(const struct table_def *relation, unsigned *rule_no_out)
{
    UNUSED(relation);
    *rule_no_out = 0;
    return NULL;
}

enum status
securable_load(struct sql_context *cx, struct object_ref ref, struct securable *out)
{
    UNUSED(cx);
    UNUSED(ref);
    *out = (struct securable){.owner = BOOTSTRAP_ROLE};
    return STATUS_OK;
}

enum status
query_authorize(struct sql_context *cx, struct query *query)
{
    UNUSED(cx);
    UNUSED(query);
    return STATUS_OK;
}

/* Only the statements of routines are bound by earlier names, and these tests have none. */
enum status
catalog_find_table_by_id(struct sql_context *cx, struct object_id id,
                         const struct table_def **table_out)
{
    return catalog_table_by_id(cx, id, table_out);
}

enum status
catalog_has_relation(struct sql_context *cx, struct object_id id, bool *has_out)
{
    UNUSED(cx);
    UNUSED(id);
    *has_out = true;
    return STATUS_OK;
}

enum status
catalog_former_table(struct sql_context *cx, const char *schema, const char *name,
                     struct former_table *out)
{
    UNUSED(cx);
    UNUSED(schema);
    UNUSED(name);
    *out = (struct former_table){0};
    return STATUS_OK;
}

enum status
catalog_former_type(struct sql_context *cx, const char *schema, const char *name,
                    const struct type **type_out)
{
    return catalog_find_type(cx, schema, name, type_out);
}

enum status
catalog_former_functions(struct sql_context *cx, const struct function_search *search,
                         struct user_function **list_out)
{
    return user_functions_find(cx, search, list_out);
}

enum status
catalog_follow_field(struct sql_context *cx, const struct type *type, const char **name_io)
{
    UNUSED(cx);
    UNUSED(type);
    UNUSED(name_io);
    return STATUS_OK;
}

enum status
catalog_find_table(struct sql_context *cx, const char *schema, const char *name,
                   const struct table_def **table_out)
{
    return catalog_get_table(cx, schema, name, table_out);
}

enum status
search_path_first(struct sql_context *cx, struct search_path_walk *walk)
{
    UNUSED(cx);
    walk->schema = 0;
    return STATUS_OK;
}

enum status
search_path_next(struct sql_context *cx, struct search_path_walk *walk)
{
    return search_path_first(cx, walk);
}

enum status
catalog_refuse_unbuilt_function(struct sql_context *cx, const char *schema, const char *name)
{
    UNUSED(cx);
    UNUSED(schema);
    UNUSED(name);
    return STATUS_OK;
}

enum status
catalog_refuse_unbuilt_type(struct sql_context *cx, const char *schema, const char *name)
{
    UNUSED(cx);
    UNUSED(schema);
    UNUSED(name);
    return STATUS_OK;
}
