/* currval.c: the values of sequences that a session has drawn, for currval() and lastval().
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/session/currval.h"
#include "sql/session/session.h"
#include "sql/session/session_control.h"
#include "sql/session/session_internal.h"
#include "sql/session/session_state.h"
#include "sql/sql_move.h"

#include <stdio.h>
#include <stdlib.h>

static struct sequence_seen *
find_entry(struct sql_session *session, uint32_t sequence)
{
    for (unsigned i = 0; i < session->sequence_count; i++) {
        if (session->sequences[i].sequence == sequence) {
            return &session->sequences[i];
        }
    }
    return NULL;
}

static struct sequence_seen *
find_sequence(struct sql_session *session, uint32_t sequence)
{
    struct sequence_seen *seen = find_entry(session, sequence);
    return seen != NULL && seen->has_value ? seen : NULL;
}

/* A statement that only reads can still change a sequence, in an argument of EXECUTE or in the
 * domain of a variable. A definition, such as ADD COLUMN of a serial, was checked before. */
enum status
currval_check(struct sql_context *cx, const char *call)
{
    if (cx->session == NULL || !cx->session->settings.in_maintenance ||
        (txn_has_writes(cx->txn) && catalog_is_private(cx->catalog))) {
        return STATUS_OK;
    }
    struct diag *before = cx->session->cx.diag;
    cx->session->cx.diag = cx->diag;
    enum status status = session_forbid_maintenance(cx->session, call);
    cx->session->cx.diag = before;
    return status;
}

/* Before a change of the entry: keeps what it was at each mark. */
static void
save_for_marks(struct sql_session *session, struct sequence_seen *seen)
{
    for (unsigned point = 0; point < CURRVALS_POINT_COUNT; point++) {
        const uint64_t number = session->currvals_marks[point].number;
        if (seen->before[point].mark_number != number) {
            seen->before[point] = (struct marked_currval){number, seen->has_value, seen->value};
        }
    }
}

static struct sequence_seen *
note_value(struct sql_session *session, uint32_t sequence, int64_t value)
{
    struct sequence_seen *seen = find_entry(session, sequence);
    if (seen == NULL) {
        if (session->sequence_count == session->sequence_capacity) {
            session->sequence_capacity = session->sequence_capacity * 2 + 4;
            session->sequences = realloc(session->sequences, session->sequence_capacity *
                                                                 sizeof(*session->sequences));
            ASSERT(session->sequences != NULL);
        }
        seen = &session->sequences[session->sequence_count++];
        *seen = (struct sequence_seen){.sequence = sequence};
    }
    save_for_marks(session, seen);
    seen->value = value;
    seen->has_value = seen->is_untold = session->has_untold_sequences = true;
    return seen;
}

static void
forget_value(struct sql_session *session, struct sequence_seen *seen)
{
    save_for_marks(session, seen);
    seen->has_value = seen->is_untold = false;
    seen->cache = (struct sequence_cache){0};
}

/* Whether the entry had a value at that mark, and has changed since. */
static bool
is_restorable(const struct sql_session *session, const struct sequence_seen *seen,
              enum currvals_point point)
{
    return seen->before[point].has_value &&
           seen->before[point].mark_number == session->currvals_marks[point].number;
}

void
sql_mark_currvals(struct sql_session *session, enum currvals_point point)
{
    struct currvals_mark *mark = &session->currvals_marks[point];
    *mark = (struct currvals_mark){mark->number + 1, session->last_sequence};
}

void
sql_restore_currvals(struct sql_session *session, enum currvals_point point)
{
    const struct currvals_mark *mark = &session->currvals_marks[point];
    session->last_sequence = mark->last_sequence;
    for (unsigned i = 0; i < session->sequence_count; i++) {
        struct sequence_seen *seen = &session->sequences[i];
        if (is_restorable(session, seen, point)) {
            note_value(session, seen->sequence, seen->before[point].value);
        } else if (seen->before[point].mark_number == mark->number) {
            forget_value(session, seen);
        }
    }
}

/* The text has the sequence that was used last, and then pairs of a sequence and its value. */
bool
sql_describe_sequences(struct sql_session *session, struct buf *text_out)
{
    char words[40];
    if (!session->has_untold_sequences) {
        return false;
    }
    session->has_untold_sequences = false;
    snprintf(words, sizeof(words), "%u", session->last_sequence);
    buf_append_text(text_out, words);
    for (unsigned i = 0; i < session->sequence_count; i++) {
        struct sequence_seen *seen = &session->sequences[i];
        if (seen->is_untold) {
            snprintf(words, sizeof(words), " %u %lld", seen->sequence, (long long)seen->value);
            buf_append_text(text_out, words);
        }
        seen->is_untold = false;
    }
    buf_u8(text_out, 0);
    return true;
}

void
sql_adopt_sequences(struct sql_session *session, const char *text)
{
    bool had_untold = session->has_untold_sequences;
    char *rest = NULL;
    if (text[0] == '\0') {
        sql_discard_sequences(session);
    }
    session->last_sequence = (uint32_t)strtoul(text, &rest, 10);
    for (uint32_t sequence; (sequence = (uint32_t)strtoul(rest, &rest, 10)) != 0;) {
        struct sequence_seen *seen = note_value(session, sequence, strtoll(rest, &rest, 10));
        seen->cache = (struct sequence_cache){0};
        seen->is_untold = false;
    }
    session->has_untold_sequences = had_untold;
}

void
sql_discard_sequences(struct sql_session *session)
{
    unsigned kept_count = 0;
    for (unsigned i = 0; i < session->sequence_count; i++) {
        struct sequence_seen *seen = &session->sequences[i];
        forget_value(session, seen);
        if (is_restorable(session, seen, CURRVALS_OF_UNIT) ||
            is_restorable(session, seen, CURRVALS_OF_STATEMENT)) {
            session->sequences[kept_count++] = *seen;
        }
    }
    session->sequence_count = kept_count;
    session->last_sequence = 0;
    session->has_untold_discard = true;
    trace_forget_seen(&session->trace);
}

bool
sql_take_sequence_discard(struct sql_session *session)
{
    const bool has_discarded = session->has_untold_discard;
    session->has_untold_discard = false;
    if (has_discarded) {
        sql_untell_sequences(session);
    }
    return has_discarded;
}

void
sql_untell_sequences(struct sql_session *session)
{
    session->has_untold_sequences = false;
    for (unsigned i = 0; i < session->sequence_count; i++) {
        session->sequences[i].is_untold = session->sequences[i].has_value;
        session->has_untold_sequences |= session->sequences[i].has_value;
    }
}

enum status
currval_draw(struct sql_context *cx, uint32_t sequence, int64_t *value_out, struct diag *diag)
{
    const struct sequence_seen *seen = find_sequence(cx->session, sequence);
    struct sequence_cache cache = seen != NULL ? seen->cache : (struct sequence_cache){0};
    bool is_drawn = false;
    TRY(trace_redraw(cx, sequence, value_out, &is_drawn, diag));
    if (!is_drawn) {
        TRY(sequence_next_cached(cx->txn, (struct object_id){sequence}, &cache, value_out,
                                 diag));
        trace_draw(cx, sequence, *value_out);
    }
    note_value(cx->session, sequence, *value_out)->cache = cache;
    cx->session->last_sequence = sequence;
    return STATUS_OK;
}

enum status
currval_set(struct sql_context *cx, uint32_t sequence, int64_t value, bool is_called,
            struct diag *diag)
{
    const bool is_shared = !sequence_is_of_txn(cx->txn, (struct object_id){sequence});
    bool is_done = false;
    if (is_shared) {
        TRY(trace_before_setval(cx, sequence, value, is_called, &is_done, diag));
    }
    if (!is_done) {
        TRY(sequence_set(cx->txn, (struct object_id){sequence}, value, is_called, diag));
    }
    if (is_shared) {
        trace_setval(cx, sequence, value, is_called);
    }
    struct sequence_seen *seen = is_called ? note_value(cx->session, sequence, value)
                                           : find_sequence(cx->session, sequence);
    if (seen != NULL) {
        seen->cache = (struct sequence_cache){0};
    }
    trace_forget_seen(&cx->session->trace);
    cx->session->trace.sets_sequences |= is_shared;
    return STATUS_OK;
}

/* Without an answer the end of the range stays, which no value that was given out exceeds. */
void
currval_ask_last(struct sql_context *cx, uint32_t sequence, int64_t *value_io)
{
    struct sql_session *session = cx->session;
    if (session->ask_primary == NULL || session->primary_is_silent ||
        !session__in_recovery(cx) || session->settings.reads == SETTINGS_READS_LOCAL) {
        return;
    }
    char query[128];
    int64_t value;
    snprintf(query, sizeof(query),
             "SELECT v FROM pg_catalog.pg_sequence_last_value('%u') v WHERE v IS NOT NULL",
             sequence);
    session->primary_is_silent = !session->ask_primary(session->node_arg, query, true, &value);
    *value_io = session->primary_is_silent ? *value_io : value;
}

struct asked_sequence {
    struct asked_sequence *next;
    uint32_t sequence; /* 0: the one that was used last */
    bool has_value;
    int64_t value;
};

/* On a replica, nextval() has run in another session, which must be asked if it is of 0.6.0.
 * Nothing runs there during a transaction of this one, so one question serves all rows. */
static bool
value_on_primary(struct sql_session *session, uint32_t sequence, int64_t *value_out)
{
    if (session->ask_primary == NULL || !session__in_recovery(&session->cx)) {
        return false;
    }
    struct asked_sequence *asked = session->asked_sequences;
    while (asked != NULL && asked->sequence != sequence) {
        asked = asked->next;
    }
    if (asked == NULL) {
        const char *query = sequence == 0
                                ? "SELECT pg_catalog.lastval()"
                                : arena_printf(&session->transaction.arena,
                                               "SELECT pg_catalog.currval('%u')", sequence);
        asked = arena_new(&session->transaction.arena, struct asked_sequence);
        *asked =
            (struct asked_sequence){.next = session->asked_sequences, .sequence = sequence};
        asked->has_value = session->ask_primary(session->node_arg, query, false, &asked->value);
        session->asked_sequences = asked;
    }
    *value_out = asked->value;
    return asked->has_value;
}

static bool
own_value(struct sql_session *session, uint32_t sequence, int64_t *value_out)
{
    const struct sequence_seen *seen = find_sequence(session, sequence);
    if (seen != NULL) {
        *value_out = seen->value;
    }
    return seen != NULL;
}

bool
currval_current(struct sql_context *cx, uint32_t sequence, int64_t *value_out)
{
    bool has_value = value_on_primary(cx->session, sequence, value_out) ||
                     own_value(cx->session, sequence, value_out);
    return trace_seen(cx, sequence, has_value, &sequence, value_out);
}

bool
currval_last(struct sql_context *cx, uint32_t *sequence_out, int64_t *value_out)
{
    bool is_of_primary = value_on_primary(cx->session, 0, value_out);
    *sequence_out = is_of_primary ? 0 : cx->session->last_sequence;
    bool has_value = is_of_primary || own_value(cx->session, *sequence_out, value_out);
    return trace_seen(cx, 0, has_value, sequence_out, value_out);
}
