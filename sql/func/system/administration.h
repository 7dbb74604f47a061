/* administration.h: hints for PostgreSQL's administration functions that RustyDB replaces.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

/* What to do instead of calling "pg_switch_wal()" or its like; NULL: it is no such function. */
const char *func__administration_hint(const char *signature);
