/* settings.c: see settings.h. SPDX-License-Identifier: Apache-2.0 */
#include "sql/settings/settings.h"
#include "base/codec.h"
#include "base/errors.h"
#include "base/hash.h"
#include "base/memory.h"
#include "sql/catalog/objects/extension.h"
#include "sql/extensions/extension.h"
#include "sql/settings/settings_number.h"
#include "sql/settings/settings_release.h"
#include "sql/types/postgres_names.h"
#include "sql/types/zone.h"

#include <stdio.h>
#include <stdlib.h>
#include <strings.h>

#define NS_PER_MS INT64_C(1000000)
#define CUSTOM_MAX 1000u    /* custom settings of a session */
#define UNDO_COUNT_FREE 64u /* changes of a transaction that need no room in the budget */
#define NO_SLOT SIZE_MAX

/* A custom setting takes any text. PostgreSQL, too, does not list it in pg_settings. */
static const struct setting custom = {
    .type = SETTING_TEXT, .context = 'u', .value = "", .category = "Customized Options"};

static const struct setting *
row_of(size_t slot)
{
    return slot < SETTING_COUNT ? &setting_table[slot] : &custom;
}

static const char *
name_of(const struct settings *settings, size_t slot)
{
    return slot < SETTING_COUNT ? setting_table[slot].name : settings->slots[slot].name;
}

static size_t
find_slot(const struct settings *settings, const char *name)
{
    for (size_t i = 0; i < settings->slot_count; i++) {
        if (strcasecmp(name, name_of(settings, i)) == 0) {
            return i;
        }
    }
    return NO_SLOT;
}

static struct setting_slot *
add_slot(struct settings *settings)
{
    if (settings->slot_count == settings->slot_capacity) {
        settings->slot_capacity = settings->slot_capacity + settings->slot_capacity / 2 + 8;
        settings->slots = memory_resize_anyway(settings->slots, settings->slot_capacity *
                                                                    sizeof(*settings->slots));
        ASSERT(settings->slots != NULL);
    }
    struct setting_slot *slot = &settings->slots[settings->slot_count++];
    *slot = (struct setting_slot){0};
    return slot;
}

/* The slot to put a value into: a custom setting begins to exist when it is first set. */
static enum status
take_slot(struct settings *settings, const char *name, size_t *slot_out, struct diag *diag)
{
    *slot_out = find_slot(settings, name);
    if (*slot_out != NO_SLOT) {
        return STATUS_OK;
    }
    if (strchr(name, '.') == NULL) {
        return postgres_refuse_setting(name, diag);
    }
    TRY(setting_check_custom_name(name, diag));
    if (settings->slot_count == SETTING_COUNT + CUSTOM_MAX) {
        return diag_fail(diag, STATUS_LIMIT, SQLSTATE_PROGRAM_LIMIT_EXCEEDED,
                         "a session cannot have more than %u custom parameters", CUSTOM_MAX);
    }
    *slot_out = settings->slot_count;
    add_slot(settings)->name = memory_strdup_anyway(name);
    return STATUS_OK;
}

/* By SET or the start-up packet; NULL: it has its default. */
static const char *
set_value(const struct settings *settings, size_t slot)
{
    const struct setting_slot *it = &settings->slots[slot];
    return it->value != NULL ? it->value : it->startup;
}

static bool
holds_role(size_t slot)
{
    return slot == SETTING_ROLE || slot == SETTING_SESSION_AUTHORIZATION;
}

/* Such a slot holds "16400s:name": the role's id, 's' for a superuser, and its name. */
static struct role
role_in(const char *value)
{
    struct role role = {.name = "none"};
    if (value != NULL) {
        char *end;
        role.id = (uint32_t)strtoul(value, &end, 10);
        role.flags[ROLE_SUPERUSER] = *end == 's';
        role.name = end + 2;
    }
    return role;
}

static struct role
current_role(const struct settings *settings)
{
    struct role role = role_in(set_value(settings, SETTING_ROLE));
    return role.id != 0 ? role : role_in(set_value(settings, SETTING_SESSION_AUTHORIZATION));
}

static const char *
value_of(const struct settings *settings, size_t slot)
{
    if (holds_role(slot)) {
        return role_in(set_value(settings, slot)).name;
    }
    if (settings->slots[slot].value != NULL) {
        return settings->slots[slot].value;
    }
    const struct settings_facts *facts = &settings->facts;
    const struct settings_now *now = &settings->now;
    switch (slot) {
    case SETTING_SERVER_VERSION:
        return facts->server_version;
    case SETTING_CLUSTER_NAME:
        return facts->cluster_name;
    case SETTING_DATA_DIRECTORY:
        return facts->data_dir != NULL ? facts->data_dir : "";
    case SETTING_MAX_WAL_SENDERS:
        return settings->max_standbys;
    case SETTING_IS_SUPERUSER:
        return current_role(settings).flags[ROLE_SUPERUSER] ? "on" : "off";
    case SETTING_MAX_CONNECTIONS:
        return settings->max_connections;
    case SETTING_SUPERUSER_RESERVED_CONNECTIONS:
        return settings->reserved_connections;
    case SETTING_AUTOVACUUM:
        return facts->vacuums == NULL || __atomic_load_n(facts->vacuums, __ATOMIC_RELAXED)
                   ? "on"
                   : "off";
    case SETTING_BLOCK_SIZE:
        return settings->page_size;
    case SETTING_SHARED_BUFFERS:
        return settings->cache_size;
    case SETTING_SSL:
        return facts->has_tls ? "on" : "off";
    case SETTING_LC_COLLATE:
        return facts->collate[0] != '\0' ? facts->collate : setting_table[slot].value;
    case SETTING_LC_CTYPE:
        return facts->ctype[0] != '\0' ? facts->ctype : setting_table[slot].value;
    case SETTING_CLIENT_ENCODING:
    case SETTING_SERVER_ENCODING:
        return set_value(settings, slot) != NULL ? set_value(settings, slot)
                                                 : encoding_of_database(facts->encoding)->name;
    case SETTING_PORT:
        return settings->port;
    case SETTING_IN_HOT_STANDBY:
        return now->in_hot_standby ? "on" : "off";
    case SETTING_MAINTENANCE_MODE:
        return settings->in_maintenance ? "read_only" : "normal";
    case SETTING_TRANSACTION_ISOLATION:
        return now->isolation != NULL
                   ? now->isolation
                   : value_of(settings, SETTING_DEFAULT_TRANSACTION_ISOLATION);
    case SETTING_TRANSACTION_DEFERRABLE:
        return value_of(settings, settings->slots[SETTING_TRANSACTION_DEFERRABLE].value != NULL
                                      ? SETTING_TRANSACTION_DEFERRABLE
                                      : SETTING_DEFAULT_TRANSACTION_DEFERRABLE);
    case SETTING_TRANSACTION_READ_ONLY:
        return now->read_only != NULL
                   ? now->read_only
                   : value_of(settings, SETTING_DEFAULT_TRANSACTION_READ_ONLY);
    case SETTING_READ_CONSISTENCY:
        if (set_value(settings, slot) == NULL) {
            return now->reads_strong ? "strong" : "session";
        }
        return set_value(settings, slot);
    default:
        return set_value(settings, slot) != NULL ? set_value(settings, slot)
                                                 : row_of(slot)->value;
    }
}

/* As a number of its unit, whatever spelling it has. */
static double
number_of(const struct settings *settings, enum setting_id id)
{
    double number = 0;
    const char *hint;
    bool good =
        number_read_real(value_of(settings, id), setting_table[id].choices, &number, &hint);
    ASSERT(good);
    return number;
}

static int64_t
ns_of(const struct settings *settings, enum setting_id id)
{
    return (int64_t)number_of(settings, id) * NS_PER_MS;
}

static void
note_style(struct settings *settings)
{
    struct text_style *style = &settings->style;
    struct date_style_fault fault;
    bool good =
        date_style_read(value_of(settings, SETTING_DATESTYLE), style, &fault) &&
        interval_style_read(value_of(settings, SETTING_INTERVALSTYLE), &style->interval_style);
    ASSERT(good);
    style->float_digits_cut = 1 - (int)number_of(settings, SETTING_EXTRA_FLOAT_DIGITS);
    style->bytea_escape = strcmp(value_of(settings, SETTING_BYTEA_OUTPUT), "escape") == 0;
    style->quotes_all_names =
        strcmp(value_of(settings, SETTING_QUOTE_ALL_IDENTIFIERS), "on") == 0;
    style->null_equals_tests =
        strcmp(value_of(settings, SETTING_TRANSFORM_NULL_EQUALS), "on") == 0;
    struct diag ignored = {0}; /* a zone that was found once stays */
    enum status status =
        zones_find(style->zones, value_of(settings, SETTING_TIMEZONE), &style->zone, &ignored);
    ASSERT(status == STATUS_OK);
    style->differs = style->date_style != DATE_STYLE_ISO ||
                     style->interval_style != INTERVAL_STYLE_POSTGRES || style->bytea_escape ||
                     style->zone != NULL;
}

static enum settings_reads
reads_named(const char *name)
{
    return name == NULL                   ? SETTINGS_READS_OF_NODE
           : strcmp(name, "strong") == 0  ? SETTINGS_READS_STRONG
           : strcmp(name, "bounded") == 0 ? SETTINGS_READS_BOUNDED
           : strcmp(name, "session") == 0 ? SETTINGS_READS_SESSION
                                          : SETTINGS_READS_LOCAL;
}

static bool
is_off(const struct settings *settings, enum setting_id id)
{
    return strcmp(value_of(settings, id), "off") == 0;
}

static void
note_disabled_methods(struct settings *settings)
{
    const char *cache_mode = value_of(settings, SETTING_PLAN_CACHE_MODE);
    settings->plans_generic = strcmp(cache_mode, "force_generic_plan") == 0;
    settings->plans_custom = strcmp(cache_mode, "force_custom_plan") == 0;
    const struct disabled_methods disabled = {
        .seq_scan = is_off(settings, SETTING_ENABLE_SEQSCAN),
        .index_scan = is_off(settings, SETTING_ENABLE_INDEXSCAN),
        .index_only_scan = is_off(settings, SETTING_ENABLE_INDEXONLYSCAN),
        .bitmap_scan = is_off(settings, SETTING_ENABLE_BITMAPSCAN),
        .partition_pruning = is_off(settings, SETTING_ENABLE_PARTITION_PRUNING),
    };
    settings->meaning_changes += memcmp(&disabled, &settings->disabled, sizeof(disabled)) != 0;
    settings->disabled = disabled;
}

/* An execution that is kept has decided by `is_forced` whether small tables are worth it. */
static void
note_parallel_limits(struct settings *settings)
{
    const bool is_forced = !is_off(settings, SETTING_FORCE_PARALLEL_MODE);
    settings->meaning_changes += is_forced != settings->parallel.is_forced;
    settings->parallel = (struct parallel_limits){
        .worker_count =
            (unsigned)MIN(number_of(settings, SETTING_MAX_PARALLEL_WORKERS_PER_GATHER),
                          number_of(settings, SETTING_MAX_PARALLEL_WORKERS)),
        .build_count =
            (unsigned)MIN(number_of(settings, SETTING_MAX_PARALLEL_MAINTENANCE_WORKERS),
                          number_of(settings, SETTING_MAX_PARALLEL_WORKERS)),
        .table_bytes = (uint64_t)number_of(settings, SETTING_MIN_PARALLEL_TABLE_SCAN_SIZE)
                       << 13,
        .is_forced = is_forced,
    };
}

static void
note_keepalive(struct settings *settings)
{
    settings->keepalive = (struct keepalive){
        .idle_s = (int)number_of(settings, SETTING_TCP_KEEPALIVES_IDLE),
        .interval_s = (int)number_of(settings, SETTING_TCP_KEEPALIVES_INTERVAL),
        .count = (int)number_of(settings, SETTING_TCP_KEEPALIVES_COUNT),
        .user_timeout_ms = (int)number_of(settings, SETTING_TCP_USER_TIMEOUT),
    };
}

static void
note_encoding(struct settings *settings)
{
    const enum database_encoding database = settings->facts.encoding;
    const char *name = set_value(settings, SETTING_CLIENT_ENCODING);
    const struct encoding *encoding = encoding_of_database(database);
    if (name != NULL && strcmp(name, encoding->name) != 0) {
        encoding = encoding_find(slice_from_text(name));
    }
    settings->client_encoding =
        encoding != NULL && (encoding->iconv_name != NULL || database != DATABASE_UTF8)
            ? encoding
            : NULL;
    settings->style.encoding = database;
    settings->refuses_escaped_quotes =
        is_off(settings, SETTING_BACKSLASH_QUOTE) ||
        (settings->client_encoding != NULL && encoding_hides_ascii(encoding) &&
         strcmp(value_of(settings, SETTING_BACKSLASH_QUOTE), "safe_encoding") == 0);
    settings->warns_of_escapes = !is_off(settings, SETTING_ESCAPE_STRING_WARNING);
    settings->style.escapes_strings = is_off(settings, SETTING_STANDARD_CONFORMING_STRINGS);
}

/* What statements read without a look-up. */
static void
note_change(struct settings *settings)
{
    settings->read_only = !is_off(settings, SETTING_DEFAULT_TRANSACTION_READ_ONLY);
    const char *isolation = value_of(settings, SETTING_DEFAULT_TRANSACTION_ISOLATION);
    const bool serializable = strcmp(isolation, "serializable") == 0;
    settings->serializable_changes += serializable != settings->serializable;
    settings->serializable = serializable;
    settings->repeatable_read = serializable || strcmp(isolation, "repeatable read") == 0;
    settings->says_uncommitted = strcmp(isolation, "read uncommitted") == 0;
    const char *tracked = value_of(settings, SETTING_TRACK_FUNCTIONS);
    settings->tracks_plpgsql = strcmp(tracked, "none") != 0;
    settings->tracks_sql = strcmp(tracked, "all") == 0;
    settings->is_replica =
        strcmp(value_of(settings, SETTING_SESSION_REPLICATION_ROLE), "replica") == 0;
    settings->checks_asserts = !is_off(settings, SETTING_PLPGSQL_CHECK_ASSERTS);
    settings->extra_errors =
        setting_extra_checks(value_of(settings, SETTING_PLPGSQL_EXTRA_ERRORS));
    settings->extra_warnings =
        setting_extra_checks(value_of(settings, SETTING_PLPGSQL_EXTRA_WARNINGS));
    settings->reads = reads_named(set_value(settings, SETTING_READ_CONSISTENCY));
    settings->max_staleness_ns = ns_of(settings, SETTING_MAX_STALENESS);
    settings->lock_timeout_ns = ns_of(settings, SETTING_LOCK_TIMEOUT);
    settings->statement_timeout_ns = ns_of(settings, SETTING_STATEMENT_TIMEOUT);
    settings->idle_in_transaction_timeout_ns =
        ns_of(settings, SETTING_IDLE_IN_TRANSACTION_SESSION_TIMEOUT);
    settings->idle_session_timeout_ns = ns_of(settings, SETTING_IDLE_SESSION_TIMEOUT);
    int64_t slow_ns = ns_of(settings, SETTING_LOG_MIN_DURATION_STATEMENT);
    settings->slow_statement_ns = slow_ns < 0 ? -1 : slow_ns;
    settings->statement_memory_bytes = (uint64_t)number_of(settings, SETTING_STATEMENT_MEMORY)
                                       << 20;
    settings->replay_limit_bytes = (uint64_t)number_of(settings, SETTING_REPLAY_LIMIT) << 10;
    settings->work_bytes = (uint64_t)number_of(settings, SETTING_WORK_MEM) << 10;
    int64_t temp_kib = (int64_t)number_of(settings, SETTING_TEMP_FILE_LIMIT);
    settings->temp_limit_bytes = temp_kib < 0 ? 0 : MAX((uint64_t)temp_kib << 10, 1U);
    settings->roles =
        (struct session_roles){role_in(set_value(settings, SETTING_SESSION_AUTHORIZATION)).id,
                               current_role(settings).id};
    settings->search_path = value_of(settings, SETTING_SEARCH_PATH);
    note_encoding(settings);
    note_keepalive(settings);
    settings->change_count++;
    note_style(settings);
    note_disabled_methods(settings);
    note_parallel_limits(settings);
}

static bool
holds_style(size_t slot)
{
    return slot == SETTING_TIMEZONE || slot == SETTING_DATESTYLE ||
           slot == SETTING_INTERVALSTYLE || slot == SETTING_TRANSFORM_NULL_EQUALS ||
           slot == SETTING_STANDARD_CONFORMING_STRINGS;
}

/* A change of these settings gives texts another meaning. */
static const size_t meaning_slots[] = {SETTING_TIMEZONE,
                                       SETTING_DATESTYLE,
                                       SETTING_SESSION_REPLICATION_ROLE,
                                       SETTING_INTERVALSTYLE,
                                       SETTING_SEARCH_PATH,
                                       SETTING_EXTRA_FLOAT_DIGITS,
                                       SETTING_BYTEA_OUTPUT,
                                       SETTING_ROW_SECURITY,
                                       SETTING_STANDARD_CONFORMING_STRINGS,
                                       SETTING_TRANSFORM_NULL_EQUALS,
                                       SETTING_QUOTE_ALL_IDENTIFIERS};

static bool
gives_meaning(size_t slot)
{
    bool found = false;
    for (size_t i = 0; i < ARRAY_SIZE(meaning_slots); i++) {
        found |= meaning_slots[i] == slot;
    }
    return found;
}

uint64_t
settings_hash_meaning(const struct settings *settings)
{
    uint64_t hash = hash64(slice_make(&settings->disabled, sizeof(settings->disabled)),
                           settings->parallel.is_forced);
    for (size_t i = 0; i < ARRAY_SIZE(meaning_slots); i++) {
        hash = hash64(slice_from_text(value_of(settings, meaning_slots[i])), hash);
    }
    return hash;
}

/* Takes `value`. note_change() has to follow. */
static void
replace_value(struct settings *settings, size_t slot, char *value)
{
    settings->style_changes += holds_style(slot);
    settings->meaning_changes += gives_meaning(slot);
    settings->role_changes += holds_role(slot) && value != settings->slots[slot].value;
    memory_free(settings->slots[slot].value);
    settings->slots[slot].value = value;
}

static void
show_fact(char text_out[24], int64_t value, const char *otherwise)
{
    snprintf(text_out, 24, "%lld", (long long)value);
    if (value == 0) {
        snprintf(text_out, 24, "%s", otherwise);
    }
}

static void
show_cache_size(char text_out[24], int64_t bytes)
{
    const int64_t mib = bytes >> 20;
    const bool is_in_gib = mib % 1024 == 0;
    snprintf(text_out, 24, "%lld%s", (long long)(is_in_gib ? mib / 1024 : mib),
             is_in_gib ? "GB" : "MB");
    if (mib == 0) {
        snprintf(text_out, 24, "%s", setting_table[SETTING_SHARED_BUFFERS].value);
    }
}

void
settings_init(struct settings *settings, const struct settings_facts *facts)
{
    memset(settings, 0, sizeof(*settings));
    settings->facts = *facts;
    if (facts->cluster_name == NULL) {
        settings->facts.cluster_name = "";
    }
    show_fact(settings->max_connections, facts->max_connections,
              setting_table[SETTING_MAX_CONNECTIONS].value);
    show_fact(settings->reserved_connections, facts->reserved_connections,
              setting_table[SETTING_SUPERUSER_RESERVED_CONNECTIONS].value);
    show_fact(settings->max_standbys, facts->max_standbys,
              setting_table[SETTING_MAX_WAL_SENDERS].value);
    show_fact(settings->port, facts->port, setting_table[SETTING_PORT].value);
    show_fact(settings->page_size, facts->page_size, setting_table[SETTING_BLOCK_SIZE].value);
    show_cache_size(settings->cache_size, facts->cache_bytes);
    settings->style.zones = facts->zones;
    settings->slot_capacity = SETTING_COUNT;
    settings->slots = memory_zalloc_anyway(SETTING_COUNT * sizeof(*settings->slots));
    settings->slot_count = SETTING_COUNT;
    note_change(settings);
}

void
settings_deinit(struct settings *settings)
{
    for (size_t i = 0; i < settings->slot_count; i++) {
        memory_free(settings->slots[i].name);
        memory_free(settings->slots[i].value);
        memory_free(settings->slots[i].startup);
    }
    memory_free(settings->slots);
    for (size_t i = 0; i < settings->undo_count; i++) {
        memory_free(settings->undo[i].value);
    }
    memory_free(settings->undo);
}

const char *
settings_get(const struct settings *settings, const char *name)
{
    size_t slot = find_slot(settings, name);
    return slot == NO_SLOT ? NULL : value_of(settings, slot);
}

const char *
settings_name(const struct settings *settings, const char *name)
{
    size_t slot = find_slot(settings, name);
    const struct extension_setting *member = slot == NO_SLOT ? extension_setting(name) : NULL;
    return member != NULL ? member->name : slot == NO_SLOT ? NULL : name_of(settings, slot);
}

static void
push_undo(struct settings *settings, size_t slot, bool is_local)
{
    if (settings->undo_count == settings->undo_capacity) {
        settings->undo_capacity = settings->undo_capacity * 2 + 8;
        settings->undo = memory_resize_anyway(settings->undo, settings->undo_capacity *
                                                                  sizeof(*settings->undo));
        ASSERT(settings->undo != NULL);
    }
    settings->lasting_changes += !is_local;
    settings->undo[settings->undo_count++] =
        (struct setting_undo){.slot = slot,
                              .is_local = is_local,
                              .value = memory_strdup_anyway(settings->slots[slot].value)};
}

bool
settings_is_restricted(const char *name)
{
    return strcasecmp(name, setting_table[SETTING_DATA_DIRECTORY].name) == 0;
}

/* A setting that keeps its value: taken when it asks for what is there already, unless that
 * would confirm a guess. */
static enum status
keep_shown(const struct settings *settings, size_t slot, const char *value, struct diag *diag)
{
    const struct setting *setting = row_of(slot);
    bool is_back = value == NULL && setting->context != 'i';
    if (is_back || (value != NULL && !settings_is_restricted(setting->name) &&
                    setting_means_same(setting, value_of(settings, slot), value))) {
        return STATUS_OK;
    }
    if (setting->context != 'i') {
        return diag_fail(diag, STATUS_UNSUPPORTED, SQLSTATE_FEATURE_NOT_SUPPORTED,
                         "value \"%s\" of parameter \"%s\" is not supported", value,
                         setting->name);
    }
    return diag_fail(diag, STATUS_INVALID, SQLSTATE_CANT_CHANGE_RUNTIME_PARAM,
                     "parameter \"%s\" cannot be changed", setting->name);
}

/* *member_out NULL: no extension of the database has this setting. */
static enum status
find_of_extension(struct sql_context *cx, const char *name,
                  const struct extension_setting **member_out)
{
    *member_out = extension_setting(name);
    if (*member_out == NULL) {
        return STATUS_OK;
    }
    struct arena work; /* a statement may ask for each row */
    struct sql_context inner = *cx;
    struct installed_extension *installed = NULL;
    arena_init(&work);
    inner.arena = &work;
    enum status status =
        catalog_extension_by_name(&inner, (*member_out)->extension, &installed);
    *member_out = installed != NULL ? *member_out : NULL;
    arena_deinit(&work);
    return status;
}

enum status
settings_default_of_extension(struct sql_context *cx, const char *name, const char **value_io)
{
    const struct extension_setting *member = NULL;
    TRY(*value_io == NULL || **value_io == '\0' ? find_of_extension(cx, name, &member)
                                                : STATUS_OK);
    *value_io = member != NULL ? member->value : *value_io;
    return STATUS_OK;
}

enum status
settings_check_of_extension(struct sql_context *cx, const char *name, const char **value_io)
{
    const struct extension_setting *member = NULL;
    TRY(*value_io != NULL ? find_of_extension(cx, name, &member) : STATUS_OK);
    if (member == NULL) {
        return STATUS_OK;
    }
    const struct setting row = {
        .name = member->name, .type = SETTING_REAL, .min = member->min, .max = member->max};
    return setting_check_number(&row, value_io, arena_alloc(cx->arena, SETTING_VALUE_MAX),
                                cx->diag);
}

/* `value` is checked, and in its normal spelling. */
static enum status
store_value(struct settings *settings, size_t slot, const char *value, bool is_local,
            bool in_transaction, struct diag *diag)
{
    if (in_transaction && settings->undo_count >= UNDO_COUNT_FREE &&
        !memory_has_room(MEMORY_TINY_BYTES)) {
        return memory_report(diag);
    }
    if (value != NULL && !memory_has_room(strlen(value))) {
        return memory_report(diag);
    }
    if (in_transaction) {
        push_undo(settings, slot, is_local);
    } else if (is_local) {
        return STATUS_OK; /* the transaction of this statement ends with it */
    }
    replace_value(settings, slot, memory_strdup_anyway(value));
    note_change(settings);
    return STATUS_OK;
}

enum status
settings_set(struct settings *settings, const char *name, const char *value, bool is_local,
             bool in_transaction, struct diag *diag)
{
    size_t slot;
    TRY(take_slot(settings, name, &slot, diag));
    const struct setting *setting = row_of(slot);
    if (setting->context != 'u') {
        return keep_shown(settings, slot, value, diag);
    }
    char normal[SETTING_VALUE_MAX];
    if (value != NULL && slot < SETTING_COUNT) {
        TRY(setting_check((enum setting_id)slot, &settings->style, &value, normal, diag));
        TRY(setting_require_release(settings, slot, value, diag));
    }
    return store_value(settings, slot, value, is_local, in_transaction, diag);
}

enum status
settings_set_clause(struct settings *settings, const char *name, const char *value,
                    struct diag *diag)
{
    const size_t slot = SETTING_SYNCHRONOUS_COMMIT;
    return strcasecmp(name, setting_table[slot].name) == 0 && value != NULL &&
                   strcasecmp(value, "remote_apply") == 0
               ? store_value(settings, slot, "remote_apply", true, true, diag)
               : settings_set(settings, name, value, true, true, diag);
}

enum status
settings_set_startup(struct settings *settings, const char *name, const char *value,
                     struct diag *diag)
{
    TRY(settings_set(settings, name, value, false, false, diag));
    struct setting_slot *slot = &settings->slots[find_slot(settings, name)];
    memory_free(slot->startup);
    slot->startup = slot->value;
    slot->value = NULL;
    note_change(settings);
    return STATUS_OK;
}

static const char *
startup_value(const struct settings *settings, size_t slot)
{
    const char *value = settings->slots[slot].startup;
    return holds_role(slot) ? role_in(value).name : value;
}

enum setting_id
settings_role_id(const char *name)
{
    return strcasecmp(name, "role") == 0                    ? SETTING_ROLE
           : strcasecmp(name, "session_authorization") == 0 ? SETTING_SESSION_AUTHORIZATION
                                                            : SETTING_COUNT;
}

bool
settings_is_transaction_mode(const char *name)
{
    return strcasecmp(name, "transaction_isolation") == 0 ||
           strcasecmp(name, "transaction_read_only") == 0 ||
           strcasecmp(name, "transaction_deferrable") == 0;
}

enum status
settings_set_role(struct settings *settings, enum setting_id id, const struct role *role,
                  enum setting_scope scope, struct diag *diag)
{
    char *value = NULL;
    if (settings->undo_count >= UNDO_COUNT_FREE && !memory_has_room(MEMORY_TINY_BYTES)) {
        return memory_report(diag);
    }
    if (id == SETTING_SESSION_AUTHORIZATION && scope != SCOPE_STARTUP) {
        TRY(settings_set_role(settings, SETTING_ROLE,
                              role == NULL ? NULL : &(struct role){.name = "none"}, scope,
                              diag));
    }
    if (role != NULL) {
        struct buf text = BUF_EMPTY;
        buf_printf(&text, "%u%c:%s", role->id, role->flags[ROLE_SUPERUSER] ? 's' : '-',
                   role->name);
        buf_u8(&text, 0);
        value = memory_strdup_anyway((const char *)text.data);
        buf_deinit(&text);
    }
    if (scope == SCOPE_STARTUP) {
        memory_free(settings->slots[id].startup);
        settings->slots[id].startup = value;
    } else {
        push_undo(settings, id, scope == SCOPE_LOCAL);
        replace_value(settings, id, value);
    }
    note_change(settings);
    return STATUS_OK;
}

void
settings_reset_all(struct settings *settings, bool in_transaction)
{
    for (size_t i = 0; i < settings->slot_count; i++) {
        if (settings->slots[i].value != NULL && !holds_role(i)) {
            if (in_transaction) {
                push_undo(settings, i, false);
            }
            replace_value(settings, i, NULL);
        }
    }
    note_change(settings);
}

size_t
settings_mark(const struct settings *settings)
{
    return settings->undo_count;
}

void
settings_rollback(struct settings *settings, size_t mark)
{
    bool changed = settings->undo_count > mark;
    while (settings->undo_count > mark) {
        struct setting_undo *undo = &settings->undo[--settings->undo_count];
        settings->lasting_changes += !undo->is_local;
        replace_value(settings, undo->slot, undo->value);
    }
    if (changed) {
        note_change(settings);
    }
}

/* The counts of changes name a state, so those within a call must never come again outside of
 * it. They take a detour through a range of numbers that is the routine's own. */
enum status
settings_begin_call(struct settings *settings, const struct routine_setting *list,
                    unsigned count, struct settings_role_setter roles, uint64_t *detour_io,
                    struct settings_call *call_out, struct diag *diag)
{
    struct settings_call call = {.mark = settings->undo_count,
                                 .outer_meaning = settings->meaning_changes,
                                 .outer_style = settings->style_changes};
    for (unsigned i = 0; i < count; i++) {
        const enum setting_id id = settings_role_id(list[i].name);
        enum status status =
            id != SETTING_COUNT ? roles.set(roles.arg, id, list[i].value)
            : settings_is_transaction_mode(list[i].name)
                ? STATUS_OK
                : settings_set_clause(settings, list[i].name, list[i].value, diag);
        if (status != STATUS_OK) {
            settings_rollback(settings, call.mark);
            return status;
        }
    }
    if (settings->meaning_changes != call.outer_meaning) {
        *detour_io = *detour_io != 0 ? *detour_io : ++settings->detour_count << 32;
        settings->meaning_changes += *detour_io;
        settings->style_changes += *detour_io;
    }
    call.count = settings->undo_count - call.mark;
    call.inner_meaning = settings->meaning_changes;
    *call_out = call;
    return STATUS_OK;
}

/* Undoes entry `no` and the later ones of its setting, unless one of them is not local. */
static void
undo_if_local(struct settings *settings, size_t no)
{
    struct setting_undo *undo = settings->undo, first = undo[no];
    for (size_t i = no; i < settings->undo_count; i++) {
        if (undo[i].slot == first.slot && !undo[i].is_local) {
            return;
        }
    }
    size_t kept = no;
    for (size_t i = no + 1; i < settings->undo_count; i++) {
        if (undo[i].slot == first.slot) {
            memory_free(undo[i].value);
        } else {
            undo[kept++] = undo[i];
        }
    }
    settings->undo_count = kept;
    replace_value(settings, first.slot, first.value);
}

void
settings_end_call(struct settings *settings, const struct settings_call *call)
{
    bool is_as_before = settings->meaning_changes == call->inner_meaning;
    size_t end = call->mark + call->count;
    if (call->count == 0 || end > settings->undo_count) { /* a rollback has undone them */
        return;
    }
    for (size_t no = end; no > call->mark; no--) {
        undo_if_local(settings, no - 1);
    }
    note_change(settings);
    if (is_as_before && settings->undo_count == call->mark) {
        settings->meaning_changes = call->outer_meaning;
        settings->style_changes = call->outer_style;
    }
}

struct setting_change
settings_as_change(const struct settings *settings, size_t slot)
{
    const char *value = settings->slots[slot].value;
    const struct role role = role_in(holds_role(slot) ? value : NULL);
    return (struct setting_change){.name = name_of(settings, slot),
                                   .value = value == NULL ? NULL : value_of(settings, slot),
                                   .role_id = role.id,
                                   .is_superuser = role.flags[ROLE_SUPERUSER]};
}

struct role
settings_startup_role(const struct settings *settings, enum setting_id id)
{
    return role_in(settings->slots[id].startup);
}

struct setting_change
settings_newest_change(const struct settings *settings)
{
    ASSERT(settings->undo_count > 0);
    const struct setting_undo *undo = &settings->undo[settings->undo_count - 1];
    struct setting_change change = settings_as_change(settings, undo->slot);
    change.is_local = undo->is_local;
    return change;
}

void
settings_commit(struct settings *settings)
{
    if (settings->undo_count == 0) {
        return;
    }
    /* A SET after a SET LOCAL of the same name stays: what an older local undo would bring back
     * is dropped then. */
    bool *is_set_later = memory_zalloc_anyway(settings->slot_count * sizeof(bool));
    while (settings->undo_count > 0) {
        struct setting_undo *undo = &settings->undo[--settings->undo_count];
        is_set_later[undo->slot] |= !undo->is_local;
        if (is_set_later[undo->slot]) {
            memory_free(undo->value);
        } else {
            replace_value(settings, undo->slot, undo->value);
        }
    }
    memory_free(is_set_later);
    note_change(settings);
}

enum status
settings_each(const struct settings *settings, bool with_restricted, settings_each_fn each,
              void *arg)
{
    for (size_t i = 0; i < SETTING_COUNT; i++) {
        if (with_restricted || !settings_is_restricted(setting_table[i].name)) {
            TRY(each(arg, setting_table[i].name, value_of(settings, i),
                     setting_table[i].about));
        }
    }
    return STATUS_OK;
}

static bool
is_of_planner(enum setting_id id)
{
    switch (id) {
    case SETTING_DEFAULT_STATISTICS_TARGET:
        return false;
    case SETTING_EFFECTIVE_IO_CONCURRENCY:
    case SETTING_FORCE_PARALLEL_MODE:
    case SETTING_HASH_MEM_MULTIPLIER:
    case SETTING_MAINTENANCE_IO_CONCURRENCY:
    case SETTING_MAX_PARALLEL_WORKERS:
    case SETTING_MAX_PARALLEL_WORKERS_PER_GATHER:
    case SETTING_PARALLEL_LEADER_PARTICIPATION:
    case SETTING_SEARCH_PATH:
    case SETTING_TEMP_BUFFERS:
    case SETTING_WORK_MEM:
        return true;
    default:
        return strstr(setting_table[id].category, "Query Tuning") != NULL;
    }
}

void
settings_each_of_planner(const struct settings *settings,
                         void (*each)(void *arg, const char *name, const char *value),
                         void *arg)
{
    for (size_t i = 0; i < SETTING_COUNT; i++) {
        if (is_of_planner((enum setting_id)i) &&
            strcmp(value_of(settings, i), setting_table[i].value) != 0) {
            each(arg, setting_table[i].name, value_of(settings, i));
        }
    }
}

void
settings_each_reported(const struct settings *settings,
                       void (*each)(void *arg, const char *name, const char *value), void *arg)
{
    for (size_t i = 0; i < SETTING_COUNT; i++) {
        if (setting_table[i].report) {
            each(arg, setting_table[i].name, value_of(settings, i));
        }
    }
}

void
settings_each_startup(const struct settings *settings,
                      void (*each)(void *arg, const char *name, const char *value), void *arg)
{
    for (size_t i = 0; i < settings->slot_count; i++) {
        if (settings->slots[i].startup != NULL && i != SETTING_SESSION_AUTHORIZATION) {
            each(arg, name_of(settings, i), startup_value(settings, i));
        }
    }
}

static void
describe_value(const char *value, struct buf *out)
{
    buf_u8(out, value != NULL);
    if (value != NULL) {
        buf_append(out, value, strlen(value) + 1);
    }
}

void
settings_pack(const struct settings *settings, struct buf *out)
{
    buf_u64(out, settings->role_changes);
    for (size_t i = 0; i < settings->slot_count; i++) {
        const struct setting_slot *slot = &settings->slots[i];
        if (slot->startup != NULL || slot->value != NULL || i >= SETTING_COUNT) {
            describe_value(name_of(settings, i), out);
            describe_value(slot->startup, out);
            describe_value(slot->value, out);
        }
    }
    describe_value(NULL, out);
}

static const char *
described_value(struct reader *in)
{
    return read_u8(in) != 0 ? read_cstring(in) : NULL;
}

static enum status
adopt_value(struct settings *settings, const char *name, const char *value,
            enum setting_scope scope, struct diag *diag)
{
    const enum setting_id id = settings_role_id(name);
    if (id == SETTING_COUNT) {
        return scope == SCOPE_STARTUP ? settings_set_startup(settings, name, value, diag)
                                      : settings_set(settings, name, value, false, false, diag);
    }
    struct setting_slot *slot = &settings->slots[id];
    char **text = scope == SCOPE_STARTUP ? &slot->startup : &slot->value;
    memory_free(*text);
    *text = memory_strdup_anyway(value);
    note_change(settings);
    return STATUS_OK;
}

enum status
settings_unpack(struct settings *settings, struct reader *in, struct diag *diag)
{
    settings->role_changes = read_u64(in);
    for (const char *name; (name = described_value(in)) != NULL;) {
        const char *startup = described_value(in), *value = described_value(in);
        if (strchr(name, '.') != NULL || find_slot(settings, name) != NO_SLOT) {
            TRY(adopt_value(settings, name, startup, SCOPE_STARTUP, diag));
            TRY(adopt_value(settings, name, value, SCOPE_SESSION, diag));
        }
    }
    return STATUS_OK;
}

double
settings_number(const struct settings *settings, enum setting_id id)
{
    return number_of(settings, id);
}

const char *
settings_reset_value(const struct settings *settings, enum setting_id id)
{
    return settings->slots[id].startup != NULL ? startup_value(settings, id)
                                               : setting_table[id].value;
}
