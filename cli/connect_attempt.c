/* connect_attempt.c: see connect_attempt.h.
 *
 * libpq has no accessor for the SQLSTATE of a failed login. It shows the code only in verbose
 * messages, which can be chosen only for a connection that the caller drives.
 * SPDX-License-Identifier: Apache-2.0 */
#include "cli/connect_attempt.h"
#include "base/error_routines.h"
#include "base/errors.h"
#include "base/macros.h"

#include <errno.h>
#include <netdb.h>
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <time.h>
#include <unistd.h>

#define CODE_SIZE 5
#define REDIAL_MS 1000
#define LOCATION "LOCATION:  "

/* The first row that fits decides. A row without a routine fits any, and also the errors of
 * release 0.6.0, which name none. */
static const struct {
    const char *sqlstate;
    const char *routine;
    enum attempt_cause cause;
} causes[] = {
    {SQLSTATE_INVALID_PASSWORD, "", ATTEMPT_PASSWORD},
    {SQLSTATE_INVALID_AUTHORIZATION_SPECIFICATION, ERROR_ROUTINE_ROLE_LOGIN, ATTEMPT_ROLE},
    {SQLSTATE_INVALID_AUTHORIZATION_SPECIFICATION, ERROR_ROUTINE_AUTHENTICATION,
     ATTEMPT_CERTIFICATE},
    {SQLSTATE_INVALID_AUTHORIZATION_SPECIFICATION, "", ATTEMPT_NOT_ADMITTED},
    {SQLSTATE_INVALID_CATALOG_NAME, "", ATTEMPT_DATABASE},
    {SQLSTATE_INSUFFICIENT_PRIVILEGE, "", ATTEMPT_ROLE},
    {SQLSTATE_TOO_MANY_CONNECTIONS, ERROR_ROUTINE_ROLE_LOGIN, ATTEMPT_CONNECTION_LIMIT},
    {SQLSTATE_TOO_MANY_CONNECTIONS, ERROR_ROUTINE_DATABASE_LOGIN, ATTEMPT_CONNECTION_LIMIT},
    {SQLSTATE_TOO_MANY_CONNECTIONS, "", ATTEMPT_FULL},
    {SQLSTATE_CANNOT_CONNECT_NOW, ERROR_ROUTINE_SHUTDOWN, ATTEMPT_OTHER_ERROR},
    {SQLSTATE_CANNOT_CONNECT_NOW, ERROR_ROUTINE_STARTUP, ATTEMPT_NOT_READY},
    {SQLSTATE_CANNOT_CONNECT_NOW, "", ATTEMPT_NOT_READY}};

/* Both arguments point into libpq's message, so more text follows them. */
static enum attempt_cause
cause_of(const char *code, const char *routine, bool has_hint)
{
    for (size_t i = 0; i < ARRAY_SIZE(causes); i++) {
        if (strncmp(code, causes[i].sqlstate, CODE_SIZE) == 0 &&
            strncmp(routine, causes[i].routine, strlen(causes[i].routine)) == 0) {
            bool is_out_of_service = causes[i].cause == ATTEMPT_NOT_READY &&
                                     causes[i].routine[0] == '\0' && has_hint;
            return is_out_of_service ? ATTEMPT_OUT_OF_SERVICE : causes[i].cause;
        }
    }
    return ATTEMPT_OTHER_ERROR;
}

/* The code in a line of the form "SEVERITY:  CODE: message"; NULL: it has another form. */
static const char *
code_in(const char *line, size_t size)
{
    const char *mark = memmem(line, size, ":  ", 3);
    const char *code = mark != NULL ? mark + 3 : "";
    bool is_code = strspn(code, "0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZ") == CODE_SIZE &&
                   strncmp(code + CODE_SIZE, ": ", 2) == 0;
    return is_code ? code : NULL;
}

static void
append(struct attempt_failure *failure, const char *from, const char *to)
{
    size_t used = strlen(failure->message);
    snprintf(failure->message + used, sizeof(failure->message) - used, "%.*s", (int)(to - from),
             from);
}

/* Splits libpq's verbose message into its fields, from `offset` on. The last error
 * decides the cause. */
static void
read_fields(const PGconn *connection, size_t offset, struct attempt_failure *failure)
{
    const char *verbose = PQerrorMessage(connection);
    verbose += MIN(offset, strlen(verbose));
    const char *last_code = NULL, *routine = "";
    bool has_hint = false; /* the last error has one */
    for (const char *line = verbose, *end; *line != '\0'; line = end) {
        end = strchrnul(line, '\n');
        end += *end == '\n';
        const char *code = code_in(line, (size_t)(end - line));
        has_hint = code == NULL && (has_hint || strncmp(line, "HINT:", 5) == 0);
        failure->has_hint |= has_hint;
        if (code != NULL) {
            last_code = code;
            routine = "";
            append(failure, line, code);
            append(failure, code + CODE_SIZE + 2, end);
        } else if (strncmp(line, LOCATION, strlen(LOCATION)) == 0) {
            routine = line + strlen(LOCATION);
        } else {
            append(failure, line, end);
        }
    }
    if (last_code != NULL) {
        failure->cause = cause_of(last_code, routine, has_hint);
    }
}

static void
print_notice(void *unused, const PGresult *notice)
{
    UNUSED(unused);
    char *text = PQresultVerboseErrorMessage(notice, PQERRORS_DEFAULT, PQSHOW_CONTEXT_ERRORS);
    fputs(text != NULL ? text : "", stderr);
    PQfreemem(text);
}

static int64_t
now_ms(void)
{
    struct timespec now;
    clock_gettime(CLOCK_MONOTONIC, &now);
    return (int64_t)now.tv_sec * 1000 + now.tv_nsec / 1000000;
}

/* Returns the events of the socket, or 0 at the deadline. */
static int
await_socket(int fd, short events, int64_t deadline_ms)
{
    struct pollfd wanted = {.fd = fd, .events = events};
    int count = 0;
    do {
        int64_t left_ms = deadline_ms - now_ms();
        count = poll(&wanted, 1, left_ms > 0 ? (int)left_ms : 0);
    } while (count < 0 && errno == EINTR);
    return count > 0 ? wanted.revents : 0;
}

/* A server answers the request for TLS with one letter. */
static bool
answers_tls_request(int fd)
{
    char answer = 0;
    return recv(fd, &answer, 1, MSG_PEEK | MSG_DONTWAIT) == 1 &&
           (answer == 'S' || answer == 'N');
}

/* Tells a machine that refuses the connection from one that is out of reach. To read the error
 * of libpq's socket would clear it, so this function dials the same address again. */
static bool
is_in_reach(const PGconn *connection)
{
    const struct addrinfo wanted = {.ai_flags = AI_NUMERICHOST, .ai_socktype = SOCK_STREAM};
    struct addrinfo *found = NULL;
    if (getaddrinfo(PQhostaddr(connection), PQport(connection), &wanted, &found) != 0) {
        return false;
    }
    int fd = socket(found->ai_family, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0);
    int error = fd >= 0 && connect(fd, found->ai_addr, found->ai_addrlen) == 0 ? 0 : errno;
    socklen_t size = sizeof(error);
    if (error == EINPROGRESS && await_socket(fd, POLLOUT, now_ms() + REDIAL_MS) != 0) {
        getsockopt(fd, SOL_SOCKET, SO_ERROR, &error, &size);
    }
    if (fd >= 0) {
        close(fd);
    }
    freeaddrinfo(found);
    return error == 0 || error == ECONNREFUSED;
}

/* What a failure of the next step means, if the server sends no error. */
static enum attempt_cause
cause_at_step(PGconn *connection, int events, enum attempt_cause before)
{
    if (PQstatus(connection) == CONNECTION_STARTED) {
        /* One address of a list that refuses is a reason to wait, whatever the others do. */
        bool is_refused =
            (events & POLLERR) != 0 && (before == ATTEMPT_REFUSED || is_in_reach(connection));
        return is_refused ? ATTEMPT_REFUSED : ATTEMPT_NO_SERVER;
    }
    if (PQstatus(connection) == CONNECTION_SSL_STARTUP) {
        return answers_tls_request(PQsocket(connection)) ? ATTEMPT_TLS : before;
    }
    /* With TLS 1.3, a refusal of the client's certificate arrives after the handshake. */
    bool is_first_exchange = PQstatus(connection) == CONNECTION_MADE ||
                             PQstatus(connection) == CONNECTION_AWAITING_RESPONSE;
    return is_first_exchange && PQsslInUse(connection) ? ATTEMPT_TLS : ATTEMPT_NO_SERVER;
}

/* Makes libpq go on to the next address. Returns the size of its message up to the end of the
 * report of that reset, which is one line and perhaps an indented one. */
static size_t
give_up_address(PGconn *connection, PostgresPollingStatusType *wanted_out)
{
    size_t size = strlen(PQerrorMessage(connection));
    shutdown(PQsocket(connection), SHUT_RDWR);
    *wanted_out = PQconnectPoll(connection);
    const char *message = PQerrorMessage(connection);
    size = MIN(size, strlen(message));
    do {
        size += strcspn(message + size, "\n");
        size += message[size] == '\n';
    } while (message[size] == '\t');
    return size;
}

/* Drives the connection until it is made or has failed. False: a host has taken the connection
 * and is silent, after which libpq cannot be made to go on. */
static bool
drive(PGconn *connection, struct attempt_failure *failure)
{
    static const char expired[] = "timeout expired\n";
    PostgresPollingStatusType wanted = PGRES_POLLING_WRITING;
    int64_t deadline_ms = now_ms() + ATTEMPT_TIMEOUT_MS;
    size_t read_size = 0; /* of libpq's message, which grows with each address */
    while (PQstatus(connection) != CONNECTION_OK && PQstatus(connection) != CONNECTION_BAD) {
        bool is_dialing = PQstatus(connection) == CONNECTION_STARTED;
        deadline_ms = is_dialing ? now_ms() + ATTEMPT_TIMEOUT_MS : deadline_ms;
        int events =
            await_socket(PQsocket(connection),
                         wanted == PGRES_POLLING_READING ? POLLIN : POLLOUT, deadline_ms);
        if (events != 0) {
            failure->cause = cause_at_step(connection, events, failure->cause);
            wanted = PQconnectPoll(connection);
            continue;
        }
        failure->cause = ATTEMPT_NO_SERVER;
        read_fields(connection, read_size, failure);
        append(failure, expired, expired + strlen(expired));
        if (!is_dialing) {
            return false;
        }
        read_size = give_up_address(connection, &wanted);
    }
    if (PQconnectionNeedsPassword(connection)) {
        failure->cause = ATTEMPT_PASSWORD;
    }
    read_fields(connection, read_size, failure);
    return true;
}

static bool
is_unknown(const char *host)
{
    struct addrinfo *found = NULL;
    if (host == NULL || host[0] == '\0' || host[0] == '/') {
        return false;
    }
    if (getaddrinfo(host, NULL, NULL, &found) != 0) {
        return true;
    }
    freeaddrinfo(found);
    return false;
}

static bool
begins_with_item(const char *list, const char *item)
{
    size_t size = strcspn(list, ",");
    return size == 0 || (size == strlen(item) && strncmp(list, item, size) == 0);
}

/* Moves both lists behind the host of `connection`. False: it was the last one. */
static bool
skip_host(const PGconn *connection, const char **hosts_io, const char **ports_io)
{
    for (bool is_found = false; !is_found;) {
        const char *host_end = strchr(*hosts_io, ','), *port_end = strchr(*ports_io, ',');
        if (host_end == NULL) {
            return false;
        }
        is_found = begins_with_item(*hosts_io, PQhost(connection)) &&
                   begins_with_item(*ports_io, PQport(connection));
        *hosts_io = host_end + 1;
        *ports_io = port_end != NULL ? port_end + 1 : *ports_io;
    }
    return true;
}

static PGconn *
start(const char *hosts, const char *ports, const struct connect_options *options)
{
    const char *keys[] = {"host",
                          "port",
                          "user",
                          "dbname",
                          "application_name",
                          "connect_timeout",
                          "gssencmode",
                          "sslmode",
                          "options",
                          "client_encoding",
                          NULL};
    const char *values[] = {hosts,
                            ports,
                            options->user,
                            options->database,
                            "rusty-db-cli",
                            "5", /* for PQreset() */
                            "disable",
                            options->sslmode,
                            options->is_quiet ? "-c client_min_messages=error" : NULL,
                            getenv("PGCLIENTENCODING") == NULL ? "UTF8" : NULL,
                            NULL};
    return PQconnectStartParams(keys, values, 0);
}

PGconn *
connect_attempt(const char *hosts, const char *ports, const struct connect_options *options,
                struct attempt_failure *failure_out)
{
    *failure_out = (struct attempt_failure){0};
    for (bool has_more = true; has_more;) {
        PGconn *connection = start(hosts, ports, options);
        if (PQstatus(connection) == CONNECTION_BAD && is_unknown(PQhost(connection))) {
            failure_out->cause = ATTEMPT_UNKNOWN_HOST;
        }
        PGVerbosity verbosity = PQsetErrorVerbosity(connection, PQERRORS_VERBOSE);
        PQnoticeReceiver receiver = PQsetNoticeReceiver(connection, print_notice, NULL);
        bool has_ended = drive(connection, failure_out);
        if (PQstatus(connection) == CONNECTION_OK) {
            PQsetErrorVerbosity(connection, verbosity);
            PQsetNoticeReceiver(connection, receiver, NULL);
            return connection;
        }
        has_more = !has_ended && skip_host(connection, &hosts, &ports);
        PQfinish(connection);
    }
    return NULL;
}
