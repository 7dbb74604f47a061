/* crash_warning.h: a router learns that its statement has crashed the primary, so that it does
 * not carry that statement to the next one.
 *
 * Promises: the warning follows a whole message, and nothing follows the warning. It begins a
 *           message that never ends, and is no TLS record. So a router can tell it from the end
 *           of a node that was killed, even in the middle of an answer.
 * Fails:    there is no warning if the router does not take the earlier answers in a second.
 *           The link then ends in the middle of a message, as a rule.
 * Thread:   the one that has crashed, in its signal handler.
 * See:      crash_set_witness() in base/crash_context.h, and relay__suspects_crash().
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

/* Returns at once if the thread does not work for a router. */
void crash_warn_router(void);
