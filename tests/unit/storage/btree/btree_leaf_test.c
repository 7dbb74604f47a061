/* btree_leaf_test.c: trees with lists of rows, against a table of keys by rows.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/rng.h"
#include "base/worker.h"
#include "storage/btree/btree.h"
#include "storage/page/page_format.h"
#include "storage/verify/verify.h"
#include "tests/lib/sim_vfs.h"
#include "tests/lib/tree.h"
#include "tests/lib/unit.h"

#include <stdlib.h>

#define CELLS                                                                                  \
    24000U /* cell = key * rows of a key + place of the row; so cells sort as entries */

struct shape {
    uint32_t page_size;
    unsigned keys;
    size_t shorter_by; /* odd keys are the longest less up to so many bytes; 0: all are short */
    unsigned gap_bits; /* between neighbouring rows, at most */
};

struct model {
    struct shape shape;
    struct sim_vfs *sim;
    struct env env;
    struct btree tree;
    _Atomic(uint32_t) last_leaf;
    struct warm warm;
    struct rng rng;
    unsigned per_key, asked;
    uint64_t rows[CELLS];
    bool has[CELLS];
    uint8_t key[PAGE_SIZE_MAX / 5];
};

static struct model *
model_new(struct shape shape, uint64_t seed)
{
    struct model *m = calloc(1, sizeof(*m));
    struct root_info root;
    m->shape = shape;
    m->sim = sim_vfs_new(1);
    m->env = (struct env){.vfs = sim_vfs_base(m->sim),
                          .clock = clock_system(),
                          .workers = workers_system(),
                          .seed = 1};
    const struct pages_options options = {.env = &m->env,
                                          .dir = "pages",
                                          .page_size = shape.page_size,
                                          .pool_pages = (16U << 20) / shape.page_size};
    m->tree = (struct btree){.page_size = shape.page_size, .last_leaf = &m->last_leaf};
    assert_int_equal(pages_open(&options, &m->tree.pages, &root, NULL), STATUS_OK);
    pages_root_forget(m->tree.pages);
    gate_enter(m->tree.pages);
    m->tree.space = space_create(m->tree.pages);
    gate_leave(m->tree.pages);
    rng_seed(&m->rng, seed);
    m->per_key = CELLS / shape.keys;
    for (unsigned i = 0; i < m->per_key; i++) {
        const uint64_t most = (uint64_t)1 << rng_below(&m->rng, shape.gap_bits + 1);
        m->rows[i] = (i > 0 ? m->rows[i - 1] : 0) + 1 + rng_below(&m->rng, most);
    }
    return m;
}

static void
model_delete(struct model *m)
{
    warm_release(&m->warm);
    pages_close(m->tree.pages);
    sim_vfs_delete(m->sim);
    free(m);
}

/* The key is lent until the next call. */
static struct btree_entry
entry_of(struct model *m, unsigned cell)
{
    const unsigned key = cell / m->per_key;
    const size_t size =
        m->shape.shorter_by > 0 && key % 2 == 1
            ? btree_key_max(m->shape.page_size) - (size_t)key / 2 * 3 % m->shape.shorter_by
            : 8;
    put_be32(m->key, key);
    return (struct btree_entry){slice_make(m->key, size), {m->rows[cell % m->per_key]}};
}

static enum status
count_question(void *arg, struct row_id other, struct diag *diag)
{
    UNUSED(other);
    UNUSED(diag);
    ((struct model *)arg)->asked++;
    return STATUS_OK;
}

static void
insert(struct model *m, unsigned cell)
{
    const struct btree_hooks hooks = {.warm = &m->warm};
    assert_int_equal(btree_insert(&m->tree, entry_of(m, cell), &hooks, NULL), STATUS_OK);
    m->has[cell] = true;
}

/* The check starts over after a split, so it may ask more often than once for each row. */
static void
insert_checked(struct model *m, unsigned cell)
{
    const struct btree_hooks hooks = {.arg = m, .warm = &m->warm, .check = count_question};
    unsigned others = 0;
    for (unsigned i = 0, first = cell - cell % m->per_key; i < m->per_key; i++) {
        others += m->has[first + i] && first + i != cell;
    }
    m->asked = 0;
    assert_int_equal(btree_insert(&m->tree, entry_of(m, cell), &hooks, NULL), STATUS_OK);
    assert_true(m->asked >= others);
    m->has[cell] = true;
}

static void
insert_sorted(struct model *m, const struct key_list *list)
{
    const struct btree_hooks hooks = {.warm = &m->warm};
    for (size_t at = 0, done = 0; at < list->count; at += MAX(done, (size_t)1)) {
        bool ignored;
        const enum status status =
            btree_insert_run(&m->tree, list, at, false, &hooks, &done, NULL);
        assert_true(status == STATUS_OK || status == STATUS_AGAIN);
        if (done == 0) {
            assert_int_equal(
                btree_insert(&m->tree, key_list_entry(list, at, &ignored), &hooks, NULL),
                STATUS_OK);
        }
    }
}

/* Adds or removes every `step`th cell of a stretch as one batch. */
static void
change_stretch(struct model *m, unsigned first, unsigned length, unsigned step, bool adds)
{
    struct key_list list = {0};
    size_t present = 0, removed = 0;
    for (unsigned cell = first; cell < MIN(first + length, CELLS); cell += step) {
        key_list_add(&list, entry_of(m, cell), false);
        present += m->has[cell];
        m->has[cell] = adds;
    }
    if (adds) {
        insert_sorted(m, &list);
    } else {
        assert_int_equal(tree_remove_all(&m->tree, &list, &m->warm, &removed, NULL), STATUS_OK);
        assert_int_equal(removed, present);
    }
    key_list_deinit(&list);
}

static void
change(struct model *m, bool adds)
{
    const unsigned cell = (unsigned)rng_below(&m->rng, CELLS);
    const uint64_t kind = rng_below(&m->rng, 100);
    if (kind < 2) {
        change_stretch(m, cell, (unsigned)rng_below(&m->rng, CELLS / 10),
                       1 + (unsigned)kind * 2, adds);
    } else if (!adds) {
        change_stretch(m, cell, 1, 1, false);
    } else if (kind == 2) {
        for (unsigned i = 0; i < MIN(cell, 300U); i++) {
            insert(m, cell - i);
        }
    } else if (kind == 3) {
        insert_checked(m, cell);
    } else {
        insert(m, cell);
    }
}

/* Scans the keys from `low` to `high`. With `changes`, the tree changes after each part of the
 * scan; then it must give at least the entries that were never touched, each once. */
static void
check_scan(struct model *m, unsigned low, unsigned high, bool backward, bool changes)
{
    uint8_t from[4], to[4];
    struct btree_cursor cursor = {0};
    const unsigned begin = low * m->per_key, count = (high + 1) * m->per_key - begin;
    bool touched[CELLS] = {0};
    unsigned passed = 0;
    put_be32(from, low);
    put_be32(to, high);
    btree_cursor_start(&cursor, &m->tree, (struct btree_bound){slice_make(from, 4), true},
                       (struct btree_bound){slice_make(to, 4), true}, backward);
    do {
        assert_int_equal(btree_cursor_next(&cursor, NULL), STATUS_OK);
        for (unsigned i = 0; cursor.count == 0 ? passed < count : i < cursor.count; passed++) {
            ASSERT(passed < count);
            const unsigned cell = begin + (backward ? count - 1 - passed : passed);
            const bool is_given =
                cursor.count > 0 &&
                btree_compare(btree_cursor_entry(&cursor, i), entry_of(m, cell)) == 0;
            ASSERT(is_given == m->has[cell] || touched[cell]);
            i += is_given;
        }
        if (changes && cursor.count > 0) {
            const unsigned at = begin + (backward ? count - passed : passed);
            const unsigned first = at - MIN(at, (unsigned)rng_below(&m->rng, 200));
            const unsigned step = 1 + (unsigned)rng_below(&m->rng, 2);
            change_stretch(m, first, 200, step, rng_below(&m->rng, 2) == 0);
            for (unsigned cell = first; cell < MIN(first + 200, CELLS); cell += step) {
                touched[cell] = true;
            }
        }
    } while (cursor.count > 0);
    btree_cursor_deinit(&cursor);
}

/* Reads the rows of a key from `cell` on, as a search of terms does. */
static void
check_rows(struct model *m, unsigned cell)
{
    struct row_id items[50];
    struct btree_entry from = entry_of(m, cell);
    struct btree_rows rows = {.items = items, .capacity = ARRAY_SIZE(items), .rest = from.row};
    unsigned next = 0;
    for (const unsigned end = (cell / m->per_key + 1) * m->per_key; cell < end; cell++) {
        while (next == rows.count && rows.rest.v != BTREE_ROWS_END) {
            from.row = rows.rest;
            assert_int_equal(btree_read_rows(&m->tree, from, &rows, NULL), STATUS_OK);
            next = 0;
        }
        ASSERT(!m->has[cell] ||
               (next < rows.count && items[next++].v == m->rows[cell % m->per_key]));
    }
    assert_int_equal(next, rows.count);
}

static void
check_all(struct model *m)
{
    struct diag diag = {0};
    uint64_t count = 0, wanted = 0;
    for (unsigned cell = 0; cell < CELLS; cell++) {
        wanted += m->has[cell];
    }
    const bool is_good = btree_check(&m->tree, &count, &diag);
    assert_string_equal(diag.message, "");
    assert_true(is_good);
    assert_int_equal(count, wanted);
    for (unsigned i = 0; i < 4; i++) {
        const unsigned keys = m->shape.keys,
                       low = i < 2 ? 0 : (unsigned)rng_below(&m->rng, keys);
        const unsigned high = i < 2 ? keys - 1 : low + (unsigned)rng_below(&m->rng, keys - low);
        check_scan(m, low, high, i % 2 == 0, false);
        check_rows(m, (unsigned)rng_below(&m->rng, CELLS));
    }
}

static void
build(struct model *m, unsigned percent)
{
    struct btree_build *tree = btree_build_new(
        &m->tree, m->shape.shorter_by > 0 ? btree_key_max(m->shape.page_size) : 8);
    for (unsigned cell = 0; cell < CELLS; cell++) {
        m->has[cell] = rng_below(&m->rng, 100) < percent;
        ASSERT(!m->has[cell] || btree_build_add(tree, entry_of(m, cell), NULL) == STATUS_OK);
    }
    assert_int_equal(btree_build_finish(tree, NULL), STATUS_OK);
    btree_build_delete(tree);
}

/* Method: the tree begins empty, built without lists, or built with them. It grows and shrinks
 * in turns. MODEL_SEED chooses other runs. */
static void
tree__random_changes__equals_the_model(void **state)
{
    UNUSED(state);
    static const struct shape shapes[] = {
        {4096, 1, 0, 3},   {4096, 6, 0, 45},    {4096, 100, 0, 9}, {4096, 6000, 0, 20},
        {4096, 12, 20, 9}, {4096, 60, 400, 30}, {32768, 2, 0, 8},  {32768, 40, 300, 16}};
    const char *seed = getenv("MODEL_SEED");
    for (unsigned i = 0; i < ARRAY_SIZE(shapes); i++) {
        const uint64_t run = i + (seed != NULL ? strtoull(seed, NULL, 10) : 0);
        struct model *m = model_new(shapes[i], run);
        if (run % 3 == 1) {
            build(m, 10);
        }
        tree_allow_lists(m->tree.pages);
        if (run % 3 == 2) {
            build(m, 60);
        }
        for (unsigned phase = 0; phase < 4; phase++) {
            for (unsigned n = 0; n < 1500; n++) {
                change(m, rng_below(&m->rng, 10) < (phase % 2 == 0 ? 9U : 2U));
            }
            check_all(m);
            if (phase % 2 == 0 && shapes[i].shorter_by == 0) {
                check_scan(m, 0, shapes[i].keys - 1, phase == 0, true);
            }
        }
        change_stretch(m, 0, CELLS, 1, false);
        check_all(m);
        model_delete(m);
    }
}

static uint32_t
pages_after_load(bool has_lists, bool is_built)
{
    struct model *m = model_new((struct shape){4096, 3, 0, 0}, 1);
    if (has_lists) {
        tree_allow_lists(m->tree.pages);
    }
    if (is_built) {
        build(m, 100);
    }
    for (unsigned i = 0; !is_built && i < CELLS; i++) {
        insert(m, i % 3 * m->per_key + i / 3);
    }
    check_all(m);
    const uint32_t count = space_page_count(m->tree.pages, m->tree.space);
    model_delete(m);
    return count;
}

/* Without lists, a leaf has at most 201 of these entries. */
static void
tree__repeated_keys__have_lists_only_after_finalize(void **state)
{
    UNUSED(state);
    assert_in_range(pages_after_load(true, true), 7, 9);
    assert_in_range(pages_after_load(true, false), 7, 12);
    assert_true(pages_after_load(false, true) >= CELLS / 201);
    assert_true(pages_after_load(false, false) >= CELLS / 201);
}

static void
page_check__damaged_list__finds_it(void **state)
{
    UNUSED(state);
    static const uint8_t gaps[] = {5, 7};
    const struct btree_item item = {.entry = {slice_make("key", 3), {100}},
                                    .gaps = slice_make(gaps, 2)};
    /* The page ends with the gaps and their size. The item before it has row 80. */
    static const struct {
        unsigned from_end;
        uint8_t value;
    } damages[] = {{1, 0}, {1, 200}, {2, 0}, {2, 0x87}, {2, 120}, {2, 15}};
    uint8_t page[4096] = {0};
    const char *why = NULL;
    btree_page_insert(page, sizeof(page), 0, &item);
    btree_page_insert(page, sizeof(page), 0,
                      &(struct btree_item){.entry = {item.entry.key, {80}}});
    for (unsigned i = 0; i < ARRAY_SIZE(damages); i++) {
        uint8_t *at = page + sizeof(page) - damages[i].from_end, was = *at;
        assert_true(btree_page_check(page, sizeof(page), &why));
        *at = damages[i].value;
        assert_false(btree_page_check(page, sizeof(page), &why));
        *at = was;
    }
}

int
main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(tree__random_changes__equals_the_model),
        cmocka_unit_test(tree__repeated_keys__have_lists_only_after_finalize),
        cmocka_unit_test(page_check__damaged_list__finds_it),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
