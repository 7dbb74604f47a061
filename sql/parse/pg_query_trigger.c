/* pg_query_trigger.c: reads CREATE, ALTER and DROP TRIGGER.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/parse/pg_query_adapter.h"

static enum status
read_create(struct reader *reader, const PgQuery__CreateTrigStmt *node,
            struct ast_trigger *trigger)
{
    trigger->is_constraint = node->isconstraint;
    trigger->deferrable = node->deferrable;
    trigger->deferred = node->initdeferred;
    if (node->constrrel != NULL) {
        trigger->from = arena_new(reader->arena, struct ast_relation);
        TRY(parse__relation(reader, node->constrrel, trigger->from));
    }
    trigger->transition_count = (unsigned)node->n_transition_rels;
    trigger->transitions =
        arena_array(reader->arena, struct ast_transition, trigger->transition_count + 1);
    for (unsigned i = 0; i < trigger->transition_count; i++) {
        const PgQuery__TriggerTransition *one = node->transition_rels[i]->trigger_transition;
        trigger->transitions[i] =
            (struct ast_transition){.name = parse__text(reader, one->name),
                                    .is_new = one->is_new,
                                    .is_table = one->is_table};
    }
    trigger->name = parse__text(reader, node->trigname);
    trigger->or_replace = node->replace;
    trigger->type = (unsigned)(node->timing | node->events | (node->row ? 1 : 0));
    trigger->columns = parse__names(reader, node->n_columns, node->columns);
    trigger->arguments = parse__names(reader, node->n_args, node->args);
    parse__last_names(reader, node->n_funcname, node->funcname, &trigger->function);
    TRY(parse__relation(reader, node->relation, &trigger->table));
    return parse__expr(reader, node->when_clause, &trigger->condition);
}

enum status
parse__trigger_statement(struct reader *reader, const PgQuery__Node *node,
                         struct ast_statement *statement)
{
    struct ast_trigger *trigger = &statement->trigger;
    if (node->node_case == PG_QUERY__NODE__NODE_CREATE_TRIG_STMT) {
        statement->kind = AST_CREATE_TRIGGER;
        return read_create(reader, node->create_trig_stmt, trigger);
    }
    if (node->node_case == PG_QUERY__NODE__NODE_RENAME_STMT &&
        node->rename_stmt->rename_type == PG_QUERY__OBJECT_TYPE__OBJECT_TRIGGER) {
        statement->kind = AST_ALTER_TRIGGER;
        trigger->name = parse__text(reader, node->rename_stmt->subname);
        trigger->new_name = parse__text(reader, node->rename_stmt->newname);
        return parse__relation(reader, node->rename_stmt->relation, &trigger->table);
    }
    if (node->node_case != PG_QUERY__NODE__NODE_DROP_STMT ||
        node->drop_stmt->remove_type != PG_QUERY__OBJECT_TYPE__OBJECT_TRIGGER) {
        return STATUS_NOT_FOUND;
    }
    const PgQuery__List *names = node->drop_stmt->objects[0]->list;
    statement->kind = AST_DROP_TRIGGER;
    trigger->if_exists = node->drop_stmt->missing_ok;
    trigger->name = parse__string(reader, names->items[names->n_items - 1]);
    parse__last_names(reader, names->n_items - 1, names->items, &trigger->table);
    return STATUS_OK;
}
