/* btree_threads_test.c: merges beside insertions and scans.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/rng.h"
#include "base/thread.h"
#include "base/worker.h"
#include "storage/btree/btree.h"
#include "storage/verify/verify.h"
#include "tests/lib/sim_vfs.h"
#include "tests/lib/tree.h"
#include "tests/lib/unit.h"

#include <stdatomic.h>
#include <stdio.h>
#include <stdlib.h>

#define KEYS 24000U
#define STAYS 60U /* every so many keys one that is always there */
#define INSERTERS 2U
#define ROUNDS 20U
#define WORKERS (INSERTERS + 3U)

enum state { STATE_ABSENT, STATE_MOVING, STATE_PRESENT };

struct shared {
    struct sim_vfs *sim;
    struct env env;
    struct pages *pages;
    struct btree tree;
    unsigned rows_per_key;
    _Atomic(uint32_t) last_leaf;
    _Atomic(int) states[KEYS]; /* enum state */
    atomic_bool stop;
    _Atomic(uint64_t) removed, scans;
};

struct runner {
    struct shared *shared;
    unsigned number;
    struct thread thread;
};

#define ROW_SHIFT 30 /* so that rows lie far apart, and lists fill leaves, too */

/* Long enough that few of them fill a page. */
static struct btree_entry
entry_of(const struct shared *shared, uint32_t number, uint8_t key[100])
{
    memset(key, 7, 100);
    put_be32(key, number / shared->rows_per_key);
    return (struct btree_entry){.key = slice_make(key, 100),
                                .row = {((uint64_t)number << ROW_SHIFT) + 1}};
}

static uint32_t
number_of(struct btree_entry entry)
{
    return (uint32_t)(entry.row.v >> ROW_SHIFT);
}

static void
must(enum status status, const struct diag *diag)
{
    if (status != STATUS_OK) {
        fprintf(stderr, "%s %s\n", diag->sqlstate, diag->message);
        abort();
    }
}

static void
insert(struct shared *shared, uint32_t number, struct warm *warm)
{
    uint8_t key[100];
    struct diag diag = {0};
    struct btree_hooks hooks = {.warm = warm};
    must(btree_insert(&shared->tree, entry_of(shared, number, key), &hooks, &diag), &diag);
}

/* Fills stretches of absent keys. */
static void
insert_all(void *arg)
{
    struct runner *runner = arg;
    struct shared *shared = runner->shared;
    struct warm warm = {0};
    struct rng rng;
    rng_seed(&rng, runner->number);
    while (!atomic_load(&shared->stop)) {
        uint32_t begin = (uint32_t)rng_below(&rng, KEYS);
        for (uint32_t i = begin; i < MIN(begin + 500, KEYS); i++) {
            int absent = STATE_ABSENT;
            if (atomic_compare_exchange_strong(&shared->states[i], &absent, STATE_MOVING)) {
                insert(shared, i, &warm);
                atomic_store(&shared->states[i], STATE_PRESENT);
            }
        }
        warm_release(&warm);
    }
}

/* The keys from `begin` on that are there and may go. */
static void
collect(const struct shared *shared, uint32_t begin, struct key_list *list)
{
    uint8_t key[100];
    key_list_clear(list);
    for (uint32_t i = begin; i < MIN(begin + KEYS / 4, KEYS); i++) {
        if (i % STAYS != 0 && atomic_load(&shared->states[i]) == STATE_PRESENT) {
            key_list_add(list, entry_of(shared, i, key), false);
        }
    }
}

/* One thread removes, as vacuum does: stretches, so that leaves are emptied. It goes on until a
 * scan has come through, however late a busy machine lets that begin. */
static void
remove_all(void *arg)
{
    struct runner *runner = arg;
    struct shared *shared = runner->shared;
    struct warm warm = {0};
    struct diag diag = {0};
    struct rng rng;
    struct key_list list = {0};
    rng_seed(&rng, runner->number);
    for (unsigned round = 0; round < ROUNDS || atomic_load(&shared->scans) == 0; round++) {
        size_t removed = 0;
        collect(shared, (uint32_t)rng_below(&rng, KEYS), &list);
        must(tree_remove_all(&shared->tree, &list, &warm, &removed, &diag), &diag);
        if (removed != list.count) {
            fprintf(stderr, "%zu of %zu keys are gone\n", list.count - removed, list.count);
            abort();
        }
        for (size_t i = 0; i < list.count; i++) {
            bool ignored;
            struct btree_entry entry = key_list_entry(&list, i, &ignored);
            atomic_store(&shared->states[number_of(entry)], STATE_ABSENT);
        }
        atomic_fetch_add(&shared->removed, (unsigned)removed);
        warm_release(&warm);
    }
    key_list_deinit(&list);
    atomic_store(&shared->stop, true);
}

/* Each scan meets every key that stays once, and all in order. */
static void
scan_all(void *arg)
{
    struct runner *runner = arg;
    struct shared *shared = runner->shared;
    bool backward = runner->number % 2 == 0;
    struct btree_cursor cursor;
    struct diag diag = {0};
    btree_cursor_init(&cursor);
    while (!atomic_load(&shared->stop)) {
        int64_t last = backward ? (int64_t)KEYS : -1;
        unsigned stayed = 0;
        btree_cursor_start(&cursor, &shared->tree, (struct btree_bound){0},
                           (struct btree_bound){0}, backward);
        do {
            must(btree_cursor_next(&cursor, &diag), &diag);
            for (unsigned i = 0; i < cursor.count; i++) {
                int64_t number = number_of(btree_cursor_entry(&cursor, i));
                if (backward ? number >= last : number <= last) {
                    fprintf(stderr, "key %d after %d\n", (int)number, (int)last);
                    abort();
                }
                stayed += number % STAYS == 0;
                last = number;
            }
        } while (cursor.count > 0);
        if (stayed != KEYS / STAYS) {
            fprintf(stderr, "%u keys of %u\n", stayed, KEYS / STAYS);
            abort();
        }
        atomic_fetch_add(&shared->scans, 1);
    }
    btree_cursor_deinit(&cursor);
}

static void
open_tree(struct shared *shared)
{
    struct diag diag = {0};
    struct root_info root;
    struct warm warm = {0};
    shared->sim = sim_vfs_new(1);
    shared->env = (struct env){.vfs = sim_vfs_base(shared->sim),
                               .clock = clock_system(),
                               .workers = workers_system(),
                               .seed = 1};
    struct pages_options options = {
        .env = &shared->env, .dir = "pages", .page_size = 4096, .pool_pages = 2048};
    assert_int_equal(pages_open(&options, &shared->pages, &root, &diag), STATUS_OK);
    pages_root_forget(shared->pages);
    tree_allow_lists(shared->pages);
    gate_enter(shared->pages);
    shared->tree = (struct btree){.pages = shared->pages,
                                  .space = space_create(shared->pages),
                                  .page_size = 4096,
                                  .last_leaf = &shared->last_leaf};
    gate_leave(shared->pages);
    for (uint32_t i = 0; i < KEYS; i += STAYS) {
        atomic_store(&shared->states[i], STATE_PRESENT);
        insert(shared, i, &warm);
    }
    warm_release(&warm);
}

/* Leaves are emptied, merged and used again while others insert into them and scan over them,
 * in both directions. Method: threads; a part of the keys always stays, and what the tree holds
 * in the end is what was inserted and not removed. */
static void
btree_remove__beside_inserts_and_scans__nothing_is_lost(void **state)
{
    static void (*const runs[WORKERS])(void *) = {insert_all, insert_all, remove_all, scan_all,
                                                  scan_all};
    struct shared *shared = calloc(1, sizeof(*shared));
    struct runner runners[WORKERS];
    struct diag diag = {0};
    shared->rows_per_key = *(unsigned *)*state;
    open_tree(shared);
    for (unsigned i = 0; i < WORKERS; i++) {
        runners[i] = (struct runner){.shared = shared, .number = i};
        assert_int_equal(
            thread_start(&runners[i].thread, THREAD_ANY, "test", runs[i], &runners[i], &diag),
            STATUS_OK);
    }
    for (unsigned i = 0; i < WORKERS; i++) {
        thread_join(&runners[i].thread);
    }
    uint64_t count = 0, wanted = 0;
    for (unsigned i = 0; i < KEYS; i++) {
        wanted += atomic_load(&shared->states[i]) == STATE_PRESENT;
    }
    bool good = btree_check(&shared->tree, &count, &diag);
    assert_string_equal(diag.message, "");
    assert_true(good);
    assert_int_equal(count, wanted);
    print_message("%llu removed, %llu scans, %u pages\n",
                  (unsigned long long)atomic_load(&shared->removed),
                  (unsigned long long)atomic_load(&shared->scans),
                  space_page_count(shared->pages, shared->tree.space));
    pages_close(shared->pages);
    sim_vfs_delete(shared->sim);
    free(shared);
}

int
main(void)
{
    unsigned rows_per_key[] = {1, 3000};
    const struct CMUnitTest tests[] = {
        cmocka_unit_test_prestate(btree_remove__beside_inserts_and_scans__nothing_is_lost,
                                  &rows_per_key[0]),
        cmocka_unit_test_prestate(btree_remove__beside_inserts_and_scans__nothing_is_lost,
                                  &rows_per_key[1]),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
