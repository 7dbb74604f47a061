/* extension.c: CREATE EXTENSION pg_stat_statements, which monitoring tools and dumps send. Its
 * views are built in, and the parser refuses all other extensions.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/session/notice.h"
#include "sql/session/run.h"
#include "sql/session/statements.h"

enum status
statement_create_extension(struct sql_session *session, struct run *run, struct sql_sink *sink,
                           struct sql_result *result)
{
    UNUSED(run);
    UNUSED(result);
    session_notice(session, sink, "NOTICE", SQLSTATE_DUPLICATE_OBJECT,
                   "extension \"pg_stat_statements\" is built in, skipping");
    return STATUS_OK;
}
