/* table.c: the tables of functions, operators and casts, and plain look-ups in them.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/func/func.h"
#include "sql/func/func_internal.h"
#include "sql/func/implement.h"

#include <wchar.h>

#define OPERATOR(oid_, sign_, proc_, proc_name_, left_, right_, result_, strict_, run_)        \
    {.oid = oid_,                                                                              \
     .name = sign_,                                                                            \
     .func = {.oid = proc_,                                                                    \
              .name = proc_name_,                                                              \
              .result = TYPE_##result_,                                                        \
              .arg_count = 2,                                                                  \
              .args = FUNC_TYPES(TYPE_##left_, TYPE_##right_),                                 \
              .strict = strict_,                                                               \
              .run = run_}},
#define PREFIX_OPERATOR(oid_, sign_, proc_, proc_name_, right_, result_, strict_, run_)        \
    {.oid = oid_,                                                                              \
     .name = sign_,                                                                            \
     .func = {.oid = proc_,                                                                    \
              .name = proc_name_,                                                              \
              .result = TYPE_##result_,                                                        \
              .arg_count = 1,                                                                  \
              .args = FUNC_TYPES(TYPE_##right_),                                               \
              .strict = strict_,                                                               \
              .run = run_}},
static const struct operator_entry operators[] = {
#include "sql/func/operators.def"
};
#undef OPERATOR
#undef PREFIX_OPERATOR

/* The flags as the rows spell them. */
enum {
    NONE = 0,
    ANY_THREAD = FUNC_ANY_THREAD,
    WRITES = FUNC_WRITES,
    READS_SEQUENCE = FUNC_READS_SEQUENCE,
    ON_PRIMARY = FUNC_ON_PRIMARY,
    SETS_CONFIG = FUNC_SETS_CONFIG,
    UNORDERED = FUNC_UNORDERED,
    ANY_ROLE = FUNC_ANY_ROLE,
    REPEATS = FUNC_REPEATS,
    VALUE_LAST = FUNC_VALUE_LAST,
    UPPER_FIRST = FUNC_UPPER_FIRST,
};

#define FUNCTION_AS(variadic_, oid_, name_, result_, run_, volatility_, strict_, flags_,       \
                    arg_count_, ...)                                                           \
    {.oid = oid_,                                                                              \
     .name = name_,                                                                            \
     .result = TYPE_##result_,                                                                 \
     .arg_count = arg_count_,                                                                  \
     .args = FUNC_TYPES(__VA_ARGS__),                                                          \
     .strict = strict_,                                                                        \
     .variadic = variadic_,                                                                    \
     .volatility = VOLATILITY_##volatility_,                                                   \
     .flags = (flags_),                                                                        \
     .run = run_},
#define FUNCTION(...) FUNCTION_AS(false, __VA_ARGS__)
#define VARIADIC_FUNCTION(...) FUNCTION_AS(true, __VA_ARGS__)
static const struct func functions[] = {
#include "sql/func/functions.def"
};
#undef FUNCTION
#undef VARIADIC_FUNCTION

/* A search by name reads a byte for each row, and only the rows whose name is as long. */
#define FUNCTION(oid, name, ...) sizeof(name),
#define VARIADIC_FUNCTION FUNCTION
static const uint8_t function_name_sizes[] = {
#include "sql/func/functions.def"
};
#undef FUNCTION
#undef VARIADIC_FUNCTION

#define OPERATOR(oid, sign, proc, proc_name, ...) sizeof(proc_name),
#define PREFIX_OPERATOR OPERATOR
static const uint8_t operator_name_sizes[] = {
#include "sql/func/operators.def"
};
#undef OPERATOR
#undef PREFIX_OPERATOR

/* The first row from `no` on whose name is as long as `name`; else `count`. */
static unsigned
next_of_size(const uint8_t *sizes, unsigned count, unsigned no, const char *name)
{
    const uint8_t *found = memchr(sizes + no, (uint8_t)(strlen(name) + 1), count - no);
    return found == NULL ? count : (unsigned)(found - sizes);
}

unsigned
func__next_function_like(const char *name, unsigned no)
{
    return next_of_size(function_name_sizes, ARRAY_SIZE(functions), no, name);
}

unsigned
func__next_operator_like(const char *name, unsigned no)
{
    return next_of_size(operator_name_sizes, ARRAY_SIZE(operators), no, name);
}

/* A search by oid reads only these lists, with the C library's vector instructions. */
#define FUNCTION(oid, ...) oid,
#define VARIADIC_FUNCTION FUNCTION
static const wchar_t function_oids[] = {
#include "sql/func/functions.def"
};
#undef FUNCTION
#undef VARIADIC_FUNCTION

#define OPERATOR(oid, sign, proc, ...) proc,
#define PREFIX_OPERATOR OPERATOR
static const wchar_t operator_function_oids[] = {
#include "sql/func/operators.def"
};
#undef OPERATOR
#undef PREFIX_OPERATOR

const struct func *
func__of_operator_by_oid(uint32_t oid)
{
    const wchar_t *found = wmemchr(operator_function_oids, (wchar_t)oid, ARRAY_SIZE(operators));
    return oid == 0 || found == NULL ? NULL : &operators[found - operator_function_oids].func;
}

/* The router asks for each call, so the rows that may have flags have a list of their own. */
#define ROW_IF_IMMUTABLE(name, flags)
#define ROW_IF_STABLE(name, flags) {(name), (flags)},
#define ROW_IF_VOLATILE(name, flags) {(name), (flags)},
#define FUNCTION(oid, name, result, run, volatility, strict, flags, ...)                       \
    ROW_IF_##volatility(name, flags)
#define VARIADIC_FUNCTION FUNCTION
static const struct {
    const char *name;
    unsigned flags;
} flagged_rows[] = {
#include "sql/func/functions.def"
};
#undef FUNCTION
#undef VARIADIC_FUNCTION

bool
func_name_has_flag(const char *name, unsigned flags)
{
    for (size_t i = 0; i < ARRAY_SIZE(flagged_rows); i++) {
        if ((flagged_rows[i].flags & flags) != 0 && strcmp(flagged_rows[i].name, name) == 0) {
            return true;
        }
    }
    return false;
}

/* A function that acts on the server is volatile, so a new one is restricted by default. */
bool
func_is_restricted(const struct func *func)
{
    return func->volatility == VOLATILITY_VOLATILE && func->oid != 0 &&
           (func->flags & FUNC_ANY_ROLE) == 0;
}

#define CAST_AS(from_, to_, context_, oid_, name_, run_, volatility_)                          \
    {.from = TYPE_##from_,                                                                     \
     .to = TYPE_##to_,                                                                         \
     .context = CAST_##context_,                                                               \
     .method = CAST_FUNC,                                                                      \
     .func = {.oid = oid_,                                                                     \
              .name = name_,                                                                   \
              .result = TYPE_##to_,                                                            \
              .arg_count = 1,                                                                  \
              .args = FUNC_TYPES(TYPE_##from_),                                                \
              .strict = true,                                                                  \
              .volatility = VOLATILITY_##volatility_,                                          \
              .run = run_}},
#define CAST(from, to, context, oid, name, run)                                                \
    CAST_AS(from, to, context, oid, name, run, IMMUTABLE)
/* It looks into the catalog: the planner must not fold it. */
#define CAST_STABLE(from, to, context, oid, name, run)                                         \
    CAST_AS(from, to, context, oid, name, run, STABLE)
#define CAST_NO_FUNC(from_, to_, context_, method_)                                            \
    {.from = TYPE_##from_,                                                                     \
     .to = TYPE_##to_,                                                                         \
     .context = CAST_##context_,                                                               \
     .method = CAST_##method_},
static const struct cast_entry casts[] = {
#include "sql/func/casts.def"
};
#undef CAST
#undef CAST_STABLE
#undef CAST_NO_FUNC

const struct operator_entry *
operator_table(unsigned *count_out)
{
    *count_out = ARRAY_SIZE(operators);
    return operators;
}

const struct cast_entry *
cast_table(unsigned *count_out)
{
    *count_out = ARRAY_SIZE(casts);
    return casts;
}

const struct func *
func_table(unsigned *count_out)
{
    *count_out = ARRAY_SIZE(functions);
    return functions;
}

const struct func *
func_behind_syntax(const char *name)
{
    const struct func *func = functions;
    while (func->oid != 0 || strcmp(func->name, name) != 0) {
        func++;
        ASSERT(func < functions + ARRAY_SIZE(functions));
    }
    return func;
}

const struct func *
func_by_oid(uint32_t oid)
{
    const wchar_t *found = wmemchr(function_oids, (wchar_t)oid, ARRAY_SIZE(functions));
    return oid == 0 || found == NULL ? NULL : &functions[found - function_oids];
}

const char *
func_operator_sign(const struct func *func)
{
    if (func != NULL && func->origin != NULL) {
        return func->origin->sign;
    }
    uintptr_t begin = (uintptr_t)&operators[0],
              end = (uintptr_t)(operators + ARRAY_SIZE(operators));
    uintptr_t at = (uintptr_t)func;
    return at < begin || at >= end ? NULL : operators[(at - begin) / sizeof operators[0]].name;
}

const char *
func_operator_name(const struct func *func)
{
    const char *name = func_operator_sign(func);
    if (name == NULL) {
        return NULL;
    }
    static const char *const comparisons[] = {"=", "<", "<=", ">", ">="};
    for (unsigned i = 0; i < ARRAY_SIZE(comparisons); i++) {
        if (strcmp(name, comparisons[i]) == 0) {
            return name;
        }
    }
    return NULL;
}

const char *
func_comparison_name(const struct func *func)
{
    const char *sign = func_operator_sign(func);
    return sign != NULL && strcmp(sign, "<>") == 0 &&
                   func->run != point_ne /* which has a tolerance */
               ? sign
               : func_operator_name(func);
}

const struct func *
operator_func(const char *name, const struct type *left, const struct type *right)
{
    const struct type *a = left->acts_as, *b = right->acts_as;
    /* The comparisons of arrays take values of any type. */
    if (a == b && a->extras != NULL && a->operator_class != 0) {
        a = b = TYPE_ANYARRAY;
    }
    for (unsigned i = 0; i < ARRAY_SIZE(operators); i++) {
        const struct func *func = &operators[i].func;
        if (func->arg_count == 2 && func->args[0] == a && func->args[1] == b &&
            strcmp(operators[i].name, name) == 0) {
            return func;
        }
    }
    return NULL;
}

/* Arrays are cast element by element, which in text form is a cast through text. */
static struct cast
array_cast(const struct type *from, const struct type *to, enum cast_context context)
{
    struct cast element = cast_find(from->element_type, to->element_type, context);
    if (element.method == CAST_NONE) {
        return element;
    }
    bool same_bytes = element.method == CAST_RELABEL && to->element_type->base == NULL &&
                      from->element_type->column_kind == to->element_type->column_kind;
    return (struct cast){.method = same_bytes ? CAST_RELABEL : CAST_TEXT};
}

static const struct cast_entry *
find_entry(const struct cast_entry *list, unsigned count, const struct type *from,
           const struct type *to)
{
    for (unsigned i = 0; i < count; i++) {
        if (list[i].from == from && list[i].to == to) {
            return &list[i];
        }
    }
    return NULL;
}

static const struct cast_entry *
listed_cast(const struct type *from, const struct type *to)
{
    const struct type_extras *extras = from->extras != NULL ? from->extras : to->extras;
    return extras == NULL || to->base != NULL ? find_entry(casts, ARRAY_SIZE(casts), from, to)
                                              : find_entry(extras->casts, extras->cast_count,
                                                           type_model(from), type_model(to));
}

bool
cast_is_listed(const struct type *from, const struct type *to)
{
    return listed_cast(from, to) != NULL;
}

bool
cast_keeps_bytes(const struct type *from, const struct type *to)
{
    const struct cast_entry *entry = listed_cast(from, to);
    return entry != NULL && entry->method == CAST_RELABEL &&
           column_kind_size(from->column_kind) == column_kind_size(to->column_kind);
}

struct cast
cast_find(const struct type *from, const struct type *to, enum cast_context context)
{
    from = type_without_domain(from);
    if (from == to) {
        return (struct cast){.method = CAST_RELABEL};
    }
    const struct cast_entry *entry = listed_cast(from, to);
    if (entry != NULL && entry->context > context) {
        return (struct cast){.method = CAST_NONE};
    }
    if (entry != NULL) {
        /* The planner looks through a relabeling, but an extension's type has its own order. */
        bool reorders =
            entry->method == CAST_RELABEL && (from->extras != NULL || to->extras != NULL);
        return (struct cast){.method = reorders ? CAST_TEXT : entry->method,
                             .func = entry->method == CAST_FUNC ? &entry->func : NULL};
    }
    if (from->oid == to->oid) { /* two forms of a type, before and after ALTER TYPE */
        return (struct cast){.method = CAST_TEXT};
    }
    if (from->multirange == to && context == CAST_EXPLICIT) {
        return (struct cast){CAST_FUNC, func_behind_syntax("multirange_of_user")};
    }
    if (type_is_composite(from) && to == TYPE_RECORD) {
        return (struct cast){CAST_FUNC, func_behind_syntax("record_of_composite")};
    }
    if ((from->category == 'P' && from != TYPE_RECORD && from != TYPE_VOID) ||
        to->category == 'P') {
        return (struct cast){.method = CAST_NONE};
    }
    if (from == TYPE_UNKNOWN) {
        return (struct cast){.method = to->acts_as == TYPE_TEXT ? CAST_RELABEL : CAST_TEXT};
    }
    if (from->category == 'A' && type_is_array(to)) {
        return array_cast(from, to, context);
    }
    if ((type_is_text(to) && context >= CAST_ASSIGNMENT) ||
        (type_is_text(from) && context >= CAST_EXPLICIT)) {
        return (struct cast){.method = CAST_TEXT};
    }
    return (struct cast){.method = CAST_NONE};
}
