/* collation.h: the statements about collations that other objects have, too.
 * Thread: the session's.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "sql/define/define.h"

/* Finds and locks name `no` of the statement. *oid_out is 0 if there is none. */
MUST_CHECK enum status ddl__claim_collation(struct sql_session *session,
                                            const struct ast_drop *statement, unsigned no,
                                            uint32_t *oid_out);
/* Drops what was claimed, unless it is gone already. */
MUST_CHECK enum status ddl__drop_collation(struct sql_session *session, uint32_t oid,
                                           const struct drop_list *list, struct sql_sink *sink);
MUST_CHECK enum status ddl__change_collation_owner(struct sql_session *session,
                                                   const struct ast_relation *name,
                                                   const char *role);
