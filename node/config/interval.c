/* interval.c: see interval.h. SPDX-License-Identifier: Apache-2.0 */
#include "node/config/interval.h"
#include "base/status.h"

#include <stdlib.h>
#include <string.h>
#include <strings.h>

#define DIGITS_MAX 9

bool
interval_is_key(const char *name)
{
    const char *ending = strrchr(name, '_');
    return ending != NULL && strcmp(ending, "_interval") == 0;
}

/* A unit may be cut short, down to its first letter. 0: there is no such unit. */
static int64_t
seconds_of_unit(const char *word, size_t size)
{
    static const struct {
        const char *name;
        int64_t seconds;
    } units[] = {{"seconds", 1},  {"secs", 1},     {"minutes", 60},  {"mins", 60},
                 {"hours", 3600}, {"days", 86400}, {"weeks", 604800}};
    for (size_t i = 0; i < ARRAY_SIZE(units); i++) {
        if (strncasecmp(units[i].name, word, size) == 0) {
            return units[i].seconds;
        }
    }
    return 0;
}

bool
interval_read(const char *text, int64_t *seconds_out)
{
    *seconds_out = 0;
    text += strspn(text, " ");
    do {
        size_t digits = strspn(text, "0123456789");
        const char *word = text + digits + strspn(text + digits, " ");
        size_t size = strcspn(word, " 0123456789");
        int64_t unit = seconds_of_unit(word, size);
        if (digits == 0 || digits > DIGITS_MAX || unit == 0 || *seconds_out > INT32_MAX ||
            (size == 0 && *word != '\0')) {
            return false;
        }
        *seconds_out += strtoll(text, NULL, 10) * unit;
        text = word + size + strspn(word + size, " ");
    } while (*text != '\0');
    return true;
}
