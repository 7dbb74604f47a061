/* clients_test.c: node/client/clients.h. SPDX-License-Identifier: Apache-2.0 */
#include "node/client/client.h"
#include "tests/lib/unit.h"

#include <stdlib.h>

/* Clients come in turn and stay connected. Those that were refused count for nothing. */
static void
clients_admit__limits__count_admitted_clients(void **state)
{
    UNUSED(state);
    static const struct admit_case {
        uint32_t role_id;
        int32_t database_count_max;
        const char *refusal;
    } cases[] = {{1, 2, ""},  {1, 2, "too many connections for role"},
                 {2, 2, ""},  {3, 2, "too many connections for database"},
                 {3, -1, ""}, {4, -1, "remaining connection slots"}};
    struct admission admission = {.sessions_max = 100,
                                  .place = PLACE_PROGRAM,
                                  .count_max = 4,
                                  .reserved_count = 1,
                                  .role_count_max = 1};
    struct clients clients;
    struct client *all = calloc(ARRAY_SIZE(cases), sizeof(*all));
    ASSERT(all != NULL);
    clients_init(&clients, ARRAY_SIZE(cases), 1);
    for (size_t i = 0; i < ARRAY_SIZE(cases); i++) {
        struct diag diag = {0};
        all[i].role_id = cases[i].role_id;
        admission.database_count_max = cases[i].database_count_max;
        clients_add(&clients, &all[i]);
        assert_int_equal(clients_admit(&clients, &all[i], &admission, &diag),
                         cases[i].refusal[0] == '\0' ? STATUS_OK : STATUS_LIMIT);
        assert_non_null(strstr(diag.message, cases[i].refusal));
    }
    for (size_t i = 0; i < ARRAY_SIZE(cases); i++) {
        clients_remove(&clients, &all[i]);
    }
    clients_deinit(&clients);
    free(all);
}

/* Each machine opens connections until it is turned away, and logs none of them in. */
static void
clients_have_room__silent_crowd__leaves_slots_for_others(void **state)
{
    UNUSED(state);
    static const unsigned totals[] = {16, 24, 28};
    struct clients clients;
    struct client *all = calloc(32, sizeof(*all));
    unsigned count = 0;
    ASSERT(all != NULL);
    clients_init(&clients, 32, 1);
    for (size_t i = 0; i < ARRAY_SIZE(totals); i++) {
        struct address machine = {.ip.s6_addr = {(uint8_t)i}};
        for (; clients_have_room(&clients, machine); count++) {
            all[count].machine = machine;
            clients_add(&clients, &all[count]);
        }
        assert_int_equal(count, totals[i]);
    }
    while (count > 0) {
        clients_remove(&clients, &all[--count]);
    }
    clients_deinit(&clients);
    free(all);
}

int
main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(clients_admit__limits__count_admitted_clients),
        cmocka_unit_test(clients_have_room__silent_crowd__leaves_slots_for_others)};
    return cmocka_run_group_tests(tests, NULL, NULL);
}
