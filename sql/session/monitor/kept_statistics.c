/* kept_statistics.c: see kept_statistics.h. SPDX-License-Identifier: Apache-2.0 */
#include "sql/session/monitor/kept_statistics.h"
#include "base/hash.h"
#include "sql/func/func_session.h"
#include "sql/session/session_state.h"

/* The other views of cumulative statistics are queries over these, or have no figures. */
static const char *const view_names[] = {"pg_stat_all_indexes",
                                         "pg_stat_all_tables",
                                         "pg_stat_archiver",
                                         "pg_stat_bgwriter",
                                         "pg_stat_database",
                                         "pg_stat_sys_indexes",
                                         "pg_stat_sys_tables",
                                         "pg_stat_user_functions",
                                         "pg_stat_user_indexes",
                                         "pg_stat_user_tables",
                                         "pg_stat_wal",
                                         "pg_statio_all_indexes",
                                         "pg_statio_sys_indexes",
                                         "pg_statio_sys_tables",
                                         "pg_statio_user_indexes",
                                         "pg_statio_user_tables"};

/* A hash table by object. */
struct kept_rows {
    struct kept_row {
        struct kept_row *next; /* in its bucket */
        struct value *values;
    } * *buckets;
    unsigned count, bucket_count;
};

struct kept_statistics {
    struct arena arena;
    bool is_snapshot;
    int64_t snapshot_us;
    struct kept_rows views[ARRAY_SIZE(view_names)];
};

static size_t
view_no(const char *name)
{
    size_t no = 0;
    while (no < ARRAY_SIZE(view_names) && strcmp(view_names[no], name) != 0) {
        no++;
    }
    return no;
}

/* The columns of type oid say which object a row is about. */
static bool
is_same_object(const struct table_def *view, const struct value *a, const struct value *b)
{
    for (unsigned i = 0; i < view->column_count; i++) {
        if (view->columns[i].type == TYPE_OID && a[i].u32 != b[i].u32) {
            return false;
        }
    }
    return true;
}

static void
copy_figures(const struct table_def *view, const struct value *from, struct arena *arena,
             struct value *to)
{
    for (unsigned i = 0; i < view->column_count; i++) {
        const struct type *type = view->columns[i].type;
        if (type != TYPE_NAME) {
            to[i] = from[i];
            if (type->physical == PHYSICAL_BYTES && !from[i].is_null) {
                to[i].bytes = arena_copy(arena, from[i].bytes);
            }
        }
    }
}

static struct kept_row **
bucket_of(const struct table_def *view, const struct kept_rows *rows,
          const struct value *values)
{
    uint64_t hash = 0;
    for (unsigned i = 0; i < view->column_count; i++) {
        if (view->columns[i].type == TYPE_OID) {
            hash = hash64(slice_make(&values[i].u32, sizeof(uint32_t)), hash);
        }
    }
    return &rows->buckets[hash % rows->bucket_count];
}

static const struct kept_row *
find_row(const struct table_def *view, const struct kept_rows *rows, const struct value *values)
{
    const struct kept_row *row = *bucket_of(view, rows, values);
    while (row != NULL && !is_same_object(view, row->values, values)) {
        row = row->next;
    }
    return row;
}

static void
link_row(const struct table_def *view, struct kept_rows *rows, struct kept_row *row)
{
    struct kept_row **bucket = bucket_of(view, rows, row->values);
    row->next = *bucket;
    *bucket = row;
}

static void
make_room(const struct table_def *view, struct kept_rows *rows, unsigned count,
          struct arena *arena)
{
    const struct kept_rows old = *rows;
    if (count <= old.bucket_count) {
        return;
    }
    rows->bucket_count = 2 * count;
    rows->buckets = arena_array(arena, struct kept_row *, rows->bucket_count);
    for (unsigned i = 0; i < old.bucket_count; i++) {
        for (struct kept_row *row = old.buckets[i], *next; row != NULL; row = next) {
            next = row->next;
            link_row(view, rows, row);
        }
    }
}

static void
add_row(const struct table_def *view, struct kept_rows *rows, const struct value *values,
        struct arena *arena)
{
    struct kept_row *row = arena_new(arena, struct kept_row);
    row->values = arena_array(arena, struct value, view->column_count);
    copy_figures(view, values, arena, row->values);
    link_row(view, rows, row);
    rows->count++;
}

/* Each of these views calls kept_statistics_merge() in turn. That includes the view which is
 * being read, of which only some rows may have been asked for. */
static enum status
take_snapshot(struct sql_context *cx, struct kept_statistics *kept)
{
    unsigned count;
    const struct host_view *views = cx->host->views(cx->host_arg, &count);
    kept->is_snapshot = true;
    kept->snapshot_us = cx->session_hooks->now_us(cx);
    for (unsigned i = 0; i < count; i++) {
        const struct table_def *view;
        struct value *values;
        unsigned row_count;
        if (view_no(views[i].name) < ARRAY_SIZE(view_names)) {
            TRY(catalog_table_by_id(cx, (struct object_id){views[i].id}, &view));
            TRY(catalog_view_rows(cx, view, &values, &row_count));
        }
    }
    return STATUS_OK;
}

enum status
kept_statistics_merge(struct sql_context *cx, const struct table_def *view,
                      struct value *values_io, unsigned row_count)
{
    const char *mode = settings_get(&cx->session->settings, "stats_fetch_consistency");
    const size_t no = view_no(view->name);
    if (no == ARRAY_SIZE(view_names) || strcmp(mode, "none") == 0) {
        return STATUS_OK;
    }
    struct kept_statistics *kept = cx->session->transaction.statistics;
    if (kept == NULL) {
        kept = cx->session->transaction.statistics = memory_zalloc_anyway(sizeof(*kept));
        arena_init(&kept->arena);
    }
    struct kept_rows *rows = &kept->views[no];
    make_room(view, rows, rows->count + row_count, &kept->arena);
    for (unsigned i = 0; i < row_count; i++) {
        struct value *values = &values_io[(size_t)i * view->column_count];
        const struct kept_row *row = find_row(view, rows, values);
        if (row != NULL) {
            copy_figures(view, row->values, cx->arena, values);
        } else {
            add_row(view, rows, values, &kept->arena);
        }
    }
    return !kept->is_snapshot && strcmp(mode, "snapshot") == 0 ? take_snapshot(cx, kept)
                                                               : STATUS_OK;
}

void
kept_statistics_clear(struct sql_session *session)
{
    if (session->transaction.statistics != NULL) {
        arena_deinit(&session->transaction.statistics->arena);
        memory_free(session->transaction.statistics);
        session->transaction.statistics = NULL;
    }
}

bool
kept_statistics_time(const struct sql_session *session, int64_t *at_us_out)
{
    const struct kept_statistics *kept = session->transaction.statistics;
    *at_us_out = kept != NULL ? kept->snapshot_us : 0;
    return kept != NULL && kept->is_snapshot;
}
