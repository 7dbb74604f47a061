/* cluster_calls.c: the calls that change the roles and the members of the cluster.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/errors.h"
#include "node/operate/operate.h"
#include "node/rest/rest_internal.h"
#include "node/seeds.h"

#include <stdio.h>

#define DRAIN_SECONDS 5
#define DRAIN_SECONDS_MAX 60
#define TOKEN_SECONDS 86400
#define TOKEN_SECONDS_MAX (30 * 86400)

/* Copies a field, "" if it is not given, into `size` bytes. */
static enum status
copy_field(const struct rest_call *call, const char *field, char *out, size_t size,
           struct diag *diag)
{
    if ((size_t)snprintf(out, size, "%s", rest_text(call, field, "")) >= size) {
        return diag_fail(diag, STATUS_INVALID, SQLSTATE_INVALID_PARAMETER_VALUE,
                         "\"%s\" may have %zu bytes at most", field, size - 1);
    }
    return STATUS_OK;
}

static enum status
check_range(const struct rest_call *call, const char *field, int min, int max,
            struct diag *diag)
{
    double value = rest_number(call, field, min);
    return value >= min && value <= max
               ? STATUS_OK
               : diag_fail(diag, STATUS_INVALID, SQLSTATE_INVALID_PARAMETER_VALUE,
                           "%s takes %d to %d", field, min, max);
}

enum status
rest__switchover(struct rest_call *call, struct diag *diag)
{
    struct switchover_request request = {.drain_seconds =
                                             rest_number(call, "drain_seconds", DRAIN_SECONDS),
                                         .dry_run = rest_flag(call, "dry_run"),
                                         .allows_older = rest_flag(call, "allow_older"),
                                         .user = call->user};
    char report[DIAG_TEXT_MAX];
    TRY(copy_field(call, "from", request.from, sizeof(request.from), diag));
    TRY(copy_field(call, "to", request.to, sizeof(request.to), diag));
    TRY(check_range(call, "drain_seconds", 0, DRAIN_SECONDS_MAX, diag));
    TRY(switchover_run(call->node, &request, report, sizeof(report), diag));
    call->answer = json_pack("{s:s}", "message", report);
    return STATUS_OK;
}

/* ---- members ---- */

static enum status
read_change(const struct rest_call *call, struct member_change *change, struct diag *diag)
{
    struct member *member = &change->member;
    const char *address = rest_text(call, "address", NULL);
    const char *why = address == NULL ? NULL : seeds_parse_address(address, member);
    if (why != NULL) {
        diag_fail(diag, STATUS_INVALID, SQLSTATE_INVALID_PARAMETER_VALUE, "address \"%s\" %s",
                  address, why);
        diag_hint(diag, "Write it with the peer port, as in db4.example.org:7432.");
        return STATUS_INVALID;
    }
    change->dry_run = rest_flag(call, "dry_run");
    member->stays_learner = rest_flag(call, "learner");
    TRY(copy_field(call, "name", member->name, sizeof(member->name), diag));
    return copy_field(call, "site", member->site, sizeof(member->site), diag);
}

/* "" if none is known. */
static json_t *
primary_name(struct node *node)
{
    struct cluster_state state;
    const char *name = "";
    cluster_state(node->cluster, &state);
    for (unsigned i = 0; i < state.member_count; i++) {
        name = state.members[i].leader ? state.members[i].member.name : name;
    }
    return json_string(name);
}

/* `outcome` goes on from "node n4 is". */
static enum status
answer_change(struct rest_call *call, struct member_change change, const char *outcome,
              struct diag *diag)
{
    struct change_outcome result;
    TRY(read_change(call, &change, diag));
    TRY(operate_change(call->node, change, call->user, &result, diag));
    if (result.needs_hand_over && !change.dry_run) {
        call->code = MHD_HTTP_ACCEPTED;
        call->answer = json_pack("{s:s, s:o}", "message", "the primary has handed over",
                                 "repeat_at", primary_name(call->node));
        return STATUS_OK;
    }
    const struct member *member = &result.member;
    call->answer = json_pack(
        "{s:o, s:s, s:s, s:i, s:s, s:b, s:i, s:b}", "message",
        json_sprintf("node \"%s\" %s %s%s; voters in the end: %u", member->name,
                     change.dry_run ? "would be" : "is", outcome,
                     result.needs_hand_over ? " after a switchover" : "", result.voter_count),
        "name", member->name, "host", member->host, "peer_port", member->peer_port, "site",
        member_site(member), "votes", !member->stays_learner, "voters", (int)result.voter_count,
        "dry_run", change.dry_run);
    return STATUS_OK;
}

enum status
rest__remove_node(struct rest_call *call, struct diag *diag)
{
    return answer_change(call, (struct member_change){.kind = CHANGE_REMOVE}, "removed", diag);
}

enum status
rest__promote(struct rest_call *call, struct diag *diag)
{
    return answer_change(call, (struct member_change){.kind = CHANGE_PROMOTE}, "a voter", diag);
}

enum status
rest__demote(struct rest_call *call, struct diag *diag)
{
    return answer_change(call, (struct member_change){.kind = CHANGE_DEMOTE}, "a learner",
                         diag);
}

enum status
rest__move_node(struct rest_call *call, struct diag *diag)
{
    return answer_change(call, (struct member_change){.kind = CHANGE_MOVE}, "moved", diag);
}

/* ---- join tokens ---- */

static enum status
invite(struct rest_call *call, enum change_kind kind, struct diag *diag)
{
    struct node *node = call->node;
    struct member_change change = {.kind = kind};
    struct invitation *invitation = &change.member.invitation;
    struct cluster_state state;
    char secret[INVITATION_TEXT_SIZE];
    TRY(check_range(call, "token_seconds", 1, TOKEN_SECONDS_MAX, diag));
    invite_draw(secret);
    invite_draw(invitation->key);
    invite_digest(secret, invitation->digest);
    invitation->expires_s = clock_wall_us(node->env.clock) / 1000000 +
                            (int64_t)rest_number(call, "token_seconds", TOKEN_SECONDS);
    TRY(answer_change(call, change, kind == CHANGE_ADD ? "invited" : "open for its replacement",
                      diag));
    cluster_state(node->cluster, &state);
    json_t *members = json_array();
    for (unsigned i = 0; i < state.member_count; i++) {
        const struct member *member = &state.members[i].member;
        if (member->api_port != 0) {
            json_array_insert_new(members, state.members[i].self ? 0 : json_array_size(members),
                                  json_pack("[s, i]", member->host, member->api_port));
        }
    }
    json_object_set_new(call->answer, "invitation",
                        json_pack("{s:s, s:s, s:s, s:o, s:b, s:s, s:I}", "secret", secret,
                                  "key", invitation->key, "expires",
                                  wall_time_text(invitation->expires_s * 1000000).text,
                                  "members", members, "tls", node->settings.tls_enabled,
                                  "cluster_name", node->settings.clustering_cluster_name,
                                  "cluster_id", (json_int_t)state.cluster_id));
    return STATUS_OK;
}

enum status
rest__add_node(struct rest_call *call, struct diag *diag)
{
    return invite(call, CHANGE_ADD, diag);
}

enum status
rest__replace(struct rest_call *call, struct diag *diag)
{
    return invite(call, CHANGE_REPLACE, diag);
}

/* The token is used up last, when nothing else can fail. */
static enum status
redeem(struct rest_call *call, struct arena *arena, struct diag *diag)
{
    struct node *node = call->node;
    struct member_change change = {.kind = CHANGE_REDEEM, .dry_run = true};
    struct change_outcome result;
    TRY(copy_field(call, "name", change.member.name, sizeof(change.member.name), diag));
    TRY(check_range(call, "sql_port", 1, UINT16_MAX, diag));
    TRY(check_range(call, "api_port", 1, UINT16_MAX, diag));
    invite_digest(rest_text(call, "secret", ""), change.member.invitation.digest);
    TRY(operate_change(node, change, NULL, &result, diag));
    result.member.sql_port = (uint16_t)rest_number(call, "sql_port", 0);
    result.member.api_port = (uint16_t)rest_number(call, "api_port", 0);
    const char *configuration = invite_configuration(
        node, &result.member, rest_text(call, "listen_host", result.member.host), arena);
    if (rest_flag(call, "dry_run")) {
        call->answer = json_pack("{s:s}", "message", "the join token is valid");
        return STATUS_OK;
    }
    change.dry_run = false;
    TRY(operate_change(node, change, NULL, &result, diag));
    char *secret = arena_zalloc(arena, 2 * node->secret.size + 1); /* it need not be text */
    for (size_t i = 0; i < node->secret.size; i++) {
        snprintf(secret + 2 * i, 3, "%02x", node->secret.data[i]);
    }
    call->answer = json_pack("{s:s, s:s, s:s, s:b}", "configuration", configuration, "key",
                             result.member.invitation.key, "cluster_secret", secret,
                             "encrypted", node->settings.storage_encryption_enabled);
    return STATUS_OK;
}

enum status
rest__join(struct rest_call *call, struct diag *diag)
{
    struct arena arena;
    arena_init(&arena);
    enum status status = redeem(call, &arena, diag);
    arena_deinit(&arena);
    return status;
}
