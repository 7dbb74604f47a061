/* session_control.h: how routines, maintenance, routing and monitoring use their session's
 * transactions, prepared statements and runs.
 * Thread: the session's.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "sql/session/session_state.h"

struct sql_text;

/* ---- identity.c ---- */
/* settings_set() with the checks of privileges. `value` NULL: the default. */
MUST_CHECK enum status session__set(struct sql_context *cx, const char *name, const char *value,
                                    enum setting_scope scope);
/* Tells the transaction the value of lock_timeout, which may have changed. */
void session__pass_lock_timeout(struct sql_session *session);

/* 42501 unless the current role may cancel, or end, a session of `role`. */
MUST_CHECK enum status session__check_interrupt(struct sql_context *cx, uint32_t role,
                                                bool terminates);
/* pg_cancel_backend() or pg_terminate_backend() of a session on any node. */
MUST_CHECK enum status session__interrupt(struct sql_context *cx, uint64_t session_no,
                                          bool terminates, bool *found_out);

/* ---- reads.c ---- */
/* Any thread: the voters have yet to confirm the snapshot of the running CALL or DO. */
bool session__routine_is_unconfirmed(const struct sql_session *session);
bool run__reads_for_client(const struct ast_statement *ast);
/* Tries to bring a replica up to date. False: its definitions may be behind the primary's. */
bool session__catch_up(struct sql_session *session);

/* ---- transaction.c ---- */
MUST_CHECK enum status session__begin(struct sql_session *session, enum block block,
                                      struct diag *diag);
void session__set_repeatable_read(struct sql_session *session, bool repeatable_read);
/* AND CHAIN: the modes of the transaction that ends, and how the next one gets them. */
struct transaction_modes session__modes_for_chain(const struct session_transaction *transaction,
                                                  bool rolls_back);
void session__take_modes(struct sql_session *session, struct transaction_modes modes);
MUST_CHECK enum status session__set_deferrable(struct sql_session *session,
                                               enum ast_choice choice, struct diag *diag);
/* SERIALIZABLE READ ONLY DEFERRABLE: replaces the first snapshot until it is a safe one. */
MUST_CHECK enum status session__defer_snapshot(struct sql_session *session, struct diag *diag);
/* The next statement is the transaction's first again. */
void session__forget_snapshot(struct sql_session *session);
/* The same, but `committed` is called in the place of the session's. */
enum sql_state session__commit_telling(struct sql_session *session, const char *tag,
                                       void (*committed)(void *arg), void *arg,
                                       struct diag *diag);
void session__abort(struct sql_session *session, enum block block_after);
/* Ends a transaction of the node's own without counting it. What it has written is undone. */
void session__end_unseen(struct sql_session *session);
/* `savepoint` stays where it is until it is released. */
void session__set_savepoint(struct sql_session *session, struct savepoint *savepoint,
                            const char *name);
void session__release_savepoint(struct sql_session *session, const struct savepoint *savepoint);
/* The savepoint stays. `had_definitions` false: the catalog is known not to have changed. */
void session__rollback_to(struct sql_session *session, struct savepoint *savepoint,
                          bool had_definitions);

/* ---- prepared.c ---- */
MUST_CHECK enum status prepared__parse(struct sql_session *session, const char *text,
                                       const uint32_t *param_types, unsigned param_count,
                                       struct sql_prepared **prepared_out, struct diag *diag);
/* The same into text->parsed, unless that is there and its plans are current. */
MUST_CHECK enum status prepared__of_text(struct sql_text *text, struct diag *diag);
/* The statement within a PREPARE, with a reference; not kept by its text. */
struct sql_prepared *prepared__within(struct sql_session *session, struct sql_prepared *owner,
                                      const struct ast_statement *statement,
                                      const uint32_t *param_types, unsigned param_count);
/* Of a statement that PREPARE has named, it is that whole PREPARE. */
struct slice prepared__statement_text(const struct sql_prepared *prepared,
                                      const struct compiled *compiled);
struct named_prepared *prepared__find(struct sql_session *session, const char *name);
/* As in PostgreSQL, the tables that a statement names stay until the transaction ends. */
MUST_CHECK enum status prepared__hold_tables(struct sql_context *cx, const struct plan *plan);
enum status prepared__refuse_changed_result(struct diag *diag); /* reports 0A000 */
/* A router has repeated the statement, and its analysis has failed so far. */
bool prepared__is_invalid(const struct sql_prepared *prepared);
/* What an EXECUTE without arguments names, if that has no parameters and is not a query; else
 * NULL. Only Parse gives such a statement a name. */
struct sql_prepared *prepared__executed_utility(struct sql_session *session,
                                                const struct ast_statement *ast);

/* ---- run.c ---- */
/* statement_timeout counts from here; a resumed portal's from its resumption. Returns now. */
int64_t run__start_clock(struct sql_session *session);
/* A statement that is no query and no transaction statement, once it has its snapshot. */
MUST_CHECK enum status run__utility(struct sql_session *session, struct run *run,
                                    struct sql_sink *sink, struct sql_result *result);
/* All of a query that another statement needs (nested.h); errors go to session->cx.diag. */
MUST_CHECK enum status run__nested(struct sql_session *session, struct run *run, bool newest,
                                   struct sql_sink *sink, uint64_t *changed_out);

/* ---- portal.c ---- */
size_t portal__held_count(struct sql_session *session);

/* ---- reading_rest.c ---- */
/* Its text ends a transaction and goes on, and could not run anew if it were refused. */
bool session__is_tied_to_commit(const struct sql_session *session, const struct run *run);
/* A query of the client has its snapshot, and is about to run: sql_reads_to_end(). */
void session__judge_rest(struct sql_session *session, const struct run *run);
/* An earlier statement of the open script has been judged so. */
bool session__is_in_reading_rest(const struct sql_session *session);

/* ---- handover.c ---- */
/* The running statement is no reader any more: see session_begin_step(). */
void session__note_effect(struct sql_context *cx);
/* A commit would change neither the database nor the session, nor end the transaction of an
 * earlier Execute. So it could be done again. */
bool session__commit_leaves_nothing(struct sql_session *session);
/* Whatever this statement reads, its transaction would outlast a change of the primary. */
bool session__reader_outlasts_primary(struct sql_session *session);
/* With the snapshot of a statement. STATUS_NOT_LEADER: its transaction has stayed on a former
 * primary, and something that the session's temporary objects need has changed since. */
MUST_CHECK enum status session__check_stay(struct sql_session *session, struct diag *diag);
