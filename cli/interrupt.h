/* interrupt.h: what a command says when a signal ends it.
 *
 * A node carries out a request whether or not its caller is still there. So a command that is
 * interrupted must not leave the impression that it was called off.
 *
 * Promises: SIGINT, SIGTERM and SIGHUP still end the program, unless they were ignored before.
 * Thread:   the program's only one.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

/* From now on, such a signal first prints that the work goes on. */
void interrupt_says_work_goes_on(void);
