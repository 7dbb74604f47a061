/* archiver.h: hands the applied log, piece by piece, to [wal] archive_command.
 *
 * Promises: the log keeps each entry until the command has succeeded for it. An entry may be
 *           archived twice, but a name is never used for two different files.
 * Owns:     the task ARCHIVE, data/raft/archived, and the file that is being archived.
 * Thread:   one at a time for what starts it, stops it or sets a command; any for the rest.
 * See:      docs/ops/backup.md, docs/format/backup.md.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "node/config/settings.h"

struct archiver;
struct services;

struct archiver *archiver_new(struct services *services);
void archiver_delete(struct archiver *archiver);
/* F0000 for a command without %p or %f. */
MUST_CHECK enum status archiver_check_settings(const struct settings *settings,
                                               struct diag *diag);
/* Takes the node's own command. The cluster is open, and not started yet. */
MUST_CHECK enum status archiver_open(struct archiver *archiver, struct diag *diag);
/* Unless `command` is NULL it takes the place of the node's own, and "" ends archiving. The
 * catalog had it at `position` or later. Calls archiver_start(). */
void archiver_set_cluster_command(struct archiver *archiver, const char *command,
                                  uint64_t position);
/* Lets the task begin to archive, if there is a command and it has not begun yet. */
void archiver_start(struct archiver *archiver);
/* The cluster has stopped, and scheduler_stop_last() follows. The task then archives what is
 * left, for a few seconds at most. */
void archiver_begin_stop(struct archiver *archiver);
/* Takes the node's own command from `fresh`, which has passed the check; `fresh` then has the
 * command of the node's start, so that it counts as unchanged. An own command is added or
 * removed only by a start of the node. */
void archiver_reload(struct archiver *archiver, struct settings *fresh);
/* The command in force, copied into `arena`; "": none. */
const char *archiver_command(struct archiver *archiver, struct arena *arena);
/* Does the cluster's command, which may be empty, take the place of the node's own? */
bool archiver_has_cluster_command(struct archiver *archiver);
/* Notes TROUBLE_ARCHIVE while the command keeps failing or hangs. The watch task calls it. */
void archiver_watch(struct archiver *archiver);
/* What is applied now does not wait for archive_timeout_ms. */
void archiver_hurry(struct archiver *archiver);
/* How often the command has failed since its last success. */
uint64_t archiver_failures(const struct archiver *archiver);
/* The log up to here is archived; UINT64_MAX without a command, and 0 while it is not known
 * whether the cluster has one. */
uint64_t archiver_position(const struct archiver *archiver);
