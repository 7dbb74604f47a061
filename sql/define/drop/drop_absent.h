/* drop_absent.h: DROP of an object that no user has made.
 * Thread: the session's.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "sql/define/define.h"

/* Answers for object `no` of the statement: PostgreSQL's notice with IF EXISTS, 42704 without,
 * and 0A000 if the object is built in. */
MUST_CHECK enum status ddl__drop_absent(struct sql_session *session,
                                        const struct ast_drop *statement, unsigned no,
                                        struct sql_sink *sink);
