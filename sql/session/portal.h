/* portal.h: named runs, which the protocol's Bind and the statement DECLARE create.
 *
 * Promises: a portal lives until it is closed or its transaction ends. Only portal_hold() lets
 *           it outlive the transaction.
 * Owns:     the session owns its portals. A portal owns its arena, its run and its cursor.
 * Thread:   the session's.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "base/names.h"
#include "sql/session/run.h"

struct cursor; /* sql/cursor/cursor.h */
struct routine;

struct portal {
    struct named named;      /* its name is owned */
    uint64_t savepoint;      /* within which it was opened; 0: none */
    bool awaits_commit;      /* WITH HOLD, of the transaction that is ending */
    bool is_superseded;      /* unnamed, and a Query has come since its last use */
    bool is_aborted;         /* an error has undone the transaction or savepoint that made it */
    bool is_active;          /* its cursor is being opened or read */
    bool is_pinned;          /* a FOR loop reads it */
    struct routine *routine; /* that opened it, whose names its plan borrows; a reference */
    struct cursor *cursor;   /* made by DECLARE, OPEN, or by the first FETCH or MOVE; or NULL */
    int64_t created_us;
    size_t bytes; /* charged to the session */
    struct arena arena;
    struct value *params;
    const struct type **param_types;
    unsigned param_count;
    struct slice formats; /* sql_portal_set_formats() */
    char tag[32];         /* of its finished run, if that gives rows; else empty */
    struct run run;
};

/* Creates a portal. The name must be unused, or "". */
struct portal *portal_new(struct sql_session *session, const char *name);
/* Returns "<unnamed portal N>" in `arena`. */
const char *portal_unused_name(struct sql_session *session, struct arena *arena);
void portal_close(struct sql_session *session, struct portal *portal);
void portal_close_by_request(struct sql_session *session, struct portal *portal); /* by CLOSE */
/* Returns whether the running statement is that of the portal, or is called by it. */
bool portal_is_active(const struct sql_session *session, const struct portal *portal);
/* Closes all portals except the active ones and that of `run`: CLOSE ALL and DISCARD ALL. */
void portal_close_others(struct sql_session *session, const struct run *run);
/* Charges the portal's growth to the session; 53200 if that exceeds the session's budget. */
MUST_CHECK enum status portal_take_bytes(struct sql_session *session, struct portal *portal,
                                         struct diag *diag);
/* Before a fetch from its cursor. True: that counts for sql_has_used_held_cursor(). */
bool portal_note_use(struct sql_session *session, const struct portal *portal);
/* At COMMIT: the portal outlives the transaction, provided that the commit succeeds. */
void portal_hold(struct sql_session *session, struct portal *portal);

struct portal *portal_find(struct sql_session *session, const char *name); /* or NULL */
/* Returns the portal after `portal`, the first one if that is NULL, and NULL after the last. */
struct portal *portal_next(struct sql_session *session, struct portal *portal);
/* Returns whether the portal may stop in the middle of its work. Only a SELECT that changes no
 * table may. */
bool portal_runs_in_steps(const struct portal *portal);
