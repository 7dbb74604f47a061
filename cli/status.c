/* status.c: rusty-db-cluster status, watch and history. SPDX-License-Identifier: Apache-2.0 */
#include "base/thread.h"
#include "cli/members.h"
#include "cli/status_settings.h"

#include <unistd.h>

#define NODES                                                                                  \
    "SELECT node_name AS name, role, membership, status, version, sql_port, log_position, "    \
    "applied_position, "                                                                       \
    "replication_lag_seconds AS lag_seconds, site, host, alarm, api_port "                     \
    "FROM v$cluster_nodes ORDER BY node_name"
#define TROUBLES                                                                               \
    "SELECT coalesce(json_agg(t), '[]') FROM (SELECT node_name AS node, trouble, advice "      \
    "FROM v$cluster_troubles) t"
#define HISTORY                                                                                \
    "SELECT date_trunc('milliseconds', event_time) AS time, kind, node_name AS node, event, "  \
    "reason, pause_ms, cost "                                                                  \
    "FROM v$cluster_history ORDER BY event_time"
#define CLEAR_SCREEN "\033[H\033[2J"

static int
print_table(PGconn *connection, const char *query)
{
    PGresult *result = PQexec(connection, query);
    bool good = PQresultStatus(result) == PGRES_TUPLES_OK;
    if (good) {
        PQprint(stdout, result,
                &(PQprintOpt){.header = 1, .align = 1, .fieldSep = (char[]){"|"}});
    }
    fprintf(stderr, "%s", PQerrorMessage(connection));
    PQclear(result);
    return good ? EXIT_DONE : EXIT_FAILED;
}

/* The caller owns the rows. */
static json_t *
read_troubles(PGconn *connection)
{
    PGresult *result = PQexec(connection, TROUBLES);
    bool is_read = PQresultStatus(result) == PGRES_TUPLES_OK;
    json_t *rows = is_read ? json_loads(PQgetvalue(result, 0, 0), 0, NULL) : NULL;
    if (!status_lacks_view(result)) {
        fputs(PQerrorMessage(connection), stderr);
    }
    PQclear(result);
    return rows != NULL ? rows : json_array();
}

static void
print_troubles(const json_t *troubles)
{
    for (size_t i = 0; i < json_array_size(troubles); i++) {
        json_t *row = json_array_get(troubles, i);
        printf("%s: %s: %s.\n", verb_text(row, "node"), verb_text(row, "trouble"),
               verb_text(row, "advice"));
    }
}

static int
print_status(const struct verb *verb, PGconn *connection)
{
    json_t *rows = verb_rows(
        connection,
        "SELECT cluster_name AS cluster, primary_name AS primary, (SELECT json_agg(n) FROM "
        "(" NODES ") n) AS nodes, status, failure_tolerance, summary FROM v$cluster_status");
    int status = rows == NULL ? EXIT_FAILED : EXIT_DONE;
    json_t *troubles = rows != NULL ? read_troubles(connection) : NULL;
    json_object_set(json_array_get(rows, 0), "troubles", troubles);
    status_add_settings(connection, json_array_get(rows, 0));
    if (rows != NULL && verb->json) {
        verb_print_json(json_array_get(rows, 0));
    } else if (rows != NULL) {
        printf("%s\n\n", verb_text(json_array_get(rows, 0), "summary"));
        status_print_settings(json_array_get(rows, 0));
        status = print_table(connection, NODES);
        print_troubles(troubles);
    }
    json_decref(troubles);
    json_decref(rows);
    return status;
}

static int
print_history(const struct verb *verb, PGconn *connection)
{
    if (!verb->json) {
        return print_table(connection, HISTORY);
    }
    json_t *rows = verb_rows(connection, HISTORY);
    if (rows == NULL) {
        return EXIT_FAILED;
    }
    verb_print_json(rows);
    json_decref(rows);
    return EXIT_DONE;
}

static int
connect_and(const struct verb *verb, int (*print)(const struct verb *verb, PGconn *connection))
{
    PGconn *connection = verb_connect(verb);
    int status = connection == NULL ? EXIT_NO_CONNECTION : print(verb, connection);
    PQfinish(connection);
    if (status != EXIT_DONE) {
        recover_print_outlook(
            verb); /* a node that has started without a quorum admits nobody */
    }
    return status;
}

int
status_main(int argc, char **argv)
{
    struct verb verb;
    verb_parse(&verb, argc, argv, (struct verb_option[]){{0}});
    return connect_and(&verb, print_status);
}

int
history_main(int argc, char **argv)
{
    struct verb verb;
    verb_parse(&verb, argc, argv, (struct verb_option[]){{0}});
    return connect_and(&verb, print_history);
}

/* It connects anew each time, and so outlasts the node that it asks. */
int
watch_main(int argc, char **argv)
{
    struct verb verb;
    const char *interval = "1", *count = "0";
    verb_parse(&verb, argc, argv,
               (struct verb_option[]){
                   {"interval", .text = &interval}, {"count", .text = &count}, {0}});
    int64_t interval_us = (int64_t)(1e6 * verb_number("interval", interval, 0.1, 3600));
    for (int64_t left = verb_integer("count", count, 0, INT32_MAX);;
         thread_sleep_us(interval_us)) {
        fputs(isatty(STDOUT_FILENO) && !verb.json ? CLEAR_SCREEN : "", stdout);
        int status = connect_and(&verb, print_status);
        fflush(stdout);
        if (--left == 0) {
            return status;
        }
    }
}
