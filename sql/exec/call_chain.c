/* call_chain.c: see call_chain.h. SPDX-License-Identifier: Apache-2.0 */
#include "sql/exec/call_chain.h"
#include "sql/func/text/byte_calls.h"

struct chain_step {
    struct chain_step *next;
    const struct func *func;
    struct func_call call;
    struct vector *args;
    struct value result;
};

/* An argument that reads a parameter. The parameters lie elsewhere in each run. */
struct chain_input {
    struct chain_input *next;
    struct vector *arg;
    unsigned param_no;
};

struct call_chain {
    struct chain_step *first, *last; /* a call comes behind those of its arguments */
    struct chain_input *inputs;
};

struct chain_maker {
    struct call_chain *chain;
    unsigned param_count;
    struct arena *arena;
};

static const struct func *
function_of(const struct px *px)
{
    if (px->kind == EXPR_CAST) {
        const bool only_calls = px->cast.method == CAST_FUNC && px->typmod < 0;
        return only_calls && px->arg_count == 1 ? px->cast.func : NULL;
    }
    return px->kind == EXPR_FUNC && px->func->run != NULL ? px->func : NULL;
}

/* Makes `vector` show the value of `px`. */
static bool
wire(const struct chain_maker *maker, const struct px *px, struct vector *vector)
{
    struct call_chain *chain = maker->chain;
    if (px->type->physical == PHYSICAL_BYTES ||
        thread_check_stack(&(struct diag){0}) != STATUS_OK) {
        return false;
    }
    *vector = (struct vector){.type = px->type, .is_constant = true};
    if (px->kind == EXPR_CONST) {
        vector->data = (void *)&px->constant.bytes; /* no function changes its arguments */
        return !px->constant.is_null;
    }
    if (px->kind == EXPR_PARAM) {
        struct chain_input *input = arena_new(maker->arena, struct chain_input);
        *input = (struct chain_input){chain->inputs, vector, px->no};
        chain->inputs = input;
        return !px->of_executor && px->no < maker->param_count;
    }
    struct chain_step *step = arena_new(maker->arena, struct chain_step);
    step->func = function_of(px);
    step->call = (struct func_call){.result_type = px->type,
                                    .arg_count = px->arg_count,
                                    .typmod = -1,
                                    .is_ascii = px->is_ascii};
    step->args = arena_array(maker->arena, struct vector, px->arg_count + 1);
    /* A constant call that was not folded fails, which a chain does not tell from others. */
    bool is_wired = step->func != NULL && px->constancy != CONSTANCY_FULL;
    for (unsigned i = 0; is_wired && i < px->arg_count; i++) {
        is_wired = wire(maker, px->args[i], &step->args[i]);
    }
    *(chain->last != NULL ? &chain->last->next : &chain->first) = step;
    chain->last = step;
    vector->data = &step->result.bytes;
    return is_wired;
}

struct call_chain *
call_chain__make(const struct px *px, unsigned param_count, struct arena *arena)
{
    if (function_of(px) == NULL) {
        return NULL;
    }
    const struct arena_mark mark = arena_mark(arena);
    const struct chain_maker maker = {arena_new(arena, struct call_chain), param_count, arena};
    struct vector result;
    if (wire(&maker, px, &result)) {
        return maker.chain;
    }
    arena_rewind(arena, mark);
    return NULL;
}

enum status
call_chain__run(struct call_chain *chain, struct sql_context *cx, struct value *value_out,
                bool *is_done_out)
{
    *is_done_out = false;
    for (const struct chain_input *input = chain->inputs; input != NULL; input = input->next) {
        const struct value *param = &cx->params[input->param_no];
        if (param->is_null) {
            return STATUS_OK;
        }
        input->arg->data = (void *)&param->bytes;
    }
    for (struct chain_step *step = chain->first; step != NULL; step = step->next) {
        struct func_call *call = &step->call;
        struct vector result = {.type = call->result_type, .data = &step->result.bytes};
        call->cx = cx;
        call->diag = cx->diag;
        call->arena = call->state_arena = cx->arena;
        call->state = NULL;
        TRY(func_run(step->func, call, step->args, 1, &result));
        if (UNLIKELY(result.nulls != NULL || result.data != &step->result.bytes)) {
            struct value value;
            vector_get(&result, 0, &value);
            if (value.is_null) {
                return STATUS_OK;
            }
            step->result = value;
        }
    }
    *value_out = chain->last->result;
    *is_done_out = true;
    return waiter_report_work(cx->diag);
}
