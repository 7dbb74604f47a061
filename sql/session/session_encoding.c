/* session_encoding.c: what a session knows of its client's encoding; see sql.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/parse/parse_limits.h"
#include "sql/session/session_state.h"

const struct encoding_map *
sql_encoding_map(struct sql_session *session, const struct encoding *encoding)
{
    return encoding_maps_get(&session->encoding_maps, encoding);
}

const struct encoding_map *
sql_client_map(struct sql_session *session)
{
    const struct encoding *encoding =
        session == NULL ? NULL : session->settings.client_encoding;
    return encoding == NULL ? NULL : sql_encoding_map(session, encoding);
}

static bool
escapes_quote(struct slice token)
{
    if (token.size < 2 || (token.data[0] != 'e' && token.data[0] != 'E') ||
        token.data[1] != '\'') {
        return false;
    }
    for (size_t at = 2; at + 1 < token.size; at++) {
        if (token.data[at] == '\\' && token.data[++at] == '\'') {
            return true;
        }
    }
    return false;
}

enum status
sql_check_quotes(const struct sql_session *session, const char *text, struct diag *diag)
{
    const struct encoding *encoding = session->settings.client_encoding;
    if (encoding == NULL || !encoding_hides_ascii(encoding) || strstr(text, "\\'") == NULL) {
        return STATUS_OK;
    }
    struct slice rest = slice_from_text(text);
    TRY(parse_limits_check(rest, NULL, diag));
    for (struct slice token; (token = parse_next_token(&rest)).size > 0;) {
        if (escapes_quote(token)) {
            diag_fail(diag, STATUS_INVALID, SQLSTATE_NONSTANDARD_USE_OF_ESCAPE_CHARACTER,
                      "unsafe use of \\' in a string literal");
            diag_hint(diag, "Write the quote as ''. In %s, a character may hide a backslash.",
                      encoding->name);
            return STATUS_INVALID;
        }
    }
    return STATUS_OK;
}
