/* ast_snapshot.h: the tree of CREATE, DROP and RESTORE SNAPSHOT.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include <stdbool.h>

struct ast_snapshot {
    const char *name;
    bool is_conditional; /* IF NOT EXISTS, IF EXISTS */
};
