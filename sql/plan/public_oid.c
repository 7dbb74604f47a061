/* public_oid.c: programs name the schema `public` by 2200, its OID in every database of
 * PostgreSQL. Here OIDs are unique in the cluster, and 2200 is that of the database `postgres`.
 * In any other database no row has it, so it can stand for that database's own `public` where a
 * query compares it with a catalog column that holds the OIDs of schemas.
 *
 *   SELECT relname FROM pg_class WHERE relnamespace = 2200
 *   SELECT relname FROM pg_class WHERE relnamespace = schema_oid_here(2200, 2200)
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/catalog/rows/database_rows.h"
#include "sql/plan/planner.h"
#include "sql/plan/rewrite.h"

#include <string.h>

struct accepting {
    struct arena *arena;
    const struct query *query;
    unsigned count; /* of the values that may be 2200 */
    bool edits;     /* else they are only counted */
};

static const struct expr *
without_casts(const struct expr *expr)
{
    while (expr->kind == EXPR_CAST) {
        expr = expr->args[0];
    }
    return expr;
}

static bool
is_catalog(const struct range *range)
{
    return range->table != NULL && range->table->schema == SCHEMA_PG_CATALOG;
}

static bool
holds_schemas(const struct query *query, const struct expr *expr, unsigned depth)
{
    static const char suffix[] = "namespace";
    expr = without_casts(expr);
    if (expr->kind != EXPR_COLUMN || expr->column.level != depth || expr->type != TYPE_OID) {
        return false;
    }
    const struct range *range = &query->ranges[expr->column.range_no];
    if (!is_catalog(range) || expr->column.column_no >= range->column_count) {
        return false;
    }
    const char *name = range->columns[expr->column.column_no].name;
    const char *found = strstr(name, suffix);
    return strcmp(range->table->name, "pg_namespace") == 0
               ? strcmp(name, "oid") == 0
               : found != NULL && strcmp(found, suffix) == 0;
}

static bool
may_be_public(const struct expr *expr)
{
    const struct expr *value = without_casts(expr);
    if (expr->type != TYPE_OID && expr->type != TYPE_INT4) {
        return false;
    }
    return value->kind == EXPR_PARAM ||
           (value->kind == EXPR_CONST && !value->constant.is_null &&
            (value->type == TYPE_INT4 || value->type->physical == PHYSICAL_U32) &&
            value->constant.u32 == SCHEMA_PUBLIC);
}

static struct expr *
as_oid_here(struct arena *arena, struct expr *value)
{
    struct expr *call = arena_new(arena, struct expr);
    *call = (struct expr){.kind = EXPR_FUNC, .type = value->type, .typmod = -1, .arg_count = 2};
    call->op.func = func_behind_syntax("schema_oid_here");
    call->args = arena_array(arena, struct expr *, 2);
    call->args[0] = value;
    call->args[1] = arena_new(arena, struct expr);
    *call->args[1] = (struct expr){
        .kind = EXPR_CONST, .type = TYPE_OID, .typmod = -1, .constant.u32 = SCHEMA_PUBLIC};
    return call;
}

static bool
tests_equality(const struct expr *expr)
{
    const char *name = expr->kind == EXPR_FUNC ? func_comparison_name(expr->op.func) : NULL;
    return expr->kind == EXPR_IN_LIST || expr->kind == EXPR_DISTINCT ||
           (name != NULL && (strcmp(name, "=") == 0 || strcmp(name, "<>") == 0));
}

static void
accept_among(struct accepting *a, struct expr **values, unsigned count)
{
    for (unsigned i = 0; i < count; i++) {
        if (may_be_public(values[i])) {
            a->count++;
            if (a->edits) {
                values[i] = as_oid_here(a->arena, values[i]);
            }
        }
    }
}

/* expr_visit_fn */
static void
accept_in(void *arg, struct expr *expr, unsigned depth)
{
    struct accepting *a = arg;
    if (expr->kind == EXPR_ANY_ARRAY && holds_schemas(a->query, expr->args[0], depth)) {
        const struct expr *array = without_casts(expr->args[1]);
        accept_among(a, array->args, array->kind == EXPR_ARRAY ? array->arg_count : 0);
    }
    if (!tests_equality(expr) || (!holds_schemas(a->query, expr->args[0], depth) &&
                                  !holds_schemas(a->query, expr->args[1], depth))) {
        return;
    }
    accept_among(a, expr->args, expr->arg_count);
}

void
plan__accept_public_oid(struct planner *pl)
{
    struct accepting a = {.arena = pl->cx->arena, .query = pl->query};
    bool reads_catalog = false;
    for (unsigned i = 0; i < a.query->range_count; i++) {
        reads_catalog |= is_catalog(&a.query->ranges[i]);
    }
    if (reads_catalog && catalog_is_beside_postgres(pl->cx)) {
        query_walk(a.query, 0, accept_in, &a);
    }
    if (a.count > 0) {
        pl->query = a.query = query_copy(&(struct tree_copy){.arena = a.arena}, a.query, 0);
        a.edits = true;
        query_walk(a.query, 0, accept_in, &a);
    }
}
