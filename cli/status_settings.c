/* status_settings.c: see status_settings.h. SPDX-License-Identifier: Apache-2.0 */
#include "cli/status_settings.h"
#include "base/errors.h"

#include <string.h>

/* The view is read once, because each reading asks all nodes. The second column names the
 * nodes that run and have not answered, as those of release 0.6.0 never do. */
#define SETTINGS                                                                               \
    "WITH told AS MATERIALIZED (SELECT * FROM v$node_settings) "                               \
    "SELECT coalesce(json_agg(json_build_object('name', name, 'nodes', nodes, 'value', "       \
    "value, 'differs', differs, 'note', note) ORDER BY name, first), '[]'), "                  \
    "(SELECT 'no answer came from ' || string_agg(node_name, ', ' ORDER BY node_name) "        \
    "FROM v$cluster_nodes WHERE status <> 'unhealthy' AND membership <> 'invited' "            \
    "AND node_name NOT IN (SELECT node_name FROM told)) FROM ("                                \
    "SELECT name, value, note, json_agg(node_name ORDER BY node_name) AS nodes, "              \
    "min(node_name) AS first, "                                                                \
    "min(value) OVER (PARTITION BY name) <> max(value) OVER (PARTITION BY name) AS differs "   \
    "FROM told WHERE NOT is_per_node GROUP BY name, value, note) s "                           \
    "WHERE differs OR note IS NOT NULL"

bool
status_lacks_view(const PGresult *result)
{
    const char *state = PQresultErrorField(result, PG_DIAG_SQLSTATE);
    return state != NULL && strcmp(state, SQLSTATE_UNDEFINED_TABLE) == 0;
}

void
status_add_settings(PGconn *connection, json_t *status)
{
    if (status == NULL) {
        return;
    }
    PGresult *result = PQexec(connection, SETTINGS);
    bool is_read = PQresultStatus(result) == PGRES_TUPLES_OK;
    json_t *rows = is_read ? json_loads(PQgetvalue(result, 0, 0), 0, NULL) : NULL;
    json_object_set_new(status, "settings", rows != NULL ? rows : json_array());
    if (!is_read) {
        const char *why = PQresultErrorField(result, PG_DIAG_MESSAGE_PRIMARY);
        bool lacks_view = status_lacks_view(result);
        json_object_set_new(status, "settings_error",
                            json_string(lacks_view    ? "release 0.6.0 does not report them"
                                        : why != NULL ? why
                                                      : "the connection was lost"));
    } else if (!PQgetisnull(result, 0, 1)) {
        json_object_set_new(status, "settings_error", json_string(PQgetvalue(result, 0, 1)));
    }
    PQclear(result);
}

static void
print_row(const json_t *row)
{
    const json_t *nodes = json_object_get(row, "nodes");
    const char *value = verb_text(row, "value"), *note = verb_text(row, "note");
    printf("%s%s is %s on ", verb_text(row, "name"),
           json_is_true(json_object_get(row, "differs")) ? " differs: it" : "",
           value[0] != '\0' ? value : "empty");
    for (size_t i = 0; i < json_array_size(nodes); i++) {
        printf("%s%s", i == 0 ? "" : ", ", json_string_value(json_array_get(nodes, i)));
    }
    printf("%s%s.\n", note[0] != '\0' ? "; " : "", note);
}

void
status_print_settings(const json_t *status)
{
    const json_t *rows = json_object_get(status, "settings");
    const char *error = verb_text(status, "settings_error");
    for (size_t i = 0; i < json_array_size(rows); i++) {
        print_row(json_array_get(rows, i));
    }
    if (error[0] != '\0') {
        printf("The settings of some nodes were not compared: %s.\n", error);
    }
    if (error[0] != '\0' || json_array_size(rows) > 0) {
        printf("\n");
    }
}
