/* like.c: CREATE TABLE (LIKE t INCLUDING ..).
 *
 * What is copied is written out as SQL and read again as if it stood
 * in the statement: so a copy is made, checked and named as anything else is.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/bind/stored.h"
#include "sql/catalog/objects/collation.h"
#include "sql/define/index/index.h"
#include "sql/define/locked_names.h"
#include "sql/define/table/table.h"
#include "sql/define/tablespace.h"
#include "sql/func/value_text.h"
#include "sql/parse/parse.h"
#include "sql/session/session.h"

struct copier {
    struct sql_session *session;
    struct sql_context full; /* writes texts that the session reads back unchanged */
    const struct ast_like *like;
    const struct table_def *from;
    struct buf text;
    bool has_item;
};

static void
begin_item(struct copier *copier)
{
    buf_append_text(&copier->text, copier->has_item ? ", " : "");
    copier->has_item = true;
}

/* A sequence of the copy's own: its options are those of the one that is copied. */
static enum status
write_identity(struct copier *copier, unsigned no)
{
    const struct column_def *column = &copier->from->columns[no];
    const struct table_def *sequence;
    struct sequence_definition d;
    const struct type *type;
    TRY(ddl__identity_sequence(session_context(copier->session), copier->from->id, no,
                               &sequence));
    TRY(catalog_read_sequence(session_context(copier->session), sequence->id, &type, &d));
    buf_printf(
        &copier->text,
        " GENERATED %s AS IDENTITY (INCREMENT %lld MINVALUE %lld MAXVALUE %lld START %lld "
        "CACHE %lld%s)",
        column->identity == 'a' ? "ALWAYS" : "BY DEFAULT", (long long)d.increment,
        (long long)d.min, (long long)d.max, (long long)d.start, (long long)d.cache,
        d.cycle ? " CYCLE" : "");
    return STATUS_OK;
}

static enum status
write_column(struct copier *copier, unsigned no)
{
    const struct column_def *column = &copier->from->columns[no];
    struct buf *text = &copier->text;
    bool computed = column->generated ? copier->like->generated : copier->like->defaults;
    begin_item(copier);
    catalog_quote_identifier(column->name, text);
    buf_append_text(text, " ");
    TRY(type_show(&copier->full, column->type, column->typmod, text));
    const struct collation *collation;
    TRY(catalog_collation_by_oid(&copier->full, column->collation, &collation));
    if (collation != NULL) {
        buf_append_text(text, " COLLATE ");
        TRY(catalog_store_collation_name(&copier->full, collation, text));
    }
    if (column->default_sql != NULL && computed && column->identity == 0) {
        buf_append_text(text, column->generated ? " GENERATED ALWAYS AS (" : " DEFAULT (");
        TRY(stored_show(&copier->full, copier->from, column->default_sql, false, text));
        buf_append_text(text, column->generated ? ") STORED" : ")");
    }
    if (column->identity != 0 && copier->like->identity) {
        TRY(write_identity(copier, no));
    }
    buf_append_text(text, column->not_null ? " NOT NULL" : "");
    return STATUS_OK;
}

static enum status
write_elements(struct copier *copier)
{
    const struct table_def *from = copier->from;
    buf_append_text(&copier->text, "CREATE TABLE t (");
    for (unsigned i = 0; i < from->column_count; i++) {
        if (!from->columns[i].dropped) {
            TRY(write_column(copier, i));
        }
    }
    for (unsigned i = 0; copier->like->constraints && i < from->constraint_count; i++) {
        const struct constraint_def *constraint = &from->constraints[i];
        if (constraint->kind == CONSTRAINT_CHECK) {
            begin_item(copier);
            buf_append_text(&copier->text, "CONSTRAINT ");
            catalog_quote_identifier(constraint->name, &copier->text);
            buf_append_text(&copier->text, " ");
            struct constraint_def copy = *constraint;
            copy.validated = true; /* the new table is empty */
            TRY(catalog_constraint_definition(&copier->full, from, &copy, false,
                                              &copier->text));
        }
    }
    for (unsigned i = 0; copier->like->indexes && i < from->index_count; i++) {
        if (from->indexes[i].constraint != CONSTRAINT_NONE) {
            begin_item(copier);
            catalog_key_definition(&copier->full, from, &from->indexes[i], &copier->text);
        }
    }
    buf_append_text(&copier->text, ")");
    return STATUS_OK;
}

static enum status
read_text(struct copier *copier, struct ast_statement **statement_out)
{
    struct sql_context *cx = session_context(copier->session);
    const char *text = arena_strndup(cx->arena, copier->text.data, copier->text.size);
    return parse_copied_statement(text, cx->arena, statement_out, cx->diag);
}

static enum status
find_source(struct sql_session *session, const struct ast_like *like,
            const struct table_def **from_out)
{
    struct sql_context *cx = session_context(session);
    enum status status = catalog_get_table(cx, like->table.schema, like->table.name, from_out);
    if (status == STATUS_OK) {
        bool is_type = (*from_out)->kind == RELATION_COMPOSITE;
        TRY(access_require(cx, is_type ? ACL_TYPE : ACL_RELATION, (*from_out)->id.v,
                           is_type ? RIGHT_USAGE : RIGHT_SELECT));
    }
    if (status == STATUS_OK && !relation_has_constraints(*from_out) &&
        (*from_out)->kind != RELATION_VIEW && (*from_out)->kind != RELATION_COMPOSITE) {
        status = diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_WRONG_OBJECT_TYPE,
                           "relation \"%s\" is invalid in LIKE clause", (*from_out)->name);
    }
    if (status != STATUS_OK) {
        diag_position(cx->diag, like->table.position);
        return status;
    }
    TRY(ddl_lock(session, (*from_out)->id, TABLE_LOCK_ACCESS_SHARE));
    bool moved;
    TRY(ddl_name_moved(cx, &like->table, (*from_out)->id, &moved));
    if (moved) {
        return find_source(session, like, from_out);
    }
    return catalog_table_by_id(cx, (*from_out)->id, from_out);
}

/* The keys are the last constraints of the copy, in the order of their indexes. */
static enum status
place_keys(struct sql_context *cx, const struct table_def *from,
           const struct ast_create_table *copy)
{
    struct ast_constraint *key = copy->constraints + copy->constraint_count;
    for (unsigned i = from->index_count; i-- > 0;) {
        const struct index_def *index = &from->indexes[i];
        if (index->constraint != CONSTRAINT_NONE) {
            TRY(ddl__inherit_tablespace(cx, index->storage.tablespace, &(--key)->tablespace));
        }
    }
    return STATUS_OK;
}

static enum status
copy_elements(struct sql_session *session, const struct ast_like *like,
              const struct ast_create_table **copy_out)
{
    struct sql_context *cx = session_context(session);
    struct copier copier = {.session = session,
                            .full = sql_context_of_reread_text(cx),
                            .like = like,
                            .text = BUF_EMPTY};
    struct ast_statement *statement = NULL;
    enum status status = find_source(session, like, &copier.from);
    status = status == STATUS_OK ? write_elements(&copier) : status;
    status = status == STATUS_OK ? read_text(&copier, &statement) : status;
    buf_deinit(&copier.text);
    TRY(status);
    *copy_out = &statement->create_table;
    for (unsigned i = 0; i < (*copy_out)->column_count; i++) {
        (*copy_out)->columns[i].type.dimensions = 0; /* a copy has the type, not its brackets */
    }
    return like->indexes ? place_keys(cx, copier.from, *copy_out) : STATUS_OK;
}

enum status
ddl__add_likes(struct sql_session *session, const struct ast_create_table *statement,
               struct ast_create_table *all_out)
{
    struct arena *arena = session_context(session)->arena;
    const struct ast_create_table **copies =
        arena_array(arena, const struct ast_create_table *, statement->like_count + 1);
    *all_out = *statement;
    unsigned columns = statement->column_count, constraints = statement->constraint_count;
    for (unsigned i = 0; i < statement->like_count; i++) {
        TRY(copy_elements(session, &statement->likes[i], &copies[i]));
        columns += copies[i]->column_count;
        constraints += copies[i]->constraint_count;
    }
    all_out->column_count = all_out->constraint_count = 0;
    all_out->columns = arena_array(arena, struct ast_column_def, columns + 1);
    all_out->constraints = arena_array(arena, struct ast_constraint, constraints + 1);
    for (unsigned i = 0, like = 0; i <= statement->column_count; i++) {
        for (; like < statement->like_count && statement->likes[like].column_no == i; like++) {
            for (unsigned c = 0; c < copies[like]->column_count; c++) {
                all_out->columns[all_out->column_count++] = copies[like]->columns[c];
            }
            for (unsigned c = 0; c < copies[like]->constraint_count; c++) {
                all_out->constraints[all_out->constraint_count] = copies[like]->constraints[c];
                all_out->constraints[all_out->constraint_count++].position = 0;
            }
        }
        if (i < statement->column_count) {
            all_out->columns[all_out->column_count++] = statement->columns[i];
        }
    }
    for (unsigned i = 0; i < statement->constraint_count; i++) {
        all_out->constraints[all_out->constraint_count++] = statement->constraints[i];
    }
    return STATUS_OK;
}

/* ---- what needs the table ---- */

static enum status
copy_index(struct sql_session *session, const struct table_def *from,
           const struct index_def *index, const struct ast_relation *to, struct sql_sink *sink)
{
    struct sql_context *cx = session_context(session);
    struct copier copier = {
        .session = session, .full = sql_context_of_reread_text(cx), .text = BUF_EMPTY};
    struct ast_statement *statement = NULL;
    enum status status =
        catalog_index_definition(&copier.full, from, index, false, &copier.text);
    status = status == STATUS_OK ? read_text(&copier, &statement) : status;
    buf_deinit(&copier.text);
    TRY(status);
    struct ast_create_index create = statement->create_index;
    create.name = NULL;
    create.table = *to;
    TRY(ddl__inherit_tablespace(cx, index->storage.tablespace, &create.tablespace));
    return ddl__create_index(session, &create, sink);
}

static enum status
copy_comment(struct sql_context *cx, struct comment_place from, struct comment_place to)
{
    struct buf text = BUF_EMPTY;
    bool found = false;
    const enum status status = catalog_comment(cx, &from, &text, &found);
    const char *comment = arena_strndup(cx->arena, text.data, text.size);
    buf_deinit(&text);
    return status != STATUS_OK || !found ? status : catalog_set_comment(cx, &to, comment);
}

static enum status
copy_column_options(struct sql_context *cx, const struct ast_like *like,
                    const struct table_def *from, const struct table_def *to)
{
    for (unsigned i = 0; i < from->column_count; i++) {
        const struct column_def *column = &from->columns[i];
        if (column->dropped) {
            continue;
        }
        const unsigned no = ddl_column_no(to, column->name);
        if (like->comments) {
            TRY(copy_comment(cx, (struct comment_place){from->id.v, COMMENT_ON_RELATION, i + 1},
                             (struct comment_place){to->id.v, COMMENT_ON_RELATION, no + 1}));
        }
        if (like->storage && column->storage_mode != to->columns[no].storage_mode) {
            TRY(catalog_set_storage(cx, to->id, no + 1, column->storage_mode));
        }
        if (like->compression && column->compression != to->columns[no].compression) {
            TRY(catalog_set_compression(cx, to->id, no + 1, column->compression));
        }
    }
    return STATUS_OK;
}

static enum status
copy_check_comments(struct sql_context *cx, const struct table_def *from, struct object_id to)
{
    for (unsigned i = 0; i < from->constraint_count; i++) {
        const struct constraint_def *check = &from->constraints[i];
        struct comment_place copy = {.class_id = COMMENT_ON_CONSTRAINT};
        if (check->kind == CONSTRAINT_CHECK) {
            TRY(catalog_constraint_id(cx, to, check->name, &copy.object));
            TRY(copy_comment(cx, (struct comment_place){check->id.v, COMMENT_ON_CONSTRAINT, 0},
                             copy));
        }
    }
    return STATUS_OK;
}

static enum status
write_index_shape(struct sql_context *cx, const struct table_def *table,
                  const struct index_def *index, const char **shape_out)
{
    struct buf text = BUF_EMPTY;
    struct index_def unnamed = *index;
    struct table_def nameless = *table;
    unnamed.name = nameless.name = nameless.schema_name = "x";
    const enum status status = catalog_index_definition(cx, &nameless, &unnamed, false, &text);
    *shape_out = arena_printf(cx->arena, "%d %.*s", index->constraint, (int)text.size,
                              (const char *)text.data);
    buf_deinit(&text);
    return status;
}

/* A copy has a name of its own, so it is found by its definition. */
static enum status
copy_index_comments(struct sql_context *cx, const struct table_def *from, struct object_id to)
{
    const struct table_def *table;
    TRY(catalog_table_by_id(cx, to, &table));
    const char **shapes = arena_array(cx->arena, const char *, table->index_count + 1);
    for (unsigned k = 0; k < table->index_count; k++) {
        TRY(write_index_shape(cx, table, &table->indexes[k], &shapes[k]));
    }
    for (unsigned i = 0; i < from->index_count; i++) {
        const char *shape;
        TRY(write_index_shape(cx, from, &from->indexes[i], &shape));
        for (unsigned k = 0; k < table->index_count; k++) {
            if (strcmp(shapes[k], shape) == 0) {
                shapes[k] = "";
                TRY(copy_comment(
                    cx, (struct comment_place){from->indexes[i].id.v, COMMENT_ON_RELATION, 0},
                    (struct comment_place){table->indexes[k].id.v, COMMENT_ON_RELATION, 0}));
                break;
            }
        }
    }
    return STATUS_OK;
}

enum status
ddl__finish_likes(struct sql_session *session, const struct ast_create_table *statement,
                  struct object_id table, struct sql_sink *sink)
{
    struct sql_context *cx = session_context(session);
    for (unsigned i = 0; i < statement->like_count; i++) {
        const struct ast_like *like = &statement->likes[i];
        const struct table_def *from, *made;
        cx->off_path = table;
        enum status status = find_source(session, like, &from);
        cx->off_path.v = 0;
        TRY(status);
        TRY(catalog_table_by_id(cx, table, &made));
        const struct ast_relation to = {.schema = made->schema_name, .name = made->name};
        for (unsigned k = 0; like->indexes && k < from->index_count; k++) {
            TRY(ddl__check_index_copy(cx, from, &from->indexes[k]));
            if (from->indexes[k].constraint == CONSTRAINT_NONE) {
                TRY(copy_index(session, from, &from->indexes[k], &to, sink));
            }
        }
        TRY(copy_column_options(cx, like, from, made));
        TRY(like->comments && like->constraints ? copy_check_comments(cx, from, table)
                                                : STATUS_OK);
        TRY(like->comments && like->indexes ? copy_index_comments(cx, from, table) : STATUS_OK);
    }
    return STATUS_OK;
}

enum status
ddl__add_column_options(struct sql_context *cx, const struct ast_column_def *options,
                        struct ast_create_table *all)
{
    if (options->identity != 0 || options->generated != NULL) {
        return diag_fail(cx->diag, STATUS_UNSUPPORTED, SQLSTATE_FEATURE_NOT_SUPPORTED,
                         "%s columns are not supported on %s",
                         options->identity != 0 ? "identity" : "generated",
                         all->of_type != NULL ? "typed tables" : "partitions");
    }
    for (unsigned i = 0; i < all->column_count; i++) {
        struct ast_column_def *column = &all->columns[i];
        if (strcmp(column->name, options->name) == 0) {
            column->not_null |= options->not_null;
            if (options->default_expr != NULL && column->generated == NULL) {
                column->default_expr = options->default_expr;
            }
            return STATUS_OK;
        }
    }
    return diag_fail(cx->diag, STATUS_NOT_FOUND, SQLSTATE_UNDEFINED_COLUMN,
                     "column \"%s\" does not exist", options->name);
}
