/* identity.c: see identity.h, and cluster_identity() in cluster/cluster.h.
 *
 * The Raft id is drawn once, when the directory is made, and is durable before anybody hears of
 * it. A directory that has content and no identity has lost a part of itself.
 * SPDX-License-Identifier: Apache-2.0 */
#include "cluster/membership/identity.h"
#include "base/clock.h"
#include "base/codec.h"
#include "base/data_dir.h"
#include "base/durable_file.h"
#include "base/errors.h"
#include "base/fault.h"
#include "base/rng.h"
#include "base/vfs.h"
#include "cluster/membership/restore_mark.h"
#include "cluster/membership/rewind.h"

#include <stdio.h>

#define IDENTITY_NAME "identity"
#define IDENTITY_MAGIC "RDBIDEN1"
#define US_PER_S 1000000

enum status
raft_dir_open(struct env *env, const char *data_dir, char *path, struct diag *diag)
{
    int length = snprintf(path, CLUSTER_PATH_MAX, "%s/raft", data_dir);
    if (length < 0 || length >= CLUSTER_PATH_MAX - 64) {
        return diag_fail(diag, STATUS_LIMIT, SQLSTATE_PROGRAM_LIMIT_EXCEEDED,
                         "path of the data directory is too long");
    }
    TRY(vfs_make_dir(env->vfs, data_dir, diag));
    TRY(vfs_make_dir(env->vfs, path, diag));
    return vfs_sync_dir(env->vfs, data_dir, diag);
}

static enum status
identity_decode(struct slice bytes, const char *cluster_name, const char *node_name,
                struct cluster_identity *out, struct diag *diag)
{
    struct reader reader = reader_make(bytes);
    out->id = read_u64(&reader);
    out->incarnation = read_u64(&reader);
    struct slice cluster = read_bytes(&reader), node = read_bytes(&reader);
    if (!reader_done(&reader) || out->id == 0) {
        return diag_fail(diag, STATUS_CORRUPT, SQLSTATE_DATA_CORRUPTED,
                         "the identity of this data directory cannot be read");
    }
    if (!slice_equal(cluster, slice_from_text(cluster_name)) ||
        !slice_equal(node, slice_from_text(node_name))) {
        diag_fail(diag, STATUS_INVALID, SQLSTATE_CONFIG_FILE_ERROR,
                  "this data directory belongs to node \"%.*s\" of cluster \"%.*s\"",
                  (int)node.size, (const char *)node.data, (int)cluster.size,
                  (const char *)cluster.data);
        diag_hint(diag, "Set [instance] name and [clustering] cluster_name to these, or change "
                        "[paths] data_dir.");
        return STATUS_INVALID;
    }
    return STATUS_OK;
}

enum status
identity_read(struct env *env, const char *raft_dir, const char *cluster_name,
              const char *node_name, struct cluster_identity *identity_out, struct diag *diag)
{
    struct buf bytes = BUF_EMPTY;
    *identity_out = (struct cluster_identity){0};
    enum status status =
        durable_file_read(env->vfs, raft_dir, IDENTITY_NAME, IDENTITY_MAGIC, &bytes, diag);
    if (status == STATUS_OK) {
        status =
            identity_decode(buf_slice(&bytes), cluster_name, node_name, identity_out, diag);
    }
    buf_deinit(&bytes);
    return status;
}

bool
identity_exists(const struct env *env, const char *data_dir)
{
    char path[CLUSTER_PATH_MAX];
    struct vfs_file *file = NULL;
    snprintf(path, sizeof(path), "%s/raft/" IDENTITY_NAME, data_dir);
    enum status status = vfs_open(env->vfs, path, VFS_READ, &file, NULL);
    vfs_close(file);
    return status != STATUS_NOT_FOUND;
}

struct search {
    const char *folder;
    bool is_found;
};

static void
note_file(void *arg, const char *name)
{
    struct search *search = arg;
    search->is_found |= data_dir_owns(search->folder, name);
}

static enum status
look_into(struct env *env, const char *data_dir, const char *name, bool *found,
          struct diag *diag)
{
    char path[CLUSTER_PATH_MAX];
    struct diag quiet = {0};
    snprintf(path, sizeof(path), "%s/%s", data_dir, name);
    struct search search = {.folder = name};
    enum status status = vfs_list(env->vfs, path, note_file, &search, &quiet);
    *found |= search.is_found;
    return status == STATUS_OK || status == STATUS_NOT_FOUND
               ? STATUS_OK
               : diag_fail(diag, status, quiet.sqlstate, "%s", quiet.message);
}

static uint64_t
random_id(struct env *env)
{
    struct rng rng; /* the clock: a directory made anew in the same process gets another id */
    rng_seed(&rng, env->seed ^ (uint64_t)clock_wall_us(env->clock));
    return 1 + rng_below(&rng, INT64_MAX); /* fits a bigint */
}

/* A new directory gets an id of its own. */
static enum status
draw_id(struct env *env, const char *data_dir, const char *cluster_name, const char *node_name,
        struct cluster_identity *out, struct diag *diag)
{
    bool content = false;
    TRY(look_into(env, data_dir, "wal", &content, diag));
    if (restore_mark_read(env, data_dir) != RESTORE_COMPLETE) { /* else it promised nothing */
        TRY(look_into(env, data_dir, "pages", &content, diag));
    }
    if (content) {
        diag_fail(
            diag, STATUS_CORRUPT, SQLSTATE_DATA_CORRUPTED,
            "data directory \"%s\" has content, but its identity (raft/identity) is missing",
            data_dir);
        diag_hint(diag,
                  "Without it nobody can tell what this node has promised to others. Bring "
                  "the folder \"raft\" back, or begin with an empty data directory.");
        return STATUS_CORRUPT;
    }
    if (fault_fires(env->faults, FAULT_CANARY_OLD_ID)) {
        out->id = member_key(cluster_name, node_name);
        return STATUS_OK;
    }
    out->id = random_id(env);
    return STATUS_OK;
}

static enum status
identity_write(struct env *env, const char *dir, const char *cluster_name,
               const char *node_name, const struct cluster_identity *identity,
               struct diag *diag)
{
    struct buf bytes = BUF_EMPTY;
    buf_u64(&bytes, identity->id);
    buf_u64(&bytes, identity->incarnation);
    buf_bytes(&bytes, slice_from_text(cluster_name));
    buf_bytes(&bytes, slice_from_text(node_name));
    enum status status = durable_file_write(env->vfs, dir, IDENTITY_NAME, IDENTITY_MAGIC,
                                            buf_slice(&bytes), diag);
    buf_deinit(&bytes);
    return status;
}

enum status
cluster_identity(struct env *env, const char *data_dir, const char *cluster_name,
                 const char *node_name, struct cluster_identity *identity_out,
                 struct diag *diag)
{
    char dir[CLUSTER_PATH_MAX];
    struct cluster_identity identity = {0};
    *identity_out = identity;
    TRY(raft_dir_open(env, data_dir, dir, diag));
    enum status status = identity_read(env, dir, cluster_name, node_name, &identity, diag);
    if (status == STATUS_NOT_FOUND) {
        status = draw_id(env, data_dir, cluster_name, node_name, &identity, diag);
    }
    TRY(status);
    struct rewind_mark mark;
    if (rewind_mark_read(env->vfs, dir, &mark, NULL) == STATUS_OK) {
        identity.id = random_id(env); /* it is about to forget what it acknowledged (rule 12) */
    }
    /* Of the clock, so that a data directory made anew does not repeat the old one's. */
    uint64_t now_s = (uint64_t)(clock_wall_us(env->clock) / US_PER_S);
    identity.incarnation = MAX(identity.incarnation + 1, now_s);
    TRY(identity_write(env, dir, cluster_name, node_name, &identity, diag));
    *identity_out = identity;
    return STATUS_OK;
}
