/* expanded.c: when an array variable has its expanded form (sql/types/array_expanded.h).
 *
 * It gets that form once assignments have moved as many bytes as expanding it costs. Its value
 * is then a handle, and its own bytes only keep room for the stored form, so that flattening
 * cannot fail. It is flattened before a plan runs that reads more than its shape or elements.
 *
 * bind_as_change() leaves an assignment alone if a domain may refuse the result. It then runs
 * as written: array_set_element() or array_append() turns the handle into a proposal, the
 * constraints check that, and only then does the variable change.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/bind/inline_calls.h"
#include "sql/bind/tree_walk.h"
#include "sql/plpgsql/frame.h"
#include "sql/plpgsql/plpgsql.h"

#define ARRAY_APPEND_OID 378U
#define ARRAY_DIMS_OID 747U
#define ARRAY_NDIMS_OID 748U
#define ARRAY_LOWER_OID 2091U
#define ARRAY_UPPER_OID 2092U
#define ARRAY_LENGTH_OID 2176U
#define CARDINALITY_OID 3179U
#define ASSIGNMENT_COPIES 3U /* that an ordinary assignment makes of an array */

/* ---- who can read a handle ---- */

/* Does the cast give the bytes of an array as they are? */
static bool
keeps_array(const struct expr *expr, enum cast_method method)
{
    return expr->kind == EXPR_CAST && expr->op.cast.method == method && expr->typmod < 0 &&
           type_without_domain(expr->type) == type_without_domain(expr->args[0]->type);
}

static const struct expr *
without_relabeling(const struct expr *expr)
{
    while (keeps_array(expr, CAST_RELABEL)) {
        expr = expr->args[0];
    }
    return expr;
}

/* Of its first argument. */
static bool
reads_only_part(const struct expr *expr)
{
    if (expr->kind != EXPR_FUNC || expr->op.user_call != NULL || expr->op.func == NULL) {
        return expr->kind == EXPR_IS_NULL || expr->kind == EXPR_IS_NOT_NULL;
    }
    switch (expr->op.func->oid) {
    case ARRAY_DIMS_OID:
    case ARRAY_NDIMS_OID:
    case ARRAY_LOWER_OID:
    case ARRAY_UPPER_OID:
    case ARRAY_LENGTH_OID:
    case CARDINALITY_OID:
        return true;
    default:
        return expr_calls(expr, "array_subscript");
    }
}

struct array_uses {
    unsigned param_no; /* 0: the array is the VALUE of a constraint */
    int whole_count;
};

static bool
is_the_array(const struct expr *expr, unsigned param_no)
{
    return param_no == 0 ? expr->kind == EXPR_COLUMN
                         : expr->kind == EXPR_PARAM && expr->param_no == param_no;
}

/* expr_visit_fn. Each use counts, and a reader of a part takes back that of its argument. */
static void
count_whole_uses(void *arg, struct expr *expr, unsigned depth)
{
    struct array_uses *uses = arg;
    UNUSED(depth);
    uses->whole_count += is_the_array(expr, uses->param_no);
    uses->whole_count -= reads_only_part(expr) &&
                         is_the_array(without_relabeling(expr->args[0]), uses->param_no);
}

/* A routine could call this one, and replace the plan that the assignment runs by. */
static bool
checks_only_parts(const struct expr *cast)
{
    if (!keeps_array(cast, CAST_DOMAIN) || cast->op.domain == NULL ||
        cast->op.domain->domain != cast->type) {
        return false;
    }
    struct array_uses uses = {0};
    bool calls_routine = false;
    for (unsigned i = 0; i < cast->op.domain->check_count; i++) {
        const struct expr *condition = cast->op.domain->checks[i].condition;
        expr_walk(condition, 0, count_whole_uses, &uses);
        calls_routine |= expr_calls_user_function(condition);
    }
    return uses.whole_count == 0 && !calls_routine;
}

const struct expr *
pl__proposing_call(const struct pl_frame *f, const struct query *query, unsigned no)
{
    const struct type *type = f->types[no];
    if (query->target_count != 1 ||
        type_without_domain(query->targets[0].expr->type) != type_without_domain(type) ||
        type_base_typmod(type_named(type), -1) >= 0) {
        return NULL;
    }
    const struct expr *call = without_relabeling(query->targets[0].expr);
    call = checks_only_parts(call) ? without_relabeling(call->args[0]) : call;
    const bool appends = call->kind == EXPR_FUNC && call->op.user_call == NULL &&
                         call->op.func != NULL && call->op.func->oid == ARRAY_APPEND_OID;
    return (appends || expr_calls(call, "array_set_element")) &&
                   is_the_array(without_relabeling(call->args[0]), no + 1) &&
                   query_is_simple(query)
               ? call
               : NULL;
}

static bool
reads_whole(const struct pl_frame *f, const struct compiled *compiled, unsigned no)
{
    const struct query *query = compiled->unit->query;
    const struct expr *call;
    struct array_uses uses = {.param_no = no + 1};
    query_walk(query, 0, count_whole_uses, &uses);
    const bool is_edited = compiled->params.variables->assigned_param == no + 1 &&
                           (query_variable_change(query, &call) != CHANGE_NONE ||
                            pl__proposing_call(f, query, no) != NULL);
    return query->steps != NULL || uses.whole_count > (is_edited ? 1 : 0);
}

/* ---- the two forms ---- */

void
pl__forget_expanded(const struct pl_frame *f, unsigned no)
{
    expanded_array_delete(f->expanded[no]);
    f->expanded[no] = NULL;
}

void
pl__flatten(const struct pl_frame *f, unsigned no)
{
    if (f->expanded[no] != NULL) {
        expanded_array_store(f->expanded[no], f->bytes[no].data);
        f->values[no].bytes = buf_slice(&f->bytes[no]);
        pl__forget_expanded(f, no);
    }
}

void
pl__flatten_all(const struct pl_frame *f)
{
    for (unsigned no = 0; no < f->program->variable_count; no++) {
        pl__flatten(f, no);
    }
}

void
plpgsql_ready_variables(const struct pl_frame *f, const struct compiled *compiled,
                        const struct value *params)
{
    for (unsigned no = 0;
         f->has_expanded && params == f->values && no < f->program->variable_count; no++) {
        if (f->expanded[no] != NULL && compiled->params.variables->used[no] &&
            reads_whole(f, compiled, no)) {
            pl__flatten(f, no);
        }
    }
}

/* The expanded forms have a limit of their own, so that they make no assignment fail. */
size_t
pl__expanded_memory_max(const struct pl_frame *f, unsigned no)
{
    size_t left = f->cx->memory_limit_bytes != 0 ? f->cx->memory_limit_bytes : SIZE_MAX;
    for (unsigned other = 0; other < f->program->variable_count; other++) {
        if (other != no && f->expanded[other] != NULL) {
            left -= MIN(left, expanded_array_memory(f->expanded[other]));
        }
    }
    return left;
}

void
pl__expand_if_due(struct pl_frame *f, unsigned no)
{
    struct array_offsets *offsets = &f->searched.arrays[no].offsets;
    const struct type *type = type_without_domain(f->types[no]);
    const struct slice stored = buf_slice(&f->bytes[no]);
    if (!array_is_worth_expanding(type, stored, offsets)) {
        return;
    }
    offsets->moved_bytes = 0;
    f->expanded[no] = expanded_array_new(type, stored, pl__expanded_memory_max(f, no));
    if (f->expanded[no] != NULL) {
        array_offsets_forget(offsets);
        f->values[no].bytes = expanded_array_handle(f->expanded[no]);
        f->has_expanded = true;
        pl__end_stretch(f);
    }
}

void
pl__note_assignment(struct pl_frame *f, const struct pl_statement *s)
{
    const struct plan_unit *unit = s->sql->prepared->statements[0].unit;
    const unsigned no = s->targets->variable->no;
    if (f->bytes[no].size > ARRAY_FREE_MOVE_BYTES && s->sql->variables.assigned_param != 0 &&
        unit != NULL && pl__proposing_call(f, unit->query, no) != NULL) {
        f->searched.arrays[no].offsets.moved_bytes += ASSIGNMENT_COPIES * f->bytes[no].size;
        pl__expand_if_due(f, no);
    }
}
