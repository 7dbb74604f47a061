/* log_archive_test.c: which log the files of an archive make up, and how targets are read.
 * SPDX-License-Identifier: Apache-2.0 */
#include "backup/replay.h"
#include "base/codec.h"
#include "tests/lib/unit.h"

#include <stdlib.h>
#include <unistd.h>

#define CLUSTER_ID 5U
#define BROKEN_LINK "@" /* in the place of a file's terms */
#define UPGRADE 'Q'     /* an entry of term 1 that raises the version beyond this release */
#define BATCH 'a'       /* an entry of term 1 with commits at the times 10 and 20 */

/* A log is written as the digits of its terms. "A" is another entry of term 1. */
struct file_case {
    uint64_t timeline, first;
    const char *terms; /* of the entry before the first, then of the file's own; "": no head */
};

static uint64_t
last_term(const char *terms)
{
    return terms[0] == '\0' ? 0 : (uint64_t)(terms[strlen(terms) - 1] - '0');
}

static void
append_entry(struct buf *entries, char letter)
{
    struct buf payload = BUF_EMPTY, entry = BUF_EMPTY;
    if (letter == UPGRADE) {
        upgrade_entry_encode(&payload, UINT32_MAX);
        entry_encode(&entry, ENTRY_UPGRADE, buf_slice(&payload));
    } else if (letter == BATCH) {
        txn_record_encode(&payload, &(struct txn_record){.commit_time_us = 10});
        txn_record_encode(&payload, &(struct txn_record){.commit_time_us = 20});
        entry_encode(&entry, ENTRY_TXNS, buf_slice(&payload));
    } else {
        buf_u8(&entry, (uint8_t)letter);
    }
    buf_bytes(entries, buf_slice(&entry));
    buf_deinit(&payload);
    buf_deinit(&entry);
}

static void
write_restored(struct tool *tool, const char *dir, const struct file_case *file,
               struct restore_point point)
{
    uint64_t cluster_id = point.cluster_id != 0 ? point.cluster_id + 1 : CLUSTER_ID;
    struct backup_head head = {.type = BACKUP_LOG,
                               .lineage = {cluster_id, file->timeline},
                               .restore_point = point,
                               .first_position = file->first,
                               .position = file->first + strlen(file->terms) - 2,
                               .term = last_term(file->terms),
                               .previous_term = (uint64_t)(file->terms[0] - '0')};
    struct backup_writer writer = {.frame_bytes = 64};
    struct buf entries = BUF_EMPTY;
    const char *path =
        arena_printf(&tool->arena, "%s/%s-%s-%p", dir, backup_id_text(cluster_id).text,
                     backup_id_text(file->first).text, (const void *)file);
    if (strcmp(file->terms, BROKEN_LINK) == 0) {
        assert_int_equal(symlink("nowhere", path), 0);
        return;
    }
    assert_int_equal(vfs_open(tool->env.vfs, path, VFS_WRITE | VFS_CREATE, &writer.file, NULL),
                     STATUS_OK);
    if (file->terms[0] == '\0') {
        vfs_close(writer.file);
        return;
    }
    for (const char *term = file->terms + 1; *term != '\0'; term++) {
        buf_varint(&entries, (uint64_t)(*term & 15));
        append_entry(&entries, *term);
    }
    assert_int_equal(backup_writer_begin(&writer, &head, &(struct backup_key){0}, NULL),
                     STATUS_OK);
    assert_int_equal(backup_writer_write(&writer, buf_slice(&entries), NULL), STATUS_OK);
    assert_int_equal(backup_writer_end(&writer, NULL), STATUS_OK);
    vfs_close(writer.file);
    buf_deinit(&entries);
}

static void
write_file(struct tool *tool, const char *dir, const struct file_case *file)
{
    write_restored(tool, dir, file, (struct restore_point){0});
}

/* The terms behind a backup at position 2 of term 1; then "." for the end, "!" for a gap, or
 * "?" for a doubt about the branch. A "|" before that sign is the target. */
static void
expect_log(struct tool *tool, const char *dir, const char *wanted)
{
    struct backup_head backup = {.lineage = {CLUSTER_ID, 0}, .position = 2, .term = 1};
    struct master_keys masters = {0};
    struct log_archive *archive = NULL;
    struct archived_entry entry;
    char got[32] = "";
    size_t count = 0;
    enum status status = log_archive_open(tool, dir, &backup, &masters, &archive, NULL);
    while (status == STATUS_OK && count != strcspn(wanted, "|") &&
           (status = log_archive_next(archive, &entry, NULL)) == STATUS_OK) {
        assert_int_equal(entry.index, 3 + count);
        got[count++] = (char)entry.bytes.data[0];
    }
    if (status == STATUS_OK) {
        got[count++] = '|';
    }
    got[count] = status == STATUS_OK || status == STATUS_AGAIN ? '.' : '!';
    if (log_archive_check_branch(archive, NULL) != STATUS_OK) {
        got[count] = '?';
    }
    assert_string_equal(got, wanted);
    log_archive_close(archive);
}

static void
next__overlaps_gaps_and_forks__follows_the_newest_timeline(void **state)
{
    static const struct {
        struct file_case files[3];
        const char *wanted;
    } cases[] = {
        {{{0, 1, "01112"}, {0, 4, "1223"}}, "1223."}, /* they overlap */
        {{{0, 1, "0111"}, {0, 5, "122"}}, "1!"},      /* position 4 is missing */
        {{{0, 1, "0111"}, {0, 4, ""}}, "1!"},         /* the last file has lost its head */
        {{{0, 1, "01111"}, {0, 4, ""}}, "11!"},       /* it may be the longer one */
        {{{0, 1, ""}, {0, 3, "11"}, {0, 4, "11"}}, "11!"},
        {{{0, 1, "01"}, {0, 2, ""}}, "!"}, /* the backup lies within that file */
        {{{0, 1, "0111"}, {0, 4, BROKEN_LINK}}, "1!"},
        {{{0, 3, "222"}}, "!"},                       /* not behind this backup */
        {{{0, 1, "011111"}, {1, 5, "177"}}, "1177."}, /* a fork within a file */
        {{{0, 1, "01111111"}, {1, 5, "17"}}, "117."}, /* the lost branch is longer */
        {{{0, 1, "01111111"}, {1, 6, "77"}}, "111?"}, /* the new timeline has a gap */
        {{{0, 1, "01111111"}, {1, 6, "77"}}, "11|?"}, /* the fork may lie before the target */
        {{{0, 1, "01111111"}, {1, 6, "17"}}, "11|."},
        {{{0, 1, "0111"}, {0, 4, "122"}, {1, 6, "27"}}, "1|."},
        {{{0, 1, "011222"}, {1, 6, "17"}}, "2|?"}, /* the lost voters had elected again */
        {{{0, 1, "011111"}, {1, 5, "17"}, {2, 7, "99"}}, "1|?"},
        {{{0, 1, "011111"}, {1, 1, "0111"}}, "1!"}, /* a rewound node has not come far */
        {{{0, 1, "011"}, {1, 1, "07"}}, "?"},       /* the backup is on the lost branch */
        {{{0, 1, "011"}, {1, 1, "01"}, {1, 2, "177"}}, "?"},
        {{{0, 1, "0111"}, {0, 4, "122"}, {1, 2, "1117"}},
         "17."}, /* the survivor began earlier */
        /* An older copy of the directory was put back: after the backup, and before it. */
        {{{0, 1, "0111"}, {0, 4, "1555"}, {0, 4, "133"}}, "1555?"},
        {{{0, 1, "011155"}, {0, 2, "1113"}}, "155?"},
        {{{0, 1, "01111"}, {0, 1, "0133333"}}, "11!"},
        {{{0, 1, "01111"}, {0, 1, "0133"}}, "11."},
        /* The machine was put back with its memory; a node has archived the same twice. */
        {{{0, 1, "0111"}, {0, 4, "1111"}, {0, 4, "1A1"}}, "1111?"},
        {{{0, 1, "0111"}, {0, 4, "1111"}, {0, 4, "111"}}, "1111."},
    };
    UNUSED(state);
    for (size_t i = 0; i < ARRAY_SIZE(cases); i++) {
        char dir[] = "log_archive_test.XXXXXX";
        struct tool tool = {.env.vfs = vfs_system()};
        arena_init(&tool.arena);
        assert_non_null(mkdtemp(dir));
        for (size_t k = 0; k < ARRAY_SIZE(cases[i].files) && cases[i].files[k].terms != NULL;
             k++) {
            write_file(&tool, dir, &cases[i].files[k]);
        }
        expect_log(&tool, dir, cases[i].wanted);
        assert_int_equal(remove_contents(dir, NULL, NULL), STATUS_OK);
        assert_int_equal(rmdir(dir), 0);
        arena_deinit(&tool.arena);
    }
}

/* A dry run from a backup at position 2 of term 1. */
static enum status
replay_dry(struct tool *tool, const char *dir, struct replay_target target,
           struct replay_end *end_out, struct diag *diag)
{
    struct backup_head backup = {.lineage = {CLUSTER_ID, 0}, .position = 2, .term = 1};
    struct master_keys masters = {0};
    struct log_history_options options = {
        .dir = dir, .backup_dir = dir, .backup = &backup, .masters = &masters};
    struct log_history *history = NULL;
    *end_out = replay_start(&backup);
    assert_int_equal(log_history_open(tool, &options, &history, diag), STATUS_OK);
    assert_int_equal(replay_select(history, &target, *end_out, diag), STATUS_OK);
    enum status status = replay(NULL, history, target, end_out, diag);
    log_history_close(history);
    return status;
}

static void
replay__dry_run_into_a_newer_release__names_the_position_before(void **state)
{
    char dir[] = "log_archive_test.XXXXXX";
    struct tool tool = {.env.vfs = vfs_system()};
    struct replay_end end;
    struct diag diag = {0};
    UNUSED(state);
    arena_init(&tool.arena);
    assert_non_null(mkdtemp(dir));
    write_file(&tool, dir, &(struct file_case){0, 1, "0111Q1"});
    assert_int_equal(replay_dry(&tool, dir, (struct replay_target){0}, &end, &diag),
                     STATUS_UNSUPPORTED);
    assert_non_null(strstr(diag.hint, "--recovery-target-position 3."));
    assert_int_equal(remove_contents(dir, NULL, NULL), STATUS_OK);
    assert_int_equal(rmdir(dir), 0);
    arena_deinit(&tool.arena);
}

static void
replay__restore_point_inside_a_batch__leaves_the_later_commits_out(void **state)
{
    char dir[] = "log_archive_test.XXXXXX";
    struct tool tool = {.env.vfs = vfs_system()};
    struct replay_end first, second;
    struct diag diag = {0};
    UNUSED(state);
    arena_init(&tool.arena);
    assert_non_null(mkdtemp(dir));
    write_file(&tool, dir, &(struct file_case){0, 1, "011a111"});
    assert_int_equal(
        replay_dry(&tool, dir, (struct replay_target){.time_us = 15}, &first, &diag),
        STATUS_OK);
    first.point.restored_us = 30;
    write_restored(&tool, dir, &(struct file_case){0, 3, "017"}, first.point);
    assert_int_equal(replay_dry(&tool, dir, (struct replay_target){0}, &second, &diag),
                     STATUS_OK);
    assert_int_equal(second.point.cluster_id, CLUSTER_ID + 1);
    assert_int_equal(second.point.position, 4);
    assert_int_equal(second.commit_time_us, 10);
    assert_int_equal(remove_contents(dir, NULL, NULL), STATUS_OK);
    assert_int_equal(rmdir(dir), 0);
    arena_deinit(&tool.arena);
}

static void
parse_time__forms__give_the_instant(void **state)
{
    static const struct {
        const char *text;
        int64_t time_us; /* 0: refused */
    } cases[] = {{"1970-01-02 00:00:00Z", 86400000000},
                 {"1970-01-02T00:00:00.25+01", 82800250000},
                 {"1970-01-02 00:00:00.1234567 -01:30", 91800123456},
                 {"1970-01-02 00:00:01 UTC", 86401000000},
                 {"1970-02-30 00:00:00Z", 0},
                 {"1970-01-02", 0},
                 {"1970-02-02 00:00:00+99", 0},
                 {"1970-01-02 00:00:00 CET", 0},
                 {"1970-01-02 01:00:00", 86400000000},
                 {"2027-10-31 01:30:00", 1824939000000000},
                 {"2027-10-31 02:30:00", 0}, /* it comes twice */
                 {"2027-03-28 02:30:00", 0}, /* it is skipped */
                 {"2027-02-30 00:00:00", 0}};
    UNUSED(state);
    setenv("TZ", "CET-1CEST,M3.5.0,M10.5.0/3", 1);
    for (size_t i = 0; i < ARRAY_SIZE(cases); i++) {
        int64_t time_us = 0;
        assert_int_equal(replay_parse_time(cases[i].text, &time_us) ? time_us : 0,
                         cases[i].time_us);
    }
}

int
main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(next__overlaps_gaps_and_forks__follows_the_newest_timeline),
        cmocka_unit_test(replay__dry_run_into_a_newer_release__names_the_position_before),
        cmocka_unit_test(replay__restore_point_inside_a_batch__leaves_the_later_commits_out),
        cmocka_unit_test(parse_time__forms__give_the_instant),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
