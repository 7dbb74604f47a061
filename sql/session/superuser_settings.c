/* superuser_settings.c: the settings that only a superuser may change, in the two sessions of a
 * router's client. Their values are passed on, because a repeated statement would not run
 * under the role that made them.
 *
 *   values   for each setting that has one: its name, the value of the login, and the value of
 *            SET. Each ends with a zero byte, and an empty value stands for none.
 *   record   'G', a byte that is 1 if only a replica has checked the right, and the values
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/session/superuser_settings.h"
#include "sql/session/rights.h"
#include "sql/session/routine/routine.h"
#include "sql/session/session.h"
#include "sql/session/session_control.h"
#include "sql/session/session_internal.h"
#include "sql/session/session_state.h"
#include "sql/sql_move.h"

#include <strings.h>

static const enum setting_id ids[] = {
    SETTING_DEADLOCK_TIMEOUT,         SETTING_LC_MESSAGES,
    SETTING_LO_COMPAT_PRIVILEGES,     SETTING_LOG_MIN_DURATION_STATEMENT,
    SETTING_LOG_MIN_MESSAGES,         SETTING_LOG_STATEMENT,
    SETTING_SESSION_REPLICATION_ROLE, SETTING_TEMP_FILE_LIMIT,
    SETTING_TRACK_FUNCTIONS,          SETTING_TRACK_IO_TIMING,
    SETTING_PLPGSQL_VARIABLE_CONFLICT};

bool
sql_is_superuser_setting(const char *name)
{
    bool found = false;
    for (unsigned i = 0; i < ARRAY_SIZE(ids); i++) {
        found |= strcasecmp(name, setting_table[ids[i]].name) == 0;
    }
    return found;
}

struct held_values {
    const char *startup, *value; /* NULL: none */
};

/* Without the changes of the open transaction. */
static struct held_values
committed(const struct settings *settings, enum setting_id id)
{
    const struct setting_slot *slot = &settings->slots[id];
    for (size_t i = 0; i < settings->undo_count; i++) {
        if (settings->undo[i].slot == id) {
            return (struct held_values){slot->startup, settings->undo[i].value};
        }
    }
    return (struct held_values){slot->startup, slot->value};
}

static struct held_values
described(struct slice values, enum setting_id id)
{
    struct reader in = reader_make(values);
    for (const char *name; (name = read_cstring(&in)) != NULL;) {
        const char *startup = read_cstring(&in), *value = read_cstring(&in);
        if (value != NULL && strcmp(name, setting_table[id].name) == 0) {
            return (struct held_values){*startup != '\0' ? startup : NULL,
                                        *value != '\0' ? value : NULL};
        }
    }
    return (struct held_values){0};
}

static void
write_text(struct buf *out, const char *text)
{
    buf_append_text(out, text != NULL ? text : "");
    buf_u8(out, 0);
}

/* Fills an empty buffer with the values. True: the other session has other ones. */
static bool
differs(const struct sql_session *session, struct buf *values_out)
{
    for (unsigned i = 0; i < ARRAY_SIZE(ids); i++) {
        const struct held_values held = committed(&session->settings, ids[i]);
        if (held.startup != NULL || held.value != NULL) {
            write_text(values_out, setting_table[ids[i]].name);
            write_text(values_out, held.startup);
            write_text(values_out, held.value);
        }
    }
    return !slice_equal(buf_slice(values_out), buf_slice(&session->superuser_settings.there));
}

void
sql_hear_superuser_settings(struct sql_session *session, struct slice values)
{
    buf_clear(&session->superuser_settings.there);
    buf_append(&session->superuser_settings.there, values.data, values.size);
}

bool
sql_tell_superuser_settings(struct sql_session *session, struct buf *values_out)
{
    const bool tells = differs(session, values_out);
    if (tells) {
        sql_hear_superuser_settings(session, buf_slice(values_out));
    }
    return tells;
}

bool
sql_share_superuser_settings(struct sql_session *session, struct buf *record_out)
{
    struct buf values = BUF_EMPTY;
    const bool tells = sql_tell_superuser_settings(session, &values);
    if (tells) {
        buf_u8(record_out, 'G');
        buf_u8(record_out, session->superuser_settings.is_unconfirmed);
        buf_append(record_out, values.data, values.size);
    }
    buf_deinit(&values);
    session->superuser_settings.is_shared = true;
    return tells;
}

void
sql_untell_superuser_settings(struct sql_session *session)
{
    buf_clear(&session->superuser_settings.there);
    session->superuser_settings.is_shared = false;
}

static enum status
adopt(struct settings *settings, struct slice values, struct diag *diag)
{
    for (unsigned i = 0; i < ARRAY_SIZE(ids); i++) {
        const struct held_values held = described(values, ids[i]);
        const char *name = setting_table[ids[i]].name;
        TRY(settings_set_startup(settings, name, held.startup, diag));
        TRY(settings_set(settings, name, held.value, false, false, diag));
    }
    return STATUS_OK;
}

void
sql_follow_superuser_settings(struct sql_session *session)
{
    struct superuser_settings *state = &session->superuser_settings;
    if (!state->is_shared || settings_mark(&session->settings) != 0) {
        return;
    }
    struct buf values = BUF_EMPTY;
    struct diag ignored = {0}; /* the primary has checked the values */
    if (differs(session, &values)) {
        STATUS_IGNORED(adopt(&session->settings, buf_slice(&state->there), &ignored));
    }
    buf_deinit(&values);
    state->is_unconfirmed = false;
}

void
superuser_settings_end_login(struct sql_session *session)
{
    struct buf values = BUF_EMPTY;
    session->superuser_settings.is_unconfirmed =
        session->is_login_unconfirmed && differs(session, &values);
    buf_deinit(&values);
}

static enum status
check_definer(struct sql_context *cx)
{
    bool may = false;
    for (struct routine_call *call = cx->session->routines.call; call != NULL;
         call = call->outer) {
        const struct routine *routine = call->routine;
        struct sql_context caller = *cx;
        caller.acting.role = routine->allowed_role;
        TRY(routine->allowed_role == 0
                ? STATUS_OK
                : access_require(&caller, ACL_FUNCTION, routine->function->func.oid,
                                 RIGHT_EXECUTE));
    }
    TRY(access_has_attribute(cx, sql_role(cx), ROLE_SUPERUSER, &may));
    return may ? STATUS_OK
               : access_deny(cx,
                             "permission denied: the routine's owner is no superuser any more");
}

/* The primary could not tell which routine has lent the right. So this node catches up, and
 * checks the calls again. */
enum status
superuser_settings_note_set(struct sql_context *cx)
{
    struct sql_session *session = cx->session;
    if (cx->acting.role == 0 || cx->host->catch_up == NULL ||
        !cx->host->catch_up(cx->host_arg, session->waiter)) {
        session->superuser_settings.is_unconfirmed = true;
        return STATUS_OK;
    }
    struct sql_context newest = *cx;
    newest.catalog =
        catalogs_ahead(session->engine->catalogs, NULL, txn_newest_snapshot(cx->txn).csn);
    const enum status status = check_definer(&newest);
    catalog_unref(newest.catalog);
    return status;
}

static enum status
may_become_superuser(struct sql_session *session, bool *may_out)
{
    struct role_set roles = {0};
    bool is_first = false;
    *may_out = false;
    TRY(session_begin_lookup(session, &is_first));
    TRY(catalog_roles_of(&session->cx, session->login_role, false, &roles));
    for (unsigned i = 0; i < roles.count && !*may_out; i++) {
        TRY(access_has_attribute(&session->cx, roles.ids[i], ROLE_SUPERUSER, may_out));
    }
    session_end_lookup(session, is_first);
    return STATUS_OK;
}

static enum status
require_superuser_for(struct sql_session *session, enum setting_id id)
{
    bool may = false;
    TRY(may_become_superuser(session, &may));
    return may ? rights_vouch(&session->cx)
               : access_deny(&session->cx, "permission denied to set parameter \"%s\"",
                             setting_table[id].name);
}

static bool
is_gained(const char *wanted, const char *present)
{
    return wanted != NULL && (present == NULL || strcmp(wanted, present) != 0);
}

/* The replica may not have seen a REVOKE. Giving a value up needs no right, as in RESET ALL. */
static enum status
confirm(struct sql_session *session, struct slice values)
{
    for (unsigned i = 0; i < ARRAY_SIZE(ids); i++) {
        const struct held_values wanted = described(values, ids[i]),
                                 present = committed(&session->settings, ids[i]);
        if (is_gained(wanted.startup, present.startup) ||
            is_gained(wanted.value, present.value)) {
            return require_superuser_for(session, ids[i]);
        }
    }
    return STATUS_OK;
}

/* The stored text is set for a moment, because a slot has its value in one spelling. */
static bool
is_startup_stored(struct settings *settings, enum setting_id id,
                  struct role_setting *const lists[STORED_LISTS])
{
    const char *name = setting_table[id].name;
    const size_t mark = settings_mark(settings);
    struct diag ignored = {0};
    for (unsigned i = 0; i < STORED_LISTS; i++) {
        for (const struct role_setting *one = lists[i]; one != NULL; one = one->next) {
            if (strcasecmp(one->name, name) == 0) {
                STATUS_IGNORED(settings_set(settings, name, one->value, true, true, &ignored));
            }
        }
    }
    const bool is_stored = !is_gained(settings->slots[id].startup, settings->slots[id].value);
    settings_rollback(settings, mark);
    return is_stored;
}

enum status
superuser_settings_check_own(struct sql_session *session)
{
    struct settings *settings = &session->settings;
    struct role_setting *lists[STORED_LISTS];
    TRY(session__stored_settings(session, lists));
    for (unsigned i = 0; i < ARRAY_SIZE(ids); i++) {
        if (settings->slots[ids[i]].value != NULL ||
            !is_startup_stored(settings, ids[i], lists)) {
            return require_superuser_for(session, ids[i]);
        }
    }
    return STATUS_OK;
}

enum status
superuser_settings_apply(struct sql_session *session, struct reader *record, struct diag *diag)
{
    const bool is_unconfirmed = read_u8(record) != 0;
    const struct slice values = read_slice(record, reader_left(record));
    if (session->transaction.block == BLOCK_NONE) {
        TRY(session__begin(session, BLOCK_IMPLICIT, diag));
    }
    TRY(is_unconfirmed ? confirm(session, values) : STATUS_OK);
    TRY(adopt(&session->settings, values, diag));
    sql_hear_superuser_settings(session, values);
    return STATUS_OK;
}
