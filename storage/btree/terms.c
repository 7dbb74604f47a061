/* terms.c: see terms.h. SPDX-License-Identifier: Apache-2.0 */
#include "storage/btree/terms.h"
#include "base/hash.h"
#include "storage/btree/key_internal.h"
#include "storage/value/jsonb_layout.h"
#include "storage/value/words.h"

#define DEPTH_MAX 200U

/* The first byte of what is hashed. Numbers are stored. */
enum tag { TAG_ELEMENT = 1, TAG_NO_ELEMENT = 2, TAG_FIELD = 3, TAG_SCALAR = 4, TAG_NAME = 5 };

struct extractor {
    struct term_set *out;
    unsigned column;
    term_split_fn *split;        /* of the column; NULL: its kind is built in, or unknown */
    enum column_kind value_kind; /* of the column */
    bool with_names;
    bool overflow;   /* some terms were left out */
    struct buf part; /* the bytes to be hashed */
};

static struct buf *
begin_part(struct extractor *x, enum tag tag)
{
    buf_clear(&x->part);
    buf_u8(&x->part, (uint8_t)tag);
    return &x->part;
}

static void
add_part(struct extractor *x, uint64_t seed)
{
    x->overflow |= x->out->count == TERMS_MAX;
    if (!x->overflow) {
        term_set_add(x->out, hash64(buf_slice(&x->part), seed));
    }
}

static void
add_name(struct extractor *x, struct slice name)
{
    buf_append(begin_part(x, TAG_NAME), name.data, name.size);
    add_part(x, x->column);
}

struct term_sink {
    struct extractor *x;
};

bool
term_sink_add(struct term_sink *sink, struct slice part)
{
    add_name(sink->x, part);
    return !sink->x->overflow;
}

/* ---- arrays ---- */

static void
add_no_element(struct extractor *x)
{
    (void)begin_part(x, TAG_NO_ELEMENT);
    add_part(x, x->column);
}

/* `tag` is TAG_ELEMENT or TAG_NAME. */
static void
add_elements(struct extractor *x, struct slice bytes, enum tag tag)
{
    struct array_reader array = key__open_array(bytes);
    struct column_value element;
    while (!x->overflow && key__next_element(&array, &element)) {
        if (element.is_null) {
            continue;
        }
        if (tag == TAG_NAME) {
            add_name(x, element.bytes);
        } else {
            key__encode_value(begin_part(x, tag), array.kind, element.bytes);
            add_part(x, x->column);
        }
    }
}

/* ---- jsonb ---- */

struct json_place {
    uint64_t path;
    unsigned depth;
    bool in_object; /* directly */
};

static void
add_scalar(struct extractor *x, struct reader *in, uint8_t kind, struct json_place place)
{
    struct slice bytes =
        kind == JSONB_STRING || kind == JSONB_NUMBER ? read_bytes(in) : (struct slice){0};
    buf_u8(begin_part(x, TAG_SCALAR), kind);
    if (kind == JSONB_NUMBER) {
        key__encode_value(&x->part, COLUMN_NUMERIC, bytes);
    } else {
        buf_append(&x->part, bytes.data, bytes.size);
    }
    add_part(x, place.path);
    if (x->with_names && kind == JSONB_STRING && place.depth <= 1 && !place.in_object) {
        add_name(x, bytes);
    }
}

static void
add_json(struct extractor *x, struct reader *in, struct json_place place)
{
    const uint8_t first = read_u8(in), kind = jsonb_kind(first);
    x->overflow |= place.depth > DEPTH_MAX;
    if (kind < JSONB_ARRAY) {
        add_scalar(x, in, kind, place);
        return;
    }
    uint32_t count = read_u32(in);
    (void)read_u32(in); /* the size of the items */
    (void)read_slice(in, jsonb_offset_count(first, count) * sizeof(uint32_t));
    struct json_place inner = {place.path, place.depth + 1, kind == JSONB_OBJECT};
    for (uint32_t i = 0; i < count && !x->overflow && !in->failed; i++) {
        if (inner.in_object) {
            struct slice name = read_bytes(in);
            if (x->with_names && place.depth == 0) {
                add_name(x, name);
            }
            buf_append(begin_part(x, TAG_FIELD), name.data, name.size);
            inner.path = hash64(buf_slice(&x->part), place.path);
        }
        add_json(x, in, inner);
    }
}

/* ---- text search ---- */

static void
add_words(struct extractor *x, struct slice vector)
{
    const uint8_t *at = vector.data + WORDS_HEADER_BYTES;
    while (!x->overflow && at < vector.data + vector.size) {
        add_name(x, vector_word_next(&at).text);
    }
}

/* Adds the words that every match has. */
static void
add_required_words(struct extractor *x, const uint8_t *at)
{
    const struct tsquery_node node = tsquery_next(&at);
    if (node.kind == TSQUERY_AND) {
        add_required_words(x, at);
        add_required_words(x, tsquery_skip(at));
    } else if (node.kind == TSQUERY_WORD && !node.is_prefix) {
        add_name(x, node.word.text);
    }
}

/* Adds words of which every match has one. Returns false, and adds nothing, if there are
 * none. */
static bool
add_alternative_words(struct extractor *x, const uint8_t *at)
{
    const struct tsquery_node node = tsquery_next(&at);
    size_t before = x->out->count;
    if (node.kind == TSQUERY_AND) {
        return add_alternative_words(x, at) || add_alternative_words(x, tsquery_skip(at));
    }
    if (node.kind == TSQUERY_WORD && !node.is_prefix) {
        add_name(x, node.word.text);
        return true;
    }
    if (node.kind == TSQUERY_OR && add_alternative_words(x, at) &&
        add_alternative_words(x, tsquery_skip(at))) {
        return true;
    }
    x->out->count = before;
    return false;
}

/* Returns whether a row needs all of the terms. An empty query matches nothing. */
static bool
add_query_words(struct extractor *x, struct slice query)
{
    if (query.size == WORDS_HEADER_BYTES) {
        return false;
    }
    add_required_words(x, query.data + WORDS_HEADER_BYTES);
    return x->out->count > 0 || !add_alternative_words(x, query.data + WORDS_HEADER_BYTES);
}

/* ---- rows ---- */

static void
add_value(struct extractor *x, enum term_kind kind, struct slice bytes)
{
    if (kind == TERMS_ELEMENTS) {
        size_t before = x->out->count;
        add_elements(x, bytes, TAG_ELEMENT);
        if (x->out->count == before) {
            add_no_element(x);
        }
        return;
    }
    if (kind == TERMS_VALUE) {
        key__encode_value(begin_part(x, TAG_ELEMENT), x->value_kind, bytes);
        add_part(x, x->column);
        return;
    }
    if (kind >= TERMS_SPLIT_FIRST) {
        x->overflow |= x->split == NULL;
        if (x->split != NULL) {
            x->split(bytes, &(struct term_sink){x});
        }
        return;
    }
    if (kind == TERMS_WORDS) {
        add_words(x, bytes);
        return;
    }
    struct reader in = reader_make(bytes);
    x->with_names = kind == TERMS_PATHS_AND_NAMES;
    add_json(x, &in, (struct json_place){.path = x->column});
}

static void
finish(struct extractor *x)
{
    term_set_sort(x->out);
    buf_deinit(&x->part);
}

enum status
terms_from_tuple(struct term_set *out, const struct index_definition *definition,
                 const struct table_definition *table, struct slice tuple, struct diag *diag)
{
    struct column_value values[TUPLE_COLUMNS_MAX], computed[INDEX_COLUMNS_MAX];
    struct buf bytes = BUF_EMPTY;
    struct extractor x = {.out = out};
    bool holds = true;
    out->count = 0;
    table_decode_row(table, tuple, key_columns_needed(definition), values);
    enum status status =
        definition->program.size == 0
            ? STATUS_OK
            : key__run_program(definition, values, &bytes, computed, &holds, diag);
    unsigned count = status == STATUS_OK && holds ? definition->column_count : 0;
    for (unsigned next = 0; x.column < count; x.column++) {
        const struct index_column *column = &definition->columns[x.column];
        const struct column_value *value = column->column_no == COLUMN_COMPUTED
                                               ? &computed[next++]
                                               : &values[column->column_no];
        if (!value->is_null) {
            ASSERT(value->form == COLUMN_PLAIN); /* key_source.c */
            x.split = column->terms >= TERMS_SPLIT_FIRST && definition->ops != NULL
                          ? definition->ops->splitter(column->terms)
                          : NULL;
            x.value_kind = column->kind;
            add_value(&x, column->terms, value->bytes);
        }
    }
    if (x.overflow) {
        out->count = 0;
        term_set_add(out, TERM_OVERFLOW);
    }
    finish(&x);
    buf_deinit(&bytes);
    return status;
}

/* ---- queries ---- */

/* Most rows have the same names, so names are searched only where there is no scalar. */
static void
add_contained(struct extractor *x, enum term_kind kind, struct slice operand)
{
    if (kind == TERMS_ELEMENTS) {
        add_elements(x, operand, TAG_ELEMENT);
        return;
    }
    add_value(x, TERMS_PATHS, operand);
    if (x->out->count == 0) {
        add_value(x, kind, operand);
    }
}

/* Returns whether a row needs all of the terms. */
static bool
add_operand(struct extractor *x, const struct term_condition *condition, struct slice operand)
{
    switch (condition->test) {
    case TERM_CONTAINS:
        add_contained(x, condition->kind, operand);
        return true;
    case TERM_CONTAINED:
        add_no_element(x);
        add_elements(x, operand, TAG_ELEMENT);
        return false;
    case TERM_OVERLAPS:
        add_elements(x, operand, TAG_ELEMENT);
        return false;
    case TERM_EQUALS:
        add_value(x, condition->kind, operand);
        return true;
    case TERM_MATCHES:
        return add_query_words(x, operand);
    case TERM_SEARCHED:
        return condition->search(condition->context, operand, &(struct term_sink){x});
    case TERM_HAS_NAME:
        add_name(x, operand);
        return true;
    case TERM_HAS_ANY_NAME:
    case TERM_HAS_ALL_NAMES:
        add_elements(x, operand, TAG_NAME);
        break;
    }
    return condition->test == TERM_HAS_ALL_NAMES;
}

void
term_query_make(struct term_query *query, const struct term_condition *condition,
                const struct column_value *operand)
{
    struct extractor x = {
        .out = &query->terms, .column = condition->column, .value_kind = condition->value_kind};
    query->terms.count = 0;
    query->needs_all = !operand->is_null && add_operand(&x, condition, operand->bytes);
    if (x.overflow && !query->needs_all) { /* any row may have a term that was left out */
        query->terms.count = 0;
        query->needs_all = true;
    }
    finish(&x);
}

bool
term_query_admits(const struct term_query *query, const struct term_condition *condition,
                  struct slice value)
{
    struct term_set terms = {0};
    struct extractor x = {.out = &terms,
                          .column = condition->column,
                          .split = condition->split,
                          .value_kind = condition->value_kind};
    add_value(&x, condition->kind, value);
    finish(&x);
    size_t shared = 0;
    for (size_t i = 0; i < terms.count; i++) {
        shared += term_set_has(&query->terms, term_set_at(&terms, i));
    }
    term_set_deinit(&terms);
    return x.overflow || (query->needs_all ? shared == query->terms.count : shared > 0);
}
