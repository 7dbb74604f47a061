/* seeds.h: the founding members, as [clustering] seeds names them: "name=host:port".
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "cluster/cluster.h"
#include "node/config/settings.h"

/* All founders, this node among them (it need not be listed when it is the only one).
 * `founders_out` has room for CLUSTER_MEMBERS_MAX. F0000 for seeds that cannot
 * be. */
MUST_CHECK enum status seeds_read(const struct settings *settings, struct member *founders_out,
                                  unsigned *count_out, struct diag *diag);
/* The same, but HOME/members.toml comes first. It outlives the data directory: a founder that
 * was alone, and loses its disk after the cluster has grown, must not found a second
 * cluster. A node that is a member already may listen on another port than its seed says. */
MUST_CHECK enum status seeds_load(struct vfs *vfs, const struct settings *settings,
                                  struct member *founders_out, unsigned *count_out,
                                  struct diag *diag);
/* F0000 if the node listens on loopback, and `founders` look for it elsewhere. It waits for the
 * name service. */
MUST_CHECK enum status seeds_check_listener(const struct settings *settings,
                                            const struct member *founders, unsigned count,
                                            struct diag *diag);
/* Writes that file unless seeds_load() gives today's members already. */
MUST_CHECK enum status seeds_save(struct vfs *vfs, const struct settings *settings,
                                  const struct cluster_state *state, struct diag *diag);
/* The line `seeds = [..]` for the node `name`. */
void seeds_print(const struct cluster_state *state, const char *name, struct buf *out);
/* Reads "host:port" or "[address]:port". Returns what is wrong with it, or NULL. */
const char *seeds_parse_address(const char *text, struct member *member);
