/* spelling.c: the edit distance of two names. SPDX-License-Identifier: Apache-2.0 */
#include "base/spelling.h"
#include "base/macros.h"

#include <string.h>

unsigned
spelling_distance(const char *a, const char *b)
{
    unsigned row[64];
    size_t width = MIN(strlen(b), (size_t)63);
    for (unsigned j = 0; j <= width; j++) {
        row[j] = j;
    }
    for (unsigned i = 1; a[i - 1] != '\0'; i++) {
        unsigned diagonal = row[0];
        row[0] = i;
        for (unsigned j = 1; j <= width; j++) {
            unsigned change = diagonal + (a[i - 1] != b[j - 1]);
            diagonal = row[j];
            row[j] = MIN(change, MIN(row[j], row[j - 1]) + 1);
        }
    }
    return row[width];
}
