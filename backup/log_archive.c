/* log_archive.c: see log_archive.h.
 *
 * Two logs that have the same term at one position are the same up to there (rule 5). So a file
 * continues what was read if its entry before the next position has the last term that
 * was read. If it does and then has other terms, the archive holds two logs.
 * SPDX-License-Identifier: Apache-2.0 */
#include "backup/log_archive.h"
#include "backup/chain.h"
#include "base/codec.h"
#include "base/errors.h"

#include <inttypes.h>
#include <stdlib.h>

#define LOOK_BACK_FILES_MAX 1000U
#define LOOK_BACK_BYTES_MAX (UINT64_C(1) << 30)

/* One file in memory, and a place in it. */
struct cursor {
    const struct listed_file *file; /* NULL: none */
    struct buf content;
    struct reader rest;
    struct archived_entry entry; /* the last one read */
    uint64_t last_index;         /* up to which this file counts */
};

struct term_start {
    uint64_t index, term;
};

struct log_archive {
    struct tool *tool;
    const char *dir;
    const struct master_keys *masters;
    struct listing listing;
    bool *is_unfit; /* for each file: it is damaged, or on another branch of the log */
    uint64_t index, term, timeline; /* of the last entry that was given */
    uint64_t backup_index;
    struct buf term_starts; /* of struct term_start: from the backup to that entry */
    struct timeline fork;   /* that the data directory knows; zeros: none */
    struct cursor log, parts;
};

static void
begin_term(struct log_archive *archive, uint64_t term)
{
    archive->term = term;
    buf_append(&archive->term_starts, &(struct term_start){archive->index, term},
               sizeof(struct term_start));
}

/* A backup may lie there under a name that begins with the id of its cluster. */
static void
keep_only_log(struct listing *listing, uint64_t cluster_id)
{
    size_t count = 0;
    for (size_t i = 0; i < listing->count; i++) {
        const struct backup_head *head = &listing->files[i].head;
        if (head->type == BACKUP_LOG && head->lineage.cluster_id == cluster_id) {
            listing->files[count++] = listing->files[i];
        }
    }
    listing->count = count;
}

/* It is no error: the backup may be newer than the last file, if the cluster was lost then. */
static void
warn_if_behind(const struct log_archive *archive)
{
    for (size_t i = 0; i < archive->listing.count; i++) {
        const struct backup_head *head = &archive->listing.files[i].head;
        /* A branch that was given up may be longer, but it has older terms. */
        if (head->position >= archive->backup_index && head->term >= archive->term) {
            return;
        }
    }
    fprintf(stderr,
            "WARNING: the log in \"%s\" ends before the backup: no later commit is restored\n"
            "HINT: If the cluster went on after the backup, look for a newer archive.\n",
            archive->dir);
}

enum status
log_archive_open(struct tool *tool, const char *dir, const struct backup_head *backup,
                 const struct master_keys *masters, struct log_archive **archive_out,
                 struct diag *diag)
{
    struct hex_text cluster = backup_id_text(backup->lineage.cluster_id);
    struct log_archive *archive = *archive_out = calloc(1, sizeof(*archive));
    ASSERT(archive != NULL);
    *archive = (struct log_archive){.tool = tool,
                                    .dir = dir,
                                    .masters = masters,
                                    .index = backup->position,
                                    .backup_index = backup->position,
                                    .timeline = backup->lineage.timeline};
    begin_term(archive, backup->term);
    enum status status = listing_read(tool, dir, cluster.text, &archive->listing, diag);
    if (status != STATUS_OK) {
        diag_hint(diag, "Let the owner of the data directory read the archive: the restore "
                        "works as that user.");
        return status;
    }
    keep_only_log(&archive->listing, backup->lineage.cluster_id);
    archive->is_unfit = arena_array(&tool->arena, bool, archive->listing.count);
    if (archive->listing.count > 0) {
        warn_if_behind(archive);
        return STATUS_OK;
    }
    diag_fail(diag, STATUS_NOT_FOUND, SQLSTATE_UNDEFINED_OBJECT,
              "\"%s\" has no readable log of the backup's cluster", dir);
    diag_hint(diag, "Name the folder with the files %s-*.wal.", cluster.text);
    return STATUS_NOT_FOUND;
}

void
log_archive_close(struct log_archive *archive)
{
    if (archive != NULL) {
        buf_deinit(&archive->term_starts);
        buf_deinit(&archive->log.content);
        buf_deinit(&archive->parts.content);
        free(archive->listing.files);
        free(archive);
    }
}

/* ---- one file ---- */

static enum status
read_content(struct log_archive *archive, const char *path, struct buf *content,
             struct diag *diag)
{
    struct backup_reader reader;
    struct slice frame = {0};
    buf_clear(content);
    (void)buf_reserve(content, 1);
    enum status status = backup_reader_open(&reader, archive->tool->env.vfs, path, diag);
    status =
        status == STATUS_OK ? backup_reader_unlock(&reader, archive->masters, diag) : status;
    while (status == STATUS_OK &&
           (status = backup_reader_next(&reader, &frame, diag)) == STATUS_OK &&
           frame.size > 0) {
        buf_append(content, frame.data, frame.size);
    }
    backup_reader_close(&reader);
    return status;
}

/* Reads on until cursor->entry is the entry `index`, which the file's head promises. */
static enum status
advance(struct cursor *cursor, uint64_t index, struct diag *diag)
{
    for (; cursor->entry.index < index; cursor->entry.index++) {
        cursor->entry.term = read_varint(&cursor->rest);
        cursor->entry.bytes = read_bytes(&cursor->rest);
        if (cursor->rest.failed) {
            return diag_fail(diag, STATUS_CORRUPT, SQLSTATE_DATA_CORRUPTED,
                             "\"%s\" has fewer entries than its head says", cursor->file->path);
        }
    }
    return STATUS_OK;
}

/* Leaves the cursor at the entry before `index`. */
static enum status
load(struct log_archive *archive, const struct listed_file *file, uint64_t index,
     struct cursor *cursor, struct diag *diag)
{
    TRY(read_content(archive, file->path, &cursor->content, diag));
    cursor->file = file;
    cursor->rest = reader_make(buf_slice(&cursor->content));
    cursor->entry = (struct archived_entry){.index = file->head.first_position - 1,
                                            .term = file->head.previous_term};
    cursor->last_index = file->head.position;
    for (size_t i = 0; i < archive->listing.count; i++) {
        const struct backup_head *other = &archive->listing.files[i].head;
        if (other->lineage.timeline > file->head.lineage.timeline &&
            other->first_position > index) {
            cursor->last_index = MIN(cursor->last_index, other->first_position - 1);
        }
    }
    return advance(cursor, index - 1, diag);
}

/* ---- all files ---- */

/* The newest timeline that has begun by entry `index`. Older ones may have a branch there that
 * was given up. */
static uint64_t
timeline_at(const struct log_archive *archive, uint64_t index)
{
    uint64_t timeline = 0;
    for (size_t i = 0; i < archive->listing.count; i++) {
        const struct backup_head *head = &archive->listing.files[i].head;
        if (head->first_position <= index) {
            timeline = MAX(timeline, head->lineage.timeline);
        }
    }
    return timeline;
}

/* Of the files of that timeline with entry `index`, the one that reaches furthest. */
static const struct listed_file *
choose_file(const struct log_archive *archive, uint64_t index)
{
    const struct listed_file *best = NULL;
    uint64_t timeline = timeline_at(archive, index);
    for (size_t i = 0; i < archive->listing.count; i++) {
        const struct backup_head *head = &archive->listing.files[i].head;
        if (!archive->is_unfit[i] && head->lineage.timeline == timeline &&
            head->first_position <= index && head->position >= index &&
            (best == NULL || head->position > best->head.position)) {
            best = &archive->listing.files[i];
        }
    }
    return best;
}

/* Moves the cursor to entry `index`, whose predecessor has `term_before` unless that is 0.
 * STATUS_NOT_FOUND without a message: no file has it. */
static enum status
seek(struct log_archive *archive, struct cursor *cursor, uint64_t index, uint64_t term_before,
     struct diag *diag)
{
    while (cursor->file == NULL || index < cursor->entry.index || index > cursor->last_index) {
        struct diag why = {0};
        const struct listed_file *file = choose_file(archive, index);
        if (file == NULL) {
            return STATUS_NOT_FOUND;
        }
        enum status status = load(archive, file, index, cursor, &why);
        if (status == STATUS_CORRUPT) {
            fprintf(stderr, "WARNING: %s\n", why.message);
        } else if (status != STATUS_OK) {
            *diag = why;
            return status;
        }
        if (status != STATUS_OK || (term_before != 0 && cursor->entry.term != 0 &&
                                    cursor->entry.term != term_before)) {
            archive->is_unfit[file - archive->listing.files] = true;
            cursor->file = NULL;
        }
    }
    return advance(cursor, index, diag);
}

/* A file that has entries behind those that were read; NULL: there is none. An older timeline
 * counts until a term of the newer one was read, for the fork may still lie ahead. */
static const char *
find_later_file(const struct log_archive *archive)
{
    for (size_t i = 0; i < archive->listing.count; i++) {
        const struct listed_file *file = &archive->listing.files[i];
        if (file->head.position > archive->index &&
            (file->head.lineage.timeline >= archive->timeline ||
             file->head.term >= archive->term)) {
            return file->path;
        }
    }
    return NULL;
}

/* The name of a file says where it begins, but only its head says where it ends. So any file
 * without a head may reach further than all others, even if they have its first entries. */
static enum status
end_unless_left_out(const struct log_archive *archive, struct diag *diag)
{
    if (archive->listing.left_out == NULL) {
        return STATUS_AGAIN;
    }
    diag_fail(diag, STATUS_CORRUPT, SQLSTATE_DATA_CORRUPTED,
              "the log in \"%s\" may go on after position %" PRIu64, archive->dir,
              archive->index);
    diag_detail(diag, "\"%s\" has no readable head, so its end is unknown.",
                archive->listing.left_out);
    diag_hint(diag,
              "Bring a good copy of it back. To do without it, move it out of the folder, or "
              "give --recovery-target-position %" PRIu64 ".",
              archive->index);
    return STATUS_CORRUPT;
}

static enum status
end_or_gap(const struct log_archive *archive, struct diag *diag)
{
    const char *later = find_later_file(archive);
    if (later == NULL) {
        return end_unless_left_out(archive, diag);
    }
    diag_fail(diag, STATUS_NOT_FOUND, SQLSTATE_UNDEFINED_OBJECT,
              "the log in \"%s\" has a gap after position %" PRIu64, archive->dir,
              archive->index);
    diag_detail(diag, "\"%s\" has later entries, but does not continue it.", later);
    diag_hint(diag,
              "Bring the missing file back, use a later backup, or stop at the gap with "
              "--recovery-target-position %" PRIu64 ".",
              archive->index);
    return STATUS_NOT_FOUND;
}

enum status
log_archive_next(struct log_archive *archive, struct archived_entry *entry_out,
                 struct diag *diag)
{
    *entry_out = (struct archived_entry){0};
    enum status status = seek(archive, &archive->log, archive->index + 1, archive->term, diag);
    if (status != STATUS_OK) {
        return status == STATUS_NOT_FOUND ? end_or_gap(archive, diag) : status;
    }
    *entry_out = archive->log.entry;
    archive->index = entry_out->index;
    if (entry_out->term != archive->term) {
        begin_term(archive, entry_out->term);
    }
    archive->timeline = MAX(archive->timeline, archive->log.file->head.lineage.timeline);
    return STATUS_OK;
}

uint64_t
log_archive_look_back(const struct log_archive *archive)
{
    uint64_t first = archive->backup_index + 1, bytes = 0;
    for (unsigned i = 0; first > 1 && i < LOOK_BACK_FILES_MAX && bytes < LOOK_BACK_BYTES_MAX;
         i++) {
        const struct listed_file *file = choose_file(archive, first - 1);
        if (file == NULL) {
            break;
        }
        first = file->head.first_position;
        bytes += file->size_bytes;
    }
    return first;
}

enum status
log_archive_read_part(void *arg, uint64_t index, struct buf *bytes_out, struct diag *diag)
{
    struct log_archive *archive = arg;
    buf_clear(bytes_out);
    enum status status = seek(archive, &archive->parts, index, 0, diag);
    if (status == STATUS_NOT_FOUND) {
        diag_fail(diag, status, SQLSTATE_UNDEFINED_OBJECT,
                  "the log in \"%s\" lacks position %" PRIu64, archive->dir, index);
        diag_hint(diag, "A large transaction was open during the backup: bring back the files "
                        "from before the backup, or use a later backup.");
    }
    TRY(status);
    buf_append(bytes_out, archive->parts.entry.bytes.data, archive->parts.entry.bytes.size);
    return STATUS_OK;
}

/* ---- a second log behind the backup ---- */

static uint64_t
term_given_at(const struct log_archive *archive, uint64_t index)
{
    const struct term_start *start = (const void *)archive->term_starts.data;
    size_t i = archive->term_starts.size / sizeof(*start) - 1;
    while (start[i].index > index) {
        i--;
    }
    return start[i].term;
}

/* Is it certain that the file has another term at `index` than the log that was given? */
static bool
differs_at(struct log_archive *archive, const struct listed_file *file, uint64_t index)
{
    struct cursor cursor = {.entry.term = index == file->head.position
                                              ? file->head.term
                                              : file->head.previous_term};
    bool is_inside = index >= file->head.first_position && index < file->head.position;
    bool is_known = !is_inside || load(archive, file, index + 1, &cursor, NULL) == STATUS_OK;
    buf_deinit(&cursor.content);
    return is_known && cursor.entry.term != 0 &&
           cursor.entry.term != term_given_at(archive, index);
}

/* Does the file begin on the log that was given, and leave it before its last entry? */
static bool
branches_off(struct log_archive *archive, const struct listed_file *file)
{
    uint64_t from = MAX(file->head.first_position - 1, archive->backup_index);
    uint64_t to = MIN(file->head.position, archive->index);
    return file->head.lineage.timeline == archive->timeline && from < to &&
           differs_at(archive, file, to) && !differs_at(archive, file, from);
}

/* Do the files have different entries of the same term, at a position that was given? */
static bool
contradict(struct log_archive *archive, const struct listed_file *one,
           const struct listed_file *other)
{
    struct cursor a = {0}, b = {0};
    uint64_t from = MAX(MAX(one->head.first_position, other->head.first_position),
                        archive->backup_index + 1);
    uint64_t to = MIN(MIN(one->head.position, other->head.position), archive->index);
    bool differ = false;
    if (from <= to && load(archive, one, from, &a, NULL) == STATUS_OK &&
        load(archive, other, from, &b, NULL) == STATUS_OK) {
        for (uint64_t index = from; index <= to && advance(&a, index, NULL) == STATUS_OK &&
                                    advance(&b, index, NULL) == STATUS_OK;
             index++) {
            differ |=
                a.entry.term == b.entry.term && !slice_equal(a.entry.bytes, b.entry.bytes);
        }
    }
    buf_deinit(&a.content);
    buf_deinit(&b.content);
    return differ;
}

/* A machine that is put back with its memory goes on in the same term, so only the entries
 * differ. They are compared where a node has archived a position twice, which is rare. The
 * listing is in the order of first positions. */
static bool
is_contradicted(struct log_archive *archive, const struct listed_file *file)
{
    const struct listed_file *end = archive->listing.files + archive->listing.count;
    for (const struct listed_file *other = file + 1;
         other < end && other->head.first_position <= file->head.position; other++) {
        if (strcmp(other->head.node_name, file->head.node_name) == 0 &&
            contradict(archive, file, other)) {
            return true;
        }
    }
    return false;
}

static enum status
check_single(struct log_archive *archive, struct diag *diag)
{
    for (size_t i = 0; i < archive->listing.count; i++) {
        const struct listed_file *file = &archive->listing.files[i];
        if (branches_off(archive, file) || is_contradicted(archive, file)) {
            diag_fail(diag, STATUS_CONFLICT, SQLSTATE_DUPLICATE_OBJECT,
                      "\"%s\" has two different logs behind this backup", archive->dir);
            diag_detail(diag,
                        "They part in \"%s\". That happens when an older copy of a data "
                        "directory is put back.",
                        file->path);
            diag_hint(diag, "Move the files of the log that you do not want out of the folder. "
                            "In `rusty-db-backup --list FOLDER`, the later log begins where "
                            "the positions jump back.");
            return STATUS_CONFLICT;
        }
    }
    return STATUS_OK;
}

/* ---- a branch that a forced recovery gave up ---- */

/* Does a file that begins on the log that was given, or just behind it, show another log? */
static bool
replaces_end(struct log_archive *archive, const struct listed_file *file)
{
    return file->head.position < archive->index ? file->head.term > archive->term
                                                : differs_at(archive, file, archive->index);
}

/* A file of a newer timeline by which the log that was given may have been given up; NULL:
 * there is none. No file says where a timeline forks. But if its first file follows a term of
 * the older files, then the fork is in that file or later, and no missing file can hide it. */
static const struct listed_file *
find_objection(struct log_archive *archive)
{
    uint64_t timeline = archive->timeline, term = archive->term; /* the newest so far */
    for (size_t i = 0; i < archive->listing.count; i++) {
        const struct listed_file *file = &archive->listing.files[i];
        const struct backup_head *head = &file->head;
        bool follows = head->previous_term >= archive->term && head->previous_term <= term;
        if (head->first_position <= archive->index + 1
                ? head->lineage.timeline > archive->timeline && replaces_end(archive, file)
                : head->lineage.timeline > timeline && !follows) {
            return file;
        }
        timeline = MAX(timeline, head->lineage.timeline);
        term = MAX(term, head->term);
    }
    return NULL;
}

void
log_archive_note_fork(struct log_archive *archive, const struct timeline *timeline)
{
    archive->fork = *timeline;
}

static enum status
check_noted_fork(const struct log_archive *archive, struct diag *diag)
{
    const struct timeline *fork = &archive->fork;
    /* With a later term, the lost voters may have replaced entries that the survivor kept. */
    uint64_t shared = archive->term > fork->fork_term ? fork->agreed_index : fork->fork_index;
    if (archive->term >= fork->term || archive->index <= shared) {
        return STATUS_OK;
    }
    diag_fail(diag, STATUS_CONFLICT, SQLSTATE_OBJECT_NOT_IN_PREREQUISITE_STATE,
              "position %" PRIu64 " lies on a branch that a forced recovery gave up",
              archive->index);
    diag_detail(
        diag, "The data directory is on timeline %" PRIu64 ", and \"%s\" does not lead there.",
        fork->count, archive->dir);
    diag_hint(diag,
              "Bring the files of that timeline, or stop before the fork with "
              "--recovery-target-position %" PRIu64
              ". To restore the old branch, name an empty --data-dir.",
              shared);
    return STATUS_CONFLICT;
}

void
log_archive_compare_backups(const struct log_archive *archive, const char *dir)
{
    struct listing backups;
    uint64_t cluster_id = archive->listing.files[0].head.lineage.cluster_id;
    uint64_t newest = MAX(archive->timeline, timeline_at(archive, UINT64_MAX));
    listing_read_quietly(archive->tool, dir, &backups);
    for (size_t i = 0; i < backups.count; i++) {
        struct log_lineage lineage = backups.files[i].head.lineage;
        if (lineage.cluster_id == cluster_id && lineage.timeline > newest) {
            fprintf(stderr,
                    "WARNING: \"%s\" is of timeline %" PRIu64 ", which the archive lacks: "
                    "commits that a forced recovery gave up may be restored\n"
                    "HINT: Bring the files of that timeline, or restore that backup.\n",
                    backups.files[i].path, lineage.timeline);
            break;
        }
    }
    free(backups.files);
}

enum status
log_archive_check_branch(struct log_archive *archive, struct diag *diag)
{
    TRY(check_single(archive, diag));
    const struct listed_file *file = find_objection(archive);
    if (file == NULL) {
        return check_noted_fork(archive, diag);
    }
    bool is_gap = file->head.first_position > archive->index + 1;
    diag_fail(diag, STATUS_CONFLICT, SQLSTATE_OBJECT_NOT_IN_PREREQUISITE_STATE,
              "position %" PRIu64 " %s on a branch that a forced recovery gave up",
              archive->index, is_gap ? "may lie" : "lies");
    diag_detail(diag, "\"%s\" is of timeline %" PRIu64 ", and %s.", file->path,
                file->head.lineage.timeline,
                is_gap ? "the file before it is missing" : "does not continue that log");
    diag_hint(diag,
              "Bring missing files back, or use a backup from before the fork or of the new "
              "timeline. To restore the old one, move the files of timeline %" PRIu64
              " and later out of the folder: `rusty-db-backup --list FOLDER` shows them.",
              file->head.lineage.timeline);
    return STATUS_CONFLICT;
}
