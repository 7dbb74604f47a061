/* serial_model.c: three SERIALIZABLE blocks while the primary changes (ADRs 0096 and 0104). It
 * stands for storage/txn/serial/serial.c, node/router/replay.c and relay_stay.c.
 *
 * Two nodes lead by turns, and each knows only the footprints of its own sessions. A block is
 * lost with its link or its term, and is then replayed once. A block that has only read stays
 * on a former primary. No row has two writers, because unit_model.c covers that conflict.
 * SPDX-License-Identifier: Apache-2.0 */
#include "tests/model/failover/model_log.h"
#include "tests/model/failover/models.h"

#include <string.h>

#define TERMS 3U /* at depth 0 */

enum block_stage {
    BLOCK_OPEN, /* or not yet begun, or to be replayed */
    BLOCK_CERTIFIED,
    BLOCK_COMMITTED,
    BLOCK_FAILED,
};

/* One run of a block on one node. */
struct footprints {
    uint8_t term;     /* of its snapshot; 0: it has none */
    uint8_t snapshot; /* the entries that it sees */
    uint8_t reads, writes;
    uint8_t certified; /* as a writer: the least position behind its commit */
    bool is_doomed;
};

struct block {
    uint8_t stage;
    uint8_t statement_no, hand_no; /* a replay runs while the first is smaller */
    bool has_replayed;
    uint8_t told_rows, told_new; /* what its client has read, and where that showed a commit */
    struct footprints run;
};

struct serial_state {
    struct model_log log;
    struct block blocks[SERIAL_BLOCK_COUNT];
    bool deposed_serves; /* the primary of the term before has not stepped down yet */
};

static void
begin(struct step *step)
{
    ((struct serial_state *)step->state)->log.term = 1;
}

static const char *
script_of(const struct step *step, unsigned block_no)
{
    return ((const struct serial_setup *)step->setup)->blocks[block_no];
}

static uint8_t
row_of(char statement)
{
    return strchr("xX", statement) != NULL ? 1 : strchr("yY", statement) != NULL ? 2 : 0;
}

static bool
is_write(char statement)
{
    return statement == 'X' || statement == 'Y';
}

static bool
serves(const struct serial_state *state, uint8_t term)
{
    return term == state->log.term || (term + 1 == state->log.term && state->deposed_serves);
}

/* ---- dependencies, as one node sees them ---- */

static bool
is_known(const struct step *step, const struct block *block, uint8_t term)
{
    const struct serial_state *state = step->state;
    const bool is_forgotten =
        !serves(state, block->run.term) &&
        ((step->flaw == FLAW_FORGETS_WRITERS && block->stage == BLOCK_COMMITTED) ||
         (step->flaw == FLAW_FORGETS_DOUBT && block->stage == BLOCK_CERTIFIED));
    return block->run.term != 0 && block->run.term % 2 == term % 2 && !block->run.is_doomed &&
           !is_forgotten;
}

static bool
precedes(const struct block *reader, const struct block *writer)
{
    return reader != writer && (reader->run.reads & writer->run.writes) != 0 &&
           (writer->stage != BLOCK_COMMITTED || writer->run.certified > reader->run.snapshot);
}

/* The latest commit that is dangerous as the end of a chain with this block. */
static unsigned
latest(const struct block *block)
{
    return block->stage != BLOCK_COMMITTED ? UINT8_MAX
           : block->run.writes != 0        ? block->run.certified
                                           : block->run.snapshot;
}

static bool
is_dangerous(const struct block *in, const struct block *pivot, const struct block *out)
{
    return precedes(in, pivot) && precedes(pivot, out) && out->run.certified != 0 &&
           out->run.certified <= MIN(latest(in), latest(pivot));
}

/* A certified block cannot be doomed. If only such are left, `own` is just being certified. */
static void
doom_pivots(struct step *step, struct block *own)
{
    struct block *blocks = ((struct serial_state *)step->state)->blocks;
    const unsigned count = SERIAL_BLOCK_COUNT;
    for (unsigned i = 0; i < count * count * count; i++) {
        struct block *in = &blocks[i % count], *pivot = &blocks[i / count % count],
                     *out = &blocks[i / count / count];
        if ((own == in || own == pivot || own == out) && is_known(step, in, own->run.term) &&
            is_known(step, pivot, own->run.term) && is_known(step, out, own->run.term) &&
            is_dangerous(in, pivot, out)) {
            (pivot->stage == BLOCK_OPEN ? pivot
             : in->stage == BLOCK_OPEN  ? in
                                        : own)
                ->run.is_doomed = true;
        }
    }
}

/* ---- statements ---- */

static bool
fail(struct step *step, struct block *block, const char *reason)
{
    *block = (struct block){.stage = BLOCK_FAILED};
    return step_say(step, "  it gets 40001: %s", reason);
}

static bool
lose(struct step *step, struct block *block)
{
    if (block->has_replayed) {
        return fail(step, block, "it is lost again");
    }
    block->has_replayed = true;
    block->stage = BLOCK_OPEN;
    block->statement_no = 0;
    block->run = (struct footprints){0};
    return step_say(step, "  it is lost, and will be replayed");
}

static void
take_snapshot(const struct step *step, struct block *block, uint8_t term)
{
    const struct model_log *log = &((const struct serial_state *)step->state)->log;
    const bool is_early = step->flaw == FLAW_EARLY_SNAPSHOT &&
                          model_log_end_of(log, term) <= model_log_end_of(log, term - 1) + 1;
    block->run.term = term;
    block->run.snapshot = is_early ? 0 : model_log_end_of(log, term);
}

/* False: a replay has got another answer. */
static bool
read_row(struct step *step, struct block *block, uint8_t row)
{
    const struct serial_state *state = step->state;
    const uint8_t shown =
        model_log_version(&state->log, row, block->run.snapshot) != 0 ? row : 0;
    const bool is_replayed = block->statement_no < block->hand_no;
    const bool stays = !serves(state, block->run.term);
    if (!(is_replayed && step->flaw == FLAW_REPLAY_UNWATCHED) &&
        !(stays && step->flaw == FLAW_STAYS_UNWATCHED)) {
        block->run.reads |= row;
    }
    if (!is_replayed) {
        block->told_rows |= row;
        block->told_new |= shown;
    }
    return (block->told_new & row) == shown;
}

static void
note_commit(struct step *step, struct block *block)
{
    block->stage = BLOCK_COMMITTED;
    step->goals |= block->has_replayed ? GOAL_REPEAT : 0;
}

static bool
commit(struct step *step, struct block *block)
{
    struct serial_state *state = step->state;
    if (block->run.writes == 0) {
        step->goals |= serves(state, block->run.term) ? 0 : GOAL_STAY;
        note_commit(step, block);
        return true;
    }
    block->stage = BLOCK_CERTIFIED;
    block->run.certified = (uint8_t)(model_log_end_of(&state->log, block->run.term) + 1);
    doom_pivots(step, block);
    if (block->run.is_doomed) {
        return fail(step, block, "it would close a cycle");
    }
    model_log_submit(&state->log,
                     (struct model_entry){.kind = MODEL_COMMIT,
                                          .term = block->run.term,
                                          .owner = (uint8_t)(block - state->blocks + 1),
                                          .rows = block->run.writes});
    return true;
}

static bool
execute(struct step *step, struct block *block, char statement)
{
    const struct serial_state *state = step->state;
    if (statement == 'c' && !block->run.is_doomed) {
        return commit(step, block);
    }
    if (is_write(statement)) {
        block->run.writes |= row_of(statement);
    } else if (statement != 'c' && !read_row(step, block, row_of(statement))) {
        step->goals |= GOAL_DIFFERS;
        return fail(step, block, "the answer differs");
    }
    doom_pivots(step, block);
    if (block->run.is_doomed) {
        step->goals |= !serves(state, block->run.term) ? GOAL_STAY_CANCELLED
                       : block->has_replayed           ? GOAL_REPLAY_CANCELLED
                                                       : 0;
        return fail(step, block, "it may be part of a cycle");
    }
    block->statement_no++;
    block->hand_no = MAX(block->hand_no, block->statement_no);
    return true;
}

/* The second half of the choices begins a run on the deposed primary. */
static bool
run_statement(struct step *step)
{
    struct serial_state *state = step->state;
    const unsigned block_no = step->choice % SERIAL_BLOCK_COUNT;
    const bool is_astray = step->choice >= SERIAL_BLOCK_COUNT;
    struct block *block = &state->blocks[block_no];
    if (block->stage != BLOCK_OPEN ||
        (is_astray && (block->run.term != 0 || !state->deposed_serves))) {
        return false;
    }
    if (block->run.term == 0) {
        take_snapshot(step, block, (uint8_t)(state->log.term - is_astray));
    }
    if (step->flaw == FLAW_OLD_SNAPSHOT && block->run.term + 2 == state->log.term) {
        block->run.term = state->log.term;
    }
    const char statement = script_of(step, block_no)[block->statement_no];
    const bool is_served = serves(state, block->run.term);
    step_say(step, "block %u runs '%c' on the %s of term %u", block_no + 1, statement,
             is_served ? "primary" : "former primary", block->run.term);
    return is_served || (block->run.writes == 0 && !is_write(statement))
               ? execute(step, block, statement)
               : lose(step, block);
}

/* Only the log decides on a certified block. */
static bool
hear_log(struct step *step)
{
    struct serial_state *state = step->state;
    struct block *block = &state->blocks[step->choice];
    if (block->stage != BLOCK_CERTIFIED) {
        return false;
    }
    const uint8_t end = model_log_version(&state->log, block->run.writes, state->log.agreed);
    if (end == 0) {
        return block->run.term < state->log.term &&
               step_say(step, "the log has refused block %u", step->choice + 1U) &&
               lose(step, block);
    }
    block->run.certified = end;
    note_commit(step, block);
    return step_say(step, "block %u sees its commit applied", step->choice + 1U);
}

/* The COMMIT of a reader has to run, because its footprints have ended with its session. */
static bool
lose_link(struct step *step)
{
    struct block *block = &((struct serial_state *)step->state)->blocks[step->choice];
    if (block->stage != BLOCK_OPEN || block->run.term == 0) {
        return false;
    }
    step_say(step, "block %u loses its link", step->choice + 1U);
    if (step->flaw == FLAW_UNCHECKED_COMMIT && block->run.writes == 0 &&
        script_of(step, step->choice)[block->statement_no] == 'c') {
        block->run = (struct footprints){0};
        note_commit(step, block);
        return step_say(step, "  its router answers the COMMIT");
    }
    return lose(step, block);
}

/* ---- the cluster ---- */

static bool
agree(struct step *step)
{
    struct model_log *log = &((struct serial_state *)step->state)->log;
    return log->agreed < log->count && step_say(step, "entry %u is agreed", ++log->agreed);
}

/* With the choice 1 the former primary does not know of it yet. */
static bool
elect(struct step *step)
{
    struct serial_state *state = step->state;
    if (state->log.term == TERMS + step->depth) {
        return false;
    }
    model_log_elect(&state->log);
    state->deposed_serves = step->choice == 1;
    return step_say(step, "term %u begins%s", state->log.term,
                    state->deposed_serves ? ", and the deposed primary goes on" : "");
}

static bool
step_down(struct step *step)
{
    struct serial_state *state = step->state;
    const bool has_served = state->deposed_serves;
    state->deposed_serves = false;
    return has_served && step_say(step, "the deposed primary steps down");
}

/* ---- the invariant ---- */

/* The rows that the block has in the agreed log. */
static uint8_t
committed_rows(const struct serial_state *state, unsigned block_no)
{
    for (uint8_t i = 0; i < state->log.agreed; i++) {
        if (state->log.entries[i].owner == block_no + 1) {
            return state->log.entries[i].rows;
        }
    }
    return 0;
}

/* Can the blocks of the set run one after another, so that each reads what its client was told?
 * `is_prefix` has the subsets with which such an order can begin. */
static bool
has_serial_order(const struct serial_state *state, unsigned set)
{
    bool is_prefix[1U << SERIAL_BLOCK_COUNT] = {true};
    for (unsigned done = 0; done < set; done++) {
        uint8_t written = 0;
        for (unsigned i = 0; i < SERIAL_BLOCK_COUNT; i++) {
            written |= (done >> i & 1) != 0 ? committed_rows(state, i) : 0;
        }
        for (unsigned i = 0; i < SERIAL_BLOCK_COUNT && is_prefix[done]; i++) {
            const struct block *next = &state->blocks[i];
            is_prefix[done | 1U << i] |=
                ((set & ~done) >> i & 1) != 0 && (written & next->told_rows) == next->told_new;
        }
    }
    return is_prefix[set];
}

/* An open reader counts, too, as long as its session lives: it must fail before it is shown an
 * anomaly, and not only at its COMMIT. */
static void
check(struct step *step)
{
    const struct serial_state *state = step->state;
    unsigned committed = 0;
    for (unsigned i = 0; i < SERIAL_BLOCK_COUNT; i++) {
        if (state->blocks[i].stage == BLOCK_COMMITTED || committed_rows(state, i) != 0) {
            committed |= 1U << i;
        }
    }
    step_require(step, INVARIANT_SERIAL, has_serial_order(state, committed));
    for (unsigned i = 0; i < SERIAL_BLOCK_COUNT; i++) {
        const struct block *block = &state->blocks[i];
        if (block->stage == BLOCK_OPEN && block->statement_no == block->hand_no &&
            strpbrk(script_of(step, i), "XY") == NULL) {
            step_require(step, INVARIANT_SERIAL, has_serial_order(state, committed | 1U << i));
        }
    }
}

static bool
is_finished(const void *state)
{
    const struct block *blocks = ((const struct serial_state *)state)->blocks;
    for (unsigned i = 0; i < SERIAL_BLOCK_COUNT; i++) {
        if (blocks[i].stage < BLOCK_COMMITTED) {
            return false;
        }
    }
    return true;
}

static const struct move moves[] = {
    {run_statement, 2 * SERIAL_BLOCK_COUNT, false},
    {hear_log, SERIAL_BLOCK_COUNT, false},
    {agree, 1, false},
    {lose_link, SERIAL_BLOCK_COUNT, true},
    {elect, 2, true},
    {step_down, 1, true},
};

const struct model serial_model = {.state_bytes = sizeof(struct serial_state),
                                   .begin = begin,
                                   .moves = moves,
                                   .move_count = ARRAY_SIZE(moves),
                                   .check = check,
                                   .is_finished = is_finished};
