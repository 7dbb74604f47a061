/* maintenance.h: what the maintenance statements share: their job (sql/job.h), commits in the
 * middle of the statement, and the wait for all nodes after a commit.
 *
 * Thread: the session's.
 * Fails:  in the diag of session_context().
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "sql/catalog/catalog.h"
#include "sql/job.h"
#include "sql/parse/parse.h"
#include "sql/sql.h"

struct maintenance {
    struct sql_session *session;
    bool verbose; /* the outcome of a node is told even if there is no other node */
    bool is_vacuum_full;
    struct job *job; /* NULL: not begun */
    /* Before each piece of work on the session's own node; may be NULL. */
    enum status (*prepare)(struct maintenance *m, struct work work);
    bool holds_lock;  /* for `prepare` */
    struct buf works; /* struct work: for the next maintenance_on_each_node() */
};

MUST_CHECK enum status maintenance_begin(struct maintenance *m, const char *operation,
                                         const char *target, unsigned stage_count);
/* Also if it has not begun. Gives `status` back. */
enum status maintenance_end(struct maintenance *m, enum status status);
void maintenance_begin_stage(const struct maintenance *m, size_t work_count);
void maintenance_begin_work(const struct maintenance *m, struct work work);

void maintenance_add(struct maintenance *m, struct work work);
/* Adds work of that kind for each index of the table. */
void maintenance_add_indexes(struct maintenance *m, enum work_kind kind,
                             const struct table_def *table);
/* Has each node do what was added, and tells the client the outcomes. */
MUST_CHECK enum status maintenance_on_each_node(struct maintenance *m);

/* Is the statement certain to be the only one of its transaction? In the extended protocol,
 * later ones may join it. */
bool maintenance_is_alone(const struct sql_session *session);
/* Before a commit that leaves the statement half done, so that a second run would meet that
 * half. If the primary changes from here on, the client gets 08007.
 * STATUS_NOT_LEADER: it is changing, and the statement can still run anew. */
MUST_CHECK enum status maintenance_forbid_rerun(struct sql_session *session);
/* Commits the statement's transaction, waits for the log, and begins one that has no snapshot
 * yet. The statement's run and all that lay in its arena may be gone afterwards; its tree and
 * the definitions that it has looked up stay. Only for one that is alone, or for which
 * statement__commits_itself(). The transaction's follow-ups are added to the work. */
MUST_CHECK enum status maintenance_commit(struct maintenance *m);
/* After the statement's last commit: waits while each node does the work that was added, if
 * any. A cancel of that wait is only a warning, because the statement has taken effect. */
MUST_CHECK enum status maintenance_await_nodes(struct maintenance *m);

/* ---- for statements that may share their transaction ---- */
/* The commit of the transaction, whenever it comes, waits as maintenance_await_nodes() for this
 * work. That wait is a job with the names of the first call. Work on temporary tables is left
 * out. */
void maintenance_follow_commit(struct sql_session *session, const char *operation,
                               const char *target, struct work work);
/* That wait. The transaction has committed, so it fails only if a cancel has taken the way
 * back (57014), or if nobody knows yet whether it has (08007). */
MUST_CHECK enum status maintenance_await_follow_ups(struct sql_session *session,
                                                    struct slice follow_ups,
                                                    struct sql_sink *sink, struct diag *diag);

/* ---- the way back of SET TABLESPACE (ADR 0084) ---- */
struct relation_move {
    struct object_id table, relation; /* the same, unless an index moves */
    uint32_t from, to;                /* tablespaces; 0 is pg_default */
};
/* maintenance_follow_commit() for a move. */
void maintenance_follow_move(struct sql_session *session, const char *target,
                             struct relation_move move);
/* The statement has done nothing but that move. If it is and stays the only statement of its
 * transaction, a cancel of the wait commits the opposite move. */
void maintenance_open_way_back(struct sql_session *session);
/* Another statement joins the transaction. */
void maintenance_close_way_back(struct sql_session *session);

/* PostgreSQL notes a new index in its table's row of pg_class without holding that row, so a
 * GRANT does not wait. Returns true if relhasindex and the counts are left to the commit, which
 * calls maintenance_write_facts(). That skips a row which another transaction holds. */
bool maintenance_defer_facts(struct sql_session *session, struct object_id table);
MUST_CHECK enum status maintenance_write_facts(struct sql_session *session);
/* Sets reltuples and relpages of an index that was built (0: all) and of its locked table,
 * unless another transaction holds their rows of pg_class. As in PostgreSQL, a new, empty table
 * stays at -1. */
MUST_CHECK enum status maintenance_count_indexed(struct sql_session *session,
                                                 const struct table_def *table,
                                                 struct object_id index);
/* The same for an index that existed before. If it is empty, it gets -1. */
MUST_CHECK enum status maintenance_count_rebuilt(struct sql_session *session,
                                                 const struct table_def *table,
                                                 struct object_id index);
/* The same after each node has replaced the index's tree, if this node is still the primary
 * and the table can be locked at once. With `is_concurrent`, an empty index gets 0. */
MUST_CHECK enum status maintenance_count_replaced(struct sql_session *session,
                                                  struct object_id id, struct object_id index,
                                                  bool is_concurrent);
/* In PostgreSQL, a rewrite by ALTER TABLE or REFRESH resets the table's counts, and only the
 * build of an index that finds rows sets them again. CLUSTER counts the rows itself. */
enum rewrite_count { REWRITE_COUNTS_BY_INDEXES, REWRITE_COUNTS_ITSELF };
/* The same for a table that has got new rows and indexes under its exclusive lock. */
MUST_CHECK enum status maintenance_count_rewritten(struct sql_session *session,
                                                   struct object_id id,
                                                   enum rewrite_count count);

/* The name as it was written, for the target of a job. */
const char *maintenance_name(struct arena *arena, const struct ast_relation *relation);
/* May the current role vacuum and analyze the table? It owns the table or the database, or has
 * the privilege MAINTAIN. */
MUST_CHECK enum status maintenance_is_allowed(struct sql_context *cx,
                                              const struct table_def *table, bool *may_out);
