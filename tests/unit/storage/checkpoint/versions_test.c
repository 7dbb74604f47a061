/* versions_test.c: versions in roots, and a second format of pages. This program is release
 * 1.0.0 of tests/releases.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/codec.h"
#include "storage/checkpoint/checkpoint_internal.h"
#include "tests/releases/1.0.0.c" // NOLINT(bugprone-suspicious-include)
#include "tests/unit/storage/checkpoint/fixture.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>

#include <cmocka.h>

#define POOL 16u
#define PAGE_COUNT 400u /* more than one map page names */
#define STEP_PAGES 150u
#define ZEROS_AT 7u

struct census {
    struct pages *pages;
    unsigned of_format[3];
};

static bool
count_page(void *arg, const struct walk_item *item)
{
    struct census *census = arg;
    uint8_t image[FIXTURE_PAGE_BYTES];
    assert_int_equal(walk__read(census->pages, item, image, NULL), STATUS_OK);
    census->of_format[get_u16(image + PAGE_FORMAT_AT)]++;
    return true;
}

/* Pages of that format below the newest root: data, maps and byte strings. */
static unsigned
count_of_format(struct fixture *f, unsigned format)
{
    struct census census = {.pages = f->pages};
    assert_int_equal(walk__root(f->pages, &f->pages->record, false, count_page, &census, NULL),
                     STATUS_OK);
    return census.of_format[format];
}

static struct space_id
fill(struct fixture *f)
{
    fixture_open(f, POOL);
    struct space_id space = fixture_space(f);
    assert_int_equal(fixture_append(f, space, PAGE_COUNT, 1), STATUS_OK);
    assert_int_equal(fixture_write(f, space, ZEROS_AT, 0), STATUS_OK);
    fixture_next_checkpoint(f);
    return space;
}

static void
raise_version(void *arg)
{
    struct fixture *f = arg;
    pages_raise_cluster_version(f->pages, this_release.version);
}

/* Method: the version rises at each write of a checkpoint, that is, behind its cut. */
static void
versions__rise_during_a_checkpoint__count_from_the_next(void **state)
{
    struct fixture *f = *state;
    struct space_id space = fill(f);
    assert_int_equal(fixture_write(f, space, 0, 9), STATUS_OK);
    sim_vfs_on_write(f->sim, raise_version, f);
    fixture_next_checkpoint(f);
    sim_vfs_on_write(f->sim, NULL, NULL);
    assert_int_equal(f->pages->record.reader_version, RELEASE_FIRST);
    assert_int_equal(count_of_format(f, 2), 0);
    assert_true(pages_want_checkpoint(f->pages));
    assert_int_equal(fixture_checkpoint(f, NULL), STATUS_OK); /* nothing else is new */
    fixture_crash(f, POOL);
    assert_int_equal(pages_versions(f->pages).cluster, this_release.version);
    assert_int_equal(pages_versions(f->pages).page_format, 2);
    assert_int_not_equal(count_of_format(f, 2), 0);
    assert_int_equal(fixture_read(f, space, 0), 9);
}

/* Method: the power goes at the first sync, then at the second, and so on. */
static void
convert__power_lost_at_any_sync__is_repeated(void **state)
{
    enum status status = STATUS_IO;
    for (uint64_t sync = 1; status != STATUS_OK; sync++) {
        fixture_teardown(state);
        fixture_setup(state);
        struct fixture *f = *state;
        struct space_id space = fill(f);
        uint64_t count = 0, index = f->index;
        sim_vfs_crash_at_sync(f->sim, sync);
        status = pages_convert(f->pages, STEP_PAGES, &count, NULL);
        sim_vfs_crash_at_sync(f->sim, 0);
        fixture_crash(f, POOL);
        assert_true(count_of_format(f, 2) == 0 || pages_versions(f->pages).page_format == 2);
        assert_int_equal(pages_convert(f->pages, STEP_PAGES, &count, NULL), STATUS_OK);
        assert_true(status != STATUS_OK || count == 0);
        fixture_crash(f, POOL);
        fixture_check(f);
        assert_int_equal(count_of_format(f, 1), 0);
        assert_int_equal(pages_versions(f->pages).cluster, RELEASE_FIRST);
        assert_int_equal(f->root.applied_index, index);
        assert_string_equal((char *)f->meta, "meta");
        for (uint32_t no = 0; no < PAGE_COUNT; no++) {
            assert_int_equal(fixture_read(f, space, no), no == ZEROS_AT ? 0 : no + 1);
        }
    }
}

int
main(void)
{
#define T(name) cmocka_unit_test_setup_teardown(name, fixture_setup, fixture_teardown)
    const struct CMUnitTest tests[] = {
        T(versions__rise_during_a_checkpoint__count_from_the_next),
        T(convert__power_lost_at_any_sync__is_repeated),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
