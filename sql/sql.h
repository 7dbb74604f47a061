/* sql.h: the SQL engine as node sees it: sessions, prepared statements, portals, transactions.
 *
 * Promises: PostgreSQL 15's semantics of statements, transactions (implicit, explicit, failed)
 *           and errors. Statements run on the caller's thread in blocking style (waits go
 *           through the session's waiter). A top-level commit never blocks: the call answers
 *           SQL_COMMITTING and `committed` is called later, from the apply thread; then node
 *           calls sql_commit_finish() on a thread of its own.
 * Picture:  node: parse -> (prepare -> bind -> run)* -> sync
 *
 *             run --> SQL_READING --> (asked: run again)
 *             run --> SQL_DONE | SQL_SUSPENDED | SQL_COPY_IN
 *             run --> SQL_COMMITTING --> sql_commit_finish
 *
 * Owns:     an engine owns catalog caches; a session its memory, transaction, portals.
 * Thread:   one thread at a time in a session; sql_session_cancel() from any.
 * Fails:    the error of a statement is in `struct sql_result`'s diag; the session goes on.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "base/net.h"
#include "sql/host.h"
#include "sql/parse/targets.h"
#include "sql/types/encoding_map.h"

struct sql_options {
    struct store *store;
    const struct sql_host *host;
    void *host_arg;
    struct env *env;
    const char *cluster_name, *node_name, *data_dir;
    uint64_t origin;                                              /* the Raft id of this node */
    unsigned max_connections, reserved_connections, max_standbys; /* to be shown */
    int64_t page_size, cache_bytes;                               /* the same */
    const bool *vacuums;                                          /* the same; it may change */
};

MUST_CHECK enum status sql_engine_open(const struct sql_options *options,
                                       struct sql_engine **engine_out, struct diag *diag);
void sql_engine_close(struct sql_engine *engine);
/* Writes the catalogs of a new cluster (schemas, database, role) as one ordinary transaction;
 * where they exist, adds what this version has and they lack. On the primary, after writers are
 * admitted, on a thread that may block. */
MUST_CHECK enum status sql_engine_bootstrap(struct sql_engine *engine, struct waiter *waiter,
                                            struct diag *diag);
/* Commits a transaction without changes, which gives the log the time of day. As above. */
MUST_CHECK enum status sql_engine_commit_empty(struct sql_engine *engine, struct waiter *waiter,
                                               struct diag *diag);
/* The catalogs are there: clients may be let in. */
bool sql_engine_ready(struct sql_engine *engine);
/* `postgres`, and the other databases that have relations, in `arena`. */
struct database_list;
MUST_CHECK enum status sql_engine_databases(struct sql_engine *engine, struct waiter *waiter,
                                            struct arena *arena, struct database_list *list_out,
                                            struct diag *diag);
/* This node has vacuumed the table just now. */
void sql_engine_note_vacuum(struct sql_engine *engine, struct waiter *waiter,
                            struct object_id table, bool is_automatic);
/* Removes this node's counts of the relations of dropped databases. */
void sql_engine_forget_dropped(struct sql_engine *engine, struct waiter *waiter);
/* The tablespaces that are committed now, in `arena` (sql/catalog/objects/tablespaces.h). */
struct tablespace_list;
MUST_CHECK enum status sql_engine_tablespaces(struct sql_engine *engine, struct waiter *waiter,
                                              struct arena *arena,
                                              struct tablespace_list *list_out,
                                              struct diag *diag);

/* The keys of the nodes that are committed now, in `arena`. */
MUST_CHECK enum status sql_engine_node_keys(struct sql_engine *engine, struct waiter *waiter,
                                            struct arena *arena, struct node_key **rows_out,
                                            struct diag *diag);
/* On the primary: adds or replaces rows in a transaction of its own, and awaits the commit.
 * That carries the receipt of the session which makes the change. */
struct node_key_change;
MUST_CHECK enum status sql_engine_put_node_keys(struct sql_engine *engine,
                                                const struct node_key_change *change,
                                                const struct node_key *rows, struct diag *diag);

struct table_changes {
    struct object_id table;
    uint64_t changed_rows; /* since its last ANALYZE */
    uint64_t live_rows;
    unsigned percent; /* of its rows that must change, unless it has a share of its own */
};
struct table_name {
    struct buf text; /* with its schema, as SQL, and a zero byte */
    char database[DIAG_NAME_MAX];
};
/* Gives the name of a permanent table of a user if it is due for an automatic ANALYZE, and
 * otherwise leaves the name empty. */
MUST_CHECK enum status sql_engine_table_to_analyze(struct sql_engine *engine,
                                                   struct waiter *waiter,
                                                   const struct table_changes *changes,
                                                   struct table_name *name_out,
                                                   struct diag *diag);

struct index_name {
    struct buf text; /* with its schema, as SQL */
    char database[DIAG_NAME_MAX];
    bool calls_user_function; /* or takes whole rows; a change of either makes it stale */
};
/* Gives the name of a committed index with a key program, and sets its staleness if only its
 * definition shows that (sql/bind/stored_index.h). STATUS_NOT_FOUND, without a diag: it has
 * been dropped. */
struct computed_index;
MUST_CHECK enum status sql_engine_examine_index(struct sql_engine *engine,
                                                struct waiter *waiter,
                                                struct computed_index *index_io,
                                                struct index_name *name_out, struct diag *diag);

/* This node is not the primary any more: sessions that still hold advisory locks end, for their
 * next statements would run elsewhere, without them. So do those with temporary tables, unless
 * they `may_move`. The others are woken, and ask sql_must_pack(). Any thread.
 * Returns how many sessions of this node's own clients it ends. */
unsigned sql_engine_end_term(struct sql_engine *engine, bool may_move);

/* One end of a client's connection. */
struct sql_end {
    char host[64]; /* "": unknown */
    uint16_t port;
};

struct sql_session_options {
    const char *user, *database;
    struct waiter *waiter;        /* borrowed */
    void (*committed)(void *arg); /* apply thread: the pending commit's fate is known */
    /* Session's thread: a commit is about to be proposed; sql_gtid() names it. NULL is fine. */
    void (*submitting)(void *arg);
    /* Session's thread: a CALL, DO or DETACH CONCURRENTLY is about to commit and go on.
     * Whatever fails from here on, the statement must not be run again.
     * False: it must not commit, for a change of the primary or a cancel. NULL is fine. */
    bool (*commits_part)(void *arg);
    /* Any thread: pg_terminate_backend() of this session. NULL: it is refused. */
    void (*terminate)(void *arg);
    /* Any thread: sql_has_notifications() has become true. NULL: the session receives none. */
    void (*notified)(void *arg);
    /* Any thread: sql_must_pack() may have become true. True: a router awaits the image, so
     * the session must not be ended for its advisory locks. NULL is fine. */
    bool (*term_ended)(void *arg);
    /* Session's thread: runs a query for one number in the session that a router keeps for this
     * one on the primary; `is_shared`: any session has that number, also a new one. False:
     * there is no such session, it failed, or it tells its numbers unasked. NULL is fine. */
    bool (*ask_primary)(void *arg, const char *query, bool is_shared, int64_t *number_out);
    void *arg;
    uint64_t session_no; /* pg_backend_pid() */
    struct sql_end client, server;
    const char *tls;    /* borrowed: tls_describe() of the client's stream; NULL: no client */
    uint64_t router_id; /* of the replica whose client this is; 0: it is this node's */
    /* The node's own: it acts as the first superuser, even if that role may not log in, and
     * takes no stored settings. `user` is only shown. */
    bool is_of_node;
    /* Of a session that stands in for an earlier login: it takes the stored settings of these
     * names only, because others were stored since. The list ends with NULL. NULL: all. */
    const char *const *stored_names;
    /* The node has applied all that was acknowledged before the login began. */
    bool has_caught_up;
    /* It stands in for a session that has begun, so LOGIN and CONNECT are not asked again. */
    bool is_admitted;
};
/* 28000 for an unknown user, 3D000 for an unknown database. */
MUST_CHECK enum status sql_session_open(struct sql_engine *engine,
                                        const struct sql_session_options *options,
                                        struct sql_session **session_out, struct diag *diag);
/* Aborts what runs. Not while a commit is pending. Takes session. */
void sql_session_close(struct sql_session *session);
/* From any thread: the running statement ends with 57014 at its next step. */
void sql_session_cancel(struct sql_session *session);

enum sql_state {
    SQL_DONE,
    SQL_READING,    /* nothing done yet: ask the voters, sql_read_admitted(), call again */
    SQL_SUSPENDED,  /* the row limit was reached */
    SQL_COPY_IN,    /* feed sql_copy_data(), then sql_copy_end() */
    SQL_COMMITTING, /* wait for `committed`, then sql_commit_finish() */
    SQL_FAILED,     /* diag says why; an open transaction block is failed now */
};

enum sql_txn_status { SQL_TXN_IDLE = 'I', SQL_TXN_BLOCK = 'T', SQL_TXN_FAILED = 'E' };

struct sql_column {
    const char *name;
    uint32_t table_id;
    uint16_t attribute_no;
    const struct type *type;
    int32_t typmod;
    /* Not 0: the oid that clients get in place of that of `type`. It names a type that is not
     * built, and whose values are sent as those of `type` are. */
    uint32_t described_oid;
};

struct sql_result {
    enum sql_state state;
    char tag[96];     /* command tag once done: "SELECT 3", "" for an empty query */
    struct diag diag; /* of SQL_FAILED */
    bool empty_query;
};

/* Where rows go; called during sql_run on its thread. */
struct sql_sink {
    bool
        binary; /* set around columns() and rows() of a BINARY cursor, which the simple protocol
                    sends so, and around copy_.._begin() */
    bool drops_rows; /* set while a portal runs for which Describe answers NoData */
    /* Before the first rows of a statement that has a result. */
    void (*columns)(struct sql_sink *sink, const struct sql_column *columns, unsigned count);
    /* A status other than OK ends the statement: `diag` says what is wrong with a value, or
     * stays empty when it is the client that is gone. */
    enum status (*rows)(struct sql_sink *sink, const struct batch *batch, struct diag *diag);
    void (*copy_out_begin)(struct sql_sink *sink, unsigned column_count);
    enum status (*copy_out)(struct sql_sink *sink, struct slice line);
    void (*copy_out_end)(struct sql_sink *sink); /* after the last line, before any commit */
    void (*copy_in_begin)(struct sql_sink *sink, unsigned column_count);
    /* NOTICE, WARNING: severity, then a diag with its texts. */
    void (*notice)(struct sql_sink *sink, const char *severity, const struct diag *diag);
};

/* Appends the text of a result's value, with regclass and its like by name. While its statement
 * runs; `session` NULL: they are numbers. */
MUST_CHECK enum status sql_value_show(struct sql_session *session, const struct type *type,
                                      const struct value *value, struct buf *out,
                                      struct diag *diag);

/* ---- simple protocol: one text, statement after statement ---- */
struct sql_script;
/* A syntax error anywhere fails the whole text, as in PostgreSQL. Owned by the session. */
MUST_CHECK enum status sql_script_open(struct sql_session *session, const char *text,
                                       struct sql_script **script_out, struct diag *diag);
unsigned sql_script_count(const struct sql_script *script);
/* How many of its statements have run, a failed one included. */
unsigned sql_script_begun_count(const struct sql_script *script);
/* Runs the next statement to its end. Statements of one text share an implicit transaction,
 * which ends with the last one (SQL_COMMITTING comes before its tag counts). After SQL_FAILED
 * the rest of the text is dropped by the caller. */
void sql_script_run_next(struct sql_script *script, struct sql_sink *sink,
                         struct sql_result *result);
void sql_script_close(struct sql_script *script);

/* ---- extended protocol ---- */
struct sql_prepared;
MUST_CHECK enum status sql_prepare(struct sql_session *session, const char *name,
                                   const char *text, const uint32_t *param_types,
                                   unsigned param_count, struct diag *diag);
/* As sql_prepare(), for a statement that the client has made in its session on another node.
 * It begins no transaction, fixes no snapshot, and works in a failed block. If the text has
 * become invalid, its uses report that. `signature` is that of the first Parse, or "". With it,
 * rows and binary parameters that do not fit the client's description are refused (0A000). */
MUST_CHECK enum status sql_prepare_again(struct sql_session *session, const char *name,
                                         const char *text, const uint32_t *param_types,
                                         unsigned param_count, const char *signature,
                                         struct diag *diag);
/* Until it is called with NULL, SQL's PREPARE repeats one with this signature, which is
 * lent. */
void sql_repeat_prepare(struct sql_session *session, const char *signature);
/* Appends a text and a zero byte that stand for the types of a statement's parameters and the
 * columns of its result. The text is empty if there is no such statement. */
void sql_prepared_signature(struct sql_session *session, const char *name, struct buf *out);
/* Shows in pg_prepared_statements a statement that the client has made with Parse in its
 * session on another node, until the name is closed or deallocated here. */
void sql_prepared_list(struct sql_session *session, const char *name, const char *text,
                       const char *signature);
/* Two copies of a statement read their literals alike: sql/session/literals.h. `literals` is
 * the end of a signature, and is empty if the next use reads them anew. */
typedef void (*sql_literals_fn)(void *arg, const char *name, const char *literals);
/* Reports the statements whose `literals` have changed since the last call. */
void sql_each_changed_literals(struct sql_session *session, sql_literals_fn each, void *arg);
void sql_hear_literals(struct sql_session *session, const char *name, const char *literals);
void sql_signature_set_literals(struct buf *signature, const char *literals);
/* Appends a text and a zero byte that name the objects which the session has changed since the
 * last call. False: there are none. */
bool sql_take_changed_objects(struct sql_session *session, struct buf *text_out);
void sql_hear_changed_objects(struct sql_session *session, const char *text);
/* Gives the text (lent) and the signature with which sql_prepare_again() repeats a statement
 * that PREPARE has made, under any name. False: there is no such statement. */
bool sql_prepared_as_parse(struct sql_session *session, const char *name,
                           struct slice *text_out, struct buf *signature_out);
/* After sql_prepare() has succeeded: the notices of the grammar about the text. */
void sql_prepare_notices(struct sql_session *session, const char *name, struct sql_sink *sink);
/* For Describe, whose answer the client knows from then on. 26000 when there is none. Borrowed
 * until it is closed or replaced. */
MUST_CHECK enum status sql_prepared_find(struct sql_session *session, const char *name,
                                         struct sql_prepared **prepared_out, struct diag *diag);
/* *columns_out NULL: it returns no rows; not NULL with no column: SELECT without any. */
void sql_prepared_describe(struct sql_prepared *prepared, const struct type *const **params_out,
                           unsigned *param_count_out, const struct sql_column **columns_out,
                           unsigned *column_count_out);
void sql_prepared_close(struct sql_session *session, const char *name);

struct sql_param {
    bool is_null, binary;
    struct slice bytes; /* borrowed for the call */
};
/* STATUS_AGAIN with an empty `diag` means what SQL_READING does: nothing was done, and the
 * same call follows after sql_read_admitted(). */
MUST_CHECK enum status sql_bind(struct sql_session *session, const char *portal_name,
                                const char *prepared_name, const struct sql_param *params,
                                unsigned param_count, struct diag *diag);
/* Appends the SELECT that a FunctionCall message stands for, and a zero byte. 0A000 unless the
 * function is built in and has parameters of fixed types. */
MUST_CHECK enum status sql_function_call_text(struct sql_session *session, uint32_t oid,
                                              const struct sql_param *args, unsigned arg_count,
                                              struct buf *out, struct diag *diag);
/* As sql_prepared_describe(). 34000 when there is none. */
MUST_CHECK enum status sql_portal_describe(struct sql_session *session, const char *portal_name,
                                           const struct sql_column **columns_out,
                                           unsigned *column_count_out, struct diag *diag);
/* The client gets the description of this portal, which exists. */
void sql_portal_note_described(struct sql_session *session, const char *portal_name);
/* Bind's result formats, as the client's side reads them: a copy is kept with the portal, and
 * lent until the portal ends; empty when there is none. */
MUST_CHECK enum status sql_portal_set_formats(struct sql_session *session,
                                              const char *portal_name, struct slice formats,
                                              struct diag *diag);
struct slice sql_portal_formats(struct sql_session *session, const char *portal_name);
/* The log index of the newest commit that the portal's Bind has seen. It is 0 if that Bind has
 * taken no snapshot, or if the portal has been executed or does not exist. */
uint64_t sql_portal_snapshot(struct sql_session *session, const char *portal_name);
/* The statement of a portal that has not been executed yet; else NULL. It outlives the portal,
 * until sql_prepared_release(), for which NULL is fine. */
struct sql_prepared *sql_portal_hold_statement(struct sql_session *session,
                                               const char *portal_name);
void sql_prepared_release(struct sql_prepared *prepared);
/* `row_limit` 0: all. */
void sql_portal_run(struct sql_session *session, const char *portal_name, uint64_t row_limit,
                    struct sql_sink *sink, struct sql_result *result);
void sql_portal_close(struct sql_session *session, const char *portal_name);
/* Sync: ends the implicit transaction: SQL_DONE, SQL_COMMITTING or SQL_FAILED. After an error
 * `failed` is true and it is rolled back. */
void sql_sync(struct sql_session *session, bool failed, struct sql_sink *sink,
              struct sql_result *result);

/* ---- what both share ---- */
/* After `committed`: the final state and tag. 08007 with the gtid in DETAIL when in doubt. */
void sql_commit_finish(struct sql_session *session, struct sql_sink *sink,
                       struct sql_result *result);
/* After SQL_READING: the voters have answered (ReadIndex), and what they know is applied here;
 * the same call made again runs the statement. `admitted` false: this node is not the primary
 * any more, the statement will fail with 40001. */
void sql_read_admitted(struct sql_session *session, bool admitted);
/* Not while SQL_COMMITTING's `committed` is on its way: the session waits no longer. True:
 * `committed` will not be called, and sql_commit_finish() reports the doubt. False: it was or
 * is being called. */
bool sql_commit_give_up(struct sql_session *session);
/* Of the transaction that is being submitted. */
void sql_gtid(struct sql_session *session, char text_out[GTID_TEXT_MAX]);
/* Of the open block, by which its commit will go. False: it has written nothing so far.
 * `counts_cursors`: a new cursor WITH HOLD counts as a write, since its query may write at the
 * commit. A block with a gtid is tied to the present term. */
bool sql_block_gtid(struct sql_session *session, bool counts_cursors,
                    char text_out[GTID_TEXT_MAX]);
/* COPY FROM STDIN: any split of the input; SQL_COPY_IN again, or SQL_FAILED. */
void sql_copy_data(struct sql_session *session, struct slice data, struct sql_sink *sink,
                   struct sql_result *result);
/* `failure` NULL: the end of the input; else CopyFail's message (57014). */
void sql_copy_end(struct sql_session *session, const char *failure, struct sql_sink *sink,
                  struct sql_result *result);
enum sql_txn_status sql_txn_status(const struct sql_session *session);
/* What the client sent is no statement: an error like any other, an open block is failed now.
 */
void sql_fail(struct sql_session *session);
/* The modes that ROLLBACK AND CHAIN is to go on with if the present block is lost, as flags.
 * 0 is READ COMMITTED, READ WRITE. */
uint8_t sql_modes_after_loss(const struct sql_session *session);
/* The block that the client is in died on another node: the idle session takes it over as
 * failed, and waits for ROLLBACK. A chain keeps those `flags`, and at least the defaults. */
void sql_enter_failed_block(struct sql_session *session, uint8_t flags);
/* ---- for the router of a replica: routing.c ---- */
/* Earlier transactions have left held cursors or temporary objects, which live only here. */
bool sql_session_keeps(struct sql_session *session);
/* A text does not show what its calls of set_config() set. Between transactions, this calls
 * `each` (NULL is fine) for those settings with a statement that gives another session their
 * present value, and forgets them. */
void sql_each_configured(struct sql_session *session, void (*each)(void *arg, const char *text),
                         void *arg);
/* A custom setting exists from its first SET on, even if that was local or rolled back. This
 * appends a statement, and a zero byte, that makes custom setting `no` (from 0) exist in
 * another session and changes no value. False: there are no more. */
bool sql_custom_setting_statement(const struct sql_session *session, size_t no,
                                  struct buf *out);
/* Counts the changes of the session's roles; 0: it has those of its login. */
uint64_t sql_role_changes(const struct sql_session *session);
/* Writes the statements that give the same roles to another session of the same login. */
#define SQL_ROLE_TEXT_MAX 320u
void sql_role_statements(const struct sql_session *session, char text_out[SQL_ROLE_TEXT_MAX]);
/* Must the statement prepared under that name run on the primary? True when there is none here,
 * or an empty one, which may be the router's placeholder.
 * sql_text.h has the questions about a text. */
bool sql_name_needs_primary(struct sql_session *session, const char *name);
/* What the statements of a text do to transactions, a set; SQL_SAYS_OTHER for all that is none
 * of these, AND CHAIN, and a text that does not parse. */
enum sql_says {
    SQL_SAYS_BEGIN = 1,
    SQL_SAYS_COMMIT = 2,
    SQL_SAYS_ROLLBACK = 4,
    SQL_SAYS_OTHER = 8
};
unsigned sql_script_says(const struct sql_script *script);
/* What of the session a statement changes, for it to be taken along to another node. SET LOCAL
 * and SET TRANSACTION are the transaction's. */
enum sql_own {
    SQL_OWN_NOT,
    SQL_OWN_SETTING,   /* SET, RESET */
    SQL_OWN_ROLE,      /* SET ROLE, SET SESSION AUTHORIZATION: RESET ALL leaves them */
    SQL_OWN_PREPARED,  /* PREPARE, DEALLOCATE */
    SQL_OWN_PLANS,     /* DISCARD PLANS */
    SQL_OWN_SEQUENCES, /* DISCARD SEQUENCES */
    SQL_OWN_ALL        /* DISCARD ALL */
};
enum sql_savepoint {
    SQL_SAVEPOINT_NOT,
    SQL_SAVEPOINT_SET,
    SQL_SAVEPOINT_RELEASE,
    SQL_SAVEPOINT_ROLLBACK
};
/* One statement of a text. */
struct sql_part {
    struct slice text; /* without the semicolon; lent for the call */
    size_t offset;     /* of it, in the whole text */
    unsigned says;     /* enum sql_says */
    enum sql_own own;
    enum sql_savepoint savepoint;
    struct slice name; /* of the setting, prepared statement or savepoint; empty: all of them */
    bool undoes;       /* a session that never had it need not be told */
    bool takes_snapshot;
    bool is_call;         /* CALL or DO, which may commit */
    bool sets_isolation;  /* of this transaction or of later ones, without beginning a block */
    const char *executed; /* the name in an EXECUTE, also below EXPLAIN or CREATE; or NULL */
};
typedef void (*sql_part_fn)(void *arg, const struct sql_part *part);
/* Calls `each` for the statements of a script in their order. */
void sql_script_each_part(const struct sql_script *script, sql_part_fn each, void *arg);
/* The same for those from `first_no` up to, but not including, `end_no`. */
void sql_script_some_parts(const struct sql_script *script, unsigned first_no, unsigned end_no,
                           sql_part_fn each, void *arg);
void sql_prepared_each_part(const struct sql_prepared *prepared, sql_part_fn each, void *arg);
/* The whole text, lent until the script is closed. */
const char *sql_script_text(const struct sql_script *script);
/* ---- an implicit transaction that has only read goes on in another session: handover.c
 * ---- */
/* It has no snapshot yet, and the session has not asked to read on this node alone. */
bool sql_may_change_node(const struct sql_session *session);
/* Of the transaction under way, or else of the next one. */
bool sql_is_repeatable_read(const struct sql_session *session);
/* Appends the first record: start time, modes and snapshot. False: there is no transaction. */
bool sql_describe_transaction(struct sql_session *session, struct buf *record);
/* How many changes of settings the transaction has made. */
size_t sql_setting_changes(const struct sql_session *session);
/* Undoes the newest of them, and appends the record that makes it again. */
void sql_take_setting_change(struct sql_session *session, struct buf *record);
/* Appends the two records that give the session's roles to another one of the same login. */
void sql_describe_roles(const struct sql_session *session, struct buf *first,
                        struct buf *second);
/* The settings and roles of a session outside a transaction, for the same session in the next
 * binary. They were allowed when they were set, so no right is checked again. */
void sql_describe_settings(const struct sql_session *session, struct buf *out);
MUST_CHECK enum status sql_adopt_settings(struct sql_session *session, struct slice description,
                                          struct diag *diag);
/* Applies one record, outside a block. An error ends the transaction: 40001 if REPEATABLE READ
 * cannot have its snapshot here, or what SET would answer. */
MUST_CHECK enum status sql_apply_record(struct sql_session *session, struct slice record,
                                        struct diag *diag);
/* Where random() stands in the series of setseed(). All zero: there is no such series. */
struct sql_series {
    uint64_t words[2];
};
struct sql_series sql_series(const struct sql_session *session);
void sql_set_series(struct sql_session *session, struct sql_series series);
/* The statement_timestamp() of a script, which a script with the rest of its text takes on.
 * Such a rest is an implicit block, even if it has only one statement. */
int64_t sql_script_start_us(const struct sql_script *script);
bool sql_script_is_rest(const struct sql_script *script);
void sql_script_set_rest_of(struct sql_script *script, int64_t start_us);
/* ---- */
/* SHOW's value; NULL: unknown. */
const char *sql_setting(struct sql_session *session, const char *name);
MUST_CHECK enum status sql_set(struct sql_session *session, const char *name, const char *value,
                               struct diag *diag); /* start-up packet options */
/* Calls `each` for the settings that ParameterStatus reports. */
void sql_each_reported_setting(struct sql_session *session,
                               void (*each)(void *arg, const char *name, const char *value),
                               void *arg);
/* Differs from its last result whenever one of those may have changed. Never 0. */
uint64_t sql_settings_version(struct sql_session *session);
/* The conversion for an encoding, lent until the session ends; NULL: it needs none. */
const struct encoding_map *sql_encoding_map(struct sql_session *session,
                                            const struct encoding *encoding);
/* The same for client_encoding. `session` may be NULL. */
const struct encoding_map *sql_client_map(struct sql_session *session);
/* Refuses in a client's text what its settings forbid: \' (22P06) by backslash_quote, and
 * U&'..' (0A000) by standard_conforming_strings. */
MUST_CHECK enum status sql_check_quotes(const struct sql_session *session, const char *text,
                                        struct diag *diag);
/* Is standard_conforming_strings off? `session` may be NULL. Sessions read all texts as if it
 * were on, so those of the client must then go through sql_mark_escape_strings(). */
bool sql_escapes_strings(const struct sql_session *session);
/* Appends the text in standard form. `warned` gets escape_string_warning's, or is NULL. */
void sql_mark_escape_strings(struct sql_session *session, struct slice text,
                             struct sql_sink *warned, struct buf *text_out);
/* Calls `each` for the settings that the start-up packet brought. */
void sql_each_startup_setting(const struct sql_session *session,
                              void (*each)(void *arg, const char *name, const char *value),
                              void *arg);
/* Settings of that name; 0: none. */
int64_t sql_statement_timeout_ns(const struct sql_session *session);
int64_t sql_idle_in_transaction_timeout_ns(const struct sql_session *session);
int64_t sql_idle_session_timeout_ns(const struct sql_session *session);
/* The settings tcp_keepalives_* and tcp_user_timeout. Borrowed. */
const struct keepalive *sql_keepalive(const struct sql_session *session);
