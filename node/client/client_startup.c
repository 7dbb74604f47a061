/* client_startup.c: from the first bytes of a connection to its session.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/error_routines.h"
#include "base/errors.h"
#include "base/tls.h"
#include "node/client/client_login.h"
#include "node/client/frontend_internal.h"
#include "node/integrity/integrity.h"
#include "node/router/relay.h"
#include "node/router/replay.h"
#include "node/security/certificate.h"
#include "node/services/held_files.h"
#include "sql/catalog/objects/database.h"
#include "sql/sql_move.h"

#include <stdio.h>
#include <stdlib.h>
#include <strings.h>

#define OPTIONS_MAX 64
#define OPERATORS_PLACES 3U /* beyond max_connections */

struct startup {
    const char *user, *database, *replication;
    uint64_t router_id;           /* of the node whose router this is; 0: a client of ours */
    struct earlier_login earlier; /* with router_id: of the client there */
    uint32_t
        database_id;  /* with router_id: to which it logged in; 0: the router did not tell */
    uint32_t pid;     /* with router_id: of the client there; 0: the router did not tell */
    const char *peer; /* with pid: the client's "host:port" */
    const char *tls;  /* with router_id: of the client there; NULL: the router did not tell */
    bool repeats;     /* with router_id: see client->router_repeats */
    bool is_admitted; /* with router_id: sql_is_login_confirmed() there */
    unsigned option_count;
    struct {
        const char *name, *value;
    } options[OPTIONS_MAX];
};

void
client_fail(struct client *client, const char *severity, const struct diag *diag)
{
    bool fatal = severity[0] == 'F' || strcmp(diag->sqlstate, SQLSTATE_ADMIN_SHUTDOWN) == 0;
    client_say_error(client, fatal ? "FATAL" : severity, diag);
    if (fatal) {
        client_move(client, CLIENT_ON_FATAL);
    } else if (client->session != NULL) {
        client->has_refused |= strcmp(diag->sqlstate, SQLSTATE_NOT_PRIMARY) == 0;
        sql_activity_error(client->session, diag);
        replay_note_error(client, diag);
    }
}

/* A stream of PostgreSQL's log cannot be had: that log does not exist here. */
static enum status
check_replication(const char *value, struct diag *diag)
{
    static const char *const off[] = {"false", "off", "no", "0"};
    bool is_off = value == NULL;
    for (size_t i = 0; i < ARRAY_SIZE(off) && !is_off; i++) {
        is_off = strcasecmp(value, off[i]) == 0;
    }
    return is_off ? STATUS_OK
                  : diag_fail(diag, STATUS_UNSUPPORTED, SQLSTATE_FEATURE_NOT_SUPPORTED,
                              "replication connections are not supported");
}

static bool
is_protocol_option(const char *name)
{
    return strncmp(name, "_pq_.", 5) == 0;
}

static enum status
read_parameters(struct slice body, struct startup *startup, struct diag *diag)
{
    struct reader reader = reader_make(body);
    for (;;) {
        const char *name = read_cstring(&reader);
        if (name == NULL || name[0] == '\0') {
            break;
        }
        const char *value = read_cstring(&reader);
        if (value == NULL || startup->option_count == OPTIONS_MAX) {
            reader.failed = true;
            break;
        }
        if (strcmp(name, "user") == 0) {
            startup->user = value;
        } else if (strcmp(name, "database") == 0) {
            startup->database = value;
        } else if (relay_is_option(name) && startup->tls != NULL && startup->router_id != 0) {
            continue; /* a router of 0.6.0 passes on its client's settings of these names */
        } else if (strcmp(name, ROUTER_OPTION) == 0) {
            char *end = NULL;
            startup->router_id = strtoull(value, &end, 10);
            startup->earlier.role_id = (uint32_t)strtoul(end, &end, 10);
            startup->pid = (uint32_t)strtoul(end, &end, 10) & INT32_MAX;
            startup->peer = end + strspn(end, " ");
        } else if (strcmp(name, ROUTER_DATABASE_OPTION) == 0) {
            startup->database_id = (uint32_t)strtoul(value, NULL, 10);
        } else if (strcmp(name, ROUTER_SUPERUSER_OPTION) == 0) {
            startup->earlier.tells_superuser = true;
            startup->earlier.was_superuser = strcmp(value, "on") == 0;
        } else if (strcmp(name, ROUTER_TLS_OPTION) == 0) {
            startup->tls = value;
        } else if (strcmp(name, ROUTER_REPEATS_OPTION) == 0) {
            startup->repeats = true;
            startup->is_admitted = strcmp(value, ROUTER_ADMITTED) == 0;
        } else if (strcmp(name, "replication") == 0) {
            startup->replication = value;
        } else if (!is_protocol_option(name)) {
            startup->options[startup->option_count].name = name;
            startup->options[startup->option_count++].value = value;
        }
    }
    if (!reader_done(&reader)) {
        return diag_fail(diag, STATUS_INVALID, SQLSTATE_PROTOCOL_VIOLATION,
                         "invalid startup packet layout: expected terminator as last byte");
    }
    if (startup->user == NULL || startup->user[0] == '\0') {
        return diag_fail(diag, STATUS_INVALID, SQLSTATE_INVALID_AUTHORIZATION_SPECIFICATION,
                         "no PostgreSQL user name specified in startup packet");
    }
    if (startup->database == NULL || startup->database[0] == '\0') {
        startup->database = startup->user;
    }
    return check_replication(startup->replication, diag);
}

/* The next word of `options`, in its place; a backslash takes a blank's meaning away. NULL: the
 * end. */
static char *
next_word(char **rest)
{
    char *from = *rest + strspn(*rest, " \t\n"), *to = from, *word = from;
    if (*from == '\0') {
        return NULL;
    }
    while (*from != '\0' && strchr(" \t\n", *from) == NULL) {
        from += from[0] == '\\' && from[1] != '\0';
        *to++ = *from++;
    }
    *rest = *from == '\0' ? from : from + 1;
    *to = '\0';
    return word;
}

/* name=value; in --name-of-it=value a minus stands for an underscore. */
static enum status
apply_assignment(struct client *client, char *text, bool is_long, struct diag *diag)
{
    char *equals = strchr(text, '=');
    if (equals == NULL) {
        return diag_fail(diag, STATUS_INVALID, SQLSTATE_SYNTAX_ERROR,
                         is_long ? "--%s requires a value" : "-c %s requires a value", text);
    }
    *equals = '\0';
    for (char *at = text; is_long && *at != '\0'; at++) {
        *at = *at == '-' ? '_' : *at;
    }
    return sql_set(client->session, text, equals + 1, diag);
}

static enum status
apply_options(struct client *client, const char *options, struct diag *diag)
{
    char *rest = arena_strdup(&client->message_arena, options);
    for (char *word; (word = next_word(&rest)) != NULL;) {
        bool is_long = strncmp(word, "--", 2) == 0;
        char *assignment = word + 2;
        if (strcmp(word, "-c") == 0) {
            assignment = next_word(&rest);
        }
        if (assignment == NULL || (!is_long && strncmp(word, "-c", 2) != 0)) {
            return diag_fail(diag, STATUS_INVALID, SQLSTATE_SYNTAX_ERROR,
                             "invalid command-line argument for server process: %s", word);
        }
        TRY(apply_assignment(client, assignment, is_long, diag));
    }
    return STATUS_OK;
}

/* Otherwise one ALTER SYSTEM of a newer setting would lock all clients of that server out. */
static enum status
set_if_known(struct client *client, const char *name, const char *value, struct diag *diag)
{
    bool is_unknown = strchr(name, '.') == NULL && sql_setting(client->session, name) == NULL;
    return is_unknown ? STATUS_OK : sql_set(client->session, name, value, diag);
}

/* One setting of the packet; "options" may hold several. */
static enum status
apply_option(struct client *client, const char *name, const char *value, struct diag *diag)
{
    if (strcmp(name, "application_name") == 0) { /* its bytes may be in any encoding */
        char *ascii = arena_strdup(&client->message_arena, value);
        for (char *at = ascii; *at != '\0'; at++) {
            *at = (char)((uint8_t)*at < ENCODING_ASCII_END ? *at : '?');
        }
        value = ascii;
    } else if (!client->is_relayed) {
        /* As in PostgreSQL, its bytes are in the encoding of the database. */
        const struct encoding *raw = encoding_of_database(DATABASE_SQL_ASCII);
        struct slice text = slice_from_text(value);
        TRY(encoding_decode(sql_encoding_map(client->session, raw), &text,
                            &client->message_arena, diag));
        value = arena_strndup(&client->message_arena, text.data, text.size);
    }
    if (strcmp(name, "options") == 0) {
        return apply_options(client, value, diag);
    }
    if (client->router_repeats && sql_is_superuser_setting(name)) {
        return STATUS_OK; /* its value follows in a record */
    }
    return client->is_relayed ? set_if_known(client, name, value, diag)
                              : sql_set(client->session, name, value, diag);
}

/* The programs that operators use come in when all other places are taken. */
static bool
is_operators(const struct startup *startup)
{
    bool is = false;
    for (unsigned i = 0; i < startup->option_count; i++) {
        is = is || (strcmp(startup->options[i].name, "application_name") == 0 &&
                    strncmp(startup->options[i].value, "rusty-db-", 9) == 0);
    }
    return is;
}

/* The level is set only after the login, which must know it earlier. */
static bool
asks_for_stale_reads(const struct startup *startup)
{
    bool asks = false;
    for (unsigned i = 0; i < startup->option_count; i++) {
        const char *name = startup->options[i].name, *value = startup->options[i].value;
        asks |= strcmp(name, "options") == 0
                    ? strstr(value, "read_consistency=local") != NULL ||
                          strstr(value, "read_consistency=bounded") != NULL
                    : strcmp(name, "rustydb.read_consistency") == 0 &&
                          (strcmp(value, "local") == 0 || strcmp(value, "bounded") == 0);
    }
    return asks;
}

static enum status
take_place(struct client *client, const struct startup *startup, struct diag *diag)
{
    const struct settings *settings = &client->services->settings;
    const struct sql_login *role = &client->login->attempt.role;
    struct admission admission = {.place = PLACE_PROGRAM,
                                  .count_max = client->frontend->max_connections,
                                  .sessions_max = client->frontend->sessions_max,
                                  .role_count_max = -1,
                                  .database_count_max = -1};
    if (startup->router_id != 0) {
        admission.place = PLACE_ROUTER;
        admission.count_max *= CLUSTER_MEMBERS_MAX - 1;
    } else if (role->is_superuser) {
        unsigned extra_count = is_operators(startup) ? OPERATORS_PLACES : 0;
        admission.count_max += extra_count;
        admission.sessions_max += extra_count;
    } else if (role->can_login && role->database_exists) { /* else sql_session_open() fails */
        admission.reserved_count = (unsigned)settings->server_superuser_reserved_connections;
        admission.role_count_max = role->role_connection_limit;
        admission.database_count_max = role->database_connection_limit;
    }
    client->role_id = role->role_id;
    return clients_admit(&client->frontend->clients, client, &admission, diag);
}

void
client_explain_no_primary(const struct client *client, struct diag *diag)
{
    held_files_explain_loss(client->services, diag);
    certificate_explain_objection(client->services, diag);
}

static enum status
check_serving(const struct client *client, struct diag *diag)
{
    struct frontend *frontend = client->frontend;
    if (atomic_load(&frontend->hold.stops) || atomic_load(&client->lane->stopping)) {
        UNUSED(diag_fail(diag, STATUS_AGAIN, SQLSTATE_CANNOT_CONNECT_NOW,
                         "the database system is shutting down"));
        diag_routine(diag, ERROR_ROUTINE_SHUTDOWN);
        return STATUS_AGAIN;
    }
    if (repair_is_pending(frontend->integrity)) {
        UNUSED(diag_fail(diag, STATUS_AGAIN, SQLSTATE_CANNOT_CONNECT_NOW,
                         "this node is repairing its pages"));
        diag_hint(diag, "Connect to another node, or try again later.");
        return STATUS_AGAIN;
    }
    /* The login might hang, and then a client would not try the next node of its list. */
    if (cluster_has_dropped_out(frontend->services->cluster) ||
        (cluster_pages_hang(frontend->services->cluster) &&
         !role_is_primary(frontend->services->role))) {
        UNUSED(diag_fail(diag, STATUS_AGAIN, SQLSTATE_CANNOT_CONNECT_NOW,
                         "this node is stalled, probably by a disk that hangs"));
        diag_hint(diag, "Connect to another node, and check the volumes of this one.");
        return STATUS_AGAIN;
    }
    if (!sql_engine_ready(frontend->services->engine) ||
        !log_waits_has_caught_up(frontend->services->log_waits)) {
        UNUSED(diag_fail(diag, STATUS_AGAIN, SQLSTATE_CANNOT_CONNECT_NOW,
                         "the database system is starting up"));
        diag_routine(diag, ERROR_ROUTINE_STARTUP);
        client_explain_no_primary(client, diag);
        diag_detail(diag, "%s",
                    cluster_leader_id(frontend->services->cluster) != 0
                        ? "This node is catching up with the log."
                        : "There is no primary. An election needs a majority of the voters, "
                          "each with the data directory that it had.");
        return STATUS_AGAIN;
    }
    return STATUS_OK;
}

static void
warn_of_certificate(struct client *client)
{
    struct diag warning = {0};
    if (certificate_warns_user(client->services, client->stream, client->user, &warning) &&
        strcmp(sql_setting(client->session, "client_min_messages"), "error") != 0) {
        wire_report(&client->out, 'N', "WARNING", &warning);
    }
}

/* "host:port" as streams name their other end. */
static struct sql_end
end_named(const char *name)
{
    struct sql_end end = {0};
    const char *colon = strrchr(name, ':');
    if (colon != NULL && (size_t)(colon - name) < sizeof(end.host)) {
        memcpy(end.host, name, (size_t)(colon - name));
        end.port = (uint16_t)strtoul(colon + 1, NULL, 10);
    }
    return end;
}

static struct sql_end
own_end(const struct client *client)
{
    const struct settings *settings = &client->services->settings;
    struct sql_end end = {.port = (uint16_t)settings->server_listen_port};
    snprintf(end.host, sizeof(end.host), "%s",
             client->own_host[0] != '\0' ? client->own_host : settings->server_listen_host);
    return end;
}

struct sql_session_options
client_session_options(struct client *client)
{
    return (struct sql_session_options){.user = client->user,
                                        .database = client->database,
                                        .waiter = &client->waiter,
                                        .committed = client_committed,
                                        .submitting = client_submitting,
                                        .commits_part = client_commits_part,
                                        .terminate = client_terminate,
                                        .term_ended = relay_note_term_end,
                                        .notified = client_notified,
                                        .ask_primary = relay_ask_primary,
                                        .arg = client,
                                        .session_no = client->pid,
                                        .client = end_named(client->peer),
                                        .server = own_end(client),
                                        .tls = client->tls};
}

static enum status
open_session(struct client *client, const struct startup *startup, struct diag *diag)
{
    TRY(check_serving(client, diag));
    TRY(take_place(client, startup, diag));
    struct sql_session_options options = client_session_options(client);
    options.notified = startup->router_id != 0 ? NULL : options.notified;
    options.ask_primary = startup->router_id != 0 ? NULL : options.ask_primary;
    if (startup->router_id == 0) {
        tls_describe(client->stream, client->tls);
    } else if (startup->tls != NULL) {
        snprintf(client->tls, sizeof(client->tls), "%s", startup->tls);
    }
    if (startup->router_id != 0 && startup->pid != 0) { /* one identity on both nodes */
        options.router_id = startup->router_id;
        options.session_no = startup->pid;
        options.client = end_named(startup->peer);
    }
    const char *names[OPTIONS_MAX + 1] = {0}; /* a router sends all that the login has given */
    for (unsigned i = 0; i < startup->option_count; i++) {
        names[i] = startup->options[i].name;
    }
    options.stored_names = startup->router_id != 0 ? names : NULL;
    options.is_admitted = startup->router_id != 0 && startup->is_admitted;
    options.has_caught_up = client->login->attempt.has_caught_up;
    const struct earlier_login earlier =
        startup->router_id != 0 ? startup->earlier : (struct earlier_login){0};
    TRY(sql_session_reopen(client->services->engine, &options, &earlier, &client->session,
                           diag));
    TRY(client_login_require_role(client->login, sql_login_role(client->session), diag));
    if (startup->router_id != 0 && startup->database_id != 0) {
        TRY(sql_require_database(client->session, startup->database_id, diag));
    }
    client->shown_pid = (uint32_t)options.session_no;
    client->is_relayed = startup->router_id != 0;
    client->router_repeats = client->is_relayed && startup->repeats;
    atomic_store(&client->router_id, startup->router_id);
    for (unsigned i = 0; i < startup->option_count; i++) {
        TRY(apply_option(client, startup->options[i].name, startup->options[i].value, diag));
    }
    wire_authentication_ok(&client->out);
    warn_of_certificate(client);
    client_report_settings(client);
    wire_key_data(&client->out, client->pid, client->secret);
    wire_ready(&client->out, SQL_TXN_IDLE);
    sql_activity_end(client->session, SQL_TXN_IDLE);
    client_move(client, CLIENT_ON_SESSION);
    if (!client->is_relayed && client->rest_role_id == 0) {
        client->at_unit_end = true;
        atomic_store(&client->unit_state, UNIT_BETWEEN);
    }
    return STATUS_OK;
}

/* A newer minor version, or protocol options other than the router's: the client is told the
 * version that is served and the names of those options. `body` has been checked. */
static void
negotiate(struct client *client, uint32_t code, struct slice body)
{
    struct reader reader = reader_make(body);
    struct buf names = BUF_EMPTY;
    uint32_t count = 0;
    for (const char *name; (name = read_cstring(&reader)) != NULL && name[0] != '\0';) {
        UNUSED(read_cstring(&reader));
        if (is_protocol_option(name) && !relay_is_option(name)) {
            wire_cstring(&names, name);
            count++;
        }
    }
    if (code != WIRE_PROTOCOL_3 || count > 0) {
        size_t start = wire_begin(&client->out, 'v');
        buf_be32(&client->out, WIRE_PROTOCOL_3);
        buf_be32(&client->out, count);
        buf_append(&client->out, names.data, names.size);
        wire_end(&client->out, start);
    }
    buf_deinit(&names);
}

static enum status
begin_login(struct client *client, uint32_t code, struct slice body, struct diag *diag)
{
    if (code >> 16 != 3) {
        return diag_fail(diag, STATUS_UNSUPPORTED, SQLSTATE_FEATURE_NOT_SUPPORTED,
                         "unsupported frontend protocol %u.%u: server supports 3.0 to 3.0",
                         code >> 16, code & 0xffff);
    }
    struct arena *arena = &client->login->arena;
    struct startup *startup = arena_new(arena, struct startup);
    client->login->startup = startup;
    TRY(read_parameters(arena_copy(arena, body), startup, diag));
    negotiate(client, code, body);
    /* Long names are cut once, here, so that rules and catalogs see the same ones. */
    snprintf(client->user, sizeof(client->user), "%s", startup->user);
    snprintf(client->database, sizeof(client->database), "%s", startup->database);
    client_login_describe(client, startup->router_id != 0);
    TRY(check_serving(client, diag));
    if (startup->router_id != 0) {
        return client_login_begin_relayed(client, startup->earlier.role_id, diag);
    }
    /* A login to another database catches up at any level, because the database may be new. */
    client->login->attempt.accepts_stale =
        asks_for_stale_reads(startup) && strcmp(client->database, DATABASE_POSTGRES_NAME) == 0;
    return client_login_begin(client, diag);
}

void
client_startup_broken(struct client *client)
{
    struct diag diag = {0};
    if (client->login == NULL && tls_has_failed(client->stream, &diag)) {
        logins_record_handshake(client->frontend->logins, address_of_peer(client->peer), &diag);
    }
}

/* After each step of a login, which ended with `status`. */
static void
advance_login(struct client *client, enum status status, struct diag *diag)
{
    if (status == STATUS_OK && client->login->phase != LOGIN_PROVEN) {
        return;
    }
    if (status == STATUS_OK &&
        open_session(client, client->login->startup, diag) == STATUS_OK) {
        client_login_end(client, NULL);
        return;
    }
    if (strcmp(diag->sqlstate, SQLSTATE_ADMIN_SHUTDOWN) == 0 &&
        atomic_load(&client->lane->stopping)) {
        diag_clear(diag); /* only after 57P03 does libpq try its next host */
        STATUS_IGNORED(check_serving(client, diag));
    }
    client_login_end(client, diag);
    client_fail(client, "FATAL", diag);
}

static void
startup_packet(struct client *client, struct slice body)
{
    struct reader reader = reader_make(body);
    uint32_t code = read_be32(&reader);
    if ((code == WIRE_SSL || code == WIRE_GSSENC) && !tls_encrypts(client->stream) &&
        client->encryption_request_count < 2) {
        client->encryption_request_count++;
        if (code == WIRE_SSL && client->services->env.tls != NULL) {
            client_tls_request(client);
        } else {
            buf_u8(&client->out, 'N');
        }
        return;
    }
    if (code == WIRE_CANCEL) {
        uint32_t pid = read_be32(&reader), secret = read_be32(&reader);
        const bool is_of_node = reader_left(&reader) == 1;
        clients_cancel(&client->frontend->clients, pid, secret,
                       is_of_node ? CANCEL_NODE : CANCEL_USER);
        client_move(client, CLIENT_ON_LEAVE);
        return;
    }
    struct diag diag = {0};
    struct slice rest = slice_make(reader.next, reader_left(&reader));
    client_login_new(client);
    advance_login(client, begin_login(client, code, rest, &diag), &diag);
}

bool
client_step_startup(struct client *client)
{
    struct wire_message message;
    struct diag diag = {0};
    if (client->inherited.size > 0) {
        client_resume(client);
        return true;
    }
    if (client->login != NULL) {
        size_t used = client->in_used;
        advance_login(client, client_login_step(client, &diag), &diag);
        return client->in_used > used;
    }
    size_t size = 0;
    struct slice bytes =
        slice_make(client->in.data + client->in_used, client->in.size - client->in_used);
    enum status status = wire_read(bytes, true, &message, &size, &diag);
    if (status == STATUS_AGAIN) {
        return false;
    }
    if (status != STATUS_OK) {
        client_fail(client, "FATAL", &diag);
        return false;
    }
    client->in_used += size;
    startup_packet(client, message.body);
    return true;
}
