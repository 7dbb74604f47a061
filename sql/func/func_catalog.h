/* func_catalog.h: what functions ask of the catalog: names of objects, texts of definitions.
 *
 * Promises: sql_context.catalog_hooks points at one; a hook that is NULL makes the function
 *           that needs it answer 0A000.
 * Owns:     nothing: implemented by sql/catalog or sql/. Texts go to the caller's buf.
 * Thread:   the session's. Needs a transaction in cx->txn.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "sql/context.h"
#include "sql/func/system/acl.h"
#include "sql/func/system/object_address.h"

struct array_builder;   /* sql/types/array.h */
struct function_search; /* sql/func/user_function.h */
struct user_function;

enum size_part {
    SIZE_MAIN = 1,      /* of a table: the heap and the row map, which grows with each row */
    SIZE_AUXILIARY = 2, /* long values */
    SIZE_INDEXES = 4,
    SIZE_TABLE = SIZE_MAIN | SIZE_AUXILIARY,
    SIZE_TOTAL = SIZE_TABLE | SIZE_INDEXES,
};

struct name_or_number {
    const char *name; /* NULL: the number counts */
    uint32_t number;
};

/* The arguments of has_table_privilege() and its like. */
struct privilege_inquiry {
    enum acl_kind kind;
    bool of_any_column;
    struct name_or_number role, object, column;
    const char *privileges;
};

/* The place of a table or an index in a tree of partitions. */
struct partition_member {
    uint32_t parent; /* 0: it is no partition */
    bool is_partitioned;
    bool is_detaching; /* then it is the root of a tree of its own, without `parent` */
};

/* What pg_index_column_has_property() asks about an index and one of its columns. */
struct index_traits {
    const struct index_method *method; /* NULL: it is no index */
    bool has_column, is_key, descending, nulls_first;
};

/* The bits of pg_relation_is_updatable(). */
enum possible_change { CAN_UPDATE = 4, CAN_INSERT = 8, CAN_DELETE = 16 };

struct func_catalog_hooks {
    /* regclass input: "t", "s.t", "\"T\""; 42P01 with PostgreSQL's message if there is none,
     * unless `missing_ok`: then *oid_out is 0. */
    enum status (*relation_by_name)(struct sql_context *cx, struct slice name, bool missing_ok,
                                    uint32_t *oid_out);
    /* regclass output: quoted and, if it is not visible, with its schema. *found_out false:
     * none. */
    enum status (*relation_name)(struct sql_context *cx, uint32_t oid, struct buf *out,
                                 bool *found_out);
    /* regdictionary, in the same way. */
    enum status (*dictionary_by_name)(struct sql_context *cx, struct slice name,
                                      uint32_t *oid_out);
    enum status (*dictionary_name)(struct sql_context *cx, uint32_t oid, struct buf *out,
                                   bool *found_out);
    /* Is it a built-in table or view? Its row type has the same oid. */
    bool (*is_system_relation)(struct sql_context *cx, uint32_t oid);
    /* "s.f" as its parts, in cx->arena; *schema_out NULL: it has none. */
    enum status (*split_name)(struct sql_context *cx, struct slice text,
                              const char **schema_out, const char **name_out);
    /* Functions of users, in cx->arena. */
    enum status (*functions)(struct sql_context *cx, const struct function_search *search,
                             struct user_function **list_out);
    /* catalog_refuse_unbuilt_function() */
    enum status (*refuse_unbuilt)(struct sql_context *cx, const char *schema, const char *name);
    /* Name, version and comment of the available extension `no`, from 0. False: none. */
    bool (*extension)(unsigned no, const char *texts_out[3]);
    /* Keeps others from dropping the function until the transaction ends. */
    enum status (*hold_function)(struct sql_context *cx, uint32_t oid);
    /* The same for a type, and for its field `attribute_no` unless that is 0. */
    enum status (*hold_type)(struct sql_context *cx, const struct type *type,
                             unsigned attribute_no);
    /* Types of users. *type_out NULL: there is none. */
    enum status (*type_by_name)(struct sql_context *cx, struct slice name,
                                const struct type **type_out);
    enum status (*type_by_oid)(struct sql_context *cx, uint32_t oid,
                               const struct type **type_out);
    enum status (*renew_type)(const struct sql_context *cx, const struct type **type_io);
    /* Appends the schema and a point where the type's name alone does not find it. */
    enum status (*type_prefix)(struct sql_context *cx, const struct type *type,
                               struct buf *out);
    enum status (*schema_name)(struct sql_context *cx, uint32_t oid, struct buf *out,
                               bool *found_out);
    /* The schema of the session's temporary objects; 0: it has none. */
    uint32_t (*temporary_schema)(struct sql_context *cx);
    /* 3F000; 42704 for a role. */
    enum status (*schema_by_name)(struct sql_context *cx, struct slice name, uint32_t *oid_out);
    enum status (*role_name)(struct sql_context *cx, uint32_t oid, struct buf *out,
                             bool *found_out);
    enum status (*role_by_name)(struct sql_context *cx, struct slice name, uint32_t *oid_out);
    /* By the exact name; 0: there is no such role. */
    enum status (*role_id)(struct sql_context *cx, const char *name, uint32_t *id_out);
    enum status (*has_privilege)(struct sql_context *cx,
                                 const struct privilege_inquiry *inquiry,
                                 struct value *answer_out);
    enum status (*row_security_active)(struct sql_context *cx, uint32_t relation,
                                       bool *active_out);
    /* 42501 unless the current role has one of the rights. */
    enum status (*require)(struct sql_context *cx, enum acl_kind kind, uint32_t id,
                           uint32_t rights);
    /* 42501 unless the owner of a user's aggregate may call one of its steps. */
    enum status (*require_step)(struct sql_context *cx, uint32_t aggregate, uint32_t step);
    enum status (*database_name)(struct sql_context *cx, uint32_t oid, struct buf *out,
                                 bool *found_out);
    enum status (*relation_is_visible)(struct sql_context *cx, uint32_t oid, bool *visible_out,
                                       bool *found_out);
    enum status (*collation_is_visible)(struct sql_context *cx, uint32_t oid,
                                        struct value *visible_out);
    /* Of an operator class, or an operator family. */
    enum status (*class_is_visible)(struct sql_context *cx, uint32_t oid, bool is_family,
                                    struct value *visible_out);
    /* current_schema(): the schema that CREATE without one uses. */
    enum status (*creation_schema)(struct sql_context *cx, struct buf *out, bool *found_out);
    /* current_schemas(): as an array; pg_catalog is implicit when the search path does not name
     * it. */
    enum status (*schemas_of_path)(struct sql_context *cx, bool with_implicit,
                                   struct array_builder *names);
    /* pg_get_indexdef(): `column` 0: the whole CREATE INDEX; else that column of it. */
    enum status (*index_definition)(struct sql_context *cx, uint32_t oid, int column,
                                    bool pretty, struct buf *out, bool *found_out);
    /* `column` counts from 1; 0: none is asked about. */
    enum status (*index_traits)(struct sql_context *cx, uint32_t oid, int column,
                                struct index_traits *out);
    /* NULL: the database has none with that oid. */
    enum status (*index_method)(struct sql_context *cx, uint32_t oid,
                                const struct index_method **method_out);
    /* pg_get_constraintdef(): "PRIMARY KEY (id)". */
    enum status (*constraint_definition)(struct sql_context *cx, uint32_t oid, bool pretty,
                                         struct buf *out, bool *found_out);
    enum status (*trigger_definition)(struct sql_context *cx, uint32_t oid, bool pretty,
                                      struct buf *out, bool *found_out);
    enum status (*rule_definition)(struct sql_context *cx, uint32_t oid, bool pretty,
                                   struct buf *out, bool *found_out);
    /* pg_identify_object() and its like. The texts lie in cx->arena. */
    enum status (*identify)(struct sql_context *cx, struct object_address address,
                            struct object_identity *out);
    /* pg_get_expr(): an expression that a definition keeps, over that relation. */
    enum status (*expression_text)(struct sql_context *cx, struct slice stored, uint32_t oid,
                                   bool pretty, struct buf *out, bool *found_out);
    /* What COMMENT ON said; `class_id` 0: of whatever the object is. */
    enum status (*comment)(struct sql_context *cx, uint32_t object, uint32_t class_id,
                           unsigned attribute_no, struct buf *out, bool *found_out);
    /* pg_get_partkeydef(), pg_get_partition_constraintdef() */
    enum status (*partition_key)(struct sql_context *cx, uint32_t oid, struct buf *out,
                                 bool *found_out);
    enum status (*partition_constraint)(struct sql_context *cx, uint32_t oid, struct buf *out,
                                        bool *found_out);
    /* Appends the oids of its partitions to `children`, unless that is NULL. */
    enum status (*partition_member)(struct sql_context *cx, uint32_t oid,
                                    struct partition_member *out, struct buf *children);
    /* pg_get_viewdef() */
    enum status (*view_definition)(struct sql_context *cx, uint32_t oid, bool pretty,
                                   struct buf *out, bool *found_out);
    /* `attribute_no` 0: of the relation's rows. The result has bits of enum possible_change. */
    enum status (*possible_changes)(struct sql_context *cx, uint32_t relation,
                                    unsigned attribute_no, bool with_triggers,
                                    unsigned *changes_out);
    /* pg_get_serial_sequence(): "public.t_id_seq". */
    enum status (*serial_sequence)(struct sql_context *cx, struct slice table,
                                   struct slice column, struct buf *out, bool *found_out);
    /* sql/catalog/views/shown_columns.h */
    enum status (*show_column)(struct sql_context *cx, unsigned rule_no,
                               const struct value *inputs, struct arena *arena,
                               struct value *value_io);
    /* pg_relation_size() and its like. */
    enum status (*relation_size)(struct sql_context *cx, uint32_t oid, enum size_part part,
                                 int64_t *bytes_out, bool *found_out);
    enum status (*database_size)(struct sql_context *cx, const char *name, uint32_t id,
                                 int64_t *bytes_out,
                                 bool *found_out); /* by `name` unless it is NULL */
    /* By its name, or with `name` NULL by `oid`. */
    enum status (*tablespace_size)(struct sql_context *cx, const char *name, uint32_t oid,
                                   int64_t *bytes_out, bool *found_out);
    /* pg_tablespace_location(); without the hook: "", where the built-in ones lie. */
    enum status (*tablespace_location)(struct sql_context *cx, uint32_t oid, struct buf *out,
                                       bool *found_out);
};
