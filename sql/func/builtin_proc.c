/* builtin_proc.c: see builtin_proc.h. SPDX-License-Identifier: Apache-2.0 */
#include "sql/func/builtin_proc.h"
#include "sql/func/func_internal.h"

#include <stdlib.h>

static const struct type signature_types[] = {
    {.oid = 269, .sql_name = "table_am_handler"}, {.oid = 325, .sql_name = "index_am_handler"},
    {.oid = 1263, .sql_name = "cstring[]"},       {.oid = 2275, .sql_name = "cstring"},
    {.oid = 2281, .sql_name = "internal"},
};

static const struct io_function {
    uint32_t oid;
    const char *name, *arguments; /* types: "2275 26 23" */
    uint32_t result;
    bool strict;
} io_functions[] = {
#define IO_FUNCTION(...) {__VA_ARGS__},
#include "sql/func/type_io.def"
#undef IO_FUNCTION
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

static const struct type *
signature_type(uint32_t oid)
{
    for (size_t i = 0; i < ARRAY_SIZE(signature_types); i++) {
        if (signature_types[i].oid == oid) {
            return &signature_types[i];
        }
    }
    return type_by_oid(oid);
}

struct walk {
    uint32_t only; /* 0: all functions */
    builtin_proc_visit *visit;
    void *arg;
};

static bool
wants(const struct walk *walk, uint32_t oid)
{
    return oid != 0 && (walk->only == 0 || walk->only == oid);
}

static void
offer(const struct walk *walk, const struct func *func, char kind, bool returns_set)
{
    if (wants(walk, func->oid)) {
        walk->visit(walk->arg, &(struct builtin_proc){*func, kind, returns_set});
    }
}

static void
offer_io(const struct walk *walk, const struct io_function *io)
{
    if (!wants(walk, io->oid)) {
        return;
    }
    struct func func = {.oid = io->oid,
                        .name = io->name,
                        .result = signature_type(io->result),
                        .strict = io->strict};
    char *end = NULL;
    for (const char *at = io->arguments; *at != '\0'; at = end) {
        func.args[func.arg_count++] = signature_type((uint32_t)strtoul(at, &end, 10));
    }
    offer(walk, &func, 'f', false);
}

static void
walk_tables(const struct walk *walk)
{
    unsigned count;
    for (const struct func *one = func_table(&count); count > 0; count--, one++) {
        offer(walk, one, 'f', false);
    }
    for (const struct set_func *one = func__set_funcs(&count); count > 0; count--, one++) {
        offer(walk, &one->func, 'f', true);
    }
    for (const struct aggregate *one = aggregate_table(&count); count > 0; count--, one++) {
        struct func func = {.oid = one->oid,
                            .name = one->name,
                            .result = one->result,
                            .arg_count = one->arg_count};
        memcpy(func.args, one->args, sizeof(one->args));
        offer(walk, &func, 'a', false);
    }
    for (const struct window_func *one = window_func_table(&count); count > 0; count--, one++) {
        struct func func = {.oid = one->oid,
                            .name = one->name,
                            .result = one->result,
                            .arg_count = one->arg_count};
        memcpy(func.args, one->args, sizeof(one->args));
        offer(walk, &func, 'w', false);
    }
    for (const struct operator_entry *one = operator_table(&count); count > 0; count--, one++) {
        offer(walk, &one->func, 'f', false);
    }
    for (const struct cast_entry *one = cast_table(&count); count > 0; count--, one++) {
        offer(walk, &one->func, 'f', false);
    }
    for (size_t i = 0; i < ARRAY_SIZE(io_functions); i++) {
        offer_io(walk, &io_functions[i]);
    }
}

void
builtin_procs_each(builtin_proc_visit *visit, void *arg)
{
    walk_tables(&(struct walk){0, visit, arg});
}

static void
keep_first(void *arg, const struct builtin_proc *proc)
{
    struct builtin_proc *first = arg;
    if (first->func.oid == 0) {
        *first = *proc;
    }
}

bool
builtin_proc_find(uint32_t oid, struct builtin_proc *proc_out)
{
    *proc_out = (struct builtin_proc){0};
    if (oid != 0) {
        walk_tables(&(struct walk){oid, keep_first, proc_out});
    }
    return proc_out->func.oid != 0;
}
