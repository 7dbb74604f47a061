/* activity.c: see activity.h and sql/monitor.h. SPDX-License-Identifier: Apache-2.0 */
#include "sql/session/monitor/activity.h"
#include "sql/session/session_state.h"

#include <stdio.h>

#define WORD_BYTES sizeof(uint64_t)
#define TEXT_READS_MAX 10000U

const int64_t latency_bounds_us[LATENCY_BUCKETS - 1] = {
    25,    50,     100,    250,    500,     1000,    2500,    5000,     10000,   25000,
    50000, 100000, 250000, 500000, 1000000, 2500000, 5000000, 10000000, 25000000};

#define PUBLISH(field, value) atomic_store_explicit(&(field), (value), memory_order_release)
#define READ(field) atomic_load_explicit(&(field), memory_order_acquire)

static int64_t
now_us(const struct sql_session *session)
{
    return clock_wall_us(session->engine->options.env->clock);
}

/* ---- the session's thread ---- */

static void
count(struct activity *activity, unsigned counter, uint64_t amount)
{
    PUBLISH(activity->counters[counter], READ(activity->counters[counter]) + amount);
}

static void
write_text(struct activity *activity, _Atomic(uint64_t) *words, size_t size, const char *text)
{
    size_t length = strnlen(text, size - 1), whole = length / WORD_BYTES;
    uint32_t version = READ(activity->text_version);
    uint64_t word = 0;
    PUBLISH(activity->text_version, version + 1);
    for (size_t i = 0; i < whole; i++) {
        memcpy(&word, text + i * WORD_BYTES, WORD_BYTES);
        PUBLISH(words[i], word);
    }
    word = 0;
    memcpy(&word, text + whole * WORD_BYTES, length % WORD_BYTES);
    PUBLISH(words[whole], word);
    PUBLISH(activity->text_version, version + 2);
}

void
activity_note_wait(struct sql_session *session, enum activity_wait wait)
{
    PUBLISH(session->activity.wait, wait);
}

void
activity_note_copy(struct activity *activity, const struct copy_report *copy)
{
    PUBLISH(activity->copy.table, copy->table);
    PUBLISH(activity->copy.bytes, copy->bytes);
    PUBLISH(activity->copy.rows, copy->rows);
    PUBLISH(activity->copy.excluded_rows, copy->excluded_rows);
    PUBLISH(activity->copy.direction, copy->direction);
}

bool
activity_begin_work(struct activity *activity, struct cpu_mark mark)
{
    if (mark.thread == 0 || READ(activity->work_thread) != 0) {
        return false;
    }
    PUBLISH(activity->work_mark_ns, mark.cpu_ns - READ(activity->cpu_ns));
    PUBLISH(activity->work_thread, mark.thread);
    return true;
}

void
activity_end_work(struct activity *activity, int64_t cpu_ns)
{
    PUBLISH(activity->cpu_ns, READ(activity->cpu_ns) + cpu_ns);
    PUBLISH(activity->work_thread, 0);
}

static void
begin_request(struct activity *activity, int64_t at_us)
{
    PUBLISH(activity->request_us, at_us);
    PUBLISH(activity->change_us, at_us);
    if (READ(activity->transaction_us) == 0) {
        PUBLISH(activity->transaction_us, at_us);
    }
    PUBLISH(activity->is_active, true);
}

void
sql_activity_begin(struct sql_session *session, const char *text, enum activity_wait wait)
{
    struct activity *activity = &session->activity;
    if (text != NULL) {
        write_text(activity, activity->text, sizeof(activity->text), text);
        activity->text_no = 0;
    }
    if (!READ(activity->is_active)) {
        begin_request(activity, now_us(session));
    }
    activity_note_wait(session, wait);
}

void
activity_begin_prepared(struct activity *activity, const struct sql_prepared *prepared,
                        int64_t at_us)
{
    if (activity->text_no != prepared->text_no) {
        write_text(activity, activity->text, sizeof(activity->text), prepared->text);
        activity->text_no = prepared->text_no;
    }
    if (!READ(activity->is_active)) {
        begin_request(activity, at_us);
    }
    PUBLISH(activity->wait, ACTIVITY_RUNS);
}

static void
count_request(struct activity *activity, int64_t duration_us)
{
    unsigned bucket = 0;
    while (bucket < LATENCY_BUCKETS - 1 && duration_us > latency_bounds_us[bucket]) {
        bucket++;
    }
    count(activity, COUNTER_LATENCY + bucket, 1);
    count(activity, COUNTER_LATENCY_US, (uint64_t)duration_us);
}

void
sql_activity_end(struct sql_session *session, enum sql_txn_status status)
{
    struct activity *activity = &session->activity;
    if (activity->setting_changes != session->settings.change_count) {
        activity->setting_changes = session->settings.change_count;
        write_text(activity, activity->application, sizeof(activity->application),
                   settings_get(&session->settings, "application_name"));
    }
    PUBLISH(activity->status, status);
    if (status == SQL_TXN_IDLE) {
        PUBLISH(activity->transaction_us, 0);
    }
    if (!READ(activity->is_active)) {
        return;
    }
    activity_note_wait(session, ACTIVITY_RUNS);
    int64_t at_us = now_us(session);
    if (activity->request_has_run) {
        count_request(activity, MAX(at_us - READ(activity->request_us), 0));
    }
    activity->request_has_run = false;
    PUBLISH(activity->change_us, at_us);
    PUBLISH(activity->is_active, false);
}

void
sql_activity_error(struct sql_session *session, const struct diag *diag)
{
    count(&session->activity, COUNTER_ERRORS, 1);
    count(&session->activity, COUNTER_DEADLOCKS,
          strcmp(diag->sqlstate, SQLSTATE_DEADLOCK_DETECTED) == 0);
}

void
activity_note_statement(struct activity *activity)
{
    count(activity, COUNTER_STATEMENTS, 1);
    activity->request_has_run = activity->transaction_has_run = true;
}

void
activity_note_transaction(struct activity *activity, int64_t start_us)
{
    if (READ(activity->is_active)) { /* else it is a look-up, and no request will clear it */
        PUBLISH(activity->transaction_us, start_us);
    }
}

void
activity_note_transaction_end(struct activity *activity, bool committed)
{
    count(activity, committed ? COUNTER_COMMITS : COUNTER_ROLLBACKS,
          activity->transaction_has_run);
    activity->transaction_has_run = false;
}

/* ---- readers; sessions_mu keeps the sessions from going away ---- */

static void
add_counters(uint64_t *sums, const struct activity *activity)
{
    for (unsigned i = 0; i < SQL_COUNTERS; i++) {
        sums[i] += READ(activity->counters[i]);
    }
}

void
activity_retire(struct sql_session *session)
{
    ASSERT(mutex_held(&session->engine->sessions_mu));
    add_counters(session->engine->retired_counters, &session->activity);
}

void
sql_totals(struct sql_engine *engine, struct sql_totals *totals_out)
{
    struct sql_totals totals = {.locks = locks_count(engine->options.store)};
    advisory_count_waiting(&engine->advisory, &totals.locks);
    mutex_lock(&engine->sessions_mu);
    memcpy(totals.counters, engine->retired_counters, sizeof(totals.counters));
    LIST_EACH(it, &engine->sessions)
    {
        const struct sql_session *session = LIST_ITEM(it, struct sql_session, link);
        const struct activity *activity = &session->activity;
        int64_t began_us = READ(activity->transaction_us);
        bool is_active = READ(activity->is_active);
        add_counters(totals.counters, activity);
        totals.locks.held += READ(session->advisory.hold_count);
        totals.active_sessions += is_active;
        totals.idle_in_transaction_sessions += !is_active && began_us != 0;
        if (began_us != 0 &&
            (totals.oldest_transaction_us == 0 || began_us < totals.oldest_transaction_us)) {
            totals.oldest_transaction_us = began_us;
        }
    }
    mutex_unlock(&engine->sessions_mu);
    *totals_out = totals;
}

/* The text is empty if its writer lost the processor in the middle of it. */
static void
read_text(const struct activity *activity, const _Atomic(uint64_t) *words, char *text,
          size_t size)
{
    for (unsigned attempt = 0; attempt < TEXT_READS_MAX; attempt++) {
        uint32_t version = READ(activity->text_version);
        if (version % 2 != 0) {
            continue;
        }
        for (size_t i = 0; i < size / WORD_BYTES; i++) {
            uint64_t word = READ(words[i]);
            memcpy(text + i * WORD_BYTES, &word, WORD_BYTES);
        }
        if (READ(activity->text_version) == version) {
            return;
        }
    }
    text[0] = '\0';
}

/* Work that ends or begins during the reading is left to the next one. */
static int64_t
read_cpu_ns(const struct activity *activity)
{
    struct cpu_mark mark = {.thread = READ(activity->work_thread)};
    mark.cpu_ns = READ(activity->work_mark_ns);
    int64_t running_ns = cpu_mark_since_ns(mark);
    bool goes_on = READ(activity->work_thread) == mark.thread &&
                   READ(activity->work_mark_ns) == mark.cpu_ns;
    int64_t finished_ns = READ(activity->cpu_ns);
    return goes_on ? MAX(running_ns, finished_ns) : finished_ns;
}

bool
session__may_set_password(const char *text)
{
    if (strcasestr(text, "archive_command") != NULL && strcasestr(text, "system") != NULL) {
        return true; /* a command may contain one */
    }
    return strcasestr(text, "password") != NULL &&
           (strcasestr(text, "create") != NULL || strcasestr(text, "alter") != NULL) &&
           (strcasestr(text, "role") != NULL || strcasestr(text, "user") != NULL ||
            strcasestr(text, "group") != NULL || strcasestr(text, "options") != NULL);
}

static void
report_session(const struct sql_session *session, struct session_report *report)
{
    const struct activity *activity = &session->activity;
    *report = (struct session_report){.session_no = session->session_no,
                                      .role_id = session->login_role,
                                      .client = session->client,
                                      .has_client = activity->tls != NULL,
                                      .router_id = activity->router_id,
                                      .login_us = activity->login_us};
    report->is_active = READ(activity->is_active); /* first, for it is written last */
    report->status = READ(activity->status);
    report->wait = READ(activity->wait);
    report->transaction_us = READ(activity->transaction_us);
    report->request_us = READ(activity->request_us);
    report->change_us = READ(activity->change_us);
    report->cpu_ns = read_cpu_ns(activity);
    report->copy.direction = READ(activity->copy.direction);
    report->copy.table = READ(activity->copy.table);
    report->copy.bytes = READ(activity->copy.bytes);
    report->copy.rows = READ(activity->copy.rows);
    report->copy.excluded_rows = READ(activity->copy.excluded_rows);
    snprintf(report->user, sizeof(report->user), "%s", session->user);
    report->database_id = session->cx.database_id;
    report->encoding = session->cx.encoding;
    snprintf(report->database, sizeof(report->database), "%s", session->database);
    snprintf(report->tls, sizeof(report->tls), "%s", report->has_client ? activity->tls : "");
    read_text(activity, activity->application, report->application,
              sizeof(report->application));
    read_text(activity, activity->text, report->text, sizeof(report->text));
    if (session__may_set_password(report->text)) {
        snprintf(report->text, sizeof(report->text), "%s", TEXT_WITHHELD);
    }
}

void
sql_list_sessions(struct sql_engine *engine, struct buf *reports_out)
{
    mutex_lock(&engine->sessions_mu);
    LIST_EACH(it, &engine->sessions)
    {
        const struct sql_session *session = LIST_ITEM(it, struct sql_session, link);
        if (session->login_role != 0) {
            struct session_report report;
            report_session(session, &report);
            buf_append(reports_out, &report, sizeof(report));
        }
    }
    mutex_unlock(&engine->sessions_mu);
}

void
sql_list_locks(struct sql_engine *engine, struct buf *locks_out)
{
    locks_list(engine->options.store, locks_out);
    advisory_list(&engine->advisory, locks_out);
}
