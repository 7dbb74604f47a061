/* tablespace_usage.c: v$tablespace_usage: the tablespaces on the node that answers.
 * SPDX-License-Identifier: Apache-2.0 */
#include "node/views/views.h"
#include "sql/catalog/objects/tablespaces.h"
#include "storage/page/tablespaces.h"

#include <math.h>

/* `info` NULL: the tablespace has no folder here. `name` NULL: it was dropped. */
static void
put_row(struct services *services, struct view_writer *out, const char *name,
        const char *location, const struct tablespace_info *info)
{
    bool knows_room = info != NULL && info->free_bytes != UINT64_MAX;
    bool is_missing = info == NULL || (!knows_room && info->id != TABLESPACE_DEFAULT);
    double room = knows_room ? (double)info->used_bytes + (double)info->free_bytes : 0;
    view_put_text(out, name);
    view_put_float(out, room > 0 ? round(1e4 * (double)info->used_bytes / room) / 100 : NAN);
    view_put_count(out, info != NULL ? info->used_bytes : 0);
    if (knows_room) {
        view_put_count(out, info->free_bytes);
    } else {
        view_put_null(out);
    }
    view_put_text(out, is_missing         ? "no folder"
                       : info->is_retired ? "retired"
                       : info->is_full    ? "full"
                                          : "online");
    view_put_text(out, location);
    view_put_text(out, info != NULL ? info->folder.text : NULL);
    view_put_text(out, services->settings.instance_name);
}

static enum status
tablespace_usage_rows(void *arg, struct view_writer *out)
{
    struct services *services = arg;
    struct pages *pages = store_pages(services->store);
    struct tablespace_list listed;
    struct tablespace_info *here =
        arena_array(out->cx->arena, struct tablespace_info, TABLESPACES_MAX + 1);
    TRY(catalog_tablespaces(out->cx, &listed));
    unsigned count = pages_tablespaces(pages, here);
    put_row(services, out, listed.items[0].name, "", &here[0]);
    for (unsigned i = 1; i < count; i++) {
        const struct tablespace_def *known;
        TRY(catalog_find_tablespace(out->cx, NULL, here[i].id, &known));
        struct folder_path location = folder_location(&here[i].folder);
        put_row(services, out, known != NULL ? known->name : NULL, location.text, &here[i]);
    }
    for (unsigned i = TABLESPACES_BUILTIN; i < listed.count; i++) {
        if (!pages_tablespace(pages, listed.items[i].id, &here[0])) {
            put_row(services, out, listed.items[i].name, listed.items[i].location, NULL);
        }
    }
    return STATUS_OK;
}

/* The room of each tablespace: [more](tablespaces.md). Needs `pg_read_all_stats`. */
const struct view_definition tablespace_usage_view = {
    .columns = "tablespace_name text, used_percent float8, used_bytes int8, free_bytes int8, "
               "status text, location text, folder text, node_name text",
    .rows = tablespace_usage_rows,
    .for_monitors = true,
};
