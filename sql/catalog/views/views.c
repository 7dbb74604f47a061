/* views.c: rows of the built-in views that are not tables: types, functions, tables by name ...
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/catalog/views/views.h"
#include "sql/catalog/access/access_rows.h"
#include "sql/catalog/builtin.h"
#include "sql/catalog/cache/generation.h"
#include "sql/catalog/objects/extension.h"
#include "sql/catalog/objects/object_rows.h"
#include "sql/catalog/objects/operator_class.h"
#include "sql/catalog/rows/dimensions.h"
#include "sql/catalog/rows/rows.h"
#include "sql/catalog/views/updatable.h"
#include "sql/catalog/views/view_keys.h"
#include "sql/extensions/extension.h"
#include "sql/func/base_type.h"
#include "sql/func/builtin_proc.h"
#include "sql/func/descriptions.h"
#include "sql/func/func.h"
#include "sql/func/func_catalog.h"
#include "sql/func/func_session.h"
#include "sql/types/array.h"
#include "sql/types/by_value.h"
#include "sql/types/span.h"

void
view_rows_init(struct view_rows *rows, const struct table_def *table, struct sql_context *cx)
{
    *rows = (struct view_rows){.arena = cx->arena, .column_count = table->column_count};
}

void
view_rows_reserve(struct view_rows *rows, unsigned capacity)
{
    if (capacity > rows->capacity) {
        struct value *more =
            arena_alloc(rows->arena, (size_t)capacity * rows->column_count * sizeof(*more));
        if (rows->count > 0) {
            memcpy(more, rows->values,
                   (size_t)rows->count * rows->column_count * sizeof(struct value));
        }
        rows->values = more;
        rows->capacity = capacity;
    }
}

struct value *
view_rows_add(struct view_rows *rows)
{
    if (rows->count == rows->capacity) {
        view_rows_reserve(rows, MAX(rows->capacity * 2, 4U));
    }
    struct value *row = &rows->values[(size_t)rows->count++ * rows->column_count];
    for (unsigned i = 0; i < rows->column_count; i++) {
        row[i] = (struct value){.is_null = true};
    }
    return row;
}

enum status
view_rows_give(const struct view_rows *rows, struct value **values_out, unsigned *row_count_out)
{
    *values_out = rows->values;
    *row_count_out = rows->count;
    return STATUS_OK;
}

enum status
view_nothing(const struct table_def *table, struct sql_context *cx, struct value **values_out,
             unsigned *row_count_out)
{
    UNUSED(table);
    UNUSED(cx);
    *values_out = NULL;
    *row_count_out = 0;
    return STATUS_OK;
}

/* The oids below are those of func/type_io.def. An array has the modifiers of its elements. */
static void
show_modifier_functions(const struct type *type, struct value *v)
{
    const struct {
        const struct type *type;
        uint32_t in, out;
    } all[] = {{TYPE_BPCHAR, 2913, 2914},    {TYPE_VARCHAR, 2915, 2916},
               {TYPE_TIME, 2909, 2910},      {TYPE_TIMETZ, 2911, 2912},
               {TYPE_TIMESTAMP, 2905, 2906}, {TYPE_TIMESTAMPTZ, 2907, 2908},
               {TYPE_INTERVAL, 2903, 2904},  {TYPE_NUMERIC, 2917, 2918},
               {TYPE_BIT, 2919, 2920},       {TYPE_VARBIT, 2902, 2921}};
    for (size_t i = 0; i < ARRAY_SIZE(all); i++) {
        if (type == all[i].type || type == all[i].type->array_type) {
            v[COL_PG_TYPE_TYPMODIN] = value_oid(all[i].in);
            v[COL_PG_TYPE_TYPMODOUT] = value_oid(all[i].out);
        }
    }
}

/* Clients tell a true array by its subscript handler. */
static uint32_t
subscript_handler(const struct type *type)
{
    enum { OF_JSONB = 6098, OF_ARRAY = 6179, OF_RAW_ARRAY = 6180 };
    return type->base != NULL                                            ? 0
           : type->category == 'A'                                       ? OF_ARRAY
           : type == TYPE_NAME || type == TYPE_POINT || type == TYPE_BOX ? OF_RAW_ARRAY
           : type == TYPE_JSONB                                          ? OF_JSONB
                                                                         : 0;
}

/* The oids are those of func/named_functions.def. A domain has that of its base type. */
static uint32_t
analyze_function(const struct type *type)
{
    enum { OF_TSVECTOR = 3688, OF_ARRAY = 3816, OF_RANGE = 3916, OF_MULTIRANGE = 4242 };
    const struct type *base = type_without_domain(type);
    return type_named(base) != base   ? OF_ARRAY
           : type_is_range(base)      ? OF_RANGE
           : type_is_multirange(base) ? OF_MULTIRANGE
           : base == TYPE_TSVECTOR    ? OF_TSVECTOR
                                      : 0;
}

static enum status
add_type(void *arg, const struct type *type, uint32_t schema)
{
    struct value *v = view_rows_add(arg);
    for (unsigned c = 0; c < COL_PG_TYPE_TYPDEFAULTBIN; c++) {
        v[c] = (struct value){0};
    }
    const bool is_pseudo = type_named(type)->category == 'P';
    v[COL_PG_TYPE_OID] = value_oid(type->oid);
    v[COL_PG_TYPE_TYPNAME] = value_text(type->name);
    v[COL_PG_TYPE_TYPNAMESPACE] = value_oid(schema);
    v[COL_PG_TYPE_TYPOWNER] = value_oid(OWNER_OID);
    v[COL_PG_TYPE_TYPLEN] = value_i16(type->length);
    v[COL_PG_TYPE_TYPBYVAL] = value_bool(type_is_by_value(type));
    v[COL_PG_TYPE_TYPTYPE] = value_char(type->base != NULL                  ? 'd'
                                        : is_pseudo || type == TYPE_UNKNOWN ? 'p'
                                        : type_is_composite(type)           ? 'c'
                                        : type->category == 'E'             ? 'e'
                                        : type_is_range(type)               ? 'r'
                                        : type_is_multirange(type)          ? 'm'
                                                                            : 'b');
    v[COL_PG_TYPE_TYPCATEGORY] = value_char(is_pseudo ? 'P' : type->category);
    v[COL_PG_TYPE_TYPISPREFERRED] = value_bool(type->preferred);
    v[COL_PG_TYPE_TYPISDEFINED] = value_bool(!type_is_shell(type));
    v[COL_PG_TYPE_TYPDELIM] = value_char(array_delimiter(type_named(type)));
    v[COL_PG_TYPE_TYPRELID] = value_oid(type_is_of_relation(type) ? type->oid : 0);
    bool has_elements = type->category != 'R' && type->base == NULL;
    const struct type *element = type == TYPE_BOX ? TYPE_POINT : type->element_type;
    v[COL_PG_TYPE_TYPELEM] = value_oid(has_elements ? type_oid(element) : 0);
    v[COL_PG_TYPE_TYPARRAY] = value_oid(type_is_shell(type) ? 0 : type_oid(type->array_type));
    for (unsigned c = 0; c < ARRAY_SIZE(type->io); c++) {
        v[COL_PG_TYPE_TYPINPUT + c] = value_oid(type->io[c]); /* typinput .. typsend */
    }
    v[COL_PG_TYPE_TYPSUBSCRIPT] = value_oid(subscript_handler(type));
    show_modifier_functions(type, v);
    v[COL_PG_TYPE_TYPANALYZE] = value_oid(analyze_function(type));
    v[COL_PG_TYPE_TYPALIGN] = value_char(type->align);
    v[COL_PG_TYPE_TYPSTORAGE] = value_char(type->storage);
    v[COL_PG_TYPE_TYPBASETYPE] = value_oid(type_oid(type->base));
    v[COL_PG_TYPE_TYPTYPMOD] = value_i32(type->base != NULL ? type->base_typmod : -1);
    v[COL_PG_TYPE_TYPCOLLATION] = value_oid(type_collation(type));
    return STATUS_OK;
}

struct user_types {
    struct view_rows *rows;
    struct sql_context *cx;
};

static enum status
show_default(struct sql_context *cx, const struct table_def *domain, struct value *out)
{
    struct buf text = BUF_EMPTY;
    enum status status = cx->catalog->catalogs->show_expression(
        cx, domain, domain->columns[0].default_sql, false, &text);
    *out = (struct value){.bytes = arena_copy(cx->arena, buf_slice(&text))};
    buf_deinit(&text);
    return status;
}

/* A domain has its own functions for input, and those of its base type for output. */
static enum status
show_member_functions(struct sql_context *cx, const struct type *type, struct value *v)
{
    struct installed_extension *extension;
    TRY(catalog_extension_of_member(cx, type_without_domain(type)->oid, &extension));
    for (enum type_io no = 0; extension != NULL && no < IO_COUNT; no++) {
        if (type->base != NULL && (no == IO_INPUT || no == IO_RECEIVE)) {
            continue;
        }
        const char *symbol =
            arena_printf(cx->arena, "%s%s", type->extras->io_symbol, extension_io_suffix(no));
        TRY(catalog_extension_symbol(cx, extension, symbol, &v[COL_PG_TYPE_TYPINPUT + no].u32));
    }
    return STATUS_OK;
}

static enum status
add_user_type(void *arg, const struct type *type, uint32_t schema)
{
    const struct user_types *types = arg;
    TRY(add_type(types->rows, type, schema));
    if (type->base != NULL) {
        const struct table_def *domain;
        uint16_t dimensions;
        TRY(catalog_domain(types->cx, type, &domain));
        TRY(dimensions_of_domain(types->cx, type, &dimensions));
        struct value *v =
            &types->rows->values[(size_t)(types->rows->count - 1) * types->rows->column_count];
        v[COL_PG_TYPE_TYPNDIMS] = value_i32(dimensions);
        v[COL_PG_TYPE_TYPNOTNULL] = value_bool(domain->columns[0].not_null);
        if (domain->columns[0].default_sql != NULL) {
            v[COL_PG_TYPE_TYPDEFAULTBIN] = value_text(domain->columns[0].default_sql);
            TRY(show_default(types->cx, domain, &v[COL_PG_TYPE_TYPDEFAULT]));
        }
    }
    TRY(add_type(types->rows, type->array_type, schema));
    unsigned width = types->rows->column_count;
    struct value *both = &types->rows->values[(size_t)(types->rows->count - 2) * width];
    if (type->extras != NULL && type->extras->io_name != NULL) {
        TRY(show_member_functions(types->cx, type, both));
    }
    struct object_ref ref = {.kind = ACL_TYPE};
    TRY(securable_type_id(types->cx, type, &ref.id));
    TRY(catalog__show_securable(types->cx, ref, &both[COL_PG_TYPE_TYPOWNER],
                                &both[COL_PG_TYPE_TYPACL]));
    both[width + COL_PG_TYPE_TYPOWNER] = both[COL_PG_TYPE_TYPOWNER];
    if (type_is_shell(type)) {
        types->rows->count--; /* it has no arrays yet */
    } else if (type_is_user_base(type)) {
        uint32_t functions[BASE_FUNCTION_COUNT];
        TRY(catalog_type_functions(types->cx, type, functions));
        both[COL_PG_TYPE_TYPINPUT] = value_oid(functions[BASE_INPUT]);
        both[COL_PG_TYPE_TYPOUTPUT] = value_oid(functions[BASE_OUTPUT]);
    }
    return STATUS_OK;
}

/* What is asked of pg_type: an oid, a name, or with neither all. */
struct wanted_type {
    uint32_t oid;
    const char *name;
};

static bool
is_wanted(struct wanted_type wanted, uint32_t oid, const char *name)
{
    return wanted.name != NULL ? strcmp(wanted.name, name) == 0
                               : wanted.oid == 0 || wanted.oid == oid;
}

/* Also those that no value has. */
static enum status
add_builtin_types(struct view_rows *rows, const struct catalogs *catalogs,
                  struct wanted_type wanted)
{
    unsigned count;
    const struct type *const *types = type_table(&count);
    for (unsigned i = 0; i < count; i++) {
        TRY(is_wanted(wanted, types[i]->oid, types[i]->name)
                ? add_type(rows, types[i], SCHEMA_PG_CATALOG)
                : STATUS_OK);
    }
    const struct type *listed = signature_type_table(&count);
    for (unsigned i = 0; i < count; i++) {
        TRY(is_wanted(wanted, listed[i].oid, listed[i].name)
                ? add_type(rows, &listed[i], SCHEMA_PG_CATALOG)
                : STATUS_OK);
    }
    for (unsigned i = 0; i < catalogs->builtin_count; i++) {
        static const struct type_field none;
        const struct table_def *relation = &catalogs->builtins[i];
        if (is_wanted(wanted, relation->id.v, relation->name)) {
            struct type_description of = {
                .oid = relation->id.v, .name = relation->name, .fields = &none};
            TRY(add_type(rows, catalog__passing_type(rows->arena, &of), relation->schema));
        }
    }
    return STATUS_OK;
}

enum status
view_types(const struct table_def *table, struct sql_context *cx, struct value **values_out,
           unsigned *row_count_out)
{
    struct view_rows rows;
    view_rows_init(&rows, table, cx);
    TRY(add_builtin_types(&rows, cx->catalog->catalogs, (struct wanted_type){0}));
    /* Half of the relations are indexes and sequences, and each of the others has two types. */
    view_rows_reserve(&rows, rows.count + (unsigned)view_keys_row_count(cx->store));
    TRY(catalog_each_type(cx, add_user_type, &(struct user_types){&rows, cx}));
    TRY(catalog__each_row_type(cx, 0, NULL, add_user_type, &(struct user_types){&rows, cx}));
    return view_rows_give(&rows, values_out, row_count_out);
}

/* Those that the key finds in an index of rustydb_type, with their array types. */
static enum status
add_stored_types(struct user_types *types, uint32_t index, const struct value *key)
{
    struct catalog_scan scan;
    enum status status;
    bool found;
    TRY(catalog__scan(types->cx, index, key, 1, &scan));
    while ((status = catalog__scan_next(types->cx, &scan, &found)) == STATUS_OK && found) {
        const struct type *type = NULL;
        status = catalog_type_by_oid(types->cx, scan.values[COL_RUSTYDB_TYPE_OID].u32, &type);
        if (status == STATUS_OK && type != NULL) {
            status = add_user_type(types, type, scan.values[COL_RUSTYDB_TYPE_TYPNAMESPACE].u32);
        }
        if (status != STATUS_OK) {
            break;
        }
    }
    catalog__scan_close(&scan);
    return status;
}

enum status
view_types_by_oid(struct sql_context *cx, const struct value *key, struct view_rows *rows)
{
    struct user_types types = {rows, cx};
    const struct value relation = value_oid(relation_of_row_oid(key->u32).v);
    TRY(key->u32 == 0 || key->u32 >= CATALOG_OBJECT_ID_END
            ? STATUS_OK
            : add_builtin_types(rows, cx->catalog->catalogs,
                                (struct wanted_type){.oid = key->u32}));
    if (rows->count > 0 || key->u32 == 0) {
        return STATUS_OK;
    }
    TRY(add_stored_types(&types, TYPE_OID_INDEX, key));
    TRY(add_stored_types(&types, TYPE_ARRAY_INDEX, key));
    return catalog__each_row_type(cx, CLASS_OID_INDEX, &relation, add_user_type, &types);
}

/* An array type is named after its element type, with an underscore in front. */
enum status
view_types_by_name(struct sql_context *cx, const struct value *key, struct view_rows *rows)
{
    struct user_types types = {rows, cx};
    const char *name = arena_strndup(cx->arena, key->bytes.data, key->bytes.size);
    TRY(add_builtin_types(rows, cx->catalog->catalogs, (struct wanted_type){.name = name}));
    TRY(add_stored_types(&types, TYPE_NAME_INDEX, key));
    TRY(catalog__each_row_type(cx, CLASS_NAME_INDEX, key, add_user_type, &types));
    if (name[0] != '_') {
        return STATUS_OK;
    }
    const struct value element = value_text(name + 1);
    TRY(add_stored_types(&types, TYPE_NAME_INDEX, &element));
    return catalog__each_row_type(cx, CLASS_NAME_INDEX, &element, add_user_type, &types);
}

static enum status
add_range(void *arg, const struct type *type, uint32_t schema)
{
    const struct user_types *all = arg;
    UNUSED(schema);
    if (type->base == NULL && type_is_range(type)) {
        const struct type *subtype = type->element_type;
        const struct operator_class *class = operator_class_default(METHOD_BTREE, subtype);
        struct range_options options;
        TRY(catalog_range_options(all->cx, type->oid, &options));
        struct value *v = view_rows_add(all->rows);
        v[COL_PG_RANGE_RNGTYPID] = value_oid(type->oid);
        v[COL_PG_RANGE_RNGSUBTYPE] = value_oid(subtype->oid);
        v[COL_PG_RANGE_RNGMULTITYPID] = value_oid(type_oid(type_multirange(type)));
        v[COL_PG_RANGE_RNGCOLLATION] =
            value_oid(options.collation != 0 ? options.collation : type_collation(subtype));
        v[COL_PG_RANGE_RNGSUBOPC] = value_oid(class != NULL ? class->oid : 0);
        v[COL_PG_RANGE_RNGCANONICAL] =
            value_oid(0); /* the functions of built-in ranges cannot be called */
        v[COL_PG_RANGE_RNGSUBDIFF] = value_oid(options.difference);
    }
    return STATUS_OK;
}

enum status
view_ranges(const struct table_def *table, struct sql_context *cx, struct value **values_out,
            unsigned *row_count_out)
{
    struct view_rows rows;
    view_rows_init(&rows, table, cx);
    unsigned count;
    const struct type *const *types = type_table(&count);
    for (unsigned i = 0; i < count; i++) {
        TRY(add_range(&(struct user_types){&rows, cx}, types[i], SCHEMA_PG_CATALOG));
    }
    TRY(catalog_each_type(cx, add_range, &(struct user_types){&rows, cx}));
    return view_rows_give(&rows, values_out, row_count_out);
}

/* One object, or with NULL all. */
static enum status
describe_objects(struct sql_context *cx, bool of_shared, const struct value *object,
                 struct view_rows *rows)
{
    unsigned count;
    const struct object_description *all = object_descriptions(&count);
    for (unsigned i = 0; i < count; i++) {
        if (object != NULL && object->u32 != all[i].object) {
            continue;
        }
        struct comment_place place = {all[i].object, all[i].class_id, 0};
        struct buf ignored = BUF_EMPTY;
        bool replaced = false;
        const enum status status = all[i].shared == of_shared
                                       ? catalog_comment(cx, &place, &ignored, &replaced)
                                       : STATUS_OK;
        buf_deinit(&ignored);
        TRY(status);
        if (all[i].shared == of_shared && !replaced) {
            struct value *v = view_rows_add(rows);
            v[COL_PG_DESCRIPTION_OBJOID] = value_oid(all[i].object);
            v[COL_PG_DESCRIPTION_CLASSOID] = value_oid(all[i].class_id);
            if (of_shared) {
                v[COL_PG_SHDESCRIPTION_DESCRIPTION] = value_text(all[i].text);
            } else {
                v[COL_PG_DESCRIPTION_OBJSUBID] = value_i32(0);
                v[COL_PG_DESCRIPTION_DESCRIPTION] = value_text(all[i].text);
            }
        }
    }
    return catalog__add_comment_rows(cx, of_shared, object, rows);
}

enum status
view_descriptions_by_object(struct sql_context *cx, const struct value *key,
                            struct view_rows *rows)
{
    return describe_objects(cx, false, key, rows);
}

enum status
view_descriptions(const struct table_def *table, struct sql_context *cx,
                  struct value **values_out, unsigned *row_count_out)
{
    struct view_rows rows;
    view_rows_init(&rows, table, cx);
    TRY(describe_objects(cx, false, NULL, &rows));
    return view_rows_give(&rows, values_out, row_count_out);
}

enum status
view_shared_descriptions(const struct table_def *table, struct sql_context *cx,
                         struct value **values_out, unsigned *row_count_out)
{
    struct view_rows rows;
    view_rows_init(&rows, table, cx);
    TRY(describe_objects(cx, true, NULL, &rows));
    return view_rows_give(&rows, values_out, row_count_out);
}

/* The oids are those of func/named_functions.def. The validators of internal, c and sql are
 * numbered in the order of these languages. */
static void
show_handlers(uint32_t language, struct value *v)
{
    enum { INTERNAL_VALIDATOR = 2246, PLPGSQL_CALL = 16302, PLPGSQL_INLINE, PLPGSQL_VALIDATOR };
    const bool is_plpgsql = language == LANGUAGE_PLPGSQL_OID;
    v[COL_PG_LANGUAGE_LANPLCALLFOID] = value_oid(is_plpgsql ? PLPGSQL_CALL : 0);
    v[COL_PG_LANGUAGE_LANINLINE] = value_oid(is_plpgsql ? PLPGSQL_INLINE : 0);
    v[COL_PG_LANGUAGE_LANVALIDATOR] = value_oid(
        is_plpgsql ? PLPGSQL_VALIDATOR : INTERNAL_VALIDATOR + language - LANGUAGE_INTERNAL_OID);
}

enum status
view_languages(const struct table_def *table, struct sql_context *cx, struct value **values_out,
               unsigned *row_count_out)
{
    struct view_rows rows;
    view_rows_init(&rows, table, cx);
    for (const struct fixed_object *one = catalog__fixed_objects; one->id != 0; one++) {
        if (one->kind == ACL_LANGUAGE) {
            struct value *v = view_rows_add(&rows);
            v[COL_PG_LANGUAGE_OID] = value_oid(one->id);
            v[COL_PG_LANGUAGE_LANNAME] = value_text(one->name);
            TRY(catalog__show_securable(cx, (struct object_ref){one->kind, one->id, 0},
                                        &v[COL_PG_LANGUAGE_LANOWNER],
                                        &v[COL_PG_LANGUAGE_LANACL]));
            v[COL_PG_LANGUAGE_LANISPL] = value_bool(one->id == LANGUAGE_PLPGSQL_OID);
            v[COL_PG_LANGUAGE_LANPLTRUSTED] = value_bool(language_is_trusted(one->id));
            show_handlers(one->id, v);
        }
    }
    return view_rows_give(&rows, values_out, row_count_out);
}

enum status
view_sequence(const struct table_def *table, struct sql_context *cx, struct value **values_out,
              unsigned *row_count_out)
{
    struct view_rows rows;
    view_rows_init(&rows, table, cx);
    int64_t last = 0;
    bool is_called = false;
    TRY(sequence_read(cx->txn, table->id, &last, &is_called, cx->diag));
    if (is_called && cx->session_hooks != NULL) {
        cx->session_hooks->sequence_ask_last(cx, table->id.v, &last);
    }
    struct value *v = view_rows_add(&rows);
    v[0] = value_i64(last);
    v[1] = value_i64(0); /* nothing is fetched ahead of the log by this count */
    v[2] = value_bool(is_called);
    return view_rows_give(&rows, values_out, row_count_out);
}

enum status
catalog__possible_changes(struct sql_context *cx, uint32_t relation, unsigned attribute_no,
                          bool with_triggers, unsigned *changes_out)
{
    const char *schema, *name;
    const struct table_def *def = NULL;
    TRY(catalog_relation_name(cx, relation, &schema, &name));
    uint32_t schema_id = 0; /* information_schema also asks without USAGE on the schema */
    TRY(name == NULL ? STATUS_OK : catalog_schema_id(cx, schema, &schema_id));
    TRY(schema_id == 0 ? STATUS_OK : catalog_find_table_in(cx, schema_id, name, &def));
    *changes_out = 0;
    if (def != NULL && attribute_no <= def->column_count && def->kind == RELATION_TABLE) {
        *changes_out = CAN_UPDATE | CAN_INSERT | CAN_DELETE;
    } else if (def != NULL && attribute_no <= def->column_count && relation_is_user_view(def)) {
        *changes_out =
            cx->catalog->catalogs->view_is_updatable(cx, def, attribute_no, with_triggers);
    }
    return STATUS_OK;
}

/* Rows that the session knows. */
static enum status
ask_session(const struct table_def *table, struct sql_context *cx, catalog_settings_fn list,
            struct value **values_out, unsigned *row_count_out)
{
    *values_out = NULL;
    *row_count_out = 0;
    struct view_rows rows;
    view_rows_init(&rows, table, cx);
    if (list != NULL) {
        TRY(list(cx, &rows));
    }
    return view_rows_give(&rows, values_out, row_count_out);
}

enum status
view_settings(const struct table_def *table, struct sql_context *cx, struct value **values_out,
              unsigned *row_count_out)
{
    return ask_session(table, cx, cx->catalog->catalogs->settings, values_out, row_count_out);
}

enum status
view_cursors(const struct table_def *table, struct sql_context *cx, struct value **values_out,
             unsigned *row_count_out)
{
    return ask_session(table, cx, cx->catalog->catalogs->cursors, values_out, row_count_out);
}

enum status
view_prepared_statements(const struct table_def *table, struct sql_context *cx,
                         struct value **values_out, unsigned *row_count_out)
{
    return ask_session(table, cx, cx->catalog->catalogs->prepared_statements, values_out,
                       row_count_out);
}
