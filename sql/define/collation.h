/* collation.h: the statements about collations that other objects have, too.
 * Thread: the session's.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "sql/define/define.h"

/* Drops name `no` of the statement. *found_out is false if IF EXISTS finds none. */
MUST_CHECK enum status ddl__drop_collation(struct sql_session *session,
                                           const struct ast_drop *statement, unsigned no,
                                           struct sql_sink *sink, bool *found_out);
MUST_CHECK enum status ddl__change_collation_owner(struct sql_session *session,
                                                   const struct ast_relation *name,
                                                   const char *role);
