/* show_row.c: rows, their fields, and functions in FROM as SQL text.
 *
 * Stored texts survive changes of a composite type, because they name fields by number:
 *   "$".row_make(NULL::type, "1" => a, "3" => b)   ROW(a, b)::type; a `record` has names
 *   "$".row_make(first column of t)                t.*
 *   "$".row_make()                                 t.* in a CHECK of t
 *   ((r)::type)."$3"                               (r).name
 * SPDX-License-Identifier: Apache-2.0 */

#include "base/release.h"
#include "sql/bind/show_internal.h"
#include "sql/bind/tree_walk.h"
#include "sql/catalog/objects/collation.h"
#include "sql/catalog/rows/change.h"
#include "sql/func/func_catalog.h"
#include "sql/types/array.h"
#include "storage/page/pages_versions.h"

bool
show__is_finalized(const struct shower *s)
{
    return s->assumes_finalize ||
           (s->cx->store != NULL &&
            pages_versions(store_pages(s->cx->store)).cluster >= RELEASE_NUMBER(0, 6, 1));
}

/* The first column only says which range it is, so the view does not need it. Release 0.6.0
 * cannot run a view after the drop of a column or field that its text counts. */
static enum status
show_stored_range(struct shower *s, const struct expr *first)
{
    struct buf *needs = s->needs;
    s->needs = show__is_finalized(s) ? NULL : needs;
    enum status status = show__expr(s, first, false);
    s->needs = needs;
    return status;
}

static enum status
show_stored_row(struct shower *s, const struct expr *row)
{
    struct array names = array_open(TYPE_TEXT_ARRAY, row->args[0]->constant.bytes);
    struct value name;
    buf_append_text(s->out, "NULL::");
    TRY(show__type(s, row->type, -1));
    for (unsigned i = 0; i + 1 < row->arg_count && array_next(&names, &name); i++) {
        buf_append_text(s->out, ", ");
        if (type_is_composite(row->type)) {
            buf_printf(s->out, "\"%u\"", row->type->fields[i].attribute_no);
        } else {
            show__name(s, arena_strndup(s->cx->arena, name.bytes.data, name.bytes.size));
        }
        buf_append_text(s->out, " => ");
        TRY(show__expr(s, row_field_as_typed(s->cx->arena, row, i),
                       !type_is_composite(row->type)));
    }
    return STATUS_OK;
}

static bool
is_whole_row(const struct expr *expr)
{
    return expr_makes_row(expr) && expr->op.is_whole_row;
}

/* A whole row may also lie below a conversion that is not shown. */
static bool
ends_with_star(const struct buf *text)
{
    return text->size >= 2 && memcmp(text->data + text->size - 2, ".*", 2) == 0;
}

enum status
show__item(struct shower *s, const struct expr *expr, bool implicit_too)
{
    TRY(show__expr(s, expr, implicit_too));
    if (s->form == EXPR_TEXT_STORED || !(is_whole_row(expr) || ends_with_star(s->out))) {
        return STATUS_OK;
    }
    buf_append_text(s->out, "::");
    return show__type(s, expr->type, -1);
}

/* ROW() calls its fields f1, f2 and so on. */
static bool
has_own_names(struct arena *arena, const struct expr *row)
{
    struct array names = array_open(TYPE_TEXT_ARRAY, row->args[0]->constant.bytes);
    struct value name;
    for (unsigned no = 1; no < row->arg_count && array_next(&names, &name); no++) {
        if (!slice_equal(name.bytes, slice_from_text(arena_printf(arena, "f%u", no)))) {
            return true;
        }
    }
    return false;
}

static enum status
show_named_fields(struct shower *s, const struct expr *row)
{
    struct array names = array_open(TYPE_TEXT_ARRAY, row->args[0]->constant.bytes);
    struct value name;
    for (unsigned no = 1; no < row->arg_count && array_next(&names, &name); no++) {
        buf_append_text(s->out, no == 1 ? "( SELECT " : ", ");
        TRY(show__item(s, row->args[no], true));
        buf_append_text(s->out, " AS ");
        show__name(s, arena_strndup(s->cx->arena, name.bytes.data, name.bytes.size));
    }
    buf_append_text(s->out, ") ");
    return STATUS_OK;
}

/* A query that aggregates can read an item of FROM only by a key. */
static bool
may_come_from_item(struct shower *s, const struct query *query, const struct expr *row)
{
    bool may = query->group_count == 0 && !query->has_aggregates;
    for (unsigned i = 0; i < query->group_count; i++) {
        may |= expr_equal(query->targets[query->group_targets[i]].expr, row);
    }
    return may && expr_calls(row, "row_make") && row->type == TYPE_RECORD &&
           !row->op.is_whole_row && has_own_names(s->cx->arena, row) &&
           row->args[1]->kind != EXPR_SET_CALL;
}

/* The name of the first target that is this row. */
static const char *
joined_name(const struct show_frame *frame, const struct expr *row)
{
    for (unsigned i = 0; frame->row_names != NULL && i < frame->query->target_count; i++) {
        if (frame->row_names[i] != NULL && expr_equal(frame->query->targets[i].expr, row)) {
            return frame->row_names[i];
        }
    }
    return NULL;
}

void
show__name_joined_rows(struct shower *s, struct show_frame *frame)
{
    const struct query *query = frame->query;
    if (s->form == EXPR_TEXT_STORED || query->kind != QUERY_SELECT || query->is_wrapper ||
        query->set_operation != SET_NONE) {
        return;
    }
    for (unsigned i = 0, no = 0; i < query->target_count; i++) {
        const struct expr *row = query->targets[i].expr;
        if (query->targets[i].junk || !may_come_from_item(s, query, row) ||
            joined_name(frame, row) != NULL) {
            continue;
        }
        if (frame->row_names == NULL) {
            frame->row_names = arena_array(s->cx->arena, const char *, query->target_count);
        }
        do {
            frame->row_names[i] = arena_printf(s->cx->arena, "joined_%u", ++no);
        } while (show__is_name_used(frame, query->range_count, frame->row_names[i]));
    }
}

enum status
show__joined_rows(struct shower *s)
{
    const struct show_frame *frame = s->frames;
    unsigned item_count = frame->query->from_count;
    for (unsigned i = 0; frame->row_names != NULL && i < frame->query->target_count; i++) {
        if (frame->row_names[i] != NULL) {
            const bool is_first = item_count++ == 0;
            buf_append_text(s->out, is_first ? "" : ",");
            show__new_line(s, is_first ? 3 : 4, is_first ? "FROM LATERAL " : "LATERAL ");
            TRY(show_named_fields(s, frame->query->targets[i].expr));
            buf_append_text(s->out, frame->row_names[i]);
        }
    }
    return STATUS_OK;
}

/* A record with named fields is the result of a function like jsonb_each(), or the row of a
 * join. The alias of a join is not kept, so a sub-query gives the fields their names. */
static enum status
show_named_record(struct shower *s, const struct expr *row)
{
    if (row->args[1]->kind == EXPR_SET_CALL) {
        struct expr call = *row->args[1];
        call.type = TYPE_RECORD;
        return show__expr(s, &call, true);
    }
    const char *item = joined_name(s->frames, row);
    if (item != NULL) {
        buf_printf(s->out, "%s.*", item);
        return STATUS_OK;
    }
    buf_append_text(s->out, "( SELECT joined.*::record FROM ");
    TRY(show_named_fields(s, row));
    buf_printf(s->out, "joined%s)",
               expr_calls(row, "row_of_join") ? " WHERE NOT joined.* IS NULL" : "");
    return STATUS_OK;
}

/* Release 0.6.0 reads such a cast only as the list of its fields, which lacks later ones. */
bool
show__casts_to_parent(const struct shower *s, const struct expr *expr)
{
    return (expr->kind == EXPR_FUNC || expr->kind == EXPR_CASE) && expr->op.is_of_child &&
           (s->frames != NULL || s->table != NULL) && show__is_finalized(s);
}

enum status
show__row_for_parent(struct shower *s, const struct expr *cast)
{
    const bool is_bare = cast->kind == EXPR_FUNC && s->form == EXPR_TEXT_PRETTY;
    buf_append_text(s->out, is_bare ? "" : "(");
    /* The CASE tests the text of the row. */
    TRY(cast->kind == EXPR_CASE ? show__expr(s, cast->args[0]->args[0]->args[0], true)
                                : show__row(s, cast));
    buf_append_text(s->out, is_bare ? "::" : ")::");
    return show__type(s, cast->type, -1);
}

enum status
show__row(struct shower *s, const struct expr *row)
{
    const struct show_frame *frame = s->frames;
    const bool is_of_child = show__casts_to_parent(s, row);
    const bool is_whole = (row->op.is_whole_row || is_of_child) && frame != NULL &&
                          row->args[1]->kind == EXPR_COLUMN;
    if (frame == NULL && s->table != NULL && (is_of_child || expr_is_row_of(row, s->table))) {
        if (s->form != EXPR_TEXT_STORED) {
            show__name(s, s->table->name);
        }
        buf_append_text(s->out, s->form == EXPR_TEXT_STORED ? "\"$\".row_make()" : ".*");
        return STATUS_OK;
    }
    if (s->form == EXPR_TEXT_STORED) {
        buf_printf(s->out, "\"$\".%s(", row->op.func->name);
        TRY(is_whole ? show_stored_range(s, row->args[1]) : show_stored_row(s, row));
        buf_append_text(s->out, ")");
        return STATUS_OK;
    }
    if (is_whole) {
        for (unsigned i = 0; i < row->args[1]->column.level; i++) {
            frame = frame->outer;
        }
        show__name(s, frame->names[row->args[1]->column.range_no]);
        buf_append_text(s->out, ".*");
        return STATUS_OK;
    }
    if (frame != NULL && !type_is_composite(row->type) && has_own_names(s->cx->arena, row)) {
        return show_named_record(s, row);
    }
    buf_append_text(s->out, "ROW(");
    for (unsigned i = 1; i < row->arg_count; i++) {
        buf_append_text(s->out, i == 1 ? "" : ", ");
        TRY(show__item(s, row->args[i], true));
    }
    buf_append_text(s->out, type_is_composite(row->type) ? ")::" : ")");
    return type_is_composite(row->type) ? show__type(s, row->type, -1) : STATUS_OK;
}

/* ROW(a, rest) > ROW(c, false), where `rest` compares the fields behind a and c. */
enum status
show__row_order(struct shower *s, const struct expr *order)
{
    struct expr *const *fields = order->args[0]->args;
    bool is_less = order->args[3]->constant.b != 0;
    buf_append_text(s->out, "(ROW(");
    TRY(show__expr(s, fields[is_less ? 1 : 0], true));
    buf_append_text(s->out, ", ");
    TRY(show__expr(s, order->args[1], true));
    buf_append_text(s->out, ") > ROW(");
    TRY(show__expr(s, fields[is_less ? 0 : 1], true));
    buf_append_text(s->out, ", false))");
    return STATUS_OK;
}

enum status
show__field(struct shower *s, const struct expr *field)
{
    const struct expr *row = field->args[0];
    struct slice name = field->args[2]->constant.bytes;
    if (s->form == EXPR_TEXT_STORED && type_is_composite(row->type)) {
        const struct type *type = type_without_domain(row->type);
        unsigned no = row->type->fields[field->args[1]->constant.u32].attribute_no;
        buf_append_text(s->out, "((");
        TRY(show__expr(s, row, true));
        buf_printf(s->out, ")::" STORED_FIELD_FORMAT, type->oid, no);
        return s->cx->catalog_hooks->hold_type(s->cx, type, no);
    }
    bool is_chain = expr_calls(row, "record_field") || expr_calls(row, "array_subscript");
    buf_append_text(s->out, is_chain ? "" : "(");
    TRY(show__expr(s, row, true));
    buf_append_text(s->out, is_chain ? "." : ").");
    show__name(s, arena_strndup(s->cx->arena, name.data, name.size));
    return STATUS_OK;
}

/* `columns` rename the fields, unless that is NULL. */
static enum status
show_definitions(struct shower *s, const struct type *row, const struct range_column *columns)
{
    for (unsigned i = 0; i < row->field_count; i++) {
        buf_append_text(s->out, i == 0 ? "(" : ", ");
        show__name(s, columns != NULL ? columns[i].name : row->fields[i].name);
        buf_append_text(s->out, " ");
        TRY(show__type(s, row->fields[i].type, row->fields[i].typmod));
        const struct collation *collation;
        TRY(catalog_collation_by_oid(s->cx, row->fields[i].collation, &collation));
        if (collation != NULL && s->form == EXPR_TEXT_STORED && !show__is_finalized(s)) {
            return release_refuse_until(s->cx->diag, RELEASE_NUMBER(0, 6, 1),
                                        "COLLATE in a column definition list of a view");
        }
        if (collation != NULL) {
            TRY(show__collate_clause(s, collation));
        }
    }
    buf_append_text(s->out, ")");
    return STATUS_OK;
}

struct read_columns {
    unsigned range_no, count;
    bool *is_read;
};

/* expr_visit_fn */
static void
note_read(void *arg, struct expr *expr, unsigned depth)
{
    struct read_columns *read = arg;
    if (expr->kind == EXPR_COLUMN && expr->column.level == depth &&
        expr->column.range_no == read->range_no && expr->column.column_no < read->count) {
        read->is_read[expr->column.column_no] = true;
    }
}

/* By column of the range: must its field stay as it is? */
static const bool *
needed_columns(const struct shower *s, const struct range *range)
{
    const struct query *query = s->frames->query;
    struct read_columns read = {(unsigned)(range - query->ranges), range->column_count,
                                arena_array(s->cx->arena, bool, range->column_count + 1)};
    if (show__is_finalized(s)) {
        query_walk(query, 0, note_read, &read);
    } else {
        memset(read.is_read, true, read.count);
    }
    return read.is_read;
}

/* A view reads the columns of a call by position. Comments tell DROP ATTRIBUTE which fields it
 * needs. The count lets ADD ATTRIBUTE move no column, and the numbers of the attributes behind
 * it let the drop of another field move none. */
static void
pin_fields(struct shower *s, const struct type *row, const bool *is_needed)
{
    for (unsigned i = 0; i < row->field_count; i++) {
        if (is_needed[i]) {
            buf_printf(s->out, " /* " STORED_FIELD_FORMAT " */", type_without_domain(row)->oid,
                       row->fields[i].attribute_no);
        }
    }
    buf_printf(s->out, " AS (\"%u\" \"$\".fields", row->field_count);
    bool has_loose = memchr(is_needed, false, row->field_count) != NULL;
    for (unsigned i = 0; has_loose && i < row->field_count; i++) {
        buf_printf(s->out, ", \"%u\" \"$\".field", row->fields[i].attribute_no);
    }
    buf_append_text(s->out, ")");
}

static bool
has_definition_list(const struct range *range, unsigned no)
{
    return type_oid(range->call_rows[no]) == TYPE_RECORD->oid &&
           expr_function_with_outputs(range->calls[no]) == NULL;
}

enum status
show__functions(struct shower *s, const struct range *range, const char *alias,
                bool *has_columns_out)
{
    bool is_stored = s->form == EXPR_TEXT_STORED, has_list = has_definition_list(range, 0);
    bool rows_from = range->call_count > 1 || (has_list && range->with_ordinality) ||
                     (is_stored && range->call_rows[0] != NULL);
    buf_append_text(s->out, rows_from ? "ROWS FROM(" : "");
    for (unsigned i = 0; i < range->call_count; i++) {
        const struct type *row = range->call_rows[i];
        buf_append_text(s->out, i > 0 ? ", " : "");
        TRY(show__expr(s, range->calls[i], true));
        if (rows_from && has_definition_list(range, i)) {
            buf_append_text(s->out, " AS ");
            TRY(show_definitions(s, row, NULL));
        } else if (is_stored && row != NULL && row->oid != TYPE_RECORD->oid) {
            pin_fields(s, row, needed_columns(s, range) + range_first_column(range, i));
        }
    }
    buf_append_text(s->out, rows_from ? ")" : "");
    buf_append_text(s->out, range->with_ordinality ? " WITH ORDINALITY " : " ");
    show__name(s, alias);
    *has_columns_out = has_list && !rows_from;
    return *has_columns_out ? show_definitions(s, range->call_rows[0], range->columns)
                            : STATUS_OK;
}
