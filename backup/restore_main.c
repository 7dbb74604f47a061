/* restore_main.c: rusty-db-restore: a data directory, a database or tables, from a backup.
 * SPDX-License-Identifier: Apache-2.0 */
#include "backup/table.h"

#include <inttypes.h>

static const char usage[] =
    "Usage: rusty-db-restore --input FILE --data-dir DIR [--force] [options]\n"
    "       rusty-db-restore --input FILE --table T --output FILE.sql [options]\n"
    "       rusty-db-restore --input FILE --database NAME --output FILE.sql [options]\n\n"
    "      --force                 replace the database that DIR holds\n"
    "      --incremental           replace an earlier restore on which no server has run\n"
    "      --dry-run               check the files, the keys and the target; write nothing\n"
    "      --threads N             that unpack the files (1)\n"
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
    "      --recovery-target-txid GTID   the last transaction, as rustydb_current_gtid() gave "
    "it\n"
    "      --recovery-target-history latest|current|CLUSTER_ID\n"
    "                              which log to follow behind an earlier restore (latest)\n"
    "      --table T               write the tables that match as SQL; may be repeated\n"
    "      --database NAME         that has them (postgres); without --table, all of it\n"
    "      --role NAME             of the backup, which reads them (postgres)\n"
    "      --scratch-dir DIR       where the backup is unpacked for that (beside the output)\n";

#define POSITION_MAX ((uint64_t)1 << 53)

enum mode { DIRECTORY = 1, TABLES = 2, DRY_RUN = 4 };

struct arguments {
    struct restore_options restore;
    struct table_options table;
    const char *time, *transaction, *scratch_dir;
    uint64_t threads;
    bool never_starts;
};

static bool
writes_sql(const struct arguments *a)
{
    return a->table.tables.count > 0 || a->table.database != NULL;
}

static void
read_target(struct tool *tool, struct arguments *a)
{
    struct replay_target *target = &a->restore.target;
    int count = (a->time != NULL) + (a->transaction != NULL) + (target->position != 0);
    if (count > 1) {
        tool_misused(tool, "give only one recovery target");
    }
    const char *history = a->restore.history;
    if ((count > 0 || history != NULL) && a->restore.archive_dir == NULL) {
        tool_misused(tool, "a recovery target needs --archive-dir");
    }
    if (history != NULL && strcmp(history, "latest") != 0 && strcmp(history, "current") != 0 &&
        backup_id_parse(history) == 0) {
        tool_misused(
            tool,
            "--recovery-target-history is latest, current, or the 16 digits that begin "
            "the names of a cluster's files, not \"%s\"",
            history);
    }
    if (a->time != NULL && !replay_parse_time(a->time, &target->time_us)) {
        tool_misused(tool,
                     "--recovery-target-time is like \"2026-12-25 18:30:00+01\", not \"%s\"; "
                     "the zone is needed in the hour in which summer time begins or ends",
                     a->time);
    }
    if (a->transaction != NULL && (!gtid_parse(a->transaction, &target->transaction) ||
                                   target->transaction.origin == 0)) {
        tool_misused(
            tool, "--recovery-target-txid takes a result of rustydb_current_gtid(), not \"%s\"",
            a->transaction);
    }
}

static void
check_arguments(struct tool *tool, struct arguments *a)
{
    const struct restore_options *o = &a->restore;
    bool is_table = writes_sql(a);
    if (tool->argument != NULL) {
        tool_misused(tool, "unexpected argument \"%s\"", tool->argument);
    }
    if (o->input == NULL || (o->data_dir != NULL) == is_table ||
        is_table != (a->table.output != NULL)) {
        tool_misused(tool,
                     "give --input FILE, and either --data-dir DIR or --table T --output FILE"
                     " or --database NAME --output FILE");
    }
    if (is_table) {
        tool_check_mode(tool, TABLES, "--table");
    } else if (o->is_dry_run) {
        tool_check_mode(tool, DRY_RUN, "--dry-run");
    } else {
        tool_check_mode(tool, DIRECTORY, "--data-dir");
    }
    if (o->tablespace_mapping != NULL && o->without_tablespaces) {
        tool_misused(tool, "give --tablespace-mapping or --no-tablespaces, not both");
    }
    read_target(tool, a);
}

static void
report(const struct arguments *a, const struct restore_result *result)
{
    bool is_table = writes_sql(a);
    struct time_text commit = replay_time_text(result->end.commit_time_us);
    if (a->restore.is_dry_run) {
        printf("would restore into %s: log position %" PRIu64 ", last commit at %s\n"
               "The files are whole. Nothing was written.\n",
               a->restore.data_dir, result->end.point.position, commit.text);
        return;
    }
    printf("restored into %s%s: log position %" PRIu64 ", state hash %s, last commit at %s\n",
           is_table ? a->table.output : a->restore.data_dir,
           result->is_encrypted && !is_table ? " (encrypted)" : "", result->end.point.position,
           backup_hash_text(result->end.point.state_hash).text, commit.text);
    if (is_table && a->table.tables.count == 0) {
        puts("Load it into an empty database with `rusty-db-cli --database NAME --file`.");
        return;
    }
    puts(is_table ? "Load it with `rusty-db-cli --file`, after dropping the present table or "
                    "moving it to another schema, with its partitions. Load a single partition "
                    "with `psql -f`, which goes on where the parent has made an index already."
                  : "Start this node. Other members must start with empty data directories.");
}

static enum status
run(struct tool *tool, struct arguments *a, struct diag *diag)
{
    struct restore_result result;
    a->restore.thread_count = (unsigned)a->threads;
    if (writes_sql(a)) {
        a->table.scratch = scratch_name(tool, a->scratch_dir, a->table.output);
        TRY(restore_table(tool, a->restore, &a->table, &result, diag));
    } else {
        TRY(restore(tool, &a->restore, &result, diag));
    }
    report(a, &result);
    return STATUS_OK;
}

int
main(int argc, char **argv)
{
    struct tool tool = {.name = "rusty-db-restore", .usage = usage};
    struct arguments a = {.table.user = "postgres", .threads = 1};
    struct restore_options *o = &a.restore;
    struct diag diag = {0};
    const struct tool_option options[] = {
        {"input", .text = &o->input, .path = TOOL_FILE},
        {"data-dir", .text = &o->data_dir},
        {"force", .flag = &o->force, .modes = DIRECTORY | DRY_RUN},
        {"incremental", .flag = &o->is_incremental, .modes = DIRECTORY | DRY_RUN},
        {"dry-run", .flag = &o->is_dry_run, .modes = DRY_RUN},
        {"verify", .flag = &o->verify, .modes = DIRECTORY | TABLES},
        {"integrity-check", .flag = &o->verify, .modes = DIRECTORY | TABLES},
        {"verify-encryption", .flag = &o->verify, .modes = DIRECTORY | TABLES},
        {"no-start", .flag = &a.never_starts},
        {"threads", .number = &a.threads, .max = BACKUP_THREADS_MAX},
        {"tablespace-mapping", .text = &o->tablespace_mapping, .modes = DIRECTORY | DRY_RUN},
        {"no-tablespaces", .flag = &o->without_tablespaces},
        {"key-file", .text = &o->key_file},
        {"home", .text = &o->home, .path = TOOL_FOLDER},
        {"archive-dir", .text = &o->archive_dir, .path = TOOL_FOLDER},
        {"recovery-target-time", .text = &a.time},
        {"recovery-target-position", .number = &o->target.position, .max = POSITION_MAX},
        {"recovery-target-txid", .text = &a.transaction},
        {"recovery-target-history", .text = &o->history},
        {"table", .list = &a.table.tables},
        {"database", .text = &a.table.database},
        {"output", .text = &a.table.output},
        {"role", .text = &a.table.user, .modes = TABLES},
        {"scratch-dir", .text = &a.scratch_dir, .path = TOOL_FOLDER, .modes = TABLES},
        {0}};
    tool_start(&tool, argc, argv, options);
    check_arguments(&tool, &a);
    return tool_end(&tool, run(&tool, &a, &diag), &diag);
}
