/* upgrade.c: rusty-db-cluster upgrade and finalize.
 *
 *   wait until the cluster is at rest -> every node checks its step, and changes nothing
 *   -> for each node, the primary last: if it leads, wait for long work and switch over;
 *      restart, which waits for long work too; wait until it serves
 *
 * The steps follow from v$cluster_nodes alone, so the command can be repeated after any
 * interruption. The checks are the nodes' own (node/operate/upgrade.c).
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/clock.h"
#include "cli/members.h"

#include <poll.h>
#include <string.h>
#include <unistd.h>

#define POLL_US 100000
#define SETTLE_S 10
#define PROGRESS_S 10
#define ANSWER_BYTES 128
#define NS_PER_S INT64_C(1000000000)
#define NODES "SELECT * FROM v$cluster_nodes WHERE membership <> 'invited' "
#define IN_ORDER NODES "ORDER BY role = 'primary', membership = 'voter', node_name"
/* Does every node that $1 names, NULL for all, serve? $2, unless NULL, is its version. It must
 * have been heard in the last $3 seconds. */
#define SERVE                                                                                  \
    "SELECT bool_and(status = 'healthy' AND version = coalesce($2::text, version) AND "        \
    "cluster_version IS NOT NULL AND "                                                         \
    "coalesce(replication_lag_seconds OPERATOR(pg_catalog.<) 3, false) AND "                   \
    "last_heartbeat >= now() - $3::float8 * interval '1 s') "                                  \
    "FROM (" NODES ") n WHERE node_name = coalesce($1::text, node_name)"
/* For whom a node waits, or NULL. Only work that has lasted $1 seconds counts. */
#define WAITS                                                                                  \
    "SELECT count(*) || CASE count(*) WHEN 1 THEN ' session' ELSE ' sessions' END || "         \
    "'; pid ' || (array_agg(pid ORDER BY seconds DESC))[1] || ' has been at work for ' || "    \
    "max(seconds) || ' s' FROM v$upgrade_waits WHERE pid <> pg_backend_pid() "                 \
    "AND seconds >= $1::int8"
/* Was the cluster version raised after the last change of a node's version? Such a change has
 * no `pause_ms`, unlike the first start of a node. */
#define LAST_VERSION_EVENT                                                                     \
    "SELECT max(event_time) FROM v$cluster_history WHERE kind = 'version' "
#define IS_FINAL                                                                               \
    "SELECT cluster_version FROM v$cluster_nodes p WHERE role = 'primary' "                    \
    "AND NOT EXISTS (" NODES "AND version IS DISTINCT FROM p.cluster_version) "                \
    "AND (" LAST_VERSION_EVENT "AND node_name = '(cluster)') > (" LAST_VERSION_EVENT           \
    "AND pause_ms IS NULL)"

struct rollout {
    struct verb verb;
    const char *version;
    bool dry_run, accepts_downtime;
    double timeout_s, drain_s;
    json_t *steps;

    /* of the node at hand */
    bool drains; /* release 0.6.0 does not wait for long work */
    int64_t drain_end_ns, progress_ns;
};

/* Takes both texts. */
static int
give_up(const struct rollout *rollout, json_t *message, json_t *hint)
{
    json_t *error = json_pack("{s:o, s:o}", "message", message, "hint", hint);
    verb_print(&rollout->verb, error, stderr);
    json_decref(error);
    return EXIT_FAILED;
}

/* Takes `text`. */
static void
note_step(struct rollout *rollout, json_t *text)
{
    if (!rollout->verb.json) {
        printf("%s: %s\n", rollout->dry_run ? "planned" : "done", json_string_value(text));
        fflush(stdout);
    }
    json_array_append_new(rollout->steps, text);
}

/* ---- waiting ---- */

static void
ignore_notice(void *arg, const char *message)
{
    (void)arg;
    (void)message;
}

/* The only value of a query; "" for NULL. False: there is none by `end_ns`. A node that
 * restarts keeps the connection, and answers only when it is back. */
static bool
ask(PGconn *connection, const char *query, const char *const *values, int count, int64_t end_ns,
    char text_out[ANSWER_BYTES])
{
    bool is_sent =
        PQsendQueryParams(connection, query, count, NULL, values, NULL, NULL, 0) == 1;
    while (is_sent && PQconsumeInput(connection) == 1 && PQisBusy(connection) == 1) {
        if (clock_monotonic_ns(clock_system()) >= end_ns) {
            PQreset(connection);
            return false;
        }
        (void)poll(&(struct pollfd){.fd = PQsocket(connection), .events = POLLIN}, 1,
                   POLL_US / 1000);
    }
    bool has_value = false;
    for (PGresult *result; is_sent && (result = PQgetResult(connection)) != NULL;) {
        has_value = PQresultStatus(result) == PGRES_TUPLES_OK;
        snprintf(text_out, ANSWER_BYTES, "%s", has_value ? PQgetvalue(result, 0, 0) : "");
        PQclear(result);
    }
    return has_value;
}

static double
drain_left_s(const struct rollout *rollout)
{
    int64_t left_ns = rollout->drain_end_ns - clock_monotonic_ns(clock_system());
    return left_ns > 0 ? (double)left_ns / 1e9 : 0;
}

static bool
ask_for_waits(PGconn *connection, double least_s, char waits_out[ANSWER_BYTES])
{
    char seconds[32];
    snprintf(seconds, sizeof(seconds), "%lld", (long long)least_s);
    return ask(connection, WAITS, (const char *[]){seconds}, 1,
               clock_monotonic_ns(clock_system()) + SETTLE_S * NS_PER_S, waits_out);
}

/* No session pauses before the switchover, so statements that overlap would use up the drain
 * timeout, which the restart needs too. Work must therefore be ever older to count. What was
 * under way at the start always does. */
static double
least_age_s(const struct rollout *rollout)
{
    double waited_s = rollout->drain_s - drain_left_s(rollout);
    return waited_s * waited_s / rollout->drain_s;
}

/* Until the node has no long work, or the drain timeout is over. */
static void
await_long_work(struct rollout *rollout, PGconn *connection, const char *name, bool is_primary)
{
    char waits[ANSWER_BYTES];
    while (drain_left_s(rollout) > 0 &&
           ask_for_waits(connection, is_primary ? least_age_s(rollout) : 0, waits) &&
           waits[0] != '\0') {
        int64_t now_ns = clock_monotonic_ns(clock_system());
        if (now_ns >= rollout->progress_ns) {
            fprintf(stderr, "waiting up to %.0f s on %s for %s\n", drain_left_s(rollout), name,
                    waits);
            rollout->progress_ns = now_ns + PROGRESS_S * NS_PER_S;
        }
        usleep(POLL_US);
    }
}

/* Connects anew whenever the node has ended the connection. Only heartbeats from after the call
 * count: an older one may come from a node that has since begun to stop. False: the time is
 * over. */
static bool
wait_until_serving(PGconn *connection, const char *name, const char *version, double seconds)
{
    char waited[32], answer[ANSWER_BYTES];
    const char *values[] = {name, version, waited};
    int64_t start_ns = clock_monotonic_ns(clock_system());
    int64_t end_ns = start_ns + (int64_t)(seconds * 1e9);
    PQsetNoticeProcessor(connection, ignore_notice, NULL);
    for (;; usleep(POLL_US)) {
        if (PQstatus(connection) != CONNECTION_OK) {
            PQreset(connection);
        }
        snprintf(waited, sizeof(waited), "%.3f",
                 (double)(clock_monotonic_ns(clock_system()) - start_ns) / 1e9);
        bool serves = ask(connection, SERVE, values, 3, end_ns + SETTLE_S * NS_PER_S, answer) &&
                      answer[0] == 't';
        if (serves || clock_monotonic_ns(clock_system()) >= end_ns) {
            return serves;
        }
    }
}

/* ---- steps ---- */

static int
ask_for_restart(const struct rollout *rollout, const char *name, bool dry_run)
{
    json_t *answer = NULL;
    json_t *request = json_pack("{s:s, s:b, s:b}", "version", rollout->version, "dry_run",
                                dry_run, "accept_downtime", rollout->accepts_downtime);
    if (rollout->drains) {
        json_object_set_new(request, "drain_seconds", json_real(drain_left_s(rollout)));
    }
    int status =
        verb_call(&rollout->verb, name, "/api/v1/cluster/upgrade-node", request, &answer);
    json_decref(answer);
    return status;
}

/* A healthy voter, preferably of the primary's site, and then one that is not restarted
 * later; NULL if there is none. */
static const char *
successor(const struct rollout *rollout, const json_t *nodes, const json_t *primary)
{
    const char *best = NULL;
    int best_score = -1;
    for (size_t i = 0; i < json_array_size(nodes); i++) {
        const json_t *node = json_array_get(nodes, i);
        int score = 2 * verb_has(node, "site", verb_text(primary, "site")) +
                    verb_has(node, "version", rollout->version);
        if (node != primary && verb_has(node, "membership", "voter") &&
            verb_has(node, "status", "healthy") && score > best_score) {
            best = verb_text(node, "node_name");
            best_score = score;
        }
    }
    return best;
}

/* Roles are read anew, because an election may have changed them since the plan. */
static int
hand_over_if_primary(struct rollout *rollout, PGconn *connection, const char *name)
{
    json_t *nodes = verb_rows(connection, IN_ORDER), *answer = NULL;
    const json_t *last = json_array_get(nodes, json_array_size(nodes) - 1);
    const char *to = verb_has(last, "role", "primary") && verb_has(last, "node_name", name)
                         ? successor(rollout, nodes, last)
                         : NULL;
    int status = nodes == NULL ? EXIT_FAILED : EXIT_DONE;
    if (to != NULL && !rollout->dry_run) {
        await_long_work(rollout, connection, name, true);
    }
    if (to != NULL) {
        status = members_call(&rollout->verb, "switchover",
                              json_pack("{s:s, s:s, s:b, s:b}", "from", name, "to", to,
                                        "allow_older", true, "dry_run", rollout->dry_run),
                              &answer);
    }
    if (to != NULL && status == EXIT_DONE) {
        note_step(rollout, json_sprintf("switchover from %s to %s", name, to));
    }
    json_decref(answer);
    json_decref(nodes);
    return status;
}

/* False also if the node does not answer. */
static bool
runs_former(const struct rollout *rollout, PGconn *connection)
{
    char answer[ANSWER_BYTES];
    return ask(connection, "SELECT strpos(version(), 'RustyDB ' || $1::text || ')')",
               &rollout->version, 1, clock_monotonic_ns(clock_system()) + SETTLE_S * NS_PER_S,
               answer) &&
           strcmp(answer, "0") == 0;
}

/* The connection outlasts the restart, and is answered before the node takes logins again. */
static bool
wait_until_back(struct rollout *rollout, PGconn *connection, const char *name)
{
    while (rollout->drains && drain_left_s(rollout) > 0 && runs_former(rollout, connection)) {
        await_long_work(rollout, connection, name, false);
        usleep(POLL_US);
    }
    if (!wait_until_serving(connection, name, rollout->version, rollout->timeout_s)) {
        return false;
    }
    PQreset(connection);
    return wait_until_serving(connection, name, rollout->version, rollout->timeout_s);
}

static int
restart(struct rollout *rollout, PGconn *connection, const char *name)
{
    int status = ask_for_restart(rollout, name, false);
    if (status == EXIT_DONE && !wait_until_back(rollout, connection, name)) {
        return give_up(rollout,
                       json_sprintf("node \"%s\" does not serve as RustyDB %s after %.0f s",
                                    name, rollout->version, rollout->timeout_s),
                       json_string("See its log, and repeat the command when it is healthy. To "
                                   "go back, remove the link `current` in its home, start it, "
                                   "and run `rusty-db-cluster upgrade --rollback`."));
    }
    return status;
}

static int
replace_binary(struct rollout *rollout, const char *name)
{
    PGconn *known = connect_open(&rollout->verb.connect);
    PGconn *there =
        known == NULL ? NULL : connect_member(known, name, &rollout->verb.connect, NULL);
    PQfinish(known);
    if (there == NULL) {
        return EXIT_NO_CONNECTION;
    }
    /* The node that was restarted last may serve before this one has heard from it again. If
     * that takes longer, the node's own checks say what is wrong. */
    (void)wait_until_serving(there, NULL, NULL, rollout->dry_run ? 0 : SETTLE_S);
    rollout->drains = ask_for_waits(there, 0, (char[ANSWER_BYTES]){0});
    rollout->progress_ns = clock_monotonic_ns(clock_system());
    rollout->drain_end_ns = rollout->progress_ns + (int64_t)(rollout->drain_s * 1e9);
    int status = hand_over_if_primary(rollout, there, name);
    if (status == EXIT_DONE && !rollout->dry_run) {
        status = restart(rollout, there, name);
    }
    if (status == EXIT_DONE) {
        note_step(rollout, json_sprintf("restart %s as RustyDB %s", name, rollout->version));
    }
    PQfinish(there);
    return status;
}

/* ---- the whole ---- */

static int
check_all(const struct rollout *rollout, const json_t *nodes)
{
    for (size_t i = 0; i < json_array_size(nodes); i++) {
        const char *name = verb_text(json_array_get(nodes, i), "node_name");
        if (verb_has(json_array_get(nodes, i), "status", "unhealthy")) {
            return give_up(rollout, json_sprintf("node \"%s\" is unhealthy", name),
                           json_sprintf("Do what `rusty-db-cluster status` says, or run "
                                        "`rusty-db-cluster remove-node %s`.",
                                        name));
        }
    }
    int status = EXIT_DONE;
    for (size_t i = 0; i < json_array_size(nodes) && status == EXIT_DONE; i++) {
        status =
            ask_for_restart(rollout, verb_text(json_array_get(nodes, i), "node_name"), true);
    }
    return status;
}

/* True: the checks fail now, and may pass after a short wait. Just after its restart, a node
 * can count as healthy before it answers the roll call of another node, whose check then finds
 * no majority. A second trial that accepts downtime tells this case from other refusals.
 * With fewer than three nodes no restart leaves a majority, so waiting would not help. */
static bool
may_pass_later(const struct rollout *rollout, PGconn *connection)
{
    struct rollout trial = *rollout;
    json_t *nodes = verb_rows(connection, IN_ORDER);
    const json_t *primary = json_array_get(nodes, json_array_size(nodes) - 1);
    trial.verb.is_quiet = true;
    trial.version = trial.version ? trial.version : verb_text(primary, "cluster_version");
    bool may_pass = json_array_size(nodes) >= 3 && verb_has(primary, "role", "primary") &&
                    check_all(&trial, nodes) != EXIT_DONE;
    if (may_pass && wait_until_serving(connection, NULL, NULL, 1)) {
        trial.accepts_downtime = true;
        may_pass = check_all(&trial, nodes) == EXIT_DONE;
    }
    json_decref(nodes);
    return may_pass;
}

/* An interrupted run may have left a node in its restart. The checks judge what remains. */
static void
await_rest(const struct rollout *rollout, PGconn *connection)
{
    const int64_t end_ns = clock_monotonic_ns(clock_system()) + SETTLE_S * NS_PER_S;
    bool serves = wait_until_serving(connection, NULL, NULL, 1);
    while (serves && !rollout->dry_run && clock_monotonic_ns(clock_system()) < end_ns &&
           may_pass_later(rollout, connection)) {
        usleep(POLL_US);
        serves = wait_until_serving(connection, NULL, NULL, 1);
    }
    if (!serves && !rollout->dry_run) {
        fprintf(stderr, "waiting up to %.0f s for all nodes to be healthy\n",
                rollout->timeout_s);
        (void)wait_until_serving(connection, NULL, NULL, rollout->timeout_s);
    }
}

static void
report(const struct rollout *rollout, const char *cluster_version)
{
    json_t *message =
        rollout->dry_run ? json_string("all checks have passed; nothing was changed")
        : strcmp(cluster_version, rollout->version) == 0
            ? json_sprintf("all nodes run RustyDB %s, the cluster version", rollout->version)
            : json_sprintf(
                  "all nodes run RustyDB %s; `rusty-db-cluster finalize` completes the "
                  "upgrade, and until then `upgrade --rollback` returns to %s",
                  rollout->version, cluster_version);
    json_t *answer = json_pack("{s:o, s:s, s:s, s:O, s:b}", "message", message, "version",
                               rollout->version, "cluster_version", cluster_version, "steps",
                               rollout->steps, "dry_run", rollout->dry_run);
    verb_print(&rollout->verb, answer, stdout);
    json_decref(answer);
}

static int
run(struct rollout *rollout, const json_t *nodes)
{
    const json_t *primary = json_array_get(nodes, json_array_size(nodes) - 1);
    if (!verb_has(primary, "role", "primary")) {
        return give_up(rollout, json_string("the cluster has no primary now"),
                       json_string("`rusty-db-cluster status` says what the cluster needs."));
    }
    const char *cluster_version = verb_text(primary, "cluster_version");
    rollout->version = rollout->version != NULL ? rollout->version : cluster_version;
    int status = check_all(rollout, nodes);
    for (size_t i = 0; i < json_array_size(nodes) && status == EXIT_DONE; i++) {
        const json_t *node = json_array_get(nodes, i);
        if (!verb_has(node, "version", rollout->version)) {
            status = replace_binary(rollout, verb_text(node, "node_name"));
        }
    }
    if (status == EXIT_DONE) {
        report(rollout, cluster_version);
    }
    return status;
}

static int
check_way_back(const struct rollout *rollout, PGconn *connection)
{
    json_t *rows = verb_rows(connection, IS_FINAL);
    int status = rows == NULL ? EXIT_FAILED : EXIT_DONE;
    if (json_array_size(rows) > 0) {
        status = give_up(
            rollout,
            json_sprintf(
                "the upgrade to RustyDB %s was finalized, so nothing can be rolled back",
                verb_text(json_array_get(rows, 0), "cluster_version")),
            json_string("After finalize, only a backup from before it leads back."));
    }
    json_decref(rows);
    return status;
}

int
upgrade_main(int argc, char **argv)
{
    struct rollout rollout = {0};
    const char *timeout = "300", *drain_timeout = "300";
    bool rolls_back = false;
    const struct verb_option options[] = {
        {"to", .text = &rollout.version},
        {"rollback", .flag = &rolls_back},
        {"timeout", .text = &timeout},
        {"drain-timeout", .text = &drain_timeout},
        {"accept-downtime", .flag = &rollout.accepts_downtime},
        {"dry-run", .flag = &rollout.dry_run},
        {0}};
    verb_parse(&rollout.verb, argc, argv, options);
    if (rolls_back == (rollout.version != NULL)) {
        fprintf(stderr, "upgrade needs either --to or --rollback\n");
        return verb_usage(argv[0], stderr);
    }
    rollout.timeout_s = verb_number("timeout", timeout, 1, 86400);
    rollout.drain_s = verb_number("drain-timeout", drain_timeout, 0, 86400);
    PGconn *connection = connect_open(&rollout.verb.connect);
    if (connection == NULL) {
        return EXIT_NO_CONNECTION;
    }
    await_rest(&rollout, connection);
    json_t *nodes = verb_rows(connection, IN_ORDER);
    int status = nodes == NULL ? EXIT_FAILED
                 : rolls_back  ? check_way_back(&rollout, connection)
                               : EXIT_DONE;
    PQfinish(connection);
    rollout.steps = json_array();
    status = status == EXIT_DONE ? run(&rollout, nodes) : status;
    json_decref(rollout.steps);
    json_decref(nodes);
    return status;
}

int
finalize_main(int argc, char **argv)
{
    struct verb verb;
    bool dry_run = false;
    verb_parse(&verb, argc, argv, (struct verb_option[]){{"dry-run", .flag = &dry_run}, {0}});
    return verb_post(&verb, NULL, "/api/v1/cluster/finalize",
                     json_pack("{s:b}", "dry_run", dry_run));
}
