/* exchange.c: the counts of other members, by a peer call. An answer that is too long for one
 * reply stays with its node under a number, and is fetched piece by piece.
 *
 *   request:  u8 book, u64 number (0: a new question), u32 offset, the question
 *   reply:    u64 number, u32 size of the whole answer, a piece. Empty: there is no answer.
 *
 * SPDX-License-Identifier: Apache-2.0 */
#include "node/accounting/keeper_internal.h"
#include "node/rpc/peer_calls.h"

#define PIECE_BYTES_MAX ((size_t)512 << 10)

/* ---- answering ---- */

void
keeper_answer(struct keeper *keeper, const struct peer_request *request, struct buf *reply)
{
    struct reader in = reader_make(request->body);
    unsigned book = read_u8(&in);
    uint64_t number = read_u64(&in);
    size_t offset = read_u32(&in);
    if (in.failed || book >= BOOK_COUNT ||
        !scheduler_has_task(keeper->services->scheduler, TASK_COUNTS)) {
        return;
    }
    struct long_answer fresh = {0}, *answer = &keeper->answers[number % LONG_ANSWERS_MAX];
    if (number == 0) {
        answer = &fresh;
        accounting_answer(keeper->accounting, (enum book)book,
                          read_slice(&in, reader_left(&in)), &fresh.bytes);
        offset = 0;
    }
    if (fresh.bytes.size > PIECE_BYTES_MAX) {
        fresh.number = number = ++keeper->answer_count;
        answer = &keeper->answers[number % LONG_ANSWERS_MAX];
        buf_deinit(&answer->bytes);
        *answer = fresh;
    }
    if (answer->number == number && offset < answer->bytes.size) {
        size_t size = MIN(answer->bytes.size - offset, PIECE_BYTES_MAX);
        buf_u64(reply, number);
        buf_u32(reply, (uint32_t)answer->bytes.size);
        buf_append(reply, answer->bytes.data + offset, size);
        if (offset + size == answer->bytes.size) {
            buf_deinit(&answer->bytes);
        }
    }
}

/* ---- asking ---- */

struct fetching {
    struct keeper *keeper;
    enum book book;
    struct peer_call call;
    struct buf request;
};

static void
begin_request(struct fetching *fetching, uint64_t number, size_t offset)
{
    buf_clear(&fetching->request);
    buf_u8(&fetching->request, (uint8_t)fetching->book);
    buf_u64(&fetching->request, number);
    buf_u32(&fetching->request, (uint32_t)offset);
    fetching->call.body = buf_slice(&fetching->request);
}

/* `reply` holds the first piece. A member that stops answering is no failure. */
static enum status
hear_member(struct fetching *fetching, uint64_t member_id, struct buf *reply, struct diag *diag)
{
    struct buf answer = BUF_EMPTY;
    enum status status = STATUS_OK;
    while (status == STATUS_OK) {
        struct reader in = reader_make(buf_slice(reply));
        uint64_t number = read_u64(&in);
        size_t size = read_u32(&in);
        if (in.failed || reader_left(&in) == 0) {
            break;
        }
        buf_append(&answer, in.next, reader_left(&in));
        if (answer.size >= size) {
            accounting_hear(fetching->keeper->accounting, fetching->book, buf_slice(&answer));
            break;
        }
        begin_request(fetching, number, answer.size);
        status = peer_call(fetching->keeper->services, member_id, &fetching->call, reply, diag);
    }
    buf_deinit(&answer);
    return status == STATUS_TIMEOUT ? STATUS_OK : status;
}

/* The connected members but this node. */
static void
list_others(struct keeper *keeper, struct cluster_state *state_out)
{
    unsigned count = 0;
    cluster_state(keeper->services->cluster, state_out);
    for (unsigned i = 0; i < state_out->member_count; i++) {
        if (state_out->members[i].connected && !state_out->members[i].self) {
            state_out->members[count++] = state_out->members[i];
        }
    }
    state_out->member_count = count;
}

enum status
keeper_exchange(struct keeper *keeper, enum book book, struct waiter *waiter, struct diag *diag)
{
    struct cluster_state others;
    struct peer_replies replies;
    struct fetching fetching = {
        .keeper = keeper, .book = book, .call = {.kind = PEER_CALL_COUNTS, .waiter = waiter}};
    list_others(keeper, &others);
    if (others.member_count == 0) {
        return STATUS_OK;
    }
    begin_request(&fetching, 0, 0);
    accounting_ask(keeper->accounting, book, &fetching.request);
    fetching.call.body = buf_slice(&fetching.request);
    enum status status =
        peer_call_all(keeper->services, &others, &fetching.call, &replies, diag);
    for (unsigned i = 0; status == STATUS_OK && i < others.member_count; i++) {
        status =
            hear_member(&fetching, others.members[i].member.id, &replies.of[i].bytes, diag);
    }
    peer_replies_deinit(&replies);
    buf_deinit(&fetching.request);
    return status;
}
