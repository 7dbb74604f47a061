/* rest_login.c: a request logs in by the rules of SQL, with HTTP's Basic scheme.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/errors.h"
#include "base/wait.h"
#include "node/auth/login.h"
#include "node/rest/rest_internal.h"
#include "sql/context.h"

#include <stdio.h>

#define DEFAULT_USER "postgres"

struct address
rest__address(struct MHD_Connection *connection)
{
    return address_of_socket(
        MHD_get_connection_info(connection, MHD_CONNECTION_INFO_CLIENT_ADDRESS)->client_addr);
}

static unsigned
check_password(struct login *login, const char *password, bool may_take_long, struct diag *diag)
{
    if (password == NULL) {
        UNUSED(diag_fail(diag, STATUS_CANCELLED, SQLSTATE_INVALID_PASSWORD,
                         "a password is needed"));
        return MHD_HTTP_UNAUTHORIZED;
    }
    if (!login_may_guess(login)) { /* waiting would occupy one of two threads */
        UNUSED(
            diag_fail(diag, STATUS_LIMIT, SQLSTATE_INVALID_PASSWORD, "too many failed logins"));
        return MHD_HTTP_TOO_MANY_REQUESTS;
    }
    struct verifier verifier = login_verifier(login);
    /* Any role can give itself a slow verifier, and health checks need the HTTP threads. */
    if (verifier.iterations > VERIFIER_ITERATIONS && !may_take_long) {
        return MHD_HTTP_CONTINUE;
    }
    bool matches = login_uses_md5(login)
                       ? md5_password_matches(login->role.verifier, password, login->user)
                       : verifier_matches(&verifier, password);
    return login_judge_password(login, matches, diag) == STATUS_OK ? MHD_HTTP_OK
                                                                   : MHD_HTTP_UNAUTHORIZED;
}

/* A call that runs no SQL must not admit a role that SQL would refuse. */
static unsigned
check_role(struct services *services, struct login *login, enum rest_access access,
           struct diag *diag)
{
    if (!login->role.can_login || (access != REST_ROLE && !login->role.is_superuser)) {
        UNUSED(diag_fail(diag, STATUS_INVALID, SQLSTATE_INSUFFICIENT_PRIVILEGE,
                         access == REST_ROLE ? "must be a role that may log in"
                                             : "must be a superuser that may log in"));
        return MHD_HTTP_FORBIDDEN;
    }
    return login->role.is_superuser ||
                   sql_login_check(services->engine, login->waiter, login->user,
                                   login->database, diag) == STATUS_OK
               ? MHD_HTTP_OK
               : MHD_HTTP_FORBIDDEN;
}

static unsigned
judge(struct services *services, struct login *login, const char *password,
      enum rest_access access, bool may_take_long, struct diag *diag)
{
    if (!log_waits_has_caught_up(services->log_waits)) { /* it would go by former passwords */
        UNUSED(diag_fail(diag, STATUS_AGAIN, SQLSTATE_CANNOT_CONNECT_NOW,
                         "the database system is starting up"));
        return MHD_HTTP_SERVICE_UNAVAILABLE;
    }
    if (!may_take_long && login_must_wait(login)) {
        /* The role decides about the kind of place. The place counts for the caller's machine,
         * or a stranger could use up the share of any role. */
        enum status found = login_find_role(login, diag);
        login->role.role_id = 0;
        return found == STATUS_OK ? MHD_HTTP_CONTINUE : MHD_HTTP_SERVICE_UNAVAILABLE;
    }
    login->may_wait = may_take_long;
    enum status status = login_begin(login, diag);
    if (status != STATUS_OK) {
        return status == STATUS_INVALID ? MHD_HTTP_FORBIDDEN : MHD_HTTP_SERVICE_UNAVAILABLE;
    }
    unsigned code = login->method == AUTH_TRUST
                        ? MHD_HTTP_OK
                        : check_password(login, password, may_take_long, diag);
    return code == MHD_HTTP_OK ? check_role(services, login, access, diag) : code;
}

unsigned
rest__log_in(struct rest_call *call, struct MHD_Connection *connection,
             enum rest_access *place_out, struct diag *diag)
{
    struct rest *rest = call->rest;
    char *password = NULL;
    char *named = MHD_basic_auth_get_username_password(connection, &password);
    if (named == NULL &&
        MHD_lookup_connection_value(connection, MHD_HEADER_KIND, "Authorization") != NULL) {
        UNUSED(diag_fail(diag, STATUS_INVALID, SQLSTATE_INVALID_AUTHORIZATION_SPECIFICATION,
                         "the header Authorization is not understood"));
        diag_hint(diag, "Send \"Basic \" and ROLE:PASSWORD in Base64, as `curl -u` does.");
        return MHD_HTTP_UNAUTHORIZED; /* its sender does not mean to act as DEFAULT_USER */
    }
    snprintf(call->user, sizeof(call->user), "%s", named != NULL ? named : DEFAULT_USER);
    const char *database =
        MHD_lookup_connection_value(connection, MHD_HEADER_KIND, REST_DATABASE_HEADER);
    snprintf(call->database, sizeof(call->database), "%s",
             database != NULL && database[0] != '\0' ? database : DATABASE_POSTGRES_NAME);
    struct waiter waiter;
    waiter_init(&waiter);
    struct tls *tls = rest->services->env.tls;
    struct login login = {.logins = rest->of.logins,
                          .waiter = &waiter,
                          .service = "rest",
                          .user = call->user,
                          .database = call->database,
                          .address = rest__address(connection),
                          .encrypted = tls != NULL};
    if (tls != NULL) {
        int64_t *expiry_s = &call->certificate_expiry_s;
        login.has_certificate = rest__has_certificate_of(tls, connection, call->user, expiry_s);
        login.has_any_certificate =
            login.has_certificate || rest__has_certificate_of(tls, connection, NULL, expiry_s);
    }
    unsigned code =
        judge(call->services, &login, password, call->route->access, place_out == NULL, diag);
    call->role_id = login.role.role_id;
    if (code == MHD_HTTP_FORBIDDEN && named == NULL) {
        code = MHD_HTTP_UNAUTHORIZED; /* the client may come back as another role */
    }
    if (code != MHD_HTTP_CONTINUE) {
        login_record(&login, code == MHD_HTTP_OK ? NULL : diag);
    } else if (place_out != NULL && !login.role.is_superuser) {
        *place_out = REST_ROLE;
    }
    waiter_deinit(&waiter);
    MHD_free(named);
    MHD_free(password);
    return code;
}
