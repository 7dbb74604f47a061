/* bound_names.c: see bound_names.h. SPDX-License-Identifier: Apache-2.0 */
#include "sql/bind/bound_names.h"
#include "sql/bind/bind_internal.h"
#include "sql/catalog/cache/former_names.h"

struct bound_name {
    const struct bound_name *next;
    const char *schema, *name;     /* as they are written */
    const struct table_def *named; /* see bound_names__of() */
};

/* A stored text has numbers in place of names. */
static struct bound_names *
names_of(const struct binder *b)
{
    return b->params != NULL && !b->stored_query ? b->params->names : NULL;
}

static bool
is_of_snapshot(const struct binder *b)
{
    return names_of(b) != NULL && names_of(b)->is_of_snapshot && !b->no_positions;
}

static const struct table_def *
find_written(const struct bound_names *names, const struct ast_relation *relation)
{
    for (const struct bound_name *one = names->first; one != NULL; one = one->next) {
        if (strcmp(one->name, relation->name) == 0 &&
            (one->schema == NULL || relation->schema == NULL
                 ? one->schema == relation->schema
                 : strcmp(one->schema, relation->schema) == 0)) {
            return one->named;
        }
    }
    return NULL;
}

static struct table_def *
copy_table(struct arena *arena, const struct table_def *table)
{
    struct table_def *copy = arena_new(arena, struct table_def);
    *copy = *table;
    copy->columns = arena_array(arena, struct column_def, table->column_count + 1);
    for (unsigned i = 0; i < table->column_count; i++) {
        copy->columns[i] = table->columns[i];
    }
    return copy;
}

/* A later column that has taken the name of an earlier one gets a name that no text has. */
static const struct table_def *
with_names_of(struct arena *arena, const struct table_def *table,
              const struct table_def *earlier)
{
    struct table_def *named = copy_table(arena, table);
    const unsigned count = MIN(table->column_count, earlier->column_count);
    named->name = arena_strdup(arena, earlier->name);
    named->schema_name = arena_strdup(arena, earlier->schema_name);
    for (unsigned i = 0; i < count; i++) {
        named->columns[i].name = arena_strdup(arena, earlier->columns[i].name);
    }
    for (unsigned i = count; i < named->column_count; i++) {
        if (bind__changed_column_no(named, named->columns[i].name, false) < i) {
            named->columns[i].name = arena_printf(arena, "........later.%u........", i + 1);
        }
    }
    return named;
}

/* It fails for a table that is gone, since another one with its name is not what was meant. */
static enum status
find_of_snapshot(struct binder *b, const struct ast_relation *relation,
                 struct former_table *out)
{
    const struct table_def *newest = NULL;
    TRY(catalog_former_table(b->cx, relation->schema, relation->name, out));
    TRY(names_of(b)->lacks_relation
            ? STATUS_OK
            : catalog_find_table(b->cx, relation->schema, relation->name, &newest));
    return out->then == NULL ||
                   (out->now != NULL && (newest == NULL || newest->id.v == out->now->id.v))
               ? STATUS_OK
               : diag_fail(b->cx->diag, STATUS_NOT_FOUND, SQLSTATE_UNDEFINED_TABLE,
                           "relation \"%s\" does not exist", relation->name);
}

enum status
bound_names__find(struct binder *b, const struct ast_relation *relation,
                  const struct table_def **table_out)
{
    struct bound_names *names = names_of(b);
    const struct table_def *earlier = NULL, *table = NULL;
    if (names != NULL && names->earlier != NULL) {
        earlier = find_written(names->earlier, relation);
    }
    if (is_of_snapshot(b)) {
        struct former_table former;
        TRY(find_of_snapshot(b, relation, &former));
        earlier = former.then;
        table = former.now;
    } else if (earlier != NULL && earlier->id.v >= CATALOG_OBJECT_ID_END &&
               earlier->kind != RELATION_INDEX) {
        bool exists;
        TRY(catalog_has_relation(b->cx, earlier->id, &exists));
        TRY(exists ? catalog_find_table_by_id(b->cx, earlier->id, &table) : STATUS_OK);
    }
    if (table == NULL) {
        earlier = NULL;
        TRY(catalog_get_table(b->cx, relation->schema, relation->name, &table));
    }
    if (names != NULL && find_written(names, relation) == NULL) {
        struct bound_name *one = arena_new(b->arena, struct bound_name);
        *one = (struct bound_name){names->first, relation->schema, relation->name, table};
        one->named = earlier != NULL ? with_names_of(b->arena, table, earlier) : table;
        names->first = one;
    }
    *table_out = table;
    return STATUS_OK;
}

const struct table_def *
bound_names__of(const struct binder *b, const struct table_def *table)
{
    const struct bound_names *names = table->as_of == NULL ? names_of(b) : NULL;
    if (names == NULL || (names->earlier == NULL && !names->is_of_snapshot)) {
        return table;
    }
    for (const struct bound_name *one = names->first; one != NULL; one = one->next) {
        if (one->named->id.v == table->id.v &&
            one->named->column_count == table->column_count) {
            return one->named;
        }
    }
    return table;
}

enum status
bound_names__field(struct binder *b, const struct type *type, const char **name_io)
{
    return is_of_snapshot(b) && *name_io != NULL ? catalog_follow_field(b->cx, type, name_io)
                                                 : STATUS_OK;
}

enum status
bound_names__functions(struct binder *b, const struct function_search *search,
                       struct user_function **list_out)
{
    *list_out = NULL;
    TRY(is_of_snapshot(b) ? catalog_former_functions(b->cx, search, list_out) : STATUS_OK);
    return *list_out != NULL ? STATUS_OK : user_functions_find(b->cx, search, list_out);
}

bool
bound_names_are_former(const struct bound_names *names, const struct table_def *table)
{
    bool are = false;
    for (const struct bound_name *one = names->first; one != NULL; one = one->next) {
        const struct table_def *named = one->named;
        if (named->id.v != table->id.v) {
            continue;
        }
        are |= strcmp(named->name, table->name) != 0 ||
               strcmp(named->schema_name, table->schema_name) != 0;
        for (unsigned i = 0; i < MIN(named->column_count, table->column_count); i++) {
            are |= strcmp(named->columns[i].name, table->columns[i].name) != 0;
        }
    }
    return are;
}

bool
bound_names_may_help(enum status status, const struct diag *diag)
{
    return status != STATUS_OK &&
           (strncmp(diag->sqlstate, "42", 2) == 0 ||
            strcmp(diag->sqlstate, SQLSTATE_INVALID_SCHEMA_NAME) == 0) &&
           strcmp(diag->sqlstate, SQLSTATE_INSUFFICIENT_PRIVILEGE) != 0;
}
