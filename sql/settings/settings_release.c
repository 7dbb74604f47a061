/* settings_release.c: see settings_release.h. SPDX-License-Identifier: Apache-2.0 */
#include "sql/settings/settings_release.h"
#include "base/release.h"
#include "sql/catalog/catalog.h"

#include <stdio.h>
#include <strings.h>

enum status
setting_require_release(const struct settings *settings, size_t slot, const char *value,
                        struct diag *diag)
{
    struct sql_context cx = {.store = settings->facts.store, .diag = diag};
    static const size_t newer[] = {SETTING_BACKSLASH_QUOTE,
                                   SETTING_CLIENT_CONNECTION_CHECK_INTERVAL,
                                   SETTING_LC_MESSAGES,
                                   SETTING_LC_MONETARY,
                                   SETTING_LC_NUMERIC,
                                   SETTING_LC_TIME,
                                   SETTING_LOG_MIN_MESSAGES,
                                   SETTING_QUOTE_ALL_IDENTIFIERS,
                                   SETTING_STANDARD_CONFORMING_STRINGS,
                                   SETTING_TCP_KEEPALIVES_COUNT,
                                   SETTING_TCP_KEEPALIVES_IDLE,
                                   SETTING_TCP_KEEPALIVES_INTERVAL,
                                   SETTING_TCP_USER_TIMEOUT,
                                   SETTING_TRANSFORM_NULL_EQUALS};
    char text[SETTING_VALUE_MAX];
    const char *what = NULL;
    if (slot == SETTING_CLIENT_ENCODING &&
        encoding_find(slice_from_text(value))->iconv_name != NULL) {
        what = "a client_encoding other than UTF8 or SQL_ASCII";
    }
    for (size_t i = 0; i < ARRAY_SIZE(newer); i++) {
        if (slot == newer[i] && strcasecmp(value, setting_table[slot].value) != 0) {
            snprintf(text, sizeof(text), "another value of %s", setting_table[slot].name);
            what = text;
        }
    }
    return what == NULL ? STATUS_OK
                        : catalog_require_release(&cx, RELEASE_NUMBER(0, 6, 1), what);
}
