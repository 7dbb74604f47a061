/* node_keys.c: see node_keys.h. SPDX-License-Identifier: Apache-2.0 */
#include "sql/catalog/objects/node_keys.h"
#include "sql/catalog/builtin.h"
#include "sql/catalog/cache/generation.h"
#include "sql/catalog/objects/object_rows.h"
#include "sql/catalog/rows/change.h"
#include "sql/catalog/rows/rows.h"

enum status
catalog_node_keys(struct sql_context *cx, struct node_key **rows_out)
{
    struct catalog_scan scan;
    bool found = false;
    enum status status;
    *rows_out = NULL;
    TRY(catalog__has_table(cx, NODE_SETTING_OID, &found));
    if (!found) {
        return STATUS_OK;
    }
    TRY(catalog__scan_all(cx, NODE_SETTING_OID, &scan));
    while ((status = catalog__scan_next(cx, &scan, &found)) == STATUS_OK && found) {
        struct slice name = scan.values[COL_RUSTYDB_NODE_SETTING_NAME].bytes;
        struct slice value = scan.values[COL_RUSTYDB_NODE_SETTING_VALUE].bytes;
        struct node_key *row = arena_new(cx->arena, struct node_key);
        *row = (struct node_key){*rows_out, arena_strndup(cx->arena, name.data, name.size),
                                 arena_strndup(cx->arena, value.data, value.size)};
        *rows_out = row;
    }
    catalog__scan_close(&scan);
    return status;
}

static bool
has_row(const struct node_key *rows, const struct node_key *wanted)
{
    while (rows != NULL && strcmp(rows->name, wanted->name) != 0) {
        rows = rows->next;
    }
    return rows != NULL && strcmp(rows->value, wanted->value) == 0;
}

enum status
catalog_put_node_keys(struct sql_context *cx, const struct node_key *rows,
                      const struct node_key *unless)
{
    bool exists = false;
    TRY(catalog__has_table(cx, NODE_SETTING_OID, &exists));
    if (rows != NULL && !exists) { /* finalize has not got as far */
        TRY(catalog_upgrade(cx, &(unsigned){0}));
    }
    for (; rows != NULL; rows = rows->next) {
        const struct value row[] = {value_text(rows->name), value_text(rows->value)};
        if (!has_row(unless, rows)) {
            TRY(catalog__delete_where(cx, NODE_SETTING_INDEX, row, 1));
            txn_next_command(cx->txn);
            TRY(catalog__insert(cx, NODE_SETTING_OID, row));
            TRY(catalog__finish_change(cx));
        }
    }
    return STATUS_OK;
}
