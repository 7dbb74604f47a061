/* client_login.h: the messages between a start-up packet and its session.
 *
 *   client_login_begin --> [SCRAM_FIRST] --> [SCRAM_FINAL] --> [PROVEN]
 *          |---- an MD5 password --> [MD5] --------------------^
 *          |---- a router without TLS --> [ROUTER_PROOF] ------^
 *          `---- trust, a certificate, or a REST call ---------^
 *
 * The client is in CLIENT_STARTUP all the while, so its deadline holds, and no thread waits.
 * Thread: the client's runner.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "cluster/transport/proof.h"
#include "node/auth/login.h"
#include "node/auth/scram.h"
#include "node/client/client.h"

enum login_phase {
    LOGIN_SCRAM_FIRST,
    LOGIN_SCRAM_FINAL,
    LOGIN_MD5,
    LOGIN_ROUTER_PROOF,
    LOGIN_PROVEN
};

struct client_login {
    struct arena arena;
    const struct startup *startup; /* in the arena */
    struct login attempt;
    enum login_phase phase;
    bool is_delayed;          /* its proof waits in `in` until login_may_guess() */
    uint32_t relayed_role_id; /* 0: the router did not say */
    struct scram scram;
    uint8_t md5_salt[MD5_SALT_BYTES];
    struct proof_talk talk;
};

/* Sets client->login. */
void client_login_new(struct client *client);
/* Records the outcome if a user was named, and frees client->login. NULL: the client is in. */
void client_login_end(struct client *client, const struct diag *failure);
/* Lane: the same for a connection that ends before its login has. */
void client_login_abandon(struct client *client);
/* client->user and client->database are set. */
void client_login_describe(struct client *client, bool is_router);
MUST_CHECK enum status client_login_begin(struct client *client, struct diag *diag);
/* For the router of another member, whose client has logged in there as the role `role_id`. */
MUST_CHECK enum status client_login_begin_relayed(struct client *client, uint32_t role_id,
                                                  struct diag *diag);
/* Fails with 28000 unless `role_id` is the role that this login has found under its name. */
MUST_CHECK enum status client_login_require_role(const struct client_login *login,
                                                 uint32_t role_id, struct diag *diag);
/* Takes the next message if it is whole and not delayed. */
MUST_CHECK enum status client_login_step(struct client *client, struct diag *diag);
