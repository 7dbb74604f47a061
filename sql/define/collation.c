/* collation.c: CREATE, ALTER and DROP COLLATION. Only locales that sort by code points are
 * built, so no stored key depends on a collation of a user.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/define/collation.h"
#include "sql/catalog/objects/collation.h"
#include "sql/catalog/objects/ddl_log.h"
#include "sql/catalog/rows/temporary.h"
#include "sql/catalog/text/object_identity.h"
#include "sql/define/common.h"
#include "sql/define/database/locales.h"
#include "sql/define/drop/dependents.h"
#include "sql/session/notice.h"
#include "sql/session/run.h"
#include "sql/session/session.h"
#include "sql/session/statements.h"
#include "sql/settings/options.h"
#include "sql/types/encoding.h"

#include <strings.h>

/* ---- CREATE COLLATION ---- */

enum attribute { FROM, LOCALE, COLLATE, CTYPE, PROVIDER, DETERMINISTIC, VERSION, ATTRIBUTES };
static const char *const attribute_names[ATTRIBUTES] = {
    "from", "locale", "lc_collate", "lc_ctype", "provider", "deterministic", "version"};

static enum status
report_conflict(struct sql_context *cx, int position, const char *detail)
{
    diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_SYNTAX_ERROR,
              "conflicting or redundant options");
    if (detail != NULL) {
        diag_detail(cx->diag, "%s", detail);
    } else {
        diag_position(cx->diag, position);
    }
    return STATUS_INVALID;
}

/* Sorts the options by their attributes. Those that are not given stay NULL. */
static enum status
read_attributes(struct sql_context *cx, const struct ast_option_list *options,
                const struct ast_option *given[ATTRIBUTES])
{
    for (unsigned i = 0; i < options->count; i++) {
        const struct ast_option *option = &options->items[i];
        unsigned no = 0;
        while (no < ATTRIBUTES && strcmp(attribute_names[no], option->name) != 0) {
            no++;
        }
        if (no == ATTRIBUTES) {
            diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_SYNTAX_ERROR,
                      "collation attribute \"%s\" not recognized", option->name);
            diag_position(cx->diag, option->position);
            return STATUS_INVALID;
        }
        if (given[no] != NULL) {
            return report_conflict(cx, option->position, NULL);
        }
        if (option->value == NULL && no != FROM && no != DETERMINISTIC) {
            return diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_SYNTAX_ERROR,
                             "%s requires a parameter", option->name);
        }
        given[no] = option;
    }
    if (given[LOCALE] != NULL && (given[COLLATE] != NULL || given[CTYPE] != NULL)) {
        return report_conflict(
            cx, 0, "LOCALE cannot be specified together with LC_COLLATE or LC_CTYPE.");
    }
    return given[FROM] != NULL && options->count > 1
               ? report_conflict(cx, 0,
                                 "FROM cannot be specified together with any other options.")
               : STATUS_OK;
}

static enum status
refuse(struct sql_context *cx, const char *attribute, const char *value)
{
    diag_fail(cx->diag, STATUS_UNSUPPORTED, SQLSTATE_FEATURE_NOT_SUPPORTED,
              "a collation with %s \"%s\" is not supported", attribute, value);
    diag_hint(cx->diag, "Use the provider libc with the locale C, POSIX or C.UTF-8.");
    return STATUS_UNSUPPORTED;
}

static enum status
check_provider(struct sql_context *cx, const struct ast_option *provider)
{
    if (provider == NULL || strcasecmp(provider->value, "libc") == 0) {
        return STATUS_OK;
    }
    return strcasecmp(provider->value, "icu") == 0
               ? refuse(cx, "provider", "icu")
               : diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_INVALID_OBJECT_DEFINITION,
                           "unrecognized collation provider: %s", provider->value);
}

static enum status
read_locale(struct sql_context *cx, const struct ast_option *const given[ATTRIBUTES],
            enum attribute category, const char **locale_out)
{
    const struct ast_option *option = given[LOCALE] != NULL ? given[LOCALE] : given[category];
    *locale_out = option != NULL ? option->value : NULL;
    return option != NULL
               ? STATUS_OK
               : diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_INVALID_OBJECT_DEFINITION,
                           "parameter \"%s\" must be specified", attribute_names[category]);
}

static enum status
check_locale(struct sql_context *cx, enum attribute category, const char *locale)
{
    if (locale_knows_ascii_only(locale)) {
        return STATUS_OK;
    }
    if (!locale_is_known(locale)) {
        diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_INVALID_PARAMETER_VALUE,
                  "could not create locale \"%s\": No such file or directory", locale);
        diag_detail(cx->diag,
                    "The operating system could not find any locale data for the locale name "
                    "\"%s\".",
                    locale);
        return STATUS_INVALID;
    }
    if (category == COLLATE ? !locale_is_c_utf8(locale) : !locale_has_usual_letters(locale)) {
        return refuse(cx, attribute_names[category], locale);
    }
    return locale_check_encoding(cx, cx->encoding,
                                 category == COLLATE ? "LC_COLLATE" : "LC_CTYPE", locale);
}

static enum status
define_by_locales(struct sql_context *cx, const struct ast_option *const given[ATTRIBUTES],
                  struct collation *out)
{
    bool is_deterministic = true;
    TRY(given[DETERMINISTIC] != NULL ? option_bool(cx, given[DETERMINISTIC], &is_deterministic)
                                     : STATUS_OK);
    TRY(check_provider(cx, given[PROVIDER]));
    TRY(read_locale(cx, given, COLLATE, &out->collate));
    TRY(read_locale(cx, given, CTYPE, &out->ctype));
    if (!is_deterministic) {
        return diag_fail(cx->diag, STATUS_UNSUPPORTED, SQLSTATE_FEATURE_NOT_SUPPORTED,
                         "nondeterministic collations not supported with this provider");
    }
    if (given[VERSION] != NULL) {
        return refuse(cx, "version", given[VERSION]->value);
    }
    TRY(check_locale(cx, COLLATE, out->collate));
    TRY(check_locale(cx, CTYPE, out->ctype));
    out->encoding = encoding_number(encoding_of_database(cx->encoding));
    return STATUS_OK;
}

static enum status
define_as_copy(struct sql_context *cx, const struct ast_relation *from, struct collation *out)
{
    const struct collation *source;
    TRY(catalog_get_collation(cx, from->schema, from->name, &source));
    *out = *source;
    return source->oid != COLLATION_DEFAULT
               ? STATUS_OK
               : diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_INVALID_OBJECT_DEFINITION,
                           "collation \"default\" cannot be copied");
}

/* As PostgreSQL names a collation that is in the way. */
static const char *
describe_taken(struct sql_context *cx, const char *name, bool with_encoding)
{
    return with_encoding ? arena_printf(cx->arena, "collation \"%s\" for encoding \"%s\"", name,
                                        encoding_of_database(cx->encoding)->name)
                         : arena_printf(cx->arena, "collation \"%s\"", name);
}

static enum status
find_target_schema(struct sql_session *session, const struct ast_relation *name,
                   uint32_t *schema_out)
{
    TRY(ddl__schema(session, name, schema_out));
    return !schema_is_temporary(*schema_out)
               ? STATUS_OK
               : diag_fail(session_context(session)->diag, STATUS_UNSUPPORTED,
                           SQLSTATE_FEATURE_NOT_SUPPORTED,
                           "a collation in a temporary schema is not supported");
}

static enum status
create(struct sql_session *session, const struct ast_collation *ast, struct sql_sink *sink)
{
    struct sql_context *cx = session_context(session);
    const struct ast_option *given[ATTRIBUTES] = {0};
    const struct collation *taken;
    struct collation made = {0};
    uint32_t schema;
    TRY(catalog_require_collations(cx));
    TRY(find_target_schema(session, &ast->name, &schema));
    TRY(read_attributes(cx, &ast->options, given));
    TRY(given[FROM] != NULL ? define_as_copy(cx, &ast->from, &made)
                            : define_by_locales(cx, given, &made));
    made.name = ast->name.name;
    made.schema = schema;
    TRY(catalog_collation_in(cx, schema, made.name, &taken));
    if (taken == NULL) {
        return catalog_add_collation(cx, &made);
    }
    const char *what = describe_taken(cx, made.name,
                                      made.encoding != COLLATION_ANY_ENCODING &&
                                          made.encoding == taken->encoding);
    if (!ast->if_not_exists) {
        return diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_DUPLICATE_OBJECT,
                         "%s already exists", what);
    }
    session_notice(session, sink, "NOTICE", SQLSTATE_DUPLICATE_OBJECT,
                   "%s already exists, skipping", what);
    return STATUS_OK;
}

/* ---- ALTER and DROP COLLATION ---- */

/* Finds and locks a collation that the current role may change, or `for_drop` may drop. The
 * name may move during the wait. *collation_out is NULL if there is none and `may_be_missing`.
 */
static enum status
lock_own(struct sql_session *session, const struct ast_relation *name, bool for_drop,
         bool may_be_missing, const struct collation **collation_out)
{
    struct sql_context *cx = session_context(session);
    for (uint32_t locked = 0;;) {
        TRY(may_be_missing
                ? catalog_find_collation(cx, name->schema, name->name, collation_out)
                : catalog_get_collation(cx, name->schema, name->name, collation_out));
        const struct collation *found = *collation_out;
        if (found == NULL) {
            return STATUS_OK;
        }
        TRY(for_drop ? access_require_drop(cx, ACL_COLLATION, found->oid, found->schema)
                     : access_require(cx, ACL_COLLATION, found->oid, RIGHT_OWNER));
        if (found->oid == locked || !collation_is_of_user(found->oid)) {
            return STATUS_OK;
        }
        locked = found->oid;
        TRY(ddl_lock_object(session, locked, TABLE_LOCK_ACCESS_EXCLUSIVE));
    }
}

static enum status
move(struct sql_session *session, const struct ast_collation *ast,
     const struct collation *collation)
{
    struct sql_context *cx = session_context(session);
    const bool renames = ast->action == AST_COLLATION_RENAME;
    const char *name = renames ? ast->target : collation->name, *schema_name;
    const struct collation *taken;
    uint32_t schema = collation->schema;
    if (!collation_is_of_user(collation->oid)) {
        return diag_fail(cx->diag, STATUS_UNSUPPORTED, SQLSTATE_FEATURE_NOT_SUPPORTED,
                         "another name or schema for a built-in collation is not supported");
    }
    TRY(renames ? access_require(cx, ACL_SCHEMA, schema, RIGHT_CREATE)
                : find_target_schema(
                      session, &(struct ast_relation){.schema = ast->target, .name = name},
                      &schema));
    if (!renames && schema == collation->schema) {
        return STATUS_OK;
    }
    TRY(catalog_collation_in(cx, schema, name, &taken));
    if (taken == NULL) {
        return catalog_move_collation(cx, collation->oid, schema, name);
    }
    TRY(securable_name(cx, (struct object_ref){ACL_SCHEMA, schema, 0}, &schema_name));
    return diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_DUPLICATE_OBJECT,
                     "%s already exists in schema \"%s\"",
                     describe_taken(cx, name, taken->encoding != COLLATION_ANY_ENCODING),
                     schema_name);
}

enum status
statement_collation(struct sql_session *session, struct run *run, struct sql_sink *sink,
                    struct sql_result *result)
{
    UNUSED(result);
    const struct ast_collation *ast = &run->compiled->ast->collation;
    const struct collation *collation;
    if (ast->action == AST_COLLATION_CREATE) {
        return create(session, ast, sink);
    }
    TRY(lock_own(session, &ast->name, false, false, &collation));
    ddl_log_target(session_context(session),
                   (struct object_ref){ACL_COLLATION, collation->oid, 0});
    if (ast->action != AST_COLLATION_REFRESH) {
        return move(session, ast, collation);
    }
    /* The order of code points has no version. */
    session_notice(session, sink, "NOTICE", SQLSTATE_SUCCESS, "version has not changed");
    return STATUS_OK;
}

enum status
ddl__change_collation_owner(struct sql_session *session, const struct ast_relation *name,
                            const char *role)
{
    struct sql_context *cx = session_context(session);
    const struct collation *collation;
    struct securable object;
    struct role owner;
    TRY(catalog_named_role(cx, role, &owner));
    TRY(catalog_get_collation(cx, name->schema, name->name, &collation));
    TRY(securable_load(cx, (struct object_ref){ACL_COLLATION, collation->oid, 0}, &object));
    if (object.owner != owner.id) { /* anybody may ask for the present owner */
        TRY(lock_own(session, name, false, false, &collation));
    }
    return ddl_change_owner(cx, (struct object_ref){ACL_COLLATION, collation->oid, 0},
                            collation->schema, role);
}

enum status
ddl__claim_collation(struct sql_session *session, const struct ast_drop *statement, unsigned no,
                     uint32_t *oid_out)
{
    const struct collation *collation;
    TRY(lock_own(session, &statement->names.items[no], true, statement->if_exists, &collation));
    *oid_out = collation != NULL ? collation->oid : 0;
    return STATUS_OK;
}

enum status
ddl__drop_collation(struct sql_session *session, uint32_t oid, const struct drop_list *list,
                    struct sql_sink *sink)
{
    struct sql_context *cx = session_context(session);
    struct object_identity identity;
    TRY(catalog_identify(cx, (struct object_address){CLASS_COLLATION, oid, 0}, &identity));
    if (identity.identity == NULL) {
        return STATUS_OK;
    }
    if (!collation_is_of_user(oid)) {
        return diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_DEPENDENT_OBJECTS_STILL_EXIST,
                         "cannot drop %s because it is required by the database system",
                         identity.description);
    }
    struct dependents dependents = {
        .session = session, .cascade = list->cascade, .named = list};
    TRY(dependents__refuse_member(&dependents, oid, identity.description));
    TRY(dependents__add_collation_users(&dependents, oid, identity.description));
    TRY(dependents__release(&dependents, identity.description, sink));
    return catalog_drop_collation(cx, oid);
}
