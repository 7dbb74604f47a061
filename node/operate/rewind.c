/* rewind.c: the old site returns by difference, from a root that the standby site has passed.
 *
 * Before a checkpoint, each node of a site with votes pins the root that is about to be
 * replaced. It releases the pin when the members of other sites have the log of the next root,
 * usually within a second. If they are cut off, the pin stays for as long as the log reaches
 * back to it and the disk has room. A member of the same site gets the same treatment, but only
 * once it is out of reach: it may be the one that survives a lost quorum.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/errors.h"
#include "node/operate/operate.h"
#include "node/services/services.h"
#include "storage/page/pins.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

#define PIN_NAME "rewind; log from %" PRIu64
#define ROOTS_MAX 2U /* one that the others have passed, and one that they will pass next */
#define POOL_PAGES 64U

struct kept_roots {
    struct kept_root {
        uint64_t pin_id, index, log_from;
    } list[ROOTS_MAX]; /* the oldest first */
    unsigned count;
};

static struct kept_roots
kept_roots(struct pages *pages)
{
    struct kept_roots kept = {0};
    unsigned room = pages_pins(pages, NULL, 0);
    struct pin_info *pins = calloc(room + 1, sizeof(*pins));
    ASSERT(pins != NULL);
    unsigned count = pages_pins(pages, pins, room);
    for (unsigned i = 0; i < MIN(count, room) && kept.count < ROOTS_MAX; i++) {
        struct kept_root root = {.pin_id = pins[i].id, .index = pins[i].applied_index};
        if (sscanf(pins[i].name, PIN_NAME, &root.log_from) == 1) {
            kept.list[kept.count++] = root;
        }
    }
    free(pins);
    return kept;
}

static bool
site_has_vote(const struct cluster_state *state, const char *site)
{
    for (unsigned i = 0; i < state->member_count; i++) {
        const struct member *member = &state->members[i].member;
        if (!member->stays_learner && strcmp(member_site(member), site) == 0) {
            return true;
        }
    }
    return false;
}

/* NULL if this node keeps no roots: its site has no vote, or its disk is nearly full. */
static const struct member_state *
keeper(struct services *services, const struct cluster_state *state)
{
    const struct member_state *self = cluster_find(state, services->settings.instance_name);
    bool keeps = self != NULL && site_has_vote(state, member_site(&self->member)) &&
                 (self->trouble & TROUBLE_DISK) == 0;
    return keeps ? self : NULL;
}

static bool
is_other(const struct member_state *member)
{
    return member->member.id != 0 && !member->self;
}

static bool
has_other_site(struct services *services, const struct cluster_state *state)
{
    const struct member_state *self = keeper(services, state);
    bool found = false;
    for (unsigned i = 0; self != NULL && i < state->member_count; i++) {
        const struct member_state *other = &state->members[i];
        found |= is_other(other) &&
                 strcmp(member_site(&other->member), member_site(&self->member)) != 0;
    }
    return found;
}

/* Is a member out of reach whose log has the root of `root_index`, but not the next root? */
static bool
leaves_member_behind(struct services *services, const struct cluster_state *state,
                     uint64_t root_index)
{
    int64_t now_ns = clock_monotonic_ns(services->env.clock);
    bool found = false;
    for (unsigned i = 0; i < state->member_count; i++) {
        const struct member_state *other = &state->members[i];
        found |= is_other(other) && !member_is_reached(other, now_ns) &&
                 other->log_index >= root_index && other->log_index < state->applied_index;
    }
    return found && keeper(services, state) != NULL;
}

/* How much of the log do all other members have? UINT64_MAX: no root need be kept. */
static uint64_t
shared_position(struct services *services, const struct cluster_state *state)
{
    uint64_t position = UINT64_MAX;
    for (unsigned i = 0; i < state->member_count; i++) {
        const struct member_state *other = &state->members[i];
        if (is_other(other)) {
            position = MIN(position, MIN(other->log_index, other->applied_index));
        }
    }
    return keeper(services, state) != NULL ? position : UINT64_MAX;
}

bool
rewind_lacks_root(struct services *services)
{
    struct cluster_state state;
    if (store_checkpoint_index(services->store) != 0 ||
        store_applied_index(services->store) == 0) {
        return false;
    }
    cluster_state(services->cluster, &state);
    return has_other_site(services, &state);
}

void
rewind_keep_root(struct services *services)
{
    struct cluster_state state;
    struct pin_info pin;
    char name[PIN_NAME_BYTES];
    struct pages *pages = store_pages(services->store);
    uint64_t index = store_checkpoint_index(services->store),
             needs = store_checkpoint_needs(services->store);
    cluster_state(services->cluster, &state);
    bool is_wanted =
        has_other_site(services, &state) || leaves_member_behind(services, &state, index);
    if (is_wanted && index != 0 && kept_roots(pages).count < ROOTS_MAX) {
        snprintf(name, sizeof(name), PIN_NAME, needs == 0 ? index : MIN(needs, index));
        STATUS_IGNORED(
            pages_pin(pages, name, true, &pin, NULL)); /* then a return takes a full copy */
    }
}

void
rewind_release_roots(struct services *services)
{
    struct cluster_state state;
    struct pages *pages = store_pages(services->store);
    struct kept_roots kept = kept_roots(pages);
    cluster_state(services->cluster, &state);
    /* Without a primary the cluster may be going on elsewhere, and the roots are about to be
     * needed. */
    uint64_t shared = state.leader_id != 0 ? shared_position(services, &state) : 0;
    for (unsigned i = 0; i < kept.count; i++) {
        uint64_t next = i + 1 < kept.count ? kept.list[i + 1].index
                                           : store_checkpoint_index(services->store);
        if (next <= shared || kept.list[i].log_from < state.first_index) {
            STATUS_IGNORED(
                pages_unpin(pages, kept.list[i].pin_id, NULL)); /* again at the next turn */
        }
    }
}

/* ---- going back ---- */

static enum status
rewind_pages(struct services *services, struct pages *pages, uint64_t root_index,
             struct rewind_range range, struct diag *diag)
{
    if (root_index <= range.last && range.first <= range.last) {
        return STATUS_OK;
    }
    struct kept_roots kept = kept_roots(pages);
    for (unsigned i = kept.count; i-- > 0;) {
        if (kept.list[i].index <= range.last && kept.list[i].log_from >= range.first) {
            log_info(&services->log, "storage",
                     "goes back to the checkpoint of position %" PRIu64, kept.list[i].index);
            return pages_rewind(pages, kept.list[i].pin_id, diag);
        }
    }
    diag_fail(diag, STATUS_CONFLICT, SQLSTATE_OBJECT_NOT_IN_PREREQUISITE_STATE,
              "this data directory holds commits that a forced recovery gave up, and no "
              "checkpoint from before them");
    diag_detail(diag,
                "The cluster shares this log up to position %" PRIu64
                ". The log begins at %" PRIu64
                " here, and the oldest checkpoint is that of %" PRIu64 ".",
                range.last, range.first, kept.count > 0 ? kept.list[0].index : root_index);
    diag_hint(diag,
              "Run `rusty-db-cluster resync %s --force`, or move the data directory away.",
              services->settings.instance_name);
    return STATUS_CONFLICT;
}

enum status
rewind_store(struct services *services, struct diag *diag)
{
    struct rewind_range range;
    struct root_info root;
    struct pages *pages = NULL;
    enum status status =
        cluster_rewind_range(&services->env, services->settings.paths_data_dir, &range, diag);
    if (status != STATUS_OK) {
        return status == STATUS_NOT_FOUND ? STATUS_OK : status;
    }
    struct pages_options options = {
        .env = &services->env,
        .dir = arena_printf(&services->arena, "%s/pages", services->settings.paths_data_dir),
        .page_size = (uint32_t)services->settings.storage_page_size,
        .pool_pages = POOL_PAGES};
    TRY(pages_open(&options, &pages, &root, diag));
    status = rewind_pages(services, pages, root.applied_index, range, diag);
    pages_close(pages);
    return status;
}
