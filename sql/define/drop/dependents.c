/* dependents.c: finds the objects that depend on another; see dependents.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/define/drop/dependents.h"
#include "base/thread.h"
#include "sql/bind/relation_kinds.h"
#include "sql/catalog/access/policy.h"
#include "sql/catalog/cache/mentions.h"
#include "sql/catalog/conflicts/outdated.h"
#include "sql/catalog/conflicts/references.h"
#include "sql/catalog/objects/extension.h"
#include "sql/define/common.h"
#include "sql/define/partition/partition.h"
#include "sql/define/table/table.h"
#include "sql/func/base_type.h"
#include "sql/func/value_text.h"
#include "sql/session/session.h"
#include "sql/session/transaction.h"

#include <limits.h>

#define ANY_COLUMN UINT_MAX

const char *
dependents__name(struct sql_context *cx, const struct table_def *table)
{
    struct value id = {.u32 = table->id.v};
    struct buf text = BUF_EMPTY;
    struct diag ignored;
    struct sql_context quiet = *cx;
    diag_clear(&ignored);
    quiet.diag = &ignored;
    const char *name = value_show(&quiet, TYPE_REGCLASS, &id, &text) == STATUS_OK
                           ? arena_strndup(cx->arena, text.data, text.size)
                           : table->name;
    buf_deinit(&text);
    return name;
}

/* To be called before anything is listed, and before a lock takes a newer snapshot. */
static void
note_start(struct dependents *d)
{
    struct sql_session *session = d->session;
    if (d->cascade && d->since.v == 0) {
        d->since = catalog_seen_csn(session_context(session));
        session_hold_snapshot(session, d->since);
    }
}

void
dependents__push(struct dependents *d, const struct dependent *dependent)
{
    note_start(d);
    if (d->count == d->capacity) {
        d->capacity = MAX(2 * d->capacity, 8U);
        struct dependent *grown =
            arena_array(session_context(d->session)->arena, struct dependent, d->capacity);
        d->items = d->count == 0 ? grown : memcpy(grown, d->items, d->count * sizeof(*grown));
    }
    d->items[d->count++] = *dependent;
}

struct going_tree {
    const struct going_tree *next;
    struct partition_tree tree;
};

static bool
is_going(const struct dependents *d, struct object_id table)
{
    bool goes = false;
    for (const struct going_tree *at = d->trees; at != NULL; at = at->next) {
        for (unsigned i = 0; i < at->tree.count; i++) {
            goes |= at->tree.tables[i]->id.v == table.v;
        }
    }
    return goes || dependents__has_relation(d, table);
}

void
dependents__add(struct dependents *d, const struct dependent *dependent)
{
    if (!is_going(d, dependent->table)) {
        dependents__push(d, dependent);
    }
}

/* Does the default of another column need a sequence that this one owns? */
static enum status
is_needed_by_column(struct dependents *d, const struct table_def *table, unsigned column_no,
                    const struct default_user *user, bool *needed_out)
{
    struct object_id owner;
    unsigned attribute_no = 0;
    TRY(catalog_sequence_owner(session_context(d->session), user->relation, &owner,
                               &attribute_no));
    *needed_out = attribute_no == column_no + 1 &&
                  (user->table.v != table->id.v || user->attribute_no != attribute_no);
    return STATUS_OK;
}

/* "view v" */
static const char *
with_kind(struct sql_context *cx, const struct table_def *table)
{
    return arena_printf(cx->arena, "%s %s", relation_words_of(table->kind)->name,
                        dependents__name(cx, table));
}

/* Defaults that need the table or a sequence of its; `column_no` ANY_COLUMN: of any column. */
static enum status
add_defaults(struct dependents *d, const struct table_def *table, unsigned column_no)
{
    struct sql_context *cx = session_context(d->session);
    struct buf found = BUF_EMPTY;
    enum status status = catalog_default_users(cx, table->id, &found);
    size_t count = found.size / sizeof(struct default_user);
    for (size_t i = 0; status == STATUS_OK && i < count; i++) {
        struct default_user user;
        const struct table_def *owner, *relation;
        bool needed = true;
        memcpy(&user, found.data + i * sizeof(user), sizeof(user));
        if (column_no != ANY_COLUMN) {
            status = is_needed_by_column(d, table, column_no, &user, &needed);
        }
        if (status != STATUS_OK || !needed) {
            continue;
        }
        status = catalog_table_by_id(cx, user.table, &owner);
        if (status == STATUS_OK) {
            status = catalog_table_by_id(cx, user.relation, &relation);
        }
        if (status != STATUS_OK) {
            break;
        }
        const char *column = owner->columns[user.attribute_no - 1].name;
        struct dependent one = {
            .text = arena_printf(cx->arena, "default value for column %s of %s", column,
                                 with_kind(cx, owner)),
            .needs = arena_printf(cx->arena, "%s %s",
                                  relation->kind == RELATION_SEQUENCE ? "sequence" : "table",
                                  dependents__name(cx, relation)),
            .table = user.table,
            .attribute_no = user.attribute_no,
        };
        dependents__add(d, &one);
    }
    buf_deinit(&found);
    return status;
}

static enum status
add_reference(struct dependents *d, const struct constraint_def *key, const char *needs)
{
    struct sql_context *cx = session_context(d->session);
    const struct table_def *child;
    TRY(catalog_table_by_id(cx, key->table, &child));
    key = table_declared_key(child, key); /* it cannot lose a single partition */
    struct dependent one = {
        .text = arena_printf(cx->arena, "constraint %s on table %s", key->name,
                             dependents__name(cx, child)),
        .needs = needs,
        .table = key->table,
        .constraint = key->name,
    };
    for (unsigned i = 0; i < d->count; i++) {
        if (d->items[i].table.v == key->table.v && strcmp(d->items[i].text, one.text) == 0) {
            return STATUS_OK;
        }
    }
    dependents__add(d, &one);
    return STATUS_OK;
}

static enum status add_row_users(struct dependents *d, const struct table_def *table,
                                 unsigned column_no, const char *needs);

const char *
dependents__column_name(struct sql_context *cx, const struct table_def *table, unsigned no)
{
    return arena_printf(cx->arena, "column %s of %s%s", table->columns[no].name,
                        table->kind == RELATION_COMPOSITE ? "composite " : "",
                        with_kind(cx, table));
}

void
dependents__turn_around(struct dependent *items, unsigned count)
{
    for (unsigned i = 0; i < count / 2; i++) {
        struct dependent one = items[i];
        items[i] = items[count - 1 - i];
        items[count - 1 - i] = one;
    }
}

bool
dependents__has_relation(const struct dependents *d, struct object_id relation)
{
    bool known = false;
    for (unsigned i = 0; i < d->going_count; i++) {
        known |= d->going[i].v == relation.v;
    }
    for (unsigned i = 0; i < d->count; i++) {
        known |= d->items[i].is_relation && d->items[i].table.v == relation.v;
    }
    return known;
}

enum status
dependents__policy_name(struct sql_context *cx, const struct policy_def *policy,
                        const char **name_out)
{
    const struct table_def *table;
    TRY(catalog_table_by_id(cx, policy->table, &table));
    *name_out = arena_printf(cx->arena, "policy %s on %s", policy->name, with_kind(cx, table));
    return STATUS_OK;
}

static enum status
add_policy(struct dependents *d, const struct policy_def *policy, const char *needs)
{
    struct dependent one = {.needs = needs, .table = policy->table, .policy = policy->id};
    for (unsigned i = 0; i < d->count; i++) {
        if (d->items[i].policy.v == policy->id.v) {
            return STATUS_OK;
        }
    }
    TRY(dependents__policy_name(session_context(d->session), policy, &one.text));
    dependents__add(d, &one);
    return STATUS_OK;
}

/* Locks a view, so that no view can be made over it from now on. During the wait it may have
 * been dropped, or replaced by a query that no longer reads the relation. */
static enum status
lock_view(struct dependents *d, struct object_id view, struct object_id relation,
          unsigned attribute_no, bool *still_reads_out)
{
    struct sql_context *cx = session_context(d->session);
    struct buf views = BUF_EMPTY;
    note_start(d);
    TRY(ddl_lock(d->session, view, TABLE_LOCK_ACCESS_EXCLUSIVE));
    *still_reads_out = store_catalog_csn(cx->store) <= d->since.v;
    enum status status =
        *still_reads_out ? STATUS_OK : catalog_view_users(cx, relation, attribute_no, &views);
    for (size_t at = 0; at < views.size; at += sizeof(view)) {
        *still_reads_out |= get_u32(views.data + at) == view.v;
    }
    buf_deinit(&views);
    return status;
}

/* Policies and views that read a relation or need an index, each after those that read it in
 * turn, the newest first: PostgreSQL's walk, which is shown backwards. */
static enum status
walk_views(struct dependents *d, struct object_id relation, unsigned attribute_no,
           const char *needs)
{
    struct sql_context *cx = session_context(d->session);
    struct buf views = BUF_EMPTY;
    TRY(thread_check_stack(cx->diag));
    TRY(txn_check(cx->txn, cx->diag));
    struct policy_def *policy;
    unsigned first = d->count;
    TRY(catalog_policies_over(cx, relation, attribute_no, &policy));
    for (; policy != NULL; policy = policy->next) {
        TRY(add_policy(d, policy, needs));
    }
    TRY(dependents__add_triggers_over(d, relation, attribute_no, needs));
    TRY(dependents__add_rules_over(d, relation, attribute_no, needs));
    TRY(dependents__add_routines_over(d, relation, attribute_no, needs));
    dependents__turn_around(d->items + first, d->count - first);
    enum status status = catalog_view_users(cx, relation, attribute_no, &views);
    for (size_t i = views.size / sizeof(struct object_id); status == STATUS_OK && i > 0; i--) {
        struct object_id id;
        const struct table_def *view = NULL;
        memcpy(&id, views.data + (i - 1) * sizeof(id), sizeof(id));
        if (dependents__has_relation(d, id)) {
            continue;
        }
        bool reads = true;
        status = d->cascade ? lock_view(d, id, relation, attribute_no, &reads) : STATUS_OK;
        if (!reads) {
            continue;
        }
        if (status == STATUS_OK) {
            status = catalog_table_by_id(cx, id, &view);
        }
        if (status == STATUS_OK) {
            const char *text = with_kind(cx, view);
            status = walk_views(d, id, 0, text);
            if (status == STATUS_OK) {
                status = add_row_users(d, view, ANY_COLUMN, NULL);
            }
            dependents__push(
                d, &(struct dependent){
                       .text = text, .needs = needs, .table = id, .is_relation = true});
        }
    }
    buf_deinit(&views);
    return status;
}

/* `column_no`: only if that column owns the sequence. */
static enum status
add_sequence_users(struct dependents *d, struct object_id id, unsigned column_no)
{
    struct sql_context *cx = session_context(d->session);
    const struct table_def *sequence;
    struct object_id owner;
    unsigned attribute_no;
    TRY(catalog_sequence_owner(cx, id, &owner, &attribute_no));
    if (column_no != ANY_COLUMN && attribute_no != column_no + 1) {
        return STATUS_OK;
    }
    note_start(d);
    TRY(ddl_lock(d->session, id, TABLE_LOCK_ACCESS_EXCLUSIVE));
    TRY(catalog_table_by_id(cx, id, &sequence));
    return dependents__add_views(d, &sequence, 1);
}

/* Views and domains that need a sequence which goes with the table or its column. */
static enum status
add_users_of_owned(struct dependents *d, const struct table_def *table, unsigned column_no)
{
    struct buf ids = BUF_EMPTY;
    struct object_id id;
    enum status status = catalog_owned_sequences(session_context(d->session), table->id, &ids);
    for (size_t at = 0; status == STATUS_OK && at < ids.size; at += sizeof(id)) {
        memcpy(&id, ids.data + at, sizeof(id));
        status = add_sequence_users(d, id, column_no);
    }
    buf_deinit(&ids);
    return status;
}

enum status
dependents__add_views(struct dependents *d, const struct table_def *const *relations,
                      unsigned count)
{
    unsigned first = d->count;
    for (unsigned i = 0; i < count; i++) {
        TRY(walk_views(d, relations[i]->id, 0,
                       with_kind(session_context(d->session), relations[i])));
    }
    dependents__turn_around(d->items + first, d->count - first);
    for (unsigned i = 0; i < count; i++) {
        TRY(dependents__add_extension_with_part(d, relations[i]));
        TRY(add_row_users(d, relations[i], ANY_COLUMN, NULL));
        TRY(dependents__add_constant_users(
            d, relations[i]->id.v, with_kind(session_context(d->session), relations[i])));
        TRY(add_users_of_owned(d, relations[i], ANY_COLUMN));
        for (unsigned k = 0; k < relations[i]->index_count; k++) {
            TRY(dependents__add_index(d, relations[i], &relations[i]->indexes[k]));
        }
    }
    return STATUS_OK;
}

static enum status
add_holders(struct dependents *d, const struct table_def *table)
{
    struct sql_context *cx = session_context(d->session);
    const char *needs = with_kind(cx, table);
    TRY(add_defaults(d, table, ANY_COLUMN));
    for (unsigned i = 0; i < table->reference_count; i++) {
        TRY(add_reference(d, &table->references[i], needs));
    }
    return STATUS_OK;
}

/* Partitions go with their parent without being named, but what needs them is. */
enum status
dependents__add_relation(struct dependents *d, const struct table_def *table)
{
    if (table->partitioning == NULL) {
        TRY(dependents__add_children(d, table));
        return add_holders(d, table);
    }
    struct going_tree *going = arena_new(session_context(d->session)->arena, struct going_tree);
    TRY(catalog_partition_tree(session_context(d->session), table, &going->tree));
    going->next = d->trees;
    d->trees = going;
    for (unsigned i = 0; i < going->tree.count; i++) {
        TRY(ddl__check_idle(d->session, going->tree.tables[i], "DROP TABLE"));
        TRY(add_holders(d, going->tree.tables[i]));
    }
    return dependents__add_views(d, going->tree.tables + 1, going->tree.count - 1);
}

enum status
dependents__spare_partitions(struct dependents *d, const struct table_def *table)
{
    struct going_tree *going = arena_new(session_context(d->session)->arena, struct going_tree);
    TRY(catalog_staying_tree(session_context(d->session), table, &going->tree));
    going->tree.tables++;
    going->tree.count--;
    going->next = d->trees;
    d->trees = going;
    return STATUS_OK;
}

typedef enum status attached_fn(struct dependents *d, const struct table_def *partition,
                                const struct index_def *attached);

static enum status
each_attached(struct dependents *d, const struct table_def *table,
              const struct index_def *index, attached_fn *visit)
{
    for (unsigned i = 0; table->partitioning != NULL && i < table->partitioning->count; i++) {
        const struct table_def *partition;
        TRY(catalog_table_by_id(session_context(d->session),
                                table->partitioning->partitions[i].table, &partition));
        const struct index_def *attached = partition_index(partition, index->id);
        TRY(attached == NULL ? STATUS_OK : visit(d, partition, attached));
    }
    return STATUS_OK;
}

/* attached_fn */
static enum status
add_attached_key(struct dependents *d, const struct table_def *partition,
                 const struct index_def *attached)
{
    struct sql_context *cx = session_context(d->session);
    const char *schema, *parent;
    if (attached->constraint == CONSTRAINT_NONE) {
        return dependents__add_attached_keys(d, partition, attached);
    }
    TRY(catalog_relation_name(cx, attached->parent.v, &schema, &parent));
    dependents__add(d,
                    &(struct dependent){.text = dependents__index_name(cx, partition, attached),
                                        .needs = arena_printf(cx->arena, "index %s", parent),
                                        .table = partition->id,
                                        .index = attached->id});
    return STATUS_OK;
}

enum status
dependents__add_attached_keys(struct dependents *d, const struct table_def *table,
                              const struct index_def *index)
{
    return index->constraint != CONSTRAINT_NONE
               ? STATUS_OK
               : each_attached(d, table, index, add_attached_key);
}

const char *
dependents__index_name(struct sql_context *cx, const struct table_def *table,
                       const struct index_def *index)
{
    return index->constraint == CONSTRAINT_NONE
               ? arena_printf(cx->arena, "index %s", index->name)
               : arena_printf(cx->arena, "constraint %s on table %s", index->constraint_name,
                              dependents__name(cx, table));
}

enum status
dependents__add_index(struct dependents *d, const struct table_def *table,
                      const struct index_def *index)
{
    const char *needs =
        arena_printf(session_context(d->session)->arena, "index %s", index->name);
    TRY(ddl__check_index_idle(d->session, index, "DROP INDEX"));
    for (unsigned i = 0; i < table->reference_count; i++) {
        if (table->references[i].index.v == index->id.v) {
            TRY(add_reference(d, &table->references[i], needs));
        }
    }
    unsigned first = d->count;
    TRY(walk_views(d, index->id, 0,
                   dependents__index_name(session_context(d->session), table, index)));
    dependents__turn_around(d->items + first, d->count - first);
    TRY(dependents__add_constant_users(d, index->id.v, needs));
    return each_attached(d, table, index, dependents__add_index);
}

enum status
dependents__add_column(struct dependents *d, const struct table_def *table, unsigned no)
{
    struct sql_context *cx = session_context(d->session);
    const char *needs = dependents__column_name(cx, table, no);
    TRY(add_row_users(d, table, no, needs));
    TRY(add_defaults(d, table, no));
    unsigned reader = 0;
    for (unsigned from = 0; from < table->column_count; from = reader + 1) {
        TRY(ddl__find_generated(cx, table, no, from, &reader));
        if (reader == table->column_count) {
            break;
        }
        const char *name = table->columns[reader].name;
        dependents__add(d,
                        &(struct dependent){.text = dependents__column_name(cx, table, reader),
                                            .needs = needs,
                                            .table = table->id,
                                            .column = name});
    }
    unsigned first = d->count;
    TRY(walk_views(d, table->id, no + 1, needs));
    dependents__turn_around(d->items + first, d->count - first);
    for (unsigned i = 0; i < table->reference_count; i++) {
        const struct constraint_def *key = &table->references[i];
        for (unsigned k = 0; k < key->column_count; k++) {
            if (key->referenced_columns[k] == no + 1) {
                TRY(add_reference(d, key, needs));
                break;
            }
        }
    }
    return add_users_of_owned(d, table, no);
}

/* ---- types ---- */

/* Definitions name the type by its number (EXPR_TEXT_STORED): so their texts tell. */
struct type_mentions {
    struct dependents *d;
    const struct type *type; /* NULL: only a field is looked for */
    const char *needs;       /* "type mood" */
    const char *numbers[2];  /* of the type and of arrays of it, as they stand in texts */
};

static bool
names_type(const struct type_mentions *names, const char *text)
{
    return text != NULL &&
           (strstr(text, names->numbers[0]) != NULL || strstr(text, names->numbers[1]) != NULL);
}

static bool
routine_names(const struct type_mentions *names, const struct user_function *routine)
{
    struct arena *arena = session_context(names->d->session)->arena;
    return names_type(names, function_stored_body(routine)) ||
           names_type(names, catalog_default_list(arena, routine));
}

static enum status
add_columns_of_type(const struct type_mentions *names, const struct table_def *table)
{
    struct arena *arena = session_context(names->d->session)->arena;
    for (unsigned n = 0; n < 2 * table->column_count; n++) { /* arrays first, as PostgreSQL */
        unsigned i = n % table->column_count;
        const struct column_def *column = &table->columns[i];
        bool is_array = type_named(column->type) != column->type;
        if (is_array != (n < table->column_count)) {
            continue;
        }
        struct dependent one = {.needs = names->needs, .table = table->id};
        if (column->dropped) {
            continue;
        }
        if (type_named(column->type) == names->type ||
            (column->generated && names_type(names, column->default_sql))) {
            one.column = column->name;
            one.needs = is_array && type_named(column->type) == names->type
                            ? arena_printf(arena, "%s[]", names->needs)
                            : names->needs;
            one.text = dependents__column_name(session_context(names->d->session), table, i);
            dependents__add(names->d, &one);
            TRY(type_named(column->type) == names->type
                    ? STATUS_OK
                    : dependents__add_column(names->d, table, i));
        } else if (names_type(names, column->default_sql)) {
            one.attribute_no = i + 1;
            one.text = arena_printf(
                arena, "default value for %s",
                dependents__column_name(session_context(names->d->session), table, i));
            dependents__add(names->d, &one);
        }
    }
    return STATUS_OK;
}

static enum status
add_checks(void *arg, struct sql_context *cx, const struct table_def *table)
{
    const struct type_mentions *names = arg;
    struct dependent one = {.needs = names->needs, .table = table->id};
    for (unsigned i = 0; i < table->constraint_count; i++) {
        if (names_type(names, table->constraints[i].condition)) {
            one.constraint = table->constraints[i].name;
            one.text = arena_printf(cx->arena, "constraint %s on %s", one.constraint,
                                    with_kind(cx, table));
            dependents__add(names->d, &one);
        }
    }
    return STATUS_OK;
}

static enum status
add_indexes(void *arg, struct sql_context *cx, const struct table_def *table)
{
    const struct type_mentions *names = arg;
    for (unsigned i = 0; i < table->index_count; i++) {
        const struct index_def *index = &table->indexes[i];
        if (index->parent.v == 0 && /* else it goes with its parent */
            (names_type(names, index->expressions) || names_type(names, index->condition))) {
            dependents__add(
                names->d,
                &(struct dependent){.text = arena_printf(cx->arena, "index %s", index->name),
                                    .needs = names->needs,
                                    .table = table->id,
                                    .index = index->id});
        }
    }
    return STATUS_OK;
}

/* A partitioned table cannot lose its key: it goes as a whole. */
static enum status
key_needs_type(const struct type_mentions *names, const struct table_def *table,
               bool *needs_out)
{
    const struct partitioning *p = table->partitioning;
    struct index_exprs key;
    TRY(partition__bind_key(session_context(names->d->session), table, &key));
    *needs_out = p != NULL && names_type(names, p->expressions);
    for (unsigned i = 0; p != NULL && i < p->key_count; i++) {
        *needs_out |= type_named(p->keys[i].type) == names->type;
    }
    for (unsigned i = 0; i < key.read_count; i++) {
        *needs_out |= type_named(table->columns[key.reads[i]].type) == names->type;
    }
    return STATUS_OK;
}

/* Locks a relation that goes as a whole, before the search for what depends on it in turn.
 * *table_io becomes its newest definition, or NULL if it was dropped during the wait. */
static enum status
lock_going(struct dependents *d, const struct table_def **table_io)
{
    struct sql_context *cx = session_context(d->session);
    const struct object_id id = (*table_io)->id;
    const char *schema, *name;
    if (!d->cascade) {
        return STATUS_OK;
    }
    note_start(d);
    TRY(ddl_lock(d->session, id, TABLE_LOCK_ACCESS_EXCLUSIVE));
    TRY(catalog_relation_name(cx, id.v, &schema, &name));
    *table_io = NULL;
    if (name == NULL) {
        return STATUS_OK;
    }
    TRY(catalog_refuse_changed(cx, id.v, d->since));
    return catalog_table_by_id(cx, id, table_io);
}

static enum status
add_going_relation(const struct type_mentions *names, const struct table_def *table)
{
    struct dependents *d = names->d;
    TRY(lock_going(d, &table));
    if (table == NULL) {
        return STATUS_OK;
    }
    const struct dependent one = {.text = with_kind(session_context(d->session), table),
                                  .needs = names->needs,
                                  .table = table->id,
                                  .is_relation = true};
    if (table->view_query != NULL) {
        TRY(walk_views(d, table->id, 0, one.text));
        dependents__push(d, &one);
        return add_row_users(d, table, ANY_COLUMN, NULL);
    }
    dependents__push(d, &one);
    TRY(dependents__add_relation(d, table));
    return dependents__add_views(d, &table, 1);
}

static enum status
add_users_of_type(void *arg, struct sql_context *cx, const struct table_def *table)
{
    const struct type_mentions *names = arg;
    TRY(dependents__add_rules_naming(names->d, table, names->numbers, names->needs));
    if (table->view_query != NULL) {
        bool uses = names_type(names, table->view_query);
        for (unsigned i = 0; i < table->column_count; i++) {
            uses |= type_named(table->columns[i].type) == names->type;
        }
        if (dependents__has_relation(names->d, table->id)) {
            return STATUS_OK;
        }
        if (uses) {
            return add_going_relation(names, table);
        }
        TRY(add_columns_of_type(names, table)); /* their defaults */
        return dependents__add_triggers_naming(names->d, table, names->numbers, names->needs);
    }
    bool is_in_key;
    TRY(key_needs_type(names, table, &is_in_key));
    const bool is_typed = names->type != NULL && table->of_type.v == names->type->oid;
    if ((is_in_key || is_typed) && !dependents__has_relation(names->d, table->id)) {
        return add_going_relation(names, table);
    }
    TRY(add_columns_of_type(names, table));
    for (const struct policy_def *policy = table->policies; policy != NULL;
         policy = policy->next) {
        if (names_type(names, policy->conditions[POLICY_USING]) ||
            names_type(names, policy->conditions[POLICY_WITH_CHECK])) {
            TRY(add_policy(names->d, policy, names->needs));
        }
    }
    TRY(dependents__add_triggers_naming(names->d, table, names->numbers, names->needs));
    TRY(add_checks(arg, cx, table));
    return add_indexes(arg, cx, table);
}

/* A type that goes, too, and what depends on it in turn. */
static enum status
add_going_type(struct dependents *d, const struct type *type, const char *needs)
{
    struct sql_context *cx = session_context(d->session);
    struct installed_extension *extension;
    TRY(catalog_extension_of_member(cx, type->oid, &extension));
    if (extension != NULL) {
        return dependents__add_extension_with(d, type->oid, needs);
    }
    if (type->oid == d->dropped) {
        return STATUS_OK;
    }
    for (unsigned i = 0; i < d->count; i++) {
        if (d->items[i].type == type->oid) {
            return STATUS_OK;
        }
    }
    TRY(thread_check_stack(cx->diag));
    note_start(d);
    TRY(ddl_lock_object(d->session, type->oid, TABLE_LOCK_ACCESS_EXCLUSIVE));
    dependents__push(d, &(struct dependent){.text = dependents__type_name(cx, type),
                                            .needs = needs,
                                            .type = type->oid});
    return dependents__add_type(d, type);
}

/* A CHECK that names the type or field goes alone; a default takes its domain with it. */
static enum status
add_domain_expressions(const struct type_mentions *names, const struct type *type)
{
    struct sql_context *cx = session_context(names->d->session);
    const struct table_def *domain;
    TRY(catalog_domain(cx, type, &domain));
    if (names_type(names, domain->columns[0].default_sql)) {
        return add_going_type(names->d, type, names->needs);
    }
    for (unsigned i = 0; i < domain->constraint_count; i++) {
        const char *name = domain->constraints[i].name;
        bool is_going = false;
        if (!names_type(names, domain->constraints[i].condition)) {
            continue;
        }
        TRY(dependents__has_member(names->d, type->oid, &is_going));
        if (!is_going) {
            dependents__add(names->d, &(struct dependent){.text = arena_printf(
                                                              cx->arena, "constraint %s", name),
                                                          .needs = names->needs,
                                                          .table = domain->id,
                                                          .constraint = name,
                                                          .is_of_domain = true});
        }
    }
    return STATUS_OK;
}

static enum status
add_domain_of_type(void *arg, const struct type *type, uint32_t schema)
{
    const struct type_mentions *names = arg;
    UNUSED(schema);
    TRY(txn_check(session_context(names->d->session)->txn,
                  session_context(names->d->session)->diag));
    const struct type *inner =
        type->base == NULL && type->multirange != NULL ? type->element_type : type->base;
    if (inner != NULL && type_named(inner) == names->type) {
        return add_going_type(names->d, type, names->needs);
    }
    return type->base == NULL || type == names->type ? STATUS_OK
                                                     : add_domain_expressions(names, type);
}

/* catalog_each_fn */
static enum status
add_partitioned(void *arg, struct sql_context *cx, const struct table_def *table)
{
    const struct type_mentions *names = arg;
    UNUSED(cx);
    const bool is_in_key =
        table->partitioning != NULL && names_type(names, table->partitioning->expressions);
    return is_in_key && !is_going(names->d, table->id) ? add_going_relation(names, table)
                                                       : STATUS_OK;
}

static enum status
add_constant_users(struct type_mentions *names, const struct buf *ids)
{
    struct sql_context *cx = session_context(names->d->session);
    TRY(catalog_each_table_of(cx, ids, add_partitioned, names));
    TRY(catalog_each_table_of(cx, ids, add_checks, names));
    TRY(catalog_each_table_of(cx, ids, add_indexes, names));
    for (size_t at = 0; at < ids->size; at += sizeof(uint32_t)) {
        const struct type *type;
        uint32_t id;
        memcpy(&id, ids->data + at, sizeof(id));
        TRY(catalog_type_by_oid(cx, id, &type));
        TRY(type != NULL && type->base != NULL ? add_domain_expressions(names, type)
                                               : STATUS_OK);
    }
    return STATUS_OK;
}

enum status
dependents__add_constant_users(struct dependents *d, uint32_t id, const char *needs)
{
    struct sql_context *cx = session_context(d->session);
    const char *text = arena_printf(cx->arena, "'%u'::regclass", id);
    struct type_mentions names = {.d = d, .needs = needs, .numbers = {text, text}};
    TRY(d->cascade ? STATUS_OK : references_check_constants(cx, id, needs));
    struct buf ids = BUF_EMPTY;
    enum status status =
        mentions_find(cx, (struct sought){.ids = {id}, .as_constant = true}, &ids);
    status = status == STATUS_OK ? add_constant_users(&names, &ids) : status;
    buf_deinit(&ids);
    return status;
}

enum status
dependents__function_name(struct sql_context *cx, const struct user_function *function,
                          const char **name_out)
{
    if (function->kind == ROUTINE_CAST) {
        *name_out = dependents__cast_name(cx, function);
        return STATUS_OK;
    }
    struct buf text = BUF_EMPTY;
    buf_append_text(&text, function->kind == ROUTINE_OPERATOR ? "operator " : "function ");
    enum status status = user_function_show(cx, function, true, &text);
    *name_out = arena_strndup(cx->arena, text.data, text.size);
    buf_deinit(&text);
    return status;
}

enum status
dependents__add_callers(struct dependents *d, uint32_t function, const char *needs)
{
    struct sql_context *cx = session_context(d->session);
    const char *call = arena_printf(cx->arena, STORED_FUNCTION_FORMAT, function);
    struct type_mentions names = {.d = d, .needs = needs, .numbers = {call, call}};
    TRY(ddl_lock_object(d->session, function, TABLE_LOCK_ACCESS_EXCLUSIVE));
    struct mention_users users;
    struct user_function *one;
    TRY(mentions_users(cx, (struct sought){.ids = {function}}, &users));
    TRY(mention_users_functions(cx, &users, &one));
    for (; one != NULL; one = one->next) {
        bool calls = user_function_has_part(one, function) ||
                     (one->func.oid != function && routine_names(&names, one));
        TRY(calls ? dependents__add_routine(d, one, needs) : STATUS_OK);
    }
    TRY(catalog_find_functions(cx, &(struct function_search){.oid = function}, &one));
    if (one != NULL && user_function_is_internal(one)) {
        const struct type *served =
            one->func.result->oid == CSTRING_OID ? one->func.args[0] : one->func.result;
        uint32_t used[BASE_FUNCTION_COUNT];
        TRY(catalog_type_functions(cx, served, used));
        TRY(used[BASE_INPUT] == function || used[BASE_OUTPUT] == function
                ? add_going_type(d, served, needs)
                : STATUS_OK);
    }
    TRY(dependents__add_event_triggers(d, function, needs));
    TRY(mention_users_each_type(cx, &users, add_domain_of_type, &names));
    return mention_users_each_table(cx, &users, add_users_of_type, &names);
}

/* The functions that lie in `schema`, or have the type in a parameter, a default or the
 * result. */
static enum status
add_functions(const struct type_mentions *names, const struct mention_users *users,
              uint32_t schema)
{
    struct dependents *d = names->d;
    const struct type *type = names->type;
    struct user_function *one;
    TRY(mention_users_functions(session_context(d->session), users, &one));
    for (; one != NULL; one = one->next) {
        bool goes =
            one->schema == schema || routine_names(names, one) ||
            type_named(one->func.result) == type ||
            (one->kind == ROUTINE_AGGREGATE && type_named(one->steps.state_type) == type) ||
            (one->hints.inverse != 0 && type_named(one->hints.moving.state_type) == type);
        for (unsigned i = 0; i < one->parameter_count; i++) {
            goes |= type_named(one->parameters[i].type) == type;
        }
        TRY(goes ? dependents__add_routine(d, one, names->needs) : STATUS_OK);
    }
    return STATUS_OK;
}

struct schema_types {
    struct dependents *d;
    uint32_t schema;
    const char *needs;
};

static enum status
add_type_of_schema(void *arg, const struct type *type, uint32_t schema)
{
    const struct schema_types *of = arg;
    return schema == of->schema && type_owner(type) == type
               ? add_going_type(of->d, type, of->needs)
               : STATUS_OK;
}

enum status
dependents__add_types_of(struct dependents *d, uint32_t schema, const char *needs)
{
    struct sql_context *cx = session_context(d->session);
    const char *text = arena_printf(cx->arena, "'%u'::regnamespace", schema);
    struct type_mentions names = {.d = d, .needs = needs, .numbers = {text, text}};
    TRY(d->cascade ? STATUS_OK : references_check_constants(cx, schema, needs));
    TRY(dependents__add_extensions_of(d, schema, needs));
    TRY(add_functions(&names, &(struct mention_users){.are_all = true}, schema));
    TRY(catalog_each_type(cx, add_type_of_schema, &(struct schema_types){d, schema, needs}));
    TRY(catalog_each_type(cx, add_domain_of_type, &names));
    return mentions_each_table(cx, (struct sought){.ids = {schema}, .as_constant = true},
                               add_users_of_type, &names);
}

static enum status
add_all_users(struct type_mentions *names, struct sought sought)
{
    struct sql_context *cx = session_context(names->d->session);
    struct mention_users users;
    TRY(mentions_users(cx, sought, &users));
    TRY(add_functions(names, &users, 0));
    TRY(mention_users_each_type(cx, &users, add_domain_of_type, names));
    return mention_users_each_table(cx, &users, add_users_of_type, names);
}

enum status
dependents__add_type(struct dependents *d, const struct type *type)
{
    struct sql_context *cx = session_context(d->session);
    struct type_mentions names = {
        .d = d,
        .type = type,
        .needs = dependents__type_name(cx, type),
        .numbers = {arena_printf(cx->arena, STORED_TYPE_FORMAT, type->oid),
                    arena_printf(cx->arena, STORED_TYPE_FORMAT, type->array_type->oid)},
    };
    if (type->base == NULL && type->multirange != NULL) {
        TRY(dependents__add_type(d, type->multirange));
    }
    return add_all_users(&names, (struct sought){.ids = {type->oid, type->array_type->oid}});
}

/* What uses the row type of a relation, or selects one field of it. */
static enum status
add_row_users(struct dependents *d, const struct table_def *table, unsigned column_no,
              const char *needs)
{
    struct sql_context *cx = session_context(d->session);
    const struct type *type;
    TRY(thread_check_stack(cx->diag));
    TRY(txn_check(cx->txn, cx->diag));
    TRY(catalog_used_row_type(cx, table, &type));
    if (type == NULL || column_no == ANY_COLUMN) {
        return type == NULL ? STATUS_OK : dependents__add_type(d, type);
    }
    const char *field = arena_printf(cx->arena, STORED_FIELD_FORMAT, type->oid, column_no + 1);
    struct type_mentions names = {.d = d, .needs = needs, .numbers = {field, field}};
    return add_all_users(&names, (struct sought){.ids = {type->oid}});
}

enum status
dependents__add_member(struct dependents *d, const struct table_def *table, const char *needs)
{
    struct object_id owner = {0};
    unsigned no = 0;
    bool is_sequence = table->kind == RELATION_SEQUENCE;
    if (is_sequence) {
        TRY(catalog_sequence_owner(session_context(d->session), table->id, &owner, &no));
    }
    if (owner.v != 0) {
        return STATUS_OK; /* it goes with its column */
    }
    struct installed_extension *extension;
    TRY(catalog_extension_of_member(session_context(d->session), table->id.v, &extension));
    if (extension != NULL) {
        return dependents__add_extension_with(d, table->id.v, needs);
    }
    struct dependent one = {
        .text = with_kind(session_context(d->session), table),
        .needs = needs,
        .table = table->id,
        .is_relation = true,
    };
    dependents__push(d, &one);
    TRY(dependents__add_relation(d, table));
    return dependents__add_views(d, &table, 1);
}
