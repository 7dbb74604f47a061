/* settings_value.c: see settings_value.h. SPDX-License-Identifier: Apache-2.0 */
#include "sql/settings/settings_value.h"
#include "base/errors.h"
#include "sql/settings/settings_number.h"
#include "sql/types/byte_text.h"
#include "sql/types/datetime.h"
#include "sql/types/encoding_map.h"
#include "sql/types/name_list.h"
#include "sql/types/utf8.h"
#include "sql/types/zone.h"

#include <ctype.h>
#include <float.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

const struct setting setting_table[] = {
#define SETTING(id, name, type, context, report, value, min, max, choices, category, about)    \
    {(name), SETTING_##type, (context), (report),   (value),                                   \
     (min),  (max),          (choices), (category), (about)},
#include "sql/settings/settings.def"
#undef SETTING
};

static bool
parse_bool(const char *text, bool *value_out)
{
    static const struct {
        const char *text;
        bool value;
    } words[] = {{"on", true},  {"off", false}, {"true", true}, {"false", false},
                 {"yes", true}, {"no", false},  {"1", true},    {"0", false},
                 {"t", true},   {"f", false},   {"y", true},    {"n", false}};
    for (unsigned i = 0; i < ARRAY_SIZE(words); i++) {
        if (strcasecmp(text, words[i].text) == 0) {
            *value_out = words[i].value;
            return true;
        }
    }
    return false;
}

static enum status
bad_value(const struct setting *setting, const char *value, struct diag *diag)
{
    return diag_fail(diag, STATUS_INVALID, SQLSTATE_INVALID_PARAMETER_VALUE,
                     "invalid value for parameter \"%s\": \"%s\"", setting->name, value);
}

static enum status
not_supported(const struct setting *setting, const char *value, struct diag *diag)
{
    return diag_fail(diag, STATUS_UNSUPPORTED, SQLSTATE_FEATURE_NOT_SUPPORTED,
                     "value \"%s\" of parameter \"%s\" is not supported", value, setting->name);
}

/* ---- words ---- */
/* The item of "a,b, c,d" (a comma and a space belong to an item) that `value` is, as it is
 * written there. */
static bool
find_choice(const char *choices, const char *value, char out[SETTING_VALUE_MAX])
{
    size_t size = strlen(value);
    for (const char *at = choices;;) {
        const char *end = at;
        while (*end != 0 && !(end[0] == ',' && end[1] != ' ')) {
            end++;
        }
        if ((size_t)(end - at) == size && strncasecmp(at, value, size) == 0) {
            snprintf(out, SETTING_VALUE_MAX, "%.*s", (int)size, at);
            return true;
        }
        if (*end == 0) {
            return false;
        }
        at = end + 1;
    }
}

/* The words that PostgreSQL takes, as its hint lists them, where RustyDB takes fewer or has
 * spellings that the hint leaves out. */
static const char *
words_of_hint(const struct setting *setting)
{
    static const struct {
        const char *name, *words;
    } elsewhere[] = {
        {"synchronous_commit", "local,remote_write,remote_apply,on,off"},
        {"client_min_messages", "debug5,debug4,debug3,debug2,debug1,log,notice,warning,error"},
        {"log_min_messages",
         "debug5,debug4,debug3,debug2,debug1,info,notice,warning,error,log,fatal,panic"},
    };
    for (unsigned i = 0; i < ARRAY_SIZE(elsewhere); i++) {
        if (strcmp(setting->name, elsewhere[i].name) == 0) {
            return elsewhere[i].words;
        }
    }
    return setting->choices;
}

static enum status
refuse_word(const struct setting *setting, const char *value, struct diag *diag)
{
    char ignored[SETTING_VALUE_MAX];
    const char *words = words_of_hint(setting);
    if (find_choice(words, value, ignored)) {
        return not_supported(setting, value, diag);
    }
    char list[DIAG_TEXT_MAX];
    size_t size = 0;
    for (const char *at = words; *at != 0 && size + 3 < sizeof(list); at++) {
        list[size++] = *at;
        if (*at == ',') {
            list[size++] = ' ';
        }
    }
    enum status status = bad_value(setting, value, diag);
    diag_hint(diag, "Available values: %.*s.", (int)size, list);
    return status;
}

/* Words with one meaning are shown as one. */
static const char *
normal_word(enum setting_id id, const char *word)
{
    if (id == SETTING_CLIENT_MIN_MESSAGES || id == SETTING_LOG_MIN_MESSAGES) {
        return strcmp(word, "debug") == 0 ? "debug2" : word;
    }
    return word;
}

static enum status
check_word(enum setting_id id, const char **value, char out[SETTING_VALUE_MAX],
           struct diag *diag)
{
    const struct setting *setting = &setting_table[id];
    bool truth;
    const char *word = *value;
    if (find_choice(setting->choices, "off", out) && parse_bool(word, &truth)) {
        word = truth ? "on" : "off";
    }
    if (!find_choice(setting->choices, word, out)) {
        return refuse_word(setting, *value, diag);
    }
    *value = normal_word(id, out);
    return STATUS_OK;
}

/* ---- numbers ---- */
enum status
setting_check_number(const struct setting *setting, const char **value,
                     char out[SETTING_VALUE_MAX], struct diag *diag)
{
    double number;
    const char *hint, *unit = setting->choices;
    bool is_real = setting->type == SETTING_REAL;
    if (!(is_real ? number_read_real : number_read)(*value, unit, &number, &hint)) {
        enum status status = bad_value(setting, *value, diag);
        if (hint != NULL) {
            diag_hint(diag, "%s", hint);
        }
        return status;
    }
    if (number < setting->min || number > setting->max) {
        char given[NUMBER_TEXT_MAX], min[NUMBER_TEXT_MAX], max[NUMBER_TEXT_MAX];
        number_show(number, NULL, given);
        number_show(setting->min, NULL, min);
        number_show(setting->max, NULL, max);
        return diag_fail(diag, STATUS_INVALID, SQLSTATE_INVALID_PARAMETER_VALUE,
                         "%s%s%s is outside the valid range for parameter \"%s\" (%s .. %s)",
                         given, unit != NULL ? " " : "", unit != NULL ? unit : "",
                         setting->name, min, max);
    }
    /* PostgreSQL shows the options of the socket as it has read them back, without a unit. */
    number_show(number, strncmp(setting->name, "tcp_", 4) == 0 ? NULL : unit, out);
    *value = out;
    return STATUS_OK;
}

/* ---- texts with a form of their own ---- */
static enum status
check_date_style(const struct text_style *style, const char **value,
                 char out[SETTING_VALUE_MAX], struct diag *diag)
{
    struct text_style changed = *style;
    struct date_style_fault fault;
    if (!date_style_read(*value, &changed, &fault)) {
        enum status status = bad_value(&setting_table[SETTING_DATESTYLE], *value, diag);
        if (fault.word[0] != 0) {
            diag_detail(diag, "%s: \"%s\".", fault.why, fault.word);
        } else {
            diag_detail(diag, "%s", fault.why);
        }
        return status;
    }
    date_style_show(&changed, out);
    *value = out;
    return STATUS_OK;
}

/* Input in SQL_ASCII is not converted, and must be valid in the encoding of the database. */
static enum status
check_encoding(enum database_encoding database, const char **value, struct diag *diag)
{
    const struct setting *setting = &setting_table[SETTING_CLIENT_ENCODING];
    const struct encoding *encoding = encoding_find(slice_from_text(*value));
    if (encoding == NULL) {
        return bad_value(setting, *value, diag);
    }
    if (encoding->kind == ENCODING_UNSUPPORTED) {
        return not_supported(setting, *value, diag);
    }
    if (!encoding_suits_database(encoding, database)) {
        diag_fail(diag, STATUS_INVALID, SQLSTATE_FEATURE_NOT_SUPPORTED,
                  "invalid value for parameter \"%s\": \"%s\"", setting->name, *value);
        diag_detail(diag, "Conversion between %s and %s is not supported.", encoding->name,
                    encoding_of_database(database)->name);
        return STATUS_INVALID;
    }
    *value = encoding->name;
    return encoding_require_map(encoding, diag);
}

static enum status
bad_zone(const char *value, const char *why, struct diag *diag)
{
    enum status status = bad_value(&setting_table[SETTING_TIMEZONE], value, diag);
    if (why != NULL) {
        diag_detail(diag, "%s", why);
    }
    return status;
}

/* INTERVAL '+02:00': *seconds_out, east is positive. False: the value is none. */
static enum status
read_zone_interval(const char *value, bool *is_interval_out, double *seconds_out,
                   struct diag *diag)
{
    static const char word[] = "interval";
    const char *quote = value + sizeof(word) - 1;
    *is_interval_out = strncasecmp(value, word, sizeof(word) - 1) == 0;
    if (!*is_interval_out) {
        return STATUS_OK;
    }
    quote += strspn(quote, " ");
    size_t size = strlen(quote);
    if (size < 2 || quote[0] != '\'' || quote[size - 1] != '\'') {
        return bad_zone(value, NULL, diag);
    }
    struct interval interval;
    TRY(interval_from_text(slice_make(quote + 1, size - 2), -1, NULL, &interval, diag));
    if (interval.months != 0 || interval.days != 0) {
        return bad_zone(value,
                        interval.months != 0 ? "Cannot specify months in time zone interval."
                                             : "Cannot specify days in time zone interval.",
                        diag);
    }
    int64_t seconds = interval.microseconds / SECOND_US; /* fractions do not count */
    *seconds_out = (double)seconds;
    return STATUS_OK;
}

/* A name, hours east of Greenwich, or an interval of them. */
static enum status
check_zone(const struct text_style *style, const char **value, char out[SETTING_VALUE_MAX],
           struct diag *diag)
{
    double seconds = 0;
    bool is_fixed = false;
    TRY(read_zone_interval(*value, &is_fixed, &seconds, diag));
    if (!is_fixed && **value != 0) {
        char *end;
        seconds = strtod(*value, &end) * 3600;
        is_fixed = *end == 0;
    }
    const char *name = *value;
    char fixed[ZONE_NAME_MAX];
    if (is_fixed) {
        if (!(seconds > -ZONE_OFFSET_MAX && seconds < ZONE_OFFSET_MAX)) {
            return bad_zone(*value, "UTC timezone offset is out of range.", diag);
        }
        zone_name_of_offset((int)seconds, fixed);
        name = fixed;
    }
    const struct zone *zone = NULL;
    enum status status = zones_find(style->zones, name, &zone, diag);
    if (status == STATUS_NOT_FOUND) {
        return bad_zone(*value, NULL, diag);
    }
    TRY(status);
    snprintf(out, SETTING_VALUE_MAX, "%s", zone_name(zone));
    *value = out;
    return STATUS_OK;
}

/* 0: there is no such check. */
static unsigned
extra_check_named(const char *name)
{
    return strcasecmp(name, "shadowed_variables") == 0        ? EXTRA_SHADOWED_VARIABLES
           : strcasecmp(name, "too_many_rows") == 0           ? EXTRA_TOO_MANY_ROWS
           : strcasecmp(name, "strict_multi_assignment") == 0 ? EXTRA_STRICT_MULTI_ASSIGNMENT
                                                              : 0;
}

unsigned
setting_extra_checks(const char *value)
{
    char name[NAME_TEXT_MAX];
    unsigned checks = strcasecmp(value, "all") == 0 ? ~0U : 0;
    for (const char *at = name_list_start(value); *at != 0 && name_list_next(&at, name);) {
        checks |= extra_check_named(name);
    }
    return checks;
}

static bool
is_all_or_none(const char *word)
{
    return strcasecmp(word, "all") == 0 || strcasecmp(word, "none") == 0;
}

static enum status
check_name_list(const struct setting *setting, const char *value, struct diag *diag)
{
    if (name_list_is_valid(value)) {
        return STATUS_OK;
    }
    enum status status = bad_value(setting, value, diag);
    diag_detail(diag, "List syntax is invalid.");
    return status;
}

static enum status
check_extra_checks(const struct setting *setting, const char *value, struct diag *diag)
{
    char name[NAME_TEXT_MAX];
    TRY(check_name_list(setting, value, diag));
    for (const char *at = name_list_start(value); *at != 0 && name_list_next(&at, name);) {
        if (extra_check_named(name) == 0 && !is_all_or_none(value)) {
            enum status status = bad_value(setting, value, diag);
            diag_detail(diag,
                        is_all_or_none(name)
                            ? "Key word \"%s\" cannot be combined with other key words."
                            : "Unrecognized key word: \"%s\".",
                        name);
            return status;
        }
    }
    return STATUS_OK;
}

/* The locales that give the texts of C. en_US differs only in the sign of its currency. */
static enum status
check_locale(enum setting_id id, const char *value, struct diag *diag)
{
    char ignored[SETTING_VALUE_MAX];
    const bool is_like_c = *value == '\0' ||
                           find_choice("C,POSIX,C.UTF-8,C.utf8", value, ignored) ||
                           (id != SETTING_LC_MONETARY &&
                            find_choice("en_US,en_US.UTF-8,en_US.utf8", value, ignored));
    return is_like_c ? STATUS_OK : not_supported(&setting_table[id], value, diag);
}

/* As in PostgreSQL, the value is cut like a name, and has a question mark for each byte that is
 * not printable ASCII. */
static const char *
clean_application_name(enum database_encoding encoding, const char *value,
                       char out[SETTING_VALUE_MAX])
{
    const struct slice text = slice_from_text(value);
    const size_t size = byte_text_clip(encoding, text, NAME_TEXT_MAX - 1);
    char *to = out;
    for (size_t i = 0; i < size; i += encoding == DATABASE_UTF8 ? 1 : utf8_size(text.data[i])) {
        *to++ = (char)(text.data[i] >= ' ' && text.data[i] <= '~' ? text.data[i] : '?');
    }
    *to = '\0';
    return out;
}

static enum status
check_text(enum setting_id id, const struct text_style *style, const char **value,
           char out[SETTING_VALUE_MAX], struct diag *diag)
{
    const enum database_encoding encoding = style != NULL ? style->encoding : DATABASE_UTF8;
    switch (id) {
    case SETTING_APPLICATION_NAME:
        *value = clean_application_name(encoding, *value, out);
        return STATUS_OK;
    case SETTING_CLIENT_ENCODING:
        return check_encoding(encoding, value, diag);
    case SETTING_DATESTYLE:
        return check_date_style(style, value, out, diag);
    case SETTING_TIMEZONE:
        return check_zone(style, value, out, diag);
    case SETTING_SESSION_REPLICATION_ROLE: /* release 0.6.0 lists it as a string */
        return check_word(id, value, out, diag);
    case SETTING_LC_MESSAGES:
    case SETTING_LC_MONETARY:
    case SETTING_LC_NUMERIC:
    case SETTING_LC_TIME:
        return check_locale(id, *value, diag);
    case SETTING_SEARCH_PATH:
        return check_name_list(&setting_table[id], *value, diag);
    case SETTING_PLPGSQL_EXTRA_ERRORS:
    case SETTING_PLPGSQL_EXTRA_WARNINGS:
        return check_extra_checks(&setting_table[id], *value, diag);
    default:
        return STATUS_OK;
    }
}

enum status
setting_check(enum setting_id id, const struct text_style *style, const char **value,
              char out[SETTING_VALUE_MAX], struct diag *diag)
{
    const struct setting *setting = &setting_table[id];
    bool truth;
    switch (setting->type) {
    case SETTING_BOOL:
        if (!parse_bool(*value, &truth)) {
            return diag_fail(diag, STATUS_INVALID, SQLSTATE_INVALID_PARAMETER_VALUE,
                             "parameter \"%s\" requires a Boolean value", setting->name);
        }
        *value = truth ? "on" : "off";
        return STATUS_OK;
    case SETTING_INT:
    case SETTING_REAL:
        return setting_check_number(setting, value, out, diag);
    case SETTING_ENUM:
        return check_word(id, value, out, diag);
    case SETTING_TEXT:
        return check_text(id, style, value, out, diag);
    }
    return STATUS_OK;
}

bool
setting_means_same(const struct setting *setting, const char *shown, const char *value)
{
    const char *hint;
    bool truth;
    double a, b;
    switch (setting->type) {
    case SETTING_BOOL:
        return parse_bool(value, &truth) && strcmp(shown, truth ? "on" : "off") == 0;
    case SETTING_INT:
    case SETTING_REAL:
        return number_read(value, setting->choices, &a, &hint) &&
               number_read(shown, setting->choices, &b, &hint) && a == b;
    default:
        return strcasecmp(value, shown) == 0;
    }
}

/* PostgreSQL's rule: letters, '_' and bytes above ASCII begin an identifier; digits and '$' may
 * follow. */
static bool
is_custom_name(const char *name)
{
    bool at_start = true, has_dot = false;
    for (const unsigned char *p = (const unsigned char *)name; *p != 0; p++) {
        bool begins = isalpha(*p) || *p == '_' || *p >= 0x80;
        if (*p == '.' && !at_start) {
            has_dot = at_start = true;
        } else if (begins || (!at_start && (isdigit(*p) || *p == '$'))) {
            at_start = false;
        } else {
            return false;
        }
    }
    return has_dot && !at_start;
}

enum status
setting_check_custom_name(const char *name, struct diag *diag)
{
    static const char own[] = "rustydb.";
    bool is_own = strncasecmp(name, own, sizeof(own) - 1) == 0;
    if (is_custom_name(name) && !is_own) {
        return STATUS_OK;
    }
    diag_fail(diag, STATUS_INVALID, SQLSTATE_INVALID_NAME,
              "invalid configuration parameter name \"%s\"", name);
    diag_detail(diag, is_own ? "\"rustydb\" is a reserved prefix."
                             : "Custom parameter names must be two or more simple identifiers "
                               "separated by dots.");
    return STATUS_INVALID;
}
