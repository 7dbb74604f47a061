/* dropped_file_test.c: entries that are kept aside. SPDX-License-Identifier: Apache-2.0 */
#include "base/cipher.h"
#include "base/durable_file.h"
#include "cluster/log/dropped_file.h"
#include "tests/unit/cluster/log/wal_fixture.h"

#define TEXT "a row that must not be seen"

static enum status
read_file(struct wal_fixture *f, const char *name, struct buf *bytes_out)
{
    return durable_file_read(f->env.vfs, "raft", name, "RDBDROP1", bytes_out, NULL);
}

static void
keep(struct wal_fixture *f, const char *kind, uint64_t number)
{
    struct wal_item *item = wal_item_copy(1, 3, slice_from_text(TEXT));
    struct dropped_name name = {.dir = "raft", .kind = kind, .number = number};
    assert_int_equal(dropped_file_write(&f->env, name, &item, 1, NULL), STATUS_OK);
    wal_item_unref(item);
}

static void
dropped_file__many__newest_of_each_kind_stay(void **state)
{
    UNUSED(state);
    struct buf bytes = BUF_EMPTY;
    struct wal_fixture *f = fixture_new(1);
    keep(f, "doubtful-log", 1);
    for (uint64_t number = 2; number <= 2 + DROPPED_FILES_MAX; number++) {
        keep(f, "dropped-log", number);
    }
    assert_int_equal(read_file(f, "dropped-log.0000000000000002", &bytes), STATUS_NOT_FOUND);
    assert_int_equal(read_file(f, "dropped-log.0000000000000003", &bytes), STATUS_OK);
    assert_int_equal(read_file(f, "doubtful-log.0000000000000001", &bytes), STATUS_OK);
    assert_non_null(memmem(bytes.data, bytes.size, TEXT, strlen(TEXT)));
    buf_deinit(&bytes);
    fixture_delete(f);
}

static void
dropped_file__with_key__is_encrypted(void **state)
{
    UNUSED(state);
    struct buf bytes = BUF_EMPTY;
    struct wal_fixture *f = fixture_new(1);
    struct cipher *cipher = cipher_new((const uint8_t[CIPHER_KEY_BYTES]){1, 2, 3});
    f->env.cipher = cipher;
    keep(f, "dropped-log", 5);
    assert_int_equal(read_file(f, "dropped-log.0000000000000005", &bytes), STATUS_OK);
    assert_null(memmem(bytes.data, bytes.size, TEXT, strlen(TEXT)));
    cipher_decrypt(cipher, &(struct cipher_units){.area = CIPHER_AREA_DROPPED_LOG,
                                                  .first = 5,
                                                  .data = bytes.data + 20,
                                                  .size = WAL_BLOCK_BYTES,
                                                  .count = 1});
    assert_non_null(memmem(bytes.data, bytes.size, TEXT, strlen(TEXT)));
    buf_deinit(&bytes);
    fixture_delete(f);
    cipher_delete(cipher);
}

int
main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(dropped_file__many__newest_of_each_kind_stay),
        cmocka_unit_test(dropped_file__with_key__is_encrypted),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
