/* database_rows.c: see database_rows.h.
 *
 * The mark is the column behind the last one that a catalog table can have, and those between
 * are NULL. So a later release can add columns, and the mark is read without decoding the row.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/catalog/rows/database_rows.h"
#include "sql/catalog/builtin.h"
#include "sql/catalog/objects/foreign.h"
#include "sql/catalog/rows/change.h"
#include "sql/catalog/rows/rows.h"
#include "sql/func/system/acl.h"

#define MARK_NO 40U /* stored */
_Static_assert(CATALOG_COLUMNS_MAX <= MARK_NO, "the mark follows all columns");

/* Those that also describe built-in relations and schemas come first. */
#define DESCRIBING_COUNT 5U
static const uint32_t tables[] = {PG_CLASS_OID,          PG_ATTRIBUTE_OID,
                                  PG_INDEX_OID,          PG_CONSTRAINT_OID,
                                  PG_NAMESPACE_OID,      RUSTYDB_ACL_OID,
                                  RUSTYDB_COMMENT_OID,   PG_ATTRDEF_OID,
                                  PG_DEPEND_OID,         PG_SEQUENCE_OID,
                                  PG_STATISTIC_OID,      PG_REWRITE_OID,
                                  PG_ENUM_OID,           RUSTYDB_FUNCTION_OID,
                                  RUSTYDB_TYPE_OID,      DEFAULT_ACL_OID,
                                  RUSTYDB_POLICY_OID,    INHERIT_OID,
                                  PARTITION_KEY_OID,     RUSTYDB_FOREIGN_OID,
                                  LARGE_OBJECT_OID,      PG_LARGEOBJECT_OID,
                                  RUSTYDB_TRIGGER_OID,   FUNCTION_CONFIG_OID,
                                  RUSTYDB_EXTENSION_OID, RUSTYDB_EVENT_TRIGGER_OID,
                                  RUSTYDB_COLLATION_OID};

const uint32_t *
catalog_database_tables(unsigned *count_out)
{
    *count_out = ARRAY_SIZE(tables);
    return tables;
}

static unsigned
place_of(struct object_id table)
{
    unsigned no = 0;
    while (no < ARRAY_SIZE(tables) && tables[no] != table.v) {
        no++;
    }
    return no;
}

bool
catalog_table_has_databases(struct object_id table)
{
    return table.v < CATALOG_OBJECT_ID_END && place_of(table) < ARRAY_SIZE(tables);
}

/* Is the row about a built-in relation or schema, a role, a database or a tablespace? Its first
 * two columns tell. */
static bool
is_common(const struct table_def *table, const struct column_value *columns)
{
    if (table->id.v == RUSTYDB_COMMENT_OID) {
        return comment_is_shared(get_u32(columns[COL_RUSTYDB_COMMENT_CLASSOID].bytes.data));
    }
    if (table->id.v == RUSTYDB_ACL_OID) {
        return columns[COL_RUSTYDB_ACL_KIND].bytes.data[0] == ACL_TABLESPACE;
    }
    uint32_t id = get_u32(columns[0].bytes.data);
    return place_of(table->id) < DESCRIBING_COUNT && id < CATALOG_OBJECT_ID_END &&
           (id != SCHEMA_PUBLIC || table->id.v != PG_NAMESPACE_OID);
}

static bool
has_mark(struct slice tuple)
{
    return tuple_column_count(tuple) > MARK_NO;
}

uint32_t
catalog_database_of_row(const struct table_def *table, struct slice tuple)
{
    struct column_value columns[2];
    if (has_mark(tuple)) {
        return get_u32(tuple.data + tuple.size - sizeof(uint32_t));
    }
    tuple_decode(tuple, table->storage.kinds, ARRAY_SIZE(columns), columns);
    return is_common(table, columns) ? DATABASE_ALL : DATABASE_POSTGRES_OID;
}

static bool
is_visible(uint32_t database, const struct table_def *table, struct slice tuple)
{
    if (database == DATABASE_POSTGRES_OID) {
        return !has_mark(tuple);
    }
    uint32_t owner = catalog_database_of_row(table, tuple);
    return owner == database || owner == DATABASE_ALL;
}

unsigned
catalog_keep_own_rows(const struct sql_context *cx, const struct table_def *table,
                      struct row_view *rows, unsigned count)
{
    if (cx->database_id == DATABASE_ALL || !catalog_table_has_databases(table->id)) {
        return count;
    }
    unsigned kept = 0;
    for (unsigned i = 0; i < count; i++) {
        if (is_visible(cx->database_id, table, rows[i].tuple)) {
            rows[kept++] = rows[i];
        }
    }
    return kept;
}

static void
fill_kinds(const struct table_def *table, enum column_kind *kinds_out)
{
    for (unsigned i = 0; i <= MARK_NO; i++) {
        kinds_out[i] = i < table->column_count ? table->storage.kinds[i] : COLUMN_UINT4;
    }
}

void
catalog_encode_row(const struct table_def *table, const struct column_value *columns,
                   uint32_t database, struct buf *out)
{
    if (database == DATABASE_ALL || database == DATABASE_POSTGRES_OID ||
        !catalog_table_has_databases(table->id) || is_common(table, columns)) {
        tuple_encode(out, table->storage.kinds, columns, table->column_count);
        return;
    }
    enum column_kind kinds[MARK_NO + 1];
    struct column_value marked[MARK_NO + 1];
    uint8_t mark[sizeof(database)];
    fill_kinds(table, kinds);
    for (unsigned i = 0; i < MARK_NO; i++) {
        marked[i] =
            i < table->column_count ? columns[i] : (struct column_value){.is_null = true};
    }
    put_u32(mark, database);
    marked[MARK_NO] = (struct column_value){.bytes = slice_make(mark, sizeof(mark))};
    tuple_encode(out, kinds, marked, ARRAY_SIZE(marked));
}

const struct table_definition *
catalog_stored_definition(struct arena *arena, const struct table_def *table)
{
    if (!catalog_table_has_databases(table->id)) {
        return &table->storage;
    }
    struct table_definition *definition = arena_new(arena, struct table_definition);
    *definition = table->storage;
    definition->column_count = MARK_NO + 1;
    fill_kinds(table, definition->kinds);
    return definition;
}

/* These have keys without a unique id: a name, or an id that each database can have, such as
 * that of a large object, a built-in object or the schema `public`. */
static bool
ends_with_mark(struct object_id index)
{
    static const uint32_t indexes[] = {ACL_INDEX,
                                       CLASS_NAME_INDEX,
                                       COLLATION_NAME_INDEX,
                                       COMMENT_INDEX,
                                       DEFAULT_ACL_KEY_INDEX,
                                       EVENT_TRIGGER_NAME_INDEX,
                                       EXTENSION_NAME_INDEX,
                                       FUNCTION_NAME_INDEX,
                                       LARGE_OBJECT_INDEX,
                                       LARGE_PAGE_INDEX,
                                       NAMESPACE_OID_INDEX,
                                       TYPE_NAME_INDEX};
    bool found = false;
    for (size_t i = 0; i < ARRAY_SIZE(indexes); i++) {
        found |= indexes[i] == index.v;
    }
    return found;
}

struct index_definition
catalog_stored_index(const struct index_def *index)
{
    struct index_definition definition = index->storage;
    if (ends_with_mark(index->id)) {
        definition.columns[definition.column_count++] =
            (struct index_column){.column_no = MARK_NO, .kind = COLUMN_UINT4};
        definition.nulls_not_distinct = true;
    }
    return definition;
}
