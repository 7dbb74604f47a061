/* first_readings.h: the settings under which statements of PL/pgSQL have read their literals.
 *
 * Promises: a reading belongs to a place in a function, not to a plan or a parsed body. So a
 *           statement keeps its dates however often the session drops those. It ends when the
 *           function changes, or by the rules of literals.h.
 * Owns:     the session and the plans share a reading by reference.
 * Thread:   the session's.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "base/names.h"
#include "sql/session/prepared.h"

#define READING_NAME_BYTES 32

struct first_reading {
    struct named named; /* among those of the session, unless it is void */
    unsigned reference_count;
    bool is_void; /* plans that have it are made anew */
    uint32_t function;
    uint64_t function_csn; /* store_redefined_csn() of the function that it holds for */
    struct literal_basis basis;
    struct slice objects; /* as in struct plan_unit */
    char name[READING_NAME_BYTES];
};

/* These return no reference. NULL: the place has none. */
struct first_reading *first_reading_find(struct sql_session *session,
                                         struct statement_place place);
/* Keeps the reading of `unit`, instead of an earlier one. */
struct first_reading *first_reading_put(struct sql_session *session,
                                        struct statement_place place,
                                        const struct plan_unit *unit);
struct first_reading *first_reading_ref(struct first_reading *reading); /* NULL is fine */
void first_reading_unref(struct first_reading *reading);                /* NULL is fine */

/* `ids` are those of objects that the session has changed. These void the readings of the
 * statements that use such an object, and of those in such a function. */
void first_readings_discard(struct sql_session *session, struct slice ids);
void first_readings_forget_functions(struct sql_session *session, struct slice ids);
/* The transaction has ended. What the functions have read since their change stays. */
void first_readings_accept_functions(struct sql_session *session, struct slice ids);
