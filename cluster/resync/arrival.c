/* arrival.c: see arrival.h. Every step may be repeated.
 * SPDX-License-Identifier: Apache-2.0 */
#include "cluster/resync/arrival.h"
#include "base/codec.h"
#include "base/durable_file.h"
#include "base/folder_link.h"
#include "base/log.h"
#include "base/vfs.h"
#include "cluster/membership/identity.h"

#include <inttypes.h>
#include <stdio.h>

#define ARRIVAL_NAME "arrival"
#define ARRIVAL_MAGIC "RDBARRV1"

enum phase { PHASE_REMOVE = 1, PHASE_MOVE = 2 };

/* ---- the mark ---- */

static enum status
write_mark(struct env *env, const char *raft_dir, enum phase phase,
           const struct arrival *arrival, struct diag *diag)
{
    struct buf bytes = BUF_EMPTY;
    buf_u8(&bytes, (uint8_t)phase);
    buf_u64(&bytes, arrival->index);
    buf_u64(&bytes, arrival->term);
    buf_u64(&bytes, arrival->known_term);
    membership_encode(&arrival->membership, &bytes);
    enum status status = durable_file_write(env->vfs, raft_dir, ARRIVAL_NAME, ARRIVAL_MAGIC,
                                            buf_slice(&bytes), diag);
    buf_deinit(&bytes);
    return status;
}

static enum status
read_mark(struct env *env, const char *raft_dir, enum phase *phase_out,
          struct arrival *arrival_out, struct diag *diag)
{
    struct buf bytes = BUF_EMPTY;
    TRY(durable_file_read(env->vfs, raft_dir, ARRIVAL_NAME, ARRIVAL_MAGIC, &bytes, diag));
    struct reader reader = reader_make(buf_slice(&bytes));
    *phase_out = (enum phase)read_u8(&reader);
    *arrival_out = (struct arrival){.index = read_u64(&reader)};
    arrival_out->term = read_u64(&reader);
    arrival_out->known_term = read_u64(&reader);
    enum status status = membership_decode(read_slice(&reader, reader_left(&reader)),
                                           &arrival_out->membership, diag);
    buf_deinit(&bytes);
    return status;
}

enum status
arrival_note(struct env *env, const char *data_dir, const struct arrival *arrival,
             struct diag *diag)
{
    char raft_dir[CLUSTER_PATH_MAX];
    TRY(raft_dir_open(env, data_dir, raft_dir, diag));
    return write_mark(env, raft_dir, PHASE_REMOVE, arrival, diag);
}

/* ---- files ---- */

struct sweep {
    struct vfs *vfs;
    const char *folder;    /* `from`, below the data directory */
    const char *from, *to; /* `to` NULL: remove */
    enum status status;
    struct diag *diag;
};

/* To a folder that is a volume of its own the file is copied. The original goes last, so that a
 * crash leaves it to be copied again. */
static enum status
move_file(const struct sweep *sweep, const char *from, const char *to)
{
    enum status status = vfs_rename(sweep->vfs, from, to, sweep->diag);
    if (status != STATUS_UNSUPPORTED) {
        return status;
    }
    TRY(vfs_copy(sweep->vfs, from, to, sweep->diag));
    TRY(vfs_sync_dir(sweep->vfs, sweep->to, sweep->diag));
    return vfs_remove(sweep->vfs, from, sweep->diag);
}

static void
sweep_file(void *arg, const char *name)
{
    struct sweep *sweep = arg;
    char from[CLUSTER_PATH_MAX + 256], to[CLUSTER_PATH_MAX + 256];
    if (sweep->status != STATUS_OK || !data_dir_owns(sweep->folder, name)) {
        return;
    }
    snprintf(from, sizeof(from), "%s/%s", sweep->from, name);
    if (sweep->to == NULL) {
        sweep->status = vfs_remove(sweep->vfs, from, sweep->diag);
        return;
    }
    snprintf(to, sizeof(to), "%s/%s", sweep->to, name);
    sweep->status = move_file(sweep, from, to);
}

/* Of our files in one folder; both folders' names are durable afterwards. They are before, too:
 * a name that may be lost yet would take the file with it that has another one now. */
enum status
arrival_move(struct env *env, const char *data_dir, const char *from, const char *to,
             struct diag *diag)
{
    char from_path[CLUSTER_PATH_MAX], to_path[CLUSTER_PATH_MAX];
    snprintf(from_path, sizeof(from_path), "%s/%s", data_dir, from);
    snprintf(to_path, sizeof(to_path), "%s/%s", data_dir, to == NULL ? "" : to);
    struct sweep sweep = {.vfs = env->vfs,
                          .folder = from,
                          .from = from_path,
                          .to = to == NULL ? NULL : to_path,
                          .diag = diag};
    if (to != NULL) {
        TRY(vfs_make_dir(env->vfs, to_path, diag));
        TRY(vfs_sync_dir(env->vfs, data_dir, diag));
    }
    struct diag quiet = {0};
    enum status status = vfs_sync_dir(env->vfs, from_path, &quiet);
    if (status == STATUS_OK) {
        status = vfs_list(env->vfs, from_path, sweep_file, &sweep, &quiet);
    }
    if (status == STATUS_NOT_FOUND) {
        return STATUS_OK;
    }
    if (status != STATUS_OK) {
        return diag_fail(diag, status, quiet.sqlstate, "%s", quiet.message);
    }
    TRY(sweep.status);
    if (to != NULL) {
        TRY(vfs_sync_dir(env->vfs, to_path, diag));
    }
    return vfs_sync_dir(env->vfs, from_path, diag);
}

enum status
arrival_empty(struct env *env, const char *data_dir, const char *folder, struct diag *diag)
{
    char path[CLUSTER_PATH_MAX];
    snprintf(path, sizeof(path), "%s/%s", data_dir, folder);
    TRY(folder_links_remove(env->vfs, path, diag));
    return arrival_move(env, data_dir, folder, NULL, diag);
}

/* ---- phases ---- */

/* What this member has promised stays: its vote counts in that term still. */
static enum status
raise_term(struct env *env, const char *raft_dir, uint64_t term, struct diag *diag)
{
    struct hard_state state = {0};
    enum status status = hard_state_read(env->vfs, raft_dir, &state, diag);
    if (status != STATUS_OK && status != STATUS_NOT_FOUND) {
        return status;
    }
    if (status == STATUS_OK && state.term >= term) {
        return STATUS_OK;
    }
    state = (struct hard_state){.term = term};
    return hard_state_write(env->vfs, raft_dir, &state, diag);
}

static enum status
remove_old(struct env *env, const char *data_dir, const char *raft_dir,
           const struct arrival *arrival, struct diag *diag)
{
    TRY(arrival_empty(env, data_dir, "pages", diag));
    TRY(arrival_empty(env, data_dir, "wal", diag));
    TRY(raise_term(env, raft_dir, MAX(arrival->term, arrival->known_term), diag));
    TRY(membership_write(env->vfs, raft_dir, &arrival->membership, diag));
    return write_mark(env, raft_dir, PHASE_MOVE, arrival, diag);
}

/* The log's mark last: a log without it would be damage, and so would it without its log. */
static enum status
move_new(struct env *env, const char *data_dir, const char *raft_dir, struct diag *diag)
{
    char path[CLUSTER_PATH_MAX + 32];
    TRY(arrival_move(env, data_dir, COMING_DIR "/pages", "pages", diag));
    TRY(arrival_move(env, data_dir, COMING_DIR "/wal", "wal", diag));
    TRY(arrival_move(env, data_dir, COMING_DIR "/raft", "raft", diag));
    snprintf(path, sizeof(path), "%s/%s", raft_dir, ARRIVAL_NAME);
    TRY(vfs_remove(env->vfs, path, diag));
    return vfs_sync_dir(env->vfs, raft_dir, diag);
}

enum status
arrival_install(struct env *env, const char *data_dir, struct diag *diag)
{
    char raft_dir[CLUSTER_PATH_MAX];
    enum phase phase = PHASE_REMOVE;
    struct arrival arrival;
    struct diag quiet = {0};
    TRY(raft_dir_open(env, data_dir, raft_dir, diag));
    enum status status = read_mark(env, raft_dir, &phase, &arrival, &quiet);
    if (status == STATUS_NOT_FOUND) {
        return STATUS_OK;
    }
    if (status != STATUS_OK) {
        return diag_fail(diag, status, quiet.sqlstate, "%s", quiet.message);
    }
    if (phase == PHASE_REMOVE) {
        TRY(remove_old(env, data_dir, raft_dir, &arrival, diag));
    }
    TRY(move_new(env, data_dir, raft_dir, diag));
    log_info(env->log, "cluster",
             "a checkpoint of position %" PRIu64
             " from another member took the place of what this data directory had",
             arrival.index);
    return STATUS_OK;
}
