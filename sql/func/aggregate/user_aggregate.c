/* user_aggregate.c: see user_aggregate.h. SPDX-License-Identifier: Apache-2.0 */
#include "sql/func/aggregate/user_aggregate.h"
#include "sql/func/builtin_proc.h"
#include "sql/func/func_catalog.h"
#include "sql/func/func_session.h"
#include "sql/func/implement.h"
#include "sql/func/instance.h"
#include "sql/func/polymorphic.h"
#include "sql/func/text/byte_calls.h"
#include "sql/func/value_text.h"
#include "sql/types/array.h"

enum step_role { STEP_TRANSITION, STEP_FINAL, STEP_INVERSE, STEP_COUNT };

struct step {
    struct func func;                     /* oid 0: there is none */
    const struct user_function *function; /* NULL: it is built in */
    const struct user_function *instance; /* the same, if it is polymorphic; else NULL */
};

/* Without a final step, the state is the result. */
struct user_aggregate {
    struct aggregate aggregate;
    struct step steps[STEP_COUNT];
    struct value initial;
    const struct type *state_type;
    unsigned direct_count;
    bool is_ascii; /* for struct func_call */
    bool is_variadic;
    bool modifies_state;                 /* its final function is not declared READ_ONLY */
    const struct user_aggregate *moving; /* the one with an inverse step; NULL: none */
};

struct group_state {
    bool has_value; /* false: the initial state still holds */
    struct value value;
    uint8_t *room; /* for the bytes of `value` */
    size_t room_size;
    uint64_t row_count; /* that the state stands for */
};

/* func_call.state of the aggregate: those of its functions, such as their plans. */
struct step_states {
    void *of[STEP_COUNT];
};

static const struct user_aggregate *
own_of(const struct aggregate *aggregate)
{
    return CONTAINER_OF(aggregate, const struct user_aggregate, aggregate);
}

/* ---- running ---- */

static enum status
begin_steps(struct func_call *call)
{
    if (call->state != NULL) {
        return STATUS_OK;
    }
    const struct step *steps = own_of(call->aggregate)->steps;
    for (unsigned i = 0; i < STEP_COUNT; i++) {
        TRY(steps[i].func.oid == 0 ? STATUS_OK
                                   : call->cx->catalog_hooks->require_step(
                                         call->cx, call->aggregate->oid, steps[i].func.oid));
    }
    call->state = arena_new(call->state_arena, struct step_states);
    return STATUS_OK;
}

/* Calls the function for one row. Its result lies in outer->arena, or in an argument. */
static enum status
call_step(const struct func_call *outer, enum step_role role, const struct value *values,
          struct value *result_out)
{
    const struct user_aggregate *own = own_of(outer->aggregate);
    const struct func *step = &own->steps[role].func;
    struct step_states *states = outer->state;
    struct func_call call = {.cx = outer->cx,
                             .is_ascii = own->is_ascii,
                             .arena = outer->arena,
                             .diag = outer->diag,
                             .result_type = step->result,
                             .arg_count = step->arg_count,
                             .typmod = -1,
                             .state = states->of[role],
                             .state_arena = outer->state_arena};
    enum status status;
    if (own->steps[role].function != NULL) {
        call.aggregate = outer->aggregate; /* so the caller needs no EXECUTE on the step */
        call.callee = own->steps[role].instance;
        status = call.cx->session_hooks->call_function(&call, step->oid, values, result_out);
    } else {
        struct vector *args = arena_array(call.arena, struct vector, step->arg_count), result;
        for (unsigned i = 0; i < step->arg_count; i++) {
            vector_set_constant(&args[i], step->args[i], &values[i], call.arena);
        }
        vector_init(&result, step->result, 1, call.arena);
        status = func_run(step, &call, args, 1, &result);
        vector_get(&result, 0, result_out);
    }
    states->of[role] = call.state;
    return status;
}

/* The room doubles, so a state that grows leaves at most its own size behind. */
static enum status
keep_state(const struct func_call *call, const struct type *type, const struct value *value,
           struct group_state *state)
{
    state->has_value = true;
    state->value = *value;
    if (value->is_null || type->physical != PHYSICAL_BYTES) {
        return STATUS_OK;
    }
    size_t size = value->bytes.size;
    if (size >= state->room_size) {
        state->room_size = MAX(size + 1, 2 * state->room_size);
        TRY(func__check_room(call, call->state_arena, state->room_size));
        state->room = arena_alloc(call->state_arena, state->room_size);
    }
    if (size > 0) {
        memmove(state->room, value->bytes.data, size);
    }
    state->value.bytes.data = state->room;
    return STATUS_OK;
}

/* In the next two, values[0] is the state, and the row's arguments follow. */
static enum status
advance(const struct func_call *call, const struct value *values, struct group_state *state)
{
    const struct step *steps = own_of(call->aggregate)->steps;
    const struct func *step = &steps[STEP_TRANSITION].func;
    struct value next;
    state->row_count++;
    if (step->strict && values[0].is_null) { /* the first value becomes the state */
        return state->has_value ? STATUS_OK : keep_state(call, step->result, &values[1], state);
    }
    TRY(call_step(call, STEP_TRANSITION, values, &next));
    if (next.is_null && steps[STEP_INVERSE].func.oid != 0) {
        return diag_fail(call->diag, STATUS_INVALID, SQLSTATE_NULL_VALUE_NOT_ALLOWED,
                         "moving-aggregate transition function must not return null");
    }
    return keep_state(call, step->result, &next, state);
}

/* The inverse function gives up by returning NULL. It is not asked for the last row. */
static enum status
retreat(const struct func_call *call, const struct value *values, struct group_state *state,
        bool *has_given_up_out)
{
    struct value next;
    if (--state->row_count == 0) {
        state->has_value = false;
        return STATUS_OK;
    }
    TRY(call_step(call, STEP_INVERSE, values, &next));
    *has_given_up_out = next.is_null;
    return keep_state(call, own_of(call->aggregate)->steps[STEP_INVERSE].func.result, &next,
                      state);
}

/* Adds the rows, or takes them out if there is a `has_given_up_out`. */
static enum status
step_through(struct func_call *call, void **states, const struct vector *args, unsigned count,
             bool *has_given_up_out)
{
    const struct user_aggregate *own = own_of(call->aggregate);
    TRY(begin_steps(call));
    struct value *values = arena_array(call->arena, struct value, own->aggregate.arg_count + 1);
    struct arena row_arena;
    struct func_call of_row = *call;
    enum status status = STATUS_OK;
    const bool is_strict = own->steps[STEP_TRANSITION].func.strict;
    arena_init(&row_arena);
    of_row.arena = &row_arena;
    for (unsigned row = 0; status == STATUS_OK && row < count; row++) {
        struct group_state *state = states[row];
        bool has_null = false;
        values[0] = state->has_value ? state->value : own->initial;
        for (unsigned i = 0; i < own->aggregate.arg_count; i++) {
            vector_get(&args[i], row, &values[i + 1]);
            has_null |= values[i + 1].is_null;
        }
        arena_reset(&row_arena);
        status = is_strict && has_null      ? STATUS_OK
                 : has_given_up_out == NULL ? advance(&of_row, values, state)
                                            : retreat(&of_row, values, state, has_given_up_out);
        status = status == STATUS_OK ? func__row_done(&of_row, ROW_STEPS) : status;
        if (has_given_up_out != NULL && *has_given_up_out) {
            break;
        }
    }
    arena_deinit(&row_arena);
    return status;
}

static enum status
update(struct func_call *call, void **states, const struct vector *args, unsigned count)
{
    return step_through(call, states, args, count, NULL);
}

enum status
user_aggregate_remove(struct func_call *call, void **states, const struct vector *args,
                      unsigned count, bool *has_given_up_out)
{
    *has_given_up_out = false;
    return step_through(call, states, args, count, has_given_up_out);
}

/* `given` has the state and the direct arguments. FINALFUNC_EXTRA adds NULLs. */
static enum status
call_final(struct func_call *call, const struct value *given, struct value *value_out)
{
    const struct user_aggregate *own = own_of(call->aggregate);
    const struct func *final = &own->steps[STEP_FINAL].func;
    TRY(begin_steps(call));
    *value_out = final->oid == 0 ? given[0] : (struct value){.is_null = true};
    if (final->oid == 0) {
        return STATUS_OK;
    }
    struct value *values = arena_array(call->arena, struct value, final->arg_count);
    bool has_null = false;
    for (unsigned i = 0; i < final->arg_count; i++) {
        values[i] = i <= own->direct_count ? given[i] : (struct value){.is_null = true};
        has_null |= values[i].is_null;
    }
    return final->strict && has_null ? STATUS_OK
                                     : call_step(call, STEP_FINAL, values, value_out);
}

static enum status
finish(struct func_call *call, const void *bytes, struct value *value_out)
{
    const struct group_state *state = bytes;
    return call_final(
        call, state->has_value ? &state->value : &own_of(call->aggregate)->initial, value_out);
}

DEFINE_ROWS(user_final, call->arg_count)
{
    return call_final(call, v, out);
}

static void
init(void *state)
{
    *(struct group_state *)state = (struct group_state){0};
}

bool
aggregate_takes(const char *name, unsigned arg_count)
{
    unsigned count;
    for (const struct aggregate *one = aggregate_table(&count); count > 0; count--, one++) {
        if (strcmp(one->name, name) == 0 &&
            (one->kind != AGGREGATE_PLAIN || one->arg_count == arg_count)) {
            return true;
        }
    }
    return false;
}

/* ---- finding the steps ---- */

/* A value of a domain is one of its base type, too. */
static bool
is_value_of(const struct type *given, const struct type *type)
{
    return type != NULL &&
           (type->oid == given->oid || type->oid == type_without_domain(given)->oid);
}

static bool
takes_as_is(const struct type *const *parameters, const struct func *wanted)
{
    bool takes = true;
    for (unsigned i = 0; i < wanted->arg_count; i++) {
        takes &= is_value_of(wanted->args[i], parameters[i]);
    }
    return takes;
}

/* The result of a polymorphic function for these arguments; NULL: it does not take them as they
 * are. An argument of the very pseudo-type of its parameter tells nothing about its family. */
static const struct type *
polymorphic_result(const struct func *step, const struct func *wanted)
{
    const struct type *declared[FUNC_ARGS_MAX], *given[FUNC_ARGS_MAX];
    unsigned count = 0;
    bool fits = step->arg_count == wanted->arg_count;
    for (unsigned i = 0; fits && i < wanted->arg_count; i++) {
        const struct type *parameter = step->args[i], *arg = wanted->args[i];
        if (!type_is_polymorphic(parameter)) {
            fits = parameter == TYPE_ANY || is_value_of(arg, parameter);
        } else if (parameter != arg) {
            fits = polymorphic_takes(parameter, type_without_domain(arg));
            declared[count] = parameter;
            given[count++] = arg;
        }
    }
    struct unified unified;
    fits = fits && polymorphic_unify(declared, count, given, count, &unified);
    for (unsigned i = 0; fits && i < count; i++) {
        fits = is_value_of(given[i], polymorphic_meant(declared[i], &unified));
    }
    return !fits ? NULL
           : unified_family(&unified, step->result)->element == NULL
               ? step->result
               : polymorphic_meant(step->result, &unified);
}

static enum status
refuse_volatile(struct sql_context *cx, const struct func *builtin)
{
    return builtin->volatility == VOLATILITY_VOLATILE
               ? diag_fail(cx->diag, STATUS_UNSUPPORTED, SQLSTATE_FEATURE_NOT_SUPPORTED,
                           "a volatile built-in function in an aggregate is not supported")
               : STATUS_OK;
}

struct declared_search {
    const struct func *wanted;
    struct func found;
};

/* builtin_proc_visit */
static void
take_if_declared(void *search_io, const struct builtin_proc *proc)
{
    struct declared_search *search = search_io;
    if (search->found.oid != 0 || proc->kind != ROUTINE_FUNCTION || proc->set != NULL ||
        strcmp(proc->func.name, search->wanted->name) != 0) {
        return;
    }
    const struct type *result = polymorphic_result(&proc->func, search->wanted);
    if (result != NULL) {
        search->found = proc->func;
        search->found.args = search->wanted->args;
        search->found.result = result;
    }
}

/* For polymorphic arguments, which the resolver of calls does not take. */
static enum status
find_declared_builtin(struct sql_context *cx, const struct func *wanted, struct func *step_out)
{
    struct declared_search search = {.wanted = wanted};
    builtin_procs_each(take_if_declared, &search);
    TRY(refuse_volatile(cx, &search.found));
    *step_out = search.found;
    return STATUS_OK;
}

/* Leaves step_out->oid 0 if no built-in function has the name and fits the types. */
static enum status
find_builtin(struct sql_context *cx, const struct func *wanted, struct func *step_out)
{
    struct func_match match;
    *step_out = (struct func){0};
    for (unsigned i = 0; i < wanted->arg_count; i++) {
        if (type_is_polymorphic(wanted->args[i])) {
            return find_declared_builtin(cx, wanted, step_out);
        }
    }
    if (func_resolve(wanted->name, wanted->args, wanted->arg_count, &match, NULL) !=
            STATUS_OK ||
        match.kind != FUNC_KIND_PLAIN || match.func->oid == 0) {
        return STATUS_OK;
    }
    if (!takes_as_is(match.arg_types, wanted)) {
        return diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_DATATYPE_MISMATCH,
                         "function %s requires run-time type coercion", wanted->name);
    }
    TRY(refuse_volatile(cx, match.func));
    *step_out = *match.func;
    const struct type *with_domains = polymorphic_result(match.func, wanted);
    step_out->result = with_domains != NULL ? with_domains : match.result;
    step_out->arg_count = wanted->arg_count;
    step_out->args = memcpy(arena_array(cx->arena, const struct type *, wanted->arg_count),
                            match.arg_types, wanted->arg_count * sizeof(*match.arg_types));
    return STATUS_OK;
}

/* The exact types come first, then the base types of domains, then polymorphic parameters. */
static struct user_function *
choose_of_user(struct user_function *list, const struct func *wanted)
{
    struct user_function *own = user_function_like(list, wanted);
    for (struct user_function *one = list; own == NULL && one != NULL; one = one->next) {
        bool fits =
            one->func.arg_count == wanted->arg_count && takes_as_is(one->func.args, wanted);
        own = fits ? one : NULL;
    }
    for (struct user_function *one = list; own == NULL && one != NULL; one = one->next) {
        bool fits = one->library == NULL && polymorphic_result(&one->func, wanted) != NULL;
        own = fits ? one : NULL;
    }
    return own != NULL && own->kind == ROUTINE_FUNCTION && !own->returns_set ? own : NULL;
}

enum status
user_aggregate_find_step(struct sql_context *cx, const char *schema, const struct func *wanted,
                         struct func *step_out)
{
    struct user_function *list, *own;
    TRY(user_functions_find(
        cx, &(struct function_search){.schema = schema, .name = wanted->name}, &list));
    own = choose_of_user(list, wanted);
    *step_out = (struct func){0};
    if (schema == NULL ? own == NULL || !own->hides_builtin
                       : strcmp(schema, "pg_catalog") == 0) {
        enum status status = find_builtin(cx, wanted, step_out);
        TRY(own == NULL ? status : STATUS_OK);
        diag_clear(cx->diag);
    }
    if (step_out->oid == 0 && own == NULL) {
        enum status status =
            func_is_missing(wanted->name, wanted->args, wanted->arg_count, cx->diag);
        func_error_add_schema(schema, cx->diag);
        cx->diag->hint[0] = '\0'; /* casts do not help here */
        return status;
    }
    if (step_out->oid == 0) {
        *step_out = own->func;
        step_out->result = polymorphic_result(&own->func, wanted);
    }
    return STATUS_OK;
}

/* The state, and `count` of the aggregate's parameters. */
static struct func
signature_of(struct arena *arena, const struct user_function *function, unsigned first,
             unsigned count)
{
    const struct type **args = arena_array(arena, const struct type *, count + 1);
    args[0] = function->steps.state_type;
    for (unsigned i = 0; i < count; i++) {
        args[i + 1] = function->func.args[first + i];
    }
    return (struct func){.arg_count = count + 1, .args = args};
}

struct func
user_aggregate_step_signature(struct arena *arena, const struct user_function *function)
{
    return signature_of(arena, function, function->direct_count,
                        function->func.arg_count - function->direct_count);
}

struct func
user_aggregate_final_signature(struct arena *arena, const struct user_function *function,
                               bool has_extra)
{
    return signature_of(arena, function, 0,
                        has_extra ? function->func.arg_count : function->direct_count);
}

/* A final function may take only the first of these parameters. */
static struct func
widest_signature(struct arena *arena, const struct user_function *function, enum step_role role)
{
    return role == STEP_FINAL ? user_aggregate_final_signature(arena, function, true)
                              : user_aggregate_step_signature(arena, function);
}

/* A built-in function is resolved again, which gives a polymorphic one its types. A final
 * function with more than the state and the direct parameters has FINALFUNC_EXTRA. */
static enum status
load_step(struct sql_context *cx, const struct user_function *function, enum step_role role,
          struct step *step_out)
{
    const uint32_t oids[] = {[STEP_TRANSITION] = function->steps.transition,
                             [STEP_FINAL] = function->steps.final,
                             [STEP_INVERSE] = function->hints.inverse};
    struct func wanted = widest_signature(cx->arena, function, role);
    struct builtin_proc builtin;
    struct user_function *own;
    if (oids[role] == 0) {
        return STATUS_OK;
    }
    if (builtin_proc_find(oids[role], &builtin)) {
        wanted.name = builtin.func.name;
        if (role == STEP_FINAL && builtin.func.arg_count == 1 + function->direct_count) {
            wanted.arg_count = builtin.func.arg_count;
        }
        return user_aggregate_find_step(cx, "pg_catalog", &wanted, &step_out->func);
    }
    TRY(user_function_get(cx, oids[role], &own));
    if (user_function_is_generic(own)) {
        TRY(instance_make(own, wanted.args, cx->arena, &own, cx->diag));
        step_out->instance = own;
    }
    step_out->function = own;
    step_out->func = own->func;
    return STATUS_OK;
}

const struct user_function *
user_aggregate_only_step(const struct aggregate *aggregate)
{
    const struct user_aggregate *own = own_of(aggregate);
    return own->steps[STEP_FINAL].func.oid == 0 && own->initial.is_null
               ? own->steps[STEP_TRANSITION].function
               : NULL;
}

bool
aggregate_runs_routine(const struct aggregate *aggregate)
{
    bool runs = false;
    for (unsigned i = 0; aggregate_is_of_user(aggregate) && i < STEP_COUNT; i++) {
        const struct user_function *step = own_of(aggregate)->steps[i].function;
        runs |= step != NULL && step->library == NULL;
    }
    return runs;
}

/* Nothing converts the values on their way into a step or out of it. */
static bool
has_types(const struct func *step, const struct func *wanted, const struct type *result)
{
    bool has = type_without_domain(step->result)->oid == type_without_domain(result)->oid;
    for (unsigned i = 0; i < step->arg_count; i++) {
        has &= type_without_domain(step->args[i])->oid ==
               type_without_domain(wanted->args[i])->oid;
    }
    return has;
}

/* The declarations of polymorphic steps fit together, but a call may give them other types. */
static enum status
check_instance(struct sql_context *cx, const struct user_function *function,
               const struct user_aggregate *own)
{
    bool fit = true;
    for (unsigned i = 0; i < STEP_COUNT; i++) {
        const struct func wanted = widest_signature(cx->arena, function, (enum step_role)i);
        fit &= own->steps[i].func.oid == 0 ||
               has_types(&own->steps[i].func, &wanted,
                         i == STEP_FINAL ? function->func.result : function->steps.state_type);
    }
    return fit ? STATUS_OK
               : diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_DATATYPE_MISMATCH,
                           "the functions of aggregate %s do not have the types of this call",
                           function->func.name);
}

/* CREATE AGGREGATE has checked the domains of a state that is not polymorphic. */
static enum status
read_initial(struct sql_context *cx, const struct user_function *function, struct value *out)
{
    const struct type *type = function->steps.state_type;
    const struct value_source source = {type, -1, slice_from_text(function->steps.initial)};
    TRY(value_read(cx, &source, cx->arena, out, cx->diag));
    const bool is_checked =
        function->declared == NULL ||
        !type_is_polymorphic(function->declared->steps.state_type) ||
        !type_contains_domain(type) ||
        (type_named(type) != type && array_open(type, out->bytes).count == 0);
    return is_checked
               ? STATUS_OK
               : diag_fail(cx->diag, STATUS_UNSUPPORTED, SQLSTATE_FEATURE_NOT_SUPPORTED,
                           "INITCOND for a polymorphic state of a domain is not supported");
}

enum status
user_aggregate_check_start(const struct user_function *function, const struct func *transition,
                           struct diag *diag)
{
    const struct func *func = &function->func;
    bool takes_first = func->arg_count > 0 && is_value_of(func->args[function->direct_count],
                                                          function->steps.state_type);
    return takes_first || !transition->strict || function->steps.initial != NULL
               ? STATUS_OK
               : diag_fail(diag, STATUS_INVALID, SQLSTATE_INVALID_FUNCTION_DEFINITION,
                           "must not omit initial value when transition function is strict "
                           "and transition type is not compatible with input type");
}

/* Loads the first `step_count` roles of function->steps. */
static enum status
load_steps(struct sql_context *cx, const struct user_function *function, unsigned step_count,
           struct user_aggregate *own)
{
    const struct func *func = &function->func;
    own->aggregate = (struct aggregate){.kind = function->aggregate_kind,
                                        .oid = func->oid,
                                        .name = func->name,
                                        .result = func->result,
                                        .arg_count = func->arg_count,
                                        .args = {func->args[0], func->args[1]},
                                        .counts_nulls = true,
                                        .state_size = sizeof(struct group_state),
                                        .init = init,
                                        .update = update,
                                        .finish = finish};
    own->state_type = function->steps.state_type;
    own->direct_count = function->direct_count;
    own->is_variadic = function->variadic_element != NULL;
    for (unsigned i = 0; i < step_count; i++) {
        TRY(load_step(cx, function, (enum step_role)i, &own->steps[i]));
    }
    TRY(function->declared != NULL ? check_instance(cx, function, own) : STATUS_OK);
    own->initial.is_null = function->steps.initial == NULL;
    if (function->steps.initial != NULL) {
        return read_initial(cx, function, &own->initial);
    }
    /* CREATE OR REPLACE FUNCTION can make the transition function strict at any time. */
    return user_aggregate_check_start(function, &own->steps[STEP_TRANSITION].func, cx->diag);
}

/* A copy that has the steps for moving frames in the place of the plain ones. */
static const struct user_function *
with_moving_steps(struct arena *arena, const struct user_function *function)
{
    struct user_function *copy = arena_new(arena, struct user_function);
    *copy = *function;
    copy->steps = function->hints.moving;
    copy->declared =
        function->declared != NULL ? with_moving_steps(arena, function->declared) : NULL;
    return copy;
}

enum status
user_aggregate_prepare(struct sql_context *cx, const struct user_function *function,
                       bool is_in_window, const struct aggregate **aggregate_out)
{
    struct user_aggregate *own = arena_new(cx->arena, struct user_aggregate);
    *aggregate_out = &own->aggregate;
    own->modifies_state = function->hints.final_modify != 0;
    TRY(load_steps(cx, function, STEP_INVERSE, own));
    if (!is_in_window || function->hints.inverse == 0) {
        return STATUS_OK;
    }
    struct user_aggregate *moving = arena_new(cx->arena, struct user_aggregate);
    own->moving = moving;
    moving->modifies_state = function->hints.moving_final_modify != 0;
    return load_steps(cx, with_moving_steps(cx->arena, function), STEP_COUNT, moving);
}

const struct aggregate *
user_aggregate_first_part(struct arena *arena, const struct aggregate *aggregate)
{
    struct user_aggregate *part = arena_new(arena, struct user_aggregate);
    *part = *own_of(aggregate);
    part->aggregate.kind = AGGREGATE_PLAIN;
    part->aggregate.result = part->state_type;
    part->aggregate.arg_count -= part->direct_count;
    part->direct_count = 0;
    part->steps[STEP_FINAL] = (struct step){0};
    return &part->aggregate;
}

const char *
user_aggregate_second_part(const struct aggregate *aggregate)
{
    const struct func *final = &own_of(aggregate)->steps[STEP_FINAL].func;
    return final->oid != 0 && final->volatility == VOLATILITY_VOLATILE ? "user_final_volatile"
                                                                       : "user_final_stable";
}

const struct aggregate *
user_aggregate_under_ascii(struct arena *arena, const struct aggregate *aggregate)
{
    struct user_aggregate *copy = arena_new(arena, struct user_aggregate);
    *copy = *own_of(aggregate);
    copy->is_ascii = true;
    if (copy->moving != NULL) {
        copy->moving = own_of(user_aggregate_under_ascii(arena, &copy->moving->aggregate));
    }
    return &copy->aggregate;
}

bool
aggregate_is_variadic(const struct aggregate *aggregate)
{
    return aggregate_is_of_user(aggregate) && own_of(aggregate)->is_variadic;
}

/* ---- windows ---- */

static enum status
refuse_in_window(struct sql_context *cx, uint32_t oid)
{
    struct user_function *function;
    struct buf name = BUF_EMPTY;
    TRY(user_function_get(cx, oid, &function));
    enum status status = user_function_show(cx, function, true, &name);
    if (status == STATUS_OK) {
        status = diag_fail(cx->diag, STATUS_UNSUPPORTED, SQLSTATE_FEATURE_NOT_SUPPORTED,
                           "aggregate function %.*s does not support use as a window function",
                           (int)name.size, (const char *)name.data);
    }
    buf_deinit(&name);
    return status;
}

enum status
user_aggregate_for_window(struct sql_context *cx, bool prefers_moving,
                          const struct aggregate **aggregate_io)
{
    const struct user_aggregate *own = own_of(*aggregate_io), *moving = own->moving;
    if (moving != NULL &&
        (prefers_moving || (own->modifies_state && !moving->modifies_state))) {
        own = moving;
    }
    *aggregate_io = &own->aggregate;
    if (own == moving &&
        own->steps[STEP_TRANSITION].func.strict != own->steps[STEP_INVERSE].func.strict) {
        return diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_INVALID_FUNCTION_DEFINITION,
                         "strictness of aggregate's forward and inverse transition functions "
                         "must match");
    }
    return own->modifies_state ? refuse_in_window(cx, own->aggregate.oid) : STATUS_OK;
}

bool
aggregate_is_moving(const struct aggregate *aggregate)
{
    return aggregate_is_of_user(aggregate) &&
           own_of(aggregate)->steps[STEP_INVERSE].func.oid != 0;
}
