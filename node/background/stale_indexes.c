/* stale_indexes.c: rebuilds indexes whose keys this node would no longer compute in the same
 * way (sql/func/key_basis.h).
 *
 * Each generation of an index with a key program is compared with its definition once, or
 * again and again if it calls a function of a user, which can be replaced.
 * The primary runs REINDEX, which renews the key program on all nodes, but only once the
 * cluster version has reached this release: until then a rollback must find the keys that it
 * knows. A node that has not kept an index up, and can compute its keys again, rebuilds its own
 * tree. A rebuild that fails changes nothing. It is reported, and tried again later.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/release.h"
#include "node/background/jobs_internal.h"
#include "sql/context.h"
#include "storage/heap/table.h"
#include "storage/page/pages_versions.h"

#include <stdio.h>
#include <stdlib.h>

/* REINDEX makes writers wait, and so does its request for the table's lock. */
#define LOCK_TIMEOUT_STATEMENT "SET lock_timeout = '1s'"
#define EXAMINE_NS (5 * JOB_SECOND_NS)
#define RETRY_SOON_NS (10 * JOB_SECOND_NS)
#define RETRY_NS (3600 * JOB_SECOND_NS) /* after a failure that an operator must correct */

struct known_index {
    struct computed_index listed; /* by storage */
    enum index_staleness reason;  /* with what its definition shows, once it is examined */
    int64_t retry_ns;             /* monotonic; 0: at once */
    char trouble[JOB_TEXT_BYTES]; /* "": nothing that needs an operator */
    bool is_examined;
    int64_t examine_ns; /* monotonic: when to look at its functions again; 0: it has none */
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

static int
compare_ids(const void *a, const void *b)
{
    uint32_t x = ((const struct computed_index *)a)->index.v;
    uint32_t y = ((const struct computed_index *)b)->index.v;
    return (x > y) - (x < y);
}

/* Replaces the runner's list with today's, and keeps what is known of each generation. The list
 * is in the order of the ids. */
static void
update_list(struct jobs *jobs)
{
    struct buf found = BUF_EMPTY, list = BUF_EMPTY, *before = &jobs->computed_indexes;
    struct store *store = jobs->services->store;
    const uint64_t changes =
        store_directory_version(store) + store_index_changes(store) + store_visible_csn(store);
    if (changes == jobs->listed_at) {
        return;
    }
    jobs->listed_at = changes;
    store_computed_indexes(store, &found);
    if (found.size > 0) {
        qsort(found.data, found.size / sizeof(struct computed_index),
              sizeof(struct computed_index), compare_ids);
    }
    for (size_t at = 0, no = 0; at < found.size; at += sizeof(struct computed_index)) {
        struct known_index index = {0};
        memcpy(&index.listed, found.data + at, sizeof(index.listed));
        while (no < known_count(before) &&
               known_at(before, no)->listed.index.v < index.listed.index.v) {
            no++;
        }
        const struct known_index *old = no < known_count(before) ? known_at(before, no) : NULL;
        bool is_same = old != NULL && old->listed.index.v == index.listed.index.v &&
                       old->listed.created.v == index.listed.created.v &&
                       old->listed.staleness == index.listed.staleness;
        buf_append(&list, is_same ? old : &index, sizeof(index));
    }
    buf_deinit(&found);
    buf_deinit(before);
    *before = list;
}

static void
publish_trouble(struct jobs *jobs)
{
    const char *trouble = "";
    for (size_t i = 0; i < known_count(&jobs->computed_indexes) && trouble[0] == '\0'; i++) {
        trouble = known_at(&jobs->computed_indexes, i)->trouble;
    }
    mutex_lock(&jobs->mu);
    job__copy_text(jobs->index_trouble, trouble);
    mutex_unlock(&jobs->mu);
    cluster_note_trouble(jobs->services->cluster, TROUBLE_INDEX, trouble[0] != '\0');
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
reindex_all_nodes(struct jobs *jobs, const struct index_name *index, struct diag *diag)
{
    const char *name = (const char *)index->text.data;
    mutex_lock(&jobs->mu);
    struct job *job = job__add(jobs, JOB_OF_USER, "AUTO REINDEX", name);
    runner__set_database(job, index->database);
    buf_printf(&job->statements, "%s%cREINDEX INDEX %s%c", LOCK_TIMEOUT_STATEMENT, 0, name, 0);
    mutex_unlock(&jobs->mu);
    return runner__run(job, &(struct sql_sink){0}, diag);
}

static void
rebuild(struct jobs *jobs, struct known_index *index, const struct index_name *named,
        const char *name)
{
    struct diag diag = {0};
    enum status status = index->reason == STALE_INVALID
                             ? store_rebuild_index(jobs->services->store, index->listed.index,
                                                   runner_waiter(jobs), &diag)
                             : reindex_all_nodes(jobs, named, &diag);
    bool is_of_rows = strncmp(diag.sqlstate, "22", 2) == 0 ||
                      strncmp(diag.sqlstate, "23", 2) == 0 ||
                      strncmp(diag.sqlstate, "54", 2) == 0;
    bool is_of_function = index->examine_ns != 0 && (strncmp(diag.sqlstate, "0A", 2) == 0 ||
                                                     strncmp(diag.sqlstate, "42", 2) == 0);
    index->retry_ns = clock_monotonic_ns(jobs->services->env.clock) +
                      (is_of_rows || is_of_function ? RETRY_NS : RETRY_SOON_NS);
    if (status == STATUS_OK) {
        log_info(&jobs->services->log, "maintenance", "index %s has been rebuilt", name);
    } else if (is_of_rows || is_of_function) {
        struct buf text = BUF_EMPTY;
        buf_printf(&text,
                   "Queries do not use index %s until %s corrected and REINDEX has "
                   "run: %s%s%s%c",
                   name, is_of_rows ? "the rows are" : "its function is", diag.message,
                   diag.detail[0] != '\0' ? ". " : "", diag.detail, 0);
        log_warning(&jobs->services->log, "maintenance", "%s", (const char *)text.data);
        job__copy_text(index->trouble, (const char *)text.data);
        buf_deinit(&text);
    }
}

static void
announce(struct jobs *jobs, struct known_index *index, const char *name)
{
    if (index->reason == STALE_FOREIGN) {
        char text[2 * JOB_TEXT_BYTES];
        snprintf(text, sizeof(text),
                 "Index %s was built with another C library or other time zone data, so this "
                 "node does not use it. The primary of a finalized cluster rebuilds it with "
                 "its own.",
                 name);
        log_warning(&jobs->services->log, "maintenance", "%s", text);
        job__copy_text(index->trouble, text);
    } else if (index->reason == STALE_OUTDATED) {
        log_info(
            &jobs->services->log, "maintenance",
            "index %s has keys of a function that has been corrected or replaced; queries use "
            "it again when the primary of a finalized cluster has rebuilt it",
            name);
    }
}

static bool
can_rebuild(struct jobs *jobs, const struct known_index *index)
{
    if (index->reason == STALE_NOT || index->reason == STALE_INVALID) {
        return index->reason == STALE_INVALID;
    }
    return role_is_primary(jobs->services->role) &&
           pages_versions(store_pages(jobs->services->store)).cluster >=
               release_running()->version;
}

/* True: a rebuild was tried. */
static bool
look_after(struct jobs *jobs, struct known_index *index)
{
    int64_t now_ns = clock_monotonic_ns(jobs->services->env.clock);
    bool is_due =
        (!index->is_examined || can_rebuild(jobs, index)) && now_ns >= index->retry_ns;
    if (!is_due && (index->examine_ns == 0 || now_ns < index->examine_ns)) {
        return false;
    }
    index->examine_ns = index->examine_ns == 0 ? 0 : now_ns + EXAMINE_NS;
    struct computed_index examined = index->listed;
    struct index_name name = {0};
    waiter_reset_cancel(runner_waiter(jobs));
    if (sql_engine_examine_index(jobs->services->engine, runner_waiter(jobs), &examined, &name,
                                 &(struct diag){0}) != STATUS_OK) {
        index->retry_ns = now_ns + RETRY_SOON_NS;
        return false;
    }
    char shown[JOB_TEXT_BYTES];
    bool is_elsewhere = strcmp(name.database, DATABASE_POSTGRES_NAME) != 0;
    buf_u8(&name.text, 0);
    snprintf(shown, sizeof(shown), "%s%s%s", (const char *)name.text.data,
             is_elsewhere ? " in database " : "", is_elsewhere ? name.database : "");
    if (index->is_examined && index->reason != examined.staleness) {
        index->trouble[0] = '\0';
        index->retry_ns = 0;
        index->is_examined = false;
    }
    index->reason = examined.staleness;
    index->examine_ns = name.calls_user_function ? now_ns + EXAMINE_NS : 0;
    if (!index->is_examined) {
        index->is_examined = true;
        announce(jobs, index, shown);
    }
    bool rebuilds = can_rebuild(jobs, index) && now_ns >= index->retry_ns;
    if (rebuilds) {
        rebuild(jobs, index, &name, shown);
    }
    buf_deinit(&name.text);
    return rebuilds;
}

bool
stale__rebuild_next(struct jobs *jobs)
{
    const struct buf *list = &jobs->computed_indexes;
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
