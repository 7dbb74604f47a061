/* base_type.c: see base_type.h. SPDX-License-Identifier: Apache-2.0 */
#include "sql/func/base_type.h"
#include "base/errors.h"
#include "sql/func/builtin_proc.h"
#include "sql/func/value_text.h"

#define PSEUDO_TYPE(...)

enum {
#define TYPE(id, ...) MODEL_##id,
#include "sql/types/types.def"
#undef TYPE
    MODEL_SHELL
};

static const struct type *const originals[] = {
#define TYPE(id, ...) TYPE_##id,
#include "sql/types/types.def"
#undef TYPE
};

static const struct type_ops base_ops, shell_ops;
static const struct type_extras no_extras;

static const struct type models[] = {
#define TYPE(id, oid, name_, sql_name_, physical_, order_, kind, length_, align_, storage_,    \
             ...)                                                                              \
    {.name = BASE_TYPE_PREFIX name_,                                                           \
     .sql_name = (sql_name_),                                                                  \
     .physical = PHYSICAL_##physical_,                                                         \
     .order = ORDER_##order_,                                                                  \
     .column_kind = (kind),                                                                    \
     .length = (length_),                                                                      \
     .align = (align_),                                                                        \
     .storage = (storage_),                                                                    \
     .category = 'U',                                                                          \
     .acts_as = &models[MODEL_##id],                                                           \
     .ops = &base_ops,                                                                         \
     .extras = &no_extras},
#include "sql/types/types.def"
#undef TYPE
    {.name = "shell",
     .physical = PHYSICAL_BYTES,
     .order = ORDER_BYTES,
     .length = 4,
     .align = 'i',
     .storage = 'p',
     .category = 'P',
     .acts_as = &models[MODEL_SHELL],
     .ops = &shell_ops,
     .io = {2398, 2399},
     .extras = &no_extras},
};

static const struct type *
original_of(const struct type *type)
{
    return originals[type->acts_as - models];
}

static enum status
base_read(const struct styled_text *source, struct arena *arena, struct value *out,
          struct diag *diag)
{
    struct styled_text as_original = *source;
    as_original.type = original_of(source->type);
    return value_from_styled_text(&as_original, arena, out, diag);
}

static void
base_show(const struct type *type, const struct value *value, const struct text_style *style,
          struct buf *out)
{
    value_to_styled_text(original_of(type), value, style, out);
}

static int
base_compare(const struct type *type, const struct value *a, const struct value *b)
{
    return original_of(type)->ops->compare(original_of(type), a, b);
}

static uint64_t
base_hash(const struct type *type, const struct value *value)
{
    return original_of(type)->ops->hash(original_of(type), value);
}

static enum status
base_receive(const struct type *type, int32_t typmod, struct slice bytes, struct arena *arena,
             struct value *out, struct diag *diag)
{
    UNUSED(typmod);
    UNUSED(bytes);
    UNUSED(arena);
    UNUSED(out);
    return diag_fail(diag, STATUS_INVALID, SQLSTATE_UNDEFINED_FUNCTION,
                     "no binary input function available for type %s", type->sql_name);
}

static enum status
base_send(const struct type *type, const struct value *value, struct buf *out,
          struct diag *diag)
{
    UNUSED(value);
    UNUSED(out);
    return diag_fail(diag, STATUS_INVALID, SQLSTATE_UNDEFINED_FUNCTION,
                     "no binary output function available for type %s", type->sql_name);
}

static enum status
shell_read(const struct styled_text *source, struct arena *arena, struct value *out,
           struct diag *diag)
{
    UNUSED(arena);
    UNUSED(out);
    return diag_fail(diag, STATUS_INVALID, SQLSTATE_UNDEFINED_OBJECT, "type %s is only a shell",
                     source->type->sql_name);
}

static const struct type_ops base_ops = {.read = base_read,
                                         .show = base_show,
                                         .receive = base_receive,
                                         .send = base_send,
                                         .compare = base_compare,
                                         .hash = base_hash};
/* A shell has no value that could be shown. */
static const struct type_ops shell_ops = {
    .read = shell_read, .receive = base_receive, .send = base_send};

const struct type *
base_type_shell(void)
{
    return &models[MODEL_SHELL];
}

const struct type *
base_type_by_name(const char *name)
{
    for (size_t i = 0; i < ARRAY_SIZE(models); i++) {
        if (strcmp(models[i].name, name) == 0) {
            return &models[i];
        }
    }
    return NULL;
}

/* Types whose texts need the catalog cannot lend their functions. */
const struct type *
base_type_by_function(enum base_function role, const char *name)
{
    for (size_t i = 0; i < ARRAY_SIZE(originals); i++) {
        const struct type *original = originals[i];
        struct builtin_proc proc;
        if (!type_is_named(original) && original != TYPE_ACLITEM && original->category != 'R' &&
            builtin_proc_find(original->io[role], &proc) && strcmp(proc.func.name, name) == 0) {
            return &models[i];
        }
    }
    return NULL;
}

bool
type_is_user_base(const struct type *type)
{
    return type->extras == &no_extras && type->base == NULL && !type_is_array(type);
}

static const struct type *
stored_as(const struct type *type)
{
    return type_is_user_base(type) && !type_is_shell(type) ? original_of(type) : type;
}

static bool
is_string(const struct type *type)
{
    return type == TYPE_TEXT || type == TYPE_VARCHAR || type == TYPE_BPCHAR;
}

static bool
are_both_of(const struct type *a, const struct type *b, const struct type *one,
            const struct type *other)
{
    return (a == one || a == other) && (b == one || b == other);
}

enum cast_method
binary_cast_method(const struct type *from, const struct type *to)
{
    const struct type *source = stored_as(from), *target = stored_as(to);
    if (source == target || are_both_of(source, target, TYPE_INT4, TYPE_OID) ||
        are_both_of(source, target, TYPE_INT8, TYPE_MONEY)) {
        return CAST_RELABEL;
    }
    /* The functions of json rely on valid texts. Plans must not compare relabeled values of
     * `character`, whose trailing spaces do not count. */
    if ((is_string(source) && target == TYPE_JSON) ||
        (source == TYPE_BPCHAR && is_string(target))) {
        return CAST_TEXT;
    }
    const bool is_text = source == TYPE_TEXT || source == TYPE_VARCHAR || source == TYPE_JSON;
    return is_text && (is_string(target) || target == TYPE_BYTEA) ? CAST_RELABEL : CAST_NONE;
}
