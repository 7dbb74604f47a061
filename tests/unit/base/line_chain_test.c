/* line_chain_test.c: base/line_chain.h, on the machine's file system.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/line_chain.h"
#include "tests/lib/unit.h"

#include <fcntl.h>
#include <signal.h>
#include <stdio.h>
#include <sys/resource.h>
#include <unistd.h>

/* Appends a line while files may have `size_max` bytes only. */
static bool
append_within(struct line_chain *chain, int fd, rlim_t size_max)
{
    struct rlimit usual;
    assert_int_equal(getrlimit(RLIMIT_FSIZE, &usual), 0);
    assert_int_equal(setrlimit(RLIMIT_FSIZE, &(struct rlimit){size_max, usual.rlim_max}), 0);
    bool is_whole = line_chain_append(chain, fd, slice_from_text("\"a\":1"));
    assert_int_equal(setrlimit(RLIMIT_FSIZE, &usual), 0);
    return is_whole;
}

/* Wherever a full disk cuts a line, the chain stays whole. */
static void
line_chain_append__disk_takes_a_part__no_break(void **state)
{
    UNUSED(state);
    char line[256];
    struct line_chain writer, reader;
    line_chain_init(&writer);
    line_chain_init(&reader);
    FILE *file = tmpfile();
    assert_non_null(file);
    int fd = fileno(file);
    assert_int_equal(fcntl(fd, F_SETFL, O_APPEND), 0);
    assert_true(signal(SIGXFSZ, SIG_IGN) != SIG_ERR);
    unsigned count = 0;
    for (rlim_t room = 0; room < 85; room++, count++) {
        rlim_t size = (rlim_t)lseek(fd, 0, SEEK_END);
        assert_false(append_within(&writer, fd, size + room));
        assert_true(append_within(&writer, fd, size + sizeof(line)));
    }
    assert_int_equal(fseek(file, 0, SEEK_SET), 0);
    for (; fgets(line, sizeof(line), file) != NULL; count--) {
        assert_true(line_chain_verify(&reader, slice_make(line, strlen(line) - 1)));
    }
    assert_int_equal(count, 0);
    fclose(file);
}

int
main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(line_chain_append__disk_takes_a_part__no_break),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
