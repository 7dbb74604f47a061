/* automaton.c: deterministic automata, whose states are made when a text first leads to them.
 *
 * A state is a set of instructions at which threads stand after a character. Constraints need
 * the next character too, so forks and constraints are followed only with the next step. That
 * is also why a state says whether the text matched *before* the character that led to it. A
 * step that meets a lookaround leads to a question, whose answer chooses the way on. States lie
 * in one block. When it is full they are all forgotten, and a larger block is taken.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/wait.h"
#include "sql/regex/program.h"

#define BLOCK_BYTES_MAX ((size_t)2 << 20) /* unless a few states need more */
#define BYTES_A_BUCKET 256U
#define AUTOMATON_BYTES_MAX ((size_t)256 << 20) /* of one pattern */
#define GROWTH_BYTES_MAX (AUTOMATON_BYTES_MAX / 16)
#define STEPS_UNREPORTED 16384U
#define INSTRUCTIONS_A_STEP 32U
#define NO_CODE UINT32_MAX /* beyond the text */

/* What constraints need to know of the character on one side. */
enum side { SIDE_EDGE, SIDE_NEWLINE, SIDE_WORD, SIDE_OTHER, SIDE_COUNT };

struct state_key {
    uint8_t side; /* of the character that was read last */
    bool floats, has_matched;
};

struct state {
    struct syntax *question; /* a lookaround: this is no state, and next[] has two answers */
    struct state_key key;
    bool is_plain; /* no question, no match, and not the end of all threads */
    uint32_t thread_count, hash;
    const uint32_t *threads;
    struct state *next_in_bucket;
    struct state *next[]; /* by column; NULL: not known yet */
};

struct automaton {
    struct program program;
    size_t state_bytes;         /* without its threads */
    size_t step_bytes;          /* that one step may need */
    uint32_t *visited, *chosen; /* of each instruction: the last `round` that met it */
    uint32_t *stack, *threads;
    uint32_t round, thread_count; /* of the state that is being made */
    uint8_t *block;
    size_t block_bytes, used_bytes;
    struct state **buckets;
    struct state *starts[SIDE_COUNT][2];
};

/* ---- memory ---- */

static void
forget_states(struct pattern *pattern, struct automaton *a)
{
    bool grows =
        a->block_bytes < BLOCK_BYTES_MAX && pattern->automaton_bytes < GROWTH_BYTES_MAX;
    if (a->block == NULL || grows) {
        a->block_bytes = 4 * MAX(a->block_bytes, MAX(a->step_bytes, (size_t)BYTES_A_BUCKET));
        a->block = arena_alloc(pattern->arena, a->block_bytes);
        pattern->automaton_bytes += a->block_bytes;
    }
    a->buckets = (struct state **)(void *)a->block;
    a->used_bytes = a->block_bytes / BYTES_A_BUCKET * sizeof(struct state *);
    memset(a->block, 0, a->used_bytes);
    memset((void *)a->starts, 0, sizeof(a->starts));
}

static bool
lacks_room(const struct automaton *a)
{
    return a->block_bytes - a->used_bytes < a->step_bytes;
}

static void *
take_bytes(struct automaton *a, size_t size)
{
    void *bytes = a->block + a->used_bytes;
    a->used_bytes += (size + 7) & ~(size_t)7;
    ASSERT(a->used_bytes <= a->block_bytes);
    return memset(bytes, 0, size);
}

#define QUESTION_BYTES (sizeof(struct state) + 2 * sizeof(struct state *))

static enum status
make_automaton(struct search *search, struct syntax *syntax, bool backward)
{
    struct pattern *pattern = search->pattern;
    struct automaton *a = arena_new(pattern->arena, struct automaton);
    pattern->automaton_bytes +=
        syntax->size * (sizeof(struct instruction) + 4 * sizeof(uint32_t));
    if (pattern->automaton_bytes > AUTOMATON_BYTES_MAX) {
        return syntax__fail(search->diag, TOO_COMPLEX);
    }
    TRY(program__make(pattern->arena, syntax, backward, &a->program, search->diag));
    size_t count = a->program.count;
    a->visited = arena_array(pattern->arena, uint32_t, 4 * count);
    a->chosen = a->visited + count;
    a->stack = a->chosen + count;
    a->threads = a->stack + count;
    a->state_bytes = sizeof(struct state) + pattern->alphabet.count * sizeof(struct state *);
    a->step_bytes = a->state_bytes + (count + 2) * sizeof(uint32_t) +
                    a->program.lookaround_count * QUESTION_BYTES;
    forget_states(pattern, a);
    syntax->automata[backward] = a;
    return waiter_pass(count * INSTRUCTIONS_A_STEP) ? waiter_report_work(search->diag)
                                                    : STATUS_OK;
}

/* ---- states ---- */

static void
begin_state(struct automaton *a)
{
    if (++a->round == 0) {
        memset(a->visited, 0, 2 * sizeof(uint32_t) * a->program.count);
        a->round = 1;
    }
    a->thread_count = 0;
}

static void
add_thread(struct automaton *a, uint32_t at)
{
    if (a->chosen[at] != a->round) {
        a->chosen[at] = a->round;
        a->threads[a->thread_count++] = at;
    }
}

static bool
is_being_made(const struct automaton *a, const struct state *state, struct state_key key)
{
    bool same = state->thread_count == a->thread_count && state->key.side == key.side &&
                state->key.floats == key.floats && state->key.has_matched == key.has_matched;
    for (uint32_t i = 0; same && i < state->thread_count; i++) {
        same = a->chosen[state->threads[i]] == a->round;
    }
    return same;
}

/* The state with the threads that were added. Their order does not count. */
static struct state *
end_state(struct automaton *a, struct state_key key)
{
    uint32_t hash = key.side;
    for (uint32_t i = 0; i < a->thread_count; i++) {
        uint32_t mixed = (a->threads[i] + 1) * 0x9e3779b1U;
        hash += (mixed ^ mixed >> 15) * 0x85ebca6bU;
    }
    struct state **bucket = &a->buckets[hash % (a->block_bytes / BYTES_A_BUCKET)];
    for (struct state *state = *bucket; state != NULL; state = state->next_in_bucket) {
        if (state->hash == hash && is_being_made(a, state, key)) {
            return state;
        }
    }
    struct state *state = take_bytes(a, a->state_bytes);
    size_t size = a->thread_count * sizeof(uint32_t);
    state->threads = memcpy(take_bytes(a, size), a->threads, size);
    state->thread_count = a->thread_count;
    state->hash = hash;
    state->key = key;
    state->is_plain = !key.has_matched && (key.floats || a->thread_count > 0);
    state->next_in_bucket = *bucket;
    return *bucket = state;
}

static struct state *
start_state(struct pattern *pattern, struct automaton *a, enum side side, bool floats)
{
    if (a->starts[side][floats] == NULL) {
        if (lacks_room(a)) {
            forget_states(pattern, a);
        }
        begin_state(a);
        if (!floats) {
            add_thread(a, a->program.start);
        }
        a->starts[side][floats] =
            end_state(a, (struct state_key){(uint8_t)side, floats, false});
    }
    return a->starts[side][floats];
}

/* Forgets all states but this one. */
static struct state *
make_room(struct pattern *pattern, struct automaton *a, const struct state *state)
{
    struct state_key key = state->key;
    begin_state(a);
    for (uint32_t i = 0; i < state->thread_count; i++) {
        add_thread(a, state->threads[i]);
    }
    forget_states(pattern, a);
    return end_state(a, key);
}

/* ---- one step ---- */

struct step {
    struct search *search;
    struct automaton *automaton;
    bool backward;
    size_t at;
    uint32_t code; /* that is read */
    enum side left, right;
    struct state **slot; /* gets the next question, or the outcome; NULL: nothing is kept */
};

static enum side
side_of(const struct pattern *pattern, uint32_t code)
{
    return !pattern->has_constraints ? SIDE_OTHER
           : code == NO_CODE         ? SIDE_EDGE
           : code == '\n'            ? SIDE_NEWLINE
           : is_classified(code, pattern->ascii_only) && unicode_is(UNICODE_WORD, code)
               ? SIDE_WORD
               : SIDE_OTHER;
}

static bool
holds(enum constraint constraint, enum side left, enum side right)
{
    switch (constraint) {
    case AT_TEXT_BEGIN:
        return left == SIDE_EDGE;
    case AT_TEXT_END:
        return right == SIDE_EDGE;
    case AT_LINE_BEGIN:
        return left == SIDE_EDGE || left == SIDE_NEWLINE;
    case AT_LINE_END:
        return right == SIDE_EDGE || right == SIDE_NEWLINE;
    case AT_WORD_BEGIN:
        return left != SIDE_WORD && right == SIDE_WORD;
    case AT_WORD_END:
        return left == SIDE_WORD && right != SIDE_WORD;
    default:
        return ((left == SIDE_WORD) != (right == SIDE_WORD)) == (constraint == AT_WORD_EDGE);
    }
}

static bool
answer(struct search *search, const struct syntax *lookaround, size_t at)
{
    struct scan scan = {.syntax = lookaround->child,
                        .from = at,
                        .to = lookaround->looks_behind ? 0 : search->text.size,
                        .backward = lookaround->looks_behind,
                        .wants_one = true};
    automaton__scan(search, &scan);
    return (scan.found != NOWHERE) != lookaround->negated;
}

/* A state always asks the same questions as long as it gets the same answers. */
static bool
ask(struct step *step, struct syntax *lookaround)
{
    bool passes = answer(step->search, lookaround, step->at);
    if (step->slot != NULL) {
        if (*step->slot == NULL) {
            *step->slot = take_bytes(step->automaton, QUESTION_BYTES);
            (*step->slot)->question = lookaround;
        }
        step->slot = &(*step->slot)->next[passes];
    }
    return passes;
}

static void
visit(struct automaton *a, uint32_t at, uint32_t *height_io)
{
    if (a->visited[at] != a->round) {
        a->visited[at] = a->round;
        a->stack[(*height_io)++] = at;
    }
}

/* Adds the threads that take the character. Returns whether one has accepted before it. */
static bool
follow_threads(struct step *step, const struct state *state)
{
    struct automaton *a = step->automaton;
    uint32_t height = 0;
    bool has_matched = false;
    for (uint32_t i = 0; i < state->thread_count; i++) {
        visit(a, state->threads[i], &height);
    }
    if (state->key.floats) {
        visit(a, a->program.start, &height);
    }
    while (height > 0) {
        const struct instruction *it = &a->program.instructions[a->stack[--height]];
        if (it->action == DO_ACCEPT) {
            has_matched = true;
        } else if (it->action == DO_FORK) {
            visit(a, it->next, &height);
            visit(a, it->other, &height);
        } else if (it->test->kind == SYNTAX_SET) {
            if (step->code != NO_CODE && char_set__has(it->test->set, step->code)) {
                add_thread(a, it->next);
            }
        } else if (it->test->kind == SYNTAX_LOOKAROUND
                       ? ask(step, it->test)
                       : holds(it->test->constraint, step->left, step->right)) {
            visit(a, it->next, &height);
        }
    }
    return has_matched;
}

static struct state *
take_step(struct step step, struct state *state)
{
    struct pattern *pattern = step.search->pattern;
    struct automaton *a = step.automaton;
    unsigned column = step.code == NO_CODE    ? 0
                      : step.code < ASCII_END ? pattern->alphabet.ascii[step.code]
                                              : char_set__wide_column(pattern, step.code);
    struct state *next = column == NO_COLUMN ? NULL : state->next[column];
    while (next != NULL && next->question != NULL) {
        next = next->next[answer(step.search, next->question, step.at)];
    }
    if (next != NULL) {
        return next;
    }
    state = lacks_room(a) ? make_room(pattern, a, state) : state;
    enum side side = side_of(pattern, step.code);
    step.left = step.backward ? side : (enum side)state->key.side;
    step.right = step.backward ? (enum side)state->key.side : side;
    step.slot = column == NO_COLUMN ? NULL : &state->next[column];
    begin_state(a);
    bool has_matched = follow_threads(&step, state);
    next = end_state(a, (struct state_key){(uint8_t)side, state->key.floats, has_matched});
    if (step.slot != NULL) {
        *step.slot = next;
    }
    return next;
}

/* ---- scans ---- */

/* The character next to *at_io, which moves past it; NO_CODE at the edge of the text. */
static uint32_t
read_code(struct slice text, size_t *at_io, bool backward)
{
    if (*at_io == (backward ? 0 : text.size)) {
        return NO_CODE;
    }
    if (!backward) {
        return next_code(text, at_io);
    }
    size_t end = *at_io, at = end - 1;
    while (at > 0 && end - at < 4 && (text.data[at] & 0xc0) == 0x80) {
        at--;
    }
    *at_io = at;
    return next_code(text, &at);
}

static size_t
distance(size_t a, size_t b)
{
    return a < b ? b - a : a - b;
}

/* False: the scan ends here. */
static bool
note_place(struct search *search, struct scan *scan, size_t place)
{
    if (scan->takes != NULL && !scan->takes(search, scan->arg, place)) {
        return true;
    }
    scan->found = place;
    if (scan->keeps_all) {
        size_t bit = distance(scan->from, place), byte = scan->marks_begin + bit / 8;
        while (search->marks.size <= byte) {
            buf_append(&search->marks, &(uint8_t){0}, 1);
        }
        search->marks.data[byte] |= (uint8_t)(1U << bit % 8);
    }
    return !scan->wants_one;
}

bool
automaton__has_found(const struct search *search, const struct scan *scan, size_t place)
{
    size_t bit = distance(scan->from, place);
    return scan->found != NOWHERE && bit <= distance(scan->from, scan->found) &&
           (search->marks.data[scan->marks_begin + bit / 8] >> bit % 8 & 1) != 0;
}

/* The common case, forward over ASCII by known steps. Returns where it stops, `end` at most. */
static size_t
run_plain(const struct search *search, struct scan *scan, struct state **state_io, size_t at,
          size_t end)
{
    const uint8_t *text = search->text.data, *columns = search->pattern->alphabet.ascii;
    struct state *state = *state_io;
    size_t last_idle = scan->last_idle;
    for (; at < end && text[at] < ASCII_END; at++) {
        struct state *next = state->next[columns[text[at]]];
        if (next == NULL || !next->is_plain) {
            break;
        }
        last_idle = state->thread_count == 0 ? at : last_idle;
        state = next;
    }
    scan->last_idle = last_idle;
    *state_io = state;
    return at;
}

/* Work is counted by the text alone, whatever steps are known already. So the limit of a key
 * program is reached by the same rows on every node. */
static bool
report_work(struct search *search, size_t *reported_io, size_t at, size_t steps_a_byte)
{
    if (search->status == STATUS_OK) {
        search->status =
            waiter_progress((1 + distance(*reported_io, at)) * steps_a_byte, search->diag);
    }
    *reported_io = at;
    return search->status == STATUS_OK;
}

static void
run(struct search *search, struct scan *scan, struct automaton *a)
{
    size_t at = scan->from, reported = at, before = at;
    size_t steps_a_byte = 1 + a->program.count / INSTRUCTIONS_A_STEP;
    size_t stride = 1 + STEPS_UNREPORTED / steps_a_byte;
    enum side side =
        side_of(search->pattern, read_code(search->text, &before, !scan->backward));
    struct state *state = start_state(search->pattern, a, side, scan->floats);
    while (distance(reported, at) < stride ||
           report_work(search, &reported, at, steps_a_byte)) {
        if (!scan->backward) {
            at = run_plain(search, scan, &state, at, MIN(scan->to, at + stride));
        }
        size_t behind = at;
        struct step step = {search, a, scan->backward, at,
                            .code = read_code(search->text, &behind, scan->backward)};
        scan->last_idle = state->thread_count == 0 ? at : scan->last_idle;
        state = take_step(step, state);
        bool is_last =
            at == scan->to || (scan->backward ? behind < scan->to : behind > scan->to);
        if ((state->key.has_matched && !note_place(search, scan, at)) || is_last ||
            (state->thread_count == 0 && !scan->floats) || search->status != STATUS_OK) {
            break;
        }
        at = behind;
    }
    scan->reached = at;
    UNUSED(report_work(search, &reported, at, steps_a_byte));
}

void
automaton__scan(struct search *search, struct scan *scan)
{
    struct automaton *const *automaton = &scan->syntax->automata[scan->backward];
    scan->found = NOWHERE;
    scan->reached = scan->last_idle = scan->from;
    scan->marks_begin = search->marks.size;
    if (search->status == STATUS_OK) {
        search->status = thread_check_stack(search->diag);
    }
    if (search->status == STATUS_OK && *automaton == NULL) {
        search->status = make_automaton(search, scan->syntax, scan->backward);
    }
    if (search->status == STATUS_OK) {
        run(search, scan, *automaton);
    }
    scan->found = search->status == STATUS_OK ? scan->found : NOWHERE;
}
