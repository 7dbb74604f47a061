/* record_file.c: see record_file.h.
 *
 * The content is encrypted with a key that is drawn for each write. That key lies in front of
 * the content, encrypted with the key of the data directory.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/record_file.h"
#include "base/cipher.h"
#include "base/durable_file.h"
#include "base/errors.h"
#include "base/log.h"

static struct cipher_units
units_of_key(struct key_stream *stream)
{
    return (struct cipher_units){.area = CIPHER_AREA_RECORD_KEYS,
                                 .data = stream->key,
                                 .size = sizeof(stream->key),
                                 .stride = sizeof(stream->key),
                                 .count = 1};
}

static void
append_encrypted(const struct cipher *cipher, struct slice records, struct buf *out)
{
    struct key_stream stream, wrapped;
    key_stream_init(&stream);
    wrapped = stream;
    struct cipher_units units = units_of_key(&wrapped);
    cipher_encrypt(cipher, &units);
    buf_append(out, wrapped.key, sizeof(wrapped.key));
    size_t start = out->size;
    buf_append(out, records.data, records.size);
    key_stream_apply(&stream, 0, out->data + start, records.size);
}

enum status
record_file_write(const struct record_file *file, struct slice records, struct diag *diag)
{
    const struct cipher *cipher = file->env->cipher;
    struct buf bytes = BUF_EMPTY;
    if (records.size > RECORD_FILE_BYTES_MAX) {
        return diag_fail(diag, STATUS_LIMIT, SQLSTATE_PROGRAM_LIMIT_EXCEEDED,
                         "%zu bytes are too many for the file \"%s\"", records.size,
                         file->name);
    }
    buf_u32(&bytes, cipher_key_id(cipher));
    if (cipher == NULL) {
        buf_append(&bytes, records.data, records.size);
    } else {
        append_encrypted(cipher, records, &bytes);
    }
    enum status status = durable_file_write(file->env->vfs, file->dir, file->name, file->magic,
                                            buf_slice(&bytes), diag);
    buf_deinit(&bytes);
    return status;
}

/* Turns the content of the file into its records, in place. */
static enum status
open_content(const struct record_file *file, struct buf *bytes, struct diag *diag)
{
    const struct cipher *cipher = file->env->cipher;
    struct key_stream stream;
    struct reader in = reader_make(buf_slice(bytes));
    TRY(cipher_check_key_id(cipher, read_u32(&in), file->name, diag));
    struct slice wrapped = read_slice(&in, cipher == NULL ? 0 : sizeof(stream.key));
    if (in.failed) {
        return diag_fail(diag, STATUS_CORRUPT, SQLSTATE_DATA_CORRUPTED, "it is too short");
    }
    if (cipher != NULL) {
        memcpy(stream.key, wrapped.data, sizeof(stream.key));
        struct cipher_units units = units_of_key(&stream);
        cipher_decrypt(cipher, &units);
        key_stream_apply(&stream, 0, bytes->data + bytes->size - reader_left(&in),
                         reader_left(&in));
    }
    buf_consume(bytes, bytes->size - reader_left(&in));
    return STATUS_OK;
}

void
record_file_read(const struct record_file *file, struct buf *records_out)
{
    struct diag diag = {0};
    enum status status = durable_file_read(file->env->vfs, file->dir, file->name, file->magic,
                                           records_out, &diag);
    if (status == STATUS_OK) {
        status = open_content(file, records_out, &diag);
    }
    if (status != STATUS_OK) {
        buf_clear(records_out);
    }
    if (status != STATUS_OK && status != STATUS_NOT_FOUND) {
        log_warning(file->env->log, "node", "the records in \"%s/%s\" begin anew: %s",
                    file->dir, file->name, diag.message);
    }
}

size_t
file_record_begin(struct buf *records)
{
    buf_u32(records, 0);
    return records->size;
}

void
file_record_end(struct buf *records, size_t start)
{
    put_u32(records->data + start - sizeof(uint32_t), (uint32_t)(records->size - start));
}

bool
file_record_next(struct reader *records, struct reader *fields_out)
{
    *fields_out = reader_make(read_slice(records, read_u32(records)));
    return !records->failed;
}
