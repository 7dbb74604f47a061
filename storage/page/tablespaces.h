/* tablespaces.h: the pages of some spaces lie on other volumes.
 *
 * All tablespaces of a node share one range of slot numbers, and each slot file lies in the
 * folder of one tablespace. So maps, roots and pins do not know of tablespaces. A space names
 * the tablespace that its pages are written to. A page that lies in another one is a stray, and
 * is moved by writing it again.
 *
 * Promises: a move is as safe as any other write: the old slot stays until no root needs it. A
 *           page goes to the data directory while its tablespace is full or has no folder on
 *           this node. pages_open() refuses to open when a folder is missing.
 * Owns:     data/pages/ID.link and the folders that these name (base/folder_link.h).
 * Thread:   pages_set_tablespaces() and pages_move_strays() one thread; the others any.
 * See:      docs/adr/0071-tablespaces.md, docs/format/pages.md.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "base/folder_link.h"
#include "storage/page/pages.h"

struct waiter;

#define TABLESPACE_DEFAULT 0u /* the data directory */
#define TABLESPACES_MAX 63u   /* besides that one */

/* Where the space's pages belong from now on. It is not stored: the owner of the space says it
 * again after pages_open(). */
void space_set_tablespace(struct pages *pages, struct space_id space, uint32_t tablespace);
/* A new space in the tablespace of `other`, and temporary if that one is. Inside the gate. */
struct space_id space_create_beside(struct pages *pages, struct space_id other);

struct tablespace_wish {
    uint32_t id;
    struct folder_path location;
    struct diag failure; /* set by the call if the tablespace has no folder */
};
/* Makes a folder for each listed tablespace that has none. The others are retired: they take no
 * more pages, and their pages are strays. */
void pages_set_tablespaces(struct pages *pages, struct tablespace_wish *list, unsigned count);
/* Removes the folders of retired tablespaces that no root needs. Waits for a checkpoint that
 * runs. */
MUST_CHECK enum status pages_remove_retired(struct pages *pages, struct diag *diag);

struct page_move {
    uint32_t look_count; /* pages that one call looks at */
    bool may_write;
    struct waiter *waiter; /* is told `looked_count` as its progress; may be NULL */
    uint64_t looked_count, moved_count; /* each call adds to them */
};
/* Writes strays to their tablespaces; the next checkpoint frees their old slots. STATUS_AGAIN:
 * more pages wait for a look. STATUS_LIMIT: only strays are left whose tablespace has no room.
 * STATUS_CONFLICT leaves the diag alone: a stray could be moved, but for `may_write`. */
MUST_CHECK enum status pages_move_strays(struct pages *pages, struct page_move *move,
                                         struct diag *diag);
/* How many pages wait for such a look. */
uint64_t pages_count_suspects(struct pages *pages);

struct tablespace_info {
    uint32_t id;
    struct folder_path folder;
    uint64_t used_bytes; /* of pages that a root, a pin or a space needs */
    uint64_t free_bytes; /* of its volume; UINT64_MAX: unknown */
    bool is_full, is_retired;
};
/* Those with a folder on this node, TABLESPACE_DEFAULT first. Returns how many. */
unsigned pages_tablespaces(struct pages *pages,
                           struct tablespace_info list[TABLESPACES_MAX + 1]);
/* The same of one. False: it has no folder on this node. */
bool pages_tablespace(struct pages *pages, uint32_t tablespace,
                      struct tablespace_info *info_out);
bool pages_tablespace_is_retired(struct pages *pages, uint32_t tablespace); /* no I/O */
/* Asks each volume for its free space, and logs which tablespaces became full or have room
 * again. Returns the least free space; UINT64_MAX without tablespaces. One thread. */
uint64_t pages_watch_tablespaces(struct pages *pages);
/* The used share of the fullest volume that this has seen last; 0 without any. Never blocks. */
unsigned pages_fullest_tablespace_percent(struct pages *pages);
/* A load each, in the usual case that no tablespace is full. */
bool pages_any_tablespace_full(struct pages *pages);
/* 53100 if it is full. */
MUST_CHECK enum status pages_check_room(struct pages *pages, uint32_t tablespace,
                                        struct diag *diag);
