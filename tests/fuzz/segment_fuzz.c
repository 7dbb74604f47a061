/* segment_fuzz.c: a segment of the log. A log that opens gives all its entries back from the
 * disk, and takes another one.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/clock.h"
#include "base/crc.h"
#include "base/durable_file.h"
#include "cluster/log/wal_internal.h"
#include "tests/fuzz/decoder.h"
#include "tests/lib/sim_vfs.h"

#define SEGMENT_NAME "0000000000000001.seg"
#define SPARE_BLOCKS 4U /* behind the input */
#define SIZE_AT 40U     /* in the header */

struct rig {
    struct sim_vfs *disk;
    struct env env;
    struct wal *wal;
};

static void
rig_init(struct rig *rig)
{
    *rig = (struct rig){.disk = sim_vfs_new(1)};
    rig->env = (struct env){.vfs = sim_vfs_base(rig->disk), .clock = clock_system()};
    ASSERT(vfs_make_dir(rig->env.vfs, "wal", NULL) == STATUS_OK);
    ASSERT(vfs_make_dir(rig->env.vfs, "raft", NULL) == STATUS_OK);
}

static void
rig_deinit(struct rig *rig)
{
    wal_close(rig->wal);
    sim_vfs_delete(rig->disk);
}

static void
ignore_durable(void *arg)
{
    UNUSED(arg);
}

static void
ignore_damage(void *arg, const struct diag *diag)
{
    UNUSED(arg);
    UNUSED(diag);
}

/* The cache is too small for any entry, so reads go to the disk. */
static enum status
open_log(struct rig *rig, uint64_t first_index, struct diag *diag)
{
    struct wal_options options = {.env = &rig->env,
                                  .dir = "wal",
                                  .mark_dir = "raft",
                                  .segment_bytes = WAL_SEGMENT_BYTES_MIN,
                                  .cache_bytes = 1,
                                  .first_index = first_index,
                                  .marked_type = 3,
                                  .past = {.runs = {{1, 1}}, .count = first_index > 1},
                                  .on_durable = ignore_durable,
                                  .on_damage = ignore_damage};
    return wal_open(&options, &rig->wal, diag);
}

static void
write_batch(struct wal *wal, uint64_t term, size_t size)
{
    static const uint8_t zeros[WAL_BLOCK_BYTES] = {0};
    wal_append(wal, wal_item_copy(1, term, slice_make(zeros, size)));
    wal_append(wal, wal_item_copy(3, term, slice_from_text("ab")));
    ASSERT(wal_write_now(wal, NULL) == STATUS_OK);
}

static void
add_segment(struct buf *seeds, uint64_t first_index)
{
    struct rig rig;
    struct buf bytes = BUF_EMPTY;
    rig_init(&rig);
    ASSERT(open_log(&rig, first_index, NULL) == STATUS_OK);
    write_batch(rig.wal, 1, 0);
    rig.wal->agreed_index = first_index; /* wal_note_agreed() needs a writer thread */
    write_batch(rig.wal, 2, WAL_BLOCK_BYTES);
    wal_truncate(rig.wal, first_index + 3);
    write_batch(rig.wal, 5, 8);
    size_t size = rig.wal->next_block * WAL_BLOCK_BYTES;
    ASSERT(vfs_read(rig.wal->segments[0]->file, 0, buf_extend(&bytes, size), size, NULL) ==
           STATUS_OK);
    put_u64(bytes.data + SIZE_AT, size + SPARE_BLOCKS * WAL_BLOCK_BYTES);
    buf_bytes(seeds, buf_slice(&bytes));
    buf_deinit(&bytes);
    rig_deinit(&rig);
}

void
fuzz_seeds(struct buf *seeds_out)
{
    add_segment(seeds_out, 1);
    add_segment(seeds_out, 1000);
}

/* Blocks of generation 0 keep their checksums, so that damage occurs, too. */
static void
write_segment(struct rig *rig, struct slice input)
{
    struct buf bytes = BUF_EMPTY;
    uint8_t mark[8];
    size_t count = input.size / WAL_BLOCK_BYTES + SPARE_BLOCKS;
    size_t padding = count * WAL_BLOCK_BYTES - input.size;
    buf_append(&bytes, input.data, input.size);
    memset(buf_extend(&bytes, padding), 0, padding);
    put_u32(bytes.data + 12, crc32c(0, bytes.data + 16, WAL_BLOCK_BYTES - 16));
    for (size_t no = 1; no < count; no++) {
        uint8_t *block = bytes.data + no * WAL_BLOCK_BYTES;
        if (get_u32(block + 4) != 0) {
            put_u32(block, crc32c((uint32_t)no, block + 4, WAL_BLOCK_BYTES - 4));
        }
    }
    put_u64(mark, 1);
    ASSERT(vfs_write_file(rig->env.vfs, "wal", SEGMENT_NAME, bytes.data, bytes.size, NULL) ==
           STATUS_OK);
    ASSERT(durable_file_write(rig->env.vfs, "raft", "log", "RDBLOGM1",
                              slice_make(mark, sizeof(mark)), NULL) == STATUS_OK);
    buf_deinit(&bytes);
}

static void
read_all(struct wal *wal)
{
    struct wal_past past;
    uint64_t first = wal_first_index(wal), last = wal_last_index(wal);
    ASSERT(first >= 1 && first - 1 <= last);
    for (uint64_t index = first; index <= last; index++) {
        struct wal_item *item = NULL;
        unsigned count = 0;
        ASSERT(wal_read(wal, index, 1, 0, &item, &count, NULL) == STATUS_OK);
        ASSERT(item->index == index && item->term == wal_term_of(wal, index));
        wal_item_unref(item);
    }
    wal_past(wal, last, &past);
    (void)wal_bytes_after(wal, first);
}

bool
fuzz_decode(struct slice input)
{
    struct rig rig;
    struct diag diag = {0};
    rig_init(&rig);
    write_segment(&rig, input);
    bool is_accepted = fuzz_accepts(open_log(&rig, 1, &diag), &diag);
    if (is_accepted) {
        read_all(rig.wal);
        write_batch(rig.wal, UINT64_MAX, 1);
        read_all(rig.wal);
    }
    rig_deinit(&rig);
    return is_accepted;
}
