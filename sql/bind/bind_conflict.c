/* bind_conflict.c: INSERT .. ON CONFLICT: which unique indexes are asked, and what the row that
 * is there becomes.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/bind/bind_internal.h"
#include "sql/bind/implied.h"
#include "sql/bind/stored_index.h"
#include "sql/bind/tree_walk.h"
#include "sql/bind/written.h"
#include "sql/catalog/objects/collation.h"
#include "sql/catalog/objects/operator_class.h"

#include <stdlib.h>

static enum status
fail(struct binder *b, int position, const char *sqlstate, const char *message)
{
    return bind__fail_at(b, position,
                         diag_fail(b->cx->diag, STATUS_INVALID, sqlstate, "%s", message));
}

/* What an item of the target names: a column, or an expression, over range 0. */
static enum status
target_key(struct binder *b, struct scope *scope, const struct ast_index_column *ast,
           struct expr **expr_out, uint32_t *collation_out)
{
    if (ast->descending) {
        return fail(b, ast->position, SQLSTATE_INVALID_COLUMN_REFERENCE,
                    "ASC/DESC is not allowed in ON CONFLICT clause");
    }
    if (ast->nulls_given) {
        return fail(b, ast->position, SQLSTATE_INVALID_COLUMN_REFERENCE,
                    "NULLS FIRST/LAST is not allowed in ON CONFLICT clause");
    }
    const enum status status =
        bind_collation_of(b->cx, TYPE_TEXT, &ast->collation, collation_out);
    TRY(status == STATUS_OK ? status : bind__fail_at(b, ast->position, status));
    if (*collation_out != 0) { /* the text of a routine or rule shows what the name has meant */
        struct written_note note = {.key = &ast->collation};
        TRY(catalog_collation_by_oid(b->cx, *collation_out, &note.collation));
        written__add(b, note);
    }
    if (ast->name == NULL) {
        scope->clause = CLAUSE_TABLE_EXPR;
        TRY(bind__expr(b, scope, ast->expr, expr_out));
        written__add(b, (struct written_note){.key = ast->expr, .expr = *expr_out});
        return STATUS_OK;
    }
    if (b->stored_query) {
        const struct query *insert = scope->query;
        const unsigned no =
            bind__changed_column_no(bind__named_relation(insert), ast->name, true);
        *expr_out = insert->view != NULL ? bind__changed_view_column(b, insert, 0, no)
                                         : bind__range_column(b, insert, 0, no);
        return STATUS_OK;
    }
    unsigned count;
    const struct visible_column *column = bind__find_visible(scope->names, ast->name, &count);
    if (column != NULL) {
        *expr_out = column->expr;
        return STATUS_OK;
    }
    return bind__fail_at(b, ast->position,
                         diag_fail(b->cx->diag, STATUS_INVALID, SQLSTATE_UNDEFINED_COLUMN,
                                   "column \"%s\" does not exist", ast->name));
}

struct conflict_target {
    unsigned count;
    struct expr **keys;
    uint32_t *collations;                 /* of the keys; 0: none is named */
    const struct ast_index_column *items; /* that the keys were written as */
    const struct expr *condition;         /* WHERE; NULL: none */
};

static bool
is_key(const struct index_def *index, const struct index_exprs *exprs, unsigned no,
       const struct expr *expr)
{
    uint16_t column_no = index->storage.columns[no].column_no;
    return column_no == COLUMN_COMPUTED
               ? expr_same_values(exprs->exprs[index_computed_no(index, no)], expr)
               : expr->kind == EXPR_COLUMN && expr->column.column_no == column_no;
}

/* A collation or an operator class in the target selects among indexes with the same keys. */
static bool
has_named_traits(const struct index_def *index, unsigned no,
                 const struct conflict_target *target, unsigned key_no)
{
    const struct ast_index_column *item = &target->items[key_no];
    const uint32_t collation = target->collations[key_no];
    const struct operator_class *class = index->classes[no];
    return (collation == 0 || collation == index->collations[no]) &&
           (item->operator_class == NULL ||
            (class != NULL && strcmp(class->name, item->operator_class) == 0));
}

/* The same set of keys, in whatever order. *open_out is the condition of a partial index,
 * unless the target's WHERE implies it. */
static enum status
covers(struct binder *b, const struct table_def *table, const struct index_def *index,
       const struct conflict_target *target, bool *covers_out, const struct expr **open_out)
{
    struct index_exprs exprs = {0};
    uint32_t met = 0;
    *covers_out = false;
    *open_out = NULL;
    if (!index_is_unique(index) || index->lacks_partitions) {
        return STATUS_OK;
    }
    if (!index_is_plain(index)) {
        TRY(stored_bind_index(b->cx, table, index, &exprs));
    }
    for (unsigned t = 0; t < target->count; t++) {
        uint32_t before = met;
        bool found = false;
        for (unsigned i = 0; i < index->storage.column_count; i++) {
            if (is_key(index, &exprs, i, target->keys[t]) &&
                has_named_traits(index, i, target, t)) {
                met |= 1U << i;
                found = true;
            }
        }
        if (!found && before == met) {
            return STATUS_OK;
        }
    }
    *covers_out = met == (uint32_t)((UINT64_C(1) << index->storage.column_count) - 1);
    const struct expr *condition = expr_lower_nots(b->arena, exprs.condition);
    if (condition != NULL &&
        (target->condition == NULL || !expr_is_implied(condition, &target->condition, 1))) {
        *open_out = condition;
    }
    return STATUS_OK;
}

/* expr_visit_fn */
static void
find_param(void *found_io, struct expr *expr, unsigned depth)
{
    UNUSED(depth);
    *(bool *)found_io |= expr->kind == EXPR_PARAM;
}

static enum status
infer_arbiters(struct binder *b, struct scope *scope, const struct ast_conflict *ast,
               struct conflict_clause *clause)
{
    struct expr *condition;
    scope->clause = CLAUSE_WHERE;
    TRY(bind__condition(b, scope, ast->predicate, "WHERE", &condition));
    written__add(b, (struct written_note){.key = ast->predicate, .expr = condition});
    const struct table_def *table = scope->query->table;
    struct conflict_target target = {
        .count = ast->column_count,
        .keys = arena_array(b->arena, struct expr *, ast->column_count),
        .collations = arena_array(b->arena, uint32_t, ast->column_count + 1),
        .items = ast->columns,
        .condition = expr_lower_nots(b->arena, condition)};
    for (unsigned i = 0; i < ast->column_count; i++) {
        TRY(target_key(b, scope, &ast->columns[i], &target.keys[i], &target.collations[i]));
    }
    bool has_param = false;
    if (condition != NULL && !expr_has_query(condition) && !expr__has_query_inside(condition)) {
        expr_walk(condition, 0, find_param, &has_param);
    }
    clause->conditions =
        arena_array(b->arena, const struct expr *, MAX(table->index_count, 1U));
    for (unsigned i = 0; i < table->index_count; i++) {
        bool fits;
        const struct expr *open;
        TRY(covers(b, table, &table->indexes[i], &target, &fits, &open));
        if (fits && (open == NULL || has_param)) {
            clause->predicate = open != NULL ? condition : clause->predicate;
            clause->conditions[clause->arbiter_count] = open;
            clause->arbiters[clause->arbiter_count++] = table->indexes[i].id;
        }
    }
    return STATUS_OK;
}

enum status
conflict_lacks_arbiter(struct diag *diag)
{
    return diag_fail(diag, STATUS_INVALID, SQLSTATE_INVALID_COLUMN_REFERENCE,
                     "there is no unique or exclusion constraint matching the ON "
                     "CONFLICT specification");
}

/* Release 0.6.0 applied collations to fewer calls, and gave one type to all values of IN. An
 * index that it has made keeps that meaning, and is still found by the text that made it. */
static enum status
infer_any_arbiters(struct binder *b, struct scope *scope, const struct ast_conflict *ast,
                   struct conflict_clause *clause)
{
    TRY(infer_arbiters(b, scope, ast, clause));
    if (clause->arbiter_count == 0) {
        b->seeks_0_6_0_index = true;
        enum status status = infer_arbiters(b, scope, ast, clause);
        b->seeks_0_6_0_index = false;
        TRY(status);
    }
    /* A body that CREATE FUNCTION checks does not run, and the index may come later. */
    const bool will_run =
        !bind__is_only_shown(b) && (b->params == NULL || !b->params->is_definition);
    return clause->arbiter_count > 0 || !will_run ? STATUS_OK
                                                  : conflict_lacks_arbiter(b->cx->diag);
}

static enum status
arbiter_of_constraint(struct binder *b, const struct table_def *table, const char *name,
                      struct conflict_clause *clause)
{
    for (unsigned i = 0; i < table->index_count; i++) {
        const struct index_def *index = &table->indexes[i];
        if (index->constraint_name != NULL && strcmp(index->constraint_name, name) == 0) {
            clause->arbiters[clause->arbiter_count++] = index->id;
            return STATUS_OK;
        }
    }
    for (unsigned i = 0; i < table->constraint_count; i++) {
        if (strcmp(table->constraints[i].name, name) == 0) {
            return fail(b, 0, SQLSTATE_WRONG_OBJECT_TYPE,
                        "constraint in ON CONFLICT clause has no associated index");
        }
    }
    return diag_fail(b->cx->diag, STATUS_NOT_FOUND, SQLSTATE_UNDEFINED_OBJECT,
                     "constraint \"%s\" for table \"%s\" does not exist", name, table->name);
}

static enum status
stored_arbiter(struct binder *b, const struct table_def *table, const struct ast_conflict *ast,
               struct conflict_clause *clause)
{
    const unsigned long id = strtoul(ast->columns[0].expr->column.names[1], NULL, 10);
    for (unsigned i = 0; i < table->index_count; i++) {
        if (table->indexes[i].id.v == id) {
            clause->arbiters[clause->arbiter_count++] = table->indexes[i].id;
            return STATUS_OK;
        }
    }
    return conflict_lacks_arbiter(b->cx->diag);
}

bool
bind__names_constraint(const struct ast_conflict *ast, bool is_stored)
{
    const struct ast_expr *key = ast->column_count == 1 ? ast->columns[0].expr : NULL;
    return is_stored ? key != NULL && key->kind == AST_COLUMN && key->column.name_count == 2
                     : ast->constraint != NULL;
}

static enum status
find_arbiters(struct binder *b, struct scope *scope, const struct ast_conflict *ast,
              struct conflict_clause *clause)
{
    const struct table_def *table = scope->query->table;
    clause->arbiters = arena_array(b->arena, struct object_id, MAX(table->index_count, 1U));
    if (bind__names_constraint(ast, b->stored_query)) {
        return b->stored_query ? stored_arbiter(b, table, ast, clause)
                               : arbiter_of_constraint(b, table, ast->constraint, clause);
    }
    if (ast->column_count > 0) {
        return infer_any_arbiters(b, scope, ast, clause);
    }
    if (ast->action == AST_CONFLICT_UPDATE) {
        enum status status =
            fail(b, ast->position, SQLSTATE_SYNTAX_ERROR,
                 "ON CONFLICT DO UPDATE requires inference specification or constraint name");
        diag_hint(b->cx->diag, "For example, ON CONFLICT (column_name).");
        return status;
    }
    return STATUS_OK;
}

enum status
bind__conflict(struct binder *b, struct scope *scope, const struct ast_conflict *ast,
               const struct name_space *names)
{
    struct query *query = scope->query;
    struct conflict_clause *clause = arena_new(b->arena, struct conflict_clause);
    query->conflict = clause;
    clause->updates = ast->action == AST_CONFLICT_UPDATE;
    scope->names = names;
    TRY(find_arbiters(b, scope, ast, clause));
    if (!clause->updates) {
        return STATUS_OK;
    }
    static const struct ast_relation excluded = {.name = "excluded", .alias = "excluded"};
    unsigned range_no;
    TRY(bind__table_range(b, query, &excluded, query->table, &range_no));
    ASSERT(range_no == 1);
    scope->names = bind__join_names(b, names, bind__changed_names(b, query, range_no));
    TRY(bind__assignments(b, scope, &ast->set, &clause->assignments,
                          &clause->assignment_count));
    scope->clause = CLAUSE_WHERE;
    return bind__condition(b, scope, ast->where, "WHERE", &clause->where);
}
