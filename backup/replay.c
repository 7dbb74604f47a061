/* replay.c: see replay.h. SPDX-License-Identifier: Apache-2.0 */
#include "backup/replay.h"
#include "backup/date_steps.h"
#include "base/errors.h"
#include "base/wait.h"

#include <ctype.h>
#include <inttypes.h>
#include <stdlib.h>
#include <time.h>

#define US_PER_S 1000000
#define ZONE_LIMIT_S (16L * 3600) /* as in PostgreSQL */
#define UPKEEP_ENTRIES 4096U      /* between two looks at vacuum and checkpoint */
#define VACUUM_TABLES_MAX 16U

/* ---- targets ---- */

/* -1 unless local clocks show this time exactly once. At a change of summer time they skip or
 * repeat an hour, and mktime() would guess. */
static int64_t
local_seconds(struct tm wanted)
{
    int64_t found = -1;
    for (int is_summer = 0; is_summer <= 1; is_summer++) {
        struct tm parts = wanted;
        parts.tm_isdst = is_summer;
        int64_t seconds = mktime(&parts);
        if (parts.tm_mday == wanted.tm_mday && parts.tm_hour == wanted.tm_hour &&
            parts.tm_min == wanted.tm_min) {
            found = found == -1 || found == seconds ? seconds : -1;
        }
    }
    return found;
}

bool
replay_parse_time(const char *text, int64_t *time_us_out)
{
    struct tm parts = {0}, zone = {0};
    int64_t fraction_us = 0;
    const char *at = strptime(text, "%Y-%m-%d", &parts);
    at = at != NULL && (*at == 'T' || *at == ' ') ? strptime(at + 1, "%H:%M:%S", &parts) : NULL;
    if (at == NULL) {
        return false;
    }
    if (*at == '.') {
        for (int64_t unit = US_PER_S / 10; isdigit((unsigned char)*++at); unit /= 10) {
            fraction_us += (*at - '0') * unit;
        }
    }
    at += *at == ' ';
    bool is_local = *at == '\0';
    at = is_local ? at : strcmp(at, "UTC") == 0 ? "" : strptime(at, "%z", &zone);
    int day = parts.tm_mday; /* February 30 would become a day in March */
    int64_t seconds = is_local ? local_seconds(parts) : timegm(&parts) - zone.tm_gmtoff;
    *time_us_out = seconds * US_PER_S + fraction_us;
    return at != NULL && *at == '\0' && parts.tm_mday == day && seconds > 0 &&
           labs(zone.tm_gmtoff) < ZONE_LIMIT_S;
}

struct time_text
replay_time_text(int64_t time_us)
{
    struct time_text time = wall_time_text(time_us);
    size_t zone_at = strlen(time.text) - 1;
    snprintf(time.text + zone_at, sizeof(time.text) - zone_at, "%03dZ", (int)(time_us % 1000));
    return time;
}

enum status
replay_check_target(const struct backup_head *backup, struct replay_target target,
                    struct diag *diag)
{
    if ((target.position == 0 || target.position >= backup->position) &&
        (target.time_us == 0 || target.time_us >= backup->commit_time_us ||
         target.misdated_until >= backup->position)) {
        return STATUS_OK;
    }
    diag_fail(diag, STATUS_INVALID, SQLSTATE_INVALID_PARAMETER_VALUE,
              "the target lies before the backup, which ends at position %" PRIu64
              " with a commit at %s",
              backup->position, replay_time_text(backup->commit_time_us).text);
    diag_hint(diag, "Use an older backup; `rusty-db-backup --list FOLDER` shows them.%s",
              target.time_us != 0 ? " If that date is wrong, use --recovery-target-position."
                                  : "");
    return STATUS_INVALID;
}

static bool
has_target(struct replay_target target)
{
    return target.position != 0 || target.time_us != 0 || target.transaction.origin != 0;
}

/* Concurrent commits are in the log in slightly another order than that of their times. A
 * larger step back is one of the clock. */
static int64_t
newer_commit_us(int64_t so_far_us, int64_t next_us)
{
    return next_us < so_far_us - CLOCK_SKEW_MAX_US ? next_us : MAX(so_far_us, next_us);
}

/* An entry holds a batch of commits, of which `size_max` bytes count unless that is 0. The
 * result says whether the target lies among those. *kept_out is the size of the commits up to
 * the target, or SIZE_MAX if the entry stays whole. The times of *end_io follow the
 * commits that count. An entry that cannot be read is left for store_apply() to refuse. */
static bool
find_cut(struct slice bytes, struct replay_target target, size_t size_max, size_t *kept_out,
         struct replay_end *end_io)
{
    struct entry_view entry;
    struct txn_record record;
    *kept_out = SIZE_MAX;
    if (bytes.size == 0 || entry_decode(bytes, &entry, NULL) != STATUS_OK ||
        entry.kind != ENTRY_TXNS) {
        return false;
    }
    size_t size = size_max != 0 ? MIN(size_max, entry.payload.size) : entry.payload.size;
    struct reader in = reader_make(slice_make(entry.payload.data, size));
    size_t kept = 0;
    bool is_reached = false;
    while (!is_reached && txn_record_decode(&in, &record, NULL) == STATUS_OK) {
        is_reached = target.time_us != 0 && (int64_t)record.commit_time_us > target.time_us;
        if (!is_reached) {
            kept = size - reader_left(&in);
            end_io->last_time_us = (int64_t)record.commit_time_us;
            end_io->commit_time_us =
                newer_commit_us(end_io->commit_time_us, end_io->last_time_us);
            is_reached =
                target.transaction.origin != 0 && gtid_equal(record.gtid, target.transaction);
        }
    }
    *kept_out = is_reached || size_max != 0 ? kept : SIZE_MAX;
    return is_reached;
}

/* ---- applying ---- */

/* What a server's background threads do; without it a long replay would keep every old row
 * version. */
static enum status
keep_up(struct store *store, struct diag *diag)
{
    struct object_id tables[VACUUM_TABLES_MAX];
    struct checkpoint_result checkpoint;
    struct vacuum_result vacuum;
    struct waiter waiter;
    waiter_init(&waiter);
    store_free_dropped(store);
    enum status status =
        store_fill_wanted(store) ? store_fill_indexes(store, &waiter, diag) : STATUS_OK;
    unsigned count = store_vacuum_candidates(store, tables, VACUUM_TABLES_MAX);
    for (unsigned i = 0; status == STATUS_OK && i < count; i++) {
        status = store_vacuum(store, tables[i], &waiter, &vacuum, diag);
    }
    waiter_deinit(&waiter);
    TRY(status);
    return pages_want_checkpoint(store_pages(store))
               ? store_checkpoint(store, &checkpoint, diag)
               : STATUS_OK;
}

/* The store would refuse such an entry, too; but a dry run has no store. */
static enum status
check_version(const struct archived_entry *entry, struct diag *diag)
{
    struct entry_view view;
    struct diag why = {0};
    uint32_t version = 0;
    enum status status = entry_decode(entry->bytes, &view, &why);
    if (status == STATUS_OK && view.kind == ENTRY_UPGRADE) {
        status = upgrade_entry_decode(view.payload, &version, &why);
    }
    if (status != STATUS_UNSUPPORTED) {
        return STATUS_OK;
    }
    diag_fail(diag, status, why.sqlstate, "from position %" PRIu64 " on, %s", entry->index,
              why.message);
    diag_hint(diag,
              "Use the programs of the newer release, or stop before the upgrade with "
              "--recovery-target-position %" PRIu64 ".",
              entry->index - 1);
    return status;
}

static enum status
apply(struct store *store, const struct archived_entry *entry, struct diag *diag)
{
    TRY(check_version(entry, diag));
    if (store == NULL) {
        return STATUS_OK;
    }
    TRY(store_apply(store, entry->index, entry->term, entry->bytes, diag));
    return entry->index % UPKEEP_ENTRIES == 0 ? keep_up(store, diag) : STATUS_OK;
}

static enum status
apply_prefix(struct store *store, struct archived_entry entry, size_t kept, struct diag *diag)
{
    struct entry_view whole;
    struct buf prefix = BUF_EMPTY;
    TRY(entry_decode(entry.bytes, &whole, diag));
    entry_encode(&prefix, ENTRY_TXNS, slice_make(whole.payload.data, kept));
    entry.bytes = buf_slice(&prefix);
    enum status status = apply(store, &entry, diag);
    buf_deinit(&prefix);
    return status;
}

/* Of the log of one cluster. STATUS_AGAIN: that log has ended, or the history leaves it. */
static enum status
apply_entries(struct store *store, struct log_history *history, struct replay_target target,
              struct replay_end *end, struct diag *diag)
{
    const struct restore_point *leave = log_history_next_point(history);
    bool is_reached = false;
    while (!is_reached && (target.position == 0 || end->point.position < target.position)) {
        struct archived_entry entry;
        size_t kept = 0;
        if (leave != NULL && end->point.position >= leave->position) {
            return STATUS_AGAIN;
        }
        TRY(log_archive_next(log_history_archive(history), &entry, diag));
        size_t size_max =
            leave != NULL && entry.index == leave->position ? leave->kept_bytes : 0;
        struct replay_target here = target;
        here.time_us = entry.index > target.misdated_until ? target.time_us : 0;
        is_reached = find_cut(entry.bytes, here, size_max, &kept, end);
        if (kept > 0) {
            TRY(kept == SIZE_MAX ? apply(store, &entry, diag)
                                 : apply_prefix(store, entry, kept, diag));
            end->point = (struct restore_point){.cluster_id = log_history_cluster_id(history),
                                                .position = entry.index,
                                                .term = entry.term,
                                                .kept_bytes = kept == SIZE_MAX ? 0 : kept};
        }
    }
    return STATUS_OK;
}

/* STATUS_AGAIN: the history has ended. */
static enum status
apply_history(struct store *store, struct log_history *history, struct replay_target target,
              struct replay_end *end, struct diag *diag)
{
    for (;;) {
        struct diag own = {0};
        uint64_t position = 0;
        enum status status = apply_entries(store, history, target, end, diag);
        if (log_archive_check_branch(log_history_archive(history), &own) != STATUS_OK) {
            *diag = own; /* it explains a gap, too */
            return own.status;
        }
        if (store != NULL) {
            store_state_hash(store, &position, &end->point.state_hash);
        }
        if (status != STATUS_AGAIN || log_history_next_point(history) == NULL) {
            return status;
        }
        TRY(log_history_pass_point(history, &end->point, diag));
    }
}

struct replay_end
replay_start(const struct backup_head *backup)
{
    return (struct replay_end){.point = {.cluster_id = backup->lineage.cluster_id,
                                         .position = backup->position,
                                         .term = backup->term,
                                         .state_hash = backup->state_hash},
                               .commit_time_us = backup->commit_time_us,
                               .last_time_us = backup->commit_time_us};
}

/* ---- choosing the history, and the end of a wrong clock ---- */

static size_t
rank_of_transaction(struct log_history *history, struct replay_target target,
                    struct replay_end start)
{
    size_t count = log_history_count(history);
    for (size_t rank = 0; target.transaction.origin != 0 && count > 1 && rank < count; rank++) {
        struct replay_end end = start;
        struct diag ignored = {0};
        if (log_history_select(history, rank, &ignored) == STATUS_OK &&
            apply_history(NULL, history, target, &end, &ignored) == STATUS_OK) {
            return rank;
        }
    }
    return 0;
}

/* What the search for steps of the clock knows. A span is a run of entries that begins with
 * one dated after the target. */
struct clock_search {
    struct replay_target *target;
    struct replay_end before; /* the last entry at which the restore could stop */
    bool is_in_span, span_holds_backup;
    int64_t span_first_us, span_highest_us;
    uint64_t last_fallen_position;
    struct replay_end fallen; /* the span's first entry dated before the target; or zeroed */
};

static void
warn_of_clock_ahead(const struct clock_search *search, const struct replay_end *last)
{
    const struct replay_end *before = &search->before;
    if (search->span_holds_backup) {
        fprintf(stderr,
                "WARNING: the backup is used, although it is dated after the target: a clock "
                "was set back from %s after position %" PRIu64
                ", and later commits lie before the target\n"
                "HINT: If the backup's date is right, use an older backup.\n",
                replay_time_text(search->span_highest_us).text, last->point.position);
        return;
    }
    fprintf(stderr,
            "WARNING: the commits after position %" PRIu64 " up to %" PRIu64
            " are restored, although they are dated after the target: a clock was set "
            "back from %s, and later commits lie before the target\n"
            "HINT: To stop before them, use --recovery-target-position %" PRIu64 ".\n",
            before->point.position, last->point.position,
            replay_time_text(search->span_highest_us).text, before->point.position);
}

static void
warn_of_doubtful_backup(const struct replay_end *last, const struct replay_end *next)
{
    fprintf(stderr,
            "WARNING: a clock was set back to %s after position %" PRIu64
            ", and no file shows whether the target had passed by then\n"
            "HINT: If the backup's date is wrong, bring the archive's files from before it.\n",
            replay_time_text(next->last_time_us).text, last->point.position);
}

static void
warn_of_commits_left_out(const struct clock_search *search)
{
    const struct replay_end *first = &search->fallen;
    fprintf(stderr,
            "WARNING: the commits from position %" PRIu64
            " on are not restored, although they are dated before the target: a clock "
            "was set back to %s from a time after the target\n"
            "HINT: To restore them, use --recovery-target-position %" PRIu64 ".\n",
            first->point.position, replay_time_text(first->last_time_us).text,
            search->last_fallen_position);
}

/* Does `end`, dated before the target, go on from where the dates were before the span?
 * A clock that fell further back counts only if it had jumped ahead, and jumps to get here. */
static bool
ends_span(const struct clock_search *search, const struct replay_end *last,
          const struct replay_end *end)
{
    int64_t before_us = search->before.commit_time_us, now_us = end->last_time_us;
    bool has_fallen_below = wall_time_is_future(before_us, last->last_time_us);
    return wall_time_is_future(search->span_highest_us, now_us) &&
           !wall_time_is_future(before_us, now_us) &&
           (!has_fallen_below || (wall_time_is_future(search->span_first_us, before_us) &&
                                  wall_time_is_future(now_us, last->last_time_us)));
}

/* Takes the entry `end`, which follows `last`. False: the end of the restore is settled. */
static bool
note_entry(struct clock_search *search, const struct replay_end *last, struct replay_end *end)
{
    int64_t target_us = search->target->time_us;
    if (!search->is_in_span && end->commit_time_us <= target_us) {
        search->before = *end;
        return true;
    }
    if (!search->is_in_span) {
        search->is_in_span = true;
        search->span_first_us = search->span_highest_us = end->commit_time_us;
    }
    search->span_highest_us = MAX(search->span_highest_us, end->commit_time_us);
    if (end->last_time_us > target_us) {
        return search->fallen.point.position == 0 ||
               !wall_time_is_future(search->before.commit_time_us, search->fallen.last_time_us);
    }
    if (search->span_highest_us - end->last_time_us <= REORDERED_US_MAX) {
        return true;
    }
    if (search->span_holds_backup && search->before.commit_time_us == 0) {
        warn_of_doubtful_backup(last, end);
        return false; /* replay_check_target() refuses the target */
    }
    if (ends_span(search, last, end)) {
        warn_of_clock_ahead(search, last);
        search->target->misdated_until = last->point.position;
        end->commit_time_us = end->last_time_us;
        *search = (struct clock_search){search->target, .before = *end};
        return true;
    }
    search->fallen = search->fallen.point.position == 0 ? *end : search->fallen;
    /* Below the dates before the span, the clock may still jump back to them. */
    return !wall_time_is_future(search->before.commit_time_us, search->fallen.last_time_us) ||
           wall_time_is_future(search->before.commit_time_us, end->last_time_us);
}

/* A clock that was set back before the backup may still be behind at the target, and so may
 * that of a node that became the primary then. */
static void
note_earlier_steps(struct log_archive *archive, uint64_t backup_position,
                   struct date_steps *steps)
{
    struct buf bytes = BUF_EMPTY;
    struct replay_end end = {0};
    struct diag ignored = {0};
    for (uint64_t at = log_archive_look_back(archive); at <= backup_position; at++) {
        int64_t before_us = end.last_time_us;
        size_t kept;
        if (log_archive_read_part(archive, at, &bytes, &ignored) != STATUS_OK) {
            break;
        }
        (void)find_cut(buf_slice(&bytes), (struct replay_target){0}, 0, &kept, &end);
        date_steps_note(steps, (struct date_step){at - 1, before_us, end.last_time_us});
    }
    buf_deinit(&bytes);
}

/* Reads the history to its end, or to its first fault, which the replay reports if it gets
 * there. It looks for steps of the clock from after the target to before it. If the commits
 * then go on from where they were before the target, the clock was ahead and was put right: the
 * commits between belong to the restore. If the commits stay further back, the clock became
 * wrong after the target. The dates alone prove neither, so both get a warning, as does every
 * other step back.
 *
 * The backup itself may be dated after the target. Then the archive's files from before the
 * backup tell where the clock was before the target. Without such files, a step back may as
 * well have come after a backup that is too late, so that backup is refused. */
static void
find_clock_steps(struct log_history *history, struct replay_target *target_io,
                 struct replay_end end)
{
    struct diag ignored = {0};
    struct date_steps steps = {0};
    note_earlier_steps(log_history_archive(history), end.point.position, &steps);
    struct clock_search search = {target_io, .before = end};
    if (end.commit_time_us > target_io->time_us) {
        search.is_in_span = search.span_holds_backup = true;
        search.span_first_us = search.span_highest_us = end.commit_time_us;
        search.before.commit_time_us = log_history_time_before_backup(history);
    }
    for (bool is_open = true;;) {
        struct replay_end last = end;
        struct replay_target next = {.position = end.point.position + 1};
        enum status status = apply_entries(NULL, history, next, &end, &ignored);
        if (status == STATUS_AGAIN && log_history_next_point(history) != NULL) {
            status = log_history_pass_point(history, &end.point, &ignored);
        }
        if (status != STATUS_OK) {
            break;
        }
        date_steps_note(&steps, (struct date_step){last.point.position, last.last_time_us,
                                                   end.last_time_us});
        is_open = is_open && note_entry(&search, &last, &end);
        if (end.last_time_us <= target_io->time_us) {
            search.last_fallen_position = end.point.position;
        }
    }
    if (!search.span_holds_backup) { /* else replay_check_target() refuses the target */
        if (search.fallen.point.position != 0) {
            warn_of_commits_left_out(&search);
        }
        date_steps_warn(&steps, search.before.point.position);
    }
    date_steps_deinit(&steps);
}

enum status
replay_select(struct log_history *history, struct replay_target *target_io,
              struct replay_end start, struct diag *diag)
{
    size_t rank = rank_of_transaction(history, *target_io, start);
    if (target_io->time_us != 0) {
        TRY(log_history_select(history, rank, diag));
        find_clock_steps(history, target_io, start);
    }
    TRY(log_history_select(history, rank, diag));
    log_history_report(history);
    return STATUS_OK;
}

enum status
replay(struct store *store, struct log_history *history, struct replay_target target,
       struct replay_end *end_io, struct diag *diag)
{
    struct checkpoint_result checkpoint;
    enum status status = apply_history(store, history, target, end_io, diag);
    bool ends_at_target = target.time_us != 0 && target.time_us == end_io->commit_time_us;
    if (status == STATUS_AGAIN && has_target(target) && !ends_at_target) {
        diag_fail(diag, STATUS_NOT_FOUND, SQLSTATE_INVALID_PARAMETER_VALUE,
                  "the archive ends before the target: at position %" PRIu64
                  ", with a commit at %s",
                  end_io->point.position, replay_time_text(end_io->commit_time_us).text);
        if (target.transaction.origin != 0) {
            diag_detail(diag, "The transaction may also lie before the backup, or have "
                              "committed no change.");
        }
        diag_hint(diag,
                  "Bring the later files, or leave the target out to apply all of these.");
        return STATUS_NOT_FOUND;
    }
    TRY(status == STATUS_AGAIN ? STATUS_OK : status);
    return store != NULL ? store_checkpoint(store, &checkpoint, diag) : STATUS_OK;
}
