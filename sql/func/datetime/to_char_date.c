/* to_char_date.c: to_char() of timestamps, dates and intervals. A format is a run of words
 * (HH24, Month, ...) with FM before and TH after; other characters stand for themselves.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/func/datetime/datetime_func.h"
#include "sql/func/func.h"
#include "sql/func/func_session.h"
#include "sql/func/implement.h"
#include "sql/types/datetime.h"
#include "sql/types/zone.h"

#include <stdlib.h>

enum word {
    WORD_NONE,
    WORD_HH12,
    WORD_HH24,
    WORD_MI,
    WORD_SS,
    WORD_SSSS,
    WORD_MS,
    WORD_US,
    WORD_FF,
    WORD_AM,
    WORD_AM_DOTS,
    WORD_BC,
    WORD_BC_DOTS,
    WORD_Y_COMMA,
    WORD_YYYY,
    WORD_YYY,
    WORD_YY,
    WORD_Y,
    WORD_IYYY,
    WORD_IYY,
    WORD_IY,
    WORD_I,
    WORD_MONTH,
    WORD_MON,
    WORD_MM,
    WORD_RM,
    WORD_DAY,
    WORD_DY,
    WORD_DDD,
    WORD_IDDD,
    WORD_DD,
    WORD_D,
    WORD_ID,
    WORD_WW,
    WORD_IW,
    WORD_W,
    WORD_Q,
    WORD_CC,
    WORD_J,
    WORD_TZ,
    WORD_TZH,
    WORD_TZM,
    WORD_OF,
    WORD_FX, /* shows nothing */
};
enum letters { LETTERS_UPPER, LETTERS_TITLE, LETTERS_LOWER };

/* Longer words before their beginnings. Those whose letters say how the result is written are
 * listed in each form; the others match in capitals or in small letters, but not in both. */
static const struct {
    char text[6];
    enum word word;
    enum letters letters;
    bool exact;
} words[] = {
    {"SSSSS", WORD_SSSS, 0, false},
    {"SSSS", WORD_SSSS, 0, false},
    {"Y,YYY", WORD_Y_COMMA, 0, false},
    {"IYYY", WORD_IYYY, 0, false},
    {"YYYY", WORD_YYYY, 0, false},
    {"IDDD", WORD_IDDD, 0, false},
    {"HH24", WORD_HH24, 0, false},
    {"HH12", WORD_HH12, 0, false},
    {"MONTH", WORD_MONTH, LETTERS_UPPER, true},
    {"Month", WORD_MONTH, LETTERS_TITLE, true},
    {"month", WORD_MONTH, LETTERS_LOWER, true},
    {"A.M.", WORD_AM_DOTS, LETTERS_UPPER, true},
    {"P.M.", WORD_AM_DOTS, LETTERS_UPPER, true},
    {"a.m.", WORD_AM_DOTS, LETTERS_LOWER, true},
    {"p.m.", WORD_AM_DOTS, LETTERS_LOWER, true},
    {"B.C.", WORD_BC_DOTS, LETTERS_UPPER, true},
    {"A.D.", WORD_BC_DOTS, LETTERS_UPPER, true},
    {"b.c.", WORD_BC_DOTS, LETTERS_LOWER, true},
    {"a.d.", WORD_BC_DOTS, LETTERS_LOWER, true},
    {"YYY", WORD_YYY, 0, false},
    {"IYY", WORD_IYY, 0, false},
    {"DDD", WORD_DDD, 0, false},
    {"DAY", WORD_DAY, LETTERS_UPPER, true},
    {"Day", WORD_DAY, LETTERS_TITLE, true},
    {"day", WORD_DAY, LETTERS_LOWER, true},
    {"MON", WORD_MON, LETTERS_UPPER, true},
    {"Mon", WORD_MON, LETTERS_TITLE, true},
    {"mon", WORD_MON, LETTERS_LOWER, true},
    {"TZH", WORD_TZH, 0, false},
    {"TZM", WORD_TZM, 0, false},
    {"TZ", WORD_TZ, LETTERS_UPPER, true},
    {"tz", WORD_TZ, LETTERS_LOWER, true},
    {"AM", WORD_AM, LETTERS_UPPER, true},
    {"PM", WORD_AM, LETTERS_UPPER, true},
    {"am", WORD_AM, LETTERS_LOWER, true},
    {"pm", WORD_AM, LETTERS_LOWER, true},
    {"BC", WORD_BC, LETTERS_UPPER, true},
    {"AD", WORD_BC, LETTERS_UPPER, true},
    {"bc", WORD_BC, LETTERS_LOWER, true},
    {"ad", WORD_BC, LETTERS_LOWER, true},
    {"DY", WORD_DY, LETTERS_UPPER, true},
    {"Dy", WORD_DY, LETTERS_TITLE, true},
    {"dy", WORD_DY, LETTERS_LOWER, true},
    {"RM", WORD_RM, LETTERS_UPPER, true},
    {"rm", WORD_RM, LETTERS_LOWER, true},
    {"HH", WORD_HH12, 0, false},
    {"MI", WORD_MI, 0, false},
    {"SS", WORD_SS, 0, false},
    {"MS", WORD_MS, 0, false},
    {"US", WORD_US, 0, false},
    {"YY", WORD_YY, 0, false},
    {"IY", WORD_IY, 0, false},
    {"MM", WORD_MM, 0, false},
    {"DD", WORD_DD, 0, false},
    {"ID", WORD_ID, 0, false},
    {"IW", WORD_IW, 0, false},
    {"WW", WORD_WW, 0, false},
    {"CC", WORD_CC, 0, false},
    {"OF", WORD_OF, 0, false},
    {"FX", WORD_FX, 0, false},
    {"Y", WORD_Y, 0, false},
    {"I", WORD_I, 0, false},
    {"D", WORD_D, 0, false},
    {"W", WORD_W, 0, false},
    {"Q", WORD_Q, 0, false},
    {"J", WORD_J, 0, false},
};

/* What is shown: a moment, or an interval, which has no day of the week. */
struct moment {
    int64_t year; /* astronomical */
    int month, day, minute, second, microsecond;
    int64_t hour;
    int32_t date;
    bool is_interval, has_zone;
    bool lacks_date; /* an interval that is too long to be read as a date */
    struct zone_moment zone;
};

static const char *const months[] = {"January",   "February", "March",    "April",
                                     "May",       "June",     "July",     "August",
                                     "September", "October",  "November", "December"};
static const char *const days[] = {"Sunday",   "Monday", "Tuesday", "Wednesday",
                                   "Thursday", "Friday", "Saturday"};

/* The length of `word` if the format has it at `at`, else 0. */
static inline size_t
match_word(struct slice format, size_t at, const char *word, bool exact)
{
    const bool is_small = !exact && at < format.size && format.data[at] >= 'a';
    size_t size = 0;
    for (; word[size] != '\0'; size++) {
        if (at + size >= format.size ||
            format.data[at + size] !=
                (is_small && word[size] >= 'A' ? word[size] + 32 : word[size])) {
            return 0;
        }
    }
    return size;
}

/* Index of the word at `at`, or -1. */
static int
find_word(struct slice format, size_t at, size_t *size_out)
{
    const int letter = format.data[at] | 0x20;
    for (unsigned i = 0; letter >= 'a' && letter <= 'z' && i < ARRAY_SIZE(words); i++) {
        if ((words[i].text[0] | 0x20) == letter &&
            (*size_out = match_word(format, at, words[i].text, words[i].exact)) > 0) {
            return (int)i;
        }
    }
    return -1;
}

static inline bool
has_prefix(struct slice format, size_t at, const char *prefix)
{
    return match_word(format, at, prefix, false) > 0;
}

static void
put_number(int64_t value, int width, bool fill, struct buf *out)
{
    char digits[24];
    size_t at = sizeof(digits);
    for (uint64_t rest = value < 0 ? -(uint64_t)value : (uint64_t)value;
         rest > 0 || at == sizeof(digits) ||
         (fill && (int)(sizeof(digits) - at) < width - (value < 0));
         rest /= 10) {
        digits[--at] = (char)('0' + rest % 10);
    }
    if (value < 0) {
        digits[--at] = '-';
    }
    buf_append(out, digits + at, sizeof(digits) - at);
}

/* 1st, 2nd, 3rd, 4th; 11th to 13th; of the number that begins there. */
static void
put_ordinal(struct buf *out, size_t begin, bool upper)
{
    static const char *const endings[] = {"TH", "ST", "ND", "RD", "th", "st", "nd", "rd"};
    unsigned last = out->data[out->size - 1] - '0', which = last >= 1 && last <= 3 ? last : 0;
    if (out->size > begin + 1 && out->data[out->size - 2] == '1') {
        which = 0;
    }
    buf_append_text(out, endings[which + (upper ? 0 : 4)]);
}

static void
put_name(const char *name, size_t size, enum letters letters, int width, struct buf *out)
{
    int shown = 0;
    for (size_t i = 0; i < size && name[i] != 0; i++, shown++) {
        char c = name[i];
        if (letters == LETTERS_UPPER && c >= 'a') {
            c = (char)(c - 32);
        } else if (letters == LETTERS_LOWER && c < 'a') {
            c = (char)(c + 32);
        }
        buf_append(out, &c, 1);
    }
    for (; shown < width; shown++) {
        buf_append(out, " ", 1);
    }
}

static int64_t
iso_year(const struct moment *m)
{
    if (m->date >= iso_year_start((int)m->year + 1)) {
        return m->year + 1;
    }
    return m->date < iso_year_start((int)m->year) ? m->year - 1 : m->year;
}

/* 1 BC is year 0 inside and 1 outside. */
static int64_t
shown_year(const struct moment *m, int64_t year)
{
    return year <= 0 && !m->is_interval ? 1 - year : year;
}

static void
put_year(enum word word, const struct moment *m, bool fill, struct buf *out)
{
    bool iso = word >= WORD_IYYY && word <= WORD_I;
    int64_t year = shown_year(m, iso ? iso_year(m) : m->year);
    int sign_width = shown_year(m, m->year) < 0;
    switch (word) {
    case WORD_Y_COMMA:
        buf_printf(out, "%ld,%03ld", (long)(year / 1000), (long)(year % 1000));
        return;
    case WORD_YYYY:
    case WORD_IYYY:
        put_number(year, 4 + sign_width, fill, out);
        return;
    case WORD_YYY:
    case WORD_IYY:
        put_number(year % 1000, 3 + sign_width, fill, out);
        return;
    case WORD_YY:
    case WORD_IY:
        put_number(year % 100, 2 + sign_width, fill, out);
        return;
    default:
        put_number(year % 10, 1, fill, out);
        return;
    }
}

static void
put_clock(enum word word, const struct moment *m, int precision, bool fill, struct buf *out)
{
    int hour_width = m->hour < 0 ? 3 : 2;
    static const int units[] = {1000000, 100000, 10000, 1000, 100, 10, 1};
    switch (word) {
    case WORD_HH12:
        put_number(m->hour % 12 == 0 ? 12 : m->hour % 12, hour_width, fill, out);
        return;
    case WORD_HH24:
        put_number(m->hour, hour_width, fill, out);
        return;
    case WORD_MI:
        put_number(m->minute, m->minute < 0 ? 3 : 2, fill, out);
        return;
    case WORD_SS:
        put_number(m->second, m->second < 0 ? 3 : 2, fill, out);
        return;
    case WORD_SSSS:
        buf_printf(out, "%ld", (long)(m->hour * 3600 + m->minute * 60 + m->second));
        return;
    case WORD_MS:
        buf_printf(out, "%03d", m->microsecond / 1000);
        return;
    case WORD_US:
        buf_printf(out, "%06d", m->microsecond);
        return;
    default:
        buf_printf(out, "%0*d", precision, m->microsecond / units[precision]);
        return;
    }
}

static void
put_day(enum word word, const struct moment *m, bool fill, struct buf *out)
{
    int64_t day_of_year = m->is_interval ? (m->year * 12 + m->month) * 30 + m->day
                                         : m->date - date_from_calendar((int)m->year, 1, 1) + 1;
    switch (word) {
    case WORD_DDD:
        put_number(day_of_year, 3, fill, out);
        return;
    case WORD_IDDD:
        put_number(m->date - iso_year_start((int)iso_year(m)) + 1, 3, fill, out);
        return;
    case WORD_DD:
        put_number(m->day, 2, fill, out);
        return;
    case WORD_D:
        buf_printf(out, "%d", iso_weekday(m->date) % 7 + 1);
        return;
    case WORD_ID:
        buf_printf(out, "%d", iso_weekday(m->date));
        return;
    case WORD_WW:
        put_number((day_of_year - 1) / 7 + 1, 2, fill, out);
        return;
    case WORD_IW:
        put_number((m->date - iso_year_start((int)iso_year(m))) / 7 + 1, 2, fill, out);
        return;
    case WORD_W:
        buf_printf(out, "%d", (m->day - 1) / 7 + 1);
        return;
    case WORD_J:
        buf_printf(out, "%d", m->date + 2451545);
        return;
    default:
        if (m->month != 0) { /* an interval may have none */
            buf_printf(out, "%d", (m->month - 1) / 3 + 1);
        }
        return;
    }
}

static void
put_century(const struct moment *m, bool fill, struct buf *out)
{
    int64_t century = m->is_interval ? m->year / 100
                      : m->year > 0  ? (m->year - 1) / 100 + 1
                                     : m->year / 100 - 1;
    put_number(century, century < 0 ? 3 : 2, fill, out);
}

static void
put_half(enum word word, const struct moment *m, enum letters letters, struct buf *out)
{
    bool is_am = word == WORD_AM || word == WORD_AM_DOTS;
    bool dots = word == WORD_AM_DOTS || word == WORD_BC_DOTS;
    const char *text =
        is_am ? (m->hour % 24 >= 12 ? (dots ? "P.M." : "PM") : (dots ? "A.M." : "AM"))
              : (m->year <= 0 ? (dots ? "B.C." : "BC") : (dots ? "A.D." : "AD"));
    for (; *text != 0; text++) {
        char c = letters == LETTERS_LOWER && *text != '.' ? (char)(*text + 32) : *text;
        buf_append(out, &c, 1);
    }
}

static void
put_zone(enum word word, const struct moment *m, enum letters letters, bool fill,
         struct buf *out)
{
    int offset = m->zone.offset_seconds, size = abs(offset);
    switch (word) {
    case WORD_TZ:
        for (const char *at = m->has_zone ? m->zone.abbreviation : ""; *at != 0; at++) {
            bool falls = letters != LETTERS_UPPER && *at >= 'A' && *at <= 'Z';
            char c = falls ? (char)(*at + 32) : *at;
            buf_append(out, &c, 1);
        }
        return;
    case WORD_TZM:
        buf_printf(out, "%02d", size / 60 % 60);
        return;
    default:
        buf_printf(out, "%c%0*d", offset < 0 ? '-' : '+', word == WORD_OF && !fill ? 1 : 2,
                   size / 3600);
        if (word == WORD_OF && size % 3600 != 0) {
            buf_printf(out, ":%02d", size / 60 % 60);
        }
        return;
    }
}

static void
put_month(enum word word, const struct moment *m, enum letters letters, bool fill,
          struct buf *out)
{
    static const char *const roman[] = {"I",   "II",   "III", "IV", "V",  "VI",
                                        "VII", "VIII", "IX",  "X",  "XI", "XII"};
    if (word == WORD_MM) {
        put_number(m->month, m->month < 0 ? 3 : 2, fill, out);
        return;
    }
    if (word == WORD_RM && m->month == 0 && m->year == 0) {
        return;
    }
    if (word == WORD_RM) { /* the months of a negative interval count back from XII */
        int month = m->month > 0   ? m->month
                    : m->month < 0 ? 13 + m->month
                    : m->year > 0  ? 12
                                   : 1;
        put_name(roman[month - 1], 4, letters, fill ? 4 : 0, out);
    } else {
        bool whole = word == WORD_MONTH;
        put_name(months[m->month - 1], whole ? 9 : 3, letters, whole && fill ? 9 : 0, out);
    }
}

static enum status
put_word(struct func_call *call, enum word word, const struct moment *m, enum letters letters,
         int precision, bool fill, struct buf *out)
{
    if (word == WORD_FX) {
        return STATUS_OK;
    }
    bool needs_calendar = word == WORD_DAY || word == WORD_DY || word == WORD_D ||
                          word == WORD_ID || word >= WORD_TZ || word == WORD_BC ||
                          word == WORD_BC_DOTS || word == WORD_MONTH || word == WORD_MON;
    if (m->is_interval && needs_calendar) {
        (void)diag_fail(call->diag, STATUS_INVALID, SQLSTATE_INVALID_DATETIME_FORMAT,
                        "invalid format specification for an interval value");
        diag_hint(call->diag, "Intervals are not tied to specific calendar dates.");
        return STATUS_INVALID;
    }
    if (m->lacks_date && ((word >= WORD_IYYY && word <= WORD_I) || word == WORD_IDDD ||
                          word == WORD_IW || word == WORD_J)) {
        return func__unsupported(call, "the ISO date or Julian day of so long an interval");
    }
    if (word >= WORD_HH12 && word <= WORD_FF) {
        put_clock(word, m, precision, fill, out);
    } else if (word <= WORD_BC_DOTS) {
        put_half(word, m, letters, out);
    } else if (word <= WORD_I) {
        put_year(word, m, fill, out);
    } else if (word <= WORD_RM) {
        put_month(word, m, letters, fill, out);
    } else if (word == WORD_DAY || word == WORD_DY) {
        bool whole = word == WORD_DAY;
        put_name(days[iso_weekday(m->date) % 7], whole ? 9 : 3, letters, whole && fill ? 9 : 0,
                 out);
    } else if (word == WORD_CC) {
        put_century(m, fill, out);
    } else if (word >= WORD_TZ) {
        put_zone(word, m, letters, fill, out);
    } else {
        put_day(word, m, fill, out);
    }
    return STATUS_OK;
}

/* FF1 .. FF6: decimals of the second; 0: no such word here. */
static int
fraction_word(struct slice format, size_t at)
{
    if (!has_prefix(format, at, "FF") || at + 2 >= format.size) {
        return 0;
    }
    int digits = format.data[at + 2] - '0';
    return digits >= 1 && digits <= 6 ? digits : 0;
}

/* A character that stands for itself; "quoted" text; \" is a quote. */
static size_t
put_literal(struct slice format, size_t at, struct buf *out)
{
    if (format.data[at] == '"') {
        for (at++; at < format.size && format.data[at] != '"'; at++) {
            at += format.data[at] == '\\' && at + 1 < format.size;
            buf_append(out, format.data + at, 1);
        }
        return at + 1;
    }
    at += format.data[at] == '\\' && at + 1 < format.size && format.data[at + 1] == '"';
    buf_append(out, format.data + at, 1);
    return at + 1;
}

static enum status
run_format(struct func_call *call, const struct moment *m, struct slice format, struct buf *out)
{
    for (size_t at = 0; at < format.size && !waiter_work(ROW_STEPS);) {
        bool has_fm = has_prefix(format, at, "FM"), has_tm = has_prefix(format, at, "TM");
        at += has_fm || has_tm ? 2 : 0;
        if (at == format.size) {
            break;
        }
        int precision = fraction_word(format, at);
        size_t size = 3;
        int found = precision > 0 ? -1 : find_word(format, at, &size);
        if (precision == 0 && found < 0) {
            at = put_literal(format, at, out);
            continue;
        }
        enum word word = precision > 0 ? WORD_FF : words[found].word;
        enum letters letters = precision > 0 ? LETTERS_UPPER : words[found].letters;
        at += size;
        size_t before = out->size;
        bool fill = !has_fm && !(has_tm && (word == WORD_MONTH || word == WORD_DAY));
        TRY(put_word(call, word, m, letters, precision, fill, out));
        bool is_number = word < WORD_TZ && out->size > before &&
                         out->data[out->size - 1] >= '0' && out->data[out->size - 1] <= '9';
        if (is_number && has_prefix(format, at, "TH")) {
            put_ordinal(out, before, format.data[at] == 'T');
        }
        /* SP is a suffix without an effect, and only in capitals. */
        bool has_sp = has_prefix(format, at, "SP") && format.data[at] == 'S';
        at += has_sp || has_prefix(format, at, "TH") ? 2 : 0;
    }
    return STATUS_OK;
}

static enum status
show(struct func_call *call, const struct moment *m, struct slice format, struct value *out)
{
    struct buf text = BUF_EMPTY;
    enum status status = run_format(call, m, format, &text);
    out->bytes = arena_copy(call->arena, buf_slice(&text));
    buf_deinit(&text);
    return status;
}

static enum status
show_timestamp(struct func_call *call, const struct value *v, bool has_zone, struct value *out)
{
    out->is_null = !timestamp_is_finite(v[0].i64) || v[1].bytes.size == 0;
    if (out->is_null) {
        return STATUS_OK;
    }
    struct calendar at;
    struct zone_moment zone = zone_at(has_zone ? func__zone(call) : NULL, v[0].i64);
    int64_t time = 0, local = v[0].i64 + zone.offset_seconds * SECOND_US;
    timestamp_to_calendar(local, &at);
    struct moment m = {.year = at.year,
                       .month = at.month,
                       .day = at.day,
                       .hour = at.hour,
                       .minute = at.minute,
                       .second = at.second,
                       .microsecond = at.microsecond,
                       .date = timestamp_date(local, &time),
                       .has_zone = has_zone,
                       .zone = zone};
    return show(call, &m, v[1].bytes, out);
}
DEFINE_ROWS(to_char_timestamp, 2)
{
    return show_timestamp(call, v, false, out);
}
DEFINE_ROWS(to_char_timestamptz, 2)
{
    return show_timestamp(call, v, true, out);
}
DEFINE_ROWS(time_of_day, 0)
{
    UNUSED(v);
    const struct func_session_hooks *hooks = call->cx->session_hooks;
    if (hooks == NULL || hooks->now_us == NULL) {
        return func__unsupported(call, "timeofday()");
    }
    const struct value now[] = {{.i64 = hooks->now_us(call->cx)},
                                {.bytes = slice_from_text("Dy Mon DD HH24:MI:SS.US YYYY TZ")}};
    return show_timestamp(call, now, true, out);
}
DEFINE_ROWS(to_char_interval, 2)
{
    const struct interval *x = &v[0].interval;
    out->is_null = v[1].bytes.size == 0;
    if (out->is_null) {
        return STATUS_OK;
    }
    struct moment m = {.year = x->months / 12,
                       .month = x->months % 12,
                       .day = x->days,
                       .hour = x->microseconds / HOUR_US,
                       .minute = (int)(x->microseconds / MINUTE_US % 60),
                       .second = (int)(x->microseconds / SECOND_US % 60),
                       .microsecond = (int)(x->microseconds % SECOND_US),
                       .is_interval = true};
    /* ISO fields and J read the years, months and days as a date. For -10 and -11 months
     * PostgreSQL's calendar is one day behind that of date_from_calendar(). */
    m.lacks_date = m.year < -4713 || m.year > 1000000 || llabs(m.day) > 100000000;
    m.date =
        m.lacks_date ? 0 : date_from_calendar((int)m.year, m.month, m.day) - (m.month < -9);
    return show(call, &m, v[1].bytes, out);
}
