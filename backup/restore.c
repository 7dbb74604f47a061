/* restore.c: see restore.h. SPDX-License-Identifier: Apache-2.0 */
#include "backup/restore.h"
#include "backup/chain.h"
#include "backup/place.h"
#include "backup/unpack.h"
#include "base/durable_file.h"
#include "base/errors.h"
#include "base/folder_link.h"
#include "base/link_locks.h"
#include "base/owner.h"
#include "cluster/membership/restore_mark.h"
#include "node/backup/restore_install.h"
#include "node/config/sites.h"
#include "node/security/data_key.h"

#include <errno.h>
#include <inttypes.h>
#include <sys/stat.h>
#include <unistd.h>

#define REQUEST_MAGIC "RDBREQU1"

struct restoring {
    struct tool *tool;
    const struct restore_options *options;
    const char *stage;
    struct env env;           /* with the cipher of the new directory */
    struct settings settings; /* the instance's, or those of the key file */
    struct chain chain;
    struct mapping mapping;
    struct master_keys masters; /* for the archive */
    struct log_history *history;
    struct replay_target target; /* that of the options, as replay_select() has completed it */
    struct vfs_file *lock;
    struct link_locks link_locks;
};

static bool
exists(struct restoring *r, const char *dir, const char *name)
{
    return access(tool_join(r->tool, dir, name), F_OK) == 0;
}

/* ---- what is to be restored ---- */

/* The configuration decides whether the directory is encrypted, for the server would refuse the
 * other kind. Without one, the directory is encrypted if the backup is. */
static enum status
read_settings(struct restoring *r, struct diag *diag)
{
    const struct restore_options *options = r->options;
    const struct backup_head *head = &r->chain.files[0].head;
    const char *home =
        options->home != NULL ? options->home : tool_parent(r->tool, options->data_dir);
    r->settings =
        settings_of_key_file(chain_is_encrypted(&r->chain) ? options->key_file : NULL);
    if (options->home == NULL && !exists(r, home, "conf/rustydb.toml")) {
        return STATUS_OK;
    }
    TRY(settings_load(r->env.vfs, home, &r->tool->arena, &r->settings, diag));
    if (r->settings.storage_page_size == head->page_size) {
        return STATUS_OK;
    }
    diag_fail(diag, STATUS_INVALID, SQLSTATE_CONFIG_FILE_ERROR,
              "the backup has another page size than \"%s/conf/rustydb.toml\"", home);
    diag_hint(diag, "Set [storage] page_size = %u on all nodes.", head->page_size);
    return STATUS_INVALID;
}

static uint64_t
wanted_cluster(const char *history, const struct backup_head *backup)
{
    return history == NULL || strcmp(history, "latest") == 0 ? HISTORY_LATEST
           : strcmp(history, "current") == 0                 ? backup->lineage.cluster_id
                                                             : backup_id_parse(history);
}

static enum status
open_archive(struct restoring *r, struct diag *diag)
{
    const struct restore_options *options = r->options;
    const struct backup_head *head = &r->chain.files[0].head;
    const char *raft_dir = tool_join(r->tool, options->data_dir, "raft");
    struct log_history_options wanted = {.dir = options->archive_dir,
                                         .backup_dir = tool_parent(r->tool, options->input),
                                         .backup = head,
                                         .masters = &r->masters,
                                         .cluster_id = wanted_cluster(options->history, head),
                                         .time_us = options->target.time_us};
    struct membership old;
    if (membership_read(r->env.vfs, raft_dir, &old, NULL) == STATUS_OK) {
        wanted.member_cluster_id = old.cluster_id;
        wanted.member_timeline = old.members.timeline;
    }
    TRY(log_history_open(r->tool, &wanted, &r->history, diag));
    r->target = options->target;
    TRY(replay_select(r->history, &r->target, replay_start(head), diag));
    return replay_check_target(head, r->target, diag);
}

/* The backups and --key-file are opened first, so they may be readable by root alone. */
static enum status
open_inputs(struct restoring *r, struct diag *diag)
{
    const struct restore_options *options = r->options;
    bool has_own_keys = options->key_file != NULL || options->masters != NULL;
    TRY(mapping_parse(options->tablespace_mapping, options->data_dir, &r->tool->arena,
                      &r->mapping, diag));
    TRY(chain_open(r->tool, options->input, &r->chain, diag));
    const struct backup_head *head = &r->chain.files[0].head;
    r->chain.thread_count = options->thread_count;
    if (options->is_incremental && head->type == BACKUP_FULL) {
        diag_fail(diag, STATUS_INVALID, SQLSTATE_WRONG_OBJECT_TYPE, "\"%s\" is a full backup",
                  options->input);
        diag_hint(diag, "Leave out --incremental.");
        return STATUS_INVALID;
    }
    if (options->masters != NULL) {
        r->masters = *options->masters;
    } else {
        TRY(tool_read_keys(r->tool, options->key_file, NULL, &r->masters, diag));
    }
    const char *dir = options->data_dir;
    TRY(owner_become(access(dir, F_OK) == 0 ? dir : tool_parent(r->tool, dir), diag));
    TRY(read_settings(r, diag));
    TRY(has_own_keys ? STATUS_OK : master_keys_read(&r->settings, &r->masters, diag));
    for (size_t i = 0; i < r->chain.count; i++) {
        TRY(backup_reader_unlock(&r->chain.files[i], &r->masters, diag));
    }
    return options->archive_dir == NULL ? STATUS_OK : open_archive(r, diag);
}

/* ---- where it goes ---- */

/* `sudo mkdir data` gives the folder to root, and the server could not open root's files. */
static void
warn_of_other_owner(struct restoring *r)
{
    struct stat home;
    if (geteuid() == 0 && r->settings.home != NULL && stat(r->settings.home, &home) == 0 &&
        home.st_uid != 0) {
        fprintf(stderr,
                "WARNING: the data directory belongs to root, and its instance does not\n"
                "HINT: Before the start, run: chown -R %u:%u %s\n",
                home.st_uid, home.st_gid, r->options->data_dir);
    }
}

static enum status
check_place(struct restoring *r, struct diag *diag)
{
    const char *dir = r->options->data_dir;
    if (exists(r, dir, "conf/rustydb.toml")) {
        diag_fail(diag, STATUS_INVALID, SQLSTATE_INVALID_PARAMETER_VALUE,
                  "\"%s\" is the home of an instance, not its data directory", dir);
        diag_hint(diag, "Give --data-dir %s/data, or what [paths] data_dir says.", dir);
        return STATUS_INVALID;
    }
    const char *folder = access(dir, F_OK) == 0 ? dir : tool_parent(r->tool, dir);
    if (access(tool_join(r->tool, folder, "."), W_OK) != 0) {
        enum status status = diag_errno(diag, errno, "write into \"%s\"", folder);
        diag_hint(diag,
                  "--data-dir must be a folder of the server's user, or a new name in one.");
        return status;
    }
    return STATUS_OK;
}

/* A restore that removed what it reads could not be repeated. */
static enum status
check_inputs_stay(const struct restore_options *options, struct diag *diag)
{
    const char *const inputs[] = {options->input, options->archive_dir, options->key_file};
    for (size_t i = 0; i < ARRAY_SIZE(inputs); i++) {
        if (inputs[i] != NULL && data_dir_folders_have(options->data_dir, inputs[i])) {
            diag_fail(diag, STATUS_INVALID, SQLSTATE_INVALID_PARAMETER_VALUE,
                      "\"%s\" lies in a folder that the restore empties", inputs[i]);
            diag_hint(diag, "Move it out of \"%s\" and of the folders that are linked there.",
                      options->data_dir);
            return STATUS_INVALID;
        }
    }
    return STATUS_OK;
}

static enum status
lock_directory(struct restoring *r, struct diag *diag)
{
    const char *dir = r->options->data_dir;
    TRY(vfs_make_dir(r->env.vfs, dir, diag));
    TRY(vfs_sync_dir(r->env.vfs, tool_parent(r->tool, dir), diag));
    enum status status = open_locked(dir, VFS_READ, &r->lock, diag);
    if (status == STATUS_CONFLICT) {
        diag_fail(diag, status, SQLSTATE_LOCK_FILE_EXISTS,
                  "a server or another restore is running on data directory \"%s\"", dir);
        diag_hint(diag, "Stop it first, for example with `systemctl stop rustydb`.");
    }
    TRY(status);
    return link_locks_take(r->env.vfs, dir, &r->link_locks, diag);
}

/* What decides the content of the restored database. */
static const char *
describe_request(struct restoring *r)
{
    const struct restore_options *options = r->options;
    char transaction[GTID_TEXT_MAX];
    gtid_format(options->target.transaction, transaction);
    return arena_printf(&r->tool->arena,
                        "backup=%016" PRIx64 " archive=%s position=%" PRIu64 " time_us=%" PRId64
                        " transaction=%s%s%s",
                        r->chain.files[0].head.id,
                        options->archive_dir != NULL ? options->archive_dir : "",
                        options->target.position, options->target.time_us, transaction,
                        options->history != NULL ? " history=" : "",
                        options->history != NULL ? options->history : "");
}

/* A kill may come after the last step, so a finished restore can be repeated, too. */
static bool
is_repeated(struct restoring *r)
{
    struct buf before = BUF_EMPTY;
    bool is_same = durable_file_read(r->env.vfs, r->options->data_dir, RESTORE_REQUEST_NAME,
                                     REQUEST_MAGIC, &before, NULL) == STATUS_OK &&
                   slice_equal(buf_slice(&before), slice_from_text(describe_request(r)));
    buf_deinit(&before);
    return is_same;
}

/* Empty folders, such as mount points, are no content. Nor is what a killed restore leaves. */
static void
note_content(void *has_content, const char *name)
{
    static const char *const ignored[] = {"lost+found", RESTORE_STAGE_DIR, "pages", "wal",
                                          "raft"};
    bool is_ignored = false;
    for (size_t i = 0; i < ARRAY_SIZE(ignored); i++) {
        is_ignored |= strcmp(name, ignored[i]) == 0;
    }
    *(bool *)has_content |= !is_ignored;
}

/* Refuses a directory whose content must not be replaced. */
static enum status
check_content(struct restoring *r, struct diag *diag)
{
    const char *dir = r->options->data_dir;
    struct place place;
    if (restore_stage_is_foreign(&r->env, dir)) {
        diag_fail(diag, STATUS_INVALID, SQLSTATE_WRONG_OBJECT_TYPE,
                  "\"%s\" has files that are not those of a restore", r->stage);
        diag_hint(diag, "Move them elsewhere: the restore needs that folder.");
        return STATUS_INVALID;
    }
    TRY(place_read(r->tool, dir, &place, diag));
    bool has_content = place.has_files;
    if (exists(r, dir, ".")) {
        TRY(vfs_list(r->env.vfs, dir, note_content, &has_content, diag));
    }
    /* Other programs have folders "wal" or "raft", too. */
    if (has_content && !(place.has_files ? place.has_proof : place.has_folder)) {
        diag_fail(diag, STATUS_INVALID, SQLSTATE_WRONG_OBJECT_TYPE,
                  "\"%s\" is not empty, and is not a data directory of RustyDB", dir);
        diag_hint(diag, "Name a data directory, an empty folder or a new one.");
        return STATUS_INVALID;
    }
    TRY(place_check(&place, diag));
    enum restore_state state = restore_mark_read(&r->env, dir);
    if (!has_content || r->options->force ||
        (state == RESTORE_COMPLETE ? r->options->is_incremental || is_repeated(r)
                                   : state != RESTORE_NONE)) {
        return STATUS_OK;
    }
    diag_fail(diag, STATUS_CONFLICT, SQLSTATE_DUPLICATE_OBJECT,
              "data directory \"%s\" is not empty", dir);
    diag_hint(diag, "Add --force to replace its database, or name an empty directory.");
    return STATUS_CONFLICT;
}

/* Data that a killed restore has left half installed is installed first, because the stage is
 * about to be emptied. If that fails, no server may take the next stage for the rest of it. */
static enum status
claim_directory(struct restoring *r, struct diag *diag)
{
    const char *dir = r->options->data_dir;
    TRY(lock_directory(r, diag));
    TRY(check_content(r, diag));
    TRY(folder_links_check(r->env.vfs, tool_join(r->tool, dir, "pages"), diag));
    TRY(vfs_make_dir(r->env.vfs, tool_join(r->tool, dir, "raft"), diag));
    TRY(vfs_sync_dir(r->env.vfs, dir, diag));
    return restore_install_resume(&r->env, dir, NULL) == STATUS_OK
               ? STATUS_OK
               : restore_mark_write(&r->env, dir, RESTORE_UNFINISHED, diag);
}

/* ---- the new data ---- */

static enum status
work_on_store(struct restoring *r, struct restore_result *result, struct diag *diag)
{
    struct store *store = NULL;
    struct store_options options = {.env = &r->env,
                                    .dir = r->stage,
                                    .page_size = result->page_size,
                                    .read_entry = log_history_read_part,
                                    .log_arg = r->history};
    TRY(offline_store_open(options, &store, diag));
    enum status status = STATUS_OK;
    if (r->history != NULL) {
        status = replay(store, r->history, r->target, &result->end, diag);
    }
    if (status == STATUS_OK && r->options->verify) {
        status = offline_store_verify(store, result->end.point.state_hash, diag);
    }
    store_close(store);
    return status;
}

static enum status
make_stage(struct restoring *r, struct diag *diag)
{
    TRY(restore_stage_remove(&r->env, r->options->data_dir, diag));
    TRY(vfs_make_dir(r->env.vfs, r->stage, diag));
    TRY(vfs_sync_dir(r->env.vfs, r->options->data_dir, diag));
    return durable_file_write(r->env.vfs, r->stage, RESTORE_REQUEST_NAME, REQUEST_MAGIC,
                              slice_from_text(describe_request(r)), diag);
}

/* Without a replay the pages stay as the backup has them, so its own version can open them. */
static enum status
fill_stage(struct restoring *r, struct restore_result *result, struct diag *diag)
{
    TRY(make_stage(r, diag));
    r->settings.paths_data_dir = r->stage;
    TRY(data_key_open(&r->env, &r->settings, &r->env.cipher, diag));
    result->is_encrypted = r->env.cipher != NULL;
    TRY(chain_extract(&r->chain, &r->env, r->stage,
                      r->options->without_tablespaces ? NULL : &r->mapping, diag));
    TRY(r->history != NULL || r->options->verify ? work_on_store(r, result, diag) : STATUS_OK);
    result->end.point.restored_us = clock_wall_us(r->env.clock);
    return restore_point_write(r->env.vfs, r->stage, &result->end.point, diag);
}

/* Hours may have passed since check_content(). */
static enum status
check_before_install(struct restoring *r, struct diag *diag)
{
    struct place place;
    TRY(place_read(r->tool, r->options->data_dir, &place, diag));
    TRY(place_check(&place, diag));
    return place_check_room(r->tool, r->options->data_dir, diag);
}

/* A file that the home has already is newer than the backup, and stays. */
static void
bring_sites(struct restoring *r)
{
    struct diag why = {0};
    const char *sites = r->chain.files[0].head.sites, *data_dir = r->options->data_dir;
    const char *home =
        r->options->home != NULL ? r->options->home : tool_parent(r->tool, data_dir);
    if (sites[0] == '\0' || r->options->is_scratch || exists(r, home, SITES_FILE_NAME)) {
        return;
    }
    if (exists(r, home, "conf") && sites_write(r->env.vfs, home, sites, &why) == STATUS_OK) {
        fprintf(stderr,
                "the backup's sites and permanent learners are in %s/" SITES_FILE_NAME "\n",
                home);
    } else {
        fprintf(stderr,
                "WARNING: to keep the sites, put these lines into " SITES_FILE_NAME
                " in the node's home before it starts:\n%s",
                sites);
    }
}

static enum status
install(struct restoring *r, struct diag *diag)
{
    enum status status = restore_install(&r->env, r->options->data_dir, diag);
    if (status != STATUS_OK) {
        diag_detail(diag, "The new data is complete in \"%s\", and the old data may be gone.",
                    r->stage);
        diag_hint(diag, "Remove the cause, and run the same command again.");
    }
    return status;
}

/* ---- all of it ---- */

/* It takes no lock, so it can be run before the server is stopped. */
static enum status
run_dry(struct restoring *r, struct restore_result *result, struct diag *diag)
{
    TRY(check_content(r, diag));
    TRY(chain_check_version(&r->chain, diag));
    for (size_t i = 0; i < r->chain.count; i++) {
        TRY(unpack_file(&r->chain.files[i], NULL, r->chain.thread_count, diag));
    }
    return r->history != NULL ? replay(NULL, r->history, r->target, &result->end, diag)
                              : STATUS_OK;
}

static enum status
run(struct restoring *r, struct restore_result *result, struct diag *diag)
{
    TRY(check_inputs_stay(r->options, diag));
    TRY(open_inputs(r, diag));
    const struct backup_head *head = &r->chain.files[0].head;
    *result = (struct restore_result){.end = replay_start(head), .page_size = head->page_size};
    TRY(check_place(r, diag));
    warn_of_other_owner(r);
    if (r->options->is_dry_run) {
        return run_dry(r, result, diag);
    }
    TRY(claim_directory(r, diag));
    struct cleanup *cleanup = r->options->is_scratch ? NULL : r->tool->cleanup;
    cleanup_note(cleanup, LEFTOVER_STAGE, r->options->data_dir);
    enum status status = fill_stage(r, result, diag);
    status = status == STATUS_OK ? check_before_install(r, diag) : status;
    if (status == STATUS_OK) {
        cleanup_defer(cleanup);
        bring_sites(r);
        return install(r, diag);
    }
    if (strcmp(diag->sqlstate, SQLSTATE_DISK_FULL) == 0) {
        diag_hint(diag,
                  "The new data is written beside the old: make room in \"%s\", and in the "
                  "locations of the backup's tablespaces.",
                  r->options->data_dir);
    }
    if (restore_stage_remove(&r->env, r->options->data_dir, NULL) == STATUS_OK) {
        (void)rmdir(tool_join(r->tool, r->options->data_dir, "raft")); /* if it is empty */
    }
    cleanup_note(cleanup, LEFTOVER_STAGE, NULL);
    return status;
}

enum status
restore(struct tool *tool, const struct restore_options *options,
        struct restore_result *result_out, struct diag *diag)
{
    struct restoring r = {.tool = tool,
                          .options = options,
                          .stage = tool_join(tool, options->data_dir, RESTORE_STAGE_DIR),
                          .env = tool->env};
    *result_out = (struct restore_result){0};
    enum status status = run(&r, result_out, diag);
    log_history_close(r.history);
    chain_close(&r.chain);
    master_keys_wipe(&r.masters);
    cipher_delete(r.env.cipher);
    link_locks_release(&r.link_locks);
    vfs_close(r.lock);
    return status;
}
