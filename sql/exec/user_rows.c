/* user_rows.c: see user_rows.h. SPDX-License-Identifier: Apache-2.0 */
#include "sql/exec/user_rows.h"
#include "sql/func/func_session.h"

struct collector {
    struct row_taker taker;
    struct row_store *store;
    struct arena *arena;
    struct vector one;
    enum status status;   /* of the first row that could not be kept */
    struct diag *failure; /* of that row; NULL: there is none */
};

void
user_rows__init(struct user_rows *rows, struct execution *ex, const struct type *const *type)
{
    *rows = (struct user_rows){0};
    row_store__init(&rows->store, ex, type, 1);
}

void
user_rows__deinit(struct user_rows *rows)
{
    store_reader__deinit(&rows->reader);
    row_store__deinit(&rows->store);
}

static enum status
repeat_failure(const struct collector *collector)
{
    if (collector->failure != NULL) {
        *collector->store->ex->cx->diag = *collector->failure;
    }
    return collector->status;
}

/* row_taker.take */
static enum status
take_row(struct row_taker *taker, const struct value *row)
{
    struct collector *collector = (struct collector *)taker;
    TRY(repeat_failure(collector));
    if (row->is_null) {
        (void)vector_nulls(&collector->one, 1, collector->arena);
    }
    vector_set(&collector->one, 0, row);
    collector->status = row_store__add(collector->store, &collector->one, 1);
    if (collector->status != STATUS_OK) {
        collector->failure = arena_new(collector->arena, struct diag);
        *collector->failure = *collector->store->ex->cx->diag;
    }
    return collector->status;
}

enum status
user_rows__call(struct user_rows *rows, const struct px *call, const struct batch *in,
                uint16_t row, struct arena *arena)
{
    struct execution *ex = rows->store.ex;
    const struct func_session_hooks *hooks = ex->cx->session_hooks;
    if (call->kind != EXPR_FUNC || hooks == NULL || hooks->call_set_function == NULL) {
        return diag_fail(ex->cx->diag, STATUS_UNSUPPORTED, SQLSTATE_FEATURE_NOT_SUPPORTED,
                         "a user-defined function is not supported here");
    }
    row_store__reset(&rows->store);
    rows->next = 0;
    struct value *args = arena_array(arena, struct value, call->arg_count);
    for (unsigned i = 0; i < call->arg_count; i++) { /* the first is the function's oid */
        struct vector arg;
        TRY(px__eval_rows(ex, call->args[i], in, &row, 1, arena, &arg));
        vector_get(&arg, 0, &args[i]);
    }
    struct collector collector = {
        .taker.take = take_row, .store = &rows->store, .arena = arena, .status = STATUS_OK};
    vector_init(&collector.one, rows->store.types[0], 1, arena);
    struct func_call func_call = {.cx = ex->cx,
                                  .arena = arena,
                                  .diag = ex->cx->diag,
                                  .is_ascii = call->is_ascii,
                                  .callee = call->user_function};
    TRY(hooks->call_set_function(&func_call, args[0].u32, args + 1, &collector.taker));
    return repeat_failure(&collector);
}

enum status
user_rows__next(struct user_rows *rows, struct vector *column_out, unsigned *count_out)
{
    *count_out = 0;
    if (rows->next < row_store__count(&rows->store)) {
        TRY(row_store__lend(&rows->store, &rows->reader, rows->next, column_out, count_out));
        rows->next += *count_out;
    }
    return STATUS_OK;
}
