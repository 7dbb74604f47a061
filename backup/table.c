/* table.c: see table.h. SPDX-License-Identifier: Apache-2.0 */
#include "backup/table.h"
#include "backup/dump.h"
#include "backup/scratch_node.h"
#include "base/errors.h"
#include "base/thread.h"
#include "cli/authority.h"
#include "node/node.h"

#include <signal.h>
#include <stdlib.h>
#include <unistd.h>

#define NAME "scratch" /* of the node and its cluster */
#define HOST SCRATCH_HOST
#define KEY_VARIABLE "RUSTYDB_SCRATCH_KEY"
#define START_TRIES 1200
#define START_RETRY_US 100000

static enum status
make_secrets(struct tool *tool, const char *conf, const char *user, struct diag *diag)
{
    struct authority authority = {
        .dir = conf, .cluster_name = NAME, .days = CERTIFICATE_DAYS, .is_quiet = true};
    if (!authority_choose_id(&authority, NULL) || !authority_create(&authority) ||
        !authority_issue(&authority, NAME, HOST) || !authority_issue(&authority, user, NULL)) {
        diag_fail(diag, STATUS_IO, SQLSTATE_IO_ERROR, "no certificates could be made in \"%s\"",
                  conf);
        diag_hint(diag, "The scratch folder needs room, and --role a name without a slash.");
        return STATUS_IO;
    }
    struct hash128 halves[] = {{backup_id_draw(), backup_id_draw()},
                               {backup_id_draw(), backup_id_draw()}};
    setenv(KEY_VARIABLE,
           arena_printf(&tool->arena, "%s%s", backup_hash_text(halves[0]).text,
                        backup_hash_text(halves[1]).text),
           1);
    setenv("PGSSLMODE", "verify-full", 1);
    setenv("PGSSLROOTCERT", tool_join(tool, conf, "ca.crt"), 1);
    setenv("PGSSLCERT", arena_printf(&tool->arena, "%s/user-%s/postgresql.crt", conf, user), 1);
    setenv("PGSSLKEY", arena_printf(&tool->arena, "%s/user-%s/postgresql.key", conf, user), 1);
    return STATUS_OK;
}

static enum status
make_home(struct tool *tool, const char *input, const struct table_options *options,
          unsigned ports[PORT_COUNT], struct diag *diag)
{
    const char *conf = tool_join(tool, options->scratch, "conf");
    struct backup_reader backup;
    enum status status = backup_reader_open(&backup, tool->env.vfs, input, diag);
    uint32_t page_size = backup.head.page_size;
    backup_reader_close(&backup);
    TRY(status);
    TRY(vfs_make_dir(tool->env.vfs, conf, diag));
    TRY(make_secrets(tool, conf, options->user, diag));
    TRY(scratch_find_ports(ports, PORT_COUNT, diag));
    /* Unlike the file, the variable overrides the rules that the backup may hold. */
    setenv("RUSTYDB_AUTH_RULES", "[\"hostssl all all all cert\"]", 1);
    const char *text = arena_printf(
        &tool->arena,
        "[instance]\nname = \"" NAME "\"\n"
        "[server]\nlisten_port = %u\napi_port = %u\n"
        "[clustering]\ncluster_name = \"" NAME "\"\nlisten_port = %u\n"
        "[storage]\npage_size = %u\nencryption_enabled = true\n"
        "tablespaces_enabled = false\n"
        "encryption_key_command = \"echo $" KEY_VARIABLE "\"\n"
        "[wal]\nmax_segment_mb = 8\n"
        "[tls]\nenabled = true\nca_path = \"ca.crt\"\n"
        "cert_path = \"node-" NAME "/server.crt\"\nkey_path = \"node-" NAME "/server.key\"\n",
        ports[PORT_SQL], ports[PORT_REST], ports[PORT_PEER], page_size);
    return vfs_write_file(tool->env.vfs, conf, "rustydb.toml", text, strlen(text), diag);
}

static enum status
dump_and_close(struct tool *tool, const struct table_options *options, struct node *node,
               unsigned port, struct diag *diag)
{
    struct dump_options wanted = {.host = HOST,
                                  .port = arena_printf(&tool->arena, "%u", port),
                                  .user = options->user,
                                  .tables = options->tables,
                                  .with_tablespaces = true,
                                  .output = options->output};
    const char *address = arena_printf(&tool->arena, "host=" HOST " port=%u", port);
    for (int i = 0; i < START_TRIES && (!node_is_primary(node) || PQping(address) != PQPING_OK);
         i++) {
        thread_sleep_us(START_RETRY_US); /* pg_dump says why, if it never comes up */
    }
    enum status status = dump(tool, &wanted, diag);
    return node_close(node) ? status
                            : diag_fail(diag, STATUS_TIMEOUT, SQLSTATE_OBJECT_IN_USE,
                                        "the scratch node did not stop");
}

static enum status
restore_in_scratch(struct tool *tool, struct restore_options from,
                   const struct table_options *options, struct restore_result *result_out,
                   struct diag *diag)
{
    struct vfs_file *lock = NULL;
    struct node *node = NULL;
    unsigned ports[PORT_COUNT] = {0};
    from.home = options->scratch;
    from.without_tablespaces = from.is_scratch = true;
    from.data_dir = tool_join(tool, options->scratch, "data");
    scratch_clear_environment(&tool->arena);
    connect_options_init(&tool->connect);
    tool->connect.database =
        options->database != NULL ? options->database : tool->connect.database;
    signal(SIGPIPE, SIG_IGN); /* for the node's connections */
    TRY(scratch_open(tool->cleanup, options->scratch, &lock, diag));
    enum status status = make_home(tool, from.input, options, ports, diag);
    status = status == STATUS_OK ? restore(tool, &from, result_out, diag) : status;
    status = status == STATUS_OK ? node_open(options->scratch, &node, diag) : status;
    if (strcmp(diag->sqlstate, SQLSTATE_DISK_FULL) == 0) {
        diag->hint[0] = '\0'; /* that of restore() speaks of a data directory */
        diag_hint(diag, "Name a folder with room for the whole database with --scratch-dir.");
    }
    status = status == STATUS_OK ? dump_and_close(tool, options, node, ports[PORT_SQL], diag)
                                 : status;
    scratch_close(tool->cleanup, options->scratch, lock);
    return status;
}

enum status
restore_table(struct tool *tool, struct restore_options from,
              const struct table_options *options, struct restore_result *result_out,
              struct diag *diag)
{
    struct new_file trial; /* a wrong --output is refused before the long work */
    struct master_keys masters = {0};
    *result_out = (struct restore_result){0};
    enum status status = new_file_open(tool, options->output, NEW_TEXT, &trial, diag);
    new_file_close(&trial);
    TRY(status);
    status = tool_read_keys(tool, from.key_file, verb_home(from.home), &masters, diag);
    from.masters = &masters;
    status = status == STATUS_OK ? restore_in_scratch(tool, from, options, result_out, diag)
                                 : status;
    master_keys_wipe(&masters);
    return status;
}
