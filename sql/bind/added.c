/* added.c: see added.h. SPDX-License-Identifier: Apache-2.0 */
#include "sql/bind/added.h"
#include "base/release.h"
#include "sql/bind/bind_internal.h"
#include "storage/page/pages_versions.h"

#define OPERATOR_FORMS_SINCE RELEASE_NUMBER(0, 6, 1)
#define VOID_CASTS_SINCE RELEASE_NUMBER(0, 6, 1)
#define ROW_CALLS_SINCE RELEASE_NUMBER(0, 6, 1)
#define TYPES_SINCE RELEASE_NUMBER(0, 6, 1)
#define SEVERAL_LOCKS_SINCE RELEASE_NUMBER(0, 6, 1)
#define ID_AGE_SINCE RELEASE_NUMBER(0, 6, 1)
#define AWAITED_ENDS_SINCE RELEASE_NUMBER(0, 6, 1)
#define FORK_SIZES_SINCE RELEASE_NUMBER(0, 6, 1)
#define SET_KEYS_SINCE RELEASE_NUMBER(0, 6, 1)
#define SAMPLES_SINCE RELEASE_NUMBER(0, 6, 1)
#define SUBQUERY_FIELDS_SINCE RELEASE_NUMBER(0, 6, 1)

static const struct {
    const char *name, *shown;
    uint32_t release;
    bool is_relation;
} added_names[] = {
#define ADDED(name, major, minor, patch)                                                       \
    {name, name "()", RELEASE_NUMBER(major, minor, patch), false},
#define ADDED_RELATION(name, major, minor, patch)                                              \
    {name, name, RELEASE_NUMBER(major, minor, patch), true},
#include "sql/func/added.def"
#undef ADDED
#undef ADDED_RELATION
};

/* The newest addition that a definition uses. */
struct addition {
    const char *what; /* NULL: none is newer than the cluster version */
    uint32_t release; /* the cluster version, while there is none */
};

static struct addition
no_addition(const struct sql_context *cx)
{
    return (struct addition){.release = cx->store == NULL
                                            ? UINT32_MAX
                                            : pages_versions(store_pages(cx->store)).cluster};
}

static void
note(struct addition *newest, const char *what, uint32_t release)
{
    if (release > newest->release) {
        *newest = (struct addition){what, release};
    }
}

static void
note_name(struct addition *newest, const char *name, bool is_relation)
{
    for (size_t i = 0; i < ARRAY_SIZE(added_names); i++) {
        if (added_names[i].is_relation == is_relation &&
            strcmp(added_names[i].name, name) == 0) {
            note(newest, added_names[i].shown, added_names[i].release);
        }
    }
}

static void
note_function(struct addition *newest, const struct func *func)
{
    note_name(newest, func->name, false);
    if (strcmp(func->name, "age") == 0 && func->args[0] == TYPE_XID) {
        note(newest, "age(xid)", ID_AGE_SINCE);
    }
    if (strcmp(func->name, "pg_terminate_backend") == 0 && func->arg_count == 2) {
        note(newest, "pg_terminate_backend() with a timeout", AWAITED_ENDS_SINCE);
    }
    if (strcmp(func->name, "pg_relation_size") == 0 && func->arg_count == 2) {
        note(newest, "pg_relation_size() of a fork", FORK_SIZES_SINCE);
    }
}

static void
note_type(struct addition *newest, const struct type *type)
{
    const struct type *const added[] = {TYPE_ACLITEM,
                                        TYPE_ANYCOMPATIBLEMULTIRANGE,
                                        TYPE_ANYCOMPATIBLENONARRAY,
                                        TYPE_ANYCOMPATIBLERANGE,
                                        TYPE_BOX,
                                        TYPE_PG_SNAPSHOT,
                                        TYPE_REFCURSOR,
                                        TYPE_REGDICTIONARY,
                                        TYPE_REGOPERATOR,
                                        TYPE_TID,
                                        TYPE_TXID_SNAPSHOT};
    for (size_t i = 0; i < ARRAY_SIZE(added); i++) {
        if (type != NULL && (type == added[i] || type == added[i]->array_type)) {
            note(newest, added[i]->name, TYPES_SINCE);
        }
    }
}

/* NULL: the expression calls no built-in function. */
static const struct func *
builtin_of(const struct expr *expr)
{
    switch (expr->kind) {
    case EXPR_CAST:
        return expr->op.cast.func;
    case EXPR_FUNC:
    case EXPR_ANY_ARRAY:
        return expr->op.user_call == NULL ? expr->op.func : NULL;
    case EXPR_SET_CALL:
        return expr->op.user_call == NULL ? &expr->op.set_func->func : NULL;
    default:
        return NULL;
    }
}

/* expr_visit_fn */
static void
note_expr(void *newest_io, struct expr *expr, unsigned depth)
{
    struct addition *newest = newest_io;
    const struct func *func = builtin_of(expr);
    UNUSED(depth);
    note_type(newest, expr->type);
    if (func != NULL) {
        note_function(newest, func);
    }
    if (expr->kind == EXPR_CAST && expr->args[0]->type == TYPE_VOID &&
        expr->type != TYPE_VOID) {
        note(newest, "a cast of void", VOID_CASTS_SINCE);
    }
    if (expr->kind == EXPR_FUNC && expr->op.user_call != NULL &&
        expr->op.user_call->form != CALL_PLAIN) {
        note(newest,
             expr->op.user_call->form == CALL_QUANTIFIED
                 ? "a user-defined operator with IN, ANY or ALL"
                 : "a user-defined operator with NULLIF or IS DISTINCT FROM",
             OPERATOR_FORMS_SINCE);
    }
    if (case_has_user_operator(expr)) {
        note(newest, "a user-defined operator with CASE", OPERATOR_FORMS_SINCE);
    }
    if (expr->kind == EXPR_FUNC && expr->op.via_scalar) {
        note(newest, "a field of a sub-query's record", SUBQUERY_FIELDS_SINCE);
    }
}

static void note_query(struct addition *newest, const struct query *query);

static void note_beside_walk(void *newest_io, struct query *query);

struct children {
    struct addition *newest;
    const struct query *parent;
};

/* query_visit_fn. A definition holds only the id of a system view, which each release expands
 * in its own way. */
static void
note_child(void *arg, struct query *child)
{
    const struct children *children = arg;
    for (unsigned i = 0; i < children->parent->range_count; i++) {
        const struct range *range = &children->parent->ranges[i];
        if (range->subquery == child && range->table != NULL &&
            range->table->system_query != NULL) {
            return;
        }
    }
    note_beside_walk(children->newest, child);
}

/* query_visit_fn. A definition also holds what walks leave out: WITH queries that nobody names,
 * and the volatile values of an INSERT, which the binder puts among the defaults. */
static void
note_beside_walk(void *newest_io, struct query *query)
{
    if (query->has_set_keys) {
        note(newest_io, "a set-returning call in a window definition", SET_KEYS_SINCE);
    }
    if (query->has_several_locks) {
        note(newest_io, "more than one locking clause", SEVERAL_LOCKS_SINCE);
    }
    for (unsigned i = 0; i < query->range_count; i++) {
        const struct table_def *table = query->ranges[i].table;
        if (query->ranges[i].sample != NULL) {
            note(newest_io, "TABLESAMPLE", SAMPLES_SINCE);
        }
        if (table != NULL && table->id.v < CATALOG_OBJECT_ID_END) {
            note_name(newest_io, table->name, true);
        }
        for (unsigned no = 0; no < query->ranges[i].column_count; no++) {
            note_type(newest_io, query->ranges[i].columns[no].type);
        }
    }
    for (unsigned i = 0; i < query->with_count; i++) {
        if (query->with[i]->use_count == 0 && !query->with[i]->changes) {
            note_query(newest_io, query->with[i]->query);
        }
    }
    for (unsigned i = 0; query->defaults != NULL && i < query->table->column_count; i++) {
        expr_walk(query->defaults[i], 0, note_expr, newest_io);
    }
    query_each_child(query, note_child, &(struct children){newest_io, query});
}

static void
note_query(struct addition *newest, const struct query *query)
{
    query_walk(query, 0, note_expr, newest);
    note_beside_walk(newest, (struct query *)query);
}

static enum status
refuse_addition(struct sql_context *cx, struct addition newest)
{
    if (newest.what == NULL) {
        return STATUS_OK;
    }
    return release_refuse_until(cx->diag, newest.release,
                                arena_printf(cx->arena, "%s in a definition", newest.what));
}

enum status
added_check_expr(struct sql_context *cx, const struct expr *expr)
{
    struct addition newest = no_addition(cx);
    if (newest.release >= release_running()->version) {
        return STATUS_OK;
    }
    expr_walk(expr, 0, note_expr, &newest);
    expr_each_query((struct expr *)expr, note_beside_walk, &newest);
    return refuse_addition(cx, newest);
}

enum status
added_check_query(struct sql_context *cx, const struct query *query)
{
    struct addition newest = no_addition(cx);
    note_query(&newest, query);
    return refuse_addition(cx, newest);
}

enum status
added_check_function(struct sql_context *cx, const struct func *func)
{
    struct addition newest = no_addition(cx);
    if (func->oid < CATALOG_OBJECT_ID_END) {
        note_function(&newest, func);
    }
    return refuse_addition(cx, newest);
}

enum status
added_check_type(struct sql_context *cx, const struct type *type)
{
    struct addition newest = no_addition(cx);
    note_type(&newest, type);
    return refuse_addition(cx, newest);
}

enum status
added_check_call(struct sql_context *cx, const char *place)
{
    struct addition newest = no_addition(cx);
    note(&newest, arena_printf(cx->arena, "a user-defined function in %s", place),
         ROW_CALLS_SINCE);
    return refuse_addition(cx, newest);
}
