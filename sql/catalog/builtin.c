/* builtin.c: definitions of the relations that every cluster has, made of builtin.def, and of
 * the host's views.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/catalog/builtin.h"
#include "base/hash.h"
#include "sql/catalog/access/roles.h"
#include "sql/catalog/cache/generation.h"
#include "sql/catalog/objects/foreign.h"
#include "sql/catalog/objects/node_keys.h"
#include "sql/catalog/rows/rows.h"
#include "sql/catalog/views/view_writer.h"
#include "sql/catalog/views/views.h"
#include "sql/host.h"

struct builtin {
    uint32_t id, schema;
    const char *name;
    char kind;
    view_fn *rows;
    const char *columns;
    const char *query; /* of system_views.def; else NULL */
};

static const struct builtin builtins[] = {
#define BUILTIN(id, schema, name, kind, rows, columns)                                         \
    {(id), SCHEMA_##schema, (name), (kind), (rows), (columns), NULL},
#include "sql/catalog/builtin.def"
#undef BUILTIN
#define SYSTEM_VIEW(id, schema, name, columns, query)                                          \
    {(id), SCHEMA_##schema, (name), 'v', view_nothing, (columns), (query)},
#include "sql/catalog/views/system_views.def"
#undef SYSTEM_VIEW
};

/* clang-format off */
static const struct builtin_index indexes[] = {
    {COMMENT_INDEX, RUSTYDB_COMMENT_OID, "rustydb_comment_o_c_o_index", true, 3,
     {COL_RUSTYDB_COMMENT_OBJOID, COL_RUSTYDB_COMMENT_CLASSOID, COL_RUSTYDB_COMMENT_OBJSUBID}},
    {FUNCTION_OID_INDEX, RUSTYDB_FUNCTION_OID, "rustydb_function_oid_index", true, 1,
     {COL_RUSTYDB_FUNCTION_OID}},
    {FUNCTION_NAME_INDEX, RUSTYDB_FUNCTION_OID, "rustydb_function_name_index", false, 3,
     {COL_RUSTYDB_FUNCTION_PRONAME, COL_RUSTYDB_FUNCTION_PRONAMESPACE,
      COL_RUSTYDB_FUNCTION_PROARGTYPES}},
    {TYPE_OID_INDEX, RUSTYDB_TYPE_OID, "rustydb_type_oid_index", true, 1,
     {COL_RUSTYDB_TYPE_OID}},
    {TYPE_NAME_INDEX, RUSTYDB_TYPE_OID, "rustydb_type_typname_nsp_index", false, 2,
     {COL_RUSTYDB_TYPE_TYPNAME, COL_RUSTYDB_TYPE_TYPNAMESPACE}},
    {TYPE_ARRAY_INDEX, RUSTYDB_TYPE_OID, "rustydb_type_typarray_index", false, 1,
     {COL_RUSTYDB_TYPE_TYPARRAY}},
    {ENUM_TYPE_INDEX, PG_ENUM_OID, "pg_enum_typid_sortorder_index", false, 2,
     {COL_PG_ENUM_ENUMTYPID, COL_PG_ENUM_ENUMSORTORDER}},
    {CLASS_OID_INDEX, PG_CLASS_OID, "pg_class_oid_index", true, 1, {COL_PG_CLASS_OID}},
    {CLASS_NAME_INDEX, PG_CLASS_OID, "pg_class_relname_nsp_index", false, 2,
     {COL_PG_CLASS_RELNAME, COL_PG_CLASS_RELNAMESPACE}},
    {ATTRIBUTE_INDEX, PG_ATTRIBUTE_OID, "pg_attribute_relid_attnum_index", true, 2,
     {COL_PG_ATTRIBUTE_ATTRELID, COL_PG_ATTRIBUTE_ATTNUM}},
    {ATTRDEF_INDEX, PG_ATTRDEF_OID, "pg_attrdef_adrelid_adnum_index", false, 2,
     {COL_PG_ATTRDEF_ADRELID, COL_PG_ATTRDEF_ADNUM}},
    {CONSTRAINT_TABLE_INDEX, PG_CONSTRAINT_OID,
     "pg_constraint_conrelid_contypid_conname_index", false, 3,
     {COL_PG_CONSTRAINT_CONRELID, 8, COL_PG_CONSTRAINT_CONNAME}},
    {CONSTRAINT_NAME_INDEX, PG_CONSTRAINT_OID, "pg_constraint_conname_nsp_index", false, 2,
     {COL_PG_CONSTRAINT_CONNAME, COL_PG_CONSTRAINT_CONNAMESPACE}},
    {CONSTRAINT_ID_INDEX, PG_CONSTRAINT_OID, "pg_constraint_oid_index", true, 1,
     {COL_PG_CONSTRAINT_OID}},
    {INDEX_TABLE_INDEX, PG_INDEX_OID, "pg_index_indrelid_index", false, 2,
     {COL_PG_INDEX_INDRELID, COL_PG_INDEX_INDEXRELID}},
    {INDEX_ID_INDEX, PG_INDEX_OID, "pg_index_indexrelid_index", true, 1,
     {COL_PG_INDEX_INDEXRELID}},
    {REWRITE_OID_INDEX, PG_REWRITE_OID, "pg_rewrite_oid_index", true, 1, {COL_PG_REWRITE_OID}},
    {REWRITE_RELATION_INDEX, PG_REWRITE_OID, "pg_rewrite_rel_rulename_index", false, 2,
     {COL_PG_REWRITE_EV_CLASS, COL_PG_REWRITE_RULENAME}},
    {NAMESPACE_NAME_INDEX, PG_NAMESPACE_OID, "pg_namespace_nspname_index", false, 2,
     {COL_PG_NAMESPACE_NSPNAME, COL_PG_NAMESPACE_NSPDATABASE}},
    {NAMESPACE_OID_INDEX, PG_NAMESPACE_OID, "pg_namespace_oid_index", true, 1,
     {COL_PG_NAMESPACE_OID}},
    {STATISTIC_INDEX, PG_STATISTIC_OID, "pg_statistic_relid_att_inh_index", true, 3,
     {COL_PG_STATISTIC_STARELID, COL_PG_STATISTIC_STAATTNUM, COL_PG_STATISTIC_STAINHERIT}},
    {SEQUENCE_INDEX, PG_SEQUENCE_OID, "pg_sequence_seqrelid_index", true, 1,
     {COL_PG_SEQUENCE_SEQRELID}},
    {AUTHID_NAME_INDEX, PG_AUTHID_OID, "pg_authid_rolname_index", false, 1,
     {COL_PG_AUTHID_ROLNAME}},
    {AUTHID_OID_INDEX, PG_AUTHID_OID, "pg_authid_oid_index", true, 1, {COL_PG_AUTHID_OID}},
    {MEMBERS_OF_ROLE_INDEX, ROLE_MEMBER_OID, "rustydb_role_member_index", true, 2,
     {COL_RUSTYDB_ROLE_MEMBER_ROLEID, COL_RUSTYDB_ROLE_MEMBER_MEMBER}},
    {ROLES_OF_MEMBER_INDEX, ROLE_MEMBER_OID, "rustydb_member_role_index", false, 2,
     {COL_RUSTYDB_ROLE_MEMBER_MEMBER, COL_RUSTYDB_ROLE_MEMBER_ROLEID}},
    {ACL_INDEX, RUSTYDB_ACL_OID, "rustydb_acl_index", true, 2, {0, COL_RUSTYDB_ACL_KIND}},
    {DEFAULT_ACL_OID_INDEX, DEFAULT_ACL_OID, "rustydb_default_acl_oid_index", true, 1,
     {COL_RUSTYDB_DEFAULT_ACL_OID}},
    {DEFAULT_ACL_KEY_INDEX, DEFAULT_ACL_OID, "rustydb_default_acl_index", false, 3,
     {COL_RUSTYDB_DEFAULT_ACL_DEFACLNAMESPACE, COL_RUSTYDB_DEFAULT_ACL_DEFACLROLE,
      COL_RUSTYDB_DEFAULT_ACL_DEFACLOBJTYPE}},
    {POLICY_OID_INDEX, RUSTYDB_POLICY_OID, "rustydb_policy_oid_index", true, 1,
     {COL_RUSTYDB_POLICY_OID}},
    {POLICY_TABLE_INDEX, RUSTYDB_POLICY_OID, "rustydb_policy_index", false, 2,
     {COL_RUSTYDB_POLICY_POLRELID, COL_RUSTYDB_POLICY_POLNAME}},
    {FUNCTION_CONFIG_INDEX, FUNCTION_CONFIG_OID, "rustydb_function_config_index", true, 1,
     {COL_RUSTYDB_FUNCTION_CONFIG_OID}},
    {EVENT_TRIGGER_OID_INDEX, RUSTYDB_EVENT_TRIGGER_OID, "pg_event_trigger_oid_index", true, 1,
     {COL_RUSTYDB_EVENT_TRIGGER_OID}},
    {EVENT_TRIGGER_NAME_INDEX, RUSTYDB_EVENT_TRIGGER_OID, "pg_event_trigger_evtname_index",
     false, 1, {COL_RUSTYDB_EVENT_TRIGGER_EVTNAME}},
    {COLLATION_OID_INDEX, RUSTYDB_COLLATION_OID, "rustydb_collation_oid_index", true, 1,
     {COL_RUSTYDB_COLLATION_OID}},
    {COLLATION_NAME_INDEX, RUSTYDB_COLLATION_OID, "rustydb_collation_name_index", false, 2,
     {COL_RUSTYDB_COLLATION_COLLNAME, COL_RUSTYDB_COLLATION_COLLNAMESPACE}},
    {EXTENSION_OID_INDEX, RUSTYDB_EXTENSION_OID, "pg_extension_oid_index", true, 1,
     {COL_RUSTYDB_EXTENSION_OID}},
    {EXTENSION_NAME_INDEX, RUSTYDB_EXTENSION_OID, "pg_extension_name_index", false, 1,
     {COL_RUSTYDB_EXTENSION_EXTNAME}},
    {TRIGGER_OID_INDEX, RUSTYDB_TRIGGER_OID, "rustydb_trigger_oid_index", true, 1,
     {COL_RUSTYDB_TRIGGER_OID}},
    {TRIGGER_TABLE_INDEX, RUSTYDB_TRIGGER_OID, "rustydb_trigger_index", false, 2,
     {COL_RUSTYDB_TRIGGER_TGRELID, COL_RUSTYDB_TRIGGER_TGNAME}},
    {FOREIGN_OID_INDEX, RUSTYDB_FOREIGN_OID, "rustydb_foreign_oid_index", true, 1,
     {COL_RUSTYDB_FOREIGN_OID}},
    {FOREIGN_NAME_INDEX, RUSTYDB_FOREIGN_OID, "rustydb_foreign_name_index", false, 3,
     {COL_RUSTYDB_FOREIGN_KIND, COL_RUSTYDB_FOREIGN_NAME, COL_RUSTYDB_FOREIGN_OID}},
    {FOREIGN_PARENT_INDEX, RUSTYDB_FOREIGN_OID, "rustydb_foreign_parent_index", false, 2,
     {COL_RUSTYDB_FOREIGN_PARENT, COL_RUSTYDB_FOREIGN_OID}},
    {LARGE_OBJECT_INDEX, LARGE_OBJECT_OID, "pg_largeobject_metadata_oid_index", true, 1,
     {COL_RUSTYDB_LARGE_OBJECT_OID}},
    {LARGE_PAGE_INDEX, PG_LARGEOBJECT_OID, "pg_largeobject_loid_pn_index", true, 2,
     {COL_PG_LARGEOBJECT_LOID, COL_PG_LARGEOBJECT_PAGENO}},
    {ROLE_SETTING_INDEX, ROLE_SETTING_OID, "rustydb_role_setting_index", true, 3,
     {COL_RUSTYDB_ROLE_SETTING_SETROLE, COL_RUSTYDB_ROLE_SETTING_SETDATABASE,
      COL_RUSTYDB_ROLE_SETTING_NAME}},
    {NODE_SETTING_INDEX, NODE_SETTING_OID, "rustydb_node_setting_index", true, 1,
     {COL_RUSTYDB_NODE_SETTING_NAME}},
    {INHERIT_INDEX, INHERIT_OID, "rustydb_inherit_index", true, 1,
     {COL_RUSTYDB_INHERIT_INHRELID}},
    {INHERIT_PARENT_INDEX, INHERIT_OID, "rustydb_inherit_parent_index", false, 2,
     {COL_RUSTYDB_INHERIT_INHPARENT, COL_RUSTYDB_INHERIT_INHRELID}},
    {PARTITION_KEY_INDEX, PARTITION_KEY_OID, "rustydb_partition_key_index", true, 1,
     {COL_RUSTYDB_PARTITION_KEY_PARTRELID}},
    {TABLESPACE_OID_INDEX, RUSTYDB_TABLESPACE_OID, "rustydb_tablespace_oid_index", true, 1,
     {COL_RUSTYDB_TABLESPACE_OID}},
    {TABLESPACE_NAME_INDEX, RUSTYDB_TABLESPACE_OID, "rustydb_tablespace_name_index", false, 1,
     {COL_RUSTYDB_TABLESPACE_SPCNAME}},
    {DATABASE_NAME_INDEX, PG_DATABASE_OID, "pg_database_datname_index", false, 1,
     {COL_PG_DATABASE_DATNAME}},
    {DATABASE_OID_INDEX, PG_DATABASE_OID, "pg_database_oid_index", true, 1,
     {COL_PG_DATABASE_OID}},
    {DEPEND_OBJECT_INDEX, PG_DEPEND_OID, "pg_depend_depender_index", false, 3,
     {COL_RUSTYDB_DEPEND_OBJID, COL_RUSTYDB_DEPEND_REFOBJID, COL_RUSTYDB_DEPEND_REFOBJSUBID}},
    {DEPEND_REFERENCE_INDEX, PG_DEPEND_OID, "pg_depend_reference_index", false, 3,
     {COL_RUSTYDB_DEPEND_REFOBJID, COL_RUSTYDB_DEPEND_REFOBJSUBID, COL_RUSTYDB_DEPEND_OBJID}},
};
/* clang-format on */

const struct builtin_index *
builtin_indexes(unsigned *count_out)
{
    *count_out = ARRAY_SIZE(indexes);
    return indexes;
}

static const struct type *
type_of_spec(const char *name, size_t size)
{
    char text[32];
    ASSERT(size < sizeof(text));
    memcpy(text, name, size);
    text[size] = 0;
    return type_by_name(text);
}

/* "oid oid, relname name, relacl _text?" */
static void
parse_columns(struct arena *arena, const char *spec, struct table_def *table)
{
    unsigned count = 1;
    for (const char *p = spec; *p != 0; p++) {
        count += *p == ',';
    }
    ASSERT(count <= CATALOG_COLUMNS_MAX || table->kind == RELATION_VIEW);
    table->column_count = count;
    table->columns = arena_array(arena, struct column_def, count);
    const char *p = spec;
    for (unsigned i = 0; i < count; i++) {
        p += strspn(p, " ,");
        size_t name_size = strcspn(p, " ");
        const char *type = p + name_size + 1;
        size_t type_size = strcspn(type, "?,");
        const struct type *info = type_of_spec(type, type_size);
        ASSERT(info != NULL);
        table->columns[i] = (struct column_def){
            .name = arena_strndup(arena, p, name_size),
            .type = info,
            .typmod = -1,
            .attribute_no = (uint16_t)(i + 1),
            .not_null = type[type_size] != '?' && table->kind == RELATION_TABLE,
        };
        table->storage.kinds[i] = info->column_kind;
        p = type + type_size + (type[type_size] == '?');
    }
    table->storage.column_count = count;
}

/* May keys of this index come more than once? */
static bool
repeats(uint32_t index_id)
{
    return index_id == DEPEND_OBJECT_INDEX || index_id == DEPEND_REFERENCE_INDEX ||
           index_id == CONSTRAINT_NAME_INDEX;
}

static void
attach_indexes(struct arena *arena, struct table_def *table)
{
    unsigned count = 0;
    for (unsigned i = 0; i < ARRAY_SIZE(indexes); i++) {
        count += indexes[i].table == table->id.v;
    }
    table->index_count = count;
    table->indexes = arena_array(arena, struct index_def, count);
    struct index_def *index = table->indexes;
    for (unsigned i = 0; i < ARRAY_SIZE(indexes); i++) {
        if (indexes[i].table != table->id.v) {
            continue;
        }
        index->id = (struct object_id){indexes[i].id};
        index->name = indexes[i].name;
        index->storage.index = index->id;
        index->storage.table = table->id;
        index->storage.unique = !repeats(indexes[i].id);
        if (index->storage.unique) {
            index->constraint = indexes[i].primary ? CONSTRAINT_PRIMARY : CONSTRAINT_UNIQUE;
            index->constraint_name = index->name;
        }
        index->storage.column_count = indexes[i].column_count;
        for (unsigned c = 0; c < indexes[i].column_count; c++) {
            uint16_t no = indexes[i].columns[c];
            ASSERT(table->storage.kinds[no] != 0);
            index->storage.columns[c] =
                (struct index_column){.column_no = no, .kind = table->storage.kinds[no]};
        }
        index++;
    }
}

static void
build_host_view(struct arena *arena, const struct host_view *view, const char *name,
                uint32_t id, struct table_def *table)
{
    table->id.v = id;
    table->name = name;
    table->schema = SCHEMA_PG_CATALOG;
    table->schema_name = "pg_catalog";
    table->kind = RELATION_VIEW;
    table->system_query = view->definition->query;
    table->view_rows = table->system_query != NULL ? view_nothing : view_of_host;
    table->view_arg = view->definition;
    table->row_count = -1;
    parse_columns(arena, view->definition->columns, table);
}

static unsigned
name_bucket(const struct catalogs *catalogs, const char *name)
{
    return (unsigned)hash64(slice_from_text(name), 0) & (catalogs->bucket_count - 1);
}

static unsigned
id_bucket(const struct catalogs *catalogs, uint32_t id)
{
    return (id * 0x9e3779b1U >> 16) & (catalogs->bucket_count - 1);
}

static void
add_to_buckets(const struct catalogs *catalogs, unsigned *buckets, unsigned at, unsigned no)
{
    while (buckets[at] != 0) {
        at = (at + 1) & (catalogs->bucket_count - 1);
    }
    buckets[at] = no + 1;
}

static void
index_names(struct catalogs *catalogs)
{
    catalogs->bucket_count = 64;
    while (catalogs->bucket_count < 3 * catalogs->builtin_count) {
        catalogs->bucket_count *= 2;
    }
    catalogs->builtin_buckets = arena_array(&catalogs->arena, unsigned, catalogs->bucket_count);
    catalogs->id_buckets = arena_array(&catalogs->arena, unsigned, catalogs->bucket_count);
    for (unsigned i = 0; i < catalogs->builtin_count; i++) {
        const struct table_def *table = &catalogs->builtins[i];
        add_to_buckets(catalogs, catalogs->builtin_buckets, name_bucket(catalogs, table->name),
                       i);
        add_to_buckets(catalogs, catalogs->id_buckets, id_bucket(catalogs, table->id.v), i);
    }
}

void
catalog__build_builtins(struct catalogs *catalogs, const struct sql_host *host, void *host_arg)
{
    struct arena *arena = &catalogs->arena;
    unsigned view_count = 0;
    const struct host_view *views =
        host == NULL || host->views == NULL ? NULL : host->views(host_arg, &view_count);
    catalogs->builtins =
        arena_array(arena, struct table_def, ARRAY_SIZE(builtins) + 2 * view_count);
    unsigned count = 0;
    for (unsigned i = 0; i < ARRAY_SIZE(builtins); i++) {
        struct table_def *table = &catalogs->builtins[count++];
        table->id.v = builtins[i].id;
        table->name = builtins[i].name;
        table->schema = builtins[i].schema;
        table->schema_name =
            builtins[i].schema == SCHEMA_PG_CATALOG ? "pg_catalog" : "information_schema";
        table->kind = (enum relation_kind)builtins[i].kind;
        table->view_rows = table->kind == RELATION_VIEW ? builtins[i].rows : NULL;
        table->system_query = builtins[i].query;
        table->security_barrier = table->id.v == PG_STATS_OID;
        table->row_count = -1;
        parse_columns(arena, builtins[i].columns, table);
        attach_indexes(arena, table);
    }
    for (unsigned i = 0; i < view_count; i++) {
        const char *name = views[i].name;
        build_host_view(arena, &views[i], name, views[i].id, &catalogs->builtins[count++]);
        if (name[0] == 'v' && name[1] == '$') {
            build_host_view(arena, &views[i], arena_printf(arena, "v_%s", name + 2),
                            views[i].id + 1, &catalogs->builtins[count++]);
        }
    }
    catalogs->builtin_count = count;
    index_names(catalogs);
}

const struct table_def *
catalog__builtin_by_name(const struct catalogs *catalogs, uint32_t schema, const char *name)
{
    unsigned at = name_bucket(catalogs, name);
    for (; catalogs->builtin_buckets[at] != 0; at = (at + 1) & (catalogs->bucket_count - 1)) {
        const struct table_def *table = &catalogs->builtins[catalogs->builtin_buckets[at] - 1];
        if (table->schema == schema && strcmp(table->name, name) == 0) {
            return table;
        }
    }
    return NULL;
}

const struct table_def *
catalog__builtin_by_id(const struct catalogs *catalogs, uint32_t id)
{
    unsigned at = id_bucket(catalogs, id);
    for (; catalogs->id_buckets[at] != 0; at = (at + 1) & (catalogs->bucket_count - 1)) {
        const struct table_def *table = &catalogs->builtins[catalogs->id_buckets[at] - 1];
        if (table->id.v == id) {
            return table;
        }
    }
    return NULL;
}
