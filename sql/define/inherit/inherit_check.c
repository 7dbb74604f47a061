/* inherit_check.c: a child gets the CHECKs of its parents. Columns have the same names in both,
 * so conditions are compared and copied as SQL texts.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/bind/stored.h"
#include "sql/define/inherit/inherit.h"
#include "sql/parse/parse.h"
#include "sql/session/notice.h"
#include "sql/session/session.h"

const struct constraint_def *
inherit__check_named(const struct table_def *table, const char *name)
{
    for (unsigned i = 0; i < table->constraint_count; i++) {
        const struct constraint_def *check = &table->constraints[i];
        if (check->kind == CONSTRAINT_CHECK && strcmp(check->name, name) == 0) {
            return check;
        }
    }
    return NULL;
}

bool
inherit__passes_down(const struct constraint_def *constraint)
{
    return constraint != NULL && constraint->kind == CONSTRAINT_CHECK &&
           !constraint->no_inherit;
}

/* A stored expression over the table as SQL, which is the same for its parents and children. */
static enum status
expr_text(struct sql_context *cx, const struct table_def *table, const char *stored,
          const char **text_out)
{
    struct sql_context exact = sql_context_of_reread_text(cx);
    struct buf text = BUF_EMPTY;
    enum status status = stored_show(&exact, table, stored, false, &text);
    *text_out = arena_strndup(cx->arena, text.data, text.size);
    buf_deinit(&text);
    return status;
}

/* Two checks of one name can become one if at least one of them comes from a parent. */
static bool
may_merge(const struct table_def *table, const struct constraint_def *own,
          const struct constraint_def *added)
{
    return table->parent.v != 0
               ? own->is_inherited
               : table->parent_count > 0 && !(own->origin.is_local && added->origin.is_local);
}

enum status
inherit__merge_check(struct sql_session *session, const struct table_def *table,
                     const struct constraint_def *added, bool *is_merged_out)
{
    struct sql_context *cx = session_context(session);
    const struct constraint_def *own = inherit__check_named(table, added->name);
    const char *own_text, *added_text;
    *is_merged_out = false;
    if (own == NULL || !may_merge(table, own, added)) {
        return STATUS_OK;
    }
    TRY(stored_plain_text(cx, table, own->condition, &own_text));
    TRY(stored_plain_text(cx, table, added->condition, &added_text));
    if (strcmp(own_text, added_text) != 0) {
        return STATUS_OK;
    }
    const char *conflict = own->no_inherit                       ? "non-inherited"
                           : added->no_inherit                   ? "inherited"
                           : added->validated && !own->validated ? "NOT VALID"
                                                                 : NULL;
    if (conflict != NULL) {
        return diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_INVALID_OBJECT_DEFINITION,
                         "constraint \"%s\" conflicts with %s constraint on relation \"%s\"",
                         own->name, conflict, table->name);
    }
    session_notice(session, session_sink(session), "NOTICE", SQLSTATE_SUCCESS,
                   "merging constraint \"%s\" with inherited definition", own->name);
    *is_merged_out = true;
    if (table->parent.v != 0) {
        return STATUS_OK; /* the check of a partition remains only its parent's */
    }
    return catalog_set_check_origin(
        cx, own->id,
        (struct origin){own->origin.is_local || added->origin.is_local,
                        own->origin.parent_count + added->origin.parent_count});
}

enum status
inherit__copy_check(struct sql_session *session, const struct table_def *parent,
                    const struct constraint_def *check, struct object_id child)
{
    struct sql_context *cx = session_context(session);
    struct ast_constraint ast = {
        .kind = AST_CONSTRAINT_CHECK, .name = check->name, .not_valid = !check->validated};
    const char *text;
    TRY(expr_text(cx, parent, check->condition, &text));
    TRY(parse_expression(text, cx->arena, &ast.check, cx->diag));
    ast.check->is_copied = true;
    enum status status = ddl__add_check(session, child, &ast, ORIGIN_OF_PARENT);
    cx->diag->position = 0; /* it is in no text of the client's */
    return status;
}
