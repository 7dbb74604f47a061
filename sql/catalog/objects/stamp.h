/* stamp.h: tells whether the definition of an object has changed.
 *
 * Promises: a stamp is a hash of catalog rows, so it is the same on every node. It shows what
 *           any transaction has changed. A change that was undone leaves no trace in a stamp,
 *           so a session also lists the objects that it changes itself, in sql_context.changed.
 *           store_redefined_csn() shows such changes of other sessions, but not those from
 *           before the start of the node.
 * Thread:   the session's.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "sql/catalog/catalog.h"

/* Stands for all objects. After a change of a schema or an operator, any name may mean
 * something else. */
#define CHANGED_ALL 0U

/* Mixes the definition, the rights and the estimated row count of a relation or a function
 * into *stamp_io. */
MUST_CHECK enum status catalog_stamp_object(struct sql_context *cx, uint32_t id,
                                            uint64_t *stamp_io);
/* These mix in all schemas, and those that the search path reaches. They leave out the
 * session's temporary schema, which comes and goes with its objects. */
MUST_CHECK enum status catalog_stamp_schemas(struct sql_context *cx, uint64_t *stamp_io);
MUST_CHECK enum status catalog_stamp_path(struct sql_context *cx, uint64_t *stamp_io);

/* Empties a table. That is a change unless the transaction has already given it new storage. */
MUST_CHECK enum status catalog_truncate(struct sql_context *cx, struct object_id table);
void catalog__note_changed(const struct sql_context *cx, uint32_t id);
/* Notes the objects that a written or deleted row of a catalog table defines. */
void catalog__note_changed_row(const struct sql_context *cx, uint32_t table_id,
                               const struct value *values);
/* Lets the store note the objects that other nodes change. */
void catalog_watch_definitions(struct store *store);
