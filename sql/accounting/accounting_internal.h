/* accounting_internal.h: the books of a node, and the shares of the others.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "sql/accounting/accounting.h"

#define SHARES_MAX 12U  /* beyond them, the share that was heard of longest ago goes */
#define RESETS_MAX 512U /* beyond them, the earliest goes */

/* The last reset of one database. */
struct database_reset {
    uint32_t database;
    int64_t reset_us;
};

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
        unsigned reset_count, share_count;
        struct database_reset resets[RESETS_MAX]; /* all counts of the book have had them */
        struct share shares[SHARES_MAX];
    } books[BOOK_COUNT];
};

/* Under mu. Forgets all counts if that reset is later than the book's. */
void accounting__follow_reset(struct shared_book *book, int64_t reset_us);
/* Under mu. The same for the counts of one database. */
void accounting__follow_database_reset(struct shared_book *book, struct database_reset reset);
