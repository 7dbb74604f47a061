/* collate.h: the collation that an expression has from its columns or from COLLATE.
 *
 * The binder turns upper(), lower() and ILIKE under an ASCII-only collation into calls of
 * translate(). So stored texts, plans and index programs need no collations.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "sql/bind/tree.h"

/* These give the oid of a collation, or 0 for that of the type. */
uint32_t expr_collation(const struct expr *expr);
uint32_t query_column_collation(const struct query *query, unsigned column_no);
uint32_t range_column_collation(const struct range *range, unsigned column_no);

/* Is this a call of upper(), lower() or ILIKE that knows all letters although its operands'
 * collation does not? Its text needs COLLATE "default". */
bool call_overrides_collation(const struct expr *call);
/* upper() or lower() if the binder makes this call of translate() out of it; else NULL. */
const struct func *call_ascii_case_func(const struct expr *call);
