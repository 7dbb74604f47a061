/* bind_reading.c: queries that PostgreSQL reads otherwise than release 0.6.0 did.
 *
 * A query is bound as PostgreSQL reads it. If that made a difference and the query does not
 * bind, it is bound once more as 0.6.0 read it, so that what that release accepted still runs.
 * The differences are the types of frozen ids (bind_frozen_ids.c) and of ACLs (bind_acl.c), the
 * types of parameters in an IN list (bind_in.c) and in several clauses (bind_clause_order.c),
 * the domain of a polymorphic call (bind_domain.c), t.* in VALUES (value_row.c), a cast that
 * only drops a length or precision (bind_type.c), the routines that a call chooses among
 * (bind_user_aggregate.c), the row of a temporary relation (bind_row.c), a type that it hides
 * (bind_type.c), and a name that is both a system column and a parameter or variable. If
 * PostgreSQL reads a system column there that is not built, the parameter counts, and the user
 * gets a warning.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/bind/bind_internal.h"
#include "sql/func/func_session.h"

struct lacking_column {
    const char *name;
    struct diag refusal;
};

struct expr *
bind__stand_in(struct binder *b, const struct query *query, unsigned range_no, const char *name)
{
    if (b->lacking == NULL) {
        struct lacking_column *lacking = arena_new(b->arena, struct lacking_column);
        lacking->name = name;
        lacking->refusal = *b->cx->diag;
        b->lacking = lacking;
    }
    diag_clear(b->cx->diag);
    /* An xid has all operators and casts of a cid, which is not built. */
    return bind__range_column(b, query, range_no,
                              strcmp(name, "ctid") == 0 ? COLUMN_NO_CTID : COLUMN_NO_XMAX);
}

void
bind_warn_of_hidden_column(struct sql_context *cx, const struct bind_params *params)
{
    if (params->hidden_column == NULL || cx->session_hooks == NULL) {
        return;
    }
    const char *name = params->hidden_column, *routine = params->routine->func.name;
    struct diag warning;
    diag_clear(&warning);
    diag_fail(&warning, STATUS_INVALID, SQLSTATE_WARNING,
              "parameter \"%s\" of \"%s\" hides a system column", name, routine);
    diag_detail(&warning, "PostgreSQL reads the system column, which is not supported here.");
    diag_hint(&warning, "Rename the parameter, or write %s.%s.", routine, name);
    cx->session_hooks->notice(cx, "WARNING", &warning);
}

bool
bind__is_open_param(const struct binder *b, const struct expr *expr)
{
    const struct type *type = expr->kind == EXPR_PARAM && expr->type == TYPE_UNKNOWN
                                  ? b->params->types[expr->param_no - 1]
                                  : TYPE_TEXT;
    return type == TYPE_INVALID || type == TYPE_UNKNOWN;
}

void
bind__note_former_type(struct binder *b, unsigned param_no, const struct type *former)
{
    struct param_note *note = arena_new(b->arena, struct param_note);
    *note = (struct param_note){b->params->former, param_no, former};
    b->params->former = note;
    b->reading = READING_AS_POSTGRES;
}

/* Errors of class 42 are about names and types. A literal may also be no value of its type, and
 * beside a stand-in that may be any error of class 22. */
static bool
may_be_about_types(const struct binder *b)
{
    const struct diag *diag = b->cx->diag;
    return diag != NULL &&
           (strncmp(diag->sqlstate, "42", 2) == 0 || diag->status == STATUS_UNSUPPORTED ||
            strcmp(diag->sqlstate, SQLSTATE_INVALID_TEXT_REPRESENTATION) == 0 ||
            (b->lacking != NULL && strncmp(diag->sqlstate, "22", 2) == 0));
}

enum status
bind__either_reading(struct binder *b, bind_attempt_fn *attempt, const void *arg,
                     struct query **query_out)
{
    const struct binder before = *b;
    b->reading = READING_NOT_CHOSEN;
    b->lacking = NULL;
    b->has_second_reading = true;
    enum status status = attempt(b, arg, query_out);
    const struct lacking_column *lacking = b->lacking;
    const bool is_valid = status == STATUS_OK;
    if (is_valid ? lacking != NULL
                 : b->reading == READING_AS_POSTGRES && may_be_about_types(b)) {
        struct diag *first = arena_new(b->arena, struct diag);
        const struct binder failed = *b;
        *first = lacking != NULL ? lacking->refusal : *b->cx->diag;
        status = lacking != NULL ? STATUS_UNSUPPORTED : status;
        diag_clear(b->cx->diag);
        *b = before;
        b->reading = READING_AS_0_6_0;
        if (attempt(b, arg, query_out) == STATUS_OK) {
            status = STATUS_OK;
        } else {
            *b = failed;
            *b->cx->diag = *first;
        }
    }
    if (is_valid && lacking != NULL && b->params != NULL) {
        b->params->hidden_column = lacking->name;
    }
    b->reading = before.reading;
    b->lacking = before.lacking;
    b->has_second_reading = before.has_second_reading;
    return status;
}
