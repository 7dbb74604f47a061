/* trigger_times.c: see trigger_times.h. SPDX-License-Identifier: Apache-2.0 */
#include "sql/session/routine/trigger_times.h"
#include "sql/catalog/objects/key_triggers.h"
#include "sql/exec/exec.h"
#include "sql/session/session_state.h"

#include <inttypes.h>

#define NS_PER_MS 1e6

struct trigger_time {
    struct trigger_time *next;
    struct object_id table, source; /* the source is a trigger or a foreign key */
    unsigned event;                 /* of a foreign key; else 0 */
    const char *name, *table_name;
    const char *constraint; /* NULL: it belongs to none */
    uint64_t call_count;
    int64_t spent_ns;
};

/* ---- counting ---- */

static struct trigger_times *
times_of(const struct sql_session *session)
{
    struct trigger_times *times = session->routines.trigger_times;
    return times != NULL && times->caller == session->routines.call ? times : NULL;
}

static struct trigger_time *
find(const struct trigger_times *times, const struct trigger_time *wanted)
{
    struct trigger_time *one = times->first;
    while (one != NULL && (one->table.v != wanted->table.v ||
                           one->source.v != wanted->source.v || one->event != wanted->event)) {
        one = one->next;
    }
    return one;
}

static struct trigger_time *
add(struct trigger_times *times, const struct trigger_time *model)
{
    struct trigger_time **at = &times->first;
    while (*at != NULL && (*at)->table.v != model->table.v) {
        at = &(*at)->next;
    }
    while (*at != NULL && (*at)->table.v == model->table.v &&
           strcmp((*at)->name, model->name) < 0) {
        at = &(*at)->next;
    }
    struct trigger_time *added = arena_new(times->arena, struct trigger_time);
    *added = *model;
    added->next = *at;
    added->name = arena_strdup(times->arena, model->name);
    added->table_name = arena_strdup(times->arena, model->table_name);
    added->constraint =
        model->constraint != NULL ? arena_strdup(times->arena, model->constraint) : NULL;
    *at = added;
    return added;
}

static struct trigger_time *
start(const struct sql_session *session, struct trigger_time *time)
{
    time->call_count++;
    time->spent_ns -= clock_monotonic_ns(session->engine->options.env->clock);
    return time;
}

void
trigger_time_stop(struct sql_session *session, struct trigger_time *time)
{
    if (time != NULL) {
        time->spent_ns += clock_monotonic_ns(session->engine->options.env->clock);
    }
}

struct trigger_time *
trigger_time_start(struct sql_session *session, const struct trigger_call *call)
{
    struct trigger_times *times = times_of(session);
    if (times == NULL) {
        return NULL;
    }
    const struct trigger_def *trigger = call->trigger;
    const struct trigger_time wanted = {.table = call->table->id,
                                        .source = trigger->id,
                                        .name = trigger->name,
                                        .table_name = call->table->name,
                                        .constraint =
                                            trigger->is_constraint ? trigger->name : NULL};
    struct trigger_time *time = find(times, &wanted);
    return start(session, time != NULL ? time : add(times, &wanted));
}

enum status
trigger_time_start_key(struct sql_session *session, const struct constraint_def *key,
                       struct object_id table, enum trigger_type event,
                       struct trigger_time **time_out)
{
    struct trigger_times *times = times_of(session);
    *time_out = NULL;
    if (times == NULL) {
        return STATUS_OK;
    }
    struct trigger_time wanted = {.table = table, .source = key->id, .event = event};
    struct trigger_time *time = find(times, &wanted);
    if (time == NULL) {
        const struct table_def *changed;
        struct trigger_def *one;
        TRY(catalog_table_by_id(&session->cx, table, &changed));
        TRY(catalog__key_triggers_of(&session->cx, table, &one));
        while (one != NULL && (one->table.v != table.v || one->constraint.v != key->id.v ||
                               (one->type & event) == 0)) {
            one = one->next;
        }
        wanted.name = one != NULL ? one->name : key->name;
        wanted.table_name = changed->name;
        wanted.constraint = key->name;
        time = add(times, &wanted);
    }
    *time_out = start(session, time);
    return STATUS_OK;
}

/* ---- showing ---- */

static void
write_group(const struct trigger_time *one, bool with_timing, struct explain_output *out)
{
    static const struct explain_group group = {.name = "Trigger", .is_item = true};
    explain_open(out, &group);
    explain_text(out, "Trigger Name", one->name);
    explain_text(out, "Constraint Name", one->constraint);
    explain_text(out, "Relation", one->table_name);
    if (with_timing) {
        explain_duration(out, "Time", (double)one->spent_ns);
    }
    explain_number(out, "Calls", (double)one->call_count, 0);
    explain_close(out, &group);
}

/* A line names its table only if the statement has reached other tables than its target. */
void
trigger_times_explain(const struct trigger_times *times, bool with_timing, bool is_verbose,
                      struct explain_output *out)
{
    static const struct explain_group list = {.name = "Triggers", .is_list = true};
    bool names_tables = false;
    for (const struct trigger_time *one = times->first; one != NULL; one = one->next) {
        names_tables |= times->target.v != 0 ? one->table.v != times->target.v
                                             : one->table.v != times->first->table.v;
    }
    explain_open(out, &list);
    for (const struct trigger_time *one = times->first; one != NULL; one = one->next) {
        if (out->format != EXPLAIN_TEXT) {
            write_group(one, with_timing, out);
            continue;
        }
        buf_append_text(&out->text, "Trigger");
        if (is_verbose || one->constraint == NULL) {
            buf_printf(&out->text, " %s", one->name);
        }
        if (one->constraint != NULL) {
            buf_printf(&out->text, " for constraint %s", one->constraint);
        }
        buf_printf(&out->text, "%s%s:", names_tables ? " on " : "",
                   names_tables ? one->table_name : "");
        if (with_timing) {
            buf_printf(&out->text, " time=%.3f", (double)one->spent_ns / NS_PER_MS);
        }
        buf_printf(&out->text, " calls=%" PRIu64 "\n", one->call_count);
    }
    explain_close(out, &list);
}
