/* objects.c: see objects.h.
 *
 * A generation is undecided while created_by or dropped_by names an xid; the end of that
 * transaction settles it (ddl_commit, ddl_undo). Readers ask through a cache in their
 * transaction, valid while `version` stands still: every mark and every settling moves it.
 * SPDX-License-Identifier: Apache-2.0 */
#include "storage/txn/objects/objects.h"

#include "base/errors.h"
#include "storage/store_shared.h"
#include "storage/txn/objects/object_table.h"
#include "storage/txn/objects/txn_objects.h"
#include "storage/txn/txn_state.h"

#include <inttypes.h>
#include <stdlib.h>

void
objects_init(struct store *store)
{
    mutex_init(&store->objects.mu, LOCK_RANK_OBJECTS);
    atomic_init(&store->objects.version, 1);
    list_init(&store->objects.computed);
    store->objects.apply_views = calloc(1, sizeof(*store->objects.apply_views));
    ASSERT(store->objects.apply_views != NULL);
}

static void
index_definition_free(struct index_definition *definition)
{
    if (definition != NULL && definition->opened != NULL) {
        definition->ops->close(definition->opened);
    }
    free(definition);
}

static void
generation_free(struct generation *generation)
{
    body_unref(generation->body);
    free((void *)generation->definition.data);
    free(generation->table_def);
    index_definition_free(generation->index_def);
    free(generation);
}

void
objects_deinit(struct store *store)
{
    for (unsigned i = 0; i < OBJECT_BUCKETS; i++) {
        for (struct object *object = store->objects.buckets[i]; object != NULL;) {
            struct object *next = object->next;
            while (object->newest != NULL) {
                struct generation *older = object->newest->older;
                generation_free(object->newest);
                object->newest = older;
            }
            free(object);
            object = next;
        }
    }
    view_cache_free(store->objects.apply_views);
    free(store->objects.apply_views);
    mutex_deinit(&store->objects.mu);
}

void
view_cache_free(struct view_cache *cache)
{
    for (unsigned i = 0; i < VIEWS_CACHED; i++) {
        free(cache->views[i].view.indexes);
    }
    memset(cache, 0, sizeof(*cache));
}

static void
changed(struct store *store)
{
    atomic_fetch_add(&store->objects.version, 1);
}

static struct object **
bucket_of(struct store *store, struct object_id id)
{
    return &store->objects.buckets[hash_word(id.v) % OBJECT_BUCKETS];
}

static struct object *
object_find(struct store *store, struct object_id id)
{
    struct object *object = *bucket_of(store, id);
    while (object != NULL && object->id.v != id.v) {
        object = object->next;
    }
    return object;
}

static struct object *
object_find_or_add(struct store *store, struct object_id id, struct object_id table)
{
    struct object *object = object_find(store, id);
    if (object != NULL) {
        return object;
    }
    object = calloc(1, sizeof(*object));
    ASSERT(object != NULL);
    object->id = id;
    object->table = table;
    list_init(&object->computed_link);
    object->next = *bucket_of(store, id);
    *bucket_of(store, id) = object;
    if (table.v != id.v) {
        struct object *owner = object_find(store, table);
        ASSERT(owner != NULL);
        struct object **at = &owner->first_index; /* the oldest is asked first */
        while (*at != NULL && (*at)->id.v < id.v) {
            at = &(*at)->next_index;
        }
        object->next_index = *at;
        *at = object;
    }
    store->objects.object_count++;
    store->objects.temporary_count += object_is_temporary(id);
    return object;
}

/* ---- which generation ---- */

/* Is what `xid` did (settled at `csn` when xid is 0) true for this looker? */
static bool
done_for(struct store *store, struct txn *txn, struct xid apply_xid, enum view_mode mode,
         struct xid xid, struct csn csn)
{
    if (xid.v != 0) {
        bool mine =
            mode == VIEW_APPLY ? xid.v == apply_xid.v : txn != NULL && txn_is_mine(txn, xid);
        if (mine) {
            return true;
        }
        uint64_t value = xids_get(&store->xids, xid);
        if (value <= XID_VALUE_ABORTED) {
            return false;
        }
        csn.v = value - 1;
    }
    return mode != VIEW_READ || csn.v <= txn->snapshot.csn.v;
}

static struct generation *
find_in(struct store *store, struct txn *txn, struct xid xid, enum view_mode mode,
        const struct object *object)
{
    for (struct generation *g = object->newest; g != NULL; g = g->older) {
        if (g->created_aborted ||
            !done_for(store, txn, xid, mode, g->created_by, g->created_csn)) {
            continue;
        }
        bool marked = g->dropped_by.v != 0 || g->dropped_csn.v != 0;
        bool gone = marked && done_for(store, txn, xid, mode, g->dropped_by, g->dropped_csn);
        return gone ? NULL : g;
    }
    return NULL;
}

struct generation *
objects_find(struct store *store, struct txn *txn, struct xid xid, enum view_mode mode,
             struct object_id id)
{
    const struct object *object = object_find(store, id);
    return object == NULL ? NULL : find_in(store, txn, xid, mode, object);
}

struct generation *
objects__newest(struct store *store, struct object_id id)
{
    const struct object *object = object_find(store, id);
    return object == NULL ? NULL : object->newest;
}

/* Nothing undecided, and no past that a snapshot at or above `csn` could see differently. */
static bool
is_settled(const struct object *object, uint64_t csn)
{
    const struct generation *g = object->newest;
    while (g != NULL && g->created_aborted) {
        g = g->older;
    }
    return g == NULL || (g->created_by.v == 0 && g->dropped_by.v == 0 &&
                         g->created_csn.v <= csn && g->dropped_csn.v <= csn);
}

static void
fill_view(struct store *store, struct txn *txn, struct xid xid, struct cached_view *cached)
{
    const struct object *object = object_find(store, cached->id);
    uint64_t csn = cached->mode == VIEW_READ ? cached->snapshot : UINT64_MAX;
    cached->view.table = object == NULL ? NULL : find_in(store, txn, xid, cached->mode, object);
    cached->view.index_count = 0;
    cached->settled = object != NULL && is_settled(object, csn);
    for (const struct object *index = object == NULL ? NULL : object->first_index;
         index != NULL; index = index->next_index) {
        cached->settled = cached->settled && is_settled(index, csn);
        struct generation *g = find_in(store, txn, xid, cached->mode, index);
        if (g == NULL) {
            continue;
        }
        if (cached->view.index_count == cached->capacity) {
            cached->capacity = cached->capacity * 2 + 4;
            cached->view.indexes =
                realloc(cached->view.indexes, cached->capacity * sizeof(*cached->view.indexes));
            ASSERT(cached->view.indexes != NULL);
        }
        cached->view.indexes[cached->view.index_count++] = g;
    }
}

/* A settled view holds for later snapshots, but a transaction may also go back to an earlier
 * one, after a look at the newest rows. */
static bool
still_good(const struct cached_view *cached, uint64_t version, uint64_t snapshot, uint64_t xid)
{
    if (cached->version != version) {
        return false;
    }
    return (cached->settled && snapshot >= cached->snapshot) || cached->mode == VIEW_WRITE ||
           (cached->mode == VIEW_READ ? cached->snapshot == snapshot : cached->xid == xid);
}

static const struct table_view *
look(struct store *store, struct txn *txn, struct xid xid, enum view_mode mode,
     struct view_cache *cache, struct object_id id)
{
    uint64_t version = atomic_load_explicit(&store->objects.version, memory_order_acquire);
    uint64_t snapshot = mode == VIEW_READ ? txn->snapshot.csn.v : 0;
    struct cached_view *cached = view_cache_find(cache, id, mode);
    if (cached != NULL && still_good(cached, version, snapshot, xid.v)) {
        return cached->view.table == NULL ? NULL : &cached->view;
    }
    if (cached == NULL) {
        cached = &cache->views[cache->next++ % VIEWS_CACHED];
    }
    cached->id = id;
    cached->mode = mode;
    cached->version = version;
    cached->snapshot = snapshot;
    cached->xid = xid.v;
    mutex_lock(&store->objects.mu);
    fill_view(store, txn, xid, cached);
    mutex_unlock(&store->objects.mu);
    return cached->view.table == NULL ? NULL : &cached->view;
}

const struct table_view *
objects_table_read(struct txn *txn, struct object_id table)
{
    const struct table_view *view =
        look(txn->store, txn, (struct xid){0}, VIEW_READ, &txn->views, table);
    if (view == NULL || txn->left_tables.size != 0) {
        const enum view_mode mode =
            txn__reads_newest(txn, table, view == NULL) ? VIEW_WRITE : VIEW_READ;
        view = look(txn->store, txn, (struct xid){0}, mode, &txn->views, table);
    }
    return txn__looks_back(txn) && view != NULL ? objects__before_renewal(txn, view) : view;
}

const struct table_view *
objects_table_write(struct txn *txn, struct object_id table)
{
    return look(txn->store, txn, (struct xid){0}, VIEW_WRITE, &txn->views, table);
}

const struct table_view *
objects_table_apply(struct store *store, struct xid xid, struct object_id table)
{
    return look(store, NULL, xid, VIEW_APPLY, store->objects.apply_views, table);
}

/* An index is looked up like a table without indexes of its own. */
struct generation *
objects_index_read(struct txn *txn, struct object_id index)
{
    const struct table_view *view = objects_table_read(txn, index);
    return view == NULL ? NULL : view->table;
}

/* ---- lists for workers ---- */

struct generation **
objects_pin_indexes(struct store *store, struct object_id table, unsigned *count_out)
{
    size_t capacity = 1;
    mutex_lock(&store->objects.mu);
    const struct object *object = object_find(store, table);
    const struct object *first = object == NULL ? NULL : object->first_index;
    for (const struct object *index = first; index != NULL; index = index->next_index) {
        capacity++;
    }
    struct generation **all = calloc(capacity, sizeof(struct generation *));
    ASSERT(all != NULL);
    *count_out = 0;
    for (const struct object *index = first; index != NULL; index = index->next_index) {
        struct generation *g = find_in(store, NULL, (struct xid){0}, VIEW_WRITE, index);
        if (g != NULL) {
            generation_pin(g);
            all[(*count_out)++] = g;
        }
    }
    mutex_unlock(&store->objects.mu);
    return all;
}

struct object_id *
objects_tables(struct store *store, unsigned *count_out)
{
    mutex_lock(&store->objects.mu);
    struct object_id *all = malloc(((size_t)store->objects.object_count + 1) * sizeof(*all));
    ASSERT(all != NULL);
    *count_out = 0;
    for (unsigned i = 0; i < OBJECT_BUCKETS; i++) {
        for (const struct object *o = store->objects.buckets[i]; o != NULL; o = o->next) {
            const struct generation *g = find_in(store, NULL, (struct xid){0}, VIEW_WRITE, o);
            if (g != NULL && g->kind == OBJECT_TABLE) {
                all[(*count_out)++] = o->id;
            }
        }
    }
    mutex_unlock(&store->objects.mu);
    return all;
}

/* ---- making ---- */

void
ddl_add(struct ddl_list *list, struct generation *generation, bool dropped, struct xid xid,
        unsigned depth)
{
    if (list->count == list->capacity) {
        list->capacity = list->capacity * 2 + 4;
        list->items = realloc(list->items, list->capacity * sizeof(*list->items));
        ASSERT(list->items != NULL);
    }
    generation_pin(generation); /* others may drop it before this list is undone */
    list->items[list->count++] = (struct ddl_item){
        .generation = generation, .dropped = dropped, .xid = xid, .depth = depth};
}

static struct ddl_list *
ddl_of(struct store *store, struct txn *txn)
{
    return txn != NULL ? &txn->ddl : store__apply_ddl(store);
}

static void
note(struct store *store, struct txn *txn, struct xid xid, struct generation *g, bool dropped)
{
    ddl_add(ddl_of(store, txn), g, dropped, xid, txn == NULL ? 0 : txn->depth);
    changed(store);
}

/* A program that this node cannot run is no damage: the index alone cannot be had here. It is
 * invalid from now on, so that its tree never gets keys of two kinds. */
static void
open_program(struct store *store, struct generation *g)
{
    struct index_definition *definition = g->index_def;
    struct diag ignored;
    diag_clear(&ignored);
    definition->ops = store->options.key_programs;
    if (definition->program.size > 0 && definition->ops != NULL &&
        definition->ops->open(definition->program, &definition->opened, &ignored) !=
            STATUS_OK) {
        atomic_store(&g->index_state, INDEX_INVALID);
    }
}

static enum status
decode_definition(struct store *store, struct generation *g, struct diag *diag)
{
    if (g->kind == OBJECT_TABLE) {
        g->table_def = calloc(1, sizeof(*g->table_def));
        ASSERT(g->table_def != NULL);
        return table_definition_decode(g->definition, g->table_def, diag);
    }
    if (g->kind == OBJECT_INDEX) {
        g->index_def = calloc(1, sizeof(*g->index_def));
        ASSERT(g->index_def != NULL);
        TRY(index_definition_decode(g->definition, g->index_def, diag));
        open_program(store, g);
    }
    return STATUS_OK;
}

static struct generation *
generation_new(enum object_kind kind, struct object_id id, struct object_id table,
               struct slice definition)
{
    struct generation *g = calloc(1, sizeof(*g));
    uint8_t *copy = malloc(MAX(definition.size, 1));
    ASSERT(g != NULL && copy != NULL);
    if (definition.size > 0) {
        memcpy(copy, definition.data, definition.size);
    }
    g->id = id;
    g->table = table;
    g->kind = kind;
    g->definition = slice_make(copy, definition.size);
    return g;
}

static void
mark_dropped(struct store *store, struct txn *txn, struct xid xid, struct generation *g)
{
    g->dropped_by = xid;
    note(store, txn, xid, g, true);
}

/* Links a new generation before the others; takes g and a reference to body. objects.mu. */
static void
link_generation(struct store *store, struct txn *txn, struct xid xid, struct generation *g,
                struct body *body)
{
    struct object *object = object_find_or_add(store, g->id, g->table);
    struct generation *before =
        find_in(store, txn, xid, txn == NULL ? VIEW_APPLY : VIEW_WRITE, object);
    if (before != NULL) {
        mark_dropped(store, txn, xid, before);
    }
    g->body = body;
    body->is_catalog = g->table.v < CATALOG_OBJECT_ID_END;
    body->table = g->table.v;
    if (body->reference_count++ == 0) {
        body_place(store, body, generation_tablespace(g));
    }
    g->created_by = xid;
    g->created_command = txn == NULL ? 0 : txn->command;
    g->older = object->newest;
    object->newest = g;
    objects__list_if_computed(store, object, g);
    note(store, txn, xid, g, false);
}

static enum status
unknown_object(struct object_id id, struct diag *diag)
{
    return diag_fail(diag, STATUS_NOT_FOUND, SQLSTATE_UNDEFINED_OBJECT,
                     "storage object %" PRIu32 " does not exist", id.v);
}

/* No generation can go before its transaction has ended, so it counts as the client's memory
 * until then. A table's definition is most of its size. `txn` NULL: apply. */
static enum status
claim_generation(struct txn *txn, struct diag *diag)
{
    size_t size = sizeof(struct generation) + sizeof(struct table_definition);
    return txn == NULL || memory_claim_more(&txn->made, size) ? STATUS_OK : memory_report(diag);
}

static enum status
create(struct store *store, struct txn *txn, struct xid xid, struct generation *g,
       struct body *body, struct diag *diag)
{
    ASSERT(gate_held(store->pages));
    enum status status = decode_definition(store, g, diag);
    if (status == STATUS_OK && g->kind == OBJECT_INDEX &&
        (g->index_def->index.v != g->id.v || g->index_def->table.v != g->table.v)) {
        status = diag_fail(diag, STATUS_CORRUPT, SQLSTATE_DATA_CORRUPTED,
                           "definition of index %" PRIu32 " names another object", g->id.v);
    }
    if (status == STATUS_OK) {
        status = claim_generation(txn, diag);
    }
    if (status != STATUS_OK) {
        free((void *)g->definition.data);
        free(g->table_def);
        index_definition_free(g->index_def);
        free(g);
        return status;
    }
    mutex_lock(&store->objects.mu);
    if (body == NULL) {
        body = body_create(store, g->kind, object_is_temporary(g->id));
    }
    link_generation(store, txn, xid, g, body);
    mutex_unlock(&store->objects.mu);
    return STATUS_OK;
}

enum status
objects_create_table(struct store *store, struct txn *txn, struct xid xid,
                     struct object_id table, struct slice definition, struct generation **out,
                     struct diag *diag)
{
    *out = NULL;
    struct generation *g = generation_new(OBJECT_TABLE, table, table, definition);
    TRY(create(store, txn, xid, g, NULL, diag));
    *out = g;
    return STATUS_OK;
}

enum status
objects_create_index(struct store *store, struct txn *txn, struct xid xid,
                     struct slice definition, struct generation **out, struct diag *diag)
{
    *out = NULL;
    struct index_definition decoded;
    TRY(index_definition_decode(definition, &decoded, diag));
    mutex_lock(&store->objects.mu);
    bool known = object_find(store, decoded.table) != NULL;
    mutex_unlock(&store->objects.mu);
    if (!known) {
        return unknown_object(decoded.table, diag);
    }
    struct generation *g =
        generation_new(OBJECT_INDEX, decoded.index, decoded.table, definition);
    TRY(create(store, txn, xid, g, NULL, diag));
    *out = g;
    return STATUS_OK;
}

enum status
objects_create_unpaged(struct store *store, struct txn *txn, struct xid xid,
                       struct object_id id, struct slice definition, struct body *body,
                       struct diag *diag)
{
    enum status status =
        create(store, txn, xid, generation_new(body->kind, id, id, definition), body, diag);
    if (status != STATUS_OK) {
        body->reference_count = 1;
        body_unref(body);
    }
    return status;
}

struct generation *
objects__copy(struct store *store, const struct generation *from, struct diag *diag)
{
    struct generation *g = generation_new(from->kind, from->id, from->table, from->definition);
    ASSERT(decode_definition(store, g, diag) == STATUS_OK); /* it was decoded once */
    return g;
}

enum status
objects_replace_table(struct store *store, struct txn *txn, struct xid xid,
                      struct object_id table, bool is_truncation, struct diag *diag)
{
    ASSERT(gate_held(store->pages));
    TRY(claim_generation(txn, diag));
    enum view_mode mode = txn == NULL ? VIEW_APPLY : VIEW_WRITE;
    mutex_lock(&store->objects.mu);
    struct object *object = object_find(store, table);
    struct generation *now = object == NULL ? NULL : find_in(store, txn, xid, mode, object);
    if (now == NULL || now->kind != OBJECT_TABLE) {
        mutex_unlock(&store->objects.mu);
        return unknown_object(table, diag);
    }
    struct body *body = body_create(store, OBJECT_TABLE, object_is_temporary(table));
    body->follows_truncation = is_truncation;
    link_generation(store, txn, xid, objects__copy(store, now, diag), body);
    for (struct object *index = object->first_index; index != NULL; index = index->next_index) {
        struct generation *g = find_in(store, txn, xid, mode, index);
        if (g != NULL) {
            link_generation(store, txn, xid, objects__copy(store, g, diag),
                            body_create(store, OBJECT_INDEX, object_is_temporary(table)));
        }
    }
    mutex_unlock(&store->objects.mu);
    return STATUS_OK;
}

enum status
objects_alter(struct store *store, struct txn *txn, struct xid xid, struct object_id id,
              struct slice definition, struct diag *diag)
{
    mutex_lock(&store->objects.mu);
    const struct generation *now =
        objects_find(store, txn, xid, txn == NULL ? VIEW_APPLY : VIEW_WRITE, id);
    mutex_unlock(&store->objects.mu);
    if (now == NULL || !object_kind_has_pages(now->kind)) {
        return unknown_object(id, diag);
    }
    struct generation *g = generation_new(now->kind, id, now->table, definition);
    atomic_store(&g->index_state, generation_index_state(now));
    return create(store, txn, xid, g, now->body, diag);
}

enum status
objects_drop(struct store *store, struct txn *txn, struct xid xid, struct object_id id,
             struct diag *diag)
{
    ASSERT(gate_held(store->pages));
    enum view_mode mode = txn == NULL ? VIEW_APPLY : VIEW_WRITE;
    mutex_lock(&store->objects.mu);
    struct object *object = object_find(store, id);
    struct generation *now = object == NULL ? NULL : find_in(store, txn, xid, mode, object);
    bool gone_by_me = now == NULL && object != NULL && object->newest != NULL &&
                      object->newest->dropped_by.v != 0;
    if (now == NULL && !gone_by_me) {
        mutex_unlock(&store->objects.mu);
        return unknown_object(id, diag);
    }
    for (struct object *index = object->first_index; now != NULL && index != NULL;
         index = index->next_index) {
        struct generation *g = find_in(store, txn, xid, mode, index);
        if (g != NULL) {
            mark_dropped(store, txn, xid, g);
        }
    }
    if (now != NULL) {
        mark_dropped(store, txn, xid, now);
    }
    mutex_unlock(&store->objects.mu);
    return STATUS_OK;
}

/* ---- the end of the transaction that made or dropped ---- */

/* A body falls out of the sum when none of its committed generations is alive any more. */
static bool
body_has_living(struct store *store, const struct generation *of)
{
    for (const struct generation *g = objects__newest(store, of->id); g != NULL; g = g->older) {
        bool committed = !g->created_aborted && g->created_by.v == 0;
        if (g->body == of->body && committed && g->dropped_csn.v == 0) {
            return true;
        }
    }
    return false;
}

/* An index left for later is filled once it is committed: index_fill.c. */
static void
want_build(struct store *store, const struct generation *g)
{
    if (generation_index_state(g) == INDEX_BUILDING) {
        atomic_store(&store->builds_wanted, true);
    }
}

struct hash128
ddl_commit(struct store *store, struct ddl_list *list, struct csn csn)
{
    ASSERT(mutex_held(&store->objects.mu));
    struct hash128 gone = {0};
    for (size_t i = 0; i < list->count; i++) {
        struct generation *g = list->items[i].generation;
        if (list->items[i].dropped) {
            g->dropped_by.v = 0;
            g->dropped_csn = csn;
            objects_note_garbage(store, g);
        } else {
            g->created_by.v = 0;
            g->created_csn = csn;
            want_build(store, g);
            store->objects.has_misplaced |= g->body->tablespace != generation_tablespace(g);
        }
    }
    for (size_t i = 0; i < list->count; i++) {
        struct generation *g = list->items[i].generation;
        if (list->items[i].dropped && !body_has_living(store, g)) {
            gone = hash128_add(gone, body_take_hash(g->body));
        }
        generation_unpin(g);
    }
    if (list->count > 0) {
        changed(store);
    }
    list->count = 0;
    return gone;
}

void
ddl_undo(struct store *store, struct ddl_list *list, size_t first)
{
    if (list->count <= first) {
        return;
    }
    mutex_lock(&store->objects.mu);
    while (list->count > first) {
        struct ddl_item *item = &list->items[--list->count];
        if (item->dropped) {
            /* after a newer term's apply may have marked what this dead one marked before */
            if (item->generation->dropped_by.v == item->xid.v) {
                item->generation->dropped_by.v = 0;
            }
        } else {
            item->generation->created_aborted = true;
            objects_note_garbage(store, item->generation);
        }
        generation_unpin(item->generation);
    }
    changed(store);
    mutex_unlock(&store->objects.mu);
}

/* ---- collecting ---- */

void
objects_note_garbage(struct store *store, const struct generation *generation)
{
    store->objects.garbage_count++;
    store->objects.has_garbage[bucket_of(store, generation->id) - store->objects.buckets] =
        true;
}

static bool
is_dead(const struct generation *g)
{
    return g->created_aborted || (g->dropped_by.v == 0 && g->dropped_csn.v != 0);
}

static bool
is_garbage(const struct generation *g, struct csn horizon)
{
    return is_dead(g) && g->dropped_csn.v <= horizon.v && atomic_load(&g->pin_count) == 0;
}

static void
collect_generation(struct store *store, struct generation *g)
{
    if (g->body->reference_count == 1) {
        body_drop_spaces(store, g->body);
    }
    generation_free(g);
    store->objects.garbage_count--;
}

static void
unlink_from_table(struct store *store, struct object *index)
{
    struct object *owner =
        index->table.v == index->id.v ? NULL : object_find(store, index->table);
    for (struct object **at = owner == NULL ? NULL : &owner->first_index;
         at != NULL && *at != NULL; at = &(*at)->next_index) {
        if (*at == index) {
            *at = index->next_index;
            return;
        }
    }
}

/* Returns whether a dead generation has to stay. */
static bool
collect_object(struct store *store, struct object *object, struct csn horizon)
{
    bool has_more = false;
    for (struct generation **at = &object->newest; *at != NULL;) {
        struct generation *g = *at;
        if (is_garbage(g, horizon)) {
            *at = g->older;
            collect_generation(store, g);
        } else {
            has_more |= is_dead(g);
            at = &g->older;
        }
    }
    return has_more;
}

void
objects_collect(struct store *store)
{
    struct csn horizon = store_horizon(store);
    gate_enter(store->pages);
    mutex_lock(&store->objects.mu);
    for (unsigned i = 0; i < OBJECT_BUCKETS && store->objects.garbage_count > 0; i++) {
        bool *has_garbage = &store->objects.has_garbage[i];
        if (!*has_garbage) {
            continue;
        }
        *has_garbage = false;
        for (struct object **at = &store->objects.buckets[i]; *at != NULL;) {
            struct object *object = *at;
            *has_garbage |= collect_object(store, object, horizon);
            if (object->newest == NULL && object->first_index == NULL) {
                unlink_from_table(store, object);
                list_remove(&object->computed_link);
                *at = object->next;
                store->objects.object_count--;
                store->objects.temporary_count -= object_is_temporary(object->id);
                free(object);
            } else {
                *has_garbage |= object->newest == NULL; /* it waits for its indexes */
                at = &object->next;
            }
        }
    }
    changed(store);
    mutex_unlock(&store->objects.mu);
    gate_leave(store->pages);
}

/* ---- checkpoint ---- */

enum {
    SAVED_GARBAGE = 1,
    SAVED_SHARES_BODY = 2,
    SAVED_INVALID = 4,
    SAVED_BUILDING = 8,
    SAVED_PIECES = 16, /* the body of the table's long values follows its own */
};

static uint8_t
saved_index_state(const struct generation *g)
{
    enum index_state state = generation_index_state(g);
    return state == INDEX_INVALID    ? SAVED_INVALID
           : state == INDEX_BUILDING ? SAVED_BUILDING
                                     : 0;
}

/* The first generation of the list that has the body of `of`: its place, from the newest. Does
 * not walk for a body of its own: the list is long where an old snapshot outlived many
 * TRUNCATEs, and the gate is closed. */
static unsigned
place_of_body(const struct object *object, const struct generation *of,
              const struct generation **out)
{
    unsigned place = 0;
    const struct generation *g = of->body->reference_count == 1 ? of : object->newest;
    for (; g->body != of->body; g = g->older) {
        place++;
    }
    *out = g;
    return place;
}

static void
save_generation(struct store *store, const struct object *object, struct generation *g,
                struct buf *out)
{
    bool settled = g->created_by.v == 0; /* also at CSN 0: what a store is born with */
    uint64_t created = settled ? 0 : xids_get(&store->xids, g->created_by);
    uint64_t dropped = g->dropped_by.v == 0
                           ? (g->dropped_csn.v == 0 ? 0 : XID_VALUE_COMMITTED(g->dropped_csn.v))
                           : xids_get(&store->xids, g->dropped_by);
    bool garbage = g->created_aborted || (!settled && created <= XID_VALUE_ABORTED);
    const struct generation *first;
    unsigned place = place_of_body(object, g, &first);
    bool shares = first != g;
    const struct body *pieces = shares ? NULL : body_pieces(g->body);
    buf_u8(out, (uint8_t)((garbage ? SAVED_GARBAGE : 0) | (shares ? SAVED_SHARES_BODY : 0) |
                          (pieces != NULL ? SAVED_PIECES : 0) | saved_index_state(g)));
    buf_varint(out, settled                        ? g->created_csn.v
                    : created <= XID_VALUE_ABORTED ? 0
                                                   : created - 1);
    buf_varint(out, dropped <= XID_VALUE_ABORTED ? 0 : dropped - 1);
    buf_bytes(out, g->definition);
    if (shares) {
        buf_varint(out, place);
    } else {
        body_save(g->body, out);
    }
    if (pieces != NULL) {
        body_save(pieces, out);
    }
}

static void
save_object(struct store *store, struct object *object, struct buf *out)
{
    unsigned count = 0;
    for (struct generation *g = object->newest; g != NULL; g = g->older) {
        count++;
    }
    buf_varint(out, object->id.v);
    buf_varint(out, object->table.v);
    buf_u8(out, object->newest == NULL ? 0 : (uint8_t)object->newest->kind);
    buf_varint(out, count);
    for (struct generation *g = object->newest; g != NULL; g = g->older) {
        save_generation(store, object, g, out);
    }
}

/* Tables first: an index is linked to its table as it is loaded. Temporary ones are gone after
 * a restart. */
void
objects_save(struct store *store, struct buf *out)
{
    mutex_lock(&store->objects.mu);
    buf_varint(out, store->objects.object_count - store->objects.temporary_count);
    for (unsigned pass = 0; pass < 2; pass++) {
        for (unsigned i = 0; i < OBJECT_BUCKETS; i++) {
            for (struct object *o = store->objects.buckets[i]; o != NULL; o = o->next) {
                if ((o->table.v != o->id.v) == (pass == 1) && !object_is_temporary(o->id)) {
                    save_object(store, o, out);
                }
            }
        }
    }
    mutex_unlock(&store->objects.mu);
}

static struct body *
body_at(const struct object *object, uint64_t place, struct reader *in)
{
    const struct generation *g = object->newest;
    for (; g != NULL && place > 0; place--) {
        g = g->older;
    }
    in->failed = in->failed || g == NULL;
    return g == NULL ? NULL : g->body;
}

static enum status
load_generation(struct store *store, struct object *object, enum object_kind kind,
                struct generation ***tail, struct reader *in, struct diag *diag)
{
    uint8_t flags = read_u8(in);
    uint64_t created = read_varint(in), dropped = read_varint(in);
    struct slice definition = read_bytes(in);
    bool shares = (flags & SAVED_SHARES_BODY) != 0;
    struct body *body =
        shares ? body_at(object, read_varint(in), in) : body_load(kind, definition, in);
    if (body == NULL) {
        return STATUS_OK; /* the caller reports it */
    }
    struct generation *g = generation_new(kind, object->id, object->table, definition);
    g->body = body;
    body->is_catalog = g->table.v < CATALOG_OBJECT_ID_END;
    body->table = g->table.v;
    g->body->reference_count++;
    atomic_store(&body->oldest_xid, atomic_load(&store->xids.oldest));
    body->first_xid = atomic_load(&store->xids.next);
    if ((flags & SAVED_PIECES) != 0) {
        struct body *pieces = body_load(OBJECT_TABLE, definition, in);
        pieces->reference_count = 1;
        atomic_store(&pieces->oldest_xid, atomic_load(&store->xids.oldest));
        atomic_store(&body->pieces, pieces);
    }
    g->created_csn.v = created;
    g->dropped_csn.v = dropped;
    g->created_aborted = (flags & SAVED_GARBAGE) != 0;
    atomic_store(&g->index_state, (flags & SAVED_INVALID) != 0    ? INDEX_INVALID
                                  : (flags & SAVED_BUILDING) != 0 ? INDEX_BUILDING
                                                                  : INDEX_COMPLETE);
    want_build(store, g);
    if (g->created_aborted || dropped != 0) {
        objects_note_garbage(store, g);
    }
    **tail = g;
    *tail = &g->older;
    TRY(decode_definition(store, g, diag));
    objects__list_if_computed(store, object, g);
    if (!shares || (!g->created_aborted && dropped == 0)) {
        body_place(store, body, generation_tablespace(g));
    }
    return STATUS_OK;
}

enum status
objects_load(struct store *store, struct reader *in, struct diag *diag)
{
    uint64_t count = read_varint(in);
    mutex_lock(&store->objects.mu);
    enum status status = STATUS_OK;
    for (uint64_t i = 0; i < count && !in->failed && status == STATUS_OK; i++) {
        struct object_id id = {(uint32_t)read_varint(in)};
        struct object_id table = {(uint32_t)read_varint(in)};
        enum object_kind kind = (enum object_kind)read_u8(in);
        uint64_t generation_count = read_varint(in);
        if (table.v != id.v && object_find(store, table) == NULL) {
            in->failed = true;
            break;
        }
        struct object *object = object_find_or_add(store, id, table);
        struct generation **tail = &object->newest;
        for (uint64_t k = 0; k < generation_count && !in->failed && status == STATUS_OK; k++) {
            status = load_generation(store, object, kind, &tail, in, diag);
        }
    }
    mutex_unlock(&store->objects.mu);
    if (status == STATUS_OK && in->failed) {
        status = diag_fail(diag, STATUS_CORRUPT, SQLSTATE_DATA_CORRUPTED,
                           "checkpoint: unreadable directory of storage objects");
    }
    return status;
}
