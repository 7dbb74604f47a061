/* accounted.h: a session's part in the node's accounting (sql/accounting/).
 *
 * Promises: a statement that succeeds is counted once, with its duration until its last row;
 *           the wait for a commit is not part of it. A short statement takes no lock and makes
 *           no system call here, once its session has run it a few times.
 * Thread:   the session's.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "sql/accounting/accounting.h"
#include "sql/sql.h"

struct run;
struct sql_prepared;
struct compiled;

struct session_accounts {
    struct tally_writer writers[BOOK_COUNT];
    int64_t opened_us;
};
void accounted_session_open(struct sql_session *session);
void accounted_session_close(struct sql_session *session);
/* Before activity_note_transaction_end(), and by the same rule. */
void accounted_transaction_end(struct sql_session *session, bool committed);

/* One call of run__step(). A portal that is suspended, and COPY FROM, take several. */
struct accounted_step {
    struct run *run; /* may be gone at the end, unless it is a query or goes on */
    const struct sql_prepared *prepared;
    const struct compiled *compiled;
    uint64_t key; /* of its tally; 0: it is not counted */
    uint32_t role;
    int64_t earlier_ns;   /* of the run's earlier steps */
    int64_t begin_cpu_ns; /* 0: its CPU time is not sampled */
    struct page_counts pages_before;
};
void accounted_step_begin(struct sql_session *session, struct run *run,
                          struct accounted_step *step_out);
void accounted_step_end(struct sql_session *session, const struct accounted_step *step,
                        int64_t duration_ns, const struct sql_result *result);
/* COPY FROM has taken all its input. */
void accounted_copy_end(struct sql_session *session, struct run *run,
                        const struct sql_result *result);
