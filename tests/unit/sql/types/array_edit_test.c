/* array_edit_test.c: edits give the bytes of an array that is built anew.
 * SPDX-License-Identifier: Apache-2.0 */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "sql/types/array_expanded.h"

enum {
    EDIT_COUNT = 300,
    GAP_LIMIT = 20,
    SUBSCRIPT_END = 2 * EDIT_COUNT * GAP_LIMIT,
    NONE = -1
};

/* An array of one dimension, and the number that each of its subscripts should have. */
struct model {
    const struct type *type;
    int numbers[SUBSCRIPT_END], low, end;
    char text[200];
    uint64_t seed;
    struct buf bytes;
    struct array_offsets offsets;
    struct expanded_array *expanded;
    struct buf room; /* for the stored form of `expanded` */
};

static int
draw(struct model *m, int limit)
{
    m->seed = m->seed * 48271 % 2147483647;
    return (int)(m->seed % (unsigned)limit);
}

static struct value
element(const struct model *m, int number)
{
    return number == NONE ? (struct value){.is_null = true}
           : m->type == TYPE_TEXT_ARRAY
               ? (struct value){.bytes = slice_make(m->text, (size_t)number)}
               : (struct value){.i32 = number};
}

static struct slice
build(const struct model *m, struct arena *arena)
{
    const struct array_shape shape = {
        .dimensions = 1, .sizes = {m->end - m->low}, .lower = {m->low}};
    struct array_builder builder;
    array_begin(&builder, m->type->element_type);
    for (int i = m->low; i < m->end; i++) {
        const struct value value = element(m, m->numbers[i]);
        array_add(&builder, &value);
    }
    return array_finish_shaped(&builder, &shape, arena);
}

static void
expand(struct model *m)
{
    expanded_array_delete(m->expanded);
    m->expanded = expanded_array_new(m->type, buf_slice(&m->bytes), SIZE_MAX);
    buf_clear(&m->room);
    (void)buf_extend(&m->room, m->bytes.size);
}

/* Repeats an edit that m->bytes has had. */
static void
check_expanded(struct model *m, const struct array_edit *edit)
{
    if (m->expanded == NULL ||
        !expanded_array_edit(m->expanded, edit, &m->room, SIZE_MAX, SIZE_MAX)) {
        expand(m);
    }
    expanded_array_store(m->expanded, m->room.data);
    assert_true(slice_equal(buf_slice(&m->room), buf_slice(&m->bytes)));
}

static void
set_and_check(struct model *m, int subscript, int number)
{
    const struct array_edit edit = {ARRAY_SET_ELEMENT, m->type, element(m, number),
                                    &(struct value){.i32 = subscript}, 1};
    struct arena arena;
    arena_init(&arena);
    assert_true(array_edit_in_place(&edit, &m->bytes, &m->offsets, SIZE_MAX));
    m->numbers[subscript] = number;
    m->low = MIN(m->low, subscript);
    m->end = MAX(m->end, subscript + 1);
    assert_true(slice_equal(buf_slice(&m->bytes), build(m, &arena)));
    arena_deinit(&arena);
    check_expanded(m, &edit);

    struct array walked = array_open(m->type, buf_slice(&m->bytes)), found = walked;
    const uint32_t position = (uint32_t)draw(m, m->end - m->low);
    array_seek(&walked, position);
    array_offsets_seek(&m->offsets, &found, position);
    assert_ptr_equal(found.at, walked.at);
}

static void
edit_at_random(const struct type *type)
{
    struct model m = {
        .type = type, .low = SUBSCRIPT_END / 2, .end = SUBSCRIPT_END / 2 + 1, .seed = 1};
    struct arena arena;
    for (int i = 0; i < SUBSCRIPT_END; i++) {
        m.numbers[i] = i == m.low ? 1 : NONE;
    }
    arena_init(&arena);
    const struct slice first = build(&m, &arena);
    buf_append(&m.bytes, first.data, first.size);
    arena_deinit(&arena);
    for (int round = 0; round < EDIT_COUNT; round++) {
        const int gap = draw(&m, 4) == 0 ? draw(&m, GAP_LIMIT) : 0, kind = draw(&m, 5);
        const int subscript = kind == 0   ? m.low - 1 - gap
                              : kind == 1 ? m.end + gap
                                          : m.low + draw(&m, m.end - m.low);
        set_and_check(&m, subscript, draw(&m, 8) == 0 ? NONE : draw(&m, sizeof(m.text)));
        for (int i = m.low; round % 10 == 0 && i < m.end; i++) { /* the bitmap goes again */
            if (m.numbers[i] == NONE) {
                set_and_check(&m, i, draw(&m, sizeof(m.text)));
            }
        }
    }
    const struct array_edit longer = {
        .kind = ARRAY_APPEND_ELEMENT, .type = type, .value = element(&m, 9)};
    assert_false(array_edit_in_place(&longer, &m.bytes, &m.offsets, 3));
    set_and_check(&m, m.low, 0);
    array_offsets_forget(&m.offsets);
    buf_deinit(&m.bytes);
    buf_deinit(&m.room);
    expanded_array_delete(m.expanded);
}

static void
edits_keep_the_stored_form_and_the_offsets(void **state)
{
    UNUSED(state);
    edit_at_random(TYPE_TEXT_ARRAY);
    edit_at_random(TYPE_INT4_ARRAY);
}

/* The test owns the array as a variable does. It counts the bytes that edits of the stored form
 * and changes of the form touch, and watches the memory. */
static void
changing_sizes_cost_a_constant_each(void **state)
{
    enum { COUNT = 10000, ROUNDS = 20 * COUNT, BYTES_EACH = 2000 };
    struct model m = {.type = TYPE_TEXT_ARRAY, .end = COUNT, .seed = 1};
    struct arena arena;
    size_t touched = 0;
    UNUSED(state);
    arena_init(&arena);
    const struct slice first = build(&m, &arena);
    buf_append(&m.bytes, first.data, first.size);
    arena_deinit(&arena);
    for (int round = 0; round < ROUNDS; round++) {
        const struct value subscript = {.i32 = draw(&m, COUNT)};
        const struct array_edit edit = {ARRAY_SET_ELEMENT, m.type, element(&m, draw(&m, 40)),
                                        &subscript, 1};
        if (m.expanded != NULL &&
            expanded_array_edit(m.expanded, &edit, &m.bytes, SIZE_MAX, SIZE_MAX)) {
            assert_in_range(expanded_array_memory(m.expanded), 0,
                            3 * m.bytes.size + (size_t)8 * COUNT);
            continue;
        }
        if (m.expanded != NULL) {
            expanded_array_store(m.expanded, m.bytes.data);
            expanded_array_delete(m.expanded);
            m.expanded = NULL;
        }
        assert_true(array_edit_in_place(&edit, &m.bytes, &m.offsets, SIZE_MAX));
        touched += m.bytes.size;
        if (array_is_worth_expanding(m.type, buf_slice(&m.bytes), &m.offsets)) {
            m.offsets.moved_bytes = 0;
            array_offsets_forget(&m.offsets);
            assert_null(expanded_array_new(m.type, buf_slice(&m.bytes), m.bytes.size));
            m.expanded = expanded_array_new(m.type, buf_slice(&m.bytes), SIZE_MAX);
        }
    }
    assert_in_range(touched / ROUNDS, 0, BYTES_EACH);
    expanded_array_delete(m.expanded);
    array_offsets_forget(&m.offsets);
    buf_deinit(&m.bytes);
}

int
main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(edits_keep_the_stored_form_and_the_offsets),
        cmocka_unit_test(changing_sizes_cost_a_constant_each)};
    return cmocka_run_group_tests(tests, NULL, NULL);
}
