/* views_func.c: functions, aggregates, operators and casts as rows of pg_proc, pg_operator,
 * pg_cast.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/catalog/access/access_rows.h"
#include "sql/catalog/builtin.h"
#include "sql/catalog/objects/extension.h"
#include "sql/catalog/objects/functions.h"
#include "sql/catalog/rows/rows.h"
#include "sql/catalog/views/view_keys.h"
#include "sql/catalog/views/views.h"
#include "sql/func/builtin_proc.h"
#include "sql/func/func.h"
#include "sql/types/array.h"

#define CASTS_OID 10035u        /* casts are numbered from here, in the order of casts.def */
#define MEMBER_CASTS_OID 15500U /* and those of extensions from here */

/* An oidvector, whose subscripts begin at 0. */
static struct value
argument_types(struct arena *arena, const struct func *func)
{
    const struct array_shape shape = {.dimensions = 1, .sizes = {(int32_t)func->arg_count}};
    struct array_builder types;
    array_begin(&types, TYPE_OID);
    for (unsigned i = 0; i < func->arg_count; i++) {
        array_add(&types, &(struct value){.u32 = type_oid(func->args[i])});
    }
    return (struct value){.bytes = array_finish_shaped(&types, &shape, arena)};
}

/* Most built-in functions have only inputs without names, and so none of these arrays. */
static void
add_parameter_arrays(struct arena *arena, const struct user_function *one, struct value *v)
{
    bool has_any = false;
    for (unsigned i = 0; i < one->parameter_count; i++) {
        has_any |=
            one->parameters[i].mode != PARAMETER_IN || one->parameters[i].name[0] != '\0';
    }
    if (has_any) {
        const struct parameter_arrays arrays = catalog_parameter_arrays(arena, one);
        v[COL_PG_PROC_PROALLARGTYPES] = arrays.types;
        v[COL_PG_PROC_PROARGMODES] = arrays.modes;
        v[COL_PG_PROC_PROARGNAMES] = arrays.names;
    }
}

static struct value *
add_proc(struct view_rows *rows, const struct user_function *one, char kind)
{
    const struct func *func = &one->func;
    struct value *v = view_rows_add(rows);
    for (unsigned c = 0; c < COL_PG_PROC_PROARGTYPES; c++) {
        v[c] = (struct value){0};
    }
    v[COL_PG_PROC_OID] = value_oid(func->oid);
    v[COL_PG_PROC_PRONAME] = value_text(func->name);
    v[COL_PG_PROC_PRONAMESPACE] = value_oid(SCHEMA_PG_CATALOG);
    v[COL_PG_PROC_PROOWNER] = value_oid(OWNER_OID);
    v[COL_PG_PROC_PROLANG] = value_oid(LANGUAGE_INTERNAL_OID);
    v[COL_PG_PROC_PROCOST].f32 = one->cost > 0 ? one->cost : 1;
    v[COL_PG_PROC_PROROWS].f32 = one->rows > 0 ? one->rows : one->returns_set ? 1000 : 0;
    v[COL_PG_PROC_PROLEAKPROOF] = value_bool(one->is_leakproof);
    v[COL_PG_PROC_PROKIND] = value_char(kind);
    v[COL_PG_PROC_PROISSTRICT] = value_bool(func->strict);
    v[COL_PG_PROC_PRORETSET] = value_bool(one->returns_set);
    v[COL_PG_PROC_PROVOLATILE] = value_char("isv"[func->volatility]);
    v[COL_PG_PROC_PRONARGS] = value_i16((int)func->arg_count);
    v[COL_PG_PROC_PRORETTYPE] = value_oid(type_oid(func->result));
    v[COL_PG_PROC_PROARGTYPES] = argument_types(rows->arena, func);
    v[COL_PG_PROC_PROPARALLEL] = value_char(one->parallel);
    v[COL_PG_PROC_PROVARIADIC] = value_oid(type_oid(one->variadic_element));
    v[COL_PG_PROC_PRONARGDEFAULTS] = value_i16((int)one->default_count);
    add_parameter_arrays(rows->arena, one, v);
    v[COL_PG_PROC_PROARGDEFAULTS] = value_text(catalog_default_list(rows->arena, one));
    v[COL_PG_PROC_PROSRC] = value_text(one->body_form == BODY_QUOTED ? one->body : "");
    v[COL_PG_PROC_PROSQLBODY] = value_text(function_stored_body(one));
    return v;
}

struct builtin_rows {
    struct view_rows *rows;
    struct sql_context *cx;
    bool *is_listed, *has_acl; /* by oid */
    enum status status;
};

/* One scan is much cheaper than a look-up for each function. */
static enum status
find_acls(struct sql_context *cx, bool *has_acl)
{
    struct catalog_scan scan;
    bool found;
    enum status status;
    TRY(catalog__has_table(cx, RUSTYDB_ACL_OID, &found));
    if (!found) {
        return STATUS_OK;
    }
    TRY(catalog__scan_all(cx, RUSTYDB_ACL_OID, &scan));
    while ((status = catalog__scan_next(cx, &scan, &found)) == STATUS_OK && found) {
        uint32_t oid = scan.values[COL_RUSTYDB_ACL_OBJOID].u32;
        if (oid < CATALOG_OBJECT_ID_END) {
            has_acl[oid] = true;
        }
    }
    catalog__scan_close(&scan);
    return status;
}

static enum status
add_builtin_row(struct sql_context *cx, const struct builtin_proc *proc, bool may_have_acl,
                struct view_rows *rows)
{
    struct value *v = add_proc(rows, builtin_proc_describe(proc, rows->arena), proc->kind);
    return may_have_acl || func_is_restricted(&proc->func)
               ? catalog__show_securable(cx,
                                         (struct object_ref){ACL_FUNCTION, proc->func.oid, 0},
                                         &v[COL_PG_PROC_PROOWNER], &v[COL_PG_PROC_PROACL])
               : STATUS_OK;
}

static void
add_builtin(void *arg, const struct builtin_proc *proc)
{
    struct builtin_rows *all = arg;
    uint32_t oid = proc->func.oid;
    ASSERT(oid < CATALOG_OBJECT_ID_END);
    if (all->is_listed[oid] || all->status != STATUS_OK) {
        return;
    }
    all->is_listed[oid] = true;
    all->status = add_builtin_row(all->cx, proc, all->has_acl[oid], all->rows);
}

static void
count_builtin(void *count, const struct builtin_proc *proc)
{
    UNUSED(proc);
    ++*(unsigned *)count;
}

static enum status
add_user_functions(struct sql_context *cx, const struct user_function *one,
                   struct view_rows *rows)
{
    for (; one != NULL; one = one->next) {
        if (!routine_is_in_pg_proc(one)) {
            continue;
        }
        struct value *v = add_proc(rows, one, (char)one->kind);
        v[COL_PG_PROC_PRONAMESPACE] = value_oid(one->schema);
        v[COL_PG_PROC_PROCONFIG] = catalog_setting_array(cx->arena, one);
        v[COL_PG_PROC_PROSECDEF] = value_bool(one->security_definer);
        TRY(catalog__show_securable(cx, (struct object_ref){ACL_FUNCTION, one->func.oid, 0},
                                    &v[COL_PG_PROC_PROOWNER], &v[COL_PG_PROC_PROACL]));
        v[COL_PG_PROC_PROLANG] = value_oid(catalog_language_of(one));
        if (catalog_language_of(one) == LANGUAGE_C_OID) {
            v[COL_PG_PROC_PROBIN] =
                value_text(arena_printf(cx->arena, "$libdir/%s", one->library));
        }
        if (one->cost <= 0 && one->kind != ROUTINE_AGGREGATE) {
            v[COL_PG_PROC_PROCOST].f32 = USER_FUNCTION_COST;
        }
    }
    return STATUS_OK;
}

enum status
view_functions(const struct table_def *table, struct sql_context *cx, struct value **values_out,
               unsigned *row_count_out)
{
    struct view_rows rows;
    view_rows_init(&rows, table, cx);
    struct builtin_rows builtins = {
        .rows = &rows,
        .cx = cx,
        .is_listed = arena_array(rows.arena, bool, CATALOG_OBJECT_ID_END),
        .has_acl = arena_array(rows.arena, bool, CATALOG_OBJECT_ID_END)};
    TRY(find_acls(cx, builtins.has_acl));
    unsigned count = 0;
    builtin_procs_each(count_builtin, &count);
    view_rows_reserve(&rows, count); /* growing would copy megabytes */
    builtin_procs_each(add_builtin, &builtins);
    TRY(builtins.status);
    struct user_function *list;
    TRY(catalog_find_functions(cx, &(struct function_search){0}, &list));
    TRY(add_user_functions(cx, list, &rows));
    return view_rows_give(&rows, values_out, row_count_out);
}

enum status
view_functions_by_oid(struct sql_context *cx, const struct value *key, struct view_rows *rows)
{
    struct builtin_proc proc;
    struct user_function *list = NULL;
    if (key->u32 < CATALOG_OBJECT_ID_END && builtin_proc_find(key->u32, &proc)) {
        return add_builtin_row(cx, &proc, true, rows);
    }
    TRY(key->u32 == 0
            ? STATUS_OK
            : catalog_find_functions(cx, &(struct function_search){.oid = key->u32}, &list));
    return add_user_functions(cx, list, rows);
}

static void
note_oid(void *oids, const struct builtin_proc *proc)
{
    const struct slice noted = buf_slice(oids);
    for (size_t at = 0; at < noted.size; at += sizeof(uint32_t)) {
        if (get_u32(noted.data + at) == proc->func.oid) {
            return;
        }
    }
    buf_u32(oids, proc->func.oid);
}

/* The row of a built-in function is that of its first visit, which may have another name. */
enum status
view_functions_by_name(struct sql_context *cx, const struct value *key, struct view_rows *rows)
{
    const char *name = arena_strndup(cx->arena, key->bytes.data, key->bytes.size);
    struct user_function *list;
    struct buf oids = BUF_EMPTY;
    enum status status = STATUS_OK;
    builtin_procs_each_named(name, note_oid, &oids);
    for (size_t at = 0; status == STATUS_OK && at < oids.size; at += sizeof(uint32_t)) {
        const struct value oid = value_oid(get_u32(oids.data + at));
        status = view_functions_by_oid(cx, &oid, rows);
    }
    buf_deinit(&oids);
    TRY(status);
    TRY(catalog_functions_named(cx, name, &list));
    return add_user_functions(cx, list, rows);
}

/* pg_aggregate and pg_depend read this view in place of rustydb_function_config, which is
 * missing until finalize. Behind the oid, its columns are two runs of that table's. */
enum status
view_aggregate_hints(const struct table_def *table, struct sql_context *cx,
                     struct value **values_out, unsigned *row_count_out)
{
    struct view_rows rows;
    struct catalog_scan scan;
    enum status status;
    bool found;
    view_rows_init(&rows, table, cx);
    TRY(catalog__has_table(cx, FUNCTION_CONFIG_OID, &found));
    if (!found) {
        return view_rows_give(&rows, values_out, row_count_out);
    }
    TRY(catalog__scan_all(cx, FUNCTION_CONFIG_OID, &scan));
    while ((status = catalog__scan_next(cx, &scan, &found)) == STATUS_OK && found) {
        struct value *v = view_rows_add(&rows);
        struct value *initial = &v[COL_RUSTYDB_AGGREGATE_HINT_AGGMINITVAL];
        v[COL_RUSTYDB_AGGREGATE_HINT_OID] = scan.values[COL_RUSTYDB_FUNCTION_CONFIG_OID];
        memcpy(&v[COL_RUSTYDB_AGGREGATE_HINT_AGGCOMBINEFN],
               &scan.values[COL_RUSTYDB_FUNCTION_CONFIG_AGGCOMBINEFN],
               COL_RUSTYDB_AGGREGATE_HINT_AGGMINITVAL * sizeof(*v));
        memcpy(&v[COL_RUSTYDB_AGGREGATE_HINT_AGGKIND],
               &scan.values[COL_RUSTYDB_FUNCTION_CONFIG_AGGKIND], 2 * sizeof(*v));
        if (!initial->is_null) {
            initial->bytes = arena_copy(rows.arena, initial->bytes);
        }
    }
    catalog__scan_close(&scan);
    TRY(status);
    return view_rows_give(&rows, values_out, row_count_out);
}

static uint32_t
find_operator(const char *name, const struct type *left, const struct type *right)
{
    const struct operator_entry *found = builtin_operator_like(
        &(struct func){.name = name, .arg_count = 2, .args = FUNC_TYPES(left, right)});
    return found != NULL ? found->oid : 0;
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
            v[COL_PG_OPERATOR_OPRCOM] =
                value_oid(find_operator(signs[i].commutator, args[1], args[0]));
            v[COL_PG_OPERATOR_OPRNEGATE] =
                value_oid(find_operator(signs[i].negator, args[0], args[1]));
        }
    }
}

static struct value *
add_operator(struct view_rows *rows, uint32_t oid, const char *sign, const struct func *func)
{
    bool is_prefix = func->arg_count == 1;
    struct value *v = view_rows_add(rows);
    memset(v, 0, rows->column_count * sizeof(*v));
    v[COL_PG_OPERATOR_OID] = value_oid(oid);
    v[COL_PG_OPERATOR_OPRNAME] = value_text(sign);
    v[COL_PG_OPERATOR_OPRNAMESPACE] = value_oid(SCHEMA_PG_CATALOG);
    v[COL_PG_OPERATOR_OPROWNER] = value_oid(OWNER_OID);
    v[COL_PG_OPERATOR_OPRKIND] = value_char(is_prefix ? 'l' : 'b');
    v[COL_PG_OPERATOR_OPRLEFT] = value_oid(is_prefix ? 0 : type_oid(func->args[0]));
    v[COL_PG_OPERATOR_OPRRIGHT] = value_oid(type_oid(func->args[is_prefix ? 0 : 1]));
    v[COL_PG_OPERATOR_OPRRESULT] = value_oid(type_oid(func->result));
    v[COL_PG_OPERATOR_OPRCODE] = value_oid(func->oid);
    return v;
}

/* Returns 0 if the operator has been dropped. */
static struct value
relative_among(const struct user_function *all, uint32_t oid)
{
    while (oid >= CATALOG_OBJECT_ID_END && all != NULL && all->func.oid != oid) {
        all = all->next;
    }
    return value_oid(all != NULL ? oid : 0);
}

static enum status
add_user_operators(struct sql_context *cx, struct view_rows *rows)
{
    struct user_function *all;
    TRY(catalog_find_functions(cx, &(struct function_search){0}, &all));
    const struct user_function *one = all;
    for (struct value no_acl; one != NULL; one = one->next) {
        if (one->kind != ROUTINE_OPERATOR) {
            continue;
        }
        struct value *v = add_operator(rows, one->func.oid, one->func.name, &one->func);
        v[COL_PG_OPERATOR_OPRNAMESPACE] = value_oid(one->schema);
        v[COL_PG_OPERATOR_OPRCODE] = value_oid(one->parts.function);
        v[COL_PG_OPERATOR_OPRREST] = value_oid(one->parts.restriction);
        v[COL_PG_OPERATOR_OPRJOIN] = value_oid(one->parts.join);
        v[COL_PG_OPERATOR_OPRCOM] = relative_among(all, one->parts.commutator);
        v[COL_PG_OPERATOR_OPRNEGATE] = relative_among(all, one->parts.negator);
        v[COL_PG_OPERATOR_OPRCANMERGE] = value_bool(one->parts.merges);
        v[COL_PG_OPERATOR_OPRCANHASH] = value_bool(one->parts.hashes);
        if (operator_is_shell(one)) {
            v[COL_PG_OPERATOR_OPRRESULT] = value_oid(0);
        }
        TRY(catalog__show_securable(cx, (struct object_ref){ACL_FUNCTION, one->func.oid, 0},
                                    &v[COL_PG_OPERATOR_OPROWNER], &no_acl));
    }
    return STATUS_OK;
}

enum status
view_operators(const struct table_def *table, struct sql_context *cx, struct value **values_out,
               unsigned *row_count_out)
{
    struct view_rows rows;
    view_rows_init(&rows, table, cx);
    unsigned count;
    for (const struct operator_entry *one = operator_table(&count); count > 0; count--, one++) {
        add_relatives(one, add_operator(&rows, one->oid, one->name, &one->func));
    }
    TRY(add_user_operators(cx, &rows));
    return view_rows_give(&rows, values_out, row_count_out);
}

static void
add_cast(struct view_rows *rows, uint32_t oid, const struct cast_entry *cast)
{
    static const char contexts[] = {
        [CAST_IMPLICIT] = 'i', [CAST_ASSIGNMENT] = 'a', [CAST_EXPLICIT] = 'e'};
    static const char methods[] = {[CAST_RELABEL] = 'b', [CAST_FUNC] = 'f', [CAST_TEXT] = 'i'};
    struct value *v = view_rows_add(rows);
    v[COL_PG_CAST_OID] = value_oid(oid);
    v[COL_PG_CAST_CASTSOURCE] = value_oid(cast->from->oid);
    v[COL_PG_CAST_CASTTARGET] = value_oid(cast->to->oid);
    v[COL_PG_CAST_CASTFUNC] = value_oid(cast->method == CAST_FUNC ? cast->func.oid : 0);
    v[COL_PG_CAST_CASTCONTEXT] = value_char(contexts[cast->context]);
    v[COL_PG_CAST_CASTMETHOD] = value_char(methods[cast->method]);
}

static enum status
add_member_casts(struct sql_context *cx, struct view_rows *rows)
{
    struct installed_extension *one;
    uint32_t oid = MEMBER_CASTS_OID;
    TRY(catalog_extensions(cx, &one));
    for (; one != NULL; one = one->next) {
        struct member_types types;
        TRY(catalog_extension_types(cx, one, &types));
        for (unsigned k = 0; k < types.count; k++) {
            const struct type_extras *extras = types.items[k]->extras;
            for (unsigned i = 0; extras != NULL && i < extras->cast_count; i++) {
                struct cast_entry cast = extras->casts[i];
                cast.from = member_types_own(types, cast.from);
                cast.to = member_types_own(types, cast.to);
                if (cast.method == CAST_FUNC) {
                    TRY(catalog_extension_symbol(cx, one, cast.func.origin->symbol,
                                                 &cast.func.oid));
                }
                add_cast(rows, oid++, &cast);
            }
        }
    }
    return STATUS_OK;
}

enum status
view_casts(const struct table_def *table, struct sql_context *cx, struct value **values_out,
           unsigned *row_count_out)
{
    struct view_rows rows;
    view_rows_init(&rows, table, cx);
    unsigned count;
    const struct cast_entry *casts = cast_table(&count);
    for (unsigned i = 0; i < count; i++) {
        add_cast(&rows, CASTS_OID + i, &casts[i]);
    }
    TRY(add_member_casts(cx, &rows));
    struct user_function *one;
    TRY(user_casts_list(cx, &one));
    for (; one != NULL; one = one->next) {
        add_cast(&rows, one->func.oid,
                 &(struct cast_entry){.from = one->func.args[0],
                                      .to = one->func.args[1],
                                      .context = one->cast_context,
                                      .method = one->parts.function != 0   ? CAST_FUNC
                                                : user_cast_is_binary(one) ? CAST_RELABEL
                                                                           : CAST_TEXT,
                                      .func.oid = one->parts.function});
    }
    return view_rows_give(&rows, values_out, row_count_out);
}
