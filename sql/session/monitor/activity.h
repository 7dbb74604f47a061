/* activity.h: the part of a session that other threads read for sql/monitor.h.
 *
 * Promises: only the session's thread writes, with plain stores and without a lock.
 * Thread:   the session's.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "base/cpu_mark.h"
#include "sql/monitor.h"

#include <stdatomic.h>

struct activity {
    _Atomic(uint64_t) counters[SQL_COUNTERS];
    _Atomic(int64_t) transaction_us, request_us, change_us;
    _Atomic(int64_t) cpu_ns; /* of the finished work */
    /* Of the work under way; thread 0: there is none. Its CPU time since `work_mark_ns`
     * includes `cpu_ns`, so that a reader needs only these two fields. */
    _Atomic(int32_t) work_thread;
    _Atomic(int64_t) work_mark_ns;
    _Atomic(bool) is_active;
    _Atomic(enum sql_txn_status) status;
    _Atomic(enum activity_wait) wait;
    /* Odd while one of the two texts is written. A reader that sees it change reads again. */
    _Atomic(uint32_t) text_version;
    _Atomic(uint64_t) application[ACTIVITY_NAME_BYTES / sizeof(uint64_t)];
    _Atomic(uint64_t) text[ACTIVITY_TEXT_BYTES / sizeof(uint64_t)];
    struct {
        _Atomic(enum copy_direction) direction;
        _Atomic(uint32_t) table;
        _Atomic(uint64_t) bytes, rows, excluded_rows;
    } copy;

    /* fixed before the session is listed */
    int64_t login_us;
    uint64_t router_id;
    const char *tls;

    /* not read by others */
    uint64_t setting_changes; /* settings.change_count when `application` was written */
    uint64_t text_no;         /* of the sql_prepared whose text is in `text`; 0: none */
    bool request_has_run, transaction_has_run; /* a statement */
};

struct sql_prepared;
/* As sql_activity_begin(), without reading the clock or copying the same text again. */
void activity_begin_prepared(struct activity *activity, const struct sql_prepared *prepared,
                             int64_t at_us);
/* A statement of the client begins to run. */
void activity_note_statement(struct activity *activity);
void activity_note_transaction(struct activity *activity, int64_t start_us);
/* A transaction counts only if a statement ran in it; a login's look-ups do not. */
void activity_note_transaction_end(struct activity *activity, bool committed);
/* The request under way waits for something else now, or runs again. */
void activity_note_wait(struct sql_session *session, enum activity_wait wait);
/* How far a COPY has come; all zeros at its end. */
void activity_note_copy(struct activity *activity, const struct copy_report *copy);
/* The calling thread works for the session from the mark on. False: it does so already, and the
 * caller must not call activity_end_work(). */
bool activity_begin_work(struct activity *activity, struct cpu_mark mark);
void activity_end_work(struct activity *activity, int64_t cpu_ns);
/* Adds the counters of a session that ends to the engine's. The caller holds sessions_mu. */
void activity_retire(struct sql_session *session);

#define TEXT_WITHHELD "(withheld: the text may contain a password)"

/* Goes by the words of the text, so it also finds a statement inside a string. */
bool session__may_set_password(const char *text);
