/* connect.h: how the command-line programs reach a node.
 *
 * Promises: --host takes an address or a node's name; names are looked up in the local
 * cluster's directory (--dir, $RUSTYDB_DIR) or, without one, by asking the server at the port.
 *           --dir alone means a node of that cluster, whichever answers, and nobody else.
 *           A server that is just starting is waited for, CONNECT_PATIENCE_MS at most.
 *           Environment, password file and certificates count as for libpq. No prompt.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include <libpq-fe.h>
#include <stdbool.h>

#define CONNECT_PATIENCE_MS 5000

struct connect_options {
    const char *host, *port, *dir, *user, *database;
    const char *sslmode; /* NULL: PGSSLMODE */
    bool is_quiet; /* for a poll: the server sends no warning, as of an expiring certificate */
};

void connect_options_init(struct connect_options *options);
/* One of h, p, D, U, d. False: not a valid value (said on stderr). */
bool connect_option(struct connect_options *options, int option, const char *value);
/* NULL: the reason is on stderr. */
PGconn *connect_open(const struct connect_options *options);
/* The same for the member `name` of the cluster that `known` is connected to.
 * `api_port_out` may be NULL. */
PGconn *connect_member(PGconn *known, const char *name, const struct connect_options *options,
                       int *api_port_out);
/* The REST port of the node at the other end. 0: it does not tell; see PQerrorMessage(). */
int connect_api_port(PGconn *connection);
/* Does the node at this port of loopback judge logins, whether or not it accepts this one? */
bool connect_is_served(const char *port, const struct connect_options *options);
/* A probe of a local cluster, without patience and words. It logs in as postgres, with TLS if
 * that is offered: a PGUSER or PGSSLMODE that is meant for other servers does not count. */
PGconn *connect_try(const char *host, const char *port);
