/* value_text.c: see value_text.h. SPDX-License-Identifier: Apache-2.0 */
#include "sql/func/value_text.h"
#include "base/errors.h"
#include "base/wait.h"
#include "sql/func/builtin_proc.h"
#include "sql/func/func.h"
#include "sql/func/func_catalog.h"
#include "sql/func/func_session.h"
#include "sql/func/proc_name.h"
#include "sql/func/text/byte_calls.h"
#include "sql/types/array.h"
#include "sql/types/identifier.h"
#include "sql/types/number_text.h"
#include "sql/types/postgres_names.h"
#include "sql/types/record.h"

#include "sql/func/system/acl.h"
#include "sql/types/text_style.h"

#include <stdio.h>

bool
type_is_named(const struct type *type)
{
    return type->ops->names != NAMES_NONE;
}

/* Rows may have fields whose texts are names. */
static bool
has_named_elements(const struct type *type)
{
    return type_is_array(type) && (type_is_named(type->element_type) ||
                                   type_without_domain(type->element_type) == TYPE_ACLITEM ||
                                   type_is_row(type->element_type));
}

static const struct func_catalog_hooks *
hooks_of(struct sql_context *cx)
{
    static const struct func_catalog_hooks none = {0};
    return cx != NULL && cx->catalog_hooks != NULL ? cx->catalog_hooks : &none;
}

enum status
type_as_present(struct sql_context *cx, const struct type **type_io)
{
    return cx != NULL && cx->present != NULL && type_can_be_altered(*type_io)
               ? hooks_of(cx)->renew_type(cx, type_io)
               : STATUS_OK;
}

/* The text from `begin` on names the type. quote_all_identifiers applies where it is the name
 * that pg_type has, and not a spelling of the grammar such as integer or numeric. */
static void
quote_type_name(const struct sql_context *cx, const struct type *type, size_t begin,
                struct buf *out)
{
    if (sql_style(cx) == NULL || !cx->style->quotes_all_names || type == NULL) {
        return;
    }
    const struct slice name = slice_from_text(type_named(type)->name);
    struct buf text = BUF_EMPTY;
    identifier_quote(name, &text);
    const size_t end = begin + name.size;
    if (text.size == name.size && out->size >= end &&
        memcmp(out->data + begin, name.data, name.size) == 0 &&
        (out->size == end || out->data[end] == '[' || out->data[end] == '(')) {
        buf_clear(&text);
        identifier_quote_always(name, &text);
        buf_append(&text, out->data + end, out->size - end);
        out->size = begin;
        buf_append(out, text.data, text.size);
    }
    buf_deinit(&text);
}

void
type_show_bare(const struct sql_context *cx, const struct type *type, struct buf *out)
{
    const size_t begin = out->size;
    buf_append_text(out, type->sql_name);
    quote_type_name(cx, type, begin, out);
}

enum status
type_show(struct sql_context *cx, const struct type *type, int32_t typmod, struct buf *out)
{
    const struct func_catalog_hooks *hooks = hooks_of(cx);
    if (type != NULL && hooks->type_prefix != NULL && cx->txn != NULL) {
        TRY(hooks->type_prefix(cx, type, out));
    }
    const size_t begin = out->size;
    type_format(type, typmod, out);
    quote_type_name(cx, type, begin, out);
    return STATUS_OK;
}

enum status
listed_type_show(struct sql_context *cx, uint32_t oid, struct buf *out, bool *found_out)
{
    const struct func_catalog_hooks *hooks = hooks_of(cx);
    const struct type *type = signature_type_by_oid(oid);
    *found_out = type != NULL;
    if (type != NULL) {
        type_show_bare(cx, type, out);
    } else if (hooks->is_system_relation != NULL && cx->txn != NULL &&
               hooks->is_system_relation(cx, oid)) {
        TRY(hooks->relation_name(cx, oid, out, found_out));
    }
    return STATUS_OK;
}

enum status
listed_type_find(struct sql_context *cx, struct slice name, uint32_t *oid_out)
{
    const struct func_catalog_hooks *hooks = hooks_of(cx);
    const char *schema, *plain;
    *oid_out = 0;
    if (hooks->is_system_relation == NULL || cx->txn == NULL) {
        return STATUS_OK;
    }
    *oid_out = type_oid(signature_type_by_name(name));
    struct sql_context quiet = *cx; /* the text of a type need not be a name */
    quiet.diag = &(struct diag){0};
    if (*oid_out != 0 || hooks->split_name(&quiet, name, &schema, &plain) != STATUS_OK) {
        return STATUS_OK;
    }
    if (schema == NULL || strcmp(schema, "pg_catalog") == 0) {
        *oid_out = type_oid(signature_type_by_name(slice_from_text(plain)));
    }
    if (*oid_out == 0) {
        TRY(hooks->relation_by_name(cx, name, true, oid_out));
        *oid_out = hooks->is_system_relation(cx, *oid_out) ? *oid_out : 0;
    }
    return STATUS_OK;
}

static enum status
show_name(struct sql_context *cx, enum type_names names, uint32_t oid, struct buf *out)
{
    const struct func_catalog_hooks *hooks = hooks_of(cx);
    enum status (*hook)(struct sql_context *, uint32_t, struct buf *, bool *) =
        names == NAMES_RELATION     ? hooks->relation_name
        : names == NAMES_ROLE       ? hooks->role_name
        : names == NAMES_DICTIONARY ? hooks->dictionary_name
                                    : hooks->schema_name;
    size_t begin = out->size;
    bool found = false;
    if (names == NAMES_TYPE) {
        const struct type *type = type_by_oid(oid);
        if (type == NULL && hooks->type_by_oid != NULL) {
            TRY(hooks->type_by_oid(cx, oid, &type));
        }
        found = type != NULL;
        if (found && hooks->type_prefix != NULL && cx->txn != NULL) {
            TRY(hooks->type_prefix(cx, type, out));
        }
        if (found) { /* no modifier, not even its lack */
            type_show_bare(cx, type, out);
        } else {
            TRY(listed_type_show(cx, oid, out, &found));
        }
    } else if (names == NAMES_FUNCTION || names == NAMES_SIGNATURE) {
        TRY(proc_name_show(cx, oid, names == NAMES_SIGNATURE, out, &found));
    } else if (names == NAMES_OPERATOR) {
        TRY(operator_name_show(cx, oid, out, &found));
    } else if (hook != NULL) {
        TRY(hook(cx, oid, out, &found));
        if (found && (names == NAMES_ROLE || names == NAMES_SCHEMA)) {
            struct buf name = BUF_EMPTY;
            buf_append(&name, out->data + begin, out->size - begin);
            out->size = begin;
            identifier_show(sql_style(cx), buf_slice(&name), out);
            buf_deinit(&name);
        }
    }
    if (!found) {
        out->size = begin;
        int_to_text(oid, out);
    }
    return STATUS_OK;
}

static enum status
show_element(void *arg, const struct type *type, const struct value *value, struct buf *out)
{
    return value_show(arg, type, value, out);
}

static enum status
show_acl_item(const struct sql_context *cx, struct slice value, struct buf *out)
{
    struct arena arena;
    struct sql_context shower = *cx;
    struct slice text = {0};
    arena_init(&arena);
    shower.arena = &arena;
    const enum status status = acl_item_to_text(&shower, value, &text);
    buf_append(out, text.data, text.size);
    arena_deinit(&arena);
    return status;
}

static enum status
show_by_type(struct sql_context *cx, const struct type *type, const struct value *value,
             struct buf *out)
{
    if (has_named_elements(type)) {
        return array_show_with(type, value->bytes, show_element, cx, out);
    }
    if (type_is_row(type)) {
        return record_show_with(record_open(type, value->bytes), show_element, cx, out,
                                cx != NULL ? cx->diag : NULL);
    }
    if (type_without_domain(type) == TYPE_ACLITEM && hooks_of(cx)->role_id != NULL) {
        return show_acl_item(cx, value->bytes, out);
    }
    if (!type_is_named(type) || value->u32 == 0) {
        value_to_styled_text(type, value, sql_style(cx), out);
        return STATUS_OK;
    }
    return show_name(cx, type->ops->names, value->u32, out);
}

/* The text of an array, a row or a document ends early when the statement is to end. */
enum status
value_show(struct sql_context *cx, const struct type *type, const struct value *value,
           struct buf *out)
{
    TRY(type_as_present(cx, &type));
    TRY(show_by_type(cx, type, value, out));
    return cx == NULL ? STATUS_OK : waiter_report_work(cx->diag);
}

void
value_describe(const struct sql_context *cx, const struct type *type, const struct value *value,
               struct buf *out)
{
    const size_t begin = out->size;
    struct diag ignored;
    struct sql_context quiet = *cx;
    diag_clear(&ignored);
    quiet.diag = &ignored;
    if (show_by_type(&quiet, type, value, out) != STATUS_OK) {
        out->size = begin;
        value_to_styled_text(type, value, cx->style, out);
    }
}

static bool
is_number(struct slice text)
{
    for (size_t i = 0; i < text.size; i++) {
        if (text.data[i] < '0' || text.data[i] > '9') {
            return false;
        }
    }
    return text.size > 0;
}

/* "decimal(8,2)": a type alone has no length. */
static struct slice
without_modifiers(struct slice name, struct arena *arena)
{
    const uint8_t *open = name.size > 0 ? memchr(name.data, '(', name.size) : NULL;
    const uint8_t *end = name.data + name.size;
    const uint8_t *close = open == NULL ? NULL : memchr(open, ')', (size_t)(end - open));
    if (close == NULL || arena == NULL) {
        return name;
    }
    size_t before = (size_t)(open - name.data), after = (size_t)(end - close) - 1;
    uint8_t *copy = arena_alloc(arena, before + after + 1);
    memcpy(copy, name.data, before);
    memcpy(copy + before, close + 1, after);
    return slice_make(copy, before + after);
}

static enum status
no_such_type(struct slice name, struct diag *diag)
{
    char text[200];
    snprintf(text, sizeof(text), "%.*s", (int)MIN(name.size, sizeof(text)),
             (const char *)name.data);
    char plain[sizeof(text)];
    snprintf(plain, sizeof(plain), "%.*s", (int)strcspn(text, "["), text);
    char *point = strchr(plain, '.');
    if (point != NULL) {
        *point = '\0';
    }
    return postgres_has_type(point != NULL ? plain : NULL, point != NULL ? point + 1 : plain)
               ? postgres_refuse("type", text, diag)
               : diag_fail(diag, STATUS_INVALID, SQLSTATE_UNDEFINED_OBJECT,
                           "type \"%s\" does not exist", text);
}

static enum status
read_type_name(struct sql_context *cx, const struct type *regtype, struct slice name,
               struct value *out, struct diag *diag)
{
    const struct func_catalog_hooks *hooks = hooks_of(cx);
    const struct type *type = NULL;
    if (value_from_text(regtype, -1, name, cx != NULL ? cx->arena : NULL, out, NULL) ==
        STATUS_OK) {
        return STATUS_OK;
    }
    if (hooks->type_by_name != NULL && cx->txn != NULL) {
        TRY(hooks->type_by_name(cx, name, &type));
    }
    out->u32 = type_oid(type);
    TRY(type != NULL ? STATUS_OK : listed_type_find(cx, name, &out->u32));
    return out->u32 != 0 ? STATUS_OK : no_such_type(name, diag);
}

static enum status
read_element(void *arg, const struct type *type, struct slice text, struct arena *arena,
             struct value *out, struct diag *diag)
{
    const struct value_source source = {type, -1, text};
    return value_read(arg, &source, arena, out, diag);
}

static enum status
read_field(void *arg, const struct styled_text *field, struct arena *arena, struct value *out,
           struct diag *diag)
{
    const struct value_source source = {field->type, field->typmod, field->text};
    return value_read(arg, &source, arena, out, diag);
}

bool
value_gives_notice(const struct value_source *source)
{
    return type_without_domain(source->type) == TYPE_TSQUERY &&
           number_text_trim(source->text).size == 0;
}

/* Stored texts are read without a style, and were noted when they were written. */
static void
note_empty_query(struct sql_context *cx, const struct value_source *source, struct arena *arena)
{
    if (cx != NULL && cx->style != NULL && cx->session_hooks != NULL &&
        cx->session_hooks->notice != NULL && value_gives_notice(source)) {
        struct diag *message = arena_new(arena, struct diag);
        diag_fail(message, STATUS_INVALID, SQLSTATE_SUCCESS,
                  "text-search query doesn't contain lexemes: \"%.*s\"", (int)source->text.size,
                  (const char *)source->text.data);
        cx->session_hooks->notice(cx, "NOTICE", message);
    }
}

enum status
value_read(struct sql_context *cx, const struct value_source *source, struct arena *arena,
           struct value *value_out, struct diag *diag)
{
    const struct type *type = source->type;
    TRY(type_as_present(cx, &type));
    if (has_named_elements(type)) {
        *value_out = (struct value){0};
        return array_read_with(type, source->text, read_element, cx, arena, &value_out->bytes,
                               diag);
    }
    if (type_is_row(type)) {
        const struct styled_text row = {.type = type, .text = source->text};
        *value_out = (struct value){0};
        return record_read_with(&row, read_field, cx, arena, &value_out->bytes, diag);
    }
    if (type_without_domain(type) == TYPE_ACLITEM && hooks_of(cx)->role_id != NULL &&
        cx->txn != NULL) {
        struct sql_context reader = *cx;
        reader.arena = arena;
        reader.diag = diag;
        *value_out = (struct value){0};
        return acl_item_from_text(&reader, number_text_trim(source->text), &value_out->bytes);
    }
    struct slice name = type_is_named(type) ? number_text_trim(source->text) : source->text;
    bool is_dash = name.size == 1 && name.data[0] == '-';
    if (!type_is_named(type) || is_number(name) || is_dash) {
        struct text_style style = {0};
        if (cx != NULL && cx->style != NULL) {
            style = *cx->style;
            style.now_was_read = &cx->now_was_read;
            style.was_read = &cx->style_was_read;
            style.now_us = cx->txn_start_us;
        }
        style.encoding = cx != NULL ? cx->encoding : DATABASE_UTF8;
        const struct styled_text styled = {type, source->typmod, name, &style};
        note_empty_query(cx, source, arena);
        return value_from_styled_text(&styled, arena, value_out, diag);
    }
    const struct func_catalog_hooks *hooks = hooks_of(cx);
    value_out->is_null = false;
    if (type->ops->names == NAMES_TYPE) {
        return read_type_name(cx, type, without_modifiers(name, arena), value_out, diag);
    }
    if (type->ops->names == NAMES_FUNCTION) {
        return proc_by_name(cx, name, &value_out->u32, diag);
    }
    if (type->ops->names == NAMES_SIGNATURE) {
        return proc_by_signature(cx, name, arena, &value_out->u32, diag);
    }
    if (type->ops->names == NAMES_OPERATOR) {
        return operator_by_signature(cx, name, arena, &value_out->u32, diag);
    }
    enum status (*find)(struct sql_context *, struct slice, uint32_t *) =
        type->ops->names == NAMES_ROLE         ? hooks->role_by_name
        : type->ops->names == NAMES_DICTIONARY ? hooks->dictionary_by_name
                                               : hooks->schema_by_name;
    if (hooks->relation_by_name == NULL || find == NULL) {
        return diag_fail(diag, STATUS_UNSUPPORTED, SQLSTATE_FEATURE_NOT_SUPPORTED,
                         "names as %s are not supported here", type->sql_name);
    }
    struct diag *diag_before = cx->diag;
    cx->diag = diag;
    enum status status = type->ops->names == NAMES_RELATION
                             ? hooks->relation_by_name(cx, name, false, &value_out->u32)
                             : find(cx, name, &value_out->u32);
    cx->diag = diag_before;
    return status;
}

static enum status
convert_one(struct sql_context *cx, const struct type *from, const struct value_source *to,
            struct arena *arena, struct value *value, struct diag *diag)
{
    struct buf text = BUF_EMPTY;
    enum status status = value_show(cx, from, value, &text);
    if (status == STATUS_OK && waiter_pass(text.size)) {
        status = waiter_report_work(diag);
    }
    if (status == STATUS_OK) { /* the value may borrow the copy */
        const struct value_source source = {to->type, to->typmod,
                                            arena_copy(arena, buf_slice(&text))};
        status = value_read(cx, &source, arena, value, diag);
    }
    buf_deinit(&text);
    return status;
}

/* By the cast's function, which works on vectors: of one row. */
static enum status
call_cast(struct sql_context *cx, const struct func *func, const struct type *from,
          const struct value_source *to, struct arena *arena, struct value *value,
          struct diag *diag)
{
    struct vector arg, result;
    struct func_call call = {.cx = cx,
                             .arena = arena,
                             .diag = diag,
                             .result_type = to->type,
                             .arg_count = 1,
                             .typmod = to->typmod,
                             .state_arena = arena};
    vector_set_constant(&arg, from, value, arena);
    vector_init(&result, to->type, 1, arena);
    TRY(func_run(func, &call, &arg, 1, &result));
    vector_get(&result, 0, value);
    return STATUS_OK;
}

enum status
value_convert(struct sql_context *cx, const struct type *from, const struct value_source *to,
              struct arena *arena, struct value *value, struct diag *diag)
{
    if (from->category != 'A' || !type_is_array(to->type)) {
        return convert_one(cx, from, to, arena, value, diag);
    }
    const struct value_source element = {.type = to->type->element_type, .typmod = to->typmod};
    struct array array = array_open(from, value->bytes);
    struct cast cast = cast_find(array.element, element.type, CAST_EXPLICIT);
    struct array_builder builder;
    struct value one;
    enum status status = STATUS_OK;
    array_begin(&builder, element.type);
    while (status == STATUS_OK && array_next(&array, &one)) {
        if (!one.is_null) {
            status = cast.method == CAST_FUNC
                         ? call_cast(cx, cast.func, array.element, &element, arena, &one, diag)
                         : convert_one(cx, array.element, &element, arena, &one, diag);
        }
        if (status == STATUS_OK) {
            array_add(&builder, &one);
        }
    }
    if (status != STATUS_OK) {
        array_abandon(&builder);
        return status;
    }
    value->bytes = array_finish_shaped(&builder, &array.shape, arena);
    return STATUS_OK;
}
