/* operator_class.h: what an operator class is, for the catalog and for extensions.
 * See: sql/catalog/objects/operator_class.h, which finds them.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "sql/func/func.h"
#include "storage/btree/terms.h"

enum index_method { METHOD_BTREE, METHOD_GIN, METHOD_COUNT };

/* Indexes store the oid. Those of extensions are the same in each database, from 15000. */
struct operator_class {
    uint32_t oid, family;
    const char *name, *family_name;
    const struct type *input, *key_type; /* key_type NULL: the column's */
    enum index_method method;
    enum term_kind terms;
    bool is_default;
    const char *extension; /* NULL: it is built in */
};
