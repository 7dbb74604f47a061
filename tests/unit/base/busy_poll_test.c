/* busy_poll_test.c: base/busy_poll.h. SPDX-License-Identifier: Apache-2.0 */
#include "base/busy_poll.h"
#include "base/macros.h"
#include "tests/lib/unit.h"

#define US ((int64_t)1000)
#define TURNS 100000

struct load {
    int64_t limit_us, work_us;
    int64_t waits_us[2]; /* they alternate */
    int overrun_each;    /* so many polls lose a time slice once; 0: never */
    int shared_each;     /* so many commits share a turn with another client once; 0: never */
};

/* Plays a loop under the load. Returns the percentage of its waits that began with a poll. */
static int
polled_percent(const struct load *load)
{
    struct busy_poll poll = {.limit_ns = load->limit_us * US};
    int64_t now_ns = 0;
    int polls = 0;
    for (int i = 0; i < TURNS; i++) {
        int64_t wait_ns = load->waits_us[i % 2] * US;
        if (busy_poll_pays(&poll, now_ns)) {
            polls++;
            bool overrun = load->overrun_each != 0 && polls % load->overrun_each == 0;
            int64_t poll_ns = overrun ? 3000 * US : MIN(wait_ns, poll.limit_ns);
            busy_poll_polled(&poll, now_ns, now_ns + poll_ns);
            wait_ns = MAX(wait_ns, poll_ns);
        }
        busy_poll_waited(&poll, wait_ns);
        bool is_shared = load->shared_each != 0 && i % load->shared_each == 0;
        busy_poll_committed(&poll, is_shared ? 2 : 1);
        busy_poll_worked(&poll, load->work_us * US);
        now_ns += wait_ns + load->work_us * US;
    }
    return polls * 100 / TURNS;
}

static void
busy_poll__kinds_of_load__polls_only_where_it_pays(void **state)
{
    static const struct {
        struct load load;
        int percent;
    } cases[] = {
        {{200, 10, {20, 20}, 0, 0}, 99},     /* a client that answers at once */
        {{200, 10, {20, 900}, 0, 0}, 99},    /* and commits */
        {{200, 10, {20, 20}, 1000, 0}, 99},  /* another program runs now and then */
        {{200, 10, {20, 20}, 2, 0}, 0},      /* no processor is free */
        {{200, 10, {900, 900}, 0, 0}, 0},    /* a client that is far away */
        {{200, 500, {20, 20}, 0, 0}, 0},     /* many clients in each turn */
        {{200, 10, {20, 20}, 0, 100}, 0},    /* several clients that commit */
        {{200, 10, {20, 20}, 0, 20000}, 99}, /* a second client that comes now and then */
        {{0, 10, {0, 0}, 0, 0}, 0},          /* switched off */
    };
    UNUSED(state);
    for (size_t i = 0; i < ARRAY_SIZE(cases); i++) {
        assert_int_equal(polled_percent(&cases[i].load), cases[i].percent);
    }
}

int
main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(busy_poll__kinds_of_load__polls_only_where_it_pays),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
