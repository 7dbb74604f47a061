/* overrides_archivers.c: which seats of the cluster have archived by a command of their own.
 *
 * Such a command is lost with its node. So the members tell each other the seats, and keep them
 * in a file. An ALTER SYSTEM of the archive command begins a new epoch, which has no seats yet.
 * Epoch and seats are the high and the low half of one number, in the file and on the wire.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/codec.h"
#include "base/durable_file.h"
#include "node/backup/archiver.h"
#include "node/operate/overrides_internal.h"
#include "node/services/services.h"

#define FILE_NAME "archivers" /* not in raft/, where the restore of 0.6.0 refuses other files */
#define FILE_MAGIC "RDBARCS1"
#define SEATS UINT64_C(0xffffffff)
#define ARCHIVERS_WANTED 2

void
overrides__read_archivers(struct overrides *overrides)
{
    struct buf bytes = BUF_EMPTY;
    if (durable_file_read(overrides->services->env.vfs,
                          overrides->services->settings.paths_data_dir, FILE_NAME, FILE_MAGIC,
                          &bytes, NULL) == STATUS_OK) {
        struct reader in = reader_make(buf_slice(&bytes));
        overrides->saved_archivers = read_u64(&in);
        atomic_store(&overrides->archivers, overrides->saved_archivers);
    }
    buf_deinit(&bytes);
}

void
overrides_hear_archivers(struct overrides *overrides, struct peer_caller caller,
                         struct slice body)
{
    struct reader in = reader_make(body);
    uint64_t told = read_u64(&in), known = atomic_load(&overrides->archivers);
    UNUSED(caller);
    if (((told ^ known) & ~SEATS) == 0) { /* after a lost race it is told again */
        atomic_compare_exchange_strong(&overrides->archivers, &known, known | told);
    }
}

void
overrides__share_archivers(struct overrides *overrides, struct arena *arena)
{
    struct services *services = overrides->services;
    uint64_t epoch = overrides->archive_epoch & ~SEATS;
    uint8_t bytes[8];
    if ((atomic_load(&overrides->archivers) & ~SEATS) != epoch) {
        atomic_store(&overrides->archivers, epoch);
    }
    if (!archiver_has_cluster_command(overrides->archiver) &&
        archiver_command(overrides->archiver, arena)[0] != '\0') {
        struct cluster_state *state = arena_new(arena, struct cluster_state);
        cluster_state(services->cluster, state);
        const struct member_state *self = cluster_find(state, services->settings.instance_name);
        atomic_fetch_or(&overrides->archivers,
                        self == NULL ? 0 : member_seat_bit(&self->member));
    }
    uint64_t known = atomic_load(&overrides->archivers);
    if ((known & SEATS) == 0) {
        return;
    }
    put_u64(bytes, known);
    struct slice body = slice_make(bytes, sizeof(bytes));
    peer_tell_all(services, PEER_CALL_ARCHIVERS, body);
    if (known != overrides->saved_archivers &&
        durable_file_write(services->env.vfs, services->settings.paths_data_dir, FILE_NAME,
                           FILE_MAGIC, body, NULL) == STATUS_OK) {
        overrides->saved_archivers = known;
    }
}

const char *
overrides__archive_loss(struct overrides *overrides, unsigned archiver_count,
                        unsigned member_count)
{
    unsigned former =
        (unsigned)__builtin_popcountll(atomic_load(&overrides->archivers) & SEATS);
    if (archiver_count >= former || archiver_count >= member_count ||
        archiver_count >= ARCHIVERS_WANTED) {
        return NULL;
    }
#define REMEDY ", so set archive_command with ALTER SYSTEM, or RESET it if that is intended"
    return archiver_count == 0 ? "the cluster archived its log and no longer does" REMEDY
                               : "only one node still archives the log" REMEDY;
#undef REMEDY
}

const char *
overrides_warn_of_leaving(struct overrides *overrides, const char *name, struct arena *arena)
{
    struct cluster_state *state = arena_new(arena, struct cluster_state);
    cluster_state(overrides->services->cluster, state);
    const struct member_state *row = cluster_find(state, name);
    bool fails = row != NULL && (row->trouble & TROUBLE_ARCHIVE) != 0;
    if (row == NULL || archiver_has_cluster_command(overrides->archiver) ||
        (!fails && (atomic_load(&overrides->archivers) & member_seat_bit(&row->member)) == 0)) {
        return NULL;
    }
    return arena_printf(
        arena,
        "Node \"%s\" has archived by an archive_command of its own, which a new node does not "
        "get. Set one for the cluster with ALTER SYSTEM.%s",
        name,
        fails ? " Its archive fails, so the archive gets a gap unless another node has "
                "archived that log. Keep its data directory, and take a full backup."
              : "");
}
