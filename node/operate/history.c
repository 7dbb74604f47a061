/* history.c: see history.h. SPDX-License-Identifier: Apache-2.0 */
#include "node/operate/history.h"
#include "base/durable_file.h"
#include "base/release.h"
#include "node/client/frontend.h"
#include "node/rpc/peer_calls.h"
#include "node/views/views.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

#define HISTORY_NAME "history"
#define HISTORY_MAGIC "RDBHIST1"
#define TEXT_SIZE 201
#define FAILOVER_COST "open transactions are replayed, or end with 40001"
#define PAUSE_TOLERANCE_MS 250 /* two members' figures for one pause may differ by so much */

enum text { TEXT_KIND, TEXT_SUBJECT, TEXT_WHAT, TEXT_REASON, TEXT_COST, TEXT_COUNT };

struct record {
    int64_t time_us, pause_ms;
    uint64_t term, position;
    uint8_t weight;
    char texts[TEXT_COUNT][TEXT_SIZE];
};

/* The newest word of a primary about holding new transactions back. */
struct write_hold {
    uint64_t term, serial; /* of two words, that with the higher pair is the newer one */
    bool holds;
    int64_t since_us; /* by the wall clock of this node */
};

struct history {
    struct handover_counts inherited; /* fixed once it is open */
    struct services *services;
    const char *dir;      /* NULL until it is opened */
    uint64_t told_to;     /* watch task: a sum over the connections of its last round */
    uint64_t timeline;    /* watch task: the one whose lost commits it has noted */
    uint64_t judged_term; /* watch task: the one behind which it has checked the pause */
    struct mutex mu;
    bool is_unsaved; /* guarded by mu, as all below */
    unsigned count;
    struct record *records; /* in no order */
    struct write_hold hold;
    struct write_pauses pauses; /* a better report may lower this sum */
    int64_t shown_sum_ms;       /* the highest one that was read */
    int64_t opened_us, last_pause_us;
};

/* ---- records ---- */

static void
encode(const struct record *record, struct buf *out)
{
    buf_u64(out, (uint64_t)record->time_us);
    buf_u64(out, (uint64_t)record->pause_ms);
    buf_u64(out, record->term);
    buf_u64(out, record->position);
    buf_u8(out, record->weight);
    for (unsigned i = 0; i < TEXT_COUNT; i++) {
        buf_append(out, record->texts[i], strlen(record->texts[i]) + 1);
    }
}

static bool
decode(struct reader *reader, struct record *out)
{
    out->time_us =
        (int64_t)(read_u64(reader) & (UINT64_MAX >> 8)); /* any is a valid timestamp */
    out->pause_ms = (int64_t)read_u64(reader);
    out->term = read_u64(reader);
    out->position = read_u64(reader);
    out->weight = read_u8(reader);
    for (unsigned i = 0; i < TEXT_COUNT; i++) {
        const char *text = read_cstring(reader);
        snprintf(out->texts[i], TEXT_SIZE, "%s", reader->failed ? "" : text);
    }
    return !reader->failed;
}

static bool
has_kind(const struct record *record, const char *kind)
{
    return strcmp(record->texts[TEXT_KIND], kind) == 0;
}

/* Under mu. Where the record goes; NULL: it is known already, or too old. */
static struct record *
place_for(struct history *history, const struct record *record, bool *is_known_out)
{
    const bool is_series = has_kind(record, HISTORY_KIND_ATTEMPTS);
    unsigned oldest = 0;
    for (unsigned i = 0; i < history->count; i++) {
        struct record *known = &history->records[i];
        if (known->term == record->term && (is_series || known->position == record->position) &&
            has_kind(known, record->texts[TEXT_KIND]) &&
            strcmp(known->texts[TEXT_SUBJECT], record->texts[TEXT_SUBJECT]) == 0) {
            *is_known_out = true;
            return record->weight > known->weight || record->position > known->position ? known
                                                                                        : NULL;
        }
        oldest = known->time_us < history->records[oldest].time_us ? i : oldest;
    }
    if (history->count == HISTORY_EVENTS_MAX) {
        return history->records[oldest].time_us < record->time_us ? &history->records[oldest]
                                                                  : NULL;
    }
    history->records = realloc(history->records, (history->count + 1) * sizeof(*record));
    ASSERT(history->records != NULL);
    return &history->records[history->count++];
}

/* How many pauses of writes the record stands for. */
static uint64_t
pauses_of(const struct record *record)
{
    if (record == NULL || record->pause_ms < 0) {
        return 0;
    }
    return has_kind(record, HISTORY_KIND_ATTEMPTS) ? record->position
                                                   : has_kind(record, "primary");
}

/* Under mu. `known` is the report that the record replaces, or NULL. */
static void
count_pauses(struct history *history, const struct record *record, const struct record *known)
{
    if (record->time_us < history->opened_us || pauses_of(record) == 0) {
        return;
    }
    const bool is_series = has_kind(record, HISTORY_KIND_ATTEMPTS);
    const bool was_counted =
        pauses_of(known) > 0 && (is_series || known->time_us >= history->opened_us);
    const uint64_t added = pauses_of(record) - (was_counted ? pauses_of(known) : 0);
    const int64_t added_ms = record->pause_ms - (was_counted ? known->pause_ms : 0);
    history->pauses.count += added;
    history->pauses.sum_ms += added_ms;
    if (record->time_us >= history->last_pause_us ||
        (was_counted && known->time_us == history->last_pause_us)) {
        history->last_pause_us = record->time_us;
        history->pauses.last_ms =
            is_series ? added_ms / (int64_t)MAX(added, UINT64_C(1)) : record->pause_ms;
    }
}

struct write_pauses
history_pauses(struct history *history)
{
    mutex_lock(&history->mu);
    struct write_pauses pauses = history->pauses;
    pauses.sum_ms = history->shown_sum_ms = MAX(history->shown_sum_ms, pauses.sum_ms);
    mutex_unlock(&history->mu);
    return pauses;
}

static void
merge(struct history *history, struct slice bytes)
{
    struct record record;
    struct reader reader = reader_make(bytes);
    mutex_lock(&history->mu);
    for (unsigned i = 0; i < HISTORY_EVENTS_MAX && decode(&reader, &record); i++) {
        bool is_known = false;
        struct record *place = place_for(history, &record, &is_known);
        if (place != NULL) {
            count_pauses(history, &record, is_known ? place : NULL);
            *place = record;
            history->is_unsaved = true;
        }
    }
    mutex_unlock(&history->mu);
}

static void
encode_all(struct history *history, struct buf *out)
{
    mutex_lock(&history->mu);
    for (unsigned i = 0; i < history->count; i++) {
        encode(&history->records[i], out);
    }
    mutex_unlock(&history->mu);
}

/* ---- held writes ---- */

/* The members get the age of the hold, because their clocks may differ. */
static void
tell_hold(struct history *history, uint64_t term)
{
    struct buf bytes = BUF_EMPTY;
    mutex_lock(&history->mu);
    const struct write_hold hold = history->hold;
    mutex_unlock(&history->mu);
    if (term == 0 || hold.term != term) {
        return;
    }
    buf_u64(&bytes, hold.term);
    buf_u64(&bytes, hold.serial);
    buf_u8(&bytes, hold.holds);
    buf_u64(&bytes,
            (uint64_t)MAX(clock_wall_us(history->services->env.clock) - hold.since_us, 0));
    peer_tell_all(history->services, PEER_CALL_WRITES_HELD, buf_slice(&bytes));
    buf_deinit(&bytes);
}

void
history_note_hold(struct history *history, uint64_t term, bool holds)
{
    const int64_t now_us = clock_wall_us(history->services->env.clock);
    mutex_lock(&history->mu);
    history->hold = (struct write_hold){
        .term = term, .serial = history->hold.serial + 1, .holds = holds, .since_us = now_us};
    mutex_unlock(&history->mu);
    tell_hold(history, term);
}

void
history_hear_hold(struct history *history, struct peer_caller caller, struct slice body)
{
    struct reader reader = reader_make(body);
    struct write_hold hold;
    UNUSED(caller);
    hold.term = read_u64(&reader);
    hold.serial = read_u64(&reader);
    hold.holds = read_u8(&reader) != 0;
    hold.since_us = clock_wall_us(history->services->env.clock) -
                    (int64_t)(read_u64(&reader) & (UINT64_MAX >> 8));
    mutex_lock(&history->mu);
    if (!reader.failed &&
        (hold.term > history->hold.term ||
         (hold.term == history->hold.term && hold.serial > history->hold.serial))) {
        history->hold = hold;
    }
    mutex_unlock(&history->mu);
}

/* How the writes of a lost primary have ended. */
struct pause_start {
    int64_t time_us;
    const char *occasion; /* to follow the words of the loss */
    bool has_released;    /* its last hold had ended before */
};

static struct pause_start
pause_start_of(struct history *history, const struct last_primary *lost)
{
    struct pause_start start = {.time_us = lost->served_us, .occasion = ""};
    mutex_lock(&history->mu);
    start.has_released = !history->hold.holds && history->hold.term == lost->term;
    if (history->hold.holds && history->hold.term == lost->term) {
        start.time_us = MIN(start.time_us, history->hold.since_us);
        start.occasion = lost->handed_over ? "" : " during a switchover";
    }
    mutex_unlock(&history->mu);
    return start;
}

/* ---- events ---- */

void
history_receive(struct history *history, struct peer_caller caller, struct slice body)
{
    UNUSED(caller);
    merge(history, body);
}

static void
publish(struct history *history, const struct record *record)
{
    struct buf bytes = BUF_EMPTY;
    encode(record, &bytes);
    merge(history, buf_slice(&bytes));
    peer_tell_all(history->services, PEER_CALL_HISTORY, buf_slice(&bytes));
    buf_deinit(&bytes);
}

void
history_note(struct history *history, const struct history_event *event)
{
    const char *texts[] = {event->kind, event->subject, event->what, event->reason,
                           event->cost != NULL ? event->cost : "none"};
    struct record record = {.time_us = clock_wall_us(history->services->env.clock),
                            .pause_ms = event->pause_ms,
                            .term = event->term,
                            .position = event->position,
                            .weight = event->weight};
    for (unsigned i = 0; i < TEXT_COUNT; i++) {
        snprintf(record.texts[i], TEXT_SIZE, "%s", texts[i]);
    }
    publish(history, &record);
}

static bool
lacked_majority(const struct last_primary *lost)
{
    return (lost->heard_us - lost->served_us) / 1000 > PAUSE_TOLERANCE_MS;
}

static const char *
words_of_loss(const struct last_primary *lost)
{
    return lost->handed_over ? "handed over" : lost->has_ended ? "ended" : "fell silent";
}

static const char *
words_of_own_loss(const struct last_primary *lost)
{
    return lost->met_later_term && !lacked_majority(lost)
               ? "was deposed by the candidacy of another member"
               : "lost its majority";
}

void
history_note_primary(struct history *history, uint64_t term)
{
    struct cluster_state state;
    char reason[TEXT_SIZE] = "election after the start of this node";
    cluster_state(history->services->cluster, &state);
    const struct last_primary *last = &state.last_primary;
    struct history_event event = {.kind = "primary",
                                  .subject = history->services->settings.instance_name,
                                  .term = term,
                                  .what = "is the primary",
                                  .reason = reason,
                                  .cost = FAILOVER_COST,
                                  .pause_ms = -1};
    if (last->name[0] != '\0') {
        const struct pause_start start = pause_start_of(history, last);
        const bool is_self = strcmp(last->name, event.subject) == 0;
        snprintf(reason, sizeof(reason), "%s %s%s%s", last->name,
                 is_self ? words_of_own_loss(last) : words_of_loss(last), start.occasion,
                 is_self ? ", and was elected again" : "");
        event.pause_ms =
            MAX(clock_wall_us(history->services->env.clock) - start.time_us, 0) / 1000;
    } else {
        event.cost = "unknown";
    }
    history_note(history, &event);
}

/* Finds the event of the first primary behind a term. */
static bool
find_next_primary(struct history *history, uint64_t term, struct record *record_out)
{
    const struct record *next = NULL;
    mutex_lock(&history->mu);
    for (unsigned i = 0; i < history->count; i++) {
        const struct record *one = &history->records[i];
        if (one->term > term && (next == NULL || one->term < next->term) &&
            has_kind(one, "primary")) {
            next = one;
        }
    }
    if (next != NULL) {
        *record_out = *next;
    }
    mutex_unlock(&history->mu);
    return next != NULL;
}

/* A new primary does not know when the pause began, or that a hold had ended, if it was down or
 * hung at that time. The former primary knows, and any other member that has run since can tell
 * more than nothing. */
static void
correct_pause(struct history *history, const struct cluster_state *state)
{
    const struct last_primary *lost = &state->former_primary;
    const bool was_primary = strcmp(lost->name, history->services->settings.instance_name) == 0;
    struct record record;
    if (lost->term == history->judged_term ||
        !find_next_primary(history, lost->term, &record)) {
        return;
    }
    history->judged_term = lost->term; /* once, because a clock may be set later */
    const struct member_state *winner = cluster_find(state, record.texts[TEXT_SUBJECT]);
    if (winner == NULL || winner->self || record.weight == HISTORY_WEIGHT_COMMAND) {
        return;
    }
    const struct pause_start start = pause_start_of(history, lost);
    const int64_t pause_ms = (record.time_us - winner->clock_ahead_us - start.time_us) / 1000;
    const bool is_too_short =
        lacked_majority(lost) && pause_ms > record.pause_ms + PAUSE_TOLERANCE_MS;
    const bool is_too_long =
        was_primary && start.has_released && pause_ms < record.pause_ms - PAUSE_TOLERANCE_MS;
    if (pause_ms < 0 || (record.pause_ms >= 0 && !is_too_short && !is_too_long)) {
        return;
    }
    unsigned weight = was_primary ? HISTORY_WEIGHT_DEPOSED : HISTORY_WEIGHT_WITNESS;
    for (unsigned i = 0; !was_primary && i < state->member_count; i++) {
        weight += state->members[i].member.id < state->id;
    }
    record.weight = (uint8_t)weight;
    record.pause_ms = pause_ms;
    snprintf(record.texts[TEXT_REASON], TEXT_SIZE, "%s %s%s", lost->name,
             was_primary ? words_of_own_loss(lost) : words_of_loss(lost), start.occasion);
    snprintf(record.texts[TEXT_COST], TEXT_SIZE, "%s", FAILOVER_COST);
    publish(history, &record);
}

static void
describe_restart(const struct handover_counts *counts, char cost_out[TEXT_SIZE])
{
    if (counts->connections == 0) {
        snprintf(cost_out, TEXT_SIZE, "its connections were ended");
        return;
    }
    int size = snprintf(cost_out, TEXT_SIZE, "connections kept: %u", counts->connections);
    if (counts->rerun + counts->cancelled > 0) {
        snprintf(cost_out + size, TEXT_SIZE - (size_t)size,
                 "; statements at the drain timeout: %u ran again, %u cancelled", counts->rerun,
                 counts->cancelled);
    }
}

/* Notes the version of this binary, unless that is the node's newest event of this kind. */
static void
note_version(struct history *history)
{
    char what[TEXT_SIZE], cost[TEXT_SIZE], reason[TEXT_SIZE] = "first start";
    struct history_event event = {.kind = "version",
                                  .subject = history->services->settings.instance_name,
                                  .term =
                                      release_running()->version, /* part of the event's name */
                                  .what = what,
                                  .reason = reason};
    uint32_t before = 0;
    mutex_lock(&history->mu);
    for (unsigned i = 0; i < history->count; i++) {
        const struct record *record = &history->records[i];
        if (has_kind(record, event.kind) &&
            strcmp(record->texts[TEXT_SUBJECT], event.subject) == 0 &&
            record->position >= event.position) {
            before = (uint32_t)record->term;
            event.position = record->position + 1;
        }
    }
    mutex_unlock(&history->mu);
    if (before == release_running()->version) {
        return;
    }
    snprintf(what, sizeof(what), "runs %s", release_text(release_running()->version).text);
    if (before != 0) {
        snprintf(reason, sizeof(reason), "%s from %s",
                 before < release_running()->version ? "upgrade" : "rollback",
                 release_text(before).text);
        describe_restart(&history->inherited, cost);
        event.cost = cost;
        event.pause_ms = -1; /* a pause of writes is an event of the kind "primary" */
    }
    history_note(history, &event);
}

/* Only this node knows what a forced recovery has cost it. */
static void
note_lost_commits(struct history *history, const struct cluster_state *state)
{
    char what[TEXT_SIZE], cost[TEXT_SIZE];
    if (state->lost_count == 0 || state->leader_id == 0 ||
        state->timeline == history->timeline) {
        return;
    }
    history->timeline = state->timeline;
    snprintf(what, sizeof(what), "undid %" PRIu64 " commit%s and follows", state->lost_count,
             state->lost_count == 1 ? "" : "s");
    snprintf(cost, sizeof(cost), "the commits in its data/lost-commits.%" PRIu64,
             state->timeline);
    history_note(history,
                 &(struct history_event){.kind = "membership",
                                         .subject = history->services->settings.instance_name,
                                         .term = state->timeline, /* part of the event's name */
                                         .what = what,
                                         .reason = "forced recovery",
                                         .cost = cost});
}

/* ---- keeping ---- */

static void
save(struct history *history)
{
    struct buf bytes = BUF_EMPTY;
    mutex_lock(&history->mu);
    bool is_due = history->is_unsaved;
    history->is_unsaved = false;
    mutex_unlock(&history->mu);
    if (is_due) {
        encode_all(history, &bytes);
        /* After a failure the other members bring the events back. */
        STATUS_IGNORED(durable_file_write(history->services->env.vfs, history->dir,
                                          HISTORY_NAME, HISTORY_MAGIC, buf_slice(&bytes),
                                          NULL));
    }
    buf_deinit(&bytes);
}

void
history_watch(struct history *history, const struct cluster_state *state)
{
    uint64_t connected = 0;
    note_version(history); /* a new data directory learns its past from the others */
    note_lost_commits(history, state);
    correct_pause(history, state);
    for (unsigned i = 0; i < state->member_count; i++) {
        const struct member_state *member = &state->members[i];
        connected += member->connected && member->has_answered && member->applied_index != 0
                         ? member->member.id + (uint64_t)member->connected_ns
                         : 0;
    }
    if (connected != history->told_to) {
        struct buf bytes = BUF_EMPTY;
        history->told_to = connected;
        encode_all(history, &bytes);
        peer_tell_all(history->services, PEER_CALL_HISTORY, buf_slice(&bytes));
        buf_deinit(&bytes);
        tell_hold(history, role_term(history->services->role));
    }
    save(history);
}

struct history *
history_new(struct services *services)
{
    struct history *history = arena_new(&services->arena, struct history);
    history->services = services;
    history->opened_us = INT64_MAX; /* the events of the file are not counted */
    mutex_init(&history->mu, LOCK_RANK_LEAF);
    return history;
}

void
history_open(struct history *history, const struct handover_counts *inherited)
{
    struct buf bytes = BUF_EMPTY;
    history->inherited = *inherited;
    history->dir = arena_printf(&history->services->arena, "%s/raft",
                                history->services->settings.paths_data_dir);
    if (durable_file_read(history->services->env.vfs, history->dir, HISTORY_NAME, HISTORY_MAGIC,
                          &bytes, NULL) == STATUS_OK) {
        merge(history, buf_slice(&bytes));
    }
    history->is_unsaved = false;
    history->opened_us = clock_wall_us(history->services->env.clock);
    buf_deinit(&bytes);
    note_version(history);
}

void
history_delete(struct history *history)
{
    if (history->dir != NULL) {
        save(history);
    }
    mutex_deinit(&history->mu);
    free(history->records);
}

/* ---- v$cluster_history ---- */

static enum status
history_rows(void *arg, struct view_writer *out)
{
    struct history *history = arg;
    struct buf bytes = BUF_EMPTY;
    struct record record;
    encode_all(history, &bytes);
    for (struct reader reader = reader_make(buf_slice(&bytes)); decode(&reader, &record);) {
        view_put_time(out, record.time_us);
        for (unsigned i = 0; i < TEXT_COUNT; i++) {
            view_put_text(out, record.texts[i]);
        }
        view_put(out, (struct value){.is_null = record.pause_ms < 0, .i64 = record.pause_ms});
    }
    buf_deinit(&bytes);
    return STATUS_OK;
}

/* Changes of the primary, the members and the versions, and repairs, of the whole cluster. */
const struct view_definition cluster_history_view = {
    .columns = "event_time timestamptz, kind text, node_name text, event text, reason text, "
               "cost text, pause_ms int8",
    .rows = history_rows,
};
