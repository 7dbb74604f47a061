/* tablespace_calls.c: what a session asks all nodes about tablespaces. See tablespaces.h.
 *
 * LOCATION:  a path with a zero byte -> SQLSTATE, message and hint, each with a zero byte; an
 *            empty SQLSTATE: the location is good.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/codec.h"
#include "base/data_dir.h"
#include "base/errors.h"
#include "node/background/tablespaces.h"
#include "node/rpc/peer_calls.h"
#include "node/services/services.h"

#include <stdio.h>
#include <stdlib.h>

static void
put_text(struct buf *out, const char *text)
{
    buf_append(out, text, strlen(text) + 1);
}

/* ---- checking a location: each node ---- */

static void
check_here(struct services *services, const char *location, struct diag *diag)
{
    struct diag cause = {0};
    if (data_dir_has(services->settings.paths_data_dir, location)) {
        diag_fail(diag, STATUS_INVALID, SQLSTATE_INVALID_OBJECT_DEFINITION,
                  "tablespace location \"%s\" is inside the data directory", location);
        diag_hint(diag, "Mount the volume beside the data directory.");
    } else if (folder_try_location(&services->env, location, &cause) == STATUS_NOT_FOUND) {
        diag_fail(diag, STATUS_NOT_FOUND, SQLSTATE_UNDEFINED_FILE,
                  "directory \"%s\" does not exist", location);
        diag_hint(diag, "Create it on every node, mount the volume there, and give it to the "
                        "server's user.");
    } else if (cause.status != STATUS_OK) {
        bool is_full = strcmp(cause.sqlstate, SQLSTATE_DISK_FULL) == 0;
        diag_fail(diag, STATUS_INVALID,
                  is_full ? SQLSTATE_DISK_FULL : SQLSTATE_INSUFFICIENT_PRIVILEGE,
                  "could not write to directory \"%s\": %s", location, diag_reason(&cause));
        diag_hint(diag, is_full ? "Free space on that volume."
                                : "It must be a directory of the server's user. Under systemd, "
                                  "ReadWritePaths of the unit must include it.");
    }
}

static void
write_reply(const struct diag *diag, struct buf *out)
{
    put_text(out, diag->sqlstate);
    put_text(out, diag->message);
    put_text(out, diag->hint);
}

void
tablespaces_refuse_location(struct buf *reply_out)
{
    struct diag diag = {0};
    diag_fail(&diag, STATUS_CONFLICT, SQLSTATE_OBJECT_IN_USE,
              "another location is being checked");
    diag_hint(&diag, "Repeat the statement. If this lasts, the volume of that location hangs.");
    write_reply(&diag, reply_out);
}

void
tablespaces_answer_location(struct services *services, const struct peer_request *request,
                            struct buf *reply_out)
{
    struct reader in = reader_make(request->body);
    const char *text = read_cstring(&in);
    struct folder_path location;
    struct diag diag = {0};
    if (text == NULL) {
        return;
    }
    snprintf(location.text, sizeof(location.text), "%s", text);
    if (services->settings.storage_tablespaces_enabled) {
        check_here(services, location.text, &diag);
    }
    write_reply(&diag, reply_out);
}

/* ---- checking a location: the session ---- */

/* The first refusal becomes the error. A node that is down cannot refuse. */
static void
note_check(const struct member_state *member, const struct peer_answer *answer,
           struct buf *outcomes, struct diag *diag)
{
    struct reader in = reader_make(buf_slice(&answer->bytes));
    const char *sqlstate = answer->came ? read_cstring(&in) : NULL;
    const char *message = answer->came ? read_cstring(&in) : NULL;
    const char *hint = answer->came ? read_cstring(&in) : NULL;
    bool refuses = hint != NULL && sqlstate[0] != '\0';
    buf_printf(outcomes, "%s%s: %s.", outcomes->size > 0 ? " " : "", member->member.name,
               hint == NULL ? "did not answer"
               : refuses    ? message
                            : "the location is good");
    if (refuses) {
        diag_fail(diag, STATUS_INVALID, strlen(sqlstate) == 5 ? sqlstate : SQLSTATE_IO_ERROR,
                  "%s", message);
        diag_hint(diag, "%s", hint);
    }
}

/* For a member that was asked and has not answered. It is stuck if it has been up all along. */
static void
refuse_if_stuck(struct services *services, const struct member_state *asked, struct diag *diag)
{
    struct cluster_state state;
    cluster_state(services->cluster, &state);
    const struct member_state *now = cluster_find(&state, asked->member.name);
    if (asked->connected && now != NULL && now->connected_ns == asked->connected_ns &&
        (now->trouble & TROUBLE_REPAIR) == 0 &&
        member_is_reached(now, clock_monotonic_ns(services->env.clock))) {
        diag_fail(diag, STATUS_INVALID, SQLSTATE_IO_ERROR,
                  "node \"%s\" has not finished the check of the location", now->member.name);
        diag_hint(diag, "Its volume may hang. Repair the mount, and repeat the statement.");
    }
}

enum status
tablespaces_check_location(struct services *services, struct waiter *waiter,
                           const char *location, struct diag *diag)
{
    struct cluster_state state;
    struct peer_replies replies;
    struct peer_call call = {.kind = PEER_CALL_TABLESPACE_LOCATION,
                             .body = slice_make(location, strlen(location) + 1),
                             .waiter = waiter};
    cluster_state(services->cluster, &state);
    TRY(peer_call_all(services, &state, &call, &replies, diag));
    struct buf outcomes = BUF_EMPTY;
    for (unsigned i = 0; i < state.member_count; i++) {
        note_check(&state.members[i], &replies.of[i], &outcomes, diag);
        if (!replies.of[i].came) {
            refuse_if_stuck(services, &state.members[i], diag);
        }
    }
    if (diag->status != STATUS_OK && state.member_count > 1) {
        diag_detail(diag, "%.*s", (int)outcomes.size, (const char *)outcomes.data);
    }
    buf_deinit(&outcomes);
    peer_replies_deinit(&replies);
    return diag->status;
}
