/* upgrade_calls.c: the steps of a rolling upgrade. SPDX-License-Identifier: Apache-2.0 */
#include "base/errors.h"
#include "base/release.h"
#include "node/operate/upgrade.h"
#include "node/rest/rest_internal.h"
#include "storage/page/pages_versions.h"

#define DRAIN_SECONDS 60
#define DRAIN_SECONDS_MAX 86400

static struct upgrade_request
request_of(struct rest_call *call, uint32_t version)
{
    return (struct upgrade_request){.version = version,
                                    .dry_run = rest_flag(call, "dry_run"),
                                    .accepts_downtime = rest_flag(call, "accept_downtime"),
                                    .user = call->user,
                                    .waiter = &call->waiter};
}

enum status
rest__upgrade_node(struct rest_call *call, struct diag *diag)
{
    const char *version = rest_text(call, "version", "");
    struct upgrade_request request = request_of(call, release_parse(version));
    const char *outcome = "runs";
    if (request.version == 0) {
        diag_fail(diag, STATUS_INVALID, SQLSTATE_INVALID_PARAMETER_VALUE,
                  "\"%s\" is not a version", version);
        diag_hint(diag, "Write three numbers, as in 0.6.1.");
        return STATUS_INVALID;
    }
    TRY(rest__check_range(call, "drain_seconds", 0, DRAIN_SECONDS_MAX, diag));
    request.drain_seconds = rest_number(call, "drain_seconds", DRAIN_SECONDS);
    if (request.version != release_running()->version) {
        TRY(upgrade_restart(call->rest->of.upgrade, &request, diag));
        outcome = request.dry_run ? "can restart as" : "restarts as";
    }
    call->answer =
        json_pack("{s:o}", "message",
                  json_sprintf("node \"%s\" %s RustyDB %s",
                               call->services->settings.instance_name, outcome, version));
    return STATUS_OK;
}

enum status
rest__finalize(struct rest_call *call, struct diag *diag)
{
    struct upgrade_request request = request_of(call, release_running()->version);
    struct release_text version = release_text(request.version);
    uint32_t before = pages_versions(store_pages(call->services->store)).cluster;
    TRY(upgrade_finalize(call->rest->of.upgrade, &request, diag));
    json_t *message = before == request.version
                          ? json_sprintf("the cluster version is %s already", version.text)
                          : json_sprintf("the cluster version %s %s, with no rollback to %s",
                                         request.dry_run ? "would be" : "is", version.text,
                                         release_text(before).text);
    call->answer = json_pack("{s:o, s:s, s:b}", "message", message, "cluster_version",
                             version.text, "dry_run", request.dry_run);
    return STATUS_OK;
}
