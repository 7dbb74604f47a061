/* settings_files.c: the files from which settings.h reads, in their order.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/errors.h"
#include "node/config/settings.h"

#include <stdlib.h>

#define CONFIG_BYTES_MAX ((uint64_t)1 << 20)
#define OVERRIDE_FILES_MAX 100

/* Each message names the file. */
static enum status
read_text(struct vfs *vfs, const char *path, struct arena *arena, struct slice *text_out,
          struct diag *diag)
{
    struct vfs_file *file = NULL;
    struct diag why = {0};
    uint64_t size = 0;
    TRY(vfs_open(vfs, path, VFS_READ, &file, diag));
    enum status status = vfs_size(file, &size, &why);
    if (status == STATUS_OK && size > CONFIG_BYTES_MAX) {
        vfs_close(file);
        return diag_fail(diag, STATUS_LIMIT, SQLSTATE_CONFIG_FILE_ERROR,
                         "\"%s\" is larger than 1 MiB", path);
    }
    uint8_t *text = status == STATUS_OK ? arena_alloc(arena, (size_t)size + 1) : NULL;
    if (status == STATUS_OK) {
        status = vfs_read(file, 0, text, (size_t)size, &why);
    }
    vfs_close(file);
    *text_out = slice_make(text, (size_t)size);
    return status == STATUS_OK
               ? STATUS_OK
               : diag_fail(diag, status, why.sqlstate, "%s: %s", path, why.message);
}

static enum status
read_file(struct vfs *vfs, struct settings_text *text, const char *hint, struct arena *arena,
          struct diag *diag)
{
    struct diag why = {0};
    enum status status = read_text(vfs, text->name, arena, &text->bytes, &why);
    if (status != STATUS_OK) {
        diag_fail(diag, status, SQLSTATE_CONFIG_FILE_ERROR, "%s", why.message);
        diag_hint(diag, "%s", hint);
    }
    return status;
}

enum status
settings_read_overrides(struct vfs *vfs, const char *home, struct arena *arena,
                        struct slice *text_out, struct diag *diag)
{
    struct settings_text text = {
        .name = arena_printf(arena, "%s/conf/%s", home, SETTINGS_OVERRIDES_NAME)};
    enum status status = read_file(
        vfs, &text, "Make it a file that this user can read, or remove it.", arena, diag);
    *text_out = text.bytes;
    if (status == STATUS_NOT_FOUND) {
        diag_clear(diag);
        *text_out = slice_from_text("");
        return STATUS_OK;
    }
    return status;
}

static const char *
main_path(const char *home, struct arena *arena)
{
    return arena_printf(arena, "%s/conf/rustydb.toml", home);
}

/* ---- conf/overrides.d ---- */

struct listing {
    struct arena *arena;
    const char *dir;
    struct settings_text *texts; /* room for OVERRIDE_FILES_MAX */
    unsigned count;              /* of all files, also of those without room */
};

/* vfs_name_fn. Editors and package managers leave files with other endings, or hidden ones. */
static void
note_file(void *arg, const char *name)
{
    struct listing *listing = arg;
    const char *ending = strrchr(name, '.');
    if (name[0] != '.' && ending != NULL && strcmp(ending, ".toml") == 0 &&
        listing->count++ < OVERRIDE_FILES_MAX) {
        listing->texts[listing->count - 1].name =
            arena_printf(listing->arena, "%s/%s", listing->dir, name);
    }
}

static int
by_name(const void *a, const void *b)
{
    const struct settings_text *left = a, *right = b;
    return strcmp(left->name, right->name);
}

static enum status
list_override_files(struct vfs *vfs, struct listing *listing, struct diag *diag)
{
    enum status status = vfs_list(vfs, listing->dir, note_file, listing, diag);
    if (status == STATUS_NOT_FOUND) {
        diag_clear(diag);
        return STATUS_OK;
    }
    if (listing->count > OVERRIDE_FILES_MAX) {
        return diag_fail(diag, STATUS_LIMIT, SQLSTATE_CONFIG_FILE_ERROR,
                         "\"%s\" has more than %d files", listing->dir, OVERRIDE_FILES_MAX);
    }
    qsort(listing->texts, listing->count, sizeof(listing->texts[0]), by_name);
    return status;
}

/* ---- all files ---- */

/* `altered` takes the place of rustydb.auto.toml, unless it is NULL. */
static enum status
load(struct vfs *vfs, const char *home, const char *path, const struct slice *altered,
     struct arena *arena, struct settings *settings_out, struct diag *diag)
{
    struct settings_text texts[OVERRIDE_FILES_MAX + 2] = {{.name = path}};
    struct listing listing = {.arena = arena,
                              .dir = arena_printf(arena, "%s/conf/overrides.d", home),
                              .texts = &texts[1]};
    TRY(read_file(vfs, &texts[0],
                  strcmp(path, main_path(home, arena)) == 0
                      ? "--home must name a folder whose conf/rustydb.toml this user can read. "
                        "An empty file gives the defaults."
                      : "Name a rustydb.toml that this user can read.",
                  arena, diag));
    TRY(list_override_files(vfs, &listing, diag));
    for (unsigned i = 0; i < listing.count; i++) {
        TRY(read_file(vfs, &listing.texts[i],
                      "Make it a file that this user can read, or move it out of overrides.d.",
                      arena, diag));
    }
    struct settings_text *last = &listing.texts[listing.count];
    last->name = SETTINGS_OVERRIDES_NAME;
    if (altered != NULL) {
        last->bytes = *altered;
    } else {
        TRY(settings_read_overrides(vfs, home, arena, &last->bytes, diag));
    }
    return settings_parse(home, texts, listing.count + 2, arena, settings_out, diag);
}

enum status
settings_load_with(struct vfs *vfs, const char *home, struct slice overrides,
                   struct arena *arena, struct settings *settings_out, struct diag *diag)
{
    return load(vfs, home, main_path(home, arena), &overrides, arena, settings_out, diag);
}

enum status
settings_load_file(struct vfs *vfs, const char *home, const char *path, struct arena *arena,
                   struct settings *settings_out, struct diag *diag)
{
    return load(vfs, home, path, NULL, arena, settings_out, diag);
}

enum status
settings_load(struct vfs *vfs, const char *home, struct arena *arena,
              struct settings *settings_out, struct diag *diag)
{
    return settings_load_file(vfs, home, main_path(home, arena), arena, settings_out, diag);
}
