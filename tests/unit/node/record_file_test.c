/* record_file_test.c: base/record_file.h. SPDX-License-Identifier: Apache-2.0 */
#include "base/cipher.h"
#include "base/record_file.h"
#include "tests/lib/sim_vfs.h"
#include "tests/lib/unit.h"

#define TEXT "a text that must not be readable"

static bool
holds_text(const struct env *env)
{
    char bytes[512];
    size_t size = 0;
    struct vfs_file *file = NULL;
    assert_int_equal(vfs_open(env->vfs, "./records", VFS_READ, &file, NULL), STATUS_OK);
    assert_int_equal(vfs_read_some(file, 0, bytes, sizeof(bytes), &size, NULL), STATUS_OK);
    vfs_close(file);
    return memmem(bytes, size, TEXT, strlen(TEXT)) != NULL;
}

static void
write_two(const struct record_file *file)
{
    struct buf records = BUF_EMPTY;
    for (uint8_t no = 0; no < 2; no++) {
        size_t start = file_record_begin(&records);
        buf_u8(&records, no);
        buf_append_text(&records, TEXT); /* a field that the reader does not know */
        file_record_end(&records, start);
    }
    assert_int_equal(record_file_write(file, buf_slice(&records), NULL), STATUS_OK);
    buf_deinit(&records);
}

static unsigned
count_records(const struct record_file *file)
{
    struct buf records = BUF_EMPTY;
    unsigned count = 0;
    record_file_read(file, &records);
    for (struct reader in = reader_make(buf_slice(&records)), fields;
         file_record_next(&in, &fields);) {
        assert_int_equal(read_u8(&fields), count++);
    }
    buf_deinit(&records);
    return count;
}

/* Goal: records come back, are unreadable on an encrypted disk, and a file that is missing,
 * damaged or of another key counts as empty. */
static void
record_file__plain_and_encrypted__read_back_or_empty(void **state)
{
    static const uint8_t key[CIPHER_KEY_BYTES] = {1, 2, 3};
    struct sim_vfs *sim = sim_vfs_new(1);
    struct env env = {.vfs = sim_vfs_base(sim)};
    struct record_file file = {.env = &env, .dir = ".", .name = "records", .magic = "RDBTEST1"};
    UNUSED(state);
    assert_int_equal(count_records(&file), 0);
    write_two(&file);
    assert_int_equal(count_records(&file), 2);
    assert_true(holds_text(&env));

    env.cipher = cipher_new(key);
    assert_int_equal(count_records(&file), 0);
    write_two(&file);
    assert_int_equal(count_records(&file), 2);
    assert_false(holds_text(&env));

    sim_vfs_corrupt(sim, "./records", 60, 1);
    assert_int_equal(count_records(&file), 0);
    cipher_delete(env.cipher);
    sim_vfs_delete(sim);
}

/* Clients decide how many tables there are to count. */
static void
record_file__too_large__is_refused_and_the_old_one_stays(void **state)
{
    struct sim_vfs *sim = sim_vfs_new(1);
    struct env env = {.vfs = sim_vfs_base(sim)};
    struct record_file file = {.env = &env, .dir = ".", .name = "records", .magic = "RDBTEST1"};
    struct buf records = BUF_EMPTY;
    UNUSED(state);
    write_two(&file);
    memset(buf_extend(&records, 64U << 20), 0, 64U << 20);
    assert_int_equal(record_file_write(&file, buf_slice(&records), NULL), STATUS_LIMIT);
    assert_int_equal(count_records(&file), 2);
    buf_deinit(&records);
    sim_vfs_delete(sim);
}

int
main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(record_file__plain_and_encrypted__read_back_or_empty),
        cmocka_unit_test(record_file__too_large__is_refused_and_the_old_one_stays),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
