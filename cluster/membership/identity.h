/* identity.h: data/raft/, and in it who this data directory is.
 * Thread: any, one at a time.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "base/env.h"
#include "cluster/cluster.h"

#define CLUSTER_PATH_MAX 4096

/* Makes data/raft/ if it is missing; `path` has CLUSTER_PATH_MAX bytes. */
MUST_CHECK enum status raft_dir_open(struct env *env, const char *data_dir, char *path,
                                     struct diag *diag);
/* False: no server has started on this data directory yet. */
bool identity_exists(const struct env *env, const char *data_dir);
/* The identity that cluster_identity() has read or made. */
MUST_CHECK enum status identity_read(struct env *env, const char *raft_dir,
                                     const char *cluster_name, const char *node_name,
                                     struct cluster_identity *identity_out, struct diag *diag);
