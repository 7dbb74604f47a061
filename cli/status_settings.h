/* status_settings.h: the part of `status` that names settings which differ between nodes, and
 * values of ALTER SYSTEM that are not in force.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "cli/verb.h"

/* Did a query of `status` fail because the node is of release 0.6.0, which lacks the view? */
bool status_lacks_view(const PGresult *result);
/* Adds "settings" to `status`, which may be NULL. If not all nodes that run were compared,
 * "settings_error" says why. */
void status_add_settings(PGconn *connection, json_t *status);
void status_print_settings(const json_t *status);
