/* plan_shelf.c: see plan_shelf.h. SPDX-License-Identifier: Apache-2.0 */
#include "sql/session/plan_shelf.h"
#include "base/memory.h"
#include "sql/session/session_internal.h"
#include "sql/session/session_state.h"

#include <stdlib.h>

#define PART_COUNT 16U
#define PART_ENTRIES_MAX 64U
#define PART_BYTES_MAX ((size_t)2 << 20)
#define SHAPE_COUNT 4096U

/* Whom a plan suits. */
struct audience {
    uint32_t database, role;
    uint64_t meaning;
};

struct entry {
    struct shelved text;
    struct audience audience;
    size_t bytes;
};

struct part {
    struct mutex mu;         /* rank PLAN_CACHE; below it: the rest */
    _Atomic(unsigned) count; /* may be read without it */
    size_t bytes;
    struct entry entries[PART_ENTRIES_MAX]; /* the oldest first */
};

struct plan_shelf {
    struct part parts[PART_COUNT];
    _Atomic(uint32_t) shapes[SHAPE_COUNT];
};

struct plan_shelf *
plan_shelf_new(void)
{
    struct plan_shelf *shelf = calloc(1, sizeof(*shelf));
    ASSERT(shelf != NULL);
    for (unsigned i = 0; i < PART_COUNT; i++) {
        mutex_init(&shelf->parts[i].mu, LOCK_RANK_PLAN_CACHE);
    }
    return shelf;
}

static struct shelved
remove_entry(struct part *part, unsigned no)
{
    const struct shelved text = part->entries[no].text;
    const unsigned count = --part->count;
    part->bytes -= part->entries[no].bytes;
    memmove(&part->entries[no], &part->entries[no + 1], (count - no) * sizeof(struct entry));
    return text;
}

/* Adds `entry`, and drops older ones until it fits. NULL: drops all. A plan keeps its
 * generation of definitions alive, so those of another generation are dropped, too. */
static void
renew_part(struct part *part, const struct entry *entry)
{
    struct sql_prepared *dropped[PART_ENTRIES_MAX];
    unsigned dropped_count = 0;
    const struct plan_unit *new =
        entry == NULL ? NULL : entry->text.prepared->statements[0].unit;
    mutex_lock(&part->mu);
    while (part->count > 0 &&
           (new == NULL || part->count == PART_ENTRIES_MAX ||
            part->bytes + entry->bytes > PART_BYTES_MAX ||
            catalog_csn(part->entries[0].text.prepared->statements[0].unit->catalog).v !=
                catalog_csn(new->catalog).v)) {
        dropped[dropped_count++] = remove_entry(part, 0).prepared;
    }
    if (entry != NULL) {
        part->entries[part->count++] = *entry;
        part->bytes += entry->bytes;
    }
    mutex_unlock(&part->mu);
    for (unsigned i = 0; i < dropped_count; i++) {
        prepared_unref(dropped[i]);
    }
}

static void
drop_all(struct plan_shelf *shelf)
{
    for (unsigned i = 0; i < PART_COUNT; i++) {
        renew_part(&shelf->parts[i], NULL);
    }
}

void
plan_shelf_delete(struct plan_shelf *shelf)
{
    drop_all(shelf);
    for (unsigned i = 0; i < PART_COUNT; i++) {
        mutex_deinit(&shelf->parts[i].mu);
    }
    free(shelf);
}

static struct audience
audience_of(const struct sql_session *session)
{
    return (struct audience){session->cx.database_id, sql_role(&session->cx),
                             settings_hash_meaning(&session->settings)};
}

/* Is it one query with a current plan, which nothing else of the session refers to? */
static bool
suits_others(const struct sql_session *session, const struct sql_prepared *prepared)
{
    const struct plan_unit *unit = prepared->count == 1 ? prepared->statements[0].unit : NULL;
    return unit != NULL && statement_is_query(prepared->statements[0].ast) &&
           prepared->reference_count == 1 && unit->reference_count == 1 &&
           !session->is_of_node && !unit->literals_untold && unit->first_catalog == NULL &&
           !catalog_is_private(unit->catalog) && !catalog_has_temporary(unit->catalog) &&
           prepared__is_current(session, prepared) &&
           prepared__bytes(prepared) <= PART_BYTES_MAX / 4;
}

void
plan_shelf_put(struct sql_session *session, struct shelved text)
{
    struct plan_shelf *shelf = session->engine->plan_shelf;
    const bool has_room = memory_is_plentiful();
    if (!has_room) {
        drop_all(shelf);
    }
    if (!has_room || !suits_others(session, text.prepared)) {
        prepared_unref(text.prepared);
        return;
    }
    struct plan_unit *unit = text.prepared->statements[0].unit;
    execution_close(unit->idle);
    unit->idle = NULL;
    const struct entry entry = {text, audience_of(session), prepared__bytes(text.prepared)};
    renew_part(&shelf->parts[text.hash % PART_COUNT], &entry);
}

/* Replaces what only meant something in the former session. */
static void
adopt(struct sql_session *session, struct sql_prepared *prepared)
{
    struct plan_unit *unit = prepared->statements[0].unit;
    prepared->text_no = ++session->cache.last_text_no;
    prepared->calls.version = 0;
    unit->meaning_changes = session->settings.meaning_changes;
    unit->style_changes = unit->literals.style_changes = session->settings.style_changes;
    unit->literals.style = session->settings.style;
}

struct shelved
plan_shelf_take(struct sql_session *session, uint64_t hash, shelved_fits_fn *fits,
                const void *arg)
{
    struct part *part = &session->engine->plan_shelf->parts[hash % PART_COUNT];
    struct shelved found = {0};
    if (atomic_load_explicit(&part->count, memory_order_relaxed) == 0 || session->is_of_node) {
        return found;
    }
    const struct audience own = audience_of(session);
    mutex_lock(&part->mu);
    for (unsigned i = part->count; found.prepared == NULL && i-- > 0;) {
        const struct entry *entry = &part->entries[i];
        if (entry->text.hash == hash && memcmp(&entry->audience, &own, sizeof(own)) == 0 &&
            fits(session, &entry->text, arg)) {
            found = remove_entry(part, i);
        }
    }
    mutex_unlock(&part->mu);
    if (found.prepared != NULL) {
        adopt(session, found.prepared);
    }
    return found;
}

bool
plan_shelf_note_shape(struct sql_session *session, uint64_t hash)
{
    _Atomic(uint32_t) *last = &session->engine->plan_shelf->shapes[hash % SHAPE_COUNT];
    const uint32_t mark = (uint32_t)(hash >> 32);
    return atomic_exchange_explicit(last, mark, memory_order_relaxed) == mark;
}
