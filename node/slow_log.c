/* slow_log.c: logs/slow-query.log: statements that took log_min_duration_statement or longer,
 * one line each.
 * SPDX-License-Identifier: Apache-2.0 */
#include "node/node_internal.h"
#include "sql/types/utf8.h"

#include <stdio.h>

#define TEXT_BYTES_MAX 4096U /* of a statement */

/* On one line, whatever the statement holds. */
static void
append_text(struct buf *line, const char *text)
{
    size_t size = utf8_valid_prefix(slice_make(text, strnlen(text, TEXT_BYTES_MAX)));
    for (size_t i = 0; i < size; i++) {
        buf_u8(line, (uint8_t)text[i] < ' ' ? ' ' : (uint8_t)text[i]);
    }
    if (text[size] != '\0') {
        buf_append(line, "...", 3);
    }
}

/* sql_host.slow_statement; any lane. A line is one write: lines of two sessions never mix. */
void
slow_log_write(void *host_arg, const struct slow_statement *slow)
{
    struct node *node = host_arg;
    int fd = node->logs.fds[LOG_FILE_SLOW];
    if (fd < 0) {
        return;
    }
    char head[512];
    int size = snprintf(head, sizeof(head),
                        "%s [SLOW QUERY] Query time: %.3f ms, session: %llu, user: %.64s, "
                        "database: %.64s, result: %.96s, Query: ",
                        clock_wall_text(node->env.clock).text, (double)slow->duration_ns / 1e6,
                        (unsigned long long)slow->session_no, slow->user, slow->database,
                        slow->tag[0] == '\0' ? "-" : slow->tag);
    struct buf line = BUF_EMPTY;
    buf_append(&line, head, MIN((size_t)size, sizeof(head) - 1));
    append_text(&line, slow->text);
    buf_u8(&line, '\n');
    /* What a full disk does not take is lost: the statement is not to suffer for it. */
    logger_append(&node->log, fd, line.data, line.size);
    buf_deinit(&line);
}
