/* bind_update_params.c: the types of parameters that an UPDATE uses in several clauses.
 *
 * PostgreSQL reads WHERE and RETURNING before SET, so in `SET a = $1 WHERE b = $1` the type
 * comes from b. Release 0.6.0 took that of a, which becomes the parameter's former type
 * (bind_reading.c). To learn both, SET is bound first, and again if the two differ.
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

static enum status
bind_set(struct binder *b, struct scope *scope, const struct ast_update *ast)
{
    struct query *query = scope->query;
    return bind__assignments(b, scope, &ast->set, &query->assignments,
                             &query->assignment_count);
}

/* Returns whether the other clauses have given a parameter another type than SET did. */
static bool
note_other_types(struct binder *b, const struct bind_params *before,
                 const struct bind_params *of_set)
{
    bool differs = false;
    for (unsigned i = 0; i < of_set->count; i++) {
        const struct type *type = b->params->types[i];
        if (is_typed_between(before, of_set, i) && !is_open(type) && type != of_set->types[i]) {
            bind__note_former_type(b, i + 1, type_without_domain(of_set->types[i]));
            differs = true;
        }
    }
    return differs;
}

static void
restore_open_types(struct binder *b, const struct bind_params *of_set)
{
    for (unsigned i = 0; i < of_set->count; i++) {
        if (is_open(b->params->types[i])) {
            bind__note_domain(b, i + 1, bind_described_param(of_set, i + 1));
            b->params->types[i] = of_set->types[i];
        }
    }
}

enum status
bind__update_clauses(struct binder *b, struct scope *scope, const struct ast_update *ast,
                     bind_clauses_fn *bind_others)
{
    if (b->params == NULL || b->params->is_closed || b->reading == READING_AS_0_6_0) {
        TRY(bind_set(b, scope, ast));
        return bind_others(b, scope, ast);
    }
    const struct bind_params before = copy_of(b);
    TRY(bind_set(b, scope, ast));
    const struct bind_params of_set = copy_of(b);
    bool has_reopened = false;
    b->params->domains = before.domains;
    for (unsigned i = 0; i < of_set.count; i++) {
        if (is_typed_between(&before, &of_set, i)) {
            b->params->types[i] = TYPE_INVALID;
            has_reopened = true;
        }
    }
    const enum status status = bind_others(b, scope, ast);
    if (status != STATUS_OK) {
        b->reading = has_reopened ? READING_AS_POSTGRES : b->reading;
        return status;
    }
    if (note_other_types(b, &before, &of_set)) {
        return bind_set(b, scope, ast);
    }
    restore_open_types(b, &of_set);
    return STATUS_OK;
}
