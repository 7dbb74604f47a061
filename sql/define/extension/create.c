/* create.c: CREATE EXTENSION. Its members are ordinary rows of the catalog (ADR 0094).
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/catalog/cache/search_path.h"
#include "sql/catalog/objects/extension.h"
#include "sql/catalog/rows/change.h"
#include "sql/catalog/rows/temporary.h"
#include "sql/define/common.h"
#include "sql/define/foreign.h"
#include "sql/define/named_object.h"
#include "sql/define/routine/function.h"
#include "sql/define/type/user_type.h"
#include "sql/extensions/extension.h"
#include "sql/func/base_type.h"
#include "sql/func/builtin_proc.h"
#include "sql/parse/parse.h"
#include "sql/session/statements.h"
#include "sql/types/byte_text.h"

static enum status
refuse_name(struct sql_context *cx, const char *name)
{
    diag_fail(cx->diag, STATUS_UNSUPPORTED, SQLSTATE_FEATURE_NOT_SUPPORTED,
              "extension \"%s\" is not available", name);
    diag_hint(cx->diag, "The view pg_available_extensions lists those that are compiled in.");
    return STATUS_UNSUPPORTED;
}

/* *owner_out gets the members: a role that is no superuser must not be able to change them. */
static enum status
check_privilege(struct sql_context *cx, const struct extension *extension, const char *verb,
                uint32_t *owner_out)
{
    bool is_superuser;
    uint32_t rights;
    TRY(access_has_attribute(cx, sql_role(cx), ROLE_SUPERUSER, &is_superuser));
    TRY(access_rights(cx, sql_role(cx), (struct object_ref){ACL_DATABASE, cx->database_id, 0},
                      &rights));
    *owner_out = is_superuser ? sql_role(cx) : BOOTSTRAP_ROLE;
    if (is_superuser || (extension->is_trusted && (rights & RIGHT_CREATE) != 0)) {
        return STATUS_OK;
    }
    enum status status =
        access_deny(cx, "permission denied to %s extension \"%s\"", verb, extension->name);
    diag_hint(cx->diag, "Must %s to %s this extension.",
              extension->is_trusted ? "have CREATE privilege on current database"
                                    : "be superuser",
              verb);
    return status;
}

/* As in PostgreSQL, the role needs no privilege on the schema. */
static enum status
choose_schema(struct sql_context *cx, const char *name, uint32_t *schema_out)
{
    TRY(name != NULL ? securable_find(cx, ACL_SCHEMA, name, schema_out)
                     : search_path_creation(cx, schema_out));
    if (*schema_out == 0) {
        return diag_fail(cx->diag, STATUS_NOT_FOUND, SQLSTATE_INVALID_SCHEMA_NAME,
                         "no schema has been selected to create in");
    }
    return !schema_is_temporary(*schema_out)
               ? STATUS_OK
               : diag_fail(cx->diag, STATUS_UNSUPPORTED, SQLSTATE_FEATURE_NOT_SUPPORTED,
                           "an extension in a temporary schema is not supported");
}

struct installer {
    struct sql_session *session;
    const struct extension *extension;
    struct installed_extension *installed;
    struct member_types types; /* what the extension's models are in this database */
    const struct installed_extension *required; /* NULL: none */
    struct member_types required_types;
};

static enum status
store_routine(const struct installer *in, struct user_function *routine)
{
    struct installed_extension *installed = in->installed;
    routine->func.oid = 0;
    TRY(ddl__store_routine(in->session, false, routine));
    installed->members[installed->member_count++] = routine->func.oid;
    return STATUS_OK;
}

/* The operators and the aggregate that `function` computes. */
static enum status
add_callers(const struct installer *in, const struct extension_function *member,
            const struct user_function *function)
{
    struct sql_context *cx = session_context(in->session);
    for (unsigned i = 0; i < ARRAY_SIZE(member->signs) && member->signs[i] != NULL; i++) {
        struct user_function made = *function;
        made.kind = ROUTINE_OPERATOR;
        made.func.name = member->signs[i];
        made.parts.function = function->func.oid;
        TRY(store_routine(in, &made));
        TRY(securable_set_owner(cx, (struct object_ref){ACL_FUNCTION, made.func.oid, 0},
                                sql_role(cx)));
    }
    if (member->aggregate == NULL) {
        return STATUS_OK;
    }
    struct user_function made = {
        .func = {.name = member->aggregate, .result = function->func.result},
        .kind = ROUTINE_AGGREGATE,
        .steps = {.transition = function->func.oid, .state_type = function->func.result},
        .schema = function->schema,
        .body = "aggregate_dummy",
        .parallel = 's'};
    user_function_set_parameters(&made, function->parameters + 1, 1, cx->arena);
    return store_routine(in, &made);
}

static const struct type *
own_type(const struct installer *in, const struct type *type)
{
    return type_is_composite(type) || type->base != NULL
               ? in->types.items[type - in->extension->types]
               : member_types_own(in->types, member_types_own(in->required_types, type));
}

static enum status
add_function(const struct installer *in, const struct extension_function *member)
{
    struct sql_context *cx = session_context(in->session);
    const struct installed_extension *installed = in->installed;
    struct user_function function = {.func = {.name = member->name,
                                              .result = own_type(in, member->result),
                                              .strict = !member->takes_nulls,
                                              .volatility = member->volatility},
                                     .kind = ROUTINE_FUNCTION,
                                     .schema = installed->schema,
                                     .library = member->sql == NULL ? installed->name : NULL,
                                     .body = member->sql == NULL ? member->symbol : member->sql,
                                     .returns_set = member->returns_set,
                                     .cost = member->sql == NULL ? 1 : 0,
                                     .parallel = member->is_parallel_unsafe ? 'u' : 's'};
    struct user_parameter *parameters =
        arena_array(cx->arena, struct user_parameter, FUNC_ARGS_DECLARED_MAX);
    unsigned count = 0;
    for (; count < FUNC_ARGS_DECLARED_MAX && member->args[count] != NULL; count++) {
        const char *name = member->arg_names[count];
        parameters[count] = (struct user_parameter){.name = name != NULL ? name : "",
                                                    .type = own_type(in, member->args[count]),
                                                    .mode = PARAMETER_IN};
    }
    for (unsigned i = count - member->column_count; i < count; i++) {
        parameters[i].mode = PARAMETER_OUT;
    }
    user_function_set_parameters(&function, parameters, count, cx->arena);
    if (installed->schema == SCHEMA_PG_CATALOG &&
        builtin_proc_is_in_postgres(member->name, function.func.args,
                                    function.func.arg_count)) {
        return diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_DUPLICATE_FUNCTION,
                         "function \"%s\" already exists with same argument types",
                         member->name);
    }
    TRY(store_routine(in, &function));
    return add_callers(in, member, &function);
}

/* pg_type names them. They have no code, because no value is a cstring or internal. */
static enum status
add_io_functions(const struct installer *in, const struct type *model)
{
    struct arena *arena = session_context(in->session)->arena;
    const struct type_extras *extras = model->extras;
    const struct type *text = signature_type_by_oid(CSTRING_OID);
    const struct type *const args[] = {text, model, signature_type_by_oid(INTERNAL_OID)};
    const struct extension_function *send =
        extension_function(in->extension->name, arena_printf(arena, "%s%s", extras->io_symbol,
                                                             extension_io_suffix(IO_SEND)));
    const enum type_io last = send != NULL ? IO_RECEIVE : IO_OUTPUT;
    for (enum type_io no = IO_INPUT; no <= last; no++) {
        const char *suffix = extension_io_suffix(no);
        struct extension_function function = {
            EXTENSION_FUNCTION(arena_printf(arena, "%s%s", extras->io_name, suffix),
                               arena_printf(arena, "%s%s", extras->io_symbol, suffix), NULL,
                               IMMUTABLE, no == IO_OUTPUT ? text : model, args[no])};
        if (no == IO_RECEIVE) {
            function.volatility = send->volatility;
        }
        TRY(add_function(in, &function));
    }
    return STATUS_OK;
}

static enum status
add_composite(const struct installer *in, const struct type *model,
              const struct type **type_out)
{
    struct sql_context *cx = session_context(in->session);
    const uint32_t schema = in->installed->schema;
    struct new_column *fields = arena_array(cx->arena, struct new_column, model->field_count);
    const struct table_def *relation;
    bool taken;
    for (unsigned i = 0; i < model->field_count; i++) {
        const struct type_field *field = &model->fields[i];
        fields[i] = (struct new_column){.name = field->name, .type = field->type, .typmod = -1};
    }
    TRY(ddl__check_free_name(in->session, schema, model->name, false, NULL, &taken));
    TRY(catalog_add_composite(cx, schema, model->name, fields, model->field_count));
    TRY(catalog_find_table_in(cx, schema, model->name, &relation));
    *type_out = catalog_row_type(cx, relation);
    return STATUS_OK;
}

static enum status
add_domain(const struct installer *in, const struct type *model, const struct type **type_out)
{
    struct sql_context *cx = session_context(in->session);
    const struct new_column domain = {.name = model->name,
                                      .type = member_types_own(in->required_types, model->base),
                                      .typmod = -1};
    uint32_t oid;
    TRY(catalog_add_domain(cx, in->installed->schema, &domain, &oid));
    return catalog_type_by_oid(cx, oid, type_out);
}

static enum status
append_schema(struct sql_context *cx, const struct installed_extension *of,
              const char **path_io)
{
    const char *name;
    struct buf quoted = BUF_EMPTY;
    TRY(securable_name(cx, (struct object_ref){ACL_SCHEMA, of->schema, 0}, &name));
    catalog_quote_identifier(name, &quoted);
    *path_io = arena_printf(cx->arena, "%s, %.*s", *path_io, (int)quoted.size,
                            (const char *)quoted.data);
    buf_deinit(&quoted);
    return STATUS_OK;
}

/* They come after the functions, which they may call. */
static enum status
add_constraints(const struct installer *in, const struct type *domain, const char *constraints)
{
    struct sql_context *cx = session_context(in->session);
    const char *const *outer_path = cx->search_path;
    const char *path = "pg_catalog";
    struct parsed_script script;
    TRY(append_schema(cx, in->installed, &path));
    TRY(in->required != NULL ? append_schema(cx, in->required, &path) : STATUS_OK);
    TRY(parse_script(arena_printf(cx->arena, "CREATE DOMAIN d t %s", constraints), cx->arena,
                     &script, cx->diag));
    cx->search_path = &path;
    const enum status status =
        ddl__add_domain_checks(in->session, domain->oid, &script.statements[0]->create_domain);
    cx->search_path = outer_path;
    return status;
}

static enum status
add_type(struct installer *in, const struct type *model)
{
    struct sql_context *cx = session_context(in->session);
    struct installed_extension *installed = in->installed;
    const struct type **type = &in->types.items[in->types.count++];
    const struct type *ascii = model->extras != NULL ? model->extras->ascii_model : NULL;
    const struct type *stored = cx->knows_ascii_only && ascii != NULL ? ascii : model;
    TRY(ddl__check_free_type(cx, installed->schema, model->name));
    TRY(type_is_composite(model) ? add_composite(in, model, type)
        : model->base != NULL
            ? add_domain(in, model, type)
            : catalog_add_model_type(cx, installed->schema, model->name, stored, type));
    installed->members[installed->member_count++] = (*type)->oid;
    return STATUS_OK;
}

/* The lock keeps the extension from being dropped or moved. NULL: it is not installed. */
static enum status
hold_extension(struct sql_session *session, const char *name,
               struct installed_extension **extension_out)
{
    for (uint32_t locked = 0;; locked = (*extension_out)->id) {
        TRY(catalog_extension_by_name(session_context(session), name, extension_out));
        if (*extension_out == NULL || (*extension_out)->id == locked) {
            return STATUS_OK;
        }
        TRY(ddl_lock_object(session, (*extension_out)->id, TABLE_LOCK_ACCESS_SHARE));
    }
}

/* Also makes room for all members that the extension can have, behind those that it has. */
static enum status
open_installer(struct sql_session *session, const struct extension *extension,
               struct installed_extension *installed, struct installer *out)
{
    struct sql_context *cx = session_context(session);
    *out =
        (struct installer){.session = session, .extension = extension, .installed = installed};
    if (extension->required != NULL) {
        struct installed_extension *required;
        TRY(catalog_extension_by_name(cx, extension->required, &required));
        TRY(catalog_extension_types(cx, required, &out->required_types));
        out->required = required;
    }
    const size_t most_of_each = 2 + ARRAY_SIZE(extension->functions->signs);
    uint32_t *members =
        arena_array(cx->arena, uint32_t,
                    installed->member_count + most_of_each * extension->function_count +
                        (size_t)IO_COUNT * extension->type_count + 1);
    for (unsigned i = 0; i < installed->member_count; i++) {
        members[i] = installed->members[i];
    }
    installed->members = members;
    return STATUS_OK;
}

/* Adds those of the installed version that the version `from` lacks; NULL: all of them. */
static enum status
add_functions(const struct installer *in, const char *from)
{
    const struct extension *extension = in->extension;
    for (unsigned i = 0; i < extension->function_count; i++) {
        const struct extension_function *one = &extension->functions[i];
        if (extension_version_has(extension, in->installed->version, one->since) &&
            (from == NULL || !extension_version_has(extension, from, one->since))) {
            TRY(add_function(in, one));
        }
    }
    return STATUS_OK;
}

static enum status
add_members(struct sql_session *session, const struct extension *extension, uint32_t owner,
            struct installed_extension *installed)
{
    struct sql_context *cx = session_context(session);
    struct installer in;
    TRY(open_installer(session, extension, installed, &in));
    in.types.items = arena_array(cx->arena, const struct type *, extension->type_count + 1);
    const struct acting before = cx->acting;
    cx->acting.role = owner;
    enum status status = STATUS_OK;
    for (unsigned i = 0; status == STATUS_OK && i < extension->type_count; i++) {
        status = add_type(&in, &extension->types[i]);
    }
    for (unsigned i = 0; status == STATUS_OK && i < extension->type_count; i++) {
        if (extension->types[i].extras != NULL) {
            status = add_io_functions(&in, &extension->types[i]);
        }
    }
    status = status == STATUS_OK ? add_functions(&in, NULL) : status;
    for (unsigned i = 0; status == STATUS_OK && i < extension->type_count; i++) {
        if (extension->types[i].base != NULL) {
            status = add_constraints(&in, in.types.items[i], extension->constraints[i]);
        }
    }
    if (status == STATUS_OK && extension->wrapper != NULL) {
        status = foreign__add_member(session, installed->name, installed->id);
    }
    cx->acting = before;
    return status;
}

/* The row is written before the members, so that a second creator waits for it. */
static enum status
install(struct sql_session *session, const struct extension *extension, const char *version,
        uint32_t schema)
{
    struct sql_context *cx = session_context(session);
    struct installed_extension installed = {
        .name = extension->name, .version = version, .schema = schema};
    uint32_t owner;
    TRY(check_privilege(cx, extension, "create", &owner));
    TRY(catalog_require_extensions(cx, "CREATE EXTENSION"));
    TRY(catalog_put_extension(cx, &installed));
    TRY(add_members(session, extension, owner, &installed));
    TRY(catalog_put_extension(cx, &installed));
    const struct comment_place place = {installed.id, COMMENT_ON_EXTENSION, 0};
    return catalog_set_comment(cx, &place, extension->comment);
}

enum status
ddl__update_extension(struct sql_session *session, struct installed_extension *installed,
                      const char *version)
{
    struct sql_context *cx = session_context(session);
    const struct extension *extension = extension_by_name(installed->name);
    const char *from = installed->version;
    struct installer in;
    uint32_t owner;
    if (extension == NULL ||
        extension_version_no(extension, version) < extension_version_no(extension, from)) {
        return diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_INVALID_PARAMETER_VALUE,
                         "extension \"%s\" has no update path from version \"%s\" to version "
                         "\"%s\"",
                         installed->name, from, version);
    }
    TRY(check_privilege(cx, extension, "update", &owner));
    TRY(open_installer(session, extension, installed, &in));
    TRY(catalog_extension_types(cx, installed, &in.types));
    installed->version = version;
    const struct acting before = cx->acting;
    cx->acting.role = owner;
    const enum status status = add_functions(&in, from);
    cx->acting = before;
    TRY(status);
    return catalog_put_extension(cx, installed);
}

static bool
is_only_listed(const struct extension *extension)
{
    return extension != NULL && extension->is_built_in && extension->fixed_id == 0;
}

bool
ddl_skips_extension(struct sql_session *session, const struct ast_statement *ast)
{
    return ast->kind == AST_CREATE_EXTENSION && txn_read_only(session_context(session)->txn) &&
           is_only_listed(extension_by_name(ast->extension.name));
}

/* The lock makes a second creator wait and then find the row, instead of failing with 23505. */
static enum status
lock_if_missing(struct sql_session *session, const char *name, bool *missing_out)
{
    struct sql_context *cx = session_context(session);
    struct installed_extension *old;
    bool can_store;
    *missing_out = false;
    TRY(catalog_extension_by_name(cx, name, &old));
    TRY(catalog_can_store_extensions(cx, &can_store));
    if (old != NULL || !can_store || txn_read_only(cx->txn)) {
        return STATUS_OK;
    }
    TRY(check_privilege(cx, extension_by_name(name), "create", &(uint32_t){0}));
    TRY(ddl_lock_object(session, catalog_extension_table(), TABLE_LOCK_SHARE_UPDATE_EXCLUSIVE));
    TRY(catalog_extension_by_name(cx, name, &old));
    *missing_out = old == NULL;
    return STATUS_OK;
}

/* Release 0.6.0 answers each such statement with a notice, so none of them fails here: not a
 * repeated one, one with a missing schema or another version, a read-only one, or one before
 * finalize.
 * The bootstrap role owns the extension, so that its creator can still be dropped. */
static enum status
install_built_in(struct sql_session *session, const struct ast_extension *ast,
                 const struct extension *extension, struct sql_sink *sink)
{
    struct sql_context *cx = session_context(session);
    bool is_missing;
    TRY(lock_if_missing(session, ast->name, &is_missing));
    if (!is_missing) {
        session_notice(session, sink, "NOTICE", SQLSTATE_DUPLICATE_OBJECT,
                       "extension \"%s\" is built in, skipping", ast->name);
        return STATUS_OK;
    }
    uint32_t schema = 0;
    TRY(ast->schema != NULL ? catalog_schema_id(cx, ast->schema, &schema)
                            : search_path_creation(cx, &schema));
    bool has_schema = schema != 0 && !schema_is_temporary(schema);
    const struct acting before = cx->acting;
    cx->acting.role = BOOTSTRAP_ROLE;
    enum status status = install(session, extension, extension->version,
                                 has_schema ? schema : SCHEMA_PG_CATALOG);
    cx->acting = before;
    TRY(status);
    if (!has_schema ||
        (ast->version != NULL && strcmp(ast->version, extension->version) != 0)) {
        session_notice(session, sink, "NOTICE", SQLSTATE_SUCCESS,
                       "extension \"%s\" is built in, with version %s%s", ast->name,
                       extension->version, has_schema ? "" : " in schema pg_catalog");
    }
    return STATUS_OK;
}

/* CASCADE installs a missing one in the same schema. */
static enum status
provide_required(struct sql_session *session, const struct extension *extension, bool cascade,
                 uint32_t schema, struct sql_sink *sink)
{
    struct sql_context *cx = session_context(session);
    struct installed_extension *required;
    if (extension->required == NULL) {
        return STATUS_OK;
    }
    TRY(hold_extension(session, extension->required, &required));
    if (required != NULL) {
        return STATUS_OK;
    }
    if (!cascade) {
        diag_fail(cx->diag, STATUS_NOT_FOUND, SQLSTATE_UNDEFINED_OBJECT,
                  "required extension \"%s\" is not installed", extension->required);
        diag_hint(cx->diag,
                  "Use CREATE EXTENSION ... CASCADE to install required extensions too.");
        return STATUS_NOT_FOUND;
    }
    session_notice(session, sink, "NOTICE", SQLSTATE_SUCCESS,
                   "installing required extension \"%s\"", extension->required);
    extension = extension_by_name(extension->required);
    TRY(provide_required(session, extension, cascade, schema, sink));
    return install(session, extension, extension->version, schema);
}

enum status
statement_create_extension(struct sql_session *session, struct run *run, struct sql_sink *sink,
                           struct sql_result *result)
{
    UNUSED(result);
    const struct ast_extension *ast = &run->compiled->ast->extension;
    const struct extension *extension = extension_by_name(ast->name);
    struct sql_context *cx = session_context(session);
    struct installed_extension *old;
    uint32_t schema;
    TRY(catalog_extension_by_name(cx, ast->name, &old));
    if (old != NULL && ast->if_exists) {
        session_notice(session, sink, "NOTICE", SQLSTATE_DUPLICATE_OBJECT,
                       "extension \"%s\" already exists, skipping", ast->name);
        return STATUS_OK;
    }
    if (extension == NULL) {
        return refuse_name(cx, ast->name);
    }
    if (extension->needs_utf8 && cx->encoding != DATABASE_UTF8) {
        return byte_text_refuse(
            cx->encoding, arena_printf(cx->arena, "extension \"%s\"", ast->name), cx->diag);
    }
    if (is_only_listed(extension)) {
        return install_built_in(session, ast, extension, sink);
    }
    if (old != NULL) {
        return diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_DUPLICATE_OBJECT,
                         "extension \"%s\" already exists", ast->name);
    }
    const char *version = ast->version != NULL ? ast->version : extension->version;
    if (extension_version_no(extension, version) < 0) {
        return diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_INVALID_PARAMETER_VALUE,
                         "extension \"%s\" has no installation script nor update path for "
                         "version \"%s\"",
                         ast->name, ast->version);
    }
    if (!extension_version_is_built(extension, version)) {
        diag_fail(cx->diag, STATUS_UNSUPPORTED, SQLSTATE_FEATURE_NOT_SUPPORTED,
                  "version \"%s\" of extension \"%s\" is not supported", version, ast->name);
        diag_hint(cx->diag, "Leave VERSION out to get version %s.", extension->version);
        return STATUS_UNSUPPORTED;
    }
    TRY(choose_schema(cx, ast->schema, &schema));
    TRY(provide_required(session, extension, ast->cascade, schema, sink));
    return install(session, extension, version, schema);
}
