/* key_cursor.h: the whole keys of a range in order, with long ones put together from their
 * pieces (key_pieces.h).
 *
 * Promises: reaching a key costs two descents of the tree for each full piece at most, however
 *           many other keys begin with the same bytes. Short keys cost no descent of their own.
 * Does not: read inverted indexes.
 * Owns:     its buffers; a zeroed cursor has none.
 * Thread:   one at a time, outside the gate.
 * Fails:    as pages.h; 57014 between long keys.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "storage/btree/btree.h"

/* One end of the range, as btree_cursor has it. */
struct key_end {
    struct buf key;
    unsigned depth; /* so many pieces of the path are pieces of this key, too */
};

struct key_cursor {
    struct btree_cursor pieces; /* those that continue the path */
    unsigned count;             /* keys in hand: the entries of `pieces` before a full one */
    unsigned depth;             /* full pieces in the path */
    bool has_ends;              /* `from` and `to` are copied: short keys do not need them */
    struct key_end from, to;
    struct buf path;  /* the bytes of the key that the full pieces hold */
    struct buf heads; /* of each full piece, the head of those that continue it */
};

/* Frees its memory; it may be started again. */
void key_cursor_deinit(struct key_cursor *cursor);
/* As btree_cursor_start(). */
void key_cursor_start(struct key_cursor *cursor, const struct btree *tree,
                      struct btree_bound low, struct btree_bound high, bool backward);
/* Takes the next keys in hand; count 0: the end. */
MUST_CHECK enum status key_cursor_next(struct key_cursor *cursor, struct diag *diag);

struct btree_entry key_cursor__long_entry(struct key_cursor *cursor, unsigned i);
/* The key is lent until the next call of any function here. */
static inline struct btree_entry
key_cursor_entry(struct key_cursor *cursor, unsigned i)
{
    return LIKELY(cursor->depth == 0) ? btree_cursor_entry(&cursor->pieces, i)
                                      : key_cursor__long_entry(cursor, i);
}

/* Is it known that no key follows those in hand? */
static inline bool
key_cursor_is_done(const struct key_cursor *cursor)
{
    return cursor->pieces.done && cursor->depth == 0 && cursor->count == cursor->pieces.count;
}

static inline size_t
key_cursor_bytes(const struct key_cursor *cursor)
{
    return btree_cursor_bytes(&cursor->pieces) + cursor->from.key.capacity +
           cursor->to.key.capacity + cursor->path.capacity + cursor->heads.capacity;
}
