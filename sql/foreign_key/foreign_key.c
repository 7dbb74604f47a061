/* foreign_key.c: see foreign_key.h.
 *
 *   pending --- of an immediate constraint ---> looked at after the statement, in order
 *      |        (actions add to the end)
 *      +------- of a deferred one ------------> deferred --- COMMIT, SET CONSTRAINTS --> looked
 *      at
 *
 * Deferred calls of constraint triggers are events, too (deferred_events.h).
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/long_texts.h"
#include "sql/catalog/partition/partition.h"
#include "sql/catalog/rows/stored_value.h"
#include "sql/exec/trigger_queue.h"
#include "sql/foreign_key/foreign_key_internal.h"
#include "sql/func/value_text.h"
#include "sql/session/routine/nested.h"
#include "sql/session/routine/saved_context.h"
#include "sql/session/routine/trigger_times.h"
#include "sql/session/session.h"

#include <stdio.h>

struct looker {
    struct sql_session *session;
    struct sql_context *cx;    /* the session's */
    struct foreign_keys *keys; /* the session's */
    struct key_tables t;
    const struct index_def *unique; /* of a KEY_REPEATED event, in the table t.child */
    struct arena arena;             /* of one event */
    struct buf row, last_key;       /* the key found last of t.key, as a tuple; empty: none */
    struct buf checked;             /* struct checked_key: see check_key() */
    struct record_reader pending;   /* stands before the next event of the statement */
    struct record_reader ahead;     /* looks for the events that a round defers */
    size_t timing_size;             /* how much of keys->timing counts for this round */
    struct snapshot snapshot;       /* of the statement */
    uint64_t catalog_no;            /* of the definitions that belong to that snapshot */
    uint64_t definition_count;      /* of the session's routines at that time */
    /* While it works on the deferred events. A trigger among them may run SET CONSTRAINTS. */
    const struct looker *outer_walker;
    struct deferred_round round;
};

struct checked_key {
    struct object_id id;
    bool reads_child, stands;
};

struct key_values {
    unsigned count;
    const struct type *types[2 * INDEX_COLUMNS_MAX];
    struct value values[2 * INDEX_COLUMNS_MAX];
};

/* *found_out false: the constraint has been dropped. */
static enum status
find_tables(struct looker *l, const struct key_event *event, bool *found_out)
{
    struct sql_context *cx = l->cx;
    const struct table_def *changed;
    *found_out = false;
    TRY(catalog_table_by_id(cx, event->table, &changed));
    for (unsigned i = 0; event->kind == KEY_REPEATED && i < changed->index_count; i++) {
        if (changed->indexes[i].constraint_id.v == event->constraint.v) {
            l->t.child = changed;
            l->unique = &changed->indexes[i];
            *found_out = true;
            return STATUS_OK;
        }
    }
    const struct constraint_def *list =
        event->kind == KEY_ADDED ? changed->constraints : changed->references;
    unsigned count =
        event->kind == KEY_ADDED ? changed->constraint_count : changed->reference_count;
    for (unsigned i = 0; i < count; i++) {
        if (list[i].id.v != event->constraint.v) {
            continue;
        }
        if (l->t.key == NULL || l->t.key->id.v != list[i].id.v) {
            buf_clear(&l->last_key);
        }
        l->t.key = &list[i];
        *found_out = true;
        TRY(catalog_table_by_id(cx, list[i].table, &l->t.child));
        return catalog_table_by_id(cx, list[i].referenced, &l->t.parent);
    }
    return STATUS_OK;
}

/* ---- statements ---- */
static enum status
find_statement(struct looker *l, enum key_text kind, const struct key_values *values,
               struct sql_prepared **prepared_out)
{
    struct sql_session *session = l->session;
    struct sql_context *cx = session_context(session);
    uint32_t id = l->t.key->id.v;
    uint64_t catalog = catalog_number(cx->catalog);
    struct key_statement *kept =
        &l->keys->statements[hash_word((uint64_t)id * 8 + kind) % KEY_STATEMENTS];
    if (kept->prepared != NULL && kept->constraint == id && kept->kind == kind &&
        kept->catalog == catalog) {
        *prepared_out = kept->prepared;
        return STATUS_OK;
    }
    struct buf text = BUF_EMPTY;
    uint32_t oids[ARRAY_SIZE(values->types)];
    for (unsigned i = 0; i < values->count; i++) {
        oids[i] = values->types[i]->oid;
    }
    key_text__write(&l->t, kind, &text);
    buf_u8(&text, 0);
    enum status status = prepared_read(session, (const char *)text.data, oids, values->count,
                                       prepared_out, cx->diag);
    buf_deinit(&text);
    TRY(status);
    /* The values come from rows, so their domains are not checked again. A domain's CHECK is
     * code of one role, and the statement runs as another: the referring table's owner. */
    (*prepared_out)->statements[0].params.is_closed = true;
    prepared_unref(kept->prepared);
    *kept = (struct key_statement){
        .constraint = id, .kind = kind, .catalog = catalog, .prepared = *prepared_out};
    return STATUS_OK;
}

static enum status
run_statement(struct looker *l, enum key_text kind, const struct key_values *values,
              uint64_t *count_out)
{
    struct sql_session *session = l->session;
    struct sql_prepared *prepared = NULL;
    TRY(find_statement(l, kind, values, &prepared));
    struct nested_statement statement = {
        .param_count = values->count,
        .param_types = values->types,
        .params = values->values,
        /* PostgreSQL looks for the key of a partitioned table among the newest rows, too. */
        .newest = kind != KEY_TEXT_FIND_PARENT || l->t.parent->partitioning != NULL,
        .acting = {l->t.child->owner,
                   {l->t.child->id.v, l->t.parent->id.v},
                   kind == KEY_TEXT_FIND_PARENT || kind == KEY_TEXT_FIND_AGAIN,
                   .is_definer = !session_is_restricted(session)}};
    const uint64_t definition_count = saved_context_definition_count(session);
    prepared_ref(prepared);                    /* its place may be taken meanwhile */
    session_context(session)->trigger_depth++; /* in PostgreSQL a trigger runs it */
    l->keys->running_text = prepared->text;
    enum status status = nested__run_prepared(session, prepared, &statement, NULL, count_out);
    l->keys->running_text = NULL;
    session_context(session)->trigger_depth--;
    if (kind >= KEY_TEXT_CASCADE_DELETE) {
        txn_next_command(session_txn(session)); /* the next look sees what it did */
    }
    if (status != STATUS_OK) {
        diag_add_line(session_context(session)->diag, "SQL statement \"%s\"", prepared->text);
    }
    prepared_unref(prepared);
    TRY(status);
    return definition_count != saved_context_definition_count(session)
               ? session_refresh_latest(session, l->cx->diag)
               : STATUS_OK;
}

/* ---- violations ---- */
static void
describe_key(const struct sql_context *cx, const struct table_def *table,
             const uint16_t *columns, const struct key_values *values, unsigned count,
             struct buf *out)
{
    for (unsigned i = 0; i < count; i++) {
        if (!access_may_show(cx, table, columns[i])) {
            buf_append_text(out, "Key");
            return;
        }
    }
    buf_append_text(out, "Key (");
    for (unsigned i = 0; i < count; i++) {
        buf_printf(out, "%s%s", i == 0 ? "" : ", ", table->columns[columns[i] - 1].name);
    }
    buf_append_text(out, ")=(");
    for (unsigned i = 0; i < count; i++) {
        buf_append_text(out, i == 0 ? "" : ", ");
        if (values->values[i].is_null) {
            buf_append_text(out, "null");
        } else {
            value_describe(cx, values->types[i], &values->values[i], out);
        }
    }
    buf_append_text(out, ")");
}

static enum status
name_constraint(struct looker *l, enum status status)
{
    struct diag *diag = l->cx->diag;
    catalog_name_table(diag, l->t.child);
    snprintf(diag->constraint_name, sizeof(diag->constraint_name), "%s", l->t.key->name);
    return status;
}

static enum status
no_parent(struct looker *l, const struct key_values *values)
{
    struct diag *diag = l->cx->diag;
    enum status status =
        diag_fail(diag, STATUS_INVALID, SQLSTATE_FOREIGN_KEY_VIOLATION,
                  "insert or update on table \"%s\" violates foreign key constraint \"%s\"",
                  l->t.child->name, l->t.key->name);
    if (values == NULL) {
        diag_detail(diag, "MATCH FULL does not allow mixing of null and nonnull key values.");
        return name_constraint(l, status);
    }
    struct buf text = BUF_EMPTY;
    describe_key(l->cx, l->t.child, l->t.key->columns, values, l->t.key->column_count, &text);
    diag_detail(diag, "%.*s is not present in table \"%s\".", (int)text.size,
                (const char *)text.data, l->t.parent->name);
    buf_deinit(&text);
    return name_constraint(l, status);
}

static enum status
still_referenced(struct looker *l, const struct key_values *old)
{
    struct diag *diag = l->cx->diag;
    enum status status = diag_fail(diag, STATUS_INVALID, SQLSTATE_FOREIGN_KEY_VIOLATION,
                                   "update or delete on table \"%s\" violates foreign key "
                                   "constraint \"%s\" on table \"%s\"",
                                   l->t.parent->name, l->t.key->name, l->t.child->name);
    struct buf text = BUF_EMPTY;
    describe_key(l->cx, l->t.parent, l->t.key->referenced_columns, old, l->t.key->column_count,
                 &text);
    diag_detail(diag, "%.*s is still referenced from table \"%s\".", (int)text.size,
                (const char *)text.data, l->t.child->name);
    buf_deinit(&text);
    return name_constraint(l, status);
}

/* ---- a row that refers to a key ---- */
/* The key of the row as it is now; *nulls_out: how many columns are NULL. */
static enum status
key_of_row(struct looker *l, struct key_values *values, unsigned *nulls_out)
{
    const struct table_def *table = l->t.child;
    const struct constraint_def *key = l->t.key;
    struct column_value *columns =
        arena_array(&l->arena, struct column_value, table->column_count);
    *nulls_out = 0;
    table_decode_row(&table->storage, buf_slice(&l->row), table->column_count, columns);
    values->count = key->column_count;
    for (unsigned i = 0; i < key->column_count; i++) {
        unsigned no = key->columns[i] - 1U;
        values->types[i] = table->columns[no].type;
        values->values[i] = (struct value){.is_null = true};
        if (columns[no].is_null) {
            (*nulls_out)++;
        } else {
            TRY(stored_value_load(l->cx, table->id, &columns[no], &l->arena));
            value_from_column(values->types[i], &columns[no], &values->values[i]);
        }
    }
    return STATUS_OK;
}

/* Rows of one statement often refer to one key: it is locked, and found already. */
static bool
is_last_key(struct looker *l, const struct key_values *values)
{
    struct buf text = BUF_EMPTY;
    for (unsigned i = 0; i < values->count; i++) {
        size_t at = text.size;
        buf_append(&text, &at, sizeof(at));
        value_to_text(values->types[i], &values->values[i], &text);
    }
    bool same = slice_equal(buf_slice(&text), buf_slice(&l->last_key));
    buf_clear(&l->last_key);
    buf_append(&l->last_key, text.data, text.size);
    buf_deinit(&text);
    return same;
}

static enum status
check_added(struct looker *l, const struct key_event *event)
{
    struct sql_context *cx = l->cx;
    struct key_values values;
    bool found = false;
    TRY(table_fetch(cx->txn, event->table, event->row, &l->row, &found, cx->diag));
    if (!found) {
        return STATUS_OK; /* deleted since */
    }
    unsigned nulls;
    TRY(key_of_row(l, &values, &nulls));
    if (nulls > 0) {
        return l->t.key->match != 'f' || nulls == values.count ? STATUS_OK : no_parent(l, NULL);
    }
    if (is_last_key(l, &values)) {
        return STATUS_OK;
    }
    uint64_t count = 0;
    TRY(run_statement(l, KEY_TEXT_FIND_PARENT, &values, &count));
    return count > 0 ? STATUS_OK : no_parent(l, &values);
}

/* ---- a key that has gone ---- */
static void
read_key(struct looker *l, struct slice tuple, struct key_values *values)
{
    const struct constraint_def *key = l->t.key;
    enum column_kind kinds[INDEX_COLUMNS_MAX];
    struct column_value columns[INDEX_COLUMNS_MAX];
    for (unsigned i = 0; i < key->column_count; i++) {
        kinds[i] = l->t.parent->storage.kinds[key->referenced_columns[i] - 1];
    }
    tuple_decode(arena_copy(&l->arena, tuple), kinds, key->column_count, columns);
    for (unsigned i = 0; i < key->column_count; i++) {
        unsigned at = values->count++;
        values->types[at] = l->t.parent->columns[key->referenced_columns[i] - 1].type;
        values->values[at] = (struct value){.is_null = columns[i].is_null};
        if (!columns[i].is_null) {
            value_from_column(values->types[at], &columns[i], &values->values[at]);
        }
    }
}

static enum status
refuse_references(struct looker *l, const struct key_values *old, bool restricts)
{
    uint64_t count = 0;
    if (!restricts) { /* another row may have the key by now */
        TRY(run_statement(l, KEY_TEXT_FIND_AGAIN, old, &count));
    }
    if (count > 0) {
        return STATUS_OK;
    }
    TRY(run_statement(l, KEY_TEXT_FIND_CHILD, old, &count));
    return count == 0 ? STATUS_OK : still_referenced(l, old);
}

static enum status
check_removed(struct looker *l, const struct key_event *event, struct slice keys)
{
    const struct constraint_def *key = l->t.key;
    const struct slice old_key = slice_make(keys.data, event->old_size);
    bool deleted = event->kind == KEY_DELETED;
    enum key_action action = deleted ? key->on_delete : key->on_update;
    struct key_values old = {0}, both = {0};
    uint64_t ignored;
    if (!deleted) {
        read_key(l, slice_make(keys.data + old_key.size, keys.size - old_key.size), &both);
    }
    read_key(l, old_key, &old);
    buf_clear(&l->last_key);
    switch (action) {
    case KEY_NO_ACTION:
    case KEY_RESTRICT:
        return refuse_references(l, &old, action == KEY_RESTRICT);
    case KEY_CASCADE:
        if (deleted) {
            return run_statement(l, KEY_TEXT_CASCADE_DELETE, &old, &ignored);
        }
        read_key(l, old_key, &both);
        return run_statement(l, KEY_TEXT_CASCADE_UPDATE, &both, &ignored);
    case KEY_SET_NULL:
    case KEY_SET_DEFAULT:
        break;
    }
    TRY(run_statement(l, deleted ? KEY_TEXT_SET_DELETED : KEY_TEXT_SET_UPDATED, &old,
                      &ignored));
    /* rows that had the default already do not count as changed */
    bool found = false;
    TRY(action == KEY_SET_DEFAULT ? find_tables(l, event, &found) : STATUS_OK);
    return found ? refuse_references(l, &old, false) : STATUS_OK;
}

/* ---- a deferrable unique key ---- */
static enum status
check_repeated(struct looker *l, const struct key_event *event)
{
    struct sql_context *cx = l->cx;
    bool found = false;
    TRY(table_fetch(cx->txn, event->table, event->row, &l->row, &found, cx->diag));
    return found ? key_events__check_unique(cx, l->t.child, l->unique, event->row,
                                            buf_slice(&l->row))
                 : STATUS_OK;
}

/* ---- events ---- */
/* SET CONSTRAINTS overrides what the constraint is initially. What a trigger says counts from
 * the next round on, because a round asks twice about an event: to defer it, and to skip it. */
static bool
is_set_deferred(const struct looker *l, struct object_id constraint, bool deferred)
{
    const struct buf *timing = &l->keys->timing;
    if (constraint.v == 0) {
        return false;
    }
    for (size_t at = 0; at < MIN(timing->size, l->timing_size);
         at += sizeof(struct key_timing)) {
        struct key_timing said;
        memcpy(&said, timing->data + at, sizeof(said));
        if (said.constraint == 0 || said.constraint == constraint.v) {
            deferred = said.deferred;
        }
    }
    return deferred;
}

static bool
is_deferred(const struct looker *l, const struct key_event *event)
{
    return is_set_deferred(l, event->timed_by, event->is_initially_deferred != 0);
}

/* The key must not be found in a partition that has been detached. The locks come first, so
 * that none is detached after the comparison. */
static enum status
hold_partitions(struct sql_context *cx, const struct table_def *parent)
{
    struct partition_tree tree;
    if (parent->partitioning == NULL) {
        return STATUS_OK;
    }
    TRY(catalog_staying_tree(cx, parent, &tree));
    for (unsigned i = 1; i < tree.count; i++) {
        TRY(table_lock(cx->txn, tree.tables[i]->id, TABLE_LOCK_ROW_SHARE, LOCK_WAIT, cx->diag));
    }
    return catalog_check_unchanged(cx, parent);
}

/* REPEATABLE READ has the definitions of its statement. The key may have been dropped since,
 * and the newest rows of the child may not fit them. */
static enum status
check_key(struct looker *l, bool reads_child, bool *found_out)
{
    struct sql_context *cx = l->cx;
    const struct checked_key *checked = (const void *)l->checked.data;
    for (size_t i = 0; i < l->checked.size / sizeof(*checked); i++) {
        if (checked[i].id.v == l->t.key->id.v && checked[i].reads_child == reads_child) {
            *found_out = checked[i].stands;
            return STATUS_OK;
        }
    }
    TRY(catalog_key_stands(cx, l->t.key, found_out));
    if (*found_out) {
        TRY(reads_child ? catalog_check_unchanged(cx, l->t.child)
                        : hold_partitions(cx, l->t.parent));
    }
    const struct checked_key key = {l->t.key->id, reads_child, *found_out};
    buf_append(&l->checked, &key, sizeof(key));
    return STATUS_OK;
}

/* The key's statements name the other table and its columns. It is locked by its id before they
 * are written: after a wait, a name may belong to another table. */
static enum status
lock_other_table(struct looker *l, const struct key_event *event, bool *found_out)
{
    struct sql_session *session = l->session;
    struct sql_context *cx = session_context(session);
    enum key_action action = key_event_action(l->t.key, event->kind);
    bool reads = action == KEY_NO_ACTION || action == KEY_RESTRICT;
    TRY(table_lock(
        session_txn(session), event->kind == KEY_ADDED ? l->t.parent->id : l->t.child->id,
        reads ? TABLE_LOCK_ROW_SHARE : TABLE_LOCK_ROW_EXCLUSIVE, LOCK_WAIT, cx->diag));
    *found_out = true;
    if (!session_is_repeatable_read(session) && session_definitions_moved(session)) {
        TRY(session_snapshot(session, cx->diag));
        return find_tables(l, event, found_out);
    }
    return session_is_repeatable_read(session)
               ? check_key(l, event->kind != KEY_ADDED, found_out)
               : STATUS_OK;
}

static enum status
look_at(struct looker *l, const struct key_event *event, struct slice keys)
{
    bool found;
    TRY(find_tables(l, event, &found));
    if (!found) {
        return STATUS_OK;
    }
    arena_reset(&l->arena);
    l->cx->arena = &l->arena;
    TRY(table_check_current(session_txn(l->session), event->table, l->cx->diag));
    if (event->kind == KEY_REPEATED) {
        return check_repeated(l, event);
    }
    TRY(lock_other_table(l, event, &found));
    if (!found) {
        return STATUS_OK;
    }
    struct trigger_time *time;
    TRY(trigger_time_start_key(l->session, l->t.key, event->table,
                               event->kind == KEY_ADDED     ? TRIGGER_INSERT
                               : event->kind == KEY_DELETED ? TRIGGER_DELETE
                                                            : TRIGGER_UPDATE,
                               &time));
    /* A function that an action calls may change definitions, and let these go. */
    struct catalog *catalog = catalog_ref(l->cx->catalog);
    const enum status status =
        event->kind == KEY_ADDED ? check_added(l, event) : check_removed(l, event, keys);
    if (catalog != l->cx->catalog) {
        l->t = (struct key_tables){0};
    }
    catalog_unref(catalog);
    trigger_time_stop(l->session, time);
    return status;
}

/* The function may change any row, and also definitions, so what was found before is void.
 * `record` is that of a deferred call; NULL: the first of the statement's queue is made. */
static enum status
fire_trigger(struct looker *l, const struct slice *record)
{
    arena_reset(&l->arena);
    l->cx->arena = &l->arena;
    l->t = (struct key_tables){0};
    struct txn *txn = session_txn(l->session);
    struct snapshot snapshot = l->snapshot;
    bool has_moved = l->catalog_no != catalog_version(l->cx);
    /* The snapshot must fit the catalog. COPY may have let its snapshot go. */
    if (has_moved || !txn_keeps(txn, snapshot.csn)) {
        snapshot.csn = txn_snapshot_csn(txn);
    }
    bool is_lost = l->definition_count != saved_context_definition_count(l->session);
    enum status status = record == NULL
                             ? trigger_queue_fire(l->cx, is_lost ? NULL : &snapshot)
                             : trigger_record_fire(l->cx, *record, is_lost ? NULL : &snapshot);
    txn_next_command(txn); /* the next look sees what it did */
    return status;
}

/* ---- deferring ---- */

static enum status
defer(struct looker *l, const struct key_event *event, struct slice bytes)
{
    if (l->keys->is_restricted) {
        return access_deny(l->cx,
                           "cannot fire deferred trigger within security-restricted operation");
    }
    return deferred_events_add(&l->keys->deferred, l->cx, event, bytes);
}

static struct key_event
event_of_call(const struct waiting_call *call)
{
    return (struct key_event){.constraint = call->constraint,
                              .table = call->table,
                              .timed_by = call->constraint,
                              .kind = KEY_TRIGGERED,
                              .is_initially_deferred = call->is_initially_deferred};
}

/* What the round defers comes before all that its triggers will defer. */
static enum status
defer_round(struct looker *l)
{
    const struct key_events *events = &l->keys->events;
    for (l->ahead.at = l->pending.at;;) {
        struct waiting_call call;
        struct key_event event;
        struct slice record = {0}, keys;
        TRY(trigger_queue_next_deferrable(l->cx, &call, &record));
        while (l->ahead.at < MIN(call.keys_size, key_events_end(events))) {
            TRY(key_event_read(&events->pending, l->cx, &l->ahead, &event, &keys));
            TRY(is_deferred(l, &event) ? defer(l, &event, keys) : STATUS_OK);
        }
        if (call.keys_size == TRIGGER_QUEUE_EMPTY) {
            return STATUS_OK;
        }
        event = event_of_call(&call);
        TRY(is_deferred(l, &event) ? defer(l, &event, record) : STATUS_OK);
    }
}

/* ---- looking ---- */

/* The events and the AFTER triggers of the statement, and what the actions add. */
static enum status
look_at_pending(struct looker *l)
{
    const struct key_events *events = &l->keys->events;
    l->timing_size = l->keys->timing.size;
    for (uint64_t round_end = 0;;) {
        struct waiting_call call;
        struct key_event event;
        struct slice keys;
        if (l->pending.at >= round_end && trigger_queue_begin_round(l->cx)) {
            round_end = key_events_end(events);
            l->timing_size = l->keys->timing.size;
            TRY(defer_round(l));
        }
        TRY(trigger_queue_peek(l->cx, &call));
        if (l->pending.at >= MIN(call.keys_size, key_events_end(events))) {
            if (call.keys_size == TRIGGER_QUEUE_EMPTY) {
                return STATUS_OK;
            }
            event = event_of_call(&call);
            TRY(is_deferred(l, &event) ? trigger_queue_skip(l->cx) : fire_trigger(l, NULL));
            continue;
        }
        TRY(key_event_read(&events->pending, l->cx, &l->pending, &event, &keys));
        if (!is_deferred(l, &event)) {
            TRY(look_at(l, &event, keys));
        } else if (l->pending.at > round_end) { /* else the round has deferred it */
            TRY(defer(l, &event, keys));
        }
    }
}

static bool
is_immediate(const void *looker, const struct key_event *event)
{
    return !is_deferred(looker, event);
}

/* As in PostgreSQL, it leaves out what a walk around it has begun or is about to do. */
static enum status
walk_deferred(struct looker *l, bool all)
{
    struct deferred_events *deferred = &l->keys->deferred;
    l->snapshot = txn_snapshot(session_txn(l->session));
    l->catalog_no = catalog_version(l->cx);
    while (deferred_round_begin(deferred, all ? NULL : is_immediate, l, &l->round)) {
        for (;;) {
            struct key_event event;
            struct slice bytes;
            bool found;
            TRY(deferred_round_next(deferred, l->cx, &l->round, &event, &bytes, &found));
            if (!found) {
                break;
            }
            TRY(event.kind == KEY_TRIGGERED ? fire_trigger(l, &bytes)
                                            : look_at(l, &event, bytes));
        }
    }
    return STATUS_OK;
}

/* `all`: also of constraints that are still deferred. */
static enum status
look_at_deferred(struct looker *l, bool all)
{
    l->timing_size = l->keys->timing.size;
    l->outer_walker = l->keys->walker;
    l->keys->walker = l;
    const enum status status = walk_deferred(l, all);
    l->keys->walker = l->outer_walker;
    return status;
}

static enum status
find_event_of(struct sql_context *cx, const struct key_events *events, struct object_id table,
              bool *found_out)
{
    struct record_reader reader = {0};
    enum status status = STATUS_OK;
    *found_out = trigger_queue_has_table(events->triggers, table);
    while (status == STATUS_OK && !*found_out && reader.at < key_events_end(events)) {
        struct key_event event;
        struct slice keys;
        status = key_event_read(&events->pending, cx, &reader, &event, &keys);
        *found_out = status == STATUS_OK && event.table.v == table.v;
    }
    record_reader_deinit(&reader);
    return status;
}

enum status
foreign_keys_check_idle(struct sql_session *session, const struct table_def *table,
                        const char *verb)
{
    struct sql_context *cx = session_context(session);
    const struct foreign_keys *keys = session_foreign_keys(session);
    bool is_busy = deferred_events_have_table(&keys->deferred, table->id);
    for (const struct looker *l = keys->walker; !is_busy && l != NULL; l = l->outer_walker) {
        is_busy = deferred_round_has_table(&keys->deferred, &l->round, table->id);
    }
    for (const struct saved_context *saved = saved_context_innermost(session);
         !is_busy && saved != NULL; saved = saved->outer) {
        TRY(find_event_of(cx, &saved->events, table->id, &is_busy));
    }
    return is_busy ? diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_OBJECT_IN_USE,
                               "cannot %s \"%s\" because it has pending trigger events", verb,
                               table->name)
                   : STATUS_OK;
}

/* The readers have blocks of the statement's file, which goes, too. */
static void
forget_pending(struct looker *l)
{
    key_events_forget_pending(&l->keys->events);
    record_reader_deinit(&l->pending);
    record_reader_deinit(&l->ahead);
}

static enum status
run_looker(struct sql_session *session, struct diag *diag,
           enum status (*look)(struct looker *l))
{
    struct foreign_keys *keys = session_foreign_keys(session);
    if (!key_events_are_pending(&keys->events) && !deferred_events_wait(&keys->deferred)) {
        return STATUS_OK;
    }
    struct sql_context *cx = session_context(session);
    struct arena *outer_arena = cx->arena;
    struct diag *outer_diag = cx->diag;
    struct looker looker = {.session = session,
                            .cx = cx,
                            .keys = keys,
                            .snapshot = txn_snapshot(session_txn(session)),
                            .catalog_no = catalog_version(cx),
                            .definition_count = saved_context_definition_count(session)};
    arena_init(&looker.arena);
    cx->diag = diag;
    cx->arena = &looker.arena;
    bool keeps = session_keeps_catalogs(session);
    session_keep_catalogs(session); /* it holds definitions while its statements run */
    enum status status = session_refresh_latest(session, diag);
    if (status == STATUS_OK) {
        status = look(&looker);
    }
    if (!keeps) {
        session_drop_catalogs(session);
    }
    forget_pending(&looker);
    cx->arena = outer_arena;
    cx->diag = outer_diag;
    record_reader_deinit(&looker.round.reader);
    buf_deinit(&looker.row);
    buf_deinit(&looker.checked);
    buf_deinit(&looker.last_key);
    arena_deinit(&looker.arena);
    return status;
}

enum status
foreign_keys_check(struct sql_session *session, struct diag *diag)
{
    return !key_events_are_pending(&session_foreign_keys(session)->events)
               ? STATUS_OK
               : run_looker(session, diag, look_at_pending);
}

/* Actions of what was deferred add to the statement's events; those are looked at last, and may
 * defer others in turn. */
static enum status
look_at_all(struct looker *l)
{
    do {
        TRY(look_at_deferred(l, true));
        TRY(look_at_pending(l));
        forget_pending(l);
    } while (deferred_events_wait(&l->keys->deferred));
    return STATUS_OK;
}

static enum status
look_at_due(struct looker *l)
{
    TRY(look_at_deferred(l, false));
    return look_at_pending(l);
}

enum status
foreign_keys_check_deferred(struct sql_session *session, struct diag *diag)
{
    return run_looker(session, diag, look_at_all);
}

enum status
foreign_keys__check_due(struct sql_session *session, struct diag *diag)
{
    return run_looker(session, diag, look_at_due);
}

/* ---- the transaction ---- */
struct foreign_keys_mark
foreign_keys_mark(const struct foreign_keys *keys)
{
    return (struct foreign_keys_mark){.deferred = deferred_events_mark(&keys->deferred),
                                      .timing_size = keys->timing.size};
}

void
foreign_keys_rollback_to(struct foreign_keys *keys, struct foreign_keys_mark mark)
{
    key_events_forget_pending(&keys->events);
    deferred_events_rollback_to(&keys->deferred, mark.deferred);
    keys->timing.size = MIN(keys->timing.size, mark.timing_size);
}

void
foreign_keys_forget(struct foreign_keys *keys)
{
    foreign_keys_rollback_to(keys, (struct foreign_keys_mark){0});
}

void
foreign_keys_deinit(struct foreign_keys *keys)
{
    for (unsigned i = 0; i < KEY_STATEMENTS; i++) {
        prepared_unref(keys->statements[i].prepared);
    }
    key_events_deinit(&keys->events);
    deferred_events_deinit(&keys->deferred);
    buf_deinit(&keys->timing);
}
