/* mapping.c: see mapping.h. SPDX-License-Identifier: Apache-2.0 */
#include "backup/mapping.h"
#include "base/data_dir.h"
#include "base/errors.h"

#include <stdio.h>

static bool
is_location(char *path)
{
    size_t length = path == NULL ? 0 : strlen(path);
    while (length > 1 && path[length - 1] == '/') {
        path[--length] = '\0';
    }
    return length > 0 && length <= FOLDER_LOCATION_MAX && path[0] == '/';
}

enum status
mapping_parse(const char *text, const char *data_dir, struct arena *arena,
              struct mapping *mapping_out, struct diag *diag)
{
    *mapping_out = (struct mapping){.data_dir = data_dir};
    if (text == NULL) {
        return STATUS_OK;
    }
    mapping_out->items = arena_array(arena, struct mapped_location, strlen(text) + 1);
    for (char *rest = arena_strdup(arena, text); rest != NULL;) {
        char *to = strsep(&rest, ",");
        char *from = strsep(&to, "=");
        if (!is_location(from) || !is_location(to)) {
            diag_fail(diag, STATUS_INVALID, SQLSTATE_INVALID_PARAMETER_VALUE,
                      "\"%s\" is not a mapping of tablespaces", text);
            diag_hint(diag,
                      "Give absolute paths, like --tablespace-mapping /mnt/old=/mnt/new.");
            return STATUS_INVALID;
        }
        mapping_out->items[mapping_out->count++] =
            (struct mapped_location){.from = from, .to = to};
    }
    return STATUS_OK;
}

/* relocate_fn */
static void
relocate(void *arg, struct folder_path *location_io)
{
    struct mapping *mapping = arg;
    for (unsigned i = 0; i < mapping->count; i++) {
        if (strcmp(mapping->items[i].from, location_io->text) == 0) {
            mapping->items[i].is_used = true;
            snprintf(location_io->text, sizeof(location_io->text), "%s", mapping->items[i].to);
            break;
        }
    }
    if (data_dir_has(mapping->data_dir, location_io->text)) {
        mapping->inside = *location_io;
    }
}

enum status
mapping_make_folders(struct mapping *mapping, struct pages_import *import, struct slice records,
                     struct diag *diag)
{
    enum status status = pages_import_layout(import, records, relocate, mapping, diag);
    if (mapping->inside.text[0] != '\0') {
        diag_clear(diag);
        diag_fail(diag, STATUS_INVALID, SQLSTATE_INVALID_OBJECT_DEFINITION,
                  "tablespace location \"%s\" is inside the data directory",
                  mapping->inside.text);
        diag_hint(diag, "Name a location beside it with --tablespace-mapping OLD=NEW.");
        return STATUS_INVALID;
    }
    if (status != STATUS_OK) {
        diag_while(diag, "making the folder of a tablespace");
        diag_hint(diag, "Mount its volume and give it to the server's user, or name another "
                        "location with --tablespace-mapping OLD=NEW.");
        return status;
    }
    for (unsigned i = 0; i < mapping->count; i++) {
        if (!mapping->items[i].is_used) {
            diag_fail(diag, STATUS_INVALID, SQLSTATE_INVALID_PARAMETER_VALUE,
                      "the backup has no tablespace at \"%s\"", mapping->items[i].from);
            diag_hint(diag,
                      "Give OLD as psql's \\db showed it on the node that gave the backup.");
            return STATUS_INVALID;
        }
    }
    return STATUS_OK;
}
