/* bind_view_change.c: INSERT, UPDATE and DELETE through a view.
 *
 * Range 0 of the statement is the table below all views. The names of the view's columns stand
 * for expressions over that range, and the conditions of the views join WHERE and the checks of
 * new rows. The planner sees a change of a table. A view with an INSTEAD OF trigger or an
 * INSTEAD rule for the statement stands in for that table.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/bind/barrier.h"
#include "sql/bind/bind_internal.h"
#include "sql/bind/bound_names.h"
#include "sql/bind/rules_internal.h"
#include "sql/bind/written.h"
#include "sql/catalog/objects/trigger.h"
#include "sql/func/func_catalog.h"

/* Of a column with those of lower views put in. This bounds its depth for walks of the tree. */
#define COLUMN_NODES_MAX 1000U

static bool
is_plain_column(const struct expr *expr)
{
    return expr->kind == EXPR_COLUMN && expr->column.column_no < COLUMN_NO_ROW_ID;
}

const char *
bind_view_fault(const struct query *query, bool needs_column)
{
    const struct table_def *from = query->range_count == 1 ? query->ranges[0].table : NULL;
    bool has_column = false;
    for (unsigned i = 0; i < query->target_count; i++) {
        has_column |= !query->targets[i].junk && is_plain_column(query->targets[i].expr);
    }
    const struct {
        bool holds;
        const char *words;
    } faults[] = {
        {query->distinct, "containing DISTINCT"},
        {query->group_count > 0 || query->grouping_set_count > 0, "containing GROUP BY"},
        {query->having != NULL, "containing HAVING"},
        {query->set_operation != SET_NONE, "containing UNION, INTERSECT, or EXCEPT"},
        {query->with_count > 0, "containing WITH"},
        {query->limit != NULL || query->offset != NULL, "containing LIMIT or OFFSET"},
        {query->has_aggregates, "that return aggregate functions"},
        {query->window_count > 0, "that return window functions"},
        {query->has_set_calls, "that return set-returning functions"},
        {from == NULL || (from->kind != RELATION_TABLE && !relation_is_user_view(from)),
         "that do not select from a single table or view"},
        {from != NULL && query->ranges[0].sample != NULL, "containing TABLESAMPLE"},
        {needs_column && !has_column, "that have no updatable columns"},
    };
    for (unsigned i = 0; i < ARRAY_SIZE(faults); i++) {
        if (faults[i].holds) {
            return faults[i].words;
        }
    }
    return NULL;
}

static const struct change_words {
    const char *verb, *gerund, *keyword;
} change_words[] = {
    [QUERY_INSERT] = {"insert into", "inserting into", "INSERT"},
    [QUERY_UPDATE] = {"update", "updating", "UPDATE"},
    [QUERY_DELETE] = {"delete from", "deleting from", "DELETE"},
};

static enum status
check_updatable(struct binder *b, enum query_kind kind, const struct table_def *view,
                const struct query *query)
{
    const struct change_words *words = &change_words[kind];
    const char *fault = bind_view_fault(query, kind != QUERY_DELETE);
    const struct rule_def *first = rules__next(b->cx, view->rules, kind);
    for (const struct rule_def *rule = first; rule != NULL;
         rule = rules__next(b->cx, rule->next, kind)) {
        fault = rule->is_instead ? "with conditional DO INSTEAD rules" : fault;
    }
    if (fault == NULL) {
        return first == NULL ? STATUS_OK
                             : rules__refuse(b, "a DO ALSO rule on a view that is updated "
                                                "automatically is not supported");
    }
    diag_fail(b->cx->diag, STATUS_INVALID, SQLSTATE_OBJECT_NOT_IN_PREREQUISITE_STATE,
              "cannot %s view \"%s\"", words->verb, view->name);
    diag_detail(b->cx->diag, VIEW_FAULT_FORMAT, fault);
    diag_hint(b->cx->diag,
              "To enable %s the view, provide an INSTEAD OF %s trigger or an unconditional ON "
              "%s DO INSTEAD rule.",
              words->gerund, words->keyword, words->keyword);
    return STATUS_INVALID;
}

static bool
takes_change_itself(const struct binder *b, const struct table_def *view, enum query_kind kind)
{
    for (const struct rule_def *rule = rules__next(b->cx, view->rules, kind); rule != NULL;
         rule = rules__next(b->cx, rule->next, kind)) {
        if (rule_replaces(rule)) {
            return true;
        }
    }
    unsigned event = kind == QUERY_INSERT   ? TRIGGER_INSERT
                     : kind == QUERY_UPDATE ? TRIGGER_UPDATE
                                            : TRIGGER_DELETE;
    return kind != QUERY_MERGE && table_has_trigger(view, TRIGGER_INSTEAD | event);
}

struct substitution {
    struct binder *b;
    const struct changed_view *below;
};

/* expr_replace_fn. Each view can multiply the size of an expression: the arena bounds that. */
static struct expr *
column_of_below(void *arg, const struct expr *expr, unsigned depth)
{
    const struct substitution *s = arg;
    bool is_replaced = s->below != NULL && expr->kind == EXPR_COLUMN &&
                       expr->column.level == depth && !arena_is_spent(s->b->arena);
    return is_replaced ? bind__copy(s->b, s->below->columns[expr->column.column_no], depth)
                       : NULL;
}

static void
count_node(void *arg, struct expr *expr, unsigned depth)
{
    UNUSED(expr);
    UNUSED(depth);
    ++*(unsigned *)arg;
}

/* A column behind a cast such as price::numeric can be written, as in release 0.6.0. */
static void
drop_bare_casts(struct query *query)
{
    for (unsigned i = 0; i < query->target_count; i++) {
        while (expr_is_bare_cast(query->targets[i].expr)) {
            query->targets[i].expr = query->targets[i].expr->args[0];
        }
    }
}

static enum status
resolve(struct binder *b, enum query_kind kind, const struct table_def *def,
        struct query *query, const struct changed_view **view_out)
{
    drop_bare_casts(query);
    struct changed_view *view = arena_new(b->arena, struct changed_view);
    *view = (struct changed_view){.def = def, .query = query};
    *view_out = view;
    view->is_read = arena_array(b->arena, bool, def->column_count + 1);
    TRY(check_updatable(b, kind, def, query));
    const struct range *from = &query->ranges[0];
    view->table = from->table;
    if (from->kind == RANGE_SUBQUERY && !takes_change_itself(b, from->table, kind)) {
        TRY(resolve(b, kind, from->table, from->subquery, &view->below));
        view->table = view->below->table;
    }
    struct substitution substitution = {b, view->below};
    const struct tree_copy copy = {b->arena, column_of_below, &substitution};
    view->columns = arena_array(b->arena, struct expr *, def->column_count + 1);
    for (unsigned i = 0; i < def->column_count; i++) {
        view->columns[i] = expr_copy(&copy, query->targets[i].expr, 0);
    }
    view->where = expr_copy(&copy, query->where, 0);
    for (unsigned i = 0; i < def->column_count; i++) {
        unsigned size = 0;
        expr_walk(view->columns[i], 0, count_node, &size);
        if (size > COLUMN_NODES_MAX) {
            return diag_fail(b->cx->diag, STATUS_LIMIT, SQLSTATE_STATEMENT_TOO_COMPLEX,
                             "a column of view \"%s\" is too complex", def->name);
        }
    }
    return arena_is_spent(b->arena) ? sql_out_of_memory(b->cx) : STATUS_OK;
}

enum status
bind__open_changed_view(struct binder *b, struct query *change, const struct table_def *view)
{
    struct query *query;
    if (bind__is_only_shown(b) || takes_change_itself(b, view, change->kind)) {
        return STATUS_OK;
    }
    TRY(bind__view(b, NULL, view, &query));
    return resolve(b, change->kind, view, query, &change->view);
}

static void
move_to_range(void *arg, struct expr *expr, unsigned depth)
{
    if (expr->kind == EXPR_COLUMN && expr->column.level == depth) {
        expr->column.range_no = *(const unsigned *)arg;
    }
}

void
bind__move_to_range(struct expr *expr, unsigned range_no)
{
    expr_walk(expr, 0, move_to_range, &range_no);
}

void
bind__add_check(struct binder *b, struct query *change, struct constraint_def constraint,
                struct expr *condition)
{
    struct constraint_def *kept = arena_new(b->arena, struct constraint_def);
    struct row_check *checks = arena_array(b->arena, struct row_check, change->check_count + 1);
    *kept = constraint;
    memcpy(checks, change->checks, change->check_count * sizeof(*checks));
    checks[change->check_count++] =
        (struct row_check){.constraint = kept, .condition = condition};
    change->checks = checks;
}

struct expr *
bind__changed_view_column(struct binder *b, const struct query *change, unsigned range_no,
                          unsigned no)
{
    struct expr *column = bind__copy(b, change->view->columns[no], 0);
    bind__move_to_range(column, range_no);
    return column;
}

struct name_space *
bind__changed_names(struct binder *b, const struct query *change, unsigned range_no)
{
    const struct table_def *named = bound_names__of(b, bind__named_relation(change));
    bool has_alias = change->ranges[range_no].has_alias;
    struct name_space *names =
        bind__range_names(b, change, range_no, has_alias ? NULL : named->schema_name);
    struct visible_table *table = &names->tables[0];
    if (change->view == NULL) {
        return names;
    }
    table->alias = has_alias ? table->alias : named->name;
    table->column_count = names->column_count = named->column_count;
    table->columns = names->columns =
        arena_array(b->arena, struct visible_column, named->column_count + 1);
    for (unsigned i = 0; i < named->column_count; i++) {
        names->columns[i].name = named->columns[i].name;
        names->columns[i].is_read = &change->view->is_read[i];
        names->columns[i].expr = bind__changed_view_column(b, change, range_no, i);
    }
    return names;
}

enum status
bind__table_column(struct binder *b, const struct query *change, unsigned *column_no)
{
    for (const struct changed_view *view = change->view; view != NULL; view = view->below) {
        const struct expr *expr = view->query->targets[*column_no].expr;
        if (!is_plain_column(expr)) {
            diag_fail(b->cx->diag, STATUS_INVALID, SQLSTATE_FEATURE_NOT_SUPPORTED,
                      "cannot %s column \"%s\" of view \"%s\"", change_words[change->kind].verb,
                      view->def->columns[*column_no].name, view->def->name);
            diag_detail(
                b->cx->diag,
                "View columns that are not columns of their base relation are not updatable.");
            return STATUS_INVALID;
        }
        *column_no = expr->column.column_no;
    }
    return STATUS_OK;
}

const struct column_def *
bind__column_with_default(const struct query *change, unsigned column_no)
{
    for (const struct changed_view *view = change->view; view != NULL; view = view->below) {
        for (unsigned i = 0; i < view->def->column_count; i++) {
            const struct expr *expr = view->columns[i];
            bool counts =
                change->kind == QUERY_UPDATE || view->def->columns[i].default_sql != NULL;
            if (counts && is_plain_column(expr) && expr->column.column_no == column_no) {
                return &view->def->columns[i];
            }
        }
    }
    return &change->table->columns[column_no];
}

/* The conditions of lower views come first, unless they have effects. */
static void
add_conditions(struct binder *b, struct query *change, const struct changed_view *view,
               bool is_cascaded)
{
    char option = view->def->check_option;
    for (const struct changed_view *at = view; view->def->security_barrier && at != NULL;
         at = at->below) {
        change->where = expr_behind_barrier(b->arena, at->where, change->where);
    }
    if (view->where != NULL && change->kind != QUERY_INSERT) {
        struct expr *where = bind__copy(b, view->where, 0);
        bool is_last = !view->def->security_barrier && expr__is_volatile(where);
        change->where = change->where == NULL ? where
                        : is_last             ? bind__logic(b, EXPR_AND, change->where, where)
                                              : bind__logic(b, EXPR_AND, where, change->where);
    }
    if (view->below != NULL) {
        add_conditions(b, change, view->below, is_cascaded || option == 'c');
    }
    if (view->where != NULL && change->kind != QUERY_DELETE && (is_cascaded || option != 0)) {
        bind__add_check(
            b, change,
            (struct constraint_def){.kind = CONSTRAINT_VIEW, .name = view->def->name},
            view->where);
    }
}

enum status
bind__view_conditions(struct binder *b, struct query *change)
{
    if (change->current_of != NULL &&
        (change->view != NULL || change->table->kind == RELATION_VIEW)) {
        return diag_fail(b->cx->diag, STATUS_INVALID, SQLSTATE_FEATURE_NOT_SUPPORTED,
                         "WHERE CURRENT OF on a view is not implemented");
    }
    if (change->view != NULL) {
        add_conditions(b, change, change->view, false);
    }
    return STATUS_OK;
}

/* The changes that the rules of a relation take, and perhaps its triggers. */
static unsigned
changes_taken(const struct table_def *def, bool with_triggers)
{
    static const struct {
        enum rule_event event;
        unsigned trigger, change;
    } kinds[] = {{RULE_INSERT, TRIGGER_INSERT, CAN_INSERT},
                 {RULE_UPDATE, TRIGGER_UPDATE, CAN_UPDATE},
                 {RULE_DELETE, TRIGGER_DELETE, CAN_DELETE}};
    unsigned changes = 0;
    for (unsigned i = 0; i < ARRAY_SIZE(kinds); i++) {
        bool takes =
            with_triggers && table_has_trigger(def, TRIGGER_INSTEAD | kinds[i].trigger);
        for (const struct rule_def *rule = def->rules; rule != NULL; rule = rule->next) {
            takes |= rule->event == kinds[i].event && rule_replaces(rule);
        }
        changes |= takes ? kinds[i].change : 0;
    }
    return changes;
}

/* `attribute_no` 0: no column can be written, so only DELETE passes through. */
static unsigned
changes_of_column(const struct table_def *view, const struct query *query,
                  unsigned attribute_no, bool with_triggers)
{
    const unsigned own = changes_taken(view, with_triggers);
    if (bind_view_fault(query, false) != NULL) {
        return own;
    }
    const struct range *from = &query->ranges[0];
    const struct expr *expr = attribute_no > 0 ? query->targets[attribute_no - 1].expr : NULL;
    const unsigned below =
        expr != NULL && is_plain_column(expr) ? expr->column.column_no + 1 : 0;
    unsigned passed = below > 0 ? CAN_INSERT | CAN_UPDATE | CAN_DELETE : CAN_DELETE;
    if (from->kind == RANGE_SUBQUERY) {
        passed &= changes_of_column(from->table, from->subquery, below, with_triggers);
    }
    return own | passed;
}

unsigned
bind_view_changes(struct sql_context *cx, const struct table_def *view, unsigned attribute_no,
                  bool with_triggers)
{
    struct diag ignored;
    struct sql_context quiet = *cx;
    struct binder b = {.cx = &quiet, .arena = cx->arena};
    struct query *query;
    diag_clear(&ignored);
    quiet.diag = &ignored;
    if (bind__view(&b, NULL, view, &query) != STATUS_OK) {
        return changes_taken(view, with_triggers);
    }
    unsigned changes = changes_of_column(view, query, attribute_no, with_triggers);
    for (unsigned no = 1; attribute_no == 0 && no <= view->column_count; no++) {
        changes |= changes_of_column(view, query, no, with_triggers);
    }
    return changes;
}
