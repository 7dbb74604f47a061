/* restore_main.c: rusty-db-restore: a data directory, or one table, from a backup.
 * SPDX-License-Identifier: Apache-2.0 */
#include "backup/table.h"
#include "base/clock.h"

#include <inttypes.h>

static const char usage[] =
    "Usage: rusty-db-restore --input FILE --data-dir DIR [--force] [options]\n"
    "       rusty-db-restore --input FILE --table T --output FILE.sql [options]\n\n"
    "      --force                 replace the database that DIR holds\n"
    "      --verify                check rows and indexes first; also --integrity-check\n"
    "                              and --verify-encryption\n"
    "      --no-start              start no server afterwards; a restore never does\n"
    "      --tablespace-mapping OLD=NEW[,OLD=NEW...]\n"
    "                              restore the tablespaces at location OLD into NEW\n"
    "      --no-tablespaces        restore their pages into the data directory\n"
    "      --key-file FILE         master keys for the files, instead of the instance's\n"
    "      --home DIR              the instance (the folder above --data-dir)\n"
    "      --archive-dir DIR       apply the archived log: all of it, or up to one of\n"
    "      --recovery-target-time \"YYYY-MM-DD HH:MM:SS[.ffffff][+ZZ]\"\n"
    "      --recovery-target-position N\n"
    "      --table T               write the tables that match as SQL; needs pg_dump\n"
    "      --role NAME             of the backup, which reads them (postgres)\n"
    "      --scratch-dir DIR       where the backup is unpacked for that (beside the output)\n";

static struct replay_target
read_target(struct tool *tool, const char *time, const char *position)
{
    struct replay_target target = {0};
    if (time != NULL && position != NULL) {
        tool_misused(tool, "give a time or a position as the target, not both");
    }
    if (time != NULL && !replay_parse_time(time, &target.time_us)) {
        tool_misused(tool,
                     "--recovery-target-time is like \"2026-12-25 18:30:00+01\", not \"%s\"",
                     time);
    }
    if (position != NULL) {
        target.position =
            (uint64_t)verb_number("recovery-target-position", position, 1, 0x1p53);
    }
    return target;
}

static enum status
run(struct tool *tool, const struct restore_options *from, const struct table_options *table,
    struct diag *diag)
{
    struct restore_result result;
    bool is_table = table->table != NULL;
    TRY(is_table ? restore_table(tool, *from, table, &result, diag)
                 : restore(tool, from, &result, diag));
    printf("restored into %s%s: log position %" PRIu64 ", state hash %s, last commit at %s\n",
           is_table ? table->output : from->data_dir,
           result.is_encrypted && !is_table ? " (encrypted)" : "", result.position,
           backup_hash_text(result.state_hash).text,
           wall_time_text(result.commit_time_us).text);
    puts(is_table ? "Load it with `rusty-db-cli --file`, after renaming or dropping the "
                    "present table."
                  : "Start this node. Other members must start with empty data directories.");
    return STATUS_OK;
}

int
main(int argc, char **argv)
{
    struct tool tool = {.name = "rusty-db-restore", .usage = usage};
    struct restore_options o = {0};
    struct table_options table = {.user = "postgres"};
    struct diag diag = {0};
    const char *time = NULL, *position = NULL, *scratch_dir = NULL;
    bool never_starts = true;
    const struct tool_option options[] = {
        {"input", .text = &o.input},
        {"data-dir", .text = &o.data_dir},
        {"force", .flag = &o.force},
        {"verify", .flag = &o.verify},
        {"integrity-check", .flag = &o.verify},
        {"verify-encryption", .flag = &o.verify},
        {"no-start", .flag = &never_starts},
        {"tablespace-mapping", .text = &o.tablespace_mapping},
        {"no-tablespaces", .flag = &o.without_tablespaces},
        {"key-file", .text = &o.key_file},
        {"home", .text = &o.home},
        {"archive-dir", .text = &o.archive_dir},
        {"recovery-target-time", .text = &time},
        {"recovery-target-position", .text = &position},
        {"table", .text = &table.table},
        {"output", .text = &table.output},
        {"role", .text = &table.user},
        {"scratch-dir", .text = &scratch_dir},
        {"recovery-target-txid", .refusal = "give a time or a log position"},
        {"incremental",
         .refusal = "name the newest backup with --input, and its bases are found"},
        {"dry-run", .refusal = "`rusty-db-backup --verify FILE` tries a restore"},
        {"threads", .refusal = "a restore uses one thread"},
        {0}};
    tool_start(&tool, argc, argv, options);
    o.target = read_target(&tool, time, position);
    if ((time != NULL || position != NULL) && o.archive_dir == NULL) {
        tool_misused(&tool, "a recovery target needs --archive-dir");
    }
    if (o.tablespace_mapping != NULL && (o.without_tablespaces || table.table != NULL)) {
        tool_misused(&tool,
                     "--tablespace-mapping goes with neither --no-tablespaces nor --table");
    }
    if (o.input == NULL || tool.argument != NULL ||
        (o.data_dir != NULL) == (table.table != NULL) ||
        (table.table != NULL) != (table.output != NULL)) {
        tool_misused(&tool,
                     "give --input FILE, and either --data-dir DIR or --table T --output FILE");
    }
    table.scratch = table.table != NULL ? scratch_name(&tool, scratch_dir, table.output) : NULL;
    return tool_end(&tool, run(&tool, &o, &table, &diag), &diag);
}
