/* encoding_map.h: conversion between the stored texts of a database and another encoding.
 *
 * Promises: a conversion keeps no state, so a text may be cut between any two characters.
 * Does not: serve index keys: the mappings come from the C library's iconv.
 * Thread:   one at a time for each map.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "base/arena.h"
#include "sql/types/encoding.h"

#define ENCODING_STORED_BYTES_MAX 16

struct encoding_map;

/* `maps` is a list that begins as NULL. Returns the map of an encoding, which it loads at the
 * first call and lends until the list is deleted. NULL: the encoding needs no conversion,
 * which is so only in a UTF8 database. See encoding_suits_database(). */
const struct encoding_map *encoding_maps_get(struct encoding_map **maps,
                                             const struct encoding *encoding,
                                             enum database_encoding database);
/* `map` may be NULL. */
enum database_encoding encoding_map_database(const struct encoding_map *map);
/* Returns how many bytes of a stored text that is not empty make its first character in the
 * map's encoding. They are at most ENCODING_STORED_BYTES_MAX. */
size_t encoding_stored_size(const struct encoding_map *map, struct slice text);
void encoding_maps_delete(struct encoding_map *maps);
/* Fails with 0A000 if the C library lacks the encoding. Its map would then know only ASCII. */
MUST_CHECK enum status encoding_require_map(const struct encoding *encoding, struct diag *diag);

/* Returns the size of a text without its last character if that is cut. */
size_t encoding_whole_size(const struct encoding_map *map, struct slice text);
/* Appends `text` as UTF8. After 22021 or 22P05, `out` holds what precedes the bad character. */
MUST_CHECK enum status encoding_to_utf8(const struct encoding_map *map, struct slice text,
                                        struct buf *out, struct diag *diag);
/* The same into an arena. ASCII stays where it is, and so does any text if `map` is NULL. */
MUST_CHECK enum status encoding_decode(const struct encoding_map *map, struct slice *text_io,
                                       struct arena *arena, struct diag *diag);
/* Appends UTF8 text in the map's encoding; zero bytes pass. Fails with 22P05 for a character
 * that the encoding lacks, or writes "?" for it if `diag` is NULL. */
MUST_CHECK enum status encoding_from_utf8(const struct encoding_map *map, struct slice text,
                                          struct buf *out, struct diag *diag);
/* The same in place, for the bytes of `out` from `start` on. */
MUST_CHECK enum status encoding_encode_tail(const struct encoding_map *map, struct buf *out,
                                            size_t start, struct diag *diag);
