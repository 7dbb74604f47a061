/* mapping.h: where a restore puts the tablespaces of a backup.
 *
 * Promises: each tablespace gets a new folder, also in a location that the backup's own cluster
 *           still uses. So a restore never writes to a file of another data directory.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "base/arena.h"
#include "storage/page/pages_stream.h"

struct mapping {
    unsigned count;
    struct mapped_location {
        const char *from, *to;
        bool is_used;
    } * items;
    const char *data_dir;
    struct folder_path inside; /* a location in `data_dir`; "": there is none */
};

/* `text` is "OLD=NEW,OLD=NEW", or NULL for a mapping that changes nothing. */
MUST_CHECK enum status mapping_parse(const char *text, const char *data_dir,
                                     struct arena *arena, struct mapping *mapping_out,
                                     struct diag *diag);
/* pages_import_layout() by the mapping. Fails if the backup has no tablespace at some OLD, or
 * if a location lies in the data directory. */
MUST_CHECK enum status mapping_make_folders(struct mapping *mapping,
                                            struct pages_import *import, struct slice records,
                                            struct diag *diag);
