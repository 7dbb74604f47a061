/* audit.h: logs/audit.log, the record of who did what to this node.
 *
 * Promises: an event is written before audit_write() returns, as one line of a hash chain.
 *           Events that the disk did not take are counted in the next line that it takes.
 *           Refusals take [logging] max_file_size_mb of a file at most, in one run of the node.
 *           The chain goes on over a rotation, also one while the node is stopped.
 * Does not: sync, or fail the caller's work; redact: callers pass no secrets.
 * Thread:   any.
 * See:      docs/ops/audit.md, base/line_chain.h.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "base/env.h"
#include "node/config/settings.h"

struct audit;

/* Texts may be NULL and may hold any bytes. */
struct audit_event {
    const char *action, *status;
    const char *user, *address, *detail;
    const char *role;    /* as which `user` acts, if that is another one */
    uint64_t session_no; /* 0: none */
    bool is_refusal;     /* anybody can cause it */
};

/* Borrows both. Gives NULL unless [logging] audit_enabled is set; the other functions take
 * NULL and do nothing. */
MUST_CHECK enum status audit_open(const struct env *env, const struct settings *settings,
                                  struct audit **audit_out, struct diag *diag);
void audit_close(struct audit *audit);
/* Opens the file by its name again, after a rotation. */
void audit_reopen(struct audit *audit);

void audit_write(struct audit *audit, const struct audit_event *event);
/* Counts a refusal that gets no line. The next line has the count. */
void audit_omit(struct audit *audit);
/* An event whose detail is the settings that differ from their defaults. */
void audit_settings(struct audit *audit, const char *action, const struct settings *settings);
/* The age of the write that is under way, or 0. One thread looks, regularly. */
int64_t audit_look(struct audit *audit);
