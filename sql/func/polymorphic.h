/* polymorphic.h: what anyelement, anycompatible and their relatives stand for in one call.
 * Owns: nothing.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "sql/types/type.h"

/* Stands for any type, the same for all arguments so declared. */
static inline bool
type_is_any(const struct type *type)
{
    return type == TYPE_ANYELEMENT || type == TYPE_ANYNONARRAY || type == TYPE_ANYARRAY ||
           type == TYPE_ANYENUM || type == TYPE_ANYRANGE || type == TYPE_ANYMULTIRANGE;
}

/* Stands for a type that all arguments so declared can be converted to. */
static inline bool
type_is_any_compatible(const struct type *type)
{
    return type == TYPE_ANYCOMPATIBLE || type == TYPE_ANYCOMPATIBLENONARRAY ||
           type == TYPE_ANYCOMPATIBLEARRAY || type == TYPE_ANYCOMPATIBLERANGE ||
           type == TYPE_ANYCOMPATIBLEMULTIRANGE;
}

/* Of either family. "any" is not, because it ties no arguments together. */
static inline bool
type_is_polymorphic(const struct type *type)
{
    return type_is_any(type) || type_is_any_compatible(type);
}

enum polymorphic_form { FORM_ELEMENT, FORM_ARRAY, FORM_RANGE, FORM_MULTIRANGE };

/* FORM_ELEMENT also for a type that is not polymorphic. */
static inline enum polymorphic_form
polymorphic_form(const struct type *type)
{
    return type == TYPE_ANYARRAY || type == TYPE_ANYCOMPATIBLEARRAY   ? FORM_ARRAY
           : type == TYPE_ANYRANGE || type == TYPE_ANYCOMPATIBLERANGE ? FORM_RANGE
           : type == TYPE_ANYMULTIRANGE || type == TYPE_ANYCOMPATIBLEMULTIRANGE
               ? FORM_MULTIRANGE
               : FORM_ELEMENT;
}

/* What the arguments tell of one family. NULL: none tells. */
struct family_types {
    const struct type *element;
    const struct type *range; /* `element` is between its bounds */
};

struct unified {
    struct family_types any, compatible;
};

static inline const struct family_types *
unified_family(const struct unified *unified, const struct type *declared)
{
    return type_is_any(declared) ? &unified->any : &unified->compatible;
}

/* Has the type the form that a polymorphic declaration asks for? */
bool polymorphic_takes(const struct type *declared, const struct type *given);
/* What an argument so declared must be, and a value of the pseudo-type itself is not; NULL:
 * nothing. */
const char *polymorphic_required_kind(const struct type *declared);
/* False: the arguments do not fit together. The last declaration repeats for further ones. */
bool polymorphic_unify(const struct type *const *declared, unsigned declared_count,
                       const struct type *const *given, unsigned count, struct unified *out);
/* What a declared type means in the call. Elements of which no argument tells are text. NULL:
 * there is no such array type, or no argument tells the range. */
const struct type *polymorphic_meant(const struct type *declared,
                                     const struct unified *unified);
/* The error for that NULL. */
MUST_CHECK enum status polymorphic_report(const struct type *declared,
                                          const struct unified *unified, struct diag *diag);
