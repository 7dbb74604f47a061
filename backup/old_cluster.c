/* old_cluster.c: see old_cluster.h.
 *
 * One member alone may lack acknowledged commits, and cannot tell which of its entries were
 * agreed. So a majority elects a primary, at the peer ports that the old log names.
 * SPDX-License-Identifier: Apache-2.0 */
#include "backup/old_cluster.h"
#include "backup/carry_sql.h"
#include "backup/cleanup.h"
#include "backup/scratch_node.h"
#include "base/address.h"
#include "base/codec.h"
#include "base/durable_file.h"
#include "base/errors.h"
#include "base/thread.h"
#include "node/backup/head.h"
#include "storage/page/root_format.h"

#include <errno.h>
#include <fcntl.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/prctl.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

#define IDENTITY_MAGIC "RDBIDEN1"
#define MEMBERS_MAGIC "RDBMEMB1"
#define EXIT_NOT_STARTED 127
#define RETRY_US 100000
#define PORT_TRIES 30   /* the servers of a killed run hold their ports for a moment */
#define TRIES_MAX 36000 /* an hour: the servers may replay a long log first */

/* ---- a directory ---- */

static enum status
read_raft_file(const char *data_dir, const char *name, const char *magic, struct arena *arena,
               struct reader *content_out, struct diag *diag)
{
    struct buf bytes = BUF_EMPTY;
    enum status status = durable_file_read(
        vfs_system(), arena_printf(arena, "%s/raft", data_dir), name, magic, &bytes, diag);
    *content_out = reader_make(arena_copy(arena, buf_slice(&bytes)));
    buf_deinit(&bytes);
    return status == STATUS_NOT_FOUND
               ? diag_errno(diag, ENOENT, "read \"%s/raft/%s\"", data_dir, name)
               : status;
}

/* A root of a later release is foreign, too; but no release has this list of members. */
bool
old_directory_is(const char *data_dir, struct arena *arena)
{
    struct reader members;
    const char *root = arena_printf(arena, "%s/pages/root", data_dir);
    return root_check_format(vfs_system(), root, NULL) == STATUS_UNSUPPORTED &&
           read_raft_file(data_dir, "members", MEMBERS_MAGIC, arena, &members, NULL) ==
               STATUS_OK;
}

/* In libraft's encoding: the id, the text "name host port", and the role. */
static bool
read_member(struct reader *in, struct arena *arena, struct old_member *member_out)
{
    (void)read_u64(in);
    char *address = arena_strdup(arena, read_cstring(in));
    (void)read_u8(in);
    member_out->name = strsep(&address, " ");
    member_out->host = strsep(&address, " ");
    member_out->peer_port = address != NULL ? (unsigned)strtoul(address, NULL, 10) : 0;
    return !in->failed && member_out->peer_port != 0;
}

enum status
old_cluster_read(const char *data_dir, struct arena *arena, struct old_cluster *cluster_out,
                 unsigned *self_out, struct diag *diag)
{
    struct reader identity, members;
    *cluster_out = (struct old_cluster){0};
    TRY(read_raft_file(data_dir, "identity", IDENTITY_MAGIC, arena, &identity, diag));
    TRY(read_raft_file(data_dir, "members", MEMBERS_MAGIC, arena, &members, diag));
    (void)read_slice(&identity, 2 * sizeof(uint64_t)); /* Raft id and incarnation */
    struct slice cluster_name = read_bytes(&identity), node_name = read_bytes(&identity);
    cluster_out->name = arena_strndup(arena, cluster_name.data, cluster_name.size);
    (void)read_u8(&members); /* the version of the encoding */
    uint64_t count = read_u64(&members);
    bool is_whole = !identity.failed && count <= CLUSTER_MEMBERS_MAX, has_self = false;
    for (unsigned i = 0; is_whole && i < count; i++) {
        struct old_member *member = &cluster_out->members[cluster_out->count++];
        is_whole = read_member(&members, arena, member);
        if (is_whole && slice_equal(slice_from_text(member->name), node_name)) {
            *self_out = i;
            has_self = true;
        }
    }
    return is_whole && has_self
               ? STATUS_OK
               : diag_fail(diag, STATUS_CORRUPT, SQLSTATE_DATA_CORRUPTED,
                           "the list of members in \"%s\" cannot be read", data_dir);
}

bool
old_cluster_equal(const struct old_cluster *one, const struct old_cluster *other)
{
    bool is_equal = strcmp(one->name, other->name) == 0 && one->count == other->count;
    for (unsigned i = 0; is_equal && i < one->count; i++) {
        is_equal = strcmp(one->members[i].name, other->members[i].name) == 0 &&
                   strcmp(one->members[i].host, other->members[i].host) == 0 &&
                   one->members[i].peer_port == other->members[i].peer_port;
    }
    return is_equal;
}

/* ---- a copy ---- */

struct copying {
    const char *from, *to;
    struct arena *arena;
    enum status status;
    struct diag *diag;
};

static void
copy_file(void *arg, const char *name)
{
    struct copying *copying = arg;
    const char *from = arena_printf(copying->arena, "%s/%s", copying->from, name);
    struct stat there;
    if (copying->status == STATUS_OK && (stat(from, &there) != 0 || !S_ISDIR(there.st_mode))) {
        copying->status =
            vfs_copy(vfs_system(), from,
                     arena_printf(copying->arena, "%s/%s", copying->to, name), copying->diag);
    }
}

static enum status
copy_data(const struct old_member *member, struct arena *arena, struct diag *diag)
{
    static const char *const folders[] = {"pages", "wal", "raft"};
    TRY(vfs_make_dir(vfs_system(), arena_printf(arena, "%s/data", member->home), diag));
    for (size_t i = 0; i < ARRAY_SIZE(folders); i++) {
        struct copying copying = {
            .from = arena_printf(arena, "%s/%s", member->data_dir, folders[i]),
            .to = arena_printf(arena, "%s/data/%s", member->home, folders[i]),
            .arena = arena,
            .diag = diag};
        TRY(vfs_make_dir(vfs_system(), copying.to, diag));
        TRY(vfs_list(vfs_system(), copying.from, copy_file, &copying, diag));
        TRY(copying.status);
    }
    return STATUS_OK;
}

static void
append_text_key(struct buf *out, const char *key, const char *value)
{
    static const char plain[] = "\"\\\n\t\r\b\f", escaped[] = "\"\\ntrbf";
    buf_printf(out, "%s = \"", key);
    for (; *value != '\0'; value++) {
        const char *special = strchr(plain, *value);
        buf_append_text(out, special != NULL ? "\\" : "");
        buf_append(out, special != NULL ? &escaped[special - plain] : value, 1);
    }
    buf_append_text(out, "\"\n");
}

/* The member's own file may have keys that the old server does not know. */
static enum status
write_configuration(const char *cluster_name, struct old_member *member,
                    const unsigned ports[PORT_COUNT], struct arena *arena, struct diag *diag)
{
    const char *conf = arena_printf(arena, "%s/conf", member->home);
    TRY(vfs_make_dir(vfs_system(), conf, diag));
    member->sql_port = ports[PORT_SQL];
    struct buf text = BUF_EMPTY;
    buf_append_text(&text, "[instance]\n");
    append_text_key(&text, "name", member->name);
    buf_printf(&text, "[server]\nlisten_port = %u\napi_port = %u\n", ports[PORT_SQL],
               ports[PORT_REST]);
    append_text_key(&text, "listen_host", member->host);
    buf_printf(&text, "[clustering]\nlisten_port = %u\n", member->peer_port);
    append_text_key(&text, "cluster_name", cluster_name);
    buf_printf(&text, "[storage]\npage_size = %lld\n[wal]\nmax_segment_mb = %lld\n",
               (long long)member->settings->storage_page_size,
               (long long)member->settings->wal_max_segment_mb);
    enum status status =
        vfs_write_file(vfs_system(), conf, "rustydb.toml", text.data, text.size, diag);
    buf_deinit(&text);
    return status;
}

/* ---- the servers ---- */

/* The copies would take a running member for their own, and change its log. */
static enum status
check_stopped(const struct old_member *member, struct diag *diag)
{
    int fd = -1;
    uint16_t port = (uint16_t)member->peer_port;
    for (unsigned tries = 0;
         tries < PORT_TRIES && address_listen(member->host, port, &fd, NULL) == STATUS_CONFLICT;
         tries++) {
        thread_sleep_us(RETRY_US);
    }
    enum status status = fd >= 0 ? STATUS_OK : address_listen(member->host, port, &fd, diag);
    if (status != STATUS_OK) {
        diag_while(diag, "checking the peer port of member \"%s\"", member->name);
        diag_hint(diag, "Stop all members of the old cluster.");
        return status;
    }
    close(fd);
    return STATUS_OK;
}

static const char *
output_path(const struct old_member *member, struct arena *arena)
{
    return arena_printf(arena, "%s/server.out", member->home);
}

static enum status
start_server(struct old_member *member, const char *program, struct arena *arena,
             struct diag *diag)
{
    const char *path = output_path(member, arena);
    int output = open(path, O_WRONLY | O_CREAT | O_CLOEXEC, S_IRUSR | S_IWUSR);
    if (output < 0) {
        return diag_errno(diag, errno, "create \"%s\"", path);
    }
    pid_t parent = getpid(), pid = fork();
    if (pid == 0) {
        cleanup_unblock_signals();
        if (prctl(PR_SET_PDEATHSIG, SIGKILL) == 0 && getppid() == parent &&
            dup2(output, STDOUT_FILENO) >= 0 && dup2(output, STDERR_FILENO) >= 0) {
            execl(program, program, "--home", member->home, (char *)NULL);
            perror(program);
        }
        _exit(EXIT_NOT_STARTED);
    }
    int error = errno;
    close(output);
    member->pid = MAX(pid, 0);
    return pid > 0 ? STATUS_OK : diag_errno(diag, error, "run \"%s\"", program);
}

enum status
old_cluster_start(struct old_cluster *cluster, struct old_start start, struct arena *arena,
                  struct diag *diag)
{
    for (unsigned i = 0; i < cluster->count; i++) {
        struct old_member *member = &cluster->members[i];
        TRY(check_stopped(member, diag));
        if (member->data_dir != NULL) {
            member->home = arena_printf(arena, "%s/old-%u", start.scratch_dir, i);
            TRY(vfs_make_dir(vfs_system(), member->home, diag));
            TRY(copy_data(member, arena, diag));
        }
    }
    unsigned ports[CLUSTER_MEMBERS_MAX * PORT_COUNT];
    TRY(scratch_find_ports(ports, cluster->count * PORT_COUNT, diag));
    for (size_t i = 0; i < cluster->count; i++) {
        struct old_member *member = &cluster->members[i];
        if (member->data_dir != NULL) {
            TRY(write_configuration(cluster->name, member, &ports[i * PORT_COUNT], arena,
                                    diag));
            TRY(start_server(member, start.program, arena, diag));
        }
    }
    return STATUS_OK;
}

static enum status
check_running(struct old_member *member, struct arena *arena, struct diag *diag)
{
    if (waitpid(member->pid, NULL, WNOHANG) == 0) {
        return STATUS_OK;
    }
    member->pid = 0;
    char said[DIAG_TEXT_MAX] = "";
    FILE *output = fopen(output_path(member, arena), "re");
    if (output != NULL) {
        said[fread(said, 1, sizeof(said) - 1, output)] = '\0';
        (void)fclose(output); /* it was only read */
    }
    diag_fail(diag, STATUS_IO, SQLSTATE_IO_ERROR, "the old server of member \"%s\" has ended",
              member->name);
    diag_detail(diag, "It said: %.*s", (int)strcspn(said, "\n"), said);
    diag_hint(diag, "--old-bindir must have the build that wrote the directory. Leave out a "
                    "damaged member if the others are a majority.");
    return STATUS_IO;
}

/* A primary that commits has applied the whole log before that commit. */
static bool
sees_all_commits(PGconn *session, struct arena *arena)
{
    PGresult *result = PQexec(session, "SELECT 1 WHERE NOT pg_is_in_recovery()");
    bool is_primary = PQntuples(result) == 1;
    PQclear(result);
    if (!is_primary) {
        return false;
    }
    struct hex_text name = backup_id_text(backup_id_draw());
    result = PQexec(session,
                    arena_printf(arena, "BEGIN; CREATE SEQUENCE s%s; DROP SEQUENCE s%s; COMMIT",
                                 name.text, name.text));
    bool has_committed = PQresultStatus(result) == PGRES_COMMAND_OK;
    PQclear(result);
    return has_committed;
}

enum status
old_cluster_connect(struct old_cluster *cluster, struct arena *arena, PGconn **session_out,
                    struct diag *diag)
{
    *session_out = NULL;
    for (unsigned tries = 0; tries < TRIES_MAX; tries++) {
        for (unsigned i = 0; i < cluster->count; i++) {
            struct old_member *member = &cluster->members[i];
            if (member->data_dir == NULL) {
                continue;
            }
            TRY(check_running(member, arena, diag));
            PGconn *session = carry_connect(member->host, member->sql_port);
            if (session != NULL && sees_all_commits(session, arena)) {
                *session_out = session;
                return STATUS_OK;
            }
            PQfinish(session);
        }
        thread_sleep_us(RETRY_US);
    }
    diag_fail(diag, STATUS_TIMEOUT, SQLSTATE_CANNOT_CONNECT_NOW,
              "the old servers have elected no primary");
    diag_hint(diag, "Start the old cluster, and see why in its logs.");
    return STATUS_TIMEOUT;
}

/* The copies are thrown away, so the servers need no checkpoint. */
void
old_cluster_stop(struct old_cluster *cluster)
{
    for (unsigned i = 0; i < cluster->count; i++) {
        struct old_member *member = &cluster->members[i];
        if (member->pid != 0) {
            kill(member->pid, SIGKILL);
            waitpid(member->pid, NULL, 0);
            member->pid = 0;
        }
    }
}
