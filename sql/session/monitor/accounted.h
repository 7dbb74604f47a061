/* accounted.h: a session's part in the node's accounting (sql/accounting/).
 *
 * Promises: a statement that succeeds is counted once, with its duration until its last row;
 *           the wait for a commit is not part of it. A short statement takes no lock here once
 *           its session has run it a few times, and its thread makes a system call only every
 *           few milliseconds.
 * Thread:   the session's.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "base/cpu_mark.h"
#include "sql/accounting/accounting.h"
#include "sql/sql.h"
#include "storage/txn/usage.h"

struct run;
struct sql_prepared;
struct compiled;

struct session_accounts {
    struct tally_writer writers[BOOK_COUNT];
    struct usage usage;
    struct tally_set calls; /* of functions, in the newest transaction */
    int64_t in_calls_ns;    /* the sum of FUNCTION_SELF_NS */
    int64_t opened_ns;
    uint64_t database_key;             /* database_tally_key() */
    double sampled_ns, sampled_cpu_ns; /* of its short steps whose CPU time was taken */
};
void accounted_session_open(struct sql_session *session);
void accounted_login(struct sql_session *session); /* it is in its database */
void accounted_session_close(struct sql_session *session);
void accounted_transaction_begin(struct sql_session *session,
                                 int64_t start_us); /* since 1970 */
/* Before activity_note_transaction_end(), and by the same rule. */
void accounted_transaction_end(struct sql_session *session, bool committed);

/* One call of run__step(). A portal that is suspended, and COPY FROM, take several. */
struct accounted_step {
    struct run *run; /* may be gone at the end, unless it is a query or goes on */
    const struct sql_prepared *prepared;
    const struct compiled *compiled;
    uint64_t key; /* of its tally; 0: it is not counted */
    uint32_t role, database;
    int64_t earlier_ns; /* of the run's earlier steps */
    struct cpu_mark cpu_mark;
    bool is_sampled; /* the mark was taken for this step */
    bool is_outermost;
    struct page_counts pages_before;
};
/* `now_ns` is of the monotonic clock. */
void accounted_step_begin(struct sql_session *session, struct run *run, int64_t now_ns,
                          struct accounted_step *step_out);
void accounted_step_end(struct sql_session *session, const struct accounted_step *step,
                        int64_t duration_ns, const struct sql_result *result);
/* A statement has failed, in a step or at its Bind. */
void accounted_failure(struct sql_session *session, const struct diag *diag);
/* COPY FROM has taken all its input. */
void accounted_copy_end(struct sql_session *session, struct run *run,
                        const struct sql_result *result);

/* A call of a function under track_functions. One that fails is not ended. */
struct accounted_call {
    int64_t begin_ns, in_calls_ns;
};
struct accounted_call accounted_call_begin(struct sql_session *session);
/* The time of a recursive call is part of the total of the outermost one. */
void accounted_call_end(struct sql_session *session, struct accounted_call call, uint32_t oid,
                        bool is_recursive);
