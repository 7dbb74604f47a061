/* relay_note.h: a statement that belongs to a client's session, as relay_session.c keeps it.
 * Thread:   the client's runner.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "node/router/relay_internal.h"

struct relay_note {
    struct list link;
    enum sql_own own; /* SQL_OWN_NOT: it marks a savepoint among block_notes */
    enum sql_savepoint savepoint;
    unsigned says; /* enum sql_says */
    bool undoes;
    bool ran_there;  /* in the block under way: not here yet */
    bool told;       /* the session there has it */
    bool is_dropped; /* a PREPARE whose statement is gone; the note goes with its block */
    size_t name_size;
    struct buf signature; /* of a PREPARE that ran there; empty: it is not known */
    char *name;           /* behind the text */
    char text[];
};

void relay_note__delete(struct relay_note *note); /* takes it out of its list, too */

/* ---- relay_prepares.c ---- */
/* It is the PREPARE of that name; empty: of any. */
bool relay_note__prepares(const struct relay_note *note, struct slice name);
/* For a PREPARE that has run on the primary. */
void relay_note__take_signature(struct relay *relay, struct relay_note *note);
