/* cursor_row.c: the row of a table where a cursor stands, for WHERE CURRENT OF: its newest
 * version that the statement sees, or nothing when it is gone.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/exec/scan.h"
#include "sql/func/func_session.h"

struct cursor_row_node {
    struct node node;
    struct decoder decoder;
    struct buf tuple; /* the row lent lies in it */
    bool given;
};

static enum status
cursor_row_open(struct node *node)
{
    struct cursor_row_node *row = (struct cursor_row_node *)node;
    decoder__init(&row->decoder, node->plan, &node->ex->arena);
    return STATUS_OK;
}

static void
cursor_row_restart(struct node *node)
{
    ((struct cursor_row_node *)node)->given = false;
}

static void
cursor_row_close(struct node *node)
{
    buf_deinit(&((struct cursor_row_node *)node)->tuple);
}

static enum status
cursor_name(struct node *node, const char **name_out)
{
    struct sql_context *cx = node->ex->cx;
    unsigned no = node->plan->scan.cursor_param_no;
    *name_out = node->plan->scan.cursor;
    if (no == 0) {
        return STATUS_OK;
    }
    const struct value *name = &cx->params[no - 1];
    if (name->is_null) {
        return diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_UNDEFINED_OBJECT,
                         "no value found for parameter %u", no);
    }
    *name_out = arena_strndup(&node->scratch.arena, name->bytes.data, name->bytes.size);
    return STATUS_OK;
}

static enum status
cursor_row_next(struct node *node, struct batch **batch_out)
{
    struct cursor_row_node *row = (struct cursor_row_node *)node;
    struct sql_context *cx = node->ex->cx;
    const struct table_def *table = node->plan->scan.table;
    if (row->given) {
        return STATUS_OK;
    }
    row->given = true;
    struct row_view view = {0};
    bool found = false, any = false;
    const char *name;
    scratch__reset(&node->scratch);
    TRY(cursor_name(node, &name));
    TRY(cx->session_hooks->cursor_row(cx, name, table, &view.row, &found));
    if (found) {
        TRY(table_fetch_view(cx->txn, table->id, &view, &row->tuple, &found, cx->diag));
    }
    if (!found) {
        return STATUS_OK;
    }
    struct arena *arena = &node->scratch.arena;
    decoder__begin(&row->decoder, node->plan, 1, node->out.columns, arena);
    node->out.row_count = decoder__add(&row->decoder, &view, 1, 0, 1, node->out.columns, arena);
    TRY(decoder__filter(&row->decoder, node, &any));
    *batch_out = any ? &node->out : NULL;
    return STATUS_OK;
}

const struct node_ops exec__cursor_row_ops = {.size = sizeof(struct cursor_row_node),
                                              .open = cursor_row_open,
                                              .restart = cursor_row_restart,
                                              .next = cursor_row_next,
                                              .close = cursor_row_close};
