/* administrator.c: a client that keeps named snapshots and moves tables between tablespaces.
 *
 * Each snapshot has a name of its own and is created at most once. So every node that has its
 * pages must give the same answer about it, at any time and after any fault.
 * SPDX-License-Identifier: Apache-2.0 */
#include "tests/sim/simulation_internal.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define LOCATION "/volume"
#define THINK_NS (300 * NS_PER_MS)

#define NO_SUCH_OBJECT "42704"
#define NOT_IN_THAT_STATE "55000"

/* `expected` lists the SQLSTATEs that the statement may get beside those of the weather. */
static bool
succeeds(struct simulation *simulation, struct sim_client *client, const char *sql,
         const char *expected)
{
    enum sim_answer answer = sim_client_query(client, sql);
    if (answer == SIM_ERROR && strstr(expected, client->sqlstate) == NULL &&
        !weather_explains(simulation, client->sqlstate)) {
        violate(simulation, "\"%.100s\" failed with %s: %s", sql, client->sqlstate,
                client->message);
    }
    return answer == SIM_DONE;
}

/* ---- snapshots ---- */

/* A node that got its pages from another node lacks those of older snapshots. */
static void
read_snapshot(struct simulation *simulation, struct sim_client *client,
              struct snapshot_note *note)
{
    char sql[256];
    snprintf(
        sql, sizeof(sql),
        "SELECT (SELECT sum(balance) FROM account AS OF SNAPSHOT s%u) || ' ' || count(*) "
        "|| ' ' || sum(id + length(note)) FROM history AS OF SNAPSHOT s%u HAVING count(*) > 0",
        note->number, note->number);
    if (!succeeds(simulation, client, sql, NO_SUCH_OBJECT " " NOT_IN_THAT_STATE) ||
        client->value[0] == '\0') {
        return;
    }
    simulation->result->snapshot_read_count++;
    if (note->answer[0] == '\0') {
        snprintf(note->answer, sizeof(note->answer), "%s", client->value);
    }
    if (atoi(client->value) != ACCOUNT_COUNT * START_BALANCE ||
        strcmp(client->value, note->answer) != 0) {
        violate(simulation, "node %u shows \"%s\" of snapshot s%u, which was \"%s\"",
                client->node + 1, client->value, note->number, note->answer);
    }
}

static void
replace_snapshot(struct simulation *simulation, struct sim_client *client,
                 struct snapshot_note *note)
{
    char sql[64];
    snprintf(sql, sizeof(sql), "DROP SNAPSHOT IF EXISTS s%u", note->number);
    if (succeeds(simulation, client, sql, "")) {
        *note = (struct snapshot_note){.number = ++simulation->snapshot_count};
        snprintf(sql, sizeof(sql), "CREATE SNAPSHOT s%u", note->number);
        if (succeeds(simulation, client, sql, "")) {
            read_snapshot(simulation, client, note);
        }
    }
}

void
administrator_audit(struct simulation *simulation, struct sim_client *client)
{
    for (unsigned i = 0; i < SNAPSHOTS_KEPT && simulation->snapshot_count > 0; i++) {
        read_snapshot(simulation, client, &simulation->snapshots[i]);
    }
}

/* ---- tablespaces ---- */

static const char *const relations[] = {"TABLE account", "TABLE history", "TABLE bulk",
                                        "INDEX account_pkey"};

/* The checks of the bank and of storage find a page that a move has lost. */
static bool
move(struct simulation *simulation, struct sim_client *client, const char *relation,
     const char *tablespace)
{
    char sql[96];
    snprintf(sql, sizeof(sql), "ALTER %s SET TABLESPACE %s", relation, tablespace);
    bool moved = succeeds(simulation, client, sql, NO_SUCH_OBJECT);
    simulation->result->move_count += moved;
    return moved;
}

/* The tablespace may exist already, and a member may lack the location or fail to check it. */
static void
move_out(struct simulation *simulation, struct sim_client *client)
{
    UNUSED(succeeds(simulation, client, "CREATE TABLESPACE side LOCATION '" LOCATION "'",
                    "42710 58P01 58030 42501 55006"));
    if (client->stream != NULL) {
        UNUSED(move(simulation, client,
                    relations[rng_below(simulation->rng, ARRAY_SIZE(relations))], "side"));
    }
}

static void
drop_tablespace(struct simulation *simulation, struct sim_client *client)
{
    for (unsigned i = 0; i < ARRAY_SIZE(relations); i++) {
        if (!move(simulation, client, relations[i], "pg_default")) {
            return;
        }
    }
    UNUSED(succeeds(simulation, client, "DROP TABLESPACE IF EXISTS side", NOT_IN_THAT_STATE));
}

/* ---- the client ---- */

static void
one_act(struct simulation *simulation, struct sim_client *client)
{
    struct snapshot_note *note =
        &simulation->snapshots[rng_below(simulation->rng, SNAPSHOTS_KEPT)];
    if (chance(simulation, 12)) {
        drop_tablespace(simulation, client);
    } else if (chance(simulation, 3)) {
        move_out(simulation, client);
    } else if (note->number == 0 || chance(simulation, 4)) {
        replace_snapshot(simulation, client, note);
    } else {
        read_snapshot(simulation, client, note);
    }
}

static void
administrator_run(void *arg)
{
    struct simulation *simulation = arg;
    struct sim_client client;
    sim_client_init(&client, simulation->world, ADMINISTRATOR_HOST);
    while (!simulation->healing) {
        unsigned node = (unsigned)rng_below(simulation->rng, simulation->machine_count);
        if (roster_find(simulation, node) != NULL &&
            sim_client_connect(&client, node, SIM_SQL_PORT)) {
            one_act(simulation, &client);
        }
        sleep_ns(draw_ns(simulation, THINK_NS));
    }
    sim_client_deinit(&client);
    simulation->client_count--;
}

/* The last spare machine has no such volume, and keeps all pages in its data directory. */
void
administrator_prepare(struct simulation *simulation, struct sim_member *member)
{
    if (member->number <= simulation->options.member_count) {
        ASSERT(vfs_make_dir(member->env.vfs, LOCATION, NULL) == STATUS_OK);
        ASSERT(vfs_sync_dir(member->env.vfs, "/", NULL) == STATUS_OK);
    }
}

void
administrator_start(struct simulation *simulation)
{
    simulation->client_count++;
    sim_world_start(simulation->world, ADMINISTRATOR_HOST, "administrator", administrator_run,
                    simulation);
}
