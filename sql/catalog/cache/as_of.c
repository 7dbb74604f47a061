/* as_of.c: see as_of.h. `now` is the statement's context, and `then` one that reads the
 * catalogs of the snapshot.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/catalog/cache/as_of.h"
#include "base/thread.h"
#include "sql/catalog/access/access.h"
#include "sql/catalog/access/policy.h"
#include "sql/catalog/builtin.h"
#include "sql/catalog/cache/generation.h"
#include "sql/catalog/cache/search_path.h"
#include "sql/catalog/objects/inheritance.h"
#include "sql/catalog/partition/partition.h"
#include "sql/catalog/rows/change.h"
#include "sql/catalog/rows/rows.h"
#include "sql/host.h"

enum status
as_of_begin(struct sql_context *cx, const struct named_snapshot *snapshot,
            struct txn **past_out)
{
    *past_out = NULL;
    if (snapshot->is_new && named_snapshots_await_checkpoint(cx->store)) {
        TRY(cx->host->checkpoint(cx->host_arg, txn_waiter(cx->txn), cx->diag));
    }
    return named_snapshot_begin(cx->txn, snapshot, past_out, cx->diag);
}

/* ---- finding ---- */

static enum status
find_in_schema(struct sql_context *then, const char *schema, const char *name,
               const struct table_def **table_out)
{
    uint32_t id = 0;
    TRY(catalog_schema_id(then, schema, &id));
    return id == 0 ? STATUS_OK : catalog_find_table_in(then, id, name, table_out);
}

/* The search path passes over a schema without USAGE. A role that has become a superuser since
 * the snapshot has no rights in it, and needs none. */
static enum status
drop_unless_usable(struct sql_context *now, struct sql_context *then,
                   const struct table_def **table_io)
{
    bool is_superuser = false;
    uint32_t rights = 0;
    TRY(access_has_attribute(now, sql_role(now), ROLE_SUPERUSER, &is_superuser));
    TRY(access_rights(then, sql_role(then),
                      (struct object_ref){ACL_SCHEMA, (*table_io)->schema, 0}, &rights));
    *table_io = is_superuser || (rights & RIGHT_USAGE) != 0 ? *table_io : NULL;
    return STATUS_OK;
}

static enum status
find_table(struct sql_context *now, struct sql_context *then, const struct as_of_name *name,
           const struct table_def **table_out)
{
    if (name->schema != NULL) {
        return find_in_schema(then, name->schema, name->table, table_out);
    }
    struct search_path_walk walk;
    TRY(search_path_first_named(now, name->table, &walk)); /* a schema may be gone by now */
    while (walk.schema != 0 && *table_out == NULL) {
        TRY(find_in_schema(then, walk.name, name->table, table_out));
        if (*table_out != NULL && walk.schema == SCHEMA_MISSING) {
            TRY(drop_unless_usable(now, then, table_out));
        }
        TRY(search_path_next(now, &walk));
    }
    return STATUS_OK;
}

static enum status
check_kind(struct sql_context *cx, const struct as_of_name *name, const struct table_def *table)
{
    if (table == NULL) {
        diag_fail(cx->diag, STATUS_NOT_FOUND, SQLSTATE_UNDEFINED_TABLE,
                  "relation \"%s\" does not exist in snapshot \"%s\"", name->table,
                  name->snapshot);
        diag_hint(cx->diag, "Use the name and the schema that the table had then. "
                            "pg_class AS OF SNAPSHOT lists them.");
        return STATUS_NOT_FOUND;
    }
    if (!relation_stores_rows(table)) {
        diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_WRONG_OBJECT_TYPE,
                  "\"%s\" has no rows of its own in snapshot \"%s\"", name->table,
                  name->snapshot);
        diag_hint(cx->diag, "Name the tables of a view.");
        return STATUS_INVALID;
    }
    return STATUS_OK;
}

/* ---- privileges ---- */

/* `when` ends a sentence. Policies are not applied: they may not fit the old rows. */
static enum status
require_reader(struct sql_context *cx, const struct table_def *table, uint32_t right,
               const char *when)
{
    uint32_t role = sql_role(cx), on_table = 0, on_schema = RIGHT_USAGE;
    bool has_policies = false;
    TRY(access_rights(cx, role, (struct object_ref){ACL_RELATION, table->id.v, 0}, &on_table));
    if (table->schema != SCHEMA_PG_CATALOG) {
        TRY(access_rights(cx, role, (struct object_ref){ACL_SCHEMA, table->schema, 0},
                          &on_schema));
    }
    TRY(policies_apply(cx, role, table, &has_policies));
    if ((on_table & right) != 0 && (on_schema & RIGHT_USAGE) != 0 && !has_policies) {
        return STATUS_OK;
    }
    access_deny(cx, "permission denied for table %s AS OF SNAPSHOT", table->name);
    diag_detail(cx->diag,
                has_policies ? "Row-level security restricts the role %s."
                : right == RIGHT_OWNER
                    ? "The table was dropped, and the role is not its owner %s."
                    : "The role may not read the whole table %s.",
                when);
    diag_hint(cx->diag, "A superuser can copy the rows with CREATE TABLE AS.");
    return STATUS_INVALID;
}

/* *present_out is NULL if the table was dropped. */
static enum status
find_present(struct sql_context *now, struct object_id id, const struct table_def **present_out)
{
    struct value key = value_oid(id.v), *row = NULL;
    *present_out = NULL;
    TRY(catalog__read_row(now, CLASS_OID_INDEX, &key, 1, &row));
    return row == NULL ? STATUS_OK : catalog_table_by_id(now, id, present_out);
}

/* `table` is `named` or one of its partitions. A partition that is still under `named` needs no
 * privilege of its own, as in any query. */
static enum status
require_reader_now(struct sql_context *now, struct sql_context *then,
                   const struct table_def *table, const struct table_def *named)
{
    const struct table_def *present = NULL;
    TRY(find_present(now, table->id, &present));
    if (present == NULL) {
        return require_reader(then, table, RIGHT_OWNER, "in the snapshot");
    }
    bool inherits;
    TRY(catalog_inherits_from(now, present, named->id, &inherits));
    if (inherits) {
        return STATUS_OK;
    }
    for (const struct table_def *it = present; it->parent.v != 0;) {
        if (it->parent.v == named->id.v) {
            return STATUS_OK;
        }
        TRY(catalog_table_by_id(now, it->parent, &it));
    }
    return require_reader(now, present, RIGHT_SELECT, "now");
}

static enum status
check_privileges(struct sql_context *now, struct sql_context *then,
                 const struct partition_tree *tree)
{
    const struct table_def *named = tree->tables[0];
    bool is_superuser = false;
    TRY(access_has_attribute(now, sql_role(now), ROLE_SUPERUSER, &is_superuser));
    if (is_superuser) {
        return STATUS_OK;
    }
    TRY(require_reader(then, named, RIGHT_SELECT, "in the snapshot"));
    for (unsigned i = 0; i < tree->count; i++) {
        TRY(require_reader_now(now, then, tree->tables[i], named));
    }
    return STATUS_OK;
}

/* ---- the definition ---- */

static enum status
list_label_ids(struct sql_context *cx, const struct type *type, struct buf *ids)
{
    const struct value key = value_oid(type->oid);
    struct catalog_scan scan;
    bool found = true;
    TRY(catalog__scan(cx, ENUM_TYPE_INDEX, &key, 1, &scan));
    enum status status = STATUS_OK;
    while ((status = catalog__scan_next(cx, &scan, &found)) == STATUS_OK && found) {
        buf_append(ids, &scan.values[COL_PG_ENUM_OID].u32, sizeof(uint32_t));
    }
    catalog__scan_close(&scan);
    return status;
}

static enum status
enum_labels_stand(struct sql_context *now, struct sql_context *then, const struct type *type,
                  bool *stand_io)
{
    struct buf old = BUF_EMPTY, present = BUF_EMPTY;
    enum status status = list_label_ids(then, type, &old);
    status = status == STATUS_OK ? list_label_ids(now, type, &present) : status;
    size_t kept_bytes = 0;
    for (size_t at = 0; at < old.size; at += sizeof(uint32_t)) {
        for (size_t k = 0; k < present.size; k += sizeof(uint32_t)) {
            if (get_u32(present.data + k) == get_u32(old.data + at)) {
                kept_bytes += sizeof(uint32_t);
                break;
            }
        }
    }
    *stand_io &= kept_bytes == old.size;
    buf_deinit(&old);
    buf_deinit(&present);
    return status;
}

static bool
has_validated_check(const struct table_def *domain, struct object_id id)
{
    for (unsigned i = 0; i < domain->constraint_count; i++) {
        if (domain->constraints[i].id.v == id.v) {
            return domain->constraints[i].validated;
        }
    }
    return false;
}

static enum status
domain_rules_stand(struct sql_context *now, struct sql_context *then, const struct type *type,
                   bool *stand_io)
{
    const struct table_def *old, *present;
    TRY(catalog_domain(then, type, &old));
    TRY(catalog_domain(now, type, &present));
    *stand_io &= old->columns[0].not_null || !present->columns[0].not_null;
    for (unsigned i = 0; i < present->constraint_count; i++) {
        const struct constraint_def *check = &present->constraints[i];
        *stand_io &= !check->validated || has_validated_check(old, check->id);
    }
    return STATUS_OK;
}

/* Is each value that `type` had in the snapshot still one of it, with the same meaning? A
 * domain may have got a constraint since. A restore of an earlier snapshot takes labels of an
 * enum away, and a new label may get the stored value of such a one. */
static enum status
values_stand(struct sql_context *now, struct sql_context *then, const struct type *type,
             bool *stand_io)
{
    if (type == NULL || type->oid < CATALOG_OBJECT_ID_END) {
        return STATUS_OK;
    }
    TRY(thread_check_stack(now->diag));
    TRY(txn_check(now->txn, now->diag));
    if (type->base != NULL) {
        TRY(domain_rules_stand(now, then, type, stand_io));
        return values_stand(now, then, type->base, stand_io);
    }
    if (type->element_type != NULL) {
        return values_stand(now, then, type->element_type, stand_io);
    }
    for (unsigned i = 0; i < type->field_count; i++) {
        TRY(values_stand(now, then, type->fields[i].type, stand_io));
    }
    return type->labels == NULL ? STATUS_OK : enum_labels_stand(now, then, type, stand_io);
}

/* The base of a domain, or an array without its domain; NULL for other types. */
static const struct type *
plainer_type(const struct type *type)
{
    const struct type *plainer = type->base != NULL ? type->base : type_without_domain(type);
    return plainer != type ? plainer : NULL;
}

/* The rest of the statement knows only present types. A domain that is gone or has become
 * stricter is read as its base type, so that an INSERT checks the old values. */
static enum status
keep_type(struct sql_context *now, struct sql_context *then, const struct table_def *table,
          struct column_def *column)
{
    for (const struct type *type = column->type; type != NULL; type = plainer_type(type)) {
        const struct type *present = type;
        if (type->oid >= CATALOG_OBJECT_ID_END) {
            TRY(catalog_type_by_oid(now, type->oid, &present));
        }
        bool stand = type_is_relabeled(type, present);
        TRY(stand ? values_stand(now, then, type, &stand) : STATUS_OK);
        if (stand) {
            column->type = present;
            return STATUS_OK;
        }
    }
    diag_fail(now->diag, STATUS_UNSUPPORTED, SQLSTATE_FEATURE_NOT_SUPPORTED,
              "cannot read table \"%s\" AS OF SNAPSHOT", table->name);
    diag_detail(now->diag, "Type %s of column \"%s\" was changed or dropped since.",
                column->type->sql_name, column->name);
    diag_hint(now->diag, "RESTORE SNAPSHOT brings back the table with its types.");
    return STATUS_UNSUPPORTED;
}

static struct slice
keep_bytes(struct arena *arena, struct slice bytes)
{
    return bytes.data == NULL
               ? bytes
               : slice_make(arena_strndup(arena, bytes.data, bytes.size), bytes.size);
}

/* Only what a sequential scan needs, in the statement's memory. */
static enum status
keep_table(struct sql_context *now, struct sql_context *then, const struct table_def *from,
           struct table_def *to)
{
    struct arena *arena = now->arena;
    to->id = from->id;
    to->name = arena_strdup(arena, from->name);
    to->schema = from->schema;
    to->schema_name = arena_strdup(arena, from->schema_name);
    to->kind = from->kind;
    to->row_count = (double)table_size(then->txn, from->id).live_rows;
    to->is_unpopulated = from->is_unpopulated;
    to->storage = from->storage;
    to->storage.missing = keep_bytes(arena, from->storage.missing);
    to->column_count = from->column_count;
    to->columns = arena_array(arena, struct column_def, from->column_count + 1);
    for (unsigned i = 0; i < from->column_count; i++) {
        const struct column_def *column = &from->columns[i];
        to->columns[i] = (struct column_def){.name = arena_strdup(arena, column->name),
                                             .type = column->type,
                                             .typmod = column->typmod,
                                             .collation = column->collation,
                                             .attribute_no = column->attribute_no,
                                             .not_null = column->not_null,
                                             .dropped = column->dropped,
                                             .missing = keep_bytes(arena, column->missing)};
        TRY(keep_type(now, then, to, &to->columns[i]));
    }
    return STATUS_OK;
}

static enum status
keep_leaves(struct sql_context *now, struct sql_context *then,
            const struct partition_tree *tree, struct past_table *kept)
{
    kept->def.child_count = tree->tables[0]->child_count;
    if (tree->tables[0]->partitioning != NULL) {
        kept->def.partitioning = arena_new(now->arena, struct partitioning);
        kept->def.partitioning->default_no = PARTITION_NONE;
    }
    kept->leaves = arena_array(now->arena, const struct table_def *, tree->count);
    for (unsigned i = 0; i < tree->count; i++) {
        if (tree->tables[i]->partitioning == NULL) {
            struct table_def *leaf = arena_new(now->arena, struct table_def);
            leaf->as_of = kept->def.as_of;
            TRY(txn_check(now->txn, now->diag));
            TRY(keep_table(now, then, tree->tables[i], leaf));
            kept->leaves[kept->leaf_count++] = leaf;
        }
    }
    return STATUS_OK;
}

static enum status
read_table(struct sql_context *now, struct sql_context *then, const struct as_of_name *name,
           struct past_table *kept)
{
    const struct table_def *table = NULL;
    struct partition_tree tree;
    TRY(find_table(now, then, name, &table));
    TRY(check_kind(now, name, table));
    TRY((table->child_count > 0 ? catalog_inheritance_tree : catalog_staying_tree)(then, table,
                                                                                   &tree));
    TRY(check_privileges(now, then, &tree));
    TRY(keep_table(now, then, table, &kept->def));
    return table_has_tables_below(table) ? keep_leaves(now, then, &tree, kept) : STATUS_OK;
}

enum status
as_of_get_table(struct sql_context *cx, const struct as_of_name *name,
                const struct table_def **table_out)
{
    struct named_snapshot *snapshot = arena_new(cx->arena, struct named_snapshot);
    struct past_table *table = arena_new(cx->arena, struct past_table);
    struct sql_context then = *cx;
    *table_out = NULL;
    TRY(named_snapshot_find(cx->txn, name->snapshot, snapshot, cx->diag));
    TRY(as_of_begin(cx, snapshot, &then.txn));
    then.store = txn_store(then.txn);
    then.catalog = catalogs_private(cx->catalog->catalogs, NULL);
    then.catalog->is_past = true;
    then.temporary = NULL;
    then.access_cache = NULL;
    table->def.as_of = snapshot;
    enum status status = read_table(cx, &then, name, table);
    catalog_unref(then.catalog);
    named_snapshot_end(then.txn);
    *table_out = status == STATUS_OK ? &table->def : NULL;
    return status;
}
