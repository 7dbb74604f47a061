/* reads.c: see reads.h. SPDX-License-Identifier: Apache-2.0 */
#include "cluster/reads/reads.h"
#include "cluster/time_units.h"

#include <stdlib.h>
#include <string.h>

/* On a faster link, reads that wait for the round under way save more than they lose. */
#define SLOW_ROUND_NS (2 * NS_PER_MS)
#define DRIFT_PERCENT 10 /* by which the leader's clock may be slower than a voter's */

void
reads_init(struct reads *reads)
{
    *reads = (struct reads){0};
}

void
reads_deinit(struct reads *reads)
{
    read_list_deinit(&reads->waiting);
    for (unsigned i = 0; i < READ_ROUNDS_MAX; i++) {
        read_list_deinit(&reads->rounds[i].asked);
    }
}

void
read_list_add(struct read_list *list, read_index_fn done, void *arg)
{
    if (list->count == list->capacity) {
        list->capacity = MAX((size_t)16, list->capacity * 2);
        list->waiters = realloc(list->waiters, list->capacity * sizeof(*list->waiters));
        ASSERT(list->waiters != NULL);
    }
    list->waiters[list->count++] = (struct read_waiter){.done = done, .arg = arg};
}

void
read_list_swap(struct read_list *a, struct read_list *b)
{
    struct read_list was_a = *a;
    *a = *b;
    *b = was_a;
}

void
read_list_deinit(struct read_list *list)
{
    free(list->waiters);
}

void
reads_add(struct reads *reads, read_index_fn done, void *arg)
{
    read_list_add(&reads->waiting, done, arg);
}

bool
reads_waiting(const struct reads *reads)
{
    return reads->waiting.count > 0 || reads->ended < reads->round;
}

void
read_list_answer(struct read_list *list, enum status status, uint64_t index)
{
    size_t count = list->count;
    list->count = 0;
    for (size_t i = 0; i < count; i++) {
        list->waiters[i].done(list->waiters[i].arg, status, index);
    }
}

static struct read_round *
round_at(struct reads *reads, uint64_t number)
{
    return &reads->rounds[number % READ_ROUNDS_MAX];
}

static bool
is_voter(const struct members *members, uint64_t id)
{
    const struct member *member = members_find(members, id);
    return member != NULL && member->voter;
}

/* Ends the oldest round if a majority has answered it, or a later one. The lease is the
 * shortest promise among the other voters of that majority. */
static bool
end_oldest(struct reads *reads, const struct members *members, int64_t now_ns)
{
    const uint64_t number = reads->ended + 1;
    uint64_t others[CLUSTER_MEMBERS_MAX];
    unsigned count = 0;
    uint32_t lease_ms = UINT32_MAX;
    for (unsigned i = 0; i < CLUSTER_MEMBERS_MAX; i++) {
        const struct read_answer *answer = &reads->answers[i];
        if (answer->round >= number && is_voter(members, answer->from_id)) {
            others[count++] = answer->from_id;
            lease_ms = MIN(lease_ms, answer->promise_ms);
        }
    }
    if (number > reads->round ||
        (count + is_voter(members, reads->self_id)) * 2 <= members_voter_count(members)) {
        return false;
    }
    struct read_round *round = round_at(reads, number);
    memcpy(reads->quick, others, count * sizeof(others[0]));
    reads->quick_count = count;
    reads->ended = number;
    reads->is_slow = now_ns - round->begun_ns > SLOW_ROUND_NS;
    if (count > 0 && lease_ms > 0) {
        reads->lease_end_ns =
            MAX(reads->lease_end_ns,
                round->begun_ns + (int64_t)lease_ms * NS_PER_MS / 100 * (100 - DRIFT_PERCENT));
    }
    read_list_answer(&round->asked, STATUS_OK, round->index);
    return true;
}

static bool
end_confirmed(struct reads *reads, const struct members *members, int64_t now_ns)
{
    bool has_ended = false;
    while (end_oldest(reads, members, now_ns)) {
        has_ended = true;
    }
    return has_ended;
}

bool
reads_begin(struct reads *reads, const struct read_basis *basis)
{
    (void)end_confirmed(reads, basis->members, basis->now_ns); /* there may be fewer voters */
    if (reads->waiting.count == 0 ||
        reads->round - reads->ended >= (reads->is_slow ? READ_ROUNDS_MAX : 1)) {
        return false;
    }
    struct read_round *round = round_at(reads, ++reads->round);
    read_list_swap(&reads->waiting, &round->asked);
    round->index = basis->commit_index;
    round->begun_ns = basis->now_ns;
    reads->term = basis->term;
    reads->self_id = basis->self_id;
    return !end_confirmed(reads, basis->members, basis->now_ns);
}

bool
reads_answered(struct reads *reads, struct read_answer answer, uint64_t term,
               const struct members *members, int64_t now_ns)
{
    const struct member *member = members_find(members, answer.from_id);
    if (member == NULL || answer.from_id == reads->self_id || term != reads->term ||
        answer.round <= reads->ended || answer.round > reads->round) {
        return false;
    }
    struct read_answer *known = &reads->answers[member - members->list];
    for (unsigned i = 0; i < CLUSTER_MEMBERS_MAX; i++) { /* its place in the list may change */
        known = reads->answers[i].from_id == answer.from_id ? &reads->answers[i] : known;
    }
    if (known->from_id != answer.from_id || known->round < answer.round) {
        *known = answer;
    }
    return end_confirmed(reads, members, now_ns);
}

void
reads_fail(struct reads *reads, enum status status)
{
    reads->lease_end_ns = 0;
    while (reads->ended < reads->round) {
        read_list_answer(&round_at(reads, ++reads->ended)->asked, status, 0);
    }
    read_list_answer(&reads->waiting, status, 0);
}
