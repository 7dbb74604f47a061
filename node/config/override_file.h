/* override_file.h: the keys that ALTER SYSTEM may set, and their text in rustydb.auto.toml.
 *
 * Owns:   texts lie in the arena of the call.
 * Thread: any.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "base/toml.h"
#include "node/config/settings.h"

/* The rows of settings.def. */
enum key_no {
#define LIST(section, key) KEY_##section##_##key,
#define TEXT(section, key, ...) LIST(section, key)
#define INTEGER(section, key, ...) LIST(section, key)
#define BOOLEAN(section, key, ...) LIST(section, key)
#include "node/config/settings.def"
#undef TEXT
#undef INTEGER
#undef BOOLEAN
#undef LIST
    KEY_COUNT
};

struct override_key {
    const char *section, *name, *full_name;
    enum toml_kind kind;
    size_t offset, size; /* in struct settings */
    int64_t min, max;
};
extern const struct override_key override_keys[KEY_COUNT];

/* Returns how many keys have that name, with or without their section. */
unsigned override_key_find(const char *name, int *no_out);
bool override_key_may_be_set(int no);
/* Returns the environment variable that overrides the key in this process, or NULL. */
const char *override_key_variable(int no, struct arena *arena);
void override_key_copy(int no, const struct settings *from, struct settings *to);

/* Each value is written as in TOML. It is NULL for a key that has none. */
struct override_values {
    const char *of[KEY_COUNT];
    /* override_mark() of the value that the node had written, whatever was edited since. A
     * comment of the file keeps them. With 0, the value in `of` is marked. */
    uint32_t marks[KEY_COUNT];
};

uint32_t override_mark(const char *text); /* never 0 */
const char *override_quote(const char *text, struct arena *arena);
const char *override_format_value(const struct toml_value *value, struct arena *arena);
/* Leaves out what ALTER SYSTEM cannot have written. A missing file has no values. */
MUST_CHECK enum status override_file_read(struct vfs *vfs, const char *home,
                                          struct arena *arena,
                                          struct override_values *values_out,
                                          struct diag *diag);
const char *override_file_format(const struct override_values *values, struct arena *arena);
