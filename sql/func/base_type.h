/* base_type.h: the models of base types that users create, and of their shells.
 *
 * A base type's input and output functions are in the language internal, and name those of a
 * built-in type. So it has that type's values and texts, but none of its operators or casts.
 * Like the type of an extension, it is a copy of a constant model, whose name is stored.
 *
 * Thread: pure functions.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "sql/func/func.h"

#define BASE_TYPE_PREFIX "like " /* of the name of a model other than the shell */
#define CSTRING_OID 2275U
#define INTERNAL_OID 2281U

enum base_function { BASE_INPUT, BASE_OUTPUT, BASE_FUNCTION_COUNT }; /* as in type.io */

const struct type *base_type_shell(void);
/* NULL: no model has that name. */
const struct type *base_type_by_name(const char *name);
/* The model whose input or output is that built-in function; NULL: none. */
const struct type *base_type_by_function(enum base_function role, const char *name);
/* Is it a user's base type, or the shell of one? */
bool type_is_user_base(const struct type *type);

/* How a cast WITHOUT FUNCTION is carried out. CAST_NONE: the bytes of some values would mean
 * something else than in PostgreSQL, or nothing. */
enum cast_method binary_cast_method(const struct type *from, const struct type *to);

/* No value has these types, but the input and output functions of types name them. */
static inline bool
type_is_of_io(uint32_t oid)
{
    return oid == CSTRING_OID || oid == INTERNAL_OID;
}

static inline bool
type_is_shell(const struct type *type)
{
    return type->acts_as == base_type_shell();
}
