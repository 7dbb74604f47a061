/* file.h: the file of a backup, or of a piece of archived log: a head, then frames.
 *
 * Promises: a reader gives the content that was written, in order and up to its end, or fails.
 *           A frame that is changed, missing, moved or from another file is found, also without
 *           the key. An encrypted file is authenticated, head included (AES-256-GCM).
 * Thread:   one at a time for each writer or reader.
 * Fails:    STATUS_CORRUPT for damage and truncation; F0000 for a missing or wrong key.
 * See:      docs/format/backup.md.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "node/backup/head.h"

#define BACKUP_FRAME_BYTES_MAX ((size_t)256 << 10) /* of content */
#define BACKUP_THREADS_MAX 32U

/* What all frames of one file depend on. */
struct frame_coding {
    bool is_compressed, is_encrypted;
    struct backup_key key;
    uint8_t head_digest[BACKUP_DIGEST_BYTES];
};

/* ---- writing; the caller sets the first three fields and leaves the others zero ---- */
struct backup_writer {
    struct vfs_file *file; /* borrowed; empty */
    size_t frame_bytes;    /* content is cut into frames of this size at most */
    unsigned thread_count; /* that compress and encrypt */
    struct frame_coding coding;
    uint64_t size_bytes, frame_count;
};

/* `key` counts only if the head says that the file is encrypted. */
MUST_CHECK enum status backup_writer_begin(struct backup_writer *writer,
                                           const struct backup_head *head,
                                           const struct backup_key *key, struct diag *diag);
MUST_CHECK enum status backup_writer_write(struct backup_writer *writer, struct slice content,
                                           struct diag *diag);
/* Writes the last frame, and syncs. */
MUST_CHECK enum status backup_writer_end(struct backup_writer *writer, struct diag *diag);

/* ---- reading ---- */
/* Zero at first. */
struct backup_frame {
    uint64_t offset, number;
    bool is_last;
    struct buf stored, content;
};

struct backup_reader {
    char *path;
    struct vfs_file *file;
    struct backup_head head;
    struct frame_coding coding;
    bool has_key;
    uint64_t size_bytes, offset, frame_count;
    struct backup_frame frame; /* of backup_reader_next() */
};

/* Reads the head. The reader must be closed in any case. */
MUST_CHECK enum status backup_reader_open(struct backup_reader *reader, struct vfs *vfs,
                                          const char *path, struct diag *diag);
void backup_reader_close(struct backup_reader *reader);
/* An encrypted file needs one of these two calls before its content is read. */
MUST_CHECK enum status backup_reader_unlock(struct backup_reader *reader,
                                            const struct master_keys *masters,
                                            struct diag *diag);
void backup_reader_set_key(struct backup_reader *reader, const struct backup_key *key);
/* The content of the next frame, valid until the next call; empty at the end. */
MUST_CHECK enum status backup_reader_next(struct backup_reader *reader,
                                          struct slice *content_out, struct diag *diag);
/* Reads to the end, and checks only the checksums. It needs no key. */
MUST_CHECK enum status backup_reader_check(struct backup_reader *reader, struct diag *diag);

/* The two halves of backup_reader_next(), for several threads with a frame each. They fetch one
 * at a time until a frame is the last, and unpack at once. The content lies in the frame. */
MUST_CHECK enum status backup_reader_fetch(struct backup_reader *reader,
                                           struct backup_frame *frame, struct diag *diag);
MUST_CHECK enum status backup_reader_unpack(const struct backup_reader *reader,
                                            struct backup_frame *frame,
                                            struct slice *content_out, struct diag *diag);
void backup_frame_deinit(struct backup_frame *frame);
