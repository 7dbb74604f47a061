/* accounting_internal.h: the books of a node, and the shares of the others.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "sql/accounting/accounting.h"

#define SHARES_MAX 12U /* beyond them, the share that was heard of longest ago goes */

/* What another data directory had counted at some time. */
struct share {
    uint64_t origin;
    int64_t taken_us; /* by the clock of its node */
    struct tally_set set;
};

struct accounting {
    struct clock *clock;
    uint64_t origin;
    struct mutex mu;
    struct shared_book {
        struct tally_book own;
        int64_t reset_us; /* guarded by mu, as all below. The later reset wins. */
        unsigned share_count;
        struct share shares[SHARES_MAX];
    } books[BOOK_COUNT];
};

/* Under mu. Forgets all counts if that reset is later than the book's. */
void accounting__follow_reset(struct shared_book *book, int64_t reset_us);
