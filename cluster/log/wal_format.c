/* wal_format.c: bytes of segments: header, blocks, records. See docs/format/log.md.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/cipher.h"
#include "base/crc.h"
#include "base/durable_file.h"
#include "base/errors.h"
#include "cluster/log/wal_internal.h"

#include <assert.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

#define SCAN_CHUNK_BYTES ((size_t)256 << 10)
#define FORMAT_VERSION 3U
#define FORMAT_OLDEST 2U  /* still written without encryption */
#define MIN_READER_AT 52U /* here in every format, as magic and checksum are */
#define KEY_ID_AT 56U
#define HEADER_PAST 64U        /* offset */
#define UNUSED_BLOCKS_SURE 16U /* in a row: two sectors of 4 KiB */
#define MARK_NAME "log"
#define MARK_MAGIC "RDBLOGM1"

void
wal__segment_path(const struct wal *wal, uint64_t no, char *path, size_t size)
{
    int length = snprintf(path, size, "%s/%016" PRIx64 ".seg", wal->dir, no);
    ASSERT(length > 0 && (size_t)length < size);
}

static_assert(HEADER_PAST + WAL_PAST_MAX * 16U == WAL_BLOCK_BYTES, "it fills the block");

void
wal_past_encode(const struct wal_past *past, struct buf *out)
{
    for (unsigned i = 0; i < past->count; i++) {
        buf_u64(out, past->runs[i].first_index);
        buf_u64(out, past->runs[i].term);
    }
}

enum status
wal_past_decode(struct slice bytes, struct wal_past *past_out, struct diag *diag)
{
    struct reader reader = reader_make(bytes);
    *past_out = (struct wal_past){0};
    uint64_t index = 0, term = 0;
    while (reader_left(&reader) > 0) {
        struct wal_term_run run = {.first_index = read_u64(&reader)};
        run.term = read_u64(&reader);
        if (reader.failed || past_out->count == WAL_PAST_MAX || run.term <= term ||
            run.first_index <= index) {
            return diag_fail(diag, STATUS_CORRUPT, SQLSTATE_DATA_CORRUPTED,
                             "the terms of earlier log make no sense");
        }
        past_out->runs[past_out->count++] = run;
        index = run.first_index;
        term = run.term;
    }
    return STATUS_OK;
}

static void
header_encode(const struct wal_header *header, uint8_t block[WAL_BLOCK_BYTES])
{
    uint32_t format = header->key_id == 0 ? FORMAT_OLDEST : FORMAT_VERSION;
    memset(block, 0, WAL_BLOCK_BYTES);
    memcpy(block, WAL_MAGIC, 8);
    put_u32(block + 8, format);
    put_u64(block + 16, header->segment_no);
    put_u64(block + 24, header->first_index);
    put_u64(block + 32, header->first_batch_no);
    put_u64(block + 40, header->segment_bytes);
    put_u32(block + 48, header->past.count);
    put_u32(block + MIN_READER_AT, format);
    put_u32(block + KEY_ID_AT, header->key_id);
    struct buf past = BUF_EMPTY;
    wal_past_encode(&header->past, &past);
    if (past.size > 0) {
        memcpy(block + HEADER_PAST, past.data, past.size);
    }
    buf_deinit(&past);
    put_u32(block + 12, crc32c(0, block + 16, WAL_BLOCK_BYTES - 16));
}

enum status
wal__header_read(struct vfs_file *file, struct wal_header *header_out, struct diag *diag)
{
    uint8_t block[WAL_BLOCK_BYTES];
    size_t got = 0;
    TRY(vfs_read_some(file, 0, block, sizeof(block), &got, diag));
    if (got < sizeof(block) || memcmp(block, WAL_MAGIC, 8) != 0 ||
        get_u32(block + 12) != crc32c(0, block + 16, WAL_BLOCK_BYTES - 16)) {
        return STATUS_NOT_FOUND;
    }
    uint32_t needed = get_u32(block + MIN_READER_AT);
    if (get_u32(block + 8) < FORMAT_OLDEST) {
        return diag_fail(diag, STATUS_UNSUPPORTED, SQLSTATE_FEATURE_NOT_SUPPORTED,
                         "log segment has format %u, this binary reads %u and later",
                         get_u32(block + 8), FORMAT_OLDEST);
    }
    if (needed > FORMAT_VERSION) {
        return diag_fail(diag, STATUS_UNSUPPORTED, SQLSTATE_FEATURE_NOT_SUPPORTED,
                         "log segment needs a reader of format %u, this binary reads %u",
                         needed, FORMAT_VERSION);
    }
    header_out->segment_no = get_u64(block + 16);
    header_out->first_index = get_u64(block + 24);
    header_out->first_batch_no = get_u64(block + 32);
    header_out->segment_bytes = get_u64(block + 40);
    header_out->key_id = get_u32(block + KEY_ID_AT);
    size_t past_count = MIN(get_u32(block + 48), WAL_PAST_MAX);
    return wal_past_decode(slice_make(block + HEADER_PAST, past_count * 16), &header_out->past,
                           diag);
}

/* ---- the mark ---- */

enum status
wal__mark_write(struct wal *wal, uint64_t segment_no, struct diag *diag)
{
    uint8_t bytes[8];
    put_u64(bytes, segment_no);
    return durable_file_write(wal->env->vfs, wal->mark_dir, MARK_NAME, MARK_MAGIC,
                              slice_make(bytes, sizeof(bytes)), diag);
}

enum status
wal__mark_read(struct wal *wal, uint64_t *segment_no_out, struct diag *diag)
{
    struct buf bytes = BUF_EMPTY;
    *segment_no_out = 0;
    enum status status =
        durable_file_read(wal->env->vfs, wal->mark_dir, MARK_NAME, MARK_MAGIC, &bytes, diag);
    if (status == STATUS_OK && bytes.size != 8) {
        status = diag_fail(diag, STATUS_CORRUPT, SQLSTATE_DATA_CORRUPTED,
                           "\"%s/" MARK_NAME "\" has a wrong size", wal->mark_dir);
    }
    if (status == STATUS_OK) {
        *segment_no_out = get_u64(bytes.data);
    }
    buf_deinit(&bytes);
    return status;
}

/* ---- a new segment ---- */

/* The mark comes last: a segment that it does not name never held anything. */
enum status
wal__segment_create(struct wal *wal, uint64_t first_index, const struct wal_past *past,
                    struct diag *diag)
{
    uint64_t no = 1;
    if (wal->segment_count > 0) {
        no = wal->segments[wal->segment_count - 1]->no + 1;
    }
    struct vfs_file *file = NULL;
    TRY(wal__spare_take(wal, no, &file, diag));
    struct wal_header header = {.segment_no = no,
                                .first_index = first_index,
                                .first_batch_no = wal->next_batch_no,
                                .segment_bytes = wal->segment_bytes,
                                .key_id = cipher_key_id(wal->env->cipher),
                                .past = *past};
    uint8_t block[WAL_BLOCK_BYTES];
    header_encode(&header, block);
    enum status status = vfs_write(file, 0, block, sizeof(block), diag);
    if (status == STATUS_OK) {
        status = vfs_sync(file, diag);
    }
    if (status == STATUS_OK) {
        status = vfs_sync_dir(wal->env->vfs, wal->dir, diag);
    }
    if (status == STATUS_OK) {
        status = wal__mark_write(wal, no, diag);
    }
    if (status != STATUS_OK) {
        diag_while(diag, "creating log segment %" PRIu64, no);
        vfs_close(file);
        return status;
    }
    struct wal_segment *segment = calloc(1, sizeof(*segment));
    ASSERT(segment != NULL);
    *segment = (struct wal_segment){.no = no,
                                    .first_index = first_index,
                                    .size_bytes = wal->segment_bytes,
                                    .file = file,
                                    .ref_count = 1};
    mutex_lock(&wal->mu);
    wal__segment_push(wal, segment);
    mutex_unlock(&wal->mu);
    wal->next_block = 1;
    return STATUS_OK;
}

/* ---- blocks ---- */

static uint32_t
block_crc(const uint8_t *bytes, uint64_t block)
{
    return crc32c((uint32_t)block, bytes + 4, WAL_BLOCK_BYTES - 4);
}

void
wal__blocks_encode(struct wal *wal, uint64_t generation)
{
    struct slice stream = buf_slice(&wal->stream);
    struct buf *blocks = &wal->blocks;
    size_t count = (stream.size + WAL_BLOCK_PAYLOAD_BYTES - 1) / WAL_BLOCK_PAYLOAD_BYTES;
    ASSERT(count > 0);
    buf_clear(blocks);
    uint8_t *at = buf_extend(blocks, count * WAL_BLOCK_BYTES);
    for (size_t i = 0; i < count; i++, at += WAL_BLOCK_BYTES) {
        size_t done = i * WAL_BLOCK_PAYLOAD_BYTES;
        size_t used = MIN(stream.size - done, (size_t)WAL_BLOCK_PAYLOAD_BYTES);
        unsigned flags = i == 0 ? (unsigned)WAL_BLOCK_FIRST : 0;
        flags |= i + 1 == count ? (unsigned)WAL_BLOCK_LAST : 0;
        put_u32(at + 4, (uint32_t)generation);
        put_u32(at + 8, (uint32_t)wal->next_batch_no);
        put_u16(at + 12, (uint16_t)used);
        put_u16(at + 14, (uint16_t)flags);
        memcpy(at + WAL_BLOCK_HEADER_BYTES, stream.data + done, used);
        memset(at + WAL_BLOCK_HEADER_BYTES + used, 0, WAL_BLOCK_PAYLOAD_BYTES - used);
    }
    struct cipher_units payloads = {.area = generation,
                                    .first = wal->next_block,
                                    .data = blocks->data + WAL_BLOCK_HEADER_BYTES,
                                    .size = WAL_BLOCK_PAYLOAD_BYTES,
                                    .stride = WAL_BLOCK_BYTES,
                                    .count = count};
    cipher_encrypt(wal->env->cipher, &payloads);
    for (size_t i = 0; i < count; i++) { /* a checksum of plain bytes would tell about them */
        at = blocks->data + i * WAL_BLOCK_BYTES;
        put_u32(at, block_crc(at, wal->next_block + i));
    }
}

static bool
all_zero(const uint8_t *bytes, size_t size)
{
    return bytes[0] == 0 && memcmp(bytes, bytes + 1, size - 1) == 0;
}

void
wal__block_decode(const uint8_t *bytes, uint64_t generation, uint64_t block,
                  struct wal_block_view *view_out)
{
    *view_out = (struct wal_block_view){.state = WAL_BLOCK_BAD};
    if (get_u32(bytes) != block_crc(bytes, block)) {
        /* A header that an older life of the file left in block 0 is never looked at here. */
        view_out->state = all_zero(bytes, WAL_BLOCK_BYTES) ? WAL_BLOCK_BLANK : WAL_BLOCK_BAD;
        return;
    }
    uint32_t stamp = get_u32(bytes + 4);
    unsigned used = get_u16(bytes + 12);
    if (stamp != (uint32_t)generation) {
        view_out->state = stamp < (uint32_t)generation ? WAL_BLOCK_OLD : WAL_BLOCK_BAD;
        return;
    }
    if (used == 0 || used > WAL_BLOCK_PAYLOAD_BYTES) {
        return;
    }
    view_out->state = WAL_BLOCK_GOOD;
    view_out->batch_no = get_u32(bytes + 8);
    view_out->flags = get_u16(bytes + 14);
    view_out->payload = slice_make(bytes + WAL_BLOCK_HEADER_BYTES, used);
}

/* Blocks that pass their check differ in at least six bits, so one flipped bit cannot make a
 * block of this generation look like an unused one. */
bool
wal__block_is_unused(const uint8_t *bytes, uint64_t generation, uint64_t block)
{
    struct wal_block_view view;
    uint8_t copy[WAL_BLOCK_BYTES];
    wal__block_decode(bytes, generation, block, &view);
    for (unsigned bit = 0; view.state == WAL_BLOCK_BAD && bit < WAL_BLOCK_BYTES * 8; bit++) {
        memcpy(copy, bytes, sizeof(copy));
        copy[bit / 8] ^= (uint8_t)(1U << bit % 8);
        wal__block_decode(copy, generation, block, &view);
    }
    return view.state == WAL_BLOCK_BLANK || view.state == WAL_BLOCK_OLD;
}

/* ---- records ---- */

void
wal__record_encode(struct buf *stream, const struct wal_record *record)
{
    uint8_t *at = buf_extend(stream, WAL_RECORD_HEADER_BYTES);
    at[0] = (uint8_t)record->kind;
    at[1] = record->type;
    put_u16(at + 2, 0);
    put_u32(at + 4, (uint32_t)record->bytes.size);
    put_u64(at + 8, record->index);
    put_u64(at + 16, record->term);
    buf_append(stream, record->bytes.data, record->bytes.size);
}

enum status
wal__record_decode(struct reader *reader, struct wal_record *record_out, struct diag *diag)
{
    if (reader_left(reader) == 0) {
        return STATUS_NOT_FOUND;
    }
    uint8_t kind = read_u8(reader);
    record_out->type = read_u8(reader);
    (void)read_u16(reader);
    uint32_t size = read_u32(reader);
    record_out->index = read_u64(reader);
    record_out->term = read_u64(reader);
    record_out->bytes = read_slice(reader, size);
    record_out->kind = (enum wal_record_kind)kind;
    if (reader->failed || kind < WAL_RECORD_ENTRY || kind > WAL_RECORD_AGREED) {
        return diag_fail(diag, STATUS_CORRUPT, SQLSTATE_DATA_CORRUPTED,
                         "a record of the log cannot be read");
    }
    return STATUS_OK;
}

/* ---- scanning ---- */

void
wal__scan_init(struct wal_scan *scan, const struct wal *wal, const struct wal_segment *segment,
               uint64_t block, uint64_t batch_no, uint64_t file_blocks)
{
    *scan = (struct wal_scan){.cipher = wal->env->cipher,
                              .file = segment->file,
                              .generation = segment->no,
                              .block = block,
                              .batch_no = batch_no,
                              .file_blocks = file_blocks};
    scan->chunk = malloc(SCAN_CHUNK_BYTES);
    ASSERT(scan->chunk != NULL);
    buf_init(&scan->stream);
}

void
wal__scan_deinit(struct wal_scan *scan)
{
    free(scan->chunk);
    buf_deinit(&scan->stream);
}

/* The bytes of `block`; NULL behind the end. */
static enum status
block_at(struct wal_scan *scan, uint64_t block, const uint8_t **bytes_out, struct diag *diag)
{
    *bytes_out = NULL;
    if (block >= scan->file_blocks) {
        return STATUS_OK;
    }
    uint64_t held = scan->chunk_bytes / WAL_BLOCK_BYTES;
    if (held == 0 || block < scan->chunk_block || block >= scan->chunk_block + held) {
        TRY(vfs_read_some(scan->file, block * WAL_BLOCK_BYTES, scan->chunk, SCAN_CHUNK_BYTES,
                          &scan->chunk_bytes, diag));
        scan->chunk_block = block;
        held = scan->chunk_bytes / WAL_BLOCK_BYTES;
        if (held == 0) {
            return STATUS_OK;
        }
    }
    *bytes_out = scan->chunk + (block - scan->chunk_block) * WAL_BLOCK_BYTES;
    return STATUS_OK;
}

/* The padding behind a payload is encrypted with it. */
static void
append_payload(struct wal_scan *scan, uint64_t block, struct slice payload)
{
    struct cipher_units padded = {.area = scan->generation,
                                  .first = block,
                                  .data = buf_extend(&scan->stream, WAL_BLOCK_PAYLOAD_BYTES),
                                  .size = WAL_BLOCK_PAYLOAD_BYTES,
                                  .count = 1};
    memcpy(padded.data, payload.data, padded.size);
    cipher_decrypt(scan->cipher, &padded);
    scan->stream.size -= padded.size - payload.size;
}

enum status
wal__scan_batch(struct wal_scan *scan, struct diag *diag)
{
    buf_clear(&scan->stream);
    for (uint64_t block = scan->block;; block++) {
        const uint8_t *bytes = NULL;
        TRY(block_at(scan, block, &bytes, diag));
        if (bytes == NULL) {
            return STATUS_NOT_FOUND;
        }
        struct wal_block_view view;
        wal__block_decode(bytes, scan->generation, block, &view);
        bool first = block == scan->block;
        if (view.state != WAL_BLOCK_GOOD || view.batch_no != (uint32_t)scan->batch_no ||
            ((view.flags & WAL_BLOCK_FIRST) != 0) != first) {
            return STATUS_NOT_FOUND;
        }
        append_payload(scan, block, view.payload);
        if ((view.flags & WAL_BLOCK_LAST) != 0) {
            scan->block = block + 1;
            scan->batch_no++;
            return STATUS_OK;
        }
        if (scan->stream.size > WAL_BATCH_MAX) {
            return STATUS_NOT_FOUND;
        }
    }
}

enum status
wal__scan_tail(struct wal_scan *scan, bool *torn_out, bool *clean_out, struct diag *diag)
{
    *torn_out = *clean_out = true;
    unsigned unused_run = 0;
    bool is_past_end = false; /* the log has no gaps, so nothing from here on was synced */
    for (uint64_t block = scan->block; *torn_out && block < scan->file_blocks; block++) {
        const uint8_t *bytes = NULL;
        struct wal_block_view view;
        TRY(block_at(scan, block, &bytes, diag));
        if (bytes == NULL) {
            break;
        }
        wal__block_decode(bytes, scan->generation, block, &view);
        bool unused = view.state == WAL_BLOCK_BLANK || view.state == WAL_BLOCK_OLD;
        unused_run = unused ? unused_run + 1 : 0;
        is_past_end = is_past_end || unused_run >= UNUSED_BLOCKS_SURE;
        *clean_out = *clean_out && unused;
        if (view.state == WAL_BLOCK_BAD) {
            *torn_out = is_past_end || wal__block_is_unused(bytes, scan->generation, block);
        } else if (view.state == WAL_BLOCK_GOOD) {
            /* A block of the batch that should begin here was not synced. One of a later batch
             * proves that it was: batches are written one after the other. */
            *torn_out = view.batch_no == (uint32_t)scan->batch_no;
        }
    }
    return STATUS_OK;
}
