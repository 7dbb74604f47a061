/* url.h: the option --url: rustydb://USER@HOST:PORT/DATABASE?sslmode=MODE.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "base/arena.h"
#include "cli/connect.h"

/* Sets the options that the URL names, with texts in `arena`. Each part may be left out, and
 * the scheme may be PostgreSQL's. False: the reason is on stderr. */
bool url_read(const char *url, struct arena *arena, struct connect_options *options);
