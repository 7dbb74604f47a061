/* foreign_key.h: foreign keys of changed rows, looked at when their statement or transaction
 * ends.
 *
 * Promises: at the end of a transaction no row refers to a key that is not there, whatever
 *           others do meanwhile: a key that is referred to is locked (FOR KEY SHARE) until
 *           then, and one that goes is looked for with a snapshot taken after it was claimed.
 *           Actions (CASCADE ..) are statements of the transaction, which change rows whose
 *           keys are looked at in turn.
 * Owns:     struct foreign_keys, which each session embeds.
 * Thread:   the session's; may wait for locks.
 * Fails:    23503 with PostgreSQL's texts, 40001, 40P01, and what the actions run into.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "sql/foreign_key/deferred_events.h"
#include "sql/sql.h"

struct sql_prepared;

struct looker;

#define KEY_STATEMENTS 64u

/* A query that checks a key or runs its action, cached for the next row. */
struct key_statement {
    uint32_t constraint, kind;
    uint64_t catalog; /* catalog_number() of the catalog whose names are in the text */
    struct sql_prepared *prepared;
};

/* The checks that a session has still to make. All zeros is the empty state. */
struct foreign_keys {
    struct key_events events; /* the executor adds to them */
    struct deferred_events deferred;
    struct buf timing;           /* struct key_timing of SET CONSTRAINTS; the newest counts */
    const struct looker *walker; /* the innermost that works on `deferred`; or NULL */
    const char *running_text;    /* of the query that a key runs, outside of its functions */
    /* The query of a materialized view runs. What it deferred would run as the session's role.
     */
    bool is_restricted;
    struct key_statement statements[KEY_STATEMENTS];
};

/* The state at a savepoint. */
struct foreign_keys_mark {
    struct deferred_mark deferred;
    size_t timing_size;
};

/* After a statement has changed its rows; what is deferred waits. It fires the statement's
 * AFTER triggers, too, each at its place among the checks. */
MUST_CHECK enum status foreign_keys_check(struct sql_session *session, struct diag *diag);
/* Before the transaction commits. It fires the deferred triggers, too. */
MUST_CHECK enum status foreign_keys_check_deferred(struct sql_session *session,
                                                   struct diag *diag);
/* 55006 ("cannot ALTER TABLE ..") while changed rows of the table are still to be looked at:
 * they are known by numbers that do not outlive this. */
MUST_CHECK enum status foreign_keys_check_idle(struct sql_session *session,
                                               const struct table_def *table, const char *verb);

/* What SET CONSTRAINTS has said, for a transaction that goes on in another session. */
void foreign_keys_write_timing(struct sql_session *session, struct buf *out);
void foreign_keys_read_timing(struct sql_session *session, struct reader *in);

struct foreign_keys_mark foreign_keys_mark(const struct foreign_keys *keys);
/* Forgets what came after the mark of a savepoint. Checks that ran since are due again. */
void foreign_keys_rollback_to(struct foreign_keys *keys, struct foreign_keys_mark mark);
void foreign_keys_forget(struct foreign_keys *keys); /* at the end of the transaction */
void foreign_keys_deinit(struct foreign_keys *keys);

/* The cast that makes a referring value compare as the key's index does: "::pg_catalog.bpchar",
 * or "" if none is needed. */
const char *foreign_keys_cast(const struct type *child, const struct type *parent);
/* The operator that compares with a key of this type, whatever the search path is. */
const char *foreign_keys_equals(const struct type *parent);
