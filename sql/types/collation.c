/* collation.c: see collation.h. SPDX-License-Identifier: Apache-2.0 */
#include "sql/types/collation.h"
#include "base/macros.h"

#include <string.h>

#define UTF8 6

static const struct collation collations[] = {
    {COLLATION_DEFAULT, -1, "default", NULL},
    {COLLATION_C, -1, "C", "C"},
    {951, -1, "POSIX", "POSIX"},
    {12340, UTF8, "ucs_basic", "C"},
    {12341, UTF8, "C.utf8", "C.utf8"},
};

const struct collation *
collation_table(unsigned *count_out)
{
    *count_out = ARRAY_SIZE(collations);
    return collations;
}

const struct collation *
collation_by_name(const char *name)
{
    name = strcmp(name, "C.UTF-8") == 0 ? "C.utf8" : name;
    for (size_t i = 0; i < ARRAY_SIZE(collations); i++) {
        if (strcmp(name, collations[i].name) == 0) {
            return &collations[i];
        }
    }
    return NULL;
}

const struct collation *
collation_by_oid(uint32_t oid)
{
    for (size_t i = 0; i < ARRAY_SIZE(collations); i++) {
        if (collations[i].oid == oid) {
            return &collations[i];
        }
    }
    return NULL;
}
