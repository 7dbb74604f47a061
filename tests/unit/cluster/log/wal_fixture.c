/* wal_fixture.c: see wal_fixture.h. SPDX-License-Identifier: Apache-2.0 */
#include "tests/unit/cluster/log/wal_fixture.h"
#include "base/clock.h"
#include "base/worker.h"

#include <stdlib.h>

static void
no_durable(void *arg)
{
    UNUSED(arg);
}

static void
count_damage(void *arg, const struct diag *diag)
{
    struct wal_fixture *f = arg;
    UNUSED(diag);
    f->damage_count++;
}

enum status
open_log(struct wal_fixture *f, struct diag *diag)
{
    struct wal_options options = {.env = &f->env,
                                  .dir = "wal",
                                  .mark_dir = "raft",
                                  .segment_bytes = WAL_SEGMENT_BYTES_MIN,
                                  .cache_bytes = 64 << 10,
                                  .first_index = 1,
                                  .marked_type = 3,
                                  .owner_id = f->owner_id,
                                  .on_durable = no_durable,
                                  .on_damage = count_damage,
                                  .arg = f};
    return wal_open(&options, &f->wal, diag);
}

void
reopen(struct wal_fixture *f)
{
    struct diag diag = {0};
    wal_close(f->wal);
    f->wal = NULL;
    enum status status = open_log(f, &diag);
    if (status != STATUS_OK) {
        print_message("open: %s; while %s\n", diag.message, diag.while_chain);
    }
    assert_int_equal(status, STATUS_OK);
}

struct wal_fixture *
fixture_new(uint64_t seed)
{
    struct wal_fixture *f = calloc(1, sizeof(*f));
    assert_non_null(f);
    f->sim = sim_vfs_new(seed);
    f->env = (struct env){
        .vfs = sim_vfs_base(f->sim), .clock = clock_system(), .workers = workers_system()};
    rng_seed(&f->rng, seed);
    struct diag diag = {0};
    assert_int_equal(vfs_make_dir(f->env.vfs, "raft", &diag), STATUS_OK);
    assert_int_equal(vfs_make_dir(f->env.vfs, "wal", &diag), STATUS_OK);
    assert_int_equal(vfs_sync_dir(f->env.vfs, ".", &diag), STATUS_OK);
    assert_int_equal(open_log(f, &diag), STATUS_OK);
    return f;
}

void
fixture_delete(struct wal_fixture *f)
{
    wal_close(f->wal);
    sim_vfs_delete(f->sim);
    free(f);
}

struct wal_item *
item_for(uint64_t index, uint64_t term, unsigned size)
{
    uint8_t *bytes = malloc(size + 1U);
    assert_non_null(bytes);
    for (unsigned i = 0; i < size; i++) {
        bytes[i] = (uint8_t)(index * 31 + term * 7 + i);
    }
    struct wal_item *item = wal_item_copy(1, term, slice_make(bytes, size));
    free(bytes);
    return item;
}

void
append(struct wal_fixture *f, uint64_t term, unsigned size)
{
    f->last++;
    f->term[f->last] = term;
    f->size[f->last] = size;
    wal_append(f->wal, item_for(f->last, term, size));
}

void
check_content(struct wal_fixture *f, uint64_t first, uint64_t last)
{
    struct wal_item *items[64];
    struct diag diag = {0};
    for (uint64_t index = first; index <= last;) {
        unsigned count = 0;
        unsigned most = (unsigned)MIN((uint64_t)ARRAY_SIZE(items), last - index + 1);
        assert_int_equal(wal_read(f->wal, index, most, 1 << 20, items, &count, &diag),
                         STATUS_OK);
        assert_true(count > 0);
        for (unsigned i = 0; i < count; i++, index++) {
            struct wal_item *want = item_for(index, f->term[index], f->size[index]);
            assert_int_equal(items[i]->index, index);
            assert_int_equal(items[i]->term, f->term[index]);
            assert_true(slice_equal(items[i]->bytes, want->bytes));
            assert_int_equal(wal_term_of(f->wal, index), f->term[index]);
            wal_item_unref(want);
            wal_item_unref(items[i]);
        }
    }
}
