/* tablefunc.h: the functions of the extension tablefunc that run queries.
 * Thread: the session's.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "sql/context.h"
#include "sql/extensions/extension.h"

static inline const char *
tablefunc__text(const struct extension_call *call, unsigned arg_no)
{
    return arena_strndup(call->arena, call->args[arg_no].bytes.data,
                         call->args[arg_no].bytes.size);
}

/* ---- crosstab.c ---- */
MUST_CHECK enum status tablefunc__crosstab(struct extension_call *call);
MUST_CHECK enum status tablefunc__crosstab_by_category(struct extension_call *call);

/* ---- connectby.c ---- */
MUST_CHECK enum status tablefunc__connect(struct extension_call *call);
MUST_CHECK enum status tablefunc__connect_in_order(struct extension_call *call);
