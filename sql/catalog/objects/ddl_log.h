/* ddl_log.h: which objects a command creates, changes and drops, for its event triggers.
 *
 * The log is derived from the catalog rows that the command writes, so no statement has to
 * report its objects. It is kept only while sql_context.ddl_log points at it.
 * Thread: the session's.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "sql/catalog/access/securable.h"
#include "sql/func/system/object_address.h"

enum row_change { ROW_ADDED, ROW_EDITED, ROW_REMOVED };

struct written_object {
    struct object_address address;
    enum row_change change;
    uint32_t table; /* of an index or a constraint; else 0 */
    bool is_foreign_key;
};

struct ddl_log {
    struct arena arena;
    bool wants_drops;
    struct object_address target; /* the first object whose owner the command has checked */
    struct object_address commented;
    struct buf written; /* struct written_object, in order; none is ROW_REMOVED */
    /* ---- only with `wants_drops` ---- */
    bool is_cascading;      /* what is removed now depends on what the command names */
    struct buf named;       /* uint32_t: ids that the command names, although `is_cascading` */
    struct buf removed;     /* struct event_object, as it was before the first removal */
    struct buf parts;       /* struct object_part */
    struct buf needs;       /* struct object_need */
    struct catalog *before; /* the definitions of that moment; NULL: nothing was removed */
    uint32_t command_before;
};

void ddl_log_init(struct ddl_log *log, bool wants_drops);
void ddl_log_deinit(struct ddl_log *log);

/* Empties the log, if there is one, for a command that begins anew. Its arena stays. */
void ddl_log_restart(const struct sql_context *cx);

/* These four do nothing without a log. The first is called before the row is written. */
MUST_CHECK enum status ddl_log_row(struct sql_context *cx, uint32_t table_id,
                                   const struct value *values, enum row_change change);
void ddl_log_target(const struct sql_context *cx, struct object_ref ref);
void ddl_log_named(const struct sql_context *cx, uint32_t id);
/* Returns the value before. */
bool ddl_log_set_cascading(const struct sql_context *cx, bool is_cascading);

/* The objects that are gone after the command, in PostgreSQL's order. They lie in the log. */
MUST_CHECK enum status ddl_log_dropped(struct sql_context *cx, struct ddl_log *log,
                                       struct event_objects *out);
