/* rule_rows.c: joins the action of a rule to the rows of the statement that has fired it.
 *
 *   UPDATE t SET a = a + 1 WHERE b = 2        DO INSERT INTO log VALUES (OLD.a, NEW.a)
 *
 *   INSERT INTO log SELECT rows.x, rows.y FROM (SELECT a, a + 1 FROM t WHERE b = 2) rows (x, y)
 *
 * The rows stay a query of their own, because another role's privileges count for the action.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/bind/rules_internal.h"

/* A column of OLD or NEW that the action names. */
struct named_value {
    struct named_value *next;
    const struct expr *column;
    struct expr *value;
    unsigned target_no;
};

struct rule_rows {
    struct binder *b;
    struct query *change;        /* a copy, whose parts `query` takes */
    struct query *query;         /* a SELECT of the rows */
    const struct target *values; /* of an INSERT, over the ranges of `query` */
    struct named_value *named;   /* the future targets of `query`, the newest first */
    unsigned range_no;           /* of `query` in the action */
    bool is_grouped;             /* the action has a GROUP BY */
    bool names_row;              /* the condition or the action has OLD or NEW */
};

/* Gives a SELECT of the values of an INSERT, to which a WHERE can be added. */
static struct query *
open_source(struct binder *b, const struct query *insert)
{
    struct query *source = insert->source;
    if (source == NULL) {
        source = bind__new_query(b, QUERY_SELECT);
    } else if (!insert->has_values_row || source->has_set_calls) {
        source = bind__wrap(b, source);
    }
    source->is_wrapper = false;
    return source;
}

static struct expr *
inserted_value(const struct rule_rows *rows, const struct expr *column)
{
    const struct query *insert = rows->change;
    const unsigned no = column->column.column_no;
    if (!column_is_system(no) && insert->defaults[no] != NULL) {
        return insert->defaults[no];
    }
    for (unsigned i = 0; i < insert->insert_column_count; i++) {
        if (insert->insert_columns[i] == no) {
            return rows->values[i].expr;
        }
    }
    return bind__null(rows->b, column->type);
}

static struct expr *value_of(struct rule_rows *rows, const struct expr *column);

/* expr_replace_fn, for the expression of a generated column. */
static struct expr *
value_in_new_row(void *rows, const struct expr *expr, unsigned depth)
{
    UNUSED(depth);
    if (expr->kind != EXPR_COLUMN) {
        return NULL;
    }
    struct expr column = *expr;
    column.column.range_no = RULE_RANGE_NEW;
    return value_of(rows, &column);
}

/* What a column of OLD or NEW stands for in rows->query. The ranges of the change follow these
 * two, for its RETURNING. */
static struct expr *
value_of(struct rule_rows *rows, const struct expr *column)
{
    const struct query *change = rows->change;
    const unsigned range_no = column->column.range_no, no = column->column.column_no;
    if (range_no >= RULE_RANGE_COUNT) {
        return bind__range_column(rows->b, change, range_no - RULE_RANGE_COUNT, no);
    }
    rows->names_row = true;
    for (unsigned i = 0; range_no == RULE_RANGE_NEW && i < change->check_count; i++) {
        if (change->checks[i].constraint == NULL && change->checks[i].column_no == no) {
            return expr_copy(&(struct tree_copy){rows->b->arena, value_in_new_row, rows},
                             change->checks[i].condition, 0);
        }
    }
    if (change->kind == QUERY_INSERT) {
        return inserted_value(rows, column);
    }
    for (unsigned i = 0; range_no == RULE_RANGE_NEW && i < change->assignment_count; i++) {
        if (change->assignments[i].column_no == no) {
            return change->assignments[i].expr;
        }
    }
    struct expr *old = bind__range_column(rows->b, change, 0, no);
    old->column.is_assigned = true; /* the rule reads it, so the writer needs no SELECT */
    return old;
}

/* expr_replace_fn */
static struct expr *
value_in_condition(void *arg, const struct expr *expr, unsigned depth)
{
    struct rule_rows *rows = arg;
    return expr->kind == EXPR_COLUMN && expr->column.level == depth
               ? bind__copy(rows->b, value_of(rows, expr), depth)
               : NULL;
}

/* expr_visit_fn. The text names columns by numbers that no longer hold. */
static void
forget_text(void *arg, struct expr *expr, unsigned depth)
{
    UNUSED(arg);
    UNUSED(depth);
    if (expr_has_query(expr)) {
        expr->op.subquery_text = NULL;
    }
}

static void
add_condition(struct rule_rows *rows, const struct expr *condition, bool is_negated)
{
    struct binder *b = rows->b;
    struct expr **where = &rows->query->where;
    struct expr *own =
        expr_copy(&(struct tree_copy){b->arena, value_in_condition, rows}, condition, 0);
    expr_walk(own, 0, forget_text, NULL);
    own = is_negated ? bind__logic(b, EXPR_IS_NOT_TRUE, own, NULL) : own;
    *where = *where == NULL ? own : bind__logic(b, EXPR_AND, *where, own);
}

void
rule__leave_out_rows(struct binder *b, struct query *change, const struct expr *condition)
{
    struct rule_rows rows = {.b = b, .change = change, .query = change};
    if (change->kind == QUERY_INSERT) {
        rows.query = change->source = open_source(b, change);
        rows.values = rows.query->targets;
        change->has_values_row = true; /* open_source() need not wrap it again */
    }
    add_condition(&rows, condition, true);
}

/* ---- the query of the rows ---- */

static struct rule_rows
open_rows(struct binder *b, const struct query *original)
{
    struct query *change = query_copy(&(struct tree_copy){.arena = b->arena}, original, 0);
    struct rule_rows rows = {.b = b, .change = change};
    if (change->kind == QUERY_INSERT) {
        rows.query = open_source(b, change);
        rows.values = rows.query->targets;
        rows.query->target_count = 0;
        return rows;
    }
    rows.query = bind__new_query(b, QUERY_SELECT);
    *rows.query = (struct query){.view_owner = change->view_owner,
                                 .rows_of = original,
                                 .range_count = change->range_count,
                                 .ranges = change->ranges,
                                 .from_count = change->from_count,
                                 .from = change->from,
                                 .where = change->where};
    return rows;
}

/* Returns the number of the target for a column of OLD or NEW. As in PostgreSQL, a volatile
 * value is computed anew for each place that names it, unless the action groups its rows. */
static unsigned
target_for(struct rule_rows *rows, const struct expr *column)
{
    struct named_value *named = rows->named;
    while (named != NULL && (named->column->column.range_no != column->column.range_no ||
                             named->column->column.column_no != column->column.column_no)) {
        named = named->next;
    }
    if (named == NULL || (!rows->is_grouped && expr__is_volatile(named->value))) {
        named = arena_new(rows->b->arena, struct named_value);
        *named = (struct named_value){rows->named, column,
                                      bind__copy(rows->b, value_of(rows, column), 0),
                                      rows->query->target_count++};
        rows->named = named;
    }
    return named->target_no;
}

struct range_search {
    unsigned range_no;
    bool is_found;
};

/* expr_visit_fn */
static void
find_range(void *arg, struct expr *expr, unsigned depth)
{
    struct range_search *search = arg;
    search->is_found |= expr->kind == EXPR_COLUMN && expr->column.level == depth &&
                        expr->column.range_no == search->range_no;
}

/* Does it read that range of the query which is `depth` levels further out? */
static bool
reads_range(const struct query *query, unsigned depth, unsigned range_no)
{
    struct range_search search = {.range_no = range_no};
    query_walk(query, depth, find_range, &search);
    return search.is_found;
}

/* query_visit_fn */
static void
note_effects(void *arg, struct query *child)
{
    struct query *query = arg;
    if (!child->reads_only && child->effect != NULL) {
        query->reads_only = false;
        query->effect = child->effect;
    }
}

/* If nothing reads the changed table, the action runs once, and not for each row of it. */
static struct range
close_rows(struct rule_rows *rows)
{
    struct binder *b = rows->b;
    struct query *query = rows->query;
    const struct range range = {
        .kind = RANGE_SUBQUERY,
        .alias = rows->change->kind == QUERY_DELETE ? "old" : "new",
        .subquery = query,
        .is_unlocked = true,
        .column_count = query->target_count,
        .columns = arena_array(b->arena, struct range_column, query->target_count + 1)};
    query->targets = arena_array(b->arena, struct target, query->target_count + 1);
    for (const struct named_value *one = rows->named; one != NULL; one = one->next) {
        const unsigned from = MAX(one->column->column.range_no, (unsigned)RULE_RANGE_COUNT);
        range.columns[one->target_no] = *range_column(
            &rows->change->ranges[from - RULE_RANGE_COUNT], one->column->column.column_no);
        query->targets[one->target_no] =
            (struct target){.expr = one->value, .name = range.columns[one->target_no].name};
    }
    if (query->rows_of != NULL && !rows->names_row && !reads_range(query, 0, 0)) {
        query->rows_of = NULL;
        query->ranges[0] = (struct range){.kind = RANGE_SUBQUERY,
                                          .alias = query->ranges[0].alias,
                                          .subquery = bind__new_query(b, QUERY_SELECT)};
        query->ranges[0].subquery->reads_only = true;
    }
    query->reads_only = true;
    query_each_child(query, note_effects, query);
    return range;
}

/* ---- the action ---- */

/* expr_replace_fn. OLD and NEW are the only columns from outside of the query. */
static struct expr *
column_beside_rows(void *arg, const struct expr *expr, unsigned depth)
{
    struct rule_rows *rows = arg;
    if (expr->kind != EXPR_COLUMN || expr->column.level < depth) {
        return NULL;
    }
    struct expr *column = arena_new(rows->b->arena, struct expr);
    *column = *expr;
    if (expr->column.level == depth) {
        column->column.range_no += expr->column.range_no >= rows->range_no;
    } else {
        column->column.level = depth;
        column->column.range_no = rows->range_no;
        column->column.column_no = target_for(rows, expr);
    }
    return column;
}

static void
renumber_item(struct from_item *item, unsigned first)
{
    if (item->is_join) {
        renumber_item(item->left, first);
        renumber_item(item->right, first);
    } else {
        item->range_no += item->range_no >= first;
    }
}

/* The rows come first in FROM, behind a changed table, because its other items may read
 * them. */
static void
add_rows(struct rule_rows *rows, struct query *query)
{
    const unsigned no = rows->range_no;
    const struct range range = close_rows(rows);
    for (unsigned i = 0; i < query->from_count; i++) {
        renumber_item(query->from[i], no);
    }
    for (unsigned i = bind__add_range(rows->b, query, &range); i > no; i--) {
        struct range *later = &query->ranges[i];
        *later = query->ranges[i - 1];
        later->lateral |= later->kind == RANGE_SUBQUERY && reads_range(later->subquery, 1, no);
    }
    query->ranges[no] = range;
    bind__add_from(rows->b, query, NULL);
    memmove(query->from + no + 1, query->from + no,
            (query->from_count - no - 1) * sizeof(struct from_item *));
    query->from[no] = bind__leaf(rows->b, no);
    note_effects(query, rows->query);
}

/* Replaces a SELECT, UPDATE or DELETE by one that has the rows in its FROM. */
static enum status
join_rows(struct rule_rows *rows, struct query **query_io)
{
    struct binder *b = rows->b;
    struct query *query = *query_io;
    if (query->is_wrapper) {
        return join_rows(rows, &query->ranges[0].subquery);
    }
    const bool is_set = query->set_operation != SET_NONE;
    query = is_set || query->kind == QUERY_VALUES ? bind__wrap(b, query) : query;
    query->is_wrapper = false;
    rows->range_no = query->table != NULL;
    rows->is_grouped = query->group_count > 0;
    query = *query_io =
        query_copy(&(struct tree_copy){b->arena, column_beside_rows, rows}, query, 0);
    add_rows(rows, query);
    const struct query *change = rows->change;
    if (query->has_set_calls && change->has_values_row && change->source->has_set_calls) {
        return rules__refuse(b, "set-returning functions in both VALUES and the action of a "
                                "rule are not supported");
    }
    if (is_set && (rows->names_row || rows->query->where != NULL)) {
        return rules__refuse(
            b, "conditional UNION/INTERSECT/EXCEPT statements are not implemented");
    }
    return bind__check_groups(b, query);
}

struct returned_row {
    struct binder *b;
    const struct table_def *table;
    const struct query *action;
    bool lacks_column;
};

/* expr_replace_fn, for RETURNING of the change. Since the rule was made, its relation may have
 * gained a column, or a column may have changed its type. */
static struct expr *
returned_value(void *arg, const struct expr *expr, unsigned depth)
{
    struct returned_row *row = arg;
    if (expr->kind != EXPR_COLUMN || expr->column.level != depth) {
        return NULL;
    }
    const unsigned no = expr->column.column_no;
    if (expr->column.range_no == 0 && no < row->action->returning_count &&
        row->action->returning[no].expr->type->oid == row->table->columns[no].type->oid) {
        return expr_move(row->b->arena, row->action->returning[no].expr, (int)depth);
    }
    struct expr *other = expr_move(row->b->arena, expr, 1);
    other->column.range_no += RULE_RANGE_COUNT;
    row->lacks_column |= expr->column.range_no == 0 || row->action->kind == QUERY_INSERT;
    return other;
}

/* RETURNING of the action gives a row of the rule's relation, over which that of the change is
 * computed. */
static enum status
take_returning(struct binder *b, struct query *change, struct query *action)
{
    struct returned_row row = {b, change->table, action, false};
    const unsigned count = action->returning_count > 0 ? change->returning_count : 0;
    for (unsigned i = 0; i < count; i++) {
        struct expr **expr = &change->returning[i].expr;
        *expr = expr_copy(&(struct tree_copy){b->arena, returned_value, &row}, *expr, 0);
    }
    action->returning = change->returning;
    action->returning_count = count;
    return row.lacks_column
               ? rules__refuse(b, "RETURNING of a column that the rule does not return is not "
                                  "supported")
               : STATUS_OK;
}

/* Ranges name WITH queries by their addresses, so two equal names do no harm. */
static void
take_with(struct binder *b, const struct query *change, struct query *action)
{
    const unsigned count = change->with_count + action->with_count;
    struct with_query **both = arena_array(b->arena, struct with_query *, count + 1);
    for (unsigned i = 0; i < count; i++) {
        both[i] =
            i < change->with_count ? change->with[i] : action->with[i - change->with_count];
    }
    action->with = both;
    action->with_count = count;
}

enum status
rule__join_action(struct binder *b, const struct query *change, const struct bound_rule *rule,
                  unsigned action_no, struct query **statement_out)
{
    struct rule_rows rows = open_rows(b, change);
    struct query *action =
        query_copy(&(struct tree_copy){.arena = b->arena}, rule->actions[action_no], 0);
    if (rule->frame->where != NULL) {
        add_condition(&rows, rule->frame->where, false);
    }
    TRY(take_returning(b, rows.change, action));
    if (action->kind == QUERY_INSERT) {
        action->source = action->source != NULL ? action->source : open_source(b, action);
        action->has_values_row = false;
    }
    TRY(join_rows(&rows, action->kind == QUERY_INSERT ? &action->source : &action));
    take_with(b, rows.change, action);
    *statement_out = action;
    return bind__proceed(b, EXPR_STEPS);
}
