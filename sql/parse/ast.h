/* ast.h: what a statement says, before anyone knows what its names mean.
 *
 * Promises: one shape whatever version of the grammar read the text; names are folded as
 *           PostgreSQL folds them. Positions are 1-based characters of the whole text.
 * Owns:     all nodes and strings lie in the arena given to parse.h, and are not changed later.
 * Thread:   read by any.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "base/status.h"
#include "sql/parse/ast_database.h"
#include "sql/parse/ast_foreign.h"
#include "sql/parse/ast_role.h"
#include "sql/parse/ast_snapshot.h"
#include "sql/parse/ast_tablespace.h"
#include "sql/parse/targets.h"
#include <stdint.h>

struct ast_expr;
struct ast_select;
struct ast_statement;

struct ast_expr_list {
    unsigned count;
    struct ast_expr **items;
};

struct ast_name {
    const char *name;
    int position;
    struct ast_expr *place; /* INSERT INTO t (name[1]): the part of the column; else NULL */
};
struct ast_name_list {
    unsigned count;
    struct ast_name *items;
};

/* Table, index, sequence; in FROM also with an alias. */
struct ast_relation {
    const char *database, *schema; /* NULL: not given */
    const char *name;
    bool only;
    bool is_temporary; /* CREATE TEMPORARY .. */
    bool is_unlogged;  /* CREATE UNLOGGED .. */
    bool
        /* set by REFRESH alone: the materialized view may be changed, and an INSERT takes the
         * rows of its query */
        is_refreshed;
    const char *snapshot; /* in FROM: AS OF SNAPSHOT name; else NULL */
    const char *alias;
    struct ast_name_list column_aliases;
    int position;
};
struct ast_relation_list {
    unsigned count;
    struct ast_relation *items;
};

struct ast_type_name {
    const char *schema; /* NULL: not given; "pg_catalog" for SQL spellings (INTEGER) */
    const char *name;   /* "int4" for INTEGER, "bpchar" for CHARACTER */
    const char *column; /* of `name.column%TYPE`, where `name` is a relation; else NULL */
    unsigned modifier_count;
    int32_t modifiers[2]; /* varchar(20), numeric(10, 2) */
    bool is_array, is_setof, is_copied;
    uint16_t dimensions; /* pairs of brackets, which only the catalog shows */
    int position;
};

/* It is a name, perhaps with a schema, and nothing else. */
static inline bool
ast_type_is_bare(const struct ast_type_name *type)
{
    return !type->is_array && type->modifier_count == 0 && type->column == NULL;
}

/* WITH (fillfactor = 100), COPY (FORMAT text), VACUUM (VERBOSE) ... */
struct ast_option {
    const char *name;
    const char *value;          /* text of the value; NULL: none given, means true */
    struct ast_name_list names; /* of a value that is a list in parentheses */
    int position;
};
struct ast_option_list {
    unsigned count;
    struct ast_option *items;
};

/* ---- expressions ---- */
enum ast_expr_kind {
    AST_NULL,
    AST_BOOLEAN,
    AST_INTEGER, /* fits int4 */
    AST_NUMBER,  /* other numerals: `text` */
    AST_STRING,
    AST_BITS, /* B'01', X'1f': `text` is "b01", "x1f" */
    AST_PARAM,
    AST_COLUMN, /* a, t.a, s.t.a, t.*, * */
    AST_FUNC,
    AST_OPERATOR, /* one operand: args[0] only */
    AST_AND,
    AST_OR,
    AST_NOT,
    AST_IS_NULL,
    AST_IS_NOT_NULL,
    AST_IS_TRUE,
    AST_IS_NOT_TRUE,
    AST_IS_FALSE,
    AST_IS_NOT_FALSE,
    AST_IS_UNKNOWN,
    AST_IS_NOT_UNKNOWN,
    AST_DISTINCT_FROM,
    AST_NOT_DISTINCT_FROM,
    AST_NULLIF,
    AST_COALESCE,
    AST_GREATEST,
    AST_LEAST,
    AST_CASE, /* args: when1, then1 ..., then else if has_else; `operand` of the short form */
    AST_CAST,
    AST_COLLATE,
    AST_IN_LIST,   /* args[0] [NOT] IN (args[1] ..) */
    AST_BETWEEN,   /* args: value, low, high */
    AST_ANY_ARRAY, /* args[0] op ANY (args[1]) */
    AST_ALL_ARRAY,
    AST_SUBQUERY, /* scalar */
    AST_EXISTS,
    AST_ANY_SUBQUERY, /* args[0] op ANY (SELECT ..); IN is "=" ANY */
    AST_ALL_SUBQUERY,
    AST_ARRAY_SUBQUERY,
    AST_ARRAY,
    AST_ROW,
    AST_GROUPING,      /* GROUPING(a, b) */
    AST_GROUPING_SETS, /* in GROUP BY; args: sets, each an AST_ROW, or one of these three */
    AST_ROLLUP,
    AST_CUBE,
    AST_SUBSCRIPT,  /* args[0][args[1]][args[2]] .. */
    AST_SLICE,      /* args[0][args[1]:args[2]] ..; AST_DEFAULT: a bound that is left out */
    AST_FIELD,      /* (args[0]).name, (args[0]).* */
    AST_NAMED,      /* text => args[0], of a call */
    AST_VALUE_FUNC, /* CURRENT_TIMESTAMP ...: `name` is "current_timestamp" */
    AST_DEFAULT,    /* DEFAULT in VALUES and SET */
};

struct ast_sort {
    struct ast_expr *expr;
    bool descending;
    bool nulls_given, nulls_first; /* nulls_first holds PostgreSQL's default when not given */
    int position;
};
struct ast_sort_list {
    unsigned count;
    struct ast_sort *items;
};

/* OVER (..), OVER name, WINDOW name AS (..). */
enum ast_frame_mode { AST_FRAME_RANGE, AST_FRAME_ROWS, AST_FRAME_GROUPS };
enum ast_frame_bound {
    AST_BOUND_FIRST, /* UNBOUNDED PRECEDING */
    AST_BOUND_PRECEDING,
    AST_BOUND_CURRENT,
    AST_BOUND_FOLLOWING,
    AST_BOUND_LAST /* UNBOUNDED FOLLOWING */
};
enum ast_exclusion {
    AST_EXCLUDE_NOTHING,
    AST_EXCLUDE_CURRENT,
    AST_EXCLUDE_GROUP,
    AST_EXCLUDE_TIES
};
struct ast_window {
    const char *name; /* of WINDOW name AS; of OVER name; else NULL */
    const char *base; /* OVER (base ..); NULL: none */
    struct ast_expr **partition_by;
    unsigned partition_count;
    struct ast_sort_list order_by;
    bool has_frame; /* one was written out */
    bool has_end;   /* with BETWEEN */
    enum ast_frame_mode mode;
    enum ast_frame_bound start, end;
    struct ast_expr *start_offset, *end_offset;
    enum ast_exclusion exclusion;
    int position;
};

struct ast_expr {
    enum ast_expr_kind kind;
    int position; /* 0: none */
    union {
        bool boolean;
        int32_t integer;
        const char *text; /* NUMBER, STRING, BITS, NAMED */
        unsigned param_no;
        struct {                 /* COLUMN */
            unsigned name_count; /* without the star */
            const char *names[4];
            bool star;
        } column;
        struct { /* FUNC, VALUE_FUNC, OPERATOR, *_ARRAY, *_SUBQUERY, IN_LIST, BETWEEN .. */
            const char *schema, *name;
            bool star, distinct, variadic, negated;
            bool sql_syntax;         /* FUNC: EXTRACT(a FROM b) and its like */
            bool of_procedure;       /* FUNC: it follows the word CALL */
            bool within_group;       /* FUNC: `order_by` is that of WITHIN GROUP */
            bool symmetric;          /* BETWEEN SYMMETRIC */
            int32_t precision;       /* VALUE_FUNC: CURRENT_TIMESTAMP(3); -1: none */
            struct ast_expr *filter; /* FUNC: FILTER (WHERE ..) */
            struct ast_sort_list order_by;
            struct ast_window *over; /* FUNC; NULL: none */
            struct ast_select *subquery;
        } op;
        struct { /* CASE */
            struct ast_expr *operand;
            bool has_else;
        } case_of;
        struct ast_type_name type; /* CAST */
    };
    bool is_copied; /* see parse_copied_statement() */
    struct ast_expr_list args;
};

/* ---- queries ---- */
enum ast_from_kind { AST_FROM_TABLE, AST_FROM_SUBQUERY, AST_FROM_FUNCTION, AST_FROM_JOIN };
enum ast_join_kind {
    AST_JOIN_INNER,
    AST_JOIN_LEFT,
    AST_JOIN_RIGHT,
    AST_JOIN_FULL,
    AST_JOIN_CROSS
};

/* (a int, b text): of a composite type, or of a function in FROM. */
struct ast_field_list {
    unsigned count;
    struct ast_column_def *items;
};

struct ast_sample { /* TABLESAMPLE */
    const char *method;
    struct ast_expr_list args;
    struct ast_expr *seed; /* REPEATABLE; NULL: none */
    int position;
};

struct ast_from {
    enum ast_from_kind kind;
    int position;
    const char *alias; /* NULL: none */
    struct ast_name_list column_aliases;
    bool lateral;
    struct ast_sample *sample; /* of a table; NULL: all rows */
    union {
        struct ast_relation table;
        struct ast_select *subquery;
        struct {
            struct ast_expr_list calls;         /* several: ROWS FROM */
            struct ast_field_list *definitions; /* of each call; empty: none */
            bool with_ordinality;
        } function;
        struct {
            enum ast_join_kind kind;
            bool natural;
            struct ast_from *left, *right;
            struct ast_name_list using_columns;
            const char *using_alias; /* NULL: none */
            struct ast_expr *on;
        } join;
    };
};
struct ast_from_list {
    unsigned count;
    struct ast_from **items;
};

struct ast_target { /* of SELECT and RETURNING; of SET: name = expr */
    struct ast_expr *expr;
    const char *name;       /* AS; NULL: none */
    struct ast_expr *place; /* SET name[1] = ..: the part of the column; NULL: all of it */
    unsigned column_no, column_count; /* SET (a, b) = (query): which of how many; else 0 */
    int position;
};
struct ast_target_list {
    unsigned count;
    struct ast_target *items;
};

enum ast_materialized {
    AST_MATERIALIZED_DEFAULT,
    AST_MATERIALIZED_ALWAYS, /* AS MATERIALIZED */
    AST_MATERIALIZED_NEVER   /* AS NOT MATERIALIZED */
};
struct ast_cte {
    const char *name;
    struct ast_name_list column_aliases;
    struct ast_select *query;        /* NULL: `statement` */
    struct ast_statement *statement; /* INSERT, UPDATE, DELETE */
    enum ast_materialized materialized;
    struct ast_name_list search_by, cycle_by; /* empty: no SEARCH, no CYCLE */
    bool breadth_first;
    const char *order_column, *mark_column, *path_column;
    struct ast_expr *marks[2]; /* of a row that closes a cycle, and of the others */
    int position;
};
struct ast_cte_list {
    bool recursive;
    unsigned count;
    struct ast_cte *items;
};

enum ast_set_operation { AST_SET_NONE, AST_SET_UNION, AST_SET_INTERSECT, AST_SET_EXCEPT };
enum ast_row_lock {
    AST_LOCK_KEY_SHARE,
    AST_LOCK_SHARE,
    AST_LOCK_NO_KEY_UPDATE,
    AST_LOCK_UPDATE
};
enum ast_lock_wait { AST_LOCK_WAIT, AST_LOCK_NOWAIT, AST_LOCK_SKIP_LOCKED };
struct ast_lock_clause {
    enum ast_row_lock mode;
    enum ast_lock_wait wait;
    struct ast_name_list of; /* FOR UPDATE OF t; empty: all of FROM */
};

/* SELECT, VALUES (row_count > 0), or a set operation of `left` and `right`. */
struct ast_select {
    int position;
    struct ast_cte_list with;
    unsigned row_count;
    struct ast_expr_list *rows;
    bool distinct;
    struct ast_expr_list distinct_on; /* empty: all columns */
    unsigned window_count;
    struct ast_window *windows; /* WINDOW name AS (..) */
    struct ast_target_list targets;
    struct ast_from_list from;
    struct ast_expr *where;
    struct ast_expr_list group_by;
    bool group_distinct; /* GROUP BY DISTINCT: a grouping set counts once */
    struct ast_expr *having;
    enum ast_set_operation set_operation;
    bool set_all;
    struct ast_select *left, *right;
    struct ast_sort_list order_by;
    struct ast_expr *limit, *offset;
    bool with_ties; /* FETCH FIRST .. WITH TIES */
    unsigned lock_count;
    struct ast_lock_clause *locks;
};

struct ast_index_column {
    const char *name;              /* NULL: an expression */
    struct ast_expr *expr;         /* NULL: a column */
    struct ast_relation collation; /* no name: none given */
    const char *operator_class, *class_schema;
    bool has_class_options;
    bool order_given, descending;
    bool nulls_given, nulls_first; /* nulls_first holds PostgreSQL's default when not given */
    int position;                  /* of ON CONFLICT (..) only */
};

enum ast_conflict_action { AST_CONFLICT_ERROR, AST_CONFLICT_NOTHING, AST_CONFLICT_UPDATE };
struct ast_conflict { /* ON CONFLICT */
    enum ast_conflict_action action;
    unsigned column_count; /* of the target; 0: none, or a constraint */
    struct ast_index_column *columns;
    struct ast_expr *predicate; /* ON CONFLICT (a) WHERE .. */
    const char *constraint;     /* ON CONSTRAINT; NULL: none */
    struct ast_target_list set;
    struct ast_expr *where;
    int position;
};

struct ast_insert {
    struct ast_cte_list with;
    struct ast_relation table;
    struct ast_name_list columns; /* empty: all */
    struct ast_select *source;    /* NULL: DEFAULT VALUES */
    bool overriding_system;       /* OVERRIDING SYSTEM VALUE */
    bool overriding_user;
    struct ast_conflict conflict;
    struct ast_target_list returning;
};
struct ast_update {
    struct ast_cte_list with;
    struct ast_relation table;
    struct ast_target_list set;
    struct ast_from_list from;
    struct ast_expr *where;
    const char *current_of; /* WHERE CURRENT OF cursor; else NULL */
    struct ast_target_list returning;
};
struct ast_delete {
    struct ast_cte_list with;
    struct ast_relation table;
    struct ast_from_list using_from;
    struct ast_expr *where;
    const char *current_of;
    struct ast_target_list returning;
};

enum ast_merge_verb { AST_MERGE_NOTHING, AST_MERGE_INSERT, AST_MERGE_UPDATE, AST_MERGE_DELETE };
struct ast_merge_action {
    bool matched;
    enum ast_merge_verb verb;
    struct ast_expr *condition; /* NULL: always */
    struct ast_target_list set;
    struct ast_insert insert; /* its columns, one row of VALUES, OVERRIDING */
};
struct ast_merge {
    struct ast_cte_list with;
    struct ast_relation table;
    struct ast_from *source;
    struct ast_expr *on;
    unsigned action_count;
    struct ast_merge_action *actions;
};

/* ---- definitions ---- */
struct ast_column_def {
    const char *name;
    struct ast_type_name type; /* serial stands as int4 ..; see serial_bytes */
    unsigned serial_bytes;     /* 2, 4, 8: smallserial, serial, bigserial; 0: not serial */
    bool not_null;
    bool null_given; /* NULL written out */
    char identity;   /* as pg_attribute has it: 'a' GENERATED ALWAYS, 'd' BY DEFAULT; 0: none */
    const struct ast_create_sequence *identity_options;
    struct ast_expr *default_expr; /* NULL: none */
    struct ast_expr *generated;    /* GENERATED ALWAYS AS (..) STORED; NULL: it is not */
    struct ast_relation collation; /* no name: none given */
    const char *compression;       /* NULL: none given */
    struct ast_foreign_options foreign_options;
    int position;
};

enum ast_constraint_kind {
    AST_CONSTRAINT_PRIMARY,
    AST_CONSTRAINT_UNIQUE,
    AST_CONSTRAINT_CHECK,
    AST_CONSTRAINT_FOREIGN,
    AST_CONSTRAINT_NOT_NULL /* of CREATE TABLE only */
};
/* Of a column (its name is the only one in `columns`) or of the table. */
struct ast_constraint {
    enum ast_constraint_kind kind;
    const char *name;             /* NULL: not given */
    struct ast_name_list columns; /* empty with `using_index`; CHECK: the column that has it */
    struct ast_name_list include;
    const char *using_index; /* ADD CONSTRAINT .. USING INDEX i; else NULL */
    struct ast_option_list options;
    const char *tablespace;
    struct ast_expr *check;
    bool no_inherit;
    bool not_valid; /* NOT VALID: the rows there are are not looked at */
    bool deferrable, deferred, nulls_not_distinct;
    struct { /* FOREIGN KEY */
        struct ast_relation table;
        struct ast_name_list columns;     /* empty: its primary key */
        char match, on_update, on_delete; /* as pg_constraint has them */
        struct ast_name_list set_columns; /* ON DELETE SET NULL (a, b) */
    } references;
    int position;
};

enum ast_on_commit {
    AST_ON_COMMIT_NONE,
    AST_ON_COMMIT_PRESERVE_ROWS,
    AST_ON_COMMIT_DELETE_ROWS,
    AST_ON_COMMIT_DROP
};

struct ast_like { /* LIKE t INCLUDING .. */
    struct ast_relation table;
    unsigned column_no; /* its columns come before that one of the statement */
    bool comments, compression, constraints, defaults, generated, identity, indexes, storage;
};

#include "sql/parse/ast_partition.h"

struct ast_create_table {
    struct ast_relation table;
    bool if_not_exists;
    unsigned column_count;
    struct ast_column_def *columns;
    unsigned constraint_count; /* those of columns, too, in the order of the text */
    struct ast_constraint *constraints;
    unsigned like_count;
    struct ast_like *likes;
    struct ast_relation_list parents; /* INHERITS */
    struct ast_type_name *of_type;    /* or NULL; then `columns` have no types */
    struct ast_option_list options;
    enum ast_on_commit on_commit;
    const char *tablespace;
    struct ast_partition_key *partition_by; /* or NULL */
    struct ast_partition *partition_of;     /* or NULL; then `columns` have no types */
    unsigned partition_count;               /* those that are listed behind PARTITION BY */
    struct ast_partition *partitions;
    const char *server; /* of a foreign table; else NULL */
    struct ast_foreign_options foreign_options;
};

struct ast_create_index {
    uint32_t partition; /* not 0: its parent passes the index down, and `table` is not read */
    const char *name;   /* NULL: to be made up */
    struct ast_relation table;
    bool unique, if_not_exists, concurrently, nulls_not_distinct;
    const char *method; /* "btree" */
    unsigned column_count;
    struct ast_index_column *columns;
    struct ast_name_list include;
    struct ast_expr *where;
    struct ast_option_list options;
    const char *tablespace;
};

#include "sql/parse/ast_user_type.h"

enum ast_object_kind {
    AST_OBJECT_TABLE,
    AST_OBJECT_INDEX,
    AST_OBJECT_SEQUENCE,
    AST_OBJECT_VIEW,
    AST_OBJECT_MATERIALIZED,
    AST_OBJECT_FOREIGN_TABLE,
    AST_OBJECT_SCHEMA,
    AST_OBJECT_OTHER, /* a type; or IF EXISTS of a kind that is not built */
};
/* How the names of another kind of object are looked up. */
enum ast_drop_form {
    AST_DROP_NAME, /* it has no schema */
    AST_DROP_LANGUAGE,
    AST_DROP_METHOD,
    AST_DROP_IN_SCHEMA,
    AST_DROP_COLLATION,
    AST_DROP_TYPE,
    AST_DROP_FUNCTION, /* `details`: "(pg_catalog.int4)" */
    AST_DROP_OF_TABLE, /* of the relation named; `details`: the name of the rule */
    /* Those below are identified by more than a name. */
    AST_DROP_CAST,      /* `types`: source and target */
    AST_DROP_OPERATOR,  /* `types`: left and right */
    AST_DROP_TRANSFORM, /* the name is the language's; `types`: the first */
    AST_DROP_CLASS,     /* `details`: the access method */
    AST_DROP_FAMILY,    /* likewise */
};
struct ast_drop_kind {
    const char *tag, *what; /* "DROP FUNCTION", "function" */
    enum ast_drop_form form;
};

#include "sql/parse/ast_routine.h"
#include "sql/parse/ast_rule.h"
#include "sql/parse/ast_trigger.h"

/* ALTER .. OWNER TO of what is no relation. */
struct ast_set_owner {
    enum ast_owned {
        AST_OWNED_SCHEMA,
        AST_OWNED_DATABASE,
        AST_OWNED_LARGE_OBJECT,
        AST_OWNED_TYPE,
        AST_OWNED_FUNCTION,
        AST_OWNED_BUILTIN
    } kind;
    struct ast_signature object;
    struct ast_comment *builtin; /* in its place: a language, a collation or their like */
    const char *role;            /* NULL: the user's own */
};

struct ast_drop {
    enum ast_object_kind object;
    const struct ast_drop_kind *other; /* OTHER only; a constant */
    const char **details;              /* of each name */
    struct ast_signature *signatures;  /* of routines: of each name; else NULL */
    struct ast_type_name (*types)[2];  /* of each name; one without a name is absent */
    struct ast_relation_list names;
    bool if_exists, cascade, concurrently;
};

enum ast_alter_kind {
    AST_ALTER_ADD_CONSTRAINT,
    AST_ALTER_ADD_COLUMN,
    AST_ALTER_DROP_COLUMN,
    AST_ALTER_DROP_CONSTRAINT,
    AST_ALTER_VALIDATE,
    AST_ALTER_COLUMN_DEFAULT, /* `expr` NULL: DROP DEFAULT */
    AST_ALTER_SET_NOT_NULL,
    AST_ALTER_DROP_NOT_NULL,
    AST_ALTER_DROP_EXPRESSION,
    AST_ALTER_ADD_IDENTITY, /* `column` has identity and options */
    AST_ALTER_SET_IDENTITY, /* the same; identity 0: it stays */
    AST_ALTER_DROP_IDENTITY,
    AST_ALTER_COLUMN_TYPE, /* `column` holds the type, `expr` what USING says */
    AST_ALTER_OWNER,       /* `name`: the role; NULL: the user's own */
    AST_ALTER_ENABLE_POLICIES,
    AST_ALTER_DISABLE_POLICIES,
    AST_ALTER_FORCE_POLICIES,
    AST_ALTER_NO_FORCE_POLICIES,
    AST_ALTER_SET_OPTIONS,
    AST_ALTER_RESET_OPTIONS,
    AST_ALTER_STATISTICS,  /* `number` */
    AST_ALTER_STORAGE,     /* `word` */
    AST_ALTER_COMPRESSION, /* `word` */
    AST_ALTER_SET_COLUMN_OPTIONS,
    AST_ALTER_RESET_COLUMN_OPTIONS,
    AST_ALTER_ENABLE_TRIGGER, /* `name`; NULL: USER. `number`: pg_trigger.tgenabled */
    AST_ALTER_DISABLE_TRIGGER,
    AST_ALTER_ENABLE_ALL_TRIGGERS,
    AST_ALTER_DISABLE_ALL_TRIGGERS,
    AST_ALTER_ENABLE_RULE, /* `name`. `number`: pg_rewrite.ev_enabled */
    AST_ALTER_DISABLE_RULE,
    AST_ALTER_REPLICA_IDENTITY, /* `number`: pg_class.relreplident; `name`: the index */
    AST_ALTER_CLUSTER_ON,       /* `name` */
    AST_ALTER_WITHOUT_CLUSTER,
    AST_ALTER_WITHOUT_OIDS,
    AST_ALTER_LOGGED,
    AST_ALTER_UNLOGGED,
    AST_ALTER_CONSTRAINT,     /* `constraint` says whether it is deferrable and deferred */
    AST_ALTER_SET_TABLESPACE, /* `name` */
    AST_ALTER_INHERIT,
    AST_ALTER_NO_INHERIT,
    AST_ALTER_OF, /* the type is in `column` */
    AST_ALTER_NOT_OF,
    AST_ALTER_FOREIGN_OPTIONS, /* they are in `column`; `name` NULL: of the table */
    AST_ALTER_ATTACH,          /* `partition`, as of the next two */
    AST_ALTER_DETACH,
    AST_ALTER_ADD_PARTITION,
    AST_ALTER_DROP_PARTITION, /* `name` */
};
struct ast_alter_command {
    enum ast_alter_kind kind;
    const char *name;      /* of the column or constraint */
    bool if_not_exists;    /* ADD COLUMN IF NOT EXISTS, DROP .. IF EXISTS */
    bool cascade;          /* DROP */
    struct ast_expr *expr; /* DEFAULT, USING */
    struct ast_option_list options;
    int32_t number;
    unsigned column_no; /* STATISTICS: from 1, in place of `name`; else 0 */
    const char *word;
    struct ast_constraint constraint; /* ADD_CONSTRAINT */
    struct ast_column_def column;     /* ADD_COLUMN, COLUMN_TYPE */
    unsigned constraint_count;        /* ADD_COLUMN: the column's own constraints */
    struct ast_constraint *constraints;
    struct ast_partition partition;
    struct ast_relation parent; /* INHERIT, NO_INHERIT */
};
struct ast_alter_table {
    enum ast_object_kind object; /* TABLE: a relation of any kind */
    struct ast_relation table;
    bool if_exists;
    unsigned command_count;
    struct ast_alter_command *commands;
};

/* ALTER SEQUENCE, too: if_not_exists is its IF EXISTS. */
struct ast_create_sequence {
    struct ast_relation sequence;
    bool if_not_exists;
    bool has_type, has_start, has_increment, has_min, has_max, has_cache;
    bool no_min, no_max; /* NO MINVALUE, NO MAXVALUE: the default */
    bool cycle, has_cycle;
    bool restarts, has_restart; /* RESTART; WITH a value */
    bool has_owner;             /* OWNED BY, also NONE */
    struct ast_type_name type;
    int64_t start, increment, min, max, cache, restart;
    const char *owned_by_schema;                  /* NULL: not given */
    const char *owned_by_table, *owned_by_column; /* NULL: none */
};

/* ALTER .. RENAME */
enum ast_rename_kind {
    AST_RENAME_RELATION, /* of the kind `object`; TABLE: any */
    AST_RENAME_COLUMN,
    AST_RENAME_CONSTRAINT,
    AST_RENAME_SCHEMA
};
struct ast_rename {
    enum ast_rename_kind kind;
    enum ast_object_kind object;
    struct ast_relation relation;
    const char *name; /* of the column, constraint or schema */
    const char *new_name;
    bool if_exists;
    bool cascade; /* of an attribute: to the tables of its type */
};

/* CREATE TABLE .. AS, and SELECT .. INTO */
struct ast_create_as {
    struct ast_relation table;
    bool if_not_exists, without_data;
    bool is_materialized; /* CREATE MATERIALIZED VIEW */
    bool is_select_into;
    struct ast_name_list columns; /* empty: as the query calls them */
    struct ast_option_list options;
    const char *tablespace;
    enum ast_on_commit on_commit;
    struct ast_statement *query; /* SELECT or EXECUTE */
    bool has_params;             /* the query has $n */
};

struct ast_refresh {
    struct ast_relation view;
    bool concurrently, without_data;
};

struct ast_create_view {
    struct ast_relation view;
    bool or_replace;
    struct ast_name_list columns; /* empty: as the query calls them */
    struct ast_option_list options;
    struct ast_statement *query;
};

struct ast_set_schema {
    enum ast_object_kind object;
    struct ast_relation relation;
    const char *schema;
    bool if_exists;
};

#include "sql/parse/ast_collation.h"
#include "sql/parse/ast_comment.h"
#include "sql/parse/ast_event_trigger.h"
#include "sql/parse/ast_extension.h"

struct ast_create_schema {
    const char *name;
    const char *owner; /* NULL: the user */
    unsigned element_count;
    struct ast_statement *elements; /* what they create has the schema in its name */
    bool if_not_exists;
};

struct ast_truncate {
    struct ast_relation_list tables;
    bool restart_identity, cascade;
};

/* ---- sessions and upkeep ---- */
enum ast_transaction_kind {
    AST_TXN_BEGIN,
    AST_TXN_START, /* the same under another tag */
    AST_TXN_COMMIT,
    AST_TXN_ROLLBACK,
    AST_TXN_SAVEPOINT,
    AST_TXN_RELEASE,
    AST_TXN_ROLLBACK_TO
};
enum ast_isolation {
    AST_ISOLATION_DEFAULT,
    AST_ISOLATION_READ_UNCOMMITTED,
    AST_ISOLATION_READ_COMMITTED,
    AST_ISOLATION_REPEATABLE_READ,
    AST_ISOLATION_SERIALIZABLE
};
enum ast_choice { AST_CHOICE_DEFAULT, AST_CHOICE_YES, AST_CHOICE_NO };
struct ast_transaction_modes {
    enum ast_isolation isolation;
    enum ast_choice read_only, deferrable;
};
struct ast_transaction {
    enum ast_transaction_kind kind;
    struct ast_transaction_modes modes; /* BEGIN, START */
    const char *savepoint;
    bool chain; /* AND CHAIN */
};
static inline bool
ast_opens_block(const struct ast_transaction *transaction)
{
    return transaction->kind == AST_TXN_BEGIN || transaction->kind == AST_TXN_START;
}

struct ast_copy {
    struct ast_relation table; /* name NULL: COPY (query) */
    struct ast_statement *query;
    struct ast_name_list columns; /* empty: all */
    bool from;
    const char *file; /* NULL: STDIN or STDOUT */
    bool program;
    struct ast_option_list options; /* old spellings, too: "format", "delimiter", "freeze" */
    struct ast_expr *where;
};

enum ast_set_kind {
    AST_SET_VALUE,
    AST_SET_DEFAULT, /* SET x TO DEFAULT */
    AST_SET_CURRENT, /* SET x FROM CURRENT */
    AST_SET_RESET,
    AST_SET_RESET_ALL,
    AST_SET_TRANSACTION,            /* SET TRANSACTION modes */
    AST_SET_SNAPSHOT,               /* SET TRANSACTION SNAPSHOT value */
    AST_SET_SESSION_CHARACTERISTICS /* .. AS TRANSACTION modes */
};
struct ast_set_value {
    const char *text;
    bool is_number;
    struct ast_type_name *interval; /* of SET TIME ZONE INTERVAL text HOUR; else NULL */
};
struct ast_set {
    enum ast_set_kind kind;
    const char *name; /* lower case as written; "timezone" for TIME ZONE */
    bool local;
    unsigned value_count;
    struct ast_set_value *values;
    struct ast_transaction_modes modes;
};
struct ast_set_constraints {
    struct ast_relation_list names; /* empty: ALL */
    bool deferred;
};
struct ast_notify {
    const char *channel, *payload; /* NULL: UNLISTEN *; no payload */
};
struct ast_show {
    const char *name; /* "all" for SHOW ALL */
};

struct ast_vacuum_table {
    struct ast_relation table;
    struct ast_name_list columns;
};
struct ast_vacuum {                 /* VACUUM and ANALYZE */
    struct ast_option_list options; /* "full", "analyze", "verbose", "freeze" ... */
    unsigned table_count;           /* 0: all */
    const char *schema;             /* then: of this schema only; NULL: of every one */
    struct ast_vacuum_table *tables;
};

struct ast_reindex {
    enum {
        AST_REINDEX_INDEX,
        AST_REINDEX_TABLE,
        AST_REINDEX_SCHEMA,
        AST_REINDEX_SYSTEM,
        AST_REINDEX_DATABASE
    } kind;
    struct ast_relation relation;
    const char *name;               /* of the schema or the database */
    struct ast_option_list options; /* "concurrently", "verbose", "tablespace" */
};

struct ast_cluster {
    struct ast_relation table; /* without a name: all tables that were clustered before */
    const char *index;         /* NULL: the one that is marked */
    struct ast_option_list options;
};

struct ast_explain {
    struct ast_statement *statement;
    struct ast_option_list options;
};
struct ast_prepare {
    const char *name;
    unsigned type_count;
    struct ast_type_name *types;
    struct ast_statement *statement;
};
struct ast_execute {
    const char *name;
    struct ast_expr_list args;
};
enum ast_fetch_direction {
    AST_FETCH_FORWARD,
    AST_FETCH_BACKWARD,
    AST_FETCH_ABSOLUTE,
    AST_FETCH_RELATIVE
};
struct ast_declare {
    const char *name;
    enum ast_choice scroll; /* SCROLL, NO SCROLL */
    bool with_hold, binary, insensitive;
    struct ast_statement *query;
};
struct ast_fetch {
    const char *name;
    enum ast_fetch_direction direction;
    int64_t count; /* INT64_MAX: ALL */
    bool is_move;
};
struct ast_close {
    const char *name; /* NULL: ALL */
};
struct ast_deallocate {
    const char *name; /* NULL: ALL */
};
enum ast_discard_target {
    AST_DISCARD_ALL,
    AST_DISCARD_PLANS,
    AST_DISCARD_SEQUENCES,
    AST_DISCARD_TEMP
};
struct ast_discard {
    enum ast_discard_target target;
};
struct ast_lock {
    struct ast_relation_list tables;
    int mode; /* PostgreSQL's 1 (ACCESS SHARE) .. 8 (ACCESS EXCLUSIVE), as enum table_lock_mode
               */
    bool nowait;
};

enum ast_statement_kind {
#define STATEMENT(kind, tag, flags, run) AST_##kind,
#define STATEMENT_CORE(kind, tag, flags) AST_##kind,
#include "sql/parse/statements.def"
#undef STATEMENT
#undef STATEMENT_CORE
};

enum statement_flags {
    STATEMENT_QUERY = 1,     /* is bound and planned */
    STATEMENT_SNAPSHOT = 2,  /* reads rows or definitions */
    STATEMENT_WRITES = 4,    /* has no place in a read-only transaction */
    STATEMENT_PRIMARY = 8,   /* runs on the primary, whatever it says; else its text tells */
    STATEMENT_ANY_ROLE = 16, /* checks privileges itself, or needs none; else superusers only */
    STATEMENT_UNLOCKED =
        32,                /* changes definitions without a lock that keeps others from them */
    STATEMENT_YIELDS = 64, /* an UNLOCKED one that lets others win deadlocks, and begins anew */
};
struct statement_kind {
    const char *tag;
    unsigned flags;
};
const struct statement_kind *statement_kind(enum ast_statement_kind kind);

/* A dump has this comment in a query whose ONLY release 0.6.0 may have dropped. */
#define LOST_ONLY_MARK "/* ONLY unknown: from RustyDB 0.6.0 */"

struct ast_statement {
    enum ast_statement_kind kind;
    const char *tag;                 /* a constant: "DROP TABLE" */
    unsigned text_offset, text_size; /* in bytes, without the semicolon */
    bool returns_rows;               /* has a row description; EXECUTE: not known here, false */
    bool may_lack_only;              /* the query of a definition with LOST_ONLY_MARK */
    union {
        struct ast_select select;
        struct ast_insert insert;
        struct ast_update update;
        struct ast_delete delete_from;
        struct ast_merge merge;
        struct ast_create_table create_table;
        struct ast_create_index create_index;
        struct ast_create_sequence create_sequence;
        struct ast_create_function create_function;
        struct ast_call call;
        struct ast_create_cast create_cast;
        struct ast_create_enum create_enum;
        struct ast_create_composite create_composite;
        struct ast_move_type move_type;
        struct ast_create_range create_range;
        struct ast_create_base create_base;
        struct ast_alter_enum alter_enum;
        struct ast_create_domain create_domain;
        struct ast_alter_domain alter_domain;
        struct ast_alter_table alter_table;
        struct ast_rename rename;
        struct ast_set_owner set_owner;
        struct ast_role role;
        struct ast_role_setting role_setting;
        struct ast_drop_role drop_role;
        struct ast_grant_role grant_role;
        struct ast_grant grant;
        struct ast_policy policy;
        struct ast_trigger trigger;
        struct ast_rule rule;
        struct ast_foreign foreign;
        struct ast_extension extension;
        struct ast_event_trigger event_trigger;
        struct ast_collation collation;
        struct ast_tablespace tablespace;
        struct ast_database database;
        struct ast_owned_by owned_by;
        struct ast_set_schema set_schema;
        struct ast_create_schema create_schema;
        struct ast_create_view create_view;
        struct ast_create_as create_as;
        struct ast_refresh refresh;
        struct ast_comment comment;
        struct ast_depends depends;
        struct ast_drop drop;
        struct ast_truncate truncate;
        struct ast_transaction transaction;
        struct ast_copy copy;
        struct ast_set set;
        struct ast_set_constraints set_constraints;
        struct ast_show show;
        struct ast_vacuum vacuum; /* ANALYZE, too */
        struct ast_reindex reindex;
        struct ast_cluster cluster;
        struct ast_explain explain;
        struct ast_prepare prepare;
        struct ast_execute execute;
        struct ast_declare declare;
        struct ast_fetch fetch;
        struct ast_close close;
        struct ast_deallocate deallocate;
        struct ast_discard discard;
        struct ast_notify notify;
        struct ast_lock lock;
        struct ast_snapshot snapshot;
        const struct diag *unsupported; /* copy it: *diag = *statement->unsupported */
    };
};
