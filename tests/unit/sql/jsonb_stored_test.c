/* jsonb_stored_test.c: when the jsonb values of a table get offsets.
 * SPDX-License-Identifier: Apache-2.0 */
#include "storage/value/jsonb_layout.h"
#include "tests/unit/sql/cases.h"

#define ITEMS 1000U
#define DOCUMENT "(SELECT jsonb_agg(g) FROM generate_series(1, 1000) g)"

/* How often the entries from `first` on have the beginning of such an array. */
static unsigned
count_logged(const struct lab *lab, uint64_t first, uint8_t kind)
{
    uint8_t header[5] = {kind};
    unsigned count = 0;
    put_u32(header + 1, ITEMS);
    for (uint64_t i = first; i < lab->entry_count; i++) {
        const struct buf *entry = &lab->entries[i].bytes;
        for (size_t at = 0; at + sizeof(header) <= entry->size; at++) {
            count += memcmp(entry->data + at, header, sizeof(header)) == 0;
        }
    }
    return count;
}

static void
offsets__before_and_after_finalize__are_logged_only_after(void **state)
{
    struct fixture *f = *state;
    expect_state(&f->a,
                 "CREATE TABLE t (id int, j jsonb); ALTER TABLE t ALTER j SET STORAGE EXTERNAL",
                 NULL);
    uint64_t first = f->lab.entry_count;
    expect_state(&f->a, "INSERT INTO t VALUES (1, " DOCUMENT ")", NULL);
    assert_int_equal(count_logged(&f->lab, first, JSONB_ARRAY), 1);
    assert_int_equal(count_logged(&f->lab, first, JSONB_ARRAY_WITH_OFFSETS), 0);
    lab_finalize(&f->lab);
    first = f->lab.entry_count;
    expect_state(&f->a, "INSERT INTO t SELECT 2, j FROM t", NULL);
    expect_state(&f->a, "UPDATE t SET j = " DOCUMENT, NULL); /* both rows keep their values */
    assert_int_equal(count_logged(&f->lab, first, JSONB_ARRAY), 0);
    assert_int_equal(count_logged(&f->lab, first, JSONB_ARRAY_WITH_OFFSETS), 1);
    f->a.brief = true;
    expect(&f->a, "SELECT count(*), count(DISTINCT j), min(j ->> 900), max(j ->> 900) FROM t",
           "2|1|901|901\n");
}

int
main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test_setup_teardown(
            offsets__before_and_after_finalize__are_logged_only_after, fixture_open,
            fixture_close),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
