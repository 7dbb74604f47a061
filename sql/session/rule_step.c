/* rule_step.c: the session's part in the statements that rules have made of one.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/exec/rule_steps.h"
#include "sql/foreign_key/foreign_key.h"
#include "sql/session/acl_rows.h"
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

static enum status
send_select(struct run *run, unsigned no, struct sql_sink *sink)
{
    unsigned count;
    const struct sql_column *columns =
        prepared__columns_of(run->cx.arena, run->unit->query->steps->queries[no], &count);
    sink->columns(sink, columns, count);
    TRY(run__check_names(run, sink));
    for (;;) {
        struct batch *batch;
        TRY(rule_steps_next_of(run->execution, no, &batch));
        if (batch == NULL) {
            return STATUS_OK;
        }
        TRY(run_sink_status(&run->cx, acl_rows_send(&run->cx, sink, batch)));
    }
}

enum status
run__send_earlier_selects(struct run *run, struct sql_sink *sink)
{
    const struct rule_steps *steps = run->unit->query->steps;
    TRY(rule_steps_run_keeping_rows(run->execution));
    for (unsigned i = 0; steps->queries[i] != steps->answering; i++) {
        TRY(rule_step_is_select(steps->queries[i]) ? send_select(run, i, sink) : STATUS_OK);
    }
    return STATUS_OK;
}
