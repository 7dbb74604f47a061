/* init.c: rusty-db-cluster init. SPDX-License-Identifier: Apache-2.0 */
#include "base/address.h"
#include "cli/authority.h"
#include "cli/members.h"

#include <getopt.h>
#include <netdb.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define HOLDERS_MAX 64
#define DAYS_MAX 3650

struct init_request {
    struct authority authority;
    const char *cluster_id;        /* NULL: not given */
    const char *invited, *address; /* of --join-token; NULL: not given */
    unsigned count;
    const char *names[HOLDERS_MAX];
    const char *hosts[HOLDERS_MAX]; /* NULL: a user */
};

static int
usage(FILE *to)
{
    fprintf(
        to,
        "Usage: rusty-db-cluster init --out DIR --cluster-name NAME [OPTION]...\n\n"
        "Makes a certificate authority and a certificate for the user postgres in DIR,\n"
        "unless it has an authority. Then makes or renews these certificates:\n"
        "      --node NAME=HOST[,HOST]...  of a node that clients call by these names\n"
        "      --user NAME                 of a user\n"
        "      --days N                    valid for so long (365)\n"
        "      --cluster-id ID             of a cluster that was founded without this DIR\n"
        "      --join-token NAME=HOST:PORT  a token with the certificate of a new node, as\n"
        "                                  add-node makes it; the cluster runs at $PGHOST\n");
    return to == stdout ? 0 : 2;
}

/* Returns `is_met`, and says what is needed if it is not. */
static bool
demand(bool is_met, const char *rule)
{
    if (!is_met) {
        fprintf(stderr, "init: %s\n", rule);
    }
    return is_met;
}

/* No client would match a certificate for "[::1]" or "db1:5432". */
static bool
check_hosts(const char *hosts)
{
    static const char name_bytes[] =
        "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789-_.*";
    for (const char *at = hosts;; at++) {
        char host[NI_MAXHOST];
        struct address address;
        size_t size = strcspn(at, ",");
        snprintf(host, sizeof(host), "%.*s", (int)size, at);
        if (size == 0 || (strspn(at, name_bytes) < size && !address_parse(host, &address))) {
            fprintf(stderr,
                    "\"%s\" is no host name or address\nHINT: Leave out ports and brackets.\n",
                    host);
            return false;
        }
        at += size;
        if (*at == '\0') {
            return true;
        }
    }
}

static bool
add_holder(struct init_request *request, const char *name, const char *hosts)
{
    if (!demand(request->count < HOLDERS_MAX, "make 64 certificates at most in one run") ||
        !demand(name[0] != '\0' && strchr(name, '/') == NULL,
                "a NAME must not be empty or have a slash")) {
        return false;
    }
    request->names[request->count] = name;
    request->hosts[request->count++] = hosts;
    return true;
}

static bool
take_option(struct init_request *request, int option, char *value)
{
    switch (option) {
    case 'o':
        request->authority.dir = value;
        return demand(value[0] != '\0', "--out must name a folder");
    case 'c':
        request->authority.cluster_name = value;
        return true;
    case 'i':
        request->cluster_id = value;
        return true;
    case 'j':
        request->invited = strsep(&value, "=");
        request->address = value;
        return demand(value != NULL, "--join-token takes NAME=HOST:PORT");
    case 'u':
        return add_holder(request, value, NULL);
    case 'n': {
        const char *name = strsep(&value, "=");
        return demand(value != NULL, "--node takes NAME=HOST") && check_hosts(value) &&
               add_holder(request, name, value);
    }
    case 'd':
        request->authority.days = verb_integer("days", value, 1, DAYS_MAX);
        return true;
    default:
        return false;
    }
}

int
init_main(int argc, char **argv)
{
    static const struct option options[] = {{"out", required_argument, NULL, 'o'},
                                            {"cluster-name", required_argument, NULL, 'c'},
                                            {"cluster-id", required_argument, NULL, 'i'},
                                            {"node", required_argument, NULL, 'n'},
                                            {"user", required_argument, NULL, 'u'},
                                            {"join-token", required_argument, NULL, 'j'},
                                            {"days", required_argument, NULL, 'd'},
                                            {"help", no_argument, NULL, 'H'},
                                            {NULL, 0, NULL, 0}};
    struct init_request request = {.authority.days = CERTIFICATE_DAYS};
    const struct authority *authority = &request.authority;
    for (int option; (option = getopt_long(argc, argv, "", options, NULL)) != -1;) {
        if (!take_option(&request, option, optarg)) {
            return usage(option == 'H' ? stdout : stderr);
        }
    }
    if (!demand(optind == argc, "each value needs its option before it") ||
        !demand(authority->dir != NULL && authority->cluster_name != NULL,
                "give --out and --cluster-name")) {
        return usage(stderr);
    }
    if (!authority_choose_id(&request.authority, request.cluster_id)) {
        return 1;
    }
    bool good = authority_exists(authority) ||
                (authority_create(authority) && authority_issue(authority, "postgres", NULL));
    for (unsigned i = 0; good && i < request.count; i++) {
        good = authority_issue(authority, request.names[i], request.hosts[i]);
    }
    if (good && request.invited != NULL) {
        struct verb verb = {0};
        connect_options_init(&verb.connect);
        return members_invite(
            &verb, "add-node",
            json_pack("{s:s, s:s}", "name", request.invited, "address", request.address),
            authority->dir);
    }
    return good ? 0 : 1;
}
