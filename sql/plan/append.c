/* append.c: the scan of a partitioned table: an APPEND of one scan for each partition that
 * pruning leaves (prune.h). A table with children is scanned in the same way, itself first.
 *
 * A partition may have other column numbers than the table that the query names. It is planned
 * as a stand-in for that table: its own statistics and indexes under the query's numbers. So
 * the conditions stay as they are, and only the finished scan gets the partition's numbers.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/bind/bind.h"
#include "sql/bind/bind_partition.h"
#include "sql/bind/implied.h"
#include "sql/bind/stored.h"
#include "sql/bind/stored_index.h"
#include "sql/catalog/cache/as_of.h"
#include "sql/catalog/objects/inheritance.h"
#include "sql/func/func_session.h"
#include "sql/plan/access.h"
#include "sql/plan/explain_internal.h"
#include "sql/plan/path.h"
#include "sql/plan/premises.h"
#include "sql/plan/prune.h"
#include "sql/plan/rewrite.h"

/* The partitions with rows that a request leaves, in the order of their bounds. */
struct leaves {
    unsigned count, capacity;
    const struct table_def **tables;
    const struct prune_level *levels;
};

static void
add_leaf(struct arena *arena, struct leaves *leaves, const struct table_def *table)
{
    if (leaves->count == leaves->capacity) {
        leaves->capacity = 2 * leaves->capacity + 8;
        const struct table_def **grown =
            arena_array(arena, const struct table_def *, leaves->capacity);
        leaves->tables = leaves->count == 0
                             ? grown
                             : memcpy(grown, leaves->tables, leaves->count * sizeof(*grown));
    }
    leaves->tables[leaves->count++] = table;
}

/* Do the request's conditions contradict this CHECK of `table`? `map` leads from its columns to
 * those of the request's table. */
static enum status
contradicts(const struct scan_request *request, const struct table_def *table,
            const struct constraint_def *check, const uint16_t *map, bool *does_out)
{
    struct sql_context *cx = request->pl->cx;
    bool is_usable = check->kind == CONSTRAINT_CHECK && check->validated;
    struct key_basis basis = key_basis_first;
    struct expr *condition;
    *does_out = false;
    for (unsigned i = 0; is_usable && i < check->column_count; i++) {
        is_usable = map[check->columns[i] - 1] != COLUMN_ABSENT;
    }
    if (!is_usable) {
        return STATUS_OK;
    }
    TRY(stored_bind(cx, check->condition, table, &condition));
    expr_add_key_basis(condition, &basis); /* older rows were checked by older functions */
    if (!expr_is_immutable(condition) || !key_basis_equal(&basis, &key_basis_first)) {
        return STATUS_OK;
    }
    condition = expr_map_columns(cx->arena, condition, map, request->range_no);
    const struct expr broken = {
        .kind = EXPR_NOT, .type = TYPE_BOOL, .typmod = -1, .arg_count = 1, .args = &condition};
    const struct expr **given = arena_array(cx->arena, const struct expr *, request->count);
    for (unsigned i = 0; i < request->count; i++) {
        given[i] = request->conjuncts[i].expr;
    }
    *does_out = plan__is_implied(request->pl, expr_lower_nots(cx->arena, &broken), given,
                                 request->count);
    return STATUS_OK;
}

/* A table that its CHECKs exclude is locked all the same, so that it keeps them. */
static enum status
find_heirs(const struct scan_request *request, struct leaves *leaves)
{
    struct sql_context *cx = request->pl->cx;
    struct partition_tree tree;
    const char *setting;
    TRY(cx->session_hooks->setting(cx, "constraint_exclusion", &setting));
    const bool excludes = request->count > 0 && strcmp(setting, "off") != 0;
    TRY(catalog_inheritance_tree(cx, request->table, &tree));
    for (unsigned i = 0; i < tree.count; i++) {
        const struct table_def *table = tree.tables[i];
        const uint16_t *map = partition_column_map(table, request->table, cx->arena);
        bool is_excluded = false;
        TRY(plan__proceed(request->pl, table->constraint_count));
        plan__lock_table(request->pl, table, plan__lock_mode(request->pl, request->range_no));
        for (unsigned k = 0; excludes && !is_excluded && k < table->constraint_count; k++) {
            TRY(contradicts(request, table, &table->constraints[k], map, &is_excluded));
        }
        if (!is_excluded) {
            add_leaf(cx->arena, leaves, table);
        }
    }
    return STATUS_OK;
}

static enum status
find_leaves(const struct scan_request *request, const struct table_def *table,
            struct leaves *leaves)
{
    struct sql_context *cx = request->pl->cx;
    const struct partitioning *p = table->partitioning;
    struct prune_step *step = NULL;
    bool *kept;
    if (table->as_of != NULL) {
        const struct past_table *past = CONTAINER_OF(table, struct past_table, def);
        *leaves = (struct leaves){.count = past->leaf_count, .tables = past->leaves};
        return STATUS_OK;
    }
    if (p == NULL) {
        return find_heirs(request, leaves);
    }
    if (!access__disabled(request->pl).partition_pruning) {
        TRY(prune_steps__make(request, table, &step));
    }
    struct pruner pruner = {.partitioning = p, .arena = cx->arena, .diag = cx->diag};
    TRY(partition_key_basis(cx, table, &pruner.basis));
    TRY(prune_guards__choose(request->pl, &pruner, &step, &kept));
    unsigned *first_scans = arena_array(cx->arena, unsigned, p->count + 1);
    for (unsigned i = 0; i < p->count; i++) {
        const struct table_def *partition;
        first_scans[i] = leaves->count;
        if (!kept[i] || !partition_is_read(cx, &p->partitions[i])) {
            continue;
        }
        if (p->partitions[i].is_parted) { /* the snapshot is older than the detach */
            return diag_fail(
                cx->diag, STATUS_CONFLICT, SQLSTATE_SERIALIZATION_FAILURE,
                "could not serialize access due to a concurrent change of definitions");
        }
        TRY(catalog_table_by_id(cx, p->partitions[i].table, &partition));
        plan__lock_table(request->pl, partition,
                         plan__lock_mode(request->pl, request->range_no));
        if (partition->partitioning != NULL) {
            TRY(find_leaves(request, partition, leaves));
        } else {
            add_leaf(cx->arena, leaves, partition);
        }
    }
    first_scans[p->count] = leaves->count;
    if (step != NULL && step->varies) {
        struct prune_level *level = arena_new(cx->arena, struct prune_level);
        *level = (struct prune_level){leaves->levels, p, step, pruner.basis, first_scans};
        leaves->levels = level;
    }
    return STATUS_OK;
}

/* ---- a partition in the place of the query's table ---- */
struct stand_in {
    struct scan_request request; /* about the partition */
    const struct query *query;   /* the planner's own, as are `keys` */
    struct index_keys **keys;
    const struct table_def *parent;
    const uint16_t *columns; /* the partition's, by those of `parent` */
};

static void
stand_in_begin(struct stand_in *s, const struct scan_request *request)
{
    struct planner *pl = request->pl;
    *s = (struct stand_in){.request = *request,
                           .query = pl->query,
                           .keys = pl->index_keys[request->range_no],
                           .parent = request->table};
    struct query *query = arena_new(pl->cx->arena, struct query);
    *query = *pl->query;
    query->ranges = memcpy(arena_array(pl->cx->arena, struct range, query->range_count),
                           query->ranges, query->range_count * sizeof(*query->ranges));
    pl->query = query;
}

static void
stand_in_take(struct stand_in *s, const struct table_def *partition)
{
    struct planner *pl = s->request.pl;
    struct arena *arena = pl->cx->arena;
    unsigned range_no = s->request.range_no, count = s->parent->column_count;
    bool is_alike = partition->column_count == count;
    s->columns = partition_column_map(s->parent, partition, arena);
    for (unsigned i = 0; i < count; i++) {
        is_alike &= s->columns[i] == i || s->columns[i] == COLUMN_ABSENT;
    }
    s->request.table = partition;
    if (!is_alike) {
        struct table_def *copy = arena_new(arena, struct table_def);
        *copy = *partition;
        copy->column_count = count;
        copy->columns = arena_array(arena, struct column_def, count);
        for (unsigned i = 0; i < count; i++) {
            copy->columns[i] = s->columns[i] == COLUMN_ABSENT
                                   ? s->parent->columns[i]
                                   : partition->columns[s->columns[i]];
        }
        s->request.table = copy;
    }
    s->request.table_rows = access__table_rows(pl, partition);
    pl->query->ranges[range_no].table = s->request.table;
    plan__take_index_keys(pl, range_no, partition,
                          is_alike ? NULL : partition_column_map(partition, s->parent, arena));
}

static void
stand_in_end(const struct stand_in *s)
{
    s->request.pl->query = s->query;
    s->request.pl->index_keys[s->request.range_no] = s->keys;
}

/* Gives the nodes of a scan the partition's own definition and column numbers. */
static void
become_partition(const struct stand_in *s, const struct table_def *partition, const char *alias,
                 struct plan_node *node)
{
    struct arena *arena = s->request.pl->cx->arena;
    struct range *range = arena_new(arena, struct range);
    *range = (struct range){.kind = RANGE_TABLE, .alias = alias, .table = partition};
    range->column_count = partition->column_count;
    range->columns = arena_array(arena, struct range_column, range->column_count + 1);
    for (unsigned i = 0; i < range->column_count; i++) {
        range->columns[i].name = partition->columns[i].name;
    }
    for (; node != NULL; node = node->left) {
        if (node->kind == PLAN_FILTER || node->kind == PLAN_LIMIT) {
            continue;
        }
        for (unsigned i = 0; node->kind == PLAN_ID_UNION && i < node->scan.append->count; i++) {
            become_partition(s, partition, alias, node->scan.append->scans[i]);
        }
        if (node->kind == PLAN_INDEX_SCAN && node->scan.sieve != NULL) {
            become_partition(s, partition, alias, (void *)(uintptr_t)node->scan.sieve);
        }
        node->scan.table = partition;
        node->range = range;
        for (unsigned i = 0; i < node->scan.wanted.count; i++) {
            node->scan.wanted.columns[i] = s->columns[node->scan.wanted.columns[i]];
        }
        for (unsigned i = 0; node->kind != PLAN_GIN_SEARCH && i < node->column_count; i++) {
            unsigned *no = &node->scan.columns[i].column_no;
            *no = *no < COLUMN_NO_ROW_ID ? s->columns[*no] : *no;
        }
    }
}

/* ---- the APPEND ---- */
/* Is all of one partition before all of the next in ORDER BY's order, or the reverse? */
static bool
follow_in_order(const struct scan_request *request, const struct leaves *leaves)
{
    const struct query *query = request->pl->query;
    const struct partitioning *p = request->table->partitioning;
    if (request->pl->wants_order == ORDER_ANY || leaves->count <= 1 || p == NULL) {
        return leaves->count <= 1;
    }
    const struct expr *first = query->targets[query->sort_keys[0].target_no].expr;
    const struct index_key key = {.column_no = p->keys[0].column_no};
    bool follow = p->strategy == PARTITION_BY_RANGE && p->key_count == 1 &&
                  plan__find_key(first, request->range_no, &key) == first;
    for (unsigned i = 0; follow && i < leaves->count; i++) {
        const struct table_def *leaf = leaves->tables[i];
        follow = leaf->parent.v == request->table->id.v &&
                 (p->default_no == PARTITION_NONE ||
                  p->partitions[p->default_no].table.v != leaf->id.v);
    }
    return follow;
}

/* `first_rows`: an ordered scan may end after so many rows; 0: it may not. */
static enum status
add_scans(struct stand_in *s, const struct leaves *leaves, double first_rows, struct rel *rel)
{
    struct planner *pl = s->request.pl;
    struct plan_node *node = rel->node;
    struct plan_append *append = node->scan.append;
    bool *taken = arena_array(pl->cx->arena, bool, s->request.count + 1);
    double total_rows = 0;
    for (unsigned i = 0; i < leaves->count; i++) {
        struct rel scan = {.loop = rel->loop}; /* all scans share the parameters of a loop */
        const char *alias = leaves->count == 1 ? node->range->alias
                                               : arena_printf(pl->cx->arena, "%s_%u",
                                                              node->range->alias, i + 1);
        TRY(plan__proceed(pl, s->parent->column_count));
        stand_in_take(s, leaves->tables[i]);
        pl->total_rows[s->request.range_no] = s->request.table_rows; /* of its statistics */
        TRY(access__scan(&s->request, taken, &scan));
        TRY(first_rows > 0 && scan.ordered > 0 ? plan__limit_scan(pl, first_rows, &scan)
                                               : STATUS_OK);
        become_partition(s, leaves->tables[i], alias, scan.node);
        append->scans[append->count++] = scan.node;
        rel->loop = scan.loop;
        rel->ordered = MIN(rel->ordered, scan.ordered);
        node->rows += scan.node->rows;
        node->cost += scan.node->cost;
        total_rows += s->request.table_rows;
    }
    pl->total_rows[s->request.range_no] = total_rows;
    return STATUS_OK;
}

/* ---- partitions merged in ORDER BY's order ---- */
/* Each scan is started before the first row comes, and keeps a batch. */
#define MERGED_SCANS_MAX 256U

/* The leading keys of ORDER BY that are columns of the scan; *count_out may be 0. */
static struct plan_sort_key *
merge_keys(struct planner *pl, const struct rel *rel, unsigned *count_out)
{
    struct plan_sort_key *keys =
        arena_array(pl->cx->arena, struct plan_sort_key, pl->order_keys);
    for (*count_out = 0; *count_out < pl->order_keys; ++*count_out) {
        const struct sort_key *key = &pl->query->sort_keys[*count_out];
        const struct expr *expr = pl->query->targets[key->target_no].expr;
        const int slot =
            expr->kind == EXPR_COLUMN && expr->column.level == 0
                ? layout__find(&rel->layout, expr->column.range_no, expr->column.column_no)
                : -1;
        if (slot < 0) {
            break;
        }
        keys[*count_out] = (struct plan_sort_key){
            plan__slot(pl, (unsigned)slot, expr->type, -1), key->descending, key->nulls_first};
    }
    return keys;
}

/* A balanced tree of merges. */
static struct plan_node *
merge_scans(struct planner *pl, struct plan_node *const *scans, unsigned count,
            struct plan_sort_key *keys, unsigned key_count)
{
    if (count == 1) {
        return scans[0];
    }
    struct plan_node *node =
        plan__filter_above(pl, merge_scans(pl, scans, count / 2, keys, key_count), NULL);
    node->kind = PLAN_MERGE_APPEND;
    node->right = merge_scans(pl, scans + count / 2, count - count / 2, keys, key_count);
    node->rows += node->right->rows;
    node->cost += node->right->cost;
    node->sort.keys = keys;
    node->sort.key_count = key_count;
    return node;
}

/* Replaces *rel, a plain APPEND, if all partitions have an index for the order, and that is
 * needed or gives the wanted rows sooner. */
static enum status
merge_if_better(struct stand_in *s, const struct leaves *leaves, enum wanted_order order,
                struct rel *rel)
{
    struct planner *pl = s->request.pl;
    struct plan_append scans = {
        .scans = arena_array(pl->cx->arena, struct plan_node *, leaves->count)};
    struct rel merged = *rel;
    merged.node = &(struct plan_node){.range = rel->node->range, .scan.append = &scans};
    struct plan_sort_key *keys = merge_keys(pl, rel, &merged.ordered);
    pl->wants_order = ORDER_NEEDED;
    TRY(merged.ordered > 0 ? add_scans(s, leaves, 0, &merged) : STATUS_OK);
    if (merged.ordered == 0) {
        return STATUS_OK;
    }
    merged.node = merge_scans(pl, scans.scans, scans.count, keys, merged.ordered);
    struct path early = path__of_rel(&merged);
    const struct path whole = path__of_rel(rel);
    early.start = MIN(scans.count * LOOP_LOOK_UP_COST, early.cost);
    if (order == ORDER_NEEDED || path__price(pl, &early) < path__price(pl, &whole)) {
        *rel = merged;
    }
    return STATUS_OK;
}

/* Takes the volatile conditions on this range out of the request: one filter above all scans
 * asks them, so that a LIMIT can pace it. */
static struct conjuncts
take_volatile(struct scan_request *request)
{
    struct conjunct *rest =
        arena_array(request->pl->cx->arena, struct conjunct, request->count + 1);
    struct conjuncts taken = {0};
    unsigned count = 0;
    for (unsigned i = 0; i < request->count; i++) {
        const struct conjunct *one = &request->conjuncts[i];
        if ((one->mask & ~(UINT64_C(1) << request->range_no)) == 0 &&
            expr__is_volatile(one->expr)) {
            conjuncts__add(request->pl, &taken, one->expr);
        } else {
            rest[count++] = *one;
        }
    }
    request->conjuncts = rest;
    request->count = count;
    return taken;
}

/* Does a condition name one partition, by a parameter or an outer row? */
static bool
names_one_partition(const struct scan_request *request)
{
    const struct partitioning *p = request->table->partitioning;
    if (p == NULL) {
        return false;
    }
    const struct index_key key = {.column_no = p->keys[0].column_no, .type = p->keys[0].type};
    const struct expr *value;
    for (unsigned i = 0; p->key_count == 1 && i < request->count; i++) {
        if (key_match__equal(request, request->conjuncts[i].expr, &key, &value)) {
            return !access__disabled(request->pl).partition_pruning;
        }
    }
    return false;
}

enum status
append__plan(struct scan_request request, struct rel *rel)
{
    struct planner *pl = request.pl;
    struct conjuncts above = take_volatile(&request);
    struct leaves leaves = {0};
    struct stand_in stand_in;
    struct outer_refs *loop = pl->loop;
    pl->loop = &rel->loop;
    enum status status = find_leaves(&request, request.table, &leaves);
    pl->loop = loop;
    TRY(status);
    struct plan_node *node = access__begin_scan(&request, PLAN_APPEND, rel);
    struct plan_append *append = node->scan.append =
        arena_new(pl->cx->arena, struct plan_append);
    append->scans = arena_array(pl->cx->arena, struct plan_node *, leaves.count + 1);
    append->levels = leaves.levels;
    enum wanted_order order = pl->wants_order;
    rel->ordered =
        order != ORDER_ANY && follow_in_order(&request, &leaves) ? pl->order_keys : 0;
    const double first_rows = rel->ordered == 0 ? plan__first_rows(pl) : 0;
    pl->wants_order = rel->ordered > 0 || first_rows > 0 ? order : ORDER_ANY;
    const bool may_merge = order != ORDER_ANY && pl->wants_order == ORDER_ANY &&
                           pl->may_segment && leaves.levels == NULL &&
                           leaves.count <= MERGED_SCANS_MAX;
    stand_in_begin(&stand_in, &request);
    const unsigned nodes_before = pl->plan->node_count;
    status = add_scans(&stand_in, &leaves, first_rows, rel);
    if (status == STATUS_OK && may_merge) {
        status = merge_if_better(&stand_in, &leaves, order, rel);
    }
    stand_in_end(&stand_in);
    pl->wants_order = order;
    TRY(status);
    pl->plan->prunes_late |= append->levels != NULL;
    if (pl->has_params && append->levels != NULL && rel->loop.count == 0 &&
        names_one_partition(&request)) {
        pl->plan->prunable_count += pl->plan->node_count - nodes_before;
    }
    append->backward = rel->ordered && pl->query->sort_keys[0].descending;
    node->rows = MAX(node->rows, 1);
    pl->total_rows[request.range_no] = MAX(pl->total_rows[request.range_no], 1);
    if (append->count == 1 && append->levels == NULL) {
        rel->node = append->scans[0];
    }
    rel->depends = rel->loop.count > 0 ? request.outer_mask : 0;
    TRY(plan__filter(pl, above.list, above.count, rel));
    rel->is_leaf = true; /* it can be planned again from the same conditions */
    return STATUS_OK;
}

/* ---- in a loop ---- */
bool
append__look_up_cost(const struct scan_request *request, const struct plan_node *planned,
                     double *cost_out)
{
    planned = explain__shown_node(planned);
    bool is_append = planned->kind == PLAN_APPEND, uses_index = false;
    unsigned count = is_append ? planned->scan.append->count : 1;
    struct stand_in stand_in;
    *cost_out = 0;
    stand_in_begin(&stand_in, request);
    for (unsigned i = 0; i < count; i++) {
        double cost;
        const struct plan_node *scan = is_append ? planned->scan.append->scans[i] : planned;
        stand_in_take(&stand_in, explain__shown_node(scan)->scan.table);
        uses_index |= access__look_up_cost(&stand_in.request, &cost);
        *cost_out += cost;
    }
    stand_in_end(&stand_in);
    *cost_out /= names_one_partition(request) ? MAX(count, 1U) : 1;
    return uses_index;
}
