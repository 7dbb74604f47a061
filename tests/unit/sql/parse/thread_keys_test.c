/* thread_keys_test.c: parsing on many threads leaves the process its thread keys.
 * SPDX-License-Identifier: Apache-2.0 */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "base/thread.h"
#include "sql/parse/parse.h"

#include <limits.h>

static void
parse_one(void *status_out)
{
    struct arena arena;
    struct parsed_script script;
    arena_init(&arena);
    *(enum status *)status_out = parse_script("SELECT 1", &arena, &script, &(struct diag){0});
    arena_deinit(&arena);
}

static void
parse__more_threads_than_keys__a_key_is_left(void **state)
{
    (void)state;
    for (unsigned i = 0; i <= PTHREAD_KEYS_MAX; i++) {
        struct thread thread;
        enum status status = STATUS_INVALID;
        assert_int_equal(thread_start(&thread, THREAD_ANY, "parse", parse_one, &status, NULL),
                         STATUS_OK);
        thread_join(&thread);
        assert_int_equal(status, STATUS_OK);
    }
    pthread_key_t key;
    assert_int_equal(pthread_key_create(&key, NULL), 0);
}

int
main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(parse__more_threads_than_keys__a_key_is_left),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
