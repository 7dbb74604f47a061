/* rules.c: turns a change of a relation with rules into the statements that run for it.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/bind/rules_internal.h"

enum step_source { STEP_WRITTEN, STEP_ALSO, STEP_INSTEAD, STEP_NOTIFY };

struct step {
    struct query *query;
    enum step_source source;
};

/* A change whose rules are being applied. */
struct firing {
    struct binder *b;
    struct query *change;
    struct query *rest; /* what its INSTEAD rules leave of it; NULL: nothing */
    bool has_instead, returns;
    struct buf actions; /* struct step */
};

enum status
rules__refuse(struct binder *b, const char *message)
{
    return diag_fail(b->cx->diag, STATUS_UNSUPPORTED, SQLSTATE_FEATURE_NOT_SUPPORTED, "%s",
                     message);
}

static enum rule_event
event_of(enum query_kind kind)
{
    return kind == QUERY_INSERT   ? RULE_INSERT
           : kind == QUERY_UPDATE ? RULE_UPDATE
           : kind == QUERY_DELETE ? RULE_DELETE
                                  : RULE_SELECT;
}

const struct rule_def *
rules__next(const struct sql_context *cx, const struct rule_def *rule, enum query_kind kind)
{
    while (rule != NULL &&
           !((kind == QUERY_MERGE || rule->event == event_of(kind)) && rule_fires(cx, rule))) {
        rule = rule->next;
    }
    return rule;
}

static const struct rule_def *
first_rule(const struct sql_context *cx, const struct query *query)
{
    return query->table == NULL ? NULL : rules__next(cx, query->table->rules, query->kind);
}

/* Refuses the forms that no rule can be applied to. */
static enum status
check_form(struct binder *b, const struct query *change)
{
    const struct table_def *table = change->table;
    for (const struct rule_def *rule = table->rules; change->conflict != NULL && rule != NULL;
         rule = rule->next) {
        if (rule->event == RULE_UPDATE ||
            (rule->event == RULE_INSERT && rule_fires(b->cx, rule) && *rule->actions != '\0')) {
            return rules__refuse(b, "INSERT with ON CONFLICT clause cannot be used with table "
                                    "that has INSERT or UPDATE rules");
        }
    }
    if (first_rule(b->cx, change) == NULL) {
        return STATUS_OK;
    }
    if (change->kind == QUERY_MERGE) {
        const enum status status = rules__refuse(
            b, arena_printf(b->arena, "cannot execute MERGE on relation \"%s\"", table->name));
        diag_detail(b->cx->diag, "MERGE is not supported for relations with rules.");
        return status;
    }
    for (const struct query *at = change->fired_by; at != NULL; at = at->fired_by) {
        if (at->kind == change->kind && at->table->id.v == table->id.v) {
            return diag_fail(b->cx->diag, STATUS_INVALID, SQLSTATE_INVALID_OBJECT_DEFINITION,
                             "infinite recursion detected in rules for relation \"%s\"",
                             table->name);
        }
    }
    return change->current_of == NULL
               ? STATUS_OK
               : rules__refuse(b, "WHERE CURRENT OF on a table with rules is not supported");
}

static enum status
fire(struct firing *f, const struct rule_def *def)
{
    struct bound_rule rule;
    TRY(rule__bind_stored(f->b, f->change->table, def, &rule));
    f->has_instead |= def->is_instead;
    if (rule_replaces(def)) {
        f->rest = NULL;
    } else if (def->is_instead && f->rest != NULL) {
        rule__leave_out_rows(f->b, f->rest, rule.frame->where);
    }
    for (unsigned i = 0; i < rule.ast.action_count; i++) {
        struct step step = {rule.actions[i], STEP_NOTIFY}; /* once, even without a row */
        if (rule.ast.actions[i]->kind != AST_NOTIFY) {
            step.source = def->is_instead ? STEP_INSTEAD : STEP_ALSO;
            TRY(rule__join_action(f->b, f->change, &rule, i, &step.query));
            step.query->fired_by = f->change;
        }
        if (step.query->returning_count > 0 && f->returns) {
            return rules__refuse(f->b, "cannot have RETURNING lists in multiple rules");
        }
        f->returns |= step.query->returning_count > 0;
        buf_append(&f->actions, &step, sizeof(step));
    }
    return STATUS_OK;
}

static enum status
fire_all(struct firing *f)
{
    const struct query *change = f->change;
    for (const struct rule_def *rule = first_rule(f->b->cx, change); rule != NULL;
         rule = rules__next(f->b->cx, rule->next, change->kind)) {
        TRY(fire(f, rule));
    }
    if (change->returning_count == 0 || !f->has_instead || f->returns) {
        return STATUS_OK;
    }
    const char *event = rule_event_name(event_of(change->kind));
    const enum status status = rules__refuse(
        f->b, arena_printf(f->b->arena, "cannot perform %s RETURNING on relation \"%s\"", event,
                           change->table->name));
    diag_hint(f->b->cx->diag,
              "You need an unconditional ON %s DO INSTEAD rule with a RETURNING clause.",
              event);
    return status;
}

/* Each statement would run the WITH queries anew. */
static enum status
check_with(struct binder *b, const struct buf *steps, size_t from)
{
    unsigned count = 0;
    for (size_t at = from; at < steps->size; at += sizeof(struct step)) {
        count += ((const struct step *)(const void *)(steps->data + at))->source != STEP_NOTIFY;
    }
    return count <= 1 ? STATUS_OK
                      : rules__refuse(b, "WITH cannot be used in a query that is rewritten by "
                                         "rules into multiple queries");
}

/* Appends the steps that run for `step`. The actions see the rows of an INSERT, and the rows
 * before an UPDATE or a DELETE. */
static enum status
expand(struct binder *b, struct query *statement, struct step step, struct buf *steps)
{
    struct query *change = step.query;
    TRY(thread_check_stack(b->cx->diag));
    TRY(change->table == NULL ? STATUS_OK : check_form(b, change));
    if (first_rule(b->cx, change) == NULL) {
        buf_append(steps, &step, sizeof(step));
        return STATUS_OK;
    }
    const size_t from = steps->size;
    struct firing f = {.b = b, .change = change};
    step.query = f.rest = query_copy(&(struct tree_copy){.arena = b->arena}, change, 0);
    struct fired_change *fired = arena_new(b->arena, struct fired_change);
    *fired = (struct fired_change){statement->fired, change};
    statement->fired = fired;
    enum status status = fire_all(&f);
    if (f.rest != NULL && change->kind == QUERY_INSERT) {
        buf_append(steps, &step, sizeof(step));
    }
    const struct step *actions = (const void *)f.actions.data;
    for (size_t i = 0; status == STATUS_OK && i < f.actions.size / sizeof(step); i++) {
        status = expand(b, statement, actions[i], steps);
    }
    if (f.rest != NULL && change->kind != QUERY_INSERT) {
        buf_append(steps, &step, sizeof(step));
    }
    buf_deinit(&f.actions);
    return status == STATUS_OK && change->with_count > 0 ? check_with(b, steps, from) : status;
}

static struct rule_steps *
describe_steps(struct arena *arena, const struct query *change, const struct buf *list)
{
    const struct step *steps = (const void *)list->data;
    struct rule_steps *out = arena_new(arena, struct rule_steps);
    bool is_kept = false;
    out->count = (unsigned)(list->size / sizeof(*steps));
    out->queries = arena_array(arena, struct query *, out->count + 1);
    for (unsigned i = 0; i < out->count; i++) {
        const struct query *query = out->queries[i] = steps[i].query;
        const enum step_source source = steps[i].source;
        if (source == STEP_WRITTEN ||
            (source == STEP_INSTEAD && !is_kept && query->kind == change->kind)) {
            out->counted = query;
            is_kept = source == STEP_WRITTEN;
        }
        if (change->returning_count > 0 ? query->returning_count > 0
                                        : query->table == NULL && source != STEP_NOTIFY) {
            out->answering = query;
        }
    }
    return out;
}

/* *steps_out NULL: no rule fires. */
static enum status
find_steps(struct binder *b, struct query *statement, struct query *change,
           const struct rule_steps **steps_out)
{
    *steps_out = NULL;
    if (change->table == NULL || change->table->rules == NULL) {
        return STATUS_OK;
    }
    struct buf list = BUF_EMPTY;
    const enum status status = expand(b, statement, (struct step){change, STEP_WRITTEN}, &list);
    if (status == STATUS_OK && first_rule(b->cx, change) != NULL) {
        *steps_out = describe_steps(b->arena, change, &list);
    }
    buf_deinit(&list);
    return status;
}

static enum status
apply_in_with(struct binder *b, struct query *statement, struct with_query *with)
{
    const struct rule_steps *steps;
    TRY(find_steps(b, statement, with->query, &steps));
    if (steps == NULL) {
        return STATUS_OK;
    }
    if (steps->count != 1 || steps->queries[0]->table == NULL) {
        return rules__refuse(b,
                             "a data-modifying statement in WITH is not supported unless its "
                             "rules make one INSERT, UPDATE or DELETE of it");
    }
    with->query = steps->queries[0];
    return STATUS_OK;
}

enum status
rules__apply(struct sql_context *cx, struct query *statement)
{
    struct binder b = {.cx = cx, .arena = cx->arena, .no_positions = true};
    const struct rule_steps *steps;
    for (unsigned i = 0; i < statement->with_count; i++) {
        TRY(apply_in_with(&b, statement, statement->with[i]));
    }
    TRY(find_steps(&b, statement, statement, &steps));
    if (steps != NULL && steps->counted == NULL && cx->acting.exempt[0] != 0) {
        diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_INTERNAL_ERROR,
                  "referential integrity query on \"%s\" gave unexpected result",
                  statement->table->name);
        diag_hint(cx->diag, "A rule of that table has replaced the action of a foreign key.");
        return STATUS_INVALID;
    }
    statement->steps = steps;
    return STATUS_OK;
}
