/* json_change.c: jsonb with something put in, taken out or joined.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/errors.h"
#include "base/thread.h"
#include "sql/func/implement.h"
#include "sql/func/json/json_func.h"
#include "sql/types/array.h"

static const struct slice nothing = {0};

static struct json_node *
new_like(struct func_call *call, const struct json *container)
{
    return json_node_new(call->arena, container->kind, nothing);
}

static void
add_copy(struct func_call *call, struct json_node *to, struct slice key,
         const struct json *value)
{
    json_node_add(to, key, json_node_of(call->arena, value));
}

/* All of the container's items; a scalar is its own only one. */
static void
add_all(struct func_call *call, const struct json *from, struct json_node *to)
{
    if (from->kind < JSON_ARRAY) {
        add_copy(call, to, nothing, from);
        return;
    }
    struct json_items items = json_items(from);
    struct slice key;
    struct json item;
    while (json_next(&items, NULL, &key, &item)) {
        add_copy(call, to, key, &item);
    }
}

static enum status
give(struct func_call *call, const struct json_node *node, struct value *out)
{
    out->bytes = json_encode(node, call->arena);
    TRY(json_check_depth(out->bytes, call->diag));
    return func__check_room(call, call->arena, 0);
}

/* ---- || ---- */

DEFINE_ROWS(jsonb_concat, 2)
{
    struct json a = json_open(true, v[0].bytes), b = json_open(true, v[1].bytes);
    bool a_object = a.kind == JSON_OBJECT, b_object = b.kind == JSON_OBJECT;
    struct json_node *both =
        json_node_new(call->arena, a_object && b_object ? JSON_OBJECT : JSON_ARRAY, nothing);
    if (a_object && !b_object) { /* an object beside an array is one of its elements */
        add_copy(call, both, nothing, &a);
    } else {
        add_all(call, &a, both);
    }
    if (b_object && !a_object) {
        add_copy(call, both, nothing, &b);
    } else {
        add_all(call, &b, both);
    }
    return give(call, both, out);
}

/* ---- -: fields by name, elements that are the string, or by number ---- */

static bool
is_named(const struct array *names, struct slice name)
{
    struct array at = *names;
    struct value value;
    while (array_next(&at, &value) && !waiter_work(1)) {
        if (!value.is_null && slice_equal(value.bytes, name)) {
            return true;
        }
    }
    return false;
}

/* `names` NULL: the one name. */
static enum status
delete_named(struct func_call *call, const struct value *v, const struct array *names,
             struct value *out)
{
    struct json document = json_open(true, v[0].bytes), item;
    if (document.kind < JSON_ARRAY) {
        return func__invalid(call, "cannot delete from scalar");
    }
    struct json_node *kept = new_like(call, &document);
    struct json_items items = json_items(&document);
    struct slice key;
    while (json_next(&items, NULL, &key, &item)) {
        bool has_name = document.kind == JSON_OBJECT || item.kind == JSON_STRING;
        struct slice name = document.kind == JSON_OBJECT ? key
                            : has_name                   ? json_unquoted(&item, NULL)
                                                         : nothing;
        if (!has_name ||
            !(names == NULL ? slice_equal(name, v[1].bytes) : is_named(names, name))) {
            add_copy(call, kept, key, &item);
        }
    }
    return give(call, kept, out);
}
DEFINE_ROWS(jsonb_delete, 2)
{
    return delete_named(call, v, NULL, out);
}

static enum status
check_one_dimension(struct func_call *call, const struct array *texts)
{
    if (texts->shape.dimensions > 1) {
        return diag_fail(call->diag, STATUS_INVALID, SQLSTATE_ARRAY_SUBSCRIPT_ERROR,
                         "wrong number of array subscripts");
    }
    return STATUS_OK;
}
DEFINE_ROWS(jsonb_delete_array, 2)
{
    struct array names = array_open(TYPE_TEXT_ARRAY, v[1].bytes);
    TRY(check_one_dimension(call, &names));
    return delete_named(call, v, &names, out);
}
DEFINE_ROWS(jsonb_delete_idx, 2)
{
    struct json document = json_open(true, v[0].bytes), item;
    if (document.kind != JSON_ARRAY) {
        return func__invalid(call, document.kind == JSON_OBJECT
                                       ? "cannot delete from object using integer index"
                                       : "cannot delete from scalar");
    }
    int64_t wanted = v[1].i32 < 0 ? v[1].i32 + (int64_t)json_count(&document) : v[1].i32;
    struct json_node *kept = new_like(call, &document);
    struct json_items items = json_items(&document);
    struct slice key;
    for (int64_t i = 0; json_next(&items, NULL, &key, &item); i++) {
        if (i != wanted) {
            add_copy(call, kept, key, &item);
        }
    }
    return give(call, kept, out);
}

/* ---- a change at the end of a path ---- */

enum change { CHANGE_DELETE, CHANGE_SET, CHANGE_INSERT_BEFORE, CHANGE_INSERT_AFTER };

struct path_change {
    struct func_call *call;
    enum change change;
    bool creates; /* what is not there */
    bool fills;   /* SET j[..] = creates the whole path, and nulls before an element */
    const struct json *value;
    unsigned length;
    const struct value *names;
};

static enum status change_inside(const struct path_change *c, unsigned level,
                                 const struct json *json, struct json_node **out);

/* Adds the rest of the path, from `level` on, to a container that has `count` items. */
static enum status
add_path(const struct path_change *c, unsigned level, int64_t count, struct json_node *to)
{
    struct arena *arena = c->call->arena;
    int32_t index = 0;
    bool is_array = to->kind == JSON_ARRAY && func__json_index(c->names[level].bytes, &index);
    struct slice key = is_array ? nothing : c->names[level].bytes;
    TRY(thread_check_stack(c->call->diag));
    for (; is_array && count < index; count++) {
        json_node_add(to, nothing, json_node_new(arena, JSON_NULL, nothing));
        TRY(func__row_done(c->call, 1));
    }
    if (level + 1 == c->length) {
        add_copy(c->call, to, key, c->value);
        return STATUS_OK;
    }
    struct json_node *inner = json_node_new(
        arena, func__json_index(c->names[level + 1].bytes, &index) ? JSON_ARRAY : JSON_OBJECT,
        nothing);
    json_node_add(to, key, inner);
    return add_path(c, level + 1, 0, inner);
}

static enum status
change_field(const struct path_change *c, unsigned level, const struct json *object,
             struct json_node *to)
{
    struct slice name = c->names[level].bytes, key;
    bool last = level + 1 == c->length, found = false;
    struct json_items items = json_items(object);
    struct json item;
    while (json_next(&items, NULL, &key, &item)) {
        struct json_node *node = NULL;
        bool hit = slice_equal(key, name);
        found |= hit;
        if (hit && last && c->change >= CHANGE_INSERT_BEFORE) {
            enum status status = func__invalid(c->call, "cannot replace existing key");
            diag_hint(c->call->diag, "Try using the function jsonb_set to replace key value.");
            return status;
        }
        if (hit && last) {
            if (c->change == CHANGE_SET) {
                add_copy(c->call, to, key, c->value);
            }
            continue;
        }
        if (hit) {
            TRY(change_inside(c, level + 1, &item, &node));
        }
        json_node_add(to, key, node != NULL ? node : json_node_of(c->call->arena, &item));
    }
    if (!found && c->fills) {
        return add_path(c, level, 0, to);
    }
    if (!found && last && c->creates) {
        add_copy(c->call, to, name, c->value);
    }
    return STATUS_OK;
}

static enum status
change_element(const struct path_change *c, unsigned level, const struct json *array,
               struct json_node *to)
{
    int32_t given;
    struct slice name = c->names[level].bytes, key;
    if (!func__json_index(name, &given)) {
        return diag_fail(c->call->diag, STATUS_INVALID, SQLSTATE_INVALID_TEXT_REPRESENTATION,
                         "path element at position %u is not an integer: \"%.*s\"", level + 1,
                         (int)name.size, (const char *)name.data);
    }
    bool last = level + 1 == c->length, done = false;
    int64_t count = json_count(array), index = given < 0 ? given + count : given;
    if (c->fills && index < 0) {
        return func__invalid(c->call,
                             arena_printf(c->call->arena,
                                          "path element at position %u is out of range: %d",
                                          level + 1, given));
    }
    if (c->fills && index >= count) {
        add_all(c->call, array, to);
        return add_path(c, level, count, to);
    }
    if (last && c->creates && (index < 0 || count == 0)) {
        add_copy(c->call, to, nothing, c->value);
        done = true;
    }
    struct json_items items = json_items(array);
    struct json item;
    for (int64_t i = 0; json_next(&items, NULL, &key, &item); i++) {
        struct json_node *node = NULL;
        if (i == index && last && !done) {
            done = true;
            if (c->change == CHANGE_INSERT_AFTER) {
                add_copy(c->call, to, nothing, &item);
            }
            if (c->change != CHANGE_DELETE) {
                add_copy(c->call, to, nothing, c->value);
            }
            if (c->change != CHANGE_INSERT_BEFORE) {
                continue;
            }
        } else if (i == index && !last) {
            TRY(change_inside(c, level + 1, &item, &node));
        }
        json_node_add(to, nothing, node != NULL ? node : json_node_of(c->call->arena, &item));
    }
    if (last && c->creates && !done) {
        add_copy(c->call, to, nothing, c->value);
    }
    return STATUS_OK;
}

/* NULL in *out: it stays as it is. */
static enum status
change_inside(const struct path_change *c, unsigned level, const struct json *json,
              struct json_node **out)
{
    if (c->names[level].is_null) {
        return diag_fail(c->call->diag, STATUS_INVALID, SQLSTATE_NULL_VALUE_NOT_ALLOWED,
                         "path element at position %u is null", level + 1);
    }
    TRY(thread_check_stack(c->call->diag));
    if (json->kind < JSON_ARRAY && c->fills) {
        enum status status = func__invalid(c->call, "cannot replace existing key");
        diag_detail(c->call->diag,
                    "The path assumes key is a composite object, but it is a scalar value.");
        return status;
    }
    if (json->kind < JSON_ARRAY) {
        return STATUS_OK;
    }
    *out = new_like(c->call, json);
    return json->kind == JSON_OBJECT ? change_field(c, level, json, *out)
                                     : change_element(c, level, json, *out);
}

static enum status
change_at_path(struct path_change *c, const struct value *v, struct value *out)
{
    struct json document = json_open(true, v[0].bytes);
    struct array path = array_open(TYPE_TEXT_ARRAY, v[1].bytes);
    TRY(check_one_dimension(c->call, &path));
    if (document.kind < JSON_ARRAY && !c->fills) {
        return func__invalid(c->call, c->change == CHANGE_DELETE
                                          ? "cannot delete path in scalar"
                                          : "cannot set path in scalar");
    }
    out->bytes = v[0].bytes;
    if (path.count == 0 || (json_count(&document) == 0 && !c->creates)) {
        return STATUS_OK;
    }
    struct value *names = arena_array(c->call->arena, struct value, path.count);
    for (uint32_t i = 0; i < path.count; i++) {
        (void)array_next(&path, &names[i]);
    }
    struct json_node *node = NULL;
    c->names = names;
    c->length = path.count;
    TRY(change_inside(c, 0, &document, &node));
    return give(c->call, node, out);
}

DEFINE_ROWS(jsonb_delete_path, 2)
{
    struct path_change c = {.call = call, .change = CHANGE_DELETE};
    return change_at_path(&c, v, out);
}
DEFINE_ROWS(jsonb_set, call->arg_count)
{
    struct json value = json_open(true, v[2].bytes);
    struct path_change c = {.call = call,
                            .change = CHANGE_SET,
                            .value = &value,
                            .creates = call->arg_count == 3 || v[3].b != 0};
    return change_at_path(&c, v, out);
}

/* The jsonb `value`, or if that is NULL an empty document of `kind`. */
static struct value
or_empty(struct func_call *call, const struct value *value, enum json_kind kind)
{
    return !value->is_null
               ? *value
               : (struct value){.bytes = json_encode(json_node_new(call->arena, kind, nothing),
                                                     call->arena)};
}

/* v[4] says what a replacement that is NULL means. */
DEFINE_ROWS(jsonb_set_lax, 5)
{
    struct slice treatment = v[4].is_null ? nothing : v[4].bytes;
    out->is_null = v[0].is_null || v[1].is_null || v[3].is_null;
    if (out->is_null) {
        return STATUS_OK;
    }
    if ((!v[2].is_null && !v[4].is_null) ||
        slice_equal(treatment, slice_from_text("use_json_null"))) {
        const struct value args[] = {v[0], v[1], or_empty(call, &v[2], JSON_NULL), v[3]};
        return jsonb_set_row(call, args, out);
    }
    if (slice_equal(treatment, slice_from_text("delete_key"))) {
        return jsonb_delete_path_row(call, v, out);
    }
    if (slice_equal(treatment, slice_from_text("return_target"))) {
        *out = v[0];
        return STATUS_OK;
    }
    if (!slice_equal(treatment, slice_from_text("raise_exception"))) {
        return func__invalid(call,
                             "null_value_treatment must be \"delete_key\", \"return_target\", "
                             "\"use_json_null\", or \"raise_exception\"");
    }
    diag_fail(call->diag, STATUS_INVALID, SQLSTATE_NULL_VALUE_NOT_ALLOWED,
              "JSON value must not be null");
    diag_detail(call->diag,
                "Exception was raised because null_value_treatment is \"raise_exception\".");
    diag_hint(call->diag, "To avoid, either change the null_value_treatment argument or ensure "
                          "that an SQL NULL is not passed.");
    return STATUS_INVALID;
}

/* SET v[0][path v[1]] = v[2]. v[3] tells whether the first subscript is an integer. */
DEFINE_ROWS(jsonb_assign, 4)
{
    if (v[1].is_null || array_open(TYPE_TEXT_ARRAY, v[1].bytes).nulls != NULL) {
        return diag_fail(call->diag, STATUS_INVALID, SQLSTATE_NULL_VALUE_NOT_ALLOWED,
                         "jsonb subscript in assignment must not be null");
    }
    const struct value args[] = {or_empty(call, &v[0], v[3].b ? JSON_ARRAY : JSON_OBJECT),
                                 v[1]};
    struct json value = json_open(true, or_empty(call, &v[2], JSON_NULL).bytes);
    struct path_change c = {
        .call = call, .change = CHANGE_SET, .value = &value, .creates = true, .fills = true};
    return change_at_path(&c, args, out);
}
DEFINE_ROWS(jsonb_insert, call->arg_count)
{
    struct json value = json_open(true, v[2].bytes);
    bool after = call->arg_count == 4 && v[3].b != 0;
    struct path_change c = {.call = call,
                            .change = after ? CHANGE_INSERT_AFTER : CHANGE_INSERT_BEFORE,
                            .value = &value,
                            .creates = true};
    return change_at_path(&c, v, out);
}

/* ---- without fields that are null ---- */

static enum status
strip(struct func_call *call, const struct json *json, struct json_node **out)
{
    TRY(thread_check_stack(call->diag));
    if (json->kind < JSON_ARRAY) {
        *out = json_node_of(call->arena, json);
        return STATUS_OK;
    }
    *out = new_like(call, json);
    struct json_items items = json_items(json);
    struct slice key;
    struct json item;
    while (json_next(&items, NULL, &key, &item)) {
        struct json_node *node = NULL;
        if (json->kind == JSON_OBJECT && item.kind == JSON_NULL) {
            continue;
        }
        TRY(strip(call, &item, &node));
        json_node_add(*out, key, node);
    }
    return STATUS_OK;
}
DEFINE_ROWS(jsonb_strip_nulls, 1)
{
    struct json document = json_open(true, v[0].bytes);
    struct json_node *node = NULL;
    TRY(strip(call, &document, &node));
    return give(call, node, out);
}

/* The same of a text: what is left stands without white space. */
static enum status
strip_text(struct func_call *call, const struct json *json, struct buf *out)
{
    TRY(thread_check_stack(call->diag));
    if (json->kind == JSON_STRING) {
        json_append_string(json_unquoted(json, call->arena), out);
        return STATUS_OK;
    }
    if (json->kind < JSON_ARRAY) {
        buf_append(out, json->raw.data, json->raw.size);
        return STATUS_OK;
    }
    bool is_object = json->kind == JSON_OBJECT, any = false;
    struct json_items items = json_items(json);
    struct slice key;
    struct json item;
    buf_append_text(out, is_object ? "{" : "[");
    while (json_next(&items, call->arena, &key, &item) && !waiter_work(item.raw.size)) {
        if (is_object && item.kind == JSON_NULL) {
            continue;
        }
        buf_append_text(out, any ? "," : "");
        any = true;
        if (is_object) {
            json_append_string(key, out);
            buf_append_text(out, ":");
        }
        TRY(strip_text(call, &item, out));
    }
    buf_append_text(out, is_object ? "}" : "]");
    return STATUS_OK;
}
DEFINE_ROWS(json_strip_nulls, 1)
{
    struct json document = json_open(false, v[0].bytes);
    TRY(func__json_check(call, &document));
    struct buf text = BUF_EMPTY;
    enum status status = strip_text(call, &document, &text);
    if (status == STATUS_OK) {
        status = func__keep_text(call, &text, &out->bytes);
    }
    buf_deinit(&text);
    return status;
}
