/* json_offsets_test.c: jsonb containers with stored offsets.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/types/json.h"
#include "storage/value/jsonb_layout.h"
#include "tests/lib/unit.h"

static struct slice
name_of(struct arena *arena, unsigned no)
{
    return slice_from_text(arena_printf(arena, "k%u", 2 * no));
}

/* Item n has the key and the value "k<2n>". */
static struct slice
make(struct arena *arena, enum json_kind kind, unsigned count)
{
    struct json_node *node = json_node_new(arena, kind, slice_make("", 0));
    for (unsigned i = 0; i < count; i++) {
        json_node_add(node, name_of(arena, i),
                      json_node_new(arena, JSON_STRING, name_of(arena, i)));
    }
    return json_encode(node, arena);
}

static void
expect_item(struct arena *arena, struct slice document, unsigned no, bool is_there)
{
    const struct json container = json_open(true, document);
    struct json found;
    assert_int_equal(container.kind == JSON_ARRAY
                         ? json_element(&container, no, NULL, &found)
                         : json_field(&container, name_of(arena, no), NULL, &found),
                     is_there);
    assert_true(!is_there || slice_equal(json_unquoted(&found, NULL), name_of(arena, no)));
}

static void
search__any_count__finds_each_item_and_no_other(void **state)
{
    UNUSED(state);
    struct arena arena;
    arena_init(&arena);
    for (unsigned count = 0; count < 100; count++) {
        for (enum json_kind kind = JSON_ARRAY; kind <= JSON_OBJECT; kind++) {
            const struct slice plain = make(&arena, kind, count),
                               stored = jsonb_with_offsets(plain, &arena);
            const struct json container = json_open(true, stored);
            assert_int_equal(stored.data == plain.data, count < 32);
            assert_true(slice_equal(jsonb_without_offsets(stored, &arena), plain));
            for (unsigned no = 0; no <= count; no++) {
                const struct slice between =
                    slice_from_text(arena_printf(&arena, "k%u", 2 * no + 1));
                struct json found;
                expect_item(&arena, stored, no, no < count);
                assert_false(kind == JSON_OBJECT &&
                             json_field(&container, between, NULL, &found));
            }
        }
    }
    arena_deinit(&arena);
}

/* Method: each other run is overwritten behind its first key, so no walk could pass it. */
static void
search__large_container__walks_one_run(void **state)
{
    UNUSED(state);
    enum { COUNT = 1000, WANTED = 900 };
    struct arena arena;
    arena_init(&arena);
    for (enum json_kind kind = JSON_ARRAY; kind <= JSON_OBJECT; kind++) {
        const struct slice stored = jsonb_with_offsets(make(&arena, kind, COUNT), &arena);
        for (uint32_t run = 0; run < WANTED / JSONB_RUN_ITEMS; run++) {
            const uint8_t *at = jsonb_run(stored.data, run);
            if (kind == JSON_OBJECT) {
                (void)read_sized(&at);
            }
            memset((uint8_t *)at, 0, (size_t)(jsonb_run(stored.data, run + 1) - at));
        }
        expect_item(&arena, stored, WANTED, true);
    }
    arena_deinit(&arena);
}

int
main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(search__any_count__finds_each_item_and_no_other),
        cmocka_unit_test(search__large_container__walks_one_run),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
