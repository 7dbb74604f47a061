/* bind_acl.c: the type of ACLs.
 *
 * The catalogs and acldefault() have them as text[], and makeaclitem() gives text. After
 * finalize, a query sees them as aclitem. One that does not bind so is bound once more with the
 * texts, as in release 0.6.0 (bind_reading.c). There, an ACL that a table, a parameter or a
 * `record` holds becomes texts, too. Operators then convert a text beside an aclitem.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/bind/bind_internal.h"
#include "sql/catalog/rows/database_rows.h"
#include "sql/catalog/views/shown_columns.h"

/* The queries of system views work with the texts. */
static bool
sees_items(const struct binder *b)
{
    return b->has_second_reading && b->reading != READING_AS_0_6_0 &&
           (!b->no_positions || b->stored_query) && shown_acls_are_typed(b->cx);
}

static struct expr *
shown_as(struct binder *b, struct expr *texts, const struct type *type)
{
    struct expr *args[2 + SHOWN_INPUT_COUNT] = {texts, bind__int(b, shown_acl_rule(type))};
    for (unsigned i = 2; i < ARRAY_SIZE(args); i++) {
        args[i] = bind__bool(b, true);
    }
    return bind__syntax_call(b, "shown_column", type, ARRAY_SIZE(args), args);
}

static struct expr *
as_items(struct binder *b, struct expr *texts)
{
    if (!sees_items(b)) {
        return texts;
    }
    b->reading = READING_AS_POSTGRES;
    return shown_as(b, texts, texts->type == TYPE_TEXT ? TYPE_ACLITEM : TYPE_ACLITEM_ARRAY);
}

/* In an expression, the texts of an ACL have the names that the database sees (byte_text.h).
 * The query of a system view has made them so already. */
struct expr *
bind__acl_column(struct binder *b, const struct table_def *table, struct expr *column)
{
    const struct expr *stored = column->kind == EXPR_COLUMN ? column : column->args[0];
    if (table == NULL || column->type != TYPE_TEXT_ARRAY ||
        !shown_column_is_acl(table, stored->column.column_no)) {
        return column;
    }
    const bool has_stored_names =
        b->cx->encoding != DATABASE_UTF8 && table->system_query == NULL;
    return as_items(b, has_stored_names ? shown_as(b, column, TYPE_TEXT_ARRAY) : column);
}

static bool
is_call_of(const struct expr *expr, const char *name)
{
    return expr->kind == EXPR_FUNC && expr->op.user_call == NULL &&
           strcmp(expr->op.func->name, name) == 0;
}

static bool
is_made_item(const struct expr *expr)
{
    return is_call_of(expr, "makeaclitem");
}

struct expr *
bind__acl_call(struct binder *b, struct expr *call)
{
    return is_made_item(call) || is_call_of(call, "acldefault") ? as_items(b, call) : call;
}

void
bind__note_acl_param(struct binder *b, unsigned param_no, const struct type *type)
{
    if (b->reading == READING_AS_POSTGRES &&
        (type == TYPE_ACLITEM || type == TYPE_ACLITEM_ARRAY)) {
        bind__note_former_type(b, param_no, type == TYPE_ACLITEM ? TYPE_TEXT : TYPE_TEXT_ARRAY);
    }
}

static bool
has_acl_type(const struct expr *expr)
{
    return expr->type == TYPE_ACLITEM || expr->type == TYPE_ACLITEM_ARRAY;
}

enum status
bind__held_acl(struct binder *b, struct expr **expr_io)
{
    struct expr *expr = *expr_io;
    if (!has_acl_type(expr)) {
        return STATUS_OK;
    }
    if (b->reading != READING_AS_0_6_0) {
        b->reading = b->has_second_reading ? READING_AS_POSTGRES : b->reading;
        return STATUS_OK;
    }
    return bind__coerce(b, expr, expr->type == TYPE_ACLITEM ? TYPE_TEXT : TYPE_TEXT_ARRAY, -1,
                        CAST_EXPLICIT, expr->position, expr_io);
}

/* The values have numbers for their roles, so their order is not that of the texts. */
enum status
bind__check_acl_order(struct binder *b, const struct expr *expr)
{
    if (!has_acl_type(expr) || !sees_items(b)) {
        return STATUS_OK;
    }
    b->reading = READING_AS_POSTGRES;
    diag_fail(b->cx->diag, STATUS_INVALID, SQLSTATE_UNDEFINED_FUNCTION,
              "could not identify an ordering operator for type %s",
              bind__type_text(b, expr->type));
    return bind__fail_at(b, expr->position, STATUS_INVALID);
}

/* The operators of text would compare a literal as it is written, and "=" compares its value.
 * Only the database of release 0.6.0 needs them. */
enum status
bind__check_acl_operator(struct binder *b, const char *name, struct expr *const args[2],
                         const struct func_match *match)
{
    bool takes_text = false;
    for (unsigned i = 0; i < 2; i++) {
        takes_text |= args[i]->type == TYPE_ACLITEM && match->arg_types[i] == TYPE_TEXT;
    }
    if (!takes_text || strcmp(name, "||") == 0 || b->no_positions || !sees_items(b) ||
        !catalog_is_beside_postgres(b->cx)) {
        return STATUS_OK;
    }
    b->reading = READING_NOT_CHOSEN; /* there is no second reading */
    return func_lacks_operator(name, (const struct type *[]){args[0]->type, args[1]->type},
                               b->cx->diag);
}

enum status
bind__acl_operands(struct binder *b, const char *name, struct expr **args)
{
    const bool contains = strcmp(name, "@>") == 0;
    if (contains && args[0]->type == TYPE_ACLITEM_ARRAY && sees_items(b) &&
        bind__is_open_param(b, args[1])) { /* it becomes one item, and was a list */
        bind__note_former_type(b, args[1]->param_no, TYPE_TEXT_ARRAY);
    }
    const bool is_about_acls =
        has_acl_type(args[0]) || has_acl_type(args[1]) || (contains && is_made_item(args[1]));
    if (!is_about_acls || sees_items(b) ||
        !(contains || strcmp(name, "<@") == 0 || strcmp(name, "||") == 0)) {
        return STATUS_OK;
    }
    for (unsigned i = 0; i < 2; i++) {
        if (args[i]->type == TYPE_TEXT_ARRAY || is_made_item(args[i])) {
            const struct type *type = is_made_item(args[i]) ? TYPE_ACLITEM : TYPE_ACLITEM_ARRAY;
            TRY(bind__coerce(b, args[i], type, -1, CAST_EXPLICIT, args[i]->position, &args[i]));
        }
    }
    return STATUS_OK;
}
