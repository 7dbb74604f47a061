/* authorize.h: what the checks of privileges and of row level security share.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "sql/bind/bind_internal.h"
#include "sql/catalog/access/access.h"

struct authorizer {
    struct sql_context *cx;
    enum status status;        /* the first failure */
    struct object_ref refused; /* the first relation with a missing privilege; id 0: none */
    struct binder
        binder; /* of all policies of the statement, so that its limits hold for the sum */
    const struct open_view *tables; /* whose policies are being expanded */
};

/* query_visit_fn; `arg` is the authorizer. */
void bind__authorize_child(void *arg, struct query *query);
/* Adds the policies that restrict `role` to a range, on which the query needs `rights`. */
MUST_CHECK enum status bind__add_policies(struct authorizer *a, struct query *query,
                                          unsigned range_no, uint32_t role, uint32_t rights);
