/* backup_main.c: rusty-db-backup: takes, verifies and describes backups.
 * SPDX-License-Identifier: Apache-2.0 */
#include "backup/chain.h"
#include "backup/replay.h"
#include "backup/take.h"
#include "base/clock.h"

#include <inttypes.h>
#include <stdlib.h>
#include <sys/stat.h>

static const char usage[] =
    "Usage: rusty-db-backup --type full|incremental|differential --output FILE [options]\n"
    "       rusty-db-backup --verify FILE | --info FILE | --list FILE|FOLDER\n\n"
    "      --verify                restore into a scratch folder, and check rows and indexes\n"
    "      --scratch-dir DIR       where that folder is made (beside the file)\n"
    "      --compress              with LZ4\n"
    "      --encrypt               with AES-256; always done for an encrypted node\n"
    "      --key-file FILE         master keys, instead of the node's\n"
    "      --home DIR              the instance whose master keys open files ($RUSTYDB_HOME)\n"
    "      --threads N             that compress, encrypt and unpack (1)\n"
    "      --max-rate N            MiB a second ([clustering] checkpoint_rate_mb)\n"
    "      --base-backup FILE      the backup to build on (the node's newest)\n";

#define RATE_MB_MAX 100000

enum mode { TAKES = 1, VERIFIES = 2, DESCRIBES = 4 };

struct arguments {
    const char *type, *scratch_dir, *info, *list;
    uint64_t threads, max_rate;
    bool verify;
    struct take_options take;
};

/* ---- files that are there ---- */

static enum status
print_info(struct tool *tool, const char *path, struct diag *diag)
{
    struct backup_reader file;
    const struct backup_head *head = &file.head;
    enum status status = backup_reader_open(&file, tool->env.vfs, path, diag);
    if (status == STATUS_OK) {
        bool is_log = head->type == BACKUP_LOG;
        struct hex_text base = backup_id_text(head->base_id),
                        hash = backup_hash_text(head->state_hash);
        struct time_text commit = replay_time_text(head->commit_time_us);
        json_t *info = json_pack(
            "{s:s, s:s, s:s?, s:s, s:s, s:s, s:s, s:s, s:I, s:s?, s:s?, s:I, s:s, s:b}",
            "backup_id", backup_id_text(head->id).text, "type", backup_type_name(head->type),
            "base_backup_id", head->base_id != 0 ? base.text : NULL, "created_at",
            wall_time_text(head->created_us).text, "database_version", head->version,
            "cluster_name", head->cluster_name, "cluster_id",
            backup_id_text(head->lineage.cluster_id).text, "node_name", head->node_name,
            "log_position", (json_int_t)head->position, "last_commit_at",
            is_log ? NULL : commit.text, "state_hash", is_log ? NULL : hash.text, "size_bytes",
            (json_int_t)file.size_bytes, "compression_algorithm",
            head->is_compressed ? "lz4" : "none", "encryption_enabled", head->is_encrypted);
        json_object_set_new(
            info, is_log ? "first_log_position" : "page_size",
            json_integer(is_log ? (json_int_t)head->first_position : head->page_size));
        json_object_set_new(info, "timeline", json_integer((json_int_t)head->lineage.timeline));
        verb_print_json(info);
        json_decref(info);
    }
    backup_reader_close(&file);
    return status;
}

static int
by_age(const void *a, const void *b)
{
    const struct listed_file *first = a, *second = b;
    return (first->head.created_us > second->head.created_us) -
           (first->head.created_us < second->head.created_us);
}

/* The files that a restore of `path` reads. */
static enum status
list_chain(struct tool *tool, const char *path, struct listing *listing_out, struct diag *diag)
{
    struct chain chain;
    enum status status = chain_open(tool, path, &chain, diag);
    *listing_out = (struct listing){.files = calloc(chain.count, sizeof(struct listed_file)),
                                    .count = chain.count};
    ASSERT(listing_out->files != NULL);
    for (size_t i = 0; i < chain.count; i++) {
        listing_out->files[i] =
            (struct listed_file){.path = arena_strdup(&tool->arena, chain.files[i].path),
                                 .size_bytes = chain.files[i].size_bytes,
                                 .head = chain.files[i].head};
    }
    chain_close(&chain);
    return status;
}

static enum status
print_list(struct tool *tool, const char *path, struct diag *diag)
{
    struct listing listing;
    struct stat there;
    enum status status = stat(path, &there) == 0 && S_ISDIR(there.st_mode)
                             ? listing_read(tool, path, "", &listing, diag)
                             : list_chain(tool, path, &listing, diag);
    if (status == STATUS_OK) {
        printf("%-16s  %-12s  %-16s  %-24s  %12s  %14s  %8s  %s\n", "backup_id", "type", "base",
               "created_at", "log_position", "size_bytes", "timeline", "file");
    }
    if (listing.count > 1) {
        qsort(listing.files, listing.count, sizeof(*listing.files), by_age);
    }
    for (size_t i = 0; status == STATUS_OK && i < listing.count; i++) {
        const struct backup_head *head = &listing.files[i].head;
        struct hex_text base = backup_id_text(head->base_id);
        printf("%s  %-12s  %-16s  %-24s  %12" PRIu64 "  %14" PRIu64 "  %8" PRIu64 "  %s\n",
               backup_id_text(head->id).text, backup_type_name(head->type),
               head->base_id != 0 ? base.text : "-", wall_time_text(head->created_us).text,
               head->position, listing.files[i].size_bytes, head->lineage.timeline,
               listing.files[i].path);
    }
    free(listing.files);
    return status;
}

static enum status
verify_file(struct tool *tool, const struct arguments *arguments, struct diag *diag)
{
    const char *path = tool->argument;
    struct chain chain;
    printf("Verifying backup: %s\n", path);
    enum status status = chain_open(tool, path, &chain, diag);
    if (status == STATUS_OK) {
        chain.thread_count = (unsigned)arguments->threads;
        printf("✓ Backup file exists and is readable\n✓ Backup metadata is valid\n");
        status =
            chain_unlock(tool, &chain, arguments->take.key_file, arguments->take.home, diag);
    }
    if (status == STATUS_OK) {
        status =
            chain_verify(tool, &chain, scratch_name(tool, arguments->scratch_dir, path), diag);
    }
    if (status == STATUS_OK) {
        const struct backup_head *head = &chain.files[0].head;
        printf("✓ Checksum verification passed\n%s%s✓ Data file consistency checked\n"
               "✓ The rows have the state hash %s\nVerification completed successfully\n",
               head->is_compressed ? "✓ Compression integrity verified\n" : "",
               head->is_encrypted ? "✓ Encryption integrity verified\n" : "",
               backup_hash_text(head->state_hash).text);
    }
    chain_close(&chain);
    return status;
}

/* ---- a new backup ---- */

static enum status
take(struct tool *tool, const struct arguments *arguments, struct diag *diag)
{
    struct take_options options = arguments->take;
    /* Any full backup serves as the base of a point-in-time recovery. */
    options.type = strcmp(arguments->type, "pitr-base") == 0
                       ? BACKUP_FULL
                       : backup_type_named(arguments->type);
    if (options.type == 0) {
        tool_misused(tool, "--type is full, incremental or differential, not \"%s\"",
                     arguments->type);
    }
    if (options.output == NULL) {
        tool_misused(tool, "--type needs --output FILE");
    }
    if (options.base != NULL && options.type == BACKUP_FULL) {
        tool_misused(tool, "a full backup has no --base-backup");
    }
    if (arguments->scratch_dir != NULL && !arguments->verify) {
        tool_misused(tool, "--scratch-dir needs --verify");
    }
    options.thread_count = (unsigned)arguments->threads;
    options.rate_mb = (unsigned)arguments->max_rate;
    options.scratch =
        arguments->verify ? scratch_name(tool, arguments->scratch_dir, options.output) : NULL;
    return take_backup(tool, &options, diag);
}

int
main(int argc, char **argv)
{
    struct tool tool = {.name = "rusty-db-backup", .usage = usage, .connects = true};
    struct arguments a = {.threads = 1};
    struct diag diag = {0};
    const struct tool_option options[] = {
        {"type", .text = &a.type},
        {"output", .text = &a.take.output, .modes = TAKES},
        {"base-backup", .text = &a.take.base, .path = TOOL_FILE, .modes = TAKES},
        {"compress", .flag = &a.take.compress, .modes = TAKES},
        {"encrypt", .flag = &a.take.encrypt, .modes = TAKES},
        {"key-file", .text = &a.take.key_file, .modes = TAKES | VERIFIES},
        {"home", .text = &a.take.home, .path = TOOL_FOLDER},
        {"threads", .number = &a.threads, .max = BACKUP_THREADS_MAX, .modes = TAKES | VERIFIES},
        {"max-rate", .number = &a.max_rate, .max = RATE_MB_MAX, .modes = TAKES},
        {"verify", .flag = &a.verify, .modes = TAKES | VERIFIES},
        {"scratch-dir", .text = &a.scratch_dir, .path = TOOL_FOLDER, .modes = TAKES | VERIFIES},
        {"info", .text = &a.info, .path = TOOL_FILE},
        {"list", .text = &a.list, .path = TOOL_FILE_OR_FOLDER},
        {0}};
    tool_start(&tool, argc, argv, options);
    a.take.home = verb_home(a.take.home);
    bool only_verifies = a.verify && a.type == NULL && tool.argument != NULL;
    if (tool.argument != NULL && !only_verifies) {
        tool_misused(&tool, "unexpected argument \"%s\"", tool.argument);
    }
    if ((a.type != NULL) + (a.info != NULL) + (a.list != NULL) + only_verifies != 1) {
        tool_misused(&tool, "give one of --type, --verify FILE, --info FILE and --list FILE");
    }
    if (only_verifies) {
        tool_check_path(&tool, "verify", tool.argument, TOOL_FILE);
        tool_check_mode(&tool, VERIFIES, "--verify FILE");
    } else if (a.type == NULL) {
        tool_check_mode(&tool, DESCRIBES, "--info and --list");
    }
    enum status status = a.type != NULL   ? take(&tool, &a, &diag)
                         : a.info != NULL ? print_info(&tool, a.info, &diag)
                         : a.list != NULL ? print_list(&tool, a.list, &diag)
                                          : verify_file(&tool, &a, &diag);
    return tool_end(&tool, status, &diag);
}
