/* definition.c: hstore, a set of keys with texts: its functions, casts and operator classes.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/errors.h"
#include "sql/extensions/extension.h"
#include "sql/extensions/hstore/pairs.h"
#include "sql/func/implement.h"
#include "sql/func/value_text.h"
#include "sql/types/lookup3.h"
#include "sql/types/record.h"

#define BTREE_CLASS 15020U
#define GIN_CLASS 15021U
#define HASH_CLASS 15022U
#define TERMS_PAIRS (TERMS_SPLIT_FIRST + 1)

static const struct type_extras extras;
static const struct type HSTORE[1] = {{.name = "hstore",
                                       .sql_name = "hstore",
                                       .physical = PHYSICAL_BYTES,
                                       .order = ORDER_BYTES,
                                       .column_kind = COLUMN_BYTES,
                                       .length = -1,
                                       .align = 'i',
                                       .storage = 'x',
                                       .category = 'U',
                                       .operator_class = BTREE_CLASS,
                                       .acts_as = HSTORE,
                                       .ops = &pairs_type_ops,
                                       .extras = &extras}};

static const struct value no_text = {.is_null = true};

static enum status
finish(struct func_call *call, struct buf *builder, enum status status, struct value *out)
{
    return pairs_finish(builder, status, call->arena, out, call->diag);
}

/* ---- reading ---- */

static struct value
text_of(struct pairs pairs, const struct value *key)
{
    uint32_t no = key->is_null ? pairs.count : pairs_find(pairs, key->bytes);
    return no < pairs.count ? pairs_at(pairs, no).value : no_text;
}

static bool
has_pair(struct pairs pairs, struct pair wanted)
{
    uint32_t no = pairs_find(pairs, wanted.key);
    if (no == pairs.count) {
        return false;
    }
    const struct value found = pairs_at(pairs, no).value;
    return found.is_null == wanted.value.is_null &&
           slice_equal(found.bytes, wanted.value.bytes);
}

EXTENSION_ROWS(fetch)
{
    UNUSED(call);
    *out = text_of(pairs_open(v[0].bytes), &v[1]);
    return STATUS_OK;
}

EXTENSION_ROWS(fetch_each)
{
    const struct pairs pairs = pairs_open(v[0].bytes);
    struct array keys = array_open(TYPE_TEXT_ARRAY, v[1].bytes);
    struct array_builder texts;
    size_t size = 0;
    for (struct value key; array_next(&keys, &key);) { /* a key may be asked for many times */
        size += text_of(pairs, &key).bytes.size;
    }
    TRY(func__check_room(call, call->arena, size));
    keys = array_open(TYPE_TEXT_ARRAY, v[1].bytes);
    array_begin(&texts, TYPE_TEXT);
    for (struct value key; array_next(&keys, &key);) {
        const struct value text = text_of(pairs, &key);
        array_add(&texts, &text);
    }
    out->bytes = array_finish_shaped(&texts, &keys.shape, call->arena);
    return STATUS_OK;
}

EXTENSION_ROWS(is_defined)
{
    UNUSED(call);
    out->b = !text_of(pairs_open(v[0].bytes), &v[1]).is_null;
    return STATUS_OK;
}

EXTENSION_ROWS(has_key)
{
    UNUSED(call);
    const struct pairs pairs = pairs_open(v[0].bytes);
    out->b = pairs_find(pairs, v[1].bytes) < pairs.count;
    return STATUS_OK;
}

/* Is one of the keys there, or missing? NULLs are neither. */
static bool
any_key_is(const struct value *v, bool is_there)
{
    const struct pairs pairs = pairs_open(v[0].bytes);
    struct array keys = array_open(TYPE_TEXT_ARRAY, v[1].bytes);
    for (struct value key; array_next(&keys, &key);) {
        if (!key.is_null && (pairs_find(pairs, key.bytes) < pairs.count) == is_there) {
            return true;
        }
    }
    return false;
}

static bool
contains_all(struct pairs whole, struct pairs part)
{
    uint32_t no = 0;
    while (no < part.count && has_pair(whole, pairs_at(part, no))) {
        no++;
    }
    return no == part.count;
}

#define DEFINE_RESULT(name, member, RESULT)                                                    \
    EXTENSION_ROWS(name)                                                                       \
    {                                                                                          \
        UNUSED(call);                                                                          \
        out->member = (RESULT);                                                                \
        return STATUS_OK;                                                                      \
    }
DEFINE_RESULT(has_any_key, b, any_key_is(v, true))
DEFINE_RESULT(has_all_keys, b, !any_key_is(v, false))
DEFINE_RESULT(contains, b, contains_all(pairs_open(v[0].bytes), pairs_open(v[1].bytes)))
DEFINE_RESULT(is_contained, b, contains_all(pairs_open(v[1].bytes), pairs_open(v[0].bytes)))
DEFINE_RESULT(order_of, i32, MIN(MAX(slice_compare(v[0].bytes, v[1].bytes), -1), 1))

static uint64_t
hash_of(struct slice bytes, uint64_t seed)
{
    struct buf hashed = BUF_EMPTY;
    pairs_append_hashed(pairs_open(bytes), &hashed);
    uint64_t hash = lookup3(buf_slice(&hashed), seed);
    buf_deinit(&hashed);
    return hash;
}
DEFINE_RESULT(hash_short, i32, (int32_t)hash_of(v[0].bytes, 0))
DEFINE_RESULT(hash_seeded, i64, (int64_t)hash_of(v[0].bytes, (uint64_t)v[1].i64))

/* ---- other forms ---- */

enum { WITH_KEYS = 1, WITH_TEXTS = 2, AS_MATRIX = 4 };

static struct slice
array_of(struct slice bytes, unsigned form, struct arena *arena)
{
    const struct pairs pairs = pairs_open(bytes);
    const struct array_shape matrix = {2, {(int32_t)pairs.count, 2}, {1, 1}};
    struct array_builder texts;
    array_begin(&texts, TYPE_TEXT);
    for (uint32_t i = 0; i < pairs.count; i++) {
        const struct pair pair = pairs_at(pairs, i);
        if ((form & WITH_KEYS) != 0) {
            array_add(&texts, &(struct value){.bytes = pair.key});
        }
        if ((form & WITH_TEXTS) != 0) {
            array_add(&texts, &pair.value);
        }
    }
    return (form & AS_MATRIX) != 0 && pairs.count > 0
               ? array_finish_shaped(&texts, &matrix, arena)
               : array_finish(&texts, arena);
}
DEFINE_RESULT(all_keys, bytes, array_of(v[0].bytes, WITH_KEYS, call->arena))
DEFINE_RESULT(all_texts, bytes, array_of(v[0].bytes, WITH_TEXTS, call->arena))
DEFINE_RESULT(as_array, bytes, array_of(v[0].bytes, WITH_KEYS | WITH_TEXTS, call->arena))
DEFINE_RESULT(as_matrix, bytes,
              array_of(v[0].bytes, WITH_KEYS | WITH_TEXTS | AS_MATRIX, call->arena))

static enum status
make_json(struct func_call *call, struct slice bytes, bool is_loose, struct value *out)
{
    struct buf text = BUF_EMPTY;
    pairs_append_json(pairs_open(bytes), is_loose, call->arena, &text);
    TRY(func__take_text(call, STATUS_OK, &text, out));
    return call->result_type == TYPE_JSON
               ? STATUS_OK
               : value_from_text(TYPE_JSONB, -1, out->bytes, call->arena, out, call->diag);
}

/* These two give json or jsonb. */
EXTENSION_ROWS(as_json)
{
    return make_json(call, v[0].bytes, false, out);
}

EXTENSION_ROWS(as_loose_json)
{
    return make_json(call, v[0].bytes, true, out);
}

static void
append_json(struct slice bytes, struct buf *out)
{
    pairs_append_json(pairs_open(bytes), false, NULL, out);
}

static void
append_form(struct slice bytes, struct buf *out)
{
    pairs_append_hashed(pairs_open(bytes), out);
}

EXTENSION_ROWS(as_binary)
{
    struct buf bytes = BUF_EMPTY;
    return func__take_text(call, value_to_binary(HSTORE, &v[0], &bytes, call->diag), &bytes,
                           out);
}

/* ---- making ---- */

static void
add_all(struct buf *builder, const struct value *hstore)
{
    const struct pairs pairs = hstore->is_null ? (struct pairs){0} : pairs_open(hstore->bytes);
    for (uint32_t i = 0; i < pairs.count; i++) {
        pairs_add(builder, pairs_at(pairs, i));
    }
}

EXTENSION_ROWS(concatenate)
{
    struct buf builder = BUF_EMPTY;
    add_all(&builder, &v[1]);
    add_all(&builder, &v[0]);
    return finish(call, &builder, STATUS_OK, out);
}

EXTENSION_ROWS(assign)
{
    struct buf builder = BUF_EMPTY;
    if (v[1].is_null) {
        return diag_fail(call->diag, STATUS_INVALID, SQLSTATE_NULL_VALUE_NOT_ALLOWED,
                         "hstore subscript in assignment must not be null");
    }
    pairs_add(&builder, (struct pair){v[1].bytes, v[2]});
    add_all(&builder, &v[0]);
    return finish(call, &builder, STATUS_OK, out);
}

/* The pairs whose keys are in the array v[1], or the others. */
static enum status
select_keys(struct func_call *call, const struct value *v, bool keeps_named, struct value *out)
{
    const struct pairs pairs = pairs_open(v[0].bytes);
    struct array keys = array_open(TYPE_TEXT_ARRAY, v[1].bytes);
    bool *is_named = arena_array(call->arena, bool, pairs.count + 1);
    struct buf builder = BUF_EMPTY;
    for (struct value key; array_next(&keys, &key);) {
        is_named[key.is_null ? pairs.count : pairs_find(pairs, key.bytes)] = true;
    }
    for (uint32_t i = 0; i < pairs.count; i++) {
        if (is_named[i] == keeps_named) {
            pairs_add(&builder, pairs_at(pairs, i));
        }
    }
    return finish(call, &builder, STATUS_OK, out);
}

EXTENSION_ROWS(with_keys)
{
    return select_keys(call, v, true, out);
}

EXTENSION_ROWS(without_keys)
{
    return select_keys(call, v, false, out);
}

EXTENSION_ROWS(without_key)
{
    struct array_builder keys;
    array_begin(&keys, TYPE_TEXT);
    array_add(&keys, &v[1]);
    const struct value args[] = {v[0], {.bytes = array_finish(&keys, call->arena)}};
    return select_keys(call, args, false, out);
}

EXTENSION_ROWS(without_pairs)
{
    const struct pairs pairs = pairs_open(v[0].bytes), others = pairs_open(v[1].bytes);
    struct buf builder = BUF_EMPTY;
    for (uint32_t i = 0; i < pairs.count; i++) {
        if (!has_pair(others, pairs_at(pairs, i))) {
            pairs_add(&builder, pairs_at(pairs, i));
        }
    }
    return finish(call, &builder, STATUS_OK, out);
}

EXTENSION_ROWS(from_pair)
{
    struct buf builder = BUF_EMPTY;
    out->is_null = v[0].is_null;
    if (out->is_null) {
        return STATUS_OK;
    }
    pairs_add(&builder, (struct pair){v[0].bytes, v[1]});
    return finish(call, &builder, STATUS_OK, out);
}

/* `texts` may be `keys`. `wrong` says what is wrong with their shapes; NULL: nothing. */
static enum status
zip(struct func_call *call, struct array *keys, struct array *texts, const char *wrong,
    struct value *out)
{
    struct buf builder = BUF_EMPTY;
    enum status status = wrong == NULL ? STATUS_OK
                                       : diag_fail(call->diag, STATUS_INVALID,
                                                   SQLSTATE_ARRAY_SUBSCRIPT_ERROR, "%s", wrong);
    for (struct value key, text; status == STATUS_OK && array_next(keys, &key);) {
        if (key.is_null) {
            status = diag_fail(call->diag, STATUS_INVALID, SQLSTATE_NULL_VALUE_NOT_ALLOWED,
                               "null value not allowed for hstore key");
        } else {
            pairs_add(&builder,
                      (struct pair){key.bytes, array_next(texts, &text) ? text : no_text});
        }
    }
    return finish(call, &builder, status, out);
}

EXTENSION_ROWS(from_array)
{
    struct array all = array_open(TYPE_TEXT_ARRAY, v[0].bytes);
    const char *wrong = all.shape.dimensions > 2 ? "wrong number of array subscripts"
                        : all.shape.dimensions == 2 && all.shape.sizes[1] != 2
                            ? "array must have two columns"
                        : all.count % 2 != 0 ? "array must have even number of elements"
                                             : NULL;
    return zip(call, &all, &all, wrong, out);
}

EXTENSION_ROWS(from_arrays)
{
    out->is_null = v[0].is_null;
    if (out->is_null) {
        return STATUS_OK;
    }
    struct array keys = array_open(TYPE_TEXT_ARRAY, v[0].bytes);
    struct array texts =
        v[1].is_null ? (struct array){0} : array_open(TYPE_TEXT_ARRAY, v[1].bytes);
    bool fits =
        v[1].is_null || (keys.count == texts.count &&
                         (keys.count == 0 || keys.shape.lower[0] == texts.shape.lower[0]));
    const char *wrong = MAX(keys.shape.dimensions, texts.shape.dimensions) > 1
                            ? "wrong number of array subscripts"
                        : !fits ? "arrays must have same bounds"
                                : NULL;
    return zip(call, &keys, &texts, wrong, out);
}

/* ---- rows ---- */

/* A row that is NULL has NULL in each field of its type. */
static enum status
open_row(struct func_call *call, const struct type *type, const struct value *row,
         struct record *out)
{
    if (!type_is_row(type)) {
        return diag_fail(call->diag, STATUS_INVALID, SQLSTATE_DATATYPE_MISMATCH,
                         "first argument must be a rowtype");
    }
    if (row->is_null && !type_is_composite(type)) {
        return diag_fail(call->diag, STATUS_INVALID, SQLSTATE_WRONG_OBJECT_TYPE,
                         "record type has not been registered");
    }
    *out =
        record_open(type_without_domain(type), row->is_null ? slice_from_text("") : row->bytes);
    return STATUS_OK;
}

static PROTOTYPE(from_row);
DEFINE_ROWS_OF(from_row, 1)
{
    struct record row;
    struct buf builder = BUF_EMPTY;
    enum status status = open_row(call, types[0], &v[0], &row);
    for (struct record_field field; status == STATUS_OK && record_next(&row, &field);) {
        struct value text = no_text;
        if (!field.value.is_null) {
            struct buf shown = BUF_EMPTY;
            text.is_null = false;
            status = func__take_text(
                call, value_show(call->cx, field.type, &field.value, &shown), &shown, &text);
        }
        pairs_add(&builder, (struct pair){field.name, text});
    }
    return finish(call, &builder, status, out);
}

static PROTOTYPE(fill_row);
DEFINE_ROWS_OF(fill_row, 2)
{
    struct record row;
    struct record_builder builder;
    TRY(open_row(call, types[0], &v[0], &row));
    if (v[1].is_null) {
        *out = v[0];
        return STATUS_OK;
    }
    const struct pairs pairs = pairs_open(v[1].bytes);
    enum status status = STATUS_OK;
    record_begin(&builder, type_without_domain(types[0]));
    for (struct record_field field; status == STATUS_OK && record_next(&row, &field);) {
        uint32_t no = pairs_find(pairs, field.name);
        field.value = no < pairs.count ? pairs_at(pairs, no).value : field.value;
        if (no < pairs.count && !field.value.is_null) {
            const struct value_source source = {type_without_domain(field.type),
                                                type_base_typmod(field.type, field.typmod),
                                                field.value.bytes};
            status = value_read(call->cx, &source, call->arena, &field.value, call->diag);
        }
        if (status == STATUS_OK) {
            record_add(&builder, &field);
        }
    }
    return record_finish(&builder, status, call->arena, &out->bytes, call->diag);
}

/* ---- gin_hstore_ops: the parts are each key, and each pair ---- */

/* Texts have no zero byte, so no pair looks like a key or like another pair. */
static void
split_pairs(struct slice bytes, bool adds_keys, struct term_sink *sink)
{
    const struct pairs pairs = pairs_open(bytes);
    struct buf part = BUF_EMPTY;
    bool takes_more = true;
    for (uint32_t i = 0; takes_more && i < pairs.count; i++) {
        const struct pair pair = pairs_at(pairs, i);
        buf_clear(&part);
        buf_append(&part, pair.key.data, pair.key.size);
        buf_u8(&part, 0);
        buf_append(&part, pair.value.bytes.data, pair.value.bytes.size);
        takes_more = term_sink_add(sink, buf_slice(&part)) &&
                     (!adds_keys || term_sink_add(sink, pair.key));
    }
    buf_deinit(&part);
}

static void
split(struct slice bytes, struct term_sink *sink)
{
    split_pairs(bytes, true, sink);
}

static bool
search_pairs(void *cx, struct slice bytes, struct term_sink *sink)
{
    UNUSED(cx);
    split_pairs(bytes, false, sink);
    return true;
}

static bool
search_key(void *cx, struct slice key, struct term_sink *sink)
{
    UNUSED(cx);
    (void)term_sink_add(sink, key);
    return true;
}

static bool
search_all_keys(void *cx, struct slice bytes, struct term_sink *sink)
{
    struct array keys = array_open(TYPE_TEXT_ARRAY, bytes);
    for (struct value key; array_next(&keys, &key);) {
        if (!key.is_null) {
            (void)search_key(cx, key.bytes, sink);
        }
    }
    return true;
}

static bool
search_any_key(void *cx, struct slice bytes, struct term_sink *sink)
{
    (void)search_all_keys(cx, bytes, sink);
    return false;
}

/* ---- the members ---- */

static const struct class_operator operators[] = {
    {"@>", "<@", HSTORE, search_pairs, 7, NULL},
    {"?", "", TYPE_TEXT, search_key, 9, NULL},
    {"?|", "", TYPE_TEXT_ARRAY, search_any_key, 10, NULL},
    {"?&", "", TYPE_TEXT_ARRAY, search_all_keys, 11, NULL},
};
static const char *const comparisons[] = {"#<#", "#<=#", "=", "#>=#", "#>#"};
#define CLASS(id, text, kind)                                                                  \
    .oid = (id), .family = (id), .name = (text), .family_name = (text), .input = HSTORE,       \
    .method = (kind), .is_default = true, .extension = "hstore"
static const struct operator_class classes[] = {
    {CLASS(BTREE_CLASS, "btree_hstore_ops", METHOD_BTREE), .comparisons = comparisons},
    {CLASS(HASH_CLASS, "hash_hstore_ops", METHOD_HASH), .terms = TERMS_VALUE},
    {CLASS(GIN_CLASS, "gin_hstore_ops", METHOD_GIN), .terms = TERMS_PAIRS, .split = split,
     .key_type = TYPE_TEXT, .operators = operators, .operator_count = ARRAY_SIZE(operators)},
};

static const struct cast_entry casts[] = {
    EXTENSION_CAST(TYPE_TEXT_ARRAY, HSTORE, EXPLICIT, "hstore", "hstore_from_array",
                   from_array),
    EXTENSION_CAST(HSTORE, TYPE_JSON, EXPLICIT, "hstore", "hstore_to_json", as_json),
    EXTENSION_CAST(HSTORE, TYPE_JSONB, EXPLICIT, "hstore", "hstore_to_jsonb", as_json),
};
static const struct func_origin of_subscripts = {"hstore", "hstore_fetchval", 0, NULL};
static const struct type_extras extras = {
    .casts = casts,
    .cast_count = ARRAY_SIZE(casts),
    .io_name = "hstore_",
    .io_symbol = "hstore_",
    .subscript = &(const struct func){.name = "fetchval",
                                      .result = TYPE_TEXT,
                                      .arg_count = 2,
                                      .args = FUNC_TYPES(HSTORE, TYPE_TEXT),
                                      .strict = true,
                                      .run = fetch,
                                      .origin = &of_subscripts},
    .assignment = &(const struct func){.name = "hstore_assign",
                                       .result = HSTORE,
                                       .arg_count = 3,
                                       .args = FUNC_TYPES(HSTORE, TYPE_TEXT, TYPE_TEXT),
                                       .run = assign},
    .append_json = append_json,
    .append_form = append_form,
};

#define ROW(name, symbol, ...) EXTENSION_BATCH(name, "hstore_" symbol, __VA_ARGS__)
/* The text of a field may depend on settings, so no index or folded constant may hold it. */
#define OF_ROW(name, symbol, code, ...)                                                        \
    EXTENSION_FUNCTION(name, "hstore_" symbol, NULL, STABLE, __VA_ARGS__), .batch = (code)
#define NAMED(symbol, ...) ROW("hstore_" symbol, symbol, __VA_ARGS__)
#define TEST(symbol, code, sign)                                                               \
    {                                                                                          \
        NAMED(symbol, code, TYPE_BOOL, HSTORE, HSTORE), .signs = { sign }                      \
    }
/* A cast does not depend on the search path, as the name of a member does. */
#define EACH(name, columns, ...)                                                               \
    EXTENSION_SQL(name,                                                                        \
                  "SELECT " columns " FROM pg_catalog.json_each_text($1::pg_catalog.json)",    \
                  __VA_ARGS__),                                                                \
        .returns_set = true
static const struct extension_function functions[] = {
    {NAMED("send", as_binary, TYPE_BYTEA, HSTORE)},
    {EXTENSION_SQL("hstore_version_diag", "SELECT 2", TYPE_INT4, HSTORE)},
    {ROW("fetchval", "fetchval", fetch, TYPE_TEXT, HSTORE, TYPE_TEXT), .signs = {"->"}},
    {ROW("slice_array", "slice_to_array", fetch_each, TYPE_TEXT_ARRAY, HSTORE, TYPE_TEXT_ARRAY),
     .signs = {"->"}},
    {ROW("slice", "slice_to_hstore", with_keys, HSTORE, HSTORE, TYPE_TEXT_ARRAY)},
    {ROW("isexists", "exists", has_key, TYPE_BOOL, HSTORE, TYPE_TEXT)},
    {ROW("exist", "exists", has_key, TYPE_BOOL, HSTORE, TYPE_TEXT), .signs = {"?"}},
    {ROW("exists_any", "exists_any", has_any_key, TYPE_BOOL, HSTORE, TYPE_TEXT_ARRAY),
     .signs = {"?|"}},
    {ROW("exists_all", "exists_all", has_all_keys, TYPE_BOOL, HSTORE, TYPE_TEXT_ARRAY),
     .signs = {"?&"}},
    {ROW("isdefined", "defined", is_defined, TYPE_BOOL, HSTORE, TYPE_TEXT)},
    {ROW("defined", "defined", is_defined, TYPE_BOOL, HSTORE, TYPE_TEXT)},
    {ROW("delete", "delete", without_key, HSTORE, HSTORE, TYPE_TEXT), .signs = {"-"}},
    {ROW("delete", "delete_array", without_keys, HSTORE, HSTORE, TYPE_TEXT_ARRAY),
     .signs = {"-"}},
    {ROW("delete", "delete_hstore", without_pairs, HSTORE, HSTORE, HSTORE), .signs = {"-"}},
    {ROW("hs_concat", "concat", concatenate, HSTORE, HSTORE, HSTORE), .signs = {"||"}},
    {ROW("hs_contains", "contains", contains, TYPE_BOOL, HSTORE, HSTORE), .signs = {"@>"}},
    {ROW("hs_contained", "contained", is_contained, TYPE_BOOL, HSTORE, HSTORE),
     .signs = {"<@"}},
    {ROW("tconvert", "from_text", from_pair, HSTORE, TYPE_TEXT, TYPE_TEXT),
     .takes_nulls = true},
    {ROW("hstore", "from_text", from_pair, HSTORE, TYPE_TEXT, TYPE_TEXT), .takes_nulls = true},
    {ROW("hstore", "from_arrays", from_arrays, HSTORE, TYPE_TEXT_ARRAY, TYPE_TEXT_ARRAY),
     .takes_nulls = true},
    {ROW("hstore", "from_array", from_array, HSTORE, TYPE_TEXT_ARRAY)},
    {OF_ROW("hstore", "from_record", from_row, HSTORE, TYPE_RECORD), .takes_nulls = true},
    {OF_ROW("populate_record", "populate_record", fill_row, TYPE_ANYELEMENT, TYPE_ANYELEMENT,
            HSTORE),
     .takes_nulls = true, .signs = {"#="}},
    {NAMED("to_json", as_json, TYPE_JSON, HSTORE)},
    {NAMED("to_json_loose", as_loose_json, TYPE_JSON, HSTORE)},
    {NAMED("to_jsonb", as_json, TYPE_JSONB, HSTORE)},
    {NAMED("to_jsonb_loose", as_loose_json, TYPE_JSONB, HSTORE)},
    {NAMED("to_array", as_array, TYPE_TEXT_ARRAY, HSTORE), .signs = {"%%"}},
    {NAMED("to_matrix", as_matrix, TYPE_TEXT_ARRAY, HSTORE), .signs = {"%#"}},
    {ROW("akeys", "akeys", all_keys, TYPE_TEXT_ARRAY, HSTORE)},
    {ROW("avals", "avals", all_texts, TYPE_TEXT_ARRAY, HSTORE)},
    {EACH("skeys", "key", TYPE_TEXT, HSTORE)},
    {EACH("svals", "value", TYPE_TEXT, HSTORE)},
    {EACH("each", "key, value", TYPE_RECORD, HSTORE, TYPE_TEXT, TYPE_TEXT), .column_count = 2,
     .arg_names = {"hs", "key", "value"}},
    TEST("eq", any_eq, "="),
    TEST("ne", any_ne, "<>"),
    TEST("lt", any_lt, "#<#"),
    TEST("le", any_le, "#<=#"),
    TEST("gt", any_gt, "#>#"),
    TEST("ge", any_ge, "#>=#"),
    {NAMED("cmp", order_of, TYPE_INT4, HSTORE, HSTORE)},
    {NAMED("hash", hash_short, TYPE_INT4, HSTORE)},
    {NAMED("hash_extended", hash_seeded, TYPE_INT8, HSTORE, TYPE_INT8)},
};

const struct extension extension_hstore = {
    .name = "hstore",
    .version = "1.8",
    .older_versions = EXTENSION_VERSIONS("1.4", "1.5", "1.6", "1.7"),
    .comment = "data type for storing sets of (key, value) pairs",
    .needs_utf8 = true,
    .is_trusted = true,
    .types = HSTORE,
    .type_count = 1,
    .functions = functions,
    .function_count = ARRAY_SIZE(functions),
    .classes = classes,
    .class_count = ARRAY_SIZE(classes),
    .unbuilt_functions = EXTENSION_NAMES(
        "ghstore_compress", "ghstore_consistent", "ghstore_decompress", "ghstore_in",
        "ghstore_options", "ghstore_out", "ghstore_penalty", "ghstore_picksplit",
        "ghstore_same", "ghstore_union", "gin_consistent_hstore", "gin_extract_hstore",
        "gin_extract_hstore_query", "hstore_subscript_handler"),
    .unbuilt_type = "ghstore",
};
