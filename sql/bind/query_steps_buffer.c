/* query_steps_buffer.c: the steps that fill and read a buffer of rows.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/bind/query_steps_internal.h"

struct step_rows
steps__with_width(struct step_scope *s, struct step_rows rows, unsigned width)
{
    rows.width = width;
    rows.columns = arena_array(s->b->cx->arena, struct expr *, width + 1);
    return rows;
}

struct step_buffer
steps__buffer(struct step_scope *s, struct expr *list, const struct step_rows *like)
{
    const struct step_buffer buffer = {step_variable(s->b, TYPE_INT4), like->width};
    for (unsigned i = 0; i < like->width; i++) {
        step_variable(s->b, like->columns[i]->type);
    }
    step_add(s->b, step_into(s->b, list, STEP_CLEAR, buffer.no), step_int(s->b, buffer.width));
    return buffer;
}

struct expr *
steps__column(struct step_scope *s, struct step_buffer buffer, unsigned no)
{
    return step_get(s->b, buffer.no + 1 + no);
}

static void
add_columns(struct step_scope *s, struct expr *step, const struct step_rows *rows)
{
    for (unsigned i = 0; i < rows->width; i++) {
        step_add(s->b, step, rows->columns[i]);
    }
}

void
steps__append(struct step_scope *s, struct step_buffer buffer, const struct step_rows *rows)
{
    add_columns(s, step_into(s->b, rows->each, STEP_APPEND, buffer.no), rows);
}

struct expr *
steps__find(struct step_scope *s, struct step_buffer buffer, const struct step_rows *rows)
{
    const unsigned position = step_variable(s->b, TYPE_INT4);
    struct expr *step = step_into(s->b, rows->each, STEP_FIND, buffer.no);
    add_columns(s, step_add(s->b, step, step_int(s->b, position)), rows);
    return step_get(s->b, position);
}

void
steps__fetch(struct step_scope *s, struct expr *list, struct step_buffer buffer,
             unsigned position)
{
    step_add(s->b, step_into(s->b, list, STEP_FETCH, buffer.no), step_int(s->b, position));
}

void
steps__add_sort_key(struct step_scope *s, struct expr *sort, struct arg_order key)
{
    step_add(s->b, sort, step_int(s->b, key.arg_no));
    step_add(s->b, sort, step_int(s->b, key.descending));
    step_add(s->b, sort, step_int(s->b, key.nulls_first));
}

struct step_rows
steps__scan_part(struct step_scope *s, struct expr *list, struct step_buffer buffer,
                 struct expr *first, struct expr *last)
{
    const unsigned position = step_variable(s->b, TYPE_INT4);
    struct step_rows rows = steps__with_width(s, (struct step_rows){0}, buffer.width);
    rows.each = step_for(s->b, list, position, first, last);
    steps__fetch(s, rows.each, buffer, position);
    for (unsigned i = 0; i < buffer.width; i++) {
        rows.columns[i] = steps__column(s, buffer, i);
    }
    return rows;
}

struct step_rows
steps__scan(struct step_scope *s, struct expr *list, struct step_buffer buffer)
{
    return steps__scan_part(s, list, buffer, step_int(s->b, 1), step_get(s->b, buffer.no));
}
