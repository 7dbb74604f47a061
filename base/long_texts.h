/* long_texts.h: the whole texts of an error that do not fit into its struct diag.
 *
 * A diag is a plain value that is copied freely, so it cannot own memory. A thread that answers
 * a client keeps the last message, detail, hint and context that were cut, and diag_texts()
 * and diag_context() complete a diag from them. It also keeps the last internal query.
 *
 * Promises: between long_texts_begin() and long_texts_end(), diag_texts() gives up to
 *           LONG_TEXT_MAX bytes of each text of the thread's last long error.
 * Thread:   the one that began. Scopes do not nest.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "base/status.h"

#define LONG_TEXT_MAX (1U << 20)

struct long_texts {
    char *message, *detail, *hint, *context; /* owned; NULL: none was cut */
    char *internal_query;                    /* owned; or NULL */
};

void long_texts_begin(struct long_texts *texts);
void long_texts_end(struct long_texts *texts);

/* The while_chain at full length. It is valid until the thread adds to any chain. */
const char *diag_context(const struct diag *diag);
/* As diag_while(), with another text between the entries of the chain. */
void diag_add_context(struct diag *diag, const char *separator, const char *format,
                      va_list args) PRINTF_LIKE(3, 0);
/* The same in a line of its own, as PostgreSQL's CONTEXT has it. */
void diag_add_line(struct diag *diag, const char *format, ...) PRINTF_LIKE(2, 3);
/* Gives the error a 1-based character position in `query`, in place of one in the client's
 * statement. The text is copied. Position 0: the error has neither. */
void diag_set_internal_query(struct diag *diag, const char *query, int position);
/* Returns "" if the error has none, or the thread has not kept it. The text is valid until the
 * thread sets another. */
const char *diag_internal_query(const struct diag *diag);
/* As diag_fail() of a diag that is clear, without a place in the source. */
void diag_vfail(struct diag *diag, enum status status, const char *sqlstate, const char *format,
                va_list args) PRINTF_LIKE(4, 0);
