/* constraint.c: pg_constraint: CHECK and FOREIGN KEY constraints read and written.
 *
 * pg_depend says which columns a constraint is about: its own ('a': it goes with them) and, of
 * a FOREIGN KEY, those that it refers to, and their index ('n': they stay while it does). What
 * refers to a table is found there.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/catalog/builtin.h"
#include "sql/catalog/cache/generation.h"
#include "sql/catalog/objects/object_rows.h"
#include "sql/catalog/objects/trigger.h"
#include "sql/catalog/partition/partition_rows.h"
#include "sql/catalog/rows/rows.h"
#include "sql/types/array.h"

#include <stdlib.h>

#define CONSTRAINT_TRIGGER 't' /* its contype; a table_def has it with its triggers */

/* ---- arrays of numbers ---- */
struct value
catalog__numbers(struct arena *arena, const uint16_t *numbers, unsigned count)
{
    struct array_builder builder;
    array_begin(&builder, TYPE_INT2);
    for (unsigned i = 0; i < count; i++) {
        array_add(&builder, &(struct value){.i16 = (int16_t)numbers[i]});
    }
    return (struct value){.bytes = array_finish(&builder, arena)};
}

static uint16_t *
read_numbers(struct arena *arena, const struct value *value, unsigned *count_out)
{
    *count_out = 0;
    if (value->is_null) {
        return NULL;
    }
    struct array array = array_open(TYPE_INT2_ARRAY, value->bytes);
    uint16_t *numbers = arena_array(arena, uint16_t, MAX(array.count, 1U));
    struct value number;
    while (array_next(&array, &number)) {
        numbers[(*count_out)++] = (uint16_t)number.i16;
    }
    return numbers;
}

/* ---- reading ---- */
static const char *
keep_text(struct arena *arena, const struct value *value)
{
    return value->is_null ? NULL : arena_strndup(arena, value->bytes.data, value->bytes.size);
}

static void
read_row(struct arena *arena, const struct value *v, struct constraint_def *out)
{
    unsigned referenced_count;
    *out = (struct constraint_def){
        .id = {v[COL_PG_CONSTRAINT_OID].u32},
        .table = {v[COL_PG_CONSTRAINT_CONRELID].u32},
        .name = keep_text(arena, &v[COL_PG_CONSTRAINT_CONNAME]),
        .kind = (enum constraint_kind)v[COL_PG_CONSTRAINT_CONTYPE].b,
        .validated = v[COL_PG_CONSTRAINT_CONVALIDATED].b != 0,
        .no_inherit = v[COL_PG_CONSTRAINT_CONNOINHERIT].b != 0,
        .is_inherited = v[COL_PG_CONSTRAINT_CONINHCOUNT].i32 > 0,
        .origin = {v[COL_PG_CONSTRAINT_CONISLOCAL].b != 0,
                   v[COL_PG_CONSTRAINT_CONINHCOUNT].i32},
        .parent = {v[COL_PG_CONSTRAINT_CONPARENTID].u32},
        .deferrable = v[COL_PG_CONSTRAINT_CONDEFERRABLE].b != 0,
        .deferred = v[COL_PG_CONSTRAINT_CONDEFERRED].b != 0,
        .condition = keep_text(arena, &v[COL_PG_CONSTRAINT_CONBIN]),
        .referenced = {v[COL_PG_CONSTRAINT_CONFRELID].u32},
        .index = {v[COL_PG_CONSTRAINT_CONINDID].u32},
        .match = (char)v[COL_PG_CONSTRAINT_CONFMATCHTYPE].b,
        .on_update = (enum key_action)v[COL_PG_CONSTRAINT_CONFUPDTYPE].b,
        .on_delete = (enum key_action)v[COL_PG_CONSTRAINT_CONFDELTYPE].b,
    };
    out->columns = read_numbers(arena, &v[COL_PG_CONSTRAINT_CONKEY], &out->column_count);
    out->referenced_columns =
        read_numbers(arena, &v[COL_PG_CONSTRAINT_CONFKEY], &referenced_count);
    out->set_columns =
        read_numbers(arena, &v[COL_PG_CONSTRAINT_CONFDELSETCOLS], &out->set_count);
}

/* A key with a parent is inherited if that one belongs to another table, and else derived. */
static enum status
find_declared(struct sql_context *cx, struct constraint_def *key)
{
    for (struct value above = value_oid(key->parent.v); above.u32 != 0;) {
        struct catalog_scan scan;
        bool found = false;
        TRY(catalog__scan(cx, CONSTRAINT_ID_INDEX, &above, 1, &scan));
        enum status status = catalog__scan_next(cx, &scan, &found);
        above.u32 = 0;
        if (status == STATUS_OK && found &&
            scan.values[COL_PG_CONSTRAINT_CONRELID].u32 == key->table.v) {
            key->is_inherited = false;
            key->derived_from.v = scan.values[COL_PG_CONSTRAINT_OID].u32;
            above.u32 = scan.values[COL_PG_CONSTRAINT_CONPARENTID].u32;
        }
        catalog__scan_close(&scan);
        TRY(status);
    }
    return STATUS_OK;
}

static struct constraint_def *
add_constraint(struct arena *arena, struct constraint_def **list, unsigned *count)
{
    if ((*count & (*count - 1)) == 0) { /* its capacity is a power of two */
        struct constraint_def *grown =
            arena_array(arena, struct constraint_def, MAX(2 * *count, 1U));
        *list = *count == 0 ? grown : memcpy(grown, *list, *count * sizeof(*grown));
    }
    return &(*list)[(*count)++];
}

/* The constraint of an index is told with it. */
static void
name_key(struct cached_table *table, const struct value *values)
{
    for (unsigned i = 0; i < table->def.index_count; i++) {
        struct index_def *index = &table->def.indexes[i];
        if (index->id.v == values[COL_PG_CONSTRAINT_CONINDID].u32) {
            index->constraint = (enum constraint_kind)values[COL_PG_CONSTRAINT_CONTYPE].b;
            index->constraint_id.v = values[COL_PG_CONSTRAINT_OID].u32;
            index->deferred = values[COL_PG_CONSTRAINT_CONDEFERRED].b != 0;
            index->constraint_name =
                keep_text(&table->arena, &values[COL_PG_CONSTRAINT_CONNAME]);
        }
    }
}

/* PostgreSQL asks CHECKs by name, and foreign keys in the order of their making. */
static int
compare_constraints(const void *left, const void *right)
{
    const struct constraint_def *a = left, *b = right;
    if (a->kind != b->kind) {
        return a->kind == CONSTRAINT_CHECK ? -1 : 1;
    }
    return a->kind == CONSTRAINT_CHECK ? strcmp(a->name, b->name)
                                       : (a->id.v > b->id.v) - (a->id.v < b->id.v);
}

static enum status
load_own(struct sql_context *cx, struct cached_table *table)
{
    struct value key = value_oid(table->def.id.v);
    struct catalog_scan scan;
    TRY(catalog__scan(cx, CONSTRAINT_TABLE_INDEX, &key, 1, &scan));
    bool found = true;
    enum status status = STATUS_OK;
    while (status == STATUS_OK && found) {
        status = catalog__scan_next(cx, &scan, &found);
        if (status != STATUS_OK || !found) {
            continue;
        }
        char kind = (char)scan.values[COL_PG_CONSTRAINT_CONTYPE].b;
        if (kind == CONSTRAINT_CHECK || kind == CONSTRAINT_FOREIGN) {
            read_row(&table->arena, scan.values,
                     add_constraint(&table->arena, &table->def.constraints,
                                    &table->def.constraint_count));
        } else {
            name_key(table, scan.values);
        }
    }
    catalog__scan_close(&scan);
    for (unsigned i = 0; status == STATUS_OK && i < table->def.constraint_count; i++) {
        status = find_declared(cx, &table->def.constraints[i]);
    }
    if (table->def.constraint_count > 1) {
        qsort(table->def.constraints, table->def.constraint_count,
              sizeof(*table->def.constraints), compare_constraints);
    }
    return status;
}

enum status
catalog__load_checks(struct sql_context *cx, struct table_def *def)
{
    struct value keys[] = {value_oid(0), value_oid(def->id.v)};
    struct catalog_scan scan;
    TRY(catalog__scan(cx, CONSTRAINT_TABLE_INDEX, keys, 2, &scan));
    bool found = true;
    enum status status = STATUS_OK;
    while (status == STATUS_OK && found) { /* in the order of their names */
        status = catalog__scan_next(cx, &scan, &found);
        if (status == STATUS_OK && found) {
            read_row(cx->arena, scan.values,
                     add_constraint(cx->arena, &def->constraints, &def->constraint_count));
        }
    }
    catalog__scan_close(&scan);
    return status;
}

static enum status
load_reference(struct sql_context *cx, struct cached_table *table, struct object_id id)
{
    struct value key = value_oid(id.v);
    struct catalog_scan scan;
    TRY(catalog__scan(cx, CONSTRAINT_ID_INDEX, &key, 1, &scan));
    bool found = false;
    enum status status = catalog__scan_next(cx, &scan, &found);
    struct constraint_def read = {0};
    if (status == STATUS_OK && found &&
        scan.values[COL_PG_CONSTRAINT_CONFRELID].u32 == table->def.id.v) {
        read_row(&table->arena, scan.values, &read);
    }
    catalog__scan_close(&scan);
    TRY(status);
    TRY(find_declared(cx, &read));
    if (read.id.v != 0 && !read.is_inherited) { /* else the parent's key stands for it */
        *add_constraint(&table->arena, &table->def.references, &table->def.reference_count) =
            read;
    }
    return STATUS_OK;
}

int
catalog__compare_ids(const void *a, const void *b)
{
    uint32_t x = ((const struct object_id *)a)->v, y = ((const struct object_id *)b)->v;
    return x < y ? -1 : x > y;
}

/* A constraint also depends on the columns of its own table. */
static bool
is_own_and_no_reference(const struct table_def *def, struct object_id id)
{
    for (unsigned i = 0; i < def->constraint_count; i++) {
        if (def->constraints[i].id.v == id.v) {
            return def->constraints[i].referenced.v != def->id.v;
        }
    }
    return false;
}

/* A foreign key depends on each column that it refers to: its id comes once for each. */
static enum status
load_references(struct sql_context *cx, struct cached_table *table)
{
    struct buf ids = BUF_EMPTY;
    enum status status =
        catalog__collect_ids(cx, DEPEND_REFERENCE_INDEX, table->def.id,
                             COL_RUSTYDB_DEPEND_OBJID, PG_CONSTRAINT_OID, &ids);
    size_t count = ids.size / sizeof(struct object_id);
    if (count > 1) {
        qsort(ids.data, count, sizeof(struct object_id), catalog__compare_ids);
    }
    for (size_t i = 0; status == STATUS_OK && i < count; i++) {
        const struct object_id id = catalog__id_at(&ids, i);
        if ((i == 0 || id.v != catalog__id_at(&ids, i - 1).v) &&
            !is_own_and_no_reference(&table->def, id)) {
            status = load_reference(cx, table, id);
        }
    }
    buf_deinit(&ids);
    return status;
}

enum status
catalog__load_constraints(struct sql_context *cx, struct cached_table *table)
{
    TRY(load_own(cx, table));
    return load_references(cx, table);
}

/* The key or foreign key of a partition that belongs to that of its parent; else 0. */
static uint32_t
inherited_id(const struct table_def *parent, uint32_t id, const struct table_def *partition)
{
    for (unsigned i = 0; i < partition->constraint_count; i++) {
        if (partition->constraints[i].parent.v == id) {
            return partition->constraints[i].id.v;
        }
    }
    for (unsigned i = 0; i < parent->index_count; i++) {
        for (unsigned k = 0;
             parent->indexes[i].constraint_id.v == id && k < partition->index_count; k++) {
            if (partition->indexes[k].parent.v == parent->indexes[i].id.v) {
                return partition->indexes[k].constraint_id.v;
            }
        }
    }
    return 0;
}

/* Appends the constraint, and what the partitions of its table have of it. */
static enum status
add_named(struct sql_context *cx, struct object_id table_id, struct named_constraint one,
          struct buf *found_out)
{
    const struct table_def *table = NULL;
    buf_append(found_out, &one, sizeof(one));
    TRY(one.deferrable ? catalog_table_by_id(cx, table_id, &table) : STATUS_OK);
    const struct partitioning *p = table == NULL ? NULL : table->partitioning;
    for (unsigned i = 0; p != NULL && i < p->count; i++) {
        const struct table_def *partition;
        TRY(catalog_table_by_id(cx, p->partitions[i].table, &partition));
        struct named_constraint below = {inherited_id(table, one.id, partition), true};
        TRY(below.id == 0 ? STATUS_OK : add_named(cx, partition->id, below, found_out));
    }
    return STATUS_OK;
}

enum status
catalog_constraints_named(struct sql_context *cx, uint32_t schema, const char *name,
                          struct buf *found_out)
{
    struct value keys[] = {value_text(name), value_oid(schema)};
    struct catalog_scan scan;
    TRY(catalog__scan(cx, CONSTRAINT_NAME_INDEX, keys, 2, &scan));
    bool found = true;
    enum status status = STATUS_OK;
    while (status == STATUS_OK && found) {
        status = catalog__scan_next(cx, &scan, &found);
        if (status == STATUS_OK && found) {
            struct named_constraint one = {
                .id = scan.values[COL_PG_CONSTRAINT_OID].u32,
                .deferrable = scan.values[COL_PG_CONSTRAINT_CONDEFERRABLE].b != 0};
            struct object_id table = {scan.values[COL_PG_CONSTRAINT_CONRELID].u32};
            status = add_named(cx, table, one, found_out);
        }
    }
    catalog__scan_close(&scan);
    return status;
}

enum status
catalog_constraint_id(struct sql_context *cx, struct object_id table, const char *name,
                      uint32_t *id_out)
{
    struct value keys[] = {value_oid(table.v), value_oid(0), value_text(name)};
    struct catalog_scan scan;
    TRY(catalog__scan(cx, CONSTRAINT_TABLE_INDEX, keys, 3, &scan));
    bool found = false;
    enum status status = catalog__scan_next(cx, &scan, &found);
    *id_out = status == STATUS_OK && found ? scan.values[COL_PG_CONSTRAINT_OID].u32 : 0;
    catalog__scan_close(&scan);
    return status;
}

enum status
catalog_constraint_name_taken(struct sql_context *cx, uint32_t schema, const char *name,
                              bool *taken_out)
{
    struct value keys[] = {value_text(name), value_oid(schema)};
    struct catalog_scan scan;
    TRY(catalog__scan(cx, CONSTRAINT_NAME_INDEX, keys, 2, &scan));
    enum status status = catalog__scan_next(cx, &scan, taken_out);
    catalog__scan_close(&scan);
    return status;
}

/* ---- writing ---- */
static enum status
add_dependencies(struct sql_context *cx, const struct constraint_def *constraint, uint32_t id)
{
    struct dependency d = {.class_id = PG_CONSTRAINT_OID,
                           .object = id,
                           .relation = constraint->table,
                           .type = 'a'};
    for (unsigned i = 0; i < constraint->column_count; i++) {
        d.attribute_no = constraint->columns[i];
        TRY(catalog__add_dependency(cx, &d));
    }
    if (constraint->column_count == 0) {
        TRY(catalog__add_dependency(cx, &d));
    }
    if (constraint->kind != CONSTRAINT_FOREIGN) {
        return STATUS_OK;
    }
    d.type = 'n';
    d.relation = constraint->referenced;
    for (unsigned i = 0; i < constraint->column_count; i++) {
        d.attribute_no = constraint->referenced_columns[i];
        TRY(catalog__add_dependency(cx, &d));
    }
    d.relation = constraint->index;
    d.attribute_no = 0;
    return catalog__add_dependency(cx, &d);
}

static void
fill_row(const struct table_def *table, const struct constraint_def *constraint,
         struct value *v)
{
    bool is_key = constraint->kind == CONSTRAINT_FOREIGN;
    bool is_derived = constraint->derived_from.v != 0;
    v[COL_PG_CONSTRAINT_CONNAME] = value_text(constraint->name);
    v[COL_PG_CONSTRAINT_CONNAMESPACE] = value_oid(table->schema);
    v[COL_PG_CONSTRAINT_CONTYPE] = value_char((char)constraint->kind);
    v[COL_PG_CONSTRAINT_CONDEFERRABLE] = value_bool(constraint->deferrable);
    v[COL_PG_CONSTRAINT_CONDEFERRED] = value_bool(constraint->deferred);
    v[COL_PG_CONSTRAINT_CONVALIDATED] = value_bool(constraint->validated);
    v[COL_PG_CONSTRAINT_CONRELID] = value_oid(constraint->table.v);
    v[COL_PG_CONSTRAINT_CONTYPID] = value_oid(table->kind == RELATION_DOMAIN ? table->id.v : 0);
    v[COL_PG_CONSTRAINT_CONINDID] = value_oid(constraint->index.v);
    v[COL_PG_CONSTRAINT_CONFRELID] = value_oid(constraint->referenced.v);
    v[COL_PG_CONSTRAINT_CONFUPDTYPE] = value_char(is_key ? (char)constraint->on_update : ' ');
    v[COL_PG_CONSTRAINT_CONFDELTYPE] = value_char(is_key ? (char)constraint->on_delete : ' ');
    v[COL_PG_CONSTRAINT_CONFMATCHTYPE] = value_char(is_key ? constraint->match : ' ');
    v[COL_PG_CONSTRAINT_CONPARENTID] = value_oid(is_derived ? constraint->parent.v : 0);
    const struct origin origin = is_derived ? ORIGIN_OF_PARENT
                                 : !is_key && constraint->origin.parent_count > 0
                                     ? constraint->origin
                                     : ORIGIN_LOCAL;
    v[COL_PG_CONSTRAINT_CONISLOCAL] = value_bool(origin.is_local);
    v[COL_PG_CONSTRAINT_CONINHCOUNT] = value_i32(origin.parent_count);
    v[COL_PG_CONSTRAINT_CONNOINHERIT] = value_bool(constraint->no_inherit && !is_derived);
    v[COL_PG_CONSTRAINT_CONBIN] = value_text(constraint->condition);
}

static void
edit_check_count(struct value *values, const void *added)
{
    values[COL_PG_CLASS_RELCHECKS].i16 =
        (int16_t)(values[COL_PG_CLASS_RELCHECKS].i16 + (*(const bool *)added ? 1 : -1));
}

enum status
catalog__mark_triggers(struct sql_context *cx, struct object_id table)
{
    const struct value key = value_oid(table.v);
    return catalog__set_field(cx, CLASS_OID_INDEX, &key, 1, COL_PG_CLASS_RELHASTRIGGERS,
                              value_bool(true));
}

static enum status
change_class(struct sql_context *cx, const struct constraint_def *constraint, bool added)
{
    struct value key = value_oid(constraint->table.v);
    txn_next_command(cx->txn);
    if (constraint->kind == CONSTRAINT_CHECK) {
        return catalog__edit_row(cx, CLASS_OID_INDEX, &key, 1, edit_check_count, &added);
    }
    TRY(added ? catalog__mark_triggers(cx, constraint->table) : STATUS_OK);
    return added ? catalog__mark_triggers(cx, constraint->referenced) : STATUS_OK;
}

enum status
catalog_add_constraint(struct sql_context *cx, const struct table_def *table,
                       const struct constraint_def *constraint)
{
    struct object_id id;
    TRY(catalog__part_id(cx, table->id, &id));
    struct catalog_row row;
    catalog__row_init(cx->catalog->catalogs, &row, PG_CONSTRAINT_OID);
    row.values[COL_PG_CONSTRAINT_OID] = value_oid(id.v);
    fill_row(table, constraint, row.values);
    row.values[COL_PG_CONSTRAINT_CONKEY] =
        catalog__numbers(cx->arena, constraint->columns, constraint->column_count);
    if (constraint->kind == CONSTRAINT_FOREIGN) {
        row.values[COL_PG_CONSTRAINT_CONFKEY] = catalog__numbers(
            cx->arena, constraint->referenced_columns, constraint->column_count);
    }
    if (constraint->set_count > 0) {
        row.values[COL_PG_CONSTRAINT_CONFDELSETCOLS] =
            catalog__numbers(cx->arena, constraint->set_columns, constraint->set_count);
    }
    TRY(catalog__insert(cx, PG_CONSTRAINT_OID, row.values));
    if (table->kind == RELATION_DOMAIN) {
        return catalog__finish_change(cx);
    }
    TRY(add_dependencies(cx, constraint, id.v));
    TRY(change_class(cx, constraint, true));
    return catalog__finish_change(cx);
}

enum status
catalog__add_trigger_constraint(struct sql_context *cx, const struct trigger_def *trigger,
                                struct object_id *id_out)
{
    const struct constraint_def constraint = {.table = trigger->table,
                                              .name = trigger->name,
                                              .validated = true,
                                              .no_inherit = true,
                                              .deferrable = trigger->deferrable,
                                              .deferred = trigger->deferred};
    const struct table_def *table;
    struct catalog_row row;
    TRY(catalog_constraint_id(cx, trigger->table, trigger->name, &id_out->v));
    if (id_out->v != 0) {
        return diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_UNIQUE_VIOLATION,
                         "duplicate key value violates unique constraint "
                         "\"pg_constraint_conrelid_contypid_conname_index\"");
    }
    TRY(catalog_table_by_id(cx, trigger->table, &table));
    TRY(catalog__part_id(cx, table->id, id_out));
    catalog__row_init(cx->catalog->catalogs, &row, PG_CONSTRAINT_OID);
    fill_row(table, &constraint, row.values);
    row.values[COL_PG_CONSTRAINT_OID] = value_oid(id_out->v);
    row.values[COL_PG_CONSTRAINT_CONTYPE] = value_char(CONSTRAINT_TRIGGER);
    TRY(catalog__insert(cx, PG_CONSTRAINT_OID, row.values));
    return add_dependencies(cx, &constraint, id_out->v);
}

enum status
catalog__delete_constraint(struct sql_context *cx, struct object_id id)
{
    struct value key = value_oid(id.v);
    TRY(catalog__delete_where(cx, CONSTRAINT_ID_INDEX, &key, 1));
    TRY(catalog__delete_where(cx, DEPEND_OBJECT_INDEX, &key, 1));
    return catalog__drop_comments(cx, id.v);
}

enum status
catalog_drop_constraint(struct sql_context *cx, const struct table_def *table,
                        const struct constraint_def *constraint)
{
    if (table->kind != RELATION_DOMAIN && constraint->derived_from.v == 0) {
        TRY(catalog__drop_inherited(cx, constraint));
    }
    TRY(catalog__delete_constraint(cx, constraint->id));
    if (table->kind != RELATION_DOMAIN) {
        TRY(change_class(cx, constraint, false));
    }
    return catalog__finish_change(cx);
}

enum status
catalog__drop_constraints(struct sql_context *cx, struct object_id table)
{
    struct buf ids = BUF_EMPTY;
    enum status status =
        catalog__collect_ids(cx, CONSTRAINT_TABLE_INDEX, table, COL_PG_CONSTRAINT_OID, 0, &ids);
    for (size_t i = 0; status == STATUS_OK && i < ids.size / sizeof(struct object_id); i++) {
        struct value key = value_oid(catalog__id_at(&ids, i).v);
        status = catalog__delete_where(cx, DEPEND_OBJECT_INDEX, &key, 1);
        status = status == STATUS_OK ? catalog__drop_comments(cx, key.u32) : status;
    }
    buf_deinit(&ids);
    TRY(status);
    struct value key = value_oid(table.v);
    return catalog__delete_where(cx, CONSTRAINT_TABLE_INDEX, &key, 1);
}

enum status
catalog__drop_domain_constraints(struct sql_context *cx, uint32_t domain)
{
    struct table_def def = {.id = {domain}};
    TRY(catalog__load_checks(cx, &def));
    for (unsigned i = 0; i < def.constraint_count; i++) {
        TRY(catalog__drop_comments(cx, def.constraints[i].id.v));
    }
    struct value keys[] = {value_oid(0), value_oid(domain)};
    return catalog__delete_where(cx, CONSTRAINT_TABLE_INDEX, keys, 2);
}

enum status
catalog__move_domain_constraints(struct sql_context *cx, uint32_t domain, uint32_t schema)
{
    struct table_def def = {.id = {domain}};
    TRY(catalog__load_checks(cx, &def));
    for (unsigned i = 0; i < def.constraint_count; i++) {
        const struct value keys[] = {value_oid(0), value_oid(domain),
                                     value_text(def.constraints[i].name)};
        TRY(catalog__set_field(cx, CONSTRAINT_TABLE_INDEX, keys, ARRAY_SIZE(keys),
                               COL_PG_CONSTRAINT_CONNAMESPACE, value_oid(schema)));
    }
    return STATUS_OK;
}

static void
edit_validated(struct value *values, const void *arg)
{
    UNUSED(arg);
    values[COL_PG_CONSTRAINT_CONVALIDATED] = value_bool(true);
}

enum status
catalog_set_validated(struct sql_context *cx, const struct constraint_def *constraint)
{
    struct value key = value_oid(constraint->id.v);
    TRY(catalog__edit_row(cx, CONSTRAINT_ID_INDEX, &key, 1, edit_validated, NULL));
    return catalog__finish_change(cx);
}
