/* data_dir.c: see data_dir.h. SPDX-License-Identifier: Apache-2.0 */
#include "node/data_dir.h"
#include "base/folder_link.h"

#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

/* The real path of the part that exists, followed by the rest and a slash. */
static void
resolve(const char *path, struct buf *out)
{
    char part[PATH_MAX], real[PATH_MAX] = "";
    snprintf(part, sizeof(part), "%s", path);
    while (part[0] != '\0' && realpath(part, real) == NULL) {
        char *slash = strrchr(part, '/');
        *(slash != NULL ? slash : part) = real[0] = '\0';
    }
    buf_append_text(out, real);
    buf_append_text(out, path + strlen(part));
    if (out->size == 0 || out->data[out->size - 1] != '/') {
        buf_u8(out, '/');
    }
}

static bool
lies_in(const char *path, const char *dir)
{
    struct buf inner = BUF_EMPTY, outer = BUF_EMPTY;
    resolve(path, &inner);
    resolve(dir, &outer);
    bool is_inside =
        inner.size >= outer.size && memcmp(inner.data, outer.data, outer.size) == 0;
    buf_deinit(&inner);
    buf_deinit(&outer);
    return is_inside;
}

bool
data_dir_folders_have(const char *data_dir, const char *path)
{
    static const char *const folders[] = {DATA_DIR_FOLDERS, RESTORE_STAGE_DIR};
    bool has = false;
    for (size_t i = 0; i < ARRAY_SIZE(folders); i++) {
        char folder[PATH_MAX];
        snprintf(folder, sizeof(folder), "%s/%s", data_dir, folders[i]);
        has |= lies_in(path, folder);
    }
    return has;
}

bool
data_dir_has(const char *data_dir, const char *path)
{
    return lies_in(path, data_dir) || folder_link_has(path) ||
           data_dir_folders_have(data_dir, path);
}
