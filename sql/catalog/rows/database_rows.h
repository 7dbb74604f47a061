/* database_rows.h: which database a row of a catalog table belongs to.
 *
 * Promises: all databases share the catalog tables, and a context reads only the rows of its
 *           own database and those that are common to all. A row of another database than
 *           `postgres` ends with a mark, the id of that database, which is no column in SQL.
 * Thread:   any.
 * See:      docs/adr/0092-databases.md, docs/format/catalog.md.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "sql/catalog/catalog.h"

static inline bool
catalog_is_beside_postgres(const struct sql_context *cx)
{
    return cx->database_id != DATABASE_POSTGRES_OID && cx->database_id != DATABASE_ALL;
}

/* SCHEMA_PUBLIC is in every database, so locks and what sessions tell each other name it by an
 * id that no object has: that of the database, with a high bit. Other ids stay as they are. */
static inline uint32_t
catalog_cluster_wide_id(const struct sql_context *cx, uint32_t id)
{
    return id == SCHEMA_PUBLIC ? cx->database_id | ROW_ARRAY_OID_BIT : id;
}

/* The reverse. */
static inline uint32_t
catalog_id_in_database(const struct sql_context *cx, uint32_t id)
{
    return id == catalog_cluster_wide_id(cx, SCHEMA_PUBLIC) ? SCHEMA_PUBLIC : id;
}

/* The catalog tables whose rows can have a mark. */
const uint32_t *catalog_database_tables(unsigned *count_out);
bool catalog_table_has_databases(struct object_id table);
/* DATABASE_ALL for a row that is common to all. `table` is one of catalog_database_tables(). */
uint32_t catalog_database_of_row(const struct table_def *table, struct slice tuple);
/* Takes the rows of other databases out, and returns how many are left. */
unsigned catalog_keep_own_rows(const struct sql_context *cx, const struct table_def *table,
                               struct row_view *rows, unsigned count);
/* Encodes a row, with the mark of `database` if it needs one. */
void catalog_encode_row(const struct table_def *table, const struct column_value *columns,
                        uint32_t database, struct buf *out);
/* What storage is told of a catalog table: its columns, and room for the mark. */
const struct table_definition *catalog_stored_definition(struct arena *arena,
                                                         const struct table_def *table);
/* And of one of its indexes. One whose keys can be the same in several databases ends with the
 * mark. Its scans then find a row of each database for a key. */
struct index_definition catalog_stored_index(const struct index_def *index);
