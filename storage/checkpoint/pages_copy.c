/* pages_copy.c: see storage/page/pages_copy.h.
 *
 * A question is a list of slots, u32 each; an answer the pages there, one behind the other. The
 * slots are the same on both sides, so that maps need no change.
 * SPDX-License-Identifier: Apache-2.0 */
#include "storage/page/pages_copy.h"
#include "base/cipher.h"
#include "base/codec.h"
#include "base/env.h"
#include "base/errors.h"
#include "base/log.h"
#include "storage/checkpoint/checkpoint_internal.h"

#include <stdlib.h>

/* Pages looked at for one question. The last of them is asked for even if it is there: the
 * source hangs up on a member that verifies gigabytes in silence. */
#define LOOKS_MAX 4096u

/* ---- where it comes from ---- */

enum status
pages_copy_record(struct pages *pages, uint64_t pin_id, struct buf *record_out,
                  struct diag *diag)
{
    struct root_record record;
    TRY(pins__record(pages, pin_id, &record, diag));
    record.key_id = 0; /* pages travel decrypted: each node has a key of its own */
    buf_clear(record_out);
    root_record_encode(&record, buf_extend(record_out, ROOT_RECORD_BYTES));
    slots_write_layout(&pages->slots, record_out);
    return STATUS_OK;
}

/* Whoever asks compares the page with what its map says. That the page is sound in itself is
 * for this node to know. */
static enum status
read_sound(struct pages *pages, uint32_t slot, uint8_t *image, struct diag *diag)
{
    TRY(slots_read(&pages->slots, slot, image, diag));
    return get_u32(image) == page_checksum(image, pages->page_size)
               ? STATUS_OK
               : diag_fail(diag, STATUS_CORRUPT, SQLSTATE_DATA_CORRUPTED,
                           "the page in slot %u fails its check", slot);
}

enum status
pages_answer(struct pages *pages, struct slice question, struct buf *answer_out,
             struct diag *diag)
{
    size_t count = question.size / 4;
    buf_clear(answer_out);
    if (question.size % 4 != 0 || count > COPY_PAGES_MAX) {
        return diag_fail(diag, STATUS_INVALID, SQLSTATE_PROTOCOL_VIOLATION,
                         "a question for %zu pages", count);
    }
    TRY(pages__refuse_damaged(pages, diag));
    for (size_t i = 0; i < count; i++) {
        uint32_t slot = get_u32(question.data + i * 4);
        if (!slots_is_used(&pages->slots, slot)) {
            return diag_fail(diag, STATUS_INVALID, SQLSTATE_PROTOCOL_VIOLATION,
                             "no pinned root needs slot %u", slot);
        }
        TRY(pages__note_read(
            pages, read_sound(pages, slot, buf_extend(answer_out, pages->page_size), diag),
            diag));
    }
    return STATUS_OK;
}

/* ---- where it goes ---- */

struct pages_copy {
    struct env *env;
    char *dir;
    struct root_record record;
    struct slots slots;
    struct root_walk walk;
    struct walk_item asked[COPY_PAGES_MAX];
    unsigned asked_count;
    struct copy_progress progress;
    uint8_t *image;
};

enum status
copy__open_root(struct env *env, const char *dir, struct slice record,
                struct root_record *record_out, struct diag *diag)
{
    *record_out = (struct root_record){0};
    if (record.size < ROOT_RECORD_BYTES) {
        return diag_fail(diag, STATUS_CORRUPT, SQLSTATE_DATA_CORRUPTED,
                         "the record of a checkpoint root has %zu bytes", record.size);
    }
    TRY(root_record_decode(record.data, record_out, diag));
    record_out->key_id = cipher_key_id(env->cipher);
    return vfs_make_dir(env->vfs, dir, diag);
}

/* A member must be able to join even if its volume is not ready. */
static enum status
take_layout(struct pages_copy *copy, struct slice layout, struct diag *diag)
{
    struct layout_area area;
    struct reader in = reader_make(layout);
    TRY(slots_find_files(&copy->slots, diag));
    while (reader_left(&in) > 0) {
        struct diag failure = {0};
        TRY(layout_read_area(&in, &area, diag));
        if (slots_adopt_area(&copy->slots, &area, &failure) != STATUS_OK) {
            log_warning(copy->env->log, "storage",
                        "the pages of tablespace %u go to the data directory: %s",
                        area.tablespace, failure.message);
        }
    }
    return STATUS_OK;
}

enum status
pages_copy_open(struct env *env, const char *dir, struct slice record,
                struct pages_copy **copy_out, struct diag *diag)
{
    struct root_record decoded;
    *copy_out = NULL;
    TRY(copy__open_root(env, dir, record, &decoded, diag));
    struct pages_copy *copy = calloc(1, sizeof(*copy));
    ASSERT(copy != NULL);
    copy->env = env;
    copy->dir = strdup(dir);
    copy->record = decoded;
    copy->image = malloc(decoded.page_size);
    ASSERT(copy->dir != NULL && copy->image != NULL);
    slots_init(&copy->slots, env, copy->dir, decoded.page_size);
    copy->slots.reloads = true; /* an earlier try may have ended with a failed sync */
    root_walk_init(&copy->walk, &decoded);
    enum status status = take_layout(
        copy, slice_make(record.data + ROOT_RECORD_BYTES, record.size - ROOT_RECORD_BYTES),
        diag);
    if (status != STATUS_OK) {
        pages_copy_close(copy);
        return status;
    }
    *copy_out = copy;
    return STATUS_OK;
}

void
pages_copy_close(struct pages_copy *copy)
{
    if (copy != NULL) {
        root_walk_deinit(&copy->walk);
        slots_deinit(&copy->slots);
        free(copy->image);
        free(copy->dir);
        free(copy);
    }
}

/* From an earlier try. A hole, a short file, a torn or an older page: all the same, it is not.
 * */
static bool
is_there(struct pages_copy *copy, const struct walk_item *item)
{
    struct diag quiet = {0};
    return slots_read(&copy->slots, item->ref.slot, copy->image, &quiet) == STATUS_OK &&
           page_verify(copy->image, copy->record.page_size, item->identity, item->ref.sum,
                       &quiet) == STATUS_OK;
}

static enum status
count_and_enter(struct pages_copy *copy, const struct walk_item *item, const uint8_t *image,
                struct diag *diag)
{
    copy->progress.page_count++;
    copy->progress.bytes += copy->record.page_size;
    return root_walk_enter(&copy->walk, item, image, diag);
}

enum status
pages_copy_ask(struct pages_copy *copy, struct buf *question_out, struct diag *diag)
{
    buf_clear(question_out);
    ASSERT(copy->asked_count == 0);
    for (unsigned looks = 1; looks <= LOOKS_MAX && copy->asked_count < COPY_PAGES_MAX;
         looks++) {
        struct walk_item item;
        unsigned count = 0;
        if (copy->asked_count == 0 || copy->walk.count > 0) { /* else the answer leads on */
            TRY(root_walk_next(&copy->walk, &item, 1, &count, diag));
        }
        if (count == 0) {
            break;
        }
        if (looks < LOOKS_MAX && is_there(copy, &item)) {
            slots_note_unsynced(&copy->slots, item.ref.slot);
            TRY(count_and_enter(copy, &item, copy->image, diag));
            continue;
        }
        copy->asked[copy->asked_count++] = item;
        buf_u32(question_out, item.ref.slot);
    }
    return STATUS_OK;
}

/* Neighbours on disk are one write. */
static enum status
write_pages(struct pages_copy *copy, const uint8_t *images, unsigned count, struct diag *diag)
{
    struct iovec parts[COPY_PAGES_MAX];
    for (unsigned i = 0; i < count;) {
        uint32_t first = copy->asked[i].ref.slot;
        unsigned run = 0;
        do {
            parts[run] = (struct iovec){
                .iov_base =
                    (void *)(uintptr_t)(images + (size_t)(i + run) * copy->record.page_size),
                .iov_len = copy->record.page_size};
            run++;
        } while (i + run < count && copy->asked[i + run].ref.slot == first + run &&
                 (first + run) % copy->slots.segment_slots != 0);
        TRY(slots_write(&copy->slots, first, parts, run, diag));
        i += run;
    }
    return STATUS_OK;
}

enum status
pages_copy_take(struct pages_copy *copy, struct slice answer, struct diag *diag)
{
    unsigned count = copy->asked_count;
    size_t page_size = copy->record.page_size;
    copy->asked_count = 0;
    if (answer.size != count * page_size) {
        return diag_fail(diag, STATUS_CORRUPT, SQLSTATE_PROTOCOL_VIOLATION,
                         "an answer of %zu bytes to a question for %u pages", answer.size,
                         count);
    }
    for (unsigned i = 0; i < count; i++) {
        const struct walk_item *item = &copy->asked[i];
        TRY(page_verify(answer.data + i * page_size, copy->record.page_size, item->identity,
                        item->ref.sum, diag));
    }
    TRY(write_pages(copy, answer.data, count, diag));
    for (unsigned i = count; i-- > 0;) { /* so that the first leads on first */
        TRY(count_and_enter(copy, &copy->asked[i], answer.data + i * page_size, diag));
    }
    copy->progress.asked_count += count;
    return STATUS_OK;
}

/* A root that an earlier try has left may name what is not there any more. */
enum status
copy__write_root(struct env *env, const char *dir, const struct root_record *record,
                 struct diag *diag)
{
    struct root_file root;
    struct root_record before;
    bool found = false;
    TRY(root_create(env->vfs, dir, record->page_size, diag));
    TRY(root_open(&root, env->vfs, dir, record->page_size, &before, &found, diag));
    enum status status = root_write(&root, record, diag);
    root_close(&root);
    return status;
}

enum status
pages_copy_finish(struct pages_copy *copy, struct diag *diag)
{
    ASSERT(copy->walk.in_spaces);
    ASSERT(copy->walk.count == 0 && copy->asked_count == 0);
    TRY(slots_sync(&copy->slots, diag));
    return copy__write_root(copy->env, copy->dir, &copy->record, diag);
}

void
pages_copy_progress(const struct pages_copy *copy, struct copy_progress *progress_out)
{
    *progress_out = copy->progress;
}
