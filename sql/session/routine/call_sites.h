/* call_sites.h: what an open query keeps for each place at which it calls a user's function.
 *
 * Promises: as in PostgreSQL, a function in SQL keeps its body and its plans from a site's
 *           first call until the query or the subtransaction of that call ends. So its names
 *           and policies keep their meaning, but privileges are always the newest. A simple
 *           expression of PL/pgSQL has its sites in the query that calls its function, or
 *           else in the call.
 * Does not: run a plan that no longer fits its tables (plan_fits()); it is made anew, and
 *           keeps only the meaning of its names (sql/bind/bound_names.h).
 * Owns:     references to routines and plans.
 * Thread:   the session's.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "sql/context.h"

struct call_site;
struct compiled;
struct func_call;
struct routine;

struct call_sites {
    struct call_site **buckets; /* a hash table; NULL until the first call */
    size_t bucket_count, count;
};

void call_sites_clear(struct call_sites *sites);

/* *site_out is NULL if the call has none, which all of the following functions accept. */
MUST_CHECK enum status call_site_find(const struct func_call *call, uint32_t oid,
                                      struct call_site **site_out);
/* Does cx->present have the function, with types that fit those of the query? */
MUST_CHECK enum status call_site_has_newest(struct call_site *site, struct sql_context *cx,
                                            uint32_t oid, bool *has_out);
/* It keeps only a routine in SQL, and only the first. */
void call_site_keep_routine(struct call_site *site, struct routine *routine);
struct routine *call_site_routine(const struct call_site *site); /* or NULL */
/* Returns a statement of a body in SQL: the site's own if it has kept a plan for it. */
struct compiled *call_site_statement(struct call_site *site, struct routine *routine,
                                     unsigned no);
/* After that statement has been opened. */
void call_site_keep_plan(struct call_site *site, struct routine *routine, unsigned no);
