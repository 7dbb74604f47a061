/* event_trigger.h: the event triggers of a database: rows of rustydb_event_trigger.
 *
 * Does not: check privileges, or lock a trigger. Owners are those of securable.h.
 * Thread:   the session's. Results lie in cx->arena.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "sql/catalog/objects/trigger.h"

#define EVENT_COMMAND_START "ddl_command_start"
#define EVENT_COMMAND_END "ddl_command_end"
#define EVENT_DROP "sql_drop"
#define EVENT_REWRITE "table_rewrite"

struct event_trigger {
    struct event_trigger *next; /* in the order of the names */
    uint32_t id, function;
    const char *name, *event;
    enum trigger_mode mode;
    struct value tags; /* a text[] of command tags; NULL: the trigger fires for all */
};

MUST_CHECK enum status catalog_event_triggers(struct sql_context *cx,
                                              struct event_trigger **list_out);
/* By `name`, or if that is NULL by `id`. *trigger_out NULL: there is none. */
MUST_CHECK enum status catalog_find_event_trigger(struct sql_context *cx, const char *name,
                                                  uint32_t id,
                                                  struct event_trigger **trigger_out);
/* Adds a trigger of the current role and gives it an id, or replaces the one with its id. */
MUST_CHECK enum status catalog_put_event_trigger(struct sql_context *cx,
                                                 struct event_trigger *trigger);
MUST_CHECK enum status catalog_drop_event_trigger(struct sql_context *cx, uint32_t id);
/* 0A000 until the `finalize` of release 0.6.1. */
MUST_CHECK enum status catalog_require_event_triggers(struct sql_context *cx, const char *what);

enum event_tag_kind { EVENT_TAG_UNKNOWN, EVENT_TAG_SILENT, EVENT_TAG_FIRES };
/* Do event triggers fire for the commands with this tag, which is in upper case? */
enum event_tag_kind event_tag_kind(const char *tag);
