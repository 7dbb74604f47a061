/* wal_test.c: the log on a simulated disk: restarts, power loss, damage, truncation, retention.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/codec.h"
#include "base/crc.h"
#include "base/fault.h"
#include "base/vfs.h"
#include "tests/unit/cluster/log/wal_fixture.h"

#include <stdio.h>
#include <stdlib.h>

/* Entries of all sizes, over several segments, come back after a restart and from disk (the
 * cache is smaller). */
static void
wal_reopen__many_sizes__reads_all_back(void **state)
{
    UNUSED(state);
    struct wal_fixture *f = fixture_new(1);
    struct diag diag = {0};
    static const unsigned sizes[] = {0, 1, 471, 472, 473, 495, 496, 497, 5000, 70000, 1 << 20};
    for (int round = 0; round < 12; round++) {
        for (size_t i = 0; i < ARRAY_SIZE(sizes); i++) {
            append(f, (uint64_t)(1 + round / 4), sizes[i]);
            if ((round + (int)i) % 3 == 0) {
                assert_int_equal(wal_write_now(f->wal, &diag), STATUS_OK);
            }
        }
    }
    assert_int_equal(wal_write_now(f->wal, &diag), STATUS_OK);
    assert_true(f->wal->segment_count > 2);
    check_content(f, 1, f->last);
    reopen(f);
    assert_int_equal(wal_last_index(f->wal), f->last);
    check_content(f, 1, f->last);
    fixture_delete(f);
}

/* What was synced survives any power loss, at every sync and write of a history with
 * truncations; the log opens again, and what it holds beyond that is what was appended. Method:
 * random appends and truncations until the ordered crash; reopen; compare; go on. */
static void
wal_reopen__power_loss_anywhere__keeps_what_was_durable(void **state)
{
    UNUSED(state);
    unsigned torn_count = 0;
    for (uint64_t seed = 1; seed <= 150; seed++) {
        struct wal_fixture *f = fixture_new(seed);
        for (int life = 0; life < 4; life++) {
            struct diag diag = {0};
            uint64_t durable = f->last, term = f->last == 0 ? 1 : f->term[f->last];
            if (rng_below(&f->rng, 2) == 0) {
                sim_vfs_crash_at_sync(f->sim, 1 + rng_below(&f->rng, 12));
            } else {
                sim_vfs_crash_at_write(f->sim, 1 + rng_below(&f->rng, 30));
            }
            while (!sim_vfs_is_off(f->sim) && f->last < 4000) {
                if (f->last > 3 && rng_below(&f->rng, 5) == 0) {
                    /* A new leader: the tail goes, and another comes. */
                    uint64_t cut = f->last - rng_below(&f->rng, 3);
                    wal_truncate(f->wal, cut);
                    f->last = cut - 1;
                    durable = MIN(durable, f->last);
                    term++;
                }
                for (uint64_t n = 1 + rng_below(&f->rng, 4); n > 0; n--) {
                    append(f, term, (unsigned)rng_below(&f->rng, 3000));
                }
                uint64_t before = durable;
                if (wal_write_now(f->wal, &diag) == STATUS_OK) {
                    durable = f->last;
                }
                assert_true(durable >= before);
            }
            sim_vfs_power_off(f->sim);
            wal_close(f->wal);
            f->wal = NULL;
            sim_vfs_power_on(f->sim);
            reopen(f);
            uint64_t last = wal_last_index(f->wal);
            if (last < durable) {
                print_message("seed %llu life %d\n", (unsigned long long)seed, life);
            }
            assert_true(last >= durable);
            torn_count += last < f->last ? 1 : 0;
            /* The suffix that was never durable may be an older version that a cut did not
             * reach. */
            check_content(f, 1, durable);
            if (last > durable) {
                wal_truncate(f->wal, durable + 1);
            }
            f->last = durable;
        }
        fixture_delete(f);
    }
    assert_true(torn_count > 20);
}

/* A truncation between the write of a group and its sync: what it took does not become durable
 * with that sync, and what replaced it only with its own. Method: take single steps of the
 * writer. */
static void
wal_truncate__between_write_and_sync__is_not_counted(void **state)
{
    UNUSED(state);
    struct wal_fixture *f = fixture_new(5);
    struct diag diag = {0};
    append(f, 1, 10);
    assert_int_equal(wal_write_now(f->wal, &diag), STATUS_OK);
    append(f, 1, 10);
    append(f, 1, 10);
    append(f, 1, 10);
    assert_true(wal__write_step(f->wal)); /* 2, 3 and 4 are written */
    assert_int_equal(wal_durable_index(f->wal), 1);
    wal_truncate(f->wal, 3);
    f->last = 2;
    append(f, 2, 20);
    append(f, 2, 20);
    assert_true(wal__write_step(f->wal)); /* and synced: only 2 counts */
    assert_int_equal(wal_durable_index(f->wal), 2);
    assert_true(wal__write_step(f->wal));
    assert_int_equal(wal_durable_index(f->wal), 2);
    assert_true(wal__write_step(f->wal));
    assert_int_equal(wal_durable_index(f->wal), 4);
    reopen(f);
    assert_int_equal(wal_last_index(f->wal), 4);
    check_content(f, 1, 4);
    fixture_delete(f);
}

/* Flipped bytes in what was synced are damage, wherever they lie; a torn tail is not.
 * Method: five synced batches; corrupt one block of each; open. */
static void
wal_open__flipped_block__is_damage(void **state)
{
    UNUSED(state);
    for (uint64_t block = 1; block <= 5; block++) {
        struct wal_fixture *f = fixture_new(block);
        struct diag diag = {0};
        for (int i = 0; i < 5; i++) {
            append(f, 1, 100); /* one block each */
            assert_int_equal(wal_write_now(f->wal, &diag), STATUS_OK);
        }
        wal_close(f->wal);
        f->wal = NULL;
        sim_vfs_corrupt(f->sim, "wal/0000000000000001.seg", block * WAL_BLOCK_BYTES + 40, 8);
        assert_int_equal(open_log(f, &diag), STATUS_CORRUPT);
        assert_null(f->wal);
        fixture_delete(f);
    }
}

/* Decay behind the end of the log loses nothing; the same flipped bit in the last batch is
 * damage. Method: one batch in block 1, then change a byte of a blank or an older block. */
static void
wal_open__decay_in_unused_blocks__is_no_damage(void **state)
{
    UNUSED(state);
    static const struct {
        uint32_t block;
        bool is_old;
        uint8_t bits;
        enum status status;
    } cases[] = {{1, false, 1, STATUS_CORRUPT},
                 {2, false, 1, STATUS_OK},
                 {2, true, 1, STATUS_OK},
                 {2, true, 0xff, STATUS_CORRUPT},
                 {40, true, 0xff, STATUS_OK}};
    for (size_t i = 0; i < ARRAY_SIZE(cases); i++) {
        struct wal_fixture *f = fixture_new(i);
        struct diag diag = {0};
        struct vfs_file *file = NULL;
        uint8_t block[WAL_BLOCK_BYTES];
        uint64_t at = cases[i].block * WAL_BLOCK_BYTES;
        append(f, 1, 100);
        assert_int_equal(wal_write_now(f->wal, &diag), STATUS_OK);
        wal_close(f->wal);
        assert_int_equal(vfs_open(f->env.vfs, "wal/0000000000000001.seg", VFS_READ | VFS_WRITE,
                                  &file, &diag),
                         STATUS_OK);
        assert_int_equal(vfs_read(file, at, block, sizeof(block), &diag), STATUS_OK);
        if (cases[i].is_old) {
            memset(block + 8, 'x', sizeof(block) - 8);
            put_u32(block, crc32c(cases[i].block, block + 4, sizeof(block) - 4));
        }
        block[4] ^= cases[i].bits; /* of the generation */
        assert_int_equal(vfs_write(file, at, block, sizeof(block), &diag), STATUS_OK);
        vfs_close(file);
        assert_int_equal(open_log(f, &diag), cases[i].status);
        assert_true(f->wal == NULL || wal_last_index(f->wal) == 1);
        fixture_delete(f);
    }
}

static void
flip_header(struct wal_fixture *f, const char *newest)
{
    sim_vfs_corrupt(f->sim, newest, 20, 1);
}

static void
remove_newest(struct wal_fixture *f, const char *newest)
{
    assert_int_equal(vfs_remove(f->env.vfs, newest, NULL), STATUS_OK);
}

static void
remove_all(struct wal_fixture *f, const char *newest)
{
    remove_newest(f, newest);
    assert_int_equal(vfs_remove(f->env.vfs, "wal/0000000000000001.seg", NULL), STATUS_OK);
}

static void
empty_newest(struct wal_fixture *f, const char *newest)
{
    struct vfs_file *file = NULL;
    remove_newest(f, newest);
    assert_int_equal(vfs_open(f->env.vfs, newest, VFS_WRITE | VFS_CREATE, &file, NULL),
                     STATUS_OK);
    vfs_close(file);
}

static void
old_mark(struct wal_fixture *f, const char *newest)
{
    UNUSED(newest);
    assert_int_equal(vfs_remove(f->env.vfs, "raft/log", NULL), STATUS_OK);
}

/* A log that lost its end, or all of it, is damage and never a shorter or a new log. */
static void
wal_open__end_is_gone__is_damage(void **state)
{
    UNUSED(state);
    static void (*const hurts[])(struct wal_fixture *, const char *) = {
        flip_header, remove_newest, remove_all, empty_newest, old_mark};
    for (size_t i = 0; i < ARRAY_SIZE(hurts); i++) {
        struct wal_fixture *f = fixture_new(i);
        struct diag diag = {0};
        while (f->wal->segment_count < 2) {
            append(f, 1, 500000);
            assert_int_equal(wal_write_now(f->wal, &diag), STATUS_OK);
        }
        wal_close(f->wal);
        f->wal = NULL;
        hurts[i](f, "wal/0000000000000002.seg");
        assert_int_equal(open_log(f, &diag), STATUS_CORRUPT);
        fixture_delete(f);
    }
}

/* A later version wrote the header: whole, but not for this reader. */
static void
ask_newer_segment(uint8_t *block)
{
    put_u32(block + 52, 99);
    put_u32(block + 12, crc32c(0, block + 16, WAL_BLOCK_BYTES - 16));
}

static void
ask_newer_mark(uint8_t *block)
{
    block[7]++;
}

/* What only a later version reads is refused by name, and is no damage.
 * Method: write the needed format into a segment's header, then into the mark; open. */
static void
wal_open__newer_format__asks_min_reader(void **state)
{
    UNUSED(state);
    static const struct {
        const char *path;
        void (*ask)(uint8_t *block);
        size_t size;
        const char *message;
    } cases[] = {{"wal/0000000000000001.seg", ask_newer_segment, WAL_BLOCK_BYTES,
                  "needs a reader of format 99"},
                 {"raft/log", ask_newer_mark, 8, "needs a reader of format 2"}};
    for (size_t i = 0; i < ARRAY_SIZE(cases); i++) {
        struct wal_fixture *f = fixture_new(i);
        struct diag diag = {0};
        struct vfs_file *file = NULL;
        uint8_t block[WAL_BLOCK_BYTES];
        append(f, 1, 100);
        assert_int_equal(wal_write_now(f->wal, &diag), STATUS_OK);
        wal_close(f->wal);
        f->wal = NULL;
        assert_int_equal(
            vfs_open(f->env.vfs, cases[i].path, VFS_READ | VFS_WRITE, &file, &diag), STATUS_OK);
        assert_int_equal(vfs_read(file, 0, block, cases[i].size, &diag), STATUS_OK);
        cases[i].ask(block);
        assert_int_equal(vfs_write(file, 0, block, cases[i].size, &diag), STATUS_OK);
        vfs_close(file);
        assert_int_equal(open_log(f, &diag), STATUS_UNSUPPORTED);
        assert_non_null(strstr(diag.message, cases[i].message));
        fixture_delete(f);
    }
}

/* A failed sync latches damage: nothing counts as durable after it, and waiters are told. */
static void
wal_write__sync_fails__latches_damage(void **state)
{
    UNUSED(state);
    struct wal_fixture *f = fixture_new(3);
    struct diag diag = {0};
    append(f, 1, 100);
    assert_int_equal(wal_write_now(f->wal, &diag), STATUS_OK);
    append(f, 1, 100);
    sim_vfs_fail_sync(f->sim, 1);
    assert_int_equal(wal_write_now(f->wal, &diag), STATUS_IO);
    assert_int_equal(f->damage_count, 1);
    assert_true(wal_damaged(f->wal));
    assert_int_equal(wal_durable_index(f->wal), 1);
    fixture_delete(f);
}

/* Retention drops whole old segments, and only below the index to keep; the rest stays
 * readable, also after a restart. */
static void
wal_retain__old_segments__go(void **state)
{
    UNUSED(state);
    struct wal_fixture *f = fixture_new(4);
    struct diag diag = {0};
    for (int i = 0; i < 40; i++) {
        append(f, 1 + (uint64_t)i / 10, 500000);
        assert_int_equal(wal_write_now(f->wal, &diag), STATUS_OK);
    }
    size_t before = f->wal->segment_count;
    assert_true(before >= 5);
    wal_retain(f->wal, 20, 0);
    for (int i = 0; i < 100; i++) {
        (void)wal__write_step(f->wal);
    }
    uint64_t first = wal_first_index(f->wal);
    assert_true(first > 1);
    assert_true(first <= 20);
    assert_true(f->wal->segment_count < before);
    check_content(f, first, f->last);
    assert_int_equal(wal_term_of(f->wal, first - 1), f->term[first - 1]);
    reopen(f);
    assert_int_equal(wal_first_index(f->wal), first);
    assert_int_equal(wal_term_of(f->wal, first - 1), f->term[first - 1]);
    check_content(f, first, f->last);
    struct wal_item *item = NULL;
    unsigned count = 0;
    assert_int_equal(wal_read(f->wal, first - 1, 1, 0, &item, &count, &diag), STATUS_NOT_FOUND);
    fixture_delete(f);
}

/* Method: entries 1 to 12 fill a segment and half of the next; 5 and up are replaced; the first
 * segment goes. */
static void
wal_reopen__cut_began_in_a_dropped_segment__begins_at_the_cut(void **state)
{
    UNUSED(state);
    struct wal_fixture *f = fixture_new(5);
    struct diag diag = {0};
    for (int i = 0; i < 12; i++) {
        append(f, 1, 500000);
        assert_int_equal(wal_write_now(f->wal, &diag), STATUS_OK);
    }
    wal_truncate(f->wal, 5);
    f->last = 4;
    append(f, 2, 100);
    append(f, 2, 100);
    assert_int_equal(wal_write_now(f->wal, &diag), STATUS_OK);
    wal_retain(f->wal, 6, 0);
    assert_true(wal__drop_oldest(f->wal));
    reopen(f);
    assert_int_equal(wal_first_index(f->wal), 5);
    assert_int_equal(wal_term_of(f->wal, 4), 1);
    check_content(f, 5, 6);
    fixture_delete(f);
}

/* What an old segment held never shows in the segment that its file becomes.
 * Method: a log that keeps little goes through many files; the power goes at each sync of a
 * roll. */
static void
wal_reopen__recycled_segments__hold_only_new_entries(void **state)
{
    UNUSED(state);
    unsigned recycled_count = 0;
    for (uint64_t seed = 1; seed <= 16; seed++) {
        struct wal_fixture *f = fixture_new(seed);
        struct diag diag = {0};
        uint64_t durable = 0;
        struct faults faults = {.chance[FAULT_LOG_SEGMENT_ENDS] = 1};
        f->env.faults = &faults;
        sim_vfs_crash_at_sync(f->sim, 40 + seed);
        do {
            durable = f->last;
            recycled_count += wal__spare_is_ready(f->wal) && wal_first_index(f->wal) > 1;
            wal_retain(f->wal, durable, 0);
            append(f, 1, (unsigned)rng_below(&f->rng, 20000));
        } while (wal_write_now(f->wal, &diag) == STATUS_OK);
        wal_close(f->wal);
        f->wal = NULL;
        sim_vfs_power_on(f->sim);
        reopen(f);
        assert_in_range(wal_last_index(f->wal), durable, f->last);
        check_content(f, wal_first_index(f->wal), wal_last_index(f->wal));
        fixture_delete(f);
    }
    assert_true(recycled_count > 0);
}

/* Method: 3,000 entries of 2,000 bytes fill two segments, and only the last 30 are cached. */
static void
wal_bytes_after__cached_or_on_disk__is_the_distance(void **state)
{
    UNUSED(state);
    const uint64_t entry_bytes = 2000 + WAL_RECORD_HEADER_BYTES;
    struct wal_fixture *f = fixture_new(1);
    assert_int_equal(wal_bytes_after(f->wal, 0), 0);
    while (f->last < 3000) {
        append(f, 1, 2000);
        if (f->last % 10 == 0) {
            assert_int_equal(wal_write_now(f->wal, NULL), STATUS_OK);
        }
    }
    assert_int_equal(wal_bytes_after(f->wal, f->last + 5), 0);
    assert_int_equal(wal_bytes_after(f->wal, f->last - 3), 3 * entry_bytes);
    for (uint64_t count = 500; count <= 3000; count += 500) {
        assert_in_range(wal_bytes_after(f->wal, f->last - count), count * entry_bytes * 9 / 10,
                        count * entry_bytes * 14 / 10); /* each group is padded to a block */
    }
    fixture_delete(f);
}

static void
work_until_idle(struct wal *wal)
{
    while (wal__write_step(wal)) {
    }
}

static void
wal_spare__after_a_roll__is_prepared_as_the_log_grows(void **state)
{
    UNUSED(state);
    struct wal_fixture *f = fixture_new(1);
    work_until_idle(f->wal);
    assert_true(wal__spare_is_ready(f->wal));
    while (f->wal->segment_count == 1) {
        append(f, 1, 10000);
        work_until_idle(f->wal);
    }
    assert_in_range(f->wal->spare_bytes, 1, f->wal->segment_bytes / 8);
    while (f->wal->next_block * WAL_BLOCK_BYTES < f->wal->segment_bytes / 8) {
        append(f, 1, 10000);
        work_until_idle(f->wal);
    }
    assert_true(wal__spare_is_ready(f->wal));
    fixture_delete(f);
}

int
main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(wal_reopen__many_sizes__reads_all_back),
        cmocka_unit_test(wal_reopen__power_loss_anywhere__keeps_what_was_durable),
        cmocka_unit_test(wal_truncate__between_write_and_sync__is_not_counted),
        cmocka_unit_test(wal_open__flipped_block__is_damage),
        cmocka_unit_test(wal_open__decay_in_unused_blocks__is_no_damage),
        cmocka_unit_test(wal_open__end_is_gone__is_damage),
        cmocka_unit_test(wal_open__newer_format__asks_min_reader),
        cmocka_unit_test(wal_write__sync_fails__latches_damage),
        cmocka_unit_test(wal_reopen__recycled_segments__hold_only_new_entries),
        cmocka_unit_test(wal_reopen__cut_began_in_a_dropped_segment__begins_at_the_cut),
        cmocka_unit_test(wal_spare__after_a_roll__is_prepared_as_the_log_grows),
        cmocka_unit_test(wal_retain__old_segments__go),
        cmocka_unit_test(wal_bytes_after__cached_or_on_disk__is_the_distance),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
