/* message.h: what members say to each other, as structs and as frames of bytes.
 *
 * Promises: encode and decode are inverse; a decoder reads any bytes without harm: a frame that
 *           is too large, fails its checksum or says what no message says is STATUS_CORRUPT.
 * Thread:   pure functions.
 * See:      docs/protocol/peer.md, proto/peer.proto.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "base/arena.h"
#include "base/slice.h"
#include "base/status.h"

#define PEER_PROTOCOL 2U
#define PEER_FRAME_HEADER_BYTES 12U
#define PEER_HEADER_BYTES_MAX ((size_t)256 << 10)
#define PEER_PAYLOAD_BYTES_MAX ((size_t)8 << 20)
#define PEER_ENTRIES_MAX 4096U

enum peer_kind {
    PEER_HELLO = 1,
    PEER_APPEND = 2,
    PEER_APPEND_RESULT = 3,
    PEER_VOTE = 4,
    PEER_VOTE_RESULT = 5,
    PEER_TIMEOUT_NOW = 6,
    PEER_PING = 7,
    PEER_PONG = 8,
    PEER_REQUEST = 9,
    PEER_REPLY = 10,
    PEER_PROMISE = 11,    /* of a new directory: see membership/formation.h */
    PEER_FOUNDING = 12,   /* a member's answer to it */
    PEER_FORGOT = 13,     /* to a directory that once had more of the log than now */
    PEER_FETCH = 14,      /* on a connection for a checkpoint: `number` is enum peer_fetch */
    PEER_PIECE = 15,      /* its answer; that to PEER_FETCH_LOG is a PEER_APPEND */
    PEER_PARTED = 16,     /* the receiver's agreed log is not the sender's */
    PEER_READ = 17,       /* to the leader: asks for a read index */
    PEER_READ_INDEX = 18, /* its answer */
};
#define PEER_KIND_LAST PEER_READ_INDEX

enum peer_fetch { PEER_FETCH_BEGIN = 1, PEER_FETCH_PAGES = 2, PEER_FETCH_LOG = 3 };

struct peer_entry {
    uint64_t term;
    uint8_t type;
    struct slice bytes;
};

struct peer_hello {
    uint32_t protocol, min_reader;
    const char *cluster_name, *node_name, *version, *listen_host;
    uint64_t node_id; /* key of the node's name */
    uint64_t raft_id; /* of its data directory */
    uint64_t cluster_id;
    uint16_t peer_port, sql_port, api_port;
    uint32_t page_size;      /* of the node's storage; 0: not told */
    bool fetches;            /* this connection is for a checkpoint, and for nothing else */
    struct slice membership; /* the newest agreed list that the node knows; may be empty */
};

/* Fields as in proto/peer.proto; those that a kind does not use are zero. */
struct peer_message {
    enum peer_kind kind;
    uint64_t to_id; /* Raft id; 0: whatever directory the node has */
    uint64_t term;
    uint64_t prev_index, prev_term, commit_index;
    const struct peer_entry *entries;
    unsigned entry_count;
    uint64_t rejected, last_index, last_term;
    bool disrupt, pre_vote, granted;
    uint64_t number, first_index, log_index, applied_index;
    uint64_t needs_index; /* of the log, from here on; 0: what follows from log_index */
    uint64_t log_bytes;   /* of all its segments */
    uint32_t sending;     /* checkpoints, to how many */
    int64_t commit_time_us;
    uint32_t trouble, mild_trouble;
    uint32_t heard_seats, answered_seats;
    uint64_t copy_key;
    const char *copy_address; /* NULL: none */
    int64_t wall_us;
    uint32_t promise_ms;
    uint64_t last_copy_id, witness_term;
    bool dropped_commits;
    uint32_t cluster_version, page_format, binary_version;
    struct peer_hello hello;
    struct slice payload; /* request, reply, founding; of a hello: proof.h */
};

/* Appends one frame. */
void peer_message_encode(struct buf *out, const struct peer_message *message);
/* Bytes of the frame that begins `bytes`: 0 when more are needed to tell or to have it whole.
 */
MUST_CHECK enum status peer_frame_size(struct slice bytes, size_t *size_out, struct diag *diag);
/* `frame` is one whole frame; the message borrows from it and from the arena. */
MUST_CHECK enum status peer_message_decode(struct slice frame, struct arena *arena,
                                           struct peer_message *message_out, struct diag *diag);
