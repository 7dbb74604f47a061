/* drop_order.c: see drop_order.h. SPDX-License-Identifier: Apache-2.0 */
#include "sql/catalog/objects/drop_order.h"
#include "base/thread.h"

#include <stdlib.h>
#include <string.h>

struct edge {
    struct node *node;
    struct edge *next;
};

struct node {
    struct event_object object;
    struct node *whole;      /* of an inner part; else NULL */
    struct edge *needed;     /* what it depends on */
    struct edge *dependents; /* the youngest first */
    bool is_linked;          /* it or an inner part depends on another dropped object */
    bool is_visited;
};

struct graph {
    struct arena *arena;
    size_t count;
    struct node *nodes;        /* in the order of removal */
    struct node **by_age;      /* a relation comes before its columns and its row type */
    struct event_object *next; /* the result is filled from its end */
};

static int
compare_ages(const void *left, const void *right)
{
    const struct object_address *a = &(*(struct node *const *)left)->object.address,
                                *b = &(*(struct node *const *)right)->object.address;
    return a->id != b->id               ? (a->id < b->id ? -1 : 1)
           : a->class_id != b->class_id ? (a->class_id > b->class_id ? -1 : 1)
                                        : (a->column > b->column) - (a->column < b->column);
}

/* Several columns share the id of their table, and a row type has it, too. */
static struct node *
find(const struct graph *graph, uint32_t id, bool wants_type)
{
    size_t low = 0, high = graph->count;
    while (low < high) {
        const size_t middle = low + (high - low) / 2;
        if (graph->by_age[middle]->object.address.id < id) {
            low = middle + 1;
        } else {
            high = middle;
        }
    }
    if (wants_type && low + 1 < graph->count &&
        graph->by_age[low + 1]->object.address.id == id) {
        low++;
    }
    return low < graph->count && graph->by_age[low]->object.address.id == id
               ? graph->by_age[low]
               : NULL;
}

static void
push(struct graph *graph, struct edge **list, struct node *node)
{
    struct edge *edge = arena_new(graph->arena, struct edge);
    *edge = (struct edge){node, *list};
    *list = edge;
}

static bool
is_inner(const struct node *part, const struct node *whole)
{
    const uint32_t class_id = part->object.address.class_id;
    return class_id == CLASS_TYPE || class_id == CLASS_RULE ||
           strcmp(part->object.identity.type, "toast table") == 0 ||
           (class_id == CLASS_RELATION && whole->object.address.class_id == CLASS_CONSTRAINT);
}

/* A link names only the table of a column. The column was removed after what depends on it. */
static struct node *
next_column(const struct graph *graph, struct node *node, struct node *column)
{
    for (; node < graph->nodes + graph->count; node++) {
        if (node->object.address.id == column->object.address.id) {
            return node;
        }
    }
    return column;
}

static void
add_link(struct graph *graph, const struct drop_link *link)
{
    struct node *node = find(graph, link->id, false);
    const bool is_type = node != NULL && node->object.address.class_id == CLASS_TYPE;
    struct node *needed = node == NULL ? NULL : find(graph, link->needed, is_type);
    if (needed != NULL && needed != node && node->object.address.column == 0) {
        needed = needed->object.address.column != 0 ? next_column(graph, node, needed) : needed;
        push(graph, &node->needed, needed);
        node->whole = link->is_part && is_inner(node, needed) ? needed : node->whole;
    }
}

/* A row type is a part of its table, but the relation of a composite type a part of that. */
static void
link_row_types(struct graph *graph)
{
    for (size_t i = 1; i < graph->count; i++) {
        struct node *relation = graph->by_age[i - 1], *type = graph->by_age[i];
        if (relation->object.address.id == type->object.address.id &&
            type->object.address.class_id == CLASS_TYPE) {
            const bool is_composite =
                strcmp(relation->object.identity.type, "composite type") == 0;
            struct node *part = is_composite ? relation : type;
            part->whole = is_composite ? type : relation;
            push(graph, &part->needed, part->whole);
        }
    }
}

static bool
is_member(const struct event_object *object, const struct event_object *schema)
{
    const uint32_t class_id = object->address.class_id;
    return schema->address.class_id == CLASS_SCHEMA && object->identity.schema != NULL &&
           strcmp(object->identity.schema, schema->identity.name) == 0 &&
           object->address.column == 0 && strcmp(object->identity.type, "index") != 0 &&
           (class_id == CLASS_RELATION || class_id == CLASS_TYPE || class_id == CLASS_ROUTINE ||
            class_id == CLASS_OPERATOR);
}

/* An object without a known link hangs on the next named one, before which it was removed. So
 * does each member of a dropped schema. */
static void
link_to_named(struct graph *graph)
{
    struct node *named = NULL;
    for (struct node *node = graph->nodes; node < graph->nodes + graph->count; node++) {
        named = node->object.is_original ? node : named;
        for (const struct edge *to = node->needed; to != NULL; to = to->next) {
            (node->whole != NULL ? node->whole : node)->is_linked |= to->node != node->whole;
        }
    }
    for (size_t i = graph->count; named != NULL && i-- > 0;) {
        struct node *node = &graph->nodes[i];
        if (node->object.is_original) {
            named = node;
        } else if (node->whole == NULL &&
                   (!node->is_linked || is_member(&node->object, &named->object))) {
            push(graph, &node->needed, named);
        }
    }
}

static enum status
visit(struct graph *graph, struct node *node, struct diag *diag)
{
    while (node->whole != NULL && !node->whole->is_visited) {
        node = node->whole;
    }
    if (node->is_visited) {
        return STATUS_OK;
    }
    TRY(thread_check_stack(diag));
    node->is_visited = true;
    for (const struct edge *edge = node->dependents; edge != NULL; edge = edge->next) {
        TRY(visit(graph, edge->node, diag));
    }
    *--graph->next = node->object;
    return STATUS_OK;
}

enum status
drop_order_sort(struct event_objects objects, const struct drop_link *links, size_t link_count,
                struct arena *arena, struct diag *diag)
{
    struct graph graph = {arena, objects.count, arena_array(arena, struct node, objects.count),
                          arena_array(arena, struct node *, objects.count),
                          objects.items + objects.count};
    for (size_t i = 0; i < graph.count; i++) {
        graph.nodes[i] = (struct node){.object = objects.items[i]};
        graph.by_age[i] = &graph.nodes[i];
    }
    qsort((void *)graph.by_age, graph.count, sizeof(struct node *), compare_ages);
    for (size_t i = 0; i < link_count; i++) {
        add_link(&graph, &links[i]);
    }
    link_row_types(&graph);
    link_to_named(&graph);
    for (size_t i = 0; i < graph.count; i++) {
        for (const struct edge *to = graph.by_age[i]->needed; to != NULL; to = to->next) {
            push(&graph, &to->node->dependents, graph.by_age[i]);
        }
    }
    for (size_t i = 0; i < graph.count; i++) {
        TRY(graph.nodes[i].object.is_original ? visit(&graph, &graph.nodes[i], diag)
                                              : STATUS_OK);
    }
    for (size_t i = 0; i < graph.count; i++) {
        TRY(visit(&graph, &graph.nodes[i], diag));
    }
    return STATUS_OK;
}
