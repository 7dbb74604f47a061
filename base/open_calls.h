/* open_calls.h: a count of calls under way, which tells whether one of them hangs.
 *
 * Calls join one of two groups. A look closes the current group as soon as the other one is
 * empty, so a call that hangs is noticed however many others come and go.
 *
 * Promises: all zero is a valid start. A call costs two atomic additions, and reads no clock.
 * Thread:   begin and end on any; one thread looks.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include <stdatomic.h>
#include <stdint.h>

struct open_calls {
    atomic_uint group, counts[2];
    int64_t closed_ns; /* when the other group was closed */
};

/* Returns the group, for open_calls_end(). */
static inline unsigned
open_calls_begin(struct open_calls *calls)
{
    unsigned group = atomic_load(&calls->group);
    atomic_fetch_add(&calls->counts[group], 1);
    return group;
}

static inline void
open_calls_end(struct open_calls *calls, unsigned group)
{
    atomic_fetch_sub(&calls->counts[group], 1);
}

/* Some call has been under way for at least the returned time, which counts from a look. */
static inline int64_t
open_calls_look(struct open_calls *calls, int64_t now_ns)
{
    unsigned other = 1 - atomic_load(&calls->group);
    if (atomic_load(&calls->counts[other]) == 0) {
        calls->closed_ns = now_ns;
        atomic_store(&calls->group, other);
    }
    return now_ns - calls->closed_ns;
}
