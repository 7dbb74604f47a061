/* override_file.c: see override_file.h. SPDX-License-Identifier: Apache-2.0 */
#include "node/config/override_file.h"
#include "base/codec.h"
#include "base/hash.h"

#include <inttypes.h>
#include <stddef.h>
#include <stdlib.h>
#include <strings.h>

const struct override_key override_keys[KEY_COUNT] = {
#define KEY(section, key, kind, type, min, max)                                                \
    {#section,                                                                                 \
     #key,                                                                                     \
     #section "." #key,                                                                        \
     kind,                                                                                     \
     offsetof(struct settings, section##_##key),                                               \
     sizeof(type),                                                                             \
     min,                                                                                      \
     max},
#define TEXT(section, key, value) KEY(section, key, TOML_STRING, const char *, 0, 0)
#define INTEGER(section, key, value, min, max)                                                 \
    KEY(section, key, TOML_INTEGER, int64_t, min, max)
#define BOOLEAN(section, key, value) KEY(section, key, TOML_BOOLEAN, bool, 0, 1)
#define LIST(section, key) KEY(section, key, TOML_STRINGS, struct text_list, 0, 0)
#include "node/config/settings.def"
#undef KEY
#undef TEXT
#undef INTEGER
#undef BOOLEAN
#undef LIST
};

unsigned
override_key_find(const char *name, int *no_out)
{
    unsigned count = 0;
    for (int no = 0; no < KEY_COUNT; no++) {
        if (strcasecmp(name, override_keys[no].name) == 0 ||
            strcasecmp(name, override_keys[no].full_name) == 0) {
            *no_out = no;
            count++;
        }
    }
    return count;
}

/* Most texts name paths and hosts. The keys of `fixed` differ from node to node, are fixed when
 * a data directory is made, or guard the node against its own superusers. */
bool
override_key_may_be_set(int no)
{
    static const char *const fixed[] = {"listen_port",        "api_port", "page_size",
                                        "encryption_enabled", "insecure", "audit_enabled",
                                        "tablespaces_enabled"};
    const struct override_key *key = &override_keys[no];
    bool may = (key->kind == TOML_INTEGER || key->kind == TOML_BOOLEAN) &&
               strcmp(key->section, "tls") != 0;
    for (size_t i = 0; i < ARRAY_SIZE(fixed); i++) {
        may = may && strcmp(key->name, fixed[i]) != 0;
    }
    return may || no == KEY_auth_rules || no == KEY_wal_archive_command;
}

const char *
override_key_variable(int no, struct arena *arena)
{
    const char *name =
        settings_variable(override_keys[no].section, override_keys[no].name, arena);
    return getenv(name) != NULL ? name : NULL;
}

void
override_key_copy(int no, const struct settings *from, struct settings *to)
{
    const struct override_key *key = &override_keys[no];
    memcpy((char *)to + key->offset, (const char *)from + key->offset, key->size);
}

static const char *
take_text(struct buf *text, struct arena *arena)
{
    const char *copy = arena_strndup(arena, text->data, text->size);
    buf_deinit(text);
    return copy;
}

const char *
override_quote(const char *text, struct arena *arena)
{
    struct buf out = BUF_EMPTY;
    buf_u8(&out, '"');
    for (const char *at = text; *at != '\0'; at++) {
        if ((uint8_t)*at < ' ' || *at == '\x7f') {
            buf_printf(&out, "\\u%04x", (unsigned)*at);
        } else {
            buf_printf(&out, "%s%c", *at == '"' || *at == '\\' ? "\\" : "", *at);
        }
    }
    buf_u8(&out, '"');
    return take_text(&out, arena);
}

const char *
override_format_value(const struct toml_value *value, struct arena *arena)
{
    if (value->kind == TOML_BOOLEAN) {
        return value->integer != 0 ? "true" : "false";
    }
    if (value->kind == TOML_INTEGER) {
        return arena_printf(arena, "%" PRId64, value->integer);
    }
    if (value->kind == TOML_STRING) {
        return override_quote(value->string, arena);
    }
    struct buf out = BUF_EMPTY;
    buf_u8(&out, '[');
    for (unsigned i = 0; i < value->string_count; i++) {
        buf_printf(&out, "%s%s", i == 0 ? "" : ", ", override_quote(value->strings[i], arena));
    }
    buf_u8(&out, ']');
    return take_text(&out, arena);
}

uint32_t
override_mark(const char *text)
{
    return (uint32_t)hash64(slice_from_text(text), 0) | 1U;
}

/* A mark does not spell its key, so that it stays when all lines with that name are deleted. */
static void
read_marks(struct slice text, struct arena *arena, uint32_t marks_out[KEY_COUNT])
{
    const char *all = arena_strndup(arena, text.data, text.size);
    for (int no = 0; no < KEY_COUNT; no++) {
        const char *label =
            arena_printf(arena, " %08x:", override_mark(override_keys[no].full_name));
        const char *at = strstr(all, label);
        marks_out[no] = at == NULL ? 0 : (uint32_t)strtoul(at + strlen(label), NULL, 16);
    }
}

static void
write_marks(const struct override_values *values, struct buf *text)
{
    bool has_any = false;
    for (int no = 0; no < KEY_COUNT; no++) {
        uint32_t mark = values->marks[no] == 0 && values->of[no] != NULL
                            ? override_mark(values->of[no])
                            : values->marks[no];
        if (mark != 0) {
            buf_printf(text, "%s %08x:%08x", has_any ? "" : "# These digests reveal edits:",
                       override_mark(override_keys[no].full_name), mark);
            has_any = true;
        }
    }
    buf_append_text(text, has_any ? "\n" : "");
}

enum status
override_file_read(struct vfs *vfs, const char *home, struct arena *arena,
                   struct override_values *values_out, struct diag *diag)
{
    struct slice text;
    struct toml_document document;
    *values_out = (struct override_values){0};
    TRY(settings_read_overrides(vfs, home, arena, &text, diag));
    TRY(toml_parse(text, arena, &document, diag));
    read_marks(text, arena, values_out->marks);
    for (unsigned i = 0; i < document.count; i++) {
        const struct toml_value *value = &document.values[i];
        const char *name = arena_printf(arena, "%s.%s", value->section, value->key);
        int no = 0;
        if (override_key_find(name, &no) == 1 && override_key_may_be_set(no) &&
            value->kind == override_keys[no].kind) {
            values_out->of[no] = override_format_value(value, arena);
        }
    }
    return STATUS_OK;
}

const char *
override_file_format(const struct override_values *values, struct arena *arena)
{
    const char *section = "";
    struct buf text = BUF_EMPTY;
    buf_append_text(&text, "# ALTER SYSTEM rewrites this file. It overrides rustydb.toml.\n");
    write_marks(values, &text);
    for (int no = 0; no < KEY_COUNT; no++) {
        if (values->of[no] == NULL) {
            continue;
        }
        if (strcmp(section, override_keys[no].section) != 0) {
            section = override_keys[no].section;
            buf_printf(&text, "[%s]\n", section);
        }
        buf_printf(&text, "%s = %s\n", override_keys[no].name, values->of[no]);
    }
    return take_text(&text, arena);
}
