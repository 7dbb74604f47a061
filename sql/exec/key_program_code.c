/* key_program_code.c: compiled expressions as bytes (docs/format/key_program.md). Functions are
 * found again by their number, name and types, for some of them share a number.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/codec.h"
#include "sql/exec/key_program_internal.h"
#include "sql/extensions/extension.h"
#include "sql/func/key_step.h"

_Static_assert(EXPR_ARRAY == 30 && CAST_DOMAIN == 4, "these numbers are stored");

/* Enums have numbers that only the catalog knows. To compare their values none is needed. */
enum {
    TYPE_NONE_HERE,
    TYPE_BUILT_IN,
    TYPE_ENUM_HERE,
    TYPE_MEMBER,
    TYPE_MEMBER_ARRAY,
    TYPE_COMPOSITE,
    TYPE_COMPOSITE_ARRAY,
    TYPE_OF_FIELD
};
enum { FUNC_NONE_HERE, FUNC_BUILT_IN, FUNC_MEMBER, FUNC_STEP };

static const struct enum_labels no_labels;
static _Atomic(const struct enum_labels *) no_labels_pointer = &no_labels;
static const struct type some_enum = {.name = "enum",
                                      .sql_name = "enum",
                                      .physical = PHYSICAL_I64,
                                      .order = ORDER_I64,
                                      .column_kind = COLUMN_INT8,
                                      .length = 4,
                                      .category = 'E',
                                      .acts_as = TYPE_ANYENUM,
                                      .labels = &no_labels_pointer};

/* ---- writing ---- */
static bool write_type(const struct type *type, struct buf *out);

static bool
write_composite(const struct type *type, struct buf *out)
{
    bool good = type->depth <= TYPE_DEPTH_MAX;
    buf_u32(out, type->oid);
    buf_u16(out, (uint16_t)type->dropped_count);
    buf_u16(out, (uint16_t)type->field_count);
    for (unsigned i = 0; good && i < type->field_count; i++) {
        buf_u16(out, type->fields[i].attribute_no);
        buf_bytes(out, slice_from_text(type->fields[i].name));
        if (type_by_oid(type->fields[i].type->oid) == NULL ||
            type->fields[i].type->base != NULL) {
            buf_u8(out, TYPE_OF_FIELD); /* a value has this oid in front of the field */
            buf_u32(out, type->fields[i].type->oid);
        }
        good = out->size <= KEY_PROGRAM_BYTES_MAX && write_type(type->fields[i].type, out);
    }
    return good;
}

static bool
write_type(const struct type *type, struct buf *out)
{
    type = type_without_domain(type);
    if (type != NULL && type_is_array(type) && type->element_type->labels != NULL) {
        type = TYPE_INT8_ARRAY; /* it has the same bytes and order */
    }
    if (type != NULL && type_named(type)->extras != NULL) {
        buf_u8(out, type_is_array(type) ? TYPE_MEMBER_ARRAY : TYPE_MEMBER);
        buf_bytes(out, slice_from_text(type_stored_model(type_named(type))->name));
        return true;
    }
    if (type != NULL && type_is_composite(type_named(type))) {
        buf_u8(out, type_is_array(type) ? TYPE_COMPOSITE_ARRAY : TYPE_COMPOSITE);
        return write_composite(type_named(type), out);
    }
    bool is_built_in = type != NULL && type_by_oid(type->oid) == type;
    bool is_enum = type != NULL && !is_built_in && type->labels != NULL;
    buf_u8(out, is_built_in ? TYPE_BUILT_IN : is_enum ? TYPE_ENUM_HERE : TYPE_NONE_HERE);
    if (is_built_in) {
        buf_u32(out, type->oid);
    }
    return type == NULL || is_built_in || is_enum;
}

static bool
write_func(const struct func *func, struct buf *out)
{
    buf_u8(out, func == NULL           ? FUNC_NONE_HERE
                : func == &key_step    ? FUNC_STEP
                : func->origin != NULL ? FUNC_MEMBER
                                       : FUNC_BUILT_IN);
    if (func == NULL || func == &key_step) {
        return true;
    }
    if (func->origin != NULL) {
        buf_bytes(out, slice_from_text(func->origin->extension));
        buf_bytes(out, slice_from_text(func->origin->symbol));
    } else {
        buf_u32(out, func->oid);
        buf_bytes(out, slice_from_text(func->name));
    }
    buf_u8(out, (uint8_t)func->arg_count);
    bool good = write_type(func->result, out);
    for (unsigned i = 0; i < func->arg_count; i++) {
        good = write_type(func->args[i], out) && good;
    }
    return good;
}

static bool
write_constant(const struct px *px, struct buf *out)
{
    uint8_t fixed[16];
    struct column_value value = {.is_null = px->constant.is_null};
    buf_u8(out, value.is_null);
    if (value.is_null) {
        return true;
    }
    if (px->type == NULL || px->type->column_kind == 0) {
        return false;
    }
    value_to_column(px->type, &px->constant, fixed, &value);
    buf_bytes(out, value.bytes);
    return true;
}

static bool
write_px(const struct px *px, unsigned depth, struct buf *out)
{
    if (px->subplan != NULL || px->kind == EXPR_PARAM || depth > KEY_PROGRAM_DEPTH_MAX) {
        return false;
    }
    buf_u8(out, (uint8_t)px->kind);
    bool good = write_type(px->type, out);
    buf_u32(out, (uint32_t)px->typmod);
    buf_u8(out, (uint8_t)((px->cast_explicit ? 1 : 0) | (px->negated ? 2 : 0) |
                          (px->is_ascii ? 4 : 0)));
    if (px->kind == EXPR_CONST) {
        return write_constant(px, out) && good;
    }
    if (px->kind == EXPR_COLUMN) {
        buf_u16(out, (uint16_t)px->no);
        return good;
    }
    good = write_func(px->func, out) && good;
    buf_u8(out, (uint8_t)px->cast.method);
    good = write_func(px->cast.func, out) && good;
    buf_u16(out, (uint16_t)px->arg_count);
    for (unsigned i = 0; good && i < px->arg_count; i++) {
        good = write_px(px->args[i], depth + 1, out);
    }
    return good;
}

bool
key_program__encode(const struct key_program_parts *parts, struct buf *out)
{
    bool good = true;
    key_basis_write(&parts->basis, out);
    buf_u8(out, (uint8_t)parts->read_count);
    for (unsigned i = 0; i < parts->read_count; i++) {
        good = write_type(parts->read_types[i], out) && good;
    }
    buf_u8(out, (uint8_t)parts->expr_count);
    for (unsigned i = 0; good && i < parts->expr_count; i++) {
        good = write_px(parts->exprs[i], 0, out);
    }
    buf_u8(out, parts->condition != NULL);
    good = good && (parts->condition == NULL || write_px(parts->condition, 0, out));
    if (parts->encoding != DATABASE_UTF8) {
        buf_u8(out, (uint8_t)parts->encoding);
    }
    return good;
}

/* ---- reading ---- */
/* A type that the program describes, and the array of it. */
struct own_type {
    struct own_type *next;
    struct type both[2];
};

struct reading {
    struct own_type *types;
    unsigned type_depth;
    struct reader in;
    struct arena *arena;
    struct key_program_parts *parts;
    bool failed;
};

static const char *
read_name(struct reading *r)
{
    struct slice name = read_bytes(&r->in);
    return arena_strndup(r->arena, name.data, name.size);
}

/* Functions of rows compare types by their addresses, so each is made once. */
static const struct type *
own_type(struct reading *r, const struct type_description *of, bool is_array)
{
    struct own_type *one = r->types;
    while (one != NULL &&
           (one->both[0].oid != of->oid || strcmp(one->both[0].name, of->name) != 0)) {
        one = one->next;
    }
    if (one == NULL) {
        one = arena_new(r->arena, struct own_type);
        (of->model != NULL ? type_make_from_model : type_make_composite)(of, &one->both[0],
                                                                         &one->both[1]);
        one->next = r->types;
        r->types = one;
    }
    return &one->both[is_array];
}

static struct type_description
named(const char *name)
{
    return (struct type_description){
        .name = name, .sql_name = name, .array_name = name, .array_sql_name = name};
}

static const struct type *
read_member_type(struct reading *r, bool is_array)
{
    struct type_description of = named(read_name(r));
    of.model = extension_model(of.name);
    r->failed = r->failed || of.model == NULL;
    return r->failed ? NULL : own_type(r, &of, is_array);
}

static const struct type *read_type(struct reading *r);

static const struct type *
read_composite(struct reading *r, bool is_array)
{
    struct type_description of = named("record");
    of.oid = read_u32(&r->in);
    of.dropped_count = read_u16(&r->in);
    of.field_count = read_u16(&r->in);
    struct type_field *fields = arena_array(r->arena, struct type_field, of.field_count + 1);
    r->failed |= ++r->type_depth > TYPE_DEPTH_MAX;
    for (unsigned i = 0; i < of.field_count && !r->failed; i++) {
        fields[i].attribute_no = read_u16(&r->in);
        fields[i].name = read_name(r);
        struct reader ahead = r->in;
        if (read_u8(&ahead) == TYPE_OF_FIELD) {
            fields[i].declared_oid = read_u32(&ahead);
            r->in = ahead;
        }
        fields[i].type = read_type(r);
        fields[i].typmod = -1;
        r->failed = r->failed || fields[i].type == NULL;
    }
    r->type_depth--;
    of.fields = fields;
    return r->failed ? NULL : own_type(r, &of, is_array);
}

static const struct type *
read_type(struct reading *r)
{
    unsigned form = read_u8(&r->in);
    switch (form) {
    case TYPE_MEMBER:
    case TYPE_MEMBER_ARRAY:
        return read_member_type(r, form == TYPE_MEMBER_ARRAY);
    case TYPE_COMPOSITE:
    case TYPE_COMPOSITE_ARRAY:
        return read_composite(r, form == TYPE_COMPOSITE_ARRAY);
    case TYPE_NONE_HERE:
        return NULL;
    case TYPE_ENUM_HERE:
        return &some_enum;
    case TYPE_BUILT_IN: {
        const struct type *type = type_by_oid(read_u32(&r->in));
        r->failed = r->failed || type == NULL;
        return type;
    }
    default:
        r->failed = true;
        return NULL;
    }
}

static bool
is_same_func(const struct func *a, const struct func *b)
{
    bool same = a->oid == b->oid && strcmp(a->name, b->name) == 0 && a->result == b->result &&
                a->arg_count == b->arg_count;
    for (unsigned i = 0; same && i < a->arg_count; i++) {
        same = a->args[i] == b->args[i];
    }
    return same;
}

static const struct func *
find_func(const struct func *wanted)
{
    unsigned count;
    const struct func *funcs = func_table(&count);
    for (unsigned i = 0; i < count; i++) {
        if (is_same_func(&funcs[i], wanted)) {
            return &funcs[i];
        }
    }
    const struct operator_entry *operators = operator_table(&count);
    for (unsigned i = 0; i < count; i++) {
        if (is_same_func(&operators[i].func, wanted)) {
            return &operators[i].func;
        }
    }
    const struct cast_entry *casts = cast_table(&count);
    for (unsigned i = 0; i < count; i++) {
        if (casts[i].method == CAST_FUNC && is_same_func(&casts[i].func, wanted)) {
            return &casts[i].func;
        }
    }
    return NULL;
}

static const struct func *
find_member(struct reading *r, const char *extension, const struct func *wanted)
{
    const struct extension_function *code = extension_function(extension, wanted->name);
    if (code == NULL) {
        return NULL;
    }
    struct func *func = arena_new(r->arena, struct func);
    struct func_origin *origin = arena_new(r->arena, struct func_origin);
    *origin = (struct func_origin){.extension = extension, .symbol = wanted->name};
    *func = *wanted;
    func->origin = origin; /* func_run() tells by it whether the function sees bytes */
    func->strict = !code->takes_nulls;
    func->run = code->batch;
    return func;
}

static const struct func *
read_func(struct reading *r)
{
    unsigned form = read_u8(&r->in);
    if (form == FUNC_NONE_HERE || form == FUNC_STEP) {
        return form == FUNC_STEP ? &key_step : NULL;
    }
    const struct type **args =
        arena_array(r->arena, const struct type *, FUNC_ARGS_DECLARED_MAX);
    const char *extension = form == FUNC_MEMBER ? read_name(r) : NULL;
    struct func wanted = {.oid = extension == NULL ? read_u32(&r->in) : 0, .args = args};
    wanted.name = read_name(r);
    wanted.arg_count = read_u8(&r->in);
    if (wanted.arg_count > FUNC_ARGS_DECLARED_MAX) {
        r->failed = true;
        return NULL;
    }
    wanted.result = read_type(r);
    for (unsigned i = 0; i < wanted.arg_count; i++) {
        args[i] = read_type(r);
    }
    const struct func *func = r->failed || r->in.failed ? NULL
                              : extension != NULL       ? find_member(r, extension, &wanted)
                                                        : find_func(&wanted);
    r->failed = r->failed || func == NULL || func->run == NULL;
    return func;
}

static void
read_constant(struct reading *r, struct px *px)
{
    px->constant.is_null = read_u8(&r->in) != 0;
    if (px->constant.is_null) {
        return;
    }
    struct slice bytes = read_bytes(&r->in);
    bool known = px->type != NULL && px->type->column_kind != 0;
    unsigned fixed = known ? column_kind_size(px->type->column_kind) : 0;
    if (!known || r->in.failed || (fixed != 0 && bytes.size != fixed)) {
        r->failed = true;
        return;
    }
    struct column_value value = {.bytes = arena_copy(r->arena, bytes)};
    value_from_column(px->type, &value, &px->constant);
}

/* Is it an operation that the evaluation can run as it stands? */
static bool
is_sound(const struct px *px)
{
    switch (px->kind) {
    case EXPR_FUNC:
        return px->func != NULL;
    case EXPR_CAST:
        return px->arg_count == 1 && px->type != NULL && px->args[0]->type != NULL &&
               px->cast.method != CAST_NONE && px->cast.method <= CAST_TEXT &&
               (px->cast.method == CAST_FUNC) == (px->cast.func != NULL);
    case EXPR_DISTINCT:
    case EXPR_NULLIF:
    case EXPR_ANY_ARRAY:
        return px->func != NULL && px->arg_count == 2;
    case EXPR_IN_LIST:
        return px->func != NULL && px->arg_count >= 2;
    case EXPR_NOT:
    case EXPR_IS_NULL:
    case EXPR_IS_NOT_NULL:
    case EXPR_IS_TRUE:
    case EXPR_IS_NOT_TRUE:
    case EXPR_IS_FALSE:
    case EXPR_IS_NOT_FALSE:
        return px->arg_count == 1;
    case EXPR_CASE:
        return px->arg_count % 2 == 1;
    case EXPR_AND:
    case EXPR_OR:
    case EXPR_COALESCE:
    case EXPR_GREATEST:
    case EXPR_LEAST:
        return px->arg_count > 0;
    case EXPR_ARRAY:
        return true;
    default:
        return false;
    }
}

static struct px *read_px(struct reading *r, unsigned depth);

static void
read_operation(struct reading *r, struct px *px, unsigned depth)
{
    px->func = read_func(r);
    px->cast.method = (enum cast_method)read_u8(&r->in);
    px->cast.func = read_func(r);
    px->arg_count = read_u16(&r->in);
    r->failed = r->failed || px->arg_count > (size_t)(r->in.end - r->in.next);
    if (r->failed) {
        px->arg_count = 0;
        return;
    }
    px->state_no = r->parts->state_count++;
    px->args = arena_array(r->arena, struct px *, MAX(px->arg_count, 1U));
    for (unsigned i = 0; i < px->arg_count && !r->failed; i++) {
        px->args[i] = read_px(r, depth + 1);
    }
    r->failed = r->failed || !is_sound(px);
    if (!r->failed && px->func == &key_step) {
        r->failed = px->kind != EXPR_FUNC || !key_program__read_step(r->arena, px);
    } else if (!r->failed) {
        px_note_slots(r->arena, px);
    }
}

static struct px *
read_px(struct reading *r, unsigned depth)
{
    struct px *px = arena_new(r->arena, struct px);
    px->kind = (enum expr_kind)read_u8(&r->in);
    px->type = read_type(r);
    px->typmod = (int32_t)read_u32(&r->in);
    px->physical = px->type == NULL ? PHYSICAL_BYTES : px->type->physical;
    unsigned flags = read_u8(&r->in);
    px->cast_explicit = (flags & 1U) != 0;
    px->negated = (flags & 2U) != 0;
    px->is_ascii = (flags & 4U) != 0;
    r->failed = r->failed || r->in.failed || depth > KEY_PROGRAM_DEPTH_MAX;
    if (r->failed) {
        return px;
    }
    if (px->kind == EXPR_CONST) {
        read_constant(r, px);
    } else if (px->kind == EXPR_COLUMN) {
        px->no = read_u16(&r->in);
        r->failed = r->failed || px->no >= r->parts->read_count;
        px->slot_count = 1;
        px->slots = arena_array(r->arena, unsigned, 1);
        px->slots[0] = px->no;
    } else {
        read_operation(r, px, depth);
    }
    return px;
}

bool
key_program__decode(struct slice bytes, struct arena *arena, struct key_program_parts *parts)
{
    struct reading r = {.in = reader_make(bytes), .arena = arena, .parts = parts};
    *parts = (struct key_program_parts){0};
    if (!key_basis_read(&r.in, arena, &parts->basis)) {
        return false;
    }
    parts->read_count = read_u8(&r.in);
    parts->read_types = arena_array(arena, const struct type *, MAX(parts->read_count, 1U));
    for (unsigned i = 0; i < parts->read_count; i++) {
        parts->read_types[i] = read_type(&r);
        r.failed = r.failed || parts->read_types[i] == NULL;
    }
    parts->expr_count = read_u8(&r.in);
    parts->exprs = arena_array(arena, struct px *, MAX(parts->expr_count, 1U));
    for (unsigned i = 0; i < parts->expr_count && !r.failed; i++) {
        parts->exprs[i] = read_px(&r, 0);
    }
    if (read_u8(&r.in) != 0 && !r.failed) {
        parts->condition = read_px(&r, 0);
    }
    if (!r.failed && !r.in.failed && reader_left(&r.in) > 0) {
        parts->encoding = (enum database_encoding)read_u8(&r.in);
        r.failed = parts->encoding != DATABASE_LATIN1 && parts->encoding != DATABASE_SQL_ASCII;
    }
    return !r.failed && reader_done(&r.in) && parts->expr_count <= INDEX_COLUMNS_MAX;
}
