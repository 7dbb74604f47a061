/* bind_domain.c: conversions to domains: to what the domain is made of, then its conditions.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/release.h"
#include "sql/bind/bind_internal.h"
#include "sql/bind/stored.h"
#include "sql/bind/tree_walk.h"
#include "sql/func/polymorphic.h"
#include "storage/page/pages_versions.h"

#define KEY_CASTS_SINCE RELEASE_NUMBER(0, 6, 1)

/* expr_visit_fn; `arg` is the binder. */
static void
note_effect(void *arg, struct expr *expr, unsigned depth)
{
    UNUSED(depth);
    if (expr->kind == EXPR_FUNC) {
        bind__note_call(arg, expr->op.func);
    }
    const struct domain_check *inner = expr->kind == EXPR_CAST ? expr->op.domain : NULL;
    for (unsigned i = 0; inner != NULL && i < inner->check_count; i++) {
        bind__note_effects(arg, inner->checks[i].condition);
    }
}

void
bind__note_effects(struct binder *b, const struct expr *stored)
{
    expr_walk(stored, 0, note_effect, b);
}

/* Conditions of the domains that this one is made of come first. */
static enum status
collect(struct binder *b, const struct type *domain, struct domain_check *out)
{
    const struct table_def *row;
    struct row_check *own;
    unsigned count;
    if (domain->base->base != NULL) {
        TRY(thread_check_stack(b->cx->diag));
        TRY(collect(b, domain->base, out));
    }
    TRY(catalog_domain(b->cx, domain, &row));
    TRY(stored_bind_checks(b->cx, row, &own, &count));
    for (unsigned i = 0; i < count; i++) {
        bind__note_effects(b, own[i].condition);
    }
    struct row_check *all =
        arena_array(b->arena, struct row_check, out->check_count + count + 1);
    if (out->check_count > 0) {
        memcpy(all, out->checks, out->check_count * sizeof(*all));
    }
    memcpy(all + out->check_count, own, count * sizeof(*all));
    out->row = row;
    out->checks = all;
    out->check_count += count;
    out->not_null |= row->columns[0].not_null;
    return STATUS_OK;
}

void
bind__note_domain(struct binder *b, unsigned param_no, const struct type *type)
{
    if (type != NULL && type_without_domain(type) != type) {
        struct param_note *note = arena_new(b->arena, struct param_note);
        *note = (struct param_note){b->params->domains, param_no, type};
        b->params->domains = note;
    }
}

const struct type *
bind_described_param(const struct bind_params *params, unsigned no)
{
    const struct type *type = params->types[no - 1];
    for (const struct param_note *note = params->domains; note != NULL; note = note->next) {
        if (note->no == no && type_without_domain(note->type) == type) {
            return note->type;
        }
    }
    return type;
}

enum status
bind__to_domain(struct binder *b, struct expr *expr, const struct type *type,
                enum cast_context context, struct expr **expr_out)
{
    if (bind__is_open_param(b, expr)) {
        bind__note_domain(b, expr->param_no, type);
    }
    const struct type *domain = type_named(type);
    /* The elements of an array literal are not cut to the domain's length. */
    bool is_read = domain != type && expr->type == TYPE_UNKNOWN;
    TRY(bind__try_coerce(b, expr, type_without_domain(type), type_base_typmod(domain, -1),
                         is_read ? CAST_ASSIGNMENT : context, expr_out));
    if (*expr_out == NULL) {
        return STATUS_OK;
    }
    struct domain_check *check = arena_new(b->arena, struct domain_check);
    check->domain = domain;
    TRY(collect(b, domain, check));
    bool is_free = !check->not_null && check->check_count == 0;
    *expr_out = bind__convert(b, *expr_out, type, -1,
                              (struct cast){.method = is_free ? CAST_RELABEL : CAST_DOMAIN},
                              context == CAST_EXPLICIT);
    (*expr_out)->op.domain = check;
    return STATUS_OK;
}

static struct func
signature_of(const struct func_match *match)
{
    const struct aggregate *aggregate = match->aggregate;
    const struct window_func *window = match->window;
    if (aggregate != NULL) {
        return (struct func){.result = aggregate->result,
                             .arg_count = aggregate->arg_count,
                             .args = aggregate->args};
    }
    if (window != NULL) {
        return (struct func){
            .result = window->result, .arg_count = window->arg_count, .args = window->args};
    }
    return match->set_func != NULL ? match->set_func->func : *match->func;
}

/* expr_visit_fn. A user's function may lie about being immutable. */
static void
note_mutable(void *found, struct expr *expr, unsigned depth)
{
    UNUSED(depth);
    *(bool *)found |= !expr__operation_is_immutable(expr) ||
                      (expr->kind == EXPR_FUNC && expr->op.user_call != NULL);
    const struct domain_check *inner = expr->kind == EXPR_CAST ? expr->op.domain : NULL;
    for (unsigned i = 0; inner != NULL && i < inner->check_count; i++) {
        expr_walk(inner->checks[i].condition, 0, note_mutable, found);
    }
}

static bool
is_mutable(const struct expr *cast)
{
    bool found = false;
    expr_walk(cast, 0, note_mutable, &found);
    return found;
}

bool
bind__cast_succeeds(const struct sql_context *cx, const struct expr *cast)
{
    struct diag ignored = {0};
    struct sql_context quiet = *cx;
    quiet.diag = &ignored;
    return !is_mutable(cast) && quiet.evaluate(&quiet, cast, &(struct value){0}) == STATUS_OK;
}

bool
bind__refuses_constant(const struct binder *b, const struct expr *constant,
                       const struct type *type)
{
    struct sql_context quiet = *b->cx;
    struct binder trial = *b;
    struct expr copy = *constant, *cast;
    quiet.diag = &(struct diag){0};
    trial.cx = &quiet;
    return bind__coerce(&trial, &copy, type, -1, CAST_EXPLICIT, 0, &cast) != STATUS_OK ||
           (!is_mutable(cast) && !bind__cast_succeeds(b->cx, cast));
}

static enum status
cast_value(struct binder *b, const struct type *type, struct value value,
           struct expr **cast_out)
{
    struct expr *constant = bind__new(b, EXPR_CONST, type_without_domain(type), 0);
    constant->constant = value;
    return bind__coerce(b, constant, type, -1, CAST_ASSIGNMENT, 0, cast_out);
}

enum status
bind__check_read(struct binder *b, const struct type *type, struct expr **expr_io)
{
    const struct type *base = type_without_domain(type); /* it may be an array of a domain */
    if (base == type) {
        (*expr_io)->type = type;
        return bind__check_fields(b, expr_io);
    }
    TRY(bind__check_read(b, base, expr_io));
    return bind__to_domain(b, *expr_io, type, CAST_EXPLICIT, expr_io);
}

enum status
bind_check_param(struct sql_context *cx, const struct type *type, struct value value)
{
    struct binder b = {.cx = cx, .arena = cx->arena, .no_positions = true};
    struct expr *cast = bind__new(&b, EXPR_CONST, type, 0);
    cast->constant = value;
    TRY(bind_renew_type(cx, &type));
    TRY(bind__check_read(&b, type_without_domain(type), &cast));
    TRY(bind__coerce(&b, cast, type, -1, CAST_ASSIGNMENT, 0, &cast)); /* it cuts no text */
    return cx->evaluate(cx, cast, &(struct value){0});
}

bool
bind_keys_keep_casts(const struct sql_context *cx)
{
    return cx->store != NULL &&
           pages_versions(store_pages(cx->store)).cluster >= KEY_CASTS_SINCE;
}

/* Will it be known before the statement runs that the domains in `type` take this literal
 * without a type? NULL stands for a parameter, of which bind_check_param() tells. */
static bool
is_accepted(const struct binder *b, const struct expr *arg, const struct type *type)
{
    struct diag ignored = {0};
    struct sql_context quiet = *b->cx;
    struct binder trial = *b;
    struct expr *cast;
    quiet.diag = &ignored;
    trial.cx = &quiet;
    if (arg == NULL) {
        return cast_value(&trial, type, (struct value){.is_null = true}, &cast) == STATUS_OK &&
               !is_mutable(cast);
    }
    struct expr literal = *arg;
    return arg->kind == EXPR_CONST &&
           bind__coerce(&trial, &literal, type, -1, CAST_IMPLICIT, 0, &cast) == STATUS_OK &&
           bind__cast_succeeds(b->cx, cast);
}

/* Has the parameter been used before this call, in a place that gave it no type? */
static bool
has_other_use(const struct binder *b, struct expr *const *args, unsigned count,
              const struct expr *param)
{
    unsigned uses = 0;
    for (const struct param_use *use = b->open_params; use != NULL; use = use->next) {
        uses += use->expr->kind == EXPR_PARAM && use->expr->param_no == param->param_no;
    }
    unsigned own = 0;
    for (unsigned i = 0; i < count; i++) {
        own += args[i]->kind == EXPR_PARAM && args[i]->param_no == param->param_no;
    }
    return uses > own;
}

/* The parameter's uses have the base type, so that each conversion to the domain checks it. */
static void
give_domain(struct binder *b, unsigned param_no, const struct type *type)
{
    b->params->types[param_no - 1] = type;
    bind__note_former_type(b, param_no, type_without_domain(type));
    for (const struct param_use *use = b->open_params; use != NULL; use = use->next) {
        if (use->expr->kind == EXPR_PARAM && use->expr->param_no == param_no) {
            use->expr->type = type_without_domain(type);
        }
    }
}

void
bind__reuse_param(struct binder *b, unsigned param_no)
{
    const struct type *domain = bind_described_param(b->params, param_no);
    if (domain != b->params->types[param_no - 1] && b->has_second_reading &&
        b->reading != READING_AS_0_6_0 && is_accepted(b, NULL, domain)) {
        give_domain(b, param_no, domain);
    }
}

/* Returns the array of a domain that all expressions with a type have, or NULL. */
static const struct type *
common_array_of_domain(struct expr *const *exprs, unsigned count)
{
    const struct type *common = NULL;
    for (unsigned i = 0; i < count; i++) {
        const struct type *type = exprs[i]->type;
        if (type != TYPE_UNKNOWN && common != NULL && type != common) {
            return NULL;
        }
        common = type != TYPE_UNKNOWN ? type : common;
    }
    return common != type_without_domain(common) && common->base == NULL ? common : NULL;
}

const struct type *
bind__keep_common_domain(struct binder *b, struct expr *const *exprs, unsigned count,
                         const struct type *plain)
{
    const struct type *common = common_array_of_domain(exprs, count);
    if (common == NULL || common == plain) {
        return plain;
    }
    bool keeps = b->has_second_reading && b->reading != READING_AS_0_6_0;
    for (unsigned i = 0; i < count; i++) {
        if (bind__is_open_param(b, exprs[i])) {
            bind__note_domain(b, exprs[i]->param_no, common);
            keeps = keeps && is_accepted(b, NULL, common) &&
                    !has_other_use(b, exprs, count, exprs[i]);
        } else if (exprs[i]->type == TYPE_UNKNOWN) {
            exprs[i]->is_written = false; /* its value decides: see free_literals.h */
            keeps = keeps && is_accepted(b, exprs[i], common);
        }
    }
    for (unsigned i = 0; keeps && i < count; i++) {
        if (bind__is_open_param(b, exprs[i])) {
            give_domain(b, exprs[i]->param_no, common);
        }
    }
    b->reading = keeps ? READING_AS_POSTGRES : b->reading;
    return keeps ? common : plain;
}

struct expr *
bind__restore_array_of_domain(struct binder *b, struct expr *expr, const struct type *given)
{
    if (given->base != NULL || given == expr->type ||
        type_without_domain(given) != expr->type || !b->has_second_reading ||
        b->reading == READING_AS_0_6_0) {
        return expr;
    }
    b->reading = READING_AS_POSTGRES;
    return bind__convert(b, expr, given, -1, (struct cast){.method = CAST_RELABEL}, false);
}

/* As in `a @> $1`, a polymorphic parameter takes the domain of another argument. */
static void
note_polymorphic_params(struct binder *b, struct expr *const *args,
                        const struct type *const *types, const struct func *declared)
{
    const unsigned count = declared->arg_count;
    struct unified unified;
    for (unsigned i = 0; i < count; i++) {
        if (bind__is_open_param(b, args[i]) && type_is_polymorphic(declared->args[i]) &&
            polymorphic_unify(declared->args, count, types, count, &unified)) {
            bind__note_domain(b, args[i]->param_no,
                              polymorphic_meant(declared->args[i], &unified));
        }
    }
}

/* Release 0.6.0 takes array_remove(a, '') also if the domain refuses that value. So beside an
 * literal, the domain stays only if it is known to accept that literal. A parameter gets the
 * domain as its type, and falls back to its former type for a value that the domain refuses. */
void
bind__keep_domains(struct binder *b, struct expr *const *args, const struct type *const *types,
                   unsigned count, struct func_match *match)
{
    const struct func declared = signature_of(match);
    if (declared.arg_count != count || b->reading == READING_AS_0_6_0) {
        return;
    }
    for (unsigned i = 0; i < count; i++) {
        if (type_is_polymorphic(declared.args[i]) && types[i] != TYPE_UNKNOWN &&
            !polymorphic_takes(declared.args[i], type_without_domain(types[i]))) {
            return;
        }
    }
    note_polymorphic_params(b, args, types, &declared);
    if (!type_is_polymorphic(declared.result)) {
        return;
    }
    struct unified unified;
    const struct type *result = polymorphic_unify(declared.args, count, types, count, &unified)
                                    ? polymorphic_meant(declared.result, &unified)
                                    : NULL;
    if (result == match->result || type_without_domain(result) != match->result) {
        return;
    }
    const struct type **kept = arena_array(b->arena, const struct type *, count);
    for (unsigned i = 0; i < count; i++) {
        kept[i] = type_is_polymorphic(declared.args[i]) ? types[i] : match->arg_types[i];
        if (kept[i] == TYPE_UNKNOWN && type_is_polymorphic(declared.args[i])) {
            kept[i] = polymorphic_meant(declared.args[i], &unified);
            args[i]->is_written = false; /* its value decides: see free_literals.h */
            if (!b->has_second_reading || kept[i] == NULL ||
                !is_accepted(b, bind__is_open_param(b, args[i]) ? NULL : args[i], kept[i]) ||
                (args[i]->kind == EXPR_PARAM && has_other_use(b, args, count, args[i]))) {
                return;
            }
        }
    }
    for (unsigned i = 0; i < count; i++) {
        if (kept[i] != match->arg_types[i] && bind__is_open_param(b, args[i])) {
            give_domain(b, args[i]->param_no, kept[i]);
        }
        match->arg_types[i] = kept[i];
    }
    match->result = result;
    b->reading = READING_AS_POSTGRES;
}

/* Checks all domains of a value that was only read as its type. */
static enum status
check_value(struct binder *b, struct expr **expr_io)
{
    const struct type *type = (*expr_io)->type, *plain = type_without_domain(type);
    TRY(thread_check_stack(b->cx->diag));
    if (arena_is_spent(b->arena)) {
        return sql_out_of_memory(b->cx);
    }
    if (plain == type) {
        return bind__check_fields(b, expr_io);
    }
    *expr_io =
        bind__convert(b, *expr_io, plain, -1, (struct cast){.method = CAST_RELABEL}, false);
    TRY(check_value(b, expr_io));
    return bind__to_domain(b, *expr_io, type, CAST_ASSIGNMENT, expr_io);
}

static struct expr *
is_null(struct binder *b, struct expr *value)
{
    struct expr *test = bind__new(b, EXPR_IS_NULL, TYPE_BOOL, 0);
    test->arg_count = 1;
    test->args = arena_new(b->arena, struct expr *);
    test->args[0] = value;
    return test;
}

/* CASE WHEN row IS NULL THEN true WHEN (row).a::domain IS NULL THEN true ELSE true END. The
 * condition always holds; it is the cast inside that fails. */
static enum status
field_condition(struct binder *b, const struct type *type, unsigned no,
                struct expr **condition_out)
{
    struct expr *row = bind__new(b, EXPR_COLUMN, type, 0), *yes = bind__bool(b, true);
    struct expr *field = type_is_composite(type) ? bind__composite_field(b, row, no) : row;
    TRY(check_value(b, &field));
    struct expr *args[] = {is_null(b, row), yes, is_null(b, field), yes, yes};
    struct expr *condition = *condition_out = bind__new(b, EXPR_CASE, TYPE_BOOL, 0);
    condition->arg_count = ARRAY_SIZE(args);
    condition->args = memcpy(arena_alloc(b->arena, sizeof(args)), args, sizeof(args));
    return STATUS_OK;
}

/* A set-returning call carries its check itself. */
static struct expr *
with_check(struct binder *b, struct expr *expr, struct domain_check *check)
{
    if (expr->kind != EXPR_SET_CALL) {
        expr =
            bind__convert(b, expr, expr->type, -1, (struct cast){.method = CAST_DOMAIN}, false);
    }
    expr->op.domain = check;
    return expr;
}

enum status
bind__check_fields(struct binder *b, struct expr **expr_io)
{
    static const struct constraint_def nameless = {.name = ""};
    struct expr *expr = *expr_io;
    const struct type *type = type_named(expr->type);
    bool of_arrays = type != expr->type && type->base != NULL &&
                     type_is_array(type); /* its elements are checked like one field */
    unsigned count = of_arrays ? 1 : type->field_count;
    if (!(of_arrays || type->has_domain_field) ||
        (expr->kind == EXPR_CONST && expr->constant.is_null)) {
        return STATUS_OK;
    }
    struct table_def *row = arena_new(b->arena, struct table_def);
    row->column_count = 1;
    row->columns = arena_new(b->arena, struct column_def);
    row->columns[0] = (struct column_def){.name = "value", .type = type, .typmod = -1};
    struct domain_check *check = arena_new(b->arena, struct domain_check);
    *check = (struct domain_check){
        .domain = type, .row = row, .checks = arena_array(b->arena, struct row_check, count)};
    for (unsigned i = 0; i < count; i++) {
        if (of_arrays || type_contains_domain(type->fields[i].type)) {
            struct row_check *one = &check->checks[check->check_count++];
            one->constraint = &nameless;
            TRY(field_condition(b, type, i, &one->condition));
        }
    }
    *expr_io = with_check(b, expr, check);
    return STATUS_OK;
}

enum status
bind__check_filled_row(struct binder *b, struct expr *row, struct expr **call_io)
{
    const struct type *type = row->type;
    struct expr *call = *call_io;
    TRY(bind__check_fields(b, call_io));
    if (type->base == NULL) {
        return STATUS_OK;
    }
    struct domain_check *check = arena_new(b->arena, struct domain_check);
    call->args[0] = row; /* without the cast to the base type, so a view keeps the domain */
    if (call->kind == EXPR_SET_CALL && call->op.domain != NULL) {
        *check = *call->op.domain;
    }
    check->domain = type;
    TRY(collect(b, type, check));
    *call_io = with_check(b, *call_io, check);
    return STATUS_OK;
}

enum status
stored_bind_domains(struct sql_context *cx, const struct table_def *table, const bool *given,
                    struct row_check *checks, unsigned *count_io)
{
    struct binder b = {.cx = cx, .arena = cx->arena, .no_positions = true};
    for (unsigned i = 0; i < table->column_count; i++) {
        const struct column_def *column = &table->columns[i];
        if (!given[i] || column->dropped || !type_contains_domain(column->type)) {
            continue;
        }
        struct expr *value = bind__new(&b, EXPR_COLUMN, column->type, 0);
        value->column.column_no = i;
        TRY(check_value(&b, &value));
        checks[(*count_io)++] = (struct row_check){.column_no = i, .condition = value};
    }
    return STATUS_OK;
}
