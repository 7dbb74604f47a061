/* parse_declare.c: parameters and DECLARE. SPDX-License-Identifier: Apache-2.0 */
#include "base/release.h"
#include "sql/bind/added.h"
#include "sql/bind/bind.h"
#include "sql/catalog/cache/former_names.h"
#include "sql/catalog/rows/change.h"
#include "sql/func/polymorphic.h"
#include "sql/parse/parse_limits.h"
#include "sql/plpgsql/parser.h"

#define VARIABLE_COLLATION_SINCE RELEASE_NUMBER(0, 6, 1)

static void
add_name(struct pl_parser *p, const char *name, unsigned no)
{
    struct variable_name *added = arena_new(p->arena, struct variable_name);
    const char *label = p->enclosing != NULL ? p->enclosing->label : NULL;
    *added = (struct variable_name){p->names, name, label, no};
    p->names = added;
}

struct pl_variable *
pl__add_variable(struct pl_parser *p, const char *name, const struct type *type)
{
    struct pl_variable *variable = arena_new(p->arena, struct pl_variable);
    *variable = (struct pl_variable){.no = p->program->variable_count++,
                                     .declared = {.name = name, .type = type, .typmod = -1},
                                     .is_dynamic = type == TYPE_RECORD};
    *p->variables_end = variable;
    p->variables_end = &variable->next;
    add_name(p, name, variable->no);
    return variable;
}

const struct pl_variable *
pl__variable(const struct pl_program *program, unsigned no)
{
    const struct pl_variable *variable = program->variables;
    while (variable->no != no) {
        variable = variable->next;
    }
    return variable;
}

enum status
pl__check_assignable(struct diag *diag, const struct pl_variable *variable)
{
    return !variable->is_constant
               ? STATUS_OK
               : diag_fail(diag, STATUS_INVALID,
                           pl__condition_code("error_in_assignment", NULL),
                           "variable \"%s\" is declared CONSTANT", variable->declared.name);
}

static void
add_trigger_variables(struct pl_parser *p)
{
    const struct type_field variables[] = {
        [TG_NEW] = {.name = "new", .type = TYPE_RECORD},
        [TG_OLD] = {.name = "old", .type = TYPE_RECORD},
        [TG_NAME] = {.name = "tg_name", .type = TYPE_NAME},
        [TG_WHEN] = {.name = "tg_when", .type = TYPE_TEXT},
        [TG_LEVEL] = {.name = "tg_level", .type = TYPE_TEXT},
        [TG_OP] = {.name = "tg_op", .type = TYPE_TEXT},
        [TG_RELID] = {.name = "tg_relid", .type = TYPE_OID},
        [TG_RELNAME] = {.name = "tg_relname", .type = TYPE_NAME},
        [TG_TABLE_NAME] = {.name = "tg_table_name", .type = TYPE_NAME},
        [TG_TABLE_SCHEMA] = {.name = "tg_table_schema", .type = TYPE_NAME},
        [TG_NARGS] = {.name = "tg_nargs", .type = TYPE_INT4},
        [TG_ARGV] = {.name = "tg_argv", .type = TYPE_TEXT_ARRAY},
    };
    for (size_t i = 0; i < ARRAY_SIZE(variables); i++) {
        pl__add_variable(p, variables[i].name, variables[i].type);
    }
}

void
pl__add_parameters(struct pl_parser *p)
{
    const struct user_function *function = p->routine->function;
    for (unsigned i = 0; i < function->parameter_count; i++) {
        const struct user_parameter *one = &function->parameters[i];
        struct pl_variable *variable =
            pl__add_variable(p, arena_printf(p->arena, "$%u", i + 1), one->type);
        if (one->name[0] != '\0') {
            variable->declared.name = one->name;
            add_name(p, one->name, i);
        }
    }
    if (function->declared != NULL && function->output_count == 0 &&
        type_is_polymorphic(function->declared->func.result)) {
        pl__add_variable(p, "$0", function->func.result);
    }
    p->program->found = pl__add_variable(p, "found", TYPE_BOOL);
    if (function->func.result == TYPE_TRIGGER) {
        add_trigger_variables(p);
    } else if (function->func.result == TYPE_EVENT_TRIGGER) {
        pl__add_variable(p, "tg_event", TYPE_TEXT);
        pl__add_variable(p, "tg_tag", TYPE_TEXT);
    }
}

static bool
names_system_column(struct pl_parser *p, const struct pl_token *at)
{
    for (; at < p->at; at++) {
        if (pl__is(at, ".") && pl__is_name(at + 1) &&
            variable_system_column_named(parse_name_of(at[1].text, p->arena)) >= 0) {
            return true;
        }
    }
    return false;
}

void
pl__add_system_columns(struct pl_parser *p, const struct pl_token *first)
{
    struct pl_program *program = p->program;
    if (p->routine->function->func.result != TYPE_TRIGGER || !names_system_column(p, first)) {
        return;
    }
    const unsigned count = program->variable_count;
    program->system_nos = arena_array(p->arena, unsigned, count *(1 + VARIABLE_SYSTEM_COUNT));
    for (const struct pl_variable *one = program->variables; one->no < count; one = one->next) {
        if (type_is_row(type_without_domain(one->declared.type))) {
            program->system_nos[one->no] = program->variable_count;
            for (unsigned i = 0; i < VARIABLE_SYSTEM_COUNT; i++) {
                pl__add_variable(p, variable_system_names[i], TYPE_VOID);
            }
        }
    }
}

/* ---- types ---- */

static struct type_field
field_of_column(struct arena *arena, const struct column_def *column)
{
    return (struct type_field){
        .name = arena_strdup(arena, column->name),
        .type = column->type,
        .typmod = column->typmod,
        .collation = column->collation != 0 ? column->collation : type_collation(column->type)};
}

/* System relations have no row type. */
static enum status
find_row_type(struct pl_parser *p, const char *const *names, unsigned count,
              struct pl_variable *out)
{
    struct sql_context *cx = p->cx;
    const struct table_def *table;
    TRY(catalog_get_table_or_former(cx, count > 1 ? names[count - 2] : NULL, names[count - 1],
                                    &table));
    out->declared.type = catalog_row_type(cx, table);
    if (out->declared.type != NULL) {
        return STATUS_OK;
    }
    if (table->kind == RELATION_SEQUENCE) {
        return pl__fail(p, SQLSTATE_WRONG_OBJECT_TYPE,
                        "relation \"%s\" does not have a composite type", table->name);
    }
    struct row_shape *shape = arena_new(p->arena, struct row_shape);
    shape->fields = arena_array(p->arena, struct type_field, table->column_count + 1);
    for (unsigned i = 0; i < table->column_count; i++) {
        if (!table->columns[i].dropped) {
            shape->fields[shape->count++] = field_of_column(p->arena, &table->columns[i]);
        }
    }
    out->declared.type = TYPE_RECORD;
    out->columns = shape;
    out->relation = table->id.v;
    return STATUS_OK;
}

static enum status
find_type_of(struct pl_parser *p, const char *const *names, unsigned count,
             struct pl_variable *out)
{
    unsigned taken = 0;
    const struct variable_name *variable = variable_find(p->names, names, count, &taken);
    const struct table_def *table;
    if (variable != NULL && taken == count) {
        const struct pl_variable *model = pl__variable(p->program, variable->no);
        out->declared = model->declared;
        out->columns = model->columns;
        out->relation = model->relation;
        return STATUS_OK;
    }
    if (count == 1) {
        return pl__fail_at(p, p->at - 3, SQLSTATE_SYNTAX_ERROR,
                           "\"%s\" is not a known variable", names[0]);
    }
    TRY(catalog_get_table_or_former(p->cx, count > 2 ? names[0] : NULL, names[count - 2],
                                    &table));
    const char *name = names[count - 1];
    TRY(catalog_follow_missing_field(p->cx, catalog_row_type(p->cx, table), &name));
    for (unsigned i = 0; i < table->column_count; i++) {
        const struct column_def *column = &table->columns[i];
        if (!column->dropped && strcmp(column->name, name) == 0) {
            out->declared = field_of_column(p->arena, column);
            return STATUS_OK;
        }
    }
    return pl__fail(p, SQLSTATE_UNDEFINED_COLUMN,
                    "column \"%s\" of relation \"%s\" does not exist", names[count - 1],
                    table->name);
}

/* The name of a system relation stands for its %ROWTYPE. */
static enum status
find_type(struct pl_parser *p, const struct ast_type_name *name, struct pl_variable *out)
{
    const enum status status =
        bind_variable_type_name(p->cx, name, &out->declared.type, &out->declared.typmod);
    if (status != STATUS_UNSUPPORTED || bind_relation_as_type(p->cx, name) == NULL) {
        return status;
    }
    diag_clear(p->cx->diag);
    return find_row_type(p, (const char *[]){name->schema, name->name}, 2, out);
}

static enum status
read_type(struct pl_parser *p, struct pl_variable *out)
{
    const struct pl_token *first = p->at,
                          *end = pl__find(first, "COLLATE NOT DEFAULT := = % , )");
    const char *names[3];
    unsigned count;
    struct ast_expr *cast;
    out->declared = (struct type_field){.typmod = -1};
    if (pl__is(end, "%")) {
        TRY(pl__names(p, names, ARRAY_SIZE(names), &count));
        TRY(pl__expect(p, "%"));
        if (pl__take(p, "ROWTYPE")) {
            return find_row_type(p, names, count, out);
        }
        TRY(pl__expect(p, "TYPE"));
        return find_type_of(p, names, count, out);
    }
    if (first == end) {
        return pl__syntax_error(p, "missing data type declaration");
    }
    p->at = end;
    const enum status status = pl__parse_expression(p, first, "CAST(NULL AS ", ")", &cast);
    if (status == STATUS_INVALID) {
        const int position = p->diag->position;
        routine__add_context(p->diag, "invalid type name \"%s\"", pl__text(p, first, end));
        p->diag->position = position;
    }
    TRY(status);
    if (cast->kind != AST_CAST) {
        return pl__fail_at(p, first, SQLSTATE_SYNTAX_ERROR, "invalid type name \"%s\"",
                           pl__text(p, first, end));
    }
    return pl__point_at(p, first, find_type(p, &cast->type, out));
}

enum status
pl__type(struct pl_parser *p, const char *name, struct pl_variable *out)
{
    TRY(read_type(p, out));
    const struct type *type = out->declared.type;
    if (type != TYPE_RECORD && (type_named(type)->category == 'P' || type == TYPE_UNKNOWN)) {
        return pl__fail(p, SQLSTATE_FEATURE_NOT_SUPPORTED, "variable \"%s\" has pseudo-type %s",
                        name, type->sql_name);
    }
    out->declared.name = name;
    return STATUS_OK;
}

/* ---- declarations ---- */

static enum status
read_alias(struct pl_parser *p, const char *name)
{
    const char *names[2];
    unsigned count, taken = 0;
    TRY(pl__expect(p, "FOR"));
    const struct pl_token *first = p->at;
    TRY(pl__names(p, names, ARRAY_SIZE(names), &count));
    const struct variable_name *found = variable_find(p->names, names, count, &taken);
    if (found == NULL || taken != count) {
        return pl__fail_at(p, first, SQLSTATE_UNDEFINED_OBJECT,
                           "variable \"%s\" does not exist", names[count - 1]);
    }
    add_name(p, name, found->no);
    return STATUS_OK;
}

static enum status
read_collation(struct pl_parser *p, struct type_field *variable)
{
    const char *names[2];
    unsigned count;
    const struct pl_token *collate = p->at - 1;
    TRY(pl__names(p, names, ARRAY_SIZE(names), &count));
    struct sql_context cx = *p->cx;
    cx.diag = p->diag;
    const struct ast_relation name = {.schema = count > 1 ? names[0] : NULL,
                                      .name = names[count - 1]};
    const enum status status =
        bind_collation_of(&cx, variable->type, &name, &variable->collation);
    if (status != STATUS_OK) { /* as in PostgreSQL, an unknown name has no position */
        return strcmp(p->diag->sqlstate, SQLSTATE_DATATYPE_MISMATCH) == 0
                   ? pl__point_at(p, collate, status)
                   : status;
    }
    return p->routine->is_checked ? catalog_require_release(p->cx, VARIABLE_COLLATION_SINCE,
                                                            "COLLATE of a variable")
                                  : STATUS_OK;
}

/* The default is read before the name is visible, so it may use an outer namesake. */
static enum status
read_variable(struct pl_parser *p, const char *name)
{
    struct pl_variable read = {.line = p->at[-1].line, .is_constant = pl__take(p, "CONSTANT")};
    TRY(pl__type(p, name, &read));
    const struct type *type = read.declared.type;
    TRY(pl__take(p, "COLLATE") ? read_collation(p, &read.declared) : STATUS_OK);
    read.not_null = pl__take(p, "NOT");
    TRY(read.not_null ? pl__expect(p, "NULL") : STATUS_OK);
    TRY(pl__take(p, "DEFAULT := =") ? pl__expression(p, ";", &read.initial) : STATUS_OK);
    if (read.not_null && read.initial == NULL) {
        return pl__fail_at(
            p, p->at - 2, SQLSTATE_NULL_VALUE_NOT_ALLOWED,
            "variable \"%s\" must have a default value, since it's declared NOT NULL", name);
    }
    struct pl_variable *variable = pl__add_variable(p, name, type);
    read.no = variable->no;
    read.is_dynamic = variable->is_dynamic;
    *variable = read;
    return STATUS_OK;
}

/* As in PostgreSQL, only CREATE FUNCTION makes this check. */
static enum status
check_shadowing(struct pl_parser *p, const char *name)
{
    struct sql_session *session = p->session;
    if (!p->routine->is_checked) {
        return STATUS_OK;
    }
    unsigned taken, errors = session_settings(session)->extra_errors;
    if (((errors | session_settings(session)->extra_warnings) & EXTRA_SHADOWED_VARIABLES) ==
            0 ||
        variable_find(p->names, &name, 1, &taken) == NULL) {
        return STATUS_OK;
    }
    pl__fail_at(p, p->at - 1, SQLSTATE_DUPLICATE_ALIAS,
                "variable \"%s\" shadows a previously defined variable", name);
    if ((errors & EXTRA_SHADOWED_VARIABLES) != 0) {
        return STATUS_INVALID;
    }
    routine__place_error(p->routine, p->diag);
    session_send_notice(session, session_sink(session), "WARNING", p->diag);
    diag_clear(p->diag);
    return STATUS_OK;
}

enum status
pl__new_name(struct pl_parser *p, const struct variable_name *outer, const char **name_out)
{
    TRY(pl__name(p, name_out));
    for (const struct variable_name *one = p->names; one != outer; one = one->outer) {
        if (strcmp(one->name, *name_out) == 0) {
            p->at--;
            return pl__syntax_error(p, "duplicate declaration");
        }
    }
    return check_shadowing(p, *name_out);
}

static enum status
read_declaration(struct pl_parser *p, const struct variable_name *outer)
{
    const char *name;
    TRY(pl__new_name(p, outer, &name));
    TRY(pl__is(p->at, "CURSOR SCROLL NO") ? pl__declare_cursor(p, name)
        : pl__take(p, "ALIAS")            ? read_alias(p, name)
                                          : read_variable(p, name));
    return pl__expect(p, ";");
}

enum status
pl__declarations(struct pl_parser *p, struct pl_block *block)
{
    const struct variable_name *outer = p->names;
    struct pl_variable **first = p->variables_end;
    unsigned count_before = p->program->variable_count;
    while (pl__take(p, "DECLARE")) {
        while (!pl__is(p->at, "BEGIN DECLARE")) {
            TRY(read_declaration(p, outer));
            TRY(pl__check_size(p));
        }
    }
    for (const struct pl_variable *one = *first; p->routine->is_checked && one != NULL;
         one = one->next) {
        TRY(added_check_type(p->cx, one->declared.type));
    }
    block->variables = *first;
    block->variable_count = p->program->variable_count - count_before;
    return STATUS_OK;
}
