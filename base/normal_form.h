/* normal_form.h: the four normalization forms of Unicode (UAX #15).
 *
 * Promises: as in unicode.h, the answers come from RustyDB's own tables, so indexes may hold
 *           them.
 * Thread:   pure functions.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "base/codec.h"

struct normal_form {
    bool is_compatibility; /* NFKC and NFKD */
    bool is_composed;      /* NFC and NFKC */
};

/* The number of words that normal_form_of() needs as its room. */
size_t normal_form_room(struct slice text, struct normal_form form);
/* Normalizes valid UTF-8 within `room`, in which the result lies. */
struct slice normal_form_of(struct slice text, struct normal_form form, uint32_t *room);
