/* contents.c: copies the tables, indexes and sequences of a template.
 *
 * The catalog copies the definitions first. Storage gets its objects from the copies, so key
 * programs are made anew with the new ids.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/bind/stored_index.h"
#include "sql/catalog/objects/copied_ids.h"
#include "sql/catalog/objects/covering.h"
#include "sql/catalog/partition/partition.h"
#include "sql/catalog/rows/change.h"
#include "sql/catalog/rows/stored_value.h"
#include "sql/define/database/database.h"
#include "sql/define/index/index.h"
#include "storage/txn/usage.h"

#include <stdlib.h>

struct table_copy {
    struct sql_context *from, *to;
    const struct table_def *old, *table;
    const struct copied_ids *ids;
    struct column_value *values;
    bool *holds_ids, *holds_oids; /* by column */
    struct arena long_values;
    struct buf tuple;
};

static enum status
copy_sequence(struct sql_context *cx, const struct copied_relation *sequence)
{
    struct sequence_definition definition;
    int64_t last_value;
    bool is_called;
    TRY(sequence_describe(cx->txn, sequence->from, &definition, cx->diag));
    TRY(sequence_read(cx->txn, sequence->from, &last_value, &is_called, cx->diag));
    TRY(sequence_create(cx->txn, sequence->to, &definition, cx->diag));
    return !is_called && last_value == definition.start
               ? STATUS_OK
               : sequence_set(cx->txn, sequence->to, last_value, is_called, cx->diag);
}

static enum status
renumber_column(struct table_copy *c, unsigned no)
{
    const struct type *type = c->old->columns[no].type;
    if (c->holds_oids[no]) {
        struct value value = {0};
        value_from_column(type, &c->values[no], &value);
        TRY(copied_value_check_oids(c->from, c->ids, type, &value));
    }
    return c->holds_ids[no] ? copied_bytes_renumber(c->from, c->ids, type, &c->long_values,
                                                    &c->values[no].bytes)
                            : STATUS_OK;
}

static enum status
copy_row(struct table_copy *c, struct slice tuple)
{
    const unsigned count = c->old->column_count;
    struct change_result result = {0};
    table_decode_row(&c->old->storage, tuple, count, c->values);
    for (unsigned i = 0; i < count; i++) {
        if (c->old->columns[i].dropped) {
            c->values[i] = (struct column_value){.is_null = true};
        }
    }
    arena_reset(&c->long_values);
    TRY(stored_values_load(c->from, c->old->id, c->values, count, &c->long_values));
    for (unsigned i = 0; i < count; i++) {
        TRY(c->values[i].is_null ? STATUS_OK : renumber_column(c, i));
    }
    buf_clear(&c->tuple);
    tuple_encode(&c->tuple, c->table->storage.kinds, c->values, count);
    return table_insert(c->to->txn, c->table->id, buf_slice(&c->tuple), &result, c->to->diag);
}

/* Does a stored expression read the column? A literal may look like that, too. */
static bool
may_read_column(const char *stored, unsigned attribute_no)
{
    for (const char *at = stored; at != NULL && (at = strchr(at, '$')) != NULL;) {
        if (strtoul(++at, NULL, 10) == attribute_no) {
            return true;
        }
    }
    return false;
}

static bool
may_read_names(const struct table_def *table, const char *stored)
{
    for (unsigned i = 0; i < table->column_count; i++) {
        const struct column_def *column = &table->columns[i];
        if (!column->dropped && copied_type_names_objects(column->type) &&
            may_read_column(stored, i + 1)) {
            return true;
        }
    }
    return false;
}

/* Stored values of a generated column are copied, so they would keep the template's numbers. */
static enum status
check_generated(struct sql_context *cx, const struct table_def *table)
{
    for (unsigned i = 0; i < table->column_count; i++) {
        const struct column_def *column = &table->columns[i];
        if (!column->dropped && column->generated &&
            may_read_names(table, column->default_sql)) {
            diag_fail(cx->diag, STATUS_UNSUPPORTED, SQLSTATE_FEATURE_NOT_SUPPORTED,
                      "a template whose column \"%s\" of table \"%s\" is generated from the "
                      "OIDs of objects is not supported",
                      column->name, table->name);
            diag_hint(cx->diag, "Copy the database with pg_dump.");
            return STATUS_UNSUPPORTED;
        }
    }
    return STATUS_OK;
}

static enum status
copy_rows(struct table_copy *c)
{
    struct sql_context *cx = c->from;
    struct table_scan *scan = NULL;
    struct row_view rows[64];
    unsigned count = 0;
    enum status status = STATUS_OK;
    c->values = arena_array(cx->arena, struct column_value, c->old->column_count + 1);
    c->holds_ids = arena_array(cx->arena, bool, c->old->column_count + 1);
    c->holds_oids = arena_array(cx->arena, bool, c->old->column_count + 1);
    for (unsigned i = 0; i < c->old->column_count; i++) {
        const struct column_def *column = &c->old->columns[i];
        c->holds_ids[i] = !column->dropped && copied_type_holds_ids(column->type);
        c->holds_oids[i] = !column->dropped && copied_type_holds_oids(column->type);
    }
    TRY(table_size(cx->txn, c->old->id).live_rows > 0 ? check_generated(cx, c->old)
                                                      : STATUS_OK);
    TRY(table_scan_open(cx->txn, c->old->id, &scan, cx->diag));
    arena_init(&c->long_values);
    do {
        status = table_scan_next(scan, rows, ARRAY_SIZE(rows), &count, cx->diag);
        for (unsigned i = 0; status == STATUS_OK && i < count; i++) {
            status = copy_row(c, rows[i].tuple);
        }
        status = status == STATUS_OK ? txn_check(cx->txn, cx->diag) : status;
    } while (status == STATUS_OK && count > 0);
    table_scan_close(scan);
    arena_deinit(&c->long_values);
    buf_deinit(&c->tuple);
    return status;
}

/* The bytes of a program have the template's ids, so it would misread renumbered values. */
static enum status
check_lendable(const struct table_copy *c, const struct index_def *index,
               const struct index_exprs *exprs)
{
    for (unsigned i = 0; i < exprs->read_count; i++) {
        if (c->holds_ids[exprs->reads[i]]) {
            diag_fail(c->from->diag, STATUS_UNSUPPORTED, SQLSTATE_FEATURE_NOT_SUPPORTED,
                      "a template whose index \"%s\" awaits a rebuild is not supported",
                      index->name);
            diag_hint(c->from->diag, "Run REINDEX in the template.");
            return STATUS_UNSUPPORTED;
        }
    }
    return STATUS_OK;
}

/* Compiling needs no privilege where it gives the bodies that the template's program has. Other
 * bodies must not gain one, so then the program is copied, and awaits its rebuild as there. */
static enum status
copy_program(const struct table_copy *c, const struct index_def *index,
             struct index_definition *definition)
{
    const struct index_def *old = c->old->indexes;
    while (strcmp(old->name, index->name) != 0) {
        old++;
    }
    enum index_bodies bodies;
    TRY(stored_index_compare_bodies(c->from, c->old, old, &bodies));
    struct index_exprs exprs;
    TRY(stored_bind_index(c->to, c->table, index, &exprs));
    if (bodies == BODIES_OTHER) {
        TRY(check_lendable(c, index, &exprs));
        index_lend_program(c->from->txn, old->id, definition);
        return STATUS_OK;
    }
    TRY(ddl__compile_index(c->to, c->table, &exprs, &definition->program));
    definition->read_count = exprs.read_count;
    for (unsigned i = 0; i < exprs.read_count; i++) {
        definition->reads[i] = exprs.reads[i];
    }
    return STATUS_OK;
}

static enum status
build_index(const struct table_copy *c, const struct index_def *index)
{
    struct index_definition definition = covering_definition_to_build(c->to, c->table, index);
    struct change_result result = {0};
    TRY(index_is_plain(index) ? STATUS_OK : copy_program(c, index, &definition));
    return index_create(c->to->txn, &definition, &result, c->to->diag);
}

/* Rows stay in their partitions. A list has the same objects under their new ids, but a range
 * or an expression may go by the numbers. */
static enum status
check_partition_key(struct sql_context *cx, const struct table_def *table)
{
    const struct partitioning *p = table->partitioning;
    bool goes_by_ids = may_read_names(table, p->expressions);
    for (unsigned i = 0; p->strategy != PARTITION_BY_LIST && i < p->key_count; i++) {
        goes_by_ids |= copied_type_names_objects(p->keys[i].type);
    }
    if (!goes_by_ids) {
        return STATUS_OK;
    }
    diag_fail(cx->diag, STATUS_UNSUPPORTED, SQLSTATE_FEATURE_NOT_SUPPORTED,
              "a template whose table \"%s\" is partitioned by the OIDs of objects is not "
              "supported",
              table->name);
    diag_hint(cx->diag, "Partition it by a LIST of the column itself.");
    return STATUS_UNSUPPORTED;
}

static enum status
copy_relation(struct sql_context *from, struct sql_context *to,
              const struct copied_relation *relation, const struct copied_ids *ids)
{
    struct table_copy c = {.from = from, .to = to, .ids = ids};
    TRY(table_lock(from->txn, relation->from, TABLE_LOCK_ACCESS_SHARE, LOCK_WAIT, from->diag));
    TRY(catalog_table_by_id(from, relation->from, &c.old));
    if (c.old->kind == RELATION_SEQUENCE) {
        return copy_sequence(to, relation);
    }
    TRY(c.old->partitioning != NULL ? check_partition_key(from, c.old) : STATUS_OK);
    TRY(catalog_table_by_id(to, relation->to, &c.table));
    TRY(table_create(to->txn, relation->to, &c.table->storage, to->diag));
    TRY(copy_rows(&c));
    txn_next_command(to->txn);
    for (unsigned i = 0; i < c.table->index_count; i++) {
        TRY(build_index(&c, &c.table->indexes[i]));
    }
    return STATUS_OK;
}

enum status
database__copy(struct sql_context *cx, uint32_t from, const struct database *to)
{
    struct sql_context source = catalog_context_in(cx, from),
                       target = catalog_context_in(cx, to->id);
    struct buf copied = BUF_EMPTY;
    struct copied_ids ids = {0};
    source.encoding = target.encoding = to->encoding;
    target.knows_ascii_only = database_knows_ascii_only(to);
    source.roles = target.roles = NULL; /* the creator needs no privilege on what is copied */
    struct usage *usage = usage_suspend(cx->txn); /* none of it is this session's database */
    enum status status = catalog_copy_definitions(&source, &target, &copied, &ids);
    const struct copied_relation *relations = (const void *)copied.data;
    for (size_t i = 0; status == STATUS_OK && i < copied.size / sizeof(*relations); i++) {
        status = copy_relation(&source, &target, &relations[i], &ids);
    }
    usage_resume(cx->txn, usage);
    buf_deinit(&copied);
    buf_deinit(&ids.old);
    catalog_unref(source.catalog);
    catalog_unref(target.catalog);
    return status;
}
