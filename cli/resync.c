/* resync.c: rusty-db-cluster resync.
 *
 * The node's copy is given up, so the others must be enough without it: a majority of the
 * voters is healthy, and one of them is primary. That is asked before anything is touched, and
 * cannot be overruled. The old data is set aside; the rest is done by the servers (walk G).
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/data_dir.h"
#include "base/folder_link.h"
#include "base/owner.h"
#include "cli/connect.h"
#include "cli/interrupt.h"
#include "cli/local_internal.h"
#include "cli/verb.h"

#include <errno.h>
#include <fcntl.h>
#include <getopt.h>
#include <jansson.h>
#include <limits.h>
#include <signal.h>
#include <spawn.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <time.h>
#include <unistd.h>

#define POLL_US 200000
#define WAIT_SECONDS_DEFAULT 3600
#define PATH_BYTES 4200

struct request {
    const char *dir, *node;
    const char *home;               /* of an installed node; NULL: the local cluster in `dir` */
    struct connect_options connect; /* with `home`: to another member */
    bool force, discard, json;
    long wait_seconds;
};

static int
usage(FILE *to)
{
    fprintf(
        to,
        "Usage: rusty-db-cluster resync NODE [--dir DIR] [--force] [--discard]\n"
        "                               [--wait SECONDS] [-o json]\n"
        "       rusty-db-cluster resync NODE --home DIR --host MEMBER [--port P] [--user U]\n"
        "                               [--force] [--discard] [-o json]\n\n"
        "Gives a damaged node of a local cluster a new data directory, starts it, and waits\n"
        "until it has caught up, and votes again if it did. Its old data is set aside.\n"
        "With --home, on the machine of an installed node: stop the service before, and start "
        "it\n"
        "afterwards. --host is another member, which is asked whether the data may be given "
        "up.\n"
        "  --force    also if the node runs, or is not known to be damaged\n"
        "  --discard  removes the old data instead\n"
        "  --wait S   for how long to wait; 0: not at all (3600)\n"
        "--dir defaults to $RUSTYDB_DIR. Without either, the home is that of the default "
        "instance.\n");
    return to == stdout ? 0 : 2;
}

/* 0: go on; otherwise the exit status + 1. */
static int
read_request(int argc, char **argv, struct request *request)
{
    static const struct option options[] = {{"dir", required_argument, NULL, 'D'},
                                            {"home", required_argument, NULL, 'm'},
                                            {"host", required_argument, NULL, 'h'},
                                            {"port", required_argument, NULL, 'p'},
                                            {"user", required_argument, NULL, 'U'},
                                            {"force", no_argument, NULL, 'f'},
                                            {"discard", no_argument, NULL, 'd'},
                                            {"wait", required_argument, NULL, 'w'},
                                            {"output", required_argument, NULL, 'o'},
                                            {"help", no_argument, NULL, 'H'},
                                            {NULL, 0, NULL, 0}};
    *request =
        (struct request){.dir = getenv("RUSTYDB_DIR"), .wait_seconds = WAIT_SECONDS_DEFAULT};
    connect_options_init(&request->connect);
    request->connect.dir = NULL;
    for (int option; (option = getopt_long(argc, argv, "o:h:p:U:", options, NULL)) != -1;) {
        char *end = NULL;
        switch (option) {
        case 'D':
            request->dir = optarg;
            break;
        case 'm':
            request->home = optarg;
            break;
        case 'h':
        case 'p':
        case 'U':
            if (!connect_option(&request->connect, option, optarg)) {
                return 3;
            }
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
    return 0;
}

/* ---- what the other nodes say ---- */

/* Gives one row for the node `name`, or NULL. */
static PGresult *
ask(PGconn *connection, const char *name, const char *question)
{
    PGresult *result = PQexecParams(connection, question, 1, NULL, &name, NULL, NULL, 0);
    if (PQresultStatus(result) == PGRES_TUPLES_OK && PQntuples(result) == 1) {
        return result;
    }
    PQclear(result);
    return NULL;
}

/* Of one that answers; NULL: none does. */
static PGresult *
ask_others(const struct local_cluster *cluster, const struct local_node *node,
           const char *question)
{
    PGresult *result = NULL;
    for (unsigned i = 0; i < cluster->node_count && result == NULL; i++) {
        const struct local_node *other = &cluster->nodes[i];
        char port[8];
        snprintf(port, sizeof(port), "%d", other->sql_port);
        PGconn *connection = other == node || local_state(cluster, other) != LOCAL_RUNNING
                                 ? NULL
                                 : connect_try("127.0.0.1", port);
        result = connection == NULL ? NULL : ask(connection, node->name, question);
        PQfinish(connection);
    }
    return result;
}

static long
number_at(const PGresult *result, int column)
{
    return strtol(PQgetvalue(result, 0, column), NULL, 10);
}

#define OTHERS                                                                                 \
    "SELECT count(*) FILTER (WHERE membership = 'voter'), count(*) FILTER (WHERE membership "  \
    "= 'voter' AND status = 'healthy' AND node_name <> $1), "                                  \
    "count(*) FILTER (WHERE role = 'primary' AND node_name <> $1), "                           \
    "count(*) FILTER (WHERE role = 'primary' AND node_name = $1) FROM v$cluster_nodes"

/* Takes `result`, the answer to OTHERS; it may be NULL. */
static bool
others_are_enough(PGresult *result, const char *name)
{
    if (result == NULL) {
        fprintf(stderr, "no other node answers: what \"%s\" has may be the last copy\n", name);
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
            name, name);
        return false;
    }
    if (healthy < voters / 2 + 1 || !primary) {
        fprintf(
            stderr,
            "without \"%s\" %ld of %ld voters are healthy, and there is %s primary: its copy "
            "may be needed\n",
            name, healthy, voters, primary ? "a" : "no");
        return false;
    }
    return true;
}

#define COUNT_IF(condition)                                                                    \
    "SELECT count(*) FROM v$cluster_nodes WHERE node_name = $1 AND " condition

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

/* The value of a key as the server would have it, from all of its sources. */
static bool
read_key(const char *home, const char *key, char value_out[PATH_MAX])
{
    char server[PATH_BYTES], line[PATH_BYTES];
    const char *argv[] = {server, "--home", home, "--show-config", NULL};
    posix_spawn_file_actions_t actions;
    FILE *said = tmpfile();
    pid_t child = 0;
    bool found = false;
    if (said == NULL) {
        return false;
    }
    posix_spawn_file_actions_init(&actions);
    posix_spawn_file_actions_adddup2(&actions, fileno(said), STDOUT_FILENO);
    if (local_server_path(server, sizeof(server)) &&
        posix_spawn(&child, server, &actions, NULL, (char **)(uintptr_t)argv, environ) == 0) {
        waitpid(child, NULL, 0);
    }
    posix_spawn_file_actions_destroy(&actions);
    rewind(said);
    for (size_t size = strlen(key); !found && fgets(line, sizeof(line), said) != NULL;) {
        line[strcspn(line, "\n")] = '\0';
        found = strncmp(line, key, size) == 0 && line[size] == '=' &&
                snprintf(value_out, PATH_MAX, "%s", line + size + 1) < PATH_MAX;
    }
    fclose(said);
    return found;
}

/* Symbolic links are followed: the new directory belongs on the volume that the old one is
 * on. */
static bool
find_data(const char *home, char data_out[PATH_MAX])
{
    char data[PATH_MAX];
    if (!read_key(home, "paths.data_dir", data)) {
        fprintf(stderr, "cannot read the data directory's name from \"%s/conf\"\n", home);
        return false;
    }
    if (realpath(data, data_out) == NULL) {
        memcpy(data_out, data, PATH_MAX);
    }
    return true;
}

static bool
is_damaged_or_forced(const struct request *request, const char *data)
{
    char path[PATH_BYTES];
    snprintf(path, sizeof(path), "%s/raft/damaged", data);
    if (!request->force && access(path, F_OK) != 0) {
        fprintf(stderr,
                "node \"%s\" is not known to be damaged: a start may be all it needs; "
                "--force gives its data up\n",
                request->node);
        return false;
    }
    return true;
}

static bool
may_give_up(const struct request *request, const struct local_cluster *cluster,
            const struct local_node *node, const char *data)
{
    if (!request->force && local_state(cluster, node) != LOCAL_STOPPED) {
        fprintf(stderr, "node \"%s\" runs: --force stops it, and gives its data up\n",
                node->name);
        return false;
    }
    return is_damaged_or_forced(request, data) &&
           others_are_enough(ask_others(cluster, node, OTHERS), node->name);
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

/* Folders and symbolic links stay, for they may stand for volumes. raft/ is the last: until it
 * goes, a server knows that the directory is not a new one. */
static enum status
discard_files(const char *data, struct diag *diag)
{
    static const char *const linking[] = {"pages", COMING_DIR "/pages", /* to tablespaces */
                                          RESTORE_STAGE_DIR "/pages"};
    static const char *const folders[] = {"wal", "pages", "temp", COMING_DIR, RESTORE_STAGE_DIR,
                                          ".",   "raft"};
    for (size_t i = 0; i < ARRAY_SIZE(linking); i++) {
        char path[PATH_BYTES];
        snprintf(path, sizeof(path), "%s/%s", data, linking[i]);
        TRY(folder_links_remove(vfs_system(), path, diag));
    }
    for (size_t i = 0; i < ARRAY_SIZE(folders); i++) {
        TRY(data_dir_empty(data, folders[i], NULL, diag));
    }
    return STATUS_OK;
}

/* A volume cannot be renamed, or would go aside with the old data. */
static bool
can_move(const char *data)
{
    static const char *const volumes[] = {"/wal", "/pages", "/raft", ""}; /* each may be one */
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

static enum status
move_if_ours(void *arg, const struct data_entry *entry, struct diag *diag)
{
    char to[PATH_BYTES];
    snprintf(to, sizeof(to), "%s/%s", (const char *)arg, entry->name);
    return !entry->is_ours || rename(entry->path, to) == 0
               ? STATUS_OK
               : diag_errno(diag, errno, "move \"%s\" to \"%s\"", entry->path, to);
}

/* A folder that is a symbolic link has gone aside with the old directory. The link returns to
 * the new directory, and our files at its target move to a plain folder in the old one. A link
 * to a place within the directory stays aside, as its target does. */
static enum status
keep_link(const char *data, char *aside, const char *folder, struct diag *diag)
{
    char link[PATH_BYTES + 8], kept[PATH_BYTES];
    struct stat about;
    snprintf(link, sizeof(link), "%s/%s", aside, folder);
    snprintf(kept, sizeof(kept), "%s/%s", data, folder);
    if (lstat(link, &about) != 0 || !S_ISLNK(about.st_mode)) {
        return STATUS_OK;
    }
    if (rename(link, kept) != 0) {
        return diag_errno(diag, errno, "move the link \"%s\"", link);
    }
    if (access(kept, F_OK) != 0) {
        return rename(kept, link) == 0 ? STATUS_OK
                                       : diag_errno(diag, errno, "move the link \"%s\"", kept);
    }
    TRY(vfs_make_dir(vfs_system(), link, diag));
    TRY(data_dir_walk(data, folder, move_if_ours, aside, diag));
    TRY(vfs_sync_dir(vfs_system(), link, diag));
    return vfs_sync_dir(vfs_system(), kept, diag);
}

static bool
keep_links(const char *data, char *aside)
{
    static const char *const folders[] = {"wal", "pages", "raft"};
    for (size_t i = 0; i < ARRAY_SIZE(folders); i++) {
        struct diag diag = {0};
        if (keep_link(data, aside, folders[i], &diag) != STATUS_OK) {
            diag_hint(&diag, "The old data is in %s. Finish with --force --discard.", aside);
            diag_print(&diag, "rusty-db-cluster");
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
    interrupt_says_work_goes_on();
    if (access(data, F_OK) != 0) {
        return true;
    }
    if (discard) {
        struct diag diag = {0};
        if (discard_files(data, &diag) != STATUS_OK) {
            diag_print(&diag, "rusty-db-cluster");
            return false;
        }
        return true;
    }
    int length = snprintf(aside, PATH_BYTES, "%s.", data);
    strftime(aside + length, PATH_BYTES - (size_t)length, "%Y%m%d-%H%M%S",
             gmtime_r(&now, &when));
    if (rename(data, aside) != 0 || mkdir(data, 0700) != 0) {
        fprintf(stderr, "could not move \"%s\" away: %s\n", data, strerror(errno));
        return false;
    }
    return keep_links(data, aside);
}

/* The lock ends with the process. `holder` says who else takes it. */
static bool
lock_folder(const char *path, const char *holder)
{
    int fd = open(path, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
    if (fd < 0 || flock(fd, LOCK_EX | LOCK_NB) != 0) {
        fprintf(stderr, "cannot lock \"%s\": %s\n", path,
                errno == EWOULDBLOCK ? holder : strerror(errno));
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
    bool good = seconds >= 0, waited = request->wait_seconds > 0 && request->home == NULL;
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
        } else if (request->home != NULL) {
            printf("%s has an empty data directory: start its service, and run "
                   "`rusty-db-cluster wait`\n",
                   request->node);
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

/* Two resyncs at once would each count on the copy that the other gives up. */
static int
resync_local(const struct request *request)
{
    struct local_cluster cluster;
    char home[PATH_BYTES + 80], data[PATH_MAX], aside[PATH_BYTES];
    if (!local_read(request->dir, &cluster)) {
        fprintf(stderr, "there is no local cluster in \"%s\"\n", request->dir);
        return 1;
    }
    const struct local_node *node = local_find(&cluster, request->node);
    if (node == NULL) {
        fprintf(stderr, "there is no node \"%s\" in \"%s\"\n", request->node, cluster.dir);
        return 2;
    }
    snprintf(home, sizeof(home), "%s/%s", cluster.dir, node->name);
    struct local_node launched = *node;
    bool is_learner = others_confirm(&cluster, node, COUNT_IF("membership = 'learner'"));
    if (!lock_folder(cluster.dir, "another resync is under way") || !find_data(home, data) ||
        !(request->discard || can_move(data)) || !may_give_up(request, &cluster, node, data) ||
        !stop(&cluster, node) || !set_aside(data, request->discard, aside) ||
        !local_launch(&cluster, &launched)) {
        return 1;
    }
    local_wait_known(&cluster, &launched);
    return report(request, aside, is_learner,
                  request->wait_seconds == 0
                      ? -1
                      : wait_until_back(&cluster, node, is_learner, request->wait_seconds));
}

/* Is the home the named node's, and is the server that was asked of that node's cluster? */
static bool
is_own_cluster(const struct request *request, PGconn *member)
{
    char name[PATH_MAX], cluster_name[PATH_MAX];
    if (!read_key(request->home, "instance.name", name) ||
        !read_key(request->home, "clustering.cluster_name", cluster_name) ||
        strcmp(name, request->node) != 0) {
        fprintf(stderr, "\"%s\" is not the home of node \"%s\"\n", request->home,
                request->node);
        return false;
    }
    PGresult *result =
        ask(member, name,
            "SELECT cluster_name FROM v$cluster_status, v$cluster_nodes WHERE node_name = $1");
    bool is_own = result != NULL && strcmp(PQgetvalue(result, 0, 0), cluster_name) == 0;
    PQclear(result);
    if (!is_own) {
        fprintf(stderr, "--host is no member of a cluster \"%s\" with a node \"%s\"\n",
                cluster_name, name);
    }
    return is_own;
}

/* The service manager stops and starts such a node. It is stopped before the others are asked,
 * so a resync on another machine soon stops counting on its copy. */
static int
resync_installed(const struct request *request)
{
    char data[PATH_MAX], aside[PATH_BYTES];
    struct diag diag = {0};
    PGconn *member = connect_open(&request->connect); /* with the caller's own credentials */
    if (member == NULL) {
        fprintf(stderr, "HINT: Name another member by --host and --port.\n");
        return 1;
    }
    if (owner_become(request->home, &diag) != STATUS_OK) {
        fprintf(stderr, "%s\n", diag.message);
    }
    bool is_done = diag.message[0] == '\0' && is_own_cluster(request, member) &&
                   find_data(request->home, data) &&
                   (access(data, F_OK) != 0 ||
                    lock_folder(data, "the node runs; stop its service first")) &&
                   (request->discard || can_move(data)) &&
                   is_damaged_or_forced(request, data) &&
                   others_are_enough(ask(member, request->node, OTHERS), request->node) &&
                   set_aside(data, request->discard, aside);
    PQfinish(member);
    return is_done ? report(request, aside, false, -1) : 1;
}

int
resync_main(int argc, char **argv)
{
    struct request request;
    int end = read_request(argc, argv, &request);
    if (end != 0) {
        return end - 1;
    }
    if (request.home == NULL && request.dir != NULL && request.dir[0] != '\0') {
        return resync_local(&request);
    }
    request.home = verb_home(request.home);
    return resync_installed(&request);
}
