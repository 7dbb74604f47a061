/* recover.c: rusty-db-cluster recover and promote-site: going on without a quorum.
 *
 * They talk to a node of this machine, with the key in its run/operator.json: first for the
 * plan, and after the operator's consent to carry out that very plan.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/errors.h"
#include "cli/http.h"
#include "cli/interrupt.h"
#include "cli/local_internal.h"
#include "cli/members.h"

#include <limits.h>
#include <stdlib.h>
#include <string.h>

#define CONSENT "accept loss"

struct recovery {
    struct verb verb;
    const char *home, *site; /* NULL: not given */
    bool accepts_loss, dry_run;
};

static json_t *
ask_at(const char *home, json_t *request, int *code_out)
{
    char path[2 * PATH_MAX];
    const char *key = NULL, *ca_path = NULL;
    struct http_server server = {0};
    json_t *answer = NULL;
    snprintf(path, sizeof(path), "%s/run/operator.json", home);
    json_t *door = json_load_file(path, 0, NULL);
    if (json_unpack(door, "{s:s, s:s, s:i, s?s}", "key", &key, "host", &server.host, "port",
                    &server.port, "ca_path", &ca_path) == 0) {
        char *authority = ca_path != NULL ? verb_read_text(ca_path) : NULL;
        server.authority = ca_path != NULL && authority == NULL ? "" : authority;
        json_object_set_new(request, "key", json_string(key));
        interrupt_says_work_goes_on();
        answer = http_post_to(&server, "/api/v1/cluster/recover", request, code_out);
        free(authority);
    }
    json_decref(door);
    return answer;
}

/* `position` NULL asks for the plan. Returns NULL if no node of this machine answers. */
static json_t *
ask(const struct recovery *recovery, json_t *position, int *code_out)
{
    const struct connect_options *options = &recovery->verb.connect;
    struct local_cluster cluster;
    json_t *answer = NULL,
           *request = json_pack("{s:s*, s:O*}", "site", recovery->site, "position", position);
    *code_out = 0;
    if (recovery->home == NULL && members_are_local(&recovery->verb) &&
        local_read(options->dir, &cluster)) {
        for (unsigned i = 0; i < cluster.node_count && answer == NULL; i++) {
            char home[PATH_MAX];
            snprintf(home, sizeof(home), "%s/%s", cluster.dir, cluster.nodes[i].name);
            answer = local_state(&cluster, &cluster.nodes[i]) == LOCAL_RUNNING
                         ? ask_at(home, request, code_out)
                         : NULL;
        }
    } else if (recovery->home != NULL ||
               (options->dir == NULL && options->host == NULL && options->port == NULL)) {
        answer = ask_at(verb_home(recovery->home), request,
                        code_out); /* not when another cluster may be meant */
    }
    json_decref(request);
    return answer;
}

void
recover_print_outlook(const struct verb *verb)
{
    int code = 0;
    json_t *plan = ask(&(struct recovery){.verb = *verb}, NULL, &code);
    if (code == 200) {
        fprintf(verb->json ? stderr : stdout, "%s\n", verb_text(plan, "summary"));
    }
    json_decref(plan);
}

static bool
consents(void)
{
    char line[64] = "";
    fflush(stdout);
    fprintf(stderr, "Make sure that the missing nodes are down, or cut off from all "
                    "clients.\nType \"" CONSENT "\" to go on: ");
    if (fgets(line, sizeof(line), stdin) != NULL && strcmp(line, CONSENT "\n") == 0) {
        return true;
    }
    fprintf(stderr, "\nnothing was changed\nHINT: Scripts consent with --accept-loss.\n");
    return false;
}

static int
force(const struct recovery *recovery, json_t *plan)
{
    const struct verb *verb = &recovery->verb;
    const char *survivor = verb_text(plan, "survivor");
    int code = 0;
    fprintf(verb->json ? stderr : stdout,
            "Node %s has the best log within reach.\n  known commits:     %s\n  uncertain "
            "commits: %s\n  lost commits:      %s\n",
            survivor, verb_text(plan, "known"), verb_text(plan, "uncertain"),
            verb_text(plan, "lost"));
    if (recovery->dry_run) {
        verb_print(verb, plan, stdout);
        return EXIT_DONE;
    }
    if (!recovery->accepts_loss && !consents()) {
        return EXIT_FAILED;
    }
    json_t *answer = ask(recovery, json_object_get(plan, "position"), &code);
    if (answer == NULL) {
        answer = json_pack(
            "{s:s}", "message",
            "the node does not answer; `rusty-db-cluster status` tells whether it went on");
    } else if (code == 200) {
        json_object_set_new(
            answer, "message",
            json_sprintf(
                "node \"%s\" is the primary; others get their votes when they have caught up",
                verb_text(answer, "survivor")));
    }
    if (code == 200 && recovery->site != NULL &&
        strcmp(verb_text(answer, "survivor_site"), recovery->site) != 0) {
        json_object_set_new(answer, "hint",
                            json_sprintf("It had more commits than site %s. Run the command "
                                         "again to move there without loss.",
                                         recovery->site));
    }
    verb_print(verb, answer, code == 200 ? stdout : stderr);
    json_decref(answer);
    return code == 200 ? EXIT_DONE : EXIT_FAILED;
}

int
recover_main(int argc, char **argv)
{
    struct recovery recovery = {0};
    const struct verb_option options[] = {{"home", .text = &recovery.home},
                                          {"accept-loss", .flag = &recovery.accepts_loss},
                                          {"dry-run", .flag = &recovery.dry_run},
                                          {strcmp(argv[0], "promote-site") == 0 ? "site" : NULL,
                                           .text = &recovery.site, .required = true,
                                           .bare = true},
                                          {0}};
    verb_parse(&recovery.verb, argc, argv, options);
    int code = 0, status = EXIT_FAILED;
    json_t *plan = ask(&recovery, NULL, &code);
    if (code == 200) {
        status = force(&recovery, plan);
    } else if (recovery.site != NULL && (plan == NULL || strcmp(verb_text(plan, "sqlstate"),
                                                                SQLSTATE_OBJECT_IN_USE) == 0)) {
        status = site_switch(&recovery.verb, recovery.site, recovery.dry_run);
    } else if (plan != NULL) {
        verb_print(&recovery.verb, plan, stderr);
    } else {
        fprintf(stderr, "no node of this machine answers\nHINT: Start a surviving node, and "
                        "run this there as the server's user, with --home DIR.\n");
        status = EXIT_NO_CONNECTION;
    }
    json_decref(plan);
    return status;
}
