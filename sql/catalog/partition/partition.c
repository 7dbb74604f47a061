/* partition.c: what the catalogs say of partitioned tables and partitions, read into their
 * definitions. See partition.h; the text of a bound is in docs/format/catalog.md.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/catalog/builtin.h"
#include "sql/catalog/cache/generation.h"
#include "sql/catalog/objects/database.h"
#include "sql/catalog/objects/object_rows.h"
#include "sql/catalog/partition/partition_rows.h"
#include "sql/catalog/rows/rows.h"
#include "sql/func/func_catalog.h"
#include "sql/types/array.h"
#include "storage/txn/snapshot.h"

#include <stdlib.h>

/* ---- pg_class.relpartbound ---- */
#define BOUND_PREFIX "{BOUND "
#define BASIS_PREFIX " basis "

static const struct type *
type_of_value(const struct partitioning *p, unsigned no)
{
    return p->keys[no % p->key_count].type;
}

const char *
catalog__bound_text(struct arena *arena, const struct partitioning *p,
                    const struct partition *partition)
{
    const struct partition_bound *bound = &partition->bound;
    struct buf text = BUF_EMPTY;
    buf_printf(&text, BOUND_PREFIX "%u %d %u %u %u", partition->table.v, bound->is_default,
               bound->modulus, bound->remainder, bound->count);
    for (unsigned i = 0; i < bound->count; i++) {
        const struct bound_value *one = &bound->values[i];
        struct column_value column = {0};
        uint8_t scratch[16];
        if (one->infinity != 0 || one->value.is_null) {
            buf_append_text(&text, one->infinity < 0 ? " -" : one->infinity > 0 ? " +" : " n");
            continue;
        }
        value_to_column(type_of_value(p, i), &one->value, scratch, &column);
        buf_append_text(&text, " x");
        for (size_t k = 0; k < column.bytes.size; k++) {
            buf_printf(&text, "%02x", column.bytes.data[k]);
        }
    }
    if (!key_basis_equal(&partition->basis, &key_basis_first)) {
        buf_printf(&text, BASIS_PREFIX "%u %s", partition->basis.release,
                   partition->basis.c_library);
    }
    const char *kept = arena_printf(arena, "%.*s}", (int)text.size, (const char *)text.data);
    buf_deinit(&text);
    return kept;
}

static uint32_t
take_number(const char **text)
{
    char *end;
    uint32_t number = (uint32_t)strtoul(*text, &end, 10);
    *text = end;
    return number;
}

static struct slice
take_bytes(const char **text, struct arena *arena)
{
    size_t size = strcspn(*text, " }") / 2;
    uint8_t *bytes = arena_zalloc(arena, size + 1);
    for (size_t i = 0; i < size; i++, *text += 2) {
        bytes[i] = (uint8_t)strtoul((char[]){(*text)[0], (*text)[1], 0}, NULL, 16);
    }
    return slice_make(bytes, size);
}

static void
read_bound(const struct partitioning *p, const char *text, struct arena *arena,
           struct partition *out)
{
    struct partition_bound *bound = &out->bound;
    text += strlen(BOUND_PREFIX);
    out->table.v = take_number(&text);
    bound->is_default = take_number(&text) != 0;
    bound->modulus = take_number(&text);
    bound->remainder = take_number(&text);
    bound->count = take_number(&text);
    bound->values = arena_array(arena, struct bound_value, bound->count + 1);
    for (unsigned i = 0; i < bound->count; i++) {
        struct bound_value *one = &bound->values[i];
        char kind = text[1];
        text += 2;
        one->infinity = (kind == '+') - (kind == '-');
        one->value.is_null = kind == 'n';
        if (kind == 'x') {
            const struct column_value column = {.bytes = take_bytes(&text, arena)};
            value_from_column(type_of_value(p, i), &column, &one->value);
        }
    }
    out->basis = key_basis_first;
    if (strncmp(text, BASIS_PREFIX, strlen(BASIS_PREFIX)) == 0) {
        text += strlen(BASIS_PREFIX);
        out->basis.release = take_number(&text);
        out->basis.c_library = arena_strndup(arena, text + 1, strcspn(text + 1, "}"));
    }
}

static bool
has_mark(struct slice text, const char *mark)
{
    const size_t size = strlen(mark);
    return text.size > size && memcmp(text.data + text.size - size, mark, size) == 0;
}

static bool
says_detaching(struct slice text)
{
    return has_mark(text, PARTITION_DETACHING_MARK);
}

bool
table_is_parted(const struct table_def *table)
{
    return table->bound != NULL &&
           has_mark(slice_from_text(table->bound), PARTITION_PARTED_MARK);
}

bool
table_is_detaching(const struct table_def *table)
{
    return table->bound != NULL && says_detaching(slice_from_text(table->bound));
}

uint32_t
catalog__table_of_bound(const char *text)
{
    if (strncmp(text, BOUND_PREFIX, strlen(BOUND_PREFIX)) != 0) {
        return 0;
    }
    text += strlen(BOUND_PREFIX);
    return take_number(&text);
}

/* ---- definitions ---- */
static enum status
read_required(struct sql_context *cx, uint32_t index, uint32_t id, struct value **row_out)
{
    struct value key = value_oid(id);
    TRY(catalog__read_row(cx, index, &key, 1, row_out));
    return *row_out != NULL ? STATUS_OK
                            : diag_fail(cx->diag, STATUS_NOT_FOUND, SQLSTATE_INTERNAL_ERROR,
                                        "cache lookup failed for relation %u", id);
}

/* The context may be that of a session in another database, so `cx->encoding` is no use. */
static enum status
load_encoding(struct sql_context *cx, struct object_id table, struct partitioning *p)
{
    struct database database;
    uint32_t id = cx->database_id;
    TRY(id == DATABASE_ALL ? catalog_database_of_relation(cx, table, &id) : STATUS_OK);
    TRY(catalog_database_by_id(cx, id, &database));
    p->encoding = database.encoding;
    return STATUS_OK;
}

static enum status
load_key(struct sql_context *cx, struct cached_table *table, struct partitioning *p)
{
    struct value *row, number, oid, collation;
    TRY(read_required(cx, PARTITION_KEY_INDEX, table->def.id.v, &row));
    const struct value *expressions = &row[COL_RUSTYDB_PARTITION_KEY_PARTEXPRS];
    struct array numbers =
        array_open(TYPE_INT2VECTOR, row[COL_RUSTYDB_PARTITION_KEY_PARTATTRS].bytes);
    struct array types =
        array_open(TYPE_OIDVECTOR, row[COL_RUSTYDB_PARTITION_KEY_PARTTYPES].bytes);
    struct array collations =
        array_open(TYPE_OIDVECTOR, row[COL_RUSTYDB_PARTITION_KEY_PARTCOLLATION].bytes);
    p->strategy = (enum partition_strategy)row[COL_RUSTYDB_PARTITION_KEY_PARTSTRAT].b;
    if (!expressions->is_null) {
        p->expressions =
            arena_strndup(&table->arena, expressions->bytes.data, expressions->bytes.size);
    }
    while (array_next(&numbers, &number) && array_next(&types, &oid) &&
           array_next(&collations, &collation)) {
        struct partition_key *key = &p->keys[p->key_count++];
        key->collation = collation.u32;
        key->column_no = number.i16 == 0 ? COLUMN_COMPUTED : (uint16_t)(number.i16 - 1);
        TRY(catalog__named_type(cx, oid.u32, &key->type));
    }
    return p->strategy == PARTITION_BY_HASH ? load_encoding(cx, table->def.id, p) : STATUS_OK;
}

/* The definitions of a REPEATABLE READ transaction may be ahead of its snapshot. */
static enum status
snapshot_shows_detaching(struct sql_context *cx, struct object_id table, bool *shows_out)
{
    *shows_out = true;
    if (cx->catalog->ahead_csn.v == 0) {
        return STATUS_OK;
    }
    struct sql_context behind = catalog__behind(cx);
    struct value key = value_oid(table.v), *row = NULL;
    const struct snapshot snapshot = txn_snapshot(cx->txn);
    const bool looks_at_newest = txn_looks_at_newest(cx->txn);
    txn_look_again(cx->txn);
    enum status status = catalog__read_row(&behind, CLASS_OID_INDEX, &key, 1, &row);
    if (looks_at_newest) {
        txn_look_at_newest_again(cx->txn, snapshot);
    }
    *shows_out = status == STATUS_OK && row != NULL &&
                 !row[COL_PG_CLASS_RELPARTBOUND].is_null &&
                 says_detaching(row[COL_PG_CLASS_RELPARTBOUND].bytes);
    return status;
}

static enum status
load_bounds(struct sql_context *cx, struct cached_table *table, const struct buf *ids,
            struct partitioning *p)
{
    p->count = (unsigned)(ids->size / sizeof(struct object_id));
    p->partitions = arena_array(&table->arena, struct partition, p->count + 1);
    for (unsigned i = 0; i < p->count; i++) {
        struct partition *partition = &p->partitions[i];
        struct value *row;
        TRY(read_required(cx, CLASS_OID_INDEX, catalog__id_at(ids, i).v, &row));
        struct slice text = row[COL_PG_CLASS_RELPARTBOUND].bytes;
        read_bound(p, arena_strndup(cx->arena, text.data, text.size), &table->arena, partition);
        partition->is_partitioned = catalog__is_partitioned(row);
        partition->is_detaching = says_detaching(text);
        partition->is_parted = has_mark(text, PARTITION_PARTED_MARK);
        if (partition->is_detaching) {
            TRY(snapshot_shows_detaching(cx, partition->table, &partition->has_left));
        }
    }
    partitioning_index(p, &table->arena);
    return STATUS_OK;
}

enum status
catalog__parent_of(struct sql_context *cx, struct object_id relation,
                   struct object_id *parent_out)
{
    struct value key = value_oid(relation.v), *row;
    TRY(catalog__read_row(cx, INHERIT_INDEX, &key, 1, &row));
    parent_out->v = row == NULL ? 0 : row[COL_RUSTYDB_INHERIT_INHPARENT].u32;
    return STATUS_OK;
}

enum status
catalog__load_partitions(struct sql_context *cx, struct cached_table *table)
{
    struct table_def *def = &table->def;
    if (def->bound != NULL) {
        TRY(catalog__parent_of(cx, def->id, &def->parent));
        for (unsigned i = 0; i < def->index_count; i++) {
            TRY(catalog__parent_of(cx, def->indexes[i].id, &def->indexes[i].parent));
        }
    }
    if (def->partitioning == NULL) {
        return STATUS_OK;
    }
    struct buf ids = BUF_EMPTY;
    TRY(load_key(cx, table, def->partitioning));
    enum status status = catalog__collect_ids(cx, INHERIT_PARENT_INDEX, def->id,
                                              COL_RUSTYDB_INHERIT_INHRELID, 0, &ids);
    if (status == STATUS_OK) {
        status = load_bounds(cx, table, &ids, def->partitioning);
    }
    buf_deinit(&ids);
    return status;
}

/* ---- between a partition and its parent ---- */
static bool
is_named(const struct column_def *column, const char *name)
{
    return !column->dropped && strcmp(column->name, name) == 0;
}

uint16_t *
partition_column_map(const struct table_def *from, const struct table_def *to,
                     struct arena *arena)
{
    uint16_t *map = arena_array(arena, uint16_t, from->column_count + 1);
    unsigned no = 0; /* the next column usually follows the last one */
    for (unsigned i = 0; i < from->column_count; i++) {
        map[i] = COLUMN_ABSENT;
        for (unsigned k = 0; !from->columns[i].dropped && k < to->column_count; k++, no++) {
            if (is_named(&to->columns[no % to->column_count], from->columns[i].name)) {
                map[i] = (uint16_t)(no++ % to->column_count);
                break;
            }
        }
    }
    return map;
}

int
partition_no(const struct partitioning *p, struct object_id table)
{
    for (unsigned i = 0; i < p->count; i++) {
        if (p->partitions[i].table.v == table.v) {
            return (int)i;
        }
    }
    return PARTITION_NONE;
}

static enum status
list_tree(struct sql_context *cx, const struct table_def *table, bool with_detaching,
          struct partition_tree *tree)
{
    *tree = (struct partition_tree){1, arena_new(cx->arena, const struct table_def *)};
    tree->tables[0] = table;
    for (unsigned i = 0, room = 1; i < tree->count; i++) {
        const struct partitioning *p = tree->tables[i]->partitioning;
        if (p != NULL && tree->count + p->count > room) {
            room = 2 * (tree->count + p->count);
            tree->tables = memcpy(arena_array(cx->arena, const struct table_def *, room),
                                  tree->tables, tree->count * sizeof(*tree->tables));
        }
        for (unsigned k = 0; p != NULL && k < p->count; k++) {
            if (with_detaching || !p->partitions[k].is_detaching) {
                TRY(catalog_table_by_id(cx, p->partitions[k].table,
                                        &tree->tables[tree->count++]));
            }
        }
    }
    return STATUS_OK;
}

enum status
catalog_partition_tree(struct sql_context *cx, const struct table_def *table,
                       struct partition_tree *tree_out)
{
    return list_tree(cx, table, true, tree_out);
}

enum status
catalog_staying_tree(struct sql_context *cx, const struct table_def *table,
                     struct partition_tree *tree_out)
{
    return list_tree(cx, table, false, tree_out);
}

/* Constraints go by the newest state. No row may come to refer to a partition that is being
 * detached, but the parent's foreign keys guard its own rows until it is parted. */
bool
partition_is_read(const struct sql_context *cx, const struct partition *partition)
{
    return !partition->is_detaching ||
           (cx->acting.exempt[0] != 0 ? !cx->acting.finds_keys && !partition->is_parted
                                      : !partition->has_left);
}

/* As in PostgreSQL, REPEATABLE READ still writes to a partition that it does not read. */
bool
partition_takes_rows(const struct sql_context *cx, const struct partition *partition)
{
    return !partition->is_parted && (partition_is_read(cx, partition) ||
                                     txn_isolation(cx->txn) == ISOLATION_REPEATABLE_READ);
}

const struct index_def *
partition_index(const struct table_def *partition, struct object_id parent_index)
{
    for (unsigned i = 0; i < partition->index_count; i++) {
        if (partition->indexes[i].parent.v == parent_index.v) {
            return &partition->indexes[i];
        }
    }
    return NULL;
}

const struct constraint_def *
partition_constraint(const struct table_def *partition, const struct constraint_def *of_parent)
{
    for (unsigned i = 0; i < partition->constraint_count; i++) {
        const struct constraint_def *own = &partition->constraints[i];
        if (own->is_inherited &&
            (of_parent->kind == CONSTRAINT_CHECK ? strcmp(own->name, of_parent->name) == 0
                                                 : own->parent.v == of_parent->id.v)) {
            return own;
        }
    }
    return NULL;
}

const struct constraint_def *
table_declared_key(const struct table_def *table, const struct constraint_def *key)
{
    for (unsigned i = 0; i < table->constraint_count; i++) {
        if (table->constraints[i].id.v == key->derived_from.v) {
            return &table->constraints[i];
        }
    }
    return key;
}

const struct constraint_def *
table_reference_of(const struct table_def *table, const struct constraint_def *key)
{
    for (unsigned i = 0; i < table->reference_count; i++) {
        if (constraint_declared_id(&table->references[i]).v == constraint_declared_id(key).v) {
            return &table->references[i];
        }
    }
    return NULL;
}

/* ---- for functions ---- */
void
catalogs_set_partitions(struct catalogs *catalogs, catalog_partition_fn show)
{
    catalogs->show_partition = show;
}

static enum status
show_text(struct sql_context *cx, uint32_t oid, enum partition_text what, struct buf *out,
          bool *found_out)
{
    struct value key = value_oid(oid), *row;
    const struct table_def *table;
    *found_out = false;
    TRY(catalog__read_row(cx, CLASS_OID_INDEX, &key, 1, &row));
    if (row == NULL || catalog__kind_of(row) != RELATION_TABLE || oid < CATALOG_OBJECT_ID_END) {
        return STATUS_OK;
    }
    TRY(catalog_table_by_id(cx, (struct object_id){oid}, &table));
    TRY(cx->catalog->catalogs->show_partition(cx, table, what, out));
    *found_out = out->size > 0;
    return STATUS_OK;
}

enum status
catalog__partition_key_text(struct sql_context *cx, uint32_t oid, struct buf *out,
                            bool *found_out)
{
    return show_text(cx, oid, PARTITION_TEXT_KEY, out, found_out);
}

enum status
catalog__partition_bound_text(struct sql_context *cx, uint32_t oid, struct buf *out,
                              bool *found_out)
{
    return show_text(cx, oid, PARTITION_TEXT_BOUND, out, found_out);
}

enum status
catalog__partition_constraint_text(struct sql_context *cx, uint32_t oid, struct buf *out,
                                   bool *found_out)
{
    return show_text(cx, oid, PARTITION_TEXT_CONSTRAINT, out, found_out);
}

enum status
catalog__partition_member(struct sql_context *cx, uint32_t oid, struct partition_member *out,
                          struct buf *children)
{
    struct value key = value_oid(oid), *row;
    struct object_id id = {oid}, parent = {0};
    *out = (struct partition_member){0};
    TRY(catalog__read_row(cx, CLASS_OID_INDEX, &key, 1, &row));
    if (row == NULL) {
        return STATUS_OK;
    }
    const struct value *bound = &row[COL_PG_CLASS_RELPARTBOUND];
    out->is_detaching = !bound->is_null && says_detaching(bound->bytes);
    if (row[COL_PG_CLASS_RELISPARTITION].b && !out->is_detaching) {
        TRY(catalog__parent_of(cx, id, &parent));
    }
    out->parent = parent.v;
    out->is_partitioned = catalog__is_partitioned(row);
    return out->is_partitioned && children != NULL
               ? catalog__collect_ids(cx, INHERIT_PARENT_INDEX, id,
                                      COL_RUSTYDB_INHERIT_INHRELID, 0, children)
               : STATUS_OK;
}

enum status
catalog_partitions_of(struct sql_context *cx, struct object_id relation, struct buf *ids)
{
    return catalog__partition_member(cx, relation.v, &(struct partition_member){0}, ids);
}
