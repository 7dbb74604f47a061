/* settings.h: what an operator configured: conf/rustydb.toml under the instance's home.
 *
 *   defaults < rustydb.toml < overrides.d/NAME.toml by name < rustydb.auto.toml < environment
 *
 * Promises: every key of settings.def has a value in its range; paths are absolute. An unknown
 *           key is refused with its line and the nearest known one.
 * Owns:     texts lie in the arena given to settings_load().
 * Fails:    STATUS_INVALID with F0000; STATUS_NOT_FOUND when there is no file.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "base/arena.h"
#include "base/log.h"
#include "base/status.h"
#include "base/vfs.h"

struct text_list {
    unsigned count;
    const char **texts;
};

struct settings {
    const char *home;
    const char *warning; /* says which lines of the files have no effect; NULL: none */
#define TEXT(section, key, value) const char *section##_##key;
#define INTEGER(section, key, value, min, max) int64_t section##_##key;
#define BOOLEAN(section, key, value) bool section##_##key;
#define LIST(section, key) struct text_list section##_##key;
#include "node/config/settings.def"
#undef TEXT
#undef INTEGER
#undef BOOLEAN
#undef LIST
};

/* Takes over from `fresh` what may change while a server runs. Calls `stays` for each other key
 * that differs. */
typedef void (*settings_stays_fn)(void *arg, const char *section, const char *key);
void settings_take(struct settings *settings, const struct settings *fresh,
                   settings_stays_fn stays, void *arg);
/* Hints at what was meant by `name` ("key" or "section.key"), which is no key; if it can. */
void settings_hint_at_key(const char *name, struct diag *diag);
/* Is this name or address of this machine only? */
bool settings_is_loopback(const char *host);
/* The lowest level that is logged; LOG_DEBUG for a name that is not valid. */
enum log_level settings_log_level(const struct settings *settings);
/* The port for Prometheus; 0: none. */
uint16_t settings_metrics_port(const struct settings *settings);
/* The size of the buffer pool. If that is less than the key asks for, `warning` says why. */
uint32_t settings_pool_pages(const struct settings *settings, struct diag *warning);
/* Does a port of the node listen beyond loopback, and is not `insecure`? */
bool settings_guards_network(const struct settings *settings);
/* F0000 if `host` is malformed, or is beyond loopback without TLS. `what` names it. */
MUST_CHECK enum status settings_check_host(const struct settings *settings, const char *host,
                                           const char *what, struct diag *diag);
/* Appends "section.key=value; " for each key that is not at its default. Commands are
 * withheld, because they may contain a token. */
void settings_describe(const struct settings *settings, struct buf *text_out);
/* Appends a line "section.key=value" for every key. Commands are withheld here, too. */
void settings_list(const struct settings *settings, struct buf *text_out);
#define SETTINGS_OVERRIDES_NAME "rustydb.auto.toml" /* in conf/; ALTER SYSTEM writes it */
/* The text of that file; empty if there is none. */
MUST_CHECK enum status settings_read_overrides(struct vfs *vfs, const char *home,
                                               struct arena *arena, struct slice *text_out,
                                               struct diag *diag);
/* As settings_load(), with `overrides` in the place of that file. */
MUST_CHECK enum status settings_load_with(struct vfs *vfs, const char *home,
                                          struct slice overrides, struct arena *arena,
                                          struct settings *settings_out, struct diag *diag);
/* Reads `home`/conf/rustydb.toml, then the overrides. */
MUST_CHECK enum status settings_load(struct vfs *vfs, const char *home, struct arena *arena,
                                     struct settings *settings_out, struct diag *diag);
/* The same of a file that may lie elsewhere. */
MUST_CHECK enum status settings_load_file(struct vfs *vfs, const char *home, const char *path,
                                          struct arena *arena, struct settings *settings_out,
                                          struct diag *diag);

struct settings_text {
    const char *name; /* for messages */
    struct slice bytes;
};

/* The same of at least one text. A later text overrides an earlier one. */
MUST_CHECK enum status settings_parse(const char *home, const struct settings_text *texts,
                                      unsigned count, struct arena *arena,
                                      struct settings *settings_out, struct diag *diag);
/* The name of the environment variable that overrides a key: RUSTYDB_SECTION_KEY. */
const char *settings_variable(const char *section, const char *key, struct arena *arena);
