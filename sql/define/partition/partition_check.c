/* partition_check.c: the CHECK that DETACH CONCURRENTLY leaves in place of a bound.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/bind/bind.h"
#include "sql/bind/bind_partition.h"
#include "sql/bind/implied.h"
#include "sql/bind/stored.h"
#include "sql/define/common.h"
#include "sql/define/partition/partition.h"
#include "sql/define/table/table.h"
#include "sql/parse/parse.h"
#include "sql/session/session.h"

static bool
has_term(const struct expr *condition, const struct expr *term)
{
    bool has = expr_equal(condition, term);
    for (unsigned i = 0; !has && condition->kind == EXPR_AND && i < condition->arg_count; i++) {
        has = has_term(condition->args[i], term);
    }
    return has;
}

/* Does each term of the condition follow from a NOT NULL of the table, or from a valid CHECK?
 * A CHECK lets NULL pass, so IS NOT NULL follows only from itself. */
static enum status
is_declared(struct sql_context *cx, const struct table_def *table, const struct expr *condition,
            bool *is_out)
{
    if (condition->kind == EXPR_AND) {
        *is_out = true;
        for (unsigned i = 0; *is_out && i < condition->arg_count; i++) {
            TRY(is_declared(cx, table, condition->args[i], is_out));
        }
        return STATUS_OK;
    }
    *is_out = condition->kind == EXPR_IS_NOT_NULL && condition->args[0]->kind == EXPR_COLUMN &&
              table->columns[condition->args[0]->column.column_no].not_null;
    for (unsigned i = 0; !*is_out && i < table->constraint_count; i++) {
        const struct constraint_def *check = &table->constraints[i];
        struct expr *own;
        if (check->kind == CONSTRAINT_CHECK && check->validated) {
            TRY(stored_bind(cx, check->condition, table, &own));
            const struct expr *given = expr_lower_nots(cx->arena, own);
            *is_out = has_term(own, condition) || (condition->kind != EXPR_IS_NOT_NULL &&
                                                   expr_is_implied(condition, &given, 1));
        }
    }
    return STATUS_OK;
}

/* The condition of a hash partition names its parent, so it cannot outlive the link. Rows whose
 * keys were computed on another basis may not meet the bound. */
static enum status
can_keep_bound(struct sql_context *cx, const struct table_def *table, bool *can_out)
{
    *can_out = true;
    while (*can_out && table->parent.v != 0) {
        const struct object_id id = table->id;
        struct key_basis basis;
        TRY(catalog_table_by_id(cx, table->parent, &table));
        TRY(partition_key_basis(cx, table, &basis));
        const struct partitioning *p = table->partitioning;
        *can_out = p->strategy != PARTITION_BY_HASH &&
                   key_basis_equal(&p->partitions[partition_no(p, id)].basis, &basis);
    }
    return STATUS_OK;
}

/* *condition_out is NULL if the bound has no text that a CHECK can have. That is so for a list
 * of arrays, and must not keep the partition from being detached. */
static enum status
bind_bound(struct sql_context *cx, const struct table_def *table, struct expr **condition_out)
{
    struct sql_context exact = sql_context_of_reread_text(cx);
    struct buf shown = BUF_EMPTY;
    struct ast_expr **asts;
    unsigned count;
    enum status status =
        stored_show_partition(&exact, table, PARTITION_TEXT_CONSTRAINT, &shown);
    const char *text = arena_strndup(cx->arena, shown.data, shown.size);
    buf_deinit(&shown);
    TRY(status);
    TRY(parse_expressions(text, cx->arena, &asts, &count, cx->diag));
    status = bind_check(cx, asts[0], table, condition_out);
    if (status == STATUS_INVALID || status == STATUS_NOT_FOUND ||
        status == STATUS_UNSUPPORTED) {
        diag_clear(cx->diag);
        *condition_out = NULL;
        return STATUS_OK;
    }
    return status;
}

/* `condition` is over the columns of `top`. *name_io NULL: the constraint gets a new name. */
static enum status
add_check(struct sql_session *session, const struct table_def *top,
          const struct expr *condition, const struct table_def *table, const char **name_io)
{
    struct sql_context *cx = session_context(session);
    const uint16_t *map = partition_column_map(top, table, cx->arena);
    struct stored_expr stored;
    TRY(stored_make(cx, expr_map_columns(cx->arena, condition, map, 0), table, &stored));
    if (*name_io == NULL) {
        const char *column =
            stored.column_count == 1 ? table->columns[stored.attributes[0] - 1].name : NULL;
        TRY(ddl__make_constraint_name(session, table, column, "check", name_io));
    }
    TRY(ddl__check_constraint_name(cx, table, *name_io));
    const struct constraint_def check = {.table = table->id,
                                         .name = *name_io,
                                         .kind = CONSTRAINT_CHECK,
                                         .validated = true,
                                         .condition = stored.text,
                                         .column_count = stored.column_count,
                                         .columns = stored.attributes};
    return catalog_add_constraint(cx, table, &check);
}

enum status
partition__keep_bound(struct sql_session *session, const struct table_def *table)
{
    struct sql_context *cx = session_context(session);
    struct expr *condition = NULL;
    struct partition_tree tree;
    const char *name = NULL;
    bool can_keep, is_kept = true;
    TRY(can_keep_bound(cx, table, &can_keep));
    TRY(can_keep ? bind_bound(cx, table, &condition) : STATUS_OK);
    TRY(condition != NULL ? is_declared(cx, table, condition, &is_kept) : STATUS_OK);
    if (is_kept) {
        return STATUS_OK;
    }
    TRY(catalog_partition_tree(cx, table, &tree));
    for (unsigned i = 0; i < tree.count; i++) {
        TRY(add_check(session, table, condition, tree.tables[i], &name));
    }
    return partition__pass_down(session, table->id, false); /* links them */
}
