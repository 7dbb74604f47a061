/* counters.h: what is counted of statements and functions, and of the sessions of a database.
 * Numbers are stored. Points in time are microseconds since 1970.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "base/tally.h"
#include "sql/context.h"

/* The owner of a tally is its database. `postgres` is 0, as release 0.6.0 has no other. */
static inline uint32_t
database_tally_owner(uint32_t database)
{
    return database == DATABASE_POSTGRES_OID ? 0 : database;
}

/* A tally for each fingerprint, role and database. Its label is the normalized text; its detail
 * is the plan of the slowest slow execution. */
enum statement_counter {
    STATEMENT_CALLS,
    STATEMENT_TOTAL_NS,
    STATEMENT_SQUARES, /* the sum of the squares of the durations in ns, a double */
    STATEMENT_MIN_NS,
    STATEMENT_MAX_NS,
    STATEMENT_ROWS,
    STATEMENT_LAST_US,
    STATEMENT_PAGES_HIT,
    STATEMENT_PAGES_READ,
    STATEMENT_SAMPLED_NS, /* the duration of the short executions whose CPU time was taken */
    STATEMENT_SAMPLED_CPU_NS,
    STATEMENT_SLOW_CALLS,
    STATEMENT_FINGERPRINT,
    STATEMENT_ROLE,
    STATEMENT_LONG_NS, /* the duration of the long executions, whose CPU time is always taken */
    STATEMENT_LONG_CPU_NS,
    STATEMENT_LACKS_CPU, /* executions whose CPU time is unknown */
    STATEMENT_DATABASE,  /* 0 in tallies of release 0.6.0, which are of `postgres` */
};
extern const struct tally_layout statement_layout;

/* An execution is slow from here on, or from a lower log_min_duration_statement on. */
#define STATEMENT_SLOW_NS ((int64_t)100 * 1000 * 1000)

/* A tally for each oid of a function or procedure that was called under track_functions. */
enum function_counter {
    FUNCTION_CALLS,
    FUNCTION_TOTAL_NS,
    FUNCTION_SELF_NS, /* without the tracked functions that it called */
    FUNCTION_LAST_US,
    FUNCTION_OWNER,
};
extern const struct tally_layout function_layout;

/* A tally for each database. That of `postgres` has the key 1, as in release 0.6.0. */
static inline uint64_t
database_tally_key(uint32_t database)
{
    return database == DATABASE_POSTGRES_OID ? 1 : (uint64_t)database << 32;
}
enum database_counter {
    DATABASE_COMMITS,
    DATABASE_ROLLBACKS,
    DATABASE_ACTIVE_NS,
    DATABASE_PAGES_HIT,
    DATABASE_PAGES_READ,
    DATABASE_DEADLOCKS,
    DATABASE_SESSIONS,
    DATABASE_SESSION_US, /* of those that have ended */
    DATABASE_RESET_US,   /* when this database alone was last reset */
};
extern const struct tally_layout database_layout;
