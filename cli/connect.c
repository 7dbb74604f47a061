/* connect.c: see connect.h. SPDX-License-Identifier: Apache-2.0 */
#include "cli/connect.h"
#include "base/macros.h"
#include "cli/connect_attempt.h"
#include "cli/local.h"

#include <arpa/inet.h>
#include <netdb.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#define RETRY_US 100000

static const char *
from_environment(const char *name, const char *otherwise)
{
    const char *value = getenv(name);
    return value != NULL && value[0] != '\0' ? value : otherwise;
}

/* The tools pass their own defaults to libpq, which would beat those of $PGSERVICE. So the
 * values of the service take the place of their variables, as they do in libpq. */
static void
adopt_service(void)
{
    static const char *const variables[] = {"PGHOST", "PGPORT", "PGUSER", "PGDATABASE"};
    PQconninfoOption *all =
        from_environment("PGSERVICE", NULL) != NULL ? PQconndefaults() : NULL;
    for (const PQconninfoOption *one = all; one != NULL && one->keyword != NULL; one++) {
        for (size_t i = 0; i < ARRAY_SIZE(variables); i++) {
            if (one->val != NULL && one->envvar != NULL &&
                strcmp(one->envvar, variables[i]) == 0) {
                setenv(variables[i], one->val, 1);
            }
        }
    }
    PQconninfoFree(all);
}

void
connect_options_init(struct connect_options *options)
{
    adopt_service();
    *options = (struct connect_options){.dir = from_environment("RUSTYDB_DIR", NULL),
                                        .user = from_environment("PGUSER", "postgres"),
                                        .database = from_environment("PGDATABASE", "postgres")};
}

bool
connect_option(struct connect_options *options, int option, const char *value)
{
    char *end = NULL;
    switch (option) {
    case 'h':
        options->host = value;
        return true;
    case 'D':
        options->dir = value;
        return true;
    case 'U':
        options->user = value;
        return true;
    case 'd':
        options->database = value;
        return true;
    case 'p': {
        long port = strtol(value, &end, 10);
        if (*end == '\0' && port > 0 && port < 65536) {
            options->port = value;
            return true;
        }
        fprintf(stderr, "--port must be between 1 and 65535, not \"%s\"\n", value);
        return false;
    }
    default:
        return false;
    }
}

static const struct {
    bool is_served;   /* a node has judged the login */
    bool may_come_up; /* waiting may help */
    const char *hint;
} causes[] = {
    [ATTEMPT_NO_SERVER] = {.hint = "Check --host and --port, which is [server] listen_port and "
                                   "not the port of REST or of the members."},
    [ATTEMPT_UNKNOWN_HOST] = {.hint = "Give --host a machine, or a node that `rusty-db-cluster "
                                      "status` lists."},
    [ATTEMPT_REFUSED] = {.may_come_up = true,
                         .hint = "Start the server, as with `systemctl start rustydb`, or give "
                                 "its --host and --port."},
    [ATTEMPT_TLS] = {.is_served = true,
                     .hint = "Check PGSSLMODE, PGSSLROOTCERT, PGSSLCERT and PGSSLKEY; see "
                             "docs/ops/security.md."},
    [ATTEMPT_PASSWORD] = {.is_served = true,
                          .hint = "Give the role's password in PGPASSWORD or in ~/.pgpass."},
    [ATTEMPT_ROLE] = {.is_served = true,
                      .hint = "Give --user a role that exists and may log in."},
    [ATTEMPT_CERTIFICATE] = {.is_served = true,
                             .hint = "Check PGSSLROOTCERT, PGSSLCERT and PGSSLKEY; see "
                                     "docs/ops/security.md."},
    [ATTEMPT_NOT_ADMITTED] =
        {.is_served = true,
         .hint = "Give --user a role that exists and may log in. With TLS, check "
                 "PGSSLCERT and PGSSLKEY; see docs/ops/security.md."},
    [ATTEMPT_DATABASE] = {.is_served = true,
                          .hint = "Leave --database out, and list the databases with \\l."},
    [ATTEMPT_FULL] = {.hint = "Close other connections, or raise [server] max_connections."},
    [ATTEMPT_CONNECTION_LIMIT] = {.is_served = true,
                                  .hint = "Close other connections, or raise the CONNECTION "
                                          "LIMIT of the role or the database."},
    [ATTEMPT_OUT_OF_SERVICE] = {.hint = "Connect to another node."},
    [ATTEMPT_NOT_READY] = {.may_come_up = true,
                           .hint = "The node waits for a primary: start a majority of the "
                                   "voters."},
    [ATTEMPT_OTHER_ERROR] = {.hint = "logs/rustydb.log of the node may say more."}};

PGconn *
connect_try(const char *host, const char *port)
{
    struct connect_options probe = {
        .user = "postgres", .database = "postgres", .sslmode = "prefer", .is_quiet = true};
    struct attempt_failure failure;
    return connect_attempt(host, port, &probe, &failure);
}

bool
connect_is_served(const char *port, const struct connect_options *options)
{
    struct connect_options probe = *options;
    struct attempt_failure failure;
    probe.is_quiet = true;
    PGconn *connection = connect_attempt("127.0.0.1", port, &probe, &failure);
    bool is_served = connection != NULL || causes[failure.cause].is_served;
    PQfinish(connection);
    return is_served;
}

static PGconn *
open_patiently(const char *host, const char *port, const struct connect_options *options)
{
    struct attempt_failure failure;
    for (int waited_ms = 0;; waited_ms += RETRY_US / 1000) {
        PGconn *connection = connect_attempt(host, port, options, &failure);
        if (connection != NULL) {
            return connection;
        }
        if (waited_ms >= CONNECT_PATIENCE_MS || !causes[failure.cause].may_come_up) {
            break;
        }
        usleep(RETRY_US);
    }
    fputs(failure.message, stderr);
    if (!failure.has_hint) {
        fprintf(stderr, "HINT: %s\n", causes[failure.cause].hint);
    }
    return NULL;
}

static bool
is_address(const char *host)
{
    unsigned char address[16];
    return strcmp(host, "localhost") == 0 || strchr(host, '/') != NULL ||
           inet_pton(AF_INET, host, address) == 1 || inet_pton(AF_INET6, host, address) == 1;
}

/* A row with the host, the SQL port and the REST port of the node `name`; NULL: they are not
 * known. A server that has just started learns the ports when it first reaches that node. */
static PGresult *
ask_for_node(PGconn *connection, const char *name)
{
    for (int waited_ms = 0;; waited_ms += RETRY_US / 1000) {
        PGresult *result = PQexecParams(
            connection,
            "SELECT host, sql_port, api_port FROM v$cluster_nodes WHERE node_name = $1", 1,
            NULL, &name, NULL, NULL, 0);
        bool is_member = PQresultStatus(result) == PGRES_TUPLES_OK && PQntuples(result) == 1;
        if (is_member && strcmp(PQgetvalue(result, 0, 1), "0") != 0) {
            return result;
        }
        PQclear(result);
        if (!is_member || waited_ms >= CONNECT_PATIENCE_MS) {
            return NULL;
        }
        usleep(RETRY_US);
    }
}

/* Takes `node`, of ask_for_node(). */
static PGconn *
open_node(PGresult *node, const struct connect_options *options)
{
    PGconn *connection =
        open_patiently(PQgetvalue(node, 0, 0), PQgetvalue(node, 0, 1), options);
    PQclear(node);
    return connection;
}

PGconn *
connect_member(PGconn *known, const char *name, const struct connect_options *options,
               int *api_port_out)
{
    PGresult *node = ask_for_node(known, name);
    if (node == NULL) {
        fprintf(stderr, "the address of node \"%s\" is not known\n", name);
        return NULL;
    }
    if (api_port_out != NULL) {
        *api_port_out = (int)strtol(PQgetvalue(node, 0, 2), NULL, 10);
    }
    return open_node(node, options);
}

int
connect_api_port(PGconn *connection)
{
    PGresult *node =
        PQexec(connection,
               "SELECT api_port FROM v$cluster_nodes JOIN v$raft_status USING (node_name)");
    bool is_found = PQresultStatus(node) == PGRES_TUPLES_OK && PQntuples(node) == 1;
    int port = is_found ? (int)strtol(PQgetvalue(node, 0, 0), NULL, 10) : 0;
    PQclear(node);
    return port;
}

/* --host is the name of a node or of a machine. The default server is asked for nodes
 * only if no machine has the name: it must not get a password that is meant for another one. */
static PGconn *
open_named(const char *port, const struct connect_options *options)
{
    char node_port[8];
    struct addrinfo *found = NULL;
    if (options->dir != NULL && local_node_port(options->dir, options->host, node_port)) {
        return open_patiently("127.0.0.1", node_port, options);
    }
    if (getaddrinfo(options->host, NULL, NULL, &found) == 0) {
        freeaddrinfo(found);
        return open_patiently(options->host, port, options);
    }
    struct attempt_failure failure;
    PGconn *nearby =
        connect_attempt(from_environment("PGHOST", "127.0.0.1"), port, options, &failure);
    PGresult *node = ask_for_node(nearby, options->host);
    PQfinish(nearby);
    return node != NULL ? open_node(node, options)
                        : open_patiently(options->host, port, options);
}

/* The local cluster of --dir, and no other server: a directory that is not the one meant must
 * not lead to whoever listens on the default port. */
static PGconn *
open_local(const struct connect_options *options)
{
    char port[8];
    if (!local_exists(options->dir)) {
        fprintf(stderr,
                "there is no local cluster in \"%s\"\nHINT: Give --dir or $RUSTYDB_DIR the "
                "directory "
                "of `rusty-db-cluster local up`, or give --host and --port.\n",
                options->dir);
        return NULL;
    }
    for (int waited_ms = 0; !local_any_port(options, port); waited_ms += RETRY_US / 1000) {
        if (waited_ms >= CONNECT_PATIENCE_MS) {
            fprintf(stderr,
                    "no node of the local cluster in \"%s\" answers\n"
                    "HINT: Start it with `rusty-db-cluster local up`.\n",
                    options->dir);
            return NULL;
        }
        usleep(RETRY_US);
    }
    return open_patiently("127.0.0.1", port, options);
}

PGconn *
connect_open(const struct connect_options *options)
{
    const char *port =
        options->port == NULL ? from_environment("PGPORT", "5432") : options->port;
    if (options->host != NULL && !is_address(options->host)) {
        return open_named(port, options);
    }
    if (options->host == NULL && options->port == NULL && options->dir != NULL) {
        return open_local(options);
    }
    return open_patiently(options->host == NULL ? from_environment("PGHOST", "127.0.0.1")
                                                : options->host,
                          port, options);
}
