/* partition_referenced.c: foreign keys that refer to a partitioned table.
 *
 *   orders --- declared key ---> customers          checks the new rows of orders
 *          +-- derived key ----> customers_1        acts when a row of that partition changes
 *          +-- derived key ----> customers_2
 *
 * All are constraints of the referring table, as in PostgreSQL. So a writer of a partition
 * finds the keys that concern it in the partition's own definition.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/thread.h"
#include "sql/define/common.h"
#include "sql/define/partition/partition.h"
#include "sql/define/table/table.h"
#include "sql/foreign_key/foreign_key.h"
#include "sql/session/session.h"

/* ---- making derived keys ---- */
uint16_t *
partition__map_columns(const uint16_t *map, const uint16_t *columns, unsigned count,
                       struct arena *arena)
{
    uint16_t *mapped = arena_array(arena, uint16_t, count + 1);
    for (unsigned i = 0; i < count; i++) {
        mapped[i] = (uint16_t)(map[columns[i] - 1] + 1);
    }
    return mapped;
}

static const struct constraint_def *
find_derived(const struct table_def *child, const struct constraint_def *above,
             struct object_id partition)
{
    for (unsigned i = 0; i < child->constraint_count; i++) {
        const struct constraint_def *key = &child->constraints[i];
        if (key->parent.v == above->id.v && key->referenced.v == partition.v) {
            return key;
        }
    }
    return NULL;
}

/* ALTER TABLE changes a parent first. A partition that does not have the key's index yet gets
 * its derived key at the end of that statement, from partition__pass_down(). */
static enum status
derive(struct sql_session *session, const struct table_def *child,
       const struct constraint_def *above, const struct table_def *parent, struct object_id id)
{
    struct sql_context *cx = session_context(session);
    const struct table_def *partition;
    TRY(txn_check(cx->txn, cx->diag));
    TRY(catalog_table_by_id(cx, id, &partition));
    const struct index_def *index = partition_index(partition, above->index);
    if (index == NULL) {
        return STATUS_OK;
    }
    const uint16_t *map = partition_column_map(parent, partition, cx->arena);
    struct constraint_def key = *above;
    key.parent = above->id;
    key.derived_from = constraint_declared_id(above);
    key.referenced = id;
    key.index = index->id;
    key.referenced_columns =
        partition__map_columns(map, above->referenced_columns, key.column_count, cx->arena);
    TRY(ddl__name_foreign_key(session, child, &key));
    return catalog_add_constraint(cx, child, &key);
}

enum status
partition__derive_keys(struct sql_session *session, struct object_id referenced)
{
    struct sql_context *cx = session_context(session);
    const struct table_def *parent, *child;
    TRY(thread_check_stack(cx->diag));
    TRY(catalog_table_by_id(cx, referenced, &parent));
    const struct partitioning *p = parent->partitioning;
    for (unsigned i = 0; p != NULL && i < parent->reference_count; i++) {
        const struct constraint_def *above = &parent->references[i];
        TRY(catalog_table_by_id(cx, above->table, &child));
        for (const struct partition *at = p->partitions; at < p->partitions + p->count; at++) {
            if (!at->is_detaching && find_derived(child, above, at->table) == NULL) {
                TRY(derive(session, child, above, parent, at->table));
                TRY(at->is_partitioned ? partition__derive_keys(session, at->table)
                                       : STATUS_OK);
            }
        }
    }
    return STATUS_OK;
}

enum status
partition__check_waiting_keys(struct sql_session *session, const struct partition_tree *before)
{
    const struct table_def *table = before->tables[0];
    for (unsigned i = 0; before->count > 1 && i < table->reference_count; i++) {
        const struct constraint_def *key = &table->references[i];
        if (table_reference_of(before->tables[1], key) == NULL) {
            TRY(key->validated ? ddl__check_references(session, key) : STATUS_OK);
            TRY(partition__pass_down(session, key->table, false));
        }
    }
    return STATUS_OK;
}

/* ---- partitions come and go ---- */
/* Writers of the referring tables may go on. Their checks lock the partitions, and see the new
 * definition afterwards. */
enum status
partition__lock_referring(struct sql_session *session, const struct table_def *parent)
{
    for (unsigned i = 0; i < parent->reference_count; i++) {
        TRY(ddl__lock_alone(session, parent->references[i].table,
                            TABLE_LOCK_SHARE_UPDATE_EXCLUSIVE));
    }
    return STATUS_OK;
}

enum status
partition__release_keys(struct sql_session *session, const struct table_def *partition)
{
    struct sql_context *cx = session_context(session);
    struct partition_tree tree;
    TRY(catalog_partition_tree(cx, partition, &tree));
    for (unsigned i = 0; i < partition->reference_count; i++) {
        const struct constraint_def *key = &partition->references[i];
        if (key->derived_from.v == 0) {
            continue;
        }
        TRY(partition__check_key_idle(session, key));
        TRY(ddl__check_unreferenced(session, key));
        for (unsigned k = 0; k < tree.count; k++) {
            /* NULL: the partition was added by a version that knows no derived keys */
            const struct constraint_def *own = table_reference_of(tree.tables[k], key);
            TRY(own == NULL ? STATUS_OK : catalog_drop_constraint(cx, tree.tables[k], own));
        }
    }
    return STATUS_OK;
}

enum status
partition__check_key_idle(struct sql_session *session, const struct constraint_def *key)
{
    struct sql_context *cx = session_context(session);
    const struct table_def *referenced;
    struct partition_tree tree;
    TRY(catalog_table_by_id(cx, key->referenced, &referenced));
    TRY(catalog_partition_tree(cx, referenced, &tree));
    for (unsigned i = 0; i < tree.count; i++) {
        TRY(foreign_keys_check_idle(session, tree.tables[i], "ALTER TABLE"));
    }
    return STATUS_OK;
}
