/* settings_value.h: a setting's row in settings.def, and what may be put into it.
 *
 * Thread: constant table and pure functions.
 * Fails:  22023 with PostgreSQL's details and hints; 0A000 for a value that asks for something
 *         that is not built.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "base/status.h"
#include "sql/types/text_style.h"

#include <stdint.h>

enum setting_id {
#define SETTING(id, name, type, context, report, value, min, max, choices, category, about)    \
    SETTING_##id,
#include "sql/settings/settings.def"
#undef SETTING
    SETTING_COUNT,
};

enum setting_type { SETTING_BOOL, SETTING_INT, SETTING_REAL, SETTING_TEXT, SETTING_ENUM };

struct setting {
    const char *name;
    enum setting_type type;
    char context;
    bool report;
    const char *value; /* default */
    double min, max;
    const char *choices; /* ENUM: what is taken, separated by a comma without a space.
                            INT, REAL: its unit */
    const char *category, *about;
};

/* The bits of plpgsql.extra_errors and plpgsql.extra_warnings. */
enum extra_check {
    EXTRA_SHADOWED_VARIABLES = 1,
    EXTRA_TOO_MANY_ROWS = 2,
    EXTRA_STRICT_MULTI_ASSIGNMENT = 4,
};
/* Of a value that setting_check() has accepted. */
unsigned setting_extra_checks(const char *value);

#define SETTING_VALUE_MAX 80u /* of a value that is brought into its normal spelling */

extern const struct setting setting_table[SETTING_COUNT];

/* Checks a value; *value becomes its normal spelling, in `out` when that differs. `style` is
 * the session's: DateStyle may name only a part of it. */
MUST_CHECK enum status setting_check(enum setting_id id, const struct text_style *style,
                                     const char **value, char out[SETTING_VALUE_MAX],
                                     struct diag *diag);
/* The same for a number, whose row need not be in the table. */
MUST_CHECK enum status setting_check_number(const struct setting *setting, const char **value,
                                            char out[SETTING_VALUE_MAX], struct diag *diag);
/* Do both values mean the same? `shown` is in its normal spelling. */
bool setting_means_same(const struct setting *setting, const char *shown, const char *value);
/* "myapp.user_id": 42602 unless it is two or more identifiers with dots between. */
MUST_CHECK enum status setting_check_custom_name(const char *name, struct diag *diag);
