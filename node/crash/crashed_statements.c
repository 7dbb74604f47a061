/* crashed_statements.c: see crashed_statements.h.
 *
 * An entry counts its crashes and lifts together: an odd count means refused. Two lists merge
 * by the higher count, so the nodes agree without clocks, whatever the order of their messages.
 * A node with entries tells the others a digest each second, and its entries when they differ.
 *
 * Message: u64 the binary | u64 the digest | none or all entries, as in the file.
 * SPDX-License-Identifier: Apache-2.0 */
#include "node/crash/crashed_statements.h"
#include "base/errors.h"
#include "base/hash.h"
#include "base/record_file.h"
#include "node/crash/crash_report.h"
#include "node/rpc/peer_calls.h"
#include "node/services/services.h"
#include "node/views/views.h"
#include "sql/crash_key.h"

#include <inttypes.h>
#include <stdlib.h>

#define ENTRIES_MAX 256U /* then lifted ones go first, and else the oldest */

struct entry {
    struct crashed_statement crash;
    uint64_t change_count;
};

struct crashed_statements {
    struct services *services;
    uint64_t binary;
    _Atomic(unsigned) refused_count;
    struct mutex file_mu; /* held from reading the list until it is written */
    struct mutex mu;
    /* guarded by mu */
    struct entry *entries; /* in the order of compare_entries() */
    unsigned count;
    bool is_unsaved, is_unshared;
};

static bool
is_refused(const struct entry *entry)
{
    return entry->change_count % 2 == 1;
}

/* What the operator names it by. It fits a JSON number. */
static int64_t
id_of(const char *role, uint64_t fingerprint)
{
    return (int64_t)(hash64(slice_from_text(role), fingerprint) >> 16);
}

static struct entry *
find(struct crashed_statements *list, int64_t id)
{
    for (unsigned i = 0; i < list->count; i++) {
        const struct crashed_statement *crash = &list->entries[i].crash;
        if (id_of(crash->role, crash->fingerprint) == id) {
            return &list->entries[i];
        }
    }
    return NULL;
}

static int
compare_entries(const void *one, const void *other)
{
    const struct entry *a = one, *b = other;
    if (is_refused(a) != is_refused(b)) {
        return is_refused(a) ? -1 : 1;
    }
    return (a->crash.crashed_us < b->crash.crashed_us) -
           (a->crash.crashed_us > b->crash.crashed_us);
}

/* Under mu. */
static void
merge(struct crashed_statements *list, const struct entry *entry)
{
    struct entry *known = find(list, id_of(entry->crash.role, entry->crash.fingerprint));
    bool is_news = known == NULL || entry->change_count > known->change_count ||
                   (entry->change_count == known->change_count &&
                    entry->crash.crashed_us > known->crash.crashed_us);
    if (!is_news || entry->crash.binary != list->binary) {
        return;
    }
    if (known == NULL) {
        list->entries = realloc(list->entries, (list->count + 1) * sizeof(*entry));
        ASSERT(list->entries != NULL);
        known = &list->entries[list->count++];
    }
    *known = *entry;
    qsort(list->entries, list->count, sizeof(*entry), compare_entries);
    list->count = MIN(list->count, ENTRIES_MAX);
    unsigned refused_count = 0;
    while (refused_count < list->count && is_refused(&list->entries[refused_count])) {
        refused_count++;
    }
    atomic_store(&list->refused_count, refused_count);
    list->is_unsaved = true;
}

/* ---- as bytes; under mu ---- */

static void
write_entries(const struct crashed_statements *list, struct buf *out)
{
    for (unsigned i = 0; i < list->count; i++) {
        size_t start = file_record_begin(out);
        crashed_statement_write(&list->entries[i].crash, out);
        buf_u64(out, list->entries[i].change_count);
        file_record_end(out, start);
    }
}

static void
merge_entries(struct crashed_statements *list, struct reader records)
{
    for (struct reader fields; file_record_next(&records, &fields);) {
        struct entry entry;
        bool is_whole = crashed_statement_read(&fields, &entry.crash);
        entry.change_count = read_u64(&fields);
        if (is_whole && !fields.failed) {
            merge(list, &entry);
        }
    }
}

static uint64_t
digest_of(const struct crashed_statements *list)
{
    uint64_t digest = 0;
    for (unsigned i = 0; i < list->count; i++) {
        const struct entry *entry = &list->entries[i];
        digest += hash_word(entry->crash.fingerprint + (uint64_t)entry->crash.crashed_us +
                            entry->change_count);
    }
    return digest;
}

static void
write_message(const struct crashed_statements *list, bool with_entries, struct buf *out)
{
    buf_u64(out, list->binary);
    buf_u64(out, digest_of(list));
    if (with_entries) {
        write_entries(list, out);
    }
}

/* ---- the file ---- */

static struct record_file
list_file(struct crashed_statements *list)
{
    return (struct record_file){&list->services->env, list->services->settings.paths_data_dir,
                                "crashed-statements", "RDBCRSH1"};
}

static bool
save_if_changed(struct crashed_statements *list)
{
    const struct record_file file = list_file(list);
    struct buf bytes = BUF_EMPTY;
    mutex_lock(&list->file_mu);
    mutex_lock(&list->mu);
    bool is_saved = !list->is_unsaved;
    list->is_unsaved = false;
    if (!is_saved) {
        write_entries(list, &bytes);
    }
    mutex_unlock(&list->mu);
    if (!is_saved) {
        is_saved = record_file_write(&file, buf_slice(&bytes), &(struct diag){0}) == STATUS_OK;
        mutex_lock(&list->mu);
        list->is_unsaved |= !is_saved;
        mutex_unlock(&list->mu);
    }
    mutex_unlock(&list->file_mu);
    buf_deinit(&bytes);
    return is_saved;
}

static void
take_note(struct crashed_statements *list)
{
    struct entry entry = {.change_count = 1};
    if (!crash_note_read(list->services, &entry.crash)) {
        return;
    }
    int64_t id = id_of(entry.crash.role, entry.crash.fingerprint);
    const struct entry *known = find(list, id);
    entry.change_count |= known != NULL ? known->change_count : 0;
    merge(list, &entry);
    if (entry.crash.binary == list->binary) {
        log_warning(&list->services->log, "node",
                    "this statement of role \"%s\" has crashed the node, and is refused until "
                    "rustydb_allow_statement(%" PRId64 "): %s",
                    entry.crash.role, id, entry.crash.text);
    }
    if (save_if_changed(list)) {
        crash_note_remove(list->services);
    }
}

struct crashed_statements *
crashed_statements_new(struct services *services)
{
    struct crashed_statements *list = arena_new(&services->arena, struct crashed_statements);
    list->services = services;
    mutex_init(&list->file_mu, LOCK_RANK_CRASHES_FILE);
    mutex_init(&list->mu, LOCK_RANK_LEAF);
    return list;
}

void
crashed_statements_open(struct crashed_statements *list)
{
    list->binary = crash_binary_id();
    const struct record_file file = list_file(list);
    struct buf bytes = BUF_EMPTY;
    record_file_read(&file, &bytes);
    merge_entries(list, reader_make(buf_slice(&bytes)));
    buf_deinit(&bytes);
    list->is_unsaved = false;
    if (!list->services->is_simulated) {
        take_note(list);
        crash_report_begin(list->services);
    }
    list->is_unshared = list->count > 0;
}

void
crashed_statements_delete(struct crashed_statements *list)
{
    crash_report_end(list->services);
    mutex_deinit(&list->mu);
    mutex_deinit(&list->file_mu);
    free(list->entries);
}

/* ---- the other nodes ---- */

/* Stores the list, and compares it with those of the other nodes. */
void
crashed_statements_watch(struct crashed_statements *list)
{
    struct buf message = BUF_EMPTY;
    UNUSED(save_if_changed(list)); /* it is tried again */
    mutex_lock(&list->mu);
    if (list->count > 0 || list->is_unshared) {
        write_message(list, list->is_unshared, &message);
    }
    list->is_unshared = false;
    mutex_unlock(&list->mu);
    if (message.size > 0) {
        peer_tell_all(list->services, PEER_CALL_CRASHED_STATEMENTS, buf_slice(&message));
    }
    buf_deinit(&message);
}

void
crashed_statements_hear(struct crashed_statements *list, struct peer_caller caller,
                        struct slice body)
{
    struct reader in = reader_make(body);
    uint64_t binary = read_u64(&in), digest = read_u64(&in);
    if (!in.failed && binary == list->binary) {
        mutex_lock(&list->mu);
        merge_entries(list, in);
        list->is_unshared |= digest != digest_of(list);
        mutex_unlock(&list->mu);
    }
    peer_reply(list->services, caller, slice_from_text(""));
}

/* ---- sessions ---- */

unsigned
crashed_statements_count(struct crashed_statements *list)
{
    return atomic_load_explicit(&list->refused_count, memory_order_relaxed);
}

enum status
crashed_statements_check(struct crashed_statements *list, const char *role,
                         struct slice statement, struct diag *diag)
{
    if (LIKELY(crashed_statements_count(list) == 0)) {
        return STATUS_OK;
    }
    int64_t id = id_of(role, sql_crash_fingerprint(statement));
    enum status status = STATUS_OK;
    mutex_lock(&list->mu);
    const struct entry *entry = find(list, id);
    if (entry != NULL && is_refused(entry)) {
        status = diag_fail(diag, STATUS_INVALID, SQLSTATE_OBJECT_NOT_IN_PREREQUISITE_STATE,
                           "statement is refused because it has crashed a server");
        diag_detail(diag,
                    "Node \"%s\" crashed at %.19sZ while role \"%s\" ran this statement, with "
                    "any literals.",
                    entry->crash.node, wall_time_text(entry->crash.crashed_us).text, role);
        diag_hint(
            diag,
            "That is a fault of RustyDB; the node's log has the details. A superuser lifts the "
            "refusal with SELECT rustydb_allow_statement(%" PRId64 ").",
            id);
    }
    mutex_unlock(&list->mu);
    return status;
}

enum status
crashed_statements_allow(struct crashed_statements *list, struct waiter *waiter, int64_t id,
                         bool *was_refused_out, struct diag *diag)
{
    struct buf message = BUF_EMPTY;
    TRY(waiter_before_io(diag));
    mutex_lock(&list->mu);
    const struct entry *known = find(list, id);
    *was_refused_out = known != NULL && is_refused(known);
    if (*was_refused_out) {
        merge(list, &(struct entry){known->crash, known->change_count + 1});
        write_message(list, true, &message);
    }
    mutex_unlock(&list->mu);
    if (!*was_refused_out) {
        return STATUS_OK;
    }
    log_info(&list->services->log, "node", "the refusal of statement %" PRId64 " is lifted",
             id);
    UNUSED(save_if_changed(list));
    struct cluster_state state;
    struct peer_replies replies;
    cluster_state(list->services->cluster, &state);
    const struct peer_call call = {
        .kind = PEER_CALL_CRASHED_STATEMENTS, .body = buf_slice(&message), .waiter = waiter};
    enum status status = peer_call_all(list->services, &state, &call, &replies, diag);
    if (status == STATUS_OK) {
        peer_replies_deinit(&replies);
    }
    buf_deinit(&message);
    return status;
}

static enum status
refused_rows(void *arg, struct view_writer *out)
{
    struct crashed_statements *list = arg;
    struct entry *entries = arena_array(out->cx->arena, struct entry, ENTRIES_MAX);
    mutex_lock(&list->mu);
    unsigned count = atomic_load(&list->refused_count);
    for (unsigned i = 0; i < count; i++) {
        entries[i] = list->entries[i];
    }
    mutex_unlock(&list->mu);
    for (unsigned i = 0; i < count; i++) {
        const struct crashed_statement *crash = &entries[i].crash;
        view_put_int(out, id_of(crash->role, crash->fingerprint));
        view_put_text_from(out, DATABASE_UTF8, crash->role);
        view_put_text(out, crash->text);
        view_put_text(out, crash->node);
        view_put_time(out, crash->crashed_us);
    }
    return STATUS_OK;
}

/* Statements that are refused because they have crashed a node: [more](crashes.md). Needs
 * `pg_read_all_stats`. */
const struct view_definition refused_statements_view = {
    .columns = "statement_id int8, role_name text, statement text, node_name text, "
               "crashed_at timestamptz",
    .rows = refused_rows,
    .for_monitors = true,
};
