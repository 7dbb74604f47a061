/* sender.h: log entries on their way to other members.
 *
 * Promises: entries that the log has in memory are sent at once. Older ones are read by a
 *           thread and sent when they have come: the cluster loop never waits for a disk. To
 *           one member they go in order, in messages of bounded size, and wait while the way
 *           to it is crowded.
 * Owns:     the reading thread, which begins with the first entry that is on disk only.
 * Borrows:  env, loop, wal.
 * Thread:   the cluster loop; the callbacks come on it, perhaps from inside the calls.
 * Fails:    log that cannot be read is damage: `failed`. Log that is gone is not sent, nor
 *           what waits for a member that is out of reach: the member refuses what follows, and
 *           the core finds out how far it is behind.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "base/env.h"
#include "base/loop.h"
#include "cluster/log/wal.h"
#include "cluster/transport/message.h"

struct sender;

struct sender_options {
    struct env *env;
    struct loop *loop;
    struct wal *wal;
    void (*send)(void *arg, uint64_t to_id, const struct peer_message *message);
    bool (*reaches)(void *arg, uint64_t to_id); /* these two: see core_ops */
    bool (*is_crowded)(void *arg, uint64_t to_id);
    void (*failed)(void *arg, const struct diag *diag);
    void *arg;
};

struct sender *sender_new(const struct sender_options *options);
void sender_delete(struct sender *sender); /* takes sender; the loop has stopped */
/* Sends `append` with the `count` entries behind its prev_index; 0: as it is. Entries that
 * have left before take the place of all that waits for that member. */
void sender_append(struct sender *sender, uint64_t to_id, const struct peer_message *append,
                   unsigned count);
/* Sends what has waited for a crowded way, if that is free now. Each append does so, too. */
void sender_resume(struct sender *sender);
/* This member does not lead any more, or in another term: what still waits is not sent. */
void sender_forget(struct sender *sender);
