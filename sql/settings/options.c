/* options.c: see options.h. SPDX-License-Identifier: Apache-2.0 */
#include "sql/settings/options.h"
#include "base/errors.h"

#include <float.h>
#include <math.h>
#include <stdlib.h>
#include <strings.h>

enum status
option_bool(struct sql_context *cx, const struct ast_option *option, bool *value_out)
{
    static const struct {
        const char *text;
        bool value;
    } words[] = {{"true", true},   {"on", true},   {"1", true},
                 {"false", false}, {"off", false}, {"0", false}};
    *value_out = true;
    for (unsigned i = 0; option->value != NULL && i < ARRAY_SIZE(words); i++) {
        if (strcasecmp(option->value, words[i].text) == 0) {
            *value_out = words[i].value;
            return STATUS_OK;
        }
    }
    return option->value == NULL ? STATUS_OK
                                 : diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_SYNTAX_ERROR,
                                             "%s requires a Boolean value", option->name);
}

enum status
option_unknown(struct sql_context *cx, const struct ast_option *option, const char *statement)
{
    diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_SYNTAX_ERROR, "unrecognized %s option \"%s\"",
              statement, option->name);
    diag_position(cx->diag, option->position);
    return STATUS_INVALID;
}

enum status
option_unsupported(struct sql_context *cx, const struct ast_option *option,
                   const char *statement)
{
    return diag_fail(cx->diag, STATUS_UNSUPPORTED, SQLSTATE_FEATURE_NOT_SUPPORTED,
                     "%s option \"%s\" is not supported", statement, option->name);
}

/* ---- storage parameters ---- */

/* They only help PostgreSQL to lay out and vacuum a table, and change no answer: they are
 * checked, kept and shown. Only n_distinct has an effect: ANALYZE takes it. */
static const struct storage_parameter of_columns[] = {
    {"n_distinct", PARAMETER_REAL, -1, DBL_MAX, 0},
    {"n_distinct_inherited", PARAMETER_REAL, -1, DBL_MAX, 0},
};
static const struct storage_parameter of_tables[] = {
    {"fillfactor", PARAMETER_INT, 10, 100, 0},
    {"autovacuum_enabled", PARAMETER_BOOL, 0, 0, 0},
    {"vacuum_truncate", PARAMETER_BOOL, 0, 0, 0},
    {"autovacuum_analyze_scale_factor", PARAMETER_REAL, 0, 100, 0},
    {"autovacuum_analyze_threshold", PARAMETER_INT, 0, INT32_MAX, 0},
    {"autovacuum_freeze_max_age", PARAMETER_INT, 100000, 2000000000, 0},
    {"autovacuum_freeze_min_age", PARAMETER_INT, 0, 1000000000, 0},
    {"autovacuum_freeze_table_age", PARAMETER_INT, 0, 2000000000, 0},
    {"autovacuum_multixact_freeze_max_age", PARAMETER_INT, 10000, 2000000000, 0},
    {"autovacuum_multixact_freeze_min_age", PARAMETER_INT, 0, 1000000000, 0},
    {"autovacuum_multixact_freeze_table_age", PARAMETER_INT, 0, 2000000000, 0},
    {"autovacuum_vacuum_cost_delay", PARAMETER_REAL, 0, 100, 0},
    {"autovacuum_vacuum_cost_limit", PARAMETER_INT, 1, 10000, 0},
    {"autovacuum_vacuum_insert_scale_factor", PARAMETER_REAL, 0, 100, 0},
    {"autovacuum_vacuum_insert_threshold", PARAMETER_INT, -1, INT32_MAX, 0},
    {"autovacuum_vacuum_scale_factor", PARAMETER_REAL, 0, 100, 0},
    {"autovacuum_vacuum_threshold", PARAMETER_INT, 0, INT32_MAX, 0},
    {"log_autovacuum_min_duration", PARAMETER_INT, -1, INT32_MAX, 0},
    {"parallel_workers", PARAMETER_INT, 0, 1024, 0},
    {"toast_tuple_target", PARAMETER_INT, 128, 8160, 0},
};

struct parameter_list {
    const struct storage_parameter *items;
    unsigned count;
};

static enum status
check_parameter(struct sql_context *cx, const struct storage_parameter *parameter,
                const char *text)
{
    static const char *const types[] = {"boolean", "integer", "floating point"};
    char *end;
    double value = strtod(text, &end);
    value = parameter->type == PARAMETER_INT ? rint(value) : value;
    struct ast_option option = {.name = parameter->name, .value = text};
    bool truth, good = end != text && *end == 0 && !isnan(value);
    if (parameter->type == PARAMETER_BOOL) {
        struct diag ignored = {0};
        struct sql_context quiet = *cx;
        quiet.diag = &ignored;
        value = 0;
        good = option_bool(&quiet, &option, &truth) == STATUS_OK;
    }
    if (!good) {
        return diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_INVALID_PARAMETER_VALUE,
                         "invalid value for %s option \"%s\": %s", types[parameter->type],
                         parameter->name, text);
    }
    if (value < parameter->min || value > parameter->max) {
        int decimals = parameter->type == PARAMETER_REAL ? 6 : 0;
        diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_INVALID_PARAMETER_VALUE,
                  "value %s out of bounds for option \"%s\"", text, parameter->name);
        diag_detail(cx->diag, "Valid values are between \"%.*f\" and \"%.*f\".", decimals,
                    parameter->min, decimals, parameter->max);
        return STATUS_INVALID;
    }
    return STATUS_OK;
}

/* Of those that are not in the table: is it one of PostgreSQL 15's? */
static enum status
refuse_parameter(struct sql_context *cx, const struct ast_option *option, bool is_index)
{
    bool is_known = !is_index && (strcmp(option->name, "user_catalog_table") == 0 ||
                                  strcmp(option->name, "vacuum_index_cleanup") == 0);
    return is_known ? diag_fail(cx->diag, STATUS_UNSUPPORTED, SQLSTATE_FEATURE_NOT_SUPPORTED,
                                "storage parameter \"%s\" is not supported", option->name)
                    : diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_INVALID_PARAMETER_VALUE,
                                "unrecognized parameter \"%s\"", option->name);
}

/* `name` is that of the option, without a prefix. */
static enum status
check_among(struct sql_context *cx, const struct ast_option *option, const char *name,
            struct parameter_list list)
{
    for (unsigned i = 0; i < list.count; i++) {
        struct storage_parameter one = list.items[i];
        for (unsigned no = MIN(one.numbered, 1U); no <= one.numbered; no++) {
            one.name =
                no == 0 ? one.name : arena_printf(cx->arena, "%s%u", list.items[i].name, no);
            if (strcmp(one.name, name) == 0) {
                return check_parameter(cx, &one,
                                       option->value == NULL ? "true" : option->value);
            }
        }
    }
    return refuse_parameter(cx, option, list.items != of_tables);
}

/* What follows "toast."; NULL: the option is the table's own. */
static const char *
toast_name(const struct ast_option *option)
{
    size_t length = strlen(TOAST_PREFIX);
    return strncmp(option->name, TOAST_PREFIX, length) == 0 ? option->name + length : NULL;
}

/* *kept_out false: OIDS = false, which says what is so. */
static enum status
check_option(struct sql_context *cx, const struct ast_option *option,
             struct parameter_list list, bool *kept_out)
{
    bool is_index = list.items != of_tables;
    if (!is_index && strcmp(option->name, "oids") == 0) {
        bool has_oids = true;
        *kept_out = false;
        TRY(option_bool(cx, option, &has_oids));
        return !has_oids
                   ? STATUS_OK
                   : diag_fail(cx->diag, STATUS_UNSUPPORTED, SQLSTATE_FEATURE_NOT_SUPPORTED,
                               "tables declared WITH OIDS are not supported");
    }
    *kept_out = is_index || toast_name(option) == NULL; /* see toast_options() */
    return check_among(cx, option, *kept_out ? option->name : toast_name(option), list);
}

/* Appends to "{a=1,b=2}", or to NULL. */
static const char *
append_option(struct arena *arena, const char *text, const char *name, const char *value)
{
    const char *before =
        text == NULL ? "{" : arena_printf(arena, "%.*s,", (int)strlen(text) - 1, text);
    return arena_printf(arena, "%s%s=%s}", before, name, value == NULL ? "true" : value);
}

/* Appends option `no`. Its name and value have been checked. */
static enum status
keep_option(struct sql_context *cx, const struct ast_option_list *options, unsigned no,
            const char **text)
{
    const struct ast_option *option = &options->items[no];
    for (unsigned i = 0; i < no; i++) {
        if (strcmp(options->items[i].name, option->name) == 0) {
            return diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_INVALID_PARAMETER_VALUE,
                             "parameter \"%s\" specified more than once", option->name);
        }
    }
    *text = append_option(cx->arena, *text, option->name, option->value);
    return STATUS_OK;
}

static enum status
read_options(struct sql_context *cx, const struct ast_option_list *options,
             struct parameter_list list, const char **text_out)
{
    *text_out = NULL;
    for (unsigned i = 0; i < options->count; i++) {
        bool is_kept = true;
        TRY(check_option(cx, &options->items[i], list, &is_kept));
        if (is_kept) {
            TRY(keep_option(cx, options, i, text_out));
        }
    }
    return STATUS_OK;
}

enum status
storage_options(struct sql_context *cx, const struct ast_option_list *options,
                enum options_owner owner, const char **text_out)
{
    const struct parameter_list table = {of_tables, ARRAY_SIZE(of_tables)},
                                column = {of_columns, ARRAY_SIZE(of_columns)};
    return read_options(cx, options, owner == OPTIONS_OF_TABLE ? table : column, text_out);
}

enum status
index_options(struct sql_context *cx, const struct ast_option_list *options,
              const struct index_method *method, const char **text_out)
{
    const struct parameter_list list = {method->parameters, method->parameter_count};
    return read_options(cx, options, list, text_out);
}

/* A TOAST table has only the parameters of vacuum. PostgreSQL refuses the others, and one that
 * is given twice. Release 0.6.0 took both, so they are left out: a dump must load anywhere. */
const char *
toast_options(struct arena *arena, const struct ast_option_list *options)
{
    const char *text = NULL;
    for (unsigned i = 0; i < options->count; i++) {
        const struct ast_option *option = &options->items[i];
        const char *name = toast_name(option);
        bool is_kept =
            name != NULL && strstr(name, "vacuum") != NULL && strstr(name, "analyze") == NULL;
        for (unsigned k = i + 1; is_kept && k < options->count; k++) {
            is_kept = strcmp(options->items[k].name, option->name) != 0;
        }
        text = is_kept ? append_option(arena, text, name, option->value) : text;
    }
    return text;
}

static enum status
check_view_option(struct sql_context *cx, const struct ast_option *option)
{
    const char *text = option->value == NULL ? "true" : option->value;
    if (strcmp(option->name, "security_barrier") == 0 ||
        strcmp(option->name, "security_invoker") == 0) {
        return check_parameter(
            cx, &(struct storage_parameter){.name = option->name, .type = PARAMETER_BOOL},
            text);
    }
    if (strcmp(option->name, "check_option") != 0) {
        return refuse_parameter(cx, option, true);
    }
    if (strcasecmp(text, "local") == 0 || strcasecmp(text, "cascaded") == 0) {
        return STATUS_OK;
    }
    diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_INVALID_PARAMETER_VALUE,
              "invalid value for enum option \"check_option\": %s", text);
    diag_detail(cx->diag, "Valid values are \"local\" and \"cascaded\".");
    return STATUS_INVALID;
}

enum status
view_options(struct sql_context *cx, const struct ast_option_list *options,
             const char **text_out)
{
    *text_out = NULL;
    for (unsigned i = 0; i < options->count; i++) {
        TRY(check_view_option(cx, &options->items[i]));
        TRY(keep_option(cx, options, i, text_out));
    }
    return STATUS_OK;
}
