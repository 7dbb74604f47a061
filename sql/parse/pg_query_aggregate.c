/* pg_query_aggregate.c: reads CREATE AGGREGATE. SPDX-License-Identifier: Apache-2.0 */
#include "sql/parse/pg_query_adapter.h"

#include <strings.h>

/* The grammar reads a bare word as the name of a type, a quoted one as a string, and the sign
 * of an operator as a list. */
enum status
parse__option_name(struct reader *reader, const PgQuery__DefElem *option,
                   struct ast_relation *name_out)
{
    const PgQuery__Node *node = option->arg;
    if (node->node_case == PG_QUERY__NODE__NODE_TYPE_NAME) {
        parse__last_names(reader, node->type_name->n_names, node->type_name->names, name_out);
    } else if (node->node_case == PG_QUERY__NODE__NODE_LIST) {
        parse__last_names(reader, node->list->n_items, node->list->items, name_out);
    } else if (node->node_case == PG_QUERY__NODE__NODE_STRING) {
        name_out->name = parse__string(reader, node);
    } else {
        return diag_fail(reader->diag, STATUS_INVALID, SQLSTATE_SYNTAX_ERROR,
                         "argument of %s must be a name", option->defname);
    }
    return STATUS_OK;
}

enum status
parse__option_type(struct reader *reader, const PgQuery__DefElem *option,
                   struct ast_type_name *type_out)
{
    struct ast_relation name = {0};
    if (option->arg->node_case == PG_QUERY__NODE__NODE_TYPE_NAME) {
        return parse__type(reader, option->arg->type_name, type_out);
    }
    TRY(parse__option_name(reader, option, &name));
    *type_out = (struct ast_type_name){.name = name.name};
    return STATUS_OK;
}

/* The old form has its one parameter as the option BASETYPE, where "any" means none. */
static enum status
read_base_type(struct reader *reader, const PgQuery__DefElem *option,
               struct ast_create_function *create)
{
    struct ast_field_list *list = &create->signature.parameters;
    list->items = arena_new(reader->arena, struct ast_column_def);
    TRY(parse__option_type(reader, option, &list->items->type));
    list->count = strcasecmp(list->items->type.name, "any") != 0;
    return STATUS_OK;
}

static enum status
read_text(struct reader *reader, const PgQuery__DefElem *option, const char **text_out)
{
    struct ast_relation word = {0};
    bool is_word = option->arg->node_case == PG_QUERY__NODE__NODE_TYPE_NAME ||
                   option->arg->node_case == PG_QUERY__NODE__NODE_LIST;
    TRY(is_word ? parse__option_name(reader, option, &word) : STATUS_OK);
    *text_out = is_word ? word.name : parse__name_or_number(reader, option->arg);
    return STATUS_OK;
}

enum status
parse__option_flag(struct reader *reader, const PgQuery__DefElem *option,
                   struct ast_option *flag_out)
{
    *flag_out = (struct ast_option){.name = parse__text(reader, option->defname)};
    return option->arg != NULL ? read_text(reader, option, &flag_out->value) : STATUS_OK;
}

static enum status
read_final_modify(struct reader *reader, const PgQuery__DefElem *option, char *letter_out)
{
    const char *word;
    TRY(read_text(reader, option, &word));
    if (strcmp(word, "read_only") != 0 && strcmp(word, "shareable") != 0 &&
        strcmp(word, "read_write") != 0) {
        return diag_fail(reader->diag, STATUS_INVALID, SQLSTATE_SYNTAX_ERROR,
                         "parameter \"%s\" must be READ_ONLY, SHAREABLE, or READ_WRITE",
                         option->defname);
    }
    *letter_out = (char)(word[0] == 's' ? 's' : strcmp(word, "read_write") == 0 ? 'w' : 0);
    return STATUS_OK;
}

/* The options for moving frames have an M before the same names. STATUS_NOT_FOUND: it is
 * another option. */
static enum status
read_step_option(struct reader *reader, const PgQuery__DefElem *option,
                 struct ast_aggregate *aggregate)
{
    const bool is_moving = option->defname[0] == 'm', has_value = option->arg != NULL;
    struct ast_aggregate_steps *steps = is_moving ? &aggregate->moving : &aggregate->plain;
    const char *name = option->defname + is_moving;
    if (strcmp(name, "finalfunc_extra") == 0) {
        return parse__option_flag(reader, option, &steps->final_extra);
    }
    if (strcmp(name, "sspace") == 0) {
        if (!has_value || option->arg->node_case != PG_QUERY__NODE__NODE_INTEGER) {
            return diag_fail(reader->diag, STATUS_INVALID, SQLSTATE_SYNTAX_ERROR,
                             "%s requires an integer value", option->defname);
        }
        steps->space = option->arg->integer->ival;
        return STATUS_OK;
    }
    return !has_value                   ? STATUS_NOT_FOUND
           : strcmp(name, "sfunc") == 0 ? parse__option_name(reader, option, &steps->transition)
           : strcmp(name, "finalfunc") == 0 ? parse__option_name(reader, option, &steps->final)
           : strcmp(name, "stype") == 0 ? parse__option_type(reader, option, &steps->state_type)
           : strcmp(name, "initcond") == 0 ? read_text(reader, option, &steps->initial)
           : strcmp(name, "finalfunc_modify") == 0
               ? read_final_modify(reader, option, &steps->final_modify)
               : STATUS_NOT_FOUND;
}

static enum status
read_option(struct reader *reader, const PgQuery__DefElem *option, bool is_old_form,
            struct ast_create_function *create)
{
    struct ast_aggregate *aggregate = &create->aggregate;
    const char *name = option->defname;
    struct ast_relation word = {0};
    struct ast_relation *part = strcmp(name, "combinefunc") == 0    ? &aggregate->combine
                                : strcmp(name, "minvfunc") == 0     ? &aggregate->inverse
                                : strcmp(name, "serialfunc") == 0   ? &aggregate->serial
                                : strcmp(name, "deserialfunc") == 0 ? &aggregate->deserial
                                : strcmp(name, "sortop") == 0       ? &aggregate->sort_operator
                                                                    : NULL;
    bool has_value = option->arg != NULL;
    if (has_value && part != NULL) {
        return parse__option_name(reader, option, part);
    }
    if (strcmp(name, "hypothetical") == 0) {
        return parse__option_flag(reader, option, &aggregate->hypothetical);
    }
    if (has_value && is_old_form && strcmp(name, "basetype") == 0) {
        return read_base_type(reader, option, create);
    }
    if (has_value && strcmp(name, "parallel") == 0) {
        TRY(parse__option_name(reader, option, &word));
        return parse__parallel(reader, word.name, create);
    }
    const enum status status = read_step_option(reader, option, aggregate);
    return status != STATUS_NOT_FOUND
               ? status
               : parse__unsupported(
                     reader, arena_printf(reader->arena, "aggregate attribute \"%s\"", name),
                     option->location);
}

static enum status
check_moving(struct reader *reader, const struct ast_aggregate *aggregate)
{
    const struct ast_aggregate_steps *moving = &aggregate->moving;
    const struct {
        const char *name;
        bool is_given, is_needed;
    } parts[] = {{"msfunc", moving->transition.name != NULL, true},
                 {"minvfunc", aggregate->inverse.name != NULL, true},
                 {"mfinalfunc", moving->final.name != NULL, false},
                 {"msspace", moving->space != 0, false},
                 {"minitcond", moving->initial != NULL, false}};
    const bool has_type = moving->state_type.name != NULL;
    for (size_t i = 0; i < ARRAY_SIZE(parts); i++) {
        if (has_type ? parts[i].is_needed && !parts[i].is_given : parts[i].is_given) {
            return diag_fail(reader->diag, STATUS_INVALID, SQLSTATE_INVALID_FUNCTION_DEFINITION,
                             "aggregate %s must %s", parts[i].name,
                             has_type ? "be specified when mstype is specified"
                                      : "not be specified without mstype");
        }
    }
    return STATUS_OK;
}

static enum status
require(struct reader *reader, bool is_given, const char *what)
{
    return is_given
               ? STATUS_OK
               : diag_fail(reader->diag, STATUS_INVALID, SQLSTATE_INVALID_FUNCTION_DEFINITION,
                           "aggregate %s must be specified", what);
}

enum status
parse__create_aggregate(struct reader *reader, const PgQuery__DefineStmt *node,
                        struct ast_create_function *create)
{
    *create = (struct ast_create_function){.signature.kind = 'a', .or_replace = node->replace};
    parse__last_names(reader, node->n_defnames, node->defnames, &create->signature.name);
    /* args: the list of parameters, and how many precede ORDER BY or else -1 */
    if (!node->oldstyle && node->args[1]->integer->ival >= 0) {
        struct ast_aggregate *aggregate = &create->aggregate;
        aggregate->is_ordered = true;
        aggregate->direct_count = (unsigned)node->args[1]->integer->ival;
        aggregate->plain.final_modify = aggregate->moving.final_modify = 'w';
    }
    if (!node->oldstyle && node->args[0]->node_case == PG_QUERY__NODE__NODE_LIST) {
        const PgQuery__List *list = node->args[0]->list;
        TRY(parse__parameters(reader, list->n_items, list->items, create));
    }
    for (size_t i = 0; i < node->n_definition; i++) {
        TRY(read_option(reader, node->definition[i]->def_elem, node->oldstyle, create));
    }
    TRY(require(reader, create->aggregate.plain.state_type.name != NULL, "stype"));
    TRY(require(reader, create->aggregate.plain.transition.name != NULL, "sfunc"));
    TRY(check_moving(reader, &create->aggregate));
    return require(reader, !node->oldstyle || create->signature.parameters.items != NULL,
                   "input type");
}
