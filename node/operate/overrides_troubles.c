/* overrides_troubles.c: the troubles that follow from a node's settings.
 *
 * Most keys may differ between nodes on purpose. Two may not: the weakest login rules of any
 * node are the cluster's, and an archive needs nodes that write it. So each node tells the
 * others a digest of its rules and whether it archives, and judges itself by what it hears.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/codec.h"
#include "base/hash.h"
#include "node/operate/overrides_internal.h"
#include "node/services/services.h"

#define ARCHIVES UINT64_C(1) /* the other bits of a summary are the digest */
#define IS_KNOWN UINT64_C(2)

void
overrides_hear_summary(struct overrides *overrides, struct peer_caller caller,
                       struct slice body)
{
    struct reader in = reader_make(body);
    uint8_t seat = read_u8(&in);
    uint64_t summary = read_u64(&in);
    if (!in.failed && seat < CLUSTER_MEMBERS_MAX) {
        atomic_store(&overrides->heard[seat].summary, summary);
        atomic_store(&overrides->heard[seat].id, caller.id);
    }
}

static uint64_t
own_summary(struct overrides *overrides, struct arena *arena)
{
    struct settings settings = overrides_in_force(overrides, arena);
    uint64_t digest = 0;
    for (unsigned i = 0; i < settings.auth_rules.count; i++) {
        digest = hash64(slice_from_text(settings.auth_rules.texts[i]), digest);
    }
    return (digest & ~ARCHIVES) | IS_KNOWN |
           (settings.wal_archive_command[0] != '\0' ? ARCHIVES : 0);
}

/* Returns 0 for a member that is away or has not told, as those of release 0.6.0 never do. */
static uint64_t
summary_of(struct overrides *overrides, const struct member_state *row)
{
    unsigned seat = row->member.seat;
    return row->connected && atomic_load(&overrides->heard[seat].id) == row->member.id
               ? atomic_load(&overrides->heard[seat].summary)
               : 0;
}

static void
tell_summary(struct services *services, const struct member *self, uint64_t summary)
{
    uint8_t bytes[1 + sizeof(summary)] = {self->seat};
    put_u64(bytes + 1, summary);
    peer_tell_all(services, PEER_CALL_SETTINGS_SUMMARY, slice_make(bytes, sizeof(bytes)));
}

void
overrides__note_troubles(struct overrides *overrides, struct arena *arena)
{
    struct services *services = overrides->services;
    struct cluster_state *state = arena_new(arena, struct cluster_state);
    uint64_t own = own_summary(overrides, arena);
    unsigned known = 0, agreeing = 0, archiver_count = 0;
    bool has_note = false;
    cluster_state(services->cluster, state);
    for (unsigned i = 0; i < state->member_count; i++) {
        const struct member_state *row = &state->members[i];
        uint64_t summary = row->self ? own : summary_of(overrides, row);
        known += summary != 0;
        agreeing += (summary | ARCHIVES) == (own | ARCHIVES);
        archiver_count += summary == 0 || (summary & ARCHIVES) != 0;
        if (row->self) {
            tell_summary(services, &row->member, own);
        }
    }
    for (int no = 0; no < KEY_COUNT; no++) {
        has_note = has_note || overrides__note_on(overrides, no, arena)[0] != '\0';
    }
    cluster_note_trouble(services->cluster, TROUBLE_RULES,
                         agreeing < known && agreeing <= known / 2);
    cluster_note_trouble(
        services->cluster, TROUBLE_ARCHIVER_LOST,
        (own & ARCHIVES) == 0 &&
            overrides__archive_loss(overrides, archiver_count, state->member_count) != NULL);
    cluster_note_trouble(services->cluster, TROUBLE_SETTING, has_note);
}
