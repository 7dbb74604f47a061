/* authorize.h: what the checks of privileges and of row level security share.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "sql/bind/bind_internal.h"
#include "sql/catalog/access/access.h"

/* The privileges that a query needs on one relation. */
struct relation_need {
    const struct table_def *table;
    uint32_t role, rights;
    uint32_t *columns; /* which of `rights` each column needs */
    unsigned range_no;
    bool is_of_view;          /* `role` owns a view; else it is the current role */
    bool reads_system_column; /* no privilege on a column covers that */
    bool reads_whole_row;
    const struct relation_need *next; /* in struct plan_needs */
};

struct authorizer {
    struct sql_context *cx;
    enum status status;        /* the first failure */
    struct object_ref refused; /* the first relation with a missing privilege; id 0: none */
    struct binder
        binder; /* of all policies of the statement, so that its limits hold for the sum */
    const struct open_view *tables; /* whose policies are being expanded */
};

MUST_CHECK enum status bind__need_is_met(struct sql_context *cx,
                                         const struct relation_need *need, bool *is_met_out);
void bind__note_need(const struct sql_context *cx, const struct relation_need *need);
/* query_visit_fn; `arg` is the authorizer. */
void bind__authorize_child(void *arg, struct query *query);
/* Adds the policies that restrict `role` to a range, on which the query needs `rights`. */
MUST_CHECK enum status bind__add_policies(struct authorizer *a, struct query *query,
                                          unsigned range_no, uint32_t role, uint32_t rights);
