/* wal_threads_test.c: the log with its writer on a thread of its own.
 * SPDX-License-Identifier: Apache-2.0 */
#include "tests/unit/cluster/log/wal_fixture.h"

#include <unistd.h>

/* A full disk is no damage: the writer waits for room and goes on.
 * Method: no file may grow when the next segment is due; make room when the writer has said, in
 * the log of the node, that it waits. */
static void
wal_write__disk_is_full_for_a_while__goes_on(void **state)
{
    UNUSED(state);
    struct wal_fixture *f = fixture_new(5);
    struct diag diag = {0};
    struct logger log;
    char line[256];
    int ends[2];
    assert_int_equal(pipe(ends), 0);
    logger_init(&log, f->env.clock, "n1", ends[1]);
    f->env.log = &log;
    append(f, 1, 100);
    assert_int_equal(wal_write_now(f->wal, &diag), STATUS_OK);
    sim_vfs_limit(f->sim, sim_vfs_used_bytes(f->sim));
    assert_int_equal(wal_start(f->wal, &diag), STATUS_OK);
    for (int i = 0; i < 10; i++) {
        append(f, 1, 500000); /* together more than a segment */
    }
    wal_flush(f->wal);
    ssize_t size = read(ends[0], line, sizeof(line) - 1);
    assert_true(size > 0);
    line[size] = '\0';
    assert_non_null(strstr(line, "the log waits"));
    sim_vfs_limit(f->sim, UINT64_MAX);
    assert_int_equal(wal_wait_durable(f->wal, f->last, &diag), STATUS_OK);
    wal_stop(f->wal);
    assert_int_equal(f->damage_count, 0);
    check_content(f, 1, f->last);
    fixture_delete(f);
    logger_deinit(&log);
    close(ends[0]);
    close(ends[1]);
}

int
main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(wal_write__disk_is_full_for_a_while__goes_on),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
