/* nested.h: statements that another statement needs to do its work: of a foreign key, of ALTER
 * TABLE.
 *
 * Promises: a query runs whole within the session's transaction, with a snapshot of its own,
 *           and sees what the statement around it has done so far. The plan is kept by its
 *           text. Afterwards the session's snapshot is the nested statement's: a run that is
 *           open has its own, and goes on with it (run_enter()).
 * Owns:     nothing that outlives the call.
 * Thread:   the session's.
 * Fails:    in the diag of session_context(). The statement around it fails the transaction.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "sql/sql.h"

struct bind_params;

struct nested_statement {
    const char *text; /* one SELECT, INSERT, UPDATE or DELETE; names with their schemas */
    unsigned param_count;
    const struct type *const *param_types;
    const struct value *params;
    const struct bind_params *named_as; /* of a tree: the names that a routine gives them */
    struct acting acting;               /* role 0: the one that acts already */
    bool newest; /* in REPEATABLE READ, too, it sees what is committed now (txn/snapshot.h) */
};

/* `rows` NULL: nobody wants them; else called for each batch. *count_out: rows returned, or
 * changed by a statement that changes them. */
typedef enum status (*nested_rows_fn)(void *arg, const struct batch *batch);
struct nested_reader {
    nested_rows_fn rows;
    void *arg;
};
MUST_CHECK enum status nested__run(struct sql_session *session,
                                   const struct nested_statement *statement,
                                   const struct nested_reader *reader, uint64_t *count_out);
/* The same of a text that was read before. */
struct sql_prepared;
MUST_CHECK enum status nested__run_prepared(struct sql_session *session,
                                            struct sql_prepared *prepared,
                                            const struct nested_statement *statement,
                                            const struct nested_reader *reader,
                                            uint64_t *count_out);
/* The same of a tree that lives as long as the call; `owner` has the text that it is from.
 * `with` gives the parameters; NULL: there are none. */
struct ast_statement;
MUST_CHECK enum status nested__run_tree(struct sql_session *session, struct sql_prepared *owner,
                                        const struct ast_statement *statement,
                                        const struct nested_statement *with,
                                        uint64_t *count_out);
