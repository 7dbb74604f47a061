/* trigger.h: stored triggers: rows of rustydb_trigger. They are loaded with their table.
 *
 * Thread: the session's.
 * See:    ADR 0093.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "sql/catalog/catalog.h"

enum trigger_type { /* the bits of pg_trigger.tgtype */
                    TRIGGER_ROW = 1,
                    TRIGGER_BEFORE = 2,
                    TRIGGER_INSERT = 4,
                    TRIGGER_DELETE = 8,
                    TRIGGER_UPDATE = 16,
                    TRIGGER_TRUNCATE = 32,
                    TRIGGER_INSTEAD = 64,
};

enum trigger_mode { /* pg_trigger.tgenabled */
                    TRIGGER_ON_ORIGIN = 'O',
                    TRIGGER_ON_REPLICA = 'R',
                    TRIGGER_ALWAYS = 'A',
                    TRIGGER_DISABLED = 'D',
};

#define SUPPRESS_REDUNDANT_OID 1291u /* the only built-in trigger function */

enum transition_side { TRANSITION_OLD, TRANSITION_NEW, TRANSITION_SIDES };

struct record_log; /* sql/exec/record_log.h */

struct trigger_def {
    struct trigger_def *next;
    struct object_id id, table;
    struct object_id parent; /* of a partition's copy of its parent's row trigger; else 0 */
    const char *name;
    uint32_t function;
    unsigned type; /* bits of enum trigger_type */
    enum trigger_mode mode;
    unsigned column_count; /* of UPDATE OF */
    uint16_t *columns;     /* attribute numbers */
    unsigned argument_count;
    const char **arguments;
    /* WHEN, as a stored query "SELECT FROM table old, table new WHERE condition"
     * (sql/bind/stored.h), or NULL. */
    const char *condition;
    const char *transitions[TRANSITION_SIDES]; /* the names of REFERENCING; NULL: none */
    bool is_constraint, deferrable, deferred;
    struct object_id constraint; /* its row of pg_constraint, once it is stored; else 0 */
    struct object_id from;       /* the relation of FROM, which takes it along; else 0 */
    struct object_id
        index; /* of an internal trigger (key_triggers.h): that of its key; else 0 */
};

/* Where an UPDATE takes a column's new value from. */
enum update_source { SOURCE_SAME_COLUMN, SOURCE_OTHER_COLUMN, SOURCE_EXPRESSION };

/* The system columns of OLD or NEW. */
struct row_identity {
    int64_t ctid; /* 0: the row is not stored, as in a view or before it is written */
    uint32_t xmin;
};

struct triggers;

/* One call of a trigger's function. Rows are by column_no, and NULL if the event has none. */
struct trigger_call {
    const struct trigger_def *trigger;
    const struct table_def *table;
    enum trigger_type event;
    const struct value *old, *new;
    /* If not NULL, both rows have NULL for some long values, until triggers_load_fields(). */
    struct triggers *loader;
    struct row_identity old_identity, new_identity;
    bool is_of_older_form;  /* `old` was stored before a column was added or dropped */
    const uint8_t *sources; /* enum update_source, before an UPDATE of a row; else NULL */
    /* What a queued function reads unless it is VOLATILE. NULL: that state is lost, because an
     * earlier trigger has changed definitions. */
    const struct snapshot *snapshot;
    bool was_queued;
    struct {
        const struct record_log *rows; /* tuples; NULL: none */
        uint64_t count;
    } transitions[TRANSITION_SIDES];
    struct arena *arena;
    struct value *result; /* the row that the function returned, in `arena`; NULL: none */
};

/* Returns "INSERT", "DELETE", "UPDATE" or "TRUNCATE". */
const char *trigger_event_name(enum trigger_type event);
/* Returns "BEFORE", "AFTER" or "INSTEAD OF". */
const char *trigger_timing_name(const struct trigger_def *trigger);
/* These return NULL if the table has no such trigger. */
const struct trigger_def *trigger_by_name(const struct table_def *table, const char *name);
const struct trigger_def *trigger_by_id(const struct table_def *table, struct object_id id);
const struct trigger_def *trigger_by_constraint(const struct table_def *table, uint32_t id);
/* 42710 if the table has a trigger of that name, else 42704. */
enum status trigger_refuse_name(struct sql_context *cx, const char *name,
                                const struct table_def *table);
/* Has the table a trigger with all of these bits, enabled or not? */
static inline bool
table_has_trigger(const struct table_def *table, unsigned type)
{
    const struct trigger_def *trigger = table->triggers;
    while (trigger != NULL && (trigger->type & type) != type) {
        trigger = trigger->next;
    }
    return trigger != NULL;
}

static inline bool
trigger_has_transitions(const struct trigger_def *trigger)
{
    return trigger->transitions[TRANSITION_OLD] != NULL ||
           trigger->transitions[TRANSITION_NEW] != NULL;
}

/* 0A000 until finalize, because an earlier release would not fire triggers. */
MUST_CHECK enum status catalog_require_triggers(struct sql_context *cx, const char *what);
/* Adds the trigger (id 0) or replaces it. `needs`: struct column_need; NULL: they stay. */
MUST_CHECK enum status catalog_put_trigger(struct sql_context *cx,
                                           const struct trigger_def *trigger,
                                           const struct buf *needs);
/* With its copies in partitions, which the caller has locked. */
MUST_CHECK enum status catalog_drop_trigger(struct sql_context *cx, struct object_id id);
/* Drops the constraint triggers of other tables that name the relation after FROM. */
MUST_CHECK enum status catalog_drop_triggers_from(struct sql_context *cx,
                                                  struct object_id relation);
/* Lists, in cx->arena, the triggers that name the relation, or that column of it. */
MUST_CHECK enum status catalog_triggers_over(struct sql_context *cx, struct object_id relation,
                                             unsigned attribute_no,
                                             struct trigger_def **list_out);
/* In cx->arena; NULL: there is none. */
MUST_CHECK enum status catalog_trigger_by_id(struct sql_context *cx, uint32_t id,
                                             struct trigger_def **trigger_out);
