/* extension_list.h: the settings of a database's extensions, for pg_settings and SHOW ALL.
 * Thread: the session's, within a transaction.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "sql/settings/settings.h"

MUST_CHECK enum status settings_each_of_extensions(struct sql_context *cx,
                                                   const struct settings *settings,
                                                   settings_each_fn each, void *arg);
MUST_CHECK enum status settings_view_of_extensions(struct sql_context *cx,
                                                   const struct settings *settings,
                                                   struct view_rows *rows);
