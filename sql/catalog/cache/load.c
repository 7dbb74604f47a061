/* load.c: definitions read from the rows of catalog tables, with the caller's snapshot.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/hash.h"
#include "base/memory.h"
#include "sql/catalog/access/access_rows.h"
#include "sql/catalog/builtin.h"
#include "sql/catalog/cache/facts.h"
#include "sql/catalog/cache/generation.h"
#include "sql/catalog/cache/reads.h"
#include "sql/catalog/cache/replaced_rows.h"
#include "sql/catalog/conflicts/conflicts.h"
#include "sql/catalog/objects/foreign.h"
#include "sql/catalog/objects/object_rows.h"
#include "sql/catalog/objects/tablespaces.h"
#include "sql/catalog/partition/partition_rows.h"
#include "sql/catalog/rows/rows.h"
#include "sql/catalog/views/views.h"
#include "sql/types/array.h"
#include "storage/txn/locks/locks.h"
#include "storage/txn/snapshot.h"

static const char *
keep_text(struct arena *arena, const struct value *value)
{
    return value->is_null ? NULL : arena_strndup(arena, value->bytes.data, value->bytes.size);
}

static unsigned
read_vector(const struct type *type, const struct value *value, int *numbers_out,
            unsigned capacity)
{
    struct array array = array_open(type, value->bytes);
    struct value number;
    unsigned count = 0;
    while (count < capacity && array_next(&array, &number)) {
        numbers_out[count++] = type == TYPE_OIDVECTOR ? (int)number.u32 : number.i16;
    }
    return count;
}

/* A column that was dropped has no type any more, but its bytes are still there. */
static const struct type *
type_of_length(int length)
{
    return length == 1                    ? TYPE_BOOL
           : length == 2                  ? TYPE_INT2
           : length == 4                  ? TYPE_INT4
           : length == 8                  ? TYPE_INT8
           : length == 12 || length == 16 ? TYPE_UUID /* timetz takes 16 in a row */
                                          : TYPE_TEXT;
}

static enum status
load_columns(struct sql_context *cx, struct cached_table *table)
{
    struct table_def *def = &table->def;
    struct value key = value_oid(def->id.v);
    struct catalog_scan scan;
    uint32_t *type_oids = arena_array(cx->arena, uint32_t, def->column_count + 1);
    bool *is_varying = arena_array(cx->arena, bool, def->column_count + 1);
    TRY(catalog__scan(cx, ATTRIBUTE_INDEX, &key, 1, &scan));
    bool found = true;
    enum status status = STATUS_OK;
    while (status == STATUS_OK && found) {
        status = catalog__scan_next(cx, &scan, &found);
        int no = scan.values[COL_PG_ATTRIBUTE_ATTNUM].i16;
        if (status != STATUS_OK || !found || no < 1 || (unsigned)no > def->column_count) {
            continue;
        }
        struct column_def *column = &def->columns[no - 1];
        column->name = keep_text(&table->arena, &scan.values[COL_PG_ATTRIBUTE_ATTNAME]);
        type_oids[no - 1] = scan.values[COL_PG_ATTRIBUTE_ATTTYPID].u32;
        is_varying[no - 1] = scan.values[COL_PG_ATTRIBUTE_ATTLEN].i16 < 0;
        column->storage_mode = (char)scan.values[COL_PG_ATTRIBUTE_ATTSTORAGE].b;
        column->typmod = scan.values[COL_PG_ATTRIBUTE_ATTTYPMOD].i32;
        column->collation = scan.values[COL_PG_ATTRIBUTE_ATTCOLLATION].u32;
        column->attribute_no = (uint16_t)no;
        column->statistics_target = scan.values[COL_PG_ATTRIBUTE_ATTSTATTARGET].i32;
        column->not_null = scan.values[COL_PG_ATTRIBUTE_ATTNOTNULL].b != 0;
        column->identity = (char)scan.values[COL_PG_ATTRIBUTE_ATTIDENTITY].b;
        column->generated = scan.values[COL_PG_ATTRIBUTE_ATTGENERATED].b != 0;
        column->has_acl = !scan.values[COL_PG_ATTRIBUTE_ATTACL].is_null;
        column->dropped = scan.values[COL_PG_ATTRIBUTE_ATTISDROPPED].b != 0;
        column->origin = (struct origin){scan.values[COL_PG_ATTRIBUTE_ATTISLOCAL].b != 0,
                                         scan.values[COL_PG_ATTRIBUTE_ATTINHCOUNT].i32};
        column->compression = (char)scan.values[COL_PG_ATTRIBUTE_ATTCOMPRESSION].b;
        column->missing = catalog__read_missing(&table->arena, scan.values);
        if (column->dropped) {
            column->type = type_of_length(scan.values[COL_PG_ATTRIBUTE_ATTLEN].i16);
        }
    }
    catalog__scan_close(&scan);
    def->storage.column_count = def->column_count;
    for (unsigned i = 0; status == STATUS_OK && i < def->column_count; i++) {
        const struct type *type = def->columns[i].type; /* of a dropped column */
        if (type == NULL) {
            status = is_varying[i] ? catalog_type_by_oid(cx, type_oids[i], &type)
                                   : catalog__named_type(cx, type_oids[i], &type);
        }
        if (type == NULL) { /* a row type that DROP .. CASCADE took before this column */
            type = TYPE_BYTEA;
        }
        def->columns[i].type = type;
        if (def->columns[i].collation == type_collation(type)) {
            def->columns[i].collation = 0;
        }
        def->storage.kinds[i] = type->column_kind;
        def->storage.storage_flags[i] =
            def->columns[i].dropped
                ? 0
                : catalog__storage_flags(type, def->columns[i].storage_mode);
    }
    if (status == STATUS_OK) {
        catalog__encode_missing(&table->arena, def, def->column_count, (struct slice){0},
                                &def->storage);
    }
    return status;
}

static enum status
load_defaults(struct sql_context *cx, struct cached_table *table)
{
    struct value key = value_oid(table->def.id.v);
    struct catalog_scan scan;
    TRY(catalog__scan(cx, ATTRDEF_INDEX, &key, 1, &scan));
    bool found = true;
    enum status status = STATUS_OK;
    while (status == STATUS_OK && found) {
        status = catalog__scan_next(cx, &scan, &found);
        int no = scan.values[COL_PG_ATTRDEF_ADNUM].i16;
        if (status == STATUS_OK && found && no >= 1 &&
            (unsigned)no <= table->def.column_count) {
            table->def.columns[no - 1].default_sql =
                keep_text(&table->arena, &scan.values[COL_PG_ATTRDEF_ADBIN]);
        }
    }
    catalog__scan_close(&scan);
    return status;
}

/* An identity column takes its values from the sequence that it owns with deptype 'i'. Earlier
 * versions wrote 'a': then it is the newest one. */
static enum status
load_identity(struct sql_context *cx, struct cached_table *table, struct column_def *column)
{
    struct value keys[] = {value_oid(table->def.id.v), value_i32(column->attribute_no)};
    struct catalog_scan scan;
    TRY(catalog__scan(cx, DEPEND_REFERENCE_INDEX, keys, 2, &scan));
    bool found = true;
    enum status status = STATUS_OK;
    while (status == STATUS_OK && found) {
        status = catalog__scan_next(cx, &scan, &found);
        if (status == STATUS_OK && found &&
            scan.values[COL_RUSTYDB_DEPEND_CLASSID].u32 == PG_CLASS_OID) {
            column->default_sql = arena_printf(&table->arena, "nextval('%u'::regclass)",
                                               scan.values[COL_RUSTYDB_DEPEND_OBJID].u32);
            column->identity_sequence.v = scan.values[COL_RUSTYDB_DEPEND_OBJID].u32;
            if (scan.values[COL_RUSTYDB_DEPEND_DEPTYPE].b == 'i') {
                break;
            }
        }
    }
    catalog__scan_close(&scan);
    return status;
}

static enum status
load_identities(struct sql_context *cx, struct cached_table *table)
{
    for (unsigned i = 0; i < table->def.column_count; i++) {
        if (table->def.columns[i].identity != 0) {
            TRY(load_identity(cx, table, &table->def.columns[i]));
        }
    }
    return STATUS_OK;
}

static void
read_index_row(struct cached_table *table, const struct value *values, struct index_def *index)
{
    int keys[INDEX_COLUMNS_MAX], options[INDEX_COLUMNS_MAX] = {0};
    int classes[INDEX_COLUMNS_MAX] = {0}, collations[INDEX_COLUMNS_MAX] = {0};
    index->id.v = values[COL_PG_INDEX_INDEXRELID].u32;
    index->storage.index = index->id;
    index->storage.table = table->def.id;
    index->storage.deferrable = values[COL_PG_INDEX_INDIMMEDIATE].b == 0;
    index->storage.unique =
        values[COL_PG_INDEX_INDISUNIQUE].b != 0 && !index->storage.deferrable;
    index->storage.nulls_not_distinct = values[COL_PG_INDEX_INDNULLSNOTDISTINCT].b != 0;
    index->lacks_partitions =
        table->def.partitioning != NULL && values[COL_PG_INDEX_INDISVALID].b == 0;
    index->marks[MARK_CLUSTERED] = values[COL_PG_INDEX_INDISCLUSTERED].b != 0;
    index->marks[MARK_REPLICA_IDENTITY] = values[COL_PG_INDEX_INDISREPLIDENT].b != 0;
    index->constraint =
        values[COL_PG_INDEX_INDISPRIMARY].b != 0 ? CONSTRAINT_PRIMARY : CONSTRAINT_NONE;
    unsigned all =
        read_vector(TYPE_INT2VECTOR, &values[COL_PG_INDEX_INDKEY], keys, INDEX_COLUMNS_MAX);
    unsigned count = MIN(all, (unsigned)values[COL_PG_INDEX_INDNKEYATTS].i16);
    index->expressions = keep_text(&table->arena, &values[COL_PG_INDEX_INDEXPRS]);
    index->condition = keep_text(&table->arena, &values[COL_PG_INDEX_INDPRED]);
    for (unsigned i = count; i < all; i++) {
        index->includes[index->include_count++] = (uint16_t)(keys[i] - 1);
    }
    (void)read_vector(TYPE_INT2VECTOR, &values[COL_PG_INDEX_INDOPTION], options,
                      INDEX_COLUMNS_MAX);
    (void)read_vector(TYPE_OIDVECTOR, &values[COL_PG_INDEX_INDCLASS], classes,
                      INDEX_COLUMNS_MAX);
    (void)read_vector(TYPE_OIDVECTOR, &values[COL_PG_INDEX_INDCOLLATION], collations,
                      INDEX_COLUMNS_MAX);
    for (unsigned i = 0; i < count; i++) {
        if (options[i] >= INDEX_OPTION_ATTRIBUTE) {
            keys[i] = options[i] / INDEX_OPTION_ATTRIBUTE;
            index->cast_keys |= 1U << i;
        }
        if (keys[i] < 0 || (unsigned)keys[i] > table->def.column_count) {
            continue;
        }
        struct index_column *column = &index->storage.columns[index->storage.column_count++];
        column->column_no = keys[i] == 0 ? COLUMN_COMPUTED : (uint16_t)(keys[i] - 1);
        column->kind = keys[i] == 0 ? COLUMN_BYTES : table->def.storage.kinds[keys[i] - 1];
        index->classes[i] = operator_class_by_oid((uint32_t)classes[i]);
        index->collations[i] = (uint32_t)collations[i];
        column->terms =
            (uint8_t)(index->classes[i] == NULL ? TERMS_NONE : index->classes[i]->terms);
        column->descending = (options[i] & INDEX_OPTION_DESCENDING) != 0;
        column->nulls_first = (options[i] & INDEX_OPTION_NULLS_FIRST) != 0;
    }
}

/* The types of what an index computes are those of its own columns in pg_attribute. */
static enum status
load_computed(struct sql_context *cx, struct index_def *index)
{
    struct value key = value_oid(index->id.v);
    struct catalog_scan scan;
    uint32_t types[INDEX_COLUMNS_MAX] = {0};
    TRY(catalog__scan(cx, ATTRIBUTE_INDEX, &key, 1, &scan));
    bool found = true;
    enum status status = STATUS_OK;
    while (status == STATUS_OK && found) {
        status = catalog__scan_next(cx, &scan, &found);
        int no = scan.values[COL_PG_ATTRIBUTE_ATTNUM].i16;
        if (status == STATUS_OK && found && no >= 1 && no <= INDEX_COLUMNS_MAX) {
            types[no - 1] = scan.values[COL_PG_ATTRIBUTE_ATTTYPID].u32;
            index->statistics_targets[no - 1] =
                (int16_t)scan.values[COL_PG_ATTRIBUTE_ATTSTATTARGET].i32;
        }
    }
    catalog__scan_close(&scan);
    for (unsigned i = 0; status == STATUS_OK && i < index->storage.column_count; i++) {
        struct index_column *column = &index->storage.columns[i];
        if (column->column_no == COLUMN_COMPUTED) {
            status = catalog_type_by_oid(cx, types[i], &index->computed[i]);
            if (index->computed[i] == NULL) { /* a row type that DROP .. CASCADE took first */
                index->computed[i] = TYPE_BYTEA;
            }
            if (index->classes[i] != NULL) {
                index->computed[i] =
                    operator_class_value_type(index->classes[i], index->computed[i]);
            }
            column->kind = index->computed[i]->column_kind;
        }
    }
    return status;
}

/* Until here, the table and its indexes have what pg_class says. */
static enum status
resolve_tablespaces(struct sql_context *cx, struct table_def *def)
{
    uint32_t of_database;
    TRY(catalog_database_tablespace(cx, &of_database));
    def->storage.tablespace = tablespace_of_class(def->storage.tablespace, of_database);
    for (unsigned i = 0; i < def->index_count; i++) {
        struct index_definition *index = &def->indexes[i].storage;
        index->tablespace = tablespace_of_class(index->tablespace, of_database);
    }
    return STATUS_OK;
}

static enum status
load_index_names(struct sql_context *cx, struct cached_table *table)
{
    for (unsigned i = 0; i < table->def.index_count; i++) {
        struct value key = value_oid(table->def.indexes[i].id.v);
        struct catalog_scan scan;
        TRY(catalog__scan(cx, CLASS_OID_INDEX, &key, 1, &scan));
        bool found = false;
        enum status status = catalog__scan_next(cx, &scan, &found);
        if (status == STATUS_OK && found) {
            table->def.indexes[i].name =
                keep_text(&table->arena, &scan.values[COL_PG_CLASS_RELNAME]);
            table->def.indexes[i].storage.tablespace =
                scan.values[COL_PG_CLASS_RELTABLESPACE].u32;
        }
        catalog__scan_close(&scan);
        TRY(status);
        if (table->def.indexes[i].expressions != NULL) {
            TRY(load_computed(cx, &table->def.indexes[i]));
        }
    }
    return STATUS_OK;
}

static enum status
load_indexes(struct sql_context *cx, struct cached_table *table)
{
    struct value key = value_oid(table->def.id.v);
    struct catalog_scan scan;
    TRY(catalog__scan(cx, INDEX_TABLE_INDEX, &key, 1, &scan));
    unsigned capacity = 0;
    bool found = true;
    enum status status = STATUS_OK;
    while (status == STATUS_OK && found) {
        status = catalog__scan_next(cx, &scan, &found);
        if (status != STATUS_OK || !found) {
            continue;
        }
        if (table->def.index_count == capacity) {
            struct index_def *more =
                arena_array(&table->arena, struct index_def, capacity * 2 + 1);
            if (capacity > 0) {
                memcpy(more, table->def.indexes, capacity * sizeof(*more));
            }
            table->def.indexes = more;
            capacity = capacity * 2 + 1;
        }
        read_index_row(table, scan.values, &table->def.indexes[table->def.index_count++]);
    }
    catalog__scan_close(&scan);
    TRY(status);
    TRY(load_index_names(cx, table));
    return resolve_tablespaces(cx, &table->def);
}

/* What SELECT .. FROM a sequence shows: one row, of its state. */
static void
describe_sequence(struct cached_table *table)
{
    static const struct column_def columns[] = {
        {.name = "last_value", .type = TYPE_INT8, .typmod = -1, .attribute_no = 1},
        {.name = "log_cnt", .type = TYPE_INT8, .typmod = -1, .attribute_no = 2},
        {.name = "is_called", .type = TYPE_BOOL, .typmod = -1, .attribute_no = 3},
    };
    struct table_def *def = &table->def;
    def->column_count = ARRAY_SIZE(columns);
    def->columns = arena_array(&table->arena, struct column_def, ARRAY_SIZE(columns));
    memcpy(def->columns, columns, sizeof(columns));
    def->view_rows = view_sequence;
}

/* The rest of a relation whose pg_class row was found. Takes `table`. */
static enum status
load_rest(struct sql_context *cx, struct cached_table *table, struct cached_table **out)
{
    enum status status = STATUS_OK;
    if (table->def.kind == RELATION_SEQUENCE) {
        describe_sequence(table);
    } else if (table->def.column_count > 0) {
        status = load_columns(cx, table);
    }
    if (status == STATUS_OK && table->def.kind != RELATION_SEQUENCE) {
        status = load_defaults(cx, table);
    }
    if (status == STATUS_OK && relation_has_constraints(&table->def)) {
        status = load_identities(cx, table);
    }
    if (status == STATUS_OK && relation_stores_rows(&table->def)) {
        status = load_indexes(cx, table);
    }
    if (status == STATUS_OK && relation_has_constraints(&table->def)) {
        status = catalog__load_constraints(cx, table);
    }
    if (status == STATUS_OK && relation_stores_rows(&table->def)) {
        status = catalog__load_statistics(cx, table);
    }
    if (status == STATUS_OK && table->def.kind == RELATION_TABLE) {
        status = catalog__load_policies(cx, table);
    }
    if (status == STATUS_OK &&
        (table->def.kind == RELATION_TABLE || table->def.kind == RELATION_VIEW)) {
        status = catalog__load_triggers(cx, table);
    }
    if (status == STATUS_OK && table->def.has_had_rules) {
        status = catalog__load_rules(cx, table);
    }
    if (status == STATUS_OK && table->def.kind == RELATION_TABLE) {
        status = catalog__load_inheritance(cx, table);
    }
    if (status == STATUS_OK) {
        status = catalog__load_partitions(cx, table);
    }
    if (status == STATUS_OK &&
        (table->def.kind == RELATION_VIEW || table->def.kind == RELATION_MATERIALIZED)) {
        status = catalog__load_view(cx, table);
    }
    if (status != STATUS_OK) {
        catalog__cached_free(table);
        return status;
    }
    *out = table;
    return STATUS_OK;
}

static struct cached_table *
table_from_class_row(const struct value *values)
{
    /* In the arena, its size would make the next chunk twice as large. */
    struct cached_table *table = memory_zalloc_anyway(sizeof(*table));
    struct arena *arena = &table->arena;
    arena_init(arena);
    struct table_def *def = &table->def;
    def->id.v = values[COL_PG_CLASS_OID].u32;
    def->name = keep_text(arena, &values[COL_PG_CLASS_RELNAME]);
    def->schema = values[COL_PG_CLASS_RELNAMESPACE].u32;
    def->owner = values[COL_PG_CLASS_RELOWNER].u32;
    def->storage.tablespace = values[COL_PG_CLASS_RELTABLESPACE].u32;
    def->of_type.v = values[COL_PG_CLASS_RELOFTYPE].u32;
    def->has_had_rules = values[COL_PG_CLASS_RELHASRULES].b != 0;
    def->row_security = values[COL_PG_CLASS_RELROWSECURITY].b != 0;
    def->forces_row_security = values[COL_PG_CLASS_RELFORCEROWSECURITY].b != 0;
    def->kind = catalog__kind_of(values);
    def->view_rows = def->kind == RELATION_FOREIGN ? catalog_scan_foreign_table : NULL;
    def->bound = keep_text(arena, &values[COL_PG_CLASS_RELPARTBOUND]);
    if (values[COL_PG_CLASS_RELKIND].b == RELKIND_PARTITIONED_TABLE) {
        def->partitioning = arena_new(arena, struct partitioning);
    }
    def->column_count = (unsigned)MAX(values[COL_PG_CLASS_RELNATTS].i16, 0);
    if (def->column_count > TUPLE_COLUMNS_MAX) {
        def->column_count = TUPLE_COLUMNS_MAX;
    }
    def->columns = arena_array(arena, struct column_def, def->column_count);
    def->is_unpopulated = values[COL_PG_CLASS_RELISPOPULATED].b == 0;
    def->is_unlogged = values[COL_PG_CLASS_RELPERSISTENCE].b == 'u';
    def->disabled_keys = values[COL_PG_CLASS_RELDISABLEDKEYS].is_null
                             ? 0
                             : values[COL_PG_CLASS_RELDISABLEDKEYS].u32;
    def->row_count = (double)values[COL_PG_CLASS_RELTUPLES].f32;
    return table;
}

/* The name is empty if there is no such schema. */
static enum status
find_schema_name(struct sql_context *cx, uint32_t id, struct buf *out)
{
    struct value key = value_oid(id);
    struct catalog_scan scan;
    TRY(catalog__scan(cx, NAMESPACE_OID_INDEX, &key, 1, &scan));
    bool found = false;
    enum status status = catalog__scan_next(cx, &scan, &found);
    if (status == STATUS_OK && found) {
        const struct slice name = scan.values[COL_PG_NAMESPACE_NSPNAME].bytes;
        buf_append(out, name.data, name.size);
    }
    catalog__scan_close(&scan);
    return status;
}

/* catalog_ask_fn */
static enum status
ask_schema_name(struct sql_context *cx, const struct catalog_question *question,
                uint64_t *answer_out)
{
    const char *name;
    TRY(catalog__fact(cx, find_schema_name, question->numbers[0], cx->arena, &name));
    *answer_out = hash64(slice_from_text(name), 0);
    return STATUS_OK;
}

enum status
catalog__find_schema_name(struct sql_context *cx, uint32_t id, struct arena *arena,
                          const char **name_out)
{
    const char *name = "pg_catalog";
    *name_out = NULL;
    if (id != SCHEMA_PG_CATALOG) {
        const struct catalog_question question = {.ask = ask_schema_name, .numbers = {id}};
        TRY(catalog__fact(cx, find_schema_name, id, arena, &name));
        catalog__note_answer(catalog__reads_of(cx), &question,
                             hash64(slice_from_text(name), 0));
    }
    *name_out = name[0] == '\0' ? NULL : name;
    return STATUS_OK;
}

enum status
catalog__schema_name(struct sql_context *cx, uint32_t id, struct arena *arena,
                     const char **name_out)
{
    const enum status status = catalog__find_schema_name(cx, id, arena, name_out);
    *name_out = *name_out != NULL ? *name_out : "?";
    return status;
}

/* A built-in relation that this version does not have, but another version of the program. */
static bool
is_of_other_version(const struct value *values)
{
    return values[COL_PG_CLASS_OID].u32 < CATALOG_OBJECT_ID_END;
}

static enum status
load_as_seen(struct sql_context *cx, uint32_t index_id, const struct value *keys,
             unsigned key_count, struct cached_table **out)
{
    *out = NULL;
    struct catalog_scan scan;
    TRY(catalog__scan(cx, index_id, keys, key_count, &scan));
    bool found = false;
    enum status status = catalog__scan_next(cx, &scan, &found);
    struct cached_table *table = NULL;
    if (status == STATUS_OK && found && catalog__kind_of(scan.values) != RELATION_INDEX &&
        !is_of_other_version(scan.values)) {
        table = table_from_class_row(scan.values);
    }
    catalog__scan_close(&scan);
    if (table == NULL) {
        return status;
    }
    status =
        catalog__schema_name(cx, table->def.schema, &table->arena, &table->def.schema_name);
    if (status != STATUS_OK) {
        catalog__cached_free(table);
        return status;
    }
    return load_rest(cx, table, out);
}

static bool
has_columns_of(const struct table_def *old, const struct table_def *newest)
{
    bool has = old->column_count == newest->column_count;
    for (unsigned i = 0; has && i < newest->column_count; i++) {
        const struct column_def *a = &old->columns[i], *b = &newest->columns[i];
        has = b->dropped || (type_is_relabeled(a->type, b->type) && a->typmod == b->typmod);
    }
    return has;
}

/* The snapshot shows rows that TRUNCATE or a rewrite has replaced since. If the transaction
 * loses them, or they do not fit the newest columns, it goes on with the new rows, which it
 * does not see. Rows that nobody meant to take from it, but that do not fit, are a conflict. */
static enum status
check_old_rows(struct sql_context *cx, const struct table_def *newest)
{
    struct sql_context behind = *cx;
    struct value key = value_oid(newest->id.v);
    struct cached_table *old;
    behind.catalog = catalogs_private(cx->catalog->catalogs, NULL);
    enum status status = load_as_seen(&behind, CLASS_OID_INDEX, &key, 1, &old);
    catalog_unref(behind.catalog);
    TRY(status);
    bool leaves = old == NULL || !has_columns_of(&old->def, newest);
    if (leaves && old != NULL && !txn_missed_truncation(cx->txn, newest->id)) {
        status = catalog__report_outdated(cx);
        leaves = false;
    } else if (!leaves) {
        status = catalog__loses_rows(cx, &old->def, &leaves);
    }
    if (leaves) {
        txn_leave_replaced_rows(cx->txn, newest->id);
    }
    if (old != NULL) {
        catalog__cached_free(old);
    }
    return status;
}

static void
take_long_defaults(const struct long_default *list, struct cached_table *table)
{
    for (unsigned i = 0; list != NULL && i < table->def.column_count; i++) {
        struct column_def *column = &table->def.columns[i];
        const struct long_default *one = list;
        while (one != NULL && (one->table.v != table->def.id.v || one->column_no != i)) {
            one = one->next;
        }
        if (one != NULL && one->stored.data != NULL && !column->dropped &&
            one->kind == column->type->column_kind) {
            column->missing = arena_copy(&table->arena, one->stored);
        }
    }
}

/* Marks the columns that `then` does not know as NOT NULL, if it knows the table. */
static enum status
compare_not_null(struct sql_context *cx, struct snapshot then, struct table_def *table)
{
    const struct snapshot own = txn_snapshot(cx->txn);
    const struct value key = value_oid(table->id.v);
    bool *was_not_null = arena_array(cx->arena, bool, table->column_count + 1);
    bool found = false, is_known = false;
    struct sql_context behind = catalog__behind(cx);
    struct catalog_scan scan;
    txn_look_through(cx->txn, then);
    enum status status = catalog__scan(&behind, ATTRIBUTE_INDEX, &key, 1, &scan);
    if (status == STATUS_OK) {
        while ((status = catalog__scan_next(&behind, &scan, &found)) == STATUS_OK && found) {
            const int no = scan.values[COL_PG_ATTRIBUTE_ATTNUM].i16;
            if (no >= 1 && (unsigned)no <= table->column_count) {
                was_not_null[no - 1] = scan.values[COL_PG_ATTRIBUTE_ATTNOTNULL].b != 0;
                is_known = true;
            }
        }
        catalog__scan_close(&scan);
    }
    txn_look_through(cx->txn, own);
    for (unsigned i = 0; is_known && i < table->column_count; i++) {
        /* A partition may have been attached since. */
        table->columns[i].had_nulls |= !was_not_null[i] || table->partitioning != NULL;
    }
    return status;
}

/* SET NOT NULL checks only the newest rows. An older snapshot may show others, also if the
 * transaction itself has set it. */
static enum status
find_late_not_null(struct sql_context *cx, struct table_def *table)
{
    const struct snapshot own = txn_snapshot(cx->txn);
    TRY(cx->catalog->ahead_csn.v != 0 ? compare_not_null(cx, own, table) : STATUS_OK);
    return txn_isolation(cx->txn) != ISOLATION_READ_COMMITTED && txn_has_writes(cx->txn)
               ? compare_not_null(cx, (struct snapshot){.csn = own.csn}, table)
               : STATUS_OK;
}

/* Rows that only the transaction itself has replaced fit its newest columns: a change of
 * their layout would have hidden them from the snapshot. */
static enum status
fit_old_rows(struct sql_context *cx, struct cached_table *newest)
{
    enum status status = STATUS_OK;
    take_long_defaults(cx->catalog->long_defaults, newest);
    if (txn_sees_replaced_rows(cx->txn, newest->def.id) &&
        !(cx->catalog->has_own_present && txn_has_renewed_alone(cx->txn, newest->def.id))) {
        status = check_old_rows(cx, &newest->def);
    }
    if (newest->def.kind == RELATION_MATERIALIZED) {
        table_freeze_first_rows(cx->txn, newest->def.id);
    }
    return status;
}

static enum status
load_newest(struct sql_context *cx, uint32_t index_id, const struct value *keys,
            unsigned key_count, struct cached_table **out)
{
    TRY(load_as_seen(cx, index_id, keys, key_count, out));
    struct cached_table *newest = *out;
    const bool is_ahead = cx->catalog->ahead_csn.v != 0;
    if (!(is_ahead || cx->catalog->has_changes) || newest == NULL ||
        !relation_stores_rows(&newest->def)) {
        return STATUS_OK;
    }
    const struct snapshot snapshot = txn_snapshot(cx->txn);
    const bool looks_at_newest = txn_looks_at_newest(cx->txn);
    txn_look_again(cx->txn);
    enum status status = is_ahead ? fit_old_rows(cx, newest) : STATUS_OK;
    status = status == STATUS_OK ? find_late_not_null(cx, &newest->def) : status;
    if (status != STATUS_OK) {
        catalog__cached_free(newest);
        *out = NULL;
    }
    if (looks_at_newest) {
        txn_look_at_newest_again(cx->txn, snapshot);
    }
    return status;
}

static bool
has_partitions_of(const struct partitioning *old, const struct partitioning *newest)
{
    unsigned found = 0;
    for (unsigned i = 0; old != NULL && found < old->count && i < newest->count; i++) {
        found += newest->partitions[i].table.v == old->partitions[found].table.v;
    }
    return old == NULL || found == old->count;
}

static bool
is_in_tree(const struct table_def *table)
{
    return table_has_tables_below(table) || table->parent.v != 0 || table->parent_count > 0;
}

static bool
has_all_columns(const struct table_def *old, const struct table_def *newest, bool by_name)
{
    bool has = old->column_count <= newest->column_count;
    for (unsigned i = 0; has && i < old->column_count; i++) {
        const struct column_def *a = &old->columns[i], *b = &newest->columns[i];
        has = a->dropped ||
              (!b->dropped && a->type->oid == b->type->oid && a->typmod == b->typmod &&
               (!by_name || strcmp(a->name, b->name) == 0));
    }
    return has;
}

/* Does each statement that read `old` read the same rows through `newest`? */
static bool
is_extended_by(struct sql_context *cx, const struct table_def *old,
               const struct table_def *newest)
{
    /* Policies need the newest definition, and an open query finds it by its former names. But
     * the tables of a tree are matched by the names of their columns. */
    const bool may_be_renamed = cx->catalog->is_present && newest->row_security;
    return (may_be_renamed ||
            (old->schema == newest->schema && strcmp(old->name, newest->name) == 0)) &&
           has_partitions_of(old->partitioning, newest->partitioning) &&
           (old->column_count == newest->column_count ||
            !txn_sees_replaced_rows(cx->txn, old->id)) &&
           has_all_columns(old, newest, !may_be_renamed || is_in_tree(newest));
}

/* REPEATABLE READ on a replica. The tables of a tree are matched by the names of their columns,
 * and another one of them may keep its old columns. */
static enum status
follow_shape(struct sql_context *cx, const struct table_def *old,
             const struct table_def *newest, bool *keeps_io)
{
    const bool is_late = txn_lateness(cx->txn, old->id).has_new_shape;
    if (newest == NULL) {
        return is_late ? catalog__keeps_shape(cx, old, NULL, &(bool){false}) : STATUS_OK;
    }
    const bool has_columns = has_all_columns(old, newest, true);
    if (!is_late && has_columns && old->column_count == newest->column_count &&
        has_partitions_of(old->partitioning, newest->partitioning)) {
        return STATUS_OK;
    }
    TRY(catalog__keeps_shape(cx, old, newest, keeps_io));
    if (*keeps_io || has_columns || txn_missed_truncation(cx->txn, old->id)) {
        return STATUS_OK;
    }
    TRY(catalog__check_relatives(cx, old));
    return catalog__check_relatives(cx, newest);
}

/* The function of an open query goes back only to a table that a lock would have kept, or whose
 * rows do not fit the newest columns. So does REPEATABLE READ on a replica for a table of
 * another shape. `newest` is NULL if the table has been dropped. */
static enum status
may_keep(struct sql_context *cx, const struct table_def *old, const struct table_def *newest,
         bool *may_out)
{
    const bool has_unfit_rows = newest != NULL && !has_columns_of(old, newest) &&
                                txn_sees_replaced_rows(cx->txn, old->id);
    bool loses = false;
    *may_out = !cx->catalog->is_present || has_unfit_rows;
    TRY(*may_out ? STATUS_OK : catalog__is_relied_on(cx, old, may_out));
    if (catalog__keeps_names(cx)) {
        TRY(follow_shape(cx, old, newest, may_out));
        *may_out |= has_unfit_rows;
    }
    if (*may_out && newest != NULL) {
        TRY(catalog__loses_rows(cx, old, &loses));
        *may_out = !loses && !is_extended_by(cx, old, newest);
    }
    return STATUS_OK;
}

static bool
has_lost_column(const struct table_def *old, const struct table_def *newest)
{
    bool has = false;
    for (unsigned i = 0; i < old->column_count; i++) {
        has |= !old->columns[i].dropped &&
               (i >= newest->column_count || newest->columns[i].dropped);
    }
    return has;
}

/* Gives `old` the newest name, unless a lock keeps its own. `newest` may be NULL. */
static enum status
follow_name(struct sql_context *cx, struct cached_table *old, const struct cached_table *newest,
            bool *keeps_out)
{
    struct table_def *def = &old->def;
    *keeps_out = newest != NULL && def->schema == newest->def.schema &&
                 strcmp(def->name, newest->def.name) == 0 &&
                 strcmp(def->schema_name, newest->def.schema_name) == 0;
    TRY(*keeps_out ? STATUS_OK : catalog__keeps_name(cx, def->id, keeps_out));
    old->is_nameless = !*keeps_out && newest == NULL;
    if (!*keeps_out && newest != NULL) {
        def->schema = newest->def.schema;
        def->schema_name = arena_strdup(&old->arena, newest->def.schema_name);
        def->name = arena_strdup(&old->arena, newest->def.name);
    }
    return STATUS_OK;
}

/* The snapshot's definition of a table that has been dropped or reshaped since; else NULL.
 * Privileges are the newest all the same. The newest policies may not fit the old columns. */
static enum status
load_kept(struct sql_context *cx, uint32_t index_id, const struct value *keys,
          unsigned key_count, struct cached_table **out)
{
    struct sql_context behind = catalog__behind(cx);
    struct cached_table *old, *newest = NULL;
    *out = NULL;
    TRY(load_as_seen(&behind, index_id, keys, key_count, &old));
    if (old == NULL) {
        return STATUS_OK;
    }
    struct value id = value_oid(old->def.id.v);
    bool keeps = relation_stores_rows(&old->def);
    enum status status = keeps ? load_as_seen(cx, CLASS_OID_INDEX, &id, 1, &newest) : STATUS_OK;
    if (keeps && status == STATUS_OK) {
        status = follow_name(cx, old, newest, &keeps);
        keeps |= index_id != CLASS_NAME_INDEX;
    }
    if (keeps && status == STATUS_OK) {
        status = may_keep(cx, &old->def, newest != NULL ? &newest->def : NULL, &keeps);
    }
    if (newest != NULL) {
        if (keeps && status == STATUS_OK && newest->def.row_security) {
            status = catalog__report_outdated(cx);
        }
        old->def.owner = newest->def.owner;
        old->has_dropped_column = has_lost_column(&old->def, &newest->def);
        catalog__cached_free(newest);
    }
    if (keeps && status == STATUS_OK) {
        *out = old;
    } else {
        catalog__cached_free(old);
    }
    return status;
}

/* A reader that does not lose the rows of a rewritten table reads them with their old columns.
 * A function that writes takes a snapshot and a catalog of its own. */
static enum status
load_for_reader(struct sql_context *cx, uint32_t index_id, const struct value *keys,
                unsigned key_count, struct cached_table **out)
{
    struct cached_table *newest;
    *out = NULL;
    TRY(load_as_seen(cx, index_id, keys, key_count, &newest));
    if (newest == NULL) {
        return STATUS_OK;
    }
    struct value id = value_oid(newest->def.id.v);
    bool is_rewritten =
        relation_stores_rows(&newest->def) && txn_sees_replaced_rows(cx->txn, newest->def.id);
    catalog__cached_free(newest);
    TRY(is_rewritten ? load_kept(cx, CLASS_OID_INDEX, &id, 1, out) : STATUS_OK);
    return *out != NULL ? STATUS_OK : load_newest(cx, index_id, keys, key_count, out);
}

static enum status
load_by_key(struct sql_context *cx, uint32_t index_id, const struct value *keys,
            unsigned key_count, struct cached_table **out)
{
    if (!catalog__keeps_tables(cx)) {
        const struct catalog *catalog = cx->catalog;
        const bool only_reads =
            catalog->ahead_csn.v != 0 && (catalog->is_present || txn_read_only(cx->txn)) &&
            !catalog->has_changes && !catalog->has_own_present && !txn_looks_at_newest(cx->txn);
        return (only_reads ? load_for_reader : load_newest)(cx, index_id, keys, key_count, out);
    }
    *out = NULL;
    if (index_id != CLASS_NAME_INDEX || catalog__keeps_names(cx)) {
        TRY(load_kept(cx, index_id, keys, key_count, out));
        if (*out != NULL) {
            return STATUS_OK;
        }
    }
    if (index_id == CLASS_NAME_INDEX) { /* the name may be new, and the table old */
        TRY(load_as_seen(cx, index_id, keys, key_count, out));
        if (*out != NULL) {
            struct value id = value_oid((*out)->def.id.v);
            catalog__cached_free(*out);
            return load_by_key(cx, CLASS_OID_INDEX, &id, 1, out);
        }
    }
    return load_newest(cx, index_id, keys, key_count, out);
}

enum status
catalog_has_relation(struct sql_context *cx, struct object_id id, bool *has_out)
{
    struct value key = value_oid(id.v), *row = NULL;
    TRY(catalog__read_row(cx, CLASS_OID_INDEX, &key, 1, &row));
    *has_out = row != NULL;
    return STATUS_OK;
}

enum status
catalog__load_by_name(struct sql_context *cx, uint32_t schema, const char *name,
                      struct cached_table **out)
{
    struct value keys[] = {value_text(name), value_oid(schema)};
    return load_by_key(cx, CLASS_NAME_INDEX, keys, 2, out);
}

enum status
catalog__load_by_id(struct sql_context *cx, uint32_t id, struct cached_table **out)
{
    struct value key = value_oid(id);
    return load_by_key(cx, CLASS_OID_INDEX, &key, 1, out);
}
