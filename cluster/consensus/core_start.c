/* core_start.c: core_start(): what log, store and small files say becomes the state that
 * consensus starts from.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/durable_file.h"
#include "base/errors.h"
#include "cluster/consensus/core_internal.h"

#include <inttypes.h>
#include <stdlib.h>

#define CHANGES_MAX 64U

/* Bytes of a configuration entry, in memory of libraft's own kind. */
static enum status
load_change(struct core *core, uint64_t index, struct raft_entry *entry, struct diag *diag)
{
    struct wal_item *item = NULL;
    unsigned count = 0;
    TRY(wal_read(core->options.wal, index, 1, 0, &item, &count, diag));
    entry->type = RAFT_CHANGE;
    entry->buf.len = item->bytes.size;
    entry->buf.base = malloc(item->bytes.size + 1);
    ASSERT(entry->buf.base != NULL);
    memcpy(entry->buf.base, item->bytes.data, item->bytes.size);
    wal_item_unref(item);
    return STATUS_OK;
}

struct start {
    struct raft_entry *entries;
    unsigned count;
    uint64_t changes[CHANGES_MAX];
    unsigned change_count;
};

static enum status
load_entries(struct core *core, struct start *start, struct diag *diag)
{
    struct wal *wal = core->options.wal;
    uint64_t first = wal_first_index(wal), last = wal_last_index(wal);
    start->count = (unsigned)(last + 1 - first);
    start->entries = calloc((size_t)start->count + 1, sizeof(struct raft_entry));
    ASSERT(start->entries != NULL);
    for (unsigned i = 0; i < start->count; i++) {
        start->entries[i].type = RAFT_COMMAND;
        start->entries[i].term = wal_term_of(wal, first + i);
    }
    start->change_count = wal_marked(wal, start->changes, CHANGES_MAX);
    for (unsigned i = 0; i < start->change_count; i++) {
        TRY(load_change(core, start->changes[i], &start->entries[start->changes[i] - first],
                        diag));
    }
    return STATUS_OK;
}

static void
unload_entries(struct start *start)
{
    for (unsigned i = 0; start->entries != NULL && i < start->count; i++) {
        free(start->entries[i].buf.base);
    }
    free(start->entries);
}

/* The configuration that holds at `index`: the newest change at or below it, or, when that
 * entry is gone from the log, what was saved when a change was last agreed. */
static enum status
metadata_at(struct core *core, const struct start *start, uint64_t index,
            struct raft_snapshot_metadata *out, struct diag *diag)
{
    struct buf saved = BUF_EMPTY;
    uint64_t first = wal_first_index(core->options.wal);
    const struct membership *membership = core->options.membership;
    struct raft_buffer bytes = {0};
    out->index = index;
    out->term = core->options.applied_term;
    out->configuration_index = membership->index;
    for (unsigned i = 0; i < start->change_count; i++) {
        if (start->changes[i] <= index) {
            bytes = start->entries[start->changes[i] - first].buf;
            out->configuration_index = start->changes[i];
        }
    }
    if (bytes.base == NULL) {
        if (membership->members.count == 0) {
            return diag_fail(diag, STATUS_CORRUPT, SQLSTATE_DATA_CORRUPTED,
                             "the list of members is missing");
        }
        core_encode_members(&membership->members, &saved);
        bytes = (struct raft_buffer){.base = saved.data, .len = saved.size};
    }
    int rc = raft_configuration_decode(&bytes, &out->configuration);
    buf_deinit(&saved);
    return rc == 0 ? STATUS_OK
                   : diag_fail(diag, STATUS_CORRUPT, SQLSTATE_DATA_CORRUPTED,
                               "the list of members cannot be read");
}

/* Rule 5: what a sole voter sent but did not store must never share its term with other
 * entries. */
static enum status
raise_term_of_sole_voter(struct core *core, const struct start *start,
                         const struct raft_snapshot_metadata *metadata,
                         struct hard_state *state, struct diag *diag)
{
    struct members members = {0};
    if (metadata->index != 0) {
        TRY(core__members_of(&metadata->configuration, &members, diag));
    }
    if (start->change_count > 0) {
        uint64_t first = wal_first_index(core->options.wal);
        const struct raft_buffer *bytes =
            &start->entries[start->changes[start->change_count - 1] - first].buf;
        TRY(core_decode_members(slice_make(bytes->base, bytes->len), &members, diag));
    }
    core->members = members;
    if (!core__is_sole_voter(core)) {
        return STATUS_OK;
    }
    state->term += 1 + core__term_step(core);
    state->vote = 0;
    return hard_state_write(core->options.env->vfs, core->options.state_dir, state, diag);
}

/* A leader never sends again what a follower has acknowledged in its term. So a member whose
 * log is short begins in the next term, which ends the term of that leader. */
static enum status
prepare_catching_up(struct core *core, struct hard_state *state, struct diag *diag)
{
    struct wal_end lost;
    if (!wal_is_short(core->options.wal, &lost)) {
        return STATUS_OK;
    }
    if (core__is_sole_voter(core)) {
        diag_fail(diag, STATUS_CORRUPT, SQLSTATE_DATA_CORRUPTED,
                  "the disk has lost the end of the log: it was synced up to entry %" PRIu64
                  ", and ends at %" PRIu64,
                  lost.index, wal_last_index(core->options.wal));
        diag_hint(diag,
                  "No other voter has these entries. Restore a backup, or remove \"%s/synced\" "
                  "to go on without them.",
                  core->options.state_dir);
        return STATUS_CORRUPT;
    }
    *state = (struct hard_state){.term = state->term + 1};
    return hard_state_write(core->options.env->vfs, core->options.state_dir, state, diag);
}

static enum status
start_step(struct core *core, struct start *start, struct raft_snapshot_metadata *metadata,
           const struct hard_state *state, struct diag *diag)
{
    struct raft_event event = {.type = RAFT_START};
    event.start.term = state->term;
    event.start.voted_for = state->vote;
    event.start.metadata = metadata->index != 0 ? metadata : NULL;
    event.start.start_index = wal_first_index(core->options.wal);
    event.start.entries = start->entries;
    event.start.n_entries = start->count;
    event.time = (raft_time)core__now_ms(core);
    struct raft_update update = {0};
    core->raft.id = core__abstains(core)
                        ? UINT64_MAX
                        : core->options.id; /* a sole voter would elect itself */
    int rc = raft_step(&core->raft, &event, &update);
    core->raft.id = core->options.id;
    if (rc != 0) {
        start->entries = NULL; /* libraft has freed them */
        return diag_fail(diag, STATUS_CORRUPT, SQLSTATE_DATA_CORRUPTED,
                         "consensus cannot start from this log: %s", raft_strerror(rc));
    }
    core->started = true;
    core__begin_promise(core);
    core->orphan_tries = 1; /* nobody may lead; if somebody does, the others refuse to vote */
    core__reread_members(core);
    core__stagger_timer(core);
    core__act(core, &update);
    return STATUS_OK;
}

/* Term and vote are what this member promised to others. Without them, or with older ones than
 * the log, it could promise twice. */
static enum status
load_state(struct core *core, struct hard_state *state, struct diag *diag)
{
    uint64_t last = wal_last_index(core->options.wal);
    uint64_t last_term = last == 0 ? 0 : wal_term_of(core->options.wal, last);
    const char *dir = core->options.state_dir;
    enum status status = hard_state_read(core->options.env->vfs, dir, state, diag);
    if (status == STATUS_NOT_FOUND) {
        return last == 0
                   ? STATUS_OK /* a directory that joins: nobody ever asked for its vote */
                   : diag_fail(diag, STATUS_CORRUPT, SQLSTATE_DATA_CORRUPTED,
                               "\"%s/state\" is missing: term and vote of this member are "
                               "not known any more",
                               dir);
    }
    TRY(status);
    return state->term >= last_term
               ? STATUS_OK
               : diag_fail(diag, STATUS_CORRUPT, SQLSTATE_DATA_CORRUPTED,
                           "\"%s/state\" is older than the log: term %" PRIu64
                           ", the log has %" PRIu64,
                           dir, state->term, last_term);
}

enum status
core_start(struct core *core, struct diag *diag)
{
    struct hard_state state = {0};
    TRY(load_state(core, &state, diag));
    struct start start = {0};
    struct raft_snapshot_metadata metadata = {0};
    enum status status = load_entries(core, &start, diag);
    if (status == STATUS_OK && core->options.applied_index != 0) {
        status = metadata_at(core, &start, core->options.applied_index, &metadata, diag);
    }
    if (status == STATUS_OK) {
        status = raise_term_of_sole_voter(core, &start, &metadata, &state, diag);
    }
    if (status == STATUS_OK) {
        status = prepare_catching_up(core, &state, diag);
    }
    if (status == STATUS_OK) {
        status = start_step(core, &start, &metadata, &state, diag);
    }
    unload_entries(&start);
    return status;
}
