/* session_state.h: the state of the engine and of a session.
 *
 * Picture:
 *
 *   text --parse--> sql_prepared: statements (struct compiled) --bind, plan--> plan_unit
 *   portal / script --struct run--> execution --batches--> sink
 *
 * See:      README.md, which lists the headers for other folders.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "sql/catalog/access/access.h"
#include "sql/catalog/rows/temporary.h"
#include "sql/foreign_key/foreign_key.h"
#include "sql/session/advisory.h"
#include "sql/session/monitor/accounted.h"
#include "sql/session/monitor/activity.h"
#include "sql/session/monitor/kept_statistics.h"
#include "sql/session/notify/notify.h"
#include "sql/session/present_types.h"
#include "sql/session/routine/routine_effects.h"
#include "sql/session/run.h"
#include "sql/session/trace.h"
#include "sql/session/transaction.h"
#include "sql/settings/settings.h"
#include "sql/sql_move.h"
#include "sql/sql_receipt.h"
#include "storage/txn/objects/sequence_cache.h"

struct asked_sequence;
struct large_descriptors;
struct pending_commit;
struct portal;
struct routine_call;
struct saved_context;

struct sql_engine {
    struct sql_options options;
    struct catalogs *catalogs;
    struct plan_shelf *plan_shelf;
    struct zones *zones;
    struct accounting *accounting;
    struct advisory_locks advisory;
    struct channels channels;
    sql_hear_receipt_fn hear_receipt; /* NULL: nobody does */
    void *receipt_arg;
    struct mutex sessions_mu; /* rank SESSIONS; below it: sessions */
    struct list sessions;
    uint64_t retired_counters[SQL_COUNTERS]; /* of sessions that have ended */
    struct list left;                    /* pending_commit that a late call may still name */
    _Atomic(bool) ready;                 /* catalogs seen; never unset */
    _Atomic(uint64_t) ended_terms;       /* in which this node was the primary */
    _Atomic(unsigned) server_file_count; /* that are open: server_file.h */
};

struct named_prepared {
    struct named named; /* its name is owned */
    struct sql_prepared *prepared;
    struct working_set *working_set; /* owned; NULL until it has run a few times */
    size_t bytes;                    /* in session->named_bytes */
    int64_t made_us;                 /* when the client made it, on any node */
    int64_t use_count;               /* by Bind and EXECUTE in this session */
    int64_t custom_count;            /* those of them that were planned with their values */
};

struct sql_script {
    struct sql_session *session;
    struct sql_prepared *prepared;
    unsigned next_no;
    int64_t start_us; /* the statement_timestamp() of all its statements */
    bool open;
    bool is_rest;   /* of a longer text */
    bool has_begun; /* a statement was tried, though it may have to be tried again */
    /* reading_rest.c: the statements from this one on only read, by their kinds (SEEN) and as
     * they are bound (JUDGED). */
    unsigned reads_from_no;
    enum { REST_UNSEEN, REST_SEEN, REST_JUDGED } rest_stage;
};

enum block {
    BLOCK_NONE,     /* no transaction */
    BLOCK_IMPLICIT, /* of one message or text */
    BLOCK_OPEN,     /* after BEGIN */
    BLOCK_FAILED,   /* waits for ROLLBACK */
};

struct savepoint {
    struct savepoint *outer;
    const char *name;
    uint64_t number;
    size_t settings_mark, follow_up_mark;
    bool read_only; /* the transaction before it, and after it */
    struct foreign_keys_mark keys_mark;
};

struct marked_currval {
    uint64_t mark_number; /* the entry has changed since that mark */
    bool has_value;
    int64_t value;
};

struct sequence_seen {
    uint32_t sequence;
    bool has_value; /* else it is discarded, and stays only for sql_restore_currvals() */
    bool is_untold; /* the client's other session lacks the value */
    int64_t value;
    struct sequence_cache cache;
    struct marked_currval before[CURRVALS_POINT_COUNT];
};

/* Of sql_mark_currvals(). */
struct currvals_mark {
    uint64_t number;
    uint32_t last_sequence;
};

/* What the voters said to the strong read that is about to start. */
enum read_gate {
    READ_GATE_SHUT, /* not asked */
    READ_GATE_OPEN,
    READ_GATE_REFUSED,
};

struct transaction_modes {
    bool repeatable_read, serializable, says_uncommitted, read_only;
    enum ast_choice deferrable;
};

/* A transaction statement that the SQL command EXECUTE has run. As in PostgreSQL, it is
 * complete only at the end of the Query or at the next Sync. */
struct executed_control {
    bool is_pending, chain;
    enum ast_transaction_kind kind;
    struct savepoint *savepoint; /* of SAVEPOINT and ROLLBACK TO; else NULL */
};

/* The session's current transaction. The struct is reused for the next one. */
struct session_transaction {
    struct txn *txn; /* NULL between transactions */
    enum block block;
    bool is_lost;               /* the failed block has had its savepoints on a lost primary */
    bool repeatable_read;       /* also under SERIALIZABLE: see txn_is_serializable() */
    bool says_repeatable;       /* its first definition runs, as in READ COMMITTED */
    bool says_uncommitted;      /* READ COMMITTED was asked for as READ UNCOMMITTED */
    enum ast_choice deferrable; /* as BEGIN or SET TRANSACTION gave it */
    bool in_pipeline;   /* it is implicit, an Execute has run in it, and no Sync has come */
    struct arena arena; /* reset when the transaction ends */
    struct list open_runs;
    const struct long_default *long_defaults;    /* in `arena`; the newest first */
    struct savepoint *savepoints;                /* innermost first */
    struct large_descriptors *large_descriptors; /* in `arena`; NULL: none was opened */
    struct kept_statistics *statistics;          /* owned; NULL: none are kept */
    struct buf configured;  /* names that set_config() has set, each with a zero byte */
    struct buf reported;    /* the same, of those that sql_report_configured() keeps */
    uint64_t reported_at;   /* settings.change_count at its last call */
    bool has_configured;    /* sql_has_configured() */
    bool is_audited;        /* the audit log waits for the end of this transaction */
    uint64_t audited_count; /* statements that succeeded, less those that an exception undid */
    struct executed_control executed;
    /* A node that may not have seen a REVOKE has allowed SET LOCAL of: */
    bool has_unconfirmed_role, has_unconfirmed_setting;

    /* snapshot and catalog */
    bool snapshot_taken;
    bool has_read; /* a statement has begun with a snapshot; a Parse alone does not count */
    bool snapshot_unconfirmed; /* the snapshot was taken without asking the voters */
    uint64_t snapshot_term;    /* the term that admitted writers at that time; 0: none did */
    struct csn kept_csn;       /* of session_hold_snapshot(); 0: none */
    uint64_t catalog_seen;     /* the catalog CSN when the catalog was chosen */
    uint64_t catalog_heard;    /* the same when a query last began: run__renew_present() */
    uint64_t catalog_shown;    /* the same at the last first FETCH of a cursor */
    struct catalog *catalog_ahead;    /* the last result of catalogs_ahead(), or NULL */
    struct old_catalogs old_catalogs; /* that the running statement has used before */

    /* commit */
    struct pending_commit *commit, *spare_commit;
    char commit_tag[96];
    struct buf follow_ups; /* the work that the commit waits for: maintenance_follow_commit() */
    struct buf indexed;    /* sql/catalog/rows/indexed_tables.h */
    struct gtid doubt;     /* of a commit whose outcome is unknown; number 0: none */
    struct transaction_modes first_modes; /* before BEGIN or SET TRANSACTION changed any */
    uint8_t modes_before_error;           /* of a failed block: sql_modes_after_loss() then */
    bool id_was_shown;                    /* by txid_current() or its like */
    bool chain;                           /* COMMIT AND CHAIN */
    struct transaction_modes chain_modes; /* of the transaction that follows */
};

/* The session's cache of functions and procedures, and their running calls (routine/). */
struct session_routines {
    struct list cached; /* struct routine, the newest first */
    unsigned cached_count;
    struct names readings;             /* first_readings.h */
    struct routine_call *call;         /* the innermost; NULL: no routine runs */
    struct routine_query *listed_loop; /* the innermost FOR loop over a query; or NULL */
    struct saved_context *saved;       /* the innermost; or NULL */
    bool looks_back;                   /* the session uses the catalog of an earlier snapshot */
    struct catalog *set_aside;         /* the newest catalog, while `looks_back` */
    struct object_id readable;         /* routine_let_read() */
    const char *busy_with; /* the running utility statement, except CALL and its like */
    const struct held_tables *held;      /* the innermost (run.h); or NULL */
    struct trigger_times *trigger_times; /* of the running EXPLAIN ANALYZE; or NULL */
    uint64_t definition_count; /* statements of routines that may have changed the catalog */
    struct arena raised;       /* diag.whole of the last long error that a routine raised */
    struct routine_effects effects;
};

/* The parsed texts that the session can find again (prepared.c). */
struct statement_cache {
    struct list texts; /* struct sql_prepared by its text, the newest first */
    unsigned text_count;
    struct shapes *shapes; /* texts by their shape (shapes.h); NULL: none yet */
    uint64_t last_text_no;
    unsigned planning_count; /* statements that are being planned, one within the other */
    const char *repeated_signature; /* sql_repeat_prepare() */
    struct names names;             /* struct named_prepared, including the unnamed statement */
    struct names listings;          /* of statements in another session: prepared_view.h */
    struct names former_names;      /* prepared_undo.h */
};

/* Views and tables with policies that a replica can read, by their id modulo the length. */
struct read_relations {
    uint64_t version; /* sql_routing_version() */
    uint32_t ids[32];
};

/* What the client's other session has of them: superuser_settings.c. */
struct superuser_settings {
    struct buf there;    /* its values */
    bool is_shared;      /* it is on the primary, and was given those of this session */
    bool is_unconfirmed; /* only a replica has checked the right to a value of this session */
};

/* What the session has changed, for its prepared statements: literals.c. */
struct own_changes {
    struct buf ids;       /* of the objects that its transaction has changed */
    size_t applied_bytes; /* of `ids` */
    struct buf untold;    /* ids that a router has yet to hear */
    bool has_untold_literals;
    bool has_had_temporary; /* the first temporary object has been counted as a change */
};

struct sql_session {
    struct sql_engine *engine;
    struct list link;       /* in engine->sessions */
    struct sql_context cx;  /* template of each run's; its catalog is the session's reference */
    struct arena statement; /* of utility statements and scripts: reset at each */
    char *user, *database;
    uint32_t login_role; /* the id of `user` */
    uint64_t session_no;
    struct waiter *waiter;
    void (*committed)(void *arg);
    void (*submitting)(void *arg);
    bool (*commits_part)(void *arg);
    void (*terminate)(void *arg);
    bool (*term_ended)(void *arg);
    sql_write_receipt_fn write_receipt; /* NULL: its commits have none */
    bool (*ask_primary)(void *arg, const char *query, bool may_connect, int64_t *number_out);
    void *node_arg; /* of these functions */
    uint64_t receipt_term;
    struct sql_end client, server;
    struct rng rng, sampling_rng; /* of random(), and of ANALYZE */
    bool rng_is_seeded;           /* by setseed() */
    bool has_added_label;         /* see sql_context */
    struct trace trace;
    struct activity activity;
    struct present_types present_types;

    bool is_of_node;    /* as in its options */
    bool has_caught_up; /* or has tried to, before its first read on a replica */
    bool met_primary;   /* a primary has served it: session__read_level() */

    /* Only a replica, which may not have seen a REVOKE, has checked the right: */
    bool is_login_unconfirmed; /* to log in, and to the role that the login has set */
    bool is_role_unconfirmed;  /* to a later SET ROLE or SET SESSION AUTHORIZATION */

    uint64_t maintenance_seen; /* catalog CSN of settings.in_maintenance; 0: not read */

    struct session_transaction transaction;
    struct session_routines routines;
    struct statement_cache cache;

    /* the running statement */
    const char *query;          /* the client's text; NULL between statements */
    _Atomic(bool) only_reads;   /* sql_only_reads_or_waits() */
    _Atomic(bool) reads_to_end; /* sql_reads_to_end() */
    struct sql_place place;
    /* sql_ask_for_routines(): the term of a CALL or DO whose snapshot is not confirmed, or 0 */
    _Atomic(uint64_t) routine_term;
    /* While `only_reads`: its statement, or NULL once another has run in it. Else stale. */
    const struct run *reader;
    bool commits_itself;      /* statement__commits_itself() of the last step */
    bool lifts_read_only;     /* the statement may write in READ ONLY; its routines may not */
    bool runs_executed;       /* the statement has taken the place of an EXECUTE */
    enum read_gate read_gate; /* until the statement that asked has run */
    bool read_awaited;        /* it or its message has waited for a fresh enough state */

    struct settings settings;
    struct superuser_settings superuser_settings;
    struct read_relations read_relations; /* route_calls.c */
    struct encoding_map *encoding_maps;   /* those that it has needed */
    struct temp_use temp_use;
    struct temporary temporary;
    struct own_changes changes;
    struct buf on_commit;    /* define/table/temporary.c */
    uint64_t ended_terms;    /* the engine's, when the session had nothing to move: kept.c */
    bool has_used_held;      /* sql_has_used_held_cursor() */
    bool unit_has_used_held; /* so the next transaction of the unit begins with that mark */

    struct advisory_owner advisory;
    struct session_notify notify;
    struct sql_sink *sink; /* of the statement that runs, for warnings of functions; or NULL */
    struct unsent_notice *unsent; /* of that statement; NULL: it cannot fail for a notice */
    struct foreign_keys foreign_keys;
    struct access_cache access_cache;
    struct index_scan *spare_scan;
    struct session_accounts accounts;

    struct names portals;
    struct portal *driven_portal;  /* of the running Bind or Execute; or NULL */
    unsigned unnamed_cursor_count; /* portal_unused_name() */
    bool holds_uncommitted;        /* some portal awaits_commit */
    size_t named_bytes;            /* that portals and named statements take */
    struct portal *spare_portal;   /* the unnamed one, between two uses */
    struct sql_script script;
    struct run script_run;
    struct run *copying; /* whose COPY FROM takes input */

    struct sequence_seen *sequences;
    unsigned sequence_count, sequence_capacity;
    uint32_t last_sequence;
    struct currvals_mark currvals_marks[CURRVALS_POINT_COUNT];
    bool has_untold_sequences, has_untold_discard;
    bool primary_is_silent; /* it has not told a last_value in this transaction */
    struct asked_sequence *asked_sequences; /* the primary's answers, in transaction.arena */
};
