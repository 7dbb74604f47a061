/* bind_variable.c: names of PL/pgSQL variables in SQL; see variables.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/bind/bind_internal.h"
#include "sql/bind/bound_names.h"
#include "sql/bind/variables.h"
#include "sql/func/value_text.h"

const struct variable_name *
variable_find(const struct variable_name *visible, const char *const *names, unsigned count,
              unsigned *taken_out)
{
    for (const struct variable_name *one = visible; one != NULL; one = one->outer) {
        bool is_labelled = count > 1 && one->label != NULL &&
                           strcmp(one->label, names[0]) == 0 &&
                           strcmp(one->name, names[1]) == 0;
        if (is_labelled || strcmp(one->name, names[0]) == 0) {
            *taken_out = 1 + is_labelled;
            return one;
        }
    }
    return NULL;
}

const char *const variable_system_names[] = {"ctid", "xmin", "tableoid", "xmax",
                                             "cmin", "cmax", NULL};

int
variable_system_column_named(const char *name)
{
    for (int no = 0; variable_system_names[no] != NULL; no++) {
        if (strcmp(variable_system_names[no], name) == 0) {
            return no;
        }
    }
    return -1;
}

struct variable_field *
variable_find_field(struct variable_field *list, unsigned no, const char *name)
{
    while (list != NULL && (list->no != no || strcmp(list->name, name) != 0)) {
        list = list->next;
    }
    return list;
}

enum status
variable_report_unassigned(struct diag *diag, const char *name)
{
    diag_fail(diag, STATUS_INVALID, SQLSTATE_OBJECT_NOT_IN_PREREQUISITE_STATE,
              "record \"%s\" is not assigned yet", name);
    diag_detail(diag, "The tuple structure of a not-yet-assigned record is indeterminate.");
    return STATUS_INVALID;
}

enum status
variable_report_no_field(struct diag *diag, const char *name, const char *field)
{
    return diag_fail(diag, STATUS_INVALID, SQLSTATE_UNDEFINED_COLUMN,
                     "record \"%s\" has no field \"%s\"", name, field);
}

/* What the names of a column mean as a variable. */
struct variable_use {
    const struct variable_name *variable; /* NULL: nothing */
    const char *field;                    /* NULL: the whole variable */
};

static struct bind_variables *
variables_of(const struct binder *b)
{
    return b->params != NULL && !b->no_positions ? b->params->variables : NULL;
}

static struct variable_use
find_use(const struct binder *b, const struct ast_expr *ast)
{
    unsigned count = ast->column.name_count, taken = 0;
    const struct variable_name *variable =
        variables_of(b) == NULL || count == 0
            ? NULL
            : variable_find(variables_of(b)->names, ast->column.names, count, &taken);
    unsigned rest = count - taken + ast->column.star;
    if (variable == NULL || rest > 1 ||
        (rest == 1 && !type_is_row(type_without_domain(b->params->types[variable->no])))) {
        return (struct variable_use){0};
    }
    return (struct variable_use){variable, count > taken ? ast->column.names[taken] : NULL};
}

static enum status
check_field(struct binder *b, struct variable_use use, struct diag *diag)
{
    const struct type *type = type_without_domain(b->params->types[use.variable->no]);
    const struct row_shape *shape = variables_of(b)->shapes[use.variable->no];
    if (use.field == NULL) {
        return STATUS_OK;
    }
    if (type == TYPE_RECORD && shape == NULL) {
        return variable_report_unassigned(diag, use.variable->name);
    }
    const struct type_field *fields = type == TYPE_RECORD ? shape->fields : type->fields;
    const char *name = use.field;
    TRY(bound_names__field(b, type, &name));
    for (unsigned i = 0; i < (type == TYPE_RECORD ? shape->count : type->field_count); i++) {
        if (strcmp(fields[i].name, name) == 0) {
            return STATUS_OK;
        }
    }
    return variable_report_no_field(diag, use.variable->name, use.field);
}

unsigned
bind__result_variable(const struct binder *b)
{
    const char *name = "$0";
    unsigned taken = 0;
    const struct variable_name *variable =
        variables_of(b) == NULL ? NULL
                                : variable_find(variables_of(b)->names, &name, 1, &taken);
    return variable != NULL ? variable->no + 1 : 0;
}

/* `name.*` for a parameter of a SQL routine. A table of that name comes first. */
static struct variable_use
find_starred_parameter(struct binder *b, struct scope *scope, const struct ast_expr *ast)
{
    const struct ast_expr *param =
        ast->column.star && ast->column.name_count > 0 ? bind__named_parameter(b, ast) : NULL;
    if (param == NULL || param->kind != AST_PARAM ||
        bind__names_a_table(scope, ast->column.names[0])) {
        return (struct variable_use){0};
    }
    struct variable_name *variable = arena_new(b->arena, struct variable_name);
    variable->no = param->param_no - 1;
    return (struct variable_use){variable, NULL};
}

/* $n, ($n).field or ($n).* */
static const struct ast_expr *
as_parameter(struct binder *b, struct variable_use use, bool star)
{
    struct ast_expr *param = arena_new(b->arena, struct ast_expr);
    *param = (struct ast_expr){.kind = AST_PARAM, .param_no = use.variable->no + 1};
    if (use.field == NULL && !star) {
        return param;
    }
    struct ast_expr *field = arena_new(b->arena, struct ast_expr);
    field->kind = AST_FIELD;
    field->op.name = use.field;
    field->op.star = star;
    field->args = (struct ast_expr_list){1, arena_new(b->arena, struct ast_expr *)};
    field->args.items[0] = param;
    return field;
}

static enum status
bind_use(struct binder *b, struct scope *scope, struct variable_use use, struct expr **expr_out)
{
    struct bind_variables *variables = variables_of(b);
    unsigned no = use.variable->no;
    const char *name = use.field;
    TRY(bound_names__field(b, type_without_domain(b->params->types[no]), &name));
    struct variable_field *field =
        name == NULL ? NULL : variable_find_field(variables->fields, no, name);
    bool was_used_whole = variables->used_whole[no];
    TRY(bind__expr(b, scope, as_parameter(b, use, false), expr_out));
    if (field != NULL) {
        field->is_used = true;
        variables->used_whole[no] = was_used_whole;
    }
    return STATUS_OK;
}

/* For a field that the variable lacks, as cx->diag says. */
static enum status
bind_system_column(struct binder *b, struct scope *scope, struct variable_use use,
                   struct expr **expr_out)
{
    struct diag *diag = b->cx->diag;
    const int column = variable_system_column_named(use.field);
    if (column < 0 || strcmp(diag->sqlstate, SQLSTATE_UNDEFINED_COLUMN) != 0) {
        return STATUS_INVALID;
    }
    diag_clear(diag);
    const unsigned *nos = variables_of(b)->system_nos;
    const unsigned first = nos != NULL ? nos[use.variable->no] : 0;
    if (column < VARIABLE_SYSTEM_COUNT && first != 0 && b->params->types[first] != TYPE_VOID) {
        const struct variable_name hidden = {.no = first + (unsigned)column};
        return bind_use(b, scope, (struct variable_use){&hidden, NULL}, expr_out);
    }
    diag_fail(diag, STATUS_UNSUPPORTED, SQLSTATE_FEATURE_NOT_SUPPORTED,
              "system column \"%s\" of record \"%s\" is not supported", use.field,
              use.variable->name);
    diag_hint(diag,
              "Only the rows of a trigger have ctid, xmin and tableoid. For another record, "
              "name the column in the query that fills it.");
    return STATUS_UNSUPPORTED;
}

enum status
bind__current_of(struct binder *b, struct scope *scope, const char *name)
{
    scope->query->current_of = name;
    if (name == NULL || b->params == NULL) {
        return STATUS_OK;
    }
    struct ast_expr column = {.kind = AST_COLUMN, .column = {.name_count = 1, .names = {name}}};
    const struct variable_use use = find_use(b, &column);
    const struct ast_expr *param =
        use.variable != NULL ? as_parameter(b, use, false) : bind__named_parameter(b, &column);
    if (param == NULL || b->params->types[param->param_no - 1] != TYPE_REFCURSOR) {
        return STATUS_OK;
    }
    struct expr *used;
    scope->query->cursor_param_no = param->param_no;
    return bind__expr(b, scope, param, &used);
}

/* NULL: the argument of parameter `no` is absent, needs a cast, or is no variable or field. */
static struct variable_field *
call_target(struct binder *b, const struct ast_expr *ast, const struct expr *call, unsigned no)
{
    const struct user_call *placed = call->op.user_call;
    const struct expr *value = call->args[no + 1];
    const struct ast_expr *written = NULL;
    for (unsigned i = 0; i < placed->count; i++) {
        written = placed->places[i] == no ? ast->args.items[i] : written;
    }
    written = written != NULL && written->kind == AST_NAMED ? written->args.items[0] : written;
    if (written == NULL || (written->kind != AST_COLUMN && written->kind != AST_PARAM) ||
        (value->kind != EXPR_PARAM && !expr_calls(value, "record_field"))) {
        return NULL;
    }
    struct variable_field *target = arena_new(b->arena, struct variable_field);
    if (written->kind == AST_PARAM) {
        target->no =
            (written->param_no != 0 ? written->param_no : bind__result_variable(b)) - 1;
        return target;
    }
    const struct variable_use use = find_use(b, written);
    if (use.variable == NULL) {
        return NULL;
    }
    *target = (struct variable_field){.no = use.variable->no, .name = use.field};
    return target;
}

enum status
bind__call_targets(struct binder *b, const struct ast_expr *ast, const struct expr *call,
                   struct variable_field **list_out)
{
    const struct user_function *procedure = call->op.user_call->function;
    for (unsigned no = 0; variables_of(b) != NULL && no < procedure->parameter_count; no++) {
        const struct user_parameter *one = &procedure->parameters[no];
        if (!parameter_is_output(one->mode)) {
            continue;
        }
        *list_out = call_target(b, ast, call, no);
        if (*list_out == NULL) {
            diag_fail(b->cx->diag, STATUS_INVALID, SQLSTATE_SYNTAX_ERROR,
                      "procedure parameter %s is an output parameter but corresponding "
                      "argument is not writable",
                      one->name[0] != '\0' ? arena_printf(b->arena, "\"%s\"", one->name)
                                           : arena_printf(b->arena, "%u", no + 1));
            return bind__fail_at(b, ast->position, STATUS_INVALID);
        }
        list_out = &(*list_out)->next;
    }
    return STATUS_OK;
}

static enum status
ambiguous(struct binder *b, const struct ast_expr *ast)
{
    const char *name = ast->column.names[0];
    for (unsigned i = 1; i < ast->column.name_count; i++) {
        name = arena_printf(b->arena, "%s.%s", name, ast->column.names[i]);
    }
    diag_fail(b->cx->diag, STATUS_INVALID, SQLSTATE_AMBIGUOUS_COLUMN,
              "column reference \"%s\" is ambiguous", name);
    diag_detail(b->cx->diag, "It could refer to either a PL/pgSQL variable or a table column.");
    return bind__fail_at(b, ast->position, STATUS_INVALID);
}

enum status
bind__column_or_variable(struct binder *b, struct scope *scope, const struct ast_expr *ast,
                         struct expr **expr_out)
{
    const struct variable_use starred = find_starred_parameter(b, scope, ast);
    if (starred.variable != NULL) {
        return bind__expr(b, scope, as_parameter(b, starred, false), expr_out);
    }
    const struct variable_use use = find_use(b, ast);
    struct diag *diag = b->cx->diag;
    if (use.variable == NULL || variables_of(b)->conflict != CONFLICT_USES_VARIABLE) {
        enum status status = ast->column.star ? bind__whole_row(b, scope, ast, expr_out)
                                              : bind__column(b, scope, ast, expr_out);
        if (use.variable == NULL) {
            return status;
        }
        if (status == STATUS_OK) {
            bool conflicts = variables_of(b)->conflict == CONFLICT_IS_ERROR &&
                             check_field(b, use, NULL) == STATUS_OK;
            return conflicts ? ambiguous(b, ast) : STATUS_OK;
        }
        if (strcmp(diag->sqlstate, SQLSTATE_UNDEFINED_COLUMN) != 0 &&
            strcmp(diag->sqlstate, SQLSTATE_UNDEFINED_TABLE) != 0) {
            return status;
        }
        diag_clear(diag);
    }
    return check_field(b, use, diag) == STATUS_OK ? bind_use(b, scope, use, expr_out)
                                                  : bind_system_column(b, scope, use, expr_out);
}

const struct ast_expr *
bind__star_of_variable(struct binder *b, struct scope *scope, const struct ast_expr *ast)
{
    if (ast->kind != AST_COLUMN || !ast->column.star) {
        return ast;
    }
    const struct variable_use use =
        variables_of(b) != NULL ? find_use(b, ast) : find_starred_parameter(b, scope, ast);
    return use.variable == NULL || bind__names_a_table(scope, ast->column.names[0])
               ? ast
               : as_parameter(b, use, true);
}

const struct row_shape *
bind__shape_of_variable(const struct binder *b, const struct expr *expr)
{
    return variables_of(b) != NULL && expr->kind == EXPR_PARAM
               ? variables_of(b)->shapes[expr->param_no - 1]
               : NULL;
}

enum status
bind__set_variable_part(struct binder *b, struct scope *scope, const struct ast_target *ast,
                        struct expr **expr_out)
{
    const struct ast_expr *root = ast->place;
    struct expr *whole;
    while (root->kind != AST_COLUMN) {
        root = root->args.items[0];
    }
    TRY(bind__expr(b, scope, root, &whole));
    const struct column_def column = {.name = root->column.names[root->column.name_count - 1],
                                      .type = whole->type,
                                      .typmod = -1};
    return bind__set_part(b, scope, ast, &column, whole, expr_out);
}

enum status
bind_variable_cast(struct sql_context *cx, const struct type *from, const struct value *value,
                   const struct type_field *to, struct expr **expr_out)
{
    struct binder b = {.cx = cx, .arena = cx->arena};
    struct expr *constant = bind__new(&b, EXPR_CONST, from, 0);
    constant->constant = *value;
    TRY(bind__try_coerce(&b, constant, to->type, to->typmod, CAST_ASSIGNMENT, expr_out));
    if (*expr_out != NULL) {
        return STATUS_OK;
    }
    struct buf text = BUF_EMPTY;
    enum status status = value->is_null ? STATUS_OK : value_show(cx, from, value, &text);
    constant->type = TYPE_UNKNOWN;
    constant->constant.bytes = arena_copy(cx->arena, buf_slice(&text));
    buf_deinit(&text);
    TRY(status);
    return bind__coerce(&b, constant, to->type, to->typmod, CAST_ASSIGNMENT, 0, expr_out);
}

enum status
bind_variable_conversion(struct sql_context *cx, struct expr *value, const struct type *type,
                         int32_t typmod, struct expr **expr_out)
{
    struct binder b = {.cx = cx, .arena = cx->arena};
    TRY(bind__try_coerce(&b, value, type, typmod, CAST_ASSIGNMENT, expr_out));
    if (*expr_out != NULL ||
        (type_is_row(type_without_domain(type)) && value->kind != EXPR_CONST)) {
        return STATUS_OK;
    }
    if (value->kind == EXPR_CONST && (value->type == TYPE_TEXT || value->constant.is_null)) {
        value->type = TYPE_UNKNOWN;
    } else {
        TRY(bind__coerce(&b, value, TYPE_TEXT, -1, CAST_EXPLICIT, 0, &value));
        TRY(bind__coerce(&b, value, type, -1, CAST_EXPLICIT, 0, &value));
    }
    return bind__coerce(&b, value, type, typmod, CAST_ASSIGNMENT, 0, expr_out);
}
