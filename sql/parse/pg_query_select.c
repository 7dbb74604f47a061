/* pg_query_select.c: SELECT, VALUES, FROM, INSERT, UPDATE, DELETE.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/parse/pg_query_adapter.h"

enum status
parse__relation(struct reader *reader, const PgQuery__RangeVar *node,
                struct ast_relation *relation_out)
{
    *relation_out = (struct ast_relation){
        .database = parse__text(reader, node->catalogname),
        .schema = parse__text(reader, node->schemaname),
        .name = parse__text(reader, node->relname),
        .only = !node->inh,
        .is_temporary = node->relpersistence[0] == 't',
        .is_unlogged = node->relpersistence[0] == 'u',
        .position = parse__position(reader, node->location),
    };
    if (node->alias != NULL) {
        relation_out->alias = parse__text(reader, node->alias->aliasname);
        relation_out->column_aliases =
            parse__names(reader, node->alias->n_colnames, node->alias->colnames);
    }
    return STATUS_OK;
}

static enum status
read_targets(struct reader *reader, size_t count, PgQuery__Node **nodes,
             struct ast_target_list *list_out)
{
    list_out->count = (unsigned)count;
    list_out->items = arena_array(reader->arena, struct ast_target, count);
    for (size_t i = 0; i < count; i++) {
        const PgQuery__ResTarget *node = nodes[i]->res_target;
        struct ast_target *target = &list_out->items[i];
        target->name = parse__text(reader, node->name);
        target->position = parse__position(reader, node->location);
        TRY(parse__expr(reader, node->val, &target->expr));
    }
    return STATUS_OK;
}

static enum status read_from(struct reader *reader, const PgQuery__Node *node,
                             struct ast_from **from_out);

static enum status
read_from_list(struct reader *reader, size_t count, PgQuery__Node **nodes,
               struct ast_from_list *list_out)
{
    list_out->count = (unsigned)count;
    list_out->items = arena_array(reader->arena, struct ast_from *, count);
    for (size_t i = 0; i < count; i++) {
        TRY(read_from(reader, nodes[i], &list_out->items[i]));
    }
    return STATUS_OK;
}

static void
read_alias(struct reader *reader, const PgQuery__Alias *alias, struct ast_from *from)
{
    if (alias != NULL) {
        from->alias = parse__text(reader, alias->aliasname);
        from->column_aliases = parse__names(reader, alias->n_colnames, alias->colnames);
    }
}

static enum status
read_join(struct reader *reader, const PgQuery__JoinExpr *node, struct ast_from *from)
{
    from->kind = AST_FROM_JOIN;
    from->join.natural = node->is_natural;
    if (node->join_using_alias != NULL) {
        from->join.using_alias = parse__text(reader, node->join_using_alias->aliasname);
    }
    TRY(read_from(reader, node->larg, &from->join.left));
    TRY(read_from(reader, node->rarg, &from->join.right));
    from->join.using_columns = parse__names(reader, node->n_using_clause, node->using_clause);
    TRY(parse__expr(reader, node->quals, &from->join.on));
    switch (node->jointype) {
    case PG_QUERY__JOIN_TYPE__JOIN_LEFT:
        from->join.kind = AST_JOIN_LEFT;
        break;
    case PG_QUERY__JOIN_TYPE__JOIN_RIGHT:
        from->join.kind = AST_JOIN_RIGHT;
        break;
    case PG_QUERY__JOIN_TYPE__JOIN_FULL:
        from->join.kind = AST_JOIN_FULL;
        break;
    default: {
        bool is_plain = !node->is_natural && node->n_using_clause == 0 && node->quals == NULL;
        from->join.kind = is_plain ? AST_JOIN_CROSS : AST_JOIN_INNER;
        break;
    }
    }
    read_alias(reader, node->alias, from);
    return STATUS_OK;
}

/* f() AS t (a int): a column definition list behind the alias belongs to the only call. */
static enum status
read_outer_definitions(struct reader *reader, const PgQuery__RangeFunction *node,
                       struct ast_from *from)
{
    if (node->n_coldeflist == 0) {
        return STATUS_OK;
    }
    const char *fault =
        node->n_functions > 1
            ? "ROWS FROM() with multiple functions cannot have a column definition list"
        : from->function.definitions[0].count > 0
            ? "multiple column definition lists are not allowed for the same function"
        : node->ordinality ? "WITH ORDINALITY cannot be used with a column definition list"
                           : NULL;
    if (fault != NULL) {
        diag_fail(reader->diag, STATUS_INVALID, SQLSTATE_SYNTAX_ERROR, "%s", fault);
        diag_position(reader->diag,
                      parse__position(reader, node->coldeflist[0]->column_def->location));
        return STATUS_INVALID;
    }
    return parse__fields(reader, node->n_coldeflist, node->coldeflist,
                         from->function.definitions);
}

static enum status
read_range_function(struct reader *reader, const PgQuery__RangeFunction *node,
                    struct ast_from *from)
{
    struct ast_expr_list *calls = &from->function.calls;
    from->kind = AST_FROM_FUNCTION;
    from->lateral = node->lateral;
    from->function.with_ordinality = node->ordinality;
    calls->items = arena_array(reader->arena, struct ast_expr *, node->n_functions);
    from->function.definitions =
        arena_array(reader->arena, struct ast_field_list, node->n_functions);
    for (size_t i = 0; i < node->n_functions; i++) {
        const PgQuery__List *function = node->functions[i]->list; /* and column definitions */
        if (function->n_items > 1 &&
            function->items[1]->node_case == PG_QUERY__NODE__NODE_LIST) {
            const PgQuery__List *own = function->items[1]->list;
            TRY(parse__fields(reader, own->n_items, own->items,
                              &from->function.definitions[i]));
        }
        TRY(parse__expr(reader, function->items[0], &calls->items[calls->count++]));
    }
    from->position = calls->items[0]->position;
    TRY(read_outer_definitions(reader, node, from));
    read_alias(reader, node->alias, from);
    return STATUS_OK;
}

static enum status
read_sample(struct reader *reader, const PgQuery__RangeTableSample *node,
            struct ast_sample **sample_out)
{
    struct ast_sample *sample = *sample_out = arena_new(reader->arena, struct ast_sample);
    sample->method = parse__string(reader, node->method[node->n_method - 1]);
    if (node->n_method > 1 &&
        strcmp(parse__string(reader, node->method[0]), "pg_catalog") != 0) {
        sample->method = arena_printf(reader->arena, "%s.%s",
                                      parse__string(reader, node->method[0]), sample->method);
    }
    sample->position = parse__position(reader, node->location);
    TRY(parse__exprs(reader, node->n_args, node->args, &sample->args));
    return parse__expr(reader, node->repeatable, &sample->seed);
}

static enum status
read_from(struct reader *reader, const PgQuery__Node *node, struct ast_from **from_out)
{
    TRY(parse__check(reader));
    struct ast_from *from = arena_new(reader->arena, struct ast_from);
    *from_out = from;
    switch (node->node_case) {
    case PG_QUERY__NODE__NODE_RANGE_VAR:
        from->kind = AST_FROM_TABLE;
        TRY(parse__relation(reader, node->range_var, &from->table));
        from->table.snapshot = parse__snapshot_of_table(reader, node->range_var->location);
        from->alias = from->table.alias;
        from->column_aliases = from->table.column_aliases;
        from->position = from->table.position;
        return STATUS_OK;
    case PG_QUERY__NODE__NODE_RANGE_SUBSELECT:
        from->kind = AST_FROM_SUBQUERY;
        from->lateral = node->range_subselect->lateral;
        from->subquery = arena_new(reader->arena, struct ast_select);
        read_alias(reader, node->range_subselect->alias, from);
        TRY(parse__select(reader, node->range_subselect->subquery->select_stmt,
                          from->subquery));
        from->position = from->subquery->position;
        return STATUS_OK;
    case PG_QUERY__NODE__NODE_RANGE_FUNCTION:
        return read_range_function(reader, node->range_function, from);
    case PG_QUERY__NODE__NODE_JOIN_EXPR:
        return read_join(reader, node->join_expr, from);
    case PG_QUERY__NODE__NODE_RANGE_TABLE_SAMPLE:
        TRY(read_from(reader, node->range_table_sample->relation, from_out));
        return read_sample(reader, node->range_table_sample, &(*from_out)->sample);
    case PG_QUERY__NODE__NODE_RANGE_TABLE_FUNC:
        return parse__unsupported(reader, "XMLTABLE", node->range_table_func->location);
    default:
        return parse__unsupported(reader, "this item in FROM", -1);
    }
}

static enum ast_materialized
materialized_of(PgQuery__CTEMaterialize materialized)
{
    return materialized == PG_QUERY__CTEMATERIALIZE__CTEMaterializeAlways
               ? AST_MATERIALIZED_ALWAYS
           : materialized == PG_QUERY__CTEMATERIALIZE__CTEMaterializeNever
               ? AST_MATERIALIZED_NEVER
               : AST_MATERIALIZED_DEFAULT;
}

static enum status
read_search_and_cycle(struct reader *reader, const PgQuery__CommonTableExpr *node,
                      struct ast_cte *cte)
{
    const PgQuery__CTESearchClause *search = node->search_clause;
    const PgQuery__CTECycleClause *cycle = node->cycle_clause;
    if (search != NULL) {
        cte->search_by =
            parse__names(reader, search->n_search_col_list, search->search_col_list);
        cte->breadth_first = search->search_breadth_first;
        cte->order_column = parse__text(reader, search->search_seq_column);
    }
    if (cycle == NULL) {
        return STATUS_OK;
    }
    cte->cycle_by = parse__names(reader, cycle->n_cycle_col_list, cycle->cycle_col_list);
    cte->mark_column = parse__text(reader, cycle->cycle_mark_column);
    cte->path_column = parse__text(reader, cycle->cycle_path_column);
    TRY(parse__expr(reader, cycle->cycle_mark_value, &cte->marks[0]));
    return parse__expr(reader, cycle->cycle_mark_default, &cte->marks[1]);
}

static enum status
read_with(struct reader *reader, const PgQuery__WithClause *node, struct ast_cte_list *list_out)
{
    if (node == NULL) {
        return STATUS_OK;
    }
    list_out->recursive = node->recursive;
    list_out->count = (unsigned)node->n_ctes;
    list_out->items = arena_array(reader->arena, struct ast_cte, node->n_ctes);
    for (size_t i = 0; i < node->n_ctes; i++) {
        const PgQuery__CommonTableExpr *cte = node->ctes[i]->common_table_expr;
        struct ast_cte *item = &list_out->items[i];
        TRY(read_search_and_cycle(reader, cte, item));
        item->name = parse__text(reader, cte->ctename);
        item->position = parse__position(reader, cte->location);
        item->column_aliases = parse__names(reader, cte->n_aliascolnames, cte->aliascolnames);
        item->materialized = materialized_of(cte->ctematerialized);
        if (cte->ctequery->node_case == PG_QUERY__NODE__NODE_MERGE_STMT) {
            diag_position(reader->diag, item->position);
            enum status status =
                diag_fail(reader->diag, STATUS_UNSUPPORTED, SQLSTATE_FEATURE_NOT_SUPPORTED,
                          "MERGE not supported in WITH query");
            diag_position(reader->diag, item->position);
            return status;
        }
        if (cte->ctequery->node_case != PG_QUERY__NODE__NODE_SELECT_STMT) {
            item->statement = arena_new(reader->arena, struct ast_statement);
            TRY(parse__statement(reader, cte->ctequery, item->statement));
            if (item->statement->kind == AST_UNSUPPORTED) { /* then so is all around it */
                *reader->diag = *item->statement->unsupported;
                return STATUS_UNSUPPORTED;
            }
            continue;
        }
        item->query = arena_new(reader->arena, struct ast_select);
        TRY(parse__select(reader, cte->ctequery->select_stmt, item->query));
    }
    return STATUS_OK;
}

static void
read_locking_clause(struct reader *reader, const PgQuery__LockingClause *node,
                    struct ast_lock_clause *clause)
{
    enum ast_row_lock row_lock = AST_LOCK_UPDATE;
    switch (node->strength) {
    case PG_QUERY__LOCK_CLAUSE_STRENGTH__LCS_FORKEYSHARE:
        row_lock = AST_LOCK_KEY_SHARE;
        break;
    case PG_QUERY__LOCK_CLAUSE_STRENGTH__LCS_FORSHARE:
        row_lock = AST_LOCK_SHARE;
        break;
    case PG_QUERY__LOCK_CLAUSE_STRENGTH__LCS_FORNOKEYUPDATE:
        row_lock = AST_LOCK_NO_KEY_UPDATE;
        break;
    default:
        break;
    }
    clause->mode = row_lock;
    clause->wait =
        node->wait_policy == PG_QUERY__LOCK_WAIT_POLICY__LockWaitSkip    ? AST_LOCK_SKIP_LOCKED
        : node->wait_policy == PG_QUERY__LOCK_WAIT_POLICY__LockWaitError ? AST_LOCK_NOWAIT
                                                                         : AST_LOCK_WAIT;
    clause->of.count = (unsigned)node->n_locked_rels;
    clause->of.items = arena_array(reader->arena, struct ast_name, node->n_locked_rels);
    for (size_t i = 0; i < node->n_locked_rels; i++) {
        const PgQuery__RangeVar *relation = node->locked_rels[i]->range_var;
        clause->of.items[i] =
            (struct ast_name){.name = parse__text(reader, relation->relname),
                              .position = parse__position(reader, relation->location)};
    }
}

static enum status
refuse_select_features(struct reader *reader, const PgQuery__SelectStmt *node)
{
    if (node->into_clause != NULL) {
        return parse__unsupported(reader, "SELECT INTO", node->into_clause->rel->location);
    }
    return STATUS_OK;
}

static enum status
read_values(struct reader *reader, const PgQuery__SelectStmt *node, struct ast_select *select)
{
    select->row_count = (unsigned)node->n_values_lists;
    select->rows = arena_array(reader->arena, struct ast_expr_list, node->n_values_lists);
    for (size_t i = 0; i < node->n_values_lists; i++) {
        const PgQuery__List *row = node->values_lists[i]->list;
        TRY(parse__exprs(reader, row->n_items, row->items, &select->rows[i]));
    }
    if (select->row_count > 0 && select->rows[0].count > 0) {
        select->position = select->rows[0].items[0]->position;
    }
    return STATUS_OK;
}

static enum status
read_select_core(struct reader *reader, const PgQuery__SelectStmt *node,
                 struct ast_select *select)
{
    select->distinct = node->n_distinct_clause > 0;
    bool is_on = select->distinct && node->distinct_clause[0] != NULL &&
                 node->distinct_clause[0]->node_case != PG_QUERY__NODE__NODE__NOT_SET;
    if (is_on) {
        TRY(parse__exprs(reader, node->n_distinct_clause, node->distinct_clause,
                         &select->distinct_on));
    }
    select->group_distinct = node->group_distinct;
    TRY(read_targets(reader, node->n_target_list, node->target_list, &select->targets));
    TRY(read_from_list(reader, node->n_from_clause, node->from_clause, &select->from));
    TRY(parse__expr(reader, node->where_clause, &select->where));
    TRY(parse__check_key_count(reader, MAX(node->n_group_clause, node->n_window_clause)));
    TRY(parse__exprs(reader, node->n_group_clause, node->group_clause, &select->group_by));
    TRY(parse__expr(reader, node->having_clause, &select->having));
    select->window_count = (unsigned)node->n_window_clause;
    select->windows = arena_array(reader->arena, struct ast_window, node->n_window_clause);
    for (size_t i = 0; i < node->n_window_clause; i++) {
        TRY(parse__window(reader, node->window_clause[i]->window_def, &select->windows[i]));
    }
    if (select->targets.count > 0) {
        select->position = select->targets.items[0].position;
    }
    return STATUS_OK;
}

static enum status
read_set_operation(struct reader *reader, const PgQuery__SelectStmt *node,
                   struct ast_select *select)
{
    select->set_operation = node->op == PG_QUERY__SET_OPERATION__SETOP_UNION ? AST_SET_UNION
                            : node->op == PG_QUERY__SET_OPERATION__SETOP_INTERSECT
                                ? AST_SET_INTERSECT
                                : AST_SET_EXCEPT;
    select->set_all = node->all;
    select->left = arena_new(reader->arena, struct ast_select);
    select->right = arena_new(reader->arena, struct ast_select);
    TRY(parse__select(reader, node->larg, select->left));
    TRY(parse__select(reader, node->rarg, select->right));
    select->position = select->left->position;
    return STATUS_OK;
}

enum status
parse__select(struct reader *reader, const PgQuery__SelectStmt *node,
              struct ast_select *select_out)
{
    TRY(parse__check(reader));
    TRY(refuse_select_features(reader, node));
    TRY(read_with(reader, node->with_clause, &select_out->with));
    if (node->op > PG_QUERY__SET_OPERATION__SETOP_NONE) {
        TRY(read_set_operation(reader, node, select_out));
    } else if (node->n_values_lists > 0) {
        TRY(read_values(reader, node, select_out));
    } else {
        TRY(read_select_core(reader, node, select_out));
    }
    TRY(parse__sort(reader, node->n_sort_clause, node->sort_clause, &select_out->order_by));
    TRY(parse__expr(reader, node->limit_count, &select_out->limit));
    TRY(parse__expr(reader, node->limit_offset, &select_out->offset));
    select_out->with_ties =
        node->limit_option == PG_QUERY__LIMIT_OPTION__LIMIT_OPTION_WITH_TIES;
    if (select_out->limit != NULL && select_out->limit->kind == AST_NULL &&
        !select_out->with_ties) {
        select_out->limit = NULL; /* LIMIT ALL */
    }
    select_out->lock_count = (unsigned)node->n_locking_clause;
    select_out->locks =
        arena_array(reader->arena, struct ast_lock_clause, node->n_locking_clause);
    for (size_t i = 0; i < node->n_locking_clause; i++) {
        read_locking_clause(reader, node->locking_clause[i]->locking_clause,
                            &select_out->locks[i]);
    }
    return STATUS_OK;
}

/* Only the binder can count the fields of ROW(t.*) and ROW((r).*). */
static bool
has_star(const PgQuery__RowExpr *row)
{
    for (size_t i = 0; i < row->n_args; i++) {
        const PgQuery__Node *last = row->args[i];
        if (last->node_case == PG_QUERY__NODE__NODE_COLUMN_REF) {
            last = last->column_ref->fields[last->column_ref->n_fields - 1];
        } else if (last->node_case == PG_QUERY__NODE__NODE_A_INDIRECTION) {
            last = last->a_indirection->indirection[last->a_indirection->n_indirection - 1];
        }
        if (last->node_case == PG_QUERY__NODE__NODE_A_STAR) {
            return true;
        }
    }
    return false;
}

/* SET (a, b) = (1, 2): the element of the row for this column. */
static enum status
read_multi_assignment(struct reader *reader, const PgQuery__MultiAssignRef *node, int location,
                      struct ast_target *target)
{
    bool is_row = node->source->node_case == PG_QUERY__NODE__NODE_ROW_EXPR;
    if (!is_row || has_star(node->source->row_expr)) {
        TRY(parse__expr(reader, node->source, &target->expr));
        if (!is_row && target->expr->kind != AST_SUBQUERY) {
            diag_fail(reader->diag, STATUS_UNSUPPORTED, SQLSTATE_FEATURE_NOT_SUPPORTED,
                      "source for a multiple-column UPDATE item must be a sub-SELECT or ROW() "
                      "expression");
            diag_position(reader->diag, target->expr->position);
            return STATUS_UNSUPPORTED;
        }
        target->column_no = (unsigned)node->colno - 1;
        target->column_count = (unsigned)node->ncolumns;
        return target->place == NULL
                   ? STATUS_OK
                   : parse__unsupported(
                         reader,
                         "a part of a column in SET (columns) = (sub-query) or ROW(t.*)",
                         location);
    }
    const PgQuery__RowExpr *row = node->source->row_expr;
    if ((int)row->n_args != node->ncolumns) {
        enum status status = diag_fail(reader->diag, STATUS_INVALID, SQLSTATE_SYNTAX_ERROR,
                                       "number of columns does not match number of values");
        diag_position(reader->diag, parse__position(reader, row->location));
        return status;
    }
    return parse__expr(reader, row->args[node->colno - 1], &target->expr);
}

/* The subscripts and fields behind the name of a column that is assigned to, if there are
 * any. */
static enum status
read_place(struct reader *reader, const PgQuery__ResTarget *node, struct ast_expr **place_out)
{
    if (node->n_indirection == 0) {
        return STATUS_OK;
    }
    struct ast_expr *column = *place_out = arena_new(reader->arena, struct ast_expr);
    column->kind = AST_COLUMN;
    column->position = parse__position(reader, node->location);
    column->column.names[column->column.name_count++] = parse__text(reader, node->name);
    return parse__parts(reader, node->n_indirection, node->indirection, place_out);
}

/* Only the first column of SET (a, b) = ROW carries the row in libpg_query's tree. */
static enum status
read_set_list(struct reader *reader, size_t count, PgQuery__Node **nodes,
              struct ast_target_list *list_out)
{
    list_out->count = (unsigned)count;
    list_out->items = arena_array(reader->arena, struct ast_target, count);
    for (size_t i = 0; i < count; i++) {
        const PgQuery__ResTarget *node = nodes[i]->res_target;
        struct ast_target *target = &list_out->items[i];
        target->name = parse__text(reader, node->name);
        target->position = parse__position(reader, node->location);
        TRY(read_place(reader, node, &target->place));
        if (node->val->node_case == PG_QUERY__NODE__NODE_MULTI_ASSIGN_REF) {
            TRY(read_multi_assignment(reader, node->val->multi_assign_ref, node->location,
                                      target));
        } else {
            TRY(parse__expr(reader, node->val, &target->expr));
        }
    }
    return STATUS_OK;
}

static enum status
read_conflict(struct reader *reader, const PgQuery__OnConflictClause *node,
              struct ast_conflict *conflict)
{
    bool updates = node->action == PG_QUERY__ON_CONFLICT_ACTION__ONCONFLICT_UPDATE;
    conflict->action = updates ? AST_CONFLICT_UPDATE : AST_CONFLICT_NOTHING;
    conflict->position = parse__position(reader, node->location);
    const PgQuery__InferClause *target = node->infer;
    if (target != NULL) {
        conflict->constraint = parse__text(reader, target->conname);
        conflict->column_count = (unsigned)target->n_index_elems;
        conflict->columns =
            arena_array(reader->arena, struct ast_index_column, target->n_index_elems);
        for (size_t i = 0; i < target->n_index_elems; i++) {
            TRY(parse__index_column(reader, target->index_elems[i]->index_elem,
                                    &conflict->columns[i]));
            conflict->columns[i].position = parse__position(reader, target->location);
        }
        TRY(parse__expr(reader, target->where_clause, &conflict->predicate));
    }
    TRY(read_set_list(reader, node->n_target_list, node->target_list, &conflict->set));
    return parse__expr(reader, node->where_clause, &conflict->where);
}

static enum status
read_insert_columns(struct reader *reader, size_t count, PgQuery__Node **nodes,
                    PgQuery__OverridingKind overriding, struct ast_insert *insert_out)
{
    insert_out->overriding_user =
        overriding == PG_QUERY__OVERRIDING_KIND__OVERRIDING_USER_VALUE;
    insert_out->overriding_system =
        overriding == PG_QUERY__OVERRIDING_KIND__OVERRIDING_SYSTEM_VALUE;
    insert_out->columns.count = (unsigned)count;
    insert_out->columns.items = arena_array(reader->arena, struct ast_name, count);
    for (size_t i = 0; i < count; i++) {
        const PgQuery__ResTarget *column = nodes[i]->res_target;
        insert_out->columns.items[i] =
            (struct ast_name){.name = parse__text(reader, column->name),
                              .position = parse__position(reader, column->location)};
        TRY(read_place(reader, column, &insert_out->columns.items[i].place));
    }
    return STATUS_OK;
}

enum status
parse__insert(struct reader *reader, const PgQuery__InsertStmt *node,
              struct ast_insert *insert_out)
{
    TRY(read_with(reader, node->with_clause, &insert_out->with));
    TRY(parse__relation(reader, node->relation, &insert_out->table));
    TRY(read_insert_columns(reader, node->n_cols, node->cols, node->override, insert_out));
    if (node->select_stmt != NULL) {
        insert_out->source = arena_new(reader->arena, struct ast_select);
        TRY(parse__select(reader, node->select_stmt->select_stmt, insert_out->source));
    }
    if (node->on_conflict_clause != NULL) {
        TRY(read_conflict(reader, node->on_conflict_clause, &insert_out->conflict));
    }
    return read_targets(reader, node->n_returning_list, node->returning_list,
                        &insert_out->returning);
}

/* WHERE of UPDATE and DELETE: a condition, or the row where a cursor stands. */
static enum status
read_changed_rows(struct reader *reader, const PgQuery__Node *node, struct ast_expr **where_out,
                  const char **current_of_out)
{
    if (node == NULL || node->node_case != PG_QUERY__NODE__NODE_CURRENT_OF_EXPR) {
        return parse__expr(reader, node, where_out);
    }
    *current_of_out = parse__text(reader, node->current_of_expr->cursor_name);
    return *current_of_out == NULL
               ? parse__unsupported(reader, "WHERE CURRENT OF a parameter", -1)
               : STATUS_OK;
}

enum status
parse__update(struct reader *reader, const PgQuery__UpdateStmt *node,
              struct ast_update *update_out)
{
    TRY(read_with(reader, node->with_clause, &update_out->with));
    TRY(parse__relation(reader, node->relation, &update_out->table));
    TRY(read_set_list(reader, node->n_target_list, node->target_list, &update_out->set));
    TRY(read_from_list(reader, node->n_from_clause, node->from_clause, &update_out->from));
    TRY(read_changed_rows(reader, node->where_clause, &update_out->where,
                          &update_out->current_of));
    return read_targets(reader, node->n_returning_list, node->returning_list,
                        &update_out->returning);
}

enum status
parse__delete(struct reader *reader, const PgQuery__DeleteStmt *node,
              struct ast_delete *delete_out)
{
    TRY(read_with(reader, node->with_clause, &delete_out->with));
    TRY(parse__relation(reader, node->relation, &delete_out->table));
    TRY(read_from_list(reader, node->n_using_clause, node->using_clause,
                       &delete_out->using_from));
    TRY(read_changed_rows(reader, node->where_clause, &delete_out->where,
                          &delete_out->current_of));
    return read_targets(reader, node->n_returning_list, node->returning_list,
                        &delete_out->returning);
}

static enum status
read_merge_action(struct reader *reader, const PgQuery__MergeWhenClause *node,
                  struct ast_merge_action *action)
{
    action->matched = node->matched;
    TRY(parse__expr(reader, node->condition, &action->condition));
    switch (node->command_type) {
    case PG_QUERY__CMD_TYPE__CMD_UPDATE:
        action->verb = AST_MERGE_UPDATE;
        return read_set_list(reader, node->n_target_list, node->target_list, &action->set);
    case PG_QUERY__CMD_TYPE__CMD_DELETE:
        action->verb = AST_MERGE_DELETE;
        return STATUS_OK;
    case PG_QUERY__CMD_TYPE__CMD_INSERT: {
        struct ast_select *values = arena_new(reader->arena, struct ast_select);
        values->row_count = 1;
        values->rows = arena_new(reader->arena, struct ast_expr_list);
        action->verb = AST_MERGE_INSERT;
        action->insert.source = values;
        TRY(read_insert_columns(reader, node->n_target_list, node->target_list, node->override,
                                &action->insert));
        return parse__exprs(reader, node->n_values, node->values, values->rows);
    }
    default:
        return STATUS_OK;
    }
}

enum status
parse__merge(struct reader *reader, const PgQuery__MergeStmt *node, struct ast_merge *merge_out)
{
    TRY(read_with(reader, node->with_clause, &merge_out->with));
    TRY(parse__relation(reader, node->relation, &merge_out->table));
    TRY(read_from(reader, node->source_relation, &merge_out->source));
    TRY(parse__expr(reader, node->join_condition, &merge_out->on));
    merge_out->action_count = (unsigned)node->n_merge_when_clauses;
    merge_out->actions =
        arena_array(reader->arena, struct ast_merge_action, merge_out->action_count);
    for (unsigned i = 0; i < merge_out->action_count; i++) {
        TRY(read_merge_action(reader, node->merge_when_clauses[i]->merge_when_clause,
                              &merge_out->actions[i]));
    }
    return STATUS_OK;
}
