/* cleanup.h: removes a program's unfinished files when a signal ends it.
 *
 * Promises: SIGINT, SIGTERM and SIGHUP still end the program, unless they were ignored before
 *           or cleanup_defer() was called.
 *           Once the removal has begun, cleanup_note() does not return, so the program neither
 *           publishes a file nor reports the errors that the removal causes.
 * Thread:   one of its own takes these signals, and all others block them.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

enum leftover {
    LEFTOVER_PARTIAL,
    LEFTOVER_STAGE, /* the path is that of the data directory which has the restore's stage */
    LEFTOVER_SCRATCH,
    LEFTOVER_COUNT
};

struct cleanup;

/* Call it before any other thread starts. The result lasts until the process ends. */
struct cleanup *cleanup_start(void);
/* From now on a signal removes `path`, unless another file has taken that name; with NULL,
 * nothing of this kind. It does nothing if `cleanup` is NULL. */
void cleanup_note(struct cleanup *cleanup, enum leftover kind, const char *path);
/* A signal that arrives after cleanup_hold() takes effect after cleanup_release(). Enclose the
 * making or renaming of a file together with its cleanup_note(), so that no signal finds the
 * note outdated. cleanup_hold() may not return. Both do nothing if `cleanup` is NULL. */
void cleanup_hold(struct cleanup *cleanup);
void cleanup_release(struct cleanup *cleanup);
/* The steps from here to the program's end cannot be called off. A signal only says so, and a
 * second one ends the program without a removal. Like cleanup_note(), it may not return. */
void cleanup_defer(struct cleanup *cleanup);
/* For a forked child, which would inherit the blocked signals. */
void cleanup_unblock_signals(void);
