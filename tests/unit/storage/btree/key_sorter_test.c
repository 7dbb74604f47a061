/* key_sorter_test.c: entries come back in order, from memory and from runs in a file.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/rng.h"
#include "storage/btree/key_sorter.h"
#include "tests/lib/sim_vfs.h"
#include "tests/lib/unit.h"

#include <stdio.h>
#include <stdlib.h>

#define ENTRIES 5000U

/* How a case makes keys: bytes they all begin with, and how many different ones there are. */
struct keys_case {
    const char *beginning;
    unsigned different;
    bool rising;
    size_t memory_bytes;
};

static size_t
make_key(const struct keys_case *c, struct rng *rng, unsigned i, char *key, size_t size)
{
    unsigned number = c->rising ? i : (unsigned)rng_below(rng, c->different);
    /* of several lengths, some of which are the beginning of others */
    return (size_t)snprintf(key, size, c->rising ? "%s%08u" : "%s%u", c->beginning, number);
}

static void
expect_order(struct key_sorter *sorter)
{
    struct btree_entry entry, last = {0};
    struct buf copy = BUF_EMPTY;
    bool has_null, seen[ENTRIES + 1] = {false};
    for (unsigned i = 0; i < ENTRIES; i++) {
        assert_int_equal(key_sorter_next(sorter, &entry, &has_null, NULL), STATUS_OK);
        assert_true(i == 0 || btree_compare(last, entry) < 0);
        assert_int_equal(has_null, entry.row.v % 3 == 0);
        assert_false(seen[entry.row.v]);
        seen[entry.row.v] = true;
        buf_clear(&copy);
        buf_append(&copy, entry.key.data, entry.key.size);
        last = (struct btree_entry){.key = buf_slice(&copy), .row = entry.row};
    }
    assert_int_equal(key_sorter_next(sorter, &entry, &has_null, NULL), STATUS_NOT_FOUND);
    buf_deinit(&copy);
}

/* Every entry comes back once, in order, and the file has gone afterwards.
 * Method: keys that differ late, that are equal, and that rise; memory for all and for few. */
static void
key_sorter__any_keys__come_back_in_order(void **state)
{
    static const struct keys_case cases[] = {
        {"", 1000000, false, (size_t)1 << 30},
        {"a long common beginning ", 90000, false, 1u << 30},
        {"", 7, false, (size_t)1 << 30},
        {"", 1000000, false, 20000},
        {"a common beginning ", 700, false, 9000},
        {"rising ", 0, true, 20000},
        {"rising ", 0, true, (size_t)1 << 30},
    };
    UNUSED(state);
    struct sim_vfs *sim = sim_vfs_new(1);
    struct rng rng;
    rng_seed(&rng, 3);
    struct temp_files files = {0};
    assert_int_equal(
        temp_files_init(&files, &(struct env){.vfs = sim_vfs_base(sim)}, ".", NULL), STATUS_OK);
    for (size_t c = 0; c < ARRAY_SIZE(cases); c++) {
        struct key_sorter sorter;
        struct vfs_file *file;
        key_sorter_init(&sorter, &files, cases[c].memory_bytes);
        for (unsigned i = 1; i <= ENTRIES; i++) {
            char key[64];
            size_t size = make_key(&cases[c], &rng, i, key, sizeof(key));
            struct btree_entry entry = {.key = slice_make(key, size), .row = {i}};
            key_sorter_add(&sorter, entry, i % 3 == 0);
            assert_int_equal(key_sorter_make_room(&sorter, NULL), STATUS_OK);
        }
        assert_int_equal(key_sorter_finish(&sorter, NULL), STATUS_OK);
        assert_int_equal(sorter.file != NULL, cases[c].memory_bytes < 1u << 30);
        expect_order(&sorter);
        key_sorter_deinit(&sorter);
        assert_int_equal(vfs_open(sim_vfs_base(sim), "./temp/0", VFS_READ, &file, NULL),
                         STATUS_NOT_FOUND);
    }
    sim_vfs_delete(sim);
}

int
main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(key_sorter__any_keys__come_back_in_order),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
