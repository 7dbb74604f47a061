/* pg_query_domain.c: CREATE DOMAIN, ALTER DOMAIN. SPDX-License-Identifier: Apache-2.0 */
#include "sql/parse/pg_query_adapter.h"

static enum status
refuse(struct reader *reader, const char *message)
{
    return diag_fail(reader->diag, STATUS_INVALID, SQLSTATE_SYNTAX_ERROR, "%s", message);
}

static enum status
read_constraint(struct reader *reader, const PgQuery__Constraint *node,
                struct ast_create_domain *create, bool *null_given)
{
    switch (node->contype) {
    case PG_QUERY__CONSTR_TYPE__CONSTR_NULL:
    case PG_QUERY__CONSTR_TYPE__CONSTR_NOTNULL:
        *null_given |= node->contype == PG_QUERY__CONSTR_TYPE__CONSTR_NULL;
        create->not_null |= node->contype == PG_QUERY__CONSTR_TYPE__CONSTR_NOTNULL;
        return *null_given && create->not_null
                   ? refuse(reader, "conflicting NULL/NOT NULL constraints")
                   : STATUS_OK;
    case PG_QUERY__CONSTR_TYPE__CONSTR_DEFAULT:
        return create->default_expr != NULL
                   ? refuse(reader, "multiple default expressions")
                   : parse__expr(reader, node->raw_expr, &create->default_expr);
    case PG_QUERY__CONSTR_TYPE__CONSTR_CHECK:
        return parse__constraint(reader, node, &create->checks[create->check_count++]);
    case PG_QUERY__CONSTR_TYPE__CONSTR_PRIMARY:
        return refuse(reader, "primary key constraints not possible for domains");
    case PG_QUERY__CONSTR_TYPE__CONSTR_UNIQUE:
        return refuse(reader, "unique constraints not possible for domains");
    case PG_QUERY__CONSTR_TYPE__CONSTR_FOREIGN:
        return refuse(reader, "foreign key constraints not possible for domains");
    default:
        return diag_fail(reader->diag, STATUS_UNSUPPORTED, SQLSTATE_FEATURE_NOT_SUPPORTED,
                         "specifying constraint deferrability not supported for domains");
    }
}

enum status
parse__create_domain(struct reader *reader, const PgQuery__CreateDomainStmt *node,
                     struct ast_create_domain *create)
{
    bool null_given = false;
    parse__last_names(reader, node->n_domainname, node->domainname, &create->name);
    TRY(parse__type(reader, node->type_name, &create->type));
    if (node->coll_clause != NULL) {
        parse__last_names(reader, node->coll_clause->n_collname, node->coll_clause->collname,
                          &create->collation);
    }
    create->checks = arena_array(reader->arena, struct ast_constraint, node->n_constraints + 1);
    for (size_t i = 0; i < node->n_constraints; i++) {
        TRY(read_constraint(reader, node->constraints[i]->constraint, create, &null_given));
    }
    return STATUS_OK;
}

enum status
parse__alter_domain(struct reader *reader, const PgQuery__AlterDomainStmt *node,
                    struct ast_alter_domain *alter)
{
    parse__last_names(reader, node->n_type_name, node->type_name, &alter->name);
    alter->kind = (enum ast_alter_domain_kind)node->subtype[0];
    alter->constraint = parse__text(reader, node->name);
    alter->if_exists = node->missing_ok != 0;
    if (alter->kind == AST_DOMAIN_ADD_CHECK) {
        struct ast_create_domain added = {.checks = &alter->check};
        bool null_given = false;
        return read_constraint(reader, node->def->constraint, &added, &null_given);
    }
    return alter->kind == AST_DOMAIN_DEFAULT && node->def != NULL
               ? parse__expr(reader, node->def, &alter->default_expr)
               : STATUS_OK;
}
