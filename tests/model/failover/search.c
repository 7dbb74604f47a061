/* search.c: see search.h. Only two levels of states are in memory. Each state leaves the move
 * that has first led to it, so a trace is made by taking those moves again.
 * SPDX-License-Identifier: Apache-2.0 */
#include "tests/model/failover/search.h"
#include "base/codec.h"
#include "base/hash.h"

#include <assert.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define FIRST_SLOT_COUNT 4096U
#define TRACE_STEPS_MAX 256U

/* How a state was first reached. */
struct origin {
    uint32_t parent_no;
    uint8_t move_no, choice;
};

struct search {
    const struct search_options *options;
    const struct model *model;
    uint64_t *slots; /* the hashes of all states; 0: free */
    size_t slot_count;
    struct buf origins;    /* struct origin, by the number of the state */
    struct buf next_level; /* states */
    struct search_result result;
    struct origin last; /* of the state in which a watched invariant has broken */
};

const char *
invariant_text(unsigned invariants)
{
    static const char *const texts[] = {
        "nothing is committed or done twice",
        "what a client was told is true",
        "a transaction has one snapshot, and the first writer wins",
        "a transaction commits the values that its answered units have drawn",
        "a transaction runs again at most once",
        "a statement that has crashed its primary does not run again",
        "one loss costs a lone client nothing, and a switchover costs a reader nothing",
        "no holder of an advisory lock goes on after another one has had it",
        "a strong read is not stale",
        "every client gets an answer",
        "the committed blocks and what a reader was told have a serial order",
        "a switchover costs a session none of its advisory locks",
        "a drain passes over no unit that the handover harms",
        "a statement is repeated behind at most one dead primary",
        "a unit of which a part has committed never gets 40001",
        "refusals by the own node cost a transaction without answers nothing",
    };
    static_assert((1 << ARRAY_SIZE(texts)) - 1 == INVARIANT_ALL, "each invariant has a text");
    return texts[__builtin_ctz(invariants)];
}

bool
step_say(const struct step *step, const char *format, ...)
{
    if (step->is_traced) {
        va_list arguments;
        va_start(arguments, format);
        printf("    ");
        vprintf(format, arguments);
        printf("\n");
        va_end(arguments);
    }
    return true;
}

/* ---- the states that were seen ---- */

static uint64_t *
find_slot(const struct search *search, uint64_t hash)
{
    size_t at = hash & (search->slot_count - 1);
    while (search->slots[at] != 0 && search->slots[at] != hash) {
        at = (at + 1) & (search->slot_count - 1);
    }
    return &search->slots[at];
}

static void
grow_slots(struct search *search)
{
    uint64_t *old = search->slots;
    const size_t old_count = search->slot_count;
    search->slot_count = MAX(old_count * 2, FIRST_SLOT_COUNT);
    search->slots = calloc(search->slot_count, sizeof(*old));
    ASSERT(search->slots != NULL);
    for (size_t i = 0; i < old_count; i++) {
        if (old[i] != 0) {
            *find_slot(search, old[i]) = old[i];
        }
    }
    free(old);
}

static void
visit(struct search *search, const void *state, struct origin origin)
{
    if (search->result.state_count * 2 >= search->slot_count) {
        grow_slots(search);
    }
    const uint64_t hash = MAX(hash64(slice_make(state, search->model->state_bytes), 0), 1U);
    uint64_t *slot = find_slot(search, hash);
    if (*slot == 0) {
        *slot = hash;
        search->result.state_count++;
        buf_append(&search->origins, &origin, sizeof(origin));
        buf_append(&search->next_level, state, search->model->state_bytes);
    }
}

/* ---- moves ---- */

static struct step
make_step(const struct search *search, void *state, uint8_t choice)
{
    return (struct step){.state = state,
                         .setup = search->options->scenario->setup,
                         .flaw = search->options->flaw,
                         .depth = search->options->depth,
                         .choice = choice};
}

static struct origin
origin_of(const struct search *search, uint32_t state_no)
{
    struct origin origin;
    memcpy(&origin, search->origins.data + state_no * sizeof(origin), sizeof(origin));
    return origin;
}

/* Takes every move from one state, or ends the search with result.broken. */
static void
expand(struct search *search, const uint8_t *state, uint32_t state_no)
{
    const struct model *model = search->model;
    uint8_t next[STATE_BYTES_MAX];
    bool goes_on = false;
    for (uint8_t move_no = 0; move_no < model->move_count; move_no++) {
        const struct move *move = &model->moves[move_no];
        for (uint8_t choice = 0; choice < move->choice_count; choice++) {
            struct step step = make_step(search, next, choice);
            memcpy(next, state, model->state_bytes);
            if (!move->take(&step)) {
                continue;
            }
            if (model->check != NULL) {
                model->check(&step);
            }
            goes_on |= !move->is_optional;
            search->last = (struct origin){state_no, move_no, choice};
            search->result.goals |= step.goals;
            search->result.broken = step.broken & search->options->watched;
            if (search->result.broken != 0) {
                return;
            }
            visit(search, next, search->last);
        }
    }
    if (!goes_on && model->is_finished != NULL && !model->is_finished(state)) {
        search->last = origin_of(search, state_no);
        search->result.broken = INVARIANT_ANSWERED & search->options->watched;
    }
}

static void
retrace(struct search *search)
{
    struct origin path[TRACE_STEPS_MAX] = {search->last};
    unsigned length = 1;
    for (; path[length - 1].parent_no != 0; length++) {
        ASSERT(length < TRACE_STEPS_MAX);
        path[length] = origin_of(search, path[length - 1].parent_no);
    }
    search->result.trace_length = length;
    uint8_t state[STATE_BYTES_MAX] = {0};
    struct step step = make_step(search, state, 0);
    search->model->begin(&step);
    step.is_traced = search->options->prints_trace;
    while (length-- > 0) {
        step.choice = path[length].choice;
        UNUSED(search->model->moves[path[length].move_no].take(&step));
    }
}

struct search_result
search_run(const struct search_options *options)
{
    struct search search = {.options = options, .model = options->scenario->model};
    uint8_t first[STATE_BYTES_MAX] = {0};
    struct step step = make_step(&search, first, 0);
    ASSERT(search.model->state_bytes <= STATE_BYTES_MAX);
    search.model->begin(&step);
    visit(&search, first, (struct origin){0});
    uint32_t state_no = 0;
    while (search.next_level.size > 0 && search.result.broken == 0) {
        struct buf level = search.next_level;
        search.next_level = BUF_EMPTY;
        for (size_t at = 0; at < level.size && search.result.broken == 0;
             at += search.model->state_bytes) {
            expand(&search, level.data + at, state_no++);
        }
        buf_deinit(&level);
    }
    if (search.result.broken != 0) {
        retrace(&search);
    }
    buf_deinit(&search.next_level);
    buf_deinit(&search.origins);
    free(search.slots);
    return search.result;
}
