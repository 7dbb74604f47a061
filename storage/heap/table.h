/* table.h: rows of a table and its indexes: read, change, lock.
 *
 * Promises: readers see the rows of their snapshot and no others; writers follow walk A;
 *           unique indexes admit one live row a key (rule 8), NULLs aside; redo goes to the
 *           transaction at the change it describes.
 * Owns:     scans own their pins.  Borrows: txn, and the table definition the store holds.
 * Thread:   a session's; many sessions at once.
 * Fails:    23505 unique violation (STATUS_CONFLICT; out: the index), 40001, 40P01, 55P03,
 * 57014, 54000 for a long value or key, 53100 disk full, 42P01-like STATUS_NOT_FOUND when the
 *           object has no generation for the snapshot.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "storage/heap/index/key_program.h"
#include "storage/txn/locks/locks.h"
#include "storage/value/tuple.h"

/* Storage flags of a column: its values are never compressed; they leave the row only if it
 * would not fit into a page. */
enum { COLUMN_NOT_PACKED = 1, COLUMN_STAYS_IN_ROW = 2 };

/* ---- definitions: encoded in EFFECT_NEW_GENERATION and EFFECT_BUILD_INDEX ---- */
struct table_definition {
    unsigned column_count; /* kinds of the columns, as many as the table ever had */
    bool has_discarded;    /* some is_discarded[] is true */
    enum column_kind kinds[TUPLE_COLUMNS_MAX];
    uint8_t storage_flags[TUPLE_COLUMNS_MAX];
    bool is_discarded[TUPLE_COLUMNS_MAX]; /* by table_discard_columns(), for good */
    /* A plain tuple: what a column is in rows that were written before it was added. Empty:
     * NULL. Borrowed from the bytes that were decoded. */
    struct slice missing;
    uint32_t tablespace; /* of its rows and long values; 0: the data directory */
};
/* The first `count` columns of a row; those that it does not hold come from `missing`. */
void table_decode_row(const struct table_definition *definition, struct slice tuple,
                      unsigned count, struct column_value *values_out);
/* The first `count` columns of `missing`. */
void table_missing_values(const struct table_definition *definition, unsigned count,
                          struct column_value *values_out);

#define INDEX_COLUMNS_MAX 32
#define INDEX_READS_MAX 32
#define COLUMN_COMPUTED UINT16_MAX

/* The parts of a value that an inverted index has entries for. Numbers are stored. */
enum term_kind {
    TERMS_NONE = 0,            /* the index is not inverted */
    TERMS_ELEMENTS = 1,        /* of an array */
    TERMS_PATHS = 2,           /* the scalars of a jsonb document, each with its path */
    TERMS_PATHS_AND_NAMES = 3, /* also its top-level names */
    TERMS_WORDS = 4,           /* of a tsvector */
    TERMS_VALUE = 5,           /* the value as a whole */
    TERMS_SPLIT_FIRST = 16,    /* up to 63: as key_program_ops.splitter says */
};

struct index_column {
    uint16_t column_no; /* from 0; COLUMN_COMPUTED: the next result of the program */
    enum column_kind kind;
    bool descending, nulls_first;
    uint8_t terms; /* enum term_kind */
};

struct index_definition {
    struct object_id index, table;
    uint32_t tablespace; /* 0: the data directory */
    bool unique;
    /* In place of `unique`: the build refuses equal keys, but writers may add them and must
     * call table_check_key(). */
    bool deferrable;
    bool nulls_not_distinct; /* keys with NULLs conflict like others */
    unsigned column_count;
    struct index_column columns[INDEX_COLUMNS_MAX];
    /* What is computed of a row: keys, and whether the row is in the index at all. Empty: every
     * row is, by its columns. */
    struct slice program; /* borrowed from the bytes that were decoded */
    unsigned read_count;
    uint16_t reads[INDEX_READS_MAX]; /* columns that the program reads, from 0 */
    struct key_program *opened;      /* by the store; NULL: unreadable here */
    const struct key_program_ops *ops;
};
/* An inverted index has several entries for a row (storage/btree/terms.h). */
static inline bool
index_is_inverted(const struct index_definition *definition)
{
    return definition->columns[0].terms != TERMS_NONE;
}
/* Why this node does not search an index with a key program as it stands. */
enum index_staleness {
    STALE_NOT,
    STALE_OUTDATED, /* a function of it has been corrected since: index_rebuild() helps */
    STALE_FOREIGN,  /* made with another system library: the same, on the primary */
    STALE_INVALID,  /* it has not been kept up here: store_rebuild_index() helps */
};
/* See key_program_ops.is_outdated. */
static inline bool
index_is_outdated(const struct index_definition *definition)
{
    return definition->opened != NULL && definition->ops->is_outdated(definition->opened);
}
/* Does an update of its columns take the row lock FOR UPDATE, which foreign keys wait for? */
static inline bool
index_is_key(const struct index_definition *definition)
{
    return (definition->unique || definition->deferrable) && definition->program.size == 0;
}
/* Columns that a key is made of: its own, then those that the program reads. */
static inline unsigned
index_source_count(const struct index_definition *definition)
{
    return definition->column_count + definition->read_count;
}
static inline uint16_t
index_source(const struct index_definition *definition, unsigned no)
{
    return no < definition->column_count ? definition->columns[no].column_no
                                         : definition->reads[no - definition->column_count];
}

void table_definition_encode(struct buf *out, const struct table_definition *definition);
MUST_CHECK enum status table_definition_decode(struct slice bytes,
                                               struct table_definition *definition_out,
                                               struct diag *diag);
void index_definition_encode(struct buf *out, const struct index_definition *definition);
MUST_CHECK enum status index_definition_decode(struct slice bytes,
                                               struct index_definition *definition_out,
                                               struct diag *diag);

/* ---- reading ---- */
struct row_view {
    struct row_id row;
    struct slice tuple; /* borrowed until the scan moves on or closes */
    uint32_t writer;    /* txn_writer() of the transaction that made this version */
    uint8_t revision;   /* see ROW_REVISION_MAX */
};

struct table_scan;
MUST_CHECK enum status table_scan_open(struct txn *txn, struct object_id table,
                                       struct table_scan **scan_out, struct diag *diag);
/* Up to `capacity` rows of about one page; *count_out 0 at the end. */
MUST_CHECK enum status table_scan_next(struct table_scan *scan, struct row_view *rows,
                                       unsigned capacity, unsigned *count_out,
                                       struct diag *diag);
/* For ANALYZE, which is no use of the table (txn/usage.h) and no serializable read. */
void table_scan_leave_uncounted(struct table_scan *scan);
void table_scan_close(struct table_scan *scan); /* takes scan; NULL is fine */

/* Bounds are encoded keys (index_key_encode) of a prefix of the index's columns: a row is in
 * the range when its key, cut to the prefix's length, is >= low and <= high (or < / > if not
 * inclusive). Empty slice with data NULL: unbounded. */
struct index_range {
    struct slice low, high;
    bool low_inclusive, high_inclusive;
    bool backward;
};

/* May it be read on this node, by this snapshot? False while it is filled in the background,
 * when it failed here, when it is outdated, and when it would lack the entries of rows that the
 * transaction writes. What it answered is good while store_index_changes() stands. */
bool index_usable(struct txn *txn, struct object_id index);
/* The key program of the generation that this snapshot reads; empty if there is none. */
struct slice index_program_bytes(struct txn *txn, struct object_id index);
/* Gives a definition that program, which it borrows, and the columns that the program reads. */
void index_lend_program(struct txn *txn, struct object_id index,
                        struct index_definition *definition_io);

struct index_scan;
MUST_CHECK enum status index_scan_open(struct txn *txn, struct object_id index,
                                       const struct index_range *range,
                                       struct index_scan **scan_out, struct diag *diag);
/* In key order. Rows stay borrowed until the next call. */
MUST_CHECK enum status index_scan_next(struct index_scan *scan, struct row_view *rows,
                                       unsigned capacity, unsigned *count_out,
                                       struct diag *diag);
/* How many leading columns of a key must be read to get the exact value of that column of the
 * table. 0: the keys do not have it. */
unsigned index_keys_for_column(const struct index_definition *index,
                               const struct table_definition *table, unsigned column_no);
/* The caller needs no writer, and no columns but those in the first `key_count` of the key: the
 * scan may then make a tuple from its entry. Call it before the first row; it lasts until the
 * scan stops. The visits to the heap are added to *fetch_count_io, unless that is NULL. */
void index_scan_spare_heap(struct index_scan *scan, unsigned key_count,
                           uint64_t *fetch_count_io);
/* Adds the rows of all entries in the range, also those that the snapshot does not see, and
 * reads no row. It stops early if the sieve is full. */
struct row_sieve;
MUST_CHECK enum status index_scan_fill_sieve(struct index_scan *scan, struct row_sieve *sieve,
                                             struct diag *diag);
/* The scan may leave out rows that the sieve lacks, until it stops. NULL: it gives all. */
void index_scan_use_sieve(struct index_scan *scan, const struct row_sieve *sieve);
/* Starts over with another range, keeping memory: for nested loops and prepared look-ups. */
MUST_CHECK enum status index_scan_restart(struct index_scan *scan,
                                          const struct index_range *range, struct diag *diag);
/* Gives up the transaction and the pins, but keeps small buffers. NULL is fine. */
void index_scan_stop(struct index_scan *scan);
struct working_set;
void index_scan_add_working_set(const struct index_scan *scan, struct working_set *set);
/* As index_scan_open(), in the memory of a stopped scan if *scan_io is one. */
MUST_CHECK enum status index_scan_reopen(struct txn *txn, struct object_id index,
                                         const struct index_range *range,
                                         struct index_scan **scan_io, struct diag *diag);
void index_scan_close(struct index_scan *scan);

/* The version of one row that the snapshot sees. *found_out false: none. The tuple is copied to
 * `copy_out`. SERIALIZABLE notes no read: the caller has written the row, or scanned it. */
MUST_CHECK enum status table_fetch(struct txn *txn, struct object_id table, struct row_id row,
                                   struct buf *copy_out, bool *found_out, struct diag *diag);
/* The same for view_io->row. The tuple of the view lies in `copy_out`. */
MUST_CHECK enum status table_fetch_view(struct txn *txn, struct object_id table,
                                        struct row_view *view_io, struct buf *copy_out,
                                        bool *found_out, struct diag *diag);
/* For a caller that fetches rows which no scan has found: SERIALIZABLE notes a read of the
 * whole table. */
MUST_CHECK enum status table_note_read(struct txn *txn, struct object_id table,
                                       struct diag *diag);

/* Rows may hold values in other forms than plain ones (tuple.h): compressed, or beside the row.
 * The size of the value itself; reads nothing. */
size_t column_value_size(const struct column_value *value);
/* Its first `size` bytes, at most all; of a row that a scan, table_fetch() or ROW_CHANGED gave
 * in this statement. */
MUST_CHECK enum status table_read_value(struct txn *txn, struct object_id table,
                                        const struct column_value *value, uint8_t *to,
                                        size_t size, struct diag *diag);

/* Encodes the first `count` columns of an index key; values in index column order. */
void index_key_encode(struct buf *out, const struct index_definition *definition,
                      const struct column_value *values, unsigned count);

/* ---- changing ---- */
/* The version of a row that a caller has read. A change or a lock succeeds only while that
 * version is the newest one, whatever locks the transaction holds. */
struct row_version {
    struct row_id row;
    struct csn csn; /* from a change_result; 0: the version that the snapshot shows */
    /* The lock that ROW_CHANGED leaves on the row; 0: the one that the attempt needed. */
    enum row_lock_mode lock_if_changed;
    /* The row is locked in order to be changed, so 27000 applies (txn_resume_command()). */
    bool precedes_change;
};
static inline struct row_version
row_in_snapshot(struct row_id row)
{
    return (struct row_version){.row = row};
}

enum row_outcome {
    ROW_DONE,
    /* READ COMMITTED: another transaction has committed a newer version. The row is locked now,
     * and its newest tuple is in newest_out. The caller may try again with the result's csn. */
    ROW_CHANGED,
    ROW_GONE,        /* READ COMMITTED: deleted by another transaction */
    ROW_DONE_BEFORE, /* this very command has updated or deleted it */
    ROW_BUSY,        /* LOCK_NOWAIT or LOCK_SKIP_LOCKED only */
    ROW_EXISTS,      /* table_insert_or_find() only: conflicting_row has the key */
};

struct change_result {
    enum row_outcome outcome;
    struct row_id row;            /* insert: the new row */
    struct csn csn;               /* ROW_CHANGED, ROW_EXISTS: names the version that was met */
    uint32_t writer;              /* ROW_CHANGED: of that version */
    uint8_t revision;             /* the same, or of the version that an update has made */
    uint8_t old_revision;         /* ROW_DONE: of the version that was changed or locked */
    uint32_t old_writer;          /* the same */
    struct object_id conflicting; /* 23505: the unique index, and the row in its way; 54000: the
                                     index whose key is too long */
    struct row_id conflicting_row;
    bool conflicting_is_new;  /* this very command made that version of the row */
    bool conflicting_is_seen; /* this transaction made it, or its snapshot shows it */
};

MUST_CHECK enum status table_insert(struct txn *txn, struct object_id table, struct slice tuple,
                                    struct change_result *result_out, struct diag *diag);
/* Many rows, with what table_insert() would do for each of them, but index by index in the
 * order of their keys. They get consecutive numbers from *first_out on. On failure *failed_out
 * is the row that is to blame, the first one if there are several, and nothing is undone: the
 * statement cannot go on, and its savepoint or transaction must be rolled back. At most
 * TABLE_ROWS_MAX rows of TABLE_ROWS_BYTES_MAX in all; table_row_joins() is true for each. */
#define TABLE_ROWS_MAX 1024U
#define TABLE_ROWS_BYTES_MAX ((size_t)256 << 10) /* of all tuples */
bool table_row_joins(struct slice tuple);
MUST_CHECK enum status table_insert_rows(struct txn *txn, struct object_id table,
                                         const struct slice *tuples, unsigned count,
                                         struct row_id *first_out, unsigned *failed_out,
                                         struct change_result *result_out, struct diag *diag);
/* As table_insert(), but where a live row has the key of one of the unique indexes `arbiters`
 * (count 0: of any) nothing is left of the new one, and ROW_EXISTS tells. Like any writer it
 * waits for those whose fate decides whether the key is taken. */
MUST_CHECK enum status
table_insert_or_find(struct txn *txn, struct object_id table, struct slice tuple,
                     const struct object_id *arbiters, unsigned arbiter_count,
                     struct change_result *result_out, struct diag *diag);
MUST_CHECK enum status table_update(struct txn *txn, struct object_id table,
                                    struct row_version read, struct slice tuple,
                                    struct buf *newest_out, struct change_result *result_out,
                                    struct diag *diag);
MUST_CHECK enum status table_delete(struct txn *txn, struct object_id table,
                                    struct row_version read, struct buf *newest_out,
                                    struct change_result *result_out, struct diag *diag);
/* table_delete() of a row that the caller inserts into another partition. A writer that still
 * sees the row here gets 40001 instead of ROW_GONE, for its change would be lost. */
MUST_CHECK enum status table_move_out(struct txn *txn, struct object_id table,
                                      struct row_version read, struct buf *newest_out,
                                      struct change_result *result_out, struct diag *diag);
/* SELECT .. FOR UPDATE and friends. For KEY SHARE, updates that keep the keys are no change. */
MUST_CHECK enum status table_lock_row(struct txn *txn, struct object_id table,
                                      struct row_version read, enum row_lock_mode mode,
                                      enum lock_wait wait, struct buf *newest_out,
                                      struct change_result *result_out, struct diag *diag);
/* Locks exactly the version `read` and copies its tuple. If the row has changed or gone, the
 * outcome is not ROW_DONE, and nothing is locked. */
MUST_CHECK enum status table_lock_version(struct txn *txn, struct object_id table,
                                          struct row_version read, enum row_lock_mode mode,
                                          struct buf *tuple_out,
                                          struct change_result *result_out, struct diag *diag);

/* ---- objects, transactional; ids come from the catalog ---- */
MUST_CHECK enum status table_create(struct txn *txn, struct object_id table,
                                    const struct table_definition *definition,
                                    struct diag *diag);
/* A new empty generation of the table and its indexes. The caller holds ACCESS EXCLUSIVE. */
MUST_CHECK enum status table_truncate(struct txn *txn, struct object_id table,
                                      struct diag *diag);
/* The same, but older snapshots are not meant to lose their rows: txn_missed_truncation(). */
MUST_CHECK enum status table_renew(struct txn *txn, struct object_id table, struct diag *diag);
/* If table_truncate() has replaced the rows since the snapshot, the rows that its transaction
 * wrote become visible to every snapshot that reads the newest generation. */
void table_freeze_first_rows(struct txn *txn, struct object_id table);
/* After table_truncate(): the rows that the transaction has written since become visible to
 * its own earlier snapshots. */
void table_freeze_own_rows(struct txn *txn, struct object_id table);
/* A number for the table's newest generation that is committed or the transaction's own; 0: it
 * has none. Generations of one xid share a number. The commit gives them another one, which is
 * the same on every node. */
uint64_t table_generation_no(struct txn *txn, struct object_id table);
/* table_generation_no() and store_upkeep_mark() of no table change while this number stays. */
uint64_t store_directory_version(struct store *store);
MUST_CHECK enum status object_drop(struct txn *txn, struct object_id object, struct diag *diag);
/* Builds from the rows that the transaction sees; on followers at apply. The caller holds
 * SHARE. */
MUST_CHECK enum status index_create(struct txn *txn, const struct index_definition *definition,
                                    struct change_result *result_out, struct diag *diag);
/* The same while others write the table. The caller holds SHARE UPDATE EXCLUSIVE, has a
 * snapshot and has not written the table. It gets a new snapshot, which shows the row of a
 * duplicate, too. After a success it holds SHARE and should commit. */
MUST_CHECK enum status index_create_concurrently(struct txn *txn,
                                                 const struct index_definition *definition,
                                                 struct change_result *result_out,
                                                 struct diag *diag);
/* What replaces the fields of the same names in the definition of an index. */
struct index_computation {
    struct slice program;
    unsigned read_count;
    const uint16_t *reads;
};
/* Gives the index a new generation, built as by index_create() without a look at the old one.
 * The caller holds SHARE. */
MUST_CHECK enum status index_rebuild(struct txn *txn, struct object_id table,
                                     struct object_id index,
                                     const struct index_computation *computation,
                                     struct change_result *result_out, struct diag *diag);
/* Later columns (ALTER TABLE ADD COLUMN): the kinds only. Discarded columns stay so. */
MUST_CHECK enum status table_alter(struct txn *txn, struct object_id table,
                                   const struct table_definition *definition,
                                   struct diag *diag);
/* The values of the columns that `is_dropped` marks leave the state hash, so that each node may
 * erase them (vacuum/erase.h). It reads all rows, and updates those that are wider than a page,
 * unless the columns are discarded already. The caller holds ACCESS EXCLUSIVE, and has not
 * written the table. */
MUST_CHECK enum status table_discard_columns(struct txn *txn, struct object_id table,
                                             const bool *is_dropped, struct diag *diag);
/* Of a table or an index. Each node moves the pages after the commit (page/tablespaces.h). */
MUST_CHECK enum status object_set_tablespace(struct txn *txn, struct object_id object,
                                             uint32_t tablespace, struct diag *diag);
/* Made or truncated by this transaction and, as COPY FREEZE wants it, not before the innermost
 * of its savepoints. */
bool table_is_new_in(struct txn *txn, struct object_id table);

struct object_size {
    uint64_t heap_bytes, row_map_bytes, index_bytes;
    uint64_t long_value_bytes;     /* beside the heap, all in all */
    uint64_t live_rows, dead_rows; /* estimates */
    int64_t pending_rows;          /* that open transactions have added, less those deleted */
};
/* As the transaction sees the table, which it may have made or filled itself; without
 * indexes. Of an index, only index_bytes. */
struct object_size table_size(struct txn *txn, struct object_id table);
/* Of what is committed. */
MUST_CHECK enum status object_size(struct store *store, struct object_id object,
                                   struct object_size *size_out, struct diag *diag);

/* Fails with 23505 if another row has the key that `row`, which this transaction has written as
 * `tuple`, has in a deferrable index. With `waits` it waits for the transactions that decide
 * this; without, their rows count as conflicts. Of two writers of one key, at least one is
 * told. */
MUST_CHECK enum status table_check_key(struct txn *txn, const struct index_definition *index,
                                       struct row_id row, struct slice tuple, bool waits,
                                       struct change_result *result_out, struct diag *diag);

/* 40001 if a REPEATABLE READ snapshot shows rows that TRUNCATE or a rewrite has replaced since.
 * Such a snapshot does not show the rows that its transaction inserts, either. */
MUST_CHECK enum status table_check_current(struct txn *txn, struct object_id table,
                                           struct diag *diag);
