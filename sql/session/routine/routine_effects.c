/* routine_effects.c: see routine_effects.h. SPDX-License-Identifier: Apache-2.0 */
#include "sql/session/routine/routine_effects.h"
#include "base/memory.h"
#include "sql/session/prepared_view.h"
#include "sql/session/route/statement_route.h"
#include "sql/session/session.h"
#include "sql/session/session_control.h"
#include "sql/session/session_state.h"
#include "sql/sql_move.h"

struct touched_name {
    struct named named;
    bool is_told;
    char name[];
};

void
routine_effects__init(struct routine_effects *effects)
{
    names_init(&effects->touched);
}

static void
forget(struct routine_effects *effects)
{
    struct named *next = names_next(&effects->touched, NULL);
    for (struct named *named; (named = next) != NULL;) {
        next = names_next(&effects->touched, named);
        names_remove(&effects->touched, named);
        memory_free(CONTAINER_OF(named, struct touched_name, named));
    }
    effects->discards_plans = effects->discards_sequences = effects->has_told = false;
}

void
routine_effects__deinit(struct routine_effects *effects)
{
    forget(effects);
    names_deinit(&effects->touched);
}

static void
touch(struct routine_effects *effects, const char *name)
{
    struct named *known = names_find(&effects->touched, name);
    if (known != NULL) {
        CONTAINER_OF(known, struct touched_name, named)->is_told = false;
    } else if (name[0] != '\0') {
        const size_t size = strlen(name) + 1;
        struct touched_name *touched = memory_zalloc_anyway(sizeof(*touched) + size);
        touched->named.name = memcpy(touched->name, name, size);
        names_add(&effects->touched, &touched->named);
    }
}

static void
touch_all(struct routine_effects *effects, const struct names *names)
{
    for (struct named *named = NULL; (named = names_next(names, named)) != NULL;) {
        touch(effects, named->name);
    }
}

/* Whoever has a statement planned may hold it by its name alone. */
static enum status
check_may_change(struct sql_session *session, const struct ast_statement *ast)
{
    const char *command = statement_kind(ast->kind)->tag;
    TRY(session_require_unrestricted(session,
                                     arena_printf(session->cx.arena, "execute %s", command)));
    return session->cache.planning_count == 0
               ? STATUS_OK
               : diag_fail(session->cx.diag, STATUS_UNSUPPORTED, SQLSTATE_FEATURE_NOT_SUPPORTED,
                           "%s in a function that the planner calls is not supported", command);
}

enum status
routine_effects__expect(struct sql_session *session, const struct ast_statement *ast)
{
    struct routine_effects *effects = &session->routines.effects;
    const char *executed = statement__executed_name(ast);
    if (executed != NULL) {
        TRY(prepared_view_realize(session, executed, session->cx.diag));
        trace_statement(&session->cx, ast);
    }
    if (ast->kind != AST_PREPARE && ast->kind != AST_DEALLOCATE && ast->kind != AST_DISCARD) {
        return STATUS_OK;
    }
    TRY(check_may_change(session, ast));
    trace_statement(&session->cx, ast);
    if (ast->kind == AST_DISCARD) {
        effects->discards_plans |= ast->discard.target == AST_DISCARD_PLANS;
        effects->discards_sequences |= ast->discard.target == AST_DISCARD_SEQUENCES;
        return STATUS_OK;
    }
    const char *name = ast->kind == AST_PREPARE ? ast->prepare.name : ast->deallocate.name;
    if (name == NULL) {
        touch_all(effects, &session->cache.names);
        touch_all(effects, &session->cache.listings);
        return STATUS_OK;
    }
    TRY(prepared_view_realize(session, name, session->cx.diag));
    if ((prepared__find(session, name) == NULL) == (ast->kind == AST_PREPARE)) {
        touch(effects, name); /* else the statement is about to fail */
    }
    return STATUS_OK;
}

bool
sql_has_routine_effects(const struct sql_session *session)
{
    const struct routine_effects *effects = &session->routines.effects;
    return effects->touched.count > 0 || effects->discards_plans ||
           effects->discards_sequences || effects->has_told;
}

bool
sql_routine_has_touched(struct sql_session *session, const char *name)
{
    return names_find(&session->routines.effects.touched, name) != NULL;
}

void
sql_tell_routine_effects(struct sql_session *session, sql_routine_effect_fn each, void *arg)
{
    struct routine_effects *effects = &session->routines.effects;
    if (effects->discards_plans) {
        each(arg, SQL_DISCARDED_PLANS, "");
    }
    if (effects->discards_sequences) {
        each(arg, SQL_DISCARDED_SEQUENCES, "");
    }
    for (struct named *one = NULL; (one = names_next(&effects->touched, one)) != NULL;) {
        struct touched_name *touched = CONTAINER_OF(one, struct touched_name, named);
        if (touched->is_told) {
            continue;
        }
        touched->is_told = true;
        const struct named_prepared *named = prepared__find(session, one->name);
        const struct sql_prepared *prepared = named != NULL ? named->prepared : NULL;
        const bool is_parsed = prepared != NULL && prepared->owner == NULL;
        each(arg, is_parsed ? SQL_NAME_IS_PARSED : SQL_NAME_IS_CLOSED, one->name);
        if (prepared != NULL && !is_parsed) {
            each(arg, SQL_NAME_IS_PREPARED, one->name);
        }
    }
    effects->has_told = sql_has_routine_effects(session);
    effects->discards_plans = effects->discards_sequences = false;
}

void
sql_take_routine_effects(struct sql_session *session, sql_routine_effect_fn each, void *arg)
{
    sql_tell_routine_effects(session, each, arg);
    forget(&session->routines.effects);
}
