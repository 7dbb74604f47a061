/* join_hash.c: hash join: the right side is kept in memory by the hash of its keys, the left
 * side is looked up in it a batch at a time. Inner, outer, semi and anti.
 *
 * Picture:  BUILD (all of right) -> PROBE (pairs and unmatched rows, in the order of left)
 *           -> REST (right, full: right rows that nothing matched) -> PART, if any -> BUILD ..
 *           Semi and anti joins give no pairs: after each left batch its rows that matched, or
 *           the others. Without a left row they do not read the right side.
 *
 * When the right side does not fit into memory, both sides go to files in parts by the hash of
 * their keys, and each part is joined like the whole. A part that splitting does not help, as
 * where most rows have one key, is joined in rounds: its left side is read again for each
 * memory full of its right side (join_input.c).
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/exec/gather.h"
#include "sql/exec/join_input.h"

#include <stdatomic.h>
#include <stdlib.h>

enum hash_state { HASH_BUILD, HASH_PROBE, HASH_REST, HASH_PART, HASH_ENDED };

struct hash_join_node {
    struct node node;
    enum hash_state state;
    struct rows rows;    /* right's columns, then the keys */
    unsigned kept_count; /* right's columns: none of them if only the keys are asked */
    struct row_hash hash;
    struct join_input input;
    /* RIGHT, FULL: by row number. Clones set them, too, and have ended before HASH_REST. */
    _Atomic(bool) *right_matched;
    uint32_t rest_next;
    bool has_left;       /* input.left is in hand */
    struct batch *pairs; /* left's columns, then right's; what is given out, but for tests */
    unsigned left_row;
    uint32_t partners[BATCH_ROWS_MAX]; /* by left row: the right row of its next pair */
    bool left_matched[BATCH_ROWS_MAX];
    uint16_t pair_left[BATCH_ROWS_MAX];
    uint32_t pair_right[BATCH_ROWS_MAX];
};

/* A semi or anti join: it gives left rows only. */
static bool
is_test(const struct hash_join_node *join)
{
    enum join_kind kind = join->node.plan->join.kind;
    return kind == JOIN_SEMI || kind == JOIN_ANTI;
}

static bool
gives_all_left(const struct hash_join_node *join)
{
    enum join_kind kind = join->node.plan->join.kind;
    return kind == JOIN_LEFT || kind == JOIN_FULL;
}

static enum status
hash_join_open(struct node *node)
{
    struct hash_join_node *join = (struct hash_join_node *)node;
    const struct plan_node *plan = node->plan;
    struct arena *arena = &node->ex->arena;
    unsigned right_count = plan->right->column_count, key_count = plan->join.key_count;
    unsigned kept_count = is_test(join) && plan->join.on == NULL ? 0 : right_count;
    const struct type **types =
        arena_array(arena, const struct type *, kept_count + key_count + 1);
    memcpy(types, plan->right->types, kept_count * sizeof(*types));
    join_input__key_types(plan, types + kept_count);
    join->kept_count = kept_count;
    rows__init(&join->rows, node->ex, types, kept_count + key_count);
    join_input__init(&join->input, node, types, kept_count);
    join->pairs = &node->out;
    if (is_test(join)) {
        join->pairs = arena_new(arena, struct batch);
        join->pairs->column_count = plan->left->column_count + right_count;
        join->pairs->columns =
            arena_array(arena, struct vector, MAX(join->pairs->column_count, 1U));
    }
    return STATUS_OK;
}

static void
hash_join_close(struct node *node)
{
    struct hash_join_node *join = (struct hash_join_node *)node;
    if (node->right != NULL) { /* else they are borrowed */
        rows__deinit(&join->rows);
        row_hash__deinit(&join->hash);
        memory_free(join->right_matched);
    }
    join_input__deinit(&join->input);
}

static void
forget_right(struct hash_join_node *join)
{
    rows__reset(&join->rows);
    row_hash__reset(&join->hash);
    memory_free(join->right_matched);
    join->right_matched = NULL;
    join->rest_next = 0;
}

static void
hash_join_restart(struct node *node)
{
    struct hash_join_node *join = (struct hash_join_node *)node;
    exec__restart(node->left);
    exec__restart(node->right);
    join_input__reset(&join->input);
    forget_right(join);
    join->state = HASH_BUILD;
    join->has_left = false;
}

/* Rows of the right side in hand to memory; *full_out: there is no more room. */
static enum status
keep_right(struct hash_join_node *join, bool *full_out)
{
    const struct join_batch *right = &join->input.right;
    struct execution *ex = join->node.ex;
    join->rows.hash = &join->hash;
    TRY(rows__append(&join->rows, right->columns, right->row_count));
    for (unsigned i = 0; i < right->row_count; i++) {
        if (!row_hash__add(&join->hash, right->hashes[i])) {
            return sql_out_of_memory(ex->cx);
        }
    }
    /* The columns keep room for a batch in any case, so smaller parts would not free it. */
    bool is_small = join->rows.count < BATCH_ROWS_MAX;
    *full_out =
        spill__is_due(ex, is_small ? join->rows.bytes.used_bytes : join->rows.accounted);
    return STATUS_OK;
}

/* What is in memory, and all that comes, goes to parts. */
static enum status
split(struct hash_join_node *join)
{
    for (uint32_t first = 0; first < join->rows.count; first += BATCH_ROWS_MAX) {
        TRY(join_input__put_off_kept(&join->input, &join->rows, &join->hash, first));
    }
    forget_right(join);
    TRY(join_input__put_off_rest(&join->input, join->has_left));
    join->has_left = false;
    return STATUS_OK;
}

static bool
locks_rows(const struct plan *plan)
{
    bool found = false;
    for (unsigned i = 0; i < plan->lock_count && !found; i++) {
        found = plan->locks[i].mode != TABLE_LOCK_ACCESS_SHARE;
    }
    return found;
}

/* Do the partners of a left row come in the order of the right side, and not in reverse? Locks
 * against the order of scans would invite deadlocks. Where an index finds the rows, PostgreSQL
 * mostly has a nested loop, and applications rely on its order. */
static bool
keeps_right_order(const struct node *node)
{
    return locks_rows(node->ex->plan) || node->plan->right->kind == PLAN_INDEX_SCAN;
}

static enum status
fill_memory(struct hash_join_node *join, bool *full_out)
{
    const struct sql_context *cx = join->node.ex->cx;
    while (!*full_out) {
        TRY(txn_check(cx->txn, cx->diag));
        TRY(join_input__next_right(&join->input));
        if (join->input.right.row_count == 0) {
            break;
        }
        TRY(keep_right(join, full_out));
    }
    return STATUS_OK;
}

/* *split_out: there are parts now, and nothing in memory. */
static enum status
build(struct hash_join_node *join, bool *split_out)
{
    struct node *node = &join->node;
    bool full = false;
    *split_out = false;
    gather__drain(node->right, NULL);
    enum status status = fill_memory(join, &full);
    gather__end_drain(node->right);
    TRY(status);
    if (full && join_input__can_split(&join->input)) {
        *split_out = true;
        return split(join);
    }
    if (keeps_right_order(node)) {
        row_hash__put_oldest_first(&join->hash);
    }
    if (plan_node_gives_all_right(node->plan)) {
        join->right_matched =
            memory_zalloc(MAX(join->rows.count, 1U) * sizeof(*join->right_matched));
        if (join->right_matched == NULL) {
            return sql_out_of_memory(node->ex->cx);
        }
    }
    return join_input__begin_round(&join->input, full);
}

static struct hashed_keys
left_keys(const struct hash_join_node *join)
{
    const struct join_batch *left = &join->input.left;
    return (struct hashed_keys){.columns = left->keys,
                                .column_count = join->node.plan->join.key_count,
                                .row_count = left->row_count,
                                .hashes = left->hashes,
                                .first_column = join->kept_count};
}

/* The first partner of each left row. A key with a NULL has none. */
static enum status
find_partners(struct hash_join_node *join)
{
    struct hashed_keys keys = left_keys(join);
    TRY(row_hash__find(&join->hash, &join->rows, &keys, join->partners));
    for (unsigned c = 0; c < keys.column_count; c++) {
        for (unsigned i = 0; keys.columns[c].nulls != NULL && i < keys.row_count; i++) {
            if (vector_is_null(&keys.columns[c], i)) {
                join->partners[i] = ROW_NONE;
            }
        }
    }
    return STATUS_OK;
}

/* Is a left row without a match given in its place among the pairs? MERGE and FOR UPDATE then
 * take their locks in the order of the left side. In rounds it is too early to tell. */
static bool
keeps_unmatched_in_place(const struct hash_join_node *join)
{
    return gives_all_left(join) && !join_input__has_rounds(&join->input);
}

static bool
has_matched(const struct hash_join_node *join, uint32_t right)
{
    return atomic_load_explicit(&join->right_matched[right], memory_order_relaxed);
}

/* Pairs with equal keys, as many as fit into a batch. A test needs one good pair for a row. */
static unsigned
collect_pairs(struct hash_join_node *join)
{
    struct hashed_keys keys = left_keys(join);
    const struct plan_node *plan = join->node.plan;
    const bool drops = exec__drops_pairs(&join->node);
    bool tests = is_test(join) || (drops && gives_all_left(join));
    bool first_only = tests && plan->join.on == NULL;
    /* Whoever has marked a right row also marks the later ones with its key. */
    bool marks_by_key = drops && !tests && plan->join.on == NULL;
    bool reserves = keeps_unmatched_in_place(join);
    unsigned count = 0, row = join->left_row;
    unsigned room = plan->join.is_paced ? 1 : BATCH_ROWS_MAX;
    while (row < keys.row_count && room > 0) {
        uint32_t partner = join->partners[row];
        if (partner == ROW_NONE || (tests && join->left_matched[row]) ||
            (marks_by_key && has_matched(join, partner))) {
            room -= reserves && (count == 0 || join->pair_left[count - 1] != row);
            row++;
            continue;
        }
        room--;
        join->pair_left[count] = (uint16_t)row;
        join->pair_right[count++] = partner;
        join->partners[row] =
            first_only ? ROW_NONE
                       : row_hash__find_next(&join->hash, &join->rows, &keys, row, partner);
    }
    join->left_row = row;
    return count;
}

/* `count` pairs as a batch; pair_right may hold ROW_NONE. */
static void
make_batch(struct hash_join_node *join, unsigned count)
{
    struct node *node = &join->node;
    unsigned left_count = node->plan->left->column_count;
    struct arena *arena = &node->scratch.arena;
    const bool *is_read = node->plan->join.is_read;
    for (unsigned i = 0; i < join->pairs->column_count; i++) {
        struct vector *column = &join->pairs->columns[i];
        if (is_read != NULL && !is_read[i]) {
            const struct type *type = i < left_count ? node->plan->left->types[i]
                                                     : node->plan->right->types[i - left_count];
            vector_set_constant(column, type, &(struct value){.is_null = true}, arena);
        } else if (i < left_count) {
            vector__gather(column, &join->input.left.columns[i], join->pair_left, count, arena);
        } else {
            rows__gather(&join->rows, i - left_count, join->pair_right, count, column, arena);
        }
    }
    join->pairs->row_count = count;
}

static enum status
filter_pairs(struct hash_join_node *join, unsigned *count)
{
    struct node *node = &join->node;
    if (node->plan->join.on == NULL || *count == 0) {
        return STATUS_OK;
    }
    uint16_t *rows = arena_alloc(&node->scratch.arena, *count * sizeof(*rows));
    unsigned kept;
    TRY(exec__select_good_rows(node, node->plan->join.on, join->pairs, &node->scratch.arena,
                               rows, &kept));
    if (join->pairs->row_count < *count) { /* the left side ends at the pair that has failed */
        TRY(join_input__is_on_part(&join->input) ? exec__report_failure(node) : STATUS_OK);
        join->left_row = join->input.left.row_count = join->pair_left[join->pairs->row_count];
        node->is_cut = true;
    }
    for (unsigned i = 0; i < kept; i++) {
        join->pair_left[i] = join->pair_left[rows[i]];
        join->pair_right[i] = join->pair_right[rows[i]];
    }
    *count = kept;
    return STATUS_OK;
}

/* A mark is written only once, so that the cores can share its cache line. */
static void
note_matches(struct hash_join_node *join, unsigned count)
{
    for (unsigned i = 0; i < count; i++) {
        join->left_matched[join->pair_left[i]] = true;
        if (join->right_matched != NULL && !has_matched(join, join->pair_right[i])) {
            atomic_store_explicit(&join->right_matched[join->pair_right[i]], true,
                                  memory_order_relaxed);
        }
    }
}

/* Puts the unmatched among the left rows from `first` to left_row between the `count` pairs,
 * where collect_pairs() has left room. Gives the new count. */
static unsigned
insert_unmatched(struct hash_join_node *join, unsigned first, unsigned count)
{
    unsigned total = count;
    for (unsigned row = first; row < join->left_row; row++) {
        total += !join->left_matched[row];
    }
    for (unsigned to = total, row = join->left_row; to > count; to--) {
        while (join->left_matched[row - 1]) {
            row--;
        }
        bool is_pair = count > 0 && join->pair_left[count - 1] >= row;
        count -= is_pair;
        join->pair_left[to - 1] = is_pair ? join->pair_left[count] : (uint16_t)--row;
        join->pair_right[to - 1] = is_pair ? join->pair_right[count] : ROW_NONE;
    }
    return total;
}

/* The rows of the left batch that matched, or of an anti join the others. */
static void
give_tested(struct hash_join_node *join)
{
    struct node *node = &join->node;
    bool wanted = node->plan->join.kind == JOIN_SEMI;
    unsigned count = 0;
    for (unsigned i = 0; i < join->input.left.row_count; i++) {
        if (join->left_matched[i] == wanted) {
            join->pair_left[count++] = (uint16_t)i;
        }
    }
    for (unsigned i = 0; i < node->plan->column_count; i++) {
        vector__gather(&node->out.columns[i], &join->input.left.columns[i], join->pair_left,
                       count, &node->scratch.arena);
    }
    node->out.row_count = count;
}

static enum status
next_left(struct hash_join_node *join)
{
    TRY(join_input__next_left(&join->input));
    join->has_left = join->input.left.row_count > 0;
    return STATUS_OK;
}

static enum status
begin_left(struct hash_join_node *join)
{
    join->left_row = 0;
    TRY(find_partners(join));
    join_input__load_matches(&join->input, join->left_matched);
    return STATUS_OK;
}

/* What a left batch gives after its pairs. In rounds but the last it is too early for that. */
static void
end_left(struct hash_join_node *join)
{
    join->has_left = false;
    if (!join_input__store_matches(&join->input, join->left_matched)) {
        return;
    }
    if (is_test(join)) {
        give_tested(join);
    } else if (gives_all_left(join) && !keeps_unmatched_in_place(join)) {
        make_batch(join, insert_unmatched(join, 0, 0));
    }
}

/* Some pairs, or none yet. What is given out may borrow from the left batch, which stays until
 * the next call asks for another. */
static enum status
probe(struct hash_join_node *join)
{
    struct node *node = &join->node;
    if (!join->has_left) {
        TRY(next_left(join));
        if (!join->has_left) {
            join->state = node->is_shared                         ? HASH_ENDED
                          : plan_node_gives_all_right(node->plan) ? HASH_REST
                                                                  : HASH_PART;
            return STATUS_OK;
        }
        TRY(begin_left(join));
    }
    if (join->left_row == join->input.left.row_count) {
        end_left(join);
        return STATUS_OK;
    }
    unsigned first = join->left_row, found = collect_pairs(join), kept = found;
    bool filters = node->plan->join.on != NULL;
    TRY(waiter_report_work(node->ex->cx->diag));
    if (filters) {
        make_batch(join, found);
    }
    TRY(filter_pairs(join, &kept));
    note_matches(join, kept);
    kept = exec__drops_pairs(node) ? 0 : kept;
    unsigned count =
        keeps_unmatched_in_place(join) ? insert_unmatched(join, first, kept) : kept;
    if (!is_test(join) && !(filters && kept == found && count == found)) {
        make_batch(join, count);
    }
    return STATUS_OK;
}

static void
give_rest(struct hash_join_node *join)
{
    struct node *node = &join->node;
    unsigned left_count = node->plan->left->column_count, count = 0;
    while (join->rest_next < join->rows.count && count < BATCH_ROWS_MAX) {
        if (!has_matched(join, join->rest_next)) {
            join->pair_right[count++] = join->rest_next;
        }
        join->rest_next++;
    }
    struct arena *arena = &node->scratch.arena;
    for (unsigned i = 0; i < left_count; i++) {
        vector_set_constant(&node->out.columns[i], node->plan->types[i],
                            &(struct value){.is_null = true}, arena);
    }
    for (unsigned i = left_count; i < node->plan->column_count; i++) {
        rows__gather(&join->rows, i - left_count, join->pair_right, count,
                     &node->out.columns[i], arena);
    }
    node->out.row_count = count;
    if (join->rest_next == join->rows.count) {
        join->state = HASH_PART;
    }
}

static enum status
start(struct hash_join_node *join)
{
    enum join_kind kind = join->node.plan->join.kind;
    bool is_split;
    bool right_waits = is_test(join) || join->node.plan->join.waiting == JOIN_SIDE_RIGHT;
    if (right_waits && !join_input__is_on_part(&join->input)) {
        TRY(next_left(join));
        if (!join->has_left) {
            join->state = HASH_ENDED;
            return STATUS_OK;
        }
    }
    TRY(build(join, &is_split));
    if (is_split || (join->rows.count == 0 && kind != JOIN_ANTI && !gives_all_left(join) &&
                     !join_input__has_rounds(&join->input))) {
        join->state = HASH_PART; /* nothing will match: left is not read */
        join->has_left = false;
        return STATUS_OK;
    }
    join->state = HASH_PROBE;
    if (join->has_left) {
        TRY(begin_left(join));
    }
    return STATUS_OK;
}

/* The next round of this part, or the next part. */
static enum status
go_on(struct hash_join_node *join)
{
    bool any;
    forget_right(join);
    TRY(join_input__go_on(&join->input, &any));
    join->state = any ? HASH_BUILD : HASH_ENDED;
    return STATUS_OK;
}

static enum status
hash_join_next(struct node *node, struct batch **batch_out)
{
    struct hash_join_node *join = (struct hash_join_node *)node;
    node->out.row_count = 0;
    while (node->out.row_count == 0 && join->state != HASH_ENDED) {
        TRY(txn_check(node->ex->cx->txn, node->ex->cx->diag));
        scratch__reset(&node->scratch);
        if (join->state == HASH_BUILD) {
            TRY(start(join));
        } else if (join->state == HASH_PROBE) {
            TRY(probe(join));
        } else if (join->state == HASH_REST) {
            give_rest(join);
        } else {
            TRY(go_on(join));
        }
    }
    *batch_out = node->out.row_count > 0 ? &node->out : NULL;
    return STATUS_OK;
}

static bool
hash_join_is_built(const struct node *node)
{
    const struct hash_join_node *join = (const struct hash_join_node *)node;
    return join->state == HASH_PROBE && !join_input__is_on_part(&join->input);
}

static void
hash_join_borrow(struct node *node, const struct node *model)
{
    struct hash_join_node *join = (struct hash_join_node *)node;
    join->rows = ((const struct hash_join_node *)model)->rows;
    join->hash = ((const struct hash_join_node *)model)->hash;
    join->right_matched = ((const struct hash_join_node *)model)->right_matched;
    join->rows.ex = node->ex;
}

static void
hash_join_resume(struct node *node)
{
    ((struct hash_join_node *)node)->state = HASH_PROBE;
}

const struct node_ops exec__hash_join_ops = {.size = sizeof(struct hash_join_node),
                                             .open = hash_join_open,
                                             .restart = hash_join_restart,
                                             .next = hash_join_next,
                                             .close = hash_join_close,
                                             .is_built = hash_join_is_built,
                                             .borrow = hash_join_borrow,
                                             .resume = hash_join_resume};
