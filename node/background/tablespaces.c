/* tablespaces.c: the task that makes folders and moves pages. See tablespaces.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "node/background/tablespaces.h"
#include "base/errors.h"
#include "base/progress.h"
#include "node/background/checkpointer.h"
#include "node/background/turns.h"
#include "node/services/services.h"
#include "sql/catalog/objects/tablespaces.h"

#include <inttypes.h>
#include <stdio.h>

#define TURN_NS ((int64_t)1000 * 1000 * 1000)
#define AWAIT_POLL_NS (TURN_NS / 200)
#define STEP_PAGES 4096u /* between two looks at the catalog, and at whether the node stops */

/* Why a tablespace is not as the catalog says on this node. */
struct tablespace_problem {
    uint32_t tablespace;
    char text[DIAG_TEXT_MAX];
};

struct tablespaces {
    struct services *services;
    struct jobs *jobs;
    struct checkpointer *checkpointer;
    struct mutex mu;           /* LEAF; guards all below */
    uint64_t asked_position;   /* a session waits for the log up to here to be carried out */
    uint64_t settled_position; /* it is, but for the problems */
    struct buf problems;       /* struct tablespace_problem each */
    char move_problem[DIAG_TEXT_MAX]; /* "": no move is stuck */
};

struct mover {
    struct tablespaces *tablespaces;
    uint64_t catalog_csn;  /* that the folders follow; 0: read the catalog again */
    struct page_move move; /* its counts are since the last checkpoint of this task */
    struct turn turn;
};

struct tablespaces *
tablespaces_new(struct services *services, struct jobs *jobs, struct checkpointer *checkpointer)
{
    struct tablespaces *tablespaces = arena_new(&services->arena, struct tablespaces);
    tablespaces->services = services;
    tablespaces->jobs = jobs;
    tablespaces->checkpointer = checkpointer;
    mutex_init(&tablespaces->mu, LOCK_RANK_LEAF);
    return tablespaces;
}

void
tablespaces_delete(struct tablespaces *tablespaces)
{
    buf_deinit(&tablespaces->problems);
    mutex_deinit(&tablespaces->mu);
}

bool
tablespaces_problem(struct tablespaces *tablespaces, uint32_t tablespace,
                    char text_out[DIAG_TEXT_MAX])
{
    struct tablespace_problem problem;
    text_out[0] = '\0';
    mutex_lock(&tablespaces->mu);
    for (size_t at = 0; at < tablespaces->problems.size; at += sizeof(problem)) {
        memcpy(&problem, tablespaces->problems.data + at, sizeof(problem));
        if (problem.tablespace == tablespace) {
            memcpy(text_out, problem.text, DIAG_TEXT_MAX);
        }
    }
    mutex_unlock(&tablespaces->mu);
    return text_out[0] != '\0';
}

/* ---- folders ---- */

static void
add_problem(struct tablespaces *tablespaces, const struct tablespace_def *tablespace,
            const struct diag *failure, struct buf *problems)
{
    char before[DIAG_TEXT_MAX];
    struct tablespace_problem problem = {.tablespace = tablespace->id};
    snprintf(
        problem.text, sizeof(problem.text),
        "keeps the pages of tablespace \"%.63s\" in its data directory until it can write to "
        "\"%.255s\" (%.100s)",
        tablespace->name, tablespace->location, diag_reason(failure));
    if (!tablespaces_problem(tablespaces, tablespace->id, before) ||
        strcmp(before, problem.text) != 0) {
        log_warning(&tablespaces->services->log, "storage", "this node %s", problem.text);
    }
    buf_append(problems, &problem, sizeof(problem));
}

/* False: a tablespace has no folder. */
static bool
make_folders(struct tablespaces *tablespaces, const struct tablespace_def *list, unsigned count,
             struct arena *arena)
{
    struct tablespace_wish *wishes = arena_array(arena, struct tablespace_wish, count + 1);
    struct buf problems = BUF_EMPTY;
    for (unsigned i = 0; i < count; i++) {
        wishes[i].id = list[i].id;
        snprintf(wishes[i].location.text, FOLDER_PATH_BYTES, "%s", list[i].location);
    }
    pages_set_tablespaces(store_pages(tablespaces->services->store), wishes, count);
    for (unsigned i = 0; i < count; i++) {
        if (wishes[i].failure.status != STATUS_OK) {
            add_problem(tablespaces, &list[i], &wishes[i].failure, &problems);
        }
    }
    bool is_complete = problems.size == 0;
    mutex_lock(&tablespaces->mu);
    buf_deinit(&tablespaces->problems);
    tablespaces->problems = problems;
    mutex_unlock(&tablespaces->mu);
    return is_complete;
}

static enum status
follow_catalog(struct mover *mover, struct diag *diag)
{
    struct tablespaces *tablespaces = mover->tablespaces;
    uint64_t csn = store_catalog_csn(tablespaces->services->store);
    if (csn == mover->catalog_csn) {
        return STATUS_OK;
    }
    bool is_visible =
        csn <= store_applied_index(tablespaces->services->store); /* it is published earlier */
    struct arena arena;
    struct tablespace_list list;
    arena_init(&arena);
    enum status status = sql_engine_tablespaces(
        tablespaces->services->engine,
        scheduler_waiter(tablespaces->services->scheduler, TASK_TABLESPACES), &arena, &list,
        diag);
    if (status == STATUS_OK) {
        unsigned count = tablespaces->services->settings.storage_tablespaces_enabled
                             ? list.count - TABLESPACES_BUILTIN
                             : 0;
        bool is_complete =
            make_folders(tablespaces, list.items + TABLESPACES_BUILTIN, count, &arena);
        mover->catalog_csn = is_complete && is_visible ? csn : 0;
    }
    arena_deinit(&arena);
    return status;
}

/* ---- a round ---- */

/* A checkpoint frees the old slots of moved pages and of dropped tables. It also writes the
 * pages of a moved table that were only in memory. */
static enum status
give_space_back(struct mover *mover, bool is_awaited, struct diag *diag)
{
    struct tablespaces *tablespaces = mover->tablespaces;
    struct pages *pages = store_pages(tablespaces->services->store);
    if (mover->move.moved_count > 0) {
        log_info(&tablespaces->services->log, "storage",
                 "%" PRIu64 " pages were moved to their tablespaces", mover->move.moved_count);
    }
    if (mover->move.moved_count > 0 || is_awaited) {
        mover->move.moved_count = 0;
        TRY(mover->turn.is_held ? turn_checkpoint(&mover->turn, diag)
                                : checkpointer_run_now(tablespaces->checkpointer, diag));
    }
    return pages_remove_retired(pages, diag);
}

static void
publish(struct tablespaces *tablespaces, uint64_t position, const struct diag *failure)
{
    char text[DIAG_TEXT_MAX] = "";
    if (failure->status != STATUS_OK) {
        snprintf(text, sizeof(text), "moves the remaining pages as soon as it can: %.400s",
                 failure->message);
    }
    mutex_lock(&tablespaces->mu);
    bool is_new = strcmp(text, tablespaces->move_problem) != 0;
    memcpy(tablespaces->move_problem, text, sizeof(text));
    tablespaces->settled_position = MAX(tablespaces->settled_position, position);
    mutex_unlock(&tablespaces->mu);
    if (is_new && text[0] != '\0' && failure->status != STATUS_CANCELLED) {
        log_warning(&tablespaces->services->log, "storage", "this node %s", text);
    }
}

/* As pages_move_strays(), but STATUS_CONFLICT means that another node has the turn. */
static enum status
move_in_turn(struct mover *mover, struct diag *diag)
{
    struct pages *pages = store_pages(mover->tablespaces->services->store);
    struct page_move *move = &mover->move;
    enum status status = pages_move_strays(pages, move, diag);
    if (status != STATUS_CONFLICT || !turn_try(&mover->turn)) {
        return status;
    }
    move->may_write = true;
    move->looked_count = 0;
    progress_begin(move->waiter, PHASE_MOVING, pages_count_suspects(pages));
    return STATUS_AGAIN;
}

/* Returns how long the task may sleep. Only a round that a session waits for settles a
 * position, because only that round is sure to take a checkpoint. */
static int64_t
run_round(struct mover *mover)
{
    struct tablespaces *tablespaces = mover->tablespaces;
    struct diag failure = {0};
    uint64_t position =
        store_applied_index(tablespaces->services->store); /* before all that it stands for */
    mutex_lock(&tablespaces->mu);
    bool is_awaited = tablespaces->asked_position > tablespaces->settled_position &&
                      tablespaces->asked_position <= position;
    uint64_t asked = tablespaces->asked_position;
    mutex_unlock(&tablespaces->mu);
    if (is_awaited) {
        store_free_dropped(tablespaces->services->store); /* so that they are not moved first */
    }
    store_place_objects(tablespaces->services->store);
    if (follow_catalog(mover, &failure) == STATUS_OK) {
        enum status status = move_in_turn(mover, &failure);
        if (status == STATUS_AGAIN || status == STATUS_CONFLICT) {
            return status == STATUS_AGAIN ? 0 : TURN_POLL_NS;
        }
    }
    STATUS_IGNORED(give_space_back(mover, is_awaited, &failure)); /* `failure` tells */
    mover->move.may_write = false;
    turn_end(&mover->turn, position, failure.status == STATUS_OK ? NULL : &failure);
    publish(tablespaces, is_awaited ? asked : 0, &failure);
    return TURN_NS;
}

void
tablespaces_run(struct tablespaces *tablespaces)
{
    struct mover mover = {.tablespaces = tablespaces,
                          .move = {.look_count = STEP_PAGES,
                                   .waiter = scheduler_waiter(tablespaces->services->scheduler,
                                                              TASK_TABLESPACES)},
                          .turn = {.jobs = tablespaces->jobs, .kind = TURN_MOVE}};
    for (int64_t sleep_ns = 0;
         scheduler_sleep(tablespaces->services->scheduler, TASK_TABLESPACES, sleep_ns);) {
        sleep_ns =
            sql_engine_ready(tablespaces->services->engine) ? run_round(&mover) : TURN_NS;
    }
    turn_end(&mover.turn, 0, &(struct diag){.status = STATUS_CANCELLED});
}

/* ---- waiting for the task ---- */

static enum status
check_outcome(struct tablespaces *tablespaces, uint32_t tablespace, struct diag *diag)
{
    char text[DIAG_TEXT_MAX];
    if (!tablespaces_problem(tablespaces, tablespace, text)) {
        mutex_lock(&tablespaces->mu);
        memcpy(text, tablespaces->move_problem, sizeof(text));
        mutex_unlock(&tablespaces->mu);
    }
    const char *problem =
        text[0] != '\0' ? text
        : !tablespaces->services->settings.storage_tablespaces_enabled
            ? "keeps all pages in its data directory ([storage] tablespaces_enabled)"
        : pages_tablespace_is_retired(store_pages(tablespaces->services->store), tablespace)
            ? "keeps the folder while a snapshot, a backup or a recovery point needs its "
              "pages; leave the volume mounted until v$tablespace_usage no longer lists it"
            : NULL;
    return problem == NULL
               ? STATUS_OK
               : diag_fail(diag, STATUS_CONFLICT, SQLSTATE_OBJECT_NOT_IN_PREREQUISITE_STATE,
                           "%s", problem);
}

static bool
is_settled(struct tablespaces *tablespaces, uint64_t position)
{
    mutex_lock(&tablespaces->mu);
    tablespaces->asked_position = MAX(tablespaces->asked_position, position);
    bool settled = tablespaces->settled_position >= position;
    mutex_unlock(&tablespaces->mu);
    return settled;
}

enum status
tablespaces_await(struct tablespaces *tablespaces, uint32_t tablespace, struct waiter *waiter,
                  struct diag *diag)
{
    uint64_t position = store_applied_index(tablespaces->services->store);
    for (bool is_first = true; !is_settled(tablespaces, position); is_first = false) {
        if (is_first) {
            scheduler_wake(tablespaces->services->scheduler, TASK_TABLESPACES);
        }
        waiter_arm(waiter);
        if (waiter_wait(waiter, clock_monotonic_ns(tablespaces->services->env.clock) +
                                    AWAIT_POLL_NS) == STATUS_CANCELLED) {
            return waiter_report_cancel(waiter, diag);
        }
    }
    return check_outcome(tablespaces, tablespace, diag);
}
