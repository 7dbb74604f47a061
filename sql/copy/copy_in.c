/* copy_in.c: COPY FROM STDIN, and lines of the text format.
 *
 * Input comes in pieces of any size: whole lines are read where they lie, the rest waits in
 * `pending`. A newline after an odd number of backslashes belongs to the data.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/long_texts.h"
#include "sql/bind/relation_kinds.h"
#include "sql/catalog/objects/foreign.h"
#include "sql/catalog/objects/trigger.h"
#include "sql/copy/copy_internal.h"
#include "sql/define/locked_names.h"
#include "sql/session/routine/saved_context.h"
#include "sql/types/byte_text.h"
#include "sql/types/utf8.h"

#include <stdio.h>
#include <stdlib.h>

#define SHOWN_BYTES_MAX ((size_t)100) /* of a line or value, in an error's context */
/* Rows that are inserted together: as many as PostgreSQL takes, so that of several errors the
 * same one comes first. */
#define BATCH_ROWS 1000U
#define BATCH_INPUT_BYTES ((size_t)65535)

void
copy__deinit(struct copy_in *copy)
{
    buf_deinit(&copy->pending);
    buf_deinit(&copy->field);
    buf_deinit(&copy->converted);
    buf_deinit(&copy->cut);
    arena_deinit(&copy->line_arena);
}

void
copy_in_close(struct copy_in *copy)
{
    if (copy == NULL) {
        return;
    }
    activity_note_copy(copy->activity, &(struct copy_report){0});
    row_inserter_close(copy->inserter);
    copy__deinit(copy);
    catalog_unref(copy->catalog);
    free(copy);
}

void
copy_in_enter(struct copy_in *copy)
{
    copy->held = (struct held_tables){.ids = &copy->table->id, .count = 1, .take_rows = true};
    saved_context__look_back(copy->cx->session, copy->catalog);
    run_hold_tables(copy->cx->session, &copy->held);
}

void
copy_in_leave(struct copy_in *copy)
{
    run_release_tables(copy->cx->session, &copy->held);
    saved_context__look_ahead(copy->cx->session);
}

static enum status
check_target(struct sql_context *cx, const struct table_def *table)
{
    if (table->kind == RELATION_TABLE && table->id.v < CATALOG_OBJECT_ID_END) {
        return diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_INSUFFICIENT_PRIVILEGE,
                         "permission denied: \"%s\" is a system catalog", table->name);
    }
    return STATUS_OK;
}

/* What PostgreSQL finds only after it has asked for the data: a client that reads a script
 * skips the lines then, and does not take them for statements. */
static enum status
check_after_response(struct sql_context *cx, const struct table_def *table, bool freeze)
{
    TRY(relation_refuse_composite(table, cx->diag));
    if (table->kind == RELATION_FOREIGN) {
        return catalog_refuse_foreign_change(cx, table, "insert into");
    }
    if (table->kind != RELATION_TABLE &&
        !table_has_trigger(table, TRIGGER_INSTEAD | TRIGGER_INSERT)) {
        diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_WRONG_OBJECT_TYPE,
                  "cannot copy to %s \"%s\"", relation_words_of(table->kind)->name,
                  table->name);
        if (table->kind == RELATION_VIEW) {
            diag_hint(cx->diag, "To enable copying to a view, provide an INSTEAD OF INSERT "
                                "trigger.");
        }
        return STATUS_INVALID;
    }
    if (freeze && table->partitioning != NULL) {
        return diag_fail(cx->diag, STATUS_UNSUPPORTED, SQLSTATE_FEATURE_NOT_SUPPORTED,
                         "cannot perform COPY FREEZE on a partitioned table");
    }
    if (freeze && !table_is_new_in(cx->txn, table->id)) {
        return diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_OBJECT_NOT_IN_PREREQUISITE_STATE,
                         "cannot perform COPY FREEZE because the table was not created or "
                         "truncated in the current subtransaction");
    }
    return STATUS_OK;
}

static void
mark_columns(const struct copy_in *copy, const struct copy_columns *named, bool *marks)
{
    for (unsigned i = 0; i < copy->column_count; i++) {
        const char *name = copy->table->columns[copy->columns[i]].name;
        for (unsigned k = 0; k < named->names.count; k++) {
            marks[i] = marks[i] || strcmp(named->names.items[k].name, name) == 0;
        }
    }
}

void
copy__init(struct copy_in *copy, struct sql_context *cx, const struct table_def *table,
           const struct copy_options *options, const unsigned *columns, unsigned count)
{
    arena_init(&copy->line_arena);
    copy->cx = cx;
    copy->table = table;
    copy->options = *options;
    copy->options.null_text = arena_copy(cx->arena, options->null_text);
    copy->column_count = count;
    copy->columns = columns;
    copy->skip_header = options->header || options->format == COPY_BINARY;
    copy->not_null = arena_array(cx->arena, bool, count + 1);
    copy->null_if_quoted = arena_array(cx->arena, bool, count + 1);
    mark_columns(copy, &options->force_not_null, copy->not_null);
    mark_columns(copy, &options->force_null, copy->null_if_quoted);
    copy->values = arena_array(cx->arena, struct value, table->column_count + 1);
    copy->types = arena_array(cx->arena, const struct type *, table->column_count + 1);
    copy->first_types = arena_array(cx->arena, const struct type *, table->column_count + 1);
    for (unsigned i = 0; i < count; i++) {
        copy->types[columns[i]] = copy->first_types[columns[i]] =
            type_without_domain(table->columns[columns[i]].type);
    }
}

/* With no columns, INSERT on any column will do. */
static enum status
check_privileges(struct sql_context *cx, const struct table_def *table, const unsigned *columns,
                 unsigned count)
{
    uint32_t rights;
    for (unsigned i = 0; i < count; i++) {
        TRY(access_require_column(cx, table, columns[i] + 1, RIGHT_INSERT));
    }
    bool has_policies;
    TRY(row_security_applies(cx, sql_role(cx), table, &has_policies));
    if (has_policies) {
        diag_fail(cx->diag, STATUS_UNSUPPORTED, SQLSTATE_FEATURE_NOT_SUPPORTED,
                  "COPY FROM not supported with row-level security");
        diag_hint(cx->diag, "Use INSERT statements instead.");
        return STATUS_UNSUPPORTED;
    }
    TRY(access_any_column(cx, sql_role(cx), table, &rights));
    return (rights & RIGHT_INSERT) != 0
               ? STATUS_OK
               : access_require(cx, ACL_RELATION, table->id.v, RIGHT_INSERT);
}

enum status
copy__start_in(struct sql_session *session, struct run *run, const struct ast_copy *statement,
               struct sql_sink *sink)
{
    struct sql_context *cx = session_context(session);
    struct copy_options options;
    TRY(copy__read_options(cx, statement, &options));
    const struct table_def *table;
    TRY(catalog_get_table(cx, statement->table.schema, statement->table.name, &table));
    TRY(check_target(cx, table));
    if (table->kind == RELATION_TABLE) {
        TRY(ddl_lock_for_rows(session, table->id));
        bool moved;
        TRY(ddl_name_moved(cx, &statement->table, table->id, &moved));
        if (moved) {
            return copy__start_in(session, run, statement, sink);
        }
        TRY(catalog_get_table(cx, statement->table.schema, statement->table.name, &table));
        TRY(check_target(cx, table));
        TRY(table_check_current(cx->txn, table->id, cx->diag));
    }
    unsigned *columns, count;
    TRY(copy__columns(cx, table, &statement->columns, &columns, &count));
    TRY(check_privileges(cx, table, columns, count));
    TRY(copy__check_forced(cx, table, columns, count, &options.force_not_null,
                           "FORCE_NOT_NULL"));
    TRY(copy__check_forced(cx, table, columns, count, &options.force_null, "FORCE_NULL"));
    struct expr *where;
    TRY(bind_copy_condition(cx, statement->where, table, &where));
    sink->binary = options.format == COPY_BINARY;
    enum status status = check_after_response(cx, table, options.freeze);
    if (status != STATUS_OK) {
        sink->copy_in_begin(sink, count);
        sink->binary = false;
        return status;
    }
    bool *given = arena_array(cx->arena, bool, table->column_count + 1);
    for (unsigned i = 0; i < count; i++) {
        given[columns[i]] = true;
    }
    struct copy_in *copy = calloc(1, sizeof(*copy));
    ASSERT(copy != NULL);
    copy__init(copy, cx, table, &options, columns, count);
    copy->activity = session_activity(session);
    copy->progress = (struct copy_report){.direction = COPIES_IN, .table = table->id.v};
    activity_note_copy(copy->activity, &copy->progress);
    copy->types_csn = txn_snapshot_csn(cx->txn).v;
    run->copy_in = copy; /* freed with the run from here on */
    run->cx.catalog = copy->catalog = catalog_ref(cx->catalog);
    copy_in_enter(copy);
    status = row_inserter_open(&run->cx, table, given, where, &copy->inserter);
    copy_in_leave(copy);
    TRY(status);
    sink->copy_in_begin(sink, count);
    sink->binary = false;
    return STATUS_OK;
}

/* The input as PostgreSQL's context shows it: what fits into 100 bytes, and "...". */
static const char *
shown_input(struct copy_in *copy, struct slice data)
{
    bool cut = byte_text_size(copy->cx->encoding, data) > SHOWN_BYTES_MAX;
    data.size = byte_text_clip(copy->cx->encoding, data, SHOWN_BYTES_MAX);
    return arena_printf(&copy->line_arena, "%.*s%s", (int)data.size, (const char *)data.data,
                        cut ? "..." : "");
}

static void
say_line(struct copy_in *copy, struct slice line)
{
    struct diag *diag = copy->cx->diag;
    if (line.size <= SHOWN_BYTES_MAX && utf8_valid_prefix(line) < line.size) {
        diag_add_line(diag, "COPY %s, line %llu", copy->table->name,
                      (unsigned long long)copy->line_no);
        return;
    }
    diag_add_line(diag, "COPY %s, line %llu: \"%s\"", copy->table->name,
                  (unsigned long long)copy->line_no, shown_input(copy, line));
}

enum status
copy__fail_line(struct copy_in *copy, struct slice line, const char *message)
{
    struct diag *diag = copy->cx->diag;
    diag_fail(diag, STATUS_INVALID, SQLSTATE_BAD_COPY_FILE_FORMAT, "%s", message);
    say_line(copy, line);
    return STATUS_INVALID;
}

static void
append_byte(struct copy_in *copy, uint8_t byte)
{
    uint8_t stored[4] = {byte};
    buf_append(&copy->field, stored,
               copy->cx->encoding == DATABASE_UTF8 ? 1 : utf8_encode(byte, stored));
}

/* One escape sequence after its backslash; returns how many bytes it took. */
static size_t
unescape(struct copy_in *copy, const uint8_t *at, const uint8_t *end)
{
    struct buf *out = &copy->field;
    static const char letters[] = "bfnrtv", values[] = "\b\f\n\r\t\v";
    uint8_t c = at[0];
    const char *letter = c == 0 ? NULL : strchr(letters, c);
    if (letter != NULL) {
        buf_u8(out, (uint8_t)values[letter - letters]);
        return 1;
    }
    size_t used = 0;
    unsigned number = 0;
    if (c >= '0' && c <= '7') {
        while (used < 3 && at + used < end && at[used] >= '0' && at[used] <= '7') {
            number = number * 8 + (unsigned)(at[used++] - '0');
        }
        append_byte(copy, (uint8_t)(number & 0xff));
        return used;
    }
    if (c == 'x' && at + 1 < end && hex_digit(at[1]) >= 0) {
        for (used = 1; used < 3 && at + used < end && hex_digit(at[used]) >= 0; used++) {
            number = number * 16 + (unsigned)hex_digit(at[used]);
        }
        append_byte(copy, (uint8_t)number);
        return used;
    }
    buf_u8(out, c);
    return 1;
}

/* The field that begins at *at: its raw bytes, or its text without escapes in copy->field.
 * *at then stands on the delimiter or the line's end. */
static struct slice
read_text_field(struct copy_in *copy, const uint8_t **at, const uint8_t *end, bool *is_null_out)
{
    const uint8_t *start = *at, *p = start;
    uint8_t delimiter = (uint8_t)copy->options.delimiter;
    while (p < end && *p != delimiter && *p != '\\') {
        p++;
    }
    if (p == end || *p == delimiter) { /* the common case: nothing to undo */
        *at = p;
        struct slice raw = slice_make(start, (size_t)(p - start));
        *is_null_out = slice_equal(raw, copy->options.null_text);
        return raw;
    }
    buf_clear(&copy->field);
    buf_append(&copy->field, start, (size_t)(p - start));
    while (p < end && *p != delimiter) {
        if (*p == '\\') {
            p++; /* the data's last byte may be one: it stands for nothing */
            p += p < end ? unescape(copy, p, end) : 0;
        } else {
            buf_u8(&copy->field, *p++);
        }
    }
    *at = p;
    *is_null_out = slice_equal(slice_make(start, (size_t)(p - start)), copy->options.null_text);
    return buf_slice(&copy->field);
}

static struct slice
read_field(struct copy_in *copy, const uint8_t **at, const uint8_t *end, bool *is_null_out)
{
    return copy->options.format == COPY_CSV ? copy_csv__field(copy, at, end, is_null_out)
                                            : read_text_field(copy, at, end, is_null_out);
}

bool
copy__retry_with_first(struct copy_in *copy, unsigned no, enum status status)
{
    if (status == STATUS_OK || copy->first_types[no] == copy->types[no] ||
        strcmp(copy->cx->diag->sqlstate, SQLSTATE_INVALID_TEXT_REPRESENTATION) != 0) {
        return false;
    }
    diag_clear(copy->cx->diag);
    return true;
}

static enum status
read_value(struct copy_in *copy, struct slice line, unsigned no, struct slice text,
           struct value *value_out)
{
    const struct column_def *column = &copy->table->columns[no];
    struct diag *diag = copy->cx->diag;
    if (column->type->physical == PHYSICAL_BYTES) {
        TRY(memory_check_room(text.size, diag));
        text = arena_copy(&copy->line_arena, text); /* the field's buffer is used again */
    }
    struct value_source source = {copy->types[no],
                                  type_base_typmod(column->type, column->typmod), text};
    enum status status = value_read(copy->cx, &source, &copy->line_arena, value_out, diag);
    if (copy__retry_with_first(copy, no, status)) {
        source.type = copy->first_types[no];
        status = value_read(copy->cx, &source, &copy->line_arena, value_out, diag);
    }
    if (status == STATUS_OK && column->typmod >= 0) {
        status = value_apply_typmod(column->type, column->typmod, false, value_out,
                                    &copy->line_arena, diag);
    }
    if (status == STATUS_OK && copy->taker != NULL) {
        status = copy->taker->check(copy->taker, no, value_out);
    }
    bool is_text = strcmp(diag->sqlstate, SQLSTATE_CHARACTER_NOT_IN_REPERTOIRE) != 0;
    if (status != STATUS_OK && !is_text) { /* what a client may show is the line as it came */
        say_line(copy, line);
    } else if (status != STATUS_OK) {
        diag_add_line(diag, "COPY %s, line %llu, column %s: \"%s\"", copy->table->name,
                      (unsigned long long)copy->line_no, column->name, shown_input(copy, text));
    }
    return status;
}

/* For a foreign table. In a COPY, the inserter checks the domains. */
static enum status
check_null(struct copy_in *copy, unsigned no)
{
    const enum status status = copy->taker->check(copy->taker, no, &copy->values[no]);
    if (status != STATUS_OK) {
        diag_add_line(copy->cx->diag, "COPY %s, line %llu, column %s: null input",
                      copy->table->name, (unsigned long long)copy->line_no,
                      copy->table->columns[no].name);
    }
    return status;
}

static enum status
read_row(struct copy_in *copy, struct slice line)
{
    const uint8_t *at = line.data, *end = line.data + line.size;
    for (unsigned i = 0; i < copy->column_count; i++) {
        unsigned no = copy->columns[i];
        if (i > 0) {
            if (at == end) {
                return copy__fail_line(copy, line,
                                       arena_printf(&copy->line_arena,
                                                    "missing data for column \"%s\"",
                                                    copy->table->columns[no].name));
            }
            at++;
        }
        bool is_null = false;
        struct slice text = read_field(copy, &at, end, &is_null);
        is_null = is_null
                      ? !copy->not_null[i]
                      : copy->null_if_quoted[i] && slice_equal(text, copy->options.null_text);
        copy->values[no].is_null = is_null;
        if (copy->taker != NULL && (is_null || !copy->taker->is_wanted[no])) {
            TRY(is_null ? check_null(copy, no) : STATUS_OK);
        } else if (!is_null) {
            TRY(read_value(copy, line, no, text, &copy->values[no]));
        }
    }
    if (at != end) {
        return copy__fail_line(copy, line, "extra data after last expected column");
    }
    return STATUS_OK;
}

/* HEADER MATCH: the columns' names, in their order. */
static enum status
check_header(struct copy_in *copy, struct slice line)
{
    const uint8_t *at = line.data, *end = line.data + line.size;
    unsigned fields = 0;
    while (fields == 0 || at < end) {
        at += fields++ > 0;
        bool is_null;
        (void)read_field(copy, &at, end, &is_null);
    }
    if (fields != copy->column_count) {
        return copy__fail_line(
            copy, line,
            arena_printf(&copy->line_arena,
                         "wrong number of fields in header line: got %u, expected %u", fields,
                         copy->column_count));
    }
    at = line.data;
    for (unsigned i = 0; i < copy->column_count; i++) {
        const char *wanted = copy->table->columns[copy->columns[i]].name;
        bool is_null;
        at += i > 0;
        struct slice name = read_field(copy, &at, end, &is_null);
        if (is_null || !slice_equal(name, slice_from_text(wanted))) {
            return copy__fail_line(
                copy, line,
                arena_printf(&copy->line_arena,
                             "column name mismatch in header line field %u: got %s\"%.*s\"%s, "
                             "expected \"%s\"",
                             i + 1, is_null ? "null value (" : "", (int)MIN(name.size, 63U),
                             (const char *)name.data, is_null ? ")" : "", wanted));
        }
    }
    return STATUS_OK;
}

enum status
copy__fail_input(const struct copy_in *copy, const char *message, const char *hint)
{
    struct diag *diag = copy->cx->diag;
    diag_fail(diag, STATUS_INVALID, SQLSTATE_BAD_COPY_FILE_FORMAT, "%s", message);
    if (hint != NULL) {
        diag_hint(diag, "%s", hint);
    }
    if (copy->line_no == 0) { /* the head of a binary file */
        return STATUS_INVALID;
    }
    diag_while(diag, "COPY %s, line %llu", copy->table->name,
               (unsigned long long)copy->line_no);
    return STATUS_INVALID;
}

enum status
copy__fail_break(const struct copy_in *copy, uint8_t byte)
{
    bool is_csv = copy->options.format == COPY_CSV;
    if (byte == '\n') {
        return is_csv ? copy__fail_input(copy, "unquoted newline found in data",
                                         "Use quoted CSV field to represent newline.")
                      : copy__fail_input(copy, "literal newline found in data",
                                         "Use \"\\n\" to represent newline.");
    }
    return is_csv ? copy__fail_input(copy, "unquoted carriage return found in data",
                                     "Use quoted CSV field to represent carriage return.")
                  : copy__fail_input(copy, "literal carriage return found in data",
                                     "Use \"\\r\" to represent carriage return.");
}

/* Looks for what may not stand in a line as it is: a CR or LF that does not end it, and
 * \. before its end. What is left of `line` before \. is the last row, if there is anything. */
static enum status
check_bytes(struct copy_in *copy, struct slice *line, bool whole)
{
    const uint8_t *end = line->data + line->size;
    if (copy->options.format == COPY_CSV) {
        TRY(copy_csv__check_line(copy, line));
        line->size = copy->ended ? 0 : line->size;
        return STATUS_OK;
    }
    bool escapes = memchr(line->data, '\\', line->size) != NULL;
    uint8_t stray = copy->line_end == LINE_END_CR ? '\n' : '\r';
    if (!escapes && memchr(line->data, stray, line->size) == NULL) {
        return STATUS_OK;
    }
    for (const uint8_t *p = line->data; p < end; p++) {
        if (*p == stray) {
            return copy__fail_break(copy, stray);
        }
        if (*p != '\\' || p + 1 == end) {
            continue;
        }
        if (p[1] == '.' && (p + 2 != end || !whole)) {
            return copy__fail_input(copy, "end-of-copy marker corrupt", NULL);
        }
        if (p[1] == '.') {
            copy->ended = true;
            line->size = (size_t)(p - line->data);
            return STATUS_OK;
        }
        p++; /* what is escaped is data */
    }
    return STATUS_OK;
}

/* Takes a CR off the end; it is one when no backslash makes it data. */
static bool
take_return(struct slice *line, bool is_csv)
{
    size_t escapes = 0;
    if (line->size == 0 || line->data[line->size - 1] != '\r') {
        return false;
    }
    while (!is_csv && escapes + 1 < line->size &&
           line->data[line->size - 2 - escapes] == '\\') {
        escapes++;
    }
    line->size -= escapes % 2 == 0;
    return escapes % 2 == 0;
}

static enum status
check_line_end(struct copy_in *copy, struct slice *line, bool whole)
{
    bool is_csv = copy->options.format == COPY_CSV;
    if (!whole) {
        return STATUS_OK;
    }
    if (copy->line_end == LINE_END_UNKNOWN) {
        copy->line_end = take_return(line, is_csv) ? LINE_END_CRLF : LINE_END_LF;
        return STATUS_OK;
    }
    if (copy->line_end == LINE_END_CRLF && !take_return(line, is_csv)) {
        return copy__fail_break(copy, '\n');
    }
    return STATUS_OK;
}

/* `line` is the last one read; the row that was refused may be of an earlier one. */
static enum status
say_refused(struct copy_in *copy, struct slice line, enum status status)
{
    struct diag *diag = copy->cx->diag;
    if (strcmp(diag->sqlstate, SQLSTATE_NOT_NULL_VIOLATION) == 0 ||
        strcmp(diag->sqlstate, SQLSTATE_CHECK_VIOLATION) == 0 ||
        (line.size > 0 &&
         (copy->table->kind == RELATION_VIEW ||
          table_has_trigger(copy->table, TRIGGER_ROW | TRIGGER_BEFORE | TRIGGER_INSERT)))) {
        say_line(copy, line);
    } else {
        uint64_t line_no = copy->first_line + row_inserter_refused(copy->inserter);
        diag_add_line(diag, "COPY %s, line %llu", copy->table->name,
                      (unsigned long long)line_no);
    }
    return status;
}

static enum status
insert_rows(struct copy_in *copy)
{
    copy->batch_rows = 0;
    copy->batch_input_bytes = 0;
    enum status status = row_inserter_flush(copy->inserter);
    return status == STATUS_OK ? status : say_refused(copy, (struct slice){0}, status);
}

/* `whole`: it had its newline. */
enum status
copy__take_line(struct copy_in *copy, struct slice line, bool whole)
{
    if (copy->ended) {
        return STATUS_OK; /* nothing counts after \. */
    }
    copy->line_no += 1 + copy->inner_lines;
    copy->inner_lines = 0;
    TRY(check_line_end(copy, &line, whole));
    TRY(check_bytes(copy, &line, whole));
    if (copy->ended && line.size == 0) {
        return STATUS_OK;
    }
    if (copy->skip_header) {
        copy->skip_header = false;
        return copy->options.header_match ? check_header(copy, line) : STATUS_OK;
    }
    if (copy->column_count == 0 && line.size > 0) {
        return copy__fail_line(copy, line, "extra data after last expected column");
    }
    arena_reset(&copy->line_arena);
    TRY(read_row(copy, line));
    return copy__take_row(copy, line, line.size);
}

enum status
copy__take_row(struct copy_in *copy, struct slice line, size_t size)
{
    if (copy->taker != NULL) {
        copy->taker->take(copy->taker, copy->values);
        return STATUS_OK;
    }
    bool taken = false;
    if (copy->first_line == 0) {
        copy->first_line = copy->line_no;
    }
    copy->inserted_line = &line;
    enum status status = row_inserter_insert(copy->inserter, copy->values, &taken);
    copy->inserted_line = NULL;
    if (status != STATUS_OK) {
        return say_refused(copy, line, status);
    }
    copy->progress.rows += taken;
    copy->progress.excluded_rows += !taken;
    activity_note_copy(copy->activity, &copy->progress);
    copy->batch_rows++;
    copy->batch_input_bytes += size;
    bool full = copy->batch_rows >= BATCH_ROWS || copy->batch_input_bytes >= BATCH_INPUT_BYTES;
    return full ? insert_rows(copy) : STATUS_OK;
}

/* The end of the first whole line in the bytes; NULL: there is none. */
static const uint8_t *
find_line_end(const struct copy_in *copy, const uint8_t *from, const uint8_t *start,
              const uint8_t *end)
{
    while (from < end) {
        const uint8_t *newline = memchr(from, copy__terminator(copy), (size_t)(end - from));
        if (newline == NULL) {
            return NULL;
        }
        const uint8_t *p = newline;
        while (p > start && p[-1] == '\\') {
            p--;
        }
        if ((newline - p) % 2 == 0) {
            return newline;
        }
        from = newline + 1;
    }
    return NULL;
}

enum status
copy__keep_part(struct copy_in *copy, const uint8_t *at, size_t size)
{
    struct diag *diag = copy->cx->diag;
    enum status status = value_make_room(&copy->pending, 0, size, diag);
    if (status != STATUS_OK) {
        diag_while(diag, "COPY %s, line %llu", copy->table->name,
                   (unsigned long long)copy->line_no + 1);
        return status;
    }
    buf_append(&copy->pending, at, size);
    return STATUS_OK;
}

static enum status
split_lines(struct copy_in *copy, struct slice data)
{
    if (copy->options.format == COPY_CSV) {
        return copy_csv__take(copy, data);
    }
    const uint8_t *at = data.data, *end = data.data + data.size;
    while (copy->pending.size > 0 && at < end) { /* first the line that was cut */
        size_t old_size = copy->pending.size;
        const uint8_t *newline = memchr(at, copy__terminator(copy), (size_t)(end - at));
        size_t take = newline == NULL ? (size_t)(end - at) : (size_t)(newline - at) + 1;
        TRY(copy__keep_part(copy, at, take));
        at += take;
        const uint8_t *start = copy->pending.data;
        const uint8_t *line_end =
            find_line_end(copy, start + old_size, start, start + copy->pending.size);
        if (line_end != NULL) {
            enum status status =
                copy__take_line(copy, slice_make(start, (size_t)(line_end - start)), true);
            buf_clear(&copy->pending);
            TRY(status);
        }
    }
    const uint8_t *line_end;
    while (at < end && (line_end = find_line_end(copy, at, at, end)) != NULL) {
        TRY(copy__take_line(copy, slice_make(at, (size_t)(line_end - at)), true));
        at = line_end + 1;
    }
    return at == end ? STATUS_OK : copy__keep_part(copy, at, (size_t)(end - at));
}

/* Returns the first CR or LF of the next piece of input that is not data, or NULL. */
static const uint8_t *
find_break(struct copy_in *copy, struct slice data)
{
    if (copy->options.format == COPY_CSV) {
        return copy_csv__find_break(copy, data);
    }
    for (const uint8_t *at = data.data; at < data.data + data.size; at++) {
        if (!copy->escaped && (*at == '\r' || *at == '\n')) {
            return at;
        }
        copy->escaped = !copy->escaped && *at == '\\';
    }
    return NULL;
}

/* No LF follows the CR that `pending` ends with, so all lines end with CR alone. */
static enum status
end_line_at_return(struct copy_in *copy)
{
    copy->after_return = false;
    copy->line_end = LINE_END_CR;
    copy->pending.size--;
    return split_lines(copy, slice_from_text("\r"));
}

/* The first line decides how lines end. Whether its CR stands alone may show only in the next
 * piece of input. */
static enum status
take_text(struct copy_in *copy, struct slice data)
{
    if (copy->line_end == LINE_END_UNKNOWN && !copy->after_return && data.size > 0) {
        const uint8_t *found = find_break(copy, data);
        if (found != NULL && *found == '\r') {
            size_t size = (size_t)(found - data.data) + 1;
            TRY(split_lines(copy, slice_make(data.data, size)));
            data = slice_make(found + 1, data.size - size);
            copy->after_return = true;
        }
    }
    if (data.size == 0) {
        return STATUS_OK;
    }
    if (copy->after_return && data.data[0] != '\n') {
        TRY(end_line_at_return(copy));
    }
    copy->after_return = false;
    return split_lines(copy, data);
}

/* The lines before a byte that cannot be converted are read first: their errors come first,
 * and one of them may end the data. */
static enum status
take_encoded(struct copy_in *copy, struct slice data)
{
    struct diag failure = {0};
    buf_clear(&copy->converted);
    enum status status = encoding_to_utf8(copy->options.map, data, &copy->converted, &failure);
    TRY(take_text(copy, buf_slice(&copy->converted)));
    if (status == STATUS_OK || copy->ended) {
        return STATUS_OK;
    }
    *copy->cx->diag = failure;
    copy->line_no += copy->inner_lines;
    copy_in_add_context(copy, copy->cx->diag);
    return status;
}

/* A character may lie in several pieces. */
static enum status
take_characters(struct copy_in *copy, struct slice data)
{
    const struct encoding_map *map = copy->options.map;
    size_t at = 0;
    while (copy->cut.size > 0 && at < data.size) {
        buf_u8(&copy->cut, data.data[at++]);
        if (encoding_whole_size(map, buf_slice(&copy->cut)) > 0) {
            TRY(take_encoded(copy, buf_slice(&copy->cut)));
            buf_clear(&copy->cut);
        }
    }
    const size_t size = encoding_whole_size(map, slice_make(data.data + at, data.size - at));
    buf_append(&copy->cut, data.data + at + size, data.size - at - size);
    return take_encoded(copy, slice_make(data.data + at, size));
}

/* Between two pieces the client may have been silent for long. As with PostgreSQL, what ends
 * the statement meanwhile does so when the next piece comes. */
static enum status
check_clock(const struct copy_in *copy, struct waiter *waiter)
{
    if (waiter->breathe != NULL) {
        waiter->breathe(waiter);
    }
    if (!waiter_cancelled(waiter)) {
        return STATUS_OK;
    }
    enum status status = waiter_report_cancel(waiter, copy->cx->diag);
    copy_in_add_context(copy, copy->cx->diag);
    return status;
}

enum status
copy__parse(struct copy_in *copy, struct slice data)
{
    if (copy->options.format == COPY_BINARY) {
        return copy_binary__take(copy, data);
    }
    return copy->options.map != NULL ? take_characters(copy, data) : take_text(copy, data);
}

/* The client may send a label of an enum that was added or renamed while it was silent. */
static enum status
renew_types(struct copy_in *copy)
{
    struct sql_context cx = *copy->cx;
    const uint64_t csn = store_catalog_csn(cx.store);
    if (csn <= copy->types_csn) {
        return STATUS_OK;
    }
    copy->types_csn = csn;
    cx.present = runs_present_catalog(cx.session);
    catalog_show_types(cx.present);
    enum status status = STATUS_OK;
    for (unsigned i = 0; status == STATUS_OK && i < copy->column_count; i++) {
        const unsigned no = copy->columns[i];
        const struct type *now = copy->types[no];
        status = type_can_be_altered(now) ? catalog_renew_type(&cx, &now) : STATUS_OK;
        if (type_is_relabeled(copy->types[no], now)) {
            copy->types[no] = now;
            copy->first_types[no] = copy->line_no == 0 ? now : copy->first_types[no];
        }
    }
    catalog_unref(cx.present);
    return status;
}

enum status
copy_in_take(struct copy_in *copy, struct slice data)
{
    copy->progress.bytes += data.size;
    activity_note_copy(copy->activity, &copy->progress);
    TRY(check_clock(copy, session_waiter(copy->cx->session)));
    TRY(renew_types(copy));
    return copy__parse(copy, data);
}

enum status
copy__parse_end(struct copy_in *copy)
{
    TRY(copy->cut.size > 0 ? take_encoded(copy, buf_slice(&copy->cut)) : STATUS_OK);
    if (copy->options.format == COPY_BINARY) {
        TRY(copy_binary__finish(copy));
    } else if (copy->after_return) {
        TRY(end_line_at_return(copy));
    } else if (copy->quoted) {
        copy->line_no += 1 + copy->inner_lines;
        return copy__fail_line(copy, buf_slice(&copy->pending),
                               "unterminated CSV quoted field");
    } else if (copy->pending.size > 0) { /* a last line without its newline */
        TRY(copy__take_line(copy, buf_slice(&copy->pending), false));
    }
    return STATUS_OK;
}

enum status
copy_in_finish(struct copy_in *copy)
{
    TRY(copy__parse_end(copy));
    TRY(insert_rows(copy));
    return row_inserter_finish(copy->inserter);
}

void
copy_in_add_context(const struct copy_in *copy, struct diag *diag)
{
    diag_while(diag, "COPY %s, line %llu", copy->table->name,
               (unsigned long long)copy->line_no + 1);
}

void
copy_in_append_place(struct copy_in *copy, struct buf *out)
{
    if (copy->inserted_line == NULL) {
        return;
    }
    buf_printf(out, "COPY %s, line %llu", copy->table->name, (unsigned long long)copy->line_no);
    if (copy->options.format != COPY_BINARY) {
        buf_printf(out, ": \"%s\"", shown_input(copy, *copy->inserted_line));
    }
    buf_u8(out, '\n');
}

uint64_t
copy_in_row_count(const struct copy_in *copy)
{
    return copy->progress.rows;
}
