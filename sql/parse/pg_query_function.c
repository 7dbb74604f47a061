/* pg_query_function.c: CREATE FUNCTION and PROCEDURE, CALL, DO, and the names of routines.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/parse/pg_query_adapter.h"

#include <float.h>
#include <stdlib.h>
#include <string.h>

char
parse__routine_kind(PgQuery__ObjectType type)
{
    return type == PG_QUERY__OBJECT_TYPE__OBJECT_FUNCTION    ? 'f'
           : type == PG_QUERY__OBJECT_TYPE__OBJECT_AGGREGATE ? 'a'
           : type == PG_QUERY__OBJECT_TYPE__OBJECT_PROCEDURE ? 'p'
           : type == PG_QUERY__OBJECT_TYPE__OBJECT_OPERATOR  ? 'o'
                                                             : 0;
}

enum status
parse__signature(struct reader *reader, PgQuery__ObjectType type,
                 const PgQuery__ObjectWithArgs *node, struct ast_signature *signature_out)
{
    struct ast_field_list *list = &signature_out->parameters;
    parse__last_names(reader, node->n_objname, node->objname, &signature_out->name);
    signature_out->kind = parse__routine_kind(type);
    signature_out->is_name_only = node->args_unspecified;
    list->count = 0;
    list->items = arena_array(reader->arena, struct ast_column_def, node->n_objargs + 1);
    for (size_t i = 0; i < node->n_objargs; i++) {
        if (node->objargs[i]->node_case == PG_QUERY__NODE__NODE_TYPE_NAME) {
            TRY(parse__type(reader, node->objargs[i]->type_name,
                            &list->items[list->count++].type));
        } else if (i > 0) { /* NONE, of an operator */
            return diag_fail(reader->diag, STATUS_INVALID, SQLSTATE_SYNTAX_ERROR,
                             "postfix operators are not supported");
        }
    }
    return STATUS_OK;
}

static char
mode_letter(PgQuery__FunctionParameterMode mode)
{
    switch (mode) {
    case PG_QUERY__FUNCTION_PARAMETER_MODE__FUNC_PARAM_OUT:
        return 'o';
    case PG_QUERY__FUNCTION_PARAMETER_MODE__FUNC_PARAM_INOUT:
        return 'b';
    case PG_QUERY__FUNCTION_PARAMETER_MODE__FUNC_PARAM_VARIADIC:
        return 'v';
    case PG_QUERY__FUNCTION_PARAMETER_MODE__FUNC_PARAM_TABLE:
        return 't';
    default:
        return 'i';
    }
}

enum status
parse__parameters(struct reader *reader, size_t count, PgQuery__Node **nodes,
                  struct ast_create_function *create)
{
    struct ast_field_list *list = &create->signature.parameters;
    create->modes = arena_array(reader->arena, char, count + 1);
    list->count = (unsigned)count;
    list->items = arena_array(reader->arena, struct ast_column_def, list->count + 1);
    for (unsigned i = 0; i < list->count; i++) {
        const PgQuery__FunctionParameter *one = nodes[i]->function_parameter;
        create->modes[i] = mode_letter(one->mode);
        TRY(parse__expr(reader, one->defexpr, &list->items[i].default_expr));
        list->items[i].name = parse__text(reader, one->name);
        TRY(parse__type(reader, one->arg_type, &list->items[i].type));
    }
    return STATUS_OK;
}

static enum status
invalid(struct reader *reader, const char *message)
{
    return diag_fail(reader->diag, STATUS_INVALID, SQLSTATE_INVALID_FUNCTION_DEFINITION, "%s",
                     message);
}

enum status
parse__parallel(struct reader *reader, const char *word, struct ast_create_function *create)
{
    if (strcmp(word, "safe") != 0 && strcmp(word, "restricted") != 0 &&
        strcmp(word, "unsafe") != 0) {
        return diag_fail(reader->diag, STATUS_INVALID, SQLSTATE_SYNTAX_ERROR,
                         "parameter \"parallel\" must be SAFE, RESTRICTED, or UNSAFE");
    }
    create->parallel = word[0];
    return STATUS_OK;
}

static enum status
read_estimate(struct reader *reader, const PgQuery__Node *node, const char *word,
              float *estimate_out)
{
    *estimate_out = node->node_case == PG_QUERY__NODE__NODE_INTEGER
                        ? (float)node->integer->ival
                        : strtof(node->float_->fval, NULL);
    return *estimate_out > 0 && *estimate_out <= FLT_MAX
               ? STATUS_OK
               : diag_fail(reader->diag, STATUS_INVALID, SQLSTATE_INVALID_PARAMETER_VALUE,
                           "%s must be positive", word);
}

static enum status
read_option(struct reader *reader, const PgQuery__DefElem *option,
            struct ast_create_function *create)
{
    const char *name = option->defname;
    if (create->signature.kind == 'p' &&
        (strcmp(name, "volatility") == 0 || strcmp(name, "strict") == 0 ||
         strcmp(name, "parallel") == 0 || strcmp(name, "cost") == 0 ||
         strcmp(name, "rows") == 0)) {
        enum status status = invalid(reader, "invalid attribute in procedure definition");
        diag_position(reader->diag, parse__position(reader, option->location));
        return status;
    }
    if (strcmp(name, "as") == 0) {
        if (option->arg->list->n_items != 1) {
            return invalid(reader, arena_printf(reader->arena,
                                                "only one AS item needed for language \"%s\"",
                                                create->is_plpgsql ? "plpgsql" : "sql"));
        }
        create->body = parse__string(reader, option->arg->list->items[0]);
    } else if (strcmp(name, "volatility") == 0) {
        create->volatility = parse__string(reader, option->arg)[0];
    } else if (strcmp(name, "strict") == 0) {
        create->strict = option->arg->boolean->boolval;
    } else if (strcmp(name, "parallel") == 0) {
        return parse__parallel(reader, parse__string(reader, option->arg), create);
    } else if (strcmp(name, "set") == 0 && option->arg->variable_set_stmt->n_args > 0 &&
               strcmp(option->arg->variable_set_stmt->name, "search_path") == 0) {
        create->search_path = arena_new(reader->arena, struct ast_set);
        return parse__set(reader, option->arg->variable_set_stmt, create->search_path);
    } else if (strcmp(name, "cost") == 0) {
        return read_estimate(reader, option->arg, "COST", &create->cost);
    } else if (strcmp(name, "rows") == 0) {
        return read_estimate(reader, option->arg, "ROWS", &create->rows);
    } else if (strcmp(name, "security") == 0) {
        create->security_definer = option->arg->boolean->boolval;
    } else if (strcmp(name, "language") != 0) {
        return parse__unsupported(reader,
                                  arena_printf(reader->arena, "function option \"%s\"", name),
                                  option->location);
    }
    return STATUS_OK;
}

static enum status
check_repetition(struct reader *reader, PgQuery__Node *const *options, size_t no)
{
    const PgQuery__DefElem *option = options[no]->def_elem;
    for (size_t i = 0; i < no; i++) {
        if (strcmp(options[i]->def_elem->defname, option->defname) == 0) {
            return diag_fail(reader->diag, STATUS_INVALID, SQLSTATE_SYNTAX_ERROR,
                             "conflicting or redundant options");
        }
    }
    return STATUS_OK;
}

static enum status
read_language(struct reader *reader, const PgQuery__CreateFunctionStmt *node,
              bool *is_plpgsql_out)
{
    for (size_t i = 0; i < node->n_options; i++) {
        const PgQuery__DefElem *option = node->options[i]->def_elem;
        if (strcmp(option->defname, "language") == 0) {
            const char *name = parse__string(reader, option->arg);
            *is_plpgsql_out = strcmp(name, "plpgsql") == 0;
            return *is_plpgsql_out || strcmp(name, "sql") == 0
                       ? STATUS_OK
                       : parse__unsupported(reader,
                                            arena_printf(reader->arena,
                                                         "CREATE FUNCTION in language \"%s\"",
                                                         name),
                                            -1);
        }
    }
    return invalid(reader, "no language specified");
}

enum status
parse__create_function(struct reader *reader, const PgQuery__CreateFunctionStmt *node,
                       struct ast_create_function *create)
{
    if (node->sql_body != NULL) {
        return parse__unsupported(reader, "a function body with RETURN or BEGIN ATOMIC", -1);
    }
    *create = (struct ast_create_function){.signature.kind = node->is_procedure ? 'p' : 'f',
                                           .or_replace = node->replace,
                                           .volatility = 'v',
                                           .parallel = 'u'};
    TRY(read_language(reader, node, &create->is_plpgsql));
    parse__last_names(reader, node->n_funcname, node->funcname, &create->signature.name);
    TRY(parse__parameters(reader, node->n_parameters, node->parameters, create));
    for (size_t i = 0; i < node->n_options; i++) {
        TRY(check_repetition(reader, node->options, i));
        TRY(read_option(reader, node->options[i]->def_elem, create));
    }
    if (node->return_type != NULL) {
        TRY(parse__type(reader, node->return_type, &create->result));
        create->returns_set = create->result.is_setof;
        create->result.is_setof = false;
    }
    return create->body != NULL ? STATUS_OK : invalid(reader, "no function body specified");
}

enum status
parse__do(struct reader *reader, const PgQuery__DoStmt *node, struct ast_create_function *block)
{
    for (size_t i = 0; i < node->n_args; i++) {
        const PgQuery__DefElem *option = node->args[i]->def_elem;
        const char *text = parse__string(reader, option->arg);
        TRY(check_repetition(reader, node->args, i));
        if (strcmp(option->defname, "as") == 0) {
            block->body = text;
        } else if (strcmp(text, "plpgsql") != 0) {
            return parse__unsupported(
                reader, arena_printf(reader->arena, "DO in language \"%s\"", text), -1);
        }
    }
    return block->body != NULL ? STATUS_OK
                               : diag_fail(reader->diag, STATUS_INVALID, SQLSTATE_SYNTAX_ERROR,
                                           "no inline code specified");
}

enum status
parse__call(struct reader *reader, const PgQuery__CallStmt *node, struct ast_call *call)
{
    const PgQuery__Node function = {.node_case = PG_QUERY__NODE__NODE_FUNC_CALL,
                                    .func_call = node->funccall};
    struct ast_target *target = arena_new(reader->arena, struct ast_target);
    TRY(parse__expr(reader, &function, &target->expr));
    if (target->expr->kind != AST_FUNC) {
        return parse__unsupported(reader, "CALL of this name", node->funccall->location);
    }
    target->expr->op.of_procedure = true;
    call->query = arena_new(reader->arena, struct ast_statement);
    *call->query = (struct ast_statement){
        .kind = AST_SELECT, .tag = "CALL", .select.targets = {1, target}};
    return STATUS_OK;
}
