/* crosstab.c: pivot tables. Adjacent rows of a query that have the same first column become one
 * row. Their values fill its columns from the left, or go to those of their categories.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/extensions/tablefunc/tablefunc.h"

#include <stdlib.h>

struct category {
    const char *name;
    unsigned no;
};

struct pivot {
    struct extension_reader reader;
    struct extension_call *call;
    struct buf categories; /* struct category, by name once all are read */
    unsigned category_count;
    const char **row;        /* that is being filled; NULL: none */
    struct arena_mark empty; /* of the call's arena, before that row */
    unsigned filled_count;
};

static struct pivot *
pivot_of(struct extension_reader *reader)
{
    return CONTAINER_OF(reader, struct pivot, reader);
}

static enum status
refuse(const struct pivot *p, const char *sqlstate, const char *message, const char *detail)
{
    diag_fail(p->call->cx->diag, STATUS_INVALID, sqlstate, "%s", message);
    if (detail != NULL) {
        diag_detail(p->call->cx->diag, "%s", detail);
    }
    return STATUS_INVALID;
}

static const char *
keep(const struct pivot *p, const char *text)
{
    return text == NULL ? NULL : arena_strdup(p->call->arena, text);
}

static enum status
end_row(const struct pivot *p)
{
    return p->row == NULL ? STATUS_OK : p->call->give_row(p->call, p->row);
}

/* Goes on to another row, unless the name is the same. It begins with `count` texts. */
static enum status
choose_row(struct pivot *p, const char *const *texts, unsigned count)
{
    if (p->row != NULL &&
        (p->row[0] == NULL || texts[0] == NULL ? p->row[0] == texts[0]
                                               : strcmp(p->row[0], texts[0]) == 0)) {
        return STATUS_OK;
    }
    TRY(end_row(p));
    arena_rewind(p->call->arena, p->empty);
    p->row = arena_array(p->call->arena, const char *, p->call->column_count);
    for (p->filled_count = 0; p->filled_count < count; p->filled_count++) {
        p->row[p->filled_count] = keep(p, texts[p->filled_count]);
    }
    return STATUS_OK;
}

static enum status
read_source(struct pivot *p)
{
    const char *source = tablefunc__text(p->call, 0);
    p->empty = arena_mark(p->call->arena);
    TRY(p->call->query(p->call, source, &p->reader));
    return end_row(p);
}

/* ---- from the left ---- */

static enum status
check_plain(const struct pivot *p)
{
    const struct extension_call *call = p->call;
    if (p->reader.column_count != 3) {
        return refuse(p, SQLSTATE_INVALID_PARAMETER_VALUE, "invalid source data SQL statement",
                      "The provided SQL must return 3 columns: rowid, category, and values.");
    }
    bool fits = call->column_count >= 2;
    if (fits && call->columns[0].type->oid != p->reader.columns[0].type->oid) {
        return refuse(p, SQLSTATE_DATATYPE_MISMATCH, "invalid return type",
                      "SQL rowid datatype does not match return rowid datatype.");
    }
    for (unsigned i = 1; i < call->column_count; i++) {
        fits &= call->columns[i].type->oid == p->reader.columns[2].type->oid;
    }
    return fits ? STATUS_OK
                : refuse(p, SQLSTATE_SYNTAX_ERROR,
                         "return and sql tuple descriptions are incompatible", NULL);
}

static enum status
take_next_value(struct extension_reader *reader, const char *const *texts)
{
    struct pivot *p = pivot_of(reader);
    TRY(p->row == NULL ? check_plain(p) : STATUS_OK);
    TRY(choose_row(p, texts, 1));
    if (p->filled_count < p->call->column_count) {
        p->row[p->filled_count++] = keep(p, texts[2]);
    }
    return STATUS_OK;
}

enum status
tablefunc__crosstab(struct extension_call *call)
{
    return read_source(&(struct pivot){.reader.take_row = take_next_value, .call = call});
}

/* ---- by category ---- */

#define NO_CATEGORIES "provided \"categories\" SQL must return 1 column of at least one row"

static int
compare_categories(const void *a, const void *b)
{
    return strcmp(((const struct category *)a)->name, ((const struct category *)b)->name);
}

static enum status
take_category(struct extension_reader *reader, const char *const *texts)
{
    struct pivot *p = pivot_of(reader);
    if (reader->column_count != 1) {
        return refuse(p, SQLSTATE_SYNTAX_ERROR, NO_CATEGORIES, NULL);
    }
    if (texts[0] == NULL) {
        return refuse(p, SQLSTATE_SYNTAX_ERROR,
                      "provided \"categories\" SQL must not return NULL values", NULL);
    }
    const struct category one = {keep(p, texts[0]), p->category_count++};
    buf_append(&p->categories, &one, sizeof(one));
    return STATUS_OK;
}

static enum status
read_categories(struct pivot *p)
{
    TRY(p->call->query(p->call, tablefunc__text(p->call, 1), &p->reader));
    struct category *all = (struct category *)p->categories.data;
    if (p->category_count > 1) {
        qsort(all, p->category_count, sizeof(*all), compare_categories);
    }
    for (unsigned i = 1; i < p->category_count; i++) {
        if (compare_categories(&all[i - 1], &all[i]) == 0) {
            return refuse(p, SQLSTATE_DUPLICATE_OBJECT, "duplicate category name", NULL);
        }
    }
    return STATUS_OK;
}

static enum status
check_by_category(const struct pivot *p)
{
    if (p->category_count == 0) {
        return refuse(p, SQLSTATE_SYNTAX_ERROR, NO_CATEGORIES, NULL);
    }
    if (p->reader.column_count < 3) {
        return refuse(p, SQLSTATE_INVALID_PARAMETER_VALUE, "invalid source data SQL statement",
                      "The provided SQL must return 3  columns; rowid, category, and values.");
    }
    const unsigned count = p->reader.column_count - 2 + p->category_count;
    return count == p->call->column_count
               ? STATUS_OK
               : refuse(
                     p, SQLSTATE_SYNTAX_ERROR, "invalid return type",
                     arena_printf(
                         p->call->arena,
                         "Query-specified return tuple has %u columns but crosstab returns %u.",
                         p->call->column_count, count));
}

/* The category and the value are the last two columns. */
static enum status
take_value_of_category(struct extension_reader *reader, const char *const *texts)
{
    struct pivot *p = pivot_of(reader);
    TRY(p->row == NULL ? check_by_category(p) : STATUS_OK);
    const unsigned leading_count = reader->column_count - 2;
    TRY(choose_row(p, texts, leading_count));
    const struct category wanted = {.name = texts[leading_count]};
    const struct category *found = wanted.name == NULL
                                       ? NULL
                                       : bsearch(&wanted, p->categories.data, p->category_count,
                                                 sizeof(wanted), compare_categories);
    if (found != NULL) {
        p->row[leading_count + found->no] = keep(p, texts[leading_count + 1]);
    }
    return STATUS_OK;
}

enum status
tablefunc__crosstab_by_category(struct extension_call *call)
{
    struct pivot p = {.reader.take_row = take_category, .call = call, .categories = BUF_EMPTY};
    if (call->column_count < 2) {
        return refuse(&p, SQLSTATE_SYNTAX_ERROR,
                      "query-specified return tuple and crosstab function are not compatible",
                      NULL);
    }
    enum status status = read_categories(&p);
    p.reader.take_row = take_value_of_category;
    status = status == STATUS_OK ? read_source(&p) : status;
    buf_deinit(&p.categories);
    return status;
}
