/* rule.c: see rule.h. SPDX-License-Identifier: Apache-2.0 */
#include "sql/catalog/objects/rule.h"
#include "sql/catalog/builtin.h"
#include "sql/catalog/cache/generation.h"
#include "sql/catalog/objects/object_rows.h"
#include "sql/catalog/rows/rows.h"

#define NO_CONDITION "<>" /* in ev_qual, as PostgreSQL has it */

bool
rule_mentions(const struct rule_def *rule, const char *text)
{
    return strstr(rule->actions, text) != NULL ||
           (rule->condition != NULL && strstr(rule->condition, text) != NULL);
}

const struct rule_def *
rule_by_name(const struct table_def *table, const char *name)
{
    const struct rule_def *rule = table->rules;
    while (rule != NULL && strcmp(rule->name, name) != 0) {
        rule = rule->next;
    }
    return rule;
}

enum status
rule_refuse_name(struct sql_context *cx, const char *name, const struct table_def *table)
{
    const bool exists = rule_by_name(table, name) != NULL;
    return diag_fail(cx->diag, exists ? STATUS_INVALID : STATUS_NOT_FOUND,
                     exists ? SQLSTATE_DUPLICATE_OBJECT : SQLSTATE_UNDEFINED_OBJECT,
                     "rule \"%s\" for relation \"%s\" %s", name, table->name,
                     exists ? "already exists" : "does not exist");
}

/* ---- reading ---- */

static const char *
text_of(struct arena *arena, const struct value *value)
{
    return arena_strndup(arena, value->bytes.data, value->bytes.size);
}

static struct rule_def *
read_rule(struct arena *arena, const struct value *v)
{
    struct rule_def *rule = arena_new(arena, struct rule_def);
    const char *condition = text_of(arena, &v[COL_PG_REWRITE_EV_QUAL]);
    *rule = (struct rule_def){
        .id = {v[COL_PG_REWRITE_OID].u32},
        .table = {v[COL_PG_REWRITE_EV_CLASS].u32},
        .name = text_of(arena, &v[COL_PG_REWRITE_RULENAME]),
        .event = v[COL_PG_REWRITE_EV_TYPE].b,
        .enabled = (char)v[COL_PG_REWRITE_EV_ENABLED].b,
        .is_instead = v[COL_PG_REWRITE_IS_INSTEAD].b,
        .condition = strcmp(condition, NO_CONDITION) == 0 ? NULL : condition,
        .actions = text_of(arena, &v[COL_PG_REWRITE_EV_ACTION]),
    };
    return rule;
}

enum status
catalog__load_rules(struct sql_context *cx, struct cached_table *table)
{
    const struct value key = value_oid(table->def.id.v);
    struct rule_def **link = &table->def.rules;
    struct catalog_scan scan;
    bool found;
    enum status status;
    TRY(catalog__scan(cx, REWRITE_RELATION_INDEX, &key, 1, &scan));
    while ((status = catalog__scan_next(cx, &scan, &found)) == STATUS_OK && found) {
        if (scan.values[COL_PG_REWRITE_EV_TYPE].b != RULE_SELECT) {
            *link = read_rule(&table->arena, scan.values);
            link = &(*link)->next;
        }
    }
    catalog__scan_close(&scan);
    return status;
}

enum status
catalog_rule_by_id(struct sql_context *cx, uint32_t id, struct rule_def **rule_out)
{
    struct value key = value_oid(id), *row;
    *rule_out = NULL;
    TRY(catalog__read_row(cx, REWRITE_OID_INDEX, &key, 1, &row));
    *rule_out = row == NULL ? NULL : read_rule(cx->arena, row);
    return STATUS_OK;
}

enum status
catalog_rules_over(struct sql_context *cx, struct object_id relation, unsigned attribute_no,
                   struct rule_def **list_out)
{
    struct buf ids = BUF_EMPTY;
    *list_out = NULL;
    enum status status = catalog__readers_of(cx, PG_REWRITE_OID, relation, attribute_no, &ids);
    for (size_t i = 0; status == STATUS_OK && i < ids.size / sizeof(struct object_id); i++) {
        struct rule_def *rule = NULL;
        if (i == 0 || catalog__id_at(&ids, i).v != catalog__id_at(&ids, i - 1).v) {
            status = catalog_rule_by_id(cx, catalog__id_at(&ids, i).v, &rule);
        }
        if (rule != NULL && rule->event != RULE_SELECT) {
            *list_out = rule;
            list_out = &rule->next;
        }
    }
    buf_deinit(&ids);
    return status;
}

/* ---- writing ---- */

enum status
catalog__add_rule_rows(struct sql_context *cx, const struct rule_def *rule,
                       const struct buf *needs)
{
    struct object_id id = rule->id;
    TRY(id.v == 0 ? catalog__part_id(cx, rule->table, &id) : STATUS_OK);
    struct catalog_row row;
    catalog__row_init(cx->catalog->catalogs, &row, PG_REWRITE_OID);
    row.values[COL_PG_REWRITE_OID] = value_oid(id.v);
    row.values[COL_PG_REWRITE_RULENAME] = value_text(rule->name);
    row.values[COL_PG_REWRITE_EV_CLASS] = value_oid(rule->table.v);
    row.values[COL_PG_REWRITE_EV_TYPE] = value_char((char)rule->event);
    row.values[COL_PG_REWRITE_EV_ENABLED] = value_char(rule->enabled);
    row.values[COL_PG_REWRITE_IS_INSTEAD] = value_bool(rule->is_instead);
    row.values[COL_PG_REWRITE_EV_QUAL] =
        value_text(rule->condition != NULL ? rule->condition : NO_CONDITION);
    row.values[COL_PG_REWRITE_EV_ACTION] = value_text(rule->actions);
    TRY(catalog__insert(cx, PG_REWRITE_OID, row.values));
    if (needs == NULL) {
        return STATUS_OK;
    }
    struct dependency owned = {.class_id = PG_REWRITE_OID,
                               .object = id.v,
                               .relation = rule->table,
                               .type = rule->event == RULE_SELECT ? 'i' : 'a'};
    TRY(catalog__add_dependency(cx, &owned));
    return catalog__add_needs(cx, PG_REWRITE_OID, id.v, needs);
}

static enum status
delete_rows(struct sql_context *cx, struct object_id id, bool with_needs)
{
    struct value key = value_oid(id.v);
    TRY(catalog__delete_where(cx, REWRITE_OID_INDEX, &key, 1));
    TRY(with_needs ? catalog__delete_where(cx, DEPEND_OBJECT_INDEX, &key, 1) : STATUS_OK);
    return catalog__finish_change(cx);
}

/* As in PostgreSQL, relhasrules stays true after the drop of the last rule. */
enum status
catalog_put_rule(struct sql_context *cx, const struct rule_def *rule, const struct buf *needs)
{
    struct value key = value_oid(rule->table.v);
    TRY(rule->id.v != 0 ? delete_rows(cx, rule->id, needs != NULL)
                        : catalog__set_field(cx, CLASS_OID_INDEX, &key, 1,
                                             COL_PG_CLASS_RELHASRULES, value_bool(true)));
    TRY(catalog__add_rule_rows(cx, rule, needs));
    return catalog__finish_change(cx);
}

enum status
catalog_drop_rule(struct sql_context *cx, struct object_id id)
{
    TRY(catalog__drop_comments(cx, id.v));
    return delete_rows(cx, id, true);
}
