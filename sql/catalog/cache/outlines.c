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

/* Closes the scan. */
static enum status
collect(struct sql_context *cx, struct catalog_scan *scan, bool is_of_links, struct buf *out)
{
    scan->column_count = 1U + (is_of_links ? (unsigned)COL_PG_INDEX_INDIMMEDIATE
                                           : (unsigned)COL_PG_CLASS_RELKIND);
    bool found = true;
    enum status status = STATUS_OK;
    while (status == STATUS_OK && found) {
        status = catalog__scan_next(cx, scan, &found);
        if (status == STATUS_OK && found) {
            (is_of_links ? keep_link : keep_relation)(cx->arena, scan->values, out);
        }
    }
    catalog__scan_close(scan);
    return status;
}

static enum status
collect_all(struct sql_context *cx, struct buf *relations, struct buf *links)
{
    struct catalog_scan scan;
    TRY(catalog__scan_all(cx, PG_CLASS_OID, &scan));
    TRY(collect(cx, &scan, false, relations));
    TRY(catalog__scan_all(cx, PG_INDEX_OID, &scan));
    return collect(cx, &scan, true, links);
}

static enum status
look_up(struct sql_context *cx, uint32_t index, struct value key, struct buf *out)
{
    struct catalog_scan scan;
    TRY(catalog__scan(cx, index, &key, 1, &scan));
    return collect(cx, &scan, index == INDEX_ID_INDEX || index == INDEX_TABLE_INDEX, out);
}

/* Adds a link for each wanted relation, of which only the table counts. */
static enum status
find_tables(struct sql_context *cx, const struct wanted_relations *wanted, struct buf *tables)
{
    struct buf found = BUF_EMPTY;
    enum status status = STATUS_OK;
    for (size_t i = 0; status == STATUS_OK && i < wanted->count; i++) {
        status = look_up(cx, wanted->are_oids ? CLASS_OID_INDEX : CLASS_NAME_INDEX,
                         wanted->keys[i], &found);
    }
    const struct relation *relations = (void *)found.data;
    for (size_t i = 0; status == STATUS_OK && i < found.size / sizeof(*relations); i++) {
        const struct index_link own = {.table = relations[i].id};
        if (relations[i].is_index) {
            status = look_up(cx, INDEX_ID_INDEX, value_oid(relations[i].id.v), tables);
        } else {
            buf_append(tables, &own, sizeof(own));
        }
    }
    buf_deinit(&found);
    return status;
}

static int
compare_links(const void *a, const void *b)
{
    const struct index_link *x = a, *y = b;
    const int order = catalog__compare_ids(&x->table, &y->table);
    return order != 0 ? order : catalog__compare_ids(&x->index, &y->index);
}

/* Takes the rows that collect_all() would have about the wanted tables. */
static enum status
collect_wanted(struct sql_context *cx, const struct wanted_relations *wanted,
               struct buf *relations, struct buf *links)
{
    struct buf found = BUF_EMPTY;
    enum status status = find_tables(cx, wanted, &found);
    struct index_link *tables = (void *)found.data;
    const size_t count = found.size / sizeof(*tables);
    if (count > 1) {
        qsort(tables, count, sizeof(*tables), compare_links);
    }
    for (size_t i = 0; status == STATUS_OK && i < count; i++) {
        const struct value key = value_oid(tables[i].table.v);
        if (i == 0 || tables[i - 1].table.v != key.u32) {
            status = look_up(cx, CLASS_OID_INDEX, key, relations);
            status = status == STATUS_OK ? look_up(cx, INDEX_TABLE_INDEX, key, links) : status;
        }
    }
    buf_deinit(&found);
    const struct index_link *indexes = (void *)links->data;
    for (size_t i = 0; status == STATUS_OK && i < links->size / sizeof(*indexes); i++) {
        status = look_up(cx, CLASS_OID_INDEX, value_oid(indexes[i].index.v), relations);
    }
    return status;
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
catalog_outline_tables(struct sql_context *cx, const struct wanted_relations *wanted,
                       struct outlines *all_out)
{
    struct buf relations = BUF_EMPTY, links = BUF_EMPTY;
    *all_out = (struct outlines){0};
    enum status status = wanted != NULL ? collect_wanted(cx, wanted, &relations, &links)
                                        : collect_all(cx, &relations, &links);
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
