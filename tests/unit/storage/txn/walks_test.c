/* walks_test.c: a search among the indexes with key programs visits no other object, so its
 * cost does not grow with the number of tables.
 * SPDX-License-Identifier: Apache-2.0 */
#include "tests/lib/unit.h"

#include "storage/store_shared.h"
#include "storage/txn/objects/directory.h"
#include "tests/lib/table_world.h"

#define COMPUTED_INDEX ((struct object_id){20003})

static void
count_visit(void *count, struct generation *g)
{
    *(unsigned *)count += g->id.v == COMPUTED_INDEX.v ? 1 : 100;
}

static unsigned
visits(struct store *store)
{
    unsigned count = 0;
    mutex_lock(&store->objects.mu);
    objects_foreach_computed(store, count_visit, &count);
    mutex_unlock(&store->objects.mu);
    return count;
}

/* The table is empty, so the program never runs. */
static void
create_computed(struct world *world, bool commits)
{
    struct index_definition definition = world_index(COMPUTED_INDEX, true, 1);
    struct change_result result;
    struct session session;
    definition.program = slice_from_text("a condition");
    session_init(&session, world);
    session_begin(&session, ISOLATION_READ_COMMITTED);
    assert_int_equal(index_create(session.txn, &definition, &result, &session.diag), STATUS_OK);
    assert_int_equal(visits(world->store), 1);
    (commits ? session_commit : session_abort)(&session);
    session_deinit(&session);
}

static void
foreach_computed__rollback_and_restart__visits_only_living_programs(void **state)
{
    UNUSED(state);
    struct world world;
    world_open(&world, 4096, 256);
    world_make_table(&world);
    assert_int_equal(visits(world.store), 0);
    create_computed(&world, false);
    store_free_dropped(world.store);
    assert_int_equal(visits(world.store), 0);
    create_computed(&world, true);
    world_restart(&world); /* from the log */
    assert_int_equal(visits(world.store), 1);
    world_checkpoint(&world);
    world_restart(&world);
    assert_int_equal(visits(world.store), 1);
    world_close(&world);
}

int
main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(foreach_computed__rollback_and_restart__visits_only_living_programs),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
