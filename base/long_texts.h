/* long_texts.h: the whole texts of an error that do not fit into its struct diag.
 *
 * A diag is a plain value that is copied freely, so it cannot own memory. A thread that answers
 * a client keeps the last message, detail and hint that were cut, and diag_texts() completes a
 * diag from them.
 *
 * Promises: between long_texts_begin() and long_texts_end(), diag_texts() gives up to
 *           LONG_TEXT_MAX bytes of each text of the thread's last long error.
 * Thread:   the one that began. Scopes do not nest.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#define LONG_TEXT_MAX (1U << 20)

struct long_texts {
    char *message, *detail, *hint; /* owned; NULL: none was cut */
};

void long_texts_begin(struct long_texts *texts);
void long_texts_end(struct long_texts *texts);
