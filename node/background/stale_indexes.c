/* stale_indexes.c: rebuilds indexes whose keys this node would no longer compute in the same
 * way (sql/func/key_basis.h).
 *
 * The primary runs REINDEX, which renews the key program on all nodes, but only once the
 * cluster version has reached this release: until then a rollback must find the keys that it
 * knows. A node that has not kept an index up, and can compute its keys again, rebuilds its own
 * tree. A rebuild that fails changes nothing. It is reported, and tried again later.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/release.h"
#include "node/background/jobs_internal.h"
#include "storage/page/pages_versions.h"

#include <stdio.h>

/* REINDEX makes writers wait, and so does its request for the table's lock. */
#define LOCK_TIMEOUT_STATEMENT "SET lock_timeout = '1s'"
#define RETRY_SOON_NS (10 * JOB_SECOND_NS)
#define RETRY_NS (3600 * JOB_SECOND_NS) /* after a failure that the rows have caused */

struct known_index {
    struct stale_index stale;
    int64_t retry_ns;             /* monotonic; 0: at once */
    char trouble[JOB_TEXT_BYTES]; /* "": nothing that needs an operator */
    bool is_announced;
};

static size_t
known_count(const struct buf *list)
{
    return list->size / sizeof(struct known_index);
}

static struct known_index *
known_at(const struct buf *list, size_t no)
{
    return (struct known_index *)(void *)list->data + no;
}

/* Replaces the runner's list with today's, and keeps what is known of each index. */
static void
update_list(struct jobs *jobs)
{
    struct buf found = BUF_EMPTY, list = BUF_EMPTY, *before = &jobs->stale_indexes;
    store_stale_indexes(jobs->services->store, &found);
    for (size_t at = 0; at < found.size; at += sizeof(struct stale_index)) {
        struct known_index index = {0};
        memcpy(&index.stale, found.data + at, sizeof(index.stale));
        for (size_t i = 0; i < known_count(before); i++) {
            const struct known_index *old = known_at(before, i);
            if (old->stale.index.v == index.stale.index.v &&
                old->stale.reason == index.stale.reason) {
                index = *old;
                break;
            }
        }
        buf_append(&list, &index, sizeof(index));
    }
    buf_deinit(&found);
    buf_deinit(before);
    *before = list;
}

static void
publish_trouble(struct jobs *jobs)
{
    const char *trouble = "";
    for (size_t i = 0; i < known_count(&jobs->stale_indexes) && trouble[0] == '\0'; i++) {
        trouble = known_at(&jobs->stale_indexes, i)->trouble;
    }
    mutex_lock(&jobs->mu);
    job__copy_text(jobs->index_trouble, trouble);
    mutex_unlock(&jobs->mu);
}

bool
jobs_index_trouble(struct jobs *jobs, char *message, size_t size)
{
    mutex_lock(&jobs->mu);
    snprintf(message, size, "%s", jobs->index_trouble);
    mutex_unlock(&jobs->mu);
    return message[0] != '\0';
}

static struct waiter *
runner_waiter(struct jobs *jobs)
{
    return scheduler_waiter(jobs->services->scheduler, TASK_JOBS);
}

static enum status
reindex_all_nodes(struct jobs *jobs, const char *name, struct diag *diag)
{
    mutex_lock(&jobs->mu);
    struct job *job = job__add(jobs, JOB_OF_USER, "AUTO REINDEX", name);
    buf_printf(&job->statements, "%s%cREINDEX INDEX %s%c", LOCK_TIMEOUT_STATEMENT, 0, name, 0);
    mutex_unlock(&jobs->mu);
    return runner__run(job, &(struct sql_sink){0}, diag);
}

static void
rebuild(struct jobs *jobs, struct known_index *index, const char *name)
{
    struct diag diag = {0};
    enum status status = index->stale.reason == STALE_INVALID
                             ? store_rebuild_index(jobs->services->store, index->stale.index,
                                                   runner_waiter(jobs), &diag)
                             : reindex_all_nodes(jobs, name, &diag);
    bool is_of_rows = strncmp(diag.sqlstate, "22", 2) == 0 ||
                      strncmp(diag.sqlstate, "23", 2) == 0 ||
                      strncmp(diag.sqlstate, "54", 2) == 0;
    index->retry_ns =
        clock_monotonic_ns(jobs->services->env.clock) + (is_of_rows ? RETRY_NS : RETRY_SOON_NS);
    if (status == STATUS_OK) {
        log_info(&jobs->services->log, "maintenance", "index %s has been rebuilt", name);
    } else if (is_of_rows) {
        struct buf text = BUF_EMPTY;
        buf_printf(&text,
                   "Queries do not use index %s until the rows are corrected and REINDEX has "
                   "run: %s%s%s%c",
                   name, diag.message, diag.detail[0] != '\0' ? ". " : "", diag.detail, 0);
        log_warning(&jobs->services->log, "maintenance", "%s", (const char *)text.data);
        job__copy_text(index->trouble, (const char *)text.data);
        buf_deinit(&text);
    }
}

static void
announce(struct jobs *jobs, struct known_index *index, const char *name)
{
    index->is_announced = true;
    if (index->stale.reason == STALE_FOREIGN) {
        char text[2 * JOB_TEXT_BYTES];
        snprintf(text, sizeof(text),
                 "Index %s was built with another C library, so this node does not use it. The "
                 "primary "
                 "of a finalized cluster rebuilds it with its own.",
                 name);
        log_warning(&jobs->services->log, "maintenance", "%s", text);
        job__copy_text(index->trouble, text);
    } else if (index->stale.reason == STALE_OUTDATED) {
        log_info(
            &jobs->services->log, "maintenance",
            "index %s has keys of a function that has been corrected; queries use it again "
            "when the upgrade is finalized and the primary has rebuilt it",
            name);
    }
}

static bool
is_due(struct jobs *jobs, const struct known_index *index)
{
    bool can_renew = role_is_primary(jobs->services->role) &&
                     pages_versions(store_pages(jobs->services->store)).cluster >=
                         release_running()->version;
    return (index->stale.reason == STALE_INVALID || can_renew) &&
           clock_monotonic_ns(jobs->services->env.clock) >= index->retry_ns;
}

/* True: a rebuild was tried. */
static bool
look_after(struct jobs *jobs, struct known_index *index)
{
    struct buf name = BUF_EMPTY;
    bool rebuilds = is_due(jobs, index);
    if (index->is_announced && !rebuilds) {
        return false;
    }
    waiter_reset_cancel(runner_waiter(jobs));
    bool exists =
        sql_engine_index_name(jobs->services->engine, runner_waiter(jobs), index->stale.table,
                              index->stale.index, &name, &(struct diag){0}) == STATUS_OK;
    buf_u8(&name, 0);
    if (exists && !index->is_announced) {
        announce(jobs, index, (const char *)name.data);
    }
    if (exists && rebuilds) {
        rebuild(jobs, index, (const char *)name.data);
    }
    buf_deinit(&name);
    return exists && rebuilds;
}

bool
stale__rebuild_next(struct jobs *jobs)
{
    const struct buf *list = &jobs->stale_indexes;
    bool has_tried = false;
    if (!sql_engine_ready(jobs->services->engine) ||
        !log_waits_has_caught_up(jobs->services->log_waits)) {
        return false;
    }
    update_list(jobs);
    for (size_t i = 0; i < known_count(list) && !has_tried; i++) {
        has_tried = look_after(jobs, known_at(list, i));
    }
    publish_trouble(jobs);
    return has_tried;
}
