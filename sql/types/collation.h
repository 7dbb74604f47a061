/* collation.h: the collations. All of them sort by code points.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include <stdint.h>

enum { COLLATION_DEFAULT = 100, COLLATION_C = 950 };

struct collation {
    uint32_t oid;
    int encoding; /* -1: any */
    const char *name;
    const char *locale; /* NULL: that of the database */
};

const struct collation *collation_table(unsigned *count_out);
const struct collation *collation_by_name(const char *name); /* NULL: none */
const struct collation *collation_by_oid(uint32_t oid);      /* NULL: none */
