/* key_literals.c: see key_literals.h. SPDX-License-Identifier: Apache-2.0 */
#include "sql/bind/key_literals.h"
#include "sql/bind/bind_partition.h"
#include "sql/bind/literals_internal.h"
#include "sql/bind/stored_index.h"
#include "sql/catalog/objects/inheritance.h"

struct keys {
    struct sql_context cx; /* with an arena of its own, and errors that nobody reads */
    const struct key_literal_search *search;
    struct query *statement;
    bool are_read, are_incomplete;
    struct buf operations; /* with a constant operand, in the keys of the statement's tables */
};

/* expr_visit_fn */
static void
list_key_operation(void *nodes, struct expr *expr, unsigned depth)
{
    UNUSED(depth);
    for (unsigned i = 0; i < expr->arg_count; i++) {
        if (!reads_rows(expr->args[i])) {
            add_node(nodes, expr);
            return;
        }
    }
}

static void
note_key_list(struct keys *keys, struct expr *const *exprs, unsigned count)
{
    for (unsigned i = 0; i < count; i++) {
        expr_walk(exprs[i], 0, list_key_operation, &keys->operations);
    }
}

/* An index that cannot be bound serves no query. A partition has those of its parent again. */
static enum status
note_keys_of(struct keys *keys, const struct table_def *table, bool is_below)
{
    for (unsigned i = 0; i < table->index_count; i++) {
        const struct index_def *index = &table->indexes[i];
        struct index_exprs bound;
        if (index_computes_keys(index) && !(is_below && index->parent.v != 0) &&
            stored_bind_index(&keys->cx, table, index, &bound) == STATUS_OK) {
            note_key_list(keys, bound.exprs, bound.count);
        }
        diag_clear(keys->cx.diag);
    }
    if (table->partitioning != NULL && table->partitioning->expressions != NULL) {
        struct expr **bound;
        TRY(stored_bind_partition_key(&keys->cx, table, &bound));
        note_key_list(keys, bound, table->partitioning->key_count);
    }
    return STATUS_OK;
}

static enum status
note_keys_of_range(struct keys *keys, const struct range *range)
{
    const struct table_def *table = range->table;
    struct partition_tree tree = {1, &table};
    if (range_has_partitions(range)) { /* a named snapshot has other partitions */
        TRY(table->as_of != NULL ? STATUS_UNSUPPORTED
                                 : catalog_tree_below(&keys->cx, table, &tree));
    }
    for (unsigned i = 0; i < tree.count; i++) {
        TRY(note_keys_of(keys, tree.tables[i], i > 0));
    }
    return STATUS_OK;
}

/* query_visit_fn */
static void
note_keys(void *arg, struct query *query)
{
    struct keys *keys = arg;
    for (unsigned i = 0; !keys->are_incomplete && i < query->range_count; i++) {
        keys->are_incomplete = query->ranges[i].kind == RANGE_TABLE &&
                               note_keys_of_range(keys, &query->ranges[i]) != STATUS_OK;
    }
    query_each_child(query, note_keys, keys);
}

/* `constant` stands in operand `no` of `expr`. */
static void
compare_with_keys(struct keys *keys, const struct expr *expr, unsigned no,
                  struct expr *constant)
{
    if (!keys->are_read) {
        keys->are_read = true;
        note_keys(keys, keys->statement);
    }
    struct buf of_keys = BUF_EMPTY;
    if (keys->are_incomplete) {
        add_node(&of_keys, NULL);
    }
    for (size_t i = 0; i < node_count(&keys->operations); i++) {
        const struct expr *key = node_at(&keys->operations, i);
        if (key->kind == expr->kind && key->arg_count == expr->arg_count &&
            func_is_same(key->op.func, expr->op.func) && !reads_rows(key->args[no])) {
            expr_walk(key->args[no], 0, list_constant, &of_keys);
        }
    }
    for (size_t i = 0; i < node_count(&of_keys); i++) {
        keys->search->visit(keys->search->arg, constant, node_at(&of_keys, i));
    }
    buf_deinit(&of_keys);
}

/* expr_visit_fn */
static void
search_operands(void *arg, struct expr *expr, unsigned depth)
{
    UNUSED(depth);
    struct keys *keys = arg;
    struct buf constants = BUF_EMPTY;
    const unsigned count = reads_rows(expr) ? expr->arg_count : 0;
    for (unsigned no = 0; no < count; no++) {
        buf_clear(&constants);
        expr_walk(reads_rows(expr->args[no]) ? NULL : expr->args[no], 0, list_constant,
                  &constants);
        for (size_t i = 0; i < node_count(&constants); i++) {
            struct expr *constant = (struct expr *)node_at(&constants, i);
            if (keys->search->is_wanted(keys->search->arg, constant)) {
                compare_with_keys(keys, expr, no, constant);
            }
        }
    }
    buf_deinit(&constants);
}

void
query_each_key_literal(const struct sql_context *cx, struct query *query,
                       const struct key_literal_search *search)
{
    struct keys keys = {.cx = *cx, .search = search, .statement = query};
    struct arena arena;
    struct diag ignored;
    arena_init(&arena);
    diag_clear(&ignored);
    keys.cx.arena = &arena;
    keys.cx.diag = &ignored;
    query_walk(query, 0, search_operands, &keys);
    buf_deinit(&keys.operations);
    arena_deinit(&arena);
}
