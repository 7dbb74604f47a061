/* models.h: the models, and what a scenario sets in them.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "tests/model/failover/search.h"

#define UNITS_MAX 4U
#define SERIAL_BLOCK_COUNT 3U
#define RESERVATION_UNITS_MAX 6U
#define ROUTINE_UNIT_COUNT 2U

/* One client sends these units, each after the answer to the one before. Several units are a
 * block. Each letter is a statement, and a unit has at most one read:
 *
 *     x y  read that row        c  commit     s  setval()    l  take a lock of the session
 *     X Y  write that row       n  nextval()  !  crash       h  fetch from a held cursor */
struct unit_setup {
    const char *units[UNITS_MAX];
    bool is_read_committed; /* else REPEATABLE READ */
    bool is_in_parts;       /* they are the parts of one unit outside a block */
    bool has_rival;         /* another client commits once, at any moment */
    bool may_fail;          /* one loss may cost the client an error even without a rival */
};

struct lock_setup {
    bool is_of_transaction; /* else the lock is the session's */
};

/* Each block has a client of its own, which sends x, y, X, Y and c one at a time. */
struct serial_setup {
    const char *blocks[SERIAL_BLOCK_COUNT];
};

/* A client sends these units, and a rival takes and releases the same two keys:
 *
 *     a b  take that lock of the session    D  DISCARD ALL, which no freeze holds up
 *     A B  release that lock                r  read in a block with a snapshot    c  commit */
struct reservation_setup {
    const char *units[RESERVATION_UNITS_MAX];
    const char *rival;
    bool goes_back; /* two nodes lead by turns; else each term has a node of its own */
};

/* Each unit is a routine, or a Query of several statements, outside a block:
 *
 *     r  read    X Y  write that row    n  NOTIFY
 *     c  COMMIT    C  a COMMIT behind which the rest is recorded as a unit of its own */
struct routine_setup {
    const char *units[ROUTINE_UNIT_COUNT];
};

/* A client whose own node may be the primary sends one unit, or the two units of a block:
 *
 *     b  BEGIN    x  read    X Y  write that row    s  setval()    !  crash
 *     c  the last commit, or one in a procedure     |  the end of the block's first unit
 *     C  a COMMIT of a Query, behind which the rest is recorded as a unit of its own; it
 *        does not come before a | */
struct own_node_setup {
    const char *script;
    /* So many losses may cost an error. Refusals by the own node that come before them, and
     * before any answer, are not counted. */
    unsigned losses_to_fail;
};

extern const struct model unit_model;        /* rules 15 and 16, with a struct unit_setup */
extern const struct model lock_model;        /* ADR 0039, with a struct lock_setup */
extern const struct model lease_model;       /* rule 17, without a setup */
extern const struct model serial_model;      /* ADR 0096, with a struct serial_setup */
extern const struct model reservation_model; /* ADR 0039, with a struct reservation_setup */
extern const struct model routine_model;     /* a drain, with a struct routine_setup */
extern const struct model own_node_model;    /* rule 16, with a struct own_node_setup */
