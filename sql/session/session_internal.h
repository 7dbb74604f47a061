/* session_internal.h: the functions that only the files directly in sql/session call.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "sql/session/session_state.h"

#define TEXT_CACHE_MAX 32u         /* statements of a session kept by their text */
#define TEXT_CACHE_BYTES_MAX 4096u /* longer texts are not kept */

/* Rows of text made by a utility statement. */
struct text_rows {
    struct sql_sink *sink;
    const struct sql_context *cx;
    unsigned column_count;
    struct batch batch;
    struct sql_column *columns;
};

/* ---- session.c ---- */
/* Returns the settings, after updating those that reflect the state of session and node. */
const struct settings *session__current_settings(struct sql_session *session);
bool session__in_recovery(struct sql_context *cx); /* this node is a replica */
const struct func_session_hooks *session__hooks(void);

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
MUST_CHECK enum status session__apply_role_settings(struct sql_session *session,
                                                    const char *const *names);

/* ---- reads.c ---- */
/* As it was set; else strong if a primary has ever served the session, and session if not. */
enum settings_reads session__read_level(struct sql_session *session);
/* Before the snapshot or the definitions for `ast` are taken: waits until this node's state is
 * as fresh as the level demands. A strong read on the primary uses the next two instead. */
MUST_CHECK enum status session__await_read(struct sql_session *session,
                                           const struct ast_statement *ast, struct diag *diag);
/* After the snapshot for `ast` was taken: see sql_ask_for_routines(). */
void session__note_routine(struct sql_session *session, const struct ast_statement *ast);
/* Must the primary ask the voters whether it still leads before this strong read starts? A
 * transaction that has written finds that out at its commit. */
bool session__must_ask(struct sql_session *session, const struct ast_statement *ast);
/* At the start of a statement. STATUS_NOT_LEADER: the voters have refused it. */
MUST_CHECK enum status session__pass_gate(struct sql_session *session, struct diag *diag);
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
/* Ends the transaction. Returns SQL_DONE, SQL_FAILED, or SQL_COMMITTING with the tag in
 * transaction.commit_tag. */
enum sql_state session__commit(struct sql_session *session, const char *tag, struct diag *diag);
/* At the end of a Query and at a Sync without errors: completes a transaction statement that
 * EXECUTE has run, and commits an implicit transaction. Returns as session__commit() does. */
enum sql_state session__end_unit(struct sql_session *session, const char *tag,
                                 struct diag *diag);
/* Between these two calls the session can look up definitions, and its transaction is left as
 * it was. A failed block sees what ROLLBACK TO its last savepoint would leave, or what is
 * committed if it has none. Nothing may be written. */
struct aside {
    enum block block;
    bool has_txn, has_snapshot;
    struct transaction_modes first_modes;
};
void session__step_aside(struct sql_session *session, struct aside *aside_out);
void session__step_back(struct sql_session *session, const struct aside *aside);
/* Reports 25P02. */
enum status session__refuse_failed_block(struct diag *diag);
/* A statement failed: what is left of its transaction. */
void session__fail(struct sql_session *session);
/* BEGIN, COMMIT, SAVEPOINT ... */
void session__run_transaction(struct sql_session *session,
                              const struct ast_transaction *statement, struct sql_sink *sink,
                              struct sql_result *result);
/* SET TRANSACTION and BEGIN's modes. */
MUST_CHECK enum status session__set_modes(struct sql_session *session,
                                          const struct ast_transaction_modes *modes,
                                          struct diag *diag);

/* ---- utility.c ---- */
/* 25001 for the modes that a transaction cannot get after its first query. Sets nothing. */
MUST_CHECK enum status session__check_late_modes(const struct sql_session *session,
                                                 const struct ast_transaction_modes *modes,
                                                 struct diag *diag);
/* SET transaction_isolation and SET transaction_read_only are SET TRANSACTION by another name;
 * *is_mode_out false: `name` is neither. */
MUST_CHECK enum status session__set_mode_by_name(struct sql_context *cx, const char *name,
                                                 const char *value, bool *is_mode_out);
/* Runs a statement that is no query and no transaction statement. */
void utility__run(struct sql_session *session, struct run *run, struct sql_sink *sink,
                  struct sql_result *result);
/* Looks up the parameter types of a PREPARE, with a snapshot. */
MUST_CHECK enum status prepared__declared_types(struct sql_session *session,
                                                const struct ast_prepare *prepare,
                                                uint32_t *types_out, struct diag *diag);
/* Columns of SHOW, EXPLAIN and EXECUTE. */
MUST_CHECK enum status utility__describe(struct sql_session *session,
                                         struct sql_prepared *prepared,
                                         struct compiled *compiled);

/* ---- prepared.c ---- */
/* The columns of its select list or its RETURNING. */
struct sql_column *prepared__columns_of(struct arena *arena, const struct query *query,
                                        unsigned *count_out);
/* The notices of the grammar about the text. */
void prepared__give_notices(struct sql_session *session, const struct sql_prepared *prepared,
                            struct sql_sink *sink);
/* 53200 when the session's statements and portals would take too much with these. */
MUST_CHECK enum status session__take_named(struct sql_session *session, size_t bytes,
                                           struct diag *diag);
/* Takes `prepared`. */
MUST_CHECK enum status prepared__add_name(struct sql_session *session, const char *name,
                                          struct sql_prepared *prepared, struct diag *diag);
/* Takes `prepared`. */
MUST_CHECK enum status prepared__replace(struct sql_session *session,
                                         struct named_prepared *named,
                                         struct sql_prepared *prepared, struct diag *diag);
void prepared__remove_name(struct sql_session *session, struct named_prepared *named);
void prepared__close_all(struct sql_session *session); /* names; the cache stays */
/* For Bind and Describe. 26000 if there is none. An error fails the transaction. */
void prepared__prefetch(struct named_prepared *named); /* before a Bind */
MUST_CHECK enum status prepared__get(struct sql_session *session, const char *name,
                                     struct sql_prepared **prepared_out, struct diag *diag);
/* Compiles the statement anew with these parameter types, outside the statement cache. */
MUST_CHECK enum status prepared__copy_with_types(struct sql_session *session,
                                                 const struct sql_prepared *prepared,
                                                 const uint32_t *types, unsigned count,
                                                 struct sql_prepared **copy_out,
                                                 struct diag *diag);
struct wanted_text {
    const char *text;
    const uint32_t *param_types;
    unsigned param_count;
    bool is_passing; /* of a Query or an unnamed Parse: the plan of its shape may serve it */
};
MUST_CHECK enum status prepared__find_or_parse(struct sql_session *session,
                                               const struct wanted_text *wanted,
                                               struct sql_prepared **prepared_out,
                                               struct diag *diag);
bool prepared__suits_settings(const struct sql_session *session, const struct plan_unit *unit);
void prepared__forget_text(struct sql_session *session, struct sql_prepared *prepared);
/* NULL: none that this node knows. There may be no transaction to look it up with. */
const struct type *prepared__type_of(struct sql_session *session, uint32_t oid);
size_t prepared__bytes(const struct sql_prepared *prepared); /* of its tree and plans */
void prepared__drop_texts(struct sql_session *session);
void prepared__shelve_texts(struct sql_session *session); /* for other sessions: plan_shelf.h */
void prepared__discard_plans(struct sql_session *session);
/* At Bind: plans the statement again if definitions have changed, and takes the snapshot of a
 * REPEATABLE READ transaction. */
MUST_CHECK enum status prepared__renew(struct sql_session *session,
                                       struct sql_prepared *prepared, struct diag *diag);
/* As prepared__renew(), but it leaves the transaction as it is. A statement that has become
 * invalid keeps its plan. */
void prepared__try_renew(struct sql_session *session, struct sql_prepared *prepared);
bool prepared__is_current(const struct sql_session *session,
                          const struct sql_prepared *prepared);
bool statement__ends_transaction(const struct ast_statement *statement); /* or ROLLBACK TO */

/* ---- run.c ---- */
/* Starts or goes on; `row_limit` 0: all. Fills state and tag. Does not end transactions, but
 * for COMMIT and its like. After SQL_FAILED the transaction has been dealt with. */
void run__step(struct sql_session *session, struct run *run, uint64_t row_limit,
               struct sql_sink *sink, struct sql_result *result);
/* What a FETCH does before it runs, for a cursor that the protocol's Execute reads. */
MUST_CHECK enum status run__start_fetch(struct sql_session *session, struct sql_result *result);
/* Undoes run__bind() if no row was asked for yet, so that the run starts at its first Execute.
 * False: the run stays open. */
bool run__unbind(struct run *run);
/* As run_open(), at Bind: the run takes its snapshot and table locks, and reads no row yet. */
MUST_CHECK enum status run__bind(struct sql_session *session, struct run *run,
                                 struct sql_result *result);
/* With the first rows, the client's sink reports a name that its encoding cannot hold. */
MUST_CHECK enum status run__check_names(struct run *run, struct sql_sink *sink);
/* Sends up to `limit` rows (0: all) of run->batch, and adds their number to run->row_count. */
MUST_CHECK enum status run__send_rows(struct run *run, uint64_t limit, struct sql_sink *sink);
void text_rows__init(struct text_rows *rows, struct sql_sink *sink,
                     const struct sql_context *cx, const char *const *names,
                     unsigned column_count);
MUST_CHECK enum status text_rows__send(struct text_rows *rows, const char *const *values);

/* ---- explain.c ---- */
struct sql_column explain__result_column(const struct ast_explain *explain);

/* ---- script.c ---- */
void script__copy_done(struct sql_session *session, struct sql_sink *sink,
                       struct sql_result *result);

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
/* Those that were opened within the savepoint. */
void portal__close_since(struct sql_session *session, uint64_t savepoint);
/* RELEASE: they belong to the savepoint around it, `outer` (0: to the transaction). */
void portal__move_out(struct sql_session *session, uint64_t savepoint, uint64_t outer);
void portal__free_spare(struct sql_session *session);
/* NULL: the portal gives no rows. */
const struct sql_column *portal__columns(struct sql_session *session,
                                         const struct portal *portal, unsigned *count_out);

/* ---- signature.c ---- */
/* Takes `prepared`, which is not analysed yet, and names it even if it is invalid. `prepare` is
 * NULL for a Parse. */
MUST_CHECK enum status prepared__add_repeated(struct sql_session *session, const char *name,
                                              struct sql_prepared *prepared,
                                              const struct ast_prepare *prepare,
                                              const char *signature, struct diag *diag);
/* Fills a zeroed `repetition` with what the signature tells. */
void prepared__read_signature(const char *signature, struct arena *arena,
                              struct repetition *repetition);
/* Before a use: analyses a repeated statement again if it has not been valid with the parameter
 * types that its client knows. This may replace named->prepared, and leaves the transaction as
 * it is. */
MUST_CHECK enum status prepared__settle(struct sql_session *session,
                                        struct named_prepared *named, struct diag *diag);
/* If `ast` is the EXECUTE of a repeated query, brings the columns of that query up to date. */
MUST_CHECK enum status prepared__settle_executed(struct sql_session *session,
                                                 const struct ast_statement *ast,
                                                 struct diag *diag);
/* A repeated statement may have the columns that it first had on either node. */
bool prepared__allows_result(const struct sql_prepared *prepared, const struct plan_unit *unit);
/* The client gets the description of a portal of the statement, or of the statement itself. */
void prepared__note_columns(struct sql_prepared *prepared, const struct sql_column *columns,
                            unsigned count);
void prepared__note_described(struct sql_prepared *prepared);
/* Can the client read rows with these columns by the description that it has? */
bool prepared__fits_description(const struct sql_prepared *prepared,
                                const struct sql_column *columns, unsigned count);
/* False if a binary value was written for another type than its parameter has. */
bool prepared__takes_params(const struct sql_prepared *prepared, const struct sql_param *params,
                            unsigned count);
/* Does the error say that a parameter has not the binary form of its type? */
bool prepared__has_other_binary_form(const struct diag *diag);
/* After reading the parameters has failed with `diag`: the same statement with the types that
 * its text gives them now, or gave them in release 0.6.0. Returns a reference, or NULL. */
struct sql_prepared *prepared__retyped(struct sql_session *session,
                                       struct sql_prepared *prepared, const struct diag *diag);
/* Before SQL's EXECUTE. 0.6.0 repeated a Parse only for a Bind or Describe, so until then other
 * columns are refused as in PostgreSQL. */
MUST_CHECK enum status prepared__check_executed(struct sql_session *session,
                                                struct sql_prepared *prepared,
                                                struct diag *diag);

/* Is the transaction SERIALIZABLE, READ ONLY and DEFERRABLE? */
bool session__is_deferrable(struct sql_session *session);

/* ---- exported_snapshots.c ---- */
MUST_CHECK enum status session__export_snapshot(struct sql_context *cx, struct arena *arena,
                                                const char **identifier_out);
MUST_CHECK enum status session__import_snapshot(struct sql_session *session,
                                                const char *identifier);

/* ---- rule_step.c ---- */
MUST_CHECK enum status session__end_rule_step(struct sql_context *cx); /* func_session_hooks */
/* For `has_rule_rows`: runs the steps, and sends the result of each SELECT but the last. */
MUST_CHECK enum status run__send_earlier_selects(struct run *run, struct sql_sink *sink);
