/* installed.c: see installed.h. SPDX-License-Identifier: Apache-2.0 */
#include "node/operate/installed.h"
#include "base/child.h"
#include "base/errors.h"
#include "base/release.h"

#include <errno.h>
#include <libgen.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <unistd.h>

#define LINK_NAME "current"
#define SERVER "bin/rusty-db-server"

struct file_path {
    char text[PATH_MAX];
};

/* A path that is too long is empty, which names no file. */
static struct file_path
join(const char *dir, const char *name)
{
    struct file_path path;
    if ((size_t)snprintf(path.text, sizeof(path.text), "%s/%s", dir, name) >= PATH_MAX) {
        path.text[0] = '\0';
    }
    return path;
}

static struct file_path
folder_of(const struct settings *settings, uint32_t version)
{
    return join(settings->paths_install_dir, release_text(version).text);
}

/* ---- before a restart ---- */

/* Returns what went wrong, or NULL. `said` gets the server's output as one line. */
static const char *
ask_server(const char *server, const char *home, uint32_t cluster_version,
           char said[DIAG_TEXT_MAX])
{
    struct release_text cluster = release_text(cluster_version);
    const char *argv[] = {server, "--home", home, "--check-upgrade", cluster.text, NULL};
    int output = -1;
    const char *why = child_run((struct child){.argv = argv, .with_errors = true}, &output);
    ssize_t size = output < 0 ? 0 : read(output, said, DIAG_TEXT_MAX - 1);
    said[MAX(size, 0)] = '\0';
    for (char *at = said; (at = strchr(at, '\n')) != NULL;) {
        *at = ' ';
    }
    if (output >= 0) {
        close(output);
    }
    return why;
}

enum status
installed_check(const struct settings *settings, uint32_t version, uint32_t cluster_version,
                struct diag *diag)
{
    struct file_path folder = folder_of(settings, version), server = join(folder.text, SERVER);
    char said[DIAG_TEXT_MAX] = "", wanted[64];
    snprintf(wanted, sizeof(wanted), "rusty-db-server %s ", release_text(version).text);
    bool is_there = access(server.text, X_OK) == 0;
    const char *why = is_there ? ask_server(server.text, settings->home, cluster_version, said)
                               : strerror(errno);
    bool is_that_version = strstr(said, wanted) != NULL;
    if (why == NULL && is_that_version) {
        return STATUS_OK;
    }
    diag_fail(diag, STATUS_CONFLICT, SQLSTATE_OBJECT_NOT_IN_PREREQUISITE_STATE,
              is_that_version ? "RustyDB %s would not start on node \"%s\""
                              : "RustyDB %s is not installed on node \"%s\"",
              release_text(version).text, settings->instance_name);
    diag_detail(diag, "%s: %s", server.text, said[0] != '\0' || why == NULL ? said : why);
    if (!is_that_version) {
        diag_hint(diag, "Unpack that release as %s there, or set [paths] install_dir.",
                  folder.text);
    }
    return STATUS_CONFLICT;
}

enum status
installed_choose(const struct settings *settings, uint32_t version, struct diag *diag)
{
    struct file_path link = join(settings->home, LINK_NAME);
    struct file_path fresh = join(settings->home, LINK_NAME ".new"), root;
    (void)unlink(fresh.text); /* of a try that was interrupted */
    if (realpath(settings->paths_install_dir, root.text) == NULL ||
        symlink(join(root.text, release_text(version).text).text, fresh.text) != 0 ||
        rename(fresh.text, link.text) != 0) {
        return diag_errno(diag, errno, "make the link \"%s\"", link.text);
    }
    return vfs_sync_dir(vfs_system(), settings->home, diag);
}

/* ---- at a start ---- */

/* When a link itself was made; 0 if there is none. */
static int64_t
made_ns(const char *path)
{
    struct stat link;
    return lstat(path, &link) == 0 ? link.st_mtim.tv_sec * 1000000000 + link.st_mtim.tv_nsec
                                   : 0;
}

static bool
is_this_program(const char *path)
{
    struct stat own, other;
    return stat("/proc/self/exe", &own) == 0 && stat(path, &other) == 0 &&
           own.st_dev == other.st_dev && own.st_ino == other.st_ino;
}

static void
make_way_for(const char *folder, char **argv)
{
    struct file_path server = join(folder, SERVER);
    char *own_name = argv[0];
    fprintf(stderr, "RustyDB %s makes way for %s\n",
            release_text(release_running()->version).text, server.text);
    argv[0] = server.text;
    (void)execv(server.text, argv);
    argv[0] = own_name;
    fprintf(stderr, "rusty-db-server: cannot run %s: %s\n", server.text, strerror(errno));
}

void
installed_exec(const char *home, char **argv)
{
    make_way_for(join(home, LINK_NAME).text, argv);
}

/* Is HOME/current at least as new as the operator's link? `version_out` is what it names. */
static bool
home_link_counts(const char *home, uint32_t *version_out)
{
    struct file_path link = join(home, LINK_NAME), folder = {0};
    if (readlink(link.text, folder.text, sizeof(folder.text) - 1) <= 0) {
        return false;
    }
    const char *slash = strrchr(folder.text, '/');
    *version_out = release_parse(slash == NULL ? "" : slash + 1);
    return made_ns(link.text) >= made_ns(join(dirname(folder.text), LINK_NAME).text);
}

uint32_t
installed_chosen(const char *home)
{
    uint32_t version = 0;
    return home_link_counts(home, &version) ? version : 0;
}

struct misplaced_link {
    struct file_path current; /* INSTALL_DIR/current */
    struct file_path newest;  /* empty: there is none */
    int64_t newest_ns;
};

/* vfs_name_fn */
static void
note_misplaced(void *arg, const char *name)
{
    struct misplaced_link *search = arg;
    struct file_path link = join(search->current.text, name);
    if (release_parse(name) != 0 && made_ns(link.text) > search->newest_ns &&
        access(join(link.text, SERVER).text, X_OK) == 0) {
        search->newest = link;
        search->newest_ns = made_ns(link.text);
    }
}

/* `ln -sf INSTALL_DIR/0.6.0 INSTALL_DIR/current`, without -n, leaves `current` as it is and
 * makes the link current/0.6.0. The maintenance guide rolls back with that command. */
static void
follow_misplaced_link(char **argv)
{
    struct file_path own;
    if (realpath("/proc/self/exe", own.text) == NULL) {
        return;
    }
    struct misplaced_link search = {.current =
                                        join(dirname(dirname(dirname(own.text))), LINK_NAME)};
    search.newest_ns = made_ns(search.current.text);
    if (is_this_program(join(search.current.text, SERVER).text) &&
        vfs_list(vfs_system(), search.current.text, note_misplaced, &search, NULL) ==
            STATUS_OK &&
        search.newest.text[0] != '\0' &&
        !is_this_program(join(search.newest.text, SERVER).text)) {
        fprintf(stderr, "%s was not moved, because ln lacked -n; run `ln -sfn` for the tools\n",
                search.current.text);
        make_way_for(search.newest.text, argv);
    }
}

void
installed_follow_links(const char *home, char **argv)
{
    uint32_t version = 0;
    if (!home_link_counts(home, &version)) {
        follow_misplaced_link(argv);
    } else if (version != release_running()->version &&
               !is_this_program(join(join(home, LINK_NAME).text, SERVER).text)) {
        installed_exec(home, argv);
    }
}
