/* notice.c: see notice.h. SPDX-License-Identifier: Apache-2.0 */
#include "sql/session/notice.h"
#include "base/long_texts.h"
#include "sql/session/session.h"

#include <stdarg.h>
#include <string.h>
#include <strings.h>

/* The order of client_min_messages. */
static unsigned
rank_of(const char *level)
{
    static const char *const levels[] = {"debug", "log", "info", "notice", "warning", "error"};
    unsigned rank = 0;
    while (rank < ARRAY_SIZE(levels) &&
           strncasecmp(level, levels[rank], strlen(levels[rank])) != 0) {
        rank++;
    }
    return rank;
}

void
session_send_notice(struct sql_session *session, struct sql_sink *sink, const char *severity,
                    const struct diag *diag)
{
    const char *least = settings_get(session_settings(session), "client_min_messages");
    if (sink != NULL && sink->notice != NULL &&
        (rank_of(severity) >= rank_of(least) || strcmp(severity, "INFO") == 0)) {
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
