/* key_program_test.c: what indexes compute, as bytes. SPDX-License-Identifier: Apache-2.0 */
#include "sql/exec/key_program_internal.h"
#include "sql/types/zone.h"
#include "tests/lib/unit.h"

struct fixture {
    struct arena arena;
    struct buf bytes;
    struct key_program_parts parts;
};

/* -column 0, and as the condition that column 0 IS NOT NULL. */
static void
make_program(struct fixture *f)
{
    static const struct type *reads[] = {TYPE_INT4};
    static struct px column = {.kind = EXPR_COLUMN, .type = TYPE_INT4, .typmod = -1};
    static struct px *args[] = {&column};
    static struct px minus = {
        .kind = EXPR_FUNC, .type = TYPE_INT4, .typmod = -1, .arg_count = 1, .args = args};
    static struct px there = {.kind = EXPR_IS_NOT_NULL,
                              .type = TYPE_BOOL,
                              .typmod = -1,
                              .arg_count = 1,
                              .args = args};
    static struct px *exprs[] = {&minus};
    const struct type *types[] = {TYPE_INT4};
    struct func_match match;
    struct diag diag = {0};
    assert_int_equal(operator_resolve("-", types, 1, &match, &diag), STATUS_OK);
    minus.func = match.func;
    arena_init(&f->arena);
    f->parts = (struct key_program_parts){.read_count = 1,
                                          .expr_count = 1,
                                          .read_types = reads,
                                          .exprs = exprs,
                                          .condition = &there,
                                          .basis = key_basis_first};
    assert_true(key_program__encode(&f->parts, &f->bytes));
}

static void
end(struct fixture *f)
{
    arena_deinit(&f->arena);
    buf_deinit(&f->bytes);
}

/* A program gives the key of a row that the condition takes, and nothing for others. */
static void
key_program__opened_again__computes(void **state)
{
    UNUSED(state);
    struct fixture f = {0};
    struct key_program *program;
    struct diag diag = {0};
    struct buf out = BUF_EMPTY;
    int32_t seven = 7, key = 0;
    struct column_value value = {.bytes = slice_make((const uint8_t *)&seven, 4)}, got;
    bool holds;
    make_program(&f);
    assert_int_equal(sql_key_programs.open(buf_slice(&f.bytes), &program, &diag), STATUS_OK);
    assert_int_equal(sql_key_programs.run(program, &value, &out, &got, &holds, &diag),
                     STATUS_OK);
    assert_true(holds && !got.is_null && got.bytes.size == 4);
    memcpy(&key, got.bytes.data, 4);
    assert_int_equal(key, -7);
    value = (struct column_value){.is_null = true};
    assert_int_equal(sql_key_programs.run(program, &value, &out, &got, &holds, &diag),
                     STATUS_OK);
    assert_false(holds);
    sql_key_programs.close(program);
    buf_deinit(&out);
    end(&f);
}

/* Bytes that are cut, or changed in one place, are refused or are a sound program. */
static void
key_program__damaged__refused(void **state)
{
    UNUSED(state);
    struct fixture f = {0};
    struct key_program_parts parts;
    make_program(&f);
    for (size_t size = 0; size < f.bytes.size; size++) {
        assert_false(key_program__decode(slice_make(f.bytes.data, size), &f.arena, &parts));
    }
    for (size_t i = 0; i < f.bytes.size; i++) {
        for (unsigned bit = 0; bit < 8; bit++) {
            f.bytes.data[i] ^= (uint8_t)(1U << bit);
            (void)key_program__decode(buf_slice(&f.bytes), &f.arena, &parts);
            f.bytes.data[i] ^= (uint8_t)(1U << bit);
        }
    }
    end(&f);
}

/* The rules of a zone that are changed in one place are refused, or can be evaluated. */
static void
written_zone__damaged__refused(void **state)
{
    UNUSED(state);
    const char *name = "CET-1CEST,M3.5.0,M10.5.0/3";
    const int64_t in_july = INT64_C(190) * 86400 * 1000000;
    struct zones *here = zones_open(vfs_system(), "/nonexistent");
    struct buf bytes = BUF_EMPTY;
    struct diag diag = {0};
    const struct zone *zone;
    assert_int_equal(zones_find(here, name, &zone, &diag), STATUS_OK);
    zone_write(zone, &bytes);
    assert_true(zones_agree(here, buf_slice(&bytes)));
    for (size_t size = 1; size < bytes.size; size++) {
        assert_null(zones_open_written(slice_make(bytes.data, size)));
    }
    for (size_t bit = 8 * (strlen(name) + 1); bit < 8 * bytes.size; bit++) {
        bytes.data[bit / 8] ^= (uint8_t)(1U << bit % 8);
        assert_false(zones_agree(here, buf_slice(&bytes)));
        struct zones *written = zones_open_written(buf_slice(&bytes));
        if (written != NULL) {
            assert_int_equal(zones_find(written, name, &zone, &diag), STATUS_OK);
            (void)zone_from_local(zone, in_july);
        }
        zones_close(written);
        bytes.data[bit / 8] ^= (uint8_t)(1U << bit % 8);
    }
    buf_deinit(&bytes);
    zones_close(here);
}

int
main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(key_program__opened_again__computes),
        cmocka_unit_test(key_program__damaged__refused),
        cmocka_unit_test(written_zone__damaged__refused),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
