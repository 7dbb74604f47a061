/* names_test.c: base/names.h. SPDX-License-Identifier: Apache-2.0 */
#include "base/names.h"
#include "tests/lib/unit.h"

#include <stdio.h>

#define ENTRIES 5000U

struct entry {
    struct named named;
    char name[8];
    bool seen;
};

static unsigned
count_each_once(const struct names *names, struct entry *entries)
{
    unsigned count = 0;
    for (unsigned i = 0; i < ENTRIES; i++) {
        entries[i].seen = false;
    }
    for (struct named *named = NULL; (named = names_next(names, named)) != NULL; count++) {
        struct entry *entry = CONTAINER_OF(named, struct entry, named);
        assert_false(entry->seen);
        entry->seen = true;
    }
    return count;
}

/* All that were added are found, those removed are not, and a walk meets each once.
 * Method: thousands of names, so that the heads grow; every second one is removed. */
static void
names__many__found_until_removed(void **state)
{
    UNUSED(state);
    static struct entry entries[ENTRIES];
    struct names names;
    names_init(&names);
    assert_null(names_next(&names, NULL));
    for (unsigned i = 0; i < ENTRIES; i++) {
        snprintf(entries[i].name, sizeof(entries[i].name), "%u", i);
        entries[i].named.name = entries[i].name;
        names_add(&names, &entries[i].named);
    }
    assert_int_equal(count_each_once(&names, entries), ENTRIES);
    for (unsigned i = 0; i < ENTRIES; i += 2) {
        names_remove(&names, &entries[i].named);
    }
    for (unsigned i = 0; i < ENTRIES; i++) {
        assert_ptr_equal(names_find(&names, entries[i].name),
                         i % 2 == 0 ? NULL : &entries[i].named);
    }
    assert_int_equal(count_each_once(&names, entries), ENTRIES / 2);
    for (struct named *named; (named = names_next(&names, NULL)) != NULL;) {
        names_remove(&names, named);
    }
    names_deinit(&names);
}

/* A short name is its own hash, and must not be taken for the end of a longer one. */
static void
names__ends_of_one_text__are_told_apart(void **state)
{
    UNUSED(state);
    static const char text[] = "\xff\xff\xff\xffstatement";
    struct named entries[sizeof(text)];
    struct names names;
    names_init(&names);
    for (size_t i = 0; i < sizeof(text); i++) {
        assert_null(names_find(&names, text + i));
        entries[i].name = text + i;
        names_add(&names, &entries[i]);
    }
    for (size_t i = 0; i < sizeof(text); i++) {
        assert_ptr_equal(names_find(&names, text + i), &entries[i]);
        names_remove(&names, &entries[i]);
    }
    names_deinit(&names);
}

int
main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(names__many__found_until_removed),
        cmocka_unit_test(names__ends_of_one_text__are_told_apart),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
