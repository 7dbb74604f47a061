/* handover.c: see handover.h. SPDX-License-Identifier: Apache-2.0 */
#include "node/client/handover.h"
#include "base/hash.h"
#include "node/client/client.h"
#include "node/client/frontend_internal.h"
#include "sql/sql_move.h"

#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <unistd.h>

#define FILE_NAME "rustydb-handover"
#define FILE_LINK "/memfd:" FILE_NAME " (deleted)"
#define READ_BYTES ((size_t)64 << 10)
#define RESUME_PATIENCE_NS (INT64_C(10) * 1000 * 1000 * 1000)
#define RESUME_POLL_US 1000

/* ---- the old binary ---- */

int
handover_add_stream(struct handover *handover, struct stream *stream, struct buf *unsent,
                    bool is_link)
{
    int fd = -1;
    if (tls_encrypts(stream)) {
        /* OpenSSL may have a half-written record of these bytes. */
        fd = tls_carrier_add(&handover->carrier, stream, buf_slice(unsent), is_link);
        buf_clear(unsent);
    } else {
        fd = fcntl(net_system_descriptor(stream), F_DUPFD_CLOEXEC, 0);
        stream_close(stream);
    }
    if (fd >= 0) {
        buf_u32(&handover->fds, (uint32_t)fd);
    }
    return fd;
}

void
handover_add_locks(struct frontend *frontend)
{
    struct handover *handover = &frontend->handover;
    handover->locks_term = role_term(frontend->services->role);
    sql_locks_freeze_for_good(frontend->services->engine, handover->locks_term,
                              &handover->locks);
}

void
handover_add(struct client *client)
{
    struct frontend *frontend = client->frontend;
    struct handover *handover = &frontend->handover;
    struct buf section = BUF_EMPTY;
    if (handover->described.connections++ == 0) {
        tls_carrier_init(&handover->carrier);
        handover->newest_number = clients_newest_number(&frontend->clients);
        handover->seen_index = MAX(log_waits_seen_index(frontend->services->log_waits),
                                   store_applied_index(frontend->services->store));
    }
    handover->described.rerun += client->in_rewound > 0;
    handover->described.cancelled += client->was_interrupted && client->in_rewound == 0;
    client_describe(client, &section);
    buf_bytes(&handover->bytes, buf_slice(&section));
    buf_deinit(&section);
}

static bool
write_at(int fd, struct slice bytes, size_t offset)
{
    for (size_t at = 0; at < bytes.size;) {
        ssize_t wrote = pwrite(fd, bytes.data + at, bytes.size - at, (off_t)(offset + at));
        if (wrote < 0) {
            return false;
        }
        at += (size_t)wrote;
    }
    return true;
}

static bool
write_all(struct handover *handover)
{
    struct buf head = BUF_EMPTY, start = BUF_EMPTY;
    buf_u32(&head, handover->newest_number);
    buf_u64(&head, handover->seen_index);
    buf_u32(&head, handover->described.connections);
    buf_u32(&head, handover->described.rerun);
    buf_u32(&head, handover->described.cancelled);
    buf_u64(&head, handover->locks_term);
    buf_bytes(&head, buf_slice(&handover->locks));
    buf_bytes(&start, buf_slice(&head));
    int fd = memfd_create(FILE_NAME, 0);
    bool is_written = fd >= 0 && write_at(fd, buf_slice(&start), 0) &&
                      write_at(fd, buf_slice(&handover->bytes), start.size);
    if (!is_written && fd >= 0) {
        close(fd);
    }
    buf_deinit(&start);
    buf_deinit(&head);
    return is_written;
}

bool
handover_bequeath(struct frontend *frontend)
{
    struct handover *handover = &frontend->handover;
    int error = 0;
    if (handover->described.connections > 0 &&
        !tls_carrier_start(&handover->carrier, frontend->services->env.tls,
                           buf_slice(&handover->fds))) {
        error = errno; /* the others go on */
    }
    if ((handover->described.connections > 0 || handover->locks.size > 0) &&
        !write_all(handover)) {
        error = errno;
        buf_clear(&handover->fds);
    }
    for (size_t at = 0; at < handover->fds.size; at += sizeof(int)) {
        (void)fcntl((int)get_u32(handover->fds.data + at), F_SETFD, 0);
    }
    buf_deinit(&handover->locks);
    buf_deinit(&handover->bytes);
    buf_deinit(&handover->fds);
    errno = error;
    return error == 0;
}

/* ---- the new binary ---- */

/* -1: this process has inherited no such file. */
static int
find_file(void)
{
    DIR *dir = opendir("/proc/self/fd");
    int fd = -1;
    for (struct dirent *entry; dir != NULL && fd < 0 && (entry = readdir(dir)) != NULL;) {
        char target[sizeof(FILE_LINK) + 1] = "";
        if (readlinkat(dirfd(dir), entry->d_name, target, sizeof(target) - 1) > 0 &&
            strcmp(target, FILE_LINK) == 0) {
            fd = (int)strtol(entry->d_name, NULL, 10);
        }
    }
    if (dir != NULL) {
        closedir(dir);
    }
    return fd;
}

void
handover_inherit(struct frontend *frontend)
{
    struct handover *handover = &frontend->handover;
    struct buf *bytes = &handover->bytes;
    int fd = frontend->services->is_simulated ? -1 : find_file();
    if (fd < 0) {
        return;
    }
    for (ssize_t got; (got = read(fd, buf_reserve(bytes, READ_BYTES), READ_BYTES)) > 0;) {
        bytes->size += (size_t)got;
    }
    close(fd);
    struct reader all = reader_make(buf_slice(bytes));
    struct reader head = reader_make(read_bytes(&all));
    clients_continue_numbers(&frontend->clients, read_u32(&head));
    handover->seen_index = read_u64(&head);
    handover->inherited.connections = read_u32(&head);
    handover->inherited.rerun = read_u32(&head);
    handover->inherited.cancelled = read_u32(&head);
    handover->locks_term = read_u64(&head);
    const struct slice locks = read_bytes(&head);
    buf_append(&handover->locks, locks.data, locks.size);
    buf_consume(bytes, bytes->size - reader_left(&all));
}

struct handover_counts
handover_inherited(const struct frontend *frontend)
{
    return frontend->handover.inherited;
}

/* The former binary has granted nothing since it wrote them, which confirms the offer. */
static void
adopt_locks(struct handover *handover, struct sql_engine *engine)
{
    const struct lock_offer offer = {.number = hash_word(handover->locks_term) | 1,
                                     .term = handover->locks_term,
                                     .size = handover->locks.size,
                                     .bytes = buf_slice(&handover->locks)};
    if (offer.size > 0 && sql_locks_take_offer(engine, &offer)) {
        sql_locks_confirm(engine, offer.number);
    }
    buf_deinit(&handover->locks);
}

void
handover_adopt(struct frontend *frontend)
{
    struct handover *handover = &frontend->handover;
    adopt_locks(handover, frontend->services->engine);
    if (handover->bytes.size == 0) {
        return;
    }
    struct reader all = reader_make(buf_slice(&handover->bytes));
    atomic_store(&frontend->hold.stage, HANDOVER_FROZEN);
    unsigned count = 0;
    for (; reader_left(&all) > 0 && !all.failed; count++) {
        client_adopt(frontend, read_bytes(&all));
    }
    buf_deinit(&handover->bytes);
    log_info(&frontend->services->log, "node", "takes over %u client connections", count);
}

static bool
is_resuming(const struct client *client)
{
    return atomic_load(&client->unit_state) == UNIT_RESUMING;
}

void
handover_await_sessions(struct frontend *frontend)
{
    struct clock *clock = frontend->services->env.clock;
    int64_t end_ns = clock_monotonic_ns(clock) + RESUME_PATIENCE_NS;
    while (clients_count_if(&frontend->clients, is_resuming) > 0 &&
           clock_monotonic_ns(clock) < end_ns) {
        thread_sleep_us(RESUME_POLL_US);
    }
    log_waits_note_seen(frontend->services->log_waits, frontend->handover.seen_index);
}

void
handover_thaw(struct frontend *frontend)
{
    if (atomic_exchange(&frontend->hold.stage, HANDOVER_NONE) != HANDOVER_NONE) {
        hold_wake_clients(frontend);
    }
}
