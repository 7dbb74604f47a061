/* dependents.h: what depends on something that is to be dropped: defaults of columns,
 * foreign keys, views.
 *
 * Promises: without CASCADE the drop is refused (2BP01) and all are named; with it they go
 *           first, and the client is told. 40001 if others change a type that is to go, or the
 *           table of a column, default or constraint, before it is locked.
 * Owns:     lies in the statement's arena.
 * Thread:   the session's.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "sql/catalog/objects/functions.h"
#include "sql/define/define.h"

struct dependent {
    const char *text;       /* "constraint c_fkey on table c" */
    const char *needs;      /* "table p" */
    struct object_id table; /* whose default or constraint it is */
    unsigned attribute_no;  /* of a default; 0: a constraint */
    const char *constraint;
    bool is_of_domain;        /* `table` is a domain, and this is its constraint */
    bool is_relation;         /* `table` itself */
    const char *column;       /* a column; else NULL */
    uint32_t type;            /* else 0 */
    uint32_t function;        /* else 0 */
    uint32_t foreign;         /* a wrapper, server or user mapping; else 0 */
    uint32_t extension;       /* else 0 */
    uint32_t event_trigger;   /* else 0 */
    uint32_t collation;       /* else 0 */
    uint32_t schema;          /* else 0 */
    struct object_id policy;  /* else 0 */
    struct object_id trigger; /* else 0 */
    struct object_id rule;    /* else 0 */
    struct object_id index;   /* else 0 */
};

struct dependents {
    struct sql_session *session;
    bool cascade;
    const struct drop_list *named; /* these need no CASCADE and no message; or NULL */
    const char *hint;              /* of the refusal; NULL: it names CASCADE */
    struct csn since;     /* of the snapshot with which the search began; 0: it has not */
    unsigned going_count; /* relations that are dropped: what is theirs goes with them */
    struct object_id *going;
    const struct going_tree *trees; /* of the partitioned tables that are dropped */
    uint32_t dropped;               /* the type or function that is; else 0 */
    uint32_t schema;                /* that is dropped; else 0 */
    const char *schema_text;        /* "schema s", which its members have as `needs` */
    const struct automatic_object *automatic; /* see dependents__is_automatic() */
    unsigned count, capacity;
    struct dependent *items;
};

/* 2BP01 for a type that goes only with `whole`, or with the `kind` of relation that has it. */
MUST_CHECK enum status dependents__refuse_part(struct sql_context *cx, const struct type *part,
                                               const char *kind, const struct type *whole);
/* Appends to the list, whatever else is dropped. */
void dependents__push(struct dependents *d, const struct dependent *dependent);
/* Appends to the list, unless its table is dropped. */
void dependents__add(struct dependents *d, const struct dependent *dependent);
/* Take an index or a constraint out of the list, because the statement drops it anyway. */
void dependents__forget_index(struct dependents *d, struct object_id index);
void dependents__forget_constraint(struct dependents *d, const struct constraint_def *own);
void dependents__turn_around(struct dependent *items, unsigned count);
/* As messages show it: with its schema if that is not in the search path. */
const char *dependents__name(struct sql_context *cx, const struct table_def *table);
MUST_CHECK enum status dependents__add_relation(struct dependents *d,
                                                const struct table_def *table);
/* The tables that inherit from it, which are locked for CASCADE, and what needs them. */
MUST_CHECK enum status dependents__add_children(struct dependents *d,
                                                const struct table_def *table);
/* Is the relation dropped, or in the list? */
bool dependents__has_relation(const struct dependents *d, struct object_id relation);
/* Views that read one of them, views over these, and what needs their row types, indexes or
 * sequences. */
MUST_CHECK enum status dependents__add_views(struct dependents *d,
                                             const struct table_def *const *relations,
                                             unsigned count);
/* Foreign keys that refer to the key of a unique index; views that group by a primary key. */
MUST_CHECK enum status dependents__add_index(struct dependents *d,
                                             const struct table_def *table,
                                             const struct index_def *index);
/* Constraints of partitions whose indexes are attached to an index that is no constraint's. */
MUST_CHECK enum status dependents__add_attached_keys(struct dependents *d,
                                                     const struct table_def *table,
                                                     const struct index_def *index);
/* What is the partitions' own is not named: they go, too, or lose the same next. */
MUST_CHECK enum status dependents__spare_partitions(struct dependents *d,
                                                    const struct table_def *table);
/* Foreign keys that refer to a column (from 0), defaults that need a sequence of its. */
MUST_CHECK enum status dependents__add_column(struct dependents *d,
                                              const struct table_def *table, unsigned no);
/* Columns of the type, domains made of it, what names it: defaults, CHECKs, indexes, views. */
MUST_CHECK enum status dependents__add_type(struct dependents *d, const struct type *type);
const char *dependents__column_name(struct sql_context *cx, const struct table_def *table,
                                    unsigned no);
/* "index i", or "constraint c on table t" if it is a constraint's */
const char *dependents__index_name(struct sql_context *cx, const struct table_def *table,
                                   const struct index_def *index);
const char *dependents__type_name(struct sql_context *cx, const struct type *type);
/* A locked relation of a schema that is dropped; `needs`: "schema s". */
MUST_CHECK enum status dependents__add_member(struct dependents *d,
                                              const struct table_def *table, const char *needs);
/* The id of an object that goes as a whole; 0 for a part of a relation or domain. */
uint32_t dependents__id(const struct dependent *one);
/* What needs a locked object of the list that goes as a whole. */
MUST_CHECK enum status dependents__add_users(struct dependents *d, struct dependent one);
/* Locks a function, and adds the aggregates, operators and stored expressions that call it. */
MUST_CHECK enum status dependents__add_callers(struct dependents *d, uint32_t function,
                                               const char *needs);
/* A routine that goes, too, or the extension that has it, and what needs that in turn. */
MUST_CHECK enum status dependents__add_routine(struct dependents *d,
                                               const struct user_function *routine,
                                               const char *needs);
/* Routines whose bodies need the relation, or (`attribute_no` not 0) that column. */
MUST_CHECK enum status dependents__add_routines_over(struct dependents *d,
                                                     struct object_id relation,
                                                     unsigned attribute_no, const char *needs);
/* Locks an extension, and adds what needs one of its members. */
MUST_CHECK enum status dependents__add_member_users(struct dependents *d, uint32_t extension);
/* Was it added to an extension that goes, or does it DEPEND ON one? It then needs no CASCADE,
 * and no message names it. */
bool dependents__is_automatic(const struct dependents *d, const struct dependent *one);
/* Is the object a member of an extension that goes? */
MUST_CHECK enum status dependents__has_member(const struct dependents *d, uint32_t id,
                                              bool *has_out);
/* The servers of a wrapper, or the user mappings and foreign tables of a server. */
MUST_CHECK enum status dependents__add_foreign_children(struct dependents *d, uint32_t parent,
                                                        const char *needs);
/* The extension that has this member. */
MUST_CHECK enum status dependents__add_extension_with(struct dependents *d, uint32_t member,
                                                      const char *needs);
/* The same for a relation that goes with its column or its partitioned table. */
MUST_CHECK enum status dependents__add_extension_with_part(struct dependents *d,
                                                           const struct table_def *relation);
/* The extensions that have an object of the list. */
MUST_CHECK enum status dependents__add_extensions(struct dependents *d);
/* The extensions of a schema that is dropped. */
MUST_CHECK enum status dependents__add_extensions_of(struct dependents *d, uint32_t schema,
                                                     const char *needs);
/* 2BP01 if the object is a member of an extension that is not in the list. */
MUST_CHECK enum status dependents__refuse_member(const struct dependents *d, uint32_t id,
                                                 const char *name);
/* "policy p on table t" */
MUST_CHECK enum status dependents__policy_name(struct sql_context *cx,
                                               const struct policy_def *policy,
                                               const char **name_out);
/* "trigger g on table t" */
MUST_CHECK enum status dependents__trigger_name(struct sql_context *cx,
                                                const struct trigger_def *trigger,
                                                const char **name_out);
MUST_CHECK enum status dependents__add_trigger(struct dependents *d,
                                               const struct trigger_def *trigger,
                                               const char *needs);
/* Triggers that name the column, or (`attribute_no` 0) another relation than their own. */
MUST_CHECK enum status dependents__add_triggers_over(struct dependents *d,
                                                     struct object_id relation,
                                                     unsigned attribute_no, const char *needs);
/* Triggers of the table whose function or WHEN, as stored text, has one of the mentions. */
MUST_CHECK enum status dependents__add_triggers_naming(struct dependents *d,
                                                       const struct table_def *table,
                                                       const char *const mentions[2],
                                                       const char *needs);
MUST_CHECK enum status dependents__add_event_triggers(struct dependents *d, uint32_t function,
                                                      const char *needs);
/* "cast from mood to integer" */
const char *dependents__cast_name(struct sql_context *cx, const struct user_function *cast);
/* "function f(integer)" */
MUST_CHECK enum status dependents__function_name(struct sql_context *cx,
                                                 const struct user_function *function,
                                                 const char **name_out);
/* What names the relation in a constant. */
MUST_CHECK enum status dependents__add_constant_users(struct dependents *d, uint32_t id,
                                                      const char *needs);
/* Columns, keys and types that have the collation, and the definitions that name it. */
MUST_CHECK enum status dependents__add_collation_users(struct dependents *d, uint32_t collation,
                                                       const char *needs);
/* The types, functions and collations of a schema that is dropped; `needs`: "schema s". */
MUST_CHECK enum status dependents__add_types_of(struct dependents *d, uint32_t schema,
                                                const char *needs);
/* A list of those that a message names, in its order. */
MUST_CHECK enum status dependents__shown(const struct dependents *d,
                                         struct dependents *shown_out);
/* `what` is dropped: "table p"; NULL: several things. */
MUST_CHECK enum status dependents__release(struct dependents *d, const char *what,
                                           struct sql_sink *sink);
/* Drops the relations, types, functions, extensions and foreign objects of the list, which are
 * locked. They may depend on each other. */
MUST_CHECK enum status dependents__drop_together(struct dependents *d,
                                                 const struct securable_list *list,
                                                 struct sql_sink *sink);

/* ---- dependents_rule.c ---- */
/* "rule r on table t" */
MUST_CHECK enum status dependents__rule_name(struct sql_context *cx,
                                             const struct rule_def *rule,
                                             const char **name_out);
/* Adds the rules that name the relation, or that column of it. */
MUST_CHECK enum status dependents__add_rules_over(struct dependents *d,
                                                  struct object_id relation,
                                                  unsigned attribute_no, const char *needs);
/* Adds the rules of the table whose stored texts have one of the `mentions`. */
MUST_CHECK enum status dependents__add_rules_naming(struct dependents *d,
                                                    const struct table_def *table,
                                                    const char *const mentions[2],
                                                    const char *needs);
