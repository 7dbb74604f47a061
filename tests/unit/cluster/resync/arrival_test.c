/* arrival_test.c: a checkpoint takes the place of a data directory, whenever the power goes.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/durable_file.h"
#include "base/vfs.h"
#include "cluster/resync/arrival.h"
#include "tests/lib/sim_vfs.h"

// clang-format off
#include <stdarg.h>
#include <stdint.h>
#include <setjmp.h>
#include <cmocka.h>
// clang-format on
#include <stdio.h>

#define SEEDS 6

struct disk {
    struct sim_vfs *sim;
    struct env env;
};

static void
put(struct disk *disk, const char *dir, const char *name, const char *text)
{
    assert_int_equal(vfs_write_file(disk->env.vfs, dir, name, text, strlen(text) + 1, NULL),
                     STATUS_OK);
}

static bool
has(struct disk *disk, const char *path, const char *text)
{
    struct vfs_file *file = NULL;
    char found[32] = "";
    size_t size = 0;
    if (vfs_open(disk->env.vfs, path, VFS_READ, &file, NULL) != STATUS_OK) {
        return text == NULL;
    }
    assert_int_equal(vfs_read_some(file, 0, found, sizeof(found) - 1, &size, NULL), STATUS_OK);
    vfs_close(file);
    return text != NULL && strcmp(found, text) == 0;
}

static void
make_dirs(struct disk *disk)
{
    static const char *const dirs[] = {
        "d",        "d/pages",        "d/wal",        "d/raft",
        "d/coming", "d/coming/pages", "d/coming/wal", "d/coming/raft"};
    for (size_t i = 0; i < ARRAY_SIZE(dirs); i++) {
        assert_int_equal(vfs_make_dir(disk->env.vfs, dirs[i], NULL), STATUS_OK);
    }
    assert_int_equal(vfs_sync_dir(disk->env.vfs, ".", NULL), STATUS_OK);
    assert_int_equal(vfs_sync_dir(disk->env.vfs, "d", NULL), STATUS_OK);
    assert_int_equal(vfs_sync_dir(disk->env.vfs, "d/coming", NULL), STATUS_OK);
}

/* Old data, and a checkpoint beside it. */
static void
disk_init(struct disk *disk, uint64_t seed)
{
    struct hard_state state = {.term = 4, .vote = 77};
    *disk = (struct disk){.sim = sim_vfs_new(seed)};
    disk->env.vfs = sim_vfs_base(disk->sim);
    make_dirs(disk);
    put(disk, "d/pages", "root", "old");
    put(disk, "d/pages", "slots.0001", "old");
    put(disk, "d/wal", "0000000000000007.seg", "old");
    put(disk, "d/raft", "log", "old");
    put(disk, "d/pages", "root.old", "theirs");
    put(disk, "d/wal", "a.seg", "theirs");
    put(disk, "d/coming/wal", "a.seg", "theirs, too");
    assert_int_equal(hard_state_write(disk->env.vfs, "d/raft", &state, NULL), STATUS_OK);
    put(disk, "d/coming/pages", "root", "new");
    put(disk, "d/coming/pages", "slots.0000", "new");
    put(disk, "d/coming/wal", "0000000000000001.seg", "new");
    put(disk, "d/coming/raft", "log", "new");
}

static struct arrival
an_arrival(uint64_t known_term)
{
    struct arrival arrival = {.index = 100, .term = 3, .known_term = known_term};
    arrival.membership = (struct membership){.cluster_id = 9, .index = 50};
    struct member member = {.id = 5, .name = "n1", .host = "h", .peer_port = 1, .voter = true};
    members_add(&arrival.membership.members, &member);
    return arrival;
}

static void
expect_new(struct disk *disk, uint64_t term, uint64_t vote)
{
    struct hard_state state;
    struct membership membership;
    assert_true(has(disk, "d/pages/root", "new"));
    assert_true(has(disk, "d/pages/slots.0000", "new"));
    assert_true(has(disk, "d/pages/slots.0001", NULL));
    assert_true(has(disk, "d/wal/0000000000000001.seg", "new"));
    assert_true(has(disk, "d/wal/0000000000000007.seg", NULL));
    assert_true(has(disk, "d/raft/log", "new"));
    assert_true(has(disk, "d/pages/root.old", "theirs"));
    assert_true(has(disk, "d/wal/a.seg", "theirs"));
    assert_true(has(disk, "d/raft/arrival", NULL));
    assert_int_equal(hard_state_read(disk->env.vfs, "d/raft", &state, NULL), STATUS_OK);
    assert_int_equal(state.term, term);
    assert_int_equal(state.vote, vote);
    assert_int_equal(membership_read(disk->env.vfs, "d/raft", &membership, NULL), STATUS_OK);
    assert_int_equal(membership.index, 50);
    assert_int_equal(membership.members.list[0].id, 5);
}

/* Whenever the power goes while the files are put in place, the next start ends it.
 * Method: crash at the k-th sync, k = 1, 2, ..., then at the next one after that, until a run
 * is clean; with several fates of what was not synced. */
static void
arrival__power_loss_at_any_sync__is_made_up_for(void **state)
{
    (void)state;
    for (uint64_t seed = 1; seed <= SEEDS; seed++) {
        bool clean = false;
        for (uint64_t k = 1; !clean; k++) {
            struct disk disk;
            struct arrival arrival = an_arrival(6);
            disk_init(&disk, seed * 1000 + k);
            assert_int_equal(arrival_note(&disk.env, "d", &arrival, NULL), STATUS_OK);
            sim_vfs_crash_at_sync(disk.sim, k);
            clean = arrival_install(&disk.env, "d", NULL) == STATUS_OK;
            if (!clean) {
                sim_vfs_power_on(disk.sim);
                sim_vfs_crash_at_sync(disk.sim, 1 + k % 3);
                (void)!arrival_install(&disk.env, "d", NULL);
            }
            sim_vfs_power_off(disk.sim);
            sim_vfs_power_on(disk.sim);
            assert_int_equal(arrival_install(&disk.env, "d", NULL), STATUS_OK);
            expect_new(&disk, 6, 0);
            sim_vfs_delete(disk.sim);
        }
    }
}

/* Until it is noted, nothing changes; then it is all or nothing. Method: crash at each sync of
 * the note. */
static void
arrival__power_loss_before_the_note__changes_nothing(void **state)
{
    (void)state;
    bool clean = false;
    for (uint64_t k = 1; !clean; k++) {
        struct disk disk;
        struct arrival arrival = an_arrival(6);
        disk_init(&disk, k);
        sim_vfs_crash_at_sync(disk.sim, k);
        clean = arrival_note(&disk.env, "d", &arrival, NULL) == STATUS_OK;
        sim_vfs_power_off(disk.sim);
        sim_vfs_power_on(disk.sim);
        assert_int_equal(arrival_install(&disk.env, "d", NULL), STATUS_OK);
        if (has(&disk, "d/pages/root", "old")) {
            assert_false(clean);
            assert_true(has(&disk, "d/pages/slots.0001", "old"));
            assert_true(has(&disk, "d/wal/0000000000000007.seg", "old"));
            assert_true(has(&disk, "d/raft/log", "old"));
        } else {
            expect_new(&disk, 6, 0);
        }
        sim_vfs_delete(disk.sim);
    }
}

/* A vote in a term that is as new as the checkpoint's counts still: it was given. */
static void
arrival__vote_in_a_newer_term__stays(void **state)
{
    (void)state;
    struct disk disk;
    struct arrival arrival = an_arrival(4);
    disk_init(&disk, 1);
    assert_int_equal(arrival_note(&disk.env, "d", &arrival, NULL), STATUS_OK);
    assert_int_equal(arrival_install(&disk.env, "d", NULL), STATUS_OK);
    expect_new(&disk, 4, 77);
    sim_vfs_delete(disk.sim);
}

int
main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(arrival__power_loss_at_any_sync__is_made_up_for),
        cmocka_unit_test(arrival__power_loss_before_the_note__changes_nothing),
        cmocka_unit_test(arrival__vote_in_a_newer_term__stays),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
