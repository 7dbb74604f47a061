/* postgres_names.c: see postgres_names.h. SPDX-License-Identifier: Apache-2.0 */
#include "sql/types/postgres_names.h"
#include "base/errors.h"

#include <stdlib.h>
#include <strings.h>

static const struct postgres_name names[] = {
#define NAME(kind, name) {name, "", POSTGRES_##kind, 0, false},
#define SIGNATURE(kind, name, arguments, default_count, is_variadic)                           \
    {name, arguments, POSTGRES_##kind, default_count, is_variadic},
#include "sql/types/postgres_names.def"
#undef NAME
#undef SIGNATURE
};

/* The place of the first entry that is not before this kind and name. */
static size_t
first_from(enum postgres_kind kind, const char *name)
{
    size_t low = 0;
    for (size_t high = ARRAY_SIZE(names); low < high;) {
        const size_t middle = low + (high - low) / 2;
        const struct postgres_name *one = &names[middle];
        if (one->kind != kind ? one->kind < kind : strcmp(one->name, name) < 0) {
            low = middle + 1;
        } else {
            high = middle;
        }
    }
    return low;
}

/* The entries are sorted by their bytes, which does not help where case is ignored. */
const struct postgres_name *
postgres_name_next(enum postgres_kind kind, const char *name,
                   const struct postgres_name *previous)
{
    const bool ignores_case = kind == POSTGRES_SETTING;
    size_t at = previous != NULL ? (size_t)(previous - names) + 1
                                 : first_from(kind, ignores_case ? "" : name);
    while (ignores_case && at < ARRAY_SIZE(names) && names[at].kind == kind &&
           strcasecmp(names[at].name, name) != 0) {
        at++;
    }
    const bool is_found = at < ARRAY_SIZE(names) && names[at].kind == kind &&
                          (ignores_case || strcmp(names[at].name, name) == 0);
    return is_found ? &names[at] : NULL;
}

bool
postgres_has(enum postgres_kind kind, const char *schema, const char *name)
{
    if (schema == NULL || strcmp(schema, "pg_catalog") == 0) {
        return postgres_name_next(kind, name, NULL) != NULL;
    }
    if (strcmp(schema, "information_schema") != 0) {
        return false;
    }
    switch (kind) {
    case POSTGRES_FUNCTION:
        return postgres_name_next(POSTGRES_INFORMATION_FUNCTION, name, NULL) != NULL;
    case POSTGRES_TYPE:
        return postgres_name_next(POSTGRES_INFORMATION_TYPE, name, NULL) != NULL;
    case POSTGRES_RELATION:
        return postgres_name_next(POSTGRES_INFORMATION_RELATION, name, NULL) != NULL;
    default:
        return false;
    }
}

bool
postgres_has_type(const char *schema, const char *name)
{
    if (postgres_has(POSTGRES_TYPE, schema, name) ||
        postgres_has(POSTGRES_RELATION, schema, name)) {
        return type_by_name(name) == NULL; /* else an array of it is what is missing */
    }
    return name[0] == '_' && name[1] != '_' && postgres_has_type(schema, name + 1);
}

bool
postgres_has_signature(enum postgres_kind kind, const char *name, const uint32_t *args,
                       unsigned arg_count)
{
    const struct postgres_name *one = NULL;
    bool is_same = false;
    while (!is_same && (one = postgres_name_next(kind, name, one)) != NULL) {
        const char *at = one->arguments;
        unsigned count = 0;
        for (char *end; count < arg_count && strtoul(at, &end, 10) == args[count]; at = end) {
            count++;
        }
        is_same = count == arg_count && *at == '\0';
    }
    return is_same;
}

enum status
postgres_refuse(const char *what, const char *name, struct diag *diag)
{
    return diag_fail(diag, STATUS_UNSUPPORTED, SQLSTATE_FEATURE_NOT_SUPPORTED,
                     "%s \"%s\" is not supported", what, name);
}

enum status
postgres_refuse_setting(const char *name, struct diag *diag)
{
    return postgres_has(POSTGRES_SETTING, NULL, name)
               ? postgres_refuse("configuration parameter", name, diag)
               : diag_fail(diag, STATUS_NOT_FOUND, SQLSTATE_UNDEFINED_OBJECT,
                           "unrecognized configuration parameter \"%s\"", name);
}
