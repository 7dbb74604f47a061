/* root.c: see root.h. SPDX-License-Identifier: Apache-2.0 */
#include "storage/page/root.h"
#include "base/codec.h"
#include "base/crc.h"
#include "base/data_dir.h"
#include "base/errors.h"
#include "storage/page/page_format.h"
#include "storage/page/root_format.h"
#include "storage/page/root_walk.h"

#include <assert.h>
#include <stdio.h>
#include <string.h>

#define ROOT_MAGIC 0x54524452u /* "RDRT" */
#define ROOT_FORMAT 5u
#define ROOT_FORMAT_PLAIN 4u /* the oldest that is read; still written without encryption */
#define ROOT_BYTES ROOT_RECORD_BYTES
#define BLOCK_BYTES 4096u /* from one record to the next */
#define BLOCK_COUNT 4u
#define WRITER_AT 80u /* the version that wrote the record; here in every format */
#define WRITER_BYTES 16u
#define REFS_AT 96u
#define MIN_READER_AT 132u /* here in every format from 3 on */
#define KEY_ID_AT 136u
#define CLUSTER_VERSION_AT 140u
#define READER_VERSION_AT 144u

enum block_state { BLOCK_UNREADABLE, BLOCK_VOID, BLOCK_LIVE, BLOCK_FOREIGN };

struct block {
    enum block_state state;
    struct root_record record;
    uint16_t format;
    char writer[WRITER_BYTES];
};

static void
encode(const struct root_record *record, enum block_state state, uint8_t *at)
{
    uint16_t format = record->key_id == 0 ? ROOT_FORMAT_PLAIN : ROOT_FORMAT;
    memset(at, 0, ROOT_BYTES);
    put_u32(at, ROOT_MAGIC);
    put_u16(at + 4, format);
    put_u16(at + 6, (uint16_t)state);
    put_u64(at + 8, record->sequence);
    put_u64(at + 16, record->epoch);
    put_u64(at + 24, record->applied_index);
    put_u64(at + 32, record->applied_term);
    put_u32(at + 40, record->page_size);
    put_u32(at + 44, record->next_space_id);
    put_u64(at + 48, record->directory_bytes);
    put_u64(at + 56, record->meta_bytes);
    put_u64(at + 64, record->bitmap_bytes);
    page_ref_put(at + REFS_AT, record->directory);
    page_ref_put(at + REFS_AT + PAGE_REF_BYTES, record->meta);
    page_ref_put(at + REFS_AT + 2 * PAGE_REF_BYTES, record->bitmap);
    put_u16(at + MIN_READER_AT, format);
    put_u32(at + KEY_ID_AT, record->key_id);
    put_u32(at + CLUSTER_VERSION_AT, record->cluster_version);
    put_u32(at + READER_VERSION_AT, record->reader_version);
    static_assert(sizeof(struct release_text) == WRITER_BYTES, "the version fits");
    memcpy(at + WRITER_AT, release_text(release_running()->version).text, WRITER_BYTES);
    put_u32(at + ROOT_BYTES - 4, crc32c(0, at, ROOT_BYTES - 4));
}

static struct block
decode(const uint8_t *at)
{
    struct block block = {.state = BLOCK_UNREADABLE, .format = get_u16(at + 4)};
    uint16_t state = get_u16(at + 6);
    if (get_u32(at) != ROOT_MAGIC ||
        get_u32(at + ROOT_BYTES - 4) != crc32c(0, at, ROOT_BYTES - 4)) {
        return block;
    }
    if (block.format < ROOT_FORMAT_PLAIN || get_u16(at + MIN_READER_AT) > ROOT_FORMAT) {
        block.state = BLOCK_FOREIGN;
        memcpy(block.writer, at + WRITER_AT, WRITER_BYTES - 1);
        return block;
    }
    if (state != BLOCK_VOID && state != BLOCK_LIVE) {
        return block;
    }
    block.state = (enum block_state)state;
    block.record = (struct root_record){
        .sequence = get_u64(at + 8),
        .epoch = get_u64(at + 16),
        .applied_index = get_u64(at + 24),
        .applied_term = get_u64(at + 32),
        .page_size = get_u32(at + 40),
        .next_space_id = get_u32(at + 44),
        .key_id = get_u32(at + KEY_ID_AT),
        .cluster_version = get_u32(at + CLUSTER_VERSION_AT),
        .reader_version = get_u32(at + READER_VERSION_AT),
        .directory_bytes = get_u64(at + 48),
        .meta_bytes = get_u64(at + 56),
        .bitmap_bytes = get_u64(at + 64),
        .directory = page_ref_get(at + REFS_AT),
        .meta = page_ref_get(at + REFS_AT + PAGE_REF_BYTES),
        .bitmap = page_ref_get(at + REFS_AT + 2 * PAGE_REF_BYTES),
    };
    return block;
}

void
root_record_encode(const struct root_record *record, uint8_t out[ROOT_RECORD_BYTES])
{
    encode(record, BLOCK_LIVE, out);
}

/* A record of a backup or of another member decides how much memory its reader takes. */
static bool
makes_sense(const struct root_record *record)
{
    uint32_t size = record->page_size;
    return record->sequence > 0 && size >= PAGE_SIZE_MIN && size <= PAGE_SIZE_MAX &&
           (size & (size - 1)) == 0 &&
           record->directory_bytes / DIRECTORY_ENTRY_BYTES <= record->next_space_id;
}

enum status
root_record_decode(const uint8_t bytes[ROOT_RECORD_BYTES], struct root_record *record_out,
                   struct diag *diag)
{
    struct block block = decode(bytes);
    *record_out = block.record;
    return block.state == BLOCK_LIVE && makes_sense(&block.record)
               ? release_check_reads(block.record.reader_version, "the checkpoint", diag)
               : diag_fail(diag, STATUS_CORRUPT, SQLSTATE_DATA_CORRUPTED,
                           "the record of a checkpoint root cannot be read");
}

/* A sector that cannot be read is as good as one with a wrong checksum: the other copy counts.
 */
static struct block
read_block(struct vfs_file *file, unsigned i)
{
    uint8_t image[ROOT_BYTES] = {0};
    struct block none = {.state = BLOCK_UNREADABLE};
    return vfs_read(file, (uint64_t)i * BLOCK_BYTES, image, sizeof(image), NULL) == STATUS_OK
               ? decode(image)
               : none;
}

struct name_search {
    bool root, slots;
};

static void
note_name(void *arg, const char *name)
{
    struct name_search *search = arg;
    search->root = search->root || strcmp(name, "root") == 0;
    search->slots |= strncmp(name, "slots.", 6) == 0 && data_dir_owns("pages", name);
}

/* A root file of void blocks, whole or not at all; slot files are made after it. */
enum status
root_create(struct vfs *vfs, const char *dir, uint32_t page_size, struct diag *diag)
{
    uint8_t image[BLOCK_COUNT * BLOCK_BYTES] = {0};
    struct root_record none = {.page_size = page_size};
    for (unsigned i = 0; i < BLOCK_COUNT; i++) {
        encode(&none, BLOCK_VOID, image + i * BLOCK_BYTES);
    }
    return vfs_write_file(vfs, dir, "root", image, sizeof(image), diag);
}

static enum status
find_or_create(struct vfs *vfs, const char *dir, uint32_t page_size, struct diag *diag)
{
    struct name_search search = {0};
    TRY(vfs_list(vfs, dir, note_name, &search, diag));
    if (search.root) {
        return STATUS_OK;
    }
    if (search.slots) {
        return diag_fail(diag, STATUS_CORRUPT, SQLSTATE_DATA_CORRUPTED,
                         "\"%s\" has slot files but no root: nothing says what they hold", dir);
    }
    return root_create(vfs, dir, page_size, diag);
}

/* Format 1 did not record the version of its writer. */
static void
explain_foreign(const struct block *block, struct diag *diag)
{
    bool has_writer = block->writer[0] != '\0';
    diag_detail(diag,
                "The checkpoint was written by RustyDB %s in format %u; this is RustyDB %s, "
                "which reads format %u.",
                has_writer ? block->writer : "before release 0.6.0", block->format,
                release_text(release_running()->version).text, ROOT_FORMAT);
    if (has_writer) {
        diag_hint(diag, "Start RustyDB %s%s.", block->writer,
                  block->format > ROOT_FORMAT ? " or newer" : "");
    } else {
        diag_hint(diag,
                  "Carry the data over with `rusty-db-upgrade --from 0.6 --to %s --data-dir "
                  "DIR --config FILE --old-bindir FOLDER`, where FOLDER has the "
                  "rusty-db-server that wrote this directory.",
                  release_text(release_running()->version).text);
    }
}

/* Another version wrote here: its roots are whole, but only it knows what they say. */
static enum status
refuse_foreign(const struct block *blocks, struct diag *diag)
{
    for (unsigned i = 0; i < BLOCK_COUNT; i++) {
        if (blocks[i].state == BLOCK_FOREIGN) {
            enum status status =
                diag_fail(diag, STATUS_UNSUPPORTED, SQLSTATE_FEATURE_NOT_SUPPORTED,
                          "database files are incompatible with server");
            explain_foreign(&blocks[i], diag);
            return status;
        }
    }
    return STATUS_OK;
}

static enum status
refuse_other_size(const struct root_record *record, uint32_t page_size, struct diag *diag)
{
    if (record->page_size == page_size) {
        return STATUS_OK;
    }
    diag_fail(
        diag, STATUS_INVALID, SQLSTATE_INVALID_PARAMETER_VALUE,
        "pages are of %u bytes here, not %u: the size is fixed when a data directory is made",
        record->page_size, page_size);
    diag_hint(diag, "Set [storage] page_size = %u.", record->page_size);
    return STATUS_INVALID;
}

/* Returns false if the file cannot be opened. */
static bool
peek_at_blocks(struct vfs *vfs, const char *path, struct block blocks_out[BLOCK_COUNT])
{
    struct vfs_file *file;
    if (vfs_open(vfs, path, VFS_READ, &file, NULL) != STATUS_OK) {
        return false;
    }
    for (unsigned i = 0; i < BLOCK_COUNT; i++) {
        blocks_out[i] = read_block(file, i);
    }
    vfs_close(file);
    return true;
}

enum status
root_check_format(struct vfs *vfs, const char *path, struct diag *diag)
{
    struct block blocks[BLOCK_COUNT];
    return peek_at_blocks(vfs, path, blocks) ? refuse_foreign(blocks, diag) : STATUS_OK;
}

enum status
root_check_page_size(struct vfs *vfs, const char *path, uint32_t page_size, struct diag *diag)
{
    struct block blocks[BLOCK_COUNT];
    bool is_read = peek_at_blocks(vfs, path, blocks);
    for (unsigned i = 0; is_read && i < BLOCK_COUNT; i++) {
        if (blocks[i].state == BLOCK_LIVE) {
            TRY(refuse_other_size(&blocks[i].record, page_size, diag));
        }
    }
    return STATUS_OK;
}

/* The newest live root, if the other pair allows to trust it. */
static enum status
choose(const struct block *blocks, struct root_record *record_out, bool *found_out,
       struct diag *diag)
{
    const struct block *newest = NULL;
    uint64_t void_sequence = 0;
    bool pair_lost = false;
    for (unsigned i = 0; i < BLOCK_COUNT; i++) {
        if (blocks[i].state == BLOCK_LIVE &&
            (newest == NULL || blocks[i].record.sequence > newest->record.sequence)) {
            newest = &blocks[i];
        }
        if (blocks[i].state == BLOCK_VOID) {
            void_sequence = MAX(void_sequence, blocks[i].record.sequence);
        }
    }
    for (unsigned i = 0; i < BLOCK_COUNT; i += 2) {
        pair_lost = pair_lost || (blocks[i].state == BLOCK_UNREADABLE &&
                                  blocks[i + 1].state == BLOCK_UNREADABLE);
    }
    *found_out = newest != NULL;
    if (newest != NULL && newest->record.sequence > void_sequence) {
        *record_out = newest->record;
        return release_check_reads(record_out->reader_version, "the data directory", diag);
    }
    if (newest == NULL && void_sequence == 0 && !pair_lost) {
        return STATUS_OK; /* new: no checkpoint was completed yet */
    }
    return diag_fail(diag, STATUS_CORRUPT, SQLSTATE_DATA_CORRUPTED,
                     "no copy of the newest checkpoint root can be read (root %llu is void)",
                     (unsigned long long)void_sequence);
}

enum status
root_open(struct root_file *root, struct vfs *vfs, const char *dir, uint32_t page_size,
          struct root_record *record_out, bool *found_out, struct diag *diag)
{
    char path[4096];
    struct block blocks[BLOCK_COUNT];
    memset(root, 0, sizeof(*root));
    memset(record_out, 0, sizeof(*record_out));
    *found_out = false;
    TRY(find_or_create(vfs, dir, page_size, diag));
    int length = snprintf(path, sizeof(path), "%s/root", dir);
    ASSERT(length > 0 && (size_t)length < sizeof(path));
    /* The run that begins here reuses the slots of older roots. So the root that it starts
     * from, and the names beside it, must be on the device and not just in the cache. */
    TRY(vfs_sync_dir(vfs, dir, diag));
    TRY(vfs_open(vfs, path, VFS_READ | VFS_WRITE | VFS_RELOAD, &root->file, diag));
    root->page_size = page_size;
    for (unsigned i = 0; i < BLOCK_COUNT; i++) {
        blocks[i] = read_block(root->file, i);
    }
    enum status status = refuse_foreign(blocks, diag);
    if (status == STATUS_OK) {
        status = choose(blocks, record_out, found_out, diag);
    }
    if (status == STATUS_OK && *found_out) {
        status = refuse_other_size(record_out, page_size, diag);
    }
    if (status != STATUS_OK) {
        root_close(root);
    }
    return status;
}

void
root_close(struct root_file *root)
{
    vfs_close(root->file);
    root->file = NULL;
}

static enum status
write_pair(struct root_file *root, const struct root_record *record, enum block_state state,
           struct diag *diag)
{
    uint8_t image[ROOT_BYTES];
    uint64_t pair = (record->sequence % 2) * 2 * BLOCK_BYTES;
    encode(record, state, image);
    TRY(vfs_write(root->file, pair, image, sizeof(image), diag));
    TRY(vfs_write(root->file, pair + BLOCK_BYTES, image, sizeof(image), diag));
    return vfs_sync(root->file, diag);
}

enum status
root_write(struct root_file *root, const struct root_record *record, struct diag *diag)
{
    ASSERT(record->sequence > 0 && record->page_size == root->page_size);
    return write_pair(root, record, BLOCK_LIVE, diag);
}

enum status
root_void(struct root_file *root, uint64_t sequence, struct diag *diag)
{
    struct root_record record = {.sequence = sequence, .page_size = root->page_size};
    return write_pair(root, &record, BLOCK_VOID, diag);
}
