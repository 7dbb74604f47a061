/* bind_clause_order.c: the types of parameters that a statement uses in several clauses.
 *
 * PostgreSQL reads WHERE and RETURNING before SET, so in `SET a = $1 WHERE b = $1` the type
 * comes from b. Release 0.6.0 took that of a, which becomes the parameter's former type
 * (bind_reading.c). To learn both, SET is bound first, and again if the two differ. So it is
 * with LIMIT, which PostgreSQL reads after OFFSET.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/bind/bind_internal.h"

static bool
is_open(const struct type *type)
{
    return type == TYPE_INVALID || type == TYPE_UNKNOWN;
}

static struct bind_params
copy_of(struct binder *b)
{
    struct bind_params copy = *b->params;
    copy.types = arena_array(b->arena, const struct type *, copy.count + 1);
    for (unsigned i = 0; i < copy.count; i++) {
        copy.types[i] = b->params->types[i];
    }
    return copy;
}

static bool
is_typed_between(const struct bind_params *before, const struct bind_params *after, unsigned i)
{
    return (i >= before->count || is_open(before->types[i])) && !is_open(after->types[i]);
}

/* Returns whether the other clauses have given a parameter another type than the first did. */
static bool
note_other_types(struct binder *b, const struct bind_params *before,
                 const struct bind_params *of_first)
{
    bool differs = false;
    for (unsigned i = 0; i < of_first->count; i++) {
        const struct type *type = b->params->types[i];
        if (is_typed_between(before, of_first, i) && !is_open(type) &&
            type != of_first->types[i]) {
            bind__note_former_type(b, i + 1, type_without_domain(of_first->types[i]));
            differs = true;
        }
    }
    return differs;
}

static void
restore_open_types(struct binder *b, const struct bind_params *of_first)
{
    for (unsigned i = 0; i < of_first->count; i++) {
        if (is_open(b->params->types[i])) {
            bind__note_domain(b, i + 1, bind_described_param(of_first, i + 1));
            b->params->types[i] = of_first->types[i];
        }
    }
}

enum status
bind__clauses(struct binder *b, struct scope *scope, const void *ast,
              bind_clauses_fn *bind_first, bind_clauses_fn *bind_others)
{
    if (b->params == NULL || b->params->is_closed || b->reading == READING_AS_0_6_0) {
        TRY(bind_first(b, scope, ast));
        return bind_others(b, scope, ast);
    }
    const struct bind_params before = copy_of(b);
    TRY(bind_first(b, scope, ast));
    const struct bind_params of_first = copy_of(b);
    bool has_reopened = false;
    b->params->domains = before.domains;
    for (unsigned i = 0; i < of_first.count; i++) {
        if (is_typed_between(&before, &of_first, i)) {
            b->params->types[i] = TYPE_INVALID;
            has_reopened = true;
        }
    }
    const enum status status = bind_others(b, scope, ast);
    if (status != STATUS_OK) {
        b->reading = has_reopened ? READING_AS_POSTGRES : b->reading;
        return status;
    }
    if (note_other_types(b, &before, &of_first)) {
        return bind_first(b, scope, ast);
    }
    restore_open_types(b, &of_first);
    return STATUS_OK;
}
