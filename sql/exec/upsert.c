/* upsert.c: INSERT .. ON CONFLICT, row by row.
 *
 *   insert, unless a row has the key --- nobody has ---> inserted
 *     | somebody has it
 *     +-- DO NOTHING ------------------------------> left out
 *     +-- DO UPDATE: lock that row --- gone, changed -> again from the start
 *           | locked, in its newest version
 *           +-- WHERE is not true -----------------> left as it is, locked
 *           +-- SET over both rows ----------------> updated
 *
 * As in PostgreSQL the row found counts although the statement's snapshot may not show it; in
 * REPEATABLE READ that is 40001.
 *
 * A partition is locked when its first row comes, after the statement has taken its snapshot.
 * If it was truncated or written anew in between, that snapshot shows other rows under the same
 * ids. So READ COMMITTED locks, reads and changes the row as of `rows_csn`, a CSN from after
 * the table's lock. Expressions and definitions are read through the statement's snapshot.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/bind/bind.h"
#include "sql/bind/implied.h"
#include "sql/bind/tree_walk.h"
#include "sql/catalog/rows/stored_value.h"
#include "sql/exec/exec_internal.h"
#include "sql/exec/key_events.h"
#include "sql/exec/partition_route.h"
#include "sql/exec/system_columns.h"
#include "sql/exec/triggers.h"
#include "storage/txn/snapshot.h"

enum status
upsert__init(struct upsert *upsert, struct node *node)
{
    upsert->plan = node->plan->modify.conflict;
    row_writer__init(&upsert->writer, node->plan->modify.table, &node->ex->arena);
    upsert->writer.updates = upsert->writer.is_upsert = true;
    upsert->writer.is_assigned = node->plan->modify.is_assigned;
    upsert->writer.sources = node->plan->modify.sources;
    upsert->writer.is_given = node->plan->modify.is_given;
    row_writer__set_checks(&upsert->writer, node->ex, node->plan->modify.checks,
                           node->plan->modify.check_count);
    return triggers__open(node->ex->cx, node->plan->modify.table,
                          node->plan->modify.is_assigned, &upsert->writer.triggers);
}

void
upsert__deinit(struct upsert *upsert)
{
    row_writer__deinit(&upsert->writer);
    buf_deinit(&upsert->existing);
}

/* Returns the CSN to go back to. */
static struct csn
look_at(struct txn *txn, struct csn csn)
{
    const struct snapshot before = txn_snapshot(txn);
    if (csn.v != before.csn.v) {
        txn_look_through(txn, (struct snapshot){csn, before.command});
    }
    return before.csn;
}

/* REPEATABLE READ may act only on a version that the transaction can see, or has made. An older
 * version of the same row does not do: others have changed it since. */
static enum status
check_visible(const struct sql_context *cx, const struct change_result *result)
{
    if (result->conflicting_is_seen || txn_isolation(cx->txn) != ISOLATION_REPEATABLE_READ) {
        return STATUS_OK;
    }
    return diag_fail(cx->diag, STATUS_CONFLICT, SQLSTATE_SERIALIZATION_FAILURE,
                     "could not serialize access due to concurrent update");
}

static struct row_version
version_found(const struct change_result *found)
{
    return (struct row_version){.row = found->conflicting_row, .csn = found->csn};
}

/* Locks the version that was found and brings it into `existing`. An outcome other than
 * ROW_DONE: it has gone, or has changed and may have another key now. */
static enum status
lock_existing(struct upsert *upsert, struct node *node, struct object_id table,
              const struct change_result *found, struct change_result *locked_out)
{
    struct sql_context *cx = node->ex->cx;
    if (found->conflicting_is_new) {
        diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_CARDINALITY_VIOLATION,
                  "ON CONFLICT DO UPDATE command cannot affect row a second time");
        diag_hint(cx->diag,
                  "Ensure that no rows proposed for insertion within the same command "
                  "have duplicate constrained values.");
        return STATUS_INVALID;
    }
    TRY(check_visible(cx, found));
    return table_lock_version(cx->txn, table, version_found(found), node->plan->modify.row_lock,
                              &upsert->existing, locked_out, cx->diag);
}

/* The row that is there, then the new one, side by side. */
static void
join_rows(const struct row_writer *existing, const struct row_writer *new, struct arena *arena,
          struct batch *both)
{
    struct batch left, right;
    row_writer__lend(existing, arena, &left);
    row_writer__lend(new, arena, &right);
    unsigned count = left.column_count;
    *both = (struct batch){.row_count = 1,
                           .column_count = 2 * count,
                           .columns = arena_array(arena, struct vector, 2 * count + 1)};
    memcpy(both->columns, left.columns, count * sizeof(*left.columns));
    memcpy(both->columns + count, right.columns, count * sizeof(*right.columns));
}

enum status
upsert__load_read(const struct row_writer *writer, struct node *node, const struct px *px,
                  struct batch *row)
{
    struct arena *arena = &node->scratch.arena;
    for (unsigned i = 0; px != NULL && i < px->slot_count; i++) {
        const unsigned no = px->slots[i];
        if (no < writer->table->column_count && writer->values[no].form != COLUMN_PLAIN &&
            VECTOR_AT(&row->columns[no], struct slice, 0).data ==
                writer->values[no].bytes.data) {
            struct value *value = arena_new(arena, struct value);
            TRY(row_writer__value(writer, node->ex->cx, no, arena, value));
            row->columns[no] = vector__borrow(writer->table->columns[no].type, value);
        }
    }
    return STATUS_OK;
}

/* Long values stay references, unless the statement's snapshot might not find them later. */
static enum status
load_existing(struct upsert *upsert, struct node *node, struct object_id table,
              struct slice existing, struct csn rows_csn)
{
    struct sql_context *cx = node->ex->cx;
    struct row_writer *writer = &upsert->writer;
    TRY(row_writer__load_from(writer, table, existing));
    if (rows_csn.v == txn_snapshot_csn(cx->txn).v) {
        return STATUS_OK;
    }
    const struct csn own = look_at(cx->txn, rows_csn);
    enum status status = stored_values_load(cx, table, writer->values,
                                            writer->table->column_count, &node->scratch.arena);
    look_at(cx->txn, own);
    return status;
}

/* Makes the new version in the writer; *changed_out false: a trigger did not want it. */
static enum status
assign(struct upsert *upsert, struct node *node, struct batch *both,
       const struct change_result *locked, bool *changed_out)
{
    const struct plan_conflict *plan = upsert->plan;
    struct triggers *triggers = upsert->writer.source_triggers;
    struct sql_context *cx = node->ex->cx;
    struct arena *arena = &node->scratch.arena;
    struct vector *values = arena_array(arena, struct vector, MAX(plan->value_count, 1U));
    for (unsigned i = 0; i < plan->value_count; i++) {
        TRY(upsert__load_read(&upsert->writer, node, plan->values[i], both));
        TRY(px__eval(node->ex, plan->values[i], both, arena, &values[i]));
    }
    TRY(triggers__hold_old(&upsert->writer, cx, TRIGGER_UPDATE));
    if (triggers != NULL) {
        TRY(triggers__next_row(triggers, cx, TRIGGER_UPDATE, &upsert->writer));
        triggers__identify_old(triggers, locked);
    }
    for (unsigned i = 0; i < plan->value_count; i++) {
        row_writer__set(&upsert->writer, plan->column_nos[i], &values[i], 0);
    }
    return triggers == NULL ? STATUS_OK
                            : triggers__before_row(triggers, cx, TRIGGER_UPDATE,
                                                   &upsert->writer, changed_out);
}

/* SET over both rows; *changed_out false: WHERE did not want it. */
static enum status
update_existing(struct upsert *upsert, struct node *node, const struct row_writer *new,
                struct row_version read, const struct change_result *locked,
                struct csn rows_csn, bool *changed_out)
{
    const struct plan_conflict *plan = upsert->plan;
    struct execution *ex = node->ex;
    struct sql_context *cx = ex->cx;
    struct arena *arena = &node->scratch.arena;
    struct batch both;
    struct slice existing = arena_copy(arena, buf_slice(&upsert->existing)), tuple;
    const struct table_def *table = new->target->table;
    TRY(load_existing(upsert, node, table->id, existing, rows_csn));
    join_rows(&upsert->writer, new, arena, &both);
    TRY(upsert__load_read(&upsert->writer, node, plan->where, &both));
    TRY(px__holds(ex, plan->where, &both, arena, changed_out));
    TRY(*changed_out ? assign(upsert, node, &both, locked, changed_out) : STATUS_OK);
    if (!*changed_out) {
        return STATUS_OK;
    }
    TRY(row_writer__encode(&upsert->writer, cx, &tuple));
    struct change_result result = {0};
    const struct csn own = look_at(cx->txn, rows_csn);
    enum status status =
        table_update(cx->txn, table->id, read, tuple, &upsert->existing, &result, cx->diag);
    if (status == STATUS_OK) {
        status = key_events__updated(cx, table, read.row, existing, tuple, &result);
    }
    look_at(cx->txn, own);
    *changed_out = result.outcome == ROW_DONE;
    upsert->writer.target->ctid = ctid_of_result(&result);
    return status == STATUS_OK
               ? STATUS_OK
               : row_writer__refused(upsert->writer.target, cx, &result, status);
}

struct input_values {
    struct arena *arena;
    const struct vector *vectors;
};

/* expr_replace_fn */
static struct expr *
fill_input(void *arg, const struct expr *expr, unsigned depth)
{
    UNUSED(depth);
    const struct input_values *values = arg;
    if (expr->kind != EXPR_PARAM) {
        return NULL;
    }
    struct expr *constant = arena_new(values->arena, struct expr);
    *constant = (struct expr){.kind = EXPR_CONST, .type = expr->type, .typmod = expr->typmod};
    vector_get(&values->vectors[expr->param_no - 1], 0, &constant->constant);
    return constant;
}

/* Leaves out the partial indexes that the target's WHERE does not imply in this run. */
static enum status
choose_arbiters(const struct plan_conflict *plan, struct node *node,
                const struct object_id **arbiters_io, unsigned *count_out)
{
    struct arena *arena = &node->scratch.arena;
    struct vector *vectors = arena_array(arena, struct vector, plan->input_count + 1);
    struct object_id *chosen = arena_array(arena, struct object_id, plan->arbiter_count);
    const struct batch one_row = {.row_count = 1};
    TRY(px__eval_all(node->ex, plan->inputs, plan->input_count, false, &one_row, arena,
                     vectors));
    struct input_values values = {arena, vectors};
    const struct expr *given =
        expr_copy(&(struct tree_copy){arena, fill_input, &values}, plan->predicate, 0);
    *count_out = 0;
    for (unsigned i = 0; i < plan->arbiter_count; i++) {
        if (plan->conditions[i] == NULL || expr_is_implied(plan->conditions[i], &given, 1)) {
            chosen[(*count_out)++] = (*arbiters_io)[i];
        }
    }
    *arbiters_io = chosen;
    return *count_out > 0 ? STATUS_OK : conflict_lacks_arbiter(node->ex->cx->diag);
}

enum status
upsert__row(struct upsert *upsert, struct node *node, struct row_writer *writer,
            struct row_writer **row_out)
{
    const struct plan_conflict *plan = upsert->plan;
    struct sql_context *cx = node->ex->cx;
    struct slice tuple;
    *row_out = NULL;
    TRY(row_writer__encode(writer, cx, &tuple));
    struct row_writer *target = writer->target;
    const struct object_id *arbiters = plan->arbiters;
    TRY(target == writer ? STATUS_OK : partition_router__arbiters(target, plan, &arbiters));
    unsigned count = plan->arbiter_count;
    TRY(plan->predicate == NULL ? STATUS_OK : choose_arbiters(plan, node, &arbiters, &count));
    const struct csn rows_csn =
        target != writer && txn_isolation(cx->txn) == ISOLATION_READ_COMMITTED
            ? txn_newest_snapshot(cx->txn).csn
            : txn_snapshot_csn(cx->txn);
    for (;;) {
        struct change_result result;
        enum status status = table_insert_or_find(cx->txn, target->table->id, tuple, arbiters,
                                                  count, &result, cx->diag);
        if (status != STATUS_OK) {
            return row_writer__refused(target, cx, &result, status);
        }
        if (result.outcome == ROW_DONE) {
            *row_out = writer;
            target->ctid = ctid_of_result(&result);
            TRY(row_writer__try_indexes(target, cx));
            return key_events__inserted(cx, target->table, result.row, tuple);
        }
        if (!plan->updates) {
            return check_visible(cx, &result);
        }
        struct change_result locked = {.outcome = ROW_GONE};
        bool changed = false;
        const struct csn own = look_at(cx->txn, rows_csn);
        status = lock_existing(upsert, node, target->table->id, &result, &locked);
        look_at(cx->txn, own);
        TRY(status);
        if (locked.outcome == ROW_DONE) {
            TRY(update_existing(upsert, node, writer, version_found(&result), &locked, rows_csn,
                                &changed));
            *row_out = changed ? &upsert->writer : NULL;
            return STATUS_OK;
        }
        TRY(txn_check(cx->txn, cx->diag));
    }
}
