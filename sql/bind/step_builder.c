/* step_builder.c: see step_builder.h. SPDX-License-Identifier: Apache-2.0 */
#include "sql/bind/step_builder.h"
#include "sql/bind/inline_calls.h"
#include "sql/func/user_function.h"

#define FIRST_VARIABLE (STEP_HEAD_COUNT + 1) /* among the arguments of the call */

static void
begin_call(struct step_builder *b, const struct type *result)
{
    b->call = step_new(b, STEP_CALL, 0);
    b->call->type = result;
    b->body = step_into(b, b->call, STEP_LIST, STEP_NO_LABEL);
}

void
step_builder_init(struct step_builder *b, struct sql_context *cx,
                  const struct user_function *function)
{
    *b = (struct step_builder){.cx = cx, .function = function};
    begin_call(b, function->func.result);
}

struct expr *
step_failing_call(struct sql_context *cx, const struct type *result, const char *hint)
{
    struct step_builder b = {.cx = cx};
    begin_call(&b, result);
    step_add(&b, b.body,
             step_failure(&b, arena_strdup(cx->arena, cx->diag->sqlstate), hint,
                          arena_strdup(cx->arena, cx->diag->message)));
    (void)step_variable(&b, result);
    diag_clear(cx->diag);
    return b.call;
}

enum status
step_refuse(const struct step_builder *b, const char *what)
{
    return inline_refuse(b->cx, b->function,
                         arena_printf(b->cx->arena, "Its body has %s.", what));
}

struct expr *
step_expr(struct step_builder *b, enum expr_kind kind, const struct type *type)
{
    struct expr *expr = arena_new(b->cx->arena, struct expr);
    *expr = (struct expr){.kind = kind, .type = type, .typmod = -1};
    b->operation_count++;
    return expr;
}

struct expr *
step_constant(struct step_builder *b, const struct type *type, struct value value)
{
    struct expr *expr = step_expr(b, EXPR_CONST, type);
    expr->constant = value;
    return expr;
}

struct expr *
step_null(struct step_builder *b, const struct type *type)
{
    return step_constant(b, type, (struct value){.is_null = true});
}

struct expr *
step_bool(struct step_builder *b, bool value)
{
    return step_constant(b, TYPE_BOOL, (struct value){.b = value});
}

struct expr *
step_int(struct step_builder *b, unsigned value)
{
    return step_constant(b, TYPE_INT4, (struct value){.i32 = (int32_t)value});
}

struct expr *
step_text(struct step_builder *b, const char *text)
{
    return step_constant(b, TYPE_TEXT, (struct value){.bytes = slice_from_text(text)});
}

struct expr *
step_test(struct step_builder *b, enum expr_kind kind, struct expr *operand)
{
    return step_add(b, step_expr(b, kind, TYPE_BOOL), operand);
}

struct expr *
step_operator(struct step_builder *b, struct expr *left, const char *sign, struct expr *right)
{
    struct func_match match = {0};
    const enum status status = operator_resolve(
        sign, (const struct type *[]){left->type, right->type}, 2, &match, b->cx->diag);
    ASSERT(status == STATUS_OK);
    struct expr *call = step_expr(b, EXPR_FUNC, match.result);
    call->op.func = match.func;
    return step_add(b, step_add(b, call, left), right);
}

/* The capacity of `args` is the next power of two. */
struct expr *
step_add(struct step_builder *b, struct expr *to, struct expr *arg)
{
    unsigned count = to->arg_count++;
    if ((count & (count - 1)) == 0) {
        struct expr **grown = arena_array(b->cx->arena, struct expr *, MAX(2 * count, 1U));
        for (unsigned i = 0; i < count; i++) {
            grown[i] = to->args[i];
        }
        to->args = grown;
    }
    to->args[count] = arg;
    return to;
}

unsigned
step_variable(struct step_builder *b, const struct type *type)
{
    return step_add(b, b->call, step_null(b, type))->arg_count - 1 - FIRST_VARIABLE;
}

void
step_begin_with(struct step_builder *b, unsigned no, struct expr *value)
{
    b->call->args[FIRST_VARIABLE + no] = value;
}

void
step_begin_with_input(struct step_builder *b, unsigned no, unsigned input_no)
{
    struct expr *input = step_expr(b, EXPR_PARAM, b->call->args[FIRST_VARIABLE + no]->type);
    input->param_no = input_no + 1;
    step_begin_with(b, no, input);
}

struct expr *
step_get(struct step_builder *b, unsigned no)
{
    struct expr *step = step_new(b, STEP_GET, no);
    step->type = b->call->args[FIRST_VARIABLE + no]->type;
    return step;
}

struct expr *
step_new(struct step_builder *b, enum key_step_kind kind, unsigned no)
{
    struct expr *step = step_expr(b, EXPR_FUNC, TYPE_BOOL);
    step->op.func = &key_step;
    return step_add(b, step_add(b, step, step_int(b, kind)), step_int(b, no));
}

struct expr *
step_failure(struct step_builder *b, const char *sqlstate, const char *hint,
             const char *message)
{
    const char *const texts[] = {sqlstate, "", hint, message};
    struct expr *step = step_new(b, STEP_FAIL, 0);
    for (size_t i = 0; i < ARRAY_SIZE(texts); i++) {
        step_add(b, step, step_text(b, texts[i]));
    }
    return step;
}

struct expr *
step_into(struct step_builder *b, struct expr *to, enum key_step_kind kind, unsigned no)
{
    struct expr *step = step_new(b, kind, no);
    step_add(b, to, step);
    return step;
}

void
step_set(struct step_builder *b, struct expr *list, unsigned no, struct expr *value)
{
    step_add(b, step_into(b, list, STEP_SET, no), value);
}

unsigned
step_keep(struct step_builder *b, struct expr *list, struct expr *value)
{
    const unsigned no = step_variable(b, value->type);
    step_set(b, list, no, value);
    return no;
}

struct expr *
step_if(struct step_builder *b, struct expr *list, struct expr *condition)
{
    return step_into(b, step_add(b, step_into(b, list, STEP_IF, 0), condition), STEP_LIST,
                     STEP_NO_LABEL);
}

struct expr *
step_for(struct step_builder *b, struct expr *list, unsigned no, struct expr *first,
         struct expr *last)
{
    struct expr *loop = step_into(b, list, STEP_FOR, no);
    struct expr *round = step_into(b, loop, STEP_LIST, STEP_NO_LABEL);
    step_add(b, step_add(b, step_add(b, loop, first), last), step_int(b, 1));
    return round;
}
