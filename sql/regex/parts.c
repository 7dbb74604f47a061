/* parts.c: the parts among which a match is divided, and whether each takes as much or as
 * little as it can. README.md has the rules.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/wait.h"
#include "sql/regex/pattern_internal.h"

/* The traits of one thing followed by another: the first preference counts. */
static struct traits
join(struct traits first, struct traits second)
{
    bool clash = first.preference != PREFERS_NOTHING && second.preference != PREFERS_NOTHING &&
                 first.preference != second.preference;
    return (struct traits){.preference = first.preference != PREFERS_NOTHING
                                             ? first.preference
                                             : second.preference,
                           .is_mixed = first.is_mixed || second.is_mixed || clash,
                           .has_group = first.has_group || second.has_group,
                           .has_reference = first.has_reference || second.has_reference};
}

static bool
is_divided(struct traits traits)
{
    return traits.has_group || traits.has_reference;
}

static struct part *
new_part(struct arena *arena, enum part_kind kind, struct traits traits, struct syntax *syntax)
{
    struct part *part = arena_new(arena, struct part);
    *part = (struct part){
        .kind = is_divided(traits) ? kind : PART_PLAIN, .traits = traits, .syntax = syntax};
    return part;
}

static struct part *
new_pair(struct arena *arena, struct part *left, struct part *right, struct traits traits,
         struct syntax *syntax)
{
    struct part *pair = new_part(arena, PART_PAIR, traits, syntax);
    pair->child = left;
    left->next = right;
    return pair;
}

/* ---- an item of a sequence ---- */

static enum status
make_atom(struct arena *arena, struct syntax *atom, struct part **out, struct diag *diag)
{
    if (atom->kind != SYNTAX_GROUP) {
        struct traits traits = {.has_reference = atom->kind == SYNTAX_REFERENCE};
        *out = new_part(arena, PART_REFERENCE, traits, atom);
        (*out)->group = atom->group;
        (*out)->min = (*out)->max = 1;
        return STATUS_OK;
    }
    struct part *inside = NULL;
    TRY(parts__make(arena, atom->child, &inside, diag));
    *out = inside;
    if (atom->group != 0) {
        *out =
            new_part(arena, PART_GROUP,
                     join(inside->traits, (struct traits){.has_group = true}), inside->syntax);
        (*out)->child = inside;
        (*out)->group = atom->group;
    }
    return STATUS_OK;
}

/* {1} and {1,1} change nothing, unless they contradict a preference of the atom. */
static bool
is_idle_quantifier(const struct syntax *repeat, struct traits atom)
{
    bool agrees = !atom.is_mixed &&
                  (atom.preference == PREFERS_NOTHING || atom.preference == repeat->preference);
    return repeat->min == 1 && repeat->max == 1 &&
           (repeat->preference == PREFERS_NOTHING || agrees);
}

static struct part *
quantify(struct arena *arena, struct syntax *repeat, struct part *atom, struct traits traits)
{
    if (repeat->child->kind == SYNTAX_REFERENCE) {
        *atom = (struct part){
            PART_REFERENCE,    traits, repeat, .group = atom->group, .min = repeat->min,
            .max = repeat->max};
        return atom;
    }
    if (is_idle_quantifier(repeat, atom->traits)) {
        return atom;
    }
    if (!is_divided(traits)) {
        return new_part(arena, PART_PLAIN, traits, repeat);
    }
    if (repeat->min > 0 && !traits.has_reference) { /* only the last repetition is divided */
        struct syntax *others =
            syntax__repeat(arena, repeat->child, repeat->min - 1,
                           repeat->max == UNBOUNDED ? UNBOUNDED : repeat->max - 1);
        struct traits plain = {.preference = traits.preference};
        return new_pair(arena, new_part(arena, PART_PLAIN, plain, others), atom, traits,
                        repeat);
    }
    struct part *loop = new_part(arena, PART_LOOP, traits, repeat);
    loop->child = atom;
    loop->min = repeat->min;
    loop->max = repeat->max;
    loop->any_more = syntax__repeat(arena, repeat->child, 0, UNBOUNDED);
    return loop;
}

struct item {
    struct part *part;
    struct traits traits; /* with the preference of an idle quantifier, which `part` lacks */
};

static enum status
make_item(struct arena *arena, struct syntax *syntax, struct item *out, struct diag *diag)
{
    bool repeats = syntax->kind == SYNTAX_REPEAT;
    if (repeats && syntax->max == 0) {
        *out = (struct item){.part = new_part(arena, PART_PLAIN, (struct traits){0}, syntax)};
        return STATUS_OK;
    }
    TRY(make_atom(arena, repeats ? syntax->child : syntax, &out->part, diag));
    out->traits = out->part->traits;
    if (repeats) {
        out->traits = join((struct traits){.preference = syntax->preference}, out->traits);
        out->part = quantify(arena, syntax, out->part, out->traits);
    }
    return STATUS_OK;
}

/* ---- sequences and choices ---- */

/* Items that need no division and agree in their preference, and the item that ends them. */
struct stretch {
    size_t first, last;
    struct traits plain;
    struct item end;
    struct stretch *before;
};

static struct syntax *
slice_of(struct arena *arena, const struct syntax *sequence, size_t first, size_t end)
{
    return syntax__list(arena, SYNTAX_SEQUENCE, sequence->items + first, end - first);
}

/* `rest` is the part for all behind the stretch; NULL: there is nothing. */
static struct part *
prepend(struct arena *arena, const struct syntax *sequence, const struct stretch *stretch,
        struct part *rest)
{
    struct part *part = stretch->end.part;
    if (rest != NULL) {
        part = new_pair(arena, part, rest, join(stretch->end.traits, rest->traits),
                        slice_of(arena, sequence, stretch->last, sequence->item_count));
    }
    if (stretch->first == stretch->last) {
        return part;
    }
    struct part *plain = new_part(arena, PART_PLAIN, stretch->plain,
                                  slice_of(arena, sequence, stretch->first, stretch->last));
    return new_pair(arena, plain, part, join(stretch->plain, part->traits),
                    slice_of(arena, sequence, stretch->first, sequence->item_count));
}

static enum status
make_sequence(struct arena *arena, struct syntax *sequence, struct part **out,
              struct diag *diag)
{
    struct stretch open = {0};
    for (size_t i = 0; i < sequence->item_count; i++) {
        if (sequence->items[i]->kind == SYNTAX_SET) {
            continue;
        }
        TRY(make_item(arena, sequence->items[i], &open.end, diag));
        struct traits together = join(open.plain, open.end.traits);
        if (!together.is_mixed && !is_divided(together)) {
            open.plain = together;
            continue;
        }
        struct stretch *closed = arena_new(arena, struct stretch);
        *closed = open;
        closed->last = i;
        open = (struct stretch){.first = i + 1, .before = closed};
    }
    *out = NULL;
    if (open.before == NULL || open.first < sequence->item_count) {
        *out = new_part(arena, PART_PLAIN, open.plain,
                        slice_of(arena, sequence, open.first, sequence->item_count));
    }
    for (const struct stretch *stretch = open.before; stretch != NULL;
         stretch = stretch->before) {
        TRY(waiter_progress(sequence->item_count, diag));
        *out = prepend(arena, sequence, stretch, *out);
    }
    return STATUS_OK;
}

enum status
parts__make(struct arena *arena, struct syntax *choice, struct part **part_out,
            struct diag *diag)
{
    TRY(thread_check_stack(diag));
    if (choice->item_count == 1) {
        return make_sequence(arena, choice->items[0], part_out, diag);
    }
    struct traits traits = {.preference = PREFERS_LONGEST};
    struct part *first = NULL, **tail = &first;
    for (size_t i = 0; i < choice->item_count; i++) {
        TRY(make_sequence(arena, choice->items[i], tail, diag));
        traits = join(traits, (*tail)->traits);
        tail = &(*tail)->next;
    }
    *part_out = new_part(arena, PART_CHOICE, traits, choice);
    (*part_out)->child = first;
    return STATUS_OK;
}
