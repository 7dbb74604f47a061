/* peer_fuzz.c: a frame of another member, and the lists of members and terms that frames carry.
 * What is decoded can be encoded and decoded again.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/crc.h"
#include "cluster/log/wal.h"
#include "cluster/membership/members.h"
#include "cluster/transport/message.h"
#include "tests/fuzz/decoder.h"

static void
add_frame(struct buf *seeds, struct peer_message message)
{
    struct buf frame = BUF_EMPTY;
    message.to_id = UINT64_MAX / 3;
    message.term = 300;
    peer_message_encode(&frame, &message);
    buf_bytes(seeds, buf_slice(&frame));
    buf_deinit(&frame);
}

static void
add_lists(struct buf *seeds)
{
    struct buf bytes = BUF_EMPTY;
    const struct membership membership = {
        .cluster_id = 77,
        .index = 9,
        .members = {
            .count = 2,
            .timeline = {.count = 1, .term = 7, .fork_index = 5, .fork_term = 3},
            .list = {{.id = 1, .name = "n1", .host = "::1", .peer_port = 7432, .voter = true},
                     {.id = 2,
                      .name = "n2",
                      .host = "two.test",
                      .peer_port = 7433,
                      .stays_learner = true,
                      .seat = 1,
                      .site = "far"}}}};
    membership_encode(&membership, &bytes);
    add_frame(seeds, (struct peer_message){.kind = PEER_HELLO,
                                           .hello = {.protocol = PEER_PROTOCOL,
                                                     .cluster_name = "c",
                                                     .node_name = "n1",
                                                     .version = "0.6.1",
                                                     .membership = buf_slice(&bytes)}});
    add_frame(seeds, (struct peer_message){.kind = PEER_REPLY, .payload = buf_slice(&bytes)});
    buf_clear(&bytes);
    members_encode(&membership.members, &bytes);
    add_frame(seeds,
              (struct peer_message){.kind = PEER_FOUNDING, .payload = buf_slice(&bytes)});
    buf_clear(&bytes);
    wal_past_encode(&(struct wal_past){.runs = {{1, 1}, {9, 4}}, .count = 2}, &bytes);
    add_frame(seeds, (struct peer_message){.kind = PEER_PIECE, .payload = buf_slice(&bytes)});
    buf_deinit(&bytes);
}

void
fuzz_seeds(struct buf *seeds_out)
{
    const struct peer_entry entries[] = {
        {.term = 3, .type = 1, .bytes = slice_from_text("entry")}, {.term = 300, .type = 2}};
    add_frame(seeds_out, (struct peer_message){.kind = PEER_APPEND,
                                               .prev_index = 70000,
                                               .prev_term = 3,
                                               .entries = entries,
                                               .entry_count = ARRAY_SIZE(entries)});
    add_frame(seeds_out,
              (struct peer_message){.kind = PEER_VOTE, .last_index = 9, .pre_vote = true});
    add_frame(seeds_out, (struct peer_message){.kind = PEER_PING,
                                               .commit_time_us = -1,
                                               .trouble = 5,
                                               .last_copy_id = 2,
                                               .witness_term = 3});
    add_lists(seeds_out);
}

static void
read_lists(struct slice bytes)
{
    struct membership membership;
    struct wal_past past;
    struct buf again = BUF_EMPTY;
    (void)(wal_past_decode(bytes, &past, NULL) == STATUS_OK);
    if (membership_decode(bytes, &membership, NULL) == STATUS_OK ||
        members_decode(bytes, &membership.members, NULL) == STATUS_OK) {
        members_encode(&membership.members, &again);
        ASSERT(members_decode(buf_slice(&again), &membership.members, NULL) == STATUS_OK);
    }
    buf_deinit(&again);
}

/* The payload is whatever follows the header. */
static void
seal(struct buf *frame)
{
    if (frame->size >= PEER_FRAME_HEADER_BYTES) {
        uint32_t size = (uint32_t)(frame->size - PEER_FRAME_HEADER_BYTES);
        uint32_t header_size = MIN(get_u32(frame->data), size);
        put_u32(frame->data, header_size);
        put_u32(frame->data + 4, size - header_size);
        put_u32(frame->data + 8, crc32c(0, frame->data + PEER_FRAME_HEADER_BYTES, size));
    }
}

bool
fuzz_decode(struct slice input)
{
    struct arena arena;
    struct diag diag = {0};
    struct peer_message message;
    struct buf frame = BUF_EMPTY, again = BUF_EMPTY;
    arena_init(&arena);
    (void)fuzz_accepts(peer_message_decode(input, &arena, &message, &diag), &diag);
    diag_clear(&diag);
    buf_append(&frame, input.data, input.size);
    seal(&frame);
    bool is_accepted =
        fuzz_accepts(peer_message_decode(buf_slice(&frame), &arena, &message, &diag), &diag);
    if (is_accepted) {
        read_lists(message.hello.membership);
        read_lists(message.payload);
        peer_message_encode(&again, &message);
        ASSERT(peer_message_decode(buf_slice(&again), &arena, &message, NULL) == STATUS_OK);
    }
    buf_deinit(&frame);
    buf_deinit(&again);
    arena_deinit(&arena);
    return is_accepted;
}
