/* triggers.c: see triggers.h. SPDX-License-Identifier: Apache-2.0 */
#include "sql/exec/triggers.h"
#include "sql/bind/stored.h"
#include "sql/catalog/partition/partition.h"
#include "sql/catalog/rows/stored_value.h"
#include "sql/exec/key_events.h"
#include "sql/exec/partition_route.h"
#include "sql/exec/record_log.h"
#include "sql/exec/system_columns.h"
#include "sql/exec/trigger_queue.h"
#include "sql/func/func_session.h"
#include "storage/txn/txn_id.h"

#include <stdlib.h>

/* PostgreSQL enforces foreign keys by triggers whose names begin like this. */
#define KEY_TRIGGER_NAME "RI_ConstraintTrigger_"
#define EVENTS (TRIGGER_INSERT | TRIGGER_DELETE | TRIGGER_UPDATE | TRIGGER_TRUNCATE)

struct armed_trigger {
    const struct trigger_def *def;
    unsigned type;        /* without TRIGGER_UPDATE if no column of UPDATE OF is set */
    struct px *condition; /* over OLD and NEW, side by side; NULL: none, or not planned yet */
    struct execution *ex; /* of the condition */
};

/* ---- opening ---- */

/* A generated column is set with those that it reads, and by any BEFORE ROW trigger. */
static enum status
is_set(struct sql_context *cx, const struct table_def *table, const bool *is_assigned,
       unsigned no, bool *is_set_out)
{
    struct expr *expr;
    struct stored_expr reads;
    *is_set_out = is_assigned[no];
    if (*is_set_out || !table->columns[no].generated) {
        return STATUS_OK;
    }
    *is_set_out = table_has_trigger(table, TRIGGER_ROW | TRIGGER_BEFORE | TRIGGER_UPDATE);
    TRY(stored_bind(cx, table->columns[no].default_sql, table, &expr));
    stored_find_columns(cx->arena, expr, table, &reads);
    for (unsigned i = 0; i < reads.column_count; i++) {
        *is_set_out |= is_assigned[reads.attributes[i] - 1];
    }
    return STATUS_OK;
}

enum status
triggers__open(struct sql_context *cx, const struct table_def *table, const bool *is_assigned,
               struct triggers **triggers_out)
{
    unsigned count = 0;
    *triggers_out = NULL;
    for (const struct trigger_def *one = table->triggers; one != NULL; one = one->next) {
        count++;
    }
    if (count == 0) {
        return STATUS_OK;
    }
    struct triggers *t = *triggers_out = calloc(1, sizeof(*t));
    ASSERT(t != NULL);
    t->table = table;
    arena_init(&t->arena);
    t->armed = arena_array(&t->arena, struct armed_trigger, count);
    for (const struct trigger_def *one = table->triggers; one != NULL; one = one->next) {
        bool matches = one->column_count == 0;
        for (unsigned i = 0; is_assigned != NULL && !matches && i < one->column_count; i++) {
            TRY(is_set(cx, table, is_assigned, one->columns[i] - 1U, &matches));
        }
        t->armed[t->count++] = (struct armed_trigger){
            .def = one, .type = matches ? one->type : one->type & ~(unsigned)TRIGGER_UPDATE};
        for (unsigned side = 0; one->mode != TRIGGER_DISABLED && side < TRANSITION_SIDES;
             side++) {
            t->captured[side] |= one->transitions[side] != NULL ? one->type & EVENTS : 0;
        }
    }
    return STATUS_OK;
}

enum status
triggers__open_below(struct sql_context *cx, struct row_writer *below)
{
    const struct row_writer *writer = below->routed_from;
    const struct table_def *partition = below->table;
    if (partition->triggers == NULL) {
        return STATUS_OK;
    }
    const uint16_t *columns = partition_column_map(partition, writer->table, cx->arena);
    bool *is_assigned = arena_array(cx->arena, bool, partition->column_count + 1);
    for (unsigned i = 0; writer->is_assigned != NULL && i < partition->column_count; i++) {
        is_assigned[i] = columns[i] != COLUMN_ABSENT && writer->is_assigned[columns[i]];
    }
    TRY(triggers__open(cx, partition, is_assigned, &below->triggers));
    below->triggers->columns = columns;
    below->triggers->own = below;
    return STATUS_OK;
}

void
triggers__close(struct triggers *t)
{
    if (t == NULL) {
        return;
    }
    for (unsigned i = 0; i < t->count; i++) {
        execution_close(t->armed[i].ex);
    }
    buf_deinit(&t->held[TRANSITION_OLD]);
    buf_deinit(&t->held[TRANSITION_NEW]);
    scratch__deinit(&t->held_scratch);
    scratch__deinit(&t->scratch);
    arena_deinit(&t->arena);
    free(t);
}

/* ---- long values ---- */

static bool
is_unloaded(const struct triggers *t, unsigned no)
{
    return t->unloaded != NULL && t->unloaded[no].form != COLUMN_PLAIN;
}

static enum status
load_column(struct triggers *t, struct sql_context *cx, unsigned no)
{
    if (!is_unloaded(t, no)) {
        return STATUS_OK;
    }
    const struct column_def *column = &t->table->columns[no];
    TRY(stored_value_load(cx, t->table->id, &t->unloaded[no], &t->scratch.arena));
    value_from_column(column->type, &t->unloaded[no], &t->old[no]);
    if (t->new != NULL && !column->generated) {
        t->new[no] = t->old[no];
    }
    return STATUS_OK;
}

static enum status
load_all(struct triggers *t, struct sql_context *cx)
{
    for (unsigned i = 0; t->unloaded != NULL && i < t->table->column_count; i++) {
        TRY(load_column(t, cx, i));
    }
    t->unloaded = NULL;
    return STATUS_OK;
}

enum status
triggers_load_fields(struct triggers *t, struct sql_context *cx, const char *const *names)
{
    const struct column_def *columns = t->table->columns;
    for (; names != NULL && *names != NULL; names++) {
        unsigned no = 0;
        while (no < t->table->column_count &&
               (columns[no].dropped || strcmp(columns[no].name, *names) != 0)) {
            no++;
        }
        TRY(no < t->table->column_count ? load_column(t, cx, no) : load_all(t, cx));
    }
    return names == NULL ? load_all(t, cx) : STATUS_OK;
}

/* ---- which fire ---- */

static bool
is_due(const struct armed_trigger *armed, const struct sql_context *cx, unsigned type)
{
    enum trigger_mode mode = armed->def->mode;
    return (armed->type & (type | TRIGGER_ROW | TRIGGER_BEFORE | TRIGGER_INSTEAD)) == type &&
           (mode == TRIGGER_ALWAYS ||
            mode == (sql_acts_as_replica(cx) ? TRIGGER_ON_REPLICA : TRIGGER_ON_ORIGIN));
}

bool
triggers__fire(const struct triggers *t, const struct sql_context *cx, unsigned type)
{
    bool fires = false;
    for (unsigned i = 0; !fires && i < t->count; i++) {
        fires = is_due(&t->armed[i], cx, type);
    }
    return fires;
}

static enum status
plan_condition(struct triggers *t, const struct sql_context *cx, struct armed_trigger *armed)
{
    struct sql_context lasting = *cx;
    struct query *query;
    struct px_scope scope;
    lasting.arena = &t->arena;
    TRY(stored_bind_condition(&lasting, armed->def->condition, &query));
    TRY(plan_over_two_rows(&lasting, t->table, query->where, &scope));
    armed->condition = scope.px;
    armed->ex = execution__make(NULL, scope.plan);
    return STATUS_OK;
}

/* `no` counts the system columns of OLD, and then those of NEW. */
static struct vector
system_column(const struct triggers *t, unsigned no, struct arena *arena)
{
    const struct row_identity *row =
        no < SYSTEM_COLUMN_COUNT ? &t->old_identity : &t->new_identity;
    struct value *value = arena_new(arena, struct value);
    switch (COLUMN_NO_PARTITION + no % SYSTEM_COLUMN_COUNT) {
    case COLUMN_NO_CTID:
        value->i64 = row->ctid;
        return vector__borrow(TYPE_TID, value);
    case COLUMN_NO_XMIN:
        value->u32 = row->xmin;
        return vector__borrow(TYPE_XID, value);
    default:
        value->u32 = t->table->id.v;
        return vector__borrow(TYPE_OID, value);
    }
}

static enum status
test_condition(struct triggers *t, struct sql_context *cx, struct armed_trigger *armed,
               bool *holds_out)
{
    *holds_out = true;
    if (armed->def->condition == NULL) {
        return STATUS_OK;
    }
    TRY(armed->condition == NULL ? plan_condition(t, cx, armed) : STATUS_OK);
    struct arena *arena = &t->scratch.arena;
    unsigned count = t->table->column_count;
    const unsigned slot_count = 2 * (count + SYSTEM_COLUMN_COUNT);
    struct batch both = {.row_count = 1,
                         .column_count = slot_count,
                         .columns = arena_array(arena, struct vector, slot_count)};
    for (unsigned i = 0; i < armed->condition->slot_count; i++) {
        unsigned slot = armed->condition->slots[i], no = slot < count ? slot : slot - count;
        TRY(slot < 2 * count ? load_column(t, cx, no) : STATUS_OK);
        both.columns[slot] = slot >= 2 * count
                                 ? system_column(t, slot - 2 * count, arena)
                                 : vector__borrow(t->table->columns[no].type,
                                                  &(slot < count ? t->old : t->new)[no]);
    }
    execution__renew(armed->ex, cx);
    return px__holds(armed->ex, armed->condition, &both, arena, holds_out);
}

/* Makes the call that is due for the event in `type`. call_out->trigger is NULL if none is. */
static enum status
prepare_call(struct triggers *t, struct sql_context *cx, struct armed_trigger *armed,
             unsigned type, struct trigger_call *call_out)
{
    bool fires = is_due(armed, cx, type);
    TRY(fires ? test_condition(t, cx, armed, &fires) : STATUS_OK);
    *call_out = (struct trigger_call){.trigger = fires ? armed->def : NULL,
                                      .table = t->table,
                                      .event = type & EVENTS,
                                      .old = t->old,
                                      .new = t->new,
                                      .loader = t->unloaded != NULL ? t : NULL,
                                      .old_identity = t->old_identity,
                                      .new_identity = t->new_identity,
                                      .is_of_older_form = t->is_of_older_form,
                                      .arena = &t->scratch.arena};
    return STATUS_OK;
}

/* ---- statements ---- */

/* TRUNCATE has no queue: it calls its AFTER triggers itself, once all tables are empty. */
static enum status
fire_for_statement(struct triggers *t, struct sql_context *cx, unsigned type)
{
    scratch__reset(&t->scratch);
    t->old = t->new = NULL;
    t->unloaded = NULL;
    for (unsigned i = 0; i < t->count; i++) {
        struct trigger_call call;
        TRY(prepare_call(t, cx, &t->armed[i], type, &call));
        if (call.trigger != NULL) {
            TRY((type & (TRIGGER_BEFORE | TRIGGER_TRUNCATE)) != 0
                    ? cx->session_hooks->call_trigger(cx, &call)
                    : trigger_queue_add(cx, &call, key_events_end(cx->key_events)));
        }
    }
    return STATUS_OK;
}

static const enum trigger_type statement_order[] = {TRIGGER_INSERT, TRIGGER_UPDATE,
                                                    TRIGGER_DELETE};

enum status
triggers__begin(struct triggers *t, struct sql_context *cx, unsigned events)
{
    for (size_t i = 0; t != NULL && i < ARRAY_SIZE(statement_order); i++) {
        enum trigger_type event = statement_order[i];
        if ((events & event) != 0 && trigger_queue_begin(cx, t->table->id, event)) {
            TRY(fire_for_statement(t, cx, TRIGGER_BEFORE | event));
        }
    }
    return STATUS_OK;
}

enum status
triggers__end(struct triggers *t, struct sql_context *cx, unsigned events)
{
    for (size_t i = ARRAY_SIZE(statement_order); t != NULL && i > 0; i--) {
        enum trigger_type event = statement_order[i - 1];
        if ((events & event) != 0) {
            trigger_queue_cancel_statement(cx, t->table->id, event);
            TRY(fire_for_statement(t, cx, event));
        }
    }
    return STATUS_OK;
}

enum status
triggers_fire_truncate(struct sql_context *cx, const struct table_def *table, bool is_before)
{
    struct triggers *t;
    enum status status = triggers__open(cx, table, NULL, &t);
    if (status == STATUS_OK && t != NULL) {
        status = fire_for_statement(t, cx, TRIGGER_TRUNCATE | (is_before ? TRIGGER_BEFORE : 0));
    }
    triggers__close(t);
    return status;
}

/* ---- rows ---- */

/* The type of the triggers that run before a row is written, or in place of that. */
static unsigned
early_type(const struct triggers *t, enum trigger_type event)
{
    return TRIGGER_ROW | event |
           (t->table->kind == RELATION_VIEW ? TRIGGER_INSTEAD : TRIGGER_BEFORE);
}

static unsigned
column_in_writer(const struct triggers *t, unsigned no)
{
    return t->columns != NULL ? t->columns[no] : no;
}

/* Is it a column that only the child has? */
static bool
is_own_column(const struct triggers *t, unsigned no)
{
    return column_in_writer(t, no) == COLUMN_ABSENT;
}

static const struct column_value *
stored_column(const struct triggers *t, const struct row_writer *writer, unsigned no)
{
    return is_own_column(t, no) ? &t->own->values[no]
                                : &writer->values[column_in_writer(t, no)];
}

/* The columns that are long in `left_out` become NULL. It may be NULL itself. */
static enum status
read_values(const struct triggers *t, struct sql_context *cx, const struct row_writer *writer,
            const struct column_value *left_out, struct arena *arena, struct value **row_out)
{
    struct value *row = *row_out = arena_array(arena, struct value, t->table->column_count + 1);
    for (unsigned i = 0; i < t->table->column_count; i++) {
        row[i].is_null = true;
        const bool is_left_out = left_out != NULL && left_out[i].form != COLUMN_PLAIN;
        TRY(t->table->columns[i].dropped || is_left_out ? STATUS_OK
            : is_own_column(t, i)
                ? row_writer__value(t->own, cx, i, arena, &row[i])
                : row_writer__value(writer, cx, column_in_writer(t, i), arena, &row[i]));
    }
    return STATUS_OK;
}

static enum status
read_row(struct triggers *t, struct sql_context *cx, const struct row_writer *writer,
         struct value **row_out)
{
    return read_values(t, cx, writer, t->unloaded, &t->scratch.arena, row_out);
}

/* A domain might refuse the NULL that stands for a value, so its values are always loaded. */
static enum status
read_old(struct triggers *t, struct sql_context *cx, const struct row_writer *old)
{
    const unsigned count = t->table->column_count;
    for (unsigned i = 0; i < count; i++) {
        const struct column_def *column = &t->table->columns[i];
        if (column->dropped || stored_column(t, old, i)->form == COLUMN_PLAIN ||
            type_without_domain(column->type) != column->type) {
            continue;
        }
        if (t->unloaded == NULL) {
            t->unloaded = arena_array(&t->scratch.arena, struct column_value, count);
        }
        t->unloaded[i] = *stored_column(t, old, i);
    }
    return read_row(t, cx, old, &t->old);
}

/* Where the statement has set a column, the rows share no value. */
static enum status
read_new(struct triggers *t, struct sql_context *cx, const struct row_writer *new)
{
    for (unsigned i = 0; t->unloaded != NULL && i < t->table->column_count; i++) {
        if (is_unloaded(t, i) && stored_column(t, new, i)->form == COLUMN_PLAIN) {
            TRY(load_column(t, cx, i));
        }
    }
    return read_row(t, cx, new, &t->new);
}

enum status
triggers__next_row(struct triggers *t, struct sql_context *cx, enum trigger_type event,
                   const struct row_writer *old)
{
    scratch__reset(&t->scratch);
    t->old = t->new = NULL;
    t->unloaded = NULL;
    t->old_identity = t->new_identity = (struct row_identity){0};
    t->is_of_older_form = old != NULL && old->is_of_older_form;
    t->keys_size = key_events_end(cx->key_events);
    /* A row that moves to another partition is deleted here. */
    bool is_read =
        old != NULL && (t->columns != NULL || triggers__fire(t, cx, TRIGGER_ROW | event) ||
                        triggers__fire(t, cx, early_type(t, event)));
    return is_read ? read_old(t, cx, old) : STATUS_OK;
}

void
triggers__identify_old(struct triggers *t, const struct change_result *result)
{
    t->old_identity = (struct row_identity){tid_of_row(result->row.v, result->old_revision),
                                            xmin_of_writer(result->old_writer)};
}

/* A long value that the trigger has left alone stays in its stored form. What it has put into a
 * generated column is never stored. As in PostgreSQL, the next trigger of an INSERT sees it. */
static void
take_result(struct triggers *t, enum trigger_type event, struct value *row,
            struct row_writer *writer)
{
    for (unsigned i = 0; i < t->table->column_count; i++) {
        const struct column_def *column = &t->table->columns[i];
        if (column->dropped || column->generated || is_unloaded(t, i)) {
            row[i].is_null |= column->dropped || event != TRIGGER_INSERT;
        } else if (column->type->physical != PHYSICAL_BYTES || row[i].is_null ||
                   t->new[i].is_null || !slice_equal(row[i].bytes, t->new[i].bytes)) {
            const bool is_own = is_own_column(t, i);
            row_writer__set_value(is_own ? t->own : writer, is_own ? i : column_in_writer(t, i),
                                  &row[i]);
        }
    }
    t->new = row;
}

/* The partition of a new row is chosen before its triggers run. */
static enum status
check_stays(const struct triggers *t, struct sql_context *cx, const struct trigger_def *trigger,
            struct row_writer *writer)
{
    bool fits;
    TRY(partition_router__fits(writer->router, t->table, &fits));
    if (fits) {
        return STATUS_OK;
    }
    diag_fail(cx->diag, STATUS_UNSUPPORTED, SQLSTATE_FEATURE_NOT_SUPPORTED,
              "moving row to another partition during a BEFORE FOR EACH ROW trigger is not "
              "supported");
    diag_detail(cx->diag,
                "Before executing trigger \"%s\", the row was to be in partition \"%s.%s\".",
                trigger->name, t->table->schema_name, t->table->name);
    return STATUS_UNSUPPORTED;
}

static const uint8_t *
own_sources(struct triggers *t, const struct row_writer *writer)
{
    if (t->columns == NULL || writer->sources == NULL) {
        return writer->sources;
    }
    uint8_t *sources = arena_array(&t->scratch.arena, uint8_t, t->table->column_count + 1);
    for (unsigned i = 0; i < t->table->column_count; i++) {
        sources[i] = t->columns[i] == COLUMN_ABSENT ? SOURCE_SAME_COLUMN
                                                    : writer->sources[t->columns[i]];
    }
    return sources;
}

enum status
triggers__before_row(struct triggers *t, struct sql_context *cx, enum trigger_type event,
                     struct row_writer *new, bool *goes_on_out)
{
    unsigned type = early_type(t, event);
    *goes_on_out = true;
    t->new = NULL;
    if (new != NULL && triggers__fire(t, cx, type)) {
        TRY(read_new(t, cx, new));
        /* Generated columns are computed later, unless the row comes from another partition. */
        const bool has_moved = event == TRIGGER_INSERT && new->updates;
        for (unsigned i = 0; !has_moved && i < t->table->column_count; i++) {
            t->new[i].is_null |= t->table->columns[i].generated;
        }
    }
    for (unsigned i = 0; *goes_on_out && i < t->count; i++) {
        struct trigger_call call;
        TRY(prepare_call(t, cx, &t->armed[i], type, &call));
        if (call.trigger == NULL) {
            continue;
        }
        call.sources = event == TRIGGER_UPDATE && new != NULL ? own_sources(t, new) : NULL;
        TRY(cx->session_hooks->call_trigger(cx, &call));
        *goes_on_out = call.result != NULL;
        if (*goes_on_out && new != NULL) {
            take_result(t, event, call.result, new);
            TRY(event == TRIGGER_INSERT && call.trigger->parent.v != 0
                    ? check_stays(t, cx, call.trigger, new)
                    : STATUS_OK);
        }
    }
    return STATUS_OK;
}

enum status
triggers__after_row(struct triggers *t, struct sql_context *cx, enum trigger_type event,
                    const struct row_writer *new)
{
    if (!triggers__fire(t, cx, TRIGGER_ROW | event)) {
        return STATUS_OK;
    }
    t->new = NULL;
    TRY(load_all(t, cx));
    if (new != NULL) {
        TRY(read_row(t, cx, new, &t->new));
        t->new_identity =
            (struct row_identity){new->target->ctid, xmin_of_writer(txn_writer(cx->txn))};
    }
    for (unsigned i = 0; i < t->count; i++) {
        struct trigger_call call;
        TRY(prepare_call(t, cx, &t->armed[i], TRIGGER_ROW | event, &call));
        if (call.trigger != NULL) {
            bool precedes_keys = strcmp(call.trigger->name, KEY_TRIGGER_NAME) < 0;
            TRY(trigger_queue_add(
                cx, &call, precedes_keys ? t->keys_size : key_events_end(cx->key_events)));
        }
    }
    return STATUS_OK;
}

/* ---- transition tables ---- */

static enum status
hold_row(const struct row_writer *writer, struct sql_context *cx, enum transition_side side)
{
    struct triggers *t = writer->triggers;
    struct value *row;
    scratch__reset(&t->held_scratch);
    TRY(read_values(t, cx, writer, NULL, &t->held_scratch.arena, &row));
    buf_clear(&t->held[side]);
    record_encode_row(t->table, row, &t->held_scratch.arena, &t->held[side]);
    return STATUS_OK;
}

enum status
triggers__hold_old(const struct row_writer *writer, struct sql_context *cx,
                   enum trigger_type event)
{
    return writer->triggers != NULL && (writer->triggers->captured[TRANSITION_OLD] & event) != 0
               ? hold_row(writer, cx, TRANSITION_OLD)
               : STATUS_OK;
}

enum status
triggers__capture(const struct row_writer *writer, struct sql_context *cx,
                  enum trigger_type event, bool has_new)
{
    const struct triggers *t = writer->triggers;
    for (unsigned side = 0; t != NULL && side < TRANSITION_SIDES; side++) {
        if ((t->captured[side] & event) != 0 && (side == TRANSITION_OLD || has_new)) {
            TRY(side == TRANSITION_NEW ? hold_row(writer, cx, side) : STATUS_OK);
            TRY(trigger_queue_add_transition(cx, t->table->id, event, side,
                                             buf_slice(&t->held[side])));
        }
    }
    return STATUS_OK;
}
