/* keys.c: index entries of a row that changed, and the unique check (rule 8). The check runs
 * under the latch of the leaf that every writer of this key must latch; what it cannot decide
 * (a writer in progress) is waited for outside, then everything is asked anew. Long chains,
 * long values and many rows on disk are read outside as well, under a watch (key_claims.h).
 * SPDX-License-Identifier: Apache-2.0 */
#include "storage/heap/index/keys.h"
#include "base/errors.h"
#include "storage/btree/key.h"
#include "storage/btree/key_pieces.h"
#include "storage/heap/heap_memory.h"
#include "storage/heap/index/key_claims.h"
#include "storage/heap/index/row_keys.h"
#include "storage/heap/long_value.h"
#include "storage/heap/serial_keys.h"
#include "storage/heap/version.h"
#include "storage/heap/walk.h"
#include "storage/store_shared.h"

void
scratch_init(struct scratch *scratch, size_t bound)
{
    scratch->buf = (struct buf){.data = scratch->space, .capacity = sizeof(scratch->space)};
    if (bound > sizeof(scratch->space)) {
        scratch->buf = BUF_EMPTY;
        (void)buf_reserve(&scratch->buf, bound);
    }
}

void
scratch_deinit(struct scratch *scratch)
{
    if (scratch->buf.data != scratch->space) {
        buf_deinit(&scratch->buf);
    }
}

/* No column's key is longer than twice its bytes and a few more. What is computed may be longer
 * than its row: its key must lie where it can grow, which a scratch's own space cannot. */
size_t
key_bound(const struct heap *heap, const struct index_definition *definition,
          struct slice tuple)
{
    size_t bound =
        definition->column_count * (2 * (tuple.size + heap->definition->missing.size) + 16);
    return definition->program.size == 0 ? bound : MAX(bound, SCRATCH_BYTES + 1);
}

/* Equal bytes have equal keys; the same key from other bytes (1.0, 1.00; a text that is packed
 * in one of them) costs an entry that is there already. */
bool
keys_equal(const struct heap *heap, const struct index_definition *definition, struct slice a,
           struct slice b)
{
    struct column_value a_values[TUPLE_COLUMNS_MAX], b_values[TUPLE_COLUMNS_MAX];
    unsigned count = key_columns_needed(definition);
    ASSERT(count <= heap->definition->column_count);
    table_decode_row(heap->definition, a, count, a_values);
    table_decode_row(heap->definition, b, count, b_values);
    for (unsigned i = 0; i < index_source_count(definition); i++) {
        uint16_t no = index_source(definition, i);
        if (no == COLUMN_COMPUTED) {
            continue; /* of columns that are compared, too */
        }
        const struct column_value *x = &a_values[no], *y = &b_values[no];
        if (x->is_null != y->is_null ||
            (!x->is_null && (x->form != y->form || !slice_equal(x->bytes, y->bytes)))) {
            return false;
        }
    }
    return true;
}

enum status
terms_of_version(struct term_set *out, const struct heap *heap,
                 const struct index_definition *definition, struct slice tuple,
                 struct diag *diag)
{
    struct key_source source = {0};
    enum status status = key_source_plain(&source, heap, definition, &tuple, diag);
    if (status == STATUS_OK) {
        struct diag ignored;
        diag_clear(&ignored);
        STATUS_IGNORED(terms_from_tuple(out, definition, heap->definition, tuple, &ignored));
    }
    key_source_deinit(&source);
    return status;
}

/* ---- unique check ---- */
struct unique_check {
    const struct key_writer *writer;
    const struct index_definition *definition;
    struct slice key;
    struct slice piece;    /* the last one of the key: its entries are asked */
    struct xid wait_for;   /* 0: nobody */
    bool is_new;           /* the version in the way is of this very command */
    bool is_seen;          /* it is the transaction's own, or its snapshot shows it */
    struct csn written_at; /* its commit; 0: it is the transaction's own */
    struct key_source source;
    unsigned misses;         /* of the pool, inside the gate */
    struct key_watch *watch; /* NULL until rows must be read outside the gate */
};

#define VERSION_STEPS 200U /* of a look at one version, for waiter_progress() */

/* The check cannot be decided here: wait_for must end or, if that is 0, the other rows must be
 * read outside the gate. */
#define MUST_WAIT STATUS_TIMEOUT

static enum status
conflict(struct unique_check *check, struct row_id other, struct diag *diag)
{
    if (check->writer->result != NULL) {
        check->writer->result->conflicting = check->definition->index;
        check->writer->result->conflicting_row = other;
        check->writer->result->csn = check->written_at;
        check->writer->result->conflicting_is_new = check->is_new;
        check->writer->result->conflicting_is_seen = check->is_seen;
    }
    return diag_fail(diag, STATUS_CONFLICT, SQLSTATE_UNIQUE_VIOLATION,
                     "duplicate key value violates unique index %u",
                     check->definition->index.v);
}

/* *known_out false: a long value must be read first. */
static bool
has_key(struct unique_check *check, struct slice tuple, bool *known_out)
{
    const struct heap *heap = check->writer->heap;
    struct scratch scratch;
    *known_out = key_source_tuple(&check->source, heap, check->definition, &tuple);
    if (!*known_out) {
        return false;
    }
    scratch_init(&scratch, key_bound(heap, check->definition, tuple));
    enum key_form form =
        key_of_version(&scratch.buf, check->definition, heap->definition, tuple);
    bool equal = form != KEY_ABSENT && slice_equal(buf_slice(&scratch.buf), check->key);
    scratch_deinit(&scratch);
    key_source_forget(&check->source);
    return equal;
}

/* xid in xmin or xmax as this transaction's writer sees it. */
static enum xid_state
writer_state(const struct txn *txn, struct store *store, uint64_t value, bool is_csn,
             bool *mine_out, struct csn *csn_out)
{
    *mine_out = !is_csn && txn_is_mine(txn, (struct xid){value});
    return *mine_out ? XID_RUNNING : version_writer_state(store, value, is_csn, csn_out);
}

enum finding {
    FINDING_OLDER,
    FINDING_FREE,
    FINDING_TAKEN,
    FINDING_WAIT,
    FINDING_ENDED,
    FINDING_UNREAD
};

/* One version of the other row, newest first. FINDING_ENDED: the transaction that ended the
 * version had committed at *ended_out, perhaps after the version was read. */
static enum finding
judge_other(struct unique_check *check, const struct version *version, struct csn *ended_out)
{
    const struct heap *heap = check->writer->heap;
    const struct txn *txn = check->writer->txn;
    bool mine;
    if ((version->flags & VERSION_DEAD) != 0) {
        return FINDING_OLDER;
    }
    enum xid_state state =
        writer_state(txn, heap->store, version->xmin,
                     (version->flags & VERSION_XMIN_IS_CSN) != 0, &mine, ended_out);
    if (state == XID_ABORTED) {
        return FINDING_OLDER;
    }
    bool known;
    bool same = has_key(check, version->tuple, &known);
    if (!known) {
        return FINDING_UNREAD;
    }
    check->is_new = mine && !txn_sees(txn, (struct xid){version->xmin}, version->cmin);
    check->written_at = mine ? (struct csn){0} : *ended_out;
    check->is_seen = mine || version_visible(txn, version);
    if (state == XID_RUNNING && !mine) {
        check->wait_for.v = version->xmin;
        return same ? FINDING_WAIT : FINDING_OLDER; /* the older one is back if it aborts */
    }
    if (!same) {
        return FINDING_FREE;
    }
    if (version->xmax == 0) {
        return FINDING_TAKEN;
    }
    state = writer_state(txn, heap->store, version->xmax,
                         (version->flags & VERSION_XMAX_IS_CSN) != 0, &mine, ended_out);
    if (state == XID_ABORTED) {
        return FINDING_TAKEN;
    }
    if (state == XID_RUNNING && !mine) {
        check->wait_for.v = version->xmax;
        return FINDING_WAIT;
    }
    return mine ? FINDING_FREE : FINDING_ENDED;
}

/* A version that was ended says that its row has gone only if its writer had committed before
 * the walk began: else the row may have a successor with the same key, which the walk came too
 * early to see. So the walk is repeated until it meets the end that the one before it met. */
static enum status
judge_chain(struct unique_check *check, struct walk *walk, enum finding *finding_out,
            struct diag *diag)
{
    struct csn met = {0}, ended = {0};
    do {
        bool there = false;
        if (walk_is_too_long(walk)) {
            *finding_out = FINDING_UNREAD;
            return STATUS_OK;
        }
        TRY(walk->warm == NULL ? waiter_progress(VERSION_STEPS, diag) : STATUS_OK);
        TRY(walk_step(walk, &there, diag));
        *finding_out = there ? judge_other(check, &walk->version, &ended) : FINDING_FREE;
        while (*finding_out == FINDING_UNREAD && walk->warm == NULL) {
            TRY(key_source_read(&check->source, walk->heap, diag));
            *finding_out = judge_other(check, &walk->version, &ended);
        }
        if (*finding_out == FINDING_ENDED && ended.v != met.v) {
            met = ended;
            *finding_out = FINDING_OLDER;
            walk_end(walk); /* the next step begins at the row map */
        }
    } while (*finding_out == FINDING_OLDER);
    return STATUS_OK;
}

/* `warm` NULL: outside the gate. */
static enum status
check_row(struct unique_check *check, struct row_id other, struct warm *warm, struct diag *diag)
{
    struct walk walk;
    enum finding finding = FINDING_FREE;
    walk_init(&walk, check->writer->heap, other, warm);
    enum status status = judge_chain(check, &walk, &finding, diag);
    walk_end(&walk);
    key_source_forget(&check->source);
    if (status == STATUS_OK && finding == FINDING_WAIT && !check->writer->never_waits) {
        return MUST_WAIT;
    }
    check->wait_for.v = 0;
    TRY(status);
    if (finding == FINDING_TAKEN || finding == FINDING_WAIT) {
        return conflict(check, other, diag);
    }
    return finding == FINDING_UNREAD ? MUST_WAIT : STATUS_OK;
}

/* key_claims.h says why such a row need not be read. */
static bool
may_pass(const struct unique_check *check, struct row_id other)
{
    struct key_claims *claims = heap_memory_claims(check->writer->heap);
    return key_batches_pass(claims, other) ||
           (check->watch != NULL && key_watch_has(claims, check->watch, other));
}

/* Runs under the leaf's latch. Each miss starts the check over with the key's first entry, so
 * it may never end once the rows' pages no longer fit `warm`. */
static enum status
check_other(void *arg, struct row_id other, struct diag *diag)
{
    struct unique_check *check = arg;
    if (may_pass(check, other)) {
        return STATUS_OK;
    }
    enum status status = check_row(check, other, check->writer->warm, diag);
    return status == STATUS_AGAIN && ++check->misses > WARM_PAGES_MAX ? MUST_WAIT : status;
}

/* The same holds for the key's leaves. A watch has read them all. */
static enum status
lacks_leaf(void *arg)
{
    struct unique_check *check = arg;
    if (check->watch != NULL && !atomic_load(&check->watch->is_outdated)) {
        return STATUS_OK;
    }
    check->wait_for.v = 0;
    return ++check->misses > WARM_PAGES_MAX ? MUST_WAIT : STATUS_AGAIN;
}

static void
tell_passed(void *arg, struct btree_entry entry)
{
    const struct unique_check *check = arg;
    key_watches_outdate(heap_memory_claims(check->writer->heap), entry.key);
}

static enum status
check_other_outside(struct unique_check *check, struct row_id other, struct diag *diag)
{
    struct key_claims *claims = heap_memory_claims(check->writer->heap);
    if (other.v == check->writer->row.v || may_pass(check, other)) {
        return STATUS_OK;
    }
    if (check->watch != NULL) {
        key_watch_set(claims, check->watch, other, true);
    }
    enum status status = check_row(check, other, NULL, diag);
    if (check->watch != NULL && status != STATUS_OK) {
        key_watch_set(claims, check->watch, other, false);
    }
    return status;
}

static enum status
admit(void *arg, struct diag *diag)
{
    struct unique_check *check = arg;
    struct xid xid;
    return txn_row_xid(check->writer->txn, check->writer->heap->table, &xid, diag);
}

/* Is the index good for this writer? A unique one that lacks entries would let a key in twice:
 * so a session waits until it is filled, and is refused when it never will be. Apply does
 * neither: the primary has checked. */
static enum status
settle_uniqueness(const struct key_writer *writer, const struct generation *index,
                  struct diag *diag)
{
    if (writer->txn == NULL || !(index->index_def->unique || index->index_def->deferrable)) {
        return STATUS_OK;
    }
    if (UNLIKELY(generation_index_state(index) == INDEX_BUILDING)) {
        if (writer->warm != NULL) {
            warm_release(writer->warm);
        }
        TRY(index_wait_filled(writer->txn, index, diag));
    }
    if (UNLIKELY(generation_index_state(index) == INDEX_INVALID)) {
        enum status status =
            diag_fail(diag, STATUS_CONFLICT, SQLSTATE_INDEX_CORRUPTED,
                      "unique index %u could not be built on this node", index->id.v);
        diag_hint(diag, "Drop it and create it again, or make another node the primary.");
        return status;
    }
    return STATUS_OK;
}

/* All entries of the key, asked one by one. */
static enum status
ask_entries(struct unique_check *check, struct btree_cursor *cursor, struct diag *diag)
{
    for (;;) {
        TRY(btree_cursor_next(cursor, diag));
        if (cursor->count == 0) {
            return STATUS_OK;
        }
        for (unsigned i = 0; i < cursor->count; i++) {
            struct btree_entry entry = btree_cursor_entry(cursor, i);
            if (slice_equal(entry.key, check->piece)) {
                TRY(check_other_outside(check, entry.row, diag));
            }
        }
    }
}

/* The whole check, outside the gate; waits for the writers that decide it. */
static enum status
check_outside(struct unique_check *check, const struct btree *tree, struct diag *diag)
{
    struct btree_bound bound = {.key = check->piece, .inclusive = true};
    for (;;) {
        struct btree_cursor cursor;
        btree_cursor_init(&cursor);
        btree_cursor_start(&cursor, tree, bound, bound, false);
        enum status status = ask_entries(check, &cursor, diag);
        btree_cursor_deinit(&cursor);
        if (status != MUST_WAIT) {
            return status;
        }
        TRY(txn_wait_xid(check->writer->txn, check->wait_for, diag));
    }
}

static enum status
insert_entry(struct unique_check *check, const struct btree *tree,
             const struct btree_hooks *hooks, struct diag *diag)
{
    const struct key_writer *writer = check->writer;
    struct key_claims *claims = heap_memory_claims(writer->heap);
    struct btree_entry entry = {.key = check->piece, .row = writer->row};
    struct key_watch watch;
    if (hooks->check == NULL) {
        return btree_insert(tree, entry, hooks, diag);
    }
    if (writer->is_update) {
        key_watches_tell(claims, entry);
    }
    enum status status = STATUS_OK;
    while (status == STATUS_OK &&
           (status = btree_insert(tree, entry, hooks, diag)) == MUST_WAIT) {
        warm_release(writer->warm);
        if (check->wait_for.v != 0) {
            status = txn_wait_xid(writer->txn, check->wait_for, diag);
            continue;
        }
        if (check->watch == NULL) {
            check->watch = &watch;
            key_watch_begin(claims, &watch, check->piece);
        }
        atomic_store(&watch.is_outdated, false);
        status = check_outside(check, tree, diag);
    }
    if (check->watch != NULL) {
        key_watch_end(claims, &watch);
    }
    check->watch = NULL;
    return status;
}

#define INSERT_STEPS 200U /* of one insertion, for waiter_progress() */

/* Other keys may share the full pieces, so only the last piece is checked. */
static enum status
insert_pieces(struct unique_check *check, const struct btree *tree,
              const struct btree_hooks *hooks, struct diag *diag)
{
    struct btree_hooks unchecked = *hooks;
    struct key_pieces pieces;
    unchecked.check = NULL;
    TRY(key_check_size(tree->pages, check->key, diag));
    for (key_pieces_first(&pieces, check->key, tree->page_size); !key_pieces_at_last(&pieces);
         key_pieces_next(&pieces)) {
        struct btree_entry entry = {.key = pieces.piece, .row = check->writer->row};
        TRY(btree_insert(tree, entry, &unchecked, diag));
        TRY(waiter_progress(INSERT_STEPS, diag));
    }
    check->piece = pieces.piece;
    enum status status = insert_entry(check, tree, hooks, diag);
    check->piece = (struct slice){0};
    return status;
}

/* The key of the writer's tuple, in `scratch`, which the caller ends; long values are read. */
static enum status
make_key(struct unique_check *check, struct scratch *scratch, enum key_form *form_out,
         struct diag *diag)
{
    const struct heap *heap = check->writer->heap;
    struct slice tuple = check->writer->tuple;
    enum status status =
        key_source_plain(&check->source, heap, check->definition, &tuple, diag);
    scratch_init(scratch, status == STATUS_OK ? key_bound(heap, check->definition, tuple) : 0);
    if (status == STATUS_OK) {
        status = key_from_tuple(&scratch->buf, check->definition, heap->definition, tuple,
                                form_out, diag);
        check->key = buf_slice(&scratch->buf);
    }
    return status == STATUS_OK ? waiter_progress(1, diag) : status;
}

static enum status
insert_terms(struct unique_check *check, const struct btree *tree, struct diag *diag)
{
    const struct key_writer *writer = check->writer;
    const struct btree_hooks hooks = {
        .arg = check, .warm = writer->warm, .admit = writer->txn != NULL ? admit : NULL};
    struct term_set terms = {0};
    struct slice tuple = writer->tuple;
    enum status status =
        key_source_plain(&check->source, writer->heap, check->definition, &tuple, diag);
    if (status == STATUS_OK) {
        status =
            terms_from_tuple(&terms, check->definition, writer->heap->definition, tuple, diag);
    }
    key_source_deinit(&check->source);
    for (size_t i = 0; status == STATUS_OK && i < terms.count; i++) {
        struct btree_entry entry = {.key = term_set_key(&terms, i), .row = writer->row};
        status = btree_insert(tree, entry, &hooks, diag);
        status = status == STATUS_OK ? waiter_progress(INSERT_STEPS, diag) : status;
    }
    term_set_deinit(&terms);
    return status == STATUS_OK ? waiter_progress(tuple.size, diag) : status;
}

enum status
key_insert(const struct key_writer *writer, struct generation *index, struct diag *diag)
{
    const struct index_definition *definition = index->index_def;
    TRY(settle_uniqueness(writer, index, diag));
    if (generation_index_state(index) == INDEX_INVALID) {
        return STATUS_OK; /* to be rebuilt anyway */
    }
    struct btree tree = btree_of(writer->heap->store, index);
    struct unique_check check = {.writer = writer, .definition = definition};
    if (UNLIKELY(index_is_inverted(definition))) {
        return insert_terms(&check, &tree, diag);
    }
    struct scratch scratch;
    enum key_form form = KEY_ABSENT;
    enum status status = make_key(&check, &scratch, &form, diag);
    struct btree_hooks hooks = {.arg = &check, .warm = writer->warm};
    if (writer->txn != NULL) {
        hooks.admit = admit;
        hooks.check = definition->unique && form == KEY_WHOLE ? check_other : NULL;
        hooks.lacks_leaf = lacks_leaf;
        hooks.passed = tell_passed;
    }
    if (status == STATUS_OK && form != KEY_ABSENT) {
        status = insert_pieces(&check, &tree, &hooks, diag);
    }
    if (status == STATUS_LIMIT && writer->result != NULL && check.key.size > KEY_BYTES_MAX) {
        writer->result->conflicting = definition->index;
    }
    scratch_deinit(&scratch);
    key_source_deinit(&check.source);
    return status;
}

enum status
key_find(const struct key_writer *writer, struct generation *index, struct diag *diag)
{
    TRY(settle_uniqueness(writer, index, diag));
    struct btree tree = btree_of(writer->heap->store, index);
    struct unique_check check = {.writer = writer, .definition = index->index_def};
    struct scratch scratch;
    enum key_form form = KEY_ABSENT;
    enum status status = make_key(&check, &scratch, &form, diag);
    if (status == STATUS_OK && form == KEY_WHOLE) {
        struct key_pieces pieces;
        key_pieces_first(&pieces, check.key, tree.page_size);
        check.piece = key_pieces_last(&pieces);
        status = check_outside(&check, &tree, diag);
    }
    scratch_deinit(&scratch);
    key_source_deinit(&check.source);
    return status;
}

enum status
table_check_key(struct txn *txn, const struct index_definition *index, struct row_id row,
                struct slice tuple, bool waits, struct change_result *result_out,
                struct diag *diag)
{
    const struct table_view *view = objects_table_write(txn, index->table);
    *result_out = (struct change_result){0};
    for (unsigned i = 0; view != NULL && i < view->index_count; i++) {
        if (view->indexes[i]->index_def->index.v == index->index.v) {
            struct heap heap = heap_of(txn_store(txn), view->table);
            const struct key_writer writer = {.heap = &heap,
                                              .txn = txn,
                                              .row = row,
                                              .tuple = tuple,
                                              .never_waits = !waits,
                                              .result = result_out};
            enum status status = key_find(&writer, view->indexes[i], diag);
            return status != STATUS_OK && waits && serial_is_watched(txn)
                       ? serial_write_row(txn, view, (struct row_versions){.new = tuple},
                                          status, result_out, diag)
                       : status;
        }
    }
    return STATUS_OK; /* the index has been dropped */
}
