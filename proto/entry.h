/* entry.h: what one entry of the Raft log says, as bytes.
 *
 * Promises: encode and decode are inverse; a decoder reads any bytes without harm and answers
 *           STATUS_CORRUPT (bad checksum, short, unknown number where none may be) or
 *           STATUS_UNSUPPORTED (a format that this release does not know: the message says
 *           which). Kind and effect numbers are never reused.
 * Does not: know what a tuple or an index definition holds: bytes to this file.
 * Layout:   envelope = u8 header size | EntryHeader (proto/entry.proto: version, min_reader,
 *           kind, crc32c of the payload) | payload.
 * Thread:   pure functions.
 * See:      docs/format/entry.md.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "base/codec.h"
#include "base/status.h"
#include "proto/ids.h"

#define ENTRY_BYTES_MAX ((size_t)1 << 20) /* payload of one entry */

enum entry_kind {
    ENTRY_TXNS = 1,      /* transaction records, one after the other */
    ENTRY_TXN_PART = 2,  /* effects of a transaction that is still running */
    ENTRY_TXN_ABORT = 3, /* drops the parts of one transaction */
    ENTRY_SEQUENCE = 4,  /* raises the reserved mark of sequences */
    ENTRY_MEMBERSHIP = 5,
    ENTRY_TERM_START = 6,
    ENTRY_UPGRADE = 7, /* raises the cluster version */
};

struct entry_view {
    uint32_t version, min_reader;
    enum entry_kind kind;
    struct slice payload; /* borrowed from the bytes decoded */
};

/* In the newest format that all binaries of a cluster of that version read. */
void entry_encode_for(struct buf *out, uint32_t cluster_version, enum entry_kind kind,
                      struct slice payload);
void entry_encode(struct buf *out, enum entry_kind kind, struct slice payload); /* format 1 */
MUST_CHECK enum status entry_decode(struct slice bytes, struct entry_view *view_out,
                                    struct diag *diag);

/* ---- effects: the body of a transaction record and of a part ---- */
/* A new row has the revision 0. Each update gives it the next one, and 1 after this. */
#define ROW_REVISION_MAX 126U

enum effect_kind {
    EFFECT_INSERT = 1,         /* object, row, tuple */
    EFFECT_UPDATE = 2,         /* object, row, revision, tuple */
    EFFECT_DELETE = 3,         /* object, row */
    EFFECT_NEW_GENERATION = 4, /* object, reason, definition: create, truncate or rewrite */
    EFFECT_DROP = 5,           /* object */
    EFFECT_BUILD_INDEX = 6,    /* object = the index, table, definition */
    EFFECT_SAVEPOINT = 7,    /* number: what follows belongs to that sub-transaction, 0 = top */
    EFFECT_SEQUENCE_SET = 8, /* object, value, definition: CREATE and ALTER SEQUENCE */
    EFFECT_PIECE = 9,        /* object, row = piece, bytes: of a long value of a row to come */
    EFFECT_PIECES_END = 10,  /* object, row = first piece, number of pieces: no row refers to
                                the value any more */
    EFFECT_INSERT_ROWS = 11, /* object, row = the first, number of rows, their tuples */
    EFFECT_DISCARD = 12,     /* object, bytes: the values of some columns leave the state */
    EFFECT_MESSAGE = 13,  /* object 0, bytes: for the sessions of all nodes; no state changes */
    EFFECT_WRITER = 14,   /* number: the `writer` of the rows that follow */
    EFFECT_ROLLBACK = 15, /* number: a savepoint with effects in earlier parts is undone */
    /* entry.c uses the numbers 16 and 17. */
};

enum generation_reason {
    GENERATION_CREATE = 1,
    GENERATION_TRUNCATE = 2,
    GENERATION_REWRITE = 3,
    GENERATION_ALTER = 4,    /* a new definition over the same rows */
    GENERATION_SNAPSHOT = 5, /* the object is a new named snapshot */
};

struct effect {
    enum effect_kind kind;
    struct object_id object, table;
    struct row_id row;
    enum generation_reason reason;
    uint64_t number;    /* savepoint number, sequence value, count of pieces or of rows */
    uint8_t revision;   /* UPDATE: of the new version; 0 before cluster version 0.6.1 */
    uint32_t writer;    /* not encoded: apply sets it from the last EFFECT_WRITER */
    struct slice bytes; /* tuple, piece or definition; INSERT_ROWS: `number` times bytes, which
                           read_bytes() takes one by one. Borrowed */
};

void effect_encode(struct buf *out, const struct effect *effect);
/* EFFECT_INSERT_ROWS of rows with consecutive numbers. */
void effect_encode_rows(struct buf *out, struct object_id object, struct row_id first,
                        const struct slice *tuples, unsigned count);
/* STATUS_NOT_FOUND at the end of the reader. */
MUST_CHECK enum status effect_decode(struct reader *reader, struct effect *effect_out,
                                     struct diag *diag);

/* ---- a committed transaction: one record of an ENTRY_TXNS payload ---- */
struct txn_record {
    struct gtid gtid;
    uint64_t commit_time_us;      /* of the origin's clock: for lag, never for order */
    struct slice rolled_back;     /* varints: savepoint numbers whose effects do not count */
    struct slice parts;           /* varints: log indexes of its ENTRY_TXN_PART entries */
    struct slice savepoint_ranks; /* varints: the steps from gtid.number to the rank of each
                                     savepoint that commits with it */
    struct slice effects;         /* what did not fit the parts; may be all */
};

/* u32 size, then the record. */
void txn_record_encode(struct buf *out, const struct txn_record *record);
/* STATUS_NOT_FOUND at the end of the reader. */
MUST_CHECK enum status txn_record_decode(struct reader *reader, struct txn_record *record_out,
                                         struct diag *diag);

/* ENTRY_TXN_PART payload: gtid, savepoint numbers inside the effects. ENTRY_TXN_ABORT: gtid. */
void txn_part_encode(struct buf *out, struct gtid gtid, struct slice effects);
MUST_CHECK enum status txn_part_decode(struct slice payload, struct gtid *gtid_out,
                                       struct slice *effects_out, struct diag *diag);
/* ENTRY_SEQUENCE payload: marks. `called`: values up to and including this one are reserved;
 * else it is the next value (setval with is_called false). */
struct sequence_mark {
    struct object_id object;
    int64_t value;
    bool called;
};
void sequence_mark_encode(struct buf *out, const struct sequence_mark *mark);
/* STATUS_NOT_FOUND at the end of the reader. */
MUST_CHECK enum status sequence_mark_decode(struct reader *reader,
                                            struct sequence_mark *mark_out, struct diag *diag);

/* ENTRY_UPGRADE payload: the new cluster version (base/release.h). The decoder answers
 * STATUS_UNSUPPORTED if this binary is older. */
void upgrade_entry_encode(struct buf *out, uint32_t cluster_version);
MUST_CHECK enum status upgrade_entry_decode(struct slice payload, uint32_t *cluster_version_out,
                                            struct diag *diag);
