/* transport_test.c: connections among members. SPDX-License-Identifier: Apache-2.0 */
#include "cluster/transport/transport_internal.h"
#include "tests/lib/unit.h"
#include "tests/unit/cluster/transport/two_ends.h"

#define MIB ((size_t)1 << 20)

static void
send_append(struct ends *ends, const uint8_t *bytes, size_t size)
{
    struct peer_entry entry = {.term = 1, .type = 1, .bytes = slice_make(bytes, size)};
    struct peer_message append = {.kind = PEER_APPEND,
                                  .term = 1,
                                  .prev_index = 1,
                                  .prev_term = 1,
                                  .entries = &entry,
                                  .entry_count = 1};
    transport_send(ends->end[0].transport, 2, &append);
}

/* A long stream of log does not keep the loop from its timers: it is read in several turns. */
static void
transport__much_has_come__reads_a_part_in_each_turn(void **state)
{
    static const uint8_t bytes[MIB];
    const unsigned count = 8;
    struct ends *ends = ends_new(2);
    UNUSED(state);
    ends_run(ends, 10);
    ends->end[1].received_count = 0;
    for (unsigned i = 0; i < count; i++) {
        send_append(ends, bytes, MIB);
    }
    ends_run(ends, 1);
    assert_in_range(ends->end[1].received_count, 1, count / 2);
    ends_run(ends, 2);
    assert_int_equal(ends->end[1].received_count, count);
    ends_delete(ends);
}

/* A bulk load over a link that is slower than the primary does not eat its memory.
 * Method: the socket takes as much as is sent, but is always 4 MiB behind. */
static void
transport__queue_never_empty__stays_bounded(void **state)
{
    static const uint8_t bytes[MIB];
    struct ends *ends = ends_new(2);
    UNUSED(state);
    ends_run(ends, 10);
    const struct peer *peer = ends->end[0].transport->peers[0];
    assert_true(transport_connected(ends->end[0].transport, 2));
    ends->room = MIB + 100;
    for (int i = 0; i < 4; i++) {
        send_append(ends, bytes, MIB);
    }
    unsigned before = ends->end[1].received_count;
    for (int i = 0; i < 300; i++) {
        send_append(ends, bytes, MIB);
        ends_run(ends, 1);
        assert_true(peer->queue.size - peer->sent > MIB);
        assert_true(peer->queue.capacity <= 16 * MIB);
    }
    assert_true(ends->end[1].received_count >= before + 290);
    assert_false(transport_crowded(ends->end[0].transport, 2));
    for (int i = 0; i < 8; i++) {
        send_append(ends, bytes, MIB);
    }
    assert_true(transport_crowded(ends->end[0].transport, 2));
    ends_run(ends, 100);
    assert_true(peer->queue.capacity <= MIB);
    ends_delete(ends);
}

/* Both ways, as heartbeats go. */
static void
run_with_pings(struct ends *ends, int64_t ms)
{
    for (; ms > 0; ms -= 40) {
        ends_ping(ends, 0, 1, 7);
        ends_ping(ends, 1, 0, 7);
        ends_run(ends, 40);
    }
}

/* When a network cut ends, members talk again at once, however long it was.
 * Method: a link that loses bytes without a word, and connections that never deliver again
 * once they have lost some. */
static void
transport__cut_ends__members_talk_again(void **state)
{
    static const int64_t cuts_ms[] = {400, 1200, 5000, 60000};
    struct ends *ends = ends_new(2);
    UNUSED(state);
    for (size_t i = 0; i < ARRAY_SIZE(cuts_ms); i++) {
        run_with_pings(ends, 400);
        assert_true(ends->end[0].heard[1] && ends->end[1].heard[0]);
        ends_cut(ends, 0, 1, true);
        run_with_pings(ends, cuts_ms[i]);
        ends_cut(ends, 0, 1, false);
        run_with_pings(ends, 1400);
        ends->end[0].received_count = ends->end[1].received_count = 0;
        run_with_pings(ends, 400);
        assert_int_equal(ends->end[0].received_count, 10);
        assert_int_equal(ends->end[1].received_count, 10);
    }
    ends_delete(ends);
}

/* A connection on which all is well is kept. */
static void
transport__quiet_link__keeps_its_connection(void **state)
{
    struct ends *ends = ends_new(3);
    UNUSED(state);
    run_with_pings(ends, 200);
    unsigned opened = ends->opened;
    for (int i = 0; i < 100; i++) {
        run_with_pings(ends, 40);
        ends_ping(ends, 2, 0, 1);
        ends_ping(ends, 2, 1, 1);
        ends_ping(ends, 0, 2, 1);
        ends_ping(ends, 1, 2, 1);
    }
    assert_int_equal(opened, 6);
    assert_int_equal(ends->opened, opened);
    ends_delete(ends);
}

/* As member n1, to n2: with a proof made with this secret over this number. */
static void
say_hello(struct stream *stream, const char *secret, const uint8_t *challenge)
{
    struct buf bytes = BUF_EMPTY;
    size_t count = 0;
    uint8_t payload[2 * PROOF_BYTES] = {0};
    struct proof_talk talk = {
        .secret = slice_from_text(secret), .caller = "n1", .listener = "n2"};
    memcpy(talk.challenge, challenge, PROOF_BYTES);
    proof_make(&talk, PROOF_CALLER, payload + PROOF_BYTES);
    struct peer_message hello = {.kind = PEER_HELLO,
                                 .hello = {.protocol = PEER_PROTOCOL,
                                           .min_reader = PEER_PROTOCOL,
                                           .cluster_name = "ends",
                                           .node_name = "n1",
                                           .version = "1",
                                           .node_id = 1,
                                           .peer_port = ENDS_FIRST_PORT},
                                 .payload = slice_make(payload, sizeof(payload))};
    peer_message_encode(&bytes, &hello);
    assert_int_equal(stream_write(stream, bytes.data, bytes.size, &count, NULL), STATUS_OK);
    buf_deinit(&bytes);
}

/* The number that a listener sends to whoever calls. */
static void
read_challenge(struct ends *ends, struct stream *stream, uint8_t out[PROOF_BYTES])
{
    size_t count = 0;
    ends_run(ends, 2);
    assert_int_equal(stream_read(stream, out, PROOF_BYTES, &count, NULL), STATUS_OK);
    assert_int_equal(count, PROOF_BYTES);
}

/* Who does not know the secret is not heard, whether it guesses or repeats a proof that it has
 * seen.
 * Method: n1 is cut off, so that its place is free. */
static void
transport__without_the_secret__not_heard(void **state)
{
    static const struct hello_case {
        const char *secret;
        bool own_number, heard;
    } cases[] = {
        {"what only members know", true, true},
        {"what only members know", false, false}, /* a proof for another connection */
        {"something else", true, false},
        {"", true, false},
    };
    UNUSED(state);
    for (size_t i = 0; i < ARRAY_SIZE(cases); i++) {
        struct ends *ends = ends_new(2);
        uint8_t challenge[PROOF_BYTES], other[PROOF_BYTES];
        ends_cut(ends, 0, 1, true);
        struct stream *before = ends_call(ends, 1), *stranger = ends_call(ends, 1);
        read_challenge(ends, before, other);
        read_challenge(ends, stranger, challenge);
        assert_memory_not_equal(challenge, other, PROOF_BYTES);
        say_hello(stranger, cases[i].secret, cases[i].own_number ? challenge : other);
        ends_run(ends, 5);
        assert_int_equal(ends->end[1].heard[0], cases[i].heard);
        stream_close(before);
        stream_close(stranger);
        ends_delete(ends);
    }
}

/* Members with different secrets do not talk, in neither direction; without any they do. */
static void
transport__secrets__must_be_the_same(void **state)
{
    static const char *const cases[][2] = {
        {"one secret", "another"}, {"one secret", ""}, {"", ""}};
    UNUSED(state);
    for (size_t i = 0; i < ARRAY_SIZE(cases); i++) {
        struct ends *ends = ends_new_with(2, cases[i]);
        bool same = i == 2;
        run_with_pings(ends, 2000);
        assert_int_equal(ends->end[0].heard[1], same);
        assert_int_equal(ends->end[1].heard[0], same);
        assert_int_equal(ends->end[0].received_count > 0, same);
        assert_int_equal(transport_connected(ends->end[0].transport, 2), same);
        ends_delete(ends);
    }
}

/* Another process that says hello in a member's name does not take its place. */
static void
transport__second_hello__does_not_replace_who_is_heard(void **state)
{
    struct ends *ends = ends_new(2);
    UNUSED(state);
    run_with_pings(ends, 400);
    unsigned opened = ends->opened, hellos = ends->end[1].hello_count;
    struct stream *stranger = ends_call(ends, 1);
    uint8_t challenge[PROOF_BYTES];
    read_challenge(ends, stranger, challenge);
    say_hello(stranger, ends->end[0].secret, challenge);
    run_with_pings(ends, 400);
    assert_int_equal(ends->opened, opened + 1);
    assert_int_equal(ends->end[1].hello_count, hellos);
    assert_true(ends->end[1].heard[0]);
    stream_close(stranger);
    ends_delete(ends);
}

/* Callers that say nothing keep no member out, and do not stay. */
static void
transport__silent_callers__make_room(void **state)
{
    struct stream *strangers[300];
    struct ends *ends = ends_new(2);
    UNUSED(state);
    run_with_pings(ends, 400);
    ends_cut(ends, 0, 1, true);
    run_with_pings(ends, 2000);
    for (size_t i = 0; i < ARRAY_SIZE(strangers); i++) {
        strangers[i] = ends_call(ends, 1);
    }
    ends_cut(ends, 0, 1, false);
    run_with_pings(ends, 400);
    assert_true(ends->end[1].heard[0]);
    run_with_pings(ends, 1400);
    const struct list *callers = &ends->end[1].transport->callers;
    assert_ptr_equal(callers->next, callers->prev); /* the member alone */
    for (size_t i = 0; i < ARRAY_SIZE(strangers); i++) {
        stream_close(strangers[i]);
    }
    ends_delete(ends);
}

/* A stranger who calls faster than a member can say hello replaces only his own connections. */
static void
transport__flood_of_callers__member_comes_in(void **state)
{
    struct stream *strangers[40];
    struct ends *ends = ends_new(2);
    UNUSED(state);
    for (int ms = 0; ms < 100 && !ends->end[1].heard[0]; ms++) {
        ends_run(ends, 1);
        for (size_t i = 0; i < ARRAY_SIZE(strangers); i++) {
            strangers[i] = ends_call(ends, 1);
        }
        for (size_t i = 0; i < ARRAY_SIZE(strangers); i++) {
            stream_close(strangers[i]);
        }
    }
    assert_true(ends->end[1].heard[0]);
    ends_delete(ends);
}

/* A machine whose connections lead to nothing is not listened to until the next look. */
static void
transport__many_failures__turned_away_at_once(void **state)
{
    struct ends *ends = ends_new(2);
    unsigned challenge_count = 0;
    UNUSED(state);
    for (int ms = 0; ms < 2 * LOOK_MS; ms += 2) {
        uint8_t challenge[PROOF_BYTES];
        size_t size = 0;
        struct stream *stranger = ends_call(ends, 1);
        ends_run(ends, 1);
        challenge_count +=
            stream_read(stranger, challenge, sizeof(challenge), &size, NULL) == STATUS_OK;
        stream_close(stranger);
        ends_run(ends, 1);
    }
    assert_in_range(challenge_count, 16, 24);
    assert_true(ends->end[1].heard[0]);
    ends_delete(ends);
}

int
main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(transport__much_has_come__reads_a_part_in_each_turn),
        cmocka_unit_test(transport__queue_never_empty__stays_bounded),
        cmocka_unit_test(transport__cut_ends__members_talk_again),
        cmocka_unit_test(transport__quiet_link__keeps_its_connection),
        cmocka_unit_test(transport__second_hello__does_not_replace_who_is_heard),
        cmocka_unit_test(transport__silent_callers__make_room),
        cmocka_unit_test(transport__many_failures__turned_away_at_once),
        cmocka_unit_test(transport__flood_of_callers__member_comes_in),
        cmocka_unit_test(transport__without_the_secret__not_heard),
        cmocka_unit_test(transport__secrets__must_be_the_same),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
