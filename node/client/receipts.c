/* receipts.c: see receipts.h. docs/format/entry.md has the bytes of a receipt.
 * SPDX-License-Identifier: Apache-2.0 */
#include "node/client/receipts.h"
#include "base/hash.h"
#include "node/client/client.h"
#include "node/client/frontend_internal.h"
#include "node/router/relay.h"
#include "sql/sql_move.h"
#include "sql/sql_receipt.h"

#include <stdio.h>

enum { ENDS_UNIT = 1, CHANGES_SESSION = 2 };

/* ---- on the router's node ---- */

void
receipts_init(struct receipts *receipts, uint64_t seed)
{
    mutex_init(&receipts->mu, LOCK_RANK_LEAF);
    receipts->last_name = seed;
    for (unsigned i = 0; i < RECEIPT_BUCKETS; i++) {
        list_init(&receipts->buckets[i]);
    }
}

void
receipts_deinit(struct receipts *receipts)
{
    mutex_deinit(&receipts->mu);
}

static void
read_receipt(struct reader *in, uint64_t index, struct receipt *receipt_io)
{
    uint8_t flags = read_u8(in);
    const char *tag = read_cstring(in);
    receipt_io->commit_count++;
    receipt_io->index = index;
    receipt_io->ends_unit = tag != NULL && (flags & ENDS_UNIT) != 0;
    receipt_io->changes_session = (flags & CHANGES_SESSION) != 0;
    snprintf(receipt_io->tag, sizeof(receipt_io->tag), "%s", tag == NULL ? "" : tag);
    receipt_io->answers_size = reader_left(in) <= RECEIPT_ANSWERS_BYTES ? reader_left(in) : 0;
    memcpy(receipt_io->answers, in->next, receipt_io->answers_size);
}

void
receipts_hear(void *arg, uint64_t index, struct slice bytes)
{
    struct receipts *receipts = arg;
    struct reader in = reader_make(bytes);
    uint64_t name = read_u64(&in);
    mutex_lock(&receipts->mu);
    LIST_EACH(link, &receipts->buckets[name % RECEIPT_BUCKETS])
    {
        struct awaited_receipt *awaited = LIST_ITEM(link, struct awaited_receipt, link);
        if (awaited->name == name) {
            read_receipt(&in, index, &awaited->heard);
        }
    }
    mutex_unlock(&receipts->mu);
}

void
receipts_await(struct client *client, struct awaited_receipt *awaited)
{
    struct receipts *receipts = &client->frontend->receipts;
    *awaited = (struct awaited_receipt){0};
    list_init(&awaited->link);
    mutex_lock(&receipts->mu);
    awaited->name = ++receipts->last_name;
    list_push_back(&receipts->buckets[awaited->name % RECEIPT_BUCKETS], &awaited->link);
    mutex_unlock(&receipts->mu);
}

struct receipt
receipts_heard(struct client *client, const struct awaited_receipt *awaited)
{
    mutex_lock(&client->frontend->receipts.mu);
    struct receipt heard = awaited->heard;
    mutex_unlock(&client->frontend->receipts.mu);
    return heard;
}

void
receipts_forget(struct client *client, struct awaited_receipt *awaited)
{
    mutex_lock(&client->frontend->receipts.mu);
    list_remove(&awaited->link);
    mutex_unlock(&client->frontend->receipts.mu);
}

/* ---- on the primary ---- */

static uint64_t
session_state(struct sql_session *session)
{
    const struct sql_series series = sql_series(session);
    const uint64_t words[] = {sql_lasting_changes(session), sql_channels_version(session),
                              series.words[0], series.words[1], sql_lock_stamp(session)};
    return hash64(slice_make(words, sizeof(words)), 0);
}

static bool
changes_session(struct client *client)
{
    struct sql_session *session = client->session;
    return session_state(session) != client->named.session_state ||
           sql_changes_channels(session) || sql_session_keeps(session) ||
           sql_makes_first_temporary(session) || sql_has_routine_effects(session);
}

/* Rows and notices stay out of the log: they may show what no table holds. */
static bool
may_be_logged(struct slice answers)
{
    if (answers.size > RECEIPT_ANSWERS_BYTES) {
        return false;
    }
    for (size_t at = 0; at < answers.size; at += 1 + (size_t)get_be32(answers.data + at + 1)) {
        if (strchr("123tnCIS", answers.data[at]) == NULL) {
            return false;
        }
    }
    return true;
}

static bool
ends_unit(const struct client *client, const char *tag)
{
    if (tag == NULL) {
        return false;
    }
    return client->script != NULL ? client->script_left == 0
                                  : tag[0] == '\0' || (strcmp(tag, "COMMIT") == 0 &&
                                                       client_next_type(client) == 'S');
}

/* sql_write_receipt_fn */
static void
write_receipt(void *arg, const char *tag, struct buf *receipt_out)
{
    struct client *client = arg;
    bool is_last = ends_unit(client, tag);
    buf_u64(receipt_out, client->named.name);
    const bool changes = changes_session(client); /* its answers are not rebuilt then */
    buf_u8(receipt_out, (uint8_t)((is_last ? ENDS_UNIT : 0) | (changes ? CHANGES_SESSION : 0)));
    wire_cstring(receipt_out, is_last && !client->calls_function ? tag : "");
    relay_tell_sequences(client);
    relay_tell_custom_settings(client);
    if (is_last && !changes && !client->named.has_sent) {
        struct slice answers = slice_make(client->out.data + client->named.out_size,
                                          client->out.size - client->named.out_size);
        if (may_be_logged(answers)) {
            buf_append(receipt_out, answers.data, answers.size);
        }
    }
}

void
receipts_name_unit(struct client *client, uint64_t name, uint64_t term)
{
    const uint64_t state =
        client->named.is_open ? client->named.session_state : session_state(client->session);
    client->named = (struct named_unit){
        .name = name, .is_open = true, .out_size = client->out.size, .session_state = state};
    sql_leave_receipts(client->session, write_receipt, term);
}

void
receipts_end_unit(struct client *client)
{
    client->named.is_open = false;
    sql_leave_receipts(client->session, NULL, 0);
}
