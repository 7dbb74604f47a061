/* route.h: does a statement have to run on the primary? SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "sql/parse/parse.h"

struct route_walk {
    /* Asked for each call of a function whose name alone does not decide. */
    bool (*call_needs)(struct route_walk *walk, const struct ast_expr *call);
    /* Asked for each name in FROM. */
    bool (*relation_needs)(struct route_walk *walk, const struct ast_relation *relation);
};

/* `walk` NULL: by the text alone. */
bool route__needs_primary(struct route_walk *walk, const struct ast_statement *statement);
