/* scrub.c: rusty-db-cluster scrub. SPDX-License-Identifier: Apache-2.0 */
#include "base/thread.h"
#include "cli/verb.h"

#include <string.h>

#define POLL_US 200000
#define SILENT_POLLS_MAX 300 /* in a row; a node is opened anew before and after a repair */

static bool
is_among(const json_t *names, const char *name)
{
    for (size_t i = 0; i < json_array_size(names); i++) {
        if (strcmp(json_string_value(json_array_get(names, i)), name) == 0) {
            return true;
        }
    }
    return false;
}

/* The rows of v$scrub_status for `names`; NULL if no node answers. It connects anew each time,
 * and so outlasts the repair of the node that it asks. */
static json_t *
read_passes(const struct verb *verb, const json_t *names)
{
    PGconn *connection = connect_open(&verb->connect);
    json_t *rows =
        connection == NULL
            ? NULL
            : verb_rows(connection, "SELECT * FROM v$scrub_status ORDER BY node_name");
    PQfinish(connection);
    for (size_t i = json_array_size(rows); i-- > 0;) {
        if (!is_among(names, verb_text(json_array_get(rows, i), "node_name"))) {
            json_array_remove(rows, i);
        }
    }
    return rows;
}

static size_t
count_with(const json_t *rows, const char *column, const char *text)
{
    size_t count = 0;
    for (size_t i = 0; i < json_array_size(rows); i++) {
        count += strcmp(verb_text(json_array_get(rows, i), column), text) == 0;
    }
    return count;
}

static void
print_passes(const json_t *rows)
{
    for (size_t i = 0; i < json_array_size(rows); i++) {
        const json_t *row = json_array_get(rows, i);
        const char *detail = verb_text(row, "detail"), *result = verb_text(row, "result");
        printf("%s: %s; %lld pages read, %lld bad%s%s\n", verb_text(row, "node_name"),
               result[0] != '\0' ? result : "interrupted",
               (long long)json_integer_value(json_object_get(row, "pages_read")),
               (long long)json_integer_value(json_object_get(row, "bad_pages")),
               detail[0] != '\0' ? "; " : "", detail);
    }
}

static int
wait_for_passes(const struct verb *verb, const json_t *names)
{
    for (int silent = 0; silent < SILENT_POLLS_MAX; thread_sleep_us(POLL_US)) {
        json_t *rows = read_passes(verb, names);
        if (rows != NULL && count_with(rows, "state", "idle") == json_array_size(rows)) {
            size_t good = count_with(rows, "result", "clean") +
                          count_with(rows, "result", "rewritten") +
                          count_with(rows, "result", "repair");
            int status = good == json_array_size(rows) ? EXIT_DONE : EXIT_FAILED;
            (verb->json ? verb_print_json : print_passes)(rows);
            json_decref(rows);
            return status;
        }
        silent = rows == NULL || count_with(rows, "state", "") > 0 ? silent + 1 : 0;
        json_decref(rows);
    }
    fprintf(stderr, "a node does not answer any more: see `rusty-db-cluster status`\n");
    return EXIT_FAILED;
}

int
scrub_main(int argc, char **argv)
{
    struct verb verb;
    const char *name = NULL;
    bool waits = false;
    json_t *answer = NULL;
    verb_parse(&verb, argc, argv,
               (struct verb_option[]){
                   {"name", .text = &name, .bare = true}, {"wait", .flag = &waits}, {0}});
    int status = verb_call(&verb, NULL, "/api/v1/cluster/scrub",
                           json_pack("{s:s*}", "name", name), &answer);
    if (status == EXIT_DONE && waits) {
        status = wait_for_passes(&verb, json_object_get(answer, "nodes"));
    } else if (status == EXIT_DONE) {
        verb_print(&verb, answer, stdout);
    }
    json_decref(answer);
    return status;
}
