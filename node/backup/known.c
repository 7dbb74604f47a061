/* known.c: see known.h. SPDX-License-Identifier: Apache-2.0 */
#include "node/backup/known.h"
#include "base/crc.h"
#include "base/record_file.h"
#include "node/rpc/peer_calls.h"
#include "node/services/services.h"

#include <stdio.h>
#include <stdlib.h>

#define ORDER(a, b) (((a) > (b)) - ((a) < (b)))

struct known_backups {
    struct services *services;
    struct mutex mu;           /* guards the next three */
    struct known_backup *list; /* newest first */
    unsigned count;
    uint32_t digest; /* of the list; 0 if it is empty */
    uint32_t saved_digest;
};

struct known_backups *
known_backups_new(struct services *services)
{
    struct known_backups *known = arena_new(&services->arena, struct known_backups);
    known->services = services;
    mutex_init(&known->mu, LOCK_RANK_LEAF);
    return known;
}

void
known_backups_delete(struct known_backups *known)
{
    mutex_deinit(&known->mu);
    free(known->list);
}

/* ---- merging ---- */

/* Of two records of one backup, the later state comes first. A later era has the corrected
 * dates. */
static int
by_id(const void *a, const void *b)
{
    const struct backup_record *left = &((const struct known_backup *)a)->record,
                               *right = &((const struct known_backup *)b)->record;
    return left->id != right->id           ? ORDER(right->id, left->id)
           : left->era != right->era       ? ORDER(right->era, left->era)
           : left->end_us != right->end_us ? ORDER(right->end_us, left->end_us)
                                           : ORDER(right->replaced_by, left->replaced_by);
}

static int
newest_first(const void *a, const void *b)
{
    int64_t left_us = ((const struct known_backup *)a)->record.start_us,
            right_us = ((const struct known_backup *)b)->record.start_us;
    return left_us != right_us ? ORDER(right_us, left_us) : by_id(a, b);
}

/* Sorts the list, and drops what is there twice or is too old. mu held. */
static void
tidy(struct known_backups *known)
{
    unsigned kept = 0;
    qsort(known->list, known->count, sizeof(known->list[0]), by_id);
    for (unsigned i = 0; i < known->count; i++) {
        if (kept == 0 || known->list[i].record.id != known->list[kept - 1].record.id) {
            known->list[kept++] = known->list[i];
        }
    }
    qsort(known->list, kept, sizeof(known->list[0]), newest_first);
    known->count = MIN(kept, BACKUP_RECORDS_MAX);
    known->digest = 0;
    for (unsigned i = 0; i < known->count; i++) {
        const struct backup_record *record = &known->list[i].record;
        uint8_t state[3 * sizeof(uint64_t)];
        put_u64(state, record->id);
        put_u64(state + 8, (uint64_t)record->end_us);
        put_u64(state + 16, record->replaced_by);
        known->digest = crc32c(known->digest, state, sizeof(state));
    }
}

/* Reads the next record of this node, or, if `own_name` is NULL, one that names its node. */
static bool
decode(struct reader *in, const char *own_name, struct known_backup *out)
{
    const char *name = own_name != NULL ? own_name : read_cstring(in);
    return name != NULL && snprintf(out->node_name, NODE_NAME_MAX, "%s", name) > 0 &&
           backup_record_decode(in, &out->record);
}

/* Returns true if the list has changed. */
static bool
merge(struct known_backups *known, struct slice bytes, const char *own_name)
{
    struct buf more = BUF_EMPTY;
    struct known_backup backup = {0};
    for (struct reader in = reader_make(bytes); decode(&in, own_name, &backup);) {
        if (backup.record.outcome.status != BACKUP_IN_PROGRESS) {
            buf_append(&more, &backup, sizeof(backup));
        }
    }
    mutex_lock(&known->mu);
    uint32_t before = known->digest;
    if (more.size > 0) {
        known->list = realloc(known->list, known->count * sizeof(backup) + more.size);
        ASSERT(known->list != NULL);
        memcpy(known->list + known->count, more.data, more.size);
        known->count += (unsigned)(more.size / sizeof(backup));
        tidy(known);
    }
    bool has_changed = known->digest != before;
    mutex_unlock(&known->mu);
    buf_deinit(&more);
    return has_changed;
}

static uint32_t
digest_of(struct known_backups *known)
{
    mutex_lock(&known->mu);
    uint32_t digest = known->digest;
    mutex_unlock(&known->mu);
    return digest;
}

static void
encode_all(struct known_backups *known, struct buf *out)
{
    mutex_lock(&known->mu);
    for (unsigned i = 0; i < known->count; i++) {
        buf_append(out, known->list[i].node_name, strlen(known->list[i].node_name) + 1);
        backup_record_encode(&known->list[i].record, out);
    }
    mutex_unlock(&known->mu);
}

struct known_backup *
known_backups_copy(struct known_backups *known, struct arena *arena, unsigned *count_out)
{
    mutex_lock(&known->mu);
    *count_out = known->count;
    struct known_backup *copy = arena_array(arena, struct known_backup, known->count);
    for (unsigned i = 0; i < known->count; i++) {
        copy[i] = known->list[i];
    }
    mutex_unlock(&known->mu);
    return copy;
}

/* ---- the file ---- */

static struct record_file
file_of(const struct known_backups *known)
{
    return (struct record_file){&known->services->env, known->services->settings.paths_data_dir,
                                "known-backups", "RDBBKKN1"};
}

void
known_backups_open(struct known_backups *known)
{
    const struct record_file file = file_of(known);
    struct buf bytes = BUF_EMPTY;
    record_file_read(&file, &bytes);
    merge(known, buf_slice(&bytes), NULL);
    known->saved_digest = digest_of(known);
    buf_deinit(&bytes);
}

enum status
known_backups_save(struct known_backups *known, struct diag *diag)
{
    uint32_t digest = digest_of(known);
    if (digest == known->saved_digest) {
        return STATUS_OK;
    }
    const struct record_file file = file_of(known);
    struct buf bytes = BUF_EMPTY;
    encode_all(known, &bytes);
    enum status status = record_file_write(&file, buf_slice(&bytes), diag);
    buf_deinit(&bytes);
    known->saved_digest = status == STATUS_OK ? digest : known->saved_digest;
    return status;
}

/* ---- other members ---- */

void
known_backups_share(struct known_backups *known, struct slice own_records)
{
    struct buf body = BUF_EMPTY;
    bool is_news = merge(known, own_records, known->services->settings.instance_name);
    buf_u32(&body, digest_of(known));
    if (is_news) {
        encode_all(known, &body);
    }
    peer_tell_all(known->services, PEER_CALL_KNOWN_BACKUPS, buf_slice(&body));
    buf_deinit(&body);
}

/* A list is not answered, so the exchange ends. */
void
known_backups_hear(struct known_backups *known, struct peer_caller caller, struct slice body)
{
    struct reader in = reader_make(body);
    uint32_t digest = read_u32(&in);
    if (reader_left(&in) > 0) {
        merge(known, read_slice(&in, reader_left(&in)), NULL);
    } else if (!in.failed && digest != digest_of(known)) {
        struct buf list = BUF_EMPTY;
        buf_u32(&list, digest_of(known));
        encode_all(known, &list);
        peer_tell(known->services, caller.id, PEER_CALL_KNOWN_BACKUPS, buf_slice(&list));
        buf_deinit(&list);
    }
}
