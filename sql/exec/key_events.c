/* key_events.c: see key_events.h. SPDX-License-Identifier: Apache-2.0 */
#include "sql/exec/key_events.h"
#include "sql/catalog/objects/trigger.h"
#include "sql/catalog/partition/partition.h"
#include "sql/catalog/rows/stored_value.h"
#include "sql/exec/exec_internal.h"
#include "sql/exec/trigger_queue.h"
#include "storage/btree/same_value.h"
#include "storage/txn/outcomes.h"
#include "storage/txn/txn_id.h"

/* The key's columns; returns how many are NULL. `columns` are attribute numbers. */
static unsigned
take_key(const struct table_def *table, const uint16_t *columns, unsigned count,
         struct slice tuple, struct column_value *key)
{
    struct column_value all[TUPLE_COLUMNS_MAX];
    unsigned needed = 0, nulls = 0;
    for (unsigned i = 0; i < count; i++) {
        needed = MAX(needed, (unsigned)columns[i]);
    }
    table_decode_row(&table->storage, tuple, needed, all);
    for (unsigned i = 0; i < count; i++) {
        key[i] = all[columns[i] - 1];
        nulls += key[i].is_null;
    }
    return nulls;
}

/* A key that is referred to is kept and looked for: its values must be plain. */
static enum status
load_key(struct sql_context *cx, const struct table_def *table, struct column_value *key,
         unsigned count)
{
    for (unsigned i = 0; i < count; i++) {
        if (UNLIKELY(key[i].form == COLUMN_LENT)) {
            struct slice lent;
            memcpy(&lent, key[i].bytes.data, sizeof(lent));
            key[i] = (struct column_value){.bytes = lent};
        }
    }
    return stored_values_load(cx, table->id, key, count, cx->arena);
}

/* By their bytes: a change from 1.0 to 1.00 cascades, as in PostgreSQL. A value in another
 * stored form counts as changed, which only costs a look-up. */
static bool
same_key(const struct table_def *table, const uint16_t *columns, unsigned count,
         const struct column_value *a, const struct column_value *b)
{
    for (unsigned i = 0; i < count; i++) {
        const enum column_kind kind =
            a[i].form == COLUMN_PLAIN ? table->storage.kinds[columns[i] - 1] : COLUMN_BYTES;
        if (a[i].is_null != b[i].is_null ||
            (!a[i].is_null && (a[i].form != b[i].form ||
                               !column_bytes_are_same(kind, a[i].bytes, b[i].bytes)))) {
            return false;
        }
    }
    return true;
}

void
key_events_forget_pending(struct key_events *events)
{
    record_log_cut(&events->pending, 0);
    trigger_queue_delete(events->triggers);
    events->triggers = NULL;
}

void
key_events_deinit(struct key_events *events)
{
    trigger_queue_delete(events->triggers);
    record_log_deinit(&events->pending);
    buf_deinit(&events->keys);
}

enum status
key_event_write(struct record_log *log, struct sql_context *cx, const struct key_event *event,
                struct slice bytes)
{
    return record_log_add_parts(log, cx, slice_make(event, sizeof(*event)), bytes);
}

enum status
key_event_read(const struct record_log *log, struct sql_context *cx,
               struct record_reader *reader, struct key_event *event_out,
               struct slice *bytes_out)
{
    struct slice record;
    TRY(txn_check(cx->txn, cx->diag));
    TRY(record_log_read(log, cx, reader, &record));
    memcpy(event_out, record.data, sizeof(*event_out));
    *bytes_out = slice_make(record.data + sizeof(*event_out), record.size - sizeof(*event_out));
    return STATUS_OK;
}

enum key_action
key_event_action(const struct constraint_def *key, enum key_event_kind kind)
{
    return kind == KEY_ADDED     ? KEY_NO_ACTION
           : kind == KEY_DELETED ? key->on_delete
                                 : key->on_update;
}

/* Actions are never put off, nor is RESTRICT. */
static struct key_event
event_of(const struct constraint_def *key, struct object_id table, enum key_event_kind kind)
{
    const bool may_wait = key->deferrable && key_event_action(key, kind) == KEY_NO_ACTION;
    return (struct key_event){.constraint = key->id,
                              .table = table,
                              .timed_by = {may_wait ? constraint_declared_id(key).v : 0},
                              .kind = (uint16_t)kind,
                              .is_initially_deferred = key->deferred};
}

static enum status
note(struct sql_context *cx, const struct key_event *event, struct slice keys)
{
    return key_event_write(&cx->key_events->pending, cx, event, keys);
}

static enum status
note_added(struct sql_context *cx, const struct constraint_def *constraint, struct row_id row)
{
    struct key_event event = event_of(constraint, constraint->table, KEY_ADDED);
    event.row = row;
    return note(cx, &event, (struct slice){0});
}

static void
keep_key(struct sql_context *cx, const struct table_def *table,
         const struct constraint_def *constraint, const struct column_value *key)
{
    enum column_kind kinds[INDEX_COLUMNS_MAX];
    struct buf *keys = &cx->key_events->keys;
    for (unsigned i = 0; i < constraint->column_count; i++) {
        kinds[i] = table->storage.kinds[constraint->referenced_columns[i] - 1];
    }
    tuple_encode_whole(keys, kinds, key, constraint->column_count);
}

/* `new` NULL: the row is gone. */
static enum status
note_removed(struct sql_context *cx, const struct table_def *table,
             const struct constraint_def *constraint, const struct column_value *old,
             const struct column_value *new)
{
    struct key_event event =
        event_of(constraint, table->id, new == NULL ? KEY_DELETED : KEY_CHANGED);
    struct buf *keys = &cx->key_events->keys;
    buf_clear(keys);
    keep_key(cx, table, constraint, old);
    event.old_size = keys->size;
    if (new != NULL) {
        keep_key(cx, table, constraint, new);
    }
    return note(cx, &event, buf_slice(keys));
}

static bool
is_enforced(const struct sql_context *cx, const struct table_def *table,
            const struct constraint_def *constraint)
{
    return constraint->kind == CONSTRAINT_FOREIGN && constraint->id.v > table->disabled_keys &&
           !sql_acts_as_replica(cx);
}

/* Is it a foreign key that the rows of its table are checked by? */
static bool
checks_rows(const struct sql_context *cx, const struct table_def *table,
            const struct constraint_def *constraint)
{
    return constraint->derived_from.v == 0 && is_enforced(cx, table, constraint);
}

static bool
keeps_key(const struct table_def *table, const struct index_definition *index, struct slice old,
          struct slice tuple)
{
    struct column_value before[INDEX_COLUMNS_MAX], after[INDEX_COLUMNS_MAX];
    uint16_t columns[INDEX_COLUMNS_MAX] = {0};
    for (unsigned i = 0; i < index->column_count; i++) {
        columns[i] = (uint16_t)(index->columns[i].column_no + 1);
    }
    (void)take_key(table, columns, index->column_count, old, before);
    (void)take_key(table, columns, index->column_count, tuple, after);
    return same_key(table, columns, index->column_count, before, after);
}

/* A row that is alone with its key needs no event: a later writer will meet it. `old` is
 * NULL for a new row. */
static enum status
note_repeated(struct sql_context *cx, const struct table_def *table, struct row_id row,
              const struct slice *old, struct slice tuple)
{
    for (unsigned i = 0; cx->key_events != NULL && i < table->index_count; i++) {
        const struct index_definition *index = &table->indexes[i].storage;
        struct change_result result;
        if (!index->deferrable || (old != NULL && keeps_key(table, index, *old, tuple))) {
            continue;
        }
        enum status status =
            table_check_key(cx->txn, index, row, tuple, false, &result, cx->diag);
        if (result.conflicting.v != 0) {
            const struct key_event event = {.constraint = table->indexes[i].constraint_id,
                                            .table = table->id,
                                            .timed_by = table->indexes[i].constraint_id,
                                            .kind = KEY_REPEATED,
                                            .is_initially_deferred = table->indexes[i].deferred,
                                            .row = row};
            diag_clear(cx->diag);
            status = note(cx, &event, (struct slice){0});
        }
        TRY(status);
    }
    return STATUS_OK;
}

enum status
key_events__check_unique(struct sql_context *cx, const struct table_def *table,
                         const struct index_def *index, struct row_id row, struct slice tuple)
{
    struct change_result result;
    enum status status =
        table_check_key(cx->txn, &index->storage, row, tuple, true, &result, cx->diag);
    if (status != STATUS_OK) {
        struct row_writer writer;
        row_writer__init(&writer, table, cx->arena);
        row_writer__load(&writer, tuple);
        status = row_writer__refused(&writer, cx, &result, status);
        row_writer__deinit(&writer);
    }
    return status;
}

enum status
key_events__inserted(struct sql_context *cx, const struct table_def *table, struct row_id row,
                     struct slice tuple)
{
    struct column_value key[INDEX_COLUMNS_MAX];
    for (unsigned i = 0; cx->key_events != NULL && i < table->constraint_count; i++) {
        const struct constraint_def *constraint = &table->constraints[i];
        if (!checks_rows(cx, table, constraint)) {
            continue;
        }
        unsigned count = constraint->column_count;
        unsigned nulls = take_key(table, constraint->columns, count, tuple, key);
        if (nulls == 0 || (constraint->match == 'f' && nulls < count)) {
            TRY(note_added(cx, constraint, row));
        }
    }
    return note_repeated(cx, table, row, NULL, tuple);
}

static enum status
note_deleted(struct sql_context *cx, const struct table_def *table,
             const struct constraint_def *constraint, struct slice old)
{
    struct column_value key[INDEX_COLUMNS_MAX];
    if (!is_enforced(cx, table, constraint) ||
        take_key(table, constraint->referenced_columns, constraint->column_count, old, key) >
            0) {
        return STATUS_OK;
    }
    TRY(load_key(cx, table, key, constraint->column_count));
    return note_removed(cx, table, constraint, key, NULL);
}

enum status
key_events__deleted(struct sql_context *cx, const struct table_def *table, struct slice old)
{
    for (unsigned i = 0; cx->key_events != NULL && i < table->reference_count; i++) {
        TRY(note_deleted(cx, table, &table->references[i], old));
    }
    return STATUS_OK;
}

/* The row may have left the table that the key refers to, and it may have stayed in it. */
static enum status
refuse_move(struct sql_context *cx, const struct row_move *move,
            const struct constraint_def *derived)
{
    const struct table_def *child, *ancestor;
    TRY(catalog_table_by_id(cx, derived->table, &child));
    TRY(catalog_table_by_id(cx, table_declared_key(child, derived)->referenced, &ancestor));
    diag_fail(cx->diag, STATUS_UNSUPPORTED, SQLSTATE_FEATURE_NOT_SUPPORTED,
              "cannot move tuple across partitions when a non-root ancestor of the source "
              "partition is directly referenced in a foreign key");
    diag_detail(cx->diag,
                "A foreign key points to ancestor \"%s\" but not the root ancestor \"%s\".",
                ancestor->name, move->table->name);
    diag_hint(cx->diag, "Consider defining the foreign key on table \"%s\".",
              move->table->name);
    return STATUS_UNSUPPORTED;
}

static enum status
note_moved(struct sql_context *cx, const struct row_move *move,
           const struct constraint_def *of_source)
{
    const struct constraint_def *key = table_reference_of(move->table, of_source),
                                *of_target = table_reference_of(move->target, of_source);
    struct column_value before[INDEX_COLUMNS_MAX], after[INDEX_COLUMNS_MAX];
    unsigned count = of_source->column_count;
    if (key == NULL || of_target == NULL) {
        return refuse_move(cx, move, of_source);
    }
    if (!is_enforced(cx, move->table, key) ||
        take_key(move->source, of_source->referenced_columns, count, move->old, before) > 0) {
        return STATUS_OK;
    }
    (void)take_key(move->target, of_target->referenced_columns, count, move->tuple, after);
    TRY(load_key(cx, move->source, before, count));
    TRY(load_key(cx, move->target, after, count));
    return note_removed(cx, move->table, key, before, after);
}

enum status
key_events__moved(struct sql_context *cx, const struct row_move *move)
{
    for (unsigned i = 0; cx->key_events != NULL && i < move->source->reference_count; i++) {
        const struct constraint_def *key = &move->source->references[i];
        TRY(key->derived_from.v == 0 ? note_deleted(cx, move->source, key, move->old)
                                     : note_moved(cx, move, key));
    }
    return key_events__inserted(cx, move->target, move->row, move->tuple);
}

/* PostgreSQL checks a key that stays the same if the transaction has written the row before.
 * That finds a row which a BEFORE trigger has kept from following an action. Tables without
 * such a trigger are spared, because the lock on the parent fails programs of release 0.6.0. */
static enum status
checks_same_key(struct sql_context *cx, const struct table_def *table, uint32_t old_writer,
                bool *checks_out)
{
    const uint64_t own = txn_id(cx->txn), writer = (own & ~(uint64_t)UINT32_MAX) | old_writer;
    *checks_out =
        own != 0 && writer >= own && table_has_trigger(table, TRIGGER_ROW | TRIGGER_BEFORE);
    if (*checks_out && writer != own) { /* if it is still running, it is an own savepoint */
        enum txn_outcome outcome = OUTCOME_UNKNOWN;
        const bool is_later = txn_id_age(cx->txn, old_writer) < 0; /* not of an earlier epoch */
        TRY(is_later ? store_id_outcome(cx->store, writer, &outcome, cx->diag) : STATUS_OK);
        *checks_out = outcome == OUTCOME_IN_PROGRESS;
    }
    return STATUS_OK;
}

enum status
key_events__updated(struct sql_context *cx, const struct table_def *table, struct row_id row,
                    struct slice old, struct slice tuple, const struct change_result *result)
{
    struct column_value before[INDEX_COLUMNS_MAX], after[INDEX_COLUMNS_MAX];
    /* Actions come first: in a table that refers to itself they may repair this very row. */
    for (unsigned i = 0; cx->key_events != NULL && i < table->reference_count; i++) {
        const struct constraint_def *constraint = &table->references[i];
        if (!is_enforced(cx, table, constraint)) {
            continue;
        }
        const uint16_t *columns = constraint->referenced_columns;
        unsigned count = constraint->column_count;
        unsigned nulls = take_key(table, columns, count, old, before);
        (void)take_key(table, columns, count, tuple, after);
        TRY(load_key(cx, table, before, count));
        TRY(load_key(cx, table, after, count));
        if (nulls == 0 && !same_key(table, columns, count, before, after)) {
            TRY(note_removed(cx, table, constraint, before, after));
        }
    }
    for (unsigned i = 0; cx->key_events != NULL && i < table->constraint_count; i++) {
        const struct constraint_def *constraint = &table->constraints[i];
        unsigned count = constraint->column_count;
        if (!checks_rows(cx, table, constraint)) {
            continue;
        }
        (void)take_key(table, constraint->columns, count, old, before);
        (void)take_key(table, constraint->columns, count, tuple, after);
        bool is_due = !same_key(table, constraint->columns, count, before, after);
        if (!is_due && result->outcome == ROW_DONE) {
            TRY(checks_same_key(cx, table, result->old_writer, &is_due));
        }
        TRY(is_due ? note_added(cx, constraint, row) : STATUS_OK);
    }
    return note_repeated(cx, table, row, &old, tuple);
}
