/* ast_tablespace.h: CREATE, ALTER and DROP TABLESPACE, for ast.h.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include <stdbool.h>

struct ast_tablespace {
    const char *name, *location;
    const char *new_name; /* of RENAME */
    const char *owner;    /* NULL: the user */
    bool has_owner, if_exists;
};
