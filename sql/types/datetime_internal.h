/* datetime_internal.h: reading the texts of dates, times and intervals.
 *
 * A text is cut into tokens (datetime_token.c), which are then given their meaning
 * (datetime_parts.c, interval_text.c). The rules are those of the appendix "Date/Time Input
 * Interpretation" of PostgreSQL's manual.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "sql/types/datetime.h"
#include "sql/types/text_style.h"
#include "sql/types/zone.h"

#define DATETIME_TOKENS_MAX 25
#define DATETIME_TEXT_MAX 256
#define DIGITS "0123456789"

/* How a text can be wrong. */
enum datetime_fault {
    DATETIME_OK,
    DATETIME_SYNTAX,
    DATETIME_FIELD,
    DATETIME_MONTH_DAY,
    DATETIME_ZONE_RANGE,
    DATETIME_ZONE_UNKNOWN,
    DATETIME_NO_SESSION, /* "now" or the name of a zone, in a style that knows neither */
};

enum datetime_token_kind {
    DATETIME_NUMBER, /* 19990108, 1.5 */
    DATETIME_CLOCK,  /* 04:05:06.7 */
    DATETIME_JOINED, /* 1999-01-08, jan/8/99, europe/oslo, 040506-08 */
    DATETIME_SIGNED, /* -08:00, +1.5 */
    DATETIME_WORD,   /* pm, -infinity */
};

/* Texts are in lower case and lie in `room`. */
struct datetime_tokens {
    unsigned count;
    struct datetime_token {
        enum datetime_token_kind kind;
        char *text;
    } items[DATETIME_TOKENS_MAX];
    char room[DATETIME_TEXT_MAX + DATETIME_TOKENS_MAX];
};
bool datetime__tokens(struct slice text, struct datetime_tokens *out);

/* The parts of a date and time, as bits: a text may give each once. */
enum {
    PART_YEAR = 1,
    PART_MONTH = 2,
    PART_DAY = 4,
    PART_HOUR = 8,
    PART_MINUTE = 16,
    PART_SECOND = 32,
    PART_ZONE = 64,
    PART_DAYLIGHT = 128,
    PART_HALF = 256,
    PART_ERA = 512,
    PART_WEEKDAY = 1024,
    PART_SPECIAL = 2048,
    PARTS_DATE = PART_YEAR | PART_MONTH | PART_DAY,
    PARTS_TIME = PART_HOUR | PART_MINUTE | PART_SECOND,
    PARTS_MOMENT = PARTS_DATE | PARTS_TIME | PART_ZONE,
};

/* A word that gives `parts`. Without parts it labels the next number, which gives those in
 * `value`. */
struct datetime_word {
    const char *text;
    unsigned parts;
    int value;
};
const struct datetime_word *datetime__word(const char *text); /* NULL: none */

/* ".25" up to the end of the text, or nothing at all. */
bool datetime__fraction(const char *text, double *out);
/* hh:mm[:ss[.f]] or mm:ss.f; with `of_minutes` also mm:ss. Hours have no bound. */
enum datetime_fault datetime__clock(const char *text, int sign, bool of_minutes,
                                    int64_t *time_out);
/* +hh[:mm[:ss]] or +hhmm, as seconds east. */
enum datetime_fault datetime__offset(const char *text, int *seconds_out);

struct datetime_parts {
    unsigned given;
    int special;          /* with PART_SPECIAL: 1 infinity, -1 -infinity, 0 epoch */
    int year, month, day; /* the year is astronomical */
    int64_t time_us;
    struct wall_clock clock;       /* the text's, else the style's */
    char zone_name[ZONE_NAME_MAX]; /* "": the text names none */
};
/* `only_time`: digits alone are a time of day, and no date is needed. */
enum datetime_fault datetime__parts(struct slice text, const struct text_style *style,
                                    bool only_time, struct datetime_parts *out);
