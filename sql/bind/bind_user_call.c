/* bind_user_call.c: calls of users' functions and operators, and the bodies of functions.
 *
 * A call becomes user_call_stable(oid, arguments) or user_call_volatile(..). The body is bound
 * when the call first runs (sql/session/routine/routine.c), so a function may call itself.
 * A member of an extension that has code for batches is bound as a built-in function is.
 * The call of a set-returning function is the argument of user_function_rows.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/release.h"
#include "sql/bind/added.h"
#include "sql/bind/bind_internal.h"
#include "sql/bind/bound_names.h"
#include "sql/bind/inline_calls.h"
#include "sql/bind/stored.h"
#include "sql/catalog/rows/change.h"
#include "sql/extensions/extension.h"
#include "sql/func/builtin_proc.h"
#include "sql/func/instance.h"
#include "sql/func/polymorphic.h"
#include "sql/types/span.h"

enum status
bind__user_functions(struct binder *b, const struct ast_expr *ast,
                     struct user_function **list_out)
{
    const unsigned count = ast->args.count;
    const struct function_search search = {
        .schema = ast->op.schema,
        .name = ast->op.name,
        .of_call = b->reading != READING_AS_0_6_0,
        .has_names = count > 0 && ast->args.items[count - 1]->kind == AST_NAMED};
    *list_out = NULL;
    if (!b->no_positions) {
        TRY(bound_names__functions(b, &search, list_out));
        bind__note_namesakes(b, *list_out);
        return STATUS_OK;
    }
    /* In a stored text a name means a built-in function; see STORED_FUNCTION_FORMAT. */
    const uint32_t oid = stored_function_oid(search.schema, search.name);
    return oid == 0 ? STATUS_OK : user_function_get(b->cx, oid, list_out);
}

/* From 0; arg_count: there is none. */
static unsigned
parameter_no(const struct user_function *function, const char *name)
{
    unsigned no = 0;
    while (no < function->func.arg_count && strcmp(function->inputs[no]->name, name) != 0) {
        no++;
    }
    return no;
}

const struct user_function *
expr_function_with_outputs(const struct expr *expr)
{
    const struct user_call *call =
        expr->kind == EXPR_FUNC || expr->kind == EXPR_SET_CALL ? expr->op.user_call : NULL;
    return call != NULL && call->function->output_count > 0 ? call->function : NULL;
}

/* A function as one call sees it. */
struct candidate {
    struct candidate *next;
    struct user_function seen; /* parameters in the order of the call, without domains */
    struct user_call call;
    bool collects; /* the last arguments become the array of a VARIADIC parameter */
    bool is_exact; /* also as to domains */
};

static const struct type *
wanted_type(const struct candidate *one, unsigned arg_no)
{
    const struct user_call *call = &one->call;
    return one->collects && arg_no + 1 >= call->count
               ? call->function->variadic_element
               : call->function->func.args[call->places[arg_no]];
}

/* False: a name does not fit, or a parameter without a default is left out. */
static bool
place_arguments(struct user_call *call, struct ast_expr *const *written)
{
    const struct user_function *function = call->function;
    unsigned required = function->func.arg_count - function->default_count, given = 0;
    bool is_taken[FUNC_ARGS_MAX] = {false};
    for (unsigned i = 0; i < call->count; i++) {
        bool is_named = written[i]->kind == AST_NAMED;
        unsigned no = is_named ? parameter_no(function, written[i]->text) : i;
        if (no == function->func.arg_count || is_taken[no]) {
            return false;
        }
        is_taken[no] = true;
        given += no < required;
        call->places[i] = (uint8_t)no;
        call->positional_count += !is_named;
    }
    return given == required;
}

/* The resolver sees no domains, and polymorphic arguments must agree in those, too. */
static bool
agrees_in_domains(const struct candidate *one, struct expr *const *args)
{
    const struct func *seen = &one->seen.func;
    const struct type *given[FUNC_ARGS_MAX];
    struct unified ignored;
    for (unsigned i = 0; i < seen->arg_count; i++) {
        given[i] = args[i]->type;
        if (given[i] != TYPE_UNKNOWN && type_is_polymorphic(seen->args[i]) &&
            !polymorphic_takes(seen->args[i], type_without_domain(given[i]))) {
            return false;
        }
    }
    return polymorphic_unify(seen->args, seen->arg_count, given, seen->arg_count, &ignored);
}

/* NULL: the number or the names of the arguments do not fit, or their polymorphic types. */
static struct candidate *
make_candidate(struct binder *b, const struct user_function *function,
               const struct ast_expr *ast, struct expr *const *args)
{
    unsigned count = ast->args.count, declared = function->func.arg_count;
    /* A stored text always passes the array. */
    bool expands = function->variadic_element != NULL && !ast->op.variadic && !b->no_positions;
    bool has_names = count > 0 && ast->args.items[count - 1]->kind == AST_NAMED;
    struct user_call call = {.function = function, .count = MIN(count, declared)};
    if ((expands ? has_names : count > declared) || !place_arguments(&call, ast->args.items) ||
        (ast->op.variadic && call.places[count - 1] != count - 1)) {
        return NULL;
    }
    struct candidate *one = arena_new(b->arena, struct candidate);
    *one = (struct candidate){.seen = *function,
                              .call = call,
                              .collects = expands && count >= declared,
                              .is_exact = true};
    one->seen.next = NULL;
    const struct type **seen = arena_array(b->arena, const struct type *, count + 1);
    const struct type **wanted = arena_array(b->arena, const struct type *, count + 1);
    one->seen.func.args = seen;
    one->seen.args_with_domains = wanted;
    one->seen.func.arg_count = count;
    for (unsigned i = 0; i < count; i++) {
        const struct type *type = type_without_domain(wanted_type(one, i));
        bool is_row = (args[i]->type == TYPE_RECORD && type_is_composite(type)) ||
                      bind__is_row_below(b, args[i]->type, type);
        seen[i] = is_row ? args[i]->type : type; /* pass_argument() converts it */
    }
    for (unsigned i = 0; i < count; i++) {
        wanted[i] = wanted_type(one, i);
        one->is_exact &= wanted[i] == args[i]->type;
    }
    if (!user_function_is_generic(function) || count > FUNC_ARGS_MAX) {
        return one;
    }
    one->seen.func.result = TYPE_ANY; /* defaults may tell it, so instantiate() finds it */
    return agrees_in_domains(one, args) ? one : NULL;
}

/* Of candidates that want the same types, the earlier schema of the search path wins, and
 * within a schema the one that collects no arguments. */
static bool
is_hidden(const struct candidate *one, const struct candidate *all)
{
    bool is_earlier = true;
    for (const struct candidate *rival = all; rival != NULL; rival = rival->next) {
        is_earlier &= rival != one;
        bool wins = rival->seen.schema != one->seen.schema ? is_earlier
                                                           : one->collects && !rival->collects;
        for (unsigned i = 0; wins && i < one->seen.func.arg_count; i++) {
            wins = wanted_type(rival, i) == wanted_type(one, i);
        }
        if (wins) {
            return true;
        }
    }
    return false;
}

static const struct user_function *
list_candidates(struct binder *b, const struct user_function *list, const struct ast_expr *ast,
                struct expr *const *args)
{
    struct candidate *all = NULL;
    bool has_exact = false;
    struct candidate **last = &all;
    for (const struct user_function *one = list; one != NULL; one = one->next) {
        const bool competes =
            one->kind != ROUTINE_AGGREGATE ||
            bind__has_rival(b, list, func_is_aggregate(one->func.name) ? NULL : one, ast);
        *last =
            competes && !user_function_is_io(one) ? make_candidate(b, one, ast, args) : NULL;
        if (*last != NULL) {
            has_exact |= (*last)->is_exact;
            last = &(*last)->next;
        }
    }
    struct user_function *first = NULL, **end = &first;
    for (struct candidate *one = all; one != NULL; one = one->next) {
        if (one->is_exact == has_exact && !is_hidden(one, all)) {
            *end = &one->seen;
            end = &one->seen.next;
        }
    }
    return first;
}

enum status
bind__collected_type(struct binder *b, const struct type *declared, struct expr *const *args,
                     unsigned count, const struct type **type_out)
{
    const struct type **given = arena_array(b->arena, const struct type *, count);
    const struct type *element = variadic_element_of(declared);
    struct unified unified;
    for (unsigned i = 0; i < count; i++) {
        given[i] = args[i]->type;
    }
    bool is_told = polymorphic_unify(&element, 1, given, count, &unified) &&
                   unified_family(&unified, declared)->element != NULL;
    *type_out = is_told ? polymorphic_meant(declared, &unified) : TYPE_UNKNOWN;
    return *type_out != NULL ? STATUS_OK : polymorphic_report(declared, &unified, b->cx->diag);
}

/* The default of a polymorphic parameter has a type of its own, or none. */
static enum status
bind_default(struct binder *b, const struct user_parameter *parameter, struct expr **expr_out)
{
    TRY(stored_bind(b->cx, parameter->default_sql, NULL, expr_out));
    bind__note_effects(b, *expr_out);
    return STATUS_OK;
}

/* Puts the instance for these arguments in the place of a generic function. */
static enum status
instantiate(struct binder *b, const struct ast_expr *ast, struct expr *const *args,
            const struct candidate **chosen_io)
{
    struct candidate *chosen = arena_new(b->arena, struct candidate);
    *chosen = **chosen_io;
    *chosen_io = chosen;
    const struct user_function *function = chosen->call.function;
    const struct type *given[FUNC_ARGS_MAX] = {0};
    const unsigned last = chosen->call.count - 1;
    for (unsigned i = 0; i < chosen->call.count; i++) {
        given[chosen->call.places[i]] = args[i]->type;
    }
    if (chosen->collects && type_is_polymorphic(function->func.args[last])) {
        TRY(bind__collected_type(b, function->func.args[last], args + last,
                                 ast->args.count - last, &given[last]));
    }
    for (unsigned no = 0; no < function->func.arg_count; no++) {
        struct expr *value;
        if (given[no] == NULL) {
            TRY(bind_default(b, function->inputs[no], &value));
            given[no] = value->type;
        }
    }
    struct user_function *instance;
    TRY(instance_make(function, given, b->arena, &instance, b->cx->diag));
    chosen->call.function = instance;
    return STATUS_OK;
}

/* Gives the value of input parameter `no`. */
static enum status
pass_argument(struct binder *b, const struct candidate *chosen, const struct ast_expr *ast,
              struct expr **args, unsigned no, struct expr **expr_out)
{
    const struct user_call *call = &chosen->call;
    const struct user_parameter *parameter = call->function->inputs[no];
    if (chosen->collects && no + 1 == call->count) {
        *expr_out = bind__new(b, EXPR_ARRAY, parameter->type, ast->position);
        (*expr_out)->arg_count = ast->args.count - no;
        (*expr_out)->args = args + no;
        for (unsigned i = no; i < ast->args.count; i++) {
            TRY(bind__coerce(b, args[i], wanted_type(chosen, i), -1, CAST_IMPLICIT,
                             ast->position, &args[i]));
        }
        return STATUS_OK;
    }
    for (unsigned i = 0; i < call->count; i++) {
        if (call->places[i] == no) {
            return bind__coerce(b, args[i], parameter->type, -1, CAST_IMPLICIT, ast->position,
                                expr_out);
        }
    }
    TRY(bind_default(b, parameter, expr_out));
    TRY(bind__coerce(b, *expr_out, parameter->type, -1, CAST_ASSIGNMENT, ast->position,
                     expr_out));
    bind__hide_collation(*expr_out); /* only written arguments give the call its collation */
    return STATUS_OK;
}

static enum status
make_call(struct binder *b, struct scope *scope, const struct candidate *chosen,
          const struct ast_expr *ast, struct expr **args, struct expr **expr_out)
{
    TRY(user_function_is_generic(chosen->call.function) ? instantiate(b, ast, args, &chosen)
                                                        : STATUS_OK);
    const struct func *func = &chosen->call.function->func;
    struct expr *all[FUNC_ARGS_MAX + 1] = {bind__new(b, EXPR_CONST, TYPE_OID, ast->position)};
    all[0]->constant.u32 = func->oid;
    for (unsigned no = 0; no < func->arg_count; no++) {
        TRY(pass_argument(b, chosen, ast, args, no, &all[no + 1]));
    }
    *expr_out = bind__syntax_call(
        b, func->volatility == VOLATILITY_VOLATILE ? "user_call_volatile" : "user_call_stable",
        chosen->seen.returns_set ? TYPE_BYTEA : func->result, func->arg_count + 1, all);
    (*expr_out)->op.user_call = &chosen->call;
    if (chosen->seen.returns_set) {
        const struct func_match match = {.set_func = &user_function_rows,
                                         .result = func->result};
        struct expr **rows = arena_new(b->arena, struct expr *);
        *rows = *expr_out;
        TRY(bind__set_call(b, scope, ast, &match, rows, expr_out));
        (*expr_out)->arg_count = 1;
        (*expr_out)->op.user_call = &chosen->call;
    }
    return STATUS_OK;
}

void
bind__expect_columns(struct binder *b, struct expr *call, const struct type *row)
{
    struct user_function *instance = arena_new(b->arena, struct user_function);
    struct user_call *written = arena_new(b->arena, struct user_call);
    *instance = *call->op.user_call->function;
    instance->columns = row->fields;
    instance->column_count = row->field_count;
    *written = *call->op.user_call;
    written->function = instance;
    call->op.user_call = written;
    if (call->kind == EXPR_SET_CALL) {
        call->args[0]->op.user_call = written;
    }
}

/* NULL: the function or operator is not bound as a built-in one. */
static const struct func *
batch_func(struct binder *b, const struct user_function *member)
{
    const struct extension_function *code =
        member->library == NULL ? NULL : extension_function(member->library, member->body);
    if (code == NULL || code->batch == NULL) {
        return NULL;
    }
    bool is_operator = member->kind == ROUTINE_OPERATOR;
    struct func_origin *origin = arena_new(b->arena, struct func_origin);
    struct func *func = arena_new(b->arena, struct func);
    *origin = (struct func_origin){member->library, member->body, member->func.oid,
                                   is_operator ? member->func.name : NULL};
    *func = member->func;
    func->oid = is_operator ? member->parts.function : func->oid;
    func->run = code->batch;
    func->origin = origin;
    return func;
}

static enum status
make_batch_call(struct binder *b, const struct func *func, const struct func_match *match,
                int position, struct expr *const *args, struct expr **expr_out)
{
    struct expr *call = *expr_out = bind__new(b, EXPR_FUNC, match->result, position);
    call->op.func = func;
    call->arg_count = func->arg_count;
    call->args = arena_array(b->arena, struct expr *, func->arg_count + 1);
    for (unsigned i = 0; i < func->arg_count; i++) {
        const struct type *type =
            func->args[i]->base != NULL ? func->args[i] : match->arg_types[i];
        TRY(bind__coerce(b, args[i], type, -1, CAST_IMPLICIT, position, &call->args[i]));
    }
    bool fills_row = func->result == TYPE_ANYELEMENT && type_is_composite(match->result);
    return fills_row ? bind__check_filled_row(b, args[0], expr_out) : STATUS_OK;
}

/* Puts named arguments into the order of the parameters. */
static void
place_named(struct binder *b, const struct user_call *written, struct expr *call)
{
    if (written->positional_count == written->count) {
        return;
    }
    struct expr **placed = arena_array(b->arena, struct expr *, call->arg_count);
    for (unsigned i = 0; i < call->arg_count; i++) {
        placed[written->places[i]] = call->args[i];
    }
    call->args = placed;
}

static enum status
check_place(struct binder *b, const struct scope *scope)
{
    return scope != NULL && scope->clause == CLAUSE_GENERATED
               ? added_check_call(b->cx, "a generated column")
               : STATUS_OK;
}

static enum status
call_chosen(struct binder *b, struct scope *scope, const struct candidate *chosen,
            const struct func_match *match, const struct ast_expr *ast, struct expr **args,
            struct expr **expr_out)
{
    const struct func *func = batch_func(b, chosen->call.function);
    if (func != NULL) {
        TRY(make_batch_call(b, func, match, ast->position, args, expr_out));
        place_named(b, &chosen->call, *expr_out);
        return STATUS_OK;
    }
    TRY(check_place(b, scope));
    return chosen->seen.kind == ROUTINE_OPERATOR
               ? bind__apply_user_operator(b, chosen->call.function, ast->position, args,
                                           expr_out)
               : make_call(b, scope, chosen, ast, args, expr_out);
}

static bool
has_builtins(const char *schema)
{
    return schema == NULL || strcmp(schema, "pg_catalog") == 0;
}

/* ---- operators ---- */

/* An operator over domains fits if the operands have exactly its types. A literal counts as
 * having the type of the other operand. */
static bool
fits_domains(const struct func *func, const struct type *const *types)
{
    bool fits = true, has_domain = false;
    for (unsigned i = 0; i < func->arg_count; i++) {
        fits &= func->args[i] == types[types[i] == TYPE_UNKNOWN ? func->arg_count - 1 - i : i];
        has_domain |= type_without_domain(func->args[i]) != func->args[i];
    }
    return fits && has_domain;
}

/* *chosen_out NULL: a built-in operator is meant, or none. */
static enum status
choose_operator(struct binder *b, const struct ast_expr *ast, struct expr *const *args,
                const struct candidate **chosen_out, struct func_match *match)
{
    /* A stored text has the operators of users as calls, and does not depend on a path. */
    bool of_extensions = b->no_positions || names_member_operators(ast->op.schema);
    const struct function_search search = {.schema = of_extensions ? NULL : ast->op.schema,
                                           .name = ast->op.name,
                                           .of_operators = true,
                                           .of_extensions = of_extensions};
    const struct type *types[] = {args[0]->type, args[ast->args.count - 1]->type};
    struct user_function *list = NULL;
    *chosen_out = NULL;
    bool may_be_member =
        types[0]->extras != NULL || types[1]->extras != NULL || type_is_text(types[0]);
    TRY(of_extensions && !may_be_member ? STATUS_OK
                                        : user_functions_find(b->cx, &search, &list));
    for (const struct user_function *one = list; one != NULL; one = one->next) {
        if (one->func.arg_count == ast->args.count && fits_domains(&one->func, types)) {
            *chosen_out = make_candidate(b, one, ast, args);
            return STATUS_OK;
        }
    }
    const struct func_choices choices = {.name = search.name,
                                         .with_builtins = has_builtins(search.schema),
                                         .of_operators = true,
                                         .of_users = list_candidates(b, list, ast, args)};
    if (choices.of_users == NULL) {
        return STATUS_OK;
    }
    enum status status = bind__choose(b, choices, args, ast->args.count, match, b->cx->diag);
    if (status != STATUS_OK) {
        return bind__fail_at(b, ast->position, status);
    }
    if (match->func->oid >= CATALOG_OBJECT_ID_END) {
        *chosen_out = CONTAINER_OF(match->func, const struct candidate, seen.func);
    }
    return STATUS_OK;
}

enum status
bind__user_operator(struct binder *b, struct scope *scope, const struct ast_expr *ast,
                    struct expr **args, struct expr **expr_out)
{
    const struct candidate *chosen;
    struct func_match match = {0};
    *expr_out = NULL;
    TRY(choose_operator(b, ast, args, &chosen, &match));
    return chosen == NULL ? STATUS_OK
                          : call_chosen(b, scope, chosen, &match, ast, args, expr_out);
}

const struct ast_expr *
bind__compared(const struct ast_expr *operand, const char **schema_out)
{
    bool is_marked = operand->kind == AST_OPERATOR && operand->args.count == 1 &&
                     names_member_operators(operand->op.schema);
    *schema_out = is_marked ? MEMBER_OPERATORS_SCHEMA : NULL;
    return is_marked ? operand->args.items[0] : operand;
}

enum status
bind__find_user_operator(struct binder *b, const struct scope *scope,
                         const struct ast_expr *ast, struct expr *const *args,
                         const struct user_function **operator_out)
{
    struct ast_expr operand = {.kind = AST_COLUMN}, *operands[] = {&operand, &operand};
    const struct ast_expr between = {.kind = AST_OPERATOR,
                                     .position = ast->position,
                                     .op = {.schema = ast->op.schema, .name = ast->op.name},
                                     .args = {2, operands}};
    const struct candidate *chosen = NULL;
    struct user_function *stored = NULL;
    /* In a stored text, it is OPERATOR("$f"."oid".sign). */
    const uint32_t oid = b->no_positions && ast->op.schema != NULL
                             ? stored_function_oid("$f", ast->op.schema)
                             : 0;
    TRY(oid != 0 ? user_function_get(b->cx, oid, &stored)
                 : choose_operator(b, &between, args, &chosen, &(struct func_match){0}));
    if (stored != NULL && (stored->kind != ROUTINE_OPERATOR || stored->func.arg_count != 2)) {
        return diag_fail(b->cx->diag, STATUS_NOT_FOUND, SQLSTATE_UNDEFINED_FUNCTION,
                         "binary operator with OID %u does not exist", oid);
    }
    *operator_out = chosen != NULL && batch_func(b, chosen->call.function) == NULL
                        ? chosen->call.function
                        : stored;
    return *operator_out != NULL ? check_place(b, scope) : STATUS_OK;
}

enum status
bind__member_operator(struct binder *b, const char *schema, const char *name,
                      struct expr *const *args, int position, struct func_match *match_out)
{
    struct ast_expr operand = {.kind = AST_COLUMN}, *operands[] = {&operand, &operand};
    const struct ast_expr ast = {.kind = AST_OPERATOR,
                                 .position = position,
                                 .op = {.schema = schema, .name = name},
                                 .args = {2, operands}};
    const struct candidate *chosen;
    TRY(choose_operator(b, &ast, args, &chosen, match_out));
    match_out->func = chosen == NULL ? NULL : batch_func(b, chosen->call.function);
    if (chosen == NULL || match_out->func != NULL) {
        return STATUS_OK;
    }
    diag_fail(b->cx->diag, STATUS_UNSUPPORTED, SQLSTATE_FEATURE_NOT_SUPPORTED,
              "user-defined operator %s is not supported in this form of comparison", name);
    diag_hint(b->cx->diag, "Write the operator between its two operands.");
    return bind__fail_at(b, position, STATUS_UNSUPPORTED);
}

/* ---- functions and procedures ---- */

/* No function takes the place of the constructor of a range type in its own schema. */
static enum status
is_exact_constructor(struct binder *b, const struct ast_expr *ast,
                     const struct type *const *args, bool *is_out)
{
    const struct type *type;
    unsigned count = ast->args.count;
    TRY(bind__constructed_type(b, ast, &type));
    bool is_range = type != NULL && type_is_range(type);
    *is_out = type != NULL && (!is_range || count == 2 || count == 3);
    for (unsigned i = 0; *is_out && i < count; i++) {
        *is_out = args[i] == (is_range && i == 2 ? TYPE_TEXT : type->element_type);
    }
    return STATUS_OK;
}

/* "p(integer, text)" */
static const char *
written_call(struct binder *b, const struct ast_expr *ast, struct expr *const *args)
{
    const char *types = "";
    for (unsigned i = 0; i < ast->args.count; i++) {
        types = arena_printf(b->arena, "%s%s%s", types, i == 0 ? "" : ", ",
                             args[i]->type->sql_name);
    }
    const char *schema = ast->op.schema;
    return arena_printf(b->arena, "%s%s%s(%s)", schema != NULL ? schema : "",
                        schema != NULL ? "." : "", ast->op.name, types);
}

/* For SELECT of a procedure, or CALL of a function. */
static enum status
refuse_kind(struct binder *b, const struct ast_expr *ast, struct expr *const *args)
{
    bool is_call = ast->op.of_procedure;
    diag_fail(b->cx->diag, STATUS_INVALID, SQLSTATE_WRONG_OBJECT_TYPE, "%s is %sa procedure",
              written_call(b, ast, args), is_call ? "not " : "");
    diag_hint(b->cx->diag, "To call a %s.",
              is_call ? "function, use SELECT" : "procedure, use CALL");
    return bind__fail_at(b, ast->position, STATUS_INVALID);
}

/* The resolver has set an error that speaks of functions. The call may still be a cast, however
 * many functions have the type's name. */
static enum status
cast_or_refuse(struct binder *b, const struct ast_expr *ast, struct expr *const *args,
               enum status status, struct expr **cast_out)
{
    struct diag *diag = b->cx->diag;
    if (ast->args.count == 1 && !b->no_positions) {
        const struct diag unresolved = *diag;
        diag_clear(diag);
        TRY(bind__cast_for_call(b, ast, args[0], cast_out));
        if (*cast_out != NULL) {
            return STATUS_OK;
        }
        *diag = unresolved;
    }
    if (ast->op.of_procedure && strcmp(diag->sqlstate, SQLSTATE_AMBIGUOUS_FUNCTION) == 0) {
        diag_clear(diag);
        diag_fail(diag, status, SQLSTATE_AMBIGUOUS_FUNCTION, "procedure %s is not unique",
                  written_call(b, ast, args));
        diag_hint(diag, "Could not choose a best candidate procedure. You might need to add "
                        "explicit type casts.");
    }
    return bind__fail_at(b, ast->position, status);
}

/* Leaves the call of a built-in function to the caller. */
static enum status
call_match(struct binder *b, struct scope *scope, const struct ast_expr *ast,
           const struct func_match *match, bool has_names, struct expr **args,
           struct expr **expr_out)
{
    if (match->func == NULL || match->func->oid < CATALOG_OBJECT_ID_END) {
        return ast->op.of_procedure                 ? refuse_kind(b, ast, args)
               : match->kind == FUNC_KIND_AGGREGATE ? bind__aggregate(b, scope, ast, expr_out)
                                                    : STATUS_OK;
    }
    const struct candidate *chosen =
        CONTAINER_OF(match->func, const struct candidate, seen.func);
    if (chosen->seen.kind == ROUTINE_AGGREGATE) {
        return has_names ? bind__no_such_function(b, scope, ast)
                         : bind__aggregate(b, scope, ast, expr_out);
    }
    if (ast->op.of_procedure != (chosen->seen.kind == ROUTINE_PROCEDURE)) {
        return refuse_kind(b, ast, args);
    }
    return call_chosen(b, scope, chosen, match, ast, args, expr_out);
}

enum status
bind__user_call(struct binder *b, struct scope *scope, const struct ast_expr *ast,
                const struct user_function *list, struct expr **args, struct expr **expr_out)
{
    const struct type **types = arena_array(b->arena, const struct type *, ast->args.count + 1);
    struct func_choices choices = {.name = ast->op.name,
                                   .with_builtins = has_builtins(ast->op.schema)};
    struct func_match match;
    bool has_names;
    *expr_out = NULL;
    TRY(bind__check_arg_names(b, &ast->args, &has_names));
    if (choices.with_builtins && bind__rearranges_args(b, ast)) {
        list = bind__described_builtins(b, ast->op.name, list);
        choices.with_builtins = false;
    }
    choices.with_builtins &= !has_names;
    for (unsigned i = 0; i < ast->args.count; i++) {
        TRY(bind__argument_of(b, scope, list, ast->args.items[i], &args[i]));
        types[i] = args[i]->type;
    }
    if (list != NULL && list->kind == ROUTINE_CAST) { /* in a stored text */
        return bind__stored_user_cast(b, list, args, ast->args.count, expr_out);
    }
    if (ast->op.schema != NULL && !has_names) {
        bool constructs;
        TRY(is_exact_constructor(b, ast, types, &constructs));
        if (constructs) {
            return STATUS_OK;
        }
    }
    choices.of_users = list_candidates(b, list, ast, args);
    if (choices.of_users != NULL && ast->args.count == 1 && !has_names &&
        !CONTAINER_OF(choices.of_users, const struct candidate, seen)->is_exact) {
        TRY(bind__cast_before_call(b, ast, args[0], expr_out));
        if (*expr_out != NULL) {
            return STATUS_OK;
        }
    }
    if (choices.of_users == NULL && list != NULL && user_function_is_io(list) &&
        !builtin_proc_has_name(ast->op.name)) {
        return diag_fail(
            b->cx->diag, STATUS_UNSUPPORTED, SQLSTATE_FEATURE_NOT_SUPPORTED,
            user_function_is_internal(list)
                ? "a call of a function in language internal is not supported"
                : "a call of the input or output function of a type is not supported");
    }
    if (ast->op.schema != NULL && !choices.with_builtins) { /* for messages */
        choices.name = arena_printf(b->arena, "%s.%s", ast->op.schema, ast->op.name);
    }
    enum status status = bind__choose(b, choices, args, ast->args.count, &match, b->cx->diag);
    if (status != STATUS_OK && (choices.with_builtins || has_names || ast->op.of_procedure) &&
        (strcmp(b->cx->diag->sqlstate, SQLSTATE_UNDEFINED_FUNCTION) == 0 ||
         status == STATUS_UNSUPPORTED)) {
        diag_clear(b->cx->diag); /* it may still be a cast or a constructor */
        return has_names && !ast->op.of_procedure ? bind__no_such_function(b, scope, ast)
                                                  : STATUS_OK;
    }
    if (status != STATUS_OK) {
        return cast_or_refuse(b, ast, args, status, expr_out);
    }
    return call_match(b, scope, ast, &match, has_names, args, expr_out);
}

/* In a CALL, each parameter of a procedure takes an argument. */
static struct user_function *
as_called(struct binder *b, const struct user_function *list)
{
    struct user_function *first = NULL;
    for (struct user_function **end = &first; list != NULL; list = list->next) {
        struct user_function *copy = *end = arena_new(b->arena, struct user_function);
        *copy = *list;
        end = &copy->next;
        if (list->kind == ROUTINE_PROCEDURE) {
            user_function_pass_outputs(copy, b->arena);
        }
    }
    return first;
}

enum status
bind__procedure_call(struct binder *b, struct scope *scope, const struct ast_expr *ast,
                     struct expr **expr_out)
{
    struct expr **args = arena_array(b->arena, struct expr *, ast->args.count + 1);
    struct user_function *list;
    enum clause outer = scope->clause;
    TRY(bind__user_functions(b, ast, &list));
    scope->clause = CLAUSE_CALL;
    enum status status = bind__user_call(b, scope, ast, as_called(b, list), args, expr_out);
    scope->clause = outer;
    TRY(status);
    if (*expr_out != NULL && b->function != NULL &&
        expr_function_with_outputs(*expr_out) != NULL) {
        return diag_fail(
            b->cx->diag, STATUS_INVALID, SQLSTATE_FEATURE_NOT_SUPPORTED,
            "calling procedures with output arguments is not supported in SQL functions");
    }
    if (*expr_out != NULL) {
        return bind__call_targets(b, ast, *expr_out, &scope->query->call_targets);
    }
    diag_fail(b->cx->diag, STATUS_INVALID, SQLSTATE_UNDEFINED_FUNCTION,
              "procedure %s does not exist", written_call(b, ast, args));
    diag_hint(b->cx->diag, "No procedure matches the given name and argument types. You might "
                           "need to add explicit type casts.");
    return bind__fail_at(b, ast->position, STATUS_INVALID);
}

void
bind_as_call(struct sql_context *cx, struct query *query)
{
    const struct expr *call = query->targets[0].expr;
    query->procedure = call->op.user_call->function;
    query->target_count = 0;
    query->targets = arena_array(cx->arena, struct target, call->arg_count);
    for (unsigned i = 0; i < call->arg_count; i++) {
        if (i == 0 || parameter_is_input(query->procedure->parameters[i - 1].mode)) {
            query->targets[query->target_count++] =
                (struct target){.expr = call->args[i], .name = "?column?"};
        }
    }
}

/* ---- definitions ---- */

#define ROW_RESULTS_SINCE RELEASE_NUMBER(0, 6, 1)
#define DEFAULT_CALLS_SINCE RELEASE_NUMBER(0, 6, 1) /* 0.6.0 would let the callee be dropped */

static void
note_field(void *found, struct expr *expr, unsigned depth)
{
    UNUSED(depth);
    *(bool *)found |= expr_calls(expr, "record_field");
}

enum status
bind_parameter_default(struct sql_context *cx, const struct ast_expr *ast,
                       const struct type *type, struct expr **expr_out)
{
    struct binder b = {.cx = cx, .arena = cx->arena, .keeps_bare_casts = true};
    struct scope scope = {.clause = CLAUSE_DEFAULT};
    TRY(bind__expr(&b, &scope, ast, expr_out));
    const struct type *given = type_without_domain((*expr_out)->type);
    if (!type_is_polymorphic(type) ||
        (given != TYPE_UNKNOWN && !polymorphic_takes(type, given))) {
        TRY(bind__require(&b, *expr_out, type, "DEFAULT", expr_out));
    }
    if (expr_calls_user_function(*expr_out)) {
        TRY(catalog_require_release(cx, DEFAULT_CALLS_SINCE,
                                    "a user-defined function in the default of a parameter"));
    }
    unsigned count;
    if (bind_named_relations(*expr_out, cx->arena, &count) != NULL || b.effect_count > 0) {
        TRY(catalog_require_release(cx, DEFAULT_CALLS_SINCE,
                                    "a relation or a change in the default of a parameter"));
    }
    bool has_field = false;
    expr_walk(*expr_out, 0, note_field, &has_field);
    return has_field ? catalog_require_release(cx, DEFAULT_CALLS_SINCE,
                                               "a field in the default of a parameter")
                     : STATUS_OK;
}

const struct ast_expr *
bind__named_parameter(struct binder *b, const struct ast_expr *column)
{
    const struct user_function *function = b->function;
    if (function == NULL) {
        return NULL;
    }
    /* [function.]parameter[.field] */
    unsigned count = column->column.name_count;
    unsigned at = count > 1 && strcmp(column->column.names[0], function->func.name) == 0 &&
                  parameter_no(function, column->column.names[1]) < function->func.arg_count;
    unsigned no = parameter_no(function, column->column.names[at]);
    if (no == function->func.arg_count || count > at + 2) {
        return NULL;
    }
    struct ast_expr *param = arena_new(b->arena, struct ast_expr);
    param->kind = AST_PARAM;
    param->param_no = no + 1;
    if (count == at + 1) {
        return param;
    }
    struct ast_expr *field = arena_new(b->arena, struct ast_expr);
    field->kind = AST_FIELD;
    field->op.name = column->column.names[at + 1];
    field->args.count = 1;
    field->args.items = arena_new(b->arena, struct ast_expr *);
    field->args.items[0] = param;
    return type_is_composite(type_without_domain(function->func.args[no])) ? field : NULL;
}

static enum status
wrong_result(struct binder *b, const char *detail)
{
    diag_fail(b->cx->diag, STATUS_INVALID, SQLSTATE_INVALID_FUNCTION_DEFINITION,
              "return type mismatch in function declared to return %s",
              bind__type_text(b, b->function->func.result));
    diag_detail(b->cx->diag, "%s", detail);
    return STATUS_INVALID;
}

/* Replaces the columns of the query by one row with these fields. */
static enum status
make_result_row(struct binder *b, struct query *query, const struct type_field *fields,
                unsigned count)
{
    const char **names = arena_array(b->arena, const char *, count);
    struct expr **columns = arena_array(b->arena, struct expr *, count), *row;
    for (unsigned i = 0; i < MIN(count, query->target_count); i++) {
        struct expr *given = query->targets[i].expr;
        names[i] = fields[i].name;
        TRY(bind__try_coerce(b, given, fields[i].type, fields[i].typmod, CAST_ASSIGNMENT,
                             &columns[i]));
        if (columns[i] == NULL) {
            return wrong_result(
                b,
                arena_printf(b->arena, "Final statement returns %s instead of %s at column %u.",
                             bind__type_text(b, given->type),
                             bind__type_text(b, fields[i].type), i + 1));
        }
    }
    if (query->target_count != count) {
        return wrong_result(b, query->target_count > count
                                   ? "Final statement returns too many columns."
                                   : "Final statement returns too few columns.");
    }
    TRY(bind__make_row(b, false, names, count, columns, 0, &row));
    query->target_count = 1;
    return bind__coerce(b, row, b->function->func.result, -1, CAST_ASSIGNMENT, 0,
                        &query->targets[0].expr);
}

static const struct type_field *
own_fields(struct binder *b, const struct query *query)
{
    struct type_field *fields =
        arena_array(b->arena, struct type_field, query->target_count + 1);
    for (unsigned i = 0; i < query->target_count; i++) {
        const struct expr *expr = query->targets[i].expr;
        fields[i] =
            (struct type_field){.name = query->targets[i].name,
                                .type = expr->type == TYPE_UNKNOWN ? TYPE_TEXT : expr->type,
                                .typmod = expr->typmod};
    }
    return fields;
}

static enum status
cast_result(struct binder *b, struct query *query)
{
    const struct user_function *function = b->function;
    const struct type *type = function->func.result;
    struct expr *lone = query->target_count == 1 ? query->targets[0].expr : NULL, *cast = NULL;
    if (function->kind == ROUTINE_PROCEDURE) {
        return make_result_row(b, query, function->outputs, function->output_count);
    }
    /* Whoever takes a record apart checks its fields. */
    if (lone != NULL && (type != TYPE_RECORD || type_is_row(type_without_domain(lone->type)))) {
        TRY(bind__try_coerce(b, lone, type, -1, CAST_ASSIGNMENT, &cast));
    }
    if (cast != NULL) {
        query->targets[0].expr = cast;
        return STATUS_OK;
    }
    if (type == TYPE_RECORD && function->output_count < 2) {
        return function->column_count > 0
                   ? make_result_row(b, query, function->columns, function->column_count)
                   : make_result_row(b, query, own_fields(b, query), query->target_count);
    }
    if (lone != NULL && type_is_composite(type) && lone->type == TYPE_RECORD) {
        return diag_fail(b->cx->diag, STATUS_INVALID, SQLSTATE_CANNOT_COERCE,
                         "cannot cast type record to %s", bind__type_text(b, type));
    }
    if (lone != NULL && type_is_row(type) && type_is_row(lone->type) &&
        b->params->is_definition) {
        TRY(catalog_require_release(b->cx, ROW_RESULTS_SINCE,
                                    "a row as the only field of a composite result"));
    }
    if (function->output_count > 1) {
        return make_result_row(b, query, function->outputs, function->output_count);
    }
    if (type->field_count > 0 && type_is_composite(type)) {
        return make_result_row(b, query, type->fields, type->field_count);
    }
    return wrong_result(b, lone == NULL ? "Final statement must return exactly one column."
                                        : arena_printf(b->arena, "Actual return type is %s.",
                                                       bind__type_text(b, lone->type)));
}

static bool
compares_first_target(const struct query *query)
{
    bool compares = query->distinct && query->distinct_on_count == 0;
    for (unsigned i = 0; i < query->sort_count; i++) {
        compares |= query->sort_keys[i].target_no == 0;
    }
    for (unsigned i = 0; i < query->group_count; i++) {
        compares |= query->group_targets[i] == 0;
    }
    return compares;
}

/* Only where ROW(..) is written can its fields be converted: in the body, below the frame. */
static enum status
cast_written_row(struct binder *b, struct query *frame)
{
    const struct type *type = b->function->func.result;
    struct range *range = &frame->ranges[0];
    struct expr **row = frame->target_count == 1 ? &range->subquery->targets[0].expr : NULL;
    if (row == NULL || !type_is_composite(type) || (*row)->type != TYPE_RECORD ||
        !expr_makes_row(*row) || compares_first_target(range->subquery)) {
        return STATUS_OK;
    }
    TRY(b->params->is_definition
            ? catalog_require_release(b->cx, ROW_RESULTS_SINCE, "ROW() as a composite result")
            : STATUS_OK);
    TRY(bind__coerce(b, *row, type, -1, CAST_ASSIGNMENT, (*row)->position, row));
    frame->targets[0].expr->type = range->columns[0].type = type;
    return STATUS_OK;
}

enum status
bind__cast_result(struct binder *b, struct query *query)
{
    if (query->table == NULL) {
        TRY(cast_written_row(b, query));
        return cast_result(b, query);
    }
    struct query returned = {.target_count = query->returning_count,
                             .targets = query->returning};
    TRY(cast_result(b, &returned));
    query->returning_count = 1;
    return STATUS_OK;
}

enum status
bind__result_frame(struct binder *b, const struct ast_statement **statement_io)
{
    struct parsed_script frame;
    if ((*statement_io)->kind != AST_SELECT) {
        return STATUS_OK;
    }
    TRY(parse_script(b->function->returns_set ? "SELECT * FROM (SELECT) body"
                                              : "SELECT * FROM (SELECT) body LIMIT 1",
                     b->arena, &frame, b->cx->diag));
    struct ast_select *select = &frame.statements[0]->select;
    struct ast_select *body = select->from.items[0]->subquery;
    *body = (*statement_io)->select;
    for (unsigned i = 0; i < body->with.count; i++) {
        if (body->with.items[i].statement != NULL) { /* only the outermost WITH may write */
            select->with = body->with;
            body->with = (struct ast_cte_list){0};
        }
    }
    *statement_io = frame.statements[0];
    return STATUS_OK;
}
