/* bind_any_params.c: parameters that are arguments of the type "any", as in concat($1).
 *
 * Such an argument does not tell PostgreSQL the type of a parameter. Release 0.6.0 takes text,
 * and so does its only database. Elsewhere the statement is refused if that is the parameter's
 * only place. With a second place, PostgreSQL's verdict depends on the order in which it reads
 * the clauses, so the statement is accepted.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/bind/bind_internal.h"
#include "sql/catalog/rows/database_rows.h"

struct param_mention {
    struct param_mention *next;
    unsigned param_no;
    int position; /* one place may be bound several times */
    bool is_any;
};

void
bind__note_mention(struct binder *b, const struct expr *param, bool is_any)
{
    if (catalog_is_beside_postgres(b->cx)) {
        struct param_mention *mention = arena_new(b->arena, struct param_mention);
        *mention =
            (struct param_mention){b->mentions, param->param_no, param->position, is_any};
        b->mentions = mention;
    }
}

struct param_places {
    const struct param_mention *first;
    bool is_any, are_several;
};

enum status
bind__check_any_params(struct binder *b)
{
    if (b->mentions == NULL) {
        return STATUS_OK;
    }
    struct param_places *places = arena_array(b->arena, struct param_places, b->params->count);
    for (const struct param_mention *it = b->mentions; it != NULL; it = it->next) {
        struct param_places *own = &places[it->param_no - 1];
        own->first = own->first != NULL ? own->first : it;
        own->is_any |= it->is_any;
        own->are_several |= it->position != own->first->position;
    }
    for (unsigned i = 0; i < b->params->count; i++) {
        if (places[i].is_any && !places[i].are_several) {
            return bind__fail_untyped_param(b, i + 1);
        }
    }
    return STATUS_OK;
}
