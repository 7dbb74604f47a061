/* insert.c: INSERT, and rows for COPY. SPDX-License-Identifier: Apache-2.0 */
#include "sql/bind/bind.h"
#include "sql/bind/stored.h"
#include "sql/exec/key_events.h"
#include "sql/exec/returning.h"
#include "sql/exec/system_columns.h"
#include "sql/exec/triggers.h"
#include "storage/txn/txn_id.h"

#include <stdlib.h>

struct insert_node {
    struct node node;
    struct row_writer writer;
    struct row_batch rows; /* unless ON CONFLICT */
    struct returning returning;
    bool changed;
    struct vector *columns; /* of the new rows, by column_no */
    struct upsert upsert;   /* ON CONFLICT */
};

static enum status
insert_open(struct node *node)
{
    struct insert_node *insert = (struct insert_node *)node;
    const struct table_def *table = node->plan->modify.table;
    row_writer__init(&insert->writer, table, &node->ex->arena);
    insert->writer.is_given = node->plan->modify.is_given;
    insert->writer.proposes = node->plan->modify.conflict != NULL;
    row_writer__set_checks(&insert->writer, node->ex, node->plan->modify.checks,
                           node->plan->modify.check_count);
    row_batch__init(&insert->rows, &insert->writer);
    returning__init(&insert->returning, node);
    insert->columns =
        arena_array(&node->ex->arena, struct vector, MAX(table->column_count, 1U));
    TRY(node->plan->modify.conflict != NULL ? upsert__init(&insert->upsert, node) : STATUS_OK);
    return triggers__open(node->ex->cx, table, node->plan->modify.is_assigned,
                          &insert->writer.triggers);
}

static void
insert_close(struct node *node)
{
    struct insert_node *insert = (struct insert_node *)node;
    row_batch__deinit(&insert->rows);
    row_writer__deinit(&insert->writer);
    upsert__deinit(&insert->upsert);
    returning__deinit(&insert->returning);
}

static void
insert_restart(struct node *node)
{
    struct insert_node *insert = (struct insert_node *)node;
    exec__restart(node->left);
    insert->changed = false;
    returning__restart(&insert->returning);
}

static enum status
eval_columns(struct insert_node *insert, const struct batch *in)
{
    struct node *node = &insert->node;
    const struct table_def *table = node->plan->modify.table;
    for (unsigned i = 0; i < table->column_count; i++) {
        const struct type *info = table->columns[i].type;
        if (node->plan->modify.values[i] == NULL) {
            vector_set_constant(&insert->columns[i], info == NULL ? TYPE_TEXT : info,
                                &(struct value){.is_null = true}, &node->scratch.arena);
        }
    }
    return px__eval_all(node->ex, node->plan->modify.values, table->column_count,
                        node->plan->modify.by_row, in, &node->scratch.arena, insert->columns);
}

/* These take a writer that has its target. */
/* *goes_on_out false: a trigger leaves out the row that the writer holds. */
static enum status
fire_before(struct row_writer *writer, struct sql_context *cx, bool *goes_on_out)
{
    struct triggers *triggers = writer->target->triggers;
    TRY(triggers__next_row(triggers, cx, TRIGGER_INSERT, NULL));
    return triggers__before_row(triggers, cx, TRIGGER_INSERT, writer, goes_on_out);
}

static enum status
fire_after(struct row_writer *writer, struct sql_context *cx)
{
    struct triggers *triggers = writer->target->triggers;
    enum trigger_type event = writer->updates ? TRIGGER_UPDATE : TRIGGER_INSERT;
    return triggers == NULL ? STATUS_OK : triggers__after_row(triggers, cx, event, writer);
}

static enum status
capture(const struct row_writer *writer, struct sql_context *cx)
{
    enum trigger_type event = writer->updates ? TRIGGER_UPDATE : TRIGGER_INSERT;
    return writer->triggers == NULL ? STATUS_OK : triggers__capture(writer, cx, event, true);
}

/* Then the row is written alone: after those before it, and before the next one is made. */
static bool
has_row_triggers(const struct row_writer *writer)
{
    return writer->target->triggers != NULL &&
           table_has_trigger(writer->target->table, TRIGGER_ROW);
}

static enum status
insert_row(struct row_writer *writer, struct sql_context *cx)
{
    struct slice tuple;
    struct change_result result = {0};
    TRY(row_writer__encode(writer, cx, &tuple));
    writer = writer->target;
    enum status status = table_insert(cx->txn, writer->table->id, tuple, &result, cx->diag);
    writer->ctid = ctid_of_result(&result);
    return status == STATUS_OK ? key_events__inserted(cx, writer->table, result.row, tuple)
                               : row_writer__refused(writer, cx, &result, status);
}

/* A row that fails its own checks is an error only if none before it is refused. */
static enum status
check_those_before(struct insert_node *insert, enum status status)
{
    struct sql_context *cx = insert->node.ex->cx;
    struct diag own = *cx->diag;
    diag_clear(cx->diag);
    TRY(row_batch__flush(&insert->rows, cx));
    *cx->diag = own;
    return status;
}

/* The row that `insert->writer` holds, with others. */
static enum status
insert_batched(struct insert_node *insert)
{
    struct sql_context *cx = insert->node.ex->cx;
    struct slice tuple;
    enum status status = row_writer__encode(&insert->writer, cx, &tuple);
    if (status != STATUS_OK) {
        return check_those_before(insert, status);
    }
    if (row_batch__is_full(&insert->rows) || insert->rows.writer != insert->writer.target) {
        TRY(row_batch__switch(&insert->rows, cx, insert->writer.target));
    }
    return row_batch__add(&insert->rows, cx, tuple);
}

/* In PostgreSQL, the xmax of a row that ON CONFLICT has updated shows the lock on it. */
static void
add_system_columns(struct node *node, const struct row_writer *writer, struct batch *row)
{
    const struct txn *txn = node->ex->cx->txn;
    struct arena *arena = &node->scratch.arena;
    struct vector *column = &row->columns[row->column_count];
    vector_set_constant(column++, TYPE_OID, &(struct value){.u32 = writer->target->table->id.v},
                        arena);
    vector__set_ctid(column++, writer->target->ctid, arena);
    vector__set_xid(column++, xmin_of_writer(txn_writer(txn)), arena);
    vector__set_xid(column,
                    !writer->updates       ? 0
                    : txn_writer(txn) != 0 ? txn_writer(txn)
                                           : (uint32_t)txn_id(txn),
                    arena);
    row->column_count += SYSTEM_COLUMN_COUNT;
}

/* RETURNING of what a writer holds. */
static enum status
return_row(struct insert_node *insert, const struct row_writer *writer)
{
    struct node *node = &insert->node;
    if (node->plan->column_count == 0) {
        return STATUS_OK;
    }
    struct batch row;
    row_writer__lend(writer, &node->scratch.arena, &row);
    for (unsigned i = 0; writer->is_upsert && i < node->plan->column_count; i++) {
        TRY(upsert__load_read(writer, node, node->plan->modify.returning[i], &row));
    }
    if (node->plan->modify.system_columns != 0) {
        add_system_columns(node, writer, &row);
    }
    return returning__add(&insert->returning, node, &row);
}

/* The row that `insert->writer` holds, ON CONFLICT; RETURNING is of the rows that were changed.
 * */
static enum status
insert_or_update(struct insert_node *insert)
{
    struct node *node = &insert->node;
    struct row_writer *changed = NULL;
    TRY(upsert__row(&insert->upsert, node, &insert->writer, &changed));
    if (changed == NULL) {
        return STATUS_OK;
    }
    node->ex->changed++;
    TRY(capture(changed, node->ex->cx));
    TRY(fire_after(changed, node->ex->cx));
    TRY(row_writer__check_views(changed, node->ex->cx));
    return return_row(insert, changed);
}

static enum status
insert_batch(struct insert_node *insert, const struct batch *in)
{
    struct node *node = &insert->node;
    struct execution *ex = node->ex;
    const struct table_def *table = node->plan->modify.table;
    bool by_row = node->plan->column_count > 0 &&
                  (table->triggers != NULL || row_writer__generates(&insert->writer) ||
                   table->partitioning != NULL || node->plan->modify.system_columns != 0);
    bool is_alone = in->row_count == 1 || (node->plan->modify.system_columns &
                                           system_column_bit(COLUMN_NO_CTID)) != 0;
    scratch__reset(&node->scratch);
    TRY(eval_columns(insert, in));
    for (unsigned row = 0; row < in->row_count; row++) {
        for (unsigned c = 0; c < table->column_count; c++) {
            row_writer__set(&insert->writer, c, &insert->columns[c], row);
        }
        enum status status = table->partitioning == NULL
                                 ? STATUS_OK
                                 : row_writer__route(&insert->writer, ex->cx);
        TRY(status == STATUS_OK ? STATUS_OK : check_those_before(insert, status));
        bool fires = has_row_triggers(&insert->writer), goes_on = true;
        if (fires) {
            TRY(row_batch__flush(&insert->rows, ex->cx));
            TRY(fire_before(&insert->writer, ex->cx, &goes_on));
        }
        if (!goes_on) {
            continue;
        }
        if (node->plan->modify.conflict != NULL) {
            TRY(insert_or_update(insert));
            continue;
        }
        TRY(is_alone || fires ? insert_row(&insert->writer, ex->cx) : insert_batched(insert));
        TRY(capture(&insert->writer, ex->cx));
        TRY(fires ? fire_after(&insert->writer, ex->cx) : STATUS_OK);
        TRY(row_writer__check_views(&insert->writer, ex->cx));
        ex->changed++;
        if (by_row) {
            TRY(return_row(insert, &insert->writer));
        }
    }
    if (node->plan->modify.conflict != NULL) {
        return STATUS_OK;
    }
    TRY(row_batch__flush(&insert->rows, ex->cx));
    if (by_row) {
        return STATUS_OK;
    }
    struct batch rows = {.row_count = in->row_count,
                         .column_count = table->column_count,
                         .columns = insert->columns};
    return returning__add(&insert->returning, node, &rows);
}

enum status
insert__row(struct node *node, const struct batch *row)
{
    return insert_batch((struct insert_node *)node, row);
}

static enum status
insert_next(struct node *node, struct batch **batch_out)
{
    struct insert_node *insert = (struct insert_node *)node;
    struct triggers *triggers = insert->writer.triggers;
    const struct plan_conflict *conflict = node->plan->modify.conflict;
    unsigned events =
        TRIGGER_INSERT | (conflict != NULL && conflict->updates ? TRIGGER_UPDATE : 0);
    TRY(insert->changed ? STATUS_OK : triggers__begin(triggers, node->ex->cx, events));
    while (!insert->changed && !returning__is_due(&insert->returning, node)) {
        struct batch *in;
        TRY(exec__next(node->left, &in));
        if (in == NULL) {
            insert->changed = true;
            TRY(triggers__end(triggers, node->ex->cx, events));
            break;
        }
        TRY(txn_check(node->ex->cx->txn, node->ex->cx->diag));
        TRY(insert_batch(insert, in));
    }
    TRY(returning__next(&insert->returning, node, batch_out));
    return STATUS_OK;
}

const struct node_ops exec__insert_ops = {.size = sizeof(struct insert_node),
                                          .open = insert_open,
                                          .restart = insert_restart,
                                          .next = insert_next,
                                          .close = insert_close};

/* ---- COPY ---- */

struct default_value {
    unsigned column_no;
    struct px *px;
    struct value value; /* of a constant */
};

struct row_inserter {
    struct sql_context *cx;
    struct execution *ex; /* of defaults and checks */
    struct row_writer writer;
    struct row_batch rows;
    struct arena arena;
    struct scratch scratch;
    bool *given;
    unsigned default_count;
    struct default_value *defaults;
    unsigned check_count;
    struct plan_check *checks;
    struct px *where;       /* NULL: all rows are taken */
    bool by_row;            /* a call in a default or in WHERE may read the rows before */
    uint64_t flushed_count; /* rows before those in `rows`, also those that were left out */
};

static enum status
bind_defaults(struct row_inserter *inserter, struct expr *all)
{
    struct sql_context *cx = inserter->cx;
    const struct table_def *table = inserter->writer.table;
    inserter->defaults =
        arena_array(&inserter->arena, struct default_value, MAX(table->column_count, 1U));
    for (unsigned i = 0; i < table->column_count; i++) {
        const struct column_def *column = &table->columns[i];
        if (inserter->given[i] || column->dropped || column->generated ||
            !column_has_default(column)) {
            continue;
        }
        TRY(stored_bind_default(cx, column, &all->args[all->arg_count++]));
        inserter->defaults[inserter->default_count++].column_no = i;
    }
    return STATUS_OK;
}

/* Defaults and CHECK constraints are planned into one plan, for their functions' states. */
static enum status
plan_expressions(struct row_inserter *inserter, struct expr *where, struct px_scope *scope)
{
    struct sql_context *cx = inserter->cx;
    const struct table_def *table = inserter->writer.table;
    struct row_check *checks = NULL;
    struct expr *all = arena_new(cx->arena, struct expr);
    *all = (struct expr){.kind = EXPR_COALESCE, .type = TYPE_TEXT, .typmod = -1};
    all->args =
        arena_array(cx->arena, struct expr *,
                    3 * table->column_count + table->constraint_count + table->index_count + 1);
    TRY(bind_defaults(inserter, all));
    struct row_check *stored = NULL;
    unsigned stored_count = 0;
    TRY(stored_bind_checks(cx, table, &stored, &stored_count));
    checks = arena_array(cx->arena, struct row_check, table->column_count + stored_count + 1);
    TRY(stored_bind_domains(cx, table, inserter->given, checks, &inserter->check_count));
    memcpy(checks + inserter->check_count, stored, stored_count * sizeof(*checks));
    inserter->check_count += stored_count;
    for (unsigned i = 0; i < inserter->check_count; i++) {
        all->args[all->arg_count++] = checks[i].condition;
    }
    if (where != NULL) {
        all->args[all->arg_count++] = where;
    }
    TRY(plan_over_row(cx, table, all, scope));
    inserter->where = where == NULL ? NULL : scope->px->args[all->arg_count - 1];
    inserter->by_row = inserter->where != NULL && inserter->where->is_ordered;
    for (unsigned i = 0; i < inserter->default_count; i++) {
        inserter->defaults[i].px = scope->px->args[i];
        inserter->by_row |= scope->px->args[i]->is_ordered;
    }
    inserter->checks =
        arena_array(&inserter->arena, struct plan_check, MAX(inserter->check_count, 1U));
    for (unsigned i = 0; i < inserter->check_count; i++) {
        inserter->checks[i] =
            (struct plan_check){.constraint = checks[i].constraint,
                                .column_no = checks[i].column_no,
                                .condition = scope->px->args[inserter->default_count + i]};
    }
    return STATUS_OK;
}

enum status
row_inserter_open(struct sql_context *cx, const struct table_def *table, const bool *given,
                  struct expr *where, struct row_inserter **inserter_out)
{
    *inserter_out = NULL;
    TRY(table_lock(cx->txn, table->id, TABLE_LOCK_ROW_EXCLUSIVE, LOCK_WAIT, cx->diag));
    struct row_inserter *inserter = calloc(1, sizeof(*inserter));
    ASSERT(inserter != NULL);
    inserter->cx = cx;
    arena_init(&inserter->arena);
    row_writer__init(&inserter->writer, table, &inserter->arena);
    row_batch__init(&inserter->rows, &inserter->writer);
    inserter->given = arena_array(&inserter->arena, bool, MAX(table->column_count, 1U));
    memcpy(inserter->given, given, table->column_count * sizeof(*given));
    inserter->writer.is_given = inserter->given;
    struct px_scope scope;
    enum status status = plan_expressions(inserter, where, &scope);
    if (status != STATUS_OK) {
        row_inserter_close(inserter);
        return status;
    }
    inserter->ex = execution__make(cx, scope.plan);
    row_writer__set_checks(&inserter->writer, inserter->ex, inserter->checks,
                           inserter->check_count);
    *inserter_out = inserter;
    TRY(triggers__open(cx, table, NULL, &inserter->writer.triggers));
    return triggers__begin(inserter->writer.triggers, cx, TRIGGER_INSERT);
}

/* Rows before one that is left out are inserted first, so that a batch has consecutive rows. */
static enum status
apply_where(struct row_inserter *inserter, bool *taken_out)
{
    struct arena *arena = &inserter->scratch.arena;
    struct batch row;
    uint16_t kept;
    unsigned count;
    row_writer__lend(&inserter->writer, arena, &row);
    TRY(px__select(inserter->ex, inserter->where, &row, arena, &kept, &count));
    *taken_out = count > 0;
    if (count == 0) {
        TRY(row_inserter_flush(inserter));
        inserter->flushed_count++;
    }
    return STATUS_OK;
}

/* In the row before, a trigger may have set columns that are not given and have no default. */
static void
set_given(struct row_inserter *inserter, const struct value *values)
{
    static const struct value null = {.is_null = true};
    struct row_writer *writer = &inserter->writer;
    for (unsigned i = 0; i < writer->table->column_count; i++) {
        if (inserter->given[i]) {
            row_writer__set_value(writer, i, &values[i]);
        } else if (writer->target->triggers != NULL && !writer->table->columns[i].dropped) {
            row_writer__set_value(writer, i, &null);
        }
    }
}

enum status
row_inserter_insert(struct row_inserter *inserter, const struct value *values, bool *taken_out)
{
    struct sql_context *cx = inserter->cx;
    if (row_batch__is_full(&inserter->rows)) {
        TRY(row_inserter_flush(inserter));
    }
    set_given(inserter, values);
    if (inserter->default_count > 0 || inserter->where != NULL) {
        scratch__reset(&inserter->scratch);
    }
    for (unsigned i = 0; i < inserter->default_count; i++) {
        struct default_value *one = &inserter->defaults[i];
        TRY(px__value(inserter->ex, one->px, &inserter->scratch.arena, &one->value));
        row_writer__set_value(&inserter->writer, one->column_no, &one->value);
    }
    struct slice tuple;
    inserter->rows.failed = inserter->rows.count;
    *taken_out = true;
    if (inserter->where != NULL) {
        TRY(apply_where(inserter, taken_out));
    }
    if (*taken_out && inserter->writer.table->kind == RELATION_VIEW) {
        bool ignored; /* the row counts whatever its INSTEAD OF triggers return */
        TRY(fire_before(&inserter->writer, cx, &ignored));
        inserter->flushed_count++;
        return STATUS_OK;
    }
    TRY(*taken_out ? row_writer__route(&inserter->writer, cx) : STATUS_OK);
    bool fires = *taken_out && has_row_triggers(&inserter->writer);
    if (fires) {
        TRY(row_inserter_flush(inserter));
        inserter->rows.failed = 0;
        TRY(fire_before(&inserter->writer, cx, taken_out));
        inserter->flushed_count += !*taken_out;
    }
    if (!*taken_out) {
        return STATUS_OK;
    }
    TRY(row_writer__encode(&inserter->writer, cx, &tuple));
    if (inserter->rows.writer != inserter->writer.target) {
        TRY(row_inserter_flush(inserter));
        TRY(row_batch__switch(&inserter->rows, cx, inserter->writer.target));
    }
    uint64_t before = inserter->rows.count;
    TRY(row_batch__add(&inserter->rows, cx, tuple));
    if (inserter->rows.count == 0) { /* it had long values */
        inserter->flushed_count += before + 1;
    }
    TRY(capture(&inserter->writer, cx));
    TRY(inserter->by_row || fires ? row_inserter_flush(inserter) : STATUS_OK);
    return fires ? fire_after(&inserter->writer, cx) : STATUS_OK;
}

enum status
row_inserter_finish(struct row_inserter *inserter)
{
    return triggers__end(inserter->writer.triggers, inserter->cx, TRIGGER_INSERT);
}

enum status
row_inserter_flush(struct row_inserter *inserter)
{
    struct sql_context *cx = inserter->cx;
    unsigned count = inserter->rows.count;
    TRY(txn_check(cx->txn, cx->diag));
    TRY(row_batch__flush(&inserter->rows, cx));
    inserter->flushed_count += count;
    return STATUS_OK;
}

uint64_t
row_inserter_refused(const struct row_inserter *inserter)
{
    return inserter->flushed_count + inserter->rows.failed;
}

void
row_inserter_close(struct row_inserter *inserter)
{
    if (inserter == NULL) {
        return;
    }
    row_batch__deinit(&inserter->rows);
    row_writer__deinit(&inserter->writer);
    execution_close(inserter->ex);
    scratch__deinit(&inserter->scratch);
    arena_deinit(&inserter->arena);
    free(inserter);
}
