/* keeper.c: see keeper.h; the files and the thread that saves.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/record_file.h"
#include "cluster/membership/restore_mark.h"
#include "node/accounting/keeper_internal.h"
#include "sql/catalog/objects/database.h"
#include "storage/page/pages_versions.h"
#include "storage/txn/usage.h"

#include <stdio.h>

#define TURN_NS ((int64_t)1000 * 1000 * 1000)

static struct record_file
file_of(const struct keeper *keeper, enum book book)
{
    static const char *const names[BOOK_COUNT] = {[BOOK_RELATIONS] = "counts-relations",
                                                  [BOOK_STATEMENTS] = "counts-statements",
                                                  [BOOK_ADVICE] = "counts-advice",
                                                  [BOOK_DATABASE] = "counts-database",
                                                  [BOOK_FUNCTIONS] = "counts-functions"};
    return (struct record_file){.env = &keeper->services->env,
                                .dir = keeper->services->settings.paths_data_dir,
                                .name = names[book],
                                .magic = "RDBCNTS1"};
}

/* ---- the files ---- */

static void
load_book(struct keeper *keeper, enum book book)
{
    struct record_file file = file_of(keeper, book);
    struct buf bytes = BUF_EMPTY;
    struct reader in, fields;
    record_file_read(&file, &bytes);
    in = reader_make(buf_slice(&bytes));
    if (file_record_next(&in, &fields)) {
        uint64_t index = read_u64(&fields);
        keeper->saved_index = MAX(keeper->saved_index, index);
    }
    if (file_record_next(&in, &fields)) {
        accounting_load(keeper->accounting, book, read_slice(&fields, reader_left(&fields)));
    }
    buf_deinit(&bytes);
}

/* A restore may have brought another database into this directory. */
static void
remove_book(struct keeper *keeper, enum book book)
{
    char path[4096];
    struct record_file file = file_of(keeper, book);
    snprintf(path, sizeof(path), "%s/%s", file.dir, file.name);
    STATUS_IGNORED(vfs_remove(keeper->services->env.vfs, path, NULL));
}

static enum status
save_book(struct keeper *keeper, enum book book, struct diag *diag)
{
    struct record_file file = file_of(keeper, book);
    struct buf bytes = BUF_EMPTY;
    size_t start = file_record_begin(&bytes);
    buf_u64(&bytes, store_applied_index(keeper->services->store));
    file_record_end(&bytes, start);
    start = file_record_begin(&bytes);
    uint64_t hash = accounting_save(keeper->accounting, book, &bytes);
    file_record_end(&bytes, start);
    enum status status = hash == keeper->saved_hashes[book]
                             ? STATUS_OK
                             : record_file_write(&file, buf_slice(&bytes), diag);
    if (status == STATUS_OK) {
        keeper->saved_hashes[book] = hash;
    }
    buf_deinit(&bytes);
    return status;
}

void
keeper_save(struct keeper *keeper)
{
    struct diag diag = {0};
    enum status status = STATUS_OK;
    mutex_lock(&keeper->save_mu);
    /* Until the log is replayed that far, a table of the files may not be there yet. */
    if (store_applied_index(keeper->services->store) >= keeper->saved_index) {
        /* The earliest time counts, so one from a clock that is behind would stay for ever. */
        const struct clock_steps steps = calendar_look(keeper->services->calendar);
        usage_follow_objects(
            keeper->services->store, accounting_book(keeper->accounting, BOOK_RELATIONS),
            RELATIONS_DROPPED_KEY, clock_steps_may_be_behind(&steps) ? 0 : steps.now_us);
        for (unsigned book = 0; book < BOOK_COUNT && status == STATUS_OK; book++) {
            status = save_book(keeper, (enum book)book, &diag);
        }
    }
    if (status != STATUS_OK && !keeper->save_failed) {
        log_warning(&keeper->services->log, "node", "saving the statistics is put off: %s",
                    diag.message);
    }
    keeper->save_failed = status != STATUS_OK;
    mutex_unlock(&keeper->save_mu);
}

struct keeper *
keeper_new(struct services *services)
{
    struct keeper *keeper = arena_new(&services->arena, struct keeper);
    keeper->services = services;
    mutex_init(&keeper->save_mu, LOCK_RANK_CONTROL);
    return keeper;
}

void
keeper_open(struct keeper *keeper)
{
    keeper->accounting = sql_engine_accounting(keeper->services->engine);
    bool is_restored =
        restore_mark_read(&keeper->services->env, keeper->services->settings.paths_data_dir) !=
        RESTORE_NONE;
    for (unsigned book = 0; book < BOOK_COUNT; book++) {
        (is_restored ? remove_book : load_book)(keeper, (enum book)book);
    }
}

void
keeper_delete(struct keeper *keeper)
{
    for (unsigned i = 0; i < LONG_ANSWERS_MAX; i++) {
        buf_deinit(&keeper->answers[i].bytes);
    }
    mutex_deinit(&keeper->save_mu);
}

/* ---- the thread ---- */

/* Changes whenever a member connects or goes. */
static uint64_t
sum_of_connections(struct keeper *keeper)
{
    struct cluster_state state;
    uint64_t sum = 0;
    cluster_state(keeper->services->cluster, &state);
    for (unsigned i = 0; i < state.member_count; i++) {
        const struct member_state *member = &state.members[i];
        if (member->connected && !member->self) {
            sum += member->member.id + (uint64_t)member->connected_ns;
        }
    }
    return sum;
}

void
keeper_run(struct keeper *keeper)
{
    struct waiter *waiter = scheduler_waiter(keeper->services->scheduler, TASK_COUNTS);
    int64_t saved_ns = clock_monotonic_ns(keeper->services->env.clock);
    uint64_t connections = 0;
    while (scheduler_sleep(keeper->services->scheduler, TASK_COUNTS, TURN_NS)) {
        int64_t now_ns = clock_monotonic_ns(keeper->services->env.clock);
        uint64_t before = connections;
        bool is_due = (now_ns - saved_ns) / 1000000 >=
                      keeper->services->settings.wal_checkpoint_interval_ms;
        connections = sum_of_connections(keeper);
        for (unsigned book = 0; (is_due || connections != before) && book < BOOK_COUNT;
             book++) {
            STATUS_IGNORED(keeper_exchange(keeper, (enum book)book, waiter, &(struct diag){0}));
        }
        if (is_due) {
            sql_engine_forget_dropped(keeper->services->engine, waiter);
            keeper_save(keeper);
            saved_ns = now_ns;
        }
    }
}

/* ---- for sessions ---- */

enum status
keeper_read(struct keeper *keeper, enum book book, struct sql_context *cx,
            struct tally_set *set_out)
{
    TRY(keeper_exchange(keeper, book, txn_waiter(cx->txn), cx->diag));
    *set_out = accounting_read(keeper->accounting, book, ACCOUNTING_OF_CLUSTER);
    return STATUS_OK;
}

/* The question of an exchange carries the time of each reset, so that reaches a member that is
 * away now, too. It is saved at once, so that a crash does not bring the old counts back. */
enum status
keeper_reset(struct keeper *keeper, struct sql_context *cx, enum counts_reset what)
{
    const bool is_whole = what == RESET_STATEMENTS ||
                          pages_versions(store_pages(cx->store)).cluster < DATABASES_SINCE;
    TRY(waiter_leave_lane(txn_waiter(cx->txn), cx->diag));
    for (unsigned book = 0; book < BOOK_COUNT; book++) {
        if (what != RESET_DATABASE && (book == BOOK_STATEMENTS) != (what == RESET_STATEMENTS)) {
            continue;
        }
        if (is_whole) {
            accounting_reset(keeper->accounting, (enum book)book);
        } else {
            accounting_reset_database(keeper->accounting, (enum book)book, cx->database_id);
        }
        TRY(keeper_exchange(keeper, (enum book)book, txn_waiter(cx->txn), cx->diag));
    }
    keeper_save(keeper);
    return STATUS_OK;
}
