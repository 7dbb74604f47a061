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
#include "sql/define/drop/dependents_walk.h"
#include "sql/define/partition/partition.h"
#include "sql/define/table/table.h"
#include "sql/func/base_type.h"
#include "sql/func/value_text.h"
#include "sql/session/session.h"
#include "sql/session/transaction.h"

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
void
dependents__note_start(struct dependents *d)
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
    dependents__note_start(d);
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

bool
dependents__is_going(const struct dependents *d, struct object_id table)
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
    if (!dependents__is_going(d, dependent->table)) {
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
const char *
dependents__with_kind(struct sql_context *cx, const struct table_def *table)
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
                                 dependents__with_kind(cx, owner)),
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

const char *
dependents__column_name(struct sql_context *cx, const struct table_def *table, unsigned no)
{
    return arena_printf(cx->arena, "column %s of %s%s", table->columns[no].name,
                        table->kind == RELATION_COMPOSITE ? "composite " : "",
                        dependents__with_kind(cx, table));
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
    *name_out = arena_printf(cx->arena, "policy %s on %s", policy->name,
                             dependents__with_kind(cx, table));
    return STATUS_OK;
}

enum status
dependents__add_policy(struct dependents *d, const struct policy_def *policy, const char *needs)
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
    dependents__note_start(d);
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
enum status
dependents__walk_views(struct dependents *d, struct object_id relation, unsigned attribute_no,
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
        TRY(dependents__add_policy(d, policy, needs));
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
            const char *text = dependents__with_kind(cx, view);
            status = dependents__walk_views(d, id, 0, text);
            if (status == STATUS_OK) {
                status = dependents__add_row_users(d, view, ANY_COLUMN, NULL);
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
    dependents__note_start(d);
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
        TRY(dependents__walk_views(
            d, relations[i]->id, 0,
            dependents__with_kind(session_context(d->session), relations[i])));
    }
    dependents__turn_around(d->items + first, d->count - first);
    for (unsigned i = 0; i < count; i++) {
        TRY(dependents__add_extension_with_part(d, relations[i]));
        TRY(dependents__add_row_users(d, relations[i], ANY_COLUMN, NULL));
        TRY(dependents__add_constant_users(
            d, relations[i]->id.v,
            dependents__with_kind(session_context(d->session), relations[i])));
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
    const char *needs = dependents__with_kind(cx, table);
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
    TRY(dependents__walk_views(
        d, index->id, 0, dependents__index_name(session_context(d->session), table, index)));
    dependents__turn_around(d->items + first, d->count - first);
    TRY(dependents__add_constant_users(d, index->id.v, needs));
    return each_attached(d, table, index, dependents__add_index);
}

enum status
dependents__add_column(struct dependents *d, const struct table_def *table, unsigned no)
{
    struct sql_context *cx = session_context(d->session);
    const char *needs = dependents__column_name(cx, table, no);
    TRY(dependents__add_row_users(d, table, no, needs));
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
    TRY(dependents__walk_views(d, table->id, no + 1, needs));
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
        .text = dependents__with_kind(session_context(d->session), table),
        .needs = needs,
        .table = table->id,
        .is_relation = true,
    };
    dependents__push(d, &one);
    TRY(dependents__add_relation(d, table));
    return dependents__add_views(d, &table, 1);
}
