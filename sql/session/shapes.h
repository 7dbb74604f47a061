/* shapes.h: a client's texts that differ only in literals share one bound and planned query.
 *
 *   first text of a shape    parsed, bound and planned as any other
 *   second text              becomes the model: its free literals are lifted (lifted.h)
 *   further texts            copies, with the model's tree and plan and with their own values
 *
 * A text of several statements has one model, with a plan for each of its queries.
 *
 * Promises: a copy is never bound from the model's tree. If the plan does not stand any more,
 *           the copy parses its own text, so errors and their positions are its own.
 * Owns:     the session holds a bounded number and size of models, in its memory account.
 * Thread:   the session's.
 * See:      docs/adr/0102-plans-by-shape.md
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "sql/bind/free_literals.h"
#include "sql/session/prepared.h"

/* Returns a reference to a copy for `text`, or NULL. Then *wants_model_out tells whether to
 * parse the text and pass it to shapes_keep(). `may_keep_text`: the cache by text takes it. */
struct sql_prepared *shapes_find(struct sql_session *session, struct slice text,
                                 bool may_keep_text, bool *wants_model_out);
/* For the text of the last shapes_find(). Returns false if it cannot be a model. */
bool shapes_keep(struct sql_session *session, struct sql_prepared *prepared);
/* plan_query() for a statement of a model, whose query was just bound. */
MUST_CHECK enum status shapes_plan_model(struct sql_context *cx, struct sql_prepared *model,
                                         const struct ast_statement *ast,
                                         struct literal_matches *matches,
                                         struct plan_unit *unit);
/* Looks up the objects that the literals of a copy name, for a statement whose plan stands.
 * Returns false if it has to be bound itself. Any other text stays as it is. */
bool shapes_find_names(struct sql_session *session, struct sql_prepared *prepared,
                       struct compiled *compiled);
/* Gives a copy its own trees, and forgets its model. Any other text stays as it is. */
MUST_CHECK enum status shapes_detach(struct sql_session *session, struct sql_prepared *prepared,
                                     struct diag *diag);
void shapes_drop(struct sql_session *session);
void shapes_shelve(struct sql_session *session); /* drops them too, but see plan_shelf.h */
