/* txn_objects.h: creates, saves and frees the bodies of objects and the states of sequences.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "storage/txn/objects/objects.h"

struct ddl_list;
struct view_cache;

struct object {
    struct object_id id, table;
    struct object *next;        /* of the bucket */
    struct object *first_index; /* tables: their indexes */
    struct object *next_index;
    struct list computed_link; /* in objects.computed, or else a ring of its own */
    struct generation *newest;
};

/* ---- bodies.c ---- */
/* Inside the gate. */
struct body *body_create(struct store *store, enum object_kind kind, bool temporary);
void body_unref(struct body *body);
void body_drop_spaces(struct store *store, struct body *body); /* inside the gate */
struct hash128 body_take_hash(struct body *body);              /* leaves 0 */
void body_save(const struct body *body, struct buf *out);
struct body *body_load(enum object_kind kind, struct slice definition, struct reader *in);

/* ---- objects.c ---- */
void ddl_add(struct ddl_list *list, struct generation *generation, bool dropped, struct xid xid,
             unsigned depth);
void view_cache_free(struct view_cache *cache);
/* The first of its generations, whoever sees it; NULL: there is none. objects.mu held. */
struct generation *objects__newest(struct store *store, struct object_id id);
/* A generation of the same definition, without a body and not linked. */
struct generation *objects__copy(struct store *store, const struct generation *from,
                                 struct diag *diag);

/* ---- own_generations.c ---- */
/* `view` is of the transaction's cache. Returns it with the generation that has the rows of the
 * snapshot, if a later command has renewed the table. */
const struct table_view *objects__before_renewal(struct txn *txn,
                                                 const struct table_view *view);

/* ---- sequences.c ---- */
void sequence_state_delete(struct sequence_state *state); /* NULL is fine */
/* NULL: unreadable. */
struct sequence_state *sequence_state_new(struct slice definition, int64_t value);
void sequence_state_save(const struct sequence_state *state, struct buf *out);
/* `definition` as in the generation. */
struct sequence_state *sequence_state_load(struct slice definition, struct reader *in);
/* At submit: the final state of the sequences that this transaction made, as effects. */
void sequences_log_final(struct txn *txn);

/* ---- walks.c ---- */
/* Takes the object into the list of objects_foreach_computed() if its new generation `g` has a
 * key program. objects.mu held. */
void objects__list_if_computed(struct store *store, struct object *object,
                               const struct generation *g);
