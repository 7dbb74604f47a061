/* callers.c: clients whose routines and Queries only read until a switchover has begun.
 *
 * A strong read in a routine must see the newest visit that any caller was told of, also if it
 * ends on a former primary. A unit that goes on to record a visit may run anew, but must record
 * it once, and no unit runs again that has committed a part.
 * SPDX-License-Identifier: Apache-2.0 */
#include "tests/sim/simulation_internal.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define LONG_PAUSE_SECONDS 0.5 /* it outlasts the writers that a drain waits for */

const char callers_schema[] =
    "CREATE TABLE visit (id int, part int);"
    "CREATE PROCEDURE look(wanted int, pause float8, INOUT seen text) LANGUAGE plpgsql AS $$"
    "BEGIN SELECT count(*) INTO seen FROM visit WHERE id = wanted AND part = 0;"
    " PERFORM pg_sleep(pause); seen := seen || ' ' || pg_is_in_recovery(); END $$;"
    "CREATE PROCEDURE look_and_commit(wanted int, pause float8, INOUT seen text)"
    " LANGUAGE plpgsql AS $$"
    "BEGIN SELECT count(*) INTO seen FROM visit WHERE id = wanted AND part = 0;"
    " PERFORM pg_sleep(pause); COMMIT; END $$";

/* What comes before and behind the pause of a unit that ends with a visit. */
static const struct way {
    const char *head, *behind_pause, *tail;
    bool has_first_part;
} ways[] = {
    {"DO $$ BEGIN PERFORM", "", "; END $$", false},
    {"DO $$ BEGIN PERFORM", "COMMIT;", "; END $$", false},
    {"BEGIN; SELECT", "COMMIT;", "", false},
    {"DO $$ BEGIN PERFORM", "COMMIT;", "; END $$", true},
    {"BEGIN; SELECT", "", "; COMMIT; SELECT pg_sleep(0.1); SELECT count(*) FROM visit", false},
};

static double
draw_pause(struct simulation *simulation)
{
    const int64_t pause_ns = chance(simulation, 2) ? 0 : switchovers_aim_ns(simulation);
    return (double)pause_ns / (double)NS_PER_S * (chance(simulation, 2) ? 1 : 1.5);
}

static void
look(struct simulation *simulation, struct sim_client *client, bool is_long)
{
    char sql[100];
    if (!run_unnoticed(simulation, client, "SET rustydb.read_consistency = strong")) {
        return;
    }
    const size_t id = simulation->switchovers.newest_visit;
    snprintf(sql, sizeof(sql), "CALL %s(%zu, %.6f, NULL)",
             is_long || chance(simulation, 3) ? "look" : "look_and_commit", id,
             draw_pause(simulation) + (is_long ? LONG_PAUSE_SECONDS : 0));
    if (!run_unnoticed(simulation, client, sql)) {
        return;
    }
    if (id != 0 && atoi(client->value) != 1) {
        violate(simulation, "\"%s\" on node %u sees %s of that visit", sql, client->node + 1,
                client->value);
    }
    simulation->result->staying_routine_count += strstr(client->value, "true") != NULL;
}

/* Visits count from 1. Each has a byte that says whether it was acknowledged. */
static void
visit(struct simulation *simulation, struct sim_client *client)
{
    struct switchovers *switchovers = &simulation->switchovers;
    const struct way *way = &ways[rng_below(simulation->rng, ARRAY_SIZE(ways))];
    char first_part[100] = "", sql[400];
    buf_u8(&switchovers->visits, false);
    const size_t id = switchovers->visits.size;
    if (way->has_first_part) {
        snprintf(first_part, sizeof(first_part),
                 "1; INSERT INTO visit VALUES (%zu, 1); COMMIT; PERFORM", id);
    }
    snprintf(
        sql, sizeof(sql),
        "%s %s pg_sleep(%.6f), count(*) FROM visit; %s INSERT INTO visit VALUES (%zu, 0)%s",
        way->head, first_part, draw_pause(simulation), way->behind_pause, id, way->tail);
    const uint64_t leader_count = simulation->result->leader_count;
    if (run_unnoticed(simulation, client, sql)) {
        switchovers->visits.data[id - 1] = true;
        switchovers->newest_visit = id;
        simulation->result->moved_routine_count +=
            simulation->result->leader_count != leader_count;
    }
}

void
callers_round(struct simulation *simulation, struct sim_client *client, unsigned number)
{
    if (number == 0 || chance(simulation, 3)) {
        look(simulation, client, number == 0);
    } else {
        visit(simulation, client);
    }
}

struct visit_list {
    struct simulation *simulation;
    size_t acknowledged_count;
};

/* sim_row_fn */
static void
take_visit(void *list_io, unsigned count, const char *const *values)
{
    struct visit_list *list = list_io;
    const struct buf *visits = &list->simulation->switchovers.visits;
    ASSERT(count == 3);
    const size_t id = (size_t)atoi(values[0]);
    if (id == 0 || id > visits->size || strcmp(values[2], "1") != 0) {
        violate(list->simulation, "part %s of visit %zu is there %s times", values[1], id,
                values[2]);
    } else if (strcmp(values[1], "0") == 0) {
        list->acknowledged_count += visits->data[id - 1];
    }
}

void
callers_audit(struct simulation *simulation, struct sim_client *client)
{
    const struct buf *visits = &simulation->switchovers.visits;
    struct visit_list list = {simulation, 0};
    size_t expected_count = 0;
    for (size_t i = 0; i < visits->size; i++) {
        expected_count += visits->data[i];
    }
    read_rows(simulation, client, "SELECT id, part, count(*) FROM visit GROUP BY id, part",
              take_visit, &list);
    if (list.acknowledged_count != expected_count) {
        violate(simulation, "node %u has %zu of %zu acknowledged visits", client->node + 1,
                list.acknowledged_count, expected_count);
    }
}
