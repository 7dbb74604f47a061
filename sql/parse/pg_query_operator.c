/* pg_query_operator.c: reads CREATE OPERATOR and ALTER OPERATOR .. SET.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/parse/pg_query_adapter.h"

static enum status
invalid(struct reader *reader, const char *message)
{
    return diag_fail(reader->diag, STATUS_INVALID, SQLSTATE_INVALID_FUNCTION_DEFINITION, "%s",
                     message);
}

/* `operands`: the left one and the right one. */
static enum status
read_option(struct reader *reader, const PgQuery__DefElem *option,
            struct ast_column_def *operands, struct ast_operator *parts)
{
    const char *name = option->defname;
    struct ast_relation *part = strcmp(name, "function") == 0 || strcmp(name, "procedure") == 0
                                    ? &parts->function
                                : strcmp(name, "restrict") == 0   ? &parts->restriction
                                : strcmp(name, "join") == 0       ? &parts->join
                                : strcmp(name, "commutator") == 0 ? &parts->commutator
                                : strcmp(name, "negator") == 0    ? &parts->negator
                                                                  : NULL;
    if (strcmp(name, "merges") == 0 || strcmp(name, "hashes") == 0) {
        return parse__option_flag(reader, option,
                                  name[0] == 'm' ? &parts->merges : &parts->hashes);
    }
    bool is_operand = strcmp(name, "leftarg") == 0 || strcmp(name, "rightarg") == 0;
    if (part == NULL && !is_operand) {
        return parse__unsupported(
            reader, arena_printf(reader->arena, "operator attribute \"%s\"", name),
            option->location);
    }
    if (option->arg == NULL) {
        return diag_fail(reader->diag, STATUS_INVALID, SQLSTATE_SYNTAX_ERROR,
                         "%s requires a parameter", name);
    }
    if (part != NULL) {
        return parse__option_name(reader, option, part);
    }
    struct ast_type_name *type = &operands[name[0] == 'r'].type;
    TRY(parse__option_type(reader, option, type));
    return type->is_setof ? invalid(reader, "SETOF type not allowed for operator argument")
                          : STATUS_OK;
}

enum status
parse__create_operator(struct reader *reader, const PgQuery__DefineStmt *node,
                       struct ast_create_function *create)
{
    struct ast_column_def *operands = arena_array(reader->arena, struct ast_column_def, 2);
    *create = (struct ast_create_function){.signature.kind = 'o'};
    parse__last_names(reader, node->n_defnames, node->defnames, &create->signature.name);
    for (size_t i = 0; i < node->n_definition; i++) {
        TRY(read_option(reader, node->definition[i]->def_elem, operands, &create->parts));
    }
    bool is_prefix = operands[0].type.name == NULL;
    if (create->parts.function.name == NULL) {
        return invalid(reader, "operator function must be specified");
    }
    if (is_prefix && operands[1].type.name == NULL) {
        return invalid(reader, "operator argument types must be specified");
    }
    if (operands[1].type.name == NULL) {
        enum status status = invalid(reader, "operator right argument type must be specified");
        diag_detail(reader->diag, "Postfix operators are not supported.");
        return status;
    }
    create->signature.parameters.items = operands + is_prefix;
    create->signature.parameters.count = is_prefix ? 1 : 2;
    return STATUS_OK;
}

static enum status
refuse_change(struct reader *reader, const char *name)
{
    static const char *const fixed[] = {"leftarg",    "rightarg", "function", "procedure",
                                        "commutator", "negator",  "hashes",   "merges"};
    bool is_known = false;
    for (size_t i = 0; i < ARRAY_SIZE(fixed); i++) {
        is_known |= strcmp(name, fixed[i]) == 0;
    }
    return diag_fail(reader->diag, STATUS_INVALID, SQLSTATE_SYNTAX_ERROR,
                     "operator attribute \"%s\" %s", name,
                     is_known ? "cannot be changed" : "not recognized");
}

enum status
parse__alter_operator(struct reader *reader, const PgQuery__AlterOperatorStmt *node,
                      struct ast_statement *statement)
{
    struct ast_create_function *change = &statement->create_function;
    struct ast_operator *parts = &change->parts;
    statement->kind = AST_ALTER_ROUTINE;
    statement->tag = "ALTER OPERATOR";
    *change = (struct ast_create_function){0};
    for (size_t i = 0; i < node->n_options; i++) {
        const PgQuery__DefElem *option = node->options[i]->def_elem;
        const bool is_join = strcmp(option->defname, "join") == 0;
        if (!is_join && strcmp(option->defname, "restrict") != 0) {
            return refuse_change(reader, option->defname);
        }
        struct ast_relation *name = is_join ? &parts->join : &parts->restriction;
        *(is_join ? &parts->sets_join : &parts->sets_restriction) = true;
        *name = (struct ast_relation){0};
        TRY(option->arg != NULL ? parse__option_name(reader, option, name) : STATUS_OK);
    }
    return parse__signature(reader, PG_QUERY__OBJECT_TYPE__OBJECT_OPERATOR, node->opername,
                            &change->signature);
}
