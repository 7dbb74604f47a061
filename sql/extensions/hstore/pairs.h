/* pairs.h: a value of hstore: pairs of a key and a text that may be NULL.
 *
 * Layout:   the keys and texts behind each other, a zero byte, the number of pairs, and for
 *           each key and text twice the offset of its end, plus 1 for NULL. Numbers are 4
 *           bytes, the highest first. Keys are distinct, and sorted by size and then by bytes.
 * Promises: memcmp() orders values as PostgreSQL does.
 * Thread:   pure functions.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "base/codec.h"
#include "sql/types/type.h"

struct pair {
    struct slice key;
    struct value value; /* a text */
};

/* Borrows the bytes. */
struct pairs {
    const uint8_t *texts, *ends;
    uint32_t count;
};
struct pairs pairs_open(struct slice bytes);
struct pair pairs_at(struct pairs pairs, uint32_t no);
/* The number of the pair; `pairs.count`: there is none. */
uint32_t pairs_find(struct pairs pairs, struct slice key);

/* A builder begins as BUF_EMPTY, and borrows the pairs. Of equal keys the first counts. */
void pairs_add(struct buf *builder, struct pair pair);
/* Frees the builder. A `status` other than OK is returned as it is; 54000 beyond 1 GB. */
MUST_CHECK enum status pairs_finish(struct buf *builder, enum status status,
                                    struct arena *arena, struct value *out, struct diag *diag);
/* What PostgreSQL hashes: the form in which it stores the value. */
void pairs_append_hashed(struct pairs pairs, struct buf *out);

/* ---- forms.c ---- */
extern const struct type_ops pairs_type_ops;
/* If `is_loose`, texts that look like JSON numbers or booleans go without quotes. */
void pairs_append_json(struct pairs pairs, bool is_loose, struct arena *arena, struct buf *out);
