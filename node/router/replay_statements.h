/* replay_statements.h: the prepared statements of a block that is replayed.
 *
 * Parse, Close, PREPARE and DEALLOCATE are not rolled back. So the record keeps the statements
 * that its block drops, and those that the block has made are known by their numbers.
 * Promises: a replay starts with the statements that its block has found. After a replay that
 *           has failed, the named statements are what the client was told.
 * Thread:   the client's runner.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "base/slice.h"

struct client;
struct reader;
struct relay_statement;
struct sql_part;
struct wire_message;

/* A moment in the life of a record. */
struct statement_mark {
    uint64_t made_count;  /* relay->made_count */
    size_t changes_bytes; /* of `changes` */
};

struct statement_record {
    struct buf changes;             /* in their order; they count towards the record's limit */
    struct buf told;                /* in a replay: the changes that its failure would apply */
    uint64_t start_count;           /* relay->made_count at the block's start */
    struct statement_mark answered; /* the client has had the answers up to here */
    bool has_unnamed;               /* the unnamed statement of the block's start is noted */
    bool is_restoring;              /* so the changes are not the client's */
};

/* ---- the record ---- */
void replay_statements__begin(struct client *client);
void replay_statements__mark_answered(struct client *client);
/* Before the router forgets a named statement of Parse. */
void replay_statements__note_drop(struct client *client,
                                  const struct relay_statement *statement);
/* A PREPARE has succeeded. */
void replay_statements__note_prepare(struct client *client, const struct sql_part *part);
/* A name that only PREPARE can have given was closed or deallocated; empty: all of them. */
void replay_statements__note_deallocate(struct client *client, struct slice name);
/* Before that: it had this PREPARE. */
void replay_statements__note_unprepare(struct client *client, struct slice name,
                                       struct slice text);
/* Before a message is added to the record. That may drop the record. */
void replay_statements__note_message(struct client *client, const struct wire_message *message);
/* For a handover between two units. */
void replay_statements__describe(const struct client *client, struct buf *out);
void replay_statements__resume(struct client *client, struct reader *in);

/* ---- a replay; the session here is outside a block ---- */
/* Takes back what the client has had no answer to. */
void replay_statements__rewind_unit(struct client *client);
/* Takes back what the whole block has done. */
void replay_statements__rewind_block(struct client *client);
/* The replay has failed: takes that back again. */
void replay_statements__restore(struct client *client);
/* Appends a unit that begins a block on the primary and leaves the client's statements as they
 * are; and its answers. */
void replay_statements__write_begin(struct buf *unit_out, struct buf *answers_out);
