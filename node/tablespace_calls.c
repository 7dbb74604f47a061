/* tablespace_calls.c: what a session asks all nodes about tablespaces. See tablespaces.h.
 *
 * LOCATION:  a path with a zero byte -> SQLSTATE, message and hint, each with a zero byte; an
 *            empty SQLSTATE: the location is good.
 * SETTLED:   u64 log position, u32 tablespace -> u8 enum settling, then a sentence with a zero
 *            byte; an empty one: no problem.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/codec.h"
#include "base/errors.h"
#include "node/node_internal.h"

#include <limits.h>
#include <stdio.h>
#include <stdlib.h>

#define ANSWER_MS 10000
#define MS_NS ((int64_t)1000 * 1000)
#define POLL_NS_MIN (2 * MS_NS)
#define POLL_NS_MAX (200 * MS_NS)
#define BEHIND_NS_MAX (30000 * MS_NS) /* a node that has not applied the commit is waited for */

enum settling { SETTLING_BEHIND, SETTLING_WORKING, SETTLING_DONE };

static void
put_text(struct buf *out, const char *text)
{
    buf_append(out, text, strlen(text) + 1);
}

/* ---- checking a location: each node ---- */

static bool
lies_in(const char *path, const char *dir)
{
    char real_path[PATH_MAX], real_dir[PATH_MAX];
    if (realpath(path, real_path) == NULL || realpath(dir, real_dir) == NULL) {
        return false;
    }
    size_t length = strlen(real_dir);
    return strncmp(real_path, real_dir, length) == 0 &&
           (real_path[length] == '/' || real_path[length] == '\0');
}

static void
check_here(struct node *node, const char *location, struct diag *diag)
{
    struct diag cause = {0};
    if (lies_in(location, node->settings.paths_data_dir)) { /* a resync would take it along */
        diag_fail(diag, STATUS_INVALID, SQLSTATE_INVALID_OBJECT_DEFINITION,
                  "tablespace location \"%s\" is inside the data directory", location);
        diag_hint(diag, "Mount the volume beside the data directory.");
    } else if (folder_try_location(&node->env, location, &cause) == STATUS_NOT_FOUND) {
        diag_fail(diag, STATUS_NOT_FOUND, SQLSTATE_UNDEFINED_FILE,
                  "directory \"%s\" does not exist", location);
        diag_hint(diag, "Create it on every node, mount the volume there, and give it to the "
                        "server's user.");
    } else if (cause.status != STATUS_OK) {
        const char *reason = strrchr(cause.message, ':');
        bool is_full = strcmp(cause.sqlstate, SQLSTATE_DISK_FULL) == 0;
        diag_fail(diag, STATUS_INVALID,
                  is_full ? SQLSTATE_DISK_FULL : SQLSTATE_INSUFFICIENT_PRIVILEGE,
                  "could not write to directory \"%s\"%s", location,
                  reason != NULL ? reason : "");
        diag_hint(diag, is_full ? "Free space on that volume."
                                : "It must be a directory of the server's user. Under systemd, "
                                  "ReadWritePaths of the unit must include it.");
    }
}

static void
reply_check(struct node *node, struct peer_caller caller, const struct diag *diag)
{
    struct buf bytes = BUF_EMPTY;
    put_text(&bytes, diag->sqlstate);
    put_text(&bytes, diag->message);
    put_text(&bytes, diag->hint);
    peer_reply(node, caller, buf_slice(&bytes));
    buf_deinit(&bytes);
}

void
tablespaces_serve_check(struct node *node)
{
    struct tablespaces *state = &node->tablespaces;
    if (!atomic_load(&state->has_check)) {
        return;
    }
    struct peer_caller caller = state->checker;
    struct folder_path location = state->location;
    struct diag diag = {0};
    atomic_store(&state->has_check, false);
    if (node->settings.storage_tablespaces_enabled) {
        check_here(node, location.text, &diag);
    }
    reply_check(node, caller, &diag);
}

/* The cluster loop must not touch files: upkeep answers. */
void
tablespaces_receive_location(struct node *node, struct peer_caller caller, struct slice body)
{
    struct tablespaces *state = &node->tablespaces;
    struct reader in = reader_make(body);
    const char *location = read_cstring(&in);
    if (location == NULL || atomic_load(&state->has_check)) {
        struct diag diag = {0};
        diag_fail(&diag, STATUS_CONFLICT, SQLSTATE_OBJECT_IN_USE,
                  "another location is being checked");
        diag_hint(&diag, "Repeat the statement.");
        reply_check(node, caller, &diag);
        return;
    }
    state->checker = caller;
    snprintf(state->location.text, sizeof(state->location.text), "%s", location);
    atomic_store(&state->has_check, true);
    upkeep_want_watch(node);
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

enum status
tablespaces_check_location(void *host_arg, struct waiter *waiter, const char *location,
                           struct diag *diag)
{
    struct node *node = host_arg;
    struct cluster_state state;
    struct peer_replies replies;
    struct peer_call call = {.kind = PEER_CALL_TABLESPACE_LOCATION,
                             .body = slice_make(location, strlen(location) + 1),
                             .timeout_ms = ANSWER_MS,
                             .waiter = waiter};
    cluster_state(node->cluster, &state);
    TRY(peer_call_all(node, &state, &call, &replies, diag));
    struct buf outcomes = BUF_EMPTY;
    for (unsigned i = 0; i < state.member_count; i++) {
        note_check(&state.members[i], &replies.of[i], &outcomes, diag);
    }
    if (diag->status != STATUS_OK && state.member_count > 1) {
        diag_detail(diag, "%.*s", (int)outcomes.size, (const char *)outcomes.data);
    }
    buf_deinit(&outcomes);
    peer_replies_deinit(&replies);
    return diag->status;
}

/* ---- waiting for a commit to be carried out: each node ---- */

static void
describe_outcome(struct node *node, uint32_t tablespace, char text_out[DIAG_TEXT_MAX])
{
    struct pages *pages = store_pages(node->store);
    if (tablespaces_problem(node, tablespace, text_out)) {
        return;
    }
    mutex_lock(&node->tablespaces.mu);
    memcpy(text_out, node->tablespaces.move_problem, DIAG_TEXT_MAX);
    mutex_unlock(&node->tablespaces.mu);
    if (text_out[0] == '\0' && !node->settings.storage_tablespaces_enabled) {
        snprintf(text_out, DIAG_TEXT_MAX,
                 "keeps all pages in its data directory ([storage] tablespaces_enabled)");
    } else if (text_out[0] == '\0' && pages_tablespace_is_retired(pages, tablespace)) {
        snprintf(
            text_out, DIAG_TEXT_MAX,
            "keeps the folder while a snapshot, a backup or a recovery point needs its pages; "
            "leave the volume mounted until v$tablespace_usage no longer lists it");
    }
}

void
tablespaces_receive_settled(struct node *node, struct peer_caller caller, struct slice body)
{
    struct tablespaces *state = &node->tablespaces;
    struct reader in = reader_make(body);
    uint64_t position = read_u64(&in);
    uint32_t tablespace = read_u32(&in);
    char text[DIAG_TEXT_MAX] = "";
    enum settling progress = SETTLING_BEHIND;
    if (store_is_under_repair(node->store)) {
        progress = SETTLING_DONE;
        snprintf(text, sizeof(text), "is repairing its pages, and follows afterwards");
    } else if (store_applied_index(node->store) >= position) {
        mutex_lock(&state->mu);
        state->asked_position = MAX(state->asked_position, position);
        progress = state->settled_position >= position ? SETTLING_DONE : SETTLING_WORKING;
        mutex_unlock(&state->mu);
        if (progress == SETTLING_DONE) {
            describe_outcome(node, tablespace, text);
        } else {
            upkeep_call(node, UPKEEP_TABLESPACES);
        }
    }
    struct buf bytes = BUF_EMPTY;
    buf_u8(&bytes, (uint8_t)progress);
    put_text(&bytes, text);
    peer_reply(node, caller, buf_slice(&bytes));
    buf_deinit(&bytes);
}

/* ---- waiting for a commit to be carried out: the session ---- */

struct awaiting {
    struct node *node;
    struct peer_call call;
    int64_t patient_until_ns;
    node_outcome_fn tell;
    void *arg;
};

/* STATUS_AGAIN: the member is not through yet. */
static enum status
ask_member(const struct awaiting *awaiting, const struct cluster_state *state, unsigned no)
{
    const struct member_state *member = &state->members[no];
    struct buf reply = BUF_EMPTY;
    enum status status =
        !member->self && !member->connected
            ? STATUS_TIMEOUT
            : peer_call(awaiting->node, member->self ? state->id : member->member.id,
                        &awaiting->call, &reply, &(struct diag){0});
    struct reader in = reader_make(buf_slice(&reply));
    enum settling progress = (enum settling)read_u8(&in);
    const char *text = read_cstring(&in);
    if (status == STATUS_TIMEOUT || (status == STATUS_OK && text == NULL)) {
        awaiting->tell(awaiting->arg, member->member.name,
                       "did not answer, and follows when it is back");
        status = STATUS_OK;
    } else if (status == STATUS_OK && progress == SETTLING_DONE) {
        awaiting->tell(awaiting->arg, member->member.name, text[0] == '\0' ? NULL : text);
    } else if (status == STATUS_OK && progress == SETTLING_BEHIND &&
               clock_monotonic_ns(awaiting->node->env.clock) > awaiting->patient_until_ns) {
        awaiting->tell(awaiting->arg, member->member.name,
                       "is behind, and follows when it has caught up");
    } else if (status == STATUS_OK) {
        status = STATUS_AGAIN;
    }
    buf_deinit(&reply);
    return status;
}

/* False: the wait was cancelled. */
static bool
await_member(const struct awaiting *awaiting, const struct cluster_state *state, unsigned no)
{
    struct waiter *waiter = awaiting->call.waiter;
    for (int64_t pause_ns = POLL_NS_MIN;; pause_ns = MIN(pause_ns * 2, POLL_NS_MAX)) {
        enum status status = ask_member(awaiting, state, no);
        if (status != STATUS_AGAIN) {
            return status == STATUS_OK;
        }
        waiter_arm(waiter);
        status = waiter_wait(waiter, clock_monotonic_ns(awaiting->node->env.clock) + pause_ns);
        if (status != STATUS_OK && status != STATUS_TIMEOUT) {
            return false;
        }
    }
}

/* The nodes work at the same time, and are heard one after the other. */
void
tablespaces_await(void *host_arg, struct waiter *waiter, uint32_t tablespace,
                  node_outcome_fn tell, void *arg)
{
    struct node *node = host_arg;
    struct cluster_state state;
    uint8_t body[12];
    put_u64(body, store_applied_index(node->store));
    put_u32(body + 8, tablespace);
    const struct awaiting awaiting = {.node = node,
                                      .call = {.kind = PEER_CALL_TABLESPACE_SETTLED,
                                               .body = slice_make(body, sizeof(body)),
                                               .timeout_ms = ANSWER_MS,
                                               .waiter = waiter},
                                      .patient_until_ns =
                                          clock_monotonic_ns(node->env.clock) + BEHIND_NS_MAX,
                                      .tell = tell,
                                      .arg = arg};
    cluster_state(node->cluster, &state);
    bool waits = true;
    for (unsigned i = 0; i < state.member_count; i++) {
        waits = waits && await_member(&awaiting, &state, i);
        if (!waits) {
            tell(arg, state.members[i].member.name,
                 "was not waited for; the change has committed, and the node goes on with it");
        }
    }
}
