/* key_pieces.h: the tree entries of one key. A key that is too long for one entry has several.
 *
 * Layout:   the first piece is the beginning of the key. Each further piece has a head, which
 *           names the piece before it, and then the next bytes of the key. All pieces but the
 *           last one are full: they have btree_key_max() bytes. See docs/format/btree.md.
 * Promises: a short key is its own only piece. Two keys have the same last piece only if they
 *           are equal. Further pieces sort before all first ones, and those that continue one
 *           piece lie together in the order of their keys.
 * Borrows:  the key.
 * Thread:   any.
 * See:      key_cursor.h, docs/adr/0098-long-index-keys.md.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "base/hash.h"
#include "storage/btree/btree_page.h"
#include "storage/page/page_format.h"

#define KEY_BYTES_MAX ((size_t)1 << 20)
#define KEY_HEAD_BYTES (2 + HASH256_BYTES)

struct key_pieces {
    struct slice piece; /* in hand; data NULL: there are no more */
    struct slice rest;  /* of the key, behind the piece */
    size_t full_size;
    uint8_t room[PAGE_SIZE_MAX / 5];
};

static inline bool
key_is_long(struct slice key, uint32_t page_size)
{
    return key.size >= btree_key_max(page_size);
}

/* May the key get entries? STATUS_LIMIT 54000 beyond KEY_BYTES_MAX; STATUS_UNSUPPORTED for a
 * long key while the cluster may go back to a release that cannot read its pieces. */
MUST_CHECK enum status key_check_size(struct pages *pages, struct slice key, struct diag *diag);

void key_pieces_first(struct key_pieces *pieces, struct slice key, uint32_t page_size);
void key_pieces_next(struct key_pieces *pieces);
/* Goes on to the last piece, and returns it. */
struct slice key_pieces_last(struct key_pieces *pieces);

static inline bool
key_pieces_at_last(const struct key_pieces *pieces)
{
    return pieces->piece.size < pieces->full_size;
}

bool key_has_piece(struct slice key, struct slice piece, uint32_t page_size);
/* The head of the pieces that continue `piece`, which may lie in `head_out`. */
void key_piece_head(struct slice piece, uint8_t head_out[KEY_HEAD_BYTES]);
