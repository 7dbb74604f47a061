/* pg_query_refusals.c: names the statements that PostgreSQL's grammar takes and RustyDB lacks.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/parse/pg_query_adapter.h"

struct name {
    int code;
    const char *text;
};

static const struct name statements[] = {
    {PG_QUERY__NODE__NODE_ALTER_DATABASE_REFRESH_COLL_STMT, "REFRESH COLLATION VERSION"},
    {PG_QUERY__NODE__NODE_ALTER_OP_FAMILY_STMT, "ALTER OPERATOR FAMILY"},
    {PG_QUERY__NODE__NODE_ALTER_PUBLICATION_STMT, "ALTER PUBLICATION"},
    {PG_QUERY__NODE__NODE_ALTER_STATS_STMT, "ALTER STATISTICS"},
    {PG_QUERY__NODE__NODE_ALTER_SUBSCRIPTION_STMT, "ALTER SUBSCRIPTION"},
    {PG_QUERY__NODE__NODE_ALTER_TABLE_MOVE_ALL_STMT, "ALL IN TABLESPACE"},
    {PG_QUERY__NODE__NODE_ALTER_TABLE_SPACE_OPTIONS_STMT, "ALTER TABLESPACE with options"},
    {PG_QUERY__NODE__NODE_ALTER_TSCONFIGURATION_STMT, "ALTER TEXT SEARCH CONFIGURATION"},
    {PG_QUERY__NODE__NODE_ALTER_TSDICTIONARY_STMT, "ALTER TEXT SEARCH DICTIONARY"},
    {PG_QUERY__NODE__NODE_ALTER_TYPE_STMT, "ALTER TYPE .. SET"},
    {PG_QUERY__NODE__NODE_CREATE_AM_STMT, "CREATE ACCESS METHOD"},
    {PG_QUERY__NODE__NODE_CREATE_CONVERSION_STMT, "CREATE CONVERSION"},
    {PG_QUERY__NODE__NODE_CREATE_OP_CLASS_STMT, "CREATE OPERATOR CLASS"},
    {PG_QUERY__NODE__NODE_CREATE_OP_FAMILY_STMT, "CREATE OPERATOR FAMILY"},
    {PG_QUERY__NODE__NODE_CREATE_PLANG_STMT, "CREATE LANGUAGE"},
    {PG_QUERY__NODE__NODE_CREATE_PUBLICATION_STMT, "CREATE PUBLICATION"},
    {PG_QUERY__NODE__NODE_CREATE_STATS_STMT, "CREATE STATISTICS"},
    {PG_QUERY__NODE__NODE_CREATE_SUBSCRIPTION_STMT, "CREATE SUBSCRIPTION"},
    {PG_QUERY__NODE__NODE_CREATE_TRANSFORM_STMT, "CREATE TRANSFORM"},
    {PG_QUERY__NODE__NODE_IMPORT_FOREIGN_SCHEMA_STMT, "IMPORT FOREIGN SCHEMA"},
    {PG_QUERY__NODE__NODE_LOAD_STMT, "LOAD"},
    {PG_QUERY__NODE__NODE_SEC_LABEL_STMT, "SECURITY LABEL"},
};

static const struct name objects[] = {
    {PG_QUERY__OBJECT_TYPE__OBJECT_ACCESS_METHOD, "ACCESS METHOD"},
    {PG_QUERY__OBJECT_TYPE__OBJECT_AGGREGATE, "AGGREGATE"},
    {PG_QUERY__OBJECT_TYPE__OBJECT_CAST, "CAST"},
    {PG_QUERY__OBJECT_TYPE__OBJECT_COLLATION, "COLLATION"},
    {PG_QUERY__OBJECT_TYPE__OBJECT_COLUMN, "COLUMN"},
    {PG_QUERY__OBJECT_TYPE__OBJECT_CONVERSION, "CONVERSION"},
    {PG_QUERY__OBJECT_TYPE__OBJECT_DATABASE, "DATABASE"},
    {PG_QUERY__OBJECT_TYPE__OBJECT_DOMAIN, "DOMAIN"},
    {PG_QUERY__OBJECT_TYPE__OBJECT_DOMCONSTRAINT, "CONSTRAINT .. ON DOMAIN"},
    {PG_QUERY__OBJECT_TYPE__OBJECT_EVENT_TRIGGER, "EVENT TRIGGER"},
    {PG_QUERY__OBJECT_TYPE__OBJECT_EXTENSION, "EXTENSION"},
    {PG_QUERY__OBJECT_TYPE__OBJECT_FDW, "FOREIGN DATA WRAPPER"},
    {PG_QUERY__OBJECT_TYPE__OBJECT_FOREIGN_SERVER, "SERVER"},
    {PG_QUERY__OBJECT_TYPE__OBJECT_FOREIGN_TABLE, "FOREIGN TABLE"},
    {PG_QUERY__OBJECT_TYPE__OBJECT_FUNCTION, "FUNCTION"},
    {PG_QUERY__OBJECT_TYPE__OBJECT_INDEX, "INDEX"},
    {PG_QUERY__OBJECT_TYPE__OBJECT_LANGUAGE, "LANGUAGE"},
    {PG_QUERY__OBJECT_TYPE__OBJECT_LARGEOBJECT, "LARGE OBJECT"},
    {PG_QUERY__OBJECT_TYPE__OBJECT_MATVIEW, "MATERIALIZED VIEW"},
    {PG_QUERY__OBJECT_TYPE__OBJECT_OPCLASS, "OPERATOR CLASS"},
    {PG_QUERY__OBJECT_TYPE__OBJECT_OPERATOR, "OPERATOR"},
    {PG_QUERY__OBJECT_TYPE__OBJECT_OPFAMILY, "OPERATOR FAMILY"},
    {PG_QUERY__OBJECT_TYPE__OBJECT_PARAMETER_ACL, "PARAMETER"},
    {PG_QUERY__OBJECT_TYPE__OBJECT_POLICY, "POLICY"},
    {PG_QUERY__OBJECT_TYPE__OBJECT_PROCEDURE, "PROCEDURE"},
    {PG_QUERY__OBJECT_TYPE__OBJECT_PUBLICATION, "PUBLICATION"},
    {PG_QUERY__OBJECT_TYPE__OBJECT_ROLE, "ROLE"},
    {PG_QUERY__OBJECT_TYPE__OBJECT_ROUTINE, "ROUTINE"},
    {PG_QUERY__OBJECT_TYPE__OBJECT_RULE, "RULE"},
    {PG_QUERY__OBJECT_TYPE__OBJECT_SCHEMA, "SCHEMA"},
    {PG_QUERY__OBJECT_TYPE__OBJECT_SEQUENCE, "SEQUENCE"},
    {PG_QUERY__OBJECT_TYPE__OBJECT_STATISTIC_EXT, "STATISTICS"},
    {PG_QUERY__OBJECT_TYPE__OBJECT_SUBSCRIPTION, "SUBSCRIPTION"},
    {PG_QUERY__OBJECT_TYPE__OBJECT_TABCONSTRAINT, "CONSTRAINT"},
    {PG_QUERY__OBJECT_TYPE__OBJECT_TABLE, "TABLE"},
    {PG_QUERY__OBJECT_TYPE__OBJECT_TABLESPACE, "TABLESPACE"},
    {PG_QUERY__OBJECT_TYPE__OBJECT_TRANSFORM, "TRANSFORM"},
    {PG_QUERY__OBJECT_TYPE__OBJECT_TRIGGER, "TRIGGER"},
    {PG_QUERY__OBJECT_TYPE__OBJECT_TSCONFIGURATION, "TEXT SEARCH CONFIGURATION"},
    {PG_QUERY__OBJECT_TYPE__OBJECT_TSDICTIONARY, "TEXT SEARCH DICTIONARY"},
    {PG_QUERY__OBJECT_TYPE__OBJECT_TSPARSER, "TEXT SEARCH PARSER"},
    {PG_QUERY__OBJECT_TYPE__OBJECT_TSTEMPLATE, "TEXT SEARCH TEMPLATE"},
    {PG_QUERY__OBJECT_TYPE__OBJECT_TYPE, "TYPE"},
    {PG_QUERY__OBJECT_TYPE__OBJECT_VIEW, "VIEW"},
};

static const struct name alter_commands[] = {
    {PG_QUERY__ALTER_TABLE_TYPE__AT_SetAccessMethod, "SET ACCESS METHOD"},
};

static const char *
find_name(const struct name *names, size_t count, int code, const char *otherwise)
{
    for (size_t i = 0; i < count; i++) {
        if (names[i].code == code) {
            return names[i].text;
        }
    }
    return otherwise;
}

enum status
parse__refuse_object(struct reader *reader, const char *verb, PgQuery__ObjectType type,
                     const char *rest)
{
    const char *kind =
        find_name(objects, ARRAY_SIZE(objects), (int)type, "this kind of object");
    return parse__unsupported(reader, arena_printf(reader->arena, "%s %s%s", verb, kind, rest),
                              -1);
}

enum status
parse__refuse_statement(struct reader *reader, const PgQuery__Node *node)
{
    if (node->node_case == PG_QUERY__NODE__NODE_DEFINE_STMT) {
        return parse__refuse_object(reader, "CREATE", node->define_stmt->kind, "");
    }
    const char *name = find_name(statements, ARRAY_SIZE(statements), (int)node->node_case,
                                 "this kind of statement");
    return parse__unsupported(reader, name, -1);
}

enum status
parse__refuse_alter_command(struct reader *reader, PgQuery__AlterTableType type)
{
    const char *name =
        find_name(alter_commands, ARRAY_SIZE(alter_commands), (int)type, "with this command");
    return parse__unsupported(reader, arena_printf(reader->arena, "ALTER TABLE .. %s", name),
                              -1);
}
