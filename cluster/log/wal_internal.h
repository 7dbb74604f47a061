/* wal_internal.h: the insides of the log, for this folder only.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "base/codec.h"
#include "base/env.h"
#include "base/lock.h"
#include "base/log.h"
#include "base/vfs.h"
#include "base/worker.h"
#include "cluster/log/wal.h"
#include "cluster/log/wal_counts.h"

#include <stdatomic.h>

#define WAL_BLOCK_BYTES 512U
#define WAL_BLOCK_HEADER_BYTES 16U
#define WAL_BLOCK_PAYLOAD_BYTES (WAL_BLOCK_BYTES - WAL_BLOCK_HEADER_BYTES)
#define WAL_RECORD_HEADER_BYTES 24U
#define WAL_BATCH_BYTES ((size_t)1 << 20) /* a group is closed when it has that much */
#define WAL_BATCH_MAX ((size_t)3 << 20)   /* with the entry that closed it and headers */
#define WAL_MARKER_GAP_BYTES (32U << 10)
#define WAL_MAGIC "RDBWAL01"

enum wal_block_flag { WAL_BLOCK_FIRST = 1, WAL_BLOCK_LAST = 2 };
enum wal_record_kind { WAL_RECORD_ENTRY = 1, WAL_RECORD_TRUNCATE = 2, WAL_RECORD_AGREED = 3 };

struct wal_segment {
    uint64_t no; /* also the generation of its blocks */
    uint64_t first_index, size_bytes;
    struct vfs_file *file;
    unsigned ref_count; /* guarded by mu; the list has one */
};

/* Where to begin to look for an entry: the first entry at or behind `block` is `index`. */
struct wal_marker {
    uint64_t index, segment_no, block;
    bool rewrite; /* entries from here on replace some that lie before it */
};

struct wal_record {
    enum wal_record_kind kind;
    uint8_t type;
    uint64_t index, term;
    struct slice bytes;
};

/* What one write and one sync make durable. */
struct wal_group {
    uint64_t truncate_from; /* 0: no */
    struct wal_past past;   /* before what this group changes */
    uint64_t first, last;   /* entries; last < first: none */
    uint64_t agreed;        /* entries up to here; 0: nothing new */
    int64_t write_ns, sync_ns;
};

/* data/raft/synced: see wal_synced.c. */
struct wal_synced {
    uint64_t owner_id;
    uint64_t next_batch_no; /* all batches before it were synced */
    struct wal_end end;     /* of the log after them */
    uint64_t served_term;
    bool is_short; /* the log has lost `end`, and its batches are other ones by now */
};

struct wal_items {
    struct wal_item **list; /* references */
    size_t count;
};

struct wal {
    struct env *env;
    char *dir, *mark_dir;
    uint64_t segment_bytes;
    size_t cache_bytes;
    void (*on_durable)(void *arg);
    void (*on_damage)(void *arg, const struct diag *diag);
    void (*on_dropped)(void *arg, struct wal_item *const *items, size_t count);
    void *arg;
    struct worker *writer;
    struct wal_end last_served;
    struct vfs_file *synced_file; /* NULL: the log has no synced mark */
    int64_t mark_sync_interval_ms;
    struct worker *mark_syncer; /* NULL: the writer syncs the mark itself */
    atomic_bool mark_sync_is_due, mark_fails;
    atomic_bool is_stopping;
    bool is_held; /* the caller of wal_write_here() does the writer's work */

    struct mutex mu;
    struct cond durable_changed;
    /* guarded by mu */
    uint64_t first_index, last_index, durable_index;
    uint64_t write_next;    /* first entry that no group has taken */
    uint64_t truncate_from; /* to be told to the disk before anything else; 0: nothing */
    uint64_t agreed_index, agreed_written; /* as noted, and as far as a group has taken it */
    bool damaged;
    struct diag damage;
    struct wal_item **ring; /* entries [cache_first, last_index], at index % capacity */
    uint64_t ring_capacity, cache_first;
    size_t cached_bytes;
    struct wal_term_run *runs;
    size_t run_count, run_capacity;
    struct wal_segment **segments; /* oldest first; the last one grows */
    size_t segment_count, segment_capacity;
    uint64_t total_bytes; /* of the segments; older ones may have another size */
    struct wal_marker *markers;
    size_t marker_count, marker_capacity;
    uint64_t keep_index, keep_bytes;
    uint8_t marked_type;
    uint64_t *marked; /* indexes of entries of marked_type */
    size_t marked_count, marked_capacity;
    bool rewriting; /* the next marker begins what a truncation rewrote */
    struct wal_counts counts;
    struct wal_end lost_end; /* index 0: the log is not short */
    uint64_t served_term, dropped_term;
    struct wal_items dropped; /* for on_dropped() */

    /* whoever does the writer's work (and open) */
    uint64_t next_block; /* of the last segment */
    uint64_t next_batch_no;
    uint64_t before_last_batch; /* at open: the last entry before the newest batch */
    struct wal_synced synced;   /* as last written */
    struct buf stream, blocks;
    struct vfs_file *spare;       /* a file to become the next segment */
    uint64_t spare_bytes;         /* prepared so far */
    bool has_rolled;              /* a segment has filled up since the log was opened */
    struct wal_segment *retiring; /* off the list, but its file could not go yet */
    struct wal_item **group;      /* entries being written */
    bool written;                 /* the group is written, and not yet synced */
    struct wal_group written_group;
    uint64_t written_block;
    size_t group_count, group_capacity;
};

/* ---- wal_format.c ---- */
void wal__segment_path(const struct wal *wal, uint64_t no, char *path, size_t size);
MUST_CHECK enum status wal__segment_create(struct wal *wal, uint64_t first_index,
                                           const struct wal_past *past, struct diag *diag);
/* The number of the newest segment that was ever written to; 0: none was. STATUS_NOT_FOUND: the
 * log was never opened. */
MUST_CHECK enum status wal__mark_write(struct wal *wal, uint64_t segment_no, struct diag *diag);
MUST_CHECK enum status wal__mark_read(struct wal *wal, uint64_t *segment_no_out,
                                      struct diag *diag);
struct wal_header {
    uint64_t segment_no, first_index, first_batch_no, segment_bytes;
    uint32_t key_id;      /* 0: the blocks are not encrypted */
    struct wal_past past; /* before first_index */
};
/* STATUS_NOT_FOUND: not a header. */
MUST_CHECK enum status wal__header_read(struct vfs_file *file, struct wal_header *header_out,
                                        struct diag *diag);
/* Cuts wal->stream into wal->blocks: the next batch, at the next block of that segment. */
void wal__blocks_encode(struct wal *wal, uint64_t generation);
enum wal_block_state { WAL_BLOCK_GOOD, WAL_BLOCK_BLANK, WAL_BLOCK_OLD, WAL_BLOCK_BAD };
struct wal_block_view {
    enum wal_block_state state;
    uint32_t batch_no; /* low bits */
    unsigned flags;
    struct slice payload; /* as on disk: it may be encrypted */
};
void wal__block_decode(const uint8_t *bytes, uint64_t generation, uint64_t block,
                       struct wal_block_view *view_out);
/* Is it blank or of an older generation, perhaps but for one flipped bit? */
bool wal__block_is_unused(const uint8_t *bytes, uint64_t generation, uint64_t block);
void wal__record_encode(struct buf *stream, const struct wal_record *record);
/* STATUS_NOT_FOUND at the end. */
MUST_CHECK enum status wal__record_decode(struct reader *reader, struct wal_record *record_out,
                                          struct diag *diag);

/* Reads batches one after the other. */
struct wal_scan {
    const struct cipher *cipher;
    struct vfs_file *file;
    uint64_t generation, block, batch_no;
    uint64_t file_blocks;
    uint64_t chunk_block;
    size_t chunk_bytes;
    uint8_t *chunk;
    struct buf stream; /* of the batch last read */
};
void wal__scan_init(struct wal_scan *scan, const struct wal *wal,
                    const struct wal_segment *segment, uint64_t block, uint64_t batch_no,
                    uint64_t file_blocks);
void wal__scan_deinit(struct wal_scan *scan);
/* STATUS_NOT_FOUND where no whole batch begins; scan->block stays there. */
MUST_CHECK enum status wal__scan_batch(struct wal_scan *scan, struct diag *diag);
/* After it: true when all that follows is what an unsynced write or an older life of the
 * segment may leave behind. `clean_out`: no unsynced or decayed block is among it. */
MUST_CHECK enum status wal__scan_tail(struct wal_scan *scan, bool *torn_out, bool *clean_out,
                                      struct diag *diag);

/* ---- wal_spare.c ---- */
MUST_CHECK enum status wal__spare_open(struct wal *wal, struct diag *diag);
bool wal__spare_is_ready(const struct wal *wal);
/* Is it time to prepare the next part? */
bool wal__spare_is_due(const struct wal *wal);
/* Prepares a part, if one is due. True: there is more to do. A failure is left for the next
 * roll to report. */
bool wal__spare_prepare(struct wal *wal);
/* Gives the spare as the file of segment `no`. Its name is not synced. */
MUST_CHECK enum status wal__spare_take(struct wal *wal, uint64_t no, struct vfs_file **file_out,
                                       struct diag *diag);
/* True: retention let the oldest segment go. */
bool wal__drop_oldest(struct wal *wal);

/* ---- wal_synced.c ---- */
/* The log has been read: compares it with the mark, and makes the mark durable. */
MUST_CHECK enum status wal__synced_open(struct wal *wal, uint64_t owner_id, struct diag *diag);
MUST_CHECK enum status wal__synced_start(struct wal *wal, struct diag *diag);
void wal__synced_stop(struct wal *wal);
/* All batches so far are synced, and the log ends there. */
MUST_CHECK enum status wal__synced_advance(struct wal *wal, struct wal_end end,
                                           struct diag *diag);
/* Writes the served term, if that is news. */
void wal__synced_refresh(struct wal *wal);

/* ---- wal_open.c, wal.c, wal_writer.c ---- */
void wal__cache_push(struct wal *wal, struct wal_item *item); /* takes item */
void wal__cache_evict(struct wal *wal);
void wal__cache_truncate(struct wal *wal, uint64_t index);
void wal__run_push(struct wal *wal, uint64_t index, uint64_t term);
void wal__runs_truncate(struct wal *wal, uint64_t index);
uint64_t wal__term_of(const struct wal *wal, uint64_t index);
void wal__past(const struct wal *wal, uint64_t index, struct wal_past *past_out);
void wal__cache_drop_below(struct wal *wal, uint64_t index);
/* Keeps it if it is far enough from the one before. */
void wal__marker_push(struct wal *wal, struct wal_marker marker);
void wal__note_type(struct wal *wal, const struct wal_item *item);
void wal__types_truncate(struct wal *wal, uint64_t index);
void wal__markers_truncate(struct wal *wal, uint64_t index);
size_t wal__markers_up_to(const struct wal *wal, uint64_t index); /* how many; mu held */
void wal__segment_push(struct wal *wal, struct wal_segment *segment);
void wal__segment_unref(struct wal *wal, struct wal_segment *segment);
bool wal__write_step(struct wal *wal);
bool wal__writer_step(void *wal); /* of the worker */
void wal__hand_over_dropped(struct wal *wal);
void wal__forget_group(struct wal *wal);
void wal__latch_damage(struct wal *wal, const struct diag *diag);
