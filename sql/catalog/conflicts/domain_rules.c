/* domain_rules.c: see domain_rules.h. The list has a big-endian u64 for each rule. That of a
 * CHECK is its oid. NOT NULL has none, so it is known by the domain and by the transaction
 * that last wrote the domain's row.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/catalog/conflicts/domain_rules.h"
#include "sql/catalog/builtin.h"
#include "sql/catalog/conflicts/references.h"
#include "sql/catalog/rows/rows.h"
#include "sql/catalog/rows/temporary.h"

struct rule_walk {
    struct sql_context *cx;
    struct buf *list;     /* takes all rules; NULL: `visit` gets those that are new */
    domain_rule_fn visit; /* NULL without a list: the domains are only locked */
    void *arg;
};

static enum status
meet_rule(const struct rule_walk *walk, uint64_t key, uint32_t domain, const char *condition)
{
    if (walk->list != NULL) {
        buf_be64(walk->list, key);
        return STATUS_OK;
    }
    struct reader known = reader_make(buf_slice(&walk->cx->temporary->domain_rules));
    while (reader_left(&known) >= sizeof(key)) {
        if (read_be64(&known) == key) {
            return STATUS_OK;
        }
    }
    return walk->visit(walk->arg, domain, condition);
}

static enum status
meet_domain(const struct rule_walk *walk, const struct type *type)
{
    struct sql_context *cx = walk->cx;
    const struct table_def *domain;
    if (walk->list == NULL && walk->visit == NULL) {
        return table_lock(cx->txn, (struct object_id){type->oid}, TABLE_LOCK_ROW_SHARE,
                          LOCK_WAIT, cx->diag);
    }
    TRY(catalog_domain(cx, type, &domain));
    if (domain->columns[0].not_null) {
        uint32_t writer;
        TRY(catalog__row_writer(cx, TYPE_OID_INDEX, type->oid, &writer));
        TRY(meet_rule(walk, (uint64_t)type->oid << 32 | writer, type->oid, NULL));
    }
    for (unsigned i = 0; i < domain->constraint_count; i++) {
        const struct constraint_def *check = &domain->constraints[i];
        TRY(check->validated ? meet_rule(walk, check->id.v, type->oid, check->condition)
                             : STATUS_OK);
    }
    return STATUS_OK;
}

static enum status
meet_type(void *arg, const struct type *type)
{
    const struct rule_walk *walk = arg;
    type = type_named(type);
    TRY(waiter_progress(type->field_count + 1, walk->cx->diag));
    if (type->base != NULL) {
        TRY(meet_domain(walk, type));
        return meet_type(arg, type->base);
    }
    for (unsigned i = 0; type->has_domain_field && i < type->field_count; i++) {
        TRY(meet_type(arg, type->fields[i].type));
    }
    return STATUS_OK;
}

enum status
domain_rules_note(struct sql_context *cx)
{
    struct buf list = BUF_EMPTY;
    const enum status status =
        references_each_type(cx, meet_type, &(struct rule_walk){.cx = cx, .list = &list});
    if (status != STATUS_OK) {
        buf_deinit(&list);
        return status;
    }
    buf_deinit(&cx->temporary->domain_rules);
    cx->temporary->domain_rules = list;
    return STATUS_OK;
}

enum status
domain_rules_await(struct sql_context *cx)
{
    return references_each_type(cx, meet_type, &(struct rule_walk){.cx = cx});
}

enum status
domain_rules_each_new(struct sql_context *cx, domain_rule_fn visit, void *arg)
{
    return references_each_type(cx, meet_type, &(struct rule_walk){cx, NULL, visit, arg});
}
