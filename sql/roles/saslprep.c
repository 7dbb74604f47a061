/* saslprep.c: see saslprep.h. SPDX-License-Identifier: Apache-2.0 */
#include "sql/roles/saslprep.h"

#include <stdint.h>
#include <stdlib.h>
#include <string.h>
#include <stringprep.h>

static bool
is_ascii(const char *text)
{
    while (*text != '\0' && (uint8_t)*text < 0x80) {
        text++;
    }
    return *text == '\0';
}

bool
saslprep_takes(const char *password)
{
    return is_ascii(password) || strlen(password) <= SASLPREP_BYTES_MAX;
}

char *
saslprep(const char *password)
{
    char *prepared = NULL;
    if (is_ascii(password) || !saslprep_takes(password) ||
        stringprep_profile(password, &prepared, "SASLprep", STRINGPREP_NO_UNASSIGNED) !=
            STRINGPREP_OK) {
        return NULL;
    }
    if (prepared[0] == '\0') {
        free(prepared);
        return NULL;
    }
    return prepared;
}
