/* turn_protocol.c: see turn_protocol.h. SPDX-License-Identifier: Apache-2.0 */
#include "node/background/turn_protocol.h"
#include "base/macros.h"

#include <string.h>

#define JUST_NOW_NS ((int64_t)1000 * 1000 * 1000)

int64_t
intent_timeout_ns(enum intent intent, int64_t timeout_ns)
{
    bool is_doubtful = intent == INTENT_SILENT || intent == INTENT_UNSURE;
    return is_doubtful ? MIN(DOUBT_NS, timeout_ns) : timeout_ns;
}

static void
note_answer(struct peer_state *peer, const struct turn_answer *answer, int64_t now_ns)
{
    bool is_silent = answer->intent == INTENT_SILENT;
    if (peer->id != answer->id || (!is_silent && peer->intent != answer->intent)) {
        *peer =
            (struct peer_state){.id = answer->id, .intent = answer->intent, .since_ns = now_ns};
    }
    if (!peer->is_silent) {
        peer->silent_since_ns = now_ns;
    }
    peer->is_silent = is_silent;
}

/* True: the node has kept its intent for too long to be waited for. */
static bool
is_overdue(const struct peer_state *peer, const struct turn_round *round)
{
    int64_t since_ns = peer->is_silent ? peer->silent_since_ns : peer->since_ns;
    enum intent intent = peer->is_silent ? INTENT_SILENT : peer->intent;
    return round->now_ns - since_ns > intent_timeout_ns(intent, round->timeout_ns);
}

static bool
is_in_the_way(const struct turn_answer *answer, enum intent own)
{
    enum intent other = answer->intent;
    if (other == INTENT_IDLE || other >= INTENT_WORKS || own == INTENT_WORKS) {
        return other >= INTENT_WORKS;
    }
    return other > own || (answer->comes_first && (other == own || other == INTENT_UNSURE));
}

/* The intents are remembered from one turn to the next, so that a statement does not wait the
 * whole timeout again for each of its tables. They are forgotten after a time without
 * rounds. */
int
turn_protocol_judge(struct turn_protocol *protocol, const struct turn_round *round)
{
    int awaited = -1;
    if (round->now_ns - protocol->asked_ns > DOUBT_NS) {
        memset(protocol->peers, 0, sizeof(protocol->peers));
    }
    protocol->asked_ns = round->now_ns;
    for (unsigned i = 0; i < round->count; i++) {
        const struct turn_answer *answer = &round->answers[i];
        if (!answer->is_asked) {
            continue;
        }
        note_answer(&protocol->peers[i], answer, round->now_ns);
        if (!is_overdue(&protocol->peers[i], round) && is_in_the_way(answer, round->own) &&
            (awaited < 0 || answer->intent == INTENT_WORKS)) {
            awaited = (int)i;
        }
    }
    return awaited;
}

enum intent
turn_protocol_wish(const struct turn_protocol *protocol, int64_t now_ns)
{
    return protocol->ended_ns != 0 && now_ns - protocol->ended_ns < JUST_NOW_NS
               ? INTENT_WANTS_AGAIN
               : INTENT_WANTS;
}

bool
turn_protocol_join(struct turn_protocol *protocol)
{
    bool joins = protocol->holder_count > 0;
    protocol->holder_count += joins;
    return joins;
}

void
turn_protocol_hold(struct turn_protocol *protocol)
{
    protocol->holder_count++;
}

void
turn_protocol_release(struct turn_protocol *protocol, int64_t now_ns)
{
    ASSERT(protocol->holder_count > 0);
    protocol->holder_count--;
    protocol->ended_ns = now_ns;
}
