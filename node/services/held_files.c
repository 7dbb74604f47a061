/* held_files.c: see held_files.h.
 *
 * No system call runs under the mutex, so a volume that hangs does not hold up the others. A
 * check can therefore meet a rename or removal by the node itself. Such a call takes the file's
 * number away before it begins, and a check counts only if the file has kept its number.
 * SPDX-License-Identifier: Apache-2.0 */
#include "node/services/held_files.h"
#include "base/errors.h"
#include "base/folder_link.h"
#include "base/list.h"
#include "node/services/page_samples.h"
#include "node/services/services.h"
#include "node/services/whole_files.h"

#include <errno.h>
#include <fnmatch.h>
#include <limits.h>
#include <stdatomic.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>

#define ROOT_BLOCK_BYTES 4096U               /* each block of pages/root begins with a record */
#define TELL_NS (INT64_C(500) * 1000 * 1000) /* heartbeats carry the trouble to the others */
#define HAND_OVER_NS (INT64_C(2500) * 1000 * 1000)

struct held_vfs {
    struct vfs vfs;
    struct held_files *held;
};

struct held_file {
    struct held_vfs own; /* the file's `vfs`, by which a call finds this entry */
    struct list link;
    struct vfs_file *file;
    uint64_t number; /* 0 while the node renames the file, and after it has removed it */
    bool is_moving;
    dev_t device;
    ino_t inode;
    /* The first bytes of the last write to the log. The log only appends, so they must stay. */
    struct file_sample sample;
    struct page_samples pages;   /* of a slot file, or of the root */
    atomic_uint reads_to_sample; /* changes under the mutex */
    uint64_t rewrite_count;      /* of writes that may have covered a sample */
    off_t checked_size;          /* the node never shortens a file that holds data */
    bool has_bad_page;           /* of the copy that is checked, like the next */
    uint64_t bad_offset;
    char path[PATH_MAX];
};

struct held_files {
    struct services *services;
    struct held_vfs plain;
    struct vfs_ops plain_ops, log_ops, slots_ops;
    const char *data_dir; /* NULL: not open, as in a simulation */
    atomic_bool has_loss;
    struct whole_files whole;

    struct mutex mu;
    struct list files; /* guarded by mu, as the next; the numbers other than 0 ascend */
    uint64_t last_number;

    /* the watch task's */
    bool has_bad_page;
    struct diag loss;
    int64_t loss_ns;
};

struct held_files *
held_files_new(struct services *services)
{
    struct held_files *held = arena_new(&services->arena, struct held_files);
    held->services = services;
    mutex_init(&held->mu, LOCK_RANK_LEAF);
    list_init(&held->files);
    whole_files_init(&held->whole);
    return held;
}

void
held_files_delete(struct held_files *held)
{
    whole_files_deinit(&held->whole);
    mutex_deinit(&held->mu);
}

/* ---- names ---- */

/* Returns the part of `path` behind the data directory, or NULL if it lies elsewhere. */
static const char *
below_data(const struct held_files *held, const char *path)
{
    size_t size = strlen(held->data_dir);
    return strncmp(path, held->data_dir, size) == 0 && path[size] == '/' ? path + size + 1
                                                                         : NULL;
}

static bool
is_slot_file(const char *path)
{
    return fnmatch("*/slots.+([0-9])", path, FNM_EXTMATCH) == 0;
}

static bool
holds_data(const struct held_files *held, const char *path)
{
    const char *name = below_data(held, path);
    if (folder_link_has(path)) {
        return is_slot_file(path);
    }
    return name != NULL &&
           fnmatch("@(wal/*.seg|pages/root|pages/slots.+([0-9]))", name, FNM_EXTMATCH) == 0;
}

/* The spare holds no data, but becomes a segment while it is open. */
static bool
may_hold_data(const struct held_files *held, const char *path)
{
    const char *name = below_data(held, path);
    return holds_data(held, path) || (name != NULL && strcmp(name, "wal/spare") == 0);
}

static enum status
check_change(const struct held_files *held, const char *path, struct diag *diag)
{
    if (atomic_load(&held->has_loss) &&
        (below_data(held, path) != NULL || folder_link_has(path))) {
        return diag_fail(diag, STATUS_LIMIT, SQLSTATE_IO_ERROR,
                         "\"%s\" is not changed, because files of this node were removed or "
                         "replaced",
                         path);
    }
    return STATUS_OK;
}

/* ---- the file system ---- */

static struct held_files *
held_of(struct vfs *vfs)
{
    return CONTAINER_OF(vfs, struct held_vfs, vfs)->held;
}

static struct held_file *
entry_of(const struct vfs_file *file)
{
    return CONTAINER_OF(file->vfs, struct held_file, own.vfs);
}

static size_t
page_size_of(const struct held_files *held)
{
    return (size_t)held->services->settings.storage_page_size;
}

/* Returns NULL if the file has been closed. mu held. */
static struct held_file *
find_entry(struct held_files *held, const struct vfs_file *file)
{
    for (struct list *at = held->files.next; at != &held->files; at = at->next) {
        if (LIST_ITEM(at, struct held_file, link)->file == file) {
            return LIST_ITEM(at, struct held_file, link);
        }
    }
    return NULL;
}

/* Returns the operations that keep the samples up to date. */
static const struct vfs_ops *
take_first_samples(struct held_files *held, struct held_file *entry)
{
    if (is_slot_file(entry->path)) {
        page_samples_init(&entry->pages, entry->file, page_size_of(held));
        atomic_store(&entry->reads_to_sample, PAGE_SAMPLES_RECENT);
        return &held->slots_ops;
    }
    if (strcmp(below_data(held, entry->path), "pages/root") == 0) {
        page_samples_init(&entry->pages, entry->file, ROOT_BLOCK_BYTES);
        return &held->slots_ops;
    }
    if (holds_data(held, entry->path)) {
        entry->sample = file_sample_of_end(entry->file);
    }
    return &held->log_ops;
}

static enum status
open_file(struct vfs *vfs, const char *path, unsigned flags, struct vfs_file **file_out,
          struct diag *diag)
{
    struct held_files *held = held_of(vfs);
    struct stat about;
    if ((flags & VFS_WRITE) == 0) {
        return vfs_open(vfs_system(), path, flags, file_out, diag);
    }
    TRY(check_change(held, path, diag));
    TRY(vfs_open(vfs_system(), path, flags, file_out, diag));
    if (may_hold_data(held, path) && stat(path, &about) == 0) {
        struct held_file *entry = malloc(sizeof(*entry));
        ASSERT(entry != NULL);
        *entry = (struct held_file){
            .file = *file_out, .device = about.st_dev, .inode = about.st_ino};
        snprintf(entry->path, sizeof(entry->path), "%s", path);
        entry->own =
            (struct held_vfs){.vfs.ops = take_first_samples(held, entry), .held = held};
        entry->file->vfs = &entry->own.vfs;
        list_init(&entry->link);
        mutex_lock(&held->mu);
        entry->number = ++held->last_number;
        list_push_back(&held->files, &entry->link);
        mutex_unlock(&held->mu);
    }
    return STATUS_OK;
}

static void
close_file(struct vfs_file *file)
{
    struct held_files *held = held_of(file->vfs);
    struct held_file *entry = entry_of(file);
    mutex_lock(&held->mu);
    list_remove(&entry->link);
    mutex_unlock(&held->mu);
    free(entry);
    file->vfs = vfs_system();
    vfs_close(file);
}

/* A write that follows a foreign one is intact. So a lost sample stays for the check. */
static enum status
write_log(struct vfs_file *file, uint64_t offset, const struct iovec *parts,
          unsigned part_count, struct diag *diag)
{
    struct held_files *held = held_of(file->vfs);
    struct held_file *entry = entry_of(file);
    mutex_lock(&held->mu);
    if (offset < entry->sample.offset + entry->sample.size) { /* as after a write of zeros */
        entry->sample = (struct file_sample){0};
        entry->rewrite_count++;
    }
    struct file_sample sample = entry->sample;
    mutex_unlock(&held->mu);
    TRY(vfs_system()->ops->write(file, offset, parts, part_count, diag));
    if (!file_sample_is_lost(&sample, file)) {
        sample.offset = offset;
        sample.size = MIN(parts[0].iov_len, sizeof(sample.bytes));
        memcpy(sample.bytes, parts[0].iov_base, sample.size);
        mutex_lock(&held->mu);
        entry->sample = sample;
        mutex_unlock(&held->mu);
    }
    return STATUS_OK;
}

static void
forget_pages(struct vfs_file *file, uint64_t offset, uint64_t size)
{
    struct held_files *held = held_of(file->vfs);
    struct held_file *entry = entry_of(file);
    mutex_lock(&held->mu);
    atomic_store(&entry->reads_to_sample, 0);
    entry->rewrite_count += page_samples_forget(&entry->pages, offset, size);
    mutex_unlock(&held->mu);
}

/* A start first reads the pages that the last checkpoint wrote last. They stand in for the last
 * writes until this run has its own. */
static enum status
read_slots(struct vfs_file *file, uint64_t offset, void *data, size_t size, size_t *size_out,
           struct diag *diag)
{
    struct held_files *held = held_of(file->vfs);
    struct held_file *entry = entry_of(file);
    TRY(vfs_system()->ops->read(file, offset, data, size, size_out, diag));
    if (atomic_load(&entry->reads_to_sample) > 0 && *size_out >= page_size_of(held)) {
        mutex_lock(&held->mu);
        if (atomic_load(&entry->reads_to_sample) > 0) {
            atomic_fetch_sub(&entry->reads_to_sample, 1);
            page_samples_forget(&entry->pages, offset, 1); /* no page counts twice */
            page_samples_note(&entry->pages, offset, &(struct iovec){data, page_size_of(held)},
                              1, page_size_of(held));
        }
        mutex_unlock(&held->mu);
    }
    return STATUS_OK;
}

static enum status
write_slots(struct vfs_file *file, uint64_t offset, const struct iovec *parts,
            unsigned part_count, struct diag *diag)
{
    struct held_files *held = held_of(file->vfs);
    uint64_t size = 0;
    for (unsigned i = 0; i < part_count; i++) {
        size += parts[i].iov_len;
    }
    forget_pages(file, offset, size);
    TRY(vfs_system()->ops->write(file, offset, parts, part_count, diag));
    mutex_lock(&held->mu);
    page_samples_note(&entry_of(file)->pages, offset, parts, part_count, page_size_of(held));
    mutex_unlock(&held->mu);
    return STATUS_OK;
}

static enum status
punch_slots(struct vfs_file *file, uint64_t offset, uint64_t size, struct diag *diag)
{
    forget_pages(file, offset, size);
    return vfs_system()->ops->punch(file, offset, size, diag);
}

static enum status
truncate_slots(struct vfs_file *file, uint64_t size, struct diag *diag)
{
    forget_pages(file, size, UINT64_MAX - size);
    return vfs_system()->ops->truncate(file, size, diag);
}

/* Ends the checks of the files that are open under this name. */
static void
give_name_up(struct held_files *held, const char *path, bool is_moving)
{
    mutex_lock(&held->mu);
    for (struct list *at = held->files.next; at != &held->files; at = at->next) {
        struct held_file *entry = LIST_ITEM(at, struct held_file, link);
        if (entry->number != 0 && strcmp(entry->path, path) == 0) {
            entry->number = 0;
            entry->is_moving = is_moving;
        }
    }
    mutex_unlock(&held->mu);
}

/* Resumes the checks of the files that were being renamed. They have the name `now`. */
static void
end_move(struct held_files *held, const char *from, const char *now)
{
    mutex_lock(&held->mu);
    for (struct list *at = held->files.next, *next = NULL; at != &held->files; at = next) {
        struct held_file *entry = LIST_ITEM(at, struct held_file, link);
        next = at->next;
        if (entry->is_moving && strcmp(entry->path, from) == 0) {
            snprintf(entry->path, sizeof(entry->path), "%s", now);
            entry->is_moving = false;
            entry->sample = (struct file_sample){0}; /* a spare is written anew */
            entry->checked_size = 0;
            entry->number = ++held->last_number;
            list_remove(at);
            list_push_back(&held->files, at);
        }
    }
    mutex_unlock(&held->mu);
}

static void
begin_change(struct held_files *held, const char *path)
{
    if (whole_files_cover(below_data(held, path))) {
        whole_files_begin_change(&held->whole);
    }
}

static void
end_change(struct held_files *held, const char *path, uint64_t hash)
{
    if (whole_files_cover(below_data(held, path))) {
        whole_files_end_change(&held->whole, below_data(held, path), hash);
    }
}

static enum status
rename_file(struct vfs *vfs, const char *from, const char *to, struct diag *diag)
{
    struct held_files *held = held_of(vfs);
    TRY(check_change(held, from, diag));
    give_name_up(held, to, false);
    give_name_up(held, from, true);
    uint64_t hash = whole_files_cover(below_data(held, to)) ? whole_file_hash(from) : 0;
    begin_change(held, from);
    begin_change(held, to);
    enum status status = vfs_rename(vfs_system(), from, to, diag);
    end_change(held, from, 0);
    end_change(held, to, status == STATUS_OK ? hash : 0);
    end_move(held, from, status == STATUS_OK ? to : from);
    return status;
}

static enum status
remove_file(struct vfs *vfs, const char *path, struct diag *diag)
{
    struct held_files *held = held_of(vfs);
    TRY(check_change(held, path, diag));
    give_name_up(held, path, false);
    begin_change(held, path);
    enum status status = vfs_remove(vfs_system(), path, diag);
    end_change(held, path, 0);
    return status;
}

struct vfs *
held_files_open(struct held_files *held)
{
    held->data_dir = held->services->settings.paths_data_dir;
    struct vfs_ops ops = *vfs_system()->ops;
    ops.open = open_file;
    ops.close = close_file;
    ops.rename = rename_file;
    ops.remove = remove_file;
    held->plain_ops = held->log_ops = held->slots_ops = ops;
    held->log_ops.write = write_log;
    held->slots_ops.read = read_slots;
    held->slots_ops.write = write_slots;
    held->slots_ops.punch = punch_slots;
    held->slots_ops.truncate = truncate_slots;
    held->plain = (struct held_vfs){.vfs.ops = &held->plain_ops, .held = held};
    return &held->plain.vfs;
}

/* ---- the check ---- */

/* Begins the check of the file with the lowest number above `number`, and copies its entry.
 * Returns false if there is none. */
static bool
begin_check(struct held_files *held, uint64_t number, struct held_file *copy_out)
{
    bool is_found = false;
    mutex_lock(&held->mu);
    for (struct list *at = held->files.next; at != &held->files && !is_found; at = at->next) {
        struct held_file *entry = LIST_ITEM(at, struct held_file, link);
        is_found = entry->number > number;
        if (is_found) {
            page_samples_watch_recent(&entry->pages);
            *copy_out = *entry;
        }
    }
    mutex_unlock(&held->mu);
    return is_found;
}

/* Stores the size that a check has found. Returns false if the node itself has changed the
 * file's name or a sample meanwhile. */
static bool
keep_check(struct held_files *held, const struct held_file *copy)
{
    mutex_lock(&held->mu);
    struct held_file *entry = find_entry(held, copy->file);
    bool counts = entry != NULL && entry->number == copy->number &&
                  entry->rewrite_count == copy->rewrite_count;
    if (counts) {
        entry->checked_size = copy->checked_size;
    }
    if (counts && copy->has_bad_page) { /* it is reported once */
        page_samples_forget(&entry->pages, copy->bad_offset, 1);
    }
    mutex_unlock(&held->mu);
    return counts;
}

/* A single lost page does not count: that is a bad page, which the node repairs. */
static bool
has_lost_samples(struct held_file *entry)
{
    struct vfs_file *file = NULL;
    if (vfs_open(vfs_system(), entry->path, VFS_READ, &file, NULL) != STATUS_OK) {
        return false;
    }
    unsigned page_count = page_samples_count_lost(&entry->pages, file, &entry->bad_offset);
    bool is_lost = page_count > 1 || file_sample_is_lost(&entry->sample, file);
    entry->has_bad_page = page_count == 1 && is_slot_file(entry->path);
    vfs_close(file);
    return is_lost;
}

/* Returns what has become of the file, or NULL if it is in place. `entry` gets the file's
 * size. Another error, such as a missing permission, proves no loss. */
static const char *
fate_of(struct held_file *entry)
{
    struct stat about;
    if (stat(entry->path, &about) != 0) {
        return errno == ENOENT || errno == ENOTDIR ? "removed" : NULL;
    }
    if (about.st_dev != entry->device || about.st_ino != entry->inode) {
        return "replaced";
    }
    bool has_shrunk = about.st_size < entry->checked_size;
    entry->checked_size = about.st_size;
    return has_shrunk || has_lost_samples(entry) ? "overwritten" : NULL;
}

static enum status
report_loss(const char *path, const char *fate, struct diag *diag)
{
    /* This status leaves no mark of damage: the next start judges the files that it finds. */
    return diag_fail(diag, STATUS_LIMIT, SQLSTATE_IO_ERROR,
                     "the file \"%s\" was %s while the node ran", path, fate);
}

static enum status
check_files(struct held_files *held, struct diag *diag)
{
    struct held_file copy = {0};
    while (begin_check(held, copy.number, &copy)) {
        const char *fate = holds_data(held, copy.path) ? fate_of(&copy) : NULL;
        bool counts = keep_check(held, &copy);
        if (counts && fate != NULL) {
            return report_loss(copy.path, fate, diag);
        }
        if (counts && copy.has_bad_page) {
            log_warning(&held->services->log, "node",
                        "a page of \"%s\" is not what the node wrote: a scrub begins",
                        copy.path);
            held->has_bad_page = true;
        }
    }
    struct whole_file lost;
    const char *fate = whole_files_check(&held->whole, held->data_dir, &lost);
    if (fate != NULL) {
        snprintf(copy.path, sizeof(copy.path), "%s/%s", held->data_dir, lost.name);
        return report_loss(copy.path, fate, diag);
    }
    return STATUS_OK;
}

/* A follower would go on acknowledging entries that no restart finds, so it must end. */
static void
end_if_others_vote(struct held_files *held)
{
    struct cluster_state state;
    bool others_vote = false, leads = false;
    cluster_state(held->services->cluster, &state);
    for (unsigned i = 0; i < state.member_count; i++) {
        others_vote |= !state.members[i].self && state.members[i].member.voter;
        leads |= state.members[i].self && state.members[i].leader;
    }
    int64_t age_ns = clock_monotonic_ns(held->services->env.clock) - held->loss_ns;
    if (others_vote && age_ns >= (leads ? HAND_OVER_NS : TELL_NS)) {
        cluster_report_damage(held->services->cluster, &held->loss);
    }
}

void
held_files_watch(struct held_files *held)
{
    struct services *services = held->services;
    if (atomic_load(&held->has_loss)) {
        end_if_others_vote(held);
    } else if (held->data_dir != NULL && check_files(held, &held->loss) != STATUS_OK) {
        cluster_note_trouble(services->cluster, TROUBLE_FILES, true);
        atomic_store(&held->has_loss, true);
        held->loss_ns = clock_monotonic_ns(services->env.clock);
        log_error(&services->log, "node", "%s: this node stops acknowledging commits",
                  held->loss.message);
    }
}

bool
held_files_take_bad_page(struct held_files *held)
{
    bool has_bad_page = held->has_bad_page;
    held->has_bad_page = false;
    return has_bad_page;
}

/* ---- for clients ---- */

/* Returns the number of members if this node has lost files, and else 0. */
static unsigned
members_at_loss(const struct services *services)
{
    struct cluster_state state;
    cluster_state(services->cluster, &state);
    const struct member_state *self = cluster_find(&state, services->settings.instance_name);
    return self != NULL && (self->trouble & TROUBLE_FILES) != 0 ? state.member_count : 0;
}

void
held_files_explain_loss(const struct services *services, struct diag *diag)
{
    unsigned member_count = members_at_loss(services);
    if (member_count == 0) {
        return;
    }
    diag_detail(
        diag,
        "Files of node \"%s\" were removed or replaced while it ran; its log names the first.",
        services->settings.instance_name);
    diag_hint(diag, "%s",
              member_count > 1 ? "Connect to another node, and run `rusty-db-cluster status`."
                               : "Save the rows with rustydb.read_consistency = local before "
                                 "you stop the node, or restore a backup.");
}

enum status
held_files_refuse_checkpoint(const struct services *services, struct diag *diag)
{
    if (members_at_loss(services) == 0) {
        return STATUS_OK;
    }
    diag_fail(diag, STATUS_LIMIT, SQLSTATE_IO_ERROR, "no restart would find this checkpoint");
    held_files_explain_loss(services, diag);
    return STATUS_LIMIT;
}
