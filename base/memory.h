/* memory.h: memory whose size clients decide: counted for each of them, bounded for all.
 *
 * Promises: what the accounts of a budget hold together stays within its limit: beyond it a
 *           taker is refused (NULL, false). The last quarter of the budget is for accounts
 *           that hold little (MEMORY_SMALL_BYTES), so that ordinary statements go on while
 *           greedy ones are refused; the last quarter of that is for those that hold next to
 *           nothing (MEMORY_TINY_BYTES), so that sessions can begin and run a small statement.
 *           Small pieces whose taker cannot be refused (arena_alloc(), buf_append()) are given
 *           beyond the limit, too; then the statement that this thread runs is cancelled for it
 *           (CANCEL_MEMORY), and ends with 53200 at its next step. A large piece of that kind
 *           is an overdraft: it does not count against the accounts that hold little.
 * Does not: bound what one statement takes: rustydb.statement_memory does.
 * Owns:     each piece knows its account, which it belongs to until it is freed, on any thread.
 *           An account that was closed lives on until its last piece is freed.
 * Thread:   any. A thread's new pieces belong to its current account; without one they are only
 *           malloc()'s: the node's own threads are bounded by other means.
 * See:      docs/adr/0020-one-memory-budget.md
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "base/status.h"
#include <stdatomic.h>

#define MEMORY_SMALL_BYTES ((size_t)4 << 20)
#define MEMORY_TINY_BYTES ((size_t)512 << 10)

struct memory_budget {
    size_t limit_bytes;
    size_t account_limit_bytes;      /* of each account; 0, as at first: none */
    _Atomic(size_t) used_bytes;      /* in whole blocks of each account */
    _Atomic(size_t) overdrawn_bytes; /* the part of them that overdrafts have */
};

struct memory_account;

/* The bytes that the machine has, or that the process's control group may use. */
size_t memory_of_machine(void);
size_t memory_budget_default(void); /* a quarter of them */
void memory_budget_init(struct memory_budget *budget, size_t limit_bytes);

/* NULL when the budget has no room for one more. The budget must outlive it. */
struct memory_account *memory_account_open(struct memory_budget *budget);
void memory_account_close(struct memory_account *account); /* NULL is fine */
size_t memory_account_bytes(const struct memory_account *account);
/* New pieces of this thread belong to `account` (NULL: to none) from now on. Gives the one
 * before. */
struct memory_account *memory_swap_account(struct memory_account *account);

/* As malloc(), calloc(), realloc() and free(), and only with one another. NULL: refused, or the
 * machine has none. */
void *memory_alloc(size_t size);
void *memory_zalloc(size_t size);
void *memory_resize(void *piece, size_t size);
void memory_free(void *piece);
/* The same for those that cannot be refused. NULL only when the machine has none. */
void *memory_alloc_anyway(size_t size);
void *memory_resize_anyway(void *piece, size_t size);
void *memory_zalloc_anyway(size_t size);      /* never NULL */
char *memory_strdup_anyway(const char *text); /* NULL only for NULL */

/* Asks the kernel to back a large range with huge pages, which spares most page faults and
 * misses of the TLB. It is only a hint. Large pieces of this module get it by themselves. */
void memory_prefer_huge_pages(void *memory, size_t size);

/* Would that much be given now? False counts as a refusal. To be asked before code that cannot
 * be refused takes a large piece. */
MUST_CHECK bool memory_has_room(size_t size);
/* The same with 53200. A small size passes without a look, so it is cheap for every value. */
MUST_CHECK enum status memory_check_room(size_t size, struct diag *diag);
/* Is less than a quarter of the current account's budget used? Caches grow only then. */
bool memory_is_plentiful(void);

/* What is taken by malloc() on a client's behalf, as by a library during a call. False:
 * refused. */
struct memory_claim {
    struct memory_account *account;
    size_t size;
};
MUST_CHECK bool memory_claim(size_t size, struct memory_claim *claim_out);
/* Adds to a claim, which may be empty; what is refused is not added. */
MUST_CHECK bool memory_claim_more(struct memory_claim *claim, size_t size);
void memory_unclaim(struct memory_claim *claim);

/* 53200 with the state of the current account's budget, if the account was refused something
 * since it was last asked; else STATUS_OK and nothing is said: another limit was reached. */
enum status memory_report_refusal(struct diag *diag);
/* 53200 all the same. */
enum status memory_report(struct diag *diag);
