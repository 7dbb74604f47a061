/* dependents_rule.c: the rules that depend on what is dropped.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/bind/relation_kinds.h"
#include "sql/catalog/objects/rule.h"
#include "sql/define/drop/dependents.h"
#include "sql/session/session.h"

enum status
dependents__rule_name(struct sql_context *cx, const struct rule_def *rule,
                      const char **name_out)
{
    const struct table_def *table;
    TRY(catalog_table_by_id(cx, rule->table, &table));
    *name_out = arena_printf(cx->arena, "rule %s on %s %s", rule->name,
                             relation_words_of(table->kind)->name, dependents__name(cx, table));
    return STATUS_OK;
}

static enum status
add_rule(struct dependents *d, const struct rule_def *rule, const char *needs)
{
    struct dependent one = {.needs = needs, .table = rule->table, .rule = rule->id};
    for (unsigned i = 0; i < d->count; i++) {
        if (d->items[i].rule.v == rule->id.v) {
            return STATUS_OK;
        }
    }
    TRY(dependents__rule_name(session_context(d->session), rule, &one.text));
    dependents__add(d, &one);
    return STATUS_OK;
}

enum status
dependents__add_rules_over(struct dependents *d, struct object_id relation,
                           unsigned attribute_no, const char *needs)
{
    struct rule_def *rule;
    TRY(catalog_rules_over(session_context(d->session), relation, attribute_no, &rule));
    for (; rule != NULL; rule = rule->next) {
        const bool goes_along = attribute_no == 0 && rule->table.v == relation.v;
        TRY(goes_along ? STATUS_OK : add_rule(d, rule, needs));
    }
    return STATUS_OK;
}

enum status
dependents__add_rules_naming(struct dependents *d, const struct table_def *table,
                             const char *const mentions[2], const char *needs)
{
    for (const struct rule_def *rule = table->rules; rule != NULL; rule = rule->next) {
        if (rule_mentions(rule, mentions[0]) || rule_mentions(rule, mentions[1])) {
            TRY(add_rule(d, rule, needs));
        }
    }
    return STATUS_OK;
}
