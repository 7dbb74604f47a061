/* dropped_file.c: see dropped_file.h. SPDX-License-Identifier: Apache-2.0 */
#include "cluster/log/dropped_file.h"
#include "base/cipher.h"
#include "base/data_dir.h"
#include "base/durable_file.h"
#include "cluster/log/wal_internal.h"

#include <inttypes.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define DROPPED_MAGIC "RDBDROP1"
#define HEAD_BYTES 20U
#define NUMBER_STEP 1000000U /* more than a file has units, so no tweak is used twice */

struct census {
    const char *kind;
    unsigned count;
    char oldest[NAME_MAX + 1];
    uint64_t newest_number;
};

/* Names come sorted, and their numbers have one width. */
static void
note_name(void *arg, const char *name)
{
    struct census *census = arg;
    if (strncmp(name, census->kind, strlen(census->kind)) != 0 || !data_dir_owns(".", name)) {
        return;
    }
    if (census->count++ == 0) {
        snprintf(census->oldest, sizeof(census->oldest), "%s", name);
    }
    const char *dot = strchr(name, '.');
    census->newest_number = dot != NULL ? strtoull(dot + 1, NULL, 10) : 0;
}

bool
dropped_file_exists(struct env *env, const char *dir, const char *kind)
{
    struct census census = {.kind = kind};
    return vfs_list(env->vfs, dir, note_name, &census, NULL) == STATUS_OK && census.count > 0;
}

uint64_t
dropped_file_next_number(struct env *env, struct dropped_name name)
{
    struct census census = {.kind = name.kind};
    STATUS_IGNORED(vfs_list(env->vfs, name.dir, note_name, &census, NULL)); /* a write tells */
    return census.newest_number < name.number ? name.number
                                              : census.newest_number + NUMBER_STEP;
}

static void
path_of(struct dropped_name name, char path[PATH_MAX])
{
    snprintf(path, PATH_MAX, "%s/%s.%016" PRIu64, name.dir, name.kind, name.number);
}

void
dropped_file_remove(struct env *env, struct dropped_name name)
{
    char path[PATH_MAX];
    path_of(name, path);
    if (vfs_remove(env->vfs, path, NULL) == STATUS_OK) {
        STATUS_IGNORED(vfs_sync_dir(env->vfs, name.dir, NULL)); /* else it may come back */
    }
}

void
dropped_file_rename(struct env *env, struct dropped_name name, const char *new_kind)
{
    char from[PATH_MAX], to[PATH_MAX];
    path_of(name, from);
    name.kind = new_kind;
    path_of(name, to);
    STATUS_IGNORED(vfs_rename(env->vfs, from, to, NULL)); /* the old name keeps it, too */
}

/* Removes the oldest files until one more may come, and gives its name. */
static enum status
make_room(struct vfs *vfs, struct dropped_name name, char file_name[NAME_MAX],
          struct diag *diag)
{
    snprintf(file_name, NAME_MAX, "%s.%016" PRIu64, name.kind, name.number);
    for (;;) {
        char path[PATH_MAX];
        struct census census = {.kind = name.kind};
        TRY(vfs_list(vfs, name.dir, note_name, &census, diag));
        if (census.count < DROPPED_FILES_MAX) {
            return STATUS_OK;
        }
        snprintf(path, sizeof(path), "%s/%s", name.dir, census.oldest);
        TRY(vfs_remove(vfs, path, diag));
    }
}

static void
encode(const struct cipher *cipher, uint64_t number, struct wal_item *const *items,
       size_t count, struct buf *out)
{
    (void)buf_extend(out, HEAD_BYTES);
    for (size_t i = 0; i < count && out->size < WAL_CACHE_BYTES_DEFAULT; i++) {
        wal__record_encode(out, &(struct wal_record){.kind = WAL_RECORD_ENTRY,
                                                     .type = items[i]->type,
                                                     .index = items[i]->index,
                                                     .term = items[i]->term,
                                                     .bytes = items[i]->bytes});
    }
    size_t size = out->size - HEAD_BYTES;
    size_t padding = WAL_BLOCK_BYTES - size % WAL_BLOCK_BYTES;
    memset(buf_extend(out, padding), 0, padding);
    put_u32(out->data, cipher_key_id(cipher));
    put_u64(out->data + 4, number);
    put_u64(out->data + 12, size);
    cipher_encrypt(cipher, &(struct cipher_units){.area = CIPHER_AREA_DROPPED_LOG,
                                                  .first = number,
                                                  .data = out->data + HEAD_BYTES,
                                                  .size = WAL_BLOCK_BYTES,
                                                  .stride = WAL_BLOCK_BYTES,
                                                  .count = (size + padding) / WAL_BLOCK_BYTES});
}

enum status
dropped_file_write(struct env *env, struct dropped_name name, struct wal_item *const *items,
                   size_t count, struct diag *diag)
{
    char file_name[NAME_MAX];
    struct buf bytes = BUF_EMPTY;
    TRY(make_room(env->vfs, name, file_name, diag));
    encode(env->cipher, name.number, items, count, &bytes);
    enum status status = durable_file_write(env->vfs, name.dir, file_name, DROPPED_MAGIC,
                                            buf_slice(&bytes), diag);
    buf_deinit(&bytes);
    return status;
}

enum status
dropped_file_write_text(struct env *env, struct dropped_name name, struct slice text,
                        struct diag *diag)
{
    char file_name[NAME_MAX];
    TRY(make_room(env->vfs, name, file_name, diag));
    return vfs_write_file(env->vfs, name.dir, file_name, text.data, text.size, diag);
}
