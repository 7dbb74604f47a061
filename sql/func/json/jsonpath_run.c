/* jsonpath_run.c: see jsonpath_internal.h.
 *
 * A step is given one value and hands those that it leads to on to the next step; behind the
 * last one they are results. So what nobody asks for is not computed, and its errors are not
 * met: exists() of a lax path ends with the first result.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/errors.h"
#include "base/thread.h"
#include "sql/func/json/json_search.h"
#include "sql/func/json/jsonpath_internal.h"
#include "sql/func/key_basis.h"
#include "sql/func/text/regex.h"
#include "sql/types/number_text.h"
#include "sql/types/numeric.h"

#include <math.h>
#include <stdio.h>

#define STEP_COST 4      /* of waiter_work() */
#define DOUBLE_DIGITS 15 /* of a double as a number */

struct run {
    struct func_call *call;
    const struct path_query *query;
    struct json current; /* what @ is */
    int64_t array_size;  /* of the array whose subscript is computed, for `last` */
    bool forgives;       /* a step that does not fit its value leads nowhere */
    bool throws;         /* failures are errors of the statement; not within conditions */
    enum status status;  /* not OK: such an error, and everything ends */
};

enum truth { IS_FALSE, IS_TRUE, IS_UNKNOWN };

static enum path_outcome walk(struct run *run, const struct path_item *item,
                              const struct json *value, struct path_items *found, bool unwrap);
static enum truth test(struct run *run, const struct path_item *item, const struct json *value);

static bool
is_lax(const struct run *run)
{
    return !run->query->path->is_strict;
}

static bool
is_string(const struct json *value)
{
    return value->kind == JSON_STRING && value->moment == NULL;
}

static enum path_outcome
fail(struct run *run, const char *state, const char *message)
{
    if (run->throws && run->status == STATUS_OK) {
        run->status = diag_fail(run->call->diag, STATUS_INVALID, state, "%s", message);
    }
    return PATH_FAILED;
}

/* `before` ends with a quotation mark. */
static enum path_outcome
fail_named(struct run *run, const char *state, const char *before, struct slice name)
{
    char text[200];
    (void)snprintf(text, sizeof(text), "%s%.*s\"", before, (int)MIN(name.size, 100U),
                   (const char *)name.data);
    return fail(run, state, text);
}

/* ---- values ---- */

static struct json
new_value(struct run *run, enum json_kind kind, struct slice bytes)
{
    struct arena *arena = run->call->arena;
    return json_open(true, json_encode(json_node_new(arena, kind, bytes), arena));
}

static struct json
new_number(struct run *run, const struct numeric *n)
{
    struct slice bytes = {0};
    if (run->status == STATUS_OK) {
        run->status = numeric_encode(n, run->call->arena, &bytes, run->call->diag);
    }
    return run->status == STATUS_OK ? new_value(run, JSON_NUMBER, bytes)
                                    : new_value(run, JSON_NULL, bytes);
}

static struct numeric
number_of(struct run *run, const struct json *value)
{
    struct numeric n;
    numeric_decode(json_number(value), run->call->arena, &n);
    return n;
}

static void
add_found(struct run *run, struct path_items *found, const struct json *value)
{
    struct arena *arena = run->call->arena;
    if (found->count == found->capacity) {
        unsigned capacity = MAX(4U, 2 * found->capacity);
        run->status = func__check_room(run->call, arena, capacity * sizeof(*value));
        if (run->status != STATUS_OK) {
            return;
        }
        struct json *grown = arena_array(arena, struct json, capacity);
        if (found->count > 0) {
            memcpy(grown, found->items, found->count * sizeof(*grown));
        }
        found->items = grown;
        found->capacity = capacity;
    }
    found->items[found->count++] = *value;
}

static enum path_outcome
hand_on(struct run *run, const struct path_item *item, const struct json *value,
        struct path_items *found)
{
    if (item->next != NULL) {
        return walk(run, item->next, value, found, is_lax(run));
    }
    if (found != NULL && run->status == STATUS_OK) {
        add_found(run, found, value);
    }
    return run->status == STATUS_OK ? PATH_FOUND : PATH_FAILED;
}

/* Failures inside are not told: the condition is unknown then. */
static enum path_outcome
find_quietly(struct run *run, const struct path_item *item, const struct json *value,
             struct path_items *found)
{
    bool throws = run->throws;
    run->throws = false;
    enum path_outcome outcome = walk(run, item, value, found, is_lax(run));
    run->throws = throws;
    return outcome;
}

/* An array among the results of a lax path stands for its elements. */
static struct path_items
unwrapped(struct run *run, const struct path_items *found)
{
    struct path_items all = {0};
    for (unsigned i = 0; i < found->count && run->status == STATUS_OK; i++) {
        struct json_items items = json_items(&found->items[i]);
        struct slice key;
        struct json element;
        if (!is_lax(run) || found->items[i].kind != JSON_ARRAY) {
            add_found(run, &all, &found->items[i]);
            continue;
        }
        while (run->status == STATUS_OK &&
               json_next(&items, run->call->arena, &key, &element)) {
            add_found(run, &all, &element);
        }
    }
    return all;
}

/* ---- steps ---- */

/* What comes of several values: the first failure ends it, and so does the first result if
 * nobody collects them. */
static bool
goes_on(enum path_outcome one, enum path_outcome *all, const struct path_items *found)
{
    *all = one == PATH_NOTHING ? *all : one;
    return one != PATH_FAILED && !(one == PATH_FOUND && found == NULL);
}

/* `again`: the same step for each; else the next one. */
static enum path_outcome
walk_inside(struct run *run, const struct path_item *item, const struct json *container,
            struct path_items *found, bool again)
{
    struct json_items items = json_items(container);
    struct slice key;
    struct json inner;
    enum path_outcome all = PATH_NOTHING, one;
    do {
        if (!json_next(&items, run->call->arena, &key, &inner)) {
            break;
        }
        one = again ? walk(run, item, &inner, found, false) : hand_on(run, item, &inner, found);
    } while (goes_on(one, &all, found));
    return all;
}

static enum path_outcome
walk_key(struct run *run, const struct path_item *item, const struct json *value,
         struct path_items *found)
{
    struct json field;
    if (value->kind != JSON_OBJECT) {
        return run->forgives
                   ? PATH_NOTHING
                   : fail(run, SQLSTATE_JSON_MEMBER_NOT_FOUND,
                          "jsonpath member accessor can only be applied to an object");
    }
    if (func__find_field(run->call, value, item->text, &field)) {
        return hand_on(run, item, &field, found);
    }
    return run->forgives ? PATH_NOTHING
                         : fail_named(run, SQLSTATE_JSON_MEMBER_NOT_FOUND,
                                      "JSON object does not contain key \"", item->text);
}

static enum path_outcome
walk_any(struct run *run, const struct path_item *item, const struct json *value,
         struct path_items *found)
{
    bool of_array = item->kind == PATH_ANY_ELEMENT;
    if (value->kind == (of_array ? JSON_ARRAY : JSON_OBJECT)) {
        return walk_inside(run, item, value, found, false);
    }
    if (of_array && is_lax(run)) {
        return hand_on(run, item, value, found);
    }
    if (run->forgives) {
        return PATH_NOTHING;
    }
    return of_array ? fail(run, SQLSTATE_JSON_ARRAY_NOT_FOUND,
                           "jsonpath wildcard array accessor can only be applied to an "
                           "array")
                    : fail(run, SQLSTATE_JSON_OBJECT_NOT_FOUND,
                           "jsonpath wildcard member accessor can only be applied to an "
                           "object");
}

static bool
find_subscript(struct run *run, const struct path_item *item, const struct json *value,
               int64_t *out)
{
    struct path_items found = {0};
    if (walk(run, item, value, &found, is_lax(run)) == PATH_FAILED) {
        return false;
    }
    if (found.count != 1 || found.items[0].kind != JSON_NUMBER) {
        (void)fail(run, SQLSTATE_INVALID_JSON_SUBSCRIPT,
                   "jsonpath array subscript is not a single numeric value");
        return false;
    }
    struct numeric n = number_of(run, &found.items[0]);
    if (!numeric_is_special(&n)) {
        numeric_truncate(&n, 0);
    }
    if (!numeric_to_int64(&n, out) || *out > INT32_MAX || *out < INT32_MIN) {
        (void)fail(run, SQLSTATE_INVALID_JSON_SUBSCRIPT,
                   "jsonpath array subscript is out of integer range");
        return false;
    }
    return true;
}

static enum path_outcome
walk_subscript(struct run *run, const struct path_item *item,
               const struct path_subscript *subscript, const struct json *value,
               struct path_items *found)
{
    int64_t size = run->array_size, from, to;
    if (!find_subscript(run, subscript->from, value, &from)) {
        return PATH_FAILED;
    }
    to = from;
    if (subscript->to != NULL && !find_subscript(run, subscript->to, value, &to)) {
        return PATH_FAILED;
    }
    if (!run->forgives && (from < 0 || from > to || to >= size)) {
        return fail(run, SQLSTATE_INVALID_JSON_SUBSCRIPT,
                    "jsonpath array subscript is out of bounds");
    }
    enum path_outcome all = PATH_NOTHING, one = PATH_NOTHING;
    from = MAX(from, 0);
    to = MIN(to, size - 1);
    struct json_items items = value->kind == JSON_ARRAY && from <= to
                                  ? func__elements_from(run->call, value, (uint32_t)from)
                                  : (struct json_items){0};
    for (int64_t i = from; i <= to && goes_on(one, &all, found) && !waiter_work(1); i++) {
        struct json element = *value;
        struct slice key;
        if (value->kind == JSON_ARRAY) {
            (void)json_next(&items, run->call->arena, &key, &element);
        }
        one = hand_on(run, item, &element, found);
    }
    (void)goes_on(one, &all, found);
    return all;
}

static enum path_outcome
walk_elements(struct run *run, const struct path_item *item, const struct json *value,
              struct path_items *found)
{
    if (value->kind != JSON_ARRAY && !is_lax(run)) {
        return run->forgives ? PATH_NOTHING
                             : fail(run, SQLSTATE_JSON_ARRAY_NOT_FOUND,
                                    "jsonpath array accessor can only be applied to an array");
    }
    int64_t outer = run->array_size;
    enum path_outcome all = PATH_NOTHING, one = PATH_NOTHING;
    for (unsigned i = 0; i < item->subscript_count && goes_on(one, &all, found); i++) {
        run->array_size = value->kind == JSON_ARRAY ? json_count(value) : 1;
        one = walk_subscript(run, item, &item->subscripts[i], value, found);
    }
    (void)goes_on(one, &all, found);
    run->array_size = outer;
    return all;
}

/* Values at the levels asked for, each before what is inside of it. */
static enum path_outcome
walk_down(struct run *run, const struct path_item *item, const struct json *value,
          uint32_t level, struct path_items *found)
{
    bool is_container = value->kind >= JSON_ARRAY;
    bool only_leaves = item->first == PATH_LEVEL_LAST && item->last == PATH_LEVEL_LAST;
    enum path_outcome all = PATH_NOTHING, one = PATH_NOTHING;
    run->status = run->status == STATUS_OK ? thread_check_stack(run->call->diag) : run->status;
    if (run->status != STATUS_OK) {
        return PATH_FAILED;
    }
    if (level >= item->first || (only_leaves && !is_container && level > 0)) {
        bool forgives = run->forgives;
        run->forgives = true;
        one = hand_on(run, item, value, found);
        run->forgives = forgives;
    }
    /* as in PostgreSQL, a silent failure of the whole document does not keep it from what is
     * inside */
    one = level == 0 && is_container && run->status == STATUS_OK && one == PATH_FAILED
              ? PATH_NOTHING
              : one;
    if (!goes_on(one, &all, found) || !is_container || level >= item->last) {
        return all;
    }
    struct json_items items = json_items(value);
    struct slice key;
    struct json inner;
    while (json_next(&items, run->call->arena, &key, &inner) &&
           goes_on(walk_down(run, item, &inner, level + 1, found), &all, found)) {
    }
    return all;
}

static enum path_outcome
walk_filter(struct run *run, const struct path_item *item, const struct json *value,
            struct path_items *found)
{
    struct json outer = run->current;
    run->current = *value;
    enum truth truth = test(run, item->left, value);
    run->current = outer;
    return run->status != STATUS_OK ? PATH_FAILED
           : truth == IS_TRUE       ? hand_on(run, item, value, found)
                                    : PATH_NOTHING;
}

/* ---- methods ---- */

static bool
is_method(const struct path_item *item, const char *name)
{
    return slice_equal(item->text, slice_from_text(name));
}

static enum path_outcome
refuse_method(struct run *run, const char *state, const struct path_item *item,
              const char *rest)
{
    char text[160];
    (void)snprintf(text, sizeof(text), "jsonpath item method .%.*s() can only be applied to %s",
                   (int)item->text.size, (const char *)item->text.data, rest);
    return fail(run, state, text);
}

static enum path_outcome
walk_type(struct run *run, const struct path_item *item, const struct json *value,
          struct path_items *found)
{
    static const char *const names[] = {
        [JSON_NULL] = "null",     [JSON_STRING] = "string", [JSON_NUMBER] = "number",
        [JSON_FALSE] = "boolean", [JSON_TRUE] = "boolean",  [JSON_ARRAY] = "array",
        [JSON_OBJECT] = "object"};
    struct json name = new_value(
        run, JSON_STRING,
        slice_from_text(value->moment != NULL ? path__moment_type(value->moment)->sql_name
                                              : names[value->kind]));
    return hand_on(run, item, &name, found);
}

static enum path_outcome
walk_size(struct run *run, const struct path_item *item, const struct json *value,
          struct path_items *found)
{
    struct numeric n;
    if (value->kind != JSON_ARRAY && !is_lax(run)) {
        return run->forgives
                   ? PATH_NOTHING
                   : refuse_method(run, SQLSTATE_JSON_ARRAY_NOT_FOUND, item, "an array");
    }
    numeric_from_int64(value->kind == JSON_ARRAY ? json_count(value) : 1, run->call->arena, &n);
    struct json size = new_number(run, &n);
    return hand_on(run, item, &size, found);
}

static enum path_outcome
walk_double(struct run *run, const struct path_item *item, const struct json *value,
            struct path_items *found)
{
    double number = 0;
    struct numeric n;
    if (value->kind == JSON_NUMBER) {
        n = number_of(run, value);
        return isinf(numeric_to_double(&n))
                   ? fail(run, SQLSTATE_NON_NUMERIC_JSON_ITEM,
                          "numeric argument of jsonpath item method .double() is out of "
                          "range for type double precision")
                   : hand_on(run, item, value, found);
    }
    if (!is_string(value)) {
        return refuse_method(run, SQLSTATE_NON_NUMERIC_JSON_ITEM, item,
                             "a string or numeric value");
    }
    if (double_from_text(json_unquoted(value, run->call->arena), &number, NULL) != STATUS_OK ||
        !isfinite(number)) {
        return fail(run, SQLSTATE_NON_NUMERIC_JSON_ITEM,
                    "string argument of jsonpath item method .double() is not a valid "
                    "representation of a double precision number");
    }
    numeric_from_double(number, DOUBLE_DIGITS, run->call->arena, &n);
    struct json converted = new_number(run, &n);
    return hand_on(run, item, &converted, found);
}

static enum path_outcome
walk_rounded(struct run *run, const struct path_item *item, const struct json *value,
             struct path_items *found)
{
    struct arena *arena = run->call->arena;
    if (value->kind != JSON_NUMBER) {
        return refuse_method(run, SQLSTATE_NON_NUMERIC_JSON_ITEM, item, "a numeric value");
    }
    struct numeric n = number_of(run, value);
    if (is_method(item, "floor")) {
        numeric_floor(&n, arena);
    } else if (is_method(item, "ceiling")) {
        numeric_ceil(&n, arena);
    } else if (numeric_sign(&n) < 0) {
        numeric_negate(&n);
    }
    struct json result = new_number(run, &n);
    return hand_on(run, item, &result, found);
}

/* Each field as {"id": .., "key": .., "value": ..}. The id tells fields of one object from
 * those of another: it is where the object lies in the document, 0 for the whole. */
static enum path_outcome
walk_key_values(struct run *run, const struct path_item *item, const struct json *value,
                struct path_items *found)
{
    struct arena *arena = run->call->arena;
    if (value->kind != JSON_OBJECT) {
        return refuse_method(run, SQLSTATE_JSON_OBJECT_NOT_FOUND, item, "an object");
    }
    uintptr_t at = (uintptr_t)value->raw.data, start = (uintptr_t)run->query->document.raw.data;
    bool is_inside = at >= start && at < start + run->query->document.raw.size;
    struct numeric place;
    struct slice id = {0}, key;
    numeric_from_int64(is_inside ? (int64_t)(at - start) : 0, arena, &place);
    run->status = numeric_encode(&place, arena, &id, run->call->diag);
    struct json_items items = json_items(value);
    struct json field;
    enum path_outcome all = PATH_NOTHING, one = PATH_NOTHING;
    while (run->status == STATUS_OK && goes_on(one, &all, found) &&
           json_next(&items, arena, &key, &field)) {
        struct json_node *pair = json_node_new(arena, JSON_OBJECT, slice_make("", 0));
        json_node_add(pair, slice_from_text("id"), json_node_new(arena, JSON_NUMBER, id));
        json_node_add(pair, slice_from_text("key"), json_node_new(arena, JSON_STRING, key));
        json_node_add(pair, slice_from_text("value"), json_node_of(arena, &field));
        struct json made = json_open(true, json_encode(pair, arena));
        one = hand_on(run, item, &made, found);
    }
    return all;
}

static enum path_outcome
walk_datetime(struct run *run, const struct path_item *item, const struct json *value,
              struct path_items *found)
{
    const struct slice *format = item->left != NULL ? &item->left->text : NULL;
    struct func_call call = *run->call;
    struct json moment;
    if (!is_string(value)) {
        return refuse_method(run, SQLSTATE_INVALID_JSON_DATETIME_ARGUMENT, item, "a string");
    }
    call.diag = run->throws ? call.diag : NULL;
    enum status status =
        path__datetime(&call, json_unquoted(value, call.arena), format, &moment);
    if (status == STATUS_OK) {
        return hand_on(run, item, &moment, found);
    }
    run->status = run->throws      ? status
                  : format != NULL ? to_date__check_format(run->call, *format)
                                   : func__row_done(run->call, STEP_COST);
    return PATH_FAILED;
}

static enum path_outcome
walk_method(struct run *run, const struct path_item *item, const struct json *value,
            struct path_items *found)
{
    if (is_method(item, "type")) {
        return walk_type(run, item, value, found);
    }
    if (is_method(item, "size")) {
        return walk_size(run, item, value, found);
    }
    if (is_method(item, "double")) {
        return walk_double(run, item, value, found);
    }
    if (is_method(item, "keyvalue")) {
        return walk_key_values(run, item, value, found);
    }
    if (is_method(item, "datetime")) {
        return walk_datetime(run, item, value, found);
    }
    return walk_rounded(run, item, value, found);
}

/* ---- arithmetic ---- */

static bool
find_operand(struct run *run, struct path_items found, const struct path_item *of,
             const char *side, struct numeric *out)
{
    found = unwrapped(run, &found);
    if (found.count == 1 && found.items[0].kind == JSON_NUMBER) {
        *out = number_of(run, &found.items[0]);
        return true;
    }
    char text[120];
    (void)snprintf(text, sizeof(text),
                   "%s operand of jsonpath operator %s is not a single numeric value", side,
                   path_sign(of->kind));
    (void)fail(run, SQLSTATE_SINGLE_JSON_ITEM_REQUIRED, text);
    return false;
}

static enum path_outcome
walk_computed(struct run *run, const struct path_item *item, const struct json *value,
              struct path_items *found)
{
    struct arena *arena = run->call->arena;
    struct numeric a, b, result;
    enum status status = STATUS_OK;
    struct path_items left = {0}, right = {0};
    /* Release 0.6.0 checks the left operand before it walks the right one, which may fail. */
    const bool checks_early = !func_follows_release(run->call, RELEASE_NUMBER(0, 6, 1));
    if (walk(run, item->left, value, &left, is_lax(run)) == PATH_FAILED ||
        (checks_early && !find_operand(run, left, item, "left", &a)) ||
        walk(run, item->right, value, &right, is_lax(run)) == PATH_FAILED ||
        !find_operand(run, left, item, "left", &a) ||
        !find_operand(run, right, item, "right", &b)) {
        return PATH_FAILED;
    }
    struct diag *diag = run->throws ? run->call->diag : NULL;
    switch (item->kind) {
    case PATH_ADD:
        numeric_add(&a, &b, arena, &result);
        break;
    case PATH_SUBTRACT:
        numeric_subtract(&a, &b, arena, &result);
        break;
    case PATH_MULTIPLY:
        numeric_multiply(&a, &b, arena, &result);
        break;
    case PATH_DIVIDE:
        status = numeric_divide(&a, &b, arena, &result, diag);
        break;
    default:
        status = numeric_modulo(&a, &b, arena, &result, diag);
        break;
    }
    struct slice bytes = {0};
    status = status == STATUS_OK ? numeric_encode(&result, arena, &bytes, diag) : status;
    if (status != STATUS_OK) {
        run->status = run->throws ? status : run->status;
        return PATH_FAILED;
    }
    struct json number = new_value(run, JSON_NUMBER, bytes);
    return hand_on(run, item, &number, found);
}

static enum path_outcome
walk_signed(struct run *run, const struct path_item *item, const struct json *value,
            struct path_items *found)
{
    struct path_items operands = {0};
    if (walk(run, item->left, value, &operands, is_lax(run)) == PATH_FAILED) {
        return PATH_FAILED;
    }
    operands = unwrapped(run, &operands);
    enum path_outcome all = PATH_NOTHING, one = PATH_NOTHING;
    for (unsigned i = 0; i < operands.count && goes_on(one, &all, found); i++) {
        if (operands.items[i].kind != JSON_NUMBER) {
            char text[100];
            (void)snprintf(text, sizeof(text),
                           "operand of unary jsonpath operator %s is not a numeric value",
                           path_sign(item->kind));
            return found == NULL && item->next == NULL
                       ? PATH_FOUND
                       : fail(run, SQLSTATE_JSON_NUMBER_NOT_FOUND, text);
        }
        struct numeric n = number_of(run, &operands.items[i]);
        if (item->kind == PATH_MINUS) {
            numeric_negate(&n);
        }
        struct json number = new_number(run, &n);
        one = hand_on(run, item, &number, found);
    }
    (void)goes_on(one, &all, found);
    return all;
}

/* ---- conditions ---- */

static enum truth
truth_of(bool is_true)
{
    return is_true ? IS_TRUE : IS_FALSE;
}

static enum truth
compare(struct run *run, const struct path_item *item, const struct json *a,
        const struct json *b)
{
    int order = 0;
    bool of_booleans = (a->kind == JSON_TRUE || a->kind == JSON_FALSE) &&
                       (b->kind == JSON_TRUE || b->kind == JSON_FALSE);
    if (a->kind != b->kind && !of_booleans) {
        return a->kind == JSON_NULL || b->kind == JSON_NULL
                   ? truth_of(item->kind == PATH_NOT_EQUAL)
                   : IS_UNKNOWN;
    }
    if (a->kind >= JSON_ARRAY) {
        return IS_UNKNOWN;
    }
    if (a->moment != NULL || b->moment != NULL) {
        if (a->moment == NULL || b->moment == NULL ||
            a->moment->has_date != b->moment->has_date) {
            return IS_UNKNOWN;
        }
        run->status = path__compare_moments(run->call, run->query->uses_zone, a->moment,
                                            b->moment, &order);
    } else if (of_booleans) {
        order = (a->kind == JSON_TRUE) - (b->kind == JSON_TRUE);
    } else if (a->kind == JSON_NUMBER) {
        order = numeric_compare_bytes(json_number(a), json_number(b));
    } else if (a->kind == JSON_STRING) {
        order = slice_compare(json_unquoted(a, run->call->arena),
                              json_unquoted(b, run->call->arena));
    }
    switch (item->kind) {
    case PATH_EQUAL:
        return truth_of(order == 0);
    case PATH_NOT_EQUAL:
        return truth_of(order != 0);
    case PATH_LESS:
        return truth_of(order < 0);
    case PATH_LESS_EQUAL:
        return truth_of(order <= 0);
    case PATH_GREATER:
        return truth_of(order > 0);
    default:
        return truth_of(order >= 0);
    }
}

static enum truth
starts_with(struct run *run, const struct path_item *item, const struct json *a,
            const struct json *b)
{
    UNUSED(item);
    if (!is_string(a) || !is_string(b)) {
        return IS_UNKNOWN;
    }
    struct slice text = json_unquoted(a, run->call->arena);
    struct slice begin = json_unquoted(b, run->call->arena);
    return truth_of(text.size >= begin.size &&
                    (begin.size == 0 || memcmp(text.data, begin.data, begin.size) == 0));
}

/* Flags are those of XQuery: s lets a point match a newline, which it does not else. */
static enum truth
like_regex(struct run *run, const struct path_item *item, const struct json *a,
           const struct json *b)
{
    UNUSED(b);
    if (!is_string(a)) {
        return IS_UNKNOWN;
    }
    struct regex_options options = {.dot_excludes_newline = true};
    for (size_t i = 0; i < item->flags.size; i++) {
        uint8_t flag = item->flags.data[i];
        options.caseless |= flag == 'i';
        options.literal |= flag == 'q';
        options.multiline |= flag == 'm';
        options.dot_excludes_newline &= flag != 's';
        if (flag == 'x') {
            run->status = func__unsupported(run->call, "XQuery \"x\" flag (expanded regular "
                                                       "expressions)");
            return IS_UNKNOWN;
        }
    }
    struct func_call call = *run->call; /* with a pattern of its own */
    struct path_item *kept = (struct path_item *)(uintptr_t)item;
    struct regex *regex = NULL;
    bool found = false;
    call.state = item->state;
    run->status = regex__get(&call, item->text, &options, &regex);
    kept->state = call.state;
    if (run->status == STATUS_OK) {
        run->status =
            regex__search(&call, regex, json_unquoted(a, call.arena), 0, false, &found);
    }
    return truth_of(found);
}

typedef enum truth (*pair_fn)(struct run *run, const struct path_item *item,
                              const struct json *a, const struct json *b);

/* Is there a pair of results for which it holds? A strict path looks at all of them. */
static enum truth
test_pairs(struct run *run, const struct path_item *item, const struct json *value,
           pair_fn holds)
{
    struct path_items left = {0}, right = {0};
    const struct json none = {0};
    bool any = false, unknown = false;
    if (find_quietly(run, item->left, value, &left) == PATH_FAILED ||
        (item->right != NULL && find_quietly(run, item->right, value, &right) == PATH_FAILED)) {
        return IS_UNKNOWN;
    }
    left = unwrapped(run, &left);
    right = holds == compare ? unwrapped(run, &right) : right;
    unsigned pairs = item->right == NULL ? 1 : right.count;
    for (unsigned i = 0; i < left.count; i++) {
        for (unsigned k = 0; k < pairs && run->status == STATUS_OK; k++) {
            enum truth truth =
                holds(run, item, &left.items[i], item->right == NULL ? &none : &right.items[k]);
            if ((truth == IS_UNKNOWN && !is_lax(run)) || (truth == IS_TRUE && is_lax(run))) {
                return truth;
            }
            any |= truth == IS_TRUE;
            unknown |= truth == IS_UNKNOWN;
            if (waiter_work(STEP_COST)) {
                run->status = waiter_report_work(run->call->diag);
            }
        }
    }
    return any ? IS_TRUE : unknown ? IS_UNKNOWN : IS_FALSE;
}

static enum truth
test_exists(struct run *run, const struct path_item *item, const struct json *value)
{
    struct path_items found = {0}; /* a strict path has to be without failure to its end */
    enum path_outcome outcome =
        find_quietly(run, item->left, value, is_lax(run) ? NULL : &found);
    return outcome == PATH_FAILED ? IS_UNKNOWN : truth_of(outcome == PATH_FOUND);
}

static enum truth
test(struct run *run, const struct path_item *item, const struct json *value)
{
    enum truth left, right;
    if (run->status == STATUS_OK) {
        run->status = thread_check_stack(run->call->diag);
    }
    if (run->status != STATUS_OK) {
        return IS_UNKNOWN;
    }
    switch (item->kind) {
    case PATH_OR:
    case PATH_AND: {
        enum truth decides = item->kind == PATH_OR ? IS_TRUE : IS_FALSE;
        left = test(run, item->left, value);
        if (left == decides) {
            return left;
        }
        right = test(run, item->right, value);
        return right == decides || left != IS_UNKNOWN ? right : left;
    }
    case PATH_NOT:
        left = test(run, item->left, value);
        return left == IS_UNKNOWN ? left : truth_of(left == IS_FALSE);
    case PATH_IS_UNKNOWN:
        return truth_of(test(run, item->left, value) == IS_UNKNOWN);
    case PATH_EXISTS:
        return test_exists(run, item, value);
    case PATH_STARTS_WITH:
        return test_pairs(run, item, value, starts_with);
    case PATH_LIKE_REGEX:
        return test_pairs(run, item, value, like_regex);
    default:
        return test_pairs(run, item, value, compare);
    }
}

static enum path_outcome
walk_condition(struct run *run, const struct path_item *item, const struct json *value,
               struct path_items *found)
{
    if (found == NULL && item->next == NULL) {
        return PATH_FOUND; /* true, false or null: there is a result */
    }
    enum truth truth = test(run, item, value);
    struct json result = new_value(run,
                                   truth == IS_TRUE    ? JSON_TRUE
                                   : truth == IS_FALSE ? JSON_FALSE
                                                       : JSON_NULL,
                                   slice_make("", 0));
    return run->status == STATUS_OK ? hand_on(run, item, &result, found) : PATH_FAILED;
}

/* ---- all kinds ---- */

static enum path_outcome
walk_variable(struct run *run, const struct path_item *item, struct path_items *found)
{
    struct json value;
    const struct json *variables = &run->query->variables;
    if (!run->query->has_variables) {
        value = json_open(
            true, json_encode(json_node_new(run->call->arena, JSON_NULL, slice_make("", 0)),
                              run->call->arena));
    } else if (!func__find_field(run->call, variables, item->text, &value)) {
        run->throws = true; /* PostgreSQL tells this one always */
        return fail_named(run, SQLSTATE_UNDEFINED_OBJECT, "could not find jsonpath variable \"",
                          item->text);
    }
    return hand_on(run, item, &value, found);
}

static enum path_outcome
walk_constant(struct run *run, const struct path_item *item, struct path_items *found)
{
    static const enum json_kind kinds[] = {
        [PATH_NULL] = JSON_NULL, [PATH_TRUE] = JSON_TRUE, [PATH_FALSE] = JSON_FALSE};
    struct json value;
    if (item->kind == PATH_NUMBER || item->kind == PATH_LAST) {
        struct numeric n;
        numeric_from_int64(run->array_size - 1, run->call->arena, &n);
        if (item->kind == PATH_NUMBER) {
            run->status = numeric_from_text(item->text, run->call->arena, &n, run->call->diag);
        }
        value = new_number(run, &n);
    } else {
        value = new_value(run, item->kind == PATH_STRING ? JSON_STRING : kinds[item->kind],
                          item->text);
    }
    return run->status == STATUS_OK ? hand_on(run, item, &value, found) : PATH_FAILED;
}

/* Does the step take an array for its elements? */
static bool
wants_elements(const struct path_item *item)
{
    return item->kind == PATH_KEY || item->kind == PATH_ANY_KEY || item->kind == PATH_FILTER ||
           (item->kind == PATH_METHOD && !is_method(item, "type") && !is_method(item, "size"));
}

static enum path_outcome
walk(struct run *run, const struct path_item *item, const struct json *value,
     struct path_items *found, bool unwrap)
{
    if (run->status == STATUS_OK) {
        run->status = waiter_work(STEP_COST) ? waiter_report_work(run->call->diag)
                                             : thread_check_stack(run->call->diag);
    }
    if (run->status != STATUS_OK) {
        return PATH_FAILED;
    }
    if (unwrap && value->kind == JSON_ARRAY && wants_elements(item)) {
        return walk_inside(run, item, value, found, true);
    }
    switch (item->kind) {
    case PATH_ROOT:
        return hand_on(run, item, &run->query->document, found);
    case PATH_CURRENT:
        return hand_on(run, item, &run->current, found);
    case PATH_VARIABLE:
        return walk_variable(run, item, found);
    case PATH_KEY:
        return walk_key(run, item, value, found);
    case PATH_ANY_KEY:
    case PATH_ANY_ELEMENT:
        return walk_any(run, item, value, found);
    case PATH_ELEMENTS:
        return walk_elements(run, item, value, found);
    case PATH_DESCENDANTS:
        return walk_down(run, item, value, 0, found);
    case PATH_FILTER:
        return walk_filter(run, item, value, found);
    case PATH_METHOD:
        return walk_method(run, item, value, found);
    case PATH_PLUS:
    case PATH_MINUS:
        return walk_signed(run, item, value, found);
    default:
        return item->kind >= PATH_OR    ? walk_condition(run, item, value, found)
               : item->kind >= PATH_ADD ? walk_computed(run, item, value, found)
                                        : walk_constant(run, item, found);
    }
}

enum status
path_run(struct func_call *call, const struct path_query *query, struct path_items *found,
         enum path_outcome *outcome_out)
{
    struct path_items all = {0};
    struct run run = {.call = call,
                      .query = query,
                      .current = query->document,
                      .array_size = -1,
                      .forgives = !query->path->is_strict,
                      .throws = !query->is_silent};
    found = found == NULL && query->path->is_strict ? &all : found;
    *outcome_out =
        walk(&run, query->path->root, &query->document, found, !query->path->is_strict);
    return run.status;
}
