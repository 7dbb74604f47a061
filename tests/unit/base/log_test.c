/* log_test.c: base/log.h. SPDX-License-Identifier: Apache-2.0 */
#include "base/log.h"
#include "tests/lib/unit.h"

#include <string.h>
#include <unistd.h>

/* Goal: a name that a message quotes cannot forge a second line. */
static void
log__line_feed_in_message__stays_one_line(void **state)
{
    struct logger logger;
    char line[256] = "";
    int ends[2];
    UNUSED(state);
    assert_int_equal(pipe(ends), 0);
    logger_init(&logger, clock_system(), "n1", ends[1]);
    log_warning(&logger, "node", "table %s", "a\r\nb");
    assert_true(read(ends[0], line, sizeof(line) - 1) > 0);
    assert_string_equal(strchr(line, ' '), " WARNING n1 node: table a  b\n");
    logger_deinit(&logger);
    close(ends[0]);
    close(ends[1]);
}

int
main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(log__line_feed_in_message__stays_one_line),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
