/* rights.c: see rights.h. SPDX-License-Identifier: Apache-2.0 */
#include "sql/session/rights.h"
#include "sql/catalog/objects/database.h"
#include "sql/catalog/rows/change.h"
#include "sql/session/session.h"
#include "sql/session/session_control.h"
#include "sql/session/session_internal.h"
#include "sql/session/session_state.h"
#include "sql/session/superuser_settings.h"
#include "sql/sql_move.h"

bool
sql_may_miss_revokes(const struct sql_engine *engine)
{
    const struct sql_host *host = engine->options.host;
    void *arg = engine->options.host_arg;
    return (host->is_primary != NULL && !host->is_primary(arg)) ||
           (host->is_lately_confirmed != NULL && !host->is_lately_confirmed(arg));
}

/* The node's own sessions have no rights that a primary could lose. */
static bool
may_miss_revokes(struct sql_session *session)
{
    return session->is_of_node ? session__in_recovery(&session->cx)
                               : sql_may_miss_revokes(session->engine);
}

/* A block that has stayed on a former primary asks the present one instead of the voters. The
 * right stands if no definition has changed since it was checked. */
enum status
rights_vouch(struct sql_context *cx)
{
    struct sql_session *session = cx->session;
    if (session->activity.router_id == 0 || cx->host->confirm_term == NULL ||
        !may_miss_revokes(session)) {
        return STATUS_OK;
    }
    if (session__in_recovery(cx) && sql_block_may_read_on(session)) {
        TRY(cx->host->await_read(cx->host_arg, session->waiter, 0, cx->diag));
        if (!session_definitions_moved(session)) {
            return STATUS_OK;
        }
    }
    return cx->host->confirm_term(cx->host_arg, session->waiter,
                                  session->transaction.snapshot_term, cx->diag);
}

/* A right may have been gained by means of an unconfirmed one. */
bool
rights_are_in_doubt(struct sql_session *session)
{
    return session->activity.router_id == 0 &&
           (session->is_login_unconfirmed || session->is_role_unconfirmed ||
            session->transaction.has_unconfirmed_role || may_miss_revokes(session));
}

/* A role that has been dropped stays, with the rights of PUBLIC. */
static enum status
check_role(struct sql_context *cx, enum setting_id id, uint32_t member, uint32_t role_id)
{
    struct role role;
    TRY(catalog_role_by_id(cx, role_id, &role));
    return role.id == 0 ? STATUS_OK : session__require_assumable(cx, id, member, &role);
}

enum status
rights_check_login_again(struct sql_session *session, uint32_t role_id, bool is_admitted,
                         struct role *role_out)
{
    struct sql_context *cx = &session->cx;
    struct database database;
    TRY(catalog_role_by_id(cx, role_id, role_out));
    if (role_out->id != 0) {
        return catalog_check_login(cx, catalog_stored_role_name(cx, role_out),
                                   session->database, is_admitted, role_out);
    }
    if (!is_admitted) {
        return diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_INVALID_AUTHORIZATION_SPECIFICATION,
                         "role \"%s\" does not exist", session->user);
    }
    *role_out = (struct role){.id = role_id};
    return catalog_require_database(cx, session->database, &database);
}

static enum status
check_login(struct sql_session *session)
{
    struct sql_context *cx = &session->cx;
    struct role role;
    TRY(rights_check_login_again(session, session->login_role, false, &role));
    return check_role(cx, SETTING_ROLE, role.id,
                      settings_startup_role(&session->settings, SETTING_ROLE).id);
}

static enum status
check_roles(struct sql_session *session)
{
    struct sql_context *cx = &session->cx;
    const uint32_t user = session->settings.roles.session;
    TRY(check_role(cx, SETTING_SESSION_AUTHORIZATION, session->login_role, user));
    return check_role(cx, SETTING_ROLE, user,
                      settings_as_change(&session->settings, SETTING_ROLE).role_id);
}

enum status
rights_check_unconfirmed(struct sql_session *session, struct diag *diag)
{
    struct superuser_settings *values = &session->superuser_settings;
    const bool has_roles = session->is_login_unconfirmed || session->is_role_unconfirmed ||
                           session->transaction.has_unconfirmed_role;
    const bool has_values =
        values->is_unconfirmed || session->transaction.has_unconfirmed_setting;
    if (!(has_roles || has_values) || session->is_of_node || session->routines.call != NULL ||
        session__in_recovery(&session->cx)) {
        return STATUS_OK;
    }
    const bool is_sure = !may_miss_revokes(session);
    bool is_first = false;
    session->cx.diag = diag;
    session->cx.arena = &session->statement;
    TRY(session_begin_lookup(session, &is_first));
    TRY(session->is_login_unconfirmed ? check_login(session) : STATUS_OK);
    TRY(has_roles ? check_roles(session) : STATUS_OK);
    TRY(has_values ? superuser_settings_check_own(session) : STATUS_OK);
    session_end_lookup(session, is_first);
    if (is_sure && (is_first || !session->transaction.repeatable_read)) {
        sql_confirm_login(session);
        sql_confirm_roles(session);
        values->is_unconfirmed &= settings_mark(&session->settings) != 0;
    }
    return STATUS_OK;
}
