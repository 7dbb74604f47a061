/* bank.c: clients that move money, and remember what they were told.
 *
 * A transfer's record is written before its statements are sent, with the state that would be
 * right if nothing more were heard: refused up to COMMIT, in doubt from then on.
 * SPDX-License-Identifier: Apache-2.0 */
#include "tests/sim/simulation_internal.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

struct teller {
    struct simulation *simulation;
    struct sim_client client;
    unsigned number;
    unsigned node; /* where it is connected */
};

/* Runs a statement; an error that nothing explains is a violation. */
static enum sim_answer
run(struct simulation *simulation, struct sim_client *client, const char *sql)
{
    enum sim_answer answer = chance(simulation, 3) && strchr(sql, ';') == NULL
                                 ? sim_client_execute(client, sql, NULL)
                                 : sim_client_query(client, sql);
    if (answer == SIM_ERROR && !weather_explains(simulation, client->sqlstate)) {
        violate(simulation, "\"%.100s\" failed with %s: %s", sql, client->sqlstate,
                client->message);
    }
    return answer;
}

/* ---- transfers ---- */

/* A node may enter a later timeline while it answers, so the one before the question counts. */
static uint64_t
timeline_of(const struct simulation *simulation, const struct sim_client *client)
{
    return simulation->machines[client->node].timeline;
}

/* A forced recovery agrees on the commits that wait on its survivor. Their positions lie beyond
 * the top of the timeline on which they began. A router passes such an answer on, also one
 * about a transaction's status, before its own node has entered the new timeline. */
static void
note_later_timeline(struct simulation *simulation, uint64_t id)
{
    const uint64_t timeline = roster_timeline(simulation);
    struct stamp *told = &simulation->transfers[id].told;
    const struct stamp *top = &simulation->branches[timeline].top;
    if (timeline > told->timeline && top->index > told->index) {
        told->index = top->index;
        told->term = top->term;
    }
}

/* The answer of a later timeline stands, also if an older one answers after it. */
static void
note_end(struct simulation *simulation, uint64_t id, enum transfer_state state,
         uint64_t timeline)
{
    struct transfer *transfer = &simulation->transfers[id];
    if (state == TRANSFER_REFUSED && transfer->state == TRANSFER_COMMITTED &&
        timeline >= transfer->told.timeline &&
        !timelines_may_lose(simulation, transfer->told)) {
        violate(simulation, "transfer %llu was committed, and then refused",
                (unsigned long long)id);
    }
    if (timeline >= transfer->told.timeline) {
        transfer->state = state;
        transfer->told = simulation->branches[timeline].top;
        transfer->told.timeline = timeline;
        if (state == TRANSFER_COMMITTED) {
            note_later_timeline(simulation, id);
        }
    }
}

static uint64_t
new_transfer(struct simulation *simulation, uint64_t timeline)
{
    if (simulation->transfer_count == simulation->transfer_capacity) {
        simulation->transfer_capacity = MAX((uint64_t)1024, simulation->transfer_capacity * 2);
        simulation->transfers = realloc(simulation->transfers, simulation->transfer_capacity *
                                                                   sizeof(struct transfer));
        ASSERT(simulation->transfers != NULL);
    }
    struct transfer *transfer = &simulation->transfers[simulation->transfer_count];
    *transfer = (struct transfer){.timeline = timeline,
                                  .told.timeline = timeline,
                                  .from = (int)rng_below(simulation->rng, ACCOUNT_COUNT),
                                  .to = (int)rng_below(simulation->rng, ACCOUNT_COUNT - 1),
                                  .amount = 1 + (int)rng_below(simulation->rng, 50)};
    transfer->to += transfer->to >= transfer->from;
    return simulation->transfer_count++;
}

static enum sim_answer
move_money(struct simulation *simulation, struct sim_client *client, int account, int amount)
{
    char sql[200];
    snprintf(sql, sizeof(sql), "UPDATE account SET balance = balance + %d WHERE id = %d",
             amount, account);
    if (amount % 8 == 0) { /* a replay meets what PREPARE and DEALLOCATE have left */
        const unsigned long long name = rng_next(simulation->rng);
        snprintf(sql, sizeof(sql),
                 "PREPARE m%llx AS UPDATE account SET balance = balance + %d WHERE id = %d; "
                 "EXECUTE m%llx; DEALLOCATE m%llx",
                 name, amount, account, name, name);
    }
    return run(simulation, client, sql);
}

static enum sim_answer
write_history(struct simulation *simulation, struct sim_client *client, uint64_t id)
{
    const struct transfer *transfer = &simulation->transfers[id];
    char sql[300];
    bool is_long = chance(simulation, 4); /* up to five pages of it; checked by verdict.c */
    snprintf(sql, sizeof(sql),
             "INSERT INTO history (id, source, target, amount, note) VALUES (%llu, %d, %d, %d, "
             "(SELECT string_agg(md5(i::text), '') FROM generate_series(1, %d) i))",
             (unsigned long long)id, transfer->from, transfer->to, transfer->amount,
             1 + (int)rng_below(simulation->rng, is_long ? 600 : 6));
    return run(simulation, client, sql);
}

/* The note stays, or its first half does. */
static enum sim_answer
edit_history(struct simulation *simulation, struct sim_client *client, uint64_t id)
{
    char sql[200];
    snprintf(sql, sizeof(sql), "UPDATE history SET amount = amount%s WHERE id = %llu",
             chance(simulation, 2) ? "" : ", note = left(note, length(note) / 64 * 32)",
             (unsigned long long)id);
    return run(simulation, client, sql);
}

/* Changes that are taken back: none of it may ever be seen. */
static enum sim_answer
change_of_mind(struct simulation *simulation, struct sim_client *client)
{
    enum sim_answer answer = run(simulation, client, "SAVEPOINT s");
    if (answer == SIM_DONE) {
        answer = move_money(simulation, client, (int)rng_below(simulation->rng, ACCOUNT_COUNT),
                            1000000);
    }
    return answer == SIM_DONE ? run(simulation, client, "ROLLBACK TO SAVEPOINT s") : answer;
}

static enum sim_answer
note_gtid(struct simulation *simulation, struct sim_client *client, uint64_t id)
{
    enum sim_answer answer = run(simulation, client, "SELECT rustydb_current_gtid()");
    if (answer == SIM_DONE) {
        snprintf(simulation->transfers[id].gtid, GTID_SIZE, "%.60s", client->value);
    }
    return answer;
}

/* The client computes the balance, so money is lost unless its snapshot is isolated. It thinks
 * long enough for a new primary to change that balance before the block is replayed. */
static enum sim_answer
read_and_move_money(struct simulation *simulation, struct sim_client *client, int account,
                    int amount)
{
    char sql[128];
    snprintf(sql, sizeof(sql), "SELECT balance FROM account WHERE id = %d", account);
    enum sim_answer answer = run(simulation, client, sql);
    if (answer != SIM_DONE) {
        return answer;
    }
    snprintf(sql, sizeof(sql), "UPDATE account SET balance = %d WHERE id = %d",
             atoi(client->value) + amount, account);
    sleep_ns(chance(simulation, 4) ? draw_ns(simulation, NS_PER_S) : 0);
    return run(simulation, client, sql);
}

/* All of the block but COMMIT. */
static enum sim_answer
fill_block(struct simulation *simulation, struct sim_client *client, uint64_t id, bool reads)
{
    struct transfer transfer = simulation->transfers[id]; /* the array may move */
    enum sim_answer answer = (reads ? read_and_move_money : move_money)(
        simulation, client, transfer.from, -transfer.amount);
    if (answer == SIM_DONE && chance(simulation, 4)) {
        answer = change_of_mind(simulation, client);
    }
    if (answer == SIM_DONE) {
        answer = move_money(simulation, client, transfer.to, transfer.amount);
    }
    if (answer == SIM_DONE) {
        answer = write_history(simulation, client, id);
    }
    if (answer == SIM_DONE && chance(simulation, 4)) {
        answer = edit_history(simulation, client, id);
    }
    return answer == SIM_DONE && chance(simulation, 2) ? note_gtid(simulation, client, id)
                                                       : answer;
}

/* 08007 names the transaction: it is the one that was asked for before. */
static void
learn_gtid(struct simulation *simulation, struct sim_client *client, uint64_t id)
{
    char named[GTID_SIZE];
    struct transfer *transfer = &simulation->transfers[id];
    if (sscanf(client->detail, "Transaction %63s was submitted", named) != 1) {
        return; /* the primary had not told its name when the link went */
    }
    if (transfer->gtid[0] != '\0' && strcmp(transfer->gtid, named) != 0) {
        violate(simulation, "transfer %llu is %s, and in doubt as %s", (unsigned long long)id,
                transfer->gtid, named);
    }
    snprintf(transfer->gtid, sizeof(transfer->gtid), "%s", named);
}

/* An answer to COMMIT, or to a statement that commits by itself; true: it is acknowledged. */
static bool
learn(struct simulation *simulation, struct sim_client *client, uint64_t id,
      enum sim_answer answer)
{
    uint64_t timeline = simulation->transfers[id].timeline;
    if (answer == SIM_DONE) {
        note_end(simulation, id, TRANSFER_COMMITTED, timeline);
        simulation->result->commit_count++;
    } else if (answer == SIM_ERROR && strncmp(client->sqlstate, "40", 2) == 0) {
        note_end(simulation, id, TRANSFER_REFUSED, timeline);
        simulation->result->refused_count++;
    } else {
        simulation->result->doubt_count++;
        if (answer == SIM_ERROR && strcmp(client->sqlstate, "08007") == 0) {
            learn_gtid(simulation, client, id);
        }
    }
    return answer == SIM_DONE;
}

static bool
commit(struct simulation *simulation, struct sim_client *client, uint64_t id)
{
    simulation->transfers[id].state = TRANSFER_DOUBT;
    const bool is_alone = id % 4 != 0; /* else a router learns the outcome from a receipt */
    enum sim_answer answer = run(simulation, client, is_alone ? "COMMIT" : "SELECT 1; COMMIT");
    if (answer == SIM_DONE && strcmp(client->tag, "COMMIT") != 0) {
        violate(simulation, "COMMIT of transfer %llu was answered by %s",
                (unsigned long long)id, client->tag);
    }
    const bool is_done = learn(simulation, client, id, answer);
    if (!is_alone && answer == SIM_ERROR && client->stream != NULL) {
        UNUSED(run(simulation, client, "ROLLBACK"));
    }
    return is_done;
}

static bool
by_block(struct simulation *simulation, struct sim_client *client, uint64_t id)
{
    bool is_isolated = chance(simulation, 4);
    enum sim_answer answer =
        run(simulation, client,
            !is_isolated            ? "BEGIN"
            : chance(simulation, 4) ? "BEGIN ISOLATION LEVEL SERIALIZABLE"
                                    : "BEGIN ISOLATION LEVEL REPEATABLE READ");
    if (answer == SIM_DONE) {
        answer = fill_block(simulation, client, id, is_isolated);
    }
    if (answer == SIM_DONE && !chance(simulation, 12)) {
        return commit(simulation, client, id);
    }
    simulation->result->refused_count++;
    if (answer != SIM_LOST && client->stream != NULL) {
        UNUSED(run(simulation, client, "ROLLBACK"));
    }
    return false;
}

/* The whole transfer in one message: one round trip, one implicit or explicit block. */
static bool
by_script(struct simulation *simulation, struct sim_client *client, uint64_t id)
{
    const struct transfer *transfer = &simulation->transfers[id];
    char sql[600];
    snprintf(sql, sizeof(sql),
             "BEGIN; UPDATE account SET balance = balance - %d WHERE id = %d; "
             "UPDATE account SET balance = balance + %d WHERE id = %d; "
             "INSERT INTO history (id, source, target, amount) VALUES (%llu, %d, %d, %d); "
             "COMMIT",
             transfer->amount, transfer->from, transfer->amount, transfer->to,
             (unsigned long long)id, transfer->from, transfer->to, transfer->amount);
    simulation->transfers[id].state = TRANSFER_DOUBT;
    enum sim_answer answer = run(simulation, client, sql);
    bool done = learn(simulation, client, id, answer);
    if (answer == SIM_ERROR && client->stream != NULL) {
        UNUSED(run(simulation, client, "ROLLBACK"));
    }
    return done;
}

/* Nobody's money moves, one statement commits by itself. */
static bool
by_autocommit(struct simulation *simulation, struct sim_client *client, uint64_t id)
{
    simulation->transfers[id].to = simulation->transfers[id].from;
    simulation->transfers[id].state = TRANSFER_DOUBT;
    return learn(simulation, client, id, write_history(simulation, client, id));
}

/* A session sees what it wrote, wherever it is. */
static void
read_own(struct simulation *simulation, struct sim_client *client, uint64_t id)
{
    char sql[100];
    snprintf(sql, sizeof(sql), "SELECT count(*) FROM history WHERE id = %llu",
             (unsigned long long)id);
    if (run(simulation, client, sql) == SIM_DONE) {
        simulation->result->read_count++;
        if (strcmp(client->value, "1") != 0 &&
            simulation->transfers[id].state == TRANSFER_COMMITTED &&
            !timelines_may_lose(simulation, simulation->transfers[id].told)) {
            violate(simulation, "transfer %llu was acknowledged, and its session sees %s of it",
                    (unsigned long long)id, client->value);
        }
    }
}

bool
bank_transfer(struct simulation *simulation, struct sim_client *client)
{
    static bool (*const ways[])(struct simulation *, struct sim_client *,
                                uint64_t) = {by_script, by_autocommit, by_block, by_block};
    uint64_t id = new_transfer(simulation, timeline_of(simulation, client));
    bool done = ways[rng_below(simulation->rng, ARRAY_SIZE(ways))](simulation, client, id);
    if (done && client->stream != NULL && chance(simulation, 4)) {
        read_own(simulation, client, id);
    }
    return done;
}

/* ---- much at once ---- */

#define BULK_ROWS 3000
#define BULK_ROWS_TEXT "3000" /* more than a MiB: parts of it are applied while it runs */

/* The table is emptied and filled anew, or not. Behind a second savepoint nothing is applied
 * early, so the commit reads the parts: from the log, or from the copies of a checkpoint. */
static void
replace_bulk(struct simulation *simulation, struct sim_client *client)
{
    bool idles = !chance(simulation, 3);
    const char *const block[] = {
        "BEGIN", idles ? "SAVEPOINT a; TRUNCATE bulk; SAVEPOINT b" : "TRUNCATE bulk",
        "INSERT INTO bulk SELECT g, repeat('x', 400) FROM generate_series(1, " BULK_ROWS_TEXT
        ") g"};
    enum sim_answer answer = SIM_DONE;
    for (unsigned i = 0; i < ARRAY_SIZE(block) && answer == SIM_DONE; i++) {
        answer = run(simulation, client, block[i]);
    }
    if (answer == SIM_DONE && idles) {
        sleep_ns(NS_PER_S / 2 + draw_ns(simulation, NS_PER_S));
    }
    if (client->stream != NULL) {
        UNUSED(run(simulation, client, chance(simulation, 3) ? "ROLLBACK" : "COMMIT"));
    }
}

static void
check_bulk(struct simulation *simulation, struct sim_client *client, unsigned node)
{
    if (run(simulation, client, "SELECT count(*) FROM bulk") == SIM_DONE) {
        int count = atoi(client->value);
        if (count != 0 && count != BULK_ROWS) {
            violate(simulation, "node %u shows %d of %d rows", node + 1, count, BULK_ROWS);
        }
    }
}

/* The index that read_own() goes by is made anew. Two who make it at once: 23505, as in
 * PostgreSQL. */
static void
replace_index(struct simulation *simulation, struct sim_client *client)
{
    static const char create[] = "CREATE INDEX IF NOT EXISTS history_id ON history (id)";
    if (run(simulation, client, "DROP INDEX IF EXISTS history_id") == SIM_DONE &&
        sim_client_query(client, create) == SIM_ERROR &&
        !weather_explains(simulation, client->sqlstate) &&
        strcmp(client->sqlstate, "23505") != 0) {
        violate(simulation, "\"%s\" failed with %s: %s", create, client->sqlstate,
                client->message);
    }
}

static void
do_much(struct teller *teller)
{
    struct simulation *simulation = teller->simulation;
    switch (rng_below(simulation->rng, 8)) {
    case 0:
    case 1:
        replace_bulk(simulation, &teller->client);
        break;
    case 2:
    case 3:
        check_bulk(simulation, &teller->client, teller->node);
        break;
    default:
        replace_index(simulation, &teller->client);
        break;
    }
}

/* ---- questions ---- */

static void
check_sum(struct simulation *simulation, struct sim_client *client, unsigned node)
{
    if (run(simulation, client, "SELECT sum(balance) FROM account") == SIM_DONE) {
        simulation->result->read_count++;
        if (atoi(client->value) != ACCOUNT_COUNT * START_BALANCE) {
            violate(simulation, "node %u shows a bank of %s", node + 1, client->value);
        }
    }
}

/* Two looks of one snapshot at the same. */
static void
look_twice(struct simulation *simulation, struct sim_client *client, unsigned node)
{
    char first[32];
    if (run(simulation, client, "BEGIN ISOLATION LEVEL REPEATABLE READ READ ONLY") !=
        SIM_DONE) {
        return;
    }
    if (run(simulation, client, "SELECT count(*) FROM history") == SIM_DONE) {
        snprintf(first, sizeof(first), "%.31s", client->value);
        sleep_ns(draw_ns(simulation, 20 * NS_PER_MS));
        check_sum(simulation, client, node);
        if (client->stream != NULL && client->txn_status == 'T' &&
            run(simulation, client, "SELECT count(*) FROM history") == SIM_DONE &&
            strcmp(first, client->value) != 0) {
            violate(simulation, "node %u: one snapshot has %s rows, then %s", node + 1, first,
                    client->value);
        }
    }
    if (client->stream != NULL) {
        UNUSED(run(simulation, client, "COMMIT"));
    }
}

/* A strong read sees what any client was told before. The old site of a forced recovery may go
 * on without knowing better. */
static void
read_newest(struct simulation *simulation, struct sim_client *client, unsigned node)
{
    char sql[100];
    if (run(simulation, client, "SET rustydb.read_consistency = strong") != SIM_DONE) {
        return;
    }
    uint64_t id = simulation->transfer_count;
    while (id > 0 && simulation->transfers[id - 1].state != TRANSFER_COMMITTED) {
        id--;
    }
    snprintf(sql, sizeof(sql), "SELECT count(*) FROM history WHERE id = %llu",
             (unsigned long long)(id - 1));
    if (id > 0 && run(simulation, client, sql) == SIM_DONE && strcmp(client->value, "1") != 0 &&
        roster_timeline(simulation) == 0) {
        violate(simulation, "a strong read on node %u misses transfer %llu", node + 1,
                (unsigned long long)(id - 1));
    }
    if (client->stream != NULL) {
        UNUSED(run(simulation, client, "RESET rustydb.read_consistency"));
    }
}

enum sim_answer
bank_ask_status(struct simulation *simulation, struct sim_client *client, uint64_t id)
{
    char sql[128];
    uint64_t timeline = timeline_of(simulation, client);
    snprintf(sql, sizeof(sql), "SELECT rustydb_transaction_status('%s')",
             simulation->transfers[id].gtid);
    enum sim_answer answer = run(simulation, client, sql);
    if (answer == SIM_DONE && strcmp(client->value, "committed") == 0) {
        note_end(simulation, id, TRANSFER_COMMITTED, timeline);
    } else if (answer == SIM_DONE && strcmp(client->value, "aborted") == 0) {
        note_end(simulation, id, TRANSFER_REFUSED, timeline);
    }
    return answer;
}

/* Asks any node what became of the newest transfer in doubt. */
static void
ask_status(struct simulation *simulation, struct sim_client *client)
{
    for (uint64_t id = simulation->transfer_count; id-- > 0;) {
        if (simulation->transfers[id].state == TRANSFER_DOUBT &&
            simulation->transfers[id].gtid[0] != '\0') {
            UNUSED(bank_ask_status(simulation, client, id));
            return;
        }
    }
}

/* ---- tellers ---- */

static void
one_act(struct teller *teller)
{
    struct simulation *simulation = teller->simulation;
    struct sim_client *client = &teller->client;
    switch (rng_below(simulation->rng, 17)) {
    case 0:
        check_sum(simulation, client, teller->node);
        break;
    case 5:
        read_newest(simulation, client, teller->node);
        break;
    case 1:
        look_twice(simulation, client, teller->node);
        break;
    case 2:
        ask_status(simulation, client);
        break;
    case 3:
        if (chance(simulation, 4)) {
            UNUSED(run(simulation, client, "CHECKPOINT"));
        } else if (chance(simulation, 4)) {
            UNUSED(run(simulation, client,
                       chance(simulation, 3)   ? "VACUUM FULL account"
                       : chance(simulation, 2) ? "VACUUM account"
                                               : "VACUUM history"));
        }
        break;
    case 4:
        if (chance(simulation, 3)) {
            do_much(teller);
        }
        break;
    default:
        UNUSED(bank_transfer(simulation, client));
        break;
    }
}

static bool
find_node(struct teller *teller)
{
    struct simulation *simulation = teller->simulation;
    if (teller->client.stream != NULL && !chance(simulation, 30)) {
        return true;
    }
    do { /* a machine that is no member any more is asked too, but seldom */
        teller->node = (unsigned)rng_below(simulation->rng, simulation->machine_count);
    } while (roster_find(simulation, teller->node) == NULL && !chance(simulation, 8));
    return sim_client_connect(&teller->client, teller->node, SIM_SQL_PORT);
}

/* The first teller opens the bank, as often as it takes: no faults yet. */
static void
load(struct teller *teller)
{
    static const char *const script[] = {
        "CREATE TABLE account (id int PRIMARY KEY, balance int NOT NULL)",
        "CREATE TABLE history (id int8, source int, target int, amount int, note text)",
        "CREATE INDEX history_id ON history (id)",
        "CREATE TABLE bulk (id int, words text)",
        "CREATE TABLE ticket (n int)",
        "INSERT INTO account SELECT g, 1000 FROM generate_series(0, 23) g"};
    struct simulation *simulation = teller->simulation;
    for (unsigned i = 0; i < ARRAY_SIZE(script) && !simulation->result->violated;) {
        if (teller->client.stream == NULL &&
            !sim_client_connect(&teller->client, i % simulation->options.member_count,
                                SIM_SQL_PORT)) {
            sleep_ns(50 * NS_PER_MS);
        } else if (sim_client_query(&teller->client, script[i]) == SIM_DONE) {
            i++;
        } else if (strcmp(teller->client.sqlstate, "57P03") != 0 &&
                   strcmp(teller->client.sqlstate, "40001") != 0) {
            violate(simulation, "\"%s\" failed: %s %s", script[i], teller->client.sqlstate,
                    teller->client.message);
        }
    }
    sleep_ns(NS_PER_S); /* until replicas have it */
    simulation->loaded = true;
}

static void
teller_run(void *arg)
{
    struct teller *teller = arg;
    struct simulation *simulation = teller->simulation;
    sim_client_init(&teller->client, simulation->world, FIRST_CLIENT_HOST + teller->number);
    if (teller->number == 0) {
        load(teller);
    }
    while (!simulation->healing) {
        if (simulation->loaded && find_node(teller)) {
            one_act(teller);
        }
        sleep_ns(draw_ns(simulation, simulation->think_ns));
    }
    sim_client_deinit(&teller->client);
    simulation->client_count--;
    free(teller);
}

void
bank_open(struct simulation *simulation)
{
    simulation->client_count = CLIENT_COUNT;
    for (unsigned i = 0; i < CLIENT_COUNT; i++) {
        struct teller *teller = calloc(1, sizeof(*teller));
        ASSERT(teller != NULL);
        teller->simulation = simulation;
        teller->number = i;
        sim_world_start(simulation->world, FIRST_CLIENT_HOST + i, "teller", teller_run, teller);
    }
}
