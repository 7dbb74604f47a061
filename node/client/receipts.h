/* receipts.h: the log tells a router what a unit has committed on a primary that is lost.
 *
 * Promises: a router names a unit before it sends it, and adds the primary's term. Every commit
 *           of the unit carries a receipt with that name, and is logged in no later term. So
 *           when the router's node has applied an entry of a later term, it has seen all
 *           receipts that the unit will ever have.
 * Owns:     the table of the names that this node's routers wait for.
 * Thread:   the client's runner, unless a function says otherwise.
 * See:      docs/rules.md (rule 15), node/router/relay_doubt.c.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "base/list.h"
#include "base/lock.h"
#include "base/slice.h"

#define RECEIPT_ANSWERS_BYTES 256U
#define RECEIPT_BUCKETS 256U

struct client;

/* What the log has said of a unit. All but the count is of its newest commit. */
struct receipt {
    unsigned commit_count;
    uint64_t index;
    bool ends_unit;       /* the unit had nothing left to do */
    bool changes_session; /* in a way that the router hears of only after the commit */
    char tag[96];         /* the command tag that follows the commit; "": none does */
    size_t answers_size;  /* 0: they were too long, or had rows or notices */
    uint8_t answers[RECEIPT_ANSWERS_BYTES]; /* all that precede the commit */
};

struct awaited_receipt {
    struct list link;
    uint64_t name;
    struct receipt heard; /* guarded by the table's mutex */
};

struct receipts {
    struct mutex mu;
    uint64_t last_name; /* guarded by mu, as all below */
    struct list buckets[RECEIPT_BUCKETS];
};

/* On the primary: the unit that a relayed session runs. */
struct named_unit {
    uint64_t name;
    bool is_open;           /* its ReadyForQuery is still to come */
    bool has_sent;          /* some of its answers have left `out` */
    size_t out_size;        /* before its first answer */
    uint64_t session_state; /* a digest of it, before the unit's first part */
};

/* ---- on the router's node ---- */
/* Names count on from `seed`, which must differ among nodes and their runs. */
void receipts_init(struct receipts *receipts, uint64_t seed);
void receipts_deinit(struct receipts *receipts);
/* sql_hear_receipt_fn, with a struct receipts; apply thread. */
void receipts_hear(void *arg, uint64_t index, struct slice bytes);
/* Draws a name. `awaited` must live until receipts_forget(). */
void receipts_await(struct client *client, struct awaited_receipt *awaited);
struct receipt receipts_heard(struct client *client, const struct awaited_receipt *awaited);
void receipts_forget(struct client *client, struct awaited_receipt *awaited);

/* ---- on the primary ---- */
/* The name holds until the next ReadyForQuery. */
void receipts_name_unit(struct client *client, uint64_t name, uint64_t term);
void receipts_end_unit(struct client *client); /* at every ReadyForQuery */
