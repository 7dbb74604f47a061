/* generation.h: a generation of cached definitions, and how it is loaded from the rows of the
 * catalog tables.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "base/list.h"
#include "sql/catalog/cache/kept.h"
#include "sql/catalog/objects/rule.h"
#include "sql/catalog/partition/partition.h"
#include "sql/catalog/rows/change.h"

struct catalog_reads;
struct known_fact;
struct known_type;
struct mentions;

#define CATALOG_BUCKETS 512u

/* One definition, with the memory it lies in. */
struct cached_table {
    struct cached_table *next_by_name, *next_by_id;
    struct arena arena;
    uint64_t stamp; /* of the rows that it was loaded from: reads.h */
    /* What its load has read, and a catalog CSN at which a load would give the same stamp.
     * NULL: only a new load can tell, as in a generation that is not shared. */
    const struct catalog_reads *reads;
    _Atomic(uint64_t) alike_csn;
    bool has_dropped_column; /* it is the snapshot's, and shows a column that is gone */
    bool is_nameless;        /* it is the snapshot's, and only its id finds it */
    struct table_def def;
};

/* Have users made objects of some kind? */
enum presence { PRESENCE_UNKNOWN, PRESENCE_NONE, PRESENCE_SOME };

/* One generation of definitions. */
#define CATALOG_FOUND_TABLES 31U
#define CATALOG_FACT_BUCKETS 64U
#define CATALOG_RENEWED_TYPES 13U

struct renewed_type {
    const struct type *old, *now;
};

struct catalog {
    struct catalogs *catalogs;
    _Atomic(unsigned) reference_count;
    uint64_t version;
    struct csn csn;               /* shared ones: the catalog CSN it holds for */
    uint32_t database;            /* shared ones: whose definitions they are */
    struct catalog *next_current; /* guarded by catalogs->mu */
    struct csn ahead_csn;         /* private: see catalogs_ahead(); else 0 */
    uint32_t ahead_command;       /* private: see catalogs_present(); else 0 */
    bool is_private;              /* of one transaction; not in catalogs->current */
    bool is_past;                 /* private: of a named snapshot */
    bool has_changes;             /* private: the transaction has changed definitions */
    bool is_present;              /* private: see catalogs_present() */
    bool has_own_present;         /* the same */
    bool shows_types;             /* the same: catalog_show_types() */
    bool is_heard;                /* the same: catalog_hear() */
    const struct long_default *long_defaults; /* the same; borrowed from the transaction */
    struct catalog *previous; /* private: what the transaction used before it; a reference */
    /* Where a session with temporary objects has all other definitions; a reference. NULL: they
     * are here. */
    struct catalog *shared;
    struct catalog
        *behind; /* of one that is ahead: that of the snapshot; a reference, or NULL */
    _Atomic(enum presence) functions, operators, casts;
    _Atomic(uint32_t) public_schema; /* its id; 0: not looked up yet, or dropped */
    _Atomic(uint32_t) found_tables[CATALOG_FOUND_TABLES]; /* of catalog__has_table(), by id */
    struct kept_pieces kept;
    struct mutex mu;                        /* rank CATALOG; below it: the buckets */
    struct cached_table **by_name, **by_id; /* one allocation; it grows with table_count */
    size_t bucket_count, table_count;
    struct known_fact *facts[CATALOG_FACT_BUCKETS];     /* facts.c */
    struct renewed_type renewed[CATALOG_RENEWED_TYPES]; /* if is_present: known_types.c */
};

/* All of an engine. */
/* known_types.c */
struct known_types {
    struct known_type *buckets[CATALOG_BUCKETS]; /* by oid */
    struct arena arena;
};

struct catalogs {
    struct arena arena; /* built-in definitions; constant after open */
    unsigned builtin_count;
    struct table_def *builtins; /* those of builtin.def, then the host's views */
    unsigned *builtin_buckets;  /* index + 1 by hash of the name; 0 empty; linear probing */
    unsigned *id_buckets;       /* the same by the id */
    unsigned bucket_count;
    catalog_settings_fn settings;
    catalog_settings_fn cursors, prepared_statements;
    catalog_expression_fn show_expression;
    catalog_index_key_fn show_index_key;
    catalog_key_fn show_key;
    catalog_view_fn show_view;
    catalog_rule_fn show_rule;
    catalog_partition_fn show_partition;
    catalog_updatable_fn view_is_updatable;
    _Atomic(uint64_t) next_version;
    _Atomic(size_t) kept_bytes; /* of all generations: kept.c */
    struct mentions *mentions;
    struct mutex mu;         /* rank LEAF; below it: all that follows */
    struct catalog *current; /* a list: one for each database in use, all of one CSN */
    struct known_types types;
    struct list referring; /* struct temporary of sessions; references.c */
};

/* ---- catalogs.c ---- */
/* catalog_touch() after a change of this session's: while it has changed temporary objects
 * alone, other definitions are those of before. */
void catalog__renew(struct sql_context *cx);
/* Loads it if need be. `key` is a schema, or without a `name` the id of the relation. */
MUST_CHECK enum status catalog__find_cached(struct sql_context *cx, uint32_t key,
                                            const char *name, struct cached_table **table_out);
/* The shared generation whose definitions are exactly the catalog rows that the context reads,
 * apart from temporary objects. NULL: there is none, as after a write or a concurrent DDL. */
struct catalog *catalog__settled(const struct sql_context *cx);
/* The definition if that generation has loaded it; else NULL, and the caller reads the rows. */
const struct table_def *catalog__loaded_table(const struct sql_context *cx, uint32_t id);
void catalog__cached_free(struct cached_table *table);
/* The same context with the definitions of the snapshot. They live as long as cx->catalog. */
struct sql_context catalog__behind(const struct sql_context *cx);
/* No lock of a replica holds the primary's definitions back. So there a table that was dropped
 * or reshaped since the snapshot may stay as the snapshot has it. False on the primary, and if
 * the catalog is not ahead. */
bool catalog__keeps_tables(const struct sql_context *cx);
/* Such a table may also keep its name (catalog__keeps_name()), except in READ COMMITTED. */
bool catalog__keeps_names(const struct sql_context *cx);
/* Does the table, as the context has it, show a column that has been dropped since? */
bool catalog__shows_dropped_column(const struct sql_context *cx, uint32_t table);

/* ---- load.c ---- */
/* NULL: there is no such schema. */
MUST_CHECK enum status catalog__find_schema_name(struct sql_context *cx, uint32_t id,
                                                 struct arena *arena, const char **name_out);
/* The same, with "?" for NULL. */
MUST_CHECK enum status catalog__schema_name(struct sql_context *cx, uint32_t id,
                                            struct arena *arena, const char **name_out);
/* NULL in *out: no such relation. The caller frees what it gets with cached_table_free(). */
MUST_CHECK enum status catalog__load_by_name(struct sql_context *cx, uint32_t schema,
                                             const char *name, struct cached_table **out);
MUST_CHECK enum status catalog__load_by_id(struct sql_context *cx, uint32_t id,
                                           struct cached_table **out);

/* ---- names.c ---- */
/* What pg_class says of a relation. Asking loads no definition. */
struct relation_brief {
    bool exists;
    enum relation_kind kind;
    uint32_t owner, disabled_keys;
};
MUST_CHECK enum status catalog__relation_brief(struct sql_context *cx, uint32_t id,
                                               struct relation_brief *brief_out);
/* catalog_schema_id() for looking a name up in the schema: 42501 without USAGE. */
MUST_CHECK enum status catalog__usable_schema(struct sql_context *cx, const char *name,
                                              uint32_t *id_out);

/* ---- known_types.c ---- */
/* The engine's object for a type. Of the names in `of` only `name` is read. `labels`: of an
 * enum, else NULL. */
const struct type *catalog__know_type(const struct sql_context *cx,
                                      const struct type_description *of,
                                      const struct enum_labels *labels);
/* Has a form of the enum had this value, on this node since its start? */
bool catalog__has_known_value(const struct sql_context *cx, uint32_t type, int64_t value);
/* An object in `arena`, to be listed and not compared. */
const struct type *catalog__passing_type(struct arena *arena,
                                         const struct type_description *of);
