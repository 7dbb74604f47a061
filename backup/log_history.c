/* log_history.c: see log_history.h. SPDX-License-Identifier: Apache-2.0 */
#include "backup/log_history.h"
#include "backup/chain.h"
#include "base/clock.h"
#include "base/errors.h"

#include <inttypes.h>
#include <stdlib.h>

#define OPTION "--recovery-target-history"

/* A cluster whose log can be reached from the backup. */
struct branch {
    uint64_t cluster_id;
    struct restore_point point; /* zeros for the backup's own cluster */
    const struct branch *parent;
};

struct log_history {
    struct tool *tool;
    struct log_history_options options;
    struct branch *branches; /* the backup's own cluster first */
    size_t branch_count;
    const struct branch **ranked; /* the last branches of the histories that count */
    size_t ranked_count;
    const struct branch *last, *current;
    struct log_archive *log; /* of `current` */
    int64_t before_backup_us;
};

/* ---- the clusters of an archive ---- */

static const struct branch *
find_branch(const struct log_history *history, uint64_t cluster_id)
{
    for (size_t i = 0; i < history->branch_count; i++) {
        if (history->branches[i].cluster_id == cluster_id) {
            return &history->branches[i];
        }
    }
    return NULL;
}

static bool
is_same_hash(struct hash128 one, struct hash128 other)
{
    return one.low == other.low && one.high == other.high;
}

/* A point before the backup belongs to a history that the backup is no part of. */
static bool
lies_ahead(const struct backup_head *backup, const struct restore_point *point)
{
    return point->position > backup->position ||
           (point->position == backup->position && point->term == backup->term &&
            is_same_hash(point->state_hash, backup->state_hash));
}

/* Whatever its clock showed, a restore came before the log of its cluster, and after the
 * restore whose history it continues. Only the newest log proves a date wrong, because an
 * earlier file may have its own date from a clock that was behind for a while. */
static void
bound_restore_time(struct branch *branch, const struct listing *files)
{
    const struct backup_head *newest = NULL;
    int64_t first_us = INT64_MAX;
    for (size_t i = 0; i < files->count; i++) {
        const struct backup_head *head = &files->files[i].head;
        if (head->lineage.cluster_id == branch->cluster_id) {
            newest = newest == NULL || head->position > newest->position ? head : newest;
            first_us = MIN(first_us, head->created_us);
        }
    }
    if (newest != NULL && wall_time_is_future(branch->point.restored_us, newest->created_us)) {
        branch->point.restored_us = first_us;
    }
    branch->point.restored_us =
        MAX(branch->point.restored_us, branch->parent->point.restored_us + 1);
}

static void
add_children(struct log_history *history, const struct branch *parent,
             const struct listing *files)
{
    for (size_t i = 0; i < files->count; i++) {
        const struct backup_head *head = &files->files[i].head;
        if (head->restore_point.cluster_id == parent->cluster_id &&
            lies_ahead(history->options.backup, &head->restore_point) &&
            find_branch(history, head->lineage.cluster_id) == NULL) {
            struct branch *branch = &history->branches[history->branch_count++];
            *branch = (struct branch){.cluster_id = head->lineage.cluster_id,
                                      .point = head->restore_point,
                                      .parent = parent};
            bound_restore_time(branch, files);
        }
    }
}

/* Release 0.6.0 wrote no restore points, and only the node that was restored writes them. */
static void
warn_of_other_log(const struct log_history *history, const struct listing *files)
{
    const struct backup_head *backup = history->options.backup;
    int64_t newest_us = backup->created_us;
    const struct listed_file *other = NULL;
    for (size_t i = 0; i < files->count; i++) {
        const struct backup_head *head = &files->files[i].head;
        if (head->type == BACKUP_LOG && head->created_us > newest_us &&
            strcmp(head->cluster_name, backup->cluster_name) == 0) {
            newest_us = head->created_us;
            other = find_branch(history, head->lineage.cluster_id) == NULL ? &files->files[i]
                                                                           : NULL;
        }
    }
    if (other != NULL) {
        fprintf(
            stderr,
            "WARNING: the newest log, \"%s\", is of cluster %s, which is not known to "
            "continue this backup: its commits are not restored\n"
            "HINT: If that cluster was restored from this one, use one of its own backups.\n",
            other->path, backup_id_text(other->head.lineage.cluster_id).text);
    }
}

static int64_t
find_time_before_backup(const struct log_history_options *options, const struct listing *files)
{
    int64_t latest_us = 0;
    for (size_t i = 0; i < files->count; i++) {
        const struct backup_head *head = &files->files[i].head;
        if (head->lineage.cluster_id == options->backup->lineage.cluster_id &&
            head->position <= options->backup->position &&
            head->created_us <= options->time_us) {
            latest_us = MAX(latest_us, head->created_us);
        }
    }
    return latest_us;
}

/* A backup from a clock that was behind passes for an earlier one. A clock that was ahead
 * before it, or an archive that came late, leaves the same dates, so the restore goes on. */
static void
warn_of_early_date(const struct log_history_options *options, const struct listing *files)
{
    const struct backup_head *backup = options->backup;
    for (size_t i = 0; i < files->count && options->time_us >= backup->commit_time_us; i++) {
        const struct backup_head *head = &files->files[i].head;
        if (head->lineage.cluster_id == backup->lineage.cluster_id &&
            head->position < backup->position && head->created_us > options->time_us &&
            head->created_us > backup->created_us + CLOCK_SKEW_MAX_US) {
            fprintf(stderr,
                    "WARNING: the backup may have commits from after the target: \"%s\" comes "
                    "before it in the log, but is dated %s\n"
                    "HINT: If the backup was taken under a clock that was behind, use an older "
                    "one.\n",
                    files->files[i].path, wall_time_text(head->created_us).text);
            return;
        }
    }
}

static int
newest_first(const void *a, const void *b)
{
    const struct branch *const *one = a, *const *other = b;
    return ((*one)->point.restored_us < (*other)->point.restored_us) -
           ((*one)->point.restored_us > (*other)->point.restored_us);
}

static void
rank_branches(struct log_history *history)
{
    const struct log_history_options *options = &history->options;
    history->ranked =
        arena_array(&history->tool->arena, const struct branch *, history->branch_count);
    for (size_t i = 0; i < history->branch_count; i++) {
        const struct branch *branch = &history->branches[i];
        if (options->cluster_id != HISTORY_LATEST
                ? branch->cluster_id == options->cluster_id
                : options->time_us == 0 || branch->point.restored_us <= options->time_us) {
            history->ranked[history->ranked_count++] = branch;
        }
    }
    qsort(history->ranked, history->ranked_count, sizeof(const struct branch *), newest_first);
}

enum status
log_history_open(struct tool *tool, const struct log_history_options *options,
                 struct log_history **history_out, struct diag *diag)
{
    struct log_history *history = *history_out = arena_new(&tool->arena, struct log_history);
    struct listing files;
    *history = (struct log_history){.tool = tool, .options = *options};
    /* log_history_select() reports a folder that cannot be read. */
    STATUS_IGNORED(listing_read(tool, options->dir, "", &files, NULL));
    history->branches = arena_array(&tool->arena, struct branch, files.count + 1);
    history->branches[history->branch_count++].cluster_id = options->backup->lineage.cluster_id;
    for (size_t i = 0; i < history->branch_count; i++) {
        add_children(history, &history->branches[i], &files);
    }
    if (options->cluster_id == HISTORY_LATEST) {
        warn_of_other_log(history, &files);
    }
    if (options->time_us != 0) {
        warn_of_early_date(options, &files);
        history->before_backup_us = find_time_before_backup(options, &files);
    }
    free(files.files);
    rank_branches(history);
    if (history->ranked_count > 0) {
        return STATUS_OK;
    }
    diag_fail(diag, STATUS_NOT_FOUND, SQLSTATE_UNDEFINED_OBJECT,
              "\"%s\" has no log of a cluster %s that continues the backup", options->dir,
              backup_id_text(options->cluster_id).text);
    diag_hint(diag, "With --dry-run and without " OPTION ", the program lists the histories.");
    return STATUS_NOT_FOUND;
}

void
log_history_close(struct log_history *history)
{
    if (history != NULL) {
        log_archive_close(history->log);
    }
}

size_t
log_history_count(const struct log_history *history)
{
    return history->ranked_count;
}

int64_t
log_history_time_before_backup(const struct log_history *history)
{
    return history->before_backup_us;
}

void
log_history_report(const struct log_history *history)
{
    if (history->branch_count == 1) {
        return;
    }
    fprintf(stderr, "NOTICE: the archive has several histories; " OPTION " chooses one:\n");
    for (size_t i = 0; i < history->branch_count; i++) {
        const struct branch *branch = &history->branches[i];
        fprintf(stderr, "  %s  ", backup_id_text(branch->cluster_id).text);
        if (branch->parent == NULL) {
            fprintf(stderr, "the backup's own cluster");
        } else {
            fprintf(stderr, "restored at %s from position %" PRIu64 " of %s",
                    wall_time_text(branch->point.restored_us).text, branch->point.position,
                    backup_id_text(branch->point.cluster_id).text);
        }
        fprintf(stderr, "%s\n", branch == history->last ? " (followed)" : "");
    }
}

/* ---- one history ---- */

/* NULL: the current branch is the last. */
static const struct branch *
next_branch(const struct log_history *history)
{
    const struct branch *branch = history->last;
    while (branch != NULL && branch->parent != history->current) {
        branch = branch->parent;
    }
    return branch;
}

static enum status
open_log(struct log_history *history, struct diag *diag)
{
    const struct log_history_options *options = &history->options;
    const struct branch *branch = history->current;
    struct backup_head start = {.lineage.cluster_id = branch->cluster_id,
                                .position = branch->point.position,
                                .term = branch->point.term};
    log_archive_close(history->log);
    TRY(log_archive_open(history->tool, options->dir,
                         branch->parent != NULL ? &start : options->backup, options->masters,
                         &history->log, diag));
    if (options->member_cluster_id == branch->cluster_id) {
        log_archive_note_fork(history->log, &options->member_timeline);
    }
    log_archive_compare_backups(history->log, options->backup_dir);
    return STATUS_OK;
}

/* A cluster that was restored from the backup alone needs no log of the backup's cluster. */
enum status
log_history_select(struct log_history *history, size_t rank, struct diag *diag)
{
    history->last = history->ranked[rank];
    history->current = &history->branches[0];
    const struct branch *next = next_branch(history);
    if (next != NULL && next->point.position == history->options.backup->position) {
        history->current = next;
    }
    return open_log(history, diag);
}

struct log_archive *
log_history_archive(const struct log_history *history)
{
    return history->log;
}

uint64_t
log_history_cluster_id(const struct log_history *history)
{
    return history->current->cluster_id;
}

const struct restore_point *
log_history_next_point(const struct log_history *history)
{
    const struct branch *next = next_branch(history);
    return next != NULL ? &next->point : NULL;
}

enum status
log_history_pass_point(struct log_history *history, const struct restore_point *reached,
                       struct diag *diag)
{
    const struct branch *next = next_branch(history);
    const struct restore_point *point = &next->point;
    if (reached->position == point->position && reached->term == point->term &&
        (is_same_hash(reached->state_hash, (struct hash128){0}) ||
         is_same_hash(reached->state_hash, point->state_hash))) {
        history->current = next;
        return open_log(history, diag);
    }
    diag_fail(diag, STATUS_NOT_FOUND, SQLSTATE_OBJECT_NOT_IN_PREREQUISITE_STATE,
              "the log in \"%s\" does not lead to the data on which cluster %s was founded",
              history->options.dir, backup_id_text(next->cluster_id).text);
    diag_detail(diag, "That cluster was restored from position %" PRIu64 ", and the log %s.",
                point->position,
                reached->position < point->position ? "ends before it"
                                                    : "has other data there");
    diag_hint(
        diag,
        "Bring the missing files back, use a later backup, or stay in the earlier history "
        "with " OPTION " %s.",
        backup_id_text(history->current->cluster_id).text);
    return STATUS_NOT_FOUND;
}

enum status
log_history_read_part(void *history, uint64_t index, struct buf *bytes_out, struct diag *diag)
{
    return log_archive_read_part(log_history_archive(history), index, bytes_out, diag);
}
