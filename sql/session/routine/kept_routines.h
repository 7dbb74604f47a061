/* kept_routines.h: the parsed routines that a session has called last.
 *
 * Promises: a routine outlives a DDL that changes neither its function, nor a type that it
 *           declares, nor the table of its trigger. The plans of its statements are checked
 *           one by one, like any other plan.
 * Owns:     a reference to each of them.
 * Thread:   the session's.
 * See:      docs/adr/0103-plans-outlive-ddl.md
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "sql/session/routine/routine.h"

/* What a routine is read for, besides the state of the session. */
struct routine_key {
    uint32_t oid;
    bool is_ascii;
    struct object_id table;               /* as in struct routine */
    struct object_id relation;            /* the table of that trigger; else 0 */
    const struct user_function *instance; /* NULL: it is not generic, or not called */
};

bool routine_has_key(const struct routine *routine, const struct routine_key *key);
/* Returns the one that holds for the definitions, the role and the search path of `cx`, without
 * a reference; or NULL. */
struct routine *kept_routines_find(struct sql_context *cx, const struct routine_key *key);
void kept_routines_add(struct sql_session *session, struct routine *routine); /* takes it */
/* The session has changed the objects with these ids. */
void kept_routines_forget(struct sql_session *session, struct slice ids);
/* Forgets all, and their first readings. */
void kept_routines_clear(struct sql_session *session);
