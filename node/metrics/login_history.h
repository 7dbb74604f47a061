/* login_history.h: when each role last logged in, and the logins that failed.
 *
 * Promises: a node keeps its newest FAILED_LOGINS_MAX failures for 31 days, and the last login
 *           of each role on any member. A crash loses the failures of ten seconds at most, and
 *           may set a last login back by ten minutes.
 * Thread:   login_history_save() on the thread of samples_run(); the others on any. Only that
 *           one waits for the disk, so a flood of attempts causes no flood of writes.
 * See:      docs/format/records.md.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "base/status.h"

#include <stdint.h>

#define FAILED_LOGINS_MAX 5000U /* all fit into one reply between nodes */

struct node;

void login_history_open(struct node *node);
void login_history_close(struct node *node); /* fine if it was not opened */

void login_history_note_success(struct node *node, uint32_t role_id);
/* Texts are copied, and cut if they are long. */
struct failed_login {
    const char *user, *address, *service, *sqlstate;
};
void login_history_note_failure(struct node *node, const struct failed_login *failure);

/* Writes what is due, or with `is_last` all that has changed. */
MUST_CHECK enum status login_history_save(struct node *node, bool is_last, struct diag *diag);
