/* replay_statements.h: the prepared statements of a block that is replayed.
 *
 * Parse, Close, PREPARE and DEALLOCATE are not rolled back, so a replay finds the statements of
 * the block's end.
 * Promises: in a replay, a name stands for the text that it stood for, or for nothing.
 * Thread:   the client's runner.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "base/slice.h"

struct client;

struct replayed_messages {
    struct slice all;
    size_t answered_bytes; /* the rest is the unit at hand */
    bool has_failed;       /* an error may have skipped some */
    bool has_run_rest;     /* the session has what that unit has done to statements */
};

/* Appends a byte for each message that is answered: 1 if a replay leaves it out. False: the
 * promise cannot be kept. */
bool replay_statements__plan(struct client *client, const struct replayed_messages *messages,
                             struct buf *skips_out);
/* Closes the named statements that the messages parse, but for those with a 1 in `skips`, which
 * may be empty. */
void replay_statements__close(struct client *client, struct slice messages, struct slice skips);
/* After a replay that has failed midway: closes what the block had closed or deallocated. */
void replay_statements__end(struct client *client, struct slice messages, struct slice skips);
/* Appends a unit that begins a block on the primary and leaves the client's statements as they
 * are; and its answers, but for ParseComplete and CloseComplete. */
void replay_statements__write_begin(struct buf *unit_out, struct buf *answers_out);
