/* tablespaces_test.c: pages on other volumes: moves, crashes, missing folders, copies.
 * SPDX-License-Identifier: Apache-2.0 */
#include "storage/page/pages_copy.h"
#include "storage/page/pages_stream.h"
#include "storage/page/tablespaces.h"
#include "tests/unit/storage/checkpoint/fixture.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdio.h>

#include <cmocka.h>

#define PAGE_COUNT 400u
#define POOL_PAGES 64u
#define FIRST 20000u
#define SECOND 20001u
#define ALL_BYTES ((uint64_t)PAGE_COUNT * FIXTURE_PAGE_BYTES)

static void
mount_volume(struct fixture *f, const char *location)
{
    assert_int_equal(vfs_make_dir(f->env.vfs, location, NULL), STATUS_OK);
    assert_int_equal(vfs_sync_dir(f->env.vfs, "/", NULL), STATUS_OK);
}

/* The first `count` of FIRST and SECOND exist. */
static void
list_tablespaces(struct fixture *f, unsigned count)
{
    struct tablespace_wish list[] = {{.id = FIRST, .location = {"/first"}},
                                     {.id = SECOND, .location = {"/second"}}};
    pages_set_tablespaces(f->pages, list, count);
}

static enum status
move_all(struct fixture *f)
{
    enum status status;
    struct page_move move = {.look_count = 100, .may_write = true};
    do {
        status = pages_move_strays(f->pages, &move, NULL);
    } while (status == STATUS_AGAIN);
    return status;
}

static uint64_t
bytes_in(struct pages *pages, uint32_t tablespace)
{
    struct tablespace_info info;
    return pages_tablespace(pages, tablespace, &info) ? info.used_bytes : 0;
}

static void
count_name(void *count, const char *name)
{
    UNUSED(name);
    ++*(unsigned *)count;
}

static unsigned
folders_in(struct fixture *f, const char *location)
{
    unsigned count = 0;
    assert_int_equal(vfs_list(f->env.vfs, location, count_name, &count, NULL), STATUS_OK);
    return count;
}

static void
expect_content(struct fixture *f, struct space_id space)
{
    assert_int_equal(space_page_count(f->pages, space), PAGE_COUNT);
    for (uint32_t no = 0; no < PAGE_COUNT; no++) {
        assert_int_equal(fixture_read(f, space, no), no + 1);
    }
    fixture_check(f);
}

/* One space in `tablespace`, with a checkpoint. Only "/first" is mounted. */
static struct space_id
begin(struct fixture *f, uint32_t tablespace)
{
    fixture_open(f, POOL_PAGES);
    mount_volume(f, "/first");
    list_tablespaces(f, tablespace == FIRST);
    struct space_id space = fixture_space(f);
    space_set_tablespace(f->pages, space, tablespace);
    assert_int_equal(fixture_append(f, space, PAGE_COUNT, 1), STATUS_OK);
    fixture_next_checkpoint(f);
    return space;
}

/* What a node does for SET TABLESPACE FIRST; the power may go meanwhile. */
static bool
move_to_first(struct fixture *f, struct space_id space)
{
    list_tablespaces(f, 1);
    space_set_tablespace(f->pages, space, FIRST);
    f->index++;
    return move_all(f) == STATUS_OK && fixture_checkpoint(f, NULL) == STATUS_OK;
}

/* The same for SET TABLESPACE pg_default and DROP TABLESPACE. */
static bool
drop_first(struct fixture *f, struct space_id space)
{
    list_tablespaces(f, 0);
    space_set_tablespace(f->pages, space, TABLESPACE_DEFAULT);
    f->index++;
    return move_all(f) == STATUS_OK && fixture_checkpoint(f, NULL) == STATUS_OK &&
           pages_remove_retired(f->pages, NULL) == STATUS_OK;
}

static void
move__there_and_back__bytes_follow_and_space_is_returned(void **state)
{
    struct fixture *f = *state;
    struct space_id space = begin(f, TABLESPACE_DEFAULT);
    assert_int_equal(fixture_write(f, space, 7, 8),
                     STATUS_OK); /* one is written in this epoch */
    expect_content(f, space);
    assert_true(move_to_first(f, space));
    assert_int_equal(bytes_in(f->pages, FIRST), ALL_BYTES);
    assert_true(bytes_in(f->pages, TABLESPACE_DEFAULT) < ALL_BYTES / 10);
    assert_true(sim_vfs_used_bytes(f->sim) < ALL_BYTES + ALL_BYTES / 2);
    expect_content(f, space);
    assert_true(drop_first(f, space));
    assert_int_equal(folders_in(f, "/first"), 0);
    assert_true(move_to_first(f, space)); /* the numbers of its files are used again */
    fixture_crash(f, POOL_PAGES);
    assert_int_equal(bytes_in(f->pages, FIRST), ALL_BYTES);
    expect_content(f, space);
}

/* Method: the power goes at the kth sync, or at every third write, of a move there, a move back
 * and the removal of the folder. After the start the content is whole and the work can be
 * ended.
 */
static void
move__power_goes_at_any_step__loses_nothing_and_goes_on(void **state)
{
    for (unsigned by_writes = 0; by_writes < 2; by_writes++) {
        bool survived = false;
        for (uint64_t k = 1; !survived; k += by_writes ? 3 : 1) {
            struct fixture *f = *state;
            struct space_id space = begin(f, TABLESPACE_DEFAULT);
            (by_writes ? sim_vfs_crash_at_write : sim_vfs_crash_at_sync)(f->sim, k);
            survived =
                move_to_first(f, space) && drop_first(f, space) && !sim_vfs_is_off(f->sim);
            fixture_crash(f, POOL_PAGES);
            expect_content(f, space);
            assert_true(move_to_first(f, space));
            assert_int_equal(folders_in(f, "/first"), 1);
            assert_int_equal(bytes_in(f->pages, FIRST), ALL_BYTES);
            fixture_check(f);
            fixture_teardown(state);
            fixture_setup(state);
        }
    }
}

static void
open__folder_is_missing_or_held__refuses_and_names_the_fix(void **state)
{
    struct fixture *f = *state;
    struct space_id space = begin(f, FIRST);
    struct tablespace_info info;
    struct diag diag = {0};
    assert_true(pages_tablespace(f->pages, FIRST, &info));
    struct pages *running = f->pages;
    assert_int_equal(fixture_try_open(f, POOL_PAGES, &diag), STATUS_INVALID);
    assert_non_null(strstr(diag.message, "in use by another server"));
    pages_close(running);

    const char *gone = "/first/rustydb_unmounted\n";
    assert_int_equal(
        vfs_write_file(f->env.vfs, FIXTURE_DIR, "20000.link", gone, strlen(gone), NULL),
        STATUS_OK);
    diag_clear(&diag);
    assert_int_equal(fixture_try_open(f, POOL_PAGES, &diag), STATUS_INVALID);
    assert_non_null(strstr(diag.hint, "Mount the volume at \"/first\""));

    assert_int_equal(vfs_write_file(f->env.vfs, FIXTURE_DIR, "20000.link", info.folder.text,
                                    strlen(info.folder.text), NULL),
                     STATUS_OK);
    fixture_open(f, POOL_PAGES);
    expect_content(f, space);
}

/* Nothing says in which folder the file lay. */
static void
read__file_was_deleted__names_the_folders(void **state)
{
    struct fixture *f = *state;
    struct space_id space = begin(f, FIRST);
    struct tablespace_info info;
    struct diag diag = {0};
    struct page *page = NULL;
    char path[FOLDER_PATH_BYTES + 16];
    assert_true(pages_tablespace(f->pages, FIRST, &info));
    pages_close(f->pages);
    unsigned removed = 0;
    for (unsigned no = 0; no < 2; no++) {
        snprintf(path, sizeof(path), "%s/slots.%04u", info.folder.text, no);
        removed += vfs_remove(f->env.vfs, path, NULL) == STATUS_OK;
    }
    assert_true(removed > 0);
    fixture_open(f, POOL_PAGES);
    assert_int_equal(page_pin(f->pages, space, (struct page_no){0}, 0, &page, &diag),
                     STATUS_CORRUPT);
    assert_non_null(strstr(diag.message, info.folder.text));
}

static void
link__is_a_copy__neither_opens_nor_removes_the_folder(void **state)
{
    struct fixture *f = *state;
    struct space_id space = begin(f, FIRST);
    struct pages_options options = {.env = &f->env,
                                    .dir = "/copy",
                                    .page_size = FIXTURE_PAGE_BYTES,
                                    .pool_pages = POOL_PAGES};
    struct diag diag = {0};
    pages_close(f->pages);
    mount_volume(f, "/copy");
    assert_int_equal(vfs_copy(f->env.vfs, FIXTURE_DIR "/root", "/copy/root", NULL), STATUS_OK);
    assert_int_equal(vfs_copy(f->env.vfs, FIXTURE_DIR "/20000.link", "/copy/20000.link", NULL),
                     STATUS_OK);
    assert_int_equal(pages_open(&options, &f->pages, &f->root, &diag), STATUS_INVALID);
    assert_non_null(strstr(diag.message, "belongs to"));
    assert_int_equal(folder_links_remove(f->env.vfs, "/copy", NULL), STATUS_OK);
    fixture_open(f, POOL_PAGES);
    expect_content(f, space);
}

/* Method: the kth read, write or sync fails; a removal has fewer than ten of each. */
static void
link__removal_meets_an_io_error__can_be_repeated(void **state)
{
    static void (*const failures[])(struct sim_vfs *, uint64_t) = {
        sim_vfs_fail_read, sim_vfs_fail_write, sim_vfs_fail_sync};
    struct fixture *f = *state;
    mount_volume(f, "/first");
    mount_volume(f, "/dir");
    for (size_t i = 0; i < ARRAY_SIZE(failures); i++) {
        for (uint64_t k = 1; k <= 10; k++) {
            struct folder_path folder;
            assert_int_equal(
                folder_link_create(&f->env, "/dir", "1.link", "/first", &folder, NULL),
                STATUS_OK);
            assert_int_equal(
                vfs_write_file(f->env.vfs, folder.text, "slots.0001", "x", 1, NULL), STATUS_OK);
            failures[i](f->sim, k);
            STATUS_IGNORED(folder_link_remove(f->env.vfs, "/dir", "1.link", NULL));
            failures[i](f->sim, 0);
            assert_int_equal(folder_link_remove(f->env.vfs, "/dir", "1.link", NULL), STATUS_OK);
            assert_int_equal(folders_in(f, "/first"), 0);
        }
    }
}

static void
write__location_is_absent__goes_to_the_data_directory_until_it_comes(void **state)
{
    struct fixture *f = *state;
    struct space_id space = begin(f, SECOND);
    list_tablespaces(f, 2);
    assert_int_equal(move_all(f), STATUS_OK);
    assert_true(bytes_in(f->pages, TABLESPACE_DEFAULT) >= ALL_BYTES);
    mount_volume(f, "/second");
    list_tablespaces(f, 2);
    assert_int_equal(move_all(f), STATUS_OK);
    fixture_next_checkpoint(f);
    assert_int_equal(bytes_in(f->pages, SECOND), ALL_BYTES);
    expect_content(f, space);
}

/* The simulated disk has one limit for all volumes, so it is lifted once a write has failed. */
static void
write__volume_refuses__next_checkpoint_uses_the_data_directory(void **state)
{
    struct fixture *f = *state;
    struct space_id space = begin(f, FIRST);
    for (uint32_t no = 0; no < 10; no++) {
        assert_int_equal(fixture_write(f, space, no, no + 1), STATUS_OK);
    }
    uint64_t before = bytes_in(f->pages, FIRST);
    sim_vfs_limit(f->sim, sim_vfs_used_bytes(f->sim));
    assert_int_equal(fixture_checkpoint(f, NULL), STATUS_LIMIT);
    sim_vfs_limit(f->sim, UINT64_MAX);
    assert_int_equal(pages_check_room(f->pages, FIRST, NULL), STATUS_LIMIT);
    assert_int_equal(pages_check_room(f->pages, TABLESPACE_DEFAULT, NULL), STATUS_OK);
    fixture_next_checkpoint(f);
    assert_int_equal(bytes_in(f->pages, FIRST), before - 10 * FIXTURE_PAGE_BYTES);
    assert_int_equal(move_all(f), STATUS_OK);
    fixture_next_checkpoint(f);
    assert_int_equal(bytes_in(f->pages, FIRST), before);
    expect_content(f, space);
}

static void
drop__root_is_pinned__folder_stays_until_the_release(void **state)
{
    struct fixture *f = *state;
    struct space_id space = begin(f, FIRST);
    struct pin_info pin;
    struct pin_view *view = NULL;
    uint8_t page[FIXTURE_PAGE_BYTES];
    assert_int_equal(pages_pin(f->pages, "snapshot", true, &pin, NULL), STATUS_OK);
    assert_true(drop_first(f, space));
    fixture_crash(f, POOL_PAGES);
    assert_true(drop_first(f, space));
    assert_int_equal(pin_view_open(f->pages, pin.id, &view, NULL), STATUS_OK);
    assert_int_equal(pin_view_read(view, space, (struct page_no){5}, page, NULL), STATUS_OK);
    pin_view_close(view);
    assert_int_equal(folders_in(f, "/first"), 1);
    assert_int_equal(pages_unpin(f->pages, pin.id, NULL), STATUS_OK);
    assert_int_equal(pages_remove_retired(f->pages, NULL), STATUS_OK);
    assert_int_equal(folders_in(f, "/first"), 0);
    expect_content(f, space);
}

/* Opens `dir` in the place of the fixture's pages. */
static void
open_other(struct fixture *f, const char *dir)
{
    struct pages_options options = {
        .env = &f->env, .dir = dir, .page_size = FIXTURE_PAGE_BYTES, .pool_pages = POOL_PAGES};
    pages_close(f->pages);
    assert_int_equal(pages_open(&options, &f->pages, &f->root, NULL), STATUS_OK);
}

/* Method: the copy is broken off once, so that it finds its own folder again. */
static void
copy__source_has_a_tablespace__gets_a_folder_of_its_own(void **state)
{
    struct fixture *f = *state;
    struct space_id space = begin(f, FIRST);
    struct pin_info pin;
    struct buf record = BUF_EMPTY, question = BUF_EMPTY, answer = BUF_EMPTY;
    assert_int_equal(pages_pin(f->pages, "copy", false, &pin, NULL), STATUS_OK);
    assert_int_equal(pages_copy_record(f->pages, pin.id, &record, NULL), STATUS_OK);
    for (unsigned rounds = 8; rounds <= 800; rounds *= 100) {
        struct pages_copy *copy = NULL;
        assert_int_equal(pages_copy_open(&f->env, "/copy", buf_slice(&record), &copy, NULL),
                         STATUS_OK);
        for (unsigned i = 0; i < rounds; i++) {
            assert_int_equal(pages_copy_ask(copy, &question, NULL), STATUS_OK);
            if (question.size == 0) {
                assert_int_equal(pages_copy_finish(copy, NULL), STATUS_OK);
                break;
            }
            assert_int_equal(pages_answer(f->pages, buf_slice(&question), &answer, NULL),
                             STATUS_OK);
            assert_int_equal(pages_copy_take(copy, buf_slice(&answer), NULL), STATUS_OK);
        }
        pages_copy_close(copy);
    }
    assert_int_equal(folders_in(f, "/first"), 2);
    assert_int_equal(folder_links_remove(f->env.vfs, "/absent", NULL), STATUS_OK);
    open_other(f, "/copy");
    assert_int_equal(folder_links_remove(f->env.vfs, FIXTURE_DIR, NULL), STATUS_OK);
    assert_int_equal(folders_in(f, "/first"), 1);
    assert_int_equal(bytes_in(f->pages, FIRST), ALL_BYTES);
    expect_content(f, space);
    buf_deinit(&record);
    buf_deinit(&question);
    buf_deinit(&answer);
}

static void
to_second(void *arg, struct folder_path *location_io)
{
    UNUSED(arg);
    assert_string_equal(location_io->text, "/first");
    snprintf(location_io->text, sizeof(location_io->text), "/second");
}

/* Appends the pages since an epoch, and returns the epoch of the root. */
static uint64_t
export_since(struct fixture *f, uint64_t epoch, struct buf *record_out, struct buf *stream)
{
    struct pin_info pin;
    struct pages_export *export = NULL;
    assert_int_equal(pages_pin(f->pages, "backup", false, &pin, NULL), STATUS_OK);
    assert_int_equal(pages_copy_record(f->pages, pin.id, record_out, NULL), STATUS_OK);
    assert_int_equal(pages_export_open(f->pages, pin.id, epoch, &export, NULL), STATUS_OK);
    assert_int_equal(pages_export_read(export, 2 * PAGE_COUNT, stream, NULL), STATUS_OK);
    pages_export_close(export);
    assert_int_equal(pages_unpin(f->pages, pin.id, NULL), STATUS_OK);
    return pin.epoch;
}

static void
import__move_between_two_backups__follows_the_newer_layout(void **state)
{
    struct fixture *f = *state;
    struct space_id space = begin(f, TABLESPACE_DEFAULT);
    struct buf record = BUF_EMPTY, full = BUF_EMPTY, changes = BUF_EMPTY;
    struct pages_import *import = NULL;
    uint64_t epoch = export_since(f, 0, &record, &full);
    assert_true(move_to_first(f, space));
    (void)export_since(f, epoch, &record, &changes);
    mount_volume(f, "/second");
    assert_int_equal(pages_import_open(&f->env, "/restored", buf_slice(&record), &import, NULL),
                     STATUS_OK);
    assert_int_equal(pages_import_layout(import, buf_slice(&changes), to_second, NULL, NULL),
                     STATUS_OK);
    assert_int_equal(pages_import_write(import, buf_slice(&full), NULL), STATUS_OK);
    assert_int_equal(pages_import_write(import, buf_slice(&changes), NULL), STATUS_OK);
    assert_int_equal(pages_import_finish(import, NULL), STATUS_OK);
    pages_import_close(import);
    open_other(f, "/restored");
    assert_int_equal(folders_in(f, "/first"), 1);
    assert_int_equal(folders_in(f, "/second"), 1);
    assert_int_equal(bytes_in(f->pages, FIRST), ALL_BYTES);
    expect_content(f, space);
    buf_deinit(&record);
    buf_deinit(&full);
    buf_deinit(&changes);
}

int
main(void)
{
#define WITH_FIXTURE(test)                                                                     \
    cmocka_unit_test_setup_teardown(test, fixture_setup, fixture_teardown)
    const struct CMUnitTest tests[] = {
        WITH_FIXTURE(move__there_and_back__bytes_follow_and_space_is_returned),
        WITH_FIXTURE(move__power_goes_at_any_step__loses_nothing_and_goes_on),
        WITH_FIXTURE(open__folder_is_missing_or_held__refuses_and_names_the_fix),
        WITH_FIXTURE(read__file_was_deleted__names_the_folders),
        WITH_FIXTURE(link__is_a_copy__neither_opens_nor_removes_the_folder),
        WITH_FIXTURE(link__removal_meets_an_io_error__can_be_repeated),
        WITH_FIXTURE(write__location_is_absent__goes_to_the_data_directory_until_it_comes),
        WITH_FIXTURE(write__volume_refuses__next_checkpoint_uses_the_data_directory),
        WITH_FIXTURE(drop__root_is_pinned__folder_stays_until_the_release),
        WITH_FIXTURE(copy__source_has_a_tablespace__gets_a_folder_of_its_own),
        WITH_FIXTURE(import__move_between_two_backups__follows_the_newer_layout),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
