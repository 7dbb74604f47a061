/* stored_index.h: what an index computes: expressions and the condition of a partial one.
 *
 * Promises: they are kept as stored.h keeps expressions, several behind one another with commas
 *           between, and bound again to what they were.
 * Owns:     results lie in cx->arena.
 * Thread:   the session's; needs a transaction in cx->txn.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "sql/bind/tree.h"
#include "sql/func/key_basis.h"

struct ast_expr;
struct bound_key;

struct index_exprs {
    unsigned count;         /* of computed columns, in order */
    struct expr **exprs;    /* columns are those of range 0 */
    struct expr *condition; /* NULL: every row is in the index */
    unsigned read_count;    /* columns that all of these read, from 0, each once */
    uint16_t *reads;
    /* An index that is not unique may take NULL for a key or condition whose function cannot
     * be computed. Inlining notes the reason, and no query may then search the index. */
    bool may_omit_keys;
    const char *omitted;
};

/* The functions of an index are read and compiled with the privileges of the table's owner,
 * whoever creates or rebuilds it. Else their author would gain the privileges of that role. */
struct sql_context index_owner_context(const struct sql_context *cx,
                                       const struct table_def *table);

/* A key column that is no plain column, as CREATE INDEX has it; and WHERE. 42P17 if it is not
 * immutable. */
MUST_CHECK enum status bind_index_expr(struct sql_context *cx, const struct ast_expr *ast,
                                       const struct table_def *table,
                                       struct bound_key *key_out);
MUST_CHECK enum status bind_index_condition(struct sql_context *cx, const struct ast_expr *ast,
                                            const struct table_def *table,
                                            struct bound_key *key_out);
void index_exprs_note_reads(struct sql_context *cx, struct index_exprs *exprs);

/* The texts for struct index_def; NULL: there is none. */
MUST_CHECK enum status stored_make_index(struct sql_context *cx, const struct table_def *table,
                                         const struct index_exprs *exprs,
                                         const char **expressions_out,
                                         const char **condition_out);
MUST_CHECK enum status stored_bind_index(struct sql_context *cx, const struct table_def *table,
                                         const struct index_def *index,
                                         struct index_exprs *exprs_out);

/* Puts the bodies of users' functions in place of their calls (inline_calls.h). *text_out is
 * for key_basis.inlined. */
MUST_CHECK enum status index_exprs_inline(struct sql_context *cx, const struct table_def *table,
                                          struct index_exprs *exprs_io, struct slice *text_out);
/* For bodies that no key program can hold. It puts NULL in place of each expression that calls
 * one, and adds the error in cx->diag to the text of index_exprs_inline(). */
void index_exprs_omit(struct sql_context *cx, struct index_exprs *exprs_io,
                      struct slice *text_io);
/* Returns why `program`, which was made of `exprs`, omits keys; NULL: it has all. */
const char *index_program_omission(struct sql_context *cx, const struct table_def *table,
                                   const struct index_exprs *exprs, struct slice program);
bool index_exprs_call_user_function(const struct index_exprs *exprs);
/* Do they do more with a composite value than select a field of it? */
bool index_exprs_take_whole_rows(const struct sql_context *cx, const struct index_exprs *exprs);
/* Can a change of a function or of a composite type outdate their program? */
bool index_exprs_may_outdate(const struct sql_context *cx, const struct index_exprs *exprs);

/* What the program of an index has of the bodies that its functions have today. */
enum index_bodies {
    BODIES_COMPILED, /* all, or it calls no function of a user */
    BODIES_OMITTED,  /* no program can compute them */
    BODIES_OTHER     /* they have changed since, or the table's owner has lacked a privilege */
};
MUST_CHECK enum status stored_index_compare_bodies(struct sql_context *cx,
                                                   const struct table_def *table,
                                                   const struct index_def *index,
                                                   enum index_bodies *bodies_out);
/* Returns a stored condition that computes the texts of an index for a row, and is never false.
 * With it a session refuses the rows on which a function fails that the program lacks. */
const char *stored_index_trial(struct arena *arena, const char *expressions,
                               const char *condition);

/* Adds what the results of its calls depend on in this process. `expr` may be NULL. */
void expr_add_key_basis(const struct expr *expr, struct key_basis *basis_io);
/* Whether queries on this node compute `exprs` as the program of the index does, in the
 * generation that the transaction reads. Storage cannot tell that alone, because a program
 * holds only the result of a call with constant arguments, and a function can be replaced.
 * It sets exprs->omitted. */
enum index_staleness stored_index_staleness(struct sql_context *cx,
                                            const struct table_def *table,
                                            const struct index_def *index,
                                            struct index_exprs *exprs);

/* As pg_get_indexdef() shows them: computed column `no`, and the condition. */
MUST_CHECK enum status stored_show_index_key(struct sql_context *cx,
                                             const struct table_def *table,
                                             const struct index_def *index, unsigned no,
                                             bool pretty, struct buf *out,
                                             uint32_t *collation_out);
