/* routine.c: the routines that a session keeps, and their calls: in expressions, CALL and DO.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/session/routine/routine.h"
#include "base/hash.h"
#include "base/long_texts.h"
#include "base/thread.h"
#include "sql/bind/byte_source.h"
#include "sql/bind/collate.h"
#include "sql/catalog/cache/reads.h"
#include "sql/catalog/objects/trigger.h"
#include "sql/copy/copy.h"
#include "sql/exec/builtin_trigger.h"
#include "sql/exec/exec.h"
#include "sql/func/func_session.h"
#include "sql/func/instance.h"
#include "sql/func/text/ascii_calls.h"
#include "sql/func/text/byte_calls.h"
#include "sql/plpgsql/plpgsql.h"
#include "sql/session/failure.h"
#include "sql/session/monitor/audited.h"
#include "sql/session/portal.h"
#include "sql/session/routine/kept_routines.h"
#include "sql/session/routine/trigger_times.h"
#include "sql/session/session.h"
#include "sql/session/session_control.h"
#include "sql/session/session_state.h"
#include "sql/session/statements.h"
#include "sql/sql_move.h"
#include "sql/types/record.h"

#include <stdio.h>

void
routine__add_context(struct diag *diag, const char *format, ...)
{
    diag->position = 0;
    va_list args;
    va_start(args, format);
    diag_add_context(diag, "\n", format, args);
    va_end(args);
}

/* ---- reading and keeping ---- */

static struct routine *
routine_new(const struct sql_session *session)
{
    struct arena arena;
    arena_init(&arena);
    arena.budget_bytes = session->settings.statement_memory_bytes;
    struct routine *routine = arena_new(&arena, struct routine);
    routine->arena = arena;
    routine->reference_count = 1;
    return routine;
}

void
routine__unref(struct routine *routine)
{
    if (routine == NULL || --routine->reference_count > 0) {
        return;
    }
    struct sql_prepared **texts = (struct sql_prepared **)routine->texts.data;
    for (size_t i = 0; i < routine->texts.size / sizeof(struct sql_prepared *); i++) {
        prepared_unref(texts[i]);
    }
    buf_deinit(&routine->texts);
    struct arena arena = routine->arena; /* the routine lies in it */
    arena_deinit(&arena);
}

enum status
routine__add_text(struct sql_session *session, struct routine *routine, const char *text,
                  struct sql_prepared **text_out)
{
    TRY(prepared_read(session, text, NULL, 0, text_out, session->cx.diag));
    buf_append(&routine->texts, text_out, sizeof(struct sql_prepared *));
    (*text_out)->routine_text_no =
        (unsigned)(routine->texts.size / sizeof(struct sql_prepared *));
    if (routine->place_key != 0) {
        (*text_out)->place = (struct statement_place){routine->function->func.oid,
                                                      hash_word(routine->place_key) +
                                                          (*text_out)->routine_text_no};
    }
    routine->text_bytes += (*text_out)->arena.used_bytes;
    size_t limit_bytes = routine->arena.budget_bytes;
    return limit_bytes != 0 && routine->text_bytes + routine->arena.used_bytes > limit_bytes
               ? sql_out_of_memory(&session->cx)
               : STATUS_OK;
}

/* Gives the session the role and the search path of the routine. */
static void
enter(struct sql_context *cx, const struct sql_context *caller, const struct routine *routine)
{
    const struct user_function *function = routine->function;
    cx->acting =
        (struct acting){.role = routine->owner != 0 ? routine->owner : caller->acting.role,
                        .is_definer = caller->acting.role == 0 || caller->acting.is_definer};
    cx->search_path =
        function->search_path != NULL ? &function->search_path : caller->search_path;
    cx->diag = caller->diag;
    cx->off_path = caller->off_path;
    cx->refilled.v = 0; /* routine_call.refilling has it */
    cx->trigger_depth = caller->trigger_depth;
}

/* settings_role_setter. A statement may call the routine for each row. */
static enum status
take_role(void *arg, enum setting_id id, const char *name)
{
    struct sql_context cx = *(struct sql_context *)arg;
    struct arena work;
    arena_init(&work);
    cx.arena = &work;
    const enum status status = session__set(&cx, setting_table[id].name, name, SCOPE_LOCAL);
    arena_deinit(&work);
    return status;
}

/* After enter(), which has given the search path and the role that must be allowed to set the
 * others. settings_end_call() undoes it. */
static enum status
take_settings(struct sql_context *cx, struct routine *routine, struct settings_call *call_out)
{
    const struct user_function *function = routine->function;
    *call_out = (struct settings_call){0};
    if (!user_function_has_other_settings(function)) {
        return STATUS_OK;
    }
    for (unsigned i = 0; i < function->setting_count; i++) {
        const char *name = function->settings[i].name;
        bool may = !sql_is_superuser_setting(name) || strchr(name, '.') != NULL;
        TRY(may ? STATUS_OK : access_has_attribute(cx, sql_role(cx), ROLE_SUPERUSER, &may));
        if (!may) {
            return access_deny(cx, "permission denied to set parameter \"%s\"", name);
        }
    }
    return settings_begin_call(
        &cx->session->settings, function->settings, function->setting_count,
        (struct settings_role_setter){take_role, cx}, &routine->detour, call_out, cx->diag);
}

/* Undoes enter(), and what statements have done to the context since. */
static void
leave(struct sql_context *cx, const struct sql_context *before)
{
    const struct sql_context now = *cx;
    *cx = *before;
    cx->catalog = now.catalog;
    cx->txn = now.txn;
    cx->txn_start_us = now.txn_start_us;
}

static enum status
read_body(struct sql_context *caller, struct routine *routine)
{
    struct sql_session *session = caller->session;
    const struct user_function *function = routine->function;
    routine->is_sample = function->declared == NULL && user_function_is_polymorphic(function);
    if (routine->is_sample) {
        routine->function = instance_make_sample(function, &routine->arena);
    }
    if (function->security_definer && !routine->is_checked) { /* its creator checks a body */
        struct securable object;
        struct sql_context cx = *caller;
        cx.arena = &routine->arena;
        TRY(securable_load(&cx, (struct object_ref){ACL_FUNCTION, function->func.oid, 0},
                           &object));
        routine->owner = object.owner;
    }
    const struct sql_context before = session->cx;
    enter(&session->cx, caller, routine);
    session->cx.arena = &routine->arena;
    session->cx.reads = routine->reads != NULL ? caller->reads : NULL;
    struct settings_call settings;
    enum status status = take_settings(&session->cx, routine, &settings);
    if (function->body_form == BODY_QUOTED) {
        routine->function->body =
            session_standard_text(session, function->body, &routine->arena);
        status = status != STATUS_OK
                     ? status
                     : byte_source_check(session->cx.encoding, routine->function->body,
                                         &routine->arena, session->cx.diag);
    }
    if (status == STATUS_OK) {
        status = function->is_plpgsql ? plpgsql_read(session, routine)
                                      : routine_sql__read(session, routine);
    }
    settings_end_call(&session->settings, &settings);
    leave(&session->cx, &before);
    return status;
}

const char *
routine__search_path(const struct sql_context *cx)
{
    return cx->search_path != NULL ? *cx->search_path : "public";
}

/* It does not depend on the role or the search path, nor on the versions of types. */
static uint64_t
place_key_of(const struct routine *routine)
{
    const struct user_function *function = routine->function;
    uint64_t key = hash64(slice_from_text(function->body),
                          (uint64_t)routine->table.v << 1 | routine->is_ascii);
    for (unsigned i = 0; i < function->parameter_count; i++) {
        key = hash_word(key + function->parameters[i].type->oid);
    }
    return key | 1;
}

static enum status
read_routine(struct sql_context *cx, const struct routine_key *key, struct routine *routine)
{
    const struct table_def *table; /* NEW, OLD and transition tables depend on it */
    TRY(key->relation.v != 0 ? catalog_find_table_by_id(cx, key->relation, &table) : STATUS_OK);
    TRY(user_function_get(cx, key->oid, &routine->function));
    if (key->instance != NULL) {
        TRY(instance_make_like(routine->function, key->instance, cx->arena, &routine->function,
                               cx->diag));
    }
    if (routine->function->library != NULL) {
        routine->code = extension_function(routine->function->library, routine->function->body);
        return STATUS_OK;
    }
    routine->place_key = routine->function->is_plpgsql ? place_key_of(routine) : 0;
    return read_body(cx, routine);
}

static enum status
load(struct sql_context *caller, const struct routine_key *key, struct routine *routine)
{
    struct sql_context cx = *caller;
    cx.arena = &routine->arena;
    routine->is_ascii = key->is_ascii;
    routine->table = key->table;
    routine->catalog = catalog_number(cx.catalog);
    routine->csn = catalog_seen_csn(&cx).v;
    routine->meaning_changes = cx.session->settings.meaning_changes;
    routine->caller = sql_role(&cx);
    routine->search_path = arena_strdup(cx.arena, routine__search_path(&cx));
    routine->reads = cx.reads = catalog_reads_new(&cx);
    const enum status status = read_routine(&cx, key, routine);
    catalog_reads_finish(cx.reads);
    routine->first_bytes = routine->arena.used_bytes;
    return status;
}

/* A trigger function is kept once for each table, because its plans depend on the columns,
 * and once for each trigger that names transition tables. */
static enum status
get_routine(struct sql_context *cx, const struct routine_key *key, struct routine **routine_out)
{
    struct sql_session *session = cx->session;
    struct routine *routine = kept_routines_find(cx, key);
    catalog_note_unknown_reads(cx); /* a plan does not see what its routine reads */
    *routine_out = NULL;
    if (routine == NULL) {
        routine = routine_new(session);
        const enum status status = load(cx, key, routine);
        if (status != STATUS_OK) {
            routine__unref(routine);
            return status;
        }
        kept_routines_add(session, routine);
    }
    routine->reference_count++;
    *routine_out = routine;
    return STATUS_OK;
}

enum status
routine__get(struct sql_context *cx, uint32_t oid, struct routine **routine_out)
{
    return get_routine(cx, &(struct routine_key){.oid = oid}, routine_out);
}

/* The body is read with the definitions that the statements of the call will use. */
static enum status
get_newest(struct sql_context *cx, const struct routine_key *key, struct routine **routine_out)
{
    struct sql_context now = *cx;
    struct saved_context saved;
    now.catalog = cx->present;
    saved_context__save(cx->session, &saved);
    saved_context__look_back(cx->session, cx->present);
    const enum status status = get_routine(&now, key, routine_out);
    saved_context__restore(cx->session, &saved);
    return status;
}

/* As in PostgreSQL, an open query calls the newest body, but a site keeps one in SQL. */
static enum status
get_called(const struct func_call *call, const struct routine_key *key,
           struct routine_call *inner)
{
    struct sql_context *cx = call->cx;
    bool has_newest;
    inner->sites = cx->sites;
    TRY(call_site_find(call, key->oid, &inner->site));
    inner->routine = call_site_routine(inner->site);
    if (inner->routine != NULL && routine_has_key(inner->routine, key)) {
        inner->routine->reference_count++;
        return STATUS_OK;
    }
    TRY(call_site_has_newest(inner->site, cx, key->oid, &has_newest));
    TRY((has_newest ? get_newest : get_routine)(cx, key, &inner->routine));
    call_site_keep_routine(inner->site, inner->routine);
    return STATUS_OK;
}

/* ---- calls ---- */

enum status
routine__give(struct routine_call *call, const struct value *value)
{
    const struct user_function *function = call->routine->function;
    if (!function->returns_set) {
        call->result = *value;
        if (!value->is_null && function->func.result->physical == PHYSICAL_BYTES) {
            call->result.bytes = arena_copy(call->result_arena, value->bytes);
        }
        return STATUS_OK;
    }
    return call->rows != NULL
               ? call->rows->take(call->rows, value)
               : diag_fail(call->session->cx.diag, STATUS_UNSUPPORTED,
                           SQLSTATE_FEATURE_NOT_SUPPORTED,
                           "set-valued function called in context that cannot accept a set");
}

/* A STABLE function of an AFTER trigger reads the rows as they were before its statement. */
static enum status
look_as_queued(const struct routine_call *call)
{
    struct sql_context *cx = &call->session->cx;
    if (call->trigger == NULL || !call->trigger->was_queued ||
        call->routine->function->func.volatility == VOLATILITY_VOLATILE) {
        return STATUS_OK;
    }
    if (call->trigger->snapshot == NULL) {
        return diag_fail(cx->diag, STATUS_UNSUPPORTED, SQLSTATE_FEATURE_NOT_SUPPORTED,
                         "a non-volatile trigger function behind a trigger that changes "
                         "definitions is not supported");
    }
    txn_look_through(call->session->transaction.txn, *call->trigger->snapshot);
    return STATUS_OK;
}

/* Returns the first change of search_path in the call, or else the number of all changes. */
static size_t
find_path_change(const struct settings *settings, const struct routine_call *call)
{
    size_t no = call->settings_mark;
    while (no < settings_mark(settings) && settings->undo[no].slot != SETTING_SEARCH_PATH) {
        no++;
    }
    return no;
}

void
routine__follow_search_path(struct sql_session *session)
{
    const struct settings *settings = &session->settings;
    struct routine_call *call = session->routines.call;
    while (call != NULL && call->search_path == NULL) {
        call = call->outer;
    }
    if (call != NULL) {
        call->search_path = find_path_change(settings, call) < settings_mark(settings)
                                ? settings->search_path
                                : call->routine->function->search_path;
    }
}

bool
routine__follow_definitions(struct sql_session *session)
{
    const struct routine_call *call = session->routines.call;
    if (call == NULL ||
        table_lock_catalog_csn(session->transaction.txn) <= catalog_seen_csn(&session->cx).v) {
        return false;
    }
    run_renew_present_of(session, call->caller);
    struct catalog *present = call->caller->present;
    if (present == NULL || present == session->cx.catalog) {
        return false;
    }
    saved_context__look_back(session, present);
    return true;
}

/* The clause itself changes no setting, so that plans outlive the call. As for other clauses,
 * a SET LOCAL in the body ends with the call, and a SET does not. */
static enum status
run_with_own_path(struct routine_call *call, enum status (*body)(struct routine_call *call))
{
    struct settings *settings = &call->session->settings;
    call->search_path = call->routine->function->search_path;
    call->settings_mark = settings_mark(settings);
    call->session->cx.search_path = &call->search_path;
    const enum status status = body(call);
    const size_t changed = find_path_change(settings, call);
    if (changed < settings_mark(settings)) {
        settings_end_call(settings, &(struct settings_call){.mark = changed, .count = 1});
    }
    return status;
}

static enum status
run_with_path(struct routine_call *call, enum status (*body)(struct routine_call *call))
{
    return call->routine->function->search_path != NULL ? run_with_own_path(call, body)
                                                        : body(call);
}

/* The modes of the transaction are no settings, so their clauses are applied here. */
static enum status
run_in_own_modes(struct routine_call *call, enum status (*body)(struct routine_call *call))
{
    const struct user_function *function = call->routine->function;
    struct sql_session *session = call->session;
    bool is_read_only = session->lifts_read_only;
    for (unsigned i = 0; i < function->setting_count; i++) {
        const struct routine_setting *one = &function->settings[i];
        TRY(settings_is_transaction_mode(one->name)
                ? session_read_mode_clause(&session->cx, one->name, one->value, &is_read_only)
                : STATUS_OK);
    }
    struct txn *txn = session->transaction.txn; /* a routine with a SET clause cannot end it */
    if (!is_read_only || txn_read_only(txn) || call->routine->is_checked) {
        return run_with_path(call, body);
    }
    txn_set_read_only(txn, true);
    const enum status status = run_with_path(call, body);
    txn_set_read_only(txn, false);
    return status;
}

/* Runs `body` for `call`, of which routine, arguments and result_arena are set. */
static enum status
visit(struct sql_context *caller, struct routine_call *call,
      enum status (*body)(struct routine_call *call))
{
    struct sql_session *session = caller->session;
    TRY(thread_check_stack(caller->diag));
    call->session = session;
    call->caller = caller;
    call->result = (struct value){.is_null = true};
    call->outer = session->routines.call;
    const struct refilling own = {caller->refilled,
                                  call->outer != NULL ? call->outer->refilling : NULL};
    call->refilling = own.table.v != 0 ? &own : own.outer;
    call->sites = call->sites != NULL ? call->sites : &call->own_sites;
    call->outer_cx = session->cx;
    call->key_statement = session->foreign_keys.running_text;
    session->foreign_keys.running_text = NULL;
    session->routines.call = call;
    const uint64_t change_count = session->settings.change_count;
    session->reader = NULL; /* the routine may write */
    enter(&session->cx, caller, call->routine);
    session->cx.trigger = call->trigger;
    session->cx.trigger_depth += call->trigger != NULL;
    saved_context__save(session, &call->saved);
    if (caller->present != NULL) {
        saved_context__look_back(session, caller->present);
    }
    /* A COMMIT gives the saved context another catalog, and the body was read by this one. */
    struct catalog *first_catalog = call->may_commit ? catalog_ref(session->cx.catalog) : NULL;
    call->writer_term = call->may_commit ? store_writer_term(session->cx.store) : 0;
    struct settings_call settings;
    enum status status = take_settings(&session->cx, call->routine, &settings);
    session__pass_lock_timeout(session);
    status = status == STATUS_OK ? look_as_queued(call) : status;
    if (status == STATUS_OK) {
        status = session->lifts_read_only ||
                         user_function_has_other_settings(call->routine->function)
                     ? run_in_own_modes(call, body)
                     : run_with_path(call, body);
    }
    settings_end_call(&session->settings, &settings);
    if (session->transaction.txn != NULL) {
        session__pass_lock_timeout(session);
    }
    saved_context__restore(session, &call->saved);
    leave(&session->cx, &call->outer_cx);
    session->routines.call = call->outer;
    call->refilling = NULL;
    call_sites_clear(&call->own_sites);
    session->foreign_keys.running_text = call->key_statement;
    if (session->settings.change_count != change_count) {
        routine__follow_search_path(session);
    }
    catalog_unref(first_catalog);
    if (status == STATUS_OK &&
        session->routines.definition_count != call->saved.definition_count) {
        run_renew_present_of(session, caller); /* for the next call of the same row */
    }
    return status;
}

static enum status
run_body(struct routine_call *call)
{
    return call->routine->function->is_plpgsql ? plpgsql_run(call) : routine_sql__run(call);
}

/* run_body() under track_functions. */
static enum status
run_tracked(struct routine_call *call)
{
    uint32_t oid = call->routine->function->func.oid;
    const struct routine_call *same = call->outer;
    while (same != NULL && same->routine->function->func.oid != oid) {
        same = same->outer;
    }
    struct accounted_call accounted = accounted_call_begin(call->session);
    TRY(run_body(call));
    accounted_call_end(call->session, accounted, oid, same != NULL);
    return STATUS_OK;
}

/* The owner of an aggregate needs the privilege for its steps, and its caller does not. */
static enum status
check_privilege(const struct func_call *call, struct routine *routine)
{
    const uint32_t opener = call->cx->acting.opener;
    const uint32_t role = opener != 0 ? opener : sql_role(call->cx);
    if (routine->allowed_role != role && call->aggregate == NULL) {
        struct sql_context cx = *call->cx;
        cx.acting.role = role;
        cx.present = NULL; /* as in PostgreSQL, an open query keeps the right to its calls */
        TRY(access_require(&cx, ACL_FUNCTION, routine->function->func.oid, RIGHT_EXECUTE));
        if (routine->catalog == catalog_number(cx.catalog)) { /* newer statements share it */
            routine->allowed_role = role;
        }
    }
    return STATUS_OK;
}

/* `origin` is room for that of the result. */
static struct func
func_of_code(const struct routine *routine, struct func_origin *origin)
{
    struct func code = routine->function->func;
    *origin = (struct func_origin){.extension = routine->function->library,
                                   .symbol = routine->code->symbol};
    code.run = routine->code->batch;
    code.origin = origin;
    return code;
}

/* For the steps of aggregates, and the operators of users. */
static enum status
run_batch_of_one(const struct func_call *outer, struct routine_call *inner)
{
    const struct func *func = &inner->routine->function->func;
    struct func_origin origin;
    const struct func code = func_of_code(inner->routine, &origin);
    struct func_call call = {.cx = outer->cx,
                             .arena = outer->arena,
                             .state_arena = outer->arena,
                             .diag = outer->diag,
                             .result_type = func->result,
                             .arg_count = func->arg_count,
                             .typmod = -1,
                             .is_ascii = outer->cx->knows_ascii_only ||
                                         (outer->is_ascii && func_follows_collation(&code))};
    struct vector vectors[FUNC_ARGS_DECLARED_MAX + 1], *result = &vectors[func->arg_count];
    for (unsigned i = 0; i < func->arg_count; i++) {
        vector_init(&vectors[i], func->args[i], 1, call.arena);
        if (inner->args[i].is_null) {
            vector_nulls(&vectors[i], 1, call.arena);
        }
        vector_set(&vectors[i], 0, &inner->args[i]);
    }
    vector_init(result, func->result, 1, call.arena);
    TRY(func_run(&code, &call, vectors, 1, result));
    vector_get(result, 0, &inner->result);
    return STATUS_OK;
}

/* Only a function that returns a set runs statements, and needs a context of its own. */
static enum status
run_code(struct func_call *call, struct routine_call *inner)
{
    const struct user_function *function = inner->routine->function;
    const struct extension_function *code = inner->routine->code;
    if (code != NULL && code->batch != NULL) {
        return run_batch_of_one(call, inner);
    }
    if (code != NULL && code->rows != NULL) {
        return visit(call->cx, inner, routine_code__run);
    }
    if (code == NULL || code->run == NULL) {
        return diag_fail(call->diag, STATUS_UNSUPPORTED, SQLSTATE_FEATURE_NOT_SUPPORTED,
                         "function %s of extension \"%s\" is not supported",
                         function->func.name, function->library);
    }
    inner->result.is_null = false;
    struct func_call own = *call; /* `call` counts the routine's oid as an argument */
    own.arg_count = function->func.arg_count;
    struct func_origin origin;
    const struct func func = func_of_code(inner->routine, &origin);
    const struct value *args = inner->args;
    TRY(func_adapt_values(&func, &own, &args));
    return code->run(&own, args, &inner->result);
}

/* `run` is that of a CALL, and `rows` is for a set-returning function; else they are NULL. */
static enum status
call_by_oid(struct func_call *call, uint32_t oid, const struct value *args,
            const struct run *run, struct row_taker *rows, struct value *result_out)
{
    struct routine_call inner = {.args = args,
                                 .callee = call->callee,
                                 .result_arena = call->arena,
                                 .result.is_null = true,
                                 .rows = rows};
    struct routine_key key = {.oid = oid, .is_ascii = call->is_ascii};
    key.instance = call->callee != NULL && call->callee->declared != NULL ? call->callee : NULL;
    TRY(get_called(call, &key, &inner));
    ASSERT(!inner.routine->is_sample);
    const struct func *func = &inner.routine->function->func;
    inner.may_commit =
        run != NULL && routine__may_commit(call->cx->session, run, inner.routine->function);
    /* As in PostgreSQL, the plan decides about NULL arguments, also for a newer body. */
    const bool is_strict = call->callee != NULL && call->callee->func.oid == oid
                               ? call->callee->func.strict
                               : func->strict;
    bool is_skipped = false;
    for (unsigned i = 0; is_strict && i < func->arg_count; i++) {
        is_skipped |= args[i].is_null;
    }
    enum status status = check_privilege(call, inner.routine);
    if (status == STATUS_OK &&
        (func->result == TYPE_TRIGGER || func->result == TYPE_EVENT_TRIGGER)) {
        status = diag_fail(call->cx->diag, STATUS_UNSUPPORTED, SQLSTATE_FEATURE_NOT_SUPPORTED,
                           "trigger functions can only be called as triggers");
    }
    if (status == STATUS_OK && !is_skipped && inner.routine->function->library != NULL) {
        status = run_code(call, &inner);
    } else if (status == STATUS_OK && !is_skipped) {
        const struct settings *settings = &call->cx->session->settings;
        bool is_tracked = inner.routine->function->is_plpgsql ? settings->tracks_plpgsql
                                                              : settings->tracks_sql;
        status = visit(call->cx, &inner, is_tracked ? run_tracked : run_body);
    }
    routine__unref(inner.routine);
    *result_out = inner.result;
    return status;
}

enum status
routine__call(struct func_call *call, uint32_t oid, const struct value *args,
              struct value *result_out)
{
    return call_by_oid(call, oid, args, NULL, NULL, result_out);
}

enum status
routine__call_set(struct func_call *call, uint32_t oid, const struct value *args,
                  struct row_taker *taker)
{
    struct value unused;
    return call_by_oid(call, oid, args, NULL, taker, &unused);
}

/* Transition tables end with the call, and a cursor that it has opened may not. */
static void
detach_cursors(struct sql_session *session, const struct trigger_call *call)
{
    for (struct portal *portal = NULL; (portal = portal_next(session, portal)) != NULL;) {
        if (portal->run.cx.trigger == call) {
            portal->run.cx.trigger = NULL;
        }
    }
}

/* Loads the long values that the function may read. `program` NULL: it is written in C. */
static enum status
complete_rows(struct sql_context *cx, const struct trigger_call *call,
              const struct pl_program *program)
{
    return call->loader == NULL
               ? STATUS_OK
               : triggers_load_fields(call->loader, cx,
                                      program != NULL ? plpgsql_row_fields(program) : NULL);
}

static enum status
call_trigger(struct sql_context *cx, struct trigger_call *call)
{
    if (call->trigger->function == SUPPRESS_REDUNDANT_OID) {
        TRY(complete_rows(cx, call, NULL));
        return trigger_suppress_redundant(cx, call);
    }
    struct routine_call inner = {.trigger = call, .result_arena = call->arena};
    struct object_id user =
        trigger_has_transitions(call->trigger) ? call->trigger->id : call->table->id;
    const struct routine_key key = {
        .oid = call->trigger->function, .table = user, .relation = call->table->id};
    TRY(get_routine(cx, &key, &inner.routine));
    enum status status = complete_rows(cx, call, inner.routine->program);
    if (status == STATUS_OK) {
        status = inner.routine->function->library != NULL
                     ? trigger_call_compiled(cx, inner.routine->function, call)
                     : visit(cx, &inner,
                             cx->session->settings.tracks_plpgsql ? run_tracked : run_body);
    }
    if (trigger_has_transitions(call->trigger)) {
        detach_cursors(cx->session, call);
    }
    routine__unref(inner.routine);
    return status;
}

enum status
routine__call_trigger(struct sql_context *cx, struct trigger_call *call)
{
    struct trigger_time *time = trigger_time_start(cx->session, call);
    const enum status status = call_trigger(cx, call);
    trigger_time_stop(cx->session, time);
    return status;
}

enum status
routine__call_event_trigger(struct sql_context *cx, uint32_t function,
                            const struct ddl_event *event)
{
    struct routine_call inner = {.result_arena = cx->arena};
    const struct ddl_event *outer = cx->ddl_event;
    TRY(routine__get(cx, function, &inner.routine));
    cx->ddl_event = event;
    const enum status status =
        visit(cx, &inner, cx->session->settings.tracks_plpgsql ? run_tracked : run_body);
    cx->ddl_event = outer;
    routine__unref(inner.routine);
    return status;
}

/* For a routine that the session does not keep. `body` NULL: it is only read. */
static enum status
visit_once(struct sql_session *session, const struct run *run, struct user_function function,
           bool may_commit, enum status (*body)(struct routine_call *call))
{
    struct sql_context *cx = &session->cx;
    struct routine_call call = {
        .routine = routine_new(session), .result_arena = cx->arena, .may_commit = may_commit};
    call.routine->function = &function;
    call.routine->source = routine_is_running(session) ? NULL : run;
    call.routine->is_checked = body != run_body;
    enum status status = read_body(cx, call.routine);
    if (status == STATUS_OK && body != NULL) {
        status = visit(cx, &call, body);
    }
    routine__unref(call.routine);
    return status;
}

enum status
routine__visit_built_in(struct sql_context *caller, const char *name, struct routine_call *call,
                        enum status (*body)(struct routine_call *call))
{
    struct user_function function = {.func = {.name = name, .volatility = VOLATILITY_VOLATILE},
                                     .kind = ROUTINE_FUNCTION};
    *call = (struct routine_call){.routine = routine_new(caller->session)};
    call->routine->function = &function;
    enum status status = visit(caller, call, body);
    routine__unref(call->routine);
    call->routine = NULL;
    return status;
}

enum status
routine__check(struct sql_session *session, const struct run *run,
               const struct user_function *function)
{
    return visit_once(session, run, *function, false,
                      function->is_plpgsql || user_function_is_polymorphic(function)
                          ? NULL
                          : routine_sql__check);
}

enum status
statement_do(struct sql_session *session, struct run *run, struct sql_sink *sink,
             struct sql_result *result)
{
    UNUSED(sink);
    UNUSED(result);
    const struct user_function block = {.func = {.name = "inline_code_block",
                                                 .result = TYPE_VOID,
                                                 .volatility = VOLATILITY_VOLATILE},
                                        .kind = ROUTINE_FUNCTION,
                                        .is_plpgsql = true,
                                        .body = run->compiled->ast->create_function.body};
    TRY(access_require(&session->cx, ACL_LANGUAGE, LANGUAGE_PLPGSQL_OID, RIGHT_USAGE));
    return visit_once(session, run, block, routine__may_commit(session, run, &block), run_body);
}

/* The query of a CALL has one row: the oid of the procedure, then its inputs. */
static enum status
read_arguments(struct sql_session *session, struct run *run, struct sql_result *result,
               struct value *values_out)
{
    struct batch *batch;
    TRY(run_open(session, run, result));
    do {
        TRY(execution_next(run->execution, &batch));
        ASSERT(batch != NULL);
    } while (batch->row_count == 0);
    for (unsigned i = 0; i < run->unit->column_count; i++) {
        struct value *value = &values_out[i];
        vector_get(&batch->columns[i], 0, value);
        if (!value->is_null && batch->columns[i].type->physical == PHYSICAL_BYTES) {
            value->bytes = arena_copy(run->cx.arena, value->bytes);
        }
    }
    run_stop(run);
    return STATUS_OK;
}

struct sql_column *
routine_output_columns(const struct user_function *procedure, struct arena *arena)
{
    const unsigned count = procedure->output_count;
    struct sql_column *columns =
        count == 0 ? NULL : arena_array(arena, struct sql_column, count);
    for (unsigned i = 0; i < count; i++) {
        const struct type_field *output = &procedure->outputs[i];
        columns[i] =
            (struct sql_column){.name = output->name, .type = output->type, .typmod = -1};
    }
    return columns;
}

static enum status
send_outputs(struct run *run, const struct value *row, struct sql_sink *sink)
{
    const unsigned count = run->unit->query->procedure->output_count;
    if (row->is_null) {
        return diag_fail(run->cx.diag, STATUS_INVALID, SQLSTATE_INTERNAL_ERROR,
                         "procedure returned null record");
    }
    const struct batch batch = {1, count, arena_array(run->cx.arena, struct vector, count)};
    struct record fields = record_open(TYPE_RECORD, row->bytes);
    struct record_field field;
    for (unsigned i = 0; i < count; i++) {
        if (!record_next(&fields, &field) ||
            field.type->oid != run->unit->outputs[i].type->oid) {
            return diag_fail(run->cx.diag, STATUS_INVALID, SQLSTATE_DATATYPE_MISMATCH,
                             "procedure result does not match its output parameters");
        }
        vector_set_constant(&batch.columns[i], field.type, &field.value, run->cx.arena);
    }
    sink->columns(sink, run->unit->outputs, count);
    return run_sink_status(&run->cx, sink->rows(sink, &batch, run->cx.diag));
}

enum status
statement_call(struct sql_session *session, struct run *run, struct sql_sink *sink,
               struct sql_result *result)
{
    struct value *values = arena_array(run->cx.arena, struct value, FUNC_ARGS_MAX + 1), row;
    TRY(read_arguments(session, run, result, values));
    struct func_call call = {
        .cx = &session->cx, .arena = run->cx.arena, .callee = run->unit->query->procedure};
    TRY(query_has_ascii_column(&session->cx, run->unit->query, run->unit->column_count,
                               &call.is_ascii));
    TRY(call_by_oid(&call, values[0].u32, values + 1, run, NULL, &row));
    return run->unit->outputs != NULL ? send_outputs(run, &row, sink) : STATUS_OK;
}

bool
routine_is_running(const struct sql_session *session)
{
    return session->routines.call != NULL;
}

struct routine *
routine_ref_running(const struct sql_session *session)
{
    if (session->routines.call == NULL) {
        return NULL;
    }
    session->routines.call->routine->reference_count++;
    return session->routines.call->routine;
}

void
routine_append_context(const struct routine_call *call, struct buf *out)
{
    if (call->statement_no != 0) {
        buf_printf(out, "SQL function \"%s\" statement %u\n",
                   call->routine->function->func.name, call->statement_no);
    }
    if (call->key_statement != NULL) {
        buf_printf(out, "SQL statement \"%s\"\n", call->key_statement);
    }
    if (call->outer == NULL && call->session->copying != NULL) {
        copy_in_append_place(call->session->copying->copy_in, out);
    }
}

struct arena *
routine_error_arena(struct sql_session *session)
{
    return &session->routines.raised;
}

bool
routine_take_cancel(struct sql_session *session)
{
    struct waiter *waiter = session->waiter;
    const enum cancel_reason reason = waiter_catch_cancel(waiter);
    if (reason == CANCEL_NONE) {
        return false;
    }
    if (reason == CANCEL_TIMEOUT) {
        waiter->limit_ns = WAIT_FOREVER;
    } else {
        trace_unrepeatable(&session->cx); /* nothing would cancel a replay */
    }
    return true;
}

/* The saved context restores a catalog that matches the snapshot, whatever was undone. */
enum status
routine_run_subtransaction(struct sql_session *session, enum status (*body)(void *arg),
                           void *arg)
{
    struct savepoint savepoint;
    struct saved_context saved;
    saved_context__save(session, &saved);
    session__set_savepoint(session, &savepoint, "");
    uint64_t audited_count = session->transaction.audited_count;
    struct diag *diag = session->cx.diag;
    enum status status = failure_as_cancel(session, body(arg), diag);
    if (status != STATUS_OK) {
        session__rollback_to(session, &savepoint,
                             session->routines.definition_count != saved.definition_count);
        routine__follow_search_path(session);
    }
    session__release_savepoint(session, &savepoint);
    saved_context__restore(session, &saved);
    if (status != STATUS_OK) {
        audited_block_undone(session, audited_count);
    }
    return status;
}
