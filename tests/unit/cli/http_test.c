/* http_test.c: cli/http.h. SPDX-License-Identifier: Apache-2.0 */
#include "base/macros.h"
#include "cli/http.h"
#include "tests/lib/unit.h"

#include <arpa/inet.h>
#include <netinet/in.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/wait.h>
#include <unistd.h>

static int
listen_somewhere(int *port_out)
{
    struct sockaddr_in at = {.sin_family = AF_INET, .sin_addr.s_addr = htonl(INADDR_LOOPBACK)};
    socklen_t size = sizeof(at);
    int fd = socket(AF_INET, SOCK_STREAM, 0);
    assert_true(fd >= 0);
    assert_int_equal(bind(fd, (struct sockaddr *)&at, sizeof(at)), 0);
    assert_int_equal(listen(fd, 4), 0);
    assert_int_equal(getsockname(fd, (struct sockaddr *)&at, &size), 0);
    *port_out = ntohs(at.sin_port);
    return fd;
}

/* A server that hangs takes the connection, for the kernel does, and never answers.
 * Method: a listener whose connections nobody accepts. */
static void
http_post__server_hangs__gives_up(void **state)
{
    UNUSED(state);
    int port = 0, fd = listen_somewhere(&port);
    char *body = NULL, target[64];
    struct http_request request = {.port = port, .patience_s = 1, .path = "/", .json = "{}"};
    snprintf(target, sizeof(target), "hostaddr=127.0.0.1 port=%d user=postgres", request.port);
    PGconn *session = PQconnectStart(target); /* it only has to name the address */
    alarm(20);                                /* ends a test that waits for ever */
    assert_int_equal(http_post(session, &request, &body), 0);
    alarm(0);
    assert_null(body);
    close(fd);
    assert_int_equal(http_post(session, &request, &body), 0); /* refused */
    assert_null(body);
    PQfinish(session);
}

/* Goal: Ctrl-Z and fg do not end a call. Method: a child calls, and is stopped and continued
 * several times before it gets its answer. */
static void
http_post_to__stopped_and_continued__gets_the_answer(void **state)
{
    UNUSED(state);
    static const char answer[] = "HTTP/1.1 200 OK\r\nContent-Length: 2\r\n\r\n{}";
    struct http_server server = {.host = "127.0.0.1"};
    int fd = listen_somewhere(&server.port), status = 0;
    pid_t child = fork();
    if (child == 0) {
        int code = 0;
        json_decref(http_post_to(&server, "/", json_null(), &code));
        _exit(code == 200 ? 0 : 1);
    }
    int caller = accept(fd, NULL, NULL);
    for (int i = 0; i < 5; i++) {
        usleep(10000); /* so that it waits again */
        assert_int_equal(kill(child, SIGSTOP), 0);
        assert_int_equal(waitpid(child, &status, WUNTRACED), child);
        assert_true(WIFSTOPPED(status));
        assert_int_equal(kill(child, SIGCONT), 0);
    }
    assert_int_equal(send(caller, answer, strlen(answer), MSG_NOSIGNAL), strlen(answer));
    assert_int_equal(shutdown(caller, SHUT_WR), 0);
    assert_int_equal(waitpid(child, &status, 0), child);
    assert_int_equal(status, 0);
    close(caller);
    close(fd);
}

int
main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(http_post__server_hangs__gives_up),
        cmocka_unit_test(http_post_to__stopped_and_continued__gets_the_answer),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
