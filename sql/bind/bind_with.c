/* bind_with.c: WITH: queries, recursive ones, and changes; and ranges that name them.
 *
 * A recursive query is a UNION whose right side names the query itself. Its left side, bound
 * first, tells the columns. While a side is bound in which the name must not stand, the entry
 * of the name holds the error that it would be.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/bind/bind_internal.h"
#include "sql/bind/written.h"

static enum status
check_with_names(struct binder *b, const struct ast_cte_list *list)
{
    for (unsigned i = 0; i < list->count; i++) {
        TRY(waiter_progress(i, b->cx->diag));
        for (unsigned before = 0; before < i; before++) {
            if (strcmp(list->items[before].name, list->items[i].name) == 0) {
                return bind__fail_at(
                    b, list->items[i].position,
                    diag_fail(b->cx->diag, STATUS_INVALID, SQLSTATE_DUPLICATE_ALIAS,
                              "WITH query name \"%s\" specified more than once",
                              list->items[i].name));
            }
        }
    }
    return STATUS_OK;
}

static enum status
name_with_columns(struct binder *b, const struct ast_cte *cte, struct with_query *with)
{
    struct range range = {.kind = RANGE_WITH, .alias = cte->name};
    bind__describe(b, with->query, &range);
    if (cte->column_aliases.count > range.column_count) {
        return bind__fail_at(
            b, cte->position,
            diag_fail(b->cx->diag, STATUS_INVALID, SQLSTATE_INVALID_COLUMN_REFERENCE,
                      "WITH query \"%s\" has %u columns available but %u columns specified",
                      cte->name, range.column_count, cte->column_aliases.count));
    }
    TRY(bind__alias_columns(b, &range, &cte->column_aliases));
    with->column_count = range.column_count;
    with->columns = range.columns;
    return STATUS_OK;
}

/* ---- recursion ---- */

/* What is wrong: "recursive WHAT "name" WHY". */
struct recursion_fault {
    const char *what, *why;
};
static const struct recursion_fault not_a_union = {
    "query", "does not have the form non-recursive-term UNION [ALL] recursive-term"};
static const struct recursion_fault in_left_side = {
    "reference to query", "must not appear within its non-recursive term"};
static const struct recursion_fault twice = {"reference to query",
                                             "must not appear more than once"};

static enum status
refuse_recursion(struct binder *b, const struct ast_cte *cte, int position,
                 const struct recursion_fault *fault)
{
    return bind__fail_at(b, position,
                         diag_fail(b->cx->diag, STATUS_INVALID, SQLSTATE_INVALID_RECURSION,
                                   "recursive %s \"%s\" %s", fault->what, cte->name,
                                   fault->why));
}

enum status
bind__begin_right_side(struct binder *b, struct recursion *recursion, const struct query *left)
{
    struct with_query *with = recursion->entry.with;
    with->query = (struct query *)left; /* until the whole query is bound */
    TRY(name_with_columns(b, recursion->cte, with));
    for (unsigned i = 0; i < with->column_count; i++) { /* a literal without a type is text */
        if (with->columns[i].type == TYPE_UNKNOWN) {
            with->columns[i].type = TYPE_TEXT;
        }
    }
    recursion->entry.refused = NULL;
    recursion->entry.is_recursion = true;
    return STATUS_OK;
}

static enum status
check_recursive_types(struct binder *b, const struct ast_cte *cte,
                      const struct with_query *with)
{
    unsigned column_no = 0;
    for (unsigned i = 0; i < with->query->target_count; i++) {
        const struct expr *whole = with->query->targets[i].expr;
        const struct range_column *left = &with->columns[column_no++];
        if (whole->type != left->type) {
            enum status status =
                diag_fail(b->cx->diag, STATUS_INVALID, SQLSTATE_DATATYPE_MISMATCH,
                          "recursive query \"%s\" column %u has type %s in non-recursive term "
                          "but type %s "
                          "overall",
                          cte->name, column_no, bind__type_text(b, left->type),
                          bind__type_text(b, whole->type));
            diag_hint(b->cx->diag,
                      "Cast the output of the non-recursive term to the correct type.");
            return bind__fail_at(b, with->query->left->targets[i].expr->position, status);
        }
    }
    return STATUS_OK;
}

static enum status
bind_recursive(struct binder *b, struct scope *scope, const struct ast_cte *cte,
               struct with_query *with)
{
    const struct ast_select *ast = cte->query;
    bool is_union = ast->set_operation == AST_SET_UNION;
    struct recursion *recursion = arena_new(b->arena, struct recursion);
    *recursion = (struct recursion){
        .cte = cte,
        .entry = {.with = with,
                  .refused = is_union ? &in_left_side : &not_a_union,
                  .cte = cte,
                  .outer = scope->with},
    };
    b->recursion = is_union ? recursion : NULL;
    TRY(bind__select(b, scope, &recursion->entry, ast, false, &with->query));
    with->is_recursive = recursion->entry.use_count > 0;
    if (!with->is_recursive) {
        return STATUS_OK;
    }
    const char *extra = ast->order_by.count > 0 ? "ORDER BY"
                        : ast->limit != NULL    ? "LIMIT"
                        : ast->offset != NULL   ? "OFFSET"
                                                : NULL;
    if (extra != NULL) {
        const struct ast_expr *at = ast->order_by.count > 0 ? ast->order_by.items[0].expr
                                    : ast->limit != NULL    ? ast->limit
                                                            : ast->offset;
        return bind__fail_at(b, at->position,
                             diag_fail(b->cx->diag, STATUS_INVALID,
                                       SQLSTATE_FEATURE_NOT_SUPPORTED,
                                       "%s in a recursive query is not implemented", extra));
    }
    with->query->recursion = with;
    return check_recursive_types(b, cte, with);
}

static void
note_aggregate(void *arg, struct expr *expr, unsigned depth)
{
    const struct expr **found = arg;
    if (*found == NULL && expr->kind == EXPR_AGGREGATE && depth == 0) {
        *found = expr;
    }
}

enum status
bind__check_round(struct binder *b, const struct query *query)
{
    const struct expr *found = NULL;
    bool reads_round = false;
    for (unsigned i = 0; i < query->range_count; i++) {
        reads_round = reads_round || query->ranges[i].kind == RANGE_WORKING;
    }
    for (unsigned i = 0; reads_round && i < query->target_count; i++) {
        expr_walk(query->targets[i].expr, 0, note_aggregate, &found);
    }
    return found == NULL
               ? STATUS_OK
               : bind__fail_at(b, found->position,
                               diag_fail(b->cx->diag, STATUS_INVALID,
                                         SQLSTATE_INVALID_RECURSION,
                                         "aggregate functions are not allowed in a recursive "
                                         "query's recursive term"));
}

enum status
bind__refuse_optional_round(struct binder *b, const struct range *ranges, unsigned count)
{
    for (unsigned i = 0; i < count; i++) {
        if (ranges[i].kind == RANGE_WORKING) {
            return diag_fail(
                b->cx->diag, STATUS_INVALID, SQLSTATE_INVALID_RECURSION,
                "recursive reference to query \"%s\" must not appear within an outer join",
                ranges[i].with->name);
        }
    }
    return STATUS_OK;
}

/* ---- the list ---- */

static enum status
bind_change(struct binder *b, struct scope *scope, const struct ast_cte *cte,
            struct with_query *with)
{
    if (scope->parent != NULL) {
        return bind__fail_at(b, cte->position,
                             diag_fail(b->cx->diag, STATUS_INVALID,
                                       SQLSTATE_FEATURE_NOT_SUPPORTED,
                                       "WITH clause containing a data-modifying statement must "
                                       "be at the top level"));
    }
    const struct ast_statement *statement = cte->statement;
    with->changes = true;
    written__add(b, (struct written_note){.key = with, .statement = statement});
    return statement->kind == AST_INSERT
               ? bind__insert(b, scope, &statement->insert, &with->query)
           : statement->kind == AST_UPDATE
               ? bind__update(b, scope, &statement->update, &with->query)
               : bind__delete(b, scope, &statement->delete_from, &with->query);
}

static enum status
bind_with_query(struct binder *b, struct scope *scope, const struct ast_cte *cte,
                bool may_recurse, struct with_entry *entry)
{
    static const enum with_rows rows[] = {
        [AST_MATERIALIZED_DEFAULT] = WITH_ROWS_BY_USE,
        [AST_MATERIALIZED_ALWAYS] = WITH_ROWS_KEPT,
        [AST_MATERIALIZED_NEVER] = WITH_ROWS_NOT_KEPT,
    };
    unsigned effect_count = b->effect_count;
    const char *effect = b->effect;
    struct with_query *with = arena_new(b->arena, struct with_query);
    with->name = cte->name;
    with->rows = rows[cte->materialized];
    *entry = (struct with_entry){.with = with, .cte = cte, .outer = scope->with};
    if (cte->statement != NULL) { /* it has its effects, used or not */
        TRY(bind_change(b, scope, cte, with));
        return name_with_columns(b, cte, with);
    }
    b->effect = NULL;
    TRY(may_recurse ? bind_recursive(b, scope, cte, with)
                    : bind__select(b, scope, scope->with, cte->query, false, &with->query));
    entry->effect_count = b->effect_count - effect_count;
    entry->effect = b->effect;
    b->effect_count = effect_count;
    b->effect = effect;
    return name_with_columns(b, cte, with);
}

/* Each name is known from the beginning. In WITH RECURSIVE it is the query that is meant, also
 * where a table has the name. What is bound then hides these entries. */
static struct with_entry *
announce(struct binder *b, struct scope *scope, const struct ast_cte_list *list)
{
    struct with_entry *entries = arena_array(b->arena, struct with_entry, list->count);
    for (unsigned i = 0; i < list->count; i++) {
        struct with_query *with = arena_new(b->arena, struct with_query);
        struct with_entry *entry = &entries[i];
        with->name = list->items[i].name;
        *entry = (struct with_entry){.with = with,
                                     .cte = &list->items[i],
                                     .is_later = true,
                                     .hides_tables = list->recursive,
                                     .home = scope,
                                     .outer = scope->with};
        scope->with = entry;
    }
    return entries;
}

/* A query of the list is bound in its turn, or earlier when another one names it. */
static enum status
bind_announced(struct binder *b, struct with_entry *later)
{
    struct scope *home = later->home;
    if (later->bound != NULL) {
        return later->bound->is_complete
                   ? STATUS_OK
                   : bind__fail_at(
                         b, later->cte->position,
                         later->cte->statement != NULL
                             ? diag_fail(b->cx->diag, STATUS_INVALID,
                                         SQLSTATE_INVALID_RECURSION,
                                         "recursive query \"%s\" must not contain "
                                         "data-modifying statements",
                                         later->cte->name)
                             : diag_fail(
                                   b->cx->diag, STATUS_INVALID, SQLSTATE_FEATURE_NOT_SUPPORTED,
                                   "mutual recursion between WITH items is not implemented"));
    }
    later->bound = arena_new(b->arena, struct with_entry);
    TRY(bind_with_query(b, home, later->cte, home->query->may_recurse, later->bound));
    TRY(bind__search_and_cycle(b, later->cte, later->bound->with));
    later->bound->is_complete = true;
    home->query->with[home->query->with_count++] = later->bound->with;
    return STATUS_OK;
}

enum status
bind__push_with(struct binder *b, struct scope *scope, const struct ast_cte_list *list)
{
    ASSERT(scope->names == NULL); /* a WITH query sees nothing of the FROM beside it */
    if (list->count == 0) {
        return STATUS_OK;
    }
    TRY(check_with_names(b, list));
    struct query *query = scope->query;
    query->may_recurse = list->recursive;
    struct with_entry *entries = announce(b, scope, list);
    query->with = arena_array(b->arena, struct with_query *, list->count);
    for (unsigned i = 0; i < list->count; i++) {
        TRY(bind_announced(b, &entries[i]));
        entries[i].bound->outer = scope->with;
        scope->with = entries[i].bound;
        if (list->items[i].statement != NULL) {
            b->effect_count++;
            b->effect = b->effect != NULL ? b->effect : "SELECT"; /* whose WITH this is */
        }
    }
    return STATUS_OK;
}

/* ---- ranges ---- */

static struct with_entry *
find_entry(const struct scope *scope, const struct ast_relation *relation, bool later_too)
{
    struct with_entry *entry = relation->schema == NULL ? scope->with : NULL;
    while (entry != NULL && (strcmp(entry->with->name, relation->name) != 0 ||
                             (entry->is_later && !entry->hides_tables && !later_too))) {
        entry = entry->outer;
    }
    return entry;
}

struct with_entry *
bind__find_with(const struct scope *scope, const struct ast_relation *relation)
{
    return find_entry(scope, relation, false);
}

void
bind__explain_later_with(struct binder *b, const struct scope *scope,
                         const struct ast_relation *relation)
{
    if (find_entry(scope, relation, true) != NULL) {
        diag_detail(b->cx->diag,
                    "There is a WITH item named \"%s\", but it cannot be referenced from this "
                    "part of the query.",
                    relation->name);
        diag_hint(b->cx->diag,
                  "Use WITH RECURSIVE, or re-order the WITH items to remove forward "
                  "references.");
    }
}

enum status
bind__from_with(struct binder *b, struct scope *scope, const struct ast_from *ast,
                struct with_entry *entry, unsigned *range_no_out)
{
    if (entry->is_later) {
        TRY(bind_announced(b, entry));
        entry = entry->bound;
    }
    struct with_query *with = entry->with;
    bool is_itself = entry->is_recursion;
    if (entry->refused != NULL) {
        bool is_whole = entry->refused == &not_a_union; /* the query is wrong, not the place */
        return refuse_recursion(b, entry->cte, is_whole ? entry->cte->position : ast->position,
                                entry->refused);
    }
    if (is_itself && entry->use_count++ > 0) {
        return refuse_recursion(b, entry->cte, ast->position, &twice);
    }
    if (with->changes && with->column_count == 0) {
        return bind__fail_at(
            b, ast->position,
            diag_fail(b->cx->diag, STATUS_INVALID, SQLSTATE_FEATURE_NOT_SUPPORTED,
                      "WITH query \"%s\" does not have a RETURNING clause", with->name));
    }
    with->use_count += !is_itself;
    b->effect_count += entry->effect_count;
    b->effect = b->effect != NULL ? b->effect : entry->effect;
    struct range range = {
        .kind = is_itself ? RANGE_WORKING : RANGE_WITH,
        .alias = ast->alias != NULL ? ast->alias : with->name,
        .with = with,
        .column_count = with->column_count,
        .columns = arena_array(b->arena, struct range_column, MAX(with->column_count, 1U)),
    };
    if (with->column_count > 0) {
        memcpy(range.columns, with->columns, with->column_count * sizeof(*range.columns));
    }
    TRY(bind__alias_columns(b, &range, &ast->column_aliases));
    TRY(is_itself ? bind__add_search_columns(b, entry->cte, &range) : STATUS_OK);
    *range_no_out = bind__add_range(b, scope->query, &range);
    return STATUS_OK;
}
