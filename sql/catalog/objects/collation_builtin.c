/* collation_builtin.c: the collations that every database has; see collation.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/catalog/objects/collation.h"
#include "sql/types/encoding.h"

#define UTF8 6

static const struct collation builtins[] = {
    {COLLATION_DEFAULT, SCHEMA_PG_CATALOG, COLLATION_ANY_ENCODING, "default", NULL, NULL, NULL},
    {COLLATION_C, SCHEMA_PG_CATALOG, COLLATION_ANY_ENCODING, "C", "C", "C", NULL},
    {951, SCHEMA_PG_CATALOG, COLLATION_ANY_ENCODING, "POSIX", "POSIX", "POSIX", NULL},
    {12340, SCHEMA_PG_CATALOG, UTF8, "ucs_basic", "C", "C", NULL},
    {12341, SCHEMA_PG_CATALOG, UTF8, "C.utf8", "C.utf8", "C.utf8", NULL},
};

bool
locale_knows_ascii_only(const char *locale)
{
    return strcmp(locale, "C") == 0 || strcmp(locale, "POSIX") == 0;
}

bool
collation_knows_ascii_only(const struct collation *collation)
{
    return collation != NULL && collation->ctype != NULL &&
           locale_knows_ascii_only(collation->ctype);
}

const struct collation *
collation_builtin(uint32_t oid)
{
    for (size_t i = 0; i < ARRAY_SIZE(builtins); i++) {
        if (builtins[i].oid == oid) {
            return &builtins[i];
        }
    }
    return NULL;
}

const struct collation *
collation_builtin_named(const struct sql_context *cx, const char *name)
{
    const int encoding = encoding_number(encoding_of_database(cx->encoding));
    name = strcmp(name, "C.UTF-8") == 0 ? "C.utf8" : name;
    for (const struct collation *one = builtins; one < builtins + ARRAY_SIZE(builtins); one++) {
        if (strcmp(name, one->name) == 0 &&
            (one->encoding == COLLATION_ANY_ENCODING || one->encoding == encoding)) {
            return one;
        }
    }
    return NULL;
}

const struct collation *
collation_builtins(unsigned *count_out)
{
    *count_out = ARRAY_SIZE(builtins);
    return builtins;
}
