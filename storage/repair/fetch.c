/* fetch.c: the rows that a repair lacks come from another member at the same position.
 *
 * The store does not know which rows were on a bad page: the row map may be bad, too. It asks
 * for every row id that it has no row for. Those of deleted rows bring nothing.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/errors.h"
#include "storage/heap/walk.h"
#include "storage/repair/repair_internal.h"
#include "storage/store_apply.h"

#include <inttypes.h>

#define QUESTION_BYTES_MAX ((size_t)64 << 10)

struct fetching {
    struct repair *repair;
    struct hash128 proof;
    ask_rows_fn ask;
    void *arg;
    struct buf question, answer;
};

static bool
is_proven(const struct fetching *f)
{
    uint64_t position = 0;
    struct hash128 hash;
    store_state_hash(f->repair->store, &position, &hash);
    return hash128_equal(hash, f->proof);
}

/* The first row id of [from, end) that has a version or has none, as `wanted`; else `end`. */
static enum status
find_row(const struct heap *heap, uint64_t *row_io, uint64_t end, bool wanted,
         struct diag *diag)
{
    for (; *row_io < end; ++*row_io) {
        struct walk walk;
        bool there = false;
        walk_init(&walk, heap, (struct row_id){*row_io}, NULL);
        enum status status = walk_newest(&walk, &there, diag);
        walk_end(&walk);
        if (status != STATUS_OK || there == wanted) {
            return status;
        }
    }
    return STATUS_OK;
}

static enum status
make_question(struct buf *out, const struct heap *heap, uint64_t from, uint64_t *end_out,
              struct diag *diag)
{
    uint64_t end = MIN(atomic_load(&heap->body->next_row), from + QUESTION_ROWS_MAX);
    buf_clear(out);
    buf_u32(out, heap->table.v);
    buf_u8(out, heap->definition == NULL);
    size_t end_at = out->size;
    buf_u64(out, 0);
    while (from < end && out->size < QUESTION_BYTES_MAX) {
        TRY(find_row(heap, &from, end, false, diag));
        uint64_t first = from;
        TRY(find_row(heap, &from, end, true, diag));
        if (first < from) {
            buf_varint(out, first);
            buf_varint(out, from - first);
        }
    }
    put_u64(out->data + end_at, from);
    *end_out = from;
    return STATUS_OK;
}

/* Moves *from_io behind what the answer covers. */
static enum status
take_answer(struct fetching *f, const struct heap *heap, uint64_t *from_io, uint64_t end,
            struct diag *diag)
{
    struct reader in = reader_make(buf_slice(&f->answer));
    uint64_t next = read_u64(&in), least = *from_io;
    bool good = !in.failed && next > *from_io && next <= end;
    while (good && reader_left(&in) > 0) {
        const uint64_t word = read_varint(&in);
        struct row_view row = {.row = row_of_word(word), .revision = revision_of_word(word)};
        row.tuple = read_bytes(&in);
        good = !in.failed && row.row.v >= least && row.row.v < next &&
               row.revision <= ROW_REVISION_MAX &&
               row.tuple.size <= heap_tuple_max(heap->page_size);
        TRY(good ? repair__add_row(heap, row, diag) : STATUS_OK);
        f->repair->rows_fetched += good;
        least = row.row.v + 1;
    }
    *from_io = next;
    return good ? STATUS_OK
                : diag_fail(diag, STATUS_INVALID, SQLSTATE_PROTOCOL_VIOLATION,
                            "the other member sends other rows than were asked for");
}

static enum status
fetch_heap(struct fetching *f, const struct heap *heap, struct diag *diag)
{
    uint64_t from = 1, end = 0;
    while (heap->body->lacks_rows && from < atomic_load(&heap->body->next_row) &&
           !is_proven(f)) {
        TRY(make_question(&f->question, heap, from, &end, diag));
        TRY(f->ask(f->arg, buf_slice(&f->question), &f->answer, diag));
        TRY(take_answer(f, heap, &from, end, diag));
    }
    return STATUS_OK;
}

static enum status
fetch_table(struct repair *repair, struct generation *table, void *arg, struct diag *diag)
{
    struct heap rows = heap_of(repair->store, table), pieces;
    TRY(fetch_heap(arg, &rows, diag));
    return heap_of_pieces(&rows, &pieces) ? fetch_heap(arg, &pieces, diag) : STATUS_OK;
}

static enum status
declare_whole(struct repair *repair, struct generation *table, void *arg, struct diag *diag)
{
    UNUSED(repair);
    UNUSED(arg);
    UNUSED(diag);
    table->body->lacks_rows = false;
    if (body_pieces(table->body) != NULL) {
        body_pieces(table->body)->lacks_rows = false;
    }
    return STATUS_OK;
}

enum status
store_repair_fetch(struct repair *repair, struct hash128 proof, ask_rows_fn ask, void *arg,
                   struct diag *diag)
{
    struct fetching f = {.repair = repair, .proof = proof, .ask = ask, .arg = arg};
    /* A large transaction may have passed over a lacking row that it deletes. Its commit must
     * find that row, and so must apply all parts again. */
    (void)early_give_up(repair->store);
    enum status status = repair__each_table(repair, fetch_table, &f, diag);
    buf_deinit(&f.question);
    buf_deinit(&f.answer);
    TRY(status);
    if (!is_proven(&f)) {
        return diag_fail(diag, STATUS_CORRUPT, SQLSTATE_DATA_CORRUPTED,
                         "the rows do not add up to the other member's state hash at position "
                         "%" PRIu64,
                         store_applied_index(repair->store));
    }
    return repair__each_table(repair, declare_whole, NULL, diag);
}
