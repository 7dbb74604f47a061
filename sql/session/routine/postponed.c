/* postponed.c: see postponed.h. SPDX-License-Identifier: Apache-2.0 */
#include "sql/session/routine/postponed.h"
#include "base/hash.h"
#include "sql/bind/tree_walk.h"
#include "sql/bind/variables.h"
#include "sql/catalog/objects/trigger.h"
#include "sql/session/routine/routine.h"
#include "sql/session/session_control.h"
#include "sql/session/session_state.h"

static void *
copy_array(struct arena *arena, const void *items, unsigned count, size_t item_size)
{
    void *copy = arena_alloc(arena, (count + 1) * item_size);
    return count == 0 ? copy : memcpy(copy, items, count * item_size);
}

/* The routine describes its variables anew for each statement that it runs. */
static struct bind_params
copy_description(struct arena *arena, struct bind_params params)
{
    const unsigned count = params.capacity = params.count;
    params.types = copy_array(arena, params.types, count, sizeof(const struct type *));
    if (params.variables != NULL) {
        struct bind_variables *own = arena_new(arena, struct bind_variables);
        *own = *params.variables;
        own->shapes = copy_array(arena, own->shapes, count, sizeof(const struct row_shape *));
        own->collations = copy_array(arena, own->collations, count, sizeof(uint32_t));
        if (own->system_nos != NULL) {
            own->system_nos = copy_array(arena, own->system_nos, count, sizeof(unsigned));
        }
        own->used = arena_array(arena, bool, count + 1);
        own->used_whole = arena_array(arena, bool, count + 1);
        params.variables = own;
    }
    return params;
}

static void
keep_columns(struct postponed *postponed, struct arena *arena, const struct sql_column *columns,
             unsigned count)
{
    postponed->columns = copy_array(arena, columns, count, sizeof(*columns));
    postponed->column_count = count;
    for (unsigned i = 0; i < count; i++) {
        postponed->columns[i].name = arena_strdup(arena, columns[i].name);
    }
}

/* What the names of a statement stand for, with its views, defaults, checks and policies. */
struct meaning {
    uint64_t hash;
    bool has_temporary, has_transition; /* among its relations */
};

static void
note_word(struct meaning *meaning, uint64_t word)
{
    meaning->hash = hash_word(meaning->hash + 1) ^ word;
}

/* expr_visit_fn */
static void
note_expr(void *arg, struct expr *expr, unsigned depth)
{
    note_word(arg, (uint64_t)expr->kind << 32 | depth);
    note_word(arg, expr->type != NULL ? expr->type->oid : 0);
    if (expr->kind == EXPR_CONST && !expr->constant.is_null) {
        const enum physical physical = expr->type->physical;
        note_word(arg, hash64(physical == PHYSICAL_BYTES
                                  ? expr->constant.bytes
                                  : slice_make(expr->constant.wide, physical_size(physical)),
                              0));
    } else if (expr->kind == EXPR_COLUMN) {
        note_word(arg, (uint64_t)expr->column.range_no << 32 | expr->column.column_no);
    } else if ((expr->kind == EXPR_FUNC || expr->kind == EXPR_SET_CALL) &&
               expr->op.user_call != NULL) {
        note_word(arg, expr->op.user_call->function->func.oid);
    } else if (expr->kind == EXPR_FUNC) {
        note_word(arg, (uint64_t)expr->op.func->oid ^
                           hash64(slice_from_text(expr->op.func->name), 0));
    }
}

/* query_visit_fn, for what query_walk() leaves out. */
static void
note_relations(void *arg, struct query *query)
{
    struct meaning *meaning = arg;
    for (unsigned i = 0; i < query->range_count; i++) {
        const struct table_def *table = query->ranges[i].table;
        if (table != NULL) {
            note_word(meaning, table->id.v);
            meaning->has_temporary |= object_is_temporary(table->id);
            meaning->has_transition |= table->is_transition;
        }
    }
    for (unsigned i = 0; query->defaults != NULL && i < query->table->column_count; i++) {
        if (query->defaults[i] != NULL) {
            expr_walk(query->defaults[i], 0, note_expr, meaning);
        }
    }
    for (unsigned i = 0; i < query->check_count; i++) {
        if (query->checks[i].constraint == NULL && query->checks[i].condition != NULL) {
            expr_walk(query->checks[i].condition, 0, note_expr, meaning);
        }
    }
    query_each_child(query, note_relations, meaning);
}

static struct meaning
meaning_of(const struct plan_unit *unit)
{
    struct meaning meaning = {0};
    if (unit != NULL) {
        note_relations(&meaning, unit->query);
        query_walk(unit->query, 0, note_expr, &meaning);
    }
    return meaning;
}

/* A temporary table that is made after OPEN must not hide a table of the statement. */
static const char *
path_for_later(struct arena *arena, const char *path, const struct meaning *meaning)
{
    return meaning->has_temporary || path[0] == '\0' ? arena_strdup(arena, path)
                                                     : arena_printf(arena, "%s, pg_temp", path);
}

enum status
postponed_open(struct routine_call *call, struct sql_prepared *text, struct arena *arena,
               struct run *run_out, struct postponed **postponed_out)
{
    struct sql_session *session = call->session;
    struct sql_context *cx = &session->cx;
    struct sql_prepared *own =
        prepared__within(session, text, text->statements[0].ast, NULL, 0);
    struct compiled *compiled = &own->statements[0];
    own->place = text->place;
    *postponed_out = NULL;
    run_init(run_out, session, own, compiled, arena);
    prepared_unref(own);
    run_out->started = true;
    compiled->params = copy_description(&own->arena, text->statements[0].params);
    const bool has_transitions =
        call->trigger != NULL && trigger_has_transitions(call->trigger->trigger);
    compiled->params.trigger = has_transitions ? call->trigger : NULL;
    TRY(routine_query__plan_for_later(call, own));

    const struct type *const *types;
    const struct sql_column *columns;
    unsigned type_count, column_count;
    sql_prepared_describe(own, &types, &type_count, &columns, &column_count);
    if (columns == NULL) {
        return STATUS_OK;
    }
    struct postponed *postponed = *postponed_out = arena_new(arena, struct postponed);
    const struct meaning meaning = meaning_of(compiled->unit);
    postponed->meaning = meaning.hash;
    postponed->trigger = meaning.has_transition ? call->trigger : NULL;
    compiled->params.trigger = postponed->trigger;
    postponed->role = sql_role(cx);
    if (compiled->unit != NULL) { /* a new plan reads dates and times as this one has */
        struct literal_basis *literals = arena_new(&own->arena, struct literal_basis);
        *literals = compiled->unit->literals;
        own->first_literals = literals;
    }
    postponed->search_path = path_for_later(arena, routine__search_path(cx), &meaning);
    postponed->types = copy_array(arena, types, type_count, sizeof(const struct type *));
    keep_columns(postponed, arena, columns, column_count);
    run_out->unit = statement_is_query(compiled->ast) ? plan_unit_ref(compiled->unit) : NULL;
    return compiled->unit == NULL ? STATUS_OK : prepared__hold_tables(cx, compiled->unit->plan);
}

struct postponed_call {
    struct routine_call call;
    struct postponed *postponed;
    struct run *run;
};

/* Definitions may have changed since the variables were copied and the columns were told. */
static enum status
check_types(const struct postponed *postponed, const struct routine_query *query,
            struct diag *diag)
{
    const struct bind_params *params = &query->run.compiled->params;
    for (unsigned i = 0; i < params->count; i++) {
        if (params->types[i] != postponed->types[i]) {
            return diag_fail(diag, STATUS_INVALID, SQLSTATE_DATATYPE_MISMATCH,
                             "type of parameter %u has changed since the cursor was opened",
                             i + 1);
        }
    }
    bool is_same = query->column_count == postponed->column_count;
    for (unsigned i = 0; is_same && i < query->column_count; i++) {
        is_same = query->columns[i].type->oid == postponed->columns[i].type->oid;
    }
    return is_same ? STATUS_OK : prepared__refuse_changed_result(diag);
}

static enum status
refuse_fetch(struct diag *diag, const char *what)
{
    diag_fail(diag, STATUS_UNSUPPORTED, SQLSTATE_FEATURE_NOT_SUPPORTED,
              "a first fetch from this cursor %s is not supported", what);
    diag_hint(diag, "Fetch the first row right after OPEN.");
    return STATUS_UNSUPPORTED;
}

/* PostgreSQL runs the plan of OPEN. Where that plan is void, the statement is bound again for
 * the opener, and its privileges are checked for the reader. What other sessions have changed
 * counts as if it had come before OPEN. */
static enum status
plan_again(struct routine_call *call, const struct postponed *postponed, struct run *run)
{
    struct sql_context *cx = &call->session->cx;
    const enum status status = routine_query__plan_for_later(call, run->prepared);
    const bool differs = status == STATUS_OK
                             ? meaning_of(run->compiled->unit).hash != postponed->meaning
                             : strncmp(cx->diag->sqlstate, "42", 2) == 0;
    if (differs && catalog_has_changes(cx->catalog)) {
        diag_clear(cx->diag);
        return refuse_fetch(cx->diag,
                            "after its transaction has changed what the statement means");
    }
    return status;
}

static enum status
spool_rows(struct postponed_call *later, struct routine_query *query)
{
    struct run *run = later->run;
    TRY(check_types(later->postponed, query, run->cx.diag));
    keep_columns(later->postponed, run->cx.arena, query->columns, query->column_count);
    for (;;) {
        struct batch *batch;
        TRY(routine_query__next(query, &batch));
        if (batch == NULL) {
            return STATUS_OK;
        }
        TRY(run_spool_rows(run, batch));
    }
}

/* The statement is bound by the routine's search path, and runs with the reader's. */
static enum status
run_whole(struct routine_call *call)
{
    struct postponed_call *later = CONTAINER_OF(call, struct postponed_call, call);
    struct sql_context *cx = &call->session->cx;
    struct run *run = later->run;
    const char *const *readers_path = cx->search_path;
    if (later->postponed->trigger != NULL) {
        cx->trigger = call->trigger = later->postponed->trigger;
        if (run->cx.trigger == NULL) {
            return refuse_fetch(cx->diag, "after its trigger has returned");
        }
    }
    if (statement_planned_query(run->compiled->ast) != NULL) {
        cx->search_path = &later->postponed->search_path;
        cx->acting.opener = later->postponed->role;
    }
    enum status status = plan_again(call, later->postponed, run);
    if (status != STATUS_OK) {
        cx->search_path = readers_path;
        return status;
    }
    if (!statement_is_query(run->compiled->ast)) { /* opening runs it; a query may be planned */
        cx->acting.opener = 0;
    }
    struct routine_query query;
    status = routine_query__open(&query, call, run->prepared, run->compiled, run->cx.params);
    query.run.cx.acting.opener = cx->acting.opener = 0;
    query.run.cx.search_path = cx->search_path = readers_path;
    run->cx.diag = cx->diag;
    status = status == STATUS_OK ? spool_rows(later, &query) : status;
    routine_query__close(&query);
    return status;
}

enum status
postponed_run(struct sql_session *session, struct postponed *postponed, struct run *run)
{
    struct postponed_call later = {.postponed = postponed, .run = run};
    const enum status status =
        routine__visit_built_in(&session->cx, "FETCH", &later.call, run_whole);
    run_leave(session);
    return status;
}
