/* restore.c: see restore.h. SPDX-License-Identifier: Apache-2.0 */
#include "backup/restore.h"
#include "backup/chain.h"
#include "base/errors.h"
#include "base/owner.h"
#include "cluster/membership/restore_mark.h"
#include "cluster/resync/arrival.h"
#include "node/data_key.h"

#include <errno.h>
#include <sys/stat.h>
#include <unistd.h>

#define STAGE_NAME "restoring"

struct restoring {
    struct tool *tool;
    const struct restore_options *options;
    const char *stage;
    struct env env;           /* with the cipher of the new directory */
    struct settings settings; /* the instance's, or those of the key file */
    struct chain chain;
    struct mapping mapping;
    struct master_keys masters; /* for the archive */
    struct log_archive *archive;
    struct vfs_file *lock;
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

/* The backups and --key-file are opened first, so they may be readable by root alone. */
static enum status
open_inputs(struct restoring *r, struct diag *diag)
{
    const struct restore_options *options = r->options;
    bool has_own_keys = options->key_file != NULL || options->key_home != NULL;
    TRY(mapping_parse(options->tablespace_mapping, &r->tool->arena, &r->mapping, diag));
    TRY(chain_open(r->tool, options->input, &r->chain, diag));
    const struct backup_head *head = &r->chain.files[0].head;
    TRY(replay_check_target(head, options->target, diag));
    TRY(tool_read_keys(r->tool, options->key_file, options->key_home, &r->masters, diag));
    const char *dir = options->data_dir;
    TRY(owner_become(access(dir, F_OK) == 0 ? dir : tool_parent(r->tool, dir), diag));
    TRY(read_settings(r, diag));
    TRY(has_own_keys ? STATUS_OK : master_keys_read(&r->settings, &r->masters, diag));
    for (size_t i = 0; i < r->chain.count; i++) {
        TRY(backup_reader_unlock(&r->chain.files[i], &r->masters, diag));
    }
    return options->archive_dir == NULL ? STATUS_OK
                                        : log_archive_open(r->tool, options->archive_dir, head,
                                                           &r->masters, &r->archive, diag);
}

/* ---- where it goes ---- */

static enum status
lock_directory(struct restoring *r, struct diag *diag)
{
    const char *dir = r->options->data_dir;
    if (exists(r, dir, "conf/rustydb.toml")) {
        diag_fail(diag, STATUS_INVALID, SQLSTATE_INVALID_PARAMETER_VALUE,
                  "\"%s\" is the home of an instance, not its data directory", dir);
        diag_hint(diag, "Give --data-dir %s/data, or what [paths] data_dir says.", dir);
        return STATUS_INVALID;
    }
    TRY(vfs_make_dir(r->env.vfs, dir, diag));
    TRY(vfs_sync_dir(r->env.vfs, tool_parent(r->tool, dir), diag));
    enum status status = open_locked(dir, VFS_READ, &r->lock, diag);
    if (status == STATUS_CONFLICT) {
        diag_fail(diag, status, SQLSTATE_LOCK_FILE_EXISTS,
                  "a server or another restore is running on data directory \"%s\"", dir);
        diag_hint(diag, "Stop it first, for example with `systemctl stop rustydb`.");
    }
    return status;
}

/* A kill just before the first mark leaves the folder "raft", without an identity in it. */
static void
note_content(void *has_content, const char *name)
{
    *(bool *)has_content |= strcmp(name, "lost+found") != 0 && strcmp(name, "raft") != 0;
}

/* An empty directory is marked at once, or a server would found an empty cluster in it. */
static enum status
claim_directory(struct restoring *r, struct diag *diag)
{
    const char *dir = r->options->data_dir;
    bool has_content = exists(r, dir, "raft/identity");
    TRY(vfs_list(r->env.vfs, dir, note_content, &has_content, diag));
    if (!has_content) {
        return restore_mark_write(&r->env, dir, RESTORE_UNFINISHED, diag);
    }
    if (r->options->force || restore_mark_read(&r->env, dir) == RESTORE_UNFINISHED) {
        return STATUS_OK;
    }
    diag_fail(diag, STATUS_CONFLICT, SQLSTATE_DUPLICATE_OBJECT,
              "data directory \"%s\" is not empty", dir);
    diag_hint(diag, "Add --force to replace its database, or name an empty directory.");
    return STATUS_CONFLICT;
}

/* ---- the new data ---- */

static enum status
work_on_store(struct restoring *r, struct restore_result *result, struct diag *diag)
{
    struct store *store = NULL;
    struct store_options options = {.env = &r->env,
                                    .dir = r->stage,
                                    .page_size = result->page_size,
                                    .read_entry = log_archive_read_part,
                                    .log_arg = r->archive};
    TRY(offline_store_open(options, &store, diag));
    enum status status = STATUS_OK;
    if (r->archive != NULL) {
        status = replay(store, r->archive, r->options->target, diag);
        store_state_hash(store, &result->position, &result->state_hash);
        result->commit_time_us = store_applied_commit_time_us(store);
    }
    if (status == STATUS_OK && r->options->verify) {
        status = offline_store_verify(store, result->state_hash, diag);
    }
    store_close(store);
    return status;
}

static enum status
empty_stage(struct restoring *r, struct diag *diag)
{
    TRY(folder_links_remove(r->env.vfs, tool_join(r->tool, r->stage, "pages"), diag));
    return remove_contents(r->stage, NULL, diag);
}

/* Without a replay the pages stay as the backup has them, so its own version can open them. */
static enum status
fill_stage(struct restoring *r, struct restore_result *result, struct diag *diag)
{
    const struct backup_head *head = &r->chain.files[0].head;
    TRY(vfs_make_dir(r->env.vfs, r->stage, diag));
    TRY(empty_stage(r, diag));
    r->settings.paths_data_dir = r->stage;
    TRY(data_key_open(&r->env, &r->settings, &r->env.cipher, diag));
    *result = (struct restore_result){.position = head->position,
                                      .commit_time_us = head->commit_time_us,
                                      .state_hash = head->state_hash,
                                      .page_size = head->page_size,
                                      .is_encrypted = r->env.cipher != NULL};
    TRY(chain_extract(&r->chain, &r->env, r->stage,
                      r->options->without_tablespaces ? NULL : &r->mapping, diag));
    return r->archive != NULL || r->options->verify ? work_on_store(r, result, diag)
                                                    : STATUS_OK;
}

/* Folders stay, for they may be links or volumes of their own. The history of backups stays,
 * and so does what RustyDB has not written. */
static enum status
remove_old_data(struct restoring *r, struct diag *diag)
{
    static const char *const folders[] = {"pages", "wal", "raft", "temp", "meta", COMING_DIR};
    const char *dir = r->options->data_dir;
    TRY(folder_links_remove(r->env.vfs, tool_join(r->tool, dir, "pages"), diag));
    TRY(folder_links_remove(r->env.vfs, tool_join(r->tool, dir, COMING_DIR "/pages"), diag));
    for (size_t i = 0; i < ARRAY_SIZE(folders); i++) {
        TRY(remove_contents(tool_join(r->tool, dir, folders[i]), RESTORE_MARK_NAME, diag));
    }
    return exists(r, dir, "key") ? vfs_remove(r->env.vfs, tool_join(r->tool, dir, "key"), diag)
                                 : STATUS_OK;
}

static enum status
install(struct restoring *r, struct diag *diag)
{
    const char *dir = r->options->data_dir;
    TRY(restore_mark_write(&r->env, dir, RESTORE_UNFINISHED, diag));
    TRY(remove_old_data(r, diag));
    TRY(arrival_move(&r->env, dir, STAGE_NAME "/pages", "pages", diag));
    if (r->env.cipher != NULL) {
        TRY(vfs_rename(r->env.vfs, tool_join(r->tool, r->stage, "key"),
                       tool_join(r->tool, dir, "key"), diag));
    }
    return restore_mark_write(&r->env, dir, RESTORE_COMPLETE, diag);
}

/* ---- all of it ---- */

static enum status
run(struct restoring *r, struct restore_result *result, struct diag *diag)
{
    TRY(open_inputs(r, diag));
    TRY(lock_directory(r, diag));
    TRY(claim_directory(r, diag));
    enum status status = fill_stage(r, result, diag);
    if (status == STATUS_OK) {
        status = install(r, diag);
    } else if (strcmp(diag->sqlstate, SQLSTATE_DISK_FULL) == 0) {
        diag_hint(diag, "The new data is written beside the old: make room, or empty \"%s\".",
                  r->options->data_dir);
    }
    if (empty_stage(r, NULL) == STATUS_OK) {
        (void)rmdir(r->stage);
    }
    return status;
}

enum status
restore(struct tool *tool, const struct restore_options *options,
        struct restore_result *result_out, struct diag *diag)
{
    struct restoring r = {.tool = tool,
                          .options = options,
                          .stage = tool_join(tool, options->data_dir, STAGE_NAME),
                          .env = tool->env};
    *result_out = (struct restore_result){0};
    enum status status = run(&r, result_out, diag);
    log_archive_close(r.archive);
    chain_close(&r.chain);
    master_keys_wipe(&r.masters);
    cipher_delete(r.env.cipher);
    vfs_close(r.lock);
    return status;
}
