/* instead.c: INSERT, UPDATE and DELETE of a view that has INSTEAD OF triggers.
 *
 * Nothing is written or locked here. A row counts as changed unless a trigger returns NULL.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/exec/returning.h"
#include "sql/exec/triggers.h"

struct instead_node {
    struct node node;
    struct row_writer writer; /* holds the row of the view, and never encodes it */
    struct returning returning;
    enum trigger_type event;
    bool changed;
};

static enum status
instead_open(struct node *node)
{
    struct instead_node *instead = (struct instead_node *)node;
    const struct plan_node *plan = node->plan;
    instead->event = plan->kind == PLAN_INSERT   ? TRIGGER_INSERT
                     : plan->kind == PLAN_UPDATE ? TRIGGER_UPDATE
                                                 : TRIGGER_DELETE;
    row_writer__init(&instead->writer, plan->modify.table, &node->ex->arena);
    instead->writer.is_given = plan->modify.is_given;
    row_writer__set_checks(&instead->writer, node->ex, plan->modify.checks,
                           plan->modify.check_count);
    returning__init(&instead->returning, node);
    return triggers__open(node->ex->cx, plan->modify.table, plan->modify.is_assigned,
                          &instead->writer.triggers);
}

static void
instead_close(struct node *node)
{
    struct instead_node *instead = (struct instead_node *)node;
    row_writer__deinit(&instead->writer);
    returning__deinit(&instead->returning);
}

static void
instead_restart(struct node *node)
{
    struct instead_node *instead = (struct instead_node *)node;
    exec__restart(node->left);
    instead->changed = false;
    returning__restart(&instead->returning);
}

/* The values of an INSERT are by column, those of an UPDATE by assignment. */
static enum status
set_values(struct instead_node *instead, const struct batch *row)
{
    struct node *node = &instead->node;
    const struct plan_node *plan = node->plan;
    for (unsigned i = 0; i < plan->modify.value_count; i++) {
        unsigned no = plan->kind == PLAN_INSERT ? i : plan->modify.column_nos[i];
        struct vector *value = arena_new(&node->scratch.arena, struct vector);
        if (plan->modify.values[i] == NULL) {
            row_writer__set_value(&instead->writer, no, &(struct value){.is_null = true});
            continue;
        }
        TRY(px__eval(node->ex, plan->modify.values[i], row, &node->scratch.arena, value));
        row_writer__set(&instead->writer, no, value, 0);
    }
    return STATUS_OK;
}

/* RETURNING reads the row that the triggers returned, in `row` beside the joined columns. */
static enum status
return_row(struct instead_node *instead, struct batch *row)
{
    struct node *node = &instead->node;
    const struct row_slots *slots = &node->plan->modify.slots;
    struct batch own;
    row_writer__lend(&instead->writer, &node->scratch.arena, &own);
    for (unsigned i = 0; i < slots->column_count; i++) {
        row->columns[slots->columns[i].slot] = own.columns[slots->columns[i].column_no];
    }
    return returning__add(&instead->returning, node,
                          instead->event == TRIGGER_INSERT ? &own : row);
}

static enum status
change_row(struct instead_node *instead, const struct batch *in, uint16_t number)
{
    struct node *node = &instead->node;
    struct sql_context *cx = node->ex->cx;
    struct row_writer *writer = &instead->writer;
    const struct row_slots *slots = &node->plan->modify.slots;
    enum trigger_type event = instead->event;
    struct batch row;
    bool counts;
    scratch__reset(&node->scratch);
    batch__gather(&row, in, &number, 1, NULL, 0, &node->scratch.arena);
    for (unsigned i = 0; i < slots->column_count; i++) {
        row_writer__set(writer, slots->columns[i].column_no,
                        &row.columns[slots->columns[i].slot], 0);
    }
    TRY(triggers__next_row(writer->triggers, cx, event,
                           event == TRIGGER_INSERT ? NULL : writer));
    TRY(set_values(instead, &row));
    TRY(triggers__before_row(writer->triggers, cx, event,
                             event == TRIGGER_DELETE ? NULL : writer, &counts));
    if (!counts) {
        return STATUS_OK;
    }
    node->ex->changed++;
    TRY(row_writer__check_views(writer, cx));
    return return_row(instead, &row);
}

static enum status
instead_next(struct node *node, struct batch **batch_out)
{
    struct instead_node *instead = (struct instead_node *)node;
    struct triggers *triggers = instead->writer.triggers;
    struct sql_context *cx = node->ex->cx;
    TRY(instead->changed ? STATUS_OK : triggers__begin(triggers, cx, instead->event));
    while (!instead->changed && !returning__is_due(&instead->returning, node)) {
        struct batch *in;
        TRY(exec__next(node->left, &in));
        if (in == NULL) {
            instead->changed = true;
            TRY(triggers__end(triggers, cx, instead->event));
            break;
        }
        TRY(txn_check(cx->txn, cx->diag));
        for (unsigned i = 0; i < in->row_count; i++) {
            TRY(change_row(instead, in, (uint16_t)i));
        }
    }
    TRY(returning__next(&instead->returning, node, batch_out));
    return STATUS_OK;
}

const struct node_ops exec__instead_ops = {.size = sizeof(struct instead_node),
                                           .open = instead_open,
                                           .restart = instead_restart,
                                           .next = instead_next,
                                           .close = instead_close};
