/* explain.c: EXPLAIN: options, and the plan's lines as rows.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/bind/tree_walk.h"
#include "sql/foreign_key/foreign_key.h"
#include "sql/session/routine/trigger_times.h"
#include "sql/session/session_internal.h"
#include "sql/session/session_state.h"
#include "sql/session/statements.h"
#include "sql/settings/options.h"

#include <strings.h>

static enum status
read_format(struct sql_context *cx, const struct ast_option *option,
            enum explain_format *format_out)
{
    static const char *const names[] = {[EXPLAIN_TEXT] = "text",
                                        [EXPLAIN_JSON] = "json",
                                        [EXPLAIN_YAML] = "yaml",
                                        [EXPLAIN_XML] = "xml"};
    const char *value = option->value == NULL ? "" : option->value;
    for (unsigned i = 0; i < ARRAY_SIZE(names); i++) {
        if (strcmp(value, names[i]) == 0) {
            *format_out = (enum explain_format)i;
            return STATUS_OK;
        }
    }
    diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_INVALID_PARAMETER_VALUE,
              "unrecognized value for EXPLAIN option \"format\": \"%s\"", value);
    diag_position(cx->diag, option->position);
    return STATUS_INVALID;
}

struct sql_column
explain__result_column(const struct ast_explain *explain)
{
    enum { XML_OID = 142 };
    struct sql_column column = {.name = "QUERY PLAN", .type = TYPE_TEXT, .typmod = -1};
    for (unsigned i = 0; i < explain->options.count; i++) {
        const struct ast_option *option = &explain->options.items[i];
        if (strcmp(option->name, "format") == 0 && option->value != NULL) {
            column.type = strcmp(option->value, "json") == 0 ? TYPE_JSON : TYPE_TEXT;
            column.described_oid = strcmp(option->value, "xml") == 0 ? XML_OID : 0;
        }
    }
    return column;
}

struct options {
    struct explain_options shown;
    bool analyze, summary, settings;
    enum explain_format format;
};

static enum status
read_options(struct sql_context *cx, const struct ast_option_list *list, struct options *out)
{
    const struct ast_option *timing = NULL, *summary = NULL;
    *out = (struct options){.shown.costs = true};
    for (unsigned i = 0; i < list->count; i++) {
        const struct ast_option *option = &list->items[i];
        if (strcmp(option->name, "format") == 0) {
            TRY(read_format(cx, option, &out->format));
        } else if (strcmp(option->name, "verbose") == 0) {
            TRY(option_bool(cx, option, &out->shown.verbose));
        } else if (strcmp(option->name, "buffers") == 0) {
            TRY(option_bool(cx, option, &out->shown.buffers));
        } else if (strcmp(option->name, "costs") == 0) {
            TRY(option_bool(cx, option, &out->shown.costs));
        } else if (strcmp(option->name, "analyze") == 0) {
            TRY(option_bool(cx, option, &out->analyze));
        } else if (strcmp(option->name, "timing") == 0) {
            timing = option;
            TRY(option_bool(cx, option, &out->shown.timing));
        } else if (strcmp(option->name, "summary") == 0) {
            summary = option;
            TRY(option_bool(cx, option, &out->summary));
        } else if (strcmp(option->name, "settings") == 0) {
            TRY(option_bool(cx, option, &out->settings));
        } else if (strcmp(option->name, "wal") == 0) {
            TRY(option_bool(cx, option, &out->shown.wal));
        } else {
            return option_unknown(cx, option, "EXPLAIN");
        }
    }
    if (out->shown.wal && !out->analyze) {
        return diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_INVALID_PARAMETER_VALUE,
                         "EXPLAIN option WAL requires ANALYZE");
    }
    if (timing != NULL && out->shown.timing && !out->analyze) {
        return diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_INVALID_PARAMETER_VALUE,
                         "EXPLAIN option TIMING requires ANALYZE");
    }
    out->shown.timing = timing != NULL ? out->shown.timing : out->analyze;
    out->summary = summary != NULL ? out->summary : out->analyze;
    return STATUS_OK;
}

/* Runs the plan to its end, with all its effects; the rows go nowhere. */
static enum status
run_measured(struct sql_session *session, struct run *run, struct sql_result *result,
             const struct plan_counts **counts_out)
{
    struct arena *arena = session->cx.arena;
    struct batch *batch;
    TRY(run_open(session, run, result));
    struct plan_counts *counts =
        arena_array(arena, struct plan_counts, plan_node_count(run->unit->plan));
    *counts_out = counts;
    execution_measure(run->execution, session->engine->options.env->clock, counts);
    do {
        TRY(execution_next(run->execution, &batch));
    } while (batch != NULL);
    run_stop(run);
    enum status status = foreign_keys_check(session, &result->diag);
    session->cx.arena = arena;
    return status;
}

/* The text format has a row for each line; the others are one value. */
static enum status
send_document(struct sql_context *cx, const struct sql_column *column,
              const struct explain_output *out, struct sql_sink *sink)
{
    struct slice rest = buf_slice(&out->text);
    struct vector vector;
    struct batch batch = {.row_count = 1, .column_count = 1, .columns = &vector};
    vector_init(&vector, column->type, 1, cx->arena);
    sink->columns(sink, column, 1);
    while (rest.size > 0) {
        const uint8_t *end =
            out->format == EXPLAIN_TEXT ? memchr(rest.data, '\n', rest.size) : NULL;
        size_t size = end == NULL ? rest.size : (size_t)(end - rest.data);
        vector_set(&vector, 0, &(struct value){.bytes = slice_make(rest.data, size)});
        TRY(run_sink_status(cx, sink->rows(sink, &batch, cx->diag)));
        size += end != NULL;
        rest = slice_make(rest.data + size, rest.size - size);
    }
    return STATUS_OK;
}

/* The text format has them in one line. */
struct setting_list {
    struct explain_output *out;
    struct buf line;
};

static void
write_setting(void *arg, const char *name, const char *value)
{
    struct setting_list *list = arg;
    if (list->out->format == EXPLAIN_TEXT) {
        buf_printf(&list->line, "%s%s = '%s'", list->line.size > 0 ? ", " : "", name, value);
    } else {
        explain_text(list->out, name, value);
    }
}

static void
write_settings(const struct settings *settings, struct explain_output *out)
{
    static const struct explain_group group = {.name = "Settings"};
    struct setting_list list = {out, BUF_EMPTY};
    explain_open(out, &group);
    settings_each_of_planner(settings, write_setting, &list);
    explain_close(out, &group);
    if (list.line.size > 0) {
        buf_u8(&list.line, 0);
        explain_text(out, group.name, (const char *)list.line.data);
    }
    buf_deinit(&list.line);
}

static enum status
write_document(struct sql_session *session, struct run *run, struct options *options,
               struct sql_result *result, struct explain_output *out)
{
    struct sql_context *cx = &session->cx;
    struct clock *clock = session->engine->options.env->clock;
    if (run->compiled == NULL || statement_planned_query(run->compiled->ast) == NULL) {
        return diag_fail(cx->diag, STATUS_UNSUPPORTED, SQLSTATE_FEATURE_NOT_SUPPORTED,
                         "EXPLAIN of this statement is not supported");
    }
    const struct ast_statement *ast = run->compiled->ast;
    if (options->analyze && ast->kind == AST_EXPLAIN &&
        ast->explain.statement->kind == AST_CREATE_AS) {
        diag_fail(cx->diag, STATUS_UNSUPPORTED, SQLSTATE_FEATURE_NOT_SUPPORTED,
                  "EXPLAIN ANALYZE of a statement that creates a relation is not supported");
        diag_hint(cx->diag, "Use EXPLAIN ANALYZE on its query alone.");
        return STATUS_UNSUPPORTED;
    }
    int64_t begin_ns = clock_monotonic_ns(clock);
    TRY(prepared_compile(session, run->prepared, run->compiled, cx->diag));
    int64_t planned_ns = clock_monotonic_ns(clock);
    if (options->shown.wal && query_has_effects(run->compiled->unit->query)) {
        diag_fail(cx->diag, STATUS_UNSUPPORTED, SQLSTATE_FEATURE_NOT_SUPPORTED,
                  "EXPLAIN option \"wal\" is not supported for a statement that may write");
        diag_detail(cx->diag,
                    "A transaction is written to the log as a whole, when it commits.");
        return STATUS_UNSUPPORTED;
    }
    const struct table_def *target = run->compiled->unit->query->table;
    struct trigger_times triggers = {.arena = cx->arena,
                                     .caller = session->routines.call,
                                     .target = {target != NULL ? target->id.v : 0}};
    struct trigger_times *outer = session->routines.trigger_times;
    session->routines.trigger_times = &triggers;
    const enum status status = options->analyze
                                   ? run_measured(session, run, result, &options->shown.counts)
                                   : run_plan(session, run, result);
    session->routines.trigger_times = outer;
    TRY(status);
    int64_t end_ns = clock_monotonic_ns(clock);
    explain_begin(out);
    TRY(plan_explain(cx, run->unit->plan, &options->shown, out));
    if (options->settings) {
        write_settings(&session->settings, out);
    }
    if (options->summary) {
        explain_duration(out, "Planning Time", (double)(planned_ns - begin_ns));
    }
    if (options->analyze) {
        trigger_times_explain(&triggers, options->shown.timing, options->shown.verbose, out);
    }
    if (options->summary && options->analyze) {
        explain_duration(out, "Execution Time", (double)(end_ns - planned_ns));
    }
    explain_end(out);
    return STATUS_OK;
}

enum status
statement_explain(struct sql_session *session, struct run *run, struct sql_sink *sink,
                  struct sql_result *result)
{
    const struct ast_explain *ast = &run->compiled->ast->explain;
    struct sql_context *cx = &session->cx;
    bool is_execute = ast->statement->kind == AST_EXECUTE;
    struct options options;
    struct run named;
    TRY(read_options(cx, &ast->options, &options));
    if (is_execute) {
        TRY(prepared_compile(session, run->prepared, run->compiled, cx->diag));
        TRY(run_init_execute(session, &ast->statement->execute, &named));
    }
    struct explain_output out = {.format = options.format};
    enum status status =
        write_document(session, is_execute ? &named : run, &options, result, &out);
    if (is_execute) {
        run_close(&named);
    }
    if (status == STATUS_OK) {
        status = send_document(cx, run->compiled->columns, &out, sink);
    }
    buf_deinit(&out.text);
    return status;
}
