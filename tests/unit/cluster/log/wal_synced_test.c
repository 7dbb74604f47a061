/* wal_synced_test.c: disks that do not keep what they were given: failed syncs, lost writes.
 * SPDX-License-Identifier: Apache-2.0 */
#include "tests/unit/cluster/log/wal_fixture.h"

#define OWNER 7

static struct wal_fixture *
marked_log(uint64_t seed)
{
    struct wal_fixture *f = fixture_new(seed);
    f->owner_id = OWNER;
    reopen(f);
    return f;
}

/* Each is a batch of one block. */
static void
write_entries(struct wal_fixture *f, uint64_t term, unsigned count)
{
    for (unsigned i = 0; i < count; i++) {
        append(f, term, 100);
        assert_int_equal(wal_write_now(f->wal, NULL), STATUS_OK);
    }
}

static void
lose_entries(struct wal_fixture *f, unsigned count)
{
    char path[128];
    wal__segment_path(f->wal, f->wal->segments[f->wal->segment_count - 1]->no, path,
                      sizeof(path));
    sim_vfs_lose_writes(f->sim, path, (f->wal->next_block - count) * WAL_BLOCK_BYTES,
                        count * WAL_BLOCK_BYTES);
    f->last -= count;
}

static void
lose_power(struct wal_fixture *f)
{
    sim_vfs_power_off(f->sim);
    sim_vfs_power_on(f->sim);
    reopen(f);
}

/* The write of a failed sync stays in the cache. Entries behind it would follow a gap. */
static void
wal_open__after_failed_sync__reads_the_device(void **state)
{
    UNUSED(state);
    struct wal_fixture *f = marked_log(1);
    write_entries(f, 1, 3);
    sim_vfs_fail_sync(f->sim, 1);
    append(f, 1, 5000);
    assert_int_equal(wal_write_now(f->wal, NULL), STATUS_IO);
    reopen(f);
    assert_int_equal(wal_last_index(f->wal), --f->last);
    assert_false(wal_is_short(f->wal, NULL));
    write_entries(f, 2, 2);
    lose_power(f);
    check_content(f, 1, 5);
    fixture_delete(f);
}

/* The lost end is remembered through restarts and new batches, until the log is as far. */
static void
wal_open__synced_end_is_lost__is_short_until_caught_up(void **state)
{
    UNUSED(state);
    struct wal_end end;
    struct wal_fixture *f = marked_log(1);
    write_entries(f, 2, 10);
    lose_entries(f, 2);
    lose_power(f);
    assert_true(wal_is_short(f->wal, &end));
    assert_int_equal(end.term, 2);
    assert_int_equal(end.index, 10);
    for (int i = 0; i < 3; i++) { /* more batches than were lost */
        wal_truncate(f->wal, f->last--);
        write_entries(f, 2, 1);
        lose_power(f);
        assert_true(wal_is_short(f->wal, NULL));
    }
    write_entries(f, 3, 1);
    assert_false(wal_is_short(f->wal, NULL));
    lose_power(f);
    assert_false(wal_is_short(f->wal, NULL));
    fixture_delete(f);
}

/* Method: the power goes at each sync and write of a history in which truncations take the log
 * back to a lower term. */
static void
wal_open__power_loss_anywhere__is_not_short(void **state)
{
    UNUSED(state);
    for (uint64_t step = 1; step <= 24; step++) {
        struct wal_fixture *f = marked_log(step);
        write_entries(f, 1, 1);
        (step % 2 == 0 ? sim_vfs_crash_at_sync : sim_vfs_crash_at_write)(f->sim,
                                                                         (step + 1) / 2);
        for (uint64_t term = 20; wal_write_now(f->wal, NULL) == STATUS_OK; term--) {
            if (f->last > 1) {
                wal_truncate(f->wal, 2);
                f->last = 1;
            }
            append(f, term, 2000);
        }
        lose_power(f);
        assert_false(wal_is_short(f->wal, NULL));
        fixture_delete(f);
    }
}

/* A release that does not write the mark runs in between, and truncates the log. */
static void
wal_open__rollback_and_upgrade__is_not_short(void **state)
{
    UNUSED(state);
    struct wal_fixture *f = marked_log(1);
    write_entries(f, 1, 2);
    write_entries(f, 5, 8);
    f->owner_id = 0;
    reopen(f);
    wal_truncate(f->wal, 3);
    f->last = 2;
    write_entries(f, 3, 1);
    f->owner_id = OWNER;
    reopen(f);
    assert_false(wal_is_short(f->wal, NULL));
    fixture_delete(f);
}

/* A resync by such a release leaves the mark of the former directory behind. */
static void
wal_open__mark_of_another_id_or_unreadable__is_not_short(void **state)
{
    UNUSED(state);
    struct wal_fixture *f = marked_log(1);
    write_entries(f, 1, 5);
    lose_entries(f, 1);
    f->owner_id++;
    reopen(f);
    assert_false(wal_is_short(f->wal, NULL));
    sim_vfs_corrupt(f->sim, "raft/synced", 30, 1);
    reopen(f);
    assert_false(wal_is_short(f->wal, NULL));
    fixture_delete(f);
}

/* As wal_note_served_term(), which needs a writer thread. */
static void
serve(struct wal_fixture *f, uint64_t term)
{
    f->wal->served_term = term;
    wal__synced_refresh(f->wal);
}

static void
wal_last_served__restart_before_the_next_term_is_logged__stays(void **state)
{
    UNUSED(state);
    struct wal_fixture *f = marked_log(1);
    serve(f, 1);
    write_entries(f, 1, 2);
    lose_power(f);
    serve(f, 2);
    lose_power(f);
    assert_int_equal(wal_last_served(f->wal).term, 1);
    serve(f, 2);
    write_entries(f, 2, 1);
    lose_power(f);
    assert_int_equal(wal_last_served(f->wal).term, 2);
    fixture_delete(f);
}

int
main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(wal_open__after_failed_sync__reads_the_device),
        cmocka_unit_test(wal_open__synced_end_is_lost__is_short_until_caught_up),
        cmocka_unit_test(wal_open__power_loss_anywhere__is_not_short),
        cmocka_unit_test(wal_open__rollback_and_upgrade__is_not_short),
        cmocka_unit_test(wal_open__mark_of_another_id_or_unreadable__is_not_short),
        cmocka_unit_test(wal_last_served__restart_before_the_next_term_is_logged__stays),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
