/* inherited.h: what a program that writes data must not inherit from the one that started it.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

/* Call it before any file is opened. Afterwards
 *  - no file can get the number of a closed standard stream, and with it the messages; writes
 *    to such a stream still fail;
 *  - as many files can be open as the hard limit allows: one for each GiB of pages;
 *  - the exit status of a child can be read;
 *  - a write beyond the limit on file sizes fails, and does not end the process. */
void inherited_state_reset(void);
