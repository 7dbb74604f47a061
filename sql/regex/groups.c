/* groups.c: divides a match among the parts of the pattern, from the outside in.
 *
 * A scan backward over what follows a part tells at which places the part may end. Without back
 * references the first such place in the order of preference is right. With them, it may turn
 * out wrong further down, and the next one is tried.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/wait.h"
#include "sql/regex/pattern_internal.h"

static void
forget_groups(struct pattern *pattern, const struct part *part)
{
    while (part != NULL && part->traits.has_group) {
        const struct part *last = part->child;
        if (part->kind == PART_GROUP) {
            pattern->places[part->group].begin = NOWHERE;
        }
        for (; last->next != NULL; last = last->next) {
            forget_groups(pattern, last);
        }
        part = last; /* a long sequence nests to the right */
    }
}

static bool
prefers_shortest(const struct part *part)
{
    return part->traits.preference == PREFERS_SHORTEST;
}

/* Marks the places from which the syntax matches up to `end`. */
static struct scan
scan_back(struct search *search, struct syntax *syntax, size_t begin, size_t end)
{
    struct scan scan = {
        .syntax = syntax, .from = end, .to = begin, .backward = true, .keeps_all = true};
    automaton__scan(search, &scan);
    return scan;
}

static bool
assign_pair(struct search *search, const struct part *pair, size_t begin, size_t end)
{
    const struct part *left = pair->child, *right = left->next;
    struct scan rests = scan_back(search, right->syntax, begin, end);
    struct scan firsts = {.syntax = left->syntax, .from = begin, .to = end, .keeps_all = true};
    automaton__scan(search, &firsts);
    bool fits = false;
    size_t low = rests.found, high = firsts.found;
    for (size_t i = 0; high != NOWHERE && low <= high && i <= high - low && !fits; i++) {
        size_t cut = prefers_shortest(left) ? low + i : high - i;
        if (automaton__has_found(search, &firsts, cut) &&
            automaton__has_found(search, &rests, cut)) {
            fits = groups__assign(search, left, begin, cut) &&
                   groups__assign(search, right, cut, end);
            if (!fits) {
                forget_groups(search->pattern, left);
            }
        }
    }
    search->marks.size = rests.marks_begin;
    return fits;
}

static bool
assign_choice(struct search *search, const struct part *choice, size_t begin, size_t end)
{
    for (const struct part *one = choice->child; one != NULL; one = one->next) {
        struct scan scan = {.syntax = one->syntax, .from = begin, .to = end};
        automaton__scan(search, &scan);
        if (scan.found == end && groups__assign(search, one, begin, end)) {
            return true;
        }
    }
    return false;
}

/* ---- loops ---- */

struct loop {
    const struct part *part;
    size_t end;
    struct scan rests; /* where any number of repetitions can begin */
    struct buf cuts;   /* size_t: where each repetition begins */
    size_t low, high;  /* between which the repetition in hand may end */
};

/* scan.takes */
static bool
may_end_repetition(const struct search *search, const void *arg, size_t place)
{
    const struct loop *loop = arg;
    return place >= loop->low && automaton__has_found(search, &loop->rests, place);
}

/* Repetition `no`, from 1, may be empty only where too few characters are left for the
 * minimum. */
static bool
may_be_empty(const struct search *search, const struct loop *loop, size_t no, size_t at)
{
    size_t missing = loop->part->min > no ? loop->part->min - no : 0;
    for (; missing > 0 && at < loop->end; missing--) {
        UNUSED(next_code(search->text, &at));
    }
    return at >= loop->end;
}

/* The preferred end of the last repetition of `cuts`, among those that come after `tried`. */
static size_t
next_cut(struct search *search, struct loop *loop, size_t begin, size_t tried)
{
    const struct part *body = loop->part->child;
    size_t no = loop->cuts.size / sizeof(size_t);
    loop->low =
        no >= loop->part->max ? loop->end : begin + !may_be_empty(search, loop, no, begin);
    loop->high = loop->end;
    if (tried != NOWHERE && prefers_shortest(body)) {
        loop->low = MAX(loop->low, tried + 1);
    } else if (tried != NOWHERE) {
        loop->high = tried - 1;
    }
    if (loop->high == NOWHERE || loop->low > loop->high) {
        return NOWHERE;
    }
    struct scan scan = {.syntax = body->syntax,
                        .from = begin,
                        .to = loop->high,
                        .wants_one = prefers_shortest(body),
                        .takes = may_end_repetition,
                        .arg = loop};
    automaton__scan(search, &scan);
    return scan.found;
}

/* Searches depth first. The groups are those of the last repetition. */
static bool
cut_into_repetitions(struct search *search, struct loop *loop, size_t begin)
{
    const struct part *body = loop->part->child;
    size_t tried = NOWHERE;
    buf_append(&loop->cuts, &begin, sizeof(begin));
    while (loop->cuts.size > 0 && search->status == STATUS_OK) {
        memcpy(&begin, loop->cuts.data + loop->cuts.size - sizeof(begin), sizeof(begin));
        size_t cut = next_cut(search, loop, begin, tried);
        bool is_last = cut == loop->end;
        tried = cut == NOWHERE ? begin : cut;
        if (cut == NOWHERE) {
            loop->cuts.size -= sizeof(begin);
            continue;
        }
        if (is_last && loop->cuts.size / sizeof(begin) < loop->part->min) {
            continue;
        }
        forget_groups(search->pattern, body);
        if ((is_last || body->traits.has_reference) &&
            !groups__assign(search, body, begin, cut)) {
            continue;
        }
        if (is_last) {
            return true;
        }
        buf_append(&loop->cuts, &cut, sizeof(cut));
        tried = NOWHERE;
    }
    forget_groups(search->pattern, body);
    return false;
}

/* For an empty text, a body that prefers the longest match is matched once if it can be. */
static bool
assign_loop(struct search *search, const struct part *part, size_t begin, size_t end)
{
    bool may_skip = begin == end && part->min == 0;
    if (may_skip && prefers_shortest(part->child)) {
        return true;
    }
    struct loop loop = {
        .part = part, .end = end, .rests = scan_back(search, part->any_more, begin, end)};
    bool fits = cut_into_repetitions(search, &loop, begin);
    search->marks.size = loop.rests.marks_begin;
    buf_deinit(&loop.cuts);
    return fits || may_skip;
}

/* ---- back references ---- */

/* Does the text go on at *at_io as it does in `earlier`? *at_io moves past that. */
static bool
repeats(const struct search *search, struct match_place earlier, size_t *at_io, size_t end)
{
    while (earlier.begin < earlier.end && *at_io < end) {
        uint32_t a = next_code(search->text, &earlier.begin),
                 b = next_code(search->text, at_io);
        bool folds =
            search->pattern->caseless && is_classified(MAX(a, b), search->pattern->ascii_only);
        if (a != b && !(folds && unicode_lower(a) == unicode_lower(b))) {
            return false;
        }
    }
    return earlier.begin >= earlier.end;
}

static bool
assign_reference(struct search *search, const struct part *part, size_t begin, size_t end)
{
    struct match_place earlier = search->pattern->places[part->group];
    if (earlier.begin == NOWHERE || earlier.begin == earlier.end) {
        return earlier.begin != NOWHERE && begin == end;
    }
    size_t count = 0, at = begin;
    bool fits = true;
    for (; fits && at < end; count++) {
        fits = count < part->max && repeats(search, earlier, &at, end);
    }
    search->status = waiter_progress(1 + at - begin, search->diag);
    return fits && count >= part->min;
}

bool
groups__assign(struct search *search, const struct part *part, size_t begin, size_t end)
{
    if (search->status == STATUS_OK) {
        search->status = thread_check_stack(search->diag);
    }
    if (search->status != STATUS_OK) {
        return false;
    }
    switch (part->kind) {
    case PART_PLAIN:
        return true;
    case PART_GROUP:
        if (!groups__assign(search, part->child, begin, end)) {
            return false;
        }
        search->pattern->places[part->group] = (struct match_place){begin, end};
        return true;
    case PART_PAIR:
        return assign_pair(search, part, begin, end);
    case PART_CHOICE:
        return assign_choice(search, part, begin, end);
    case PART_LOOP:
        return assign_loop(search, part, begin, end);
    default:
        return assign_reference(search, part, begin, end);
    }
}
