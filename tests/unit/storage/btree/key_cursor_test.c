/* key_cursor_test.c: long keys in pieces, against a sorted array.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/rng.h"
#include "base/worker.h"
#include "storage/btree/btree_probe.h"
#include "storage/btree/key_cursor.h"
#include "storage/btree/key_pieces.h"
#include "storage/verify/verify.h"
#include "tests/lib/sim_vfs.h"
#include "tests/lib/unit.h"

#include <stdlib.h>

#define PAGE_BYTES 4096
#define KEYS 500
#define LONGEST 3200

struct key {
    uint8_t bytes[LONGEST];
    size_t size;
    uint64_t row;
};

struct fixture {
    struct sim_vfs *sim;
    struct env env;
    struct btree tree;
    struct warm warm;
    struct key_cursor cursor;
    struct rng rng;
    struct diag diag;
    struct key keys[KEYS];
};

static int
setup(void **state)
{
    struct fixture *f = calloc(1, sizeof(*f));
    struct root_info root;
    f->sim = sim_vfs_new(1);
    f->env = (struct env){.vfs = sim_vfs_base(f->sim),
                          .clock = clock_system(),
                          .workers = workers_system(),
                          .seed = 1};
    struct pages_options options = {
        .env = &f->env, .dir = "pages", .page_size = PAGE_BYTES, .pool_pages = 4096};
    assert_int_equal(pages_open(&options, &f->tree.pages, &root, &f->diag), STATUS_OK);
    pages_root_forget(f->tree.pages);
    gate_enter(f->tree.pages);
    f->tree.space = space_create(f->tree.pages);
    f->tree.page_size = PAGE_BYTES;
    gate_leave(f->tree.pages);
    rng_seed(&f->rng, 17);
    *state = f;
    return 0;
}

static int
teardown(void **state)
{
    struct fixture *f = *state;
    key_cursor_deinit(&f->cursor);
    warm_release(&f->warm);
    pages_close(f->tree.pages);
    sim_vfs_delete(f->sim);
    free(f);
    return 0;
}

static struct btree_entry
entry_of(const struct key *key)
{
    return (struct btree_entry){slice_make(key->bytes, key->size), {key->row}};
}

static int
compare_keys(const void *a, const void *b)
{
    return btree_compare(entry_of(a), entry_of(b));
}

static void
insert(struct fixture *f, const struct key *key)
{
    const struct btree_hooks hooks = {.warm = &f->warm};
    struct key_pieces pieces;
    for (key_pieces_first(&pieces, entry_of(key).key, PAGE_BYTES); pieces.piece.data != NULL;
         key_pieces_next(&pieces)) {
        struct btree_entry entry = {pieces.piece, {key->row}};
        assert_true(key_has_piece(entry_of(key).key, pieces.piece, PAGE_BYTES));
        assert_int_equal(btree_insert(&f->tree, entry, &hooks, &f->diag), STATUS_OK);
    }
}

/* A place near the beginning of a key, or near the end of one of its pieces. */
static size_t
some_place(struct fixture *f)
{
    size_t full = btree_key_max(PAGE_BYTES), piece = rng_below(&f->rng, 5);
    return (piece == 0 ? 3 : full + (piece - 1) * (full - KEY_HEAD_BYTES)) - 2 +
           rng_below(&f->rng, 5);
}

static void
make_key(struct fixture *f, struct key *key)
{
    static const uint8_t odd_bytes[] = {0, 0x7f, 0xff};
    memset(key->bytes, rng_below(&f->rng, 4) == 0 ? 0xff : 0x7e, LONGEST);
    key->bytes[0] = 2;
    key->size = some_place(f);
    for (uint64_t odd = rng_below(&f->rng, 3); odd > 0; odd--) {
        size_t place = some_place(f);
        key->bytes[place] = odd_bytes[rng_below(&f->rng, 3)];
    }
}

static struct btree_bound
make_bound(struct fixture *f, struct key *room)
{
    make_key(f, room);
    const struct key *key =
        rng_below(&f->rng, 2) == 0 ? room : &f->keys[rng_below(&f->rng, KEYS)];
    return rng_below(&f->rng, 8) == 0
               ? (struct btree_bound){0}
               : (struct btree_bound){entry_of(key).key, rng_below(&f->rng, 2) == 0};
}

/* `side` is 1 for a lower bound and -1 for an upper one. */
static bool
is_within(const struct key *key, struct btree_bound bound, int side)
{
    int order =
        slice_compare(slice_make(key->bytes, MIN(key->size, bound.key.size)), bound.key);
    return bound.key.data == NULL || (order == 0 ? bound.inclusive : order * side > 0);
}

static void
expect_range(struct fixture *f, struct btree_bound low, struct btree_bound high, bool backward)
{
    unsigned next = 0;
    key_cursor_start(&f->cursor, &f->tree, low, high, backward);
    for (unsigned i = 0; i < KEYS; i++) {
        const struct key *key = &f->keys[backward ? KEYS - 1 - i : i];
        if (!is_within(key, low, 1) || !is_within(key, high, -1)) {
            continue;
        }
        if (next == f->cursor.count) {
            assert_false(key_cursor_is_done(&f->cursor));
            assert_int_equal(key_cursor_next(&f->cursor, &f->diag), STATUS_OK);
            next = 0;
        }
        assert_true(next < f->cursor.count);
        assert_int_equal(btree_compare(key_cursor_entry(&f->cursor, next++), entry_of(key)), 0);
    }
    assert_int_equal(next, f->cursor.count);
    assert_int_equal(key_cursor_next(&f->cursor, &f->diag), STATUS_OK);
    assert_int_equal(f->cursor.count, 0);
}

/* Method: keys and bounds end and differ around the ends of pieces. */
static void
key_cursor__random_ranges__agree_with_the_model(void **state)
{
    struct fixture *f = *state;
    uint64_t entry_count;
    for (unsigned i = 0; i < KEYS; i++) {
        make_key(f, &f->keys[i]);
        f->keys[i].row = i + 1;
        insert(f, &f->keys[i]);
    }
    assert_true(btree_check(&f->tree, &entry_count, &f->diag));
    qsort(f->keys, KEYS, sizeof(f->keys[0]), compare_keys);
    for (unsigned round = 0; round < 1500; round++) {
        struct key a, b;
        struct btree_bound low = make_bound(f, &a);
        expect_range(f, low, round % 3 == 0 ? low : make_bound(f, &b), round % 2 == 0);
    }
}

/* Goal: the first key of a range is found without reading the others that begin like it.
 * Method: the pages that are touched are counted. */
static void
key_cursor__common_beginning__is_not_read_for_each_key(void **state)
{
    enum { COUNT = 2000, SIZE = 2000 };
    struct fixture *f = *state;
    struct key key = {.size = SIZE};
    memset(key.bytes, 2, SIZE);
    for (key.row = 1; key.row <= COUNT; key.row++) {
        put_u16(key.bytes + SIZE - 2, (uint16_t)key.row);
        insert(f, &key);
    }
    struct page_counts before = pages_counts_of_thread();
    key_cursor_start(&f->cursor, &f->tree, (struct btree_bound){entry_of(&key).key, false},
                     (struct btree_bound){0}, false);
    assert_int_equal(key_cursor_next(&f->cursor, &f->diag), STATUS_OK);
    struct page_counts after = pages_counts_of_thread();
    assert_true(f->cursor.count > 0);
    assert_in_range(after.hits + after.reads - before.hits - before.reads, 1, 50);
}

static void
set_number(struct key *key, uint64_t number)
{
    key->row = number;
    key->bytes[1] = (uint8_t)(number >> 8);
    key->bytes[2] = (uint8_t)number;
}

/* Goal: look-ups of neighbouring keys need no descent, and still find each key while the leaves
 * split. Method: the pages that are touched are counted, for rising and then falling keys. */
static void
key_cursor__neighbouring_keys__stay_on_their_leaf(void **state)
{
    enum { COUNT = 8000 };
    struct fixture *f = *state;
    struct key key = {.bytes = {2}, .size = 12};
    uint64_t touched = 0;
    for (unsigned i = 1; i <= COUNT; i++) {
        set_number(&key, 2 * i);
        insert(f, &key);
    }
    f->cursor.pieces.tries_last_leaf = true;
    for (unsigned i = 1; i <= 2 * COUNT; i++) {
        set_number(&key, i <= COUNT ? 2 * i : 2 * (2 * COUNT - i) + 1);
        if (i > COUNT) {
            insert(f, &key);
        }
        const struct btree_bound bound = {entry_of(&key).key, true};
        const uint64_t before = pages_counts_of_thread().hits;
        key_cursor_start(&f->cursor, &f->tree, bound, bound, false);
        assert_int_equal(key_cursor_next(&f->cursor, &f->diag), STATUS_OK);
        touched += pages_counts_of_thread().hits - before;
        assert_int_equal(f->cursor.count, 1);
        assert_int_equal(key_cursor_entry(&f->cursor, 0).row.v, key.row);
    }
    assert_in_range(touched, 2 * COUNT, 3 * COUNT);
}

/* Method: key k has k % 6 rows, numbered from 10 k + 1. Keys of one call may share a leaf. */
static void
btree_probe__scattered_keys__give_their_first_rows(void **state)
{
    enum { COUNT = 6000 };
    struct fixture *f = *state;
    const struct btree_hooks hooks = {.warm = &f->warm};
    uint32_t keys[PROBES_MAX];
    for (uint32_t k = 0; k < COUNT; k++) {
        keys[0] = htobe32(k);
        for (uint64_t r = 1; r <= k % 6; r++) {
            const struct btree_entry entry = {slice_make(keys, 4), {10ULL * k + r}};
            assert_int_equal(btree_insert(&f->tree, entry, &hooks, &f->diag), STATUS_OK);
        }
    }
    unsigned found = 0, wanted = 0;
    for (unsigned round = 0; round < 200; round++) {
        struct btree_probe probes[PROBES_MAX];
        for (unsigned i = 0; i < PROBES_MAX; i++) {
            keys[i] = htobe32((uint32_t)rng_below(&f->rng, COUNT));
            probes[i].key = slice_make(&keys[i], 4);
        }
        assert_int_equal(btree_probe_all(&f->tree, probes, PROBES_MAX, &f->diag), STATUS_OK);
        for (unsigned i = 0; i < PROBES_MAX; i++) {
            const uint32_t k = be32toh(keys[i]);
            assert_in_range(probes[i].row_count, 0, k % 6);
            for (unsigned r = 0; r < probes[i].row_count; r++) {
                assert_int_equal(probes[i].rows[r].v, 10ULL * k + r + 1);
            }
            found += probes[i].row_count;
            wanted += MIN(k % 6, PROBE_ROWS_MAX);
        }
    }
    assert_in_range(found, wanted * 95 / 100, wanted); /* some go on in the next leaf */
}

/* Method: each probe's place is used after another key has come, which may move the items or
 * split the leaf. The keys differ only behind their first eight bytes. */
static void
btree_probe__outdated_place__still_finds_the_key(void **state)
{
    enum { COUNT = 4000, SIZE = 12 };
    struct fixture *f = *state;
    struct key key = {.bytes = {2}, .size = SIZE};
    unsigned placed = 0;
    for (unsigned i = 0; i < 2 * COUNT; i++) {
        const unsigned number = i < COUNT ? 2 * i + 2 : (i * 7 % COUNT) * 2 + 1;
        uint8_t sought[SIZE] = {2};
        struct btree_probe probe = {.key = slice_make(sought, SIZE)};
        const uint32_t own = htobe32(number), next = htobe32(number + 1);
        memcpy(key.bytes + SIZE - sizeof(own), &own, sizeof(own));
        memcpy(sought + SIZE - sizeof(next), &next, sizeof(next));
        key.row = number;
        assert_int_equal(btree_probe_all(&f->tree, &probe, 1, &f->diag), STATUS_OK);
        insert(f, &key);
        const struct btree_bound bound = {probe.key, true};
        key_cursor_start(&f->cursor, &f->tree, bound, bound, false);
        btree_cursor_hint(&f->cursor.pieces, &probe);
        assert_int_equal(key_cursor_next(&f->cursor, &f->diag), STATUS_OK);
        assert_int_equal(f->cursor.count, i >= COUNT);
        assert_true(i < COUNT || key_cursor_entry(&f->cursor, 0).row.v == number + 1);
        placed += probe.row_count;
    }
    assert_in_range(placed, COUNT * 95 / 100, COUNT);
}

int
main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test_setup_teardown(key_cursor__random_ranges__agree_with_the_model, setup,
                                        teardown),
        cmocka_unit_test_setup_teardown(key_cursor__common_beginning__is_not_read_for_each_key,
                                        setup, teardown),
        cmocka_unit_test_setup_teardown(key_cursor__neighbouring_keys__stay_on_their_leaf,
                                        setup, teardown),
        cmocka_unit_test_setup_teardown(btree_probe__outdated_place__still_finds_the_key, setup,
                                        teardown),
        cmocka_unit_test_setup_teardown(btree_probe__scattered_keys__give_their_first_rows,
                                        setup, teardown),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
