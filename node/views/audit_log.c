/* audit_log.c: v$audit_log, the end of logs/audit.log as rows.
 * SPDX-License-Identifier: Apache-2.0 */
#include "node/views/views.h"
#include "sql/catalog/access/access.h"

#include <jansson.h>

#define TAIL_BYTES ((uint64_t)4 << 20)

static enum status
read_tail(struct services *services, struct sql_context *cx, struct slice *text_out)
{
    const char *path =
        arena_printf(cx->arena, "%s/audit.log", services->settings.paths_logs_dir);
    struct vfs_file *file = NULL;
    uint64_t file_size = 0;
    size_t size = 0;
    TRY(waiter_before_io(cx->diag));
    TRY(vfs_open(services->env.vfs, path, VFS_READ, &file, cx->diag));
    enum status status = vfs_size(file, &file_size, cx->diag);
    size_t wanted = (size_t)MIN(file_size, TAIL_BYTES);
    char *text = arena_alloc(cx->arena, wanted + 1);
    if (status == STATUS_OK) {
        status = vfs_read_some(file, file_size - wanted, text, wanted, &size, cx->diag);
    }
    vfs_close(file);
    *text_out = slice_make(text, size);
    return status;
}

/* A line that is cut, as the first one may be, is no JSON and gives no row. */
static void
put_line(struct view_writer *out, const uint8_t *line, size_t size)
{
    static const char *const fields[] = {"timestamp", "username", "action",
                                         "status",    "address",  "detail"};
    json_t *event = json_loadb((const char *)line, size, 0, NULL);
    if (json_is_object(event)) {
        for (size_t i = 0; i < ARRAY_SIZE(fields); i++) {
            view_put_text(out, json_string_value(json_object_get(event, fields[i])));
        }
        json_int_t session_no = json_integer_value(json_object_get(event, "session"));
        view_put(out, (struct value){.is_null = session_no == 0, .i64 = session_no});
    }
    json_decref(event);
}

static enum status
event_rows(void *arg, struct view_writer *out)
{
    struct services *services = arg;
    struct slice text = slice_make("", 0);
    TRY(access_require_attribute(out->cx, ROLE_SUPERUSER,
                                 "must be a superuser to read the audit log"));
    TRY(services->audit == NULL ? STATUS_OK : read_tail(services, out->cx, &text));
    const uint8_t *line = text.data, *end;
    while ((end = memchr(line, '\n', text.size - (size_t)(line - text.data))) != NULL) {
        put_line(out, line, (size_t)(end - line));
        line = end + 1;
    }
    return STATUS_OK;
}

/* The source of `v$audit_log`. */
const struct view_definition audit_events_view = {
    .columns = "event_time text, username text, action text, status text, address text, "
               "detail text, session_id int8",
    .rows = event_rows,
};

/* clang-format off */
/* The last 4 MiB of this node's [audit log](audit.md) since its rotation; no rows unless
 * `[logging] audit_enabled`. `object_name` is the first object that a statement's text names.
 * Needs a superuser. */
const struct view_definition audit_log_view = {
    .columns = "timestamp timestamptz, username text, action text, object_name text, "
               "status text, address text, session_id int8, detail text",
    .query =
        "SELECT event_time::timestamptz, username, action, CASE WHEN action ~ '^[A-Z]' THEN "
        "    substring(detail FROM "
        "    '(?i)\\s(?:table|index|view|sequence|schema|role|user|function|"
        "type|domain|policy|tablespace|snapshot|on)\\s+(?:(?:table|schema|sequence|function|"
        "concurrently|only|if|not|exists|on)\\s+)*((?:\"[^\"]*\"|[^\\s(;,\"])+)') END, "
        "    status, address, session_id, detail FROM rustydb_audit_events",
};
/* clang-format on */
