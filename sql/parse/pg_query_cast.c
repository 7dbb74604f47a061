/* pg_query_cast.c: reads CREATE CAST. SPDX-License-Identifier: Apache-2.0 */
#include "sql/parse/pg_query_adapter.h"

enum status
parse__create_cast(struct reader *reader, const PgQuery__CreateCastStmt *node,
                   struct ast_create_cast *create)
{
    *create = (struct ast_create_cast){
        .is_binary = node->func == NULL && !node->inout,
        .is_implicit = node->context == PG_QUERY__COERCION_CONTEXT__COERCION_IMPLICIT,
        .is_assignment = node->context == PG_QUERY__COERCION_CONTEXT__COERCION_ASSIGNMENT};
    TRY(parse__type(reader, node->sourcetype, &create->types[0]));
    TRY(parse__type(reader, node->targettype, &create->types[1]));
    return node->func == NULL ? STATUS_OK
                              : parse__signature(reader, PG_QUERY__OBJECT_TYPE__OBJECT_FUNCTION,
                                                 node->func, &create->function);
}
