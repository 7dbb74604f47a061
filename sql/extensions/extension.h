/* extension.h: the extensions that are compiled in, as their folders describe them.
 *
 * Does not: know which of them a database has created (catalog/objects/extension.h).
 * Thread:   any; all descriptions are constant.
 * See:      ADR 0094.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "sql/func/func.h"

/* Computes one result. `v` are the arguments; a strict function sees no NULL. */
typedef enum status extension_fn(struct func_call *call, const struct value *v,
                                 struct value *out);

/* CREATE EXTENSION makes a function of each. */
struct extension_function {
    const char *name;
    const char *symbol; /* pg_proc.prosrc. It is stored and finds `run`, so it never changes. */
    extension_fn *run;  /* NULL: a call answers 0A000 */
    enum volatility volatility;
    const struct type *result;
    const struct type *args[FUNC_ARGS_DECLARED_MAX]; /* up to the first NULL */
    const char *arg_names[FUNC_ARGS_DECLARED_MAX];   /* NULL: it has none */
    bool takes_nulls;                                /* it is not strict */
    /* Not 0: it returns a set, and so many of the last `args` are its columns. No such function
     * has code yet. */
    unsigned column_count;
};
/* The fields that each one has. Types of arguments come last; NULL stands for none. */
#define EXTENSION_FUNCTION(sql_name, stored_symbol, code, kind, result_type, ...)              \
    .name = (sql_name), .symbol = (stored_symbol), .run = (code),                              \
    .volatility = VOLATILITY_##kind, .result = (result_type), .args = {__VA_ARGS__}

struct extension {
    const char *name, *version, *comment;
    bool is_trusted; /* the privilege CREATE on the database is enough to create it */
    /* Its objects are in pg_catalog of every database, whether it is created or not. */
    bool is_built_in;
    uint32_t fixed_id;    /* not 0: every database has it, with this id */
    const char *language; /* a built-in language that is its member; NULL: none */
    const struct extension_function *functions;
    unsigned function_count;
};

/* In the order of their folders, from 0. NULL: there are no more. */
const struct extension *extension_at(unsigned no);
/* NULL: it is not built. */
const struct extension *extension_by_name(const char *name);
/* The code of a function of that extension; NULL: it is not built. */
extension_fn *extension_code(const char *extension, const char *symbol);
