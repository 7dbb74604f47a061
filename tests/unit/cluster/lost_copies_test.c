/* lost_copies_test.c: data directories that are gone, or older than they were: nothing that was
 * agreed is given up without a word.
 * SPDX-License-Identifier: Apache-2.0 */
#include "cluster/cluster_internal.h"
#include "tests/unit/cluster/member_fixture.h"

// clang-format off
#include <stdarg.h>
#include <stdint.h>
#include <setjmp.h>
#include <cmocka.h>
// clang-format on
#include <stdio.h>
#include <unistd.h>

static bool
somebody_leads(struct fixture *f)
{
    for (unsigned i = 0; i < f->count; i++) {
        struct cluster_state state = {0};
        if (f->nodes[i].cluster != NULL) {
            cluster_state(f->nodes[i].cluster, &state);
        }
        if (state.leader) {
            return true;
        }
    }
    return false;
}

/* What two acknowledged, one of which lost its directory, is waited for: the third and the
 * emptied one elect nobody. Method: three election timeouts and more without a leader; then the
 * one that has it all comes back. */
static void
cluster__only_copy_is_away__waits_for_it(void **state)
{
    UNUSED(state);
    struct fixture *f = fixture_new(3);
    fixture_start_all(f);
    uint64_t index = fixture_write(f, "<all>");
    unsigned leader = fixture_leader(f), late = (leader + 1) % 3, emptied = (leader + 2) % 3;
    assert_true(fixture_wait_applied(f, late, index));
    fixture_stop(f, late);
    index = fixture_write(f, "<two>");
    fixture_stop(f, emptied);
    fixture_stop(f, leader);
    fixture_lose(f, emptied, "");
    fixture_start(f, late);
    fixture_start(f, emptied);
    usleep(1500000);
    assert_false(somebody_leads(f));
    fixture_start(f, leader);
    assert_true(fixture_wait_applied(f, emptied, index));
    assert_true(fixture_holds(f, emptied, "<all><two>"));
    fixture_wait_voters(f);
    fixture_delete(f);
}

/* An older copy of a data directory has forgotten what it acknowledged: the others tell it so,
 * and it stops. */
static void
cluster__older_copy_put_back__is_damaged(void **state)
{
    UNUSED(state);
    struct fixture *f = fixture_new(3);
    fixture_start_all(f);
    fixture_write(f, "<old>");
    unsigned victim = (fixture_leader(f) + 1) % 3;
    fixture_stop(f, victim);
    fixture_save(f, victim);
    fixture_start(f, victim);
    uint64_t index = fixture_write(f, "<new>");
    fixture_wait_state(f, (victim + 1) % 3, fixture_all_have_told, index);
    fixture_stop(f, victim);
    fixture_restore(f, victim);
    fixture_start(f, victim);
    fixture_wait_state(f, victim, fixture_is_damaged, 0);
    fixture_write(f, "<on>");
    fixture_delete(f);
}

/* Two of three copies of what was acknowledged are lost at once: one member is put back to an
 * older copy while the others are down, another was away. Nobody can know, and these two go on.
 * The member that comes last has the entries and knows that they were agreed: it keeps them and
 * says so, whatever is left of either log, and whichever side has the higher terms; the others
 * go on. */
struct loss {
    bool elects;     /* before the last writes, so that both sides elect after they part */
    bool checkpoint; /* the last copy starts from one that has all of it */
    bool trims;      /* neither log reaches back to where they part */
};

static void
write_much(struct fixture *f)
{
    static char text[1 << 20];
    memset(text, 'x', sizeof(text) - 1);
    for (int i = 0; i < 14; i++) {
        snprintf(text, 16, "<%d-%p", i, (void *)f);
        text[15] = 'x';
        fixture_write(f, text);
    }
}

/* Its log begins behind `index` then. */
static void
forget_log(struct fixture *f, unsigned node, uint64_t index)
{
    fixture_remember(&f->nodes[node]);
    fixture_wait_state(f, node, fixture_log_begins_behind, index);
}

/* The log takes down what is agreed now and then; at the latest with its next entry. */
static void
wait_until_log_knows(struct fixture *f, unsigned node, uint64_t index)
{
    struct wal *wal = f->nodes[node].cluster->wal;
    while (wal_agreed_index(wal) < index || wal_durable_index(wal) < index) {
        usleep(5000);
    }
    uint64_t next = fixture_write(f, "<two>");
    while (wal_durable_index(wal) < next) {
        usleep(5000);
    }
}

static void
lose_all_copies_but_one(struct loss loss)
{
    struct fixture *f = fixture_new(3);
    f->keep_bytes = 1;
    fixture_start_all(f);
    uint64_t index = fixture_write(f, "<all>");
    unsigned leader = fixture_leader(f), late = (leader + 1) % 3, older = (leader + 2) % 3;
    assert_true(fixture_wait_applied(f, late, index));
    assert_true(fixture_wait_applied(f, older, index));
    if (loss.elects) {
        fixture_stop(f, late);
    }
    fixture_stop(f, older);
    fixture_save(f, older);
    fixture_start(f, older);
    assert_true(fixture_wait_applied(f, older, index));
    fixture_stop(f, late);
    for (int i = 0; i < 10; i++) {
        index = fixture_write(f, "<two>");
    }
    leader = 3 - late - older;
    assert_true(fixture_wait_applied(f, leader, index));
    if (loss.trims) {
        write_much(f);
        forget_log(f, leader, index);
    } else if (loss.checkpoint) {
        fixture_remember(&f->nodes[leader]);
    } else {
        wait_until_log_knows(f, leader, index);
    }
    fixture_stop(f, older);
    fixture_stop(f, leader);
    fixture_restore(f, older);
    fixture_start(f, late);
    fixture_start(f, older);
    index = fixture_write(f, "<other>");
    if (loss.trims) {
        write_much(f);
        forget_log(f, fixture_leader(f), index);
    }
    fixture_start(f, leader);
    fixture_wait_state(f, leader, fixture_is_damaged, 0);
    fixture_write(f, "<on>");
    assert_true(fixture_holds(f, fixture_leader(f), "<other>"));
    fixture_delete(f);
}

static void
cluster__agreed_entries_gone_elsewhere__last_copy_is_kept(void **state)
{
    UNUSED(state);
    lose_all_copies_but_one((struct loss){0});
    lose_all_copies_but_one((struct loss){.checkpoint = true});
}

static void
cluster__both_sides_elected__last_copy_is_kept(void **state)
{
    UNUSED(state);
    for (int i = 0; i < 2; i++) { /* chance decides which side has the higher terms */
        lose_all_copies_but_one((struct loss){.elects = true, .checkpoint = i % 2 == 1});
    }
}

static void
cluster__log_where_they_part_is_gone__last_copy_is_kept(void **state)
{
    UNUSED(state);
    lose_all_copies_but_one((struct loss){.trims = true});
    lose_all_copies_but_one((struct loss){.trims = true, .elects = true});
}

int
main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(cluster__only_copy_is_away__waits_for_it),
        cmocka_unit_test(cluster__older_copy_put_back__is_damaged),
        cmocka_unit_test(cluster__agreed_entries_gone_elsewhere__last_copy_is_kept),
        cmocka_unit_test(cluster__both_sides_elected__last_copy_is_kept),
        cmocka_unit_test(cluster__log_where_they_part_is_gone__last_copy_is_kept),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
