/* calendar.c: see calendar.h. SPDX-License-Identifier: Apache-2.0 */
#include "node/services/calendar.h"
#include "base/record_file.h"
#include "node/services/services.h"

#include <stdatomic.h>
#include <stdlib.h>

#define CLOCKS_APART_US (INT64_C(5) * 1000000)
/* After a crash the last look is this old at most, which makes a step back seem shorter. */
#define LOOK_SAVED_EVERY_US (INT64_C(600) * 1000000)

struct calendar {
    struct services *services;
    _Atomic(int64_t) offset_us;
    struct mutex mu; /* LEAF; guards the steps */
    struct clock_steps steps;
    int64_t saved_us; /* as the file has it, like the next */
    uint64_t saved_era;
};

struct calendar *
calendar_new(struct services *services)
{
    struct calendar *calendar = arena_new(&services->arena, struct calendar);
    calendar->services = services;
    mutex_init(&calendar->mu, LOCK_RANK_LEAF);
    return calendar;
}

void
calendar_delete(struct calendar *calendar)
{
    mutex_deinit(&calendar->mu);
}

int64_t
calendar_offset_us(struct calendar *calendar)
{
    return atomic_load(&calendar->offset_us);
}

struct clock_steps
calendar_look(struct calendar *calendar)
{
    struct clock *clock = calendar->services->env.clock;
    mutex_lock(&calendar->mu);
    clock_steps_look(&calendar->steps, clock_wall_us(clock) + calendar_offset_us(calendar),
                     clock_monotonic_ns(clock));
    struct clock_steps steps = calendar->steps;
    mutex_unlock(&calendar->mu);
    return steps;
}

/* ---- the clocks of the members ---- */

static bool
tells_time(const struct member_state *member, int64_t now_ns)
{
    return member->self || (member->tells_time && member_is_reached(member, now_ns));
}

bool
member_clock_differs(const struct cluster_state *cluster, const struct member_state *member,
                     int64_t now_ns)
{
    unsigned known = 0, agreeing = 0;
    for (unsigned i = 0; i < cluster->member_count; i++) {
        const struct member_state *other = &cluster->members[i];
        if (tells_time(other, now_ns)) {
            known++;
            agreeing += llabs(other->clock_ahead_us - member->clock_ahead_us) < CLOCKS_APART_US;
        }
    }
    return tells_time(member, now_ns) && agreeing <= known / 2;
}

void
calendar_watch(struct calendar *calendar)
{
    struct cluster_state state;
    int64_t offset_us = 0;
    cluster_state(calendar->services->cluster, &state);
    int64_t now_ns = clock_monotonic_ns(calendar->services->env.clock);
    for (unsigned i = 0; i < state.member_count; i++) {
        const struct member_state *member = &state.members[i];
        if (tells_time(member, now_ns) && !member_clock_differs(&state, member, now_ns) &&
            llabs(member->clock_ahead_us) > CLOCK_SKEW_MAX_US) {
            offset_us = member->clock_ahead_us;
        }
    }
    atomic_store(&calendar->offset_us, offset_us);
    UNUSED(calendar_look(calendar));
}

void
calendar_mark_log(struct calendar *calendar)
{
    struct services *services = calendar->services;
    struct diag ignored = {0}; /* the next round tries again */
    if (role_is_primary(services->role) &&
        clock_is_future(services->env.clock, store_applied_commit_time_us(services->store))) {
        STATUS_IGNORED(sql_engine_commit_empty(
            services->engine, scheduler_waiter(services->scheduler, TASK_CHECKPOINT),
            &ignored));
    }
}

/* ---- the file ---- */

static struct record_file
file_of(const struct calendar *calendar)
{
    return (struct record_file){&calendar->services->env,
                                calendar->services->settings.paths_data_dir, "clock-steps",
                                "RDBCLKS1"};
}

/* No sum of such values overflows. */
static int64_t
read_time(struct reader *in)
{
    return (int64_t)(read_u64(in) & (UINT64_MAX >> 8));
}

void
calendar_open(struct calendar *calendar)
{
    const struct record_file file = file_of(calendar);
    struct clock_steps *steps = &calendar->steps;
    struct buf bytes = BUF_EMPTY;
    record_file_read(&file, &bytes);
    struct reader in = reader_make(buf_slice(&bytes)), fields;
    if (file_record_next(&in, &fields)) {
        calendar->saved_us = steps->now_us = read_time(&fields);
        calendar->saved_era = steps->era = read_u64(&fields);
    }
    while (steps->count < CLOCK_STEPS_MAX && file_record_next(&in, &fields)) {
        struct clock_step *step = &steps->list[steps->count++];
        step->era = read_u64(&fields);
        step->undone_era = read_u64(&fields);
        step->to_us = read_time(&fields);
        step->back_us = read_time(&fields);
        step->since_us = read_time(&fields);
        step->made_up_us = read_time(&fields);
        step->may_be_wrong = read_u8(&fields) != 0;
    }
    buf_deinit(&bytes);
    UNUSED(calendar_look(calendar));
}

static void
encode(const struct clock_steps *steps, struct buf *out)
{
    size_t start = file_record_begin(out);
    buf_u64(out, (uint64_t)steps->now_us);
    buf_u64(out, steps->era);
    file_record_end(out, start);
    for (unsigned i = 0; i < steps->count; i++) {
        const struct clock_step *step = &steps->list[i];
        start = file_record_begin(out);
        buf_u64(out, step->era);
        buf_u64(out, step->undone_era);
        buf_u64(out, (uint64_t)step->to_us);
        buf_u64(out, (uint64_t)step->back_us);
        buf_u64(out, (uint64_t)step->since_us);
        buf_u64(out, (uint64_t)step->made_up_us);
        buf_u8(out, step->may_be_wrong);
        file_record_end(out, start);
    }
}

enum status
calendar_save(struct calendar *calendar, bool is_last, struct diag *diag)
{
    const struct clock_steps steps = calendar_look(calendar);
    if (!is_last && steps.era == calendar->saved_era &&
        llabs(steps.now_us - calendar->saved_us) < LOOK_SAVED_EVERY_US) {
        return STATUS_OK;
    }
    const struct record_file file = file_of(calendar);
    struct buf bytes = BUF_EMPTY;
    encode(&steps, &bytes);
    enum status status = record_file_write(&file, buf_slice(&bytes), diag);
    buf_deinit(&bytes);
    if (status == STATUS_OK) {
        calendar->saved_us = steps.now_us;
        calendar->saved_era = steps.era;
    }
    return status;
}
