/* crash_context.h: what a thread is doing, for the report of a crash on that thread.
 *
 * Promises: crash_context_current() and crash_assertion() may be called in a signal handler.
 * Owns:     nothing. A context lies on its caller's stack, and borrows its texts.
 * Thread:   each thread has its own.
 * See:      node/crash/crash_report.h.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "base/slice.h"

#include <stdatomic.h>

struct crash_context {
    const char *role;
    struct slice statement;
    bool is_of_client;     /* else the node runs the statement for itself */
    bool gives_way;        /* to the statement that it runs, as EXECUTE does */
    bool is_admitted;      /* the statement has been found not to be refused */
    atomic_bool has_ended; /* for a copy on another thread: its texts may be gone */
    atomic_int *witness;   /* of the thread that has entered it first */
    struct crash_context *outer;
};

/* The outermost statement counts: the statements of the functions that it calls do not. Each
 * call is paired with crash_context_leave(). */
void crash_context_enter(struct crash_context *context);
void crash_context_leave(const struct crash_context *context);
/* NULL: the thread runs no statement. */
struct crash_context *crash_context_current(void);

/* A witness is the socket that is to hear of a crash: its descriptor between two messages, or
 * one of these values. Its writer and the signal handler exclude each other through it. */
#define CRASH_WITNESS_BUSY (-2)  /* a message is being written */
#define CRASH_WITNESS_TAKEN (-3) /* by the signal handler: nobody else may write any more */
#define CRASH_WARNING_TYPE '!'   /* the first byte of the warning; no message begins with it */
#define CRASH_WARNING_PATIENCE_MS 1000U /* then a process ends without having warned */
/* For crashes on this thread, or in a copy of its context. NULL: there is none. The witness is
 * borrowed until the next call. */
void crash_set_witness(atomic_int *fd);
/* Before a write to the socket. False: the witness is taken. Otherwise it is busy until the
 * writer stores the descriptor again, behind a whole message. */
bool crash_witness_begin_write(atomic_int *fd);
/* Takes this thread's witness, unless that is busy, and returns its earlier value; -1 if there
 * is none. It may be called in a signal handler. */
int crash_witness_take(void);

/* The text of the assertion that has failed on this thread; "" if none has. */
const char *crash_assertion(void);
