/* outlines.c: see outlines.h. SPDX-License-Identifier: Apache-2.0 */
#include "sql/catalog/cache/outlines.h"
#include "sql/catalog/builtin.h"
#include "sql/catalog/cache/generation.h"
#include "sql/catalog/objects/object_rows.h"
#include "sql/catalog/rows/rows.h"

#include <stdlib.h>

struct outlines
catalog_outline_builtins(struct sql_context *cx)
{
    const struct catalogs *catalogs = cx->catalog->catalogs;
    struct outlines all = {
        .tables = arena_array(cx->arena, struct table_outline, catalogs->builtin_count)};
    for (unsigned i = 0; i < catalogs->builtin_count; i++) {
        const struct table_def *table = &catalogs->builtins[i];
        if (!relation_stores_rows(table)) {
            continue;
        }
        struct index_outline *indexes =
            arena_array(cx->arena, struct index_outline, table->index_count);
        for (unsigned k = 0; k < table->index_count; k++) {
            const struct index_def *index = &table->indexes[k];
            indexes[k] = (struct index_outline){index->id, index->name, index->storage.unique};
        }
        all.tables[all.count++] = (struct table_outline){.id = table->id,
                                                         .schema_name = table->schema_name,
                                                         .name = table->name,
                                                         .row_count = table->row_count,
                                                         .index_count = table->index_count,
                                                         .indexes = indexes};
    }
    return all;
}

/* A row of pg_class. The id comes first, for catalog__compare_ids(). */
struct relation {
    struct object_id id;
    uint32_t schema;
    const char *name;
    float row_count;
    bool is_index;
};

/* A row of pg_index. */
struct index_link {
    struct object_id table, index;
    bool is_unique;
};

static void
keep_relation(struct arena *arena, const struct value *row, struct buf *out)
{
    const enum relation_kind kind = catalog__kind_of(row);
    if (row[COL_PG_CLASS_OID].u32 < CATALOG_OBJECT_ID_END ||
        (kind != RELATION_TABLE && kind != RELATION_MATERIALIZED && kind != RELATION_INDEX)) {
        return;
    }
    const struct slice name = row[COL_PG_CLASS_RELNAME].bytes;
    const struct relation relation = {.id = {row[COL_PG_CLASS_OID].u32},
                                      .schema = row[COL_PG_CLASS_RELNAMESPACE].u32,
                                      .name = arena_strndup(arena, name.data, name.size),
                                      .row_count = row[COL_PG_CLASS_RELTUPLES].f32,
                                      .is_index = kind == RELATION_INDEX};
    buf_append(out, &relation, sizeof(relation));
}

static void
keep_link(struct arena *arena, const struct value *row, struct buf *out)
{
    UNUSED(arena);
    const struct index_link link = {.table = {row[COL_PG_INDEX_INDRELID].u32},
                                    .index = {row[COL_PG_INDEX_INDEXRELID].u32},
                                    .is_unique = row[COL_PG_INDEX_INDISUNIQUE].b != 0 ||
                                                 row[COL_PG_INDEX_INDIMMEDIATE].b == 0};
    buf_append(out, &link, sizeof(link));
}

/* `keep` reads no column behind `last_column`. */
static enum status
collect(struct sql_context *cx, uint32_t catalog_id, unsigned last_column,
        void (*keep)(struct arena *arena, const struct value *row, struct buf *out),
        struct buf *out)
{
    struct catalog_scan scan;
    TRY(catalog__scan_all(cx, catalog_id, &scan));
    scan.column_count = last_column + 1;
    bool found = true;
    enum status status = STATUS_OK;
    while (status == STATUS_OK && found) {
        status = catalog__scan_next(cx, &scan, &found);
        if (status == STATUS_OK && found) {
            keep(cx->arena, scan.values, out);
        }
    }
    catalog__scan_close(&scan);
    return status;
}

static int
compare_links(const void *a, const void *b)
{
    const struct index_link *x = a, *y = b;
    const int order = catalog__compare_ids(&x->table, &y->table);
    return order != 0 ? order : catalog__compare_ids(&x->index, &y->index);
}

/* Both lists are sorted, the links by their tables. */
struct lists {
    struct relation *relations;
    struct index_link *links;
    size_t relation_count, link_count;
    size_t next_link;
};

/* The tables must come in the order of their ids. `room` is as long as the list of links. */
static void
add_indexes(struct lists *lists, struct index_outline *room, struct table_outline *table)
{
    struct index_outline *indexes = room + lists->next_link;
    for (; lists->next_link < lists->link_count &&
           lists->links[lists->next_link].table.v <= table->id.v;
         lists->next_link++) {
        const struct index_link *link = &lists->links[lists->next_link];
        const struct relation *index =
            bsearch(&link->index, lists->relations, lists->relation_count, sizeof(*index),
                    catalog__compare_ids);
        if (index != NULL && link->table.v == table->id.v) {
            indexes[table->index_count++] =
                (struct index_outline){index->id, index->name, link->is_unique};
        }
    }
    table->indexes = indexes;
}

static enum status
outline_each(struct sql_context *cx, struct lists *lists, struct outlines *all_out)
{
    struct index_outline *room =
        arena_array(cx->arena, struct index_outline, lists->link_count + 1);
    all_out->tables = arena_array(cx->arena, struct table_outline, lists->relation_count);
    uint32_t schema = 0;
    const char *schema_name = NULL;
    for (size_t i = 0; i < lists->relation_count; i++) {
        const struct relation *relation = &lists->relations[i];
        if (relation->is_index) {
            continue;
        }
        if (relation->schema != schema) {
            schema = relation->schema;
            TRY(catalog__schema_name(cx, schema, cx->arena, &schema_name));
        }
        struct table_outline table = {.id = relation->id,
                                      .schema_name = schema_name,
                                      .name = relation->name,
                                      .row_count = (double)relation->row_count};
        add_indexes(lists, room, &table);
        all_out->tables[all_out->count++] = table;
    }
    return STATUS_OK;
}

enum status
catalog_outline_tables(struct sql_context *cx, struct outlines *all_out)
{
    struct buf relations = BUF_EMPTY, links = BUF_EMPTY;
    *all_out = (struct outlines){0};
    enum status status =
        collect(cx, PG_CLASS_OID, COL_PG_CLASS_RELKIND, keep_relation, &relations);
    status = status == STATUS_OK
                 ? collect(cx, PG_INDEX_OID, COL_PG_INDEX_INDIMMEDIATE, keep_link, &links)
                 : status;
    struct lists lists = {.relations = (void *)relations.data,
                          .links = (void *)links.data,
                          .relation_count = relations.size / sizeof(struct relation),
                          .link_count = links.size / sizeof(struct index_link)};
    if (status == STATUS_OK && lists.relation_count > 0) {
        qsort(lists.relations, lists.relation_count, sizeof(struct relation),
              catalog__compare_ids);
        if (lists.link_count > 0) {
            qsort(lists.links, lists.link_count, sizeof(struct index_link), compare_links);
        }
        status = outline_each(cx, &lists, all_out);
    }
    buf_deinit(&relations);
    buf_deinit(&links);
    return status;
}
