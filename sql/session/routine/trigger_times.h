/* trigger_times.h: the calls and times of a statement's triggers, for EXPLAIN ANALYZE.
 *
 * Promises: what a trigger's own statements fire counts as the time of that trigger. The work
 *           of a foreign key counts for its internal triggers (key_triggers.h).
 * Owns:     a list of the triggers, which lies in `arena`.
 * Thread:   the session's.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "sql/catalog/objects/trigger.h"

struct explain_output;
struct routine_call;
struct trigger_time;

struct trigger_times {
    struct arena *arena;
    const struct routine_call *caller; /* that runs the statement; NULL: the client */
    struct object_id target;           /* the table that the statement changes; 0: none */
    struct trigger_time *first; /* by table in the order of their first calls, then by name */
};

/* These count a call that begins. They give NULL unless the statement is being measured. */
struct trigger_time *trigger_time_start(struct sql_session *session,
                                        const struct trigger_call *call);
MUST_CHECK enum status trigger_time_start_key(struct sql_session *session,
                                              const struct constraint_def *key,
                                              struct object_id table, enum trigger_type event,
                                              struct trigger_time **time_out);
void trigger_time_stop(struct sql_session *session, struct trigger_time *time); /* or NULL */

/* Writes the group "Triggers". */
void trigger_times_explain(const struct trigger_times *times, bool with_timing, bool is_verbose,
                           struct explain_output *out);
