/* net_test.c: sockets whose other end does not behave. SPDX-License-Identifier: Apache-2.0 */
#include "base/net.h"
#include "tests/lib/unit.h"

#include <arpa/inet.h>
#include <dlfcn.h>
#include <errno.h>
#include <netdb.h>
#include <stdatomic.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

#define TURNS_MAX 1000

struct meeting {
    struct loop *loop;
    struct stream *stream;
    size_t received_bytes;
    enum status ended; /* what a read said when the connection was over */
};

/* Reads once a call, as a session does that takes one message at a time. */
static void
readable(void *arg, struct stream *stream, unsigned ready)
{
    struct meeting *meeting = arg;
    char byte;
    size_t got = 0;
    UNUSED(ready);
    enum status status = stream_read(stream, &byte, 1, &got, NULL);
    meeting->received_bytes += got;
    if (status != STATUS_OK && status != STATUS_AGAIN) {
        meeting->ended = status;
        stream_watch(stream, 0);
    }
}

static void
accepted(void *arg, struct stream *stream)
{
    struct meeting *meeting = arg;
    meeting->stream = stream;
    stream_attach(stream, meeting->loop, readable, meeting);
    stream_watch(stream, STREAM_READABLE);
}

static int
connected_socket(uint16_t port)
{
    struct sockaddr_in at = {.sin_family = AF_INET, .sin_port = htons(port)};
    int fd = socket(AF_INET, SOCK_STREAM, 0);
    at.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
    assert_int_equal(connect(fd, (struct sockaddr *)&at, sizeof(at)), 0);
    return fd;
}

/* A stream whose connection was reset stays readable until a read has reported that, however
 * many bytes came first.
 * Method: send three bytes and reset (SO_LINGER of 0 s); read one byte each time it is ready.
 */
static void
stream_watch__connection_reset__is_reported_behind_its_bytes(void **state)
{
    UNUSED(state);
    struct meeting meeting = {0};
    struct listener *listener = NULL;
    assert_int_equal(loop_new_system(&meeting.loop, NULL), STATUS_OK);
    assert_int_equal(net_listen(net_system(), meeting.loop, "127.0.0.1", 0, accepted, &meeting,
                                &listener, NULL),
                     STATUS_OK);
    int fd = connected_socket(listener_port(listener));
    while (meeting.stream == NULL) {
        loop_run_once(meeting.loop, true);
    }
    struct linger at_once = {.l_onoff = 1, .l_linger = 0};
    assert_int_equal(send(fd, "abc", 3, 0), 3);
    assert_int_equal(setsockopt(fd, SOL_SOCKET, SO_LINGER, &at_once, sizeof(at_once)), 0);
    close(fd);
    for (int i = 0; i < TURNS_MAX && meeting.ended == STATUS_OK; i++) {
        loop_run_once(meeting.loop, false);
    }
    assert_int_equal(meeting.ended, STATUS_IO);
    assert_int_equal(meeting.received_bytes, 3);
    stream_close(meeting.stream);
    listener_close(listener);
    loop_delete(meeting.loop);
}

static void
count_and_close(void *count, struct stream *stream)
{
    ++*(unsigned *)count;
    stream_close(stream);
}

static void
net_system_refuse_new__queued_connections__are_accepted_at_close(void **state)
{
    UNUSED(state);
    struct loop *loop = NULL;
    struct listener *listener = NULL;
    unsigned count = 0;
    int fds[40];
    assert_int_equal(loop_new_system(&loop, NULL), STATUS_OK);
    assert_int_equal(net_listen(net_system(), loop, "127.0.0.1", 0, count_and_close, &count,
                                &listener, NULL),
                     STATUS_OK);
    struct sockaddr_in at = {.sin_family = AF_INET,
                             .sin_port = htons(listener_port(listener)),
                             .sin_addr.s_addr = htonl(INADDR_LOOPBACK)};
    for (size_t i = 0; i < ARRAY_SIZE(fds); i++) {
        fds[i] = connected_socket(listener_port(listener));
    }
    assert_true(net_system_refuse_new(listener));
    int late = socket(AF_INET, SOCK_STREAM, 0);
    assert_int_equal(connect(late, (struct sockaddr *)&at, sizeof(at)), -1);
    assert_int_equal(errno, ECONNREFUSED);
    listener_close(listener);
    assert_int_equal(count, ARRAY_SIZE(fds));
    for (size_t i = 0; i < ARRAY_SIZE(fds); i++) {
        close(fds[i]);
    }
    close(late);
    loop_delete(loop);
}

#define TEST_NAME "member.invalid"

static enum { NAMES_WORK, NAMES_FAIL, NAMES_HANG } _Atomic name_service;

/* Takes the place of the C library's function, for libuv too. */
int
getaddrinfo(const char *name, const char *service, const struct addrinfo *req,
            struct addrinfo **pai)
{
    int (*real)(const char *, const char *, const struct addrinfo *, struct addrinfo **);
    void *symbol = dlsym(RTLD_NEXT, "getaddrinfo");
    memcpy(&real, &symbol, sizeof(real));
    if (name == NULL || strcmp(name, TEST_NAME) != 0 || (req->ai_flags & AI_NUMERICHOST) != 0) {
        return real(name, service, req, pai);
    }
    while (name_service == NAMES_HANG) {
        usleep(1000);
    }
    return name_service == NAMES_FAIL ? EAI_AGAIN : real("127.0.0.1", service, req, pai);
}

static void
close_at_once(void *arg, struct stream *stream)
{
    UNUSED(arg);
    stream_close(stream);
}

static void
note_outcome(void *outcome, struct stream *stream, const struct diag *diag)
{
    *(enum status *)outcome = diag->status;
    stream_close(stream);
}

static enum status
connect_by_name(struct loop *loop, struct listener *listener)
{
    enum status outcome = STATUS_AGAIN;
    assert_int_equal(net_connect(net_system(), loop, TEST_NAME, listener_port(listener),
                                 note_outcome, &outcome, NULL),
                     STATUS_OK);
    while (outcome == STATUS_AGAIN) {
        loop_run_once(loop, true);
    }
    return outcome;
}

static void
net_connect__name_service_fails_or_hangs__takes_last_good_address(void **state)
{
    UNUSED(state);
    struct loop *loop = NULL;
    struct listener *listener = NULL;
    assert_int_equal(loop_new_system(&loop, NULL), STATUS_OK);
    assert_int_equal(
        net_listen(net_system(), loop, "127.0.0.1", 0, close_at_once, NULL, &listener, NULL),
        STATUS_OK);
    name_service = NAMES_FAIL;
    assert_int_equal(connect_by_name(loop, listener), STATUS_IO);
    name_service = NAMES_WORK;
    assert_int_equal(connect_by_name(loop, listener), STATUS_OK);
    name_service = NAMES_FAIL;
    assert_int_equal(connect_by_name(loop, listener), STATUS_OK);
    name_service = NAMES_HANG;
    assert_int_equal(connect_by_name(loop, listener), STATUS_OK);
    name_service = NAMES_FAIL;
    listener_close(listener);
    loop_delete(loop);
}

int
main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(stream_watch__connection_reset__is_reported_behind_its_bytes),
        cmocka_unit_test(net_system_refuse_new__queued_connections__are_accepted_at_close),
        cmocka_unit_test(net_connect__name_service_fails_or_hangs__takes_last_good_address),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
