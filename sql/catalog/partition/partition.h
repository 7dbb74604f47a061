/* partition.h: partitioned tables: their keys, the bounds of their partitions, and which
 * partition has a key.
 *
 * Picture:  the bounds cut the values of the key into segments, each with one owner or none
 *
 *             RANGE   ..10) [10..20) [20..30) [30..   NULL     bounds 10, 20, 30
 *             LIST    ..  'a'  ..  'b'  ..            NULL     each value, and each gap
 *             HASH    0 1 2 3                                  modulo the greatest modulus
 *
 *           A row goes to the owner of its segment, else to the default partition.
 * Owns:     a struct partitioning is part of its table's definition.
 * Thread:   the searches are pure functions; the others are the session's.
 * See:      docs/adr/0068-partitioning.md, docs/format/catalog.md.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "sql/catalog/catalog.h"
#include "sql/func/key_basis.h"
#include "sql/types/database_encoding.h"
#include "sql/types/zone.h"

#define PARTITION_KEYS_MAX 32
#define PARTITION_MODULUS_MAX 65536
#define PARTITION_NONE (-1)
#define PARTITION_MARKS_SINCE RELEASE_NUMBER(0, 6, 1) /* earlier releases ignore the marks */
#define PARTITION_DETACHING_MARK " detaching"         /* follows the text of the bound */
#define PARTITION_PARTED_MARK " parted" PARTITION_DETACHING_MARK /* in its place */

enum partition_strategy { /* pg_partitioned_table.partstrat */
                          PARTITION_BY_RANGE = 'r',
                          PARTITION_BY_LIST = 'l',
                          PARTITION_BY_HASH = 'h',
};

struct bound_value {
    int infinity; /* -1 MINVALUE, 1 MAXVALUE, 0: `value` counts */
    struct value value;
};

struct partition_bound {
    bool is_default;
    unsigned count;             /* RANGE: the lower bound's, then the upper bound's */
    struct bound_value *values; /* LIST: one may be NULL */
    uint32_t modulus, remainder;
};

struct partition {
    struct object_id table;
    struct partition_bound bound;
    bool is_partitioned; /* it has partitions of its own */
    bool is_detaching;   /* DETACH CONCURRENTLY has begun, and is not finalized */
    bool has_left;       /* the transaction's snapshot shows that, too */
    bool is_parted;      /* see table_is_parted() */
    /* On which the keys of all its rows were computed. Where a query computes them on another
     * basis, the bound says nothing about these rows. */
    struct key_basis basis;
};

struct partitioning {
    enum database_encoding encoding; /* for the hash of a text */
    enum partition_strategy strategy;
    unsigned key_count;
    struct partition_key {
        uint16_t column_no;      /* from 0; COLUMN_COMPUTED: the next one of `expressions` */
        const struct type *type; /* no domain */
        uint32_t collation;      /* is only shown, because all have the same order */
    } keys[PARTITION_KEYS_MAX];
    const char *expressions; /* as sql/bind/stored.h keeps a list; NULL: none */
    unsigned count;
    struct partition *partitions; /* in the order of their bounds; the default one is last */
    int default_no;               /* or PARTITION_NONE */
    unsigned point_count;         /* RANGE, LIST: the bounds, sorted, each once */
    const struct bound_value **points;
    unsigned segment_count; /* RANGE, LIST: the last one is that of keys with a NULL */
    int *owners;            /* by segment: a partition, or PARTITION_NONE */
};

/* ---- partition_search.c ---- */
/* Sorts `partitions`, whose bounds do not overlap, and fills in what follows that field. */
void partitioning_index(struct partitioning *p, struct arena *arena);
/* Two bounds of a range, of `key_count` values each. */
int partition_compare_bounds(const struct partitioning *p, const struct bound_value *a,
                             const struct bound_value *b);
/* The partition for a row with this key, or PARTITION_NONE. */
int partition_find(const struct partitioning *p, const struct value *key);

/* The first `count` - 1 columns of the key equal `values`, and the next one is compared. */
struct key_condition {
    unsigned count;
    struct value values[PARTITION_KEYS_MAX];      /* none is NULL */
    const struct type *types[PARTITION_KEYS_MAX]; /* comparable with the key's */
    char sign;                                    /* '=', '<' or '>' */
    bool inclusive;
    const struct zone *zone; /* the session's */
};
/* Sets the flag of each segment in which a key may meet the condition. */
void partition_mark_segments(const struct partitioning *p,
                             const struct key_condition *condition, bool *segments);
/* The segment of a key of one column that is NULL. */
unsigned partition_null_segment(const struct partitioning *p);

/* ---- partition_hash.c ---- */
bool partition_hash_takes(const struct type *type);
/* PostgreSQL's hash of the key, so that a dump of the partitions loads there. */
uint64_t partition_hash(const struct partitioning *p, const struct value *key);

/* ---- partition.c: reading ---- */
/* Partitions have their parent's columns, but maybe under other numbers. For each column of
 * `from` its number (from 0) in `to`; COLUMN_ABSENT for a dropped one. */
#define COLUMN_ABSENT UINT16_MAX
uint16_t *partition_column_map(const struct table_def *from, const struct table_def *to,
                               struct arena *arena);
/* Which of the parent's partitions is it? PARTITION_NONE: none. */
int partition_no(const struct partitioning *p, struct object_id table);
/* The table, then its partitions and theirs, level by level, in cx->arena. */
struct partition_tree {
    unsigned count;
    const struct table_def **tables;
};
MUST_CHECK enum status catalog_partition_tree(struct sql_context *cx,
                                              const struct table_def *table,
                                              struct partition_tree *tree_out);
/* The same without the partitions that are being detached. */
MUST_CHECK enum status catalog_staying_tree(struct sql_context *cx,
                                            const struct table_def *table,
                                            struct partition_tree *tree_out);
/* Is the table a partition that is being detached? */
bool table_is_detaching(const struct table_def *table);
/* Is it one whose parent has changed its columns or keys since? Then nothing reaches its rows
 * through the parent, and it has its own foreign keys and its bound as a CHECK. */
bool table_is_parted(const struct table_def *table);
/* Does a scan of the parent read the partition? Can a row that is written there reach it? */
bool partition_is_read(const struct sql_context *cx, const struct partition *partition);
bool partition_takes_rows(const struct sql_context *cx, const struct partition *partition);
/* Appends the ids of its own partitions, by age; none for a relation that is gone. */
MUST_CHECK enum status catalog_partitions_of(struct sql_context *cx, struct object_id relation,
                                             struct buf *ids);
/* The index of `partition` that is attached to `parent_index`; NULL: none. */
const struct index_def *partition_index(const struct table_def *partition,
                                        struct object_id parent_index);
/* The constraint of `partition` that stands for a CHECK or foreign key of its parent, or
 * NULL. */
const struct constraint_def *partition_constraint(const struct table_def *partition,
                                                  const struct constraint_def *of_parent);
/* The constraint of `table` that `key` is derived from; else `key` itself. */
const struct constraint_def *table_declared_key(const struct table_def *table,
                                                const struct constraint_def *key);
/* The foreign key that refers to `table` for the same declared key as `key`, or NULL. */
const struct constraint_def *table_reference_of(const struct table_def *table,
                                                const struct constraint_def *key);

/* ---- unchanged.c ---- */
/* Others may attach a partition until a statement has locked the default partition. */
struct newer_bounds {
    const struct partitioning *partitioning; /* NULL: the statement's own are good */
    struct catalog *owner;                   /* a reference, or NULL */
};
/* Replaces *newer_io by the bounds of a partitioned table that are committed now. */
MUST_CHECK enum status catalog_newer_bounds(struct sql_context *cx,
                                            const struct table_def *table,
                                            struct newer_bounds *newer_io);

/* ---- partition_change.c: the caller holds the locks ---- */
/* A new table without indexes becomes a partitioned one. Only the key of `p` is read. */
MUST_CHECK enum status catalog_set_partition_key(struct sql_context *cx, struct object_id table,
                                                 const struct partitioning *p);
MUST_CHECK enum status catalog_attach_partition(struct sql_context *cx,
                                                const struct table_def *parent,
                                                const struct table_def *table,
                                                const struct partition *partition);
/* A new table with the columns of `parent` gets their SET STORAGE and SET COMPRESSION. */
MUST_CHECK enum status catalog_inherit_storage(struct sql_context *cx,
                                               const struct table_def *parent,
                                               const struct table_def *table);
/* The first half of DETACH CONCURRENTLY; needs cluster version PARTITION_MARKS_SINCE. */
MUST_CHECK enum status catalog_begin_detach(struct sql_context *cx,
                                            const struct table_def *table);
/* The name that column `no`, from 0, got when the index was made. */
MUST_CHECK enum status catalog_index_column_name(struct sql_context *cx, struct object_id index,
                                                 unsigned no, const char **name_out);
/* Marks a table that is being detached: see table_is_parted(). */
MUST_CHECK enum status catalog_set_parted(struct sql_context *cx,
                                          const struct table_def *table);
/* Its indexes and constraints become its own. */
MUST_CHECK enum status catalog_detach_partition(struct sql_context *cx,
                                                const struct table_def *table);
/* `parent` NULL: the index or constraint becomes its table's own. */
MUST_CHECK enum status catalog_set_index_parent(struct sql_context *cx,
                                                const struct index_def *index,
                                                const struct index_def *parent);
MUST_CHECK enum status catalog_set_constraint_parent(struct sql_context *cx,
                                                     struct object_id constraint,
                                                     const struct constraint_def *parent);
/* Drops the keys that are derived from a foreign key. */
MUST_CHECK enum status catalog_drop_derived_keys(struct sql_context *cx,
                                                 const struct constraint_def *key);
/* See index_def.lacks_partitions. */
MUST_CHECK enum status catalog_set_index_complete(struct sql_context *cx,
                                                  struct object_id index, bool is_complete);

/* ---- texts, which the binder writes ---- */
enum partition_text {
    PARTITION_TEXT_KEY,        /* RANGE (a) */
    PARTITION_TEXT_BOUND,      /* FOR VALUES FROM (1) TO (10) */
    PARTITION_TEXT_CONSTRAINT, /* ((a IS NOT NULL) AND (a >= 1) AND (a < 10)) */
};
/* Appends nothing if the table has no such text. */
typedef enum status (*catalog_partition_fn)(struct sql_context *cx,
                                            const struct table_def *table,
                                            enum partition_text what, struct buf *out);
void catalogs_set_partitions(struct catalogs *catalogs, catalog_partition_fn show);
