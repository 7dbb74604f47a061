/* upgrade_main.c: rusty-db-upgrade: rewrites the pages of a stopped node in a newer format.
 *
 * Each step ends with a checkpoint, so the directory is whole at any time, and a run that was
 * killed is simply repeated. The cluster version is replicated state, and stays as it is.
 * With --old-bindir it carries a directory of format 1 over instead (carry.h).
 * SPDX-License-Identifier: Apache-2.0 */
#include "backup/carry.h"
#include "base/clock.h"
#include "base/errors.h"
#include "base/inherited.h"
#include "base/link_locks.h"
#include "base/owner.h"
#include "base/release.h"
#include "cluster/cluster.h"
#include "node/backup/restore_install.h"
#include "node/security/data_key.h"
#include "storage/page/pages_versions.h"

#include <errno.h>
#include <getopt.h>
#include <inttypes.h>
#include <libgen.h>
#include <limits.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/prctl.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

#define POOL_PAGES 1024U
#define STEP_BYTES ((uint32_t)16 << 20) /* between checkpoints: the extra room that it takes */

enum exit_code { EXIT_OK = 0, EXIT_REFUSED = 1, EXIT_USAGE = 2 };

struct conversion {
    const char *from, *to, *data_dir, *config;
    const char *old_bindir;
    struct text_list member_homes;
    struct arena arena;
    struct env env;
    struct vfs_file *lock;
    struct link_locks link_locks;
    struct pages *pages;
};

static int
usage(FILE *to)
{
    fprintf(to, "Usage: rusty-db-upgrade --from VERSION --to VERSION --data-dir DIR --config "
                "FILE\n"
                "                        [--old-bindir DIR [--member-home DIR]...]\n"
                "       rusty-db-upgrade --version | --help\n\n"
                "Converts the data directory of a stopped node to this version's page format.\n"
                "  --from VERSION   the directory's cluster version: 0.6, 0.6.x or 0.6.1\n"
                "  --to VERSION     the version of this program; or a later one beside it,\n"
                "                   which then converts and becomes `current`\n"
                "  --data-dir DIR   as in /var/lib/rustydb/instances/default/data\n"
                "  --config FILE    the node's rustydb.toml; it is checked, and not changed\n\n"
                "For a directory of a build before release 0.6.0:\n"
                "  --old-bindir DIR   the folder with the rusty-db-server that wrote it\n"
                "  --member-home DIR  the home of another stopped member; once for each\n");
    return to == stdout ? EXIT_OK : EXIT_USAGE;
}

/* "0.6", "0.6.x" and "0.6.1" all name 0.6.1. */
static bool
names_version(const char *text, uint32_t version)
{
    struct release_text full = release_text(version);
    size_t size = strlen(text);
    size -= size > 2 && strcmp(text + size - 2, ".x") == 0 ? 2 : 0;
    return strncmp(text, full.text, size) == 0 &&
           (full.text[size] == '\0' || full.text[size] == '.');
}

/* Files that another user makes here could not be opened by the server. */
static enum status
take_directory(struct conversion *run, struct diag *diag)
{
    struct stat root;
    if (stat(arena_printf(&run->arena, "%s/pages/root", run->data_dir), &root) != 0) {
        diag_fail(diag, STATUS_INVALID, SQLSTATE_INVALID_PARAMETER_VALUE,
                  "\"%s\" is no data directory that this user can read", run->data_dir);
        diag_hint(
            diag,
            "Give --data-dir the folder that has pages/, and run as its owner or as root.");
        return STATUS_INVALID;
    }
    if (root.st_uid != geteuid()) {
        diag_fail(diag, STATUS_INVALID, SQLSTATE_INSUFFICIENT_PRIVILEGE,
                  "\"%s\" belongs to another user", run->data_dir);
        diag_hint(diag, "Run the command with `sudo -u '#%u'`.", root.st_uid);
        return STATUS_INVALID;
    }
    TRY(vfs_open(run->env.vfs, run->data_dir, VFS_READ, &run->lock, diag));
    enum status status = vfs_lock(run->lock, NULL);
    if (status != STATUS_OK) {
        diag_fail(diag, status, SQLSTATE_LOCK_FILE_EXISTS,
                  "a server or another conversion is running on \"%s\"", run->data_dir);
        diag_hint(diag, "Stop it first, or use `rusty-db-cluster upgrade --to %s`.",
                  release_text(release_running()->version).text);
    }
    return status;
}

static enum status
read_settings(struct conversion *run, struct settings *settings_out, struct diag *diag)
{
    const char *conf = dirname(arena_strdup(&run->arena, run->config));
    TRY(owner_become(run->data_dir, diag));
    TRY(settings_load_file(run->env.vfs, arena_printf(&run->arena, "%s/..", conf), run->config,
                           &run->arena, settings_out, diag));
    settings_out->paths_data_dir = run->data_dir;
    return STATUS_OK;
}

static enum status
carry_over(struct conversion *run, struct diag *diag)
{
    struct settings settings;
    if (!names_version(run->from, RELEASE_FIRST)) {
        diag_fail(diag, STATUS_INVALID, SQLSTATE_INVALID_PARAMETER_VALUE,
                  "--old-bindir is for builds before release 0.6.0, not for %s", run->from);
        diag_hint(diag, "Pass --from 0.6, or leave out --old-bindir.");
        return STATUS_INVALID;
    }
    TRY(read_settings(run, &settings, diag));
    struct carry_options options = {.settings = &settings,
                                    .old_bindir = run->old_bindir,
                                    .member_homes = run->member_homes};
    return carry(&options, &run->arena, diag);
}

static enum status
open_pages(struct conversion *run, struct diag *diag)
{
    struct settings settings;
    struct root_info root;
    TRY(read_settings(run, &settings, diag));
    TRY(take_directory(run, diag));
    TRY(link_locks_take(run->env.vfs, run->data_dir, &run->link_locks, diag));
    TRY(restore_install_resume(&run->env, run->data_dir, diag));
    TRY(data_key_open(&run->env, &settings, &run->env.cipher, diag));
    struct pages_options options = {.env = &run->env,
                                    .dir = arena_printf(&run->arena, "%s/pages", run->data_dir),
                                    .page_size = (uint32_t)settings.storage_page_size,
                                    .pool_pages = POOL_PAGES};
    TRY(pages_open(&options, &run->pages, &root, diag));
    if (!root.found) {
        diag_fail(diag, STATUS_INVALID, SQLSTATE_OBJECT_NOT_IN_PREREQUISITE_STATE,
                  "\"%s\" has no checkpoint yet", run->data_dir);
        diag_hint(diag, "Start the server, and stop it cleanly.");
        return STATUS_INVALID;
    }
    return STATUS_OK;
}

static enum status
convert(struct conversion *run, struct diag *diag)
{
    struct release_text own = release_text(release_running()->version);
    if (!names_version(run->to, release_running()->version)) {
        diag_fail(diag, STATUS_INVALID, SQLSTATE_INVALID_PARAMETER_VALUE,
                  "this program converts to %s, not to %s", own.text, run->to);
        diag_hint(diag,
                  "Install RustyDB %s, and repeat this as root or with its rusty-db-upgrade.",
                  run->to);
        return STATUS_INVALID;
    }
    if (run->old_bindir != NULL) {
        return carry_over(run, diag);
    }
    TRY(open_pages(run, diag));
    uint32_t cluster = pages_versions(run->pages).cluster;
    if (!names_version(run->from, cluster)) {
        diag_fail(diag, STATUS_INVALID, SQLSTATE_INVALID_PARAMETER_VALUE,
                  "the data directory has cluster version %s, not %s",
                  release_text(cluster).text, run->from);
        diag_hint(diag, "Pass --from %s.", release_text(cluster).text);
        return STATUS_INVALID;
    }
    TRY(release_check_cluster(cluster, diag));
    uint64_t count = 0;
    TRY(pages_convert(run->pages, STEP_BYTES / pages_page_size(run->pages), &count, diag));
    printf("\"%s\" has page format %u; %" PRIu64 " pages were rewritten.\n", run->data_dir,
           pages_versions(run->pages).page_format, count);
    if (cluster != release_running()->version) {
        printf("When all nodes run RustyDB %s, run `rusty-db-cluster finalize`.\n", own.text);
    }
    return STATUS_OK;
}

/* ---- the program of a later release ---- */

struct release_search {
    const char *wanted; /* as --to gives it */
    uint32_t found;     /* the newest release that it names; 0: none */
};

/* vfs_name_fn */
static void
note_release(void *arg, const char *name)
{
    struct release_search *search = arg;
    uint32_t version = release_parse(name);
    if (version > release_running()->version && names_version(search->wanted, version)) {
        search->found = MAX(search->found, version);
    }
}

/* Returns the exit status of `program`, which gets SIGTERM if this process ends first. */
static int
run_program(const char *program, char **argv)
{
    int status = 0;
    pid_t parent = getpid(), child = fork();
    if (child == 0) {
        if (prctl(PR_SET_PDEATHSIG, SIGTERM) == 0 && getppid() == parent) {
            (void)execv(program, argv);
        }
        fprintf(stderr, "rusty-db-upgrade: cannot run %s: %s\n", program, strerror(errno));
        _exit(EXIT_REFUSED);
    }
    return child > 0 && waitpid(child, &status, 0) == child && WIFEXITED(status)
               ? WEXITSTATUS(status)
               : EXIT_REFUSED;
}

/* If this program is that of INSTALL_DIR/current, and --to names a later release beside it,
 * that release converts and becomes the current one: this one could not open the result.
 * Returns the exit status, or -1 if there is no such release. */
static int
hand_over(const char *to, char **argv)
{
    char own[PATH_MAX], current[PATH_MAX];
    struct release_search search = {.wanted = to};
    if (names_version(to, release_running()->version) ||
        realpath("/proc/self/exe", own) == NULL) {
        return -1;
    }
    char *folder = dirname(dirname(own)), *slash = strrchr(folder, '/');
    if (slash == NULL || slash == folder) {
        return -1;
    }
    char root[PATH_MAX / 2], link[PATH_MAX], path[PATH_MAX];
    snprintf(root, sizeof(root), "%.*s", (int)(slash - folder), folder);
    snprintf(link, sizeof(link), "%s/current", root);
    if (realpath(link, current) == NULL || strcmp(current, folder) != 0 ||
        vfs_list(vfs_system(), root, note_release, &search, NULL) != STATUS_OK ||
        search.found == 0 || access(root, W_OK) != 0) {
        return -1;
    }
    struct release_text later = release_text(search.found);
    snprintf(path, sizeof(path), "%s/%s/bin/rusty-db-upgrade", root, later.text);
    int status = run_program(path, argv);
    if (status != EXIT_OK) {
        return status;
    }
    snprintf(path, sizeof(path), "%s/current.new", root);
    (void)unlink(path); /* of a run that was killed */
    if (symlink(later.text, path) != 0 || rename(path, link) != 0 ||
        vfs_sync_dir(vfs_system(), root, NULL) != STATUS_OK) {
        fprintf(stderr, "rusty-db-upgrade: cannot point %s to %s: %s\n", link, later.text,
                strerror(errno));
        return EXIT_REFUSED;
    }
    printf("%s is RustyDB %s now, for all instances of this machine.\n", link, later.text);
    return EXIT_OK;
}

/* ---- the command ---- */

static int
run_conversion(struct conversion *run)
{
    struct diag diag = {0};
    arena_init(&run->arena);
    run->env = (struct env){.vfs = vfs_system(), .clock = clock_system()};
    enum status status = convert(run, &diag);
    if (status != STATUS_OK) {
        diag_print(&diag, "rusty-db-upgrade");
    }
    pages_close(run->pages);
    cipher_delete(run->env.cipher);
    link_locks_release(&run->link_locks);
    vfs_close(run->lock);
    arena_deinit(&run->arena);
    return status == STATUS_OK ? EXIT_OK : EXIT_REFUSED;
}

int
main(int argc, char **argv)
{
    static const struct option options[] = {{"from", required_argument, NULL, 0},
                                            {"to", required_argument, NULL, 1},
                                            {"data-dir", required_argument, NULL, 2},
                                            {"config", required_argument, NULL, 3},
                                            {"old-bindir", required_argument, NULL, 'o'},
                                            {"member-home", required_argument, NULL, 'm'},
                                            {"version", no_argument, NULL, 'v'},
                                            {"help", no_argument, NULL, 'h'},
                                            {NULL, 0, NULL, 0}};
    const char *homes[CLUSTER_MEMBERS_MAX];
    struct conversion run = {.member_homes.texts = homes};
    const char **values[] = {&run.from, &run.to, &run.data_dir, &run.config};
    inherited_state_reset();
    for (int option = 0; (option = getopt_long(argc, argv, "", options, NULL)) != -1;) {
        if (option == 'v') {
            printf("rusty-db-upgrade %s\n", release_text(release_running()->version).text);
            return EXIT_OK;
        }
        if (option == 'o') {
            run.old_bindir = optarg;
        } else if (option == 'm' && run.member_homes.count < ARRAY_SIZE(homes)) {
            homes[run.member_homes.count++] = optarg;
        } else if (option < (int)ARRAY_SIZE(values)) {
            *values[option] = optarg;
        } else {
            return usage(option == 'h' ? stdout : stderr);
        }
    }
    for (size_t i = 0; i < ARRAY_SIZE(values); i++) {
        if (*values[i] == NULL || **values[i] == '\0') {
            fprintf(stderr, "rusty-db-upgrade: --%s is missing\n", options[i].name);
            return usage(stderr);
        }
    }
    if (optind < argc) {
        fprintf(stderr, "rusty-db-upgrade: unexpected argument \"%s\"\n", argv[optind]);
        return usage(stderr);
    }
    if (run.member_homes.count > 0 && run.old_bindir == NULL) {
        fprintf(stderr, "rusty-db-upgrade: --member-home needs --old-bindir\n");
        return usage(stderr);
    }
    int status = hand_over(run.to, argv);
    return status >= 0 ? status : run_conversion(&run);
}
