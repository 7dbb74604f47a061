/* dependents_shown.c: which dependents a message names, and in which order; see dependents.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/define/drop/dependents.h"
#include "sql/session/session.h"

#include <stdlib.h>

/* Ids rise with the time of creation. */
uint32_t
dependents__id(const struct dependent *one)
{
    return one->type != 0            ? one->type
           : one->function != 0      ? one->function
           : one->extension != 0     ? one->extension
           : one->foreign != 0       ? one->foreign
           : one->event_trigger != 0 ? one->event_trigger
           : one->collation != 0     ? one->collation
           : one->schema != 0        ? one->schema
           : one->is_relation        ? one->table.v
                                     : 0;
}

static bool
is_listed(const struct dependents *d, struct object_id id)
{
    for (unsigned i = 0; id.v != 0 && i < d->count; i++) {
        if (dependents__id(&d->items[i]) == id.v) {
            return true;
        }
    }
    return false;
}

struct entry {
    const struct dependent *dependent;
    const struct table_def *table; /* of a relation; else NULL */
    uint32_t leader;               /* the id by which it is sorted */
    unsigned no;
};

/* What goes with an object that is named itself is left out. */
static bool
is_implied(const struct dependents *d, const struct entry *entry)
{
    const struct dependent *one = entry->dependent;
    return entry->table != NULL ? is_listed(d, entry->table->parent)
                                : dependents__id(one) == 0 && is_listed(d, one->table);
}

static int
compare_entries(const void *a, const void *b)
{
    const struct entry *x = a, *y = b;
    return x->leader != y->leader ? (x->leader > y->leader) - (x->leader < y->leader)
                                  : (x->no > y->no) - (x->no < y->no);
}

/* Returns the earlier entry of the object that entry `no` needs, or `no`. */
static unsigned
find_needed(const struct entry *entries, unsigned no)
{
    unsigned i = 0;
    while (i < no && strcmp(entries[i].dependent->text, entries[no].dependent->needs) != 0) {
        i++;
    }
    return i;
}

/* PostgreSQL names the members of a schema by their age, each before what needs it outside. */
static enum status
sort_members(const struct dependents *d, struct entry *entries)
{
    struct sql_context *cx = session_context(d->session);
    uint32_t leader = 0;
    for (unsigned i = 0; i < d->count; i++) {
        const struct dependent *one = entries[i].dependent;
        const struct type *type = NULL;
        uint32_t schema = entries[i].table != NULL ? entries[i].table->schema : 0;
        TRY(one->type != 0 ? catalog_type_by_oid(cx, one->type, &type) : STATUS_OK);
        TRY(type != NULL ? catalog_type_schema(cx, type, &schema) : STATUS_OK);
        if (schema == d->schema || (dependents__id(one) != 0 && one->needs == d->schema_text)) {
            leader = dependents__id(one);
        } else {
            const unsigned needed = find_needed(entries, i);
            leader = needed < i ? entries[needed].leader : leader;
        }
        entries[i].leader = leader;
    }
    qsort(entries, d->count, sizeof(*entries), compare_entries);
    return STATUS_OK;
}

/* The children of a table and the views over it are found apart, and named by their age. Each
 * is followed by what needs it in turn. */
static void
sort_children(struct entry *entries, unsigned count)
{
    bool has_child = false;
    for (unsigned i = 0; i < count; i++) {
        has_child |= entries[i].table != NULL && entries[i].table->parent_count > 0;
    }
    for (unsigned i = 0; has_child && i < count; i++) {
        const unsigned needed = find_needed(entries, i);
        const uint32_t id = dependents__id(entries[i].dependent);
        entries[i].leader = needed < i ? entries[needed].leader
                            : id != 0  ? id
                            : i > 0    ? entries[i - 1].leader
                                       : 0;
    }
    qsort(entries, count, sizeof(*entries), compare_entries);
}

enum status
dependents__shown(const struct dependents *d, struct dependents *shown_out)
{
    struct sql_context *cx = session_context(d->session);
    struct entry *entries = arena_array(cx->arena, struct entry, d->count + 1);
    for (unsigned i = 0; i < d->count; i++) {
        const struct dependent *one = &d->items[i];
        entries[i] = (struct entry){.dependent = one, .no = i};
        TRY(one->is_relation ? catalog_find_table_by_id(cx, one->table, &entries[i].table)
                             : STATUS_OK);
    }
    if (d->schema != 0) {
        TRY(sort_members(d, entries));
    } else if (d->going_count == 1) {
        sort_children(entries, d->count);
    }
    *shown_out = (struct dependents){.session = d->session, .hint = d->hint};
    for (unsigned i = 0; i < d->count; i++) {
        if (!is_implied(d, &entries[i]) && !dependents__is_automatic(d, entries[i].dependent)) {
            dependents__push(shown_out, entries[i].dependent);
        }
    }
    return STATUS_OK;
}
