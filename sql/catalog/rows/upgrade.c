/* upgrade.c: what the catalogs say of the built-in relations: written by the bootstrap,
 * brought up to this version's definitions at each new primary.
 *
 * A cluster keeps its catalogs when its program is replaced. A later version may have more
 * relations, indexes and columns. While nodes are replaced one by one, an earlier one can be
 * the primary again: it leaves alone what it does not know.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/release.h"
#include "sql/catalog/access/access_rows.h"
#include "sql/catalog/builtin.h"
#include "sql/catalog/cache/generation.h"
#include "sql/catalog/objects/database.h"
#include "sql/catalog/objects/object_rows.h"
#include "sql/catalog/rows/database_rows.h"
#include "sql/catalog/rows/rows.h"
#include "sql/catalog/views/shown_columns.h"
#include "storage/page/pages_versions.h"

#include <string.h>

static const struct {
    const char *name;
    uint32_t release;
} added_relations[] = {
#define ADDED(name, major, minor, patch)
#define ADDED_RELATION(name, major, minor, patch) {name, RELEASE_NUMBER(major, minor, patch)},
#include "sql/func/added.def"
#undef ADDED
#undef ADDED_RELATION
};

/* An earlier release fails when it is asked for the size of a table that it does not know. */
static bool
waits_for_finalize(const struct sql_context *cx, const struct table_def *table)
{
    for (size_t i = 0; i < ARRAY_SIZE(added_relations) && table->kind == RELATION_TABLE; i++) {
        if (strcmp(added_relations[i].name, table->name) == 0) {
            return pages_versions(store_pages(cx->store)).cluster < added_relations[i].release;
        }
    }
    return false;
}

enum status
catalog_require_release(struct sql_context *cx, uint32_t release, const char *what)
{
    return pages_versions(store_pages(cx->store)).cluster >= release
               ? STATUS_OK
               : release_refuse_until(cx->diag, release, what);
}

enum status
catalog__require_table(struct sql_context *cx, uint32_t table, uint32_t release,
                       const char *what)
{
    bool has;
    TRY(catalog__has_table(cx, table, &has));
    return has ? STATUS_OK : release_refuse_until(cx->diag, release, what);
}

/* ---- writing ---- */
enum status
catalog__create_builtin(struct sql_context *cx, const struct table_def *table)
{
    if (table->kind != RELATION_TABLE) {
        return STATUS_OK;
    }
    TRY(table_create(cx->txn, table->id, catalog_stored_definition(cx->arena, table),
                     cx->diag));
    for (unsigned i = 0; i < table->index_count; i++) {
        struct change_result result = {0};
        const struct index_definition definition = catalog_stored_index(&table->indexes[i]);
        TRY(index_create(cx->txn, &definition, &result, cx->diag));
    }
    return STATUS_OK;
}

static enum status
describe_column(struct sql_context *cx, uint32_t relation, unsigned no,
                const struct column_def *column, bool not_null)
{
    struct new_column copy = {.name = column->name,
                              .type = column->type,
                              .typmod = column->typmod,
                              .not_null = not_null};
    return catalog__add_attribute_row(cx, relation, no, &copy);
}

/* Writes the constraint of a unique index, unless it is there. */
static enum status
describe_key(struct sql_context *cx, const struct table_def *table,
             const struct index_def *index, unsigned *changed_io)
{
    struct value key = value_oid(index->id.v);
    struct catalog_scan scan;
    bool found = false;
    txn_next_command(cx->txn);
    TRY(catalog__scan(cx, CONSTRAINT_ID_INDEX, &key, 1, &scan));
    enum status status = catalog__scan_next(cx, &scan, &found);
    catalog__scan_close(&scan);
    if (status != STATUS_OK || found || index->constraint == CONSTRAINT_NONE) {
        return status;
    }
    (*changed_io)++;
    return catalog_add_key(cx, table, index, index->name, index->constraint);
}

static enum status
describe_index(struct sql_context *cx, const struct table_def *table,
               const struct index_def *index)
{
    unsigned count = index->storage.column_count;
    struct class_row row = {index->id.v,    table->schema, index->name,
                            RELATION_INDEX, count,         NULL};
    TRY(catalog__add_class_row(cx, &row));
    for (unsigned i = 0; i < count; i++) {
        const struct column_def *column = &table->columns[index->storage.columns[i].column_no];
        TRY(describe_column(cx, index->id.v, i + 1, column, false));
    }
    static const struct new_index plain = {0};
    return catalog__add_index_row(cx, table, &index->storage, &plain);
}

static enum relation_kind
shown_kind(const struct table_def *table)
{
    return relation_is_computed_catalog(table) ? RELATION_TABLE : table->kind;
}

/* Returns the type that pg_attribute names for a column. */
static const struct type *
shown_type(const struct sql_context *cx, const struct table_def *table, unsigned no)
{
    return shown_column_is_acl(table, no) && shown_acls_are_typed(cx) ? TYPE_ACLITEM_ARRAY
                                                                      : table->columns[no].type;
}

static enum status
describe_relation(struct sql_context *cx, const struct table_def *table)
{
    struct class_row row = {table->id.v,       table->schema,       table->name,
                            shown_kind(table), table->column_count, NULL};
    TRY(catalog__add_class_row(cx, &row));
    for (unsigned i = 0; i < table->column_count; i++) {
        struct column_def column = table->columns[i];
        column.type = shown_type(cx, table, i);
        TRY(describe_column(cx, table->id.v, i + 1, &column, column.not_null));
    }
    return STATUS_OK;
}

enum status
catalog__describe_builtin(struct sql_context *cx, const struct table_def *table)
{
    TRY(describe_relation(cx, table));
    for (unsigned i = 0; i < table->index_count; i++) {
        TRY(describe_index(cx, table, &table->indexes[i]));
    }
    return STATUS_OK;
}

/* ---- comparing ---- */
static bool
text_is(const struct value *value, const char *text)
{
    return slice_equal(value->bytes, slice_from_text(text));
}

/* *same_out: pg_class has the relation, with this name and kind. */
static enum status
has_class_row(struct sql_context *cx, uint32_t id, const char *name, enum relation_kind kind,
              bool *exists_out, bool *same_out)
{
    struct value key = value_oid(id);
    struct catalog_scan scan;
    TRY(catalog__scan(cx, CLASS_OID_INDEX, &key, 1, &scan));
    enum status status = catalog__scan_next(cx, &scan, exists_out);
    *same_out = status == STATUS_OK && *exists_out &&
                text_is(&scan.values[COL_PG_CLASS_RELNAME], name) &&
                scan.values[COL_PG_CLASS_RELKIND].b == kind;
    catalog__scan_close(&scan);
    return status;
}

/* Release 0.6.0 gave system relations no row type. */
static enum status
give_row_type(struct sql_context *cx, uint32_t id, unsigned *changed_io)
{
    struct value key = value_oid(id);
    struct catalog_scan scan;
    bool found = false;
    txn_next_command(cx->txn);
    TRY(catalog__scan(cx, CLASS_OID_INDEX, &key, 1, &scan));
    enum status status = catalog__scan_next(cx, &scan, &found);
    bool lacks_it = status == STATUS_OK && found && scan.values[COL_PG_CLASS_RELTYPE].u32 == 0;
    catalog__scan_close(&scan);
    *changed_io += lacks_it;
    return lacks_it
               ? catalog__set_field(cx, CLASS_OID_INDEX, &key, 1, COL_PG_CLASS_RELTYPE, key)
               : status;
}

/* How many columns pg_attribute has, and how many of them from the first on are this version's.
 */
static enum status
compare_columns(struct sql_context *cx, const struct table_def *table, unsigned *count_out,
                unsigned *same_out)
{
    struct value key = value_oid(table->id.v);
    struct catalog_scan scan;
    *count_out = *same_out = 0;
    TRY(catalog__scan(cx, ATTRIBUTE_INDEX, &key, 1, &scan));
    bool found = false;
    enum status status;
    while ((status = catalog__scan_next(cx, &scan, &found)) == STATUS_OK && found) {
        const uint32_t type = scan.values[COL_PG_ATTRIBUTE_ATTTYPID].u32;
        unsigned no = (*count_out)++;
        if (*same_out == no && no < table->column_count &&
            text_is(&scan.values[COL_PG_ATTRIBUTE_ATTNAME], table->columns[no].name) &&
            (type == table->columns[no].type->oid || type == shown_type(cx, table, no)->oid)) {
            (*same_out)++;
        }
    }
    catalog__scan_close(&scan);
    return status;
}

/* ---- bringing up to date ---- */
static enum status
describe_anew(struct sql_context *cx, const struct table_def *table)
{
    struct value key = value_oid(table->id.v);
    TRY(catalog__delete_where(cx, CLASS_OID_INDEX, &key, 1));
    TRY(catalog__delete_where(cx, ATTRIBUTE_INDEX, &key, 1));
    txn_next_command(cx->txn);
    return describe_relation(cx, table);
}

static enum status
upgrade_indexes(struct sql_context *cx, const struct table_def *table, unsigned *changed_io)
{
    for (unsigned i = 0; i < table->index_count; i++) {
        const struct index_def *index = &table->indexes[i];
        bool exists = false, same = false;
        TRY(has_class_row(cx, index->id.v, index->name, RELATION_INDEX, &exists, &same));
        if (!exists) {
            struct change_result result = {0};
            TRY(index_create(cx->txn, &index->storage, &result, cx->diag));
            TRY(describe_index(cx, table, index));
            (*changed_io)++;
        }
    }
    return STATUS_OK;
}

/* A row of release 0.6.0 names the type in which the column is stored. */
static enum status
upgrade_column_type(struct sql_context *cx, const struct table_def *table, unsigned no,
                    unsigned *changed_io)
{
    const struct type *type = shown_type(cx, table, no);
    const struct value keys[] = {value_oid(table->id.v), value_i16((int)no + 1)};
    struct catalog_scan scan;
    bool found = false;
    if (type == table->columns[no].type) {
        return STATUS_OK;
    }
    txn_next_command(cx->txn);
    TRY(catalog__scan(cx, ATTRIBUTE_INDEX, keys, 2, &scan));
    const enum status status = catalog__scan_next(cx, &scan, &found);
    const bool is_old =
        status == STATUS_OK && found &&
        scan.values[COL_PG_ATTRIBUTE_ATTTYPID].u32 == table->columns[no].type->oid;
    catalog__scan_close(&scan);
    if (!is_old) {
        return status;
    }
    (*changed_io)++;
    TRY(catalog__set_field(cx, ATTRIBUTE_INDEX, keys, 2, COL_PG_ATTRIBUTE_ATTTYPID,
                           value_oid(type->oid)));
    txn_next_command(cx->txn);
    return catalog__set_field(cx, ATTRIBUTE_INDEX, keys, 2, COL_PG_ATTRIBUTE_ATTCOLLATION,
                              value_oid(type_collation(type)));
}

static enum status
upgrade_relation(struct sql_context *cx, const struct table_def *table, unsigned *changed_io)
{
    bool exists = false, same = false;
    TRY(has_class_row(cx, table->id.v, table->name, shown_kind(table), &exists, &same));
    if (!exists && waits_for_finalize(cx, table)) {
        return STATUS_OK;
    }
    if (!exists) {
        (*changed_io)++;
        TRY(catalog__create_builtin(cx, table));
        return catalog__describe_builtin(cx, table);
    }
    unsigned stored = 0, alike = 0;
    TRY(compare_columns(cx, table, &stored, &alike));
    same = same && stored == table->column_count && alike == stored;
    if (table->kind == RELATION_TABLE) {
        /* Rows are there: columns can only be added, and a later version's stay. */
        same = same || alike != stored;
        if (!same) {
            TRY(table_alter(cx->txn, table->id, catalog_stored_definition(cx->arena, table),
                            cx->diag));
        }
    }
    if (!same) {
        (*changed_io)++;
        TRY(describe_anew(cx, table));
    }
    for (unsigned i = 0; i < table->column_count; i++) {
        TRY(upgrade_column_type(cx, table, i, changed_io));
    }
    TRY(give_row_type(cx, table->id.v, changed_io));
    return upgrade_indexes(cx, table, changed_io);
}

enum status
catalog__describe_keys(struct sql_context *cx, unsigned *changed_io)
{
    const struct catalogs *catalogs = cx->catalog->catalogs;
    for (unsigned i = 0; i < catalogs->builtin_count; i++) {
        const struct table_def *table = &catalogs->builtins[i];
        bool exists = false;
        txn_next_command(cx->txn);
        TRY(table->index_count == 0 ? STATUS_OK : catalog__has_table(cx, table->id.v, &exists));
        for (unsigned k = 0; exists && k < table->index_count; k++) {
            TRY(describe_key(cx, table, &table->indexes[k], changed_io));
        }
    }
    return STATUS_OK;
}

static enum status
make_room_for_marks(struct sql_context *cx, const struct table_def *table)
{
    TRY(table_alter(cx->txn, table->id, catalog_stored_definition(cx->arena, table), cx->diag));
    txn_next_command(cx->txn);
    for (unsigned i = 0; i < table->index_count; i++) {
        const struct index_definition definition = catalog_stored_index(&table->indexes[i]);
        struct change_result result = {0};
        if (definition.column_count != table->indexes[i].storage.column_count) {
            TRY(object_drop(cx->txn, definition.index, cx->diag));
            TRY(index_create(cx->txn, &definition, &result, cx->diag));
        }
    }
    return STATUS_OK;
}

static enum status
allow_databases(struct sql_context *cx, unsigned *changed_io)
{
    bool has;
    TRY(catalog__has_databases(cx, &has));
    if (has || pages_versions(store_pages(cx->store)).cluster < DATABASES_SINCE) {
        return STATUS_OK;
    }
    bool lacks_comment;
    TRY(catalog__implies_public_comment(cx, &lacks_comment));
    unsigned count;
    const uint32_t *tables = catalog_database_tables(&count);
    for (unsigned i = 0; i < count; i++) {
        TRY(make_room_for_marks(cx, catalog__builtin_by_id(cx->catalog->catalogs, tables[i])));
    }
    (*changed_io)++;
    txn_next_command(cx->txn);
    TRY(lacks_comment ? catalog__add_public_comment(cx) : STATUS_OK);
    return catalog__add_templates(cx);
}

enum status
catalog_upgrade(struct sql_context *cx, unsigned *changed_out)
{
    const struct catalogs *catalogs = cx->catalog->catalogs;
    *changed_out = 0;
    for (unsigned i = 0; i < catalogs->builtin_count; i++) {
        TRY(upgrade_relation(cx, &catalogs->builtins[i], changed_out));
    }
    for (unsigned i = 0; i < catalogs->builtin_count; i++) {
        TRY(catalog__mirror_acl(cx, catalogs->builtins[i].id.v, changed_out));
    }
    TRY(catalog__describe_keys(cx, changed_out));
    txn_next_command(cx->txn);
    TRY(catalog__add_predefined_roles(cx, changed_out));
    return allow_databases(cx, changed_out);
}
