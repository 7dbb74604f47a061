/* connectby.c: the rows of a table that form a tree, depth first. One query finds the children
 * of each row. The result has the key, its parent and the level, and then perhaps the branch of
 * keys that leads to the row, and the row's number.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/thread.h"
#include "sql/extensions/tablefunc/tablefunc.h"

#define TREE_COLUMNS_MAX 5

struct tree {
    struct extension_call *call;
    const char *before, *after; /* the query around the parent's key */
    const char *delimiter;
    bool has_branch, has_number;
    int32_t level_max; /* 0 or less: any */
    int32_t row_count;
};

struct tree_row {
    struct tree_row *next;
    const char *key, *parent;
};

struct children {
    struct extension_reader reader;
    struct extension_call *call;
    struct tree_row *first, **end;
};

static enum status
refuse_result(const struct extension_call *call, const char *detail)
{
    diag_fail(call->cx->diag, STATUS_INVALID, SQLSTATE_DATATYPE_MISMATCH,
              "invalid return type");
    diag_detail(call->cx->diag, "%s", detail);
    return STATUS_INVALID;
}

static enum status
check_result(const struct tree *tree)
{
    const struct extension_call *call = tree->call;
    const struct type_field *columns = call->columns;
    if (call->column_count != 3U + tree->has_branch + tree->has_number) {
        return refuse_result(call, "Query-specified return tuple has wrong number of columns.");
    }
    if (columns[0].type->oid != columns[1].type->oid) {
        return refuse_result(call, "First two columns must be the same type.");
    }
    if (columns[2].type != TYPE_INT4) {
        return refuse_result(call, "Third column must be type integer.");
    }
    if (tree->has_branch && columns[3].type != TYPE_TEXT) {
        return refuse_result(call, "Fourth column must be type text.");
    }
    return !tree->has_number || columns[call->column_count - 1].type == TYPE_INT4
               ? STATUS_OK
               : diag_fail(call->cx->diag, STATUS_INVALID, SQLSTATE_DATATYPE_MISMATCH,
                           "query-specified return tuple not valid for Connectby: %s column "
                           "must be type integer",
                           tree->has_branch ? "fifth" : "fourth");
}

static enum status
take_child(struct extension_reader *reader, const char *const *texts)
{
    struct children *children = CONTAINER_OF(reader, struct children, reader);
    struct extension_call *call = children->call;
    if (reader->column_count < 2) {
        return refuse_result(call, "Query must return at least two columns.");
    }
    for (unsigned i = 0; i < 2; i++) {
        const struct type_field *found = &reader->columns[i], *wanted = &call->columns[i];
        const char *role = i == 0 ? "key" : "parent key";
        if (found->type->oid != wanted->type->oid ||
            (wanted->typmod >= 0 && found->typmod != wanted->typmod)) {
            return refuse_result(
                call,
                arena_printf(call->arena,
                             "SQL %s field type %s does not match return %s field type %s.",
                             role, wanted->type->sql_name, role, found->type->sql_name));
        }
    }
    struct tree_row *row = arena_new(call->arena, struct tree_row);
    row->key = texts[0] == NULL ? NULL : arena_strdup(call->arena, texts[0]);
    row->parent = texts[1] == NULL ? NULL : arena_strdup(call->arena, texts[1]);
    *children->end = row;
    children->end = &row->next;
    return STATUS_OK;
}

static const char *
query_below(const struct tree *tree, const char *key)
{
    struct buf text = BUF_EMPTY;
    buf_printf(&text, "%sE'", tree->before);
    for (const char *at = key; *at != '\0'; at++) {
        buf_printf(&text, *at == '\'' || *at == '\\' ? "%c%c" : "%c", *at, *at);
    }
    buf_printf(&text, "'%s", tree->after);
    const char *query = arena_strndup(tree->call->arena, text.data, text.size);
    buf_deinit(&text);
    return query;
}

static enum status
give_row(struct tree *tree, const struct tree_row *row, int32_t level, const char *branch)
{
    struct arena *arena = tree->call->arena;
    const char *texts[TREE_COLUMNS_MAX] = {row->key, row->parent,
                                           arena_printf(arena, "%d", level), branch};
    texts[3 + tree->has_branch] = arena_printf(arena, "%d", ++tree->row_count);
    return tree->call->give_row(tree->call, texts);
}

/* Gives the row, and all below it. */
static enum status
walk(struct tree *tree, const struct tree_row *row, int32_t level, const char *branch)
{
    struct extension_call *call = tree->call;
    struct children children = {
        .reader.take_row = take_child, .call = call, .end = &children.first};
    const char *delimiter = tree->delimiter;
    TRY(thread_check_stack(call->cx->diag));
    TRY(give_row(tree, row, level, branch));
    if (row->key == NULL || (tree->level_max > 0 && level >= tree->level_max)) {
        return STATUS_OK;
    }
    TRY(call->query(call, query_below(tree, row->key), &children.reader));
    const char *above = arena_printf(call->arena, "%s%s%s", delimiter, branch, delimiter);
    const struct arena_mark mark = arena_mark(call->arena);
    for (const struct tree_row *child = children.first; child != NULL; child = child->next) {
        const char *step =
            child->key == NULL ? "" : arena_printf(call->arena, "%s%s", delimiter, child->key);
        if (child->key != NULL &&
            strstr(above, arena_printf(call->arena, "%s%s", step, delimiter)) != NULL) {
            return diag_fail(call->cx->diag, STATUS_INVALID, SQLSTATE_INVALID_RECURSION,
                             "infinite recursion detected");
        }
        TRY(walk(tree, child, level + 1, arena_printf(call->arena, "%s%s", branch, step)));
        arena_rewind(call->arena, mark);
    }
    return STATUS_OK;
}

/* The arguments are table, key, parent key, [order,] first key, depth [, delimiter]. */
static enum status
connect_rows(struct extension_call *call, bool has_order)
{
    const char *key = tablefunc__text(call, 1), *parent = tablefunc__text(call, 2);
    const unsigned start_no = 3U + has_order;
    struct tree tree = {.call = call,
                        .has_branch = call->arg_count > start_no + 2,
                        .has_number = has_order,
                        .level_max = call->args[start_no + 1].i32};
    tree.delimiter = tree.has_branch ? tablefunc__text(call, start_no + 2) : "~";
    tree.before = arena_printf(call->arena, "SELECT %s, %s FROM %s WHERE %s = ", key, parent,
                               tablefunc__text(call, 0), parent);
    tree.after =
        arena_printf(call->arena, " AND %s IS NOT NULL AND %s <> %s%s%s", key, key, parent,
                     has_order ? " ORDER BY " : "", has_order ? tablefunc__text(call, 3) : "");
    TRY(check_result(&tree));
    const struct tree_row root = {.key = tablefunc__text(call, start_no)};
    return walk(&tree, &root, 0, root.key);
}

enum status
tablefunc__connect(struct extension_call *call)
{
    return connect_rows(call, false);
}

enum status
tablefunc__connect_in_order(struct extension_call *call)
{
    return connect_rows(call, true);
}
