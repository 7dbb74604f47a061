/* resync.c: rusty-db-cluster resync.
 *
 * The node's copy is given up, so the others must be enough without it: a majority of the
 * voters is healthy, and one of them is primary. That is asked before anything is touched, and
 * cannot be overruled. The old data is set aside; the rest is done by the servers (walk G).
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/folder_link.h"
#include "base/toml.h"
#include "cli/connect.h"
#include "cli/local_internal.h"
#include "cli/verb.h"

#include <errno.h>
#include <fcntl.h>
#include <ftw.h>
#include <getopt.h>
#include <jansson.h>
#include <limits.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <time.h>
#include <unistd.h>

#define POLL_US 200000
#define WAIT_SECONDS_DEFAULT 3600
#define PATH_BYTES 4200

struct request {
    const char *dir, *node;
    bool force, discard, json;
    long wait_seconds;
};

static int
usage(FILE *to)
{
    fprintf(
        to,
        "Usage: rusty-db-cluster resync NODE [--dir DIR] [--force] [--discard]\n"
        "                               [--wait SECONDS] [-o json]\n\n"
        "Gives a damaged node of a local cluster a new data directory, starts it, and waits\n"
        "until it has caught up, and votes again if it did. Its old data is set aside.\n"
        "  --force    also if the node runs, or is not known to be damaged\n"
        "  --discard  removes the old data instead\n"
        "  --wait S   for how long to wait; 0: not at all (3600)\n"
        "DIR defaults to $RUSTYDB_DIR.\n");
    return to == stdout ? 0 : 2;
}

/* 0: go on; otherwise the exit status + 1. */
static int
read_request(int argc, char **argv, struct request *request)
{
    static const struct option options[] = {{"dir", required_argument, NULL, 'D'},
                                            {"force", no_argument, NULL, 'f'},
                                            {"discard", no_argument, NULL, 'd'},
                                            {"wait", required_argument, NULL, 'w'},
                                            {"output", required_argument, NULL, 'o'},
                                            {"help", no_argument, NULL, 'H'},
                                            {NULL, 0, NULL, 0}};
    *request =
        (struct request){.dir = getenv("RUSTYDB_DIR"), .wait_seconds = WAIT_SECONDS_DEFAULT};
    for (int option; (option = getopt_long(argc, argv, "o:", options, NULL)) != -1;) {
        char *end = NULL;
        switch (option) {
        case 'D':
            request->dir = optarg;
            break;
        case 'f':
            request->force = true;
            break;
        case 'd':
            request->discard = true;
            break;
        case 'w':
            request->wait_seconds = strtol(optarg, &end, 10);
            if (*end != '\0' || end == optarg || request->wait_seconds < 0) {
                fprintf(stderr, "--wait takes seconds, not \"%s\"\n", optarg);
                return 3;
            }
            break;
        case 'o':
            request->json = strcmp(optarg, "json") == 0;
            if (!request->json && strcmp(optarg, "table") != 0) {
                fprintf(stderr, "--output is table or json, not \"%s\"\n", optarg);
                return 3;
            }
            break;
        case 'H':
            return usage(stdout) + 1;
        default:
            return usage(stderr) + 1;
        }
    }
    request->node = optind < argc ? argv[optind++] : NULL;
    if (request->node == NULL || optind < argc) {
        return usage(stderr) + 1;
    }
    if (request->dir == NULL || request->dir[0] == '\0') {
        fprintf(stderr, "--dir DIR (or $RUSTYDB_DIR) says where the cluster lives; for servers "
                        "that were not started by `local up` see docs/ops/damage.md\n");
        return 3;
    }
    return 0;
}

/* ---- what the other nodes say ---- */

/* Of one that answers; NULL: none does. */
static PGresult *
ask_others(const struct local_cluster *cluster, const struct local_node *node,
           const char *question)
{
    for (unsigned i = 0; i < cluster->node_count; i++) {
        const struct local_node *other = &cluster->nodes[i];
        char port[8];
        snprintf(port, sizeof(port), "%d", other->sql_port);
        PGconn *connection = other == node || local_state(cluster, other) != LOCAL_RUNNING
                                 ? NULL
                                 : connect_try("127.0.0.1", port);
        if (connection == NULL) {
            continue;
        }
        const char *name = node->name;
        PGresult *result = PQexecParams(connection, question, 1, NULL, &name, NULL, NULL, 0);
        PQfinish(connection);
        if (PQresultStatus(result) == PGRES_TUPLES_OK && PQntuples(result) == 1) {
            return result;
        }
        PQclear(result);
    }
    return NULL;
}

static long
number_at(const PGresult *result, int column)
{
    return strtol(PQgetvalue(result, 0, column), NULL, 10);
}

static bool
others_are_enough(const struct local_cluster *cluster, const struct local_node *node)
{
    PGresult *result = ask_others(
        cluster, node,
        "SELECT sum(CASE WHEN membership = 'voter' THEN 1 ELSE 0 END), "
        "sum(CASE WHEN membership = 'voter' AND status = 'healthy' AND node_name <> $1 THEN 1 "
        "ELSE 0 END), "
        "sum(CASE WHEN role = 'primary' AND node_name <> $1 THEN 1 ELSE 0 END), "
        "sum(CASE WHEN role = 'primary' AND node_name = $1 THEN 1 ELSE 0 END) "
        "FROM v_cluster_nodes");
    if (result == NULL) {
        fprintf(stderr, "no other node answers: what \"%s\" has may be the last copy\n",
                node->name);
        return false;
    }
    long voters = number_at(result, 0), healthy = number_at(result, 1);
    bool primary = number_at(result, 2) == 1, leads = number_at(result, 3) == 1;
    PQclear(result);
    if (leads) {
        fprintf(
            stderr,
            "node \"%s\" is the primary\nHINT: First run `rusty-db-cluster switchover --from "
            "%s --to NODE`.\n",
            node->name, node->name);
        return false;
    }
    if (healthy < voters / 2 + 1 || !primary) {
        fprintf(
            stderr,
            "without \"%s\" %ld of %ld voters are healthy, and there is %s primary: its copy "
            "may be needed\n",
            node->name, healthy, voters, primary ? "a" : "no");
        return false;
    }
    return true;
}

#define COUNT_IF(condition)                                                                    \
    "SELECT count(*) FROM v_cluster_nodes WHERE node_name = $1 AND " condition

static bool
others_confirm(const struct local_cluster *cluster, const struct local_node *node,
               const char *count_if)
{
    PGresult *result = ask_others(cluster, node, count_if);
    bool good = result != NULL && number_at(result, 0) == 1;
    PQclear(result);
    return good;
}

/* ---- the node ---- */

/* The value of [paths] data_dir; NULL: the configuration cannot be read. */
static const char *
configured_data_dir(const char *path, struct arena *arena)
{
    struct toml_document document;
    struct diag diag = {0};
    char *text = NULL;
    size_t capacity = 0;
    FILE *file = fopen(path, "re");
    if (file == NULL) {
        return NULL;
    }
    ssize_t size = getdelim(&text, &capacity, '\0', file);
    fclose(file);
    bool good = size >= 0 && toml_parse(slice_make(text, (size_t)size), arena, &document,
                                        &diag) == STATUS_OK;
    free(text);
    for (unsigned i = 0; good && i < document.count; i++) {
        const struct toml_value *value = &document.values[i];
        if (strcmp(value->section, "paths") == 0 && strcmp(value->key, "data_dir") == 0) {
            return value->kind == TOML_STRING ? value->string : NULL;
        }
    }
    return good ? "data" : NULL;
}

/* Symbolic links are followed: the new directory belongs on the volume that the old one is
 * on. */
static bool
find_data(const struct local_cluster *cluster, const struct local_node *node,
          char data_out[PATH_MAX])
{
    struct arena arena;
    arena_init(&arena);
    const char *home = arena_printf(&arena, "%s/%s", cluster->dir, node->name);
    const char *configuration = arena_printf(&arena, "%s/conf/rustydb.toml", home);
    const char *data = configured_data_dir(configuration, &arena);
    bool found = data != NULL;
    if (found) {
        data = data[0] == '/' ? data : arena_printf(&arena, "%s/%s", home, data);
        if (realpath(data, data_out) == NULL) {
            snprintf(data_out, PATH_MAX, "%s", data);
        }
    } else {
        fprintf(stderr, "cannot read the data directory's name from \"%s\"\n", configuration);
    }
    arena_deinit(&arena);
    return found;
}

static bool
may_give_up(const struct local_cluster *cluster, const struct local_node *node,
            const char *data, bool force)
{
    char path[PATH_BYTES];
    if (!force && local_state(cluster, node) != LOCAL_STOPPED) {
        fprintf(stderr, "node \"%s\" runs: --force stops it, and gives its data up\n",
                node->name);
        return false;
    }
    snprintf(path, sizeof(path), "%s/raft/damaged", data);
    if (!force && access(path, F_OK) != 0) {
        fprintf(stderr,
                "node \"%s\" is not known to be damaged: `local start %s` may be all it needs; "
                "--force gives its data up\n",
                node->name, node->name);
        return false;
    }
    return others_are_enough(cluster, node);
}

static bool
stop(const struct local_cluster *cluster, const struct local_node *node)
{
    if (local_state(cluster, node) == LOCAL_PAUSED && !local_signal(cluster, node, SIGCONT)) {
        return false;
    }
    return local_state(cluster, node) == LOCAL_STOPPED ||
           (local_signal(cluster, node, SIGTERM) && local_wait_gone(cluster, node));
}

/* Folders and symbolic links stay: they may stand for volumes. */
static int
remove_file(const char *path, const struct stat *about, int kind, struct FTW *place)
{
    (void)about;
    (void)place;
    return kind == FTW_F ? remove(path) : 0;
}

static const char *const volumes[] = {"/wal", "/pages", ""}; /* each may be one */

static bool
discard_files(const char *data)
{
    static const char *const linking[] = {"pages", "coming/pages"}; /* to tablespaces */
    for (size_t i = 0; i < ARRAY_SIZE(linking); i++) {
        char path[PATH_BYTES];
        struct diag diag = {0};
        snprintf(path, sizeof(path), "%s/%s", data, linking[i]);
        if (folder_links_remove(vfs_system(), path, &diag) != STATUS_OK) {
            fprintf(stderr, "%s\n", diag.message);
            return false;
        }
    }
    for (size_t i = 0; i < ARRAY_SIZE(volumes); i++) {
        char path[PATH_BYTES];
        snprintf(path, sizeof(path), "%s%s/.", data, volumes[i]);
        if (access(path, F_OK) == 0 && nftw(path, remove_file, 16, FTW_PHYS) != 0) {
            fprintf(stderr, "could not empty \"%s\": %s\n", path, strerror(errno));
            return false;
        }
    }
    return true;
}

/* A volume cannot be renamed, or would go aside with the old data. */
static bool
can_move(const char *data)
{
    char path[PATH_BYTES];
    struct stat parent, folder;
    snprintf(path, sizeof(path), "%s/..", data);
    if (stat(path, &parent) != 0) {
        return true;
    }
    for (size_t i = 0; i < ARRAY_SIZE(volumes); i++) {
        snprintf(path, sizeof(path), "%s%s", data, volumes[i]);
        if (stat(path, &folder) == 0 && folder.st_dev != parent.st_dev) {
            fprintf(stderr,
                    "\"%s\" is on a volume of its own and cannot be set aside: copy what you "
                    "want to keep, then use --discard\n",
                    path);
            return false;
        }
    }
    return true;
}

/* `aside` (of PATH_BYTES): where the old data is now; empty: nowhere. */
static bool
set_aside(const char *data, bool discard, char *aside)
{
    time_t now = time(NULL);
    struct tm when;
    *aside = '\0';
    if (access(data, F_OK) != 0) {
        return true;
    }
    if (discard) {
        return discard_files(data);
    }
    int length = snprintf(aside, PATH_BYTES, "%s.", data);
    strftime(aside + length, PATH_BYTES - (size_t)length, "%Y%m%d-%H%M%S",
             gmtime_r(&now, &when));
    if (rename(data, aside) != 0 || mkdir(data, 0700) != 0) {
        fprintf(stderr, "could not move \"%s\" away: %s\n", data, strerror(errno));
        return false;
    }
    return true;
}

/* Two at once would each count on the copy that the other gives up. The lock ends with the
 * process. */
static bool
be_the_only_resync(const struct local_cluster *cluster)
{
    int fd = open(cluster->dir, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
    if (fd < 0 || flock(fd, LOCK_EX | LOCK_NB) != 0) {
        fprintf(stderr, "cannot lock \"%s\": %s\n", cluster->dir,
                errno == EWOULDBLOCK ? "another resync is under way" : strerror(errno));
        return false;
    }
    return true;
}

/* Seconds it took; below 0: the time was up, or the node has ended. */
static double
wait_until_back(const struct local_cluster *cluster, const struct local_node *node,
                bool is_learner, long wait_seconds)
{
    struct timespec begun, now;
    clock_gettime(CLOCK_MONOTONIC, &begun);
    for (;;) {
        bool good = others_confirm(
            cluster, node,
            is_learner ? COUNT_IF("status = 'healthy' AND applied_position > 0")
                       : COUNT_IF("status = 'healthy' AND membership = 'voter'"));
        clock_gettime(CLOCK_MONOTONIC, &now);
        double seconds =
            (double)(now.tv_sec - begun.tv_sec) + (double)(now.tv_nsec - begun.tv_nsec) / 1e9;
        if (good || seconds >= (double)wait_seconds || local_pid(cluster, node) <= 0) {
            return good ? seconds : -1;
        }
        usleep(POLL_US);
    }
}

static int
report(const struct request *request, const char *aside, bool is_learner, double seconds)
{
    bool good = seconds >= 0, waited = request->wait_seconds > 0;
    if (request->json) {
        json_t *object =
            json_pack("{s:s, s:b, s:o, s:o}", "node", request->node, "voter",
                      good && !is_learner, "seconds", good ? json_real(seconds) : json_null(),
                      "old_data", *aside == '\0' ? json_null() : json_string(aside));
        json_dumpf(object, stdout, JSON_INDENT(2) | JSON_REAL_PRECISION(4));
        putchar('\n');
        json_decref(object);
    } else {
        if (good) {
            printf("%s %s again after %.1f s\n", request->node,
                   is_learner ? "follows" : "votes", seconds);
        } else if (!waited) {
            printf("%s was started, and catches up\n", request->node);
        }
        if (*aside != '\0') {
            printf("its old data is in %s\n", aside);
        }
    }
    if (!good && waited) {
        fprintf(stderr,
                "%s is not back: it is still catching up, or has ended (`rusty-db-cluster "
                "--status`, logs/rustydb.log)\n",
                request->node);
    }
    return good || !waited ? 0 : 1;
}

int
resync_main(int argc, char **argv)
{
    struct request request;
    struct local_cluster cluster;
    char data[PATH_MAX], aside[PATH_BYTES];
    int end = read_request(argc, argv, &request);
    if (end != 0) {
        return end - 1;
    }
    if (!local_read(request.dir, &cluster)) {
        fprintf(stderr, "there is no local cluster in \"%s\"\n", request.dir);
        return 1;
    }
    const struct local_node *node = local_find(&cluster, request.node);
    if (node == NULL) {
        fprintf(stderr, "there is no node \"%s\" in \"%s\"\n", request.node, cluster.dir);
        return 2;
    }
    struct local_node launched = *node;
    bool is_learner = others_confirm(&cluster, node, COUNT_IF("membership = 'learner'"));
    if (!be_the_only_resync(&cluster) || !find_data(&cluster, node, data) ||
        !(request.discard || can_move(data)) ||
        !may_give_up(&cluster, node, data, request.force) || !stop(&cluster, node) ||
        !set_aside(data, request.discard, aside) || !local_launch(&cluster, &launched)) {
        return 1;
    }
    local_wait_known(&cluster, &launched);
    return report(&request, aside, is_learner,
                  request.wait_seconds == 0
                      ? -1
                      : wait_until_back(&cluster, node, is_learner, request.wait_seconds));
}
