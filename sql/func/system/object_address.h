/* object_address.h: an object of any kind by its catalog and oid, and the names that
 * pg_identify_object() and event triggers give it.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

/* The oid of the catalog in which PostgreSQL lists the object. */
enum object_class {
    CLASS_DEFAULT_ACL = 826,
    CLASS_TABLESPACE = 1213,
    CLASS_TYPE = 1247,
    CLASS_ROUTINE = 1255,
    CLASS_RELATION = 1259,
    CLASS_ROLE = 1260,
    CLASS_DATABASE = 1262,
    CLASS_SERVER = 1417,
    CLASS_USER_MAPPING = 1418,
    CLASS_WRAPPER = 2328,
    CLASS_ACCESS_METHOD = 2601,
    CLASS_DEFAULT = 2604,
    CLASS_CAST = 2605,
    CLASS_CONSTRAINT = 2606,
    CLASS_LANGUAGE = 2612,
    CLASS_LARGE_OBJECT = 2613,
    CLASS_SCHEMA = 2615,
    CLASS_OPERATOR_CLASS = 2616,
    CLASS_OPERATOR = 2617,
    CLASS_RULE = 2618,
    CLASS_TRIGGER = 2620,
    CLASS_OPERATOR_FAMILY = 2753,
    CLASS_EXTENSION = 3079,
    CLASS_POLICY = 3256,
    CLASS_COLLATION = 3456,
    CLASS_EVENT_TRIGGER = 3466,
};

struct object_address {
    uint32_t class_id, id;
    int32_t column; /* of a relation, from 1; else 0 */
};

struct name_list {
    unsigned count;
    const char **items;
};

struct object_identity {
    const char *type;        /* "table column"; also set if there is no such object */
    const char *identity;    /* "public.t.a"; NULL: there is no such object */
    const char *description; /* "column a of table t" */
    const char *schema;      /* the object's own, or NULL */
    const char *name;        /* NULL for a routine, an operator, a cast and a part of a table */
    bool is_temporary;
    struct name_list names, args; /* as pg_identify_object_as_address() gives them */
};

/* A row of pg_event_trigger_ddl_commands() or pg_event_trigger_dropped_objects(). */
struct event_object {
    struct object_address address; /* class 0: the command has no single object */
    struct object_identity identity;
    const char *tag;
    bool in_extension;
    bool is_original, is_normal;
};

struct event_objects {
    size_t count;
    struct event_object *items;
};

/* What the functions of event triggers can ask while a trigger runs; NULL: the other event. */
struct ddl_event {
    const char *name, *tag;
    const struct event_objects *commands, *dropped;
    uint32_t rewritten; /* the table of table_rewrite; else 0 */
    int32_t rewrite_reason;
};
