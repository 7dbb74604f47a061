/* stored_index.c: see stored_index.h. SPDX-License-Identifier: Apache-2.0 */
#include "sql/bind/stored_index.h"
#include "sql/bind/bind_internal.h"
#include "sql/bind/collate.h"
#include "sql/bind/inline_calls.h"
#include "sql/bind/show.h"
#include "sql/bind/stored.h"
#include "sql/func/text/ascii_calls.h"
#include "sql/types/zone.h"

#include <stdio.h>

#define OMISSION_MARK '!' /* in key_basis.inlined: docs/format/key_program.md */

/* ---- CREATE INDEX ---- */
struct sql_context
index_owner_context(const struct sql_context *cx, const struct table_def *table)
{
    struct sql_context of_owner = *cx;
    of_owner.acting = (struct acting){.role = table->owner};
    return of_owner;
}

static enum status
check_immutable(struct sql_context *cx, struct expr *expr, const char *what)
{
    return expr_counts_as_immutable(cx, expr)
               ? STATUS_OK
               : diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_INVALID_OBJECT_DEFINITION,
                           "functions in index %s must be marked IMMUTABLE", what);
}

/* A key program reads the bodies of functions without the settings of a session. They must mean
 * the same in the session that creates the index, if both can compute them. */
static enum status
check_user_calls(struct sql_context *cx, const struct table_def *table, struct expr *expr)
{
    struct index_exprs here = {.count = 1, .exprs = &expr, .may_omit_keys = true};
    struct index_exprs everywhere = here;
    struct slice text_here, text;
    struct sql_context stored = sql_context_of_stored_text(cx);
    stored.diag = &(struct diag){0};
    TRY(index_exprs_inline(cx, table, &here, &text_here));
    if (index_exprs_inline(&stored, table, &everywhere, &text) == STATUS_OK &&
        (slice_equal(text, text_here) || here.omitted != NULL || everywhere.omitted != NULL)) {
        return STATUS_OK;
    }
    diag_fail(cx->diag, STATUS_UNSUPPORTED, SQLSTATE_FEATURE_NOT_SUPPORTED,
              "a function whose body depends on the session's settings is not supported in an "
              "index");
    diag_hint(cx->diag, "Name the schemas of objects, write dates and times in ISO form with "
                        "their offset, and write strings with backslashes as E'..'.");
    return STATUS_UNSUPPORTED;
}

/* expr_visit_fn. A program cannot check a domain, so the check of a constant is made once, by
 * CREATE INDEX, which passes its context. A cast that keeps its check is refused later. */
static void
settle_domain(void *creating, struct expr *expr, unsigned depth)
{
    UNUSED(depth);
    if (expr_checks_constant(expr) &&
        (creating == NULL ||
         (bind_keys_keep_casts(creating) && bind__cast_succeeds(creating, expr)))) {
        expr->op.cast.method = CAST_RELABEL;
    }
}

enum status
bind_index_expr(struct sql_context *cx, const struct ast_expr *ast,
                const struct table_def *table, struct bound_key *key_out)
{
    TRY(bind__over_row(cx, ast, table, CLAUSE_TABLE_EXPR, key_out));
    if (key_out->computed->type == TYPE_UNKNOWN) {
        struct binder b = {.cx = cx, .arena = cx->arena};
        const struct column_def text = {.name = "expr", .type = TYPE_TEXT, .typmod = -1};
        TRY(bind__assign(&b, key_out->computed, &text, &key_out->computed));
        key_out->written = key_out->computed;
    }
    struct sql_context of_owner = index_owner_context(cx, table);
    expr_walk(key_out->computed, 0, settle_domain, cx);
    TRY(check_immutable(&of_owner, key_out->computed, "expression"));
    return check_user_calls(&of_owner, table, key_out->computed);
}

enum status
bind_index_condition(struct sql_context *cx, const struct ast_expr *ast,
                     const struct table_def *table, struct bound_key *key_out)
{
    TRY(bind__over_row(cx, ast, table, CLAUSE_INDEX_WHERE, key_out));
    struct sql_context of_owner = index_owner_context(cx, table);
    expr_walk(key_out->computed, 0, settle_domain, cx);
    TRY(check_immutable(&of_owner, key_out->computed, "predicate"));
    return check_user_calls(&of_owner, table, key_out->computed);
}

struct reads {
    struct index_exprs *exprs;
    bool *seen;
};

static void
note_read(void *arg, struct expr *expr, unsigned depth)
{
    struct reads *reads = arg;
    if (expr->kind == EXPR_COLUMN && expr->column.level == depth &&
        !reads->seen[expr->column.column_no]) {
        reads->seen[expr->column.column_no] = true;
        reads->exprs->reads[reads->exprs->read_count++] = (uint16_t)expr->column.column_no;
    }
}

void
index_exprs_note_reads(struct sql_context *cx, struct index_exprs *exprs)
{
    struct reads reads = {.exprs = exprs,
                          .seen = arena_array(cx->arena, bool, TUPLE_COLUMNS_MAX)};
    exprs->read_count = 0;
    exprs->reads = arena_array(cx->arena, uint16_t, TUPLE_COLUMNS_MAX);
    for (unsigned i = 0; i < exprs->count; i++) {
        expr_walk(exprs->exprs[i], 0, note_read, &reads);
    }
    if (exprs->condition != NULL) {
        expr_walk(exprs->condition, 0, note_read, &reads);
    }
}

/* ---- kept ---- */
enum status
stored_make_index(struct sql_context *cx, const struct table_def *table,
                  const struct index_exprs *exprs, const char **expressions_out,
                  const char **condition_out)
{
    struct stored_expr stored;
    *expressions_out = *condition_out = NULL;
    for (unsigned i = 0; i < exprs->count; i++) {
        TRY(stored_make(cx, exprs->exprs[i], table, &stored));
        *expressions_out =
            i == 0 ? stored.text
                   : arena_printf(cx->arena, "%s, %s", *expressions_out, stored.text);
    }
    if (exprs->condition != NULL) {
        TRY(stored_make(cx, exprs->condition, table, &stored));
        *condition_out = stored.text;
    }
    return STATUS_OK;
}

static void
keep_computed(const struct index_def *index, struct index_exprs *exprs)
{
    struct expr *const *next = exprs->exprs;
    exprs->count = 0;
    for (unsigned i = 0; i < index->storage.column_count; i++) {
        if (index->storage.columns[i].column_no == COLUMN_COMPUTED) {
            exprs->exprs[exprs->count++] = *next;
        }
        next += index_key_has_text(index, i);
    }
}

enum status
stored_bind_index(struct sql_context *cx, const struct table_def *table,
                  const struct index_def *index, struct index_exprs *out)
{
    *out = (struct index_exprs){.may_omit_keys = !index->storage.unique};
    if (index_computes_keys(index)) {
        TRY(stored_bind_list(cx, index->expressions, table, &out->exprs, &out->count));
        keep_computed(index, out);
    }
    if (index->condition != NULL) {
        TRY(stored_bind(cx, index->condition, table, &out->condition));
    }
    for (unsigned i = 0; i < out->count; i++) {
        expr_walk(out->exprs[i], 0, settle_domain, NULL);
    }
    expr_walk(out->condition, 0, settle_domain, NULL);
    index_exprs_note_reads(cx, out);
    return STATUS_OK;
}

/* ---- what the keys depend on ---- */
bool
index_exprs_call_user_function(const struct index_exprs *exprs)
{
    bool calls = expr_calls_user_function(exprs->condition);
    for (unsigned i = 0; i < exprs->count; i++) {
        calls |= expr_calls_user_function(exprs->exprs[i]);
    }
    return calls;
}

/* Appends the fields of a composite type and of those in it, unless the text has them. */
static void
note_fields(const struct type *type, struct buf *text)
{
    while (type != NULL && (type->base != NULL || type_is_array(type))) {
        type = type->base != NULL ? type->base : type->element_type;
    }
    if (type == NULL || !type_is_composite(type)) {
        return;
    }
    char head[16];
    const int size = snprintf(head, sizeof(head), "{%u:", type->oid);
    if (text->size > 0 && memmem(text->data, text->size, head, (size_t)size) != NULL) {
        return;
    }
    buf_append_text(text, head);
    for (unsigned i = 0; i < type->field_count; i++) {
        const struct type_field *field = &type->fields[i];
        buf_printf(text, " %u %u %d", field->attribute_no, field->type->oid, field->typmod);
    }
    buf_append_text(text, "}");
    for (unsigned i = 0; type->depth <= TYPE_DEPTH_MAX && i < type->field_count; i++) {
        note_fields(type->fields[i].type, text);
    }
}

/* expr_visit_fn. A selection gives the same whatever other fields its argument has. */
static void
note_whole_rows(void *text, struct expr *expr, unsigned depth)
{
    UNUSED(depth);
    if (expr_calls(expr, "record_field") || expr_calls(expr, "array_subscript")) {
        return;
    }
    for (unsigned i = 0; i < expr->arg_count; i++) {
        note_fields(expr->args[i] != NULL ? expr->args[i]->type : NULL, text);
    }
}

/* A program knows only the fields that a type had when it was made. So those of each row that
 * it takes as a whole, as a comparison does, belong to its basis. */
static struct slice
fields_text(const struct sql_context *cx, const struct index_exprs *exprs)
{
    struct buf text = BUF_EMPTY;
    if (bind_keys_keep_casts(cx)) { /* before finalize, no program has a composite type */
        expr_walk(exprs->condition, 0, note_whole_rows, &text);
        for (unsigned i = 0; i < exprs->count; i++) {
            expr_walk(exprs->exprs[i], 0, note_whole_rows, &text);
        }
    }
    const struct slice kept = arena_copy(cx->arena, buf_slice(&text));
    buf_deinit(&text);
    return kept;
}

bool
index_exprs_take_whole_rows(const struct sql_context *cx, const struct index_exprs *exprs)
{
    return fields_text(cx, exprs).size > 0;
}

bool
index_exprs_may_outdate(const struct sql_context *cx, const struct index_exprs *exprs)
{
    return index_exprs_call_user_function(exprs) || index_exprs_take_whole_rows(cx, exprs);
}

enum status
index_exprs_inline(struct sql_context *cx, const struct table_def *table,
                   struct index_exprs *exprs, struct slice *text_out)
{
    struct buf text = BUF_EMPTY;
    struct expr **inlined = arena_array(cx->arena, struct expr *, exprs->count + 1);
    const char **omitted = exprs->may_omit_keys ? &exprs->omitted : NULL;
    enum status status =
        inline_calls(cx, table, exprs->condition, &text, omitted, &exprs->condition);
    for (unsigned i = 0; status == STATUS_OK && i < exprs->count; i++) {
        status = inline_calls(cx, table, exprs->exprs[i], &text, omitted, &inlined[i]);
    }
    exprs->exprs = inlined;
    const struct slice fields =
        status == STATUS_OK ? fields_text(cx, exprs) : (struct slice){0};
    buf_append(&text, fields.data, fields.size);
    *text_out = arena_copy(cx->arena, buf_slice(&text));
    buf_deinit(&text);
    return status;
}

static struct expr *
without_user_calls(struct sql_context *cx, struct expr *expr)
{
    struct binder b = {.cx = cx, .arena = cx->arena};
    return expr_calls_user_function(expr) ? bind__null(&b, expr->type) : expr;
}

void
index_exprs_omit(struct sql_context *cx, struct index_exprs *exprs, struct slice *text_io)
{
    struct expr **kept = arena_array(cx->arena, struct expr *, exprs->count + 1);
    for (unsigned i = 0; i < exprs->count; i++) {
        kept[i] = without_user_calls(cx, exprs->exprs[i]);
    }
    exprs->exprs = kept;
    exprs->condition = without_user_calls(cx, exprs->condition);
    *text_io = slice_from_text(arena_printf(cx->arena, "%.*s%c%s", (int)text_io->size,
                                            (const char *)text_io->data, OMISSION_MARK,
                                            inline_refusal_text(cx->arena, cx->diag)));
}

/* Inlines the bodies of today. False: they are not those that `stored` records. */
static bool
inline_as_stored(struct sql_context *cx, const struct table_def *table, struct slice stored,
                 struct index_exprs *exprs)
{
    struct sql_context quiet = *cx;
    struct slice text;
    quiet.diag = &(struct diag){0};
    if (index_exprs_inline(&quiet, table, exprs, &text) != STATUS_OK) {
        return false;
    }
    if (stored.size > text.size && stored.data[text.size] == OMISSION_MARK) {
        exprs->omitted =
            arena_strndup(cx->arena, stored.data + text.size + 1, stored.size - text.size - 1);
        stored.size = text.size;
    }
    return slice_equal(text, stored);
}

const char *
index_program_omission(struct sql_context *cx, const struct table_def *table,
                       const struct index_exprs *exprs, struct slice program)
{
    struct sql_context everywhere = sql_context_of_stored_text(cx);
    struct reader in = reader_make(program);
    struct index_exprs inlined = *exprs;
    struct key_basis basis;
    return program.size > 0 && key_basis_read(&in, cx->arena, &basis) &&
                   inline_as_stored(&everywhere, table, basis.inlined, &inlined)
               ? inlined.omitted
               : NULL;
}

enum status
stored_index_compare_bodies(struct sql_context *cx, const struct table_def *table,
                            const struct index_def *index, enum index_bodies *bodies_out)
{
    *bodies_out = BODIES_COMPILED;
    if (index_is_plain(index) || cx->store == NULL) {
        return STATUS_OK;
    }
    struct reader program = reader_make(index_program_bytes(cx->txn, index->id));
    struct key_basis basis;
    if (!key_basis_read(&program, cx->arena, &basis) || basis.inlined.size == 0) {
        return STATUS_OK;
    }
    struct sql_context unlimited = sql_context_of_stored_text(cx);
    struct index_exprs exprs;
    unlimited.acting = (struct acting){.role = BOOTSTRAP_ROLE}; /* they are only compared */
    TRY(stored_bind_index(&unlimited, table, index, &exprs));
    if (!index_exprs_call_user_function(&exprs)) {
        return STATUS_OK;
    }
    *bodies_out = !inline_as_stored(&unlimited, table, basis.inlined, &exprs) ? BODIES_OTHER
                  : exprs.omitted != NULL                                     ? BODIES_OMITTED
                                                                              : BODIES_COMPILED;
    return STATUS_OK;
}

const char *
stored_index_trial(struct arena *arena, const char *expressions, const char *condition)
{
    return arena_printf(arena, "CASE WHEN %s THEN num_nulls(%s) >= 0 END",
                        condition != NULL ? condition : "true",
                        expressions != NULL ? expressions : "0");
}

static void
note_basis(void *basis_io, struct expr *expr, unsigned depth)
{
    struct key_basis *basis = basis_io;
    UNUSED(depth);
    if (expr->kind == EXPR_FUNC || expr->kind == EXPR_ANY_ARRAY) {
        key_basis_add(basis, expr->op.func);
        basis->release = MAX(basis->release, expr->op.is_ascii ? ASCII_CALLS_SINCE : 0);
    }
}

void
expr_add_key_basis(const struct expr *expr, struct key_basis *basis_io)
{
    expr_walk(expr, 0, note_basis, basis_io);
}

enum index_staleness
stored_index_staleness(struct sql_context *cx, const struct table_def *table,
                       const struct index_def *index, struct index_exprs *exprs)
{
    struct reader program = reader_make(
        cx->store == NULL ? (struct slice){0} : index_program_bytes(cx->txn, index->id));
    struct key_basis stored;
    if (reader_done(&program) || !key_basis_read(&program, cx->arena, &stored)) {
        return STALE_NOT; /* index_usable() decides about these */
    }
    struct index_exprs inlined = *exprs;
    if (!inline_as_stored(cx, table, stored.inlined, &inlined)) {
        return STALE_OUTDATED;
    }
    exprs->omitted = inlined.omitted;
    if (exprs->omitted != NULL) {
        return STALE_NOT; /* no query reads its keys */
    }
    struct key_basis here = stored;
    for (unsigned i = 0; i < inlined.count; i++) {
        expr_add_key_basis(inlined.exprs[i], &here);
    }
    expr_add_key_basis(inlined.condition, &here);
    bool is_foreign = strcmp(stored.c_library, here.c_library) != 0 ||
                      !zones_agree(cx->style != NULL ? cx->style->zones : NULL, stored.zones);
    return is_foreign                      ? STALE_FOREIGN
           : stored.release < here.release ? STALE_OUTDATED
                                           : STALE_NOT;
}

/* ---- shown ---- */

/* Calls stand as they are, all else in parentheses. */
static bool
looks_like_call(const struct expr *expr)
{
    switch (expr->kind) {
    case EXPR_FUNC:
        if (expr->op.user_cast != NULL || expr->op.user_operator != NULL) {
            return false;
        }
        if (expr->op.user_call != NULL) {
            return expr->op.user_call->by_operator == NULL;
        }
        if (expr->op.func->oid == 0) { /* the others stand for subscripts, fields and rows */
            return expr_calls(expr, "variadic_call");
        }
        return func_operator_sign(expr->op.func) == NULL;
    case EXPR_COALESCE:
    case EXPR_GREATEST:
    case EXPR_LEAST:
    case EXPR_NULLIF:
        return true;
    default:
        return false;
    }
}

enum status
stored_show_index_key(struct sql_context *cx, const struct table_def *table,
                      const struct index_def *index, unsigned no, bool pretty, struct buf *out,
                      uint32_t *collation_out)
{
    struct index_exprs exprs = {0};
    bool shown = false;
    TRY(index->expressions == NULL
            ? STATUS_OK
            : stored_bind_shown(cx, index->expressions, table, &exprs.exprs, &exprs.count));
    *collation_out = no < exprs.count ? expr_collation(exprs.exprs[no]) : 0;
    if (no >= exprs.count) {
        return STATUS_OK;
    }
    const bool apart =
        exprs.exprs[no]->kind != EXPR_COLUMN && !looks_like_call(exprs.exprs[no]);
    buf_append_text(out, apart ? "(" : "");
    TRY(expr_show(cx, exprs.exprs[no], pretty ? EXPR_TEXT_PRETTY : EXPR_TEXT_PLAIN, table, out,
                  &shown));
    buf_append_text(out, apart ? ")" : "");
    return STATUS_OK;
}
