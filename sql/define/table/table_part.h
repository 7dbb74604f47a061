/* table_part.h: finds the relation for a statement about one of its triggers or rules.
 * Thread: the session's.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "sql/define/define.h"

/* Locks a relation on which the role has `right`. It looks again after the wait, in which the
 * name may have gone to another relation. */
MUST_CHECK enum status ddl__lock_for_part(struct sql_session *session,
                                          const struct ast_relation *name, uint32_t right,
                                          enum table_lock_mode mode,
                                          const struct table_def **table_out);

struct named_part {
    const char *kind, *name; /* "trigger", "audit" */
    const struct ast_relation *table;
    bool (*exists)(const struct table_def *table, const char *name);
};
/* For DROP .. IF EXISTS: gives a notice if the part, its relation or its schema is missing. */
MUST_CHECK enum status ddl__skip_missing_part(struct sql_session *session,
                                              const struct named_part *part,
                                              struct sql_sink *sink, bool *is_skipped_out);
