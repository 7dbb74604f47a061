/* as_steps.c: see as_steps.h. SPDX-License-Identifier: Apache-2.0 */
#include "sql/plpgsql/as_steps.h"
#include "base/thread.h"
#include "sql/bind/bind.h"
#include "sql/bind/collate.h"
#include "sql/bind/inline_calls.h"
#include "sql/bind/query_steps.h"
#include "sql/bind/tree_walk.h"
#include "sql/plpgsql/parser.h"

#define RETURN_LABEL 1U

/* A block or loop around the statement that is being translated. */
struct labelled {
    const struct labelled *outer;
    const struct pl_statement *statement;
    unsigned label; /* of EXIT; that of CONTINUE is the next */
};

struct translation {
    struct sql_context *cx;
    const struct user_function *function;
    struct pl_program *program;
    struct bind_params params;
    struct bind_variables variables;
    struct step_builder *b; /* its first variables are those of the program */
    const struct labelled *around;
    struct expr *result_no; /* the constant that steps name the result by */
};

static struct expr *
new_failure(struct translation *t, const char *condition, const char *hint, const char *message)
{
    return step_failure(t->b, pl__condition_code(condition, NULL), hint, message);
}

/* ---- expressions ---- */

/* expr_replace_fn. A record is NULL until a query fills it, and has no fields then. */
static struct expr *
check_record(void *translation, const struct expr *expr, unsigned depth)
{
    struct translation *t = translation;
    struct step_builder *b = t->b;
    UNUSED(depth);
    if (!expr_calls(expr, "record_field") || expr->args[0]->kind != EXPR_PARAM ||
        expr->args[0]->type != TYPE_RECORD) {
        return NULL;
    }
    const unsigned no = expr->args[0]->param_no - 1;
    struct diag error = {0};
    variable_report_unassigned(&error, pl__variable(t->program, no)->declared.name);
    struct expr *field = expr_copy(&(struct tree_copy){.arena = t->cx->arena}, expr, 0);
    struct expr *failure = step_new(b, STEP_VALUE, no);
    failure->type = TYPE_RECORD;
    step_add(b, failure,
             new_failure(t, "object_not_in_prerequisite_state", "",
                         arena_strdup(t->cx->arena, error.message)));
    field->args[0] = step_add(
        b, step_add(b, step_expr(b, EXPR_COALESCE, TYPE_RECORD), field->args[0]), failure);
    return field;
}

static enum status
bind_select(struct translation *t, const struct pl_sql *sql, struct query **query_out)
{
    if (sql->tree->kind != AST_SELECT) {
        step_refuse(t->b, "an SQL statement other than SELECT");
        return STATUS_UNSUPPORTED;
    }
    t->variables.names = sql->variables.names;
    t->variables.conflict = sql->variables.conflict;
    TRY(bind_query(t->cx, sql->tree, &t->params, query_out));
    *query_out = query_copy(&(struct tree_copy){t->cx->arena, check_record, t}, *query_out, 0);
    (*query_out)->limit = sql->limit != NULL ? NULL : (*query_out)->limit;
    return STATUS_OK;
}

/* An expression may have the clauses of a query, as in `n := count(*) FROM unnest(a)`. */
static enum status
bind_value(struct translation *t, const struct pl_sql *sql, struct expr **expr_out)
{
    struct query *query = NULL;
    TRY(bind_select(t, sql, &query));
    if (query->target_count == 0 || query->targets[0].junk ||
        (query->target_count > 1 && !query->targets[1].junk)) {
        step_refuse(t->b, "an expression that is not one column");
        return STATUS_UNSUPPORTED;
    }
    *expr_out = query->targets[0].expr;
    if (!query_is_one_expression(query) || query->where != NULL) {
        *expr_out = step_expr(t->b, EXPR_SUBQUERY, (*expr_out)->type);
        (*expr_out)->op.subquery = query;
    }
    return STATUS_OK;
}

static enum status
value_of(struct translation *t, const struct pl_sql *sql, struct expr **expr_out)
{
    TRY(bind_value(t, sql, expr_out));
    return query_steps_value(t->b, *expr_out, expr_out);
}

static enum status
convert(struct translation *t, struct expr **value_io, const struct type *type, int32_t typmod)
{
    TRY(bind_variable_conversion(t->cx, *value_io, type, typmod, value_io));
    return *value_io != NULL ? STATUS_OK : step_refuse(t->b, "a conversion between row types");
}

static enum status
add_value(struct translation *t, struct expr *step, const struct pl_sql *sql,
          const struct type *type)
{
    struct expr *value = NULL;
    TRY(value_of(t, sql, &value));
    TRY(convert(t, &value, type, -1));
    step_add(t->b, step, value);
    return STATUS_OK;
}

static enum status
add_set(struct translation *t, struct expr *list, const struct pl_variable *variable,
        struct expr *value)
{
    bool is_operand = variable->declared.name[0] == '\0';
    const bool is_null = value->kind == EXPR_CONST && value->constant.is_null;
    if (variable->is_dynamic && !is_operand) {
        step_set(t->b, list, variable->no, step_null(t->b, TYPE_RECORD));
        return is_null && variable->columns == NULL && !variable->not_null
                   ? STATUS_OK
                   : step_refuse(t->b, "a record that no query fills");
    }
    if (is_operand) {
        t->params.types[variable->no] = value->type;
        step_begin_with(t->b, variable->no, step_null(t->b, value->type));
    } else {
        TRY(convert(t, &value, variable->declared.type, variable->declared.typmod));
    }
    if (variable->not_null) {
        value = step_get(t->b, step_keep(t->b, list, value));
        step_add(t->b, step_if(t->b, list, step_test(t->b, EXPR_IS_NULL, value)),
                 new_failure(
                     t, "null_value_not_allowed", "",
                     arena_printf(
                         t->cx->arena,
                         "null value cannot be assigned to variable \"%s\" declared NOT NULL",
                         variable->declared.name)));
    }
    step_set(t->b, list, variable->no, value);
    return STATUS_OK;
}

static enum status
add_store(struct translation *t, struct expr *list, const struct pl_target *target,
          struct expr *value)
{
    if (target->next != NULL || target->field != NULL) {
        return step_refuse(t->b, "an assignment to a field or to several variables");
    }
    return add_set(t, list, target->variable, value);
}

/* Steps are made once, so a record must get the same fields from each of its queries. */
static enum status
shape_record(struct translation *t, const struct pl_variable *record, const struct query *query,
             unsigned width)
{
    const struct row_shape *before = t->variables.shapes[record->no];
    struct row_shape *shape = arena_new(t->cx->arena, struct row_shape);
    bool fits = before == NULL || before->count == width;
    shape->count = width;
    shape->fields = arena_array(t->cx->arena, struct type_field, width + 1);
    for (unsigned i = 0; fits && i < width; i++) {
        const struct target *target = &query->targets[i];
        const struct type_field field = {.name = target->name,
                                         .type = target->expr->type,
                                         .typmod = target->expr->typmod,
                                         .collation = query_column_collation(query, i)};
        shape->fields[i] = field;
        fits = before == NULL || (strcmp(before->fields[i].name, field.name) == 0 &&
                                  before->fields[i].type == field.type &&
                                  before->fields[i].collation == field.collation);
    }
    t->variables.shapes[record->no] = shape;
    return fits ? STATUS_OK : step_refuse(t->b, "a record whose fields change");
}

/* Stores the columns in the list row->each. A target without a column gets NULL. */
static enum status
add_row_store(struct translation *t, const struct pl_target *target, const struct query *query,
              const struct step_rows *row)
{
    const struct pl_variable *first = target->variable;
    const struct type *type = type_without_domain(first->declared.type);
    if (target->next == NULL && target->field == NULL && type_is_row(type)) {
        struct expr *record = NULL;
        struct step_rows fields = *row;
        fields.columns = arena_array(t->cx->arena, struct expr *, row->width + 1);
        for (unsigned i = 0; i < row->width; i++) {
            fields.columns[i] = row->columns[i];
            TRY(i < type->field_count ? convert(t, &fields.columns[i], type->fields[i].type,
                                                type->fields[i].typmod)
                                      : STATUS_OK);
        }
        TRY(query_steps_record(t->b, query, &fields, &record));
        if (!first->is_dynamic) {
            return row->width == type->field_count
                       ? add_set(t, row->each, first, record)
                       : step_refuse(t->b, "a conversion between row types");
        }
        step_set(t->b, row->each, first->no, record);
        return shape_record(t, first, query, row->width);
    }
    for (unsigned i = 0; target != NULL; target = target->next, i++) {
        const struct pl_target one = {.variable = target->variable, .field = target->field};
        TRY(add_store(t, row->each, &one,
                      i < row->width ? row->columns[i] : step_null(t->b, TYPE_UNKNOWN)));
    }
    return STATUS_OK;
}

/* ---- statements: each function adds steps to a list ---- */

static enum status add_statements(struct translation *t, struct expr *list,
                                  const struct pl_statement *first);

static enum status
add_list(struct translation *t, struct expr *step, unsigned label,
         const struct pl_statement *first)
{
    struct expr *list = step_new(t->b, STEP_LIST, label);
    step_add(t->b, step, list);
    return add_statements(t, list, first);
}

static enum status
add_assignment(struct translation *t, struct expr *list, const struct pl_statement *s)
{
    struct expr *value = NULL;
    TRY(value_of(t, s->sql, &value));
    return add_store(t, list, s->targets, value);
}

static void
set_found(struct translation *t, struct expr *list, struct expr *value)
{
    step_set(t->b, list, t->program->found->no, value);
}

/* Such a SELECT is an assignment, which also reads a literal as the type of its target. */
static bool
assigns_one_value(const struct pl_statement *s, const struct query *query)
{
    return s->targets != NULL && s->targets->next == NULL && query_is_one_expression(query) &&
           query->where == NULL &&
           !type_is_row(type_without_domain(s->targets->variable->declared.type));
}

/* SELECT .. INTO and PERFORM. The query may read the targets, so they change after it. */
static enum status
add_query(struct translation *t, struct expr *list, const struct pl_statement *s)
{
    struct step_builder *b = t->b;
    struct query *query = NULL;
    struct step_rows row;
    TRY(bind_select(t, s->sql, &query));
    TRY(s->kind == PL_PERFORM || s->targets != NULL
            ? STATUS_OK
            : step_refuse(t->b, "a SELECT without INTO"));
    if (assigns_one_value(s, query)) {
        TRY(add_assignment(t, list, s));
        if (s->targets->variable != t->program->found) {
            set_found(t, list, step_bool(b, true));
        }
        return STATUS_OK;
    }
    const unsigned label = ++b->label_count, found = step_keep(b, list, step_bool(b, false));
    struct expr *setup = step_into(b, list, STEP_LIST, STEP_NO_LABEL);
    TRY(query_steps_loop(b, step_into(b, list, STEP_LIST, label), query, &row));
    for (unsigned i = 0; i < row.width; i++) {
        const unsigned no = step_keep(b, setup, step_null(b, row.columns[i]->type));
        step_set(b, row.each, no, row.columns[i]);
        row.columns[i] = step_get(b, no);
    }
    if (s->is_strict) {
        struct expr *if_second = step_if(b, row.each, step_get(b, found));
        struct expr *if_none = step_if(b, list, step_test(b, EXPR_NOT, step_get(b, found)));
        set_found(t, if_second, step_bool(b, true));
        step_add(b, if_second,
                 new_failure(t, "too_many_rows",
                             "Make sure the query returns a single row, or use LIMIT 1.",
                             "query returned more than one row"));
        set_found(t, if_none, step_bool(b, false));
        step_add(b, if_none, new_failure(t, "no_data_found", "", "query returned no rows"));
    }
    step_set(b, row.each, found, step_bool(b, true));
    if (s->targets != NULL && !s->is_strict) {
        step_into(b, row.each, STEP_LEAVE, label);
    }
    row.each = list;
    set_found(t, list, step_get(b, found));
    return s->targets != NULL ? add_row_store(t, s->targets, query, &row) : STATUS_OK;
}

/* The key must not depend on a session, so plpgsql.check_asserts has no say. */
static enum status
add_assert(struct translation *t, struct expr *list, const struct pl_statement *s)
{
    struct expr *fails = step_expr(t->b, EXPR_IS_NOT_TRUE, TYPE_BOOL);
    struct expr *message = step_expr(t->b, EXPR_COALESCE, TYPE_TEXT);
    TRY(add_value(t, fails, s->sql, TYPE_BOOL));
    TRY(s->arguments != NULL ? add_value(t, message, s->arguments, TYPE_TEXT) : STATUS_OK);
    step_add(t->b, message, step_text(t->b, "assertion failed"));
    step_add(t->b, step_if(t->b, list, fails),
             step_add(t->b, new_failure(t, "assert_failure", "", ""), message));
    return STATUS_OK;
}

static enum status
add_handlers(struct translation *t, struct expr *list, const struct pl_statement *s)
{
    struct expr *step = step_new(t->b, STEP_TRY, s->block.sqlstate->no);
    step_add(t->b, list, step);
    TRY(add_list(t, step, STEP_NO_LABEL, s->body));
    for (const struct pl_handler *one = s->block.handlers; one != NULL; one = one->next) {
        const char *codes = "";
        for (const struct pl_condition *at = one->conditions; at != NULL; at = at->next) {
            const char *code = at->sqlstate != NULL ? at->sqlstate : "";
            int size = code[0] != '\0' && strcmp(code + 2, "000") == 0 ? 2 : 5;
            codes = arena_printf(t->cx->arena, "%s%.*s,", codes, size, code);
        }
        TRY(add_list(t, step_add(t->b, step, step_text(t->b, codes)), STEP_NO_LABEL,
                     one->body));
    }
    /* The words of a message may change with any release. */
    return t->variables.used[s->block.sqlerrm->no] ? step_refuse(t->b, "SQLERRM") : STATUS_OK;
}

static enum status
add_block(struct translation *t, struct expr *list, const struct pl_statement *s)
{
    const struct pl_variable *variable = s->block.variables;
    for (unsigned i = 0; i < s->block.variable_count; i++, variable = variable->next) {
        struct expr *value = step_null(t->b, TYPE_UNKNOWN);
        TRY(variable->bound != NULL ? step_refuse(t->b, "a cursor") : STATUS_OK);
        TRY(variable->initial != NULL ? value_of(t, variable->initial, &value) : STATUS_OK);
        TRY(add_set(t, list, variable, value));
    }
    return s->block.handlers != NULL ? add_handlers(t, list, s)
                                     : add_statements(t, list, s->body);
}

static enum status
add_branches(struct translation *t, struct expr *list, const struct pl_statement *s)
{
    struct expr *step = step_new(t->b, STEP_IF, 0);
    struct expr *always = step_bool(t->b, true);
    TRY(s->sql != NULL ? add_assignment(t, list, s) : STATUS_OK);
    step_add(t->b, list, step);
    for (const struct pl_branch *one = s->branches; one != NULL; one = one->next) {
        if (one->condition == NULL) {
            return add_list(t, step_add(t->b, step, always), STEP_NO_LABEL, one->body);
        }
        TRY(add_value(t, step, one->condition, TYPE_BOOL));
        TRY(add_list(t, step, STEP_NO_LABEL, one->body));
    }
    if (s->kind == PL_CASE) {
        step_add(t->b, step_add(t->b, step, always),
                 new_failure(t, "case_not_found", "CASE statement is missing ELSE part.",
                             "case not found"));
    }
    return STATUS_OK;
}

static enum status
add_while(struct translation *t, struct expr *list, const struct pl_statement *s)
{
    struct expr *loop = step_new(t->b, STEP_LOOP, 0), *test = step_new(t->b, STEP_IF, 0);
    step_add(t->b, list, loop);
    if (s->sql == NULL) {
        return add_list(t, loop, t->around->label + 1, s->body);
    }
    step_add(t->b, loop, test);
    TRY(add_value(t, test, s->sql, TYPE_BOOL));
    TRY(add_list(t, test, t->around->label + 1, s->body));
    step_add(t->b, test, step_bool(t->b, true));
    step_add(t->b, test, step_new(t->b, STEP_LEAVE, t->around->label));
    return STATUS_OK;
}

/* Adds the body of FOR or FOREACH to `round`, and what follows the loop to `list`. `ran` is a
 * variable that is false before the loop. */
static enum status
add_rounds(struct translation *t, struct expr *list, struct expr *round, unsigned ran)
{
    step_set(t->b, round, ran, step_bool(t->b, true));
    set_found(t, list, step_get(t->b, ran));
    return add_list(t, round, t->around->label + 1, t->around->statement->body);
}

static enum status
add_for_query(struct translation *t, struct expr *list, const struct pl_statement *s)
{
    struct step_builder *b = t->b;
    const unsigned ran = step_keep(b, list, step_bool(b, false));
    struct query *query = NULL;
    struct step_rows rows;
    TRY(bind_select(t, s->sql, &query));
    TRY(query_steps_buffered(b, list, query, &rows));
    TRY(add_row_store(t, s->targets, query, &rows));
    struct step_rows none = {.each = step_if(b, list, step_test(b, EXPR_NOT, step_get(b, ran))),
                             .width = rows.width,
                             .columns =
                                 arena_array(t->cx->arena, struct expr *, rows.width + 1)};
    for (unsigned i = 0; i < rows.width; i++) { /* a constant record could not be stored */
        none.columns[i] = step_get(b, step_variable(b, rows.columns[i]->type));
    }
    TRY(add_row_store(t, s->targets, query, &none));
    return add_rounds(t, list, rows.each, ran);
}

static enum status
add_for(struct translation *t, struct expr *list, const struct pl_statement *s)
{
    const unsigned ran = step_keep(t->b, list, step_bool(t->b, false));
    struct expr *loop =
        step_new(t->b, s->is_reverse ? STEP_REVERSE : STEP_FOR, s->targets->variable->no);
    step_add(t->b, list, loop);
    TRY(add_rounds(t, list, step_into(t->b, loop, STEP_LIST, STEP_NO_LABEL), ran));
    TRY(add_value(t, loop, s->sql, TYPE_INT4));
    TRY(add_value(t, loop, s->arguments, TYPE_INT4));
    if (s->arguments->next != NULL) {
        return add_value(t, loop, s->arguments->next, TYPE_INT4);
    }
    step_add(t->b, loop, step_int(t->b, 1));
    return STATUS_OK;
}

static enum status
add_foreach(struct translation *t, struct expr *list, const struct pl_statement *s)
{
    struct expr *array = NULL, *round = step_new(t->b, STEP_LIST, STEP_NO_LABEL);
    const unsigned ran = step_keep(t->b, list, step_bool(t->b, false));
    TRY(value_of(t, s->sql, &array));
    if (s->slice_dimensions > 0 || !type_is_array(array->type)) {
        return step_refuse(t->b, "FOREACH over slices, or over something that is no array");
    }
    const struct type *element = array->type->element_type;
    unsigned no = step_variable(t->b, element);
    TRY(add_store(t, round, s->targets, step_get(t->b, no)));
    step_add(t->b, list,
             step_add(t->b, step_add(t->b, step_new(t->b, STEP_FOREACH, no), round), array));
    return add_rounds(t, list, round, ran);
}

typedef enum status add_fn(struct translation *t, struct expr *list,
                           const struct pl_statement *s);

/* For a statement that EXIT can leave. */
static enum status
add_labelled(struct translation *t, struct expr *list, const struct pl_statement *s,
             add_fn *add_inner)
{
    const struct labelled here = {t->around, s, t->b->label_count + 1};
    t->b->label_count += 2;
    struct expr *inner = step_new(t->b, STEP_LIST, here.label);
    step_add(t->b, list, inner);
    t->around = &here;
    enum status status = add_inner(t, inner, s);
    t->around = here.outer;
    return status;
}

static bool
sets_found(const struct pl_statement *loop)
{
    return loop->kind == PL_FOR_INTEGERS || loop->kind == PL_FOR_QUERY ||
           loop->kind == PL_FOREACH;
}

static enum status
add_exit(struct translation *t, struct expr *list, const struct pl_statement *s)
{
    const struct labelled *left = t->around;
    bool ends_for = s->kind == PL_EXIT && sets_found(s->left);
    while (left->statement != s->left) {
        ends_for |= sets_found(left->statement);
        left = left->outer;
    }
    if (s->sql != NULL) {
        struct expr *test = step_into(t->b, list, STEP_IF, 0);
        TRY(add_value(t, test, s->sql, TYPE_BOOL));
        list = step_into(t->b, test, STEP_LIST, STEP_NO_LABEL);
    }
    if (ends_for) {
        set_found(t, list, step_bool(t->b, true));
    }
    step_add(t->b, list, step_new(t->b, STEP_LEAVE, left->label + (s->kind == PL_CONTINUE)));
    return STATUS_OK;
}

/* Without `sql`, it gives the output parameter. */
static enum status
add_return(struct translation *t, struct expr *list, const struct pl_sql *sql)
{
    struct expr *set = step_new(t->b, STEP_SET, 0);
    set->args[1] = t->result_no;
    TRY(sql != NULL ? add_value(t, set, sql, t->function->func.result) : STATUS_OK);
    for (unsigned i = 0; sql == NULL && i < t->function->parameter_count; i++) {
        if (parameter_is_output(t->function->parameters[i].mode)) {
            step_add(t->b, set, step_get(t->b, i));
        }
    }
    step_add(t->b, step_add(t->b, list, set), step_new(t->b, STEP_LEAVE, RETURN_LABEL));
    return STATUS_OK;
}

/* Each % of the format stands for a value, and %% for itself. */
static enum status
add_message(struct translation *t, struct expr *step, const struct pl_statement *s)
{
    const struct pl_sql *argument = s->arguments;
    for (const char *at = s->raise.format; *at != '\0';) {
        size_t size = strcspn(at, "%");
        bool is_escape = at[size] == '%' && at[size + 1] == '%';
        step_add(t->b, step,
                 step_text(t->b, arena_strndup(t->cx->arena, at, size + is_escape)));
        at += size + (is_escape ? 2 : 0);
        if (!is_escape && *at == '%') {
            struct expr *value = NULL;
            TRY(value_of(t, argument, &value));
            const struct type *type = type_without_domain(value->type);
            TRY(type_by_oid(type->oid) == type && type->column_kind != 0
                    ? STATUS_OK
                    : step_refuse(t->b, "RAISE with a value whose type is not built in"));
            step_add(t->b, step, value);
            argument = argument->next;
            at++;
        }
    }
    return STATUS_OK;
}

/* The server would act on the refused codes. */
static enum status
set_code(struct translation *t, struct expr *step, const char *condition)
{
    const char *code =
        pl__is_sqlstate(condition) ? condition : pl__condition_code(condition, NULL);
    if (code == NULL || strchr("05R", code[0]) != NULL) {
        return step_refuse(
            t->b, arena_printf(t->cx->arena, "RAISE with the condition %s", condition));
    }
    step->args[STEP_HEAD_COUNT] = step_text(t->b, code);
    return STATUS_OK;
}

/* expr_visit_fn */
static void
note_mutable(void *found, struct expr *expr, unsigned depth)
{
    UNUSED(depth);
    *(bool *)found |= expr->kind != EXPR_PARAM && !expr_has_query(expr) &&
                      !expr__operation_is_immutable(expr);
}

/* Nobody gets the message, but a value of it may fail, and a handler may then decide the key.
 * SQLERRM is NULL here. Values that are not immutable are left out. */
static enum status
add_unsent_value(struct translation *t, struct expr *list, const struct pl_sql *sql)
{
    bool *used = t->variables.used;
    struct expr *value = NULL;
    t->variables.used = arena_array(t->cx->arena, bool, t->program->variable_count);
    const enum status status = bind_value(t, sql, &value);
    t->variables.used = used;
    TRY(status);
    bool is_mutable = false;
    expr_walk(value, 0, note_mutable, &is_mutable);
    if ((value->arg_count > 0 || expr_has_query(value)) && !is_mutable) {
        TRY(query_steps_value(t->b, value, &value));
        step_keep(t->b, list, value);
    }
    return STATUS_OK;
}

static enum status
add_notice(struct translation *t, struct expr *list, const struct pl_statement *s)
{
    for (const struct pl_sql *one = s->arguments; one != NULL; one = one->next) {
        TRY(add_unsent_value(t, list, one));
    }
    for (const struct pl_item *item = s->items; item != NULL; item = item->next) {
        TRY(add_unsent_value(t, list, item->value));
    }
    return STATUS_OK;
}

static enum status
add_raise(struct translation *t, struct expr *list, const struct pl_statement *s)
{
    const char *condition = s->raise.condition;
    if (s->raise.severity != NULL) {
        return add_notice(t, list, s);
    }
    if (condition == NULL && s->raise.format == NULL && s->items == NULL) {
        return step_refuse(t->b, "RAISE without parameters");
    }
    struct expr *step = new_failure(t, "raise_exception", "", ""), *message = NULL;
    for (const struct pl_item *item = s->items; item != NULL; item = item->next) {
        struct expr *value = NULL;
        TRY(value_of(t, item->value, &value));
        TRY(convert(t, &value, TYPE_TEXT, -1));
        if (item->kind == ITEM_SQLSTATE && value->kind == EXPR_CONST) {
            condition = arena_strndup(t->cx->arena, value->constant.bytes.data,
                                      value->constant.bytes.size);
        } else if (item->kind == ITEM_MESSAGE) {
            message = value;
        } else if (item->kind == ITEM_DETAIL || item->kind == ITEM_HINT) {
            step->args[STEP_HEAD_COUNT + 1 + (item->kind == ITEM_HINT)] = value;
        } else {
            return step_refuse(t->b,
                               "RAISE with an option other than MESSAGE, DETAIL, HINT and a "
                               "constant ERRCODE");
        }
    }
    TRY(condition != NULL ? set_code(t, step, condition) : STATUS_OK);
    step_add(t->b, list, step);
    if (s->raise.format != NULL) {
        return add_message(t, step, s);
    }
    step_add(t->b, step,
             message != NULL     ? message
             : condition != NULL ? step_text(t->b, condition)
                                 : step->args[STEP_HEAD_COUNT]);
    return STATUS_OK;
}

static enum status
add_statement(struct translation *t, struct expr *list, const struct pl_statement *s)
{
    static const char *const names[] = {
#define PL_STATEMENT(kind, name, run) [PL_##kind] = "the statement " name,
#include "sql/plpgsql/statements.def"
#undef PL_STATEMENT
    };
    switch (s->kind) {
    case PL_BLOCK:
        return add_labelled(t, list, s, add_block);
    case PL_ASSIGN:
        return add_assignment(t, list, s);
    case PL_SQL:
    case PL_PERFORM:
        return add_query(t, list, s);
    case PL_ASSERT:
        return add_assert(t, list, s);
    case PL_FOR_QUERY:
        return add_labelled(t, list, s, add_for_query);
    case PL_IF:
    case PL_CASE:
        return add_branches(t, list, s);
    case PL_LOOP:
    case PL_WHILE:
        return add_labelled(t, list, s, add_while);
    case PL_FOR_INTEGERS:
        return add_labelled(t, list, s, add_for);
    case PL_FOREACH:
        return add_labelled(t, list, s, add_foreach);
    case PL_EXIT:
    case PL_CONTINUE:
        return add_exit(t, list, s);
    case PL_RETURN:
        return add_return(t, list, s->sql);
    case PL_RAISE:
        return add_raise(t, list, s);
    default:
        return step_refuse(t->b, names[s->kind]);
    }
}

static enum status
add_statements(struct translation *t, struct expr *list, const struct pl_statement *first)
{
    TRY(thread_check_stack(t->cx->diag));
    for (const struct pl_statement *s = first; s != NULL; s = s->next) {
        TRY(add_statement(t, list, s));
    }
    return STATUS_OK;
}

/* ---- the call ---- */

static void
open_variables(struct translation *t)
{
    struct arena *arena = t->cx->arena;
    unsigned count = t->program->variable_count;
    t->variables =
        (struct bind_variables){.shapes = arena_array(arena, const struct row_shape *, count),
                                .collations = arena_array(arena, uint32_t, count),
                                .used = arena_array(arena, bool, count),
                                .used_whole = arena_array(arena, bool, count)};
    t->params.count = t->params.capacity = count;
    t->params.types = arena_array(arena, const struct type *, count + 1);
    t->params.variables = &t->variables;
    for (const struct pl_variable *one = t->program->variables; one != NULL; one = one->next) {
        t->params.types[one->no] = one->declared.type;
        t->variables.collations[one->no] = one->declared.collation;
    }
}

static void
add_first_values(struct translation *t)
{
    const struct user_function *function = t->function;
    for (unsigned no = 0, input = 0; no < t->params.count; no++) {
        step_variable(t->b, t->params.types[no]);
        if (no < function->parameter_count &&
            parameter_is_input(function->parameters[no].mode)) {
            step_begin_with_input(t->b, no, input++);
        }
    }
    step_begin_with(t->b, t->program->found->no, step_bool(t->b, false));
}

static enum status
translate(struct translation *t)
{
    struct expr *body = step_into(t->b, t->b->body, STEP_LIST, RETURN_LABEL);
    t->b->label_count = RETURN_LABEL;
    t->result_no = step_int(t->b, 0);
    open_variables(t);
    add_first_values(t);
    TRY(add_statements(t, body, t->program->block));
    if (t->function->output_count > 0) {
        TRY(add_return(t, body, NULL));
    }
    step_add(t->b, body,
             new_failure(t, "function_executed_no_return_statement", "",
                         "control reached end of function without RETURN"));
    t->result_no->constant.i32 = (int32_t)step_variable(t->b, t->function->func.result);
    return STATUS_OK;
}

enum status
plpgsql_as_steps(struct sql_context *cx, const struct user_function *function, bool is_ascii,
                 struct expr **expr_out)
{
    struct user_function own = *function;
    struct routine routine = {.function = &own};
    struct pl_parser parser = {.cx = cx, .routine = &routine, .arena = cx->arena};
    TRY(pl__read(&parser));
    const struct labelled outermost = {.label = RETURN_LABEL};
    struct step_builder b;
    step_builder_init(&b, cx, function);
    struct translation t = {.cx = cx,
                            .function = function,
                            .program = routine.program,
                            .params = {.is_closed = true, .is_ascii = is_ascii},
                            .b = &b,
                            .around = &outermost};
    *expr_out = b.call;
    return translate(&t);
}
