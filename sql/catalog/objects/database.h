/* database.h: databases: the rows of pg_database, and the contents of a database as a whole.
 *
 * Does not: check privileges, take locks on a database, or look for its sessions.
 * Thread:   the session's. Results lie in cx->arena.
 * See:      docs/adr/0092-databases.md.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "base/release.h"
#include "sql/catalog/catalog.h"

#include <string.h>

#define DATABASES_SINCE RELEASE_NUMBER(0, 6, 1) /* earlier releases would mix them up */
#define DATABASE_TEMPLATE1_OID 1U
#define DATABASE_TEMPLATE0_OID 4U
#define DATABASE_LOCALE "C.UTF-8" /* of those that every cluster has */
/* ACLs hold the names of roles. So the rename of a role locks this id exclusively, and who
 * copies or drops a database shares it. */
#define DATABASE_LIST_LOCK_ID DATABASE_TEMPLATE0_OID

struct database {
    uint32_t id; /* 0: there is no such database */
    uint32_t owner;
    uint32_t tablespace; /* of its new relations; 0: pg_default */
    const char *name, *collate, *ctype;
    enum database_encoding encoding;
    bool is_template, allows_connections;
    int32_t connection_limit; /* -1: none */
};

/* Do only ASCII letters have a case and a class there? */
static inline bool
database_knows_ascii_only(const struct database *database)
{
    return database->encoding != DATABASE_UTF8 || strcmp(database->ctype, "C") == 0;
}

struct database_list {
    unsigned count;
    struct database *items;
};

MUST_CHECK enum status catalog_database_by_name(struct sql_context *cx, const char *name,
                                                struct database *database_out);
MUST_CHECK enum status catalog_database_by_id(struct sql_context *cx, uint32_t id,
                                              struct database *database_out);
/* As catalog_database_by_name(), but 3D000 if there is none. */
MUST_CHECK enum status catalog_require_database(struct sql_context *cx, const char *name,
                                                struct database *database_out);
/* All of them, by id. */
MUST_CHECK enum status catalog_databases(struct sql_context *cx,
                                         struct database_list *list_out);
/* The same without those that have no relation. `postgres` is always among them. */
MUST_CHECK enum status catalog_used_databases(struct sql_context *cx,
                                              struct database_list *list_out);
/* DATABASE_ALL: the relation is built in, or there is none. */
MUST_CHECK enum status catalog_database_of_relation(struct sql_context *cx,
                                                    struct object_id relation,
                                                    uint32_t *database_out);

/* The same transaction in another database, or in DATABASE_ALL, without the session's temporary
 * objects. It is for reading and writing rows: who plans in it sets `knows_ascii_only` and
 * `encoding`. The caller gives its `catalog` to catalog_unref(). */
struct sql_context catalog_context_in(const struct sql_context *cx, uint32_t database);

/* 0A000 outside the database `postgres`. `what` is the subject of the message. */
MUST_CHECK enum status catalog_require_postgres(struct sql_context *cx, const char *what);
/* 0A000 until `finalize`. */
MUST_CHECK enum status catalog_require_databases(struct sql_context *cx, const char *what);

/* Gives the database its id. It has no contents, not even a schema. */
MUST_CHECK enum status catalog_add_database(struct sql_context *cx,
                                            struct database *database_io);
/* Writes the name and the options. */
MUST_CHECK enum status catalog_update_database(struct sql_context *cx,
                                               const struct database *database);
/* With its contents, its settings and its comment. */
MUST_CHECK enum status catalog_drop_database(struct sql_context *cx, uint32_t id);

/* ---- database_copy.c ---- */
struct copied_relation {
    struct object_id from, to;
};
struct copied_ids;
/* Copies all definitions of `from` into the database of `to`, under new ids. Appends a struct
 * copied_relation for each table and sequence; storage does not have them yet. `ids`, which is
 * empty, gets the old and the new ids. 0A000 for what cannot be copied. */
MUST_CHECK enum status catalog_copy_definitions(struct sql_context *from,
                                                struct sql_context *to, struct buf *relations,
                                                struct copied_ids *ids);
