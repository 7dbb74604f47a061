/* builtin.h: the built-in relations and their indexes, with their fixed OIDs.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "sql/context.h"

struct catalogs;
struct table_def;

#define OWNER_OID BOOTSTRAP_ROLE /* the owner of built-in objects */
/* Privileges as PostgreSQL's initdb grants them. */
#define TEMPLATE_ACL "{=c/postgres,postgres=CTc/postgres}"
#define SYSTEM_SCHEMA_ACL "{postgres=UC/postgres,=U/postgres}"
#define SYSTEM_RELATION_ACL "{postgres=arwdDxt/postgres,=r/postgres}"
#define CONFIDENTIAL_ACL "{postgres=arwdDxt/postgres}"
#define PUBLIC_SCHEMA_ACL "{pg_database_owner=UC/pg_database_owner,=U/pg_database_owner}"
#define PG_TYPE_OID 1247u
#define PG_ATTRIBUTE_OID 1249u
#define PG_CLASS_OID 1259u
#define PG_AUTHID_OID 1260u
#define PG_SHADOW_OID 12060u
#define PG_USER_MAPPING_OID 1418u
#define PG_LARGEOBJECT_OID 2613u
#define LARGE_OBJECT_OID 16024u
#define RUSTYDB_ACL_OID 9033u
#define DEFAULT_ACL_OID 9035u
#define RUSTYDB_POLICY_OID 9038u
#define RUSTYDB_TRIGGER_OID 9110u
#define FUNCTION_CONFIG_OID 9130u
#define RUSTYDB_EXTENSION_OID 9140u
#define RUSTYDB_EVENT_TRIGGER_OID 9170u
#define RUSTYDB_COLLATION_OID 9180u
#define PG_TRIGGER_OID 2620u /* the view, which dependencies name */
#define ROLE_SETTING_OID 9041u
#define INHERIT_OID 9068u
#define PARTITION_KEY_OID 9071u
#define RUSTYDB_TABLESPACE_OID 9081u
#define PG_DATABASE_OID 1262u
#define PG_ATTRDEF_OID 2604u
#define PG_CONSTRAINT_OID 2606u
#define PG_DEPEND_OID 2608u
#define PG_INDEX_OID 2610u
#define PG_PROC_OID 1255u
#define PG_STATS_OID 12009u
#define PG_NAMESPACE_OID 2615u
#define PG_SEQUENCE_OID 2224u
#define PG_STATISTIC_OID 2619u
#define PG_REWRITE_OID 2618u
#define PG_ENUM_OID 3501u
#define RUSTYDB_FUNCTION_OID 9010u
#define RUSTYDB_COMMENT_OID 9005u
#define RUSTYDB_TYPE_OID 9001u /* types of users; pg_type is a view of all */

/* Indexes of catalog tables: fixed ids, made by the bootstrap. */
struct builtin_index {
    uint32_t id, table;
    const char *name;
    bool primary;
    unsigned column_count;
    uint16_t columns[3]; /* from 0 */
};

/* Ids of the indexes that look-ups use. */
#define CLASS_OID_INDEX 2662u
#define CLASS_NAME_INDEX 2663u
#define ATTRIBUTE_INDEX 2659u
#define ATTRDEF_INDEX 2656u
#define STATISTIC_INDEX 2696u
#define CONSTRAINT_NAME_INDEX 2664u
#define CONSTRAINT_TABLE_INDEX 2665u
#define CONSTRAINT_ID_INDEX 2667u
#define INDEX_TABLE_INDEX 2678u
#define INDEX_ID_INDEX 2679u
#define NAMESPACE_NAME_INDEX 2684u
#define NAMESPACE_OID_INDEX 2685u
#define REWRITE_OID_INDEX 2692u
#define REWRITE_RELATION_INDEX 2693u
#define SEQUENCE_INDEX 5002u
#define AUTHID_NAME_INDEX 2676u
#define AUTHID_OID_INDEX 2677u
#define MEMBERS_OF_ROLE_INDEX 9031u
#define ROLES_OF_MEMBER_INDEX 9032u
#define ACL_INDEX 9034u
#define DEFAULT_ACL_OID_INDEX 9036u
#define DEFAULT_ACL_KEY_INDEX 9037u
#define POLICY_OID_INDEX 9039u
#define POLICY_TABLE_INDEX 9040u
#define FUNCTION_CONFIG_INDEX 9131u
#define EXTENSION_OID_INDEX 9141u
#define EXTENSION_NAME_INDEX 9142u
#define EVENT_TRIGGER_OID_INDEX 3468u
#define EVENT_TRIGGER_NAME_INDEX 3467u
#define COLLATION_OID_INDEX 9181u
#define COLLATION_NAME_INDEX 9182u
#define TRIGGER_OID_INDEX 9111u
#define TRIGGER_TABLE_INDEX 9112u
#define FOREIGN_OID_INDEX 16021u
#define FOREIGN_NAME_INDEX 16022u
#define FOREIGN_PARENT_INDEX 16023u
#define LARGE_OBJECT_INDEX 2996u
#define LARGE_PAGE_INDEX 2683u
#define ROLE_SETTING_INDEX 9042u
#define NODE_SETTING_INDEX 9044u
#define INHERIT_INDEX 9069u
#define INHERIT_PARENT_INDEX 9070u
#define PARTITION_KEY_INDEX 9072u
#define TABLESPACE_OID_INDEX 9082u
#define TABLESPACE_NAME_INDEX 9083u
#define DATABASE_NAME_INDEX 2671u
#define DATABASE_OID_INDEX 2672u
#define DEPEND_OBJECT_INDEX 2673u
#define DEPEND_REFERENCE_INDEX 2674u
#define ENUM_TYPE_INDEX 3534u
#define FUNCTION_OID_INDEX 9011u
#define FUNCTION_NAME_INDEX 9012u
#define COMMENT_INDEX 9006u
#define TYPE_OID_INDEX 9002u
#define TYPE_NAME_INDEX 9003u
#define TYPE_ARRAY_INDEX 9004u

const struct builtin_index *builtin_indexes(unsigned *count_out);
void catalog__build_builtins(struct catalogs *catalogs, const struct sql_host *host,
                             void *host_arg);
const struct table_def *catalog__builtin_by_name(const struct catalogs *catalogs,
                                                 uint32_t schema, const char *name);
const struct table_def *catalog__builtin_by_id(const struct catalogs *catalogs, uint32_t id);
