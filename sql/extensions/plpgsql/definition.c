/* definition.c: the extension plpgsql, which every database has. The language itself is in
 * sql/plpgsql.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/extensions/extension.h"

const struct extension extension_plpgsql = {
    .name = "plpgsql",
    .version = "1.0",
    .comment = "PL/pgSQL procedural language",
    .is_trusted = true,
    .is_built_in = true,
    .fixed_id = 16301,
    .language = "plpgsql",
};
