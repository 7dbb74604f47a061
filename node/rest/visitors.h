/* visitors.h: the open HTTP connections of a node, and what each of them may occupy.
 *
 * Promises: no caller can keep the others out.
 *           - A connection that waits for its caller has a deadline, whatever trickles in.
 *           - When many connections are open, a new one replaces the oldest idle one of the
 *             machine that has the most.
 *           - A call that runs on a thread holds a place. Each kind of access has its own
 *             places, and a caller gets one only while it holds fewer than are free.
 * Thread:   any. A thread of this module watches the deadlines.
 * See:      docs/ops/security.md ("Limits").
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "base/address.h"
#include "base/list.h"
#include "base/lock.h"
#include "base/thread.h"

#include <stdatomic.h>

#define VISITORS_MAX 64U

enum rest_access { REST_ANYBODY, REST_KEY_HOLDER, REST_ROLE, REST_SUPERUSER };

struct services;
struct rest_call;

/* An open connection; MHD's socket context. */
struct visitor {
    struct services *services;
    int fd;
    enum { SPEAKS_UNKNOWN, SPEAKS_TLS, SPEAKS_PLAIN } speaks; /* on a port with TLS */
    struct address machine;                                   /* see address_machine() */
    struct rest_certificate *certificate;                     /* NULL without TLS */
    const char *target_end; /* the first zero byte of the latest request's URL */
    /* guarded by visitors.mu */
    struct list link;
    bool is_turned_out;        /* its socket is shut down, and MHD is about to close it */
    int64_t deadline_ns;       /* INT64_MAX: none */
    struct rest_call *running; /* its call that has a thread; or NULL */
    enum rest_access place;    /* the kind of place that it holds; REST_ANYBODY: none */
    uint32_t role_id;          /* for which it holds the place; 0: for its machine */
};

struct visitors {
    struct services *services;
    struct thread watch;
    atomic_uint running_count; /* calls that have a thread; raised under mu */
    struct mutex mu;           /* guards all below */
    struct cond stops;
    struct list list; /* oldest first */
    bool stopping;
};

MUST_CHECK enum status visitors_start(struct visitors *visitors, struct services *services,
                                      struct diag *diag);
/* Cancels the calls that run, and waits for them. No call gets a place afterwards. */
void visitors_stop(struct visitors *visitors);
void visitors_deinit(struct visitors *visitors); /* after all were removed */

struct visitor *visitors_add(struct visitors *visitors, int fd, struct address address);
void visitors_remove(struct visitors *visitors, struct visitor *visitor); /* takes visitor */
/* The caller has [server] authentication_timeout_ms from now on. Frees the place. */
void visitors_await(struct visitors *visitors, struct visitor *visitor);

/* False: there is no place for the call. Else the visitor has no deadline until the call has
 * ended, and the call's thread must lower running_count as the last thing that it does. */
bool visitors_begin_call(struct visitors *visitors, struct visitor *visitor,
                         struct rest_call *call, enum rest_access place);
/* The call has logged in on its thread, and its place counts for its role from now on. False:
 * that role has no further place. */
bool visitors_note_login(struct visitors *visitors, struct visitor *visitor);
/* The place is kept until visitors_await(). */
void visitors_end_call(struct visitors *visitors, struct visitor *visitor);
