/* relay_doubt.c: a commit was under way on a primary that is lost: what became of it?
 *
 * The primary tells a transaction's name once that has written, and before it submits a commit.
 * This node applies the same log: there the commit comes, or an entry of a newer term, after
 * which it cannot come any more (rule 4). A replacement for a primary that ended takes a
 * fraction of a second.
 * SPDX-License-Identifier: Apache-2.0 */
#include "node/router/relay_internal.h"
#include "proto/ids.h"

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
