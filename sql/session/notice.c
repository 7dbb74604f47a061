/* notice.c: see notice.h. SPDX-License-Identifier: Apache-2.0 */
#include "sql/session/notice.h"
#include "base/env.h"
#include "base/log.h"
#include "base/long_texts.h"
#include "base/unicode.h"
#include "sql/session/session.h"
#include "sql/session/session_state.h"
#include "sql/types/utf8.h"

#include <stdarg.h>
#include <string.h>
#include <strings.h>

/* The orders of client_min_messages and log_min_messages. RAISE DEBUG has the level debug1. */
static const char *const client_levels[] = {"debug",   "log",   "info", "notice",
                                            "warning", "error", NULL};
static const char *const log_levels[] = {"debug", "info", "notice", "warning",
                                         "error", "log",  NULL};

static unsigned
rank_of(const char *const *levels, const char *level)
{
    unsigned rank = 0;
    while (levels[rank] != NULL &&
           strncasecmp(level, levels[rank], strlen(levels[rank])) != 0) {
        rank++;
    }
    return rank;
}

/* Keeps the first character of the text that the client's encoding lacks. */
static void
find_unsent(const struct encoding_map *map, const char *text, struct unsent_notice *unsent)
{
    struct buf converted = BUF_EMPTY;
    struct diag ignored = {0};
    for (struct slice rest = slice_from_text(text); rest.size > 0 && unsent->size == 0;) {
        const struct slice one = slice_make(rest.data, encoding_stored_size(map, rest));
        buf_clear(&converted);
        if (one.size > 1 && utf8_valid_prefix(one) == one.size &&
            encoding_from_utf8(map, one, &converted, &ignored) != STATUS_OK) {
            memcpy(unsent->character, one.data, one.size);
            unsent->size = (uint8_t)one.size;
        }
        rest = slice_make(rest.data + one.size, rest.size - one.size);
    }
    buf_deinit(&converted);
}

static bool
can_send(struct sql_session *session, const struct diag *diag)
{
    const struct encoding_map *map = sql_client_map(session);
    if (map == NULL || session->unsent == NULL) {
        return true;
    }
    const struct diag_texts texts = diag_texts(diag);
    find_unsent(map, texts.message, session->unsent);
    find_unsent(map, texts.detail, session->unsent);
    find_unsent(map, texts.hint, session->unsent);
    return session->unsent->size == 0;
}

enum status
session_check_notices(struct sql_session *session, struct diag *diag)
{
    struct unsent_notice *unsent = session->unsent;
    if (LIKELY(unsent == NULL || unsent->size == 0)) {
        return STATUS_OK;
    }
    const struct slice character = slice_make(unsent->character, unsent->size);
    unsent->size = 0;
    const struct encoding_map *map = sql_client_map(session);
    struct buf converted = BUF_EMPTY;
    const enum status status =
        map == NULL ? STATUS_OK : encoding_from_utf8(map, character, &converted, diag);
    buf_deinit(&converted);
    return status;
}

void
session_log_notice(struct sql_session *session, const char *severity, const struct diag *diag)
{
    const bool is_warning = strcmp(severity, "WARNING") == 0;
    const char *least = settings_get(session_settings(session), "log_min_messages");
    if (rank_of(log_levels, severity) >= rank_of(log_levels, least)) {
        const struct diag_texts texts = diag_texts(diag);
        log_write(session->engine->options.env->log, is_warning ? LOG_WARNING : LOG_INFO, "sql",
                  "raised by %s in %s: %s%s%s%s%s", session->user, session->database,
                  texts.message, *texts.detail != '\0' ? "; detail: " : "", texts.detail,
                  *texts.hint != '\0' ? "; hint: " : "", texts.hint);
    }
}

void
session_send_notice(struct sql_session *session, struct sql_sink *sink, const char *severity,
                    const struct diag *diag)
{
    const char *least = settings_get(session_settings(session), "client_min_messages");
    if (sink != NULL && sink->notice != NULL &&
        (rank_of(client_levels, severity) >= rank_of(client_levels, least) ||
         strcmp(severity, "INFO") == 0) &&
        can_send(session, diag)) {
        sink->notice(sink, severity, diag);
    }
}

static PRINTF_LIKE(4, 0) void give_notice(struct sql_session *session, struct sql_sink *sink,
                                          const struct notice *notice, const char *format,
                                          va_list args)
{
    struct diag diag;
    diag_clear(&diag);
    diag_vfail(&diag, STATUS_INVALID, notice->sqlstate, format, args);
    if (notice->detail != NULL) {
        diag_detail(&diag, "%s", notice->detail);
    }
    session_send_notice(session, sink, notice->severity, &diag);
}

void
session_notice(struct sql_session *session, struct sql_sink *sink, const char *severity,
               const char *sqlstate, const char *format, ...)
{
    const struct notice notice = {.severity = severity, .sqlstate = sqlstate};
    va_list args;
    va_start(args, format);
    give_notice(session, sink, &notice, format, args);
    va_end(args);
}

void
session_notice_detail(struct sql_session *session, struct sql_sink *sink,
                      const struct notice *notice, const char *format, ...)
{
    va_list args;
    va_start(args, format);
    give_notice(session, sink, notice, format, args);
    va_end(args);
}
