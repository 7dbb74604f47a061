/* carry.c: see carry.h.
 *
 * The exchange of two names is the point of no return. Before it, NAME.exchange holds new data
 * and may be thrown away. After it, NAME.exchange is the old directory, until the directories
 * of the other members are set aside. The scratch folder never holds an original.
 * SPDX-License-Identifier: Apache-2.0 */
#include "backup/carry.h"
#include "backup/carry_sql.h"
#include "backup/old_cluster.h"
#include "backup/scratch_node.h"
#include "backup/tool.h"
#include "base/clock.h"
#include "base/errors.h"
#include "base/thread.h"
#include "cluster/membership/restore_mark.h"
#include "node/node.h"
#include "node/security/data_key.h"

#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <libgen.h>
#include <limits.h>
#include <signal.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <unistd.h>

#define KEPT_ENDING ".format-1"
#define EXCHANGE_ENDING ".exchange"
#define SCRATCH_ENDING ".scratch"
#define START_TRIES 1200
#define START_RETRY_US 100000

struct carrying {
    const struct carry_options *options;
    struct arena *arena;
    struct env env;
    struct cleanup *cleanup;
    const char *data_dir, *exchange_dir, *scratch_dir;
    bool is_exchanged; /* by an earlier run */
    struct old_cluster cluster;
    unsigned self;
    struct vfs_file *locks[CLUSTER_MEMBERS_MAX];
};

static const char *
join(struct carrying *c, const char *start, const char *ending)
{
    return arena_printf(c->arena, "%s%s", start, ending);
}

static bool
exists(const char *path)
{
    struct stat there;
    return lstat(path, &there) == 0 || errno != ENOENT;
}

static const char *
parent_of(struct carrying *c, const char *path)
{
    return dirname(arena_strdup(c->arena, path));
}

static enum status
move(struct carrying *c, const char *from, const char *to, struct diag *diag)
{
    if (rename(from, to) != 0) {
        return diag_errno(diag, errno, "rename \"%s\" to \"%s\"", from, to);
    }
    return vfs_sync_dir(c->env.vfs, parent_of(c, to), diag);
}

/* ---- the members ---- */

/* A link stays, and the folder that it names is replaced. */
static const char *
real_dir(struct carrying *c, const char *path)
{
    char real[PATH_MAX];
    return arena_strdup(c->arena, realpath(path, real) != NULL ? real : path);
}

static enum status
check_renamable(struct carrying *c, const char *dir, struct diag *diag)
{
    struct stat inner, outer;
    const char *parent = parent_of(c, dir), *kept = join(c, dir, KEPT_ENDING);
    if (stat(dir, &inner) != 0 || stat(parent, &outer) != 0 || inner.st_dev != outer.st_dev ||
        access(parent, W_OK) != 0) {
        diag_fail(diag, STATUS_INVALID, SQLSTATE_INSUFFICIENT_PRIVILEGE,
                  "\"%s\" cannot be renamed", dir);
        diag_hint(diag, "The directory must be no mount point, and its owner must be able to "
                        "write to the folder above it.");
        return STATUS_INVALID;
    }
    if (exists(kept)) {
        diag_fail(diag, STATUS_CONFLICT, SQLSTATE_DUPLICATE_OBJECT, "\"%s\" is in the way",
                  kept);
        diag_hint(diag, "Move it elsewhere: the old directory will get that name.");
        return STATUS_CONFLICT;
    }
    return STATUS_OK;
}

/* The old server locks this file. */
static enum status
lock_member(struct carrying *c, unsigned no, const char *dir, struct diag *diag)
{
    const char *path = join(c, dir, "/lock");
    enum status status = open_locked(exists(path) ? path : dir, VFS_READ, &c->locks[no], diag);
    if (status == STATUS_CONFLICT) {
        diag_fail(diag, status, SQLSTATE_LOCK_FILE_EXISTS,
                  "a server or another conversion is running on \"%s\"", dir);
        diag_hint(diag, "Stop all members of the old cluster.");
    }
    return status;
}

/* The old server read the seeds only at its first start, but the new cluster goes by them. */
static enum status
check_seeds(struct carrying *c, const struct settings *settings, struct diag *diag)
{
    if (MAX(settings->clustering_seeds.count, 1U) == c->cluster.count) {
        return STATUS_OK;
    }
    diag_fail(diag, STATUS_INVALID, SQLSTATE_CONFIG_FILE_ERROR,
              "the old cluster has %u members, and the configuration of \"%s\" names others",
              c->cluster.count, settings->instance_name);
    diag_hint(diag, "List the members in [clustering] seeds.");
    return STATUS_INVALID;
}

static enum status
take_member(struct carrying *c, unsigned no, const char *dir, const struct settings *settings,
            struct diag *diag)
{
    c->cluster.members[no].data_dir = dir;
    c->cluster.members[no].settings = settings;
    TRY(lock_member(c, no, dir, diag));
    TRY(check_seeds(c, settings, diag));
    return check_renamable(c, dir, diag);
}

static enum status
refuse_format(const char *dir, struct diag *diag)
{
    diag_fail(diag, STATUS_INVALID, SQLSTATE_WRONG_OBJECT_TYPE,
              "\"%s\" is no data directory of a build before release 0.6.0", dir);
    diag_hint(diag, "Only such directories take --old-bindir and --member-home.");
    return STATUS_INVALID;
}

static enum status
find_self(struct carrying *c, struct diag *diag)
{
    const char *dir = c->data_dir, *kept = join(c, dir, KEPT_ENDING);
    c->is_exchanged = !old_directory_is(dir, c->arena);
    if (c->is_exchanged) {
        dir = exists(c->exchange_dir) ? c->exchange_dir : kept;
        if (!exists(join(c, c->data_dir, "/pages/root")) || !old_directory_is(dir, c->arena)) {
            return refuse_format(c->data_dir, diag);
        }
    }
    TRY(old_cluster_read(dir, c->arena, &c->cluster, &c->self, diag));
    return c->is_exchanged ? lock_member(c, c->self, dir, diag)
                           : take_member(c, c->self, dir, c->options->settings, diag);
}

static enum status
find_member(struct carrying *c, const char *home, struct diag *diag)
{
    struct settings *settings = arena_new(c->arena, struct settings);
    struct old_cluster cluster;
    unsigned no = 0;
    TRY(settings_load(c->env.vfs, home, c->arena, settings, diag));
    const char *dir = real_dir(c, settings->paths_data_dir);
    if (!old_directory_is(dir, c->arena)) {
        return c->is_exchanged ? STATUS_OK : refuse_format(dir, diag);
    }
    TRY(old_cluster_read(dir, c->arena, &cluster, &no, diag));
    if (!old_cluster_equal(&cluster, &c->cluster) || c->locks[no] != NULL) {
        diag_fail(diag, STATUS_INVALID, SQLSTATE_INVALID_PARAMETER_VALUE,
                  "\"%s\" is no other member of the same cluster", home);
        diag_hint(diag, "Give --member-home once for each of the other members.");
        return STATUS_INVALID;
    }
    return take_member(c, no, dir, settings, diag);
}

static enum status
check_majority(const struct carrying *c, struct diag *diag)
{
    if (2 * (c->options->member_homes.count + 1) > c->cluster.count) {
        return STATUS_OK;
    }
    diag_fail(diag, STATUS_INVALID, SQLSTATE_OBJECT_NOT_IN_PREREQUISITE_STATE,
              "only a majority of the %u members is sure to have all commits",
              c->cluster.count);
    diag_hint(diag, "Stop all members, and name the home of each other one with "
                    "--member-home. One run carries the whole cluster over.");
    return STATUS_INVALID;
}

/* ---- the new data ---- */

/* The pages get the size and the encryption that the member's configuration asks for. */
static enum status
make_home(struct carrying *c, const char *home, unsigned *sql_port_out, struct diag *diag)
{
    const struct settings *settings = c->options->settings;
    const char *conf = join(c, home, "/conf");
    unsigned ports[PORT_COUNT];
    TRY(vfs_make_dir(c->env.vfs, home, diag));
    TRY(vfs_make_dir(c->env.vfs, conf, diag));
    TRY(scratch_find_ports(ports, PORT_COUNT, diag));
    *sql_port_out = ports[PORT_SQL];
    setenv(settings_variable("storage", "encryption_key_file", c->arena),
           settings->storage_encryption_key_file, 1);
    setenv(settings_variable("storage", "encryption_key_command", c->arena),
           settings->storage_encryption_key_command, 1);
    const char *text = arena_printf(
        c->arena,
        "[server]\nlisten_port = %u\napi_port = %u\n[clustering]\nlisten_port = %u\n"
        "[storage]\npage_size = %" PRId64 "\nencryption_enabled = %s\n"
        "[wal]\nmax_segment_mb = 8\n",
        ports[PORT_SQL], ports[PORT_REST], ports[PORT_PEER], settings->storage_page_size,
        settings->storage_encryption_enabled ? "true" : "false");
    return vfs_write_file(c->env.vfs, conf, "rustydb.toml", text, strlen(text), diag);
}

static enum status
fill_node(struct node *node, unsigned port, struct carry_transfer *transfer, struct diag *diag)
{
    for (int i = 0; i < START_TRIES && transfer->new == NULL; i++) {
        thread_sleep_us(START_RETRY_US);
        transfer->new = node_is_primary(node) ? carry_connect(SCRATCH_HOST, port) : NULL;
    }
    enum status status = transfer->new != NULL
                             ? carry_database(transfer, diag)
                             : diag_fail(diag, STATUS_TIMEOUT, SQLSTATE_CANNOT_CONNECT_NOW,
                                         "the scratch node did not start");
    PQfinish(transfer->new);
    return node_close(node) ? status
                            : diag_fail(diag, STATUS_TIMEOUT, SQLSTATE_OBJECT_IN_USE,
                                        "the scratch node did not stop");
}

static enum status
transfer_to(struct carrying *c, const char *home, struct diag *diag)
{
    struct carry_transfer transfer = {0};
    struct node *node = NULL;
    unsigned port = 0;
    TRY(old_cluster_connect(&c->cluster, c->arena, &transfer.old, diag));
    enum status status = make_home(c, home, &port, diag);
    status = status == STATUS_OK ? node_open(home, &node, diag) : status;
    status = status == STATUS_OK ? fill_node(node, port, &transfer, diag) : status;
    PQfinish(transfer.old);
    TRY(status);
    printf("Copied %" PRIu64 " tables with %" PRIu64 " rows.\n", transfer.table_count,
           transfer.row_count);
    return STATUS_OK;
}

/* Pages without a log and an identity are what a restore leaves. */
static enum status
make_directory(struct carrying *c, const char *node_dir, struct diag *diag)
{
    const char *dir = join(c, c->scratch_dir, "/data");
    TRY(vfs_make_dir(c->env.vfs, dir, diag));
    TRY(move(c, join(c, node_dir, "/pages"), join(c, dir, "/pages"), diag));
    if (c->options->settings->storage_encryption_enabled) {
        TRY(move(c, join(c, node_dir, "/key"), join(c, dir, "/key"), diag));
    }
    TRY(restore_mark_write(&c->env, dir, RESTORE_COMPLETE, diag));
    return move(c, dir, c->exchange_dir, diag);
}

static enum status
discard_earlier_result(struct carrying *c, struct diag *diag)
{
    if (!exists(c->exchange_dir)) {
        return STATUS_OK;
    }
    if (restore_mark_read(&c->env, c->exchange_dir) == RESTORE_COMPLETE) {
        return move(c, c->exchange_dir, join(c, c->scratch_dir, "/discarded"), diag);
    }
    diag_fail(diag, STATUS_CONFLICT, SQLSTATE_DUPLICATE_OBJECT, "\"%s\" is in the way",
              c->exchange_dir);
    diag_hint(diag, "Move it elsewhere: the command needs that name.");
    return STATUS_CONFLICT;
}

static enum status
replace_directory(struct carrying *c, struct diag *diag)
{
    struct old_start start = {.program = join(c, c->options->old_bindir, "/rusty-db-server"),
                              .scratch_dir = c->scratch_dir};
    const char *home = join(c, c->scratch_dir, "/new");
    TRY(discard_earlier_result(c, diag));
    scratch_clear_environment(c->arena);
    unsetenv(
        "NOTIFY_SOCKET");     /* the old servers would report to the caller's service manager */
    signal(SIGPIPE, SIG_IGN); /* for the node's connections */
    enum status status = old_cluster_start(&c->cluster, start, c->arena, diag);
    status = status == STATUS_OK ? transfer_to(c, home, diag) : status;
    old_cluster_stop(&c->cluster);
    TRY(status);
    cleanup_defer(c->cleanup);
    TRY(make_directory(c, join(c, home, "/data"), diag));
    if (renameat2(AT_FDCWD, c->exchange_dir, AT_FDCWD, c->data_dir, RENAME_EXCHANGE) != 0) {
        return diag_errno(diag, errno, "exchange \"%s\" and \"%s\"", c->exchange_dir,
                          c->data_dir);
    }
    return vfs_sync_dir(c->env.vfs, parent_of(c, c->data_dir), diag);
}

/* ---- all of it ---- */

static enum status
set_old_directories_aside(struct carrying *c, struct diag *diag)
{
    for (unsigned i = 0; i < c->cluster.count; i++) {
        const struct old_member *member = &c->cluster.members[i];
        if (i != c->self && member->data_dir != NULL) {
            TRY(move(c, member->data_dir, join(c, member->data_dir, KEPT_ENDING), diag));
            TRY(vfs_make_dir(c->env.vfs, member->data_dir, diag));
        } else if (i != c->self && !c->is_exchanged) {
            printf("Member \"%s\" was not named: give it an empty data directory.\n",
                   member->name);
        }
    }
    const char *kept = join(c, c->data_dir, KEPT_ENDING);
    TRY(exists(c->exchange_dir) ? move(c, c->exchange_dir, kept, diag) : STATUS_OK);
    printf("\"%s\" has the database in the present format. The old directory is \"%s\".\n"
           "Start %s.\n",
           c->data_dir, kept, c->cluster.count > 1 ? "all members" : "the server");
    return STATUS_OK;
}

static enum status
run(struct carrying *c, struct diag *diag)
{
    struct vfs_file *lock = NULL;
    TRY(data_key_check_settings(c->options->settings, diag));
    TRY(find_self(c, diag));
    for (unsigned i = 0; i < c->options->member_homes.count; i++) {
        TRY(find_member(c, c->options->member_homes.texts[i], diag));
    }
    TRY(c->is_exchanged ? STATUS_OK : check_majority(c, diag));
    enum status status = scratch_open(c->cleanup, c->scratch_dir, &lock, diag);
    if (status != STATUS_OK) {
        diag->hint[0] = '\0'; /* it names an option of other programs */
        diag_hint(diag, "Move it elsewhere: the command needs that name.");
        return status;
    }
    status = c->is_exchanged ? STATUS_OK : replace_directory(c, diag);
    status = status == STATUS_OK ? set_old_directories_aside(c, diag) : status;
    scratch_close(c->cleanup, c->scratch_dir, lock);
    return status;
}

enum status
carry(const struct carry_options *options, struct arena *arena, struct diag *diag)
{
    struct carrying c = {.options = options,
                         .arena = arena,
                         .env = {.vfs = vfs_system(), .clock = clock_system()},
                         .cleanup = cleanup_start()};
    c.data_dir = real_dir(&c, options->settings->paths_data_dir);
    c.exchange_dir = join(&c, c.data_dir, EXCHANGE_ENDING);
    c.scratch_dir = join(&c, c.data_dir, SCRATCH_ENDING);
    enum status status = run(&c, diag);
    for (size_t i = 0; i < ARRAY_SIZE(c.locks); i++) {
        vfs_close(c.locks[i]);
    }
    return status;
}
