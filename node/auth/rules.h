/* rules.h: [auth] rules, which are lines of pg_hba.conf, parsed and checked.
 *
 * Promises: a word that is not understood is an error, never ignored. Rules that would let a
 *           stranger from another machine in are refused unless the node is `insecure`.
 * Thread:   any; a list never changes. Loading waits for the name service.
 * Fails:    F0000.
 * See:      docs/ops/security.md.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "base/address.h"
#include "node/config/settings.h"

enum auth_method { AUTH_REJECT, AUTH_TRUST, AUTH_PASSWORD };

enum auth_name_kind {
    AUTH_NAME_EXACT,
    AUTH_NAME_ALL,
    AUTH_NAME_GROUP,      /* +group */
    AUTH_NAME_SAME_USER,  /* the database has the role's name */
    AUTH_NAME_SAME_ROLE,  /* the database has the name of one of its groups */
    AUTH_NAME_REPLICATION /* matches nothing: there are no such connections */
};

struct auth_name {
    const struct auth_name *next;
    enum auth_name_kind kind;
    const char *text;
};

struct auth_network {
    const struct auth_network *next;
    struct address prefix;
    unsigned bits;
};

struct auth_rule {
    const char *line; /* as it was written */
    bool with_tls, without_tls;
    const struct auth_name *databases, *roles;
    const struct auth_network *networks; /* NULL: all */
    enum auth_method method;
    bool allows_md5;            /* of AUTH_PASSWORD */
    bool needs_certificate;     /* of the role */
    bool needs_any_certificate; /* of any user */
};

struct auth_rules {
    _Atomic(unsigned) references;
    struct arena arena;
    bool is_default; /* none are configured: one rule trusts everybody */
    unsigned count;
    struct auth_rule *list;
};

/* `settings` are those that the node runs with; after SIGHUP, `lines` are newer. */
MUST_CHECK enum status auth_rules_load(const struct settings *settings, struct text_list lines,
                                       struct auth_rules **rules_out, struct diag *diag);
void auth_rules_unref(struct auth_rules *rules); /* NULL is fine */
bool auth_rule_covers(const struct auth_rule *rule, struct address address, bool encrypted);
