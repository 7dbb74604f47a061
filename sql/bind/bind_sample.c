/* bind_sample.c: TABLESAMPLE becomes a condition of its range, which the planner tests at the
 * scan: a call of tablesample() with the row's ctid.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/bind/bind_internal.h"
#include "sql/func/system/sample.h"

static enum status
check_sample(struct binder *b, const struct ast_from *ast, const struct range *range)
{
    const struct ast_sample *sample = ast->sample;
    struct diag *diag = b->cx->diag;
    if (range->kind != RANGE_TABLE || !relation_stores_rows(range->table)) {
        return bind__fail_at(
            b, ast->position,
            diag_fail(
                diag, STATUS_INVALID, SQLSTATE_FEATURE_NOT_SUPPORTED,
                "TABLESAMPLE clause can only be applied to tables and materialized views"));
    }
    if (strcmp(sample->method, "system") != 0 && strcmp(sample->method, "bernoulli") != 0) {
        return bind__fail_at(b, sample->position,
                             diag_fail(diag, STATUS_NOT_FOUND, SQLSTATE_UNDEFINED_OBJECT,
                                       "tablesample method %s does not exist", sample->method));
    }
    if (sample->args.count != 1) {
        return bind__fail_at(b, sample->position,
                             diag_fail(diag, STATUS_INVALID, INVALID_TABLESAMPLE_ARGUMENT,
                                       "tablesample method %s requires 1 argument, not %u",
                                       sample->method, sample->args.count));
    }
    return STATUS_OK;
}

/* An argument sees outer queries only. It is computed for each row, so it must not change. */
static enum status
bind_argument(struct binder *b, struct scope *scope, const struct ast_expr *ast,
              const struct type *type, struct expr **expr_out)
{
    struct scope alone = *scope;
    struct expr *given;
    alone.names = NULL;
    TRY(bind__expr(b, &alone, ast, &given));
    if (alone.set_call_count > scope->set_call_count || expr__is_volatile(given)) {
        diag_fail(b->cx->diag, STATUS_UNSUPPORTED, SQLSTATE_FEATURE_NOT_SUPPORTED,
                  "a volatile or set-returning argument of TABLESAMPLE is not supported");
        diag_hint(b->cx->diag, "Compute it in a materialized WITH query.");
        return bind__fail_at(b, ast->position, STATUS_UNSUPPORTED);
    }
    TRY(bind__try_coerce(b, given, type, -1, CAST_ASSIGNMENT, expr_out));
    if (*expr_out != NULL) {
        return STATUS_OK;
    }
    return bind__fail_at(b, ast->position,
                         diag_fail(b->cx->diag, STATUS_INVALID, SQLSTATE_DATATYPE_MISMATCH,
                                   "argument of %s must be type %s, not type %s",
                                   type == TYPE_FLOAT4 ? "TABLESAMPLE" : "REPEATABLE",
                                   type->sql_name, bind__type_text(b, given->type)));
}

enum status
bind__sample(struct binder *b, struct scope *scope, const struct ast_from *ast,
             unsigned range_no)
{
    const struct ast_sample *sample = ast->sample;
    TRY(check_sample(b, ast, &scope->query->ranges[range_no]));
    struct expr *args[SAMPLE_ARGUMENT_COUNT] = {
        [SAMPLE_CTID] = bind__range_column(b, scope->query, range_no, COLUMN_NO_CTID),
        [SAMPLE_BY_BLOCKS] = bind__bool(b, strcmp(sample->method, "system") == 0),
        [SAMPLE_IS_REPEATABLE] = bind__bool(b, sample->seed != NULL),
        [SAMPLE_SEED] = bind__new(b, EXPR_CONST, TYPE_FLOAT8, 0)};
    TRY(bind_argument(b, scope, sample->args.items[0], TYPE_FLOAT4, &args[SAMPLE_PERCENT]));
    TRY(sample->seed == NULL
            ? STATUS_OK
            : bind_argument(b, scope, sample->seed, TYPE_FLOAT8, &args[SAMPLE_SEED]));
    scope->query->ranges[range_no].sample =
        bind__syntax_call(b, "tablesample", TYPE_BOOL, SAMPLE_ARGUMENT_COUNT, args);
    return STATUS_OK;
}
