/* dependents_mentions.c: finds the definitions that name a type, a function, a collation or a
 * constant; see dependents.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/thread.h"
#include "sql/bind/relation_kinds.h"
#include "sql/catalog/access/policy.h"
#include "sql/catalog/cache/mentions.h"
#include "sql/catalog/conflicts/outdated.h"
#include "sql/catalog/conflicts/references.h"
#include "sql/catalog/objects/collation.h"
#include "sql/catalog/objects/extension.h"
#include "sql/catalog/objects/operator_class.h"
#include "sql/catalog/text/object_identity.h"
#include "sql/define/common.h"
#include "sql/define/drop/dependents.h"
#include "sql/define/drop/dependents_walk.h"
#include "sql/define/partition/partition.h"
#include "sql/define/table/table.h"
#include "sql/func/base_type.h"
#include "sql/func/value_text.h"
#include "sql/session/session.h"
#include "sql/session/transaction.h"

/* Definitions name the type by its number (EXPR_TEXT_STORED): so their texts tell. */
struct type_mentions {
    struct dependents *d;
    const struct type *type; /* NULL: something else is looked for */
    uint32_t collation;      /* else 0 */
    const char *needs;       /* "type mood" */
    const char *numbers[2];  /* of the type and of arrays of it, as they stand in texts */
};

static bool
names_type(const struct type_mentions *names, const char *text)
{
    return text != NULL &&
           (strstr(text, names->numbers[0]) != NULL || strstr(text, names->numbers[1]) != NULL);
}

static bool
is_sought_collation(const struct type_mentions *names, uint32_t oid)
{
    return oid != 0 && oid == names->collation;
}

static bool
column_needs(const struct type_mentions *names, const struct column_def *column)
{
    return type_named(column->type) == names->type ||
           is_sought_collation(names, column->collation);
}

/* A key that has the collation of its column goes with that column. */
static bool
index_has_collation(const struct type_mentions *names, const struct table_def *table,
                    const struct index_def *index)
{
    bool has = false;
    for (unsigned i = 0; i < index->storage.column_count; i++) {
        has |= is_sought_collation(names, index->collations[i]) &&
               index_names_collation(table, index, i);
    }
    return has;
}

static bool
routine_names(const struct type_mentions *names, const struct user_function *routine)
{
    struct arena *arena = session_context(names->d->session)->arena;
    return names_type(names, function_stored_body(routine)) ||
           names_type(names, catalog_default_list(arena, routine));
}

static enum status
add_columns_of_type(const struct type_mentions *names, const struct table_def *table)
{
    struct arena *arena = session_context(names->d->session)->arena;
    for (unsigned n = 0; n < 2 * table->column_count; n++) { /* arrays first, as PostgreSQL */
        unsigned i = n % table->column_count;
        const struct column_def *column = &table->columns[i];
        bool is_array = type_named(column->type) != column->type;
        if (is_array != (n < table->column_count)) {
            continue;
        }
        struct dependent one = {.needs = names->needs, .table = table->id};
        if (column->dropped) {
            continue;
        }
        if (column_needs(names, column) ||
            (column->generated && names_type(names, column->default_sql))) {
            one.column = column->name;
            one.needs = is_array && type_named(column->type) == names->type
                            ? arena_printf(arena, "%s[]", names->needs)
                            : names->needs;
            one.text = dependents__column_name(session_context(names->d->session), table, i);
            dependents__add(names->d, &one);
            TRY(type_named(column->type) == names->type
                    ? STATUS_OK
                    : dependents__add_column(names->d, table, i));
        } else if (names_type(names, column->default_sql)) {
            one.attribute_no = i + 1;
            one.text = arena_printf(
                arena, "default value for %s",
                dependents__column_name(session_context(names->d->session), table, i));
            dependents__add(names->d, &one);
        }
    }
    return STATUS_OK;
}

static enum status
add_checks(void *arg, struct sql_context *cx, const struct table_def *table)
{
    const struct type_mentions *names = arg;
    struct dependent one = {.needs = names->needs, .table = table->id};
    for (unsigned i = 0; i < table->constraint_count; i++) {
        if (names_type(names, table->constraints[i].condition)) {
            one.constraint = table->constraints[i].name;
            one.text = arena_printf(cx->arena, "constraint %s on %s", one.constraint,
                                    dependents__with_kind(cx, table));
            dependents__add(names->d, &one);
        }
    }
    return STATUS_OK;
}

static enum status
add_indexes(void *arg, struct sql_context *cx, const struct table_def *table)
{
    const struct type_mentions *names = arg;
    for (unsigned i = 0; i < table->index_count; i++) {
        const struct index_def *index = &table->indexes[i];
        if (index->parent.v == 0 && /* else it goes with its parent */
            (names_type(names, index->expressions) || names_type(names, index->condition) ||
             index_has_collation(names, table, index))) {
            dependents__add(
                names->d,
                &(struct dependent){.text = arena_printf(cx->arena, "index %s", index->name),
                                    .needs = names->needs,
                                    .table = table->id,
                                    .index = index->id});
        }
    }
    return STATUS_OK;
}

/* A partitioned table cannot lose its key: it goes as a whole. */
static enum status
key_needs_type(const struct type_mentions *names, const struct table_def *table,
               bool *needs_out)
{
    const struct partitioning *p = table->partitioning;
    struct index_exprs key;
    TRY(partition__bind_key(session_context(names->d->session), table, &key));
    *needs_out = p != NULL && names_type(names, p->expressions);
    for (unsigned i = 0; p != NULL && i < p->key_count; i++) {
        *needs_out |= type_named(p->keys[i].type) == names->type ||
                      is_sought_collation(names, p->keys[i].collation);
    }
    for (unsigned i = 0; i < key.read_count; i++) {
        *needs_out |= column_needs(names, &table->columns[key.reads[i]]);
    }
    return STATUS_OK;
}

/* Locks a relation that goes as a whole, before the search for what depends on it in turn.
 * *table_io becomes its newest definition, or NULL if it was dropped during the wait. */
static enum status
lock_going(struct dependents *d, const struct table_def **table_io)
{
    struct sql_context *cx = session_context(d->session);
    const struct object_id id = (*table_io)->id;
    const char *schema, *name;
    if (!d->cascade) {
        return STATUS_OK;
    }
    dependents__note_start(d);
    TRY(ddl_lock(d->session, id, TABLE_LOCK_ACCESS_EXCLUSIVE));
    TRY(catalog_relation_name(cx, id.v, &schema, &name));
    *table_io = NULL;
    if (name == NULL) {
        return STATUS_OK;
    }
    TRY(catalog_refuse_changed(cx, id.v, d->since));
    return catalog_table_by_id(cx, id, table_io);
}

static enum status
add_going_relation(const struct type_mentions *names, const struct table_def *table)
{
    struct dependents *d = names->d;
    TRY(lock_going(d, &table));
    if (table == NULL) {
        return STATUS_OK;
    }
    const struct dependent one = {.text =
                                      dependents__with_kind(session_context(d->session), table),
                                  .needs = names->needs,
                                  .table = table->id,
                                  .is_relation = true};
    if (table->view_query != NULL) {
        TRY(dependents__walk_views(d, table->id, 0, one.text));
        dependents__push(d, &one);
        return dependents__add_row_users(d, table, ANY_COLUMN, NULL);
    }
    dependents__push(d, &one);
    TRY(dependents__add_relation(d, table));
    return dependents__add_views(d, &table, 1);
}

static enum status
add_users_of_type(void *arg, struct sql_context *cx, const struct table_def *table)
{
    const struct type_mentions *names = arg;
    TRY(dependents__add_rules_naming(names->d, table, names->numbers, names->needs));
    if (table->view_query != NULL) {
        bool uses = names_type(names, table->view_query);
        for (unsigned i = 0; i < table->column_count; i++) {
            uses |= column_needs(names, &table->columns[i]);
        }
        if (dependents__has_relation(names->d, table->id)) {
            return STATUS_OK;
        }
        if (uses) {
            return add_going_relation(names, table);
        }
        TRY(add_columns_of_type(names, table)); /* their defaults */
        return dependents__add_triggers_naming(names->d, table, names->numbers, names->needs);
    }
    bool is_in_key;
    TRY(key_needs_type(names, table, &is_in_key));
    const bool is_typed = names->type != NULL && table->of_type.v == names->type->oid;
    if ((is_in_key || is_typed) && !dependents__has_relation(names->d, table->id)) {
        return add_going_relation(names, table);
    }
    TRY(add_columns_of_type(names, table));
    for (const struct policy_def *policy = table->policies; policy != NULL;
         policy = policy->next) {
        if (names_type(names, policy->conditions[POLICY_USING]) ||
            names_type(names, policy->conditions[POLICY_WITH_CHECK])) {
            TRY(dependents__add_policy(names->d, policy, names->needs));
        }
    }
    TRY(dependents__add_triggers_naming(names->d, table, names->numbers, names->needs));
    TRY(add_checks(arg, cx, table));
    return add_indexes(arg, cx, table);
}

/* A type that goes, too, and what depends on it in turn. */
static enum status
add_going_type(struct dependents *d, const struct type *type, const char *needs)
{
    struct sql_context *cx = session_context(d->session);
    struct installed_extension *extension;
    TRY(catalog_extension_of_member(cx, type->oid, &extension));
    if (extension != NULL) {
        return dependents__add_extension_with(d, type->oid, needs);
    }
    if (type->oid == d->dropped) {
        return STATUS_OK;
    }
    for (unsigned i = 0; i < d->count; i++) {
        if (d->items[i].type == type->oid) {
            return STATUS_OK;
        }
    }
    TRY(thread_check_stack(cx->diag));
    dependents__note_start(d);
    TRY(ddl_lock_object(d->session, type->oid, TABLE_LOCK_ACCESS_EXCLUSIVE));
    dependents__push(d, &(struct dependent){.text = dependents__type_name(cx, type),
                                            .needs = needs,
                                            .type = type->oid});
    return dependents__add_type(d, type);
}

/* A CHECK that names the type or field goes alone; a default takes its domain with it. */
static enum status
add_domain_expressions(const struct type_mentions *names, const struct type *type)
{
    struct sql_context *cx = session_context(names->d->session);
    const struct table_def *domain;
    TRY(catalog_domain(cx, type, &domain));
    if (names_type(names, domain->columns[0].default_sql)) {
        return add_going_type(names->d, type, names->needs);
    }
    for (unsigned i = 0; i < domain->constraint_count; i++) {
        const char *name = domain->constraints[i].name;
        bool is_going = false;
        if (!names_type(names, domain->constraints[i].condition)) {
            continue;
        }
        TRY(dependents__has_member(names->d, type->oid, &is_going));
        if (!is_going) {
            dependents__add(names->d, &(struct dependent){.text = arena_printf(
                                                              cx->arena, "constraint %s", name),
                                                          .needs = names->needs,
                                                          .table = domain->id,
                                                          .constraint = name,
                                                          .is_of_domain = true});
        }
    }
    return STATUS_OK;
}

static enum status
add_domain_of_type(void *arg, const struct type *type, uint32_t schema)
{
    const struct type_mentions *names = arg;
    UNUSED(schema);
    TRY(txn_check(session_context(names->d->session)->txn,
                  session_context(names->d->session)->diag));
    const struct type *inner =
        type->base == NULL && type->multirange != NULL ? type->element_type : type->base;
    struct range_options range = {0};
    TRY(names->collation != 0 && inner != NULL && type->base == NULL
            ? catalog_range_options(session_context(names->d->session), type->oid, &range)
            : STATUS_OK);
    /* A domain that has the collation of its base goes with the base. */
    const bool has_collation = is_sought_collation(names, range.collation) ||
                               (is_sought_collation(names, type->collation) && inner != NULL &&
                                type_collation(inner) != type->collation);
    if (has_collation || (inner != NULL && type_named(inner) == names->type)) {
        return add_going_type(names->d, type, names->needs);
    }
    return type->base == NULL || type == names->type ? STATUS_OK
                                                     : add_domain_expressions(names, type);
}

/* catalog_each_fn */
static enum status
add_partitioned(void *arg, struct sql_context *cx, const struct table_def *table)
{
    const struct type_mentions *names = arg;
    UNUSED(cx);
    const bool is_in_key =
        table->partitioning != NULL && names_type(names, table->partitioning->expressions);
    return is_in_key && !dependents__is_going(names->d, table->id)
               ? add_going_relation(names, table)
               : STATUS_OK;
}

static enum status
add_constant_users(struct type_mentions *names, const struct buf *ids)
{
    struct sql_context *cx = session_context(names->d->session);
    TRY(catalog_each_table_of(cx, ids, add_partitioned, names));
    TRY(catalog_each_table_of(cx, ids, add_checks, names));
    TRY(catalog_each_table_of(cx, ids, add_indexes, names));
    for (size_t at = 0; at < ids->size; at += sizeof(uint32_t)) {
        const struct type *type;
        uint32_t id;
        memcpy(&id, ids->data + at, sizeof(id));
        TRY(catalog_type_by_oid(cx, id, &type));
        TRY(type != NULL && type->base != NULL ? add_domain_expressions(names, type)
                                               : STATUS_OK);
    }
    return STATUS_OK;
}

enum status
dependents__add_constant_users(struct dependents *d, uint32_t id, const char *needs)
{
    struct sql_context *cx = session_context(d->session);
    const char *text = arena_printf(cx->arena, "'%u'::regclass", id);
    struct type_mentions names = {.d = d, .needs = needs, .numbers = {text, text}};
    TRY(d->cascade ? STATUS_OK : references_check_constants(cx, id, needs));
    struct buf ids = BUF_EMPTY;
    enum status status =
        mentions_find(cx, (struct sought){.ids = {id}, .as_constant = true}, &ids);
    status = status == STATUS_OK ? add_constant_users(&names, &ids) : status;
    buf_deinit(&ids);
    return status;
}

enum status
dependents__function_name(struct sql_context *cx, const struct user_function *function,
                          const char **name_out)
{
    if (function->kind == ROUTINE_CAST) {
        *name_out = dependents__cast_name(cx, function);
        return STATUS_OK;
    }
    struct buf text = BUF_EMPTY;
    buf_append_text(&text, function->kind == ROUTINE_OPERATOR ? "operator " : "function ");
    enum status status = user_function_show(cx, function, true, &text);
    *name_out = arena_strndup(cx->arena, text.data, text.size);
    buf_deinit(&text);
    return status;
}

enum status
dependents__add_callers(struct dependents *d, uint32_t function, const char *needs)
{
    struct sql_context *cx = session_context(d->session);
    const char *call = arena_printf(cx->arena, STORED_FUNCTION_FORMAT, function);
    struct type_mentions names = {.d = d, .needs = needs, .numbers = {call, call}};
    TRY(ddl_lock_object(d->session, function, TABLE_LOCK_ACCESS_EXCLUSIVE));
    struct mention_users users;
    struct user_function *one;
    TRY(mentions_users(cx, (struct sought){.ids = {function}}, &users));
    TRY(mention_users_functions(cx, &users, &one));
    for (; one != NULL; one = one->next) {
        bool calls = user_function_has_part(one, function) ||
                     (one->func.oid != function && routine_names(&names, one));
        TRY(calls ? dependents__add_routine(d, one, needs) : STATUS_OK);
    }
    TRY(catalog_find_functions(cx, &(struct function_search){.oid = function}, &one));
    if (one != NULL && user_function_is_internal(one)) {
        const struct type *served =
            one->func.result->oid == CSTRING_OID ? one->func.args[0] : one->func.result;
        uint32_t used[BASE_FUNCTION_COUNT];
        TRY(catalog_type_functions(cx, served, used));
        TRY(used[BASE_INPUT] == function || used[BASE_OUTPUT] == function
                ? add_going_type(d, served, needs)
                : STATUS_OK);
    }
    TRY(dependents__add_event_triggers(d, function, needs));
    TRY(mention_users_each_type(cx, &users, add_domain_of_type, &names));
    return mention_users_each_table(cx, &users, add_users_of_type, &names);
}

/* The functions that lie in `schema`, or have the type in a parameter, a default or the
 * result. */
static enum status
add_functions(const struct type_mentions *names, const struct mention_users *users,
              uint32_t schema)
{
    struct dependents *d = names->d;
    const struct type *type = names->type;
    struct user_function *one;
    TRY(mention_users_functions(session_context(d->session), users, &one));
    for (; one != NULL; one = one->next) {
        bool goes =
            one->schema == schema || routine_names(names, one) ||
            type_named(one->func.result) == type ||
            (one->kind == ROUTINE_AGGREGATE && type_named(one->steps.state_type) == type) ||
            (one->hints.inverse != 0 && type_named(one->hints.moving.state_type) == type);
        for (unsigned i = 0; i < one->parameter_count; i++) {
            goes |= type_named(one->parameters[i].type) == type;
        }
        TRY(goes ? dependents__add_routine(d, one, names->needs) : STATUS_OK);
    }
    return STATUS_OK;
}

static enum status
add_all_users(struct type_mentions *names, struct sought sought)
{
    struct sql_context *cx = session_context(names->d->session);
    struct mention_users users;
    TRY(mentions_users(cx, sought, &users));
    TRY(add_functions(names, &users, 0));
    TRY(mention_users_each_type(cx, &users, add_domain_of_type, names));
    return mention_users_each_table(cx, &users, add_users_of_type, names);
}

enum status
dependents__add_collation_users(struct dependents *d, uint32_t collation, const char *needs)
{
    const char *text =
        arena_printf(session_context(d->session)->arena, STORED_TYPE_FORMAT, collation);
    struct type_mentions names = {
        .d = d, .collation = collation, .needs = needs, .numbers = {text, text}};
    return add_all_users(&names, (struct sought){.ids = {collation}});
}

/* It may be dropped or moved during the wait for its lock. */
static enum status
add_collation_of_schema(struct dependents *d, const struct collation *listed, const char *needs)
{
    struct sql_context *cx = session_context(d->session);
    const uint32_t oid = listed->oid;
    const struct collation *collation;
    struct installed_extension *extension;
    struct object_identity identity;
    dependents__note_start(d);
    TRY(ddl_lock_object(d->session, oid, TABLE_LOCK_ACCESS_EXCLUSIVE));
    TRY(catalog_collation_by_oid(cx, oid, &collation));
    if (collation == NULL || collation->schema != listed->schema) {
        return STATUS_OK;
    }
    TRY(catalog_extension_of_member(cx, oid, &extension));
    if (extension != NULL) {
        return dependents__add_extension_with(d, oid, needs);
    }
    TRY(catalog_identify(cx, (struct object_address){CLASS_COLLATION, oid, 0}, &identity));
    dependents__push(
        d, &(struct dependent){.text = identity.description, .needs = needs, .collation = oid});
    return dependents__add_collation_users(d, oid, identity.description);
}

struct schema_types {
    struct dependents *d;
    uint32_t schema;
    const char *needs;
};

static enum status
add_type_of_schema(void *arg, const struct type *type, uint32_t schema)
{
    const struct schema_types *of = arg;
    return schema == of->schema && type_owner(type) == type
               ? add_going_type(of->d, type, of->needs)
               : STATUS_OK;
}

enum status
dependents__add_types_of(struct dependents *d, uint32_t schema, const char *needs)
{
    struct sql_context *cx = session_context(d->session);
    const char *text = arena_printf(cx->arena, "'%u'::regnamespace", schema);
    struct type_mentions names = {.d = d, .needs = needs, .numbers = {text, text}};
    TRY(d->cascade ? STATUS_OK : references_check_constants(cx, schema, needs));
    TRY(dependents__add_extensions_of(d, schema, needs));
    const struct collation *one;
    TRY(catalog_user_collations(cx, &one));
    for (; one != NULL; one = one->next) {
        TRY(one->schema == schema ? add_collation_of_schema(d, one, needs) : STATUS_OK);
    }
    TRY(add_functions(&names, &(struct mention_users){.are_all = true}, schema));
    TRY(catalog_each_type(cx, add_type_of_schema, &(struct schema_types){d, schema, needs}));
    TRY(catalog_each_type(cx, add_domain_of_type, &names));
    return mentions_each_table(cx, (struct sought){.ids = {schema}, .as_constant = true},
                               add_users_of_type, &names);
}

enum status
dependents__add_type(struct dependents *d, const struct type *type)
{
    struct sql_context *cx = session_context(d->session);
    struct type_mentions names = {
        .d = d,
        .type = type,
        .needs = dependents__type_name(cx, type),
        .numbers = {arena_printf(cx->arena, STORED_TYPE_FORMAT, type->oid),
                    arena_printf(cx->arena, STORED_TYPE_FORMAT, type->array_type->oid)},
    };
    if (type->base == NULL && type->multirange != NULL) {
        TRY(dependents__add_type(d, type->multirange));
    }
    return add_all_users(&names, (struct sought){.ids = {type->oid, type->array_type->oid}});
}

/* What uses the row type of a relation, or selects one field of it. */
enum status
dependents__add_row_users(struct dependents *d, const struct table_def *table,
                          unsigned column_no, const char *needs)
{
    struct sql_context *cx = session_context(d->session);
    const struct type *type;
    TRY(thread_check_stack(cx->diag));
    TRY(txn_check(cx->txn, cx->diag));
    TRY(catalog_used_row_type(cx, table, &type));
    if (type == NULL || column_no == ANY_COLUMN) {
        return type == NULL ? STATUS_OK : dependents__add_type(d, type);
    }
    const char *field = arena_printf(cx->arena, STORED_FIELD_FORMAT, type->oid, column_no + 1);
    struct type_mentions names = {.d = d, .needs = needs, .numbers = {field, field}};
    return add_all_users(&names, (struct sought){.ids = {type->oid}});
}
