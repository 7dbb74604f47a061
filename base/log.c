/* log.c: see log.h. SPDX-License-Identifier: Apache-2.0 */
#include "base/log.h"

#include <errno.h>
#include <poll.h>
#include <stdarg.h>
#include <stdio.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

#define LINE_BYTES_MAX 2048
#define WRITE_NS_MAX INT64_C(1000000000)

void
logger_init(struct logger *logger, struct clock *clock, const char *node, int fd)
{
    memset(logger, 0, sizeof(*logger));
    mutex_init(&logger->mu, LOCK_RANK_LOGGER);
    logger->clock = clock;
    logger->level = LOG_INFO;
    logger->fd = fd;
    logger->second_fd = -1;
    snprintf(logger->node, sizeof(logger->node), "%s", node);
}

void
logger_deinit(struct logger *logger)
{
    mutex_deinit(&logger->mu);
}

int64_t
logger_look(struct logger *logger)
{
    int64_t age_ns = open_calls_look(&logger->writes, clock_monotonic_ns(logger->clock));
    atomic_store(&logger->is_hung, age_ns > WRITE_NS_MAX);
    return age_ns;
}

bool
logger_append(struct logger *logger, int fd, const void *line, size_t size)
{
    if (atomic_load(&logger->is_hung)) {
        return false;
    }
    unsigned group = open_calls_begin(&logger->writes);
    bool is_written = write(fd, line, size) == (ssize_t)size;
    open_calls_end(&logger->writes, group);
    return is_written;
}

static void
write_line(struct logger *logger, int fd, const char *line, size_t size)
{
    if (fd >= 0 && !logger_append(logger, fd, line, size)) {
        logger->dropped_count++;
    }
}

/* Standard output of a container. A pipe with room takes a whole line at once. */
static void
write_line_if_room(struct logger *logger, int fd, const char *line, size_t size)
{
    if (poll(&(struct pollfd){.fd = fd, .events = POLLOUT}, 1, 0) == 1) {
        write_line(logger, fd, line, size);
    } else {
        logger->dropped_count++;
    }
}

/* A socket is systemd's journal, which takes a syslog priority before each line, and keeps the
 * time itself. A reader that is behind loses the line: the cluster loop logs, too, and must not
 * wait. */
static void
copy_line(struct logger *logger, enum log_level level, const char *line, size_t size)
{
    static const char *const priorities[] = {"<7>", "<6>", "<4>", "<3>"};
    char entry[LINE_BYTES_MAX];
    const char *after_time = strchr(line, ' ') + 1;
    int entry_size = snprintf(entry, sizeof(entry), "%s%.*s", priorities[level],
                              (int)(line + size - after_time), after_time);
    ssize_t sent =
        send(logger->second_fd, entry, (size_t)entry_size, MSG_DONTWAIT | MSG_NOSIGNAL);
    if (sent < 0 && errno == ENOTSOCK) {
        write_line_if_room(logger, logger->second_fd, line, size);
    } else if (sent != entry_size) {
        logger->dropped_count++;
    }
}

void
log_write(struct logger *logger, enum log_level level, const char *area, const char *format,
          ...)
{
    static const char *const names[] = {"DEBUG", "INFO", "WARNING", "ERROR"};
    if (logger == NULL || level < __atomic_load_n(&logger->level, __ATOMIC_RELAXED) ||
        atomic_load(&logger->is_hung)) {
        return;
    }
    char line[LINE_BYTES_MAX];
    size_t used = (size_t)snprintf(line, sizeof(line),
                                   "%s %s %s %s: ", clock_wall_text(logger->clock).text,
                                   names[level], logger->node, area);
    va_list args;
    va_start(args, format);
    int text = vsnprintf(line + used, sizeof(line) - used - 1, format, args);
    va_end(args);
    used = MIN(used + (size_t)MAX(text, 0), sizeof(line) - 2);
    for (size_t i = 0; i < used; i++) { /* a message may quote a client's names and values */
        if ((uint8_t)line[i] < ' ') {
            line[i] = ' ';
        }
    }
    line[used++] = '\n';
    mutex_lock(&logger->mu);
    write_line(logger, logger->fd, line, used);
    if (logger->second_fd >= 0) {
        copy_line(logger, level, line, used);
    }
    mutex_unlock(&logger->mu);
}
