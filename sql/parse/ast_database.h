/* ast_database.h: the tree of CREATE, ALTER and DROP DATABASE.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include <stdbool.h>

struct ast_database_option {
    const char *name; /* as the grammar calls it: "connection_limit", "force" .. */
    const char *text; /* of any value; NULL: DEFAULT */
    bool is_integer;
    int number;
    int position;
};

struct ast_database {
    const char *name;
    const char *new_name; /* RENAME TO */
    bool if_exists;
    unsigned option_count; /* DROP has only FORCE */
    struct ast_database_option *options;
};
