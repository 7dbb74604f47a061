/* auth_test.c: rules.h, throttle.h and refusals.h of node/auth.
 * SPDX-License-Identifier: Apache-2.0 */
#include "node/auth/refusals.h"
#include "node/auth/rules.h"
#include "tests/lib/unit.h"

static const struct settings exposed = {.server_listen_host = "::", .tls_enabled = true};

static struct address
at(const char *text)
{
    struct address address;
    assert_true(address_parse(text, &address));
    return address;
}

/* NULL for `line`: no rules. */
static bool
loads(const struct settings *settings, const char *line)
{
    struct auth_rules *rules = NULL;
    enum status status =
        auth_rules_load(settings, (struct text_list){line != NULL, &line}, &rules, NULL);
    auth_rules_unref(rules);
    return status == STATUS_OK;
}

static void
rules_load__not_understood__refused(void **state)
{
    UNUSED(state);
    static const char *const lines[] = {"",
                                        "local all all md5",
                                        "host all",
                                        "host all all all",
                                        "host all all all ldap",
                                        "host all all all md5 map=x",
                                        "host all all all cert",
                                        "host all @file all md5",
                                        "host all \"a all md5",
                                        "host all \"a\"all md5",
                                        "host all a,,b all md5",
                                        "host all + all md5",
                                        "host all all 10.0.0.0 md5",
                                        "host all all 10.0.0.0/ md5",
                                        "host all all 10.0.0.0/33 md5",
                                        "host all all 10.0.0.0/-1 md5",
                                        "host all all ::/129 md5",
                                        "host all all 10.1 md5",
                                        "host all all all/8 md5",
                                        "host all all 10.0.0.0 255.0.255.0 md5",
                                        "host all all samenet/8 md5",
                                        "host all all .example.org md5",
                                        "host all all all # md5",
                                        "host all all all md5 clientcert=verify-ca"};
    for (size_t i = 0; i < ARRAY_SIZE(lines); i++) {
        assert_false(loads(&exposed, lines[i]));
    }
}

static void
rules_load__trust_beyond_loopback__needs_insecure(void **state)
{
    UNUSED(state);
    static const char *const lines[] = {
        NULL, "host all all all trust", "host all all 127.0.0.1/7 trust",
        "host all all ::1/127 trust", "hostssl all all all trust clientcert=verify-ca"};
    struct settings insecure = exposed,
                    plain = {.server_listen_host = "::1", .clustering_secret_file = ""};
    insecure.server_insecure = true;
    for (size_t i = 0; i < ARRAY_SIZE(lines); i++) {
        assert_false(loads(&exposed, lines[i]));
        assert_true(loads(&insecure, lines[i]));
    }
    assert_true(loads(&exposed, "host all all 127.0.0.1/8 trust"));
    assert_true(loads(&exposed, "hostssl all all all cert"));
    assert_true(loads(&plain, NULL));
    assert_false(loads(&plain, "host all all all md5"));
    plain.metrics_enabled = true;
    plain.metrics_listen_host = "::";
    assert_false(loads(&plain, NULL));
}

static void
rule_covers__networks__by_prefix_and_family(void **state)
{
    UNUSED(state);
    struct cover_case {
        const char *line, *inside, *outside;
    } cases[] = {
        {"hostssl all all 10.1.2.3/23 md5", "10.1.3.255", "10.1.4.0"},
        {"hostssl all all 10.1.0.0 255.255.128.0 md5", "::ffff:10.1.127.1", "10.1.128.1"},
        {"hostssl all all 0.0.0.0/0 md5", "8.8.8.8", "::1"},
        {"hostssl all all ::/0 md5", "::1", "8.8.8.8"},
        {"hostssl all all fd00::/9 md5", "fd7f::1", "fd80::1"},
        {"hostssl all all samehost md5 # this machine", "127.0.0.1", "127.0.0.2"},
        {"hostssl all +\"a b\" samenet md5", "127.0.0.2", "203.0.113.1"},
        {"hostssl all all localhost md5", "127.0.0.1", "127.0.0.2"}};
    for (size_t i = 0; i < ARRAY_SIZE(cases); i++) {
        struct auth_rules *rules = NULL;
        assert_int_equal(
            auth_rules_load(&exposed, (struct text_list){1, &cases[i].line}, &rules, NULL),
            STATUS_OK);
        assert_true(auth_rule_covers(rules->list, at(cases[i].inside), true));
        assert_false(auth_rule_covers(rules->list, at(cases[i].inside), false));
        assert_false(auth_rule_covers(rules->list, at(cases[i].outside), true));
        auth_rules_unref(rules);
    }
}

static void
throttle__burst_is_used__one_for_each_interval(void **state)
{
    UNUSED(state);
    struct throttle throttle = {.interval_ns = 10, .burst = 3};
    struct throttle_source source = {at("fd00::1"), 0};
    unsigned count = 0;
    throttle_init(&throttle, 0);
    for (int64_t now_ns = 1000; now_ns <= 1100; now_ns++) {
        for (; throttle_allows(&throttle, source, now_ns); count++) {
            throttle_count(&throttle, source, now_ns);
        }
    }
    assert_int_equal(count, 3 + 10);
    assert_false(throttle_allows(&throttle, (struct throttle_source){at("fd00::2"), 0}, 1100));
    assert_true(throttle_allows(&throttle, (struct throttle_source){at("fd01::1"), 0}, 1100));
    assert_true(throttle_allows(&throttle, (struct throttle_source){source.address, 1}, 1100));
    throttle_deinit(&throttle);
}

/* One event of the machine with that number. False: it is refused. */
static bool
takes(struct throttle *throttle, unsigned machine, int64_t now_ns)
{
    struct throttle_source source = {at("10.0.0.0"), 0};
    source.address.ip.s6_addr[14] = (uint8_t)(machine >> 8);
    source.address.ip.s6_addr[15] = (uint8_t)machine;
    bool allowed = throttle_allows(throttle, source, now_ns);
    if (allowed) {
        throttle_count(throttle, source, now_ns);
    }
    return allowed;
}

/* Of so many sources, hundreds hash to the slot of another. Later rounds reuse slots. */
static void
throttle__many_busy_sources__each_has_its_own_allowance(void **state)
{
    UNUSED(state);
    const unsigned count = THROTTLE_SLOTS / 4;
    for (uint64_t seed = 0; seed < 8; seed++) {
        struct throttle throttle = {.interval_ns = 10, .burst = 1};
        throttle_init(&throttle, seed);
        for (unsigned round = 0; round < 8; round++) {
            for (unsigned i = 0; i < count; i++) {
                assert_true(takes(&throttle, round * count / 2 + i, round * INT64_C(10)));
            }
            for (unsigned i = 0; i < count; i++) {
                assert_false(takes(&throttle, round * count / 2 + i, round * INT64_C(10) + 9));
            }
        }
        throttle_deinit(&throttle);
    }
}

static void
throttle__more_sources_than_slots__none_exceeds_its_rate(void **state)
{
    UNUSED(state);
    unsigned counts[100] = {0}, total = 0;
    const unsigned flood = 4 * THROTTLE_SLOTS, late = sizeof(counts) / sizeof(counts[0]);
    struct throttle throttle = {.interval_ns = 10, .burst = 3};
    throttle_init(&throttle, 1);
    for (unsigned i = 0; i < flood; i++) {
        takes(&throttle, late + i, 0);
    }
    /* The late sources begin without a record, and get one when the flood's time has passed. */
    for (int64_t now_ns = 5; now_ns <= 25; now_ns++) {
        for (unsigned i = 0; i < late; i++) {
            while (takes(&throttle, i, now_ns)) {
                assert_in_range(++counts[i], 1, 3 + (now_ns - 5) / 10);
                total++;
            }
        }
    }
    assert_true(total >= 2 * late);
    throttle_deinit(&throttle);
}

static unsigned
refusals_taken(struct refusals *refusals, enum refusal_kind kind, uint8_t machine,
               int64_t now_s)
{
    struct address address = at("10.0.0.0");
    unsigned count = 0;
    address.ip.s6_addr[15] = machine;
    while (refusals_take(refusals, kind, address, now_s * 1000000000)) {
        count++;
    }
    return count;
}

static void
refusals_take__flood__bounded_for_a_machine_and_for_all(void **state)
{
    UNUSED(state);
    struct refusals refusals = {0};
    unsigned total = 0;
    refusals_init(&refusals, 1);
    assert_int_equal(refusals_taken(&refusals, REFUSAL_OTHER, 0, 0), REFUSALS_OF_MACHINE);
    assert_int_equal(refusals_taken(&refusals, REFUSAL_OTHER, 0, 60), 6);
    for (uint8_t machine = 0; machine < 100; machine++) {
        total += refusals_taken(&refusals, REFUSAL_OF_CREDENTIALS, machine, 60);
    }
    assert_int_equal(total, REFUSALS_OF_ALL);
    refusals_deinit(&refusals);
}

int
main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(rules_load__not_understood__refused),
        cmocka_unit_test(rules_load__trust_beyond_loopback__needs_insecure),
        cmocka_unit_test(rule_covers__networks__by_prefix_and_family),
        cmocka_unit_test(throttle__burst_is_used__one_for_each_interval),
        cmocka_unit_test(throttle__many_busy_sources__each_has_its_own_allowance),
        cmocka_unit_test(throttle__more_sources_than_slots__none_exceeds_its_rate),
        cmocka_unit_test(refusals_take__flood__bounded_for_a_machine_and_for_all),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
