/* pg_query_function.c: CREATE, ALTER and COMMENT of routines, CALL, DO, and their names.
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
    signature_out->has_modes = false;
    for (size_t i = 0; i < node->n_objfuncargs; i++) {
        signature_out->has_modes |= node->objfuncargs[i]->function_parameter->mode !=
                                    PG_QUERY__FUNCTION_PARAMETER_MODE__FUNC_PARAM_DEFAULT;
    }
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
    create->options.parallel = word[0];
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
    struct ast_routine_options *options = &create->options;
    if (options->function_only_at == 0 &&
        (strcmp(name, "leakproof") == 0 || strcmp(name, "volatility") == 0 ||
         strcmp(name, "strict") == 0 || strcmp(name, "parallel") == 0 ||
         strcmp(name, "cost") == 0 || strcmp(name, "rows") == 0)) {
        options->function_only_at = parse__position(reader, option->location);
    }
    if (strcmp(name, "as") == 0) {
        if (option->arg->list->n_items != 1) {
            return invalid(reader, arena_printf(reader->arena,
                                                "only one AS item needed for language \"%s\"",
                                                create->is_plpgsql ? "plpgsql" : "sql"));
        }
        create->body = parse__string(reader, option->arg->list->items[0]);
    } else if (strcmp(name, "volatility") == 0) {
        options->volatility = parse__string(reader, option->arg)[0];
    } else if (strcmp(name, "strict") == 0) {
        options->has_strict = true;
        options->strict = option->arg->boolean->boolval;
    } else if (strcmp(name, "parallel") == 0) {
        return parse__parallel(reader, parse__string(reader, option->arg), create);
    } else if (strcmp(name, "set") == 0) {
        return parse__set(reader, option->arg->variable_set_stmt,
                          &options->sets[options->set_count++]);
    } else if (strcmp(name, "cost") == 0) {
        return read_estimate(reader, option->arg, "COST", &options->cost);
    } else if (strcmp(name, "rows") == 0) {
        return read_estimate(reader, option->arg, "ROWS", &options->rows);
    } else if (strcmp(name, "security") == 0) {
        options->has_security = true;
        options->security_definer = option->arg->boolean->boolval;
    } else if (strcmp(name, "leakproof") == 0) {
        options->has_leakproof = true;
        options->leakproof = option->arg->boolean->boolval;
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
    for (size_t i = 0; i < no && strcmp(option->defname, "set") != 0; i++) {
        if (strcmp(options[i]->def_elem->defname, option->defname) == 0) {
            return diag_fail(reader->diag, STATUS_INVALID, SQLSTATE_SYNTAX_ERROR,
                             "conflicting or redundant options");
        }
    }
    return STATUS_OK;
}

static enum status
read_options(struct reader *reader, size_t count, PgQuery__Node *const *nodes,
             struct ast_create_function *create)
{
    create->options.sets = arena_array(reader->arena, struct ast_set, count + 1);
    for (size_t i = 0; i < count; i++) {
        TRY(check_repetition(reader, nodes, i));
        TRY(read_option(reader, nodes[i]->def_elem, create));
    }
    return STATUS_OK;
}

static enum status
read_language(struct reader *reader, const PgQuery__CreateFunctionStmt *node,
              struct ast_create_function *create)
{
    for (size_t i = 0; i < node->n_options; i++) {
        const PgQuery__DefElem *option = node->options[i]->def_elem;
        if (strcmp(option->defname, "language") == 0) {
            const char *name = parse__string(reader, option->arg);
            create->is_plpgsql = strcmp(name, "plpgsql") == 0;
            create->is_internal = strcmp(name, "internal") == 0;
            return create->is_plpgsql || create->is_internal || strcmp(name, "sql") == 0
                       ? STATUS_OK
                       : parse__unsupported(reader,
                                            arena_printf(reader->arena,
                                                         "CREATE FUNCTION in language \"%s\"",
                                                         name),
                                            -1);
        }
    }
    return node->sql_body != NULL ? STATUS_OK : invalid(reader, "no language specified");
}

static enum status
read_body_statement(struct reader *reader, const PgQuery__Node *node,
                    struct ast_statement *statement)
{
    if (node->node_case == PG_QUERY__NODE__NODE_RETURN_STMT) {
        struct ast_target *target = arena_new(reader->arena, struct ast_target);
        *statement = (struct ast_statement){
            .kind = AST_SELECT, .tag = "SELECT", .select.targets = {1, target}};
        return parse__expr(reader, node->return_stmt->returnval, &target->expr);
    }
    TRY(parse__statement(reader, node, statement));
    if (statement->kind == AST_UNSUPPORTED) {
        *reader->diag = *statement->unsupported;
        return STATUS_UNSUPPORTED;
    }
    const enum ast_statement_kind kind = statement->kind;
    return kind == AST_SELECT || kind == AST_INSERT || kind == AST_UPDATE ||
                   kind == AST_DELETE || kind == AST_MERGE
               ? STATUS_OK
               : diag_fail(reader->diag, STATUS_UNSUPPORTED, SQLSTATE_FEATURE_NOT_SUPPORTED,
                           "%s is not yet supported in unquoted SQL function body",
                           statement->tag);
}

/* The statements of BEGIN ATOMIC are a list inside a list. */
static enum status
read_standard_body(struct reader *reader, const PgQuery__Node *body,
                   struct ast_create_function *create)
{
    if (create->body != NULL || create->is_plpgsql || create->is_internal) {
        return invalid(reader, create->body != NULL
                                   ? "duplicate function body specified"
                                   : "inline SQL function body only valid for language SQL");
    }
    create->is_return = body->node_case == PG_QUERY__NODE__NODE_RETURN_STMT;
    const PgQuery__Node *list = create->is_return ? NULL : body->list->items[0];
    create->statement_count = list == NULL ? 1
                              : list->node_case == PG_QUERY__NODE__NODE_LIST
                                  ? (unsigned)list->list->n_items
                                  : 0;
    create->statements =
        arena_array(reader->arena, struct ast_statement, create->statement_count + 1);
    for (unsigned i = 0; i < create->statement_count; i++) {
        TRY(read_body_statement(reader, list == NULL ? body : list->list->items[i],
                                &create->statements[i]));
    }
    return STATUS_OK;
}

enum status
parse__create_function(struct reader *reader, const PgQuery__CreateFunctionStmt *node,
                       struct ast_create_function *create)
{
    *create = (struct ast_create_function){.signature.kind = node->is_procedure ? 'p' : 'f',
                                           .or_replace = node->replace};
    TRY(read_language(reader, node, create));
    parse__last_names(reader, node->n_funcname, node->funcname, &create->signature.name);
    TRY(parse__parameters(reader, node->n_parameters, node->parameters, create));
    TRY(read_options(reader, node->n_options, node->options, create));
    if (node->return_type != NULL) {
        TRY(parse__type(reader, node->return_type, &create->result));
        create->returns_set = create->result.is_setof;
        create->result.is_setof = false;
    }
    if (node->sql_body != NULL) {
        return read_standard_body(reader, node->sql_body, create);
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

const char *
parse__alter_routine_tag(PgQuery__ObjectType type)
{
    char kind = parse__routine_kind(type);
    return kind == 'f'   ? "ALTER FUNCTION"
           : kind == 'a' ? "ALTER AGGREGATE"
           : kind == 'p' ? "ALTER PROCEDURE"
           : kind == 'o' ? "ALTER OPERATOR"
                         : "ALTER ROUTINE";
}

enum status
parse__routine_statement(struct reader *reader, const PgQuery__Node *node,
                         struct ast_statement *statement)
{
    struct ast_create_function change = {0};
    PgQuery__ObjectType type;
    const PgQuery__Node *object = NULL;
    switch (node->node_case) {
    case PG_QUERY__NODE__NODE_ALTER_FUNCTION_STMT:
        type = node->alter_function_stmt->objtype;
        break;
    case PG_QUERY__NODE__NODE_ALTER_OPERATOR_STMT:
        return parse__alter_operator(reader, node->alter_operator_stmt, statement);
    case PG_QUERY__NODE__NODE_RENAME_STMT:
        type = node->rename_stmt->rename_type;
        object = node->rename_stmt->object;
        change.new_name = parse__text(reader, node->rename_stmt->newname);
        break;
    case PG_QUERY__NODE__NODE_ALTER_OBJECT_SCHEMA_STMT:
        type = node->alter_object_schema_stmt->object_type;
        object = node->alter_object_schema_stmt->object;
        change.new_schema = parse__text(reader, node->alter_object_schema_stmt->newschema);
        break;
    case PG_QUERY__NODE__NODE_COMMENT_STMT:
        type = node->comment_stmt->objtype;
        object = node->comment_stmt->object;
        change.comment = parse__text(reader, node->comment_stmt->comment);
        break;
    default:
        return STATUS_NOT_FOUND;
    }
    if (parse__routine_kind(type) == 0 && type != PG_QUERY__OBJECT_TYPE__OBJECT_ROUTINE) {
        return STATUS_NOT_FOUND;
    }
    bool is_comment = node->node_case == PG_QUERY__NODE__NODE_COMMENT_STMT;
    struct ast_create_function *ast = &statement->create_function;
    statement->kind = is_comment ? AST_COMMENT_ROUTINE : AST_ALTER_ROUTINE;
    statement->tag = is_comment ? NULL : parse__alter_routine_tag(type);
    *ast = change;
    if (object != NULL) {
        return parse__signature(reader, type, object->object_with_args, &ast->signature);
    }
    const PgQuery__AlterFunctionStmt *alter = node->alter_function_stmt;
    TRY(parse__signature(reader, type, alter->func, &ast->signature));
    return read_options(reader, alter->n_actions, alter->actions, ast);
}
