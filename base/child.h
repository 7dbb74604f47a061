/* child.h: another program, run to its end for the little that it prints.
 *
 * Promises: the program gets a process group of its own, and none of the server's descriptors
 *           or signal settings. It is killed when its time is up.
 * Thread:   any that may block.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include <stdatomic.h>
#include <stdbool.h>

struct child {
    const char *const *argv;  /* argv[0] is the program's path */
    const char *dir;          /* to run in; NULL: the server's */
    bool with_errors;         /* its standard error goes to the output, too */
    int error_fd;             /* else it goes here; 0: to that of the server */
    int timeout_ms;           /* 0: 20 s */
    const atomic_bool *hurry; /* once this is true, at most `hurry_ms` are left; may be NULL */
    int hurry_ms;
};

/* Returns what went wrong, or NULL. The output, which must fit into a pipe, can be read from
 * *output_out in any case. The caller closes that descriptor unless it is -1. With a NULL
 * `output_out`, output of any length goes to the standard error of the server. */
const char *child_run(struct child child, int *output_out);
