/* identity.c: SET ROLE, SET SESSION AUTHORIZATION, and settings that need privileges.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/session/notice.h"
#include "sql/session/rights.h"
#include "sql/session/routine/routine.h"
#include "sql/session/session.h"
#include "sql/session/session_control.h"
#include "sql/session/session_internal.h"
#include "sql/session/session_state.h"
#include "sql/session/superuser_settings.h"
#include "sql/sql_move.h"

#include <strings.h>

enum status
session_begin_lookup(struct sql_session *session, bool *is_first_out)
{
    *is_first_out = !session->transaction.snapshot_taken;
    TRY(session__await_lookup(session, session->cx.diag));
    return session_snapshot(session, session->cx.diag);
}

void
session_end_lookup(struct sql_session *session, bool is_first)
{
    if (is_first) {
        session__forget_snapshot(session);
    }
}

enum status
session_may_store_setting(struct sql_context *cx, const char *name, bool *may_out)
{
    *may_out = !sql_is_superuser_setting(name) && strchr(name, '.') == NULL;
    return *may_out ? STATUS_OK
                    : access_has_attribute(cx, sql_role(cx), ROLE_SUPERUSER, may_out);
}

bool
session__guards_setting(const char *name)
{
    return settings_role_id(name) != SETTING_COUNT || sql_is_superuser_setting(name);
}

static enum status
may_assume(struct sql_context *cx, enum setting_id id, uint32_t user, uint32_t role,
           bool *may_out)
{
    if (id == SETTING_ROLE) {
        return access_is_member(cx, user, MEMBERSHIP_ANY, role, may_out);
    }
    TRY(access_has_attribute(cx, user, ROLE_SUPERUSER, may_out));
    *may_out |= role == user;
    return STATUS_OK;
}

static const char *
words_for(enum setting_id id)
{
    return id == SETTING_ROLE ? "role" : "session authorization";
}

enum status
session__require_assumable(struct sql_context *cx, enum setting_id id, uint32_t user,
                           const struct role *role)
{
    bool may;
    TRY(may_assume(cx, id, user, role->id, &may));
    return may ? STATUS_OK
               : access_deny(cx, "permission denied to set %s \"%s\"", words_for(id),
                             role->name);
}

/* The user whose privileges decide which roles this setting may name. */
static uint32_t
entitled_user(const struct sql_context *cx, enum setting_id id)
{
    return id == SETTING_ROLE ? sql_session_role(cx) : cx->session->login_role;
}

enum status
session_try_role(struct sql_context *cx, const char *setting, const char *name)
{
    const enum setting_id id = settings_role_id(setting);
    struct role role;
    bool may;
    if (name == NULL || (id == SETTING_ROLE && strcmp(name, "none") == 0)) {
        return STATUS_OK;
    }
    TRY(catalog_role_by_name(cx, name, &role));
    if (role.id == 0) {
        session_notice(cx->session, session_sink(cx->session), "NOTICE",
                       SQLSTATE_UNDEFINED_OBJECT, "role \"%s\" does not exist", name);
        return STATUS_OK;
    }
    TRY(may_assume(cx, id, entitled_user(cx, id), role.id, &may));
    if (!may) {
        session_notice(cx->session, session_sink(cx->session), "NOTICE",
                       SQLSTATE_INSUFFICIENT_PRIVILEGE,
                       "permission will be denied to set %s \"%s\"", words_for(id), name);
    }
    return STATUS_OK;
}

static enum status
find_assumed(struct sql_context *cx, enum setting_id id, const char *name,
             struct role *role_out)
{
    struct sql_context entitled = *cx;
    entitled.acting.role = entitled_user(cx, id);
    TRY(cx->session->transaction.repeatable_read ? session__check_role_stands(&entitled)
                                                 : STATUS_OK);
    TRY(catalog_role_by_name(cx, name, role_out));
    if (role_out->id == 0) {
        return diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_INVALID_PARAMETER_VALUE,
                         "role \"%s\" does not exist", name);
    }
    return session__require_assumable(cx, id, entitled.acting.role, role_out);
}

static enum status
set_role(struct sql_context *cx, enum setting_id id, const char *name, enum setting_scope scope)
{
    struct role role = {.name = "none"};
    if (cx->acting.role != 0) {
        return access_deny(cx, "cannot set parameter \"%s\" within security-definer function",
                           setting_table[id].name);
    }
    if (name != NULL && (id != SETTING_ROLE || strcmp(name, role.name) != 0)) {
        TRY(find_assumed(cx, id, name, &role));
        TRY(scope == SCOPE_LOCAL ? STATUS_OK : rights_vouch(cx));
        const bool is_in_doubt = rights_are_in_doubt(cx->session);
        cx->session->is_role_unconfirmed |= scope == SCOPE_SESSION && is_in_doubt;
        cx->session->transaction.has_unconfirmed_role |= scope == SCOPE_LOCAL && is_in_doubt;
    }
    return settings_set_role(&cx->session->settings, id, name == NULL ? NULL : &role, scope,
                             cx->diag);
}

static bool
is_set_by_routine(const struct sql_context *cx, const char *name)
{
    return cx->session->routines.call != NULL && cx->search_path != NULL &&
           cx->search_path != &cx->session->settings.search_path &&
           strcasecmp(name, setting_table[SETTING_SEARCH_PATH].name) == 0;
}

enum status
session__reads_all_settings(struct sql_context *cx, bool *may_out)
{
    return access_is_member(cx, sql_role(cx), MEMBERSHIP_INHERITED, ROLE_READ_ALL_SETTINGS_OID,
                            may_out);
}

enum status
session__read_setting(struct sql_context *cx, const char *name, const char **value_out)
{
    bool may = true;
    *value_out = NULL;
    TRY(settings_is_restricted(name) ? session__reads_all_settings(cx, &may) : STATUS_OK);
    if (!may) {
        return access_deny(
            cx,
            "must be superuser or have privileges of pg_read_all_settings to examine \"%s\"",
            name);
    }
    *value_out =
        is_set_by_routine(cx, name) ? *cx->search_path : sql_setting(cx->session, name);
    return settings_default_of_extension(cx, name, value_out);
}

/* Release 0.6.0 let every role set a name with a dot. So does PostgreSQL until it loads the
 * library that owns the name; it then drops the value with this warning. */
static enum status
refuse_setting(struct sql_context *cx, const char *name)
{
    if (strchr(name, '.') == NULL) {
        return access_deny(cx, "permission denied to set parameter \"%s\"", name);
    }
    session_notice(cx->session, session_sink(cx->session), "WARNING",
                   SQLSTATE_INSUFFICIENT_PRIVILEGE, "permission denied to set parameter \"%s\"",
                   name);
    return STATUS_OK;
}

void
session__pass_lock_timeout(struct sql_session *session)
{
    txn_set_lock_timeout(session->transaction.txn, session->settings.lock_timeout_ns);
}

static bool
acts_as_owner(const struct sql_context *cx)
{
    return cx->acting.role != 0 && cx->acting.role != cx->roles->current &&
           !cx->acting.is_definer;
}

bool
session_is_restricted(const struct sql_session *session)
{
    return acts_as_owner(&session->cx) || session->foreign_keys.is_restricted;
}

enum status
session_require_unrestricted(struct sql_session *session, const char *action)
{
    return session_is_restricted(session)
               ? access_deny(&session->cx, "cannot %s within security-restricted operation",
                             action)
               : STATUS_OK;
}

enum status
session__check_may_set(struct sql_context *cx, const char *name)
{
    return acts_as_owner(cx)
               ? access_deny(cx,
                             "cannot set parameter \"%s\" within security-restricted operation",
                             name)
               : STATUS_OK;
}

enum status
session__set(struct sql_context *cx, const char *name, const char *value,
             enum setting_scope scope)
{
    struct settings *settings = &cx->session->settings;
    enum setting_id id = settings_role_id(name);
    bool may = true;
    if (id != SETTING_COUNT) {
        return set_role(cx, id, value, scope);
    }
    if (sql_is_superuser_setting(name)) {
        TRY(access_has_attribute(cx, sql_role(cx), ROLE_SUPERUSER, &may));
        if (!may) {
            return refuse_setting(cx, name);
        }
        TRY(scope == SCOPE_SESSION ? rights_vouch(cx) : STATUS_OK);
        const bool is_in_doubt =
            scope == SCOPE_STARTUP ? cx->session->is_login_unconfirmed
                                   : scope == SCOPE_SESSION && rights_are_in_doubt(cx->session);
        TRY(is_in_doubt ? superuser_settings_note_set(cx) : STATUS_OK);
        cx->session->transaction.has_unconfirmed_setting |=
            scope == SCOPE_LOCAL && cx->acting.role == 0 && rights_are_in_doubt(cx->session);
    }
    TRY(session__check_may_set(cx, name));
    TRY(scope == SCOPE_STARTUP
            ? settings_set_startup(settings, name, value, cx->diag)
            : settings_set(settings, name, value, scope == SCOPE_LOCAL, true, cx->diag));
    routine__follow_search_path(cx->session);
    return STATUS_OK;
}

/* A stored value that is not valid any more must not lock the role out. */
static void
apply_stored(struct sql_context *cx, const struct role_setting *setting)
{
    struct diag ignored;
    struct sql_context quiet = *cx;
    enum setting_id id = settings_role_id(setting->name);
    diag_clear(&ignored);
    quiet.diag = &ignored;
    if (id == SETTING_ROLE) {
        STATUS_IGNORED(set_role(&quiet, id, setting->value, SCOPE_STARTUP));
    } else if (id == SETTING_COUNT) {
        STATUS_IGNORED(settings_set_startup(&cx->session->settings, setting->name,
                                            setting->value, &ignored));
    }
}

static bool
is_among(const char *const *names, const char *name)
{
    while (*names != NULL && strcasecmp(*names, name) != 0) {
        names++;
    }
    return *names != NULL;
}

enum status
session__stored_settings(struct sql_session *session,
                         struct role_setting *lists_out[STORED_LISTS])
{
    const uint32_t role = session->login_role, database = session->cx.database_id;
    const uint32_t keys[STORED_LISTS][2] = {{0, 0}, {0, database}, {role, 0}, {role, database}};
    for (unsigned i = 0; i < STORED_LISTS; i++) {
        TRY(catalog_role_settings(&session->cx, keys[i][0], keys[i][1], &lists_out[i]));
    }
    return STATUS_OK;
}

enum status
session__apply_role_settings(struct sql_session *session, const char *const *names)
{
    struct role_setting *lists[STORED_LISTS];
    TRY(session__stored_settings(session, lists));
    for (unsigned i = 0; i < STORED_LISTS; i++) {
        for (const struct role_setting *one = lists[i]; one != NULL; one = one->next) {
            if (names == NULL || is_among(names, one->name)) {
                apply_stored(&session->cx, one);
            }
        }
    }
    superuser_settings_end_login(session);
    return STATUS_OK;
}

static enum status
read_standing(struct sql_context *cx, struct role *role_out, struct role_set *roles_out)
{
    TRY(catalog_role_by_id(cx, sql_role(cx), role_out));
    return catalog_roles_of(cx, sql_role(cx), false, roles_out);
}

enum status
session__check_role_stands(struct sql_context *cx)
{
    struct role seen = {0}, now = {0};
    struct role_set seen_roles = {0}, now_roles = {0};
    struct snapshot own = txn_snapshot(cx->txn);
    bool stands = true;
    TRY(read_standing(cx, &seen, &seen_roles));
    txn_look_through(cx->txn, txn_newest_snapshot(cx->txn));
    enum status status = read_standing(cx, &now, &now_roles);
    txn_look_through(cx->txn, own);
    TRY(status);
    for (unsigned i = 0; i < ROLE_FLAG_COUNT; i++) {
        stands &= now.flags[i] || !seen.flags[i];
    }
    for (unsigned i = 0; i < seen_roles.count; i++) {
        stands &= role_set_has(&now_roles, seen_roles.ids[i]);
    }
    return stands
               ? STATUS_OK
               : diag_fail(cx->diag, STATUS_CONFLICT, SQLSTATE_SERIALIZATION_FAILURE,
                           "could not serialize access due to a concurrent change of the role");
}
