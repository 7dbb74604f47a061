/* site.c: the planned change of site: votes for its nodes, a switchover, no votes for the
 * others.
 *
 * Each step goes through the log and follows from the list of nodes, so the command can be
 * repeated after any failure. In the end the state hashes of both sites are compared.
 * SPDX-License-Identifier: Apache-2.0 */
#include "cli/members.h"

#include <string.h>
#include <unistd.h>

#define SAFE_VOTERS 3
#define PROOF_TRIES 50
#define PROOF_RETRY_US 100000

struct move {
    const struct verb *verb;
    const char *site;
    bool dry_run;
    json_t *nodes, *steps;
};

/* Takes `request`. */
static int
step(struct move *move, const char *action, const char *name, json_t *request)
{
    json_t *answer = NULL;
    int status = move->dry_run
                     ? EXIT_DONE
                     : members_call(move->verb, action, json_incref(request), &answer);
    json_decref(request);
    json_decref(answer);
    json_array_append_new(move->steps, json_sprintf("%s %s", action, name));
    if (status == EXIT_DONE && !move->verb->json) {
        printf("%s: %s %s\n", move->dry_run ? "planned" : "done", action, name);
    }
    return status;
}

static int
change_votes(struct move *move, bool of_site)
{
    int status = EXIT_DONE;
    for (size_t i = 0; i < json_array_size(move->nodes) && status == EXIT_DONE; i++) {
        const json_t *node = json_array_get(move->nodes, i);
        const char *name = verb_text(node, "node_name");
        if (verb_has(node, "site", move->site) == of_site &&
            verb_has(node, "membership", of_site ? "learner" : "voter") &&
            (!of_site || verb_has(node, "status", "healthy"))) {
            status = step(move, of_site ? "promote" : "demote", name,
                          json_pack("{s:s}", "name", name));
        }
    }
    return status;
}

/* The row of v$state_hash that both nodes share, with the position; NULL if they share none. */
static json_t *
prove(PGconn *connection, const char *from, const char *to)
{
    json_t *proof = NULL;
    for (int try = 0; try < PROOF_TRIES && proof == NULL; try++) {
        json_t *rows =
            verb_rows(connection, "SELECT * FROM v$state_hash WHERE state_hash IS NOT NULL");
        json_t *old = NULL, *new = NULL;
        for (size_t i = 0; i < json_array_size(rows); i++) {
            old = verb_has(json_array_get(rows, i), "node_name", from) ? json_array_get(rows, i)
                                                                       : old;
            new = verb_has(json_array_get(rows, i), "node_name", to) ? json_array_get(rows, i)
                                                                     : new;
        }
        proof = new != NULL &&verb_has(old, "state_hash", verb_text(new, "state_hash"))
                    ? json_incref(new)
                    : NULL;
        json_decref(rows);
        usleep(proof == NULL ? PROOF_RETRY_US : 0);
    }
    return proof;
}

/* NULL if the site has enough voters to survive the loss of one. */
static json_t *
warn_of_few_voters(const struct move *move)
{
    int count = 0;
    for (size_t i = 0; i < json_array_size(move->nodes); i++) {
        const json_t *node = json_array_get(move->nodes, i);
        count += verb_has(node, "site", move->site) &&
                 (verb_has(node, "status", "healthy") || verb_has(node, "membership", "voter"));
    }
    return count >= SAFE_VOTERS
               ? NULL
               : json_sprintf(
                     "With %d voter%s the cluster does not survive the loss of one. Start "
                     "or add nodes of site %s, and run the command again.",
                     count, count == 1 ? "" : "s", move->site);
}

static int
report(const struct move *move, PGconn *connection, const char *from, const char *to)
{
    bool compares = !move->dry_run && strcmp(from, to) != 0;
    json_t *proof = compares ? prove(connection, from, to) : NULL;
    json_t *message =
        !compares ? json_sprintf("site %s %s the primary and the votes", move->site,
                                 move->dry_run ? "would have" : "has")
        : proof == NULL
            ? json_sprintf("site %s has the primary, but %s and %s show no equal state hash; "
                           "see v_state_hash",
                           move->site, from, to)
            : json_sprintf("site %s has the primary, and the change lost nothing: %s and %s "
                           "have state hash %s at position %lld",
                           move->site, from, to, verb_text(proof, "state_hash"),
                           json_integer_value(json_object_get(proof, "log_position")));
    int status = compares && proof == NULL ? EXIT_FAILED : EXIT_DONE;
    json_t *answer = json_pack("{s:o, s:O, s:o*, s:o*}", "message", message, "steps",
                               move->steps, "proof", proof, "hint", warn_of_few_voters(move));
    verb_print(move->verb, answer, status == EXIT_DONE ? stdout : stderr);
    json_decref(answer);
    return status;
}

static int
run(struct move *move, PGconn *connection)
{
    const char *from = NULL, *to = NULL;
    for (size_t i = 0; i < json_array_size(move->nodes); i++) {
        const json_t *node = json_array_get(move->nodes, i);
        bool is_primary = verb_has(node, "role", "primary");
        from = is_primary ? verb_text(node, "node_name") : from;
        if (verb_has(node, "site", move->site) &&
            (is_primary || (to == NULL && verb_has(node, "status", "healthy")))) {
            to = verb_text(node, "node_name");
        }
    }
    if (from == NULL) {
        fprintf(stderr,
                "the cluster has no primary now\nHINT: If its site is lost, run "
                "`rusty-db-cluster promote-site %s --home DIR` on a surviving node.\n",
                move->site);
        return EXIT_FAILED;
    }
    if (to == NULL) {
        fprintf(stderr,
                "site \"%s\" has no healthy node\nHINT: `rusty-db-cluster status` lists nodes "
                "and sites.\n",
                move->site);
        return EXIT_FAILED;
    }
    int status = change_votes(move, true);
    if (status == EXIT_DONE && strcmp(from, to) != 0) {
        status = step(move, "switchover", to, json_pack("{s:s, s:s}", "from", from, "to", to));
    }
    status = status == EXIT_DONE ? change_votes(move, false) : status;
    return status == EXIT_DONE ? report(move, connection, from, to) : status;
}

int
site_switch(const struct verb *verb, const char *site, bool dry_run)
{
    PGconn *connection = connect_open(&verb->connect);
    if (connection == NULL) {
        return EXIT_NO_CONNECTION;
    }
    /* Voters that are down lose their votes first: that never costs the quorum. */
    struct move move = {
        .verb = verb,
        .site = site,
        .dry_run = dry_run,
        .steps = json_array(),
        .nodes =
            verb_rows(connection,
                      "SELECT * FROM v$cluster_nodes ORDER BY status = 'healthy', node_name")};
    int status = move.nodes == NULL ? EXIT_FAILED : run(&move, connection);
    json_decref(move.nodes);
    json_decref(move.steps);
    PQfinish(connection);
    return status;
}
