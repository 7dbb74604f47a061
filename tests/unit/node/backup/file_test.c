/* file_test.c: a backup file gives its content back, or an error.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/codec.h"
#include "node/backup/file.h"
#include "tests/lib/sim_vfs.h"
#include "tests/lib/unit.h"

#include <openssl/sha.h>

#define PATH "/backup"
#define FRAME_BYTES 100U

static const struct master_keys masters = {.list = {{1}, {2}}, .count = 2};
static const char content[] =
    "aaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaa"
    "aaaaaaaaaaaaaaaaaaaaaaaaaaaaThe quick brown fox jumps over a lazy dog.";

/* Gives the bytes of a file with two frames of content. */
static void
write_file(struct vfs *vfs, bool compresses, bool encrypts, struct buf *bytes_out)
{
    struct backup_head head = {.type = BACKUP_LOG,
                               .id = 7,
                               .first_position = 1,
                               .position = 1,
                               .version = "9.9",
                               .is_compressed = compresses};
    struct backup_key key = {0};
    struct backup_writer writer = {.frame_bytes = FRAME_BYTES, .thread_count = 2};
    if (encrypts) {
        backup_head_encrypt(&head, &masters, &key);
    }
    assert_int_equal(vfs_open(vfs, PATH, VFS_READ | VFS_WRITE | VFS_CREATE, &writer.file, NULL),
                     STATUS_OK);
    assert_int_equal(backup_writer_begin(&writer, &head, &key, NULL), STATUS_OK);
    assert_int_equal(backup_writer_write(&writer, slice_from_text(content), NULL), STATUS_OK);
    assert_int_equal(backup_writer_end(&writer, NULL), STATUS_OK);
    assert_int_equal(vfs_read(writer.file, 0, buf_extend(bytes_out, writer.size_bytes),
                              writer.size_bytes, NULL),
                     STATUS_OK);
    vfs_close(writer.file);
}

/* Reads a file of these bytes to its end. Success implies the right content. */
static enum status
read_file(struct vfs *vfs, struct slice bytes, const struct master_keys *keys,
          struct diag *diag)
{
    struct backup_reader reader;
    struct buf got = BUF_EMPTY;
    struct slice frame = {.size = 1};
    assert_int_equal(vfs_write_file(vfs, "/", "copy", bytes.data, bytes.size, NULL), STATUS_OK);
    enum status status = backup_reader_open(&reader, vfs, "/copy", diag);
    status = status == STATUS_OK ? backup_reader_unlock(&reader, keys, diag) : status;
    while (status == STATUS_OK && frame.size > 0) {
        status = backup_reader_next(&reader, &frame, diag);
        buf_append(&got, frame.data, frame.size);
    }
    assert_true(status != STATUS_OK || slice_equal(buf_slice(&got), slice_from_text(content)));
    backup_reader_close(&reader);
    buf_deinit(&got);
    return status;
}

/* Method: each byte is changed, and the file is cut at each length, in all four codings. */
static void
read__any_damage__is_refused(void **state)
{
    UNUSED(state);
    for (unsigned coding = 0; coding < 4; coding++) {
        struct sim_vfs *sim = sim_vfs_new(1);
        struct vfs *vfs = sim_vfs_base(sim);
        struct buf bytes = BUF_EMPTY;
        write_file(vfs, coding % 2 == 1, coding >= 2, &bytes);
        assert_int_equal(read_file(vfs, buf_slice(&bytes), &masters, NULL), STATUS_OK);
        assert_int_equal(memmem(bytes.data, bytes.size, "quick", 5) == NULL, coding >= 2);
        for (size_t at = 0; at < bytes.size; at++) {
            assert_int_not_equal(read_file(vfs, slice_make(bytes.data, at), &masters, NULL),
                                 STATUS_OK);
            bytes.data[at] ^= 1;
            assert_int_not_equal(read_file(vfs, buf_slice(&bytes), &masters, NULL), STATUS_OK);
            bytes.data[at] ^= 1;
        }
        buf_u8(&bytes, 0);
        assert_int_equal(read_file(vfs, buf_slice(&bytes), &masters, NULL), STATUS_CORRUPT);
        buf_deinit(&bytes);
        sim_vfs_delete(sim);
    }
}

static void
open__other_keys_or_newer_format__says_what_is_needed(void **state)
{
    static const struct master_keys rotated = {.list = {{3}, {1}}, .count = 2},
                                    wrong = {.list = {{2}}, .count = 1};
    struct sim_vfs *sim = sim_vfs_new(1);
    struct vfs *vfs = sim_vfs_base(sim);
    struct buf bytes = BUF_EMPTY;
    struct diag diag = {0};
    UNUSED(state);
    write_file(vfs, false, true, &bytes);
    assert_int_equal(read_file(vfs, buf_slice(&bytes), &rotated, NULL), STATUS_OK);
    assert_int_equal(read_file(vfs, buf_slice(&bytes), &wrong, &diag), STATUS_INVALID);
    assert_non_null(strstr(diag.hint, "--key-file"));
    size_t digest_at = get_u32(bytes.data + 12) - BACKUP_DIGEST_BYTES;
    put_u16(bytes.data + 10, 3); /* min_reader */
    SHA256(bytes.data, digest_at, bytes.data + digest_at);
    diag_clear(&diag);
    assert_int_equal(read_file(vfs, buf_slice(&bytes), &masters, &diag), STATUS_UNSUPPORTED);
    assert_non_null(strstr(diag.hint, "RustyDB 9.9"));
    buf_deinit(&bytes);
    sim_vfs_delete(sim);
}

int
main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(read__any_damage__is_refused),
        cmocka_unit_test(open__other_keys_or_newer_format__says_what_is_needed),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
