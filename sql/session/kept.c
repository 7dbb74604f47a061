/* kept.c: temporary objects and held cursors move to the next primary as an image (sql_move.h).
 *
 *   u8 version | u32 size of the held cursors | those | u8 whether there are temporary objects
 *   | their schema and copies of catalogs | ON COMMIT actions | permanent objects that they
 *   name | storage
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/catalog/conflicts/domain_rules.h"
#include "sql/catalog/conflicts/references.h"
#include "sql/cursor/cursor.h"
#include "sql/define/define.h"
#include "sql/session/session_control.h"
#include "sql/session/session_internal.h"
#include "sql/sql_move.h"
#include "storage/temporary_image.h"
#include "storage/txn/serial/serial.h"

#define IMAGE_VERSION 2

void
sql_engine_leave_term(struct sql_engine *engine)
{
    atomic_fetch_add(&engine->ended_terms, 1);
}

bool
sql_must_pack(struct sql_session *session)
{
    const uint64_t ended_terms = atomic_load(&session->engine->ended_terms);
    if (session->ended_terms != ended_terms && !sql_session_keeps(session) &&
        !sql_makes_first_temporary(session)) {
        session->ended_terms = ended_terms;
    }
    /* The store refuses writes before the engine hears that the term has ended. */
    return (session->ended_terms != ended_terms || store_writer_term(session->cx.store) == 0) &&
           sql_session_keeps(session);
}

bool
sql_makes_first_temporary(const struct sql_session *session)
{
    return temporary_used(&session->cx) && session->temporary.was_unused &&
           !session->temporary.discarded;
}

bool
sql_block_holds_cursor(struct sql_session *session)
{
    return cursors_next_to_hold(session) != NULL;
}

bool
sql_has_used_held_cursor(const struct sql_session *session)
{
    return session->has_used_held;
}

/* The session's definitions go too: its objects may come back changed. */
static void
forget_temporary(struct sql_session *session)
{
    references_withdraw(session->engine->catalogs, &session->temporary);
    temporary_close(&session->temporary, session->cx.store);
    buf_clear(&session->on_commit);
    catalog_unref(session->cx.catalog);
    session->cx.catalog = NULL;
}

static enum status
pack(struct sql_session *session, struct buf *image, struct diag *diag)
{
    const struct temporary *temporary = &session->temporary;
    buf_u8(image, IMAGE_VERSION);
    buf_be32(image, 0);
    const size_t cursors_at = image->size;
    TRY(cursors_pack(session, SQL_IMAGE_BYTES_MAX, image, diag));
    put_be32(image->data + cursors_at - sizeof(uint32_t), (uint32_t)(image->size - cursors_at));
    buf_u8(image, temporary_used(&session->cx));
    if (!temporary_used(&session->cx)) {
        return STATUS_OK;
    }
    temporary_pack(temporary, image);
    buf_bytes(image, buf_slice(&session->on_commit));
    references_pack(temporary, image);
    return store_pack_temporary(session->cx.store, session->waiter,
                                buf_slice(&temporary->objects), SQL_IMAGE_BYTES_MAX, image,
                                diag);
}

enum status
sql_pack(struct sql_session *session, struct buf *image, struct diag *diag)
{
    if (session->transaction.txn != NULL) {
        session__abort(session,
                       sql_txn_status(session) == SQL_TXN_IDLE ? BLOCK_NONE : BLOCK_FAILED);
    }
    const size_t start = image->size;
    enum status status;
    do {
        waiter_reset_cancel(session->waiter); /* it was meant for a statement */
        diag_clear(diag);
        image->size = start;
        status = pack(session, image, diag);
    } while (status != STATUS_OK && waiter_requested_cancel(session->waiter) != CANCEL_NONE);
    portal__close_held(session);
    forget_temporary(session);
    return status;
}

static enum status
check_image(const struct reader *image, struct diag *diag)
{
    return !image->failed ? STATUS_OK
                          : diag_fail(diag, STATUS_INVALID, SQLSTATE_PROTOCOL_VIOLATION,
                                      "invalid image of temporary objects and held cursors");
}

static enum status
unpack_temporary(struct sql_session *session, struct reader *image, struct diag *diag)
{
    struct temporary *temporary = &session->temporary;
    temporary_unpack(temporary, image);
    const struct slice on_commit = read_bytes(image);
    buf_append(&session->on_commit, on_commit.data, on_commit.size);
    TRY(references_unpack(&session->cx, image));
    TRY(check_image(image, diag));
    TRY(session_snapshot(session, diag));
    TRY(domain_rules_await(&session->cx));
    TRY(session_snapshot(session, diag));
    TRY(references_check_unpacked(&session->cx));
    TRY(store_unpack_temporary(session->cx.store, session->waiter,
                               read_slice(image, reader_left(image)), &temporary->objects,
                               diag));
    atomic_store(&temporary->used, true);
    session->changes.has_had_temporary = true;
    txn_set_read_only(session->transaction.txn, true); /* a CHECK may call any function */
    TRY(session_snapshot(session, diag));
    return ddl_check_arrived_rows(session);
}

/* The cursors come last, because their rows may have the row types of temporary tables. */
static enum status
unpack(struct sql_session *session, struct reader *image, struct diag *diag)
{
    image->failed |= read_u8(image) != IMAGE_VERSION;
    struct reader cursors = reader_make(read_slice(image, read_be32(image)));
    const bool has_temporary = read_u8(image) != 0;
    TRY(check_image(image, diag));
    TRY(session_snapshot(session, diag));
    TRY(has_temporary ? unpack_temporary(session, image, diag) : STATUS_OK);
    TRY(cursors_unpack(session, &cursors));
    return check_image(&cursors, diag);
}

enum status
sql_unpack(struct sql_session *session, struct slice image, struct diag *diag)
{
    struct reader reader = reader_make(image);
    reader.failed = session->transaction.block != BLOCK_NONE || sql_session_keeps(session);
    TRY(check_image(&reader, diag));
    session->ended_terms = atomic_load(&session->engine->ended_terms);
    const uint64_t term = store_writer_term(session->cx.store);
    const struct arena_mark mark = arena_mark(&session->statement);
    session->cx.diag = diag;
    session->cx.arena = &session->statement;
    forget_temporary(session); /* what is left of objects that were dropped */
    TRY(session__begin(session, BLOCK_IMPLICIT, diag));
    session__set_repeatable_read(session, false);
    txn_set_serializable(session->transaction.txn, false);
    const enum status status = term == 0 ? STATUS_NOT_LEADER : unpack(session, &reader, diag);
    session__end_unseen(session);
    arena_rewind(&session->statement, mark);
    if (status == STATUS_OK) {
        return STATUS_OK;
    }
    portal__close_held(session);
    forget_temporary(session);
    if (term != 0 && term == store_writer_term(session->cx.store)) {
        return status;
    }
    diag_clear(diag);
    return diag_fail(diag, STATUS_NOT_LEADER, SQLSTATE_SERIALIZATION_FAILURE,
                     "this node is not the primary any more");
}
