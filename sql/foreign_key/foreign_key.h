/* foreign_key.h: foreign keys of changed rows, looked at when their statement or transaction
 * ends.
 *
 * Promises: at the end of a transaction no row refers to a key that is not there, whatever
 *           others do meanwhile: a key that is referred to is locked (FOR KEY SHARE) until
 *           then, and one that goes is looked for with a snapshot taken after it was claimed.
 *           Actions (CASCADE ..) are statements of the transaction, which change rows whose
 *           keys are looked at in turn.
 * Owns:     session->key_events, key_timing, key_statements.
 * Thread:   the session's; may wait for locks.
 * Fails:    23503 with PostgreSQL's texts, 40001, 40P01, and what the actions run into.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "sql/session/session_internal.h"

/* What SET CONSTRAINTS says. */
struct key_timing {
    uint32_t constraint; /* 0: all */
    bool deferred;
};

/* After a statement has changed its rows; what is deferred waits. */
MUST_CHECK enum status foreign_keys__check(struct sql_session *session, struct diag *diag);
/* Before the transaction commits. */
MUST_CHECK enum status foreign_keys__check_deferred(struct sql_session *session,
                                                    struct diag *diag);
/* After SET CONSTRAINTS: what is not deferred any more. */
MUST_CHECK enum status foreign_keys__check_due(struct sql_session *session, struct diag *diag);
/* 55006 ("cannot ALTER TABLE ..") while changed rows of the table are still to be looked at:
 * they are known by numbers that do not outlive this. */
MUST_CHECK enum status foreign_keys__check_idle(struct sql_session *session,
                                                const struct table_def *table,
                                                const char *verb);
void foreign_keys__rollback_to(struct sql_session *session, const struct savepoint *savepoint);
void foreign_keys__forget(struct sql_session *session); /* the transaction is over */
void foreign_keys__close(struct sql_session *session);
/* The cast that makes a referring value compare as the key's index does: "::pg_catalog.bpchar",
 * or "" if none is needed. */
const char *foreign_keys__cast(const struct type *child, const struct type *parent);
