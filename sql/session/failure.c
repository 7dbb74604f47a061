/* failure.c: see failure.h. SPDX-License-Identifier: Apache-2.0 */
#include "sql/session/failure.h"
#include "sql/session/session_state.h"

static bool
is_of_class(const struct diag *diag, const char *class)
{
    return strncmp(diag->sqlstate, class, 2) == 0;
}

/* No wrong result causes the errors about connections, rollbacks, resources or the node itself,
 * and clients and routers act on those. */
static bool
may_follow_from_result(enum status status, const struct diag *diag)
{
    return (status == STATUS_INVALID || status == STATUS_UNSUPPORTED ||
            status == STATUS_NOT_FOUND || status == STATUS_CONFLICT ||
            status == STATUS_LIMIT) &&
           !is_of_class(diag, "08") && !is_of_class(diag, "40") && !is_of_class(diag, "53") &&
           !is_of_class(diag, "57") && !is_of_class(diag, "RN");
}

enum status
failure_as_cancel(const struct sql_session *session, enum status status, struct diag *diag)
{
    if (!may_follow_from_result(status, diag) || !waiter_cancelled(session->waiter)) {
        return status;
    }
    diag_clear(diag);
    return waiter_report_cancel(session->waiter, diag);
}
