/* lifted.c: see lifted.h. SPDX-License-Identifier: Apache-2.0 */
#include "sql/session/lifted.h"
#include "base/hash.h"
#include "sql/bind/key_literals.h"
#include "sql/func/value_text.h"

#include <stdlib.h>

/* One literal may be several parameters, as in '5' BETWEEN a AND b. */
struct lifted_param {
    struct expr *expr; /* it has the type and the type modifier */
    unsigned literal_no;
    unsigned earlier_no; /* of another parameter for that literal; 0: there is none */
    bool is_negated;
};

struct lifted_node {
    struct lifted_node *next;
    struct expr *expr;
};

/* The value that an index or a partition key has in the place of a parameter. */
struct lifted_key {
    struct lifted_key *next;
    struct lifted_param param;
    struct expr constant;
};

/* Matched literals have one leader, whose `use` and `fixed` count for all of them. */
struct lifted_literal {
    unsigned leader_no; /* the first of them */
    enum literal_use use;
    struct slice fixed; /* the spelling that it must have; empty: it is a parameter */
};

/* `no` counts from the statement's first literal, as everywhere in this file. */
static const struct shape_literal *
literal_at(const struct lifted *lifted, const struct shape *shape, unsigned no)
{
    return shape_literal(shape, lifted->first_no + no);
}

static struct slice
spelling(const char *text, const struct shape_literal *literal)
{
    return slice_make(text + literal->offset, literal->size);
}

/* A string that only an explicit cast would cut to its length is refused, too. */
static bool
read_param(struct sql_context *cx, const struct lifted_param *param, const char *text,
           const struct shape_literal *literal, struct value *value_out)
{
    static const struct type *const number_types[] = {[LITERAL_INT4] = TYPE_INT4,
                                                      [LITERAL_INT8] = TYPE_INT8,
                                                      [LITERAL_NUMERIC] = TYPE_NUMERIC};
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
    int *positions;          /* of each literal, in characters from 1 */
    unsigned *last_param_no; /* of each leader; 0: it has none yet */
    struct buf params, values;
    struct lifted *lifted;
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
find_literal(const struct lifter *l, int position, struct lifted_param *param_out)
{
    for (int sign_size = 0; position > 0 && sign_size <= 1; sign_size++) {
        const int start = position + sign_size;
        const int *found = bsearch(&start, l->positions, l->lifted->literal_count, sizeof(int),
                                   compare_position);
        if (found != NULL) {
            *param_out = (struct lifted_param){.literal_no = (unsigned)(found - l->positions),
                                               .is_negated = sign_size == 1};
            return sign_size == 0 || follows_minus(l->text, literal_at(l->lifted, &l->shape,
                                                                       param_out->literal_no));
        }
    }
    return false;
}

static unsigned
find_leader(const struct lifted *lifted, unsigned no)
{
    while (lifted->literals[no].leader_no != no) {
        no = lifted->literals[no].leader_no;
    }
    return no;
}

static void
add_use(struct lifter *l, unsigned literal_no, enum literal_use use)
{
    struct lifted_literal *leader = &l->lifted->literals[find_leader(l->lifted, literal_no)];
    leader->use = MAX(leader->use, use);
}

/* Equal values stay equal in other texts if they are spelled alike. */
static void
follow_match(struct lifter *l, const struct literal_match *match)
{
    struct lifted_param a, b;
    const bool has_a = find_literal(l, match->positions[0], &a);
    const bool has_b = find_literal(l, match->positions[1], &b);
    if (has_a && has_b && a.is_negated == b.is_negated &&
        slice_equal(spelling(l->text, literal_at(l->lifted, &l->shape, a.literal_no)),
                    spelling(l->text, literal_at(l->lifted, &l->shape, b.literal_no)))) {
        const unsigned of_a = find_leader(l->lifted, a.literal_no);
        const unsigned of_b = find_leader(l->lifted, b.literal_no);
        struct lifted_literal *follower = &l->lifted->literals[MAX(of_a, of_b)];
        follower->leader_no = MIN(of_a, of_b);
        add_use(l, follower->leader_no, follower->use);
        return;
    }
    if (has_a) {
        add_use(l, a.literal_no, LITERAL_FIXED);
    }
    if (has_b) {
        add_use(l, b.literal_no, LITERAL_FIXED);
    }
}

/* literal_visit_fn. A literal is fixed unless read_param() gives what the binder has read. */
static void
note_use(void *arg, struct expr *constant, enum literal_use use)
{
    struct lifter *l = arg;
    struct lifted_param param;
    struct expr read = *constant;
    if (!find_literal(l, constant->position, &param)) {
        return;
    }
    param.expr = constant;
    const bool differs =
        use == LITERAL_FREE &&
        !(read_param(l->cx, &param, l->text, literal_at(l->lifted, &l->shape, param.literal_no),
                     &read.constant) &&
          expr_equal(&read, constant));
    add_use(l, param.literal_no, differs ? LITERAL_FIXED : use);
}

static void
keep_constant(struct lifter *l, unsigned literal_no)
{
    l->lifted->literals[literal_no].fixed =
        spelling(l->text, literal_at(l->lifted, &l->shape, literal_no));
}

/* Gives a fixed spelling to each leader that is to stay a constant. */
static void
choose_params(struct lifter *l, const struct lift_request *request)
{
    for (unsigned i = 0; i < l->lifted->literal_count; i++) {
        struct lifted_literal *literal = &l->lifted->literals[i];
        literal->leader_no = find_leader(l->lifted, i);
        literal->use = literal->use == LITERAL_UNUSED ? LITERAL_FIXED : literal->use;
        const bool may_lift = literal->use == LITERAL_STEERS ||
                              (literal->use == LITERAL_COUNTS && request->opens_counts);
        const bool has_varied =
            request->varied != NULL && request->varied[l->lifted->first_no + i];
        if (literal->use != LITERAL_FREE && !(may_lift && has_varied)) {
            keep_constant(l, i);
        }
    }
}

/* Returns false unless the constant is to become a parameter. That is named by its leader. */
static bool
find_param(const struct lifter *l, const struct expr *expr, struct lifted_param *param_out)
{
    if (expr->kind != EXPR_CONST || !find_literal(l, expr->position, param_out)) {
        return false;
    }
    param_out->expr = (struct expr *)expr;
    param_out->literal_no = l->lifted->literals[param_out->literal_no].leader_no;
    return l->lifted->literals[param_out->literal_no].fixed.size == 0;
}

/* key_literal_search.is_wanted */
static bool
is_steering_param(void *arg, const struct expr *constant)
{
    const struct lifter *l = arg;
    struct lifted_param param;
    return find_param(l, constant, &param) &&
           l->lifted->literals[param.literal_no].use != LITERAL_FREE;
}

/* key_literal_search.visit. The key's value stays a constant, and all others share a plan. */
static void
note_key(void *arg, struct expr *constant, const struct expr *of_key)
{
    struct lifter *l = arg;
    struct lifted_param param;
    if (!find_param(l, constant, &param) || (of_key != NULL && of_key->constant.is_null)) {
        return;
    }
    if (of_key == NULL || of_key->type != constant->type ||
        expr_same_values(constant, of_key)) {
        keep_constant(l, param.literal_no);
        return;
    }
    for (const struct lifted_key *key = l->lifted->keys; key != NULL; key = key->next) {
        if (key->param.expr == constant && expr_same_values(&key->constant, of_key)) {
            return;
        }
    }
    struct lifted_key *key = arena_new(l->cx->arena, struct lifted_key);
    *key = (struct lifted_key){l->lifted->keys, param, *constant};
    key->constant.constant = of_key->constant;
    if (constant->type->physical == PHYSICAL_BYTES) {
        key->constant.constant.bytes = arena_copy(l->cx->arena, of_key->constant.bytes);
    }
    l->lifted->keys = key;
}

/* Constants that were equal get one parameter, so the planner still finds them equal. */
static unsigned
param_no_for(struct lifter *l, const struct lifted_param *wanted)
{
    const struct lifted_param *params = (const void *)l->params.data;
    unsigned *last_no = &l->last_param_no[wanted->literal_no];
    for (unsigned no = *last_no; no > 0; no = params[no - 1].earlier_no) {
        const struct lifted_param *param = &params[no - 1];
        if (param->is_negated == wanted->is_negated &&
            param->expr->type == wanted->expr->type &&
            param->expr->typmod == wanted->expr->typmod) {
            return no;
        }
    }
    struct lifted_param added = *wanted;
    added.earlier_no = *last_no;
    buf_append(&l->params, &added, sizeof(added));
    buf_append(&l->values, &wanted->expr->constant, sizeof(struct value));
    return *last_no = ++l->lifted->count;
}

/* expr_visit_fn */
static void
lift(void *arg, struct expr *expr, unsigned depth)
{
    UNUSED(depth);
    struct lifter *l = arg;
    struct lifted_param param;
    if (!find_param(l, expr, &param)) {
        return;
    }
    const unsigned param_no = param_no_for(l, &param);
    struct lifted_node *node = arena_new(l->cx->arena, struct lifted_node);
    *node = (struct lifted_node){l->lifted->nodes, expr};
    l->lifted->nodes = node;
    expr->kind = EXPR_PARAM;
    expr->constant = (struct value){0};
    expr->param_no = param_no;
}

static void
place_literals(struct lifter *l, const struct lift_request *request)
{
    l->lifted->first_no = shape_count_before(&l->shape, request->offset);
    l->lifted->literal_count =
        shape_count_before(&l->shape, request->offset + request->size) - l->lifted->first_no;
    const unsigned literal_count = l->lifted->literal_count;
    l->positions = arena_array(l->cx->arena, int, literal_count);
    l->last_param_no = arena_array(l->cx->arena, unsigned, literal_count);
    l->lifted->literals = arena_array(l->cx->arena, struct lifted_literal, literal_count);
    int position = 1;
    for (unsigned i = 0, at = 0; i < literal_count; i++) {
        for (; at < literal_at(l->lifted, &l->shape, i)->offset; at++) {
            position += ((uint8_t)l->text[at] & 0xc0) != 0x80;
        }
        l->positions[i] = position;
        l->lifted->literals[i].leader_no = i;
    }
}

struct lifted *
lifted_make(struct sql_context *cx, const struct lift_request *request)
{
    struct lifted *lifted = arena_new(cx->arena, struct lifted);
    struct lifter l = {.cx = cx, .text = request->text, .lifted = lifted};
    const bool has_shape = shape_read(slice_from_text(l.text), &l.shape);
    ASSERT(has_shape);
    place_literals(&l, request);
    literal_matches_add_repeats(request->matches, request->query);
    for (const struct literal_match *one = request->matches->first; one != NULL;
         one = one->next) {
        follow_match(&l, one);
    }
    query_each_literal(request->query, note_use, &l);
    choose_params(&l, request);
    query_each_key_literal(cx, request->query,
                           &(struct key_literal_search){is_steering_param, note_key, &l});
    query_walk(request->query, 0, lift, &l);
    lifted->params = arena_array(cx->arena, struct lifted_param, lifted->count);
    lifted->values = arena_array(cx->arena, struct value, lifted->count);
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
    for (const struct lifted_node *node = lifted->nodes; node != NULL; node = node->next) {
        node->expr->kind = EXPR_CONST;
        node->expr->constant = lifted->values[node->expr->param_no - 1];
    }
}

/* ---- other texts ---- */

/* Is literal `no` spelled as its leader in the same text, or as the plan has it? */
static bool
literal_fits(const struct lifted *lifted, const char *text, const struct shape *shape,
             unsigned no)
{
    const unsigned leader_no = lifted->literals[no].leader_no;
    const struct slice fixed = lifted->literals[leader_no].fixed;
    return (fixed.size == 0 && leader_no == no) ||
           slice_equal(fixed.size > 0 ? fixed
                                      : spelling(text, literal_at(lifted, shape, leader_no)),
                       spelling(text, literal_at(lifted, shape, no)));
}

static enum literal_use
use_of(const struct lifted *lifted, unsigned no)
{
    return lifted->literals[lifted->literals[no].leader_no].use;
}

static bool
has_value_of_key(const struct sql_context *cx, const struct lifted_key *key, const char *text,
                 const struct shape_literal *literal)
{
    struct arena arena;
    struct sql_context reader = *cx;
    struct expr read = key->constant;
    arena_init(&arena);
    reader.arena = &arena;
    const bool has = read_param(&reader, &key->param, text, literal, &read.constant) &&
                     expr_same_values(&read, &key->constant);
    arena_deinit(&arena);
    return has;
}

enum literal_use
lifted_misfit(const struct sql_context *cx, const struct lifted *lifted, const char *text,
              const struct shape *shape)
{
    enum literal_use worst = LITERAL_UNUSED;
    for (unsigned i = 0; i < lifted->literal_count; i++) {
        if (!literal_fits(lifted, text, shape, i)) {
            worst = MAX(worst, use_of(lifted, i));
        }
    }
    for (const struct lifted_key *key = lifted->keys; key != NULL && worst == LITERAL_UNUSED;
         key = key->next) {
        const unsigned no = key->param.literal_no;
        if (lifted->literals[no].fixed.size == 0 &&
            has_value_of_key(cx, key, text, literal_at(lifted, shape, no))) {
            worst = use_of(lifted, no);
        }
    }
    return worst;
}

uint64_t
lifted_hash_fixed(const struct lifted *lifted, const char *text, const struct shape *shape)
{
    uint64_t hash = 0;
    for (unsigned i = 0; i < lifted->literal_count; i++) {
        if (use_of(lifted, i) >= LITERAL_COUNTS) {
            hash = hash64(spelling(text, literal_at(lifted, shape, i)), hash);
        }
    }
    return hash;
}

void
lifted_note_varied(const struct lifted *lifted, const char *text, const struct shape *shape,
                   bool *varied_io)
{
    for (unsigned i = 0; i < lifted->literal_count; i++) {
        varied_io[lifted->first_no + i] |=
            lifted->literals[lifted->literals[i].leader_no].fixed.size == 0 ||
            !literal_fits(lifted, text, shape, i);
    }
}

struct value *
lifted_read(struct sql_context *cx, const struct lifted *lifted, const char *text,
            const struct shape *shape)
{
    struct value *values = arena_alloc(cx->arena, lifted->count * sizeof(struct value));
    for (unsigned i = 0; i < lifted->count; i++) {
        const struct lifted_param *param = &lifted->params[i];
        if (!read_param(cx, param, text, literal_at(lifted, shape, param->literal_no),
                        &values[i])) {
            return NULL;
        }
    }
    return values;
}
