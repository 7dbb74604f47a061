/* settings_fixed.c: see settings_fixed.h. SPDX-License-Identifier: Apache-2.0 */
#include "node/config/settings_fixed.h"
#include "base/errors.h"
#include "node/config/settings.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

static const struct fixed_key {
    const char *section, *key, *value, *hint;
} fixed_keys[] = {
#define FIXED(section, key, value, hint) {section, key, value, hint},
#include "node/config/settings_fixed.def"
#undef FIXED
};

static bool
says(const struct toml_value *value, const char *text)
{
    char number[24];
    switch (value->kind) {
    case TOML_STRING:
        return strcmp(text, value->string) == 0;
    case TOML_BOOLEAN:
        return strcmp(text, value->integer != 0 ? "true" : "false") == 0;
    case TOML_INTEGER:
        snprintf(number, sizeof(number), "%" PRId64, value->integer);
        return strcmp(text, number) == 0;
    case TOML_STRINGS:
        break;
    }
    return false;
}

enum status
settings_check_fixed(const struct toml_value *value, const char *place, struct diag *diag)
{
    for (size_t i = 0; i < ARRAY_SIZE(fixed_keys); i++) {
        const struct fixed_key *fixed = &fixed_keys[i];
        if (strcmp(fixed->section, value->section) != 0 ||
            (strcmp(fixed->key, value->key) != 0 && strcmp(fixed->key, "*") != 0)) {
            continue;
        }
        if (fixed->value != NULL && says(value, fixed->value)) {
            return STATUS_OK;
        }
        UNUSED(diag_fail(diag, STATUS_INVALID, SQLSTATE_CONFIG_FILE_ERROR,
                         "%s: [%s] %s is not supported%s", place, value->section, value->key,
                         fixed->value != NULL ? " with this value" : ""));
        diag_hint(diag, "%s %s", value->line > 0 ? "Remove the line." : "Unset the variable.",
                  fixed->hint);
        return STATUS_INVALID;
    }
    return STATUS_NOT_FOUND;
}

const char *
settings_fixed_advice(const char *key)
{
    for (size_t i = 0; i < ARRAY_SIZE(fixed_keys); i++) {
        if (strcmp(fixed_keys[i].key, key) == 0) {
            return fixed_keys[i].hint;
        }
    }
    return NULL;
}

enum status
settings_check_fixed_variables(struct arena *arena, struct diag *diag)
{
    for (size_t i = 0; i < ARRAY_SIZE(fixed_keys); i++) {
        const struct fixed_key *fixed = &fixed_keys[i];
        const char *name = settings_variable(fixed->section, fixed->key, arena);
        struct toml_value value = {.section = fixed->section,
                                   .key = fixed->key,
                                   .kind = TOML_STRING,
                                   .string = getenv(name)};
        TRY(value.string != NULL ? settings_check_fixed(&value, name, diag) : STATUS_OK);
    }
    return STATUS_OK;
}
