/* unchanged.c: is a definition that a REPEATABLE READ transaction goes by still the newest?
 *
 * Such a transaction reads definitions as a statement begins. What others change since is kept
 * by the rows and indexes there are now, not by what the transaction knows: it would write
 * rows without a new column's NOT NULL or DEFAULT, or look for them in an index that is gone.
 *
 * Two committed states are compared: `then`, when the definition was read, and `now`. So only
 * the changes of others count, whatever the transaction has changed or locked itself.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/thread.h"
#include "sql/catalog/cache/generation.h"
#include "sql/catalog/objects/trigger.h"
#include "sql/catalog/partition/partition.h"
#include "sql/catalog/rows/change.h"
#include "storage/txn/snapshot.h"

static bool
has_index(const struct table_def *table, struct object_id id)
{
    for (unsigned i = 0; i < table->index_count; i++) {
        if (table->indexes[i].id.v == id.v) {
            return true;
        }
    }
    return false;
}

static bool
same_indexes(const struct table_def *a, const struct table_def *b)
{
    bool same = a->index_count == b->index_count;
    for (unsigned i = 0; same && i < a->index_count; i++) {
        same = has_index(b, a->indexes[i].id);
    }
    return same;
}

static bool
same_text(const char *a, const char *b)
{
    return a == NULL || b == NULL ? a == b : strcmp(a, b) == 0;
}

/* Has `seen` all constraints that stand now? One that is gone does no harm. */
static bool
knows_constraints(const struct constraint_def *seen, unsigned seen_count,
                  const struct constraint_def *now, unsigned now_count)
{
    for (unsigned i = 0; i < now_count; i++) {
        unsigned k = 0;
        while (k < seen_count && seen[k].id.v != now[i].id.v) {
            k++;
        }
        if (k == seen_count) {
            return false;
        }
    }
    return true;
}

/* Storage does not enforce a deferrable key that the writer does not know. */
static bool
knows_deferrable_keys(const struct table_def *seen, const struct table_def *now)
{
    for (unsigned i = 0; i < now->index_count; i++) {
        if (now->indexes[i].storage.deferrable && !has_index(seen, now->indexes[i].id)) {
            return false;
        }
    }
    return true;
}

static bool
same_triggers(const struct trigger_def *a, const struct trigger_def *b)
{
    for (; a != NULL && b != NULL; a = a->next, b = b->next) {
        bool same = a->id.v == b->id.v && a->mode == b->mode && a->type == b->type &&
                    a->function == b->function && same_text(a->condition, b->condition) &&
                    a->column_count == b->column_count &&
                    a->argument_count == b->argument_count &&
                    memcmp(a->columns, b->columns, a->column_count * sizeof(*a->columns)) == 0;
        for (unsigned i = 0; same && i < a->argument_count; i++) {
            same = same_text(a->arguments[i], b->arguments[i]);
        }
        for (unsigned side = 0; same && side < TRANSITION_SIDES; side++) {
            same = same_text(a->transitions[side], b->transitions[side]);
        }
        if (!same) {
            return false;
        }
    }
    return a == b;
}

static bool
rules_stand(const struct table_def *seen, const struct table_def *now)
{
    if (seen->column_count != now->column_count || !knows_deferrable_keys(seen, now) ||
        !same_triggers(seen->triggers, now->triggers) ||
        !knows_constraints(seen->constraints, seen->constraint_count, now->constraints,
                           now->constraint_count) ||
        !knows_constraints(seen->references, seen->reference_count, now->references,
                           now->reference_count)) {
        return false;
    }
    for (unsigned i = 0; i < now->column_count; i++) {
        const struct column_def *a = &seen->columns[i], *b = &now->columns[i];
        if (a->not_null != b->not_null || a->dropped != b->dropped ||
            !type_is_relabeled(a->type, b->type) || a->typmod != b->typmod ||
            a->collation != b->collation || !same_text(a->name, b->name) ||
            !same_text(a->default_sql, b->default_sql)) {
            return false;
        }
    }
    return true;
}

/* Of a range or a list. */
static bool
same_bound(const struct partitioning *p, const struct partition_bound *a,
           const struct partition_bound *b)
{
    bool same = a->is_default == b->is_default && a->count == b->count;
    for (unsigned i = 0; same && i < a->count; i++) {
        const struct bound_value *x = &a->values[i], *y = &b->values[i];
        same = x->infinity == y->infinity &&
               (x->infinity != 0 || (x->value.is_null || y->value.is_null
                                         ? x->value.is_null == y->value.is_null
                                         : value_compare(p->keys[i % p->key_count].type,
                                                         &x->value, &y->value) == 0));
    }
    return same;
}

/* A running statement keeps a partition that begins to be detached. */
static bool
same_bound_text(const char *a, const char *b)
{
    return a == NULL || b == NULL ? a == b : strncmp(a, b, strcspn(a, "}") + 1) == 0;
}

/* Does each row still belong where `seen` puts it, but for the rows that a new partition has
 * taken from the default one (catalog_newer_bounds())? */
static bool
partitions_stand(const struct table_def *seen, const struct table_def *now)
{
    const struct partitioning *p = seen->partitioning;
    bool stand = seen->parent.v == now->parent.v && same_bound_text(seen->bound, now->bound);
    for (unsigned i = 0; stand && p != NULL && i < p->count; i++) {
        const struct partitioning *q = now->partitioning;
        int no = partition_no(q, p->partitions[i].table);
        stand = no != PARTITION_NONE &&
                (p->default_no == PARTITION_NONE ||
                 same_bound(q, &p->partitions[i].bound, &q->partitions[no].bound));
    }
    return stand;
}

struct states {
    struct sql_context then, now;
    bool has_own_changes; /* else `then` is the transaction's own context */
};

/* A context that sees what is committed up to `csn`, or up to now if that is 0. */
static enum status
begin_state(struct sql_context *cx, struct csn csn, struct sql_context *state_out)
{
    struct txn_options options = {.isolation = ISOLATION_READ_COMMITTED,
                                  .read_only = true,
                                  .waiter = txn_waiter(cx->txn)};
    *state_out = *cx;
    TRY(txn_begin(cx->store, &options, &state_out->txn, cx->diag));
    struct txn *txn = state_out->txn;
    txn_keep_from(txn, csn);
    txn_take_snapshot(txn);
    if (csn.v != 0) {
        txn_look_through(txn, (struct snapshot){csn, txn_snapshot(txn).command});
    }
    state_out->catalog = catalogs_private(cx->catalog->catalogs, NULL);
    return STATUS_OK;
}

static void
end_state(struct sql_context *state)
{
    catalog_unref(state->catalog);
    txn_end_read_only(state->txn);
}

/* The table in question is locked, so what changed it is visible by now. */
static enum status
begin_states(struct sql_context *cx, struct states *states_out)
{
    *states_out = (struct states){.then = *cx, .has_own_changes = cx->catalog->has_changes};
    TRY(begin_state(cx, (struct csn){0}, &states_out->now));
    enum status status = states_out->has_own_changes
                             ? begin_state(cx, catalog_seen_csn(cx), &states_out->then)
                             : STATUS_OK;
    if (status != STATUS_OK) {
        end_state(&states_out->now);
    }
    return status;
}

static void
end_states(struct states *states)
{
    if (states->has_own_changes) {
        end_state(&states->then);
    }
    end_state(&states->now);
}

/* *table_out is NULL if the state has no such table. */
static enum status
find_table(struct sql_context *state, struct object_id id, const struct table_def **table_out)
{
    enum status status = catalog_table_by_id(state, id, table_out);
    if (status != STATUS_NOT_FOUND) {
        return status;
    }
    diag_clear(state->diag);
    return STATUS_OK;
}

/* Has `seen`, at each level, the partitions that there are now? Without a new one, the search
 * for the rows of a foreign key would miss some. */
static enum status
same_partitions(struct states *states, const struct table_def *seen,
                const struct table_def *now, bool *same_io)
{
    const struct partitioning *p = now->partitioning;
    if (p == NULL) {
        return STATUS_OK;
    }
    *same_io &= p->count == seen->partitioning->count;
    TRY(thread_check_stack(states->now.diag));
    for (unsigned i = 0; *same_io && i < p->count; i++) {
        struct object_id id = p->partitions[i].table;
        const struct table_def *seen_below, *now_below;
        int no = partition_no(seen->partitioning, id);
        if (no == PARTITION_NONE ||
            seen->partitioning->partitions[no].is_detaching != p->partitions[i].is_detaching) {
            *same_io = false;
        } else if (p->partitions[i].is_partitioned) {
            TRY(catalog_table_by_id(&states->then, id, &seen_below));
            TRY(catalog_table_by_id(&states->now, id, &now_below));
            TRY(same_partitions(states, seen_below, now_below, same_io));
        }
    }
    return STATUS_OK;
}

/* The same of the domains of a table's columns, which are read as tables of one column. */
static enum status
domains_stand(struct states *states, const struct table_def *table, bool *stand_io)
{
    for (unsigned i = 0; *stand_io && i < table->column_count; i++) {
        for (const struct type *type = type_named(table->columns[i].type);
             *stand_io && type->base != NULL; type = type_named(type->base)) {
            const struct table_def *seen, *now;
            const struct type *committed = type;
            if (states->has_own_changes && type->oid >= CATALOG_OBJECT_ID_END) {
                TRY(catalog_type_by_oid(&states->then, type->oid, &committed));
            }
            if (committed != NULL) { /* else the transaction has created it */
                TRY(catalog_domain(&states->then, type, &seen));
                TRY(catalog_domain(&states->now, type, &now));
                *stand_io = rules_stand(seen, now);
            }
        }
    }
    return STATUS_OK;
}

/* Those that change only while writers are locked out. */
static bool
same_properties(const struct table_def *a, const struct table_def *b)
{
    return a->disabled_keys == b->disabled_keys && a->schema == b->schema &&
           same_text(a->name, b->name) && same_text(a->view_query, b->view_query) &&
           a->check_option == b->check_option;
}

static enum status
compare_states(struct states *states, const struct table_def *table, bool rules_only)
{
    struct diag *diag = states->now.diag;
    const struct table_def *seen = table, *now;
    bool all_stand = true;
    TRY(states->has_own_changes ? find_table(&states->then, table->id, &seen) : STATUS_OK);
    if (seen != NULL) { /* else the transaction has created it */
        TRY(find_table(&states->now, table->id, &now));
        if (now == NULL) {
            return diag_fail(diag, STATUS_NOT_FOUND, SQLSTATE_UNDEFINED_TABLE,
                             "relation \"%s\" does not exist", table->name);
        }
        all_stand = rules_stand(seen, now) && same_properties(seen, now) &&
                    partitions_stand(seen, now) && (rules_only || same_indexes(seen, now));
        TRY(rules_only ? STATUS_OK : same_partitions(states, seen, now, &all_stand));
    }
    TRY(domains_stand(states, table, &all_stand));
    return all_stand ? STATUS_OK
                     : diag_fail(diag, STATUS_CONFLICT, SQLSTATE_SERIALIZATION_FAILURE,
                                 "could not serialize access due to a concurrent change of the "
                                 "definition of \"%s\"",
                                 table->name);
}

static bool
snapshot_has_newest(const struct sql_context *cx)
{
    return store_catalog_csn(cx->store) <= catalog_seen_csn(cx).v;
}

static enum status
check_unchanged(struct sql_context *cx, const struct table_def *table, bool rules_only)
{
    struct states states;
    if (snapshot_has_newest(cx)) {
        return STATUS_OK;
    }
    TRY(begin_states(cx, &states));
    enum status status = compare_states(&states, table, rules_only);
    end_states(&states);
    return status;
}

enum status
catalog_newer_bounds(struct sql_context *cx, const struct table_def *table,
                     struct newer_bounds *newer_io)
{
    struct sql_context state;
    const struct table_def *now = NULL;
    catalog_unref(newer_io->owner);
    *newer_io = (struct newer_bounds){0};
    /* Under the lock, the transaction may have removed a partition itself. */
    if (table->partitioning->default_no == PARTITION_NONE || snapshot_has_newest(cx) ||
        table_lock_held(cx->txn, table->id, TABLE_LOCK_ACCESS_EXCLUSIVE)) {
        return STATUS_OK;
    }
    TRY(begin_state(cx, (struct csn){0}, &state));
    enum status status = find_table(&state, table->id, &now);
    if (status == STATUS_OK && now != NULL) {
        *newer_io = (struct newer_bounds){now->partitioning, catalog_ref(state.catalog)};
    }
    end_state(&state);
    return status;
}

/* A derived key stands while its declared key does. */
static enum status
has_key(struct sql_context *state, const struct constraint_def *key, bool *has_out)
{
    const struct constraint_def declared = {.id = constraint_declared_id(key)};
    const struct table_def *table;
    TRY(find_table(state, key->table, &table));
    *has_out = table != NULL &&
               knows_constraints(table->constraints, table->constraint_count, &declared, 1);
    return STATUS_OK;
}

enum status
catalog_key_stands(struct sql_context *cx, const struct constraint_def *key, bool *stands_out)
{
    struct states states;
    bool was_committed = true; /* else the transaction has added it */
    *stands_out = true;
    if (snapshot_has_newest(cx)) {
        return STATUS_OK;
    }
    TRY(begin_states(cx, &states));
    enum status status = has_key(&states.then, key, &was_committed);
    if (status == STATUS_OK && was_committed) {
        status = has_key(&states.now, key, stands_out);
    }
    end_states(&states);
    return status;
}

enum status
catalog_check_unchanged(struct sql_context *cx, const struct table_def *table)
{
    return check_unchanged(cx, table, false);
}

enum status
catalog_check_rules_unchanged(struct sql_context *cx, const struct table_def *table)
{
    return check_unchanged(cx, table, true);
}
