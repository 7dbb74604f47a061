/* operator_class.h: what an operator class is, for the catalog and for extensions.
 * See: sql/catalog/objects/operator_class.h, which finds them.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "sql/func/func.h"
#include "sql/func/index_method.h"
#include "storage/btree/terms.h"

/* A condition that a class serves by its own `split`, or that it only lists in pg_amop. */
struct class_operator {
    const char *sign, *commuted; /* with the key on the left; on the right, or "" */
    const struct type *operand;  /* a model; text stands for all texts but char(n) */
    term_search_fn *search;      /* its context is the statement's sql_context; NULL: listed */
    int16_t strategy;            /* for pg_amop */
    const char *since;           /* as in its class; only pg_amop goes by it */
};

/* A class whose terms depend on letters has two forms, and LC_CTYPE gives a database one. */
enum class_letters { LETTERS_DO_NOT_COUNT, LETTERS_OF_UNICODE, LETTERS_OF_ASCII };

/* Indexes store the oid. Those of extensions are the same in each database, from 15000. */
struct operator_class {
    uint32_t oid, family;
    const char *name, *family_name;
    const struct type *input, *key_type; /* key_type NULL: the column's */
    const struct index_method *method;
    enum term_kind terms; /* TERMS_NONE: the keys are the values, in their order */
    bool is_default;
    const char *extension; /* NULL: it is built in */
    /* With `terms` from TERMS_SPLIT_FIRST on. That number is stored, and so are the
     * parts that `split` gives. */
    term_split_fn *split;
    const struct class_operator *operators;
    unsigned operator_count;
    const char *const
        *comparisons; /* of a B-tree: its five signs from < to >; NULL: the usual ones */
    enum class_letters letters;
    const char *since; /* the version of its extension that has added it; NULL: the first */
};
