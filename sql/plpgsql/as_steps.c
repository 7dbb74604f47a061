/* as_steps.c: see as_steps.h. SPDX-License-Identifier: Apache-2.0 */
#include "sql/plpgsql/as_steps.h"
#include "base/thread.h"
#include "sql/bind/bind.h"
#include "sql/bind/inline_calls.h"
#include "sql/bind/tree_walk.h"
#include "sql/func/key_step.h"
#include "sql/plpgsql/parser.h"

enum { NO_LABEL, RETURN_LABEL };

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
    /* Behind those of the program come those of FOREACH and of notices, and then the result. */
    struct buf hidden_types;
    const struct labelled *around;
    struct expr *result_no; /* the constant that steps name the result by */
};

static enum status
refuse(struct translation *t, const char *what)
{
    return inline_refuse(t->cx, t->function,
                         arena_printf(t->cx->arena, "Its body has %s.", what));
}

static struct expr *
new_expr(struct translation *t, enum expr_kind kind, const struct type *type)
{
    struct expr *expr = arena_new(t->cx->arena, struct expr);
    *expr = (struct expr){.kind = kind, .type = type, .typmod = -1};
    return expr;
}

static struct expr *
constant(struct translation *t, const struct type *type, struct value value)
{
    struct expr *expr = new_expr(t, EXPR_CONST, type);
    expr->constant = value;
    return expr;
}

static struct expr *
text_constant(struct translation *t, const char *text)
{
    return constant(t, TYPE_TEXT, (struct value){.bytes = slice_from_text(text)});
}

/* The capacity of `args` is the next power of two. */
static struct expr *
add(struct translation *t, struct expr *step, struct expr *arg)
{
    unsigned count = step->arg_count++;
    if ((count & (count - 1)) == 0) {
        struct expr **grown = arena_array(t->cx->arena, struct expr *, MAX(2 * count, 1U));
        for (unsigned i = 0; i < count; i++) {
            grown[i] = step->args[i];
        }
        step->args = grown;
    }
    step->args[count] = arg;
    return step;
}

static struct expr *
new_step(struct translation *t, enum key_step_kind kind, unsigned no)
{
    struct expr *step = new_expr(t, EXPR_FUNC, TYPE_BOOL);
    step->op.func = &key_step;
    add(t, step, constant(t, TYPE_INT4, (struct value){.i32 = (int32_t)kind}));
    return add(t, step, constant(t, TYPE_INT4, (struct value){.i32 = (int32_t)no}));
}

static struct expr *
get(struct translation *t, unsigned no, const struct type *type)
{
    struct expr *step = new_step(t, STEP_GET, no);
    step->type = type;
    return step;
}

static struct expr *
new_failure(struct translation *t, const char *condition, const char *hint, const char *message)
{
    struct expr *step = new_step(t, STEP_FAIL, 0);
    add(t, step, text_constant(t, pl__condition_code(condition, NULL)));
    add(t, add(t, step, text_constant(t, "")), text_constant(t, hint));
    return add(t, step, text_constant(t, message));
}

/* ---- expressions ---- */

/* expr_replace_fn */
static struct expr *
read_variable(void *arg, const struct expr *expr, unsigned depth)
{
    UNUSED(depth);
    return expr->kind == EXPR_PARAM ? get(arg, expr->param_no - 1, expr->type) : NULL;
}

static enum status
bind_value(struct translation *t, const struct pl_sql *sql, struct expr **expr_out)
{
    const struct ast_statement *tree = sql->tree;
    struct query *query;
    if (tree->kind != AST_SELECT || tree->select.from.count > 0) {
        return refuse(t, "a query");
    }
    t->variables.names = sql->variables.names;
    TRY(bind_query(t->cx, tree, &t->params, &query));
    query->limit = sql->limit != NULL ? NULL : query->limit;
    if (!query_is_one_expression(query) || query->where != NULL) {
        return refuse(t, "a query");
    }
    *expr_out = query->targets[0].expr;
    return STATUS_OK;
}

static struct expr *
reading_variables(struct translation *t, const struct expr *bound)
{
    return expr_copy(&(struct tree_copy){t->cx->arena, read_variable, t}, bound, 0);
}

static enum status
value_of(struct translation *t, const struct pl_sql *sql, struct expr **expr_out)
{
    TRY(bind_value(t, sql, expr_out));
    *expr_out = reading_variables(t, *expr_out);
    return STATUS_OK;
}

static enum status
convert(struct translation *t, struct expr **value_io, const struct type *type, int32_t typmod)
{
    TRY(bind_variable_conversion(t->cx, *value_io, type, typmod, value_io));
    return *value_io != NULL ? STATUS_OK : refuse(t, "a conversion between row types");
}

static enum status
add_value(struct translation *t, struct expr *step, const struct pl_sql *sql,
          const struct type *type)
{
    struct expr *value = NULL;
    TRY(value_of(t, sql, &value));
    TRY(convert(t, &value, type, -1));
    add(t, step, value);
    return STATUS_OK;
}

static enum status
add_set(struct translation *t, struct expr *list, const struct pl_variable *variable,
        struct expr *value)
{
    bool is_operand = variable->declared.name[0] == '\0';
    if (variable->not_null || (variable->is_dynamic && !is_operand)) {
        return refuse(t, "a variable that is NOT NULL or a record");
    }
    if (is_operand) {
        t->params.types[variable->no] = value->type;
    } else {
        TRY(convert(t, &value, variable->declared.type, variable->declared.typmod));
    }
    add(t, list, add(t, new_step(t, STEP_SET, variable->no), value));
    return STATUS_OK;
}

static enum status
add_store(struct translation *t, struct expr *list, const struct pl_target *target,
          struct expr *value)
{
    if (target->next != NULL || target->field != NULL) {
        return refuse(t, "an assignment to a field or to several variables");
    }
    return add_set(t, list, target->variable, value);
}

/* ---- statements: each function adds steps to a list ---- */

static enum status add_statements(struct translation *t, struct expr *list,
                                  const struct pl_statement *first);

static enum status
add_list(struct translation *t, struct expr *step, unsigned label,
         const struct pl_statement *first)
{
    struct expr *list = new_step(t, STEP_LIST, label);
    add(t, step, list);
    return add_statements(t, list, first);
}

static enum status
add_assignment(struct translation *t, struct expr *list, const struct pl_statement *s)
{
    struct expr *value = NULL;
    TRY(value_of(t, s->sql, &value));
    return add_store(t, list, s->targets, value);
}

static enum status
add_handlers(struct translation *t, struct expr *list, const struct pl_statement *s)
{
    struct expr *step = new_step(t, STEP_TRY, 0);
    add(t, list, step);
    TRY(add_list(t, step, NO_LABEL, s->body));
    for (const struct pl_handler *one = s->block.handlers; one != NULL; one = one->next) {
        const char *codes = "";
        for (const struct pl_condition *at = one->conditions; at != NULL; at = at->next) {
            const char *code = at->sqlstate != NULL ? at->sqlstate : "";
            int size = code[0] != '\0' && strcmp(code + 2, "000") == 0 ? 2 : 5;
            codes = arena_printf(t->cx->arena, "%s%.*s,", codes, size, code);
        }
        TRY(add_list(t, add(t, step, text_constant(t, codes)), NO_LABEL, one->body));
    }
    const bool *used = t->variables.used;
    return used[s->block.sqlstate->no] || used[s->block.sqlerrm->no]
               ? refuse(t, "SQLSTATE or SQLERRM")
               : STATUS_OK;
}

static enum status
add_block(struct translation *t, struct expr *list, const struct pl_statement *s)
{
    const struct pl_variable *variable = s->block.variables;
    for (unsigned i = 0; i < s->block.variable_count; i++, variable = variable->next) {
        struct expr *value = constant(t, TYPE_UNKNOWN, (struct value){.is_null = true});
        TRY(variable->bound != NULL ? refuse(t, "a cursor") : STATUS_OK);
        TRY(variable->initial != NULL ? value_of(t, variable->initial, &value) : STATUS_OK);
        TRY(add_set(t, list, variable, value));
    }
    return s->block.handlers != NULL ? add_handlers(t, list, s)
                                     : add_statements(t, list, s->body);
}

static enum status
add_branches(struct translation *t, struct expr *list, const struct pl_statement *s)
{
    struct expr *step = new_step(t, STEP_IF, 0);
    struct expr *always = constant(t, TYPE_BOOL, (struct value){.b = 1});
    TRY(s->sql != NULL ? add_assignment(t, list, s) : STATUS_OK);
    add(t, list, step);
    for (const struct pl_branch *one = s->branches; one != NULL; one = one->next) {
        if (one->condition == NULL) {
            return add_list(t, add(t, step, always), NO_LABEL, one->body);
        }
        TRY(add_value(t, step, one->condition, TYPE_BOOL));
        TRY(add_list(t, step, NO_LABEL, one->body));
    }
    if (s->kind == PL_CASE) {
        add(t, add(t, step, always),
            new_failure(t, "case_not_found", "CASE statement is missing ELSE part.",
                        "case not found"));
    }
    return STATUS_OK;
}

static enum status
add_while(struct translation *t, struct expr *list, const struct pl_statement *s)
{
    struct expr *loop = new_step(t, STEP_LOOP, 0), *test = new_step(t, STEP_IF, 0);
    add(t, list, loop);
    if (s->sql == NULL) {
        return add_list(t, loop, t->around->label + 1, s->body);
    }
    add(t, loop, test);
    TRY(add_value(t, test, s->sql, TYPE_BOOL));
    TRY(add_list(t, test, t->around->label + 1, s->body));
    add(t, test, constant(t, TYPE_BOOL, (struct value){.b = 1}));
    add(t, test, new_step(t, STEP_LEAVE, t->around->label));
    return STATUS_OK;
}

static enum status
add_for(struct translation *t, struct expr *list, const struct pl_statement *s)
{
    struct expr *loop =
        new_step(t, s->is_reverse ? STEP_REVERSE : STEP_FOR, s->targets->variable->no);
    add(t, list, loop);
    TRY(add_list(t, loop, t->around->label + 1, s->body));
    TRY(add_value(t, loop, s->sql, TYPE_INT4));
    TRY(add_value(t, loop, s->arguments, TYPE_INT4));
    if (s->arguments->next != NULL) {
        return add_value(t, loop, s->arguments->next, TYPE_INT4);
    }
    add(t, loop, constant(t, TYPE_INT4, (struct value){.i32 = 1}));
    return STATUS_OK;
}

static unsigned
add_hidden(struct translation *t, const struct type *type)
{
    size_t before = t->hidden_types.size / sizeof(const struct type *);
    buf_append(&t->hidden_types, &type, sizeof(const struct type *));
    return t->program->variable_count + (unsigned)before;
}

static enum status
add_foreach(struct translation *t, struct expr *list, const struct pl_statement *s)
{
    struct expr *array = NULL, *round = new_step(t, STEP_LIST, t->around->label + 1);
    TRY(value_of(t, s->sql, &array));
    if (s->slice_dimensions > 0 || !type_is_array(array->type)) {
        return refuse(t, "FOREACH over slices, or over something that is no array");
    }
    const struct type *element = array->type->element_type;
    unsigned no = add_hidden(t, element);
    TRY(add_store(t, round, s->targets, get(t, no, element)));
    TRY(add_statements(t, round, s->body));
    add(t, list, add(t, add(t, new_step(t, STEP_FOREACH, no), round), array));
    return STATUS_OK;
}

typedef enum status add_fn(struct translation *t, struct expr *list,
                           const struct pl_statement *s);

/* For a statement that EXIT can leave. */
static enum status
add_labelled(struct translation *t, struct expr *list, const struct pl_statement *s,
             add_fn *add_inner)
{
    const struct labelled here = {t->around, s, t->around->label + 2};
    struct expr *inner = new_step(t, STEP_LIST, here.label);
    add(t, list, inner);
    t->around = &here;
    enum status status = add_inner(t, inner, s);
    t->around = here.outer;
    return status;
}

static enum status
add_exit(struct translation *t, struct expr *list, const struct pl_statement *s)
{
    const struct labelled *left = t->around;
    while (left->statement != s->left) {
        left = left->outer;
    }
    if (s->sql != NULL) {
        struct expr *test = new_step(t, STEP_IF, 0);
        TRY(add_value(t, test, s->sql, TYPE_BOOL));
        add(t, list, test);
        list = test;
    }
    add(t, list, new_step(t, STEP_LEAVE, left->label + (s->kind == PL_CONTINUE)));
    return STATUS_OK;
}

/* Without `sql`, it gives the output parameter. */
static enum status
add_return(struct translation *t, struct expr *list, const struct pl_sql *sql)
{
    struct expr *set = new_step(t, STEP_SET, 0);
    set->args[1] = t->result_no;
    TRY(sql != NULL ? add_value(t, set, sql, t->function->func.result) : STATUS_OK);
    for (unsigned i = 0; sql == NULL && i < t->function->parameter_count; i++) {
        if (parameter_is_output(t->function->parameters[i].mode)) {
            add(t, set, get(t, i, t->params.types[i]));
        }
    }
    add(t, add(t, list, set), new_step(t, STEP_LEAVE, RETURN_LABEL));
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
        add(t, step, text_constant(t, arena_strndup(t->cx->arena, at, size + is_escape)));
        at += size + (is_escape ? 2 : 0);
        if (!is_escape && *at == '%') {
            struct expr *value = NULL;
            TRY(value_of(t, argument, &value));
            const struct type *type = type_without_domain(value->type);
            TRY(type_by_oid(type->oid) == type && type->column_kind != 0
                    ? STATUS_OK
                    : refuse(t, "RAISE with a value whose type is not built in"));
            add(t, step, value);
            argument = argument->next;
            at++;
        }
    }
    return STATUS_OK;
}

/* The server would act on the refused codes, or OTHERS must not catch them. */
static enum status
set_code(struct translation *t, struct expr *step, const char *condition)
{
    const char *code =
        pl__is_sqlstate(condition) ? condition : pl__condition_code(condition, NULL);
    if (code == NULL || strchr("05R", code[0]) != NULL ||
        strcmp(code, pl__condition_code("assert_failure", NULL)) == 0) {
        return refuse(t, arena_printf(t->cx->arena, "RAISE with the condition %s", condition));
    }
    step->args[STEP_HEAD_COUNT] = text_constant(t, code);
    return STATUS_OK;
}

/* expr_visit_fn */
static void
note_mutable(void *found, struct expr *expr, unsigned depth)
{
    UNUSED(depth);
    *(bool *)found |= expr->kind != EXPR_PARAM && !expr__operation_is_immutable(expr);
}

/* Nobody gets the message, but a value of it may fail, and a handler may then decide the key.
 * SQLERRM and the like are NULL here. Values that are not immutable are left out. */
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
    if (value->arg_count > 0 && !is_mutable) {
        add(t, list,
            add(t, new_step(t, STEP_SET, add_hidden(t, value->type)),
                reading_variables(t, value)));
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
        return refuse(t, "RAISE without parameters");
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
            return refuse(t, "RAISE with an option other than MESSAGE, DETAIL, HINT and a "
                             "constant ERRCODE");
        }
    }
    TRY(condition != NULL ? set_code(t, step, condition) : STATUS_OK);
    add(t, list, step);
    if (s->raise.format != NULL) {
        return add_message(t, step, s);
    }
    add(t, step,
        message != NULL     ? message
        : condition != NULL ? text_constant(t, condition)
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
    case PL_SQL: /* SELECT expression INTO variable */
        return s->targets != NULL &&
                       !type_is_row(type_without_domain(s->targets->variable->declared.type))
                   ? add_assignment(t, list, s)
                   : refuse(t, "a query");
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
        return refuse(t, names[s->kind]);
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
add_first_values(struct translation *t, struct expr *call)
{
    const struct user_function *function = t->function;
    const struct type **hidden = (const struct type **)(void *)t->hidden_types.data;
    for (unsigned no = 0, input = 0; no <= (unsigned)t->result_no->constant.i32; no++) {
        const struct type *type =
            no < t->params.count ? t->params.types[no] : hidden[no - t->params.count];
        bool is_input =
            no < function->parameter_count && parameter_is_input(function->parameters[no].mode);
        struct expr *value = is_input ? new_expr(t, EXPR_PARAM, type)
                                      : constant(t, type, (struct value){.is_null = true});
        if (is_input) {
            value->param_no = ++input;
        }
        add(t, call, value);
    }
}

static enum status
translate(struct translation *t, struct expr *call)
{
    struct expr *body = new_step(t, STEP_LIST, RETURN_LABEL);
    t->result_no = constant(t, TYPE_INT4, (struct value){0});
    open_variables(t);
    TRY(add_statements(t, body, t->program->block));
    if (t->function->output_count > 0) {
        TRY(add_return(t, body, NULL));
    }
    add(t, body,
        new_failure(t, "function_executed_no_return_statement", "",
                    "control reached end of function without RETURN"));
    t->result_no->constant.i32 = (int32_t)add_hidden(t, call->type);
    add_first_values(t, add(t, call, body));
    return t->variables.used[t->program->found->no] ? refuse(t, "FOUND") : STATUS_OK;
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
    struct translation t = {.cx = cx,
                            .function = function,
                            .program = routine.program,
                            .params = {.is_closed = true, .is_ascii = is_ascii},
                            .hidden_types = BUF_EMPTY,
                            .around = &outermost};
    *expr_out = new_step(&t, STEP_CALL, 0);
    (*expr_out)->type = function->func.result;
    enum status status = translate(&t, *expr_out);
    buf_deinit(&t.hidden_types);
    return status;
}
