/* free_space_test.c: room that vacuum has found is used, also after a restart.
 * SPDX-License-Identifier: Apache-2.0 */
#include "storage/store_shared.h"
#include "storage/txn/objects/objects.h"
#include "tests/lib/table_fixture.h"
#include "tests/lib/unit.h"

#define ROW_COUNT 2000

static uint32_t
heap_pages(struct table_fixture *f)
{
    struct generation *table = objects_pin(f->world.store, WORLD_TABLE);
    uint32_t count = space_page_count(f->world.store->pages, table->body->heap);
    generation_unpin(table);
    return count;
}

static void
insert_rows(struct table_fixture *f, int64_t from, int64_t count, struct row_id *rows)
{
    session_begin(&f->a, ISOLATION_READ_COMMITTED);
    for (int64_t i = 0; i < count; i++) {
        assert_int_equal(table_fixture_insert(f, &f->a, from + i, i), STATUS_OK);
        if (rows != NULL) {
            rows[i] = f->result.row;
        }
    }
    session_commit(&f->a);
}

/* Every second row goes, and vacuum frees its place; the node is killed after a checkpoint. The
 * next rows take those places: the heap does not grow. */
static void
free_space__after_a_crash__is_used_again(void **state)
{
    struct table_fixture *f = *state;
    struct row_id rows[ROW_COUNT];
    struct vacuum_result result;
    insert_rows(f, 0, ROW_COUNT, rows);
    session_begin(&f->a, ISOLATION_READ_COMMITTED);
    for (unsigned i = 0; i < ROW_COUNT; i += 2) {
        assert_int_equal(table_fixture_delete(f, &f->a, rows[i]), STATUS_OK);
    }
    session_commit(&f->a);
    assert_int_equal(store_vacuum(f->world.store, WORLD_TABLE, NULL, &result, &f->a.diag),
                     STATUS_OK);
    assert_int_equal(result.versions_removed, ROW_COUNT / 2);
    world_checkpoint(&f->world);
    uint32_t page_count = heap_pages(f);
    world_restart(&f->world);
    insert_rows(f, ROW_COUNT, ROW_COUNT / 2 - 100, NULL);
    assert_in_range(heap_pages(f), page_count, page_count + 1);
}

int
main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test_setup_teardown(free_space__after_a_crash__is_used_again,
                                        table_fixture_setup, table_fixture_teardown),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
