/* wire_test.c: node/client/wire.h. SPDX-License-Identifier: Apache-2.0 */
#include "node/client/wire.h"
#include "tests/lib/unit.h"

/* A value that cannot be sent leaves no half message behind: the error comes after whole ones.
 * Method: two rows in the binary format, NULL and a value of a type that has no such form. */
static void
wire_rows__value_cannot_be_sent__keeps_whole_messages(void **state)
{
    UNUSED(state);
    static const uint16_t binary = 1;
    struct arena arena;
    arena_init(&arena);
    struct vector column;
    vector_init(&column, TYPE_ANY, 2, &arena);
    vector_nulls(&column, 2, &arena)[0] = true;
    vector_set(&column, 1, &(struct value){.bytes = slice_from_text("(1)")});
    struct batch batch = {.row_count = 1, .column_count = 1, .columns = &column};
    struct wire_cells cells = {.formats = &binary, .format_count = 1};
    struct diag diag;
    diag_clear(&diag);
    struct buf one = BUF_EMPTY, two = BUF_EMPTY;
    unsigned row = 0;
    assert_int_equal(wire_rows(&one, &batch, &row, &cells, &diag), STATUS_OK);
    batch.row_count = 2;
    row = 0;
    assert_int_not_equal(wire_rows(&two, &batch, &row, &cells, &diag), STATUS_OK);
    assert_string_equal(diag.sqlstate, "0A000");
    assert_int_equal(two.size, one.size);
    buf_deinit(&one);
    buf_deinit(&two);
    arena_deinit(&arena);
}

/* Rows are sent in parts, and one that is too long for a message is refused before it is made.
 * Method: a text that many columns and rows share, so that the test itself needs little memory.
 */
static void
wire_rows__large_rows__in_parts_or_refused(void **state)
{
    UNUSED(state);
    enum { TEXT_BYTES = 1 << 20, COLUMNS = 1024 };
    struct arena arena;
    arena_init(&arena);
    struct vector *columns = arena_array(&arena, struct vector, COLUMNS);
    struct value value = {.bytes = slice_make(arena_zalloc(&arena, TEXT_BYTES), TEXT_BYTES)};
    for (unsigned i = 0; i < COLUMNS; i++) {
        vector_set_constant(&columns[i], TYPE_TEXT, &value, &arena);
    }
    struct batch batch = {.row_count = 1000, .column_count = 1, .columns = columns};
    struct wire_cells cells = {0};
    struct diag diag;
    diag_clear(&diag);
    struct buf out = BUF_EMPTY;
    unsigned row = 0;
    assert_int_equal(wire_rows(&out, &batch, &row, &cells, &diag), STATUS_OK);
    assert_int_equal(row, 1);
    batch.column_count = COLUMNS;
    buf_clear(&out);
    assert_int_equal(wire_rows(&out, &batch, &row, &cells, &diag), STATUS_LIMIT);
    assert_string_equal(diag.sqlstate, "54000");
    assert_int_equal(out.size, 0);
    buf_deinit(&out);
    arena_deinit(&arena);
}

static void
wire_report__empty_message__has_its_field(void **state)
{
    UNUSED(state);
    static const char fields[] = "SNOTICE\0VNOTICE\0C00000\0M\0";
    struct buf out = BUF_EMPTY;
    wire_report(&out, 'N', "NOTICE", &(struct diag){.sqlstate = "00000"});
    assert_int_equal(out.size, 5 + sizeof(fields));
    assert_memory_equal(out.data + 5, fields, sizeof(fields));
    buf_deinit(&out);
}

int
main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(wire_rows__value_cannot_be_sent__keeps_whole_messages),
        cmocka_unit_test(wire_rows__large_rows__in_parts_or_refused),
        cmocka_unit_test(wire_report__empty_message__has_its_field),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
