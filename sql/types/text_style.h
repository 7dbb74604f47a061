/* text_style.h: how a session wants dates, intervals and bytea written and read.
 *
 * Promises: a zeroed one is the style of stored texts: ISO, MDY, UTC, postgres, hex.
 * Thread:   pure functions.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "sql/types/database_encoding.h"

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

struct zone; /* sql/types/zone.h */
struct zones;

enum date_style { DATE_STYLE_ISO, DATE_STYLE_SQL, DATE_STYLE_POSTGRES, DATE_STYLE_GERMAN };
enum date_order { DATE_ORDER_MDY, DATE_ORDER_DMY, DATE_ORDER_YMD };
enum interval_style {
    INTERVAL_STYLE_POSTGRES,
    INTERVAL_STYLE_VERBOSE,
    INTERVAL_STYLE_SQL,
    INTERVAL_STYLE_ISO,
};

struct text_style {
    bool differs; /* from the style of stored texts */
    enum date_style date_style;
    enum date_order date_order;
    enum interval_style interval_style;
    enum database_encoding encoding;
    bool bytea_escape;
    bool escapes_strings;    /* standard_conforming_strings is off */
    bool quotes_all_names;   /* quote_all_identifiers */
    bool null_equals_tests;  /* transform_null_equals */
    bool has_strict_times;   /* it is not for the database `postgres`: see datetime_parts.c */
    int float_digits_cut;    /* 1 - extra_float_digits; 0 or less: the shortest exact text */
    bool *now_was_read;      /* set when a text reads `now_us`; NULL: such texts are 0A000 */
    bool *was_read;          /* set when a date, a time or an interval is read; or NULL */
    bool *lacks_label;       /* set when a value of an enum has no label to show; or NULL */
    int64_t now_us;          /* what 'now' and 'today' mean */
    const struct zone *zone; /* NULL: UTC; borrowed from `zones` */
    struct zones *zones;     /* for zones that a text names; NULL: they are 0A000 */
};

static inline void
text_style_note_read(const struct text_style *style)
{
    if (style != NULL && style->was_read != NULL) {
        *style->was_read = true;
    }
}

/* Must a byte be written twice in a literal of a definition that is shown to the client? */
static inline bool
text_style_doubles(const struct text_style *style, int byte)
{
    return byte == '\'' || (byte == '\\' && style != NULL && style->escapes_strings);
}

#define DATE_STYLE_TEXT_MAX 16u

/* SET DateStyle: changes what the text names of `style` and keeps the rest. False: the text is
 * wrong, and *why_out says how, with `word_out` (may be empty). */
struct date_style_fault {
    const char *why;
    char word[64];
};
bool date_style_read(const char *text, struct text_style *style,
                     struct date_style_fault *fault_out);
/* "ISO, MDY" */
void date_style_show(const struct text_style *style, char out[DATE_STYLE_TEXT_MAX]);
/* "postgres", "iso_8601" ...; false: it is none. */
bool interval_style_read(const char *text, enum interval_style *style_out);
