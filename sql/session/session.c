/* session.c: a client's session: its life, its settings, its functions' hooks.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/session/session.h"
#include "base/env.h"
#include "sql/bind/stored_body.h"
#include "sql/catalog/conflicts/references.h"
#include "sql/catalog/objects/database.h"
#include "sql/copy/copy.h"
#include "sql/cursor/cursor.h"
#include "sql/foreign_key/foreign_key.h"
#include "sql/func/func_catalog.h"
#include "sql/func/func_session.h"
#include "sql/plpgsql/as_steps.h"
#include "sql/session/commit.h"
#include "sql/session/currval.h"
#include "sql/session/large_objects.h"
#include "sql/session/maintenance/restore_statistics.h"
#include "sql/session/monitor/activity.h"
#include "sql/session/monitor/audited.h"
#include "sql/session/monitor/kept_statistics.h"
#include "sql/session/monitor/monitored.h"
#include "sql/session/notice.h"
#include "sql/session/rights.h"
#include "sql/session/route/statement_route.h"
#include "sql/session/routine/kept_routines.h"
#include "sql/session/session_control.h"
#include "sql/session/session_internal.h"
#include "sql/session/session_state.h"
#include "sql/sql_move.h"
#include "sql/types/byte_text.h"
#include "sql/types/encoding_map.h"
#include "sql/types/zone.h"
#include "storage/txn/serial/serial.h"

#include <stdio.h>
#include <stdlib.h>

/* Before the first statement, the catalogs are read in a transaction of their own. */
static enum status
begin_startup(struct sql_session *session, struct diag *diag)
{
    TRY(session__begin(session, BLOCK_IMPLICIT, diag));
    session->cx.diag = diag;
    session->cx.arena = &session->statement;
    return session_snapshot(session, diag);
}

static enum status
end_startup(struct sql_session *session, enum status status)
{
    session__abort(session, BLOCK_NONE);
    return status;
}

static void
take_locale(struct sql_session *session, const struct database *database)
{
    struct settings_facts *facts = &session->settings.facts;
    snprintf(facts->collate, sizeof(facts->collate), "%s", database->collate);
    snprintf(facts->ctype, sizeof(facts->ctype), "%s", database->ctype);
    facts->encoding = session->cx.encoding = database->encoding;
    session->settings.style.has_strict_times = database->id != DATABASE_POSTGRES_OID;
    session->cx.knows_ascii_only = database_knows_ascii_only(database);
}

static void
catch_up_for_login(struct sql_session *session)
{
    struct sql_context *cx = &session->cx;
    if (session->is_login_unconfirmed && cx->host->catch_up != NULL &&
        cx->host->catch_up(cx->host_arg, session->waiter)) {
        session->is_login_unconfirmed = false;
    }
}

/* The session is in `postgres` so far, and stays there if the name is unknown: the role is
 * checked first. A client may come at once after CREATE DATABASE, so a replica catches up. */
static enum status
enter_database(struct sql_session *session, struct diag *diag)
{
    struct sql_context *cx = &session->cx;
    struct database database;
    catch_up_for_login(session);
    const bool is_replica = session__in_recovery(cx);
    TRY(begin_startup(session, diag));
    TRY(catalog_database_by_name(cx, session->database, &database));
    if (database.id == 0) {
        return STATUS_OK;
    }
    take_locale(session, &database);
    TRY(end_startup(session, STATUS_OK));
    cx->database_id = database.id;
    catalog_unref(cx->catalog);
    cx->catalog = NULL;
    TRY(begin_startup(session, diag));
    TRY(is_replica ? STATUS_OK
                   : table_lock(cx->txn, (struct object_id){database.id},
                                TABLE_LOCK_ROW_EXCLUSIVE, LOCK_WAIT, diag));
    session__forget_snapshot(session);
    return session_snapshot(session, diag);
}

/* This waits for neither a lock nor the primary, unless the database has been dropped. */
static enum status
enter_postgres(struct sql_session *session, struct diag *diag)
{
    struct database database;
    TRY(begin_startup(session, diag));
    TRY(catalog_database_by_id(&session->cx, DATABASE_POSTGRES_OID, &database));
    if (database.id != 0) {
        take_locale(session, &database);
        return STATUS_OK;
    }
    TRY(end_startup(session, STATUS_OK));
    return session->is_of_node ? begin_startup(session, diag) : enter_database(session, diag);
}

/* The node works in a database also if it takes no connections, and in `postgres` also while
 * that is dropped. */
static enum status
check_node_login(struct sql_session *session, struct role *role_out)
{
    struct database database;
    TRY(strcmp(session->database, DATABASE_POSTGRES_NAME) == 0
            ? STATUS_OK
            : catalog_require_database(&session->cx, session->database, &database));
    return catalog_role_by_id(&session->cx, BOOTSTRAP_ROLE, role_out);
}

/* The settings session_authorization and is_superuser show the role as it was at the login. */
static enum status
check_client_login(struct sql_session *session, const struct earlier_login *earlier,
                   bool is_admitted, struct role *role_out)
{
    struct sql_context *cx = &session->cx;
    if (earlier->role_id == 0) {
        return catalog_check_login(cx, session->user, session->database, is_admitted, role_out);
    }
    TRY(rights_check_login_again(session, earlier->role_id, is_admitted, role_out));
    role_out->name = byte_text_shared_name(cx->encoding, session->user, cx->arena);
    if (earlier->tells_superuser) {
        role_out->flags[ROLE_SUPERUSER] = earlier->was_superuser;
    }
    return STATUS_OK;
}

static enum status
log_in(struct sql_session *session, const struct sql_session_options *options,
       const struct earlier_login *earlier, struct diag *diag)
{
    struct role role;
    const bool is_postgres = strcmp(session->database, DATABASE_POSTGRES_NAME) == 0;
    session->is_login_unconfirmed = !options->has_caught_up && rights_are_in_doubt(session);
    TRY(is_postgres ? enter_postgres(session, diag) : enter_database(session, diag));
    TRY(session->is_of_node
            ? check_node_login(session, &role)
            : check_client_login(session, earlier, options->is_admitted, &role));
    TRY(options->is_admitted ? STATUS_OK : rights_vouch(&session->cx));
    mutex_lock(&session->engine->sessions_mu);
    session->login_role = role.id;
    mutex_unlock(&session->engine->sessions_mu);
    accounted_login(session);
    TRY(settings_set_role(&session->settings, SETTING_SESSION_AUTHORIZATION, &role,
                          SCOPE_STARTUP, diag));
    return session->is_of_node ? STATUS_OK
                               : session__apply_role_settings(session, options->stored_names);
}

static void
fill_context(struct sql_session *session)
{
    struct sql_engine *engine = session->engine;
    session->cx = (struct sql_context){
        .engine = engine,
        .session = session,
        .store = engine->options.store,
        .host = engine->options.host,
        .host_arg = engine->options.host_arg,
        .session_hooks = session__hooks(),
        .catalog_hooks = catalog_func_hooks(),
        .as_steps = plpgsql_as_steps,
        .evaluate = expr_evaluate,
        .arena = &session->statement,
        .rng = &session->rng,
        .rng_is_seeded = &session->rng_is_seeded,
        .has_added_label = &session->has_added_label,
        .key_events = &session->foreign_keys.events,
        .temporary = &session->temporary,
        .changed = &session->changes.ids,
        .indexed = &session->transaction.indexed,
        .roles = &session->settings.roles,
        .access_cache = &session->access_cache,
        .spare_scan = &session->spare_scan,
        .advice = &session->accounts.writers[BOOK_ADVICE],
        .database = session->database,
        .database_id = DATABASE_POSTGRES_OID,
        .search_path = &session->settings.search_path,
        .disabled = &session->settings.disabled,
        .parallel = &session->settings.parallel,
        .is_replica = &session->settings.is_replica,
        .style = &session->settings.style,
    };
}

static void
init_settings(struct sql_session *session, struct sql_engine *engine, int64_t port)
{
    const struct sql_host *host = engine->options.host;
    struct settings_facts facts = {
        .server_version = host->server_version == NULL
                              ? "15.0"
                              : host->server_version(engine->options.host_arg),
        .cluster_name = engine->options.cluster_name,
        .data_dir = engine->options.data_dir,
        .max_standbys = engine->options.max_standbys,
        .max_connections = engine->options.max_connections,
        .port = port,
        .page_size = engine->options.page_size,
        .cache_bytes = engine->options.cache_bytes,
        .vacuums = engine->options.vacuums,
        .reserved_connections = engine->options.reserved_connections,
        .has_tls = engine->options.env->tls != NULL,
        .zones = zones_open_own(engine->zones),
        .store = engine->options.store,
    };
    settings_init(&session->settings, &facts);
}

enum status
sql_session_open(struct sql_engine *engine, const struct sql_session_options *options,
                 struct sql_session **session_out, struct diag *diag)
{
    return sql_session_reopen(engine, options, &(struct earlier_login){0}, session_out, diag);
}

enum status
sql_session_reopen(struct sql_engine *engine, const struct sql_session_options *options,
                   const struct earlier_login *earlier, struct sql_session **session_out,
                   struct diag *diag)
{
    *session_out = NULL;
    if (!sql_engine_ready(engine)) {
        return diag_fail(diag, STATUS_AGAIN, SQLSTATE_CANNOT_CONNECT_NOW,
                         "the database system is starting up");
    }
    struct sql_session *session = calloc(1, sizeof(*session));
    if (session == NULL) {
        return diag_fail(diag, STATUS_LIMIT, SQLSTATE_OUT_OF_MEMORY, "out of memory");
    }
    session->engine = engine;
    session->user = strdup(options->user);
    session->database = strdup(options->database);
    ASSERT(session->user != NULL && session->database != NULL);
    session->session_no = options->session_no;
    session->is_of_node = options->is_of_node;
    session->waiter = options->waiter;
    session->committed = options->committed;
    session->submitting = options->submitting;
    session->commits_part = options->commits_part;
    session->ask_primary = options->ask_primary;
    session->terminate = options->terminate;
    session->term_ended = options->term_ended;
    session->node_arg = options->arg;
    session->client = options->client;
    session->server = options->server;
    session->activity.login_us = clock_wall_us(engine->options.env->clock);
    session->activity.router_id = options->router_id;
    session->activity.tls = options->tls;
    arena_init(&session->statement);
    arena_init(&session->transaction.arena);
    arena_init(&session->routines.raised);
    list_init(&session->transaction.open_runs);
    list_init(&session->cache.texts);
    list_init(&session->routines.cached);
    names_init(&session->routines.readings);
    advisory_owner_init(&session->advisory, session->waiter, session->session_no,
                        options->router_id != 0 ? options->router_id : engine->options.origin);
    notify_init(session, options->notified);
    names_init(&session->cache.names);
    names_init(&session->cache.listings);
    names_init(&session->cache.former_names);
    routine_effects__init(&session->routines.effects);
    names_init(&session->portals);
    rng_seed(&session->rng, engine->options.env->seed ^ hash_word(options->session_no + 1) ^
                                (uint64_t)clock_wall_us(engine->options.env->clock));
    rng_seed(&session->sampling_rng, rng_next(&session->rng));
    init_settings(session, engine, options->server.port);
    fill_context(session);
    accounted_session_open(session);
    mutex_lock(&engine->sessions_mu);
    list_push_back(&engine->sessions, &session->link);
    mutex_unlock(&engine->sessions_mu);
    enum status status = end_startup(session, log_in(session, options, earlier, diag));
    if (status != STATUS_OK) {
        sql_session_close(session);
        return status;
    }
    *session_out = session;
    return STATUS_OK;
}

void
sql_session_close(struct sql_session *session)
{
    if (session == NULL) {
        return;
    }
    ASSERT(session->transaction.commit == NULL);
    mutex_lock(&session->engine->sessions_mu);
    list_remove(&session->link);
    activity_retire(session);
    mutex_unlock(&session->engine->sessions_mu);
    sql_script_close(&session->script);
    session__abort(session, BLOCK_NONE);
    portal__close_held(session);
    session->advisory.may_release = false; /* its router may miss this end */
    advisory_release_session(session);
    notify_deinit(session);
    portal__free_spare(session);
    sql_mark_prepared(session);
    prepared__close_all(session);
    sql_prepared_close(session, "");
    prepared__shelve_texts(session);
    kept_routines_clear(session);
    names_deinit(&session->routines.readings);
    foreign_keys_deinit(&session->foreign_keys);
    names_deinit(&session->cache.names);
    names_deinit(&session->cache.listings);
    names_deinit(&session->cache.former_names);
    routine_effects__deinit(&session->routines.effects);
    names_deinit(&session->portals);
    catalog_unref(session->cx.catalog);
    index_scan_close(session->spare_scan);
    references_withdraw(session->engine->catalogs, &session->temporary);
    temporary_close(&session->temporary, session->cx.store);
    temporary_free_types(&session->temporary);
    accounted_session_close(session);
    buf_deinit(&session->on_commit);
    buf_deinit(&session->changes.ids);
    buf_deinit(&session->changes.untold);
    buf_deinit(&session->transaction.configured);
    buf_deinit(&session->transaction.reported);
    arena_deinit(&session->routines.raised);
    zones_close(session->settings.facts.zones);
    settings_deinit(&session->settings);
    buf_deinit(&session->superuser_settings.there);
    encoding_maps_delete(session->encoding_maps);
    arena_deinit(&session->statement);
    arena_deinit(&session->transaction.arena);
    commit_delete(session->transaction.spare_commit);
    free(session->sequences);
    trace_deinit(&session->trace);
    free(session->user);
    free(session->database);
    free(session);
}

void
sql_session_cancel(struct sql_session *session)
{
    waiter_cancel(session->waiter);
}

enum sql_txn_status
sql_txn_status(const struct sql_session *session)
{
    switch (session->transaction.block) {
    case BLOCK_OPEN:
        return SQL_TXN_BLOCK;
    case BLOCK_FAILED:
        return SQL_TXN_FAILED;
    default:
        return SQL_TXN_IDLE;
    }
}

bool
session__in_recovery(struct sql_context *cx)
{
    return cx->host->is_primary != NULL && !cx->host->is_primary(cx->host_arg);
}

const struct settings *
session__current_settings(struct sql_session *session)
{
    struct settings_now *now = &session->settings.now;
    *now = (struct settings_now){.in_hot_standby = session__in_recovery(&session->cx),
                                 .reads_strong =
                                     session__read_level(session) == SETTINGS_READS_STRONG};
    if (session->transaction.txn != NULL) {
        now->isolation =
            txn_is_serializable(session->transaction.txn) ? "serializable"
            : session->transaction.repeatable_read || session->transaction.says_repeatable
                ? "repeatable read"
            : session->transaction.says_uncommitted ? "read uncommitted"
                                                    : "read committed";
        now->read_only = txn_read_only(session->transaction.txn) ? "on" : "off";
    }
    return &session->settings;
}

const char *
sql_setting(struct sql_session *session, const char *name)
{
    return settings_get(session__current_settings(session), name);
}

enum status
sql_set(struct sql_session *session, const char *name, const char *value, struct diag *diag)
{
    if (settings_role_id(name) == SETTING_SESSION_AUTHORIZATION) {
        return STATUS_OK; /* the login overrides it, as in PostgreSQL */
    }
    if (!session__guards_setting(name)) {
        return settings_set_startup(&session->settings, name, value, diag);
    }
    if (strcmp(settings_get(&session->settings, name), value) == 0) {
        return STATUS_OK; /* a router repeats what ALTER ROLE .. SET has given */
    }
    TRY(begin_startup(session, diag));
    return end_startup(session, session__set(&session->cx, name, value, SCOPE_STARTUP));
}

void
sql_each_reported_setting(struct sql_session *session,
                          void (*each)(void *arg, const char *name, const char *value),
                          void *arg)
{
    settings_each_reported(session__current_settings(session), each, arg);
}

uint64_t
sql_settings_version(struct sql_session *session)
{
    return session->settings.change_count * 2 + session__in_recovery(&session->cx);
}

void
sql_each_startup_setting(const struct sql_session *session,
                         void (*each)(void *arg, const char *name, const char *value),
                         void *arg)
{
    settings_each_startup(&session->settings, each, arg);
}

int64_t
sql_statement_timeout_ns(const struct sql_session *session)
{
    return session->settings.statement_timeout_ns;
}

int64_t
sql_idle_in_transaction_timeout_ns(const struct sql_session *session)
{
    return session->settings.idle_in_transaction_timeout_ns;
}

int64_t
sql_idle_session_timeout_ns(const struct sql_session *session)
{
    return session->settings.idle_session_timeout_ns;
}

const struct keepalive *
sql_keepalive(const struct sql_session *session)
{
    return &session->settings.keepalive;
}

/* ---- hooks of functions ---- */

static int64_t
hook_now_us(struct sql_context *cx)
{
    return clock_wall_us(cx->engine->options.env->clock) - EPOCH_2000_US;
}

static uint64_t
hook_session_no(struct sql_context *cx)
{
    return cx->session->session_no;
}

static const char *
hook_query(struct sql_context *cx)
{
    return cx->session->query;
}

static enum status
hook_set_setting(struct sql_context *cx, const char *name, const char *value, bool is_local)
{
    bool is_mode = false;
    if (value != NULL) {
        TRY(session__set_mode_by_name(cx, name, value, &is_mode));
    }
    if (is_mode) {
        return STATUS_OK;
    }
    TRY(settings_check_of_extension(cx, name, &value));
    enum status status = session__set(cx, name, value, is_local ? SCOPE_LOCAL : SCOPE_SESSION);
    session__pass_lock_timeout(cx->session);
    if (settings_role_id(name) != SETTING_COUNT) {
        audited_call(cx, "set_config", status, name);
    } else if (status == STATUS_OK && !is_local) { /* roles: see sql_role_statements() */
        session__note_configured(cx->session, name);
    }
    return status;
}

/* The mutex keeps the session, and so its connection, from going away meanwhile. */
static bool
interrupt(struct sql_session *session, bool terminates)
{
    if (!terminates) {
        waiter_cancel_for(session->waiter, CANCEL_USER);
        return true;
    }
    if (session->terminate == NULL) {
        return false;
    }
    waiter_cancel_for(session->waiter, CANCEL_SHUTDOWN);
    session->terminate(session->node_arg);
    return true;
}

/* The caller holds sessions_mu. A session that has not logged in yet is not found. */
static struct sql_session *
find_session(struct sql_engine *engine, uint64_t session_no)
{
    LIST_EACH(it, &engine->sessions)
    {
        struct sql_session *session = LIST_ITEM(it, struct sql_session, link);
        if (session->session_no == session_no && session->login_role != 0) {
            return session;
        }
    }
    return NULL;
}

enum status
session__check_interrupt(struct sql_context *cx, uint32_t role, bool terminates)
{
    bool is_superuser, inherits, signals;
    TRY(access_has_attribute(cx, role, ROLE_SUPERUSER, &is_superuser));
    if (is_superuser) {
        return access_require_attribute(
            cx, ROLE_SUPERUSER,
            terminates ? "must be a superuser to terminate superuser process"
                       : "must be a superuser to cancel superuser query");
    }
    TRY(access_is_member(cx, sql_role(cx), MEMBERSHIP_INHERITED, role, &inherits));
    TRY(access_is_member(cx, sql_role(cx), MEMBERSHIP_INHERITED, ROLE_SIGNAL_BACKEND_OID,
                         &signals));
    return inherits || signals
               ? STATUS_OK
               : access_deny(
                     cx, "must be a member of the role whose %s or member of pg_signal_backend",
                     terminates ? "process is being terminated" : "query is being canceled");
}

uint32_t
sql_engine_signal(struct sql_engine *engine, const struct session_signal *signal)
{
    mutex_lock(&engine->sessions_mu);
    struct sql_session *session = find_session(engine, signal->session_no);
    /* For a relayed session, the node of its client answers. */
    uint32_t role =
        session != NULL && session->activity.router_id == 0 ? session->login_role : 0;
    if (role != 0 && signal->role != 0 &&
        (role != signal->role || !interrupt(session, signal->terminates))) {
        role = 0;
    }
    mutex_unlock(&engine->sessions_mu);
    return role;
}

static enum status
interrupt_elsewhere(struct sql_context *cx, struct session_signal signal, bool *found_out)
{
    *found_out = false;
    if (cx->host == NULL || cx->host->signal_elsewhere == NULL) {
        return STATUS_OK;
    }
    TRY(cx->host->signal_elsewhere(cx->host_arg, cx->session->waiter, &signal, cx->diag));
    if (signal.role == 0) {
        return STATUS_OK;
    }
    TRY(session__check_interrupt(cx, signal.role, signal.terminates));
    TRY(cx->host->signal_elsewhere(cx->host_arg, cx->session->waiter, &signal, cx->diag));
    *found_out = signal.role != 0;
    return STATUS_OK;
}

enum status
session__interrupt(struct sql_context *cx, uint64_t session_no, bool terminates,
                   bool *found_out)
{
    struct sql_engine *engine = cx->engine;
    mutex_lock(&engine->sessions_mu);
    struct sql_session *session = find_session(engine, session_no);
    uint32_t role = session != NULL ? session->login_role : 0;
    mutex_unlock(&engine->sessions_mu);
    if (role == 0) {
        const struct session_signal signal = {.session_no = session_no,
                                              .terminates = terminates};
        return interrupt_elsewhere(cx, signal, found_out);
    }
    TRY(session__check_interrupt(cx, role, terminates)); /* it may wait for pages */
    mutex_lock(&engine->sessions_mu);
    session = find_session(engine, session_no);
    *found_out = session != NULL && session->login_role == role;
    if (*found_out && terminates && session->activity.router_id != 0) {
        cx->host->terminate_relayed(cx->host_arg, session->activity.router_id, session_no);
    } else if (*found_out) {
        *found_out = interrupt(session, terminates);
    }
    mutex_unlock(&engine->sessions_mu);
    return STATUS_OK;
}

static enum status
hook_has_session(struct sql_context *cx, uint64_t session_no, bool *has_out)
{
    struct session_signal question = {.session_no = session_no};
    mutex_lock(&cx->engine->sessions_mu);
    *has_out = find_session(cx->engine, session_no) != NULL;
    mutex_unlock(&cx->engine->sessions_mu);
    if (!*has_out && cx->host != NULL && cx->host->signal_elsewhere != NULL) {
        TRY(cx->host->signal_elsewhere(cx->host_arg, cx->session->waiter, &question, cx->diag));
        *has_out = question.role != 0;
    }
    return STATUS_OK;
}

unsigned
sql_engine_end_term(struct sql_engine *engine, bool may_move)
{
    unsigned ended_count = 0;
    sql_engine_leave_term(engine);
    mutex_lock(&engine->sessions_mu);
    LIST_EACH(it, &engine->sessions)
    {
        struct sql_session *session = LIST_ITEM(it, struct sql_session, link);
        bool is_awaited =
            may_move && session->term_ended != NULL && session->term_ended(session->node_arg);
        /* What it holds here is of its transaction: see advisory_check_transaction(). */
        bool only_fails = may_move && session->advisory.node_id == engine->options.origin &&
                          (sql_lock_stamp(session) == 0 || sql_locks_are_away(session));
        if ((atomic_load(&session->temporary.used) && !may_move) ||
            (atomic_load(&session->advisory.hold_count) > 0 && !is_awaited && !only_fails)) {
            ended_count += interrupt(session, true) && session->activity.router_id == 0;
        }
    }
    mutex_unlock(&engine->sessions_mu);
    return ended_count;
}

static enum status
hook_sleep(struct sql_context *cx, int64_t duration_ns)
{
    struct waiter *waiter = cx->session->waiter;
    int64_t end_ns = clock_monotonic_ns(cx->engine->options.env->clock) + duration_ns;
    activity_note_wait(cx->session, ACTIVITY_SLEEPS);
    waiter_arm(waiter);
    enum status status;
    do {
        status = waiter_wait(waiter, end_ns);
        waiter_arm(waiter);
    } while (status == STATUS_OK); /* woken for something else */
    activity_note_wait(cx->session, ACTIVITY_RUNS);
    if (status == STATUS_CANCELLED) {
        return waiter_report_cancel(waiter, cx->diag);
    }
    return status == STATUS_TIMEOUT ? STATUS_OK : status;
}

static const struct sql_end *
hook_end(struct sql_context *cx, bool is_server)
{
    const struct sql_end *end = is_server ? &cx->session->server : &cx->session->client;
    return end->host[0] == '\0' ? NULL : end;
}

static void
tell_client(struct sql_context *cx, const char *severity, const struct diag *message)
{
    session_send_notice(cx->session, session_sink(cx->session), severity, message);
}

const struct func_session_hooks *
session__hooks(void)
{
    static const struct func_session_hooks hooks = {
        .notice = tell_client,
        .note_shown_id = session__note_shown_id,
        .end_rule_step = session__end_rule_step,
        .note_unrepeatable = trace_unrepeatable,
        .note_effect = session__note_effect,
        .note_chance = trace_chance,
        .sequence_check = currval_check,
        .sequence_draw = currval_draw,
        .sequence_set = currval_set,
        .sequence_ask_last = currval_ask_last,
        .sequence_current = currval_current,
        .sequence_last = currval_last,
        .call_function = routine__call,
        .call_set_function = routine__call_set,
        .show_body = stored_body_show,
        .call_trigger = routine__call_trigger,
        .large_object = large_objects__call,
        .restore_statistics = restore_statistics__call,
        .now_us = hook_now_us,
        .session_no = hook_session_no,
        .query = hook_query,
        .setting = session__read_setting,
        .set_setting = hook_set_setting,
        .in_recovery = session__in_recovery,
        .interrupt = session__interrupt,
        .has_session = hook_has_session,
        .audit = audited_call,
        .list_locks = sql_list_locks,
        .table_count = monitored_table_count,
        .table_rows = monitored_table_rows,
        .keep_statistics = kept_statistics_merge,
        .clear_statistics = kept_statistics_clear,
        .statistics_time = kept_statistics_time,
        .list_temp_files = monitored_temp_files,
        .sleep = hook_sleep,
        .advisory = advisory_run,
        .export_snapshot = session__export_snapshot,
        .notify = notify_send,
        .next_channel = notify_next_channel,
        .queue_usage = notify_queue_usage,
        .end = hook_end,
        .cursor_row = cursor_row_of,
        .open_foreign = copy_open_foreign,
    };
    return &hooks;
}
