/* replay_statements.h: the prepared statements of a block that is replayed.
 *
 * Parse and Close are not rolled back, so a replay finds the statements of the block's end.
 * Promises: in a replay, a name stands for the text that it stood for, or for nothing.
 * Thread:   the client's runner.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "base/slice.h"

struct client;

/* Appends a byte for each message in the first `answered_bytes`: 1 if a replay leaves it out.
 * `has_failed`: an error may have skipped some. False: the promise cannot be kept. */
bool replay_statements__plan(struct slice messages, size_t answered_bytes, bool has_failed,
                             struct buf *skips_out);
/* Closes the named statements of the messages that have this type, but for those with a 1 in
 * `skips`, which may be empty. */
void replay_statements__close(struct client *client, struct slice messages, char type,
                              struct slice skips);
