/* maps_bench.c: see README.md. SPDX-License-Identifier: Apache-2.0 */
#include "base/clock.h"
#include "base/codec.h"
#include "base/env.h"
#include "base/rng.h"
#include "base/thread.h"
#include "base/vfs.h"
#include "storage/page/root_walk.h"
#include "storage/page/slots.h"
#include "storage/page/spaces.h"

#include <fcntl.h>
#include <inttypes.h>
#include <stdatomic.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#define PAGE_BYTES 4096u
#define LARGE_SPACE 1u
#define READ_PAGES 64u /* pages of the large space that are there, evenly spread */
#define OPEN_NS_MAX 2000000000
#define WAIT_NS_MAX 20000000
#define EXTRA_KIB_MAX (64 << 10)

static void
check(enum status status, const char *what, const struct diag *diag)
{
    if (status != STATUS_OK) {
        fprintf(stderr, "maps_bench: %s: %s\n", what, diag->message);
        exit(1);
    }
}

/* ---- making the files ---- */

struct maker {
    struct slots slots;
    struct buf bitmap;
    uint32_t next_slot;
    uint8_t page[PAGE_BYTES];
};

static void
use_slots(struct maker *maker, uint32_t first, uint32_t count)
{
    size_t size = ((size_t)(first + count) / 64 + 1) * 8;
    if (maker->bitmap.size < size) {
        memset(buf_extend(&maker->bitmap, size - maker->bitmap.size), 0,
               size - maker->bitmap.size);
    }
    for (uint32_t slot = first; slot < first + count; slot++) {
        maker->bitmap.data[slot / 8] |= (uint8_t)(1u << (slot % 8));
    }
}

static struct page_ref
put_page(struct maker *maker, uint32_t slot, struct page_identity identity)
{
    struct diag diag = {0};
    struct iovec part = {.iov_base = maker->page, .iov_len = PAGE_BYTES};
    struct page_ref ref = {.slot = slot, .birth = 1};
    ref.sum = page_stamp(maker->page, PAGE_BYTES, &first_format, identity, 1);
    check(slots_write(&maker->slots, slot, &part, 1, &diag), "writing a page", &diag);
    return ref;
}

/* The map pages above `refs`, all levels; frees refs. */
static struct page_ref
put_map(struct maker *maker, uint32_t space, struct page_ref *refs, uint32_t count, bool listed)
{
    uint32_t fanout = map_fanout(PAGE_BYTES);
    for (uint8_t level = 0; level == 0 || count > 1; level++) {
        uint32_t above = (count + fanout - 1) / fanout;
        for (uint32_t i = 0; i < above; i++) {
            memset(maker->page, 0, PAGE_BYTES);
            for (uint32_t k = 0; k < fanout && i * fanout + k < count; k++) {
                map_page_put(maker->page, k, refs[i * fanout + k]);
            }
            struct page_identity identity = {
                .kind = PAGE_KIND_MAP, .level = level, .space = space, .number = i};
            if (listed) {
                use_slots(maker, maker->next_slot, 1);
            }
            refs[i] = put_page(maker, maker->next_slot++, identity);
        }
        count = above;
    }
    struct page_ref top = refs[0];
    free(refs);
    return top;
}

static struct page_ref
put_blob(struct maker *maker, uint32_t space, struct slice bytes)
{
    uint32_t body = PAGE_BYTES - PAGE_HEADER_BYTES;
    uint32_t count = blob_page_count(PAGE_BYTES, bytes.size);
    struct page_ref *refs = calloc(count + 1, sizeof(*refs));
    for (uint32_t i = 0; i < count; i++) {
        struct page_identity identity = {.kind = PAGE_KIND_BLOB, .space = space, .number = i};
        size_t size = MIN((size_t)body, bytes.size - (size_t)i * body);
        memset(maker->page, 0, PAGE_BYTES);
        memcpy(maker->page + PAGE_HEADER_BYTES, bytes.data + (size_t)i * body, size);
        refs[i] = put_page(maker, maker->next_slot++, identity);
    }
    return put_map(maker, space, refs, count, false);
}

/* Page `no` in slot `no + 1`; most of them are holes. */
static struct page_ref *
put_pages(struct maker *maker, uint32_t page_count)
{
    struct page_ref *refs = calloc(page_count, sizeof(*refs));
    for (uint32_t no = 0; no < page_count; no++) {
        refs[no] = (struct page_ref){.slot = no + 1, .birth = 1};
        if (no % (page_count / READ_PAGES) == 0) {
            struct page_identity identity = {
                .kind = PAGE_KIND_DATA, .space = LARGE_SPACE, .number = no};
            memset(maker->page, 0, PAGE_BYTES);
            refs[no] = put_page(maker, no + 1, identity);
        }
    }
    use_slots(maker, 1, page_count);
    maker->next_slot = page_count + 1;
    return refs;
}

static void
make_files(struct vfs *vfs, const char *dir, uint32_t page_count)
{
    struct maker *maker = calloc(1, sizeof(*maker));
    struct diag diag = {0};
    struct root_file file;
    struct root_record before, record = {.sequence = 1, .epoch = 1, .page_size = PAGE_BYTES};
    bool found = false;
    check(vfs_make_dir(vfs, dir, &diag), "making the directory", &diag);
    slots_init(&maker->slots, &(struct env){.vfs = vfs}, dir, PAGE_BYTES);
    struct map_root large = {.space = LARGE_SPACE, .page_count = page_count};
    large.top = put_map(maker, LARGE_SPACE, put_pages(maker, page_count), page_count, true);
    struct buf directory = BUF_EMPTY;
    directory_put(&directory, &large);
    record.next_space_id = LARGE_SPACE + 1;
    record.directory_bytes = directory.size;
    record.directory = put_blob(maker, SPACE_DIRECTORY, buf_slice(&directory));
    record.bitmap_bytes = maker->bitmap.size;
    record.bitmap = put_blob(maker, SPACE_SLOTS, buf_slice(&maker->bitmap));
    check(slots_sync(&maker->slots, &diag), "syncing", &diag);
    check(root_create(vfs, dir, PAGE_BYTES, &diag), "making the root", &diag);
    check(root_open(&file, vfs, dir, PAGE_BYTES, &before, &found, &diag), "the root", &diag);
    check(root_write(&file, &record, &diag), "writing the root", &diag);
    root_close(&file);
    slots_deinit(&maker->slots);
    buf_deinit(&directory);
    buf_deinit(&maker->bitmap);
    free(maker);
}

/* ---- statements beside it ---- */

struct bench {
    struct env env;
    struct pages *pages;
    struct space_id small;
    atomic_bool stop;
    _Atomic(int64_t) longest_ns, longest_own_ns; /* own: without waiting for a processor */
    uint64_t visits;
};

static void
append_page(struct bench *bench, struct diag *diag)
{
    struct page *page = NULL;
    struct page_no no;
    gate_enter(bench->pages);
    enum status status = page_append(bench->pages, bench->small, &no, &page, diag);
    if (status == STATUS_OK) {
        page_unlatch(page);
        page_unpin(page);
    }
    gate_leave(bench->pages);
    if (status == STATUS_AGAIN) {
        status = pages_make_room(bench->pages, diag);
    }
    check(status, "appending a page", diag);
}

/* Reads a page from disk if it must, changes it. */
static void
change_page(struct bench *bench, uint32_t no, struct diag *diag)
{
    struct page *page = NULL;
    check(page_pin(bench->pages, bench->small, (struct page_no){no}, 0, &page, diag),
          "reading a page", diag);
    gate_enter(bench->pages);
    page_latch_exclusive(page);
    page_dirty(page);
    page_data(page)[PAGE_HEADER_BYTES]++;
    page_unlatch(page);
    gate_leave(bench->pages);
    page_unpin(page);
}

/* How long this thread was ready to run and had no processor. 0: the kernel does not say. */
static int64_t
delay_ns(int schedstat)
{
    char text[128] = {0};
    long long ran = 0, delayed = 0;
    if (schedstat < 0 || pread(schedstat, text, sizeof(text) - 1, 0) <= 0) {
        return 0;
    }
    return sscanf(text, "%lld %lld", &ran, &delayed) == 2 ? delayed : 0;
}

static void
note_longest(_Atomic(int64_t) *longest, int64_t took)
{
    if (took > atomic_load(longest)) {
        atomic_store(longest, took);
    }
}

static void
run_statements(void *arg)
{
    int schedstat = open("/proc/thread-self/schedstat", O_RDONLY | O_CLOEXEC);
    struct bench *bench = arg;
    struct rng rng;
    rng_seed(&rng, 1);
    struct diag diag = {0};
    while (!atomic_load(&bench->stop)) {
        int64_t delayed = delay_ns(schedstat), begun = clock_monotonic_ns(bench->env.clock);
        uint32_t count = space_page_count(bench->pages, bench->small);
        if (count < 1000 || rng_below(&rng, 50) == 0) {
            append_page(bench, &diag);
        } else {
            change_page(bench, (uint32_t)rng_below(&rng, count), &diag);
        }
        int64_t took = clock_monotonic_ns(bench->env.clock) - begun;
        note_longest(&bench->longest_ns, took);
        note_longest(&bench->longest_own_ns, took - (delay_ns(schedstat) - delayed));
        bench->visits++;
        thread_sleep_us(50);
    }
    close(schedstat);
}

static void
cut(void *arg, uint64_t *index_out, uint64_t *term_out, struct buf *meta_out)
{
    static const char meta[] = "maps";
    UNUSED(arg);
    *index_out = *term_out = 1;
    buf_append(meta_out, meta, sizeof(meta));
}

static int64_t
resident_kib(const char *name)
{
    char line[256];
    int64_t kib = 0;
    FILE *file = fopen("/proc/self/status", "r");
    while (file != NULL && fgets(line, sizeof(line), file) != NULL) {
        if (strncmp(line, name, strlen(name)) == 0) {
            kib = strtoll(line + strlen(name) + 1, NULL, 10);
        }
    }
    if (file != NULL) {
        fclose(file);
    }
    return kib;
}

/* What was the longest wait since the last call, and how long did `what` take? */
static bool
report(struct bench *bench, const char *what, int64_t begun)
{
    int64_t longest = atomic_exchange(&bench->longest_ns, 0);
    int64_t own = atomic_exchange(&bench->longest_own_ns, 0);
    printf("%-26s %7.1f ms; longest visit %6.2f ms, %6.2f without waiting for a processor; "
           "resident %" PRId64 " MiB\n",
           what, (double)(clock_monotonic_ns(bench->env.clock) - begun) / 1e6,
           (double)longest / 1e6, (double)own / 1e6, resident_kib("VmRSS:") >> 10);
    return own <= WAIT_NS_MAX;
}

static bool
take_checkpoint(struct bench *bench, const char *what)
{
    struct checkpoint_result result;
    struct diag diag = {0};
    int64_t begun = clock_monotonic_ns(bench->env.clock);
    check(pages_checkpoint(bench->pages, cut, NULL, NULL, &result, &diag), what, &diag);
    return report(bench, what, begun);
}

static bool
measure(struct bench *bench, uint32_t page_count)
{
    struct thread thread;
    struct diag diag = {0};
    gate_enter(bench->pages);
    bench->small = space_create(bench->pages);
    gate_leave(bench->pages);
    check(thread_start(&thread, THREAD_ANY, "statements", run_statements, bench, &diag),
          "a thread", &diag);
    int64_t quiet = clock_monotonic_ns(bench->env.clock);
    thread_sleep_us(2000000);
    (void)report(bench, "nothing beside it", quiet);
    bool good = take_checkpoint(bench, "checkpoint");
    int64_t begun = clock_monotonic_ns(bench->env.clock);
    for (uint32_t i = 0; i < READ_PAGES; i++) {
        struct page *page = NULL;
        struct page_no no = {i * (page_count / READ_PAGES)};
        check(page_pin(bench->pages, (struct space_id){LARGE_SPACE}, no, 0, &page, &diag),
              "reading", &diag);
        gate_enter(bench->pages);
        page_latch_exclusive(page);
        page_dirty(page);
        page_unlatch(page);
        gate_leave(bench->pages);
        page_unpin(page);
    }
    good = report(bench, "64 pages read and changed", begun) && good;
    good = take_checkpoint(bench, "checkpoint of them") && good;
    gate_enter(bench->pages);
    space_drop(bench->pages, (struct space_id){LARGE_SPACE});
    gate_leave(bench->pages);
    good = take_checkpoint(bench, "checkpoint after the drop") && good;
    atomic_store(&bench->stop, true);
    thread_join(&thread);
    printf("%" PRIu64 " visits\n", bench->visits);
    return good;
}

static int
run_bench(struct bench *bench, const char *dir, uint32_t page_count, uint32_t pool_pages)
{
    struct pages_options options = {
        .env = &bench->env, .dir = dir, .page_size = PAGE_BYTES, .pool_pages = pool_pages};
    struct root_info root;
    struct diag diag = {0};
    int64_t begun = clock_monotonic_ns(bench->env.clock);
    check(pages_open(&options, &bench->pages, &root, &diag), "opening", &diag);
    bool good = clock_monotonic_ns(bench->env.clock) - begun <= OPEN_NS_MAX;
    good = report(bench, "opened", begun) && good;
    pages_root_forget(bench->pages);
    good = measure(bench, page_count) && good;
    struct pages_stats stats; /* frames that were never used take no memory yet */
    pages_stats(bench->pages, &stats);
    int64_t extra_kib = resident_kib("VmHWM:") - (int64_t)stats.used_pages * (PAGE_BYTES >> 10);
    printf("most memory: %" PRIu64 " frames in use and %" PRId64 " MiB\n", stats.used_pages,
           extra_kib >> 10);
    pages_close(bench->pages);
    return good && extra_kib <= EXTRA_KIB_MAX ? 0 : 1;
}

int
main(int argc, char **argv)
{
    static struct bench bench;
    bool make = argc >= 3 && strcmp(argv[1], "make") == 0;
    uint64_t gib = argc >= 4 ? strtoull(argv[3], NULL, 10) : 100;
    uint64_t pool_pages = argc >= 5 ? strtoull(argv[4], NULL, 10) : 16384;
    if ((!make && (argc < 3 || strcmp(argv[1], "run") != 0)) || gib == 0 || gib > 8192) {
        fprintf(stderr, "usage: maps_bench make DIR [GIB]\n"
                        "       maps_bench run DIR [GIB [POOL_PAGES]]\n");
        return 2;
    }
    uint32_t page_count = (uint32_t)(gib << 18);
    bench.env = (struct env){.vfs = vfs_system(), .clock = clock_system()};
    if (make) {
        make_files(bench.env.vfs, argv[2], page_count);
        return 0;
    }
    return run_bench(&bench, argv[2], page_count, (uint32_t)pool_pages);
}
