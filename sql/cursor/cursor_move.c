/* cursor_move.c: where a cursor stands, and where FETCH and MOVE take it.
 *
 *   0 (before the first row) <-> 1 <-> 2 .. <-> n <-> behind
 *
 * FETCH FORWARD 2 of three rows leaves it on row 2, FETCH FORWARD 5 behind the last one.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/cursor/cursor_internal.h"
#include "sql/session/acl_rows.h"
#include "sql/session/session.h"

static struct diag *
diag_of(const struct cursor *cursor)
{
    return cursor->rows.run->cx.diag;
}

uint64_t
cursor__place(const struct cursor *cursor)
{
    return cursor->position << 1 | cursor->is_behind;
}

void
cursor__go_to(struct cursor *cursor, uint64_t place)
{
    cursor->position = place >> 1;
    cursor->is_behind = (place & 1) != 0;
}

/* A cursor that has read all its rows is fetched with the session's snapshot. */
static enum status
renew_types(const struct cursor *cursor, struct batch *part)
{
    const struct run *run = cursor->rows.run;
    if (cursor->is_entered) {
        return run->cx.present != NULL ? run_renew_types(&run->cx, part) : STATUS_OK;
    }
    struct sql_context cx = *session_context(run->cx.session);
    cx.diag = run->cx.diag;
    return cx.txn != NULL && cx.catalog != NULL ? run_renew_types(&cx, part) : STATUS_OK;
}

/* Without the hidden columns at their end. */
static enum status
send(struct cursor *cursor, const struct batch *batch, unsigned row, unsigned count,
     struct sql_sink *sink)
{
    struct run *run = cursor->rows.run;
    struct arena arena;
    arena_init(&arena);
    struct batch *part = run_cut_batch(&arena, batch, row, count);
    part->column_count = cursor->column_count;
    enum status status = renew_types(cursor, part);
    if (status == STATUS_OK) {
        status = run_sink_status(&run->cx, acl_rows_send(&run->cx, sink, part));
    }
    arena_deinit(&arena);
    return status;
}

static enum status
go_forward(struct cursor *cursor, uint64_t count, struct sql_sink *sink, uint64_t *done_out)
{
    uint64_t done = 0;
    while (done < count && !cursor->is_behind) {
        const struct batch *batch;
        unsigned row;
        TRY(cursor_rows__find(&cursor->rows, cursor->position + 1, &batch, &row));
        if (batch == NULL) {
            cursor->is_behind = true;
            break;
        }
        unsigned taken = (unsigned)MIN((uint64_t)(batch->row_count - row), count - done);
        if (sink != NULL) {
            TRY(send(cursor, batch, row, taken, sink));
        }
        cursor->position += taken;
        done += taken;
    }
    *done_out = done;
    return STATUS_OK;
}

static enum status
go_backward(struct cursor *cursor, uint64_t count, struct sql_sink *sink, uint64_t *done_out)
{
    uint64_t done = 0;
    *done_out = 0;
    if (!cursor->scrolls) {
        return cursor__fail_backward(diag_of(cursor));
    }
    while (done < count && (cursor->position > 0 || cursor->is_behind)) {
        uint64_t no = cursor->is_behind ? cursor->position : cursor->position - 1;
        if (no > 0 && sink != NULL) {
            const struct batch *batch;
            unsigned row;
            TRY(cursor_rows__find(&cursor->rows, no, &batch, &row));
            TRY(send(cursor, batch, row, 1, sink));
        }
        cursor->is_behind = false;
        cursor->position = no;
        done += no > 0;
    }
    *done_out = done;
    return STATUS_OK;
}

static enum status
fetch_current(struct cursor *cursor, struct sql_sink *sink, uint64_t *done_out)
{
    bool on_row = cursor->position > 0 && !cursor->is_behind;
    *done_out = on_row;
    if (!on_row || sink == NULL) {
        return STATUS_OK;
    }
    if (!cursor->scrolls) {
        return cursor__fail_backward(diag_of(cursor));
    }
    const struct batch *batch;
    unsigned row;
    TRY(cursor_rows__find(&cursor->rows, cursor->position, &batch, &row));
    return send(cursor, batch, row, 1, sink);
}

static enum status
rewind_to(struct cursor *cursor, uint64_t position)
{
    if (cursor->position == 0 && !cursor->is_behind) {
        return STATUS_OK;
    }
    if (!cursor->scrolls) {
        return cursor__fail_backward(diag_of(cursor));
    }
    cursor->position = position;
    cursor->is_behind = false;
    return STATUS_OK;
}

/* Row `count` from 1 on, or from the last one on when it is negative. */
static enum status
fetch_absolute(struct cursor *cursor, int64_t count, struct sql_sink *sink, uint64_t *done_out)
{
    uint64_t passed;
    *done_out = 0;
    if (count == 0) {
        return rewind_to(cursor, 0);
    }
    if (count < 0) {
        TRY(go_forward(cursor, UINT64_MAX, NULL, &passed));
        TRY(go_backward(cursor, ~(uint64_t)count, NULL, &passed));
        return go_backward(cursor, 1, sink, done_out);
    }
    uint64_t before = (uint64_t)count - 1;
    if (before < cursor->position) {
        TRY(rewind_to(cursor, before));
    } else {
        TRY(go_forward(cursor, before - cursor->position, NULL, &passed));
    }
    return go_forward(cursor, 1, sink, done_out);
}

enum status
cursor__fetch(struct cursor *cursor, enum ast_fetch_direction direction, int64_t count,
              struct sql_sink *sink, uint64_t *count_out)
{
    uint64_t distance = count < 0 ? ~(uint64_t)count + 1 : (uint64_t)count;
    bool is_all = count == INT64_MAX;
    uint64_t passed;
    *count_out = 0;
    switch (direction) {
    case AST_FETCH_ABSOLUTE:
        return fetch_absolute(cursor, count, sink, count_out);
    case AST_FETCH_RELATIVE:
        if (count == 0) {
            return fetch_current(cursor, sink, count_out);
        }
        TRY(count > 0 ? go_forward(cursor, distance - 1, NULL, &passed)
                      : go_backward(cursor, distance - 1, NULL, &passed));
        return count > 0 ? go_forward(cursor, 1, sink, count_out)
                         : go_backward(cursor, 1, sink, count_out);
    case AST_FETCH_FORWARD:
    case AST_FETCH_BACKWARD:
        break;
    }
    if (count == 0) {
        return fetch_current(cursor, sink, count_out);
    }
    bool forward = (direction == AST_FETCH_FORWARD) == (count > 0);
    return forward ? go_forward(cursor, is_all ? UINT64_MAX : distance, sink, count_out)
                   : go_backward(cursor, is_all ? UINT64_MAX : distance, sink, count_out);
}
