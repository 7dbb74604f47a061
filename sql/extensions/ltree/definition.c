/* definition.c: ltree, paths of labels in a tree: its types, functions and operators.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/errors.h"
#include "sql/extensions/extension.h"
#include "sql/extensions/ltree/labels.h"
#include "sql/func/implement.h"
#include "sql/types/array.h"

#define BTREE_CLASS 15060U

static const struct type models[3];
#define LTREE (&models[0])
#define LQUERY (&models[1])
#define LTXTQUERY (&models[2])
static const struct type LTREES[1] = {{.element_type = LTREE}};
static const struct type LQUERIES[1] = {{.element_type = LQUERY}};

#define MODEL(text, self, forms, io, ...)                                                      \
    {                                                                                          \
        .name = (text), .sql_name = (text), .physical = PHYSICAL_BYTES, .order = ORDER_BYTES,  \
        .column_kind = COLUMN_BYTES, .length = -1, .align = 'i', .storage = 'x',               \
        .category = 'U', .acts_as = (self), .ops = &(forms),                                   \
        .extras = &(const struct type_extras){.io_name = (io), .io_symbol = (io)}, __VA_ARGS__ \
    }
static const struct type models[3] = {
    MODEL("ltree", LTREE, labels_path_ops, "ltree_", .array_type = LTREES,
          .operator_class = BTREE_CLASS),
    MODEL("lquery", LQUERY, labels_pattern_ops, "lquery_", .array_type = LQUERIES),
    MODEL("ltxtquery", LTXTQUERY, labels_search_ops, "ltxtq_", .array_type = NULL),
};

/* ---- one path ---- */

/* Where label `no` begins; behind the last label, 1 more than the size. */
static size_t
offset_of(struct slice path, int32_t no)
{
    size_t offset = 0;
    for (struct slice label; no > 0 && labels_next(&path, '.', &label); no--) {
        offset += label.size + 1;
    }
    return offset;
}

static struct slice
labels_between(struct slice path, int32_t begin, int32_t end)
{
    size_t from = offset_of(path, begin), to = offset_of(path, end);
    return slice_make(path.data + from, to > from ? to - from - 1 : 0);
}

static enum status
cut(struct func_call *call, struct slice path, int64_t begin, int64_t end, struct value *out)
{
    if (begin < 0 || begin >= labels_count(path) || begin > end || end > INT32_MAX) {
        return func__invalid(call, "invalid positions");
    }
    out->bytes = arena_copy(call->arena, labels_between(path, (int32_t)begin, (int32_t)end));
    return STATUS_OK;
}

EXTENSION_ROWS(cut_between)
{
    return cut(call, v[0].bytes, v[1].i32, v[2].i32, out);
}

/* In PostgreSQL 15, an offset from the end may go around the path twice. */
EXTENSION_ROWS(cut_from)
{
    int64_t count = labels_count(v[0].bytes), begin = v[1].i32;
    begin += begin < -count ? 2 * count : begin < 0 ? count : 0;
    int64_t end = call->arg_count == 2 ? count : (v[2].i32 < 0 ? count : begin) + v[2].i32;
    return cut(call, v[0].bytes, begin, end, out);
}

EXTENSION_ROWS(count_levels)
{
    UNUSED(call);
    out->i32 = labels_count(v[0].bytes);
    return STATUS_OK;
}

EXTENSION_ROWS(as_text)
{
    out->bytes = arena_copy(call->arena, v[0].bytes);
    return STATUS_OK;
}

EXTENSION_ROWS(from_text)
{
    return value_from_text(LTREE, -1, arena_copy(call->arena, v[0].bytes), call->arena, out,
                           call->diag);
}

/* The three types have the same binary form. */
EXTENSION_ROWS(as_binary)
{
    struct buf bytes = BUF_EMPTY;
    return func__take_text(call, value_to_binary(LTREE, &v[0], &bytes, call->diag), &bytes,
                           out);
}

/* ---- several paths ---- */

static struct slice
between_dots(struct func_call *call, struct slice path)
{
    return slice_from_text(
        arena_printf(call->arena, ".%.*s.", (int)path.size, (const char *)path.data));
}

EXTENSION_ROWS(find_path)
{
    int32_t count = labels_count(v[0].bytes), begin = call->arg_count == 3 ? v[2].i32 : 0;
    begin = begin < 0 ? MAX(count + begin, 0) : begin;
    out->i32 = -1;
    if (begin < count && v[1].bytes.size > 0) {
        const struct slice rest = between_dots(call, labels_between(v[0].bytes, begin, count));
        const uint8_t *found = func__find(rest, between_dots(call, v[1].bytes));
        if (found != NULL) { /* up to its dot, there is an empty label at each end */
            size_t size = (size_t)(found - rest.data) + 1;
            out->i32 = begin + labels_count(slice_make(rest.data, size)) - 2;
        }
    }
    return STATUS_OK;
}

static PROTOTYPE(concatenate);
DEFINE_ROWS_OF(concatenate, 2)
{
    struct value sides[2] = {v[0], v[1]};
    struct buf path = BUF_EMPTY;
    for (unsigned i = 0; i < 2; i++) {
        TRY(type_is_text(types[i]) ? from_text_row(call, &v[i], &sides[i]) : STATUS_OK);
    }
    const struct slice a = sides[0].bytes, b = sides[1].bytes;
    TRY(labels_check_count("ltree levels", labels_count(a) + labels_count(b), call->diag));
    buf_append(&path, a.data, a.size);
    buf_append_text(&path, a.size > 0 && b.size > 0 ? "." : "");
    buf_append(&path, b.data, b.size);
    return func__take_text(call, STATUS_OK, &path, out);
}

/* Takes the labels with which both paths begin, and counts them. */
static int32_t
take_common(struct slice *a, struct slice *b)
{
    struct slice rest_a = *a, rest_b = *b, x, y;
    int32_t count = 0;
    while (labels_next(&rest_a, '.', &x) && labels_next(&rest_b, '.', &y) &&
           slice_equal(x, y)) {
        *a = rest_a;
        *b = rest_b;
        count++;
    }
    return count;
}

/* PostgreSQL's result grows with the number of labels that are left of the first path. */
EXTENSION_ROWS(order_of)
{
    UNUSED(call);
    struct slice a = v[0].bytes, b = v[1].bytes, x, y;
    (void)take_common(&a, &b);
    int64_t left = labels_count(a), difference = left - labels_count(b);
    if (labels_next(&a, '.', &x) && labels_next(&b, '.', &y)) {
        int order = memcmp(x.data, y.data, MIN(x.size, y.size));
        difference = order != 0 ? MIN(MAX(order, -1), 1) : (int64_t)x.size - (int64_t)y.size;
    }
    out->i32 = (int32_t)MIN(MAX(difference * 10 * (left + 1), INT32_MIN), INT32_MAX);
    return STATUS_OK;
}

/* An argument that is one value, or an array of them. */
struct operands {
    const struct value *one; /* NULL: it is an array, or was taken */
    struct array array;
};

static enum status
open_operands(struct func_call *call, const struct type *type, const struct value *value,
              struct operands *out)
{
    *out = (struct operands){.one = value};
    if (!type_is_array(type)) {
        return STATUS_OK;
    }
    *out = (struct operands){.array = array_open(type_without_domain(type), value->bytes)};
    if (out->array.shape.dimensions > 1) {
        return diag_fail(call->diag, STATUS_INVALID, SQLSTATE_ARRAY_SUBSCRIPT_ERROR,
                         "array must be one-dimensional");
    }
    return out->array.nulls == NULL
               ? STATUS_OK
               : diag_fail(call->diag, STATUS_INVALID, SQLSTATE_NULL_VALUE_NOT_ALLOWED,
                           "array must not contain nulls");
}

static bool
next_operand(struct operands *operands, struct value *out)
{
    if (operands->one == NULL) {
        return array_next(&operands->array, out);
    }
    *out = *operands->one;
    operands->one = NULL;
    return true;
}

/* No path is its own ancestor here, so the empty one has none. */
static PROTOTYPE(common_ancestor);
DEFINE_ROWS_OF(common_ancestor, call->arg_count)
{
    struct slice first = {0};
    int32_t count = INT32_MAX;
    for (unsigned i = 0; i < call->arg_count; i++) {
        struct operands paths;
        TRY(open_operands(call, types[i], &v[i], &paths));
        for (struct value path; next_operand(&paths, &path);) {
            first = count == INT32_MAX ? path.bytes : first;
            struct slice a = slice_make(first.data, MIN(first.size, path.bytes.size + 1));
            int32_t above = labels_count(path.bytes) - 1, common = take_common(&a, &path.bytes);
            count = MIN(count, MIN(above, common));
        }
    }
    out->is_null = count < 0 || count == INT32_MAX;
    return out->is_null ? STATUS_OK : cut(call, first, 0, count, out);
}

/* ---- tests ---- */

/* Argument `side` has the paths. The result is whether one of them passes the test with one
 * value of the other argument, or else the first such path. */
static enum status
search(struct func_call *call, const struct type *const *types, const struct value *v,
       unsigned side, labels_test_fn *test, struct value *out)
{
    struct operands others, paths;
    struct value other, path = {0};
    bool holds = false;
    TRY(open_operands(call, types[1 - side], &v[1 - side], &others));
    while (!holds && next_operand(&others, &other)) {
        TRY(open_operands(call, types[side], &v[side], &paths));
        while (!holds && next_operand(&paths, &path)) {
            TRY(test(path.bytes, other.bytes, call->arena, &holds, call->diag));
        }
    }
    if (call->result_type == TYPE_BOOL) {
        out->b = holds;
        return STATUS_OK;
    }
    out->is_null = !holds;
    return holds ? as_text_row(call, &path, out) : STATUS_OK;
}

#define DEFINE_TEST(name, side, test)                                                          \
    static PROTOTYPE(name);                                                                    \
    DEFINE_ROWS_OF(name, 2)                                                                    \
    {                                                                                          \
        return search(call, types, v, side, test, out);                                        \
    }
DEFINE_TEST(is_above, 0, labels_is_ancestor)
DEFINE_TEST(is_above_commuted, 1, labels_is_ancestor)
DEFINE_TEST(is_below, 0, labels_is_descendant)
DEFINE_TEST(is_below_commuted, 1, labels_is_descendant)
DEFINE_TEST(matches, 0, labels_match_pattern)
DEFINE_TEST(matches_commuted, 1, labels_match_pattern)
DEFINE_TEST(has_words, 0, labels_match_search)
DEFINE_TEST(has_words_commuted, 1, labels_match_search)

/* ---- the members ---- */

static const struct operator_class btree_class = {.oid = BTREE_CLASS,
                                                  .family = BTREE_CLASS,
                                                  .name = "ltree_ops",
                                                  .family_name = "ltree_ops",
                                                  .input = LTREE,
                                                  .method = METHOD_BTREE,
                                                  .is_default = true,
                                                  .extension = "ltree"};

#define ROW(name, ...) EXTENSION_BATCH(name, name, __VA_ARGS__)
#define SIGN(sign, ...)                                                                        \
    {                                                                                          \
        ROW(__VA_ARGS__), .signs = { sign }                                                    \
    }
#define COMPARISON(sign, name, code) SIGN(sign, name, code, TYPE_BOOL, LTREE, LTREE)
#define TEST(sign, name, code, ...)                                                            \
    {                                                                                          \
        ROW(name, code, TYPE_BOOL, __VA_ARGS__), .signs = { sign, "^" sign }                   \
    }
#define LCA(...)                                                                               \
    {                                                                                          \
        ROW("lca", common_ancestor, LTREE, LTREE, __VA_ARGS__)                                 \
    }
static const struct extension_function functions[] = {
    {ROW("ltree_send", as_binary, TYPE_BYTEA, LTREE)},
    {ROW("lquery_send", as_binary, TYPE_BYTEA, LQUERY)},
    {ROW("ltxtq_send", as_binary, TYPE_BYTEA, LTXTQUERY)},
    {ROW("ltree_cmp", order_of, TYPE_INT4, LTREE, LTREE)},
    COMPARISON("=", "ltree_eq", any_eq),
    COMPARISON("<>", "ltree_ne", any_ne),
    COMPARISON("<", "ltree_lt", any_lt),
    COMPARISON("<=", "ltree_le", any_le),
    COMPARISON(">", "ltree_gt", any_gt),
    COMPARISON(">=", "ltree_ge", any_ge),
    {ROW("subltree", cut_between, LTREE, LTREE, TYPE_INT4, TYPE_INT4)},
    {ROW("subpath", cut_from, LTREE, LTREE, TYPE_INT4, TYPE_INT4)},
    {ROW("subpath", cut_from, LTREE, LTREE, TYPE_INT4)},
    {EXTENSION_BATCH("index", "ltree_index", find_path, TYPE_INT4, LTREE, LTREE)},
    {EXTENSION_BATCH("index", "ltree_index", find_path, TYPE_INT4, LTREE, LTREE, TYPE_INT4)},
    {ROW("nlevel", count_levels, TYPE_INT4, LTREE)},
    {ROW("ltree2text", as_text, TYPE_TEXT, LTREE)},
    {ROW("text2ltree", from_text, LTREE, TYPE_TEXT)},
    {EXTENSION_BATCH("lca", "_lca", common_ancestor, LTREE, LTREES)},
    LCA(LTREE),
    LCA(LTREE, LTREE),
    LCA(LTREE, LTREE, LTREE),
    LCA(LTREE, LTREE, LTREE, LTREE),
    LCA(LTREE, LTREE, LTREE, LTREE, LTREE),
    LCA(LTREE, LTREE, LTREE, LTREE, LTREE, LTREE),
    LCA(LTREE, LTREE, LTREE, LTREE, LTREE, LTREE, LTREE),
    SIGN("||", "ltree_addltree", concatenate, LTREE, LTREE, LTREE),
    SIGN("||", "ltree_addtext", concatenate, LTREE, LTREE, TYPE_TEXT),
    SIGN("||", "ltree_textadd", concatenate, LTREE, TYPE_TEXT, LTREE),
    TEST("@>", "ltree_isparent", is_above, LTREE, LTREE),
    TEST("<@", "ltree_risparent", is_below, LTREE, LTREE),
    TEST("~", "ltq_regex", matches, LTREE, LQUERY),
    TEST("~", "ltq_rregex", matches_commuted, LQUERY, LTREE),
    TEST("?", "lt_q_regex", matches, LTREE, LQUERIES),
    TEST("?", "lt_q_rregex", matches_commuted, LQUERIES, LTREE),
    TEST("@", "ltxtq_exec", has_words, LTREE, LTXTQUERY),
    TEST("@", "ltxtq_rexec", has_words_commuted, LTXTQUERY, LTREE),
    TEST("@>", "_ltree_isparent", is_above, LTREES, LTREE),
    TEST("<@", "_ltree_r_isparent", is_above_commuted, LTREE, LTREES),
    TEST("<@", "_ltree_risparent", is_below, LTREES, LTREE),
    TEST("@>", "_ltree_r_risparent", is_below_commuted, LTREE, LTREES),
    TEST("~", "_ltq_regex", matches, LTREES, LQUERY),
    TEST("~", "_ltq_rregex", matches_commuted, LQUERY, LTREES),
    TEST("?", "_lt_q_regex", matches, LTREES, LQUERIES),
    TEST("?", "_lt_q_rregex", matches_commuted, LQUERIES, LTREES),
    TEST("@", "_ltxtq_exec", has_words, LTREES, LTXTQUERY),
    TEST("@", "_ltxtq_rexec", has_words_commuted, LTXTQUERY, LTREES),
    SIGN("?@>", "_ltree_extract_isparent", is_above, LTREE, LTREES, LTREE),
    SIGN("?<@", "_ltree_extract_risparent", is_below, LTREE, LTREES, LTREE),
    SIGN("?~", "_ltq_extract_regex", matches, LTREE, LTREES, LQUERY),
    SIGN("?@", "_ltxtq_extract_exec", has_words, LTREE, LTREES, LTXTQUERY),
};

const struct extension extension_ltree = {
    .name = "ltree",
    .version = "1.2",
    .older_versions = EXTENSION_VERSIONS("1.1"),
    .comment = "data type for hierarchical tree-like structures",
    .needs_utf8 = true,
    .is_trusted = true,
    .types = models,
    .type_count = ARRAY_SIZE(models),
    .functions = functions,
    .function_count = ARRAY_SIZE(functions),
    .classes = &btree_class,
    .class_count = 1,
    .unbuilt_functions = EXTENSION_NAMES(
        "_ltree_compress", "_ltree_consistent", "_ltree_gist_options", "_ltree_penalty",
        "_ltree_picksplit", "_ltree_same", "_ltree_union", "ltree_compress", "ltree_consistent",
        "ltree_decompress", "ltree_gist_in", "ltree_gist_options", "ltree_gist_out",
        "ltree_penalty", "ltree_picksplit", "ltree_same", "ltree_union", "ltreeparentsel"),
    .unbuilt_type = "ltree_gist",
};
