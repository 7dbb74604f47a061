/* preflight.c: see preflight.h. SPDX-License-Identifier: Apache-2.0 */
#include "node/preflight.h"
#include "base/address.h"
#include "cluster/membership/identity.h"
#include "node/security/data_key.h"
#include "storage/page/root_format.h"

#include <errno.h>
#include <fcntl.h>
#include <libgen.h>
#include <stdio.h>
#include <sys/stat.h>
#include <unistd.h>

#define WARNING "rusty-db-server: WARNING: "

static bool
is_writable_folder(const char *path, struct arena *arena)
{
    return faccessat(AT_FDCWD, arena_printf(arena, "%s/.", path), W_OK, AT_EACCESS) == 0;
}

/* A start makes a missing folder, but not the folder above it. */
static enum status
check_folders(const struct settings *settings, struct arena *arena, struct diag *diag)
{
    const char *data = settings->paths_data_dir;
    const char *const folders[][2] = {{"data_dir", data},
                                      {"logs_dir", settings->paths_logs_dir},
                                      {"run_dir", settings->paths_run_dir},
                                      {"data_dir", arena_printf(arena, "%s/pages", data)},
                                      {"data_dir", arena_printf(arena, "%s/raft", data)},
                                      {"data_dir", arena_printf(arena, "%s/wal", data)}};
    for (size_t i = 0; i < ARRAY_SIZE(folders); i++) {
        struct stat there;
        const char *path = folders[i][1];
        if (lstat(path, &there) != 0) {
            path = dirname(arena_strdup(arena, path));
        }
        if ((i == 0 || strcmp(path, data) != 0) && !is_writable_folder(path, arena)) {
            enum status status = diag_errno(diag, errno, "write into \"%s\"", path);
            diag_hint(diag, "Make this folder for the server's user, or change [paths] %s.",
                      folders[i][0]);
            return status;
        }
    }
    return STATUS_OK;
}

static enum status
check_data(const struct settings *settings, struct arena *arena, struct diag *diag)
{
    struct env env = {.vfs = vfs_system()};
    struct cluster_identity identity;
    const char *data = settings->paths_data_dir;
    const char *root = arena_printf(arena, "%s/pages/root", data);
    TRY(root_check_format(env.vfs, root, diag));
    TRY(root_check_page_size(env.vfs, root, (uint32_t)settings->storage_page_size, diag));
    TRY(data_key_check_directory(&env, settings, diag));
    return identity_exists(&env, data)
               ? identity_read(&env, arena_printf(arena, "%s/raft", data),
                               settings->clustering_cluster_name, settings->instance_name,
                               &identity, diag)
               : STATUS_OK;
}

static bool
server_runs(const struct settings *settings)
{
    struct vfs_file *dir = NULL;
    bool runs =
        vfs_open(vfs_system(), settings->paths_data_dir, VFS_READ, &dir, NULL) == STATUS_OK &&
        vfs_lock(dir, NULL) == STATUS_CONFLICT;
    vfs_close(dir);
    return runs;
}

static enum status
try_listening(const char *host, int64_t port, struct diag *diag)
{
    int fd = -1;
    TRY(address_listen(host, (uint16_t)port, &fd, diag));
    close(fd);
    return STATUS_OK;
}

/* A port is no error, because a service manager may also grant the right to a low one. */
static enum status
check_listeners(const struct settings *settings, struct diag *diag)
{
    const struct {
        const char *section, *host;
        int64_t port;
    } listeners[] = {
        {"server", settings->server_listen_host, settings->server_listen_port},
        {"server", settings->server_listen_host, settings->server_api_port},
        {"server", settings->server_listen_host, settings->clustering_listen_port},
        {"metrics", settings->metrics_listen_host, settings_metrics_port(settings)}};
    bool has_ports = server_runs(settings);
    for (size_t i = 0; i < ARRAY_SIZE(listeners) && listeners[i].port != 0; i++) {
        struct diag warning = {0};
        enum status status = try_listening(listeners[i].host, 0, diag);
        if (status != STATUS_OK) {
            diag_hint(diag, "Set [%s] listen_host to an address of this machine, or to \"*\".",
                      listeners[i].section);
            return status;
        }
        if (!has_ports &&
            try_listening(listeners[i].host, listeners[i].port, &warning) != STATUS_OK) {
            fprintf(stderr, WARNING "a start would fail now: %s\n", warning.message);
        }
    }
    return STATUS_OK;
}

enum status
preflight_check(const struct settings *settings, const struct member *founders,
                unsigned founder_count, struct arena *arena, struct diag *diag)
{
    TRY(check_folders(settings, arena, diag));
    TRY(check_data(settings, arena, diag));
    TRY(check_listeners(settings, diag));
    for (unsigned i = 0; i < founder_count; i++) {
        struct address address;
        if (!address_resolve(founders[i].host, &address)) {
            fprintf(stderr,
                    WARNING "member \"%s\" cannot be reached: its host \"%s\" is unknown\n",
                    founders[i].name, founders[i].host);
        }
    }
    return STATUS_OK;
}
