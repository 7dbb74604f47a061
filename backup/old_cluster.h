/* old_cluster.h: data directories of format 1, and their servers, which run on copies.
 *
 * Promises: the originals are only read. The servers end with this process.
 * Borrows:  the arena, in which all texts lie.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "cluster/cluster.h"
#include "node/config/settings.h"

#include <libpq-fe.h>
#include <sys/types.h>

struct old_member {
    const char *name, *host; /* format 1 had members on loopback only */
    unsigned peer_port;
    /* Set by the caller if the member takes part, else NULL. */
    const char *data_dir;
    const struct settings *settings;
    /* while its server runs */
    const char *home;
    unsigned sql_port;
    pid_t pid;
};

struct old_cluster {
    const char *name;
    unsigned count;
    struct old_member members[CLUSTER_MEMBERS_MAX];
};

bool old_directory_is(const char *data_dir, struct arena *arena);
/* The cluster that such a directory belongs to, and the directory's place in it. */
MUST_CHECK enum status old_cluster_read(const char *data_dir, struct arena *arena,
                                        struct old_cluster *cluster_out, unsigned *self_out,
                                        struct diag *diag);
bool old_cluster_equal(const struct old_cluster *one, const struct old_cluster *other);

struct old_start {
    const char *program, *scratch_dir;
};
/* Starts the members that take part, which must be a majority. Stop the cluster in any case. */
MUST_CHECK enum status old_cluster_start(struct old_cluster *cluster, struct old_start start,
                                         struct arena *arena, struct diag *diag);
/* Waits for a session that sees all commits. The caller finishes it. */
MUST_CHECK enum status old_cluster_connect(struct old_cluster *cluster, struct arena *arena,
                                           PGconn **session_out, struct diag *diag);
void old_cluster_stop(struct old_cluster *cluster);
