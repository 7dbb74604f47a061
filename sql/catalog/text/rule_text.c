/* rule_text.c: pg_get_ruledef(). SPDX-License-Identifier: Apache-2.0 */
#include "sql/catalog/cache/generation.h"
#include "sql/catalog/objects/object_rows.h"
#include "sql/catalog/objects/rule.h"

void
catalogs_set_rules(struct catalogs *catalogs, catalog_rule_fn show)
{
    catalogs->show_rule = show;
}

enum status
catalog__rule_text(struct sql_context *cx, uint32_t oid, bool pretty, struct buf *out,
                   bool *found_out)
{
    struct rule_def *rule;
    const struct table_def *table;
    TRY(catalog_rule_by_id(cx, oid, &rule));
    *found_out = rule != NULL;
    if (rule == NULL) {
        return STATUS_OK;
    }
    TRY(catalog_table_by_id(cx, rule->table, &table));
    buf_append_text(out, "CREATE RULE ");
    catalog_show_identifier(cx, rule->name, out);
    buf_printf(out, " AS\n    ON %s TO ", rule_event_name(rule->event));
    TRY(catalog__append_owning_table(cx, table, pretty, out));
    if (rule->event != RULE_SELECT) {
        return cx->catalog->catalogs->show_rule(cx, table, rule, pretty, out);
    }
    buf_append_text(out, " DO INSTEAD ");
    return cx->catalog->catalogs->show_view(cx, table, pretty, out);
}
