/* seeds.c: see seeds.h. SPDX-License-Identifier: Apache-2.0 */
#include "node/config/seeds.h"
#include "base/address.h"
#include "base/errors.h"
#include "base/toml.h"
#include "cluster/membership/members.h"

#include <stdio.h>
#include <stdlib.h>

#define SAVED_NAME "members.toml"
#define SAVED_BYTES_MAX 4096

static enum status
refuse(const char *seed, const char *why, struct diag *diag)
{
    enum status status = diag_fail(diag, STATUS_INVALID, SQLSTATE_CONFIG_FILE_ERROR,
                                   "[clustering] seeds: \"%s\" %s", seed, why);
    diag_hint(diag, "Write each member as \"name=host:port\" with its peer port.");
    return status;
}

const char *
seeds_parse_address(const char *text, struct member *member)
{
    const char *colon = strrchr(text, ':');
    if (colon == NULL || colon == text || (size_t)(colon - text) >= sizeof(member->host)) {
        return "has no host:port";
    }
    int bracket = text[0] == '[' && colon[-1] == ']'; /* around an IPv6 address */
    snprintf(member->host, sizeof(member->host), "%.*s", (int)(colon - text) - 2 * bracket,
             text + bracket);
    char *end = NULL;
    long port = strtol(colon + 1, &end, 10);
    member->peer_port = (uint16_t)port;
    return *end != '\0' || port < 1 || port > 65535 ? "has no port between 1 and 65535" : NULL;
}

static enum status
read_seed(const char *seed, struct member *member, struct diag *diag)
{
    const char *equals = strchr(seed, '=');
    *member = (struct member){.voter = true};
    if (equals == NULL || equals == seed || (size_t)(equals - seed) >= sizeof(member->name)) {
        return refuse(seed, "is not name=host:port", diag);
    }
    memcpy(member->name, seed, (size_t)(equals - seed));
    const char *why = seeds_parse_address(equals + 1, member);
    return why == NULL ? STATUS_OK : refuse(seed, why, diag);
}

/* Differs from those before it. */
static enum status
check_seed(const struct settings *settings, const char *seed, const struct member *founders,
           unsigned no, struct diag *diag)
{
    const struct member *member = &founders[no];
    for (unsigned i = 0; i < no; i++) {
        if (strcmp(founders[i].name, member->name) == 0) {
            return refuse(seed, "names a member twice", diag);
        }
        if (founders[i].peer_port == member->peer_port &&
            strcmp(founders[i].host, member->host) == 0) {
            return refuse(seed, "has the address of another member", diag);
        }
    }
    return settings_check_host(settings, member->host, "[clustering] seeds", diag);
}

static void
only_myself(const struct settings *settings, struct member *member)
{
    memset(member, 0, sizeof(*member));
    snprintf(member->name, sizeof(member->name), "%s", settings->instance_name);
    snprintf(member->host, sizeof(member->host), "%s", settings->server_listen_host);
    member->peer_port = (uint16_t)settings->clustering_listen_port;
    member->voter = true;
}

/* `may_have_moved`: the seed of this node may name a port that the node has left. */
static enum status
read_seeds(const struct settings *settings, bool may_have_moved, struct member *founders_out,
           unsigned *count_out, struct diag *diag)
{
    const struct text_list *seeds = &settings->clustering_seeds;
    if (seeds->count == 0) {
        only_myself(settings, &founders_out[0]);
        *count_out = 1;
        return STATUS_OK;
    }
    if (seeds->count > CLUSTER_MEMBERS_MAX) {
        return refuse(seeds->texts[CLUSTER_MEMBERS_MAX],
                      "is one too many: a cluster has 16 members at most", diag);
    }
    bool found_myself = false;
    for (unsigned i = 0; i < seeds->count; i++) {
        TRY(read_seed(seeds->texts[i], &founders_out[i], diag));
        TRY(check_seed(settings, seeds->texts[i], founders_out, i, diag));
        bool is_myself = strcmp(founders_out[i].name, settings->instance_name) == 0;
        if (is_myself && !may_have_moved &&
            founders_out[i].peer_port != settings->clustering_listen_port) {
            return refuse(seeds->texts[i],
                          "is this instance, whose [clustering] listen_port differs", diag);
        }
        found_myself |= is_myself;
    }
    if (!found_myself) {
        return refuse(settings->instance_name, "(this instance) is not among them", diag);
    }
    *count_out = seeds->count;
    return STATUS_OK;
}

enum status
seeds_read(const struct settings *settings, struct member *founders_out, unsigned *count_out,
           struct diag *diag)
{
    return read_seeds(settings, false, founders_out, count_out, diag);
}

static bool
resolves_to_loopback(const char *host)
{
    struct address address;
    return address_resolve(host, &address) && address_is_loopback(address);
}

/* A machine's own name often stands for loopback there, and for its true address elsewhere. So
 * such a seed is in order only if all members are on this machine. */
enum status
seeds_check_listener(const struct settings *settings, const struct member *founders,
                     unsigned count, struct diag *diag)
{
    const struct member *self = NULL;
    for (unsigned i = 0; i < count; i++) {
        self = strcmp(founders[i].name, settings->instance_name) == 0 ? &founders[i] : self;
    }
    if (self == NULL || settings_is_loopback(self->host) ||
        !resolves_to_loopback(settings->server_listen_host)) {
        return STATUS_OK;
    }
    for (unsigned i = 0; i < count; i++) {
        if (!resolves_to_loopback(founders[i].host)) {
            diag_fail(diag, STATUS_INVALID, SQLSTATE_CONFIG_FILE_ERROR,
                      "[server] listen_host: \"%s\" is loopback, so other machines cannot "
                      "reach this node at \"%s\"",
                      settings->server_listen_host, self->host);
            diag_hint(diag, "Set listen_host = \"*\", or \"::\" for IPv6.");
            return STATUS_INVALID;
        }
    }
    return STATUS_OK;
}

/* ---- today's members ---- */

/* A member goes by the list in its data directory. It may have been moved while it was down. */
static bool
is_member(struct vfs *vfs, const struct settings *settings, struct arena *arena)
{
    struct membership membership;
    return membership_read(vfs, arena_printf(arena, "%s/raft", settings->paths_data_dir),
                           &membership, NULL) != STATUS_NOT_FOUND;
}

/* False: there is no such file, or it does not name this node. */
static bool
read_saved(struct vfs *vfs, const struct settings *settings, struct arena *arena,
           struct member *founders_out, unsigned *count_out)
{
    char text[SAVED_BYTES_MAX];
    struct vfs_file *file = NULL;
    struct toml_document document;
    size_t size = 0;
    bool names_myself = false;
    bool is_sound = vfs_open(vfs, arena_printf(arena, "%s/" SAVED_NAME, settings->home),
                             VFS_READ, &file, NULL) == STATUS_OK &&
                    vfs_read_some(file, 0, text, sizeof(text), &size, NULL) == STATUS_OK &&
                    toml_parse(slice_make(text, size), arena, &document, NULL) == STATUS_OK &&
                    document.count == 1;
    vfs_close(file);
    *count_out = is_sound ? MIN(document.values[0].string_count, CLUSTER_MEMBERS_MAX) : 0;
    for (unsigned i = 0; i < *count_out; i++) {
        is_sound &=
            read_seed(document.values[0].strings[i], &founders_out[i], NULL) == STATUS_OK;
        names_myself |= strcmp(founders_out[i].name, settings->instance_name) == 0;
    }
    return is_sound && names_myself;
}

enum status
seeds_load(struct vfs *vfs, const struct settings *settings, struct member *founders_out,
           unsigned *count_out, struct diag *diag)
{
    struct arena arena;
    arena_init(&arena);
    bool is_saved = read_saved(vfs, settings, &arena, founders_out, count_out);
    enum status status = is_saved ? STATUS_OK
                                  : read_seeds(settings, is_member(vfs, settings, &arena),
                                               founders_out, count_out, diag);
    arena_deinit(&arena);
    return status;
}

void
seeds_print(const struct cluster_state *state, const char *name, struct buf *out)
{
    const char *before = "";
    buf_append_text(out, "seeds = [");
    for (unsigned i = 0; i < state->member_count; i++) {
        const struct member *member = &state->members[i].member;
        if (!member_is_invited(member) || strcmp(member->name, name) == 0) {
            buf_printf(out, "%s\"%s=%s:%u\"", before, member->name, member->host,
                       member->peer_port);
            before = ", ";
        }
    }
    buf_append_text(out, "]\n");
}

enum status
seeds_save(struct vfs *vfs, const struct settings *settings, const struct cluster_state *state,
           struct diag *diag)
{
    struct member seeds[CLUSTER_MEMBERS_MAX];
    struct buf text = BUF_EMPTY;
    unsigned count = 0;
    bool is_same = seeds_load(vfs, settings, seeds, &count, NULL) == STATUS_OK &&
                   count == state->member_count;
    for (unsigned i = 0; is_same && i < count; i++) {
        const struct member_state *row = cluster_find(state, seeds[i].name);
        is_same = row != NULL && row->member.peer_port == seeds[i].peer_port &&
                  strcmp(row->member.host, seeds[i].host) == 0;
    }
    if (is_same) {
        return STATUS_OK;
    }
    buf_append_text(&text,
                    "# The server keeps this file. It counts instead of [clustering] seeds.\n");
    seeds_print(state, settings->instance_name, &text);
    enum status status =
        vfs_write_file(vfs, settings->home, SAVED_NAME, text.data, text.size, diag);
    buf_deinit(&text);
    return status;
}
