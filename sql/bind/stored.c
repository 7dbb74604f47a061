/* stored.c: see stored.h. SPDX-License-Identifier: Apache-2.0 */
#include "sql/bind/stored.h"
#include "sql/bind/added.h"
#include "sql/bind/bind_internal.h"
#include "sql/bind/collate.h"
#include "sql/bind/show.h"
#include "sql/bind/stored_index.h"
#include "sql/bind/tree_walk.h"
#include "sql/catalog/access/policy.h"
#include "sql/catalog/objects/inheritance.h"
#include "sql/catalog/objects/trigger.h"
#include "sql/catalog/rows/change.h"
#include "sql/func/func_session.h"
#include "storage/page/pages_versions.h"

#define KEEPS_ONLY_MARK " /* keeps ONLY */" /* no other stored text ends with a comment */

static void
note_column(void *arg, struct expr *expr, unsigned depth)
{
    struct stored_expr *stored = arg;
    if (expr->kind != EXPR_COLUMN || expr->column.level != depth) {
        return;
    }
    uint16_t attribute = (uint16_t)(expr->column.column_no + 1);
    for (unsigned i = 0; i < stored->column_count; i++) {
        if (stored->attributes[i] == attribute) {
            return;
        }
    }
    stored->attributes[stored->column_count++] = attribute;
}

/* expr_replace_fn. A whole row depends on none of its columns; its list of names stands in. */
static struct expr *
without_whole_row(void *table, const struct expr *expr, unsigned depth)
{
    UNUSED(depth);
    return expr_is_row_of(expr, table) || expr_is_row_for_parent(expr) ? expr->args[0] : NULL;
}

void
stored_find_columns(struct arena *arena, const struct expr *expr, const struct table_def *table,
                    struct stored_expr *out)
{
    *out = (struct stored_expr){.attributes =
                                    arena_array(arena, uint16_t, MAX(table->column_count, 1U))};
    const struct tree_copy copy = {arena, without_whole_row, (void *)table};
    expr_walk(expr_copy(&copy, expr, 0), 0, note_column, out);
}

enum status
stored_make(struct sql_context *cx, struct expr *expr, const struct table_def *table,
            struct stored_expr *out)
{
    *out = (struct stored_expr){0};
    TRY(added_check_expr(cx, expr));
    if (table != NULL) {
        stored_find_columns(cx->arena, expr, table, out);
    }
    out->relations = bind_named_relations(expr, cx->arena, &out->relation_count);
    struct sql_context stored = sql_context_of_stored_text(cx);
    struct buf text = BUF_EMPTY;
    bool shown = false;
    enum status status = expr_show(&stored, expr, EXPR_TEXT_STORED, table, &text, &shown);
    out->text = arena_strndup(cx->arena, text.data, text.size);
    buf_deinit(&text);
    TRY(status);
    return shown ? STATUS_OK
                 : diag_fail(cx->diag, STATUS_UNSUPPORTED, SQLSTATE_FEATURE_NOT_SUPPORTED,
                             "this expression in a definition is not supported");
}

enum stored_use { STORED_TO_RUN, STORED_TO_SHOW, STORED_AS_0_6_0 };

static enum status
bind_list(struct sql_context *cx, const char *text, const struct table_def *table,
          enum stored_use use, struct expr ***exprs_out, unsigned *count_out)
{
    struct sql_context stored = sql_context_of_stored_text(cx);
    struct binder b = {.cx = &stored,
                       .arena = cx->arena,
                       .no_positions = true,
                       .stored_over = table,
                       .shows_stored = use != STORED_TO_RUN,
                       .reading =
                           use == STORED_AS_0_6_0 ? READING_AS_0_6_0 : READING_NOT_CHOSEN,
                       .keeps_bare_casts = use == STORED_TO_SHOW};
    struct scope scope = {.clause = table == NULL ? CLAUSE_DEFAULT : CLAUSE_CHECK};
    struct ast_expr **asts = NULL;
    TRY(parse_expressions(text, cx->arena, &asts, count_out, cx->diag));
    *exprs_out = arena_array(cx->arena, struct expr *, *count_out);
    for (unsigned i = 0; i < *count_out; i++) {
        TRY(bind__expr(&b, &scope, asts[i], &(*exprs_out)[i]));
    }
    return STATUS_OK;
}

enum status
stored_bind_list(struct sql_context *cx, const char *text, const struct table_def *table,
                 struct expr ***exprs_out, unsigned *count_out)
{
    return bind_list(cx, text, table, STORED_TO_RUN, exprs_out, count_out);
}

enum status
stored_bind_shown(struct sql_context *cx, const char *text, const struct table_def *table,
                  struct expr ***exprs_out, unsigned *count_out)
{
    if (!cx->shows_as_0_6_0) {
        return bind_list(cx, text, table, STORED_TO_SHOW, exprs_out, count_out);
    }
    struct sql_context quiet = *cx;
    quiet.diag = &(struct diag){0};
    if (bind_list(&quiet, text, table, STORED_AS_0_6_0, exprs_out, count_out) != STATUS_OK) {
        TRY(stored_bind_list(cx, text, table, exprs_out, count_out)); /* it needs its domains */
    }
    for (unsigned i = 0; i < *count_out; i++) {
        (*exprs_out)[i] = expr_without_round_trips(cx->arena, (*exprs_out)[i]);
    }
    return STATUS_OK;
}

enum status
stored_bind(struct sql_context *cx, const char *text, const struct table_def *table,
            struct expr **expr_out)
{
    struct expr **exprs;
    unsigned count;
    *expr_out = NULL;
    TRY(stored_bind_list(cx, text, table, &exprs, &count));
    *expr_out = exprs[0];
    return STATUS_OK;
}

enum status
stored_bind_default(struct sql_context *cx, const struct column_def *column,
                    struct expr **expr_out)
{
    struct binder b = {.cx = cx, .arena = cx->arena, .no_positions = true};
    const char *text = column->default_sql;
    if (text == NULL && column->type->base != NULL) {
        const struct table_def *domain;
        TRY(catalog_domain(cx, column->type, &domain));
        text = domain->columns[0].default_sql;
    }
    if (text == NULL) {
        *expr_out = bind__null(&b, TYPE_UNKNOWN);
    } else {
        TRY(stored_bind(cx, text, NULL, expr_out));
        const struct expr *cast = *expr_out; /* a default is stored without the type modifier */
        if (expr_is_cast_with_typmod(cast) && !cast->op.cast_explicit) {
            TRY(bind__apply_user_cast(&b, cast->op.user_cast,
                                      cast->args[cast->op.user_call != NULL], column->typmod,
                                      false, expr_out));
        }
    }
    if (column->identity != 0 && (*expr_out)->kind == EXPR_FUNC) {
        (*expr_out)->op.func = func_behind_syntax("next_identity");
    }
    return bind__assign(&b, *expr_out, column, expr_out);
}

enum status
bind__policy(struct binder *b, const char *text, uint32_t role, struct query **query_out)
{
    const struct table_def view = {.name = "policy", .view_query = text, .owner = role};
    return bind__view(b, NULL, &view, query_out);
}

enum status
stored_bind_condition(struct sql_context *cx, const char *text, struct query **query_out)
{
    struct binder b = {.cx = cx, .arena = cx->arena, .keeps_bare_casts = true};
    return bind__policy(&b, text, 0, query_out);
}

/* pg_get_expr() takes any text, and only one of the catalog may be bound as a stored query. */
static bool
is_stored_condition(const struct table_def *table, const char *text)
{
    for (const struct policy_def *policy = table->policies; policy != NULL;
         policy = policy->next) {
        for (unsigned i = 0; i < POLICY_CLAUSE_COUNT; i++) {
            if (policy->conditions[i] != NULL && strcmp(policy->conditions[i], text) == 0) {
                return true;
            }
        }
    }
    for (const struct trigger_def *one = table->triggers; one != NULL; one = one->next) {
        if (one->condition != NULL && strcmp(one->condition, text) == 0) {
            return true;
        }
    }
    return false;
}

struct only_search {
    const struct query *parent;
    bool is_found;
};

static bool may_read_children(struct query *query, unsigned first_range);

/* query_visit_fn. A view that the query names has a mark of its own. */
static void
search_child(void *arg, struct query *child)
{
    struct only_search *search = arg;
    for (unsigned i = 0; i < search->parent->range_count; i++) {
        const struct range *range = &search->parent->ranges[i];
        if (range->subquery == child && range->table != NULL) {
            return;
        }
    }
    search->is_found = search->is_found || may_read_children(child, 0);
}

/* Does it name a table without ONLY that can get children by inheritance? */
static bool
may_read_children(struct query *query, unsigned first_range)
{
    struct only_search search = {.parent = query};
    for (unsigned i = first_range; i < query->range_count; i++) {
        const struct range *range = &query->ranges[i];
        const struct table_def *table = range->table;
        search.is_found |= table != NULL && !range->is_only && table->kind == RELATION_TABLE &&
                           table->id.v >= CATALOG_OBJECT_ID_END &&
                           table->partitioning == NULL && table->parent.v == 0;
    }
    query_each_child(query, search_child, &search);
    return search.is_found;
}

/* A dump hands the doubt about ONLY on to the database that loads it. Other clients get
 * PostgreSQL's text. */
static enum status
mark_lost_only(struct sql_context *cx, const char *stored, struct query *query,
               unsigned first_range, struct buf *out)
{
    bool is_dump = false;
    TRY(stored == NULL || stored_keeps_only(stored) ? STATUS_OK
                                                    : func_client_is_pg_dump(cx, &is_dump));
    if (is_dump && may_read_children(query, first_range)) {
        buf_append_text(out, " " LOST_ONLY_MARK);
    }
    return STATUS_OK;
}

enum status
stored_show(struct sql_context *cx, const struct table_def *table, const char *text,
            bool pretty, struct buf *out)
{
    if (table != NULL && is_stored_condition(table, text)) {
        struct query *query;
        TRY(stored_bind_condition(cx, text, &query));
        TRY(query_show_condition(cx, query, pretty ? EXPR_TEXT_PRETTY : EXPR_TEXT_PLAIN, out));
        /* The ranges of its FROM are the table itself. */
        return mark_lost_only(cx, text, query, query->range_count, out);
    }
    struct expr **exprs;
    unsigned count;
    bool shown = false;
    TRY(stored_bind_shown(cx, text, table, &exprs, &count));
    for (unsigned i = 0; i < count; i++) {
        buf_append_text(out, i == 0 ? "" : ", ");
        TRY(expr_show(cx, exprs[i], pretty ? EXPR_TEXT_PRETTY : EXPR_TEXT_PLAIN, table, out,
                      &shown));
    }
    return STATUS_OK;
}

enum status
stored_plain_text(struct sql_context *cx, const struct table_def *table, const char *text,
                  const char **text_out)
{
    struct sql_context compared = sql_context_of_compared_text(cx);
    struct buf plain = BUF_EMPTY;
    enum status status = stored_show(&compared, table, text, false, &plain);
    *text_out = arena_strndup(cx->arena, plain.data, plain.size);
    buf_deinit(&plain);
    return status;
}

static enum status
bind_index_trial(struct sql_context *cx, const struct table_def *table,
                 const struct index_def *index, struct row_check *check_out)
{
    struct constraint_def *trial = arena_new(cx->arena, struct constraint_def);
    trial->kind = CONSTRAINT_INDEX_TRIAL;
    trial->name = index->name;
    trial->condition = stored_index_trial(cx->arena, index->expressions, index->condition);
    check_out->constraint = trial;
    return stored_bind(cx, trial->condition, table, &check_out->condition);
}

enum status
stored_bind_checks(struct sql_context *cx, const struct table_def *table,
                   struct row_check **checks_out, unsigned *count_out)
{
    struct binder b = {.cx = cx, .arena = cx->arena};
    *count_out = 0;
    *checks_out =
        arena_array(cx->arena, struct row_check,
                    table->column_count + table->constraint_count + table->index_count + 1);
    for (unsigned i = 0; i < table->column_count; i++) {
        const struct column_def *column = &table->columns[i];
        if (column->generated && !column->dropped && column->default_sql != NULL) {
            struct row_check *check = &(*checks_out)[(*count_out)++];
            check->column_no = i;
            TRY(stored_bind(cx, column->default_sql, table, &check->condition));
            TRY(bind__assign(&b, check->condition, column, &check->condition));
        }
    }
    for (unsigned i = 0; i < table->constraint_count; i++) {
        const struct constraint_def *constraint = &table->constraints[i];
        if (constraint->kind == CONSTRAINT_CHECK) {
            struct row_check *check = &(*checks_out)[(*count_out)++];
            check->constraint = constraint;
            TRY(stored_bind(cx, constraint->condition, table, &check->condition));
        }
    }
    for (unsigned i = 0; i < table->index_count; i++) {
        enum index_bodies bodies;
        TRY(stored_index_compare_bodies(cx, table, &table->indexes[i], &bodies));
        if (bodies != BODIES_COMPILED) {
            TRY(bind_index_trial(cx, table, &table->indexes[i],
                                 &(*checks_out)[(*count_out)++]));
        }
    }
    return STATUS_OK;
}

static enum status
make_query(struct sql_context *cx, const struct query *query, bool keeps_only,
           const char **text_out, struct buf *needs)
{
    TRY(added_check_query(cx, query));
    struct sql_context stored = sql_context_of_stored_text(cx);
    struct buf text = BUF_EMPTY;
    bool shown = false;
    enum status status =
        query_show(&stored, query, EXPR_TEXT_STORED, NULL, needs, &text, &shown);
    buf_append_text(&text, keeps_only ? KEEPS_ONLY_MARK : "");
    *text_out = arena_strndup(cx->arena, text.data, text.size);
    buf_deinit(&text);
    TRY(status);
    return shown ? STATUS_OK
                 : diag_fail(cx->diag, STATUS_UNSUPPORTED, SQLSTATE_FEATURE_NOT_SUPPORTED,
                             "this query in a view is not supported");
}

enum status
stored_make_query(struct sql_context *cx, const struct query *query, const char **text_out,
                  struct buf *needs)
{
    const uint32_t release = pages_versions(store_pages(cx->store)).cluster;
    return make_query(cx, query, release >= INHERITANCE_SINCE && !query->may_lack_only,
                      text_out, needs);
}

bool
stored_keeps_only(const char *text)
{
    const size_t size = strlen(text), mark_size = strlen(KEEPS_ONLY_MARK);
    return size >= mark_size && strcmp(text + size - mark_size, KEEPS_ONLY_MARK) == 0;
}

enum status
stored_remake_condition(struct sql_context *cx, const char **text_io, struct buf *needs)
{
    struct query *query;
    TRY(stored_bind_condition(cx, *text_io, &query));
    return make_query(cx, query, stored_keeps_only(*text_io), text_io, needs);
}

enum status
stored_bind_view(struct sql_context *cx, const struct table_def *view, struct query **query_out)
{
    struct binder b = {
        .cx = cx, .arena = cx->arena, .allows_view_cycles = true, .keeps_bare_casts = true};
    return bind__view(&b, NULL, view, query_out);
}

bool
stored_view_could_spare(struct sql_context *cx, const struct table_def *view,
                        const struct table_def *table, unsigned column_no)
{
    struct sql_context quiet = *cx;
    struct diag ignored;
    struct query *query;
    struct buf text = BUF_EMPTY, needs = BUF_EMPTY;
    diag_clear(&ignored);
    quiet.diag = &ignored;
    struct sql_context stored = sql_context_of_stored_text(&quiet);
    bool could = stored_bind_view(&quiet, view, &query) == STATUS_OK &&
                 query_show_finalized(&stored, query, &needs, &text) == STATUS_OK &&
                 strstr(arena_strndup(cx->arena, text.data, text.size),
                        arena_printf(cx->arena, STORED_FIELD_FORMAT, table->id.v,
                                     column_no + 1)) == NULL;
    for (size_t at = 0; at < needs.size; at += sizeof(struct column_need)) {
        struct column_need need;
        memcpy(&need, needs.data + at, sizeof(need));
        could &= need.relation.v != table->id.v || need.attribute_no != column_no + 1;
    }
    buf_deinit(&text);
    buf_deinit(&needs);
    return could;
}

/* Only the view's columns keep a COLLATE of its select list. */
static enum status
mark_collations(struct sql_context *cx, const struct table_def *view, struct query *query)
{
    struct query *first = query;
    while (first->left != NULL) {
        first = first->left;
    }
    for (unsigned i = 0; i < MIN(view->column_count, first->target_count); i++) {
        uint32_t oid = view->columns[i].collation;
        if (oid != 0 && oid != query_column_collation(query, i)) {
            TRY(catalog_collation_by_oid(cx, oid, &first->targets[i].collation));
        }
    }
    return STATUS_OK;
}

enum status
stored_show_view(struct sql_context *cx, const struct table_def *view, bool pretty,
                 struct buf *out)
{
    struct query *query = NULL;
    const char **names = arena_array(cx->arena, const char *, view->column_count + 1);
    for (unsigned i = 0; i < view->column_count; i++) {
        names[i] = view->columns[i].name;
    }
    bool shown;
    TRY(stored_bind_view(cx, view, &query));
    TRY(mark_collations(cx, view, query));
    TRY(query_show(cx, query, pretty ? EXPR_TEXT_PRETTY : EXPR_TEXT_PLAIN, names, NULL, out,
                   &shown));
    TRY(mark_lost_only(cx, view->view_query, query, 0, out));
    buf_append_text(out, ";");
    return STATUS_OK;
}
