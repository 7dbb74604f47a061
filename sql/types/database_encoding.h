/* database_encoding.h: the encodings that a database can have.
 *
 * Every database stores its texts as UTF-8. In LATIN1 and SQL_ASCII, PostgreSQL's byte b is the
 * code point b here. So characters count, match and sort as those bytes do.
 * See:      byte_text.h and sql/func/text/byte_calls.h, for where the bytes themselves show.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

/* Key programs store these numbers. */
enum database_encoding { DATABASE_UTF8, DATABASE_LATIN1, DATABASE_SQL_ASCII };
