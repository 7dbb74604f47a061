/* installed.h: the versions that are installed, and the one that an instance runs.
 *
 *   INSTALL_DIR/0.6.0/bin/rusty-db-server     INSTALL_DIR/current  the operator's choice
 *   INSTALL_DIR/0.6.1/bin/rusty-db-server     HOME/current         the choice of an upgrade
 *
 * Promises: a caller names a version and never a path. Of the two links the newer one counts,
 *           so an upgrade outlasts restarts, and an operator can still change versions by hand.
 * Thread:   any that may block. These functions use the machine's file system, not an env's.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "node/config/settings.h"

#include <stdint.h>

/* Runs the server of `version` with --check-upgrade: it must be that version, and accept the
 * configuration and the cluster version. */
MUST_CHECK enum status installed_check(const struct settings *settings, uint32_t version,
                                       uint32_t cluster_version, struct diag *diag);
/* Points HOME/current to `version`, durably. */
MUST_CHECK enum status installed_choose(const struct settings *settings, uint32_t version,
                                        struct diag *diag);
/* The version that HOME/current names; 0: there is none. */
uint32_t installed_chosen(const char *home);
/* Replaces this process by the server that the links choose. Returns if that is this server, or
 * if the other one cannot be run. */
void installed_follow_links(const char *home, char **argv);
/* Replaces this process by the server of HOME/current. Returns only if that fails, after a
 * line on standard error. */
void installed_exec(const char *home, char **argv);
