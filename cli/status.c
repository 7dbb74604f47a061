/* status.c: rusty-db-cluster status. SPDX-License-Identifier: Apache-2.0 */
#include "base/macros.h"
#include "cli/verb.h"

#include <stdlib.h>
#include <string.h>

static PGresult *
ask_nodes(PGconn *connection)
{
    PGresult *result =
        PQexec(connection,
               "SELECT node_name, role, membership, status, version, sql_port, log_position, "
               "applied_position, replication_lag_seconds, api_port FROM v_cluster_nodes "
               "ORDER BY node_name");
    if (PQresultStatus(result) != PGRES_TUPLES_OK) {
        fprintf(stderr, "%s", PQresultErrorMessage(result));
        PQclear(result);
        return NULL;
    }
    return result;
}

static json_t *
cell(const PGresult *nodes, int row, int column, bool number)
{
    const char *text = PQgetvalue(nodes, row, column);
    if (PQgetisnull(nodes, row, column)) {
        return json_null();
    }
    if (!number) {
        return json_string(text);
    }
    return column == 8 ? json_real(strtod(text, NULL)) : json_integer(strtoll(text, NULL, 10));
}

static void
print_json(const PGresult *nodes, const char *cluster)
{
    static const char *const names[] = {
        "name",     "role",         "membership",       "status",     "version",
        "sql_port", "log_position", "applied_position", "lag_seconds"};
    json_t *array = json_array(), *primary = json_null();
    for (int row = 0; row < PQntuples(nodes); row++) {
        json_t *node = json_object();
        for (int column = 0; column < (int)ARRAY_SIZE(names); column++) {
            json_object_set_new(node, names[column], cell(nodes, row, column, column >= 5));
        }
        if (strcmp(PQgetvalue(nodes, row, 1), "primary") == 0) {
            primary = json_string(PQgetvalue(nodes, row, 0));
        }
        json_array_append_new(array, node);
    }
    json_t *object =
        json_pack("{s:s, s:o, s:o}", "cluster", cluster, "primary", primary, "nodes", array);
    verb_print_json(object);
    json_decref(object);
}

static int
status(PGconn *connection, bool json)
{
    PGresult *nodes = ask_nodes(connection);
    if (nodes == NULL) {
        return 1;
    }
    PGresult *name = PQexec(connection, "SHOW cluster_name");
    if (json) {
        print_json(nodes, PQntuples(name) == 1 ? PQgetvalue(name, 0, 0) : "");
    } else {
        PQprintOpt options = {.header = 1, .align = 1, .fieldSep = (char[]){"|"}};
        PQprint(stdout, nodes, &options);
    }
    PQclear(name);
    PQclear(nodes);
    return 0;
}

int
status_main(int argc, char **argv)
{
    struct verb verb;
    verb_parse(&verb, argc, argv, (struct verb_option[]){{0}});
    PGconn *connection = connect_open(&verb.connect);
    int exit_status = connection == NULL ? EXIT_NO_CONNECTION : status(connection, verb.json);
    PQfinish(connection);
    return exit_status;
}
