/* deferred_events.c: see deferred_events.h. SPDX-License-Identifier: Apache-2.0 */
#include "sql/foreign_key/deferred_events.h"

struct event_group {
    struct key_event first;
    uint64_t begin, end; /* in the log. After a rollback, `end` may lie behind other events. */
};

static struct event_group *
group_at(const struct buf *groups, size_t no)
{
    return (struct event_group *)(void *)groups->data + no;
}

static size_t
group_count(const struct buf *groups)
{
    return groups->size / sizeof(struct event_group);
}

/* Looks among the groups from `first` to before `end`. Returns NULL if the event has none. */
static struct event_group *
find_group(const struct buf *groups, size_t first, size_t end, const struct key_event *event)
{
    for (size_t no = end; no > first; no--) {
        struct event_group *group = group_at(groups, no - 1);
        if (group->first.constraint.v == event->constraint.v &&
            group->first.table.v == event->table.v &&
            group->first.is_initially_deferred == event->is_initially_deferred) {
            return group;
        }
    }
    return NULL;
}

enum status
deferred_events_add(struct deferred_events *events, struct sql_context *cx,
                    const struct key_event *event, struct slice bytes)
{
    const uint64_t begin = record_log_end(&events->log);
    TRY(key_event_write(&events->log, cx, event, bytes));
    const struct event_group alone = {*event, begin, record_log_end(&events->log)};
    struct event_group *group =
        find_group(&events->waiting, 0, group_count(&events->waiting), event);
    if (group != NULL) {
        group->end = alone.end;
    } else {
        buf_append(&events->waiting, &alone, sizeof(alone));
    }
    return STATUS_OK;
}

bool
deferred_events_have_table(const struct deferred_events *events, struct object_id table)
{
    for (size_t no = 0; no < group_count(&events->waiting); no++) {
        if (group_at(&events->waiting, no)->first.table.v == table.v) {
            return true;
        }
    }
    return false;
}

/* ---- rounds ---- */

bool
deferred_round_begin(struct deferred_events *events,
                     bool (*is_due)(const void *arg, const struct key_event *event),
                     const void *arg, struct deferred_round *round)
{
    size_t kept = 0;
    round->first = group_count(&events->taken);
    round->reader.at = record_log_end(&events->log);
    round->end = 0;
    for (size_t no = 0; no < group_count(&events->waiting); no++) {
        const struct event_group group = *group_at(&events->waiting, no);
        if (is_due != NULL && !is_due(arg, &group.first)) {
            *group_at(&events->waiting, kept++) = group;
            continue;
        }
        buf_append(&events->taken, &group, sizeof(group));
        round->reader.at = MIN(round->reader.at, group.begin);
        round->end = MAX(round->end, group.end);
    }
    events->waiting.size = kept * sizeof(struct event_group);
    round->count = group_count(&events->taken) - round->first;
    return round->count > 0;
}

enum status
deferred_round_next(const struct deferred_events *events, struct sql_context *cx,
                    struct deferred_round *round, struct key_event *event_out,
                    struct slice *bytes_out, bool *found_out)
{
    *found_out = false;
    while (!*found_out && round->reader.at < round->end) {
        round->current = round->reader.at;
        TRY(key_event_read(&events->log, cx, &round->reader, event_out, bytes_out));
        const struct event_group *group =
            find_group(&events->taken, round->first, round->first + round->count, event_out);
        *found_out = group != NULL && round->current >= group->begin;
    }
    return STATUS_OK;
}

bool
deferred_round_has_table(const struct deferred_events *events,
                         const struct deferred_round *round, struct object_id table)
{
    for (size_t no = round->first; no < round->first + round->count; no++) {
        const struct event_group *group = group_at(&events->taken, no);
        if (group->first.table.v == table.v && round->current < group->end) {
            return true;
        }
    }
    return false;
}

/* ---- savepoints ---- */

struct deferred_mark
deferred_events_mark(const struct deferred_events *events)
{
    return (struct deferred_mark){record_log_end(&events->log), group_count(&events->taken)};
}

void
deferred_events_rollback_to(struct deferred_events *events, struct deferred_mark mark)
{
    size_t kept = 0;
    while (group_count(&events->taken) > mark.taken_count) {
        events->taken.size -= sizeof(struct event_group);
        const struct event_group *group = group_at(&events->taken, group_count(&events->taken));
        if (group->begin < mark.log_end) {
            buf_append(&events->waiting, group, sizeof(*group));
        }
    }
    for (size_t no = 0; no < group_count(&events->waiting); no++) {
        struct event_group group = *group_at(&events->waiting, no);
        if (group.begin < mark.log_end) {
            group.end = MIN(group.end, mark.log_end);
            *group_at(&events->waiting, kept++) = group;
        }
    }
    events->waiting.size = kept * sizeof(struct event_group);
    record_log_cut(&events->log, mark.log_end);
}

void
deferred_events_deinit(struct deferred_events *events)
{
    record_log_deinit(&events->log);
    buf_deinit(&events->waiting);
    buf_deinit(&events->taken);
}
