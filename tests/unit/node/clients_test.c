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
        char database;
        const char *refusal;
    } cases[] = {{1, 'a', ""}, {1, 'b', "too many connections for role"},
                 {2, 'a', ""}, {3, 'a', "too many connections for database"},
                 {3, 'b', ""}, {4, 'c', "remaining connection slots"}};
    struct admission admission = {.place = PLACE_PROGRAM,
                                  .count_max = 4,
                                  .reserved_count = 1,
                                  .role_count_max = 1,
                                  .database_count_max = 2};
    struct clients clients;
    struct client *all = calloc(ARRAY_SIZE(cases), sizeof(*all));
    ASSERT(all != NULL);
    clients_init(&clients, ARRAY_SIZE(cases), 1);
    for (size_t i = 0; i < ARRAY_SIZE(cases); i++) {
        struct diag diag = {0};
        all[i].role_id = cases[i].role_id;
        all[i].database[0] = cases[i].database;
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

int
main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(clients_admit__limits__count_admitted_clients)};
    return cmocka_run_group_tests(tests, NULL, NULL);
}
