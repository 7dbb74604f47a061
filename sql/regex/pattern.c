/* pattern.c: see pattern.h. Finds the first place at which a match begins, and its end.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/regex/pattern_internal.h"

#define TRIES_FREE 64U /* bytes that failed tries may read in any case */
#define TRIES_A_BYTE 4U

enum status
pattern_compile(struct arena *arena, struct slice source, struct regex_options options,
                struct pattern **pattern_out, struct diag *diag)
{
    struct pattern *pattern = *pattern_out = arena_new(arena, struct pattern);
    pattern->arena = arena;
    TRY(syntax__parse(pattern, source, options, diag));
    TRY(parts__make(arena, pattern->root, &pattern->parts, diag));
    char_set__make_alphabet(pattern);
    pattern->places = arena_array(arena, struct match_place, pattern->group_count + 1);
    return STATUS_OK;
}

unsigned
pattern_group_count(const struct pattern *pattern)
{
    return pattern->group_count;
}

bool
pattern_group(const struct pattern *pattern, unsigned group, struct match_place *out)
{
    bool is_there = group <= pattern->group_count && pattern->places[group].begin != NOWHERE;
    *out = is_there ? pattern->places[group] : (struct match_place){0};
    return is_there;
}

/* Finds the match that ends first. The first match begins between `last_idle` and there. */
static struct scan
scan_ahead(struct search *search, size_t from)
{
    struct scan scan = {.syntax = search->pattern->root,
                        .from = from,
                        .to = search->text.size,
                        .floats = !search->pattern->is_anchored,
                        .wants_one = true};
    automaton__scan(search, &scan);
    return scan;
}

static struct scan
scan_from(struct search *search, size_t begin)
{
    const struct traits *traits = &search->pattern->parts->traits;
    struct scan scan = {.syntax = search->pattern->root,
                        .from = begin,
                        .to = search->text.size,
                        .keeps_all = traits->has_reference,
                        .wants_one =
                            traits->preference == PREFERS_SHORTEST && !traits->has_reference};
    automaton__scan(search, &scan);
    return scan;
}

static size_t
next_place(const struct search *search, size_t at)
{
    if (at >= search->text.size) {
        return at + 1;
    }
    UNUSED(next_code(search->text, &at));
    return at;
}

/* Mostly the first try is right. Where many tries read far in vain, one scan from the end of
 * the text finds the beginning. */
static struct match_place
place_without_references(struct search *search, const struct scan *ahead)
{
    size_t budget = TRIES_FREE + TRIES_A_BYTE * (ahead->found - ahead->last_idle), spent = 0;
    size_t begin = ahead->last_idle;
    for (; begin <= ahead->found && spent <= budget; begin = next_place(search, begin)) {
        struct scan scan = scan_from(search, begin);
        if (scan.found != NOWHERE) {
            return (struct match_place){begin, scan.found};
        }
        spent += 1 + scan.reached - begin;
    }
    struct scan back = {.syntax = search->pattern->root,
                        .from = search->text.size,
                        .to = ahead->last_idle,
                        .backward = true,
                        .floats = true};
    automaton__scan(search, &back);
    size_t end = back.found == NOWHERE ? NOWHERE : scan_from(search, back.found).found;
    return (struct match_place){end == NOWHERE ? NOWHERE : back.found, end};
}

/* The automaton takes back references loosely, so each end that it finds is checked. */
static size_t
end_with_references(struct search *search, size_t begin)
{
    const struct part *parts = search->pattern->parts;
    struct scan ends = scan_from(search, begin);
    size_t found = NOWHERE;
    for (size_t i = 0; ends.found != NOWHERE && i <= ends.found - begin && found == NOWHERE;
         i++) {
        size_t end = parts->traits.preference == PREFERS_SHORTEST ? begin + i : ends.found - i;
        if (automaton__has_found(search, &ends, end) &&
            groups__assign(search, parts, begin, end)) {
            found = end;
        }
    }
    search->marks.size = ends.marks_begin;
    return found;
}

/* As in PostgreSQL, no further round begins at the very end of the text. */
static struct match_place
place_with_references(struct search *search, size_t from)
{
    do {
        struct scan ahead = scan_ahead(search, from);
        if (ahead.found == NOWHERE) {
            break;
        }
        for (from = ahead.last_idle; from <= ahead.found; from = next_place(search, from)) {
            size_t end = end_with_references(search, from);
            if (end != NOWHERE) {
                return (struct match_place){from, end};
            }
        }
    } while (from < search->text.size);
    return (struct match_place){NOWHERE, NOWHERE};
}

static bool
find(struct search *search, size_t from, enum match_detail detail)
{
    struct pattern *pattern = search->pattern;
    struct match_place *match = &pattern->places[0];
    for (unsigned i = 0; i <= pattern->group_count; i++) {
        pattern->places[i].begin = NOWHERE;
    }
    if (pattern->parts->traits.has_reference) {
        *match = place_with_references(search, from);
        return match->begin != NOWHERE;
    }
    struct scan ahead = scan_ahead(search, from);
    if (ahead.found == NOWHERE || detail == MATCH_EXISTS) {
        return ahead.found != NOWHERE;
    }
    *match = place_without_references(search, &ahead);
    return match->begin != NOWHERE &&
           (detail == MATCH_PLACE ||
            groups__assign(search, pattern->parts, match->begin, match->end));
}

enum status
pattern_search(struct pattern *pattern, struct slice text, size_t from,
               enum match_detail detail, bool *found_out, struct diag *diag)
{
    struct search search = {.pattern = pattern, .text = text, .diag = diag};
    *found_out = from <= text.size && find(&search, from, detail) && search.status == STATUS_OK;
    buf_deinit(&search.marks);
    return search.status;
}
