/* integrity.c: what a node knows of its own soundness when it starts. See integrity.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "node/node_internal.h"

void
integrity_init(struct integrity *integrity)
{
    mutex_init(&integrity->mu, LOCK_RANK_LEAF);
}

void
integrity_deinit(struct integrity *integrity)
{
    for (unsigned i = 0; i < integrity->request_count; i++) {
        buf_deinit(&integrity->requests[i].body);
    }
    mutex_deinit(&integrity->mu);
}

enum status
integrity_load(struct node *node, struct diag *diag)
{
    node->integrity.dir = arena_printf(&node->arena, "%s/raft", node->settings.paths_data_dir);
    scrub_load(node);
    hash_watch_load(node);
    return repair_load(node, diag);
}

void
integrity_announce(struct node *node)
{
    cluster_note_trouble(node->cluster, TROUBLE_REPAIR, node->integrity.note.pending);
    cluster_note_trouble(node->cluster, TROUBLE_GIVES_ROWS, node->integrity.note.gives_first);
    cluster_note_trouble(node->cluster, TROUBLE_HASH_DIFFERS, node->integrity.hash_differs);
    cluster_note_trouble(node->cluster, TROUBLE_BAD_PAGES,
                         node->integrity.scrub.result == SCRUB_UNREPAIRED);
}

const char *
integrity_alarm(unsigned trouble)
{
    return (trouble & TROUBLE_HASH_DIFFERS) != 0    ? "state hash differs"
           : (trouble & TROUBLE_HASH_DISPUTED) != 0 ? "state hash disputed"
           : (trouble & TROUBLE_REPAIR) != 0        ? "repairing pages"
           : (trouble & TROUBLE_SHORT_LOG) != 0     ? "end of log lost"
           : (trouble & TROUBLE_BAD_PAGES) != 0     ? "bad pages"
           : (trouble & TROUBLE_CERTIFICATE) != 0   ? "certificate not valid"
                                                    : NULL;
}
