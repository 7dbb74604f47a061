/* utility.c: statements that are neither queries nor transaction control.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/thread.h"
#include "sql/catalog/conflicts/outdated.h"
#include "sql/catalog/objects/ddl_log.h"
#include "sql/catalog/objects/inheritance.h"
#include "sql/catalog/partition/partition.h"
#include "sql/define/define.h"
#include "sql/define/locked_names.h"
#include "sql/define/tablespace.h"
#include "sql/extensions/extension.h"
#include "sql/func/value_text.h"
#include "sql/session/maintenance/session_checks.h"
#include "sql/session/portal.h"
#include "sql/session/prepared_undo.h"
#include "sql/session/route/statement_route.h"
#include "sql/session/routine/event_triggers.h"
#include "sql/session/routine/routine.h"
#include "sql/session/session_control.h"
#include "sql/session/session_internal.h"
#include "sql/session/session_state.h"
#include "sql/session/statements.h"
#include "sql/session/transaction_modes.h"
#include "sql/settings/extension_list.h"
#include "sql/settings/options.h"
#include "sql/sql_move.h"
#include "sql/types/datetime.h"
#include "sql/types/postgres_names.h"
#include "storage/txn/snapshot.h"

#include <stdio.h>
#include <strings.h>

#define YIELDS_MAX 8U /* then a statement takes its chance like others, and so comes through */

/* ---- SET, SHOW ---- */
static enum status
apply_setting(struct sql_session *session, const char *name, const char *value, bool is_local)
{
    bool is_first = false;
    bool names_role = value != NULL && settings_role_id(name) != SETTING_COUNT;
    TRY(names_role ? session_await_names(session) : STATUS_OK);
    TRY(ddl__check_default_tablespace(session, name, value));
    bool looks_up = session__guards_setting(name) || extension_setting(name) != NULL;
    TRY(looks_up ? session_begin_lookup(session, &is_first) : STATUS_OK);
    TRY(settings_check_of_extension(&session->cx, name, &value));
    TRY(session__set(&session->cx, name, value, is_local ? SCOPE_LOCAL : SCOPE_SESSION));
    session_end_lookup(session, is_first);
    /* The router repeats the text of a SET. It does not see one in a routine. And 'ISO' keeps
     * the order of day and month, so that text is not the whole value. */
    bool is_unseen = session->routines.call != NULL && settings_role_id(name) == SETTING_COUNT;
    if (!is_local && (is_unseen || (value != NULL && strcasecmp(name, "datestyle") == 0))) {
        session__note_configured(session, name);
    }
    session__pass_lock_timeout(session);
    return STATUS_OK;
}

/* SET x TO a, b: one text. Names of schemas are quoted: SET search_path = '' names one schema
 * with an empty name, which does not exist. */
const char *
set_statement_text(struct arena *arena, const struct ast_set *set)
{
    bool quotes = strcasecmp(set->name, "search_path") == 0;
    struct buf text = BUF_EMPTY;
    for (unsigned i = 0; i < set->value_count; i++) {
        buf_append_text(&text, i == 0 ? "" : ", ");
        if (quotes && !set->values[i].is_number) {
            catalog_quote_identifier(set->values[i].text, &text);
        } else {
            buf_append_text(&text, set->values[i].text);
        }
    }
    const char *joined = arena_strndup(arena, text.data, text.size);
    buf_deinit(&text);
    return joined;
}

static enum status
set_defaults(struct sql_session *session, const struct ast_transaction_modes *modes)
{
    if (modes->isolation != AST_ISOLATION_DEFAULT) {
        const char *level =
            modes->isolation == AST_ISOLATION_SERIALIZABLE      ? "serializable"
            : modes->isolation == AST_ISOLATION_REPEATABLE_READ ? "repeatable read"
            : modes->isolation == AST_ISOLATION_READ_COMMITTED  ? "read committed"
                                                                : "read uncommitted";
        TRY(apply_setting(session, "default_transaction_isolation", level, false));
    }
    if (modes->deferrable != AST_CHOICE_DEFAULT) {
        TRY(apply_setting(session, "default_transaction_deferrable",
                          modes->deferrable == AST_CHOICE_YES ? "on" : "off", false));
    }
    if (modes->read_only != AST_CHOICE_DEFAULT) {
        TRY(apply_setting(session, "default_transaction_read_only",
                          modes->read_only == AST_CHOICE_YES ? "on" : "off", false));
    }
    return STATUS_OK;
}

static enum status
set_transaction(struct sql_session *session, const struct ast_set *set, struct sql_sink *sink)
{
    if (set->kind == AST_SET_SNAPSHOT && set->local) {
        return diag_fail(session->cx.diag, STATUS_UNSUPPORTED, SQLSTATE_FEATURE_NOT_SUPPORTED,
                         "SET LOCAL TRANSACTION SNAPSHOT is not implemented");
    }
    if (!session_in_block(session)) {
        session_notice(session, sink, "WARNING", SQLSTATE_NO_ACTIVE_SQL_TRANSACTION,
                       "SET TRANSACTION can only be used in transaction blocks");
    }
    return set->kind == AST_SET_SNAPSHOT
               ? session__import_snapshot(session, set->values[0].text)
               : session__set_modes(session, &set->modes, session->cx.diag);
}

static enum status
read_isolation(struct sql_context *cx, const char *name, const char *value,
               enum ast_isolation *isolation_out)
{
    *isolation_out = transaction_modes_level_named(value);
    if (*isolation_out != AST_ISOLATION_DEFAULT) {
        return STATUS_OK;
    }
    diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_INVALID_PARAMETER_VALUE,
              "invalid value for parameter \"%s\": \"%s\"", name, value);
    diag_hint(cx->diag, "Available values: serializable, repeatable read, read committed, read "
                        "uncommitted.");
    return STATUS_INVALID;
}

static enum status
read_choice(struct sql_context *cx, const char *name, const char *value,
            enum ast_choice *choice_out)
{
    struct ast_option as_option = {.name = name, .value = value};
    bool on = true;
    if (option_bool(cx, &as_option, &on) != STATUS_OK) {
        diag_clear(cx->diag);
        return diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_INVALID_PARAMETER_VALUE,
                         "parameter \"%s\" requires a Boolean value", name);
    }
    *choice_out = on ? AST_CHOICE_YES : AST_CHOICE_NO;
    return STATUS_OK;
}

enum status
session__set_mode_by_name(struct sql_context *cx, const char *name, const char *value,
                          bool *is_mode_out)
{
    struct ast_transaction_modes modes = {0};
    bool isolation = strcasecmp(name, "transaction_isolation") == 0;
    *is_mode_out = isolation || strcasecmp(name, "transaction_read_only") == 0;
    if (!*is_mode_out) {
        return STATUS_OK;
    }
    TRY(isolation ? read_isolation(cx, name, value, &modes.isolation)
                  : read_choice(cx, name, value, &modes.read_only));
    return session__set_modes(cx->session, &modes, cx->diag);
}

enum status
session_read_mode_clause(struct sql_context *cx, const char *name, const char *value,
                         bool *read_only_io)
{
    struct ast_transaction_modes modes = {0};
    if (value == NULL) {
        return STATUS_OK;
    }
    TRY(strcasecmp(name, "transaction_isolation") == 0
            ? read_isolation(cx, name, value, &modes.isolation)
            : read_choice(cx, name, value,
                          strcasecmp(name, "transaction_read_only") == 0 ? &modes.read_only
                                                                         : &modes.deferrable));
    *read_only_io |= modes.read_only == AST_CHOICE_YES;
    return session__check_late_modes(cx->session, &modes, cx->diag);
}

static bool
takes_list(const char *name)
{
    return strcasecmp(name, "search_path") == 0 || strcasecmp(name, "datestyle") == 0 ||
           strcasecmp(name, "plpgsql.extra_errors") == 0 ||
           strcasecmp(name, "plpgsql.extra_warnings") == 0;
}

static enum status
check_one_value(struct sql_context *cx, const struct ast_set *set)
{
    const char *name = settings_name(&cx->session->settings, set->name);
    bool is_unknown = name == NULL && strchr(set->name, '.') == NULL; /* refused later */
    if (set->value_count <= 1 || is_unknown || takes_list(set->name)) {
        return STATUS_OK;
    }
    return diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_INVALID_PARAMETER_VALUE,
                     "SET %s takes only one argument", name != NULL ? name : set->name);
}

/* The fields of INTERVAL '1' HOUR tell what its text means. The setting takes no fields. */
static enum status
zone_interval_text(struct sql_context *cx, const struct ast_set_value *given,
                   const char **text_out)
{
    struct value_source source = {TYPE_INTERVAL, -1, slice_from_text(given->text)};
    struct value value;
    if (given->interval->modifier_count > 0) {
        TRY(type_read_typmod(TYPE_INTERVAL, given->interval->modifiers,
                             given->interval->modifier_count, &source.typmod, cx->diag));
    }
    TRY(value_read(cx, &source, cx->arena, &value, cx->diag));
    TRY(value_apply_typmod(TYPE_INTERVAL, source.typmod, true, &value, cx->arena, cx->diag));
    struct buf text = BUF_EMPTY;
    interval_to_text(&value.interval, NULL, &text);
    *text_out =
        arena_printf(cx->arena, "INTERVAL '%.*s'", (int)text.size, (const char *)text.data);
    buf_deinit(&text);
    return STATUS_OK;
}

enum status
set_statement_value(struct sql_context *cx, const struct ast_set *set, const char **value_out)
{
    const char *current;
    if (set->kind == AST_SET_VALUE && set->values[0].interval != NULL) {
        return zone_interval_text(cx, &set->values[0], value_out);
    }
    *value_out = set->kind == AST_SET_VALUE ? set_statement_text(cx->arena, set) : NULL;
    if (set->kind != AST_SET_CURRENT) {
        return STATUS_OK;
    }
    TRY(session__read_setting(cx, set->name, &current));
    if (current == NULL) {
        return postgres_refuse_setting(set->name, cx->diag);
    }
    *value_out = arena_strdup(cx->arena, current);
    return STATUS_OK;
}

static enum status
set_to_value(struct sql_session *session, const struct ast_set *set)
{
    const char *value;
    TRY(check_one_value(&session->cx, set));
    TRY(set_statement_value(&session->cx, set, &value));
    return apply_setting(session, set->name, value, set->local);
}

static enum status
set_from_current(struct sql_session *session, const struct ast_set *set)
{
    const char *value;
    bool is_first = false, is_mode;
    const bool looks_up =
        settings_is_restricted(set->name) || extension_setting(set->name) != NULL;
    TRY(looks_up ? session_begin_lookup(session, &is_first) : STATUS_OK);
    TRY(set_statement_value(&session->cx, set, &value));
    session_end_lookup(session, is_first);
    TRY(session__set_mode_by_name(&session->cx, set->name, value, &is_mode));
    if (is_mode) {
        return STATUS_OK;
    }
    TRY(apply_setting(session, set->name, value, set->local));
    if (!set->local && settings_role_id(set->name) == SETTING_COUNT) {
        session__note_configured(session, set->name); /* the text does not have the value */
    }
    return STATUS_OK;
}

static enum status
reset_all(struct sql_session *session)
{
    struct settings *settings = &session->settings;
    const size_t mark = settings_mark(settings);
    TRY(session__check_may_set(&session->cx, "all"));
    settings_reset_all(settings, true);
    if (session->cx.search_path != &settings->search_path) { /* that of a SET clause */
        TRY(session__set(&session->cx, "search_path", NULL, SCOPE_SESSION));
    }
    for (size_t i = mark; session->routines.call != NULL && i < settings_mark(settings); i++) {
        session__note_configured(session,
                                 settings_as_change(settings, settings->undo[i].slot).name);
    }
    session__pass_lock_timeout(session);
    return STATUS_OK;
}

enum status
statement_set(struct sql_session *session, struct run *run, struct sql_sink *sink,
              struct sql_result *result)
{
    UNUSED(result);
    const struct ast_set *set = &run->compiled->ast->set;
    if (set->local && !session_in_block(session)) {
        session_notice(session, sink, "WARNING", SQLSTATE_NO_ACTIVE_SQL_TRANSACTION,
                       "SET LOCAL can only be used in transaction blocks");
    }
    bool is_mode = false;
    if (set->kind == AST_SET_VALUE && set->value_count == 1) {
        TRY(session__set_mode_by_name(&session->cx, set->name, set->values[0].text, &is_mode));
    }
    if (is_mode) {
        return STATUS_OK;
    }
    switch (set->kind) {
    case AST_SET_VALUE:
        return set_to_value(session, set);
    case AST_SET_DEFAULT:
    case AST_SET_RESET:
        return apply_setting(session, set->name, NULL, set->local);
    case AST_SET_CURRENT:
        return set_from_current(session, set);
    case AST_SET_RESET_ALL:
        return reset_all(session);
    case AST_SET_TRANSACTION:
    case AST_SET_SNAPSHOT:
        return set_transaction(session, set, sink);
    case AST_SET_SESSION_CHARACTERISTICS:
        return set_defaults(session, &set->modes);
    }
    return STATUS_OK;
}

static enum status
show_one(void *arg, const char *name, const char *value, const char *about)
{
    const char *const values[] = {name, value, about};
    return text_rows__send(arg, values);
}

enum status
statement_show(struct sql_session *session, struct run *run, struct sql_sink *sink,
               struct sql_result *result)
{
    UNUSED(result);
    const struct ast_show *show = &run->compiled->ast->show;
    struct text_rows rows;
    const char *value;
    bool is_all = strcmp(show->name, "all") == 0, is_first = false, reads_all = false;
    if (is_all || settings_is_restricted(show->name) || extension_setting(show->name) != NULL ||
        strcmp(show->name, setting_table[SETTING_MAINTENANCE_MODE].name) == 0) {
        TRY(session_begin_lookup(session, &is_first));
        TRY(session__read_maintenance(session, session->cx.diag));
        TRY(session__reads_all_settings(&session->cx, &reads_all));
    }
    TRY(session__read_setting(&session->cx, show->name, &value));
    if (is_all) {
        static const char *const names[] = {"name", "setting", "description"};
        const struct settings *settings = session__current_settings(session);
        text_rows__init(&rows, sink, &session->cx, names, 3);
        TRY(settings_each(settings, reads_all, show_one, &rows));
        TRY(settings_each_of_extensions(&session->cx, settings, show_one, &rows));
    }
    session_end_lookup(session, is_first);
    if (is_all) {
        return STATUS_OK;
    }
    if (value == NULL) {
        return postgres_refuse_setting(show->name, session->cx.diag);
    }
    const char *name = settings_name(&session->settings, show->name);
    text_rows__init(&rows, sink, &session->cx, &name, 1);
    return text_rows__send(&rows, &value);
}

/* ---- PREPARE, EXECUTE, DEALLOCATE, DISCARD ---- */
enum status
prepared__hold_tables(struct sql_context *cx, const struct plan *plan)
{
    for (unsigned i = 0; plan_locked_object(plan, i).v != 0; i++) {
        const struct table_def *table;
        TRY(catalog_find_table_by_id(cx, plan_locked_object(plan, i), &table));
        bool is_guarded = table != NULL && table->partitioning == NULL &&
                          table->parent.v != 0 &&
                          table_lock_held(cx->txn, table->parent, TABLE_LOCK_ACCESS_SHARE);
        if (table != NULL && !is_guarded) {
            TRY(table_lock(cx->txn, table->id, TABLE_LOCK_ACCESS_SHARE, LOCK_WAIT, cx->diag));
        }
    }
    return STATUS_OK;
}

enum status
prepared__declared_types(struct sql_session *session, const struct ast_prepare *prepare,
                         uint32_t *types_out, struct diag *diag)
{
    if (session->transaction.block == BLOCK_NONE) {
        TRY(session__begin(session, BLOCK_IMPLICIT, diag));
    }
    TRY(session__await_read(session, prepare->statement, diag));
    TRY(session_snapshot(session, diag));
    session->cx.diag = diag;
    for (unsigned i = 0; i < prepare->type_count; i++) {
        const struct type *type;
        int32_t typmod;
        TRY(bind_variable_type_name(&session->cx, &prepare->types[i], &type, &typmod));
        types_out[i] = type->oid;
    }
    return STATUS_OK;
}

enum status
statement_prepare(struct sql_session *session, struct run *run, struct sql_sink *sink,
                  struct sql_result *result)
{
    UNUSED(sink);
    UNUSED(result);
    const struct ast_prepare *prepare = &run->compiled->ast->prepare;
    struct sql_context *cx = &session->cx;
    if (prepared__find(session, prepare->name) != NULL) {
        return diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_DUPLICATE_PREPARED_STATEMENT,
                         "prepared statement \"%s\" already exists", prepare->name);
    }
    if (prepare->statement->kind == AST_UNSUPPORTED) {
        *cx->diag = *prepare->statement->unsupported;
        return STATUS_UNSUPPORTED;
    }
    if (!statement_is_query(prepare->statement)) {
        return diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_SYNTAX_ERROR,
                         "utility statements cannot be prepared");
    }
    if (session->cache.repeated_signature != NULL) { /* by a router, for an earlier unit */
        return prepared__add_repeated(
            session, prepare->name,
            prepared__within(session, run->prepared, prepare->statement, NULL, 0), prepare,
            session->cache.repeated_signature, cx->diag);
    }
    bool is_up_to_date = session__catch_up(session);
    uint32_t *types = arena_array(cx->arena, uint32_t, prepare->type_count + 1);
    TRY(prepared__declared_types(session, prepare, types, cx->diag));
    struct sql_prepared *prepared = prepared__within(session, run->prepared, prepare->statement,
                                                     types, prepare->type_count);
    prepared->is_named = true;
    enum status status =
        prepared_compile(session, prepared, &prepared->statements[0], cx->diag);
    if (status == STATUS_OK && session->transaction.block == BLOCK_OPEN) {
        status = prepared__hold_tables(cx, prepared->statements[0].unit->plan);
    }
    if (status != STATUS_OK) {
        prepared_unref(prepared);
        return status;
    }
    prepared->statements[0].described = true;
    prepared->has_tentative_types = !is_up_to_date;
    prepared_undo_note(session, prepare->name);
    return prepared__add_name(session, prepare->name, prepared, cx->diag);
}

/* The arguments of an EXECUTE. Each runs once, though it may be cast for two variants of the
 * statement. */
struct arguments {
    const struct ast_execute *execute;
    struct expr **exprs;       /* NULL until it is bound; a constant once it has run */
    const struct type **types; /* of its value; NULL until it has been cast */
    struct value *values;
    bool failed_for_good; /* another attempt would repeat an effect */
};

/* Replaces the argument by its value. `cast` is the argument as its parameter's type. */
static enum status
evaluate_argument(struct sql_context *cx, const struct expr *cast, struct expr **expr_io)
{
    /* The fields of a row get their types only from the cast. */
    const struct expr *own = (*expr_io)->type == TYPE_RECORD ? cast : *expr_io;
    *expr_io = arena_new(cx->arena, struct expr);
    **expr_io = (struct expr){.kind = EXPR_CONST, .type = own->type, .typmod = own->typmod};
    return expr_evaluate(cx, own, &(*expr_io)->constant);
}

/* Gives NULL for an argument that has its value already. */
static enum status
cast_argument(struct sql_context *cx, struct arguments *args, unsigned no,
              const struct type *type, struct expr **cast_out)
{
    *cast_out = NULL;
    if (args->exprs[no] == NULL) {
        TRY(bind_execute_argument(cx, args->execute->args.items[no], &args->exprs[no]));
    }
    return args->types[no] == type ? STATUS_OK
                                   : bind_execute_cast(cx, args->exprs[no], no, type, cast_out);
}

static enum status
run_argument(struct sql_context *cx, struct arguments *args, unsigned no,
             const struct type *type, struct expr *cast)
{
    struct expr **expr = &args->exprs[no];
    if ((*expr)->kind != EXPR_CONST) {
        const enum status status = evaluate_argument(cx, cast, expr);
        args->failed_for_good = status != STATUS_OK;
        TRY(status);
        TRY(bind_execute_cast(cx, *expr, no, type, &cast));
    }
    const uint64_t write_count = txn_write_count(cx->txn);
    const enum status status = expr_evaluate(cx, cast, &args->values[no]);
    args->failed_for_good = status != STATUS_OK && txn_write_count(cx->txn) != write_count;
    args->types[no] = status == STATUS_OK ? type : NULL;
    return status;
}

static enum status
run_init_with_args(struct sql_session *session, struct sql_prepared *prepared,
                   struct arguments *args, struct run *run_out)
{
    struct sql_context *cx = &session->cx;
    struct compiled *compiled = &prepared->statements[0];
    const unsigned count = compiled->params.count;
    const struct type **types = arena_array(cx->arena, const struct type *, count + 1);
    struct expr **casts = arena_array(cx->arena, struct expr *, count + 1);
    for (unsigned i = 0; i < count; i++) { /* no argument runs unless all fit */
        types[i] = compiled->params.types[i];
        TRY(bind_renew_type(cx, &types[i]));
        TRY(cast_argument(cx, args, i, types[i], &casts[i]));
    }
    for (unsigned i = 0; i < count; i++) {
        TRY(casts[i] == NULL ? STATUS_OK : run_argument(cx, args, i, types[i], casts[i]));
    }
    run_init(run_out, session, prepared, compiled, cx->arena);
    run_out->counted_name = args->execute->name;
    run_out->cx.params = args->values;
    run_out->cx.param_types = args->types;
    run_out->cx.param_count = count;
    return STATUS_OK;
}

/* Arguments that do not suit the statement may suit its variant with other types. */
static enum status
run_init_retyped(struct sql_session *session, struct sql_prepared *prepared,
                 const struct ast_execute *execute, struct run *run_out)
{
    struct arena *arena = session->cx.arena;
    const unsigned count = execute->args.count;
    struct arguments args = {.execute = execute,
                             .exprs = arena_array(arena, struct expr *, count + 1),
                             .types = arena_array(arena, const struct type *, count + 1),
                             .values = arena_array(arena, struct value, count + 1)};
    enum status status = run_init_with_args(session, prepared, &args, run_out);
    struct sql_prepared *retyped = status == STATUS_OK || args.failed_for_good
                                       ? NULL
                                       : prepared__retyped(session, prepared, session->cx.diag);
    if (retyped != NULL) {
        diag_clear(session->cx.diag);
        status = run_init_with_args(session, retyped, &args, run_out);
        prepared_unref(retyped);
    }
    return status;
}

enum status
run_init_execute(struct sql_session *session, const struct ast_execute *execute,
                 struct run *run_out)
{
    struct sql_context *cx = &session->cx;
    struct named_prepared *named = prepared__find(session, execute->name);
    if (named == NULL) {
        diag_fail(cx->diag, STATUS_NOT_FOUND, SQLSTATE_INVALID_SQL_STATEMENT_NAME,
                  "prepared statement \"%s\" does not exist", execute->name);
        return cx->diag->status;
    }
    TRY(prepared__settle(session, named, cx->diag));
    named->use_count++;
    struct sql_prepared *prepared = named->prepared;
    if (prepared->count == 0) {
        run_init(run_out, session, prepared, NULL, cx->arena);
        return STATUS_OK;
    }
    struct compiled *compiled = &prepared->statements[0];
    unsigned count = compiled->params.count;
    if (count > 0 && execute->args.count != count) { /* else PostgreSQL ignores them */
        diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_SYNTAX_ERROR,
                  "wrong number of parameters for prepared statement \"%s\"", execute->name);
        diag_detail(cx->diag, "Expected %u parameters but got %u.", count, execute->args.count);
        return STATUS_INVALID;
    }
    if (!statement_is_query(compiled->ast)) { /* only the protocol's Parse can have named it */
        return diag_fail(cx->diag, STATUS_UNSUPPORTED, SQLSTATE_FEATURE_NOT_SUPPORTED,
                         "EXECUTE of a utility statement is not supported with parameters, "
                         "EXPLAIN or CREATE TABLE AS");
    }
    TRY(prepared__check_executed(session, prepared, cx->diag));
    prepared_ref(prepared); /* a function among the arguments may deallocate it */
    const enum status status = run_init_retyped(session, prepared, execute, run_out);
    prepared_unref(prepared);
    return status;
}

enum status
statement_execute(struct sql_session *session, struct run *run, struct sql_sink *sink,
                  struct sql_result *result)
{
    struct run inner;
    if (prepared__executed_utility(session, run->compiled->ast) != NULL) {
        /* run__step() has followed as many names as it may. */
        return diag_fail(&result->diag, STATUS_LIMIT, SQLSTATE_STATEMENT_TOO_COMPLEX,
                         "stack depth limit exceeded");
    }
    TRY(run_init_execute(session, &run->compiled->ast->execute, &inner));
    if (inner.compiled != NULL) {
        inner.is_inner = true;
        inner.is_of_script = run->is_of_script;
        run__step(session, &inner, 0, sink, result);
    } else {
        snprintf(result->tag, sizeof(result->tag), "EXECUTE");
    }
    run_close(&inner);
    return result->state == SQL_FAILED ? result->diag.status : STATUS_OK;
}

enum status
statement_deallocate(struct sql_session *session, struct run *run, struct sql_sink *sink,
                     struct sql_result *result)
{
    UNUSED(sink);
    UNUSED(result);
    const char *name = run->compiled->ast->deallocate.name;
    if (name == NULL) {
        prepared_undo_note(session, NULL);
        prepared__close_all(session);
        return STATUS_OK;
    }
    struct named_prepared *named = prepared__find(session, name);
    if (named == NULL) {
        return diag_fail(session->cx.diag, STATUS_NOT_FOUND,
                         SQLSTATE_INVALID_SQL_STATEMENT_NAME,
                         "prepared statement \"%s\" does not exist", name);
    }
    prepared_undo_note(session, name);
    prepared__remove_name(session, named);
    return STATUS_OK;
}

enum status
statement_discard(struct sql_session *session, struct run *run, struct sql_sink *sink,
                  struct sql_result *result)
{
    UNUSED(sink);
    UNUSED(result);
    enum ast_discard_target target = run->compiled->ast->discard.target;
    switch (target) {
    case AST_DISCARD_ALL:
        TRY(session_forbid_block(session, "DISCARD ALL", session->cx.diag));
        TRY(settings_set_role(&session->settings, SETTING_SESSION_AUTHORIZATION, NULL,
                              SCOPE_SESSION, session->cx.diag));
        settings_reset_all(&session->settings, true);
        prepared__close_all(session);
        portal_close_others(session, run);
        advisory_release_session(session);
        TRY(notify_unlisten(session, NULL));
        sql_discard_sequences(session);
        return ddl_discard_temporary(session);
    case AST_DISCARD_SEQUENCES:
        sql_discard_sequences(session);
        return STATUS_OK;
    case AST_DISCARD_PLANS:
        prepared__discard_plans(session);
        return STATUS_OK;
    case AST_DISCARD_TEMP:
        return ddl_discard_temporary(session);
    }
    return STATUS_OK;
}

/* No transaction can be prepared, so a transaction manager that recovers finds none. */
enum status
statement_end_prepared(struct sql_session *session, struct run *run, struct sql_sink *sink,
                       struct sql_result *result)
{
    UNUSED(sink);
    UNUSED(result);
    const struct ast_statement *ast = run->compiled->ast;
    TRY(session_forbid_block(session, ast->tag, session->cx.diag));
    return diag_fail(session->cx.diag, STATUS_NOT_FOUND, SQLSTATE_UNDEFINED_OBJECT,
                     "prepared transaction with identifier \"%s\" does not exist",
                     ast->transaction.savepoint);
}

/* ---- all of them ---- */
enum status
session_forbid_read_only(struct sql_session *session, const char *command)
{
    if (!txn_read_only(session->transaction.txn)) {
        return STATUS_OK;
    }
    return diag_fail(session->cx.diag, STATUS_INVALID, SQLSTATE_READ_ONLY_SQL_TRANSACTION,
                     "cannot execute %s in a read-only transaction", command);
}

static statement_fn *
run_function(enum ast_statement_kind kind)
{
    static statement_fn *const functions[] = {
#define STATEMENT(kind, tag, flags, run) [AST_##kind] = statement_##run,
#define STATEMENT_CORE(kind, tag, flags) [AST_##kind] = NULL,
#include "sql/parse/statements.def"
#undef STATEMENT
#undef STATEMENT_CORE
    };
    ASSERT(functions[kind] != NULL);
    return functions[kind];
}

static enum status
require_superuser(struct sql_session *session, const char *tag)
{
    struct sql_context *cx = &session->cx;
    bool is_first;
    TRY(session_begin_lookup(session, &is_first));
    TRY(access_require_attribute(
        cx, ROLE_SUPERUSER, arena_printf(cx->arena, "must be superuser to execute %s", tag)));
    session_end_lookup(session, is_first);
    return STATUS_OK;
}

/* As in PostgreSQL, these change no row, and so a read-only transaction may run them. */
static bool
is_exempt_from_read_only(struct sql_session *session, const struct ast_statement *ast)
{
    return (ast->kind == AST_VACUUM || ast->kind == AST_ANALYZE || ast->kind == AST_REINDEX ||
            ast->kind == AST_CLUSTER) &&
           txn_read_only(session->transaction.txn);
}

/* Leaves no write behind if the statement fails. */
static enum status
run_in_savepoint(struct sql_session *session, struct run *run, struct sql_sink *sink,
                 struct sql_result *result)
{
    struct savepoint savepoint;
    session__set_savepoint(session, &savepoint, "");
    const enum status status =
        run_function(run->compiled->ast->kind)(session, run, sink, result);
    if (status != STATUS_OK) {
        session__rollback_to(session, &savepoint, true);
    }
    session__release_savepoint(session, &savepoint);
    return status;
}

/* It loses each deadlock, gives back what it has taken, and begins anew when the winner has
 * ended. It fails if the winner needs something that an earlier statement has taken. */
static enum status
run_yielding(struct sql_session *session, struct run *run, struct sql_sink *sink,
             struct sql_result *result)
{
    struct txn *txn = session->transaction.txn;
    for (unsigned i = 0; i < YIELDS_MAX; i++) {
        const bool gave_way = txn_give_way(txn, true);
        enum status status = run_in_savepoint(session, run, sink, result);
        const bool has_lost = status != STATUS_OK &&
                              strcmp(result->diag.sqlstate, SQLSTATE_DEADLOCK_DETECTED) == 0;
        if (has_lost) {
            diag_clear(&result->diag);
            status = txn_await_winner(txn, &result->diag);
        }
        txn_give_way(txn, gave_way);
        if (!has_lost || status != STATUS_OK) {
            return status;
        }
        ddl_log_restart(&session->cx);
        TRY(session_snapshot(session, &result->diag));
    }
    return run_in_savepoint(session, run, sink, result);
}

/* In READ COMMITTED, a definition that has met an outdated one before its first write begins
 * anew. It keeps its locks, so the same change cannot get in its way again. An UNLOCKED one
 * also does so after writes, and once for each change that has come first. */
static enum status
run_until_current(struct sql_session *session, struct run *run, struct sql_sink *sink,
                  struct sql_result *result)
{
    const uint64_t write_count = txn_write_count(session->transaction.txn);
    const enum ast_statement_kind kind = run->compiled->ast->kind;
    const unsigned flags = statement_kind(kind)->flags;
    const bool is_undone = (flags & STATEMENT_UNLOCKED) != 0;
    statement_fn *const attempt = (flags & STATEMENT_YIELDS) != 0 ? run_yielding
                                  : is_undone                     ? run_in_savepoint
                                                                  : run_function(kind);
    for (;;) {
        const struct csn since = txn_snapshot_csn(session->transaction.txn);
        enum status status = attempt(session, run, sink, result);
        if (status == STATUS_OK || !result->diag.is_stale ||
            session->transaction.repeatable_read ||
            (!is_undone && txn_write_count(session->transaction.txn) != write_count) ||
            store_catalog_csn(session->cx.store) <= since.v) {
            return status;
        }
        diag_clear(&result->diag);
        ddl_log_restart(&session->cx);
        TRY(session_snapshot(session, &result->diag));
    }
}

/* After a cancel, a computation gives up with any result, and its caller may not notice. So
 * what a cancelled statement has written must not stay, also in a block, whose COMMIT no longer
 * sees the cancel. An ANALYZE that has committed by itself has no writes left, and succeeds. */
static enum status
check_not_cancelled(struct sql_session *session, struct diag *diag)
{
    const struct txn *txn = session->transaction.txn;
    return waiter_cancelled(session->waiter) && txn != NULL && txn_has_writes(txn)
               ? waiter_report_cancel(session->waiter, diag)
               : STATUS_OK;
}

static enum status
run_definition(struct sql_session *session, struct run *run, struct sql_sink *sink,
               struct sql_result *result)
{
    const struct ast_statement *ast = run->compiled->ast;
    struct watched_command command;
    enum status status = event_triggers_begin(session, ast, &command);
    if (status == STATUS_OK && statement__commits_itself(ast)) {
        status = run_function(ast->kind)(session, run, sink, result);
    } else if (status == STATUS_OK) {
        status = run_until_current(session, run, sink, result);
        status = status == STATUS_OK ? ddl_unblock_indexes(session, ast) : status;
        status = status == STATUS_OK ? check_not_cancelled(session, &result->diag) : status;
    }
    return event_triggers_finish(session, &command, status);
}

void
utility__run(struct sql_session *session, struct run *run, struct sql_sink *sink,
             struct sql_result *result)
{
    const struct ast_statement *ast = run->compiled->ast;
    session->cx.arena = run->cx.arena;
    snprintf(result->tag, sizeof(result->tag), "%s", ast->tag);
    enum status status = STATUS_OK;
    bool is_exempt = is_exempt_from_read_only(session, ast);
    const bool was_lifted = session->lifts_read_only;
    if (is_exempt) {
        txn_set_read_only(session->transaction.txn, false);
        session->lifts_read_only = true;
    }
    bool defines = (statement_kind(ast->kind)->flags & STATEMENT_WRITES) != 0 &&
                   !ddl_skips_extension(session, ast);
    if (defines) {
        status = session_forbid_read_only(session, ast->tag);
        if (status == STATUS_OK) {
            status = session__check_maintenance(session, ast);
        }
        if (status == STATUS_OK && session->transaction.repeatable_read) {
            status = session__check_role_stands(&session->cx);
        }
    }
    if (status == STATUS_OK && (statement_kind(ast->kind)->flags & STATEMENT_ANY_ROLE) == 0) {
        status = require_superuser(session, ast->tag);
    }
    bool may_end_run = statement__commits_itself(ast); /* it may free `run` */
    if (status == STATUS_OK) {
        status = defines ? run_definition(session, run, sink, result)
                         : run_function(ast->kind)(session, run, sink, result);
    }
    session->lifts_read_only = was_lifted;
    if (is_exempt && session->transaction.txn != NULL) {
        txn_set_read_only(session->transaction.txn, true);
    }
    if (status != STATUS_OK) {
        result->state = SQL_FAILED;
        diag_fail(&result->diag, status, SQLSTATE_INTERNAL_ERROR, "%s",
                  status_name(status)); /* unless a layer below has said more */
    }
    if (!may_end_run && result->state != SQL_COPY_IN && result->state != SQL_FAILED) {
        run->finished = true;
    }
}

/* As columns of a utility statement that gives the rows of another statement. */
static void
copy_columns(struct arena *arena, const struct sql_column *from, unsigned count,
             struct compiled *compiled)
{
    struct sql_column *columns =
        from == NULL ? NULL : arena_array(arena, struct sql_column, count + 1);
    for (unsigned i = 0; from != NULL && i < count; i++) {
        columns[i] = from[i];
        columns[i].name = arena_strdup(arena, from[i].name);
    }
    compiled->columns = columns;
    compiled->column_count = count;
}

enum status
utility__describe(struct sql_session *session, struct sql_prepared *prepared,
                  struct compiled *compiled)
{
    const struct ast_statement *ast = compiled->ast;
    struct arena *arena = &prepared->arena;
    static const char *const all[] = {"name", "setting", "description"};
    const char *name = NULL;
    const char *const *names = &name;
    unsigned count = 0;
    if (ast->kind == AST_SHOW && strcmp(ast->show.name, "all") == 0) {
        names = all;
        count = 3;
    } else if (ast->kind == AST_SHOW) {
        name = settings_name(&session->settings, ast->show.name);
        count = 1;
        TRY(name != NULL ? STATUS_OK
                         : postgres_refuse_setting(ast->show.name, session->cx.diag));
    } else if (ast->kind == AST_EXPLAIN) {
        const struct sql_column column = explain__result_column(&ast->explain);
        copy_columns(arena, &column, 1, compiled);
        return STATUS_OK;
    } else if (ast->kind == AST_EXECUTE) {
        TRY(prepared__settle_executed(session, ast, session->cx.diag));
        struct named_prepared *named = prepared__find(session, ast->execute.name);
        if (named != NULL) {
            const struct type *const *params;
            const struct sql_column *executed;
            unsigned param_count;
            sql_prepared_describe(named->prepared, &params, &param_count, &executed, &count);
            copy_columns(arena, executed, count, compiled);
        }
        return STATUS_OK;
    }
    if (ast->kind == AST_FETCH && !ast->fetch.is_move) {
        const struct portal *portal = portal_find(session, ast->fetch.name);
        if (portal != NULL) {
            const struct sql_column *fetched = portal__columns(session, portal, &count);
            copy_columns(arena, fetched, count, compiled);
        }
        return STATUS_OK;
    }
    struct sql_column *columns = arena_array(arena, struct sql_column, count);
    for (unsigned i = 0; i < count; i++) {
        columns[i] = (struct sql_column){.name = names[i], .type = TYPE_TEXT, .typmod = -1};
    }
    compiled->columns = count == 0 ? NULL : columns;
    compiled->column_count = count;
    return STATUS_OK;
}
