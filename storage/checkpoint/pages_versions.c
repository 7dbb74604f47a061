/* pages_versions.c: see storage/page/pages_versions.h. SPDX-License-Identifier: Apache-2.0 */
#include "storage/page/pages_versions.h"
#include "base/codec.h"
#include "storage/checkpoint/checkpoint_internal.h"

#include <stdlib.h>

struct pages_versions
pages_versions(struct pages *pages)
{
    struct pages_versions versions = {.cluster = atomic_load(&pages->cluster_version)};
    versions.reader = atomic_load(&pages->reader_version); /* raised first, so read last */
    versions.page_format = page_format_at(versions.reader)->number;
    return versions;
}

void
pages_raise_cluster_version(struct pages *pages, uint32_t version)
{
    ASSERT(version <= release_running()->version);
    if (version > atomic_load(&pages->cluster_version)) {
        atomic_store(&pages->reader_version, MAX(version, atomic_load(&pages->reader_version)));
        atomic_store(&pages->cluster_version, version);
        atomic_store(&pages->version_rose, true);
    }
}

void
versions__open(struct pages *pages)
{
    struct root_record *record = &pages->record;
    record->cluster_version = MAX(record->cluster_version, RELEASE_FIRST);
    record->reader_version = MAX(record->reader_version, record->cluster_version);
    atomic_store(&pages->cluster_version, record->cluster_version);
    atomic_store(&pages->reader_version, record->reader_version);
    atomic_store(&pages->format, page_format_at(record->reader_version));
}

/* Pages change their format here and not when the version rises: a checkpoint that was running
 * then would put new pages below a root that older binaries accept. */
struct pages_versions
versions__cut(struct pages *pages)
{
    struct pages_versions versions = pages_versions(pages);
    atomic_store(&pages->format, page_format_at(versions.reader));
    atomic_store(&pages->version_rose, false);
    return versions;
}

/* ---- converting ---- */

/* checkpoint_cut_fn: the content stays what the newest root says. */
static void
same_cut(void *arg, uint64_t *applied_index_out, uint64_t *applied_term_out,
         struct buf *meta_out)
{
    struct pages *pages = arg;
    *applied_index_out = pages->record.applied_index;
    *applied_term_out = pages->record.applied_term;
    buf_append(meta_out, pages->meta.bytes.data, pages->meta.bytes.size);
}

static enum status
save_progress(struct pages *pages, struct diag *diag)
{
    struct checkpoint_result result;
    return pages_checkpoint(pages, same_cut, NULL, pages, &result, diag);
}

/* A page of zeros is not stored, and has format 0. */
static enum status
convert_page(struct pages *pages, struct space_id space, struct page_no no, uint64_t *count_io,
             struct diag *diag)
{
    struct page *page = NULL;
    TRY(page_pin(pages, space, no, PIN_SCAN, &page, diag));
    uint16_t format = get_u16(page_data(page) + PAGE_FORMAT_AT);
    if (format != 0 && format != release_running()->page_formats->number) {
        gate_enter(pages);
        page_latch_exclusive(page);
        page_dirty(page);
        page_unlatch(page);
        gate_leave(pages);
        ++*count_io;
    }
    page_unpin(page);
    return STATUS_OK;
}

static enum status
convert_space(struct pages *pages, struct space_id space, uint32_t step_pages,
              uint64_t *count_io, struct diag *diag)
{
    for (uint32_t no = 0; no < space_page_count(pages, space); no++) {
        uint64_t before = *count_io;
        TRY(convert_page(pages, space, (struct page_no){no}, count_io, diag));
        if (*count_io != before && *count_io % step_pages == 0) {
            TRY(save_progress(pages, diag));
        }
    }
    return STATUS_OK;
}

enum status
pages_convert(struct pages *pages, uint32_t step_pages, uint64_t *count_out, struct diag *diag)
{
    ASSERT(pages->record.sequence > 0);
    *count_out = 0;
    atomic_store(&pages->reader_version, MAX(atomic_load(&pages->reader_version),
                                             release_running()->page_formats->since));
    TRY(save_progress(pages, diag)); /* from its cut on, pages get the new format */
    size_t count = 0;
    struct space **list = spaces_list(&pages->spaces, &count);
    enum status status = STATUS_OK;
    for (size_t i = 0; i < count && status == STATUS_OK; i++) {
        status =
            convert_space(pages, (struct space_id){list[i]->id}, step_pages, count_out, diag);
    }
    free(list);
    return status == STATUS_OK ? save_progress(pages, diag) : status;
}
