/* names_text.c: names as SQL text and in error reports.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/catalog/rows/change.h"
#include "sql/types/identifier.h"

#include <stdio.h>

void
catalog_quote_identifier(const char *name, struct buf *out)
{
    identifier_quote(slice_from_text(name), out);
}

void
catalog_show_identifier(const struct sql_context *cx, const char *name, struct buf *out)
{
    identifier_show(cx->style, slice_from_text(name), out);
}

void
catalog_name_table(struct diag *diag, const struct table_def *table)
{
    snprintf(diag->schema_name, sizeof(diag->schema_name), "%s", table->schema_name);
    snprintf(diag->table_name, sizeof(diag->table_name), "%s", table->name);
}
