/* views_func.c: functions, aggregates, operators and casts as rows of pg_proc, pg_operator,
 * pg_cast.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/catalog/catalog_internal.h"
#include "sql/catalog/functions.h"
#include "sql/catalog/views.h"
#include "sql/func/builtin_proc.h"
#include "sql/func/func.h"
#include "sql/types/array.h"

#define CASTS_OID 10035u /* casts are numbered from here, in the order of casts.def */

static const char *
argument_types(struct arena *arena, const struct type *const *args, unsigned count)
{
    char *text = arena_strdup(arena, "");
    for (unsigned i = 0; i < count; i++) {
        text = arena_printf(arena, "%s%s%u", text, i == 0 ? "" : " ", type_oid(args[i]));
    }
    return text;
}

static struct value *
add_proc(struct view_rows *rows, const struct func *func, char kind, bool returns_set)
{
    struct value *v = view_rows_add(rows);
    for (unsigned c = 0; c < 19; c++) {
        v[c] = (struct value){0};
    }
    v[0] = value_oid(func->oid);
    v[1] = value_text(func->name);
    v[2] = value_oid(SCHEMA_PG_CATALOG);
    v[3] = value_oid(OWNER_OID);
    v[4] = value_oid(LANGUAGE_INTERNAL_OID);
    v[5].f32 = 1;
    v[6].f32 = returns_set ? 1000 : 0;
    v[9] = value_char(kind);
    v[12] = value_bool(func->strict);
    v[13] = value_bool(returns_set);
    v[14] = value_char("isv"[func->volatility]);
    v[15] = value_char('s');
    v[16] = value_i16((int)func->arg_count);
    v[18] = value_oid(type_oid(func->result));
    v[19] = value_array(rows->arena, TYPE_OIDVECTOR,
                        argument_types(rows->arena, func->args, func->arg_count));
    v[25] = value_text(kind == 'a' ? "aggregate_dummy" : func->name);
    return v;
}

struct builtin_rows {
    struct view_rows *rows;
    bool *is_listed; /* by oid */
};

static void
add_builtin(void *arg, const struct builtin_proc *proc)
{
    struct builtin_rows *all = arg;
    ASSERT(proc->func.oid < CATALOG_OBJECT_ID_END);
    if (!all->is_listed[proc->func.oid]) {
        all->is_listed[proc->func.oid] = true;
        add_proc(all->rows, &proc->func, proc->kind, proc->returns_set);
    }
}

/* pg_proc.proargdefaults: a list of stored expressions. */
static struct value
default_list(struct arena *arena, const struct user_function *function)
{
    const char *text = NULL;
    for (unsigned i = 0; i < function->func.arg_count; i++) {
        const char *one = function->inputs[i]->default_sql;
        text = text == NULL ? one : arena_printf(arena, "%s, %s", text, one);
    }
    return text != NULL ? value_text(text) : (struct value){.is_null = true};
}

static enum status
add_user_functions(struct sql_context *cx, struct view_rows *rows)
{
    enum {
        NAMESPACE = 2,
        OWNER = 3,
        LANGUAGE = 4,
        COST = 5,
        VARIADIC = 7,
        DEFINER = 10,
        PARALLEL = 15,
        DEFAULT_COUNT = 17,
        ALL_TYPES = 20,
        MODES = 21,
        ARG_NAMES = 22,
        DEFAULTS = 23,
        SOURCE = 25,
        CONFIG = 28,
        ACL = 29
    };
    struct user_function *one;
    TRY(catalog_find_functions(cx, &(struct function_search){0}, &one));
    for (; one != NULL; one = one->next) {
        struct value *v = add_proc(rows, &one->func, 'f', one->returns_set);
        v[NAMESPACE] = value_oid(one->schema);
        if (one->search_path != NULL) {
            struct value item =
                value_text(arena_printf(cx->arena, "search_path=%s", one->search_path));
            struct array_builder config;
            array_begin(&config, TYPE_TEXT);
            array_add(&config, &item);
            v[CONFIG] = (struct value){.bytes = array_finish(&config, cx->arena)};
        }
        v[DEFINER] = value_bool(one->security_definer);
        TRY(catalog__show_securable(cx, (struct object_ref){ACL_FUNCTION, one->func.oid, 0},
                                    &v[OWNER], &v[ACL]));
        v[LANGUAGE] = value_oid(LANGUAGE_SQL_OID);
        v[COST].f32 = 100;
        v[PARALLEL] = value_char(one->parallel);
        v[VARIADIC] = value_oid(type_oid(one->variadic_element));
        v[DEFAULT_COUNT] = value_i16((int)one->default_count);
        const struct parameter_arrays arrays = catalog_parameter_arrays(rows->arena, one);
        v[ALL_TYPES] = arrays.types;
        v[MODES] = arrays.modes;
        v[ARG_NAMES] = arrays.names;
        v[DEFAULTS] = default_list(rows->arena, one);
        v[SOURCE] = value_text(one->body);
    }
    return STATUS_OK;
}

enum status
view_functions(const struct table_def *table, struct sql_context *cx, struct value **values_out,
               unsigned *row_count_out)
{
    struct view_rows rows;
    view_rows_init(&rows, table, cx);
    struct builtin_rows builtins = {&rows,
                                    arena_array(rows.arena, bool, CATALOG_OBJECT_ID_END)};
    builtin_procs_each(add_builtin, &builtins);
    TRY(add_user_functions(cx, &rows));
    return view_rows_give(&rows, values_out, row_count_out);
}

static uint32_t
find_operator(const char *name, const struct type *left, const struct type *right)
{
    unsigned count;
    const struct operator_entry *all = operator_table(&count);
    for (unsigned i = 0; i < count; i++) {
        if (all[i].func.args[0] == left && all[i].func.args[1] == right &&
            strcmp(all[i].name, name) == 0) {
            return all[i].oid;
        }
    }
    return 0;
}

/* oprcom and oprnegate of a comparison. */
static void
add_relatives(const struct operator_entry *entry, struct value *v)
{
    static const struct {
        const char *name, *commutator, *negator;
    } signs[] = {{"=", "=", "<>"}, {"<>", "<>", "="}, {"<", ">", ">="},
                 {">", "<", "<="}, {"<=", ">=", ">"}, {">=", "<=", "<"}};
    const struct type *const *args = entry->func.args;
    for (unsigned i = 0; i < ARRAY_SIZE(signs); i++) {
        if (strcmp(signs[i].name, entry->name) == 0) {
            v[10] = value_oid(find_operator(signs[i].commutator, args[1], args[0]));
            v[11] = value_oid(find_operator(signs[i].negator, args[0], args[1]));
        }
    }
}

enum status
view_operators(const struct table_def *table, struct sql_context *cx, struct value **values_out,
               unsigned *row_count_out)
{
    struct view_rows rows;
    view_rows_init(&rows, table, cx);
    unsigned count;
    const struct operator_entry *operators = operator_table(&count);
    for (unsigned i = 0; i < count; i++) {
        const struct func *func = &operators[i].func;
        bool is_prefix = func->arg_count == 1;
        struct value *v = view_rows_add(&rows);
        for (unsigned c = 0; c < table->column_count; c++) {
            v[c] = (struct value){0};
        }
        v[0] = value_oid(operators[i].oid);
        v[1] = value_text(operators[i].name);
        v[2] = value_oid(SCHEMA_PG_CATALOG);
        v[3] = value_oid(OWNER_OID);
        v[4] = value_char(is_prefix ? 'l' : 'b');
        v[7] = value_oid(is_prefix ? 0 : type_oid(func->args[0]));
        v[8] = value_oid(type_oid(func->args[is_prefix ? 0 : 1]));
        v[9] = value_oid(type_oid(func->result));
        v[12] = value_oid(func->oid);
        add_relatives(&operators[i], v);
    }
    return view_rows_give(&rows, values_out, row_count_out);
}

enum status
view_casts(const struct table_def *table, struct sql_context *cx, struct value **values_out,
           unsigned *row_count_out)
{
    struct view_rows rows;
    view_rows_init(&rows, table, cx);
    static const char contexts[] = {
        [CAST_IMPLICIT] = 'i', [CAST_ASSIGNMENT] = 'a', [CAST_EXPLICIT] = 'e'};
    static const char methods[] = {[CAST_RELABEL] = 'b', [CAST_FUNC] = 'f', [CAST_TEXT] = 'i'};
    unsigned count;
    const struct cast_entry *casts = cast_table(&count);
    for (unsigned i = 0; i < count; i++) {
        bool has_func = casts[i].method == CAST_FUNC;
        struct value *v = view_rows_add(&rows);
        v[0] = value_oid(CASTS_OID + i);
        v[1] = value_oid(casts[i].from->oid);
        v[2] = value_oid(casts[i].to->oid);
        v[3] = value_oid(has_func ? casts[i].func.oid : 0);
        v[4] = value_char(contexts[casts[i].context]);
        v[5] = value_char(methods[casts[i].method]);
    }
    return view_rows_give(&rows, values_out, row_count_out);
}
