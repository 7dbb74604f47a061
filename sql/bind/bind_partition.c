/* bind_partition.c: see bind_partition.h. SPDX-License-Identifier: Apache-2.0 */
#include "sql/bind/bind_partition.h"
#include "sql/bind/bind_internal.h"
#include "sql/bind/stored.h"
#include "sql/func/ascii_calls.h"

static void
note_column(void *found, struct expr *expr, unsigned depth)
{
    UNUSED(depth);
    *(bool *)found |= expr->kind == EXPR_COLUMN;
}

enum status
bind_partition_expr(struct sql_context *cx, const struct ast_expr *ast,
                    const struct table_def *table, struct expr **expr_out)
{
    bool has_column = false;
    TRY(bind__over_row(cx, ast, table, CLAUSE_PARTITION_KEY, expr_out));
    expr_walk(*expr_out, 0, note_column, &has_column);
    const char *fault = !expr_is_immutable(*expr_out)
                            ? "functions in partition key expression must be marked IMMUTABLE"
                        : !has_column ? "cannot use constant expression as partition key"
                                      : NULL;
    return fault == NULL ? STATUS_OK
                         : diag_fail(cx->diag, STATUS_INVALID,
                                     SQLSTATE_INVALID_OBJECT_DEFINITION, "%s", fault);
}

enum status
bind_partition_value(struct sql_context *cx, const struct ast_expr *ast, const struct expr *key,
                     const char *name, struct expr **expr_out)
{
    struct binder b = {.cx = cx, .arena = cx->arena};
    struct scope scope = {.clause = CLAUSE_PARTITION_BOUND};
    struct expr *value;
    TRY(bind__expr(&b, &scope, ast, &value));
    TRY(bind__try_coerce(&b, value, key->type, key->typmod, CAST_ASSIGNMENT, expr_out));
    return *expr_out != NULL
               ? STATUS_OK
               : bind__fail_at(&b, ast->position,
                               diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_DATATYPE_MISMATCH,
                                         "specified value cannot be cast to type %s for column "
                                         "\"%s\"",
                                         bind__type_text(&b, key->type), name));
}

enum status
stored_bind_partition_key(struct sql_context *cx, const struct table_def *table,
                          struct expr ***keys_out)
{
    const struct partitioning *p = table->partitioning;
    struct expr **computed = NULL, **keys = arena_array(cx->arena, struct expr *, p->key_count);
    unsigned count = 0;
    if (p->expressions != NULL) {
        TRY(stored_bind_list(cx, p->expressions, table, &computed, &count));
    }
    for (unsigned i = 0, next = 0; i < p->key_count; i++) {
        uint16_t no = p->keys[i].column_no;
        if (no == COLUMN_COMPUTED) {
            ASSERT(next < count);
            keys[i] = computed[next++];
            continue;
        }
        keys[i] = arena_new(cx->arena, struct expr);
        *keys[i] = (struct expr){.kind = EXPR_COLUMN,
                                 .type = table->columns[no].type,
                                 .typmod = table->columns[no].typmod,
                                 .column.column_no = no};
    }
    *keys_out = keys;
    return STATUS_OK;
}

static void
note_basis(void *basis_io, struct expr *expr, unsigned depth)
{
    struct key_basis *basis = basis_io;
    UNUSED(depth);
    if (expr->kind == EXPR_FUNC || expr->kind == EXPR_ANY_ARRAY) {
        key_basis_add(basis, expr->op.func);
        basis->release = MAX(basis->release, expr->op.is_ascii ? ASCII_CALLS_SINCE : 0);
    }
}

enum status
partition_key_basis(struct sql_context *cx, const struct table_def *table,
                    struct key_basis *basis_out)
{
    const char *text = table->partitioning->expressions;
    struct expr **computed = NULL;
    unsigned count = 0;
    *basis_out = key_basis_first;
    TRY(text == NULL ? STATUS_OK : stored_bind_list(cx, text, table, &computed, &count));
    for (unsigned i = 0; i < count; i++) {
        expr_walk(computed[i], 0, note_basis, basis_out);
    }
    return STATUS_OK;
}

struct column_mapping {
    struct arena *arena;
    const uint16_t *map;
    unsigned range_no;
};

/* expr_replace_fn */
static struct expr *
map_column(void *arg, const struct expr *expr, unsigned depth)
{
    const struct column_mapping *mapping = arg;
    if (expr->kind != EXPR_COLUMN || expr->column.level != depth) {
        return NULL;
    }
    struct expr *column = arena_new(mapping->arena, struct expr);
    *column = *expr;
    column->column.range_no = mapping->range_no;
    if (mapping->map != NULL) {
        column->column.column_no = mapping->map[expr->column.column_no];
    }
    return column;
}

struct expr *
expr_map_columns(struct arena *arena, const struct expr *expr, const uint16_t *map,
                 unsigned range_no)
{
    struct column_mapping mapping = {arena, map, range_no};
    return expr_copy(&(struct tree_copy){arena, map_column, &mapping}, expr, 0);
}
