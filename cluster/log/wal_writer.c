/* wal_writer.c: the writer's work: groups of entries become durable, old segments go. It is
 * done by the writer's thread, or by a caller of wal_write_here() while that rests.
 *
 * One step: take what was appended (bounded), cut it into blocks, one write, one sync, tell.
 * Entries that are truncated while their group is being written stay on disk until the next
 * group, whose first record cuts them off; wal_truncate() has taken them out of durable_index
 * by then, and `truncate_from` keeps this group from putting them back.
 *
 * With nothing to write the step prepares the file of the next segment (wal_spare.c).
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/clock.h"
#include "base/errors.h"
#include "base/fault.h"
#include "base/thread.h"
#include "cluster/log/wal_internal.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#define SLOW_SYNC_US 200000 /* of FAULT_LOG_SYNC_SLOW */
#define SHORTAGE_PATIENCE_MS 10000
#define SHORTAGE_RETRY_MS 100

/* What is agreed and on disk, if that is news; mu held. A leader may agree on entries that its
 * own disk does not have yet: the log must not name those. */
static uint64_t
take_agreed(struct wal *wal)
{
    uint64_t agreed = MIN(wal->agreed_index, wal->durable_index);
    if (agreed <= wal->agreed_written) {
        return 0;
    }
    wal->agreed_written = agreed;
    return agreed;
}

/* Moves what is due into wal->group; false when there is nothing. */
static bool
take_group(struct wal *wal, struct wal_group *group_out)
{
    struct wal_group group = {0};
    wal->group_count = 0;
    mutex_lock(&wal->mu);
    group.truncate_from = wal->truncate_from;
    wal->truncate_from = 0;
    group.agreed = take_agreed(wal);
    group.first = wal->write_next;
    wal__past(wal, wal->write_next - 1, &group.past);
    size_t bytes = 0;
    while (wal->write_next <= wal->last_index && bytes < WAL_BATCH_BYTES) {
        if (wal->group_count == wal->group_capacity) {
            wal->group_capacity = MAX((size_t)64, wal->group_capacity * 2);
            wal->group = realloc(wal->group, wal->group_capacity * sizeof(*wal->group));
            ASSERT(wal->group != NULL);
        }
        struct wal_item *item = wal->ring[wal->write_next & (wal->ring_capacity - 1)];
        wal->group[wal->group_count++] = wal_item_ref(item);
        bytes += WAL_RECORD_HEADER_BYTES + item->bytes.size;
        wal->write_next++;
    }
    group.last = wal->write_next - 1;
    bool work = !wal->damaged &&
                (wal->group_count > 0 || group.truncate_from != 0 || group.agreed != 0);
    mutex_unlock(&wal->mu);
    *group_out = group;
    return work;
}

static void
encode_group(struct wal *wal, const struct wal_group *group)
{
    buf_clear(&wal->stream);
    if (group->truncate_from != 0) {
        wal__record_encode(&wal->stream, &(struct wal_record){.kind = WAL_RECORD_TRUNCATE,
                                                              .index = group->truncate_from});
    }
    if (group->agreed != 0) {
        wal__record_encode(&wal->stream, &(struct wal_record){.kind = WAL_RECORD_AGREED,
                                                              .index = group->agreed});
    }
    for (size_t i = 0; i < wal->group_count; i++) {
        const struct wal_item *item = wal->group[i];
        wal__record_encode(&wal->stream, &(struct wal_record){.kind = WAL_RECORD_ENTRY,
                                                              .type = item->type,
                                                              .index = item->index,
                                                              .term = item->term,
                                                              .bytes = item->bytes});
    }
}

static struct wal_segment *
growing(struct wal *wal)
{
    return wal->segments[wal->segment_count - 1]; /* only this thread changes the list */
}

static enum status
write_group(struct wal *wal, const struct wal_group *group, uint64_t *block_out,
            struct diag *diag)
{
    encode_group(wal, group);
    uint64_t count = (wal->stream.size + WAL_BLOCK_PAYLOAD_BYTES - 1) / WAL_BLOCK_PAYLOAD_BYTES;
    bool ends = wal->next_block > 1 && fault_fires(wal->env->faults, FAULT_LOG_SEGMENT_ENDS);
    if (ends || wal->next_block + count > growing(wal)->size_bytes / WAL_BLOCK_BYTES) {
        uint64_t first = group->truncate_from != 0 ? group->truncate_from : group->first;
        TRY(wal__segment_create(wal, first, &group->past, diag));
        wal->has_rolled = true;
        (void)wal__drop_oldest(wal); /* a writer that is never idle must not let the log grow */
    }
    ASSERT(wal->next_block + count <= growing(wal)->size_bytes / WAL_BLOCK_BYTES);
    struct wal_segment *segment = growing(wal);
    wal__blocks_encode(wal, segment->no);
    TRY(vfs_write(segment->file, wal->next_block * WAL_BLOCK_BYTES, wal->blocks.data,
                  wal->blocks.size, diag));
    *block_out = wal->next_block;
    wal->next_block += count;
    wal->next_batch_no++;
    return STATUS_OK;
}

/* A shortage may pass, or an operator mends it, and the other members go on meanwhile. The
 * writer's own thread waits for room until the log is stopped. After a while of any other
 * shortage, such as of descriptors or permissions, the member had better end. */
static enum status
write_patiently(struct wal *wal, const struct wal_group *group, struct diag *diag)
{
    enum status status = write_group(wal, group, &wal->written_block, diag);
    for (int64_t waited_ms = 0; status == STATUS_LIMIT && wal->writer != NULL;
         waited_ms += SHORTAGE_RETRY_MS) {
        bool awaits_room = strcmp(diag->sqlstate, SQLSTATE_DISK_FULL) == 0 && !wal->is_held &&
                           !atomic_load(&wal->is_stopping);
        if (waited_ms >= SHORTAGE_PATIENCE_MS && !awaits_room) {
            break;
        }
        if (waited_ms == 0) {
            log_warning(wal->env->log, "cluster", "the log waits: %s", diag->message);
        }
        thread_sleep_us(SHORTAGE_RETRY_MS * 1000);
        diag_clear(diag);
        status = write_group(wal, group, &wal->written_block, diag);
    }
    return status;
}

static enum status
sync_group(struct wal *wal, struct diag *diag)
{
    if (fault_fires(wal->env->faults, FAULT_LOG_SYNC_FAILS)) {
        return diag_fail(diag, STATUS_IO, SQLSTATE_IO_ERROR, "sync a file: fault injected");
    }
    if (fault_fires(wal->env->faults, FAULT_LOG_SYNC_SLOW)) {
        thread_sleep_us(SLOW_SYNC_US);
    }
    if (fault_fires(wal->env->faults, FAULT_CANARY_EARLY_ACK)) {
        return STATUS_OK;
    }
    return vfs_sync(growing(wal)->file, diag);
}

static struct wal_end
end_after(const struct wal *wal, const struct wal_group *group)
{
    struct wal_end end = {.index = group->last};
    if (wal->group_count > 0) {
        end.term = wal->group[wal->group_count - 1]->term;
    } else if (group->past.count > 0) {
        end.term = group->past.runs[group->past.count - 1].term;
    }
    return end;
}

/* Makes the group count as durable, less what was truncated meanwhile. */
static void
publish(struct wal *wal, const struct wal_group *group, uint64_t block)
{
    struct wal_marker marker = {.segment_no = growing(wal)->no, .block = block};
    mutex_lock(&wal->mu);
    if (group->truncate_from != 0) {
        wal__markers_truncate(wal, group->truncate_from);
    }
    if (group->last >= group->first) {
        marker.index = group->first;
        wal__marker_push(wal, marker);
    }
    uint64_t limit = wal->truncate_from != 0 ? wal->truncate_from - 1 : UINT64_MAX;
    wal->durable_index = MAX(wal->durable_index, MIN(group->last, limit));
    ASSERT(wal->durable_index <= wal->last_index);
    wal->counts.groups++;
    wal->counts.entries += wal->group_count;
    wal->counts.entry_bytes += wal->stream.size;
    wal->counts.write_ns += group->write_ns;
    wal->counts.sync_ns += group->sync_ns;
    wal__cache_evict(wal);
    mutex_unlock(&wal->mu);
    cond_broadcast(&wal->durable_changed);
}

struct wal_counts
wal_counts(struct wal *wal)
{
    mutex_lock(&wal->mu);
    struct wal_counts counts = wal->counts;
    mutex_unlock(&wal->mu);
    return counts;
}

void
wal__latch_damage(struct wal *wal, const struct diag *diag)
{
    mutex_lock(&wal->mu);
    bool first = !wal->damaged;
    wal->damaged = true;
    if (first) {
        wal->damage = *diag;
    }
    mutex_unlock(&wal->mu);
    cond_broadcast(&wal->durable_changed);
    if (first) {
        log_error(wal->env->log, "cluster", "log error, this member stops: %s (%s)",
                  diag->message, diag->while_chain);
        wal->on_damage(wal->arg, diag);
    }
}

/* ---- housekeeping ---- */

static bool
keep_house(struct wal *wal)
{
    return !wal_damaged(wal) && (wal__drop_oldest(wal) || wal__spare_prepare(wal));
}

/* Entries that wait, or a file that the next segment will want. Old segments are looked at when
 * wal_retain() says so, and along with a new file. */
static bool
has_work(struct wal *wal)
{
    mutex_lock(&wal->mu);
    bool waits = wal->write_next <= wal->last_index || wal->truncate_from != 0;
    mutex_unlock(&wal->mu);
    return waits || wal__spare_is_due(wal);
}

void
wal__forget_group(struct wal *wal)
{
    for (size_t i = 0; i < wal->group_count; i++) {
        wal_item_unref(wal->group[i]);
    }
    wal->group_count = 0;
    wal->written = false;
}

/* A group that is written becomes durable. */
static bool
finish_group(struct wal *wal)
{
    struct diag diag = {0};
    int64_t begun_ns = clock_monotonic_ns(wal->env->clock);
    enum status status = sync_group(wal, &diag);
    if (status == STATUS_OK) {
        status = wal__synced_advance(wal, end_after(wal, &wal->written_group), &diag);
    }
    wal->written_group.sync_ns = clock_monotonic_ns(wal->env->clock) - begun_ns;
    if (status == STATUS_OK) {
        publish(wal, &wal->written_group, wal->written_block);
    } else {
        wal__latch_damage(wal, &diag);
    }
    wal__forget_group(wal);
    return status == STATUS_OK && has_work(wal);
}

/* Write and sync are two steps, so that a test can do something between them. */
bool
wal__write_step(struct wal *wal)
{
    if (wal->written) {
        return finish_group(wal);
    }
    struct wal_group group;
    bool has_group = take_group(wal, &group);
    wal__hand_over_dropped(wal); /* before the group's truncation reaches the disk */
    wal__synced_refresh(wal);
    if (!has_group) {
        wal__forget_group(wal);
        return keep_house(wal);
    }
    struct diag diag = {0};
    int64_t begun_ns = clock_monotonic_ns(wal->env->clock);
    if (write_patiently(wal, &group, &diag) != STATUS_OK) {
        wal__latch_damage(wal, &diag);
        wal__forget_group(wal);
        return false;
    }
    group.write_ns = clock_monotonic_ns(wal->env->clock) - begun_ns;
    wal->written_group = group;
    wal->written = true;
    return true;
}

/* One group, written and synced; or else a part of the housekeeping. */
static bool
write_whole(struct wal *wal, bool *durable_out)
{
    bool more = wal__write_step(wal);
    *durable_out = wal->written;
    if (wal->written) {
        more = wal__write_step(wal);
        *durable_out = !wal_damaged(wal);
    }
    return more;
}

bool
wal__writer_step(void *arg)
{
    struct wal *wal = arg;
    bool durable = false;
    bool more = write_whole(wal, &durable);
    if (durable) {
        wal->on_durable(wal->arg);
    }
    return more;
}

bool
wal_write_here(struct wal *wal)
{
    if (wal->writer == NULL || !worker_hold(wal->writer)) {
        return false;
    }
    bool durable = false;
    wal->is_held = true;
    bool more = write_whole(wal, &durable);
    wal->is_held = false;
    worker_release(wal->writer, more);
    return durable;
}
