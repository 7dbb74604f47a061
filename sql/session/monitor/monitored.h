/* monitored.h: the hooks (func_session.h) of functions that PostgreSQL's monitors call.
 * Thread: the session's.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "sql/func/func_session.h"

MUST_CHECK enum status monitored_table_count(struct sql_context *cx, uint32_t relation,
                                             unsigned counter, int64_t *count_out);
MUST_CHECK enum status monitored_table_rows(struct sql_context *cx, uint32_t relation,
                                            bool of_dead, int64_t *count_out);
MUST_CHECK enum status monitored_temp_files(struct sql_context *cx, uint32_t tablespace,
                                            struct buf *files_out);
