/* file.c: see file.h. SPDX-License-Identifier: Apache-2.0 */
#include "node/backup/file.h"
#include "base/clock.h"
#include "base/codec.h"
#include "base/errors.h"
#include "base/thread.h"

#include <inttypes.h>
#include <lz4.h>
#include <openssl/evp.h>
#include <stdatomic.h>
#include <stdlib.h>

#define FRAME_HEAD_BYTES 16U
#define SIZES_BYTES 8U /* the first two fields of a frame's head; its checksum follows */
#define TAG_BYTES 16U
#define NONCE_BYTES 12U

/* ---- one frame, its head included ---- */

static uint64_t
frame_checksum(const struct frame_coding *coding, uint64_t frame_no, struct slice frame)
{
    uint64_t seed = hash_word(get_u64(coding->head_digest) + frame_no) ^ get_u64(frame.data);
    return hash64(slice_make(frame.data + FRAME_HEAD_BYTES, frame.size - FRAME_HEAD_BYTES),
                  seed);
}

/* In place; the tag is the frame's end. The key belongs to this file alone, so the frame's
 * number is a safe nonce. False: the frame is not authentic. */
static bool
frame_cipher(const struct frame_coding *coding, uint64_t frame_no, bool encrypts,
             struct buf *frame)
{
    uint8_t nonce[NONCE_BYTES] = {0};
    uint8_t *body = frame->data + FRAME_HEAD_BYTES,
            *tag = frame->data + frame->size - TAG_BYTES;
    int size = 0;
    put_u64(nonce, frame_no);
    EVP_CIPHER_CTX *context = EVP_CIPHER_CTX_new();
    ASSERT(context != NULL);
    bool good =
        EVP_CipherInit_ex2(context, EVP_aes_256_gcm(), coding->key.bytes, nonce, encrypts,
                           NULL) &&
        EVP_CipherUpdate(context, NULL, &size, coding->head_digest, BACKUP_DIGEST_BYTES) &&
        EVP_CipherUpdate(context, NULL, &size, frame->data, SIZES_BYTES) &&
        EVP_CipherUpdate(context, body, &size, body, (int)(tag - body)) &&
        (encrypts || EVP_CIPHER_CTX_ctrl(context, EVP_CTRL_GCM_SET_TAG, TAG_BYTES, tag)) &&
        EVP_CipherFinal_ex(context, tag, &size) &&
        (!encrypts || EVP_CIPHER_CTX_ctrl(context, EVP_CTRL_GCM_GET_TAG, TAG_BYTES, tag));
    EVP_CIPHER_CTX_free(context);
    return good;
}

/* Content that does not shrink is stored as it is. */
static void
frame_seal(const struct frame_coding *coding, uint64_t frame_no, struct slice content,
           struct buf *frame)
{
    uint8_t *at = buf_reserve(frame, FRAME_HEAD_BYTES + content.size + TAG_BYTES);
    char *body = (char *)at + FRAME_HEAD_BYTES;
    int packed = coding->is_compressed && content.size > 1
                     ? LZ4_compress_default((const char *)content.data, body, (int)content.size,
                                            (int)content.size - 1)
                     : 0;
    if (packed == 0 && content.size > 0) {
        memcpy(body, content.data, content.size);
    }
    size_t stored =
        (packed > 0 ? (size_t)packed : content.size) + (coding->is_encrypted ? TAG_BYTES : 0);
    frame->size = FRAME_HEAD_BYTES + stored;
    put_u32(at, (uint32_t)stored);
    put_u32(at + 4, (uint32_t)content.size);
    ASSERT(!coding->is_encrypted || frame_cipher(coding, frame_no, true, frame));
    put_u64(at + SIZES_BYTES, frame_checksum(coding, frame_no, buf_slice(frame)));
}

static void
coding_init(struct frame_coding *coding, const struct backup_head *head, struct slice encoded)
{
    coding->is_compressed = head->is_compressed;
    coding->is_encrypted = head->is_encrypted;
    memcpy(coding->head_digest, encoded.data + encoded.size - BACKUP_DIGEST_BYTES,
           BACKUP_DIGEST_BYTES);
}

/* ---- writing ---- */

/* Appends the bytes to the file, and frees them. */
static enum status
append(struct backup_writer *writer, struct buf *bytes, struct diag *diag)
{
    enum status status =
        vfs_write(writer->file, writer->size_bytes, bytes->data, bytes->size, diag);
    writer->size_bytes += bytes->size;
    buf_deinit(bytes);
    return status;
}

enum status
backup_writer_begin(struct backup_writer *writer, const struct backup_head *head,
                    const struct backup_key *key, struct diag *diag)
{
    struct buf encoded = BUF_EMPTY;
    ASSERT(writer->frame_bytes <= BACKUP_FRAME_BYTES_MAX);
    ASSERT(writer->thread_count <= BACKUP_THREADS_MAX);
    backup_head_encode(head, &encoded);
    coding_init(&writer->coding, head, buf_slice(&encoded));
    writer->coding.key = *key;
    return append(writer, &encoded, diag);
}

/* The frames of one call; threads take them one by one. */
struct sealing {
    const struct backup_writer *writer;
    struct slice content;
    struct buf *frames;
    size_t frame_count;
    atomic_size_t next;
};

static void
seal_frames(void *arg)
{
    struct sealing *job = arg;
    const struct backup_writer *writer = job->writer;
    for (size_t i; (i = atomic_fetch_add(&job->next, 1)) < job->frame_count;) {
        size_t at = i * writer->frame_bytes;
        frame_seal(&writer->coding, writer->frame_count + i,
                   slice_make(job->content.data + at,
                              MIN(writer->frame_bytes, job->content.size - at)),
                   &job->frames[i]);
    }
}

enum status
backup_writer_write(struct backup_writer *writer, struct slice content, struct diag *diag)
{
    struct thread helpers[BACKUP_THREADS_MAX];
    unsigned helper_count = 0;
    struct sealing job = {.writer = writer,
                          .content = content,
                          .frame_count =
                              (content.size + writer->frame_bytes - 1) / writer->frame_bytes};
    job.frames = calloc(job.frame_count + 1, sizeof(*job.frames));
    ASSERT(job.frames != NULL);
    while (helper_count + 1 < writer->thread_count &&
           thread_start(&helpers[helper_count], THREAD_BACKGROUND, "backup", seal_frames, &job,
                        NULL) == STATUS_OK) {
        helper_count++;
    }
    seal_frames(&job);
    while (helper_count > 0) {
        thread_join(&helpers[--helper_count]);
    }
    enum status status = STATUS_OK;
    for (size_t i = 0; i < job.frame_count; i++) {
        status = status == STATUS_OK ? append(writer, &job.frames[i], diag) : status;
        buf_deinit(&job.frames[i]);
    }
    free(job.frames);
    writer->frame_count += job.frame_count;
    vfs_write_back(writer->file);
    return status;
}

enum status
backup_writer_end(struct backup_writer *writer, struct diag *diag)
{
    struct buf frame = BUF_EMPTY;
    frame_seal(&writer->coding, writer->frame_count, slice_make(NULL, 0), &frame);
    OPENSSL_cleanse(&writer->coding.key, sizeof(writer->coding.key));
    TRY(append(writer, &frame, diag));
    return vfs_sync(writer->file, diag);
}

/* ---- reading ---- */

enum status
backup_reader_open(struct backup_reader *reader, struct vfs *vfs, const char *path,
                   struct diag *diag)
{
    uint8_t bytes[BACKUP_HEAD_BYTES_MAX];
    size_t size = 0, head_size = 0;
    *reader = (struct backup_reader){.path = strdup(path)};
    ASSERT(reader->path != NULL);
    TRY(vfs_open(vfs, path, VFS_READ, &reader->file, diag));
    TRY(vfs_size(reader->file, &reader->size_bytes, diag));
    enum status status = vfs_read_some(reader->file, 0, bytes, sizeof(bytes), &size, diag);
    if (status == STATUS_OK) {
        status = backup_head_decode(slice_make(bytes, size), &reader->head, &head_size, diag);
    }
    if (status != STATUS_OK) {
        diag_while(diag, "reading \"%s\"", path);
        return status;
    }
    coding_init(&reader->coding, &reader->head, slice_make(bytes, head_size));
    reader->offset = head_size;
    return STATUS_OK;
}

void
backup_reader_close(struct backup_reader *reader)
{
    vfs_close(reader->file);
    free(reader->path);
    backup_frame_deinit(&reader->frame);
    OPENSSL_cleanse(reader, sizeof(*reader));
}

void
backup_reader_set_key(struct backup_reader *reader, const struct backup_key *key)
{
    reader->coding.key = *key;
    reader->has_key = true;
}

enum status
backup_reader_unlock(struct backup_reader *reader, const struct master_keys *masters,
                     struct diag *diag)
{
    struct slice wrapped =
        slice_make(reader->head.wrapped_key, sizeof(reader->head.wrapped_key));
    reader->has_key = reader->has_key || !reader->head.is_encrypted ||
                      master_keys_unwrap(masters, wrapped, reader->coding.key.bytes) >= 0;
    if (reader->has_key) {
        return STATUS_OK;
    }
    diag_fail(diag, STATUS_INVALID, SQLSTATE_CONFIG_FILE_ERROR,
              masters->count == 0 ? "\"%s\" is encrypted, and no master key was given"
                                  : "none of the master keys opens \"%s\"",
              reader->path);
    diag_hint(diag,
              "Give --key-file with the master key that was in use on %.10s. The file may hold "
              "several keys, one on each line.",
              wall_time_text(reader->head.created_us).text);
    return STATUS_INVALID;
}

static enum status
refuse_frame(const struct backup_reader *reader, const struct backup_frame *frame,
             const char *fault, struct diag *diag)
{
    diag_fail(diag, STATUS_CORRUPT, SQLSTATE_DATA_CORRUPTED, "\"%s\" is %s at byte %" PRIu64,
              reader->path, fault, frame->offset);
    diag_hint(diag, "Copy the file again, or use another backup.");
    return STATUS_CORRUPT;
}

/* Appends the next `size` bytes of the frame to frame->stored. */
static enum status
read_more(struct backup_reader *reader, struct backup_frame *frame, size_t size,
          struct diag *diag)
{
    uint64_t at = frame->offset + frame->stored.size;
    if (at + size > reader->size_bytes) {
        return refuse_frame(reader, frame, "truncated", diag);
    }
    enum status status =
        vfs_read(reader->file, at, buf_extend(&frame->stored, size), size, diag);
    if (status != STATUS_OK) {
        diag_while(diag, "reading \"%s\"", reader->path);
    }
    return status;
}

enum status
backup_reader_fetch(struct backup_reader *reader, struct backup_frame *frame, struct diag *diag)
{
    size_t tag_bytes = reader->coding.is_encrypted ? TAG_BYTES : 0;
    frame->offset = reader->offset;
    frame->number = reader->frame_count;
    buf_clear(&frame->stored);
    TRY(read_more(reader, frame, FRAME_HEAD_BYTES, diag));
    size_t stored = get_u32(frame->stored.data), size = get_u32(frame->stored.data + 4);
    if (size > BACKUP_FRAME_BYTES_MAX || stored < tag_bytes || stored > size + tag_bytes) {
        return refuse_frame(reader, frame, "damaged", diag);
    }
    TRY(read_more(reader, frame, stored, diag));
    frame->is_last = size == 0;
    reader->offset += frame->stored.size;
    reader->frame_count++;
    return !frame->is_last || reader->offset == reader->size_bytes
               ? STATUS_OK
               : refuse_frame(reader, frame, "damaged", diag);
}

static enum status
check_frame(const struct backup_reader *reader, const struct backup_frame *frame,
            struct diag *diag)
{
    uint64_t sum = frame_checksum(&reader->coding, frame->number, buf_slice(&frame->stored));
    return get_u64(frame->stored.data + SIZES_BYTES) == sum
               ? STATUS_OK
               : refuse_frame(reader, frame, "damaged", diag);
}

enum status
backup_reader_check(struct backup_reader *reader, struct diag *diag)
{
    while (!reader->frame.is_last) {
        TRY(backup_reader_fetch(reader, &reader->frame, diag));
        TRY(check_frame(reader, &reader->frame, diag));
    }
    return STATUS_OK;
}

enum status
backup_reader_unpack(const struct backup_reader *reader, struct backup_frame *frame,
                     struct slice *content_out, struct diag *diag)
{
    const struct frame_coding *coding = &reader->coding;
    struct buf *stored = &frame->stored;
    size_t tag_bytes = coding->is_encrypted ? TAG_BYTES : 0;
    ASSERT(reader->has_key || !coding->is_encrypted);
    *content_out = slice_make(NULL, 0);
    TRY(check_frame(reader, frame, diag));
    if (coding->is_encrypted && !frame_cipher(coding, frame->number, false, stored)) {
        return refuse_frame(reader, frame, "not authentic", diag);
    }
    struct slice body = slice_make(stored->data + FRAME_HEAD_BYTES,
                                   stored->size - FRAME_HEAD_BYTES - tag_bytes);
    size_t size = get_u32(stored->data + 4);
    if (body.size < size) {
        char *content = (char *)buf_reserve(&frame->content, size);
        if (LZ4_decompress_safe((const char *)body.data, content, (int)body.size, (int)size) !=
            (int)size) {
            return refuse_frame(reader, frame, "damaged", diag);
        }
        body = slice_make(content, size);
    }
    *content_out = body;
    return STATUS_OK;
}

enum status
backup_reader_next(struct backup_reader *reader, struct slice *content_out, struct diag *diag)
{
    *content_out = slice_make(NULL, 0);
    TRY(backup_reader_fetch(reader, &reader->frame, diag));
    return backup_reader_unpack(reader, &reader->frame, content_out, diag);
}

void
backup_frame_deinit(struct backup_frame *frame)
{
    buf_deinit(&frame->stored);
    buf_deinit(&frame->content);
}
