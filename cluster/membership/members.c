/* members.c: see members.h. SPDX-License-Identifier: Apache-2.0 */
#include "cluster/membership/members.h"
#include "base/codec.h"
#include "base/durable_file.h"
#include "base/errors.h"
#include "base/hash.h"

#include <assert.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

#define MEMBERS_NAME "members"
#define MEMBERS_MAGIC "RDBMEMB2"
#define KEY_SEED 0x52444e4f4445ULL
#define CLUSTER_SEED 0x5244434c5553ULL

static uint64_t
number_of(struct slice bytes, uint64_t seed)
{
    uint64_t number = hash64(bytes, seed) >> 1; /* fits a bigint */
    return number == 0 ? 1 : number;
}

uint64_t
member_key(const char *cluster_name, const char *node_name)
{
    char text[4 * NODE_NAME_MAX];
    int length = snprintf(text, sizeof(text), "%s/%s", cluster_name, node_name);
    ASSERT(length > 0);
    return number_of(slice_from_text(text), KEY_SEED);
}

/* ---- lists ---- */

static enum status
check_founder(const struct members *members, const struct member *founder, struct diag *diag)
{
    if (founder->name[0] == '\0' || founder->host[0] == '\0' || founder->peer_port == 0 ||
        strpbrk(founder->name, " \t\n") != NULL || strpbrk(founder->host, " \t\n") != NULL) {
        return diag_fail(diag, STATUS_INVALID, SQLSTATE_CONFIG_FILE_ERROR,
                         "founding member \"%s\" needs a name, a host and a peer port",
                         founder->name);
    }
    if (members_find_name(members, founder->name) != NULL) {
        return diag_fail(diag, STATUS_INVALID, SQLSTATE_CONFIG_FILE_ERROR,
                         "founding member \"%s\" is named twice", founder->name);
    }
    for (unsigned i = 0; i < members->count; i++) {
        if (strcmp(members->list[i].host, founder->host) == 0 &&
            members->list[i].peer_port == founder->peer_port) {
            return diag_fail(diag, STATUS_INVALID, SQLSTATE_CONFIG_FILE_ERROR,
                             "founding members \"%s\" and \"%s\" have the same address",
                             members->list[i].name, founder->name);
        }
    }
    return STATUS_OK;
}

static int
by_name(const void *a, const void *b)
{
    return strcmp(((const struct member *)a)->name, ((const struct member *)b)->name);
}

enum status
members_from_founders(const struct member *founders, unsigned founder_count,
                      struct members *members_out, struct diag *diag)
{
    *members_out = (struct members){0};
    if (founder_count == 0 || founder_count > CLUSTER_MEMBERS_MAX) {
        return diag_fail(diag, STATUS_INVALID, SQLSTATE_CONFIG_FILE_ERROR,
                         "a cluster has 1 to %u founding members, not %u", CLUSTER_MEMBERS_MAX,
                         founder_count);
    }
    for (unsigned i = 0; i < founder_count; i++) {
        TRY(check_founder(members_out, &founders[i], diag));
        members_out->list[members_out->count++] = founders[i];
    }
    qsort(members_out->list, members_out->count, sizeof(struct member), by_name);
    for (unsigned i = 0; i < founder_count; i++) {
        members_out->list[i].seat = (uint8_t)i;
    }
    return STATUS_OK;
}

const struct member *
members_find(const struct members *members, uint64_t id)
{
    for (unsigned i = 0; i < members->count; i++) {
        if (members->list[i].id == id) {
            return &members->list[i];
        }
    }
    return NULL;
}

const struct member *
members_find_name(const struct members *members, const char *name)
{
    for (unsigned i = 0; i < members->count; i++) {
        if (strcmp(members->list[i].name, name) == 0) {
            return &members->list[i];
        }
    }
    return NULL;
}

void
members_remove(struct members *members, uint64_t id)
{
    for (unsigned i = 0; i < members->count; i++) {
        if (members->list[i].id == id) {
            members->count--;
            memmove(&members->list[i], &members->list[i + 1],
                    (members->count - i) * sizeof(struct member));
            return;
        }
    }
}

void
members_add(struct members *members, const struct member *member)
{
    ASSERT(members->count < CLUSTER_MEMBERS_MAX);
    members->list[members->count++] = *member;
}

struct member *
members_edit(struct members *members, const char *name)
{
    const struct member *member = members_find_name(members, name);
    return member == NULL ? NULL : &members->list[member - members->list];
}

unsigned
members_voter_count(const struct members *members)
{
    unsigned count = 0;
    for (unsigned i = 0; i < members->count; i++) {
        count += members->list[i].voter ? 1 : 0;
    }
    return count;
}

unsigned
members_voter_rank(const struct members *members, uint64_t id)
{
    unsigned rank = 0;
    for (unsigned i = 0; i < members->count; i++) {
        rank += members->list[i].voter && members->list[i].id < id ? 1 : 0;
    }
    return rank;
}

/* ---- as text and bytes ---- */

#define TIMELINE_FORMAT                                                                        \
    " timeline=%" PRIx64 ",%" PRIx64 ",%" PRIx64 ",%" PRIx64 ",%" PRIx64 ",%" PRIx64

void
member_address_format(const struct members *members, unsigned i, char text[MEMBER_ADDRESS_MAX])
{
    const struct member *member = &members->list[i];
    const struct invitation *invitation = &member->invitation;
    const struct timeline *line = &members->timeline;
    struct buf out = BUF_EMPTY;
    buf_printf(&out, "%s %s %u%s", member->name, member->host, member->peer_port,
               member->stays_learner ? " vote=no" : "");
    if (member->seat != i) {
        buf_printf(&out, " seat=%u", member->seat);
    }
    if (member->site[0] != '\0') {
        buf_printf(&out, " site=%s", member->site);
    }
    if (invitation->key[0] != '\0') {
        buf_printf(&out, " invitation=%s,%s,%" PRId64, invitation->key, invitation->digest,
                   invitation->expires_s);
    }
    if (invitation->issued_s != 0) {
        buf_printf(&out, " issued=%" PRId64, invitation->issued_s);
    }
    if (i == 0 && line->count != 0) {
        buf_printf(&out, TIMELINE_FORMAT, line->count, line->term, line->parent_term,
                   line->fork_index, line->fork_term, line->agreed_index);
    }
    ASSERT(out.size < MEMBER_ADDRESS_MAX);
    snprintf(text, MEMBER_ADDRESS_MAX, "%.*s", (int)out.size, (const char *)out.data);
    buf_deinit(&out);
}

/* Keys of later versions are passed over. False: a value is malformed. */
static bool
parse_attributes(const char *text, struct member *member, struct timeline *line)
{
    struct invitation *invitation = &member->invitation;
    const char *seat = strstr(text, " seat="), *site = strstr(text, " site=");
    const char *invited = strstr(text, " invitation="), *timeline = strstr(text, " timeline=");
    const char *issued = strstr(text, " issued=");
    static_assert(SITE_NAME_MAX == 32 && INVITATION_TEXT_SIZE == 33, "widths below");
    member->stays_learner = strstr(text, " vote=no") != NULL;
    return (seat == NULL || sscanf(seat, " seat=%2" SCNu8, &member->seat) == 1) &&
           member->seat < CLUSTER_MEMBERS_MAX &&
           (site == NULL || sscanf(site, " site=%31s", member->site) == 1) &&
           (invited == NULL ||
            sscanf(invited, " invitation=%32[0-9a-f],%32[0-9a-f],%18" SCNd64, invitation->key,
                   invitation->digest, &invitation->expires_s) == 3) &&
           (issued == NULL ||
            sscanf(issued, " issued=%18" SCNd64, &invitation->issued_s) == 1) &&
           (timeline == NULL ||
            sscanf(timeline, TIMELINE_FORMAT, &line->count, &line->term, &line->parent_term,
                   &line->fork_index, &line->fork_term, &line->agreed_index) == 6);
}

enum status
member_address_parse(const char *text, struct members *members, unsigned i, struct diag *diag)
{
    struct member *member = &members->list[i];
    unsigned port = 0;
    int used = 0;
    static_assert(NODE_NAME_MAX == 64 && sizeof(member->host) == 64, "widths below");
    member->seat = (uint8_t)i;
    if (sscanf(text, "%63s %63s %u%n", member->name, member->host, &port, &used) != 3 ||
        port == 0 || port > UINT16_MAX ||
        !parse_attributes(text + used, member, &members->timeline)) {
        return diag_fail(diag, STATUS_CORRUPT, SQLSTATE_DATA_CORRUPTED,
                         "a member's address cannot be read: \"%s\"", text);
    }
    member->peer_port = (uint16_t)port;
    return STATUS_OK;
}

void
members_encode(const struct members *members, struct buf *out)
{
    for (unsigned i = 0; i < members->count; i++) {
        char address[MEMBER_ADDRESS_MAX];
        member_address_format(members, i, address);
        buf_u64(out, members->list[i].id);
        buf_u8(out, members->list[i].voter);
        buf_bytes(out, slice_from_text(address));
    }
}

/* Appends one member to a list that has room. */
static bool
member_decode(struct reader *reader, struct members *members)
{
    char text[MEMBER_ADDRESS_MAX] = "";
    struct member *member = &members->list[members->count];
    member->id = read_u64(reader);
    member->voter = read_u8(reader) != 0;
    struct slice address = read_bytes(reader);
    if (!reader->failed && member->id != 0 && address.size < sizeof(text)) {
        memcpy(text, address.data, address.size);
    }
    bool is_sound = member_address_parse(text, members, members->count, NULL) == STATUS_OK &&
                    members_find(members, member->id) == NULL &&
                    members_find_name(members, member->name) == NULL;
    members->count += is_sound;
    return is_sound;
}

enum status
members_decode(struct slice bytes, struct members *members_out, struct diag *diag)
{
    struct reader reader = reader_make(bytes);
    *members_out = (struct members){0};
    while (!reader_done(&reader)) {
        if (members_out->count == CLUSTER_MEMBERS_MAX || !member_decode(&reader, members_out)) {
            return diag_fail(diag, STATUS_CORRUPT, SQLSTATE_DATA_CORRUPTED,
                             "a list of members cannot be read");
        }
    }
    return STATUS_OK;
}

/* ---- the file ---- */

bool
membership_precedes(const struct membership *membership, const struct members *members,
                    uint64_t index)
{
    const struct timeline *own = &membership->members.timeline;
    return members->timeline.term == own->term ? index > membership->index
                                               : members->timeline.count > own->count;
}

uint64_t
membership_cluster_id(const struct members *founders)
{
    struct buf bytes = BUF_EMPTY;
    members_encode(founders, &bytes);
    uint64_t id = number_of(buf_slice(&bytes), CLUSTER_SEED);
    buf_deinit(&bytes);
    return id;
}

void
membership_encode(const struct membership *membership, struct buf *out)
{
    buf_u64(out, membership->cluster_id);
    buf_u64(out, membership->index);
    members_encode(&membership->members, out);
}

enum status
membership_decode(struct slice bytes, struct membership *membership_out, struct diag *diag)
{
    struct reader reader = reader_make(bytes);
    *membership_out = (struct membership){.cluster_id = read_u64(&reader)};
    membership_out->index = read_u64(&reader);
    return members_decode(read_slice(&reader, reader_left(&reader)), &membership_out->members,
                          diag);
}

enum status
membership_write(struct vfs *vfs, const char *dir, const struct membership *membership,
                 struct diag *diag)
{
    struct buf bytes = BUF_EMPTY;
    membership_encode(membership, &bytes);
    enum status status =
        durable_file_write(vfs, dir, MEMBERS_NAME, MEMBERS_MAGIC, buf_slice(&bytes), diag);
    buf_deinit(&bytes);
    return status;
}

enum status
membership_read(struct vfs *vfs, const char *dir, struct membership *membership_out,
                struct diag *diag)
{
    struct buf bytes = BUF_EMPTY;
    *membership_out = (struct membership){0};
    enum status status = durable_file_read(vfs, dir, MEMBERS_NAME, MEMBERS_MAGIC, &bytes, diag);
    if (status == STATUS_OK) {
        status = membership_decode(buf_slice(&bytes), membership_out, diag);
    }
    buf_deinit(&bytes);
    return status;
}
