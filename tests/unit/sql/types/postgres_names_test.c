/* postgres_names_test.c: the search finds each name, so the list has the order that it expects.
 * SPDX-License-Identifier: Apache-2.0 */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "sql/types/postgres_names.h"

static const struct postgres_name listed[] = {
#define NAME(kind_, name_) {.name = (name_), .arguments = "", .kind = POSTGRES_##kind_},
#define SIGNATURE(kind_, name_, arguments_, ...)                                               \
    {.name = (name_), .arguments = (arguments_), .kind = POSTGRES_##kind_},
#include "sql/types/postgres_names.def"
#undef NAME
#undef SIGNATURE
};

static void
name_next__each_listed_entry__is_found(void **state)
{
    UNUSED(state);
    for (size_t i = 0; i < ARRAY_SIZE(listed); i++) {
        const struct postgres_name *one = NULL;
        do {
            one = postgres_name_next(listed[i].kind, listed[i].name, one);
            assert_non_null(one);
            assert_string_equal(one->name, listed[i].name);
        } while (strcmp(one->arguments, listed[i].arguments) != 0);
    }
    assert_non_null(postgres_name_next(POSTGRES_SETTING, "timeZONE", NULL));
    assert_null(postgres_name_next(POSTGRES_SETTING, "int4", NULL));
    assert_null(postgres_name_next(POSTGRES_OPERATOR, "~~~~", NULL));
}

int
main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(name_next__each_listed_entry__is_found),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
