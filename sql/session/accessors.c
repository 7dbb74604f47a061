/* accessors.c: the fields of a session that other folders may use. The release build inlines
 * these functions at link time.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/session/monitor/activity.h"
#include "sql/session/notice.h"
#include "sql/session/session.h"
#include "sql/session/session_state.h"

struct sql_context *
session_context(struct sql_session *session)
{
    return &session->cx;
}

struct settings *
session_settings(struct sql_session *session)
{
    return &session->settings;
}

struct waiter *
session_waiter(const struct sql_session *session)
{
    return session->waiter;
}

struct activity *
session_activity(struct sql_session *session)
{
    return &session->activity;
}

struct foreign_keys *
session_foreign_keys(struct sql_session *session)
{
    return &session->foreign_keys;
}

struct buf *
session_on_commit(struct sql_session *session)
{
    return &session->on_commit;
}

struct sql_sink *
session_sink(const struct sql_session *session)
{
    return session->sink;
}

bool
run_replaces_execute(const struct sql_session *session)
{
    return session->runs_executed;
}

struct txn *
session_txn(const struct sql_session *session)
{
    return session->transaction.txn;
}

struct arena *
session_txn_arena(struct sql_session *session)
{
    return &session->transaction.arena;
}

bool
session_is_repeatable_read(const struct sql_session *session)
{
    return session->transaction.repeatable_read;
}

uint64_t
session_savepoint_number(const struct sql_session *session)
{
    return session->transaction.savepoints == NULL ? 0
                                                   : session->transaction.savepoints->number;
}

bool
session_has_snapshot(const struct sql_session *session)
{
    return session->transaction.snapshot_taken;
}

bool
session_keeps_catalogs(const struct sql_session *session)
{
    return session->transaction.old_catalogs.keep;
}

void
session_hold_snapshot(struct sql_session *session, struct csn csn)
{
    if (session->transaction.kept_csn.v == 0) {
        session->transaction.kept_csn = csn;
    }
}
