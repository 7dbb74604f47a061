/* sites.c: see sites.h. SPDX-License-Identifier: Apache-2.0 */
#include "node/config/sites.h"
#include "base/errors.h"
#include "node/config/override_file.h"

#include <stdio.h>

#define FILE_BYTES_MAX 16384

const char *
sites_text(const struct cluster_state *state, struct arena *arena)
{
    const char *text = "";
    bool is_needed = false;
    for (unsigned i = 0; i < state->member_count; i++) {
        const struct member *member = &state->members[i].member;
        is_needed |= member->stays_learner || strcmp(member_site(member), FOUNDERS_SITE) != 0;
        text = arena_printf(arena, "%s%s = { site = \"%s\", learner = %s }\n", text,
                            override_quote(member->name, arena), member_site(member),
                            member->stays_learner ? "true" : "false");
    }
    return is_needed ? text : "";
}

enum status
sites_write(struct vfs *vfs, const char *home, const char *text, struct diag *diag)
{
    struct buf file = BUF_EMPTY;
    buf_printf(&file, "# The server keeps this file. A restored cluster goes by it.\n%s", text);
    enum status status = vfs_write_file(vfs, home, SITES_FILE_NAME, file.data, file.size, diag);
    buf_deinit(&file);
    return status;
}

enum status
sites_save(struct vfs *vfs, const struct settings *settings, const struct cluster_state *state,
           struct diag *diag)
{
    struct arena arena;
    arena_init(&arena);
    const char *text = sites_text(state, &arena);
    enum status status =
        text[0] != '\0'
            ? sites_write(vfs, settings->home, text, diag)
            : vfs_remove(vfs, arena_printf(&arena, "%s/" SITES_FILE_NAME, settings->home),
                         diag);
    arena_deinit(&arena);
    return status == STATUS_NOT_FOUND ? STATUS_OK : status;
}

static bool
is_site(const struct toml_value *value)
{
    return value->kind == TOML_STRING && strcmp(value->key, "site") == 0 &&
           strlen(value->string) < SITE_NAME_MAX &&
           strpbrk(value->string, " \t\r\n\f\v\"\\") == NULL;
}

static enum status
take_value(const struct toml_value *value, struct member *founders, unsigned count,
           struct arena *arena, struct diag *diag)
{
    bool is_learner_key = value->kind == TOML_BOOLEAN && strcmp(value->key, "learner") == 0;
    if (value->section[0] == '\0' || (!is_learner_key && !is_site(value))) {
        return diag_fail(diag, STATUS_INVALID, SQLSTATE_CONFIG_FILE_ERROR,
                         "line %d: NAME = { site = \"SITE\", learner = true } is expected",
                         value->line);
    }
    for (unsigned i = 0; i < count; i++) {
        struct member *member = &founders[i];
        if (strcmp(value->section, member->name) != 0 && /* one with a dot keeps its quotes */
            strcmp(value->section, override_quote(member->name, arena)) != 0) {
            continue;
        }
        if (is_learner_key) {
            member->stays_learner = value->integer != 0;
        } else {
            snprintf(member->site, sizeof(member->site), "%s", value->string);
        }
    }
    return STATUS_OK;
}

static enum status
read_file(struct vfs_file *file, struct member *founders, unsigned count, struct arena *arena,
          struct diag *diag)
{
    char *text = arena_alloc(arena, FILE_BYTES_MAX);
    struct toml_document document;
    size_t size = 0;
    TRY(vfs_read_some(file, 0, text, FILE_BYTES_MAX, &size, diag));
    TRY(toml_parse(slice_make(text, size), arena, &document, diag));
    for (unsigned i = 0; i < document.count; i++) {
        TRY(take_value(&document.values[i], founders, count, arena, diag));
    }
    return STATUS_OK;
}

/* Votes in two sites would make commits wait for the way between them. */
static void
give_vote(struct member *self, struct member *founders, unsigned count)
{
    bool site_votes = false;
    for (unsigned i = 0; i < count; i++) {
        site_votes |= !founders[i].stays_learner &&
                      strcmp(member_site(&founders[i]), member_site(self)) == 0;
    }
    for (unsigned i = 0; i < count && !site_votes; i++) {
        founders[i].stays_learner = strcmp(member_site(&founders[i]), member_site(self)) != 0;
    }
    self->stays_learner = false;
}

enum status
sites_restore(struct vfs *vfs, const struct settings *settings, struct member *founders,
              unsigned count, struct diag *diag)
{
    struct arena arena;
    struct vfs_file *file = NULL;
    struct diag why = {0};
    arena_init(&arena);
    const char *path = arena_printf(&arena, "%s/" SITES_FILE_NAME, settings->home);
    enum status status = vfs_open(vfs, path, VFS_READ, &file, &why);
    status = status == STATUS_OK ? read_file(file, founders, count, &arena, &why) : status;
    status =
        status == STATUS_OK || status == STATUS_NOT_FOUND
            ? STATUS_OK
            : diag_fail(diag, status, SQLSTATE_CONFIG_FILE_ERROR, "%s: %s", path, why.message);
    vfs_close(file);
    arena_deinit(&arena);
    for (unsigned i = 0; i < count; i++) {
        if (strcmp(founders[i].name, settings->instance_name) == 0) {
            give_vote(&founders[i], founders, count);
        }
    }
    return status;
}
