/* tls_carrier.c: see tls_carrier.h. SPDX-License-Identifier: Apache-2.0 */
#include "node/client/tls_carrier.h"
#include "base/codec.h"

#include <errno.h>
#include <malloc.h>
#include <poll.h>
#include <stdlib.h>
#include <sys/prctl.h>
#include <sys/socket.h>
#include <sys/wait.h>
#include <unistd.h>

#define PROCESS_NAME "rusty-db-tls"
#define READ_BYTES ((size_t)64 << 10)
#define LOOK_NS (INT64_C(1000) * 1000 * 1000)
#define ORPHAN_LOOKS 3 /* for a client to read the last words of a server that has closed */

enum side { OUTER, INNER, SIDES };

/* Each array has an item for what comes from that side. */
struct pipe {
    struct list link;
    struct stream *streams[SIDES];
    struct buf waiting[SIDES];
    bool has_ended[SIDES];
    bool marks_refusal;
    unsigned orphan_looks;
};

void
tls_carrier_init(struct tls_carrier *carrier)
{
    list_init(&carrier->pipes);
}

int
tls_carrier_add(struct tls_carrier *carrier, struct stream *secure, struct slice unsent,
                bool marks_refusal)
{
    const struct sockaddr_storage nobody = {.ss_family = AF_INET};
    struct stream *inner = NULL;
    int fd = -1;
    if (net_system_pair(&nobody, &inner, &fd, NULL) != STATUS_OK) {
        stream_close(secure);
        return -1;
    }
    struct pipe *pipe = calloc(1, sizeof(*pipe));
    ASSERT(pipe != NULL);
    stream_attach(secure, NULL, NULL, NULL);
    pipe->streams[OUTER] = secure;
    pipe->streams[INNER] = inner;
    pipe->marks_refusal = marks_refusal;
    buf_append(&pipe->waiting[INNER], unsent.data, unsent.size);
    list_push_back(&carrier->pipes, &pipe->link);
    return fd;
}

/* ---- the process ---- */

static void
pipe_delete(struct pipe *pipe)
{
    for (unsigned side = 0; side < SIDES; side++) {
        stream_close(pipe->streams[side]);
        buf_deinit(&pipe->waiting[side]);
    }
    list_remove(&pipe->link);
    free(pipe);
}

/* What a broken stream cannot take is dropped. Its own direction reports the end. */
static void
write_waiting(struct buf *waiting, struct stream *to)
{
    for (enum status status = STATUS_OK; waiting->size > 0 && status != STATUS_AGAIN;) {
        size_t wrote = 0;
        status = stream_write(to, waiting->data, waiting->size, &wrote, NULL);
        buf_consume(waiting,
                    status == STATUS_OK || status == STATUS_AGAIN ? wrote : waiting->size);
    }
}

/* Nothing is read while earlier bytes wait, so a slow reader holds the writer up. */
static void
pass_on(struct pipe *pipe, enum side from, bool is_readable)
{
    struct stream *source = pipe->streams[from], *to = pipe->streams[SIDES - 1 - from];
    struct buf *waiting = &pipe->waiting[from];
    if (is_readable && waiting->size == 0 && !pipe->has_ended[from]) {
        uint8_t bytes[READ_BYTES];
        size_t got = 0;
        enum status status = stream_read(source, bytes, sizeof(bytes), &got, NULL);
        buf_append(waiting, bytes, got);
        pipe->has_ended[from] = status != STATUS_OK && status != STATUS_AGAIN;
        if (pipe->has_ended[from] && pipe->marks_refusal && tls_refusal(source) != NULL) {
            STATUS_IGNORED(stream_write(to, "", 1, &got, NULL)); /* or unread bytes tell it */
        }
        if (pipe->has_ended[from]) {
            stream_finish(to);
        }
    }
    write_waiting(waiting, to);
}

static void
watch(struct pipe *pipe)
{
    for (unsigned side = 0; side < SIDES; side++) {
        bool reads = !pipe->has_ended[side] && pipe->waiting[side].size == 0;
        bool writes = pipe->waiting[SIDES - 1 - side].size > 0;
        stream_watch(pipe->streams[side],
                     (reads ? STREAM_READABLE : 0) | (writes ? STREAM_WRITABLE : 0));
    }
}

/* stream_ready_fn */
static void
pipe_ready(void *arg, struct stream *stream, unsigned ready)
{
    struct pipe *pipe = arg;
    bool is_readable = (ready & STREAM_READABLE) != 0;
    pass_on(pipe, OUTER, is_readable && stream == pipe->streams[OUTER]);
    pass_on(pipe, INNER, is_readable && stream == pipe->streams[INNER]);
    if (pipe->has_ended[OUTER] && pipe->has_ended[INNER]) {
        pipe_delete(pipe);
    } else {
        watch(pipe);
    }
}

struct round {
    struct tls_carrier *carrier;
    struct tls *tls;
    struct loop_timer *timer;
};

/* A client that neither reads nor closes must not keep this process. */
static void
look(void *arg)
{
    struct round *round = arg;
    STATUS_IGNORED(tls_reload_lists(round->tls, &(struct diag){0})); /* the server reports it */
    LIST_EACH(link, &round->carrier->pipes)
    {
        struct pipe *pipe = LIST_ITEM(link, struct pipe, link);
        struct pollfd inner = {.fd = net_system_descriptor(pipe->streams[INNER])};
        if (poll(&inner, 1, 0) == 1 && ++pipe->orphan_looks >= ORPHAN_LOOKS) {
            pipe_delete(pipe);
        }
    }
    loop_timer_start(round->timer, LOOK_NS);
}

/* The signals that stop the server stay blocked: its clients are to hear its last words. */
static _Noreturn void
carry(struct tls_carrier *carrier, struct tls *tls, struct slice foreign_fds)
{
    struct loop *loop = NULL;
    for (size_t at = 0; at < foreign_fds.size; at += sizeof(int)) {
        close((int)get_u32(foreign_fds.data + at));
    }
    (void)prctl(PR_SET_NAME, PROCESS_NAME);
    UNUSED(malloc_trim(0));
    if (loop_new_system(&loop, NULL) != STATUS_OK) {
        _exit(EXIT_FAILURE);
    }
    struct round round = {carrier, tls, NULL};
    round.timer = loop_timer_new(loop, look, &round);
    loop_timer_start(round.timer, LOOK_NS);
    LIST_EACH(link, &carrier->pipes)
    {
        struct pipe *pipe = LIST_ITEM(link, struct pipe, link);
        stream_attach(pipe->streams[OUTER], loop, pipe_ready, pipe);
        stream_attach(pipe->streams[INNER], loop, pipe_ready, pipe);
        watch(pipe);
    }
    while (!list_empty(&carrier->pipes)) {
        loop_run_once(loop, true);
    }
    _exit(EXIT_SUCCESS);
}

/* It forks twice, so that the next server has no child to wait for. */
bool
tls_carrier_start(struct tls_carrier *carrier, struct tls *tls, struct slice foreign_fds)
{
    if (list_empty(&carrier->pipes)) {
        return true;
    }
    pid_t child = fork();
    if (child == 0) {
        pid_t grandchild = fork();
        if (grandchild == 0) {
            carry(carrier, tls, foreign_fds);
        }
        _exit(grandchild < 0 ? errno : 0);
    }
    int outcome = 0;
    if (child < 0 || waitpid(child, &outcome, 0) < 0) {
        return false;
    }
    errno = WEXITSTATUS(outcome);
    return outcome == 0;
}
