/* members.h: what the verbs for members and sites share. Functions take their `request`, and
 * return an exit status.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "cli/verb.h"

/* Calls /api/v1/cluster/`action` on the primary, and again on the next one if it hands over.
 * The caller owns *answer_out. */
int members_call(const struct verb *verb, const char *action, json_t *request,
                 json_t **answer_out);
/* The same for add-node and replace; prints the join token. `authority_dir` may be NULL. */
int members_invite(const struct verb *verb, const char *action, json_t *request,
                   const char *authority_dir);
/* Was the cluster named by its local directory alone? */
bool members_are_local(const struct verb *verb);
/* Moves votes and primary to `site` through the log, so that nothing is lost. */
int site_switch(const struct verb *verb, const char *site, bool dry_run);
/* Prints what a node of this machine says of a cluster without a quorum. */
void recover_print_outlook(const struct verb *verb);
