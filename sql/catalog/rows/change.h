/* change.h: the catalog as the session sees it: its generations, DDL's changes to it.
 *
 * Promises: changes are rows of catalog tables and storage objects, written in cx->txn: they
 *           become visible and go with it. After each change cx->catalog is a private
 *           generation of that transaction; what was borrowed from the one before stays good
 *           until the transaction has ended.
 * Picture:  catalogs (engine) --current--> catalog (shared, for one catalog CSN)
 *           a transaction with DDL  -----> catalog (private) -> the one before -> ...
 * Thread:   catalogs: any; a private catalog: its session's.
 * Fails:    42P07, 42710, 23505 ... with PostgreSQL's messages; what storage reports.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "sql/catalog/catalog.h"
#include "sql/catalog/objects/operator_class.h"

struct catalogs;
struct func_catalog_hooks;
struct role;

/* Rows of a view being made, in the statement's arena. */
struct view_rows {
    struct arena *arena;
    unsigned column_count, count, capacity;
    struct value *values;
};
void view_rows_init(struct view_rows *rows, const struct table_def *table,
                    struct sql_context *cx);
void view_rows_reserve(struct view_rows *rows, unsigned capacity); /* saves copies */
/* The values of one more row, all NULL. */
struct value *view_rows_add(struct view_rows *rows);

/* A relation that a view needs, or a column of it (0: not for a column). */
struct column_need {
    struct object_id relation;
    unsigned attribute_no;
};

/* ---- generations ---- */
MUST_CHECK enum status catalogs_open(const struct sql_host *host, void *host_arg,
                                     struct catalogs **catalogs_out, struct diag *diag);
/* Rows of pg_settings: sessions know their settings, this folder does not. */
typedef enum status (*catalog_settings_fn)(struct sql_context *cx, struct view_rows *rows);
void catalogs_set_settings(struct catalogs *catalogs, catalog_settings_fn settings);
/* And of pg_cursors. */
void catalogs_set_cursors(struct catalogs *catalogs, catalog_settings_fn cursors);
/* And of pg_prepared_statements. */
void catalogs_set_prepared_statements(struct catalogs *catalogs,
                                      catalog_settings_fn statements);
/* Expressions that definitions keep, as pg_get_expr() shows them: the binder knows how. */
typedef enum status (*catalog_expression_fn)(struct sql_context *cx,
                                             const struct table_def *table, const char *text,
                                             bool pretty, struct buf *out);
void catalogs_set_expressions(struct catalogs *catalogs, catalog_expression_fn show);
/* Computed column `no` of an index, as pg_get_indexdef() shows it. *collation_out is the one
 * that its expression has without a COLLATE of the key; 0: that of its type. */
typedef enum status (*catalog_index_key_fn)(struct sql_context *cx,
                                            const struct table_def *table,
                                            const struct index_def *index, unsigned no,
                                            bool pretty, struct buf *out,
                                            uint32_t *collation_out);
void catalogs_set_index_keys(struct catalogs *catalogs, catalog_index_key_fn show);
/* The key of a row, for details of errors: sql/exec/key_text.h. */
typedef void (*catalog_key_fn)(struct sql_context *cx, const struct table_def *table,
                               const struct index_def *index, const struct column_value *values,
                               struct buf *out);
void catalogs_set_keys(struct catalogs *catalogs, catalog_key_fn show);
/* The query of a view, as pg_get_viewdef() shows it. */
typedef enum status (*catalog_view_fn)(struct sql_context *cx, const struct table_def *view,
                                       bool pretty, struct buf *out);
/* Returns the bits of enum possible_change for one of its columns, or with 0 for any. */
typedef unsigned (*catalog_updatable_fn)(struct sql_context *cx, const struct table_def *view,
                                         unsigned attribute_no, bool with_triggers);
void catalogs_set_views(struct catalogs *catalogs, catalog_view_fn show,
                        catalog_updatable_fn is_updatable);
/* What functions ask of the catalog: for sql_context.catalog_hooks. */
const struct func_catalog_hooks *catalog_func_hooks(void);
void catalogs_close(struct catalogs *catalogs); /* no reference may be left */
/* The shared generation of a database at a catalog CSN, with a reference. */
struct catalog *catalogs_at(struct catalogs *catalogs, uint32_t database, struct csn csn);
/* One of nobody else's: for a snapshot older than the newest catalog, and after DDL. Takes the
 * reference to `previous` (NULL is fine). */
struct catalog *catalogs_private(struct catalogs *catalogs, struct catalog *previous);
/* The same for REPEATABLE READ, which reads definitions as of `csn`, later than its rows. */
struct catalog *catalogs_ahead(struct catalogs *catalogs, struct catalog *previous,
                               struct csn csn);
/* The default of a column that the transaction has added, if it is too long for pg_attribute.
 * The table was written anew, but an open query still reads the rows before. */
struct long_default {
    const struct long_default *next;
    struct object_id table;
    unsigned column_no; /* from 0 */
    enum column_kind kind;
    struct slice stored; /* data NULL: the column has none, whatever an undone one had */
};
/* The definitions of now, with the transaction's own, for a query with an earlier snapshot.
 * The store shows a transaction its own changes at once. So if it has any, no table keeps the
 * definition that it had in the snapshot. */
struct catalog *catalogs_present(struct catalogs *catalogs, const struct txn *txn,
                                 bool has_own_changes,
                                 const struct long_default *long_defaults);
/* From now on, its query shows the labels and fields that other sessions have given, too. */
void catalog_show_types(struct catalog *present);
/* The same, and the query selects NULL for a field that has been dropped. */
void catalog_hear(struct catalog *present);
bool catalog_is_heard(const struct catalog *present);
/* Is it a result of catalogs_present() with `has_own_changes`? NULL is none. */
bool catalog_is_own_present(const struct catalog *catalog);
struct csn catalog_ahead_csn(const struct catalog *catalog); /* 0: it is not ahead */
/* The context reads the definitions that were committed up to this CSN. */
struct csn catalog_seen_csn(const struct sql_context *cx);
bool catalog_has_changes(const struct catalog *catalog); /* by its own transaction */
/* The rows of view->view_rows. A computed catalog shows the snapshot, as the stored ones do.
 * They may belong to cx->catalog, and must not be changed. */
MUST_CHECK enum status catalog_view_rows(struct sql_context *cx, const struct table_def *view,
                                         struct value **values_out, unsigned *row_count_out);
/* One for a session that has temporary objects: theirs are its own, the others shared. */
struct catalog *catalogs_with_temporary(struct catalogs *catalogs, uint32_t database,
                                        struct csn csn);
bool catalog_has_temporary(const struct catalog *catalog);
struct catalog *catalog_ref(struct catalog *catalog);
void catalog_unref(struct catalog *catalog); /* NULL is fine */
bool catalog_is_private(const struct catalog *catalog);
struct csn catalog_csn(const struct catalog *catalog);
uint64_t catalog_number(const struct catalog *catalog); /* as catalog_version() */
/* After a change (or a rollback to a savepoint): definitions are read anew. */
void catalog_touch(struct sql_context *cx);
/* Between statements: frees the definitions that changes have superseded, unless a plan has a
 * reference to them. NULL is fine. */
void catalog_release_previous(struct catalog *catalog);
/* In REPEATABLE READ, before rows or indexes of `table` are written, with a lock on it: 40001
 * if others changed its columns or indexes since its definition was read, 42P01 if they
 * dropped it. A load while no definition at all was changed. */
MUST_CHECK enum status catalog_check_unchanged(struct sql_context *cx,
                                               const struct table_def *table);
/* Under the same conditions: has nobody dropped the foreign key, or its table? */
MUST_CHECK enum status catalog_key_stands(struct sql_context *cx,
                                          const struct constraint_def *key, bool *stands_out);

/* As catalog_check_unchanged() in any isolation level, for a partition that is locked while a
 * statement runs. Its indexes may have changed, for storage keeps up those that there are. */
MUST_CHECK enum status catalog_check_rules_unchanged(struct sql_context *cx,
                                                     const struct table_def *table);

/* ---- look-ups beside catalog.h ---- */
/* The domains of the table's columns, and their count. A writer locks them in ROW SHARE mode
 * before the table. So ALTER DOMAIN waits for all writers at one lock, holding no table. */
unsigned catalog_domains_of(const struct table_def *table, struct arena *arena,
                            struct object_id **ids_out);
/* 0: no such schema. */
MUST_CHECK enum status catalog_schema_id(struct sql_context *cx, const char *name,
                                         uint32_t *id_out);
/* In that schema and no other; NULL: none. */
MUST_CHECK enum status catalog_find_table_in(struct sql_context *cx, uint32_t schema,
                                             const char *name,
                                             const struct table_def **table_out);
/* An index by name: its table, and which of its indexes. NULL in *table_out: none. */
MUST_CHECK enum status catalog_find_index(struct sql_context *cx, const char *schema,
                                          const char *name, const struct table_def **table_out,
                                          const struct index_def **index_out);
/* Is there any relation (table, index, sequence, view) of that name in the schema? */
MUST_CHECK enum status catalog_name_taken(struct sql_context *cx, uint32_t schema,
                                          const char *name, bool *taken_out);
MUST_CHECK enum status catalog_role_id(struct sql_context *cx, const char *name,
                                       uint32_t *id_out); /* 0: none */
/* 28000: no such role, or it may not log in; 3D000: no such database; 55000: it takes none;
 * 42501: the role lacks CONNECT. If it `is_admitted`, role and database need only exist.
 * `name` is as the client sends it and pg_authid stores it. */
MUST_CHECK enum status catalog_check_login(struct sql_context *cx, const char *name,
                                           const char *database, bool is_admitted,
                                           struct role *role_out);
/* Name of any relation, index or not, in cx->arena; NULL: none. */
MUST_CHECK enum status catalog_relation_name(struct sql_context *cx, uint32_t id,
                                             const char **schema_out, const char **name_out);
/* Calls `each` for every table and sequence, built-in ones not among them. */
typedef enum status (*catalog_each_fn)(void *arg, struct sql_context *cx,
                                       const struct table_def *table);
MUST_CHECK enum status catalog_each_table(struct sql_context *cx, catalog_each_fn each,
                                          void *arg);
/* Those of relation_stores_rows(). */
MUST_CHECK enum status catalog_each_stored_table(struct sql_context *cx, catalog_each_fn each,
                                                 void *arg);
MUST_CHECK enum status catalog_each_temporary_table(struct sql_context *cx,
                                                    catalog_each_fn each, void *arg);
MUST_CHECK enum status catalog_each_owned_sequence(struct sql_context *cx,
                                                   struct object_id table, catalog_each_fn each,
                                                   void *arg);
/* It skips an id that is of no such relation, also one dropped while `each` waited. */
MUST_CHECK enum status catalog_each_table_of(struct sql_context *cx, const struct buf *ids,
                                             catalog_each_fn each, void *arg);
/* The same for the built-in relations. */
MUST_CHECK enum status catalog_each_builtin(struct sql_context *cx, catalog_each_fn each,
                                            void *arg);

/* ---- changes ---- */
struct new_column {
    const char *name;
    const struct type *type;
    int32_t typmod;
    uint32_t collation;  /* its oid; 0: that of the type */
    uint16_t dimensions; /* as declared */
    bool not_null;
    bool generated; /* `default_sql` is computed over the row, always */
    char identity;  /* its sequence becomes its own by catalog_own_sequence() */
    const char *default_sql;
    const struct object_id *default_needs; /* relations that the default names: they stay */
    unsigned default_need_count;
    struct slice missing; /* catalog_add_column(): as in struct column_def */
};

MUST_CHECK enum status catalog_add_schema(struct sql_context *cx, const char *name);
/* 54011 if a table, view or composite type cannot have so many columns. */
MUST_CHECK enum status catalog_check_column_count(struct sql_context *cx, unsigned count);
MUST_CHECK enum status catalog_add_table(struct sql_context *cx, uint32_t schema,
                                         const char *name, const struct new_column *columns,
                                         unsigned column_count, const char *options,
                                         uint32_t tablespace, struct object_id *id_out);
/* The caller gives it a server with catalog_put_foreign(). */
MUST_CHECK enum status catalog_add_foreign_table(struct sql_context *cx, uint32_t schema,
                                                 const char *name,
                                                 const struct new_column *columns,
                                                 unsigned column_count,
                                                 struct object_id *id_out);
/* `replaced` NULL: a new one. Else that view gets another query, and the columns beyond those
 * that it has. */
struct new_view {
    const char *name, *query, *options;
    const struct new_column *columns;
    unsigned column_count;
    const struct buf *needs; /* struct column_need */
};
MUST_CHECK enum status catalog_add_view(struct sql_context *cx, uint32_t schema,
                                        const struct new_view *view,
                                        const struct table_def *replaced);
/* A new table becomes a materialized view with the query and the needs of `view`. */
MUST_CHECK enum status catalog_materialize(struct sql_context *cx, struct object_id table,
                                           const struct new_view *view);
MUST_CHECK enum status catalog_set_populated(struct sql_context *cx, struct object_id view,
                                             bool populated);
/* Appends (as struct object_id) the views that read the relation, the oldest first;
 * `attribute_no` 0: whatever they read of it. */
MUST_CHECK enum status catalog_view_users(struct sql_context *cx, struct object_id relation,
                                          unsigned attribute_no, struct buf *views);
MUST_CHECK enum status catalog_add_column(struct sql_context *cx, const struct table_def *table,
                                          const struct new_column *column);
MUST_CHECK enum status catalog_set_not_null(struct sql_context *cx, struct object_id table,
                                            unsigned attribute_no, bool not_null);
/* That of `column`; default_sql NULL: none. */
MUST_CHECK enum status catalog_set_default(struct sql_context *cx,
                                           const struct table_def *table, unsigned attribute_no,
                                           const struct new_column *column);

/* 'a', 'd'; 0: an ordinary column. Its sequence is the caller's affair. */
MUST_CHECK enum status catalog_set_identity(struct sql_context *cx, struct object_id table,
                                            unsigned attribute_no, char identity);
/* The table or view goes there with its type, indexes and constraints; names are free there. */
MUST_CHECK enum status catalog_move_relation(struct sql_context *cx,
                                             const struct table_def *relation, uint32_t schema);
/* GENERATED .. STORED becomes an ordinary column with the values that it has. */
MUST_CHECK enum status catalog_drop_expression(struct sql_context *cx,
                                               const struct table_def *table,
                                               unsigned attribute_no);
/* With its default and the sequences that it owns; what else is about it has gone before. */
MUST_CHECK enum status catalog_drop_column(struct sql_context *cx,
                                           const struct table_def *table,
                                           unsigned attribute_no);
/* Rows are left as they are: one of another kind needs a table without any (exec/rewrite.h). */
MUST_CHECK enum status catalog_set_type(struct sql_context *cx, const struct table_def *table,
                                        unsigned attribute_no, const struct new_column *as);
/* pg_attribute.attcompression: 'l' for lz4, 0 for the default. */
MUST_CHECK enum status catalog_set_compression(struct sql_context *cx, struct object_id table,
                                               unsigned attribute_no, char method);
/* No row lacks the column any more. */
MUST_CHECK enum status catalog_drop_missing(struct sql_context *cx, struct object_id table,
                                            unsigned attribute_no);
/* pg_class.reloptions of any relation: read as "name=value" in cx->arena, written as
 * "{name=value,..}" or NULL. */
MUST_CHECK enum status catalog_options(struct sql_context *cx, struct object_id relation,
                                       char ***options_out, unsigned *count_out);
MUST_CHECK enum status catalog_set_options(struct sql_context *cx, struct object_id relation,
                                           const char *options);
MUST_CHECK enum status catalog_set_statistics_target(struct sql_context *cx,
                                                     struct object_id table,
                                                     unsigned attribute_no, int32_t target);
MUST_CHECK enum status catalog_set_storage(struct sql_context *cx, struct object_id table,
                                           unsigned attribute_no, char storage);
/* As catalog_options() and catalog_set_options(), of a column. */
MUST_CHECK enum status catalog_column_options(struct sql_context *cx, struct object_id table,
                                              unsigned attribute_no, char ***options_out,
                                              unsigned *count_out);
MUST_CHECK enum status catalog_set_column_options(struct sql_context *cx,
                                                  struct object_id table, unsigned attribute_no,
                                                  const char *options);
MUST_CHECK enum status catalog_mark_index(struct sql_context *cx, struct object_id index,
                                          enum index_mark mark, bool has);
MUST_CHECK enum status catalog_set_replica_identity(struct sql_context *cx,
                                                    struct object_id table, char identity);
MUST_CHECK enum status catalog_set_of_type(struct sql_context *cx, struct object_id table,
                                           struct object_id type);
/* See table_def.disabled_keys. */
MUST_CHECK enum status catalog_set_disabled_keys(struct sql_context *cx, struct object_id table,
                                                 uint32_t last_id);
/* The indexes of a table and the sequences that it owns follow it. */
MUST_CHECK enum status catalog_set_unlogged(struct sql_context *cx, struct object_id relation,
                                            bool unlogged);
/* Writes `deferrable` and `deferred` of the constraint. */
MUST_CHECK enum status catalog_set_timing(struct sql_context *cx,
                                          const struct constraint_def *constraint);
/* The index becomes that of a new PRIMARY KEY or UNIQUE constraint. */
MUST_CHECK enum status catalog_add_key(struct sql_context *cx, const struct table_def *table,
                                       const struct index_def *index, const char *name,
                                       enum constraint_kind kind);
/* index_rebuild(), with PostgreSQL's error for a duplicate. */
MUST_CHECK enum status catalog_rebuild_index(struct sql_context *cx,
                                             const struct table_def *table,
                                             const struct index_def *index,
                                             const struct index_computation *computation);
/* The new name is free. */
MUST_CHECK enum status catalog_rename_relation(struct sql_context *cx, struct object_id id,
                                               const char *name);
MUST_CHECK enum status catalog_rename_column(struct sql_context *cx, struct object_id table,
                                             unsigned attribute_no, const char *name);
MUST_CHECK enum status catalog_rename_constraint(struct sql_context *cx, struct object_id table,
                                                 const char *old_name, const char *name);
MUST_CHECK enum status catalog_rename_schema(struct sql_context *cx, uint32_t schema,
                                             const char *name);
/* There is nothing left in it. */
MUST_CHECK enum status catalog_drop_schema(struct sql_context *cx, uint32_t schema);

/* CHECK or FOREIGN KEY: `constraint` without its id. */
MUST_CHECK enum status catalog_add_constraint(struct sql_context *cx,
                                              const struct table_def *table,
                                              const struct constraint_def *constraint);
MUST_CHECK enum status catalog_drop_constraint(struct sql_context *cx,
                                               const struct table_def *table,
                                               const struct constraint_def *constraint);
MUST_CHECK enum status catalog_rename_domain_check(struct sql_context *cx,
                                                   const struct constraint_def *check,
                                                   const char *name);
/* Its rows have been looked at. */
MUST_CHECK enum status catalog_set_validated(struct sql_context *cx,
                                             const struct constraint_def *constraint);
/* Those of that name on any table of the schema: appends struct named_constraint. */
struct named_constraint {
    uint32_t id;
    bool deferrable;
};
MUST_CHECK enum status catalog_constraints_named(struct sql_context *cx, uint32_t schema,
                                                 const char *name, struct buf *found);
/* Is there a constraint of that name on any table of the schema? */
MUST_CHECK enum status catalog_constraint_name_taken(struct sql_context *cx, uint32_t schema,
                                                     const char *name, bool *taken_out);

/* The same three times: for people and the planner, for storage, and what it reads. */
struct index_program {
    const char *expressions, *condition; /* as in struct index_def */
    struct slice code;                   /* sql/exec/key_program.h */
    unsigned read_count;
    const uint16_t *reads; /* columns, from 0 */
    struct {
        const char *name;
        const struct type *type;
        int32_t typmod;
    } computed[INDEX_COLUMNS_MAX]; /* by column of the index */
};
struct new_index {
    const char *name;
    const char *options; /* for pg_class.reloptions; NULL: none */
    uint32_t tablespace; /* 0: pg_default */
    bool unique, nulls_not_distinct;
    bool concurrently;               /* index_create_concurrently() builds it */
    bool spares_table_row;           /* catalog_note_has_index() is left to the caller */
    bool deferrable, deferred;       /* of its constraint */
    enum constraint_kind constraint; /* PRIMARY, UNIQUE: a pg_constraint row of the same name */
    unsigned column_count;
    struct index_column columns[INDEX_COLUMNS_MAX]; /* kinds are filled in */
    const struct index_method *method;              /* NULL: METHOD_BTREE */
    const char *class_names[INDEX_COLUMNS_MAX];     /* NULL: the default operator class */
    uint32_t collations[INDEX_COLUMNS_MAX];         /* 0: that of the column */
    const struct index_program *program;            /* what it computes; NULL: nothing */
    uint32_t cast_keys;                             /* as in struct index_def */
    unsigned include_count;
    uint16_t includes[INDEX_COLUMNS_MAX];
};
/* *index_out NULL: there is no such index. */
MUST_CHECK enum status catalog_index_by_id(struct sql_context *cx, uint32_t oid,
                                           const struct table_def **table_out,
                                           const struct index_def **index_out);
/* Builds it, too. 23505 with PostgreSQL's message when a unique one cannot be. */
MUST_CHECK enum status catalog_add_index(struct sql_context *cx, const struct table_def *table,
                                         const struct new_index *index,
                                         struct object_id *id_out);
/* Clears index_def.cast_keys of an index that computes no key. */
MUST_CHECK enum status catalog_drop_key_casts(struct sql_context *cx,
                                              const struct index_def *index);
MUST_CHECK enum status catalog_add_sequence(struct sql_context *cx, uint32_t schema,
                                            const char *name, const struct type *type,
                                            const struct sequence_definition *definition,
                                            struct object_id *id_out);
/* The sequence goes when the column's table goes (serial, OWNED BY). */
MUST_CHECK enum status catalog_own_sequence(struct sql_context *cx, struct object_id sequence,
                                            struct object_id table, unsigned attribute_no,
                                            bool is_identity);
/* Appends a struct object_id for each. */
MUST_CHECK enum status catalog_owned_sequences(struct sql_context *cx, struct object_id table,
                                               struct buf *ids);
MUST_CHECK enum status catalog_disown_sequence(struct sql_context *cx,
                                               struct object_id sequence);
/* What pg_sequence says of it. */
MUST_CHECK enum status catalog_set_sequence(struct sql_context *cx, struct object_id sequence,
                                            const struct type *type,
                                            const struct sequence_definition *definition);
/* A table with its indexes, constraints and owned sequences; or a sequence. */
MUST_CHECK enum status catalog_drop_relation(struct sql_context *cx,
                                             const struct table_def *table);
/* With the constraint that it has. */
MUST_CHECK enum status catalog_drop_index(struct sql_context *cx, const struct table_def *table,
                                          const struct index_def *index);
/* The column that owns a sequence; id 0: none does. */
MUST_CHECK enum status catalog_sequence_owner(struct sql_context *cx, struct object_id sequence,
                                              struct object_id *table_out,
                                              unsigned *attribute_no_out);
/* A column whose default names a relation. */
struct default_user {
    struct object_id relation, table;
    unsigned attribute_no;
};
/* Appends (as struct default_user) those of a relation, and of the sequences that go with it.
 */
MUST_CHECK enum status catalog_default_users(struct sql_context *cx, struct object_id relation,
                                             struct buf *users);
MUST_CHECK enum status catalog_read_sequence(struct sql_context *cx, struct object_id sequence,
                                             const struct type **type_out,
                                             struct sequence_definition *definition_out);
/* Keeps other transactions from changing the relation's row of pg_class. */
MUST_CHECK enum status catalog_lock_class_row(struct sql_context *cx, struct object_id relation,
                                              enum lock_wait wait, bool *is_busy_out);
/* Sets pg_class.relhasindex. Queries do not depend on it from RELHASINDEX_SHOWN_SINCE on. */
#define RELHASINDEX_SHOWN_SINCE RELEASE_NUMBER(0, 6, 1)
MUST_CHECK enum status catalog_note_has_index(struct sql_context *cx, struct object_id table);
/* pg_class.reltuples and relpages of a table: ANALYZE, VACUUM and CREATE INDEX. */
MUST_CHECK enum status catalog_set_counts(struct sql_context *cx, struct object_id table,
                                          double rows, int32_t pages);
/* Reads them, also those of an index. */
MUST_CHECK enum status catalog_get_counts(struct sql_context *cx, struct object_id relation,
                                          double *rows_out, int32_t *pages_out);
/* Sets those of an index. It writes nothing if they are as they were. */
MUST_CHECK enum status catalog_set_index_counts(struct sql_context *cx, struct object_id index,
                                                double rows, int32_t pages);

/* ---- the first transaction of a cluster ---- */
/* Creates the catalog tables and fills them. cx->txn is open with a snapshot; not committed. */
MUST_CHECK enum status catalog_bootstrap(struct sql_context *cx);
/* Adds to the catalogs of an existing cluster what this version has and they lack. The same cx;
 * *changed_out 0: there was nothing to add, and nothing to commit. */
MUST_CHECK enum status catalog_upgrade(struct sql_context *cx, unsigned *changed_out);

/* ---- texts of definitions, as pg_get_*def show them ---- */
MUST_CHECK enum status catalog_index_definition(struct sql_context *cx,
                                                const struct table_def *table,
                                                const struct index_def *index, bool pretty,
                                                struct buf *out);
/* One column of it, as pg_get_indexdef(i, n, pretty) gives it. */
MUST_CHECK enum status catalog_index_column(struct sql_context *cx,
                                            const struct table_def *table,
                                            const struct index_def *index, unsigned no,
                                            bool pretty, struct buf *out);
void catalog_key_definition(const struct sql_context *cx, const struct table_def *table,
                            const struct index_def *index, struct buf *out);
MUST_CHECK enum status catalog_constraint_definition(struct sql_context *cx,
                                                     const struct table_def *table,
                                                     const struct constraint_def *constraint,
                                                     bool pretty, struct buf *out);
/* ---- COMMENT ON (comment.c) ---- */
enum comment_class { /* the catalog that the object is in, as pg_description.classoid */
                     COMMENT_ON_TABLESPACE = 1213,
                     COMMENT_ON_TYPE = 1247,
                     COMMENT_ON_FUNCTION = 1255,
                     COMMENT_ON_RELATION = 1259,
                     COMMENT_ON_ROLE = 1260,
                     COMMENT_ON_DATABASE = 1262,
                     COMMENT_ON_SERVER = 1417,
                     COMMENT_ON_WRAPPER = 2328,
                     COMMENT_ON_CAST = 2605,
                     COMMENT_ON_CONSTRAINT = 2606,
                     COMMENT_ON_LARGE_OBJECT = 2613,
                     COMMENT_ON_SCHEMA = 2615,
                     COMMENT_ON_OPERATOR = 2617,
                     COMMENT_ON_TRIGGER = 2620,
                     COMMENT_ON_EXTENSION = 3079,
                     COMMENT_ON_POLICY = 3256,
                     COMMENT_ON_COLLATION = 3456,
                     COMMENT_ON_EVENT_TRIGGER = 3466,
};
/* Do all databases show the comments of that class? */
static inline bool
comment_is_shared(uint32_t class_id)
{
    return class_id == COMMENT_ON_ROLE || class_id == COMMENT_ON_DATABASE ||
           class_id == COMMENT_ON_TABLESPACE;
}
struct comment_place {
    uint32_t object, class_id;
    unsigned attribute_no; /* 0: the object itself */
};
/* `text` NULL: there is none any more. */
MUST_CHECK enum status catalog_set_comment(struct sql_context *cx,
                                           const struct comment_place *place, const char *text);
/* Appends it; it is empty if the first text of a built-in object was removed. class_id 0:
 * whatever the object is. */
MUST_CHECK enum status catalog_comment(struct sql_context *cx,
                                       const struct comment_place *place, struct buf *out,
                                       bool *found_out);
/* The rule of a view, if it has that name; else 0 (view.c). */
MUST_CHECK enum status catalog_rule_id(struct sql_context *cx, struct object_id view,
                                       const char *name, uint32_t *id_out);
/* A constraint of any kind; 0: none. */
MUST_CHECK enum status catalog_constraint_id(struct sql_context *cx, struct object_id table,
                                             const char *name, uint32_t *id_out);

/* ---- types of users (type.c) ---- */
MUST_CHECK enum status catalog_add_enum(struct sql_context *cx, uint32_t schema,
                                        const char *name, unsigned count,
                                        const char *const *labels);
/* `domain`: name, base type, NOT NULL and default. */
MUST_CHECK enum status catalog_add_domain(struct sql_context *cx, uint32_t schema,
                                          const struct new_column *domain, uint32_t *oid_out);
/* CHECKs are added and dropped as those of tables. default_sql NULL: none. */
MUST_CHECK enum status catalog_set_domain_default(struct sql_context *cx,
                                                  const struct type *domain,
                                                  const char *default_sql);
MUST_CHECK enum status catalog_set_domain_not_null(struct sql_context *cx, uint32_t domain,
                                                   bool not_null);
/* `place`: the number, from 0, that the label gets. */
MUST_CHECK enum status catalog_add_enum_label(struct sql_context *cx, const struct type *type,
                                              unsigned place, const char *label);
MUST_CHECK enum status catalog_rename_enum_label(struct sql_context *cx,
                                                 const struct type *type, unsigned place,
                                                 const char *label);
MUST_CHECK enum status catalog_add_model_type(struct sql_context *cx, uint32_t schema,
                                              const char *name, const struct type *model,
                                              const struct type **type_out);
/* Makes a base type of a locked shell. `functions` are its input and its output. */
MUST_CHECK enum status catalog_fill_shell(struct sql_context *cx, const struct type *shell,
                                          const struct type *model,
                                          const uint32_t functions[2]);
/* Those two of a user's base type; of any other type they are 0. */
MUST_CHECK enum status catalog_type_functions(struct sql_context *cx, const struct type *type,
                                              uint32_t functions_out[2]);
MUST_CHECK enum status catalog_drop_type(struct sql_context *cx, const struct type *type);
/* A type of a user, in that schema. *type_out NULL: there is none. */
MUST_CHECK enum status catalog_type_in_schema(struct sql_context *cx, uint32_t schema,
                                              const char *name, const struct type **type_out);
/* All types of users, with their schemas. */
MUST_CHECK enum status
catalog_each_type(struct sql_context *cx,
                  enum status (*visit)(void *arg, const struct type *type, uint32_t schema),
                  void *arg);

/* Appends an identifier, quoted when it must be. */
void catalog_quote_identifier(const char *name, struct buf *out);
/* The same in a text for the client, which quote_all_identifiers applies to. */
void catalog_show_identifier(const struct sql_context *cx, const char *name, struct buf *out);

/* The oids of COLLATION and SUBTYPE_DIFF; 0: not given. */
struct range_options {
    uint32_t collation, difference;
};
MUST_CHECK enum status catalog_range_options(struct sql_context *cx, uint32_t type,
                                             struct range_options *options_out);
struct new_range {
    uint32_t schema, multirange_schema;
    const char *name, *multirange_name;
    const struct type *subtype;
    struct range_options options;
};
MUST_CHECK enum status catalog_add_range(struct sql_context *cx, const struct new_range *range);
/* Gives an enum, a range or a domain another name or schema. */
MUST_CHECK enum status catalog_move_type(struct sql_context *cx, const struct type *type,
                                         uint32_t schema, const char *name);
MUST_CHECK enum status catalog_add_composite(struct sql_context *cx, uint32_t schema,
                                             const char *name, const struct new_column *fields,
                                             unsigned count);
/* The row type of a relation, if any definition may use it; else NULL. It loads no definitions
 * to find that out. */
MUST_CHECK enum status catalog_used_row_type(struct sql_context *cx,
                                             const struct table_def *table,
                                             const struct type **type_out);
