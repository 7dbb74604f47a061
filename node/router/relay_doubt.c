/* relay_doubt.c: a commit was under way on a primary that is lost: what became of it?
 *
 * The primary tells the gtid of a block once that has written. Any other unit that may commit
 * is named here before it is sent (rule 15). This node applies the same log: there the commit
 * comes, or an entry of a newer term, after which it cannot come any more (rule 4). A
 * replacement for a primary that ended takes a fraction of a second.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/errors.h"
#include "node/router/relay_internal.h"
#include "proto/ids.h"

/* ---- a unit with a name ---- */

void
relay__name_unit(struct relay *relay)
{
    struct services *services = relay->client->services;
    if (sessions_may_move(services)) {
        /* The primary may have won another term since the link was made. */
        relay->named_term = MAX(relay->primary_term, store_applied_term(services->store));
        receipts_await(relay->client, &relay->awaited);
    }
}

void
relay__forget_name(struct relay *relay)
{
    if (relay->named_term != 0) {
        relay->named_term = 0;
        receipts_forget(relay->client, &relay->awaited);
    }
}

enum txn_outcome
relay__await_receipt(struct relay *relay, struct receipt *receipt_out)
{
    struct diag diag = {0};
    do {
        /* The term is read first: receipts are heard before a later term is applied. */
        bool is_over = store_applied_term(relay->client->services->store) > relay->named_term;
        *receipt_out = receipts_heard(relay->client, &relay->awaited);
        if (receipt_out->ends_unit) {
            return OUTCOME_COMMITTED;
        }
        if (is_over) {
            return receipt_out->commit_count == 0 ? OUTCOME_ABORTED : OUTCOME_UNKNOWN;
        }
    } while (relay_rest(relay, relay->patience_end_ns, &diag) == STATUS_OK);
    return OUTCOME_UNKNOWN;
}

/* The gtid is the primary's last word before a commit, so all earlier answers came with it. */
bool
relay__rebuild_answers(const struct relay *relay, const struct receipt *receipt, bool has_heard,
                       struct buf *out)
{
    bool has_earlier = relay->gtid[0] != '\0';
    if (receipt->commit_count > 1 || receipt->changes_session ||
        (!has_earlier && (has_heard || receipt->answers_size == 0))) {
        return false;
    }
    if (!has_earlier) {
        buf_append(out, receipt->answers, receipt->answers_size);
    }
    if (receipt->tag[0] != '\0') {
        wire_complete(out, receipt->tag);
    }
    wire_ready(out, SQL_TXN_IDLE);
    return true;
}

static bool
binds_values(const struct wire_message *bind)
{
    struct reader body = reader_make(bind->body);
    UNUSED(read_cstring(&body));
    UNUSED(read_cstring(&body));
    UNUSED(read_slice(&body, read_be16(&body) * (size_t)2));
    return body.failed || read_be16(&body) != 0;
}

bool
relay__is_plain(struct slice unit, unsigned said)
{
    struct unit_reader reader = {unit};
    struct wire_message message;
    struct slice whole;
    bool plain = (said & SQL_SAYS_OTHER) == 0;
    while (plain && relay__next_message(&reader, &message, &whole)) {
        plain = message.type != 'B' || !binds_values(&message);
    }
    return plain;
}

/* See warn_router() of node/crash/crash_report.c. */
bool
relay__was_warned(struct relay *relay)
{
    mutex_lock(&relay->mu);
    bool was_warned = relay->in.size > relay->in_used || relay->tls_failure != NULL;
    mutex_unlock(&relay->mu);
    return was_warned;
}

/* ---- a transaction with a gtid ---- */

/* Messages whose answers are known without having been seen: those of a COMMIT. */
static bool
is_plain_commit(struct slice unit, unsigned said)
{
    struct unit_reader reader = {unit};
    struct wire_message message;
    struct slice whole;
    unsigned run_count = 0;
    while (relay__next_message(&reader, &message, &whole)) {
        if (strchr("QPBDECS", message.type) == NULL) {
            return false;
        }
        run_count += message.type == 'Q' || message.type == 'E';
    }
    return said == SQL_SAYS_COMMIT && run_count == 1;
}

bool
relay__has_one_commit(struct slice unit, enum sql_txn_status block, unsigned said)
{
    return is_plain_commit(unit, said) || (block == SQL_TXN_IDLE && said == SQL_SAYS_OTHER);
}

enum txn_outcome
relay__outcome(struct relay *relay, enum sql_txn_status block)
{
    struct services *services = relay->client->services;
    struct gtid gtid;
    struct diag diag = {0};
    if (relay->gtid[0] == '\0') { /* a block that has written nothing has nothing to lose */
        return block == SQL_TXN_BLOCK ? OUTCOME_COMMITTED : OUTCOME_UNKNOWN;
    }
    if (strcmp(relay->gtid, GTID_UNCHECKED) == 0) {
        return OUTCOME_ABORTED;
    }
    if (!gtid_parse(relay->gtid, &gtid)) {
        return OUTCOME_UNKNOWN;
    }
    enum txn_outcome outcome = OUTCOME_IN_PROGRESS;
    while ((outcome = store_txn_outcome(services->store, gtid)) == OUTCOME_IN_PROGRESS &&
           relay_rest(relay, relay->patience_end_ns, &diag) == STATUS_OK) {
    }
    return outcome;
}

static void
answer_describe(struct buf *out, const struct wire_message *message)
{
    if (message->body.size > 0 && message->body.data[0] == 'S') {
        wire_parameter_description(out, NULL, 0);
    }
    wire_empty(out, 'n');
}

bool
relay__answer_commit(struct client *client, struct slice unit, unsigned said)
{
    struct unit_reader reader = {unit};
    struct wire_message message;
    struct slice whole;
    struct buf *out = &client->out;
    if (!is_plain_commit(unit, said)) {
        return false;
    }
    while (relay__next_message(&reader, &message, &whole)) {
        switch (message.type) {
        case 'P':
            wire_empty(out, '1');
            break;
        case 'B':
            wire_empty(out, '2');
            break;
        case 'C':
            wire_empty(out, '3');
            break;
        case 'D':
            answer_describe(out, &message);
            break;
        case 'Q':
        case 'E':
            wire_complete(out, "COMMIT");
            break;
        default:
            break;
        }
    }
    relay_block_ended(client, true);
    client_say_ready(client, SQL_TXN_IDLE);
    return true;
}

/* ---- what the client is told ---- */

void
relay__describe_change(const struct client *client, struct diag *diag)
{
    UNUSED(diag_fail(diag, STATUS_NOT_LEADER, SQLSTATE_SERIALIZATION_FAILURE,
                     "could not finish the transaction: %s",
                     client->restart_took_block ? "the node has restarted for an upgrade"
                                                : "the primary has changed"));
    diag_hint(diag, "Retry the transaction.");
}

void
relay__describe_loss(const struct relay *relay, bool in_doubt, bool alone, struct diag *diag)
{
    if (relay->commits_part) {
        client_describe_part(diag);
        return;
    }
    if (!in_doubt && alone) {
        UNUSED(diag_fail(diag, STATUS_IO, SQLSTATE_CONNECTION_FAILURE,
                         "the connection to the primary was lost while it ran the statement"));
        diag_detail(diag, "It has changed nothing, and was not sent to another node.");
        return;
    }
    if (!in_doubt) {
        relay__describe_change(relay->client, diag);
        return;
    }
    UNUSED(diag_fail(diag, STATUS_OUTCOME_UNKNOWN, SQLSTATE_TRANSACTION_RESOLUTION_UNKNOWN,
                     "the connection to the primary was lost: the statement may have been "
                     "committed"));
    if (relay->gtid[0] != '\0' && strcmp(relay->gtid, GTID_UNCHECKED) != 0) {
        diag_detail(diag, "Transaction %s was submitted; it may be committed later.",
                    relay->gtid);
        diag_hint(diag, "Ask rustydb_transaction_status('%s') on any node.", relay->gtid);
    }
}

void
relay__describe_lost_answer(struct diag *diag)
{
    diag_clear(diag);
    UNUSED(diag_fail(diag, STATUS_OUTCOME_UNKNOWN, SQLSTATE_TRANSACTION_RESOLUTION_UNKNOWN,
                     "the statement was committed, but its result was lost with the primary"));
    diag_hint(diag, "Do not run it again.");
}
