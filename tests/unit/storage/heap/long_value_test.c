/* long_value_test.c: values beyond a page: written, shared, ended, used as keys.
 * SPDX-License-Identifier: Apache-2.0 */
#include "storage/heap/long_value.h"
#include "storage/store_room.h"
#include "tests/lib/table_fixture.h"
#include "tests/lib/unit.h"

#include "base/release.h"
#include "base/rng.h"
#include "storage/heap/walk.h"
#include "storage/page/pages_versions.h"
#include "storage/txn/txn_state.h"

#include <stdlib.h>

#define TEXT_COLUMN 2

/* Bytes of a text that can be compressed, or not. */
static uint8_t *
make_bytes(size_t size, bool packs, uint64_t seed)
{
    struct rng rng;
    uint8_t *bytes = malloc(size + 8);
    rng_seed(&rng, seed);
    for (size_t i = 0; i < size; i += 8) {
        uint64_t word = packs ? (i / 64) * UINT64_C(0x0101010101010101) : rng_next(&rng);
        memcpy(bytes + i, &word, 8);
    }
    return bytes;
}

static void
encode(struct table_fixture *f, int64_t id, int64_t n, struct slice text)
{
    struct column_value values[3] = {
        {.bytes = slice_make(&id, 8)}, {.bytes = slice_make(&n, 8)}, {.bytes = text}};
    buf_clear(&f->tuple);
    tuple_encode(&f->tuple, world_table_definition()->kinds, values, 3);
}

static struct row_id
insert(struct table_fixture *f, int64_t id, struct slice text)
{
    encode(f, id, 0, text);
    enum status status =
        table_insert(f->a.txn, WORLD_TABLE, buf_slice(&f->tuple), &f->result, &f->a.diag);
    assert_string_equal(f->a.diag.message, "");
    assert_int_equal(status, STATUS_OK);
    return f->result.row;
}

static void
update(struct table_fixture *f, struct row_id row)
{
    enum status status = table_update(f->a.txn, WORLD_TABLE, row_in_snapshot(row),
                                      buf_slice(&f->tuple), &f->newest, &f->result, &f->a.diag);
    assert_string_equal(f->a.diag.message, "");
    assert_int_equal(status, STATUS_OK);
    assert_int_equal(f->result.outcome, ROW_DONE);
}

static void
fetch(struct table_fixture *f, struct session *session, struct row_id row,
      struct column_value *values)
{
    bool found = false;
    assert_int_equal(
        table_fetch(session->txn, WORLD_TABLE, row, &f->newest, &found, &session->diag), 0);
    assert_true(found);
    tuple_decode(buf_slice(&f->newest), world_table_definition()->kinds, 3, values);
}

static void
check_text(struct table_fixture *f, struct session *session, struct row_id row,
           struct slice text)
{
    struct column_value values[3];
    fetch(f, session, row, values);
    size_t size = column_value_size(&values[TEXT_COLUMN]);
    assert_int_equal(size, text.size);
    uint8_t *read = malloc(size + 1);
    for (unsigned part = 0; part < 2; part++, size = size * 2 / 3) { /* all, then a beginning */
        assert_int_equal(table_read_value(session->txn, WORLD_TABLE, &values[TEXT_COLUMN], read,
                                          size, &session->diag),
                         STATUS_OK);
        assert_true(size == 0 || memcmp(read, text.data, size) == 0);
    }
    free(read);
}

static uint64_t
bytes_logged(const struct world *world, uint64_t from)
{
    uint64_t size = 0;
    for (uint64_t i = from; i < world->entry_count; i++) {
        size += world->entries[i].size;
    }
    return size;
}

/* A value comes back as it went in, whatever its length.
 * Method: lengths around every border, of bytes that can be compressed and that cannot; read in
 * the transaction, after the commit, after a restart. */
static void
value__of_any_length__comes_back(void **state)
{
    struct table_fixture *f = *state;
    static const size_t sizes[] = {0,     1,      1290,   1400,    3995, 3996,  3997,
                                   4000,  4001,   4004,   4005,    7988, 65535, 65536,
                                   65537, 131072, 131073, 1000003, 9999, 20000, 70000,
                                   90000, 150000, 500000, 30000000};
    struct row_id rows[2][ARRAY_SIZE(sizes)];
    for (unsigned round = 0; round < 3; round++) {
        if (round == 2) {
            world_restart(&f->world);
        }
        session_begin(&f->a, ISOLATION_READ_COMMITTED);
        for (unsigned i = 0; i < 2 * ARRAY_SIZE(sizes); i++) {
            size_t size = sizes[i / 2];
            bool packs = i % 2 == 0;
            uint8_t *bytes = make_bytes(size, packs, i);
            if (round == 0) {
                rows[packs][i / 2] = insert(f, i, slice_make(bytes, size));
                session_next(&f->a);
            }
            check_text(f, &f->a, rows[packs][i / 2], slice_make(bytes, size));
            free(bytes);
        }
        session_commit(&f->a);
    }
}

/* What stays as it is is neither logged nor written again: an update of another column, and one
 * that gives the same text once more.
 * Method: counts the bytes of the log. */
static void
update__value_unchanged__is_not_logged(void **state)
{
    struct table_fixture *f = *state;
    size_t size = 3000000;
    uint8_t *bytes = make_bytes(size, false, 1);
    struct slice text = slice_make(bytes, size);
    struct column_value values[3];
    int64_t n = 7;
    session_begin(&f->a, ISOLATION_READ_COMMITTED);
    struct row_id row = insert(f, 1, text);
    session_commit(&f->a);
    uint64_t before = f->world.entry_count;
    for (unsigned i = 0; i < 20; i++) {
        session_begin(&f->a, ISOLATION_READ_COMMITTED);
        fetch(f, &f->a, row, values);
        values[1].bytes = slice_make(&n, 8);
        buf_clear(&f->tuple);
        tuple_encode(&f->tuple, world_table_definition()->kinds, values, 3);
        update(f, row);
        session_commit(&f->a);
        session_begin(&f->a, ISOLATION_READ_COMMITTED);
        encode(f, 1, i, text);
        update(f, row);
        session_commit(&f->a);
    }
    assert_true(bytes_logged(&f->world, before) < 40 * 200);
    session_begin(&f->a, ISOLATION_READ_COMMITTED);
    check_text(f, &f->a, row, text);
    session_commit(&f->a);
    free(bytes);
}

/* Vacuum takes the pieces of values that nobody can see any more, and their room is used again.
 * Method: the same amount again and again, by update, delete and abort; an old snapshot in
 * between still reads its value. */
static void
vacuum__values_ended__room_comes_back(void **state)
{
    struct table_fixture *f = *state;
    struct vacuum_result result;
    struct object_size size, first = {0};
    size_t bytes_count = 2000000;
    uint8_t *bytes = make_bytes(bytes_count, false, 2),
            *other = make_bytes(bytes_count, false, 3);
    for (unsigned round = 0; round < 6; round++) {
        session_begin(&f->a, ISOLATION_READ_COMMITTED);
        struct row_id row = insert(f, 1, slice_make(bytes, bytes_count));
        session_commit(&f->a);
        session_begin(&f->b, ISOLATION_REPEATABLE_READ);
        session_begin(&f->a, ISOLATION_READ_COMMITTED);
        encode(f, 1, 0, slice_make(other, bytes_count));
        update(f, row);
        if (round % 2 == 0) {
            session_commit(&f->a);
        } else {
            session_abort(&f->a);
        }
        session_begin(&f->a, ISOLATION_READ_COMMITTED);
        assert_int_equal(table_fixture_delete(f, &f->a, row), STATUS_OK);
        session_commit(&f->a);
        assert_int_equal(store_vacuum(f->world.store, WORLD_TABLE, NULL, &result, &f->b.diag),
                         STATUS_OK);
        check_text(f, &f->b, row, slice_make(bytes, bytes_count));
        session_commit(&f->b);
        assert_int_equal(store_vacuum(f->world.store, WORLD_TABLE, NULL, &result, &f->b.diag),
                         STATUS_OK);
        assert_true(result.versions_removed > bytes_count / PIECE_BYTES);
        assert_int_equal(object_size(f->world.store, WORLD_TABLE, &size, &f->b.diag),
                         STATUS_OK);
        first = round == 0 ? size : first;
    }
    assert_true(size.long_value_bytes <= first.long_value_bytes + first.long_value_bytes / 10);
    free(bytes);
    free(other);
}

/* Another node gets the same content, in pieces, and what was undone leaves nothing there.
 * Method: values of many MiB in transactions that commit, abort and roll back a part; state
 * hashes are compared, and no entry is larger than an entry may be. */
static void
follower__long_values__is_equal(void **state)
{
    struct table_fixture *f = *state;
    struct world follower;
    struct hash128 ours, theirs;
    uint64_t index;
    struct diag diag = {0};
    size_t size = 5000000;
    uint8_t *bytes = make_bytes(size, false, 4);
    for (int64_t i = 0; i < 6; i++) {
        session_begin(&f->a, ISOLATION_READ_COMMITTED);
        struct row_id row = insert(f, i, slice_make(bytes, size - (size_t)i * 100000));
        session_next(&f->a);
        uint64_t savepoint = txn_savepoint(f->a.txn);
        encode(f, i, 1, slice_make(bytes + 100, size - 100));
        update(f, row);
        if (i % 2 == 0) {
            txn_rollback_to(f->a.txn, savepoint);
        }
        if (i == 3) {
            session_abort(&f->a);
        } else {
            session_commit(&f->a);
        }
    }
    for (uint64_t i = 0; i < f->world.entry_count; i++) {
        assert_true(f->world.entries[i].size <= ENTRY_BYTES_MAX + 256);
    }
    world_open_follower(&follower, 8192, 512);
    world_follow(&follower, &f->world);
    store_state_hash(f->world.store, &index, &ours);
    store_state_hash(follower.store, &index, &theirs);
    assert_true(ours.low == theirs.low && ours.high == theirs.high);
    bool good = store_check(follower.store, true, &diag);
    assert_string_equal(diag.message, "");
    assert_true(good);
    world_close(&follower);
    free(bytes);
}

/* TRUNCATE and DROP take the pieces along, also for the state hash; undone they take nothing.
 * Method: the hash of a store without rows; the room of the table; checks, also after a
 * restart. */
static void
truncate_and_drop__long_values__are_gone(void **state)
{
    struct table_fixture *f = *state;
    struct hash128 empty, now;
    uint64_t index;
    struct object_size size;
    size_t bytes_count = 1000000;
    uint8_t *bytes = make_bytes(bytes_count, false, 5);
    store_state_hash(f->world.store, &index, &empty);
    for (unsigned round = 0; round < 4; round++) {
        bool undone = round % 2 == 0;
        session_begin(&f->a, ISOLATION_READ_COMMITTED);
        struct row_id row = insert(f, 1, slice_make(bytes, bytes_count));
        session_commit(&f->a);
        world_checkpoint(&f->world);
        session_begin(&f->a, ISOLATION_READ_COMMITTED);
        assert_int_equal(round < 2 ? table_truncate(f->a.txn, WORLD_TABLE, &f->a.diag)
                                   : object_drop(f->a.txn, WORLD_TABLE, &f->a.diag),
                         STATUS_OK);
        if (undone) {
            session_abort(&f->a);
            session_begin(&f->a, ISOLATION_READ_COMMITTED);
            check_text(f, &f->a, row, slice_make(bytes, bytes_count));
            assert_int_equal(table_fixture_delete(f, &f->a, row), STATUS_OK);
        }
        session_commit(&f->a);
        store_state_hash(f->world.store, &index, &now);
        assert_true(now.low == empty.low && now.high == empty.high);
        world_checkpoint(&f->world);
        world_restart(&f->world);
        assert_true(store_check(f->world.store, true, &f->a.diag));
        if (round == 1) {
            assert_int_equal(object_size(f->world.store, WORLD_TABLE, &size, &f->a.diag), 0);
            assert_int_equal(size.long_value_bytes, 0);
        }
    }
    free(bytes);
}

#define WIDE_TABLE ((struct object_id){20010})
#define WIDE_INDEX ((struct object_id){20011})
#define WIDE_COLUMNS 12
#define WIDE_BYTES 600

static const struct index_definition wide_index = {
    .index = {20011},
    .table = {20010},
    .unique = true,
    .column_count = 1,
    .columns = {{.column_no = 3, .kind = COLUMN_BYTES}}};

static enum status
insert_wide(struct table_fixture *f, uint64_t seed, uint64_t key_seed)
{
    struct table_definition definition = {.column_count = WIDE_COLUMNS};
    struct column_value values[WIDE_COLUMNS];
    uint8_t *bytes = make_bytes((size_t)WIDE_BYTES * WIDE_COLUMNS, false, seed);
    uint8_t *key = make_bytes(WIDE_BYTES, false, key_seed);
    for (unsigned i = 0; i < WIDE_COLUMNS; i++) {
        definition.kinds[i] = COLUMN_BYTES;
        values[i] = (struct column_value){
            .bytes = slice_make(i == 3 ? key : bytes + (size_t)i * WIDE_BYTES, WIDE_BYTES)};
    }
    buf_clear(&f->tuple);
    tuple_encode(&f->tuple, definition.kinds, values, WIDE_COLUMNS);
    diag_clear(&f->a.diag);
    enum status status =
        table_insert(f->a.txn, WIDE_TABLE, buf_slice(&f->tuple), &f->result, &f->a.diag);
    free(bytes);
    free(key);
    return status;
}

/* An index finds the values of its column also where the row had no room for them.
 * Method: rows of twelve columns that fit together on no page; the index comes after the first
 * rows, when its column was not spared. */
static void
index__column_went_out__is_found(void **state)
{
    struct table_fixture *f = *state;
    struct table_definition definition = {.column_count = WIDE_COLUMNS};
    for (unsigned i = 0; i < WIDE_COLUMNS; i++) {
        definition.kinds[i] = COLUMN_BYTES;
    }
    session_begin(&f->a, ISOLATION_READ_COMMITTED);
    assert_int_equal(table_create(f->a.txn, WIDE_TABLE, &definition, &f->a.diag), STATUS_OK);
    for (uint64_t i = 0; i < 20; i++) {
        assert_int_equal(insert_wide(f, i, 100 + i), STATUS_OK);
    }
    struct row_id row = f->result.row;
    session_next(&f->a);
    assert_int_equal(index_create(f->a.txn, &wide_index, &f->result, &f->a.diag), STATUS_OK);
    session_commit(&f->a);
    session_begin(&f->a, ISOLATION_READ_COMMITTED);
    uint64_t savepoint = txn_savepoint(f->a.txn);
    assert_int_equal(insert_wide(f, 50, 119), STATUS_CONFLICT);
    assert_string_equal(f->a.diag.sqlstate, "23505");
    assert_int_equal(f->result.conflicting_row.v, row.v);
    txn_rollback_to(f->a.txn, savepoint);
    session_next(&f->a);
    assert_int_equal(table_delete(f->a.txn, WIDE_TABLE, row_in_snapshot(row), &f->newest,
                                  &f->result, &f->a.diag),
                     STATUS_OK);
    session_next(&f->a);
    assert_int_equal(insert_wide(f, 50, 119), STATUS_OK);
    session_commit(&f->a);
    struct vacuum_result result;
    assert_int_equal(store_vacuum(f->world.store, WIDE_TABLE, NULL, &result, &f->a.diag), 0);
    assert_int_equal(result.index_entries_removed, 1);
    struct index_scan *scan = NULL;
    struct row_view rows[30];
    unsigned count = 0, total = 0;
    session_begin(&f->a, ISOLATION_READ_COMMITTED);
    assert_int_equal(
        index_scan_open(f->a.txn, WIDE_INDEX, &(struct index_range){0}, &scan, &f->a.diag),
        STATUS_OK);
    do {
        assert_int_equal(index_scan_next(scan, rows, 30, &count, &f->a.diag), STATUS_OK);
        total += count;
    } while (count > 0);
    assert_int_equal(total, 20);
    index_scan_close(scan);
    session_commit(&f->a);
}

/* A row of 1,600 numbers comes back whole, and loses a discarded column.
 * Method: it is read after a restart; the fixture's checker counts the pieces. */
static void
insert__wider_than_a_page__comes_back(void **state)
{
    struct table_fixture *f = *state;
    struct table_definition *definition = calloc(1, sizeof(*definition));
    struct column_value *values = calloc(TUPLE_COLUMNS_MAX, sizeof(*values));
    uint8_t *bytes = make_bytes((size_t)TUPLE_COLUMNS_MAX * 8, false, 1);
    definition->column_count = TUPLE_COLUMNS_MAX;
    for (size_t i = 0; i < TUPLE_COLUMNS_MAX; i++) {
        definition->kinds[i] = COLUMN_INT8;
        values[i].bytes = slice_make(bytes + i * 8, 8);
    }
    gate_enter(store_pages(f->world.store));
    pages_raise_cluster_version(store_pages(f->world.store), release_running()->version);
    gate_leave(store_pages(f->world.store));
    session_begin(&f->a, ISOLATION_READ_COMMITTED);
    assert_int_equal(table_create(f->a.txn, WIDE_TABLE, definition, &f->a.diag), STATUS_OK);
    buf_clear(&f->tuple);
    tuple_encode(&f->tuple, definition->kinds, values, TUPLE_COLUMNS_MAX);
    assert_int_equal(
        table_insert(f->a.txn, WIDE_TABLE, buf_slice(&f->tuple), &f->result, &f->a.diag),
        STATUS_OK);
    session_commit(&f->a);

    session_begin(&f->a, ISOLATION_READ_COMMITTED);
    assert_int_equal(table_discard_columns(f->a.txn, WIDE_TABLE,
                                           (bool[TUPLE_COLUMNS_MAX]){[800] = true}, &f->a.diag),
                     STATUS_OK);
    session_commit(&f->a);
    world_restart(&f->world);

    bool found = false;
    values[800].is_null = true;
    buf_clear(&f->tuple);
    tuple_encode(&f->tuple, definition->kinds, values, TUPLE_COLUMNS_MAX);
    session_begin(&f->a, ISOLATION_READ_COMMITTED);
    assert_int_equal(
        table_fetch(f->a.txn, WIDE_TABLE, f->result.row, &f->newest, &found, &f->a.diag),
        STATUS_OK);
    assert_true(found && slice_equal(buf_slice(&f->newest), buf_slice(&f->tuple)));
    session_commit(&f->a);
    free(definition);
    free(values);
    free(bytes);
}

/* Short values go out too if the row does not fit otherwise: 390 texts of any length do.
 * Method: lengths around that of a reference; the first value is read back. */
static void
insert__many_short_texts__fits(void **state)
{
    enum { COLUMNS = 390, LONGEST = 26 };
    struct table_fixture *f = *state;
    struct table_definition *definition = calloc(1, sizeof(*definition));
    struct column_value values[COLUMNS];
    uint8_t *bytes = make_bytes(LONGEST, false, 1), read[LONGEST];
    definition->column_count = COLUMNS;
    for (unsigned i = 0; i < COLUMNS; i++) {
        definition->kinds[i] = COLUMN_BYTES;
    }
    session_begin(&f->a, ISOLATION_READ_COMMITTED);
    assert_int_equal(table_create(f->a.txn, WIDE_TABLE, definition, &f->a.diag), STATUS_OK);
    for (size_t size = 7; size <= LONGEST; size++) {
        bool found = false;
        for (unsigned i = 0; i < COLUMNS; i++) {
            values[i] = (struct column_value){.bytes = slice_make(bytes, size)};
        }
        buf_clear(&f->tuple);
        tuple_encode(&f->tuple, definition->kinds, values, COLUMNS);
        assert_int_equal(
            table_insert(f->a.txn, WIDE_TABLE, buf_slice(&f->tuple), &f->result, &f->a.diag),
            STATUS_OK);
        session_next(&f->a);
        assert_int_equal(
            table_fetch(f->a.txn, WIDE_TABLE, f->result.row, &f->newest, &found, &f->a.diag),
            STATUS_OK);
        tuple_decode(buf_slice(&f->newest), definition->kinds, COLUMNS, values);
        assert_int_equal(
            table_read_value(f->a.txn, WIDE_TABLE, &values[0], read, size, &f->a.diag),
            STATUS_OK);
        assert_memory_equal(read, bytes, size);
    }
    session_commit(&f->a);
    free(definition);
    free(bytes);
}

static void
add_index(struct session *session, unsigned number)
{
    struct change_result result;
    struct index_definition index =
        world_index((struct object_id){WORLD_INDEX_N.v + number}, false, 1);
    session_begin(session, ISOLATION_READ_COMMITTED);
    assert_int_equal(index_create(session->txn, &index, &result, NULL), STATUS_OK);
    session_commit(session);
}

/* After DDL of others, the lock of the row looks at each index. That takes all places in the
 * transaction's cache of views. */
static void
update__many_indexes_and_later_ddl__writes_the_value(void **state)
{
    struct table_fixture *f = *state;
    uint8_t *bytes = make_bytes(9999, false, 1);
    session_begin(&f->a, ISOLATION_READ_COMMITTED);
    struct row_id row = insert(f, 1, slice_from_text("short"));
    session_commit(&f->a);
    for (unsigned i = 1; i <= VIEWS_CACHED; i++) {
        add_index(&f->b, i);
    }
    session_begin(&f->a, ISOLATION_REPEATABLE_READ);
    add_index(&f->b, VIEWS_CACHED + 1);
    encode(f, 1, 0, slice_make(bytes, 9999));
    update(f, row);
    session_next(&f->a);
    check_text(f, &f->a, row, slice_make(bytes, 9999));
    session_commit(&f->a);
    free(bytes);
}

/* The pieces of one value may be more pages than the disk has room for. */
static void
write__value_exceeds_the_room__is_refused(void **state)
{
    struct table_fixture *f = *state;
    size_t size = (size_t)4 << 20;
    uint8_t *bytes = make_bytes(size, false, 1);
    session_begin(&f->a, ISOLATION_READ_COMMITTED);
    struct row_id row = insert(f, 1, slice_make(bytes, size));
    session_commit(&f->a);
    world_checkpoint(&f->world);
    store_set_room(f->world.store, 0);
    session_begin(&f->a, ISOLATION_READ_COMMITTED);
    enum status status = table_delete(f->a.txn, WORLD_TABLE, row_in_snapshot(row), &f->newest,
                                      &f->result, &f->a.diag);
    session_abort(&f->a);
    assert_int_equal(status, STATUS_LIMIT);
    world_checkpoint(&f->world);
    session_begin(&f->a, ISOLATION_READ_COMMITTED);
    encode(f, 2, 0, slice_make(bytes, size));
    status = table_insert(f->a.txn, WORLD_TABLE, buf_slice(&f->tuple), &f->result, &f->a.diag);
    session_abort(&f->a);
    assert_int_equal(status, STATUS_LIMIT);
    session_begin(&f->a, ISOLATION_READ_COMMITTED);
    check_text(f, &f->a, row, slice_make(bytes, size));
    session_commit(&f->a);
    free(bytes);
}

int
main(void)
{
#define T(name)                                                                                \
    cmocka_unit_test_setup_teardown(name, table_fixture_setup, table_fixture_teardown)
    const struct CMUnitTest tests[] = {
        T(value__of_any_length__comes_back),
        T(update__value_unchanged__is_not_logged),
        T(vacuum__values_ended__room_comes_back),
        T(write__value_exceeds_the_room__is_refused),
        T(follower__long_values__is_equal),
        T(truncate_and_drop__long_values__are_gone),
        T(index__column_went_out__is_found),
        T(insert__wider_than_a_page__comes_back),
        T(insert__many_short_texts__fits),
        T(update__many_indexes_and_later_ddl__writes_the_value),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
