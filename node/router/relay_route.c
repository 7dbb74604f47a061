/* relay_route.c: which of a client's messages run here and which on the primary.
 *
 * A unit is a Query, or the messages of the extended protocol up to Sync or Flush. A unit that
 * needs the primary goes there whole; its answers come back to the client as they are, but for
 * the few that are between the nodes. In a block on the primary everything goes there; in a
 * READ ONLY block begun here everything stays here, until a refusal makes replay.c move it.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/errors.h"
#include "base/memory.h"
#include "node/router/relay_internal.h"
#include "node/router/replay.h"
#include "sql/sql_move.h"
#include "sql/sql_trace.h"
#include "sql/types/utf8.h"

#include <stdio.h>
#include <stdlib.h>
#include <strings.h>

/* Of messages kept here before their unit is run, but for one message. */
#define BATCH_BYTES_MAX ((size_t)1 << 20)

struct sql_text *
relay__set_text(struct client *client, struct sql_text *text, const char *chars)
{
    sql_text_deinit(text);
    *text = (struct sql_text){.session = client->session, .chars = chars};
    return text;
}

static bool
chars_need_primary(struct client *client, const char *chars)
{
    struct sql_text text = {.session = client->session, .chars = chars};
    bool needs = sql_text_needs_primary(&text);
    sql_text_deinit(&text);
    return needs;
}

/* sql_part_fn. What an EXECUTE runs may change without a new routing version. */
static void
forget_classification(void *arg, const struct sql_part *part)
{
    struct relay_statement *statement = arg;
    if (part->executed != NULL) {
        statement->classified_at = 0;
    }
}

/* Looked up when first asked: on a primary nobody asks. */
static bool
needs_primary(struct client *client, struct relay_statement *statement)
{
    uint64_t version = sql_routing_version(client->session);
    if (statement->classified_at != version) {
        struct sql_text text = {.session = client->session, .chars = statement->text};
        statement->classified_at = version;
        statement->needs_primary = sql_text_needs_primary(&text);
        sql_text_each_part(&text, forget_classification, statement);
        sql_text_deinit(&text);
    }
    return statement->needs_primary;
}

static bool
message_needs_primary(struct client *client, const struct unit_walk *walk)
{
    char type = walk->message.type;
    struct relay_statement *earlier = walk->earlier;
    if (type == 'P' && walk->text != NULL) {
        bool repeats = earlier != NULL && strcmp(earlier->text, walk->text) == 0;
        return repeats ? needs_primary(client, earlier)
                       : chars_need_primary(client, walk->text);
    }
    if (earlier != NULL) {
        return type != 'C' && needs_primary(client, earlier);
    }
    return type == 'B' && walk->name != NULL && walk->name[0] != '\0' && !walk->is_changed &&
           sql_name_needs_primary(client->session, walk->name); /* made by PREPARE */
}

static bool
unit_needs_primary(struct client *client, struct slice unit)
{
    bool needs = false;
    struct unit_walk walk;
    for (relay__walk_init(&walk, client->relay, unit); !needs && relay__walk_next(&walk);) {
        needs = message_needs_primary(client, &walk);
    }
    relay__walk_deinit(&walk);
    return needs;
}

/* The transaction that is open behind the statements seen so far. */
struct open_transaction {
    bool is_block, may_be_repeatable, reads;
};

/* sql_part_fn */
static void
follow_transaction(void *arg, const struct sql_part *part)
{
    struct open_transaction *open = arg;
    if ((part->says & SQL_SAYS_BEGIN) != 0) {
        open->is_block = true;
    } else if (part->says == SQL_SAYS_COMMIT || part->says == SQL_SAYS_ROLLBACK) {
        open->is_block = open->reads = false;
    }
    open->may_be_repeatable |= part->sets_isolation;
    open->reads |= part->takes_snapshot;
}

/* A later part may need the primary, which could not give it the snapshot of this one.
 * A Bind counts as a read at once, but begins or ends a block only with its Execute. */
static bool
leaves_repeatable_read_open(struct client *client, struct slice part)
{
    struct open_transaction open = {.may_be_repeatable =
                                        sql_is_repeatable_read(client->session)};
    struct open_transaction once_run = open; /* behind the Execute of `bound` */
    const char *bound = NULL;
    struct unit_walk walk;
    for (relay__walk_init(&walk, client->relay, part); relay__walk_next(&walk);) {
        const char *portal = relay__portal_named(&walk.message);
        if (walk.message.type == 'B' && walk.text != NULL) {
            struct sql_text text = {.session = client->session, .chars = walk.text};
            struct part_expansion expansion = {client->relay, &walk, .each = follow_transaction,
                                               .arg = &once_run};
            once_run = open;
            sql_text_each_part(&text, relay__expand_part, &expansion);
            sql_text_deinit(&text);
            open.may_be_repeatable = once_run.may_be_repeatable;
            open.reads |= once_run.reads;
            bound = portal;
        } else if (walk.message.type == 'E' && bound != NULL && portal != NULL &&
                   strcmp(portal, bound) == 0) {
            open = once_run;
        }
    }
    relay__walk_deinit(&walk);
    return open.may_be_repeatable && open.reads && !open.is_block;
}

/* ---- running a unit here ---- */

static bool
block_is_here(struct client *client)
{
    return sql_txn_status(client->session) != SQL_TXN_IDLE;
}

/* A cancel request may have come while the router parsed a long text. */
static enum status
check_cancel(struct client *client, struct diag *diag)
{
    return waiter_cancelled(&client->waiter) ? waiter_report_cancel(&client->waiter, diag)
                                             : STATUS_OK;
}

static void
run_unit_here(struct client *client, struct slice unit)
{
    struct unit_reader reader = {unit};
    struct wire_message message;
    struct slice whole;
    struct diag diag = {0};
    if (check_cancel(client, &diag) != STATUS_OK) {
        client_fail_extended(client, &diag);
    }
    while (relay__next_message(&reader, &message, &whole) &&
           !client_is(client, CLIENT_CLOSING)) {
        UNUSED(relay_parse_named(client, &message));
        UNUSED(client_step_message(client, &message));
        if (client_is(client, CLIENT_READING)) { /* it comes again, and the rest behind it */
            client_put_back(client, slice_make(whole.data, whole.size + reader.rest.size));
            return;
        }
        if (client_is(
                client,
                CLIENT_COMMITTING)) { /* this is the primary by now: the rest comes behind it */
            client_put_back(client, reader.rest);
            return;
        }
        if (client->relay->here == HERE_READ && client->state == CLIENT_IDLE) {
            relay__note_portal_here(client->relay, &message);
            if (block_is_here(client)) { /* what follows its end is routed and recorded anew */
                client_put_back(client, reader.rest);
                return;
            }
        }
    }
}

/* ---- deciding ---- */

bool
relay_copies_in(const struct client *client)
{
    return relay__there_is(client->relay, THERE_COPYING);
}

bool
relay_in_block(const struct client *client)
{
    const struct relay *relay = client->relay;
    return relay != NULL && (relay->txn_status != SQL_TXN_IDLE || relay->batch.size > 0 ||
                             relay->there != THERE_NOTHING || relay->here != HERE_NOTHING);
}

enum sql_txn_status
relay_client_txn_status(const struct client *client)
{
    return client->relay != NULL && client->relay->txn_status != SQL_TXN_IDLE
               ? (enum sql_txn_status)client->relay->txn_status
               : sql_txn_status(client->session);
}

void
relay_note_activity(struct client *client)
{
    struct relay *relay = client->relay;
    if (relay->shows_activity && relay->there == THERE_NOTHING) {
        relay->shows_activity = false;
        sql_activity_end(client->session, relay_client_txn_status(client));
    }
}

bool
relay_idles_in_block(const struct client *client)
{
    return sql_txn_status(client->session) != SQL_TXN_IDLE || relay_in_block(client);
}

int64_t
relay_idle_timeout_ns(const struct client *client)
{
    if (client->relay != NULL && client->relay->txn_status != SQL_TXN_IDLE) {
        return client->relay->idle_timeout_ns;
    }
    return relay_idles_in_block(client) ? sql_idle_in_transaction_timeout_ns(client->session)
                                        : sql_idle_session_timeout_ns(client->session);
}

static bool
block_is_there(struct client *client)
{
    const struct relay *relay = client->relay;
    return (relay != NULL && relay->txn_status != SQL_TXN_IDLE) ||
           relay__state_is_elsewhere(client);
}

/* The implicit transaction here can go on nowhere else: it has written, or it has a snapshot or
 * a portal that the router does not know. If this node does not lead any more, a write fails
 * here and is replayed. That also holds if the session's locks have left, or its writes would
 * be lost unnoticed. */
static bool
pipeline_stays_here(struct client *client)
{
    return !relay_in_block(client) &&
           (sql_has_written_in_pipeline(client->session) ||
            (client->has_bound && sql_has_snapshot_in_pipeline(client->session)));
}

static const char *
query_text(const struct wire_message *message)
{
    return message->type == 'Q' ? relay__text_in(message) : NULL;
}

/* On a relayed session of a node that is not the primary (any more). */
static bool
refuse_as_replica(struct client *client, const struct wire_message *message)
{
    const char *text = query_text(message);
    if (text != NULL && !block_is_here(client) && relay_is_session_text(client, text)) {
        return false;
    }
    return strchr("QFPBE", message->type) != NULL && !relay__serves_stay(client);
}

static bool
query_goes_there(struct client *client)
{
    if (block_is_there(client) || relay__there_is(client->relay, THERE_IN_PART)) {
        return true; /* also what is no text: it fails the block, which a part may have begun */
    }
    return client->query.chars != NULL && !block_is_here(client) &&
           (replay_compares(client) ||
            (sql_text_needs_primary(&client->query) && !sql_text_stays_here(&client->query)));
}

static bool
needs_no_router(struct client *client)
{
    return role_is_primary(client->services->role) && !relay_in_block(client) &&
           !block_is_there(client) && !relay__lacks_kept(client);
}

bool
relay_takes(struct client *client, const struct wire_message *message)
{
    char type = message->type;
    if (client->is_relayed) {
        /* Packing the image has ended the transaction and closed the portals without an error.
         * So no later message may succeed that would rely on them, least of all a Sync.
         * Locks that have left do not come back to this session if its node leads again. */
        const bool serves =
            role_is_primary(client->services->role) && !sql_locks_are_away(client->session);
        return client->state == CLIENT_IDLE &&
               (client->has_sent_image ? type != '\0' && strchr("QFPBDES", type) != NULL
                                       : !serves && refuse_as_replica(client, message));
    }
    bool stays = needs_no_router(client) || pipeline_stays_here(client);
    if (stays || type == 'X' || type == '\0' || client_is(client, CLIENT_COPYING)) {
        return false;
    }
    if (type == 'd' || type == 'c' || type == 'f') {
        /* The Execute of their COPY may still be in the batch. */
        return relay_copies_in(client) ||
               (client->relay != NULL && client->relay->batch.size > 0);
    }
    if (relay_copies_in(client) && type != 'H' && type != 'S') {
        return client->relay->copy_unchecked; /* else it ends the connection */
    }
    if (strchr("PBDECSHF", type) != NULL) {
        return !block_is_here(client) || relay_in_block(client) || block_is_there(client);
    }
    return type == 'Q';
}

static bool
step_relayed(struct client *client, const struct wire_message *message)
{
    struct diag diag = {0};
    UNUSED(diag_fail(&diag, STATUS_NOT_LEADER, SQLSTATE_NOT_PRIMARY,
                     "this node is not the primary any more"));
    if (message->type == 'Q' || message->type == 'F' || message->type == 'S') {
        client_fail(client, "ERROR", &diag);
        client_say_ready(client, sql_txn_status(client->session));
    } else {
        client_fail_extended(client, &diag);
    }
    return true;
}

/* One blank stands for each character, because the position of an error counts those. */
void
relay__make_rest(const char *text, size_t rest_at, struct buf *rest)
{
    const size_t blank_count = utf8_length(slice_make(text, rest_at));
    const size_t start = wire_begin(rest, 'Q'), text_at = rest->size;
    wire_cstring(rest, text + rest_at - blank_count);
    wire_end(rest, start);
    memset(rest->data + text_at, ' ', blank_count);
}

/* The BEGIN of the block that AND CHAIN has just opened, if it cannot go on here; else NULL.
 * Behind a failed block it may be READ WRITE even if that one was not. */
static const char *
chained_block(struct client *client)
{
    const bool follows_commit = client->is_behind_commit || client->rest.is_at_start;
    if (!(client->rolled_back || (client->script != NULL && follows_commit)) ||
        client->is_relayed || sql_txn_status(client->session) != SQL_TXN_BLOCK) {
        return NULL;
    }
    const bool may_stay =
        role_is_primary(client->services->role) || sql_block_may_stay(client->session);
    return may_stay && !relay__lacks_kept(client) ? NULL
                                                  : sql_block_begin_statement(client->session);
}

/* Ends the empty block here and begins it again on the primary. In between, the session's
 * temporary objects and locks can move. If that fails, the next statement finds it lost. */
static void
reopen_block(struct client *client, const char *begin)
{
    struct relay *relay = relay_of(client);
    const struct block_modes modes = relay__modes_here(client);
    struct buf copy = BUF_EMPTY;
    wire_cstring(&copy, begin);
    const char *text = (const char *)copy.data;
    UNUSED(relay__run_quietly(client, "ROLLBACK"));
    if (!role_is_primary(client->services->role)) {
        relay__query_there(relay, text);
    } else if (!relay->keeps && relay__unpack_here(client) == STATUS_OK) {
        UNUSED(relay__run_quietly(client, text));
    }
    buf_deinit(&copy);
    if (block_is_here(client)) {
        return;
    }
    relay->modes = modes;
    if (relay->txn_status != SQL_TXN_BLOCK) {
        buf_clear(&relay->block);
        relay->txn_status = SQL_TXN_BLOCK;
        relay->primary_id = relay_is_up(relay) ? 0 : relay->primary_id; /* it has no block */
    }
}

/* Such a block moves as a record if it can. That takes a new link, so it must not cost the
 * session there its temporary objects or locks. */
static void
move_chained_block(struct client *client)
{
    const char *begin = chained_block(client);
    if (begin == NULL || relay_in_block(client) ||
        !(relay__lacks_kept(client) || cluster_leader_id(client->services->cluster) != 0)) {
        return;
    }
    struct relay *relay = relay_of(client);
    if (relay__needs_link(relay) || !sessions_may_move(client->services) ||
        !sql_block_may_move(client->session)) {
        reopen_block(client, begin);
    } else if (relay__lacks_kept(client)) {
        relay__release_block(client);
    }
}

bool
relay_follow_primary(struct client *client)
{
    if (client->is_relayed || client->state != CLIENT_IDLE) {
        return true;
    }
    move_chained_block(client);
    if (role_is_primary(client->services->role)) {
        if (sql_locks_are_away(client->session) &&
            relay__claim_here(client) == STATUS_CONFLICT) {
            relay__end_session(client);
            return false;
        }
        return true;
    }
    if (relay_in_block(client) || pipeline_stays_here(client)) {
        return true;
    }
    if (sql_has_ended_transaction(client->session) &&
        sql_must_pack(client->session)) { /* a block may have ended in this unit */
        relay__pack_here(client);
    } else if (sql_has_read_in_pipeline(client->session)) { /* it began while this node led */
        sql_drop_snapshot_of_parse(client->session);
        relay__move_here(relay_of(client), HERE_ON_READ_PART);
    } else if (block_is_here(client) && !sql_block_may_stay(client->session) &&
               cluster_leader_id(client->services->cluster) != 0 &&
               sessions_may_move(client->services)) {
        relay__release_block(client);
    }
    if (sql_block_may_read_on(client->session) || sql_block_may_stay(client->session)) {
        replay_note_stay(client, false);
    }
    return true;
}

bool
relay_may_pause(struct client *client)
{
    return relay_in_block(client)
               ? relay_is_between_units(client)
               : sql_transaction_outlasts_primary(client->session) || relay_block_stays(client);
}

bool
relay_cuts_query(struct client *client)
{
    if (!client->may_cut_script || sql_script_begun_count(client->script) == 0 ||
        (block_is_here(client) && chained_block(client) == NULL)) {
        return false;
    }
    client->may_cut_script = false;
    const char *text = sql_script_text(client->script);
    size_t rest_at = sql_script_rest_offset(client->script);
    if (rest_at == 0 ||
        !(block_is_here(client) || relay__state_is_elsewhere(client) ||
          sql_must_pack(client->session) || chars_need_primary(client, text + rest_at))) {
        return false;
    }
    struct buf rest = BUF_EMPTY;
    relay__make_rest(text, rest_at, &rest);
    replay_note_rest(client,
                     &(struct wire_message){'Q', slice_make(rest.data + 5, rest.size - 5)});
    client_put_back(client, buf_slice(&rest));
    buf_deinit(&rest);
    client->rest_start_us = sql_script_start_us(client->script);
    return true;
}

static bool
run_query(struct client *client, const struct wire_message *message, struct slice whole)
{
    struct diag diag = {0};
    bool follows_part = client->relay != NULL && client->relay->here == HERE_READ;
    sql_start_clock(client->session);
    bool goes_there = (follows_part || !sql_has_written_in_pipeline(client->session)) &&
                      (message->type == 'F' ? !follows_part : query_goes_there(client));
    sql_stop_clock(client->session);
    if (follows_part && goes_there) {
        relay__leave_here(client->relay);
    } else if (client->relay != NULL && client->relay->here != HERE_NOTHING) {
        relay__move_here(client->relay, HERE_ON_SYNC); /* the Query ends its transaction */
    }
    if (goes_there) {
        UNUSED(relay_of(client)); /* makes the router, if this is its first unit */
        if (relay__run_or_end_stay(client, whole)) {
            return true;
        }
    } else if (check_cancel(client, &diag) != STATUS_OK) {
        client->rest_start_us = 0;
        client_fail(client, "ERROR", &diag);
        if (block_is_here(client)) {
            sql_fail(client->session);
        } else if (follows_part) {
            sql_fail(client->session);
            relay_block_ended(client, false);
        }
        client_say_ready(client, sql_txn_status(client->session));
        return true;
    }
    if (block_is_here(client)) {
        UNUSED(relay_of(client));
    }
    const bool go_on =
        !relay_parse_named(client, message) || client_step_message(client, message);
    client->may_cut_script = client->script != NULL && client->began_in != SQL_TXN_IDLE;
    return go_on;
}

static bool
step_query(struct client *client, const struct wire_message *message, struct slice whole)
{
    relay__set_text(client, &client->query, query_text(message));
    bool go_on = run_query(client, message, whole);
    relay__set_text(client, &client->query, NULL);
    return go_on;
}

enum status
relay_before_anew(struct client *client, struct diag *diag)
{
    struct relay *relay = relay_of(client);
    sql_set_series(client->session, client->query_series); /* it draws the same again */
    sql_restore_currvals(client->session, CURRVALS_OF_STATEMENT);
    sql_forget_custom_settings(client->session,
                               MAX(client->query_custom_count, relay->customs_told));
    const enum status status = sql_restore_prepared(client->session, diag);
    relay_block_ended(client, false); /* notes the names of routines as they are now */
    TRY(status);
    replay_note_move(client, false);
    /* If it leads again, it is about to take writes; if it has just stepped down, its role is
     * about to change. Until then the statement would be refused again and again. */
    return cluster_leader_id(client->services->cluster) == client->services->identity.id ||
                   role_is_primary(client->services->role)
               ? relay_rest(relay, INT64_MAX, diag)
               : STATUS_OK;
}

enum status
relay_run_refused(struct client *client, struct slice whole, struct diag *diag)
{
    TRY(relay_before_anew(client, diag));
    const struct wire_message message = {(char)whole.data[0],
                                         slice_make(whole.data + 5, whole.size - 5)};
    relay__set_text(client, &client->query, query_text(&message));
    if (client->began_in != SQL_TXN_IDLE) {
        sql_enter_failed_block(client->session, 0);
        UNUSED(run_query(client, &message, whole));
    } else if (!relay__run_there(client, whole)) {
        UNUSED(client_step_message(client, &message));
    }
    client->at_unit_end = client->state == CLIENT_IDLE && !relay_in_block(client);
    relay__set_text(client, &client->query, NULL);
    return STATUS_OK;
}

static bool
step_copy(struct client *client, const struct wire_message *message, struct slice whole)
{
    struct relay *relay = client->relay;
    bool is_data = message->type == 'd';
    if ((is_data && message->body.size == 0) || !relay__may_copy(client)) {
        return true; /* an empty CopyData has a meaning between nodes: relay__check_copy() */
    }
    relay_send(relay, whole);
    relay->copy_unchecked = is_data;
    if (!is_data) {
        relay__end_copy(client);
    }
    return true;
}

/* After a part was lost: the Sync alone is answered. */
static void
skip_message(struct client *client, char type)
{
    struct relay *relay = client->relay;
    if (type == 'S') {
        relay__move_there(relay, THERE_ON_SYNC);
        client_say_ready(client, sql_txn_status(client->session));
    }
}

/* The input that has not been handled yet. */
static struct unit_reader
read_ahead(const struct client *client)
{
    return (struct unit_reader){
        slice_make(client->in.data + client->in_used, client->in.size - client->in_used)};
}

/* The input already holds another message that ends a part. */
static bool
next_part_has_come(const struct client *client)
{
    struct unit_reader reader = read_ahead(client);
    struct wire_message message;
    struct slice whole;
    while (relay__next_message(&reader, &message, &whole) && message.type != '\0') {
        if (strchr("PBDEC", message.type) == NULL) {
            return strchr("SHQFdcf", message.type) != NULL;
        }
    }
    return false;
}

/* The next message of the input is a Query for the primary. */
static bool
write_follows(struct client *client)
{
    struct unit_reader reader = read_ahead(client);
    struct wire_message message;
    struct slice whole;
    if (!relay__next_message(&reader, &message, &whole) || query_text(&message) == NULL) {
        return false;
    }
    struct sql_text text = {.session = client->session, .chars = query_text(&message)};
    bool follows = sql_text_needs_primary(&text) && !sql_text_stays_here(&text);
    sql_text_deinit(&text);
    return follows;
}

/* Could what comes behind this part need its transaction on the primary? */
static bool
goes_there_early(struct client *client, struct slice part)
{
    return write_follows(client) || (sql_may_change_node(client->session) &&
                                     cluster_leader_id(client->services->cluster) != 0 &&
                                     leaves_repeatable_read_open(client, part));
}

/* Where the messages up to a Sync or Flush go. */
static void
run_extended(struct client *client, struct slice unit)
{
    struct relay *relay = client->relay;
    bool part = relay__is_part(unit);
    sql_start_clock(client->session);
    /* A Sync must end the skipping here. A lone one also ends what has been read here. */
    const bool ends_here =
        client->state == CLIENT_SKIPPING || (relay->here == HERE_READ && unit.data[0] == 'S');
    bool needs = relay__there_is(relay, THERE_IN_PART) ||
                 (!ends_here && (block_is_there(client) || replay_compares(client) ||
                                 unit_needs_primary(client, unit) ||
                                 (part && goes_there_early(client, unit))));
    sql_stop_clock(client->session);
    if (relay->there == THERE_PART_FAILED && part) {
        return; /* skipped there as well */
    }
    const bool is_whole = !part && relay->here == HERE_NOTHING;
    if (needs && relay->here == HERE_READ) {
        relay__leave_here(client->relay);
    }
    const bool tries_there = needs && relay->here != HERE_WROTE;
    if (tries_there && relay__run_or_end_stay(client, unit)) {
        return;
    }
    if (tries_there && (sql_txn_status(client->session) == SQL_TXN_FAILED ||
                        (is_whole && !block_is_here(client) && needs_no_router(client)))) {
        /* Each message is routed anew. Either the session here has taken over a lost block to
         * end it, and what follows that end needs the session's state again. Or this node has
         * become the primary, and must keep the unit in case it refuses it (client_anew.c). */
        client_put_back(client, unit);
    } else {
        relay__move_here(relay, !part   ? HERE_ON_SYNC
                                : needs ? HERE_ON_WRITE_PART
                                        : HERE_ON_READ_PART);
        relay->runs_batch = true;
        run_unit_here(client, unit);
        relay->runs_batch = false;
    }
    if (relay->here == HERE_READ && block_is_here(client)) {
        relay__move_here(relay, HERE_ON_LEAVE); /* the block keeps the rest here */
    }
}

static void
run_batch(struct client *client)
{
    struct buf unit = client->relay->batch;
    client->relay->batch = BUF_EMPTY;
    run_extended(client, buf_slice(&unit));
    buf_deinit(&unit);
}

/* Sync or Flush completes a unit of the extended protocol, or a part of it. */
static bool
step_extended(struct client *client, const struct wire_message *message, struct slice whole)
{
    struct relay *relay = relay_of(client);
    if (relay->there == THERE_PART_LOST) {
        skip_message(client, message->type);
        return true;
    }
    if (relay_copies_in(client) || (message->type == 'H' && relay->batch.size == 0)) {
        return true; /* no part of a COPY, or nothing is due */
    }
    if (message->type == 'H' && relay->there == THERE_NOTHING && !block_is_there(client) &&
        !(replay_runs(client) && client->in_decoded == 0) && next_part_has_come(client)) {
        return true; /* the two parts run as one, so that both run on the same node */
    }
    relay__add_to_batch(relay, message, whole);
    bool is_long = relay->batch.size > BATCH_BYTES_MAX;
    if (is_long && message->type != 'S' && message->type != 'H') {
        wire_empty(&relay->batch, 'H'); /* much before a Sync: as if a Flush had come */
    }
    if (is_long || message->type == 'S' || message->type == 'H') {
        run_batch(client);
    }
    return true;
}

/* What a message means may depend on the outcome of those before it: a batch without a Sync,
 * or COPY data. True: that outcome is known now, and the message is the next input again. */
static bool
settles_earlier(struct client *client, char type, struct slice whole)
{
    struct relay *relay = client->relay;
    if (relay_copies_in(client) && relay->copy_unchecked && strchr("dcf", type) == NULL) {
        client_put_back(client, whole);
        relay__check_copy(client);
        return true;
    }
    if (relay != NULL && relay->batch.size > 0 && strchr("QFdcf", type) != NULL) {
        client_put_back(client, whole);
        wire_empty(&relay->batch, 'H');
        run_batch(client);
        return true;
    }
    return false;
}

/* After an error a Query is skipped, like everything up to the Sync. */
static bool
skips_query(const struct client *client)
{
    return relay__there_is(client->relay, THERE_SKIPPING) || client->state == CLIENT_SKIPPING;
}

bool
relay_step(struct client *client, const struct wire_message *message)
{
    struct slice whole = slice_make(message->body.data - 5, message->body.size + 5);
    if (client->is_relayed) {
        return step_relayed(client, message);
    }
    relay__note_unnamed(client);
    if (settles_earlier(client, message->type, whole)) {
        return true;
    }
    switch (message->type) {
    case 'Q':
    case 'F':
        return skips_query(client) || step_query(client, message, whole);
    case 'd':
    case 'c':
    case 'f':
        return step_copy(client, message, whole);
    default:
        return step_extended(client, message, whole);
    }
}

static void
tell_number(struct client *client, const char *name, uint64_t number)
{
    char text[24];
    snprintf(text, sizeof(text), "%llu", (unsigned long long)number);
    wire_parameter(&client->out, name, text);
}

/* Its commit will change the session in a way that the router hears of only afterwards. */
static bool
block_changes_session(struct sql_session *session)
{
    return sql_changes_channels(session) || sql_block_configures(session) ||
           sql_block_holds_cursor(session);
}

static void
tell_keeps(struct client *client, bool keeps)
{
    if (keeps != client->keeps_told) {
        client->keeps_told = keeps;
        wire_parameter(&client->out, "rustydb.keeps", keeps ? "on" : "off");
    }
}

/* The router may not answer the COMMIT of such a block by itself, though it has not written. */
static bool
commit_must_run(struct sql_session *session)
{
    return sql_commit_checks_reads(session) || sql_block_has_locks(session) ||
           block_changes_session(session);
}

/* One unit may end a block and begin the next, as COMMIT AND CHAIN does. */
static void
tell_block_gtid(struct client *client)
{
    char gtid[GTID_TEXT_MAX] = "";
    enum sql_txn_status status = sql_txn_status(client->session);
    if (status == SQL_TXN_IDLE) {
        client->gtid_told[0] = '\0'; /* the router forgets it, too */
    }
    if (status != SQL_TXN_BLOCK) {
        return;
    }
    const bool names_commits = client->router_repeats && sessions_may_move(client->services);
    if (!sql_block_gtid(client->session, !names_commits, gtid) &&
        commit_must_run(client->session) && sessions_may_move(client->services)) {
        snprintf(gtid, sizeof(gtid), GTID_UNCHECKED);
    }
    if (strcmp(gtid, client->gtid_told) != 0) {
        relay_tell_gtid(client, gtid);
    }
}

static void
tell_superuser_settings(struct client *client)
{
    struct buf values = BUF_EMPTY;
    if (sql_tell_superuser_settings(client->session, &values)) {
        relay__tell_bytes(client, "rustydb.superuser_settings", buf_slice(&values));
    }
    buf_deinit(&values);
}

static void
tell_roles(struct client *client)
{
    char roles[SQL_ROLE_TEXT_MAX];
    if (sql_role_changes(client->session) == client->role_changes_told) {
        return;
    }
    client->role_changes_told = sql_role_changes(client->session);
    sql_role_statements(client->session, roles);
    if (client->router_repeats) {
        sql_append_role_ids(client->session, roles);
    }
    wire_parameter(&client->out, "rustydb.roles", roles);
}

static void
tell_position(struct client *client)
{
    tell_number(client, "rustydb.position", store_applied_index(client->services->store));
}

/* The present values are the committed ones while the open transaction has changed none, as
 * right behind a commit. With the position, the router waits for a role that is new. */
static void
tell_committed(struct client *client)
{
    const size_t size_before = client->out.size;
    if (sql_setting_changes(client->session) == 0) {
        relay__tell_configured(client);
        tell_roles(client);
    }
    tell_superuser_settings(client);
    relay__tell_channels(client);
    if (client->out.size > size_before) {
        tell_position(client);
    }
}

/* A commit stays unreported in a block for a router of 0.6.0, and if its procedure has gone on
 * to change a setting. Then the client's session must end with the link. */
void
relay_tell_session(struct client *client)
{
    if (!client->is_relayed) {
        return;
    }
    if (client->router_repeats) {
        tell_committed(client);
        tell_keeps(client, client->keeps_told || sql_session_keeps(client->session));
    }
    if (!block_is_here(client)) {
        return;
    }
    if (client->router_repeats && block_changes_session(client->session)) {
        wire_parameter(&client->out, "rustydb.changes_session", "on");
    }
    const struct block_modes modes = relay__modes_here(client);
    if (client->router_repeats && (modes.after_loss | modes.chained) != 0) {
        tell_number(client, "rustydb.modes", modes.after_loss | (uint64_t)modes.chained << 8);
    }
    if (sql_has_configured(client->session)) {
        tell_keeps(client, true);
    }
}

/* Before `finalize` the log would not tell a router that a commit has left the object. */
static bool
hides_temporary(const struct client *client)
{
    return sql_makes_first_temporary(client->session) &&
           !(client->router_repeats && sessions_may_move(client->services));
}

static bool
keeps_more_than_locks(const struct client *client)
{
    return sql_session_keeps(client->session) || hides_temporary(client) ||
           sql_has_configured(client->session) || sql_has_routine_effects(client->session);
}

void
relay_tell_drawn(struct client *client)
{
    if (client->router_repeats) {
        relay__tell_series(client);
        relay_tell_sequences(client);
    }
}

/* The router may go on with a new session behind this part, as it does behind a unit. */
void
relay_tell_part_end(struct client *client)
{
    const char next = client_next_type(client);
    struct sql_session *session = client->session;
    if (!client->router_repeats || (next != 'H' && next != '\0')) {
        return;
    }
    relay_tell_sequences(client);
    relay__tell_stay_in_unit(client);
    if (sessions_may_move(client->services) && !keeps_more_than_locks(client) &&
        (sql_has_ended_transaction(session) || sql_may_read_on(session))) {
        tell_keeps(client, false);
    }
}

void
relay_tell_position(struct client *client)
{
    if (!client->is_relayed) {
        return;
    }
    tell_position(client);
    int64_t idle_ns = sql_idle_in_transaction_timeout_ns(client->session);
    if (idle_ns != client->idle_timeout_told_ns && block_is_here(client)) {
        client->idle_timeout_told_ns = idle_ns;
        tell_number(client, "rustydb.idle_timeout_ns", (uint64_t)idle_ns);
    }
    if (!block_is_here(client)) {
        tell_roles(client);
    }
    if (client->router_repeats) {
        relay__tell_routines(client);
        relay__tell_literals(client);
        relay__tell_series(client);
        relay_tell_sequences(client);
    }
    relay_tell_session(client);
    if (client->router_repeats && block_is_here(client)) {
        relay__tell_block(client);
    }
    relay_tell_stay(client);
    sql_locks_expect_release(client->session, false);
    tell_keeps(client, !relay_tell_locks(client) || keeps_more_than_locks(client));
    tell_block_gtid(client);
}

void
relay_tell_gtid(struct client *client, const char *gtid)
{
    snprintf(client->gtid_told, sizeof(client->gtid_told), "%s", gtid);
    wire_parameter(&client->out, "rustydb.gtid", gtid);
}
