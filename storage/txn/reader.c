/* reader.c: see reader.h. SPDX-License-Identifier: Apache-2.0 */
#include "storage/txn/reader.h"
#include "storage/txn/objects/txn_objects.h"
#include "storage/txn/serial/serial.h"
#include "storage/txn/txn_state.h"
#include "storage/txn/usage.h"

#include <stdlib.h>

struct txn_reader {
    struct txn txn;
    struct usage usage;
    struct usage *session_usage; /* NULL: nothing is counted */
    struct tally_writer writer;
};

bool
txn_allows_readers(const struct txn *txn)
{
    return !serial_is_watched(txn) && !txn_looks_at_newest(txn);
}

struct txn *
txn_reader_open(const struct txn *txn, struct waiter *waiter)
{
    ASSERT(txn_allows_readers(txn));
    struct txn_reader *reader = calloc(1, sizeof(*reader));
    ASSERT(reader != NULL);
    struct txn *own = &reader->txn;
    own->store = txn->store;
    own->waiter = waiter;
    own->state = TXN_RUNNING;
    own->isolation = txn_isolation(txn);
    own->read_only = own->has_snapshot = true;
    own->snapshot = txn->snapshot;
    own->command = txn->command;
    own->last_command = txn->last_command;
    list_init(&own->table_locks);
    list_init(&own->row_locks);
    buf_append(&own->left_tables, txn->left_tables.data, txn->left_tables.size);
    own->xids = calloc(txn->xid_count + 1, sizeof(*own->xids));
    ASSERT(own->xids != NULL);
    for (; own->xid_count < txn->xid_count; own->xid_count++) {
        own->xids[own->xid_count] = txn->xids[own->xid_count];
    }
    reader->session_usage = txn->usage;
    if (txn->usage != NULL) {
        tally_writer_init(&reader->writer, txn->usage->writer->book);
        reader->writer.owner = txn->usage->writer->owner;
        usage_init(&reader->usage, &reader->writer);
        usage_begin_transaction(&reader->usage, txn->usage->start_us);
        own->usage = &reader->usage;
    }
    return own;
}

void
txn_reader_close(struct txn *reader)
{
    struct usage *session_usage = ((struct txn_reader *)reader)->session_usage;
    if (session_usage != NULL) {
        struct tally_set scans = usage_of_transaction(reader);
        for (unsigned i = 0; i < scans.count; i++) {
            tally_set_merge(&session_usage->rest, &scans.items[i]);
        }
        tally_set_clear(&scans);
        tally_writer_deinit(reader->usage->writer);
        usage_deinit(reader->usage);
    }
    view_cache_free(&reader->views);
    buf_deinit(&reader->left_tables);
    buf_deinit(&reader->late_tables);
    free(reader->xids);
    free(reader);
}
