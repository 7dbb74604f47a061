/* view_writer.c: see view_writer.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/catalog/views/view_writer.h"

#include "sql/catalog/access/access.h"
#include "sql/catalog/rows/rows.h"
#include "sql/catalog/views/views.h"
#include "sql/func/func_session.h"
#include "sql/host.h"
#include "sql/types/byte_text.h"
#include "sql/types/utf8.h"

#include <math.h>

static const struct type *
next_type(const struct view_writer *out)
{
    return out->table->columns[out->column_no].type;
}

void
view_put(struct view_writer *out, struct value value)
{
    if (out->column_no == 0) {
        out->row = view_rows_add(&out->rows);
    }
    out->row[out->column_no] = value;
    out->column_no = (out->column_no + 1) % out->table->column_count;
}

void
view_put_null(struct view_writer *out)
{
    view_put(out, (struct value){.is_null = true});
}

void
view_put_nulls(struct view_writer *out, unsigned count)
{
    for (unsigned i = 0; i < count; i++) {
        view_put_null(out);
    }
}

void
view_end_row(struct view_writer *out)
{
    while (out->column_no != 0) {
        view_put_null(out);
    }
}

void
view_put_parsed(struct view_writer *out, struct slice text)
{
    struct arena *arena = out->cx->arena;
    struct diag ignored = {0};
    struct value value;
    const char *copy = utf8_mend(arena_strndup(arena, text.data, text.size));
    bool is_value = text.size > 0 && value_from_text(next_type(out), -1, slice_from_text(copy),
                                                     arena, &value, &ignored) == STATUS_OK;
    view_put(out, is_value ? value : (struct value){.is_null = true});
}

void
view_put_bool(struct view_writer *out, bool value)
{
    ASSERT(next_type(out) == TYPE_BOOL);
    view_put(out, value_bool(value));
}

void
view_put_int(struct view_writer *out, int64_t value)
{
    const struct type *type = next_type(out);
    ASSERT(type == TYPE_INT8 || type == TYPE_INT4 || type == TYPE_INT2 || type == TYPE_OID);
    view_put(out, type == TYPE_INT8   ? value_i64(value)
                  : type == TYPE_INT4 ? value_i32((int32_t)value)
                  : type == TYPE_INT2 ? value_i16((int)value)
                                      : value_oid((uint32_t)value));
}

void
view_put_count(struct view_writer *out, uint64_t value)
{
    view_put_int(out, (int64_t)value);
}

void
view_put_float(struct view_writer *out, double value)
{
    ASSERT(next_type(out) == TYPE_FLOAT8);
    view_put(out, (struct value){.is_null = isnan(value), .f64 = value});
}

void
view_put_text(struct view_writer *out, const char *text)
{
    ASSERT(next_type(out)->category == 'S');
    /* A host's texts may be cut, or quote file names. SQL's functions rely on valid UTF-8. */
    char *copy = text == NULL ? NULL : utf8_mend(arena_strdup(out->cx->arena, text));
    view_put(out, value_text(copy));
}

void
view_put_text_from(struct view_writer *out, enum database_encoding source, const char *text)
{
    view_put_text(out, source == DATABASE_UTF8 && text != NULL
                           ? byte_text_shared_name(out->cx->encoding, text, out->cx->arena)
                           : text);
}

void
view_put_time(struct view_writer *out, int64_t wall_us)
{
    ASSERT(next_type(out) == TYPE_TIMESTAMPTZ);
    view_put(out, (struct value){.is_null = wall_us == 0, .i64 = wall_us - EPOCH_2000_US});
}

static enum status
require_monitor(struct sql_context *cx, const char *view)
{
    bool may;
    TRY(access_is_member(cx, sql_role(cx), MEMBERSHIP_INHERITED, ROLE_READ_ALL_STATS_OID,
                         &may));
    if (may) {
        return STATUS_OK;
    }
    enum status status = access_deny(cx, "permission denied for view %s", view);
    diag_hint(cx->diag, "Grant pg_monitor or pg_read_all_stats to the role.");
    return status;
}

enum status
view_of_host_about(const struct table_def *table, struct sql_context *cx,
                   const struct wanted_relations *wanted, struct view_rows *rows_out)
{
    const struct view_definition *view = table->view_arg;
    struct view_writer out = {.cx = cx, .table = table, .wanted = wanted};
    TRY(view->for_monitors ? require_monitor(cx, table->name) : STATUS_OK);
    view_rows_init(&out.rows, table, cx);
    TRY(view->rows(cx->host->view_owner(cx->host_arg, view), &out));
    ASSERT(out.column_no == 0);
    TRY(cx->session == NULL
            ? STATUS_OK
            : cx->session_hooks->keep_statistics(cx, table, out.rows.values, out.rows.count));
    *rows_out = out.rows;
    return STATUS_OK;
}

enum status
view_of_host(const struct table_def *table, struct sql_context *cx, struct value **values_out,
             unsigned *row_count_out)
{
    struct view_rows rows;
    TRY(view_of_host_about(table, cx, NULL, &rows));
    return view_rows_give(&rows, values_out, row_count_out);
}
