/* postgres_names.h: the names that PostgreSQL 15 has, whether RustyDB has them or not.
 *
 * A look-up that has failed asks here whether its error is 0A000 or "does not exist". So the
 * list needs no change when something is built, and it never hides an object of a user.
 *
 * Does not: search fast. It is for error paths.
 * Thread:   constant tables.
 * See:      postgres_names.def, tests/compat/names.sh.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "sql/types/type.h"

/* In the order of postgres_names.def. Those without INFORMATION are in pg_catalog. */
enum postgres_kind {
    POSTGRES_COLLATION,
    POSTGRES_INFORMATION_RELATION,
    POSTGRES_INFORMATION_TYPE,
    POSTGRES_RELATION,
    POSTGRES_SETTING,
    POSTGRES_TYPE,
    POSTGRES_FUNCTION,
    POSTGRES_INFORMATION_FUNCTION,
    POSTGRES_OPERATOR,
};

struct postgres_name {
    const char *name;
    const char *arguments; /* of a function or operator: the oids of their types, "25 23" */
    enum postgres_kind kind;
    uint8_t default_count;
    bool is_variadic; /* the last type repeats */
};

/* The next entry of that name, behind `previous` (NULL: the first); NULL: there is none. */
const struct postgres_name *postgres_name_next(enum postgres_kind kind, const char *name,
                                               const struct postgres_name *previous);
/* `kind` is one of pg_catalog; `schema` (NULL: none was written) may lead to the other list. */
bool postgres_has(enum postgres_kind kind, const char *schema, const char *name);
/* The same for a type, which may be an array type ("_xml") or the row type of a catalog. */
bool postgres_has_type(const char *schema, const char *name);
/* The same for a function or operator with exactly these arguments, given as oids. */
bool postgres_has_signature(enum postgres_kind kind, const char *name, const uint32_t *args,
                            unsigned arg_count);
/* 0A000: `what` "name" is not supported. */
enum status postgres_refuse(const char *what, const char *name, struct diag *diag);
/* The error of a setting that the session does not know: 0A000 or 42704. */
enum status postgres_refuse_setting(const char *name, struct diag *diag);
