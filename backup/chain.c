/* chain.c: see chain.h. SPDX-License-Identifier: Apache-2.0 */
#include "backup/chain.h"
#include "backup/unpack.h"
#include "base/cipher.h"
#include "base/errors.h"
#include "sql/exec/key_program.h"
#include "storage/page/pages_stream.h"
#include "storage/verify/verify.h"

#include <openssl/rand.h>
#include <stdlib.h>
#include <sys/stat.h>

#define POOL_BYTES (128U << 20)

/* ---- the files of a folder ---- */

struct scan {
    struct tool *tool;
    const char *dir, *prefix;
    bool is_quiet;
    struct listing *listing;
    enum status status;
    struct diag *diag;
};

static bool
extends_last_name(const struct listing *listing, const char *path)
{
    const char *last = listing->count > 0 ? listing->files[listing->count - 1].path : NULL;
    return last != NULL && strncmp(path, last, strlen(last)) == 0;
}

static void
scan_file(void *arg, const char *name)
{
    struct scan *scan = arg;
    struct listing *listing = scan->listing;
    struct backup_reader reader;
    struct stat file;
    struct diag why = {0};
    if (strncmp(name, scan->prefix, strlen(scan->prefix)) != 0 || is_partial_name(name)) {
        return;
    }
    const char *path = tool_join(scan->tool, scan->dir, name);
    /* A link that leads nowhere counts if its name was asked for. */
    if (stat(path, &file) == 0 ? !S_ISREG(file.st_mode) : scan->prefix[0] == '\0') {
        return;
    }
    if (backup_reader_open(&reader, scan->tool->env.vfs, path, &why) == STATUS_OK) {
        listing->files =
            realloc(listing->files, (listing->count + 1) * sizeof(*listing->files));
        ASSERT(listing->files != NULL);
        listing->files[listing->count++] = (struct listed_file){
            .path = path, .size_bytes = reader.size_bytes, .head = reader.head};
    } else if (why.status == STATUS_LIMIT && scan->prefix[0] != '\0') {
        *scan->diag = why;
        scan->status = STATUS_LIMIT;
    } else if (!scan->is_quiet &&
               (why.status != STATUS_INVALID ||
                (scan->prefix[0] != '\0' && !extends_last_name(listing, path)))) {
        fprintf(stderr, "WARNING: \"%s\" is left out: %s\n", path, why.message);
        listing->left_out = path;
    }
    backup_reader_close(&reader);
}

enum status
listing_read(struct tool *tool, const char *dir, const char *prefix,
             struct listing *listing_out, struct diag *diag)
{
    struct scan scan = {
        .tool = tool, .dir = dir, .prefix = prefix, .listing = listing_out, .diag = diag};
    *listing_out = (struct listing){0};
    TRY(vfs_list(tool->env.vfs, dir, scan_file, &scan, diag));
    return scan.status;
}

void
listing_read_quietly(struct tool *tool, const char *dir, struct listing *listing_out)
{
    struct scan scan = {
        .tool = tool, .dir = dir, .prefix = "", .is_quiet = true, .listing = listing_out};
    *listing_out = (struct listing){0};
    STATUS_IGNORED(vfs_list(tool->env.vfs, dir, scan_file, &scan, NULL)); /* then it is empty */
}

/* ---- a chain ---- */

static enum status
add_file(struct tool *tool, struct chain *chain, const char *path, struct diag *diag)
{
    chain->files = realloc(chain->files, (chain->count + 1) * sizeof(*chain->files));
    ASSERT(chain->files != NULL);
    struct backup_reader *reader = &chain->files[chain->count++];
    TRY(backup_reader_open(reader, tool->env.vfs, path, diag));
    if (reader->head.type != BACKUP_LOG) {
        return STATUS_OK;
    }
    diag_fail(diag, STATUS_INVALID, SQLSTATE_WRONG_OBJECT_TYPE,
              "\"%s\" is archived log, not a backup", path);
    diag_hint(diag, "Restore a backup, and name the folder of this file with --archive-dir.");
    return STATUS_INVALID;
}

static enum status
add_base(struct tool *tool, struct chain *chain, const struct listing *listing,
         struct diag *diag)
{
    const struct backup_reader *newer = &chain->files[chain->count - 1];
    const struct listed_file *base = NULL; /* the largest: a copy may have been cut short */
    for (size_t i = 0; i < listing->count; i++) {
        const struct listed_file *file = &listing->files[i];
        if (file->head.id == newer->head.base_id &&
            (base == NULL || file->size_bytes > base->size_bytes)) {
            base = file;
        }
    }
    /* A chain that is longer than the listing would be a circle. */
    if (base != NULL && chain->count <= listing->count) {
        return add_file(tool, chain, base->path, diag);
    }
    diag_fail(diag, STATUS_NOT_FOUND, SQLSTATE_UNDEFINED_OBJECT,
              "\"%s\" builds on backup %s, which is not in its folder", newer->path,
              backup_id_text(newer->head.base_id).text);
    diag_hint(diag,
              "Copy or link that backup there; v$backup_history shows where it was written.");
    return STATUS_NOT_FOUND;
}

enum status
chain_open(struct tool *tool, const char *path, struct chain *chain_out, struct diag *diag)
{
    struct listing listing;
    *chain_out = (struct chain){.thread_count = 1};
    TRY(add_file(tool, chain_out, path, diag));
    if (chain_out->files[0].head.type == BACKUP_FULL) {
        return STATUS_OK;
    }
    enum status status = listing_read(tool, tool_parent(tool, path), "", &listing, diag);
    while (status == STATUS_OK &&
           chain_out->files[chain_out->count - 1].head.type != BACKUP_FULL) {
        status = add_base(tool, chain_out, &listing, diag);
    }
    free(listing.files);
    return status;
}

void
chain_close(struct chain *chain)
{
    for (size_t i = 0; i < chain->count; i++) {
        backup_reader_close(&chain->files[i]);
    }
    free(chain->files);
    *chain = (struct chain){0};
}

bool
chain_is_encrypted(const struct chain *chain)
{
    bool is_encrypted = false;
    for (size_t i = 0; i < chain->count; i++) {
        is_encrypted |= chain->files[i].head.is_encrypted;
    }
    return is_encrypted;
}

enum status
chain_unlock(struct tool *tool, struct chain *chain, const char *key_file, const char *home,
             struct diag *diag)
{
    struct master_keys masters = {0};
    enum status status = STATUS_OK;
    for (size_t i = 0; status == STATUS_OK && i < chain->count; i++) {
        struct backup_reader *file = &chain->files[i];
        if (file->head.is_encrypted && !file->has_key && masters.count == 0) {
            status = tool_read_keys(tool, key_file, home, &masters, diag);
        }
        status = status == STATUS_OK ? backup_reader_unlock(file, &masters, diag) : status;
    }
    master_keys_wipe(&masters);
    return status;
}

static enum status
import_files(struct chain *chain, struct pages_import *import, struct mapping *mapping,
             struct diag *diag)
{
    struct slice
        first; /* of the newest file: it says which tablespaces the older ones fill, too */
    TRY(backup_reader_next(&chain->files[0], &first, diag));
    TRY(mapping != NULL ? mapping_make_folders(mapping, import, first, diag) : STATUS_OK);
    for (size_t i = chain->count; i-- > 0;) {
        TRY(i == 0 ? pages_import_write(import, first, diag) : STATUS_OK);
        TRY(unpack_file(&chain->files[i], import, chain->thread_count, diag));
    }
    enum status status = pages_import_finish(import, diag);
    if (status == STATUS_CORRUPT) {
        diag_while(diag, "checking the pages of \"%s\"", chain->files[0].path);
        diag_hint(diag, "Use another backup, and take a new full one.");
    }
    return status;
}

enum status
chain_check_version(const struct chain *chain, struct diag *diag)
{
    const struct backup_head *head = &chain->files[0].head;
    struct root_record record;
    struct diag why = {0};
    enum status status = root_record_decode(head->root, &record, &why);
    if (status != STATUS_OK) {
        diag_fail(diag, status, why.sqlstate, "%s", why.message);
        diag_hint(diag, "The backup was written by RustyDB %s: use its programs.",
                  head->version);
    }
    return status;
}

enum status
chain_extract(struct chain *chain, struct env *env, const char *dir, struct mapping *mapping,
              struct diag *diag)
{
    const struct backup_head *head = &chain->files[0].head;
    struct pages_import *import = NULL;
    char *pages_dir = NULL;
    TRY(chain_check_version(chain, diag));
    ASSERT(asprintf(&pages_dir, "%s/pages", dir) > 0);
    enum status status = pages_import_open(
        env, pages_dir, slice_make(head->root, sizeof(head->root)), &import, diag);
    if (status == STATUS_OK) {
        status = import_files(chain, import, mapping, diag);
    }
    pages_import_close(import);
    free(pages_dir);
    return status;
}

/* ---- the data, without a server ---- */

enum status
offline_store_open(struct store_options options, struct store **store_out, struct diag *diag)
{
    options.pool_pages = POOL_BYTES / options.page_size;
    options.origin = UINT64_MAX; /* no directory has this id, so no transaction is ours */
    options.incarnation = 1;
    options.key_programs = &sql_key_programs;
    return store_open(&options, store_out, diag);
}

enum status
offline_store_verify(struct store *store, struct hash128 wanted, struct diag *diag)
{
    struct hash128 of_rows, stored;
    uint64_t position = 0;
    TRY(store_check(store, true, diag) ? STATUS_OK : STATUS_CORRUPT);
    TRY(tables_hash_rows(store, &of_rows, diag));
    store_state_hash(store, &position, &stored);
    if (memcmp(&of_rows, &wanted, sizeof(wanted)) == 0 &&
        memcmp(&stored, &wanted, sizeof(wanted)) == 0) {
        return STATUS_OK;
    }
    diag_fail(diag, STATUS_CORRUPT, SQLSTATE_DATA_CORRUPTED,
              "the restored rows do not have the state hash %s", backup_hash_text(wanted).text);
    diag_detail(diag, "The rows give %s, and their checkpoint says %s.",
                backup_hash_text(of_rows).text, backup_hash_text(stored).text);
    diag_hint(diag, "Take a backup from another node; see docs/ops/damage.md.");
    return STATUS_CORRUPT;
}

static enum status
verify_in(struct chain *chain, struct env *env, const char *dir, struct diag *diag)
{
    const struct backup_head *head = &chain->files[0].head;
    struct store *store = NULL;
    TRY(chain_extract(chain, env, dir, NULL, diag));
    TRY(offline_store_open(
        (struct store_options){.env = env, .dir = dir, .page_size = head->page_size}, &store,
        diag));
    enum status status = offline_store_verify(store, head->state_hash, diag);
    store_close(store);
    return status;
}

enum status
chain_verify(struct tool *tool, struct chain *chain, const char *scratch, struct diag *diag)
{
    struct env env = tool->env;
    struct vfs_file *lock = NULL;
    TRY(scratch_open(tool->cleanup, scratch, &lock, diag));
    if (chain_is_encrypted(chain)) {
        uint8_t key[CIPHER_KEY_BYTES];
        ASSERT(RAND_priv_bytes(key, sizeof(key)) == 1);
        env.cipher = cipher_new(key);
    }
    enum status status = verify_in(chain, &env, scratch, diag);
    if (status == STATUS_LIMIT) {
        diag_hint(diag, "Name a folder with room for the whole database with --scratch-dir.");
    }
    scratch_close(tool->cleanup, scratch, lock);
    cipher_delete(env.cipher);
    return status;
}
