/* keeper_internal.h: what the files of the keeper share. SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "node/accounting/keeper.h"
#include "node/services/services.h"

#define LONG_ANSWERS_MAX 8U

struct keeper {
    struct services *services;
    struct accounting *accounting;

    struct mutex save_mu;              /* held while the files are written */
    uint64_t saved_hashes[BOOK_COUNT]; /* guarded by save_mu, as the next two */
    uint64_t saved_index; /* the applied position when the files were last written */
    bool save_failed;

    /* The answering thread's: answers that are fetched piece by piece, by number. */
    struct long_answer {
        uint64_t number;
        struct buf bytes;
    } answers[LONG_ANSWERS_MAX];
    uint64_t answer_count;
};
