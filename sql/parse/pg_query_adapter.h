/* pg_query_adapter.h: insides of the adapter: from libpg_query's tree to ours.
 *
 * Promises: each function copies what it keeps into the reader's arena; libpg_query's tree may
 *           go afterwards. What our tree cannot say is 0A000 with the construct's name.
 * Thread:   that of the parse. Only files pg_query_*.c and parse_pg_query.c include this.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "base/errors.h"
#include "base/memory.h"
#include "base/thread.h"
#include "base/wait.h"
#include "sql/parse/parse.h"
#include <pg_query.h>
#include <pg_query/pg_query.pb-c.h>

/* One parse. Positions come in about rising order: the last answer is where the next count
 * starts.
 */
struct reader {
    const char *text;
    const char *written; /* the text before forms were blanked (own_forms.c); NULL: none were */
    bool is_ascii;
    struct arena *arena;
    struct diag *diag;
    int counted_bytes, counted_characters;
    unsigned params_read;                  /* how often $n has been met */
    struct snapshot_forms *snapshot_forms; /* NULL: the text has none */
};

/* Where the reader goes one level down: 54001 without stack, 53200 when the tree has grown
 * beyond its arena's budget. */
MUST_CHECK enum status parse__check(const struct reader *reader);
/* 54011 for more keys or windows than a select list may have entries. Later steps compare each
 * one with all others. */
MUST_CHECK enum status parse__check_key_count(const struct reader *reader, size_t count);
/* ---- pg_query_tree.c ---- */
struct grammar_tree {
    PgQuery__ParseResult *result; /* one block of malloc(); NULL: there was no memory */
    size_t bytes;
};
/* The caller frees the result. A failed parse has none, and neither has a second call. */
struct grammar_tree parse__take_tree(PgQueryProtobufParseResult *parsed);
/* ---- own_forms.c ---- */
/* For a text that the grammar has refused: a copy in which each statement that only RustyDB has
 * is a plain ANALYZE. NULL: there is no such statement. */
const char *parse__without_own_forms(const char *text, struct arena *arena);
/* Completes a statement of that copy by what the original `text` says at its place. */
void parse__add_own_form(const char *text, struct arena *arena,
                         struct ast_statement *statement);
/* Of tokens of parse_next_token(). */
bool parse__is_word(struct slice token, const char *word);
bool parse__is_end(struct slice token); /* of a statement */
bool parse_is_name(struct slice token);
/* The name without its quotes, or in lower case. */
const char *parse_name_of(struct slice token, struct arena *arena);

/* ---- snapshot_forms.c ---- */
/* For a text that the grammar has refused. *plain_io is NULL or a copy of it from own_forms.c,
 * and becomes a copy that the grammar can read. NULL: the text has no such form. */
struct snapshot_forms *parse__without_snapshot_forms(const char *text, struct arena *arena,
                                                     const char **plain_io);
/* The snapshot that follows the table name at byte `location`; NULL: none. */
const char *parse__snapshot_of_table(struct reader *reader, int location);
/* Completes a statement of the copy. 42601 for a malformed or misplaced form. */
MUST_CHECK enum status parse__add_snapshot_form(struct reader *reader,
                                                struct ast_statement *statement);

/* Byte offset to 1-based character position; below 0: 0. */
int parse__position(struct reader *reader, int location);
MUST_CHECK enum status parse__unsupported(struct reader *reader, const char *what,
                                          int location);
/* These say by its name what is not built (0A000). The name of an object's kind goes between
 * `verb` and `rest`. */
MUST_CHECK enum status parse__refuse_statement(struct reader *reader,
                                               const PgQuery__Node *node);
MUST_CHECK enum status parse__refuse_object(struct reader *reader, const char *verb,
                                            PgQuery__ObjectType type, const char *rest);
MUST_CHECK enum status parse__refuse_alter_command(struct reader *reader,
                                                   PgQuery__AlterTableType type);
/* NULL for "", which is how protobuf says NULL. */
const char *parse__text(struct reader *reader, const char *text);
const char *parse__string(struct reader *reader, const PgQuery__Node *node);
/* The same where the grammar allows a number, too. */
const char *parse__name_or_number(struct reader *reader, const PgQuery__Node *node);
struct ast_name_list parse__names(struct reader *reader, size_t count, PgQuery__Node **nodes);

/* pg_query_expr.c */
MUST_CHECK enum status parse__expr(struct reader *reader, const PgQuery__Node *node,
                                   struct ast_expr **expr_out); /* NULL gives NULL */
MUST_CHECK enum status parse__exprs(struct reader *reader, size_t count, PgQuery__Node **nodes,
                                    struct ast_expr_list *list_out);
/* Puts subscripts and fields behind *expr: (a).b[1] */
MUST_CHECK enum status parse__parts(struct reader *reader, size_t count, PgQuery__Node **steps,
                                    struct ast_expr **expr);
MUST_CHECK enum status parse__type(struct reader *reader, const PgQuery__TypeName *node,
                                   struct ast_type_name *type_out);
MUST_CHECK enum status parse__sort(struct reader *reader, size_t count, PgQuery__Node **nodes,
                                   struct ast_sort_list *list_out);

/* pg_query_role.c */
const char *parse__role_name(struct reader *reader, const PgQuery__RoleSpec *node);
struct ast_role_list parse__roles(struct reader *reader, size_t count, PgQuery__Node **nodes);
/* STATUS_NOT_FOUND: the statement is not about roles. */
MUST_CHECK enum status parse__role_statement(struct reader *reader, const PgQuery__Node *node,
                                             struct ast_statement *statement);

/* pg_query_grant.c; STATUS_NOT_FOUND: the statement is not about privileges. */
MUST_CHECK enum status parse__privilege_statement(struct reader *reader,
                                                  const PgQuery__Node *node,
                                                  struct ast_statement *statement);

/* pg_query_trigger.c; STATUS_NOT_FOUND: the statement is not about a trigger. */
MUST_CHECK enum status parse__trigger_statement(struct reader *reader,
                                                const PgQuery__Node *node,
                                                struct ast_statement *statement);

/* pg_query_event_trigger.c; STATUS_NOT_FOUND: the statement is not about an event trigger. */
MUST_CHECK enum status parse__event_trigger_statement(struct reader *reader,
                                                      const PgQuery__Node *node,
                                                      struct ast_statement *statement);
/* pg_query_collation.c; STATUS_NOT_FOUND: it is no CREATE or ALTER COLLATION. */
MUST_CHECK enum status parse__collation_statement(struct reader *reader,
                                                  const PgQuery__Node *node,
                                                  struct ast_statement *statement);
/* pg_query_extension.c; STATUS_NOT_FOUND: the statement is not about an extension. */
MUST_CHECK enum status parse__extension_statement(struct reader *reader,
                                                  const PgQuery__Node *node,
                                                  struct ast_statement *statement);

/* pg_query_rule.c; STATUS_NOT_FOUND: the statement is not about a rule. */
MUST_CHECK enum status parse__rule_statement(struct reader *reader, const PgQuery__Node *node,
                                             struct ast_statement *statement);
/* pg_query_policy.c; STATUS_NOT_FOUND: the statement is not about a policy. */
MUST_CHECK enum status parse__policy_statement(struct reader *reader, const PgQuery__Node *node,
                                               struct ast_statement *statement);

/* pg_query_foreign.c; STATUS_NOT_FOUND: the statement is not about foreign data. */
MUST_CHECK enum status parse__foreign_statement(struct reader *reader,
                                                const PgQuery__Node *node,
                                                struct ast_statement *statement);

MUST_CHECK enum status parse__foreign_options(struct reader *reader, size_t count,
                                              PgQuery__Node **nodes,
                                              struct ast_foreign_options *options_out);

/* pg_query_database.c: pg_dump changes IS_TEMPLATE by an UPDATE of pg_database. Reads that as
 * ALTER DATABASE with `if_exists`; false: the statement is another one. */
bool parse__template_update(struct reader *reader, const PgQuery__Node *node,
                            struct ast_statement *statement);
/* pg_query_database.c; STATUS_NOT_FOUND: the statement is none of its kinds. */
MUST_CHECK enum status parse__database_statement(struct reader *reader,
                                                 const PgQuery__Node *node,
                                                 struct ast_statement *statement);
/* pg_query_tablespace.c; STATUS_NOT_FOUND: the statement is not about a tablespace. */
MUST_CHECK enum status parse__tablespace_statement(struct reader *reader,
                                                   const PgQuery__Node *node,
                                                   struct ast_statement *statement);
/* A copy of the text with SET for each MOVE of MOVE TABLESPACE; NULL: it has none. */
const char *parse__without_move_tablespace(const char *text, struct arena *arena);

/* pg_query_window.c */
MUST_CHECK enum status parse__window(struct reader *reader, const PgQuery__WindowDef *node,
                                     struct ast_window *window_out);

/* pg_query_select.c */
MUST_CHECK enum status parse__select(struct reader *reader, const PgQuery__SelectStmt *node,
                                     struct ast_select *select_out);
MUST_CHECK enum status parse__relation(struct reader *reader, const PgQuery__RangeVar *node,
                                       struct ast_relation *relation_out);
MUST_CHECK enum status parse__insert(struct reader *reader, const PgQuery__InsertStmt *node,
                                     struct ast_insert *insert_out);
MUST_CHECK enum status parse__update(struct reader *reader, const PgQuery__UpdateStmt *node,
                                     struct ast_update *update_out);
MUST_CHECK enum status parse__delete(struct reader *reader, const PgQuery__DeleteStmt *node,
                                     struct ast_delete *delete_out);
MUST_CHECK enum status parse__merge(struct reader *reader, const PgQuery__MergeStmt *node,
                                    struct ast_merge *merge_out);

/* pg_query_ddl.c */
MUST_CHECK enum status parse__options(struct reader *reader, size_t count,
                                      PgQuery__Node **nodes, struct ast_option_list *list_out);
MUST_CHECK enum status parse__relations(struct reader *reader, size_t count,
                                        PgQuery__Node **nodes,
                                        struct ast_relation_list *list_out);
MUST_CHECK enum status parse__index_column(struct reader *reader,
                                           const PgQuery__IndexElem *node,
                                           struct ast_index_column *column);
MUST_CHECK enum status parse__set_schema(struct reader *reader,
                                         const PgQuery__AlterObjectSchemaStmt *node,
                                         struct ast_statement *statement);
MUST_CHECK enum status parse__sequence_options(struct reader *reader, size_t count,
                                               PgQuery__Node **nodes,
                                               struct ast_create_sequence *create);
/* SELECT .. INTO t */
MUST_CHECK enum status parse__select_into(struct reader *reader,
                                          const PgQuery__SelectStmt *node,
                                          struct ast_create_as *create);
MUST_CHECK enum status parse__definition(struct reader *reader, const PgQuery__Node *node,
                                         struct ast_statement *statement);

/* The last names of a list: [schema.]name. */
void parse__last_names(struct reader *reader, size_t count, PgQuery__Node **names,
                       struct ast_relation *out);

/* pg_query_domain.c */
MUST_CHECK enum status parse__create_domain(struct reader *reader,
                                            const PgQuery__CreateDomainStmt *node,
                                            struct ast_create_domain *create);
MUST_CHECK enum status parse__alter_domain(struct reader *reader,
                                           const PgQuery__AlterDomainStmt *node,
                                           struct ast_alter_domain *alter);

/* pg_query_column.c: columns and constraints of tables. */
struct column_reader {
    struct reader *reader;
    const char *table_name;
    struct ast_column_def *column;
    struct ast_constraint *constraints; /* room for the column's at the end */
    unsigned *constraint_count;
    struct ast_constraint *last; /* what DEFERRABLE would be about; NULL: nothing */
    bool saw_deferrable, saw_timing;
};
MUST_CHECK enum status parse__column_def(struct column_reader *cr,
                                         const PgQuery__ColumnDef *node);
MUST_CHECK enum status parse__constraint(struct reader *reader, const PgQuery__Constraint *node,
                                         struct ast_constraint *constraint_out);

/* pg_query_partition.c */
MUST_CHECK enum status parse__partitioning(struct reader *reader,
                                           const PgQuery__CreateStmt *node,
                                           struct ast_create_table *create);
MUST_CHECK enum status parse__partition_command(struct reader *reader,
                                                const PgQuery__PartitionCmd *node,
                                                struct ast_partition *partition);

/* pg_query_alter.c */
MUST_CHECK enum status parse__alter_table(struct reader *reader,
                                          const PgQuery__AlterTableStmt *node,
                                          struct ast_statement *statement);
MUST_CHECK enum status parse__rename(struct reader *reader, const PgQuery__RenameStmt *node,
                                     struct ast_statement *statement);

/* pg_query_session.c: transactions, settings, COPY, upkeep, prepared statements. */
MUST_CHECK enum status parse__set(struct reader *reader, const PgQuery__VariableSetStmt *node,
                                  struct ast_set *set);
MUST_CHECK enum status parse__session(struct reader *reader, const PgQuery__Node *node,
                                      struct ast_statement *statement);

/* parse_pg_query.c: any statement, also one inside EXPLAIN or PREPARE. */
MUST_CHECK enum status parse__statement(struct reader *reader, const PgQuery__Node *node,
                                        struct ast_statement *statement);

/* pg_query_type.c */
MUST_CHECK enum status parse__fields(struct reader *reader, size_t count, PgQuery__Node **nodes,
                                     struct ast_field_list *list_out);
MUST_CHECK enum status parse__create_type(struct reader *reader, const PgQuery__Node *node,
                                          struct ast_statement *statement);
MUST_CHECK enum status parse__create_base(struct reader *reader,
                                          const PgQuery__DefineStmt *node,
                                          struct ast_create_base *create);
/* The tree of ALTER TYPE does not tell an empty label from none; the words do. */
void parse__find_empty_label(struct reader *reader, struct ast_statement *statement);
/* Reads the name in a RENAME or SET SCHEMA. False: the object is neither a type nor a
 * domain. */
bool parse__moved_type(struct reader *reader, PgQuery__ObjectType kind,
                       const PgQuery__Node *name, struct ast_statement *statement);

/* pg_query_function.c */
const char *parse__alter_routine_tag(PgQuery__ObjectType type);
/* ALTER and COMMENT of a routine or an operator. STATUS_NOT_FOUND: another statement. */
MUST_CHECK enum status parse__routine_statement(struct reader *reader,
                                                const PgQuery__Node *node,
                                                struct ast_statement *statement);
MUST_CHECK enum status parse__create_function(struct reader *reader,
                                              const PgQuery__CreateFunctionStmt *node,
                                              struct ast_create_function *create);
MUST_CHECK enum status parse__do(struct reader *reader, const PgQuery__DoStmt *node,
                                 struct ast_create_function *block);
MUST_CHECK enum status parse__call(struct reader *reader, const PgQuery__CallStmt *node,
                                   struct ast_call *call);
MUST_CHECK enum status parse__parameters(struct reader *reader, size_t count,
                                         PgQuery__Node **nodes,
                                         struct ast_create_function *create);
MUST_CHECK enum status parse__parallel(struct reader *reader, const char *word,
                                       struct ast_create_function *create);
/* ast_signature.kind for the statement's word; 0 also if the object is no routine. */
char parse__routine_kind(PgQuery__ObjectType type);
MUST_CHECK enum status parse__signature(struct reader *reader, PgQuery__ObjectType type,
                                        const PgQuery__ObjectWithArgs *node,
                                        struct ast_signature *signature_out);

/* pg_query_operator.c */
MUST_CHECK enum status parse__alter_operator(struct reader *reader,
                                             const PgQuery__AlterOperatorStmt *node,
                                             struct ast_statement *statement);
MUST_CHECK enum status parse__create_operator(struct reader *reader,
                                              const PgQuery__DefineStmt *node,
                                              struct ast_create_function *create);
/* pg_query_comment.c */
/* The name of an object, as COMMENT ON has it. STATUS_NOT_FOUND: no such kind is built. */
MUST_CHECK enum status parse__named_object(struct reader *reader, PgQuery__ObjectType type,
                                           const PgQuery__Node *object,
                                           struct ast_comment *name);
MUST_CHECK enum status parse__comment(struct reader *reader, const PgQuery__CommentStmt *node,
                                      struct ast_comment *comment);

/* pg_query_cast.c */
MUST_CHECK enum status parse__create_cast(struct reader *reader,
                                          const PgQuery__CreateCastStmt *node,
                                          struct ast_create_cast *create);

/* pg_query_aggregate.c. The options must have a value. */
MUST_CHECK enum status parse__option_name(struct reader *reader, const PgQuery__DefElem *option,
                                          struct ast_relation *name_out);
MUST_CHECK enum status parse__option_type(struct reader *reader, const PgQuery__DefElem *option,
                                          struct ast_type_name *type_out);
/* A Boolean option, which may also lack its value. */
MUST_CHECK enum status parse__option_flag(struct reader *reader, const PgQuery__DefElem *option,
                                          struct ast_option *flag_out);
MUST_CHECK enum status parse__create_aggregate(struct reader *reader,
                                               const PgQuery__DefineStmt *node,
                                               struct ast_create_function *create);
