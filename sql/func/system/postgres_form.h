/* postgres_form.h: the form that PostgreSQL gives a value, and what its tables make of a row.
 *
 * RustyDB stores nothing in this form. pg_column_size() shows it, and it decides which updates
 * suppress_redundant_updates_trigger() lets through.
 *
 * Thread: pure functions. After a cancel their results mean nothing: see waiter_work().
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "base/codec.h"
#include "sql/types/type.h"

/* A value of varying size begins with four bytes for its length. Inside a row or range, a short
 * one has one byte instead and needs no padding. */
#define FORM_LENGTH_BYTES 4U
#define FORM_SHORT_BYTES_MAX 127U /* with its byte of length */

/* ---- value_form.c ---- */
size_t form_padded(size_t size, char align); /* `align` as in pg_type */
size_t form_row_header_size(size_t column_count, bool has_null);
/* Appends a value that is not NULL. The arena is left as it was. */
void form_append(struct buf *out, struct arena *arena, const struct type *type,
                 const struct value *value);

/* ---- row_form.c ---- */
enum form_place { FORM_PLAIN, FORM_COMPRESSED, FORM_OUTSIDE };
struct form_column {
    const struct type *type;
    struct value value;
    char storage, compression; /* as in pg_attribute */
    /* form_store_row() sets these. `size` is what pg_column_size() gives. */
    enum form_place place;
    size_t size;
};
/* Shrinks a row as an INSERT does. The arena is left as it was. */
void form_store_row(struct arena *arena, struct form_column *columns, unsigned count);

/* ---- pglz_size.c ---- */
/* What PostgreSQL's default compression leaves of the bytes. 0: it gives up. */
size_t pglz_size(struct arena *arena, struct slice bytes);
