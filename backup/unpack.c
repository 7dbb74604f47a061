/* unpack.c: see unpack.h. SPDX-License-Identifier: Apache-2.0 */
#include "backup/unpack.h"
#include "base/thread.h"

struct unpacking {
    struct pages_import *import;
    struct mutex mu; /* guards the rest */
    struct backup_reader *file;
    bool has_ended;
    enum status status; /* the first failure, which *diag describes */
    struct diag *diag;
};

/* False: the file has ended, or a thread has failed. */
static bool
fetch(struct unpacking *job, struct backup_frame *frame)
{
    bool has_frame = false;
    mutex_lock(&job->mu);
    if (!job->has_ended && job->status == STATUS_OK) {
        job->status = backup_reader_fetch(job->file, frame, job->diag);
        job->has_ended = frame->is_last;
        has_frame = job->status == STATUS_OK;
    }
    mutex_unlock(&job->mu);
    return has_frame;
}

static enum status
write_frame(struct unpacking *job, struct backup_frame *frame, struct diag *diag)
{
    struct slice records;
    TRY(backup_reader_unpack(job->file, frame, &records, diag));
    return job->import != NULL ? pages_import_write(job->import, records, diag) : STATUS_OK;
}

static void
unpack_frames(void *arg)
{
    struct unpacking *job = arg;
    struct backup_frame frame = {0};
    struct diag diag = {0};
    enum status status = STATUS_OK;
    while (status == STATUS_OK && fetch(job, &frame)) {
        status = write_frame(job, &frame, &diag);
    }
    backup_frame_deinit(&frame);
    mutex_lock(&job->mu);
    if (status != STATUS_OK && job->status == STATUS_OK) {
        job->status = status;
        *job->diag = diag;
    }
    mutex_unlock(&job->mu);
}

enum status
unpack_file(struct backup_reader *file, struct pages_import *import, unsigned thread_count,
            struct diag *diag)
{
    struct thread helpers[BACKUP_THREADS_MAX];
    unsigned helper_count = 0;
    struct unpacking job = {
        .import = import, .file = file, .has_ended = file->frame.is_last, .diag = diag};
    ASSERT(thread_count <= BACKUP_THREADS_MAX);
    mutex_init(&job.mu, LOCK_RANK_LEAF);
    while (helper_count + 1 < thread_count &&
           thread_start(&helpers[helper_count], THREAD_BACKGROUND, "unpack", unpack_frames,
                        &job, NULL) == STATUS_OK) {
        helper_count++;
    }
    unpack_frames(&job);
    while (helper_count > 0) {
        thread_join(&helpers[--helper_count]);
    }
    mutex_deinit(&job.mu);
    return job.status;
}
