/* foreign_rows.h: the rows of a foreign table, on their way from its wrapper to a scan.
 *
 * Promises: a failure comes after the rows before it have been given to the taker.
 * Thread:   the session's.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "base/status.h"

#include <stdbool.h>

struct sql_context;
struct value;

/* The scan's side. Values are borrowed for one call. */
struct foreign_taker {
    const bool *is_wanted; /* by column_no; the other columns need not be converted */
    /* Fails if the value, which may be NULL, breaks a domain of its column. */
    enum status (*check)(struct foreign_taker *taker, unsigned column_no, struct value *value);
    void (*take)(struct foreign_taker *taker, const struct value *row); /* by column_no */
};

/* The wrapper's side, which func_session_hooks.open_foreign makes. */
struct foreign_rows {
    /* Does a short piece of work, which gives up to `room` rows or none. `room` is above 1. */
    enum status (*read)(struct foreign_rows *rows, struct sql_context *cx, unsigned room,
                        bool *ended_out);
    void (*close)(struct foreign_rows *rows); /* takes rows */
};
