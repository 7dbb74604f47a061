/* grant.c: GRANT and REVOKE of privileges. As in PostgreSQL, objects are not locked: the second
 * of two concurrent changes of one ACL waits for its row, and then begins anew. Only a change
 * of columns or of the row type locks the relation, and does so before it writes any row.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/catalog/cache/mentions.h"
#include "sql/catalog/conflicts/outdated.h"
#include "sql/catalog/objects/functions.h"
#include "sql/catalog/rows/temporary.h"
#include "sql/catalog/views/system_attributes.h"
#include "sql/define/routine/function.h"
#include "sql/roles/roles_internal.h"

struct warning {
    const char *sqlstate, *message;
};

struct granting {
    const struct ast_grant *ast;
    struct acl_change change;
    uint32_t schema; /* ALL .. IN SCHEMA */
    struct buf
        *warnings; /* of struct warning: they wait, because the statement may begin anew */
};

static void
warn(const struct granting *g, const char *sqlstate, const char *message)
{
    const struct warning warning = {sqlstate, message};
    buf_append(g->warnings, &warning, sizeof(warning));
}

static enum status
check_valid(struct sql_context *cx, uint32_t privileges, uint32_t valid, const char *noun)
{
    uint32_t wrong = privileges & ~valid;
    return wrong == 0
               ? STATUS_OK
               : diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_INVALID_GRANT_OPERATION,
                           "invalid privilege type %s for %s",
                           wrong == RIGHT_TEMPORARY ? "TEMP" : privilege_name(wrong), noun);
}

/* Adds the privilege to the set. */
static enum status
read_privilege(struct sql_context *cx, const char *name, uint32_t *privileges_io)
{
    uint32_t privilege =
        name == NULL ? acl_valid_privileges(ACL_COLUMN) : privilege_by_name(name);
    *privileges_io |= privilege;
    return name == NULL || privilege != 0 || strcmp(name, "rule") == 0
               ? STATUS_OK
               : diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_SYNTAX_ERROR,
                           "unrecognized privilege type \"%s\"", name);
}

enum status
roles__read_change(struct sql_context *cx, const struct ast_grant *ast, uint32_t valid,
                   struct acl_change *change_out)
{
    const uint32_t all = ast->revokes ? valid : valid & ~RIGHT_MAINTAIN;
    *change_out = (struct acl_change){.privileges = ast->privilege_count == 0 ? all : 0,
                                      .revokes = ast->revokes,
                                      .grant_option = ast->grant_option,
                                      .cascade = ast->cascade};
    TRY(roles__find_all(cx, &ast->grantees, true, &change_out->grantees));
    for (unsigned i = 0; i < ast->privilege_count; i++) {
        if (ast->privileges[i].columns->count == 0) {
            TRY(read_privilege(cx, ast->privileges[i].name, &change_out->privileges));
        } else if (ast->kind != ACL_RELATION) {
            return diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_INVALID_GRANT_OPERATION,
                             "column privileges are only valid for relations");
        }
    }
    return check_valid(cx, change_out->privileges, valid,
                       ast->kind == ACL_RELATION   ? "relation"
                       : ast->of_domains           ? "domain"
                       : ast->kind == ACL_FUNCTION ? routine_kind_name(ast->routine_kind)
                                                   : acl_class_of(ast->kind)->noun);
}

/* A role that has no privilege at all on the object gets an error, and others a warning. */
static enum status
report_shortfall(struct sql_context *cx, const struct granting *g,
                 const struct acl_change *change, struct object_ref ref, const char *column)
{
    uint32_t rights, valid = acl_valid_privileges((int)ref.kind);
    const char *bare;
    TRY(access_rights(cx, sql_role(cx), ref, &rights));
    TRY(securable_name(cx, ref, &bare));
    const char *name =
        column == NULL
            ? arena_printf(cx->arena, "\"%s\"", bare)
            : arena_printf(cx->arena, "column \"%s\" of relation \"%s\"", column, bare);
    if ((rights & (valid | GRANT_OPTIONS(valid))) == 0) {
        return column != NULL ? access_deny(cx, "permission denied for %s", name)
               : ref.kind == ACL_RELATION /* also of a view */
                   ? access_deny(cx, "permission denied for table %s", bare)
                   : access_refuse(cx, ref, valid);
    }
    warn(g, change->revokes ? SQLSTATE_PRIVILEGE_NOT_REVOKED : SQLSTATE_PRIVILEGE_NOT_GRANTED,
         arena_printf(cx->arena, "%s privileges %s for %s",
                      change->privileges == 0 ? "no" : "not all",
                      change->revokes ? "could be revoked" : "were granted", name));
    return STATUS_OK;
}

/* The order is that of REASSIGN OWNED and ALTER TABLE: the relation, then catalog rows. What
 * they have changed during the wait, such as the owner, makes the statement begin anew. */
static enum status
hold_relation(struct sql_context *cx, uint32_t id)
{
    TRY(table_lock(cx->txn, (struct object_id){id}, TABLE_LOCK_ACCESS_SHARE, LOCK_WAIT,
                   cx->diag));
    return catalog_refuse_changed(cx, id, catalog_seen_csn(cx));
}

static enum status
grant_on(struct sql_context *cx, const struct granting *g, struct object_ref ref,
         uint32_t privileges, const char *column)
{
    struct securable object;
    struct acl_change change = g->change;
    change.privileges = privileges;
    TRY(txn_check(cx->txn, cx->diag));
    TRY(securable_load(cx, ref, &object));
    TRY(ref.kind == ACL_TYPE && object.relation_kind != 0 ? hold_relation(cx, ref.id)
                                                          : STATUS_OK);
    TRY(roles__choose_grantor(cx, &object, &change));
    bool is_all = column != NULL ? privileges == acl_valid_privileges(ACL_COLUMN)
                                 : g->ast->privilege_count == 0;
    if (change.privileges == 0 || (change.privileges != privileges && !is_all)) {
        TRY(report_shortfall(cx, g, &change, object.ref, column));
    }
    TRY(roles__change_acl(cx, &change, &object));
    return change.privileges == 0 ? STATUS_OK : securable_store(cx, &object);
}

/* Revoking a privilege on a relation revokes it on the columns, too. */
static uint32_t
implied_privileges(const struct granting *g, const struct column_def *column)
{
    return g->change.revokes && column->has_acl
               ? g->change.privileges & acl_valid_privileges(ACL_COLUMN)
               : 0;
}

static bool
changes_columns(const struct granting *g, const struct table_def *table)
{
    bool changes = false;
    for (unsigned i = 0; i < g->ast->privilege_count; i++) {
        changes |= g->ast->privileges[i].columns->count > 0;
    }
    for (unsigned i = 0; i < table->column_count; i++) {
        changes |= implied_privileges(g, &table->columns[i]) != 0;
    }
    return changes;
}

static enum status
grant_on_columns(struct sql_context *cx, const struct granting *g,
                 const struct table_def *table)
{
    uint32_t *wanted = arena_array(cx->arena, uint32_t, table->column_count + 1),
             valid = acl_valid_privileges(ACL_COLUMN);
    for (unsigned i = 0; i < g->ast->privilege_count; i++) {
        const struct ast_privilege *one = &g->ast->privileges[i];
        for (unsigned k = 0; k < one->columns->count; k++) {
            unsigned no;
            TRY(system_attribute_refuse(table, one->columns->items[k].name,
                                        "change the privileges of", cx->diag));
            TRY(ddl_find_column(cx->session, table->id, one->columns->items[k].name, &table,
                                &no));
            TRY(read_privilege(cx, one->name, &wanted[no]));
            TRY(check_valid(cx, wanted[no], valid, "column"));
            if (table->id.v < CATALOG_OBJECT_ID_END || table->kind == RELATION_SEQUENCE) {
                return diag_fail(cx->diag, STATUS_UNSUPPORTED, SQLSTATE_FEATURE_NOT_SUPPORTED,
                                 "a privilege on a column of a sequence or system relation is "
                                 "not supported");
            }
        }
    }
    for (unsigned i = 0; i < table->column_count; i++) {
        wanted[i] |= implied_privileges(g, &table->columns[i]);
        if (wanted[i] != 0) {
            TRY(grant_on(cx, g, (struct object_ref){ACL_COLUMN, table->id.v, i + 1}, wanted[i],
                         table->columns[i].name));
        }
    }
    return STATUS_OK;
}

static enum status
grant_on_relation(struct sql_context *cx, const struct granting *g,
                  const struct table_def *table)
{
    const struct object_ref ref = {
        table->kind == RELATION_SEQUENCE ? ACL_SEQUENCE : ACL_RELATION, table->id.v, 0};
    uint32_t privileges = g->change.privileges & acl_valid_privileges((int)ref.kind);
    TRY(relation_refuse_composite(table, cx->diag));
    if (g->ast->kind == ACL_SEQUENCE && ref.kind != ACL_SEQUENCE) {
        return diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_WRONG_OBJECT_TYPE,
                         "\"%s\" is not a sequence", table->name);
    }
    if (privileges != g->change.privileges && g->ast->privilege_count > 0) {
        TRY(ref.kind == ACL_SEQUENCE
                ? STATUS_OK
                : check_valid(cx, g->change.privileges, privileges, "table"));
        warn(g, SQLSTATE_INVALID_GRANT_OPERATION,
             arena_printf(cx->arena,
                          "sequence \"%s\" only supports USAGE, SELECT, and UPDATE privileges",
                          table->name));
    }
    TRY(changes_columns(g, table) ? hold_relation(cx, ref.id) : STATUS_OK);
    TRY(privileges == 0 ? STATUS_OK : grant_on(cx, g, ref, privileges, NULL));
    return grant_on_columns(cx, g, table);
}

static enum status
find_type(struct sql_context *cx, const struct ast_relation *name, bool is_domain,
          uint32_t *id_out)
{
    const struct type *type;
    TRY(catalog_find_defining_type(cx, name->schema, name->name, &type));
    if (type == NULL) {
        return ddl_find_type(cx, name, &type); /* for its error */
    }
    if (type_named(type) != type) {
        diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_INVALID_GRANT_OPERATION,
                  "cannot set privileges of array types");
        diag_hint(cx->diag, "Set the privileges of the element type instead.");
        return STATUS_INVALID;
    }
    if (is_domain && type->base == NULL) {
        return diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_WRONG_OBJECT_TYPE,
                         "\"%s\" is not a domain", type->name);
    }
    TRY(securable_separate_type(cx, type, id_out));
    return *id_out >= CATALOG_OBJECT_ID_END
               ? STATUS_OK
               : diag_fail(cx->diag, STATUS_UNSUPPORTED, SQLSTATE_FEATURE_NOT_SUPPORTED,
                           "GRANT or REVOKE on a built-in type is not supported");
}

static enum status
grant_on_named(struct sql_context *cx, const struct granting *g,
               const struct ast_signature *object)
{
    struct object_ref ref = {.kind = (enum acl_kind)g->ast->kind};
    const struct ast_relation *name = &object->name;
    if (ref.kind == ACL_RELATION || ref.kind == ACL_SEQUENCE) {
        const struct table_def *table;
        TRY(catalog_get_table(cx, name->schema, name->name, &table));
        return grant_on_relation(cx, g, table);
    }
    TRY(ref.kind == ACL_TYPE ? find_type(cx, name, g->ast->of_domains, &ref.id)
        : ref.kind == ACL_FUNCTION
            ? ddl__find_any_function(cx, object, "GRANT or REVOKE", &ref.id)
            : securable_find(cx, ref.kind, name->name, &ref.id));
    if (ref.kind == ACL_LANGUAGE && !language_is_trusted(ref.id)) {
        return diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_WRONG_OBJECT_TYPE,
                         "language \"%s\" is not trusted", name->name);
    }
    if (ref.kind == ACL_SCHEMA && schema_is_temporary(ref.id)) {
        return diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_INVALID_SCHEMA_NAME,
                         "schema \"%s\" does not exist", name->name);
    }
    return grant_on(cx, g, ref, g->change.privileges, NULL);
}

/* catalog_each_fn */
static enum status
grant_on_member(void *arg, struct sql_context *cx, const struct table_def *table)
{
    const struct granting *g = arg;
    bool is_meant = table->schema == g->schema && table->kind != RELATION_COMPOSITE &&
                    (table->kind == RELATION_SEQUENCE) == (g->ast->kind == ACL_SEQUENCE);
    return is_meant ? grant_on_relation(cx, g, table) : STATUS_OK;
}

static enum status
grant_in_schema(struct sql_context *cx, struct granting *g, const char *schema)
{
    struct user_function *one;
    TRY(securable_find(cx, ACL_SCHEMA, schema, &g->schema));
    TRY(access_require(cx, ACL_SCHEMA, g->schema, RIGHT_USAGE));
    if (g->schema == SCHEMA_PG_CATALOG || g->schema == SCHEMA_INFORMATION) {
        TRY(g->ast->kind != ACL_FUNCTION
                ? catalog_each_builtin(cx, grant_on_member, g)
                : diag_fail(cx->diag, STATUS_UNSUPPORTED, SQLSTATE_FEATURE_NOT_SUPPORTED,
                            "GRANT or REVOKE on all routines of a system schema is not "
                            "supported"));
    }
    if (g->ast->kind != ACL_FUNCTION) {
        return mentions_each_table(cx, (struct sought){.ids = {g->schema}}, grant_on_member, g);
    }
    TRY(catalog_find_functions(cx, &(struct function_search){0}, &one));
    for (; one != NULL; one = one->next) {
        if (one->schema == g->schema && routine_is_called(one, g->ast->routine_kind)) {
            TRY(grant_on(cx, g, (struct object_ref){ACL_FUNCTION, one->func.oid, 0},
                         g->change.privileges, NULL));
        }
    }
    return STATUS_OK;
}

static enum status
grant_on_all(struct sql_context *cx, struct granting *g)
{
    const struct ast_grant *ast = g->ast;
    for (unsigned i = 0; i < ast->object_count; i++) {
        TRY(grant_on_named(cx, g, &ast->objects[i]));
    }
    for (unsigned i = 0; ast->schemas != NULL && i < ast->schemas->count; i++) {
        TRY(grant_in_schema(cx, g, ast->schemas->items[i].name));
    }
    return STATUS_OK;
}

enum status
statement_grant(struct sql_session *session, struct run *run, struct sql_sink *sink,
                struct sql_result *result)
{
    UNUSED(sink);
    UNUSED(result);
    const struct ast_grant *ast = &run->compiled->ast->grant;
    struct sql_context *cx = session_context(session);
    struct buf warnings = BUF_EMPTY;
    struct granting g = {.ast = ast, .warnings = &warnings};
    struct role grantor;
    TRY(catalog_named_role(cx, ast->grantor, &grantor));
    if (grantor.id != sql_role(cx)) {
        return diag_fail(cx->diag, STATUS_UNSUPPORTED, SQLSTATE_FEATURE_NOT_SUPPORTED,
                         "grantor must be current user");
    }
    /* ON TABLE may name sequences. */
    TRY(roles__read_change(cx, ast,
                           acl_valid_privileges(ast->kind) |
                               (ast->kind == ACL_RELATION ? RIGHT_USAGE : 0),
                           &g.change));
    const enum status status = grant_on_all(cx, &g);
    for (size_t at = 0; !cx->diag->is_stale && at < warnings.size;
         at += sizeof(struct warning)) {
        struct warning warning;
        memcpy(&warning, warnings.data + at, sizeof(warning));
        session_notice(session, session_sink(session), "WARNING", warning.sqlstate, "%s",
                       warning.message);
    }
    buf_deinit(&warnings);
    return status;
}
