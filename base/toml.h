/* toml.h: a reader of TOML 1.0 that gives a flat list of keys, each with the name of its table.
 *
 * Promises: all forms of tables, keys, strings, integers and booleans are read, and arrays of
 *           strings. Floats, dates, other arrays, empty inline tables and a zero in a string
 *           are refused by name and with their line, as are duplicate keys. Unlike in TOML, a
 *           table may be opened again. Any bytes are safe to feed.
 * Owns:     the document's values lie in `arena`.
 * Fails:    STATUS_INVALID, F0000, "line N: ...".
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "base/arena.h"
#include "base/status.h"

enum toml_kind { TOML_STRING, TOML_INTEGER, TOML_BOOLEAN, TOML_STRINGS };

struct toml_value {
    const char *section; /* "" before the first table */
    const char *key;
    int line;
    enum toml_kind kind;
    const char *string;
    int64_t integer; /* also 0 or 1 of a boolean */
    unsigned string_count;
    const char **strings;
};

struct toml_document {
    unsigned count, capacity;
    struct toml_value *values;
    int hiding_line; /* of the first comment with keys or tables behind a bare CR; 0: none */
};

MUST_CHECK enum status toml_parse(struct slice text, struct arena *arena,
                                  struct toml_document *document_out, struct diag *diag);
