/* bind_any_params.c: parameters that are arguments of the type "any", as in concat($1).
 *
 * Such an argument does not tell PostgreSQL the type of a parameter. Release 0.6.0 takes text,
 * and so does its only database. Elsewhere only the other places of the parameter count, and
 * the statement is bound again when they have told the type. If they come later, PostgreSQL
 * accepts that only in some statements, such as EXPLAIN.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/bind/bind_internal.h"
#include "sql/catalog/rows/database_rows.h"

struct expr *
bind__any_argument(struct binder *b, struct expr *arg)
{
    if (!catalog_is_beside_postgres(b->cx) || !bind__is_open_param(b, arg)) {
        return arg;
    }
    struct expr *stand_in = arena_new(b->arena, struct expr);
    *stand_in = *arg;
    stand_in->type = TYPE_TEXT;
    b->has_guessed_param = true;
    return stand_in;
}
