/* status_settings.c: see status_settings.h. SPDX-License-Identifier: Apache-2.0 */
#include "cli/status_settings.h"
#include "base/errors.h"

#include <string.h>

/* The view is read once, because each reading asks all nodes. */
#define SETTINGS                                                                               \
    "SELECT coalesce(json_agg(json_build_object('name', name, 'nodes', nodes, 'value', "       \
    "value, 'differs', differs, 'note', note) ORDER BY name, first), '[]') FROM ("             \
    "SELECT name, value, note, json_agg(node_name ORDER BY node_name) AS nodes, "              \
    "min(node_name) AS first, "                                                                \
    "min(value) OVER (PARTITION BY name) <> max(value) OVER (PARTITION BY name) AS differs "   \
    "FROM v$node_settings WHERE NOT is_per_node GROUP BY name, value, note) s "                \
    "WHERE differs OR note IS NOT NULL"

/* Other keys may differ on purpose. The weakest login rules of any node are the cluster's. */
static json_t *
next_step(const json_t *rows)
{
    for (size_t i = 0; i < json_array_size(rows); i++) {
        const json_t *row = json_array_get(rows, i);
        const char *name = verb_text(row, "name"), *note = verb_text(row, "note");
        if (note[0] != '\0') {
            return json_sprintf(
                "see to %s on %s: %s", name,
                json_string_value(json_array_get(json_object_get(row, "nodes"), 0)), note);
        }
        if (strcmp(name, "auth.rules") == 0) {
            return json_string(
                "the login rules differ between nodes, so set auth.rules with ALTER SYSTEM");
        }
    }
    return NULL;
}

/* The node that words the summary does not know the settings of the others. If it has found
 * anything to do, that comes first. */
static void
amend_summary(json_t *status)
{
    json_int_t tolerance = json_integer_value(json_object_get(status, "failure_tolerance"));
    bool is_well = strcmp(verb_text(status, "status"), "healthy") == 0 && tolerance > 0 &&
                   json_array_size(json_object_get(status, "troubles")) == 0;
    json_t *step = is_well ? next_step(json_object_get(status, "settings")) : NULL;
    if (step != NULL) {
        json_object_set_new(
            status, "summary",
            json_sprintf("The cluster survives the loss of any %d of its voters; %s.",
                         (int)tolerance, json_string_value(step)));
    }
    json_decref(step);
}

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
    }
    PQclear(result);
    amend_summary(status);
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
        printf("The settings of the nodes were not compared: %s.\n", error);
    }
    if (error[0] != '\0' || json_array_size(rows) > 0) {
        printf("\n");
    }
}
