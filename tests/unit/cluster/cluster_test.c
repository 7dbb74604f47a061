/* cluster_test.c: members of one and of three, with real files, threads and sockets.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/durable_file.h"
#include "cluster/membership/members.h"
#include "cluster/transport/transport.h"
#include "tests/unit/cluster/member_fixture.h"

// clang-format off
#include <stdarg.h>
#include <stdint.h>
#include <setjmp.h>
#include <cmocka.h>
// clang-format on
#include <netinet/in.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/wait.h>
#include <unistd.h>

/* A sole voter leads at once, and what it acknowledged is there after a restart, under a higher
 * term. */
static void
cluster__one_member__keeps_what_it_acknowledged(void **state)
{
    UNUSED(state);
    struct fixture *f = fixture_new(1);
    struct cluster_state before, after;
    uint64_t index = 0;
    fixture_start(f, 0);
    fixture_write(f, "<alpha>");
    index = fixture_write(f, "<beta>");
    cluster_state(f->nodes[0].cluster, &before);
    assert_true(before.durable_index >= index);
    assert_int_equal(before.member_count, 1);
    fixture_stop(f, 0);
    fixture_start(f, 0);
    fixture_leader(f);
    assert_true(fixture_wait_applied(f, 0, index));
    assert_true(fixture_holds(f, 0, "<alpha><beta>"));
    cluster_state(f->nodes[0].cluster, &after);
    assert_true(after.term > before.term);
    fixture_delete(f);
}

/* The same when the process is killed. Method: a child writes numbers and tells each
 * acknowledged one through a pipe; it is killed in the middle; all told are there. */
static void
cluster__one_member_killed__keeps_what_it_acknowledged(void **state)
{
    UNUSED(state);
    struct fixture *f = fixture_new(1);
    int pipe_fd[2];
    char text[32];
    uint32_t number = 0, told = 0;
    assert_int_equal(pipe(pipe_fd), 0);
    pid_t child = fork();
    if (child == 0) {
        close(pipe_fd[0]);
        fixture_start(f, 0);
        for (number = 1;; number++) {
            snprintf(text, sizeof(text), "<%u>", number);
            fixture_write(f, text);
            if (write(pipe_fd[1], &number, sizeof(number)) != sizeof(number)) {
                _exit(0);
            }
        }
    }
    close(pipe_fd[1]);
    while (told < 50 && read(pipe_fd[0], &number, sizeof(number)) == sizeof(number)) {
        told = number;
    }
    assert_int_equal(kill(child, SIGKILL), 0);
    while (read(pipe_fd[0], &number, sizeof(number)) == sizeof(number)) {
        told = number;
    }
    assert_int_equal(waitpid(child, NULL, 0), child);
    close(pipe_fd[0]);
    assert_true(told >= 50);
    fixture_start(f, 0);
    fixture_write(f, "<end>");
    for (number = 1; number <= told; number++) {
        snprintf(text, sizeof(text), "<%u>", number);
        assert_true(fixture_holds(f, 0, text));
    }
    fixture_delete(f);
}

/* Three members elect one leader; what is written is applied on all, in one order. */
static void
cluster__three_members__apply_the_same(void **state)
{
    UNUSED(state);
    struct fixture *f = fixture_new(3);
    uint64_t index = 0;
    char text[32];
    fixture_start_all(f);
    for (int i = 0; i < 200; i++) {
        snprintf(text, sizeof(text), "<%d>", i);
        index = fixture_write(f, text);
    }
    for (unsigned i = 0; i < 3; i++) {
        assert_true(fixture_wait_applied(f, i, index));
    }
    for (unsigned i = 1; i < 3; i++) {
        assert_int_equal(f->nodes[i].content.size, f->nodes[0].content.size);
        assert_memory_equal(f->nodes[i].content.data, f->nodes[0].content.data,
                            f->nodes[0].content.size);
    }
    fixture_delete(f);
}

/* The leader goes: another takes over, keeps all, and the old one catches up when it is back.
 */
static void
cluster__leader_stops__another_takes_over(void **state)
{
    UNUSED(state);
    struct fixture *f = fixture_new(3);
    fixture_start_all(f);
    fixture_write(f, "<before>");
    int64_t best_ms = INT64_MAX; /* the disk may stand still in the other rounds */
    for (int round = 0; round < 3; round++) {
        char text[32];
        unsigned old = fixture_leader(f);
        fixture_stop(f, old);
        int64_t start = clock_monotonic_ns(clock_system());
        snprintf(text, sizeof(text), "<round %d>", round);
        uint64_t index = fixture_write(f, text);
        int64_t took_ms = (clock_monotonic_ns(clock_system()) - start) / 1000000;
        print_message("a new primary acknowledged after %lld ms\n", (long long)took_ms);
        best_ms = MIN(best_ms, took_ms);
        fixture_start(f, old);
        assert_true(fixture_wait_applied(f, old, index));
        assert_true(fixture_holds(f, old, "<before>"));
        assert_true(fixture_holds(f, old, text));
    }
    assert_true(best_ms < 5000);
    fixture_delete(f);
}

/* A network in which a firewall refuses the way to one port. */
struct firewall {
    struct net net;
    _Atomic(uint16_t) port;
    _Atomic(unsigned) refusal_count;
};

static enum status
firewall_listen(struct net *net, struct loop *loop, const char *host, uint16_t port,
                net_accept_fn on_accept, void *arg, struct listener **out, struct diag *diag)
{
    UNUSED(net);
    return net_listen(net_system(), loop, host, port, on_accept, arg, out, diag);
}

static enum status
firewall_connect(struct net *net, struct loop *loop, const char *host, uint16_t port,
                 net_connect_fn on_connect, void *arg, struct diag *diag)
{
    struct firewall *wall = CONTAINER_OF(net, struct firewall, net);
    bool refuses = port == atomic_load(&wall->port);
    uint16_t way = refuses ? 1 : port; /* nobody listens on port 1 */
    atomic_fetch_add(&wall->refusal_count, refuses);
    return net_connect(net_system(), loop, host, way, on_connect, arg, diag);
}

/* Breaks all connections of this process to that port. */
static void
break_connections(uint16_t port)
{
    for (int fd = 0; fd < FD_SETSIZE; fd++) {
        struct sockaddr_in peer = {0};
        socklen_t size = sizeof(peer);
        if (getpeername(fd, (struct sockaddr *)&peer, &size) == 0 &&
            peer.sin_family == AF_INET && ntohs(peer.sin_port) == port) {
            shutdown(fd, SHUT_RDWR);
        }
    }
}

/* Until all have told of the entry: before a ping, members do not hear each other's votes. */
static void
wait_for_connections(struct fixture *f, uint64_t index)
{
    for (unsigned i = 0; i < f->count; i++) {
        fixture_wait_state(f, i, fixture_all_have_told, index);
    }
}

/* A leader that reaches a follower is not taken for gone when the follower's way to it is
 * refused. Method: the follower tries again only when it has dealt with a refusal. */
static void
cluster__way_to_leader_refused__keeps_it(void **state)
{
    UNUSED(state);
    static const struct net_ops ops = {.listen = firewall_listen, .connect = firewall_connect};
    struct firewall walls[FIXTURE_NODES_MAX] = {0};
    struct fixture *f = fixture_new(3);
    f->election_timeout_ms = FIXTURE_STEADY_MS;
    for (unsigned i = 0; i < f->count; i++) {
        walls[i].net.ops = &ops;
        f->nodes[i].env.net = &walls[i].net;
    }
    fixture_start_all(f);
    wait_for_connections(f, fixture_write(f, "<before>"));
    unsigned leader = fixture_leader(f), cut_off = (leader + 1) % 3;
    atomic_store(&walls[cut_off].port, f->founders[leader].peer_port);
    break_connections(f->founders[leader].peer_port);
    while (atomic_load(&walls[cut_off].refusal_count) < 3) {
        usleep(1000);
    }
    struct cluster_state seen;
    cluster_state(f->nodes[cut_off].cluster, &seen);
    assert_false(seen.last_primary.has_ended);
    assert_int_not_equal(seen.leader_id, 0);
    fixture_delete(f);
}

/* Where a leader's process ends nobody waits for the election timeout. Method: a long one, and
 * the best of three rounds: a disk that stands still may spoil an election, and the next one
 * does wait. */
static void
cluster__leader_process_ends__is_replaced_at_once(void **state)
{
    UNUSED(state);
    struct fixture *f = fixture_new(3);
    int64_t best_ms = INT64_MAX;
    f->election_timeout_ms = 2 * FIXTURE_STEADY_MS;
    fixture_start_all(f);
    for (int round = 0; round < 3; round++) {
        wait_for_connections(f, fixture_write(f, "<x>"));
        unsigned old = fixture_leader(f);
        fixture_stop(f, old);
        int64_t begin_ns = clock_monotonic_ns(clock_system());
        assert_int_not_equal(fixture_leader(f), old);
        int64_t took_ms = (clock_monotonic_ns(clock_system()) - begin_ns) / 1000000;
        best_ms = MIN(best_ms, took_ms);
        fixture_write(f, "<y>");
        fixture_start(f, old);
    }
    assert_true(best_ms < FIXTURE_STEADY_MS);
    fixture_delete(f);
}

/* A node that lost its data directory comes back while the leader stays: it gets the whole log,
 * and its vote when it has it. */
static void
cluster__follower_emptied__gets_log_then_vote(void **state)
{
    UNUSED(state);
    struct fixture *f = fixture_new(3);
    fixture_start_all(f);
    for (int round = 0; round < 2; round++) {
        uint64_t index = fixture_write(f, "<kept>");
        unsigned victim = (fixture_leader(f) + 1) % 3;
        fixture_stop(f, victim);
        fixture_lose(f, victim, "");
        fixture_start(f, victim);
        assert_true(fixture_wait_applied(f, victim, index));
        assert_true(fixture_holds(f, victim, "<kept>"));
        fixture_wait_voters(f);
        fixture_stop(f, (victim + 1) % 3); /* its vote counts */
        fixture_write(f, "<with its vote>");
        fixture_start(f, (victim + 1) % 3);
        fixture_wait_voters(f);
    }
    fixture_delete(f);
}

/* One that joined and then lost its list of members still belongs to its cluster: the others
 * take its connections, also new ones. Method: the list is made anew by the next change of
 * members. */
static void
cluster__joined_and_without_list__still_belongs(void **state)
{
    UNUSED(state);
    struct fixture *f = fixture_new(3);
    fixture_start_all(f);
    uint64_t index = fixture_write(f, "<x>");
    unsigned leader = fixture_leader(f), joined = (leader + 1) % 3, other = (leader + 2) % 3;
    fixture_stop(f, joined);
    fixture_lose(f, joined, "");
    fixture_start(f, joined);
    assert_true(fixture_wait_applied(f, joined, index));
    fixture_wait_voters(f);
    fixture_stop(f, joined);
    fixture_lose(f, joined, "raft/members");
    fixture_start(f, joined);
    fixture_stop(f, other);
    fixture_lose(f, other, "");
    fixture_start(f, other);
    assert_true(fixture_wait_applied(f, other, index));
    fixture_wait_voters(f);
    fixture_stop(f, joined);
    fixture_start(f, joined);
    fixture_stop(f, other);
    fixture_write(f, "<with its vote>");
    fixture_delete(f);
}

/* One member has more of the log, the other the higher term, the third is down: they elect the
 * first, which has to hear of the term for that. */
static void
cluster__longer_log_and_higher_term__agree(void **state)
{
    UNUSED(state);
    struct fixture *f = fixture_new(3);
    struct hard_state hard;
    char dir[160];
    fixture_start_all(f);
    fixture_write(f, "<a>");
    unsigned leader = fixture_leader(f), other = (leader + 1) % 3, third = (leader + 2) % 3;
    fixture_stop(f, other);
    fixture_write(f, "<b>");
    fixture_stop(f, third);
    fixture_stop(f, leader);
    snprintf(dir, sizeof(dir), "%s/raft", f->nodes[other].dir);
    assert_int_equal(hard_state_read(vfs_system(), dir, &hard, NULL), STATUS_OK);
    hard = (struct hard_state){.term = hard.term + 5};
    assert_int_equal(hard_state_write(vfs_system(), dir, &hard, NULL), STATUS_OK);
    fixture_start(f, leader);
    fixture_start(f, other);
    assert_int_equal(fixture_leader(f), leader);
    fixture_write(f, "<c>");
    fixture_delete(f);
}

/* Keeping a vote takes longer than an election may: the tries get longer until one succeeds. */
static enum status
sync_dir_slowly(struct vfs *vfs, const char *path, struct diag *diag)
{
    UNUSED(vfs);
    usleep(300000);
    return vfs_sync_dir(vfs_system(), path, diag);
}

static void
cluster__votes_take_longer_than_timeout__elects(void **state)
{
    UNUSED(state);
    struct vfs_ops slow_ops = *vfs_system()->ops;
    struct vfs slow = {.ops = &slow_ops};
    struct fixture *f = fixture_new(3);
    slow_ops.sync_dir = sync_dir_slowly;
    fixture_start_all(f);
    fixture_write(f, "<a>");
    unsigned leader = fixture_leader(f);
    for (unsigned i = 0; i < 3; i++) {
        fixture_stop(f, i);
        f->nodes[i].env.vfs = &slow;
    }
    f->election_timeout_ms = 150;
    fixture_start(f, (leader + 1) % 3);
    fixture_start(f, (leader + 2) % 3);
    fixture_write(f, "<b>");
    fixture_delete(f);
}

/* A directory that lost its log, its term and vote, or its identity is damaged, not new. */
static void
cluster_open__part_is_lost__refuses(void **state)
{
    UNUSED(state);
    static const char *const parts[] = {"wal", "wal/0000000000000001.seg", "raft",
                                        "raft/identity", "raft/log"};
    for (size_t i = 0; i < ARRAY_SIZE(parts); i++) {
        struct fixture *f = fixture_new(1);
        struct diag diag = {0};
        fixture_start(f, 0);
        fixture_write(f, "<x>");
        fixture_stop(f, 0);
        fixture_lose(f, 0, parts[i]);
        assert_int_equal(fixture_open(f, 0, &diag), STATUS_CORRUPT);
        assert_true(diag.message[0] != '\0');
        fixture_delete(f);
    }
}

struct answer {
    struct mutex mu;
    struct cond changed;
    bool done;
    enum status status;
    uint64_t index;
    char text[64];
};

static void
answer_init(struct answer *answer)
{
    *answer = (struct answer){0};
    mutex_init(&answer->mu, LOCK_RANK_LEAF);
    cond_init(&answer->changed);
}

static void
answer_give(struct answer *answer, enum status status, uint64_t index)
{
    mutex_lock(&answer->mu);
    answer->done = true;
    answer->status = status;
    answer->index = index;
    cond_broadcast(&answer->changed); /* held: the waiter may reuse the struct at once */
    mutex_unlock(&answer->mu);
}

static void
answer_wait(struct answer *answer)
{
    mutex_lock(&answer->mu);
    while (!answer->done) {
        cond_wait(&answer->changed, &answer->mu);
    }
    mutex_unlock(&answer->mu);
}

static void
read_done(void *arg, enum status status, uint64_t index)
{
    answer_give(arg, status, index);
}

/* A read index covers what was acknowledged before it was asked for; a follower is told that it
 * is none; a leader without a majority gets none. */
static void
cluster_read_index__leader_and_follower__covers_writes(void **state)
{
    UNUSED(state);
    struct fixture *f = fixture_new(3);
    f->election_timeout_ms = FIXTURE_STEADY_MS / 2; /* the last question waits for it */
    fixture_start_all(f);
    uint64_t index = fixture_write(f, "<x>");
    unsigned leader = fixture_leader(f);
    struct answer answer;
    answer_init(&answer);
    cluster_read_index(f->nodes[leader].cluster, read_done, &answer);
    answer_wait(&answer);
    assert_int_equal(answer.status, STATUS_OK);
    assert_true(answer.index >= index);
    answer_init(&answer);
    cluster_read_index(f->nodes[(leader + 1) % 3].cluster, read_done, &answer);
    answer_wait(&answer);
    assert_int_equal(answer.status, STATUS_NOT_LEADER);
    fixture_stop(f, (leader + 1) % 3);
    fixture_stop(f, (leader + 2) % 3);
    answer_init(&answer);
    cluster_read_index(f->nodes[leader].cluster, read_done, &answer);
    answer_wait(&answer);
    assert_int_equal(answer.status, STATUS_NOT_LEADER);
    fixture_delete(f);
}

static void
transfer_done(void *arg, enum status status, const struct diag *diag)
{
    UNUSED(diag);
    answer_give(arg, status, 0);
}

/* Leadership goes to the member named, then to any, and writes go on; an unknown name and a
 * follower are refused. */
static void
cluster_transfer__to_named_and_any__takes_over(void **state)
{
    UNUSED(state);
    struct fixture *f = fixture_new(3);
    f->election_timeout_ms = FIXTURE_STEADY_MS;
    fixture_start_all(f);
    fixture_write(f, "<x>");
    for (int round = 0; round < 4; round++) {
        char text[32];
        unsigned leader = fixture_leader(f);
        unsigned target = (leader + 1) % 3;
        struct answer answer;
        answer_init(&answer);
        cluster_transfer(f->nodes[leader].cluster,
                         round % 2 == 0 ? f->founders[target].name : NULL, FIXTURE_WAIT_MS,
                         transfer_done, &answer);
        answer_wait(&answer);
        assert_int_equal(answer.status, STATUS_OK);
        unsigned now = fixture_leader(f);
        assert_int_not_equal(now, leader);
        if (round % 2 == 0) {
            assert_int_equal(now, target);
        }
        snprintf(text, sizeof(text), "<after %d>", round);
        fixture_write(f, text);
    }
    struct answer answer;
    answer_init(&answer);
    cluster_transfer(f->nodes[fixture_leader(f)].cluster, "nobody", 1000, transfer_done,
                     &answer);
    answer_wait(&answer);
    assert_int_equal(answer.status, STATUS_NOT_FOUND);
    fixture_delete(f);
}

/* A commit that may take long is not applied on the cluster loop, which sends heartbeats. */
static void
cluster__slow_commit__is_left_to_the_apply_thread(void **state)
{
    UNUSED(state);
    struct fixture *f = fixture_new(1);
    struct fixture_node *node = &f->nodes[0];
    atomic_store(&node->slow, true);
    fixture_start_all(f);
    for (int i = 0; i < 20; i++) {
        fixture_write(f, "<slow>");
    }
    fixture_stop(f, 0);
    assert_int_not_equal(atomic_load(&node->loop_thread), 0);
    assert_int_equal(node->applied_on_loop_count, 0);
    fixture_delete(f);
}

static bool
only_it_is_stuck(const struct cluster_state *state, uint64_t id)
{
    int64_t now_ns = clock_monotonic_ns(clock_system());
    for (unsigned i = 0; i < state->member_count; i++) {
        const struct member_state *member = &state->members[i];
        bool is_stuck = member->member.id == id;
        if (member->trouble != (is_stuck ? TROUBLE_APPLY : 0U) ||
            (member_behind_ns(state, member, now_ns) > 100000000) != is_stuck) {
            return false;
        }
    }
    return true;
}

/* A member that leads but cannot apply serves nobody: it hands over to one that can, and says
 * what ails it. When it has room again it goes on.
 * Method: leadership is given to a member whose disk is full. */
static void
cluster__leader_cannot_apply__hands_over(void **state)
{
    UNUSED(state);
    struct fixture *f = fixture_new(3);
    struct cluster_state seen;
    struct answer answer;
    f->election_timeout_ms = FIXTURE_STEADY_MS;
    fixture_start_all(f);
    fixture_write(f, "<before>");
    unsigned leader = fixture_leader(f), stuck = (leader + 1) % 3;
    atomic_store(&f->nodes[stuck].full, true);
    fixture_write(f, "<not there>");
    answer_init(&answer);
    cluster_transfer(f->nodes[leader].cluster, f->founders[stuck].name, FIXTURE_WAIT_MS,
                     transfer_done, &answer);
    answer_wait(&answer);
    assert_int_equal(answer.status, STATUS_OK);
    unsigned now = fixture_leader(f);
    assert_int_not_equal(now, stuck);
    uint64_t last = fixture_write(f, "<after>");
    cluster_state(f->nodes[stuck].cluster, &seen);
    fixture_wait_state(f, now, only_it_is_stuck, seen.id);
    atomic_store(&f->nodes[stuck].full, false);
    assert_true(fixture_wait_applied(f, stuck, last));
    fixture_delete(f);
}

/* A member with pages of another size could not hold the rows of the others: it stays out, and
 * they go on without it. */
static void
cluster__member_of_another_page_size__is_turned_away(void **state)
{
    UNUSED(state);
    struct fixture *f = fixture_new(3);
    struct cluster_state seen;
    f->election_timeout_ms = FIXTURE_STEADY_MS;
    fixture_start_all(f);
    fixture_leader(f);
    for (unsigned i = 0; i < 3; i++) {
        fixture_stop(f, i);
        f->nodes[i].page_size = i == 1 ? 4096 : 8192;
    }
    fixture_start_all(f);
    fixture_write(f, "<x>");
    usleep(200000);
    assert_int_not_equal(fixture_leader(f), 1);
    cluster_state(f->nodes[0].cluster, &seen);
    for (unsigned i = 0; i < 3; i++) {
        bool is_odd = strcmp(seen.members[i].member.name, f->founders[1].name) == 0;
        assert_int_equal(seen.members[i].connected, !is_odd);
    }
    assert_false(fixture_holds(f, 1, "<x>"));
    fixture_delete(f);
}

static void
reply_done(void *arg, enum status status, struct slice reply)
{
    struct answer *answer = arg;
    memcpy(answer->text, reply.data == NULL ? (const uint8_t *)"" : reply.data, reply.size);
    answer_give(answer, status, 0);
}

/* States travel with the pings; a request is answered by the member asked, and one that is gone
 * is a timeout. */
static void
cluster_ask__members__answer(void **state)
{
    UNUSED(state);
    struct fixture *f = fixture_new(3);
    struct cluster_state seen;
    struct answer answer;
    fixture_start_all(f);
    uint64_t index = fixture_write(f, "<x>");
    seen = fixture_wait_state(f, 0, fixture_all_have_told, index);
    assert_int_equal(seen.member_count, 3);
    for (unsigned i = 0; i < 3; i++) {
        assert_string_equal(seen.members[i].version, "0.6.0");
        assert_true(seen.members[i].last_heard_us > 0);
    }
    for (unsigned i = 0; i < 3; i++) {
        answer_init(&answer);
        cluster_ask(f->nodes[0].cluster, seen.members[i].member.id, slice_from_text("hi"), 5000,
                    reply_done, &answer);
        answer_wait(&answer);
        assert_int_equal(answer.status, STATUS_OK);
        assert_string_equal(answer.text, "hi");
    }
    fixture_stop(f, 1);
    fixture_stop(f, 2);
    for (unsigned i = 0; i < 3; i++) {
        answer_init(&answer);
        cluster_ask(f->nodes[0].cluster, seen.members[i].member.id, slice_from_text("hi"),
                    seen.members[i].self ? FIXTURE_WAIT_MS : 200, reply_done, &answer);
        answer_wait(&answer);
        assert_int_equal(answer.status, seen.members[i].self ? STATUS_OK : STATUS_TIMEOUT);
    }
    fixture_delete(f);
}

/* A sync that fails: the member is damaged, steps down, the others go on; it does not open
 * again. */
static void
cluster__log_sync_fails__latches_damage(void **state)
{
    UNUSED(state);
    struct fixture *f = fixture_new(3);
    f->election_timeout_ms = FIXTURE_STEADY_MS;
    fixture_start_all(f);
    fixture_write(f, "<before>");
    unsigned leader = fixture_leader(f);
    f->nodes[leader].faults.chance[FAULT_LOG_SYNC_FAILS] = 1;
    struct answer unused;
    answer_init(&unused);
    struct cluster_state seen;
    cluster_state(f->nodes[leader].cluster, &seen);
    cluster_submit(f->nodes[leader].cluster, seen.term, ENTRY_SEQUENCE, slice_make(NULL, 0),
                   read_done, &unused);
    fixture_wait_state(f, leader, fixture_is_damaged, 0);
    uint64_t index = fixture_write(f, "<after>");
    assert_int_not_equal(fixture_leader(f), leader);
    assert_true(fixture_wait_applied(f, (leader + 1) % 3, index));
    fixture_stop(f, leader);
    struct cluster *cluster = NULL;
    struct diag diag = {0};
    struct cluster_options options = {.env = &f->nodes[leader].env,
                                      .data_dir = f->nodes[leader].dir,
                                      .cluster_name = "test",
                                      .node_name = f->founders[leader].name};
    assert_int_equal(cluster_open(&options, &cluster, &diag), STATUS_CORRUPT);
    assert_null(cluster);
    fixture_delete(f);
}

/* A program that is interrupted removes the folder of its scratch node at any moment. */
static void
cluster_open__identity_is_gone__fails(void **state)
{
    UNUSED(state);
    struct fixture *f = fixture_new(1);
    struct cluster *cluster = NULL;
    struct diag diag = {0};
    struct cluster_options options = {.env = &f->nodes[0].env,
                                      .data_dir = f->nodes[0].dir,
                                      .cluster_name = "test",
                                      .node_name = f->founders[0].name};
    assert_int_equal(cluster_open(&options, &cluster, &diag), STATUS_NOT_FOUND);
    assert_null(cluster);
    assert_non_null(strstr(diag.message, "identity"));
    fixture_delete(f);
}

static void
write_many(struct fixture *f, unsigned count)
{
    static char text[200000];
    memset(text, 'x', sizeof(text) - 1);
    for (unsigned i = 0; i < count; i++) {
        char name[32];
        memcpy(text + 1000, name, (size_t)snprintf(name, sizeof(name), "<big %u>", i));
        fixture_write(f, text);
    }
}

/* A store that holds entries through K gets those behind K only; log that checkpoints cover
 * goes, and the member still starts. Method: one member and three; write, note the position,
 * write, restart. */
static void
cluster__store_with_position__gets_the_rest(void **state)
{
    UNUSED(state);
    static const unsigned counts[] = {1, 3};
    for (size_t c = 0; c < ARRAY_SIZE(counts); c++) {
        struct fixture *f = fixture_new(counts[c]);
        f->keep_bytes = 1;
        for (unsigned i = 0; i < f->count; i++) {
            fixture_start(f, i);
        }
        write_many(f, 100); /* 20 MB: five segments */
        uint64_t index = fixture_write(f, "<early>");
        for (unsigned i = 0; i < f->count; i++) {
            assert_true(fixture_wait_applied(f, i, index));
            fixture_remember(&f->nodes[i]);
        }
        fixture_wait_state(f, 0, fixture_log_begins_behind, 1);
        fixture_write(f, "<late>");
        for (unsigned i = 0; i < f->count; i++) {
            fixture_stop(f, i);
        }
        for (unsigned i = 0; i < f->count; i++) {
            fixture_start(f, i);
        }
        index = fixture_write(f, "<last>");
        for (unsigned i = 0; i < f->count; i++) {
            assert_true(fixture_wait_applied(f, i, index));
            assert_false(fixture_holds(f, i, "<early>"));
            assert_true(fixture_holds(f, i, "<late>"));
        }
        fixture_delete(f);
    }
}

static bool
one_is_expelled(const struct cluster_state *state, uint64_t unused)
{
    UNUSED(unused);
    return state->members[0].expelled || state->members[1].expelled ||
           state->members[2].expelled;
}

/* A member that was away for longer than the log reaches back is shown as expelled; the others
 * go on.
 */
static void
cluster__member_away_too_long__is_expelled(void **state)
{
    UNUSED(state);
    struct fixture *f = fixture_new(3);
    f->keep_bytes = 1;
    f->election_timeout_ms = FIXTURE_STEADY_MS;
    fixture_start_all(f);
    fixture_write(f, "<before>");
    unsigned away = (fixture_leader(f) + 1) % 3;
    fixture_stop(f, away);
    write_many(f, 150); /* 30 MB: more than is kept for a voter that is behind */
    for (unsigned i = 0; i < 3; i++) {
        if (i != away) {
            fixture_remember(&f->nodes[i]);
        }
    }
    unsigned leader = fixture_leader(f);
    fixture_wait_state(f, leader, fixture_log_begins_behind, 1);
    fixture_start(f, away);
    fixture_wait_state(f, leader, one_is_expelled, 0);
    fixture_write(f, "<after>");
    fixture_delete(f);
}

/* ---- a member that is none of ours ---- */

static void
miss_nobody(void *arg, uint64_t id)
{
    UNUSED(arg);
    UNUSED(id);
}

static void
hear_nothing(void *arg, uint64_t from_id, const struct peer_message *message)
{
    UNUSED(arg);
    UNUSED(from_id);
    UNUSED(message);
}

static const struct member *
know_nobody(void *arg, uint64_t id)
{
    UNUSED(arg);
    UNUSED(id);
    return NULL;
}

static void
heed_nobody(void *arg, uint64_t id, const struct peer_hello *hello)
{
    UNUSED(arg);
    UNUSED(id);
    UNUSED(hello);
}

/* No message can use up the terms: nobody could be elected any more, for good.
 * Method: the test speaks for the member that is down, over a transport of its own, until its
 * vote in a term that is possible shows that it was heard. */
static void
cluster__senseless_term__is_ignored(void **state)
{
    static const struct transport_ops ops = {.received = hear_nothing,
                                             .member = know_nobody,
                                             .gone = miss_nobody,
                                             .heard = heed_nobody};
    struct fixture *f = fixture_new(2);
    struct cluster_state seen;
    struct loop *loop = NULL;
    struct transport *transport = NULL;
    struct diag diag = {0};
    UNUSED(state);
    fixture_start(f, 0);
    fixture_start(f, 1);
    fixture_leader(f);
    fixture_stop(f, 1);
    struct member target = f->founders[0];
    target.id = 1; /* a name for it here */
    assert_int_equal(loop_new_system(&loop, &diag), STATUS_OK);
    struct transport_options options = {
        .env = &f->nodes[1].env,
        .loop = loop,
        .self = {.protocol = PEER_PROTOCOL,
                 .min_reader = PEER_PROTOCOL,
                 .cluster_name = "test",
                 .node_name = f->founders[1].name,
                 .version = "1",
                 .node_id = member_key("test", f->founders[1].name),
                 .peer_port = f->founders[1].peer_port},
        .listen_host = f->founders[1].host,
        .port = f->founders[1].peer_port,
        .ops = &ops};
    assert_int_equal(transport_new(&options, &transport, &diag), STATUS_OK);
    transport_add(transport, &target);
    cluster_state(f->nodes[0].cluster, &seen);
    uint64_t possible = seen.term + 1000;
    for (int turn = 0; turn < 2000 && seen.term < possible; turn++) {
        struct peer_message ping = {.kind = PEER_PING}; /* before it nobody is heard */
        transport_send(transport, target.id, &ping);
        struct peer_message vote = {
            .kind = PEER_VOTE, .term = UINT64_MAX, .last_index = 1, .last_term = 1};
        transport_send(transport, target.id, &vote);
        vote.term = possible;
        transport_send(transport, target.id, &vote);
        loop_run_once(loop, false);
        usleep(5000);
        cluster_state(f->nodes[0].cluster, &seen);
    }
    assert_int_equal(seen.term, possible);
    transport_close(transport);
    loop_delete(loop);
    transport_delete(transport);
    fixture_delete(f);
}

int
main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(cluster__one_member__keeps_what_it_acknowledged),
        cmocka_unit_test(cluster__one_member_killed__keeps_what_it_acknowledged),
        cmocka_unit_test(cluster__three_members__apply_the_same),
        cmocka_unit_test(cluster__leader_stops__another_takes_over),
        cmocka_unit_test(cluster__leader_process_ends__is_replaced_at_once),
        cmocka_unit_test(cluster__way_to_leader_refused__keeps_it),
        cmocka_unit_test(cluster__follower_emptied__gets_log_then_vote),
        cmocka_unit_test(cluster__joined_and_without_list__still_belongs),
        cmocka_unit_test(cluster__longer_log_and_higher_term__agree),
        cmocka_unit_test(cluster__votes_take_longer_than_timeout__elects),
        cmocka_unit_test(cluster_open__part_is_lost__refuses),
        cmocka_unit_test(cluster_open__identity_is_gone__fails),
        cmocka_unit_test(cluster_read_index__leader_and_follower__covers_writes),
        cmocka_unit_test(cluster_transfer__to_named_and_any__takes_over),
        cmocka_unit_test(cluster__slow_commit__is_left_to_the_apply_thread),
        cmocka_unit_test(cluster__leader_cannot_apply__hands_over),
        cmocka_unit_test(cluster__member_of_another_page_size__is_turned_away),
        cmocka_unit_test(cluster_ask__members__answer),
        cmocka_unit_test(cluster__log_sync_fails__latches_damage),
        cmocka_unit_test(cluster__store_with_position__gets_the_rest),
        cmocka_unit_test(cluster__member_away_too_long__is_expelled),
        cmocka_unit_test(cluster__senseless_term__is_ignored),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
