/* definition.c: intarray, arrays of integers as lists and sets, and the type query_int.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/errors.h"
#include "base/word_sort.h"
#include "sql/extensions/extension.h"
#include "sql/extensions/formula.h"
#include "sql/func/implement.h"
#include "sql/types/array.h"

#include <strings.h>

#define GIN_CLASS 15070U
#define TERMS_INTEGERS (TERMS_SPLIT_FIRST + 2)
#define INTEGERS TYPE_INT4_ARRAY

/* ---- query_int, a formula of integers ---- */

/* Takes an optional minus and digits. As in PostgreSQL, a minus alone is 0, and a number with a
 * leading 0 is octal up to its first 8 or 9. A number beyond 32 bits stays beyond them. */
static int64_t
take_number(struct slice *text)
{
    bool is_negative = text->size > 0 && text->data[0] == '-', counts = true;
    size_t at = is_negative;
    int64_t number = 0, base = at < text->size && text->data[at] == '0' ? 8 : 10;
    for (; at < text->size && text->data[at] >= '0' && text->data[at] <= '9'; at++) {
        int digit = text->data[at] - '0';
        counts &= digit < base;
        number = counts ? MIN(number * base + digit, (int64_t)UINT32_MAX) : number;
    }
    *text = slice_make(text->data + at, text->size - at);
    return is_negative ? -number : number;
}

static enum status
take_operand(struct slice *text, struct arena *arena, struct slice *operand_out,
             struct diag *diag)
{
    size_t before = text->size;
    int64_t number = take_number(text);
    if (text->size == before || number < INT32_MIN || number > INT32_MAX) {
        return formula_refuse(diag);
    }
    *operand_out = slice_from_text(arena_printf(arena, "%d", (int)number));
    return STATUS_OK;
}

static enum status
read_query(const struct styled_text *source, struct arena *arena, struct value *out,
           struct diag *diag)
{
    return formula_read(source->text, take_operand, arena, &out->bytes, diag);
}

static void
show_query(const struct type *type, const struct value *value, const struct text_style *style,
           struct buf *out)
{
    UNUSED(type);
    value_to_styled_text(TYPE_TEXT, value, style, out);
}

static enum status
refuse_binary(const char *direction, struct diag *diag)
{
    return diag_fail(diag, STATUS_INVALID, SQLSTATE_UNDEFINED_FUNCTION,
                     "no binary %s function available for type query_int", direction);
}

static enum status
refuse_receiving(const struct type *type, int32_t typmod, struct slice bytes,
                 struct arena *arena, struct value *out, struct diag *diag)
{
    UNUSED(type);
    UNUSED(typmod);
    UNUSED(bytes);
    UNUSED(arena);
    UNUSED(out);
    return refuse_binary("input", diag);
}

static enum status
refuse_sending(const struct type *type, const struct value *value, struct buf *out,
               struct diag *diag)
{
    UNUSED(type);
    UNUSED(value);
    UNUSED(out);
    return refuse_binary("output", diag);
}

static const struct type_ops query_ops = {.read = read_query,
                                          .show = show_query,
                                          .receive = refuse_receiving,
                                          .send = refuse_sending};
static const struct type_extras extras = {.io_name = "bqarr_", .io_symbol = "bqarr_"};
static const struct type QUERY[1] = {{.name = "query_int",
                                      .sql_name = "query_int",
                                      .physical = PHYSICAL_BYTES,
                                      .order = ORDER_BYTES,
                                      .column_kind = COLUMN_BYTES,
                                      .length = -1,
                                      .align = 'i',
                                      .storage = 'p',
                                      .category = 'U',
                                      .acts_as = QUERY,
                                      .ops = &query_ops,
                                      .extras = &extras}};

/* ---- the elements of arguments ---- */

struct numbers {
    struct sort_item *items; /* see item_of() */
    uint32_t count;
    struct array_shape shape; /* without dimensions, the result has one from 1 */
};

static struct sort_item
item_of(int64_t number)
{
    return (struct sort_item){.word = (uint64_t)(number - INT32_MIN)};
}

static int32_t
number_at(const struct numbers *list, uint32_t no)
{
    return (int32_t)((int64_t)list->items[no].word + INT32_MIN);
}

static enum status
make_room(struct func_call *call, size_t count, struct sort_item **items_out)
{
    TRY(func__check_room(call, call->arena, count * sizeof(struct sort_item)));
    *items_out = arena_array(call->arena, struct sort_item, count + 1);
    return waiter_progress(count, call->diag);
}

static enum status
open_numbers(struct func_call *call, struct slice bytes, struct numbers *out)
{
    struct array array = array_open(INTEGERS, bytes);
    *out = (struct numbers){.shape = array.shape};
    TRY(make_room(call, array.count, &out->items));
    for (struct value one; array_next(&array, &one);) {
        if (one.is_null) {
            return diag_fail(call->diag, STATUS_INVALID, SQLSTATE_NULL_VALUE_NOT_ALLOWED,
                             "array must not contain nulls");
        }
        out->items[out->count++] = item_of(one.i32);
    }
    return STATUS_OK;
}

static enum status
sort_numbers(struct func_call *call, struct numbers *list)
{
    struct sort_item *spare;
    TRY(make_room(call, list->count, &spare));
    return word_sort(list->items, spare, list->count, waiter_work)
               ? STATUS_OK
               : waiter_report_work(call->diag);
}

static bool
sorted_has(const struct numbers *list, int64_t number)
{
    uint32_t low = 0, high = list->count;
    while (low < high) {
        uint32_t middle = low + (high - low) / 2;
        if (number_at(list, middle) < number) {
            low = middle + 1;
        } else {
            high = middle;
        }
    }
    return low < list->count && number_at(list, low) == number;
}

/* As in PostgreSQL, an array that gets shorter keeps its dimensions and lower bounds. */
static void
shorten(struct numbers *list, uint32_t count)
{
    for (unsigned i = 0; count < list->count && i < list->shape.dimensions; i++) {
        list->shape.sizes[i] = i == 0 ? (int32_t)count : 1;
    }
    list->count = count;
}

static void
drop_repeats(struct numbers *list)
{
    uint32_t kept = 0;
    for (uint32_t i = 0; i < list->count; i++) {
        if (kept == 0 || list->items[kept - 1].word != list->items[i].word) {
            list->items[kept++] = list->items[i];
        }
    }
    shorten(list, kept);
}

/* Keeps the elements that `others` has, or those that it lacks. */
static enum status
filter(struct func_call *call, struct numbers *list, struct numbers *others, bool keeps_shared)
{
    uint32_t kept = 0;
    TRY(sort_numbers(call, others));
    for (uint32_t i = 0; i < list->count; i++) {
        if (sorted_has(others, number_at(list, i)) == keeps_shared) {
            list->items[kept++] = list->items[i];
        }
        TRY(waiter_progress(ROW_STEPS, call->diag));
    }
    shorten(list, kept);
    return STATUS_OK;
}

static enum status
make_set(struct func_call *call, struct numbers *list)
{
    list->shape.dimensions = 0;
    TRY(sort_numbers(call, list));
    drop_repeats(list);
    return STATUS_OK;
}

static enum status
append(struct func_call *call, struct numbers *list, const struct numbers *more)
{
    struct numbers both = {.count = list->count + more->count};
    TRY(array_check_count(both.count, call->diag));
    TRY(make_room(call, both.count, &both.items));
    memcpy(both.items, list->items, list->count * sizeof(*both.items));
    memcpy(both.items + list->count, more->items, more->count * sizeof(*both.items));
    *list = both;
    return STATUS_OK;
}

/* One row of a call. A result that is an array is what the code leaves in `lists[0]`. */
struct work {
    struct func_call *call;
    const struct value *v;
    struct numbers lists[2]; /* of each argument that is an array, or an integer */
    struct value *out;
};

static enum status
run_work(struct work *w, const struct type *const *types, enum status (*code)(struct work *))
{
    struct func_call *call = w->call;
    const struct arena_mark mark = arena_mark(call->arena);
    for (unsigned i = 0; i < MIN(call->arg_count, ARRAY_SIZE(w->lists)); i++) {
        if (type_is_array(types[i])) {
            TRY(open_numbers(call, w->v[i].bytes, &w->lists[i]));
        } else if (types[i]->physical == PHYSICAL_I32) {
            TRY(make_room(call, 1, &w->lists[i].items));
            w->lists[i].items[w->lists[i].count++] = item_of(w->v[i].i32);
        }
    }
    TRY(code(w));
    if (call->result_type != INTEGERS) {
        arena_rewind(call->arena, mark);
        return STATUS_OK;
    }
    const struct numbers *list = &w->lists[0];
    struct array_builder result;
    array_begin(&result, TYPE_INT4);
    for (uint32_t i = 0; i < list->count; i++) {
        array_add(&result, &(struct value){.i32 = number_at(list, i)});
    }
    arena_rewind(call->arena, mark);
    w->out->bytes = list->count > 0 && list->shape.dimensions > 0
                        ? array_finish_shaped(&result, &list->shape, call->arena)
                        : array_finish(&result, call->arena);
    return STATUS_OK;
}

#define DEFINE_WORK(name)                                                                      \
    static enum status name##_work(struct work *w);                                            \
    static PROTOTYPE(name);                                                                    \
    DEFINE_ROWS_OF(name, call->arg_count)                                                      \
    {                                                                                          \
        return run_work(&(struct work){.call = call, .v = v, .out = out}, types, name##_work); \
    }                                                                                          \
    static enum status name##_work(struct work *w)

/* ---- lists ---- */

EXTENSION_ROWS(count_elements)
{
    UNUSED(call);
    out->i32 = (int32_t)array_open(INTEGERS, v[0].bytes).count;
    return STATUS_OK;
}

DEFINE_WORK(singleton)
{
    return make_set(w->call, &w->lists[0]);
}

DEFINE_WORK(ascending)
{
    return sort_numbers(w->call, &w->lists[0]);
}

DEFINE_WORK(descending)
{
    struct numbers *list = &w->lists[0];
    TRY(sort_numbers(w->call, list));
    for (uint32_t i = 0; i < list->count / 2; i++) {
        const struct sort_item first = list->items[i];
        list->items[i] = list->items[list->count - 1 - i];
        list->items[list->count - 1 - i] = first;
    }
    return STATUS_OK;
}

static bool
is_word(struct slice text, const char *word)
{
    return text.size == strlen(word) &&
           strncasecmp((const char *)text.data, word, text.size) == 0;
}

DEFINE_WORK(in_direction)
{
    if (w->lists[0].count < 2 || is_word(w->v[1].bytes, "asc")) {
        return ascending_work(w);
    }
    return is_word(w->v[1].bytes, "desc")
               ? descending_work(w)
               : func__invalid(w->call, "second parameter must be \"ASC\" or \"DESC\"");
}

DEFINE_WORK(without_repeats)
{
    drop_repeats(&w->lists[0]);
    return STATUS_OK;
}

DEFINE_WORK(position_of)
{
    uint32_t no = 0;
    while (no < w->lists[0].count && number_at(&w->lists[0], no) != w->v[1].i32) {
        no++;
    }
    w->out->i32 = no < w->lists[0].count ? (int32_t)no + 1 : 0;
    return STATUS_OK;
}

/* A negative start or length counts from the end. As in PostgreSQL, an end beyond 32 bits
 * leaves nothing. */
DEFINE_WORK(part_of)
{
    struct numbers *list = &w->lists[0];
    int64_t count = list->count, start = w->v[1].i32;
    int64_t length = w->call->arg_count == 3 ? w->v[2].i32 : 0;
    start = start < 0 ? count + start : MAX(start - 1, 0);
    int64_t end = (length > 0 ? start : count) + length;
    end = end > INT32_MAX ? 0 : MIN(end, count);
    start = MIN(MAX(start, 0), count);
    *list =
        (struct numbers){.items = list->items + start, .count = (uint32_t)MAX(end - start, 0)};
    return STATUS_OK;
}

DEFINE_WORK(concatenate)
{
    return append(w->call, &w->lists[0], &w->lists[1]);
}

DEFINE_WORK(without)
{
    return filter(w->call, &w->lists[0], &w->lists[1], false);
}

/* ---- sets ---- */

DEFINE_WORK(unite)
{
    TRY(concatenate_work(w));
    return make_set(w->call, &w->lists[0]);
}

DEFINE_WORK(subtract)
{
    TRY(without_work(w));
    return make_set(w->call, &w->lists[0]);
}

DEFINE_WORK(intersect)
{
    TRY(filter(w->call, &w->lists[0], &w->lists[1], true));
    return make_set(w->call, &w->lists[0]);
}

DEFINE_WORK(overlaps)
{
    TRY(filter(w->call, &w->lists[0], &w->lists[1], true));
    w->out->b = w->lists[0].count > 0;
    return STATUS_OK;
}

DEFINE_WORK(is_contained)
{
    TRY(without_work(w));
    w->out->b = w->lists[0].count == 0;
    return STATUS_OK;
}

DEFINE_WORK(contains)
{
    TRY(filter(w->call, &w->lists[1], &w->lists[0], false));
    w->out->b = w->lists[1].count == 0;
    return STATUS_OK;
}

DEFINE_WORK(is_same)
{
    struct numbers *a = &w->lists[0], *b = &w->lists[1];
    TRY(sort_numbers(w->call, a));
    TRY(sort_numbers(w->call, b));
    w->out->b =
        a->count == b->count && memcmp(a->items, b->items, a->count * sizeof(*a->items)) == 0;
    return STATUS_OK;
}

DEFINE_WORK(is_different)
{
    TRY(is_same_work(w));
    w->out->b = !w->out->b;
    return STATUS_OK;
}

static enum status
has_operand(void *list, struct slice operand, bool *holds_out, struct diag *diag)
{
    UNUSED(diag);
    *holds_out = sorted_has(list, take_number(&operand));
    return STATUS_OK;
}

/* The array may be on either side. */
DEFINE_WORK(satisfies)
{
    unsigned side = w->lists[0].items == NULL;
    bool holds;
    TRY(sort_numbers(w->call, &w->lists[side]));
    TRY(formula_holds(w->v[1 - side].bytes, has_operand, &w->lists[side], &holds,
                      w->call->diag));
    w->out->b = holds;
    return STATUS_OK;
}

/* ---- gin__int_ops: the parts are the elements, or else one empty part ---- */

static bool
add_number(struct term_sink *sink, int64_t number)
{
    uint8_t part[sizeof(uint32_t)];
    put_be32(part, (uint32_t)number);
    return term_sink_add(sink, slice_make(part, sizeof(part)));
}

/* Returns whether there is an element that is not NULL. */
static bool
add_elements(struct slice bytes, struct term_sink *sink)
{
    struct array array = array_open(INTEGERS, bytes);
    bool has_one = false, takes_more = true;
    for (struct value one; takes_more && array_next(&array, &one);) {
        has_one |= !one.is_null;
        takes_more = one.is_null || add_number(sink, one.i32);
    }
    return has_one;
}

static void
split(struct slice bytes, struct term_sink *sink)
{
    if (!add_elements(bytes, sink)) {
        (void)term_sink_add(sink, slice_from_text(""));
    }
}

static bool
search_contains(void *cx, struct slice bytes, struct term_sink *sink)
{
    UNUSED(cx);
    (void)add_elements(bytes, sink);
    return true;
}

static bool
search_overlaps(void *cx, struct slice bytes, struct term_sink *sink)
{
    (void)search_contains(cx, bytes, sink);
    return false;
}

static bool
search_contained(void *cx, struct slice bytes, struct term_sink *sink)
{
    (void)term_sink_add(sink, slice_from_text(""));
    return search_overlaps(cx, bytes, sink);
}

static bool
search_equal(void *cx, struct slice bytes, struct term_sink *sink)
{
    UNUSED(cx);
    split(bytes, sink);
    return true;
}

/* No operand holds. Each one goes to the sink, unless that is NULL. */
static enum status
add_operand(void *sink, struct slice operand, bool *holds_out, struct diag *diag)
{
    UNUSED(diag);
    *holds_out = false;
    if (sink != NULL) {
        (void)add_number(sink, take_number(&operand));
    }
    return STATUS_OK;
}

/* If an empty array fails the query, a match has one of its numbers. */
static bool
search_query(void *cx, struct slice query, struct term_sink *sink)
{
    struct diag ignored; /* a statement that is cancelled ends at its next check */
    bool holds;
    UNUSED(cx);
    diag_clear(&ignored);
    if (formula_holds(query, add_operand, NULL, &holds, &ignored) != STATUS_OK || holds ||
        formula_holds(query, add_operand, sink, &holds, &ignored) != STATUS_OK) {
        return true;
    }
    return memchr(query.data, '|', query.size) == NULL &&
           memchr(query.data, '!', query.size) == NULL;
}

/* ---- the members ---- */

static const struct class_operator operators[] = {
    {"&&", "&&", INTEGERS, search_overlaps, 3, NULL},
    {"@>", "<@", INTEGERS, search_contains, 7, NULL},
    {"<@", "@>", INTEGERS, search_contained, 8, NULL},
    {"=", "=", INTEGERS, search_equal, 6, NULL},
    {"@@", "~~", QUERY, search_query, 20, NULL},
};
static const struct operator_class gin_class = {
    .oid = GIN_CLASS,
    .family = GIN_CLASS,
    .name = "gin__int_ops",
    .family_name = "gin__int_ops",
    .input = INTEGERS,
    .key_type = TYPE_INT4,
    .method = METHOD_GIN,
    .terms = TERMS_INTEGERS,
    .extension = "intarray",
    .split = split,
    .operators = operators,
    .operator_count = ARRAY_SIZE(operators),
};

#define ROW(name, ...) EXTENSION_BATCH(name, name, __VA_ARGS__)
#define SIGN(sign, ...)                                                                        \
    {                                                                                          \
        ROW(__VA_ARGS__), .signs = { sign }                                                    \
    }
static const struct extension_function functions[] = {
    {EXTENSION_FUNCTION("querytree", "querytree", NULL, IMMUTABLE, TYPE_TEXT, QUERY)},
    SIGN("@@", "boolop", satisfies, TYPE_BOOL, INTEGERS, QUERY),
    SIGN("~~", "rboolop", satisfies, TYPE_BOOL, QUERY, INTEGERS),
    SIGN("@>", "_int_contains", contains, TYPE_BOOL, INTEGERS, INTEGERS),
    SIGN("<@", "_int_contained", is_contained, TYPE_BOOL, INTEGERS, INTEGERS),
    SIGN("&&", "_int_overlap", overlaps, TYPE_BOOL, INTEGERS, INTEGERS),
    {ROW("_int_same", is_same, TYPE_BOOL, INTEGERS, INTEGERS)},
    {ROW("_int_different", is_different, TYPE_BOOL, INTEGERS, INTEGERS)},
    SIGN("|", "_int_union", unite, INTEGERS, INTEGERS, INTEGERS),
    SIGN("&", "_int_inter", intersect, INTEGERS, INTEGERS, INTEGERS),
    {ROW("intset", singleton, INTEGERS, TYPE_INT4)},
    SIGN("#", "icount", count_elements, TYPE_INT4, INTEGERS),
    {ROW("sort", in_direction, INTEGERS, INTEGERS, TYPE_TEXT)},
    {EXTENSION_BATCH("sort", "sort_asc", ascending, INTEGERS, INTEGERS)},
    {ROW("sort_asc", ascending, INTEGERS, INTEGERS)},
    {ROW("sort_desc", descending, INTEGERS, INTEGERS)},
    {ROW("uniq", without_repeats, INTEGERS, INTEGERS)},
    SIGN("#", "idx", position_of, TYPE_INT4, INTEGERS, TYPE_INT4),
    {ROW("subarray", part_of, INTEGERS, INTEGERS, TYPE_INT4, TYPE_INT4)},
    {ROW("subarray", part_of, INTEGERS, INTEGERS, TYPE_INT4)},
    SIGN("+", "intarray_push_elem", concatenate, INTEGERS, INTEGERS, TYPE_INT4),
    SIGN("+", "intarray_push_array", concatenate, INTEGERS, INTEGERS, INTEGERS),
    SIGN("-", "intarray_del_elem", without, INTEGERS, INTEGERS, TYPE_INT4),
    SIGN("|", "intset_union_elem", unite, INTEGERS, INTEGERS, TYPE_INT4),
    SIGN("-", "intset_subtract", subtract, INTEGERS, INTEGERS, INTEGERS),
};

const struct extension extension_intarray = {
    .name = "intarray",
    .version = "1.5",
    .older_versions = EXTENSION_VERSIONS("1.2", "1.3", "1.4"),
    .comment = "functions, operators, and index support for 1-D arrays of integers",
    .is_trusted = true,
    .types = QUERY,
    .type_count = 1,
    .functions = functions,
    .function_count = ARRAY_SIZE(functions),
    .classes = &gin_class,
    .class_count = 1,
    .unbuilt_functions = EXTENSION_NAMES(
        "_int_contained_joinsel", "_int_contained_sel", "_int_contains_joinsel",
        "_int_contains_sel", "_int_matchsel", "_int_overlap_joinsel", "_int_overlap_sel",
        "_intbig_in", "_intbig_out", "g_int_compress", "g_int_consistent", "g_int_decompress",
        "g_int_options", "g_int_penalty", "g_int_picksplit", "g_int_same", "g_int_union",
        "g_intbig_compress", "g_intbig_consistent", "g_intbig_decompress", "g_intbig_options",
        "g_intbig_penalty", "g_intbig_picksplit", "g_intbig_same", "g_intbig_union",
        "ginint4_consistent", "ginint4_queryextract"),
    .unbuilt_type = "intbig_gkey",
};
