/* operate.h: members, recovery and outlook, for REST, upkeep and the start of a node.
 * Thread: any that may block, unless said.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "base/arena.h"
#include "cluster/changes.h"
#include "node/operate/history.h"

/* ---- members.c ---- */
extern const struct member_ops node_member_ops;
/* Upkeep, each turn. `listed_index` is its memory from turn to turn, zero at first. */
void operate_watch(struct node *node, uint64_t *listed_index);
/* cluster_change_members(), audited. With result_out->needs_hand_over this node has handed its
 * role over instead, and the new primary must be asked. `user` NULL: the holder of a token. */
MUST_CHECK enum status operate_change(struct node *node, struct member_change change,
                                      const char *user, struct change_outcome *result_out,
                                      struct diag *diag);

/* ---- invite.c ---- */
void invite_draw(char text_out[INVITATION_TEXT_SIZE]); /* a secret */
void invite_digest(const char *secret, char digest_out[INVITATION_TEXT_SIZE]);
/* rustydb.toml for `member`, with its own SQL and REST ports. The text lies in the arena. */
const char *invite_configuration(struct node *node, const struct member *member,
                                 const char *listen_host, struct arena *arena);

/* ---- outlook.c; never blocks ---- */
/* One sentence: which failures the cluster survives now, and what to do next. */
const char *outlook_summary(struct node *node, struct arena *arena);

/* ---- recovery.c ---- */
struct recovery_plan {
    struct member survivor; /* with the best log */
    struct log_survey log; /* its own; told_index and primary_heard_us are the highest of all */
    char site[SITE_NAME_MAX];
    char known[DIAG_TEXT_MAX], uncertain[DIAG_TEXT_MAX],
        lost[DIAG_TEXT_MAX]; /* commits, in words */
};
/* Asks the members within reach. STATUS_CONFLICT: they have a primary, or can elect one. */
MUST_CHECK enum status recovery_plan(struct node *node, const char *site, struct waiter *waiter,
                                     struct recovery_plan *plan_out, struct diag *diag);
/* Returns when the cluster has a primary again. */
MUST_CHECK enum status recovery_force(struct node *node, const struct recovery_plan *plan,
                                      struct waiter *waiter, struct diag *diag);

/* ---- rewind.c ---- */
/* Is there another site, and no checkpoint yet to which this node could go back? */
bool rewind_lacks_root(struct node *node);
void rewind_keep_root(struct node *node);     /* before each checkpoint, under checkpoint_mu */
void rewind_release_roots(struct node *node); /* each turn of the checkpoint thread */
/* Before the store is opened: takes it back to an older root if the cluster asks for that. */
MUST_CHECK enum status rewind_store(struct node *node, struct diag *diag);
