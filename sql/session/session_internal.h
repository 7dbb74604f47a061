/* session_internal.h: the engine, a session, and the functions that only sql/session uses.
 *
 * Picture:
 *
 *   text --parse--> sql_prepared: statements (struct compiled) --bind, plan--> plan_unit
 *   portal / script --struct run--> execution --batches--> sink
 *
 * See:      README.md, which lists the headers for other folders.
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
#include "sql/foreign_key/foreign_key.h"
#include "sql/func/value_text.h"
#include "sql/parse/parse.h"
#include "sql/session/advisory.h"
#include "sql/session/commit.h"
#include "sql/session/monitor/accounted.h"
#include "sql/session/monitor/activity.h"
#include "sql/session/portal.h"
#include "sql/session/statements.h"
#include "sql/settings/settings.h"
#include "sql/sql_text.h"
#include "storage/txn/objects/sequence_cache.h"
#include "storage/txn/snapshot.h"

#include <stdatomic.h>

#define TEXT_CACHE_MAX 32u         /* statements of a session kept by their text */
#define TEXT_CACHE_BYTES_MAX 4096u /* longer texts are not kept */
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
struct named_prepared {
    struct named named; /* its name is owned */
    struct sql_prepared *prepared;
    size_t bytes; /* in session->named_bytes */
};

/* ---- running ---- */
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

struct savepoint {
    struct savepoint *outer;
    const char *name;
    uint64_t number;
    size_t settings_mark, follow_up_mark;
    bool read_only; /* the transaction before it, and after it */
    struct foreign_keys_mark keys_mark;
};

struct sequence_seen {
    uint32_t sequence;
    int64_t value;
    struct sequence_cache cache;
};

/* What the voters said to the strong read that is about to start. */
enum read_gate {
    READ_GATE_SHUT, /* not asked */
    READ_GATE_OPEN,
    READ_GATE_REFUSED,
};

struct transaction_modes {
    bool repeatable_read, says_uncommitted, read_only;
};

/* The session's current transaction. The struct is reused for the next one. */
struct session_transaction {
    struct txn *txn; /* NULL between transactions */
    enum block block;
    bool repeatable_read;
    bool says_uncommitted; /* READ COMMITTED was asked for as READ UNCOMMITTED */
    bool in_pipeline;      /* it is implicit, an Execute has run in it, and no Sync has come */
    struct arena arena;    /* reset when the transaction ends */
    struct list open_runs;
    struct savepoint *savepoints;                /* innermost first */
    struct large_descriptors *large_descriptors; /* in `arena`; NULL: none was opened */
    struct buf configured;  /* names that set_config() has set, each with a zero byte */
    bool is_audited;        /* the audit log waits for the end of this transaction */
    uint64_t audited_count; /* statements that succeeded, less those that an exception undid */

    /* snapshot and catalog */
    bool snapshot_taken;
    bool snapshot_unconfirmed; /* the snapshot was taken without asking the voters */
    uint64_t snapshot_term;    /* the term that admitted writers at that time; 0: none did */
    struct csn kept_csn;       /* of session_hold_snapshot(); 0: none */
    uint64_t catalog_seen;     /* the catalog CSN when the catalog was chosen */
    struct catalog *catalog_ahead;    /* the last result of catalogs_ahead(), or NULL */
    struct old_catalogs old_catalogs; /* that the running statement has used before */

    /* commit */
    struct pending_commit *commit, *spare_commit;
    char commit_tag[96];
    struct buf follow_ups; /* the work that the commit waits for: maintenance_follow_commit() */
    struct gtid doubt;     /* of a commit whose outcome is unknown; number 0: none */
    struct transaction_modes first_modes; /* before BEGIN or SET TRANSACTION changed any */
    bool chain;                           /* COMMIT AND CHAIN */
    struct transaction_modes chain_modes; /* of the transaction that follows */
};

/* The session's cache of functions and procedures, and their running calls (routine/). */
struct session_routines {
    struct list cached; /* struct routine, the newest first */
    unsigned cached_count;
    struct routine_call *call;   /* the innermost; NULL: no routine runs */
    struct saved_context *saved; /* the innermost; or NULL */
    bool looks_back;             /* the session uses the catalog of an earlier snapshot */
    struct catalog *set_aside;   /* the newest catalog, while `looks_back` */
    const char *busy_with;       /* the running utility statement, except CALL and its like */
    uint64_t definition_count;   /* statements of routines that may have changed the catalog */
    struct arena raised;         /* diag.whole of the last long error that a routine raised */
};

/* The parsed texts that the session can find again (prepared.c). */
struct statement_cache {
    struct list texts; /* struct sql_prepared by its text, the newest first */
    unsigned text_count;
    uint64_t last_text_no;
    struct names names; /* struct named_prepared, including the unnamed statement */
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

    struct session_transaction transaction;
    struct session_routines routines;
    struct statement_cache cache;

    /* the running statement */
    const char *query;        /* the client's text; NULL between statements */
    bool runs_executed;       /* the statement has taken the place of an EXECUTE */
    enum read_gate read_gate; /* until the statement that asked has run */
    bool read_awaited;        /* it or its message has waited for a fresh enough state */

    struct settings settings;
    struct temp_use temp_use;
    struct temporary temporary;
    struct buf on_commit; /* define/table/temporary.c */

    struct advisory_owner advisory;
    struct sql_sink *sink; /* of the statement that runs, for warnings of functions; or NULL */
    struct foreign_keys foreign_keys;
    struct access_cache access_cache;
    struct session_accounts accounts;

    struct names portals;
    bool holds_uncommitted;      /* some portal awaits_commit */
    size_t named_bytes;          /* that portals and named statements take */
    struct portal *spare_portal; /* the unnamed one, between two uses */
    struct sql_script script;
    struct run script_run;
    struct run *copying; /* whose COPY FROM takes input */

    struct sequence_seen *sequences;
    unsigned sequence_count, sequence_capacity;
    uint32_t last_sequence;
    bool primary_is_silent; /* it has not told a last_value in this transaction */
    struct asked_sequence *asked_sequences; /* the primary's answers, in transaction.arena */
};

/* ---- session.c ---- */
/* Returns the settings, after updating those that reflect the state of session and node. */
const struct settings *session__current_settings(struct sql_session *session);
bool session__in_recovery(struct sql_context *cx); /* this node is a replica */

/* ---- identity.c ---- */
/* Does a change of this setting depend on privileges? Then session__set() needs a snapshot. */
bool session__guards_setting(const char *name);
/* 40001 if the current role has lost an attribute or a membership since the snapshot. */
MUST_CHECK enum status session__check_role_stands(struct sql_context *cx);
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
/* As session_forbid_maintenance(), for a utility statement that writes. Superusers may still
 * change definitions. */
MUST_CHECK enum status session__check_maintenance(struct sql_session *session,
                                                  const struct ast_statement *ast);

/* ---- maintenance.c ---- */
/* May the statement end its transaction, and so its own portal, before it returns? */
bool statement__commits_itself(const struct ast_statement *ast);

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
void session__set_repeatable_read(struct sql_session *session, bool repeatable_read);
/* The next statement is the transaction's first again. */
void session__forget_snapshot(struct sql_session *session);
/* Ends the transaction. Returns SQL_DONE, SQL_FAILED, or SQL_COMMITTING with the tag in
 * transaction.commit_tag. */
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

/* ---- prepared.c ---- */
MUST_CHECK enum status prepared__parse(struct sql_session *session, const char *text,
                                       const uint32_t *param_types, unsigned param_count,
                                       struct sql_prepared **prepared_out, struct diag *diag);
/* The same into text->parsed, unless that is there and its plans are current. */
MUST_CHECK enum status prepared__of_text(struct sql_text *text, struct diag *diag);
/* The notices of the grammar about the text. */
void prepared__give_notices(struct sql_session *session, const struct sql_prepared *prepared,
                            struct sql_sink *sink);
/* The statement within a PREPARE, with a reference; not kept by its text. */
struct sql_prepared *prepared__within(struct sql_session *session, struct sql_prepared *owner,
                                      const struct ast_statement *statement,
                                      const uint32_t *param_types, unsigned param_count);
/* Of a statement that PREPARE has named, it is that whole PREPARE. */
struct slice prepared__statement_text(const struct sql_prepared *prepared,
                                      const struct compiled *compiled);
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
bool statement__ends_transaction(const struct ast_statement *statement); /* or ROLLBACK TO */
bool statement__needs_primary(const struct ast_statement *statement);
/* A BEGIN without READ WRITE, or a query that would need the primary only for set_config(). */
bool statement__suits_local_reader(const struct ast_statement *statement);
/* Does the text call a routine that may write, directly or through other routines? */
bool prepared__calls_writer(struct sql_session *session, struct sql_prepared *prepared);
/* For sql_each_configured(). */
void session__note_configured(struct sql_session *session, const char *name);
/* SELECT set_config('name', 'value', false) and no more is a SET: the name; else NULL. */
const char *statement__config_set(const struct ast_statement *statement);

/* ---- run.c ---- */
/* Starts or goes on; `row_limit` 0: all. Fills state and tag. Does not end transactions, but
 * for COMMIT and its like. After SQL_FAILED the transaction has been dealt with. */
void run__step(struct sql_session *session, struct run *run, uint64_t row_limit,
               struct sql_sink *sink, struct sql_result *result);
/* statement_timeout counts from here; a resumed portal's from its resumption. Returns now. */
int64_t run__start_clock(struct sql_session *session);
/* What a FETCH does before it runs, for a cursor that the protocol's Execute reads. */
MUST_CHECK enum status run__start_fetch(struct sql_session *session, struct sql_result *result);
/* Undoes run__bind() if no row was asked for yet, so that the run starts at its first Execute.
 * False: the run stays open. */
bool run__unbind(struct run *run);
/* As run_open(), at Bind: the run takes its snapshot and table locks, and reads no row yet. */
MUST_CHECK enum status run__bind(struct sql_session *session, struct run *run,
                                 struct sql_result *result);
/* A statement that is no query and no transaction statement, once it has its snapshot. */
MUST_CHECK enum status run__utility(struct sql_session *session, struct run *run,
                                    struct sql_sink *sink, struct sql_result *result);
/* Sends up to `limit` rows (0: all) of run->batch, and adds their number to run->row_count. */
MUST_CHECK enum status run__send_rows(struct run *run, uint64_t limit, struct sql_sink *sink);
/* All of a query that another statement needs (nested.h); errors go to session->cx.diag. */
MUST_CHECK enum status run__nested(struct sql_session *session, struct run *run, bool newest,
                                   struct sql_sink *sink, uint64_t *changed_out);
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

/* ---- utility.c ---- */
/* Runs a statement that is no query and no transaction statement. */
void utility__run(struct sql_session *session, struct run *run, struct sql_sink *sink,
                  struct sql_result *result);
const struct type *explain__result_type(const struct ast_explain *explain);
/* Columns of SHOW, EXPLAIN and EXECUTE. */
MUST_CHECK enum status utility__describe(struct sql_session *session,
                                         struct sql_prepared *prepared,
                                         struct compiled *compiled);

/* ---- script.c ---- */
void script__copy_done(struct sql_session *session, struct sql_result *result);

/* ---- portal.c ---- */
/* At the end of a transaction: all but cursors WITH HOLD of earlier ones. */
void portal__close_all(struct sql_session *session);
void portal__close_held(struct sql_session *session);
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
/* NULL: the portal gives no rows. */
const struct sql_column *portal__columns(struct sql_session *session,
                                         const struct portal *portal, unsigned *count_out);

/* ---- session.c ---- */
const struct func_session_hooks *session__hooks(void);
