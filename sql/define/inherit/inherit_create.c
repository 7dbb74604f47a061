/* inherit_create.c: CREATE TABLE .. INHERITS. The columns of the parents and of the statement
 * are merged by name, and the table is then made as if the statement had listed them all.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/bind/stored.h"
#include "sql/catalog/objects/collation.h"
#include "sql/catalog/rows/change.h"
#include "sql/define/inherit/inherit.h"
#include "sql/define/partition/partition.h"
#include "sql/func/value_text.h"
#include "sql/session/notice.h"
#include "sql/session/session.h"

/* A column that the table inherits. */
struct merged_column {
    const struct column_def *first; /* in the first parent that has it */
    const char *default_text;       /* or that of its generation; NULL: none */
    bool has_rival_default;
    char compression;
    struct origin origin;
};

struct inherited_columns {
    struct sql_session *session;
    unsigned parent_count;
    const struct table_def **parents;
    unsigned count; /* they are the first columns of the table */
    struct merged_column *merged;
    struct ast_create_table *all;
};

static unsigned
merged_no(const struct inherited_columns *in, const char *name)
{
    unsigned no = 0;
    while (no < in->count && strcmp(in->merged[no].first->name, name) != 0) {
        no++;
    }
    return no;
}

/* ---- conflicts ---- */
static const char *
type_text(struct sql_context *cx, const struct column_def *column)
{
    struct buf text = BUF_EMPTY;
    const char *kept = type_show(cx, column->type, column->typmod, &text) == STATUS_OK
                           ? arena_strndup(cx->arena, text.data, text.size)
                           : column->type->sql_name;
    buf_deinit(&text);
    return kept;
}

static enum status
collation_name(struct sql_context *cx, const struct column_def *column, const char **name_out)
{
    const struct collation *collation;
    TRY(catalog_collation_by_oid(
        cx, column->collation != 0 ? column->collation : type_collation(column->type),
        &collation));
    *name_out = collation != NULL ? collation->name : "default";
    return STATUS_OK;
}

/* `what` is "column" or "inherited column". */
static enum status
compare_types(struct sql_context *cx, const char *what, const struct column_def *first,
              const struct column_def *other)
{
    if (first->type != other->type || first->typmod != other->typmod) {
        const char *one = type_text(cx, first), *two = type_text(cx, other);
        diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_DATATYPE_MISMATCH,
                  "%s \"%s\" has a type conflict", what, first->name);
        diag_detail(cx->diag, "%s versus %s", one, two);
        return STATUS_INVALID;
    }
    if (first->collation != other->collation) {
        const char *one, *two;
        TRY(collation_name(cx, first, &one));
        TRY(collation_name(cx, other, &two));
        diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_COLLATION_MISMATCH,
                  "%s \"%s\" has a collation conflict", what, first->name);
        diag_detail(cx->diag, "\"%s\" versus \"%s\"", one, two);
        return STATUS_INVALID;
    }
    return STATUS_OK;
}

static const char *
storage_name(char storage)
{
    return storage == 'p'   ? "PLAIN"
           : storage == 'e' ? "EXTERNAL"
           : storage == 'm' ? "MAIN"
                            : "EXTENDED";
}

static enum status
compare_inherited(struct sql_context *cx, const struct merged_column *merged,
                  const struct column_def *other)
{
    const struct column_def *first = merged->first;
    TRY(compare_types(cx, "inherited column", first, other));
    if (first->storage_mode != other->storage_mode) {
        diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_DATATYPE_MISMATCH,
                  "inherited column \"%s\" has a storage parameter conflict", first->name);
        diag_detail(cx->diag, "%s versus %s", storage_name(first->storage_mode),
                    storage_name(other->storage_mode));
        return STATUS_INVALID;
    }
    if (merged->compression != 0 && other->compression != 0 &&
        merged->compression != other->compression) {
        return diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_DATATYPE_MISMATCH,
                         "column \"%s\" has a compression method conflict", first->name);
    }
    return first->generated == other->generated
               ? STATUS_OK
               : diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_DATATYPE_MISMATCH,
                           "inherited column \"%s\" has a generation conflict", first->name);
}

static enum status
refuse_rival_defaults(const struct inherited_columns *in)
{
    struct diag *diag = session_context(in->session)->diag;
    for (unsigned i = 0; i < in->count; i++) {
        const struct column_def *column = in->merged[i].first;
        if (!in->merged[i].has_rival_default) {
            continue;
        }
        diag_fail(diag, STATUS_INVALID, SQLSTATE_INVALID_COLUMN_DEFINITION,
                  "column \"%s\" inherits conflicting %s", column->name,
                  column->generated ? "generation expressions" : "default values");
        if (!column->generated) {
            diag_hint(diag, "To resolve the conflict, specify a default explicitly.");
        }
        return STATUS_INVALID;
    }
    return STATUS_OK;
}

/* ---- columns ---- */
static enum status
merge_inherited(struct inherited_columns *in, const struct table_def *parent,
                const struct column_def *column, const struct ast_column_def *ast)
{
    struct sql_context *cx = session_context(in->session);
    const unsigned no = merged_no(in, column->name);
    struct merged_column *merged = &in->merged[no];
    struct ast_column_def *made = &in->all->columns[no];
    const char *text;
    if (no == in->count) {
        in->all->column_count = ++in->count;
        merged->first = column;
        *made = *ast;
    } else {
        session_notice(in->session, session_sink(in->session), "NOTICE", SQLSTATE_SUCCESS,
                       "merging multiple inherited definitions of column \"%s\"", column->name);
        TRY(compare_inherited(cx, merged, column));
    }
    merged->origin.parent_count++;
    if (column->compression != 0) {
        merged->compression = column->compression;
    }
    made->not_null |= column->not_null;
    if (ast->default_expr == NULL && ast->generated == NULL) {
        return STATUS_OK;
    }
    TRY(stored_plain_text(cx, parent, column->default_sql, &text));
    merged->has_rival_default |=
        merged->default_text != NULL && strcmp(merged->default_text, text) != 0;
    merged->default_text = text;
    made->default_expr = ast->default_expr;
    made->generated = ast->generated;
    return STATUS_OK;
}

static enum status
refuse_over_generated(struct sql_context *cx, const struct ast_column_def *own)
{
    if (own->generated != NULL) {
        diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_INVALID_COLUMN_DEFINITION,
                  "child column \"%s\" specifies generation expression", own->name);
        diag_hint(cx->diag, "Leave it out, and the column inherits that of the parent table.");
        return STATUS_INVALID;
    }
    return diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_INVALID_COLUMN_DEFINITION,
                     "column \"%s\" inherits from generated column but specifies %s", own->name,
                     own->identity != 0 ? "identity" : "default");
}

static void
tell_merge(struct sql_session *session, const char *name, bool moves)
{
    struct notice notice = {.severity = "NOTICE", .sqlstate = SQLSTATE_SUCCESS};
    if (moves) {
        notice.detail = "User-specified column moved to the position of the inherited column.";
    }
    session_notice_detail(session, session_sink(session), &notice,
                          "%smerging column \"%s\" with inherited definition",
                          moves ? "moving and " : "", name);
}

/* `own` is column `own_no` of the statement. */
static enum status
merge_own(struct inherited_columns *in, const struct ast_column_def *own, unsigned own_no)
{
    struct sql_context *cx = session_context(in->session);
    const unsigned no = merged_no(in, own->name);
    if (no == in->count) {
        in->all->columns[in->all->column_count++] = *own;
        return STATUS_OK;
    }
    struct merged_column *merged = &in->merged[no];
    struct ast_column_def *made = &in->all->columns[no], bare = *own;
    const bool not_null = made->not_null || own->not_null;
    struct new_column bound;
    bare.default_expr = NULL;
    TRY(ddl__bind_columns(in->session, &bare, &bound));
    tell_merge(in->session, own->name, no != own_no);
    const struct column_def declared = {
        .type = bound.type, .typmod = bound.typmod, .collation = bound.collation};
    TRY(compare_types(cx, "column", merged->first, &declared));
    if (own->default_expr != NULL || own->generated != NULL || own->serial_bytes != 0 ||
        own->identity != 0) {
        TRY(merged->first->generated ? refuse_over_generated(cx, own) : STATUS_OK);
        merged->has_rival_default = false;
        *made = *own;
        made->type.dimensions = 0; /* the type is the inherited one */
    }
    made->not_null = not_null;
    made->compression = own->compression;
    merged->origin.is_local = true;
    return STATUS_OK;
}

static enum status
lock_parents(struct inherited_columns *in, const struct ast_relation_list *names,
             uint32_t schema)
{
    struct sql_context *cx = session_context(in->session);
    in->parent_count = names->count;
    in->parents = arena_array(cx->arena, const struct table_def *, names->count);
    for (unsigned i = 0; i < names->count; i++) {
        TRY(inherit__lock_parent(in->session, &names->items[i], schema, &in->parents[i]));
        if (in->parents[i]->parent.v != 0) {
            return diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_WRONG_OBJECT_TYPE,
                             "cannot inherit from partition \"%s\"", in->parents[i]->name);
        }
        for (unsigned k = 0; k < i; k++) {
            TRY(in->parents[k]->id.v == in->parents[i]->id.v
                    ? inherit__refuse_twice(cx, in->parents[i])
                    : STATUS_OK);
        }
    }
    return STATUS_OK;
}

enum status
inherit__begin_create(struct sql_session *session, const struct ast_create_table *statement,
                      uint32_t schema, struct ast_create_table *out,
                      struct inherited_columns **inherited_out)
{
    struct sql_context *cx = session_context(session);
    struct inherited_columns *in = *inherited_out =
        arena_new(cx->arena, struct inherited_columns);
    *in = (struct inherited_columns){.session = session, .all = out};
    if (statement->partition_by != NULL) {
        return diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_INVALID_OBJECT_DEFINITION,
                         "cannot create partitioned table as inheritance child");
    }
    TRY(lock_parents(in, &statement->parents, schema));
    unsigned room = statement->column_count + 1;
    for (unsigned i = 0; i < in->parent_count; i++) {
        room += in->parents[i]->column_count;
    }
    *out = *statement;
    out->column_count = 0;
    out->columns = arena_array(cx->arena, struct ast_column_def, room);
    in->merged = arena_array(cx->arena, struct merged_column, room);
    for (unsigned i = 0; i < in->parent_count; i++) {
        const struct table_def *parent = in->parents[i];
        struct ast_create_table copy;
        TRY(partition__columns_of(session, parent, &copy));
        for (unsigned k = 0, next = 0; k < parent->column_count; k++) {
            TRY(parent->columns[k].dropped
                    ? STATUS_OK
                    : merge_inherited(in, parent, &parent->columns[k], &copy.columns[next++]));
        }
    }
    for (unsigned i = 0; i < statement->column_count; i++) {
        TRY(merge_own(in, &statement->columns[i], i));
    }
    return refuse_rival_defaults(in);
}

/* ---- once the table exists ---- */
/* The table is empty, so the copy is valid. Two parents may have the same CHECK. */
static enum status
take_check(struct sql_session *session, const struct table_def *parent,
           struct constraint_def check, struct object_id id)
{
    struct sql_context *cx = session_context(session);
    const struct table_def *table;
    const char *text, *own_text;
    TRY(catalog_table_by_id(cx, id, &table));
    const struct constraint_def *own = inherit__check_named(table, check.name);
    if (own == NULL) {
        check.validated = true;
        return inherit__copy_check(session, parent, &check, id);
    }
    TRY(stored_plain_text(cx, parent, check.condition, &text));
    TRY(stored_plain_text(cx, table, own->condition, &own_text));
    if (strcmp(text, own_text) != 0) {
        return diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_DUPLICATE_OBJECT,
                         "check constraint name \"%s\" appears multiple times but with "
                         "different expressions",
                         check.name);
    }
    return catalog_set_check_origin(cx, own->id,
                                    (struct origin){false, own->origin.parent_count + 1});
}

enum status
inherit__finish_create(const struct inherited_columns *in, struct object_id table)
{
    struct sql_context *cx = session_context(in->session);
    for (unsigned i = 0; i < in->count; i++) {
        const struct merged_column *merged = &in->merged[i];
        TRY(catalog_set_column_origin(cx, table, i + 1, merged->origin));
        if (merged->first->storage_mode != merged->first->type->storage) {
            TRY(catalog_set_storage(cx, table, i + 1, merged->first->storage_mode));
        }
        if (merged->compression != 0) {
            TRY(catalog_set_compression(cx, table, i + 1, merged->compression));
        }
    }
    for (unsigned i = 0; i < in->parent_count; i++) {
        const struct table_def *parent = in->parents[i];
        TRY(catalog_add_parent(cx, table, parent->id));
        for (unsigned k = 0; k < parent->constraint_count; k++) {
            TRY(inherit__passes_down(&parent->constraints[k])
                    ? take_check(in->session, parent, parent->constraints[k], table)
                    : STATUS_OK);
        }
    }
    return STATUS_OK;
}
