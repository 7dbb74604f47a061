/* program.h: a nondeterministic automaton as a list of instructions (this folder only).
 * Thread: the pattern's.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "sql/regex/pattern_internal.h"

struct instruction {
    enum { DO_ACCEPT, DO_FORK, DO_TEST } action;
    uint32_t next, other;
    struct syntax *test; /* a set, which takes a character, a constraint or a lookaround */
};

struct program {
    struct instruction *instructions;
    uint32_t count, start;
    uint32_t lookaround_count;
};

/* A backward program reads the text from its end. A back reference becomes a copy of its group
 * without constraints, so the program may accept more than the syntax does. */
MUST_CHECK enum status program__make(struct arena *arena, struct syntax *syntax, bool backward,
                                     struct program *program_out, struct diag *diag);
