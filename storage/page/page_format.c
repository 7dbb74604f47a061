/* page_format.c: see page_format.h. SPDX-License-Identifier: Apache-2.0 */
#include "storage/page/page_format.h"
#include "base/codec.h"
#include "base/errors.h"

const struct release_format *
page_format_at(uint32_t reader_version)
{
    return release_format_at(release_running()->page_formats, reader_version);
}

/* NULL: this binary does not know it. */
static const struct release_format *
format_of(const uint8_t *page)
{
    return release_format_find(release_running()->page_formats,
                               get_u16(page + PAGE_MIN_READER_AT));
}

/* The root keeps this binary from formats that it does not know, so such a header is most
 * likely damaged, and any checksum shows that. */
uint32_t
page_checksum(const uint8_t *page, uint32_t page_size)
{
    const struct release_format *format = format_of(page);
    return (format != NULL ? format : &first_format)->checksum(page + 4, page_size - 4);
}

uint32_t
page_stamp(uint8_t *page, uint32_t page_size, const struct release_format *format,
           struct page_identity identity, uint64_t epoch)
{
    put_u16(page + PAGE_FORMAT_AT, format->number);
    page[PAGE_KIND_AT] = (uint8_t)identity.kind;
    page[PAGE_LEVEL_AT] = identity.level;
    put_u32(page + PAGE_SPACE_AT, identity.space);
    put_u32(page + PAGE_NUMBER_AT, identity.number);
    put_u64(page + PAGE_EPOCH_AT, epoch);
    put_u64(page + PAGE_MIN_READER_AT, format->number); /* and the spare bytes */
    uint32_t sum = page_checksum(page, page_size);
    put_u32(page + PAGE_CHECKSUM_AT, sum);
    return sum;
}

enum status
page_verify(const uint8_t *page, uint32_t page_size, struct page_identity identity,
            uint32_t sum, struct diag *diag)
{
    uint32_t found = page_checksum(page, page_size);
    if (get_u32(page + PAGE_CHECKSUM_AT) != found || found != sum) {
        return diag_fail(diag, STATUS_CORRUPT, SQLSTATE_DATA_CORRUPTED,
                         "page %u of space %u fails its check: content %08x, page says %08x, "
                         "map says %08x",
                         identity.number, identity.space, found,
                         get_u32(page + PAGE_CHECKSUM_AT), sum);
    }
    if (format_of(page) == NULL) {
        return diag_fail(diag, STATUS_UNSUPPORTED, SQLSTATE_FEATURE_NOT_SUPPORTED,
                         "page %u of space %u has format %u and asks for a reader of format "
                         "%u; this version reads format %d",
                         identity.number, identity.space, get_u16(page + PAGE_FORMAT_AT),
                         get_u16(page + PAGE_MIN_READER_AT),
                         release_running()->page_formats->number);
    }
    if (page[PAGE_KIND_AT] != (uint8_t)identity.kind || page[PAGE_LEVEL_AT] != identity.level ||
        get_u32(page + PAGE_SPACE_AT) != identity.space ||
        get_u32(page + PAGE_NUMBER_AT) != identity.number) {
        return diag_fail(diag, STATUS_CORRUPT, SQLSTATE_DATA_CORRUPTED,
                         "found page %u of space %u where page %u of space %u belongs",
                         get_u32(page + PAGE_NUMBER_AT), get_u32(page + PAGE_SPACE_AT),
                         identity.number, identity.space);
    }
    return STATUS_OK;
}
