/* definition.c: btree_gin, GIN classes for scalar types. Terms are hashes, so they serve "=".
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/extensions/extension.h"

#define CLASS_SINCE(id, text, type, version)                                                   \
    {                                                                                          \
        .oid = (id), .family = (id), .name = (text), .family_name = (text),                    \
        .input = TYPE_##type, .method = METHOD_GIN, .terms = TERMS_VALUE, .is_default = true,  \
        .extension = "btree_gin", .since = (version)                                           \
    }
#define CLASS(id, text, type) CLASS_SINCE(id, text, type, NULL)
static const struct operator_class classes[] = {
    CLASS(15030, "varchar_ops", VARCHAR),
    CLASS(15031, "cidr_ops", CIDR),
    CLASS(15032, "int2_ops", INT2),
    CLASS(15033, "int4_ops", INT4),
    CLASS(15034, "int8_ops", INT8),
    CLASS(15035, "float4_ops", FLOAT4),
    CLASS(15036, "float8_ops", FLOAT8),
    CLASS(15037, "money_ops", MONEY),
    CLASS(15038, "oid_ops", OID),
    CLASS(15039, "timestamp_ops", TIMESTAMP),
    CLASS(15040, "timestamptz_ops", TIMESTAMPTZ),
    CLASS(15041, "time_ops", TIME),
    CLASS(15042, "timetz_ops", TIMETZ),
    CLASS(15043, "date_ops", DATE),
    CLASS(15044, "interval_ops", INTERVAL),
    CLASS(15045, "macaddr_ops", MACADDR),
    CLASS_SINCE(15046, "macaddr8_ops", MACADDR8, "1.1"),
    CLASS(15047, "inet_ops", INET),
    CLASS(15048, "text_ops", TEXT),
    CLASS(15049, "char_ops", CHAR),
    CLASS(15050, "bytea_ops", BYTEA),
    CLASS(15051, "bit_ops", BIT),
    CLASS(15052, "varbit_ops", VARBIT),
    CLASS(15053, "numeric_ops", NUMERIC),
    CLASS_SINCE(15054, "enum_ops", ANYENUM, "1.2"),
    CLASS_SINCE(15055, "uuid_ops", UUID, "1.3"),
    CLASS_SINCE(15056, "name_ops", NAME, "1.3"),
    CLASS_SINCE(15057, "bool_ops", BOOL, "1.3"),
    CLASS_SINCE(15058, "bpchar_ops", BPCHAR, "1.3"),
};

#define SUPPORT(type)                                                                          \
    "gin_compare_prefix_" type, "gin_extract_query_" type, "gin_extract_value_" type

const struct extension extension_btree_gin = {
    .name = "btree_gin",
    .version = "1.3",
    .older_versions = EXTENSION_VERSIONS("1.0", "1.1", "1.2"),
    .has_older_members = true,
    .comment = "support for indexing common datatypes in GIN",
    .is_trusted = true,
    .classes = classes,
    .class_count = ARRAY_SIZE(classes),
    .unbuilt_functions = EXTENSION_NAMES(
        "gin_btree_consistent", "gin_enum_cmp", "gin_numeric_cmp", SUPPORT("anyenum"),
        SUPPORT("bit"), SUPPORT("bool"), SUPPORT("bpchar"), SUPPORT("bytea"), SUPPORT("char"),
        SUPPORT("cidr"), SUPPORT("date"), SUPPORT("float4"), SUPPORT("float8"), SUPPORT("inet"),
        SUPPORT("int2"), SUPPORT("int4"), SUPPORT("int8"), SUPPORT("interval"),
        SUPPORT("macaddr"), SUPPORT("macaddr8"), SUPPORT("money"), SUPPORT("name"),
        SUPPORT("numeric"), SUPPORT("oid"), SUPPORT("text"), SUPPORT("time"),
        SUPPORT("timestamp"), SUPPORT("timestamptz"), SUPPORT("timetz"), SUPPORT("uuid"),
        SUPPORT("varbit")),
};
