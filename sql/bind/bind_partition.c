/* bind_partition.c: see bind_partition.h. SPDX-License-Identifier: Apache-2.0 */
#include "sql/bind/bind_partition.h"
#include "sql/bind/added.h"
#include "sql/bind/bind_internal.h"
#include "sql/bind/inline_calls.h"
#include "sql/bind/stored.h"
#include "sql/bind/stored_index.h"
#include "sql/catalog/objects/inheritance.h"

static void
note_column(void *found, struct expr *expr, unsigned depth)
{
    UNUSED(depth);
    *(bool *)found |= expr->kind == EXPR_COLUMN;
}

enum status
bind_partition_expr(struct sql_context *cx, const struct ast_expr *ast,
                    const struct table_def *table, struct expr **expr_out)
{
    bool has_column = false;
    struct bound_key key;
    TRY(bind__over_row(cx, ast, table, CLAUSE_PARTITION_KEY, &key));
    const bool is_column = key.computed->kind == EXPR_COLUMN && !bind_keys_keep_casts(cx);
    *expr_out = is_column ? key.computed : key.written;
    TRY(expr_calls_user_function(*expr_out) ? added_check_call(cx, "a partition key")
                                            : STATUS_OK);
    expr_walk(*expr_out, 0, note_column, &has_column);
    const char *fault = !expr_counts_as_immutable(cx, *expr_out)
                            ? "functions in partition key expression must be marked IMMUTABLE"
                        : !has_column ? "cannot use constant expression as partition key"
                                      : NULL;
    return fault == NULL ? STATUS_OK
                         : diag_fail(cx->diag, STATUS_INVALID,
                                     SQLSTATE_INVALID_OBJECT_DEFINITION, "%s", fault);
}

enum status
bind_partition_value(struct sql_context *cx, const struct ast_expr *ast, const struct expr *key,
                     const char *name, struct expr **expr_out)
{
    struct binder b = {.cx = cx, .arena = cx->arena};
    struct scope scope = {.clause = CLAUSE_PARTITION_BOUND};
    struct expr *value;
    TRY(bind__expr(&b, &scope, ast, &value));
    TRY(bind__try_coerce(&b, value, key->type, key->typmod, CAST_ASSIGNMENT, expr_out));
    return *expr_out != NULL
               ? STATUS_OK
               : bind__fail_at(&b, ast->position,
                               diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_DATATYPE_MISMATCH,
                                         "specified value cannot be cast to type %s for column "
                                         "\"%s\"",
                                         bind__type_text(&b, key->type), name));
}

static enum status
bind_key(struct sql_context *cx, const struct table_def *table, bool keeps_casts,
         struct expr ***keys_out)
{
    const struct partitioning *p = table->partitioning;
    struct expr **computed = NULL, **keys = arena_array(cx->arena, struct expr *, p->key_count);
    unsigned count = 0;
    if (p->expressions != NULL) {
        TRY((keeps_casts ? stored_bind_shown : stored_bind_list)(cx, p->expressions, table,
                                                                 &computed, &count));
    }
    for (unsigned i = 0, next = 0; i < p->key_count; i++) {
        uint16_t no = p->keys[i].column_no;
        if (no == COLUMN_COMPUTED) {
            ASSERT(next < count);
            keys[i] = computed[next++];
            continue;
        }
        keys[i] = arena_new(cx->arena, struct expr);
        *keys[i] = (struct expr){.kind = EXPR_COLUMN,
                                 .type = table->columns[no].type,
                                 .typmod = table->columns[no].typmod,
                                 .column.column_no = no};
    }
    *keys_out = keys;
    return STATUS_OK;
}

enum status
stored_bind_partition_key(struct sql_context *cx, const struct table_def *table,
                          struct expr ***keys_out)
{
    return bind_key(cx, table, false, keys_out);
}

enum status
stored_bind_shown_partition_key(struct sql_context *cx, const struct table_def *table,
                                struct expr ***keys_out)
{
    return bind_key(cx, table, true, keys_out);
}

enum status
partition_key_basis(struct sql_context *cx, const struct table_def *table,
                    struct key_basis *basis_out)
{
    const char *text = table->partitioning->expressions;
    struct expr **computed = NULL;
    unsigned count = 0;
    *basis_out = key_basis_first;
    TRY(text == NULL ? STATUS_OK : stored_bind_list(cx, text, table, &computed, &count));
    for (unsigned i = 0; i < count; i++) {
        expr_add_key_basis(computed[i], basis_out);
    }
    return STATUS_OK;
}

/* ---- the row of a partition as a row of a table above it ---- */
bool
bind__is_row_below(struct binder *b, const struct type *type, const struct type *above)
{
    struct sql_context quiet = *b->cx;
    struct diag ignored;
    struct object_id id = {type_without_domain(type)->oid}; /* that of the relation */
    const struct table_def *table = NULL;
    quiet.diag = &ignored;
    diag_clear(&ignored);
    if (!type_is_composite(type_without_domain(type)) || !type_is_composite(above)) {
        return false;
    }
    while (id.v != 0 && catalog_table_by_id(&quiet, id, &table) == STATUS_OK) {
        bool inherits;
        if (table->of_type.v == above->oid && id.v == type_without_domain(type)->oid) {
            return true;
        }
        if (table->parent_count > 0) {
            return catalog_inherits_from(&quiet, table, (struct object_id){above->oid},
                                         &inherits) == STATUS_OK &&
                   inherits;
        }
        id = table->parent;
        if (id.v == above->oid) {
            return true;
        }
    }
    return false;
}

/* CASE WHEN row::text IS NULL THEN NULL ELSE converted END. IS NULL of the row itself is also
 * true for a row of NULLs. */
static enum status
keep_null(struct binder *b, struct expr *row, struct expr **converted_io)
{
    struct expr *test = bind__new(b, EXPR_IS_NULL, TYPE_BOOL, 0);
    struct expr *choice = bind__new(b, EXPR_CASE, (*converted_io)->type, row->position);
    test->arg_count = 1;
    test->args = arena_new(b->arena, struct expr *);
    TRY(bind__coerce(b, row, TYPE_TEXT, -1, CAST_EXPLICIT, 0, &test->args[0]));
    choice->arg_count = 3;
    choice->args = arena_array(b->arena, struct expr *, choice->arg_count);
    choice->args[0] = test;
    choice->args[1] = bind__null(b, choice->type);
    choice->args[2] = *converted_io;
    choice->op.is_of_child = test->args[0]->kind == EXPR_CAST && test->args[0]->args[0] == row;
    *converted_io = choice;
    return STATUS_OK;
}

enum status
bind__row_to_above(struct binder *b, struct expr *row, const struct type *above,
                   struct expr **expr_out)
{
    const struct type *type = type_without_domain(row->type);
    const char **names = arena_array(b->arena, const char *, above->field_count + 1);
    struct expr **fields = arena_array(b->arena, struct expr *, above->field_count + 1);
    const bool is_made = expr_makes_row(row), is_below = bind__is_row_below(b, type, above);
    if (!is_made && expr__is_volatile(row)) { /* each field would compute it again */
        return diag_fail(b->cx->diag, STATUS_UNSUPPORTED, SQLSTATE_FEATURE_NOT_SUPPORTED,
                         "converting a volatile row of a partition is not supported");
    }
    TRY(bind__coerce(b, row, type, -1, CAST_IMPLICIT, 0, &row));
    for (unsigned i = 0; i < above->field_count; i++) {
        unsigned no = 0;
        names[i] = above->fields[i].name;
        while (no < type->field_count && strcmp(type->fields[no].name, names[i]) != 0) {
            no++;
        }
        const bool fits =
            no < type->field_count &&
            (is_below || (type->fields[no].type->oid == above->fields[i].type->oid &&
                          type->fields[no].typmod == above->fields[i].typmod));
        if (!fits && is_below) { /* ALTER TABLE has changed the parent alone so far */
            *expr_out = NULL;
            return STATUS_OK;
        }
        if (!fits) { /* the table has left its parent: the cast fails, but can be shown */
            *expr_out =
                bind__convert(b, row, above, -1, (struct cast){.method = CAST_NONE}, true);
            return STATUS_OK;
        }
        struct expr *field =
            row->op.is_of_child && is_made
                ? row->args[no + 1]
                : bind__composite_field(b, is_made ? row : bind__copy(b, row, 0), no);
        TRY(bind__coerce(b, field, above->fields[i].type, above->fields[i].typmod,
                         CAST_ASSIGNMENT, 0, &fields[i]));
    }
    TRY(bind__make_row(b, expr_calls(row, "row_of_join"), names, above->field_count, fields,
                       row->position, expr_out));
    (*expr_out)->type = above;
    (*expr_out)->op.is_of_child = is_made && (row->op.is_whole_row || row->op.is_of_child) &&
                                  above->field_count > 0 && fields[0]->kind == EXPR_COLUMN;
    return is_made ? STATUS_OK : keep_null(b, row, expr_out);
}

/* ---- columns ---- */
struct column_mapping {
    struct arena *arena;
    const uint16_t *map;
    unsigned range_no;
};

/* expr_replace_fn */
static struct expr *
map_column(void *arg, const struct expr *expr, unsigned depth)
{
    const struct column_mapping *mapping = arg;
    if (expr->kind != EXPR_COLUMN || expr->column.level != depth) {
        return NULL;
    }
    struct expr *column = arena_new(mapping->arena, struct expr);
    *column = *expr;
    column->column.range_no = mapping->range_no;
    if (mapping->map != NULL) {
        column->column.column_no = mapping->map[expr->column.column_no];
    }
    return column;
}

struct expr *
expr_map_columns(struct arena *arena, const struct expr *expr, const uint16_t *map,
                 unsigned range_no)
{
    struct column_mapping mapping = {arena, map, range_no};
    return expr_copy(&(struct tree_copy){arena, map_column, &mapping}, expr, 0);
}
