/* locales.h: the names of locales, for databases and collations.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "sql/define/define.h"

/* Are its language and territory those of a locale? */
bool locale_is_known(const char *name);
/* Is it C.UTF-8, in any spelling? */
bool locale_is_c_utf8(const char *name);
/* Has it the cases and character classes of C.UTF-8? */
bool locale_has_usual_letters(const char *name);
/* 22023 unless the locale, which is C or one of UTF-8, suits the encoding. `category` is
 * "LC_COLLATE" or "LC_CTYPE". */
MUST_CHECK enum status locale_check_encoding(struct sql_context *cx,
                                             enum database_encoding encoding,
                                             const char *category, const char *locale);
