/* samples.c: the thread that reads all measurements every ten seconds, and the last hour of its
 * samples.
 * SPDX-License-Identifier: Apache-2.0 */
#include "node/auth/login_history.h"
#include "node/backup/records.h"
#include "node/metrics/capacity.h"
#include "node/metrics/metrics_internal.h"

#include <stdlib.h>

#define SECOND_NS INT64_C(1000000000)

struct measurements *
measurements_new(struct services *services, const struct measured_modules *modules)
{
    struct measurements *measurements = arena_new(&services->arena, struct measurements);
    measurements->services = services;
    measurements->of = *modules;
    mutex_init(&measurements->mu, LOCK_RANK_LEAF);
    measurements->samples = calloc(SAMPLES_MAX, sizeof(*measurements->samples));
    ASSERT(measurements->samples != NULL);
    return measurements;
}

void
measurements_delete(struct measurements *measurements)
{
    capacity_close(measurements);
    free(measurements->samples);
    mutex_deinit(&measurements->mu);
}

struct metrics *
samples_copy(struct measurements *measurements, struct arena *arena, unsigned *count_out)
{
    struct metrics *copies = arena_array(arena, struct metrics, SAMPLES_MAX);
    mutex_lock(&measurements->mu);
    unsigned count = (unsigned)MIN(measurements->sample_count, (uint64_t)SAMPLES_MAX);
    for (unsigned i = 0; i < count; i++) {
        copies[i] =
            measurements->samples[(measurements->sample_count - count + i) % SAMPLES_MAX];
    }
    mutex_unlock(&measurements->mu);
    *count_out = count;
    return copies;
}

void
samples_baseline(struct measurements *measurements, double uptime_seconds,
                 struct metrics *sample_out)
{
    *sample_out = (struct metrics){0};
    mutex_lock(&measurements->mu);
    uint64_t count = measurements->sample_count;
    for (uint64_t back = 1; back <= MIN(count, (uint64_t)SAMPLES_MAX); back++) {
        const struct metrics *sample = &measurements->samples[(count - back) % SAMPLES_MAX];
        if (uptime_seconds - sample->uptime_seconds >= SAMPLE_INTERVAL_S / 2.0) {
            *sample_out = *sample;
            break;
        }
    }
    mutex_unlock(&measurements->mu);
}

static void
keep(struct measurements *measurements, const struct metrics *sample)
{
    mutex_lock(&measurements->mu);
    measurements->samples[measurements->sample_count++ % SAMPLES_MAX] = *sample;
    mutex_unlock(&measurements->mu);
}

/* A full disk would be logged at each sample, so only the first of a row of failures is. */
static void
save_histories(struct measurements *measurements, bool is_last, bool *fails_io)
{
    struct diag diag = {0};
    bool fails = calendar_save(measurements->services->calendar, is_last, &diag) != STATUS_OK;
    fails |= capacity_save(measurements, is_last, &diag) != STATUS_OK;
    fails |= login_history_save(measurements->of.login_history, is_last, &diag) != STATUS_OK;
    fails |= backup_records_share(measurements->of.backup_records, &diag) != STATUS_OK;
    if (fails && !*fails_io) {
        log_warning(&measurements->services->log, "node",
                    "the history of capacity, logins or backups was not saved: %s",
                    diag.message);
    }
    *fails_io = fails;
}

/* The first sample is taken after a second, and the last when the node stops. So also a short
 * run leaves a record of its day. */
void
samples_run(struct measurements *measurements)
{
    bool goes_on = true, fails = false;
    for (int64_t wait_ns = SECOND_NS; goes_on; wait_ns = SAMPLE_INTERVAL_S * SECOND_NS) {
        struct metrics sample;
        goes_on = scheduler_sleep(measurements->services->scheduler, TASK_SAMPLES, wait_ns);
        metrics_read(measurements, &sample);
        keep(measurements, &sample);
        capacity_note(measurements, &sample);
        save_histories(measurements, !goes_on, &fails);
    }
}
