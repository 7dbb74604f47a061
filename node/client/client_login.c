/* client_login.c: see client_login.h. SPDX-License-Identifier: Apache-2.0 */
#include "node/client/client_login.h"
#include "base/errors.h"
#include "base/tls.h"
#include "node/client/frontend_internal.h"

void
client_login_new(struct client *client)
{
    client->login = memory_zalloc_anyway(sizeof(*client->login));
    arena_init(&client->login->arena);
}

void
client_login_end(struct client *client, const struct diag *failure)
{
    bool is_recorded = client->rest_role_id != 0 && failure == NULL; /* by the REST server */
    if (client->login->attempt.user != NULL && !is_recorded) {
        login_record(&client->login->attempt, failure);
    }
    arena_deinit(&client->login->arena);
    memory_free(client->login);
    client->login = NULL;
}

void
client_login_abandon(struct client *client)
{
    if (client->login != NULL) {
        struct diag diag = {0};
        bool is_delayed = client->login->is_delayed;
        UNUSED(diag_fail(&diag, is_delayed ? STATUS_TIMEOUT : STATUS_CANCELLED,
                         SQLSTATE_CONNECTION_FAILURE, "the connection ended during %s",
                         is_delayed ? "the delay after failed logins" : "authentication"));
        client_login_end(client, &diag);
    }
}

void
client_login_describe(struct client *client, bool is_router)
{
    struct login *attempt = &client->login->attempt;
    *attempt =
        (struct login){.logins = client->frontend->logins,
                       .waiter = &client->waiter,
                       .service = is_router ? "relay" : "sql",
                       .user = client->user,
                       .database = client->database,
                       .address = address_of_peer(client->peer),
                       .session_no = client->pid,
                       .may_wait = true,
                       .has_any_certificate = tls_peer_is_user(client->stream, NULL),
                       .encrypted = tls_encrypts(client->stream),
                       .has_certificate = tls_peer_is_user(client->stream, client->user)};
}

enum status
client_login_require_role(const struct client_login *login, uint32_t role_id, struct diag *diag)
{
    if (role_id == login->attempt.role.role_id) {
        return STATUS_OK;
    }
    UNUSED(diag_fail(diag, STATUS_INVALID, SQLSTATE_INVALID_AUTHORIZATION_SPECIFICATION,
                     "role \"%s\" was created, dropped or renamed during the login",
                     login->attempt.user));
    diag_hint(diag, "Connect again.");
    return STATUS_INVALID;
}

static enum status
trust_rest_login(struct client_login *login, uint32_t role_id, struct diag *diag)
{
    TRY(login_find_role(&login->attempt, diag));
    TRY(client_login_require_role(login, role_id, diag));
    login->phase = LOGIN_PROVEN;
    return STATUS_OK;
}

/* ---- passwords ---- */

enum status
client_login_begin(struct client *client, struct diag *diag)
{
    static const char plain[] = SCRAM_NAME "\0", both[] = SCRAM_PLUS_NAME "\0" SCRAM_NAME "\0";
    struct client_login *login = client->login;
    if (client->rest_role_id != 0) {
        return trust_rest_login(login, client->rest_role_id, diag);
    }
    TRY(login_begin(&login->attempt, diag));
    if (login->attempt.method == AUTH_TRUST) {
        login->phase = LOGIN_PROVEN;
        return STATUS_OK;
    }
    if (login_uses_md5(&login->attempt)) {
        rng_system_bytes(login->md5_salt, MD5_SALT_BYTES);
        wire_authentication(&client->out, WIRE_AUTH_MD5,
                            slice_make(login->md5_salt, MD5_SALT_BYTES));
        login->phase = LOGIN_MD5;
        return STATUS_OK;
    }
    uint8_t *binding = arena_alloc(&login->arena, TLS_BINDING_BYTES_MAX);
    size_t size = tls_channel_binding(client->stream, binding);
    login->scram = (struct scram){.arena = &login->arena,
                                  .verifier = login_verifier(&login->attempt),
                                  .binding = slice_make(binding, size)};
    rng_system_bytes(login->scram.random, sizeof(login->scram.random));
    wire_authentication(&client->out, WIRE_AUTH_SASL,
                        size > 0 ? slice_make(both, sizeof(both))
                                 : slice_make(plain, sizeof(plain)));
    login->phase = LOGIN_SCRAM_FIRST;
    return STATUS_OK;
}

static enum status
take_first(struct client *client, struct slice body, struct diag *diag)
{
    struct reader reader = reader_make(body);
    const char *mechanism = read_cstring(&reader), *answer = NULL;
    uint32_t size = read_be32(&reader);
    if (mechanism == NULL || reader.failed || size != reader_left(&reader)) {
        return diag_fail(diag, STATUS_INVALID, SQLSTATE_PROTOCOL_VIOLATION,
                         "invalid message format");
    }
    TRY(scram_first(&client->login->scram, mechanism, slice_make(reader.next, size), &answer,
                    diag));
    wire_authentication(&client->out, WIRE_AUTH_SASL_CONTINUE, slice_from_text(answer));
    client->login->phase = LOGIN_SCRAM_FINAL;
    return STATUS_OK;
}

static enum status
take_final(struct client *client, struct slice body, struct diag *diag)
{
    const char *answer = NULL;
    TRY(scram_final(&client->login->scram, body, &answer, diag));
    TRY(login_judge_password(&client->login->attempt, answer != NULL, diag));
    ASSERT(answer != NULL);
    wire_authentication(&client->out, WIRE_AUTH_SASL_FINAL, slice_from_text(answer));
    client->login->phase = LOGIN_PROVEN;
    return STATUS_OK;
}

static enum status
take_md5(struct client_login *login, struct slice body, struct diag *diag)
{
    bool matches = md5_password_is_proven(login->attempt.role.verifier, login->md5_salt, body);
    TRY(login_judge_password(&login->attempt, matches, diag));
    login->phase = LOGIN_PROVEN;
    return STATUS_OK;
}

/* ---- routers ---- */

static bool
has_member_certificate(const struct client *client)
{
    struct cluster_state state;
    bool has = false;
    cluster_state(client->services->cluster, &state);
    for (unsigned i = 0; i < state.member_count && !has; i++) {
        has = tls_peer_is_member(client->stream, state.members[i].member.name);
    }
    return has;
}

static enum status
judge_router(struct client_login *login, bool is_member, struct diag *diag)
{
    if (!is_member) {
        return diag_fail(diag, STATUS_INVALID, SQLSTATE_INVALID_AUTHORIZATION_SPECIFICATION,
                         "only a member of the cluster may relay a session");
    }
    login->attempt.role.role_id = login->relayed_role_id; /* its name may be another's by now */
    TRY(login->relayed_role_id == 0 ? login_find_role(&login->attempt, diag) : STATUS_OK);
    login->phase = LOGIN_PROVEN;
    return STATUS_OK;
}

enum status
client_login_begin_relayed(struct client *client, uint32_t role_id, struct diag *diag)
{
    struct frontend *frontend = client->frontend;
    struct client_login *login = client->login;
    login->relayed_role_id = role_id;
    if (frontend->services->env.tls != NULL) {
        return judge_router(login, has_member_certificate(client), diag);
    }
    if (!logins_have_rules(frontend->logins)) {
        return judge_router(login, true, diag); /* anybody may log in as any role */
    }
    login->talk = (struct proof_talk){.secret = frontend->services->secret,
                                      .caller = client->user,
                                      .listener = frontend->services->settings.instance_name};
    rng_system_bytes(login->talk.challenge, PROOF_BYTES);
    wire_authentication(&client->out, WIRE_AUTH_ROUTER,
                        slice_make(login->talk.challenge, PROOF_BYTES));
    login->phase = LOGIN_ROUTER_PROOF;
    return STATUS_OK;
}

/* ---- messages ---- */

enum status
client_login_step(struct client *client, struct diag *diag)
{
    struct client_login *login = client->login;
    struct slice bytes =
        slice_make(client->in.data + client->in_used, client->in.size - client->in_used);
    if (bytes.size > 0 && bytes.data[0] != 'p') {
        return diag_fail(diag, STATUS_INVALID, SQLSTATE_PROTOCOL_VIOLATION,
                         "expected %s response, got message type %d",
                         login->phase == LOGIN_MD5 ? "password" : "SASL", bytes.data[0]);
    }
    if (bytes.size > 4 && get_be32(bytes.data + 1) > WIRE_STARTUP_BYTES_MAX) {
        return diag_fail(diag, STATUS_INVALID, SQLSTATE_PROTOCOL_VIOLATION,
                         "invalid message length");
    }
    struct wire_message message;
    size_t size = 0;
    enum status status = wire_read(bytes, false, &message, &size, diag);
    if (status != STATUS_OK) {
        return status == STATUS_AGAIN ? STATUS_OK : status;
    }
    login->is_delayed = (login->phase == LOGIN_SCRAM_FINAL || login->phase == LOGIN_MD5) &&
                        !login_may_guess(&login->attempt);
    if (login->is_delayed) { /* a stranger must not park megabytes here meanwhile */
        return bytes.size - size <= WIRE_STARTUP_BYTES_MAX
                   ? STATUS_OK
                   : diag_fail(diag, STATUS_INVALID, SQLSTATE_PROTOCOL_VIOLATION,
                               "too many bytes before the end of authentication");
    }
    client->in_used += size;
    if (login->phase == LOGIN_ROUTER_PROOF) {
        return judge_router(login, proof_holds(&login->talk, PROOF_ROUTER, message.body), diag);
    }
    if (login->phase == LOGIN_MD5) {
        return take_md5(login, message.body, diag);
    }
    return login->phase == LOGIN_SCRAM_FIRST ? take_first(client, message.body, diag)
                                             : take_final(client, message.body, diag);
}
