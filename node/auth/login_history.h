/* login_history.h: when each role last logged in, and the logins that failed.
 *
 * Promises: a node keeps its newest FAILED_LOGINS_MAX failures, and shows those of the last 31
 *           days. It keeps the last login of each role on any member. A crash loses the
 *           failures of ten seconds at most, and may set a last login back by ten minutes.
 *           Dates follow the steps of the clock (calendar.h).
 * Thread:   login_history_save() on the thread of samples_run(); the others on any. Only that
 *           one waits for the disk, so a flood of attempts causes no flood of writes.
 * See:      docs/format/records.md.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "base/status.h"

#include <stdint.h>

#define FAILED_LOGINS_MAX 5000U /* all fit into one reply between nodes */

struct login_history;
struct services;

struct login_history *login_history_new(struct services *services);
void login_history_delete(struct login_history *history);
void login_history_open(struct login_history *history); /* reads the files */

void login_history_note_success(struct login_history *history, uint32_t role_id);
/* Texts are copied, and cut if they are long. */
struct failed_login {
    const char *user, *address, *service, *sqlstate;
};
void login_history_note_failure(struct login_history *history,
                                const struct failed_login *failure);

/* Writes what is due, or with `is_last` all that has changed. */
MUST_CHECK enum status login_history_save(struct login_history *history, bool is_last,
                                          struct diag *diag);
