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

/* A compared constant (free_literals.h). */
struct lifted_apart {
    struct expr *expr; /* a parameter, if it is lifted */
    struct value value;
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
    return !value_gives_notice(&source) &&
           value_read(cx, &source, cx->arena, value_out, &ignored) == STATUS_OK &&
           value_apply_typmod(type, typmod, false, value_out, cx->arena, &ignored) == STATUS_OK;
}

/* It ignores the types, because expr_equal() looks through a cast from varchar to text. */
static int
compare_apart(const void *one, const void *other)
{
    const struct lifted_apart *a = one, *b = other;
    const enum physical physical = a->expr->type->physical;
    if (physical != b->expr->type->physical) {
        return (int)physical - (int)b->expr->type->physical;
    }
    return physical == PHYSICAL_BYTES
               ? slice_compare(a->value.bytes, b->value.bytes)
               : memcmp(a->value.wide, b->value.wide, physical_size(physical));
}

/* ---- lifting ---- */

struct lifter {
    struct sql_context *cx;
    const char *text;
    struct shape shape;
    int *positions;          /* of each literal, in characters from 1 */
    unsigned *last_param_no; /* of each leader; 0: it has none yet */
    struct buf params, values;
    struct buf compared; /* struct lifted_apart, in the order of their values */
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

static enum literal_use
use_so_far(const struct lifter *l, unsigned literal_no)
{
    return l->lifted->literals[find_leader(l->lifted, literal_no)].use;
}

/* Returns false unless they are spelled alike. Only then do they stay equal in other texts. */
static bool
unite(struct lifter *l, const struct lifted_param *a, const struct lifted_param *b)
{
    if (a->is_negated != b->is_negated ||
        !slice_equal(spelling(l->text, literal_at(l->lifted, &l->shape, a->literal_no)),
                     spelling(l->text, literal_at(l->lifted, &l->shape, b->literal_no)))) {
        return false;
    }
    const unsigned of_a = find_leader(l->lifted, a->literal_no);
    const unsigned of_b = find_leader(l->lifted, b->literal_no);
    struct lifted_literal *follower = &l->lifted->literals[MAX(of_a, of_b)];
    follower->leader_no = MIN(of_a, of_b);
    add_use(l, follower->leader_no, follower->use);
    return true;
}

static void
follow_match(struct lifter *l, const struct literal_match *match)
{
    struct lifted_param a, b;
    const bool has_a = find_literal(l, match->positions[0], &a);
    const bool has_b = find_literal(l, match->positions[1], &b);
    if (has_a && has_b && unite(l, &a, &b)) {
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
    if (literal_has_names(constant->type)) { /* a parameter costs a look-up for each text */
        add_use(l, param.literal_no, LITERAL_STEERS);
    }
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
    if (of_key == NULL || of_key->type != constant->type || literal_has_names(constant->type) ||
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

static bool
is_same_param(const struct lifted_param *a, const struct lifted_param *b)
{
    return a->literal_no == b->literal_no && a->is_negated == b->is_negated &&
           a->expr->type == b->expr->type && a->expr->typmod == b->expr->typmod;
}

/* Constants that were equal get one parameter, so the planner still finds them equal. */
static unsigned
param_no_for(struct lifter *l, const struct lifted_param *wanted)
{
    const struct lifted_param *params = (const void *)l->params.data;
    unsigned *last_no = &l->last_param_no[wanted->literal_no];
    for (unsigned no = *last_no; no > 0; no = params[no - 1].earlier_no) {
        if (is_same_param(&params[no - 1], wanted)) {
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
    l->lifted->has_names |= literal_has_names(expr->type);
    expr->kind = EXPR_PARAM;
    expr->constant = (struct value){0};
    expr->param_no = param_no;
}

/* ---- compared constants: equal ones stay equal, and the others stay apart ---- */

static size_t
compared_count(const struct lifter *l)
{
    return l->compared.size / sizeof(struct lifted_apart);
}

/* `constants` has pointers. A literal is not united with one that is less free. */
static void
unite_compared(struct lifter *l, const struct buf *constants)
{
    struct expr *const *exprs = (const void *)constants->data;
    for (size_t i = 0; i < constants->size / sizeof(struct expr *); i++) {
        const struct lifted_apart one = {exprs[i], exprs[i]->constant};
        if (!one.value.is_null) {
            buf_append(&l->compared, &one, sizeof(one));
        }
    }
    struct lifted_apart *all = (void *)l->compared.data;
    if (compared_count(l) > 1) {
        qsort(all, compared_count(l), sizeof(*all), compare_apart);
    }
    for (size_t i = 1; i < compared_count(l); i++) {
        struct lifted_param a, b;
        if (compare_apart(&all[i - 1], &all[i]) == 0 &&
            find_literal(l, all[i - 1].expr->position, &a) &&
            find_literal(l, all[i].expr->position, &b) &&
            use_so_far(l, a.literal_no) == use_so_far(l, b.literal_no)) {
            (void)unite(l, &a, &b);
        }
    }
}

/* Equal constants that would not be one parameter stay constants. Returns whether any did. */
static bool
keep_equal_constants(struct lifter *l, const struct lifted_apart *equal, size_t count)
{
    struct lifted_param first, other;
    bool are_one = find_param(l, equal[0].expr, &first), keeps = false;
    for (size_t i = 1; are_one && i < count; i++) {
        are_one = find_param(l, equal[i].expr, &other) && is_same_param(&first, &other);
    }
    for (size_t i = 0; !are_one && i < count; i++) {
        if (find_param(l, equal[i].expr, &other)) {
            keep_constant(l, other.literal_no);
            keeps = true;
        }
    }
    return keeps;
}

/* Lists one constant for each value. Returns false if that has to be done again, because a
 * literal has ceased to be a parameter, and may be a constant of another type, too. */
static bool
list_apart(struct lifter *l)
{
    const struct lifted_apart *all = (const void *)l->compared.data;
    struct lifted_param ignored;
    unsigned count = 0;
    bool is_final = true, has_param = false;
    for (size_t first = 0, end = 0; first < compared_count(l); first = end) {
        while (end < compared_count(l) && compare_apart(&all[first], &all[end]) == 0) {
            end++;
        }
        is_final &= !keep_equal_constants(l, &all[first], end - first);
        has_param |= find_param(l, all[first].expr, &ignored);
        l->lifted->apart[count++] = all[first];
    }
    l->lifted->apart_count = has_param && count > 1 ? count : 0;
    return is_final;
}

/* ---- a statement ---- */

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
    struct buf constants = BUF_EMPTY;
    query_each_literal(request->query, note_use, &l, &constants);
    unite_compared(&l, &constants);
    buf_deinit(&constants);
    choose_params(&l, request);
    query_each_key_literal(cx, request->query,
                           &(struct key_literal_search){is_steering_param, note_key, &l});
    lifted->apart = arena_array(cx->arena, struct lifted_apart, compared_count(&l));
    while (!list_apart(&l)) {
    }
    buf_deinit(&l.compared);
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

static bool
all_differ(struct lifted_apart *all, unsigned count)
{
    qsort(all, count, sizeof(*all), compare_apart);
    bool differ = true;
    for (unsigned i = 1; differ && i < count; i++) {
        differ = compare_apart(&all[i - 1], &all[i]) != 0;
    }
    return differ;
}

/* A value that cannot be read is left to lifted_read(), and a name to lifted_find_names(). */
static bool
stay_apart(const struct sql_context *cx, const struct lifted *lifted, const char *text,
           const struct shape *shape)
{
    struct arena arena;
    struct sql_context reader = *cx;
    arena_init(&arena);
    reader.arena = &arena;
    struct lifted_apart *all = arena_array(&arena, struct lifted_apart, lifted->apart_count);
    unsigned count = 0;
    for (unsigned i = 0; i < lifted->apart_count; i++) {
        const struct expr *expr = lifted->apart[i].expr;
        const struct lifted_param *param =
            expr->kind == EXPR_PARAM ? &lifted->params[expr->param_no - 1] : NULL;
        all[count] = lifted->apart[i];
        count += param == NULL ||
                 (!literal_has_names(expr->type) &&
                  read_param(&reader, param, text, literal_at(lifted, shape, param->literal_no),
                             &all[count].value));
    }
    const bool stay = all_differ(all, count);
    arena_deinit(&arena);
    return stay;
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
    return worst == LITERAL_UNUSED && lifted->apart_count > 0 &&
                   !stay_apart(cx, lifted, text, shape)
               ? LITERAL_STEERS
               : worst;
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
        if (literal_has_names(param->expr->type)) {
            values[i] = (struct value){.is_null = true};
        } else if (!read_param(cx, param, text, literal_at(lifted, shape, param->literal_no),
                               &values[i])) {
            return NULL;
        }
    }
    return values;
}

static bool
are_apart(const struct lifted *lifted, const struct value *values, struct arena *arena)
{
    struct lifted_apart *all = arena_array(arena, struct lifted_apart, lifted->apart_count);
    for (unsigned i = 0; i < lifted->apart_count; i++) {
        all[i] = lifted->apart[i];
        if (all[i].expr->kind == EXPR_PARAM) {
            all[i].value = values[all[i].expr->param_no - 1];
        }
    }
    return all_differ(all, lifted->apart_count);
}

/* An open portal may still read the values that were there. */
bool
lifted_find_names(struct sql_context *cx, const struct lifted *lifted, const char *text,
                  const struct shape_literal *literals, const struct value **values_io)
{
    const struct arena_mark start = arena_mark(cx->arena);
    struct value *values = arena_array(cx->arena, struct value, lifted->count);
    bool are_valid = true, are_new = false;
    for (unsigned i = 0; are_valid && i < lifted->count; i++) {
        const struct lifted_param *param = &lifted->params[i];
        const struct lifted_apart old = {param->expr, (*values_io)[i]};
        values[i] = old.value;
        if (literal_has_names(param->expr->type)) {
            are_valid = read_param(cx, param, text,
                                   &literals[lifted->first_no + param->literal_no], &values[i]);
            are_new |=
                are_valid &&
                (old.value.is_null ||
                 compare_apart(&old, &(struct lifted_apart){param->expr, values[i]}) != 0);
        }
    }
    are_valid = are_valid && (lifted->apart_count == 0 || are_apart(lifted, values, cx->arena));
    if (are_valid && are_new) {
        *values_io = values;
    } else {
        arena_rewind(cx->arena, start);
    }
    return are_valid;
}
