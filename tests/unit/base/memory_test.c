/* memory_test.c: one budget for all clients of a node.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/arena.h"
#include "base/memory.h"
#include "tests/lib/unit.h"

#define MIB ((size_t)1 << 20)

/* Whoever holds much is refused before the budget is used up; who holds little still gets
 * something. Method: one account takes all that it gets, then another one takes a little. */
static void
memory_alloc__greedy_account__leaves_the_reserve(void **state)
{
    UNUSED(state);
    struct memory_budget budget;
    memory_budget_init(&budget, 64 * MIB);
    struct memory_account *greedy = memory_account_open(&budget);
    struct memory_account *small = memory_account_open(&budget);
    void *pieces[64];
    size_t count = 0;
    UNUSED(memory_swap_account(greedy));
    while (count < ARRAY_SIZE(pieces) && (pieces[count] = memory_alloc(MIB)) != NULL) {
        count++;
    }
    assert_in_range(count, 40, 48);
    UNUSED(memory_swap_account(small));
    void *little = memory_alloc(2 * MIB);
    assert_non_null(little);
    UNUSED(memory_swap_account(NULL));
    for (size_t i = 0; i < count; i++) {
        memory_free(pieces[i]);
    }
    memory_free(little);
    memory_account_close(greedy);
    memory_account_close(small);
    assert_int_equal(atomic_load(&budget.used_bytes), 0);
}

/* Many accounts that hold little cannot keep a new one from its first pieces. Method: accounts
 * of 3 MiB until one is refused, then one that wants a quarter of a MiB. */
static void
memory_alloc__many_small_accounts__leave_room_to_begin(void **state)
{
    UNUSED(state);
    struct memory_budget budget;
    memory_budget_init(&budget, 64 * MIB);
    struct memory_account *accounts[32];
    void *pieces[32] = {NULL};
    size_t count = 0;
    do {
        accounts[count] = memory_account_open(&budget);
        assert_non_null(accounts[count]);
        UNUSED(memory_swap_account(accounts[count]));
        pieces[count] = memory_alloc(3 * MIB);
    } while (pieces[count++] != NULL && count < ARRAY_SIZE(pieces));
    assert_null(pieces[count - 1]);
    void *first = memory_alloc(MIB / 4);
    assert_non_null(first);
    UNUSED(memory_swap_account(NULL));
    memory_free(first);
    for (size_t i = 0; i < count; i++) {
        memory_free(pieces[i]);
        memory_account_close(accounts[i]);
    }
    assert_int_equal(atomic_load(&budget.used_bytes), 0);
}

/* A large piece that could not be refused harms no other client. Method: an account overdraws
 * the budget, by a new piece and by a resize; a new account still gets its first pieces. */
static void
memory_alloc__beside_an_overdraft__small_accounts_go_on(void **state)
{
    UNUSED(state);
    struct memory_budget budget;
    memory_budget_init(&budget, 16 * MIB);
    struct memory_account *greedy = memory_account_open(&budget);
    UNUSED(memory_swap_account(greedy));
    void *large = memory_alloc_anyway(20 * MIB);
    void *grown = memory_resize_anyway(memory_alloc_anyway(10), 20 * MIB);
    assert_null(memory_alloc(MIB));
    struct memory_account *small = memory_account_open(&budget);
    assert_non_null(small);
    UNUSED(memory_swap_account(small));
    void *little = memory_alloc(MIB);
    assert_non_null(little);
    assert_null(memory_alloc(8 * MIB));
    UNUSED(memory_swap_account(NULL));
    memory_account_close(greedy);
    memory_account_close(small);
    memory_free(little);
    memory_free(large);
    memory_free(memory_resize(grown, 10));
    assert_int_equal(atomic_load(&budget.used_bytes), 0);
    assert_int_equal(atomic_load(&budget.overdrawn_bytes), 0);
}

/* A piece belongs to the account that took it, also when it is resized or freed by others, and
 * when its client has gone. */
static void
memory_free__by_another_after_close__is_given_back(void **state)
{
    UNUSED(state);
    struct memory_budget budget;
    memory_budget_init(&budget, 64 * MIB);
    struct memory_account *account = memory_account_open(&budget);
    UNUSED(memory_swap_account(account));
    void *piece = memory_alloc(MIB);
    UNUSED(memory_swap_account(NULL));
    piece = memory_resize(piece, 3 * MIB);
    assert_true(memory_account_bytes(account) >= 3 * MIB);
    memory_account_close(account);
    assert_true(atomic_load(&budget.used_bytes) >= 3 * MIB);
    piece = memory_resize(piece, 10);
    memory_free(piece);
    assert_int_equal(atomic_load(&budget.used_bytes), 0);
}

/* What cannot be refused is given, and counts; a refusal is told once. */
static void
memory_report__after_refusal__says_so_once(void **state)
{
    UNUSED(state);
    struct memory_budget budget;
    struct diag diag = {0};
    struct arena arena;
    memory_budget_init(&budget, MIB);
    struct memory_account *account = memory_account_open(&budget);
    UNUSED(memory_swap_account(account));
    arena_init(&arena);
    assert_null(arena_try_alloc(&arena, 8 * MIB));
    assert_non_null(arena_alloc(&arena, 8 * MIB));
    assert_int_equal(memory_report_refusal(&diag), STATUS_LIMIT);
    assert_string_equal(diag.sqlstate, "53200");
    assert_int_equal(memory_report_refusal(&diag), STATUS_OK);
    arena_deinit(&arena);
    assert_int_equal(memory_account_bytes(account), 0);
    UNUSED(memory_swap_account(NULL));
    memory_account_close(account);
}

int
main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(memory_alloc__greedy_account__leaves_the_reserve),
        cmocka_unit_test(memory_alloc__many_small_accounts__leave_room_to_begin),
        cmocka_unit_test(memory_alloc__beside_an_overdraft__small_accounts_go_on),
        cmocka_unit_test(memory_free__by_another_after_close__is_given_back),
        cmocka_unit_test(memory_report__after_refusal__says_so_once),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
