/* builtin_proc.c: see builtin_proc.h. SPDX-License-Identifier: Apache-2.0 */
#include "sql/func/builtin_proc.h"
#include "sql/func/func_internal.h"
#include "sql/types/postgres_names.h"

#include <stdlib.h>
#include <wchar.h>

static const struct type_ops no_ops;
static const struct type signature_types[] = {
#define SIGNATURE_TYPE(oid_, name_, sql_name_, length_, align_, storage_, category_, ...)      \
    {.oid = oid_,                                                                              \
     .name = name_,                                                                            \
     .sql_name = sql_name_,                                                                    \
     .length = length_,                                                                        \
     .align = align_,                                                                          \
     .storage = storage_,                                                                      \
     .category = category_,                                                                    \
     .ops = &no_ops,                                                                           \
     .io = {__VA_ARGS__}},
#include "sql/func/signature_types.def"
#undef SIGNATURE_TYPE
};

static const struct io_function {
    uint32_t oid;
    const char *name, *arguments; /* types: "2275 26 23" */
    uint32_t result;
    bool strict;
    enum volatility volatility;
} io_functions[] = {
#define IO_FUNCTION(oid, name, arguments, result, strict, volatility)                          \
    {oid, name, arguments, result, strict, VOLATILITY_##volatility},
#include "sql/func/named_functions.def"
#include "sql/func/type_io.def"
#undef IO_FUNCTION
};

/* A search by oid reads only this list. */
static const wchar_t io_oids[] = {
#define IO_FUNCTION(oid, ...) oid,
#include "sql/func/named_functions.def"
#include "sql/func/type_io.def"
#undef IO_FUNCTION
};

static const struct declared {
    uint32_t oid;
    enum volatility volatility;
    char parallel;
} declarations[] = {
#define DECLARED(oid, volatility, parallel) {oid, VOLATILITY_##volatility, parallel},
#include "sql/func/declared.def"
#undef DECLARED
};

static const struct marks {
    uint32_t oid;
    bool is_leakproof;
    float cost, rows;
} planner_marks[] = {
#define MARKS(oid, is_leakproof, cost, rows) {oid, is_leakproof, cost, rows},
#include "sql/func/planner_marks.def"
#undef MARKS
};

const struct type *
signature_type_by_name(struct slice name)
{
    for (size_t i = 0; i < ARRAY_SIZE(signature_types); i++) {
        if (slice_equal(slice_from_text(signature_types[i].sql_name), name)) {
            return &signature_types[i];
        }
    }
    return NULL;
}

const struct type *
signature_type_table(unsigned *count_out)
{
    *count_out = ARRAY_SIZE(signature_types);
    return signature_types;
}

const struct type *
signature_type_by_oid(uint32_t oid)
{
    for (size_t i = 0; i < ARRAY_SIZE(signature_types); i++) {
        if (signature_types[i].oid == oid) {
            return &signature_types[i];
        }
    }
    return NULL;
}

static const struct type *
signature_type(uint32_t oid)
{
    const struct type *type = type_by_oid(oid);
    return type != NULL ? type : signature_type_by_oid(oid);
}

struct walk {
    uint32_t only; /* 0: all functions */
    builtin_proc_visit *visit;
    void *arg;
    const char *name; /* NULL: any */
};

static inline bool
wants(const struct walk *walk, uint32_t oid, const char *name)
{
    return oid != 0 && (walk->only == 0 || walk->only == oid) &&
           (walk->name == NULL || (walk->name[0] == name[0] && strcmp(walk->name, name) == 0));
}

/* A row begins with its oid. */
static int
compare_oids(const void *oid, const void *row)
{
    return (int)*(const uint32_t *)oid - (int)*(const uint32_t *)row;
}

static void
offer(const struct walk *walk, const struct func *func, struct builtin_proc *proc)
{
    const struct declared *declared = bsearch(
        &func->oid, declarations, ARRAY_SIZE(declarations), sizeof(*declared), compare_oids);
    proc->func = *func;
    proc->func.args = proc->args;
    for (unsigned i = 0; i < func->arg_count; i++) {
        proc->args[i] = func->args[i];
    }
    proc->func.volatility = declared != NULL ? declared->volatility : func->volatility;
    proc->parallel = declared != NULL ? declared->parallel : (char)'s';
    if (func->variadic && func->args[func->arg_count - 1] != TYPE_ANY) {
        proc->args[func->arg_count - 1] = func->args[func->arg_count - 1]->array_type;
    }
    walk->visit(walk->arg, proc);
}

static inline void
offer_plain(const struct walk *walk, const struct func *func)
{
    if (wants(walk, func->oid, func->name)) {
        offer(walk, func, &(struct builtin_proc){.kind = 'f'});
    }
}

static void
offer_io(const struct walk *walk, const struct io_function *io)
{
    const struct type *args[FUNC_ARGS_DECLARED_MAX];
    struct func func = {.oid = io->oid,
                        .args = args,
                        .name = io->name,
                        .result = signature_type(io->result),
                        .strict = io->strict,
                        .volatility = io->volatility};
    char *end = NULL;
    for (const char *at = io->arguments; *at != '\0'; at = end) {
        args[func.arg_count++] = signature_type((uint32_t)strtoul(at, &end, 10));
    }
    offer_plain(walk, &func);
}

static void
walk_sets_and_aggregates(const struct walk *walk)
{
    unsigned count;
    for (const struct set_func *one = func__set_funcs(&count); count > 0; count--, one++) {
        if (wants(walk, one->func.oid, one->func.name)) {
            offer(walk, &one->func, &(struct builtin_proc){.kind = 'f', .set = one});
        }
    }
    for (const struct aggregate *one = aggregate_table(&count); count > 0; count--, one++) {
        if (!wants(walk, one->oid, one->name)) {
            continue;
        }
        struct func func = {.oid = one->oid,
                            .name = one->name,
                            .result = one->result,
                            .arg_count = one->arg_count,
                            .args = one->args,
                            .variadic = one->kind == AGGREGATE_HYPOTHETICAL};
        offer(walk, &func, &(struct builtin_proc){.kind = 'a', .aggregate_kind = one->kind});
    }
    for (const struct window_func *one = window_func_table(&count); count > 0; count--, one++) {
        if (!wants(walk, one->oid, one->name)) {
            continue;
        }
        struct func func = {.oid = one->oid,
                            .name = one->name,
                            .result = one->result,
                            .arg_count = one->arg_count,
                            .args = one->args,
                            .strict = one->arg_count > 0};
        offer(walk, &func, &(struct builtin_proc){.kind = 'w'});
    }
}

static void
walk_casts(const struct walk *walk)
{
    unsigned count;
    for (const struct cast_entry *one = cast_table(&count); count > 0; count--, one++) {
        offer_plain(walk, &one->func);
    }
}

static void
walk_tables(const struct walk *walk)
{
    unsigned count;
    for (const struct func *one = func_table(&count); count > 0; count--, one++) {
        offer_plain(walk, one);
    }
    walk_sets_and_aggregates(walk);
    for (const struct operator_entry *one = operator_table(&count); count > 0; count--, one++) {
        offer_plain(walk, &one->func);
    }
    walk_casts(walk);
    for (size_t i = 0; i < ARRAY_SIZE(io_functions); i++) {
        if (wants(walk, io_functions[i].oid, io_functions[i].name)) {
            offer_io(walk, &io_functions[i]);
        }
    }
}

void
builtin_procs_each(builtin_proc_visit *visit, void *arg)
{
    walk_tables(&(struct walk){.visit = visit, .arg = arg});
}

void
builtin_procs_each_named(const char *name, builtin_proc_visit *visit, void *arg)
{
    walk_tables(&(struct walk){.name = name, .visit = visit, .arg = arg});
}

static void
keep_first(void *arg, const struct builtin_proc *proc)
{
    struct builtin_proc *first = arg;
    if (first->func.oid == 0) {
        *first = *proc;
        first->func.args = first->args;
    }
}

/* It asks the tables in the order of walk_tables(). */
bool
builtin_proc_find(uint32_t oid, struct builtin_proc *proc_out)
{
    const struct walk walk = {.only = oid, .visit = keep_first, .arg = proc_out};
    *proc_out = (struct builtin_proc){0};
    if (oid == 0) {
        return false;
    }
    const struct func *func = func_by_oid(oid);
    if (func == NULL) {
        walk_sets_and_aggregates(&walk);
        func = func__of_operator_by_oid(oid);
    }
    if (func != NULL) {
        offer_plain(&walk, func);
        return true;
    }
    walk_casts(&walk);
    const wchar_t *io = wmemchr(io_oids, (wchar_t)oid, ARRAY_SIZE(io_oids));
    if (io != NULL) {
        offer_io(&walk, &io_functions[io - io_oids]);
    }
    return proc_out->func.oid != 0;
}

static bool
is_as_declared(const struct func *func, const struct func *declared)
{
    bool is = func != NULL && func->oid == declared->oid && func->run != NULL &&
              func->arg_count == declared->arg_count && !func->variadic;
    for (unsigned i = 0; is && i < func->arg_count; i++) {
        is = func->args[i] == declared->args[i] && func->args[i] != TYPE_ANY;
    }
    return is;
}

/* The row of an operator comes first, because the planner knows what that computes. */
const struct func *
builtin_proc_plain(uint32_t oid)
{
    struct builtin_proc proc;
    unsigned count;
    if (!builtin_proc_find(oid, &proc) || proc.func.volatility == VOLATILITY_VOLATILE ||
        proc.func.result == TYPE_RECORD) {
        return NULL;
    }
    for (const struct operator_entry *one = operator_table(&count); count > 0; count--, one++) {
        if (is_as_declared(&one->func, &proc.func)) {
            return &one->func;
        }
    }
    for (const struct cast_entry *one = cast_table(&count); count > 0; count--, one++) {
        if (is_as_declared(&one->func, &proc.func) &&
            one->func.volatility == proc.func.volatility) {
            return &one->func;
        }
    }
    const struct func *func = func_by_oid(oid);
    return is_as_declared(func, &proc.func) && func->volatility != VOLATILITY_VOLATILE ? func
                                                                                       : NULL;
}

/* A default of parameters.def as a stored expression. */
static const char *
default_sql(const char *text, const struct type *type, struct arena *arena)
{
    return text == NULL || type->category == 'N' || type == TYPE_BOOL
               ? text
               : arena_printf(arena, "'%s'::%s", text, type->name);
}

struct user_function *
builtin_proc_describe(const struct builtin_proc *proc, struct arena *arena)
{
    const struct func *func = &proc->func;
    const struct func_parameters *named = func_parameters(func->name);
    unsigned count = 0, out_count = proc->set != NULL ? proc->set->column_count : 0;
    struct user_parameter *all =
        arena_array(arena, struct user_parameter, func->arg_count + out_count + 1);
    for (; count < func->arg_count; count++) {
        bool repeats = func->variadic && count + 1 == func->arg_count;
        all[count] = (struct user_parameter){"", func->args[count],
                                             repeats ? PARAMETER_VARIADIC : PARAMETER_IN, NULL};
        if (named != NULL && named->items[count].name != NULL) {
            all[count].name = named->items[count].name;
            all[count].default_sql =
                default_sql(named->items[count].default_text, func->args[count], arena);
        }
    }
    for (unsigned i = 0; i < out_count; i++) {
        all[count++] = (struct user_parameter){proc->set->columns[i].name,
                                               proc->set->columns[i].type, PARAMETER_OUT, NULL};
    }
    struct user_function *function = arena_new(arena, struct user_function);
    *function = (struct user_function){
        .func = *func,
        .schema_name = "pg_catalog",
        .kind = proc->kind == 'a' ? ROUTINE_AGGREGATE : ROUTINE_FUNCTION,
        .body = proc->kind == 'a' ? "aggregate_dummy" : func->name,
        .returns_set = proc->set != NULL && !proc->set->is_scalar,
        .aggregate_kind = proc->aggregate_kind,
        .direct_count = proc->aggregate_kind == AGGREGATE_PLAIN
                            ? 0
                            : func->arg_count - (proc->aggregate_kind == AGGREGATE_ORDERED_SET),
        .parallel = proc->parallel};
    const struct marks *marks = bsearch(&func->oid, planner_marks, ARRAY_SIZE(planner_marks),
                                        sizeof(*marks), compare_oids);
    if (marks != NULL) {
        function->is_leakproof = marks->is_leakproof;
        function->cost = marks->cost;
        function->rows = function->returns_set ? marks->rows : 0;
    }
    user_function_set_parameters(function, all, count, arena);
    if (func->variadic && func->args[func->arg_count - 1] == TYPE_ANY) {
        function->variadic_element = TYPE_ANY;
    }
    return function;
}

const struct operator_entry *
builtin_operator_like(const struct func *signature)
{
    unsigned count;
    for (const struct operator_entry *one = operator_table(&count); count > 0; count--, one++) {
        if (one->func.arg_count == signature->arg_count &&
            one->func.args[0] == signature->args[0] &&
            (signature->arg_count == 1 || one->func.args[1] == signature->args[1]) &&
            strcmp(one->name, signature->name) == 0) {
            return one;
        }
    }
    return NULL;
}

bool
builtin_proc_has_name(const char *name)
{
    struct builtin_proc first = {0};
    builtin_procs_each_named(name, keep_first, &first);
    return first.func.oid != 0;
}

bool
builtin_proc_is_in_postgres(const char *name, const struct type *const *args,
                            unsigned arg_count)
{
    uint32_t oids[FUNC_ARGS_MAX];
    for (unsigned i = 0; i < arg_count; i++) {
        oids[i] = args[i]->oid;
    }
    return postgres_has_signature(POSTGRES_FUNCTION, name, oids, arg_count);
}
