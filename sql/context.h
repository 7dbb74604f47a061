/* context.h: what a running statement can reach: its memory, transaction, session and node.
 * Owns:   nothing. Lives as long as the statement.
 * Thread: the session's.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "base/arena.h"
#include "base/errors.h"
#include "base/memory.h"
#include "base/rng.h"
#include "base/status.h"
#include "sql/types/database_encoding.h"
#include "sql/types/text_style.h"
#include "sql/types/vector.h"
#include "storage/store.h"

struct sql_session;
struct sql_engine;
struct catalog;
struct sql_host;
struct variable_bytes;
struct key_events;
struct temporary;
struct trigger_call;
struct ddl_event;
struct ddl_log;
struct listed_table;
struct access_cache;
struct call_sites;
struct plan_needs;
struct index_scan;
struct tally_writer;
struct expr;
struct user_function;
struct func_session_hooks; /* sql/func/func_session.h */
struct func_catalog_hooks; /* sql/func/func_catalog.h */

/* The first role. It is always a superuser and keeps its name. */
#define BOOTSTRAP_ROLE 10u
#define BOOTSTRAP_ROLE_NAME "postgres"

/* The database that every cluster keeps, with this name. */
#define DATABASE_POSTGRES_OID 5u
#define DATABASE_POSTGRES_NAME "postgres"
#define DATABASE_ALL 0u /* of what they have in common; a context in it reads all of them */

struct session_roles {
    uint32_t session, current; /* by SET SESSION AUTHORIZATION, and by SET ROLE */
};

/* Overrides the session's current role for a part of a statement. */
struct acting {
    uint32_t role; /* 0: no override */
    /* The tables of a constraint, in a query that the server wrote to enforce it; else 0.
     * Privileges and policies do not apply to them, except in functions that it calls. */
    uint32_t exempt[2];
    bool finds_keys; /* that query looks for the keys that rows refer to */
    bool is_definer; /* only SECURITY DEFINER routines have overridden the role */
    bool is_copying; /* it binds a part of another table's definition: ast_expr.is_copied */
    /* In the query of a cursor: the role that opened it, which needs EXECUTE; else 0. */
    uint32_t opener;
};

/* The enable_* settings that are off, of those that the planner follows. */
struct disabled_methods {
    bool seq_scan, index_scan, index_only_scan, bitmap_scan, partition_pruning;
};

/* The settings of parallel scans (sql/exec/gather.h). */
struct parallel_limits {
    unsigned worker_count; /* for one scan, beside the session's own thread */
    unsigned build_count;  /* the same for the build of an index */
    uint64_t table_bytes;  /* a smaller table is scanned by one thread */
    bool is_forced;        /* workers start although no core is idle */
};

struct sql_context {
    struct sql_engine *engine;
    struct sql_session *session;
    struct store *store;
    struct catalog *catalog;
    /* Of a query that goes on after definitions have changed: the newest ones; else NULL. They
     * decide about privileges, and the statements of its functions use them. */
    struct catalog *present;
    struct call_sites *sites;    /* of the open query (session/routine/call_sites.h); or NULL */
    const struct sql_host *host; /* and its argument */
    void *host_arg;
    const struct func_session_hooks *session_hooks; /* what functions ask of the session */
    const struct func_catalog_hooks *catalog_hooks; /* and of the catalog */
    /* plpgsql_as_steps(), which lies above the binder */
    enum status (*as_steps)(struct sql_context *cx, const struct user_function *function,
                            bool is_ascii, struct expr **expr_out);
    /* expr_evaluate(), which lies above it, too */
    enum status (*evaluate)(struct sql_context *cx, const struct expr *expr,
                            struct value *value_out);
    struct txn *txn;     /* NULL while binding outside one */
    struct arena *arena; /* of the statement */
    struct diag *diag;
    struct rng *rng;       /* of the session: random() */
    bool *rng_is_seeded;   /* by setseed(); NULL: nobody asks */
    bool *has_added_label; /* to an enum, ever in this session; NULL: no session */
    int64_t txn_start_us;  /* now(): microseconds since 2000-01-01 UTC */
    int64_t statement_start_us;
    bool now_was_read;          /* by a text such as 'today' */
    bool style_was_read;        /* by the text of a date, a time or an interval */
    const struct value *params; /* $1 .. ; values of a bound portal */
    const struct type *const *param_types;
    unsigned param_count;
    struct variable_bytes *variables; /* of the routine that runs the statement; or NULL */
    const char *database;             /* the name of the session's */
    uint32_t database_id;             /* whose definitions it reads and writes */
    enum database_encoding encoding;  /* of that database */
    bool knows_ascii_only;            /* only ASCII has letters there, as in LC_CTYPE "C" */
    bool shows_for_parser;            /* see sql_context_of_reread_text() */
    bool shows_all_args; /* calls are shown as a plan has them: by position, with defaults */
    bool shows_as_0_6_0; /* see sql_context_of_compared_text() */
    const struct session_roles *roles; /* as they are now; NULL: the engine's own work */
    struct acting acting;
    struct access_cache *access_cache; /* sql/catalog/access/access.h; or NULL */
    struct index_scan **spare_scan;    /* a stopped one for catalog__scan(); or NULL */
    const char *const *search_path;    /* the setting, as it is now; NULL: "public" */
    const struct text_style *style;    /* as it is now; NULL: that of stored texts */
    uint64_t memory_limit_bytes;       /* of one query; 0: none */
    uint64_t work_bytes;       /* of one operator, before it uses files; 0: it never does */
    struct temp_use *temp_use; /* what its session has in files */
    struct temporary
        *temporary;      /* its temporary objects: sql/catalog/rows/temporary.h; or NULL */
    struct buf *changed; /* ids of objects: sql/catalog/objects/stamp.h; or NULL */
    struct buf *indexed; /* sql/catalog/rows/indexed_tables.h; or NULL */
    struct catalog_reads *reads;   /* sql/catalog/cache/reads.h; NULL: nobody notes them */
    struct plan_needs *needs;      /* sql/bind/plan_needs.h; NULL: nobody notes them */
    struct object_id off_path;     /* a new table that must not hide its source; 0: none */
    struct object_id refilled;     /* a table whose rows the statement writes anew; 0: none */
    struct tally_writer *advice;   /* sql/exec/advice.h; NULL: scans are not counted */
    struct key_events *key_events; /* sql/exec/key_events.h; NULL: foreign keys do not count */
    const struct disabled_methods *disabled; /* as they are now; NULL: none */
    const struct parallel_limits *parallel;  /* as they are now; NULL: no parallel scans */
    const bool *is_replica; /* session_replication_role, as it is now; NULL: origin */
    const struct trigger_call *trigger; /* whose function runs this statement itself; or NULL */
    unsigned trigger_depth;             /* how many triggers are running */
    struct ddl_log *ddl_log;            /* of the command that event triggers watch; or NULL */
    const struct ddl_event *ddl_event;  /* whose trigger is running; or NULL */
    const struct listed_table *listed;  /* sql/catalog/objects/inheritance.h; or NULL */
    uint32_t key_release; /* of the key that is being computed (func/key_basis.h); 0: none */
};

/* The role whose privileges count: current_user. */
static inline uint32_t
sql_role(const struct sql_context *cx)
{
    return cx->acting.role != 0 ? cx->acting.role
           : cx->roles != NULL  ? cx->roles->current
                                : BOOTSTRAP_ROLE;
}

static inline uint32_t
sql_session_role(const struct sql_context *cx)
{
    return cx->roles != NULL ? cx->roles->session : BOOTSTRAP_ROLE;
}

/* Foreign keys and ordinary triggers are off then. */
static inline bool
sql_acts_as_replica(const struct sql_context *cx)
{
    return cx->is_replica != NULL && *cx->is_replica;
}

/* `cx` may be NULL. */
static inline const struct text_style *
sql_style(const struct sql_context *cx)
{
    return cx != NULL ? cx->style : NULL;
}

/* For texts that are stored, such as the default of a column: they must mean the same in every
 * session, so the session's settings have no say in how they are written and read. */
static inline struct sql_context
sql_context_of_stored_text(const struct sql_context *cx)
{
    struct sql_context stored = *cx;
    stored.search_path = NULL;
    stored.style = NULL;
    return stored;
}

/* More than memory_limit_bytes are needed, or the node has no more for its clients. */
static inline enum status
sql_out_of_memory(struct sql_context *cx)
{
    TRY(memory_report_refusal(cx->diag));
    enum status status =
        diag_fail(cx->diag, STATUS_LIMIT, SQLSTATE_OUT_OF_MEMORY, "out of memory");
    diag_detail(cx->diag, "The statement needs more than its %llu MiB of memory.",
                (unsigned long long)(cx->memory_limit_bytes >> 20));
    diag_hint(cx->diag, "Raise rustydb.statement_memory, or let the statement keep less.");
    return status;
}

/* For a text that the session parses again: names go by its path, and no digit is lost. */
static inline struct sql_context
sql_context_of_reread_text(const struct sql_context *cx)
{
    struct sql_context exact = *cx;
    exact.style = NULL;
    exact.shows_for_parser = true;
    return exact;
}

/* The same as release 0.6.0 would have stored it: without a cast such as price::numeric, and
 * with base types in polymorphic calls. Definitions are compared by such texts. */
static inline struct sql_context
sql_context_of_compared_text(const struct sql_context *cx)
{
    struct sql_context plain = sql_context_of_reread_text(cx);
    plain.shows_as_0_6_0 = true;
    return plain;
}
