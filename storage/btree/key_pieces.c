/* key_pieces.c: see key_pieces.h. SPDX-License-Identifier: Apache-2.0 */
#include "storage/btree/key_pieces.h"
#include "base/errors.h"
#include "base/release.h"
#include "storage/page/pages_versions.h"

#define HEAD_MARK 0     /* below the markers that a key begins with */
#define PIECES_FORMAT 2 /* format 1 has whole keys only */
#define PIECES_SINCE RELEASE_NUMBER(0, 6, 1)

enum status
key_check_size(struct pages *pages, struct slice key, struct diag *diag)
{
    uint32_t page_size = pages_page_size(pages);
    if (LIKELY(!key_is_long(key, page_size))) {
        return STATUS_OK;
    }
    if (key.size > KEY_BYTES_MAX) {
        return diag_fail(diag, STATUS_LIMIT, SQLSTATE_PROGRAM_LIMIT_EXCEEDED,
                         "index row size exceeds btree maximum %zu", KEY_BYTES_MAX);
    }
    if (pages_versions(pages).cluster < PIECES_SINCE) {
        diag_fail(diag, STATUS_UNSUPPORTED, SQLSTATE_FEATURE_NOT_SUPPORTED,
                  "an index key of more than %zu bytes needs cluster version %s",
                  btree_key_max(page_size) - 1, release_text(PIECES_SINCE).text);
        diag_hint(diag, "Run `rusty-db-cluster finalize`.");
        return STATUS_UNSUPPORTED;
    }
    return STATUS_OK;
}

void
key_piece_head(struct slice piece, uint8_t head_out[KEY_HEAD_BYTES])
{
    struct hash256 digest = hash256(piece);
    head_out[0] = HEAD_MARK;
    head_out[1] = PIECES_FORMAT;
    memcpy(head_out + 2, digest.bytes, sizeof(digest.bytes));
}

static struct slice
take(struct key_pieces *pieces, size_t most)
{
    struct slice taken = slice_make(pieces->rest.data, MIN(pieces->rest.size, most));
    pieces->rest = slice_make(taken.data + taken.size, pieces->rest.size - taken.size);
    return taken;
}

void
key_pieces_first(struct key_pieces *pieces, struct slice key, uint32_t page_size)
{
    pieces->full_size = btree_key_max(page_size);
    pieces->rest = key;
    pieces->piece = take(pieces, pieces->full_size);
}

void
key_pieces_next(struct key_pieces *pieces)
{
    if (key_pieces_at_last(pieces)) {
        pieces->piece = (struct slice){0};
        return;
    }
    ASSERT(pieces->full_size <= sizeof(pieces->room));
    key_piece_head(pieces->piece, pieces->room);
    struct slice bytes = take(pieces, pieces->full_size - KEY_HEAD_BYTES);
    memcpy(pieces->room + KEY_HEAD_BYTES, bytes.data, bytes.size);
    pieces->piece = slice_make(pieces->room, KEY_HEAD_BYTES + bytes.size);
}

struct slice
key_pieces_last(struct key_pieces *pieces)
{
    while (!key_pieces_at_last(pieces)) {
        key_pieces_next(pieces);
    }
    return pieces->piece;
}

bool
key_has_piece(struct slice key, struct slice piece, uint32_t page_size)
{
    struct key_pieces pieces;
    key_pieces_first(&pieces, key, page_size);
    while (piece.data[0] == HEAD_MARK && !key_pieces_at_last(&pieces) &&
           !slice_equal(pieces.piece, piece)) {
        key_pieces_next(&pieces);
    }
    return slice_equal(pieces.piece, piece);
}
