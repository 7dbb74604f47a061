/* directory.h: the directory of objects as a whole, for the store that opens, saves and applies
 * it, and for work that goes through all objects. objects.h has single tables and indexes.
 *
 * Thread:   any, unless said.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "base/codec.h"
#include "storage/txn/objects/objects.h"

/* A generation that a transaction has made or dropped. */
struct ddl_item {
    struct generation *generation;
    bool dropped; /* else made */
    struct xid xid;
    unsigned depth;
};

struct ddl_list {
    struct ddl_item *items;
    size_t count, capacity;
};

enum view_mode { VIEW_READ, VIEW_WRITE, VIEW_APPLY };

void objects_init(struct store *store);
void objects_deinit(struct store *store);
/* In the last step of an entry, objects.mu and state_mu held: what the list did is true from
 * csn on; returns by how much the sum of all hashes falls (dropped bodies). */
struct hash128 ddl_commit(struct store *store, struct ddl_list *list, struct csn csn);
/* Undoes items from `first` on; takes objects.mu. */
void ddl_undo(struct store *store, struct ddl_list *list, size_t first);
void objects_save(struct store *store, struct buf *out);
MUST_CHECK enum status objects_load(struct store *store, struct reader *in, struct diag *diag);
/* The list of the entry that is being applied; the store provides it. Apply only. */
struct ddl_list *store__apply_ddl(struct store *store);

/* The generation that `mode` shows to the transaction, or to `xid` at apply; NULL: none.
 * objects.mu held. */
struct generation *objects_find(struct store *store, struct txn *txn, struct xid xid,
                                enum view_mode mode, struct object_id id);
void objects_foreach(struct store *store, void (*each)(void *arg, struct generation *),
                     void *arg);
/* The same for the indexes of which a generation has had a key program. */
void objects_foreach_computed(struct store *store, void (*each)(void *arg, struct generation *),
                              void *arg);

struct body *body_new(enum object_kind kind);
struct hash128 body_hash(const struct body *body); /* under state_mu; with its pieces */
/* A sequence or a named snapshot, as objects_create_table(). Takes body. */
MUST_CHECK enum status objects_create_unpaged(struct store *store, struct txn *txn,
                                              struct xid xid, struct object_id id,
                                              struct slice definition, struct body *body,
                                              struct diag *diag);
