/* object_rows.h: loads, stores and drops the catalog rows of constraints, types, views,
 * comments and dependencies.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "sql/catalog/catalog.h"
#include "sql/func/user_function.h"

struct cached_table;
struct view_rows;

/* An object needs a relation, or a column of it. */
struct dependency {
    uint32_t class_id, object;
    struct object_id relation;
    unsigned attribute_no; /* 0: the whole relation */
    char type;             /* 'a': it goes with it; 'n': it holds it */
    int32_t object_no;     /* objsubid */
};

/* ---- type.c ---- */
/* A type that a definition names; 42704 if it is not there. */
MUST_CHECK enum status catalog__named_type(struct sql_context *cx, uint32_t oid,
                                           const struct type **type_out);

/* ---- functions.c ---- */
/* `row` is of rustydb_function. */
enum body_form catalog__body_form(const struct value *row);

/* ---- depend.c ---- */
MUST_CHECK enum status catalog__add_dependency(struct sql_context *cx,
                                               const struct dependency *d);
/* Appends the ids in column `column_no` of the rows that the key finds; with `class_id`, only
 * of those of pg_depend that are about such an object. */
MUST_CHECK enum status catalog__collect_ids(struct sql_context *cx, uint32_t index_id,
                                            struct object_id key, unsigned column_no,
                                            uint32_t class_id, struct buf *ids);

/* ---- inheritance.c ---- */
MUST_CHECK enum status catalog__load_inheritance(struct sql_context *cx,
                                                 struct cached_table *table);

/* ---- constraint.c ---- */
/* By an index with its first `key_count` columns equal to `keys`. */
/* CHECKs of a table, or (`table` 0) of a domain. */
MUST_CHECK enum status catalog__load_checks(struct sql_context *cx, struct table_def *def);
MUST_CHECK enum status catalog__move_domain_constraints(struct sql_context *cx, uint32_t domain,
                                                        uint32_t schema);
MUST_CHECK enum status catalog__drop_domain_constraints(struct sql_context *cx,
                                                        uint32_t domain);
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

/* The row of pg_constraint that a constraint trigger has; 23505 if its name is taken. */
MUST_CHECK enum status catalog__add_trigger_constraint(struct sql_context *cx,
                                                       const struct trigger_def *trigger,
                                                       struct object_id *id_out);
MUST_CHECK enum status catalog__delete_constraint(struct sql_context *cx, struct object_id id);
/* Sets pg_class.relhastriggers, without which psql looks for no triggers and foreign keys.
 * It writes the row even if that is set, which gives the triggers of keys a new xmin. */
MUST_CHECK enum status catalog__mark_triggers(struct sql_context *cx, struct object_id table);

/* ---- rule.c, text/rule_text.c ---- */
MUST_CHECK enum status catalog__load_rules(struct sql_context *cx, struct cached_table *table);
/* A rule without an id gets one. `needs` NULL: its rows of pg_depend are there already. */
MUST_CHECK enum status catalog__add_rule_rows(struct sql_context *cx,
                                              const struct rule_def *rule,
                                              const struct buf *needs);
MUST_CHECK enum status catalog__rule_text(struct sql_context *cx, uint32_t oid, bool pretty,
                                          struct buf *out, bool *found_out);

/* ---- trigger.c, text/trigger_text.c ---- */
/* The relation of a trigger or a rule. A pretty text has its schema only if that is needed. */
MUST_CHECK enum status catalog__append_owning_table(struct sql_context *cx,
                                                    const struct table_def *table, bool pretty,
                                                    struct buf *out);
MUST_CHECK enum status catalog__load_triggers(struct sql_context *cx,
                                              struct cached_table *table);
/* A hook of sql/func/func_catalog.h. */
MUST_CHECK enum status catalog__trigger_text(struct sql_context *cx, uint32_t oid, bool pretty,
                                             struct buf *out, bool *found_out);

/* ---- domain.c ---- */
/* What is stored as the default of a domain over `base`. default_sql NULL: none. */
struct value catalog__domain_default(const struct type *base, const char *default_sql);

/* ---- statistics.c ---- */
/* Of a table or, with two keys, of a column; also those from after the snapshot. */
MUST_CHECK enum status catalog__delete_statistics(struct sql_context *cx,
                                                  const struct value *keys, unsigned key_count);
MUST_CHECK enum status catalog__load_statistics(struct sql_context *cx,
                                                struct cached_table *table);

/* ---- tablespaces.c ---- */
/* Writes pg_class alone: for a new relation that storage has made in that tablespace. */
MUST_CHECK enum status catalog__note_tablespace(struct sql_context *cx,
                                                struct object_id relation, uint32_t tablespace);
/* Hooks of sql/func/func_catalog.h. */
MUST_CHECK enum status catalog__tablespace_size(struct sql_context *cx, const char *name,
                                                uint32_t id, int64_t *bytes_out,
                                                bool *found_out);
MUST_CHECK enum status catalog__tablespace_location(struct sql_context *cx, uint32_t id,
                                                    struct buf *out, bool *found_out);

/* ---- comment.c ---- */
/* Those of one object, or with NULL of all. */
MUST_CHECK enum status catalog__add_comment_rows(struct sql_context *cx, bool of_shared,
                                                 const struct value *object,
                                                 struct view_rows *rows);
MUST_CHECK enum status catalog__drop_comments(struct sql_context *cx, uint32_t object);
/* For an id that an object of another class may have, too. */
MUST_CHECK enum status catalog__drop_class_comment(struct sql_context *cx, uint32_t class_id,
                                                   uint32_t object);
MUST_CHECK enum status catalog__drop_large_comment(struct sql_context *cx, uint32_t object);
/* Writes the row with the first comment of the schema `public`. */
MUST_CHECK enum status catalog__add_public_comment(struct sql_context *cx);
/* Release 0.6.0 has no such row, so that comment is implied until finalize writes it. */
MUST_CHECK enum status catalog__implies_public_comment(struct sql_context *cx,
                                                       bool *implies_out);

/* ---- view.c ---- */
/* Records what a rule or policy reads. `needs`: struct column_need. */
MUST_CHECK enum status catalog__add_needs(struct sql_context *cx, uint32_t class_id,
                                          uint32_t object, const struct buf *needs);
/* Appends the sorted ids of the rules or policies that read it; an id may repeat. */
MUST_CHECK enum status catalog__readers_of(struct sql_context *cx, uint32_t class_id,
                                           struct object_id relation, unsigned attribute_no,
                                           struct buf *rules);
MUST_CHECK enum status catalog__load_view(struct sql_context *cx, struct cached_table *table);
MUST_CHECK enum status catalog__drop_view(struct sql_context *cx, struct object_id view);

/* ---- row_type.c ---- */
bool catalog__has_row_type(uint32_t id, enum relation_kind kind);
/* Or its array type. NULL: the oid is not that of a system relation. */
const struct type *catalog__system_row_type(struct sql_context *cx, uint32_t oid);
MUST_CHECK enum status catalog__row_type_by_oid(struct sql_context *cx, uint32_t oid,
                                                const struct type **type_out);
/* For pg_type: passing objects without fields. Of the relations that the key finds in an index
 * of pg_class, or with `index` 0 of all. */
MUST_CHECK enum status catalog__each_row_type(
    struct sql_context *cx, uint32_t index, const struct value *key,
    enum status (*visit)(void *arg, const struct type *type, uint32_t schema), void *arg);
/* Locks the types of a column of `relation`; 42P16 if one of them is its own row type. */
MUST_CHECK enum status catalog__hold_column_type(struct sql_context *cx, uint32_t relation,
                                                 const struct type *type);
/* 0A000 if stored values of the type may hold dropped fields, which would get into index
 * keys. */
MUST_CHECK enum status catalog__check_key_type(struct sql_context *cx, const struct type *type);
