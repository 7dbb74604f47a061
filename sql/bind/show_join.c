/* show_join.c: the condition of a join.
 *
 * A stored text has the comparisons that USING stands for, under the mark "$"."using"(..),
 * because columns may be renamed or added. USING is shown while it still means the same.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/bind/show_internal.h"

struct merged_column {
    const struct merged_column *next;
    const struct from_item *join;
    const char *name;
};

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
    const struct merged_column *one = s->merged;
    while (one != NULL && (one->join != item || strcmp(one->name, name) != 0)) {
        one = one->next;
    }
    return count_visible(s, item->left, name) + count_visible(s, item->right, name) -
           (one != NULL);
}

/* NULL: the operand is no plain column, or USING would not find it in `side`. */
static const char *
name_in(const struct shower *s, const struct expr *operand, const struct from_item *side)
{
    while (operand->kind == EXPR_CAST) { /* the stored text has made them explicit */
        operand = operand->args[0];
    }
    if (operand->kind != EXPR_COLUMN || operand->column.level != 0) {
        return NULL;
    }
    const char *name = show__column_name(s, &s->frames->query->ranges[operand->column.range_no],
                                         operand->column.column_no);
    return count_visible(s, side, name) == 1 ? name : NULL;
}

/* USING cannot name the schema of an operator, so that must be built in. */
static const char *
common_name(const struct shower *s, const struct from_item *join, const struct expr *equal)
{
    if (equal->kind != EXPR_FUNC || equal->arg_count != 2 || equal->op.user_call != NULL ||
        equal->op.user_operator != NULL || equal->op.func->origin != NULL) {
        return NULL;
    }
    const char *left = name_in(s, equal->args[0], join->left);
    const char *right = name_in(s, equal->args[1], join->right);
    return left != NULL && right != NULL && strcmp(left, right) == 0 ? left : NULL;
}

/* False: nothing was shown. */
static bool
show_using(struct shower *s, const struct from_item *join)
{
    bool is_list = join->on->kind == EXPR_AND;
    unsigned count = is_list ? join->on->arg_count : 1;
    struct merged_column *columns = arena_array(s->cx->arena, struct merged_column, count);
    for (unsigned i = 0; i < count; i++) {
        const char *name = common_name(s, join, is_list ? join->on->args[i] : join->on);
        if (name == NULL) {
            return false;
        }
        columns[i] = (struct merged_column){i > 0 ? &columns[i - 1] : s->merged, join, name};
    }
    for (unsigned i = 0; i < count; i++) {
        buf_append_text(s->out, i == 0 ? " USING (" : ", ");
        catalog_quote_identifier(columns[i].name, s->out);
    }
    buf_append_text(s->out, ")");
    s->merged = &columns[count - 1];
    return true;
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
