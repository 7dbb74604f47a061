/* login_history.c: see login_history.h; and the views of it, which ask all members.
 *
 * Failures stay with the node that saw them. Last logins are merged: a node tells the others
 * when it saves news of its own, so they are known while it is down.
 * SPDX-License-Identifier: Apache-2.0 */
#include "node/auth/login_history.h"
#include "base/record_file.h"
#include "node/rpc/peer_calls.h"
#include "node/views/views.h"

#include <stdlib.h>

#define MINUTE_US (INT64_C(60) * 1000000)
#define FAILURES_SHOWN_US (MINUTE_US * 60 * 24 * 31)
#define LAST_LOGIN_SLACK_US (10 * MINUTE_US)
#define LAST_LOGINS_MAX 16384U
#define TEXT_BYTES_MAX 63U
#define FAILURE_TEXT_COUNT 4U

struct last_login {
    uint32_t role_id;
    int64_t time_us, saved_us;
    uint64_t era; /* clock_steps.h */
};

struct login_history {
    struct services *services;
    struct record_file last_file, failures_file;
    struct mutex mu; /* LEAF; guards all below */
    struct last_login *last;
    unsigned last_count;
    bool has_own_news; /* of last logins, since the other members were told */
    /* Records as in the file, oldest first. Those before `failures_start` are dropped. */
    struct buf failures;
    size_t failures_start;
    unsigned failure_count;
    bool failures_changed; /* since they were saved */
};

/* Any value that is read is a valid timestamp. */
static int64_t
read_time(struct reader *in)
{
    return (int64_t)(read_u64(in) & (UINT64_MAX >> 8));
}

/* ---- last logins ---- */

/* mu is held. Beyond the limit, a new role replaces the one that has been away longest. */
static void
raise_last_login(struct login_history *history, const struct clock_steps *steps,
                 struct last_login login)
{
    struct last_login *oldest = history->last;
    for (struct last_login *it = history->last; it < history->last + history->last_count;
         it++) {
        if (it->role_id == login.role_id) {
            if (wall_time_replaces(login.time_us, clock_steps_date(steps, it->time_us, it->era),
                                   steps->now_us)) {
                it->time_us = login.time_us;
                it->era = login.era;
            }
            return;
        }
        oldest = it->time_us < oldest->time_us ? it : oldest;
    }
    struct last_login *place =
        history->last_count < LAST_LOGINS_MAX ? &history->last[history->last_count++] : oldest;
    *place = login;
}

void
login_history_note_success(struct login_history *history, uint32_t role_id)
{
    const struct clock_steps steps = calendar_look(history->services->calendar);
    mutex_lock(&history->mu);
    raise_last_login(history, &steps,
                     (struct last_login){role_id, .time_us = steps.now_us, .era = steps.era});
    history->has_own_news = true;
    mutex_unlock(&history->mu);
}

static void
merge_last_logins(struct login_history *history, struct slice records)
{
    const struct clock_steps steps = calendar_look(history->services->calendar);
    struct reader fields;
    for (struct reader in = reader_make(records); file_record_next(&in, &fields);) {
        struct last_login login = {.role_id = read_u32(&fields)};
        login.time_us = read_time(&fields);
        login.era = reader_left(&fields) > 0 ? read_u64(&fields) : CLOCK_ERA_NONE;
        mutex_lock(&history->mu);
        raise_last_login(history, &steps, login);
        mutex_unlock(&history->mu);
    }
}

/* The file has the times as they were taken, and their eras. All others get today's dates. */
static void
encode_last_logins(struct login_history *history, bool is_for_file, struct buf *out)
{
    const struct clock_steps steps = calendar_look(history->services->calendar);
    mutex_lock(&history->mu);
    for (unsigned i = 0; i < history->last_count; i++) {
        const struct last_login *login = &history->last[i];
        size_t start = file_record_begin(out);
        buf_u32(out, login->role_id);
        if (is_for_file) {
            buf_u64(out, (uint64_t)login->time_us);
            buf_u64(out, login->era);
        } else {
            buf_u64(out, (uint64_t)clock_steps_date(&steps, login->time_us, login->era));
        }
        file_record_end(out, start);
    }
    mutex_unlock(&history->mu);
}

/* True if a last login has moved by more than `slack_us`. All then count as saved. */
static bool
take_unsaved_logins(struct login_history *history, int64_t slack_us)
{
    bool is_due = false;
    for (unsigned i = 0; i < history->last_count; i++) {
        is_due |= llabs(history->last[i].time_us - history->last[i].saved_us) > slack_us;
    }
    for (unsigned i = 0; is_due && i < history->last_count; i++) {
        history->last[i].saved_us = history->last[i].time_us;
    }
    return is_due;
}

static enum status
save_last_logins(struct login_history *history, int64_t slack_us, struct diag *diag)
{
    struct buf records = BUF_EMPTY;
    mutex_lock(&history->mu);
    bool is_due = take_unsaved_logins(history, slack_us), tells = history->has_own_news;
    history->has_own_news &= !is_due;
    mutex_unlock(&history->mu);
    if (!is_due) {
        return STATUS_OK;
    }
    if (tells) {
        encode_last_logins(history, false, &records);
        peer_tell_all(history->services, PEER_CALL_LAST_LOGINS, buf_slice(&records));
        buf_clear(&records);
    }
    encode_last_logins(history, true, &records);
    enum status status = record_file_write(&history->last_file, buf_slice(&records), diag);
    buf_deinit(&records);
    return status;
}

/* A request with records tells them; an empty one asks for this node's. */
void
login_history_answer_last(struct login_history *history, struct peer_caller caller,
                          struct slice body)
{
    struct buf records = BUF_EMPTY;
    merge_last_logins(history, body);
    if (body.size == 0) {
        encode_last_logins(history, false, &records);
        peer_reply(history->services, caller, buf_slice(&records));
    }
    buf_deinit(&records);
}

/* ---- failures ---- */

static struct slice
kept_failures(const struct login_history *history)
{
    return history->failure_count == 0
               ? slice_make("", 0)
               : slice_make(history->failures.data + history->failures_start,
                            history->failures.size - history->failures_start);
}

/* mu is held. Only the count drops a failure: one that seems old may be so by a wrong clock. */
static void
drop_failures(struct login_history *history)
{
    struct reader in = reader_make(kept_failures(history)), fields;
    while (history->failure_count > FAILED_LOGINS_MAX && file_record_next(&in, &fields)) {
        history->failures_start = history->failures.size - reader_left(&in);
        history->failure_count--;
        history->failures_changed = true;
    }
    if (history->failures_start > history->failures.size / 2) {
        buf_consume(&history->failures, history->failures_start);
        history->failures_start = 0;
    }
}

void
login_history_note_failure(struct login_history *history, const struct failed_login *failure)
{
    const char *texts[FAILURE_TEXT_COUNT] = {failure->user, failure->address, failure->sqlstate,
                                             failure->service};
    const struct clock_steps steps = calendar_look(history->services->calendar);
    struct memory_account *client = memory_swap_account(NULL); /* the history is the node's */
    mutex_lock(&history->mu);
    size_t start = file_record_begin(&history->failures);
    buf_u64(&history->failures, (uint64_t)steps.now_us);
    for (size_t i = 0; i < ARRAY_SIZE(texts); i++) {
        buf_append(&history->failures, texts[i], strnlen(texts[i], TEXT_BYTES_MAX));
        buf_u8(&history->failures, 0);
    }
    buf_u64(&history->failures, steps.era);
    file_record_end(&history->failures, start);
    history->failure_count++;
    history->failures_changed = true;
    drop_failures(history);
    mutex_unlock(&history->mu);
    UNUSED(memory_swap_account(client));
}

/* The failures that are shown, with today's dates and without eras. */
static void
encode_recent_failures(struct login_history *history, struct buf *out)
{
    const struct clock_steps steps = calendar_look(history->services->calendar);
    mutex_lock(&history->mu);
    struct reader in = reader_make(kept_failures(history)), fields;
    while (file_record_next(&in, &fields)) {
        int64_t time_us = read_time(&fields);
        struct reader texts = fields;
        for (unsigned i = 0; i < FAILURE_TEXT_COUNT; i++) {
            (void)read_cstring(&fields);
        }
        size_t size = reader_left(&texts) - reader_left(&fields);
        time_us = clock_steps_date(&steps, time_us, read_u64(&fields));
        if (time_us >= steps.now_us - FAILURES_SHOWN_US) {
            size_t start = file_record_begin(out);
            buf_u64(out, (uint64_t)time_us);
            buf_append(out, texts.next, size);
            file_record_end(out, start);
        }
    }
    mutex_unlock(&history->mu);
}

static enum status
save_failures(struct login_history *history, struct diag *diag)
{
    struct buf records = BUF_EMPTY;
    mutex_lock(&history->mu);
    bool is_due = history->failures_changed;
    history->failures_changed = false;
    if (is_due) {
        struct slice kept = kept_failures(history);
        buf_append(&records, kept.data, kept.size);
    }
    mutex_unlock(&history->mu);
    if (!is_due) {
        return STATUS_OK;
    }
    enum status status = record_file_write(&history->failures_file, buf_slice(&records), diag);
    buf_deinit(&records);
    return status;
}

void
login_history_answer_failures(struct login_history *history, struct peer_caller caller,
                              struct slice body)
{
    struct buf records = BUF_EMPTY;
    UNUSED(body);
    encode_recent_failures(history, &records);
    peer_reply(history->services, caller, buf_slice(&records));
    buf_deinit(&records);
}

/* ---- life ---- */

enum status
login_history_save(struct login_history *history, bool is_last, struct diag *diag)
{
    TRY(save_failures(history, diag));
    return save_last_logins(history, is_last ? 0 : LAST_LOGIN_SLACK_US, diag);
}

struct login_history *
login_history_new(struct services *services)
{
    struct login_history *history = arena_new(&services->arena, struct login_history);
    history->services = services;
    mutex_init(&history->mu, LOCK_RANK_LEAF);
    return history;
}

void
login_history_open(struct login_history *history)
{
    const char *dir = history->services->settings.paths_data_dir;
    struct buf records = BUF_EMPTY;
    struct reader fields;
    history->last_file =
        (struct record_file){&history->services->env, dir, "last-logins", "RDBLAST1"};
    history->failures_file =
        (struct record_file){&history->services->env, dir, "failed-logins", "RDBFAIL1"};
    history->last = calloc(LAST_LOGINS_MAX, sizeof(*history->last));
    ASSERT(history->last != NULL);
    record_file_read(&history->last_file, &records);
    merge_last_logins(history, buf_slice(&records));
    UNUSED(take_unsaved_logins(history, 0));
    buf_deinit(&records);
    record_file_read(&history->failures_file, &history->failures);
    for (struct reader in = reader_make(buf_slice(&history->failures));
         file_record_next(&in, &fields);) {
        history->failure_count++;
    }
    drop_failures(history);
}

void
login_history_delete(struct login_history *history)
{
    buf_deinit(&history->failures);
    free(history->last);
    mutex_deinit(&history->mu);
}

/* ---- views ---- */

static enum status
ask_members(struct login_history *history, struct sql_context *cx, enum peer_call_kind kind,
            struct cluster_state *state_out, struct peer_replies *replies_out)
{
    struct peer_call call = {.kind = kind, .waiter = txn_waiter(cx->txn)};
    cluster_state(history->services->cluster, state_out);
    return peer_call_all(history->services, state_out, &call, replies_out, cx->diag);
}

static enum status
last_login_rows(void *arg, struct view_writer *out)
{
    struct login_history *history = arg;
    struct cluster_state state;
    struct peer_replies replies;
    struct buf records = BUF_EMPTY;
    struct reader fields;
    TRY(ask_members(history, out->cx, PEER_CALL_LAST_LOGINS, &state, &replies));
    for (unsigned i = 0; i < state.member_count; i++) {
        merge_last_logins(history, buf_slice(&replies.of[i].bytes));
    }
    peer_replies_deinit(&replies);
    encode_last_logins(history, false, &records);
    for (struct reader in = reader_make(buf_slice(&records)); file_record_next(&in, &fields);) {
        view_put_int(out, read_u32(&fields));
        view_put_time(out, read_time(&fields));
    }
    buf_deinit(&records);
    return STATUS_OK;
}

/* The source of `v$users`. */
const struct view_definition last_logins_view = {
    .columns = "roleid oid, last_login timestamptz",
    .rows = last_login_rows,
    .for_monitors = true,
};

static enum status
failure_rows(void *arg, struct view_writer *out)
{
    struct login_history *history = arg;
    struct cluster_state state;
    struct peer_replies replies;
    struct reader fields;
    TRY(ask_members(history, out->cx, PEER_CALL_FAILED_LOGINS, &state, &replies));
    for (unsigned i = 0; i < state.member_count; i++) {
        for (struct reader in = reader_make(buf_slice(&replies.of[i].bytes));
             file_record_next(&in, &fields);) {
            view_put_text(out, state.members[i].member.name);
            view_put_time(out, read_time(&fields));
            while (out->column_no != 0) {
                view_put_text_from(out, DATABASE_UTF8, read_cstring(&fields));
            }
        }
    }
    peer_replies_deinit(&replies);
    return STATUS_OK;
}

/* The source of `v$failed_logins`. */
const struct view_definition login_failures_view = {
    .columns = "node_name text, attempt_time timestamptz, username text, ip_address text, "
               "sqlstate text, service text",
    .rows = failure_rows,
    .for_monitors = true,
};
