/* catalog_internal.h: what the files of sql/catalog share: built-in relations, generations of
 * definitions, rows of catalog tables.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "base/errors.h"
#include "base/lock.h"
#include "sql/catalog/access/access.h"
#include "sql/catalog/access/policy.h"
#include "sql/catalog/columns.h"
#include "sql/catalog/conflicts/references.h"
#include "sql/catalog/partition/partition.h"
#include "sql/catalog/rows/change.h"
#include "sql/catalog/rows/temporary.h"
#include "sql/func/func_catalog.h"
#include "sql/host.h"

#include <stdatomic.h>

#define CATALOG_BUCKETS 512u
#define CATALOG_COLUMNS_MAX 40u
#define OWNER_OID BOOTSTRAP_ROLE /* the owner of built-in objects */

/* Privileges as PostgreSQL's initdb grants them. */
#define TEMPLATE_ACL "{=c/postgres,postgres=CTc/postgres}"
#define SYSTEM_SCHEMA_ACL "{postgres=UC/postgres,=U/postgres}"
#define PUBLIC_SCHEMA_ACL "{pg_database_owner=UC/pg_database_owner,=U/pg_database_owner}"

#define PG_TYPE_OID 1247u
#define PG_ATTRIBUTE_OID 1249u
#define PG_CLASS_OID 1259u
#define PG_AUTHID_OID 1260u
#define PG_SHADOW_OID 12060u
#define PG_USER_MAPPING_OID 1418u
#define PG_LARGEOBJECT_OID 2613u
#define LARGE_OBJECT_OID 16024u
#define RUSTYDB_ACL_OID 9033u
#define DEFAULT_ACL_OID 9035u
#define RUSTYDB_POLICY_OID 9038u
#define ROLE_SETTING_OID 9041u
#define INHERIT_OID 9068u
#define PARTITION_KEY_OID 9071u
#define RUSTYDB_TABLESPACE_OID 9081u
#define PG_DATABASE_OID 1262u
#define PG_ATTRDEF_OID 2604u
#define PG_CONSTRAINT_OID 2606u
#define PG_DEPEND_OID 2608u
#define PG_INDEX_OID 2610u
#define PG_NAMESPACE_OID 2615u
#define DATABASE_SHARED_OID 0u /* of schemas that every database has in common */
#define PG_SEQUENCE_OID 2224u
#define PG_STATISTIC_OID 2619u
#define PG_REWRITE_OID 2618u
#define PG_ENUM_OID 3501u
#define RUSTYDB_FUNCTION_OID 9010u
#define RUSTYDB_COMMENT_OID 9005u
#define RUSTYDB_TYPE_OID 9001u /* types of users; pg_type is a view of all */

/* " DEFERRABLE INITIALLY DEFERRED" */
void catalog__append_timing(bool deferrable, bool deferred, struct buf *out);

/* Indexes of catalog tables: fixed ids, made by the bootstrap. */
struct builtin_index {
    uint32_t id, table;
    const char *name;
    bool primary;
    unsigned column_count;
    uint16_t columns[3]; /* from 0 */
};
const struct builtin_index *builtin_indexes(unsigned *count_out);
/* Adds the missing rows of pg_constraint about these indexes, and counts them. */
MUST_CHECK enum status catalog__describe_keys(struct sql_context *cx, unsigned *changed_io);
/* Ids of the indexes that look-ups use. */
#define CLASS_OID_INDEX 2662u
#define CLASS_NAME_INDEX 2663u
#define ATTRIBUTE_INDEX 2659u
#define ATTRDEF_INDEX 2656u
#define STATISTIC_INDEX 2696u
#define CONSTRAINT_NAME_INDEX 2664u
#define CONSTRAINT_TABLE_INDEX 2665u
#define CONSTRAINT_ID_INDEX 2667u
#define INDEX_TABLE_INDEX 2678u
#define INDEX_ID_INDEX 2679u
#define NAMESPACE_NAME_INDEX 2684u
#define NAMESPACE_OID_INDEX 2685u
#define REWRITE_OID_INDEX 2692u
#define REWRITE_RELATION_INDEX 2693u
#define SEQUENCE_INDEX 5002u
#define AUTHID_NAME_INDEX 2676u
#define AUTHID_OID_INDEX 2677u
#define MEMBERS_OF_ROLE_INDEX 9031u
#define ROLES_OF_MEMBER_INDEX 9032u
#define ACL_INDEX 9034u
#define DEFAULT_ACL_OID_INDEX 9036u
#define DEFAULT_ACL_KEY_INDEX 9037u
#define POLICY_OID_INDEX 9039u
#define POLICY_TABLE_INDEX 9040u
#define FOREIGN_OID_INDEX 16021u
#define FOREIGN_NAME_INDEX 16022u
#define FOREIGN_PARENT_INDEX 16023u
#define LARGE_OBJECT_INDEX 2996u
#define LARGE_PAGE_INDEX 2683u
#define ROLE_SETTING_INDEX 9042u
#define INHERIT_INDEX 9069u
#define INHERIT_PARENT_INDEX 9070u
#define PARTITION_KEY_INDEX 9072u
#define TABLESPACE_OID_INDEX 9082u
#define TABLESPACE_NAME_INDEX 9083u
#define DATABASE_NAME_INDEX 2671u
#define DATABASE_OID_INDEX 2672u
#define DEPEND_OBJECT_INDEX 2673u
#define DEPEND_REFERENCE_INDEX 2674u
#define ENUM_TYPE_INDEX 3534u
#define FUNCTION_OID_INDEX 9011u
#define FUNCTION_NAME_INDEX 9012u
#define COMMENT_INDEX 9006u
#define TYPE_OID_INDEX 9002u
#define TYPE_NAME_INDEX 9003u
#define TYPE_ARRAY_INDEX 9004u

/* One definition, with the memory it lies in. */
struct cached_table {
    struct cached_table *next_by_name, *next_by_id;
    struct arena arena;
    struct table_def def;
};

/* Have users made operators? */
enum operator_use { OPERATORS_UNKNOWN, OPERATORS_NONE, OPERATORS_SOME };

/* One generation of definitions. */
struct catalog {
    struct catalogs *catalogs;
    _Atomic(unsigned) reference_count;
    uint64_t version;
    struct csn csn;           /* shared ones: the catalog CSN it holds for */
    struct csn ahead_csn;     /* private: see catalogs_ahead(); else 0 */
    bool is_private;          /* of one transaction; not in catalogs->current */
    bool is_past;             /* private: of a named snapshot */
    bool has_changes;         /* private: the transaction has changed definitions */
    struct catalog *previous; /* private: what the transaction used before it; a reference */
    /* Where a session with temporary objects has all other definitions; a reference. NULL: they
     * are here. */
    struct catalog *shared;
    struct catalog
        *behind; /* of one that is ahead: that of the snapshot; a reference, or NULL */
    _Atomic(bool) has_no_functions; /* false: it has some, or nobody has looked */
    _Atomic(enum operator_use) operator_use;
    _Atomic(uint32_t) public_schema; /* its id; 0: not looked up yet, or dropped */
    struct mutex mu;                 /* rank CATALOG; below it: the buckets */
    struct cached_table *by_name[CATALOG_BUCKETS], *by_id[CATALOG_BUCKETS];
};

/* All of an engine. */
struct catalogs {
    struct arena arena; /* built-in definitions; constant after open */
    unsigned builtin_count;
    struct table_def *builtins; /* those of builtin.def, then the host's views */
    unsigned *builtin_buckets;  /* index + 1 by hash of the name; 0 empty; linear probing */
    unsigned bucket_count;
    catalog_settings_fn settings;
    catalog_settings_fn cursors;
    catalog_expression_fn show_expression;
    catalog_index_key_fn show_index_key;
    catalog_key_fn show_key;
    catalog_view_fn show_view;
    catalog_partition_fn show_partition;
    catalog_updatable_fn view_is_updatable;
    _Atomic(uint64_t) next_version;
    struct mutex mu; /* rank LEAF; below it: all that follows */
    struct catalog *current;
    struct known_type *types[CATALOG_BUCKETS]; /* known_types.c; by oid */
    struct arena type_arena;
    struct list referring; /* struct temporary of sessions; references.c */
};

/* catalog_touch() after a change of this session's: while it has changed temporary objects
 * alone, other definitions are those of before. */
void catalog__renew(struct sql_context *cx);

void catalog__build_builtins(struct catalogs *catalogs, const struct sql_host *host,
                             void *host_arg);
const struct table_def *catalog__builtin_by_name(const struct catalogs *catalogs,
                                                 uint32_t schema, const char *name);
const struct table_def *catalog__builtin_by_id(const struct catalogs *catalogs, uint32_t id);

/* A type that a definition names; 42704 if it is not there. */
MUST_CHECK enum status catalog__named_type(struct sql_context *cx, uint32_t oid,
                                           const struct type **type_out);

/* ---- dependencies (depend.c) ---- */
/* An object needs a relation, or a column of it. */
struct dependency {
    uint32_t class_id, object;
    struct object_id relation;
    unsigned attribute_no; /* 0: the whole relation */
    char type;             /* 'a': it goes with it; 'n': it holds it */
};

MUST_CHECK enum status catalog__add_dependency(struct sql_context *cx,
                                               const struct dependency *d);
/* Appends the ids in column `column_no` of the rows that the key finds; with `class_id`, only
 * of those of pg_depend that are about such an object. */
MUST_CHECK enum status catalog__collect_ids(struct sql_context *cx, uint32_t index_id,
                                            struct object_id key, unsigned column_no,
                                            uint32_t class_id, struct buf *ids);
static inline struct object_id
catalog__id_at(const struct buf *ids, size_t no)
{
    struct object_id id;
    memcpy(&id, ids->data + no * sizeof(id), sizeof(id));
    return id;
}

/* ---- rows of catalog tables (rows.c) ---- */
/* Rows of the session's copy come after the others. */
struct catalog_scan {
    const struct table_def *table;
    struct index_scan *index, *copy_index;
    struct table_scan *heap, *copy_heap;
    bool in_copy;
    struct row_view rows[64];
    unsigned row_count, next_row;
    struct row_id row; /* of the values below; ROW_OF_COPY: the session's */
    struct value values[CATALOG_COLUMNS_MAX]; /* borrowed until the next step */
};

#define ROW_OF_COPY ((uint64_t)1 << 63)

/* By an index with its first `key_count` columns equal to `keys`. */
/* CHECKs of a table, or (`table` 0) of a domain. */
MUST_CHECK enum status catalog__load_checks(struct sql_context *cx, struct table_def *def);
MUST_CHECK enum status catalog__drop_domain_constraints(struct sql_context *cx,
                                                        uint32_t domain);
/* "?": there is no such schema. */
MUST_CHECK enum status catalog__schema_name(struct sql_context *cx, uint32_t id,
                                            struct arena *arena, const char **name_out);
MUST_CHECK enum status catalog__scan(struct sql_context *cx, uint32_t index_id,
                                     const struct value *keys, unsigned key_count,
                                     struct catalog_scan *scan_out);
/* All rows of a table. */
MUST_CHECK enum status catalog__scan_all(struct sql_context *cx, uint32_t table_id,
                                         struct catalog_scan *scan_out);
MUST_CHECK enum status catalog__scan_next(struct sql_context *cx, struct catalog_scan *scan,
                                          bool *found_out);
void catalog__scan_close(struct catalog_scan *scan);
/* The first row that the key finds, in cx->arena; NULL: none. */
MUST_CHECK enum status catalog__read_row(struct sql_context *cx, uint32_t index_id,
                                         const struct value *keys, unsigned key_count,
                                         struct value **row_out);
/* A newer catalog table is missing until a primary of this version has added it. */
MUST_CHECK enum status catalog__has_table(struct sql_context *cx, uint32_t table_id,
                                          bool *has_out);
MUST_CHECK enum status catalog__insert(struct sql_context *cx, uint32_t table_id,
                                       const struct value *values);
/* XX000 if another transaction has changed the row meanwhile, unless the two changes get along.
 * Only pg_class has such changes, and needs `old`, the row as it was read. */
MUST_CHECK enum status catalog__update(struct sql_context *cx, uint32_t table_id,
                                       struct row_id row, const struct value *old,
                                       const struct value *values);
MUST_CHECK enum status catalog__delete(struct sql_context *cx, uint32_t table_id,
                                       struct row_id row);
/* Of all columns but the facts that ANALYZE and CREATE INDEX note in pg_class. */
uint64_t catalog__hash_definition(const struct table_def *table, const struct value *values);
/* Deletes all rows that the key finds. */
MUST_CHECK enum status catalog__delete_where(struct sql_context *cx, uint32_t index_id,
                                             const struct value *keys, unsigned key_count);

/* Values of a row being made: all NULL or zero by type at first. */
struct catalog_row {
    const struct table_def *table;
    struct value values[CATALOG_COLUMNS_MAX];
};
void catalog__row_init(const struct catalogs *catalogs, struct catalog_row *row,
                       uint32_t table_id);

static inline struct value
value_oid(uint32_t v)
{
    return (struct value){.u32 = v};
}
static inline struct value
value_text(const char *text)
{
    return (struct value){.bytes = {(const uint8_t *)text, text == NULL ? 0 : strlen(text)},
                          .is_null = text == NULL};
}
static inline struct value
value_bool(bool v)
{
    return (struct value){.b = v};
}
static inline struct value
value_char(char v)
{
    return (struct value){.b = (uint8_t)v};
}
static inline struct value
value_i16(int v)
{
    return (struct value){.i16 = (int16_t)v};
}
static inline struct value
value_i32(int32_t v)
{
    return (struct value){.i32 = v};
}
static inline struct value
value_i64(int64_t v)
{
    return (struct value){.i64 = v};
}

/* An array or vector of the catalogs, by its text: "{1,2}", "1 2"; NULL for NULL. */
static inline struct value
value_array(struct arena *arena, const struct type *type, const char *text)
{
    struct value value = {.is_null = text == NULL};
    if (text != NULL) {
        enum status status =
            value_from_text(type, -1, slice_from_text(text), arena, &value, NULL);
        ASSERT(status == STATUS_OK);
    }
    return value;
}

/* Finds one row by a key, lets `edit` change its values, writes it back (change.c). */
typedef void (*catalog_edit_fn)(struct value *values, const void *arg);
MUST_CHECK enum status catalog__edit_row(struct sql_context *cx, uint32_t index_id,
                                         const struct value *keys, unsigned key_count,
                                         catalog_edit_fn edit, const void *arg);
/* The same for one column of the row, and finishes the change. */
MUST_CHECK enum status catalog__set_field(struct sql_context *cx, uint32_t index_id,
                                          const struct value *keys, unsigned key_count,
                                          unsigned column_no, struct value value);
/* Later commands of the transaction see the change, and definitions are read anew. */
MUST_CHECK enum status catalog__finish_change(struct sql_context *cx);

/* Rows of pg_class and pg_attribute. `options`: "{fillfactor=100}" or NULL. */
struct class_row {
    uint32_t id, schema;
    const char *name;
    enum relation_kind kind;
    unsigned column_count;
    const char *options;
};
MUST_CHECK enum status catalog__add_class_row(struct sql_context *cx,
                                              const struct class_row *class_row);
MUST_CHECK enum status catalog__add_attribute_row(struct sql_context *cx, uint32_t relation,
                                                  unsigned no, const struct new_column *column);
MUST_CHECK enum status catalog__add_index_row(struct sql_context *cx,
                                              const struct table_def *table,
                                              const struct index_definition *definition,
                                              const struct new_index *index);
/* With its columns and what it depends on. */
MUST_CHECK enum status catalog__delete_relation_rows(struct sql_context *cx, uint32_t id);

/* ---- outdated.c, references.c, statistics.c ---- */
MUST_CHECK enum status catalog__report_outdated(struct sql_context *cx); /* 40001 */
/* An array type has no row and no lock of its own: its element type stands for it. */
uint32_t catalog__type_owner_id(struct sql_context *cx, uint32_t oid);
/* What is stored as the default of a domain over `base`. default_sql NULL: none. */
struct value catalog__domain_default(const struct type *base, const char *default_sql);
/* Of a table or, with two keys, of a column; also those from after the snapshot. */
MUST_CHECK enum status catalog__delete_statistics(struct sql_context *cx,
                                                  const struct value *keys, unsigned key_count);

/* ---- tablespaces.c ---- */
/* Writes pg_class alone: for a relation that storage has made in that tablespace. */
MUST_CHECK enum status catalog__note_tablespace(struct sql_context *cx,
                                                struct object_id relation, uint32_t tablespace);
/* Hooks of sql/func/func_catalog.h. */
MUST_CHECK enum status catalog__tablespace_size(struct sql_context *cx, const char *name,
                                                uint32_t id, int64_t *bytes_out,
                                                bool *found_out);
MUST_CHECK enum status catalog__tablespace_location(struct sql_context *cx, uint32_t id,
                                                    struct buf *out, bool *found_out);

/* ---- owners and privileges ---- */
/* Languages. The list ends with id 0. */
extern const struct fixed_object {
    enum acl_kind kind;
    uint32_t id;
    const char *name;
} catalog__fixed_objects[];
/* An ACL as it is stored. Locks its roles. */
MUST_CHECK enum status catalog__acl_value(struct sql_context *cx, const struct acl *acl,
                                          struct value *value_out);
/* The same for a new object of the current role. */
MUST_CHECK enum status catalog__new_acl(struct sql_context *cx, enum acl_kind kind,
                                        uint32_t schema, struct value *value_out);
/* These three are for objects whose owner and ACL lie in rustydb_acl. */
MUST_CHECK enum status catalog__add_securable(struct sql_context *cx, enum acl_kind kind,
                                              uint32_t id, uint32_t schema);
MUST_CHECK enum status catalog__drop_securable(struct sql_context *cx, uint32_t id);
MUST_CHECK enum status catalog__show_securable(struct sql_context *cx, struct object_ref ref,
                                               struct value *owner_out, struct value *acl_out);
/* Copies the ACL of a built-in relation into its relacl; counts it if that was another. */
MUST_CHECK enum status catalog__mirror_acl(struct sql_context *cx, uint32_t relation,
                                           unsigned *changed_io);
/* catalog_schema_id() for looking a name up in the schema: 42501 without USAGE. */
MUST_CHECK enum status catalog__usable_schema(struct sql_context *cx, const char *name,
                                              uint32_t *id_out);
MUST_CHECK enum status catalog__add_predefined_roles(struct sql_context *cx,
                                                     unsigned *changed_io);
MUST_CHECK enum status catalog__load_policies(struct sql_context *cx,
                                              struct cached_table *table);
MUST_CHECK enum status catalog__row_security_active(struct sql_context *cx, uint32_t relation,
                                                    bool *active_out);
struct privilege_inquiry;
MUST_CHECK enum status catalog__has_privilege(struct sql_context *cx,
                                              const struct privilege_inquiry *inquiry,
                                              struct value *answer_out);

/* ---- temporary.c ---- */
const struct temporary_copy *temporary__find(const struct sql_context *cx,
                                             struct object_id table);
MUST_CHECK enum status temporary__make(struct sql_context *cx, const struct table_def *table,
                                       const struct temporary_copy **copy_out);
/* A number for a new relation, and for what belongs to one: an index, a constraint. */
MUST_CHECK enum status catalog__relation_id(struct sql_context *cx, uint32_t schema,
                                            struct object_id *id_out);
MUST_CHECK enum status catalog__part_id(struct sql_context *cx, struct object_id relation,
                                        struct object_id *id_out);

/* ---- added_column.c: values of columns in rows that are older than they are ---- */
/* `values`: a row of pg_attribute. */
void catalog__write_missing(struct arena *arena, struct slice missing, struct value *values);
struct slice catalog__read_missing(struct arena *arena, const struct value *values);
/* Makes definition->missing of the table's columns. Column `no` (from 0) has `missing` instead;
 * it may be a new one, or none of the definition's. */
void catalog__encode_missing(struct arena *arena, const struct table_def *table, unsigned no,
                             struct slice missing, struct table_definition *definition);

/* ---- statistics.c ---- */
MUST_CHECK enum status catalog__load_statistics(struct sql_context *cx,
                                                struct cached_table *table);

/* table_definition.storage_flags for pg_attribute.attstorage. The mode of the type has none. */
uint8_t catalog__storage_flags(const struct type *type, char storage);

/* ---- comments (comment.c) ---- */
MUST_CHECK enum status catalog__add_comment_rows(struct sql_context *cx, bool of_shared,
                                                 struct view_rows *rows);
MUST_CHECK enum status catalog__drop_comments(struct sql_context *cx, uint32_t object);

/* ---- views.c ---- */
MUST_CHECK enum status catalog__column_is_updatable(struct sql_context *cx, uint32_t relation,
                                                    unsigned attribute_no, bool *updatable_out);

/* ---- views of users (view.c) ---- */
/* Records what a rule or policy reads. `needs`: struct column_need. */
MUST_CHECK enum status catalog__add_needs(struct sql_context *cx, uint32_t class_id,
                                          uint32_t object, const struct buf *needs);
/* Appends the sorted ids of the rules or policies that read it; an id may repeat. */
MUST_CHECK enum status catalog__readers_of(struct sql_context *cx, uint32_t class_id,
                                           struct object_id relation, unsigned attribute_no,
                                           struct buf *rules);
MUST_CHECK enum status catalog__load_view(struct sql_context *cx, struct cached_table *table);
MUST_CHECK enum status catalog__drop_view(struct sql_context *cx, struct object_id view);

/* What a column's row says of its type. */
void catalog__fill_type(struct value *values, const struct type *type, int32_t typmod,
                        uint32_t collation);
/* Those of one column; 0: of the whole table. */
MUST_CHECK enum status catalog__drop_owned_sequences(struct sql_context *cx,
                                                     struct object_id table,
                                                     unsigned attribute_no);

/* ---- constraints (constraint.c) ---- */
/* For qsort() of struct object_id. */
int catalog__compare_ids(const void *a, const void *b);
/* Those of the table, and those that refer to it; names of the keys' constraints go to the
 * indexes. */
MUST_CHECK enum status catalog__load_constraints(struct sql_context *cx,
                                                 struct cached_table *table);
/* With what pg_depend says of them. */
MUST_CHECK enum status catalog__drop_constraints(struct sql_context *cx,
                                                 struct object_id table);
/* An int2[]. */
struct value catalog__numbers(struct arena *arena, const uint16_t *numbers, unsigned count);

/* ---- partitions (partition.c, partition_change.c) ---- */
#define RELKIND_PARTITIONED_TABLE 'p'
#define RELKIND_PARTITIONED_INDEX 'I'
/* Of a row of pg_class. Partitioned tables and indexes count as tables and indexes. */
static inline enum relation_kind
catalog__kind_of(const struct value *class_row)
{
    uint8_t kind = class_row[COL_PG_CLASS_RELKIND].b;
    return kind == RELKIND_PARTITIONED_TABLE   ? RELATION_TABLE
           : kind == RELKIND_PARTITIONED_INDEX ? RELATION_INDEX
                                               : (enum relation_kind)kind;
}
MUST_CHECK enum status catalog__load_partitions(struct sql_context *cx,
                                                struct cached_table *table);
MUST_CHECK enum status catalog__parent_of(struct sql_context *cx, struct object_id relation,
                                          struct object_id *parent_out);
/* pg_class.relpartbound, and the partition that such a text names; 0: it is another text. */
const char *catalog__bound_text(struct arena *arena, const struct partitioning *p,
                                const struct partition *partition);
uint32_t catalog__table_of_bound(const char *text);
MUST_CHECK enum status catalog__mark_partitioned(struct sql_context *cx,
                                                 struct object_id relation);
MUST_CHECK enum status catalog__link_column(struct sql_context *cx, struct object_id table,
                                            unsigned attribute_no, bool is_inherited);
/* 0A000 if equal keys of a new unique index could lie in different partitions. */
MUST_CHECK enum status catalog__check_unique_key(struct sql_context *cx,
                                                 const struct table_def *table,
                                                 const struct new_index *index);
/* These precede the drop of a table, an index and a constraint. They drop what the partitions
 * have of it, and its link to the parent. */
MUST_CHECK enum status catalog__drop_partitions(struct sql_context *cx,
                                                const struct table_def *table);
MUST_CHECK enum status catalog__drop_attached_indexes(struct sql_context *cx,
                                                      const struct table_def *table,
                                                      const struct index_def *index);
MUST_CHECK enum status catalog__drop_inherited(struct sql_context *cx,
                                               const struct constraint_def *constraint);
/* Hooks of sql/func/func_catalog.h. */
typedef enum status partition_text_fn(struct sql_context *cx, uint32_t oid, struct buf *out,
                                      bool *found_out);
partition_text_fn catalog__partition_key_text, catalog__partition_bound_text,
    catalog__partition_constraint_text;
MUST_CHECK enum status catalog__partition_member(struct sql_context *cx, uint32_t oid,
                                                 struct partition_member *out,
                                                 struct buf *children);

/* ---- built-in relations (upgrade.c) ---- */
/* What storage keeps of it, with its indexes; a view has nothing there. */
MUST_CHECK enum status catalog__create_builtin(struct sql_context *cx,
                                               const struct table_def *table);
/* Its rows of pg_class, pg_attribute and pg_index. */
MUST_CHECK enum status catalog__describe_builtin(struct sql_context *cx,
                                                 const struct table_def *table);

/* ---- definitions from rows (load.c) ---- */
/* NULL in *out: no such relation. The caller frees what it gets with cached_table_free(). */
MUST_CHECK enum status catalog__load_by_name(struct sql_context *cx, uint32_t schema,
                                             const char *schema_name, const char *name,
                                             struct cached_table **out);
MUST_CHECK enum status catalog__load_by_id(struct sql_context *cx, uint32_t id,
                                           struct cached_table **out);
void catalog__cached_free(struct cached_table *table);

/* ---- objects of types (known_types.c, row_type.c) ---- */

/* The engine's object for a type. Of the names in `of` only `name` is read. `labels`: of an
 * enum, else NULL. */
const struct type *catalog__know_type(const struct catalog *catalog,
                                      const struct type_description *of,
                                      const struct enum_labels *labels);
/* An object in `arena`, to be listed and not compared. */
const struct type *catalog__passing_type(struct arena *arena,
                                         const struct type_description *of);
bool catalog__has_row_type(uint32_t id, enum relation_kind kind);
MUST_CHECK enum status catalog__row_type_by_oid(struct sql_context *cx, uint32_t oid,
                                                const struct type **type_out);
/* For pg_type: passing objects without fields. */
MUST_CHECK enum status catalog__each_row_type(
    struct sql_context *cx,
    enum status (*visit)(void *arg, const struct type *type, uint32_t schema), void *arg);
/* Locks the types of a column of `relation`; 42P16 if one of them is its own row type. */
MUST_CHECK enum status catalog__hold_column_type(struct sql_context *cx, uint32_t relation,
                                                 const struct type *type);

/* 0A000 if stored values of the type may hold dropped fields, which would get into index
 * keys. */
MUST_CHECK enum status catalog__check_key_type(struct sql_context *cx, const struct type *type);

/* ---- catalogs.c: of a catalog that is ahead (catalogs_ahead()) ---- */
/* The same context with the definitions of the snapshot. They live as long as cx->catalog. */
struct sql_context catalog__behind(const struct sql_context *cx);
/* No lock of a replica holds the primary's definitions back. So there a table that was dropped
 * or reshaped since the snapshot stays as the snapshot has it. False if it is not ahead. */
bool catalog__keeps_tables(const struct sql_context *cx);
