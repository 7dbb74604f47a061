/* kept.h: pieces of memory that a shared generation keeps for all its sessions, by a key.
 *
 * Promises: a piece never changes once it is published, and lives as long as its generation.
 *           Finding one takes no lock. Each kind has a bound for one generation, and all
 *           generations together have one more. Beyond them nothing is kept.
 * Owns:     the memory is the node's, because it outlasts the session that has filled it.
 * Thread:   any. The caller must have the generation from catalog__settled() or
 *           kept_common_catalog().
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "base/slice.h"

struct catalog;
struct kept_piece;
struct sql_context;

enum kept_kind {
    KEPT_ROWS,    /* that a key finds in an index: rows/kept_rows.c */
    KEPT_NO_ROWS, /* the same, if there are none; clients can ask for any number of such keys */
    KEPT_VIEW,    /* all rows of a computed catalog: views/kept_views.c */
    KEPT_RIGHTS,  /* the roles that a role inherits from, and what it may do: access/ */
    KEPT_KIND_COUNT
};

struct kept_key {
    uint32_t relation; /* the index or the view; for KEPT_RIGHTS, a catalog table */
    struct slice bytes;
};

struct kept_pieces {
    _Atomic(struct kept_piece *) root;
    _Atomic(size_t) bytes[KEPT_KIND_COUNT];
};

/* cx->catalog, if what the context derives from the catalogs holds for other sessions, too, and
 * nobody needs to know which rows it has read. Else NULL. */
struct catalog *kept_common_catalog(const struct sql_context *cx);
/* NULL: there is none. */
void *kept_find(struct catalog *catalog, struct kept_key key);
/* The caller fills the piece and must then publish it. NULL: there is no room. */
void *kept_begin(struct catalog *catalog, enum kept_kind kind, struct kept_key key,
                 size_t size);
/* It is freed if another session has been faster. */
void kept_publish(struct catalog *catalog, void *filled);
/* Both steps at once. */
void kept_add(struct catalog *catalog, enum kept_kind kind, struct kept_key key,
              struct slice content);
void kept_free_all(struct catalog *catalog);
