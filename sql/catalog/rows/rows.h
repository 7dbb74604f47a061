/* rows.h: reads and changes the rows of the catalog tables.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "base/wait.h"
#include "sql/catalog/cache/kept.h"
#include "sql/catalog/catalog.h"
#include "sql/catalog/columns.h"

struct database;
struct new_column;
struct new_index;
struct temporary_copy;

#define CATALOG_COLUMNS_MAX 40u

static inline struct object_id
catalog__id_at(const struct buf *ids, size_t no)
{
    struct object_id id;
    memcpy(&id, ids->data + no * sizeof(id), sizeof(id));
    return id;
}

/* What a scan has given so far, for the reads of a plan or a load (cache/reads.h). */
struct scan_note {
    struct catalog_reads *reads; /* NULL: it is not noted */
    uint32_t index;
    struct buf key;
    uint16_t slot;       /* of the key: reads.h */
    uint32_t step_count; /* one for each row, and one for the end */
    uint64_t stamp;      /* of the rows */
};

/* A scan takes its rows from the generation, or collects them for it (kept_rows.h). */
struct scan_keeping {
    const struct row_view *next; /* NULL: it reads the index */
    size_t left_count;
    struct catalog *keeper; /* NULL: it collects nothing */
    struct kept_key key;
    struct buf rows, tuples;
};

/* Rows of the session's copy come after the others. */
struct catalog_scan {
    const struct table_def *table;
    struct index_scan *index, *copy_index;
    struct table_scan *heap, *copy_heap;
    struct index_scan **spare; /* where `index` is kept for the next look-up; or NULL */
    unsigned column_count;     /* of `values`; a caller that needs only the first lowers it */
    bool in_copy;
    struct scan_note note;
    struct scan_keeping kept;
    struct row_view rows[64];
    unsigned row_count, next_row;
    struct row_id row; /* of the values below; ROW_OF_COPY: the session's */
    struct value values[CATALOG_COLUMNS_MAX]; /* borrowed until the next step */
};

#define ROW_OF_COPY ((uint64_t)1 << 63)

/* Values of a row being made: all NULL or zero by type at first. */
struct catalog_row {
    const struct table_def *table;
    struct value values[CATALOG_COLUMNS_MAX];
};

/* Appends the tuple of a row of that database. */
void catalog__encode_values(const struct table_def *table, const struct value *values,
                            uint32_t database, struct buf *out);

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
        struct whole_work work; /* the reader of arrays gives up at a cancel */
        whole_work_begin(&work);
        enum status status =
            value_from_text(type, -1, slice_from_text(text), arena, &value, NULL);
        whole_work_end(&work);
        ASSERT(status == STATUS_OK);
    }
    return value;
}

/* Finds one row by a key, lets `edit` change its values, writes it back (change.c). */
typedef void (*catalog_edit_fn)(struct value *values, const void *arg);

/* Rows of pg_class and pg_attribute. `options`: "{fillfactor=100}" or NULL. */
struct class_row {
    uint32_t id, schema;
    const char *name;
    enum relation_kind kind;
    unsigned column_count;
    const char *options;
};

#define RELKIND_PARTITIONED_TABLE 'p'
#define RELKIND_PARTITIONED_INDEX 'I'

/* Of a row of pg_class. Partitioned tables and indexes count as tables and indexes. A TOAST row
 * counts as an index: it is a part of its table, and has no definition of its own. */
static inline enum relation_kind
catalog__kind_of(const struct value *class_row)
{
    uint8_t kind = class_row[COL_PG_CLASS_RELKIND].b;
    return kind == RELKIND_PARTITIONED_TABLE ? RELATION_TABLE
           : kind == RELKIND_PARTITIONED_INDEX || kind == RELATION_TOAST
               ? RELATION_INDEX
               : (enum relation_kind)kind;
}

static inline bool
catalog__is_partitioned(const struct value *class_row)
{
    uint8_t kind = class_row[COL_PG_CLASS_RELKIND].b;
    return kind == RELKIND_PARTITIONED_TABLE || kind == RELKIND_PARTITIONED_INDEX;
}

/* Of a row of pg_class: has storage a table or a sequence with its id? */
static inline bool
catalog__has_storage(const struct value *class_row)
{
    enum relation_kind kind = catalog__kind_of(class_row);
    return kind == RELATION_TABLE || kind == RELATION_MATERIALIZED || kind == RELATION_SEQUENCE;
}

/* ---- database.c ---- */
/* `acl` may be NULL. */
MUST_CHECK enum status catalog__add_database_row(struct sql_context *cx,
                                                 const struct database *database,
                                                 const char *acl);
/* Has catalog__add_templates() run? */
MUST_CHECK enum status catalog__has_databases(struct sql_context *cx, bool *has_out);

/* ---- upgrade.c ---- */
/* Adds the missing rows of pg_constraint about these indexes, and counts them. */
MUST_CHECK enum status catalog__describe_keys(struct sql_context *cx, unsigned *changed_io);
/* 0A000 for `what` until the `finalize` of `release` has made the catalog table. */
MUST_CHECK enum status catalog__require_table(struct sql_context *cx, uint32_t table,
                                              uint32_t release, const char *what);
/* What storage keeps of it, with its indexes; a view has nothing there. */
MUST_CHECK enum status catalog__create_builtin(struct sql_context *cx,
                                               const struct table_def *table);
/* Its rows of pg_class, pg_attribute and pg_index. */
MUST_CHECK enum status catalog__describe_builtin(struct sql_context *cx,
                                                 const struct table_def *table);

/* ---- rows.c ---- */
MUST_CHECK enum status catalog__scan(struct sql_context *cx, uint32_t index_id,
                                     const struct value *keys, unsigned key_count,
                                     struct catalog_scan *scan_out);
/* All rows of a table. */
MUST_CHECK enum status catalog__scan_all(struct sql_context *cx, uint32_t table_id,
                                         struct catalog_scan *scan_out);
MUST_CHECK enum status catalog__scan_next(struct sql_context *cx, struct catalog_scan *scan,
                                          bool *found_out);
void catalog__scan_close(struct catalog_scan *scan);
/* Of the row at hand, in a table that has databases: its database, or DATABASE_ALL. */
uint32_t catalog__scan_database(const struct catalog_scan *scan);
/* The values of the row at hand, in cx->arena. */
struct value *catalog__scan_copy(struct sql_context *cx, const struct catalog_scan *scan);
/* The first row that the key finds, in cx->arena; NULL: none. */
MUST_CHECK enum status catalog__read_row(struct sql_context *cx, uint32_t index_id,
                                         const struct value *keys, unsigned key_count,
                                         struct value **row_out);
/* A newer catalog table is missing until a primary of this version has added it. */
MUST_CHECK enum status catalog__has_table(struct sql_context *cx, uint32_t table_id,
                                          bool *has_out);
MUST_CHECK enum status catalog__insert(struct sql_context *cx, uint32_t table_id,
                                       const struct value *values);
/* Waits for the transactions that are writing a row of a user's object with this key of a
 * unique index. The table's first column is the object's id. */
MUST_CHECK enum status catalog__await_key(struct sql_context *cx, uint32_t index_id,
                                          const struct value *keys);
/* catalog__insert() without locks on the objects that the row names. */
MUST_CHECK enum status catalog__insert_unheld(struct sql_context *cx,
                                              const struct table_def *table,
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
void catalog__row_init(const struct catalogs *catalogs, struct catalog_row *row,
                       uint32_t table_id);

/* ---- change.c ---- */
MUST_CHECK enum status catalog__edit_row(struct sql_context *cx, uint32_t index_id,
                                         const struct value *keys, unsigned key_count,
                                         catalog_edit_fn edit, const void *arg);
/* Later commands of the transaction see the change, and definitions are read anew. */
MUST_CHECK enum status catalog__finish_change(struct sql_context *cx);
MUST_CHECK enum status catalog__add_class_row(struct sql_context *cx,
                                              const struct class_row *class_row);
MUST_CHECK enum status catalog__add_attribute_row(struct sql_context *cx, uint32_t relation,
                                                  unsigned no, const struct new_column *column);
/* An entry of pg_index.indoption. Above PostgreSQL's flags it has the attribute number of a key
 * in index_def.cast_keys, whose entry of indkey is 0. */
enum { INDEX_OPTION_DESCENDING = 1, INDEX_OPTION_NULLS_FIRST = 2, INDEX_OPTION_ATTRIBUTE = 4 };
/* Sets indkey and indoption among the values of a row. */
void catalog__fill_index_keys(struct arena *arena, const struct index_def *index,
                              struct value *values);
MUST_CHECK enum status catalog__add_index_row(struct sql_context *cx,
                                              const struct table_def *table,
                                              const struct index_definition *definition,
                                              const struct new_index *index);
/* With its columns and what it depends on. */
MUST_CHECK enum status catalog__delete_relation_rows(struct sql_context *cx, uint32_t id);
/* What a column's row says of its type. */
void catalog__fill_type(struct value *values, const struct new_column *column);
/* Those of one column; 0: of the whole table. */
MUST_CHECK enum status catalog__drop_owned_sequences(struct sql_context *cx,
                                                     struct object_id table,
                                                     unsigned attribute_no);

/* ---- alter.c ---- */
/* The same for one column of the row, and finishes the change. */
MUST_CHECK enum status catalog__set_field(struct sql_context *cx, uint32_t index_id,
                                          const struct value *keys, unsigned key_count,
                                          unsigned column_no, struct value value);
/* table_definition.storage_flags for pg_attribute.attstorage. The mode of the type has none. */
uint8_t catalog__storage_flags(const struct type *type, char storage);

/* ---- bootstrap.c ---- */
MUST_CHECK enum status catalog__add_predefined_roles(struct sql_context *cx,
                                                     unsigned *changed_io);

/* Gives template0 and template1 their schemas. The catalog tables have room for marks. */
MUST_CHECK enum status catalog__add_templates(struct sql_context *cx);

/* ---- temporary.c ---- */
const struct temporary_copy *temporary__find(const struct sql_context *cx,
                                             struct object_id table);
MUST_CHECK enum status temporary__make(struct sql_context *cx, const struct table_def *table,
                                       const struct temporary_copy **copy_out);
/* The txn_writer() of the first row that has the oid as its first key. 0: there is no row, or
 * it was written before the upgrade to 0.6.1 was finalized. */
MUST_CHECK enum status catalog__row_writer(struct sql_context *cx, uint32_t index_id,
                                           uint32_t oid, uint32_t *writer_out);
/* A number for a new relation, and for what belongs to one: an index, a constraint. */
MUST_CHECK enum status catalog__relation_id(struct sql_context *cx, uint32_t schema,
                                            struct object_id *id_out);
/* The same for a new type, or a relation with a row type. It takes the place and the number of
 * a shell that has its name. */
MUST_CHECK enum status catalog__type_id(struct sql_context *cx, uint32_t schema,
                                        const char *name, struct object_id *id_out);
MUST_CHECK enum status catalog__part_id(struct sql_context *cx, struct object_id relation,
                                        struct object_id *id_out);

/* ---- added_column.c ---- */
/* `values`: a row of pg_attribute. */
void catalog__write_missing(struct arena *arena, struct slice missing, struct value *values);
struct slice catalog__read_missing(struct arena *arena, const struct value *values);
/* Makes definition->missing of the table's columns. Column `no` (from 0) has `missing` instead;
 * it may be a new one, or none of the definition's. */
void catalog__encode_missing(struct arena *arena, const struct table_def *table, unsigned no,
                             struct slice missing, struct table_definition *definition);
