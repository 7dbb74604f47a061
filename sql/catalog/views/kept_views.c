/* kept_views.c: the rows of views that a function makes, and the computed catalogs that a
 * generation keeps for all its sessions.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/catalog/cache/generation.h"
#include "sql/catalog/rows/rows.h"
#include "sql/catalog/views/views.h"

/* The bytes of the values lie behind them. */
struct kept_view {
    unsigned row_count;
    struct value values[];
};

/* Their rows follow from the catalog tables of one database alone, whoever asks. */
static bool
is_same_for_all(const struct table_def *view)
{
    static view_fn *const makers[] = {view_casts,
                                      view_derived_dependencies,
                                      view_descriptions,
                                      view_extension_dependencies,
                                      view_family_operators,
                                      view_functions,
                                      view_operators,
                                      view_triggers,
                                      view_types};
    bool is = false;
    for (size_t i = 0; i < ARRAY_SIZE(makers); i++) {
        is |= view->view_rows == makers[i];
    }
    return is;
}

/* The default of a domain is shown by the session's search path and styles. */
static bool
has_text_of_session(const struct table_def *view, const struct value *values, size_t row_count)
{
    bool has = false;
    for (size_t i = 0; view->view_rows == view_types && i < row_count; i++) {
        has |= !values[i * view->column_count + COL_PG_TYPE_TYPDEFAULT].is_null;
    }
    return has;
}

static bool
has_bytes(const struct table_def *view, const struct value *row, unsigned no)
{
    return !row[no].is_null && view->columns[no].type->physical == PHYSICAL_BYTES;
}

static size_t
bytes_of_row(const struct table_def *view, const struct value *row)
{
    size_t size = 0;
    for (unsigned no = 0; no < view->column_count; no++) {
        size += has_bytes(view, row, no) ? row[no].bytes.size : 0;
    }
    return size;
}

/* Returns the place behind the bytes. */
static uint8_t *
copy_row(const struct table_def *view, const struct value *row, struct value *copy,
         uint8_t *bytes)
{
    for (unsigned no = 0; no < view->column_count; no++) {
        copy[no] = row[no];
        if (has_bytes(view, row, no)) {
            if (row[no].bytes.size > 0) {
                memcpy(bytes, row[no].bytes.data, row[no].bytes.size);
            }
            copy[no].bytes.data = bytes;
            bytes += row[no].bytes.size;
        }
    }
    return bytes;
}

static void
keep(struct catalog *catalog, const struct table_def *view, const struct value *values,
     unsigned row_count)
{
    const size_t width = view->column_count, count = row_count * width;
    size_t size = sizeof(struct kept_view) + count * sizeof(*values);
    for (size_t at = 0; at < count; at += width) {
        size += bytes_of_row(view, &values[at]);
    }
    struct kept_view *kept =
        kept_begin(catalog, KEPT_VIEW, (struct kept_key){.relation = view->id.v}, size);
    if (kept == NULL) {
        return;
    }
    kept->row_count = row_count;
    uint8_t *bytes = (uint8_t *)&kept->values[count];
    for (size_t at = 0; at < count; at += width) {
        bytes = copy_row(view, &values[at], &kept->values[at], bytes);
    }
    kept_publish(catalog, kept);
}

enum status
catalog_view_rows(struct sql_context *cx, const struct table_def *view,
                  struct value **values_out, unsigned *row_count_out)
{
    if (cx->catalog->ahead_csn.v != 0 && relation_is_computed_catalog(view)) {
        struct sql_context behind = catalog__behind(cx);
        return view->view_rows(view, &behind, values_out, row_count_out);
    }
    const bool shares = is_same_for_all(view) && kept_common_catalog(cx) != NULL;
    struct kept_view *kept =
        shares ? kept_find(cx->catalog, (struct kept_key){.relation = view->id.v}) : NULL;
    if (kept != NULL) {
        *values_out = kept->values;
        *row_count_out = kept->row_count;
        return STATUS_OK;
    }
    TRY(view->view_rows(view, cx, values_out, row_count_out));
    if (shares && !has_text_of_session(view, *values_out, *row_count_out)) {
        keep(cx->catalog, view, *values_out, *row_count_out);
    }
    return STATUS_OK;
}
