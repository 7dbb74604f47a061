/* operator_class.c: see operator_class.h. SPDX-License-Identifier: Apache-2.0 */
#include "sql/catalog/objects/operator_class.h"
#include "base/wait.h"
#include "sql/catalog/cache/search_path.h"
#include "sql/catalog/objects/extension.h"
#include "sql/extensions/extension.h"
#include "sql/func/func.h"
#include "sql/func/spgist_classes.h"

static const struct operator_class classes[] = {
#define CLASS(oid, method, name, family, family_name, input, is_default, key, terms)           \
    {oid,        family,          name,          family_name, TYPE_##input,                    \
     TYPE_##key, METHOD_##method, TERMS_##terms, is_default,  .extension = NULL},
#include "sql/catalog/objects/operator_classes.def"
#undef CLASS
    {10018, 3794, "inet_ops", "network_ops", TYPE_INET, NULL, METHOD_SPGIST, TERMS_NETWORKS,
     true, .split = spgist_split_inet, .operators = spgist_inet_operators,
     .operator_count = ARRAY_SIZE(spgist_inet_operators)},
    {10086, 4017, "text_ops", "text_ops", TYPE_TEXT, NULL, METHOD_SPGIST, TERMS_NONE, true,
     .operators = spgist_text_operators, .operator_count = ARRAY_SIZE(spgist_text_operators)},
};

enum {
#define CLASS(oid, ...) CLASS_##oid,
#include "sql/catalog/objects/operator_classes.def"
#undef CLASS
    FIRST_WITH_CODE
};

/* PostgreSQL's other classes of these methods. */
static const struct missing_class {
    const struct index_method *method;
    const char *name;
    const struct type *default_for;
} missing_classes[] = {
    {METHOD_BTREE, "record_image_ops", NULL}, {METHOD_SPGIST, "box_ops", TYPE_BOX},
    {METHOD_SPGIST, "kd_point_ops", NULL},    {METHOD_SPGIST, "quad_point_ops", TYPE_POINT},
    {METHOD_SPGIST, "poly_ops", NULL},        {METHOD_SPGIST, "range_ops", TYPE_ANYRANGE}};

enum status
index_method_list(struct sql_context *cx, const struct index_method ***list_out)
{
    unsigned count = 0, most = METHOD_COUNT;
    while (extension_at(most - METHOD_COUNT) != NULL) {
        most++;
    }
    const struct index_method **list = *list_out =
        arena_array(cx->arena, const struct index_method *, most + 1);
    for (; count < METHOD_COUNT; count++) {
        list[count] = &index_methods[count];
    }
    const struct extension *code;
    for (unsigned no = 0; (code = extension_at(no)) != NULL; no++) {
        struct installed_extension *installed = NULL;
        TRY(code->method == NULL ? STATUS_OK
                                 : catalog_extension_by_name(cx, code->name, &installed));
        if (installed != NULL) {
            list[count++] = code->method;
        }
    }
    list[count] = NULL;
    return STATUS_OK;
}

enum status
index_method_by_oid(struct sql_context *cx, uint32_t oid,
                    const struct index_method **method_out)
{
    const struct index_method **one;
    TRY(index_method_list(cx, &one));
    while (*one != NULL && (*one)->oid != oid) {
        one++;
    }
    *method_out = *one;
    return STATUS_OK;
}

enum status
index_method_find(struct sql_context *cx, const char *name,
                  const struct index_method **method_out)
{
    const struct index_method **one;
    TRY(index_method_list(cx, &one));
    while (*one != NULL && strcmp((*one)->name, name) != 0) {
        one++;
    }
    *method_out = *one;
    if (*one != NULL) {
        return STATUS_OK;
    }
    return strcmp(name, "gist") == 0 || strcmp(name, "brin") == 0
               ? diag_fail(cx->diag, STATUS_UNSUPPORTED, SQLSTATE_FEATURE_NOT_SUPPORTED,
                           "access method \"%s\" is not supported", name)
               : diag_fail(cx->diag, STATUS_NOT_FOUND, SQLSTATE_UNDEFINED_OBJECT,
                           "access method \"%s\" does not exist", name);
}

const struct operator_class *
operator_class_table(unsigned *count_out)
{
    *count_out = ARRAY_SIZE(classes);
    return classes;
}

static bool
suits_database(const struct sql_context *cx, const struct operator_class *class)
{
    return class->letters != (cx->knows_ascii_only ? LETTERS_OF_UNICODE : LETTERS_OF_ASCII);
}

enum status
operator_classes_of(struct sql_context *cx, const struct installed_extension *extension,
                    const struct operator_class **classes_out, unsigned *count_out)
{
    const struct extension *code = extension_by_name(extension->name);
    struct member_types types;
    TRY(catalog_extension_types(cx, extension, &types));
    const unsigned count = code == NULL ? 0 : code->class_count;
    struct operator_class *own = arena_array(cx->arena, struct operator_class, count + 1);
    *count_out = 0;
    for (unsigned i = 0; i < count; i++) {
        const struct operator_class *model = &code->classes[i];
        if (!suits_database(cx, model) ||
            !extension_version_has(code, extension->version, model->since)) {
            continue;
        }
        struct operator_class *class = &own[(*count_out)++];
        struct class_operator *operators =
            arena_array(cx->arena, struct class_operator, model->operator_count + 1);
        *class = *model;
        class->input = member_types_own(types, model->input);
        class->operators = operators;
        class->operator_count = 0;
        for (unsigned k = 0; k < model->operator_count; k++) {
            struct class_operator one = model->operators[k];
            one.operand = member_types_own(types, one.operand);
            if (extension_version_has(code, extension->version, one.since)) {
                operators[class->operator_count++] = one;
            }
        }
    }
    *classes_out = own;
    return STATUS_OK;
}

/* The built-in classes, then those of all extensions. NULL: there are no more. */
static const struct operator_class *
class_at(unsigned no)
{
    if (no < ARRAY_SIZE(classes)) {
        return &classes[no];
    }
    no -= (unsigned)ARRAY_SIZE(classes);
    const struct extension *one = extension_at(0);
    for (unsigned next = 1; one != NULL && no >= one->class_count; next++) {
        no -= one->class_count;
        one = extension_at(next);
    }
    return one == NULL ? NULL : &one->classes[no];
}

const struct operator_class *
operator_class_by_oid(uint32_t oid)
{
    const struct operator_class *class = class_at(0);
    for (unsigned no = 1; class != NULL && class->oid != oid; no++) {
        class = class_at(no);
    }
    return class;
}

term_split_fn *
operator_class_splitter(unsigned kind)
{
    const struct operator_class *class = class_at(FIRST_WITH_CODE);
    for (unsigned no = FIRST_WITH_CODE + 1; class != NULL && class->terms != kind; no++) {
        class = class_at(no);
    }
    return class == NULL ? NULL : class->split;
}

static const struct operator_class *
class_among(const struct operator_class *all, unsigned count, uint32_t oid, bool is_family)
{
    for (unsigned i = 0; i < count; i++) {
        if ((is_family ? all[i].family : all[i].oid) == oid) {
            return &all[i];
        }
    }
    return NULL;
}

enum status
operator_class_find(struct sql_context *cx, uint32_t oid, bool is_family,
                    const struct operator_class **class_out)
{
    struct installed_extension *extension;
    unsigned count;
    const struct operator_class *all = operator_class_table(&count);
    *class_out = class_among(all, count, oid, is_family);
    TRY(catalog_extensions(cx, &extension));
    for (; *class_out == NULL && extension != NULL; extension = extension->next) {
        TRY(operator_classes_of(cx, extension, &all, &count));
        *class_out = class_among(all, count, oid, is_family);
    }
    return STATUS_OK;
}

enum status
operator_class_schema(struct sql_context *cx, const struct operator_class *class,
                      uint32_t *schema_out)
{
    struct installed_extension *installed;
    *schema_out = SCHEMA_PG_CATALOG;
    if (class->extension != NULL) {
        TRY(catalog_extension_by_name(cx, class->extension, &installed));
        const bool has_it =
            installed != NULL && extension_version_has(extension_by_name(class->extension),
                                                       installed->version, class->since);
        *schema_out = has_it ? installed->schema : 0;
    }
    return STATUS_OK;
}

enum status
operator_class_is_visible(struct sql_context *cx, const struct operator_class *class,
                          bool *visible_out)
{
    struct search_path_walk walk;
    uint32_t schema;
    TRY(operator_class_schema(cx, class, &schema));
    TRY(search_path_first(cx, &walk));
    while (walk.schema != 0 && walk.schema != schema) {
        TRY(search_path_next(cx, &walk));
    }
    *visible_out = walk.schema != 0;
    return STATUS_OK;
}

/* The input type of the classes that accept `type`: text for varchar, anyenum for an enum. */
static const struct type *
input_for(const struct type *type)
{
    const struct operator_class *own = operator_class_by_oid(
        type->operator_class != 0 ? type->operator_class : type->acts_as->operator_class);
    return own == NULL ? NULL : own->input;
}

/* 0: the class does not accept the type. A type may have a class with terms without having a
 * B-tree class, and the terms of text serve an extension's text, too. */
static unsigned
fitness(const struct operator_class *class, const struct type *type)
{
    const bool has_terms = class->terms != TERMS_NONE;
    if (has_terms && class->input == type_without_domain(type)) {
        return 3;
    }
    if (class->input == input_for(type)) {
        return 2;
    }
    return has_terms && class->input == TYPE_TEXT && type_is_text(type) && type->extras != NULL;
}

const struct operator_class *
operator_class_default(const struct index_method *method, const struct type *type)
{
    const struct operator_class *class, *best = NULL;
    unsigned best_fitness = 0;
    for (unsigned no = 0; (class = class_at(no)) != NULL; no++) {
        if (class->method == method && class->is_default &&
            fitness(class, type) > best_fitness) {
            best = class;
            best_fitness = fitness(class, type);
        }
    }
    return best;
}

static const struct operator_class *
class_named(const struct sql_context *cx, const struct index_method *method, const char *name)
{
    const struct operator_class *class;
    for (unsigned no = 0; (class = class_at(no)) != NULL; no++) {
        if (class->method == method && strcmp(class->name, name) == 0 &&
            suits_database(cx, class)) {
            return class;
        }
    }
    return NULL;
}

static enum status
report_missing(const struct index_method *method, const char *name, const struct type *type,
               struct diag *diag)
{
    for (size_t i = 0; i < ARRAY_SIZE(missing_classes); i++) {
        const struct missing_class *one = &missing_classes[i];
        const struct type *input = input_for(type) != NULL ? input_for(type) : type->acts_as;
        if (one->method == method &&
            (name != NULL ? strcmp(name, one->name) == 0 : one->default_for == input)) {
            return diag_fail(diag, STATUS_UNSUPPORTED, SQLSTATE_FEATURE_NOT_SUPPORTED,
                             "operator class \"%s\" of access method \"%s\" is not supported",
                             one->name, method->name);
        }
    }
    if (name == NULL) {
        (void)diag_fail(diag, STATUS_INVALID, SQLSTATE_UNDEFINED_OBJECT,
                        "data type %s has no default operator class for access method \"%s\"",
                        type->sql_name, method->name);
        diag_hint(diag, "You must specify an operator class for the index or define a "
                        "default operator class for the data type.");
        return STATUS_INVALID;
    }
    return diag_fail(diag, STATUS_NOT_FOUND, SQLSTATE_UNDEFINED_OBJECT,
                     "operator class \"%s\" does not exist for access method \"%s\"", name,
                     method->name);
}

/* PostgreSQL also takes the class of another type with the same bytes, which has another
 * order. */
static enum status
report_mismatch(const struct operator_class *class, const struct type *type, struct diag *diag)
{
    enum cast_method cast = cast_find(type, class->input, CAST_IMPLICIT).method;
    if (class->input->column_kind != 0 &&
        (cast == CAST_RELABEL || (cast == CAST_TEXT && type->extras != NULL))) {
        return diag_fail(diag, STATUS_UNSUPPORTED, SQLSTATE_FEATURE_NOT_SUPPORTED,
                         "operator class \"%s\" is not supported for data type %s", class->name,
                         type->sql_name);
    }
    return diag_fail(diag, STATUS_INVALID, SQLSTATE_DATATYPE_MISMATCH,
                     "operator class \"%s\" does not accept data type %s", class->name,
                     type->sql_name);
}

bool
type_sorts_as_key(const struct type *type)
{
    return !type_contains(type, TYPE_TSVECTOR->oid) && !type_contains(type, TYPE_TSQUERY->oid);
}

enum status
operator_class_resolve(struct sql_context *cx, const struct index_method *method,
                       const char *name, const struct type *type,
                       const struct operator_class **class_out)
{
    struct diag *diag = cx->diag;
    uint32_t schema = 0;
    const struct operator_class *class =
        name == NULL ? operator_class_default(method, type) : class_named(cx, method, name);
    if (class == NULL && name == NULL && type_is_text(type) && type->extras != NULL) {
        class =
            operator_class_default(method, TYPE_TEXT); /* PostgreSQL's choice, refused below */
    }
    *class_out = class;
    if (method == METHOD_BTREE && !type_sorts_as_key(type)) {
        TRY(waiter_report_work(diag)); /* type_contains() says yes when it has to give up */
        return diag_fail(diag, STATUS_UNSUPPORTED, SQLSTATE_FEATURE_NOT_SUPPORTED,
                         "a B-tree index over tsvector or tsquery is not supported");
    }
    TRY(class == NULL ? STATUS_OK : operator_class_schema(cx, class, &schema));
    if (class == NULL || schema == 0) {
        return report_missing(method, name, type, diag);
    }
    if (fitness(class, type) == 0) {
        return report_mismatch(class, type, diag);
    }
    const struct type *key = operator_class_key_type(class, type, false);
    return input_for(key) != NULL
               ? STATUS_OK
               : diag_fail(diag, STATUS_INVALID, SQLSTATE_UNDEFINED_FUNCTION,
                           "could not identify a comparison function for type %s",
                           key->sql_name);
}

const char *
index_class_name(const struct index_def *index, unsigned no)
{
    const struct operator_class *class = index->classes[no];
    return class == NULL || class->is_default ? NULL : class->name;
}

uint32_t
index_usual_collation(const struct table_def *table, uint16_t column_no,
                      const struct type *type)
{
    uint32_t declared = column_no == COLUMN_COMPUTED ? 0 : table->columns[column_no].collation;
    return declared != 0 ? declared : type_collation(type);
}

bool
index_names_collation(const struct table_def *table, const struct index_def *index, unsigned no)
{
    uint16_t column_no = index->storage.columns[no].column_no;
    const struct type *type =
        column_no == COLUMN_COMPUTED ? index->computed[no] : table->columns[column_no].type;
    return index->collations[no] != 0 && type != NULL &&
           index->collations[no] != index_usual_collation(table, column_no, type);
}

const struct type *
operator_class_key_type(const struct operator_class *class, const struct type *type,
                        bool is_computed)
{
    if (class->method->key_type != NULL && (!is_computed || type == class->input)) {
        return class->method->key_type;
    }
    if (class->key_type == NULL) {
        return type;
    }
    return class->key_type == TYPE_ANYELEMENT ? type_without_domain(type)->element_type
                                              : class->key_type;
}

const struct type *
operator_class_value_type(const struct operator_class *class, const struct type *key_type)
{
    if (key_type == class->method->key_type) {
        return class->input;
    }
    if (class->key_type == NULL) {
        return key_type;
    }
    return class->key_type == TYPE_ANYELEMENT ? key_type->array_type : class->input;
}
