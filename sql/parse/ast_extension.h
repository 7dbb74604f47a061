/* ast_extension.h: statements about extensions, as they are written. A part of ast.h, which
 * includes it.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

struct ast_extension {
    const char *name;
    const char *schema, *version, *comment; /* NULL: not given */
    struct ast_name_list dropped;           /* DROP, in place of `name` */
    bool if_exists;                         /* or IF NOT EXISTS */
    bool cascade;
};
