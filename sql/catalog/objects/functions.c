/* functions.c: see functions.h. SPDX-License-Identifier: Apache-2.0 */
#include "sql/catalog/objects/functions.h"
#include "base/release.h"
#include "sql/catalog/access/access_rows.h"
#include "sql/catalog/builtin.h"
#include "sql/catalog/cache/generation.h"
#include "sql/catalog/cache/reads.h"
#include "sql/catalog/cache/search_path.h"
#include "sql/catalog/conflicts/references.h"
#include "sql/catalog/objects/object_rows.h"
#include "sql/catalog/rows/rows.h"
#include "sql/catalog/rows/temporary.h"
#include "sql/func/base_type.h"
#include "sql/func/builtin_proc.h"
#include "sql/func/instance.h"
#include "sql/types/array.h"

#define FUNCTION_CONFIG_SINCE RELEASE_NUMBER(0, 6, 1)

static const char *
copy_text(struct sql_context *cx, const struct value *value)
{
    return arena_strndup(cx->arena, value->bytes.data, value->bytes.size);
}

static struct array
open_or_empty(const struct type *type, const struct value *value)
{
    return value->is_null ? (struct array){0} : array_open(type, value->bytes);
}

static enum status
find_signature_type(struct sql_context *cx, uint32_t oid, const struct type **type_out)
{
    *type_out = type_is_of_io(oid) ? signature_type_by_oid(oid) : NULL;
    return *type_out != NULL ? STATUS_OK : catalog__named_type(cx, oid, type_out);
}

static enum status
read_parameters(struct sql_context *cx, const struct value *v, struct user_function *out)
{
    unsigned column = v[COL_RUSTYDB_FUNCTION_PROALLARGTYPES].is_null
                          ? COL_RUSTYDB_FUNCTION_PROARGTYPES
                          : COL_RUSTYDB_FUNCTION_PROALLARGTYPES;
    struct array types = array_open(TYPE_OID_ARRAY, v[column].bytes);
    struct array modes = open_or_empty(TYPE_CHAR_ARRAY, &v[COL_RUSTYDB_FUNCTION_PROARGMODES]);
    struct array names = open_or_empty(TYPE_TEXT_ARRAY, &v[COL_RUSTYDB_FUNCTION_PROARGNAMES]);
    struct array defaults =
        open_or_empty(TYPE_TEXT_ARRAY, &v[COL_RUSTYDB_FUNCTION_PROARGDEFAULTS]);
    struct user_parameter *all = arena_array(cx->arena, struct user_parameter, types.count + 1);
    struct value one;
    for (unsigned i = 0; array_next(&types, &one); i++) {
        TRY(find_signature_type(cx, one.u32, &all[i].type));
        all[i].mode = array_next(&modes, &one) ? (enum parameter_mode)one.b : PARAMETER_IN;
        all[i].name = array_next(&names, &one) ? copy_text(cx, &one) : "";
        if (array_next(&defaults, &one) && !one.is_null) {
            all[i].default_sql = copy_text(cx, &one);
        }
    }
    user_function_set_parameters(out, all, types.count, cx->arena);
    return STATUS_OK;
}

static enum status
read_steps(struct sql_context *cx, const struct value *v, struct aggregate_steps *steps)
{
    const struct value *initial = &v[COL_RUSTYDB_FUNCTION_AGGINITVAL];
    steps->transition = v[COL_RUSTYDB_FUNCTION_AGGTRANSFN].u32;
    steps->final = v[COL_RUSTYDB_FUNCTION_AGGFINALFN].u32;
    steps->initial = initial->is_null ? NULL : copy_text(cx, initial);
    return catalog__named_type(cx, v[COL_RUSTYDB_FUNCTION_AGGTRANSTYPE].u32,
                               &steps->state_type);
}

/* A lone search path is in the function's own row, where release 0.6.0 reads it. `row` is that
 * of rustydb_function_config, or NULL. */
static void
read_settings(struct sql_context *cx, const struct value *row, const struct value *path,
              struct user_function *out)
{
    struct value item;
    struct array items =
        row == NULL
            ? (struct array){0}
            : array_open(TYPE_TEXT_ARRAY, row[COL_RUSTYDB_FUNCTION_CONFIG_PROCONFIG].bytes);
    struct routine_setting *list =
        arena_array(cx->arena, struct routine_setting, items.count + 1);
    unsigned count = 0;
    while (array_next(&items, &item)) {
        const char *text = copy_text(cx, &item);
        size_t size = strcspn(text, "=");
        list[count++] = (struct routine_setting){arena_strndup(cx->arena, text, size),
                                                 text + size + (text[size] != '\0')};
    }
    if (count == 0 && !path->is_null) {
        list[count++] = (struct routine_setting){"search_path", copy_text(cx, path)};
    }
    user_function_set_settings(out, list, count);
}

static char
read_modify(const struct value *letter)
{
    return (char)(letter->is_null ? 0 : letter->b);
}

static struct value
modify_value(char letter)
{
    return letter != 0 ? value_char(letter) : (struct value){.is_null = true};
}

static enum status
read_hints(struct sql_context *cx, const struct value *row, struct aggregate_hints *out)
{
    const struct value *initial = &row[COL_RUSTYDB_FUNCTION_CONFIG_AGGMINITVAL];
    *out = (struct aggregate_hints){
        .combine = row[COL_RUSTYDB_FUNCTION_CONFIG_AGGCOMBINEFN].u32,
        .sort_operator = row[COL_RUSTYDB_FUNCTION_CONFIG_AGGSORTOP].u32,
        .moving = {.transition = row[COL_RUSTYDB_FUNCTION_CONFIG_AGGMTRANSFN].u32,
                   .final = row[COL_RUSTYDB_FUNCTION_CONFIG_AGGMFINALFN].u32,
                   .initial = initial->is_null ? NULL : copy_text(cx, initial)},
        .inverse = row[COL_RUSTYDB_FUNCTION_CONFIG_AGGMINVTRANSFN].u32,
        .space = row[COL_RUSTYDB_FUNCTION_CONFIG_AGGTRANSSPACE].i32,
        .moving_space = row[COL_RUSTYDB_FUNCTION_CONFIG_AGGMTRANSSPACE].i32,
        .final_modify = read_modify(&row[COL_RUSTYDB_FUNCTION_CONFIG_AGGFINALMODIFY]),
        .moving_final_modify = read_modify(&row[COL_RUSTYDB_FUNCTION_CONFIG_AGGMFINALMODIFY])};
    return out->inverse == 0
               ? STATUS_OK
               : catalog__named_type(cx, row[COL_RUSTYDB_FUNCTION_CONFIG_AGGMTRANSTYPE].u32,
                                     &out->moving.state_type);
}

/* The counterpart of put_later_parts(). */
static enum status
read_later_parts(struct sql_context *cx, const struct value *path, struct user_function *out)
{
    struct value key = value_oid(out->func.oid), *row = NULL;
    bool has_table;
    TRY(catalog__has_table(cx, FUNCTION_CONFIG_OID, &has_table));
    TRY(has_table ? catalog__read_row(cx, FUNCTION_CONFIG_INDEX, &key, 1, &row) : STATUS_OK);
    read_settings(cx, row, path, out);
    if (row == NULL || row[COL_RUSTYDB_FUNCTION_CONFIG_PROLEAKPROOF].is_null) {
        return STATUS_OK;
    }
    out->is_leakproof = row[COL_RUSTYDB_FUNCTION_CONFIG_PROLEAKPROOF].b;
    if (!row[COL_RUSTYDB_FUNCTION_CONFIG_OPRCOM].is_null) {
        out->parts.commutator = row[COL_RUSTYDB_FUNCTION_CONFIG_OPRCOM].u32;
        out->parts.negator = row[COL_RUSTYDB_FUNCTION_CONFIG_OPRNEGATE].u32;
        out->parts.merges = row[COL_RUSTYDB_FUNCTION_CONFIG_OPRCANMERGE].b;
        out->parts.hashes = row[COL_RUSTYDB_FUNCTION_CONFIG_OPRCANHASH].b;
    }
    const struct value *kind = &row[COL_RUSTYDB_FUNCTION_CONFIG_AGGKIND];
    if (!kind->is_null) {
        out->aggregate_kind = kind->b == 'h' ? AGGREGATE_HYPOTHETICAL : AGGREGATE_ORDERED_SET;
        out->direct_count = (unsigned)row[COL_RUSTYDB_FUNCTION_CONFIG_AGGNUMDIRECTARGS].i16;
    }
    return read_hints(cx, row, &out->hints);
}

/* With RETURN or BEGIN ATOMIC, the form of the body stands in the place of the language. */
enum body_form
catalog__body_form(const struct value *row)
{
    const uint32_t language = row[COL_RUSTYDB_FUNCTION_PROLANG].u32;
    return language <= BODY_ATOMIC ? (enum body_form)language : BODY_QUOTED;
}

/* The stored body of a function in C is "extension symbol". */
static void
read_body(struct sql_context *cx, const struct value *v, struct user_function *out)
{
    out->body = copy_text(cx, &v[COL_RUSTYDB_FUNCTION_PROSRC]);
    out->body_form = catalog__body_form(v);
    if (v[COL_RUSTYDB_FUNCTION_PROLANG].u32 == LANGUAGE_C_OID) {
        size_t size = strcspn(out->body, " ");
        out->library = arena_strndup(cx->arena, out->body, size);
        out->body += size + (out->body[size] != '\0');
    } else if (v[COL_RUSTYDB_FUNCTION_PROLANG].u32 == LANGUAGE_INTERNAL_OID &&
               v[COL_RUSTYDB_FUNCTION_PROKIND].b == ROUTINE_FUNCTION) {
        out->library = "";
    }
}

static const char *
stored_body(struct arena *arena, const struct user_function *function)
{
    return function->library == NULL || user_function_is_internal(function)
               ? function->body
               : arena_printf(arena, "%s %s", function->library, function->body);
}

static enum status
read_function(struct sql_context *cx, const struct value *v, struct user_function *out)
{
    struct func *func = &out->func;
    func->oid = v[COL_RUSTYDB_FUNCTION_OID].u32;
    func->name = copy_text(cx, &v[COL_RUSTYDB_FUNCTION_PRONAME]);
    func->strict = v[COL_RUSTYDB_FUNCTION_PROISSTRICT].b;
    func->volatility = volatility_of_letter((char)v[COL_RUSTYDB_FUNCTION_PROVOLATILE].b);
    out->security_definer =
        !v[COL_RUSTYDB_FUNCTION_PROSECDEF].is_null && v[COL_RUSTYDB_FUNCTION_PROSECDEF].b;
    TRY(read_later_parts(cx, &v[COL_RUSTYDB_FUNCTION_PROSEARCHPATH], out));
    out->schema = v[COL_RUSTYDB_FUNCTION_PRONAMESPACE].u32;
    out->parallel = (char)v[COL_RUSTYDB_FUNCTION_PROPARALLEL].b;
    read_body(cx, v, out);
    out->is_plpgsql = v[COL_RUSTYDB_FUNCTION_PROLANG].u32 == LANGUAGE_PLPGSQL_OID;
    out->cost =
        v[COL_RUSTYDB_FUNCTION_PROCOST].is_null ? 0 : v[COL_RUSTYDB_FUNCTION_PROCOST].f32;
    out->rows =
        v[COL_RUSTYDB_FUNCTION_PROROWS].is_null ? 0 : v[COL_RUSTYDB_FUNCTION_PROROWS].f32;
    out->returns_set =
        !v[COL_RUSTYDB_FUNCTION_PRORETSET].is_null && v[COL_RUSTYDB_FUNCTION_PRORETSET].b;
    out->kind = v[COL_RUSTYDB_FUNCTION_PROKIND].is_null
                    ? ROUTINE_FUNCTION
                    : (enum routine_kind)v[COL_RUSTYDB_FUNCTION_PROKIND].b;
    TRY(out->kind == ROUTINE_AGGREGATE ? read_steps(cx, v, &out->steps) : STATUS_OK);
    if (out->kind == ROUTINE_CAST) {
        out->cast_context = out->parallel == 'i'   ? CAST_IMPLICIT
                            : out->parallel == 'a' ? CAST_ASSIGNMENT
                                                   : CAST_EXPLICIT;
    }
    if (!routine_is_in_pg_proc(out)) {
        out->parts.function = v[COL_RUSTYDB_FUNCTION_OPRCODE].u32;
        out->parts.restriction = v[COL_RUSTYDB_FUNCTION_OPRREST].u32;
        out->parts.join = v[COL_RUSTYDB_FUNCTION_OPRJOIN].u32;
    }
    TRY(read_parameters(cx, v, out));
    TRY(find_signature_type(cx, v[COL_RUSTYDB_FUNCTION_PRORETTYPE].u32, &func->result));
    return catalog__schema_name(cx, out->schema, cx->arena, &out->schema_name);
}

static enum status
read_functions(struct sql_context *cx, uint32_t index, const struct value *keys,
               unsigned key_count, struct user_function **list_out)
{
    struct catalog_scan scan;
    bool found;
    enum status status = STATUS_OK;
    *list_out = NULL;
    TRY(catalog__scan(cx, index, keys, key_count, &scan));
    while (status == STATUS_OK &&
           (status = catalog__scan_next(cx, &scan, &found)) == STATUS_OK && found) {
        *list_out = arena_new(cx->arena, struct user_function);
        status = read_function(cx, scan.values, *list_out);
        list_out = &(*list_out)->next;
    }
    catalog__scan_close(&scan);
    return status;
}

/* Is there a routine with the name, or else with the oid, or without either any at all? */
static enum status
has_row(struct sql_context *cx, const char *name, uint32_t oid, bool *found_out)
{
    const struct value key = name != NULL ? value_text(name) : value_oid(oid);
    struct catalog_scan scan;
    TRY(catalog__scan(cx, name != NULL ? FUNCTION_NAME_INDEX : FUNCTION_OID_INDEX, &key,
                      name != NULL || oid != 0, &scan));
    enum status status = catalog__scan_next(cx, &scan, found_out);
    catalog__scan_close(&scan);
    return status;
}

/* catalog_ask_fn */
static enum status
ask_existence(struct sql_context *cx, const struct catalog_question *question,
              uint64_t *answer_out)
{
    bool found = false;
    TRY(catalog__has_table(cx, RUSTYDB_FUNCTION_OID, &found));
    TRY(found ? has_row(cx, catalog__asked_name(question), question->numbers[0], &found)
              : STATUS_OK);
    *answer_out = found;
    return STATUS_OK;
}

/* A search has ended before it read rows. A plan depends on that only for this name or oid. */
static void
note_absence(const struct sql_context *cx, const char *name, uint32_t oid)
{
    struct catalog_reads *reads = catalog__reads_of(cx);
    if (reads != NULL) {
        const struct catalog_question question = {
            ask_existence, {oid}, catalog__name_key(name)};
        catalog__note_answer(reads, &question, false);
    }
}

/* Every call of a built-in function asks, so a generation remembers the answer. The table
 * itself is missing while the primary runs an earlier version. */
static enum status
has_functions(struct sql_context *cx, bool *any_out)
{
    *any_out = false;
    const enum presence known = cx->txn == NULL || cx->catalog == NULL
                                    ? PRESENCE_NONE
                                    : atomic_load(&cx->catalog->functions);
    TRY(known == PRESENCE_NONE ? STATUS_OK
                               : catalog__has_table(cx, RUSTYDB_FUNCTION_OID, any_out));
    if (known == PRESENCE_UNKNOWN) {
        struct sql_context unnoted = *cx;
        unnoted.reads = NULL;
        TRY(*any_out ? has_row(&unnoted, NULL, 0, any_out) : STATUS_OK);
        atomic_store(&cx->catalog->functions, *any_out ? PRESENCE_SOME : PRESENCE_NONE);
    }
    return STATUS_OK;
}

/* Every operator and conversion of a statement asks, so a generation remembers the answer. */
static enum status
has_kind(struct sql_context *cx, enum routine_kind wanted, bool *any_out)
{
    _Atomic(enum presence) *known =
        wanted == ROUTINE_CAST ? &cx->catalog->casts : &cx->catalog->operators;
    enum presence use = atomic_load(known);
    *any_out = use == PRESENCE_SOME;
    if (use != PRESENCE_UNKNOWN) {
        return STATUS_OK;
    }
    struct catalog_scan scan;
    bool found;
    enum status status;
    struct sql_context unnoted = *cx;
    unnoted.reads = NULL;
    TRY(catalog__scan(&unnoted, FUNCTION_OID_INDEX, NULL, 0, &scan));
    while ((status = catalog__scan_next(cx, &scan, &found)) == STATUS_OK && found) {
        const struct value *kind = &scan.values[COL_RUSTYDB_FUNCTION_PROKIND];
        *any_out |= !kind->is_null && kind->b == wanted;
    }
    catalog__scan_close(&scan);
    TRY(status);
    atomic_store(known, *any_out ? PRESENCE_SOME : PRESENCE_NONE);
    return STATUS_OK;
}

/* `schema` counts if the search names one. A function may have a sign as its quoted name. */
static enum status
read_named(struct sql_context *cx, const struct function_search *search, uint32_t schema,
           struct user_function **list_out)
{
    const struct value keys[] = {value_text(search->name), value_oid(schema)};
    TRY(read_functions(cx, FUNCTION_NAME_INDEX, keys, search->schema == NULL ? 1 : 2,
                       list_out));
    while (*list_out != NULL) {
        if (((*list_out)->kind == ROUTINE_OPERATOR) == search->of_operators &&
            (!search->of_extensions || (*list_out)->library != NULL)) {
            list_out = &(*list_out)->next;
        } else {
            *list_out = (*list_out)->next;
        }
    }
    return STATUS_OK;
}

/* Two routines with the same parameter types may still take different calls. */
static bool
is_hidden(const struct function_search *search, struct user_function *earlier,
          const struct user_function *function)
{
    const struct user_function *twin = user_function_like(earlier, &function->func);
    return twin != NULL &&
           !(search->of_call && (search->has_names || user_function_varies_in_count(twin) ||
                                 user_function_varies_in_count(function)));
}

/* A temporary routine is found only by its schema's name, so that it hides no other one. */
static enum status
find_along_path(struct sql_context *cx, const struct function_search *search,
                struct user_function **list_out)
{
    struct user_function *all, **end = list_out;
    struct search_path_walk walk = {0};
    TRY(read_named(cx, search, 0, &all));
    TRY(all == NULL ? STATUS_OK : search_path_first(cx, &walk));
    for (bool before_catalog = true; walk.schema != 0;) {
        before_catalog &= walk.schema != SCHEMA_PG_CATALOG;
        for (const struct user_function *one = all; one != NULL; one = one->next) {
            if (one->schema == walk.schema && !schema_is_temporary(one->schema) &&
                !is_hidden(search, *list_out, one)) {
                struct user_function *copy = arena_new(cx->arena, struct user_function);
                *copy = *one;
                copy->next = NULL;
                copy->hides_builtin = before_catalog;
                *end = copy;
                end = &copy->next;
            }
        }
        TRY(search_path_next(cx, &walk));
    }
    return STATUS_OK;
}

enum status
catalog_find_functions(struct sql_context *cx, const struct function_search *search,
                       struct user_function **list_out)
{
    bool any;
    *list_out = NULL;
    TRY(has_functions(cx, &any));
    TRY(any && search->of_operators ? has_kind(cx, ROUTINE_OPERATOR, &any) : STATUS_OK);
    TRY(any && search->of_casts ? has_kind(cx, ROUTINE_CAST, &any) : STATUS_OK);
    if (!any) {
        note_absence(cx, search->of_casts ? USER_CAST_NAME : search->name, search->oid);
        return STATUS_OK;
    }
    if (search->of_casts) {
        struct value key = value_text(USER_CAST_NAME);
        return read_functions(cx, FUNCTION_NAME_INDEX, &key, 1, list_out);
    }
    if (search->name == NULL) {
        struct value key = value_oid(search->oid);
        return read_functions(cx, FUNCTION_OID_INDEX, &key, search->oid != 0, list_out);
    }
    if (search->of_extensions) {
        return read_named(cx, search, 0, list_out);
    }
    if (search->schema == NULL) {
        return find_along_path(cx, search, list_out);
    }
    uint32_t schema;
    TRY(catalog__usable_schema(cx, search->schema, &schema));
    return read_named(cx, search, schema, list_out);
}

enum status
catalog_functions_named(struct sql_context *cx, const char *name,
                        struct user_function **list_out)
{
    bool any;
    *list_out = NULL;
    TRY(has_functions(cx, &any));
    if (!any) {
        note_absence(cx, name, 0);
        return STATUS_OK;
    }
    const struct value key = value_text(name);
    return read_functions(cx, FUNCTION_NAME_INDEX, &key, 1, list_out);
}

const char *
catalog_default_list(struct arena *arena, const struct user_function *function)
{
    const char *text = NULL;
    for (unsigned i = 0; i < function->func.arg_count; i++) {
        const char *one = function->inputs[i]->default_sql;
        text = text == NULL ? one : arena_printf(arena, "%s, %s", text, one);
    }
    return text;
}

struct parameter_arrays
catalog_parameter_arrays(struct arena *arena, const struct user_function *function)
{
    struct array_builder types, modes, names, defaults;
    bool has_name = false, all_in = true;
    array_begin(&types, TYPE_OID);
    array_begin(&modes, TYPE_CHAR);
    array_begin(&names, TYPE_TEXT);
    array_begin(&defaults, TYPE_TEXT);
    for (unsigned i = 0; i < function->parameter_count; i++) {
        const struct user_parameter *one = &function->parameters[i];
        struct value name = value_text(one->name), mode = value_char((char)one->mode);
        struct value sql = one->default_sql != NULL ? value_text(one->default_sql)
                                                    : (struct value){.is_null = true};
        array_add(&types, &(struct value){.u32 = one->type->oid});
        array_add(&modes, &mode);
        array_add(&names, &name);
        array_add(&defaults, &sql);
        has_name |= name.bytes.size > 0;
        all_in &= one->mode == PARAMETER_IN;
    }
    return (struct parameter_arrays){
        .types = {.bytes = array_finish(&types, arena), .is_null = all_in},
        .modes = {.bytes = array_finish(&modes, arena), .is_null = all_in},
        .names = {.bytes = array_finish(&names, arena), .is_null = !has_name},
        .defaults = {.bytes = array_finish(&defaults, arena),
                     .is_null = function->default_count == 0},
    };
}

uint32_t
catalog_language_of(const struct user_function *function)
{
    return function->kind == ROUTINE_AGGREGATE || user_function_is_internal(function)
               ? LANGUAGE_INTERNAL_OID
           : function->library != NULL ? LANGUAGE_C_OID
           : function->is_plpgsql      ? LANGUAGE_PLPGSQL_OID
                                       : LANGUAGE_SQL_OID;
}

struct value
catalog_setting_array(struct arena *arena, const struct user_function *function)
{
    struct array_builder items;
    array_begin(&items, TYPE_TEXT);
    for (unsigned i = 0; i < function->setting_count; i++) {
        const struct routine_setting *one = &function->settings[i];
        struct value item = value_text(arena_printf(arena, "%s=%s", one->name, one->value));
        array_add(&items, &item);
    }
    return (struct value){.bytes = array_finish(&items, arena),
                          .is_null = function->setting_count == 0};
}

enum status
catalog_require_routines(struct sql_context *cx, const char *what)
{
    return catalog__require_table(cx, FUNCTION_CONFIG_OID, FUNCTION_CONFIG_SINCE, what);
}

static enum status
delete_row(struct sql_context *cx, uint32_t oid)
{
    struct value key = value_oid(oid);
    bool has_config;
    TRY(catalog__has_table(cx, FUNCTION_CONFIG_OID, &has_config));
    TRY(has_config ? catalog__delete_where(cx, FUNCTION_CONFIG_INDEX, &key, 1) : STATUS_OK);
    TRY(catalog__delete_where(cx, FUNCTION_OID_INDEX, &key, 1));
    return catalog__finish_change(cx);
}

/* Stores what release 0.6.0 has no place for, and refuses what it would misread. */
static enum status
put_later_parts(struct sql_context *cx, const struct user_function *function)
{
    if (function->func.arg_count > FUNC_ARGS_DECLARED_MAX ||
        function->parameter_count > FUNC_ARGS_MAX) {
        TRY(catalog_require_routines(cx, "a routine with so many parameters"));
    }
    if (user_function_is_generic(function)) {
        TRY(catalog_require_routines(cx, "a routine over record or a polymorphic type"));
    }
    const struct aggregate_hints *hints = &function->hints;
    const struct operator_parts *parts = &function->parts;
    const bool is_ordered = function->aggregate_kind != AGGREGATE_PLAIN;
    const char *what =
        is_ordered ? "an ordered-set aggregate"
        : parts->commutator != 0 || parts->negator != 0 || parts->merges || parts->hashes
            ? "an operator with these attributes"
        : aggregate_has_hints(hints) ? "an aggregate with these attributes"
        : user_function_has_other_settings(function)
            ? "a SET clause for anything but search_path"
        : function->is_leakproof ? "LEAKPROOF"
                                 : NULL;
    if (what == NULL) {
        return STATUS_OK;
    }
    TRY(catalog_require_routines(cx, what));
    const struct value row[] = {
        [COL_RUSTYDB_FUNCTION_CONFIG_OID] = value_oid(function->func.oid),
        [COL_RUSTYDB_FUNCTION_CONFIG_PROCONFIG] =
            {.bytes = catalog_setting_array(cx->arena, function).bytes},
        [COL_RUSTYDB_FUNCTION_CONFIG_PROLEAKPROOF] = value_bool(function->is_leakproof),
        [COL_RUSTYDB_FUNCTION_CONFIG_AGGCOMBINEFN] = value_oid(hints->combine),
        [COL_RUSTYDB_FUNCTION_CONFIG_AGGSORTOP] = value_oid(hints->sort_operator),
        [COL_RUSTYDB_FUNCTION_CONFIG_AGGTRANSSPACE] = {.i32 = hints->space},
        [COL_RUSTYDB_FUNCTION_CONFIG_AGGFINALMODIFY] = modify_value(hints->final_modify),
        [COL_RUSTYDB_FUNCTION_CONFIG_AGGMTRANSFN] = value_oid(hints->moving.transition),
        [COL_RUSTYDB_FUNCTION_CONFIG_AGGMINVTRANSFN] = value_oid(hints->inverse),
        [COL_RUSTYDB_FUNCTION_CONFIG_AGGMFINALFN] = value_oid(hints->moving.final),
        [COL_RUSTYDB_FUNCTION_CONFIG_AGGMTRANSTYPE] =
            value_oid(type_oid(hints->moving.state_type)),
        [COL_RUSTYDB_FUNCTION_CONFIG_AGGMTRANSSPACE] = {.i32 = hints->moving_space},
        [COL_RUSTYDB_FUNCTION_CONFIG_AGGMFINALMODIFY] =
            modify_value(hints->moving_final_modify),
        [COL_RUSTYDB_FUNCTION_CONFIG_AGGMINITVAL] = value_text(hints->moving.initial),
        [COL_RUSTYDB_FUNCTION_CONFIG_OPRCOM] = value_oid(parts->commutator),
        [COL_RUSTYDB_FUNCTION_CONFIG_OPRNEGATE] = value_oid(parts->negator),
        [COL_RUSTYDB_FUNCTION_CONFIG_OPRCANMERGE] = value_bool(parts->merges),
        [COL_RUSTYDB_FUNCTION_CONFIG_OPRCANHASH] = value_bool(parts->hashes),
        [COL_RUSTYDB_FUNCTION_CONFIG_AGGKIND] =
            is_ordered
                ? value_char(function->aggregate_kind == AGGREGATE_HYPOTHETICAL ? 'h' : 'o')
                : (struct value){.is_null = true},
        [COL_RUSTYDB_FUNCTION_CONFIG_AGGNUMDIRECTARGS] = value_i16((int)function->direct_count),
    };
    return catalog__insert(cx, FUNCTION_CONFIG_OID, row);
}

/* Of two transactions that create one routine, the second is told what PostgreSQL tells it. */
static enum status
insert_row(struct sql_context *cx, const struct user_function *function,
           const struct value *row)
{
    const enum status status = catalog__insert(cx, RUSTYDB_FUNCTION_OID, row);
    if (status != STATUS_CONFLICT || !routine_is_in_pg_proc(function) ||
        strcmp(cx->diag->sqlstate, SQLSTATE_UNIQUE_VIOLATION) != 0) {
        return status;
    }
    const struct func *func = &function->func;
    const char *types = "";
    for (unsigned i = 0; i < func->arg_count; i++) {
        types = arena_printf(cx->arena, "%s%s%u", types, i == 0 ? "" : " ", func->args[i]->oid);
    }
    diag_clear(cx->diag);
    diag_fail(
        cx->diag, status, SQLSTATE_UNIQUE_VIOLATION,
        "duplicate key value violates unique constraint \"pg_proc_proname_args_nsp_index\"");
    diag_detail(cx->diag,
                "Key (proname, proargtypes, pronamespace)=(%s, %s, %u) already exists.",
                func->name, types, function->schema);
    return status;
}

enum status
catalog_put_function(struct sql_context *cx, struct user_function *function)
{
    struct func *func = &function->func;
    struct object_id id = {func->oid};
    TRY(id.v == 0 ? catalog__relation_id(cx, function->schema, &id) : delete_row(cx, id.v));
    TRY(func->oid == 0 && routine_is_in_pg_proc(function)
            ? catalog__add_securable(cx, ACL_FUNCTION, id.v, function->schema)
            : STATUS_OK);
    func->oid = id.v;
    struct array_builder types;
    array_begin(&types, TYPE_OID);
    for (unsigned i = 0; i < func->arg_count; i++) {
        array_add(&types, &(struct value){.u32 = func->args[i]->oid});
    }
    const struct parameter_arrays arrays = catalog_parameter_arrays(cx->arena, function);
    const struct value row[] = {
        [COL_RUSTYDB_FUNCTION_OID] = value_oid(id.v),
        [COL_RUSTYDB_FUNCTION_PRONAME] = value_text(func->name),
        [COL_RUSTYDB_FUNCTION_PRONAMESPACE] = value_oid(function->schema),
        [COL_RUSTYDB_FUNCTION_PROARGTYPES] = {.bytes = array_finish(&types, cx->arena)},
        [COL_RUSTYDB_FUNCTION_PROARGNAMES] = arrays.names,
        [COL_RUSTYDB_FUNCTION_PRORETTYPE] = value_oid(func->result->oid),
        [COL_RUSTYDB_FUNCTION_PROLANG] =
            value_oid(function->body_form != BODY_QUOTED ? function->body_form
                                                         : catalog_language_of(function)),
        [COL_RUSTYDB_FUNCTION_PROVOLATILE] = value_char("isv"[func->volatility]),
        [COL_RUSTYDB_FUNCTION_PROPARALLEL] =
            value_char(function->kind == ROUTINE_CAST ? "iae"[function->cast_context]
                                                      : function->parallel),
        [COL_RUSTYDB_FUNCTION_PROISSTRICT] = value_bool(func->strict),
        [COL_RUSTYDB_FUNCTION_PROSECDEF] = value_bool(function->security_definer),
        [COL_RUSTYDB_FUNCTION_PROSEARCHPATH] = value_text(function->search_path),
        [COL_RUSTYDB_FUNCTION_PROSRC] = value_text(stored_body(cx->arena, function)),
        [COL_RUSTYDB_FUNCTION_PROALLARGTYPES] = arrays.types,
        [COL_RUSTYDB_FUNCTION_PROARGMODES] = arrays.modes,
        [COL_RUSTYDB_FUNCTION_PROARGDEFAULTS] = arrays.defaults,
        [COL_RUSTYDB_FUNCTION_PRORETSET] = value_bool(function->returns_set),
        [COL_RUSTYDB_FUNCTION_PROKIND] = value_char((char)function->kind),
        [COL_RUSTYDB_FUNCTION_AGGTRANSFN] = value_oid(function->steps.transition),
        [COL_RUSTYDB_FUNCTION_AGGFINALFN] = value_oid(function->steps.final),
        [COL_RUSTYDB_FUNCTION_AGGTRANSTYPE] = value_oid(type_oid(function->steps.state_type)),
        [COL_RUSTYDB_FUNCTION_AGGINITVAL] = value_text(function->steps.initial),
        [COL_RUSTYDB_FUNCTION_OPRCODE] = value_oid(function->parts.function),
        [COL_RUSTYDB_FUNCTION_OPRREST] = value_oid(function->parts.restriction),
        [COL_RUSTYDB_FUNCTION_OPRJOIN] = value_oid(function->parts.join),
        [COL_RUSTYDB_FUNCTION_PROCOST] = {.f32 = function->cost,
                                          .is_null = function->cost == 0},
        [COL_RUSTYDB_FUNCTION_PROROWS] = {.f32 = function->rows,
                                          .is_null = function->rows == 0},
    };
    TRY(insert_row(cx, function, row));
    TRY(put_later_parts(cx, function));
    for (unsigned i = 0; i < function->parameter_count; i++) {
        TRY(references_hold_type(cx, function->parameters[i].type, 0));
    }
    return catalog__finish_change(cx);
}

enum status
catalog_set_function_needs(struct sql_context *cx, uint32_t oid, const struct buf *needs)
{
    struct value key = value_oid(oid);
    TRY(catalog__delete_where(cx, DEPEND_OBJECT_INDEX, &key, 1));
    TRY(catalog__add_needs(cx, PG_PROC_OID, oid, needs));
    return catalog__finish_change(cx);
}

enum status
catalog_functions_over(struct sql_context *cx, struct object_id relation, unsigned attribute_no,
                       struct user_function **list_out)
{
    struct buf ids = BUF_EMPTY;
    struct value last = value_oid(0);
    *list_out = NULL;
    enum status status = catalog__readers_of(cx, PG_PROC_OID, relation, attribute_no, &ids);
    for (size_t i = 0; status == STATUS_OK && i < ids.size / sizeof(struct object_id); i++) {
        if (catalog__id_at(&ids, i).v != last.u32) {
            last = value_oid(catalog__id_at(&ids, i).v);
            status = read_functions(cx, FUNCTION_OID_INDEX, &last, 1, list_out);
            list_out = *list_out != NULL ? &(*list_out)->next : list_out;
        }
    }
    buf_deinit(&ids);
    return status;
}

enum status
catalog_drop_function(struct sql_context *cx, uint32_t oid)
{
    struct value key = value_oid(oid), *row; /* its types may be gone already */
    TRY(catalog__read_row(cx, FUNCTION_OID_INDEX, &key, 1, &row));
    TRY(row == NULL ? STATUS_OK
                    : references_check_others(
                          cx, oid, 0, copy_text(cx, &row[COL_RUSTYDB_FUNCTION_PRONAME])));
    if (object_is_temporary((struct object_id){oid})) {
        cx->temporary->may_be_empty = true;
    }
    TRY(catalog__drop_securable(cx, oid));
    TRY(catalog__drop_comments(cx, oid));
    TRY(catalog__delete_where(cx, DEPEND_OBJECT_INDEX, &key, 1));
    return delete_row(cx, oid);
}
