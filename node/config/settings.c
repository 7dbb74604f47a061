/* settings.c: see settings.h. SPDX-License-Identifier: Apache-2.0 */
#include "node/config/settings.h"
#include "base/address.h"
#include "base/errors.h"
#include "base/memory.h"
#include "base/spelling.h"
#include "base/toml.h"
#include "node/config/interval.h"
#include "node/config/settings_fixed.h"
#include "sql/types/utf8.h"

#include <ctype.h>
#include <stddef.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

#define NODE_NAME_BYTES_MAX 63
#define CLUSTER_NAME_BYTES_MAX 191 /* member_key() tells 255 bytes of "cluster/node" apart */
#define USUAL_API_PORT 8080
#define USUAL_METRICS_PORT 9100
#define VARIABLE_PREFIX "RUSTYDB_"
#define VARIABLE_SLIPS_MAX 2U

struct key {
    const char *section, *name;
    enum toml_kind kind;
    size_t offset;
    const char *text;
    int64_t integer, min, max;
};

static const struct key keys[] = {
#define TEXT(section, key, value)                                                              \
    {#section, #key, TOML_STRING, offsetof(struct settings, section##_##key), value, 0, 0, 0},
#define INTEGER(section, key, value, min, max)                                                 \
    {#section, #key,  TOML_INTEGER, offsetof(struct settings, section##_##key),                \
     NULL,     value, min,          max},
#define BOOLEAN(section, key, value)                                                           \
    {#section, #key, TOML_BOOLEAN, offsetof(struct settings, section##_##key), NULL, value,    \
     0,        1},
#define LIST(section, key)                                                                     \
    {#section, #key, TOML_STRINGS, offsetof(struct settings, section##_##key), NULL, 0, 0, 0},
#include "node/config/settings.def"
#undef TEXT
#undef INTEGER
#undef BOOLEAN
#undef LIST
};

static const char *const level_names[] = {
    [LOG_INFO] = "info", [LOG_WARNING] = "warn", [LOG_ERROR] = "error"};

static void
set_defaults(struct settings *settings)
{
    for (size_t i = 0; i < ARRAY_SIZE(keys); i++) {
        char *field = (char *)settings + keys[i].offset;
        if (keys[i].kind == TOML_STRING) {
            memcpy(field, &keys[i].text, sizeof(keys[i].text));
        } else if (keys[i].kind == TOML_INTEGER) {
            memcpy(field, &keys[i].integer, sizeof(keys[i].integer));
        } else if (keys[i].kind == TOML_BOOLEAN) {
            *(bool *)field = keys[i].integer != 0;
        }
    }
}

static bool
may_change(const struct key *key)
{
    return strcmp(key->section, "maintenance") == 0 || strcmp(key->name, "level") == 0 ||
           strcmp(key->name, "rotate") == 0 || strcmp(key->name, "max_files") == 0 ||
           strcmp(key->name, "max_file_size_mb") == 0 ||
           strcmp(key->name, "authentication_timeout_ms") == 0 ||
           strcmp(key->name, "archive_timeout_ms") == 0 ||
           strcmp(key->name, "scrub_interval_s") == 0 ||
           strcmp(key->name, "scrub_rate_mb") == 0 ||
           strcmp(key->name, "checkpoint_interval_ms") == 0 ||
           strcmp(key->name, "failback_interval") == 0 ||
           strcmp(key->name, "checkpoint_rate_mb") == 0;
}

static bool
is_same(const struct key *key, const void *a, const void *b)
{
    if (key->kind == TOML_INTEGER) {
        return *(const int64_t *)a == *(const int64_t *)b;
    }
    if (key->kind == TOML_BOOLEAN) {
        return *(const bool *)a == *(const bool *)b;
    }
    if (key->kind == TOML_STRING) {
        return strcmp(*(const char *const *)a, *(const char *const *)b) == 0;
    }
    const struct text_list *x = a, *y = b;
    bool same = x->count == y->count;
    for (unsigned i = 0; same && i < x->count; i++) {
        same = strcmp(x->texts[i], y->texts[i]) == 0;
    }
    return same;
}

void
settings_take(struct settings *settings, const struct settings *fresh, settings_stays_fn stays,
              void *arg)
{
    for (size_t i = 0; i < ARRAY_SIZE(keys); i++) {
        void *field = (char *)settings + keys[i].offset;
        const void *wanted = (const char *)fresh + keys[i].offset;
        if (is_same(&keys[i], field, wanted) || field == &settings->auth_rules) {
            continue; /* logins_set_rules() takes the rules */
        }
        if (!may_change(&keys[i])) {
            stays(arg, keys[i].section, keys[i].name);
        } else if (keys[i].kind == TOML_BOOLEAN) { /* other threads read them meanwhile */
            __atomic_store_n((bool *)field, *(const bool *)wanted, __ATOMIC_RELAXED);
        } else if (field == &settings->logging_level) { /* the text of `fresh` does not last */
            __atomic_store_n(&settings->logging_level, level_names[settings_log_level(fresh)],
                             __ATOMIC_RELAXED);
        } else {
            __atomic_store_n((int64_t *)field, *(const int64_t *)wanted, __ATOMIC_RELAXED);
        }
    }
}

static void
describe_value(const struct key *key, const void *field, struct buf *text)
{
    if (key->kind == TOML_INTEGER) {
        buf_printf(text, "%lld", (long long)*(const int64_t *)field);
    } else if (key->kind == TOML_BOOLEAN) {
        buf_append_text(text, *(const bool *)field ? "true" : "false");
    } else if (key->kind == TOML_STRING) {
        bool is_command = strstr(key->name, "_command") != NULL;
        const char *value = *(const char *const *)field;
        buf_append_text(text, is_command && value[0] != '\0' ? "..." : value);
    } else {
        const struct text_list *list = field;
        for (unsigned i = 0; i < list->count; i++) {
            buf_printf(text, "[%s]", list->texts[i]);
        }
    }
}

void
settings_describe(const struct settings *settings, struct buf *text_out)
{
    struct settings defaults = {0};
    set_defaults(&defaults);
    for (size_t i = 0; i < ARRAY_SIZE(keys); i++) {
        const void *field = (const char *)settings + keys[i].offset;
        if (!is_same(&keys[i], field, (const char *)&defaults + keys[i].offset)) {
            buf_printf(text_out, "%s.%s=", keys[i].section, keys[i].name);
            describe_value(&keys[i], field, text_out);
            buf_append_text(text_out, "; ");
        }
    }
}

void
settings_list(const struct settings *settings, struct buf *text_out)
{
    for (size_t i = 0; i < ARRAY_SIZE(keys); i++) {
        buf_printf(text_out, "%s.%s=", keys[i].section, keys[i].name);
        describe_value(&keys[i], (const char *)settings + keys[i].offset, text_out);
        buf_append_text(text_out, "\n");
    }
}

/* The key that was meant, if the name or its place is a slip of the pen; NULL: neither. */
static const struct key *
nearest_key(const struct toml_value *value)
{
    const struct key *best = NULL;
    unsigned best_distance = UINT32_MAX;
    size_t slips_max = MAX(strlen(value->key) / 3, (size_t)2);
    for (size_t i = 0; i < ARRAY_SIZE(keys); i++) {
        unsigned slips = spelling_distance(keys[i].name, value->key);
        unsigned far = 2 * slips + spelling_distance(keys[i].section, value->section);
        if (slips <= slips_max && far < best_distance) {
            best_distance = far;
            best = &keys[i];
        }
    }
    return best;
}

void
settings_hint_at_key(const char *name, struct diag *diag)
{
    const char *dot = strrchr(name, '.');
    struct toml_value value = {.section = "", .key = dot != NULL ? dot + 1 : name};
    const char *advice = settings_fixed_advice(value.key);
    const struct key *near = nearest_key(&value);
    if (advice != NULL) {
        diag_hint(diag, "%s", advice);
    } else if (near != NULL) {
        diag_hint(diag, "The nearest known key is %s.%s.", near->section, near->name);
    }
}

/* Appends names after a comma. */
static void
add_name(char list[DIAG_TEXT_MAX], const char *name)
{
    size_t used = strlen(list);
    snprintf(list + used, DIAG_TEXT_MAX - used, "%s%s", used > 0 ? ", " : "", name);
}

/* The keys of the section; of one that is unknown, the sections that there are. */
static void
hint_known(const struct toml_value *value, struct diag *diag)
{
    char names[DIAG_TEXT_MAX] = "", sections[DIAG_TEXT_MAX] = "";
    for (size_t i = 0; i < ARRAY_SIZE(keys); i++) {
        if (strcmp(keys[i].section, value->section) == 0) {
            add_name(names, keys[i].name);
        }
        if (i == 0 || strcmp(keys[i].section, keys[i - 1].section) != 0) {
            add_name(sections, keys[i].section);
        }
    }
    if (names[0] != '\0') {
        diag_hint(diag, "[%s] has the keys %s.", value->section, names);
    } else {
        diag_hint(diag, "The sections are %s.", sections);
    }
}

static const struct key *
find_key(const struct toml_value *value)
{
    for (size_t i = 0; i < ARRAY_SIZE(keys); i++) {
        if (strcmp(keys[i].section, value->section) == 0 &&
            strcmp(keys[i].name, value->key) == 0) {
            return &keys[i];
        }
    }
    return NULL;
}

static enum status
refuse_unknown(const struct toml_value *value, const char *place, struct diag *diag)
{
    bool is_top = value->section[0] == '\0';
    enum status status = diag_fail(diag, STATUS_INVALID, SQLSTATE_CONFIG_FILE_ERROR,
                                   "%s: unknown key \"%s\" %s%s%s", place, value->key,
                                   is_top ? "before the first [section]" : "in [",
                                   value->section, is_top ? "" : "]");
    const struct key *near = nearest_key(value);
    if (near != NULL) {
        diag_hint(diag, "The nearest known key is \"%s\" in [%s].", near->name, near->section);
    } else {
        hint_known(value, diag);
    }
    return status;
}

/* An empty path or host would be a mistake. A cluster's name is only compared. */
static bool
may_be_empty(const struct key *key)
{
    return key->text[0] == '\0' ||
           key->offset == offsetof(struct settings, clustering_cluster_name);
}

static enum status
apply_value(struct settings *settings, const struct toml_value *value, const char *place,
            struct diag *diag)
{
    static const char *const wanted[] = {[TOML_STRING] = "a string",
                                         [TOML_INTEGER] = "an integer",
                                         [TOML_BOOLEAN] = "true or false",
                                         [TOML_STRINGS] = "an array of strings"};
    const struct key *key = find_key(value);
    if (key == NULL) {
        enum status status = settings_check_fixed(value, place, diag);
        return status == STATUS_NOT_FOUND ? refuse_unknown(value, place, diag) : status;
    }
    struct toml_value seconds = {.kind = TOML_INTEGER, .line = value->line};
    if (interval_is_key(key->name) && value->kind == TOML_STRING) {
        if (!interval_read(value->string, &seconds.integer)) {
            UNUSED(diag_fail(diag, STATUS_INVALID, SQLSTATE_CONFIG_FILE_ERROR,
                             "%s: [%s] %s = \"%s\" is no interval", place, key->section,
                             key->name, value->string));
            diag_hint(diag, INTERVAL_HINT);
            return STATUS_INVALID;
        }
        value = &seconds;
    }
    if (key->kind != value->kind) {
        return diag_fail(diag, STATUS_INVALID, SQLSTATE_CONFIG_FILE_ERROR,
                         "%s: [%s] %s must be %s", place, key->section, key->name,
                         wanted[key->kind]);
    }
    if (key->kind == TOML_STRING && value->string[0] == '\0' && !may_be_empty(key)) {
        return diag_fail(diag, STATUS_INVALID, SQLSTATE_CONFIG_FILE_ERROR,
                         "%s: [%s] %s must not be empty; its default is \"%s\"", place,
                         key->section, key->name, key->text);
    }
    char *field = (char *)settings + key->offset;
    if (key->kind == TOML_INTEGER) {
        if (value->integer < key->min || value->integer > key->max) {
            return diag_fail(diag, STATUS_INVALID, SQLSTATE_CONFIG_FILE_ERROR,
                             "%s: [%s] %s = %lld is outside %lld .. %lld", place, key->section,
                             key->name, (long long)value->integer, (long long)key->min,
                             (long long)key->max);
        }
        memcpy(field, &value->integer, sizeof(value->integer));
    } else if (key->kind == TOML_BOOLEAN) {
        *(bool *)field = value->integer != 0;
    } else if (key->kind == TOML_STRING) {
        memcpy(field, &value->string, sizeof(value->string));
    } else {
        struct text_list list = {value->string_count, value->strings};
        memcpy(field, &list, sizeof(list));
    }
    return STATUS_OK;
}

static const char *
below_home(const char *home, const char *path, struct arena *arena)
{
    return path[0] == '/' ? path : arena_printf(arena, "%s/%s", home, path);
}

bool
settings_is_loopback(const char *host)
{
    struct address address;
    return address_parse(host, &address) ? address_is_loopback(address)
                                         : strcmp(host, "localhost") == 0;
}

enum log_level
settings_log_level(const struct settings *settings)
{
    enum log_level level = LOG_ERROR;
    while (level > LOG_DEBUG && strcmp(settings->logging_level, level_names[level]) != 0) {
        level--;
    }
    return level;
}

bool
settings_guards_network(const struct settings *settings)
{
    return !settings->server_insecure &&
           (!settings_is_loopback(settings->server_listen_host) ||
            (settings->metrics_enabled &&
             !settings_is_loopback(settings->metrics_listen_host)));
}

enum status
settings_check_host(const struct settings *settings, const char *host, const char *what,
                    struct diag *diag)
{
    const char *colon = strchr(host, ':');
    if (strpbrk(host, " /,[") != NULL || (colon != NULL && colon == strrchr(host, ':'))) {
        UNUSED(diag_fail(diag, STATUS_INVALID, SQLSTATE_CONFIG_FILE_ERROR,
                         "%s: \"%s\" is no host name or address", what, host));
        diag_hint(diag, "Give one host, without a port, a mask or brackets.");
        return STATUS_INVALID;
    }
    if (settings->tls_enabled || settings->server_insecure || settings_is_loopback(host)) {
        return STATUS_OK;
    }
    UNUSED(diag_fail(diag, STATUS_INVALID, SQLSTATE_CONFIG_FILE_ERROR,
                     "%s: \"%s\" is beyond loopback, which needs authentication and TLS", what,
                     host));
    diag_hint(diag, "Set [tls] enabled and [auth] rules, or [server] insecure = true.");
    return STATUS_INVALID;
}

/* An instance whose REST port was moved is probably not the only one on its machine. */
uint16_t
settings_metrics_port(const struct settings *settings)
{
    if (!settings->metrics_enabled) {
        return 0;
    }
    if (settings->metrics_listen_port != 0) {
        return (uint16_t)settings->metrics_listen_port;
    }
    bool is_taken = settings->server_listen_port == USUAL_METRICS_PORT ||
                    settings->clustering_listen_port == USUAL_METRICS_PORT;
    return settings->server_api_port == USUAL_API_PORT && !is_taken ? USUAL_METRICS_PORT : 0;
}

/* With a pool beyond the memory, the node would be killed as soon as the pool fills. */
uint32_t
settings_pool_pages(const struct settings *settings, struct diag *warning)
{
    int64_t pages_max = (int64_t)memory_of_machine() / settings->storage_page_size;
    if (settings->storage_buffer_pool_pages <= pages_max) {
        return (uint32_t)settings->storage_buffer_pool_pages;
    }
    diag_fail(warning, STATUS_INVALID, SQLSTATE_CONFIG_FILE_ERROR,
              "[storage] buffer_pool_pages is more than the memory of this machine. It counts "
              "pages, not bytes. The pool takes a quarter of the memory, %lld pages",
              (long long)pages_max / 4);
    return (uint32_t)(pages_max / 4);
}

static enum status
check_logging(const struct settings *settings, const char *name, struct diag *diag)
{
    if (settings_log_level(settings) == LOG_DEBUG) {
        return diag_fail(diag, STATUS_INVALID, SQLSTATE_CONFIG_FILE_ERROR,
                         "%s: [logging] level must be \"info\", \"warn\" or \"error\"", name);
    }
    const char *mode = settings->logging_mode;
    if (strcmp(mode, "file") != 0 && strcmp(mode, "both") != 0) {
        diag_fail(diag, STATUS_INVALID, SQLSTATE_CONFIG_FILE_ERROR,
                  "%s: [logging] mode must be \"file\" or \"both\"", name);
        diag_hint(diag, "The server always writes logs/rustydb.log. With \"both\" it copies "
                        "the lines to standard output.");
        return STATUS_INVALID;
    }
    return STATUS_OK;
}

static enum status
check_metrics(const struct settings *settings, const char *name, struct diag *diag)
{
    if (settings->metrics_path[0] != '/' || strpbrk(settings->metrics_path, "?#% ") != NULL) {
        return diag_fail(diag, STATUS_INVALID, SQLSTATE_CONFIG_FILE_ERROR,
                         "%s: [metrics] path must begin with a slash, and have no space, "
                         "\"?\", \"#\" or \"%%\"",
                         name);
    }
    return settings->metrics_enabled
               ? settings_check_host(settings, settings->metrics_listen_host,
                                     "[metrics] listen_host", diag)
               : STATUS_OK;
}

/* The ports may all be on one host. */
static enum status
check_ports(const struct settings *settings, const char *name, struct diag *diag)
{
    const struct {
        const char *key;
        int64_t port;
    } ports[] = {{"[server] listen_port", settings->server_listen_port},
                 {"[server] api_port", settings->server_api_port},
                 {"[clustering] listen_port", settings->clustering_listen_port},
                 {"[metrics] listen_port", settings_metrics_port(settings)}};
    for (size_t i = 0; i < ARRAY_SIZE(ports); i++) {
        for (size_t j = 0; j < i; j++) {
            if (ports[i].port == ports[j].port) {
                return diag_fail(diag, STATUS_INVALID, SQLSTATE_CONFIG_FILE_ERROR,
                                 "%s: %s and %s are both %lld", name, ports[j].key,
                                 ports[i].key, (long long)ports[i].port);
            }
        }
    }
    return STATUS_OK;
}

static enum status
check_tls(const struct settings *settings, const char *name, struct diag *diag)
{
    if (strcmp(settings->tls_min_version, "1.2") != 0 &&
        strcmp(settings->tls_min_version, "1.3") != 0) {
        return diag_fail(diag, STATUS_INVALID, SQLSTATE_CONFIG_FILE_ERROR,
                         "%s: [tls] min_version must be \"1.2\" or \"1.3\"", name);
    }
    if (settings->tls_require_client_cert && !settings->tls_enabled) {
        return diag_fail(diag, STATUS_INVALID, SQLSTATE_CONFIG_FILE_ERROR,
                         "%s: [tls] require_client_cert needs enabled = true", name);
    }
    return STATUS_OK;
}

/* Names appear in views and logs. */
static bool
is_name(const char *text, size_t size_min, size_t size_max)
{
    char copy[CLUSTER_NAME_BYTES_MAX + 1];
    size_t size = (size_t)snprintf(copy, sizeof(copy), "%s", text);
    bool is_printable = true;
    for (const char *at = text; *at != '\0'; at++) {
        is_printable &= (uint8_t)*at >= ' ';
    }
    return size >= size_min && size <= size_max && is_printable &&
           strcmp(utf8_mend(copy), text) == 0;
}

static enum status
check_names(const struct settings *settings, const char *name, struct diag *diag)
{
    if (!is_name(settings->instance_name, 1, NODE_NAME_BYTES_MAX) ||
        strpbrk(settings->instance_name, " =:,/\"'\\") != NULL) {
        return diag_fail(
            diag, STATUS_INVALID, SQLSTATE_CONFIG_FILE_ERROR,
            "%s: [instance] name must be 1 to 63 bytes without blanks and = : , / quotes",
            name);
    }
    if (!is_name(settings->clustering_cluster_name, 0, CLUSTER_NAME_BYTES_MAX)) {
        return diag_fail(
            diag, STATUS_INVALID, SQLSTATE_CONFIG_FILE_ERROR,
            "%s: [clustering] cluster_name must be at most %d bytes of printable UTF-8", name,
            CLUSTER_NAME_BYTES_MAX);
    }
    return STATUS_OK;
}

/* What no single key can say. */
static enum status
check_whole(const struct settings *settings, const char *name, struct diag *diag)
{
    TRY(settings_check_host(settings, settings->server_listen_host, "[server] listen_host",
                            diag));
    if (settings->server_superuser_reserved_connections >= settings->server_max_connections) {
        return diag_fail(
            diag, STATUS_INVALID, SQLSTATE_CONFIG_FILE_ERROR,
            "%s: [server] superuser_reserved_connections must be less than max_connections",
            name);
    }
    if (settings->clustering_heartbeat_ms * 3 > settings->clustering_election_timeout_ms) {
        return diag_fail(diag, STATUS_INVALID, SQLSTATE_CONFIG_FILE_ERROR,
                         "%s: [clustering] election_timeout_ms must be at least three times "
                         "heartbeat_ms",
                         name);
    }
    if (settings->clustering_read_lease_ms * 2 > settings->clustering_election_timeout_ms) {
        return diag_fail(
            diag, STATUS_INVALID, SQLSTATE_CONFIG_FILE_ERROR,
            "%s: [clustering] election_timeout_ms must be at least twice read_lease_ms", name);
    }
    if ((settings->storage_page_size & (settings->storage_page_size - 1)) != 0) {
        return diag_fail(diag, STATUS_INVALID, SQLSTATE_CONFIG_FILE_ERROR,
                         "%s: [storage] page_size must be a power of 2", name);
    }
    TRY(check_names(settings, name, diag));
    TRY(check_logging(settings, name, diag));
    TRY(check_tls(settings, name, diag));
    TRY(check_metrics(settings, name, diag));
    return check_ports(settings, name, diag);
}

static enum status
apply_text(struct settings *settings, const struct settings_text *text, struct arena *arena,
           struct diag *diag)
{
    struct toml_document document;
    struct diag why = {0};
    enum status status = toml_parse(text->bytes, arena, &document, &why);
    if (status != STATUS_OK) {
        diag_fail(diag, status, why.sqlstate, "%s, %s", text->name, why.message);
        if (why.hint[0] != '\0') {
            diag_hint(diag, "%s", why.hint);
        }
        diag_hint(diag,
                  "A line is [section] or key = value. A value is a text in double quotes, a "
                  "whole number without a unit, true, false, or a list like [\"a\", \"b\"].");
        return status;
    }
    if (document.hiding_line != 0) {
        settings->warning = arena_printf(
            arena,
            "%s, line %d: the keys behind this comment are ignored, because it ends with a "
            "bare CR. Check that they fit this node, and save the file with LF line ends",
            text->name, document.hiding_line);
    }
    for (unsigned i = 0; i < document.count; i++) {
        const struct toml_value *value = &document.values[i];
        TRY(apply_value(settings, value,
                        arena_printf(arena, "%s, line %d", text->name, value->line), diag));
    }
    return STATUS_OK;
}

const char *
settings_variable(const char *section, const char *key, struct arena *arena)
{
    char *name = arena_printf(arena, VARIABLE_PREFIX "%s_%s", section, key);
    for (char *at = name; *at != '\0'; at++) {
        *at = (char)toupper((unsigned char)*at);
    }
    return name;
}

/* A variable holds a text without quotes, and any other value as TOML writes it. */
static enum status
apply_variable(struct settings *settings, const struct key *key, struct arena *arena,
               struct diag *diag)
{
    const char *name = settings_variable(key->section, key->name, arena), *text = getenv(name);
    struct toml_document document;
    if (text == NULL) {
        return STATUS_OK;
    }
    struct toml_value value = {.kind = TOML_STRING, .string = arena_strdup(arena, text)};
    struct slice line = slice_from_text(arena_printf(arena, "value = %s", text));
    if (key->kind != TOML_STRING && toml_parse(line, arena, &document, NULL) == STATUS_OK &&
        document.count == 1) {
        value = document.values[0];
    }
    value.section = key->section;
    value.key = key->name;
    return apply_value(settings, &value, name, diag);
}

/* Other variables with our prefix are left alone: Kubernetes makes some for each service. */
static enum status
refuse_misspelt_variable(const char *name, struct arena *arena, struct diag *diag)
{
    const char *meant = NULL;
    for (size_t i = 0; i < ARRAY_SIZE(keys); i++) {
        const char *known = settings_variable(keys[i].section, keys[i].name, arena);
        unsigned slips = spelling_distance(known, name);
        if (slips == 0) {
            return STATUS_OK;
        }
        meant = slips <= VARIABLE_SLIPS_MAX ? known : meant;
    }
    if (meant == NULL) {
        return STATUS_OK;
    }
    UNUSED(diag_fail(diag, STATUS_INVALID, SQLSTATE_CONFIG_FILE_ERROR,
                     "the environment variable %s sets no key", name));
    diag_hint(diag, "The nearest known one is %s.", meant);
    return STATUS_INVALID;
}

static enum status
apply_environment(struct settings *settings, struct arena *arena, struct diag *diag)
{
    TRY(settings_check_fixed_variables(arena, diag));
    for (char **at = environ; *at != NULL; at++) {
        if (strncmp(*at, VARIABLE_PREFIX, strlen(VARIABLE_PREFIX)) == 0) {
            TRY(refuse_misspelt_variable(arena_strndup(arena, *at, strcspn(*at, "=")), arena,
                                         diag));
        }
    }
    for (size_t i = 0; i < ARRAY_SIZE(keys); i++) {
        TRY(apply_variable(settings, &keys[i], arena, diag));
    }
    return STATUS_OK;
}

static void
make_paths_absolute(struct settings *settings, struct arena *arena)
{
    const char *conf = below_home(settings->home, "conf", arena);
    const struct {
        const char **path, *base;
    } paths[] = {{&settings->paths_data_dir, settings->home},
                 {&settings->paths_install_dir, settings->home},
                 {&settings->paths_logs_dir, settings->home},
                 {&settings->paths_run_dir, settings->home},
                 {&settings->tls_ca_path, conf},
                 {&settings->tls_cert_path, conf},
                 {&settings->tls_key_path, conf}};
    const char **optional[] = {&settings->clustering_secret_file,
                               &settings->storage_encryption_key_file};
    for (size_t i = 0; i < ARRAY_SIZE(paths); i++) {
        *paths[i].path = below_home(paths[i].base, *paths[i].path, arena);
    }
    for (size_t i = 0; i < ARRAY_SIZE(optional); i++) {
        if ((*optional[i])[0] != '\0') {
            *optional[i] = below_home(settings->home, *optional[i], arena);
        }
    }
    if (settings->tls_crl_path[0] != '\0') {
        settings->tls_crl_path = below_home(conf, settings->tls_crl_path, arena);
    }
}

enum status
settings_parse(const char *home, const struct settings_text *texts, unsigned count,
               struct arena *arena, struct settings *settings_out, struct diag *diag)
{
    const char *name = texts[0].name;
    memset(settings_out, 0, sizeof(*settings_out));
    set_defaults(settings_out);
    settings_out->home = arena_strdup(arena, home);
    for (unsigned i = 0; i < count; i++) {
        TRY(apply_text(settings_out, &texts[i], arena, diag));
        if (i > 0 && texts[i].bytes.size > 0) {
            name = arena_printf(arena, "%s with its overrides", texts[0].name);
        }
    }
    TRY(apply_environment(settings_out, arena, diag));
    TRY(check_whole(settings_out, name, diag));
    make_paths_absolute(settings_out, arena);
    return STATUS_OK;
}
