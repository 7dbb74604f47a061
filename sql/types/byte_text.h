/* byte_text.h: values in a database whose characters are bytes (database_encoding.h).
 *
 * Promises: PostgreSQL's answer, or 0A000 where the stored form would give another one.
 * Thread:   pure functions. `encoding` is not DATABASE_UTF8 unless a function allows that.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "sql/types/database_encoding.h"
#include "sql/types/type.h"

/* Takes the bytes of one character from a stored text that is not empty, and returns how many
 * they are. A character beyond U+00FF can come from a shared catalog; it gives its UTF-8. */
size_t byte_text_next(struct slice *text_io, uint8_t bytes_out[4]);
/* The bytes that a stored text stands for. ASCII stays where it is. */
struct slice byte_text_bytes(struct slice text, struct arena *arena);
/* The reverse. */
struct slice byte_text_of(struct slice bytes, struct arena *arena);
/* PostgreSQL's size of a stored text, also in UTF8. */
size_t byte_text_size(enum database_encoding encoding, struct slice text);
/* The stored size of the whole characters that fit into `size_max` of those bytes. UTF8 is
 * allowed. */
size_t byte_text_clip(enum database_encoding encoding, struct slice text, size_t size_max);

/* Roles, databases and tablespaces belong to all databases, so their names, comments and
 * settings may have any character. A database sees the bytes of their UTF-8, so two names never
 * look alike. The structs that the catalog gives and takes hold that view. The first two
 * functions make it. The third is the reverse, whose result matches no stored name if it is not
 * valid UTF-8. UTF8 is allowed. */
struct slice byte_text_from_shared(enum database_encoding encoding, struct slice text,
                                   struct arena *arena);
const char *byte_text_shared_name(enum database_encoding encoding, const char *name,
                                  struct arena *arena);
const char *byte_text_to_shared(enum database_encoding encoding, const char *text,
                                struct arena *arena);
/* That reverse for a text that is to be stored: 0A000 if it would come back changed. */
MUST_CHECK enum status byte_text_share(enum database_encoding encoding, const char **text_io,
                                       struct arena *arena, struct diag *diag);

/* Fails with 0A000. `what` is the subject of the message. */
enum status byte_text_refuse(enum database_encoding encoding, const char *what,
                             struct diag *diag);
/* Fails unless a Unicode escape may stand for this code point. UTF8 is allowed. */
MUST_CHECK enum status byte_text_check_code(enum database_encoding encoding, uint32_t code,
                                            struct diag *diag);
/* The same for all escapes in a valid text of JSON or of a JSON path. UTF8 is allowed. */
MUST_CHECK enum status byte_text_check_json(enum database_encoding encoding, struct slice text,
                                            struct diag *diag);
/* 0A000 if a name would be cut at another place than in PostgreSQL. UTF8 is allowed. */
MUST_CHECK enum status byte_text_check_name(enum database_encoding encoding, struct slice name,
                                            struct diag *diag);
/* 0A000 if PostgreSQL has the keys of a jsonb in another order. UTF8 is allowed. */
MUST_CHECK enum status byte_text_check_keys(enum database_encoding encoding,
                                            struct slice document, struct diag *diag);
/* Those of the checks above that apply to a value which has been read from `text`. */
MUST_CHECK enum status byte_text_check_input(enum database_encoding encoding,
                                             const struct styled_text *source,
                                             const struct value *value, struct diag *diag);
/* value_from_styled_text() for a style with such an encoding. */
MUST_CHECK enum status byte_text_read(const struct styled_text *source, struct arena *arena,
                                      struct value *value_out, struct diag *diag);
