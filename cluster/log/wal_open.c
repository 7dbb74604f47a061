/* wal_open.c: reading the log at start: check, cut a torn tail, refuse damage.
 *
 *   segment k      segment k+1         last segment
 *   [h|b1 b2 b3]   [h|b4 b5 .. old]    [h|b6 b7 torn old zero]
 *
 * The header of k+1 names the first batch it holds, so that k is whole when its batches reach
 * there; what lies behind them is of no interest. The mark, a file of its own, names the newest
 * segment that was written to: it must be there, with a good header, and one behind it goes,
 * for it never held anything. The tail of the last segment is torn when every bad block could
 * be what a write that was never synced, or an older life of the file, left; anything else is
 * damage. Behind a torn tail the log goes on in a new segment: blocks of the write that failed
 * could otherwise mix with those of its repetition.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/cipher.h"
#include "base/data_dir.h"
#include "base/errors.h"
#include "base/fault.h"
#include "cluster/log/wal_internal.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

struct names {
    uint64_t *numbers;
    size_t count, capacity;
};

static void
note_name(void *arg, const char *name)
{
    struct names *names = arg;
    unsigned long long no = strtoull(name, NULL, 16); /* 0 for the spare */
    if (no == 0 || !data_dir_owns("wal", name)) {
        return;
    }
    if (names->count == names->capacity) {
        names->capacity = MAX((size_t)16, names->capacity * 2);
        names->numbers = realloc(names->numbers, names->capacity * sizeof(uint64_t));
        ASSERT(names->numbers != NULL);
    }
    names->numbers[names->count++] = no; /* vfs_list() sorts, and the names have fixed width */
}

static enum status
damage(struct diag *diag, uint64_t no, const char *what)
{
    return diag_fail(diag, STATUS_CORRUPT, SQLSTATE_DATA_CORRUPTED,
                     "log segment %" PRIx64 " is damaged: %s", no, what);
}

/* No log gets as far as 2^63 entries, so indexes behind this header cannot wrap. */
static bool
header_fits(const struct wal_header *header, uint64_t no)
{
    return header->segment_no == no && header->first_index >= 1 &&
           header->first_index <= INT64_MAX;
}

/* Opens the file and syncs it: what the page cache holds may be there by luck only. A failed
 * sync ends the log, so only the newest segment can have lost writes in the cache. */
static enum status
open_segment(struct wal *wal, uint64_t no, bool is_newest, struct wal_header *header_out,
             struct vfs_file **file_out, struct diag *diag)
{
    char path[4096];
    struct vfs_file *file = NULL;
    wal__segment_path(wal, no, path, sizeof(path));
    bool reloads = is_newest && !fault_fires(wal->env->faults, FAULT_CANARY_CACHE_TRUSTED);
    TRY(vfs_open(wal->env->vfs, path, VFS_READ | VFS_WRITE | (reloads ? VFS_RELOAD : 0U), &file,
                 diag));
    enum status status = reloads ? STATUS_OK : vfs_sync(file, diag);
    if (status == STATUS_OK) {
        status = wal__header_read(file, header_out, diag);
    }
    if (status == STATUS_NOT_FOUND || (status == STATUS_OK && !header_fits(header_out, no))) {
        status = damage(diag, no, "its header cannot be read");
    }
    if (status == STATUS_OK) {
        status = cipher_check_key_id(wal->env->cipher, header_out->key_id, "the log", diag);
    }
    if (status != STATUS_OK) {
        vfs_close(file);
        return status;
    }
    *file_out = file;
    return STATUS_OK;
}

static enum status
apply_record(struct wal *wal, const struct wal_record *record, struct wal_marker at,
             struct diag *diag)
{
    if (record->kind == WAL_RECORD_TRUNCATE) {
        if (record->index <= wal->agreed_index || record->index > wal->last_index + 1) {
            return damage(diag, at.segment_no, "it cuts the log outside its range");
        }
        /* What was cut may have begun in a segment that retention has dropped since. */
        wal->first_index = MIN(wal->first_index, record->index);
        wal__cache_truncate(wal, record->index);
        wal__runs_truncate(wal, record->index);
        wal__markers_truncate(wal, record->index);
        wal__types_truncate(wal, record->index);
        wal->durable_index = MIN(wal->durable_index, record->index - 1);
        wal->last_index = record->index - 1;
        return STATUS_OK;
    }
    if (record->kind == WAL_RECORD_AGREED) {
        if (record->index > wal->last_index) {
            return damage(diag, at.segment_no, "entries that were agreed are missing");
        }
        wal->agreed_index = wal->agreed_written = record->index;
        return STATUS_OK;
    }
    if (record->index != wal->last_index + 1 || record->term == 0 ||
        record->term < wal__term_of(wal, wal->last_index)) {
        return damage(diag, at.segment_no, "an entry is out of order");
    }
    at.index = record->index;
    wal__marker_push(wal, at);
    struct wal_item *item = wal_item_copy(record->type, record->term, record->bytes);
    item->index = record->index;
    wal->last_index = record->index;
    wal->durable_index = record->index;
    wal__run_push(wal, record->index, record->term);
    wal__note_type(wal, item);
    wal__cache_push(wal, item);
    wal__cache_evict(wal);
    return STATUS_OK;
}

static enum status
apply_batch(struct wal *wal, const struct wal_scan *scan, uint64_t first_block,
            struct diag *diag)
{
    struct reader reader = reader_make(buf_slice(&scan->stream));
    struct wal_marker at = {.segment_no = scan->generation, .block = first_block};
    wal->before_last_batch = wal->last_index;
    for (;;) {
        struct wal_record record;
        enum status status = wal__record_decode(&reader, &record, diag);
        if (status == STATUS_NOT_FOUND) {
            return STATUS_OK;
        }
        TRY(status);
        TRY(apply_record(wal, &record, at, diag));
    }
}

/* Reads batches until `end_batch_no` (0: as far as they go). */
static enum status
read_batches(struct wal *wal, struct wal_scan *scan, uint64_t end_batch_no, struct diag *diag)
{
    while (end_batch_no == 0 || scan->batch_no < end_batch_no) {
        uint64_t first_block = scan->block;
        enum status status = wal__scan_batch(scan, diag);
        if (status == STATUS_NOT_FOUND) {
            return end_batch_no == 0
                       ? STATUS_OK
                       : damage(diag, scan->generation, "a batch that was synced is missing");
        }
        TRY(status);
        TRY(apply_batch(wal, scan, first_block, diag));
    }
    return STATUS_OK;
}

/* `next`: the header of the segment behind, NULL for the last. */
static enum status
read_segment(struct wal *wal, struct wal_segment *segment, const struct wal_header *header,
             const struct wal_header *next, bool *torn_out, struct diag *diag)
{
    uint64_t size = 0;
    TRY(vfs_size(segment->file, &size, diag));
    if (size < header->segment_bytes) {
        return damage(diag, segment->no, "it is shorter than it was made");
    }
    struct wal_scan scan;
    wal__scan_init(&scan, wal, segment, 1, header->first_batch_no, size / WAL_BLOCK_BYTES);
    enum status status =
        read_batches(wal, &scan, next != NULL ? next->first_batch_no : 0, diag);
    bool torn = true, clean = true;
    if (status == STATUS_OK && next == NULL) {
        status = wal__scan_tail(&scan, &torn, &clean, diag);
    }
    if (status == STATUS_OK && !torn) {
        status = damage(diag, segment->no, "bytes behind its last batch fail their check");
    }
    *torn_out = !clean;
    wal->next_block = scan.block;
    wal->next_batch_no = scan.batch_no;
    wal__scan_deinit(&scan);
    return status;
}

/* Removes a last segment that was made, but never marked and so never written to. */
static enum status
drop_unmarked(struct wal *wal, uint64_t no, struct diag *diag)
{
    char path[4096];
    uint8_t block[WAL_BLOCK_BYTES] = {0};
    size_t got = 0;
    struct vfs_file *file = NULL;
    wal__segment_path(wal, no, path, sizeof(path));
    TRY(vfs_open(wal->env->vfs, path, VFS_READ, &file, diag));
    enum status status = vfs_read_some(file, WAL_BLOCK_BYTES, block, sizeof(block), &got, diag);
    vfs_close(file);
    TRY(status);
    if (!wal__block_is_unused(block, no, 1)) {
        return damage(diag, no, "it holds entries, but the log's mark does not know of it");
    }
    return vfs_remove(wal->env->vfs, path, diag);
}

static uint64_t
newest_of(const struct names *names)
{
    return names->count == 0 ? 0 : names->numbers[names->count - 1];
}

static enum status
check_mark(struct wal *wal, struct names *names, struct diag *diag)
{
    uint64_t marked = 0;
    enum status status = wal__mark_read(wal, &marked, diag);
    if (status == STATUS_NOT_FOUND) {
        return names->count == 0 ? wal__mark_write(wal, 0, diag)
                                 : damage(diag, newest_of(names), "the log's mark is missing");
    }
    TRY(status);
    if (newest_of(names) == marked + 1) {
        TRY(drop_unmarked(wal, marked + 1, diag));
        names->count--;
    }
    if (newest_of(names) == marked) {
        return STATUS_OK;
    }
    diag_fail(diag, STATUS_CORRUPT, SQLSTATE_DATA_CORRUPTED,
              "the end of the log is missing: segment %" PRIx64 " was written to, \"%s\" has "
              "segments up to %" PRIx64,
              marked, wal->dir, newest_of(names));
    diag_hint(diag,
              "Entries that this node acknowledged may have been in it. If the folder is a "
              "volume that is not mounted, mount it and start again.");
    return STATUS_CORRUPT;
}

/* Headers of all segments. */
static enum status
read_headers(struct wal *wal, const struct names *names, struct wal_header *headers,
             size_t *count_out, struct diag *diag)
{
    for (size_t i = 0; i < names->count; i++) {
        struct vfs_file *file = NULL;
        TRY(open_segment(wal, names->numbers[i], i + 1 == names->count, &headers[i], &file,
                         diag));
        struct wal_segment *segment = calloc(1, sizeof(*segment));
        ASSERT(segment != NULL);
        *segment = (struct wal_segment){.no = names->numbers[i],
                                        .first_index = headers[i].first_index,
                                        .size_bytes = headers[i].segment_bytes,
                                        .file = file,
                                        .ref_count = 1};
        wal__segment_push(wal, segment);
        *count_out = i + 1;
        if (i > 0 && (names->numbers[i] != names->numbers[i - 1] + 1 ||
                      headers[i].first_batch_no < headers[i - 1].first_batch_no)) {
            return damage(diag, names->numbers[i], "it does not follow the one before");
        }
    }
    return STATUS_OK;
}

/* From the first entry on, the entries themselves tell their terms. */
static void
push_past(struct wal *wal, const struct wal_past *past)
{
    for (unsigned i = 0; i < past->count && past->runs[i].first_index < wal->first_index; i++) {
        wal__run_push(wal, past->runs[i].first_index, past->runs[i].term);
    }
}

static enum status
read_all(struct wal *wal, const struct names *names, struct diag *diag)
{
    struct wal_header *headers = calloc(MAX(names->count, (size_t)1), sizeof(*headers));
    ASSERT(headers != NULL);
    size_t count = 0;
    bool torn = false;
    enum status status = read_headers(wal, names, headers, &count, diag);
    if (status == STATUS_OK && count > 0) {
        wal->first_index = headers[0].first_index;
        wal->last_index = wal->durable_index = headers[0].first_index - 1;
        wal->cache_first = headers[0].first_index;
        push_past(wal, &headers[0].past);
    }
    for (size_t i = 0; i < count && status == STATUS_OK; i++) {
        if (headers[i].first_index > wal->last_index + 1) {
            status = damage(diag, names->numbers[i], "entries before it are missing");
            break;
        }
        status = read_segment(wal, wal->segments[i], &headers[i],
                              i + 1 < count ? &headers[i + 1] : NULL, &torn, diag);
    }
    free(headers);
    TRY(status);
    if (torn) {
        log_info(wal->env->log, "cluster", "cut a torn log tail after_index=%" PRIu64,
                 wal->last_index);
    }
    if (count == 0 || torn) {
        struct wal_past past;
        wal__past(wal, wal->last_index, &past);
        return wal__segment_create(wal, wal->last_index + 1, &past, diag);
    }
    return STATUS_OK;
}

enum status
wal_open(const struct wal_options *options, struct wal **wal_out, struct diag *diag)
{
    *wal_out = NULL;
    struct wal *wal = calloc(1, sizeof(*wal));
    ASSERT(wal != NULL);
    wal->env = options->env;
    wal->dir = strdup(options->dir);
    wal->mark_dir = strdup(options->mark_dir);
    ASSERT(wal->dir != NULL && wal->mark_dir != NULL);
    wal->segment_bytes =
        options->segment_bytes == 0 ? WAL_SEGMENT_BYTES_DEFAULT : options->segment_bytes;
    wal->segment_bytes =
        MAX(wal->segment_bytes, WAL_SEGMENT_BYTES_MIN) / WAL_BLOCK_BYTES * WAL_BLOCK_BYTES;
    wal->cache_bytes =
        options->cache_bytes == 0 ? WAL_CACHE_BYTES_DEFAULT : options->cache_bytes;
    wal->marked_type = options->marked_type;
    wal->on_durable = options->on_durable;
    wal->on_damage = options->on_damage;
    wal->on_dropped = options->on_dropped;
    wal->arg = options->arg;
    wal->mark_sync_interval_ms = options->mark_sync_interval_ms;
    mutex_init(&wal->mu, LOCK_RANK_LOG);
    cond_init(&wal->durable_changed);
    wal->first_index = wal->cache_first = options->first_index;
    wal->last_index = wal->durable_index = options->first_index - 1;
    wal->next_batch_no = 1;
    struct names names = {0};
    enum status status = vfs_list(wal->env->vfs, wal->dir, note_name, &names, diag);
    if (status == STATUS_OK) {
        status = check_mark(wal, &names, diag);
    }
    if (status == STATUS_OK && names.count == 0) {
        push_past(wal, &options->past);
    }
    if (status == STATUS_OK) {
        status = read_all(wal, &names, diag);
    }
    if (status == STATUS_OK) {
        status = wal__spare_open(wal, diag);
    }
    if (status == STATUS_OK && options->owner_id != 0) {
        status = wal__synced_open(wal, options->owner_id, diag);
    }
    free(names.numbers);
    wal->write_next = wal->last_index + 1;
    if (status != STATUS_OK) {
        wal_close(wal);
        return status;
    }
    *wal_out = wal;
    return STATUS_OK;
}
