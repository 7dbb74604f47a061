/* row_security.c: adds the policies of a table to a query.
 *
 * Rows that are read must fit range.policy, and are skipped otherwise. Rows that are written,
 * and those that MERGE or ON CONFLICT has chosen to change, go through check_policy(), which
 * fails.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/bind/authorize.h"
#include "sql/bind/barrier.h"
#include "sql/catalog/access/policy.h"
#include "sql/func/func_session.h"

struct secured_range {
    struct authorizer *a;
    const struct table_def *table;
    uint32_t role;
    bool reads; /* the query needs SELECT, so the policies for SELECT apply, too */
};

enum row_use { ROW_READ, ROW_NEW, ROW_CONFLICTING, ROW_MERGED };

/* query_visit_fn */
static void
note_query(void *arg, struct query *query)
{
    UNUSED(query);
    *(bool *)arg = true;
}

static enum status
bind_condition(const struct secured_range *s, const char *text, struct expr **condition_out)
{
    struct authorizer *a = s->a;
    struct sql_context *cx = a->cx;
    struct query *query;
    bool has_query = false;
    TRY(bind__policy(&a->binder, text, s->role, &query));
    *condition_out = query->where;
    expr_each_query(query->where, note_query, &has_query);
    for (const struct open_view *at = a->tables; has_query && at != NULL; at = at->outer) {
        if (at->id.v == s->table->id.v) {
            return diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_INVALID_OBJECT_DEFINITION,
                             "infinite recursion detected in policy for relation \"%s\"",
                             s->table->name);
        }
    }
    const struct open_view open = {a->tables, s->table->id};
    a->tables = &open;
    expr_each_query(query->where, bind__authorize_child, a);
    a->tables = open.outer;
    return a->status;
}

static enum status
names_role(const struct secured_range *s, const struct policy_def *policy, bool *names_out)
{
    *names_out = role_set_has(&policy->roles, ROLE_PUBLIC);
    for (unsigned i = 0; !*names_out && i < policy->roles.count; i++) {
        TRY(access_is_member(s->a->cx, s->role, MEMBERSHIP_INHERITED, policy->roles.ids[i],
                             names_out));
    }
    return STATUS_OK;
}

/* `name`: of a restrictive policy; NULL for the permissive ones together. */
static struct expr *
enforced(const struct secured_range *s, enum row_use use, const char *name,
         struct expr *condition)
{
    struct binder *b = &s->a->binder;
    if (use == ROW_READ) {
        return condition;
    }
    struct expr *args[] = {condition, bind__new(b, EXPR_CONST, TYPE_TEXT, 0)};
    args[1]->constant.bytes = slice_from_text(
        arena_printf(b->arena, "%s row violates row-level security policy%s%s for table \"%s\"",
                     use == ROW_MERGED ? "target" : "new",
                     name == NULL ? "" : arena_printf(b->arena, " \"%s\"", name),
                     use == ROW_NEW ? "" : " (USING expression)", s->table->name));
    return bind__syntax_call(b, "check_policy", TYPE_BOOL, 2, args);
}

static struct expr *
joined(struct binder *b, enum expr_kind kind, struct expr *left, struct expr *right)
{
    return left == NULL ? right : right == NULL ? left : bind__logic(b, kind, left, right);
}

/* Adds to *all_io that one permissive policy and all restrictive ones must hold. */
static enum status
add_command(const struct secured_range *s, enum policy_command command, enum row_use use,
            struct expr **all_io)
{
    struct binder *b = &s->a->binder;
    struct expr *any = NULL, *every = NULL, *one = NULL;
    for (const struct policy_def *policy = s->table->policies; policy != NULL;
         policy = policy->next) {
        bool checks = use == ROW_NEW && command != POLICY_SELECT &&
                      policy->conditions[POLICY_WITH_CHECK] != NULL;
        const char *text = policy->conditions[checks ? POLICY_WITH_CHECK : POLICY_USING];
        bool applies =
            text != NULL && (policy->command == command || policy->command == POLICY_ALL);
        TRY(applies ? names_role(s, policy, &applies) : STATUS_OK);
        TRY(applies ? bind_condition(s, text, &one) : STATUS_OK);
        if (applies && policy->is_permissive) {
            any = joined(b, EXPR_OR, any, one);
        } else if (applies) {
            every = joined(b, EXPR_AND, every, enforced(s, use, policy->name, one));
        }
    }
    every = joined(b, EXPR_AND,
                   enforced(s, use, NULL, any != NULL ? any : bind__bool(b, false)), every);
    *all_io = *all_io != NULL && expr_equal(*all_io, every)
                  ? every
                  : joined(b, EXPR_AND, *all_io, every);
    return STATUS_OK;
}

static enum status
condition_for(const struct secured_range *s, enum policy_command command, enum row_use use,
              struct expr **condition_out)
{
    *condition_out = NULL;
    TRY(add_command(s, command, use, condition_out));
    return s->reads && command != POLICY_SELECT
               ? add_command(s, POLICY_SELECT, use, condition_out)
               : STATUS_OK;
}

static enum status
check_new_rows(struct secured_range s, struct query *change, enum policy_command command)
{
    struct expr *condition;
    const struct constraint_def constraint = {
        .kind = command == POLICY_INSERT ? CONSTRAINT_INSERT_POLICY : CONSTRAINT_UPDATE_POLICY};
    s.reads &= change->kind != QUERY_MERGE || command != POLICY_INSERT;
    TRY(condition_for(&s, command, ROW_NEW, &condition));
    bind__add_check(&s.a->binder, change, constraint, condition);
    return STATUS_OK;
}

static enum status
check_change(const struct secured_range *s, struct query *change, uint32_t rights)
{
    struct arena *arena = s->a->cx->arena;
    struct expr *check;
    TRY((rights & RIGHT_INSERT) != 0 ? check_new_rows(*s, change, POLICY_INSERT) : STATUS_OK);
    TRY((rights & RIGHT_UPDATE) != 0 ? check_new_rows(*s, change, POLICY_UPDATE) : STATUS_OK);
    if (change->conflict != NULL && change->conflict->updates) {
        /* As in PostgreSQL, WHERE sees the row that is in the way, also a hidden one. */
        TRY(condition_for(s, POLICY_UPDATE, ROW_CONFLICTING, &check));
        change->conflict->where = expr_guarded(arena, change->conflict->where, check);
    }
    for (unsigned i = 0; i < change->action_count; i++) {
        struct merge_action *action = &change->actions[i];
        if (action->kind == QUERY_UPDATE || action->kind == QUERY_DELETE) {
            TRY(condition_for(s, action->kind == QUERY_UPDATE ? POLICY_UPDATE : POLICY_DELETE,
                              ROW_MERGED, &check));
            action->condition = expr_guarded(arena, action->condition, check);
        }
    }
    return STATUS_OK;
}

enum status
row_security_applies(struct sql_context *cx, uint32_t role, const struct table_def *table,
                     bool *applies_out)
{
    TRY(policies_apply(cx, role, table, applies_out));
    const char *allowed = "on";
    TRY(*applies_out ? cx->session_hooks->setting(cx, "row_security", &allowed) : STATUS_OK);
    if (strcmp(allowed, "on") == 0) {
        return STATUS_OK;
    }
    access_deny(cx, "query would be affected by row-level security policy for table \"%s\"",
                table->name);
    if (role == table->owner) {
        diag_hint(cx->diag, "To disable the policy for the table's owner, use ALTER TABLE NO "
                            "FORCE ROW LEVEL SECURITY.");
    }
    return STATUS_INVALID;
}

enum status
bind__add_policies(struct authorizer *a, struct query *query, unsigned range_no, uint32_t role,
                   uint32_t rights)
{
    struct range *range = &query->ranges[range_no];
    const struct secured_range s = {a, range->table, role, (rights & RIGHT_SELECT) != 0};
    enum query_kind kind = range_no == 0 ? query->kind : QUERY_SELECT;
    bool applies;
    TRY(row_security_applies(a->cx, role, s.table, &applies));
    if (!applies) {
        return STATUS_OK;
    }
    TRY(kind == QUERY_SELECT ? STATUS_OK : check_change(&s, query, rights));
    if (kind == QUERY_INSERT || (kind == QUERY_MERGE && !s.reads)) {
        return STATUS_OK;
    }
    bool updates = kind != QUERY_MERGE && (rights & RIGHT_UPDATE) != 0; /* also FOR UPDATE */
    TRY(condition_for(&s,
                      kind == QUERY_DELETE ? POLICY_DELETE
                      : updates            ? POLICY_UPDATE
                                           : POLICY_SELECT,
                      ROW_READ, &range->policy));
    bind__move_to_range(range->policy, range_no);
    return STATUS_OK;
}
