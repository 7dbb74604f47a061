/* operator_steps.c: see operator_steps.h. SPDX-License-Identifier: Apache-2.0 */
#include "sql/bind/operator_steps.h"
#include "sql/bind/step_builder.h"

enum { LEFT, RIGHT }; /* the variables of the operands */

static struct expr *
compare_with(struct step_builder *b, const struct expr *call, unsigned variable)
{
    struct user_call *written = arena_new(b->cx->arena, struct user_call);
    struct expr *plain = step_expr(b, EXPR_FUNC, TYPE_BOOL);
    *written = *call->op.user_call;
    written->form = CALL_PLAIN;
    plain->op = call->op;
    plain->op.user_call = written;
    step_add(b, step_add(b, plain, call->args[0]), step_get(b, LEFT));
    return step_add(b, plain, step_get(b, variable));
}

static struct expr *
has_value(struct step_builder *b, unsigned variable)
{
    return step_test(b, EXPR_IS_NOT_NULL, step_get(b, variable));
}

/* AND and OR call the operator only until the result is known. */
static void
add_quantified(struct step_builder *b, const struct expr *call)
{
    const bool is_all = call->args[3]->constant.b;
    const unsigned element = step_variable(b, call->args[2]->type->element_type);
    struct expr *list = step_if(b, b->body, has_value(b, RIGHT));
    const unsigned result = step_keep(b, list, step_bool(b, is_all));
    struct expr *so_far = step_test(b, is_all ? EXPR_AND : EXPR_OR, step_get(b, result));
    struct expr *loop = step_into(b, list, STEP_FOREACH, element);
    step_set(b, loop, result, step_add(b, so_far, compare_with(b, call, element)));
    step_add(b, loop, step_get(b, RIGHT));
}

static struct expr *
if_both_have_values(struct step_builder *b)
{
    return step_if(b, step_if(b, b->body, has_value(b, LEFT)), has_value(b, RIGHT));
}

struct expr *
operator_steps(struct sql_context *cx, const struct expr *call)
{
    struct step_builder b;
    step_builder_init(&b, cx, call->op.user_call->function);
    b.call->type = call->type;
    for (unsigned no = LEFT; no <= RIGHT; no++) {
        step_begin_with(&b, step_variable(&b, call->args[1 + no]->type), call->args[1 + no]);
    }
    if (call->op.user_call->form == CALL_QUANTIFIED) {
        add_quantified(&b, call);
    } else if (call->op.user_call->form == CALL_NULLIF) {
        const unsigned result = step_keep(&b, b.body, step_get(&b, LEFT));
        struct expr *if_equal =
            step_if(&b, if_both_have_values(&b), compare_with(&b, call, RIGHT));
        step_set(&b, if_equal, result, step_null(&b, call->type));
    } else {
        struct expr *has_one =
            step_add(&b, step_test(&b, EXPR_OR, has_value(&b, LEFT)), has_value(&b, RIGHT));
        const unsigned result = step_keep(&b, b.body, has_one);
        step_set(&b, if_both_have_values(&b), result,
                 step_test(&b, EXPR_NOT, compare_with(&b, call, RIGHT)));
    }
    return b.call;
}
