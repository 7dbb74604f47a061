/* admin_calls.c: this node's configuration and its log. SPDX-License-Identifier: Apache-2.0 */
#include "base/errors.h"
#include "base/release.h"
#include "node/auth/login.h"
#include "node/operate/overrides.h"
#include "node/rest/rest_internal.h"
#include "node/rest/sql_session.h"
#include "node/services/log_files.h"
#include "sql/settings/settings_value.h"
#include "sql/types/postgres_names.h"

#include <stdio.h>
#include <strings.h>

#define LOG_LINES 100
#define LOG_LINES_MAX 10000
#define LOG_TAIL_BYTES ((size_t)1 << 20)

/* ---- configuration ---- */

/* A command is withheld, because it may contain a token. */
static json_t *
text_setting(const char *key, const char *value)
{
    return rest__string(strstr(key, "_command") != NULL && value[0] != '\0' ? "..." : value);
}

static json_t *
list_setting(struct text_list list)
{
    json_t *array = json_array();
    for (unsigned i = 0; i < list.count; i++) {
        json_array_append_new(array, rest__string(list.texts[i]));
    }
    return array;
}

enum status
rest__config(struct rest_call *call, struct diag *diag)
{
    struct arena arena;
    arena_init(&arena);
    const struct settings now = overrides_in_force(call->rest->of.overrides, &arena);
    json_t *settings = json_object();
    UNUSED(diag);
#define PUT(section, key, value) json_object_set_new(settings, #section "." #key, value);
#define TEXT(section, key, ...) PUT(section, key, text_setting(#key, now.section##_##key))
#define INTEGER(section, key, ...) PUT(section, key, json_integer(now.section##_##key))
#define BOOLEAN(section, key, ...) PUT(section, key, json_boolean(now.section##_##key))
#define LIST(section, key) PUT(section, key, list_setting(now.section##_##key))
#include "node/config/settings.def"
    arena_deinit(&arena);
    call->answer = json_pack("{s:o, s:s}", "settings", settings, "version",
                             release_text(release_running()->version).text);
    return STATUS_OK;
}

/* ALTER SYSTEM takes no parameters, so the server quotes name and value. A search_path is split
 * into its names, because one literal would be the name of one schema. */
static const char statement_query[] =
    "SELECT 'ALTER SYSTEM SET ' || quote_ident($1) || ' = ' || coalesce(("
    "SELECT string_agg(quote_literal(coalesce(replace(m[1], '\"\"', '\"'), lower(m[2]))), ',') "
    "FROM regexp_matches($2::text, '\"((?:[^\"]|\"\")*)\"|([^,[:space:]]+)', 'g') m "
    "WHERE lower($1) = 'search_path'), quote_literal($2::text), 'DEFAULT') AS text";

/* Appends the notices, which have each node's outcome. */
static enum status
alter_system(struct rest_call *call, const char *name, json_t *value, json_t *notices,
             struct diag *diag)
{
    if (json_is_array(value) || json_is_object(value)) {
        diag_fail(diag, STATUS_INVALID, SQLSTATE_INVALID_PARAMETER_VALUE,
                  "setting \"%s\" takes a single value", name);
        diag_hint(diag, "Write a list as one string, as \"app, public\".");
        return STATUS_INVALID;
    }
    json_t *params = json_pack("[s, O]", name, value), *rows = NULL, *result = NULL;
    /* A default that was stored before must not be in the way of the call that takes it
     * back. */
    call->settings = json_pack("{s:s, s:b, s:i, s:s}", "search_path", "pg_catalog",
                               "default_transaction_read_only", false, "statement_timeout", 0,
                               "client_min_messages", "notice");
    enum status status = rest_sql_rows(call, statement_query, params, &rows, diag);
    json_decref(call->settings);
    call->settings = NULL;
    if (status == STATUS_OK) {
        const char *text = json_string_value(json_object_get(json_array_get(rows, 0), "text"));
        status = rest_sql(call, text, NULL, &result, diag);
    }
    json_array_extend(notices, json_object_get(result, "notices"));
    json_decref(params);
    json_decref(rows);
    json_decref(result);
    return status;
}

static bool
is_only_in_postgres(const char *name)
{
    for (unsigned id = 0; id < SETTING_COUNT; id++) {
        if (strcasecmp(setting_table[id].name, name) == 0) {
            return false;
        }
    }
    return postgres_has(POSTGRES_SETTING, NULL, name);
}

/* Stops at the first setting that is refused. */
static enum status
change_settings(struct rest_call *call, json_t *settings, struct diag *diag)
{
    json_t *outcomes = json_object();
    call->answer = json_pack("{s:o}", "outcomes", outcomes);
    for (void *at = json_object_iter(settings); at != NULL;
         at = json_object_iter_next(settings, at)) {
        const char *name = json_object_iter_key(at);
        json_t *notices = json_array();
        json_object_set_new(outcomes, name, notices);
        enum status status =
            alter_system(call, name, json_object_iter_value(at), notices, diag);
        if (status == STATUS_OK) {
            continue;
        }
        if (strcmp(diag->sqlstate, SQLSTATE_UNDEFINED_OBJECT) == 0 ||
            (strcmp(diag->sqlstate, SQLSTATE_FEATURE_NOT_SUPPORTED) == 0 &&
             is_only_in_postgres(name))) {
            call->code = MHD_HTTP_BAD_REQUEST;
            call->error_code = "INVALID_INPUT";
        }
        if (json_object_size(outcomes) > 1) {
            size_t used = strlen(diag->detail);
            snprintf(diag->detail + used, sizeof(diag->detail) - used,
                     "%sThe settings before \"%s\" were changed.", used > 0 ? " " : "", name);
        }
        diag_hint(diag, "GET /api/v1/admin/config lists the keys of the node, and pg_settings "
                        "the settings of sessions with their units and ranges.");
        return status;
    }
    return STATUS_OK;
}

enum status
rest__change_config(struct rest_call *call, struct diag *diag)
{
    return change_settings(call, json_object_get(call->fields, "settings"), diag);
}

enum status
rest__cluster_config(struct rest_call *call, struct diag *diag)
{
    const struct settings *settings = &call->services->settings;
    struct cluster_state state;
    int voters = 0;
    UNUSED(diag);
    cluster_state(call->services->cluster, &state);
    for (unsigned i = 0; i < state.member_count; i++) {
        voters += state.members[i].member.voter;
    }
    call->answer = json_pack(
        "{s:s, s:b, s:i, s:I, s:I}", "cluster_name", settings->clustering_cluster_name,
        "sync_replication", voters > 1, "replication_factor", voters, "election_timeout_ms",
        (json_int_t)settings->clustering_election_timeout_ms, "heartbeat_interval_ms",
        (json_int_t)settings->clustering_heartbeat_ms);
    return STATUS_OK;
}

enum status
rest__change_cluster_config(struct rest_call *call, struct diag *diag)
{
    static const char *const timers[][2] = {
        {"election_timeout_ms", "clustering.election_timeout_ms"},
        {"heartbeat_interval_ms", "clustering.heartbeat_ms"}};
    /* Each step must leave a timeout of three heartbeats, so a shorter heartbeat is first. */
    size_t first = rest_number(call, timers[1][0], 0) <
                   (double)call->services->settings.clustering_heartbeat_ms;
    json_t *settings = json_pack(
        "{s:O*, s:O*}", timers[first][1], json_object_get(call->fields, timers[first][0]),
        timers[1 - first][1], json_object_get(call->fields, timers[1 - first][0]));
    enum status status = change_settings(call, settings, diag);
    json_decref(settings);
    return status;
}

enum status
rest__reload(struct rest_call *call, struct diag *diag)
{
    struct buf waiting = BUF_EMPTY;
    json_t *keys = json_array();
    enum status status = call->rest->of.reload(call->rest->of.reload_arg, &waiting, diag);
    for (struct reader in = reader_make(buf_slice(&waiting)); reader_left(&in) > 0;) {
        json_array_append_new(keys, json_string(read_cstring(&in)));
    }
    buf_deinit(&waiting);
    call->answer = json_pack("{s:s, s:o}", "message", "reloaded", "restart_needed_for", keys);
    if (status != STATUS_OK) {
        diag_hint(diag,
                  "The configuration stays as it was. Correct the file, and reload again.");
    }
    return status;
}

/* ---- the log ---- */

enum status
rest__logs(struct rest_call *call, struct diag *diag)
{
    struct buf tail = BUF_EMPTY;
    TRY(rest__check_range(call, "limit", 1, LOG_LINES_MAX, diag));
    size_t limit = (size_t)rest_number(call, "limit", LOG_LINES);
    log_files_tail(call->rest->of.log_files, LOG_TAIL_BYTES, &tail);
    buf_u8(&tail, 0);
    call->answer = json_array();
    char *rest = NULL;
    for (char *line = strtok_r((char *)tail.data, "\n", &rest); line != NULL;
         line = strtok_r(NULL, "\n", &rest)) {
        json_array_append_new(call->answer, rest__string(line));
        if (json_array_size(call->answer) > limit) {
            json_array_remove(call->answer, 0);
        }
    }
    buf_deinit(&tail);
    return STATUS_OK;
}
