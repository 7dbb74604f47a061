/* rest.h: a node's HTTP server; HTTPS if the node has TLS.
 * Thread: whoever opens, reloads and closes the node, one at a time.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "base/status.h"

struct buf;
struct rest;
struct services;

/* What the calls use. */
struct rest_modules {
    struct backup_sources *backup_sources;
    struct frontend *frontend;
    struct integrity *integrity;
    struct jobs *jobs;
    struct log_files *log_files;
    struct logins *logins;
    struct measurements *measurements;
    struct member_admin *member_admin;
    struct overrides *overrides;
    struct recovery *recovery;
    struct switchover *switchover;
    struct upgrade *upgrade;
    /* node_reload() */
    enum status (*reload)(void *arg, struct buf *waiting_out, struct diag *diag);
    void *reload_arg;
};

/* Listens, and writes operator.json. Callers wait until rest_start(). A node does this before
 * it listens for SQL: a tool that has reached it by SQL then finds REST, too. */
MUST_CHECK enum status rest_open(struct services *services, const struct rest_modules *modules,
                                 struct rest **rest_out, struct diag *diag);
MUST_CHECK enum status rest_start(struct rest *rest, struct diag *diag);
/* Takes rest; NULL is fine. It is due also after one of the two has failed. */
void rest_stop(struct rest *rest);
/* Reads the certificate again, for new connections. A failure changes nothing. NULL is fine. */
MUST_CHECK enum status rest_reload(struct rest *rest, struct diag *diag);
