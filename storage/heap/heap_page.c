/* heap_page.c: see heap_page.h. SPDX-License-Identifier: Apache-2.0 */
#include "storage/heap/heap_page.h"
#include "base/prefetch.h"
#include "storage/heap/table.h"
#include <assert.h>

/* Page header behind the pages' own (docs/format/heap.md). */
enum {
    AT_LINE_COUNT = 34,
    AT_DATA_BEGIN = 36, /* 0: the page's end */
    AT_GARBAGE = 38,    /* bytes of freed versions */
    AT_FREE_LINES = 40,
};
#define LINE_BYTES 4
#define LINES_MAX (UINT16_MAX / VERSION_HEADER_BYTES)
#define CACHE_LINE_BYTES 64

/* Version header. */
enum {
    V_XMIN = 0,
    V_XMAX = 8,
    V_ROW = 16,
    V_CMIN = 24,
    V_CMAX = 28,
    V_PREV_PAGE = 32,
    V_PREV_LINE = 36,
    V_FLAGS = 38,
    V_LOCK_MODE = 39,
};
/* The words of xmin and xmax each have one half of the writer above these bits. */
#define XID_BITS 48
#define XID_MASK ((UINT64_C(1) << XID_BITS) - 1)
static_assert(V_LOCK_MODE + 1 == VERSION_HEADER_BYTES, "header is full");
static_assert(PAGE_HEADER_BYTES <= AT_LINE_COUNT, "the pages' header comes first");

static const uint8_t *
line_at(const uint8_t *page, unsigned line)
{
    return page + HEAP_LINES_AT + (size_t)line * LINE_BYTES;
}

static uint8_t *
line_at_mutable(uint8_t *page, unsigned line)
{
    return page + HEAP_LINES_AT + (size_t)line * LINE_BYTES;
}

static uint32_t
data_begin(const uint8_t *page, uint32_t page_size)
{
    uint32_t begin = get_u16(page + AT_DATA_BEGIN);
    return begin == 0 ? page_size : begin;
}

size_t
heap_tuple_max(uint32_t page_size)
{
    return page_size - HEAP_LINES_AT - LINE_BYTES - VERSION_HEADER_BYTES;
}

unsigned
heap_page_line_count(const uint8_t *page)
{
    return get_u16(page + AT_LINE_COUNT);
}

static uint32_t
writer_at(const uint8_t *at)
{
    return get_u16(at + V_XMIN + XID_BITS / 8) | (uint32_t)get_u16(at + V_XMAX + XID_BITS / 8)
                                                     << 16;
}

bool
heap_page_read(const uint8_t *page, uint32_t page_size, unsigned line,
               struct version *version_out)
{
    if (line >= heap_page_line_count(page)) {
        return false;
    }
    uint32_t offset = get_u16(line_at(page, line));
    uint32_t size = get_u16(line_at(page, line) + 2);
    if (offset == 0) {
        return false;
    }
    ASSERT(offset + size <= page_size && size >= VERSION_HEADER_BYTES);
    const uint8_t *at = page + offset;
    *version_out = (struct version){
        .xmin = get_u64(at + V_XMIN) & XID_MASK,
        .xmax = get_u64(at + V_XMAX) & XID_MASK,
        .writer = writer_at(at),
        .row = row_of_word(get_u64(at + V_ROW)),
        .revision = revision_of_word(get_u64(at + V_ROW)),
        .cmin = get_u32(at + V_CMIN),
        .cmax = get_u32(at + V_CMAX),
        .prev = {.page = {get_u32(at + V_PREV_PAGE)}, .line = get_u16(at + V_PREV_LINE)},
        .flags = at[V_FLAGS],
        .lock_mode = at[V_LOCK_MODE],
        .tuple = slice_make(at + VERSION_HEADER_BYTES, size - VERSION_HEADER_BYTES),
    };
    return true;
}

unsigned
heap_page_rows_max(uint32_t page_size)
{
    return (page_size - HEAP_LINES_AT) / VERSION_HEADER_BYTES;
}

static bool
same_writers(const uint8_t *a, const uint8_t *b)
{
    return memcmp(a + V_XMIN, b + V_XMIN, V_ROW - V_XMIN) == 0 &&
           memcmp(a + V_CMIN, b + V_CMIN, V_PREV_PAGE - V_CMIN) == 0 &&
           a[V_FLAGS] == b[V_FLAGS];
}

/* An update gives its row's line to the new version, and another line to the old one. A reader
 * of the old version gets the row at the line of the new one all the same. Otherwise each
 * snapshot would have its own order, and statements that lock the rows as they read them would
 * deadlock. */
static void
restore_order(const uint8_t *page, uint32_t page_size, struct row_view *rows, unsigned count)
{
    unsigned line_count = heap_page_line_count(page), done = 0;
    uint16_t successor[LINES_MAX], places[LINES_MAX];
    struct version version, older;
    ASSERT(line_count <= LINES_MAX);
    memset(successor, 0xff, line_count * sizeof(*successor));
    for (unsigned line = 0; line < line_count; line++) {
        if (heap_page_read(page, page_size, line, &version) && !version_at_none(version.prev) &&
            heap_page_read(page, page_size, version.prev.line, &older) &&
            older.row.v == version.row.v) {
            successor[version.prev.line] = (uint16_t)line;
        }
    }
    for (unsigned line = 0; line < line_count && done < count; line++) {
        struct row_view row = rows[done];
        if (!heap_page_read(page, page_size, line, &version) ||
            version.tuple.data != row.tuple.data) {
            continue;
        }
        unsigned place = line, at = done++;
        /* Bounded, because the link of an undone version may point anywhere. */
        for (unsigned n = 0; n < line_count && successor[place] != UINT16_MAX; n++) {
            place = successor[place];
        }
        for (; at > 0 && places[at - 1] > place; at--) {
            rows[at] = rows[at - 1];
            places[at] = places[at - 1];
        }
        rows[at] = row;
        places[at] = (uint16_t)place;
    }
}

unsigned
heap_page_collect(const uint8_t *page, uint32_t page_size, struct version_test test,
                  struct prefetch *next, struct row_view *rows_out)
{
    unsigned line_count = heap_page_line_count(page), count = 0;
    const uint8_t *tested = NULL;
    bool passes = false, has_ended = false;
    struct prefetch ahead = *next; /* a copy, which the stores below cannot change */
    for (unsigned line = 0; line < line_count; line++) {
        uint32_t offset = get_u16(line_at(page, line)), size = get_u16(line_at(page, line) + 2);
        if (offset == 0) {
            continue;
        }
        ASSERT(offset + size <= page_size && size >= VERSION_HEADER_BYTES);
        prefetch_step(&ahead, 1);
        const uint8_t *at = page + offset;
        if (tested == NULL || !same_writers(tested, at)) {
            struct version version;
            passes = heap_page_read(page, page_size, line, &version) &&
                     test.passes(test.arg, &version);
            has_ended |= passes && version.xmax != 0;
            tested = at;
        }
        if (passes) {
            rows_out[count++] = (struct row_view){
                .row = row_of_word(get_u64(at + V_ROW)),
                .revision = revision_of_word(get_u64(at + V_ROW)),
                .writer = writer_at(at),
                .tuple = slice_make(at + VERSION_HEADER_BYTES, size - VERSION_HEADER_BYTES)};
        }
    }
    *next = ahead;
    if (UNLIKELY(has_ended)) {
        restore_order(page, page_size, rows_out, count);
    }
    return count;
}

static size_t
room(const uint8_t *page, size_t free_bytes)
{
    size_t line = get_u16(page + AT_FREE_LINES) > 0 ? 0 : LINE_BYTES;
    size_t taken = line + VERSION_HEADER_BYTES;
    return free_bytes > taken ? free_bytes - taken : 0;
}

size_t
heap_page_room(const uint8_t *page, uint32_t page_size)
{
    size_t lines_end = HEAP_LINES_AT + (size_t)heap_page_line_count(page) * LINE_BYTES;
    return room(page, data_begin(page, page_size) - lines_end);
}

size_t
heap_page_room_compacted(const uint8_t *page, uint32_t page_size)
{
    size_t lines_end = HEAP_LINES_AT + (size_t)heap_page_line_count(page) * LINE_BYTES;
    return room(page, data_begin(page, page_size) - lines_end + get_u16(page + AT_GARBAGE));
}

static void
write_header(uint8_t *at, const struct version *version)
{
    put_u64(at + V_XMIN, version->xmin | (uint64_t)(version->writer & 0xffff) << XID_BITS);
    put_u64(at + V_XMAX, version->xmax | (uint64_t)(version->writer >> 16) << XID_BITS);
    put_u64(at + V_ROW, row_word(version->row, version->revision));
    put_u32(at + V_CMIN, version->cmin);
    put_u32(at + V_CMAX, version->cmax);
    put_u32(at + V_PREV_PAGE, version->prev.page.v);
    put_u16(at + V_PREV_LINE, version->prev.line);
    at[V_FLAGS] = version->flags;
    at[V_LOCK_MODE] = version->lock_mode;
}

/* A line nobody uses: a freed one, or one more. */
/* The rows that one transaction inserts stay in their order, also if vacuum frees an earlier
 * line meanwhile: applications and their tests rely on it. That may take a new line. */
static unsigned
first_line_for(const uint8_t *page, uint32_t page_size, const struct version *version)
{
    const unsigned count = heap_page_line_count(page);
    const uint32_t last = data_begin(page, page_size);
    const size_t need = VERSION_HEADER_BYTES + version->tuple.size;
    if (get_u16(page + AT_FREE_LINES) == 0 || last == page_size ||
        !version_at_none(version->prev) || get_u32(page + last + V_PREV_PAGE) != PAGE_NO_NONE ||
        (get_u64(page + last + V_XMIN) & XID_MASK) != version->xmin ||
        count >= heap_page_rows_max(page_size) ||
        last < HEAP_LINES_AT + (size_t)(count + 1) * LINE_BYTES + need) {
        return 0;
    }
    for (unsigned line = 0; line < count; line++) {
        if (get_u16(line_at(page, line)) == last) {
            return line + 1;
        }
    }
    return 0;
}

/* The first free line from `first` on, or a new one. */
static unsigned
take_line(uint8_t *page, unsigned first)
{
    unsigned count = heap_page_line_count(page);
    unsigned free_count = get_u16(page + AT_FREE_LINES);
    for (unsigned line = first; free_count > 0 && line < count; line++) {
        if (get_u16(line_at(page, line)) == 0) {
            put_u16(page + AT_FREE_LINES, (uint16_t)(free_count - 1));
            return line;
        }
    }
    ASSERT(free_count == 0 || first > 0);
    put_u16(page + AT_LINE_COUNT, (uint16_t)(count + 1));
    return count;
}

/* Lays the bytes down and points `line` at them. */
static void
place(uint8_t *page, uint32_t page_size, unsigned line, const struct version *version)
{
    size_t size = VERSION_HEADER_BYTES + version->tuple.size;
    size_t offset = data_begin(page, page_size) - size;
    ASSERT(offset >= HEAP_LINES_AT + (size_t)heap_page_line_count(page) * LINE_BYTES);
    put_u16(page + AT_DATA_BEGIN, (uint16_t)offset);
    write_header(page + offset, version);
    memcpy(page + offset + VERSION_HEADER_BYTES, version->tuple.data, version->tuple.size);
    put_u16(line_at_mutable(page, line), (uint16_t)offset);
    put_u16(line_at_mutable(page, line) + 2, (uint16_t)size);
}

unsigned
heap_page_add(uint8_t *page, uint32_t page_size, const struct version *version)
{
    ASSERT(heap_page_room(page, page_size) >= version->tuple.size);
    unsigned line = take_line(page, first_line_for(page, page_size, version));
    place(page, page_size, line, version);
    return line;
}

unsigned
heap_page_swing(uint8_t *page, uint32_t page_size, unsigned line, const struct version *version,
                bool link)
{
    ASSERT(heap_page_room(page, page_size) >= version->tuple.size);
    unsigned moved = take_line(page, 0);
    memcpy(line_at_mutable(page, moved), line_at(page, line), LINE_BYTES);
    struct version linked = *version;
    if (link) {
        linked.prev.line = (uint16_t)moved;
    }
    place(page, page_size, line, &linked);
    return moved;
}

void
heap_page_write_header(uint8_t *page, unsigned line, const struct version *version)
{
    ASSERT(line < heap_page_line_count(page));
    uint32_t offset = get_u16(line_at(page, line));
    ASSERT(offset != 0 && row_of_word(get_u64(page + offset + V_ROW)).v == version->row.v);
    write_header(page + offset, version);
}

void
heap_page_shorten(uint8_t *page, unsigned line, struct slice tuple)
{
    uint8_t *at = line_at_mutable(page, line);
    size_t offset = get_u16(at), old_size = get_u16(at + 2);
    size_t size = VERSION_HEADER_BYTES + tuple.size;
    ASSERT(line < heap_page_line_count(page) && offset != 0 && size < old_size);
    memcpy(page + offset + VERSION_HEADER_BYTES, tuple.data, tuple.size);
    memset(page + offset + size, 0, old_size - size);
    put_u16(at + 2, (uint16_t)size);
    put_u16(page + AT_GARBAGE, (uint16_t)(get_u16(page + AT_GARBAGE) + old_size - size));
}

void
heap_page_free(uint8_t *page, unsigned line)
{
    uint8_t *at = line_at_mutable(page, line);
    ASSERT(line < heap_page_line_count(page) && get_u16(at) != 0);
    put_u16(page + AT_GARBAGE, (uint16_t)(get_u16(page + AT_GARBAGE) + get_u16(at + 2)));
    put_u16(page + AT_FREE_LINES, (uint16_t)(get_u16(page + AT_FREE_LINES) + 1));
    put_u32(at, 0);
}

/* Free lines at the end go; their numbers come anew. */
static void
trim_lines(uint8_t *page)
{
    unsigned count = heap_page_line_count(page);
    unsigned free_count = get_u16(page + AT_FREE_LINES);
    while (count > 0 && get_u16(line_at(page, count - 1)) == 0) {
        count--;
        free_count--;
    }
    put_u16(page + AT_LINE_COUNT, (uint16_t)count);
    put_u16(page + AT_FREE_LINES, (uint16_t)free_count);
}

void
heap_page_compact(uint8_t *page, uint32_t page_size)
{
    uint8_t old[32768];
    ASSERT(page_size <= sizeof(old));
    trim_lines(page);
    if (heap_page_line_count(page) == 0) { /* zeros take no room on disk */
        memset(page + PAGE_HEADER_BYTES, 0, page_size - PAGE_HEADER_BYTES);
        return;
    }
    uint32_t begin = data_begin(page, page_size);
    memcpy(old + begin, page + begin, page_size - begin);
    uint32_t next = page_size;
    unsigned count = heap_page_line_count(page);
    for (unsigned line = 0; line < count; line++) {
        uint8_t *at = line_at_mutable(page, line);
        uint32_t offset = get_u16(at), size = get_u16(at + 2);
        if (offset != 0) {
            next -= size;
            memcpy(page + next, old + offset, size);
            put_u16(at, (uint16_t)next);
        }
    }
    memset(page + begin, 0, next - begin); /* else erased values would stay in backups */
    put_u16(page + AT_DATA_BEGIN, (uint16_t)(next == page_size ? 0 : next));
    put_u16(page + AT_GARBAGE, 0);
}

bool
heap_page_check(const uint8_t *page, uint32_t page_size, const char **why_out)
{
    size_t count = heap_page_line_count(page);
    size_t begin = data_begin(page, page_size);
    size_t used = 0, free_count = 0;
    *why_out = NULL;
    if (HEAP_LINES_AT + count * LINE_BYTES > begin || begin > page_size) {
        *why_out = "lines run into the versions";
        return false;
    }
    for (unsigned line = 0; line < count; line++) {
        size_t offset = get_u16(line_at(page, line)), size = get_u16(line_at(page, line) + 2);
        if (offset == 0) {
            free_count++;
            continue;
        }
        if (offset < begin || size < VERSION_HEADER_BYTES || offset + size > page_size) {
            *why_out = "a line points outside the versions";
            return false;
        }
        used += size;
    }
    if (used + get_u16(page + AT_GARBAGE) != page_size - begin) {
        *why_out = "versions and garbage do not add up to the page";
    } else if (free_count != get_u16(page + AT_FREE_LINES)) {
        *why_out = "the count of free lines is wrong";
    }
    return *why_out == NULL;
}

void
heap_page_prefetch_line(const uint8_t *page, unsigned line)
{
    prefetch_line(page + AT_LINE_COUNT);
    prefetch_line(line_at(page, line));
}

void
heap_page_prefetch_version(const uint8_t *page, unsigned line)
{
    if (line < heap_page_line_count(page)) {
        const uint8_t *at = page + get_u16(line_at(page, line));
        const unsigned size = MIN(get_u16(line_at(page, line) + 2), 4U * CACHE_LINE_BYTES);
        for (unsigned done = 0; done < size; done += CACHE_LINE_BYTES) {
            prefetch_line(at + done);
        }
        prefetch_line(at + size);
    }
}
