/* scrub.c: the scrubber reads every page of a pinned checkpoint at a limited rate, so that a
 * bad page is found before a statement needs it, and while other nodes still have the rows.
 *
 * The cheapest remedy comes first: a good copy in memory is written anew, and the node goes on
 * serving. Else the node begins a repair. A node that cannot be repaired now only reports: it
 * can still serve all that does not touch the page.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/durable_file.h"
#include "base/errors.h"
#include "base/rate_limiter.h"
#include "node/background/checkpointer.h"
#include "node/integrity/integrity_internal.h"
#include "node/operate/history.h"
#include "node/services/held_files.h"
#include "storage/page/survey.h"

#include <inttypes.h>
#include <stdio.h>

#define PASS_NAME "scrub"
#define PASS_MAGIC "RDBSCRB1"
#define TURN_NS ((int64_t)1000 * 1000 * 1000)
#define US_PER_S ((int64_t)1000 * 1000)
#define RETRY_S ((int64_t)3600) /* at most, until a pass has left no bad page */

/* ---- the record of a pass ---- */

void
scrub_pass_encode(const struct scrub_pass *pass, struct buf *out)
{
    buf_u8(out, pass->runs);
    buf_u8(out, (uint8_t)pass->result);
    buf_u64(out, (uint64_t)pass->started_us);
    buf_u64(out, (uint64_t)pass->finished_us);
    buf_u64(out, pass->pages_read);
    buf_u64(out, pass->bad_pages);
    buf_bytes(out, slice_from_text(pass->detail));
}

bool
scrub_pass_decode(struct slice bytes, struct scrub_pass *pass_out)
{
    struct reader in = reader_make(bytes);
    struct scrub_pass pass = {.runs = read_u8(&in) != 0};
    uint8_t result = read_u8(&in);
    pass.result = (enum scrub_result)result;
    pass.started_us = (int64_t)read_u64(&in);
    pass.finished_us = (int64_t)read_u64(&in);
    pass.pages_read = read_u64(&in);
    pass.bad_pages = read_u64(&in);
    struct slice detail = read_bytes(&in);
    if (in.failed || result >= SCRUB_RESULTS) {
        return false;
    }
    snprintf(pass.detail, sizeof(pass.detail), "%.*s", (int)detail.size, detail.data);
    *pass_out = pass;
    return true;
}

void
scrub_load(struct integrity *integrity)
{
    struct buf bytes = BUF_EMPTY;
    if (durable_file_read(integrity->services->env.vfs, integrity->dir, PASS_NAME, PASS_MAGIC,
                          &bytes, NULL) == STATUS_OK) {
        (void)scrub_pass_decode(buf_slice(&bytes), &integrity->scrub);
    }
    buf_deinit(&bytes);
}

static void
publish(struct integrity *integrity, const struct scrub_pass *pass)
{
    struct buf bytes = BUF_EMPTY;
    scrub_pass_encode(pass, &bytes);
    /* Without the file the next pass only comes earlier. */
    STATUS_IGNORED(durable_file_write(integrity->services->env.vfs, integrity->dir, PASS_NAME,
                                      PASS_MAGIC, buf_slice(&bytes), NULL));
    buf_deinit(&bytes);
    mutex_lock(&integrity->mu);
    integrity->scrub = *pass;
    mutex_unlock(&integrity->mu);
}

static struct scrub_pass
current_pass(struct integrity *integrity)
{
    mutex_lock(&integrity->mu);
    struct scrub_pass pass = integrity->scrub;
    mutex_unlock(&integrity->mu);
    return pass;
}

void
scrub_request(struct integrity *integrity)
{
    int64_t now_us = clock_wall_us(integrity->services->env.clock);
    mutex_lock(&integrity->mu);
    if (!integrity->scrub.runs) {
        integrity->scrub = (struct scrub_pass){.runs = true, .started_us = now_us};
    }
    mutex_unlock(&integrity->mu);
    scheduler_wake(integrity->services->scheduler, TASK_SCRUB);
}

void
scrub_watch(struct integrity *integrity)
{
    if (held_files_take_bad_page(integrity->held_files)) {
        scrub_request(integrity);
    }
}

/* ---- reading ---- */

struct pacing {
    struct integrity *integrity;
    uint64_t page_count;
    struct rate_limiter limiter;
};

static bool
disk_is_short(struct integrity *integrity)
{
    struct cluster_state state;
    cluster_state(integrity->services->cluster, &state);
    const struct member_state *self =
        cluster_find(&state, integrity->services->settings.instance_name);
    return self != NULL && (self->trouble & TROUBLE_DISK) != 0;
}

static enum status
pace(void *arg, uint64_t page_count, struct diag *diag)
{
    struct pacing *pacing = arg;
    struct integrity *integrity = pacing->integrity;
    struct services *services = integrity->services;
    const struct rate_charge charge = {
        .bytes =
            (page_count - pacing->page_count) * (uint64_t)services->settings.storage_page_size,
        .bytes_per_second = (uint64_t)services->settings.storage_scrub_rate_mb << 20,
        .now_ns = clock_monotonic_ns(services->env.clock)};
    pacing->page_count = page_count;
    mutex_lock(&integrity->mu);
    integrity->scrub.pages_read = page_count;
    mutex_unlock(&integrity->mu);
    if (!rate_limiter_wait(&pacing->limiter, charge,
                           scheduler_waiter(services->scheduler, TASK_SCRUB))) {
        return STATUS_CANCELLED;
    }
    return disk_is_short(integrity)
               ? diag_fail(diag, STATUS_LIMIT, SQLSTATE_DISK_FULL,
                           "the disk needs the room of the pinned checkpoint")
               : STATUS_OK;
}

/* ---- remedies ---- */

static enum status
rewrite_from_memory(struct integrity *integrity, const struct survey *survey, struct diag *diag)
{
    bool any = false;
    for (size_t i = 0; i < survey->bad_count; i++) {
        any = pages_rewrite_from_memory(store_pages(integrity->services->store),
                                        &survey->bad[i]) ||
              any;
    }
    return any ? checkpointer_run_now(integrity->checkpointer, diag) : STATUS_OK;
}

/* A repair takes the node out of service, so it is begun only where it can succeed. */
static bool
can_be_repaired(struct integrity *integrity, const struct bad_page *bad)
{
    struct cluster_state state;
    enum space_use use =
        store_space_use(integrity->services->store, (struct space_id){bad->identity.space});
    if (use != SPACE_OF_ROWS || bad->identity.kind == PAGE_KIND_MAP) {
        return use != SPACE_OF_STORE;
    }
    cluster_state(integrity->services->cluster, &state);
    return rows_peer_choose(integrity, &state, 0) != NULL;
}

/* Of a survey with bad pages. `detail` names the one that decides. */
static enum scrub_result
choose_remedy(struct integrity *integrity, const struct survey *survey, char *detail,
              size_t size)
{
    struct pages *pages = store_pages(integrity->services->store);
    const struct bad_page *named = &survey->bad[0];
    enum scrub_result result = SCRUB_REWRITTEN;
    for (size_t i = 0; i < survey->bad_count && result != SCRUB_UNREPAIRED; i++) {
        if (pages_newest_root_has(pages, &survey->bad[i])) {
            named = &survey->bad[i];
            result = can_be_repaired(integrity, named) ? SCRUB_REPAIR : SCRUB_UNREPAIRED;
        }
    }
    bad_page_describe(pages, named, detail, size);
    return result == SCRUB_REPAIR && !repair_request(integrity, detail) ? SCRUB_UNREPAIRED
                                                                        : result;
}

static enum status
scrub_pinned(struct integrity *integrity, uint64_t pin_id, struct scrub_pass *pass,
             struct diag *diag)
{
    struct pacing pacing = {.integrity = integrity};
    struct survey survey = {.pace = pace, .arg = &pacing};
    enum status status =
        pages_survey_pin(store_pages(integrity->services->store), pin_id, &survey, diag);
    pass->pages_read = survey.page_count;
    pass->bad_pages = survey.bad_count;
    if (status == STATUS_OK) {
        status = rewrite_from_memory(integrity, &survey, diag);
    }
    if (status == STATUS_OK) {
        pass->result = survey.bad_count == 0 ? SCRUB_CLEAN
                                             : choose_remedy(integrity, &survey, pass->detail,
                                                             sizeof(pass->detail));
    }
    survey_deinit(&survey);
    return status;
}

static enum status
scrub_newest(struct integrity *integrity, struct scrub_pass *pass, struct diag *diag)
{
    struct pages *pages = store_pages(integrity->services->store);
    struct pin_info pin;
    TRY(store_checkpoint_index(integrity->services->store) == 0
            ? checkpointer_run_now(integrity->checkpointer, diag)
            : STATUS_OK);
    TRY(pages_pin(pages, "for the scrubber", false, &pin, diag));
    enum status status = scrub_pinned(integrity, pin.id, pass, diag);
    STATUS_IGNORED(pages_unpin(pages, pin.id, NULL)); /* fails only in a damaged node */
    return status;
}

static void
report(struct integrity *integrity, const struct scrub_pass *pass)
{
    static const char *const remedies[] = {[SCRUB_REWRITTEN] = "good copies replace them",
                                           [SCRUB_REPAIR] = "a repair begins",
                                           [SCRUB_UNREPAIRED] = "they cannot be repaired now"};
    char what[DIAG_TEXT_MAX];
    if (pass->result == SCRUB_CLEAN) {
        log_info(&integrity->services->log, "scrub", "read %" PRIu64 " pages, all are good",
                 pass->pages_read);
        return;
    }
    if (pass->result == SCRUB_FAILED) {
        log_warning(&integrity->services->log, "scrub", "the pass was given up: %s",
                    pass->detail);
        return;
    }
    snprintf(what, sizeof(what), "found %" PRIu64 " bad pages of %" PRIu64 "; %s",
             pass->bad_pages, pass->pages_read, remedies[pass->result]);
    log_error(&integrity->services->log, "scrub", "%s: %s", what, pass->detail);
    history_note(integrity->history,
                 &(struct history_event){.kind = "scrub",
                                         .subject = integrity->services->settings.instance_name,
                                         .position = (uint64_t)pass->started_us,
                                         .what = what,
                                         .reason = pass->detail,
                                         .pause_ms = -1});
}

static void
run_pass(struct integrity *integrity, struct scrub_pass pass)
{
    struct diag diag = {0};
    enum status status = scrub_newest(integrity, &pass, &diag);
    if (status == STATUS_CANCELLED) {
        return;
    }
    if (status != STATUS_OK) {
        pass.result = SCRUB_FAILED;
        snprintf(pass.detail, sizeof(pass.detail), "%s", diag.message);
    }
    pass.runs = false;
    pass.finished_us = clock_wall_us(integrity->services->env.clock);
    report(integrity, &pass);
    if (pass.result != SCRUB_FAILED) {
        cluster_note_trouble(integrity->services->cluster, TROUBLE_BAD_PAGES,
                             pass.result == SCRUB_UNREPAIRED);
    }
    publish(integrity, &pass);
    if (pass.result == SCRUB_REPAIR) {
        lifecycle_request_renewal(integrity->services->lifecycle,
                                  "the scrubber has found bad pages");
    }
}

/* ---- when ---- */

/* `has_run`: there was a pass since the node started. */
static bool
is_due(struct integrity *integrity, const struct scrub_pass *last, bool has_run)
{
    int64_t interval_s = integrity->services->settings.storage_scrub_interval_s;
    int64_t age_s =
        (clock_wall_us(integrity->services->env.clock) - last->finished_us) / US_PER_S;
    if (last->result == SCRUB_NONE) {
        age_s = (clock_monotonic_ns(integrity->services->env.clock) -
                 integrity->services->started_ns) /
                TURN_NS;
    }
    if (clock_is_future(integrity->services->env.clock, last->finished_us)) {
        return interval_s > 0;
    }
    if (last->result == SCRUB_UNREPAIRED && !has_run) {
        return true; /* a repair or a new checkpoint may have replaced the pages */
    }
    bool settled = last->result != SCRUB_NONE && last->result != SCRUB_FAILED &&
                   last->result != SCRUB_UNREPAIRED;
    return interval_s > 0 && age_s >= (settled ? interval_s : MIN(interval_s, RETRY_S));
}

void
scrub_run(struct integrity *integrity)
{
    bool has_run = false;
    while (scheduler_sleep(integrity->services->scheduler, TASK_SCRUB, TURN_NS)) {
        struct scrub_pass pass = current_pass(integrity);
        if (atomic_load(&integrity->noted)) {
            continue; /* the node is about to close */
        }
        if (pass.runs) {
            run_pass(integrity, pass);
            has_run = true;
        } else if (is_due(integrity, &pass, has_run)) {
            scrub_request(integrity);
        }
    }
}
