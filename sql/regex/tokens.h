/* tokens.h: the tokens of a pattern, in all its syntaxes (this folder only).
 * Thread: the compiler's.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "sql/regex/pattern_internal.h"

enum token_kind {
    TOKEN_NONE, /* before the first */
    TOKEN_END,
    TOKEN_SET,
    TOKEN_CONSTRAINT,
    TOKEN_OPEN,
    TOKEN_OPEN_PLAIN, /* (?: */
    TOKEN_OPEN_LOOKAROUND,
    TOKEN_CLOSE,
    TOKEN_BAR,
    TOKEN_QUANTIFIER,
    TOKEN_REFERENCE,
};

struct token {
    enum token_kind kind;
    const struct char_set *set;
    enum constraint constraint;
    bool is_caret; /* the constraint ^ */
    bool looks_behind, negated;
    uint32_t min, max;
    enum preference preference;
    const char
        *mistake; /* in a quantifier's bounds; a misplaced quantifier is reported first */
    uint32_t group;
};

struct tokens {
    struct pattern *pattern;
    struct slice source;
    size_t at;
    struct regex_options options;
    struct diag *diag;
    struct token now;
    struct set_builder builder; /* its buffer is the caller's to free */
    const struct char_set *literals[ASCII_END];
};

/* Reads the options at the start of the pattern, and the first token. */
MUST_CHECK enum status tokens__begin(struct tokens *in);
MUST_CHECK enum status tokens__next(struct tokens *in);
