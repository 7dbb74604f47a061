/* json.h: JSON documents: json, a text kept as it came, and jsonb, bytes without white space,
 * doubled keys and lost digits.
 *
 * Layout:   of jsonb: docs/format/tuple.md. A value in a document is a document. A container
 *           that was read from a table may have offsets (storage/value/jsonb_layout.h), so
 *           equal documents may differ in their bytes.
 * Promises: texts, errors and the order of values are PostgreSQL 15's.
 * Thread:   pure functions.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "sql/types/type.h"

/* Containers inside each other. No jsonb is deeper, so its readers do not check the stack. */
#define JSON_DEPTH_MAX 6000

enum json_kind { /* in PostgreSQL's order; stored */
                 JSON_NULL,
                 JSON_STRING,
                 JSON_NUMBER,
                 JSON_FALSE,
                 JSON_TRUE,
                 JSON_ARRAY,
                 JSON_OBJECT,
};

/* A value within a document, borrowed. */
struct json {
    enum json_kind kind;
    bool is_binary;   /* jsonb */
    struct slice raw; /* its text without spaces around it, or its bytes */
    const struct formatted_moment
        *moment; /* of a STRING that .datetime() of a path made; else NULL */
};
/* Of valid documents. */
struct json json_open(bool is_binary, struct slice document);

/* What is in an array or object. */
struct json_items {
    struct json of;
    const uint8_t *at, *end;
};
struct json_items json_items(const struct json *container);
/* False at the end. `arena` for keys with escapes; the key of an array's element is empty. */
bool json_next(struct json_items *items, struct arena *arena, struct slice *key_out,
               struct json *value_out);
/* Of a jsonb array: moves from its first element to number `count`, which must be there. */
void json_skip_elements(struct json_items *elements, uint32_t count);
/* The order of the keys in a jsonb object. */
static inline int
json_compare_keys(struct slice a, struct slice b)
{
    return a.size != b.size ? (a.size < b.size ? -1 : 1) : slice_compare(a, b);
}
/* Of a jsonb object: moves behind the field of that name. The keys of all objects are in one
 * order, so a search for a later name may go on from there, but not after a miss. */
bool json_seek_field(struct json_items *fields, struct slice key, struct json *value_out);
uint32_t json_count(const struct json *container);
/* The field of an object: of several with that name the last. */
bool json_field(const struct json *object, struct slice key, struct arena *arena,
                struct json *value_out);
/* Numbers from 0; negative ones count from the end. */
bool json_element(const struct json *array, int64_t number, struct arena *arena,
                  struct json *value_out);
/* The text that a STRING stands for. See json_check_escapes(). */
struct slice json_unquoted(const struct json *string, struct arena *arena);
/* The numeric of a jsonb NUMBER. */
struct slice json_number(const struct json *number);

/* Appends the text in quotes, with escapes. */
void json_append_string(struct slice text, struct buf *out);
/* Appends the document as PostgreSQL shows it. indent >= 0: jsonb_pretty(). */
void json_append(const struct json *value, int indent, struct buf *out);
int json_compare(const struct json *a, const struct json *b); /* both jsonb */
uint64_t json_hash(const struct json *value);

/* A document that is being made. */
struct json_node {
    enum json_kind kind;
    bool is_encoded;    /* `bytes` is a whole jsonb value */
    struct slice bytes; /* of a STRING, or the numeric of a NUMBER */
    struct slice key;   /* in an object */
    uint32_t count;
    struct json_node *first, *last, *next;
};
struct json_node *json_node_new(struct arena *arena, enum json_kind kind, struct slice bytes);
struct json_node *json_node_of(struct arena *arena, const struct json *value); /* jsonb */
void json_node_add(struct json_node *parent, struct slice key, struct json_node *child);
/* The jsonb; of doubled keys the last counts. */
struct slice json_encode(const struct json_node *node, struct arena *arena);
/* For a jsonb into which others were put: 54001 beyond JSON_DEPTH_MAX. */
MUST_CHECK enum status json_check_depth(struct slice document, struct diag *diag);

/* Checks a text; with `node_out` also makes the document. 22P02 with PostgreSQL's detail. */
MUST_CHECK enum status json_parse(struct slice text, struct arena *arena,
                                  struct json_node **node_out, struct diag *diag);
/* A json may have escapes that stand for no character. Call this on a valid text before its
 * strings or keys are read: 22P02 for half of a surrogate pair, 22P05 for \u0000. */
MUST_CHECK enum status json_check_escapes(struct slice text, struct diag *diag);
