/* route_calls.c: does a text reach a routine, a view or a policy that may write?
 *
 * The text is not bound, so all functions of a name count, with the texts of their bodies. Any
 * doubt sends the statement to the primary, where it is always right: dynamic SQL, a body that
 * cannot be read, or a function that this replica does not know yet. Views and policies are
 * seldom meant to write, so of their functions only the VOLATILE ones count.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/thread.h"
#include "sql/catalog/access/policy.h"
#include "sql/catalog/objects/functions.h"
#include "sql/func/builtin_proc.h"
#include "sql/plpgsql/plpgsql.h"
#include "sql/session/route/route.h"
#include "sql/session/route/statement_route.h"
#include "sql/session/session_control.h"
#include "sql/session/session_state.h"
#include "sql/sql_text.h"

#include <stdlib.h>

#define ROUTINES_SEEN_MAX 64u

struct call_walk {
    struct route_walk walk;
    struct sql_context cx;
    bool has_snapshot, has_own_transaction, is_first_snapshot;
    enum status begun;    /* of taking the snapshot, which fails in a dropped database */
    bool is_in_doubt;     /* the answer may be another one next time */
    bool is_in_stored;    /* the text at hand is that of a view or a policy */
    struct buf relations; /* uint32_t: those whose stored texts were walked */
    unsigned seen_count;
    uint32_t seen[ROUTINES_SEEN_MAX];
};

/* builtin_proc_visit */
static void
forget_if_built_in(void *name_io, const struct builtin_proc *proc)
{
    const char **name = name_io;
    *name = *name != NULL && strcmp(*name, proc->func.name) == 0 ? NULL : *name;
}

/* The small tables come first, because they have the usual names. */
static bool
is_built_in(const char *name)
{
    unsigned count;
    const struct func *funcs = func_table(&count);
    for (unsigned i = 0; i < count; i++) {
        if (strcmp(funcs[i].name, name) == 0) {
            return true;
        }
    }
    if (func_is_aggregate(name) || type_by_name(name) != NULL) {
        return true;
    }
    builtin_procs_each(forget_if_built_in, &name);
    return name == NULL;
}

/* Outside a transaction the look-up has one of its own, which counts in no statistics. */
static enum status
begin_lookup(struct call_walk *w)
{
    struct sql_session *session = w->cx.session;
    if (w->has_snapshot) {
        return w->begun;
    }
    w->has_own_transaction = session->transaction.block == BLOCK_NONE;
    w->is_first_snapshot = !session->transaction.snapshot_taken;
    TRY(w->has_own_transaction ? session__begin(session, BLOCK_IMPLICIT, w->cx.diag)
                               : STATUS_OK);
    w->has_snapshot = true;
    w->begun = session_snapshot(session, w->cx.diag);
    w->cx.txn = session->cx.txn;
    w->cx.catalog = session->cx.catalog;
    return w->begun;
}

static bool
texts_need(struct call_walk *w, const struct routine *routine)
{
    struct sql_prepared *const *texts = (struct sql_prepared *const *)routine->texts.data;
    for (size_t i = 0; i < routine->texts.size / sizeof(struct sql_prepared *); i++) {
        for (unsigned no = 0; no < texts[i]->count; no++) {
            const struct ast_statement *ast = texts[i]->statements[no].ast;
            if (ast->kind != AST_SELECT || statement__config_set(ast) != NULL ||
                route__needs_primary(&w->walk, ast)) {
                return true;
            }
        }
    }
    return false;
}

static bool
defaults_need(struct call_walk *w, const struct user_function *function)
{
    const char *list = catalog_default_list(w->cx.arena, function);
    struct parsed_script script;
    return list != NULL && (parse_script(arena_printf(w->cx.arena, "SELECT %s", list),
                                         w->cx.arena, &script, w->cx.diag) != STATUS_OK ||
                            route__needs_primary(&w->walk, script.statements[0]));
}

static bool
routine_needs(struct call_walk *w, const struct user_function *function)
{
    struct routine *routine;
    for (unsigned i = 0; i < w->seen_count; i++) {
        if (w->seen[i] == function->func.oid) {
            return false;
        }
    }
    if (function->kind != ROUTINE_FUNCTION ||
        (w->is_in_stored && function->func.volatility != VOLATILITY_VOLATILE)) {
        return false;
    }
    if (w->seen_count == ROUTINES_SEEN_MAX ||
        routine__get(&w->cx, function->func.oid, &routine) != STATUS_OK) {
        return true;
    }
    w->seen[w->seen_count++] = function->func.oid;
    const char *const *search_path = w->cx.search_path;
    w->cx.search_path = function->search_path != NULL ? &function->search_path : search_path;
    bool needs = (function->is_plpgsql && plpgsql_has_dynamic_sql(routine->program)) ||
                 texts_need(w, routine) || defaults_need(w, function);
    w->cx.search_path = search_path;
    routine__unref(routine);
    return needs;
}

static bool
call_needs(struct route_walk *walk, const struct ast_expr *call)
{
    struct call_walk *w = CONTAINER_OF(walk, struct call_walk, walk);
    const struct function_search search = {.schema = call->op.schema, .name = call->op.name};
    const uint32_t stored = stored_function_oid(search.schema, search.name);
    struct user_function *list;
    if (search.schema != NULL && (strcmp(search.schema, "pg_catalog") == 0 ||
                                  strcmp(search.schema, "information_schema") == 0)) {
        return false;
    }
    if (thread_check_stack(NULL) != STATUS_OK || begin_lookup(w) != STATUS_OK ||
        user_functions_find(&w->cx,
                            stored != 0 ? &(struct function_search){.oid = stored} : &search,
                            &list) != STATUS_OK) {
        w->is_in_doubt = true;
        return !is_built_in(search.name);
    }
    if (list == NULL) {
        return !w->is_in_stored && !is_built_in(search.name);
    }
    while (list != NULL && !routine_needs(w, list)) {
        list = list->next;
    }
    return list != NULL;
}

static bool
stored_text_needs(struct call_walk *w, const char *text)
{
    struct parsed_script script;
    return text != NULL && (thread_check_stack(NULL) != STATUS_OK ||
                            parse_script(text, w->cx.arena, &script, w->cx.diag) != STATUS_OK ||
                            route__needs_primary(&w->walk, script.statements[0]));
}

static uint32_t *
place_of(struct read_relations *known, uint32_t id)
{
    return &known->ids[id % ARRAY_SIZE(known->ids)];
}

static bool
is_walked(const struct call_walk *w, uint32_t id)
{
    const uint32_t *ids = (const void *)w->relations.data;
    bool is = *place_of(&w->cx.session->read_relations, id) == id;
    for (size_t i = 0; !is && i < w->relations.size / sizeof(*ids); i++) {
        is = ids[i] == id;
    }
    return is;
}

static enum status
find_relation(struct call_walk *w, const struct ast_relation *name,
              const struct table_def **table_out)
{
    TRY(begin_lookup(w));
    if (w->is_in_stored && name->schema != NULL && strcmp(name->schema, "$") == 0) {
        const struct object_id id = {(uint32_t)strtoul(name->name, NULL, 10)};
        return catalog_find_table_by_id(&w->cx, id, table_out);
    }
    return catalog_find_table(&w->cx, name->schema, name->name, table_out);
}

/* A name that finds nothing may be that of a WITH query. */
static bool
relation_needs(struct route_walk *walk, const struct ast_relation *name)
{
    struct call_walk *w = CONTAINER_OF(walk, struct call_walk, walk);
    const struct table_def *table;
    bool has_policies = false;
    if (find_relation(w, name, &table) != STATUS_OK ||
        (table != NULL &&
         policies_apply(&w->cx, sql_role(&w->cx), table, &has_policies) != STATUS_OK)) {
        w->is_in_doubt = true;
        return false;
    }
    if (table == NULL || !(relation_is_user_view(table) || has_policies) ||
        is_walked(w, table->id.v)) {
        return false;
    }
    buf_append(&w->relations, &table->id.v, sizeof(table->id.v));
    const bool was_in_stored = w->is_in_stored;
    w->is_in_stored = true;
    bool needs = relation_is_user_view(table) && stored_text_needs(w, table->view_query);
    for (const struct policy_def *one = table->policies; !needs && one != NULL;
         one = one->next) {
        needs = (one->command == POLICY_ALL || one->command == POLICY_SELECT) &&
                stored_text_needs(w, one->conditions[POLICY_USING]);
    }
    w->is_in_stored = was_in_stored;
    return needs;
}

/* So that the next text which names them need not parse theirs. */
static void
keep_read_relations(const struct call_walk *w)
{
    const uint32_t *ids = (const void *)w->relations.data;
    for (size_t i = 0; i < w->relations.size / sizeof(*ids); i++) {
        *place_of(&w->cx.session->read_relations, ids[i]) = ids[i];
    }
}

bool
prepared__calls_writer(struct sql_session *session, struct sql_prepared *prepared)
{
    uint64_t version = sql_routing_version(session);
    if (prepared->calls.version == version || session->transaction.block == BLOCK_FAILED ||
        session->transaction.commit != NULL) {
        return prepared->calls.may_write;
    }
    struct arena arena;
    struct diag ignored;
    struct call_walk w = {
        .walk = {call_needs, relation_needs}, .cx = session->cx, .relations = BUF_EMPTY};
    if (session->read_relations.version != version) {
        session->read_relations = (struct read_relations){.version = version};
    }
    arena_init(&arena);
    diag_clear(&ignored);
    w.cx.arena = &arena;
    w.cx.diag = &ignored;
    bool needs = false;
    for (unsigned i = 0; !needs && i < prepared->count; i++) {
        needs = route__needs_primary(&w.walk, prepared->statements[i].ast);
    }
    if (w.has_snapshot && w.has_own_transaction) {
        session__end_unseen(session);
    } else if (w.has_snapshot) {
        session_end_lookup(session, w.is_first_snapshot);
    }
    if (!needs && !w.is_in_doubt) {
        keep_read_relations(&w);
    }
    buf_deinit(&w.relations);
    arena_deinit(&arena);
    prepared->calls.version = w.is_in_doubt ? 0 : version;
    prepared->calls.may_write = needs;
    if (prepared->model != NULL) {
        prepared->model->calls = prepared->calls; /* its next copies begin with the answer */
    }
    return needs;
}

uint64_t
sql_routing_version(const struct sql_session *session)
{
    const struct settings *settings = &session->settings;
    return 1 + store_catalog_csn(session->cx.store) + settings->meaning_changes +
           settings->role_changes + settings->serializable_changes;
}
