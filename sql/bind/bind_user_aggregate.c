/* bind_user_aggregate.c: which aggregate of a user a call means.
 *
 * The arguments of an aggregate are bound by other rules than those of a function. So the name
 * and the number of arguments decide between the two, before any type is known.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/bind/bind_internal.h"
#include "sql/extensions/extension.h"
#include "sql/func/aggregate/user_aggregate.h"
#include "sql/func/instance.h"

bool
bind__means_user_aggregate(const struct user_function *list, const struct ast_expr *ast)
{
    while (list != NULL && list->func.arg_count != ast->args.count) {
        list = list->next;
    }
    return list != NULL && list->kind == ROUTINE_AGGREGATE;
}

struct aggregate_candidate {
    struct user_function seen; /* without domains */
    const struct user_function *function;
};

/* An aggregate whose parameters have exactly the types, domains included, has no rivals. */
static const struct user_function *
list_candidates(struct binder *b, const struct user_function *list,
                const struct type *const *types, unsigned count)
{
    struct user_function *first = NULL;
    for (; list != NULL; list = list->next) {
        if (list->kind != ROUTINE_AGGREGATE || list->func.arg_count != count) {
            continue;
        }
        struct aggregate_candidate *one = arena_new(b->arena, struct aggregate_candidate);
        bool is_exact = true;
        *one = (struct aggregate_candidate){*list, list};
        const struct type **seen = arena_array(b->arena, const struct type *, count + 1);
        one->seen.func.args = seen;
        for (unsigned i = 0; i < count; i++) {
            is_exact &= list->func.args[i] == types[i];
            seen[i] = type_without_domain(list->func.args[i]);
        }
        if (user_function_is_polymorphic(list)) {
            one->seen.func.result = TYPE_ANY; /* the instance tells it */
        }
        one->seen.next = is_exact ? NULL : first;
        first = &one->seen;
        if (is_exact) {
            break;
        }
    }
    return first;
}

/* Is it declared for the very domain of an argument? No built-in aggregate fits as well. */
static bool
is_for_domain(const struct user_function *seen, const struct type *const *types)
{
    bool is_for = false;
    for (unsigned i = 0; seen != NULL && i < seen->func.arg_count; i++) {
        is_for |= types[i] != seen->func.args[i] &&
                  types[i] == CONTAINER_OF(seen, const struct aggregate_candidate, seen)
                                  ->function->func.args[i];
    }
    return is_for;
}

enum status
bind__resolve_aggregate(struct binder *b, const struct ast_expr *ast, struct expr **args,
                        unsigned count, struct func_match *match_out)
{
    struct user_function *list;
    struct expr *cast;
    TRY(bind__user_functions(b, ast, &list));
    if (!bind__means_user_aggregate(list, ast)) {
        return bind__resolve_call(b, ast, args, count, match_out, &cast);
    }
    const struct type **types = arena_array(b->arena, const struct type *, count + 1);
    for (unsigned i = 0; i < count; i++) {
        types[i] = args[i]->type;
    }
    struct func_choices choices = {.name = ast->op.name,
                                   .of_users = list_candidates(b, list, types, count)};
    choices.with_builtins =
        func_is_aggregate(choices.name) &&
        (ast->op.schema == NULL || strcmp(ast->op.schema, "pg_catalog") == 0) &&
        !is_for_domain(choices.of_users, types);
    enum status status = bind__choose(b, choices, args, count, match_out, b->cx->diag);
    if (status != STATUS_OK) {
        return bind__fail_at(b, ast->position, status);
    }
    if (match_out->kind != FUNC_KIND_PLAIN) { /* a built-in aggregate fits best */
        return bind__resolve_call(b, ast, args, count, match_out, &cast);
    }
    const struct user_function *function =
        CONTAINER_OF(match_out->func, const struct aggregate_candidate, seen.func)->function;
    if (user_function_is_polymorphic(function)) {
        struct user_function *instance;
        TRY(instance_make(function, types, b->arena, &instance, b->cx->diag));
        function = instance;
    }
    for (unsigned i = 0; i < count; i++) {
        TRY(bind__coerce(b, args[i], function->func.args[i], -1, CAST_IMPLICIT, ast->position,
                         &args[i]));
    }
    match_out->kind = FUNC_KIND_AGGREGATE;
    match_out->result = function->func.result;
    return user_aggregate_prepare(b->cx, function, ast->op.over != NULL, &match_out->aggregate);
}

bool
aggregate_is_as_named(const struct aggregate *aggregate)
{
    if (!aggregate_is_of_user(aggregate)) {
        return true;
    }
    const struct user_function *step = user_aggregate_only_step(aggregate);
    const struct extension_function *code = step == NULL || step->library == NULL
                                                ? NULL
                                                : extension_function(step->library, step->body);
    return code != NULL && code->aggregate != NULL &&
           strcmp(code->aggregate, aggregate->name) == 0;
}
