/* explain_head.c: what an operator is called, what it reads, and its figures. The text format
 * has them in one line, the others as properties.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/func/user_function.h"
#include "sql/plan/explain_internal.h"

struct operator_head {
    const char *title; /* of the text format: "Hash Left Join" */
    const char *type;  /* of the others: "Hash Join" */
    const char *strategy, *operation, *join, *command;
    const char *relationship, *subplan;
    const char *index, *schema, *object_kind, *object, *alias;
    bool backward, is_aggregate;
};

static const char *const node_types[] = {
    [PLAN_RESULT] = "Result",
    [PLAN_SEQ_SCAN] = "Seq Scan",
    [PLAN_INDEX_SCAN] = "Index Scan",
    [PLAN_GIN_SEARCH] = "Bitmap Index Scan",
    [PLAN_GIN_FETCH] = "Bitmap Heap Scan",
    [PLAN_ID_UNION] = "BitmapOr",
    [PLAN_TID_SCAN] = "Tid Scan",
    [PLAN_CURSOR_ROW] = "Tid Scan",
    [PLAN_APPEND] = "Append",
    [PLAN_VIEW_SCAN] = "View Scan",
    [PLAN_FUNCTION_SCAN] = "Function Scan",
    [PLAN_VALUES_SCAN] = "Values Scan",
    [PLAN_WITH_SCAN] = "CTE Scan",
    [PLAN_PROJECT_SET] = "ProjectSet",
    [PLAN_NEST_LOOP] = "Nested Loop",
    [PLAN_HASH_JOIN] = "Hash Join",
    [PLAN_AGGREGATE] = "Aggregate",
    [PLAN_WINDOW] = "WindowAgg",
    [PLAN_SET_OPERATION] = "Append",
    [PLAN_MERGE_APPEND] = "Merge Append",
    [PLAN_RECURSIVE] = "Recursive Union",
    [PLAN_WORKING_SCAN] = "WorkTable Scan",
    [PLAN_SORT] = "Sort",
    [PLAN_SEGMENT] = "Segment",
    [PLAN_INCREMENTAL] = "Incremental",
    [PLAN_LIMIT] = "Limit",
    [PLAN_DISTINCT] = "Aggregate",
    [PLAN_LOCK_ROWS] = "LockRows",
    [PLAN_INSERT] = "Insert",
    [PLAN_UPDATE] = "Update",
    [PLAN_DELETE] = "Delete",
    [PLAN_MERGE] = "Merge",
};

static bool
scans_transition(const struct plan_node *node)
{
    return node->kind == PLAN_VIEW_SCAN && node->scan.table->is_transition;
}

static void
name_operator(struct arena *arena, const struct plan_node *node, struct operator_head *head)
{
    static const char *const joins[] = {
        [JOIN_INNER] = "Inner", [JOIN_CROSS] = "Inner", [JOIN_LEFT] = "Left",
        [JOIN_RIGHT] = "Right", [JOIN_FULL] = "Full",   [JOIN_SEMI] = "Semi",
        [JOIN_ANTI] = "Anti"};
    static const char *const commands[] = {[SET_INTERSECT] = "Intersect",
                                           [SET_INTERSECT_ALL] = "Intersect All",
                                           [SET_EXCEPT] = "Except",
                                           [SET_EXCEPT_ALL] = "Except All"};
    unsigned key_count;
    head->title = head->type = scans_transition(node)       ? "Named Tuplestore Scan"
                               : plan_node_is_foreign(node) ? "Foreign Scan"
                               : plan_node_is_index_only(node, &key_count)
                                   ? "Index Only Scan"
                                   : node_types[node->kind];
    if (node->kind == PLAN_NEST_LOOP || node->kind == PLAN_HASH_JOIN) {
        const char *method = node->kind == PLAN_HASH_JOIN ? "Hash" : head->type;
        if (plan_node_merges(node)) {
            head->title = head->type = "Merge Join";
            method = "Merge";
        }
        head->join = !node->join.drops_pairs        ? joins[node->join.kind]
                     : node->join.kind == JOIN_LEFT ? joins[JOIN_ANTI]
                                                    : "Right Anti";
        if (node->join.kind != JOIN_INNER && node->join.kind != JOIN_CROSS) {
            head->title = arena_printf(arena, "%s %s Join", method, head->join);
        }
    } else if (node->kind == PLAN_TID_SCAN && node->scan.bounds->equal_count == 0) {
        head->title = head->type = "Tid Range Scan";
    } else if (node->kind == PLAN_DISTINCT && node->distinct.key_count > 0) {
        head->title = head->type = "Unique";
    } else if (node->kind == PLAN_AGGREGATE || node->kind == PLAN_DISTINCT) {
        bool is_mixed = node->kind == PLAN_AGGREGATE && node->aggregate.set_count > 0;
        bool is_hashed = node->kind == PLAN_DISTINCT || node->aggregate.group_count > 0;
        head->is_aggregate = true;
        head->strategy = is_mixed ? "Mixed" : is_hashed ? "Hashed" : "Plain";
        head->title = is_mixed ? "MixedAggregate" : is_hashed ? "HashAggregate" : "Aggregate";
    } else if (node->kind == PLAN_SET_OPERATION && node->set.operation != SET_UNION_ALL) {
        head->type = "SetOp";
        head->strategy = "Hashed";
        head->command = commands[node->set.operation];
        head->title = arena_printf(arena, "HashSetOp %s", head->command);
    } else if (plan_node_changes(node)) {
        head->type = "ModifyTable";
        head->operation = head->title;
    }
}

static void
name_object(const struct plan_node *node, bool verbose, struct operator_head *head)
{
    const struct range *range = node->range;
    if (node->kind == PLAN_GIN_SEARCH) {
        head->object_kind = "Index Name";
        head->object = node->scan.index->name;
        return;
    }
    if (node->kind == PLAN_APPEND || node->kind == PLAN_ID_UNION || scans_transition(node)) {
        return;
    }
    head->alias = explain__alias(node);
    if (node->kind == PLAN_INDEX_SCAN) {
        head->index = node->scan.index->name;
        head->backward = node->scan.bounds->backward;
    }
    if (range != NULL && range->kind == RANGE_TABLE) {
        head->object_kind = "Relation Name";
        head->object = range->table->name;
        head->schema = verbose ? range->table->schema_name : NULL;
    } else if (node->kind == PLAN_WITH_SCAN) {
        head->object_kind = "CTE Name";
        head->object = node->with.query->name;
    } else if (node->kind == PLAN_FUNCTION_SCAN && node->sets.call_count == 1 &&
               node->sets.calls[0].function != NULL) {
        head->object_kind = "Function Name";
        const struct user_call *call = range->calls[0]->op.user_call;
        head->object =
            (call != NULL ? call->function->func : node->sets.calls[0].function->func).name;
        head->schema = !verbose       ? NULL
                       : call != NULL ? call->function->schema_name
                                      : "pg_catalog";
    }
}

/* Bytes of a row, as a guess: 32 for what varies. */
static unsigned
width_of(const struct plan_node *node)
{
    unsigned width = 0;
    for (unsigned i = 0; i < node->column_count; i++) {
        const struct type *info = node->types[i];
        width += info == NULL || info->physical == PHYSICAL_BYTES
                     ? 32
                     : physical_size(info->physical);
    }
    return width;
}

/* Figures of a run are averages of one loop, as PostgreSQL shows them. */
static void
append_run(const struct plan_counts *counts, bool timing, struct buf *text)
{
    double loops = (double)counts->loops;
    if (counts->loops == 0) {
        buf_append_text(text, " (never executed)");
        return;
    }
    buf_append_text(text, " (actual ");
    if (timing) {
        buf_printf(text, "time=%.3f..%.3f ", (double)counts->start_ns / 1e6 / loops,
                   (double)counts->total_ns / 1e6 / loops);
    }
    buf_printf(text, "rows=%.0f loops=%.0f)", (double)counts->rows / loops, loops);
}

static void
write_line(struct explainer *e, const struct operator_head *head, const struct plan_node *top)
{
    struct explain_output *out = e->out;
    struct buf *text = &out->text;
    if (head->subplan != NULL) {
        buf_printf(text, "%*s%s\n", (int)out->indent, "", head->subplan);
        out->indent += 2;
    }
    if (out->indent > 0) {
        buf_printf(text, "%*s->  ", (int)out->indent, "");
        out->indent += 4;
    }
    buf_append_text(text, head->title);
    if (head->index != NULL) {
        buf_printf(text, "%s using %s", head->backward ? " Backward" : "",
                   explain__name(e, head->index));
    }
    if (head->object != NULL) {
        buf_printf(text, " on %s", explain__column(e, head->schema, head->object, true));
    }
    if (head->alias != NULL &&
        (head->object == NULL || strcmp(head->alias, head->object) != 0)) {
        buf_printf(text, "%s %s", head->object == NULL ? " on" : "",
                   explain__name(e, head->alias));
    }
    if (e->options->costs) {
        buf_printf(text, "  (cost=0.00..%.2f rows=%.0f width=%u)", top->cost, top->rows,
                   width_of(top));
    }
    if (e->options->counts != NULL) {
        append_run(&e->options->counts[top->no], e->options->timing, text);
    }
    buf_append_text(text, "\n");
    out->indent += 2;
}

static void
write_figures(struct explainer *e, const struct plan_node *top)
{
    struct explain_output *out = e->out;
    if (e->options->costs) {
        explain_number(out, "Startup Cost", 0, 2);
        explain_number(out, "Total Cost", top->cost, 2);
        explain_number(out, "Plan Rows", top->rows, 0);
        explain_number(out, "Plan Width", width_of(top), 0);
    }
    if (e->options->counts == NULL) {
        return;
    }
    const struct plan_counts *counts = &e->options->counts[top->no];
    double loops = (double)MAX(counts->loops, 1U);
    if (e->options->timing) {
        explain_duration(out, "Actual Startup Time", (double)counts->start_ns / loops);
        explain_duration(out, "Actual Total Time", (double)counts->total_ns / loops);
    }
    explain_number(out, "Actual Rows", (double)counts->rows / loops, 0);
    explain_number(out, "Actual Loops", (double)counts->loops, 0);
}

static void
write_head(struct explainer *e, const struct operator_head *head, const struct plan_node *top)
{
    struct explain_output *out = e->out;
    if (out->format == EXPLAIN_TEXT) {
        write_line(e, head, top);
        return;
    }
    explain_text(out, "Node Type", head->type);
    explain_text(out, "Strategy", head->strategy);
    explain_text(out, "Partial Mode", head->is_aggregate ? "Simple" : NULL);
    explain_text(out, "Operation", head->operation);
    explain_text(out, "Parent Relationship", head->relationship);
    explain_text(out, "Subplan Name", head->subplan);
    explain_bool(out, "Parallel Aware", false);
    explain_bool(out, "Async Capable", false);
    if (head->index != NULL) {
        explain_text(out, "Scan Direction", head->backward ? "Backward" : "Forward");
        explain_text(out, "Index Name", head->index);
    }
    explain_text(out, head->object_kind, head->object);
    explain_text(out, "Schema", head->schema);
    explain_text(out, "Alias", head->alias);
    explain_text(out, "Join Type", head->join);
    explain_text(out, "Command", head->command);
    write_figures(e, top);
}

void
explain__head(struct explainer *e, const struct plan_node *top, const char *relationship,
              const char *subplan)
{
    const struct plan_node *node = explain__shown_node(top);
    struct operator_head head = {.relationship = relationship, .subplan = subplan};
    name_operator(e->cx->arena, node, &head);
    name_object(node, e->options->verbose, &head);
    write_head(e, &head, top);
}

void
explain__hash_head(struct explainer *e, const struct plan_node *input)
{
    static const struct operator_head head = {
        .title = "Hash", .type = "Hash", .relationship = "Inner"};
    write_head(e, &head, input);
}
