/* login.h: who may log in, and how; the same for SQL and REST.
 *
 *   login_begin --trust------------------------------------------------------> login_record
 *               --password--> login_may_guess --> login_judge_password ------^
 *
 * Promises: an unknown role, a missing or expired password and a wrong one look alike to the
 *           client. Every attempt that has named a user ends in one call of login_record().
 * Thread:   any that may block.
 * See:      docs/ops/security.md, docs/adr/0052-logins.md.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "base/lock.h"
#include "node/auth/refusals.h"
#include "node/auth/rules.h"
#include "sql/login.h"

struct login_history;
struct logins;
struct services;

/* One attempt. */
struct login {
    /* set by the caller */
    struct logins *logins;
    struct waiter *waiter;
    const char *service; /* "sql", "relay" or "rest" */
    const char *user, *database;
    struct address address;
    uint64_t session_no;             /* 0: none */
    bool encrypted, has_certificate; /* a valid one of `user` */
    bool has_any_certificate;        /* a valid one of any user */
    bool may_wait;                   /* see login_begin() */
    bool accepts_stale;              /* it waits only for what this node's sessions wrote */
    /* found out here */
    bool has_caught_up; /* it had to, and has applied all that was acknowledged before it */
    enum auth_method method;
    bool allows_md5;
    struct sql_login role;
    const char *hidden_reason; /* of a failure: for the log, not for the client; or NULL */
};

struct logins *logins_new(struct services *services, struct login_history *login_history);
void logins_delete(struct logins *logins);
MUST_CHECK enum status logins_open(struct logins *logins, struct diag *diag);
/* Replaces the rules for new attempts. A failure changes nothing. */
MUST_CHECK enum status logins_set_rules(struct logins *logins, struct text_list lines,
                                        struct diag *diag);
/* While this is set, logins wait for the task that follows the cluster's settings. */
void logins_await_rules(struct logins *logins, bool awaits);
/* The configured rules that are in force, copied into `arena`. The file may hold others that a
 * reload has refused. */
struct text_list logins_rule_lines(struct logins *logins, struct arena *arena);
/* The node's settings, with those rules. */
struct settings logins_settings(struct logins *logins, struct arena *arena);
/* Are [auth] rules configured? */
bool logins_have_rules(struct logins *logins);
/* Whether a refused attempt may have its lines in the logs. If not, the audit log counts it. */
bool logins_may_record(struct logins *logins, enum refusal_kind kind, struct address address);
/* Records a client whose TLS handshake has failed, and which therefore has named no user. */
void logins_record_handshake(struct logins *logins, struct address address,
                             const struct diag *failure);

/* A connection was refused for a limit before its login. */
void logins_count_refused_connection(struct logins *logins);
struct login_counts {
    uint64_t failed_logins, refused_connections;
};
struct login_counts logins_counts(const struct logins *logins);

/* Sets `role`. */
MUST_CHECK enum status login_find_role(struct login *login, struct diag *diag);
/* True: this node may lack a change of the role or of the rules that has been acknowledged. */
bool login_must_wait(const struct login *login);
/* Applies the first rule that matches, and sets `method` and `role`. With `may_wait` it first
 * tries for a short time to apply such changes. Fails: 28000, 57P03. */
MUST_CHECK enum status login_begin(struct login *login, struct diag *diag);
/* The rule allows MD5, and the role has such a password. Else login_verifier() counts. */
bool login_uses_md5(const struct login *login);
/* What the password is checked against: the role's verifier, or a decoy. */
struct verifier login_verifier(const struct login *login);
/* False: there were too many failures, and no password may be checked now. */
bool login_may_guess(const struct login *login);
void login_count_failure(const struct login *login);
/* `matches`: the client knows the role's password. Fails: 28P01. */
MUST_CHECK enum status login_judge_password(struct login *login, bool matches,
                                            struct diag *diag);
/* The outcome; `failure` is NULL if the client is in. */
void login_record(const struct login *login, const struct diag *failure);
