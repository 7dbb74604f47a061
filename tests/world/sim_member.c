/* sim_member.c: see sim_member.h. SPDX-License-Identifier: Apache-2.0 */
#include "tests/world/sim_member.h"
#include "cluster/cluster_internal.h"
#include "cluster/log/wal_internal.h"
#include "node/integrity/state_hashes.h"
#include "node/node_internal.h"
#include "storage/page/pages_versions.h"
#include "storage/store_shared.h"
#include "storage/verify/verify.h"

#include <stdio.h>

#define HOME "srv"

static void
print_configuration(const struct sim_member *member, struct buf *out)
{
    const struct sim_member_options *options = &member->options;
    char name[NODE_NAME_MAX];
    snprintf(name, sizeof(name), "n%u", member->number + 1);
    const struct member *self = members_find_name(&member->seeds, name);
    buf_printf(out, "[instance]\nname = \"%s\"\n", name);
    buf_printf(out, "[server]\nlisten_host = \"127.0.0.%u\"\nlisten_port = %d\n",
               member->number + 1, SIM_SQL_PORT);
    buf_printf(out, "max_connections = 50\n[storage]\nbuffer_pool_pages = %u\n",
               options->pool_pages);
    buf_printf(out, "[wal]\ncheckpoint_interval_ms = %u\n", options->checkpoint_ms);
    buf_printf(out, "mark_sync_interval_ms = %u\n", options->mark_sync_interval_ms);
    buf_printf(out, "[clustering]\nread_lease_ms = %u\n", options->read_lease_ms);
    buf_printf(out, "election_timeout_ms = 250\nlisten_port = %d\nseeds = [",
               self != NULL ? self->peer_port : SIM_PEER_PORT);
    for (unsigned i = 0; i < member->seeds.count; i++) {
        const struct member *seed = &member->seeds.list[i];
        buf_printf(out, "%s\"%s=%s:%u\"", i == 0 ? "" : ", ", seed->name, seed->host,
                   seed->peer_port);
    }
    buf_append_text(out, "]\n");
}

/* A fault of the disk may hit this like any write of the node. The next start tries again. */
static enum status
write_configuration(struct sim_member *member, struct diag *diag)
{
    struct buf text = BUF_EMPTY;
    struct vfs *vfs = member->env.vfs;
    print_configuration(member, &text);
    /* An operator who finds the disk full makes room for the file. */
    sim_vfs_limit(sim_world_disk(member->world, member->number), UINT64_MAX);
    STATUS_IGNORED(vfs_remove(vfs, HOME "/members.toml", NULL)); /* there may be none */
    enum status status = vfs_sync_dir(vfs, HOME, diag);
    if (status == STATUS_OK) {
        status = vfs_write_file(vfs, HOME "/conf", "rustydb.toml", text.data, text.size, diag);
    }
    buf_deinit(&text);
    member->seeds.count = status == STATUS_OK ? 0 : member->seeds.count;
    return status;
}

void
sim_member_init(struct sim_member *member, struct sim_world *world, unsigned number,
                const struct sim_member_options *options)
{
    *member = (struct sim_member){
        .world = world, .number = number, .options = *options, .release = &this_release};
    sim_world_env(world, number, &member->env);
    member->env.faults = &member->faults;
    rng_seed(&member->faults.rng, member->env.seed);
    for (unsigned i = 0; i < options->member_count; i++) {
        struct member founder = {.peer_port = SIM_PEER_PORT};
        snprintf(founder.name, sizeof(founder.name), "n%u", i + 1);
        snprintf(founder.host, sizeof(founder.host), "127.0.0.%u", i + 1);
        members_add(&member->seeds, &founder);
    }
    struct vfs *vfs = member->env.vfs;
    ASSERT(vfs_make_dir(vfs, HOME, NULL) == STATUS_OK);
    ASSERT(vfs_sync_dir(vfs, ".", NULL) == STATUS_OK);
    ASSERT(vfs_make_dir(vfs, HOME "/conf", NULL) == STATUS_OK);
    ASSERT(write_configuration(member, NULL) == STATUS_OK);
}

void
sim_member_configure(struct sim_member *member, const struct members *seeds)
{
    member->seeds = *seeds;
}

struct doomed {
    struct vfs *vfs;
    const char *dir;
};

static void
remove_file(void *arg, const char *name)
{
    const struct doomed *doomed = arg;
    char path[128];
    struct diag quiet = {0};
    snprintf(path, sizeof(path), "%s/%s", doomed->dir, name);
    STATUS_IGNORED(vfs_remove(doomed->vfs, path, &quiet)); /* folders stay, empty */
}

static void
empty_disk(struct sim_member *member)
{
    static const char *const dirs[] = {HOME "/data/raft",       HOME "/data/wal",
                                       HOME "/data/pages",      HOME "/data/coming/pages",
                                       HOME "/data/coming/wal", HOME "/data/coming/raft"};
    for (size_t i = 0; i < ARRAY_SIZE(dirs); i++) {
        struct doomed doomed = {member->env.vfs, dirs[i]};
        struct diag quiet = {0};
        STATUS_IGNORED(vfs_list(member->env.vfs, dirs[i], remove_file, &doomed, &quiet));
        STATUS_IGNORED(vfs_sync_dir(member->env.vfs, dirs[i], &quiet));
    }
    member->disk_lost = false;
}

/* On a thread of the member, as all that follows up to the observers. */
static void
open_it(void *arg)
{
    struct sim_member *member = arg;
    if (member->disk_lost) {
        empty_disk(member);
    }
    member->diag = (struct diag){0};
    enum status status =
        member->seeds.count > 0 ? write_configuration(member, &member->diag) : STATUS_OK;
    struct node_world world = {.env = &member->env,
                               .lane_count = member->options.lane_count,
                               .log_fd = member->options.verbose ? 2 : -1,
                               .without_rest = true,
                               .segment_bytes = member->options.segment_bytes,
                               .keep_bytes = member->options.keep_bytes};
    struct node *node = NULL;
    if (status == STATUS_OK) {
        status = node_open_in(&world, HOME, &node, &member->diag);
    }
    member->node = node;
    member->state = status == STATUS_OK ? SIM_UP : SIM_REFUSED;
}

static void
close_it(void *arg)
{
    struct sim_member *member = arg;
    struct node *node = member->node;
    ASSERT(node_stop(node)); /* statements take no time in this world */
    member->node = NULL;
    node_free(node);
    member->state = SIM_DOWN;
}

void
sim_member_start(struct sim_member *member)
{
    ASSERT(member->state == SIM_DOWN);
    if (sim_world_is_off(member->world, member->number)) {
        sim_world_power_on(member->world, member->number);
    }
    member->state = SIM_OPENING;
    sim_world_set_release(member->world, member->number, member->release);
    member->env.seed = rng_next(sim_world_rng(member->world));
    sim_world_start(member->world, member->number, "open", open_it, member);
}

void
sim_members_found(struct sim_member *members, unsigned count, struct sim_world *world)
{
    const struct sim_member_options options = {.member_count = count,
                                               .pool_pages = 512,
                                               .checkpoint_ms = 1000,
                                               .lane_count = 1,
                                               .mark_sync_interval_ms = 50,
                                               .segment_bytes = (uint64_t)1 << 20,
                                               .keep_bytes = (uint64_t)8 << 20};
    sim_world_delay(world, 50000, 500000);
    for (unsigned i = 0; i < count; i++) {
        sim_member_init(&members[i], world, i, &options);
        sim_member_start(&members[i]);
    }
}

void
sim_member_stop(struct sim_member *member)
{
    ASSERT(member->state == SIM_UP);
    member->state = SIM_CLOSING;
    sim_world_start(member->world, member->number, "close", close_it, member);
}

void
sim_member_power_off(struct sim_member *member)
{
    sim_world_power_off(member->world, member->number);
    member->state = SIM_DOWN;
    member->node = NULL;
    member->busy = false;
}

void
sim_member_lose_disk(struct sim_member *member)
{
    ASSERT(member->state == SIM_DOWN);
    member->disk_lost = true;
}

void
sim_member_lose_log_end(struct sim_member *member, unsigned block_count)
{
    char path[128];
    const struct wal *wal = member->node->services->cluster->wal;
    const struct wal_segment *segment = wal->segments[wal->segment_count - 1];
    uint64_t first_block = wal->next_block - MIN((uint64_t)block_count, wal->next_block - 1);
    wal__segment_path(wal, segment->no, path, sizeof(path));
    sim_world_power_off(member->world, member->number);
    sim_vfs_lose_writes(sim_world_disk(member->world, member->number), path,
                        first_block * WAL_BLOCK_BYTES, segment->size_bytes);
}

void
sim_member_run(struct sim_member *member, loop_fn run, void *arg)
{
    sim_world_start(member->world, member->number, "test", run, arg);
}

/* ---- observers ---- */

bool
sim_member_is_primary(const struct sim_member *member)
{
    return member->node != NULL && node_is_primary(member->node);
}

/* One thread runs at a time, so these observers take no lock. */
const struct membership *
sim_member_list(const struct sim_member *member)
{
    return roster_newest(member->node->services->cluster->roster);
}

uint64_t
sim_member_id(const struct sim_member *member)
{
    return member->node->services->identity.id;
}

bool
sim_member_has_open_change(const struct sim_member *member)
{
    const struct cluster *cluster = member->node->services->cluster;
    return membership_precedes(roster_newest(cluster->roster), core_members(cluster->core),
                               core_members_index(cluster->core));
}

bool
sim_member_is_dismissed(const struct sim_member *member)
{
    return member->node != NULL &&
           lifecycle_has_reason(member->node->services->lifecycle, NODE_STOPS);
}

bool
sim_member_must_rewind(const struct sim_member *member)
{
    return sim_member_is_renewed(member) &&
           roster_has_left(member->node->services->cluster->roster);
}

bool
sim_member_is_damaged(const struct sim_member *member)
{
    return member->node != NULL &&
           lifecycle_has_reason(member->node->services->lifecycle, NODE_DAMAGED);
}

bool
sim_member_log_is_short(const struct sim_member *member)
{
    return member->node->services->cluster->wal->lost_end.index !=
           0; /* one thread runs: no lock */
}

bool
sim_member_changes_release(const struct sim_member *member)
{
    return member->node != NULL &&
           lifecycle_has_reason(member->node->services->lifecycle, NODE_RESTARTS);
}

uint32_t
sim_member_cluster_version(const struct sim_member *member)
{
    return member->node == NULL
               ? 0
               : pages_versions(store_pages(member->node->services->store)).cluster;
}

bool
sim_member_is_renewed(const struct sim_member *member)
{
    return member->node != NULL &&
           lifecycle_has_reason(member->node->services->lifecycle, NODE_RENEWED);
}

uint64_t
sim_member_applied_index(const struct sim_member *member)
{
    return member->node == NULL ? 0 : store_applied_index(member->node->services->store);
}

uint64_t
sim_member_applied_term(const struct sim_member *member)
{
    return member->node == NULL ? 0 : member->node->services->store->applied_term; /* no lock */
}

uint64_t
sim_member_root_index(const struct sim_member *member)
{
    return member->node == NULL ? 0 : store_checkpoint_index(member->node->services->store);
}

uint64_t
sim_member_durable_index(const struct sim_member *member)
{
    return member->node == NULL
               ? 0
               : member->node->services->cluster->wal->durable_index; /* no lock */
}

uint64_t
sim_member_hashed_index(const struct sim_member *member)
{
    return member->node == NULL ? 0 : state_hashes_find(member->node->state_hashes, 0).newest;
}

bool
sim_member_hash_at(const struct sim_member *member, uint64_t index, struct hash128 *hash_out)
{
    struct position_hash found = state_hashes_find(member->node->state_hashes, index);
    *hash_out = found.hash;
    return found.known;
}

bool
sim_member_verify(struct sim_member *member, struct diag *diag)
{
    return store_check(member->node->services->store, true, diag) &&
           tables_check(member->node->services->store, diag);
}
