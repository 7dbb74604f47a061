/* cluster_calls.c: the calls that change the roles and the members of the cluster.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/errors.h"
#include "base/tls.h"
#include "node/config/seeds.h"
#include "node/operate/operate.h"
#include "node/operate/overrides.h"
#include "node/operate/switchover.h"
#include "node/rest/rest_internal.h"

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

/* "" if none is known. */
static void
name_primary(struct rest *rest, char name_out[NODE_NAME_MAX])
{
    struct cluster_state state;
    cluster_state(rest->services->cluster, &state);
    name_out[0] = '\0';
    for (unsigned i = 0; i < state.member_count; i++) {
        if (state.members[i].leader) {
            snprintf(name_out, NODE_NAME_MAX, "%s", state.members[i].member.name);
        }
    }
}

/* ---- roles ---- */

static enum status
switch_over(struct rest_call *call, struct switchover_request *request, struct diag *diag)
{
    char report[DIAG_TEXT_MAX];
    TRY(rest__check_range(call, "drain_seconds", 0, DRAIN_SECONDS_MAX, diag));
    request->drain_seconds = rest_number(call, "drain_seconds", DRAIN_SECONDS);
    request->dry_run = rest_flag(call, "dry_run");
    request->allows_older = rest_flag(call, "allow_older");
    request->user = call->user;
    enum status status =
        switchover_ask(call->rest->of.switchover, request, &call->waiter, report, diag);
    if (status == STATUS_NOT_FOUND) {
        call->code = MHD_HTTP_NOT_FOUND;
        call->error_code = "CLU_NODE_NOT_FOUND";
    } else if (status == STATUS_AGAIN) {
        call->code = MHD_HTTP_SERVICE_UNAVAILABLE;
        call->error_code = "CLU_STANDBY_NOT_READY";
    }
    TRY(status);
    call->answer = json_pack("{s:s}", "message", report);
    return STATUS_OK;
}

enum status
rest__switchover(struct rest_call *call, struct diag *diag)
{
    struct switchover_request request = {0};
    TRY(copy_field(call, "from", request.from, sizeof(request.from), diag));
    TRY(copy_field(call, "to", request.to, sizeof(request.to), diag));
    return switch_over(call, &request, diag);
}

enum status
rest__failover(struct rest_call *call, struct diag *diag)
{
    struct switchover_request request = {0};
    TRY(copy_field(call, "target_node", request.to, sizeof(request.to), diag));
    name_primary(call->rest, request.from);
    if (request.from[0] == '\0') {
        call->error_code = "CLU_LEADER_NOT_FOUND";
        diag_fail(diag, STATUS_NOT_LEADER, SQLSTATE_CANNOT_CONNECT_NOW, "there is no primary");
        diag_hint(diag, "A majority elects one by itself. See `rusty-db-cluster status`.");
        return STATUS_NOT_LEADER;
    }
    return switch_over(call, &request, diag);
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

/* NULL: there is nothing to warn of. */
static json_t *
archive_warning(struct rest *rest, const struct member_change *change)
{
    if (change->kind != CHANGE_REPLACE && change->kind != CHANGE_REMOVE) {
        return NULL;
    }
    struct arena arena;
    arena_init(&arena);
    const char *text =
        overrides_warn_of_leaving(rest->of.overrides, change->member.name, &arena);
    json_t *warning = text == NULL ? NULL : json_string(text);
    arena_deinit(&arena);
    return warning;
}

/* `outcome` goes on from "node n4 is". */
static enum status
answer_change(struct rest_call *call, struct member_change change, const char *outcome,
              struct diag *diag)
{
    struct change_outcome result;
    TRY(read_change(call, &change, diag));
    json_t *warning = archive_warning(call->rest, &change); /* while the member is known */
    enum status status =
        operate_change(call->rest->of.member_admin, change, call->user, &result, diag);
    call->error_code = status == STATUS_NOT_FOUND ? "CLU_NODE_NOT_FOUND" : NULL;
    if (status != STATUS_OK) {
        json_decref(warning);
        return status;
    }
    if (result.needs_hand_over && !change.dry_run) {
        json_decref(warning);
        char primary[NODE_NAME_MAX];
        name_primary(call->rest, primary);
        call->code = MHD_HTTP_ACCEPTED;
        call->answer = json_pack("{s:s, s:s}", "message", "the primary has handed over",
                                 "repeat_at", primary);
        return STATUS_OK;
    }
    const struct member *member = &result.member;
    call->answer = json_pack(
        "{s:o, s:s, s:s, s:i, s:s, s:b, s:i, s:b, s:o*}", "message",
        json_sprintf("node \"%s\" %s %s%s; voters in the end: %u", member->name,
                     change.dry_run ? "would be" : "is", outcome,
                     result.needs_hand_over ? " after a switchover" : "", result.voter_count),
        "name", member->name, "host", member->host, "peer_port", member->peer_port, "site",
        member_site(member), "votes", !member->stays_learner, "voters", (int)result.voter_count,
        "dry_run", change.dry_run, "details", warning);
    return STATUS_OK;
}

enum status
rest__remove_node(struct rest_call *call, struct diag *diag)
{
    return answer_change(call, (struct member_change){.kind = CHANGE_REMOVE}, "removed", diag);
}

enum status
rest__delete_node(struct rest_call *call, struct diag *diag)
{
    if (strcmp(rest_text(call, "name", ""), call->services->settings.instance_name) == 0) {
        diag_fail(diag, STATUS_INVALID, SQLSTATE_INSUFFICIENT_PRIVILEGE,
                  "a node cannot remove itself by this call");
        diag_hint(diag, "Use `rusty-db-cluster remove-node`.");
        return STATUS_INVALID;
    }
    return rest__remove_node(call, diag);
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
    struct rest *rest = call->rest;
    struct member_change change = {.kind = kind};
    struct invitation *invitation = &change.member.invitation;
    struct cluster_state state;
    char secret[INVITATION_TEXT_SIZE];
    TRY(rest__check_range(call, "token_seconds", 1, TOKEN_SECONDS_MAX, diag));
    TRY(tls_check_member_count(rest->services->env.tls, 2, diag)); /* with the invited one */
    invite_draw(secret);
    invite_draw(invitation->key);
    invite_digest(secret, invitation->digest);
    invitation->issued_s = clock_wall_us(rest->services->env.clock) / 1000000;
    invitation->expires_s =
        invitation->issued_s + (int64_t)rest_number(call, "token_seconds", TOKEN_SECONDS);
    TRY(answer_change(call, change, kind == CHANGE_ADD ? "invited" : "open for its replacement",
                      diag));
    cluster_state(rest->services->cluster, &state);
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
                                  "members", members, "tls",
                                  rest->services->settings.tls_enabled, "cluster_name",
                                  rest->services->settings.clustering_cluster_name,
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
    struct rest *rest = call->rest;
    struct member_change change = {.kind = CHANGE_REDEEM, .dry_run = true};
    struct change_outcome result;
    TRY(copy_field(call, "name", change.member.name, sizeof(change.member.name), diag));
    TRY(rest__check_range(call, "sql_port", 1, UINT16_MAX, diag));
    TRY(rest__check_range(call, "api_port", 1, UINT16_MAX, diag));
    invite_digest(rest_text(call, "secret", ""), change.member.invitation.digest);
    TRY(operate_change(rest->of.member_admin, change, NULL, &result, diag));
    result.member.sql_port = (uint16_t)rest_number(call, "sql_port", 0);
    result.member.api_port = (uint16_t)rest_number(call, "api_port", 0);
    struct settings own;
    const char *altered = overrides_for_new_member(rest->of.overrides, arena, &own);
    const char *configuration = invite_configuration(
        rest->services, &own, &result.member, rest_text(call, "listen_host", NULL), arena);
    if (rest_flag(call, "dry_run")) {
        call->answer = json_pack("{s:s}", "message", "the join token is valid");
        return STATUS_OK;
    }
    change.dry_run = false;
    TRY(operate_change(rest->of.member_admin, change, NULL, &result, diag));
    char *secret =
        arena_zalloc(arena, 2 * rest->services->secret.size + 1); /* it need not be text */
    for (size_t i = 0; i < rest->services->secret.size; i++) {
        snprintf(secret + 2 * i, 3, "%02x", rest->services->secret.data[i]);
    }
    struct buf lists = BUF_EMPTY;
    if (rest->services->env.tls != NULL) {
        tls_print_lists(rest->services->env.tls, &lists);
    }
    buf_u8(&lists, 0);
    call->answer =
        json_pack("{s:s, s:s, s:s, s:b, s:s, s:s*}", "configuration", configuration, "key",
                  result.member.invitation.key, "cluster_secret", secret, "encrypted",
                  rest->services->settings.storage_encryption_enabled, "revocation_lists",
                  (const char *)lists.data, "overrides", altered);
    buf_deinit(&lists);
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
