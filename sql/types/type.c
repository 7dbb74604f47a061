/* type.c: the built-in types, and their names. See type.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/errors.h"
#include "sql/types/type_internal.h"
#include <assert.h>
#include <strings.h>

#define TYPE(id_, oid_, name_, sql_, physical_, order_, kind_, length_, align_, storage_,      \
             category_, preferred_, class_, acts_, element_, ops_, in_, out_, receive_, send_, \
             array_)                                                                           \
    const struct type TYPE_##id_[1] = {{.oid = (oid_),                                         \
                                        .name = name_,                                         \
                                        .sql_name = sql_,                                      \
                                        .physical = PHYSICAL_##physical_,                      \
                                        .order = ORDER_##order_,                               \
                                        .column_kind = (kind_),                                \
                                        .length = (length_),                                   \
                                        .align = (align_),                                     \
                                        .storage = (storage_),                                 \
                                        .category = (category_),                               \
                                        .preferred = (preferred_),                             \
                                        .operator_class = (class_),                            \
                                        .acts_as = TYPE_##acts_,                               \
                                        .array_type = TYPE_##id_##_ARRAY,                      \
                                        .element_type = TYPE_##element_,                       \
                                        .ops = &ops_,                                          \
                                        .io = {(in_), (out_), (receive_), (send_)}}};          \
    const struct type TYPE_##id_##_ARRAY[1] = {                                                \
        {.oid = (array_),                                                                      \
         .name = "_" name_,                                                                    \
         .sql_name = sql_ "[]",                                                                \
         .physical = PHYSICAL_BYTES,                                                           \
         .order = ORDER_OWN,                                                                   \
         .column_kind = (kind_) == 0 ? 0 : COLUMN_ARRAY,                                       \
         .length = -1,                                                                         \
         .align = (align_) == 'd' ? 'd' : 'i',                                                 \
         .storage = 'x',                                                                       \
         .category = 'A',                                                                      \
         .operator_class = 10000,                                                              \
         .acts_as = TYPE_ANYARRAY,                                                             \
         .element_type = TYPE_##id_,                                                           \
         .ops = &type_array_ops,                                                               \
         .io = {750, 751, 2400, 2401}}};
#define PSEUDO_TYPE(id_, oid_, name_, sql_, order_, length_, category_, acts_, ops_, in_,      \
                    out_, receive_, send_)                                                     \
    const struct type TYPE_##id_[1] = {{.oid = (oid_),                                         \
                                        .name = name_,                                         \
                                        .sql_name = sql_,                                      \
                                        .physical = PHYSICAL_BYTES,                            \
                                        .order = ORDER_##order_,                               \
                                        .length = (length_),                                   \
                                        .align = (length_) == -1   ? 'd'                       \
                                                 : (length_) == -2 ? 'c'                       \
                                                                   : 'i',                      \
                                        .storage = (length_) == -1 ? 'x' : 'p',                \
                                        .category = (category_),                               \
                                        .acts_as = TYPE_##acts_,                               \
                                        .ops = &ops_,                                          \
                                        .io = {(in_), (out_), (receive_), (send_)}}};
#include "sql/types/types.def"
#undef TYPE
#undef PSEUDO_TYPE

#define TYPE(id, ...) TYPE_##id, TYPE_##id##_ARRAY,
#define PSEUDO_TYPE(id, ...) TYPE_##id,
static const struct type *const types[] = {
#include "sql/types/types.def"
};
#undef TYPE
#undef PSEUDO_TYPE

/* Position in types[] plus 1, by oid. */
#define TYPE(id, ...) POSITION_##id, POSITION_##id##_ARRAY,
#define PSEUDO_TYPE(id, ...) POSITION_##id,
enum position {
#include "sql/types/types.def"
};
#undef TYPE
#undef PSEUDO_TYPE
#define TYPE(id, oid, name, sql, physical, order, kind, length, align, storage, category,      \
             preferred, class, acts, element, ops, in, out, receive, send, array)              \
    [oid] = POSITION_##id + 1, [array] = POSITION_##id##_ARRAY + 1,
#define PSEUDO_TYPE(id, oid, ...) [oid] = POSITION_##id + 1,
static const uint8_t positions[] = {
#include "sql/types/types.def"
};
#undef TYPE
#undef PSEUDO_TYPE
static_assert(ARRAY_SIZE(types) < 255, "a position has one byte");

/* Spellings that are neither a typname nor a sql_name of the table. */
static const struct {
    const char *spelling;
    const struct type *type;
} spellings[] = {
    {"int", TYPE_INT4},       {"decimal", TYPE_NUMERIC},      {"dec", TYPE_NUMERIC},
    {"float", TYPE_FLOAT8},   {"char varying", TYPE_VARCHAR}, {"serial", TYPE_INT4},
    {"bigserial", TYPE_INT8}, {"smallserial", TYPE_INT2},     {"serial4", TYPE_INT4},
    {"serial8", TYPE_INT8},
};

const struct type *
type_by_oid(uint32_t oid)
{
    unsigned position = oid < ARRAY_SIZE(positions) ? positions[oid] : 0;
    return position != 0 ? types[position - 1] : NULL;
}

static bool
is_name(const char *known, const char *name, size_t size)
{
    return strlen(known) == size && strncasecmp(known, name, size) == 0;
}

static const struct type *
find_exact(const char *name, size_t size)
{
    for (unsigned i = 0; i < ARRAY_SIZE(types); i++) {
        if (is_name(types[i]->name, name, size)) {
            return types[i];
        }
    }
    for (unsigned i = 0; i < ARRAY_SIZE(types); i++) {
        if (is_name(types[i]->sql_name, name, size)) {
            return types[i];
        }
    }
    for (unsigned i = 0; i < ARRAY_SIZE(spellings); i++) {
        if (is_name(spellings[i].spelling, name, size)) {
            return spellings[i].type;
        }
    }
    return NULL;
}

const struct type *
type_by_name(const char *name)
{
    if (strncmp(name, "pg_catalog.", 11) == 0) {
        name += 11;
    }
    size_t size = strlen(name);
    const struct type *type = find_exact(name, size);
    if (type == NULL && size > 2 && memcmp(name + size - 2, "[]", 2) == 0) {
        type = find_exact(name, size - 2);
        type = type != NULL ? type->array_type : NULL;
    }
    return type;
}

unsigned
physical_size(enum physical physical)
{
    static const uint8_t sizes[] = {
        [PHYSICAL_BOOL] = 1, [PHYSICAL_I16] = 2,   [PHYSICAL_I32] = 4,
        [PHYSICAL_U32] = 4,  [PHYSICAL_I64] = 8,   [PHYSICAL_F32] = 4,
        [PHYSICAL_F64] = 8,  [PHYSICAL_WIDE] = 16, [PHYSICAL_BYTES] = sizeof(struct slice),
    };
    ASSERT((unsigned)physical < ARRAY_SIZE(sizes));
    return sizes[physical];
}

const struct type *const *
type_table(unsigned *count_out)
{
    *count_out = ARRAY_SIZE(types);
    return types;
}

uint32_t
type_collation(const struct type *type)
{
    const struct type *of = type_is_array(type) ? type->element_type : type;
    if (type->collation != 0 || of->collation != 0) {
        return type->collation != 0 ? type->collation : of->collation;
    }
    return of->category != 'S' ? 0U : of == TYPE_NAME ? 950U : 100U;
}

bool
type_is_array(const struct type *type)
{
    return type->ops == &type_array_ops;
}

void
type_format(const struct type *type, int32_t typmod, struct buf *out)
{
    if (type == NULL) {
        buf_append_text(out, "-");
    } else if (type->base != NULL) {
        buf_append_text(out, type->sql_name);
    } else if (type_is_array(type)) {
        type_format(type->element_type, typmod, out);
        buf_append_text(out, "[]");
    } else if (type->ops->format != NULL) {
        type->ops->format(type, typmod, out);
    } else {
        buf_append_text(out, type->sql_name);
    }
}

enum status
type_read_typmod(const struct type *type, const int32_t *modifiers, unsigned count,
                 int32_t *typmod_out, struct diag *diag)
{
    *typmod_out = -1;
    const struct type *of = type_named(type);
    if (of->ops->read_typmod == NULL || of->base != NULL) {
        return diag_fail(diag, STATUS_INVALID, SQLSTATE_SYNTAX_ERROR,
                         "type modifier is not allowed for type \"%s\"", type->name);
    }
    return of->ops->read_typmod(modifiers, count, typmod_out, diag);
}
