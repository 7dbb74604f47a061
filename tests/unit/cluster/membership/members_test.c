/* members_test.c: founders, lists, addresses. SPDX-License-Identifier: Apache-2.0 */
#include "cluster/membership/members.h"

// clang-format off
#include <stdarg.h>
#include <stdint.h>
#include <setjmp.h>
#include <cmocka.h>
// clang-format on
#include <stdio.h>

static struct member
founder(const char *name, const char *host, uint16_t port)
{
    struct member member = {.peer_port = port, .voter = true};
    snprintf(member.name, sizeof(member.name), "%s", name);
    snprintf(member.host, sizeof(member.host), "%s", host);
    return member;
}

/* Founders in any order give the same list. */
static void
members_from_founders__any_order__same_list(void **state)
{
    UNUSED(state);
    struct member one[] = {founder("a", "h1", 1), founder("b", "h1", 2), founder("c", "h2", 1)};
    struct member two[] = {one[2], one[0], one[1]};
    struct members x, y;
    assert_int_equal(members_from_founders(one, 3, &x, NULL), STATUS_OK);
    assert_int_equal(members_from_founders(two, 3, &y, NULL), STATUS_OK);
    assert_memory_equal(&x, &y, sizeof(x));
    assert_int_not_equal(member_key("k", "a"), member_key("l", "a"));
    assert_int_not_equal(member_key("k", "a"), member_key("k", "b"));
}

/* A list comes back from its bytes; cut short or doubled it is refused. */
static void
members_decode__encoded_and_cut__reads_or_refuses(void **state)
{
    UNUSED(state);
    struct members members = {0}, back;
    struct buf bytes = BUF_EMPTY;
    for (unsigned i = 0; i < 3; i++) {
        char name[8];
        snprintf(name, sizeof(name), "n%u", i);
        struct member member = founder(name, "::1", (uint16_t)(7000 + i));
        member.id = 100 - i;
        member.voter = i != 1;
        member.seat = (uint8_t)i;
        members_add(&members, &member);
    }
    assert_int_equal(members_voter_rank(&members, 100), 1);
    members_encode(&members, &bytes);
    assert_int_equal(members_decode(buf_slice(&bytes), &back, NULL), STATUS_OK);
    assert_memory_equal(&members, &back, sizeof(back));
    size_t row = bytes.size / 3;
    for (size_t size = 1; size < bytes.size; size++) {
        enum status status = members_decode(slice_make(bytes.data, size), &back, NULL);
        assert_int_equal(status, size % row == 0 ? STATUS_OK : STATUS_CORRUPT);
    }
    members_encode(&members, &bytes);
    assert_int_equal(members_decode(buf_slice(&bytes), &back, NULL), STATUS_CORRUPT);
    buf_deinit(&bytes);
}

/* What two founders may not share, and what one may not lack. */
static void
members_from_founders__bad_list__is_refused(void **state)
{
    UNUSED(state);
    struct bad {
        struct member list[2];
        unsigned count;
    } cases[] = {
        {{founder("a", "h", 1), founder("a", "h", 2)}, 2},
        {{founder("a", "h", 1), founder("b", "h", 1)}, 2},
        {{founder("", "h", 1)}, 1},
        {{founder("a", "", 1)}, 1},
        {{founder("a", "h", 0)}, 1},
        {{founder("a b", "h", 1)}, 1},
        {{founder("a", "h", 1)}, 0},
    };
    for (size_t i = 0; i < ARRAY_SIZE(cases); i++) {
        struct members members;
        struct diag diag = {0};
        assert_int_equal(members_from_founders(cases[i].list, cases[i].count, &members, &diag),
                         STATUS_INVALID);
        assert_true(diag.message[0] != '\0');
    }
}

/* An address comes back from its text; nonsense is refused. */
static void
member_address__formatted__parses_back(void **state)
{
    UNUSED(state);
    static const char *const bad[] = {"",
                                      "a",
                                      "a b",
                                      "a b 0",
                                      "a b 70000",
                                      "a b x",
                                      "a b 1 seat=16",
                                      "a b 1 timeline=1",
                                      "a b 1 invitation=a"};
    struct members list = {.list = {founder("node1", "::1", 7000)}, .count = 1}, back = {0};
    char text[MEMBER_ADDRESS_MAX];
    member_address_format(&list, 0, text);
    assert_string_equal(text, "node1 ::1 7000");
    const char *full = "node1 ::1 7000 vote=no seat=3 site=dr invitation=ab,cd,99 issued=9 "
                       "timeline=1,2,3,4,5,f";
    assert_int_equal(member_address_parse(full, &back, 0, NULL), STATUS_OK);
    member_address_format(&back, 0, text);
    assert_string_equal(text, full);
    for (size_t i = 0; i < ARRAY_SIZE(bad); i++) {
        assert_int_equal(member_address_parse(bad[i], &back, 0, NULL), STATUS_CORRUPT);
    }
}

int
main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(members_from_founders__any_order__same_list),
        cmocka_unit_test(members_from_founders__bad_list__is_refused),
        cmocka_unit_test(members_decode__encoded_and_cut__reads_or_refuses),
        cmocka_unit_test(member_address__formatted__parses_back),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
