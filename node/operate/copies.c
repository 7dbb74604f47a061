/* copies.c: see copies.h. SPDX-License-Identifier: Apache-2.0 */
#include "node/operate/copies.h"
#include "base/errors.h"
#include "node/background/checkpointer.h"
#include "node/backup/archiver.h"
#include "node/services/services.h"
#include "storage/page/pages_copy.h"
#include "storage/page/pages_versions.h"

#include <stdlib.h>

struct copies {
    struct services *services;
    struct checkpointer *checkpointer;
    struct archiver *archiver;
};

struct copies *
copies_new(struct services *services, struct checkpointer *checkpointer,
           struct archiver *archiver)
{
    struct copies *copies = arena_new(&services->arena, struct copies);
    copies->services = services;
    copies->checkpointer = checkpointer;
    copies->archiver = archiver;
    return copies;
}

struct source {
    struct copies *copies;
    uint64_t pin_id;
};

static uint64_t
durable_index(void *arg)
{
    struct copies *copies = arg;
    uint64_t index = store_checkpoint_index(copies->services->store); /* before what it needs */
    uint64_t needs = store_checkpoint_needs(copies->services->store);
    index = needs == 0 ? index : MIN(index, needs - 1); /* parts that wait for their commit */
    return MIN(index, archiver_position(copies->archiver));
}

static void
source_close(void *arg)
{
    struct source *source = arg;
    struct diag diag = {0};
    if (pages_unpin(store_pages(source->copies->services->store), source->pin_id, &diag) !=
        STATUS_OK) {
        log_warning(&source->copies->services->log, "storage", "a pinned checkpoint stays: %s",
                    diag.message);
    }
    free(source);
}

/* With the cluster's archive command the receiver archives, too. It gets the log that this node
 * has not archived. That would else be lost if all nodes were replaced while the archive
 * fails. */
static uint64_t
first_to_send(struct copies *copies, uint64_t needed_index)
{
    struct cluster_state state;
    uint64_t archived = archiver_position(copies->archiver);
    if (archived >= needed_index || !archiver_has_cluster_command(copies->archiver)) {
        return needed_index;
    }
    cluster_state(copies->services->cluster, &state);
    return MIN(needed_index, MAX(archived + 1, state.first_index));
}

static enum status
source_open(void *arg, void **source_out, struct checkpoint_position *position_out,
            struct buf *head_out, struct diag *diag)
{
    struct copies *copies = arg;
    struct pin_info pin;
    uint64_t needs = 0;
    *source_out = NULL;
    TRY(checkpointer_run_now(copies->checkpointer, diag));
    TRY(checkpointer_pin(copies->checkpointer, "for another member", &pin, &needs, diag));
    archiver_hurry(copies->archiver); /* the receiver may not archive the log before it */
    struct source *source = malloc(sizeof(*source));
    ASSERT(source != NULL);
    *source = (struct source){.copies = copies, .pin_id = pin.id};
    enum status status =
        pages_copy_record(store_pages(copies->services->store), pin.id, head_out, diag);
    if (status != STATUS_OK) {
        source_close(source);
        return status;
    }
    *position_out = (struct checkpoint_position){
        .index = pin.applied_index,
        .term = pin.applied_term,
        .log_from = first_to_send(copies, needs == 0 ? pin.applied_index
                                                     : MIN(needs, pin.applied_index)),
        .reader_version = pages_versions(store_pages(copies->services->store)).reader};
    *source_out = source;
    return STATUS_OK;
}

static enum status
source_answer(void *arg, struct slice question, struct buf *answer_out, struct diag *diag)
{
    struct source *source = arg;
    return pages_answer(store_pages(source->copies->services->store), question, answer_out,
                        diag);
}

static uint64_t
rate(void *arg)
{
    struct copies *copies = arg;
    return (uint64_t)copies->services->settings.clustering_checkpoint_rate_mb << 20;
}

struct copy_sink {
    struct copies *copies;
    struct pages_copy *copy;
};

static enum status
sink_open(void *arg, const char *dir, struct slice head, void **sink_out, struct diag *diag)
{
    struct copies *copies = arg;
    struct pages_copy *copy = NULL;
    *sink_out = NULL;
    TRY(pages_copy_open(&copies->services->env, dir, head, &copy, diag));
    struct copy_sink *sink = malloc(sizeof(*sink));
    ASSERT(sink != NULL);
    *sink = (struct copy_sink){.copies = copies, .copy = copy};
    *sink_out = sink;
    return STATUS_OK;
}

static enum status
sink_ask(void *arg, struct buf *question_out, struct diag *diag)
{
    struct copy_sink *sink = arg;
    if (!disk_takes_checkpoint(sink->copies->services->disk)) {
        return diag_fail(diag, STATUS_LIMIT, SQLSTATE_DISK_FULL,
                         "the disk has no room for it: make room, or give the old data up with "
                         "`rusty-db-cluster resync %s --force --discard`",
                         sink->copies->services->settings.instance_name);
    }
    return pages_copy_ask(sink->copy, question_out, diag);
}

static enum status
sink_take(void *arg, struct slice answer, struct diag *diag)
{
    struct copy_sink *sink = arg;
    return pages_copy_take(sink->copy, answer, diag);
}

static enum status
sink_finish(void *arg, struct diag *diag)
{
    struct copy_sink *sink = arg;
    return pages_copy_finish(sink->copy, diag);
}

static void
sink_close(void *arg)
{
    struct copy_sink *sink = arg;
    pages_copy_close(sink->copy);
    free(sink);
}

static void
arrived(void *arg)
{
    struct copies *copies = arg;
    audit_write(copies->services->audit,
                &(struct audit_event){.action = "resync", .status = "ok"});
    lifecycle_request_renewal(copies->services->lifecycle, "a checkpoint has arrived");
}

const struct checkpoint_ops copies_ops = {.durable_index = durable_index,
                                          .source_open = source_open,
                                          .source_answer = source_answer,
                                          .source_close = source_close,
                                          .rate = rate,
                                          .sink_open = sink_open,
                                          .sink_ask = sink_ask,
                                          .sink_take = sink_take,
                                          .sink_finish = sink_finish,
                                          .sink_close = sink_close,
                                          .arrived = arrived};
