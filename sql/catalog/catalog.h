/* catalog.h: definitions of schemas, tables, columns, indexes and sequences.
 *
 * Promises: the truth is rows of catalog tables (ids below CATALOG_OBJECT_ID_END), read with
 *           the caller's snapshot, changed in the caller's transaction: DDL is transactional.
 *           Look-ups are cached: shared between sessions while store_catalog_csn() stands,
 *           privately in a transaction that made DDL itself. catalog_version() changes when any
 *           definition may have: plans made before it are made anew.
 * Owns:     the shared cache. A `struct table_def` is borrowed until the statement ends (it is
 *           reference-counted by the context's arena: catalog_get_table pins it there).
 * Thread:   any session.
 * Fails:    42P01, 3F000, 42704, 42P07, 42701 with PostgreSQL's messages.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "base/errors.h"
#include "sql/context.h"

enum relation_kind { /* pg_class.relkind */
                     RELATION_TABLE = 'r',
                     RELATION_INDEX = 'i',
                     RELATION_SEQUENCE = 'S',
                     RELATION_VIEW =
                         'v', /* those of users have a query; of built-in ones and the host's a
                                             function makes the rows */
                     RELATION_COMPOSITE =
                         'c', /* CREATE TYPE .. AS (..): columns, but no rows */
                     RELATION_MATERIALIZED = 'm', /* a view with stored rows */
                     RELATION_FOREIGN = 'f',      /* has no storage: objects/foreign.h */
                     RELATION_TOAST = 't',        /* only a row of pg_class: toast.h */
                     RELATION_DOMAIN = 'd',       /* none of pg_class: catalog_domain() */
};

#define SCHEMA_PG_CATALOG 11
#define SCHEMA_TOAST 99    /* it has no row, so no name finds what lies in it */
#define SCHEMA_PUBLIC 2200 /* the first one of each database; users change it as their own */
#define SCHEMA_INFORMATION 13000

struct column_stats; /* sql/catalog/objects/statistics.h */
struct partitioning; /* sql/catalog/partition/partition.h */

/* Why a table has a column or a CHECK. */
struct origin {
    bool is_local;        /* it has declared it itself */
    int32_t parent_count; /* of its parents that have it */
};
#define ORIGIN_LOCAL ((struct origin){true, 0})
#define ORIGIN_OF_PARENT ((struct origin){false, 1})

struct column_def {
    const char *name;
    const struct type *type;
    int32_t typmod;
    uint32_t collation;    /* its oid; 0: that of the type */
    uint16_t attribute_no; /* from 1, as pg_attribute.attnum */
    bool not_null, dropped, has_acl;
    bool had_nulls;            /* NOT NULL may be newer than rows that the snapshot shows */
    bool generated;            /* always computed: `default_sql` over the row */
    char identity;             /* 'a' GENERATED ALWAYS AS IDENTITY, 'd' BY DEFAULT; 0: none */
    const char *default_sql;   /* as sql/bind/stored.h keeps expressions; NULL: none */
    int32_t statistics_target; /* SET STATISTICS; -1: the default */
    const struct column_stats *stats; /* NULL: ANALYZE has not looked at it */
    struct slice missing; /* its stored bytes in rows that are older than it; data NULL: NULL */
    struct object_id identity_sequence; /* 0: it is no identity column */
    struct origin origin;
    char storage_mode, compression; /* as in pg_attribute */
};

/* A writer obeys `not_null`. A reader may rely only on this. */
static inline bool
column_is_never_null(const struct column_def *column)
{
    return column->not_null && !column->had_nulls;
}

enum constraint_kind { /* pg_constraint.contype */
                       CONSTRAINT_NONE = 0,
                       CONSTRAINT_PRIMARY = 'p',
                       CONSTRAINT_UNIQUE = 'u',
                       CONSTRAINT_CHECK = 'c',
                       CONSTRAINT_FOREIGN = 'f',
                       CONSTRAINT_VIEW = 'v', /* never stored: WITH CHECK OPTION */
                       CONSTRAINT_INSERT_POLICY =
                           'a', /* never stored: row level security on new rows */
                       CONSTRAINT_UPDATE_POLICY = 'w',
                       CONSTRAINT_INDEX_TRIAL = 'i', /* never stored: stored_index_trial() */
};

/* What happens to rows that refer to a key that goes (pg_constraint.confdeltype). */
enum key_action {
    KEY_NO_ACTION = 'a',
    KEY_RESTRICT = 'r',
    KEY_CASCADE = 'c',
    KEY_SET_NULL = 'n',
    KEY_SET_DEFAULT = 'd',
};

/* A CHECK or FOREIGN KEY; PRIMARY KEY and UNIQUE are with their index. */
struct constraint_def {
    struct object_id id, table;
    const char *name;
    enum constraint_kind kind;
    bool validated, no_inherit, deferrable, deferred;
    bool is_inherited;       /* a partition has it from its parent */
    struct object_id parent; /* of an inherited or derived foreign key: the parent's */
    struct origin origin;    /* of a CHECK */
    const char *condition;   /* CHECK: as sql/bind/stored.h keeps expressions */
    unsigned column_count;
    uint16_t *columns; /* attribute numbers; CHECK: those that it reads */
    /* FOREIGN KEY */
    struct object_id referenced, index; /* the table, and the unique index over its key */
    uint16_t *referenced_columns;       /* column_count */
    char match;                         /* 's' SIMPLE, 'f' FULL */
    enum key_action on_update, on_delete;
    unsigned set_count; /* SET NULL, SET DEFAULT of some columns; 0: of all */
    uint16_t *set_columns;
    /* A key that refers to a partitioned table has a derived key for each partition, in the
     * same table. That one serves the changes of the partition's rows, and has the id of the
     * declared key here; any other key has 0. */
    struct object_id derived_from;
};
static inline struct object_id
constraint_declared_id(const struct constraint_def *key)
{
    return key->derived_from.v != 0 ? key->derived_from : key->id;
}

/* At most one index of a table has each mark. */
enum index_mark { MARK_CLUSTERED, MARK_REPLICA_IDENTITY, MARK_COUNT };

struct index_def {
    struct object_id id;
    const char *name;
    struct index_definition storage; /* what the storage layer knows of it */
    enum constraint_kind constraint;
    const char *constraint_name;
    struct object_id constraint_id;
    bool deferred; /* INITIALLY DEFERRED */
    bool marks[MARK_COUNT];
    struct object_id
        parent;            /* of a partition: the parent's index that it is attached to, or 0 */
    bool lacks_partitions; /* of a partitioned table: made ON ONLY, and not yet complete */
    const struct operator_class *classes[INDEX_COLUMNS_MAX]; /* NULL in indexes of catalogs */
    uint32_t collations[INDEX_COLUMNS_MAX]; /* only shown: all have one order. 0: none */
    /* What is computed, as sql/bind/stored_index.h keeps it; NULL: nothing. */
    const char *expressions; /* of the keys that index_key_has_text(), in order */
    const char *condition;   /* of a partial index */
    const struct type *computed[INDEX_COLUMNS_MAX]; /* types, by column of the index */
    int16_t statistics_targets[INDEX_COLUMNS_MAX];  /* of those; -1: the default */
    /* Of the computed columns, by column of the index. NULL: ANALYZE has found out nothing. */
    const struct column_stats **stats;
    /* A bit for each key of a unique index written like price::numeric. The cast is only
     * shown: the key is the column, because release 0.6.0 let constraints build on it. */
    uint32_t cast_keys;
    unsigned include_count; /* INCLUDE (..): only shown, for a scan reads the row anyway */
    uint16_t includes[INDEX_COLUMNS_MAX]; /* columns, from 0 */
};
/* As it was declared. Only storage.unique promises that a statement never sees a key twice. */
static inline bool
index_is_unique(const struct index_def *index)
{
    return index->storage.unique || index->storage.deferrable;
}
static inline bool
index_key_has_text(const struct index_def *index, unsigned no)
{
    return index->storage.columns[no].column_no == COLUMN_COMPUTED ||
           (index->cast_keys >> no & 1) != 0;
}
static inline bool
index_computes_keys(const struct index_def *index)
{
    bool computes = false;
    for (unsigned i = 0; index->expressions != NULL && i < index->storage.column_count; i++) {
        computes |= index->storage.columns[i].column_no == COLUMN_COMPUTED;
    }
    return computes;
}
static inline bool
index_is_plain(const struct index_def *index) /* columns only, all rows */
{
    return !index_computes_keys(index) && index->condition == NULL;
}

struct table_def {
    struct object_id id;
    const char *name;
    uint32_t schema;
    const char *schema_name;
    uint32_t owner; /* 0 for a built-in relation */
    enum relation_kind kind;
    unsigned column_count; /* dropped ones too */
    struct column_def *columns;
    unsigned index_count;
    struct index_def *indexes;
    unsigned constraint_count; /* as they are asked: CHECKs by name, foreign keys by age */
    struct constraint_def *constraints;
    unsigned reference_count; /* foreign keys of any table that refer to this one, by id */
    struct constraint_def *references;
    bool row_security, forces_row_security;
    bool has_had_rules;              /* pg_class.relhasrules */
    struct rule_def *rules;          /* sql/catalog/objects/rule.h; a list, by name */
    struct policy_def *policies;     /* sql/catalog/access/policy.h; a list, by name */
    struct trigger_def *triggers;    /* sql/catalog/objects/trigger.h; a list, by name */
    struct table_definition storage; /* kinds of the columns */
    double row_count;                /* of the last ANALYZE; -1: never */
    /* Views only: makes all rows (host views, pg_catalog views without a table). */
    enum status (*view_rows)(const struct table_def *table, struct sql_context *cx,
                             struct value **values_out, unsigned *row_count_out);
    const void *view_arg;
    /* A transition table (sql/bind/bind_transition.c) is a view without an id. */
    bool is_transition;
    uint8_t transition_side; /* enum transition_side */
    /* Of system_views.def: plain SQL that is bound in place of the view; else NULL. */
    const char *system_query;
    const char *view_query; /* views of users: as sql/bind/stored.h keeps queries; else NULL */
    char check_option;      /* of a view: 'l' LOCAL, 'c' CASCADED; 0: none */
    bool security_barrier, security_invoker; /* of a view */
    bool is_unpopulated;                     /* a materialized view WITH NO DATA */
    struct object_id of_type; /* CREATE TABLE .. OF this composite type; else 0 */
    bool is_unlogged;         /* as declared; its changes go through the log all the same */
    /* DISABLE TRIGGER ALL: changes of this table ignore foreign keys with ids up to this. */
    uint32_t disabled_keys;
    /* The table is read AS OF this snapshot (as_of.h), and has no indexes; else NULL. */
    const struct named_snapshot *as_of;
    /* A partitioned table, else NULL. It is a table that stays empty, as do its indexes. */
    struct partitioning *partitioning;
    struct object_id parent; /* of a partition; else 0 */
    const char *bound;       /* of a partition, as it is stored; else NULL */
    /* The tables that it inherits from, and those that inherit from it, each by id. */
    unsigned parent_count, child_count;
    struct object_id *parents, *children;
};

/* Does a scan of it without ONLY read other tables: partitions, or children? */
static inline bool
table_has_tables_below(const struct table_def *table)
{
    return table->partitioning != NULL || table->child_count > 0;
}

static inline bool
relation_stores_rows(const struct table_def *relation)
{
    return relation->kind == RELATION_TABLE || relation->kind == RELATION_MATERIALIZED;
}

/* Can it have CHECKs, identity columns and sequences of its own? */
static inline bool
relation_has_constraints(const struct table_def *relation)
{
    return relation_stores_rows(relation) || relation->kind == RELATION_FOREIGN;
}

#define FIRST_SYSTEM_VIEW_ID 12000U
#define COMPUTED_PG_DEPEND_ID 12115U /* its id in PostgreSQL is taken by rustydb_depend */

/* A catalog that is a table in PostgreSQL, such as pg_type, and whose rows are computed here.
 * It is read like a view, and pg_class calls it a table. */
static inline bool
relation_is_computed_catalog(const struct table_def *relation)
{
    return relation->kind == RELATION_VIEW &&
           (relation->id.v < FIRST_SYSTEM_VIEW_ID || relation->id.v == COMPUTED_PG_DEPEND_ID);
}

static inline bool
relation_is_user_view(const struct table_def *relation)
{
    return relation->kind == RELATION_VIEW && relation->view_query != NULL;
}

/* As it is compared: a domain's values are its base type's. */
static inline const struct type *
index_key_type(const struct table_def *table, const struct index_def *index, unsigned no)
{
    uint16_t column_no = index->storage.columns[no].column_no;
    return type_without_domain(column_no == COLUMN_COMPUTED ? index->computed[no]
                                                            : table->columns[column_no].type);
}
/* Which of the computed columns is it, from 0? */
static inline unsigned
index_computed_no(const struct index_def *index, unsigned no)
{
    unsigned before = 0;
    for (unsigned i = 0; i < no; i++) {
        before += index->storage.columns[i].column_no == COLUMN_COMPUTED;
    }
    return before;
}

/* By name, along the search path (pg_catalog, public, then host views) when `schema` is NULL.
 */
MUST_CHECK enum status catalog_get_table(struct sql_context *cx, const char *schema,
                                         const char *name, const struct table_def **table_out);
/* NULL in *table_out when there is none. */
MUST_CHECK enum status catalog_find_table(struct sql_context *cx, const char *schema,
                                          const char *name, const struct table_def **table_out);
/* False for a dropped relation, even if the snapshot still has its definition. */
MUST_CHECK enum status catalog_has_relation(struct sql_context *cx, struct object_id id,
                                            bool *has_out);
MUST_CHECK enum status catalog_find_table_by_id(struct sql_context *cx, struct object_id id,
                                                const struct table_def **table_out);
/* The same for a table that must exist: 42P01. */
MUST_CHECK enum status catalog_table_by_id(struct sql_context *cx, struct object_id id,
                                           const struct table_def **table_out);
/* The row type of a relation has the relation's id as its oid; that of its array type differs
 * in this bit. The row type of a system relation serves only as the result of a function. See
 * ADR 0035. */
#define ROW_ARRAY_OID_BIT 0x40000000U
static inline bool
relation_has_row_type(struct object_id id)
{
    return (id.v >= CATALOG_OBJECT_ID_END && id.v < ROW_ARRAY_OID_BIT) ||
           object_is_temporary(id);
}
static inline uint32_t
row_array_oid(uint32_t relation)
{
    return relation ^ ROW_ARRAY_OID_BIT;
}
/* The relation that would have the oid for its row type, or for the array type of that. */
static inline struct object_id
relation_of_row_oid(uint32_t oid)
{
    const bool is_array = oid >= ROW_ARRAY_OID_BIT && oid < TEMPORARY_OBJECT_ID;
    return (struct object_id){is_array ? oid ^ ROW_ARRAY_OID_BIT : oid};
}
/* Is it the oid of a temporary object, or of the array type of one? */
static inline bool
oid_is_temporary(uint32_t oid)
{
    return object_is_temporary(relation_of_row_oid(oid));
}
static inline bool
type_is_of_relation(const struct type *type)
{
    return type_is_composite(type) && type->base == NULL;
}
static inline bool
type_is_system_row(const struct type *type)
{
    return type_is_of_relation(type) && type->oid < CATALOG_OBJECT_ID_END &&
           type->oid != TYPE_RECORD->oid;
}
/* 0A000 for such a type or its array as that of a column: its fields change with releases. */
MUST_CHECK enum status catalog_refuse_system_row(struct sql_context *cx,
                                                 const struct type *type);
/* NULL: the relation has none, or is a system relation. */
const struct type *catalog_row_type(struct sql_context *cx, const struct table_def *table);
/* 42809 where rows are wanted of a composite type. */
static inline enum status
relation_refuse_composite(const struct table_def *table, struct diag *diag)
{
    return table->kind != RELATION_COMPOSITE
               ? STATUS_OK
               : diag_fail(diag, STATUS_INVALID, SQLSTATE_WRONG_OBJECT_TYPE,
                           "\"%s\" is a composite type", table->name);
}
/* How stored texts name a type of a user, and a field of it. What depends on a type is found by
 * these texts. */
#define STORED_TYPE_PREFIX "\"$\".\""
#define STORED_TYPE_FORMAT STORED_TYPE_PREFIX "%u\""
#define STORED_FUNCTION_PREFIX "\"$f\".\""
#define STORED_FUNCTION_FORMAT STORED_FUNCTION_PREFIX "%u\""
#define STORED_FIELD_FORMAT STORED_TYPE_FORMAT ").\"$%u\""

/* Types, built-in ones and those of users. NULL: there is none. */
MUST_CHECK enum status catalog_type_by_oid(struct sql_context *cx, uint32_t oid,
                                           const struct type **type_out);
/* Gives a user's type the fields and labels of cx->present, or else of cx->catalog. It stays as
 * it is if it was dropped, or if its values would be misread. */
MUST_CHECK enum status catalog_renew_type(const struct sql_context *cx,
                                          const struct type **type_io);
MUST_CHECK enum status catalog_find_type(struct sql_context *cx, const char *schema,
                                         const char *name, const struct type **type_out);
/* The same, but the search path leads to no temporary type. */
MUST_CHECK enum status catalog_find_permanent_type(struct sql_context *cx, const char *schema,
                                                   const char *name,
                                                   const struct type **type_out);
/* For definitions: the row type of a temporary table or view hides no permanent type, as in
 * release 0.6.0. */
MUST_CHECK enum status catalog_find_defining_type(struct sql_context *cx, const char *schema,
                                                  const char *name,
                                                  const struct type **type_out);
/* A domain as a table whose only column, "value", is of its base type: the default, NOT NULL
 * and the CHECKs are that column's. */
MUST_CHECK enum status catalog_domain(struct sql_context *cx, const struct type *domain,
                                      const struct table_def **def_out);
/* The schema of a type, and of arrays of it; 0: it was dropped. */
MUST_CHECK enum status catalog_type_schema(struct sql_context *cx, const struct type *type,
                                           uint32_t *schema_out);
/* Without a transaction: one that this node has met before in the session's database. */
struct catalogs;
const struct type *catalog_known_type(struct catalogs *catalogs, const struct sql_context *cx,
                                      uint32_t oid);
/* The error is about this table: its schema and name for the client. */
void catalog_name_table(struct diag *diag, const struct table_def *table);
uint64_t catalog_version(struct sql_context *cx);

/* 0A000 for `what` until the cluster version has reached `release`. */
MUST_CHECK enum status catalog_require_release(struct sql_context *cx, uint32_t release,
                                               const char *what);
