/* type_internal.h: what the files of types share.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "sql/types/type.h"

#define TYPE(id, oid, name, sql, physical, order, kind, length, align, storage, category,      \
             preferred, class, acts, element, ops, ...)                                        \
    extern const struct type_ops ops;
#define PSEUDO_TYPE(id, oid, name, sql, order, length, category, acts, ops, ...)               \
    extern const struct type_ops ops;
#include "sql/types/types.def"
#undef TYPE
#undef PSEUDO_TYPE
extern const struct type_ops type_array_ops;

/* Of a type of a user. */
void type__make_array(const struct type_description *of, const struct type *element,
                      struct type *array);
/* Of arrays, and of types that lie as arrays do. */
int type__compare_elements(const struct type *type, const struct value *a,
                           const struct value *b);
uint64_t type__hash_elements(const struct type *type, const struct value *value);

/* 22P02 "invalid input syntax for type integer: ..." */
MUST_CHECK enum status type__bad_text(const char *type, struct slice text, struct diag *diag);
/* 22021 */
MUST_CHECK enum status type__check_utf8(struct slice text, struct diag *diag);
/* 22P03, and 08P01 for a message that ends too early. */
MUST_CHECK enum status type__bad_binary(struct diag *diag);
MUST_CHECK enum status type__short_binary(struct slice bytes, struct diag *diag);
#define SIZE_OF_NULL UINT32_MAX
/* Reads the size and the bytes of an element of an array or a field of a row. 22P03 if the size
 * overruns the whole. */
MUST_CHECK enum status type__receive_part(const struct binary_source *whole,
                                          const struct type *type, int32_t typmod,
                                          struct reader *in, struct arena *arena,
                                          struct value *value_out, struct diag *diag);
/* The name of the type `sent` if a binary value must not name it in place of `wanted`; else
 * NULL. */
const char *type__wrongly_sent(uint32_t sent, const struct type *wanted);
/* The plain receive and send: the bytes of `physical`, the highest first. */
MUST_CHECK enum status type__receive_fixed(enum physical physical, struct slice bytes,
                                           struct value *value_out, struct diag *diag);
/* For a type whose stored bytes are its binary form. */
MUST_CHECK enum status type__send_stored(const struct type *type, const struct value *value,
                                         struct buf *out, struct diag *diag);
void type__put_big(struct buf *out, uint64_t value, unsigned size);
/* For type_ops.recode: converts a C string, or copies up to `size` bytes. */
MUST_CHECK enum status type__recode_word(const struct encoding_map *map, struct reader *in,
                                         recode_fn *each, struct buf *out, struct diag *diag);
void type__copy_bytes(struct reader *in, size_t size, struct buf *out);
/* 22023 "invalid type modifier" and its like */
MUST_CHECK enum status type__bad_typmod(struct diag *diag, const char *message);

/* ---- type_tsvector.c: shared with tsquery ---- */
/* Takes quotes and escapes away in place. A word without quotes also ends at one of `stops`.
 * NULL: the word is empty or has no end. */
const char *type__read_word(struct arena *arena, char **at_io, const char *stops);
void type__show_word(const uint8_t *at, struct buf *out);
MUST_CHECK enum status type__send_words(const struct type *type, const struct value *value,
                                        struct buf *out, struct diag *diag);
