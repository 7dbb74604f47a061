/* rows.c: rows of catalog tables as values. SPDX-License-Identifier: Apache-2.0 */
#include "sql/catalog/rows/rows.h"
#include "base/hash.h"
#include "sql/catalog/builtin.h"
#include "sql/catalog/cache/generation.h"
#include "sql/catalog/cache/mentions.h"
#include "sql/catalog/cache/reads.h"
#include "sql/catalog/conflicts/conflicts.h"
#include "sql/catalog/conflicts/references.h"
#include "sql/catalog/objects/database.h"
#include "sql/catalog/objects/ddl_log.h"
#include "sql/catalog/objects/node_keys.h"
#include "sql/catalog/objects/stamp.h"
#include "sql/catalog/rows/change.h"
#include "sql/catalog/rows/database_rows.h"
#include "sql/catalog/rows/kept_rows.h"
#include "sql/catalog/rows/stored_value.h"
#include "sql/catalog/rows/temporary.h"
#include "storage/heap/index/next_keys.h"
#include "storage/txn/catalog_keys.h"
#include "storage/txn/snapshot.h"

#define FIXED_BYTES                                                                            \
    16 /* of a value that lies in its tuple at full length (value_to_column)                   \
        */

static const struct table_def *
builtin_table(struct sql_context *cx, uint32_t id)
{
    const struct table_def *table = catalog__builtin_by_id(cx->catalog->catalogs, id);
    ASSERT(table != NULL);
    ASSERT(table->kind == RELATION_TABLE);
    return table;
}

static bool
is_same_snapshot(struct snapshot a, struct snapshot b)
{
    return a.csn.v == b.csn.v && a.command == b.command;
}

/* Definitions may be read as of a later CSN than rows: catalogs_ahead(). Large objects are no
 * definitions. Returns the snapshot for look_back(). */
static struct snapshot
look_ahead(struct sql_context *cx, uint32_t table_id)
{
    const struct snapshot own = txn_snapshot(cx->txn);
    const struct snapshot ahead = {{MAX(own.csn.v, cx->catalog->ahead_csn.v)},
                                   MAX(own.command, cx->catalog->ahead_command)};
    if (!is_same_snapshot(ahead, own) && table_id != LARGE_OBJECT_OID &&
        table_id != PG_LARGEOBJECT_OID) {
        txn_look_through(cx->txn, ahead);
    }
    return own;
}

static void
look_back(struct sql_context *cx, struct snapshot own)
{
    if (!is_same_snapshot(txn_snapshot(cx->txn), own)) {
        txn_look_through(cx->txn, own);
    }
}

static void
begin_scan(struct catalog_scan *scan)
{
    scan->index = scan->copy_index = NULL;
    scan->heap = scan->copy_heap = NULL;
    scan->in_copy = false;
    scan->row_count = scan->next_row = 0;
    scan->table = NULL;
    scan->spare = NULL;
    scan->note = (struct scan_note){0};
    scan->kept = (struct scan_keeping){0};
}

static const struct index_def *
builtin_index(struct sql_context *cx, uint32_t id, const struct table_def **table_out)
{
    unsigned count;
    const struct builtin_index *all = builtin_indexes(&count);
    for (unsigned i = 0; i < count; i++) {
        if (all[i].id == id) {
            *table_out = builtin_table(cx, all[i].table);
            break;
        }
    }
    ASSERT(*table_out != NULL);
    for (unsigned i = 0; i < (*table_out)->index_count; i++) {
        if ((*table_out)->indexes[i].id.v == id) {
            return &(*table_out)->indexes[i];
        }
    }
    return NULL;
}

/* scan->table is that of the index. */
static enum status
open_index(struct sql_context *cx, const struct index_def *index, struct slice key,
           struct catalog_scan *scan)
{
    struct index_range range = {
        .low = key, .high = key, .low_inclusive = true, .high_inclusive = true};
    const struct snapshot own = look_ahead(cx, scan->table->id.v);
    scan->column_count = scan->table->column_count;
    enum status status = STATUS_OK;
    if (!kept_rows_find(cx, index->id.v, key, scan)) {
        scan->spare = cx->spare_scan;
        if (scan->spare != NULL) {
            scan->index = *scan->spare;
            *scan->spare = NULL;
        }
        status =
            index_scan_reopen(cx->txn, index->storage.index, &range, &scan->index, cx->diag);
    }
    const struct temporary_copy *copy = temporary__find(cx, scan->table->id);
    if (status == STATUS_OK && copy != NULL) {
        status = index_scan_open(cx->txn, copy->indexes[index - scan->table->indexes], &range,
                                 &scan->copy_index, cx->diag);
    }
    look_back(cx, own);
    if (status != STATUS_OK) {
        catalog__scan_close(scan);
    }
    return status;
}

enum status
catalog__scan(struct sql_context *cx, uint32_t index_id, const struct value *keys,
              unsigned key_count, struct catalog_scan *scan)
{
    begin_scan(scan);
    const struct index_def *index = builtin_index(cx, index_id, &scan->table);
    ASSERT(index != NULL);
    ASSERT(key_count <= index->storage.column_count);
    struct column_value columns[3];
    uint8_t scratch[3][FIXED_BYTES];
    for (unsigned i = 0; i < key_count; i++) {
        unsigned no = index->storage.columns[i].column_no;
        value_to_column(scan->table->columns[no].type, &keys[i], scratch[i], &columns[i]);
    }
    scan->note.reads = catalog__reads_of(cx);
    scan->note.index = index_id;
    scan->note.slot = key_count == 0 || columns[0].is_null
                          ? NO_KEY_SLOT
                          : catalog_key_slot(index->storage.index, columns[0].bytes);
    index_key_encode(&scan->note.key, &index->storage, columns, key_count);
    return open_index(cx, index, buf_slice(&scan->note.key), scan);
}

enum status
catalog__scan_all(struct sql_context *cx, uint32_t table_id, struct catalog_scan *scan)
{
    begin_scan(scan);
    scan->table = builtin_table(cx, table_id);
    scan->column_count = scan->table->column_count;
    catalog__note_whole_scan(cx, table_id);
    scan->note.reads = cx->reads != NULL && cx->reads->arena == NULL ? cx->reads : NULL;
    scan->note.slot = NO_KEY_SLOT;
    TRY(table_scan_open(cx->txn, scan->table->id, &scan->heap, cx->diag));
    struct object_id copy = temporary_copy_of(cx, scan->table->id);
    if (copy.v == 0) {
        return STATUS_OK;
    }
    enum status status = table_scan_open(cx->txn, copy, &scan->copy_heap, cx->diag);
    if (status != STATUS_OK) {
        catalog__scan_close(scan);
    }
    return status;
}

/* The next rows of the table or, behind them, of the session's copy. None: the end. */
static enum status
fetch_rows(struct sql_context *cx, struct catalog_scan *scan)
{
    if (scan->kept.next != NULL && !scan->in_copy) {
        scan->next_row = 0;
        kept_rows_fetch(scan);
        if (scan->row_count > 0) {
            return STATUS_OK;
        }
        scan->in_copy = true;
    }
    for (;;) {
        struct index_scan *index = scan->in_copy ? scan->copy_index : scan->index;
        struct table_scan *heap = scan->in_copy ? scan->copy_heap : scan->heap;
        scan->next_row = scan->row_count = 0;
        if (index != NULL) {
            TRY(index_scan_next(index, scan->rows, ARRAY_SIZE(scan->rows), &scan->row_count,
                                cx->diag));
        } else if (heap != NULL) {
            TRY(table_scan_next(heap, scan->rows, ARRAY_SIZE(scan->rows), &scan->row_count,
                                cx->diag));
        }
        if (scan->in_copy) {
            return STATUS_OK;
        }
        scan->in_copy = scan->row_count == 0;
        scan->row_count = catalog_keep_own_rows(cx, scan->table, scan->rows, scan->row_count);
        if (index != NULL) {
            kept_rows_note(cx, scan, scan->in_copy || index_scan_is_drained(index));
        }
        if (scan->row_count > 0) {
            return STATUS_OK;
        }
    }
}

static void
stamp_bytes(uint64_t *stamp_io, struct slice bytes)
{
    if (stamp_io != NULL) {
        *stamp_io = hash64(bytes, *stamp_io);
    }
}

/* `source` has the long values: the table, or the session's copy of it. All that is read goes
 * into *stamp_io, unless that is NULL. */
static enum status
decode_row(struct sql_context *cx, const struct table_def *table, struct object_id source,
           struct slice tuple, unsigned count, uint64_t *stamp_io, struct value *values_out)
{
    struct column_value columns[CATALOG_COLUMNS_MAX];
    tuple_decode(tuple, table->storage.kinds, count, columns);
    stamp_bytes(stamp_io, tuple);
    for (unsigned i = 0; i < count; i++) {
        if (UNLIKELY(columns[i].form != COLUMN_PLAIN)) {
            TRY(stored_value_load(cx, source, &columns[i], cx->arena));
            stamp_bytes(stamp_io, columns[i].bytes);
        }
        if (columns[i].is_null || columns[i].bytes.data == NULL) {
            values_out[i] = (struct value){.is_null = true};
        } else {
            value_from_column(table->columns[i].type, &columns[i], &values_out[i]);
        }
    }
    return STATUS_OK;
}

static enum status
next_row(struct sql_context *cx, struct catalog_scan *scan, bool *found_out)
{
    *found_out = false;
    scan->note.step_count++;
    if (scan->next_row == scan->row_count) {
        TRY(fetch_rows(cx, scan));
        if (scan->row_count == 0) {
            return STATUS_OK;
        }
    }
    const struct row_view *view = &scan->rows[scan->next_row++];
    const struct table_def *table = scan->table;
    struct object_id source = scan->in_copy ? temporary_copy_of(cx, table->id) : table->id;
    TRY(decode_row(cx, table, source, view->tuple, scan->column_count,
                   scan->note.reads != NULL ? &scan->note.stamp : NULL, scan->values));
    scan->row.v = view->row.v | (scan->in_copy ? ROW_OF_COPY : 0);
    *found_out = true;
    return STATUS_OK;
}

enum status
catalog__scan_next(struct sql_context *cx, struct catalog_scan *scan, bool *found_out)
{
    const struct snapshot own = look_ahead(cx, scan->table->id.v);
    enum status status = next_row(cx, scan, found_out);
    look_back(cx, own);
    return status;
}

/* catalog_ask_fn: takes the steps of a noted scan again. */
static enum status
ask_rows(struct sql_context *cx, const struct catalog_question *question, uint64_t *answer_out)
{
    struct catalog_reads unused = {.is_incomplete = true};
    struct catalog_scan scan;
    enum status status = STATUS_OK;
    bool found = true;
    begin_scan(&scan);
    const struct index_def *index = builtin_index(cx, question->numbers[0], &scan.table);
    TRY(open_index(cx, index, question->key, &scan));
    scan.note.reads = &unused;
    scan.column_count = question->numbers[2];
    while (status == STATUS_OK && found && scan.note.step_count < question->numbers[1]) {
        status = catalog__scan_next(cx, &scan, &found);
    }
    *answer_out = scan.note.stamp;
    catalog__scan_close(&scan);
    return status;
}

static void
end_note(struct catalog_scan *scan)
{
    struct scan_note *note = &scan->note;
    if (note->reads != NULL) {
        const struct catalog_question question = {
            ask_rows,
            {note->index, note->step_count, scan->column_count},
            buf_slice(&note->key)};
        catalog__note_rows(note->reads, &question, note->stamp, note->slot);
    }
    buf_deinit(&note->key);
    *note = (struct scan_note){0};
}

void
catalog__scan_close(struct catalog_scan *scan)
{
    kept_rows_close(scan);
    end_note(scan);
    if (scan->index != NULL && scan->spare != NULL && *scan->spare == NULL) {
        index_scan_stop(scan->index);
        *scan->spare = scan->index;
    } else {
        index_scan_close(scan->index);
    }
    index_scan_close(scan->copy_index);
    table_scan_close(scan->heap);
    table_scan_close(scan->copy_heap);
    scan->index = scan->copy_index = NULL;
    scan->heap = scan->copy_heap = NULL;
}

uint32_t
catalog__scan_database(const struct catalog_scan *scan)
{
    return catalog_database_of_row(scan->table, scan->rows[scan->next_row - 1].tuple);
}

struct value *
catalog__scan_copy(struct sql_context *cx, const struct catalog_scan *scan)
{
    struct value *row = arena_array(cx->arena, struct value, scan->table->column_count);
    for (unsigned i = 0; i < scan->table->column_count; i++) {
        row[i] = scan->values[i];
        if (!row[i].is_null && scan->table->columns[i].type->physical == PHYSICAL_BYTES) {
            row[i].bytes = arena_copy(cx->arena, row[i].bytes);
        }
    }
    return row;
}

enum status
catalog__row_writer(struct sql_context *cx, uint32_t index_id, uint32_t oid,
                    uint32_t *writer_out)
{
    const struct value key = value_oid(oid);
    struct catalog_scan scan;
    bool found = false;
    TRY(catalog__scan(cx, index_id, &key, 1, &scan));
    const enum status status = catalog__scan_next(cx, &scan, &found);
    *writer_out = status == STATUS_OK && found ? scan.rows[scan.next_row - 1].writer : 0;
    catalog__scan_close(&scan);
    return status;
}

enum status
catalog__read_row(struct sql_context *cx, uint32_t index_id, const struct value *keys,
                  unsigned key_count, struct value **row_out)
{
    struct catalog_scan scan;
    bool found;
    *row_out = NULL;
    TRY(catalog__scan(cx, index_id, keys, key_count, &scan));
    enum status status = catalog__scan_next(cx, &scan, &found);
    if (found) {
        *row_out = catalog__scan_copy(cx, &scan);
    }
    catalog__scan_close(&scan);
    return status;
}

enum status
catalog__has_table(struct sql_context *cx, uint32_t table_id, bool *has_out)
{
    struct value key = value_oid(table_id);
    struct catalog_scan scan;
    _Atomic(uint32_t) *found = &cx->catalog->found_tables[table_id % CATALOG_FOUND_TABLES];
    *has_out = atomic_load_explicit(found, memory_order_relaxed) == table_id;
    if (*has_out) {
        return STATUS_OK;
    }
    struct sql_context unnoted = *cx;
    unnoted.reads = NULL; /* a new catalog table voids all plans */
    TRY(catalog__scan(&unnoted, CLASS_OID_INDEX, &key, 1, &scan));
    enum status status = catalog__scan_next(&unnoted, &scan, has_out);
    catalog__scan_close(&scan);
    if (*has_out && !txn_has_writes(cx->txn)) { /* it is committed, and is never dropped */
        atomic_store_explicit(found, table_id, memory_order_relaxed);
    }
    return status;
}

void
catalog__encode_values(const struct table_def *table, const struct value *values,
                       uint32_t database, struct buf *out)
{
    struct column_value columns[CATALOG_COLUMNS_MAX];
    uint8_t scratch[CATALOG_COLUMNS_MAX][FIXED_BYTES];
    for (unsigned i = 0; i < table->column_count; i++) {
        columns[i] = (struct column_value){.is_null = values[i].is_null};
        if (!values[i].is_null) {
            value_to_column(table->columns[i].type, &values[i], scratch[i], &columns[i]);
        }
    }
    catalog_encode_row(table, columns, database, out);
}

/* A row of these tables is a property of an object: to write one replaces the former. */
static bool
holds_properties(const struct table_def *table)
{
    const uint32_t id = table->id.v;
    return id == RUSTYDB_ACL_OID || id == DEFAULT_ACL_OID || id == RUSTYDB_COMMENT_OID ||
           id == ROLE_SETTING_OID || id == NODE_SETTING_OID;
}

/* Names the index that a change to a catalog table ran into. */
static enum status
report_conflict(struct sql_context *cx, const struct table_def *table,
                const struct change_result *result, enum status status)
{
    for (unsigned i = 0; i < table->index_count; i++) {
        if (table->indexes[i].id.v == result->conflicting.v && result->conflicting.v != 0 &&
            status == STATUS_CONFLICT) {
            diag_clear(cx->diag);
            if (holds_properties(table)) {
                return catalog__report_outdated(cx);
            }
            return diag_fail(cx->diag, status, SQLSTATE_UNIQUE_VIOLATION,
                             "duplicate key value violates unique constraint \"%s\"",
                             table->indexes[i].name);
        }
    }
    return status;
}

/* Another transaction changed the row since our snapshot, unless the outcome is ROW_DONE. */
static enum status
check_outcome(struct sql_context *cx, enum row_outcome outcome)
{
    return outcome == ROW_DONE ? STATUS_OK : catalog__report_outdated(cx);
}

/* A row that names a temporary object is the session's own. */
static bool
is_temporary_row(const struct table_def *table, const struct value *values)
{
    for (unsigned i = 0; i < table->column_count; i++) {
        if (table->columns[i].type == TYPE_OID && !values[i].is_null &&
            object_is_temporary((struct object_id){values[i].u32})) {
            return true;
        }
    }
    return false;
}

static void
note_change_for_others(struct sql_context *cx)
{
    if (cx->temporary != NULL) {
        cx->temporary->others_changed = true;
    }
}

/* Where a row is changed that a scan has found; `row` becomes its number there. */
static struct object_id
place_of(struct sql_context *cx, struct object_id table, struct row_id *row)
{
    if ((row->v & ROW_OF_COPY) == 0) {
        note_change_for_others(cx);
        return table;
    }
    row->v &= ~ROW_OF_COPY;
    return temporary_copy_of(cx, table);
}

/* The session's copies of catalog tables need no marks. */
static uint32_t
database_at(const struct sql_context *cx, struct object_id place)
{
    return object_is_temporary(place) ? DATABASE_ALL : cx->database_id;
}

enum status
catalog__insert(struct sql_context *cx, uint32_t table_id, const struct value *values)
{
    const struct table_def *table = builtin_table(cx, table_id);
    TRY(references_hold(cx, table_id, values, NULL));
    catalog__note_changed_row(cx, table_id, values);
    TRY(ddl_log_row(cx, table_id, values, ROW_ADDED));
    /* Until finalize, only template1 has sessions beside `postgres`. */
    if (cx->database_id == DATABASE_TEMPLATE1_OID && catalog_table_has_databases(table->id) &&
        !is_temporary_row(table, values)) {
        TRY(catalog_require_databases(cx, "a change of the database \"template1\""));
    }
    TRY(catalog__insert_unheld(cx, table, values));
    return references_claim_name(cx, table_id, values, NULL);
}

enum status
catalog__await_key(struct sql_context *cx, uint32_t index_id, const struct value *keys)
{
    const struct table_def *table;
    const struct index_definition *index = &builtin_index(cx, index_id, &table)->storage;
    struct value values[CATALOG_COLUMNS_MAX] = {value_oid(CATALOG_OBJECT_ID_END)};
    for (unsigned i = 1; i < table->column_count; i++) {
        values[i] = (struct value){.is_null = true};
    }
    for (unsigned i = 0; i < index->column_count; i++) {
        values[index->columns[i].column_no] = keys[i];
    }
    struct buf tuple = BUF_EMPTY;
    struct change_result result;
    catalog__encode_values(table, values, cx->database_id, &tuple);
    enum status status = table_check_key(cx->txn, index, (struct row_id){0}, buf_slice(&tuple),
                                         true, &result, cx->diag);
    buf_deinit(&tuple);
    if (status == STATUS_CONFLICT && result.conflicting.v != 0) {
        diag_clear(cx->diag);
        return STATUS_OK;
    }
    return status;
}

enum status
catalog__insert_unheld(struct sql_context *cx, const struct table_def *table,
                       const struct value *values)
{
    struct object_id place = table->id;
    if (is_temporary_row(table, values)) {
        const struct temporary_copy *copy = NULL;
        TRY(temporary__make(cx, table, &copy));
        place = copy->table;
    } else {
        TRY(mentions_refuse_temporary(cx, table, values));
        note_change_for_others(cx);
    }
    struct buf tuple = BUF_EMPTY;
    catalog__encode_values(table, values, database_at(cx, place), &tuple);
    struct change_result result = {0};
    enum status status = table_insert(cx->txn, place, buf_slice(&tuple), &result, cx->diag);
    buf_deinit(&tuple);
    if (status == STATUS_CONFLICT) {
        return report_conflict(cx, table, &result, status);
    }
    if (status == STATUS_OK && place.v == table->id.v) {
        mentions_note_row(cx, table, values);
    }
    return status;
}

/* With ROW_CHANGED, *read_io and *newest_out are the version that another transaction has
 * committed. */
static enum status
update_row(struct sql_context *cx, const struct table_def *table, struct row_version *read_io,
           const struct value *values, enum row_outcome *outcome_out, struct slice *newest_out)
{
    struct buf tuple = BUF_EMPTY, newest = BUF_EMPTY;
    struct change_result result = {0};
    struct row_version read = *read_io;
    struct object_id place = place_of(cx, table->id, &read.row);
    catalog__encode_values(table, values, database_at(cx, place), &tuple);
    const struct snapshot own = look_ahead(cx, table->id.v);
    enum status status =
        table_update(cx->txn, place, read, buf_slice(&tuple), &newest, &result, cx->diag);
    look_back(cx, own);
    *outcome_out = result.outcome;
    if (status == STATUS_OK && result.outcome == ROW_CHANGED) {
        read_io->csn = result.csn;
        *newest_out = arena_copy(cx->arena, buf_slice(&newest));
    }
    buf_deinit(&tuple);
    buf_deinit(&newest);
    if (status == STATUS_OK && result.outcome == ROW_DONE && place.v == table->id.v) {
        mentions_note_row(cx, table, values);
    }
    return report_conflict(cx, table, &result, status);
}

static bool
is_same_value(const struct type *type, const struct value *a, const struct value *b)
{
    struct column_value x = {0}, y = {0};
    uint8_t scratch[2][FIXED_BYTES];
    if (a->is_null || b->is_null) {
        return a->is_null == b->is_null;
    }
    value_to_column(type, a, scratch[0], &x);
    value_to_column(type, b, scratch[1], &y);
    return slice_equal(x.bytes, y.bytes);
}

/* CREATE INDEX and ANALYZE note facts in the table's row of pg_class, under locks that admit
 * another CREATE INDEX or a GRANT. Nothing else in the row depends on those facts, so such a
 * change gets along with any other. */
static bool
is_class_fact(unsigned no)
{
    return no == COL_PG_CLASS_RELHASINDEX || no == COL_PG_CLASS_RELTUPLES ||
           no == COL_PG_CLASS_RELPAGES;
}

uint64_t
catalog__hash_definition(const struct table_def *table, const struct value *values)
{
    struct value defining[CATALOG_COLUMNS_MAX];
    struct buf tuple = BUF_EMPTY;
    for (unsigned i = 0; i < table->column_count; i++) {
        defining[i] = values[i];
        defining[i].is_null |= table->id.v == PG_CLASS_OID && is_class_fact(i);
    }
    catalog__encode_values(table, defining, DATABASE_ALL, &tuple);
    uint64_t hash = hash64(buf_slice(&tuple), table->id.v);
    buf_deinit(&tuple);
    return hash;
}

/* Adds our change to theirs; false if both change more than facts. Their GRANT counts only
 * against a change of ours that builds on the ACL. */
static bool
merge_class_rows(const struct table_def *table, const struct value *old,
                 const struct value *ours, struct value *theirs_io)
{
    const unsigned acl = COL_PG_CLASS_RELACL, owner = COL_PG_CLASS_RELOWNER;
    const bool keeps_acl = old[owner].u32 == ours[owner].u32 &&
                           is_same_value(table->columns[acl].type, &old[acl], &ours[acl]);
    bool we_define = false, they_define = false;
    for (unsigned i = 0; i < table->column_count; i++) {
        const struct type *type = table->columns[i].type;
        bool is_fact = is_class_fact(i);
        they_define |= !is_fact && !(i == acl && keeps_acl) &&
                       !is_same_value(type, &old[i], &theirs_io[i]);
        if (!is_same_value(type, &old[i], &ours[i])) {
            we_define |= !is_fact;
            theirs_io[i] = ours[i];
        }
    }
    return !(we_define && they_define);
}

enum status
catalog__update(struct sql_context *cx, uint32_t table_id, struct row_id row,
                const struct value *old, const struct value *values)
{
    const struct table_def *table = builtin_table(cx, table_id);
    struct value merged[CATALOG_COLUMNS_MAX];
    struct slice newest = {0};
    enum row_outcome outcome;
    struct row_version read = row_in_snapshot(row);
    TRY((row.v & ROW_OF_COPY) == 0 ? mentions_refuse_temporary(cx, table, values) : STATUS_OK);
    catalog__note_changed_row(cx, table_id, values);
    TRY(ddl_log_row(cx, table_id, values, ROW_EDITED));
    TRY(update_row(cx, table, &read, values, &outcome, &newest));
    if (outcome == ROW_CHANGED && table_id == PG_CLASS_OID) { /* the row is locked now */
        TRY(decode_row(cx, table, table->id, newest, table->column_count, NULL, merged));
        TRY(merge_class_rows(table, old, values, merged)
                ? update_row(cx, table, &read, merged, &outcome, &newest)
                : STATUS_OK);
    }
    return check_outcome(cx, outcome);
}

enum status
catalog_lock_class_row(struct sql_context *cx, struct object_id relation, enum lock_wait wait,
                       bool *is_busy_out)
{
    const struct value key = value_oid(relation.v);
    struct catalog_scan scan;
    bool found = false;
    *is_busy_out = false;
    TRY(catalog__scan(cx, CLASS_OID_INDEX, &key, 1, &scan));
    enum status status = catalog__scan_next(cx, &scan, &found);
    const struct object_id table = scan.table->id;
    const struct row_id row = found ? scan.row : (struct row_id){0};
    catalog__scan_close(&scan);
    if (status != STATUS_OK || !found || (row.v & ROW_OF_COPY) != 0) {
        return status;
    }
    struct buf newest = BUF_EMPTY;
    struct change_result result = {0};
    const struct snapshot own = look_ahead(cx, table.v);
    status = table_lock_row(cx->txn, table, row_in_snapshot(row), ROW_LOCK_NO_KEY_UPDATE, wait,
                            &newest, &result, cx->diag);
    *is_busy_out = result.outcome == ROW_BUSY;
    look_back(cx, own);
    buf_deinit(&newest);
    return status;
}

enum status
catalog__delete(struct sql_context *cx, uint32_t table_id, struct row_id row)
{
    struct buf newest = BUF_EMPTY;
    struct change_result result = {0};
    struct object_id place = place_of(cx, (struct object_id){table_id}, &row);
    const struct snapshot own = look_ahead(cx, table_id);
    enum status status =
        table_delete(cx->txn, place, row_in_snapshot(row), &newest, &result, cx->diag);
    look_back(cx, own);
    buf_deinit(&newest);
    return status == STATUS_OK ? check_outcome(cx, result.outcome) : status;
}

enum status
catalog__delete_where(struct sql_context *cx, uint32_t index_id, const struct value *keys,
                      unsigned key_count)
{
    /* Collect first: a delete may move what the scan stands on. */
    struct catalog_scan scan;
    TRY(catalog__scan(cx, index_id, keys, key_count, &scan));
    struct buf rows = BUF_EMPTY;
    bool found = true;
    enum status status = STATUS_OK;
    while (status == STATUS_OK && found) {
        status = catalog__scan_next(cx, &scan, &found);
        if (status == STATUS_OK && found) {
            catalog__note_changed_row(cx, scan.table->id.v, scan.values);
            buf_append(&rows, &scan.row, sizeof(scan.row));
            status = ddl_log_row(cx, scan.table->id.v, scan.values, ROW_REMOVED);
        }
    }
    uint32_t table_id = scan.table->id.v;
    catalog__scan_close(&scan);
    for (size_t at = 0; status == STATUS_OK && at < rows.size; at += sizeof(struct row_id)) {
        struct row_id row;
        memcpy(&row, rows.data + at, sizeof(row));
        status = catalog__delete(cx, table_id, row);
    }
    buf_deinit(&rows);
    return status;
}

void
catalog__row_init(const struct catalogs *catalogs, struct catalog_row *row, uint32_t table_id)
{
    row->table = catalog__builtin_by_id(catalogs, table_id);
    ASSERT(row->table != NULL);
    for (unsigned i = 0; i < row->table->column_count; i++) {
        row->values[i] = (struct value){.is_null = !row->table->columns[i].not_null};
    }
}
