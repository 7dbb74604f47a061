/* label_numbers.h: texts of values that stay the same when a label of an enum or a role gets
 * another name, because they have numbers in their place.
 * Thread: pure functions.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "sql/types/type.h"

/* Can a text of this type have the label of an enum or the name of an aclitem's role? */
bool type_shows_labels(const struct type *type);
/* Returns a type with the same values, for value_to_text() and value_from_text(). */
const struct type *type_with_numbers(const struct type *type, struct arena *arena);
