/* known_types.c: the objects of the types of users.
 *
 * Types are compared as pointers, also by statements that were planned under different
 * generations of definitions. So an engine has one object for each form that a type has had,
 * made when it is first met and kept until the engine ends. Temporary types are kept by their
 * session instead, until that ends.
 * Each set of labels gives an enum another form, so nobody sees a label before its commit. An
 * earlier form also learns the labels that were committed later, behind an atomic pointer,
 * because its holders may meet their values. Older sets are kept for those who still read them.
 * SPDX-License-Identifier: Apache-2.0 */
#include <stdlib.h>

#include "base/memory.h"
#include "base/thread.h"
#include "sql/catalog/cache/generation.h"
#include "sql/catalog/cache/search_path.h"
#include "sql/catalog/rows/temporary.h"

struct known_type {
    struct known_type *next;
    uint32_t database;
    struct type type, array;
    _Atomic(const struct enum_labels *) labels;
    const struct enum_labels *own_labels; /* those that it was made with; NULL: no enum */
};

/* The type or one that was made with it; NULL: none has the oid. */
static const struct type *
with_oid(const struct type *type, uint32_t oid)
{
    return type == NULL || type->oid == oid ? type
           : type->array_type->oid == oid   ? type->array_type
                                            : with_oid(type->multirange, oid);
}

/* Under catalogs->mu. */
static struct known_types *
keeper_of(struct catalogs *catalogs, const struct sql_context *cx, uint32_t oid)
{
    if (cx->temporary == NULL || !oid_is_temporary(oid)) {
        return &catalogs->types;
    }
    if (cx->temporary->types == NULL) {
        cx->temporary->types = memory_zalloc_anyway(sizeof(struct known_types));
        arena_init(&cx->temporary->types->arena);
    }
    return cx->temporary->types;
}

void
temporary_free_types(struct temporary *temporary)
{
    if (temporary->types != NULL) {
        arena_deinit(&temporary->types->arena);
        memory_free(temporary->types);
        temporary->types = NULL;
    }
}

const struct type *
catalog_known_type(struct catalogs *catalogs, const struct sql_context *cx, uint32_t oid)
{
    const struct type *type = type_by_oid(oid);
    if (type != NULL || oid < CATALOG_OBJECT_ID_END) {
        return type;
    }
    mutex_lock(&catalogs->mu);
    const struct known_types *keeper = keeper_of(catalogs, cx, oid);
    for (unsigned i = 0; i < CATALOG_BUCKETS && type == NULL;
         i++) { /* an array's oid is a little above its element's */
        const struct known_type *at = keeper->buckets[(oid - i) % CATALOG_BUCKETS];
        for (; at != NULL && type == NULL; at = at->next) {
            type = at->database == cx->database_id ? with_oid(&at->type, oid) : NULL;
        }
    }
    mutex_unlock(&catalogs->mu);
    return type;
}

static const char *
quoted(struct arena *arena, const char *name, const char *end)
{
    struct buf text = BUF_EMPTY;
    catalog_quote_identifier(name, &text);
    buf_append_text(&text, end);
    const char *copy = arena_strndup(arena, text.data, text.size);
    buf_deinit(&text);
    return copy;
}

static struct known_type *
make_known(struct arena *arena, const struct type_description *given)
{
    struct known_type *known = arena_new(arena, struct known_type);
    struct type_field *fields = arena_array(arena, struct type_field, given->field_count + 1);
    struct type_description of = *given;
    of.name = arena_strdup(arena, given->name);
    of.sql_name = quoted(arena, of.name, "");
    of.array_name = arena_printf(arena, "_%s", of.name);
    of.array_sql_name = quoted(arena, of.name, "[]");
    of.labels = &known->labels;
    of.fields = fields;
    for (unsigned i = 0; i < of.field_count; i++) {
        fields[i] = given->fields[i];
        fields[i].name = arena_strdup(arena, fields[i].name);
    }
    (given->fields != NULL ? type_make_composite
     : of.subtype != NULL  ? type_make_range
     : of.model != NULL    ? type_make_from_model
     : of.base != NULL     ? type_make_domain
                           : type_make_enum)(&of, &known->type, &known->array);
    if (of.multirange != NULL) {
        struct type_description multirange = *of.multirange;
        multirange.subtype = &known->type;
        known->type.multirange = &make_known(arena, &multirange)->type;
    }
    return known;
}

const struct type *
catalog__passing_type(struct arena *arena, const struct type_description *of)
{
    return &make_known(arena, of)->type;
}

/* Has `a` each label of `b`, with the same value? */
static bool
labels_cover(const struct enum_labels *a, const struct enum_labels *b)
{
    unsigned k = 0;
    for (unsigned i = 0; i < a->count && k < b->count; i++) {
        k += a->items[i].value == b->items[k].value &&
             strcmp(a->items[i].name, b->items[k].name) == 0;
    }
    return k == b->count;
}

static bool
same_labels(const struct enum_labels *a, const struct enum_labels *b)
{
    return a == NULL || b == NULL ? a == b : a->count == b->count && labels_cover(a, b);
}

static const struct enum_labels *
copy_labels(struct arena *arena, const struct enum_labels *labels)
{
    struct enum_labels *copy = arena_new(arena, struct enum_labels);
    struct enum_label *items = arena_array(arena, struct enum_label, labels->count + 1);
    for (unsigned i = 0; i < labels->count; i++) {
        items[i].value = labels->items[i].value;
        items[i].name = arena_strdup(arena, labels->items[i].name);
    }
    *copy = (struct enum_labels){labels->count, items};
    return copy;
}

/* The oid alone does not tell: ALTER changes a type, and a rollback frees an oid. */
static bool
is_as_described(const struct type *type, const struct type_description *of)
{
    bool same = type->oid == of->oid && strcmp(type->name, of->name) == 0 &&
                type->array_type->oid == of->array_oid && type->base == of->base &&
                (of->base != NULL ||
                 (type->extras != NULL ? type_stored_model(type) : NULL) == of->model) &&
                (of->base != NULL || (type->field_count == of->field_count &&
                                      type->dropped_count == of->dropped_count));
    if (same && of->base != NULL) {
        same = type->collation == (of->collation != 0 ? of->collation : of->base->collation);
    }
    if (same && of->multirange != NULL) {
        same = type->element_type == of->subtype && type->multirange != NULL &&
               is_as_described(type->multirange, of->multirange);
    }
    for (unsigned i = 0; same && i < of->field_count; i++) {
        const struct type_field *a = &type->fields[i], *b = &of->fields[i];
        same = a->type == b->type && a->typmod == b->typmod && a->collation == b->collation &&
               a->attribute_no == b->attribute_no && strcmp(a->name, b->name) == 0;
    }
    return same;
}

/* Under catalogs->mu. Gives the labels of a committed form to the earlier forms in a bucket. */
static void
pass_labels_on(struct known_type *at, const struct type_description *of,
               const struct enum_labels *labels)
{
    for (; at != NULL; at = at->next) {
        const struct enum_labels *has = atomic_load(&at->labels);
        if (has != NULL && has->count < labels->count && is_as_described(&at->type, of) &&
            labels_cover(labels, has)) {
            atomic_store(&at->labels, labels); /* pairs with type_labels() */
        }
    }
}

/* What a named snapshot says of a type changes nothing for those who read the present. */
const struct type *
catalog__know_type(const struct sql_context *cx, const struct type_description *of,
                   const struct enum_labels *labels)
{
    const struct catalog *catalog = cx->catalog;
    struct catalogs *catalogs = catalog->catalogs;
    mutex_lock(&catalogs->mu);
    struct known_types *keeper = keeper_of(catalogs, cx, of->oid);
    struct known_type **first = &keeper->buckets[of->oid % CATALOG_BUCKETS], **at = first;
    while (*at != NULL &&
           !(is_as_described(&(*at)->type, of) && same_labels((*at)->own_labels, labels))) {
        at = &(*at)->next;
    }
    struct known_type *known = *at != NULL ? *at : make_known(&keeper->arena, of);
    if (*at == NULL && labels != NULL) {
        known->own_labels = copy_labels(&keeper->arena, labels);
        atomic_store(&known->labels, known->own_labels);
    }
    known->database = cx->database_id; /* a rollback frees an oid for any database */
    if (catalog->is_past) {
        *at = known;
    } else {
        *at = known->next;
        known->next = *first; /* catalog_known_type() finds the form that was met last */
        *first = known;
    }
    if (labels != NULL && !catalog->has_changes && !catalog->has_own_present) {
        pass_labels_on(*first, of, known->own_labels);
    }
    mutex_unlock(&catalogs->mu);
    return &known->type;
}

static int
compare_with_label(const void *value, const void *label)
{
    const int64_t x = *(const int64_t *)value, y = ((const struct enum_label *)label)->value;
    return (x > y) - (x < y);
}

bool
catalog__has_known_value(const struct sql_context *cx, uint32_t type, int64_t value)
{
    struct catalogs *catalogs = cx->catalog->catalogs;
    bool found = false;
    mutex_lock(&catalogs->mu);
    const struct known_type *at =
        keeper_of(catalogs, cx, type)->buckets[type % CATALOG_BUCKETS];
    for (; at != NULL && !found; at = at->next) {
        const struct enum_labels *labels = at->type.oid == type ? at->own_labels : NULL;
        found = labels != NULL && bsearch(&value, labels->items, labels->count,
                                          sizeof(*labels->items), compare_with_label) != NULL;
    }
    mutex_unlock(&catalogs->mu);
    return found;
}

/* ---- under an open query ---- */

/* PostgreSQL learns of another session's change only at some later lock, and a query keeps its
 * form until then. But its functions may give it a label that only the newest form has. */
static bool
is_due(const struct catalog *newest, const struct type *old, const struct type *now)
{
    old = type_named(type_without_domain(old));
    now = type_named(type_without_domain(now));
    return !newest->is_present || newest->shows_types ||
           (old->labels != NULL && now->labels != NULL &&
            type_labels(old)->count != type_labels(now)->count);
}

enum status
catalog_renew_type(const struct sql_context *cx, const struct type **type_io)
{
    const struct type *old = *type_io, *now = NULL;
    struct sql_context newest = *cx;
    newest.catalog = cx->present != NULL ? cx->present : cx->catalog;
    newest.present = NULL;
    struct renewed_type unkept = {0};
    struct renewed_type *kept = newest.catalog->is_present
                                    ? &newest.catalog->renewed[old->oid % CATALOG_RENEWED_TYPES]
                                    : &unkept;
    if (kept->old != old) {
        struct arena arena;
        struct diag diag = {0};
        arena_init(&arena);
        newest.arena = &arena;
        newest.diag = &diag;
        const enum status status = catalog_type_by_oid(&newest, old->oid, &now);
        arena_deinit(&arena);
        if (status != STATUS_OK &&
            status != STATUS_CONFLICT) { /* that is about its table's rows */
            *cx->diag = diag;
            return status;
        }
        const bool fits = status == STATUS_OK && now != NULL && now->ops == old->ops &&
                          now->physical == old->physical && !type_has_retyped_field(old, now);
        *kept =
            (struct renewed_type){old, fits && is_due(newest.catalog, old, now) ? now : old};
    }
    *type_io = kept->now;
    return STATUS_OK;
}
