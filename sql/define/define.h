/* define.h: finding, locking and dropping defined objects, for statements outside sql/define.
 *
 * Promises: a lock is held until the transaction ends. Each function that locks also refreshes
 *           the snapshot, so the caller must look up its names again (locked_names.h).
 * Thread:   the session's; the functions may wait for locks.
 * Fails:    in the diag of session_context(), or of `cx`.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "sql/catalog/access/access.h"
#include "sql/catalog/objects/database.h"
#include "sql/parse/parse.h"
#include "sql/sql.h"

/* The types, routines or collations that one DROP names. Each may need another one. */
struct drop_list {
    bool cascade;
    unsigned count;
    const uint32_t *oids; /* 0: IF EXISTS has found none */
};

/* ---- finding ---- */
/* Finds a table that the current role owns. `verb` names the statement in errors. */
MUST_CHECK enum status ddl_find_table(struct sql_session *session,
                                      const struct ast_relation *relation, const char *verb,
                                      const struct table_def **table_out);
/* Finds a type that the current role owns; 42704 if there is none. */
MUST_CHECK enum status ddl_find_type(struct sql_context *cx, const struct ast_relation *name,
                                     const struct type **type_out);
/* Returns the number of a column, from 0, or column_count if there is none. */
unsigned ddl_column_no(const struct table_def *table, const char *name);
/* Finds the table and the number of its column; 42703 if there is no such column, and 0A000
 * for a system column. */
MUST_CHECK enum status ddl_find_column(struct sql_session *session, struct object_id table,
                                       const char *name, const struct table_def **table_out,
                                       unsigned *no_out);
/* Is it a CREATE EXTENSION that a read-only transaction answers with a notice? */
bool ddl_skips_extension(struct sql_session *session, const struct ast_statement *ast);

/* ---- locking ---- */
/* Locks a table. From mode SHARE on it locks the partitions, too. */
MUST_CHECK enum status ddl_lock(struct sql_session *session, struct object_id table,
                                enum table_lock_mode mode);
/* Locks any object by its id. Afterwards the snapshot shows all that depends on the object;
 * under REPEATABLE READ the call fails with 40001 if it does not. */
MUST_CHECK enum status ddl_lock_object(struct sql_session *session, uint32_t object,
                                       enum table_lock_mode mode);
/* 55006 if a statement that has called this one is writing the table. */
MUST_CHECK enum status ddl_check_not_being_changed(struct sql_session *session,
                                                   uint32_t object);
/* Under REPEATABLE READ, fails with 40001 if any definition has changed since the snapshot. */
MUST_CHECK enum status ddl_require_newest_catalog(struct sql_session *session);
/* Locks the database that has the name when the lock is granted. Its id is 0 if none has. */
MUST_CHECK enum status ddl_lock_database(struct sql_session *session, const char *name,
                                         enum table_lock_mode mode,
                                         struct database *database_out);
/* The same for a database that must exist, and that the current role must own. */
MUST_CHECK enum status ddl_lock_own_database(struct sql_session *session, const char *name,
                                             enum table_lock_mode mode,
                                             struct database *database_out);

/* ---- changing ---- */
/* Runs OWNER TO for an object in `schema` (0: in none). `role` is as in ast_role.h. */
MUST_CHECK enum status ddl_change_owner(struct sql_context *cx, struct object_ref ref,
                                        uint32_t schema, const char *role);
MUST_CHECK enum status ddl_drop_schemas(struct sql_session *session,
                                        const struct ast_drop *statement,
                                        struct sql_sink *sink);

/* ---- temporary objects ---- */
/* For work that belongs to no statement. A read-only transaction does it, too. */
MUST_CHECK enum status ddl_run_between_statements(struct sql_session *session,
                                                  enum status (*work)(struct sql_session *),
                                                  struct diag *diag);
/* Runs the ON COMMIT actions of temporary tables, in the transaction that is about to end. */
MUST_CHECK enum status ddl_run_on_commit(struct sql_session *session, struct diag *diag);
/* Fails if rows that came from the former primary break a rule that their domain has got on
 * the way. */
MUST_CHECK enum status ddl_check_arrived_rows(struct sql_session *session);
/* Before a statement, with its snapshot: drops the CHECKs, indexes and other temporary objects
 * whose constants name what another session has dropped with CASCADE. */
MUST_CHECK enum status ddl_finish_cascades(struct sql_session *session, struct diag *diag);
/* Drops all temporary relations of the session. */
MUST_CHECK enum status ddl_discard_temporary(struct sql_session *session);

/* ---- index/create_index.c ---- */
/* As index_owner_context(). If the index comes from a partitioned table whose owner has only a
 * part of those privileges, that owner counts. */
MUST_CHECK enum status ddl_index_context(struct sql_context *cx, const struct table_def *table,
                                         bool is_inherited, struct sql_context *context_out);

/* ---- index/reindex.c ---- */
/* After a definition: rebuilds the unique indexes of this database that have refused all rows
 * for want of a privilege which the statement has given. */
MUST_CHECK enum status ddl_unblock_indexes(struct sql_session *session,
                                           const struct ast_statement *ast);
