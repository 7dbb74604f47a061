/* trace.c: see trace.h. A trace is the start of the transaction (8 bytes), trace.lock_term
 * (8 bytes), trace.refusal_count (4 bytes), the count of the answers behind which it ends or 0
 * for a whole unit (4 bytes), the start of the unit's first transaction (8 bytes), and then
 * entries of a kind (1 byte), a key (4 bytes) and a value:
 *
 *   'N'  nextval()   the sequence; its value, and the CSN that was visible (8 bytes each)
 *   'O'  nextval()   0; the value of a sequence that the transaction has made or altered
 *   'C'  currval()   the sequence, or 0 for lastval(); whether there is a value (1 byte), its
 *                    sequence (4 bytes) and the value (8 bytes)
 *   'S'  setval()    the sequence; its value (8 bytes), and whether it is called (1 byte)
 *   'L'  a lock that was taken or released   lock_call(); its key (8 bytes)
 *   'A'  a hold that pg_advisory_unlock_all() has released   as 'L'
 *   'F'  a fetch from a held cursor   a hash of its name; its position before (8 bytes)
 *   'R'  chance      the size of the value; the value
 *   'X'  EXECUTE     0; a hash of the statement's text (8 bytes)
 *   'T'  a transaction behind a ROLLBACK   0; its start (8 bytes)
 *   'B'  the opening of a block   0; its modes, and those that an error leaves (1 byte each)
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/session/trace.h"
#include "base/errors.h"
#include "base/hash.h"
#include "base/memory.h"
#include "sql/func/func_session.h"
#include "sql/session/maintenance/maintenance.h"
#include "sql/session/maintenance/session_checks.h"
#include "sql/session/route/statement_route.h"
#include "sql/session/session_control.h"
#include "sql/session/session_state.h"
#include "sql/session/transaction_modes.h"
#include "sql/sql_move.h"
#include "sql/sql_trace.h"

#define REFUSAL_TEXT "could not finish the transaction: the primary has changed"
#define LOCK_TERM_AT 8U
#define REFUSALS_AT 16U
#define ANSWERS_AT 20U
#define FIRST_START_AT 24U
#define HEAD_BYTES 32U
#define SETVAL_BYTES 9U
#define ENTRY_HEAD_BYTES 5U
#define SEEN_BYTES 13U
#define IDLE_BYTES_MAX ((size_t)4 << 10)

size_t
sql_replay_limit_bytes(const struct sql_session *session)
{
    return session->settings.replay_limit_bytes;
}

size_t
sql_custom_setting_count(const struct sql_session *session)
{
    return session->settings.slot_count - SETTING_COUNT;
}

void
sql_forget_custom_settings(struct sql_session *session, size_t kept_count)
{
    struct settings *settings = &session->settings;
    while (settings_mark(settings) == 0 && sql_custom_setting_count(session) > kept_count) {
        struct setting_slot *newest = &settings->slots[settings->slot_count - 1];
        if (newest->value != NULL || newest->startup != NULL) {
            return;
        }
        memory_free(newest->name);
        settings->slot_count--;
    }
}

uint64_t
sql_commit_count(const struct sql_session *session)
{
    return session->trace.commit_count;
}

void
sql_trace_begin(struct sql_session *session, size_t limit_bytes, struct slice earlier)
{
    struct trace *trace = &session->trace;
    buf_clear(&trace->bytes);
    buf_clear(&trace->earlier);
    buf_trim(&trace->bytes, IDLE_BYTES_MAX);
    buf_trim(&trace->earlier, IDLE_BYTES_MAX);
    buf_append(&trace->bytes, (const uint8_t[HEAD_BYTES]){0}, HEAD_BYTES);
    if (earlier.size >= HEAD_BYTES) {
        buf_append(&trace->earlier, earlier.data, earlier.size);
    }
    trace->earlier_at = trace->seen_at = trace->given_at = HEAD_BYTES;
    trace->answer_count = trace->given_count = 0;
    trace->first_start_us = 0;
    trace->limit_bytes = limit_bytes;
    trace->is_partial = trace->is_unrepeatable = false;
    trace->sets_sequences = false;
    trace->is_needed = trace->has_lasting_effect = trace->is_behind_end = false;
    trace->lock_term = trace->refusal_count = 0;
    session->has_used_held &= limit_bytes == 0; /* else an earlier trace has its fetches */
}

void
sql_trace_aside(struct sql_session *session, void (*run)(void *arg), void *arg)
{
    struct trace of_unit = session->trace;
    session->trace = (struct trace){.commit_count = of_unit.commit_count};
    run(arg);
    of_unit.commit_count = session->trace.commit_count;
    trace_deinit(&session->trace);
    session->trace = of_unit;
}

void
sql_trace_set_second_run(struct sql_session *session, bool is_second)
{
    session->trace.is_second_run = is_second;
}

bool
sql_trace_is_second_run(const struct sql_session *session)
{
    return session->trace.is_second_run;
}

bool
sql_trace_sets_sequences(const struct sql_session *session)
{
    return session->trace.sets_sequences;
}

bool
sql_trace_is_repeatable(const struct sql_session *session)
{
    return session->trace.limit_bytes > 0 && !session->trace.is_unrepeatable;
}

bool
sql_trace_leaves_nothing(const struct sql_session *session)
{
    return sql_trace_is_repeatable(session) && !session->trace.has_lasting_effect;
}

bool
sql_trace_is_needed(const struct sql_session *session)
{
    return session->trace.is_needed;
}

uint64_t
sql_trace_lock_term(struct slice trace)
{
    return trace.size < HEAD_BYTES ? 0 : get_be64(trace.data + LOCK_TERM_AT);
}

int64_t
sql_trace_start_us(struct slice trace)
{
    return (int64_t)get_be64(trace.data);
}

/* False: the trace is incomplete. */
static bool
fill_head(struct sql_session *session)
{
    struct trace *trace = &session->trace;
    if (trace->is_partial || trace->limit_bytes == 0 ||
        trace->bytes.size > session->settings.replay_limit_bytes) {
        return false;
    }
    put_be64(trace->bytes.data, (uint64_t)session->cx.txn_start_us);
    put_be64(trace->bytes.data + FIRST_START_AT,
             (uint64_t)(trace->first_start_us != 0 ? trace->first_start_us
                                                   : session->cx.txn_start_us));
    put_be64(trace->bytes.data + LOCK_TERM_AT, trace->lock_term);
    put_be32(trace->bytes.data + REFUSALS_AT, trace_follows(trace)
                                                  ? get_be32(trace->earlier.data + REFUSALS_AT)
                                                  : trace->refusal_count);
    return true;
}

bool
sql_trace_end(struct sql_session *session, struct slice *trace_out)
{
    if (!fill_head(session)) {
        return false;
    }
    *trace_out = buf_slice(&session->trace.bytes);
    return true;
}

/* ---- the trace of a unit's first answers ---- */

static void
extend(struct buf *trace_io, const uint8_t *head, uint32_t answer_count, struct slice entries)
{
    if (trace_io->size == 0) {
        buf_append(trace_io, (const uint8_t[HEAD_BYTES]){0}, HEAD_BYTES);
    }
    answer_count += get_be32(trace_io->data + ANSWERS_AT);
    const uint32_t refusal_count = /* the pieces may be of two sessions */
        MAX(get_be32(trace_io->data + REFUSALS_AT), get_be32(head + REFUSALS_AT));
    memcpy(trace_io->data, head, HEAD_BYTES);
    put_be32(trace_io->data + REFUSALS_AT, refusal_count);
    put_be32(trace_io->data + ANSWERS_AT, answer_count);
    buf_append(trace_io, entries.data, entries.size);
}

void
sql_trace_extend(struct buf *trace_io, struct slice piece)
{
    if (piece.size >= HEAD_BYTES) {
        extend(trace_io, piece.data, get_be32(piece.data + ANSWERS_AT),
               slice_make(piece.data + HEAD_BYTES, piece.size - HEAD_BYTES));
    }
}

bool
sql_trace_answer(struct sql_session *session, struct buf *trace_io)
{
    struct trace *trace = &session->trace;
    const bool is_given = trace_io != NULL && fill_head(session);
    trace->answer_count++;
    if (is_given) {
        extend(trace_io, trace->bytes.data, trace->answer_count - trace->given_count,
               slice_make(trace->bytes.data + trace->given_at,
                          trace->bytes.size - trace->given_at));
        trace->given_at = trace->bytes.size;
        trace->given_count = trace->answer_count;
    }
    if (trace_follows(trace) &&
        trace->answer_count == get_be32(trace->earlier.data + ANSWERS_AT)) {
        buf_clear(&trace->earlier);
    }
    return is_given;
}

void
sql_trace_flush(struct sql_session *session)
{
    struct trace *trace = &session->trace;
    trace->has_lasting_effect &= trace->is_partial || trace->given_at < trace->bytes.size;
}

/* ---- within the session ---- */

void
trace_deinit(struct trace *trace)
{
    buf_deinit(&trace->bytes);
    buf_deinit(&trace->earlier);
}

bool
trace_follows(const struct trace *trace)
{
    return trace->earlier.size > 0;
}

bool
trace_is_replay(const struct sql_context *cx)
{
    return trace_follows(&cx->session->trace);
}

void
trace_unrepeatable(struct sql_context *cx)
{
    cx->session->trace.is_unrepeatable = true;
}

enum status
trace_refuse(struct diag *diag, const char *detail)
{
    UNUSED(diag_fail(diag, STATUS_CONFLICT, SQLSTATE_SERIALIZATION_FAILURE, REFUSAL_TEXT));
    diag_detail(diag, "%s", detail);
    return STATUS_CONFLICT;
}

bool
sql_trace_is_refusal(const struct sql_session *session, const struct diag *diag)
{
    return !session->transaction.is_lost && diag->status == STATUS_CONFLICT &&
           strcmp(diag->message, REFUSAL_TEXT) == 0;
}

/* ---- entries ---- */

/* NULL: entries are not noted. A Query of one statement outside a block needs none: it answers
 * only once, or starts a COPY before it draws anything. */
static struct trace *
open_trace(const struct sql_context *cx)
{
    struct trace *trace = &cx->session->trace;
    trace->is_partial |=
        cx->session->transaction.block != BLOCK_OPEN && maintenance_is_alone(cx->session);
    return trace->is_partial ? NULL : trace;
}

/* Takes the next entry of the earlier trace, if that is of this kind and key. */
static bool
recall(struct trace *trace, uint8_t kind, uint32_t key, void *value_out, size_t size)
{
    if (trace->earlier_at + ENTRY_HEAD_BYTES + size > trace->earlier.size) {
        return false;
    }
    const uint8_t *entry = trace->earlier.data + trace->earlier_at;
    if (entry[0] != kind || get_be32(entry + 1) != key) {
        return false;
    }
    memcpy(value_out, entry + ENTRY_HEAD_BYTES, size);
    trace->earlier_at += ENTRY_HEAD_BYTES + size;
    return true;
}

static void
note(struct trace *trace, uint8_t kind, uint32_t key, const void *value, size_t size)
{
    if (trace->bytes.size + ENTRY_HEAD_BYTES + size > trace->limit_bytes ||
        !buf_try_reserve(&trace->bytes, ENTRY_HEAD_BYTES + size)) {
        trace->is_partial = true;
        return;
    }
    buf_u8(&trace->bytes, kind);
    buf_be32(&trace->bytes, key);
    buf_append(&trace->bytes, value, size);
    trace->seen_at = kind == 'C' ? trace->seen_at : trace->bytes.size;
}

/* As recall(), for an entry that also has this value. */
static bool
recall_same(struct trace *trace, uint8_t kind, uint32_t key, struct slice value)
{
    const size_t at = trace->earlier_at;
    uint8_t earlier[SETVAL_BYTES];
    ASSERT(value.size <= sizeof(earlier));
    const bool is_same = recall(trace, kind, key, earlier, value.size) &&
                         memcmp(earlier, value.data, value.size) == 0;
    trace->earlier_at = is_same ? trace->earlier_at : at;
    return is_same;
}

/* Close and Parse may have given the name to another text before a replay. */
static void
trace_execute(struct sql_context *cx, const char *name)
{
    const struct named_prepared *named = prepared__find(cx->session, name);
    const struct sql_prepared *prepared = named == NULL ? NULL : named->prepared;
    if (prepared == NULL) {
        return; /* it fails, and a replay in which it does not has other answers */
    }
    if (prepared->count == 0 || !statement_is_query(prepared->statements[0].ast)) {
        trace_unrepeatable(cx);
        return;
    }
    struct trace *trace = open_trace(cx);
    if (trace != NULL) {
        /* The next primary gets a PREPARE without the rest of its Query. */
        uint64_t hash = hash64(prepared__statement_text(prepared, &prepared->statements[0]), 0);
        uint8_t bytes[8];
        UNUSED(recall(trace, 'X', 0, bytes, sizeof(bytes)));
        put_be64(bytes, hash);
        note(trace, 'X', 0, bytes, sizeof(bytes));
    }
}

/* A rollback leaves nothing of these that could harm their second run. The client's node takes
 * PREPARE and DEALLOCATE back (node/router/replay_statements.h). */
static const enum ast_statement_kind repeatable_kinds[] = {
    AST_SELECT,
    AST_INSERT,
    AST_UPDATE,
    AST_MERGE,
    AST_DELETE,
    AST_TRANSACTION,
    AST_SET,
    AST_SET_CONSTRAINTS,
    AST_SHOW,
    AST_CALL,
    AST_DO,
    AST_LOCK,
    AST_NOTIFY,
    AST_LISTEN,
    AST_UNLISTEN,
    AST_DECLARE,
    AST_FETCH,
    AST_CLOSE,
    AST_EXECUTE,
    AST_EXPLAIN,
    AST_TRUNCATE,
    AST_ANALYZE,
    AST_CLUSTER,
    AST_REFRESH,
    AST_CREATE_TABLE,
    AST_CREATE_INDEX,
    AST_CREATE_SEQUENCE,
    AST_CREATE_FUNCTION,
    AST_ALTER_ROUTINE,
    AST_COMMENT_ROUTINE,
    AST_CREATE_AGGREGATE,
    AST_CREATE_CAST,
    AST_CREATE_OPERATOR,
    AST_CREATE_ENUM,
    AST_ALTER_ENUM,
    AST_CREATE_COMPOSITE,
    AST_ALTER_COMPOSITE,
    AST_MOVE_TYPE,
    AST_CREATE_BASE,
    AST_CREATE_RANGE,
    AST_CREATE_DOMAIN,
    AST_ALTER_DOMAIN,
    AST_ALTER_TABLE,
    AST_SET_OWNER,
    AST_RENAME,
    AST_SET_SCHEMA,
    AST_CREATE_SCHEMA,
    AST_ALTER_SEQUENCE,
    AST_CREATE_AS,
    AST_COMMENT,
    AST_CREATE_VIEW,
    AST_DROP,
    AST_CREATE_ROLE,
    AST_ALTER_ROLE,
    AST_RENAME_ROLE,
    AST_ROLE_SETTING,
    AST_DROP_ROLE,
    AST_GRANT_ROLE,
    AST_GRANT,
    AST_DEFAULT_PRIVILEGES,
    AST_REASSIGN_OWNED,
    AST_DROP_OWNED,
    AST_CREATE_POLICY,
    AST_ALTER_POLICY,
    AST_DROP_POLICY,
    AST_CREATE_RULE,
    AST_ALTER_RULE,
    AST_DROP_RULE,
    AST_CREATE_TRIGGER,
    AST_ALTER_TRIGGER,
    AST_DROP_TRIGGER,
    AST_EVENT_TRIGGER,
    AST_COLLATION,
    AST_CREATE_FOREIGN,
    AST_ALTER_FOREIGN,
    AST_DROP_FOREIGN,
    AST_CREATE_EXTENSION,
    AST_ALTER_EXTENSION,
    AST_DROP_EXTENSION,
    AST_COMMENT_EXTENSION,
    AST_ALTER_DATABASE,
    AST_ALTER_TABLESPACE,
    AST_CHECKPOINT,
    AST_DISCARD,
    AST_PREPARE,
    AST_DEALLOCATE,
};

/* A block refuses these, like the statements that commit by themselves. */
static const enum ast_statement_kind lone_kinds[] = {
    AST_CREATE_DATABASE, AST_DROP_DATABASE,   AST_CREATE_TABLESPACE, AST_DROP_TABLESPACE,
    AST_ALTER_SYSTEM,    AST_CREATE_SNAPSHOT, AST_DROP_SNAPSHOT,     AST_END_PREPARED,
};

static bool
is_among(enum ast_statement_kind kind, const enum ast_statement_kind *kinds, size_t count)
{
    for (size_t i = 0; i < count; i++) {
        if (kinds[i] == kind) {
            return true;
        }
    }
    return false;
}

static bool
may_repeat(const struct sql_session *session, const struct ast_statement *statement)
{
    if (statement__commits_itself(statement) ||
        (statement->kind == AST_DISCARD && statement->discard.target == AST_DISCARD_ALL)) {
        return session->transaction.block == BLOCK_OPEN;
    }
    if (statement->kind == AST_COPY) {
        return statement->copy.file == NULL;
    }
    return is_among(statement->kind, repeatable_kinds, ARRAY_SIZE(repeatable_kinds)) ||
           (is_among(statement->kind, lone_kinds, ARRAY_SIZE(lone_kinds)) &&
            session->transaction.block == BLOCK_OPEN);
}

/* The statements of a routine are judged one by one. */
void
trace_statement(struct sql_context *cx, const struct ast_statement *statement)
{
    if (!may_repeat(cx->session, statement)) {
        trace_unrepeatable(cx);
    }
    cx->session->trace.is_behind_end &=
        statement->kind == AST_TRANSACTION && (statement->transaction.kind == AST_TXN_BEGIN ||
                                               statement->transaction.kind == AST_TXN_START);
    const char *executed = statement__executed_name(statement);
    if (executed != NULL) {
        trace_execute(cx, executed);
    }
}

void
trace_chance(struct sql_context *cx, void *values_io, unsigned size, unsigned count)
{
    struct trace *trace = open_trace(cx);
    for (unsigned i = 0; trace != NULL && !trace->is_partial && i < count; i++) {
        uint8_t *value = (uint8_t *)values_io + (size_t)i * size;
        UNUSED(recall(trace, 'R', size, value, size));
        note(trace, 'R', size, value, size);
    }
}

enum status
trace_redraw(struct sql_context *cx, uint32_t sequence, int64_t *value_out, bool *is_drawn_out,
             struct diag *diag)
{
    struct trace *trace = open_trace(cx);
    uint8_t drawn[16];
    *is_drawn_out = false;
    if (trace == NULL || !recall(trace, 'N', sequence, drawn, sizeof(drawn))) {
        return STATUS_OK;
    }
    *value_out = (int64_t)get_be64(drawn);
    TRY(sequence_take_again(cx->txn, (struct object_id){sequence}, *value_out,
                            (struct csn){get_be64(drawn + 8)}, is_drawn_out, diag));
    if (*is_drawn_out) {
        note(trace, 'N', sequence, drawn, sizeof(drawn));
    }
    return STATUS_OK;
}

void
trace_draw(struct sql_context *cx, uint32_t sequence, int64_t value)
{
    struct trace *trace = open_trace(cx);
    uint8_t drawn[16];
    if (trace != NULL && sequence_is_of_txn(cx->txn, (struct object_id){sequence})) {
        UNUSED(recall(trace, 'O', 0, drawn, sizeof(uint64_t))); /* it has another id by now */
        put_be64(drawn, (uint64_t)value);
        note(trace, 'O', 0, drawn, sizeof(uint64_t));
    } else if (trace != NULL) {
        put_be64(drawn, (uint64_t)value);
        put_be64(drawn + 8, store_visible_csn(cx->store));
        note(trace, 'N', sequence, drawn, sizeof(drawn));
    }
}

/* WHERE id = currval(..) asks for each row of its table, and a replay may meet more rows. So
 * a question that is repeated gets no entry. */
static bool
recall_seen(const struct trace *trace, uint32_t key, uint8_t seen_out[SEEN_BYTES])
{
    for (size_t at = trace->seen_at; at < trace->bytes.size;
         at += ENTRY_HEAD_BYTES + SEEN_BYTES) {
        if (get_be32(trace->bytes.data + at + 1) == key) {
            memcpy(seen_out, trace->bytes.data + at + ENTRY_HEAD_BYTES, SEEN_BYTES);
            return true;
        }
    }
    return false;
}

void
trace_forget_seen(struct trace *trace)
{
    trace->seen_at = trace->bytes.size;
}

/* The session of a replay has the values of the block's end from its start on. */
bool
trace_seen(struct sql_context *cx, uint32_t key, bool has_value, uint32_t *sequence_io,
           int64_t *value_io)
{
    struct trace *trace = open_trace(cx);
    if (trace == NULL || trace->is_unrepeatable) {
        return has_value;
    }
    uint8_t seen[SEEN_BYTES] = {has_value};
    put_be32(seen + 1, *sequence_io);
    put_be64(seen + 5, has_value ? (uint64_t)*value_io : 0);
    if (!recall_seen(trace, key, seen)) {
        UNUSED(recall(trace, 'C', key, seen, sizeof(seen)));
        note(trace, 'C', key, seen, sizeof(seen));
    }
    *sequence_io = get_be32(seen + 1);
    *value_io = (int64_t)get_be64(seen + 5);
    return seen[0] != 0;
}

/* ---- a block that begins behind the end of another transaction ---- */

int64_t
trace_start_us(struct trace *trace, int64_t now_us)
{
    if (trace->first_start_us == 0) {
        return trace_follows(trace) ? (int64_t)get_be64(trace->earlier.data + FIRST_START_AT)
                                    : now_us;
    }
    uint8_t start[8];
    put_be64(start, (uint64_t)now_us);
    UNUSED(recall(trace, 'T', 0, start, sizeof(start)));
    note(trace, 'T', 0, start, sizeof(start));
    return (int64_t)get_be64(start);
}

/* What is rolled back may run again with the rest of its record. But no forfeit tells that its
 * advisory locks have gone, and a second run of the unit might not reach its ROLLBACK. */
void
trace_transaction_end(struct sql_session *session, bool committed)
{
    session->trace.is_unrepeatable |= committed || sql_block_has_locks(session);
    session->trace.is_behind_end = true;
    if (!committed && session->trace.first_start_us == 0) {
        session->trace.first_start_us = session->cx.txn_start_us;
    }
    advisory_expect_end(session);
}

bool
sql_trace_block(struct sql_session *session, struct buf *trace_out)
{
    const struct session_transaction *transaction = &session->transaction;
    const bool may_move = sql_block_may_move(session);
    if (may_move) {
        buf_be64(trace_out, (uint64_t)session->cx.txn_start_us);
        buf_append(trace_out, (const uint8_t[HEAD_BYTES]){0}, FIRST_START_AT - LOCK_TERM_AT);
        buf_be64(trace_out, (uint64_t)session->cx.txn_start_us);
        buf_u8(trace_out, 'B');
        buf_be32(trace_out, 0);
        buf_u8(trace_out, sql_block_modes(session));
        buf_u8(trace_out, transaction_modes_pack(transaction->first_modes));
    }
    return may_move;
}

/* A Bind, or a procedure behind its last COMMIT, may have used the block, too. */
bool
sql_trace_opening(struct sql_session *session, struct buf *trace_out)
{
    const bool is_unused = session->trace.is_behind_end && !session->transaction.snapshot_taken;
    session->trace.is_behind_end = false;
    return is_unused && sql_trace_block(session, trace_out);
}

void
trace_begin_block(struct sql_session *session)
{
    uint8_t modes[2];
    if (recall(&session->trace, 'B', 0, modes, sizeof(modes))) {
        session__take_modes(session, transaction_modes_unpack(modes[0]));
        session->transaction.first_modes = transaction_modes_unpack(modes[1]);
        note(&session->trace, 'B', 0, modes, sizeof(modes));
    }
}

/* ---- what outlasts a rollback ---- */

static struct slice
setval_entry(int64_t value, bool is_called, uint8_t bytes_out[SETVAL_BYTES])
{
    put_be64(bytes_out, (uint64_t)value);
    bytes_out[8] = is_called;
    return slice_make(bytes_out, SETVAL_BYTES);
}

/* A setval() that has returned is in the log, so a replay leaves it out. */
enum status
trace_before_setval(struct sql_context *cx, uint32_t sequence, int64_t value, bool is_called,
                    bool *is_done_out, struct diag *diag)
{
    struct trace *trace = &cx->session->trace;
    uint8_t bytes[SETVAL_BYTES];
    *is_done_out = recall_same(trace, 'S', sequence, setval_entry(value, is_called, bytes));
    if (!*is_done_out && (trace->is_second_run || trace_follows(trace))) {
        return trace_refuse(diag,
                            "Its setval() may have taken effect, and is not called again.");
    }
    trace->is_needed = trace->has_lasting_effect = true;
    return STATUS_OK;
}

void
trace_setval(struct sql_context *cx, uint32_t sequence, int64_t value, bool is_called)
{
    struct trace *trace = open_trace(cx);
    uint8_t bytes[SETVAL_BYTES];
    if (trace != NULL) {
        note(trace, 'S', sequence, setval_entry(value, is_called, bytes).data, sizeof(bytes));
    }
}

enum status
trace_fetch(struct sql_context *cx, const char *name, uint64_t *position_io, struct diag *diag)
{
    struct trace *trace = &cx->session->trace;
    const uint32_t key = (uint32_t)hash64(slice_from_text(name), 0);
    uint8_t bytes[8];
    put_be64(bytes, *position_io);
    if (trace_follows(trace) && !recall(trace, 'F', key, bytes, sizeof(bytes))) {
        return trace_refuse(diag, "It fetches from another cursor than before.");
    }
    *position_io = get_be64(bytes);
    trace->is_needed = trace->has_lasting_effect = true;
    if (open_trace(cx) != NULL) {
        note(trace, 'F', key, bytes, sizeof(bytes));
    }
    return STATUS_OK;
}

static uint32_t
lock_call(const struct advisory_request *request)
{
    return (uint32_t)request->verb << 3 | (uint32_t)request->of_transaction << 2 |
           (uint32_t)request->shared << 1 | (uint32_t)request->is_pair;
}

/* A call that has returned false has no entry, because a queue may have fewer jobs to skip by
 * now. Their count is bounded, or a loop that tries another key than before would never end. */
enum status
trace_recall_lock(struct sql_context *cx, const struct advisory_request *request,
                  bool *done_out, uint64_t *term_out)
{
    struct trace *trace = &cx->session->trace;
    uint8_t key[8];
    put_be64(key, request->key);
    *term_out = sql_trace_lock_term(buf_slice(&trace->earlier));
    *done_out = recall_same(trace, 'L', lock_call(request), slice_make(key, sizeof(key)));
    const bool may_refuse =
        (request->verb == ADVISORY_TRY || request->verb == ADVISORY_UNLOCK) &&
        trace->refusal_count < get_be32(trace->earlier.data + REFUSALS_AT);
    return *done_out || may_refuse
               ? STATUS_OK
               : trace_refuse(cx->diag, "It asks for other advisory locks than before.");
}

void
trace_release(struct sql_context *cx, const struct advisory_request *hold)
{
    struct trace *trace = open_trace(cx);
    uint8_t key[8];
    put_be64(key, hold->key);
    if (trace != NULL) {
        note(trace, 'A', lock_call(hold), key, sizeof(key));
    }
}

bool
trace_recall_release(struct sql_context *cx, struct advisory_request *hold_out)
{
    for (unsigned form = 0; form < 4; form++) {
        uint8_t key[8];
        *hold_out = (struct advisory_request){
            .verb = ADVISORY_UNLOCK, .shared = (form & 2) != 0, .is_pair = (form & 1) != 0};
        if (recall(&cx->session->trace, 'A', lock_call(hold_out), key, sizeof(key))) {
            hold_out->key = get_be64(key);
            trace_release(cx, hold_out);
            return true;
        }
    }
    return false;
}

bool
trace_lock(struct sql_context *cx, const struct advisory_request *request, bool is_done,
           uint64_t term)
{
    struct trace *trace = &cx->session->trace;
    uint8_t key[8];
    put_be64(key, request->key);
    trace->is_needed = true;
    trace->has_lasting_effect |= is_done && !request->of_transaction;
    trace->refusal_count += !is_done && trace->refusal_count < UINT32_MAX;
    if (is_done && request->of_transaction) {
        trace->lock_term = term;
        trace->is_unrepeatable |= term == 0;
    }
    if (open_trace(cx) != NULL && is_done) {
        note(trace, 'L', lock_call(request), key, sizeof(key));
    }
    return !trace->is_partial && !trace->is_unrepeatable && !trace_follows(trace);
}
