/* pg_query_column.c: columns and constraints of tables. SPDX-License-Identifier: Apache-2.0 */
#include "sql/parse/own_forms.h"
#include "sql/parse/pg_query_adapter.h"

#include <stdio.h>

/* ---- constraints ---- */
static enum status
refuse_constraint(struct reader *reader, const PgQuery__Constraint *node)
{
    switch (node->contype) {
    case PG_QUERY__CONSTR_TYPE__CONSTR_EXCLUSION:
        return parse__unsupported(reader, "an EXCLUDE constraint", node->location);
    default:
        return parse__unsupported(reader, "a generated column", node->location);
    }
}

static enum status
read_key(struct reader *reader, const PgQuery__Constraint *node,
         struct ast_constraint *constraint)
{
    bool is_primary = node->contype == PG_QUERY__CONSTR_TYPE__CONSTR_PRIMARY;
    constraint->nulls_not_distinct = node->nulls_not_distinct;
    constraint->kind = is_primary ? AST_CONSTRAINT_PRIMARY : AST_CONSTRAINT_UNIQUE;
    constraint->columns = parse__names(reader, node->n_keys, node->keys);
    constraint->include = parse__names(reader, node->n_including, node->including);
    constraint->using_index = parse__text(reader, node->indexname);
    constraint->tablespace = parse__text(reader, node->indexspace);
    return parse__options(reader, node->n_options, node->options, &constraint->options);
}

static enum status
read_foreign_key(struct reader *reader, const PgQuery__Constraint *node,
                 struct ast_constraint *constraint)
{
    constraint->kind = AST_CONSTRAINT_FOREIGN;
    constraint->columns = parse__names(reader, node->n_fk_attrs, node->fk_attrs);
    constraint->references.columns = parse__names(reader, node->n_pk_attrs, node->pk_attrs);
    constraint->references.match = node->fk_matchtype[0];
    constraint->references.on_update = node->fk_upd_action[0];
    constraint->references.on_delete = node->fk_del_action[0];
    constraint->references.set_columns =
        parse__names(reader, node->n_fk_del_set_cols, node->fk_del_set_cols);
    return parse__relation(reader, node->pktable, &constraint->references.table);
}

enum status
parse__constraint(struct reader *reader, const PgQuery__Constraint *node,
                  struct ast_constraint *constraint_out)
{
    *constraint_out = (struct ast_constraint){
        .name = parse__text(reader, node->conname),
        .position = parse__position(reader, node->location),
        .no_inherit = node->is_no_inherit,
        .not_valid = node->skip_validation,
        .deferrable = node->deferrable,
        .deferred = node->initdeferred,
    };
    switch (node->contype) {
    case PG_QUERY__CONSTR_TYPE__CONSTR_PRIMARY:
    case PG_QUERY__CONSTR_TYPE__CONSTR_UNIQUE:
        return read_key(reader, node, constraint_out);
    case PG_QUERY__CONSTR_TYPE__CONSTR_CHECK:
        constraint_out->kind = AST_CONSTRAINT_CHECK;
        TRY(parse__expr(reader, node->raw_expr, &constraint_out->check));
        parse__finish_not_null(reader, node->location, constraint_out);
        return STATUS_OK;
    case PG_QUERY__CONSTR_TYPE__CONSTR_FOREIGN:
        return read_foreign_key(reader, node, constraint_out);
    default:
        return refuse_constraint(reader, node);
    }
}

/* ---- columns ---- */
static const struct serial_name {
    const char *name, *type;
    unsigned bytes;
} serial_names[] = {
    {"smallserial", "int2", 2}, {"serial2", "int2", 2},   {"serial", "int4", 4},
    {"serial4", "int4", 4},     {"bigserial", "int8", 8}, {"serial8", "int8", 8},
};

static void
find_serial(struct ast_column_def *column)
{
    if (column->type.schema != NULL || column->type.is_array) {
        return;
    }
    for (size_t i = 0; i < ARRAY_SIZE(serial_names); i++) {
        if (strcmp(column->type.name, serial_names[i].name) == 0) {
            column->serial_bytes = serial_names[i].bytes;
            column->type.schema = "pg_catalog";
            column->type.name = serial_names[i].type;
            column->not_null = true;
        }
    }
}

static enum status
conflicting_null(struct column_reader *cr, int location)
{
    enum status status =
        diag_fail(cr->reader->diag, STATUS_INVALID, SQLSTATE_SYNTAX_ERROR,
                  "conflicting NULL/NOT NULL declarations for column \"%s\" of table \"%s\"",
                  cr->column->name, cr->table_name);
    diag_position(cr->reader->diag, parse__position(cr->reader, location));
    return status;
}

static enum status
default_and_identity(struct column_reader *cr, int location)
{
    enum status status =
        diag_fail(cr->reader->diag, STATUS_INVALID, SQLSTATE_SYNTAX_ERROR,
                  "both default and identity specified for column \"%s\" of table \"%s\"",
                  cr->column->name, cr->table_name);
    diag_position(cr->reader->diag, parse__position(cr->reader, location));
    return status;
}

static enum status
read_column_default(struct column_reader *cr, const PgQuery__Constraint *node)
{
    if (cr->column->default_expr != NULL) {
        enum status status =
            diag_fail(cr->reader->diag, STATUS_INVALID, SQLSTATE_SYNTAX_ERROR,
                      "multiple default values specified for column \"%s\" of table \"%s\"",
                      cr->column->name, cr->table_name);
        diag_position(cr->reader->diag, parse__position(cr->reader, node->location));
        return status;
    }
    return cr->column->identity != 0
               ? default_and_identity(cr, node->location)
               : parse__expr(cr->reader, node->raw_expr, &cr->column->default_expr);
}

static enum status
read_identity(struct column_reader *cr, const PgQuery__Constraint *node)
{
    struct ast_column_def *column = cr->column;
    if (column->identity != 0) {
        enum status status =
            diag_fail(cr->reader->diag, STATUS_INVALID, SQLSTATE_SYNTAX_ERROR,
                      "multiple identity specifications for column \"%s\" of table \"%s\"",
                      column->name, cr->table_name);
        diag_position(cr->reader->diag, parse__position(cr->reader, node->location));
        return status;
    }
    if (column->null_given) {
        return conflicting_null(cr, node->location);
    }
    if (column->default_expr != NULL) {
        return default_and_identity(cr, node->location);
    }
    column->identity = node->generated_when[0];
    column->not_null = true;
    if (node->n_options == 0) {
        return STATUS_OK;
    }
    struct ast_create_sequence *options =
        arena_new(cr->reader->arena, struct ast_create_sequence);
    column->identity_options = options;
    return parse__sequence_options(cr->reader, node->n_options, node->options, options);
}

/* "misplaced DEFERRABLE clause" */
static enum status
misplaced(struct column_reader *cr, const PgQuery__Constraint *node, const char *before,
          const char *clause, const char *after)
{
    enum status status = diag_fail(cr->reader->diag, STATUS_INVALID, SQLSTATE_SYNTAX_ERROR,
                                   "%s%s%s", before, clause, after);
    diag_position(cr->reader->diag, parse__position(cr->reader, node->location));
    return status;
}

/* DEFERRABLE and its like are items of their own, about the constraint before them. */
static enum status
read_attribute(struct column_reader *cr, const PgQuery__Constraint *node)
{
    struct ast_constraint *last = cr->last;
    bool is_timing = node->contype == PG_QUERY__CONSTR_TYPE__CONSTR_ATTR_DEFERRED ||
                     node->contype == PG_QUERY__CONSTR_TYPE__CONSTR_ATTR_IMMEDIATE;
    static const char *const clauses[] = {
        [PG_QUERY__CONSTR_TYPE__CONSTR_ATTR_DEFERRABLE] = "DEFERRABLE",
        [PG_QUERY__CONSTR_TYPE__CONSTR_ATTR_NOT_DEFERRABLE] = "NOT DEFERRABLE",
        [PG_QUERY__CONSTR_TYPE__CONSTR_ATTR_DEFERRED] = "INITIALLY DEFERRED",
        [PG_QUERY__CONSTR_TYPE__CONSTR_ATTR_IMMEDIATE] = "INITIALLY IMMEDIATE",
    };
    if (last == NULL || last->kind == AST_CONSTRAINT_CHECK) {
        return misplaced(cr, node, "misplaced ", clauses[node->contype], " clause");
    }
    bool *seen = is_timing ? &cr->saw_timing : &cr->saw_deferrable;
    if (*seen) {
        return misplaced(cr, node, "multiple ",
                         is_timing ? "INITIALLY IMMEDIATE/DEFERRED"
                                   : "DEFERRABLE/NOT DEFERRABLE",
                         " clauses not allowed");
    }
    *seen = true;
    if (is_timing) {
        last->deferred = node->contype == PG_QUERY__CONSTR_TYPE__CONSTR_ATTR_DEFERRED;
        last->deferrable |= last->deferred && !cr->saw_deferrable;
    } else {
        last->deferrable = node->contype == PG_QUERY__CONSTR_TYPE__CONSTR_ATTR_DEFERRABLE;
    }
    if (last->deferred && !last->deferrable) {
        return misplaced(cr, node, "constraint declared ", "INITIALLY DEFERRED",
                         " must be DEFERRABLE");
    }
    return STATUS_OK;
}

/* A column has one of DEFAULT, IDENTITY and GENERATED. */
static enum status
read_generated(struct column_reader *cr, const PgQuery__Constraint *node)
{
    struct ast_column_def *column = cr->column;
    struct diag *diag = cr->reader->diag;
    const char *other = column->default_expr != NULL ? "both default"
                        : column->identity != 0      ? "both identity"
                        : column->generated != NULL  ? "multiple"
                                                     : NULL;
    if (other != NULL) {
        diag_fail(diag, STATUS_INVALID, SQLSTATE_SYNTAX_ERROR,
                  column->generated != NULL
                      ? "%s generation clauses specified for column "
                        "\"%s\" of table \"%s\""
                      : "%s and generation expression specified for column "
                        "\"%s\" of table \"%s\"",
                  other, column->name, cr->table_name);
        diag_position(diag, parse__position(cr->reader, node->location));
        return STATUS_INVALID;
    }
    return parse__expr(cr->reader, node->raw_expr, &column->generated);
}

static enum status
read_column_constraint(struct column_reader *cr, const PgQuery__Constraint *node)
{
    struct ast_column_def *column = cr->column;
    switch (node->contype) {
    case PG_QUERY__CONSTR_TYPE__CONSTR_NULL:
        cr->last = NULL;
        column->null_given = true;
        return column->not_null ? conflicting_null(cr, node->location) : STATUS_OK;
    case PG_QUERY__CONSTR_TYPE__CONSTR_NOTNULL:
        cr->last = NULL;
        if (parse__local_not_null(cr->reader, node, column->name,
                                  &cr->constraints[*cr->constraint_count])) {
            (*cr->constraint_count)++;
        } else {
            column->not_null = true;
        }
        return column->null_given ? conflicting_null(cr, node->location) : STATUS_OK;
    case PG_QUERY__CONSTR_TYPE__CONSTR_DEFAULT:
        cr->last = NULL;
        return read_column_default(cr, node);
    case PG_QUERY__CONSTR_TYPE__CONSTR_IDENTITY:
        cr->last = NULL;
        return read_identity(cr, node);
    case PG_QUERY__CONSTR_TYPE__CONSTR_GENERATED:
        cr->last = NULL;
        return read_generated(cr, node);
    case PG_QUERY__CONSTR_TYPE__CONSTR_ATTR_DEFERRABLE:
    case PG_QUERY__CONSTR_TYPE__CONSTR_ATTR_NOT_DEFERRABLE:
    case PG_QUERY__CONSTR_TYPE__CONSTR_ATTR_DEFERRED:
    case PG_QUERY__CONSTR_TYPE__CONSTR_ATTR_IMMEDIATE:
        return read_attribute(cr, node);
    default:
        break;
    }
    struct ast_constraint *constraint = &cr->constraints[*cr->constraint_count];
    TRY(parse__constraint(cr->reader, node, constraint));
    constraint->columns.count = 1;
    constraint->columns.items = arena_new(cr->reader->arena, struct ast_name);
    constraint->columns.items[0] =
        (struct ast_name){.name = column->name, .position = column->position};
    (*cr->constraint_count)++;
    cr->last = constraint;
    cr->saw_deferrable = cr->saw_timing = false;
    return STATUS_OK;
}

enum status
parse__column_def(struct column_reader *cr, const PgQuery__ColumnDef *node)
{
    struct ast_column_def *column = cr->column;
    struct reader *reader = cr->reader;
    column->name = parse__text(reader, node->colname);
    column->position = parse__position(reader, node->location);
    if (node->type_name != NULL) { /* a partition's columns have their parent's types */
        TRY(parse__type(reader, node->type_name, &column->type));
        find_serial(column);
    }
    column->compression = parse__text(reader, node->compression);
    if (node->coll_clause != NULL) {
        parse__last_names(reader, node->coll_clause->n_collname, node->coll_clause->collname,
                          &column->collation);
    }
    TRY(parse__foreign_options(reader, node->n_fdwoptions, node->fdwoptions,
                               &column->foreign_options));
    for (size_t i = 0; i < node->n_constraints; i++) {
        TRY(read_column_constraint(cr, node->constraints[i]->constraint));
    }
    if (column->serial_bytes != 0 && column->default_expr != NULL) {
        return diag_fail(reader->diag, STATUS_INVALID, SQLSTATE_SYNTAX_ERROR,
                         "multiple default values specified for column \"%s\" of table \"%s\"",
                         column->name, cr->table_name);
    }
    if (column->identity != 0 && column->serial_bytes != 0) {
        return default_and_identity(cr, -1);
    }
    return STATUS_OK;
}
