/* settings_release.h: the values of settings that wait for `finalize`.
 * Thread: the session's.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "sql/settings/settings.h"

/* A router and its primary each convert a part of the messages, and 0.6.0 converts none. It
 * also lacks some settings or takes only their default, so a router could not pass them on. */
MUST_CHECK enum status setting_require_release(const struct settings *settings, size_t slot,
                                               const char *value, struct diag *diag);
