/* acl.h: privileges, and access control lists (ACLs) in memory and as the catalogs keep them:
 * a text[] of items "grantee=letters/grantor".
 *
 * Owns:   nothing; lists and texts lie in cx->arena.
 * Thread: the session's. Names of roles need a transaction in cx->txn.
 * See:    ADR 0050.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "sql/context.h"

#define ROLE_PUBLIC 0u

/* A set of rights has these bits, their grant options, and RIGHT_OWNER. */
#define RIGHT_INSERT 0x1u
#define RIGHT_SELECT 0x2u
#define RIGHT_UPDATE 0x4u
#define RIGHT_DELETE 0x8u
#define RIGHT_TRUNCATE 0x10u
#define RIGHT_REFERENCES 0x20u
#define RIGHT_TRIGGER 0x40u
#define RIGHT_EXECUTE 0x80u
#define RIGHT_USAGE 0x100u
#define RIGHT_CREATE 0x200u
#define RIGHT_TEMPORARY 0x400u
#define RIGHT_CONNECT 0x800u
#define RIGHT_SET 0x1000u
#define RIGHT_ALTER_SYSTEM 0x2000u
#define RIGHT_MAINTAIN 0x4000u /* of PostgreSQL 17; ALL does not grant it */
#define ALL_PRIVILEGES 0x7fffu
#define RIGHT_OWNER 0x8000u                         /* never stored */
#define MAY_MAINTAIN (RIGHT_OWNER | RIGHT_MAINTAIN) /* either one is enough */
#define GRANT_OPTIONS(privileges) ((privileges) << 16)
#define GRANTABLE(rights) ((rights) >> 16)

/* The letters are those of acldefault(), and are stored. */
enum acl_kind {
    ACL_RELATION = 'r',
    ACL_SEQUENCE = 's',
    ACL_COLUMN = 'c',
    ACL_SCHEMA = 'n',
    ACL_DATABASE = 'd',
    ACL_FUNCTION = 'f',
    ACL_TYPE = 'T',
    ACL_LANGUAGE = 'l',
    ACL_TABLESPACE = 't',
    ACL_WRAPPER = 'F', /* a foreign-data wrapper */
    ACL_SERVER = 'S',
    ACL_LARGE_OBJECT = 'L',  /* users choose its id, which any other object may have, too */
    ACL_USER_MAPPING = 'U',  /* has an owner, but no privileges */
    ACL_EXTENSION = 'E',     /* the same */
    ACL_EVENT_TRIGGER = 'V', /* the same */
    ACL_COLLATION = 'C',     /* the same */
    ACL_DEFAULTS = 'D',      /* an entry of ALTER DEFAULT PRIVILEGES */
    ACL_ROLE = 'R',          /* has members instead of an ACL */
};

struct acl_class {
    int kind;
    const char *noun;
    uint32_t privileges,
        of_public; /* those that ALL grants; those that everybody has at first */
};

struct acl_item {
    uint32_t grantee, grantor, rights;
};

struct acl {
    unsigned count, capacity;
    struct acl_item *items;
};

/* NULL: no kind has this letter. */
const struct acl_class *acl_class_of(int kind);
/* All that apply to the kind, also those that are granted by name only. */
uint32_t acl_valid_privileges(int kind);
/* Ignores case. 0: there is no such privilege. */
uint32_t privilege_by_name(const char *name);
/* Names the first privilege of the set. */
const char *privilege_name(uint32_t privileges);

/* What an ACL that is NULL stands for. */
struct acl acl_default(struct arena *arena, int kind, uint32_t owner);
/* Adds the rights to the item with the same roles, or appends the item. */
void acl_add(struct arena *arena, struct acl *acl, struct acl_item item);
void acl_add_all(struct arena *arena, struct acl *acl, const struct acl *more);
/* Removes the rights, and the item with its last one. Returns those that it had. */
uint32_t acl_remove(struct acl *acl, struct acl_item item);
bool acl_mentions(const struct acl *acl, uint32_t role);

/* Leaves out items of roles that do not exist. 22P02: an item is malformed. */
MUST_CHECK enum status acl_read(struct sql_context *cx, struct slice array,
                                struct acl *acl_out);
MUST_CHECK enum status acl_write(struct sql_context *cx, const struct acl *acl,
                                 struct slice *array_out);
/* Those two are for the texts in catalog rows. All functions below are for the texts in
 * expressions, which have the names as the session's database sees them (byte_text.h). */
MUST_CHECK enum status acl_read_shown(struct sql_context *cx, struct slice array,
                                      struct acl *acl_out);
MUST_CHECK enum status acl_write_shown(struct sql_context *cx, const struct acl *acl,
                                       struct slice *array_out);
MUST_CHECK enum status acl_write_item(struct sql_context *cx, struct acl_item item,
                                      struct slice *text_out);
/* The input of aclitem. 22P02, or 42704 for a role that does not exist. */
MUST_CHECK enum status acl_item_from_text(struct sql_context *cx, struct slice text,
                                          struct slice *value_out);
/* Its output. A role that is gone is shown as its number. */
MUST_CHECK enum status acl_item_to_text(struct sql_context *cx, struct slice value,
                                        struct slice *text_out);
/* The same for an item of a catalog, which may name a role that exists no more. */
MUST_CHECK enum status acl_item_from_stored(struct sql_context *cx, struct slice text,
                                            struct slice *value_out);
/* The roles and rights of a value of aclitem. */
MUST_CHECK enum status acl_item_open(struct sql_context *cx, struct slice value,
                                     struct acl_item *item_out);
