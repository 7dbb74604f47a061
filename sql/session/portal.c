/* portal.c: bound statements of the extended protocol. A portal lives until it is closed,
 * replaced, or its transaction ends.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/memory.h"
#include "sql/copy/copy.h"
#include "sql/cursor/cursor.h"
#include "sql/func/func_session.h"
#include "sql/func/value_text.h"
#include "sql/session/failure.h"
#include "sql/session/monitor/activity.h"
#include "sql/session/monitor/crash_scope.h"
#include "sql/session/routine/routine.h"
#include "sql/session/session_control.h"
#include "sql/session/session_internal.h"
#include "sql/session/session_state.h"
#include "sql/session/spooled.h"
#include "sql/sql_text.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

struct portal *
portal_next(struct sql_session *session, struct portal *portal)
{
    struct named *next = names_next(&session->portals, portal == NULL ? NULL : &portal->named);
    return next == NULL ? NULL : CONTAINER_OF(next, struct portal, named);
}

void
portal_hold(struct sql_session *session, struct portal *portal)
{
    portal->savepoint = 0;
    portal->awaits_commit = session->holds_uncommitted = true;
}

struct portal *
portal_find(struct sql_session *session, const char *name)
{
    struct named *named = names_find(&session->portals, name);
    return named == NULL ? NULL : CONTAINER_OF(named, struct portal, named);
}

const char *
portal_unused_name(struct sql_session *session, struct arena *arena)
{
    const char *name;
    do {
        name = arena_printf(arena, "<unnamed portal %u>", ++session->unnamed_cursor_count);
    } while (portal_find(session, name) != NULL);
    return name;
}

bool
portal_is_active(const struct sql_session *session, const struct portal *portal)
{
    return portal->is_active || portal == session->driven_portal ||
           &portal->run == session->copying;
}

static bool
is_held(const struct portal *portal)
{
    return portal->cursor != NULL && cursor_is_held(portal->cursor);
}

bool
portal_note_use(struct sql_session *session, const struct portal *portal)
{
    const bool outlasts_rollback = is_held(portal) && !portal->awaits_commit;
    if (outlasts_rollback) {
        session->has_used_held = session->unit_has_used_held = true;
    }
    if (outlasts_rollback && session->routines.call != NULL) {
        session__note_effect(&session->cx); /* it could not run anew if it wrote later */
    }
    return outlasts_rollback;
}

void
portal_close(struct sql_session *session, struct portal *portal)
{
    if (session->driven_portal == portal) {
        session->driven_portal = NULL;
    }
    if (session->copying == &portal->run) {
        session->copying = NULL;
    }
    names_remove(&session->portals, &portal->named);
    session->named_bytes -= portal->bytes;
    portal->bytes = 0;
    cursor_delete(portal->cursor);
    portal->cursor = NULL;
    portal->awaits_commit = portal->is_superseded = portal->is_aborted = false;
    run_close(&portal->run);
    routine__unref(portal->routine);
    portal->routine = NULL;
    if (session->spare_portal == NULL && portal->named.name[0] == 0) {
        arena_reset(&portal->arena); /* the unnamed one comes again at once */
        session->spare_portal = portal;
        return;
    }
    arena_deinit(&portal->arena);
    memory_free((char *)(uintptr_t)portal->named.name);
    memory_free(portal);
}

/* A replay could not read the rows of a held cursor again. */
void
portal_close_by_request(struct sql_session *session, struct portal *portal)
{
    session->trace.is_unrepeatable |= portal_note_use(session, portal);
    portal_close(session, portal);
}

/* A loop over names begins again when one was removed. */
static void
close_those(struct sql_session *session, uint64_t since, bool held)
{
    for (struct named *named = names_next(&session->portals, NULL), *next; named != NULL;
         named = next) {
        struct portal *portal = CONTAINER_OF(named, struct portal, named);
        next = names_next(&session->portals, named);
        /* A procedure that commits goes on with its own portal and with those of its loops. */
        bool is_in_use = session->routines.call != NULL &&
                         (portal->is_pinned || portal == session->driven_portal);
        if (is_held(portal) == held && portal->savepoint >= since && !is_in_use) {
            portal_close(session, portal);
        }
    }
}

void
portal__close_all(struct sql_session *session)
{
    close_those(session, 0, false);
}

void
portal__settle_held(struct sql_session *session, bool committed)
{
    struct named *next =
        session->holds_uncommitted ? names_next(&session->portals, NULL) : NULL;
    session->holds_uncommitted = false;
    while (next != NULL) {
        struct portal *portal = CONTAINER_OF(next, struct portal, named);
        next = names_next(&session->portals, next);
        if (portal->awaits_commit && !committed) {
            portal_close(session, portal);
        } else {
            portal->awaits_commit = false;
        }
    }
}

void
portal__close_held(struct sql_session *session)
{
    close_those(session, 0, true);
}

void
portal_close_others(struct sql_session *session, const struct run *run)
{
    for (struct named *named = names_next(&session->portals, NULL), *next; named != NULL;
         named = next) {
        struct portal *portal = CONTAINER_OF(named, struct portal, named);
        next = names_next(&session->portals, named);
        if (&portal->run != run && !portal_is_active(session, portal)) {
            portal_close_by_request(session, portal);
        }
    }
}

void
portal__supersede_unnamed(struct sql_session *session)
{
    struct portal *portal = portal_find(session, "");
    if (portal != NULL) {
        portal->is_superseded = true;
    }
}

void
portal__close_superseded(struct sql_session *session)
{
    struct portal *portal = portal_find(session, "");
    if (portal != NULL && portal->is_superseded && !portal->is_active) {
        portal_close(session, portal);
    }
}

void
portal__fail_since(struct sql_session *session, uint64_t savepoint)
{
    for (struct named *named = NULL; (named = names_next(&session->portals, named)) != NULL;) {
        struct portal *portal = CONTAINER_OF(named, struct portal, named);
        struct run *run = &portal->run;
        if (is_held(portal) || portal->savepoint < savepoint) {
            continue;
        }
        if (session->copying == run) {
            session->copying = NULL;
        }
        copy_in_close(run->copy_in);
        run->copy_in = NULL;
        run_stop(run);
        run->finished = run->failed = portal->is_aborted = true;
    }
}

size_t
portal__held_count(struct sql_session *session)
{
    size_t count = 0;
    for (struct named *named = NULL; (named = names_next(&session->portals, named)) != NULL;) {
        count += is_held(CONTAINER_OF(named, struct portal, named));
    }
    return count;
}

void
portal__close_since(struct sql_session *session, uint64_t savepoint)
{
    close_those(session, savepoint, false);
}

void
portal__move_out(struct sql_session *session, uint64_t savepoint, uint64_t outer)
{
    for (struct named *named = NULL; (named = names_next(&session->portals, named)) != NULL;) {
        struct portal *portal = CONTAINER_OF(named, struct portal, named);
        portal->savepoint = portal->savepoint >= savepoint ? outer : portal->savepoint;
    }
}

void
portal__free_spare(struct sql_session *session)
{
    struct portal *portal = session->spare_portal;
    if (portal != NULL) {
        arena_deinit(&portal->arena);
        memory_free((char *)(uintptr_t)portal->named.name);
        memory_free(portal);
        session->spare_portal = NULL;
    }
}

struct portal *
portal_new(struct sql_session *session, const char *name)
{
    struct portal *portal = session->spare_portal;
    if (portal != NULL && name[0] == 0) {
        session->spare_portal = NULL;
    } else {
        portal = memory_zalloc_anyway(sizeof(*portal));
        portal->named.name = memory_strdup_anyway(name);
        arena_init(&portal->arena);
    }
    portal->savepoint =
        session->transaction.savepoints == NULL ? 0 : session->transaction.savepoints->number;
    portal->created_us = session__now_us(session); /* for pg_cursors */
    portal->tag[0] = 0;
    portal->params = NULL;
    portal->param_count = 0;
    portal->formats = slice_make(NULL, 0);
    names_add(&session->portals, &portal->named);
    return portal;
}

/* A look-up in the catalog takes a transaction and what it sees now. */
static enum status
open_catalog(struct sql_session *session, struct portal *portal, struct diag *diag)
{
    if (session->transaction.block == BLOCK_NONE) {
        TRY(session__begin(session, BLOCK_IMPLICIT, diag));
    }
    TRY(session__await_read(session, portal->run.compiled->ast, diag));
    TRY(session_snapshot(session, diag));
    session->cx.arena = &portal->arena;
    session->cx.diag = diag;
    return STATUS_OK;
}

/* A name (regclass), the fields of a row and the labels of an enum are looked up in the
 * catalog. */
static enum status
read_param(struct sql_session *session, struct portal *portal, const struct type *type,
           const struct sql_param *param, struct value *value_out, struct diag *diag)
{
    if (session->transaction.block == BLOCK_NONE &&
        strchr("ADR", type->category) != NULL) { /* 'now', before its transaction */
        session->cx.txn_start_us = session->cx.session_hooks->now_us(&session->cx);
    }
    bool needs_catalog = (!param->binary && type_is_named(type_named(type))) ||
                         type_named(type) == TYPE_ACLITEM || type_is_row(type_named(type)) ||
                         type_can_be_altered(type);
    if (needs_catalog && session->transaction.block != BLOCK_FAILED) {
        TRY(open_catalog(session, portal, diag));
        TRY(present_types_renew(&session->present_types, &session->cx, &type));
    }
    /* The bytes are the client's buffer: values keep a copy. */
    TRY(memory_check_room(param->bytes.size, diag));
    struct value_source source = {type, -1, arena_copy(&portal->arena, param->bytes)};
    const struct encoding_map *map = sql_client_map(session);
    if (param->binary) {
        return value_receive(&(struct binary_source){type, -1, source.text, map},
                             &portal->arena, value_out, diag);
    }
    TRY(map == NULL ? STATUS_OK : encoding_decode(map, &source.text, &portal->arena, diag));
    return value_read(&session->cx, &source, &portal->arena, value_out, diag);
}

/* The binary form of an array names the type of its elements. A client that was told an array
 * of a domain names the domain, also where the parameter runs as an array of the base type. */
static struct sql_param
with_element_type(struct arena *arena, struct sql_param param, const struct type *told,
                  const struct type *type)
{
    enum { ELEMENT_TYPE_AT = 8, HEADER_BYTES = 12 };
    while (told->base != NULL) {
        told = told->base;
    }
    if (!param.binary || !type_is_array(told) || type->base != NULL || told->oid == type->oid ||
        type_without_domain(told)->oid != type_without_domain(type)->oid ||
        param.bytes.size < HEADER_BYTES ||
        get_be32(param.bytes.data + ELEMENT_TYPE_AT) != told->element_type->oid) {
        return param;
    }
    uint8_t *bytes = arena_alloc(arena, param.bytes.size);
    memcpy(bytes, param.bytes.data, param.bytes.size);
    put_be32(bytes + ELEMENT_TYPE_AT, type->element_type->oid);
    param.bytes.data = bytes;
    return param;
}

/* `known` is the statement as it is described to the client. The portal may run a variant. */
static enum status
read_params(struct sql_session *session, struct portal *portal, const struct compiled *known,
            const struct sql_param *params, unsigned count, struct diag *diag)
{
    const struct compiled *compiled = portal->run.compiled;
    portal->params = arena_alloc(&portal->arena, sizeof(struct value) * (count + 1));
    portal->param_types =
        arena_alloc(&portal->arena, sizeof(const struct type *) * (count + 1));
    portal->param_count = count;
    for (unsigned i = 0; i < count; i++) {
        const struct type *type = compiled->params.types[i];
        portal->param_types[i] = type;
        portal->params[i] = (struct value){.is_null = params[i].is_null};
        if (params[i].is_null) {
            continue;
        }
        const struct sql_param param = with_element_type(
            &portal->arena, params[i], compiled_described_types(known)[i], type);
        enum status status =
            read_param(session, portal, type, &param, &portal->params[i], diag);
        if (status != STATUS_OK) {
            diag_while(diag,
                       portal->named.name[0] == 0 ? "unnamed portal%s parameter $%u = '%s'"
                                                  : "portal \"%s\" parameter $%u = '%s'",
                       portal->named.name, i + 1, params[i].bytes.size == 0 ? "" : "...");
            return status;
        }
    }
    return STATUS_OK;
}

/* The plan may never read a parameter, so its domains are checked before the run. Then a
 * statement can also still fall back to the types that release 0.6.0 inferred. */
static enum status
check_domains(struct sql_session *session, struct portal *portal, struct diag *diag)
{
    for (unsigned i = 0; i < portal->param_count; i++) {
        const struct type *type = portal->param_types[i];
        if (type_contains_domain(type) && session->transaction.block != BLOCK_FAILED) {
            TRY(open_catalog(session, portal, diag));
            TRY(bind_check_param(&session->cx, type, portal->params[i]));
        }
    }
    return STATUS_OK;
}

/* A binary value can be read only as the type for which it was written. */
static bool
keeps_binary_types(const struct compiled *known, const struct compiled *other,
                   const struct sql_param *params)
{
    bool keeps = true;
    for (unsigned i = 0; keeps && i < known->params.count; i++) {
        keeps = !params[i].binary || params[i].is_null ||
                type_oid(type_without_domain(known->params.types[i])) ==
                    type_oid(type_without_domain(other->params.types[i]));
    }
    return keeps;
}

/* A value that does not suit the type which the client knows may suit a variant of the
 * statement. The portal then runs that variant. A binary value that has not even the form of
 * its type may have been written for the type that release 0.6.0 inferred. */
static enum status
bind_params(struct sql_session *session, struct portal *portal, const struct sql_param *params,
            unsigned count, struct diag *diag)
{
    struct run *run = &portal->run;
    if (!prepared__takes_params(run->prepared, params, count)) {
        return prepared__refuse_changed_result(diag);
    }
    enum status status = read_params(session, portal, run->compiled, params, count, diag);
    status = status == STATUS_OK ? check_domains(session, portal, diag) : status;
    struct sql_prepared *retyped =
        status == STATUS_OK ? NULL : prepared__retyped(session, run->prepared, diag);
    const struct repetition *repetition = run->prepared->repetition;
    const bool is_for_former_types = retyped != NULL && prepared__has_other_binary_form(diag) &&
                                     (repetition == NULL || repetition->retyped != retyped);
    if (retyped == NULL || !(is_for_former_types ||
                             keeps_binary_types(run->compiled, retyped->statements, params))) {
        prepared_unref(retyped);
        return status;
    }
    diag_clear(diag);
    struct sql_prepared *known = run->prepared;
    run->prepared = retyped;
    run->compiled = &retyped->statements[0];
    status = read_params(session, portal, known->statements, params, count, diag);
    prepared_unref(known);
    return status == STATUS_OK ? check_domains(session, portal, diag) : status;
}

enum status
portal_take_bytes(struct sql_session *session, struct portal *portal, struct diag *diag)
{
    size_t bytes = sizeof(*portal) + strlen(portal->named.name) + 1 + portal->arena.used_bytes;
    TRY(session__take_named(session, bytes - portal->bytes, diag));
    portal->bytes = bytes;
    return STATUS_OK;
}

static enum status
check_bind(struct sql_session *session, const char *portal_name, const char *prepared_name,
           const struct sql_prepared *prepared, unsigned param_count, struct diag *diag)
{
    unsigned wanted = prepared->count == 0 ? 0 : prepared->statements[0].params.count;
    if (wanted != param_count) {
        return diag_fail(diag, STATUS_INVALID, SQLSTATE_PROTOCOL_VIOLATION,
                         "bind message supplies %u parameters, but prepared statement \"%s\" "
                         "requires %u",
                         param_count, prepared_name, wanted);
    }
    if (session->transaction.block == BLOCK_FAILED && prepared->count == 1 &&
        !statement__ends_transaction(prepared->statements[0].ast)) {
        return session__refuse_failed_block(diag);
    }
    if (portal_name[0] != 0 && portal_find(session, portal_name) != NULL) {
        return diag_fail(diag, STATUS_INVALID, SQLSTATE_DUPLICATE_CURSOR,
                         "cursor \"%s\" already exists", portal_name);
    }
    return STATUS_OK;
}

static bool
is_plain_select(const struct compiled *compiled)
{
    if (compiled->ast->kind != AST_SELECT) {
        return false;
    }
    const struct query *query = compiled->unit->query;
    for (unsigned i = 0; i < query->with_count; i++) {
        if (query->with[i]->changes) {
            return false;
        }
    }
    return true;
}

bool
portal_runs_in_steps(const struct portal *portal)
{
    const struct compiled *compiled = portal->run.compiled;
    return compiled != NULL && is_plain_select(compiled);
}

/* A plain SELECT takes its snapshot at Bind, and every other statement at its first Execute.
 * A read-only transaction refuses a function that writes only at Execute, too. */
static bool
starts_at_bind(const struct sql_session *session, const struct compiled *compiled)
{
    if (!is_plain_select(compiled)) {
        return false;
    }
    const struct query *query = compiled->unit->query;
    if (query->reads_only || strncmp(query->effect, "SELECT", strlen("SELECT")) == 0) {
        return true;
    }
    return session->transaction.txn != NULL ? !txn_read_only(session->transaction.txn)
                                            : !session->settings.read_only;
}

static enum status
start_portal(struct sql_session *session, struct portal *portal, struct diag *diag)
{
    struct run *run = &portal->run;
    if (!starts_at_bind(session, run->compiled)) {
        TRY(prepared__settle_executed(session, run->compiled->ast, diag));
        return prepared__renew(session, run->prepared, diag);
    }
    struct sql_result result;
    diag_clear(&result.diag);
    run->start_us = session__now_us(session);
    activity_begin_prepared(&session->activity, run->prepared, run->start_us + EPOCH_2000_US);
    enum status status = run__bind(session, run, &result);
    if (status != STATUS_OK) {
        *diag = result.diag;
        accounted_failure(session, diag);
    }
    run->cx.diag = session->cx.diag = diag;
    return status;
}

/* The statement does not suit the definitions any more. Privileges belong to its start. */
static bool
is_planning_error(const struct diag *diag)
{
    return strcmp(diag->sqlstate, SQLSTATE_FEATURE_NOT_SUPPORTED) == 0 ||
           (strncmp(diag->sqlstate, "42", 2) == 0 &&
            strcmp(diag->sqlstate, SQLSTATE_INSUFFICIENT_PRIVILEGE) != 0);
}

static enum status
bind_prepared(struct sql_session *session, const char *portal_name, const char *prepared_name,
              struct sql_prepared *prepared, const struct sql_param *params,
              unsigned param_count, struct diag *diag)
{
    enum status status =
        check_bind(session, portal_name, prepared_name, prepared, param_count, diag);
    status = status == STATUS_OK ? crash_scope_admit(session, diag) : status;
    if (status != STATUS_OK) {
        session__fail(session);
        return status;
    }
    struct compiled *compiled = prepared->count == 0 ? NULL : &prepared->statements[0];
    if (compiled != NULL && starts_at_bind(session, compiled) &&
        session__must_ask(session, compiled->ast)) {
        return STATUS_AGAIN;
    }
    struct portal *there = portal_name[0] == 0 ? portal_find(session, portal_name) : NULL;
    if (there != NULL) {
        portal_close(session, there);
    }
    struct portal *portal = session->driven_portal = portal_new(session, portal_name);
    run_init(&portal->run, session, prepared, compiled, &portal->arena);
    portal->run.counted_name = prepared_name[0] != '\0' && param_count > 0
                                   ? arena_strdup(&portal->arena, prepared_name)
                                   : NULL;
    if (compiled != NULL) {
        status = bind_params(session, portal, params, param_count, diag);
    }
    if (status == STATUS_OK) {
        status = portal_take_bytes(session, portal, diag);
    }
    portal->run.cx.params = portal->params;
    portal->run.cx.param_types = portal->param_types;
    portal->run.cx.param_count = portal->param_count;
    bool lacks_plan = status != STATUS_OK;
    if (status == STATUS_OK && compiled != NULL) {
        status = start_portal(session, portal, diag);
        lacks_plan = status != STATUS_OK && is_planning_error(diag);
    }
    if (lacks_plan && session->transaction.block == BLOCK_OPEN) {
        portal->run.compiled = NULL; /* as in PostgreSQL, it stays, empty, until the rollback */
    } else if (lacks_plan) {
        portal_close(session, portal);
    }
    if (status != STATUS_OK) {
        status = failure_as_cancel(session, status, diag);
        session__fail(session);
    }
    return status;
}

static enum status
bind(struct sql_session *session, const char *portal_name, const char *prepared_name,
     const struct sql_param *params, unsigned param_count, struct diag *diag)
{
    struct sql_prepared *prepared = NULL;
    struct crash_context scope;
    struct named_prepared *named =
        prepared_name[0] == '\0' ? NULL : prepared__find(session, prepared_name);
    if (named != NULL) {
        prepared__prefetch(named);
    }
    TRY(prepared__get(session, prepared_name, &prepared, diag));
    if (named != NULL) {
        named->use_count++;
    }
    crash_scope_of_text(session,
                        prepared->count == 0
                            ? slice_from_text("")
                            : prepared__statement_text(prepared, &prepared->statements[0]),
                        &scope);
    enum status status =
        bind_prepared(session, portal_name, prepared_name, prepared, params, param_count, diag);
    crash_context_leave(&scope);
    return status;
}

enum status
sql_bind(struct sql_session *session, const char *portal_name, const char *prepared_name,
         const struct sql_param *params, unsigned param_count, struct diag *diag)
{
    if (session->read_gate == READ_GATE_SHUT) {
        sql_start_clock(session);
    } else { /* a cancel request that came while the voters were asked still counts */
        (void)run__start_clock(session);
    }
    enum status status = bind(session, portal_name, prepared_name, params, param_count, diag);
    session->driven_portal = NULL;
    session->read_gate = READ_GATE_SHUT;
    sql_stop_clock(session);
    return status;
}

static enum status
need_portal(struct sql_session *session, const char *name, struct portal **portal_out,
            struct diag *diag)
{
    *portal_out = portal_find(session, name);
    if (*portal_out == NULL) {
        diag_fail(diag, STATUS_NOT_FOUND, SQLSTATE_INVALID_CURSOR_NAME,
                  "portal \"%s\" does not exist", name);
        session__fail(session);
        return STATUS_NOT_FOUND;
    }
    return STATUS_OK;
}

enum status
sql_portal_set_formats(struct sql_session *session, const char *portal_name,
                       struct slice formats, struct diag *diag)
{
    struct portal *portal = NULL;
    TRY(need_portal(session, portal_name, &portal, diag));
    portal->formats = arena_copy(&portal->arena, formats);
    enum status status = portal_take_bytes(session, portal, diag);
    if (status != STATUS_OK) {
        portal_close(session, portal);
        session__fail(session);
    }
    return status;
}

struct slice
sql_portal_formats(struct sql_session *session, const char *portal_name)
{
    const struct portal *portal = portal_find(session, portal_name);
    return portal == NULL ? slice_make(NULL, 0) : portal->formats;
}

uint64_t
sql_portal_snapshot(struct sql_session *session, const char *portal_name)
{
    const struct portal *portal = portal_find(session, portal_name);
    return portal != NULL && portal->run.is_bound ? portal->run.snapshot.csn.v : 0;
}

/* It is empty, its Bind has failed, or what its FETCH or EXECUTE names does not exist. */
static bool
has_nothing_to_run(struct sql_session *session, const struct run *run)
{
    if (run->compiled == NULL || run->started) {
        return run->compiled == NULL;
    }
    const struct ast_statement *ast = run->compiled->ast;
    return run->is_bound ||
           (ast->kind == AST_FETCH && portal_find(session, ast->fetch.name) == NULL) ||
           (ast->kind == AST_EXECUTE && prepared__find(session, ast->execute.name) == NULL);
}

static const struct sql_column *
own_columns(struct sql_session *session, const struct portal *portal, unsigned *count_out)
{
    struct sql_prepared *prepared = portal->run.prepared;
    if (portal->cursor != NULL) {
        return cursor_columns(portal->cursor, count_out);
    }
    if (has_nothing_to_run(session, &portal->run)) {
        *count_out = 0;
        return NULL;
    }
    const struct ast_statement *ast = portal->run.compiled->ast;
    if (ast->kind == AST_EXECUTE) { /* what has the name now */
        struct named_prepared *named = prepared__find(session, ast->execute.name);
        prepared = named != NULL ? named->prepared : prepared;
    }
    const struct type *const *params;
    const struct sql_column *columns;
    unsigned param_count;
    sql_prepared_describe(prepared, &params, &param_count, &columns, count_out);
    return columns;
}

const struct sql_column *
portal__columns(struct sql_session *session, const struct portal *portal, unsigned *count_out)
{
    const struct compiled *compiled = portal->run.compiled;
    if (portal->cursor == NULL && compiled != NULL && compiled->ast->kind == AST_FETCH &&
        !compiled->ast->fetch.is_move) {
        const struct portal *fetched = portal_find(session, compiled->ast->fetch.name);
        portal = fetched != NULL ? fetched : portal; /* what has the name now */
    }
    return own_columns(session, portal, count_out);
}

enum status
sql_portal_describe(struct sql_session *session, const char *portal_name,
                    const struct sql_column **columns_out, unsigned *column_count_out,
                    struct diag *diag)
{
    *columns_out = NULL;
    *column_count_out = 0;
    struct portal *portal = NULL;
    TRY(need_portal(session, portal_name, &portal, diag));
    *columns_out = portal__columns(session, portal, column_count_out);
    bool is_aborted = session->transaction.block == BLOCK_FAILED && portal->run.failed;
    return is_aborted && *columns_out != NULL ? session__refuse_failed_block(diag) : STATUS_OK;
}

void
sql_portal_note_described(struct sql_session *session, const char *portal_name)
{
    const struct portal *portal = portal_find(session, portal_name);
    unsigned count;
    if (portal->run.prepared->repetition != NULL && portal->run.compiled != NULL) {
        const struct sql_column *columns = own_columns(session, portal, &count);
        prepared__note_columns(portal->run.prepared, columns, count);
    }
}

/* As in PostgreSQL, FETCH and EXECUTE give the rows of what has the name now, whatever they
 * were described with. Only a repeated statement has other columns than its client knows. */
static bool
would_be_misread(struct sql_session *session, const struct portal *portal)
{
    const struct run *run = &portal->run;
    if (run->prepared->repetition == NULL || has_nothing_to_run(session, run)) {
        return false;
    }
    const struct ast_statement *ast = run->compiled->ast;
    unsigned count;
    const struct sql_column *columns = own_columns(session, portal, &count);
    if (prepared__fits_description(run->prepared, columns, count)) {
        return false;
    }
    const struct named_prepared *named =
        ast->kind == AST_EXECUTE ? prepared__find(session, ast->execute.name) : NULL;
    return named != NULL ? !prepared__fits_description(named->prepared, columns, count)
                         : statement_is_query(ast);
}

static bool
gives_rows(struct sql_session *session, const struct portal *portal)
{
    const struct ast_statement *ast = portal->run.compiled->ast;
    unsigned count;
    return ast->kind == AST_FETCH ? !ast->fetch.is_move
                                  : own_columns(session, portal, &count) != NULL;
}

/* Showing a value may read the catalog, and FETCH leaves no snapshot for that. */
static enum status
send_spooled(struct sql_session *session, struct portal *portal, uint64_t row_limit,
             struct sql_sink *sink, struct sql_result *result)
{
    bool is_first = session->transaction.txn != NULL && !session->transaction.snapshot_taken;
    TRY(is_first ? session_snapshot(session, &result->diag) : STATUS_OK);
    TRY(spooled__send(session, portal, row_limit, sink, result));
    session_end_lookup(session, is_first);
    return STATUS_OK;
}

/* A statement that gives rows sends those that are left. No statement runs twice. */
static void
send_rest(struct sql_session *session, struct portal *portal, uint64_t row_limit,
          struct sql_sink *sink, struct sql_result *result)
{
    enum status status = portal->run.failed || portal->tag[0] == 0
                             ? diag_fail(&result->diag, STATUS_INVALID,
                                         SQLSTATE_OBJECT_NOT_IN_PREREQUISITE_STATE,
                                         "portal \"%s\" cannot be run", portal->named.name)
                             : send_spooled(session, portal, row_limit, sink, result);
    if (status != STATUS_OK) {
        result->state = SQL_FAILED;
        portal->run.failed = true;
        session__fail(session);
    }
}

static void
run_statement(struct sql_session *session, struct portal *portal, uint64_t row_limit,
              struct sql_sink *sink, struct sql_result *result)
{
    struct run *run = &portal->run;
    if (!gives_rows(session, portal)) {
        sink->drops_rows = true; /* a nested EXECUTE or FETCH may have found its name since */
        run__step(session, run, 0, sink, result); /* COMMIT or VACUUM ends the portal */
        sink->drops_rows = false;
        return;
    }
    bool spools = row_limit != 0 && !portal_runs_in_steps(portal);
    if (spools) {
        spooled__run(session, run, sink, result);
    } else {
        run__step(session, run, row_limit, sink, result);
    }
    if (result->state != SQL_DONE) {
        return;
    }
    memcpy(portal->tag, result->tag, sizeof(portal->tag) - 1);
    if (spools) {
        send_rest(session, portal, row_limit, sink, result);
    }
}

/* As in PostgreSQL, its Execute commits, so that nothing behind it can undo it. */
static bool
is_discard_all(const struct ast_statement *ast)
{
    return ast->kind == AST_DISCARD && ast->discard.target == AST_DISCARD_ALL;
}

struct sql_prepared *
sql_portal_hold_statement(struct sql_session *session, const char *portal_name)
{
    struct portal *portal = portal_find(session, portal_name);
    bool is_new = portal != NULL && (!portal->run.started || portal->run.is_bound) &&
                  (portal->run.compiled != NULL || portal->run.prepared->count == 0);
    return is_new ? prepared_ref(portal->run.prepared) : NULL;
}

void
sql_prepared_release(struct sql_prepared *prepared)
{
    prepared_unref(prepared);
}

/* Runs the protocol's Execute for a portal that is a cursor. */
static void
run_cursor(struct sql_session *session, struct portal *portal, uint64_t row_limit,
           struct sql_sink *sink, struct sql_result *result)
{
    uint64_t count = 0;
    bool is_first = !session->transaction.snapshot_taken;
    sql_start_clock(session);
    session->sink = sink; /* for the notices of functions */
    bool fetched =
        run__start_fetch(session, result) == STATUS_OK &&
        cursor_send_next(session, portal, row_limit, sink, result, &count) == STATUS_OK;
    session->sink = NULL;
    sql_stop_clock(session);
    if (!fetched) {
        STATUS_IGNORED(failure_as_cancel(session, result->diag.status, &result->diag));
        result->state = SQL_FAILED;
        session__fail(session);
        return;
    }
    session_end_lookup(session, is_first); /* the cursor has a snapshot of its own */
    bool is_over = cursor_is_at_end(portal->cursor) || row_limit == 0;
    result->state = is_over ? SQL_DONE : SQL_SUSPENDED;
    snprintf(result->tag, sizeof(result->tag), "SELECT %llu", (unsigned long long)count);
}

void
sql_portal_run(struct sql_session *session, const char *portal_name, uint64_t row_limit,
               struct sql_sink *sink, struct sql_result *result)
{
    diag_clear(&result->diag);
    result->empty_query = false;
    result->tag[0] = 0;
    struct portal *portal = NULL;
    if (need_portal(session, portal_name, &portal, &result->diag) != STATUS_OK) {
        result->state = SQL_FAILED;
        return;
    }
    if (portal->run.compiled == NULL) {
        result->state = SQL_DONE;
        result->empty_query = true;
        return;
    }
    if (session->transaction.block == BLOCK_FAILED &&
        (portal->is_aborted || !statement__ends_transaction(portal->run.compiled->ast))) {
        result->state = SQL_FAILED;
        session__refuse_failed_block(&result->diag);
        return;
    }
    if (would_be_misread(session, portal)) {
        result->state = SQL_FAILED;
        prepared__refuse_changed_result(&result->diag);
        session__fail(session);
        return;
    }
    portal->is_superseded = false;
    if (portal->cursor != NULL) {
        sql_activity_begin(session, NULL, ACTIVITY_RUNS);
        run_cursor(session, portal, row_limit, sink, result);
        return;
    }
    if (portal->run.finished) {
        send_rest(session, portal, row_limit, sink, result);
        return;
    }
    if ((!portal->run.started || portal->run.is_bound) &&
        session->read_gate == READ_GATE_SHUT) {
        waiter_reset_cancel(session->waiter);
    }
    portal->run.start_us = session__now_us(session);
    activity_begin_prepared(&session->activity, portal->run.prepared,
                            portal->run.start_us + EPOCH_2000_US);
    bool discards = is_discard_all(portal->run.compiled->ast); /* VACUUM ends the portal */
    bool begins = portal->run.compiled->ast->kind != AST_TRANSACTION && !discards;
    session->query = portal->run.prepared->text;
    session->driven_portal = portal;
    run_statement(session, portal, row_limit, sink, result);
    session->driven_portal = NULL;
    if (discards && result->state == SQL_DONE) {
        result->state = session__commit(session, result->tag, &result->diag);
    }
    session->query = NULL;
    session->read_gate = READ_GATE_SHUT;
    session->transaction.in_pipeline = begins && result->state != SQL_READING;
    if (result->state == SQL_COPY_IN) {
        session->copying = &portal->run;
    }
}

void
sql_portal_close(struct sql_session *session, const char *portal_name)
{
    struct portal *portal = portal_find(session, portal_name);
    if (portal != NULL) {
        portal_close_by_request(session, portal);
    }
}

void
sql_sync(struct sql_session *session, bool failed, struct sql_sink *sink,
         struct sql_result *result)
{
    diag_clear(&result->diag);
    result->empty_query = false;
    result->tag[0] = 0;
    result->state = SQL_DONE;
    session->transaction.in_pipeline = false;
    if (failed) {
        session__fail(session);
    } else {
        session->sink = sink; /* for the notices of deferred triggers */
        result->state = session__end_unit(session, "", &result->diag);
        session->sink = NULL;
    }
    if (session->transaction.block == BLOCK_NONE) {
        portal__close_all(session); /* those that were bound and never run, too */
    }
}

/* ---- values of results, as their client reads them ---- */
enum status
sql_value_show(struct sql_session *session, const struct type *type, const struct value *value,
               struct buf *out, struct diag *diag)
{
    struct sql_context *cx = session == NULL ? NULL : &session->cx;
    enum status status = value_show(cx, type, value, out);
    if (status != STATUS_OK && cx->diag != diag) {
        *diag = *cx->diag;
    }
    return status;
}
