/* function_views.c: pg_stat_user_functions and pg_stat_xact_user_functions.
 * SPDX-License-Identifier: Apache-2.0 */
#include "node/accounting/listing.h"
#include "sql/accounting/counters.h"
#include "sql/func/user_function.h"
#include "sql/monitor.h"

#define FUNCTION_COLUMNS                                                                       \
    "funcid oid, schemaname name, funcname name, calls int8, total_time float8, "              \
    "self_time float8"

/* A function that was dropped has no row. */
static enum status
put_functions(struct view_writer *out, const struct tally_set *calls)
{
    for (unsigned i = 0; i < calls->count; i++) {
        const struct tally *tally = &calls->items[i];
        const struct function_search search = {.oid = (uint32_t)tally->key};
        struct user_function *function = NULL;
        TRY(user_functions_find(out->cx, &search, &function));
        if (function != NULL) {
            view_put_int(out, function->func.oid);
            view_put_text(out, function->schema_name);
            view_put_text(out, function->func.name);
            view_put_count(out, tally->values[FUNCTION_CALLS]);
            view_put_float(out, (double)tally->values[FUNCTION_TOTAL_NS] / 1e6);
            view_put_float(out, (double)tally->values[FUNCTION_SELF_NS] / 1e6);
        }
    }
    return STATUS_OK;
}

static enum status
rows_of_cluster(void *keeper, struct view_writer *out)
{
    struct tally_set calls;
    TRY(keeper_read(keeper, BOOK_FUNCTIONS, out->cx, &calls));
    enum status status = put_functions(out, &calls);
    tally_set_clear(&calls);
    return status;
}

static enum status
rows_of_transaction(void *keeper, struct view_writer *out)
{
    UNUSED(keeper);
    return put_functions(out, sql_calls_of_transaction(out->cx->session));
}

const struct view_definition stat_user_functions_view = {
    .columns = FUNCTION_COLUMNS,
    .rows = rows_of_cluster,
};

const struct view_definition stat_xact_user_functions_view = {
    .columns = FUNCTION_COLUMNS,
    .rows = rows_of_transaction,
};
