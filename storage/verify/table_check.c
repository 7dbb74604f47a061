/* table_check.c: heap pages, chains, rows against indexes, long values against their pieces.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/errors.h"
#include "storage/btree/key.h"
#include "storage/btree/key_pieces.h"
#include "storage/btree/term_set.h"
#include "storage/buffer/changed_pages.h"
#include "storage/heap/index/row_keys.h"
#include "storage/heap/long_value.h"
#include "storage/heap/version.h"
#include "storage/heap/walk.h"
#include "storage/heap/wide_row.h"
#include "storage/verify/verify.h"

#include <stdlib.h>

struct checking {
    struct store *store;
    struct heap heap;
    struct generation **indexes;
    unsigned index_count;
    struct buf key;
    uint64_t pieces_wanted, pieces_found; /* of live rows; alive */
    struct diag *diag;
};

static bool
broken(struct checking *c, struct row_id row, const char *why)
{
    (void)diag_fail(c->diag, STATUS_CORRUPT, SQLSTATE_DATA_CORRUPTED,
                    "row %llu of table %u: %s", (unsigned long long)row.v, c->heap.table.v,
                    why);
    return false;
}

static bool
nobody(const void *arg, struct xid xid)
{
    UNUSED(arg);
    UNUSED(xid);
    return false;
}

/* The row map leads to the live version, and no other live one comes before it. */
static bool
check_reachable(struct checking *c, const struct version *version, struct version_at at)
{
    struct walk walk;
    bool there = false;
    walk_init(&walk, &c->heap, version->row, NULL);
    enum status status = walk_newest(&walk, &there, c->diag);
    while (status == STATUS_OK && there && !version_at_equal(walk.at, at) &&
           !version_live(c->store, &walk.version, nobody, NULL)) {
        status = walk_step(&walk, &there, c->diag); /* an open transaction's may come first */
    }
    bool good = status == STATUS_OK && there && version_at_equal(walk.at, at);
    walk_end(&walk);
    return good || broken(c, version->row, "the row map does not lead to the live version");
}

static bool
check_has_entry(struct checking *c, const struct generation *index, struct slice key,
                struct row_id row)
{
    struct btree tree = btree_of(c->store, index);
    bool found = false;
    return btree_contains(&tree, (struct btree_entry){.key = key, .row = row}, &found,
                          c->diag) == STATUS_OK &&
           (found || broken(c, row, "an index has no entry for the live version"));
}

static bool
check_key(struct checking *c, const struct generation *index, const struct version *version)
{
    struct key_source source = {0};
    struct slice tuple = version->tuple;
    bool good =
        key_source_plain(&source, &c->heap, index->index_def, &tuple, c->diag) == STATUS_OK;
    if (good &&
        key_of_version(&c->key, index->index_def, c->heap.definition, tuple) != KEY_ABSENT) {
        struct key_pieces pieces;
        for (key_pieces_first(&pieces, buf_slice(&c->key), c->heap.page_size);
             good && pieces.piece.data != NULL; key_pieces_next(&pieces)) {
            good = check_has_entry(c, index, pieces.piece, version->row);
        }
    }
    key_source_deinit(&source);
    return good;
}

static bool
check_terms(struct checking *c, const struct generation *index, const struct version *version)
{
    struct term_set terms = {0};
    bool good = terms_of_version(&terms, &c->heap, index->index_def, version->tuple, c->diag) ==
                STATUS_OK;
    for (size_t i = 0; good && i < terms.count; i++) {
        good = check_has_entry(c, index, term_set_key(&terms, i), version->row);
    }
    term_set_deinit(&terms);
    return good;
}

static bool
check_entries(struct checking *c, const struct version *version)
{
    bool good = true;
    for (unsigned i = 0; good && i < c->index_count; i++) {
        const struct generation *index = c->indexes[i];
        good = index_is_inverted(index->index_def) ? check_terms(c, index, version)
                                                   : check_key(c, index, version);
    }
    return good;
}

/* Reads the value whole: each piece is there and each block can be unpacked. */
static bool
check_value(struct checking *c, const struct column_value *value)
{
    size_t size = column_value_size(value);
    uint8_t *bytes = malloc(MAX(size, 1U));
    ASSERT(bytes != NULL);
    enum status status = heap_value_read(&c->heap, NULL, value, bytes, size, c->diag);
    free(bytes);
    return status == STATUS_OK;
}

static bool
check_values(struct checking *c, struct slice tuple)
{
    if (tuple_is_plain(tuple)) {
        return true;
    }
    struct column_value values[TUPLE_COLUMNS_MAX];
    unsigned count = tuple_column_count(tuple);
    tuple_decode(tuple, c->heap.definition->kinds, count, values);
    for (unsigned i = 0; i < count; i++) {
        if (values[i].form == COLUMN_LONG) {
            struct long_value parts = long_value_of(&values[i]);
            c->pieces_wanted += long_value_pieces(&parts);
        }
        bool may_be_erased = c->heap.definition->is_discarded[i];
        if (values[i].form != COLUMN_PLAIN && !may_be_erased && !check_value(c, &values[i])) {
            return false;
        }
    }
    return true;
}

static bool
check_row(struct checking *c, const struct version *version)
{
    if (!tuple_is_stand_in(version->tuple)) {
        return check_values(c, version->tuple);
    }
    const struct table_definition *definition = c->heap.definition;
    struct column_value reference = tuple_whole_reference(version->tuple);
    struct long_value parts = long_value_of(&reference);
    struct buf space = BUF_EMPTY;
    struct slice whole = version->tuple;
    c->pieces_wanted += long_value_pieces(&parts);
    bool good =
        row_make_whole(&c->heap, NULL, &whole, &space, c->diag) == STATUS_OK &&
        tuple_check(whole, definition->kinds, definition->column_count, c->diag) == STATUS_OK &&
        (!tuple_is_stand_in(whole) ||
         broken(c, version->row, "a stand-in refers to another")) &&
        check_values(c, whole);
    buf_deinit(&space);
    return good;
}

static bool
check_version(struct checking *c, const struct version *version, struct version_at at)
{
    bool lives = version_live(c->store, version, nobody, NULL);
    if (c->heap.definition == NULL) {
        c->pieces_found += lives;
        return !lives || check_reachable(c, version, at);
    }
    struct csn csn;
    bool is_csn = (version->flags & VERSION_XMIN_IS_CSN) != 0;
    if (version_writer_state(c->store, version->xmin, is_csn, &csn) != XID_COMMITTED) {
        return true; /* it may have columns that were never committed */
    }
    if (tuple_check(version->tuple, c->heap.definition->kinds, c->heap.definition->column_count,
                    c->diag) != STATUS_OK) {
        return false;
    }
    return !lives || (check_reachable(c, version, at) && check_row(c, version) &&
                      check_entries(c, version));
}

static bool
check_heap_page(struct checking *c, struct page_no no)
{
    struct page *page = NULL;
    const char *why = NULL;
    if (page_pin(c->heap.pages, c->heap.space, no, PIN_SCAN, &page, c->diag) != STATUS_OK) {
        return false;
    }
    page_latch_shared(page);
    bool good = heap_page_check(page_data(page), c->heap.page_size, &why);
    unsigned count = good ? heap_page_line_count(page_data(page)) : 0;
    page_unlatch(page);
    if (!good) {
        (void)diag_fail(c->diag, STATUS_CORRUPT, SQLSTATE_DATA_CORRUPTED,
                        "page %u of table %u: %s", no.v, c->heap.table.v, why);
    }
    for (unsigned line = 0; good && line < count; line++) {
        struct version version;
        struct version_at at = {.page = no, .line = (uint16_t)line};
        page_latch_shared(page);
        bool there = heap_page_read(page_data(page), c->heap.page_size, line, &version);
        page_unlatch(page);
        good = !there || check_version(c, &version, at);
    }
    page_unpin(page);
    return good;
}

/* An entry may have outlived its version until vacuum comes, but its row was given out once. */
static bool
check_entry(struct checking *c, struct btree_entry entry)
{
    if (entry.row.v == 0 || entry.row.v >= atomic_load(&c->heap.body->next_row)) {
        return broken(c, entry.row, "an index has an entry for a row that never was");
    }
    return true;
}

static bool
check_index(struct checking *c, struct generation *index)
{
    struct btree tree = btree_of(c->store, index);
    struct btree_cursor cursor;
    struct btree_bound all = {0};
    uint64_t entry_count = 0, seen = 0;
    if (!btree_check(&tree, &entry_count, c->diag)) {
        return false;
    }
    btree_cursor_init(&cursor);
    btree_cursor_start(&cursor, &tree, all, all, false);
    bool good = true;
    for (;;) {
        good = good && btree_cursor_next(&cursor, c->diag) == STATUS_OK;
        if (!good || cursor.count == 0) {
            break;
        }
        for (unsigned i = 0; good && i < cursor.count; i++) {
            good = check_entry(c, btree_cursor_entry(&cursor, i));
            seen++;
        }
    }
    btree_cursor_deinit(&cursor);
    if (good && seen != entry_count) {
        return broken(c, (struct row_id){0}, "the leaves of an index do not hold its entries");
    }
    return good;
}

/* Those that are read: not those being built or that failed here. */
static void
pin_indexes(struct checking *c, struct object_id table)
{
    unsigned count;
    struct generation **all = c->indexes = objects_pin_indexes(c->store, table, &count);
    for (unsigned i = 0; i < count; i++) {
        if (generation_index_state(all[i]) == INDEX_COMPLETE) {
            c->indexes[c->index_count++] = all[i];
        } else {
            generation_unpin(all[i]);
        }
    }
}

/* Vacuum passes it by: nothing may be left to do there. */
static bool
check_settled_page(struct checking *c, struct page_no no)
{
    struct page *page = NULL;
    bool good = true;
    if (page_pin(c->heap.pages, c->heap.space, no, PIN_SCAN, &page, c->diag) != STATUS_OK) {
        return false;
    }
    page_latch_shared(page);
    for (unsigned line = 0; good && line < heap_page_line_count(page_data(page)); line++) {
        struct version version;
        if (heap_page_read(page_data(page), c->heap.page_size, line, &version) &&
            ((version.flags & VERSION_XMIN_IS_CSN) == 0 || version.xmax != 0)) {
            good = broken(c, version.row, "a page that vacuum passes by has work for it");
        }
    }
    page_unlatch(page);
    page_unpin(page);
    return good;
}

static bool
check_pages(struct checking *c)
{
    struct changed_pages changed; /* those that the next vacuum will look at */
    struct page_no next = {0};
    uint64_t ignored;
    bool good = true;
    changed_pages_init(&changed, c->heap.pages, c->heap.space,
                       atomic_load(&c->heap.body->changed_since));
    for (uint32_t no = 0; good && no < changed.page_count; no++) {
        if (no == 0 || no > next.v) {
            good = changed_pages_next(&changed, &next, &ignored, c->diag) == STATUS_OK;
        }
        good = good && check_heap_page(c, (struct page_no){no}) &&
               (no == next.v || check_settled_page(c, (struct page_no){no}));
    }
    changed_pages_deinit(&changed);
    return good;
}

/* Every piece that lives belongs to a row that lives: none is lost, none is left. */
static bool
check_pieces(struct checking *c)
{
    struct heap table = c->heap;
    bool good = !heap_of_pieces(&table, &c->heap) || check_pages(c);
    c->heap = table;
    if (good && c->pieces_found != c->pieces_wanted) {
        (void)diag_fail(c->diag, STATUS_CORRUPT, SQLSTATE_DATA_CORRUPTED,
                        "rows of table %u refer to %llu pieces of long values, %llu are there",
                        c->heap.table.v, (unsigned long long)c->pieces_wanted,
                        (unsigned long long)c->pieces_found);
        return false;
    }
    return good;
}

bool
table_check(struct store *store, struct object_id table, struct diag *diag)
{
    struct generation *generation = objects_pin(store, table);
    if (generation == NULL) {
        return true;
    }
    struct checking c = {.store = store, .heap = heap_of(store, generation), .diag = diag};
    pin_indexes(&c, table);
    bool good = check_pages(&c) && check_pieces(&c);
    for (unsigned i = 0; i < c.index_count; i++) {
        good = good && check_index(&c, c.indexes[i]);
        generation_unpin(c.indexes[i]);
    }
    free((void *)c.indexes);
    buf_deinit(&c.key);
    generation_unpin(generation);
    return good;
}

bool
tables_check(struct store *store, struct diag *diag)
{
    unsigned count;
    struct object_id *tables = objects_tables(store, &count);
    bool good = true;
    for (unsigned i = 0; good && i < count; i++) {
        good = table_check(store, tables[i], diag);
    }
    free(tables);
    return good;
}
