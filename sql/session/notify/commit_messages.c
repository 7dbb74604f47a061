/* commit_messages.c: see commit_messages.h and sql/sql_receipt.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/session/notify/commit_messages.h"
#include "base/errors.h"
#include "sql/session/session_state.h"

void
sql_leave_receipts(struct sql_session *session, sql_write_receipt_fn write, uint64_t term)
{
    session->write_receipt = write;
    session->receipt_term = term;
}

void
sql_hear_receipts(struct sql_engine *engine, sql_hear_receipt_fn hear, void *arg)
{
    engine->hear_receipt = hear;
    engine->receipt_arg = arg;
}

enum status
commit_messages_add_receipt(struct sql_session *session, struct txn *txn, const char *tag,
                            struct diag *diag)
{
    if (session->write_receipt == NULL || !txn_has_redo(txn)) {
        return STATUS_OK;
    }
    if (txn_term(txn) > session->receipt_term) {
        return diag_fail(
            diag, STATUS_NOT_LEADER, SQLSTATE_SERIALIZATION_FAILURE,
            "could not commit: the primary has changed since the statement was sent");
    }
    struct buf message = BUF_EMPTY;
    buf_u32(&message, RECEIPT_MARK);
    session->write_receipt(session->node_arg, tag, &message);
    enum status status = txn_add_message(txn, buf_slice(&message), diag);
    buf_deinit(&message);
    return status;
}

void
commit_messages_receive(void *arg, struct csn csn, struct slice messages)
{
    struct sql_engine *engine = arg;
    struct reader in = reader_make(messages);
    while (!in.failed && reader_left(&in) > 0) {
        struct slice message = read_bytes(&in);
        struct reader body = reader_make(message);
        const uint32_t mark = read_u32(&body);
        if (mark == FORFEIT_MARK) {
            advisory_hear_forfeits(engine, &body);
        } else if (mark == STAMP_MARK) {
            advisory_hear_stamp(engine, &body);
        } else if (mark != RECEIPT_MARK) {
            channels_publish(&engine->channels, csn, message);
        } else if (engine->hear_receipt != NULL) {
            engine->hear_receipt(engine->receipt_arg, csn.v,
                                 read_slice(&body, reader_left(&body)));
        }
    }
}
