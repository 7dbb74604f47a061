/* tablespaces.c: the duty that makes folders and moves pages. See tablespaces.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "node/tablespaces.h"
#include "base/errors.h"
#include "base/progress.h"
#include "node/maintenance/turns.h"
#include "node/node_internal.h"
#include "sql/catalog/tablespaces.h"

#include <inttypes.h>
#include <stdio.h>

#define TURN_NS ((int64_t)1000 * 1000 * 1000)
#define AWAIT_POLL_NS (TURN_NS / 200)
#define STEP_PAGES 4096u /* between two looks at the catalog, and at whether the node stops */

struct duty {
    struct node *node;
    uint64_t catalog_csn;  /* that the folders follow; 0: read the catalog again */
    struct page_move move; /* its counts are since the last checkpoint of this duty */
    struct turn turn;
};

void
tablespaces_init(struct tablespaces *tablespaces)
{
    mutex_init(&tablespaces->mu, LOCK_RANK_LEAF);
}

void
tablespaces_deinit(struct tablespaces *tablespaces)
{
    buf_deinit(&tablespaces->problems);
    mutex_deinit(&tablespaces->mu);
}

bool
tablespaces_problem(struct node *node, uint32_t tablespace, char text_out[DIAG_TEXT_MAX])
{
    struct tablespaces *state = &node->tablespaces;
    struct tablespace_problem problem;
    text_out[0] = '\0';
    mutex_lock(&state->mu);
    for (size_t at = 0; at < state->problems.size; at += sizeof(problem)) {
        memcpy(&problem, state->problems.data + at, sizeof(problem));
        if (problem.tablespace == tablespace) {
            memcpy(text_out, problem.text, DIAG_TEXT_MAX);
        }
    }
    mutex_unlock(&state->mu);
    return text_out[0] != '\0';
}

/* ---- folders ---- */

static void
add_problem(struct node *node, const struct tablespace_def *tablespace,
            const struct diag *failure, struct buf *problems)
{
    char before[DIAG_TEXT_MAX];
    struct tablespace_problem problem = {.tablespace = tablespace->id};
    snprintf(
        problem.text, sizeof(problem.text),
        "keeps the pages of tablespace \"%.63s\" in its data directory until it can write to "
        "\"%.255s\" (%.100s)",
        tablespace->name, tablespace->location,
        strrchr(failure->message, ':') == NULL ? failure->message
                                               : strrchr(failure->message, ':') + 2);
    if (!tablespaces_problem(node, tablespace->id, before) ||
        strcmp(before, problem.text) != 0) {
        log_warning(&node->log, "storage", "this node %s", problem.text);
    }
    buf_append(problems, &problem, sizeof(problem));
}

/* False: a tablespace has no folder. */
static bool
make_folders(struct node *node, const struct tablespace_def *list, unsigned count,
             struct arena *arena)
{
    struct tablespace_wish *wishes = arena_array(arena, struct tablespace_wish, count + 1);
    struct buf problems = BUF_EMPTY;
    for (unsigned i = 0; i < count; i++) {
        wishes[i].id = list[i].id;
        snprintf(wishes[i].location.text, FOLDER_PATH_BYTES, "%s", list[i].location);
    }
    pages_set_tablespaces(store_pages(node->store), wishes, count);
    for (unsigned i = 0; i < count; i++) {
        if (wishes[i].failure.status != STATUS_OK) {
            add_problem(node, &list[i], &wishes[i].failure, &problems);
        }
    }
    bool is_complete = problems.size == 0;
    mutex_lock(&node->tablespaces.mu);
    buf_deinit(&node->tablespaces.problems);
    node->tablespaces.problems = problems;
    mutex_unlock(&node->tablespaces.mu);
    return is_complete;
}

static enum status
follow_catalog(struct duty *duty, struct diag *diag)
{
    struct node *node = duty->node;
    uint64_t csn = store_catalog_csn(node->store);
    if (csn == duty->catalog_csn) {
        return STATUS_OK;
    }
    bool is_visible = csn <= store_applied_index(node->store); /* it is published earlier */
    struct arena arena;
    struct tablespace_list list;
    arena_init(&arena);
    enum status status = sql_engine_tablespaces(
        node->engine, &node->upkeep.workers[UPKEEP_TABLESPACES].waiter, &arena, &list, diag);
    if (status == STATUS_OK) {
        unsigned count =
            node->settings.storage_tablespaces_enabled ? list.count - TABLESPACES_BUILTIN : 0;
        bool is_complete = make_folders(node, list.items + TABLESPACES_BUILTIN, count, &arena);
        duty->catalog_csn = is_complete && is_visible ? csn : 0;
    }
    arena_deinit(&arena);
    return status;
}

/* ---- a round ---- */

/* A checkpoint frees the old slots of moved pages and of dropped tables. It also writes the
 * pages of a moved table that were only in memory. */
static enum status
give_space_back(struct duty *duty, bool is_awaited, struct diag *diag)
{
    struct node *node = duty->node;
    struct pages *pages = store_pages(node->store);
    if (duty->move.moved_count > 0) {
        log_info(&node->log, "storage", "%" PRIu64 " pages were moved to their tablespaces",
                 duty->move.moved_count);
    }
    if (duty->move.moved_count > 0 || is_awaited) {
        duty->move.moved_count = 0;
        TRY(duty->turn.is_held ? turn_checkpoint(&duty->turn, diag)
                               : upkeep_checkpoint(node, diag));
    }
    return pages_remove_retired(pages, diag);
}

static void
publish(struct node *node, uint64_t position, const struct diag *failure)
{
    struct tablespaces *state = &node->tablespaces;
    char text[DIAG_TEXT_MAX] = "";
    if (failure->status != STATUS_OK) {
        snprintf(text, sizeof(text), "moves the remaining pages as soon as it can: %.400s",
                 failure->message);
    }
    mutex_lock(&state->mu);
    bool is_new = strcmp(text, state->move_problem) != 0;
    memcpy(state->move_problem, text, sizeof(text));
    state->settled_position = MAX(state->settled_position, position);
    mutex_unlock(&state->mu);
    if (is_new && text[0] != '\0' && failure->status != STATUS_CANCELLED) {
        log_warning(&node->log, "storage", "this node %s", text);
    }
}

/* As pages_move_strays(), but STATUS_CONFLICT means that another node has the turn. */
static enum status
move_in_turn(struct duty *duty, struct diag *diag)
{
    struct pages *pages = store_pages(duty->node->store);
    struct page_move *move = &duty->move;
    move->reserve_bytes = disk_reserve_for_move(duty->node);
    enum status status = pages_move_strays(pages, move, diag);
    if (status != STATUS_CONFLICT || !turn_try(&duty->turn)) {
        return status;
    }
    move->may_write = true;
    move->looked_count = 0;
    progress_begin(move->waiter, PHASE_MOVING, pages_count_suspects(pages));
    return STATUS_AGAIN;
}

/* Returns how long the duty may sleep. Only a round that a session waits for settles a
 * position, because only that round is sure to take a checkpoint. */
static int64_t
run_round(struct duty *duty)
{
    struct node *node = duty->node;
    struct diag failure = {0};
    uint64_t position = store_applied_index(node->store); /* before all that it stands for */
    mutex_lock(&node->tablespaces.mu);
    bool is_awaited = node->tablespaces.asked_position > node->tablespaces.settled_position &&
                      node->tablespaces.asked_position <= position;
    uint64_t asked = node->tablespaces.asked_position;
    mutex_unlock(&node->tablespaces.mu);
    if (is_awaited) {
        store_free_dropped(node->store); /* so that they are not moved first */
    }
    store_place_objects(node->store);
    if (follow_catalog(duty, &failure) == STATUS_OK) {
        enum status status = move_in_turn(duty, &failure);
        if (status == STATUS_AGAIN || status == STATUS_CONFLICT) {
            return status == STATUS_AGAIN ? 0 : TURN_POLL_NS;
        }
    }
    STATUS_IGNORED(give_space_back(duty, is_awaited, &failure)); /* `failure` tells */
    duty->move.may_write = false;
    turn_end(&duty->turn, position, failure.status == STATUS_OK ? NULL : &failure);
    publish(node, is_awaited ? asked : 0, &failure);
    return TURN_NS;
}

void
tablespaces_run(void *arg)
{
    struct node *node = arg;
    struct duty duty = {.node = node,
                        .move = {.look_count = STEP_PAGES,
                                 .waiter = &node->upkeep.workers[UPKEEP_TABLESPACES].waiter},
                        .turn = {.node = node, .kind = TURN_MOVE}};
    for (int64_t sleep_ns = 0; upkeep_next_turn(node, UPKEEP_TABLESPACES, sleep_ns);) {
        sleep_ns = sql_engine_ready(node->engine) ? run_round(&duty) : TURN_NS;
    }
    turn_end(&duty.turn, 0, &(struct diag){.status = STATUS_CANCELLED});
}

/* ---- waiting for the duty ---- */

static enum status
check_outcome(struct node *node, uint32_t tablespace, struct diag *diag)
{
    char text[DIAG_TEXT_MAX];
    if (!tablespaces_problem(node, tablespace, text)) {
        mutex_lock(&node->tablespaces.mu);
        memcpy(text, node->tablespaces.move_problem, sizeof(text));
        mutex_unlock(&node->tablespaces.mu);
    }
    const char *problem =
        text[0] != '\0' ? text
        : !node->settings.storage_tablespaces_enabled
            ? "keeps all pages in its data directory ([storage] tablespaces_enabled)"
        : pages_tablespace_is_retired(store_pages(node->store), tablespace)
            ? "keeps the folder while a snapshot, a backup or a recovery point needs its "
              "pages; leave the volume mounted until v$tablespace_usage no longer lists it"
            : NULL;
    return problem == NULL
               ? STATUS_OK
               : diag_fail(diag, STATUS_CONFLICT, SQLSTATE_OBJECT_NOT_IN_PREREQUISITE_STATE,
                           "%s", problem);
}

static bool
is_settled(struct tablespaces *state, uint64_t position)
{
    mutex_lock(&state->mu);
    state->asked_position = MAX(state->asked_position, position);
    bool settled = state->settled_position >= position;
    mutex_unlock(&state->mu);
    return settled;
}

enum status
tablespaces_await(struct node *node, uint32_t tablespace, struct waiter *waiter,
                  struct diag *diag)
{
    uint64_t position = store_applied_index(node->store);
    for (bool is_first = true; !is_settled(&node->tablespaces, position); is_first = false) {
        if (is_first) {
            upkeep_call(node, UPKEEP_TABLESPACES);
        }
        waiter_arm(waiter);
        if (waiter_wait(waiter, clock_monotonic_ns(node->env.clock) + AWAIT_POLL_NS) ==
            STATUS_CANCELLED) {
            return waiter_report_cancel(waiter, diag);
        }
    }
    return check_outcome(node, tablespace, diag);
}
