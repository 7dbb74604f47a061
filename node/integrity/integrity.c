/* integrity.c: what a node knows of its own soundness when it starts. See integrity.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "node/integrity/integrity_internal.h"

struct integrity *
integrity_new(struct services *services, struct checkpointer *checkpointer,
              struct history *history, struct state_hashes *state_hashes,
              struct held_files *held_files)
{
    struct integrity *integrity = arena_new(&services->arena, struct integrity);
    integrity->services = services;
    integrity->checkpointer = checkpointer;
    integrity->history = history;
    integrity->state_hashes = state_hashes;
    integrity->held_files = held_files;
    mutex_init(&integrity->mu, LOCK_RANK_LEAF);
    return integrity;
}

void
integrity_delete(struct integrity *integrity)
{
    mutex_deinit(&integrity->mu);
}

void
integrity_stop(struct integrity *integrity)
{
    row_source_close(&integrity->lease.source);
}

enum status
integrity_load(struct integrity *integrity, struct diag *diag)
{
    integrity->dir = arena_printf(&integrity->services->arena, "%s/raft",
                                  integrity->services->settings.paths_data_dir);
    scrub_load(integrity);
    hash_watch_load(integrity);
    return repair_load(integrity, diag);
}

void
integrity_announce(struct integrity *integrity)
{
    cluster_note_trouble(integrity->services->cluster, TROUBLE_REPAIR, integrity->note.pending);
    cluster_note_trouble(integrity->services->cluster, TROUBLE_GIVES_ROWS,
                         integrity->note.gives_first);
    cluster_note_trouble(integrity->services->cluster, TROUBLE_HASH_DIFFERS,
                         integrity->hash_differs);
    cluster_note_trouble(integrity->services->cluster, TROUBLE_BAD_PAGES,
                         integrity->scrub.result == SCRUB_UNREPAIRED);
}
