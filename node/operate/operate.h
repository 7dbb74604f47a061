/* operate.h: members, recovery and outlook, for REST and the start of a node.
 * Thread: any that may block, unless said.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "base/arena.h"
#include "cluster/changes.h"
#include "node/operate/history.h"

struct frontend;
struct settings;
struct member_admin;
struct recovery;
struct switchover;

/* ---- members.c ---- */
struct member_admin *member_admin_new(struct services *services, struct frontend *frontend,
                                      struct history *history, struct switchover *switchover);
/* Gives the history the last counts of transactions. The watch task must have ended. */
void member_admin_stop(struct member_admin *member_admin);
extern const struct member_ops member_admin_ops; /* their argument is a struct member_admin */
/* cluster_change_members(), audited. With result_out->needs_hand_over this node has handed its
 * role over instead, and the new primary must be asked. `user` NULL: the holder of a token. */
MUST_CHECK enum status operate_change(struct member_admin *member_admin,
                                      struct member_change change, const char *user,
                                      struct change_outcome *result_out, struct diag *diag);

/* ---- invite.c ---- */
void invite_draw(char text_out[INVITATION_TEXT_SIZE]); /* a secret */
void invite_digest(const char *secret, char digest_out[INVITATION_TEXT_SIZE]);
/* rustydb.toml for `member`, with its own SQL and REST ports. The text lies in the arena.
 * With a NULL `listen_host` it chooses one, and may wait for the name service. */
const char *invite_configuration(struct services *services, const struct settings *settings,
                                 const struct member *member, const char *listen_host,
                                 struct arena *arena);

/* ---- outlook.c; never blocks ---- */
/* One sentence: which failures the cluster survives now, and what to do next. */
const char *outlook_summary(struct services *services, struct arena *arena);

/* ---- recovery.c ---- */
struct recovery *recovery_new(struct services *services, struct history *history);
struct recovery_plan {
    struct member survivor; /* with the best log */
    struct log_survey log; /* its own; told_index and primary_heard_us are the highest of all */
    char site[SITE_NAME_MAX];
    char known[DIAG_TEXT_MAX], uncertain[DIAG_TEXT_MAX],
        lost[DIAG_TEXT_MAX]; /* commits, in words */
};
/* Asks the members within reach. STATUS_CONFLICT: they have a primary, or can elect one. */
MUST_CHECK enum status recovery_plan(struct recovery *recovery, const char *site,
                                     struct waiter *waiter, struct recovery_plan *plan_out,
                                     struct diag *diag);
/* Returns when the cluster has a primary again. */
MUST_CHECK enum status recovery_force(struct recovery *recovery,
                                      const struct recovery_plan *plan, struct waiter *waiter,
                                      struct diag *diag);

/* ---- rewind.c ---- */
/* Is there another site, and no checkpoint yet to which this node could go back? */
bool rewind_lacks_root(struct services *services);
/* These two run under the checkpointer's mutex: before each checkpoint, and in each round. */
void rewind_keep_root(struct services *services);
void rewind_release_roots(struct services *services);
/* Before the store is opened: takes it back to an older root if the cluster asks for that. */
MUST_CHECK enum status rewind_store(struct services *services, struct diag *diag);
