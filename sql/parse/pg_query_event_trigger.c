/* pg_query_event_trigger.c: reads CREATE, ALTER, DROP and COMMENT ON EVENT TRIGGER.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/parse/pg_query_adapter.h"

#define EVENT_TRIGGER PG_QUERY__OBJECT_TYPE__OBJECT_EVENT_TRIGGER

static void
read_create(struct reader *reader, const PgQuery__CreateEventTrigStmt *create,
            struct ast_event_trigger *out)
{
    out->name = parse__text(reader, create->trigname);
    out->text = parse__text(reader, create->eventname);
    parse__last_names(reader, create->n_funcname, create->funcname, &out->function);
    out->filter_count = (unsigned)create->n_whenclause;
    out->filters = arena_array(reader->arena, struct ast_event_filter, out->filter_count + 1);
    for (unsigned i = 0; i < out->filter_count; i++) {
        const PgQuery__DefElem *filter = create->whenclause[i]->def_elem;
        const PgQuery__List *values = filter->arg->list;
        out->filters[i].variable = parse__text(reader, filter->defname);
        out->filters[i].values = parse__names(reader, values->n_items, values->items);
    }
}

/* The nodes that other kinds of objects have, too. */
static enum status
read_general_form(struct reader *reader, const PgQuery__Node *node,
                  struct ast_event_trigger *out)
{
    if (node->node_case == PG_QUERY__NODE__NODE_DROP_STMT &&
        node->drop_stmt->remove_type == EVENT_TRIGGER) {
        const PgQuery__DropStmt *drop = node->drop_stmt;
        out->action = AST_EVENT_TRIGGER_DROP;
        out->dropped = parse__names(reader, drop->n_objects, drop->objects);
        out->if_exists = drop->missing_ok;
    } else if (node->node_case == PG_QUERY__NODE__NODE_COMMENT_STMT &&
               node->comment_stmt->objtype == EVENT_TRIGGER) {
        out->action = AST_EVENT_TRIGGER_COMMENT;
        out->name = parse__string(reader, node->comment_stmt->object);
        out->text = parse__text(reader, node->comment_stmt->comment);
    } else if (node->node_case == PG_QUERY__NODE__NODE_RENAME_STMT &&
               node->rename_stmt->rename_type == EVENT_TRIGGER) {
        out->action = AST_EVENT_TRIGGER_RENAME;
        out->name = parse__string(reader, node->rename_stmt->object);
        out->text = parse__text(reader, node->rename_stmt->newname);
    } else if (node->node_case == PG_QUERY__NODE__NODE_ALTER_OWNER_STMT &&
               node->alter_owner_stmt->object_type == EVENT_TRIGGER) {
        out->action = AST_EVENT_TRIGGER_OWNER;
        out->name = parse__string(reader, node->alter_owner_stmt->object);
        out->text = parse__role_name(reader, node->alter_owner_stmt->newowner);
    } else {
        return STATUS_NOT_FOUND;
    }
    return STATUS_OK;
}

enum status
parse__event_trigger_statement(struct reader *reader, const PgQuery__Node *node,
                               struct ast_statement *statement)
{
    struct ast_event_trigger trigger = {.action = AST_EVENT_TRIGGER_CREATE};
    if (node->node_case == PG_QUERY__NODE__NODE_CREATE_EVENT_TRIG_STMT) {
        read_create(reader, node->create_event_trig_stmt, &trigger);
    } else if (node->node_case == PG_QUERY__NODE__NODE_ALTER_EVENT_TRIG_STMT) {
        trigger.action = AST_EVENT_TRIGGER_ENABLE;
        trigger.name = parse__text(reader, node->alter_event_trig_stmt->trigname);
        trigger.mode = node->alter_event_trig_stmt->tgenabled[0];
    } else {
        TRY(read_general_form(reader, node, &trigger));
    }
    statement->kind = AST_EVENT_TRIGGER;
    statement->event_trigger = trigger;
    statement->tag = trigger.action == AST_EVENT_TRIGGER_CREATE    ? "CREATE EVENT TRIGGER"
                     : trigger.action == AST_EVENT_TRIGGER_DROP    ? "DROP EVENT TRIGGER"
                     : trigger.action == AST_EVENT_TRIGGER_COMMENT ? "COMMENT"
                                                                   : "ALTER EVENT TRIGGER";
    return STATUS_OK;
}
