/* repair_test.c: a follower with bad pages is repaired against a leader that has gone on.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/cipher.h"
#include "storage/page/pins.h"
#include "storage/page/survey.h"
#include "storage/repair/repair.h"
#include "storage/vacuum/erase.h"
#include "tests/lib/table_world.h"
#include "tests/lib/unit.h"

#define PAGE_BYTES 4096u
#define POOL_PAGES 64u
#define SLOTS_PATH "data/pages/slots.0000"
#define ROW_COUNT 600
#define LONG_BYTES 9000u
#define PAGES_MAX 4096u

struct pair {
    struct world leader, follower;
    struct session session;
    struct buf tuple;
    struct waiter waiter;
    struct repair repair;
    struct diag diag;
};

static struct slice
encode(struct pair *p, int64_t id, int64_t n, size_t text_bytes)
{
    char text[LONG_BYTES + 1] = "";
    for (size_t i = 0; i < text_bytes; i++) { /* lz4 finds nothing in it */
        text[i] = (char)('0' + hash_word((uint64_t)(id * 7919 + n) * LONG_BYTES + i) % 64);
    }
    world_row_encode(&p->tuple, &(struct world_row){.id = id, .n = n, .text = text});
    return buf_slice(&p->tuple);
}

/* A row's id is its key. Each hundredth row has a long value. */
static void
change(struct pair *p, enum effect_kind kind, int64_t id, int64_t n)
{
    struct change_result result;
    struct buf newest = BUF_EMPTY;
    struct txn *txn = p->session.txn;
    struct slice tuple = encode(p, id, n, id % 100 == 0 ? LONG_BYTES : 20);
    struct row_id row = {(uint64_t)id};
    session_next(&p->session);
    assert_int_equal(
        kind == EFFECT_INSERT ? table_insert(txn, WORLD_TABLE, tuple, &result, NULL)
        : kind == EFFECT_UPDATE
            ? table_update(txn, WORLD_TABLE, row_in_snapshot(row), tuple, &newest, &result,
                           NULL)
            : table_delete(txn, WORLD_TABLE, row_in_snapshot(row), &newest, &result, NULL),
        STATUS_OK);
    buf_deinit(&newest);
}

static void
commit_each(struct pair *p, enum effect_kind kind, int64_t first, int64_t last, int64_t step)
{
    session_begin(&p->session, ISOLATION_READ_COMMITTED);
    for (int64_t id = first; id <= last; id += step) {
        change(p, kind, id, kind == EFFECT_INSERT ? id : -id);
    }
    session_commit(&p->session);
}

static void
open_follower(struct pair *p)
{
    world_open_follower(&p->follower, PAGE_BYTES, POOL_PAGES);
    world_follow(&p->follower, &p->leader);
    world_checkpoint(&p->follower);
}

/* The follower has a checkpoint of all rows, some of them dead. */
static void
pair_open(struct pair *p)
{
    *p = (struct pair){0};
    waiter_init(&p->waiter);
    world_open(&p->leader, PAGE_BYTES, POOL_PAGES);
    world_make_table(&p->leader);
    session_init(&p->session, &p->leader);
    commit_each(p, EFFECT_INSERT, 1, ROW_COUNT, 1);
    commit_each(p, EFFECT_UPDATE, 7, ROW_COUNT, 50);
    commit_each(p, EFFECT_DELETE, 9, ROW_COUNT, 50);
    open_follower(p);
}

static void
pair_close(struct pair *p)
{
    session_deinit(&p->session);
    world_close(&p->follower);
    world_close(&p->leader);
    buf_deinit(&p->tuple);
    waiter_deinit(&p->waiter);
}

/* Every page has rows that are updated, deleted and left alone; long values likewise. */
static void
leader_goes_on(struct pair *p)
{
    commit_each(p, EFFECT_UPDATE, 2, ROW_COUNT, 10);
    commit_each(p, EFFECT_DELETE, 3, ROW_COUNT, 10);
    commit_each(p, EFFECT_UPDATE, 100, ROW_COUNT, 300);
    commit_each(p, EFFECT_DELETE, 200, ROW_COUNT, 300);
    commit_each(p, EFFECT_INSERT, ROW_COUNT + 1, ROW_COUNT + 20, 1);
}

/* As after a loss of power. The log behind the checkpoint is forgotten, too. */
static enum status
reopen(struct pair *p, bool for_repair)
{
    struct world *world = &p->follower;
    store_close(world->store);
    sim_vfs_power_off(world->sim);
    sim_vfs_power_on(world->sim);
    world->options.for_repair = for_repair;
    diag_clear(&p->diag);
    TRY(store_open(&world->options, &world->store, &p->diag));
    while (world->entry_count > store_applied_index(world->store)) {
        buf_deinit(&world->entries[--world->entry_count]);
    }
    p->repair = (struct repair){.store = world->store, .waiter = &p->waiter};
    return STATUS_OK;
}

static void
spoil(struct pair *p, uint32_t slot)
{
    sim_vfs_corrupt(p->follower.sim, SLOTS_PATH, (uint64_t)slot * PAGE_BYTES + 2000, 1);
}

static enum status
ask_source(void *source, struct slice question, struct buf *answer_out, struct diag *diag)
{
    buf_clear(answer_out);
    return row_source_answer(source, question, answer_out, diag);
}

static enum status
fetch_with(struct pair *p, ask_rows_fn ask)
{
    struct row_source source;
    assert_int_equal(row_source_open(&source, p->leader.store, &p->waiter, NULL), STATUS_OK);
    world_follow(&p->follower, &p->leader);
    enum status status = store_repair_fetch(&p->repair, source.hash, ask, &source, &p->diag);
    row_source_close(&source);
    return status;
}

static void
assert_sound(struct pair *p)
{
    uint64_t position = 0;
    struct hash128 wanted, got;
    assert_int_equal(reopen(p, false), STATUS_OK);
    world_follow(&p->follower, &p->leader);
    store_state_hash(p->leader.store, &position, &wanted);
    store_state_hash(p->follower.store, &position, &got);
    assert_true(hash128_equal(wanted, got));
    if (!store_check(p->follower.store, true, &p->diag)) {
        fail_msg("%s", p->diag.message);
    }
}

/* Gives what the repair did. */
static struct repair
repair_all(struct pair *p)
{
    assert_int_equal(store_repair_locally(&p->repair, &p->diag), STATUS_OK);
    if (p->repair.lacking_table.v != 0) {
        assert_int_equal(fetch_with(p, ask_source), STATUS_OK);
    }
    assert_int_equal(store_repair_finish(&p->repair, &p->diag), STATUS_OK);
    struct repair done = p->repair;
    assert_sound(p);
    return done;
}

static enum status
go_on(void *arg, uint64_t page_count, struct diag *diag)
{
    UNUSED(arg);
    UNUSED(page_count);
    UNUSED(diag);
    return STATUS_OK;
}

static struct survey
survey_of(struct pair *p)
{
    struct pages *pages = store_pages(p->follower.store);
    struct survey survey = {.pace = go_on};
    struct pin_info pin;
    assert_int_equal(pages_pin(pages, "test", false, &pin, NULL), STATUS_OK);
    assert_int_equal(pages_survey_pin(pages, pin.id, &survey, NULL), STATUS_OK);
    assert_int_equal(pages_unpin(pages, pin.id, NULL), STATUS_OK);
    return survey;
}

/* All pages of the follower's checkpoint: each slot is spoiled, surveyed and restored. */
static size_t
list_pages(struct pair *p, struct bad_page *list)
{
    struct pages_stats stats;
    size_t count = 0;
    store_stats(p->follower.store, &stats);
    struct survey clean = survey_of(p);
    assert_int_equal(clean.bad_count, 0);
    for (uint32_t slot = 1; slot < stats.slot_count && count < clean.page_count; slot++) {
        spoil(p, slot);
        struct survey survey = survey_of(p);
        spoil(p, slot);
        assert_in_range(survey.bad_count, 0, 1);
        if (survey.bad_count == 1) {
            assert_int_equal(survey.bad[0].ref.slot, slot);
            list[count++] = survey.bad[0];
        }
        survey_deinit(&survey);
    }
    assert_int_equal(count, clean.page_count);
    return count;
}

static enum space_use
use_of(struct pair *p, const struct bad_page *page)
{
    return store_space_use(p->follower.store, (struct space_id){page->identity.space});
}

/* The first page of the table's rows, or of the map above them. */
static struct bad_page
first_heap_page(struct pair *p, enum page_kind kind)
{
    struct bad_page list[PAGES_MAX], found = {.identity.space = UINT32_MAX};
    for (size_t i = list_pages(p, list); i-- > 0;) {
        const struct page_identity *identity = &list[i].identity;
        if (use_of(p, &list[i]) == SPACE_OF_ROWS && identity->kind == kind &&
            identity->number == 0 && identity->space < found.identity.space) {
            found = list[i];
        }
    }
    return found;
}

/* Whichever page of a table or index is bad, the follower ends equal to the leader and passes
 * the deep check. Only a bad heap page needs the leader. */
static void
repair__any_one_page__ends_sound(void **state)
{
    UNUSED(state);
    struct pair p;
    struct bad_page list[PAGES_MAX];
    unsigned fetch_count = 0;
    pair_open(&p);
    size_t count = list_pages(&p, list);
    pair_close(&p);
    for (size_t i = 0; i < count; i++) {
        pair_open(&p);
        leader_goes_on(&p);
        enum space_use use = use_of(&p, &list[i]);
        spoil(&p, list[i].ref.slot);
        enum status status = reopen(&p, true);
        if (use == SPACE_OF_STORE) {
            assert_int_equal(status != STATUS_OK ? status
                                                 : store_repair_locally(&p.repair, NULL),
                             STATUS_CORRUPT);
        } else {
            struct repair done = repair_all(&p);
            assert_int_equal(done.bad_pages, 1);
            assert_true(done.lacking_table.v == 0 ||
                        (use == SPACE_OF_ROWS && list[i].identity.kind == PAGE_KIND_DATA));
            fetch_count += done.rows_fetched > 0;
        }
        pair_close(&p);
    }
    assert_true(fetch_count > 10);
}

/* A bad page below a bad map page cannot be identified: its slot must not leak. */
static void
repair__all_pages_of_tables__ends_sound(void **state)
{
    UNUSED(state);
    struct pair p;
    struct bad_page list[PAGES_MAX];
    struct pin_info pin;
    pair_open(&p);
    leader_goes_on(&p);
    for (size_t i = list_pages(&p, list); i-- > 0;) {
        if (use_of(&p, &list[i]) != SPACE_OF_STORE) {
            spoil(&p, list[i].ref.slot);
        }
    }
    assert_int_equal(pages_pin(store_pages(p.follower.store), "old", true, &pin, NULL),
                     STATUS_OK);
    assert_int_equal(reopen(&p, true), STATUS_OK);
    assert_true(repair_all(&p).rows_fetched > ROW_COUNT / 2);
    assert_int_equal(pages_pins(store_pages(p.follower.store), NULL, 0), 0);
    pair_close(&p);
}

/* The fetch is at a position where the follower has applied parts of an open transaction that
 * deletes one lacking row and updates another. Its commit comes after the repair. */
static void
repair__large_transaction_open__commits_later(void **state)
{
    UNUSED(state);
    struct pair p;
    pair_open(&p);
    spoil(&p, first_heap_page(&p, PAGE_KIND_DATA).ref.slot);
    uint64_t entry_count = p.leader.entry_count;
    session_begin(&p.session, ISOLATION_READ_COMMITTED);
    change(&p, EFFECT_DELETE, 1, 0);
    change(&p, EFFECT_UPDATE, 2, 0);
    for (int64_t id = 1000; p.leader.entry_count == entry_count; id += 100) {
        change(&p, EFFECT_INSERT, id, 0);
    }
    assert_int_equal(reopen(&p, true), STATUS_OK);
    assert_true(repair_all(&p).rows_fetched > 0);
    session_commit(&p.session);
    assert_sound(&p);
    pair_close(&p);
}

static void
erase(struct pair *p, struct world *world)
{
    bool keeps = true;
    assert_int_equal(
        store_erase_discarded(world->store, WORLD_TABLE, &p->waiter, 0, &keeps, NULL),
        STATUS_OK);
    assert_false(keeps);
}

/* The text column is discarded while the follower lacks rows. It fetches shortened rows and
 * stubs, and keeps its other rows whole until it erases them itself. */
static void
repair__column_discarded_meanwhile__ends_sound(void **state)
{
    UNUSED(state);
    struct pair p;
    struct bad_page list[PAGES_MAX];
    pair_open(&p);
    for (size_t i = list_pages(&p, list); i-- > 0;) {
        if (use_of(&p, &list[i]) == SPACE_OF_ROWS && list[i].identity.kind == PAGE_KIND_DATA &&
            list[i].identity.number % 2 == 0) {
            spoil(&p, list[i].ref.slot);
        }
    }
    session_begin(&p.session, ISOLATION_READ_COMMITTED);
    assert_int_equal(table_discard_columns(p.session.txn, WORLD_TABLE,
                                           (bool[TUPLE_COLUMNS_MAX]){[2] = true}, NULL),
                     STATUS_OK);
    session_commit(&p.session);
    erase(&p, &p.leader);
    commit_each(&p, EFFECT_DELETE, 100, ROW_COUNT, 300);
    assert_int_equal(reopen(&p, true), STATUS_OK);
    assert_true(repair_all(&p).rows_fetched > 0);
    commit_each(&p, EFFECT_DELETE, 200, ROW_COUNT, 300);
    erase(&p, &p.follower);
    world_checkpoint(&p.follower);
    assert_sound(&p);
    pair_close(&p);
}

/* The follower alone is encrypted. Its map is rebuilt from decrypted headers. */
static void
repair__encrypted_pages__ends_sound(void **state)
{
    UNUSED(state);
    struct pair p;
    struct cipher *cipher = cipher_new((uint8_t[CIPHER_KEY_BYTES]){1, 2, 3});
    pair_open(&p);
    world_close(&p.follower);
    world_open_follower(&p.follower, PAGE_BYTES, POOL_PAGES);
    p.follower.env.cipher = cipher;
    assert_int_equal(reopen(&p, false), STATUS_OK);
    world_follow(&p.follower, &p.leader);
    world_checkpoint(&p.follower);
    struct bad_page map = first_heap_page(&p, PAGE_KIND_MAP);
    spoil(&p, first_heap_page(&p, PAGE_KIND_DATA).ref.slot);
    spoil(&p, map.ref.slot);
    leader_goes_on(&p);
    assert_int_equal(reopen(&p, true), STATUS_OK);
    assert_in_range(repair_all(&p).rows_fetched, 1, ROW_COUNT / 10);
    pair_close(&p);
    cipher_delete(cipher);
}

static enum status
ask_liar(void *source, struct slice question, struct buf *answer_out, struct diag *diag)
{
    TRY(ask_source(source, question, answer_out, diag));
    answer_out->data[answer_out->size - 1] ^= 1;
    return STATUS_OK;
}

/* A wrong bit in a fetched row fails the proof. Nothing of the try is served or kept. */
static void
repair__wrong_row__is_refused(void **state)
{
    UNUSED(state);
    struct pair p;
    struct txn *txn = NULL;
    struct checkpoint_result result;
    pair_open(&p);
    spoil(&p, first_heap_page(&p, PAGE_KIND_DATA).ref.slot);
    leader_goes_on(&p);
    assert_int_equal(reopen(&p, true), STATUS_OK);
    assert_int_equal(store_repair_locally(&p.repair, NULL), STATUS_OK);
    assert_int_equal(fetch_with(&p, ask_liar), STATUS_CORRUPT);
    assert_int_equal(
        txn_begin(p.follower.store, &(struct txn_options){.waiter = &p.waiter}, &txn, NULL),
        STATUS_AGAIN);
    assert_int_equal(store_checkpoint(p.follower.store, &result, NULL), STATUS_AGAIN);
    assert_int_equal(reopen(&p, true), STATUS_OK);
    assert_true(repair_all(&p).rows_fetched > 0);
    pair_close(&p);
}

/* The k-th write of a repair fails and the power goes, k = 1, 2, ..: the next try succeeds. */
static void
repair__broken_off_at_each_write__succeeds_later(void **state)
{
    UNUSED(state);
    struct pair p;
    pair_open(&p);
    spoil(&p, first_heap_page(&p, PAGE_KIND_MAP).ref.slot);
    leader_goes_on(&p);
    enum status status = STATUS_IO;
    for (uint64_t k = 1; status != STATUS_OK; k++) {
        assert_int_equal(reopen(&p, true), STATUS_OK);
        sim_vfs_fail_write(p.follower.sim, k);
        status = store_repair_locally(&p.repair, NULL);
        status = status == STATUS_OK ? store_repair_finish(&p.repair, NULL) : status;
        sim_vfs_fail_write(p.follower.sim, 0);
    }
    assert_sound(&p);
    pair_close(&p);
}

/* A store that runs has its own records, and the pages in its pool, in memory. */
static void
scrub__good_copy_in_memory__is_written_anew(void **state)
{
    UNUSED(state);
    struct pair p;
    struct bad_page list[PAGES_MAX];
    unsigned rewritten = 0;
    pair_open(&p);
    struct pages *pages = store_pages(p.follower.store);
    for (size_t i = list_pages(&p, list); i-- > 0;) {
        if (pages_rewrite_from_memory(pages, &list[i])) {
            spoil(&p, list[i].ref.slot);
            rewritten++;
        }
    }
    world_checkpoint(&p.follower);
    assert_true(rewritten > 10);
    assert_sound(&p);
    pair_close(&p);
}

int
main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(repair__any_one_page__ends_sound),
        cmocka_unit_test(repair__all_pages_of_tables__ends_sound),
        cmocka_unit_test(repair__large_transaction_open__commits_later),
        cmocka_unit_test(repair__column_discarded_meanwhile__ends_sound),
        cmocka_unit_test(repair__encrypted_pages__ends_sound),
        cmocka_unit_test(repair__wrong_row__is_refused),
        cmocka_unit_test(repair__broken_off_at_each_write__succeeds_later),
        cmocka_unit_test(scrub__good_copy_in_memory__is_written_anew),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
