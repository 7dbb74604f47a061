/* show_join.c: the condition of a join.
 *
 * A stored text has the comparisons that USING stands for, under the mark "$"."using"(..),
 * because columns may be renamed or added. USING is shown while it still means the same. The
 * COALESCE that a FULL JOIN merges has the same mark, and is shown by its name while it can be.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/bind/show_internal.h"

struct merged_column {
    const struct merged_column *next;
    const struct from_item *join;
    const char *name;
    const struct expr *equal;
};

static const struct merged_column *
find_merged(const struct shower *s, const struct from_item *join, const char *name)
{
    const struct merged_column *one = s->merged;
    while (one != NULL && (one->join != join || strcmp(one->name, name) != 0)) {
        one = one->next;
    }
    return one;
}

/* The stored text has made them explicit. */
static const struct expr *
without_casts(const struct expr *expr)
{
    while (expr->kind == EXPR_CAST) {
        expr = expr->args[0];
    }
    return expr;
}

static bool
is_merged(const struct expr *expr)
{
    return expr->kind == EXPR_COALESCE && expr->op.is_merged;
}

/* How many columns of this name the item shows to a join around it. */
static unsigned
count_visible(const struct shower *s, const struct from_item *item, const char *name)
{
    unsigned count = 0;
    if (!item->is_join) {
        const struct range *range = &s->frames->query->ranges[item->range_no];
        for (unsigned i = 0; i < range->column_count; i++) {
            count += strcmp(show__column_name(s, range, i), name) == 0;
        }
        return count;
    }
    return count_visible(s, item->left, name) + count_visible(s, item->right, name) -
           (find_merged(s, item, name) != NULL);
}

/* Is `expr` a column of this name that the item shows, with the type that it has there? */
static bool
is_visible(const struct shower *s, const struct from_item *item, const char *name,
           const struct expr *expr)
{
    expr = without_casts(expr);
    if (!item->is_join) {
        const struct range *range = &s->frames->query->ranges[item->range_no];
        return expr->kind == EXPR_COLUMN && expr->column.level == 0 &&
               expr->column.range_no == item->range_no &&
               strcmp(show__column_name(s, range, expr->column.column_no), name) == 0;
    }
    const struct merged_column *merged = find_merged(s, item, name);
    if (merged == NULL) {
        return is_visible(s, item->left, name, expr) || is_visible(s, item->right, name, expr);
    }
    if (item->join == JOIN_FULL) {
        return is_merged(expr) && is_visible(s, item->left, name, expr->args[0]) &&
               is_visible(s, item->right, name, expr->args[1]);
    }
    const struct expr *left = without_casts(merged->equal->args[0]);
    const struct expr *right = without_casts(merged->equal->args[1]);
    return left->type == right->type && left->typmod == right->typmod &&
           is_visible(s, item->join == JOIN_RIGHT ? item->right : item->left, name, expr);
}

/* Of a column of this query, or of the first one that is merged. NULL: it is neither. */
static const char *
first_name(const struct shower *s, const struct expr *expr)
{
    while (is_merged(expr)) {
        expr = without_casts(expr->args[0]);
    }
    return expr->kind != EXPR_COLUMN || expr->column.level != 0
               ? NULL
               : show__column_name(s, &s->frames->query->ranges[expr->column.range_no],
                                   expr->column.column_no);
}

/* NULL: the operand is no plain or merged column, or USING would not find it in `side`. */
static const char *
name_in(const struct shower *s, const struct expr *operand, const struct from_item *side)
{
    operand = without_casts(operand);
    const char *name = first_name(s, operand);
    return name != NULL && count_visible(s, side, name) == 1 &&
                   (!is_merged(operand) || is_visible(s, side, name, operand))
               ? name
               : NULL;
}

/* USING cannot name the schema of an operator, so an extension's must be on the search path. */
static bool
needs_no_schema(const struct shower *s, const struct expr *equal)
{
    const char *const bare = "=", *sign = bare;
    struct sql_context quiet = *s->cx;
    struct shower trial = *s;
    quiet.diag = &(struct diag){0};
    trial.cx = &quiet;
    return equal->op.func->origin == NULL ||
           (show__qualify_sign(&trial, equal, &sign) == STATUS_OK && sign == bare);
}

static const char *
common_name(const struct shower *s, const struct from_item *join, const struct expr *equal)
{
    if (equal->kind != EXPR_FUNC || equal->arg_count != 2 || equal->op.user_call != NULL ||
        equal->op.user_operator != NULL || !needs_no_schema(s, equal)) {
        return NULL;
    }
    const char *left = name_in(s, equal->args[0], join->left);
    const char *right = name_in(s, equal->args[1], join->right);
    return left != NULL && right != NULL && strcmp(left, right) == 0 ? left : NULL;
}

/* Adds the columns of the join's USING to s->merged, and returns them. NULL: the join has to
 * be shown with ON. */
static const struct merged_column *
merge_columns(struct shower *s, const struct from_item *join, unsigned *count_out)
{
    bool is_list = join->on->kind == EXPR_AND;
    unsigned count = *count_out = is_list ? join->on->arg_count : 1;
    struct merged_column *columns = arena_array(s->cx->arena, struct merged_column, count);
    for (unsigned i = 0; i < count; i++) {
        const struct expr *equal = is_list ? join->on->args[i] : join->on;
        const char *name = common_name(s, join, equal);
        if (name == NULL) {
            return NULL;
        }
        columns[i] =
            (struct merged_column){i > 0 ? &columns[i - 1] : s->merged, join, name, equal};
    }
    s->merged = &columns[count - 1];
    return columns;
}

/* False: nothing was shown. */
static bool
show_using(struct shower *s, const struct from_item *join)
{
    unsigned count;
    const struct merged_column *columns = merge_columns(s, join, &count);
    if (columns == NULL) {
        return false;
    }
    for (unsigned i = 0; i < count; i++) {
        buf_append_text(s->out, i == 0 ? " USING (" : ", ");
        show__name(s, columns[i].name);
    }
    buf_append_text(s->out, ")");
    return true;
}

static void
merge_all_columns(struct shower *s, const struct from_item *item)
{
    if (item->is_join) {
        merge_all_columns(s, item->left);
        merge_all_columns(s, item->right);
    }
    if (item->is_using && item->on != NULL) {
        (void)merge_columns(s, item, &(unsigned){0});
    }
}

/* ORDER BY would take the name for that column of the result. */
static bool
names_other_target(const struct show_frame *frame, const char *name, const struct expr *expr)
{
    bool names = false;
    for (unsigned i = 0, no = 0; i < frame->query->target_count; i++) {
        const struct target *target = &frame->query->targets[i];
        if (!target->junk) {
            const char *own =
                frame->result_names != NULL ? frame->result_names[no++] : target->name;
            names |= strcmp(own, name) == 0 && !expr_equal(target->expr, expr);
        }
    }
    return names;
}

const char *
show__merged_name(const struct shower *s, const struct expr *expr)
{
    const bool may_name = is_merged(expr) && s->form != EXPR_TEXT_STORED && s->frames != NULL &&
                          s->frames->query->table == NULL && s->frames->row_names == NULL;
    const char *name = may_name ? first_name(s, expr) : NULL;
    if (name == NULL || names_other_target(s->frames, name, expr)) {
        return NULL;
    }
    const struct query *query = s->frames->query;
    struct shower ahead = *s; /* the select list is shown before FROM */
    unsigned count = 0;
    bool is_found = false;
    for (unsigned i = 0; i < query->from_count; i++) {
        merge_all_columns(&ahead, query->from[i]);
        count += count_visible(&ahead, query->from[i], name);
        is_found |= is_visible(&ahead, query->from[i], name, expr);
    }
    return is_found && count == 1 ? name : NULL;
}

enum status
show__join_condition(struct shower *s, const struct from_item *join)
{
    bool is_stored = s->form == EXPR_TEXT_STORED, pretty = s->form == EXPR_TEXT_PRETTY;
    if (join->is_using && !is_stored && show_using(s, join)) {
        return STATUS_OK;
    }
    bool is_marked = join->is_using && is_stored && show__is_finalized(s);
    buf_append_text(s->out, is_marked ? " ON \"$\".\"using\"(" : pretty ? " ON " : " ON (");
    TRY(show__expr(s, join->on, false));
    buf_append_text(s->out, pretty ? "" : ")");
    return STATUS_OK;
}
