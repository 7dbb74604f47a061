/* copies.c: checkpoints for other members and from them: cluster/ carries the bytes, storage/
 * knows what they are. See struct checkpoint_ops in cluster/cluster.h.
 *
 * A checkpoint that has arrived cannot come in while anything is open: the node asks to be
 * closed and opened again (node_wait()), and cluster_install() puts it in place.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/errors.h"
#include "node/backup/archiver.h"
#include "node/node_internal.h"
#include "storage/page/pages_copy.h"
#include "storage/page/pages_versions.h"

#include <stdlib.h>

struct source {
    struct node *node;
    uint64_t pin_id;
};

static uint64_t
durable_index(void *arg)
{
    struct node *node = arg;
    uint64_t index = store_checkpoint_index(node->store); /* before what it needs */
    uint64_t needs = store_checkpoint_needs(node->store);
    index = needs == 0 ? index : MIN(index, needs - 1); /* parts that wait for their commit */
    return MIN(index, archiver_position(node));
}

static void
source_close(void *arg)
{
    struct source *source = arg;
    struct diag diag = {0};
    if (pages_unpin(store_pages(source->node->store), source->pin_id, &diag) != STATUS_OK) {
        log_warning(&source->node->log, "storage", "a pinned checkpoint stays: %s",
                    diag.message);
    }
    free(source);
}

static enum status
source_open(void *arg, void **source_out, struct checkpoint_position *position_out,
            struct buf *head_out, struct diag *diag)
{
    struct node *node = arg;
    struct pin_info pin;
    uint64_t needs = 0;
    *source_out = NULL;
    TRY(upkeep_checkpoint(node, diag));
    TRY(upkeep_pin_checkpoint(node, "for another member", &pin, &needs, diag));
    struct source *source = malloc(sizeof(*source));
    ASSERT(source != NULL);
    *source = (struct source){.node = node, .pin_id = pin.id};
    enum status status = pages_copy_record(store_pages(node->store), pin.id, head_out, diag);
    if (status != STATUS_OK) {
        source_close(source);
        return status;
    }
    *position_out = (struct checkpoint_position){
        .index = pin.applied_index,
        .term = pin.applied_term,
        .log_from = needs == 0 ? pin.applied_index : MIN(needs, pin.applied_index),
        .reader_version = pages_versions(store_pages(node->store)).reader};
    *source_out = source;
    return STATUS_OK;
}

static enum status
source_answer(void *arg, struct slice question, struct buf *answer_out, struct diag *diag)
{
    struct source *source = arg;
    return pages_answer(store_pages(source->node->store), question, answer_out, diag);
}

static uint64_t
rate(void *arg)
{
    struct node *node = arg;
    return (uint64_t)node->settings.clustering_checkpoint_rate_mb << 20;
}

struct copy_sink {
    struct node *node;
    struct pages_copy *copy;
};

static enum status
sink_open(void *arg, const char *dir, struct slice head, void **sink_out, struct diag *diag)
{
    struct node *node = arg;
    struct pages_copy *copy = NULL;
    *sink_out = NULL;
    TRY(pages_copy_open(&node->env, dir, head, &copy, diag));
    struct copy_sink *sink = malloc(sizeof(*sink));
    ASSERT(sink != NULL);
    *sink = (struct copy_sink){.node = node, .copy = copy};
    *sink_out = sink;
    return STATUS_OK;
}

static enum status
sink_ask(void *arg, struct buf *question_out, struct diag *diag)
{
    struct copy_sink *sink = arg;
    if (!disk_takes_checkpoint(sink->node)) {
        return diag_fail(diag, STATUS_LIMIT, SQLSTATE_DISK_FULL,
                         "the disk has no room for it: make room, or give the old data up with "
                         "`rusty-db-cluster resync %s --force --discard`",
                         sink->node->settings.instance_name);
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
    struct node *node = arg;
    audit_write(node->audit, &(struct audit_event){.action = "resync", .status = "ok"});
    node_request_renewal(node, "a checkpoint has arrived");
}

const struct checkpoint_ops node_checkpoint_ops = {.durable_index = durable_index,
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
