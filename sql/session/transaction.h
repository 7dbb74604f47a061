/* transaction.h: the session's transaction, as a running statement sees it.
 *
 * Promises: the snapshot and the catalog of session_context() always change together.
 * Does not: begin or end a transaction; the session does that around the statement.
 * Thread:   the session's.
 * See:      transaction.c (state picture).
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "sql/context.h"
#include "storage/txn/snapshot.h"

/* How often a statement starts again because its tables changed while it waited for a lock. */
#define RESTARTS_MAX 16u

/* Returns the transaction, borrowed until it ends; NULL between transactions. */
struct txn *session_txn(const struct sql_session *session);
/* Returns an arena that is reset when the transaction ends. */
struct arena *session_txn_arena(struct sql_session *session);
bool session_is_repeatable_read(const struct sql_session *session); /* or SERIALIZABLE */
/* 0A000 for storing a value before `finalize` that the earlier release does not take. */
MUST_CHECK enum status session_check_stored_value(struct sql_context *cx, const char *name,
                                                  const char *value);
/* Returns whether the transaction may have several statements: it is a block, a text of more
 * than one statement, or the call of a routine. */
bool session_in_block(const struct sql_session *session);
/* The same for the client's statement, whatever routines it runs. */
bool session_client_in_block(const struct sql_session *session);
/* Fails with 25001 if session_in_block(). `what` is the name in the message. */
MUST_CHECK enum status session_forbid_block(struct sql_session *session, const char *what,
                                            struct diag *diag);
/* Returns the number of the innermost savepoint, or 0 if there is none. */
uint64_t session_savepoint_number(const struct sql_session *session);

/* ---- snapshots ---- */
/* Takes the snapshot of a statement, and chooses the catalog that matches it. */
MUST_CHECK enum status session_snapshot(struct sql_session *session, struct diag *diag);
/* As session_snapshot(), within a statement. REPEATABLE READ keeps the definitions that others
 * had committed when the statement began. */
MUST_CHECK enum status session_refresh_latest(struct sql_session *session, struct diag *diag);
/* Returns whether a statement of the transaction has taken a snapshot. */
bool session_has_snapshot(const struct sql_session *session);
/* Returns whether others have changed definitions since the snapshot. A statement that has
 * waited for a lock must then take a new snapshot and look up its names again. */
bool session_definitions_moved(const struct sql_session *session);
/* Keeps vacuum from removing the rows that are visible at `csn`, until the transaction ends.
 * Only the first call of a transaction counts, because its snapshot is the oldest. */
void session_hold_snapshot(struct sql_session *session, struct csn csn);
/* Before a look-up of a name that the client has given: a replica waits as it does for a read.
 * A look-up alone waits only for the session's own commits, so that it works without a
 * primary. */
MUST_CHECK enum status session_await_names(struct sql_session *session);
/* Lets a statement that takes no snapshot read the catalogs. The caller passes the flag on to
 * session_end_lookup(). */
MUST_CHECK enum status session_begin_lookup(struct sql_session *session, bool *is_first_out);
void session_end_lookup(struct sql_session *session, bool is_first);

/* ---- catalogs of earlier snapshots ---- */
/* A utility statement that waits for a lock goes on with a newer catalog. The session keeps the
 * earlier catalogs, so that the definitions that the statement has found stay valid. */
struct old_catalogs {
    bool keep;
    struct catalog **items;
    unsigned count, capacity;
};

/* Definitions that are looked up after the first call stay valid until the second. */
void session_keep_catalogs(struct sql_session *session);
void session_drop_catalogs(struct sql_session *session);
/* Returns whether the session is between those two calls. */
bool session_keeps_catalogs(const struct sql_session *session);
/* func_session_hooks.note_shown_id */
void session__note_shown_id(struct sql_context *cx);
