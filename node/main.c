/* main.c: rusty-db-server: one node as a process. SPDX-License-Identifier: Apache-2.0 */
#include "base/errors.h"
#include "base/inherited.h"
#include "base/owner.h"
#include "base/release.h"
#include "base/thread.h"
#include "base/vfs.h"
#include "node/auth/rules.h"
#include "node/backup/archiver.h"
#include "node/config/secret.h"
#include "node/config/seeds.h"
#include "node/config/settings.h"
#include "node/node.h"
#include "node/operate/installed.h"
#include "node/preflight.h"
#include "node/security/certificate.h"
#include "node/security/data_key.h"

#include <errno.h>
#include <getopt.h>
#include <limits.h>
#include <malloc.h>
#include <pthread.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/auxv.h>
#include <sys/prctl.h>
#include <systemd/sd-daemon.h>
#include <unistd.h>

#define PROGRAM "rusty-db-server"
#define STOP_SECONDS_MAX 30
#define OWN_PROGRAM "/proc/self/exe"
#define ROOM_RETRY_US 2000000
#define PINGS_PER_TIMEOUT 4
#define US_PER_S 1000000
#define PIECE_BYTES_KEPT (1088 << 10) /* a log entry is a little above 1 MiB at most */

enum exit_code { EXIT_OK = 0, EXIT_GENERAL = 1, EXIT_CONFIG = 2, EXIT_OPEN = 3 };

/* An option sets the key's environment variable, so that it also outlasts a SIGHUP. */
static const struct key_option {
    const char *name, *section, *key;
} key_options[] = {
    {"host", "server", "listen_host"},  {"port", "server", "listen_port"},
    {"api-port", "server", "api_port"}, {"max-connections", "server", "max_connections"},
    {"data-dir", "paths", "data_dir"},  {"log-level", "logging", "level"}};

/* Options of other products' servers, and what does their work here. */
static const struct refused_option {
    const char *names, *hint; /* each name stands between blanks */
} refused_options[] = {
    {" --init ", "The first start makes the data directory."},
    {" --recovery --recovery-mode --mount-only ",
     "Each start recovers by itself. rusty-db-restore goes back to a backup."},
    {" --restrict ", "Run ALTER SYSTEM SET maintenance_mode = 'read_only'."},
    {" --init-standby --standby --join --primary --user --password ",
     "Run `rusty-db-cluster add-node`, and `rusty-db-cluster join` on the new node."},
    {" --node-id ", "[instance] name names the node."},
    {" --replication-mode ",
     "A commit waits for a majority of the voters. Learners follow asynchronously."},
    {" --buffer-pool-size ", "Set [storage] buffer_pool_pages."}};

static void
hint_at_option(const char *word, struct arena *arena)
{
    const char *name = arena_printf(arena, " %.*s ", (int)strcspn(word, "="), word);
    for (size_t i = 0; i < ARRAY_SIZE(refused_options); i++) {
        if (strstr(refused_options[i].names, name) != NULL) {
            fprintf(stderr, "HINT: %s\n", refused_options[i].hint);
        }
    }
}

static int
usage(FILE *to)
{
    fprintf(
        to,
        "Usage: rusty-db-server [--home DIR] [KEY OPTIONS] [ACTION]\n\n"
        "  --home DIR       the instance's directory; it holds conf/rustydb.toml\n"
        "                   (default: $RUSTYDB_HOME, else /var/lib/rustydb/instances/default)\n"
        "  --config FILE    the same for a FILE that is DIR/conf/rustydb.toml\n"
        "  --foreground     accepted: the server never detaches itself\n\n"
        "Key options override the configuration:\n");
    for (size_t i = 0; i < ARRAY_SIZE(key_options); i++) {
        fprintf(to, "  --%-17s[%s] %s\n", key_options[i].name, key_options[i].section,
                key_options[i].key);
    }
    fprintf(
        to,
        "\nActions start no server:\n"
        "  --check-config [FILE]   say what is wrong with the configuration, or with FILE in\n"
        "                          the place of rustydb.toml; also --validate, "
        "--validate-config\n"
        "  --check-upgrade VERSION the same, and whether it can join a cluster of that "
        "version\n"
        "  --show-config           print the value of every key\n"
        "  --show-config-path      print the name of rustydb.toml\n"
        "  --version, --help\n");
    return to == stdout ? EXIT_OK : EXIT_CONFIG;
}

static void
warn_of_pool_size(const struct settings *settings)
{
    struct diag warning = {0};
    if (settings_pool_pages(settings, &warning) < settings->storage_buffer_pool_pages) {
        fprintf(stderr, PROGRAM ": WARNING: %s\n", warning.message);
    }
}

/* The mistakes that keep no node from starting: release 0.6.0 ran with ignored keys, and a
 * tunnel may lead to a listener on loopback. */
static enum status
check_tolerated(const struct settings *settings, struct diag *diag)
{
    struct member founders[CLUSTER_MEMBERS_MAX];
    unsigned count = 0;
    if (settings->warning != NULL) {
        return diag_fail(diag, STATUS_INVALID, SQLSTATE_CONFIG_FILE_ERROR, "%s",
                         settings->warning);
    }
    return seeds_load(vfs_system(), settings, founders, &count, NULL) == STATUS_OK
               ? seeds_check_listener(settings, founders, count, diag)
               : STATUS_OK;
}

static void
warn_of_tolerated(const struct settings *settings)
{
    struct diag warning = {0};
    if (check_tolerated(settings, &warning) != STATUS_OK) {
        fprintf(stderr, PROGRAM ": WARNING: %s%s%s\n", warning.message,
                warning.hint[0] != '\0' ? "\nHINT: " : "", warning.hint);
    }
}

static void
warn_at_start(const char *home)
{
    struct arena arena;
    struct settings settings;
    struct diag diag = {0}; /* the node reports it when it opens */
    arena_init(&arena);
    if (settings_load(vfs_system(), home, &arena, &settings, &diag) == STATUS_OK) {
        warn_of_tolerated(&settings);
    }
    arena_deinit(&arena);
}

enum config_check {
    CHECK_HOME,  /* as the home's owner, who runs the server */
    CHECK_DRAFT, /* the same, but the draft of rustydb.toml may be the caller's own file */
    CHECK_START, /* only what a running server refuses in a reload, or its successor */
};

static int
check_config(const char *home, const char *path, enum config_check check)
{
    struct arena arena;
    struct settings settings;
    struct diag diag = {0};
    arena_init(&arena);
    struct member founders[CLUSTER_MEMBERS_MAX];
    unsigned founder_count = 0;
    enum status status = check == CHECK_HOME ? owner_become(home, &diag) : STATUS_OK;
    if (status == STATUS_OK) {
        status = settings_load_file(vfs_system(), home, path, &arena, &settings, &diag);
    }
    if (status == STATUS_OK && check == CHECK_DRAFT) {
        status = owner_become(home, &diag);
    }
    if (status == STATUS_OK) {
        status = seeds_load(vfs_system(), &settings, founders, &founder_count, &diag);
    }
    if (status == STATUS_OK) {
        warn_of_pool_size(&settings);
        status = data_key_check_settings(&settings, &diag);
    }
    if (status == STATUS_OK) {
        status = archiver_check_settings(&settings, &diag);
    }
    if (status == STATUS_OK) {
        struct slice secret;
        status = secret_read(&settings, &arena, &secret, &diag);
    }
    if (status == STATUS_OK) {
        struct tls *tls = NULL;
        status = certificate_open(&settings, &tls, &diag);
        status =
            status == STATUS_OK ? tls_check_member_count(tls, founder_count, &diag) : status;
        tls_close(tls);
    }
    if (status == STATUS_OK) {
        struct auth_rules *rules = NULL;
        status = auth_rules_load(&settings, settings.auth_rules, &rules, &diag);
        auth_rules_unref(rules);
    }
    if (status == STATUS_OK && check == CHECK_START) {
        warn_of_tolerated(&settings);
    } else if (status == STATUS_OK) {
        status = check_tolerated(&settings, &diag);
    }
    if (status == STATUS_OK && check != CHECK_START) {
        status = preflight_check(&settings, founders, founder_count, &arena, &diag);
        if (status != STATUS_OK && check == CHECK_DRAFT) { /* it may be for another node */
            fprintf(stderr, PROGRAM ": WARNING: a start here would fail: %s\n", diag.message);
            status = STATUS_OK;
        }
    }
    if (status == STATUS_OK) {
        printf("%s: ok\n", path);
    } else {
        diag_print(&diag, PROGRAM);
    }
    arena_deinit(&arena);
    return status == STATUS_OK ? EXIT_OK : EXIT_CONFIG;
}

static int
show_config(const char *home, struct arena *arena)
{
    struct settings settings;
    struct diag diag = {0};
    struct buf text = BUF_EMPTY;
    if (settings_load(vfs_system(), home, arena, &settings, &diag) != STATUS_OK) {
        diag_print(&diag, PROGRAM);
        return EXIT_CONFIG;
    }
    warn_of_tolerated(&settings);
    settings_list(&settings, &text);
    bool is_written = fwrite(text.data, 1, text.size, stdout) == text.size;
    buf_deinit(&text);
    return is_written && fflush(stdout) == 0 ? EXIT_OK : EXIT_GENERAL;
}

static int
print_version(void)
{
    printf(PROGRAM " %s\n", release_text(release_running()->version).text);
    return fflush(stdout) == 0 ? EXIT_OK : EXIT_GENERAL;
}

/* What the server of another version asks before it makes way for this one. */
static int
check_upgrade(const char *home, const char *path, const char *cluster_version)
{
    struct diag diag = {0};
    if (release_parse(cluster_version) == 0) {
        fprintf(stderr, PROGRAM ": --check-upgrade takes a version like 0.6.1, not \"%s\"\n",
                cluster_version);
        return EXIT_CONFIG;
    }
    (void)print_version();
    if (release_check_cluster(release_parse(cluster_version), &diag) != STATUS_OK) {
        diag_print(&diag, PROGRAM);
        return EXIT_OPEN;
    }
    return check_config(home, path, CHECK_START);
}

static const int taken_signals[] = {SIGTERM, SIGINT, SIGHUP, SIGUSR1, SIGUSR2, SIGALRM};

static sigset_t
signals_taken(void)
{
    sigset_t taken;
    sigemptyset(&taken);
    for (size_t i = 0; i < ARRAY_SIZE(taken_signals); i++) {
        sigaddset(&taken, taken_signals[i]);
    }
    return taken;
}

/* The process: its node may be closed and opened again meanwhile. */
struct server {
    pthread_mutex_t mu;
    struct node *node; /* guarded by mu; NULL: between two */
    bool stop;         /* guarded by mu */
    const char *home;
    char **argv;
};

static void
request_stop(struct server *server)
{
    pthread_mutex_lock(&server->mu);
    server->stop = true;
    if (server->node != NULL) {
        node_request_stop(server->node);
    }
    pthread_mutex_unlock(&server->mu);
}

static void
reload(struct server *server)
{
    pthread_mutex_lock(&server->mu);
    if (server->node != NULL) {
        struct diag diag = {0};
        STATUS_IGNORED(node_reload(server->node, NULL, &diag)); /* it is logged */
    }
    pthread_mutex_unlock(&server->mu);
}

/* Returns the next signal, or -1. With WatchdogSec= in the unit, it pings systemd first. The
 * pings go on while the node is opened anew: a recovery must not be cut short. */
static int
await_signal(struct server *server)
{
    sigset_t taken = signals_taken();
    uint64_t watchdog_us = 0;
    if (sd_watchdog_enabled(0, &watchdog_us) <= 0) {
        return sigwaitinfo(&taken, NULL);
    }
    pthread_mutex_lock(&server->mu);
    if (server->node == NULL || node_is_alive(server->node)) {
        sd_notify(0, "WATCHDOG=1");
    }
    pthread_mutex_unlock(&server->mu);
    uint64_t pause_us = watchdog_us / PINGS_PER_TIMEOUT;
    struct timespec pause = {.tv_sec = (time_t)(pause_us / US_PER_S),
                             .tv_nsec = (long)(pause_us % US_PER_S * 1000)};
    return sigtimedwait(&taken, NULL, &pause);
}

/* Signals are taken by a thread of their own, so that none runs a handler. The ones without a
 * meaning here would otherwise end the server without a word. */
static void *
take_signals(void *arg)
{
    struct server *server = arg;
    int signal_no = 0;
    while ((signal_no = await_signal(server)) != SIGTERM && signal_no != SIGINT) {
        if (signal_no == SIGHUP) {
            reload(server);
        }
    }
    request_stop(server);
    sleep(STOP_SECONDS_MAX);
    fprintf(stderr, "rusty-db-server: ends, for stopping takes more than %d s\n",
            STOP_SECONDS_MAX);
    _exit(EXIT_GENERAL); /* the log has all that counts */
}

static bool
is_to_stop(struct server *server)
{
    pthread_mutex_lock(&server->mu);
    bool stop = server->stop;
    pthread_mutex_unlock(&server->mu);
    return stop;
}

static bool
lacks_room(const struct diag *diag)
{
    return strcmp(diag->sqlstate, SQLSTATE_DISK_FULL) == 0;
}

/* A node that has run before waits for room on a full disk, because nobody is there to start
 * it again. */
static int
open_node(struct server *server, bool has_run)
{
    struct diag diag = {0};
    struct node *node = NULL;
    for (bool has_said = false; node_open(server->home, &node, &diag) != STATUS_OK;
         has_said = true) {
        if (has_run && lacks_room(&diag) && !is_to_stop(server)) {
            if (!has_said) {
                fprintf(stderr, PROGRAM ": waits for room on the disk: %s\n", diag.message);
            }
            diag_clear(&diag);
            thread_sleep_us(ROOM_RETRY_US);
            continue;
        }
        diag_print(&diag, PROGRAM);
        return strcmp(diag.sqlstate, SQLSTATE_CONFIG_FILE_ERROR) == 0 ? EXIT_CONFIG : EXIT_OPEN;
    }
    pthread_mutex_lock(&server->mu);
    server->node = node;
    if (server->stop) {
        node_request_stop(node);
    }
    pthread_mutex_unlock(&server->mu);
    return EXIT_OK;
}

/* The process keeps its id, so a service manager sees no restart. Returns if the server was
 * told to stop meanwhile. */
static void
make_way(struct server *server)
{
    pthread_mutex_lock(&server->mu);
    if (!server->stop) {
        installed_exec(server->home, server->argv);
        _exit(EXIT_GENERAL);
    }
    pthread_mutex_unlock(&server->mu);
}

/* For a node that cannot be closed: this process becomes a new server, under the same id. */
static _Noreturn void
begin_anew(struct server *server)
{
    (void)execv(OWN_PROGRAM, server->argv);
    fprintf(stderr, "rusty-db-server: cannot begin anew: %s\n", strerror(errno));
    _exit(EXIT_GENERAL);
}

/* Until the node is to stop, for good or to be opened anew. */
static enum node_end
run_node(struct server *server)
{
    struct node *node = server->node; /* nobody else sets it */
    if (node_wait(node) == NODE_RESTARTS) {
        node_await_clients(node);
    }
    enum node_end end = node_wait(node);
    if (end == NODE_DAMAGED) {
        node_leave_clients(node);
        if ((node_wants_repair(node) || lacks_room(node_fault(node))) && !is_to_stop(server)) {
            begin_anew(server);
        }
        fprintf(stderr, "rusty-db-server: ended by a fault, see logs/rustydb.log\n");
        if (node_fault(node)->status == STATUS_UNSUPPORTED) { /* it names the version needed */
            diag_print(node_fault(node), PROGRAM);
        }
        _exit(EXIT_GENERAL); /* nothing that is left could make it better */
    }
    if (end == NODE_STOPS) {
        sd_notify(0, "STOPPING=1");
    }
    pthread_mutex_lock(&server->mu);
    server->node = NULL;
    pthread_mutex_unlock(&server->mu);
    bool is_closed = node_close(node);
    if (end == NODE_RESTARTS) {
        make_way(server);
    }
    if (!is_closed) { /* not through what its threads still use */
        if (end == NODE_RENEWED) {
            begin_anew(server);
        }
        _exit(EXIT_OK);
    }
    return end;
}

static int
serve(const char *home, char **argv)
{
    installed_follow_links(home, argv);
    struct server *server = calloc(1, sizeof(*server)); /* the taker's until the very end */
    if (server == NULL || pthread_mutex_init(&server->mu, NULL) != 0) {
        return EXIT_GENERAL;
    }
    server->home = home;
    server->argv = argv;
    (void)prctl(PR_SET_NAME, program_invocation_short_name); /* "exe" after begin_anew() */
    signal(SIGPIPE, SIG_IGN);
    sigset_t taken = signals_taken();
    pthread_sigmask(SIG_BLOCK, &taken, NULL);
    warn_at_start(home);
    bool has_run = strcmp((const char *)getauxval(AT_EXECFN), OWN_PROGRAM) == 0;
    int exit_code = has_run ? EXIT_OK : open_node(server, false);
    if (exit_code != EXIT_OK) {
        return exit_code;
    }
    pthread_t taker;
    if (pthread_create(&taker, NULL, take_signals, server) != 0) {
        fprintf(stderr, "rusty-db-server: could not start the signal thread\n");
        return EXIT_GENERAL;
    }
    if (has_run) { /* it may wait, so signals are taken first */
        exit_code = open_node(server, true);
    }
    sd_notify(0, "READY=1");
    while (exit_code == EXIT_OK && run_node(server) == NODE_RENEWED) {
        exit_code = open_node(server, true);
    }
    return exit_code;
}

/* ---- the command line ---- */

#define CONFIG_BELOW_HOME "/conf/rustydb.toml"
#define FIRST_KEY_OPTION 256
/* The unit sets it. It is no option, because the unit must also work after a rollback. */
#define RELOAD_VARIABLE "RUSTYDB_RELOADING"

struct command {
    int action; /* the letter of its option; 0: serve */
    const char *home, *cluster_version;
    const char *checked_path; /* NULL: the home's */
};

static bool
take_config_path(struct command *command, const char *path, struct arena *arena)
{
    char whole[PATH_MAX];
    size_t size = realpath(path, whole) == NULL ? 0 : strlen(whole);
    size_t home_size = size - MIN(size, strlen(CONFIG_BELOW_HOME));
    if (home_size == 0 || strcmp(whole + home_size, CONFIG_BELOW_HOME) != 0) {
        fprintf(stderr, PROGRAM ": --config needs an existing file DIR" CONFIG_BELOW_HOME
                                "; other files belong in DIR/conf/overrides.d\n");
        return false;
    }
    command->home = arena_printf(arena, "%.*s", (int)home_size, whole);
    return true;
}

/* False: it is wrong, and a message has said so. */
static bool
take_option(struct command *command, int option, struct arena *arena)
{
    const char *refusal = NULL;
    if (option >= FIRST_KEY_OPTION) {
        const struct key_option *key = &key_options[option - FIRST_KEY_OPTION];
        ASSERT(setenv(settings_variable(key->section, key->key, arena), optarg, 1) == 0);
    } else if (option == 'C') {
        return take_config_path(command, optarg, arena);
    } else if (option == 'H') { /* an unset variable must not lead to the default instance */
        refusal = optarg[0] == '\0' ? "--home is empty; name the instance's directory" : NULL;
        command->home = optarg;
    } else if (option != 'f') {
        refusal = command->action != 0 ? "give only one action" : NULL;
        command->action = option;
        command->cluster_version = optarg;
    }
    if (refusal != NULL) {
        fprintf(stderr, PROGRAM ": %s\n", refusal);
    }
    return refusal == NULL;
}

/* False: the command line is wrong. */
static bool
read_command(int argc, char **argv, struct arena *arena, struct command *command)
{
    static const struct option plain[] = {{"home", required_argument, NULL, 'H'},
                                          {"config", required_argument, NULL, 'C'},
                                          {"foreground", no_argument, NULL, 'f'},
                                          {"check-config", no_argument, NULL, 'c'},
                                          {"validate", no_argument, NULL, 'c'},
                                          {"validate-config", no_argument, NULL, 'c'},
                                          {"check-upgrade", required_argument, NULL, 'u'},
                                          {"show-config", no_argument, NULL, 's'},
                                          {"show-config-path", no_argument, NULL, 'p'},
                                          {"version", no_argument, NULL, 'v'},
                                          {"help", no_argument, NULL, 'h'}};
    struct option options[ARRAY_SIZE(plain) + ARRAY_SIZE(key_options) + 1] = {0};
    memcpy(options, plain, sizeof(plain));
    for (size_t i = 0; i < ARRAY_SIZE(key_options); i++) {
        options[ARRAY_SIZE(plain) + i] = (struct option){key_options[i].name, required_argument,
                                                         NULL, FIRST_KEY_OPTION + (int)i};
    }
    for (int option = 0; (option = getopt_long(argc, argv, "", options, NULL)) != -1;) {
        if (option == '?') {
            hint_at_option(argv[optind - 1], arena);
            return false;
        }
        if (!take_option(command, option, arena)) {
            return false;
        }
    }
    if (command->action == 'c' && optind < argc) {
        command->checked_path = argv[optind++];
    }
    if (optind < argc) {
        fprintf(stderr, PROGRAM ": unexpected argument \"%s\"\n", argv[optind]);
    }
    return optind == argc;
}

static int
run_command(const struct command *command, char **argv, struct arena *arena)
{
    const char *home = command->home == NULL || command->home[0] == '\0'
                           ? "/var/lib/rustydb/instances/default"
                           : command->home;
    const char *path = arena_printf(arena, "%s" CONFIG_BELOW_HOME, home);
    switch (command->action) {
    case 'c':
        return command->checked_path != NULL
                   ? check_config(home, command->checked_path, CHECK_DRAFT)
                   : check_config(home, path,
                                  getenv(RELOAD_VARIABLE) != NULL ? CHECK_START : CHECK_HOME);
    case 'u':
        return check_upgrade(home, path, command->cluster_version);
    case 's':
        return show_config(home, arena);
    case 'p':
        return puts(path) >= 0 ? EXIT_OK : EXIT_GENERAL;
    case 'v':
        return print_version();
    case 'h':
        return usage(stdout);
    default:
        return serve(home, argv);
    }
}

int
main(int argc, char **argv)
{
    /* Larger pieces go back to the machine when they are freed. By itself malloc() would keep
     * ever larger ones, and the node would hold more than its clients do. */
    (void)mallopt(M_MMAP_THRESHOLD, PIECE_BYTES_KEPT);
    (void)mallopt(M_TRIM_THRESHOLD, 4 * PIECE_BYTES_KEPT);
    inherited_state_reset();
    struct command command = {.home = getenv("RUSTYDB_HOME")};
    struct arena arena;
    arena_init(&arena);
    int exit_code = read_command(argc, argv, &arena, &command)
                        ? run_command(&command, argv, &arena)
                        : usage(stderr);
    arena_deinit(&arena);
    return exit_code;
}
