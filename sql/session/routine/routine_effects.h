/* routine_effects.h: what PREPARE, DEALLOCATE and DISCARD in routines have done to the session.
 *
 * A router reads such statements in the client's texts, but not in the body of a routine. So
 * the session keeps the names that they have touched until sql_take_routine_effects().
 * Thread:   the session's.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "base/names.h"
#include "sql/sql.h"

struct ast_statement;

struct routine_effects {
    struct names touched; /* of prepared statements */
    bool discards_plans, discards_sequences;
    bool has_told; /* by sql_tell_routine_effects() */
};

void routine_effects__init(struct routine_effects *effects);
void routine_effects__deinit(struct routine_effects *effects);
/* Before a utility statement of a routine runs. It fails in the diag of session_context(). */
MUST_CHECK enum status routine_effects__expect(struct sql_session *session,
                                               const struct ast_statement *ast);
