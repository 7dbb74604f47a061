/* bind_merge.c: MERGE: a join of the source with the table (range 0), and actions over its
 * rows. The join is an outer one if an action is for rows without a match.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/bind/bind_internal.h"
#include "sql/bind/relation_kinds.h"
#include "sql/bind/stored.h"

static enum status
check_statement(struct binder *b, const struct ast_merge *ast)
{
    struct diag *diag = b->cx->diag;
    bool is_closed[2] = {false, false}; /* by `matched` */
    const struct table_def *table;
    if (ast->with.recursive) {
        return diag_fail(diag, STATUS_INVALID, SQLSTATE_SYNTAX_ERROR,
                         "WITH RECURSIVE is not supported for MERGE statement");
    }
    for (unsigned i = 0; i < ast->action_count; i++) {
        if (is_closed[ast->actions[i].matched]) {
            return diag_fail(
                diag, STATUS_INVALID, SQLSTATE_SYNTAX_ERROR,
                "unreachable WHEN clause specified after unconditional WHEN clause");
        }
        is_closed[ast->actions[i].matched] = ast->actions[i].condition == NULL;
    }
    TRY(bind__table_to_change(b, &ast->table, &table));
    if (table->kind == RELATION_TABLE) {
        return STATUS_OK;
    }
    diag_fail(diag, STATUS_INVALID, SQLSTATE_FEATURE_NOT_SUPPORTED,
              "cannot execute MERGE on relation \"%s\"", table->name);
    return relation_refuse_kind(b->cx, table->kind);
}

static enum status
check_aliases(struct binder *b, const char *target, const struct name_space *source)
{
    for (unsigned i = 0; i < source->table_count; i++) {
        if (source->tables[i].alias != NULL && strcmp(source->tables[i].alias, target) == 0) {
            diag_fail(b->cx->diag, STATUS_INVALID, SQLSTATE_DUPLICATE_ALIAS,
                      "name \"%s\" specified more than once", target);
            diag_detail(b->cx->diag,
                        "The name is used both as MERGE target table and data source.");
            return STATUS_INVALID;
        }
    }
    return STATUS_OK;
}

static enum status
bind_action(struct binder *b, struct scope *scope, const struct ast_merge_action *ast,
            struct merge_action *action)
{
    static const enum query_kind kinds[] = {[AST_MERGE_NOTHING] = QUERY_SELECT,
                                            [AST_MERGE_INSERT] = QUERY_INSERT,
                                            [AST_MERGE_UPDATE] = QUERY_UPDATE,
                                            [AST_MERGE_DELETE] = QUERY_DELETE};
    TRY(bind__open_query(b)); /* each action becomes an operator: their number is bounded */
    action->matched = ast->matched;
    action->kind = kinds[ast->verb];
    scope->clause = CLAUSE_MERGE_WHEN;
    TRY(bind__condition(b, scope, ast->condition, "WHEN", &action->condition));
    return ast->verb == AST_MERGE_INSERT
               ? bind__merge_insert(b, scope, &ast->insert, action)
               : bind__assignments(b, scope, &ast->set, &action->assignments,
                                   &action->assignment_count);
}

enum status
bind__merge(struct binder *b, const struct ast_merge *ast, struct query **query_out)
{
    struct query *query = *query_out = bind__new_query(b, QUERY_MERGE);
    struct scope scope = {.query = query, .clause = CLAUSE_FROM};
    struct ast_from *from = ast->source;
    TRY(check_statement(b, ast));
    TRY(bind__push_with(b, &scope, &ast->with));
    TRY(bind__changed_table(b, query, &ast->table));
    TRY(bind__from(b, &scope, &(struct ast_from_list){1, &from}));
    TRY(check_aliases(b, query->ranges[0].alias, scope.names));
    const struct name_space *source = scope.names;
    const struct name_space *both =
        bind__join_names(b, bind__changed_names(b, query, 0), source);
    scope.names = both;
    scope.clause = CLAUSE_ON;
    TRY(bind__condition(b, &scope, ast->on, "JOIN/ON", &query->merge_on));
    struct from_item *join = arena_new(b->arena, struct from_item);
    *join = (struct from_item){.is_join = true,
                               .join = JOIN_INNER,
                               .left = query->from[0],
                               .right = bind__leaf(b, 0),
                               .on = query->merge_on};
    query->from[0] = join;
    query->action_count = ast->action_count;
    query->actions = arena_array(b->arena, struct merge_action, ast->action_count);
    for (unsigned i = 0; i < ast->action_count; i++) {
        scope.names = ast->actions[i].matched ? both : source;
        join->join = ast->actions[i].matched ? join->join : JOIN_LEFT;
        TRY(bind_action(b, &scope, &ast->actions[i], &query->actions[i]));
    }
    return stored_bind_checks(b->cx, query->table, &query->checks, &query->check_count);
}
