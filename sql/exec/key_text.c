/* key_text.c: see key_text.h. SPDX-License-Identifier: Apache-2.0 */
#include "sql/exec/key_text.h"
#include "sql/bind/stored_index.h"
#include "sql/catalog/access/access.h"
#include "sql/catalog/rows/change.h"
#include "sql/catalog/rows/stored_value.h"
#include "sql/exec/key_program.h"
#include "sql/func/value_text.h"

/* A copy of the value in which nothing lies outside the row. False: it cannot be had. */
static bool
load(struct sql_context *cx, const struct table_def *table, const struct column_value *from,
     struct column_value *to)
{
    *to = *from;
    to->is_null = to->is_null || to->bytes.data == NULL;
    return to->is_null || stored_value_load(cx, table->id, to, cx->arena) == STATUS_OK;
}

static void
append_value(const struct sql_context *cx, const struct type *type,
             const struct column_value *column, struct buf *out)
{
    struct value value;
    if (column->is_null) {
        buf_append_text(out, "null");
        return;
    }
    value_from_column(type, column, &value);
    /* PostgreSQL shows the type of the operator class. */
    value_describe(cx, type_is_named(type) ? TYPE_OID : type, &value, out);
}

/* False: nothing is computed, or that failed. */
static bool
compute(struct sql_context *cx, const struct table_def *table, const struct index_def *index,
        const struct column_value *values, struct buf *bytes, struct column_value *keys)
{
    struct index_exprs exprs;
    struct slice code;
    struct key_program *program = NULL;
    struct column_value reads[INDEX_READS_MAX];
    if (!index_computes_keys(index) ||
        stored_bind_index(cx, table, index, &exprs) != STATUS_OK) {
        return false;
    }
    const struct key_program_source source = {.table = table,
                                              .expr_count = exprs.count,
                                              .exprs = exprs.exprs,
                                              .read_count = exprs.read_count,
                                              .reads = exprs.reads};
    bool good = exprs.read_count <= INDEX_READS_MAX &&
                key_program_make(cx, &source, &code) == STATUS_OK;
    for (unsigned i = 0; good && i < exprs.read_count; i++) {
        good = load(cx, table, &values[exprs.reads[i]], &reads[i]);
    }
    bool holds = false;
    good = good && sql_key_programs.open(code, &program, cx->diag) == STATUS_OK &&
           sql_key_programs.run(program, reads, bytes, keys, &holds, cx->diag) == STATUS_OK;
    sql_key_programs.close(program);
    return good && holds;
}

void
index_key_text(struct sql_context *cx, const struct table_def *table,
               const struct index_def *index, const struct column_value *values,
               struct buf *out)
{
    for (unsigned i = 0; i < index->storage.column_count; i++) {
        unsigned no = index->storage.columns[i].column_no;
        if (!access_may_show(cx, table, no == COLUMN_COMPUTED ? 0 : no + 1)) {
            return;
        }
    }
    struct column_value computed[INDEX_COLUMNS_MAX];
    struct buf bytes = BUF_EMPTY;
    struct diag ignored;
    struct sql_context inner = *cx; /* the error that is being told stays as it is */
    diag_clear(&ignored);
    inner.diag = &ignored;
    bool is_computed = compute(&inner, table, index, values, &bytes, computed);
    buf_append_text(out, "Key (");
    for (unsigned i = 0; i < index->storage.column_count; i++) {
        buf_append_text(out, i == 0 ? "" : ", ");
        STATUS_IGNORED(catalog_index_column(&inner, table, index, i, true, out));
    }
    buf_append_text(out, ")=(");
    for (unsigned i = 0; i < index->storage.column_count; i++) {
        uint16_t no = index->storage.columns[i].column_no;
        struct column_value value;
        buf_append_text(out, i == 0 ? "" : ", ");
        if (no == COLUMN_COMPUTED && is_computed) {
            append_value(cx, index->computed[i], &computed[index_computed_no(index, i)], out);
        } else if (no != COLUMN_COMPUTED && load(&inner, table, &values[no], &value)) {
            append_value(cx, table->columns[no].type, &value, out);
        } else {
            buf_append_text(out, "...");
        }
    }
    buf_append_text(out, ")");
    buf_deinit(&bytes);
}
