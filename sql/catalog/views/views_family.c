/* views_family.c: the rows of pg_amop and pg_amproc, and the operators of foreign keys.
 *
 * A B-tree family has the comparisons that exist between the input types of its classes, and a
 * family for equality has those "=". The operators of another class follow from its kind of
 * terms, or are listed by it.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/catalog/builtin.h"
#include "sql/catalog/objects/extension.h"
#include "sql/catalog/objects/functions.h"
#include "sql/catalog/rows/rows.h"
#include "sql/catalog/views/views.h"
#include "sql/func/builtin_proc.h"

/* The rows of each view are numbered from here. PostgreSQL has no fixed oids for them. */
#define FIRST_ROW_OID 10100U

struct family_rows {
    struct view_rows rows;
    uint32_t next_oid;
    const struct user_function *routines; /* with the operators of extensions; may be NULL */
};

/* The oid of the operator with the name and operands of `wanted`; 0: there is none. */
static uint32_t
find_operator(const struct family_rows *out, const struct func *wanted)
{
    const struct operator_entry *builtin = builtin_operator_like(wanted);
    if (builtin != NULL) {
        return builtin->oid;
    }
    for (const struct user_function *one = out->routines; one != NULL; one = one->next) {
        if (one->kind == ROUTINE_OPERATOR && one->func.arg_count == 2 &&
            one->func.args[0]->oid == wanted->args[0]->oid &&
            one->func.args[1]->oid == wanted->args[1]->oid &&
            strcmp(one->func.name, wanted->name) == 0) {
            return one->func.oid;
        }
    }
    return 0;
}

static void
add_operator(struct family_rows *out, const struct operator_class *class, int strategy,
             const char *sign, const struct type *right)
{
    const struct type *left = class->input;
    const struct type *args[] = {left, right};
    const struct func wanted = {.name = sign, .arg_count = 2, .args = args};
    uint32_t oid = find_operator(out, &wanted);
    /* varchar has the operators of text, and integer[] those of anyarray. */
    if (oid == 0 && (class->terms == TERMS_VALUE || type_is_array(right))) {
        args[0] = args[1] = left->acts_as;
        oid = find_operator(out, &wanted);
    }
    if (oid == 0) {
        return;
    }
    struct value *v = view_rows_add(&out->rows);
    v[COL_PG_AMOP_OID] = value_oid(out->next_oid++);
    v[COL_PG_AMOP_AMOPFAMILY] = value_oid(class->family);
    v[COL_PG_AMOP_AMOPLEFTTYPE] = value_oid(args[0]->oid);
    v[COL_PG_AMOP_AMOPRIGHTTYPE] = value_oid(args[1]->oid);
    v[COL_PG_AMOP_AMOPSTRATEGY] = value_i16(strategy);
    v[COL_PG_AMOP_AMOPPURPOSE] = value_char('s');
    v[COL_PG_AMOP_AMOPOPR] = value_oid(oid);
    v[COL_PG_AMOP_AMOPMETHOD] = value_oid(class->method->oid);
    v[COL_PG_AMOP_AMOPSORTFAMILY] = value_oid(0);
}

static void
add_comparisons(struct family_rows *out, const struct operator_class *class,
                const struct type *right)
{
    static const char *const signs[][5] = {{"<", "<=", "=", ">=", ">"},
                                           {"~<~", "~<=~", "=", "~>=~", "~>~"}};
    if (class->method->has_only_equality) {
        add_operator(out, class, 1, "=", right);
        return;
    }
    const bool is_of_patterns = strstr(class->family_name, "_pattern_ops") != NULL;
    const char *const *own =
        class->comparisons != NULL ? class->comparisons : signs[is_of_patterns];
    for (int i = 0; i < (int)ARRAY_SIZE(signs[0]); i++) {
        add_operator(out, class, i + 1, own[i], right);
    }
}

static void
add_own_operators(struct family_rows *out, const struct operator_class *class)
{
    static const struct gin_strategy {
        enum term_kind kind;
        int no;
        const char *sign;
        const struct type *operand;
    } strategies[] = {
#define GIN_UNSERVED(kind, no, sign, operand) {TERMS_##kind, no, sign, TYPE_##operand},
#define GIN_OPERATOR(kind, no, sign, operand, ...) GIN_UNSERVED(kind, no, sign, operand)
#include "sql/func/gin_operators.def"
#undef GIN_OPERATOR
#undef GIN_UNSERVED
    };
    for (size_t i = 0; i < ARRAY_SIZE(strategies); i++) {
        const struct gin_strategy *one = &strategies[i];
        if (one->kind == class->terms) {
            add_operator(out, class, one->no, one->sign,
                         one->operand != NULL ? one->operand : class->input);
        }
    }
    for (unsigned i = 0; i < class->operator_count; i++) {
        const struct class_operator *one = &class->operators[i];
        add_operator(out, class, one->strategy, one->sign, one->operand);
    }
}

/* Has an earlier class the same family and input type, as text_ops has for varchar_ops? */
static bool
repeats_input(const struct operator_class *classes, unsigned no)
{
    for (unsigned i = 0; i < no; i++) {
        if (classes[i].family == classes[no].family && classes[i].input == classes[no].input) {
            return true;
        }
    }
    return false;
}

static void
add_classes(struct family_rows *out, const struct operator_class *classes, unsigned count)
{
    for (unsigned i = 0; i < count; i++) {
        if (!index_method_has(classes[i].method, METHOD_CAN_ORDER) &&
            !classes[i].method->has_only_equality) {
            add_own_operators(out, &classes[i]);
            continue;
        }
        for (unsigned k = 0; k < count && !repeats_input(classes, i); k++) {
            if (classes[k].family == classes[i].family && !repeats_input(classes, k)) {
                add_comparisons(out, &classes[i], classes[k].input);
            }
        }
    }
}

enum status
view_family_operators(const struct table_def *table, struct sql_context *cx,
                      struct value **values_out, unsigned *row_count_out)
{
    struct family_rows out = {.next_oid = FIRST_ROW_OID};
    struct installed_extension *one;
    struct user_function *routines = NULL;
    unsigned count;
    view_rows_init(&out.rows, table, cx);
    const struct operator_class *classes = operator_class_table(&count);
    add_classes(&out, classes, count);
    TRY(catalog_extensions(cx, &one));
    for (; one != NULL; one = one->next) {
        TRY(operator_classes_of(cx, one, &classes, &count));
        if (count > 0 && routines == NULL) {
            TRY(catalog_find_functions(cx, &(struct function_search){0}, &routines));
        }
        out.routines = routines;
        add_classes(&out, classes, count);
    }
    return view_rows_give(&out.rows, values_out, row_count_out);
}

static uint32_t
find_equality(const struct family_rows *known, const struct type *left,
              const struct type *right)
{
    const struct type *args[] = {left, right};
    return find_operator(known, &(struct func){.name = "=", .arg_count = 2, .args = args});
}

static bool
family_has(uint32_t family, const struct type *type)
{
    unsigned count;
    const struct operator_class *classes = operator_class_table(&count);
    for (unsigned i = 0; i < count; i++) {
        if (classes[i].family == family && classes[i].input == type) {
            return true;
        }
    }
    return false;
}

/* A referring value of a type outside the family is cast to the referenced type. */
enum status
catalog__key_operators(struct sql_context *cx, const struct operator_class *class,
                       const struct type *const *types, uint32_t *oids_out)
{
    struct family_rows known = {0};
    const struct type *own = class != NULL ? class->input : TYPE_INVALID,
                      *other = type_without_domain(types[1]);
    if (own == NULL || find_equality(&known, own, own) == 0) { /* it is an extension's */
        struct user_function *routines = NULL;
        TRY(catalog_find_functions(
            cx,
            &(struct function_search){.name = "=", .of_operators = true, .of_extensions = true},
            &routines));
        known.routines = routines;
        own = type_without_domain(types[0]);
    }
    other = class != NULL && family_has(class->family, other) ? other : own;
    oids_out[0] = find_equality(&known, own, other);
    oids_out[1] = find_equality(&known, own, own);
    oids_out[2] = find_equality(&known, other, other);
    return STATUS_OK;
}

enum status
view_support_functions(const struct table_def *table, struct sql_context *cx,
                       struct value **values_out, unsigned *row_count_out)
{
    static const struct support {
        uint32_t family, left, right;
        int16_t no;
        uint32_t function;
    } all[] = {
#define SUPPORT(...) {__VA_ARGS__},
#include "sql/catalog/views/support_functions.def"
#undef SUPPORT
    };
    struct view_rows rows;
    view_rows_init(&rows, table, cx);
    for (uint32_t i = 0; i < ARRAY_SIZE(all); i++) {
        struct value *v = view_rows_add(&rows);
        v[COL_PG_AMPROC_OID] = value_oid(FIRST_ROW_OID + i);
        v[COL_PG_AMPROC_AMPROCFAMILY] = value_oid(all[i].family);
        v[COL_PG_AMPROC_AMPROCLEFTTYPE] = value_oid(all[i].left);
        v[COL_PG_AMPROC_AMPROCRIGHTTYPE] = value_oid(all[i].right);
        v[COL_PG_AMPROC_AMPROCNUM] = value_i16(all[i].no);
        v[COL_PG_AMPROC_AMPROC] = value_oid(all[i].function);
    }
    return view_rows_give(&rows, values_out, row_count_out);
}
