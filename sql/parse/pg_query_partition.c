/* pg_query_partition.c: PARTITION BY, PARTITION OF, ATTACH and DETACH PARTITION.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/parse/pg_query_adapter.h"

static enum status
read_key(struct reader *reader, const PgQuery__PartitionSpec *node,
         struct ast_partition_key *key)
{
    key->strategy = parse__text(reader, node->strategy);
    key->column_count = (unsigned)node->n_part_params;
    key->columns = arena_array(reader->arena, struct ast_index_column, node->n_part_params);
    for (size_t i = 0; i < node->n_part_params; i++) {
        const PgQuery__PartitionElem *element = node->part_params[i]->partition_elem;
        if (element->n_opclass > 0) {
            return parse__unsupported(reader, "an operator class in a partition key",
                                      element->location);
        }
        if (element->n_collation > 0) {
            parse__last_names(reader, element->n_collation, element->collation,
                              &key->columns[i].collation);
        }
        key->columns[i].name = parse__text(reader, element->name);
        key->columns[i].position = parse__position(reader, element->location);
        TRY(parse__expr(reader, element->expr, &key->columns[i].expr));
    }
    return STATUS_OK;
}

static enum status
read_partition(struct reader *reader, const PgQuery__RangeVar *table,
               const PgQuery__PartitionBoundSpec *node, struct ast_partition *partition)
{
    struct ast_partition_bound *bound = &partition->bound;
    TRY(parse__relation(reader, table, &partition->table));
    if (node == NULL) {
        return STATUS_OK;
    }
    bound->strategy = node->is_default ? 0 : node->strategy[0];
    bound->modulus = node->modulus;
    bound->remainder = node->remainder;
    bound->position = parse__position(reader, node->location);
    TRY(parse__exprs(reader, node->n_listdatums, node->listdatums, &bound->values));
    TRY(parse__exprs(reader, node->n_lowerdatums, node->lowerdatums, &bound->lower));
    return parse__exprs(reader, node->n_upperdatums, node->upperdatums, &bound->upper);
}

enum status
parse__partitioning(struct reader *reader, const PgQuery__CreateStmt *node,
                    struct ast_create_table *create)
{
    if (node->partbound != NULL) {
        create->partition_of = arena_new(reader->arena, struct ast_partition);
        TRY(read_partition(reader, node->inh_relations[0]->range_var, node->partbound,
                           create->partition_of));
    }
    if (node->partspec != NULL) {
        create->partition_by = arena_new(reader->arena, struct ast_partition_key);
        TRY(read_key(reader, node->partspec, create->partition_by));
    }
    return STATUS_OK;
}

enum status
parse__partition_command(struct reader *reader, const PgQuery__PartitionCmd *node,
                         struct ast_partition *partition)
{
    partition->concurrently = node->concurrent;
    return read_partition(reader, node->name, node->bound, partition);
}
