/* kept.c: see kept.h.
 *
 * The pieces form a tree in which two bits of the key's hash choose the child at each level. It
 * only grows at its leaves, so one compare-and-swap adds a piece, and readers need no lock.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/catalog/cache/kept.h"
#include "base/hash.h"
#include "base/memory.h"
#include "sql/catalog/cache/generation.h"
#include "sql/catalog/rows/temporary.h"

#include <stdalign.h>
#include <stdlib.h>

#define CHILD_BITS 2U
#define CHILD_COUNT (1U << CHILD_BITS)
#define NODE_BYTES_MAX ((size_t)128 << 20) /* idle sessions may hold old generations */

static const size_t bytes_max[KEPT_KIND_COUNT] = {[KEPT_ROWS] = (size_t)16 << 20,
                                                  [KEPT_NO_ROWS] = (size_t)4 << 20,
                                                  [KEPT_VIEW] = (size_t)32 << 20,
                                                  [KEPT_RIGHTS] = (size_t)8 << 20};

struct kept_piece {
    _Atomic(struct kept_piece *) children[CHILD_COUNT];
    uint64_t hash;
    struct kept_key key; /* its bytes lie behind the content */
    enum kept_kind kind;
    size_t size; /* of the whole piece */
    alignas(max_align_t) uint8_t content[];
};

struct catalog *
kept_common_catalog(const struct sql_context *cx)
{
    const bool is_common = cx->reads == NULL && cx->present == NULL && !temporary_used(cx) &&
                           catalog__settled(cx) == cx->catalog;
    return is_common ? cx->catalog : NULL;
}

/* The link to the piece with this key, or where it would go. *piece_out is what it held. */
static _Atomic(struct kept_piece *) *
find_link(struct catalog *catalog, struct kept_key key, uint64_t hash,
          struct kept_piece **piece_out)
{
    _Atomic(struct kept_piece *) *link = &catalog->kept.root;
    for (uint64_t path = hash;; path >>= CHILD_BITS) {
        /* It pairs with the exchange in kept_publish(). */
        struct kept_piece *piece = atomic_load_explicit(link, memory_order_acquire);
        if (piece == NULL || (piece->hash == hash && piece->key.relation == key.relation &&
                              slice_equal(piece->key.bytes, key.bytes))) {
            *piece_out = piece;
            return link;
        }
        link = &piece->children[path % CHILD_COUNT];
    }
}

void *
kept_find(struct catalog *catalog, struct kept_key key)
{
    struct kept_piece *piece;
    find_link(catalog, key, hash64(key.bytes, key.relation), &piece);
    return piece == NULL ? NULL : piece->content;
}

/* Sessions that ask at the same time may pass a bound by one piece each. */
static bool
has_room(const struct catalog *catalog, enum kept_kind kind, size_t size)
{
    return atomic_load(&catalog->kept.bytes[kind]) + size <= bytes_max[kind] &&
           atomic_load(&catalog->catalogs->kept_bytes) + size <= NODE_BYTES_MAX &&
           memory_is_plentiful();
}

void *
kept_begin(struct catalog *catalog, enum kept_kind kind, struct kept_key key, size_t size)
{
    const size_t whole = sizeof(struct kept_piece) + size + key.bytes.size;
    struct kept_piece *piece = has_room(catalog, kind, whole) ? malloc(whole) : NULL;
    if (piece == NULL) {
        return NULL;
    }
    *piece = (struct kept_piece){
        .hash = hash64(key.bytes, key.relation),
        .key = {key.relation, slice_make(piece->content + size, key.bytes.size)},
        .kind = kind,
        .size = whole};
    if (key.bytes.size > 0) {
        memcpy(piece->content + size, key.bytes.data, key.bytes.size);
    }
    atomic_fetch_add(&catalog->kept.bytes[kind], whole);
    atomic_fetch_add(&catalog->catalogs->kept_bytes, whole);
    return piece->content;
}

/* With all below it. The depth is the logarithm of the count. */
static void
free_piece(struct catalog *catalog, struct kept_piece *piece)
{
    if (piece == NULL) {
        return;
    }
    for (unsigned i = 0; i < CHILD_COUNT; i++) {
        free_piece(catalog, atomic_load(&piece->children[i]));
    }
    atomic_fetch_sub(&catalog->kept.bytes[piece->kind], piece->size);
    atomic_fetch_sub(&catalog->catalogs->kept_bytes, piece->size);
    free(piece);
}

void
kept_publish(struct catalog *catalog, void *filled)
{
    struct kept_piece *piece =
        (void *)((uint8_t *)filled - offsetof(struct kept_piece, content));
    struct kept_piece *there = NULL;
    while (there == NULL) {
        _Atomic(struct kept_piece *) *link =
            find_link(catalog, piece->key, piece->hash, &there);
        if (there == NULL &&
            atomic_compare_exchange_strong(link, &(struct kept_piece *){NULL}, piece)) {
            return;
        }
    }
    free_piece(catalog, piece);
}

void
kept_add(struct catalog *catalog, enum kept_kind kind, struct kept_key key,
         struct slice content)
{
    void *piece = kept_begin(catalog, kind, key, content.size);
    if (piece != NULL) {
        kept_publish(catalog, memcpy(piece, content.data, content.size));
    }
}

void
kept_free_all(struct catalog *catalog)
{
    free_piece(catalog, atomic_exchange(&catalog->kept.root, NULL));
}
