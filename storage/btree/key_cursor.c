/* key_cursor.c: see key_cursor.h. The pieces of all keys form a trie, which is walked depth
 * first. At a full piece the cursor goes down to the pieces that continue it. When those have
 * ended, it goes up and on behind all entries of that piece, whichever rows they belong to.
 * SPDX-License-Identifier: Apache-2.0 */
#include "storage/btree/key_cursor.h"
#include "base/wait.h"
#include "storage/btree/key_internal.h"
#include "storage/btree/key_pieces.h"

static const uint8_t least_key[] = {MARK_NULL_FIRST}; /* further pieces lie below it */

void
key_cursor_deinit(struct key_cursor *cursor)
{
    btree_cursor_deinit(&cursor->pieces);
    buf_deinit(&cursor->from.key);
    buf_deinit(&cursor->to.key);
    buf_deinit(&cursor->path);
    buf_deinit(&cursor->heads);
}

static size_t
full_size(const struct key_cursor *cursor)
{
    return btree_key_max(cursor->pieces.tree.page_size);
}

static size_t
head_size(const struct key_cursor *cursor)
{
    return cursor->depth == 0 ? 0 : KEY_HEAD_BYTES;
}

/* How many bytes of the key the path holds. An entry that was lent may lie behind them. */
static size_t
path_size(const struct key_cursor *cursor)
{
    return cursor->depth * (full_size(cursor) - KEY_HEAD_BYTES) + head_size(cursor);
}

/* Is due before `pieces` starts again. */
static void
copy_ends(struct key_cursor *cursor)
{
    if (!cursor->has_ends) {
        buf_clear(&cursor->from.key);
        buf_append(&cursor->from.key, cursor->pieces.from.data, cursor->pieces.from.size);
        buf_clear(&cursor->to.key);
        buf_append(&cursor->to.key, cursor->pieces.to.data, cursor->pieces.to.size);
        cursor->from.depth = cursor->to.depth = 0;
        cursor->has_ends = true;
    }
}

/* The bytes of `end` behind the path, `most` at most. None if the end lies off the path. */
static struct slice
rest_of(const struct key_cursor *cursor, const struct key_end *end, size_t most)
{
    size_t at = path_size(cursor);
    return end->depth == cursor->depth && end->key.size > at
               ? slice_make(end->key.data + at, MIN(end->key.size - at, most))
               : (struct slice){0};
}

/* Makes in `out` a piece that continues the path with `bytes`. */
static struct slice
make_piece(const struct key_cursor *cursor, struct slice bytes, struct buf *out)
{
    buf_clear(out);
    if (cursor->depth > 0) {
        buf_append(out, cursor->heads.data + cursor->heads.size - KEY_HEAD_BYTES,
                   KEY_HEAD_BYTES);
    }
    buf_append(out, bytes.data, bytes.size);
    return out->size > 0 ? buf_slice(out) : (struct slice){0};
}

/* Starts over on the pieces that continue the path: behind the one with the bytes `passed`, if
 * there are any. A full piece that an end begins with lies within the bounds. */
static void
seek(struct key_cursor *cursor, struct slice passed)
{
    const struct btree tree = cursor->pieces.tree;
    const bool backward = cursor->pieces.backward;
    size_t room = full_size(cursor) - head_size(cursor);
    bool moves_low = passed.size > 0 && !backward;
    struct slice from = moves_low ? passed : rest_of(cursor, &cursor->from, room);
    struct slice to =
        passed.size > 0 && backward ? passed : rest_of(cursor, &cursor->to, room + 1);
    struct buf low = BUF_EMPTY, high = BUF_EMPTY;
    btree_cursor_start(&cursor->pieces, &tree,
                       (struct btree_bound){make_piece(cursor, from, &low), !moves_low},
                       (struct btree_bound){make_piece(cursor, to, &high), to.size == 0},
                       backward);
    buf_deinit(&low);
    buf_deinit(&high);
    cursor->count = 0;
}

void
key_cursor_start(struct key_cursor *cursor, const struct btree *tree, struct btree_bound low,
                 struct btree_bound high, bool backward)
{
    if (low.key.data == NULL || (low.key.size == 0 && low.inclusive)) {
        low = (struct btree_bound){slice_make(least_key, sizeof(least_key)), true};
    }
    btree_cursor_start(&cursor->pieces, tree, low, high, backward);
    cursor->count = cursor->depth = 0;
    cursor->has_ends = false;
    buf_clear(&cursor->heads);
    if (UNLIKELY(cursor->pieces.from.size > full_size(cursor)) && !cursor->pieces.done) {
        copy_ends(cursor);
        seek(cursor, (struct slice){0});
    }
}

/* Puts the bytes that `piece` holds of its key behind the path, and returns them. */
static struct slice
extend_path(struct key_cursor *cursor, struct slice piece)
{
    size_t at = path_size(cursor), head = head_size(cursor);
    cursor->path.size = at;
    buf_append(&cursor->path, piece.data + head, piece.size - head);
    return slice_make(cursor->path.data + at, piece.size - head);
}

static void
go_down(struct key_cursor *cursor, struct slice piece)
{
    uint8_t head[KEY_HEAD_BYTES];
    copy_ends(cursor);
    struct slice bytes = extend_path(cursor, piece);
    cursor->from.depth += slice_equal(rest_of(cursor, &cursor->from, bytes.size), bytes);
    cursor->to.depth += slice_equal(rest_of(cursor, &cursor->to, bytes.size), bytes);
    key_piece_head(piece, head);
    buf_append(&cursor->heads, head, sizeof(head));
    cursor->depth++;
    seek(cursor, (struct slice){0});
}

static void
go_up(struct key_cursor *cursor)
{
    size_t end = path_size(cursor);
    cursor->depth--;
    cursor->heads.size -= KEY_HEAD_BYTES;
    cursor->from.depth = MIN(cursor->from.depth, cursor->depth);
    cursor->to.depth = MIN(cursor->to.depth, cursor->depth);
    size_t at = path_size(cursor);
    seek(cursor, slice_make(cursor->path.data + at, end - at));
}

static unsigned
count_last_pieces(const struct key_cursor *cursor)
{
    size_t full = full_size(cursor);
    unsigned count = 0;
    while (count < cursor->pieces.count && cursor->pieces.entries[count].size < full) {
        count++;
    }
    return count;
}

enum status
key_cursor_next(struct key_cursor *cursor, struct diag *diag)
{
    for (;;) {
        if (UNLIKELY(cursor->count < cursor->pieces.count)) {
            go_down(cursor, btree_cursor_entry(&cursor->pieces, cursor->count).key);
        }
        TRY(btree_cursor_next(&cursor->pieces, diag));
        cursor->count = count_last_pieces(cursor);
        if (cursor->count > 0 || (cursor->pieces.count == 0 && cursor->depth == 0)) {
            return STATUS_OK;
        }
        if (cursor->pieces.count == 0) {
            go_up(cursor);
            TRY(waiter_progress(cursor->pieces.tree.page_size, diag));
        }
    }
}

struct btree_entry
key_cursor__long_entry(struct key_cursor *cursor, unsigned i)
{
    struct btree_entry last = btree_cursor_entry(&cursor->pieces, i);
    (void)extend_path(cursor, last.key);
    return (struct btree_entry){.key = buf_slice(&cursor->path), .row = last.row};
}
