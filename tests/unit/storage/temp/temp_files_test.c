/* temp_files_test.c: files that do not outlive their users.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/errors.h"
#include "storage/temp/temp_files.h"
#include "tests/lib/sim_vfs.h"
#include "tests/lib/unit.h"

static void
count_name(void *arg, const char *name)
{
    UNUSED(name);
    ++*(unsigned *)arg;
}

static unsigned
files_there(struct sim_vfs *sim)
{
    unsigned count = 0;
    assert_int_equal(vfs_list(sim_vfs_base(sim), "./temp", count_name, &count, NULL),
                     STATUS_OK);
    return count;
}

/* Goal: a file is there as long as it has users, and none survives a start.
 * Method: one file with two users; one that nobody lets go, as if the node had been killed. */
static void
temp_file__last_user_gone__file_gone(void **state)
{
    UNUSED(state);
    struct sim_vfs *sim = sim_vfs_new(1);
    struct temp_files files = {0}, after = {0};
    struct temp_file *shared, *left;
    uint64_t at;
    char read[5];
    assert_int_equal(
        temp_files_init(&files, &(struct env){.vfs = sim_vfs_base(sim)}, ".", NULL), STATUS_OK);
    assert_int_equal(temp_file_open(&files, NULL, &shared, NULL), STATUS_OK);
    assert_int_equal(temp_file_open(&files, NULL, &left, NULL), STATUS_OK);
    assert_ptr_equal(temp_file_ref(shared), shared);
    temp_file_unref(shared);
    assert_int_equal(temp_file_append(shared, slice_from_text("one"), NULL, NULL), STATUS_OK);
    assert_int_equal(temp_file_append(shared, slice_from_text("other"), &at, NULL), STATUS_OK);
    assert_int_equal(temp_file_read(shared, at, read, 5, NULL), STATUS_OK);
    assert_memory_equal(read, "other", 5);
    temp_file_unref(shared);
    assert_int_equal(files_there(sim), 1);
    assert_int_equal(vfs_write_file(sim_vfs_base(sim), "./temp", "1.txt", "", 1, NULL),
                     STATUS_OK);
    assert_int_equal(
        temp_files_init(&after, &(struct env){.vfs = sim_vfs_base(sim)}, ".", NULL), STATUS_OK);
    assert_int_equal(files_there(sim), 1); /* which is not ours */
    temp_file_unref(left);
    sim_vfs_delete(sim);
}

/* Goal: files of a session stay within its limit, and off a disk that is nearly full.
 * Method: append up to the limit; beyond it; with the disk low; after a file has gone. */
static void
temp_file__no_room__refused_by_name(void **state)
{
    UNUSED(state);
    struct sim_vfs *sim = sim_vfs_new(1);
    struct volume volume;
    volume_init_for_tablespace(&volume);
    struct temp_files files = {0};
    struct temp_use use = {.limit_bytes = 6};
    struct temp_file *first, *second;
    struct diag diag = {0};
    assert_int_equal(
        temp_files_init(&files, &(struct env){.vfs = sim_vfs_base(sim)}, ".", NULL), STATUS_OK);
    assert_int_equal(temp_file_open(&files, &use, &first, NULL), STATUS_OK);
    assert_int_equal(temp_file_open(&files, &use, &second, NULL), STATUS_OK);
    assert_int_equal(temp_file_append(first, slice_from_text("five5"), NULL, NULL), STATUS_OK);
    assert_int_equal(temp_file_append(second, slice_from_text("two"), NULL, &diag),
                     STATUS_LIMIT);
    assert_string_equal(diag.sqlstate, SQLSTATE_CONFIGURATION_LIMIT_EXCEEDED);
    temp_file_unref(first);
    assert_int_equal(use.bytes, 0);
    files.volume = &volume;
    volume_note(&volume, 0);
    diag_clear(&diag);
    assert_int_equal(temp_file_append(second, slice_from_text("two"), NULL, &diag),
                     STATUS_LIMIT);
    assert_string_equal(diag.sqlstate, SQLSTATE_DISK_FULL);
    volume_note(&volume, UINT64_MAX);
    assert_int_equal(temp_file_append(second, slice_from_text("two"), NULL, NULL), STATUS_OK);
    temp_file_unref(second);
    sim_vfs_delete(sim);
}

int
main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(temp_file__last_user_gone__file_gone),
        cmocka_unit_test(temp_file__no_room__refused_by_name),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
