/* domain.c: CREATE DOMAIN, ALTER DOMAIN. To the binder a domain is a table whose only column is
 * the value (catalog_domain()): its constraints are made as those of tables are.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/release.h"
#include "sql/bind/added.h"
#include "sql/bind/stored.h"
#include "sql/catalog/cache/mentions.h"
#include "sql/catalog/conflicts/domain_rules.h"
#include "sql/catalog/conflicts/references.h"
#include "sql/define/common.h"
#include "sql/define/define.h"
#include "sql/define/table/table.h"
#include "sql/define/type/user_type.h"
#include "sql/session/notice.h"
#include "sql/session/routine/nested.h"
#include "sql/session/routine/routine.h"
#include "sql/session/run.h"
#include "sql/session/session.h"
#include "sql/session/statements.h"
#include "sql/session/transaction.h"

#define DOMAIN_COLLATION_SINCE RELEASE_NUMBER(0, 6, 1) /* 0.6.0 would ignore it */

/* ---- rows that are there ---- */

/* Columns that have the domain, also by a domain that is made of it. Arrays are refused. */
struct domain_use {
    struct sql_session *session;
    uint32_t domain;
    const char *condition; /* a CHECK, as it is kept; NULL: NOT NULL */
};

static bool
is_made_of(const struct type *type, uint32_t domain)
{
    while (type->base != NULL && type->oid != domain) {
        type = type->base;
    }
    return type->oid == domain;
}

/* The condition reads "value": here that is the column. */
static enum status
write_query(struct sql_context *cx, const struct table_def *table, unsigned no,
            const char *condition, struct buf *text)
{
    struct sql_context exact = sql_context_of_reread_text(cx);
    const struct column_def *column = &table->columns[no];
    struct column_def value = {.name = column->name,
                               .type = type_without_domain(column->type),
                               .typmod = -1,
                               .collation = column->collation != 0 ? column->collation
                                                                   : column->type->collation};
    const struct table_def row = {
        .name = table->name, .kind = RELATION_TABLE, .column_count = 1, .columns = &value};
    buf_append_text(text, "SELECT 1 FROM ONLY ");
    ddl__append_table(table, text);
    buf_append_text(text, " WHERE (");
    if (condition != NULL) {
        TRY(stored_show(&exact, &row, condition, false, text));
    } else {
        catalog_quote_identifier(column->name, text);
        buf_append_text(text, " IS NOT NULL");
    }
    buf_append_text(text, ") IS FALSE LIMIT 1");
    return STATUS_OK;
}

static enum status
check_column(const struct domain_use *use, const struct table_def *table, unsigned no)
{
    struct sql_context *cx = session_context(use->session);
    struct buf text = BUF_EMPTY;
    enum status status = write_query(cx, table, no, use->condition, &text);
    struct nested_statement statement = {.text = arena_strndup(cx->arena, text.data, text.size),
                                         .newest = true,
                                         .acting.exempt = {table->id.v}};
    buf_deinit(&text);
    uint64_t count = 0;
    TRY(status);
    TRY(nested__run(use->session, &statement, NULL, &count));
    if (count == 0) {
        return STATUS_OK;
    }
    bool is_check = use->condition != NULL;
    status = diag_fail(
        cx->diag, STATUS_INVALID,
        is_check ? SQLSTATE_CHECK_VIOLATION : SQLSTATE_NOT_NULL_VIOLATION,
        is_check
            ? "column \"%s\" of table \"%s\" contains values that violate the new constraint"
            : "column \"%s\" of table \"%s\" contains null values",
        table->columns[no].name, table->name);
    catalog_name_table(cx->diag, table);
    return status;
}

/* Locks a table that has values of the domain. *table_io becomes its definition after the wait,
 * in which names may have changed. NULL: it has no such values, or was dropped. */
static enum status
lock_if_used(const struct domain_use *use, const struct table_def **table_io)
{
    struct sql_context *cx = session_context(use->session);
    const struct table_def *table = *table_io;
    const char *schema, *name = NULL;
    bool is_used = false;
    for (unsigned i = 0; relation_stores_rows(table) && i < table->column_count; i++) {
        const struct column_def *column = &table->columns[i];
        is_used |= !column->dropped && type_contains(column->type, use->domain);
    }
    *table_io = NULL;
    if (is_used) {
        TRY(ddl_lock(use->session, table->id, TABLE_LOCK_SHARE));
        TRY(catalog_relation_name(cx, table->id.v, &schema, &name));
    }
    return name == NULL ? STATUS_OK : catalog_table_by_id(cx, table->id, table_io);
}

static enum status
check_columns(const struct domain_use *use, const struct table_def *table)
{
    struct sql_context *cx = session_context(use->session);
    for (unsigned i = 0; i < table->column_count; i++) {
        const struct column_def *column = &table->columns[i];
        if (column->dropped) {
            continue;
        }
        if (!is_made_of(column->type, use->domain) &&
            type_contains(column->type, use->domain)) {
            const struct type *domain;
            TRY(catalog_type_by_oid(cx, use->domain, &domain));
            return diag_fail(cx->diag, STATUS_UNSUPPORTED, SQLSTATE_FEATURE_NOT_SUPPORTED,
                             "cannot alter type \"%s\" because column \"%s.%s\" uses it",
                             domain->name, table->name, column->name);
        }
        if (is_made_of(column->type, use->domain)) {
            TRY(check_column(use, table, i));
        }
    }
    return STATUS_OK;
}

static enum status
check_table(void *use, struct sql_context *cx, const struct table_def *table)
{
    UNUSED(cx);
    TRY(lock_if_used(use, &table));
    return table == NULL ? STATUS_OK : check_columns(use, table);
}

static enum status
check_rows(struct sql_session *session, const struct table_def *domain, const char *condition)
{
    struct sql_context *cx = session_context(session);
    TRY(session_refresh_latest(session, cx->diag)); /* tables may have gone */
    TRY(references_check_values(cx, domain->id.v, domain->name));
    struct domain_use use = {session, domain->id.v, condition};
    return mentions_each_holder(cx, domain->id.v, check_table, &use);
}

static enum status
check_temporary_table(void *use, struct sql_context *cx, const struct table_def *table)
{
    UNUSED(cx);
    return object_is_temporary(table->id) && relation_stores_rows(table)
               ? check_columns(use, table)
               : STATUS_OK;
}

/* domain_rule_fn */
static enum status
check_temporary_rows(void *session, uint32_t domain, const char *condition)
{
    struct domain_use use = {session, domain, condition};
    return mentions_each_holder(session_context(session), domain, check_temporary_table, &use);
}

enum status
ddl_check_arrived_rows(struct sql_session *session)
{
    struct sql_context *cx = session_context(session);
    TRY(domain_rules_each_new(cx, check_temporary_rows, session));
    return domain_rules_note(cx);
}

/* ---- constraints and defaults ---- */

/* `of`: the domain's name and the type that the default is for; NULL in ast: no default. */
static enum status
store_default(struct sql_context *cx, const struct ast_expr *ast, struct new_column *of)
{
    return ast == NULL ? STATUS_OK : ddl__store_default(cx, ast, of);
}

/* A new domain takes the default that its base domain has now, and ignores later changes. */
static enum status
copy_default(struct sql_context *cx, struct new_column *domain)
{
    if (domain->type->base != NULL) {
        const struct table_def *base;
        TRY(catalog_domain(cx, domain->type, &base));
        domain->default_sql = base->columns[0].default_sql;
    }
    return STATUS_OK;
}

static enum status
choose_collation(struct sql_context *cx, const struct ast_relation *name,
                 struct new_column *domain)
{
    uint32_t oid;
    TRY(bind_collation_of(cx, domain->type, name, &oid));
    domain->collation = oid == type_collation(domain->type) ? 0 : oid;
    return domain->collation == 0
               ? STATUS_OK
               : catalog_require_release(cx, DOMAIN_COLLATION_SINCE, "COLLATE of a domain");
}

static const struct constraint_def *
find_check(const struct table_def *domain, const char *name)
{
    for (unsigned i = 0; i < domain->constraint_count; i++) {
        if (strcmp(domain->constraints[i].name, name) == 0) {
            return &domain->constraints[i];
        }
    }
    return NULL;
}

static enum status
name_check(struct sql_session *session, const struct table_def *domain, const char *given,
           const char **name_out)
{
    struct sql_context *cx = session_context(session);
    *name_out = given;
    if (given != NULL && find_check(domain, given) != NULL) {
        return diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_DUPLICATE_OBJECT,
                         "constraint \"%s\" for domain \"%s\" already exists", given,
                         domain->name);
    }
    return given != NULL ? STATUS_OK
                         : ddl__make_constraint_name(session, domain, NULL, "check", name_out);
}

/* catalog_each_fn. A constraint that is NOT VALID holds for new rows all the same. */
static enum status
check_not_written(void *session, struct sql_context *cx, const struct table_def *table)
{
    UNUSED(cx);
    return ddl_check_not_being_changed(session, table->id.v);
}

static enum status
add_check(struct sql_session *session, const struct type *type,
          const struct ast_constraint *constraint)
{
    struct sql_context *cx = session_context(session);
    const struct table_def *domain;
    struct expr *condition;
    struct stored_expr stored;
    TRY(catalog_domain(cx, type, &domain));
    TRY(bind_check(cx, constraint->check, domain, &condition));
    TRY(stored_make(cx, condition, domain, &stored));
    struct constraint_def added = {.kind = CONSTRAINT_CHECK,
                                   .validated = !constraint->not_valid,
                                   .condition = stored.text};
    TRY(name_check(session, domain, constraint->name, &added.name));
    TRY(catalog_add_constraint(cx, domain, &added)); /* first: its functions may write rows */
    if (added.validated) {
        return check_rows(session, domain, stored.text);
    }
    return routine_is_running(session)
               ? mentions_each_holder(cx, domain->id.v, check_not_written, session)
               : STATUS_OK;
}

enum status
ddl__add_domain_checks(struct sql_session *session, uint32_t domain,
                       const struct ast_create_domain *statement)
{
    for (unsigned i = 0; i < statement->check_count; i++) {
        const struct type *type;
        TRY(catalog_type_by_oid(session_context(session), domain, &type));
        TRY(add_check(session, type, &statement->checks[i]));
    }
    return STATUS_OK;
}

/* ---- statements ---- */
enum status
statement_create_domain(struct sql_session *session, struct run *run, struct sql_sink *sink,
                        struct sql_result *result)
{
    UNUSED(sink);
    UNUSED(result);
    const struct ast_create_domain *statement = &run->compiled->ast->create_domain;
    struct sql_context *cx = session_context(session);
    struct new_column domain = {.name = statement->name.name,
                                .dimensions = statement->type.dimensions,
                                .not_null = statement->not_null};
    uint32_t schema, oid;
    TRY(ddl__schema(session, &statement->name, &schema));
    TRY(ddl__check_free_or_shell(cx, schema, statement->name.name));
    enum status status = bind_type_name(cx, &statement->type, &domain.type, &domain.typmod);
    if (status != STATUS_OK) {
        cx->diag->position = 0; /* PostgreSQL shows none here */
        return status;
    }
    if (domain.type->category == 'P' || domain.type->column_kind == 0) {
        return diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_DATATYPE_MISMATCH,
                         "\"%s\" is not a valid base type for a domain", domain.type->sql_name);
    }
    if (domain.type->depth >= TYPE_DEPTH_MAX) {
        return diag_fail(cx->diag, STATUS_LIMIT, SQLSTATE_STATEMENT_TOO_COMPLEX,
                         "types are nested more than %u levels deep", TYPE_DEPTH_MAX);
    }
    TRY(choose_collation(cx, &statement->collation, &domain));
    TRY(statement->default_expr == NULL
            ? copy_default(cx, &domain)
            : ddl__store_default(cx, statement->default_expr, &domain));
    TRY(access_require_type(cx, domain.type, RIGHT_USAGE));
    TRY(added_check_type(cx, domain.type));
    TRY(catalog_add_domain(cx, schema, &domain, &oid));
    return ddl__add_domain_checks(session, oid, statement);
}

static enum status
change_check(struct sql_session *session, const struct ast_alter_domain *statement,
             const struct table_def *domain, struct sql_sink *sink)
{
    struct sql_context *cx = session_context(session);
    const struct constraint_def *one = find_check(domain, statement->constraint);
    if (one != NULL) {
        if (statement->kind == AST_DOMAIN_DROP_CHECK) {
            return catalog_drop_constraint(cx, domain, one);
        }
        TRY(check_rows(session, domain, one->condition));
        return catalog_set_validated(cx, one);
    }
    if (statement->if_exists) {
        session_notice(session, sink, "NOTICE", SQLSTATE_SUCCESS,
                       "constraint \"%s\" of domain \"%s\" does not exist, skipping",
                       statement->constraint, domain->name);
        return STATUS_OK;
    }
    return diag_fail(cx->diag, STATUS_NOT_FOUND, SQLSTATE_UNDEFINED_OBJECT,
                     "constraint \"%s\" of domain \"%s\" does not exist", statement->constraint,
                     domain->name);
}

static enum status
rename_check(struct sql_session *session, const struct ast_alter_domain *statement,
             const struct table_def *domain)
{
    struct sql_context *cx = session_context(session);
    const struct constraint_def *check = find_check(domain, statement->constraint);
    if (check == NULL) {
        return diag_fail(cx->diag, STATUS_NOT_FOUND, SQLSTATE_UNDEFINED_OBJECT,
                         "constraint \"%s\" for domain %s does not exist",
                         statement->constraint, domain->name);
    }
    if (find_check(domain, statement->new_name) != NULL) {
        return diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_DUPLICATE_OBJECT,
                         "constraint \"%s\" for domain %s already exists", statement->new_name,
                         domain->name);
    }
    return catalog_rename_domain_check(cx, check, statement->new_name);
}

/* A statement that checks rows keeps writers out at the domain: see catalog_domains_of(). */
static enum table_lock_mode
lock_mode_of(const struct ast_alter_domain *statement)
{
    bool checks_rows = statement->kind == AST_DOMAIN_SET_NOT_NULL ||
                       statement->kind == AST_DOMAIN_VALIDATE ||
                       (statement->kind == AST_DOMAIN_ADD_CHECK && !statement->check.not_valid);
    return checks_rows ? TABLE_LOCK_EXCLUSIVE : TABLE_LOCK_SHARE_UPDATE_EXCLUSIVE;
}

enum status
statement_alter_domain(struct sql_session *session, struct run *run, struct sql_sink *sink,
                       struct sql_result *result)
{
    UNUSED(result);
    const struct ast_alter_domain *statement = &run->compiled->ast->alter_domain;
    struct sql_context *cx = session_context(session);
    const struct type *type;
    const struct table_def *domain;
    TRY(ddl__lock_type(session, &statement->name, lock_mode_of(statement), &type));
    TRY(ddl_find_type(cx, &statement->name, &type));
    if (type->base == NULL) {
        return diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_WRONG_OBJECT_TYPE,
                         "%s is not a domain", type->sql_name);
    }
    TRY(catalog_domain(cx, type, &domain));
    bool not_null = statement->kind == AST_DOMAIN_SET_NOT_NULL;
    struct new_column changed = {
        .name = domain->name, .type = type->base, .typmod = type->base_typmod};
    switch (statement->kind) {
    case AST_DOMAIN_DEFAULT:
        TRY(store_default(cx, statement->default_expr, &changed));
        return catalog_set_domain_default(cx, type, changed.default_sql);
    case AST_DOMAIN_SET_NOT_NULL:
    case AST_DOMAIN_DROP_NOT_NULL:
        if (not_null && !domain->columns[0].not_null) {
            TRY(check_rows(session, domain, NULL));
        }
        return catalog_set_domain_not_null(cx, type->oid, not_null);
    case AST_DOMAIN_ADD_CHECK:
        return add_check(session, type, &statement->check);
    case AST_DOMAIN_DROP_CHECK:
    case AST_DOMAIN_VALIDATE:
        return change_check(session, statement, domain, sink);
    case AST_DOMAIN_RENAME_CHECK:
        return rename_check(session, statement, domain);
    }
    return STATUS_OK;
}
