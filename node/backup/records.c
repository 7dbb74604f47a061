/* records.c: see records.h; and v$backup_history, which asks all members for theirs.
 * SPDX-License-Identifier: Apache-2.0 */
#include "node/backup/records.h"
#include "base/durable_file.h"
#include "base/errors.h"
#include "base/record_file.h"
#include "node/backup/known.h"
#include "node/rpc/peer_calls.h"
#include "node/views/views.h"
#include "storage/buffer/changed_pages.h"

#include <math.h>
#include <stdio.h>
#include <stdlib.h>

#define RECORDS_NAME "backup-history"
#define RECORDS_MAGIC "RDBBKHS1"
#define HEARD_NAME "newest-backup"
#define HEARD_MAGIC "RDBBKNW1"
#define PAGES_ID_NAME "id"
#define PAGES_ID_MAGIC "RDBPGID1"

struct backup_records {
    struct services *services;
    struct known_backups *known;
    struct mutex write_mu; /* held from a change until the file has it */
    struct mutex mu;       /* the fields below change under both, and are read under either */
    struct backup_record *list; /* oldest first */
    unsigned count;

    /* The newest end of a backup that another member announced, and the era in which it did.
     * Guarded by mu alone. */
    int64_t heard_us;
    uint64_t heard_era;
    int64_t saved_heard_us; /* as its file has it; guarded by write_mu */
};

static void announce(struct backup_records *records);

/* ---- bytes ---- */

void
backup_record_encode(const struct backup_record *record, struct buf *out)
{
    size_t start = file_record_begin(out);
    buf_u64(out, record->id);
    buf_u64(out, record->base_id);
    buf_u8(out, (uint8_t)record->type);
    buf_u64(out, (uint64_t)record->start_us);
    buf_u64(out, (uint64_t)record->end_us);
    buf_u64(out, record->position);
    buf_u64(out, record->state_hash.low);
    buf_u64(out, record->state_hash.high);
    buf_u64(out, record->pages_id);
    buf_u64(out, record->epoch);
    buf_u8(out, (uint8_t)record->outcome.status);
    buf_u8(out, record->outcome.is_verified);
    buf_u64(out, record->outcome.size_bytes);
    buf_append(out, record->outcome.location, strlen(record->outcome.location) + 1);
    buf_append(out, record->outcome.failure, strlen(record->outcome.failure) + 1);
    buf_u64(out, record->replaced_by);
    buf_u64(out, record->era);
    file_record_end(out, start);
}

/* Any value that is read is a valid timestamp. */
static int64_t
read_time(struct reader *in)
{
    return (int64_t)(read_u64(in) & (UINT64_MAX >> 8));
}

bool
backup_record_decode(struct reader *records, struct backup_record *out)
{
    struct reader in;
    if (!file_record_next(records, &in)) {
        return false;
    }
    out->id = read_u64(&in);
    out->base_id = read_u64(&in);
    out->type = (enum backup_type)read_u8(&in);
    out->start_us = read_time(&in);
    out->end_us = read_time(&in);
    out->position = read_u64(&in);
    out->state_hash.low = read_u64(&in);
    out->state_hash.high = read_u64(&in);
    out->pages_id = read_u64(&in);
    out->epoch = read_u64(&in);
    out->outcome.status = (enum backup_status)read_u8(&in);
    out->outcome.is_verified = read_u8(&in) != 0;
    out->outcome.size_bytes = read_u64(&in);
    const char *location = read_cstring(&in), *failure = read_cstring(&in);
    if (location == NULL || failure == NULL || out->outcome.status > BACKUP_FAILED) {
        return false;
    }
    snprintf(out->outcome.location, BACKUP_TEXT_BYTES, "%s", location);
    snprintf(out->outcome.failure, BACKUP_TEXT_BYTES, "%s", failure);
    out->replaced_by = reader_left(&in) > 0 ? read_u64(&in) : 0;
    out->era = reader_left(&in) > 0 ? read_u64(&in) : 0;
    return true;
}

/* The record as it would be if it had been made in today's era. */
static struct backup_record
dated(const struct backup_record *record, const struct clock_steps *steps)
{
    struct backup_record copy = *record;
    int64_t last_us = record->end_us != 0 ? record->end_us : record->start_us;
    int64_t by_us = clock_steps_date(steps, last_us, record->era) - last_us;
    copy.start_us = MAX(copy.start_us + by_us, 1);
    copy.end_us += copy.end_us != 0 ? by_us : 0;
    copy.era = steps->era;
    return copy;
}

/* For other members and for the view. */
static void
encode_dated(struct backup_records *records, struct buf *out)
{
    const struct clock_steps steps = calendar_look(records->services->calendar);
    mutex_lock(&records->mu);
    for (unsigned i = 0; i < records->count; i++) {
        const struct backup_record record = dated(&records->list[i], &steps);
        backup_record_encode(&record, out);
    }
    mutex_unlock(&records->mu);
}

/* ---- keeping ---- */

/* The oldest record that neither a repeat of `newest` nor a differential backup needs. */
static unsigned
oldest_spare(const struct backup_records *records, const struct backup_record *newest)
{
    const struct backup_record *list = records->list;
    uint64_t full_id = 0;
    for (unsigned i = 0; i < records->count; i++) {
        if (list[i].type == BACKUP_FULL && list[i].outcome.status == BACKUP_COMPLETED) {
            full_id = list[i].id;
        }
    }
    for (unsigned i = 0; i < records->count; i++) {
        if (list[i].id != full_id && list[i].id != newest->base_id &&
            list[i].replaced_by != newest->id) {
            return i;
        }
    }
    return 0;
}

static void
append(struct backup_records *records, const struct backup_record *record)
{
    mutex_lock(&records->mu);
    if (records->count == BACKUP_RECORDS_MAX) {
        unsigned spare = oldest_spare(records, record);
        memmove(records->list + spare, records->list + spare + 1,
                (--records->count - spare) * sizeof(*record));
    }
    records->list = realloc(records->list, (records->count + 1) * sizeof(*record));
    ASSERT(records->list != NULL);
    records->list[records->count++] = *record;
    mutex_unlock(&records->mu);
}

/* NULL if there is none. write_mu is held. */
static struct backup_record *
find(struct backup_records *records, uint64_t id)
{
    for (unsigned i = 0; i < records->count; i++) {
        if (records->list[i].id == id) {
            return &records->list[i];
        }
    }
    return NULL;
}

/* write_mu is held. */
static enum status
save(struct backup_records *records, struct diag *diag)
{
    struct buf bytes = BUF_EMPTY;
    for (unsigned i = 0; i < records->count; i++) {
        backup_record_encode(&records->list[i], &bytes);
    }
    enum status status = durable_file_write(
        records->services->env.vfs, records->services->settings.paths_data_dir, RECORDS_NAME,
        RECORDS_MAGIC, buf_slice(&bytes), diag);
    buf_deinit(&bytes);
    return status;
}

/* An older copy of pages/ has the same id, and its epochs are about to come a second time. */
static void
disown_later_backups(struct backup_records *records)
{
    struct diag diag = {0};
    uint64_t epoch = pages_epoch(store_pages(records->services->store));
    bool has_changed = false;
    mutex_lock(&records->write_mu);
    for (unsigned i = 0; i < records->count; i++) {
        struct backup_record *record = &records->list[i];
        if (record->pages_id != 0 && record->epoch >= epoch) {
            record->pages_id = 0;
            has_changed = true;
        }
    }
    if (has_changed && save(records, &diag) != STATUS_OK) {
        log_warning(&records->services->log, "backup", "the next backup must be a full one: %s",
                    diag.message);
    }
    mutex_unlock(&records->write_mu);
}

struct backup_records *
backup_records_new(struct services *services, struct known_backups *known)
{
    struct backup_records *records = arena_new(&services->arena, struct backup_records);
    records->services = services;
    records->known = known;
    mutex_init(&records->write_mu, LOCK_RANK_NODE);
    mutex_init(&records->mu, LOCK_RANK_LEAF);
    return records;
}

static struct record_file
heard_file(const struct backup_records *records)
{
    return (struct record_file){&records->services->env,
                                records->services->settings.paths_data_dir, HEARD_NAME,
                                HEARD_MAGIC};
}

static void
load_heard(struct backup_records *records)
{
    const struct record_file file = heard_file(records);
    struct buf bytes = BUF_EMPTY;
    record_file_read(&file, &bytes);
    struct reader in = reader_make(buf_slice(&bytes)), fields;
    if (file_record_next(&in, &fields)) {
        records->heard_us = records->saved_heard_us = read_time(&fields);
        records->heard_era = read_u64(&fields);
    }
    buf_deinit(&bytes);
}

void
backup_records_open(struct backup_records *records)
{
    struct buf bytes = BUF_EMPTY;
    struct diag diag = {0};
    struct backup_record record;
    enum status status = durable_file_read(records->services->env.vfs,
                                           records->services->settings.paths_data_dir,
                                           RECORDS_NAME, RECORDS_MAGIC, &bytes, &diag);
    if (status != STATUS_OK && status != STATUS_NOT_FOUND) {
        log_warning(&records->services->log, "backup", "the history of backups begins anew: %s",
                    diag.message);
    }
    for (struct reader in = reader_make(buf_slice(&bytes));
         status == STATUS_OK && backup_record_decode(&in, &record);) {
        if (record.outcome.status == BACKUP_IN_PROGRESS) {
            record.outcome =
                (struct backup_outcome){.status = BACKUP_FAILED, .failure = "the node stopped"};
        }
        append(records, &record);
    }
    buf_deinit(&bytes);
    disown_later_backups(records);
    load_heard(records);
    known_backups_open(records->known);
}

void
backup_records_delete(struct backup_records *records)
{
    mutex_deinit(&records->write_mu);
    mutex_deinit(&records->mu);
    free(records->list);
}

/* Epochs can be compared only within one life of the page files. A random number among those
 * files goes with them when a checkpoint arrives or a backup is restored; a rewind keeps the
 * files and changes the Raft id. write_mu is held. */
static enum status
find_pages_id(struct backup_records *records, uint64_t *id_out, struct diag *diag)
{
    char dir[4096];
    struct buf bytes = BUF_EMPTY;
    snprintf(dir, sizeof(dir), "%s/pages", records->services->settings.paths_data_dir);
    enum status status = durable_file_read(records->services->env.vfs, dir, PAGES_ID_NAME,
                                           PAGES_ID_MAGIC, &bytes, NULL);
    if (status != STATUS_OK || bytes.size != sizeof(*id_out)) {
        buf_clear(&bytes);
        buf_u64(&bytes, backup_id_draw());
        status = durable_file_write(records->services->env.vfs, dir, PAGES_ID_NAME,
                                    PAGES_ID_MAGIC, buf_slice(&bytes), diag);
    }
    *id_out = get_u64(bytes.data) ^ records->services->identity.id;
    buf_deinit(&bytes);
    return status;
}

/* The base was chosen before the checkpoint. write_mu is held. */
static enum status
check_base_stays(struct backup_records *records, uint64_t base_id, struct diag *diag)
{
    const struct backup_record *base = find(records, base_id);
    if (base == NULL || base->replaced_by == 0) {
        return STATUS_OK;
    }
    diag_fail(diag, STATUS_CONFLICT, SQLSTATE_OBJECT_IN_USE,
              "backup %s, the base of this one, is being replaced",
              backup_id_text(base_id).text);
    diag_hint(diag, "Repeat the backup.");
    return STATUS_CONFLICT;
}

/* Only a later state of the same page files has all that the old backup has. A backup on it
 * that counts as failed may be whole, or become so: its program needs no node after the last
 * page. write_mu is held. */
static enum status
mark_replaced(struct backup_records *records, uint64_t id, const struct backup_record *by,
              struct diag *diag)
{
    struct backup_record *old = find(records, id);
    if (old == NULL || old->pages_id != by->pages_id || old->type != by->type) {
        diag_fail(diag, STATUS_CONFLICT, SQLSTATE_DUPLICATE_OBJECT,
                  "backup %s cannot be replaced by this one", backup_id_text(id).text);
        diag_detail(diag, "It must be of the same type, taken from the same node after its "
                          "last restore or resync, and still be in v$backup_history.");
        diag_hint(diag, "Choose another --output, or move that file away.");
        return STATUS_CONFLICT;
    }
    for (unsigned i = 0; i < records->count; i++) {
        const struct backup_record *other = &records->list[i];
        if (other->base_id == id) {
            diag_fail(diag, STATUS_CONFLICT, SQLSTATE_DUPLICATE_OBJECT,
                      "backup %s cannot be replaced, because backup %s builds on it",
                      backup_id_text(id).text, backup_id_text(other->id).text);
            if (other->outcome.status == BACKUP_FAILED) {
                diag_detail(diag, "That one counts as failed, but its file may be whole.");
            }
            diag_hint(diag, "Choose another --output, or move that file away.");
            return STATUS_CONFLICT;
        }
    }
    mutex_lock(&records->mu);
    old->replaced_by = by->id;
    mutex_unlock(&records->mu);
    return STATUS_OK;
}

enum status
backup_records_add(struct backup_records *records, struct backup_record *record,
                   uint64_t replaces_id, struct diag *diag)
{
    mutex_lock(&records->write_mu);
    record->start_us += calendar_offset_us(records->services->calendar);
    record->era = calendar_look(records->services->calendar).era;
    enum status status = find_pages_id(records, &record->pages_id, diag);
    status = status == STATUS_OK ? check_base_stays(records, record->base_id, diag) : status;
    if (status == STATUS_OK && replaces_id != 0) {
        status = mark_replaced(records, replaces_id, record, diag);
    }
    if (status == STATUS_OK) {
        append(records, record);
        if (replaces_id != 0) {
            status = save(records, diag); /* the mark is durable before the old file goes */
        } else {
            STATUS_IGNORED(save(records, NULL)); /* the end of the backup saves it again */
        }
    }
    mutex_unlock(&records->write_mu);
    return status;
}

enum status
backup_records_end(struct backup_records *records, uint64_t id,
                   const struct backup_outcome *outcome, struct diag *diag)
{
    mutex_lock(&records->write_mu);
    const struct clock_steps steps = calendar_look(records->services->calendar);
    struct backup_record *record = find(records, id);
    if (record != NULL) {
        mutex_lock(&records->mu);
        *record = dated(record, &steps);
        record->outcome = *outcome;
        record->end_us = steps.now_us;
        mutex_unlock(&records->mu);
    }
    enum status status =
        record != NULL
            ? save(records, diag)
            : diag_fail(diag, STATUS_NOT_FOUND, SQLSTATE_UNDEFINED_OBJECT,
                        "this node does not know backup %s", backup_id_text(id).text);
    mutex_unlock(&records->write_mu);
    announce(records);
    return status;
}

/* A backup that began while a full one was written stands behind that in the list, but belongs
 * to the chain before it. That chain must end: the full backup may have replaced its start. */
static bool
began_during(struct backup_records *records, const struct backup_record *record,
             const struct backup_record *full)
{
    if (full == NULL || record->type == BACKUP_FULL || record->start_us >= full->end_us) {
        return false;
    }
    /* The times alone mislead after a clock was set back. */
    const struct backup_record *base = find(records, record->base_id);
    return base == NULL || base < full;
}

enum status
backup_records_find_base(struct backup_records *records, enum backup_type type, uint64_t id,
                         uint64_t replaces_id, struct backup_record *base_out,
                         struct diag *diag)
{
    const struct backup_record *full = NULL;
    uint64_t pages_id = 0;
    *base_out = (struct backup_record){0};
    mutex_lock(&records->write_mu);
    enum status status = find_pages_id(records, &pages_id, diag);
    for (unsigned i = 0; i < records->count; i++) {
        const struct backup_record *record = &records->list[i];
        if (record->pages_id == pages_id && record->outcome.status == BACKUP_COMPLETED &&
            (type == BACKUP_INCREMENTAL || record->type == BACKUP_FULL) &&
            record->replaced_by == 0 && record->id != replaces_id &&
            (id == 0 ? !began_during(records, record, full) : record->id == id)) {
            *base_out = *record;
            full = record->type == BACKUP_FULL ? record : full;
        }
    }
    mutex_unlock(&records->write_mu);
    if (status != STATUS_OK || base_out->id != 0) {
        return status;
    }
    diag_fail(diag, STATUS_NOT_FOUND, SQLSTATE_OBJECT_NOT_IN_PREREQUISITE_STATE,
              "node \"%s\" has no base for this %s backup",
              records->services->settings.instance_name, backup_type_name(type));
    diag_detail(diag,
                "The base must be a completed %sbackup that was taken from the same node after "
                "its last restore or resync, and that no other backup replaces.",
                type == BACKUP_INCREMENTAL ? "" : "full ");
    diag_hint(diag, "Take a backup with --type full from this node first.");
    return STATUS_NOT_FOUND;
}

/* ---- the newest backup of the cluster ---- */

/* The other clock need not have been behind with this one, so the time never moves forward.
 * mu is held. */
static int64_t
heard_us(const struct backup_records *records, const struct clock_steps *steps)
{
    return MIN(records->heard_us,
               clock_steps_date(steps, records->heard_us, records->heard_era));
}

/* Returns 0 if no backup is known. */
static int64_t
newest_us(struct backup_records *records, const struct clock_steps *steps)
{
    mutex_lock(&records->mu);
    int64_t end_us = heard_us(records, steps);
    end_us = wall_time_is_future(end_us, steps->now_us) ? 0 : end_us;
    for (unsigned i = records->count; i > 0; i--) {
        const struct backup_record *record = &records->list[i - 1];
        int64_t own_us = clock_steps_date(steps, record->end_us, record->era);
        if (record->outcome.status == BACKUP_COMPLETED &&
            !wall_time_is_future(own_us, steps->now_us)) {
            end_us = MAX(end_us, own_us);
            break; /* an earlier backup with a later date was taken under a wrong clock */
        }
    }
    mutex_unlock(&records->mu);
    return end_us;
}

double
backup_records_age_seconds(struct backup_records *records)
{
    const struct clock_steps steps = calendar_look(records->services->calendar);
    int64_t end_us = newest_us(records, &steps);
    return end_us == 0 ? NAN : (double)(steps.now_us - end_us) / 1e6;
}

static void
announce(struct backup_records *records)
{
    uint8_t body[8];
    const struct clock_steps steps = calendar_look(records->services->calendar);
    int64_t end_us = newest_us(records, &steps);
    if (end_us != 0) {
        put_u64(body, (uint64_t)end_us);
        peer_tell_all(records->services, PEER_CALL_BACKUP_ENDED,
                      slice_make(body, sizeof(body)));
    }
    struct buf own = BUF_EMPTY;
    encode_dated(records, &own);
    known_backups_share(records->known, buf_slice(&own));
    buf_deinit(&own);
}

/* write_mu is held. */
static enum status
save_heard(struct backup_records *records, struct diag *diag)
{
    mutex_lock(&records->mu);
    int64_t end_us = records->heard_us;
    uint64_t era = records->heard_era;
    mutex_unlock(&records->mu);
    if (end_us == records->saved_heard_us) {
        return STATUS_OK;
    }
    const struct record_file file = heard_file(records);
    struct buf bytes = BUF_EMPTY;
    size_t start = file_record_begin(&bytes);
    buf_u64(&bytes, (uint64_t)end_us);
    buf_u64(&bytes, era);
    file_record_end(&bytes, start);
    enum status status = record_file_write(&file, buf_slice(&bytes), diag);
    buf_deinit(&bytes);
    if (status == STATUS_OK) {
        records->saved_heard_us = end_us;
    }
    return status;
}

enum status
backup_records_share(struct backup_records *records, struct diag *diag)
{
    mutex_lock(&records->write_mu);
    enum status status = save_heard(records, diag);
    mutex_unlock(&records->write_mu);
    announce(records);
    TRY(status);
    return known_backups_save(records->known, diag);
}

void
backup_records_hear(struct backup_records *records, struct peer_caller caller,
                    struct slice body)
{
    struct reader in = reader_make(body);
    int64_t end_us = read_time(&in);
    UNUSED(caller);
    const struct clock_steps steps = calendar_look(records->services->calendar);
    mutex_lock(&records->mu);
    if (!in.failed && wall_time_replaces(end_us, heard_us(records, &steps), steps.now_us)) {
        records->heard_us = end_us;
        records->heard_era = steps.era;
    }
    mutex_unlock(&records->mu);
}

/* ---- v$backup_history ---- */

void
backup_records_answer(struct backup_records *records, struct peer_caller caller,
                      struct slice body)
{
    struct buf bytes = BUF_EMPTY;
    UNUSED(body);
    encode_dated(records, &bytes);
    peer_reply(records->services, caller, buf_slice(&bytes));
    buf_deinit(&bytes);
}

/* A date in the future would pass every check for a recent backup. */
static void
put_past_time(struct view_writer *out, int64_t now_us, int64_t time_us)
{
    view_put_time(out, wall_time_is_future(time_us, now_us) ? 0 : time_us);
}

static void
put_record(struct view_writer *out, int64_t now_us, const char *node_name,
           const struct backup_record *record)
{
    static const char *const statuses[] = {"in_progress", "completed", "failed"};
    const struct backup_outcome *outcome = &record->outcome;
    bool is_completed = outcome->status == BACKUP_COMPLETED;
    view_put_text(out, backup_id_text(record->id).text);
    view_put_text(out, backup_type_name(record->type));
    view_put_text(out, statuses[outcome->status]);
    put_past_time(out, now_us, record->start_us);
    put_past_time(out, now_us, record->end_us);
    view_put_text(out, node_name);
    view_put_text(out, is_completed ? outcome->location : NULL);
    view_put(out,
             (struct value){.is_null = !is_completed, .i64 = (int64_t)outcome->size_bytes});
    view_put_bool(out, outcome->is_verified);
    view_put_count(out, record->position);
    view_put_text(out, backup_hash_text(record->state_hash).text);
    view_put_text(out, record->base_id != 0 ? backup_id_text(record->base_id).text : NULL);
    view_put_text(out, outcome->status == BACKUP_FAILED ? outcome->failure : NULL);
    view_put_text(out,
                  record->replaced_by != 0 ? backup_id_text(record->replaced_by).text : NULL);
}

struct copies_left {
    struct known_backup *list;
    unsigned count;
};

/* A member's own records replace the copies of them. One whose history is full has dropped the
 * rest on purpose. */
static void
put_records_of(struct view_writer *out, int64_t now_us, const char *node_name,
               struct slice bytes, struct copies_left *copies)
{
    uint64_t ids[BACKUP_RECORDS_MAX];
    unsigned id_count = 0, kept = 0;
    struct backup_record record;
    for (struct reader in = reader_make(bytes);
         id_count < BACKUP_RECORDS_MAX && backup_record_decode(&in, &record);) {
        put_record(out, now_us, node_name, &record);
        ids[id_count++] = record.id;
    }
    for (unsigned k = 0; k < copies->count; k++) {
        const struct known_backup *copy = &copies->list[k];
        bool goes = id_count == BACKUP_RECORDS_MAX && strcmp(copy->node_name, node_name) == 0;
        for (unsigned i = 0; i < id_count && !goes; i++) {
            goes = ids[i] == copy->record.id;
        }
        if (!goes) {
            copies->list[kept++] = *copy;
        }
    }
    copies->count = kept;
}

static enum status
history_rows(void *arg, struct view_writer *out)
{
    struct backup_records *records = arg;
    struct cluster_state state;
    struct peer_replies replies;
    struct copies_left copies;
    struct peer_call call = {.kind = PEER_CALL_BACKUPS, .waiter = txn_waiter(out->cx->txn)};
    cluster_state(records->services->cluster, &state);
    TRY(peer_call_all(records->services, &state, &call, &replies, out->cx->diag));
    int64_t now_us = calendar_look(records->services->calendar).now_us;
    copies.list = known_backups_copy(records->known, out->cx->arena, &copies.count);
    for (unsigned i = 0; i < state.member_count; i++) {
        put_records_of(out, now_us, state.members[i].member.name,
                       buf_slice(&replies.of[i].bytes), &copies);
    }
    for (unsigned k = 0; k < copies.count; k++) {
        put_record(out, now_us, copies.list[k].node_name, &copies.list[k].record);
    }
    peer_replies_deinit(&replies);
    return STATUS_OK;
}

/* The [backups](backup.md) of all members, also of lost ones. A time in the future is NULL.
 * Needs `pg_read_all_stats`. */
const struct view_definition backup_history_view = {
    .columns = "backup_id text, backup_type text, status text, start_time timestamptz, "
               "end_time timestamptz, node_name text, location text, size_bytes int8, "
               "verified bool, log_position int8, state_hash text, base_backup_id text, "
               "failure text, replaced_by text",
    .rows = history_rows,
    .for_monitors = true,
};
