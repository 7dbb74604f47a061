/* late.c: long values are loaded as late as possible. A sort, a join, a window or a LIMIT
 * carries references, so rows are dropped before anything is read for them. Values that are
 * only counted, measured or tested for NULL are never loaded, and those under a CASE on demand.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/plan/planner.h"
#include "sql/plan/prune.h"

#define COUNT_ANY_OID 2147 /* aggregates.def */

/* Columns of a node, on the way down: may they come late? On the way up: they do. */
struct late {
    bool *is;                 /* by slot */
    struct object_id *tables; /* where their values are */
};

static struct late
late_new(struct sql_context *cx, unsigned count)
{
    return (struct late){arena_array(cx->arena, bool, MAX(count, 1U)),
                         arena_array(cx->arena, struct object_id, MAX(count, 1U))};
}

static struct late
all_late(struct sql_context *cx, unsigned count)
{
    struct late late = late_new(cx, count);
    memset(late.is, 1, count * sizeof(*late.is));
    return late;
}

/* Takes out the slots of which the scalar needs more than `most`. They begin at `first`. */
static void
take_out_beyond(struct late *late, const struct px *px, unsigned first, enum bytes_need most)
{
    for (unsigned i = 0; px != NULL && i < px->slot_count; i++) {
        bool *is_late = &late->is[first + px->slots[i]];
        *is_late = *is_late && px_needs_bytes(px, px->slots[i]) <= most;
    }
}

/* What a scalar reads must be there. */
static void
take_out(struct late *late, const struct px *px, unsigned first)
{
    take_out_beyond(late, px, first, BYTES_OF_NO_ROW);
}

static void
add_late(struct sql_context *cx, struct plan_node *node, struct plan_late column)
{
    for (const struct plan_late *one = node->late; one != NULL; one = one->next) {
        if (one->slot == column.slot) {
            return;
        }
    }
    struct plan_late *copy = arena_new(cx->arena, struct plan_late);
    *copy = column;
    copy->next = node->late;
    node->late = copy;
}

/* Makes a scalar over the node's input load what it needs of the columns that come late. */
static struct px *
with_loads(struct sql_context *cx, struct plan_node *node, const struct late *below,
           struct px *px)
{
    for (unsigned i = 0; px != NULL && i < px->slot_count; i++) {
        const unsigned slot = px->slots[i];
        if (below->is[slot] && px_needs_bytes(px, slot) != BYTES_OF_NO_ROW) {
            px = px_with_loads(cx->arena, px, slot, below->tables[slot]);
            add_late(cx, node->left,
                     (struct plan_late){.slot = slot, .table = below->tables[slot]});
        }
    }
    return px;
}

static void defer(struct sql_context *cx, struct plan_node *node, struct late *late);

static void
defer_scan(struct plan_node *node, struct late *late)
{
    const struct table_def *table = node->scan.table;
    for (unsigned i = 0; i < node->column_count; i++) {
        struct scan_column *column = &node->scan.columns[i];
        late->is[i] = late->is[i] && column->column_no < COLUMN_NO_ROW_ID &&
                      column_kind_size(table->storage.kinds[column->column_no]) == 0 &&
                      table->as_of == NULL &&
                      table->id.v >= CATALOG_OBJECT_ID_END; /* those may be of a copy */
        late->tables[i] = table->id;
        column->late = late->is[i];
    }
}

static bool
passes_on(const struct plan_node *project, unsigned target)
{
    return project->project.targets[target]->kind == EXPR_COLUMN;
}

static void
defer_project(struct sql_context *cx, struct plan_node *node, struct late *late)
{
    struct late below = all_late(cx, node->left->column_count);
    struct px **targets = node->project.targets;
    for (unsigned i = 0; i < node->column_count; i++) {
        if (!late->is[i] || !passes_on(node, i)) {
            take_out_beyond(&below, targets[i], 0, BYTES_OF_SOME_ROWS);
        }
    }
    defer(cx, node->left, &below);
    for (unsigned i = 0; i < node->column_count; i++) {
        late->is[i] = late->is[i] && passes_on(node, i) && below.is[targets[i]->no];
        late->tables[i] = late->is[i] ? below.tables[targets[i]->no] : (struct object_id){0};
        targets[i] = passes_on(node, i) ? targets[i] : with_loads(cx, node, &below, targets[i]);
    }
}

static void
defer_join(struct sql_context *cx, struct plan_node *node, struct late *late)
{
    unsigned left_count = node->left->column_count, right_count = node->right->column_count;
    struct late both = late_new(cx, left_count + right_count);
    memcpy(both.is, late->is, node->column_count * sizeof(*both.is));
    take_out(&both, node->join.on, 0);
    for (unsigned i = 0; i < node->join.key_count; i++) {
        take_out(&both, node->join.left_keys[i], 0);
        take_out(&both, node->join.right_keys[i], left_count);
    }
    for (unsigned i = 0; i < node->join.set_count; i++) {
        take_out(&both, node->join.sets[i].px, 0);
    }
    struct late right = {both.is + left_count, both.tables + left_count};
    defer(cx, node->left, &both);
    defer(cx, node->right, &right);
    memcpy(late->is, both.is, node->column_count * sizeof(*both.is));
    memcpy(late->tables, both.tables, node->column_count * sizeof(*both.tables));
}

static bool
counts_column(const struct plan_aggregate *call)
{
    return call->aggregate != NULL && call->aggregate->oid == COUNT_ANY_OID &&
           !call->distinct && call->order_count == 0 && call->args[0]->kind == EXPR_COLUMN;
}

/* The arguments of a call with a FILTER are computed only for the rows that pass it. */
static void
defer_aggregate(struct sql_context *cx, struct plan_node *node)
{
    struct late below = all_late(cx, node->left->column_count);
    for (unsigned i = 0; i < node->aggregate.group_count; i++) {
        take_out(&below, node->aggregate.groups[i], 0);
    }
    for (unsigned i = 0; i < node->aggregate.aggregate_count; i++) {
        const struct plan_aggregate *call = &node->aggregate.aggregates[i];
        take_out_beyond(&below, call->filter, 0, BYTES_OF_SOME_ROWS);
        for (unsigned k = 0; !counts_column(call) && k < call->arg_count; k++) {
            take_out_beyond(&below, call->args[k], 0,
                            call->filter != NULL ? BYTES_OF_ALL_ROWS : BYTES_OF_SOME_ROWS);
        }
    }
    defer(cx, node->left, &below);
    for (unsigned i = 0; i < node->aggregate.aggregate_count; i++) {
        struct plan_aggregate *call = &node->aggregate.aggregates[i];
        call->filter = with_loads(cx, node, &below, call->filter);
        for (unsigned k = 0; !counts_column(call) && k < call->arg_count; k++) {
            call->args[k] = with_loads(cx, node, &below, call->args[k]);
        }
    }
}

/* `column` is one of the window's kept rows, which begin with those of its input. */
static void
take_out_kept(struct late *late, const struct plan_node *node, unsigned column)
{
    if (column < node->left->column_count) {
        late->is[column] = false;
    }
}

static void
defer_window(struct sql_context *cx, struct plan_node *node, struct late *late)
{
    const struct plan_window *window = node->window;
    memset(late->is + node->left->column_count, 0, window->call_count * sizeof(*late->is));
    for (unsigned i = 0; i < window->value_count; i++) {
        take_out(late, window->values[i], 0);
    }
    for (unsigned i = 0; i < window->partition_count + window->order_count; i++) {
        take_out_kept(late, node, window->keys[i].arg_no);
    }
    for (unsigned i = 0; i < window->call_count; i++) {
        for (unsigned k = 0; k < window->calls[i].arg_count; k++) {
            take_out_kept(late, node, window->calls[i].args[k]);
        }
    }
    defer(cx, node->left, late);
}

static void
defer_distinct(struct sql_context *cx, struct plan_node *node, struct late *late)
{
    for (unsigned i = 0; i < node->distinct.key_count; i++) {
        late->is[node->distinct.keys[i]] = false;
    }
    if (node->distinct.key_count == 0) {
        memset(late->is, 0, node->column_count * sizeof(*late->is));
    }
    defer(cx, node->left, late);
}

/* The inputs have the operator's columns, and their rows become its rows. */
static void
defer_inputs(struct sql_context *cx, const struct plan_node *node,
             struct plan_node *const *inputs, unsigned input_count, struct late *late)
{
    const unsigned count = node->column_count;
    struct late may = late_new(cx, count), of_input = late_new(cx, count);
    for (unsigned i = 0; i < count; i++) {
        may.is[i] = late->is[i];
        late->is[i] = false;
    }
    for (unsigned k = 0; k < input_count; k++) {
        ASSERT(inputs[k]->column_count == count);
        memcpy(of_input.is, may.is, count * sizeof(*may.is));
        defer(cx, inputs[k], &of_input);
        for (unsigned i = 0; i < count; i++) {
            if (of_input.is[i] && !late->is[i]) {
                late->is[i] = true;
                late->tables[i] = of_input.tables[i];
            } else if (of_input.is[i] && of_input.tables[i].v != late->tables[i].v) {
                add_late(cx, inputs[k],
                         (struct plan_late){i, of_input.tables[i], .action = LATE_NAME});
            }
        }
    }
}

static void
take_out_sort_keys(struct late *late, const struct plan_node *node)
{
    for (unsigned i = 0; i < node->sort.key_count; i++) {
        take_out(late, node->sort.keys[i].px, 0);
    }
}

/* The operator takes and gives no references, but the operators of its inputs may. */
static void
defer_nothing(struct sql_context *cx, struct plan_node *node, struct late *late)
{
    memset(late->is, 0, node->column_count * sizeof(*late->is));
    plan__load_late(cx, node->left);
    plan__load_late(cx, node->right);
}

static void
defer_unfiltered(struct sql_context *cx, struct plan_node *node, struct late *late)
{
    struct plan_node *const sides[] = {node->left, node->right};
    switch (node->kind) {
    case PLAN_PROJECT:
        defer_project(cx, node, late);
        return;
    case PLAN_NEST_LOOP:
    case PLAN_HASH_JOIN:
        defer_join(cx, node, late);
        return;
    case PLAN_SORT:
    case PLAN_SEGMENT:
        take_out_sort_keys(late, node);
        defer(cx, node->left, late);
        return;
    case PLAN_APPEND:
        defer_inputs(cx, node, node->scan.append->scans, node->scan.append->count, late);
        return;
    case PLAN_MERGE_APPEND:
        take_out_sort_keys(late, node);
        defer_inputs(cx, node, sides, ARRAY_SIZE(sides), late);
        return;
    case PLAN_SET_OPERATION:
        if (node->set.operation == SET_UNION_ALL) {
            defer_inputs(cx, node, sides, ARRAY_SIZE(sides), late);
        } else {
            defer_nothing(cx, node, late);
        }
        return;
    case PLAN_LIMIT:
        for (unsigned i = 0; i < node->limit.tie_count; i++) {
            late->is[node->limit.ties[i]] = false;
        }
        defer(cx, node->left, late);
        return;
    case PLAN_INCREMENTAL:
        defer(cx, node->left, late);
        return;
    case PLAN_WINDOW:
        defer_window(cx, node, late);
        return;
    case PLAN_DISTINCT:
        defer_distinct(cx, node, late);
        return;
    case PLAN_AGGREGATE:
        defer_aggregate(cx, node);
        memset(late->is, 0, node->column_count * sizeof(*late->is));
        return;
    default:
        defer_nothing(cx, node, late);
        return;
    }
}

static void
defer_operator(struct sql_context *cx, struct plan_node *node, struct late *late)
{
    switch (node->kind) {
    case PLAN_SEQ_SCAN:
    case PLAN_INDEX_SCAN:
    case PLAN_GIN_FETCH:
    case PLAN_TID_SCAN:
    case PLAN_CURSOR_ROW: /* a scan's filter loads for itself: exec/long_cells.c */
        take_out_beyond(late, node->filter, 0, BYTES_OF_SOME_ROWS);
        defer_scan(node, late);
        return;
    case PLAN_FILTER:
        take_out_beyond(late, node->filter, 0, BYTES_OF_SOME_ROWS);
        defer(cx, node->left, late);
        node->filter = with_loads(cx, node, late, node->filter);
        return;
    default:
        take_out(late, node->filter, 0);
        defer_unfiltered(cx, node, late);
    }
}

/* Are fewer values of that column loaded behind the operator than before it? */
static bool
drops_values(const struct plan_node *node, unsigned slot)
{
    if (node->kind == PLAN_NEST_LOOP || node->kind == PLAN_HASH_JOIN) {
        return node->rows < (slot < node->left->column_count ? node->left : node->right)->rows;
    }
    return node->kind == PLAN_LIMIT || node->kind == PLAN_FILTER || node->kind == PLAN_DISTINCT;
}

/* What must be there above the operator is loaded behind the last one that drops rows. */
static void
defer(struct sql_context *cx, struct plan_node *node, struct late *late)
{
    bool *loads = NULL;
    for (unsigned i = 0; i < node->column_count; i++) {
        if (!late->is[i] && type_is_often_long(node->types[i]) && drops_values(node, i)) {
            loads = loads != NULL ? loads : arena_array(cx->arena, bool, node->column_count);
            late->is[i] = loads[i] = true;
        }
    }
    defer_operator(cx, node, late);
    for (unsigned i = 0; loads != NULL && i < node->column_count; i++) {
        if (loads[i] && late->is[i]) {
            add_late(cx, node, (struct plan_late){i, late->tables[i], .action = LATE_LOAD});
            late->is[i] = false;
        }
    }
}

void
plan__load_late(struct sql_context *cx, struct plan_node *root)
{
    if (root == NULL) {
        return;
    }
    bool only_scans =
        root->left == NULL || (root->kind == PLAN_PROJECT && root->left->left == NULL);
    /* A scan loads only for the rows that its filter leaves. */
    struct late late =
        only_scans ? late_new(cx, root->column_count) : all_late(cx, root->column_count);
    defer(cx, root, &late);
    for (unsigned i = 0; i < root->column_count; i++) {
        if (late.is[i]) {
            add_late(cx, root, (struct plan_late){i, late.tables[i], .action = LATE_LOAD});
        }
    }
}
