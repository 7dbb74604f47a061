/* model_log.h: rules 1 to 11 as one replicated log with terms.
 *
 * Promises: an agreed entry stays. An election drops the entries that are not agreed yet, so
 *           any prefix of what a primary has submitted may survive it. What a deposed primary
 *           submits is never agreed.
 * Does not: say how far a node has applied the log. Each model counts that itself.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#define MODEL_ENTRIES_MAX 12U
#define MODEL_NOWHERE UINT8_MAX

enum model_entry_kind {
    MODEL_TERM_START,
    MODEL_COMMIT,
    MODEL_SETVAL,
    MODEL_ALTER_SEQUENCE,
    MODEL_BARRIER,
    MODEL_FORFEIT,
};

struct model_entry {
    uint8_t kind, term;
    uint8_t owner; /* a session or a client, from 1; 0: another one */
    uint8_t rows;  /* one bit for each row that a commit writes */
    uint8_t drawn; /* the sequence value that it stores; 0: none */
    bool has_receipt, ends_unit;
};

struct model_log {
    struct model_entry entries[MODEL_ENTRIES_MAX];
    uint8_t count, agreed;
    uint8_t term; /* the newest one; it is 1 at first, without an entry */
};

/* Returns the position of the entry, or MODEL_NOWHERE if its term is over. */
uint8_t model_log_submit(struct model_log *log, struct model_entry entry);
/* The same for an entry that is agreed at once. Its term must be the newest. */
void model_log_commit(struct model_log *log, struct model_entry entry);
/* Begins the next term, whose first entry is agreed at once. */
void model_log_elect(struct model_log *log);

/* The term of a node that has applied so many entries. */
uint8_t model_log_term_at(const struct model_log *log, uint8_t applied);
/* How many agreed entries are of that term or an earlier one. */
uint8_t model_log_end_of(const struct model_log *log, uint8_t term);
/* The position behind the last write to one of `rows` among so many entries, or 0. */
uint8_t model_log_version(const struct model_log *log, uint8_t rows, uint8_t applied);
/* How many of so many entries have the kind and the owner of `like`. */
unsigned model_log_count(const struct model_log *log, struct model_entry like, uint8_t applied);
