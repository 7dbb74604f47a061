/* rule.h: the stored rules ON INSERT, UPDATE and DELETE. They are rows of pg_rewrite, beside
 * the queries of views, and are loaded with their relation.
 *
 * Thread: the session's.
 * See:    docs/adr/0123-rules.md, sql/bind/stored_rule.h.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "sql/catalog/catalog.h"

#define VIEW_RULE_NAME "_RETURN"

/* pg_rewrite.ev_type */
enum rule_event { RULE_SELECT = '1', RULE_UPDATE = '2', RULE_INSERT = '3', RULE_DELETE = '4' };

struct rule_def {
    struct rule_def *next;
    struct object_id id, table;
    const char *name;
    enum rule_event event;
    char enabled; /* as pg_trigger.tgenabled */
    bool is_instead;
    const char *condition; /* NULL: none */
    const char *actions;   /* empty: DO NOTHING */
};

/* "INSERT" and its like. */
static inline const char *
rule_event_name(enum rule_event event)
{
    static const char *const names[] = {"SELECT", "UPDATE", "INSERT", "DELETE"};
    return names[event - RULE_SELECT];
}

/* Is it enabled under the session's session_replication_role? */
static inline bool
rule_fires(const struct sql_context *cx, const struct rule_def *rule)
{
    return rule->enabled == 'A' || rule->enabled == (sql_acts_as_replica(cx) ? 'R' : 'O');
}

/* Is it an INSTEAD rule without a condition? */
static inline bool
rule_replaces(const struct rule_def *rule)
{
    return rule->is_instead && rule->condition == NULL;
}

/* Does its condition or one of its actions have that piece of a stored text? */
bool rule_mentions(const struct rule_def *rule, const char *text);
/* NULL: the relation has no rule of that name. The rule of a view's query does not count. */
const struct rule_def *rule_by_name(const struct table_def *table, const char *name);
/* 42710 if the relation has a rule of that name, else 42704. */
enum status rule_refuse_name(struct sql_context *cx, const char *name,
                             const struct table_def *table);

/* Adds the rule (id 0) or replaces it. `needs`: struct column_need; NULL: they stay. */
MUST_CHECK enum status catalog_put_rule(struct sql_context *cx, const struct rule_def *rule,
                                        const struct buf *needs);
MUST_CHECK enum status catalog_drop_rule(struct sql_context *cx, struct object_id id);
/* Gives a rule of any event in cx->arena, or NULL. */
MUST_CHECK enum status catalog_rule_by_id(struct sql_context *cx, uint32_t id,
                                          struct rule_def **rule_out);
/* Lists, in cx->arena, the rules that name the relation, or that column of it. */
MUST_CHECK enum status catalog_rules_over(struct sql_context *cx, struct object_id relation,
                                          unsigned attribute_no, struct rule_def **list_out);

/* Appends what pg_get_ruledef() has behind the name of the relation. */
typedef enum status (*catalog_rule_fn)(struct sql_context *cx, const struct table_def *table,
                                       const struct rule_def *rule, bool pretty,
                                       struct buf *out);
struct catalogs;
void catalogs_set_rules(struct catalogs *catalogs, catalog_rule_fn show);
