/* spelling.h: a word that is read from left to right, and the phonetic codes of such a word.
 * Thread:   pure functions.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "sql/extensions/extension.h"
#include "sql/func/implement.h"

struct spelling {
    struct slice text;
    ptrdiff_t at;
    char filler; /* stands for what lies behind the text */
};

/* The byte at this distance from `at`, an ASCII letter in upper case. 0 before the text. */
static inline char
spelling_byte(const struct spelling *word, ptrdiff_t distance)
{
    const ptrdiff_t at = word->at + distance;
    if (at < 0 || (size_t)at >= word->text.size) {
        return (char)(at < 0 ? 0 : word->filler);
    }
    const uint8_t byte = word->text.data[at];
    return (char)(byte >= 'a' && byte <= 'z' ? byte - ('a' - 'A') : byte);
}

/* Does one of the `choices`, which "|" separates, begin at this distance from `at`? */
static inline bool
spelling_has(const struct spelling *word, ptrdiff_t distance, const char *choices)
{
    for (const char *choice = choices;; choice++) {
        ptrdiff_t size = 0;
        while (choice[size] != '|' && choice[size] != '\0' &&
               choice[size] == spelling_byte(word, distance + size)) {
            size++;
        }
        if (choice[size] == '|' || choice[size] == '\0') {
            return true;
        }
        choice = strchr(choice, '|');
        if (choice == NULL) {
            return false;
        }
    }
}

/* metaphone.c */
PROTOTYPE(fuzzystrmatch__metaphone);
/* double_metaphone.c */
PROTOTYPE(fuzzystrmatch__first_code);
PROTOTYPE(fuzzystrmatch__second_code);
