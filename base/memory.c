/* memory.c: see memory.h.
 *
 * An account counts bytes; its budget counts the account's whole blocks, so that threads meet
 * at the budget's counter only once in a while. Each change of an account's counter adds the
 * blocks between the value before and after it: in whatever order threads come, the sum is
 * right.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/memory.h"
#include "base/control_group.h"
#include "base/errors.h"
#include "base/wait.h"

#include <assert.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <unistd.h>

#define BLOCK_BYTES ((size_t)64 << 10)
#define MACHINE_SHARE 4 /* of the machine's memory, or of the budget: a quarter */
#define HUGE_BYTES_MIN ((size_t)4 << 20) /* holds an aligned huge page wherever it lies */
#define SIZE_LIMIT (SIZE_MAX / 4)
#define PIECE_SIZE_MASK (SIZE_MAX >> 1)

struct memory_account {
    struct memory_budget *budget;
    _Atomic(size_t) used_bytes; /* one more while it is open: whoever brings it to 0 frees it */
    _Atomic(bool) refused;      /* and not asked why since */
};

/* In front of each piece. */
struct piece {
    struct memory_account *account; /* NULL: nobody counts it */
    uint64_t size : 63;
    uint64_t is_overdraft : 1;
};
static_assert(sizeof(struct piece) == 16, "pieces are aligned as malloc()'s");

static _Thread_local struct memory_account *current;

/* ---- budgets ---- */

size_t
memory_of_machine(void)
{
    long count = sysconf(_SC_PHYS_PAGES), size = sysconf(_SC_PAGESIZE);
    size_t machine = count <= 0 || size <= 0 ? (size_t)1 << 30 : (size_t)count * (size_t)size;
    size_t group = control_group_memory_limit("");
    return MIN(machine, group);
}

size_t
memory_budget_default(void)
{
    return memory_of_machine() / MACHINE_SHARE;
}

void
memory_budget_init(struct memory_budget *budget, size_t limit_bytes)
{
    budget->limit_bytes = limit_bytes;
    budget->account_limit_bytes = 0;
    atomic_init(&budget->used_bytes, 0);
    atomic_init(&budget->overdrawn_bytes, 0);
}

static size_t
blocks(size_t bytes)
{
    return (bytes + BLOCK_BYTES - 1) / BLOCK_BYTES;
}

/* The budget has never counted `uncounted_bytes` of the blocks that come free. */
static void
subtract(struct memory_account *account, size_t size, size_t uncounted_bytes)
{
    struct memory_budget *budget = account->budget;
    size_t before = atomic_fetch_sub(&account->used_bytes, size);
    ASSERT(before >= size);
    size_t freed_bytes = (blocks(before) - blocks(before - size)) * BLOCK_BYTES;
    if (freed_bytes != uncounted_bytes) {
        atomic_fetch_sub(&budget->used_bytes, freed_bytes - uncounted_bytes);
    }
    if (before == size) {
        free(account);
    }
}

/* What an account that holds so much must leave of the budget to those that hold less. */
static size_t
reserve_for_smaller(const struct memory_budget *budget, size_t held)
{
    size_t for_small = budget->limit_bytes / MACHINE_SHARE;
    if (held > MEMORY_SMALL_BYTES) {
        return for_small;
    }
    return held > MEMORY_TINY_BYTES ? for_small / MACHINE_SHARE : 0;
}

/* Counts `bytes` for an account that then holds `held`, unless they are beyond the limit. A
 * refused request must not show in the counter even for a moment, or small requests of other
 * threads would be refused in that moment. */
static bool
count(struct memory_budget *budget, size_t bytes, size_t held)
{
    if (budget->account_limit_bytes != 0 && held > budget->account_limit_bytes) {
        return false;
    }
    size_t allowed = budget->limit_bytes - reserve_for_smaller(budget, held);
    size_t used = atomic_load(&budget->used_bytes);
    do {
        size_t excused = held <= MEMORY_SMALL_BYTES ? atomic_load(&budget->overdrawn_bytes) : 0;
        if (used + bytes > allowed + excused) {
            return false;
        }
    } while (!atomic_compare_exchange_weak(&budget->used_bytes, &used, used + bytes));
    return true;
}

static bool
take(struct memory_account *account, size_t size)
{
    if (account == NULL) {
        return true;
    }
    size_t before = atomic_fetch_add(&account->used_bytes, size);
    size_t added_bytes = (blocks(before + size) - blocks(before)) * BLOCK_BYTES;
    if (added_bytes == 0 || count(account->budget, added_bytes, before + size)) {
        return true;
    }
    atomic_store(&account->refused, true);
    subtract(account, size, added_bytes);
    return false;
}

/* ---- accounts ---- */

struct memory_account *
memory_account_open(struct memory_budget *budget)
{
    struct memory_account *account = calloc(1, sizeof(*account));
    ASSERT(account != NULL);
    account->budget = budget;
    if (!take(account, 1)) {
        return NULL; /* giving its only byte back has freed it */
    }
    return account;
}

void
memory_account_close(struct memory_account *account)
{
    if (account != NULL) {
        subtract(account, 1, 0);
    }
}

size_t
memory_account_bytes(const struct memory_account *account)
{
    return atomic_load(&account->used_bytes) - 1;
}

struct memory_account *
memory_swap_account(struct memory_account *account)
{
    struct memory_account *before = current;
    current = account;
    return before;
}

/* ---- pieces ---- */

/* The range is widened to whole pages: advice for a part of a mapping would split it, and
 * realloc() could no longer move it without copying. */
void
memory_prefer_huge_pages(void *memory, size_t size)
{
    if (size >= HUGE_BYTES_MIN) {
        size_t before = (uintptr_t)memory % (size_t)sysconf(_SC_PAGESIZE);
        (void)madvise((uint8_t *)memory - before, before + size, MADV_HUGEPAGE);
    }
}

static struct piece *
piece_of(void *memory)
{
    return (struct piece *)memory - 1;
}

/* Adds `more` bytes to the size of `piece` and to its account. False: refused. */
static bool
grow(struct piece *piece, size_t more, bool anyway)
{
    struct memory_account *account = piece->account;
    bool fits = take(account, more);
    if (!fits && !anyway) {
        return false;
    }
    piece->size = (piece->size + more) & PIECE_SIZE_MASK;
    if (piece->is_overdraft || (!fits && piece->size >= MEMORY_TINY_BYTES)) {
        atomic_fetch_add(&account->budget->overdrawn_bytes,
                         piece->is_overdraft ? more : piece->size);
        piece->is_overdraft = true;
    }
    if (!fits) {
        size_t before = atomic_fetch_add(&account->used_bytes, more);
        atomic_fetch_add(&account->budget->used_bytes,
                         (blocks(before + more) - blocks(before)) * BLOCK_BYTES);
        waiter_cancel_current(CANCEL_MEMORY);
    }
    return true;
}

static void
shrink(struct piece *piece, size_t less)
{
    piece->size = (piece->size - less) & PIECE_SIZE_MASK;
    if (piece->account == NULL || less == 0) {
        return;
    }
    struct memory_budget *budget = piece->account->budget; /* the account may be freed next */
    subtract(piece->account, less, 0);
    if (piece->is_overdraft) {
        atomic_fetch_sub(&budget->overdrawn_bytes, less);
    }
}

static void *
allocate(size_t size, bool anyway, bool zero)
{
    struct piece head = {.account = current};
    size_t whole = size + sizeof(head);
    if (size > SIZE_LIMIT || !grow(&head, whole, anyway)) {
        return NULL;
    }
    struct piece *piece = zero ? calloc(1, whole) : malloc(whole);
    if (piece == NULL) {
        shrink(&head, whole);
        return NULL;
    }
    *piece = head;
    memory_prefer_huge_pages(piece, whole);
    return piece + 1;
}

static void *
resize(void *memory, size_t size, bool anyway)
{
    if (memory == NULL) {
        return allocate(size, anyway, false);
    }
    struct piece *piece = piece_of(memory);
    size_t whole = size + sizeof(*piece), old = piece->size;
    if (size > SIZE_LIMIT || (whole > old && !grow(piece, whole - old, anyway))) {
        return NULL;
    }
    struct piece *moved = realloc(piece, whole);
    if (moved == NULL) {
        shrink(piece, piece->size - old);
        return NULL;
    }
    shrink(moved, moved->size - whole);
    memory_prefer_huge_pages(moved, whole);
    return moved + 1;
}

void *
memory_alloc(size_t size)
{
    return allocate(size, false, false);
}

void *
memory_zalloc(size_t size)
{
    return allocate(size, false, true);
}

void *
memory_alloc_anyway(size_t size)
{
    return allocate(size, true, false);
}

void *
memory_zalloc_anyway(size_t size)
{
    void *memory = allocate(size, true, true);
    ASSERT(memory != NULL);
    return memory;
}

char *
memory_strdup_anyway(const char *text)
{
    return text == NULL
               ? NULL
               : memcpy(memory_zalloc_anyway(strlen(text) + 1), text, strlen(text) + 1);
}

void *
memory_resize(void *piece, size_t size)
{
    return resize(piece, size, false);
}

void *
memory_resize_anyway(void *piece, size_t size)
{
    return resize(piece, size, true);
}

void
memory_free(void *memory)
{
    if (memory == NULL) {
        return;
    }
    struct piece head = *piece_of(memory);
    free(piece_of(memory)); /* before others may take what it was counted for */
    shrink(&head, head.size);
}

bool
memory_claim_more(struct memory_claim *claim, size_t size)
{
    struct memory_account *account = claim->size == 0 ? current : claim->account;
    if (size > SIZE_LIMIT || !take(account, size)) {
        return false;
    }
    *claim = (struct memory_claim){account, claim->size + size};
    return true;
}

bool
memory_claim(size_t size, struct memory_claim *claim_out)
{
    *claim_out = (struct memory_claim){0};
    return memory_claim_more(claim_out, size);
}

bool
memory_has_room(size_t size)
{
    struct memory_claim claim;
    bool has_room = memory_claim(size, &claim);
    memory_unclaim(&claim);
    return has_room;
}

bool
memory_is_plentiful(void)
{
    const struct memory_budget *budget = current == NULL ? NULL : current->budget;
    return budget == NULL || atomic_load_explicit(&budget->used_bytes, memory_order_relaxed) <
                                 budget->limit_bytes / 4;
}

enum status
memory_check_room(size_t size, struct diag *diag)
{
    return size < BLOCK_BYTES || memory_has_room(size) ? STATUS_OK : memory_report(diag);
}

void
memory_unclaim(struct memory_claim *claim)
{
    if (claim->account != NULL && claim->size > 0) {
        subtract(claim->account, claim->size, 0);
    }
    *claim = (struct memory_claim){0};
}

/* ---- refusals ---- */

enum status
memory_report(struct diag *diag)
{
    enum status status = diag_fail(diag, STATUS_LIMIT, SQLSTATE_OUT_OF_MEMORY, "out of memory");
    if (current == NULL) {
        return status;
    }
    atomic_store(&current->refused, false);
    if (current->budget->account_limit_bytes != 0) {
        diag_detail(
            diag, "A session may use %zu MiB, and all clients of this node together %zu MiB.",
            current->budget->account_limit_bytes >> 20, current->budget->limit_bytes >> 20);
        diag_hint(diag, "See session_memory_mb and client_memory_mb of [server].");
    } else {
        diag_detail(diag, "All clients of this node together may use %zu MiB.",
                    current->budget->limit_bytes >> 20);
        diag_hint(diag, "Try again when others need less, send or keep less at a time, or "
                        "raise client_memory_mb of [server].");
    }
    return status;
}

enum status
memory_report_refusal(struct diag *diag)
{
    return current != NULL && atomic_load(&current->refused) ? memory_report(diag) : STATUS_OK;
}
