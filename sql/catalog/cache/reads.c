/* reads.c: see reads.h. SPDX-License-Identifier: Apache-2.0 */
#include "sql/catalog/cache/reads.h"
#include "base/hash.h"
#include "sql/catalog/access/roles.h"
#include "sql/catalog/builtin.h"
#include "sql/catalog/cache/generation.h"
#include "sql/catalog/objects/foreign.h"
#include "sql/catalog/rows/temporary.h"
#include "storage/heap/table.h"
#include "storage/store.h"
#include "storage/txn/catalog_keys.h"

#define NOTES_MAX 512U /* they are searched one by one; a plan with more is made anew */
#define NO_CSN UINT64_MAX

/* A question with its answer. Its key lies in catalog_reads.keys. */
struct note {
    catalog_ask_fn *ask;
    uint32_t numbers[4];
    uint32_t key_offset, key_size;
    uint64_t answer;
    struct cached_table *found; /* by a plan's look-up of a relation; else NULL */
};

/* All that a plan reads of these catalogs is noted. A change of any other voids all plans. */
/* clang-format off */
static const uint32_t noted_catalogs[] = {
    PG_CLASS_OID, PG_ATTRIBUTE_OID, PG_ATTRDEF_OID, PG_CONSTRAINT_OID, PG_INDEX_OID,
    PG_DEPEND_OID, PG_SEQUENCE_OID, PG_STATISTIC_OID, PG_REWRITE_OID, INHERIT_OID,
    PARTITION_KEY_OID, RUSTYDB_POLICY_OID, RUSTYDB_TRIGGER_OID, RUSTYDB_COMMENT_OID,
    LARGE_OBJECT_OID, PG_LARGEOBJECT_OID, RUSTYDB_FUNCTION_OID, FUNCTION_CONFIG_OID,
    RUSTYDB_TYPE_OID, PG_ENUM_OID, PG_NAMESPACE_OID, PG_AUTHID_OID, ROLE_MEMBER_OID,
    ROLE_SETTING_OID, RUSTYDB_ACL_OID, DEFAULT_ACL_OID, RUSTYDB_EXTENSION_OID,
    RUSTYDB_FOREIGN_OID, RUSTYDB_EVENT_TRIGGER_OID, 0};
/* clang-format on */

void
catalog_watch_common(struct store *store)
{
    store_set_relation_catalogs(store, noted_catalogs);
}

/* It decides which questions are asked: the search path begins with the temporary schema. */
static uint64_t
hash_temporary(const struct sql_context *cx)
{
    if (!temporary_used(cx)) {
        return 0;
    }
    const struct temporary *own = cx->temporary;
    return hash64(slice_make(own->copies, own->copy_count * sizeof(*own->copies)),
                  (uint64_t)own->schema << 1 | own->has_permanent_parent);
}

struct catalog_reads *
catalog_reads_new(const struct sql_context *cx)
{
    struct catalog_reads *reads = arena_new(cx->arena, struct catalog_reads);
    reads->arena = cx->arena;
    reads->catalog = cx->catalog;
    reads->database = cx->database_id;
    reads->temporary = hash_temporary(cx);
    reads->is_incomplete = cx->off_path.v != 0;
    return reads;
}

static void
move_to_arena(struct catalog_reads *reads, struct buf *buf)
{
    struct buf moved = {.size = reads->is_incomplete ? 0 : buf->size};
    if (moved.size > 0) {
        moved.data = memcpy(arena_alloc(reads->arena, moved.size), buf->data, moved.size);
    }
    buf_deinit(buf);
    *buf = moved;
}

void
catalog_reads_finish(struct catalog_reads *reads)
{
    move_to_arena(reads, &reads->notes);
    move_to_arena(reads, &reads->keys);
    move_to_arena(reads, &reads->slots);
    reads->is_finished = true;
}

struct catalog_reads
catalog__begin_load(const struct catalog *holder)
{
    return (struct catalog_reads){
        .catalog = holder, .is_incomplete = holder->is_private || holder->shared != NULL};
}

void
catalog__finish_load(struct catalog_reads *reads, struct cached_table *table)
{
    reads->is_incomplete |= table == NULL;
    reads->arena = table == NULL ? NULL : &table->arena;
    catalog_reads_finish(reads);
    if (table != NULL) {
        table->stamp = reads->stamp;
    }
    if (table != NULL && !reads->is_incomplete) {
        table->reads =
            memcpy(arena_new(&table->arena, struct catalog_reads), reads, sizeof(*reads));
        atomic_init(&table->alike_csn, reads->catalog->csn.v);
    }
}

static size_t
note_count(const struct catalog_reads *reads)
{
    return reads->notes.size / sizeof(struct note);
}

static const struct note *
note_at(const struct catalog_reads *reads, size_t no)
{
    return (const struct note *)(const void *)reads->notes.data + no;
}

static struct slice
key_of(const struct catalog_reads *reads, const struct note *note)
{
    return slice_make(note->key_size == 0 ? NULL : reads->keys.data + note->key_offset,
                      note->key_size);
}

/* ---- noting ---- */

struct catalog_reads *
catalog__reads_of(const struct sql_context *cx)
{
    struct catalog_reads *reads = cx->reads;
    if (reads == NULL || reads->arena == NULL) {
        return reads;
    }
    reads->is_incomplete |= cx->catalog != reads->catalog || cx->txn == NULL ||
                            cx->database_id != reads->database || reads->is_finished;
    return reads->is_incomplete ? NULL : reads;
}

void
catalog_note_unknown_reads(const struct sql_context *cx)
{
    if (cx->reads != NULL) {
        cx->reads->is_incomplete = true;
    }
}

static bool
is_noted(const struct catalog_reads *reads, const struct catalog_question *question)
{
    for (size_t i = note_count(reads); i-- > 0;) {
        const struct note *note = note_at(reads, i);
        if (note->ask == question->ask &&
            memcmp(note->numbers, question->numbers, sizeof(note->numbers)) == 0 &&
            slice_equal(key_of(reads, note), question->key)) {
            return true;
        }
    }
    return false;
}

static void
add_note(struct catalog_reads *reads, const struct catalog_question *question, uint64_t answer,
         struct cached_table *found)
{
    struct note note = {.ask = question->ask,
                        .key_offset = (uint32_t)reads->keys.size,
                        .key_size = (uint32_t)question->key.size,
                        .answer = answer,
                        .found = found};
    memcpy(note.numbers, question->numbers, sizeof(note.numbers));
    buf_append(&reads->notes, &note, sizeof(note));
    buf_append(&reads->keys, question->key.data, question->key.size);
    reads->is_incomplete |= note_count(reads) > NOTES_MAX;
}

static void
add_to_stamp(struct catalog_reads *reads, uint64_t answer)
{
    reads->stamp = hash_word(reads->stamp ^ answer) + 1;
}

void
catalog__note_answer(struct catalog_reads *reads, const struct catalog_question *question,
                     uint64_t answer)
{
    if (reads == NULL) {
        return;
    }
    add_to_stamp(reads, answer);
    if (!reads->is_incomplete && !is_noted(reads, question)) {
        add_note(reads, question, answer, NULL);
    }
}

void
catalog__note_rows(struct catalog_reads *reads, const struct catalog_question *question,
                   uint64_t answer, uint16_t slot)
{
    if (reads->arena != NULL) {
        catalog__note_answer(reads, question, answer);
        return;
    }
    add_to_stamp(reads, answer);
    reads->is_incomplete |= slot == NO_KEY_SLOT;
    if (!reads->is_incomplete) {
        buf_append(&reads->slots, &slot, sizeof(slot));
    }
}

/* TRUNCATE and REINDEX change no row of a catalog. */
static uint64_t
stamp_with_storage(struct sql_context *cx, const struct cached_table *table)
{
    if (table == NULL) {
        return 0;
    }
    uint64_t stamp = hash_word(table->stamp ^ table_generation_no(cx->txn, table->def.id));
    for (unsigned i = 0; i < table->def.index_count; i++) {
        const struct object_id index = table->def.indexes[i].id;
        stamp = hash_word(stamp ^ table_generation_no(cx->txn, index));
        stamp = hash_word(stamp ^ index_usable(cx->txn, index));
        stamp = hash64(index_program_bytes(cx->txn, index), stamp);
    }
    return stamp;
}

/* catalog_ask_fn */
static enum status
ask_relation(struct sql_context *cx, const struct catalog_question *question,
             uint64_t *answer_out)
{
    struct cached_table *table = NULL;
    TRY(catalog__find_cached(cx, question->numbers[0], catalog__asked_name(question), &table));
    *answer_out = stamp_with_storage(cx, table);
    return STATUS_OK;
}

void
catalog__note_lookup(struct sql_context *cx, uint32_t key, const char *name,
                     struct cached_table *found)
{
    struct catalog_reads *reads = catalog__reads_of(cx);
    if (reads == NULL) {
        return;
    }
    const struct catalog_question question = {ask_relation, {key}, catalog__name_key(name)};
    const bool is_of_load = reads->arena == NULL;
    add_to_stamp(reads, found == NULL ? 0 : found->stamp);
    if (!reads->is_incomplete && !is_noted(reads, &question)) {
        add_note(reads, &question, stamp_with_storage(cx, found), is_of_load ? NULL : found);
    }
}

void
catalog__note_whole_scan(const struct sql_context *cx, uint32_t catalog)
{
    for (const uint32_t *id = noted_catalogs; cx->reads != NULL && *id != 0; id++) {
        cx->reads->is_incomplete |= *id == catalog;
    }
}

/* ---- asking ---- */

/* The catalog CSN of its permanent definitions; NO_CSN if other sessions do not share them. */
static uint64_t
shared_csn(const struct catalog *catalog)
{
    return catalog->shared != NULL ? catalog->shared->csn.v
           : catalog->is_private   ? NO_CSN
                                   : catalog->csn.v;
}

bool
catalog_reads_may_stand(const struct catalog_reads *reads, const struct catalog *before,
                        struct store *store)
{
    return !reads->is_incomplete && shared_csn(before) != NO_CSN &&
           store_common_catalog_csn(store) <= shared_csn(before);
}

static bool
is_answered_alike(struct sql_context *cx, const struct catalog_reads *reads,
                  const struct note *note)
{
    struct catalog_question question = {.ask = note->ask, .key = key_of(reads, note)};
    uint64_t answer = 0;
    memcpy(question.numbers, note->numbers, sizeof(question.numbers));
    return note->ask(cx, &question, &answer) == STATUS_OK && answer == note->answer;
}

/* Is it known without a load that the shared generation of `cx` has the same definition? */
static bool
is_unchanged(struct sql_context *cx, const struct cached_table *table)
{
    const struct catalog_reads *reads = table->reads;
    const uint64_t since = atomic_load(&table->alike_csn), now = shared_csn(cx->catalog);
    if (reads == NULL || now <= since) {
        return reads != NULL && now == since;
    }
    const uint16_t *slots = (const uint16_t *)(const void *)reads->slots.data;
    bool is = store_common_catalog_csn(cx->store) <= since;
    for (size_t i = 0; is && i < reads->slots.size / sizeof(*slots); i++) {
        is = catalog_key_csn(cx->store, slots[i]) <= since;
    }
    for (size_t i = 0; is && i < note_count(reads); i++) {
        is = is_answered_alike(cx, reads, note_at(reads, i));
    }
    return is;
}

/* The note is about a relation that was found. `cx` has shared definitions. */
static bool
is_found_alike(struct sql_context *cx, const struct catalog_reads *reads,
               const struct note *note)
{
    struct cached_table *table = note->found;
    const bool is_alike = is_unchanged(cx, table)
                              ? stamp_with_storage(cx, table) == note->answer
                              : is_answered_alike(cx, reads, note);
    if (is_alike && atomic_load(&table->alike_csn) < shared_csn(cx->catalog)) {
        atomic_store(&table->alike_csn, shared_csn(cx->catalog));
    }
    return is_alike;
}

/* With `uses_found`, the definitions that the reads have found are still there. */
static bool
are_alike(const struct catalog_reads *reads, const struct sql_context *cx, bool uses_found)
{
    if (reads->is_incomplete || cx->off_path.v != 0 || reads->temporary != hash_temporary(cx)) {
        return false;
    }
    struct arena arena;
    struct diag ignored;
    struct sql_context asking = *cx;
    arena_init(&arena);
    diag_clear(&ignored);
    asking.arena = &arena;
    asking.diag = &ignored;
    asking.reads = NULL;
    bool stands = true;
    for (size_t i = 0; stands && i < note_count(reads); i++) {
        const struct note *note = note_at(reads, i);
        stands = uses_found && note->found != NULL ? is_found_alike(&asking, reads, note)
                                                   : is_answered_alike(&asking, reads, note);
    }
    arena_deinit(&arena);
    return stands;
}

bool
catalog_reads_stand(const struct catalog_reads *reads, const struct catalog *before,
                    const struct sql_context *cx)
{
    return shared_csn(cx->catalog) != NO_CSN && shared_csn(cx->catalog) >= shared_csn(before) &&
           catalog_reads_may_stand(reads, before, cx->store) && are_alike(reads, cx, true);
}

bool
catalog_answers_alike(const struct catalog_reads *reads, const struct sql_context *cx)
{
    return are_alike(reads, cx, false);
}
