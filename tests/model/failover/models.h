/* models.h: the three models, and what a scenario sets in them.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "tests/model/failover/search.h"

#define UNITS_MAX 4U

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

extern const struct model unit_model;  /* rules 15 and 16, with a struct unit_setup */
extern const struct model lock_model;  /* ADR 0039, with a struct lock_setup */
extern const struct model lease_model; /* rule 17, without a setup */
