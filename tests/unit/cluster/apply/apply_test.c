/* apply_test.c: which thread applies an entry that is agreed.
 * SPDX-License-Identifier: Apache-2.0 */
#include "tests/lib/unit.h"

#include "base/clock.h"
#include "base/vfs.h"
#include "base/worker.h"
#include "cluster/apply/apply.h"
#include "tests/lib/sim_vfs.h"

#include <pthread.h>
#include <stdatomic.h>
#include <stdlib.h>

#define ENTRIES 200
#define ENTRY_BYTES 2000

struct fixture {
    struct sim_vfs *sim;
    struct env env;
    struct wal *wal;
    struct apply *apply;
    pthread_t loop; /* the test's own thread stands for the cluster loop */
    _Atomic(unsigned) read_count, loop_read_count, failure_count;
};

static void
ignore_durable(void *arg)
{
    UNUSED(arg);
}

static void
count_failure(void *arg, const struct diag *diag)
{
    struct fixture *f = arg;
    UNUSED(diag);
    f->failure_count++;
}

static void
count_read(void *arg, const struct sim_operation *operation)
{
    struct fixture *f = arg;
    if (operation->kind == SIM_OPERATION_READ) {
        f->read_count++;
        f->loop_read_count += pthread_equal(pthread_self(), f->loop) != 0;
    }
}

static enum status
accept_entry(void *arg, uint64_t index, uint64_t term, struct slice bytes, struct diag *diag)
{
    UNUSED(arg);
    UNUSED(index);
    UNUSED(term);
    UNUSED(bytes);
    UNUSED(diag);
    return STATUS_OK;
}

static void
ignore_applied(void *arg, uint64_t index)
{
    UNUSED(arg);
    UNUSED(index);
}

static void
ignore_leadership(void *arg, uint64_t term, bool leads)
{
    UNUSED(arg);
    UNUSED(term);
    UNUSED(leads);
}

/* A log of term 1 of which only the end is in memory. */
static void
write_log(struct fixture *f)
{
    static const uint8_t bytes[ENTRY_BYTES];
    struct diag diag = {0};
    assert_int_equal(vfs_make_dir(f->env.vfs, "raft", &diag), STATUS_OK);
    assert_int_equal(vfs_make_dir(f->env.vfs, "wal", &diag), STATUS_OK);
    struct wal_options options = {.env = &f->env,
                                  .dir = "wal",
                                  .mark_dir = "raft",
                                  .segment_bytes = WAL_SEGMENT_BYTES_MIN,
                                  .cache_bytes = 64 << 10,
                                  .first_index = 1,
                                  .on_durable = ignore_durable,
                                  .on_damage = count_failure,
                                  .arg = f};
    assert_int_equal(wal_open(&options, &f->wal, &diag), STATUS_OK);
    for (unsigned i = 0; i < ENTRIES; i++) {
        wal_append(f->wal, wal_item_copy(1, 1, slice_make(bytes, sizeof(bytes))));
        assert_int_equal(wal_write_now(f->wal, &diag), STATUS_OK);
    }
}

static int
setup(void **state)
{
    static const struct apply_ops ops = {
        .apply = accept_entry, .applied = ignore_applied, .leadership = ignore_leadership};
    struct diag diag = {0};
    struct fixture *f = calloc(1, sizeof(*f));
    assert_non_null(f);
    f->loop = pthread_self();
    f->sim = sim_vfs_new(1);
    f->env = (struct env){
        .vfs = sim_vfs_base(f->sim), .clock = clock_system(), .workers = workers_system()};
    write_log(f);
    sim_vfs_on_operation(f->sim, count_read, f);
    f->apply = apply_new(&(struct apply_options){
        .env = &f->env, .wal = f->wal, .ops = &ops, .failed = count_failure, .arg = f});
    assert_int_equal(apply_start(f->apply, &diag), STATUS_OK);
    *state = f;
    return 0;
}

static int
teardown(void **state)
{
    struct fixture *f = *state;
    apply_stop(f->apply);
    apply_delete(f->apply);
    wal_close(f->wal);
    sim_vfs_delete(f->sim);
    free(f);
    return 0;
}

/* A primary with many large transactions has more log in flight than memory holds. Such entries
 * are left to the apply thread, although they are the primary's own.
 * Method: the entries are agreed one by one, each when the one before has been applied. */
static void
apply_committed__entry_on_disk_only__the_loop_reads_nothing(void **state)
{
    struct fixture *f = *state;
    apply_won(f->apply, 1, 1);
    for (uint64_t index = 1; index <= ENTRIES; index++) {
        apply_committed(f->apply, index);
        while (apply_index(f->apply) < index && f->failure_count == 0) {
            thread_sleep_us(100);
        }
    }
    assert_int_equal(f->failure_count, 0);
    assert_true(f->read_count > 0);
    assert_int_equal(f->loop_read_count, 0);
}

int
main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test_setup_teardown(
            apply_committed__entry_on_disk_only__the_loop_reads_nothing, setup, teardown),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
