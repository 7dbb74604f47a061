/* partition_route.c: see partition_route.h. SPDX-License-Identifier: Apache-2.0 */
#include "sql/exec/partition_route.h"
#include "sql/bind/bind_partition.h"
#include "sql/bind/stored.h"
#include "sql/bind/tree_walk.h"
#include "sql/catalog/access/access.h"
#include "sql/catalog/objects/inheritance.h"
#include "sql/catalog/rows/change.h"
#include "sql/catalog/rows/stored_value.h"
#include "sql/exec/triggers.h"
#include "sql/func/value_text.h"
#include "storage/page/pages_versions.h"
#include "storage/txn/snapshot.h"

#include <stdlib.h>

#define VALIDATED_ROWS_AT_ONCE 64

/* A table of the tree that a row has come to. */
struct route {
    struct row_writer writer; /* of a partition that stores rows */
    struct partition_router *router;
    const struct table_def *table;
    struct route *older;  /* all routes of the router */
    struct execution *ex; /* of `exprs` */
    struct px **exprs;    /* its key over the router's row, or its checks over its own row */
    uint64_t run_no;      /* in which it was last locked */
    uint32_t key_release; /* whose results its key has in that run */
    struct route *parent, **partitions;
    const uint16_t *columns; /* its own, by those of the router's table */
    struct object_id *arbiters;
    struct newer_bounds newer;
    bool may_be_narrowed; /* a table above this partition has newer bounds */
};

struct partition_router {
    struct row_writer *writer;
    struct execution *ex;
    struct arena arena;
    struct scratch scratch; /* of one row */
    struct route *root, *newest, *loaded;
    /* The tables that inherit from the writer's, by id, once a row of one has come. */
    unsigned heir_count;
    struct heir {
        struct object_id id;
        struct route *route; /* NULL: no row has come */
    } * heirs;
};

struct partition_router *
partition_router__new(struct row_writer *writer, struct execution *ex)
{
    struct partition_router *router = arena_new(&ex->arena, struct partition_router);
    router->writer = writer;
    router->ex = ex;
    arena_init(&router->arena);
    return router;
}

void
partition_router__delete(struct partition_router *router)
{
    if (router == NULL) {
        return;
    }
    for (struct route *route = router->newest; route != NULL; route = route->older) {
        row_writer__deinit(&route->writer);
        execution_close(route->ex);
        catalog_unref(route->newer.owner);
    }
    scratch__deinit(&router->scratch);
    arena_deinit(&router->arena);
}

/* ---- routes ---- */
/* Until finalize, a binary of the cluster version may prune the partitions, so rows are placed
 * by the results of that release. Ask after reading the table's definition: a partition that
 * has a newer basis (partition.h) must not get such rows. */
static uint32_t
release_of_keys(const struct sql_context *cx)
{
    return pages_versions(store_pages(cx->store)).cluster;
}

/* All expressions share one plan, for the states of their functions. */
static enum status
plan_exprs(struct sql_context *cx, struct route *route, const struct table_def *over,
           struct expr **exprs, unsigned count)
{
    const struct expr all = {.kind = EXPR_COALESCE,
                             .type = TYPE_TEXT,
                             .typmod = -1,
                             .arg_count = count,
                             .args = exprs};
    struct px_scope scope;
    TRY(plan_over_row(cx, over, &all, &scope));
    route->exprs = scope.px->args;
    route->ex = execution__make(route->router->ex->cx, scope.plan);
    return STATUS_OK;
}

static enum status
plan_key(struct sql_context *cx, struct route *route)
{
    const struct table_def *over = route->router->writer->table;
    const struct partitioning *p = route->table->partitioning;
    const uint16_t *map = partition_column_map(route->table, over, cx->arena);
    struct expr **keys;
    TRY(stored_bind_partition_key(cx, route->table, &keys));
    for (unsigned i = 0; i < p->key_count; i++) {
        keys[i] = expr_map_columns(cx->arena, keys[i], map, 0);
    }
    route->partitions = arena_array(cx->arena, struct route *, p->count + 1);
    return plan_exprs(cx, route, over, keys, p->key_count);
}

static const bool *
assigned_columns(const struct route *route, struct arena *arena)
{
    const struct row_writer *writer = route->router->writer;
    bool *is_assigned = arena_array(arena, bool, route->table->column_count + 1);
    for (unsigned i = 0; i < writer->table->column_count; i++) {
        if (route->columns[i] != COLUMN_ABSENT) {
            is_assigned[route->columns[i]] = writer->is_assigned[i];
        }
    }
    return is_assigned;
}

/* expr_visit_fn */
static void
note_tableoid(void *found, struct expr *expr, unsigned depth)
{
    UNUSED(depth);
    *(bool *)found |= expr->is_own_tableoid;
}

/* The router's writer computes the generated columns of a partition, unless they read tableoid.
 * It computes none of a child. */
static enum status
plan_writer(struct sql_context *cx, struct route *route)
{
    struct row_check *bound;
    unsigned bound_count, count = 0;
    route->columns =
        partition_column_map(route->router->writer->table, route->table, cx->arena);
    row_writer__init(&route->writer, route->table, cx->arena);
    route->writer.routed_from = route->router->writer;
    const bool is_child = route->table->parent_count > 0;
    if (is_child) {
        route->writer.is_assigned = assigned_columns(route, cx->arena);
    }
    TRY(stored_bind_checks(cx, route->table, &bound, &bound_count));
    struct expr **conditions = arena_array(cx->arena, struct expr *, bound_count + 1);
    struct plan_check *checks = arena_array(cx->arena, struct plan_check, bound_count + 1);
    for (unsigned i = 0; i < bound_count; i++) {
        bool is_own = bound[i].constraint != NULL || is_child;
        expr_walk(bound[i].condition, 0, note_tableoid, &is_own);
        if (is_own) {
            checks[count].constraint = bound[i].constraint;
            checks[count].column_no = bound[i].column_no;
            conditions[count++] = bound[i].condition;
        }
    }
    TRY(count == 0 ? STATUS_OK : plan_exprs(cx, route, route->table, conditions, count));
    for (unsigned i = 0; i < count; i++) {
        checks[i].condition = route->exprs[i];
    }
    row_writer__set_checks(&route->writer, route->ex, checks, count);
    return triggers__open_below(cx, &route->writer);
}

static enum status
open_route(struct partition_router *router, struct object_id id, struct route **route_out)
{
    struct sql_context lasting = *router->ex->cx;
    struct route *route = arena_new(&router->arena, struct route);
    lasting.arena = &router->arena;
    *route = (struct route){.router = router, .older = router->newest};
    router->newest = route;
    TRY(catalog_table_by_id(router->ex->cx, id, &route->table));
    if (route->table->partitioning != NULL) {
        lasting.key_release = release_of_keys(&lasting); /* for constants that are folded */
        TRY(plan_key(&lasting, route));
    } else if (id.v != router->writer->table->id.v) {
        TRY(plan_writer(&lasting, route));
    }
    *route_out = route;
    return STATUS_OK;
}

/* Others may have changed the table since the statement read its definition. The lock of the
 * router's own table keeps its ancestors from such changes as would matter to it. */
static enum status
hold(const struct route *route, bool is_ancestor)
{
    struct sql_context *cx = route->router->ex->cx;
    if (is_ancestor) {
        return txn_isolation(cx->txn) == ISOLATION_REPEATABLE_READ
                   ? catalog_check_rules_unchanged(cx, route->table)
                   : STATUS_OK;
    }
    TRY(table_lock(cx->txn, route->table->id, TABLE_LOCK_ROW_EXCLUSIVE, LOCK_WAIT, cx->diag));
    TRY(catalog_check_rules_unchanged(cx, route->table));
    return table_check_current(cx->txn, route->table->id, cx->diag);
}

/* From the lock of a partition with rows on, no ATTACH can take keys from it. */
static enum status
read_newer_bounds(struct route *partition)
{
    partition->may_be_narrowed = false;
    for (struct route *above = partition->parent; above != NULL; above = above->parent) {
        TRY(catalog_newer_bounds(above->router->ex->cx, above->table, &above->newer));
        partition->may_be_narrowed |= above->newer.partitioning != NULL;
    }
    return STATUS_OK;
}

static enum status
renew_route(struct partition_router *router, struct object_id id, struct route *above,
            struct route **route_io)
{
    TRY(*route_io != NULL ? STATUS_OK : open_route(router, id, route_io));
    struct route *route = *route_io;
    if (above != NULL) {
        route->parent = above;
        TRY(hold(route, false));
        TRY(route->table->partitioning == NULL ? read_newer_bounds(route) : STATUS_OK);
    } else if (route != router->root) {
        TRY(hold(route, route->table->partitioning != NULL));
        TRY(route->table->partitioning == NULL
                ? STATUS_OK
                : catalog_newer_bounds(router->ex->cx, route->table, &route->newer));
    }
    if (route->ex != NULL) {
        execution__renew(route->ex, router->ex->cx);
    }
    route->key_release = release_of_keys(router->ex->cx);
    route->run_no = router->ex->run_no;
    return STATUS_OK;
}

/* Makes the route to a table ready for this run. Its definition is read and compared through
 * the transaction's own snapshot, also while the action of a foreign key sees newer rows.
 * `above` is NULL for the router's own table, its ancestors and its children. */
static enum status
enter(struct partition_router *router, struct object_id id, struct route *above,
      struct route **route_io)
{
    if (*route_io != NULL && (*route_io)->run_no == router->ex->run_no) {
        return STATUS_OK;
    }
    struct txn *txn = router->ex->cx->txn;
    const struct snapshot snapshot = txn_snapshot(txn);
    bool looks_at_newest = txn_looks_at_newest(txn);
    txn_look_again(txn);
    enum status status = renew_route(router, id, above, route_io);
    if (looks_at_newest) {
        txn_look_at_newest_again(txn, snapshot);
    }
    return status;
}

static enum status
enter_partition(struct route **route_io, int no)
{
    struct route *route = *route_io;
    struct object_id id = route->table->partitioning->partitions[no].table;
    TRY(enter(route->router, id, route, &route->partitions[no]));
    *route_io = route->partitions[no];
    return STATUS_OK;
}

/* ---- keys ---- */
static enum status
eval_key(const struct route *route, const struct px *px, const struct batch *row,
         struct vector *result_out)
{
    struct sql_context *cx = route->ex->cx;
    const uint32_t outer_release = cx->key_release;
    cx->key_release = route->key_release;
    enum status status =
        px__eval(route->ex, px, row, &route->router->scratch.arena, result_out);
    cx->key_release = outer_release;
    return status;
}

static enum status
compute_key(const struct route *route, struct value *key)
{
    struct partition_router *router = route->router;
    struct arena *arena = &router->scratch.arena;
    scratch__reset(&router->scratch);
    for (unsigned i = 0; i < route->table->partitioning->key_count; i++) {
        const struct px *px = route->exprs[i];
        struct batch row = {.row_count = 1,
                            .column_count = router->writer->table->column_count};
        struct vector result;
        if (px->kind == EXPR_COLUMN) {
            TRY(row_writer__value(router->writer, router->ex->cx, px->no, arena, &key[i]));
            continue;
        }
        row.columns = arena_array(arena, struct vector, row.column_count);
        for (unsigned k = 0; k < px->slot_count; k++) {
            struct value *value = arena_new(arena, struct value);
            unsigned no = px->slots[k];
            TRY(row_writer__value(router->writer, router->ex->cx, no, arena, value));
            row.columns[no] = vector__borrow(router->writer->table->columns[no].type, value);
        }
        TRY(eval_key(route, px, &row, &result));
        vector_get(&result, 0, &key[i]);
    }
    return STATUS_OK;
}

static bool
may_show_key(struct sql_context *cx, const struct table_def *table)
{
    const struct partitioning *p = table->partitioning;
    bool may = true;
    for (unsigned i = 0; i < p->key_count; i++) { /* 0, for an expression: the whole table */
        may &= access_may_show(cx, table, (uint16_t)(p->keys[i].column_no + 1));
    }
    return may;
}

static enum status
report_no_partition(struct sql_context *cx, const struct table_def *table,
                    const struct value *key)
{
    const struct partitioning *p = table->partitioning;
    struct buf text = BUF_EMPTY;
    bool is_shown =
        may_show_key(cx, table) && partition_show_key(cx, table, true, &text) == STATUS_OK;
    for (unsigned i = 0; is_shown && i < p->key_count; i++) {
        buf_append_text(&text, i == 0 ? ") = (" : ", ");
        if (key[i].is_null) {
            buf_append_text(&text, "null");
        } else {
            value_describe(cx, p->keys[i].type, &key[i], &text);
        }
    }
    diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_CHECK_VIOLATION,
              "no partition of relation \"%s\" found for row", table->name);
    if (is_shown) {
        diag_detail(cx->diag, "Partition key of the failing row contains (%.*s).",
                    (int)text.size, (const char *)text.data);
    }
    catalog_name_table(cx->diag, table);
    buf_deinit(&text);
    return STATUS_INVALID;
}

/* ---- rows ---- */
/* Has a new partition of the route's table taken the key from the default one? */
static bool
has_lost_key(const struct route *route, const struct value *key)
{
    const struct partitioning *p = route->table->partitioning, *q = route->newer.partitioning;
    return q != NULL && partition_find(p, key) == p->default_no &&
           partition_find(q, key) != q->default_no;
}

enum status
partition_router__find_narrowed(struct row_writer *partition,
                                const struct table_def **table_out)
{
    const struct route *route = CONTAINER_OF(partition, struct route, writer);
    struct value key[PARTITION_KEYS_MAX];
    *table_out = NULL;
    for (const struct route *at = route; route->may_be_narrowed && at->parent != NULL;
         at = at->parent) {
        TRY(compute_key(at->parent, key));
        *table_out = has_lost_key(at->parent, key) ? at->table : *table_out;
    }
    return STATUS_OK;
}

enum status
partition_router__admits(struct partition_router *router, bool *admits_out)
{
    struct value key[PARTITION_KEYS_MAX];
    *admits_out = true;
    TRY(enter(router, router->writer->table->id, NULL, &router->root));
    for (struct route *route = router->root;
         *admits_out && route->table->parent.v != 0 && !table_is_parted(route->table);
         route = route->parent) {
        TRY(enter(router, route->table->parent, NULL, &route->parent));
        TRY(compute_key(route->parent, key));
        const struct partitioning *p = route->parent->table->partitioning;
        int no = partition_find(p, key);
        *admits_out = no != PARTITION_NONE && p->partitions[no].table.v == route->table->id.v &&
                      !has_lost_key(route->parent, key);
    }
    return STATUS_OK;
}

enum status
partition_router__route(struct partition_router *router, struct row_writer **partition_out)
{
    struct value key[PARTITION_KEYS_MAX];
    TRY(enter(router, router->writer->table->id, NULL, &router->root));
    struct route *route = router->root;
    while (route->table->partitioning != NULL) {
        TRY(compute_key(route, key));
        const struct partitioning *p = route->table->partitioning;
        int no = partition_find(p, key);
        if (no == PARTITION_NONE || !partition_takes_rows(router->ex->cx, &p->partitions[no])) {
            return report_no_partition(router->ex->cx, route->table, key);
        }
        TRY(enter_partition(&route, no));
    }
    *partition_out = &route->writer;
    return STATUS_OK;
}

void
partition_router__hand_over(struct row_writer *partition)
{
    struct route *route = CONTAINER_OF(partition, struct route, writer);
    const struct row_writer *writer = route->router->writer;
    for (unsigned i = 0; i < writer->table->column_count; i++) {
        if (route->columns[i] != COLUMN_ABSENT) {
            route->writer.values[route->columns[i]] = writer->values[i];
        }
    }
    route->writer.source = writer->source;
}

void
partition_router__take_back(struct row_writer *child)
{
    const struct route *route = CONTAINER_OF(child, struct route, writer);
    struct row_writer *writer = route->router->writer;
    for (unsigned i = 0; i < writer->table->column_count; i++) {
        if (route->columns[i] != COLUMN_ABSENT) {
            writer->values[i] = child->values[route->columns[i]];
        }
    }
}

enum status
partition_router__fits(struct partition_router *router, const struct table_def *partition,
                       bool *fits_out)
{
    struct value key[PARTITION_KEYS_MAX];
    TRY(partition_router__admits(router, fits_out));
    struct route *route = router->root;
    while (*fits_out && route->table->partitioning != NULL) {
        TRY(compute_key(route, key));
        int no = partition_find(route->table->partitioning, key);
        *fits_out = no != PARTITION_NONE;
        TRY(*fits_out ? enter_partition(&route, no) : STATUS_OK);
    }
    *fits_out &= route->table->id.v == partition->id.v;
    return STATUS_OK;
}

static enum status
enter_by_id(struct partition_router *router, struct object_id id, struct route **route_out)
{
    const struct table_def *table;
    if (id.v == router->writer->table->id.v) {
        TRY(enter(router, id, NULL, &router->root));
        *route_out = router->root;
        return STATUS_OK;
    }
    TRY(thread_check_stack(router->ex->cx->diag));
    TRY(catalog_table_by_id(router->ex->cx, id, &table));
    TRY(enter_by_id(router, table->parent, route_out));
    return enter_partition(route_out, partition_no((*route_out)->table->partitioning, id));
}

static int
compare_heirs(const void *a, const void *b)
{
    const struct heir *x = a, *y = b;
    return (x->id.v > y->id.v) - (x->id.v < y->id.v);
}

static enum status
enter_heir(struct partition_router *router, struct object_id id, struct route **route_out)
{
    if (router->heirs == NULL) {
        struct partition_tree tree;
        TRY(catalog_inheritance_tree(router->ex->cx, router->writer->table, &tree));
        router->heir_count = tree.count;
        router->heirs = arena_array(&router->arena, struct heir, tree.count);
        for (unsigned i = 0; i < tree.count; i++) {
            router->heirs[i].id = tree.tables[i]->id;
        }
        qsort(router->heirs, tree.count, sizeof(struct heir), compare_heirs);
    }
    struct heir *heir = bsearch(&(struct heir){.id = id}, router->heirs, router->heir_count,
                                sizeof(struct heir), compare_heirs);
    if (heir == NULL) {
        return diag_fail(
            router->ex->cx->diag, STATUS_CONFLICT, SQLSTATE_SERIALIZATION_FAILURE,
            "could not serialize access due to a concurrent change of definitions");
    }
    TRY(enter(router, id, NULL, &heir->route));
    *route_out = heir->route;
    return STATUS_OK;
}

enum status
partition_router__load(struct partition_router *router, struct object_id partition,
                       struct slice tuple)
{
    struct row_writer *writer = router->writer;
    struct route *route = router->loaded;
    if (route == NULL || route->table->id.v != partition.v ||
        route->run_no != router->ex->run_no) {
        TRY((writer->table->child_count > 0 ? enter_heir : enter_by_id)(router, partition,
                                                                        &route));
        router->loaded = route;
    }
    row_writer__load(&route->writer, tuple);
    partition_router__take_back(&route->writer);
    if (writer->table->child_count > 0) {
        writer->target = &route->writer;
    }
    writer->source = route->table;
    writer->source_triggers = route->writer.triggers;
    writer->is_of_older_form = route->writer.is_of_older_form;
    return STATUS_OK;
}

/* The index of `table` that is attached, through all levels, to `index` of `root`. */
static enum status
find_attached(struct sql_context *cx, const struct table_def *table, struct object_id root,
              struct object_id *index_io)
{
    const struct table_def *parent;
    if (table->id.v == root.v) {
        return STATUS_OK;
    }
    TRY(thread_check_stack(cx->diag));
    TRY(catalog_table_by_id(cx, table->parent, &parent));
    TRY(find_attached(cx, parent, root, index_io));
    const struct index_def *index = partition_index(table, *index_io);
    if (index == NULL) {
        return diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_INVALID_COLUMN_REFERENCE,
                         "partition \"%s\" has no index for the ON CONFLICT specification",
                         table->name);
    }
    *index_io = index->id;
    return STATUS_OK;
}

enum status
partition_router__arbiters(struct row_writer *partition, const struct plan_conflict *conflict,
                           const struct object_id **arbiters_out)
{
    struct route *route = CONTAINER_OF(partition, struct route, writer);
    struct partition_router *router = route->router;
    if (route->arbiters == NULL) {
        struct object_id *ids =
            arena_array(&router->arena, struct object_id, conflict->arbiter_count + 1);
        for (unsigned i = 0; i < conflict->arbiter_count; i++) {
            ids[i] = conflict->arbiters[i];
            TRY(find_attached(router->ex->cx, route->table, router->writer->table->id,
                              &ids[i]));
        }
        route->arbiters = ids;
    }
    *arbiters_out = route->arbiters;
    return STATUS_OK;
}

/* ---- ATTACH ---- */
static enum status
admit_rows(struct partition_router *router, struct table_scan *scan, bool *all_fit_io)
{
    struct sql_context *cx = router->ex->cx;
    struct row_view rows[VALIDATED_ROWS_AT_ONCE];
    unsigned count;
    do {
        TRY(txn_check(cx->txn, cx->diag));
        TRY(table_scan_next(scan, rows, ARRAY_SIZE(rows), &count, cx->diag));
        for (unsigned i = 0; *all_fit_io && i < count; i++) {
            row_writer__load(router->writer, rows[i].tuple);
            TRY(partition_router__admits(router, all_fit_io));
        }
    } while (*all_fit_io && count > 0);
    return STATUS_OK;
}

/* Definitions are read with the session's own snapshot, before the scan takes the newest. */
static enum status
enter_ancestors(struct partition_router *router)
{
    TRY(enter(router, router->writer->table->id, NULL, &router->root));
    for (struct route *route = router->root; route->table->parent.v != 0;
         route = route->parent) {
        TRY(enter(router, route->table->parent, NULL, &route->parent));
    }
    return STATUS_OK;
}

enum status
partition_rows_fit(struct sql_context *cx, const struct table_def *partition, bool *all_fit_out)
{
    static const struct plan no_plan = {0};
    struct execution *ex = execution__make(cx, &no_plan);
    struct table_scan *scan = NULL;
    struct row_writer writer;
    *all_fit_out = true;
    row_writer__init(&writer, partition, &ex->arena);
    row_writer__set_checks(&writer, ex, NULL, 0);
    enum status status = enter_ancestors(writer.router);
    txn_look_at_newest(cx->txn);
    if (status == STATUS_OK) {
        status = table_scan_open(cx->txn, partition->id, &scan, cx->diag);
    }
    if (status == STATUS_OK) {
        status = admit_rows(writer.router, scan, all_fit_out);
    }
    table_scan_close(scan);
    txn_look_again(cx->txn);
    row_writer__deinit(&writer);
    execution_close(ex);
    return status;
}
