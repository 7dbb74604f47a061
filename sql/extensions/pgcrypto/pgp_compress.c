/* pgp_compress.c: the content of OpenPGP's compressed packets, by zlib; see pgp.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/extensions/pgcrypto/pgp.h"
#include "storage/value/tuple.h"

#define ZLIB_CONST
#include <zlib.h>

#define MEMORY_LEVEL 8                 /* zlib's default */
#define PIECE_BYTES ((size_t)64 << 10) /* between two looks at cancels and the memory */

/* A negative size of the window tells zlib to go without its header and checksum. */
static int
window_bits(int method)
{
    return method == PGP_ZIP ? -MAX_WBITS : MAX_WBITS;
}

/* Passes all of `data` through a stream that deflates or inflates. */
static enum status
pump(struct func_call *call, z_stream *stream, bool deflates, struct slice data, struct buf *to)
{
    size_t given = 0;
    for (int result = Z_OK; result != Z_STREAM_END;) {
        if (stream->avail_in == 0 && given < data.size) {
            stream->next_in = data.data + given;
            stream->avail_in = (uInt)MIN(data.size - given, PIECE_BYTES);
            given += stream->avail_in;
        }
        TRY(func__check_room(call, call->arena, to->size + PIECE_BYTES));
        if (to->size > TUPLE_VALUE_MAX || !buf_try_reserve(to, PIECE_BYTES)) {
            return pgp__too_long(call);
        }
        stream->next_out = buf_reserve(to, PIECE_BYTES);
        stream->avail_out = (uInt)PIECE_BYTES;
        result = deflates ? deflate(stream, given == data.size ? Z_FINISH : Z_NO_FLUSH)
                          : inflate(stream, Z_NO_FLUSH);
        to->size += PIECE_BYTES - stream->avail_out;
        if (result != Z_OK && result != Z_STREAM_END) {
            return pgp__corrupt(call);
        }
        TRY(func__row_done(call, PIECE_BYTES));
    }
    return STATUS_OK;
}

static enum status
transform(struct func_call *call, z_stream *stream, bool deflates, struct slice data,
          struct slice *result_out)
{
    struct buf result = BUF_EMPTY;
    enum status status = pump(call, stream, deflates, data, &result);
    UNUSED(deflates ? deflateEnd(stream) : inflateEnd(stream));
    if (status == STATUS_OK) {
        status = pgp__concatenate(call, (struct slice[]){buf_slice(&result)}, 1, result_out);
    }
    buf_deinit(&result);
    return status;
}

enum status
pgp__compress(struct func_call *call, int method, int level, struct slice data,
              struct slice *compressed_out)
{
    z_stream stream = {0};
    return (method == PGP_ZIP || method == PGP_ZLIB) &&
                   deflateInit2(&stream, level, Z_DEFLATED, window_bits(method), MEMORY_LEVEL,
                                Z_DEFAULT_STRATEGY) == Z_OK
               ? transform(call, &stream, true, data, compressed_out)
               : pgp__fail(call, "Unsupported compression algorithm");
}

enum status
pgp__decompress(struct func_call *call, int method, struct slice data, struct slice *plain_out)
{
    z_stream stream = {0};
    if (method == PGP_UNCOMPRESSED) {
        *plain_out = data;
        return STATUS_OK;
    }
    return (method == PGP_ZIP || method == PGP_ZLIB) &&
                   inflateInit2(&stream, window_bits(method)) == Z_OK
               ? transform(call, &stream, false, data, plain_out)
               : pgp__fail(call, "Unsupported compression algorithm");
}
