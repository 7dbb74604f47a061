/* wait.c: rusty-db-cluster wait: returns when the cluster is whole, for the steps of a script.
 *
 * The cluster is whole when it has a primary, every member is healthy, every joining member has
 * its vote, and all state hashes are equal. A member has a hash only once it takes connections.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/clock.h"
#include "base/thread.h"
#include "cli/verb.h"

#include <string.h>

#define POLL_US 100000
#define STATUS                                                                                 \
    "SELECT status = 'healthy' AND (SELECT count(state_hash) = count(*) AND "                  \
    "count(DISTINCT state_hash) = 1 FROM v$state_hash) AS whole, "                             \
    "CASE WHEN status = 'healthy' THEN 'The state hashes are not equal; see v_state_hash.' "   \
    "ELSE summary END AS obstacle, summary FROM v$cluster_status"

/* The row of STATUS, which the caller owns; NULL if no node answers. */
static json_t *
look(const struct verb *verb)
{
    PGconn *connection = connect_open(&verb->connect);
    json_t *rows = connection == NULL ? NULL : verb_rows(connection, STATUS);
    json_t *row = json_incref(json_array_get(rows, 0));
    json_decref(rows);
    PQfinish(connection);
    return row;
}

int
wait_main(int argc, char **argv)
{
    struct verb verb;
    const char *timeout = "600";
    verb_parse(&verb, argc, argv, (struct verb_option[]){{"timeout", .text = &timeout}, {0}});
    int64_t end_ns = clock_monotonic_ns(clock_system()) +
                     (int64_t)(1e9 * verb_number("timeout", timeout, 0, INT32_MAX));
    json_t *row = look(&verb);
    verb.connect.is_quiet = true;
    while (!json_is_true(json_object_get(row, "whole")) &&
           clock_monotonic_ns(clock_system()) < end_ns) {
        json_decref(row);
        thread_sleep_us(POLL_US);
        row = look(&verb);
    }
    if (row == NULL) {
        return EXIT_NO_CONNECTION;
    }
    bool is_whole = json_is_true(json_object_get(row, "whole"));
    json_t *answer = json_pack("{s:b, s:s}", "whole", is_whole, "message",
                               verb_text(row, is_whole ? "summary" : "obstacle"));
    verb_print(&verb, answer, is_whole ? stdout : stderr);
    json_decref(answer);
    json_decref(row);
    return is_whole ? EXIT_DONE : EXIT_FAILED;
}
