/* null_equals.h: what `x = NULL` means under transform_null_equals.
 *
 * Promises: a statement's later plans keep the meaning, as they keep its dates
 *           (sql/session/literals.h). A stored text means what it meant at first.
 * Thread:   the session's.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "sql/bind/bind_internal.h"

/* Returns whether the operator stands for IS NULL, and notes if the setting has decided. */
bool null_equals_read_as_test(struct binder *b, const struct ast_expr *ast);
