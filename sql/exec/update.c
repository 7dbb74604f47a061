/* update.c: UPDATE and DELETE.
 *
 * A row that another transaction changed since our snapshot comes back locked, in its newest
 * version. If it passes the recheck, SET is computed from that version and the change is tried
 * again. A row that is gone, or that this statement changed already, is passed over.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/exec/key_events.h"
#include "sql/exec/recheck.h"
#include "sql/exec/returning.h"
#include "sql/exec/system_columns.h"
#include "sql/exec/triggers.h"
#include "storage/txn/txn_id.h"

struct change_node {
    struct node node;
    struct row_writer writer;
    struct returning returning;
    bool changed;
    struct vector *values; /* UPDATE: of the assigned columns */
    struct buf newest;
    bool is_skipped; /* a trigger has wanted the last row to be left alone */
    bool is_merged;  /* it is an action of MERGE */
};

static enum trigger_type
event_of(const struct node *node)
{
    return node->plan->kind == PLAN_UPDATE ? TRIGGER_UPDATE : TRIGGER_DELETE;
}

static enum status
change_open(struct node *node)
{
    struct change_node *change = (struct change_node *)node;
    row_writer__init(&change->writer, node->plan->modify.table, &node->ex->arena);
    change->writer.updates = true;
    change->writer.is_given = node->plan->modify.is_given;
    change->writer.is_assigned = node->plan->modify.is_assigned;
    change->writer.sources = node->plan->modify.sources;
    row_writer__set_checks(&change->writer, node->ex, node->plan->modify.checks,
                           node->plan->modify.check_count);
    returning__init(&change->returning, node);
    change->values =
        arena_array(&node->ex->arena, struct vector, MAX(node->plan->modify.value_count, 1U));
    return triggers__open(node->ex->cx, node->plan->modify.table,
                          node->plan->modify.is_assigned, &change->writer.triggers);
}

static void
change_close(struct node *node)
{
    struct change_node *change = (struct change_node *)node;
    row_writer__deinit(&change->writer);
    returning__deinit(&change->returning);
    buf_deinit(&change->newest);
}

static void
change_restart(struct node *node)
{
    struct change_node *change = (struct change_node *)node;
    exec__restart(node->left);
    change->changed = false;
    returning__restart(&change->returning);
}

static enum status
eval_values(struct change_node *change, const struct batch *in, struct vector *values)
{
    const struct plan_node *plan = change->node.plan;
    return px__eval_all(change->node.ex, plan->modify.values, plan->modify.value_count,
                        plan->modify.by_row, in, &change->node.scratch.arena, values);
}

/* Tells foreign keys what was done to row `row` of `in`. */
static enum status
note_keys(struct change_node *change, const struct batch *in, unsigned row,
          const struct change_result *result)
{
    const struct row_slots *slots = &change->node.plan->modify.slots;
    const struct row_writer *target = change->writer.target;
    const struct table_def *source = change->writer.source;
    struct sql_context *cx = change->node.ex->cx;
    struct row_id id = {(uint64_t)VECTOR_AT(&in->columns[slots->row_slot], int64_t, row)};
    struct slice old = VECTOR_AT(&in->columns[slots->tuple_slot], struct slice, row);
    if (change->node.plan->kind == PLAN_DELETE) {
        return key_events__deleted(cx, source, old);
    }
    if (target->table == source) {
        return key_events__updated(cx, source, id, old, buf_slice(&target->tuple), result);
    }
    return key_events__moved(cx, &(struct row_move){.table = change->writer.table,
                                                    .source = source,
                                                    .target = target->table,
                                                    .old = old,
                                                    .tuple = buf_slice(&target->tuple),
                                                    .row = result->row});
}

/* BEFORE ROW triggers see a row only once it is locked, so that they run once for it, and on
 * the version that is changed. */
static enum status
fire_before(struct change_node *change, enum trigger_type event, struct row_version read,
            struct change_result *result)
{
    struct sql_context *cx = change->node.ex->cx;
    struct row_writer *writer = &change->writer;
    struct triggers *triggers = writer->source_triggers;
    bool deletes = event == TRIGGER_DELETE, goes_on = true;
    if (triggers == NULL ||
        !triggers__fire(triggers, cx, TRIGGER_ROW | TRIGGER_BEFORE | event)) {
        return STATUS_OK;
    }
    read.precedes_change = true;
    TRY(table_lock_row(cx->txn, writer->source->id, read,
                       deletes ? ROW_LOCK_UPDATE : change->node.plan->modify.row_lock,
                       LOCK_WAIT, &change->newest, result, cx->diag));
    if (result->outcome == ROW_DONE) {
        triggers__identify_old(triggers, result);
        TRY(triggers__before_row(triggers, cx, event, deletes ? NULL : writer, &goes_on));
    }
    change->is_skipped = !goes_on;
    return STATUS_OK;
}

static bool
goes_on(const struct change_node *change, const struct change_result *result)
{
    return result->outcome == ROW_DONE && !change->is_skipped;
}

/* For transition tables a row that moves is updated, unless MERGE moves it. */
static enum status
capture(struct change_node *change, bool has_new)
{
    struct sql_context *cx = change->node.ex->cx;
    const struct row_writer *writer = &change->writer;
    enum trigger_type event = event_of(&change->node);
    if (event == TRIGGER_UPDATE && change->is_merged &&
        writer->target->table != writer->source) {
        TRY(triggers__capture(writer, cx, TRIGGER_DELETE, false));
        event = TRIGGER_INSERT;
    }
    return triggers__capture(writer, cx, event, has_new);
}

/* The row belongs in another partition. For triggers it is deleted and inserted. If one leaves
 * out the new row, the old one stays deleted, as in PostgreSQL. */
static enum status
move_row(struct change_node *change, struct row_version read, struct slice old,
         struct change_result *result)
{
    struct sql_context *cx = change->node.ex->cx;
    struct row_writer *writer = &change->writer;
    struct triggers *to = writer->target->triggers;
    struct slice tuple;
    TRY(fire_before(change, TRIGGER_DELETE, read, result));
    if (!goes_on(change, result)) {
        return STATUS_OK;
    }
    TRY(to == NULL ? row_writer__encode(writer, cx, &tuple) : STATUS_OK);
    TRY(table_move_out(cx->txn, writer->source->id, read, &change->newest, result, cx->diag));
    if (result->outcome != ROW_DONE) {
        return STATUS_OK;
    }
    if (writer->source_triggers != NULL) {
        triggers__identify_old(writer->source_triggers, result);
        TRY(triggers__after_row(writer->source_triggers, cx, TRIGGER_DELETE, NULL));
    }
    if (to != NULL) {
        bool is_wanted;
        TRY(triggers__next_row(to, cx, TRIGGER_INSERT, NULL));
        if (triggers__fire(to, cx, TRIGGER_ROW | TRIGGER_BEFORE | TRIGGER_INSERT)) {
            TRY(row_writer__generate(writer, cx));
        }
        TRY(triggers__before_row(to, cx, TRIGGER_INSERT, writer, &is_wanted));
        if (!is_wanted) {
            change->is_skipped = true;
            TRY(capture(change, false));
            return key_events__deleted(cx, writer->source, old);
        }
        TRY(row_writer__encode(writer, cx, &tuple));
    }
    enum status status =
        table_insert(cx->txn, writer->target->table->id, tuple, result, cx->diag);
    return status == STATUS_OK ? STATUS_OK
                               : row_writer__refused(writer->target, cx, result, status);
}

/* Notes the keys and the AFTER ROW triggers of a row that has been changed. */
static enum status
note_change(struct change_node *change, const struct batch *in, unsigned row,
            const struct change_result *result)
{
    struct row_writer *writer = &change->writer;
    struct sql_context *cx = change->node.ex->cx;
    bool deletes = change->node.plan->kind == PLAN_DELETE;
    struct triggers *triggers = deletes ? writer->source_triggers : writer->target->triggers;
    change->node.ex->changed++;
    TRY(note_keys(change, in, row, result));
    if (writer->triggers != NULL) {
        TRY(capture(change, !deletes));
    }
    if (triggers == NULL) {
        return STATUS_OK;
    }
    enum trigger_type event =
        triggers == writer->source_triggers ? event_of(&change->node) : TRIGGER_INSERT;
    triggers__identify_old(triggers, result);
    if (!deletes) {
        writer->target->ctid = ctid_of_result(result);
    }
    return triggers__after_row(triggers, cx, event, deletes ? NULL : writer);
}

/* One try at row `row` of `in`. */
static enum status
try_change(struct change_node *change, const struct batch *in, unsigned row,
           struct row_version read, const struct vector *values, struct change_result *result)
{
    const struct plan_node *plan = change->node.plan;
    struct sql_context *cx = change->node.ex->cx;
    struct row_writer *writer = &change->writer;
    const struct row_slots *slots = &plan->modify.slots;
    struct object_id table = row_slots__table(slots, in, row);
    struct slice tuple = VECTOR_AT(&in->columns[slots->tuple_slot], struct slice, row);
    *result = (struct change_result){0};
    change->is_skipped = false;
    if (plan->kind == PLAN_UPDATE || table_has_tables_below(slots->table) ||
        writer->triggers != NULL) {
        TRY(row_writer__load_from(writer, table, tuple)); /* sets its source */
    }
    if (writer->triggers != NULL) {
        TRY(triggers__hold_old(
            writer, cx, event_of(&change->node) | (change->is_merged ? TRIGGER_DELETE : 0)));
    }
    if (writer->source_triggers != NULL) {
        TRY(triggers__next_row(writer->source_triggers, cx, event_of(&change->node), writer));
    }
    for (unsigned i = 0; i < plan->modify.value_count; i++) {
        row_writer__set(writer, plan->modify.column_nos[i], &values[i], row);
    }
    TRY(fire_before(change, event_of(&change->node), read, result));
    if (!goes_on(change, result)) {
        return STATUS_OK;
    }
    if (plan->kind == PLAN_DELETE) {
        return table_delete(cx->txn, table, read, &change->newest, result, cx->diag);
    }
    TRY(row_writer__route(writer, cx));
    if (writer->target->table != writer->source) {
        return move_row(change, read, tuple, result);
    }
    TRY(row_writer__encode(writer, cx, &tuple));
    enum status status =
        table_update(cx->txn, table, read, tuple, &change->newest, result, cx->diag);
    return status == STATUS_OK ? STATUS_OK
                               : row_writer__refused(writer->target, cx, result, status);
}

static void
renew_system_columns(struct change_node *change, const struct change_result *result,
                     struct vector *columns)
{
    const struct row_slots *slots = &change->node.plan->modify.slots;
    const struct table_def *target = change->writer.target->table;
    struct arena *arena = &change->node.scratch.arena;
    if (slots->table->partitioning != NULL) {
        vector_set_constant(&columns[slots->partition_slot], TYPE_OID,
                            &(struct value){.u32 = target->id.v}, arena);
    }
    if (slots->ctid_slot >= 0) {
        vector__set_ctid(&columns[slots->ctid_slot], ctid_of_result(result), arena);
    }
    if (slots->xmin_slot >= 0) {
        vector__set_xid(&columns[slots->xmin_slot],
                        xmin_of_writer(txn_writer(change->node.ex->cx->txn)), arena);
    }
}

static enum status
add_returning(struct change_node *change, const struct batch *in, unsigned row,
              const struct vector *values, const struct change_result *result)
{
    struct node *node = &change->node;
    if (node->plan->column_count == 0) {
        return STATUS_OK;
    }
    struct batch one;
    uint16_t number = (uint16_t)row;
    struct arena *arena = &node->scratch.arena;
    batch__gather(&one, in, &number, 1, NULL, 0, arena);
    for (unsigned i = 0; i < one.column_count; i++) {
        int value_no = node->plan->modify.new_value_of_slot[i];
        if (value_no >= 0) {
            vector__gather(&one.columns[i], &values[value_no], &number, 1, arena);
        }
    }
    const struct row_slots *slots = &node->plan->modify.slots;
    bool generates = node->plan->kind == PLAN_UPDATE && row_writer__generates(&change->writer);
    const struct row_writer *writer = &change->writer;
    bool may_differ =
        node->plan->kind == PLAN_UPDATE &&
        (writer->source_triggers != NULL || writer->target->triggers != NULL ||
         (writer->source->parent_count > 0 && row_writer__generates(writer->target)));
    for (unsigned i = 0; (generates || may_differ) && i < slots->column_count; i++) {
        unsigned no = slots->columns[i].column_no;
        struct vector *column = &one.columns[slots->columns[i].slot];
        if (may_differ || slots->table->columns[no].generated) {
            struct value *value = arena_new(arena, struct value);
            TRY(row_writer__value(writer, node->ex->cx, no, arena, value));
            *column = vector__borrow(slots->table->columns[no].type, value);
        }
    }
    if (node->plan->kind == PLAN_UPDATE) {
        renew_system_columns(change, result, one.columns);
    }
    return returning__add(&change->returning, node, &one);
}

static enum status
change_row(struct change_node *change, const struct batch *in, unsigned row)
{
    struct node *node = &change->node;
    const struct vector *values = change->values;
    const struct row_slots *slots = &node->plan->modify.slots;
    struct row_version read = row_slots__version(slots, in, row);
    struct change_result result;
    struct recheck recheck;
    TRY(try_change(change, in, row, read, values, &result));
    if (result.outcome == ROW_CHANGED) {
        bool fits;
        recheck__begin(&recheck, node, in, row);
        TRY(recheck__put_version(&recheck, slots, buf_slice(&change->newest), &result));
        TRY(recheck__judge(&recheck, &node->plan->modify.recheck, &fits));
        if (!fits) {
            return STATUS_OK;
        }
        struct vector *again = arena_array(&node->scratch.arena, struct vector,
                                           MAX(node->plan->modify.value_count, 1U));
        in = &recheck.row;
        row = 0;
        values = again;
        read.csn = result.csn;
        TRY(eval_values(change, in, again));
        TRY(try_change(change, in, row, read, values,
                       &result)); /* locked: no newer one comes */
    }
    if (!goes_on(change, &result)) {
        return STATUS_OK;
    }
    TRY(row_writer__check_views(&change->writer, node->ex->cx));
    TRY(note_change(change, in, row, &result));
    return add_returning(change, in, row, values, &result);
}

enum status
change__try_row(struct node *node, const struct batch *row, struct row_version read,
                struct change_result *result_out, struct slice *newest_out)
{
    struct change_node *change = (struct change_node *)node;
    change->is_merged = true;
    scratch__reset(&node->scratch);
    TRY(eval_values(change, row, change->values));
    TRY(try_change(change, row, 0, read, change->values, result_out));
    *newest_out = buf_slice(&change->newest);
    return goes_on(change, result_out) ? note_change(change, row, 0, result_out) : STATUS_OK;
}

static enum status
change_next(struct node *node, struct batch **batch_out)
{
    struct change_node *change = (struct change_node *)node;
    struct triggers *triggers = change->writer.triggers;
    TRY(change->changed ? STATUS_OK : triggers__begin(triggers, node->ex->cx, event_of(node)));
    while (!change->changed && !returning__is_due(&change->returning, node)) {
        struct batch *in;
        TRY(exec__next(node->left, &in));
        if (in == NULL) {
            change->changed = true;
            TRY(triggers__end(triggers, node->ex->cx, event_of(node)));
            break;
        }
        TRY(txn_check(node->ex->cx->txn, node->ex->cx->diag));
        scratch__reset(&node->scratch);
        TRY(eval_values(change, in, change->values));
        for (unsigned row = 0; row < in->row_count; row++) {
            TRY(change_row(change, in, row));
        }
    }
    TRY(returning__next(&change->returning, node, batch_out));
    return STATUS_OK;
}

const struct node_ops exec__update_ops = {.size = sizeof(struct change_node),
                                          .open = change_open,
                                          .restart = change_restart,
                                          .next = change_next,
                                          .close = change_close};
const struct node_ops exec__delete_ops = {.size = sizeof(struct change_node),
                                          .open = change_open,
                                          .restart = change_restart,
                                          .next = change_next,
                                          .close = change_close};
