/* bind_search.c: SEARCH and CYCLE of a recursive WITH query, rewritten to plain columns.
 *
 * Each side of the UNION gets a query around it that computes the new columns. The right side
 * passes on what they were in the last round:
 *
 *   SELECT x, false, ARRAY[ROW(x)] FROM (left)
 *   UNION ALL
 *   SELECT x, ROW(x) = ANY (path), path || ROW(x) FROM (right) WHERE NOT mark
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/bind/bind_internal.h"

struct search_rewrite {
    struct binder *b;
    const struct ast_cte *cte;
    struct with_query *with;
    struct query *first, *next; /* around the left and the right side */
    struct query *right;
    unsigned working_no; /* the range of `right` that reads the last round */
    unsigned own_count;  /* columns that the query had */
};

#define REFUSE(s, sqlstate, ...)                                                               \
    bind__fail_at((s)->b, (s)->cte->position,                                                  \
                  diag_fail((s)->b->cx->diag, STATUS_INVALID, sqlstate, __VA_ARGS__))

static unsigned
find_column(const struct with_query *with, const char *name)
{
    unsigned no = 0;
    while (no < with->column_count && strcmp(with->columns[no].name, name) != 0) {
        no++;
    }
    return no;
}

/* The columns as a list for bind__text_over(). */
static enum status
list_columns(struct search_rewrite *s, const char *clause, const struct ast_name_list *names,
             const char **list_out)
{
    bool *seen = arena_array(s->b->arena, bool, s->own_count + 1);
    *list_out = "";
    for (unsigned i = 0; i < names->count; i++) {
        const char *name = names->items[i].name;
        unsigned no = find_column(s->with, name);
        if (no >= s->own_count) {
            return REFUSE(s, SQLSTATE_SYNTAX_ERROR,
                          "%s column \"%s\" not in WITH query column list", clause, name);
        }
        if (seen[no]) {
            return REFUSE(s, SQLSTATE_DUPLICATE_COLUMN,
                          "%s column \"%s\" specified more than once", clause, name);
        }
        seen[no] = true;
        *list_out =
            arena_printf(s->b->arena, "%s%s\"*%u\"", *list_out, i > 0 ? "," : "", no + 1);
    }
    return STATUS_OK;
}

static void
append_column(struct arena *arena, struct range_column **columns, unsigned *count,
              struct range_column column)
{
    struct range_column *grown = arena_array(arena, struct range_column, *count + 1);
    memcpy(grown, *columns, *count * sizeof(*grown));
    grown[(*count)++] = column;
    *columns = grown;
}

/* Binds the values after TO and DEFAULT, in their common type. */
static enum status
bind_marks(struct binder *b, const struct ast_cte *cte, struct expr **marks_out,
           const struct type **type_out)
{
    struct scope constants = {.clause = CLAUSE_DEFAULT};
    TRY(bind__expr(b, &constants, cte->marks[0], &marks_out[0]));
    TRY(bind__expr(b, &constants, cte->marks[1], &marks_out[1]));
    return bind__common(b, 2, marks_out, "CYCLE types", cte->position, type_out);
}

enum status
bind__add_search_columns(struct binder *b, const struct ast_cte *cte, struct range *working)
{
    const struct type *path = TYPE_RECORD->array_type;
    struct range_column added[3];
    unsigned count = 0;
    if (cte->search_by.count > 0) {
        added[count++] = (struct range_column){cte->order_column,
                                               cte->breadth_first ? TYPE_RECORD : path, -1};
    }
    if (cte->cycle_by.count > 0) {
        struct expr *marks[2];
        const struct type *type;
        TRY(bind_marks(b, cte, marks, &type));
        added[count++] = (struct range_column){cte->mark_column, type, -1};
        added[count++] = (struct range_column){cte->path_column, path, -1};
    }
    for (unsigned i = 0; i < count; i++) {
        append_column(b->arena, &working->columns, &working->column_count, added[i]);
    }
    return STATUS_OK;
}

/* Adds a column whose value is `start` in the first round, and stays the same in later ones. */
static enum status
add_column(struct search_rewrite *s, const char *what, const char *name, struct expr *start)
{
    struct binder *b = s->b;
    unsigned no = s->with->column_count;
    if (find_column(s->with, name) < no) {
        return REFUSE(s, SQLSTATE_SYNTAX_ERROR,
                      "%s column name \"%s\" already used in WITH query column list", what,
                      name);
    }
    struct range *passed = &s->next->ranges[0];
    struct range_column column = {name, start->type, -1};
    append_column(b->arena, &s->with->columns, &s->with->column_count, column);
    column.name = arena_printf(b->arena, "*%u", no + 1);
    append_column(b->arena, &passed->columns, &passed->column_count, column);
    struct query *queries[] = {s->with->query, s->first, s->right, s->next};
    struct expr *values[] = {bind__null(b, start->type), start,
                             bind__range_column(b, s->right, s->working_no, no),
                             bind__range_column(b, s->next, 0, no)};
    for (unsigned i = 0; i < ARRAY_SIZE(queries); i++) {
        (void)bind__add_target(b, queries[i], (struct target){.expr = values[i], .name = name});
    }
    return STATUS_OK;
}

static enum status
add_computed(struct search_rewrite *s, const char *what, const char *name,
             const char *const first_and_next[2])
{
    struct expr *start = NULL;
    TRY(bind__text_over(s->b, s->first, first_and_next[0], &start));
    TRY(add_column(s, what, name, start));
    return bind__text_over(s->b, s->next, first_and_next[1],
                           &s->next->targets[s->next->target_count - 1].expr);
}

static enum status
add_path(struct search_rewrite *s, const char *what, const char *name, const char *list)
{
    const char *texts[] = {arena_printf(s->b->arena, "ARRAY[ROW(%s)]", list),
                           arena_printf(s->b->arena, "array_cat(\"*%u\", ARRAY[ROW(%s)])",
                                        s->with->column_count + 1, list)};
    return add_computed(s, what, name, texts);
}

static enum status
add_search(struct search_rewrite *s)
{
    const char *list, *what = "search sequence";
    TRY(list_columns(s, "search", &s->cte->search_by, &list));
    if (!s->cte->breadth_first) {
        return add_path(s, what, s->cte->order_column, list);
    }
    /* A view keeps this as SQL, where only JSON can read a field of an untyped record. */
    const char *texts[] = {arena_printf(s->b->arena, "ROW(0::int8, %s)", list),
                           arena_printf(s->b->arena,
                                        "ROW((to_json(\"*%u\") ->> 'f1')::int8 + 1, %s)",
                                        s->with->column_count + 1, list)};
    return add_computed(s, what, s->cte->order_column, texts);
}

static enum status
add_cycle(struct search_rewrite *s)
{
    struct binder *b = s->b;
    unsigned mark_no = s->with->column_count;
    const char *list;
    struct expr *mark = bind__new(b, EXPR_CASE, TYPE_INVALID, 0);
    mark->arg_count = 3;
    mark->args = arena_array(b->arena, struct expr *, mark->arg_count);
    TRY(list_columns(s, "cycle", &s->cte->cycle_by, &list));
    TRY(bind_marks(b, s->cte, &mark->args[1], &mark->type));
    TRY(add_column(s, "cycle mark", s->cte->mark_column, mark->args[2]));
    TRY(add_path(s, "cycle path", s->cte->path_column, list));
    TRY(bind__operator(b, "pg_catalog", "<>", s->next->targets[mark_no].expr, mark->args[1], 0,
                       &s->next->where));
    s->next->targets[mark_no].expr = mark;
    return bind__text_over(b, s->next,
                           arena_printf(b->arena, "ROW(%s) = ANY (\"*%u\")", list, mark_no + 2),
                           &mark->args[0]);
}

enum status
bind__search_and_cycle(struct binder *b, const struct ast_cte *cte, struct with_query *with)
{
    struct query *right = with->query->right;
    struct search_rewrite s = {
        .b = b, .cte = cte, .with = with, .right = right, .own_count = with->column_count};
    if (cte->search_by.count + cte->cycle_by.count == 0) {
        return STATUS_OK;
    }
    if (!with->is_recursive) {
        return REFUSE(&s, SQLSTATE_SYNTAX_ERROR, "WITH query is not recursive");
    }
    while (s.working_no < right->range_count && right->ranges[s.working_no].with != with) {
        s.working_no++;
    }
    if (s.working_no == right->range_count) {
        return REFUSE(&s, SQLSTATE_FEATURE_NOT_SUPPORTED,
                      "with a SEARCH or CYCLE clause, the recursive reference to WITH query "
                      "\"%s\" must be at the top level of its right-hand SELECT",
                      with->name);
    }
    if (!bind__targets_are_free(right) || right->has_aggregates || right->having != NULL) {
        return REFUSE(&s, SQLSTATE_FEATURE_NOT_SUPPORTED,
                      "SEARCH and CYCLE with a grouped, distinct or sorted recursive term are "
                      "not supported");
    }
    s.first = with->query->left = bind__select_from(b, with->query->left);
    s.next = with->query->right = bind__select_from(b, right);
    TRY(cte->search_by.count > 0 ? add_search(&s) : STATUS_OK);
    return cte->cycle_by.count > 0 ? add_cycle(&s) : STATUS_OK;
}
