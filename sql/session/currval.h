/* currval.h: the hooks through which the functions of sequences reach their session.
 * Thread:   the one that runs the session.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "sql/context.h"

MUST_CHECK enum status currval_check(struct sql_context *cx, const char *call);
MUST_CHECK enum status currval_draw(struct sql_context *cx, uint32_t sequence,
                                    int64_t *value_out, struct diag *diag);
MUST_CHECK enum status currval_set(struct sql_context *cx, uint32_t sequence, int64_t value,
                                   bool is_called, struct diag *diag);
void currval_ask_last(struct sql_context *cx, uint32_t sequence, int64_t *value_io);
bool currval_current(struct sql_context *cx, uint32_t sequence, int64_t *value_out);
bool currval_last(struct sql_context *cx, uint32_t *sequence_out, int64_t *value_out);
