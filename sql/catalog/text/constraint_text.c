/* constraint_text.c: CHECK and FOREIGN KEY constraints as pg_get_constraintdef() shows them.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/catalog/text/constraint_text.h"
#include "sql/catalog/cache/generation.h"
#include "sql/catalog/rows/change.h"
#include "sql/func/value_text.h"

static void
append_names(const struct sql_context *cx, const struct table_def *table,
             const uint16_t *attributes, unsigned count, struct buf *out)
{
    buf_append_text(out, "(");
    for (unsigned i = 0; i < count; i++) {
        buf_append_text(out, i == 0 ? "" : ", ");
        catalog_show_identifier(cx, table->columns[attributes[i] - 1].name, out);
    }
    buf_append_text(out, ")");
}

static const char *
action_words(enum key_action action)
{
    return action == KEY_RESTRICT      ? "RESTRICT"
           : action == KEY_CASCADE     ? "CASCADE"
           : action == KEY_SET_NULL    ? "SET NULL"
           : action == KEY_SET_DEFAULT ? "SET DEFAULT"
                                       : NULL;
}

/* FOREIGN KEY (a) REFERENCES t(id) ON DELETE CASCADE DEFERRABLE */
static enum status
append_foreign_key(struct sql_context *cx, const struct table_def *table,
                   const struct constraint_def *key, struct buf *out)
{
    const struct table_def *referenced;
    TRY(catalog_table_by_id(cx, key->referenced, &referenced));
    buf_append_text(out, "FOREIGN KEY ");
    append_names(cx, table, key->columns, key->column_count, out);
    buf_append_text(out, " REFERENCES ");
    struct value id = {.u32 = referenced->id.v};
    TRY(value_show(cx, TYPE_REGCLASS, &id, out));
    append_names(cx, referenced, key->referenced_columns, key->column_count, out);
    buf_append_text(out, key->match == 'f' ? " MATCH FULL" : "");
    if (action_words(key->on_update) != NULL) {
        buf_printf(out, " ON UPDATE %s", action_words(key->on_update));
    }
    if (action_words(key->on_delete) != NULL) {
        buf_printf(out, " ON DELETE %s", action_words(key->on_delete));
    }
    if (key->set_count > 0) {
        buf_append_text(out, " ");
        append_names(cx, table, key->set_columns, key->set_count, out);
    }
    return STATUS_OK;
}

void
catalog__append_timing(bool deferrable, bool deferred, struct buf *out)
{
    buf_append_text(out, deferrable ? " DEFERRABLE" : "");
    buf_append_text(out, deferred ? " INITIALLY DEFERRED" : "");
}

enum status
catalog_constraint_definition(struct sql_context *cx, const struct table_def *table,
                              const struct constraint_def *constraint, bool pretty,
                              struct buf *out)
{
    if (constraint->kind == CONSTRAINT_FOREIGN) {
        TRY(append_foreign_key(cx, table, constraint, out));
    } else {
        buf_append_text(out, "CHECK (");
        TRY(cx->catalog->catalogs->show_expression(cx, table, constraint->condition, pretty,
                                                   out));
        buf_append_text(out, constraint->no_inherit ? ") NO INHERIT" : ")");
    }
    catalog__append_timing(constraint->deferrable, constraint->deferred, out);
    buf_append_text(out, constraint->validated ? "" : " NOT VALID");
    return STATUS_OK;
}
