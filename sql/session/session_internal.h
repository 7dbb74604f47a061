/* session_internal.h: what the files of sql/ share: a session, its transaction, plans and
 * portals.
 *
 * Picture:
 *
 *   text --parse--> sql_prepared: statements (struct compiled) --bind, plan--> plan_unit
 *   portal / script --struct run--> execution --batches--> sink
 *
 * See:      README.md.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "base/errors.h"
#include "base/hash.h"
#include "base/list.h"
#include "base/names.h"
#include "sql/bind/bind.h"
#include "sql/catalog/access/access.h"
#include "sql/catalog/access/policy.h"
#include "sql/catalog/conflicts/references.h"
#include "sql/catalog/rows/change.h"
#include "sql/catalog/rows/temporary.h"
#include "sql/exec/exec.h"
#include "sql/exec/key_events.h"
#include "sql/func/value_text.h"
#include "sql/parse/parse.h"
#include "sql/session/advisory.h"
#include "sql/session/commit.h"
#include "sql/session/monitor/accounted.h"
#include "sql/session/monitor/activity.h"
#include "sql/settings/settings.h"
#include "sql/sql_text.h"
#include "storage/txn/objects/sequence_cache.h"
#include "storage/txn/snapshot.h"

#include <stdatomic.h>

#define TEXT_CACHE_MAX 32u         /* statements of a session kept by their text */
#define TEXT_CACHE_BYTES_MAX 4096u /* longer texts are not kept */
#define RESTARTS_MAX 16u /* of a statement whose tables changed while it waited for a lock */
#define TEXT_WITHHELD "(withheld: the text may contain a password)"
/* Goes by the words of the text, so it also finds a statement inside a string. */
bool session__may_set_password(const char *text);

struct sql_engine {
    struct sql_options options;
    struct catalogs *catalogs;
    struct zones *zones;
    struct accounting *accounting;
    struct advisory_locks advisory;
    struct mutex sessions_mu; /* rank SESSIONS; below it: sessions */
    struct list sessions;
    uint64_t retired_counters[SQL_COUNTERS]; /* of sessions that have ended */
    struct list left;    /* pending_commit that a late call may still name */
    _Atomic(bool) ready; /* catalogs seen; never unset */
};

/* ---- statements ---- */
/* What the literals of a statement were first read with. A new plan reads them alike. */
struct literal_basis {
    struct text_style style;
    int64_t now_us;
    uint64_t style_changes, path_changes; /* of the settings at that time */
};

/* A bound and planned query; immutable but for the count. One session's. */
struct plan_unit {
    bool
        now_was_read; /* a constant such as 'today': the same text means something else later */
    unsigned reference_count;
    struct arena arena;
    struct catalog *catalog;  /* reference: definitions that the plan borrows */
    uint64_t index_changes;   /* store_index_changes() when it was planned */
    uint64_t meaning_changes; /* settings.meaning_changes when it was planned */
    uint64_t style_changes;
    struct literal_basis literals;
    bool keeps_literals;  /* as they were read, when TimeZone or DateStyle changes */
    struct acting acting; /* the role that it was planned for */
    struct query *query;
    struct plan *plan;
    const struct plan *paced; /* plan_paced() of `plan`; NULL until a run asks for it */
    struct execution *idle;   /* of an earlier run, for the next */
    bool has_result;          /* rows, if only of no columns */
    unsigned column_count;
    struct sql_column *columns;
};

/* One statement of a text. */
struct compiled {
    const struct ast_statement *ast;
    struct bind_params params; /* types in the owner's arena, once bound */
    uint64_t fingerprint;      /* of its normalized text; 0: not computed yet */
    bool described;            /* columns of a utility statement are known */
    struct plan_unit *unit;    /* of the query, or of the one that EXPLAIN shows; else NULL */
    unsigned column_count;     /* of utility statements that return rows */
    const struct sql_column *columns;
};

/* A parsed text: of Parse, PREPARE or the simple protocol. */
struct sql_prepared {
    struct list link;         /* in session->texts while kept by its text */
    unsigned reference_count; /* names, portals, scripts, the list */
    struct arena arena;       /* text and tree */
    const char *text;
    const struct long_name *long_names; /* of the text */
    uint64_t text_hash;
    uint64_t text_no;     /* from 1; its session gives no other text the same */
    unsigned given_count; /* parameter types given by the client */
    const struct type **given;
    unsigned count;
    struct compiled *statements;
    bool needs_primary; /* as far as the text alone tells */
    struct {
        bool may_write;
        uint64_t version; /* sql_routing_version(); 0: not asked yet */
    } calls;              /* what route_calls.c found out about the functions that it calls */
    struct sql_prepared *owner; /* of PREPARE: the text whose tree it borrows; a reference */
};

struct named_prepared {
    struct named named; /* its name is owned */
    struct sql_prepared *prepared;
    size_t bytes; /* in session->named_bytes */
};

/* ---- running ---- */
struct copy_in;
struct spool;

/* A statement being run: of a portal, a cursor or a script. From its first batch to its last it
 * is open: it goes by a snapshot of its own, whatever runs between two of its batches. */
struct run {
    struct list link; /* in session->open_runs while open */
    struct snapshot snapshot;
    struct sql_prepared *prepared; /* reference */
    struct compiled *compiled;
    struct plan_unit *unit; /* reference, while executing */
    struct sql_context cx;  /* of the execution, which borrows it */
    struct execution *execution;
    struct spool *spool; /* the rows of a finished run that are still to be sent; or NULL */
    struct batch *batch; /* not sent whole yet: from first_row on */
    unsigned first_row;
    bool started, finished, failed, sent_columns;
    bool is_bound;       /* Bind has started it, and no row was asked for yet */
    bool is_paced;       /* its execution is one of unit->paced */
    bool is_inner;       /* of EXECUTE, whose own run fails the transaction */
    bool keeps_snapshot; /* of a STABLE routine: it does not start again after a lock */
    bool looks_at_keys;  /* its rows are changed, and foreign keys are being looked at */
    uint64_t row_count, earlier_row_count; /* sent in this step, and in those before */
    int64_t start_us; /* its statement_timestamp(), if the clock is read already; else 0 */
    int64_t spent_ns; /* in its earlier steps */
    struct copy_in *copy_in;
};

struct cursor; /* sql/cursor/cursor.h */

struct portal {
    struct named named; /* its name is owned */
    uint64_t savepoint; /* within which it was opened; 0: none */
    bool awaits_commit; /* WITH HOLD, of the transaction that is ending */
    bool is_superseded; /* unnamed, and a Query has come since its last use */
    struct cursor
        *cursor; /* of DECLARE, or of the first FETCH or MOVE that names it; or NULL */
    int64_t created_us;
    size_t bytes; /* in session->named_bytes */
    struct arena arena;
    struct value *params;
    const struct type **param_types;
    unsigned param_count;
    struct slice formats; /* sql_portal_set_formats() */
    char tag[32];         /* of its finished run, if the statement gives rows */
    struct run run;
};

struct sql_script {
    struct sql_session *session;
    struct sql_prepared *prepared;
    unsigned next_no;
    int64_t start_us; /* the statement_timestamp() of all its statements */
    bool open;
    bool has_begun; /* a statement was tried, though it may have to be tried again */
};

/* ---- transactions ---- */
enum block {
    BLOCK_NONE,     /* no transaction */
    BLOCK_IMPLICIT, /* of one message or text */
    BLOCK_OPEN,     /* after BEGIN */
    BLOCK_FAILED,   /* waits for ROLLBACK */
};

/* A statement of a foreign key (foreign_key.c), kept for the next row. */
struct key_statement {
    uint32_t constraint, kind;
    uint64_t catalog; /* catalog_number() whose names are in its text */
    struct sql_prepared *prepared;
};
#define KEY_STATEMENTS 64u

struct savepoint {
    struct savepoint *outer;
    const char *name;
    uint64_t number;
    size_t settings_mark, follow_up_mark;
    bool read_only;                    /* the transaction before it, and after it */
    size_t deferred_mark, timing_mark; /* of key_events.deferred and key_timing */
};

struct sequence_seen {
    uint32_t sequence;
    int64_t value;
    struct sequence_cache cache;
};

/* A utility statement that waits for a lock looks again with a newer catalog. What it has found
 * in the ones before stays where it is until the statement ends. */
struct old_catalogs {
    bool keep;
    struct catalog **items;
    unsigned count, capacity;
};

/* What the voters said to the strong read that is about to start. */
enum read_gate {
    READ_GATE_SHUT, /* not asked */
    READ_GATE_OPEN,
    READ_GATE_REFUSED,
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
    void (*terminate)(void *arg);
    bool (*ask_primary)(void *arg, const char *query, bool may_connect, int64_t *number_out);
    void *node_arg; /* of the four */
    struct sql_end client, server;
    struct rng rng, sampling_rng; /* of random(), and of ANALYZE */
    struct activity activity;

    bool is_of_node;  /* as in its options */
    bool met_primary; /* a primary has served it: session__read_level() */

    uint64_t maintenance_seen; /* catalog CSN of settings.in_maintenance; 0: not read */

    /* transaction */
    struct txn *txn;
    struct list open_runs;
    const char *query;  /* the client's text, while one of its statements runs; else NULL */
    bool runs_executed; /* the statement has taken the place of an EXECUTE */
    enum block block;
    bool snapshot_taken, repeatable_read;
    bool says_uncommitted;  /* READ COMMITTED was asked for as READ UNCOMMITTED */
    struct csn kept_csn;    /* of an earlier snapshot that DROP looks through again; 0: none */
    struct buf configured;  /* names that set_config() has set, each with a zero byte */
    bool is_audited;        /* the audit log waits for the end of this transaction */
    uint64_t audited_count; /* statements that succeeded, less those that an exception undid */
    bool in_pipeline; /* an Execute has run in the implicit transaction, and no Sync came */
    bool snapshot_unconfirmed; /* it was taken without asking the voters, */
    uint64_t snapshot_term;    /* while this term admitted writers; 0: none did */
    enum read_gate read_gate;  /* until the statement that asked has run */
    bool read_awaited; /* this statement or message has waited for a state fresh enough */
    struct arena txn_arena;
    struct large_descriptors *large_descriptors; /* in txn_arena; NULL: none was opened */
    struct savepoint *savepoints;                /* innermost first */
    uint64_t catalog_seen;                       /* catalog CSN when the catalog was chosen */
    struct catalog *catalog_ahead;               /* the last of catalogs_ahead(), or NULL */
    struct old_catalogs old_catalogs;            /* what the statement under way had before */
    struct pending_commit *commit, *spare_commit;
    char commit_tag[96];
    struct buf follow_ups; /* what the commit waits for: maintenance_follow_commit() */
    struct gtid doubt;     /* of a commit given up; number 0: none */
    bool chain;            /* COMMIT AND CHAIN */
    enum isolation chain_isolation;
    bool chain_read_only, chain_says_uncommitted;

    /* routines (routine.h, saved_context.h) */
    struct arena raised;  /* diag.whole of the last long error that one has raised */
    struct list routines; /* those that are kept, the newest first */
    unsigned routine_count;
    struct routine_call *routine_call; /* the innermost; NULL: none runs */
    struct vantage *vantage;
    struct catalog *set_aside; /* the newest catalog, while `looks_back` */
    bool looks_back;
    bool checks_keys;          /* foreign_key.c is at work */
    const char *busy_with;     /* the utility statement that runs, but for CALL and its like */
    uint64_t definition_count; /* of statements of routines that may have changed the catalog */

    struct settings settings;
    struct temp_use temp_use;
    struct temporary temporary;
    struct buf on_commit; /* define/temporary.c */

    struct advisory_owner advisory;
    struct sql_sink *sink; /* of the statement that runs, for warnings of functions; or NULL */
    struct key_events key_events;
    struct buf key_timing; /* of SET CONSTRAINTS: struct key_timing, the newest counts */
    struct key_statement key_statements[KEY_STATEMENTS];
    struct access_cache access_cache;
    struct session_accounts accounts;

    struct list texts; /* sql_prepared by text, newest first */
    unsigned text_count;
    uint64_t last_text_no;
    struct names names; /* named_prepared; the unnamed one, too */
    struct names portals;
    bool holds_uncommitted;      /* some portal awaits_commit */
    size_t named_bytes;          /* that both take */
    struct portal *spare_portal; /* the unnamed one, between two uses */
    struct sql_script script;
    struct run script_run;
    struct run *copying; /* whose COPY FROM takes input */

    struct sequence_seen *sequences;
    unsigned sequence_count, sequence_capacity;
    uint32_t last_sequence;
    bool primary_is_silent; /* it has not told a last_value in this transaction */
    struct asked_sequence *asked_sequences; /* in txn_arena: what the primary has answered */
};

/* ---- session.c ---- */
/* With what changes by itself brought up to date. */
const struct settings *session__settings(struct sql_session *session);
bool session__in_recovery(struct sql_context *cx); /* this node is a replica */

/* ---- identity.c ---- */
/* Lets a statement that takes no snapshot look at the catalogs. The flag is for
 * session__end_lookup(). */
MUST_CHECK enum status session__begin_lookup(struct sql_session *session, bool *is_first_out);
void session__end_lookup(struct sql_session *session, bool is_first);
/* Does a change of this setting depend on privileges? Then session__set() needs a snapshot. */
bool session__guards_setting(const char *name);
/* 40001 if the current role has lost an attribute or a membership since the snapshot. */
MUST_CHECK enum status session__check_role_stands(struct sql_context *cx);
bool session__is_superuser_setting(const char *name);
/* Has the current role the privileges of pg_read_all_settings? Needs a snapshot. */
MUST_CHECK enum status session__reads_all_settings(struct sql_context *cx, bool *may_out);
/* As sql_setting(), but a routine with SET search_path gets that path, and a restricted setting
 * needs session__reads_all_settings(). */
MUST_CHECK enum status session__read_setting(struct sql_context *cx, const char *name,
                                             const char **value_out);
/* At the login: what ALTER ROLE .. SET has stored becomes the defaults. */
MUST_CHECK enum status session__apply_role_settings(struct sql_session *session);
/* settings_set() with the checks of privileges. `value` NULL: the default. */
MUST_CHECK enum status session__set(struct sql_context *cx, const char *name, const char *value,
                                    enum setting_scope scope);

/* ---- alter_system.c ---- */
/* Brings settings.in_maintenance up to date. The session has a snapshot. */
MUST_CHECK enum status session__read_maintenance(struct sql_session *session,
                                                 struct diag *diag);
/* For a command that changes or locks rows: 25006 in the maintenance mode. */
MUST_CHECK enum status session__forbid_maintenance(struct sql_session *session,
                                                   const char *command);
/* The same for a utility statement that writes; superusers may still change definitions. */
MUST_CHECK enum status session__check_maintenance(struct sql_session *session,
                                                  const struct ast_statement *ast);

/* ---- maintenance.c ---- */
/* May the statement end its transaction, and so its own portal, before it returns? */
bool statement__commits_itself(const struct ast_statement *ast);

/* ---- roles/role_setting.c ---- */
/* Checks the privileges and the value, and stores the setting for later logins. */
MUST_CHECK enum status roles_store_setting(struct sql_session *session,
                                           const struct ast_role_setting *ast);

/* ---- reads.c ---- */
bool run__reads_for_client(const struct ast_statement *ast);
/* As it was set; else strong if a primary has ever served the session, and session if not. */
enum settings_reads session__read_level(struct sql_session *session);
/* Before the snapshot or the definitions for `ast` are taken: waits until this node's state is
 * as fresh as the level demands. A strong read on the primary uses the next two instead. */
MUST_CHECK enum status session__await_read(struct sql_session *session,
                                           const struct ast_statement *ast, struct diag *diag);
/* Must the primary ask the voters whether it still leads before this strong read starts? A
 * transaction that has written finds that out at its commit. */
bool session__must_ask(struct sql_session *session, const struct ast_statement *ast);
/* Asks the voters about a snapshot that was taken without asking, if no commit will show that
 * this node was the primary: after "UPDATE 0" or a 23505, and before a read by the snapshot of
 * an earlier Parse. `ast` is NULL for an error in the data of a COPY or in the checks of a
 * COMMIT. Gives the statement's status, or 40001. */
MUST_CHECK enum status session__confirm_snapshot(struct sql_session *session,
                                                 const struct ast_statement *ast,
                                                 enum status status, struct diag *diag);
/* Before a look at roles and privileges alone: waits as the level `session` does. */
MUST_CHECK enum status session__await_lookup(struct sql_session *session, struct diag *diag);

/* ---- transaction.c ---- */
int64_t session__now_us(const struct sql_session *session); /* since 2000 */
MUST_CHECK enum status session__begin_at(struct sql_session *session, enum block block,
                                         int64_t start_us, struct diag *diag);
MUST_CHECK enum status session__begin(struct sql_session *session, enum block block,
                                      struct diag *diag);
/* The snapshot of a statement, and the catalog that goes with it. */
MUST_CHECK enum status session__snapshot(struct sql_session *session, struct diag *diag);
void session__set_repeatable_read(struct sql_session *session, bool repeatable_read);
/* The next statement is the transaction's first again. */
void session__forget_snapshot(struct sql_session *session);
/* Around a utility statement: definitions that it has looked up stay until it ends. */
void session__keep_catalogs(struct sql_session *session);
void session__drop_catalogs(struct sql_session *session);
/* Have others changed definitions since, so that a statement that has waited for a lock should
 * look again with a new snapshot? */
bool session__definitions_moved(const struct sql_session *session);
/* Ends the transaction: SQL_DONE, SQL_COMMITTING (session->commit_tag is the tag), SQL_FAILED.
 */
enum sql_state session__commit(struct sql_session *session, const char *tag, struct diag *diag);
/* The same, but `committed` is called in the place of the session's. */
enum sql_state session__commit_telling(struct sql_session *session, const char *tag,
                                       void (*committed)(void *arg), void *arg,
                                       struct diag *diag);
void session__abort(struct sql_session *session, enum block block_after);
/* Ends a transaction that has only looked at the catalog, without counting it. */
void session__end_unseen(struct sql_session *session);
/* Reports 25P02. */
enum status session__refuse_failed_block(struct diag *diag);
/* A statement failed: what is left of its transaction. */
void session__fail(struct sql_session *session);
/* `savepoint` stays where it is until it is released. */
void session__set_savepoint(struct sql_session *session, struct savepoint *savepoint,
                            const char *name);
void session__release_savepoint(struct sql_session *session, const struct savepoint *savepoint);
/* The savepoint stays. `had_definitions` false: the catalog is known not to have changed. */
void session__rollback_to(struct sql_session *session, struct savepoint *savepoint,
                          bool had_definitions);
/* BEGIN, COMMIT, SAVEPOINT ... */
void session__run_transaction(struct sql_session *session,
                              const struct ast_transaction *statement, struct sql_sink *sink,
                              struct sql_result *result);
/* SET TRANSACTION and BEGIN's modes. */
MUST_CHECK enum status session__set_modes(struct sql_session *session,
                                          const struct ast_transaction_modes *modes,
                                          struct diag *diag);
/* SET transaction_isolation and SET transaction_read_only are SET TRANSACTION by another name;
 * *is_mode_out false: `name` is neither. */
MUST_CHECK enum status session__set_mode_by_name(struct sql_context *cx, const char *name,
                                                 const char *value, bool *is_mode_out);
/* Told to the client if client_min_messages lets it through. */
void session__notice(struct sql_session *session, struct sql_sink *sink, const char *severity,
                     const char *sqlstate, const char *format, ...) PRINTF_LIKE(5, 6);
struct notice {
    const char *severity, *sqlstate, *detail; /* `detail` NULL: none */
};
void session__notice_detail(struct sql_session *session, struct sql_sink *sink,
                            const struct notice *notice, const char *format, ...)
    PRINTF_LIKE(4, 5);
/* The same of a complete message, also as DEBUG, LOG or INFO. */
void session__report(struct sql_session *session, struct sql_sink *sink, const char *severity,
                     const struct diag *diag);
/* A transaction of several statements: a block, a text of more than one, or a routine. */
bool session__in_block(const struct sql_session *session);
/* 25001 inside a block. */
MUST_CHECK enum status session__forbid_block(struct sql_session *session, const char *what,
                                             struct diag *diag);
/* As session__snapshot(), within a statement: REPEATABLE READ stays with the definitions that
 * others had committed when the statement began. */
MUST_CHECK enum status session__refresh_latest(struct sql_session *session, struct diag *diag);

/* ---- prepared.c ---- */
MUST_CHECK enum status prepared__parse(struct sql_session *session, const char *text,
                                       const uint32_t *param_types, unsigned param_count,
                                       struct sql_prepared **prepared_out, struct diag *diag);
/* The same into text->parsed, unless that is there and its plans are current. */
MUST_CHECK enum status prepared__of_text(struct sql_text *text, struct diag *diag);
/* The notices of the grammar about the text. */
void prepared__give_notices(struct sql_session *session, const struct sql_prepared *prepared,
                            struct sql_sink *sink);
/* As prepared__parse(), not kept by its text. */
MUST_CHECK enum status prepared__read(struct sql_session *session, const char *text,
                                      const uint32_t *param_types, unsigned param_count,
                                      struct sql_prepared **prepared_out, struct diag *diag);
/* The statement within a PREPARE, with a reference; not kept by its text. */
struct sql_prepared *prepared__within(struct sql_session *session, struct sql_prepared *owner,
                                      const struct ast_statement *statement,
                                      const uint32_t *param_types, unsigned param_count);
struct sql_prepared *prepared__ref(struct sql_prepared *prepared);
void prepared__unref(struct sql_prepared *prepared); /* NULL is fine */
/* Of a statement that PREPARE has named, it is that whole PREPARE. */
struct slice prepared__statement_text(const struct sql_prepared *prepared,
                                      const struct compiled *compiled);
/* Binds and plans if it is not done or stale. The session has a snapshot. A statement that is
 * not supported is refused, and so is one whose parameters have no type (42P18). */
MUST_CHECK enum status prepared__compile(struct sql_session *session,
                                         struct sql_prepared *prepared,
                                         struct compiled *compiled, struct diag *diag);
struct named_prepared *prepared__find(struct sql_session *session, const char *name);
/* What an EXECUTE without arguments names, if that has no parameters and is not a query; else
 * NULL. Only Parse gives such a statement a name. */
struct sql_prepared *prepared__executed_utility(struct sql_session *session,
                                                const struct ast_statement *ast);
/* 53200 when the session's statements and portals would take too much with these. */
MUST_CHECK enum status session__take_named(struct sql_session *session, size_t bytes,
                                           struct diag *diag);
/* Takes `prepared`. */
MUST_CHECK enum status prepared__add_name(struct sql_session *session, const char *name,
                                          struct sql_prepared *prepared, struct diag *diag);
void prepared__remove_name(struct sql_session *session, struct named_prepared *named);
void prepared__close_all(struct sql_session *session); /* names; the cache stays */
void prepared__drop_texts(struct sql_session *session);
/* At Bind: plans the statement again if definitions have changed, and takes the snapshot of a
 * REPEATABLE READ transaction. */
MUST_CHECK enum status prepared__renew(struct sql_session *session,
                                       struct sql_prepared *prepared, struct diag *diag);
bool statement__is_query(const struct ast_statement *statement);
bool statement__ends_transaction(const struct ast_statement *statement); /* or ROLLBACK TO */
/* The query that is planned for a statement: itself, or one inside of it; NULL: none. */
const struct ast_statement *statement__query(const struct ast_statement *statement);
bool statement__needs_primary(const struct ast_statement *statement);
/* A BEGIN without READ WRITE, or a query that would need the primary only for set_config(). */
bool statement__suits_local_reader(const struct ast_statement *statement);
/* Does the text call a routine that may write, directly or through other routines? */
bool prepared__calls_writer(struct sql_session *session, struct sql_prepared *prepared);
/* For sql_each_configured(). */
void session__note_configured(struct sql_session *session, const char *name);
/* SELECT set_config('name', 'value', false) and no more is a SET: the name; else NULL. */
const char *statement__config_set(const struct ast_statement *statement);
struct plan_unit *plan_unit__ref(struct plan_unit *unit);
void plan_unit__unref(struct plan_unit *unit);

/* ---- run.c ---- */
/* Starts or goes on; `row_limit` 0: all. Fills state and tag. Does not end transactions, but
 * for COMMIT and its like. After SQL_FAILED the transaction has been dealt with. */
void run__step(struct sql_session *session, struct run *run, uint64_t row_limit,
               struct sql_sink *sink, struct sql_result *result);
void run__init(struct run *run, struct sql_session *session, struct sql_prepared *prepared,
               struct compiled *compiled, struct arena *arena);
void run__close(struct run *run);
/* statement_timeout counts from here; a resumed portal's from its resumption. Returns now. */
int64_t run__start_clock(struct sql_session *session);
/* What a FETCH does before it runs, for a cursor that the protocol's Execute reads. */
MUST_CHECK enum status run__start_fetch(struct sql_session *session, struct sql_result *result);
void run__stop(struct run *run); /* it gives no more rows */
/* Undoes run__bind() if no row was asked for yet, so that the run starts at its first Execute.
 * False: the run stays open. */
bool run__unbind(struct run *run);
/* Binds, plans and begins a query, with the session's snapshot. */
MUST_CHECK enum status run__open(struct sql_session *session, struct run *run,
                                 struct sql_result *result);
/* The same at Bind: the run takes its snapshot and its table locks, and reads no row yet. */
MUST_CHECK enum status run__bind(struct sql_session *session, struct run *run,
                                 struct sql_result *result);
/* For an open run that may be left before its last row: volatile calls will run only for the
 * rows that are fetched. Does nothing once a row was read. */
MUST_CHECK enum status run__pace(struct run *run);
/* Around each further read of an open run: it goes on with its own snapshot, and with the
 * definitions that this shows. */
void run__enter(struct sql_session *session, struct run *run, struct sql_result *result);
void run__leave(struct sql_session *session);
/* A statement that is no query and no transaction statement, once it has its snapshot. */
MUST_CHECK enum status run__utility(struct sql_session *session, struct run *run,
                                    struct sql_sink *sink, struct sql_result *result);
/* All rows are read: its plan keeps the execution for the next run. */
void run__keep_execution(struct run *run);
/* Sends up to `limit` rows (0: all) of run->batch, and adds their number to run->row_count. */
MUST_CHECK enum status run__send_rows(struct run *run, uint64_t limit, struct sql_sink *sink);
/* Rows [first, first + count) of a batch as a batch of their own, in `arena`. */
struct batch *run__cut_batch(struct arena *arena, const struct batch *batch, unsigned first,
                             unsigned count);
/* All of a query that another statement needs (nested.h); errors go to session->cx.diag. */
MUST_CHECK enum status run__nested(struct sql_session *session, struct run *run, bool newest,
                                   struct sql_sink *sink, uint64_t *changed_out);
/* What a sink's refusal of rows means to the statement: 57014, 57P01, 53200 or 08006. */
MUST_CHECK enum status run__sink_status(const struct sql_context *cx, enum status status);
/* Rows of text made by a utility statement. */
struct text_rows {
    struct sql_sink *sink;
    const struct sql_context *cx;
    unsigned column_count;
    struct batch batch;
    struct sql_column *columns;
};
void text_rows__init(struct text_rows *rows, struct sql_sink *sink,
                     const struct sql_context *cx, const char *const *names,
                     unsigned column_count);
MUST_CHECK enum status text_rows__send(struct text_rows *rows, const char *const *values);
/* Binds and plans a query within a utility statement (COPY (query)), which has no parameters.
 */
MUST_CHECK enum status run__plan_query(struct sql_session *session,
                                       const struct ast_statement *statement,
                                       struct query **query_out, struct plan **plan_out);
/* REPEATABLE READ: 40001 if the query or its WITH list changes a table whose definition is
 * newer than the snapshot. */
MUST_CHECK enum status session__check_changed_tables(const struct sql_session *session,
                                                     struct sql_context *cx,
                                                     const struct query *query);

/* ---- utility.c ---- */
/* Runs a statement that is no query and no transaction statement. */
void utility__run(struct sql_session *session, struct run *run, struct sql_sink *sink,
                  struct sql_result *result);
/* A run of the statement that EXECUTE names, with its arguments; `compiled` is NULL if that
 * statement is empty. The caller closes the run. */
MUST_CHECK enum status utility__init_execute(struct sql_session *session,
                                             const struct ast_execute *execute,
                                             struct run *run_out);
/* The values of a SET as the text of the setting. */
const char *utility__set_text(struct arena *arena, const struct ast_set *set);
const struct type *explain__result_type(const struct ast_explain *explain);
/* Columns of SHOW, EXPLAIN and EXECUTE. */
MUST_CHECK enum status utility__describe(struct sql_session *session,
                                         struct sql_prepared *prepared,
                                         struct compiled *compiled);
MUST_CHECK enum status session__forbid_read_only(struct sql_session *session,
                                                 const char *command);

/* ---- the statements of parse/statements.def, one function each ---- */
/* The statement is run->compiled->ast; result->tag is set already. VACUUM ends the transaction
 * that it runs in, and the portal with `run` may go with it. */
typedef enum status statement_fn(struct sql_session *session, struct run *run,
                                 struct sql_sink *sink, struct sql_result *result);
#define STATEMENT(kind, tag, flags, run) statement_fn statement__##run;
#define STATEMENT_CORE(kind, tag, flags)
#include "sql/parse/statements.def"
#undef STATEMENT
#undef STATEMENT_CORE

/* ---- ddl*.c ---- */
/* Shared by the ddl files. */
MUST_CHECK enum status ddl__schema(struct sql_session *session,
                                   const struct ast_relation *relation, uint32_t *schema_out);
MUST_CHECK enum status ddl__find_table(struct sql_session *session,
                                       const struct ast_relation *relation, const char *verb,
                                       const struct table_def **table_out);
/* A relation of any kind; of an index also its table. *table_out NULL: there is none. */
MUST_CHECK enum status ddl__find_relation(struct sql_context *cx,
                                          const struct ast_relation *name,
                                          const struct table_def **table_out,
                                          const struct index_def **index_out);
MUST_CHECK enum status ddl__lock(struct sql_session *session, struct object_id table,
                                 enum table_lock_mode mode);
/* ddl__lock() from SHARE on locks the partitions, too. This locks no other table. */
MUST_CHECK enum status ddl__lock_alone(struct sql_session *session, struct object_id table,
                                       enum table_lock_mode mode);
/* With all its partitions, whatever the mode. */
MUST_CHECK enum status ddl__lock_tree(struct sql_session *session, struct object_id id,
                                      enum table_lock_mode mode);
/* The same for any object, by its id. Afterwards the snapshot shows all that depends on it;
 * 40001 under REPEATABLE READ if it does not. */
MUST_CHECK enum status ddl__lock_object(struct sql_session *session, uint32_t object,
                                        enum table_lock_mode mode);
/* 40001 under REPEATABLE READ if any definition has changed since the snapshot. */
MUST_CHECK enum status ddl__require_newest_catalog(struct sql_session *session);
/* Finds a type, locks it, and looks again; *type_out NULL: there is none. */
MUST_CHECK enum status ddl__lock_type(struct sql_session *session,
                                      const struct ast_relation *name,
                                      enum table_lock_mode mode, const struct type **type_out);
/* 55006: an open cursor reads the table, or keys of its rows are still to be looked at. */
MUST_CHECK enum status ddl__check_idle(struct sql_session *session,
                                       const struct table_def *table, const char *verb);
/* 55006: an open cursor reads an index that is to be dropped. */
MUST_CHECK enum status ddl__check_index_idle(struct sql_session *session,
                                             const struct index_def *index);
/* A name of PostgreSQL's making that is free: "t_a_key", "t_a_key1" ...; in cx->arena. */
MUST_CHECK enum status ddl__make_name(struct sql_session *session, uint32_t schema,
                                      const char *name1, const char *name2, const char *label,
                                      const char **name_out);
/* The same of a constraint: "t_a_check". `columns` NULL: not in the name. */
MUST_CHECK enum status ddl__make_constraint_name(struct sql_session *session,
                                                 const struct table_def *table,
                                                 const char *columns, const char *label,
                                                 const char **name_out);
/* "a_b" of columns a, b, for the name of an index. */
const char *ddl__column_names(struct arena *arena, const struct table_def *table,
                              const struct index_column *columns, unsigned count);
MUST_CHECK enum status ddl__check_key_size(struct sql_context *cx, unsigned count);
MUST_CHECK enum status ddl__create_table(struct sql_session *session,
                                         const struct ast_create_table *statement,
                                         struct sql_sink *sink);
MUST_CHECK enum status ddl__alter_table(struct sql_session *session,
                                        const struct ast_alter_table *statement,
                                        struct sql_sink *sink);
/* The commands of the statement, on a table that is locked and takes them. */
MUST_CHECK enum status ddl__run_commands(struct sql_session *session, struct object_id table,
                                         const struct ast_alter_table *statement,
                                         struct sql_sink *sink);
MUST_CHECK enum status ddl__drop_relations(struct sql_session *session,
                                           const struct ast_drop *statement,
                                           struct sql_sink *sink);
MUST_CHECK enum status ddl__create_index(struct sql_session *session,
                                         const struct ast_create_index *statement,
                                         struct sql_sink *sink);
/* What an index computes, for catalog_add_index(): fills all of `program` but the names and
 * types of the columns. */
struct index_exprs;
struct index_program;
struct new_index;
MUST_CHECK enum status ddl__make_index_program(struct sql_context *cx,
                                               const struct table_def *table,
                                               struct index_exprs *exprs,
                                               struct index_program *program,
                                               struct new_index *index);
/* 42P07, or with `if_not_exists` a notice, when the schema has a relation of that name. */
MUST_CHECK enum status ddl__check_free_name(struct sql_session *session, uint32_t schema,
                                            const char *name, bool if_not_exists,
                                            struct sql_sink *sink, bool *taken_out);
/* 42710: there is a type of that name. */
MUST_CHECK enum status ddl__add_column(struct sql_session *session, struct object_id table_id,
                                       const struct ast_alter_command *command,
                                       struct sql_sink *sink);
/* composite.c: 0A000 if values of the relation's row type are kept where column `no` cannot get
 * another type, or where no column can be dropped. */
MUST_CHECK enum status ddl__check_field_unused(struct sql_context *cx,
                                               const struct table_def *relation, unsigned no);
MUST_CHECK enum status ddl__check_field_unindexed(struct sql_context *cx,
                                                  const struct table_def *relation);
MUST_CHECK enum status ddl__check_free_type(struct sql_context *cx, uint32_t schema,
                                            const char *name);
/* OWNER TO of an object in `schema` (0: in none). `role` is as in ast_role.h. */
MUST_CHECK enum status ddl__change_owner(struct sql_context *cx, struct object_ref ref,
                                         uint32_t schema, const char *role);
/* catalog_get_table() of a relation that the current role owns. ddl__find_table(),
 * ddl__find_relation() and ddl__find_type() require that, too. */
MUST_CHECK enum status ddl__get_owned(struct sql_context *cx, const struct ast_relation *name,
                                      const struct table_def **table_out);
/* The type, or 42704. */
MUST_CHECK enum status ddl__find_type(struct sql_context *cx, const struct ast_relation *name,
                                      const struct type **type_out);
/* *found_out false: there is no such type. */
MUST_CHECK enum status ddl__drop_type(struct sql_session *session,
                                      const struct ast_drop *statement,
                                      const struct ast_relation *name, struct sql_sink *sink,
                                      bool *found_out);
/* "public.t" with quotes where they are needed. */
void ddl__append_table(const struct table_def *table, struct buf *out);
/* The default of a column as it is kept, into `out`, whose name and type are known. */
MUST_CHECK enum status ddl__store_default(struct sql_context *cx, const struct ast_expr *ast,
                                          struct new_column *out);
/* The column is there, as a generated one: what it is computed by. */
MUST_CHECK enum status ddl__generate_column(struct sql_context *cx, const struct ast_expr *ast,
                                            const struct table_def *table, unsigned no);
/* A generated column, `from` or a later one, that reads column `no`; column_count: none. */
MUST_CHECK enum status ddl__find_generated(struct sql_context *cx,
                                           const struct table_def *table, unsigned no,
                                           unsigned from, unsigned *reader_out);
/* Replaces the name by an identity's SEQUENCE NAME, if `options` (may be NULL) has one. */
MUST_CHECK enum status ddl__take_sequence_name(struct sql_session *session, uint32_t schema,
                                               const struct ast_create_sequence *options,
                                               const char **name_io);
/* The sequences of serial columns come first: the columns' defaults name them. */
MUST_CHECK enum status ddl__add_serial_sequences(struct sql_session *session,
                                                 const struct ast_create_table *statement,
                                                 uint32_t schema, struct new_column *columns,
                                                 struct object_id *sequences);
MUST_CHECK enum status ddl__add_foreign_key(struct sql_session *session, struct object_id table,
                                            const struct ast_constraint *ast);
/* Checks the rows, unless the key is NOT VALID, and adds it without derived keys. */
MUST_CHECK enum status ddl__store_foreign_key(struct sql_session *session,
                                              struct constraint_def *key);
/* 23503 if a row refers to a key that is not there. */
MUST_CHECK enum status ddl__check_references(struct sql_session *session,
                                             const struct constraint_def *key);
/* 23503 if a row refers to the partition of a derived key. */
MUST_CHECK enum status ddl__check_unreferenced(struct sql_session *session,
                                               const struct constraint_def *key);
/* Gives the key a free name of PostgreSQL's making: "t_a_fkey". */
MUST_CHECK enum status ddl__name_foreign_key(struct sql_session *session,
                                             const struct table_def *table,
                                             struct constraint_def *key);
/* Has the table any row that is committed now, or the transaction's own? */
MUST_CHECK enum status ddl__has_rows(struct sql_context *cx, struct object_id table,
                                     bool *has_out);
/* One that was taken away while its columns changed: its index is found anew, its rows are
 * looked at again if `checks`. */
MUST_CHECK enum status ddl__restore_foreign_key(struct sql_session *session,
                                                const struct constraint_def *key, bool checks);
/* 42710 if the table has one of that name. */
MUST_CHECK enum status ddl__check_constraint_name(struct sql_context *cx,
                                                  const struct table_def *table,
                                                  const char *name);
MUST_CHECK enum status ddl__drop_constraint(struct sql_session *session, struct object_id table,
                                            const struct ast_alter_command *command,
                                            struct sql_sink *sink);
MUST_CHECK enum status ddl__validate_constraint(struct sql_session *session,
                                                struct object_id table,
                                                const struct ast_alter_command *command,
                                                struct sql_sink *sink);
MUST_CHECK enum status ddl__add_constraint(struct sql_session *session, struct object_id table,
                                           const struct ast_constraint *constraint,
                                           struct sql_sink *sink);
/* From 0; column_count: there is none. */
unsigned ddl__column_no(const struct table_def *table, const char *name);
/* The same; 42703 if there is none. */
MUST_CHECK enum status ddl__find_column(struct sql_session *session, struct object_id table,
                                        const char *name, const struct table_def **table_out,
                                        unsigned *no_out);
MUST_CHECK enum status ddl__check_column_name(struct sql_context *cx, const char *name);
MUST_CHECK enum status ddl__drop_column(struct sql_session *session, struct object_id table,
                                        const struct ast_alter_command *command,
                                        struct sql_sink *sink);
MUST_CHECK enum status ddl__add_identity(struct sql_session *session, struct object_id table,
                                         const struct ast_alter_command *command,
                                         struct sql_sink *sink);
MUST_CHECK enum status ddl__set_identity(struct sql_session *session, struct object_id table,
                                         const struct ast_alter_command *command,
                                         struct sql_sink *sink);
MUST_CHECK enum status ddl__drop_identity(struct sql_session *session, struct object_id table,
                                          const struct ast_alter_command *command,
                                          struct sql_sink *sink);
/* A command of ALTER TABLE, run on a relation that is locked. */
typedef enum status alter_command_fn(struct sql_session *session, struct object_id relation,
                                     const struct ast_alter_command *command,
                                     struct sql_sink *sink);
alter_command_fn ddl__alter_constraint, ddl__set_statistics, ddl__set_storage;
alter_command_fn ddl__set_compression;
alter_command_fn ddl__alter_column_options, ddl__switch_user_triggers, ddl__switch_all_triggers;
alter_command_fn ddl__set_replica_identity, ddl__set_cluster, ddl__set_logged;
/* Marks a new relation as UNLOGGED if the statement has named it so. */
MUST_CHECK enum status ddl__note_unlogged(struct sql_context *cx,
                                          const struct ast_relation *name,
                                          struct object_id relation);
MUST_CHECK enum status ddl__alter_options(struct sql_context *cx, struct object_id relation,
                                          enum relation_kind kind,
                                          const struct ast_alter_command *command);
/* 0A000 for a check option of a view that rows cannot be changed through. */
MUST_CHECK enum status ddl__check_view_options(struct sql_context *cx,
                                               const struct query *query, const char *options);
/* A new table becomes a materialized view of the query, without rows. */
MUST_CHECK enum status ddl__materialize(struct sql_context *cx, struct object_id table,
                                        const struct query *query);
/* Options of ALTER SEQUENCE. */
MUST_CHECK enum status ddl__change_sequence(struct sql_session *session,
                                            const struct ast_create_sequence *ast,
                                            const struct table_def *sequence);
MUST_CHECK enum status ddl__alter_types(struct sql_session *session, struct object_id table,
                                        const struct ast_alter_table *statement,
                                        struct sql_sink *sink);
MUST_CHECK enum status ddl__drop_schemas(struct sql_session *session,
                                         const struct ast_drop *statement,
                                         struct sql_sink *sink);
/* 23502 if a row has none; `column_no` from 0. */
MUST_CHECK enum status ddl__set_not_null(struct sql_session *session, struct object_id table,
                                         unsigned column_no);
MUST_CHECK enum status ddl__add_sequence(struct sql_session *session, uint32_t schema,
                                         const char *name, const struct type *type,
                                         const struct ast_create_sequence *options,
                                         struct object_id *id_out);
/* Options of CREATE SEQUENCE (`old_type` NULL) or ALTER SEQUENCE over what `d` holds. */
MUST_CHECK enum status ddl__sequence_options(struct sql_context *cx,
                                             const struct ast_create_sequence *options,
                                             const struct type *old_type,
                                             const struct type *type,
                                             struct sequence_definition *d);
/* Of column `no`, from 0. */
MUST_CHECK enum status ddl__identity_sequence(struct sql_context *cx, struct object_id table,
                                              unsigned no,
                                              const struct table_def **sequence_out);
/* CREATE TABLE (LIKE ..): the statement with the columns and constraints that are copied; then,
 * when the table is there, what else is. */
MUST_CHECK enum status ddl__add_likes(struct sql_session *session,
                                      const struct ast_create_table *statement,
                                      struct ast_create_table *all_out);
MUST_CHECK enum status ddl__finish_likes(struct sql_session *session,
                                         const struct ast_create_table *statement,
                                         struct object_id table, struct sql_sink *sink);
/* ---- temporary.c ---- */
MUST_CHECK enum status temporary__check_on_commit(struct sql_context *cx, uint32_t schema,
                                                  enum ast_on_commit on_commit);
void temporary__note(struct sql_session *session, struct object_id table,
                     enum ast_on_commit on_commit);
/* Does what was asked for by ON COMMIT, in the transaction that is about to end. */
MUST_CHECK enum status temporary__before_commit(struct sql_session *session, struct diag *diag);
/* Drops all that the session has. */
MUST_CHECK enum status temporary__discard(struct sql_session *session);

/* OWNED BY table.column */
MUST_CHECK enum status ddl__own_sequence(struct sql_session *session,
                                         const struct ast_create_sequence *statement,
                                         struct object_id sequence);
/* Of a query's result: a type that can be stored, a name that none before it has. */
MUST_CHECK enum status ddl__check_new_column(struct sql_context *cx,
                                             const struct new_column *columns, unsigned no);
MUST_CHECK enum status ddl__bind_columns(struct sql_session *session,
                                         const struct ast_column_def *column,
                                         struct new_column *out);

MUST_CHECK enum status copy__start_in(struct sql_session *session, struct run *run,
                                      const struct ast_copy *statement, struct sql_sink *sink);
void copy__close_in(struct copy_in *copy); /* takes copy; NULL is fine */
MUST_CHECK enum status copy__out(struct sql_session *session, const struct ast_copy *statement,
                                 struct sql_sink *sink, uint64_t *row_count_out);

/* ---- script.c ---- */
void script__copy_done(struct sql_session *session, struct sql_result *result);

/* ---- portal.c ---- */
/* At the end of a transaction: all but cursors WITH HOLD of earlier ones. */
void portal__close_all(struct sql_session *session);
void portal__close_held(struct sql_session *session);
/* CLOSE ALL and DISCARD ALL, which `run` is running. */
void portal__close_others(struct sql_session *session, const struct run *run);
/* A Query begins. PostgreSQL drops the unnamed portal then. Here the portal stays usable until
 * it is in the way of a definition, which calls the second function. */
void portal__supersede_unnamed(struct sql_session *session);
void portal__close_superseded(struct sql_session *session);
/* The block has failed. The portals that were opened within the savepoint (0: all) cannot be
 * run any more, and keep their names until the rollback. */
void portal__fail_since(struct sql_session *session, uint64_t savepoint);
/* Cursors WITH HOLD outlive their transaction only if it has committed. */
void portal__settle_held(struct sql_session *session, bool committed);
bool portal__any_held(struct sql_session *session);
/* Those that were opened within the savepoint. */
void portal__close_since(struct sql_session *session, uint64_t savepoint);
/* RELEASE: they belong to the savepoint around it, `outer` (0: to the transaction). */
void portal__move_out(struct sql_session *session, uint64_t savepoint, uint64_t outer);
void portal__free_spare(struct sql_session *session);
struct portal *portal__find(struct sql_session *session, const char *name); /* or NULL */
/* NULL: the portal gives no rows. */
const struct sql_column *portal__columns(struct sql_session *session,
                                         const struct portal *portal, unsigned *count_out);
/* Only a SELECT that changes no table may stop in the middle of its work. */
bool portal__runs_in_steps(const struct portal *portal);
/* The name is free, or "". */
struct portal *portal__new(struct sql_session *session, const char *name);
void portal__close(struct sql_session *session, struct portal *portal);
/* What the portal has grown by counts as its session's. */
MUST_CHECK enum status portal__take_bytes(struct sql_session *session, struct portal *portal,
                                          struct diag *diag);

/* ---- session.c ---- */
const struct func_session_hooks *session__hooks(void);
