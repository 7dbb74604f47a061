/* foreign_key_text.c: the statements of foreign keys, as PostgreSQL writes them: a client sees
 * their texts when an action fails.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/foreign_key/foreign_key_internal.h"
#include "sql/types/identifier.h"

static void
append_quoted(const char *name, struct buf *out)
{
    identifier_quote_always(slice_from_text(name), out);
}

static void
append_relation(const struct table_def *table, struct buf *out)
{
    buf_append_text(out, table->partitioning == NULL ? "ONLY " : "");
    append_quoted(table->schema_name, out);
    buf_append_text(out, ".");
    append_quoted(table->name, out);
}

/* varchar has no operators of its own. */
static const char *
cast_of(const struct type *type)
{
    return type == TYPE_VARCHAR ? "::pg_catalog.text" : "";
}

const char *
foreign_keys_cast(const struct type *child, const struct type *parent)
{
    const struct type *from = type_without_domain(child), *to = type_without_domain(parent);
    if (to == TYPE_BPCHAR && from != to) {
        return "::pg_catalog.bpchar";
    }
    return to == TYPE_FLOAT4 && from != to && from != TYPE_FLOAT8 ? "::pg_catalog.float4"
                                                                  : cast_of(child);
}

const char *
foreign_keys_equals(const struct type *parent)
{
    return parent->extras != NULL ? "OPERATOR(\"" MEMBER_OPERATORS_SCHEMA "\".=)"
                                  : "OPERATOR(pg_catalog.=)";
}

/* WHERE "id" OPERATOR(pg_catalog.=) $1 AND ..; of a referring table with the parameter first.
 * */
static void
append_where(const struct key_tables *t, enum key_text kind, unsigned first_param,
             struct buf *out)
{
    bool of_parent = kind == KEY_TEXT_FIND_PARENT || kind == KEY_TEXT_FIND_AGAIN;
    for (unsigned i = 0; i < t->key->column_count; i++) {
        const struct column_def *parent =
            &t->parent->columns[t->key->referenced_columns[i] - 1];
        const struct column_def *child = &t->child->columns[t->key->columns[i] - 1];
        const char *child_cast = foreign_keys_cast(child->type, parent->type);
        const char *param_cast =
            kind == KEY_TEXT_FIND_PARENT ? child_cast : cast_of(parent->type);
        const char *equals = foreign_keys_equals(parent->type);
        buf_append_text(out, i == 0 ? " WHERE " : " AND ");
        if (of_parent) {
            append_quoted(parent->name, out);
            buf_printf(out, "%s %s $%u%s", cast_of(parent->type), equals, first_param + i,
                       param_cast);
        } else {
            buf_printf(out, "$%u%s %s ", first_param + i, param_cast, equals);
            append_quoted(child->name, out);
            buf_append_text(out, child_cast);
        }
    }
}

/* SET "a" = NULL, "b" = NULL: of all columns, or of those that ON DELETE names. */
static void
append_set(const struct key_tables *t, enum key_text kind, struct buf *out)
{
    bool some = kind == KEY_TEXT_SET_DELETED && t->key->set_count > 0;
    enum key_action action =
        kind == KEY_TEXT_SET_DELETED ? t->key->on_delete : t->key->on_update;
    const uint16_t *columns = some ? t->key->set_columns : t->key->columns;
    unsigned count = some ? t->key->set_count : t->key->column_count;
    for (unsigned i = 0; i < count; i++) {
        buf_append_text(out, i == 0 ? " SET " : ", ");
        append_quoted(t->child->columns[columns[i] - 1].name, out);
        if (kind == KEY_TEXT_CASCADE_UPDATE) {
            buf_printf(out, " = $%u", i + 1);
        } else {
            buf_append_text(out, action == KEY_SET_NULL ? " = NULL" : " = DEFAULT");
        }
    }
}

void
key_text__write(const struct key_tables *t, enum key_text kind, struct buf *out)
{
    unsigned first_param = 1;
    switch (kind) {
    case KEY_TEXT_FIND_PARENT:
    case KEY_TEXT_FIND_AGAIN:
        buf_append_text(out, "SELECT 1 FROM ");
        append_relation(t->parent, out);
        buf_append_text(out, " x");
        break;
    case KEY_TEXT_FIND_CHILD:
        buf_append_text(out, "SELECT 1 FROM ");
        append_relation(t->child, out);
        buf_append_text(out, " x");
        break;
    case KEY_TEXT_CASCADE_DELETE:
        buf_append_text(out, "DELETE FROM ");
        append_relation(t->child, out);
        break;
    case KEY_TEXT_CASCADE_UPDATE:
        first_param += t->key->column_count;
        /* fall through */
    case KEY_TEXT_SET_DELETED:
    case KEY_TEXT_SET_UPDATED:
        buf_append_text(out, "UPDATE ");
        append_relation(t->child, out);
        append_set(t, kind, out);
        break;
    }
    append_where(t, kind, first_param, out);
    if (kind <= KEY_TEXT_FIND_CHILD) {
        buf_append_text(out, kind == KEY_TEXT_FIND_CHILD ? " LIMIT 1 FOR KEY SHARE OF x"
                                                         : " FOR KEY SHARE OF x");
    }
}
