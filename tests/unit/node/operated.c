/* operated.c: see operated.h. SPDX-License-Identifier: Apache-2.0 */
#include "tests/unit/node/operated.h"
#include "tests/lib/sim_client.h"

#include <stdio.h>
#include <stdlib.h>

#define CLIENT_HOST 10U
#define RETRY_US 50000

void
operated_run_for(struct operated *cluster, int64_t duration_ns)
{
    int64_t end_ns = sim_world_now_ns(cluster->world) + duration_ns;
    while (sim_world_step(cluster->world, end_ns)) {
    }
}

struct operated *
operated_found(unsigned founder_count)
{
    struct operated *cluster = calloc(1, sizeof(*cluster));
    assert_non_null(cluster);
    cluster->world = sim_world_new(1);
    sim_members_found(cluster->members, founder_count, cluster->world);
    for (unsigned i = founder_count; i < OPERATED_MACHINES; i++) {
        sim_member_init(&cluster->members[i], cluster->world, i, &cluster->members[0].options);
    }
    operated_sql(cluster, 0, "CREATE TABLE t (n int)");
    operated_make_primary(cluster, 0);
    return cluster;
}

void
operated_cut(struct operated *cluster, unsigned number, bool is_cut)
{
    for (unsigned i = 0; i < OPERATED_MACHINES; i++) {
        if (i != number) {
            sim_world_cut(cluster->world, number, i, is_cut);
        }
    }
}

void
operated_restart(struct operated *cluster, unsigned number)
{
    struct sim_member *member = &cluster->members[number];
    sim_member_stop(member);
    OPERATED_WAIT(cluster, member->state == SIM_DOWN);
    sim_member_start(member);
}

/* ---- SQL ---- */

struct question {
    struct sim_world *world;
    unsigned number;
    const char *sql;
    long answer;
    bool is_answered;
};

static void
ask(void *arg)
{
    struct question *question = arg;
    struct sim_client client;
    sim_client_init(&client, question->world, CLIENT_HOST);
    while (!sim_client_connect(&client, question->number, SIM_SQL_PORT) ||
           sim_client_query(&client, question->sql) != SIM_DONE) {
        thread_sleep_us(RETRY_US);
    }
    long answer = strtol(client.value, NULL, 10);
    sim_client_deinit(&client);
    question->answer = answer;
    question->is_answered = true;
}

long
operated_sql(struct operated *cluster, unsigned number, const char *sql)
{
    struct question question = {.world = cluster->world, .number = number, .sql = sql};
    sim_world_start(cluster->world, CLIENT_HOST, "client", ask, &question);
    OPERATED_WAIT(cluster, question.is_answered);
    return question.answer;
}

/* ---- commands ---- */

enum status
operated_errand(struct operated *cluster, unsigned on, struct sim_errand *errand)
{
    sim_errand_start(errand, &cluster->members[on]);
    OPERATED_WAIT(cluster, sim_errand_is_over(errand));
    return errand->status;
}

void
operated_change(struct operated *cluster, unsigned on, enum change_kind kind, unsigned number)
{
    struct sim_errand errand = sim_errand_of_change(kind, number, cluster->token_count);
    assert_int_equal(operated_errand(cluster, on, &errand), STATUS_OK);
}

/* OPERATED_MACHINES: none. */
static unsigned
find_primary(const struct operated *cluster)
{
    unsigned i = 0;
    while (i < OPERATED_MACHINES && !sim_member_is_primary(&cluster->members[i])) {
        i++;
    }
    return i;
}

void
operated_make_primary(struct operated *cluster, unsigned number)
{
    struct sim_errand errand = sim_errand_of_change(CHANGE_MOVE, number, 0);
    errand.kind = SIM_SWITCHOVER;
    operated_run_for(cluster, OPERATED_S / 2); /* the target has told how far it is */
    OPERATED_WAIT(cluster, find_primary(cluster) < OPERATED_MACHINES);
    if (find_primary(cluster) != number) {
        assert_int_equal(operated_errand(cluster, find_primary(cluster), &errand), STATUS_OK);
    }
    OPERATED_WAIT(cluster, find_primary(cluster) == number);
}

void
operated_add(struct operated *cluster, unsigned on, unsigned number, const char *site)
{
    struct sim_errand errand = sim_errand_of_change(CHANGE_ADD, number, ++cluster->token_count);
    snprintf(errand.change.member.site, SITE_NAME_MAX, "%s", site);
    assert_int_equal(operated_errand(cluster, on, &errand), STATUS_OK);
    operated_change(cluster, on, CHANGE_REDEEM, number);
    sim_member_configure(&cluster->members[number],
                         &sim_member_list(&cluster->members[on])->members);
    sim_member_start(&cluster->members[number]);
}

/* ---- lists ---- */

const struct member *
operated_entry(struct operated *cluster, unsigned on, unsigned number)
{
    char name[NODE_NAME_MAX];
    snprintf(name, sizeof(name), "n%u", number + 1);
    return cluster->members[on].node == NULL
               ? NULL
               : members_find_name(&sim_member_list(&cluster->members[on])->members, name);
}

bool
operated_lists(struct operated *cluster, unsigned on, unsigned number, bool is_voter)
{
    const struct member *entry = operated_entry(cluster, on, number);
    return entry != NULL && cluster->members[number].node != NULL &&
           entry->id == sim_member_id(&cluster->members[number]) && entry->voter == is_voter;
}
