/* builtin_proc.h: the built-in functions of all kinds as one list, for pg_proc and regproc.
 *
 * Promises: the list includes functions that catalogs name and that cannot be called
 * (type_io.def, named_functions.def).
 * Thread:   constant tables.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "sql/func/user_function.h"

struct builtin_proc {
    struct func func;           /* a variadic argument has its array type */
    char kind, parallel;        /* pg_proc.prokind, proparallel */
    const struct set_func *set; /* NULL: it returns one value */
    enum aggregate_kind aggregate_kind;
    const struct type *args[FUNC_ARGS_DECLARED_MAX]; /* `func.args` points here */
};

/* A function may be visited more than once; its first visit has the declared signature. */
typedef void builtin_proc_visit(void *arg, const struct builtin_proc *proc);
void builtin_procs_each(builtin_proc_visit *visit, void *arg);
void builtin_procs_each_named(const char *name, builtin_proc_visit *visit, void *arg);
bool builtin_proc_find(uint32_t oid, struct builtin_proc *proc_out);
/* The function for a user's operator or cast to call. NULL: it is volatile, gives a set or a
 * record, takes any number or type of arguments, or is no function that can be called. */
const struct func *builtin_proc_plain(uint32_t oid);
/* Has PostgreSQL a function with this name and exactly these arguments? */
bool builtin_proc_is_in_postgres(const char *name, const struct type *const *args,
                                 unsigned arg_count);
bool builtin_proc_has_name(const char *name);
/* As a user's function, with names, modes and defaults. */
struct user_function *builtin_proc_describe(const struct builtin_proc *proc,
                                            struct arena *arena);
/* A type that has no values and only occurs in signatures, such as cstring; else NULL. */
const struct type *signature_type_by_name(struct slice name);
const struct type *signature_type_by_oid(uint32_t oid);
const struct type *signature_type_table(unsigned *count_out);
/* The operator with the sign signature->name and exactly these operands; NULL: none. */
const struct operator_entry *builtin_operator_like(const struct func *signature);
