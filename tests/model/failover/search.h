/* search.h: a breadth-first search through all states of a model.
 *
 * Promises: every state that the moves can reach is visited, and a trace is a shortest one.
 * Does not: keep states. It knows one by a hash of 64 bits, so it may miss a state; among ten
 *           million, that happens in three of a million searches.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "base/macros.h"

#include <stdbool.h>
#include <stdint.h>

#define STATE_BYTES_MAX 256U

enum flaw {
    FLAW_NONE,
#define FLAW(name, scenario, invariant, text) FLAW_##name,
#include "tests/model/failover/flaws.def"
#undef FLAW
};

/* search.c has the text of each. */
enum invariant {
    INVARIANT_ONCE = 1 << 0,
    INVARIANT_TRUTH = 1 << 1,
    INVARIANT_ISOLATION = 1 << 2,
    INVARIANT_SAME_DRAWS = 1 << 3,
    INVARIANT_ONE_REPEAT = 1 << 4,
    INVARIANT_NO_SECOND_CRASH = 1 << 5,
    INVARIANT_UNNOTICED = 1 << 6,
    INVARIANT_ONE_HOLDER = 1 << 7,
    INVARIANT_FRESH = 1 << 8,
    INVARIANT_ANSWERED = 1 << 9,
    INVARIANT_SERIAL = 1 << 10,
    INVARIANT_LOCKS_KEPT = 1 << 11,
    INVARIANT_DRAINED = 1 << 12,
    INVARIANT_ONE_DEATH = 1 << 13,
    INVARIANT_NO_RETRY = 1 << 14,
    INVARIANT_ANEW = 1 << 15,
    INVARIANT_ALL = (1 << 16) - 1,
};

/* What a scenario must reach. A model that did nothing would keep every invariant. */
enum goal {
    GOAL_RECEIPT = 1 << 0,         /* a commit is known only from the log */
    GOAL_BARRIER = 1 << 1,         /* a barrier ends a doubt */
    GOAL_REPEAT = 1 << 2,          /* a unit or a block commits in its second run */
    GOAL_DIFFERS = 1 << 3,         /* a replay is rolled back */
    GOAL_PARTLY = 1 << 4,          /* the client is told that a part has committed */
    GOAL_CRASH = 1 << 5,           /* a router is warned */
    GOAL_MOVE = 1 << 6,            /* a block moves */
    GOAL_STAY = 1 << 7,            /* a block or a routine reads on at a former primary */
    GOAL_RETAKE = 1 << 8,          /* a lock is taken again after a failover */
    GOAL_RESERVED = 1 << 9,        /* a lock is claimed after a switchover */
    GOAL_INHERIT = 1 << 10,        /* a lock is taken again after a failover and a switchover */
    GOAL_LEASE = 1 << 11,          /* a later leader reads under its lease */
    GOAL_HANDOVER = 1 << 12,       /* an order to take over overrides a promise */
    GOAL_STAY_CANCELLED = 1 << 13, /* a former primary cancels a SERIALIZABLE reader */
    GOAL_REPLAY_CANCELLED = 1 << 14, /* a dependency cancels a replayed block */
    GOAL_UNLOCK_MOVES = 1 << 15,     /* a former primary refuses an unlock */
    GOAL_OWN_DROPPED = 1 << 16,      /* a session drops its own reservation */
    GOAL_UNWANTED = 1 << 17,         /* a reservation is dropped that no client wants */
    GOAL_REST = 1 << 18,             /* the rest of a unit runs anew behind its COMMIT */
    GOAL_ANEW = 1 << 19,             /* a unit commits after three refusals by its own node */
    GOAL_OWN_DOUBT = 1 << 20,        /* a commit of the own node outlasts its term */
};

/* One move from one state. */
struct step {
    void *state; /* a copy that the move changes; all its members are bytes */
    const void *setup;
    enum flaw flaw;
    unsigned depth;  /* raises the bounds of the model; 0 by default */
    uint8_t choice;  /* below the move's choice_count */
    unsigned broken; /* enum invariant; the move adds to it */
    unsigned goals;  /* enum goal; the same */
    bool is_traced;
};

struct move {
    bool (*take)(struct step *step); /* false: it is not possible, and the copy is dropped */
    uint8_t choice_count;
    bool is_optional; /* it need never happen, as a fault */
};

struct model {
    size_t state_bytes;
    void (*begin)(struct step *step); /* fills in a state of zeros */
    const struct move *moves;
    size_t move_count;
    void (*check)(struct step *step); /* after each move; may be NULL */
    /* Must hold where only optional moves are left; may be NULL. */
    bool (*is_finished)(const void *state);
};

struct scenario {
    const char *name;
    const struct model *model;
    const void *setup;
    unsigned goals;
};

struct search_options {
    const struct scenario *scenario;
    enum flaw flaw;
    unsigned depth;
    unsigned watched; /* the search ends when one of these invariants breaks */
    bool prints_trace;
};

struct search_result {
    size_t state_count;
    unsigned broken, goals;
    unsigned trace_length;
};

struct search_result search_run(const struct search_options *options);
/* The text of the first invariant among `invariants`, which must not be 0. */
const char *invariant_text(unsigned invariants);

/* Adds a line to the trace. It returns true, so that a move can end with it. */
PRINTF_LIKE(2, 3) bool step_say(const struct step *step, const char *format, ...);

static inline void
step_require(struct step *step, enum invariant invariant, bool holds)
{
    step->broken |= holds ? 0 : (unsigned)invariant;
}
