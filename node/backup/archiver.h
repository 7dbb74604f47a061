/* archiver.h: hands the applied log, piece by piece, to [wal] archive_command.
 *
 * Promises: the log keeps each entry until the command has succeeded for it. An entry may be
 *           archived twice, but a name is never used for two different files.
 * Owns:     a thread, data/raft/archived, and the file that is being archived.
 * Thread:   start and stop by whoever opens the node; archiver_position() any.
 * See:      docs/ops/backup.md, docs/format/backup.md.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "node/config/settings.h"

struct archiver;
struct services;

struct archiver *archiver_new(struct services *services);
/* F0000 for a command without %p or %f. */
MUST_CHECK enum status archiver_check_settings(const struct settings *settings,
                                               struct diag *diag);
/* Does nothing without a command. The cluster is open, and not started yet. */
MUST_CHECK enum status archiver_start(struct archiver *archiver, struct diag *diag);
/* Archives what is left, for a few seconds at most. The cluster has stopped. */
void archiver_stop(struct archiver *archiver);
/* A running archiver takes the command of `fresh`, which has passed the check; `fresh` then has
 * the command of the node's start, so that it counts as unchanged. Archiving begins and ends
 * only with a start of the node. */
void archiver_reload(struct archiver *archiver, struct settings *fresh);
/* How often the command has failed since its last success. */
uint64_t archiver_failures(const struct archiver *archiver);
/* The log up to here is archived; UINT64_MAX without a command. */
uint64_t archiver_position(const struct archiver *archiver);
