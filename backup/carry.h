/* carry.h: carries the database of a build before 0.6.0 (format 1) into a new directory.
 *
 * Promises: no file of an old directory changes; the directory is renamed to NAME.format-1 at
 *           the end. A data directory is the old one or the whole new one at any moment, and
 *           the same call finishes a run that was killed. The new directory founds a cluster as
 *           a restored one does, and the other members join it with empty directories.
 * Fails:    for anything that today's server does not take; then nothing has changed.
 *           The same holds after SIGINT, SIGTERM or SIGHUP, unless the exchange was due.
 *
 *   copies of the old directories --> old servers --SQL--> a scratch node --> its pages
 *       (old_cluster.h)                       (carry_sql.h)             NAME.exchange <-> NAME
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "node/config/settings.h"

struct carry_options {
    const struct settings *settings; /* of the member that gets the data */
    const char *old_bindir;
    struct text_list member_homes; /* of the other members */
};

/* Reports on standard output. It clears the environment. No other thread may run yet. */
MUST_CHECK enum status carry(const struct carry_options *options, struct arena *arena,
                             struct diag *diag);
