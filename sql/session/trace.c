/* trace.c: see trace.h. A trace is the start of the transaction (8 bytes), and then entries of
 * a kind (1 byte), a key (4 bytes) and a value:
 *
 *   'N'  nextval()   the sequence; its value, and the CSN that was visible (8 bytes each)
 *   'C'  currval()   the sequence, or 0 for lastval(); whether there is a value (1 byte), its
 *                    sequence (4 bytes) and the value (8 bytes)
 *   'R'  chance      the size of the value; the value
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/session/trace.h"
#include "sql/session/session_state.h"
#include "sql/sql_trace.h"

#define HEAD_BYTES 8U
#define ENTRY_HEAD_BYTES 5U
#define IDLE_BYTES_MAX ((size_t)4 << 10)

size_t
sql_replay_limit_bytes(const struct sql_session *session)
{
    return session->settings.replay_limit_bytes;
}

void
sql_trace_begin(struct sql_session *session, size_t limit_bytes, struct slice earlier)
{
    struct trace *trace = &session->trace;
    buf_clear(&trace->bytes);
    buf_clear(&trace->earlier);
    buf_trim(&trace->bytes, IDLE_BYTES_MAX);
    buf_trim(&trace->earlier, IDLE_BYTES_MAX);
    buf_be64(&trace->bytes, 0);
    if (earlier.size >= HEAD_BYTES) {
        buf_append(&trace->earlier, earlier.data, earlier.size);
    }
    trace->earlier_at = HEAD_BYTES;
    trace->limit_bytes = limit_bytes;
    trace->is_partial = trace->is_unrepeatable = trace->reads_sequences = false;
}

void
sql_trace_set_warning(struct sql_session *session, void (*warn)(void *arg))
{
    session->trace.warn = warn;
}

bool
sql_trace_is_repeatable(const struct sql_session *session)
{
    return session->trace.limit_bytes > 0 && !session->trace.is_unrepeatable;
}

bool
sql_trace_reads_sequences(const struct sql_session *session)
{
    return session->trace.reads_sequences;
}

bool
sql_trace_end(struct sql_session *session, struct slice *trace_out)
{
    struct trace *trace = &session->trace;
    if (trace->is_partial || trace->limit_bytes == 0 ||
        trace->bytes.size > session->settings.replay_limit_bytes) {
        return false;
    }
    put_be64(trace->bytes.data, (uint64_t)session->cx.txn_start_us);
    *trace_out = buf_slice(&trace->bytes);
    return true;
}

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

int64_t
trace_start_us(const struct trace *trace, int64_t now_us)
{
    return trace_follows(trace) ? (int64_t)get_be64(trace->earlier.data) : now_us;
}

/* These leave nothing when their transaction is rolled back. The statements of a routine are
 * judged one by one. */
void
trace_statement(struct trace *trace, const struct ast_statement *statement)
{
    switch (statement->kind) {
    case AST_SELECT:
    case AST_INSERT:
    case AST_UPDATE:
    case AST_MERGE:
    case AST_DELETE:
    case AST_TRANSACTION:
    case AST_SET:
    case AST_SET_CONSTRAINTS:
    case AST_SHOW:
    case AST_CALL:
    case AST_DO:
    case AST_LOCK:
    case AST_NOTIFY:
    case AST_DECLARE:
    case AST_FETCH:
    case AST_CLOSE:
        return;
    default:
        trace->is_unrepeatable = true;
    }
}

void
trace_unrepeatable(struct sql_context *cx)
{
    struct sql_session *session = cx->session;
    bool warns = session->trace.warn != NULL && session->transaction.block == BLOCK_OPEN &&
                 sql_trace_is_repeatable(session);
    session->trace.is_unrepeatable = true;
    if (warns) {
        session->trace.warn(session->node_arg);
    }
}

/* ---- entries ---- */

/* NULL: entries are not noted. */
static struct trace *
open_trace(const struct sql_context *cx)
{
    struct trace *trace = &cx->session->trace;
    trace->is_partial |= cx->session->transaction.block != BLOCK_OPEN;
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
    if (trace != NULL) {
        uint8_t drawn[16];
        put_be64(drawn, (uint64_t)value);
        put_be64(drawn + 8, store_visible_csn(cx->store));
        note(trace, 'N', sequence, drawn, sizeof(drawn));
    }
}

/* The session of a replay has the values of the block's end from its start on. */
bool
trace_seen(struct sql_context *cx, uint32_t key, bool has_value, uint32_t *sequence_io,
           int64_t *value_io)
{
    struct trace *trace = open_trace(cx);
    cx->session->trace.reads_sequences = true;
    if (trace == NULL) {
        return has_value;
    }
    uint8_t seen[13] = {has_value};
    put_be32(seen + 1, *sequence_io);
    put_be64(seen + 5, has_value ? (uint64_t)*value_io : 0);
    UNUSED(recall(trace, 'C', key, seen, sizeof(seen)));
    note(trace, 'C', key, seen, sizeof(seen));
    *sequence_io = get_be32(seen + 1);
    *value_io = (int64_t)get_be64(seen + 5);
    return seen[0] != 0;
}
