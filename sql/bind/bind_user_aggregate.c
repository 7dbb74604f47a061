/* bind_user_aggregate.c: which aggregate of a user a call means.
 *
 * The arguments of an aggregate are bound by other rules than those of a function. So the name
 * and the number of arguments decide between the two, before any type is known. If both fit,
 * or a built-in function has the name, they are rivals: bind__user_call() chooses by the types,
 * and an aggregate that wins binds its arguments again. Between two schemas, release 0.6.0 went
 * by the search path, and so does the second reading of a query (bind_reading.c).
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/bind/bind_internal.h"
#include "sql/extensions/extension.h"
#include "sql/func/aggregate/user_aggregate.h"
#include "sql/func/builtin_proc.h"
#include "sql/func/instance.h"
#include "sql/func/polymorphic.h"

/* Do the last arguments of the call become the array of a VARIADIC parameter? A stored text
 * always passes the array. */
static bool
collects(const struct user_function *function, const struct ast_expr *ast)
{
    return function->kind == ROUTINE_AGGREGATE && function->variadic_element != NULL &&
           !ast->op.variadic && !ast->op.within_group &&
           ast->args.count >= function->func.arg_count &&
           stored_function_oid(ast->op.schema, ast->op.name) == 0;
}

static bool
takes_as_many(const struct user_function *function, const struct ast_expr *ast)
{
    return ast->op.within_group
               ? function->kind == ROUTINE_AGGREGATE
               : function->func.arg_count == ast->args.count || collects(function, ast);
}

void
bind__note_namesakes(struct binder *b, const struct user_function *list)
{
    for (const struct user_function *one = list; one != NULL; one = one->next) {
        if (b->reading != READING_AS_0_6_0 &&
            (one->schema != list->schema || one->kind != list->kind)) {
            b->reading = READING_AS_POSTGRES;
        }
    }
}

const struct user_function *
bind__user_aggregate(const struct binder *b, const struct user_function *list,
                     const struct ast_expr *ast)
{
    const struct user_function *first = NULL;
    for (; list != NULL; list = list->next) {
        if (takes_as_many(list, ast)) {
            first = first != NULL ? first : list;
            if (list->kind == ROUTINE_AGGREGATE &&
                (b->reading != READING_AS_0_6_0 || list->schema == first->schema ||
                 builtin_proc_has_name(ast->op.name))) {
                return list;
            }
        }
    }
    return NULL;
}

static bool
competes(const struct binder *b, const struct user_function *function,
         const struct user_function *aggregate, const struct ast_expr *ast)
{
    const bool fits = takes_as_many(function, ast) || collects(aggregate, ast);
    return b->reading == READING_AS_0_6_0 ? fits && function->schema == aggregate->schema
                                          : fits || user_function_varies_in_count(function);
}

bool
bind__has_rival(const struct binder *b, const struct user_function *list,
                const struct user_function *aggregate, const struct ast_expr *ast)
{
    const bool all_compete = aggregate == NULL || builtin_proc_has_name(ast->op.name);
    while (list != NULL && (list->kind == ROUTINE_AGGREGATE ||
                            !(all_compete || competes(b, list, aggregate, ast)))) {
        list = list->next;
    }
    return !ast->op.of_procedure &&
           (list != NULL || (aggregate != NULL && all_compete && ast->op.schema == NULL));
}

struct aggregate_candidate {
    struct user_function seen; /* with a parameter for each argument, and without domains */
    const struct user_function *function;
};

static const struct type *
wanted_type(const struct user_function *function, const struct ast_expr *ast, unsigned arg_no)
{
    return collects(function, ast) && arg_no + 1 >= function->func.arg_count
               ? function->variadic_element
               : function->func.args[arg_no];
}

/* Of two aggregates that want the same types, that of the later schema gives way, and within a
 * schema the one that collects. */
static bool
gives_way(const struct user_function *one, const struct user_function *all,
          const struct ast_expr *ast)
{
    bool gives = false, is_earlier = true;
    for (; !gives && all != NULL && !ast->op.within_group; all = all->next) {
        is_earlier &= all != one;
        gives = takes_as_many(all, ast) &&
                (all->schema == one->schema ? collects(one, ast) && !collects(all, ast)
                                            : is_earlier && all->kind == ROUTINE_AGGREGATE);
        for (unsigned i = 0; gives && i < ast->args.count; i++) {
            gives = wanted_type(all, ast, i) == wanted_type(one, ast, i);
        }
    }
    return gives;
}

/* An aggregate whose parameters have exactly the types, domains included, has no rivals. */
static const struct user_function *
list_candidates(struct binder *b, const struct user_function *all, const struct ast_expr *ast,
                const struct type *const *types, unsigned count)
{
    struct user_function *first = NULL;
    for (const struct user_function *list = all; list != NULL; list = list->next) {
        if (list->kind != ROUTINE_AGGREGATE ||
            (list->func.arg_count != count && !collects(list, ast)) ||
            gives_way(list, all, ast)) {
            continue;
        }
        struct aggregate_candidate *one = arena_new(b->arena, struct aggregate_candidate);
        bool is_exact = true;
        *one = (struct aggregate_candidate){*list, list};
        const struct type **seen = arena_array(b->arena, const struct type *, count + 1);
        const struct type **wanted = arena_array(b->arena, const struct type *, count + 1);
        one->seen.func.args = seen;
        one->seen.args_with_domains = wanted;
        one->seen.func.arg_count = count;
        for (unsigned i = 0; i < count; i++) {
            wanted[i] = wanted_type(list, ast, i);
            is_exact &= wanted[i] == types[i];
            seen[i] = type_without_domain(wanted[i]);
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
    for (unsigned i = 0;
         seen != NULL && seen->variadic_element == NULL && i < seen->func.arg_count; i++) {
        is_for |= types[i] != seen->func.args[i] &&
                  types[i] == CONTAINER_OF(seen, const struct aggregate_candidate, seen)
                                  ->function->func.args[i];
    }
    return is_for;
}

/* Gives the arguments the types of the parameters, and a polymorphic aggregate its instance. */
static enum status
pass_arguments(struct binder *b, const struct ast_expr *ast, struct expr **args,
               const struct type **types, const struct user_function **function_io)
{
    const struct user_function *function = *function_io;
    const unsigned count = function->func.arg_count, last = count - 1;
    const bool is_collected = collects(function, ast);
    if (is_collected && type_is_polymorphic(function->func.args[last])) {
        TRY(bind__collected_type(b, function->func.args[last], args + last,
                                 ast->args.count - last, &types[last]));
    }
    if (user_function_is_polymorphic(function)) {
        struct user_function *instance;
        TRY(instance_make(function, types, b->arena, &instance, b->cx->diag));
        function = *function_io = instance;
    }
    for (unsigned i = 0; i < (is_collected ? ast->args.count : count); i++) {
        TRY(bind__coerce(b, args[i], wanted_type(function, ast, i), -1, CAST_IMPLICIT,
                         ast->position, &args[i]));
    }
    if (is_collected) {
        struct expr *array = bind__new(b, EXPR_ARRAY, function->func.args[last], ast->position);
        array->arg_count = ast->args.count - last;
        array->args = memcpy(arena_array(b->arena, struct expr *, array->arg_count),
                             args + last, array->arg_count * sizeof(*args));
        args[last] = array;
    }
    return STATUS_OK;
}

/* Also behind a function of an earlier schema: the caller has already ruled functions out. */
static bool
has_aggregate(const struct user_function *list, const struct ast_expr *ast)
{
    while (list != NULL && !(list->kind == ROUTINE_AGGREGATE && takes_as_many(list, ast))) {
        list = list->next;
    }
    return list != NULL;
}

enum status
bind__resolve_aggregate(struct binder *b, const struct ast_expr *ast, struct expr **args,
                        unsigned count, struct func_match *match_out)
{
    struct user_function *list;
    struct expr *cast;
    TRY(bind__user_functions(b, ast, &list));
    if (!has_aggregate(list, ast)) {
        return bind__resolve_call(b, ast, args, count, match_out, &cast);
    }
    const struct type **types = arena_array(b->arena, const struct type *, count + 1);
    for (unsigned i = 0; i < count; i++) {
        types[i] = args[i]->type;
    }
    struct func_choices choices = {.name = ast->op.name,
                                   .of_users = list_candidates(b, list, ast, types, count)};
    choices.with_builtins =
        (func_is_aggregate(choices.name) || ast->op.over != NULL) &&
        (ast->op.schema == NULL || strcmp(ast->op.schema, "pg_catalog") == 0) &&
        !is_for_domain(choices.of_users, types);
    enum status status = bind__choose(b, choices, args, count, match_out, b->cx->diag);
    if (status != STATUS_OK) {
        return bind__fail_at(b, ast->position, status);
    }
    if (match_out->kind != FUNC_KIND_PLAIN ||
        match_out->func->oid < CATALOG_OBJECT_ID_END) { /* built in */
        return bind__resolve_call(b, ast, args, count, match_out, &cast);
    }
    const struct user_function *function =
        CONTAINER_OF(match_out->func, const struct aggregate_candidate, seen.func)->function;
    if (ast->op.within_group && function->aggregate_kind != AGGREGATE_PLAIN &&
        function->direct_count != ast->args.count) {
        status = func_is_missing(ast->op.name, types, count, b->cx->diag);
        b->cx->diag->hint[0] = '\0'; /* casts do not help here */
        diag_hint(b->cx->diag,
                  "There is an ordered-set aggregate %s, but it requires %u direct argument%s, "
                  "not %u.",
                  ast->op.name, function->direct_count, function->direct_count == 1 ? "" : "s",
                  ast->args.count);
        return bind__fail_at(b, ast->position, status);
    }
    TRY(pass_arguments(b, ast, args, types, &function));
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
