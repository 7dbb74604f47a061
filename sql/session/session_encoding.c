/* session_encoding.c: the encoding and the string literals of a session's client; see sql.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/bind/byte_source.h"
#include "sql/parse/escape_strings.h"
#include "sql/parse/parse_limits.h"
#include "sql/session/notice.h"
#include "sql/session/session.h"
#include "sql/session/session_state.h"

const struct encoding_map *
sql_encoding_map(struct sql_session *session, const struct encoding *encoding)
{
    return encoding_maps_get(&session->encoding_maps, encoding, session->cx.encoding);
}

const struct encoding_map *
sql_client_map(struct sql_session *session)
{
    const struct encoding *encoding =
        session == NULL ? NULL : session->settings.client_encoding;
    return encoding == NULL ? NULL : sql_encoding_map(session, encoding);
}

enum status
sql_check_quotes(const struct sql_session *session, const char *text, struct diag *diag)
{
    const struct settings *settings = &session->settings;
    const bool checks_quotes = settings->refuses_escaped_quotes && strstr(text, "\\'") != NULL;
    const bool checks_unicode = settings->style.escapes_strings && strstr(text, "&'") != NULL;
    if (LIKELY(!checks_quotes && !checks_unicode)) {
        return STATUS_OK;
    }
    TRY(parse_limits_check(slice_from_text(text), NULL, diag));
    if (checks_quotes && parse_escapes_quote(slice_from_text(text))) {
        diag_fail(diag, STATUS_INVALID, SQLSTATE_NONSTANDARD_USE_OF_ESCAPE_CHARACTER,
                  "unsafe use of \\' in a string literal");
        diag_hint(
            diag,
            "Use '' to write quotes in strings. \\' is insecure in client-only encodings.");
        return STATUS_INVALID;
    }
    if (checks_unicode && parse_has_unicode_string(slice_from_text(text))) {
        diag_fail(diag, STATUS_INVALID, SQLSTATE_FEATURE_NOT_SUPPORTED,
                  "unsafe use of string constant with Unicode escapes");
        diag_detail(diag, "String constants with Unicode escapes cannot be used when "
                          "standard_conforming_strings is off.");
        return STATUS_INVALID;
    }
    return STATUS_OK;
}

bool
sql_escapes_strings(const struct sql_session *session)
{
    return session != NULL && session->settings.style.escapes_strings;
}

struct warned_client {
    struct sql_session *session;
    struct sql_sink *sink;
};

static void
warn_client(void *arg, const struct diag *warning)
{
    const struct warned_client *client = arg;
    session_send_notice(client->session, client->sink, "WARNING", warning);
}

void
sql_mark_escape_strings(struct sql_session *session, struct slice text, struct sql_sink *warned,
                        struct buf *text_out)
{
    const struct escape_warner warner = {warn_client, &(struct warned_client){session, warned}};
    parse_mark_escape_strings(text, session->settings.warns_of_escapes ? &warner : NULL,
                              text_out);
}

const char *
session_standard_text(const struct sql_session *session, const char *text, struct arena *arena)
{
    text = sql_escapes_strings(session) ? parse_marked_text(text, arena) : text;
    return byte_source_spelled(session->cx.encoding, text, arena);
}
