/* sql_text.h: a client's text as one parsed object, for the router of a replica.
 *
 * Promises: a valid text is parsed once, at the first question, however long it is; running it
 *           does not parse it again. A text that nobody asks about is not parsed.
 * Borrows:  the session and the characters, until sql_text_deinit().
 * Thread:   the one that runs the session.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "sql/sql.h"

#define SQL_EXECUTE_DEPTH_MAX 16u /* of an EXECUTE that names another EXECUTE */

/* The caller sets `session` and `chars`; the rest begins as zero. */
struct sql_text {
    struct sql_session *session;
    const char *chars;
    struct sql_prepared *parsed; /* NULL: not parsed yet */
};
void sql_text_deinit(struct sql_text *text);

/* Around work that precedes a statement's run, such as parsing: statement_timeout applies to
 * it. The start forgets an earlier cancel; a later one stays in the session's waiter. */
void sql_start_clock(struct sql_session *session);
void sql_stop_clock(struct sql_session *session);

/* Must it run on the primary? Write, lock, effects, a call of a function that may write, or a
 * block not READ ONLY. */
bool sql_text_needs_primary(struct sql_text *text);
/* Is it a BEGIN or a set_config() that runs here all the same? That is so in a session that is
 * read only by default and reads at the level `local`, so that pg_dump needs no primary. The
 * answer follows the settings, and must not be kept. */
bool sql_text_stays_here(struct sql_text *text);
/* sql_text_needs_primary() holds while this number stays the same. It is never 0. */
uint64_t sql_routing_version(const struct sql_session *session);
/* All of it only reads: nothing of it can be lost, or be done twice. */
bool sql_text_only_reads(struct sql_text *text);
/* It is one statement that only releases an advisory lock, and the same one in each run. */
bool sql_text_only_unlocks(struct sql_text *text);
/* All its statements change the session and nothing else. */
bool sql_text_is_of_session(struct sql_text *text);
/* A set of enum sql_says. */
unsigned sql_text_says(struct sql_text *text);
/* The strongest isolation level that it names, in the flags of sql_modes_after_loss(). */
uint8_t sql_text_isolation(struct sql_text *text);
/* Calls `each` for its statements in their order; not at all if it does not parse. */
void sql_text_each_part(struct sql_text *text, sql_part_fn each, void *arg);
/* Where the statements begin that the script has not run yet; 0: they cannot become a Query of
 * their own, or there are none. */
size_t sql_script_rest_offset(const struct sql_script *script);
/* A text that opens a block like the session's, which is a chained one: an error does not
 * weaken its isolation level. It lasts as long as the block. NULL if that has a snapshot or a
 * savepoint. */
const char *sql_block_begin_statement(struct sql_session *session);
/* As sql_script_open(). The script does not borrow the text. */
MUST_CHECK enum status sql_text_open_script(struct sql_text *text,
                                            struct sql_script **script_out, struct diag *diag);
