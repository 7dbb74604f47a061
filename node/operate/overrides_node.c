/* overrides_node.c: one node's part of overrides.h: its file and its settings follow the
 * catalog.
 *
 * The file is the node's copy of the values, because a start needs them before the store is
 * open. The archive command is not copied, for the home may get the data of a restore.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/errors.h"
#include "base/hash.h"
#include "base/memory.h"
#include "base/thread.h"
#include "cluster/archive.h"
#include "node/auth/login.h"
#include "node/backup/archiver.h"
#include "node/operate/overrides_internal.h"
#include "node/services/services.h"
#include "storage/page/pages_versions.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

#define TURN_POLL_US 1000
#define ROUND_NS INT64_C(1000000000)
#define RETRY_NS (10 * ROUND_NS)

struct overrides *
overrides_new(struct services *services, struct logins *logins, struct archiver *archiver)
{
    struct overrides *overrides = arena_new(&services->arena, struct overrides);
    overrides->services = services;
    overrides->logins = logins;
    overrides->archiver = archiver;
    arena_init(&overrides->arena);
    return overrides;
}

void
overrides_delete(struct overrides *overrides)
{
    arena_deinit(&overrides->arena);
}

/* This is no mutex, because its holder waits for files, commands and the name service. */
void
overrides__take_turn(struct overrides *overrides)
{
    while (atomic_exchange(&overrides->is_taken, true)) {
        thread_sleep_us(TURN_POLL_US);
    }
}

void
overrides__end_turn(struct overrides *overrides)
{
    atomic_store(&overrides->is_taken, false);
}

bool
overrides__are_in_log(const struct overrides *overrides)
{
    return pages_versions(store_pages(overrides->services->store)).cluster >= KEYS_IN_LOG_SINCE;
}

static bool
is_same(const char *a, const char *b)
{
    return a == NULL || b == NULL ? a == b : strcmp(a, b) == 0;
}

/* Returns what the file is to have for a row of the catalog. */
static const char *
value_of(const char *row)
{
    return is_same(row, KEY_IS_RESET) ? NULL : row;
}

/* ---- a new file ---- */

struct draft {
    struct override_values values;
    bool changed[KEY_COUNT];
    struct settings fresh; /* the configuration with these values, after try_draft() */
};

static enum status
begin_draft(struct overrides *overrides, struct draft *draft, struct arena *arena,
            struct diag *diag)
{
    struct services *services = overrides->services;
    *draft = (struct draft){0};
    return override_file_read(services->env.vfs, services->settings.home, arena, &draft->values,
                              diag);
}

static void
edit_draft(struct draft *draft, int no, const char *row)
{
    draft->values.of[no] = value_of(row);
    draft->values.marks[no] = 0;
    draft->changed[no] = true;
}

/* A pool that leaves no memory gets a node killed, and ALTER SYSTEM would do that to all
 * nodes at once. Clients get a quarter of the memory by default; the pool may have the rest. */
static enum status
check_pool_fits(const struct settings *now, const struct settings *fresh, struct diag *diag)
{
    int64_t pages_max = (int64_t)(3 * memory_budget_default()) / fresh->storage_page_size;
    if (fresh->storage_buffer_pool_pages <= MAX(pages_max, now->storage_buffer_pool_pages)) {
        return STATUS_OK;
    }
    return diag_fail(diag, STATUS_INVALID, SQLSTATE_INVALID_PARAMETER_VALUE,
                     "its memory allows at most %" PRId64 " buffer_pool_pages", pages_max);
}

static enum status
load_draft(struct overrides *overrides, struct draft *draft, struct arena *arena,
           struct diag *diag)
{
    struct services *services = overrides->services;
    return settings_load_with(services->env.vfs, services->settings.home,
                              slice_from_text(override_file_format(&draft->values, arena)),
                              arena, &draft->fresh, diag);
}

static enum status
try_draft(struct overrides *overrides, struct draft *draft, struct arena *arena,
          struct diag *diag)
{
    const struct settings *now = &overrides->services->settings;
    TRY(load_draft(overrides, draft, arena, diag));
    TRY(check_pool_fits(now, &draft->fresh, diag));
    if (draft->changed[KEY_wal_archive_command]) {
        TRY(archiver_check_settings(&draft->fresh, diag));
    }
    if (draft->changed[KEY_auth_rules]) {
        struct auth_rules *rules = NULL;
        TRY(auth_rules_load(now, draft->fresh.auth_rules, &rules, diag));
        auth_rules_unref(rules);
    }
    return STATUS_OK;
}

static enum status
save_draft(struct overrides *overrides, const struct draft *draft, struct arena *arena,
           struct diag *diag)
{
    struct services *services = overrides->services;
    const char *text = override_file_format(&draft->values, arena);
    return vfs_write_file(services->env.vfs,
                          arena_printf(arena, "%s/conf", services->settings.home),
                          SETTINGS_OVERRIDES_NAME, text, strlen(text), diag);
}

/* settings_stays_fn */
static void
note_restart(void *arg, const char *section, const char *key)
{
    UNUSED(section);
    UNUSED(key);
    *(bool *)arg = true;
}

/* Takes over the keys that were changed, and no other edit of the configuration. */
static enum status
take_draft(struct overrides *overrides, const struct draft *draft, struct diag *diag)
{
    struct services *services = overrides->services;
    audit_settings(services->audit, "reload", &draft->fresh);
    for (int no = 0; no < KEY_COUNT; no++) {
        if (draft->changed[no]) {
            struct settings wanted = services->settings;
            bool *waits = &overrides->awaits_restart[no];
            *waits = false;
            override_key_copy(no, &draft->fresh, &wanted);
            settings_take(&services->settings, &wanted, note_restart, waits);
            log_info(&services->log, "node", "ALTER SYSTEM changed %s%s",
                     override_keys[no].full_name, *waits ? "; a restart is needed" : "");
        }
    }
    return draft->changed[KEY_auth_rules]
               ? logins_set_rules(overrides->logins, draft->fresh.auth_rules, diag)
               : STATUS_OK;
}

/* ---- a change that a statement names ---- */

static enum status
draft_change(struct overrides *overrides, const struct override_change *change,
             struct draft *draft, struct arena *arena, struct diag *diag)
{
    struct diag ignored = {0};
    enum status status =
        begin_draft(overrides, draft, arena, change->mends_file ? &ignored : diag);
    TRY(change->mends_file ? STATUS_OK : status);
    for (int no = 0; no < KEY_COUNT; no++) {
        const char *row = change->values.of[no];
        const char *variable = value_of(row) != NULL ? override_key_variable(no, arena) : NULL;
        if (variable != NULL) { /* the stored value would never count */
            return diag_fail(diag, STATUS_INVALID, SQLSTATE_INVALID_PARAMETER_VALUE,
                             "it was started with %s, or with an option for this key",
                             variable);
        }
        if (row != NULL && (!change->mends_file || draft->values.of[no] != NULL)) {
            edit_draft(draft, no, row);
        }
    }
    return try_draft(overrides, draft, arena, diag);
}

enum status
overrides__check(struct overrides *overrides, const struct override_change *change,
                 struct arena *arena, struct diag *diag)
{
    struct draft draft;
    return draft_change(overrides, change, &draft, arena, diag);
}

enum status
overrides__write(struct overrides *overrides, const struct override_change *change,
                 bool changed_out[KEY_COUNT], struct arena *arena, struct diag *diag)
{
    struct draft draft;
    TRY(draft_change(overrides, change, &draft, arena, diag));
    TRY(save_draft(overrides, &draft, arena, diag));
    memcpy(changed_out, draft.changed, sizeof(draft.changed));
    return take_draft(overrides, &draft, diag);
}

/* ---- following the catalog ---- */

static void
note_problem(struct overrides *overrides, int no, const char *problem)
{
    if (problem[0] != '\0' && strcmp(problem, overrides->problems[no]) != 0) {
        log_warning(&overrides->services->log, "node", "the cluster's %s is not taken here: %s",
                    override_keys[no].full_name, problem);
    }
    snprintf(overrides->problems[no], sizeof(overrides->problems[no]), "%s", problem);
}

static const char *
unquote(const char *value, struct arena *arena)
{
    struct toml_document document;
    struct slice line = slice_from_text(arena_printf(arena, "value = %s", value));
    return toml_parse(line, arena, &document, NULL) == STATUS_OK && document.count == 1
               ? document.values[0].string
               : NULL;
}

static void
keep_rows(struct overrides *overrides, const struct node_key *rows)
{
    struct override_values stored = {0};
    bool differ = false;
    overrides->archive_cluster_id = overrides->archive_epoch = 0;
    for (int no = 0; rows != NULL; rows = rows->next) {
        if (strcmp(rows->name, ARCHIVE_CLUSTER_ROW) == 0) {
            overrides->archive_cluster_id = strtoull(rows->value, NULL, 16);
            overrides->archive_epoch = hash64(slice_from_text(rows->value), 0);
        } else if (override_key_find(rows->name, &no) == 1 && override_key_may_be_set(no)) {
            stored.of[no] = rows->value;
        }
    }
    for (int no = 0; no < KEY_COUNT; no++) {
        differ = differ || !is_same(stored.of[no], overrides->stored.of[no]);
    }
    if (differ) {
        arena_reset(&overrides->arena);
        for (int no = 0; no < KEY_COUNT; no++) {
            overrides->stored.of[no] = arena_strdup(&overrides->arena, stored.of[no]);
        }
        const char *command = value_of(stored.of[KEY_wal_archive_command]);
        overrides->archive_command =
            command == NULL ? NULL : unquote(command, &overrides->arena);
        overrides->due_ns = 0;
    }
}

/* The CSN of the catalog is published before its change is visible. */
static enum status
read_rows(struct overrides *overrides, struct waiter *waiter, struct arena *arena,
          struct diag *diag)
{
    struct services *services = overrides->services;
    uint64_t csn = store_catalog_csn(services->store);
    bool is_visible = csn <= store_applied_index(services->store);
    struct node_key *rows = NULL;
    if (csn == overrides->catalog_csn || !overrides__are_in_log(overrides) ||
        !sql_engine_ready(services->engine)) {
        return STATUS_OK;
    }
    TRY(sql_engine_node_keys(services->engine, waiter, arena, &rows, diag));
    keep_rows(overrides, rows);
    overrides->catalog_csn = is_visible ? csn : 0;
    return STATUS_OK;
}

/* A directory that joins applies entries before it knows the id of its cluster. */
static enum status
follow_archive(struct overrides *overrides, struct waiter *waiter, struct arena *arena,
               struct diag *diag)
{
    struct services *services = overrides->services;
    uint64_t position = store_applied_index(services->store);
    uint64_t cluster_id = cluster_lineage(services->cluster).cluster_id;
    TRY(read_rows(overrides, waiter, arena, diag));
    const char *command = overrides->archive_command;
    bool is_ours = cluster_id == overrides->archive_cluster_id;
    bool counts = is_ours && override_key_variable(KEY_wal_archive_command, arena) == NULL;
    archiver_set_cluster_command(overrides->archiver, counts ? command : NULL, position);
    if (!is_ours && cluster_id != 0 && command != NULL && command[0] != '\0') {
        note_problem(overrides, KEY_wal_archive_command,
                     "it is that of the cluster whose backup was restored; SET or RESET it "
                     "with ALTER SYSTEM");
    } else {
        note_problem(overrides, KEY_wal_archive_command, "");
    }
    return STATUS_OK;
}

/* Adds the keys of `open` to the draft, all at once or else one by one, so that a value which
 * this node refuses does not hold up the others. One value may need another, so it goes on
 * while it gets further. What stays open has its problem noted. */
static void
draft_open_keys(struct overrides *overrides, struct draft *draft, bool open[KEY_COUNT],
                struct arena *arena)
{
    struct draft trial = *draft;
    for (int no = 0; no < KEY_COUNT; no++) {
        if (open[no]) {
            edit_draft(&trial, no, overrides->stored.of[no]);
        }
    }
    if (try_draft(overrides, &trial, arena, &(struct diag){0}) == STATUS_OK) {
        *draft = trial;
        return;
    }
    for (bool got_further = true; got_further;) {
        got_further = false;
        for (int no = 0; no < KEY_COUNT; no++) {
            struct diag diag = {0};
            if (!open[no]) {
                continue;
            }
            trial = *draft;
            edit_draft(&trial, no, overrides->stored.of[no]);
            if (try_draft(overrides, &trial, arena, &diag) == STATUS_OK) {
                *draft = trial;
                open[no] = false;
                got_further = true;
            } else {
                note_problem(overrides, no, diag.message);
            }
        }
    }
}

/* An operator deletes or edits a value with which the node does not start. Writing it back
 * would break the next start, too. The login rules never depend on such an edit. */
static bool
is_edited(const struct overrides *overrides, const struct draft *draft, int no)
{
    const char *value = value_of(overrides->stored.of[no]);
    return value != NULL && no != KEY_auth_rules && !overrides->overrules_edit[no] &&
           draft->values.marks[no] == override_mark(value) &&
           !is_same(value, draft->values.of[no]);
}

/* A file that cannot be written does not keep the values from counting until a restart. Returns
 * whether the file has all values now. */
static bool
follow_file(struct overrides *overrides, bool mends_file, struct arena *arena)
{
    struct draft draft;
    struct diag diag = {0};
    bool open[KEY_COUNT] = {0}, has_open = false, has_changed = false, is_complete = true;
    bool is_read = begin_draft(overrides, &draft, arena, &diag) == STATUS_OK;
    for (int no = 0; no < KEY_COUNT; no++) {
        const char *row = no == KEY_wal_archive_command ? NULL : overrides->stored.of[no];
        open[no] = row != NULL && (!is_read || overrides->problems[no][0] != '\0' ||
                                   !is_same(value_of(row), draft.values.of[no]));
        if (open[no] && is_edited(overrides, &draft, no)) {
            open[no] = false;
            note_problem(overrides, no,
                         "it was edited in " SETTINGS_OVERRIDES_NAME
                         "; SET or RESET it with ALTER SYSTEM");
        }
        has_open = has_open || open[no];
        if (open[no] && !is_read && !mends_file) {
            note_problem(overrides, no,
                         arena_printf(arena, SETTINGS_OVERRIDES_NAME ": %s", diag.message));
        }
    }
    if (!has_open || (!is_read && !mends_file)) {
        return !has_open;
    }
    draft_open_keys(overrides, &draft, open, arena);
    for (int no = 0; no < KEY_COUNT; no++) {
        has_changed = has_changed || draft.changed[no];
        is_complete = is_complete && (draft.changed[no] || !open[no]);
    }
    if (!has_changed) {
        return false;
    }
    diag_clear(&diag);
    bool is_saved = save_draft(overrides, &draft, arena, &diag) == STATUS_OK;
    bool is_taken = take_draft(overrides, &draft, &diag) == STATUS_OK;
    for (int no = 0; no < KEY_COUNT; no++) {
        if (draft.changed[no]) {
            note_problem(overrides, no, is_saved && is_taken ? "" : diag.message);
        }
    }
    return is_complete && is_saved && is_taken;
}

/* Until a node has caught up, its catalog may be older than its file. */
enum status
overrides__follow(struct overrides *overrides, struct waiter *waiter, bool mends_file,
                  struct diag *diag)
{
    struct services *services = overrides->services;
    bool has_caught_up = log_waits_has_caught_up(services->log_waits);
    int64_t now_ns = clock_monotonic_ns(services->env.clock);
    struct arena arena;
    arena_init(&arena);
    enum status status = follow_archive(overrides, waiter, &arena, diag);
    if (status == STATUS_OK && has_caught_up) {
        if (now_ns >= overrides->due_ns) {
            bool is_complete = follow_file(overrides, mends_file, &arena);
            overrides->due_ns = is_complete ? INT64_MAX : now_ns + RETRY_NS;
            memset(overrides->overrules_edit, 0, sizeof(overrides->overrules_edit));
        }
        logins_await_rules(overrides->logins, false);
        overrides__share_archivers(overrides, &arena);
        overrides__note_troubles(overrides, &arena);
    }
    arena_deinit(&arena);
    return status;
}

/* A repair begins no transaction, so that run of the node goes by its files. */
void
overrides_open(struct overrides *overrides, unsigned max_connections, bool is_repairing)
{
    overrides->max_connections = max_connections;
    if (is_repairing) {
        return;
    }
    struct arena arena;
    arena_init(&arena);
    overrides__read_archivers(overrides);
    logins_await_rules(overrides->logins, true);
    struct waiter *waiter = scheduler_waiter(overrides->services->scheduler, TASK_SETTINGS);
    struct diag ignored = {0}; /* the task tries again */
    STATUS_IGNORED(follow_archive(overrides, waiter, &arena, &ignored));
    arena_deinit(&arena);
}

void
overrides_run(struct overrides *overrides)
{
    struct services *services = overrides->services;
    struct waiter *waiter = scheduler_waiter(services->scheduler, TASK_SETTINGS);
    for (bool has_failed = false;
         scheduler_sleep(services->scheduler, TASK_SETTINGS, ROUND_NS);) {
        struct diag diag = {0};
        overrides__take_turn(overrides);
        enum status status = overrides__follow(overrides, waiter, false, &diag);
        overrides__end_turn(overrides);
        if (status != STATUS_OK && status != STATUS_CANCELLED && !has_failed) {
            log_warning(&services->log, "node", "the cluster's settings cannot be read: %s",
                        diag.message);
        }
        has_failed = status != STATUS_OK;
    }
}

void
overrides_begin_reload(struct overrides *overrides)
{
    overrides__take_turn(overrides);
}

/* The edit may have mended what kept a value out, or may have removed a value. */
void
overrides_end_reload(struct overrides *overrides)
{
    overrides->due_ns = 0;
    overrides__end_turn(overrides);
    scheduler_wake(overrides->services->scheduler, TASK_SETTINGS);
}

/* ---- for others ---- */

struct settings
overrides_in_force(struct overrides *overrides, struct arena *arena)
{
    struct settings settings = logins_settings(overrides->logins, arena);
    settings.wal_archive_command = archiver_command(overrides->archiver, arena);
    settings.server_max_connections = overrides->max_connections;
    return settings;
}

const char *
overrides_for_new_member(struct overrides *overrides, struct arena *arena,
                         struct settings *own_out)
{
    struct override_values values = {0};
    struct draft own;
    struct diag ignored = {
        0}; /* the values in force stand in for a configuration with a fault */
    bool has_any = false;
    overrides__take_turn(overrides);
    STATUS_IGNORED(begin_draft(overrides, &own, arena, &ignored));
    for (int no = 0; no < KEY_COUNT; no++) {
        if (no != KEY_wal_archive_command && value_of(overrides->stored.of[no]) != NULL) {
            values.of[no] = arena_strdup(arena, overrides->stored.of[no]);
            edit_draft(&own, no, KEY_IS_RESET);
            has_any = true;
        }
    }
    *own_out = logins_settings(overrides->logins, arena);
    overrides__end_turn(overrides);
    if (has_any && load_draft(overrides, &own, arena, &ignored) == STATUS_OK) {
        for (int no = 0; no < KEY_COUNT; no++) {
            if (own.changed[no]) {
                override_key_copy(no, &own.fresh, own_out);
            }
        }
    }
    return has_any ? override_file_format(&values, arena) : NULL;
}
