/* sites.h: HOME/sites.toml: the members' sites, and which members stay learners.
 *
 * The list of members has both, but a restore founds a new list. So the file outlives the data
 * directory, as members.toml does, which release 0.6.0 ignores if it has a second key.
 * Thread: any that may block.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "cluster/cluster.h"
#include "node/config/settings.h"

#define SITES_FILE_NAME "sites.toml"

/* The file's lines, which a backup carries too. There are none if all members are to vote and
 * are in the founders' site. */
const char *sites_text(const struct cluster_state *state, struct arena *arena);
MUST_CHECK enum status sites_write(struct vfs *vfs, const char *home, const char *text,
                                   struct diag *diag);
/* Writes the file, or removes it if it would have no lines. */
MUST_CHECK enum status sites_save(struct vfs *vfs, const struct settings *settings,
                                  const struct cluster_state *state, struct diag *diag);
/* Tells the founders of a restored directory what the file has; other names are passed over.
 * This node gets a vote. If its site had none, the votes move there. F0000 for a wrong file. */
MUST_CHECK enum status sites_restore(struct vfs *vfs, const struct settings *settings,
                                     struct member *founders, unsigned count,
                                     struct diag *diag);
