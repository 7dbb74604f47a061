/* lifted.c: see lifted.h. SPDX-License-Identifier: Apache-2.0 */
#include "sql/session/lifted.h"
#include "base/hash.h"
#include "sql/bind/free_literals.h"
#include "sql/func/value_text.h"

#include <stdlib.h>

/* One literal may be several parameters, as in '5' BETWEEN a AND b. */
struct lifted_param {
    struct expr *expr; /* it has the type and the type modifier */
    unsigned literal_no;
    bool is_negated;
};

static struct slice
spelling(const char *text, const struct shape_literal *literal)
{
    return slice_make(text + literal->offset, literal->size);
}

/* A string that only an explicit cast would cut to its length is refused, too. */
static bool
read_param(struct sql_context *cx, const struct lifted_param *param, const char *text,
           const struct shape *shape, struct value *value_out)
{
    static const struct type *const number_types[] = {[LITERAL_INT4] = TYPE_INT4,
                                                      [LITERAL_INT8] = TYPE_INT8,
                                                      [LITERAL_NUMERIC] = TYPE_NUMERIC};
    const struct shape_literal *literal = shape_literal(shape, param->literal_no);
    const struct type *type = param->expr->type;
    const int32_t typmod = param->expr->typmod;
    struct diag ignored;
    diag_clear(&ignored);
    *value_out = (struct value){0};
    if (literal->kind != LITERAL_STRING) {
        const struct slice number = slice_make(text + literal->offset - param->is_negated,
                                               literal->size + param->is_negated);
        return type == number_types[literal->kind] &&
               value_from_text(type, -1, number, cx->arena, value_out, &ignored) == STATUS_OK;
    }
    const struct value_source source = {type, type == TYPE_INTERVAL ? typmod : -1,
                                        shape_string(text, literal, cx->arena)};
    return value_read(cx, &source, cx->arena, value_out, &ignored) == STATUS_OK &&
           value_apply_typmod(type, typmod, false, value_out, cx->arena, &ignored) == STATUS_OK;
}

/* ---- lifting ---- */

struct lifter {
    struct sql_context *cx;
    const char *text;
    struct shape shape;
    int *positions; /* of each literal, in characters from 1 */
    struct buf params, values;
    struct slice *fixed;
    bool *is_count;
};

static bool
follows_minus(const char *text, const struct shape_literal *literal)
{
    return literal->kind != LITERAL_STRING && literal->offset > 0 &&
           text[literal->offset - 1] == '-';
}

static int
compare_position(const void *key, const void *position)
{
    return *(const int *)key - *(const int *)position;
}

/* Finds the literal that a constant was made of. The grammar takes a minus for its sign. */
static bool
find_literal(const struct lifter *l, struct expr *expr, struct lifted_param *param_out)
{
    for (int sign_size = 0; sign_size <= 1; sign_size++) {
        const int position = expr->position + sign_size;
        const int *found = bsearch(&position, l->positions, shape_literal_count(&l->shape),
                                   sizeof(int), compare_position);
        if (found != NULL) {
            *param_out = (struct lifted_param){expr, (unsigned)(found - l->positions),
                                               .is_negated = sign_size == 1};
            return sign_size == 0 ||
                   follows_minus(l->text, shape_literal(&l->shape, param_out->literal_no));
        }
    }
    return false;
}

/* expr_visit_fn */
static void
lift(void *arg, struct expr *expr, unsigned depth)
{
    UNUSED(depth);
    struct lifter *l = arg;
    struct lifted_param param;
    struct expr read = *expr;
    if (!find_literal(l, expr, &param) ||
        !read_param(l->cx, &param, l->text, &l->shape, &read.constant) ||
        !expr_equal(&read, expr)) {
        return;
    }
    buf_append(&l->params, &param, sizeof(param));
    buf_append(&l->values, &expr->constant, sizeof(expr->constant));
    l->fixed[param.literal_no] = (struct slice){0};
    expr->kind = EXPR_PARAM;
    expr->constant = (struct value){0};
    expr->param_no = (unsigned)(l->params.size / sizeof(param));
}

/* expr_visit_fn: a literal that is also a constant somewhere must stay as it is. */
static void
fix_remaining(void *arg, struct expr *expr, unsigned depth)
{
    UNUSED(depth);
    struct lifter *l = arg;
    struct lifted_param param;
    if (expr->kind == EXPR_CONST && expr->is_written && find_literal(l, expr, &param)) {
        l->fixed[param.literal_no] =
            spelling(l->text, shape_literal(&l->shape, param.literal_no));
    }
}

/* expr_visit_fn */
static void
note_count(void *arg, struct expr *expr, unsigned depth)
{
    UNUSED(depth);
    struct lifter *l = arg;
    struct lifted_param param;
    if (find_literal(l, expr, &param)) {
        l->is_count[param.literal_no] = true;
    }
}

struct lifted *
lifted_make(struct sql_context *cx, const char *text, struct query *query, bool opens_counts)
{
    struct lifter l = {.cx = cx, .text = text};
    const bool has_shape = shape_read(slice_from_text(text), &l.shape);
    ASSERT(has_shape);
    const unsigned literal_count = shape_literal_count(&l.shape);
    l.positions = arena_array(cx->arena, int, literal_count);
    l.fixed = arena_array(cx->arena, struct slice, literal_count);
    l.is_count = arena_array(cx->arena, bool, literal_count);
    int position = 1;
    for (unsigned i = 0, at = 0; i < literal_count; i++) {
        const struct shape_literal *literal = shape_literal(&l.shape, i);
        for (; at < literal->offset; at++) {
            position += ((uint8_t)text[at] & 0xc0) != 0x80;
        }
        l.positions[i] = position;
        l.fixed[i] = spelling(text, literal);
    }
    query_each_free_literal(query, lift, &l);
    query_each_count_literal(query, note_count, &l);
    if (opens_counts) {
        query_each_count_literal(query, lift, &l);
    }
    query_walk(query, 0, fix_remaining, &l);
    struct lifted *lifted = arena_new(cx->arena, struct lifted);
    lifted->count = (unsigned)(l.params.size / sizeof(struct lifted_param));
    lifted->params = arena_array(cx->arena, struct lifted_param, lifted->count);
    lifted->values = arena_array(cx->arena, struct value, lifted->count);
    lifted->fixed = l.fixed;
    lifted->is_count = l.is_count;
    lifted->has_open_counts = opens_counts;
    if (lifted->count > 0) {
        memcpy(lifted->params, l.params.data, l.params.size);
        memcpy(lifted->values, l.values.data, l.values.size);
    }
    buf_deinit(&l.params);
    buf_deinit(&l.values);
    shape_deinit(&l.shape);
    return lifted;
}

void
lifted_undo(const struct lifted *lifted)
{
    for (unsigned i = 0; i < lifted->count; i++) {
        lifted->params[i].expr->kind = EXPR_CONST;
        lifted->params[i].expr->constant = lifted->values[i];
    }
}

/* ---- other texts ---- */

static bool
is_spelled_alike(const struct lifted *lifted, const char *text, const struct shape *shape,
                 bool with_counts)
{
    for (unsigned i = 0; i < shape_literal_count(shape); i++) {
        if (lifted->fixed[i].size > 0 && (with_counts || !lifted->is_count[i]) &&
            !slice_equal(lifted->fixed[i], spelling(text, shape_literal(shape, i)))) {
            return false;
        }
    }
    return true;
}

bool
lifted_fits(const struct lifted *lifted, const char *text, const struct shape *shape)
{
    return is_spelled_alike(lifted, text, shape, true);
}

bool
lifted_fits_but_counts(const struct lifted *lifted, const char *text, const struct shape *shape)
{
    return is_spelled_alike(lifted, text, shape, false);
}

uint64_t
lifted_hash_fixed(const struct lifted *lifted, const char *text, const struct shape *shape)
{
    uint64_t hash = 0;
    for (unsigned i = 0; i < shape_literal_count(shape); i++) {
        if (lifted->fixed[i].size > 0 || lifted->is_count[i]) {
            hash = hash64(spelling(text, shape_literal(shape, i)), hash);
        }
    }
    return hash;
}

struct value *
lifted_read(struct sql_context *cx, const struct lifted *lifted, const char *text,
            const struct shape *shape)
{
    struct value *values = arena_alloc(cx->arena, lifted->count * sizeof(struct value));
    for (unsigned i = 0; i < lifted->count; i++) {
        if (!read_param(cx, &lifted->params[i], text, shape, &values[i])) {
            return NULL;
        }
    }
    return values;
}
