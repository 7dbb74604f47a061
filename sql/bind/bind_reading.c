/* bind_reading.c: queries that PostgreSQL reads otherwise than release 0.6.0 did.
 *
 * A query is bound as PostgreSQL reads it. If that made a difference and the query does not
 * bind, it is bound once more as 0.6.0 read it, so that what that release accepted still runs.
 * The differences are the type of frozen ids (bind_frozen_ids.c), the types of parameters in an
 * IN list (bind_in.c), the domain of a polymorphic result (bind_domain.c), t.* in VALUES
 * (value_row.c), a cast that only drops a length or precision (bind_type.c), and a name that is
 * both a system column and a parameter or variable.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/bind/bind_internal.h"

/* Errors of class 42 are about names and types. */
static bool
may_be_about_types(const struct diag *diag)
{
    return diag != NULL &&
           (strncmp(diag->sqlstate, "42", 2) == 0 || diag->status == STATUS_UNSUPPORTED);
}

enum status
bind__either_reading(struct binder *b, bind_attempt_fn *attempt, const void *arg,
                     struct query **query_out)
{
    const struct binder before = *b;
    b->reading = READING_NOT_CHOSEN;
    b->has_second_reading = true;
    enum status status = attempt(b, arg, query_out);
    if (status != STATUS_OK && b->reading == READING_AS_POSTGRES &&
        may_be_about_types(b->cx->diag)) {
        struct diag *first = arena_new(b->arena, struct diag);
        const struct binder failed = *b;
        *first = *b->cx->diag;
        diag_clear(b->cx->diag);
        *b = before;
        b->reading = READING_AS_0_6_0;
        if (attempt(b, arg, query_out) == STATUS_OK) {
            status = STATUS_OK;
        } else {
            *b = failed;
            *b->cx->diag = *first;
        }
    }
    b->reading = before.reading;
    b->has_second_reading = before.has_second_reading;
    return status;
}
