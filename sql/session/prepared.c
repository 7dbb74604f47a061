/* prepared.c: texts parsed, bound and planned, and kept by name.
 *
 * A plan is made anew when a definition that it has read has changed; one that still runs keeps
 * its unit (a reference).
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/hash.h"
#include "base/memory.h"
#include "sql/bind/byte_source.h"
#include "sql/bind/plan_needs.h"
#include "sql/bind/tree_walk.h"
#include "sql/bind/variables.h"
#include "sql/catalog/cache/former_names.h"
#include "sql/catalog/cache/reads.h"
#include "sql/parse/long_names.h"
#include "sql/session/failure.h"
#include "sql/session/literals.h"
#include "sql/session/monitor/crash_scope.h"
#include "sql/session/notice.h"
#include "sql/session/prepared_view.h"
#include "sql/session/route/statement_route.h"
#include "sql/session/routine/routine.h"
#include "sql/session/session_control.h"
#include "sql/session/session_internal.h"
#include "sql/session/session_state.h"
#include "sql/session/shapes.h"
#include "sql/sql_text.h"

#include <stdlib.h>

#define NAMED_BYTES_MAX ((size_t)1 << 30)
#define TEXT_BYTES_LONG ((size_t)64 << 10) /* to be read without the lane */

struct sql_prepared *
prepared_ref(struct sql_prepared *prepared)
{
    prepared->reference_count++;
    return prepared;
}

void
prepared_unref(struct sql_prepared *prepared)
{
    if (prepared == NULL || --prepared->reference_count > 0) {
        return;
    }
    for (unsigned i = 0; i < prepared->count; i++) {
        plan_unit_unref(prepared->statements[i].unit);
    }
    prepared_unref(prepared->repetition == NULL ? NULL : prepared->repetition->retyped);
    prepared_unref(prepared->model);
    struct sql_prepared *owner = prepared->owner;
    struct arena arena = prepared->arena;
    arena_deinit(&arena);
    prepared_unref(owner);
}

struct slice
prepared__statement_text(const struct sql_prepared *prepared, const struct compiled *compiled)
{
    const struct ast_statement *ast = compiled->ast, *whole = ast;
    const struct sql_prepared *owner = prepared->owner;
    for (unsigned i = 0; owner != NULL && i < owner->count; i++) {
        const struct ast_statement *other = owner->statements[i].ast;
        whole = other->kind == AST_PREPARE && other->prepare.statement == ast ? other : whole;
    }
    return slice_make(prepared->text + whole->text_offset, whole->text_size);
}

static bool
is_for_role(const struct plan_unit *unit, const struct sql_context *cx)
{
    return unit->acting.role == sql_role(cx) &&
           memcmp(unit->acting.exempt, cx->acting.exempt, sizeof(cx->acting.exempt)) == 0;
}

/* Was it planned for the definitions of `catalog`, for the indexes that can be read now, and
 * for the settings that give a text its meaning? */
static bool
unit_stands(const struct sql_session *session, const struct plan_unit *unit,
            const struct catalog *catalog)
{
    /* The upper half of the counters stands for the SET clauses of running routines. */
    const uint64_t styles = session->settings.style_changes;
    const uint64_t ignored = unit->keeps_literals && styles >> 32 == unit->style_changes >> 32
                                 ? styles - unit->style_changes
                                 : 0;
    return !unit->is_discarded && catalog_number(unit->catalog) == catalog_number(catalog) &&
           is_for_role(unit, &session->cx) &&
           unit->index_changes == store_index_changes(session->cx.store) &&
           !(session->rng_is_seeded && plan_ignores_seed(unit->plan)) &&
           unit->meaning_changes + ignored == session->settings.meaning_changes;
}

bool
plan_unit_stands(struct sql_session *session, const struct plan_unit *unit)
{
    literals_apply_changes(session);
    return unit_stands(session, unit, session->cx.catalog) &&
           literals_stand(&session->cx, unit);
}

bool
statement_is_query(const struct ast_statement *statement)
{
    return (statement_kind(statement->kind)->flags & STATEMENT_QUERY) != 0;
}

const struct ast_statement *
statement_planned_query(const struct ast_statement *statement)
{
    bool is_explained = statement->kind == AST_EXPLAIN;
    const struct ast_statement *query = is_explained ? statement->explain.statement : statement;
    if (query->kind == AST_DECLARE) {
        query = query->declare.query;
    } else if (query->kind == AST_CALL) {
        query = query->call.query;
    } else if (query->kind == AST_CREATE_AS && (is_explained || query->create_as.has_params)) {
        query = query->create_as.query; /* binding it gives the parameters their types */
    }
    return statement_is_query(query) ? query : NULL;
}

const struct type *
prepared__type_of(struct sql_session *session, uint32_t oid)
{
    return catalog_known_type(session->cx.engine->catalogs, &session->cx, oid);
}

/* The catalog CSN counts neither a transaction's own changes nor temporary objects. */
static bool
is_newest(const struct sql_session *session, const struct catalog *catalog)
{
    const struct catalog *own = session->cx.catalog;
    bool is_own = own != NULL && catalog_number(catalog) == catalog_number(own);
    if (catalog_is_private(catalog) || (own != NULL && catalog_is_private(own))) {
        return is_own;
    }
    return catalog_csn(catalog).v == store_catalog_csn(session->cx.store) &&
           (is_own || !(temporary_used(&session->cx) || catalog_has_temporary(catalog)));
}

bool
prepared__suits_settings(const struct sql_session *session, const struct plan_unit *unit)
{
    return unit->meaning_changes == session->settings.meaning_changes &&
           unit->literals.style_changes == session->settings.style_changes &&
           is_for_role(unit, &session->cx) && !unit->now_was_read && !unit->is_discarded;
}

/* Was it planned for the definitions there are now? If not, what it was found to take and give
 * may be wrong, and may not be put right: names given to it earlier stand for just that. */
bool
prepared__is_current(const struct sql_session *session, const struct sql_prepared *prepared)
{
    for (unsigned i = 0; i < prepared->count; i++) {
        const struct plan_unit *unit = prepared->statements[i].unit;
        if (unit != NULL && (!is_newest(session, unit->catalog) || unit->inherits_params ||
                             !prepared__suits_settings(session, unit))) {
            return false;
        }
    }
    return true;
}

/* 42704 for a type that is not here; 0 (unspecified) is inferred. */
static enum status
check_types(struct sql_session *session, const uint32_t *types, unsigned count,
            struct diag *diag)
{
    for (unsigned i = 0; i < count; i++) {
        if (types[i] != 0 && types[i] != TYPE_UNKNOWN->oid &&
            prepared__type_of(session, types[i]) == NULL) {
            return diag_fail(diag, STATUS_UNSUPPORTED, SQLSTATE_FEATURE_NOT_SUPPORTED,
                             "parameter type with OID %u is not supported", types[i]);
        }
    }
    return STATUS_OK;
}

static bool
ends_transaction(const struct ast_statement *ast)
{
    return ast->kind == AST_TRANSACTION && (ast->transaction.kind == AST_TXN_COMMIT ||
                                            ast->transaction.kind == AST_TXN_ROLLBACK);
}

static void
fill_statements(struct sql_session *session, struct sql_prepared *prepared,
                const struct parsed_script *script, const uint32_t *param_types,
                unsigned param_count)
{
    prepared->count = script->count;
    prepared->statements = arena_array(&prepared->arena, struct compiled, script->count);
    prepared->given_count = param_count;
    prepared->given = arena_array(&prepared->arena, const struct type *, param_count + 1);
    for (unsigned i = 0; i < param_count; i++) {
        prepared->given[i] = prepared__type_of(session, param_types[i]);
    }
    for (unsigned i = 0; i < script->count; i++) {
        struct compiled *compiled = &prepared->statements[i];
        compiled->ast = script->statements[i];
        compiled->params.count = compiled->params.capacity = param_count;
        compiled->params.types =
            arena_array(&prepared->arena, const struct type *, param_count + 1);
        for (unsigned p = 0; p < param_count; p++) {
            bool unknown = param_types[p] == 0 || param_types[p] == TYPE_UNKNOWN->oid;
            compiled->params.types[p] =
                unknown ? TYPE_INVALID : prepared__type_of(session, param_types[p]);
        }
        prepared->needs_primary |= statement__needs_primary(compiled->ast);
        prepared->commits_midway |= i + 1 < prepared->count && ends_transaction(compiled->ast);
    }
}

enum status
prepared_read(struct sql_session *session, const char *text, const uint32_t *param_types,
              unsigned param_count, struct sql_prepared **prepared_out, struct diag *diag)
{
    *prepared_out = NULL;
    size_t size = strlen(text);
    TRY(check_types(session, param_types, param_count, diag));
    struct waiter *waiter = session->waiter;
    if (size > TEXT_BYTES_LONG && waiter->about_to_block != NULL) {
        STATUS_IGNORED(waiter->about_to_block(waiter)); /* the grammar cannot be interrupted */
    }
    struct arena arena;
    arena_init(&arena);
    arena.budget_bytes = session->settings.statement_memory_bytes;
    struct sql_prepared *prepared = arena_new(&arena, struct sql_prepared);
    prepared->reference_count = 1;
    prepared->text = arena_strndup(&arena, text, size);
    prepared->text_no = ++session->cache.last_text_no;
    struct parsed_script script = {0};
    struct crash_context scope;
    crash_scope_of_text(session, slice_make(text, size), &scope);
    enum status status = crash_scope_admit(session, diag);
    if (status == STATUS_OK) {
        status = byte_source_parse(session->cx.encoding, prepared->text, &arena, &script, diag);
    }
    crash_context_leave(&scope);
    if (status != STATUS_OK) {
        arena_deinit(&arena);
        return status;
    }
    prepared->long_names = parse_long_names(slice_make(prepared->text, size), &arena);
    prepared->arena = arena;
    fill_statements(session, prepared, &script, param_types, param_count);
    *prepared_out = prepared;
    return STATUS_OK;
}

void
prepared__give_notices(struct sql_session *session, const struct sql_prepared *prepared,
                       struct sql_sink *sink)
{
    for (const struct long_name *cut = prepared->long_names; cut != NULL; cut = cut->next) {
        session_notice(session, sink, "NOTICE", SQLSTATE_NAME_TOO_LONG,
                       "identifier \"%s\" will be truncated to \"%.*s\"", cut->name,
                       cut->kept_bytes, cut->name);
    }
}

void
sql_prepare_notices(struct sql_session *session, const char *name, struct sql_sink *sink)
{
    prepared__give_notices(session, prepared__find(session, name)->prepared, sink);
}

struct sql_prepared *
prepared__within(struct sql_session *session, struct sql_prepared *owner,
                 const struct ast_statement *statement, const uint32_t *param_types,
                 unsigned param_count)
{
    struct arena arena;
    arena_init(&arena);
    struct sql_prepared *prepared = arena_new(&arena, struct sql_prepared);
    prepared->reference_count = 1;
    prepared->owner = prepared_ref(owner);
    prepared->text = owner->text;
    prepared->text_no = owner->text_no;
    prepared->arena = arena;
    struct ast_statement **statements =
        arena_array(&prepared->arena, struct ast_statement *, 1);
    statements[0] = (struct ast_statement *)(uintptr_t)statement;
    struct parsed_script script = {.count = 1, .statements = statements};
    fill_statements(session, prepared, &script, param_types, param_count);
    return prepared;
}

struct sql_column *
prepared__columns_of(struct arena *arena, const struct query *query, unsigned *count_out)
{
    bool changes = query->table != NULL;
    unsigned count = changes ? query->returning_count : query->target_count;
    const struct target *targets = changes ? query->returning : query->targets;
    struct sql_column *columns = arena_array(arena, struct sql_column, count + 1);
    *count_out = 0;
    for (unsigned i = 0; i < count; i++) {
        if (targets[i].junk || targets[i].hidden) {
            continue;
        }
        columns[(*count_out)++] = (struct sql_column){.name = targets[i].name,
                                                      .table_id = targets[i].table_id,
                                                      .attribute_no = targets[i].attribute_no,
                                                      .type = targets[i].expr->type,
                                                      .typmod = targets[i].expr->typmod};
    }
    return columns;
}

static enum status
bind_unit(struct sql_context *cx, const struct sql_prepared *prepared,
          const struct compiled *compiled, struct bind_params *params, struct plan_unit *unit)
{
    bool keeps = false;
    TRY(literals_choose(cx, prepared, compiled->unit, &unit->literals, &keeps));
    struct sql_context first = *cx;
    first.style = cx->style != NULL ? &unit->literals.style : NULL;
    first.style_was_read = false;
    first.txn_start_us = unit->literals.now_us;
    if (cx->acting.opener != 0) { /* postponed.h; EXPLAIN takes its policies when it runs */
        first.acting.role = cx->acting.opener;
        cx->acting.opener = compiled->ast->kind == AST_EXPLAIN ? 0 : cx->acting.opener;
    }
    TRY(bind_query(&first, statement_planned_query(compiled->ast), params, &unit->query));
    bind_warn_of_hidden_column(cx, params);
    cx->now_was_read = first.now_was_read;
    unit->style_was_read = first.style_was_read;
    TRY(literals_note_bound(cx, prepared, compiled->unit, keeps, unit));
    if (compiled->ast->kind == AST_CALL) {
        bind_as_call(cx, unit->query);
        unit->outputs = routine_output_columns(unit->query->procedure, &unit->arena);
    }
    if (compiled->ast->kind == AST_DECLARE || compiled->is_cursor) {
        bind_as_cursor(cx, unit->query);
    } else if (compiled->ast->kind == AST_EXPLAIN) {
        unit->query->is_cursor = compiled->ast->explain.statement->kind == AST_DECLARE;
    }
    const unsigned assigned = params->variables != NULL ? params->variables->assigned_param : 0;
    TRY(assigned != 0 ? bind_domain_of_change(cx, unit->query, assigned) : STATUS_OK);
    TRY(query_authorize(cx, unit->query));
    if (assigned != 0) {
        bind_as_change(cx, unit->query, assigned);
    }
    return STATUS_OK;
}

/* The SET clause of a routine gives a search path without a change of the settings. */
static uint64_t
routine_path(const struct sql_session *session)
{
    const char *const *path = session->cx.search_path;
    return path == NULL || path == &session->settings.search_path
               ? 0
               : hash64(slice_from_text(*path), 0);
}

static void
keep_param_types(struct compiled *compiled, const struct bind_params *params,
                 struct arena *arena)
{
    if (params->count > compiled->params.capacity) {
        compiled->params.types = arena_array(arena, const struct type *, params->count);
        compiled->params.capacity = params->count;
    }
    if (params->count > 0) {
        memcpy(compiled->params.types, params->types, params->count * sizeof(*params->types));
    }
    compiled->params.count = params->count;
    if (params->domains != NULL) {
        compiled->described_types = arena_array(arena, const struct type *, params->count);
        for (unsigned i = 0; i < params->count; i++) {
            compiled->described_types[i] = bind_described_param(params, i + 1);
        }
    }
    if (params->former == NULL) {
        return;
    }
    compiled->former_types = arena_array(arena, uint32_t, params->count);
    for (unsigned i = 0; i < params->count; i++) {
        compiled->former_types[i] = type_oid(params->types[i]);
    }
    for (const struct param_note *one = params->former; one != NULL; one = one->next) {
        compiled->former_types[one->no - 1] = type_oid(one->type);
    }
}

static enum status
make_unit_by(struct sql_session *session, struct compiled *compiled,
             struct sql_prepared *prepared, struct bound_names names,
             struct plan_unit **unit_out, struct diag *diag)
{
    struct arena arena;
    arena_init(&arena);
    arena.budget_bytes = session->settings.statement_memory_bytes;
    struct plan_unit *unit = arena_new(&arena, struct plan_unit);
    unit->arena = arena;
    unit->reference_count = 1;
    unit->catalog = catalog_ref(session->cx.catalog);
    unit->index_changes = store_index_changes(session->cx.store); /* before it looks at them */
    unit->directory_version = store_directory_version(session->cx.store);
    unit->meaning_changes = session->settings.meaning_changes;
    unit->style_changes = session->settings.style_changes;
    unit->routine_path = routine_path(session);
    unit->acting = session->cx.acting;
    unit->acting.role = sql_role(&session->cx);
    struct sql_context cx = session->cx;
    cx.arena = &unit->arena;
    cx.memory_limit_bytes = arena.budget_bytes;
    cx.diag = diag;
    unit->reads = cx.reads = catalog_reads_new(&cx);
    const struct user_function *routine = compiled->params.routine;
    unit->needs = cx.needs =
        routine != NULL && !routine->is_plpgsql ? plan_needs_new(&cx) : NULL;
    cx.now_was_read = false;
    cx.params = NULL;
    cx.param_count = 0;
    struct bind_params params = compiled->params;
    if (params.count > 0) { /* the binder may grow it: it starts from a copy */
        params.types = arena_array(&unit->arena, const struct type *, params.capacity);
        memcpy(params.types, compiled->params.types, params.count * sizeof(*params.types));
    }
    struct literal_matches matches = {.arena = &unit->arena};
    params.matches = prepared->is_model ? &matches : NULL;
    params.names = unit->needs != NULL || names.is_of_snapshot ? &names : NULL;
    session->cache.planning_count++;
    enum status status = bind_unit(&cx, prepared, compiled, &params, unit);
    if (status == STATUS_OK) {
        status = prepared->is_model
                     ? shapes_plan_model(&cx, prepared, compiled->ast, &matches, unit)
                     : plan_query(&cx, unit->query, &unit->plan);
    }
    session->cache.planning_count--;
    if (status == STATUS_OK && names.is_of_snapshot) {
        status = plan_check_former_names(&cx, &names, unit->plan);
    }
    catalog_reads_finish(cx.reads);
    if (status != STATUS_OK) {
        plan_unit_unref(unit);
        return status;
    }
    plan_unit_describe(unit);
    unit->names.first = names.first;
    unit->is_direct = params.variables != NULL && plan_is_direct(unit->plan);
    unit->now_was_read = cx.now_was_read;
    unit->inherits_params = compiled->unit != NULL && params.count > 0;
    /* A text that is sent again is checked, but not after a SET within the text. */
    unit->keeps_literals = prepared->count == 1 && !plan_has_zoned_constant(unit->plan) &&
                           !plan_lacks_partitions(unit->plan);
    keep_param_types(compiled, &params, &prepared->arena);
    *unit_out = unit;
    return STATUS_OK;
}

/* A call site keeps the meaning of its names, as in PostgreSQL. If its statement is invalid by
 * them, as after DROP COLUMN, the newest names are tried before it is refused, and then those
 * of an older snapshot. A statement is never read by a mixture of names. */
static enum status
make_unit(struct sql_session *session, struct compiled *compiled, struct sql_prepared *prepared,
          struct plan_unit **unit_out, struct diag *diag)
{
    struct bound_names tries[3] = {0};
    unsigned count = 0;
    if (compiled->keeps_plan && compiled->unit != NULL) {
        tries[count++].earlier = &compiled->unit->names;
    }
    count++;
    if (catalog_has_former_names(&session->cx)) {
        tries[count++].is_of_snapshot = true;
    }
    enum status status = make_unit_by(session, compiled, prepared, tries[0], unit_out, diag);
    for (unsigned i = 1; i < count && bound_names_may_help(status, diag); i++) {
        struct diag other = {0};
        tries[i].lacks_relation = strcmp(diag->sqlstate, SQLSTATE_UNDEFINED_TABLE) == 0;
        const enum status again =
            make_unit_by(session, compiled, prepared, tries[i], unit_out, &other);
        if (!bound_names_may_help(again, &other)) {
            status = again;
            *diag = other;
        }
    }
    return status;
}

static bool
same_columns(const struct plan_unit *a, const struct plan_unit *b)
{
    bool same = a->column_count == b->column_count;
    for (unsigned i = 0; same && i < a->column_count; i++) {
        same = a->columns[i].type->oid == b->columns[i].type->oid &&
               a->columns[i].typmod == b->columns[i].typmod &&
               strcmp(a->columns[i].name, b->columns[i].name) == 0;
    }
    return same;
}

/* A statement without a plan gives its parameters no type: the client must have declared all.
 */
static enum status
check_declared(const struct compiled *compiled, struct diag *diag)
{
    for (unsigned i = 0; i < compiled->params.count; i++) {
        if (compiled->params.types[i] == TYPE_INVALID) {
            return diag_fail(diag, STATUS_INVALID, SQLSTATE_INDETERMINATE_DATATYPE,
                             "could not determine data type of parameter $%u", i + 1);
        }
    }
    return STATUS_OK;
}

enum status
prepared_compile(struct sql_session *session, struct sql_prepared *prepared,
                 struct compiled *compiled, struct diag *diag)
{
    literals_apply_changes(session);
    if (compiled->ast->kind == AST_UNSUPPORTED) {
        *diag = *compiled->ast->unsupported;
        return diag->status;
    }
    if (!statement_is_query(compiled->ast) && !compiled->described) {
        TRY(utility__describe(session, prepared, compiled));
        compiled->described = true;
    }
    if (statement_planned_query(compiled->ast) == NULL) {
        return check_declared(compiled, diag);
    }
    struct plan_unit *old = compiled->unit;
    if (old != NULL) {
        plan_unit_outlive(old, session);
    }
    if (old != NULL && plan_unit_stands(session, old) &&
        (!prepared->is_named || old->routine_path == routine_path(session)) &&
        shapes_find_names(session, prepared, compiled)) {
        return STATUS_OK;
    }
    struct plan_unit *unit = NULL;
    TRY(old != NULL && compiled->keeps_plan ? plan_unit_carry(old, session, &unit, diag)
                                            : STATUS_OK);
    if (unit != NULL) {
        plan_unit_unref(old);
        compiled->unit = unit;
        return STATUS_OK;
    }
    TRY(shapes_detach(session, prepared, diag));
    enum status status = make_unit(session, compiled, prepared, &unit, diag);
    for (unsigned i = 0;
         status != STATUS_OK && i < RESTARTS_MAX && session_definitions_moved(session); i++) {
        diag_clear(diag);
        TRY(session_snapshot(session, diag));
        status = make_unit(session, compiled, prepared, &unit, diag);
    }
    TRY(status);
    if (old != NULL && compiled->described && statement_is_query(compiled->ast) &&
        !same_columns(old, unit) && !prepared__allows_result(prepared, unit)) {
        plan_unit_unref(unit);
        return prepared__refuse_changed_result(diag);
    }
    plan_unit_unref(old);
    compiled->unit = unit;
    return STATUS_OK;
}

/* ---- names ---- */
struct named_prepared *
prepared__find(struct sql_session *session, const char *name)
{
    struct named *named = names_find(&session->cache.names, name);
    return named == NULL ? NULL : CONTAINER_OF(named, struct named_prepared, named);
}

struct sql_prepared *
prepared__executed_utility(struct sql_session *session, const struct ast_statement *ast)
{
    struct named_prepared *named = ast->kind == AST_EXECUTE && ast->execute.args.count == 0
                                       ? prepared__find(session, ast->execute.name)
                                       : NULL;
    if (named == NULL || named->prepared->count == 0 ||
        statement_is_query(named->prepared->statements[0].ast)) {
        return NULL;
    }
    struct diag ignored; /* run_init_execute() reports it */
    diag_clear(&ignored);
    return prepared__settle(session, named, &ignored) != STATUS_OK ||
                   named->prepared->statements[0].params.count > 0
               ? NULL
               : named->prepared;
}

void
prepared__remove_name(struct sql_session *session, struct named_prepared *named)
{
    prepared_view_unlist(session, named->named.name);
    names_remove(&session->cache.names, &named->named);
    session->named_bytes -= named->bytes;
    prepared_unref(named->prepared);
    memory_free((char *)(uintptr_t)named->named.name);
    memory_free(named->working_set);
    memory_free(named);
}

void
prepared__close_all(struct sql_session *session)
{
    prepared_view_unlist_all(session);
    struct named *next = names_next(&session->cache.names, NULL);
    for (struct named *named; (named = next) != NULL;) {
        next = names_next(&session->cache.names, named);
        if (named->name[0] != 0) { /* DEALLOCATE ALL spares the unnamed statement */
            prepared__remove_name(session, CONTAINER_OF(named, struct named_prepared, named));
        }
    }
}

size_t
prepared__bytes(const struct sql_prepared *prepared)
{
    size_t bytes = sizeof(struct named_prepared) + prepared->arena.used_bytes;
    for (unsigned i = 0; i < prepared->count; i++) {
        const struct plan_unit *unit = prepared->statements[i].unit;
        bytes += unit == NULL ? 0 : unit->arena.used_bytes;
    }
    return bytes;
}

enum status
session__take_named(struct sql_session *session, size_t bytes, struct diag *diag)
{
    if (session->named_bytes + bytes > NAMED_BYTES_MAX) {
        (void)diag_fail(diag, STATUS_LIMIT, SQLSTATE_OUT_OF_MEMORY, "out of memory");
        diag_detail(diag,
                    "The prepared statements and portals of a session may take up to %zu MiB.",
                    NAMED_BYTES_MAX >> 20);
        return STATUS_LIMIT;
    }
    session->named_bytes += bytes;
    return STATUS_OK;
}

enum status
prepared__add_name(struct sql_session *session, const char *name, struct sql_prepared *prepared,
                   struct diag *diag)
{
    size_t bytes = prepared__bytes(prepared) + strlen(name) + 1;
    enum status status = session__take_named(session, bytes, diag);
    if (status != STATUS_OK) {
        prepared_unref(prepared);
        return status;
    }
    struct named_prepared *named = memory_zalloc_anyway(sizeof(*named));
    named->named.name = memory_strdup_anyway(name);
    named->prepared = prepared;
    named->bytes = bytes;
    named->made_us = name[0] == 0 ? 0 : session__now_us(session);
    names_add(&session->cache.names, &named->named);
    return STATUS_OK;
}

enum status
prepared__replace(struct sql_session *session, struct named_prepared *named,
                  struct sql_prepared *prepared, struct diag *diag)
{
    size_t bytes = MAX(prepared__bytes(prepared) + strlen(named->named.name) + 1, named->bytes);
    enum status status = session__take_named(session, bytes - named->bytes, diag);
    if (status != STATUS_OK) {
        prepared_unref(prepared);
        return status;
    }
    prepared_unref(named->prepared);
    named->prepared = prepared;
    named->bytes = bytes;
    return STATUS_OK;
}

/* ---- the facade ---- */
bool
statement__ends_transaction(const struct ast_statement *statement)
{
    return statement->kind == AST_TRANSACTION &&
           (statement->transaction.kind == AST_TXN_COMMIT ||
            statement->transaction.kind == AST_TXN_ROLLBACK ||
            statement->transaction.kind == AST_TXN_ROLLBACK_TO);
}

/* Binds within the message's transaction; opens an implicit one if there is none. */
static enum status
compile_with_snapshot(struct sql_session *session, struct sql_prepared *prepared,
                      struct diag *diag)
{
    struct compiled *compiled = &prepared->statements[0];
    enum status status = STATUS_OK;
    if (session->transaction.block == BLOCK_NONE) {
        status = session__begin(session, BLOCK_IMPLICIT, diag);
    }
    if (status == STATUS_OK) {
        status = session_snapshot(session, diag);
    }
    if (status == STATUS_OK) {
        session->cx.diag = diag;
        status = prepared_compile(session, prepared, compiled, diag);
    }
    if (status != STATUS_OK) {
        return session__confirm_snapshot(session, compiled->ast, status, diag);
    }
    compiled->described = true;
    return STATUS_OK;
}

enum status
prepared__renew(struct sql_session *session, struct sql_prepared *prepared, struct diag *diag)
{
    const struct compiled *compiled = &prepared->statements[0];
    if (compiled->unit == NULL) {
        return STATUS_OK;
    }
    bool needs_snapshot =
        session->transaction.block != BLOCK_NONE && session->transaction.repeatable_read &&
        !session->transaction.snapshot_taken && statement_is_query(compiled->ast);
    const struct catalog *catalog = session->cx.catalog;
    if (!needs_snapshot && catalog != NULL && unit_stands(session, compiled->unit, catalog) &&
        !session_definitions_moved(session)) {
        return STATUS_OK;
    }
    TRY(session__await_read(session, compiled->ast, diag));
    return compile_with_snapshot(session, prepared, diag);
}

void
prepared__try_renew(struct sql_session *session, struct sql_prepared *prepared)
{
    if (session->transaction.block == BLOCK_FAILED || prepared__is_current(session, prepared)) {
        return;
    }
    struct diag ignored, *outer = session->cx.diag;
    struct aside aside;
    struct crash_context scope;
    diag_clear(&ignored);
    crash_scope_of_statement(session, prepared, &prepared->statements[0], &scope);
    session__step_aside(session, &aside);
    if (crash_scope_admit(session, &ignored) == STATUS_OK) {
        STATUS_IGNORED(prepared__renew(session, prepared, &ignored)); /* a run reports it */
    }
    session__step_back(session, &aside);
    crash_context_leave(&scope);
    session->cx.diag = outer;
}

static enum status
compile_in_transaction(struct sql_session *session, struct sql_prepared *prepared,
                       struct diag *diag)
{
    struct compiled *compiled = &prepared->statements[0];
    if (session->transaction.block == BLOCK_FAILED) {
        return statement__ends_transaction(compiled->ast) ? check_declared(compiled, diag)
                                                          : session__refuse_failed_block(diag);
    }
    if (statement_planned_query(compiled->ast) == NULL && compiled->ast->kind != AST_EXECUTE) {
        session->cx.diag = diag;
        return prepared_compile(session, prepared, compiled, diag);
    }
    if (compiled->unit != NULL && prepared->model == NULL && session->cx.catalog != NULL &&
        unit_stands(session, compiled->unit, session->cx.catalog)) {
        return STATUS_OK; /* checked again when it runs */
    }
    return compile_with_snapshot(session, prepared, diag);
}

/* As prepared__find_or_parse(), for definitions as fresh as the session's reads must be. */
static enum status
parse_fresh(struct sql_session *session, const struct wanted_text *wanted,
            struct sql_prepared **prepared_out, struct diag *diag)
{
    TRY(prepared__find_or_parse(session, wanted, prepared_out, diag));
    struct sql_prepared *prepared = *prepared_out;
    if (prepared->count != 1) {
        return STATUS_OK;
    }
    TRY(session__await_read(session, prepared->statements[0].ast, diag));
    if (!session->read_awaited || prepared__is_current(session, prepared)) {
        return STATUS_OK;
    }
    prepared_unref(prepared);
    return prepared__find_or_parse(session, wanted, prepared_out, diag);
}

static enum status
compile_admitted(struct sql_session *session, struct sql_prepared *prepared, struct diag *diag)
{
    struct crash_context scope;
    crash_scope_of_statement(session, prepared, &prepared->statements[0], &scope);
    enum status status = crash_scope_admit(session, diag);
    status = status == STATUS_OK ? compile_in_transaction(session, prepared, diag) : status;
    crash_context_leave(&scope);
    return status;
}

enum status
prepared__copy_with_types(struct sql_session *session, const struct sql_prepared *prepared,
                          const uint32_t *types, unsigned count, struct sql_prepared **copy_out,
                          struct diag *diag)
{
    const struct ast_statement *ast = prepared->statements[0].ast;
    struct sql_prepared *copy = NULL;
    TRY(session__await_read(session, ast, diag));
    if (prepared->owner == NULL) {
        TRY(prepared_read(session, prepared->text, types, count, &copy, diag));
    } else {
        TRY(check_types(session, types, count, diag));
        copy = prepared__within(session, prepared->owner, ast, types, count);
    }
    copy->is_named = prepared->is_named;
    copy->first_literals = prepared->first_literals;
    enum status status = compile_admitted(session, copy, diag);
    copy->first_literals = NULL;
    if (status != STATUS_OK) {
        prepared_unref(copy);
        return status;
    }
    *copy_out = copy;
    return STATUS_OK;
}

/* A table that took the place of one of these would be empty for the snapshot. */
static enum status
keep_for_snapshot(struct sql_session *session, const struct sql_prepared *prepared,
                  struct diag *diag)
{
    const struct plan_unit *unit = prepared->statements[0].unit;
    session->cx.diag = diag;
    return unit != NULL && session->transaction.txn != NULL &&
                   session->transaction.repeatable_read && session->transaction.snapshot_taken
               ? prepared__hold_tables(&session->cx, unit->plan)
               : STATUS_OK;
}

/* A named statement keeps its own reading of its literals, so it shares no such plan. */
static enum status
compile_for_name(struct sql_session *session, struct sql_prepared **prepared_io,
                 const uint32_t *param_types, unsigned param_count, struct diag *diag)
{
    struct sql_prepared *shared = *prepared_io;
    const struct compiled *compiled = &shared->statements[0];
    if (compiled->unit != NULL && compiled->unit->style_was_read) {
        enum status status =
            prepared_read(session, shared->text, param_types, param_count, prepared_io, diag);
        prepared_unref(shared);
        TRY(status);
    }
    struct sql_prepared *prepared = *prepared_io;
    prepared->is_named = true;
    TRY(compile_admitted(session, prepared, diag));
    const struct plan_unit *unit = prepared->statements[0].unit;
    if (unit != NULL && unit->style_was_read && prepared->is_cached) {
        prepared__forget_text(session, prepared);
    }
    return STATUS_OK;
}

/* `signature` is NULL for a client's own Parse. */
static enum status
prepare(struct sql_session *session, const char *name, const char *text,
        const uint32_t *param_types, unsigned param_count, const char *signature,
        struct diag *diag)
{
    bool is_repeated = signature != NULL;
    sql_activity_begin(session, text, ACTIVITY_RUNS);
    sql_start_clock(session);
    if (name[0] == 0) {
        sql_prepared_close(session, name);
    }
    const struct wanted_text wanted = {text, param_types, param_count, name[0] == 0};
    struct sql_prepared *prepared = NULL;
    enum status status =
        is_repeated ? prepared_read(session, text, param_types, param_count, &prepared, diag)
                    : parse_fresh(session, &wanted, &prepared, diag);
    if (status == STATUS_OK && prepared->count > 1) {
        status = diag_fail(diag, STATUS_INVALID, SQLSTATE_SYNTAX_ERROR,
                           "cannot insert multiple commands into a prepared statement");
    }
    if (status == STATUS_OK && prepared->count == 1 && !is_repeated) {
        status = name[0] == 0
                     ? compile_admitted(session, prepared, diag)
                     : compile_for_name(session, &prepared, param_types, param_count, diag);
        status = status == STATUS_OK ? keep_for_snapshot(session, prepared, diag) : status;
    }
    if (status == STATUS_OK && name[0] != 0 && prepared__find(session, name) != NULL) {
        status = diag_fail(diag, STATUS_INVALID, SQLSTATE_DUPLICATE_PREPARED_STATEMENT,
                           "prepared statement \"%s\" already exists", name);
    }
    if (status != STATUS_OK) {
        prepared_unref(prepared);
    } else if (is_repeated) {
        status = prepared__add_repeated(session, name, prepared, NULL, signature, diag);
    } else {
        status = prepared__add_name(session, name, prepared, diag);
    }
    if (status != STATUS_OK) {
        status = failure_as_cancel(session, status, diag);
        session__fail(session);
    }
    sql_stop_clock(session);
    return status;
}

enum status
sql_prepare(struct sql_session *session, const char *name, const char *text,
            const uint32_t *param_types, unsigned param_count, struct diag *diag)
{
    return prepare(session, name, text, param_types, param_count, NULL, diag);
}

enum status
sql_prepare_again(struct sql_session *session, const char *name, const char *text,
                  const uint32_t *param_types, unsigned param_count, const char *signature,
                  struct diag *diag)
{
    return prepare(session, name, text, param_types, param_count, signature, diag);
}

enum status
prepared__get(struct sql_session *session, const char *name, struct sql_prepared **prepared_out,
              struct diag *diag)
{
    *prepared_out = NULL;
    struct named_prepared *named = prepared__find(session, name);
    if (named == NULL) {
        if (name[0] == 0) {
            diag_fail(diag, STATUS_NOT_FOUND, SQLSTATE_INVALID_SQL_STATEMENT_NAME,
                      "unnamed prepared statement does not exist");
        } else {
            diag_fail(diag, STATUS_NOT_FOUND, SQLSTATE_INVALID_SQL_STATEMENT_NAME,
                      "prepared statement \"%s\" does not exist", name);
        }
        session__fail(session);
        return STATUS_NOT_FOUND;
    }
    enum status status = prepared__settle(session, named, diag);
    if (status != STATUS_OK) {
        session__fail(session);
        return status;
    }
    if (named->prepared->repetition != NULL) {
        named->prepared->repetition->is_used = true;
    }
    *prepared_out = named->prepared;
    return STATUS_OK;
}

enum status
sql_prepared_find(struct sql_session *session, const char *name,
                  struct sql_prepared **prepared_out, struct diag *diag)
{
    sql_start_clock(session);
    enum status status = prepared__get(session, name, prepared_out, diag);
    if (status == STATUS_OK) {
        prepared__try_renew(session, *prepared_out);
        prepared__note_described(*prepared_out);
    }
    sql_stop_clock(session);
    return status;
}

void
sql_prepared_describe(struct sql_prepared *prepared, const struct type *const **params_out,
                      unsigned *param_count_out, const struct sql_column **columns_out,
                      unsigned *column_count_out)
{
    *params_out = NULL;
    *param_count_out = 0;
    *columns_out = NULL;
    *column_count_out = 0;
    if (prepared->count == 0) {
        return;
    }
    const struct compiled *compiled = &prepared->statements[0];
    *params_out = compiled_described_types(compiled);
    *param_count_out = compiled->params.count;
    if (compiled->columns != NULL) {
        *columns_out = compiled->columns;
        *column_count_out = compiled->column_count;
    } else if (compiled->unit != NULL && compiled->unit->has_result &&
               statement_is_query(compiled->ast)) {
        *columns_out = compiled->unit->columns;
        *column_count_out = compiled->unit->column_count;
    } else if (compiled->unit != NULL && compiled->unit->outputs != NULL) {
        *columns_out = compiled->unit->outputs;
        *column_count_out = compiled->unit->query->procedure->output_count;
    }
}

void
sql_prepared_close(struct sql_session *session, const char *name)
{
    struct named_prepared *named = prepared__find(session, name);
    prepared_view_unlist(session, name);
    if (named != NULL) {
        prepared__remove_name(session, named);
    }
}
