/* secret.h: secrets that the configuration names but does not contain.
 *
 * Promises: a secret has 16 to 1024 bytes, without blanks around them, and lies in the arena.
 *           No message shows it.
 * Thread:   any that may block.
 * Fails:    F0000, with the name of the setting.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "node/config/settings.h"

struct secret_source {
    const char *setting; /* for messages */
    const char *value;   /* a path or a shell command */
};

/* A file that others than its owner may read is refused. */
MUST_CHECK enum status secret_from_file(struct secret_source source, struct arena *arena,
                                        struct slice *secret_out, struct diag *diag);
/* What the command prints. It runs in `dir` and must end with status 0 within 20 s. */
MUST_CHECK enum status secret_from_command(struct secret_source source, const char *dir,
                                           struct arena *arena, struct slice *secret_out,
                                           struct diag *diag);
/* What the members of a cluster share: [clustering] secret_file; empty where none is set. */
MUST_CHECK enum status secret_read(const struct settings *settings, struct arena *arena,
                                   struct slice *secret_out, struct diag *diag);
