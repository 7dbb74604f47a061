/* polymorphic.c: see polymorphic.h. SPDX-License-Identifier: Apache-2.0 */
#include "sql/func/polymorphic.h"
#include "base/errors.h"
#include "sql/func/func.h"
#include "sql/types/span.h"

static bool
is_nonarray(const struct type *declared)
{
    return declared == TYPE_ANYNONARRAY || declared == TYPE_ANYCOMPATIBLENONARRAY;
}

bool
polymorphic_takes(const struct type *declared, const struct type *given)
{
    enum polymorphic_form form = polymorphic_form(declared);
    return form == FORM_ARRAY         ? given->category == 'A'
           : form == FORM_RANGE       ? type_is_range(given)
           : form == FORM_MULTIRANGE  ? type_is_multirange(given)
           : declared == TYPE_ANYENUM ? given->category == 'E' && given->base == NULL
                                      : !is_nonarray(declared) || given->category != 'A';
}

const char *
polymorphic_required_kind(const struct type *declared)
{
    return declared == TYPE_ANYENUM                        ? "an enum type"
           : polymorphic_form(declared) == FORM_RANGE      ? "a range type"
           : polymorphic_form(declared) == FORM_MULTIRANGE ? "a multirange type"
           : declared == TYPE_ANYCOMPATIBLEARRAY           ? "an array"
                                                           : NULL;
}

/* False: the family has another type in that place. */
static bool
agree(const struct type **known_io, const struct type *type)
{
    bool fits = *known_io == NULL || *known_io == type;
    *known_io = type;
    return fits;
}

/* Some declarations restrict the elements that other arguments have told. */
static bool
allows_elements(const struct type *declared, const struct unified *unified)
{
    const struct type *element = unified_family(unified, declared)->element;
    if (declared != TYPE_ANYENUM && !is_nonarray(declared)) {
        return true;
    }
    return element == NULL ? declared != TYPE_ANYENUM : polymorphic_takes(declared, element);
}

/* The elements of an array keep their domain. */
static const struct type *
without_outer_domain(const struct type *type)
{
    while (type->base != NULL) {
        type = type->base;
    }
    return type;
}

bool
polymorphic_unify(const struct type *const *declared, unsigned declared_count,
                  const struct type *const *given, unsigned count, struct unified *out)
{
    const struct type *compatible[FUNC_ARGS_MAX];
    unsigned compatible_count = 0;
    *out = (struct unified){0};
    for (unsigned a = 0; a < count; a++) {
        const struct type *wanted = declared[MIN(a, declared_count - 1)];
        if (given[a] == TYPE_UNKNOWN || !type_is_polymorphic(wanted)) {
            continue;
        }
        if (given[a] == wanted && polymorphic_required_kind(wanted) != NULL) {
            return false;
        }
        enum polymorphic_form form = polymorphic_form(wanted);
        struct family_types *family = type_is_any(wanted) ? &out->any : &out->compatible;
        const struct type *whole = without_outer_domain(given[a]);
        const struct type *element = form == FORM_ARRAY ? whole->element_type : given[a];
        if (form == FORM_RANGE || form == FORM_MULTIRANGE) {
            if (!agree(&family->range, form == FORM_RANGE ? whole : whole->element_type)) {
                return false;
            }
            element = family->range->element_type;
        }
        if (family == &out->compatible) {
            compatible[compatible_count++] = element;
        } else if (!agree(&family->element, element)) {
            return false;
        }
    }
    struct family_types *common = &out->compatible;
    bool fits = compatible_count == 0 || type_common(compatible, compatible_count, "",
                                                     &common->element, NULL) == STATUS_OK;
    fits = fits && (common->range == NULL || common->range->element_type == common->element);
    for (unsigned a = 0; fits && a < MIN(count, declared_count); a++) {
        fits = allows_elements(declared[a], out);
    }
    return fits;
}

const struct type *
polymorphic_meant(const struct type *declared, const struct unified *unified)
{
    if (!type_is_polymorphic(declared)) {
        return declared;
    }
    const struct family_types *family = unified_family(unified, declared);
    const struct type *element = family->element != NULL ? family->element : TYPE_TEXT;
    enum polymorphic_form form = polymorphic_form(declared);
    return form == FORM_ELEMENT                          ? element
           : form == FORM_ARRAY                          ? element->array_type
           : form == FORM_RANGE || family->range == NULL ? family->range
                                                         : type_multirange(family->range);
}

enum status
polymorphic_report(const struct type *declared, const struct unified *unified,
                   struct diag *diag)
{
    const struct type *element = unified_family(unified, declared)->element;
    if (element != NULL && polymorphic_form(declared) == FORM_ARRAY) {
        return diag_fail(diag, STATUS_INVALID, SQLSTATE_UNDEFINED_OBJECT,
                         "could not find array type for data type %s", element->sql_name);
    }
    bool is_named = element != NULL || type_is_any_compatible(declared);
    return diag_fail(diag, STATUS_INVALID, SQLSTATE_DATATYPE_MISMATCH,
                     "could not determine polymorphic type %s%sbecause input has type unknown",
                     is_named ? declared->name : "", is_named ? " " : "");
}
