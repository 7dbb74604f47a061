/* recovery_calls.c: the forced recovery, and the key that it takes.
 *
 * A node that has started without a primary admits no role, because its passwords may be out of
 * date. So this call asks for a key that only who can read the node's files has.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/errors.h"
#include "node/operate/operate.h"
#include "node/rest/rest_internal.h"

void
rest__write_operator_key(struct rest *rest)
{
    const struct settings *settings = &rest->services->settings;
    struct diag diag = {0};
    char key[INVITATION_TEXT_SIZE];
    invite_draw(key);
    invite_digest(key, rest->operator_digest);
    json_t *content =
        json_pack("{s:s, s:s, s:I, s:s*}", "key", key, "host", settings->server_listen_host,
                  "port", (json_int_t)settings->server_api_port, "ca_path",
                  settings->tls_enabled ? settings->tls_ca_path : NULL);
    char *text = json_dumps(content, 0);
    if (text == NULL ||
        vfs_write_file(rest->services->env.vfs, settings->paths_run_dir, "operator.json", text,
                       strlen(text), &diag) != STATUS_OK) {
        log_warning(&rest->services->log, "node", "operator.json was not written: %s",
                    diag.message);
    }
    free(text);
    json_decref(content);
}

static json_t *
describe_plan(struct rest *rest, const struct recovery_plan *plan)
{
    struct arena arena;
    arena_init(&arena);
    const struct log_survey *log = &plan->log;
    json_t *answer =
        json_pack("{s:s, s:s, s:s, s:I, s:I, s:I, s:I, s:s, s:s, s:s}", "summary",
                  outlook_summary(rest->services, &arena), "survivor", plan->survivor.name,
                  "survivor_site", member_site(&plan->survivor), "position",
                  (json_int_t)log->last_index, "known_position", (json_int_t)log->agreed_index,
                  "uncertain_commits", (json_int_t)log->uncertain_count, "lost_positions",
                  (json_int_t)(MAX(log->told_index, log->last_index) - log->last_index),
                  "known", plan->known, "uncertain", plan->uncertain, "lost", plan->lost);
    arena_deinit(&arena);
    return answer;
}

enum status
rest__recover(struct rest_call *call, struct diag *diag)
{
    struct recovery_plan plan;
    char digest[INVITATION_TEXT_SIZE];
    invite_digest(rest_text(call, "key", ""), digest);
    if (strcmp(digest, call->rest->operator_digest) != 0) {
        diag_fail(diag, STATUS_INVALID, SQLSTATE_INSUFFICIENT_PRIVILEGE,
                  "the key is not this node's");
        diag_hint(
            diag,
            "Run `rusty-db-cluster recover --home DIR` on its machine, as the server's user.");
        return STATUS_INVALID;
    }
    TRY(recovery_plan(call->rest->of.recovery, rest_text(call, "site", ""), &call->waiter,
                      &plan, diag));
    call->answer = describe_plan(call->rest, &plan);
    json_t *position = json_object_get(call->fields, "position");
    if (position == NULL) {
        return STATUS_OK;
    }
    if ((uint64_t)json_integer_value(position) != plan.log.last_index) {
        diag_fail(diag, STATUS_CONFLICT, SQLSTATE_OBJECT_NOT_IN_PREREQUISITE_STATE,
                  "the best log within reach is not the one of the plan any more");
        diag_hint(diag, "Run the command again.");
        return STATUS_CONFLICT;
    }
    return recovery_force(call->rest->of.recovery, &plan, &call->waiter, diag);
}
