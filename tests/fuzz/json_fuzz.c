/* json_fuzz.c: a text as json, as jsonb and as a path. What is shown of it is read as the same.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/types/json_offsets.h"
#include "sql/types/jsonpath.h"
#include "sql/types/utf8.h"
#include "storage/btree/key.h"
#include "storage/btree/same_value.h"
#include "storage/value/jsonb_layout.h"
#include "tests/fuzz/decoder.h"

static enum status
read_jsonb(struct slice text, struct arena *arena, struct json *value_out, struct diag *diag)
{
    struct json_node *node = NULL;
    TRY(json_parse(text, arena, &node, diag));
    *value_out = json_open(true, json_encode(node, arena));
    return STATUS_OK;
}

void
fuzz_seeds(struct buf *seeds_out)
{
    static const char *const texts[] = {
        "[0,1,2,3,4,5,6,7,8,9,0,1,2,3,4,5,6,7,8,9,[],{},\"\",true,null,0,1,2,3,4,5,6,7,8,{\"\":"
        "0,\"a\":1,\"b\":2,"
        "\"c\":3,\"d\":4,\"e\":5,\"f\":6,\"g\":7,\"h\":8,\"i\":9,\"j\":0,\"k\":1,\"l\":2,\"m\":"
        "3,"
        "\"aa\":[],\"ba\":{},\"ca\":0,\"da\":1,\"ea\":2,\"fa\":3,\"ga\":4,\"ha\":5,\"iaa\":6,"
        "\"iba\":7,\"n\":0,\"o\":1,\"p\":2,\"q\":3,\"r\":4,\"s\":5,\"t\":6,\"u\":7}]",
        "{\"a\": [1, -2.50e+3, true, false, null], \"\": {\"b\": {}, \"b\": [[], 0.1E-7]}}",
        "[\"\\u00e4\\ud83d\\ude00\\n\\\"\\\\\\/\", \"\xc3\xa4\xe2\x82\xac\", {\"\\t\": 1e40}]",
        "strict $.a[0, 2 to last].**{1 to 3}.* ? (@.b >= -1.5 && !(@ == \"x\\u00e4\")).size()",
        "$.\"a b\"[*] ? (@ like_regex \"^a.+\" flag \"iq\" || (exists (@.c)) is unknown)",
        "($x + 1) * -$.a.double() % 2e3 < $.datetime(\"HH24:MI\") && $ starts with $y"};
    struct arena arena;
    arena_init(&arena);
    for (size_t i = 0; i < ARRAY_SIZE(texts); i++) {
        struct slice text = slice_from_text(texts[i]);
        struct buf shown = BUF_EMPTY;
        struct diag diag = {0};
        struct json value;
        struct path path;
        if (read_jsonb(text, &arena, &value, &diag) == STATUS_OK) {
            json_append(&value, 0, &shown);
        } else {
            ASSERT(path_parse(text, &arena, &path, &diag) == STATUS_OK);
            path_show(&path, &shown);
        }
        buf_bytes(seeds_out, text);
        buf_bytes(seeds_out, buf_slice(&shown));
        buf_deinit(&shown);
    }
    arena_deinit(&arena);
}

static bool
is_same(const struct json *a, const struct json *b)
{
    return a->kind == b->kind && a->raw.data == b->raw.data && a->raw.size == b->raw.size;
}

/* Each search in a jsonb finds the item that the walk is at, with offsets and without. */
static void
search(const struct json *container)
{
    struct json_offsets offsets = {0};
    const bool has_offsets = json_is_worth_offsets(container);
    struct json_items items = json_items(container);
    struct slice key;
    struct json item, found;
    for (uint32_t no = 0; json_next(&items, NULL, &key, &item); no++) {
        struct json_items others = json_items(container);
        if (container->kind == JSON_ARRAY) {
            ASSERT(json_element(container, no, NULL, &found) && is_same(&found, &item));
            if (has_offsets) {
                json_offsets_skip(&offsets, &others, no);
                ASSERT(others.at == item.raw.data);
            }
        } else {
            ASSERT(json_field(container, key, NULL, &found) && is_same(&found, &item));
            if (has_offsets) {
                ASSERT(json_offsets_seek(&offsets, &others, key, &found));
                ASSERT(is_same(&found, &item) && others.at == items.at);
            }
        }
    }
    json_offsets_deinit(&offsets);
}

/* The readers of a json trust its text. */
static void
walk(const struct json *value, struct arena *arena)
{
    struct slice key;
    struct json item;
    uint32_t count = 0;
    if (value->kind == JSON_STRING) {
        struct slice text = json_unquoted(value, arena);
        ASSERT(utf8_valid_prefix(text) == text.size);
    } else if (value->kind == JSON_ARRAY || value->kind == JSON_OBJECT) {
        for (struct json_items items = json_items(value); json_next(&items, arena, &key, &item);
             count++) {
            walk(&item, arena);
        }
        ASSERT(count == json_count(value));
        if (value->is_binary) {
            search(value);
        }
    }
}

/* The form with offsets is the same value, with the same key. */
static void
try_offsets(const struct json *value, struct arena *arena)
{
    static const struct index_column column = {.kind = COLUMN_JSONB};
    const struct json stored = json_open(true, jsonb_with_offsets(value->raw, arena));
    struct buf key = BUF_EMPTY, stored_key = BUF_EMPTY;
    walk(&stored, arena);
    ASSERT(json_compare(value, &stored) == 0 && json_hash(value) == json_hash(&stored));
    ASSERT(column_bytes_are_same(COLUMN_JSONB, value->raw, stored.raw));
    ASSERT(slice_equal(jsonb_without_offsets(stored.raw, arena), value->raw));
    key_encode_column(&key, &column, &(struct column_value){.bytes = value->raw});
    key_encode_column(&stored_key, &column, &(struct column_value){.bytes = stored.raw});
    ASSERT(slice_equal(buf_slice(&key), buf_slice(&stored_key)));
    buf_deinit(&key);
    buf_deinit(&stored_key);
}

static bool
try_document(struct slice text, struct arena *arena)
{
    struct diag diag = {0};
    struct json value, again;
    struct buf shown = BUF_EMPTY;
    bool is_json = fuzz_accepts(json_parse(text, arena, NULL, &diag), &diag);
    if (is_json && json_check_escapes(text, &diag) == STATUS_OK) {
        value = json_open(false, text);
        walk(&value, arena);
    }
    diag_clear(&diag);
    if (fuzz_accepts(read_jsonb(text, arena, &value, &diag), &diag)) {
        ASSERT(is_json);
        walk(&value, arena);
        try_offsets(&value, arena);
        json_append(&value, -1, &shown);
        ASSERT(read_jsonb(buf_slice(&shown), arena, &again, &diag) == STATUS_OK);
        ASSERT(json_compare(&value, &again) == 0 && json_hash(&value) == json_hash(&again));
    }
    buf_deinit(&shown);
    return is_json;
}

/* A stored path is its normal text, so that text must be read again. */
static bool
try_path(struct slice text, struct arena *arena)
{
    struct diag diag = {0};
    struct path path;
    struct buf shown = BUF_EMPTY;
    bool is_path = fuzz_accepts(path_parse(text, arena, &path, &diag), &diag);
    if (is_path) {
        path_show(&path, &shown);
        ASSERT(path_parse(buf_slice(&shown), arena, &path, &diag) == STATUS_OK);
    }
    buf_deinit(&shown);
    return is_path;
}

bool
fuzz_decode(struct slice input)
{
    struct arena arena;
    struct slice text = slice_make(input.data, utf8_valid_prefix(input));
    arena_init(&arena);
    bool is_document = try_document(text, &arena), is_path = try_path(text, &arena);
    arena_deinit(&arena);
    return is_document || is_path;
}
