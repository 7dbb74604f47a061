/* simulation_internal.h: what the parts of a simulation share.
 *
 *   simulation.c   the run: set up, let it happen, heal, end
 *   bank.c         clients and what they know of their transfers
 *   administrator.c  a client that keeps snapshots and moves tables
 *   wardens.c      clients that take turns with an advisory lock
 *   clerks.c       clients that number tickets under SERIALIZABLE
 *   switchovers.c  the plan of many switchovers, with the next three kinds of clients
 *   key_holders.c  clients that unlock or stay behind with advisory locks
 *   callers.c      clients whose routines only read at first
 *   auditors.c     SERIALIZABLE readers that stay behind
 *   visitors.c     what the clients beside the bank share
 *   weather.c      faults
 *   disks.c        faults of disks
 *   operator.c     changes of members and sites
 *   upgrades.c     changes of releases, and nodes that are too old
 *   roster.c       the list of members, and machines that fit it
 *   timelines.c    state hashes, and what a forced recovery may lose
 *   verdict.c      checks at the end
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "base/macros.h"
#include "cluster/changes.h"
#include "tests/lib/sim_client.h"
#include "tests/sim/simulation.h"
#include "tests/world/sim_errand.h"

#define SPARE_MACHINES 2
#define MACHINES_MAX (5 + SPARE_MACHINES)
#define TIMELINES_MAX 64
#define CLIENT_COUNT 6
#define FIRST_CLIENT_HOST 8 /* machines of the clients, behind those of members */
#define VERDICT_HOST 20
#define OPERATOR_HOST 21
#define ADMINISTRATOR_HOST 22
#define WARDEN_HOST 23
#define CLERK_HOST 19
#define REGULAR_HOST 18 /* of the clients of switchovers.c */
#define SNAPSHOTS_KEPT 2
#define ACCOUNT_COUNT 24
#define START_BALANCE 1000
#define GTID_SIZE 64
#define NS_PER_S ((int64_t)1000000000)
#define NS_PER_MS ((int64_t)1000000)

enum transfer_state {
    TRANSFER_REFUSED,   /* or never sent: must not be there */
    TRANSFER_DOUBT,     /* sent, and no answer: may be there */
    TRANSFER_COMMITTED, /* acknowledged, or said so by the status function */
};

/* The last entry that any member of a timeline had applied at some moment. */
struct stamp {
    uint64_t timeline, index, term;
};

struct transfer {
    enum transfer_state state;
    uint64_t timeline; /* of its node when it began */
    struct stamp told; /* when its client learned the state */
    int from, to, amount;
    char gtid[GTID_SIZE]; /* "": not known */
};

struct truth {
    bool known;
    struct hash128 hash;
};

/* One timeline. */
struct branch {
    struct log_survey report; /* of the forced recovery that began it */
    struct stamp top;
    struct truth *truths; /* by position */
    uint64_t truth_capacity;
};

/* What is remembered of a machine between two steps, and between its lives. */
struct machine {
    bool is_in_service;             /* it is started whenever it is down */
    char key[INVITATION_TEXT_SIZE]; /* of the invitation that it was set up for */
    uint16_t port;                  /* its peer port; 0: it was never set up */
    uint64_t directory_id;          /* 0: its disk is empty */
    uint64_t timeline;              /* 0 while it is down */
    uint64_t hashed_index;          /* checked up to here, in this life */
    uint64_t root_index;
    bool has_open_change, was_primary;
    bool has_lost_log; /* and has not caught up yet */
    bool survives;     /* the split that is under way */
};

/* A named snapshot, and the first answer that any node gave about it. */
struct snapshot_note {
    unsigned number; /* 0: none was created yet */
    char answer[128];
};

/* From the answer that gave an advisory lock to the end of the work under it. */
struct tenure {
    unsigned node, key;
    int64_t from_ns, to_ns;
};

/* Of PLAN_SWITCHOVERS. */
struct switchovers {
    int64_t next_ns; /* when the next one begins */
    bool is_calm, holds_rounds;
    unsigned round_count; /* that its clients have under way */
    char calm_error[320]; /* the first one */
    struct buf visits;    /* of callers.c */
    size_t newest_visit;  /* that was acknowledged; 0: none */
    struct buf reports;   /* of auditors.c */
};

struct simulation {
    struct simulation_options options;
    struct simulation_result *result;
    struct sim_world *world;
    struct rng *rng;
    unsigned machine_count;
    struct sim_member members[MACHINES_MAX];
    struct machine machines[MACHINES_MAX];
    struct membership roster;
    struct branch branches[TIMELINES_MAX];
    uint32_t finalized_version; /* the highest that a finalize had the right to set */
    struct transfer *transfers;
    uint64_t transfer_count, transfer_capacity;
    bool has_ordered_failed_sync; /* a statement may meet it before its node has ended */
    struct buf tenures;           /* of wardens.c */
    struct switchovers switchovers;
    struct snapshot_note snapshots[SNAPSHOTS_KEPT];
    unsigned snapshot_count; /* that were ever asked for */
    bool loaded;             /* the bank is open */
    bool is_built;           /* the operator has prepared what the plan needs */
    bool operator_is_busy;
    bool force_is_open;       /* a forced recovery was asked for, and may yet take effect */
    bool is_split;            /* no link joins survivors and other machines */
    bool under_weather;       /* faults have begun */
    bool healing;             /* no more faults, no more clients */
    int64_t partition_end_ns; /* of the longest so far */
    unsigned lagging;         /* the machine that is cut off before another one loses writes */
    unsigned client_count;    /* still at work */
    int64_t think_ns, fault_ns; /* most between two turns */
};

void violate(struct simulation *simulation, const char *format, ...) PRINTF_LIKE(2, 3);
/* True once in `one_in` times. */
bool chance(struct simulation *simulation, uint64_t one_in);
int64_t draw_ns(struct simulation *simulation, int64_t most_ns);
/* Sleeps on a thread of the world. */
void sleep_ns(int64_t delay_ns);

/* ---- bank.c ---- */
void bank_open(struct simulation *simulation); /* starts all clients */
/* Asks what became of a transfer in doubt whose gtid is known, and keeps the answer, which the
 * client has as its value. */
enum sim_answer bank_ask_status(struct simulation *simulation, struct sim_client *client,
                                uint64_t id);
/* One transfer by that client; true when acknowledged. On a thread. */
bool bank_transfer(struct simulation *simulation, struct sim_client *client);

/* ---- administrator.c ---- */
/* Makes the location of the tablespace, before the machine's first start. */
void administrator_prepare(struct simulation *simulation, struct sim_member *member);
void administrator_start(struct simulation *simulation);
/* Reads the snapshots that are left at the client's node. On a thread. */
void administrator_audit(struct simulation *simulation, struct sim_client *client);

/* ---- wardens.c ---- */
void wardens_start(struct simulation *simulation);
/* It must overlap no other tenure of its key. */
void wardens_note_tenure(struct simulation *simulation, struct tenure tenure);

/* ---- clerks.c ---- */
void clerks_start(struct simulation *simulation);
void clerks_audit(struct simulation *simulation, struct sim_client *client); /* on a thread */

/* ---- switchovers.c ---- */
void switchovers_run(void *simulation); /* a thread, to the end of the run */
int64_t switchovers_left_ns(const struct simulation *simulation); /* until the next one */
/* A time from now that ends within the next switchover, if that is near. */
int64_t switchovers_aim_ns(struct simulation *simulation);
/* Sleeps until the primary has changed, or for a while. */
void switchovers_await(struct simulation *simulation);
/* As run_or_close(), for a statement that a switchover alone must not fail. */
bool run_unnoticed(struct simulation *simulation, struct sim_client *client, const char *sql);

/* ---- its clients: key_holders.c, callers.c and auditors.c; all on a thread ---- */
/* One piece of work of a connected client. Those of one kind are numbered from 0. */
typedef void (*round_fn)(struct simulation *simulation, struct sim_client *client,
                         unsigned number);
void key_holders_round(struct simulation *simulation, struct sim_client *client,
                       unsigned number);
void callers_round(struct simulation *simulation, struct sim_client *client, unsigned number);
void auditors_round(struct simulation *simulation, struct sim_client *client, unsigned number);
extern const char callers_schema[], auditors_schema[];
void callers_audit(struct simulation *simulation, struct sim_client *client);
void auditors_audit(struct simulation *simulation, struct sim_client *client);

/* ---- visitors.c ---- */
bool keep_connected(struct simulation *simulation, struct sim_client *client);
/* A failure must be one that the weather explains. It closes the connection. */
bool run_or_close(struct simulation *simulation, struct sim_client *client, const char *sql);
/* For the verdict: any failure is a violation. */
void read_rows(struct simulation *simulation, struct sim_client *client, const char *sql,
               sim_row_fn on_row, void *arg);

/* ---- weather.c ---- */
/* May a statement get this error because of the faults so far? */
bool weather_explains(const struct simulation *simulation, const char *sqlstate);
/* Machines in service that stopped by themselves start again, as systemd would have it. */
void weather_keep_machines_running(void *simulation);
void weather_start(struct simulation *simulation);
void weather_clear(struct simulation *simulation);
/* After each step: whose power went at a sync? */
void weather_watch(struct simulation *simulation);

/* Begins it on the primary `from`, which must be up and not busy. */
void weather_switch_over(struct simulation *simulation, unsigned from, unsigned to,
                         double drain_seconds);
/* Nothing happens to a member that is down. */
void weather_crash(struct simulation *simulation, struct sim_member *member);
void weather_crash_all(struct simulation *simulation);
void weather_isolate(struct simulation *simulation, unsigned lonely); /* for a while */
/* Cuts the machines that survive off from the others; partitions that end leave this cut. */
void weather_split(struct simulation *simulation);
void weather_end_split(struct simulation *simulation);

/* ---- disks.c ---- */
void disks_fail_sync(struct simulation *simulation, struct sim_member *member);
void disks_fill(struct simulation *simulation, struct sim_member *member);
void disks_lose_writes(struct simulation *simulation, struct sim_member *lagging);
/* Like kill -9: what was not synced stays in the cache. */
void disks_end_process(struct simulation *simulation, struct sim_member *member);
void disks_watch(struct simulation *simulation, struct sim_member *member); /* each step */
void disks_clear(struct simulation *simulation, struct sim_member *member);

/* ---- operator.c ---- */
void operator_run(void *simulation); /* a thread, to the end of the run */
/* Waits for the errand's end. False also if the member is NULL, down or busy. */
bool operator_ask(struct sim_member *member, struct sim_errand *errand);

/* ---- upgrades.c ---- */
void upgrades_draw_founders(struct simulation *simulation); /* before their first start */
void upgrades_watch(struct simulation *simulation, struct sim_member *member); /* each step */
/* Operations of the operator. */
void upgrades_change_one(struct simulation *simulation, enum change_kind unused);
void upgrades_roll(struct simulation *simulation, enum change_kind unused);
void upgrades_finalize(struct simulation *simulation, enum change_kind unused);

/* ---- roster.c ---- */
void roster_watch(struct simulation *simulation, struct sim_member *member); /* each step */
/* The member on machine `number`; NULL: none. */
const struct member *roster_find(const struct simulation *simulation, unsigned number);
uint64_t roster_timeline(const struct simulation *simulation);
/* Of the roster's timeline, and free for an errand; or NULL. */
struct sim_member *roster_primary(struct simulation *simulation);
bool roster_voters_have_disks(const struct simulation *simulation);
/* The number, from 1, of a node that is still on its way to what the list says; 0: none. */
unsigned roster_unsettled(const struct simulation *simulation);
/* May a disk lose what it has? One at a time, and only with three voters or more, because each
 * commit is sure of two copies only. */
bool roster_spares_a_disk(const struct simulation *simulation);
void roster_lose_disk(struct simulation *simulation,
                      struct sim_member *member); /* it is down */
/* Sets machines up, moves and starts them as the list says. */
void roster_tend(struct simulation *simulation);

/* ---- timelines.c ---- */
void timelines_watch(struct simulation *simulation, struct sim_member *member); /* each step */
/* Has a forced recovery reported that what was acknowledged then may be lost? */
bool timelines_may_lose(const struct simulation *simulation, struct stamp told);
/* Commits that the recoveries since that timeline kept without knowing their end. */
uint64_t timelines_uncertain_count(const struct simulation *simulation, uint64_t timeline);

/* ---- verdict.c ---- */
/* On a thread; sets `*done`. */
struct verdict {
    struct simulation *simulation;
    bool done;
};
void verdict_reach(void *arg);
