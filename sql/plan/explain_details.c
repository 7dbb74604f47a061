/* explain_details.c: the lines below an operator: its columns, keys, conditions and pages.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/catalog/objects/foreign.h"
#include "sql/catalog/rows/change.h"
#include "sql/plan/explain_internal.h"
#include "sql/plan/prune.h"

struct text_list {
    unsigned count, capacity;
    const char **items;
};

static void
add_text(struct explainer *e, struct text_list *list, const char *text)
{
    if (list->count == list->capacity) {
        list->capacity = 2 * list->capacity + 4;
        const char **grown = arena_array(e->cx->arena, const char *, list->capacity);
        if (list->count > 0) {
            memcpy(grown, list->items, list->count * sizeof(*grown));
        }
        list->items = grown;
    }
    list->items[list->count++] = text;
}

static void
add_comparison(struct explainer *e, struct text_list *list, const char *left, const char *sign,
               const char *right)
{
    add_text(e, list, arena_printf(e->cx->arena, "(%s %s %s)", left, sign, right));
}

/* Adds the parts of an AND, except for those in `shown`. */
static void
add_conditions(struct explainer *e, struct text_list *list, const struct px *px,
               const struct explain_row *row, const struct text_list *shown)
{
    if (px == NULL || !explain__proceed(e, 0)) {
        return;
    }
    if (px->kind == EXPR_AND) {
        for (unsigned i = 0; i < px->arg_count; i++) {
            add_conditions(e, list, px->args[i], row, shown);
        }
        return;
    }
    const char *text = explain__scalar(e, px, row);
    for (unsigned i = 0; i < shown->count; i++) {
        if (strcmp(shown->items[i], text) == 0) {
            return;
        }
    }
    add_text(e, list, text);
}

static const char *
joined(struct explainer *e, const char **items, unsigned count, const char *between)
{
    const char *text = explain__join(e, items, count, between);
    return count == 1 ? text : arena_printf(e->cx->arena, "(%s)", text);
}

static void
write_conditions(struct explainer *e, const char *name, const struct text_list *list)
{
    if (list->count > 0) {
        explain_text(e->out, name, joined(e, list->items, list->count, " AND "));
    }
}

static const char *
index_key(struct explainer *e, const struct plan_node *node, unsigned no)
{
    if (node->kind == PLAN_TID_SCAN) {
        return explain__column(e, explain__alias(node), "ctid", e->options->verbose);
    }
    uint16_t column_no = node->scan.index->storage.columns[no].column_no;
    if (column_no != COLUMN_COMPUTED) {
        return explain__column(e, explain__alias(node),
                               node->scan.table->columns[column_no].name, e->options->verbose);
    }
    struct buf text = BUF_EMPTY;
    struct sql_context cx = *e->cx;
    cx.shows_all_args = true;
    if (e->status == STATUS_OK) {
        e->status =
            catalog_index_column(&cx, node->scan.table, node->scan.index, no, false, &text);
    }
    /* A definition has one more pair of parentheses around all but calls. */
    size_t cut = text.size > 2 && text.data[0] == '(';
    const char *key =
        text.size == 0 ? "" : arena_strndup(e->cx->arena, text.data + cut, text.size - 2 * cut);
    buf_deinit(&text);
    return key;
}

static const char *
row_text(struct explainer *e, const struct text_list *fields)
{
    const char *text = explain__join(e, fields->items, fields->count, ", ");
    return fields->count == 1 ? text : arena_printf(e->cx->arena, "ROW(%s)", text);
}

static void
add_index_side(struct explainer *e, struct text_list *list, const struct plan_node *node,
               const struct index_side *side, const char *sign)
{
    struct text_list keys = {0}, values = {0};
    for (unsigned i = 0; i < side->count; i++) {
        add_text(e, &keys, index_key(e, node, node->scan.bounds->equal_count + i));
        add_text(e, &values, explain__scalar(e, side->values[i], &(struct explain_row){0}));
    }
    if (side->count > 0) {
        add_comparison(e, list, row_text(e, &keys), sign, row_text(e, &values));
    }
}

static const char *
terms_text(struct explainer *e, const struct text_list *terms, const char *between)
{
    const char *text = explain__join(e, terms->items, terms->count, between);
    return terms->count == 1 ? text : arena_printf(e->cx->arena, "(%s)", text);
}

static void
add_index_range(struct explainer *e, struct text_list *list, const struct plan_node *node,
                const struct index_side *low, const struct index_side *high)
{
    add_index_side(e, list, node, low, low->inclusive ? ">=" : ">");
    add_index_side(e, list, node, high, high->inclusive ? "<=" : "<");
}

static void
add_index_arms(struct explainer *e, struct text_list *list, const struct plan_node *node)
{
    const struct index_bounds *bounds = node->scan.bounds;
    struct text_list arms = {0};
    for (unsigned i = 0; i < bounds->arm_count; i++) {
        const struct index_arm *arm = &bounds->arms[i];
        const struct explain_row row = {.rest = index_key(e, node, bounds->equal_count)};
        struct text_list terms = {0};
        if (arm->list != NULL) {
            add_text(e, &terms, explain__scalar(e, arm->list, &row));
        }
        add_index_range(e, &terms, node, &arm->low, &arm->high);
        add_text(e, &arms, terms_text(e, &terms, " AND "));
    }
    if (arms.count > 0) {
        add_text(e, list, terms_text(e, &arms, " OR "));
    }
}

static void
write_index_bounds(struct explainer *e, const struct plan_node *node, struct text_list *list)
{
    const struct index_bounds *bounds = node->scan.bounds;
    const bool is_tid = node->kind == PLAN_TID_SCAN;
    for (unsigned i = bounds->skips ? 1 : 0; i < bounds->equal_count; i++) {
        const char *key = index_key(e, node, i);
        const struct explain_row row = {.rest = key};
        if (bounds->equal[i] == NULL) {
            add_comparison(e, list, key, "IS", "NULL");
        } else if (lists_have_column(bounds->lists, i)) {
            add_text(e, list, explain__scalar(e, bounds->equal[i], &row));
        } else {
            add_comparison(e, list, key, "=", explain__scalar(e, bounds->equal[i], &row));
        }
    }
    add_index_range(e, list, node, &bounds->low, &bounds->high);
    add_index_arms(e, list, node);
    write_conditions(e, is_tid ? "TID Cond" : "Index Cond", list);
}

static void
write_gin_search(struct explainer *e, const struct plan_node *node)
{
    static const struct explain_row none = {0};
    struct text_list list = {0};
    for (unsigned i = 0; i < node->scan.search->count; i++) {
        const struct gin_condition *condition = &node->scan.search->conditions[i];
        const struct explain_row row = {.rest = index_key(e, node, condition->terms.column)};
        if (condition->is_list) {
            add_text(e, &list, explain__scalar(e, condition->operand, &row));
        } else {
            add_comparison(e, &list, row.rest, condition->sign,
                           explain__scalar(e, condition->operand, &none));
        }
    }
    write_conditions(e, "Index Cond", &list);
}

static struct text_list
as_arms(struct explainer *e, const struct plan_node *node, const struct text_list *keys)
{
    const unsigned *starts = node->join.arm_starts;
    struct text_list arms = {0}, either = {0};
    for (unsigned i = 0; i < node->join.arm_count; i++) {
        add_text(e, &arms,
                 joined(e, keys->items + starts[i], starts[i + 1] - starts[i], " AND "));
    }
    add_text(e, &either, joined(e, arms.items, arms.count, " OR "));
    return either;
}

static void
write_join(struct explainer *e, const struct plan_node *node)
{
    struct explain_row both = {.left = node->left, .right = node->right, .qualified = true};
    struct explain_row right = {.left = node->right, .qualified = true};
    struct text_list keys = {0}, others = {0};
    for (unsigned i = 0; i < node->join.key_count; i++) {
        add_comparison(e, &keys, explain__scalar(e, node->join.left_keys[i], &both), "=",
                       explain__scalar(e, node->join.right_keys[i], &right));
    }
    keys = node->join.arm_count > 0 ? as_arms(e, node, &keys) : keys;
    add_conditions(e, &others, node->join.on, &both, &keys);
    write_conditions(e, plan_node_merges(node) ? "Merge Cond" : "Hash Cond", &keys);
    write_conditions(e, "Join Filter", &others);
}

static void
write_keys(struct explainer *e, const struct plan_node *node, bool qualified)
{
    struct explain_row row = {.left = node->left, .qualified = qualified};
    struct text_list keys = {0};
    const bool is_ordered = node->kind == PLAN_SORT || node->kind == PLAN_SEGMENT ||
                            node->kind == PLAN_MERGE_APPEND;
    for (unsigned i = 0; is_ordered && i < node->sort.key_count; i++) {
        const struct plan_sort_key *key = &node->sort.keys[i];
        add_text(e, &keys,
                 explain__order(e, explain__scalar(e, key->px, &row), key->descending,
                                key->nulls_first));
    }
    for (unsigned i = 0; node->kind == PLAN_AGGREGATE && i < node->aggregate.group_count; i++) {
        add_text(e, &keys, explain__output(e, node, i, qualified));
    }
    if (node->kind == PLAN_DISTINCT && node->distinct.key_count == 0) {
        for (unsigned i = 0; i < node->column_count; i++) {
            add_text(e, &keys, explain__output(e, node, i, qualified));
        }
    }
    const char *name = node->kind == PLAN_SEGMENT ? "Presorted Key"
                       : is_ordered               ? "Sort Key"
                                                  : "Group Key";
    explain_list(e->out, name, keys.items, keys.count);
}

static void
write_conflict(struct explainer *e, const struct plan_node *node)
{
    const struct plan_conflict *conflict = node->modify.conflict;
    const struct table_def *table = node->modify.table;
    struct text_list names = {0};
    for (unsigned i = 0; i < table->index_count; i++) {
        for (unsigned k = 0; k < conflict->arbiter_count; k++) {
            if (conflict->arbiters[k].v == table->indexes[i].id.v) {
                add_text(e, &names, table->indexes[i].name);
            }
        }
    }
    explain_text(e->out, "Conflict Resolution", conflict->updates ? "UPDATE" : "NOTHING");
    explain_list(e->out, "Conflict Arbiter Indexes", names.items, names.count);
}

static void
write_removed(struct explainer *e, const char *name, const struct plan_counts *scan,
              uint64_t removed)
{
    if (removed > 0 || e->out->format != EXPLAIN_TEXT) {
        explain_number(e->out, name, (double)removed / (double)MAX(scan->loops, 1U), 0);
    }
}

static void
write_recheck(struct explainer *e, const struct plan_node *node, struct text_list *list)
{
    const struct gin_search *search = node->scan.search;
    const struct explain_row row = {.left = node, .qualified = e->options->verbose};
    for (unsigned i = 0; i < search->count; i++) {
        add_conditions(e, list, search->conditions[i].recheck, &row, list);
    }
    add_conditions(e, list, search->predicate, &row, list);
    write_conditions(e, "Recheck Cond", list);
    if (e->options->counts != NULL) {
        const struct plan_counts *scan = &e->options->counts[node->no];
        write_removed(e, "Rows Removed by Index Recheck", scan, scan->rows_read - scan->rows);
    }
}

/* NULL: its wrapper has no handler, which a scan reports. */
static const char *
foreign_file(struct explainer *e, const struct plan_node *node)
{
    struct diag ignored = {0};
    struct sql_context quiet = *e->cx;
    struct foreign_file file;
    quiet.diag = &ignored;
    return catalog_foreign_file(&quiet, node->scan.table, &file) == STATUS_OK ? file.path
                                                                              : NULL;
}

static void
write_buffers(struct explainer *e, const struct page_counts *pages)
{
    struct arena *arena = e->cx->arena;
    if (e->out->format != EXPLAIN_TEXT) {
        explain_number(e->out, "Shared Hit Blocks", (double)pages->hits, 0);
        explain_number(e->out, "Shared Read Blocks", (double)pages->reads, 0);
    } else if (pages->hits + pages->reads > 0) {
        const char *hits = pages->hits == 0 ? ""
                                            : arena_printf(arena, " hit=%llu",
                                                           (unsigned long long)pages->hits);
        const char *reads = pages->reads == 0 ? ""
                                              : arena_printf(arena, " read=%llu",
                                                             (unsigned long long)pages->reads);
        explain_text(e->out, "Buffers", arena_printf(arena, "shared%s%s", hits, reads));
    }
}

void
explain__outputs(struct explainer *e, const struct plan_node *top)
{
    struct text_list columns = {0};
    bool shown =
        e->options->verbose && top->kind != PLAN_GIN_SEARCH && top->kind != PLAN_ID_UNION;
    for (unsigned i = 0; shown && i < top->column_count; i++) {
        add_text(e, &columns, explain__output(e, top, i, e->plan->range_count > 1));
    }
    explain_list(e->out, "Output", columns.items, columns.count);
}

/* Operators from `top` down to `node` are shown as one. */
static void
write_workers(struct explainer *e, const struct plan_node *top, const struct plan_node *node,
              const struct plan_counts *counts)
{
    unsigned most = 0;
    for (const struct plan_node *at = top; at != node->left; at = at->left) {
        most = MAX(most, counts[at->no].worker_count);
    }
    if (most > 0) {
        explain_number(e->out, "Workers Launched", most, 0);
    }
}

void
explain__details(struct explainer *e, const struct plan_node *top)
{
    const struct plan_node *node = explain__shown_node(top);
    const struct plan_counts *counts = e->options->counts;
    bool qualified = e->options->verbose || (node->range == NULL && e->plan->range_count > 1);
    struct text_list bounds = {0}, filters = {0}, once = {0};
    if (node->kind == PLAN_INDEX_SCAN || node->kind == PLAN_TID_SCAN) {
        write_index_bounds(e, node, &bounds);
        explain_text(e->out, "Intersected With",
                     node->scan.sieve != NULL ? node->scan.sieve->scan.index->name : NULL);
    } else if (node->kind == PLAN_GIN_SEARCH) {
        write_gin_search(e, node);
    } else if (node->kind == PLAN_GIN_FETCH && node->scan.search != NULL) {
        write_recheck(e, node, &bounds);
    } else if (node->kind == PLAN_NEST_LOOP || node->kind == PLAN_HASH_JOIN) {
        write_join(e, node);
    } else if (node->kind == PLAN_APPEND) {
        explain_text(e->out, "Pruning",
                     node->scan.append->count == 0       ? "no partition is left"
                     : node->scan.append->levels != NULL ? "at run time"
                                                         : NULL);
    } else if (node->kind == PLAN_INSERT && node->modify.conflict != NULL) {
        write_conflict(e, node);
    } else {
        write_keys(e, node, qualified);
    }
    for (const struct plan_node *at = top; at != node->left; at = at->left) {
        add_conditions(e, at->filters_once || node->kind == PLAN_RESULT ? &once : &filters,
                       at->filter, &(struct explain_row){.left = at, .qualified = qualified},
                       &bounds);
    }
    write_conditions(e, "One-Time Filter", &once);
    write_conditions(e, "Filter", &filters);
    if (counts != NULL && filters.count > 0 && counts[node->no].rows_read > 0) {
        const struct plan_counts *scan = &counts[node->no];
        uint64_t before = node->kind == PLAN_GIN_FETCH ? scan->rows : scan->rows_read;
        write_removed(e, "Rows Removed by Filter", scan, before - counts[top->no].rows);
    }
    if (plan_node_is_foreign(node)) {
        explain_text(e->out, "Foreign File", foreign_file(e, node));
    }
    unsigned key_count;
    if (counts != NULL && plan_node_is_index_only(node, &key_count)) {
        explain_number(e->out, "Heap Fetches", (double)counts[node->no].heap_fetches, 0);
    }
    if (counts != NULL) {
        write_workers(e, top, node, counts);
    }
    if (counts != NULL && e->options->buffers) {
        write_buffers(e, &counts[top->no].pages);
    }
    if (e->options->wal && e->out->format != EXPLAIN_TEXT) {
        explain_number(e->out, "WAL Records", 0, 0);
        explain_number(e->out, "WAL FPI", 0, 0);
        explain_number(e->out, "WAL Bytes", 0, 0);
    }
}
