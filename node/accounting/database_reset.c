/* database_reset.c: pg_stat_reset() in a cluster with several databases. The session's node
 * finds the keys of the tallies of its database, and each connected member removes them.
 *
 *   request:  u8 book, i64 time of the reset, u64 keys
 *
 * SPDX-License-Identifier: Apache-2.0 */
#include "node/accounting/keeper_internal.h"
#include "node/rpc/peer_calls.h"
#include "sql/accounting/counters.h"
#include "sql/catalog/objects/database.h"
#include "sql/exec/advice.h"
#include "sql/func/user_function.h"

#define KEY_BYTES_MAX ((size_t)256 << 10) /* of one request */

static void
remove_tallies(struct keeper *keeper, struct slice request)
{
    struct reader in = reader_make(request);
    const unsigned book = read_u8(&in);
    const uint64_t reset_us = read_u64(&in) & (UINT64_MAX >> 8);
    if (in.failed || book >= BOOK_COUNT) {
        return;
    }
    struct tally_book *own = accounting_book(keeper->accounting, (enum book)book);
    struct tally_set keys = {.layout = own->layout};
    for (uint64_t key; (key = read_u64(&in)) != 0 && !in.failed;) {
        tally_set_merge(&keys, &(struct tally){.key = key});
    }
    accounting_remove(keeper->accounting, (enum book)book, &keys);
    for (unsigned i = 0; book == BOOK_DATABASE && i < keys.count; i++) {
        tally_book_merge(own, &(struct tally){.key = keys.items[i].key,
                                              .values[DATABASE_RESET_US] = reset_us});
    }
    tally_set_clear(&keys);
    keeper_save(keeper); /* a crash must not bring the counts back */
}

void
keeper_answer_reset(struct keeper *keeper, const struct peer_request *request,
                    struct buf *reply)
{
    UNUSED(reply);
    if (scheduler_has_task(keeper->services->scheduler, TASK_COUNTS)) {
        remove_tallies(keeper, request->body);
    }
}

/* Catalog tables and dropped relations are counted to `postgres`. Only its session knows the
 * database of a temporary one, so all those are reset. */
static enum status
is_own_relation(struct sql_context *cx, uint64_t key, bool *is_own_out)
{
    const struct object_id id = {key > UINT32_MAX ? 0 : (uint32_t)key};
    uint32_t database;
    TRY(catalog_database_of_relation(cx, id, &database));
    database = database != DATABASE_ALL ? database : DATABASE_POSTGRES_OID;
    *is_own_out = database == cx->database_id || object_is_temporary(id);
    return STATUS_OK;
}

static enum status
list_keys(struct sql_context *cx, enum book book, const struct tally_set *all, struct buf *keys)
{
    for (unsigned i = 0; i < all->count; i++) {
        const struct tally *tally = &all->items[i];
        struct user_function *function = NULL;
        bool is_own = false;
        TRY(book == BOOK_FUNCTIONS
                ? user_functions_find(
                      cx, &(struct function_search){.oid = (uint32_t)tally->key}, &function)
                : is_own_relation(
                      cx, book == BOOK_ADVICE ? tally->values[ADVICE_TABLE] : tally->key,
                      &is_own));
        if (is_own || function != NULL) {
            buf_u64(keys, tally->key);
        }
    }
    return STATUS_OK;
}

static enum status
remove_everywhere(struct keeper *keeper, struct sql_context *cx, enum book book,
                  struct slice keys)
{
    struct cluster_state others;
    struct peer_replies replies;
    struct buf request = BUF_EMPTY;
    enum status status = STATUS_OK;
    buf_u8(&request, (uint8_t)book);
    buf_u64(&request, (uint64_t)clock_wall_us(keeper->services->env.clock));
    buf_append(&request, keys.data, keys.size);
    remove_tallies(keeper, buf_slice(&request));
    keeper__list_others(keeper, &others);
    if (others.member_count > 0) {
        struct peer_call call = {.kind = PEER_CALL_REMOVE_COUNTS,
                                 .waiter = txn_waiter(cx->txn),
                                 .body = buf_slice(&request)};
        status = peer_call_all(keeper->services, &others, &call, &replies, cx->diag);
        peer_replies_deinit(&replies);
    }
    buf_deinit(&request);
    return status;
}

enum status
keeper__reset_database(struct keeper *keeper, struct sql_context *cx, enum book book)
{
    struct buf keys = BUF_EMPTY;
    enum status status = STATUS_OK;
    if (book == BOOK_DATABASE) {
        buf_u64(&keys, database_tally_key(cx->database_id));
    } else {
        struct tally_set all;
        TRY(keeper_read(keeper, book, cx, &all));
        status = list_keys(cx, book, &all, &keys);
        tally_set_clear(&all);
    }
    for (size_t at = 0; status == STATUS_OK && at < keys.size; at += KEY_BYTES_MAX) {
        status = remove_everywhere(
            keeper, cx, book, slice_make(keys.data + at, MIN(keys.size - at, KEY_BYTES_MAX)));
    }
    buf_deinit(&keys);
    return status;
}
