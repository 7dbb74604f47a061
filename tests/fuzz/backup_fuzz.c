/* backup_fuzz.c: the file of a backup or of archived log: its head, its frames, and then the
 * import of its pages or the reading of its entries. The checksums of pages are not corrected,
 * for each is also in the map above the page.
 * SPDX-License-Identifier: Apache-2.0 */
#include "backup/log_archive.h"
#include "base/clock.h"
#include "base/crc.h"
#include "storage/page/pages_copy.h"
#include "storage/page/pages_stream.h"
#include "tests/fuzz/decoder.h"
#include "tests/lib/table_world.h"

#include <openssl/sha.h>

#define PAGE_BYTES 4096U
#define HEAD_SIZE_AT 12U
#define FRAME_HEAD_BYTES 16U

/* ---- seeds ---- */

static void
add_file(struct buf *seeds, const struct backup_head *head, struct slice content)
{
    struct sim_vfs *disk = sim_vfs_new(1);
    struct buf bytes = BUF_EMPTY;
    struct backup_writer writer = {
        .frame_bytes = head->type == BACKUP_LOG ? 100 : 4 * stream_record_bytes(PAGE_BYTES)};
    ASSERT(vfs_open(sim_vfs_base(disk), "file", VFS_READ | VFS_WRITE | VFS_CREATE, &writer.file,
                    NULL) == STATUS_OK);
    ASSERT(backup_writer_begin(&writer, head, &(struct backup_key){0}, NULL) == STATUS_OK);
    ASSERT(backup_writer_write(&writer, content, NULL) == STATUS_OK);
    ASSERT(backup_writer_end(&writer, NULL) == STATUS_OK);
    ASSERT(vfs_read(writer.file, 0, buf_extend(&bytes, writer.size_bytes), writer.size_bytes,
                    NULL) == STATUS_OK);
    buf_bytes(seeds, buf_slice(&bytes));
    buf_deinit(&bytes);
    vfs_close(writer.file);
    sim_vfs_delete(disk);
}

static void
add_backup(struct buf *seeds, struct world *world, struct backup_head head)
{
    struct pages *pages = store_pages(world->store);
    struct pages_export *export = NULL;
    struct pin_info pin;
    struct buf bytes = BUF_EMPTY;
    world_checkpoint(world);
    ASSERT(pages_pin(pages, "backup", false, &pin, NULL) == STATUS_OK);
    ASSERT(pages_copy_record(pages, pin.id, &bytes, NULL) == STATUS_OK);
    memcpy(head.root, bytes.data, sizeof(head.root));
    buf_clear(&bytes);
    ASSERT(pages_export_open(pages, pin.id, 0, &export, NULL) == STATUS_OK);
    ASSERT(pages_export_read(export, UINT32_MAX, &bytes, NULL) == STATUS_OK);
    pages_export_close(export);
    ASSERT(pages_unpin(pages, pin.id, NULL) == STATUS_OK);
    head.type = BACKUP_FULL;
    head.page_size = PAGE_BYTES;
    head.is_compressed = true;
    add_file(seeds, &head, buf_slice(&bytes));
    buf_deinit(&bytes);
}

void
fuzz_seeds(struct buf *seeds_out)
{
    struct world world;
    struct buf entries = BUF_EMPTY;
    world_open(&world, PAGE_BYTES, 256);
    world_make_table(&world);
    struct backup_head head = {.type = BACKUP_LOG,
                               .id = 7,
                               .version = "0.6.1",
                               .cluster_name = "c",
                               .node_name = "n1",
                               .lineage = {.cluster_id = 5},
                               .first_position = 2,
                               .position = 1 + world.entry_count,
                               .term = 1,
                               .previous_term = 1};
    for (uint64_t i = 0; i < world.entry_count; i++) {
        buf_varint(&entries, head.term);
        buf_bytes(&entries, buf_slice(&world.entries[i]));
    }
    add_backup(seeds_out, &world, head);
    add_file(seeds_out, &head, buf_slice(&entries));
    head.is_compressed = true;
    add_file(seeds_out, &head, buf_slice(&entries));
    buf_deinit(&entries);
    world_close(&world);
}

/* ---- reading ---- */

/* See docs/format/backup.md. */
static void
seal(struct buf *file)
{
    size_t at = file->size >= HEAD_SIZE_AT + 4 ? get_u32(file->data + HEAD_SIZE_AT) : 0;
    if (at < BACKUP_DIGEST_BYTES || at > file->size) {
        return;
    }
    uint8_t *digest = file->data + at - BACKUP_DIGEST_BYTES;
    SHA256(file->data, at - BACKUP_DIGEST_BYTES, digest);
    for (uint64_t no = 0; at + FRAME_HEAD_BYTES <= file->size; no++) {
        uint8_t *frame = file->data + at;
        size_t size = MIN((size_t)get_u32(frame), file->size - at - FRAME_HEAD_BYTES);
        put_u64(frame + 8, hash64(slice_make(frame + FRAME_HEAD_BYTES, size),
                                  hash_word(get_u64(digest) + no) ^ get_u64(frame)));
        at += FRAME_HEAD_BYTES + size;
    }
}

static enum status
import_pages(struct env *env, struct backup_reader *reader, struct diag *diag)
{
    uint8_t *root = reader->head.root;
    struct pages_import *import = NULL;
    struct slice content = {0};
    put_u32(root + ROOT_RECORD_BYTES - 4, crc32c(0, root, ROOT_RECORD_BYTES - 4));
    TRY(pages_import_open(env, "pages", slice_make(root, ROOT_RECORD_BYTES), &import, diag));
    enum status status = STATUS_OK;
    while (status == STATUS_OK && !reader->frame.is_last) {
        status = backup_reader_next(reader, &content, diag);
        status = status == STATUS_OK ? pages_import_write(import, content, diag) : status;
    }
    status = status == STATUS_OK ? pages_import_finish(import, diag) : status;
    pages_import_close(import);
    return status;
}

/* As a restore does whose backup ends just before the file. */
static enum status
read_entries(struct tool *tool, const struct backup_head *head, struct diag *diag)
{
    const struct backup_head backup = {.lineage = head->lineage,
                                       .position = head->first_position - 1,
                                       .term = MIN(head->previous_term, head->term)};
    const struct master_keys masters = {0};
    struct log_archive *archive = NULL;
    struct archived_entry entry;
    const char *path = tool_join(tool, "in", backup_id_text(head->lineage.cluster_id).text);
    TRY(vfs_rename(tool->env.vfs, "in/file", path, diag));
    enum status status = log_archive_open(tool, "in", &backup, &masters, &archive, diag);
    while (status == STATUS_OK) {
        status = log_archive_next(archive, &entry, diag);
    }
    status = status == STATUS_AGAIN ? log_archive_check_branch(archive, diag) : status;
    log_archive_close(archive);
    return status;
}

bool
fuzz_decode(struct slice input)
{
    struct sim_vfs *disk = sim_vfs_new(1);
    struct tool tool = {.env = {.vfs = sim_vfs_base(disk), .clock = clock_system()}};
    struct backup_reader reader;
    struct diag diag = {0};
    struct buf file = BUF_EMPTY;
    arena_init(&tool.arena);
    buf_append(&file, input.data, input.size);
    seal(&file);
    ASSERT(vfs_make_dir(tool.env.vfs, "in", NULL) == STATUS_OK);
    ASSERT(vfs_write_file(tool.env.vfs, "in", "file", file.data, file.size, NULL) == STATUS_OK);
    enum status status = backup_reader_open(&reader, tool.env.vfs, "in/file", &diag);
    if (status == STATUS_OK) {
        backup_reader_set_key(&reader, &(struct backup_key){0});
        status = reader.head.type == BACKUP_LOG ? read_entries(&tool, &reader.head, &diag)
                                                : import_pages(&tool.env, &reader, &diag);
    }
    backup_reader_close(&reader);
    buf_deinit(&file);
    arena_deinit(&tool.arena);
    sim_vfs_delete(disk);
    return fuzz_accepts(status, &diag);
}
