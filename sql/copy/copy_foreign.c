/* copy_foreign.c: feeds the file of a foreign table to the parser of COPY FROM.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/catalog/objects/foreign.h"
#include "sql/copy/copy_internal.h"
#include "sql/session/server_file.h"
#include "sql/settings/options.h"
#include "sql/types/array.h"

#include <stdlib.h>

struct file_rows {
    struct foreign_rows rows;
    struct arena arena; /* its own, because a statement may start a scan very often */
    struct copy_in copy;
    struct server_file *file;
};

/* Puts a column into the option `name` of the list. */
static void
add_column(struct arena *arena, const struct table_def *table, unsigned no, const char *name,
           struct ast_option_list *list)
{
    struct ast_option *option = list->items;
    while (option < list->items + list->count && strcmp(option->name, name) != 0) {
        option++;
    }
    if (option == list->items + list->count) {
        struct ast_option *longer = arena_array(arena, struct ast_option, list->count + 1);
        list->items = memcpy(longer, list->items, list->count * sizeof(*longer));
        option = &list->items[list->count++];
        option->name = name;
        option->names.items = arena_array(arena, struct ast_name, table->column_count);
    }
    option->names.items[option->names.count++].name = table->columns[no].name;
}

static enum status
add_column_options(struct sql_context *cx, const struct table_def *table, unsigned no,
                   struct ast_option_list *list)
{
    struct value options;
    TRY(catalog_foreign_column_options(cx, table->id, no + 1, &options));
    struct array items =
        options.is_null ? (struct array){0} : array_open(TYPE_TEXT_ARRAY, options.bytes);
    for (struct value item; array_next(&items, &item);) {
        const struct foreign_option option = foreign_option_of(cx->arena, item.bytes);
        bool is_on;
        TRY(option_bool(cx, &(struct ast_option){.name = option.name, .value = option.value},
                        &is_on));
        if (is_on) {
            add_column(cx->arena, table, no, option.name, list);
        }
    }
    return STATUS_OK;
}

static enum status
open_file(struct file_rows *rows, struct sql_context *cx, const struct table_def *table)
{
    struct foreign_file file;
    TRY(catalog_foreign_file(cx, table, &file));
    struct ast_copy statement = {.from = true};
    struct ast_option_list *list = &statement.options;
    list->items = arena_array(cx->arena, struct ast_option, file.option_count + 1);
    for (unsigned i = 0; i < file.option_count; i++) {
        list->items[list->count++] =
            (struct ast_option){.name = file.options[i].name, .value = file.options[i].value};
    }
    for (unsigned no = 0; no < table->column_count; no++) {
        TRY(table->columns[no].dropped ? STATUS_OK : add_column_options(cx, table, no, list));
    }
    struct copy_options options;
    unsigned *columns, count;
    TRY(copy__read_options(cx, &statement, &options));
    TRY(copy__columns(cx, table, &statement.columns, &columns, &count));
    copy__init(&rows->copy, cx, table, &options, columns, count);
    for (unsigned no = 0; no < table->column_count; no++) {
        rows->copy.values[no].is_null = true; /* the file has no generated columns */
    }
    return server_file_open(cx, file.path, &rows->file);
}

/* A row ends at a byte of the piece, or at a CR that the last piece has ended with. */
static enum status
read_rows(struct foreign_rows *base, struct sql_context *cx, unsigned room, bool *ended_out)
{
    struct file_rows *rows = CONTAINER_OF(base, struct file_rows, rows);
    struct copy_in *copy = &rows->copy;
    struct slice piece;
    copy->cx = cx;
    TRY(server_file_read(rows->file, cx, room - 1, &piece));
    TRY(piece.size > 0 ? copy__parse(copy, piece) : copy__parse_end(copy));
    *ended_out = piece.size == 0 || (copy->ended && copy->options.format != COPY_BINARY);
    return STATUS_OK;
}

static void
close_rows(struct foreign_rows *base)
{
    struct file_rows *rows = CONTAINER_OF(base, struct file_rows, rows);
    server_file_close(rows->file);
    copy__deinit(&rows->copy);
    arena_deinit(&rows->arena);
    free(rows);
}

enum status
copy_open_foreign(struct sql_context *cx, const struct table_def *table,
                  struct foreign_taker *taker, struct foreign_rows **rows_out)
{
    struct file_rows *rows = calloc(1, sizeof(*rows));
    ASSERT(rows != NULL);
    rows->rows = (struct foreign_rows){read_rows, close_rows};
    rows->copy.taker = taker;
    arena_init(&rows->arena);
    struct sql_context opening = *cx;
    opening.arena = &rows->arena;
    const enum status status = open_file(rows, &opening, table);
    if (status != STATUS_OK) {
        close_rows(&rows->rows);
        return status;
    }
    *rows_out = &rows->rows;
    return STATUS_OK;
}
