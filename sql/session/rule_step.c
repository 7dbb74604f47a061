/* rule_step.c: what happens between two of the statements that rules have made of one.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/foreign_key/foreign_key.h"
#include "sql/session/routine/saved_context.h"
#include "sql/session/session_internal.h"
#include "sql/session/session_state.h"

/* The events of a foreign key's action wait for the statement that has caused that action. */
enum status
session__end_rule_step(struct sql_context *cx)
{
    struct sql_session *session = cx->session;
    enum status status = STATUS_OK;
    if (cx->acting.exempt[0] == 0) {
        const struct snapshot snapshot = txn_snapshot(cx->txn);
        struct catalog *catalog = catalog_ref(cx->catalog);
        status = foreign_keys_check(session, cx->diag);
        saved_context__look_back(session, catalog);
        catalog_unref(catalog);
        txn_look_through(cx->txn, snapshot);
    }
    txn_next_command(cx->txn);
    return status;
}
