/* sequences.h: what apply, a stop and the restore of a named snapshot do to sequences.
 *
 * Thread:   apply, the one that stops the node, or the session that restores.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "storage/txn/objects/objects.h"

struct sequence_mark;

/* `then` is the generation in a named snapshot. Has `now` its definition, and has it given out
 * at least its values? */
bool sequence_continues(struct store *store, const struct generation *now,
                        const struct generation *then);
/* A new generation with the definition of `then`, at the further one of the two positions.
 * `now` may be NULL. The caller holds ACCESS EXCLUSIVE. */
MUST_CHECK enum status sequence_restore(struct txn *txn, const struct generation *now,
                                        const struct generation *then, struct diag *diag);
/* Lowers the marks to the values that were given out, so that the next start skips none. For a
 * primary that stops, when all its sessions have ended. A failure costs only that gap. */
MUST_CHECK enum status sequences_return_ranges(struct store *store, struct diag *diag);
/* An applied mark. Inside the gate. */
void sequence_raise(struct store *store, const struct sequence_mark *mark);
/* EFFECT_SEQUENCE_SET at apply. Inside the gate. */
MUST_CHECK enum status sequence_apply_set(struct store *store, struct xid xid,
                                          const struct effect *effect, struct diag *diag);
/* The built-in sequence of object ids; at open of an empty store. */
void sequences_create_builtin(struct store *store);
