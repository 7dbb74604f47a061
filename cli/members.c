/* members.c: rusty-db-cluster remove-node, promote, demote and move-node.
 * SPDX-License-Identifier: Apache-2.0 */
#include "cli/members.h"
#include "cli/local_internal.h"

#include <string.h>

#define HAND_OVERS_MAX 3

bool
members_are_local(const struct verb *verb)
{
    const struct connect_options *options = &verb->connect;
    return options->dir != NULL && options->host == NULL && options->port == NULL &&
           local_exists(options->dir);
}

int
members_call(const struct verb *verb, const char *action, json_t *request, json_t **answer_out)
{
    char path[64], primary[64] = "";
    int status = EXIT_FAILED;
    snprintf(path, sizeof(path), "/api/v1/cluster/%s", action);
    for (int i = 0; i < HAND_OVERS_MAX; i++) {
        status = verb_call(verb, primary[0] != '\0' ? primary : NULL, path,
                           json_incref(request), answer_out);
        if (json_object_get(*answer_out, "repeat_at") == NULL) {
            break;
        }
        snprintf(primary, sizeof(primary), "%s", verb_text(*answer_out, "repeat_at"));
        fprintf(stderr, "the primary has handed over to \"%s\"\n", primary);
        json_decref(*answer_out);
        *answer_out = NULL;
        status = EXIT_FAILED;
    }
    json_decref(request);
    return status;
}

/* Keeps cluster.json of a local cluster true. A removed node stops by itself. */
static void
relist(const char *dir, const char *action, const json_t *answer)
{
    struct local_cluster cluster;
    const struct local_node *listed =
        local_read(dir, &cluster) ? local_find(&cluster, verb_text(answer, "name")) : NULL;
    if (listed != NULL) {
        struct local_node node = *listed;
        node.peer_port = (int)json_integer_value(json_object_get(answer, "peer_port"));
        bool is_removed = strcmp(action, "remove-node") == 0;
        if (is_removed || node.peer_port != listed->peer_port) {
            local_list_node(dir, node.name, is_removed ? NULL : &node);
        }
    }
}

static int
change(const struct verb *verb, const char *action, json_t *request)
{
    json_t *answer = NULL;
    int status = members_call(verb, action, request, &answer);
    if (status == EXIT_DONE) {
        verb_print(verb, answer, stdout);
    }
    if (json_is_false(json_object_get(answer, "dry_run")) && members_are_local(verb)) {
        relist(verb->connect.dir, action, answer);
    }
    json_decref(answer);
    return status;
}

int
member_main(int argc, char **argv)
{
    struct verb verb;
    const char *name = NULL;
    bool dry_run = false;
    const struct verb_option options[] = {
        {"name", .text = &name, .required = true, .bare = true},
        {"dry-run", .flag = &dry_run},
        {0}};
    verb_parse(&verb, argc, argv, options);
    return change(&verb, argv[0], json_pack("{s:s, s:b}", "name", name, "dry_run", dry_run));
}

int
move_main(int argc, char **argv)
{
    struct verb verb;
    const char *name = NULL, *address = NULL, *site = NULL;
    bool dry_run = false;
    const struct verb_option options[] = {
        {"name", .text = &name, .required = true, .bare = true},
        {"address", .text = &address},
        {"site", .text = &site},
        {"dry-run", .flag = &dry_run},
        {0}};
    verb_parse(&verb, argc, argv, options);
    if (address == NULL && site == NULL) {
        fprintf(stderr, "move-node needs --address or --site\n");
        return verb_usage(argv[0], stderr);
    }
    return change(&verb, argv[0],
                  json_pack("{s:s, s:s*, s:s*, s:b}", "name", name, "address", address, "site",
                            site, "dry_run", dry_run));
}
